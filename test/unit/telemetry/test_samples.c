/* test_samples.c - idle periods, idle reclaim and health over simulated time. */
#include "../state/fixture.h"

#include <string.h>

#include "../../../src/app/health_review.h"
#include "../app/reclaim_round.h"
#include "shikiri/base/clock.h"
#include "shikiri/mirror/gpu_health.h"
#include "shikiri/telemetry/samples.h"
#include "shikiri/telemetry/scraper.h"

#define MINUTE_MS INT64_C(60000)
#define ROW(metric, value)                                                                         \
	"DCGM_FI_DEV_" metric "{gpu=\"0\",UUID=\"GPU-0\",namespace=\"a\",pod=\"lab\"} " #value "\n"
#define ENGINE(value) "DCGM_FI_PROF_GR_ENGINE_ACTIVE{gpu=\"0\",UUID=\"GPU-0\"} " #value "\n"
#define QUIET         ROW("GPU_UTIL", 0)
#define DOCUMENT(kind, name, spec)                                                                 \
	"---\n{apiVersion: shikiri.dev/v1, kind: " kind ", metadata: {name: " name                 \
	"}, spec: " spec "}\n"
#define GUARANTEED(ns) "{namespaces: [" ns "], quota: {gpuEquivalents: {guaranteed: 1}}}"

struct rig {
	struct fixture f;
	struct shk_arena arena;
	struct shk_activities sums;
	struct shk_waitlist *waitlist;
	struct shk_reclaim_env env; /* also has the samples */
	int n_warnings;
};

/* a/lab is within its guarantee, a/train borrows, and v/owed is Pending within its guarantee. */
static int set_up(void **state)
{
	static struct rig rig;

	rig = (struct rig){.waitlist = shk_waitlist_new(), .env = {.reclaims = shk_reclaims_new()}};
	shk_activities_init(&rig.sums, &rig.arena);
	fixture_init(&rig.f);
	fixture_cards(&rig.f, "n1", 2);
	fixture_pod(&rig.f, "a", "lab", "u1", GPU, 1, "\"nodeName\":\"n1\",\"priority\":5",
		    "Running");
	fixture_pod(&rig.f, "a", "train", "u2", GPU, 1, "\"nodeName\":\"n1\"", "Running");
	fixture_pod(&rig.f, "v", "owed", "u3", GPU, 1, "", "");
	fixture_apply_file(&rig.f, "a.yaml", DOCUMENT("Tenant", "audio", GUARANTEED("a")));
	fixture_apply_file(&rig.f, "v.yaml", DOCUMENT("Tenant", "vision", GUARANTEED("v")));
	fixture_apply_file(&rig.f, "b.yaml",
			   DOCUMENT("PriorityBand", "all", "{minPriority: 0, maxIdle: 1h}"));
	fixture_boot(&rig.f);
	*state = &rig;
	return 0;
}

static int tear_down(void **state)
{
	struct rig *rig = *state;

	shk_index_fini(&rig->env.idle.samples);
	shk_reclaims_free(rig->env.reclaims);
	shk_waitlist_free(rig->waitlist);
	shk_arena_fini(&rig->arena);
	fixture_fini(&rig->f);
	return 0;
}

static bool warn(void *context, const struct shk_alloc *alloc, const struct shk_band *band)
{
	assert_string_equal(alloc->name, "lab");
	assert_string_equal(band->name, "all");
	((struct rig *)context)->n_warnings++;
	return true;
}

/* One scrape a minute. NULL fails it. */
static void scrape(struct rig *rig, int minutes, const char *text)
{
	struct shk_index *samples = &rig->env.idle.samples;
	struct shk_dcgm reading = {.n = 0};

	shk_dcgm_feed(&reading, shk_sv(text));
	for (int i = 0; i < minutes; i++) {
		rig->env.now_ms += MINUTE_MS;
		const struct shk_sample_input input = {
		    .edition = rig->f.boot.state->current,
		    .node = fixture_view(&rig->f)->nodes[0],
		    .reading = &reading,
		    .error = text ? NULL : "timeout",
		    .now_ms = rig->env.now_ms,
		    .now_s = rig->env.now_ms / 1000,
		    .interval_ms = MINUTE_MS,
		    .sums = &rig->sums,
		    .warn = warn,
		    .context = rig,
		};
		struct shk_node_sample *sample =
		    shk_node_sample_new(shk_samples_node(samples, "n1"), &input);

		shk_index_put(samples, sample->node, &sample->head);
		shk_object_unref(&sample->head);
		struct shk_command *review =
		    shk_health_review(input.edition, samples, input.now_ms);

		if (review)
			fixture_run(&rig->f, review);
	}
	shk_dcgm_fini(&reading);
}

