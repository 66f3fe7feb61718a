/* doctor_chart.c - rules on the chart's Deployments. They need kubectl, but not shikirid. */
#include "doctor.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "shikiri/dryrun/manifest.h"

#include "door.h"

#define NEWEST_TESTED_MINOR 38

#define KUBECTL_MS 30000
#define RENEWAL_S  5 /* kube-scheduler renews every 2 s, and tries to acquire within 4.4 s */

/* --- facts ----------------------------------------------------------------------------------- */

/* *ret_value is NULL if kubectl prints nothing. false: it failed, and has said why. */
static bool ask(struct cli *cli, const char *const *argv, const struct shk_value **ret_value)
{
	struct shk_value *value = NULL;
	struct shk_buf out = {0};
	struct shk_error err;
	bool is_known = cli_program_run(argv, NULL, KUBECTL_MS, &out) == 0 &&
			(out.len == 0 || !shk_value_parse((struct shk_sv){out.data, out.len},
							  &shk_scan_object, &value, &err));

	shk_buf_fini(&out);
	*ret_value = cli_keep(cli, value);
	return is_known;
}

static bool get(struct cli *cli, const char *object, const struct shk_value **ret_value)
{
	const char *const argv[] = {"kubectl",
				    cli_context_flag(cli),
				    "--namespace=shikiri-system",
				    "get",
				    object,
				    "--ignore-not-found",
				    "--output=json",
				    NULL};

	return ask(cli, argv, ret_value);
}

static const char *renewal_of(const struct shk_value *lease)
{
	return shk_value_string_at(lease, "spec.renewTime");
}

static bool has_holder(const struct shk_value *lease)
{
	return *shk_value_string_at(lease, "spec.holderIdentity") != '\0';
}

/* A Lease that looks expired or free is read a second time. This machine's clock may be ahead, and
 * after a rollout the new scheduler takes a moment to acquire it. */
static bool read_lease(struct cli *cli, struct doctor_chart *chart)
{
	static const char name[] = "leases.coordination.k8s.io/" SHK_SECOND_SCHEDULER;
	const struct shk_value *first = NULL;
	const struct shk_value *second = NULL;
	int64_t renewed_s = 0;

	if (!get(cli, name, &first))
		return false;
	chart->lease_renewed = renewal_of(first);
	if (!shk_time_parse(shk_sv(chart->lease_renewed), &renewed_s))
		return true;
	chart->is_lease_held =
	    has_holder(first) &&
	    shk_clock_wall_s() - renewed_s <=
		shk_value_int(shk_value_path(first, "spec.leaseDurationSeconds"), 0);
	if (chart->is_lease_held)
		return true;
	(void)nanosleep(&(struct timespec){.tv_sec = RENEWAL_S}, NULL);
	if (!get(cli, name, &second))
		return false;
	chart->is_lease_held =
	    second && has_holder(second) && strcmp(renewal_of(second), chart->lease_renewed) != 0;
	return true;
}

void doctor_gather_chart(struct doctor *doctor)
{
	struct cli *cli = doctor->cli;
	struct doctor_chart *chart = &doctor->facts.chart;
	const char *const argv[] = {"kubectl", cli_context_flag(cli), "get", "--raw=/version",
				    NULL};
	const struct shk_value *version = NULL;

	chart->is_asked = true;
	chart->knows_scheduler =
	    get(cli, "deployments.apps/shikirid", &chart->daemon) && ask(cli, argv, &version) &&
	    get(cli, "deployments.apps/" SHK_SECOND_SCHEDULER, &chart->scheduler) &&
	    read_lease(cli, chart);
	chart->cluster_version = shk_value_string_at(version, "gitVersion");
	if (!chart->knows_scheduler)
		cli_say(
		    "note: skipping the checks of the second scheduler: kubectl cannot read its "
		    "Deployment and Lease");
}

bool doctor_is_scaled_to_zero(const struct shk_value *deployment)
{
	return shk_value_int(shk_value_path(deployment, "spec.replicas"), 1) == 0;
}

const char *doctor_scheduler_version(struct doctor *doctor)
{
	const struct shk_value *containers =
	    shk_value_path(doctor->facts.chart.scheduler, "spec.template.spec.containers");
	const char *image = shk_value_string_at(shk_value_at(containers, 0), "image");
	const char *name = shk_arena_strndup(&doctor->cli->arena, image, strcspn(image, "@"));
	const char *colon = strrchr(name, ':');

	return colon && !strchr(colon, '/') ? colon + 1 : "";
}

/* --- rules ----------------------------------------------------------------------------------- */

