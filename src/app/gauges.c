#include "service_priv.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "blocked_lenders.h"
#include "failing_starts.h"
#include "free_gpus.h"
#include "queue_gauges.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/metrics.h"
#include "shikiri/base/version.h"
#include "shikiri/core/leaving.h"
#include "shikiri/core/limit_check.h"
#include "shikiri/core/node_fault.h"
#include "shikiri/core/quota.h"
#include "shikiri/pending/list.h"
#include "shikiri/wire/repartition.h"

#define N_KINDS (SHK_POOL_SHARED_MIG + 1)

static void gauge(struct shk_buf *out, const char *name, const char *help)
{
	shk_metric_head(out, name, "gauge", help);
}

static void plain(struct shk_buf *out, const char *name, const char *help, int64_t value)
{
	gauge(out, name, help);
	shk_metric_sample(out, name, NULL, value);
}

/* One sample with up to three labels; a NULL key ends them. */
struct labels {
	const char *keys[3];
	const char *values[3];
};

static void labelled(struct shk_buf *text, const struct labels *labels)
{
	shk_buf_clear(text);
	for (size_t i = 0; i < 3 && labels->keys[i]; i++)
		shk_metric_label(text, labels->keys[i], labels->values[i]);
}

static void sample(struct shk_buf *out, const char *name, struct labels labels, int64_t value)
{
	struct shk_buf text = {0};

	labelled(&text, &labels);
	shk_metric_sample(out, name, text.data, value);
	shk_buf_fini(&text);
}

static void sample_parts(struct shk_buf *out, const char *name, struct labels labels, int64_t parts)
{
	struct shk_buf text = {0};

	labelled(&text, &labels);
	shk_metric_sample_parts(out, name, text.data, parts);
	shk_buf_fini(&text);
}

/* --- quota ---------------------------------------------------------------------------------- */

static void tenant_limits(const struct shk_view *view, const struct shk_moment *moment,
			  const struct shk_tenant *tenant, struct shk_buf *out)
{
	static const char name[] = "shikiri_quota_limit";

	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_limit limit =
		    shk_limit_stated(view, tenant, &tenant->quota[i], moment->now_s);
		struct labels labels = {{"tenant", "unit", "kind"},
					{tenant->name, limit.unit, "guaranteed"}};

		if (limit.has_guaranteed) {
			sample_parts(out, name, labels, limit.guaranteed);
			labels.values[2] = "lendable";
			sample_parts(out, name, labels, limit.lendable);
		}
		labels.values[2] = "ceiling";
		if (!limit.unlimited)
			sample_parts(out, name, labels, limit.ceiling);
	}
}

static void quota_limits(const struct shk_view *view, const struct shk_moment *moment,
			 struct shk_buf *out)
{
	const struct shk_documents *documents = view->tenancy->documents;

	gauge(out, "shikiri_quota_limit",
	      "Limits of a tenant, grants included; a unit without a sample isn't limited.");
	for (size_t i = 0; i < documents->n_tenants; i++)
		tenant_limits(view, moment, &documents->tenants[i], out);
}

static void quota_remaining(const struct shk_view *view, const struct shk_moment *moment,
			    struct shk_arena *arena, struct shk_buf *out)
{
	static const char name[] = "shikiri_quota_remaining";
	const struct shk_documents *documents = view->tenancy->documents;

	gauge(out, name, "What a tenant can still allocate below its ceiling.");
	for (size_t t = 0; t < documents->n_tenants; t++) {
		const struct shk_asker asker = {.tenant = &documents->tenants[t]};
		struct shk_limits limits;

		shk_limits_build_own(view, moment, &asker, arena, &limits);
		for (size_t i = 0; i < limits.n; i++) {
			const struct shk_limit *limit = &limits.items[i];
			const struct labels labels = {{"tenant", "unit"},
						      {asker.tenant->name, limit->unit}};
			int64_t left = limit->ceiling - limit->used;

			if (!limit->unlimited)
				sample_parts(out, name, labels, left > 0 ? left : 0);
		}
	}
}

static void unit_used(const struct shk_books *books, const char *tenant, const char *unit,
		      struct shk_buf *out)
{
	struct shk_account account = shk_books_get(books, tenant, unit);
	struct labels labels = {{"tenant", "unit", "class"}, {tenant, unit, "guaranteed"}};

	if (account.used == 0)
		return;
	sample_parts(out, "shikiri_quota_used", labels, account.used - account.borrowed);
	labels.values[2] = "borrowed";
	sample_parts(out, "shikiri_quota_used", labels, account.borrowed);
}

