/* make_ledger.c - writes the SQLite ledger of a busy site with 500 GPUs.
 *
 * Usage: make_ledger FILE DAYS. The last day ends now. */
#include <stdio.h>
#include <stdlib.h>

#include "ledger_priv.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "shikiri/ledger/telemetry.h"

#define PODS_A_DAY 5000 /* ten for each GPU */
#define BATCH      100

struct pod {
	struct shk_alloc alloc;
	char uid[40];
	char name[40];
	char namespace_[24];
	char tenant[24];
	char workload[40];
};

static void check(enum shk_status status, const struct shk_error *err)
{
	if (status == SHK_OK)
		return;
	(void)fprintf(stderr, "make_ledger: %s\n", err->text);
	_Exit(1);
}

/* Twenty tenants with three namespaces each. The first tenant has 30 % of the pods. */
static void name_pod(struct pod *pod, int i)
{
	unsigned hash = (unsigned)i * 2654435761U;
	int tenant = i % 10 < 3 ? 0 : 1 + i % 19;

	(void)snprintf(pod->uid, sizeof pod->uid, "%08x-0000-4000-8000-000000000000", hash);
	(void)snprintf(pod->name, sizeof pod->name, "training-run-%08x-x7k2p", hash);
	(void)snprintf(pod->namespace_, sizeof pod->namespace_, "namespace-%d",
		       3 * tenant + i / 3 % 3);
	(void)snprintf(pod->tenant, sizeof pod->tenant, "tenant-%d", tenant);
	(void)snprintf(pod->workload, sizeof pod->workload, "Job/training-run-%08x", hash);
}

/* Each pod is a workload of its own, waits for a minute and runs for 2.4 hours on average. */
static void describe_pod(struct pod *pod, int i, int64_t end_s)
{
	static const char *const models[] = {"NVIDIA-H100-80GB-HBM3", "NVIDIA-A100-SXM4-80GB",
					     "NVIDIA-L40S"};
	static const struct shk_amount one = {"nvidia.com/gpu", 1, SHK_POOL_CARD};
	int64_t bound_s = end_s - 60 - i % 287 * INT64_C(60);

	name_pod(pod, i);
	pod->alloc = (struct shk_alloc){
	    .uid = pod->uid,
	    .namespace_ = pod->namespace_,
	    .name = pod->name,
	    .tenant = pod->tenant,
	    .domain = pod->tenant,
	    .workload = pod->workload,
	    .node = "node-00001",
	    .model = models[i % 3],
	    .profile = "",
	    .resources = {&one, 1},
	    .charge = {{SHK_PARTS, 7 * SHK_PARTS, 80 * SHK_PARTS, 4 * SHK_PARTS},
		       {true, true, true, true}},
	    .quota_class = i % 7 ? SHK_CLASS_GUARANTEED : SHK_CLASS_BORROWED,
	    .state = SHK_ALLOC_RESERVED,
	    .created_s = bound_s - 60,
	    .since_s = bound_s,
	    .counted_s = bound_s,
	};
}

/* Of the pods that ran for over 30 minutes, a quarter would fit a MIG slice and one in 11 idled. */
static void record_activity(struct shk_ledger *ledger, const struct shk_alloc *alloc, int i)
{
	int64_t ran_s = ledger->now_s - alloc->since_s;
	struct shk_activity rows[3] = {{.tenant = alloc->tenant,
					.namespace_ = alloc->namespace_,
					.model = alloc->model,
					.profile = "",
					.subject = alloc->workload,
					.peak_mib = i % 4 ? 70000 : 7000}};
	struct shk_error err;

	if (ran_s <= 1800)
		return;
	shk_activity_charge(&rows[0], &alloc->charge, ran_s * 1000, ledger->now_s);
	rows[0].active_us = rows[0].gpu_us / 10 * (i % 4 ? 9 : 1);
	rows[1] = rows[2] = rows[0];
	rows[0].subject = shk_quota_class_name(alloc->quota_class);
	rows[1].kind = SHK_ACTIVITY_SIZED;
	rows[2].kind = SHK_ACTIVITY_IDLE;
	check(shk_ledger_activity_add(ledger, rows, i % 11 ? 2 : 3, &err), &err);
}

/* One pod in 50 leaves an audit row. */
static void record_pod(struct shk_ledger *ledger, int i)
{
	struct shk_error err;
	struct pod pod;
	const struct shk_ledger_audit eviction = {.actor = "admin",
						  .source = "127.0.0.1",
						  .verb = "evict",
						  .object = pod.workload,
						  .reason = "maintenance",
						  .tenant = pod.tenant};

	describe_pod(&pod, i, ledger->now_s);
	check(shk_ledger_alloc_add(ledger, &pod.alloc, &pod.alloc.seq, &err), &err);
	check(shk_ledger_alloc_move(ledger, pod.uid, SHK_ALLOC_BOUND, &err), &err);
	if (i % 50 == 49)
		check(shk_ledger_audit(ledger, &eviction, &err), &err);
	check(shk_ledger_alloc_end(ledger, pod.uid, SHK_END_COMPLETED, ledger->now_s, &err), &err);
	record_activity(ledger, &pod.alloc, i);
}

/* The rows are the same without these safeguards, which take most of the time. */
static void trade_safety_for_speed(struct shk_ledger *ledger)
{
	struct shk_error err;

	ledger->privileged = true;
	(void)sqlite3_db_config(ledger->db, SQLITE_DBCONFIG_DEFENSIVE, 0, NULL);
	(void)sqlite3_db_config(ledger->db, SQLITE_DBCONFIG_ENABLE_TRIGGER, 0, NULL);
	check(
	    shk_ledger_sql_exec(ledger->db,
				"PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF;"
				"PRAGMA cache_size = -262144; PRAGMA ignore_check_constraints = ON",
				&err),
	    &err);
}

int main(int argc, char **argv)
{
	struct shk_ledger *ledger;
	struct shk_error err;
	int64_t days = 0;

	if (argc != 3 || !shk_quantity_integer(shk_sv(argv[2]), &days) || days < 1 || days > 3650 ||
	    shk_ledger_is_uri(argv[1]) || shk_ledger_path_bytes(argv[1], "") > 0) {
		(void)fputs("usage: make_ledger NEW-FILE DAYS\n", stderr);
		return 64;
	}
	const struct shk_ledger_options options = {.path = argv[1],
						   .now_s = shk_clock_wall_s() - days * SHK_DAY_S};

	(void)sqlite3_config(SQLITE_CONFIG_SINGLETHREAD); /* only saves time */
	check(shk_ledger_open(&options, &ledger, &err), &err);
	trade_safety_for_speed(ledger);
	for (int first = 0; first < days * PODS_A_DAY; first += BATCH) {
		int64_t now_s = options.now_s + (first + BATCH) * SHK_DAY_S / PODS_A_DAY;

		check(shk_ledger_begin(ledger, now_s, &err), &err);
		for (int i = first; i < first + BATCH; i++)
			record_pod(ledger, i);
		check(shk_ledger_commit(ledger, &err), &err);
	}
	shk_ledger_close(ledger, ledger->now_s);
	return 0;
}