static bool is_idle(const struct rig *rig)
{
	return shk_samples_pod(&rig->env.idle.samples, fixture_alloc(&rig->f, "u1"),
			       rig->env.now_ms)
	    ->is_idle;
}

static void work_or_a_gap_restarts_the_idle_period(void **state)
{
	static const char *const breaks[] = {NULL,
					     ROW("GPU_UTIL", 1),
					     ROW("GPU_UTIL", 101),
					     ENGINE(0) ROW("GPU_UTIL", 100),
					     ENGINE(0) ROW("GPU_UTIL", 130),
					     ENGINE(0) ROW("POWER_USAGE", 400),
					     ENGINE(0.001) ROW("GPU_UTIL", 40),
					     ROW("GPU_UTIL", NaN),
					     ROW("GPU_TEMP", 30),
					     QUIET ROW("DEC_UTIL", 7),
					     QUIET ROW("ENC_UTIL", 2147483634)};
	struct rig *rig = *state;

	for (size_t i = 0; i < sizeof breaks / sizeof breaks[0]; i++) {
		scrape(rig, 1, breaks[i]);
		scrape(rig, 30, QUIET);
		assert_false(is_idle(rig));
		scrape(rig, 1, QUIET);
		assert_true(is_idle(rig));
	}
	rig->env.now_ms += 2 * MINUTE_MS;
	assert_false(is_idle(rig));
	scrape(rig, 1, QUIET);
	assert_false(is_idle(rig));
	scrape(rig, 60, QUIET ROW("TOTAL_ENERGY_CONSUMPTION", 12345));
	assert_false(is_idle(rig));
}

/* Whether a/lab is idle after an hour in which these fields of GPU 0 and GPU 1 grow by the steps.
 */
static bool is_idle_with_meters(struct rig *rig, const char *field, int step_0, int step_1)
{
	for (int i = 0; i < 60; i++)
		scrape(rig, 1,
		       shk_arena_printf(&rig->arena,
					QUIET "DCGM_FI_DEV_%s{gpu=\"0\",UUID=\"GPU-0\"} %d\n"
					      "DCGM_FI_DEV_%s{gpu=\"1\",UUID=\"GPU-1\"} %d\n",
					field, 30 + i * step_0, field, 30 + i * step_1));
	return is_idle(rig);
}

static void frozen_values_are_never_idle(void **state)
{
	static const char *const fields[] = {"TOTAL_ENERGY_CONSUMPTION", "GPU_ENERGY_JOULES_TOTAL",
					     "POWER_USAGE", "BOARD_POWER_WATTS"};
	struct rig *rig = *state;

	for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
		assert_true(is_idle_with_meters(rig, fields[i], 1, 0));
		assert_false(is_idle_with_meters(rig, fields[i], 0, 1));
		assert_false(is_idle_with_meters(rig, fields[i], 0, 0));
		assert_int_equal(shk_samples_node(&rig->env.idle.samples, "n1")->error != NULL,
				 i < 2);
	}
}

static void a_freeze_is_noticed_before_an_eviction_and_across_failures(void **state)
{
	static const char frozen[] = QUIET ROW("GPU_ENERGY_JOULES_TOTAL", 7);
	struct rig *rig = *state;

	assert_true(is_idle_with_meters(rig, "GPU_ENERGY_JOULES_TOTAL", 1, 1));
	scrape(rig, 3, frozen);
	assert_false(is_idle(rig));
	scrape(rig, 8, NULL);
	scrape(rig, 1, frozen);
	assert_non_null(shk_samples_node(&rig->env.idle.samples, "n1")->error);
}

#define ON(gpu, labels, field, value)                                                              \
	"DCGM_FI_" field "{gpu=\"" #gpu "\",UUID=\"GPU-" #gpu "\"" labels "} " #value "\n"
