/* plan_rounds.c - the order in which a dry run replaces old pods and places new ones.
 *
 * The unchanged workloads are judged in a round of their own, each alone on the cluster as it is.
 * The round of the others then begins afresh, as if those manifests had been left out. */
#include "plan_priv.h"

/* --- old pods -------------------------------------------------------------------------------- */

static bool stays(const struct planner *planner, const struct shk_pod *old)
{
	return shk_map_find(&planner->staying, old->uid, NULL);
}

static void add_replaced(struct planner *planner, const struct update *update)
{
	for (size_t i = 0; i < update->all.n; i++) {
		if (!stays(planner, update->all.items[i]))
			(void)shk_map_add(&planner->replaced, update->all.items[i]->uid, 0);
	}
}

static void drop_replaced_holds(struct planner *planner, struct shk_arena *arena)
{
	const struct shk_moment *all = planner->start_moment;
	struct shk_hold *holds = SHK_NEW_ARRAY(arena, all->n_holds, struct shk_hold);
	size_t n = 0;

	for (size_t i = 0; i < all->n_holds; i++) {
		if (!shk_map_find(&planner->replaced, all->holds[i].uid, NULL))
			holds[n++] = all->holds[i];
	}
	planner->moment.holds = holds;
	planner->moment.n_holds = n;
}

void shk_planner_select(struct planner *planner, enum round round)
{
	planner->round = round;
	shk_map_init(&planner->replaced, planner->arena, 0);
	for (size_t i = 0; i < planner->order->n_workloads; i++) {
		if (shk_round_has(round, &planner->updates[i]))
			add_replaced(planner, &planner->updates[i]);
	}
	drop_replaced_holds(planner, planner->arena);
	planner->n_examined = planner->peers_cost = planner->queue_work = 0;
	planner->topology_work = planner->domain_work = planner->obstacle_work = 0;
	planner->peers_pod = NULL;
}

void shk_planner_vacate(struct planner *planner, const struct shk_pod *old)
{
	uint32_t at;

	if (!old || !shk_pod_is_placed(old) || stays(planner, old))
		return;
	if (!shk_map_find(planner->draft.view.node_index, old->node_name, &at)) {
		shk_draft_remove_pod(&planner->draft, old, old->node_name);
		return;
	}
	/* It may have been evicted, or have left with the rest of its group. */
	for (size_t i = planner->draft.pods->by_node[at].n; i-- > 0;) {
		if (planner->draft.pods->by_node[at].items[i] == old)
			shk_draft_remove_pod(&planner->draft, old, old->node_name);
	}
}

static void vacate_twins(struct planner *planner, const struct update *update)
{
	for (size_t i = update->first; i < update->end; i++)
		shk_planner_vacate(planner, planner->twins[i]);
}

/* A twin keeps its place until its own workload is placed. */
static void vacate_others(struct planner *planner, const struct update *update)
{
	for (size_t i = 0; i < update->all.n; i++) {
		if (!shk_map_find(&planner->twin_rows, update->all.items[i]->uid, NULL))
			shk_planner_vacate(planner, update->all.items[i]);
	}
}

/* --- new pods -------------------------------------------------------------------------------- */

bool shk_planner_is_due(const struct planner *planner, size_t index)
{
	const struct update *update = planner->update_of[index];

	return !planner->rows[index].name &&
	       (planner->round == ROUND_CHANGED || (update && update->is_unchanged));
}

/* If the new pod does not fit without the old ones either, its own verdict says so. */
static bool may_stall(struct planner *planner, const struct shk_workload *workload,
		      const struct update *update)
{
	size_t before = planner->draft.n_changes;
	bool fits_alone;

	if (!update->lacks_room)
		return false;
	vacate_twins(planner, update);
	fits_alone = shk_planner_fits(planner, workload->rollout.pods[0]);
	shk_draft_undo(&planner->draft, before);
	return fits_alone;
}

