/* workloads.c - sums up running, Pending and ended pods by workload. */
#include "shikiri/app/workloads.h"

#include <string.h>

#include "explanation_priv.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/mirror/history.h"

struct table {
	const struct shk_edition *edition;
	const struct shk_reader *reader;
	struct shk_arena *arena;
	int64_t now_s;
	struct shk_map index;
	struct shk_workload_status *items;
	size_t cap;
};

/* who has the names of the row, which is valid until the next call. */
static struct shk_workload_status *open_row(struct table *table, struct shk_workload_status who)
{
	size_t n = table->index.n;
	uint32_t at;

	who.key =
	    shk_arena_printf(table->arena, "%s %s %s", who.namespace_, who.workload, who.tenant);
	at = shk_map_number(&table->index, who.key);
	if (at == n) {
		table->items =
		    shk_arena_grow(table->arena, table->items, n, &table->cap, sizeof who);
		table->items[at] = who;
	}
	return &table->items[at];
}

/* A deleted workload's pods may still terminate while its namesake's wait or run. */
static void add_live_id(struct shk_workload_status *row, struct shk_workload_id id)
{
	row->has_all_runs |= shk_workloads_differ(row->id, id);
	row->id = id;
}

/* A force-deleted pod may have no deadline, and then comes last. */
static void add_terminating(struct shk_workload_status *row, const struct shk_alloc *alloc,
			    enum shk_end_reason reason)
{
	int64_t deadline_s = alloc->deletion_due_s;

	if (row->n_terminating++ > 0 &&
	    (deadline_s == 0 || (row->deadline_s > 0 && row->deadline_s <= deadline_s)))
		return;
	row->pod = alloc->name;
	row->terminating = reason;
	row->deadline_s = deadline_s;
}

static void add_running(struct table *table, const struct shk_alloc *alloc)
{
	struct shk_workload_status *row =
	    open_row(table, (struct shk_workload_status){
				.namespace_ = alloc->namespace_,
				.workload = shk_alloc_workload(alloc, table->arena),
				.tenant = alloc->tenant,
				.subtenant = alloc->subtenant,
			    });
	/* Only kubelet's start time tells when an adopted pod was bound. */
	int64_t started_s =
	    alloc->created_s > 0 || alloc->started_s == 0 ? alloc->since_s : alloc->started_s;
	enum shk_end_reason reason = shk_service_terminating(table->edition, alloc);

	add_live_id(row, alloc->workload_id);
	if (row->n_running++ == 0 || started_s < row->started_s ||
	    (started_s == row->started_s && strcmp(alloc->name, row->oldest) < 0)) {
		row->oldest = alloc->name;
		row->created_s = alloc->created_s > 0 ? alloc->created_s : alloc->since_s;
		row->started_s = started_s;
		row->pending_s = shk_pending_seconds(alloc->created_s, alloc->since_s);
	}
	if (reason)
		add_terminating(row, alloc, reason);
	if (row->n_terminating == 0)
		row->pod = row->oldest;
	row->parts = shk_add_saturated(row->parts, alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS]);
	row->is_borrowed |= alloc->quota_class == SHK_CLASS_BORROWED;
}

static void add_pending(struct table *table, const struct shk_pod *pod,
			struct shk_explanation *explanation, int64_t parts)
{
	struct shk_workload_status *row =
	    open_row(table, (struct shk_workload_status){
				.namespace_ = pod->namespace_,
				.workload = shk_pod_workload(pod, table->arena),
				.tenant = explanation->tenant,
				.subtenant = explanation->subtenant,
			    });

	add_live_id(row, shk_pod_workload_id(pod));
	/* Position 0 wraps around, so pods outside the queue come last. */
	if (!row->first_pending ||
	    explanation->queue.position - 1 < row->first_pending->queue.position - 1) {
		row->first_pending = explanation;
		row->pod = pod->name;
	}
	row->n_pending++;
	row->pending_parts = shk_add_saturated(row->pending_parts, parts);
	if (row->n_running > 0)
		return;
	row->parts = row->pending_parts;
	if (row->n_pending == 1 || pod->created_s < row->created_s) {
		row->created_s = pod->created_s;
		row->pending_s = shk_pending_seconds(pod->created_s, table->now_s);
	}
}

static void add_all_pending(struct table *table, struct shk_service *service)
{
	const struct shk_edition *edition = table->edition;
	const struct shk_pending_plan *plan = shk_service_plan(service, edition);
	size_t n;
	struct shk_explanation *all = shk_service_waiting(edition, table->reader, table->arena, &n);
	const struct shk_pod **pods = SHK_NEW_ARRAY(table->arena, n, const struct shk_pod *);
	const int64_t *parts;

	for (size_t i = 0; i < n; i++)
		pods[i] = &shk_edition_pod_named(edition, all[i].namespace_, all[i].name)->pod;
	parts = shk_pending_requested_gpus(&edition->view, pods, n, table->arena);
	for (size_t i = 0; i < n; i++) {
		const struct shk_member *member = shk_pending_member(plan, pods[i]->uid);

		all[i].queue.position = member ? member->entry->position : 0;
		add_pending(table, pods[i], &all[i], parts[i]);
	}
	shk_pending_plan_unref(plan);
}

static void add_ended(struct table *table, const struct shk_ended_workload *ended)
{
	const struct shk_ended_pod *pod = &ended->pod;
	struct shk_workload_status *row =
	    open_row(table, (struct shk_workload_status){
				.namespace_ = pod->namespace_,
				.workload = pod->workload,
				.tenant = pod->tenant,
				.subtenant = pod->subtenant,
				.pod = pod->name,
				.parts = ended->parts,
				.created_s = ended->birth_s,
				.started_s = ended->bound_s,
				.pending_s = shk_pending_seconds(ended->created_s, ended->bound_s),
				.ended_s = ended->ended_s,
				.is_borrowed = pod->was_borrowed,
			    });
	bool is_live = row->n_running + row->n_pending > 0;

	if (!row->has_all_runs && shk_workloads_differ(row->id, ended->id))
		return;
	row->has_all_runs |=
	    ended->has_all_runs || (is_live && !shk_workloads_are_same(row->id, ended->id));
	row->n_ended = ended->n_pods;
	row->ended = pod;
}

static int compare_keys(const void *a, const void *b)
{
	return strcmp(((const struct shk_workload_status *)a)->key,
		      ((const struct shk_workload_status *)b)->key);
}

struct shk_workload_status *shk_service_workloads(struct shk_service *service,
						  const struct shk_edition *edition,
						  const struct shk_reader *reader,
						  struct shk_arena *arena, size_t *ret_n)
{
	struct table table = {
	    .edition = edition, .reader = reader, .arena = arena, .now_s = shk_clock_wall_s()};
	size_t n_allocs;
	const struct shk_alloc *const *allocs = shk_edition_holdings(edition, arena, &n_allocs);
	size_t n_ended;
	const struct shk_ended_workload *const *ended =
	    shk_edition_ended_workloads(edition, table.now_s, arena, &n_ended);

	shk_map_init(&table.index, arena, 0);
	for (size_t i = 0; i < n_allocs; i++) {
		if (reader_sees(reader, edition, allocs[i]->tenant))
			add_running(&table, allocs[i]);
	}
	add_all_pending(&table, service);
	for (size_t i = 0; i < n_ended; i++) {
		if (reader_sees(reader, edition, ended[i]->pod.tenant))
			add_ended(&table, ended[i]);
	}
	*ret_n = table.index.n;
	shk_sort(table.items, *ret_n, *ret_n, sizeof *table.items, compare_keys);
	return table.items;
}