#define SLICE(id) ",GPU_I_PROFILE=\"1g.10gb\",GPU_I_ID=\"" #id "\""
#define LAB       ",namespace=\"a\",pod=\"lab\""
#define GR        "PROF_GR_ENGINE_ACTIVE"

static void a_stuck_profiler_makes_slices_unknown(void **state)
{
	static const struct {
		const char *rows;
		bool is_idle;
	} cases[] = {
	    {ON(0, SLICE(1), "DEV_POWER_USAGE", 364), false},
	    {ON(0, "", "DEV_BOARD_POWER_WATTS", 364) ON(0, SLICE(2), GR, 0), false},
	    {ON(1, "", "DEV_GPU_UTIL", 99) ON(1, "", GR, 0), false},
	    {ON(1, "", "DEV_GPU_UTIL", 99) ON(1, "", GR, 0.000012), false},
	    {ON(1, SLICE(1), "DEV_POWER_USAGE", 364) ON(1, SLICE(1), GR, 0), false},
	    {ON(0, SLICE(1), "DEV_POWER_USAGE", 62), true},
	    {ON(0, SLICE(1), "DEV_POWER_USAGE", 364) ON(0, SLICE(2), GR, 0.9), true},
	    {ON(1, "", "DEV_GPU_UTIL", 99) ON(1, "", GR, 0.9), true},
	    {ON(1, "", "DEV_GPU_UTIL", 99) ON(1, "", "DEV_POWER_USAGE", 364), true},
	};
	struct rig *rig = *state;

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		scrape(rig, 31, ON(0, SLICE(1) LAB, GR, 0));
		scrape(
		    rig, 1,
		    shk_arena_printf(&rig->arena, ON(0, SLICE(1) LAB, GR, 0) "%s", cases[i].rows));
		assert_int_equal(is_idle(rig), cases[i].is_idle);
	}
}

/* The confirmed anomalies of a kind, as "device=count ". */
static const char *anomalies(struct rig *rig, enum shk_anomaly_kind kind, int minutes,
			     const char *text)
{
	const char *found = "";

	scrape(rig, minutes, text);
	const struct shk_anomalies *all =
	    &shk_samples_node(&rig->env.idle.samples, "n1")->anomalies;

	for (size_t i = 0; i < all->n; i++) {
		if (all->items[i].kind == kind && all->items[i].told_ms)
			found = shk_arena_printf(&rig->arena, "%s%s=%d ", found,
						 all->items[i].device, (int)all->items[i].count);
	}
	return found;
}

static void add_pod(struct rig *rig, const char *phase)
{
	fixture_stop(&rig->f);
	fixture_pod(&rig->f, "v", "other", "u4", GPU, 1, "\"nodeName\":\"n1\"", phase);
	fixture_boot(&rig->f);
}

#define BUSY(gpu, labels) ON(gpu, labels, "DEV_GPU_UTIL", 90)
#define TRAIN             ",namespace=\"a\",pod=\"train\""
#define OTHER             ",namespace=\"v\",pod=\"other\""

static void two_trust_domains_on_a_gpu_are_reported(void **state)
{
	static const char shared[] = BUSY(0, LAB) BUSY(0, OTHER);
	struct rig *rig = *state;

	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 9, shared), "");
	add_pod(rig, "Running");
	assert_string_equal(
	    anomalies(rig, SHK_ANOMALY_SHARED, 9, BUSY(0, LAB) BUSY(0, TRAIN) BUSY(1, OTHER)), "");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 2, shared), "");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 1, NULL), "");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 1, shared), "GPU-0=1 ");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 3, NULL), "GPU-0=1 ");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 9, NULL), "");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 3, shared), "GPU-0=1 ");
	scrape(rig, 60, shared);
	assert_int_equal(shk_samples_node(&rig->env.idle.samples, "n1")->anomalies.items->told_ms,
			 rig->env.now_ms);
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 1, BUSY(0, LAB)), "");
}