static void quota_used(const struct shk_view *view, struct shk_buf *out)
{
	const struct shk_books *books = view->books;

	gauge(out, "shikiri_quota_used", "Quota used by a tenant's live allocations, by class.");
	for (size_t t = 0; t < books->n_tenants; t++) {
		const char *name = books->tenants[t].name;
		const struct shk_tenant *tenant = shk_tenancy_tenant(view->tenancy, name);

		for (size_t i = 0; i < books->n_names; i++)
			unit_used(books, name, books->names[i], out);
		for (size_t i = 0; tenant && i < tenant->n_quota; i++) {
			if (shk_unit_is_narrowed(tenant->quota[i].unit))
				unit_used(books, name, tenant->quota[i].unit, out);
		}
	}
}

static void budgets(const struct shk_view *view, int64_t now_s, bool is_forecast,
		    struct shk_buf *out)
{
	const struct shk_documents *documents = view->tenancy->documents;
	const char *name =
	    is_forecast ? "shikiri_budget_forecast_percent" : "shikiri_budget_spent_percent";

	gauge(out, name,
	      is_forecast ? "Projected percentage of the budget used by the end of the period, at "
			    "the current rate."
			  : "Percentage of a tenant's monthly or weekly budget that is used.");
	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];
		int64_t at_s = is_forecast && tenant->budget.period != SHK_CALENDAR_NONE
				   ? shk_calendar_period(tenant->budget.period, now_s).to_s - 1
				   : now_s;

		for (int what = 0; what < SHK_SPENDING_COUNT; what++) {
			int64_t percent =
			    shk_books_spent(view->books, tenant, (enum shk_spending)what, at_s);

			if (percent >= 0)
				sample(out, name,
				       (struct labels){{"tenant", "unit"},
						       {tenant->name, shk_spending_names[what]}},
				       percent);
		}
	}
}

/* --- nodes and pools ------------------------------------------------------------------------ */

struct pool_sums {
	int64_t pools;
	int64_t capacity;
	int64_t allocatable;
	int64_t used;
	int64_t free_;
};

struct node_sums {
	struct pool_sums kinds[N_KINDS];
	int64_t ok;
	int64_t fenced;
	int64_t inconsistent;
	int64_t unavailable;
};

static void add_node(struct node_sums *sums, const struct shk_node *node)
{
	if (node->base->fence != SHK_FITS)
		sums->fenced++;
	else if (node->base->contradiction)
		sums->inconsistent++;
	else if (shk_node_in_service(node->base) || node->base->n_pools == 0)
		sums->ok++;
	else
		sums->unavailable++;
	for (size_t i = 0; i < node->base->n_pools; i++) {
		const struct shk_pool *pool = &node->base->pools[i];
		struct pool_sums *kind = &sums->kinds[pool->kind];

		kind->pools++;
		if (pool->is_repeated)
			continue;
		kind->capacity += pool->is_dropped ? 0 : pool->capacity;
		kind->allocatable += pool->allocatable;
		kind->used += node->pools[i].used;
		kind->free_ += shk_node_free(node, i);
	}
}

static void pool_units(const struct pool_sums *sums, const char *kind, struct shk_buf *out)
{
	static const char name[] = "shikiri_pool_units";

	sample(out, name, (struct labels){{"kind", "state"}, {kind, "capacity"}}, sums->capacity);
	sample(out, name, (struct labels){{"kind", "state"}, {kind, "allocatable"}},
	       sums->allocatable);
	sample(out, name, (struct labels){{"kind", "state"}, {kind, "used"}}, sums->used);
	sample(out, name, (struct labels){{"kind", "state"}, {kind, "free"}}, sums->free_);
}

static void nodes_and_pools(const struct shk_view *view, struct shk_buf *out)
{
	static const char nodes[] = "shikiri_nodes";
	struct node_sums sums = {.ok = 0};

	for (size_t i = 0; i < view->n_nodes; i++)
		add_node(&sums, view->nodes[i]);
	gauge(out, nodes, "Nodes by whether they accept new GPU pods.");
	sample(out, nodes, (struct labels){{"state"}, {"ok"}}, sums.ok);
	sample(out, nodes, (struct labels){{"state"}, {"fenced"}}, sums.fenced);
	sample(out, nodes, (struct labels){{"state"}, {"inconsistent"}}, sums.inconsistent);
	sample(out, nodes, (struct labels){{"state"}, {"unavailable"}}, sums.unavailable);
	gauge(out, "shikiri_pools", "Pools (node and resource name) by kind.");
	for (int kind = 0; kind < N_KINDS; kind++)
		sample(out, "shikiri_pools",
		       (struct labels){{"kind"}, {shk_pool_kind_name((enum shk_pool_kind)kind)}},
		       sums.kinds[kind].pools);
	gauge(out, "shikiri_pool_units", "Devices of all pools of a kind, by state.");
	for (int kind = 0; kind < N_KINDS; kind++)
		pool_units(&sums.kinds[kind], shk_pool_kind_name((enum shk_pool_kind)kind), out);
}

