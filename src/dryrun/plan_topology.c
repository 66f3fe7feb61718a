/* plan_topology.c - the preferred topology of a pod group in a dry run. */
#include "plan_priv.h"

#include "shikiri/core/preferred_topology.h"
#include "shikiri/pending/plan.h"

#define MOST_TOPOLOGY_WORK INT64_C(500000) /* node checks in one plan */

struct trial {
	struct planner *planner;
	const struct plan_job *job;
	struct shk_gang_member *order;
	struct shk_node_choice latest;
	size_t n_changes; /* these three as they were before the group */
	int64_t queue_work;
	int64_t peers_cost;
};

const bool *shk_planner_mark_outside(struct planner *planner, const struct shk_node_list *nodes)
{
	size_t n = planner->draft.view.n_nodes;
	bool *is_outside;

	if (nodes->n - nodes->first == n)
		return NULL;
	is_outside = SHK_NEW_ARRAY(planner->arena, n, bool);
	for (size_t i = 0; i < n; i++)
		is_outside[i] = true;
	for (size_t i = nodes->first; i < nodes->n; i++)
		is_outside[nodes->items[i]] = false;
	return is_outside;
}

/* A preference must not use up the budgets on which verdicts depend. */
static void refund(const struct trial *trial)
{
	trial->planner->queue_work = trial->queue_work;
	trial->planner->peers_cost = trial->peers_cost;
}

static void roll_back(void *context)
{
	const struct trial *trial = context;

	shk_draft_undo(&trial->planner->draft, trial->n_changes);
}

static bool place_member(void *context, size_t index, struct shk_node_list *nodes)
{
	struct trial *trial = context;
	struct planner *planner = trial->planner;
	size_t at = trial->order[index].index;
	struct shk_plan_pod *row = trial->job->rows[at];

	planner->is_outside = shk_planner_mark_outside(planner, nodes);
	shk_planner_plan_pod(planner, trial->job->pods[at], row);
	planner->is_outside = NULL;
	refund(trial);
	if (!shk_map_find(planner->draft.view.node_index, row->node, &trial->latest.node))
		return false;
	trial->latest.score = *planner->placed->score;
	trial->latest.is_last_resort = planner->placed->is_last_resort;
	return true;
}

static struct shk_gang form_gang(struct trial *trial)
{
	struct planner *planner = trial->planner;
	const struct plan_job *job = trial->job;
	struct shk_gang gang = {.view = &planner->draft.view,
				.topology = job->pods[0]->group->topology,
				.place = place_member,
				.undo = roll_back,
				.context = trial};
	struct shk_pod_set *sets = SHK_NEW_ARRAY(planner->arena, job->n, struct shk_pod_set);

	trial->order = SHK_NEW_ARRAY(planner->arena, job->n, struct shk_gang_member);
	for (size_t i = 0; i < job->n; i++)
		trial->order[i] = (struct shk_gang_member){
		    .claim = shk_planner_admit(planner, job->pods[i]), .index = i};
	shk_gang_form(&gang, trial->order, job->n, (struct shk_node_list){0}, planner->arena);
	for (size_t i = 0; i < gang.n_sets; i++) {
		sets[i] = gang.sets[i];
		sets[i].nodes =
		    shk_planner_rank_nodes(planner, job->pods[trial->order[sets[i].first].index]);
		refund(trial);
	}
	gang.sets = sets;
	gang.follower = shk_gang_follower(gang.view, &(struct shk_pod_list){job->pods, job->n, 0});
	if (job->n_running > 0)
		gang.domain =
		    shk_node_label(shk_view_node(gang.view, job->nodes[0]), gang.topology);
	return gang;
}

static bool prefers_topology(struct planner *planner, const struct plan_job *job)
{
	const struct shk_view *view = &planner->draft.view;

	for (size_t i = 0; i < job->n; i++) {
		if (!shk_pod_prefers_topology(view->policy, job->pods[i]))
			return false;
	}
	if (!planner->topology)
		planner->topology = shk_cluster_topology_new(view->policy, view->nodes,
							     view->n_nodes, planner->arena);
	return !planner->topology->is_flat;
}