static void the_label_of_an_ended_pod_raises_no_alarm(void **state)
{
	static const char page[] = BUSY(0, LAB) BUSY(0, OTHER) BUSY(1, TRAIN) BUSY(2, OTHER);
	struct rig *rig = *state;

	add_pod(rig, "Succeeded");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_SHARED, 9, page), "");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_UNALLOCATED, 9, page), "");
}

static void activity_without_a_pod_is_reported_once_it_lasts(void **state)
{
	static const struct {
		const char *page;
		int minutes;
		const char *expected;
	} steps[] = {
	    {BUSY(0, LAB) BUSY(1, TRAIN) BUSY(2, ""), 4, ""},
	    {BUSY(0, LAB) BUSY(1, TRAIN) BUSY(2, ""), 1, "GPU-2=1 "},
	    {BUSY(0, LAB) BUSY(1, TRAIN) ON(2, "", "DEV_GPU_UTIL", 0), 9, ""},
	    {BUSY(0, "") BUSY(1, "") BUSY(2, ""), 9, ""}, /* no pod labels */
	    {BUSY(0, LAB) BUSY(1, ""), 9, ""},            /* an unlisted pod */
	    {BUSY(0, LAB) BUSY(0, "") BUSY(1, TRAIN) BUSY(2, OTHER), 9, ""},
	    {BUSY(0, LAB) BUSY(1, TRAIN) BUSY(2, ""), 5, ""}, /* it was held just now */
	    {BUSY(0, LAB) BUSY(1, TRAIN) BUSY(2, ""), 1, "GPU-2=1 "},
	    {BUSY(0, LAB) BUSY(1, TRAIN) BUSY(2, "") ON(2, "", "DEV_POWER_USAGE", 300), 9,
	     ""}, /* frozen */
	    {BUSY(0, LAB) BUSY(1, TRAIN) ON(3, SLICE(7), GR, 0.5) ON(3, SLICE(8), GR, 0), 5,
	     "GPU-3/7=1 "},
	};
	struct rig *rig = *state;

	for (size_t i = 0; i < sizeof steps / sizeof steps[0]; i++)
		assert_string_equal(
		    anomalies(rig, SHK_ANOMALY_UNALLOCATED, steps[i].minutes, steps[i].page),
		    steps[i].expected);
}

static void a_gpu_that_the_exporter_lacks_is_reported(void **state)
{
	static const char slices[] = ON(0, SLICE(1), GR, 0) ON(0, SLICE(2), GR, 0);
	struct rig *rig = *state;

	assert_string_equal(anomalies(rig, SHK_ANOMALY_MISSING, 9, NULL), "");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_MISSING, 2, slices), "");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_MISSING, 1, slices), "=1 ");
	assert_string_equal(anomalies(rig, SHK_ANOMALY_MISSING, 1, QUIET ON(1, SLICE(1), GR, 0)),
			    "");
}

static void the_timeout_grows_with_the_interval(void **)
{
	assert_int_equal(shk_scrape_timeout_ms(100), 10000);
	assert_int_equal(shk_scrape_timeout_ms(30000), 20000);
}

static void hours_add_up(void **state)
{
	struct rig *rig = *state;
	char text[32];

	scrape(rig, 60, ROW("GPU_UTIL", 50) ROW("FB_USED", 900));
	scrape(rig, 61, QUIET);
	assert_int_equal(rig->sums.n, 3);
	assert_string_equal(shk_activity_hours(rig->sums.items[0].gpu_us, text, sizeof text), "2");
	assert_int_equal(rig->sums.items[0].active_us, 59 * MINUTE_MS * 500);
	assert_int_equal(rig->sums.items[1].kind, SHK_ACTIVITY_SIZED);
	assert_int_equal(rig->sums.items[1].gpu_us, 30 * MINUTE_MS * 1000);
	assert_int_equal(rig->sums.items[2].kind, SHK_ACTIVITY_IDLE);
	assert_int_equal(rig->sums.items[2].gpu_us, 60 * MINUTE_MS * 1000);
}

static void video_work_counts_for_the_size_but_not_as_active_hours(void **state)
{
	struct rig *rig = *state;

	scrape(rig, 60, QUIET ROW("ENC_UTIL", 75) ROW("FB_USED", 900));
	assert_int_equal(rig->sums.items[0].active_us, 0);
	assert_int_equal(rig->sums.items[1].kind, SHK_ACTIVITY_SIZED);
	assert_int_equal(rig->sums.items[1].active_us, 30 * MINUTE_MS * 750);
}