static void node_faults(const struct shk_view *view, struct shk_buf *out)
{
	static const char name[] = "shikiri_node_fault";

	gauge(out, name, "1 for each node that a fault keeps closed to GPU pods.");
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;
		const char *fault = shk_node_fault(base);

		if (fault)
			sample(out, name,
			       (struct labels){{"node", "reason"}, {base->facts->name, fault}}, 1);
	}
}

/* --- pods ----------------------------------------------------------------------------------- */

static void allocation_states(const struct shk_edition *edition, struct shk_arena *arena,
			      struct shk_buf *out)
{
	struct shk_object **all = shk_index_all(&edition->allocs, arena);
	int64_t counts[SHK_ALLOC_FOREIGN + 1] = {0};

	for (size_t i = 0; i < edition->allocs.n; i++)
		counts[((struct shk_alloc_object *)all[i])->alloc.state]++;
	gauge(out, "shikiri_allocations", "Live allocations by state.");
	for (int state = SHK_ALLOC_RESERVED; state <= SHK_ALLOC_FOREIGN; state++)
		sample(
		    out, "shikiri_allocations",
		    (struct labels){{"state"}, {shk_alloc_state_name((enum shk_alloc_state)state)}},
		    counts[state]);
}

static void stuck_pods(const struct shk_edition *edition, struct shk_arena *arena,
		       struct shk_buf *out)
{
	struct shk_object **all = shk_index_all(&edition->allocs, arena);
	int64_t counts[SHK_STUCK_COUNT] = {0};
	int64_t now_s = shk_clock_wall_s();

	for (size_t i = 0; i < edition->allocs.n; i++)
		counts[shk_alloc_stuck(&((struct shk_alloc_object *)all[i])->alloc, &edition->view,
				       now_s)]++;
	gauge(out, "shikiri_stuck_pods", "Deleted pods that cannot terminate, by cause.");
	for (int stuck = SHK_STUCK_NOT + 1; stuck < SHK_STUCK_COUNT; stuck++)
		sample(out, "shikiri_stuck_pods",
		       (struct labels){{"cause"}, {shk_stuck_name((enum shk_stuck)stuck)}},
		       counts[stuck]);
}

static void reclaim_plans(struct shk_service *service, struct shk_arena *arena, struct shk_buf *out)
{
	size_t n;
	const struct shk_reclaim_plan *plans = shk_service_reclaims(service, arena, &n);
	int64_t counts[SHK_RECLAIM_STATE_COUNT] = {0};

	for (size_t i = 0; i < n; i++)
		counts[plans[i].state]++;
	gauge(out, "shikiri_reclaim_plans",
	      "Reclaims for Pending pods, by state. Finished reclaims count for one hour.");
	for (int state = 0; state < SHK_RECLAIM_STATE_COUNT; state++)
		sample(out, "shikiri_reclaim_plans",
		       (struct labels){{"state"},
				       {shk_reclaim_state_name((enum shk_reclaim_state)state)}},
		       counts[state]);
}

static void repartitions(struct shk_service *service, struct shk_arena *arena, struct shk_buf *out)
{
	static const char *const states[] = {"planned", "draining", "applying", "done", "failed"};
	const struct shk_repartitions list = shk_service_repartitions(service, arena);

	gauge(out, "shikiri_repartitions", "MIG layout changes, by state.");
	for (size_t k = 0; k < sizeof states / sizeof states[0]; k++) {
		int64_t n = 0;

		for (size_t i = 0; i < list.n; i++)
			n += shk_str_equals(shk_repartition_state(&list.items[i]), states[k]);
		sample(out, "shikiri_repartitions", (struct labels){{"state"}, {states[k]}}, n);
	}
}

static void pending_pods(const struct shk_edition *edition, struct shk_arena *arena,
			 struct shk_buf *out)
{
	const struct shk_pending_counts counts = shk_service_pending_counts(edition, arena);