static void report_replacement(struct planner *planner, const struct shk_workload *workload,
			       const struct update *update)
{
	size_t n = 0;

	for (size_t i = 0; i < update->all.n; i++)
		n += shk_pod_is_placed(update->all.items[i]) &&
		     !stays(planner, update->all.items[i]);
	if (n == 0)
		return;
	shk_planner_caveat(planner, "%s %s/%s replaces %zu running pod%s not counted",
			   workload->kind, workload->namespace_, workload->name, n,
			   n == 1 ? ", which is" : "s, which are");
	if (update->evicts)
		shk_planner_caveat(
		    planner,
		    SHK_CAVEAT_WARNING
		    "if its template has changed, a rolling update of %s %s/%s evicts pods, "
		    "because its extra pods do not fit beside the old ones; see "
		    "docs/guide/jobs.md#change-a-running-workload",
		    workload->kind, workload->namespace_, workload->name);
	else if (may_stall(planner, workload, update))
		shk_planner_caveat(
		    planner,
		    SHK_CAVEAT_WARNING
		    "a rolling update of %s %s/%s may stall because a new pod does not fit beside "
		    "the old ones; see docs/guide/jobs.md#if-a-rollout-waits",
		    workload->kind, workload->namespace_, workload->name);
}

static void plan_alone(struct planner *planner, const struct shk_workload *workload,
		       const struct update *update)
{
	size_t before = planner->draft.n_changes;
	struct shk_arena holds = {0};

	shk_map_init(&planner->replaced, planner->arena, 0);
	add_replaced(planner, update);
	drop_replaced_holds(planner, &holds);
	vacate_others(planner, update);
	report_replacement(planner, workload, update);
	vacate_twins(planner, update);
	for (size_t i = update->first; i < update->end; i++)
		shk_planner_plan_row(planner, i);
	shk_draft_undo(&planner->draft, before);
	shk_arena_fini(&holds);
}

/* Returns whether there are such workloads. */
static bool plan_unchanged(struct planner *planner)
{
	const struct shk_plan_order *order = planner->order;
	bool has_any = false;

	for (size_t i = 0; i < order->n_workloads; i++) {
		if (!planner->updates[i].is_unchanged)
			continue;
		if (!has_any) {
			shk_planner_select(planner, ROUND_UNCHANGED);
			shk_planner_load_groups(planner);
		}
		has_any = true;
		plan_alone(planner, &order->workloads[i], &planner->updates[i]);
	}
	return has_any;
}

static void plan_changed(struct planner *planner)
{
	const struct shk_plan_order *order = planner->order;

	shk_planner_select(planner, ROUND_CHANGED);
	for (size_t i = 0; i < order->n_workloads; i++) {
		if (!planner->updates[i].is_unchanged)
			vacate_others(planner, &planner->updates[i]);
	}
	for (size_t i = 0; i < order->n_workloads; i++) {
		if (!planner->updates[i].is_unchanged)
			report_replacement(planner, &order->workloads[i], &planner->updates[i]);
	}
	shk_planner_load_groups(planner);
	for (size_t i = 0; i < order->n_pods; i++) {
		const struct update *update = planner->update_of[i];

		if (update && !update->is_unchanged && i == update->first)
			vacate_twins(planner, update);
		shk_planner_plan_row(planner, i);
	}
}

static void begin_draft(struct planner *planner)
{
	const struct shk_plan_order *order = planner->order;
	struct shk_draft *draft = &planner->draft;

	shk_draft_begin(draft, planner->start, planner->arena);
	if (order->n_claims > 0)
		shk_view_add_claims(&draft->view, order->claims, order->n_claims, planner->arena);
	if (order->n_storage > 0)
		shk_view_add_storage(&draft->view, order->storage, order->n_storage,
				     planner->arena);
	draft->pods = shk_pod_index_new(&draft->view, order->cluster.pods, order->cluster.n_pods,
					planner->arena);
	planner->empty = NULL;
	planner->topology = NULL;
}

void shk_planner_plan_rows(struct planner *planner)
{
	begin_draft(planner);
	shk_planner_load_pods(planner);
	shk_planner_try_updates(planner);
	if (plan_unchanged(planner))
		begin_draft(planner);
	plan_changed(planner);
	/* A ResourceQuota counts each row, and so must leave out the pod that it stands for. */
	shk_planner_select(planner, ROUND_BOTH);
	for (size_t i = 0; i < planner->order->n_pods; i++) {
		if (planner->twins[i])
			(void)shk_map_add(&planner->replaced, planner->twins[i]->uid, 0);
	}
}