static const char *victim(struct rig *rig)
{
	const struct shk_reclaim_plan *plans;
	size_t n;

	reclaim_round(rig->f.boot.state->current, rig->f.env.now_s, rig->waitlist, rig->env);
	plans = shk_reclaims_list(rig->env.reclaims, &rig->arena, &n);
	return n > 0 ? plans->victims->name : "";
}

static void an_idle_pod_goes_first_five_minutes_after_its_warning(void **state)
{
	struct rig *rig = *state;

	scrape(rig, 61, QUIET);
	assert_int_equal(rig->n_warnings, 0);
	scrape(rig, 5, QUIET);
	assert_int_equal(rig->n_warnings, 1);
	assert_string_equal(victim(rig), "train");
	scrape(rig, 1, QUIET);
	assert_string_equal(victim(rig), "lab");
	scrape(rig, 60, QUIET);
	assert_int_equal(rig->n_warnings, 2);
	scrape(rig, 1, ROW("GPU_UTIL", 3));
	scrape(rig, 62, QUIET);
	assert_string_equal(victim(rig), "train");
}

static void a_disruption_budget_protects_an_idle_pod(void **state)
{
	struct rig *rig = *state;

	fixture_stop(&rig->f);
	fixture_raw(&rig->f, "{\"apiVersion\":\"policy/v1\",\"kind\":\"PodDisruptionBudget\","
			     "\"metadata\":{\"name\":\"all\",\"namespace\":\"a\"},"
			     "\"spec\":{\"selector\":{}},\"status\":{\"disruptionsAllowed\":0}}");
	fixture_boot(&rig->f);
	scrape(rig, 70, QUIET);
	assert_int_equal(rig->n_warnings, 1);
	assert_string_equal(victim(rig), "");
}

static void an_abandoned_plan_evicts_nothing(void **state)
{
	struct rig *rig = *state;
	size_t n;

	assert_string_equal(victim(rig), "train");
	shk_reclaims_begin(rig->env.reclaims, 10, 1);
	assert_true(round_is_told(rig->env.reclaims, rig->env.now_ms, "u2"));
	for (int minute = 1; minute < 90; minute++)
		shk_reclaims_abandon(rig->env.reclaims, minute * MINUTE_MS, minute * INT64_C(60));
	(void)shk_reclaims_list(rig->env.reclaims, &rig->arena, &n);
	assert_int_equal(n, 1);
	(void)shk_reclaims_step(rig->env.reclaims, rig->f.boot.state->current, 90 * MINUTE_MS,
				rig->f.env.now_s, &rig->arena, &n);
	assert_int_equal(n, 0);
}

static void uncordon(struct rig *rig)
{
	struct shk_command *command = shk_command_new(SHK_COMMAND_CORDON, NULL, NULL);

	command->cordon = (struct shk_cordon_input){.node = "n1"};
	fixture_run(&rig->f, command);
}

static void a_replacement_reclaims_nothing_for_a_while(void **state)
{
	struct shk_command *command = shk_command_new(SHK_COMMAND_COOLDOWN, NULL, NULL);
	struct shk_explanation explanation = {.headline = "Busy"};
	int64_t evicted_s = shk_clock_wall_s();
	const struct shk_edition *edition;
	struct rig *rig = *state;

	fixture_stop(&rig->f);
	rig->f.config.ledger = shk_arena_printf(&rig->arena, "%s/ledger.db", rig->f.directory);
	fixture_boot(&rig->f);
	rig->f.env.now_s = evicted_s;
	command->release.uid = "u3";
	fixture_run(&rig->f, command);
	assert_string_equal(victim(rig), "");
	for (int i = 0; i < 300; i++) /* more than one page of the audit log */
		uncordon(rig);
	fixture_stop(&rig->f);
	fixture_boot(&rig->f);
	rig->f.env.now_s = evicted_s + 3599;
	assert_string_equal(victim(rig), "");
	edition = rig->f.boot.state->current;
	shk_cooldown_explain(edition, &shk_edition_pod(edition, "u3")->pod, &rig->arena,
			     &explanation);
	assert_non_null(strstr(explanation.headline, "displaces no pod until"));
	rig->f.env.now_s = evicted_s + 3700;
	assert_string_equal(victim(rig), "train");
}