	gauge(out, "shikiri_pending_pods", "Pending GPU pods, by tenant.");
	for (size_t i = 0; i < counts.index.n; i++)
		sample(out, "shikiri_pending_pods",
		       (struct labels){{"tenant"}, {counts.tenants[i]}}, counts.pods[i]);
}

/* Without eviction, a lender waits whatever the budgets allow. */
static void blocked_lenders(const struct shk_service *service, const struct shk_pending_plan *plan,
			    struct shk_arena *arena, struct shk_buf *out)
{
	static const char name[] = "shikiri_reclaim_blocked_by_pdb";
	static const char by_reason[] = "shikiri_reclaim_blocked";
	struct shk_blocked_lenders lenders = {0};

	if (service->config->reclaim == SHK_RECLAIM_EVICT)
		lenders = shk_blocked_lenders_find(service, plan, shk_clock_wall_s(), arena);
	gauge(out, name,
	      "1 while PodDisruptionBudgets keep reclaim from serving a tenant's guaranteed pod.");
	for (size_t i = 0; i < lenders.n; i++) {
		if (lenders.items[i].is_only_by_pdb)
			sample(out, name, (struct labels){{"tenant"}, {lenders.items[i].tenant}},
			       1);
	}
	gauge(out, by_reason,
	      "1 for each reason why reclaim cannot serve a tenant's guaranteed pod.");
	for (size_t i = 0; i < lenders.n; i++) {
		const struct shk_blocked_lender *lender = &lenders.items[i];

		for (const struct shk_hindrance_row *row = shk_hindrance_rows; row->sentence;
		     row++) {
			if (row->label && lender->hindrances & row->hindrance)
				sample(out, by_reason,
				       (struct labels){{"tenant", "reason"},
						       {lender->tenant, row->label}},
				       1);
		}
	}
}

static void gated_pods(const struct shk_edition *edition, struct shk_arena *arena,
		       struct shk_buf *out)
{
	struct shk_object **all = shk_index_all(&edition->unassigned, arena);
	int64_t n = 0;

	for (size_t i = 0; i < edition->unassigned.n; i++)
		n += ((struct shk_pod_object *)all[i])->pod.has_quota_gate;
	plain(out, "shikiri_quota_gated_pods", "Pods with the scheduling gate shikiri.dev/quota.",
	      n);
}

/* --- who else is there ------------------------------------------------------------------------ */

/* GPU pods that we have no say in: bound by somebody else, or waiting for a scheduler that never
 * called us. */
static void bypass_pods(struct shk_service *service, const struct shk_edition *edition,
			struct shk_arena *arena, struct shk_buf *out)
{
	struct shk_object **allocs = shk_index_all(&edition->allocs, arena);
	const struct shk_pending_list pending = shk_pending_list(edition, arena);
	int64_t foreign = 0;
	int64_t others = 0;

	for (size_t i = 0; i < edition->allocs.n; i++)
		foreign += ((struct shk_alloc_object *)allocs[i])->alloc.state == SHK_ALLOC_FOREIGN;
	for (size_t i = 0; service->feed && i < pending.n_ungated; i++)
		others +=
		    !shk_schedulers_has(service->schedulers, pending.items[i]->pod.scheduler_name);
	gauge(out, "shikiri_bypass_pods", "GPU pods that bypass shikiri, by kind.");
	sample(out, "shikiri_bypass_pods", (struct labels){{"kind"}, {"foreign"}}, foreign);
	sample(out, "shikiri_bypass_pods", (struct labels){{"kind"}, {"other_scheduler"}}, others);
}

static void unread_objects(const struct shk_edition *edition, struct shk_arena *arena,
			   struct shk_buf *out)
{
	static const char name[] = "shikiri_unread_objects";
	size_t n;
	const struct shk_unread *all = shk_service_unread(edition, arena, &n);

	gauge(out, name, "Objects that exceed a limit or cannot be decoded, by kind.");
	for (int kind = 0; kind < SHK_KUBE_KIND_COUNT; kind++) {
		const char *resource = shk_kube_kind_name((enum shk_kube_kind)kind);
		int64_t count = 0;

		for (size_t i = 0; i < n; i++)
			count += all[i].resource == resource;
		sample(out, name, (struct labels){{"resource"}, {resource}}, count);
	}
}