static bool search(struct planner *planner, const struct plan_job *job, int64_t member_work)
{
	struct trial trial = {.planner = planner,
			      .job = job,
			      .n_changes = planner->draft.n_changes,
			      .queue_work = planner->queue_work,
			      .peers_cost = planner->peers_cost};
	const struct shk_preferred_topology preferred = {.latest = &trial.latest,
							 .anchors = job->nodes,
							 .n_anchors = job->n_running,
							 .topology = &planner->topology,
							 .work = &planner->topology_work,
							 .most_work = MOST_TOPOLOGY_WORK,
							 .member_work = member_work};
	const struct shk_gang gang = form_gang(&trial);
	bool is_placed;

	planner->is_in_group = true;
	is_placed = shk_gang_place_preferred(&gang, &preferred, planner->arena);
	planner->is_in_group = false;
	return is_placed;
}

static bool has_moved(const struct plan_job *job, const struct shk_plan_pod *before)
{
	for (size_t i = 0; i < job->n; i++) {
		if (!shk_str_equals(job->rows[i]->node, before[i].node))
			return true;
	}
	return false;
}

/* If the search moves nothing, the group keeps its rows, which compare all nodes. */
static void move_closer(struct planner *planner, const struct plan_job *job, int64_t member_work)
{
	struct shk_draft *draft = &planner->draft;
	struct shk_plan_pod *rows = SHK_NEW_ARRAY(planner->arena, job->n, struct shk_plan_pod);
	struct shk_draft_change *changes =
	    SHK_NEW_ARRAY(planner->arena, job->n, struct shk_draft_change);
	size_t first = draft->n_changes - job->n;

	for (size_t i = 0; i < job->n; i++) {
		rows[i] = *job->rows[i];
		changes[i] = draft->changes[first + i];
	}
	shk_draft_undo(draft, first);
	if (search(planner, job, member_work) && has_moved(job, rows))
		return;
	shk_draft_undo(draft, first);
	for (size_t i = 0; i < job->n; i++) {
		*job->rows[i] = rows[i];
		shk_draft_add_pod(draft, changes[i].pod, changes[i].node, changes[i].alloc);
	}
}

static void apply_preference(struct planner *planner, const struct plan_job *job)
{
	const struct shk_pending_plan *queue = planner->order->cluster.queue;
	int64_t member_work =
	    (int64_t)(planner->draft.view.n_nodes + (queue ? queue->n_entries : 0)) +
	    shk_peers_cost(planner->draft.pods, job->pods[0]);

	planner->topology_work += 2 * member_work * (int64_t)job->n; /* to rank and place it once */
	if (planner->topology_work < MOST_TOPOLOGY_WORK)
		move_closer(planner, job, member_work);
	if (planner->topology_work >= MOST_TOPOLOGY_WORK)
		shk_planner_caveat(planner, "too many pods and nodes: a group may get a narrower "
					    "topology domain than this dry run has found");
}

void shk_planner_plan_topology(struct planner *planner, const struct plan_job *job)
{
	const struct shk_pod_group *group = job->n > 0 ? job->pods[0]->group : NULL;
	bool evicts = false;
	const char *where;

	if (!group)
		return;
	if (shk_topology_lacks_label(&planner->draft.view, group->topology))
		shk_planner_caveat(planner,
				   "group %s requires a topology, but no GPU node has the label %s",
				   group->name, group->topology);
	for (size_t i = 0; i < job->n; i++) {
		if (!job->rows[i]->node[0])
			return;
		evicts |= job->rows[i]->outcome == SHK_OUTCOME_FITS_WITH_PREEMPTION;
	}
	if (!evicts && prefers_topology(planner, job))
		apply_preference(planner, job);
	for (size_t i = 0; i < job->n; i++)
		job->nodes[job->n_running + i] = job->rows[i]->node;
	where = shk_topology_describe(&planner->draft.view, job->nodes, job->n_running + job->n,
				      planner->arena);
	if (where)
		shk_planner_caveat(planner, "the pods of group %s would run %s", group->name,
				   where);
}