static const char *evidence_after(struct rig *rig, int minutes, const char *text)
{
	const struct shk_gpu_fault *fault;
	const char *lines = "";

	scrape(rig, minutes, text);
	fault = shk_edition_health(rig->f.boot.state->current, "n1").evidence;
	for (; fault && fault->kind; fault++)
		lines = shk_arena_printf(&rig->arena, "%s%s\n", lines,
					 shk_gpu_fault_describe(fault, &rig->arena));
	return lines;
}

static void heat_must_last_and_clears_by_itself(void **state)
{
	struct rig *rig = *state;

	assert_string_equal(evidence_after(rig, 20, ROW("GPU_TEMP", 345)), "");
	assert_string_equal(evidence_after(rig, 10, ROW("GPU_TEMP", 90)), "");
	assert_string_equal(evidence_after(rig, 1, ROW("GPU_TEMP_CELSIUS", 93)),
			    "Sustained heat on GPU 0 (GPU-0): 90 C or more\n");
	assert_string_equal(evidence_after(rig, 1, ROW("GPU_TEMP", 89)), "");
}

static void only_a_lower_reading_ends_heat(void **state)
{
	static const char heat[] = "Sustained heat on GPU 0 (GPU-0): 90 C or more\n";
	static const char hot[] = ROW("GPU_TEMP", 97);
	struct rig *rig = *state;

	scrape(rig, 1, hot);
	scrape(rig, 20, NULL);
	assert_string_equal(evidence_after(rig, 6, hot), "");
	scrape(rig, 1, NULL);
	assert_string_equal(evidence_after(rig, 4, hot), heat);
	assert_string_equal(evidence_after(rig, 20, NULL), heat);
	assert_string_equal(evidence_after(rig, 20, QUIET ON(1, "", "DEV_GPU_TEMP", 30)), heat);
	shk_index_fini(&rig->env.idle.samples); /* as in a restart */
	assert_string_equal(evidence_after(rig, 1, hot), heat);
	uncordon(rig);
	scrape(rig, 1, NULL);
	assert_string_equal(evidence_after(rig, 20, hot), "");
	scrape(rig, 1, ROW("GPU_TEMP", 60));
	assert_string_equal(evidence_after(rig, 11, hot), heat);
}

static void a_dismissed_fault_counts_again_once_it_has_cleared(void **state)
{
	static const char fault[] = "GPU 0 (GPU-0): XID 79\n";
	struct rig *rig = *state;

	assert_string_equal(evidence_after(rig, 1, ROW("XID_ERRORS", 31)), "");
	assert_string_equal(evidence_after(rig, 1, ROW("XID_ERRORS", 79)), fault);
	assert_string_equal(evidence_after(rig, 20, ROW("XID_ERRORS", 0)), fault);
	uncordon(rig);
	scrape(rig, 20, NULL);
	scrape(rig, 2, QUIET);
	assert_string_equal(evidence_after(rig, 20, ROW("XID_ERRORS", 79)), "");
	scrape(rig, 1, ROW("XID_ERRORS", 0));
	assert_string_equal(evidence_after(rig, 1, ROW("XID_ERROR", 79)), fault);
	uncordon(rig);
	scrape(rig, 11, QUIET);
	assert_string_equal(
	    evidence_after(rig, 1,
			   "DCGM_EXP_XID_ERRORS_COUNT{gpu=\"0\",UUID=\"GPU-0\",xid=\"79\"} 2\n"),
	    fault);
}

static void the_total_of_an_xid_is_evidence(void **state)
{
	assert_string_equal(
	    evidence_after(*state, 1,
			   "DCGM_EXP_XID_ERRORS_TOTAL{gpu=\"0\",UUID=\"GPU-0\",xid=\"48\"} 1\n"),
	    "GPU 0 (GPU-0): XID 48\n");
}