static void check_bypass(struct doctor *doctor)
{
	const struct shk_value *daemon = doctor->facts.chart.daemon;
	const struct shk_value *annotations = shk_value_path(daemon, "metadata.annotations");

	if (shk_str_equals(shk_value_string(shk_value_get(annotations, "shikiri.dev/bypass")),
			   "true")) {
		doctor_find(doctor,
			    "the chart's bypass is on: GPU pods are scheduled without quota, "
			    "isolation, pod groups and shikiri's cordons");
	} else if (doctor_is_scaled_to_zero(daemon)) {
		doctor_find(doctor, "the Deployment shikirid has no replicas");
		doctor_fix(doctor,
			   "set replicas to 1 or more in your values, and run helm upgrade");
	}
}

/* Only the leader answers doctor. A standby is ready while it could take over. */
static void check_standbys(struct doctor *doctor)
{
	const struct shk_value *daemon = doctor->facts.chart.daemon;
	long long wanted = shk_value_int(shk_value_path(daemon, "spec.replicas"), 1);
	long long ready = shk_value_int(shk_value_path(daemon, "status.readyReplicas"), 0);

	if (ready > 0 && ready < wanted)
		doctor_find(doctor,
			    "ready replicas of shikirid: %lld of %lld; the others cannot take over",
			    ready, wanted);
}

static void check_scheduler(struct doctor *doctor)
{
	const struct doctor_chart *chart = &doctor->facts.chart;

	if (!chart->knows_scheduler ||
	    !shk_str_equals(doctor_scheduler_name(doctor), SHK_SECOND_SCHEDULER))
		return;
	if (doctor_is_scaled_to_zero(chart->scheduler)) {
		doctor_find(doctor,
			    SHK_SECOND_SCHEDULER " is not running: its Deployment has no replicas");
		doctor_command(doctor,
			       "kubectl -n shikiri-system scale deployment " SHK_SECOND_SCHEDULER
			       " --replicas=1");
		doctor_fix(doctor, "start it:");
	} else if (!*chart->lease_renewed) {
		doctor_find(doctor, SHK_SECOND_SCHEDULER " has never started: it has no Lease");
	} else if (!chart->is_lease_held) {
		doctor_find(doctor,
			    SHK_SECOND_SCHEDULER
			    " is not running: its Lease was last renewed at %s",
			    chart->lease_renewed);
	}
}

/* 34 for "v1.34.3-eks-1"; 0 for a text that is no Kubernetes version. */
static long minor_of(const char *version)
{
	version += *version == 'v';
	return shk_str_starts(version, "1.") ? strtol(version + 2, NULL, 10) : 0;
}

/* Kubernetes supports a kube-scheduler of the API server's minor version, or of the one before. */
static void check_skew(struct doctor *doctor)
{
	const char *cluster = doctor->facts.chart.cluster_version;
	const char *scheduler = doctor_scheduler_version(doctor);
	long ours = minor_of(scheduler);
	long theirs = minor_of(cluster);

	if (ours > 0 && theirs > 0 && (ours > theirs || ours < theirs - 1))
		doctor_find(doctor,
			    SHK_SECOND_SCHEDULER " is %s, which is too %s for Kubernetes %s",
			    scheduler, ours > theirs ? "new" : "old", cluster);
}

static void check_tested(struct doctor *doctor)
{
	const char *cluster = doctor->facts.chart.cluster_version;

	if (minor_of(cluster) > NEWEST_TESTED_MINOR)
		doctor_find(doctor,
			    "Kubernetes %s is newer than 1.%d, the newest tested release: its "
			    "kube-scheduler may preempt pods without calling shikirid",
			    cluster, NEWEST_TESTED_MINOR);
}

const struct doctor_rule doctor_chart_rules[] = {
    {"DaemonOff", DOCTOR_ERROR, check_bypass,
     "set bypass: false in your values and run helm upgrade, then run doctor again to see what was "
     "breached"},
    {"StandbyNotReady", DOCTOR_WARNING, check_standbys,
     "check that the standbys run and can reach the database with the Secret's password; `kubectl "
     "-n shikiri-system logs -l app.kubernetes.io/name=shikirid --prefix` shows the error. Do not "
     "restart the leader meanwhile"},
    {"SchedulerDown", DOCTOR_ERROR, check_scheduler,
     "`kubectl -n shikiri-system describe pods -l app.kubernetes.io/name=" SHK_SECOND_SCHEDULER
     "` and its log show the cause; its pods stay Pending until it runs"},
    {"SchedulerVersionSkew", DOCTOR_WARNING, check_skew,
     "remove scheduler.image.tag from your values or set it to the cluster's version, and run helm "
     "upgrade"},
    {"KubernetesUntested", DOCTOR_WARNING, check_tested,
     "upgrade shikiri and shikirictl; see docs/reference/installation.md#kubernetes-versions"},
};
const size_t doctor_n_chart_rules = sizeof doctor_chart_rules / sizeof doctor_chart_rules[0];