static void last_calls(struct shk_service *service, struct shk_buf *out)
{
	static const char *const verbs[SHK_CALL_COUNT] = {"filter", "prioritize", "bind"};
	static const char name[] = "shikiri_extender_last_call_timestamp_seconds";

	gauge(out, name,
	      "Time of the last scheduler call since unix epoch in seconds; 0 if there was none.");
	for (int call = 0; call < SHK_CALL_COUNT; call++)
		sample(out, name, (struct labels){{"verb"}, {verbs[call]}},
		       atomic_load(&service->last_call_s[call]));
}

static void watches(struct shk_service *service, struct shk_buf *out)
{
	struct shk_kube_health health;

	if (!service->kube)
		return;
	shk_kube_health(service->kube, &health);
	gauge(out, "shikiri_watch_age_seconds",
	      "Time since the last update from the API server, by kind.");
	for (int kind = 0; kind < SHK_KUBE_NEEDED_COUNT; kind++)
		sample(
		    out, "shikiri_watch_age_seconds",
		    (struct labels){{"resource"}, {shk_kube_kind_name((enum shk_kube_kind)kind)}},
		    health.kinds[kind].age_ms / 1000);
	shk_metric_head(out, "shikiri_watch_relists_total", "counter",
			"Relists after the initial list, by kind.");
	for (int kind = 0; kind < SHK_KUBE_NEEDED_COUNT; kind++)
		sample(
		    out, "shikiri_watch_relists_total",
		    (struct labels){{"resource"}, {shk_kube_kind_name((enum shk_kube_kind)kind)}},
		    (int64_t)health.kinds[kind].relists);
	gauge(out, "shikiri_watch_failing", "1 while the list or watch of the resource fails.");
	for (int kind = 0; kind < SHK_KUBE_KIND_COUNT + health.n_custom; kind++)
		sample(
		    out, "shikiri_watch_failing",
		    (struct labels){{"resource"}, {shk_kube_kind_name((enum shk_kube_kind)kind)}},
		    health.kinds[kind].error[0] != '\0');
	gauge(out, "shikiri_api_delay_seconds",
	      "The longest that the API server has lately left a request unanswered.");
	shk_buf_printf(out, "shikiri_api_delay_seconds %.3f\n", (double)health.delay_ms / 1000);
}

/* --- the process ---------------------------------------------------------------------------- */

static int64_t resident_bytes(void)
{
	FILE *file = fopen("/proc/self/statm", "re");
	const char *second = NULL;
	int64_t pages = 0;
	char line[128];

	if (!file)
		return 0;
	if (fgets(line, sizeof line, file))
		second = strchr(line, ' ');
	if (second)
		pages = strtoll(second, NULL, 10);
	(void)fclose(file); /* was only read */
	return pages * sysconf(_SC_PAGESIZE);
}

static void process(const struct shk_service *service, struct shk_buf *out)
{
	gauge(out, "shikiri_build_info", "Version of the running shikirid.");
	sample(out, "shikiri_build_info",
	       (struct labels){{"version", "commit", "compiler"},
			       {shk_version, shk_version_git, shk_version_compiler}},
	       1);
	plain(out, "shikiri_advise_mode", "1 in advise mode, in which nothing is enforced.",
	      service->config->mode == SHK_MODE_ADVISE);
	plain(out, "process_resident_memory_bytes", "Resident memory size in bytes.",
	      resident_bytes());
	plain(out, "process_start_time_seconds",
	      "Start time of the process since unix epoch in seconds.", service->started_s);
}

static void ledger(struct shk_service *service, const struct shk_view *view, struct shk_buf *out)
{
	struct shk_loop_health health = shk_loop_health(service->loop);

	plain(out, "shikiri_ledger_seq", "Sequence of the last journal row in the view.",
	      (int64_t)view->ledger_seq);
	plain(out, "shikiri_ledger_file_bytes", "Size of the ledger file.",
	      health.ledger_file_bytes);
	plain(out, "shikiri_ledger_wal_bytes", "Size of the ledger's write-ahead log.",
	      health.ledger_wal_bytes);
	plain(out, "shikiri_ledger_writable", "0 from a failed ledger write until one succeeds.",
	      shk_service_ledger_ok(service));
	plain(out, "shikiri_ledger_space_low", "1 while the ledger is low on disk space.",
	      health.space.is_low);
	if (health.space.free_bytes < INT64_MAX) {
		plain(out, "shikiri_ledger_free_bytes",
		      "Free space for the ledger, on its volume and in its file.",
		      health.space.free_bytes);
		plain(out, "shikiri_ledger_days_left",
		      "Days until the ledger's volume is full, at last week's growth rate.",
		      health.space.days);
		plain(out, "shikiri_ledger_recommended_volume_bytes",
		      "Size of a volume that holds the whole retention and its backups.",
		      health.space.recommended_bytes);
	}
	plain(out, "shikiri_leader", "1 on the leader or without --lease, 0 on a standby.",
	      !shk_service_is_standby(service));
	plain(out, "shikiri_ready", "1 while shikirid is ready to make scheduling decisions.",
	      !shk_service_is_standby(service) && shk_service_ready(service, NULL));
}