static void a_higher_error_count_is_new_evidence(void **state)
{
	struct rig *rig = *state;

	scrape(rig, 1, ROW("ECC_DBE_VOL_TOTAL", 1) ROW("ROW_REMAP_FAILED", 1));
	uncordon(rig);
	scrape(rig, 1, ROW("ECC_DBE_VOL_TOTAL", 2) ROW("ROW_REMAP_FAILED", 1));
	assert_string_equal(evidence_after(rig, 1, ROW("ECC_DBE_VOL_TOTAL", 3)),
			    "GPU 0 (GPU-0): double-bit ECC errors = 3\n");
}

static void a_malformed_row_is_no_fault(void **state)
{
	static const char *const rows[] = {
	    "DCGM_FI_DEV_XID_ERRORS{gpu=\"0\",UUID=\"GPU=0\"} 79\n",
	    "DCGM_FI_DEV_XID_ERRORS{gpu=\"0\",UUID=\"GPU-0\"" ROW("GPU_TEMP", 79),
	    "DCGM_FI_DEV_XID_ERRORS{gpu=\"0\",UUID=\"GPU-0\"," ROW("GPU_TEMP", 79),
	    "DCGM_FI_DEV_XID_ERRORS{gpu=\"0\",UUID=\"GPU-0\",pod=" ROW("GPU_TEMP", 79),
	    "DCGM_FI_DEV_XID_ERRORS{gpu=\"0\",UUID=\"GPU-0\",pod=\"l" ROW("GPU_TEMP", 79),
	};
	struct rig *rig = *state;

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		assert_string_equal(evidence_after(rig, 1, rows[i]), "");
	assert_string_equal(
	    evidence_after(
		rig, 1, "DCGM_FI_DEV_XID_ERRORS{gpu=\"0\",UUID=\"GPU-0\",err_msg=\"{a=b}\"} 79\n"),
	    "GPU 0 (GPU-0): XID 79\n");
}

static void the_suggested_profile_holds_memory_and_activity(void **)
{
	static const struct {
		const char *profile;
		int64_t peak_mib;
		int64_t percent;
		const char *expected;
	} cases[] = {
	    {"", 8320, 5, "1g.10gb"},  {"", 8321, 5, "1g.20gb"}, {"", 100, 30, "3g.40gb"},
	    {"", 100, 90, NULL},       {"", 40000, 5, NULL},     {"3g.40gb", 100, 20, "1g.10gb"},
	    {"1g.10gb", 100, 5, NULL}, {"9g.1gb", 100, 5, NULL},
	};
	double saved;

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		const struct shk_activity row = {.model = "NVIDIA-H100-80GB-HBM3",
						 .profile = cases[i].profile,
						 .peak_mib = cases[i].peak_mib,
						 .gpu_us = 100,
						 .active_us = cases[i].percent};

		assert_true(
		    shk_str_equals(shk_activity_right_size(&row, &saved), cases[i].expected));
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(work_or_a_gap_restarts_the_idle_period),
	    TEST(frozen_values_are_never_idle),
	    TEST(a_freeze_is_noticed_before_an_eviction_and_across_failures),
	    TEST(a_stuck_profiler_makes_slices_unknown),
	    cmocka_unit_test(the_timeout_grows_with_the_interval),
	    TEST(two_trust_domains_on_a_gpu_are_reported),
	    TEST(the_label_of_an_ended_pod_raises_no_alarm),
	    TEST(activity_without_a_pod_is_reported_once_it_lasts),
	    TEST(a_gpu_that_the_exporter_lacks_is_reported),
	    TEST(hours_add_up),
	    TEST(video_work_counts_for_the_size_but_not_as_active_hours),
	    TEST(an_idle_pod_goes_first_five_minutes_after_its_warning),
	    TEST(a_disruption_budget_protects_an_idle_pod),
	    TEST(a_replacement_reclaims_nothing_for_a_while),
	    TEST(an_abandoned_plan_evicts_nothing),
	    TEST(heat_must_last_and_clears_by_itself),
	    TEST(only_a_lower_reading_ends_heat),
	    TEST(a_dismissed_fault_counts_again_once_it_has_cleared),
	    TEST(the_total_of_an_xid_is_evidence),
	    TEST(a_higher_error_count_is_new_evidence),
	    TEST(a_malformed_row_is_no_fault),
	    cmocka_unit_test(the_suggested_profile_holds_memory_and_activity),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