/* What the cluster holds. */
static void holdings(struct shk_service *service, const struct shk_edition *edition,
		     struct shk_arena *arena, struct shk_buf *out)
{
	const struct shk_view *view = &edition->view;
	struct shk_alarms alarms = shk_view_alarms(view);
	const struct shk_pending_plan *plan = shk_service_plan(service, edition);

	nodes_and_pools(view, out);
	node_faults(view, out);
	plain(out, "shikiri_trust_conflicts",
	      "Shared pools and DRA GPUs with pods of more than one trust domain.",
	      (int64_t)alarms.conflicts);
	plain(out, "shikiri_deficit_units", "Devices in use beyond what is allocatable.",
	      alarms.deficit_units);
	plain(out, "shikiri_vanished_pods", "Force-deleted pods whose GPUs are still allocated.",
	      (int64_t)edition->lingers.n);
	plain(out, "shikiri_stranded_pods",
	      "Stale allocations: pods bound before their node's sharing or MIG layout changed.",
	      (int64_t)alarms.stranded);
	quota_used(view, out);
	allocation_states(edition, arena, out);
	stuck_pods(edition, arena, out);
	plain(out, "shikiri_failing_starts", "Pods or pod groups that hold GPUs but fail to start.",
	      (int64_t)shk_failing_starts_count(edition, shk_clock_wall_s(), arena));
	pending_pods(edition, arena, out);
	gated_pods(edition, arena, out);
	plain(out, "shikiri_pods_pending_with_free_gpus",
	      "Pending pods whose eligible nodes together have enough free GPUs for them.",
	      shk_free_gpus_count_pending(edition, plan, arena));
	bypass_pods(service, edition, arena, out);
	unread_objects(edition, arena, out);
	blocked_lenders(service, plan, arena, out);
	shk_queue_gauges_render(plan, shk_clock_wall_s(), arena, out);
	shk_pending_plan_unref(plan);
}

/* Only the leader exports these, so that sums over replicas count them once. */
static void leader_gauges(struct shk_service *service, struct shk_buf *out)
{
	struct shk_edition *edition = shk_loop_edition(service->loop);
	const struct shk_view *view = &edition->view;
	struct shk_moment moment;
	struct shk_arena arena;

	shk_arena_init(&arena, (size_t)64 << 10);
	moment = shk_service_moment(service, edition, &arena);
	if (edition->is_known) {
		holdings(service, edition, &arena, out);
		shk_service_telemetry_metrics(service, edition, &arena, out);
		quota_remaining(view, &moment, &arena, out);
		budgets(view, moment.now_s, false, out);
		budgets(view, moment.now_s, true, out);
		plain(out, "shikiri_ineffective_limits",
		      "Quota units, budgets and grants that cannot take effect.",
		      (int64_t)shk_limit_check_all(view, moment.now_s, &arena).n_warnings);
	}
	plain(out, "shikiri_apply_conflict",
	      "1 while --apply files are not applied because they conflict with the ledger.",
	      edition->apply_conflict != NULL);
	quota_limits(view, &moment, out);
	plain(out, "shikiri_holds", "Pods that passed filter and aren't bound yet.",
	      (int64_t)moment.n_holds);
	reclaim_plans(service, &arena, out);
	repartitions(service, &arena, out);
	last_calls(service, out);
	plain(out, "shikiri_leader_since_timestamp_seconds",
	      "When this replica became the leader, or without --lease, when it started.",
	      shk_service_leader_since_s(service));
	shk_arena_fini(&arena);
	shk_edition_unref(edition);
}

void shk_service_metrics(struct shk_service *service, struct shk_buf *out)
{
	struct shk_edition *edition = shk_loop_edition(service->loop);

	process(service, out);
	ledger(service, &edition->view, out);
	shk_edition_unref(edition);
	if (!shk_service_is_standby(service))
		leader_gauges(service, out);
	watches(service, out);
	shk_decisions_render(service->decisions, out);
}
