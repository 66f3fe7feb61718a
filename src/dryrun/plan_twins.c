/* plan_twins.c - finds the pods of a dry run that the cluster has already.
 *
 * A manifest's pod may have a twin: a pod of its workload that has the same requests, on a node
 * that the manifest selects. shikirid sees no templates, so a workload counts as unchanged if all
 * its pods have twins, and nothing else shows a change. */
#include "plan_priv.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/revision.h"

#define MOST_TWIN_WORK INT64_C(4000000) /* These are node checks for Pending pods, in one plan. */

/* --- two pods -------------------------------------------------------------------------------- */

typedef bool (*pod_test)(struct planner *planner, const struct shk_claim *new,
			 const struct shk_pod *old);

/* A generated ResourceClaim has another name than its template, so this compares what they ask. */
static bool claims_no_more(const struct planner *planner, const struct shk_pod *pod,
			   const struct shk_pod *most)
{
	struct shk_arena scratch = {0};
	struct shk_claim claims[2];
	bool is_within = true;

	if (pod->n_claims == 0)
		return true;
	shk_claim_build(&planner->draft.view, pod, &scratch, &claims[0]);
	shk_claim_build(&planner->draft.view, most, &scratch, &claims[1]);
	for (size_t i = 0; i < claims[0].resources.n; i++) {
		const struct shk_amount *amount = &claims[0].resources.items[i];

		is_within &=
		    amount->count <= shk_vector_get(&claims[1].resources, amount->resource);
	}
	shk_arena_fini(&scratch);
	return is_within;
}

/* Admission may have added CPU or memory to the old pod, and a taint may have come after it. */
static bool asks_no_more(struct planner *planner, const struct shk_claim *new,
			 const struct shk_pod *old)
{
	const struct shk_node *node =
	    old->node_name ? shk_view_node(planner->start, old->node_name) : NULL;

	return shk_pod_needs_no_more(new->pod, old) && (node || !old->node_name) &&
	       (!node || shk_fit_check(new, node, NULL) != SHK_REASON_NODE_NOT_SELECTED) &&
	       claims_no_more(planner, new->pod, old);
}

/* Admission may also have added another device, such as an RDMA adapter. */
static bool asks_the_same(struct planner *planner, const struct shk_claim *new,
			  const struct shk_pod *old)
{
	for (size_t i = 0; i < old->n_needs; i++) {
		if (shk_resource_is_managed(old->needs[i].resource, planner->start->policy) &&
		    old->needs[i].count != shk_pod_request(new->pod, old->needs[i].resource))
			return false;
	}
	return asks_no_more(planner, new, old) && claims_no_more(planner, old, new->pod);
}

/* A Pending pod has no node that would show its constraints. */
static bool waits_alike(struct planner *planner, const struct shk_claim *new,
			const struct shk_pod *old)
{
	const struct shk_claim waiting = {.pod = old};

	if (!asks_the_same(planner, new, old) ||
	    new->priority != shk_pod_priority(old, planner->start))
		return false;
	for (size_t i = 0; i < planner->start->n_nodes; i++) {
		const struct shk_node *node = planner->start->nodes[i];

		if (++planner->twin_work > MOST_TWIN_WORK ||
		    (shk_fit_check(new, node, NULL) == SHK_REASON_NODE_NOT_SELECTED) !=
			(shk_fit_check(&waiting, node, NULL) == SHK_REASON_NODE_NOT_SELECTED))
			return false;
	}
	return true;
}

/* A controller adds further labels, and a hash that the dry run cannot compute. */
static bool has_labels_of(const struct shk_pod *old, const struct shk_pod *pod)
{
	for (size_t i = 0; i < pod->labels.n; i++) {
		const struct shk_pair *label = &pod->labels.items[i];

		if (!shk_str_ends(label->key, "-hash") &&
		    !shk_str_equals(label->value, shk_labels_get(&old->labels, label->key)))
			return false;
	}
	return true;
}

static size_t count_repelling_rules(const struct shk_pod *pod)
{
	return pod->rules ? pod->rules->anti_affinity.n + pod->rules->n_ports : 0;
}

/* Whether other pods could not tell the twin from the new pod. An operator's labels are unknown. */
static bool is_as_before(const struct planner *planner, const struct shk_workload *workload,
			 const struct shk_pod *pod, const struct shk_pod *twin)
{
	return pod->isolation == twin->isolation && pod->accept_shared == twin->accept_shared &&
	       shk_pod_priority(pod, planner->start) == shk_pod_priority(twin, planner->start) &&
	       count_repelling_rules(pod) == count_repelling_rules(twin) &&
	       (workload->is_custom || has_labels_of(twin, pod));
}

/* A running pod keeps no affinity or spread rules. So the manifest's count as new if they would
 * refuse the twin on the workload's most crowded node, which comes last. */
static bool keeps_rules(struct planner *planner, const struct update *update)
{
	size_t before = planner->draft.n_changes;
	const struct shk_pod *twin;
	bool is_allowed;
	uint32_t row;
	size_t at = update->old.n - 1;

	while (!shk_map_find(&planner->twin_rows, update->old.items[at]->uid, &row))
		at--;
	twin = update->old.items[at];
	if (!planner->order->pods[row]->rules)
		return true;
	shk_planner_vacate(planner, twin);
	is_allowed = shk_planner_peers_allow(planner, planner->order->pods[row], twin->node_name);
	shk_draft_undo(&planner->draft, before);
	return is_allowed;
}

/* --- one workload ---------------------------------------------------------------------------- */

struct pairing {
	struct planner *planner;
	const struct update *update;
	size_t n_lone; /* So many of its new pods have no twin yet. */
};

static bool is_taken(const struct planner *planner, const struct shk_pod *old)
{
	return shk_map_find(&planner->twin_rows, old->uid, NULL);
}

static void join(struct pairing *pairing, size_t row, const struct shk_pod *twin)
{
	struct planner *planner = pairing->planner;

	planner->twins[row] = twin;
	(void)shk_map_add(&planner->twin_rows, twin->uid, (uint32_t)row);
	(void)shk_map_add(&planner->twin_rows, planner->order->pods[row]->uid, (uint32_t)row);
	pairing->n_lone--;
}

/* A StatefulSet and most operators name their pods as the dry run does. */
static void pair_namesakes(struct pairing *pairing)
{
	struct planner *planner = pairing->planner;
	const struct update *update = pairing->update;
	struct shk_map names;
	uint32_t at;

	shk_map_init(&names, planner->arena, update->old.n);
	for (uint32_t i = 0; i < update->old.n; i++)
		(void)shk_map_add(&names, update->old.items[i]->name, i);
	for (size_t i = update->first; i < update->end; i++) {
		const struct shk_claim *new;

		if (!shk_map_find(&names, planner->order->pods[i]->name, &at) ||
		    is_taken(planner, update->old.items[at]))
			continue;
		new = shk_planner_admit(planner, planner->order->pods[i]);
		if (new->valid && asks_the_same(planner, new, update->old.items[at]))
			join(pairing, i, update->old.items[at]);
	}
}

struct ranked_pod {
	const struct shk_pod *pod;
	size_t rank;
};

static int by_size(const void *a, const void *b)
{
	const struct ranked_pod *x = a;
	const struct ranked_pod *y = b;

	if (x->pod->load.cpu_milli != y->pod->load.cpu_milli)
		return x->pod->load.cpu_milli < y->pod->load.cpu_milli ? -1 : 1;
	if (x->pod->load.memory_bytes != y->pod->load.memory_bytes)
		return x->pod->load.memory_bytes < y->pod->load.memory_bytes ? -1 : 1;
	return (x->rank > y->rank) - (x->rank < y->rank);
}

/* The smallest come first, so that a small role does not take a large role's pod. */
static const struct ranked_pod *rank_by_size(const struct shk_pod_list *pods,
					     struct shk_arena *arena)
{
	struct ranked_pod *all = SHK_NEW_ARRAY(arena, pods->n, struct ranked_pod);

	for (size_t i = 0; i < pods->n; i++)
		all[i] = (struct ranked_pod){pods->items[i], i};
	shk_sort(all, pods->n, pods->n, sizeof *all, by_size);
	return all;
}

/* Gives twins to at most n further pods. A replica goes on where the one before it has stopped. */
static void pair(struct pairing *pairing, const struct shk_pod_list *olds, pod_test is_twin,
		 int64_t n)
{
	struct planner *planner = pairing->planner;
	const struct shk_pod *const *pods = planner->order->pods;
	const struct shk_pod *model = NULL;
	const struct ranked_pod *ranked = rank_by_size(olds, planner->arena);
	const struct shk_claim *new = NULL;
	size_t at = 0;

	for (size_t i = pairing->update->first; i < pairing->update->end && n > 0 && olds->n > 0;
	     i++) {
		if (planner->twins[i])
			continue;
		if (!model || !shk_pods_are_replicas(model, pods[i])) {
			model = pods[i];
			new = shk_planner_admit(planner, model);
			at = 0;
		}
		while (
		    new->valid && at < olds->n &&
		    (is_taken(planner, ranked[at].pod) || !is_twin(planner, new, ranked[at].pod)))
			at++;
		if (!new->valid || at == olds->n)
			continue;
		join(pairing, i, ranked[at].pod);
		n--;
	}
}

/* A job creates no pod that its completions do not need. */
static void pair_completed(struct pairing *pairing, const struct shk_workload *workload)
{
	const struct update *update = pairing->update;
	int64_t n_pods = (int64_t)(update->end - update->first);
	int64_t n_needed = shk_max(workload->n_completions, n_pods) - (int64_t)update->succeeded.n;

	pair(pairing, &update->succeeded, asks_no_more, n_pods - n_needed);
}

static bool is_like_a_new_pod(struct planner *planner, const struct update *update,
			      const struct shk_pod *old)
{
	const struct shk_pod *const *pods = planner->order->pods;

	for (size_t i = update->first; i < update->end; i++) {
		if ((i == update->first || !shk_pods_are_replicas(pods[i - 1], pods[i])) &&
		    asks_the_same(planner, &(struct shk_claim){.pod = pods[i]}, old))
			return true;
	}
	return false;
}

static bool is_rolling_out(const struct update *update)
{
	for (size_t i = 0; i < update->all.n; i++) {
		if (shk_pod_is_of_other_replica_set(update->all.items[i], update->old.items[0]))
			return true;
	}
	return false;
}

/* An autoscaler or a rollout adds pods like the manifest's, and an operator adds helpers without
 * GPUs. A DaemonSet keeps its pod on a node that was tainted later. Returns whether all stay. */
static bool keep_further(struct planner *planner, const struct shk_workload *workload,
			 const struct update *update)
{
	int64_t n_left = shk_max(workload->most_further,
				 is_rolling_out(update) ? (int64_t)workload->rollout.n_extra : 0);
	bool keeps_all = true;

	for (size_t i = 0; i < update->old.n + update->pending.n; i++) {
		const struct shk_pod *old = i < update->old.n
						? update->old.items[i]
						: update->pending.items[i - update->old.n];

		if (is_taken(planner, old))
			continue;
		if (strcmp(workload->kind, "DaemonSet") == 0 ||
		    (workload->is_custom && !shk_pod_is_managed(old, planner->start)) ||
		    (is_like_a_new_pod(planner, update, old) && n_left-- > 0))
			(void)shk_map_add(&planner->staying, old->uid, 0);
		else
			keeps_all = false;
	}
	return keeps_all;
}

/* No edit replaces a job's pods, so nothing is left to decide. */
static void stay(struct planner *planner, size_t index)
{
	const struct shk_pod *twin = planner->twins[index];
	const struct shk_alloc *alloc =
	    shk_node_alloc_of(shk_view_node(planner->start, twin->node_name), twin);
	struct shk_plan_pod *row = &planner->rows[index];

	(void)shk_map_add(&planner->staying, twin->uid, 0);
	shk_planner_describe_pod(planner, planner->order->pods[index], row);
	row->reason = SHK_FITS;
	row->outcome = SHK_OUTCOME_FITS;
	row->node = twin->node_name;
	row->exists = true;
	row->detail = shk_pod_is_ended(twin)
			  ? "has completed, and does not run again unless it is recreated"
			  : "keeps running unless it is recreated";
	if (!alloc)
		return;
	row->isolation = alloc->isolation;
	row->quota_class = alloc->quota_class;
	row->charge = alloc->charge;
	row->has_charge = true;
}

void shk_planner_find_twins(struct planner *planner, const struct shk_workload *workload,
			    struct update *update)
{
	struct pairing pairing = {planner, update, update->end - update->first};

	pair_namesakes(&pairing);
	pair(&pairing, &update->old, asks_the_same, INT64_MAX);
	if (workload->is_job)
		pair(&pairing, &update->old, asks_no_more, INT64_MAX);
	if (pairing.n_lone == update->end - update->first)
		return;
	pair(&pairing, &update->pending, waits_alike, INT64_MAX);
	if (workload->is_job)
		pair_completed(&pairing, workload);
	/* A job's missing pods may have completed, and been deleted since. */
	update->is_unchanged =
	    keep_further(planner, workload, update) &&
	    (workload->is_job || (pairing.n_lone == 0 && keeps_rules(planner, update)));
	for (size_t i = update->first; i < update->end; i++) {
		const struct shk_pod *twin = planner->twins[i];

		if (twin && twin->node_name && workload->is_job)
			stay(planner, i);
		else if (twin && !workload->is_job)
			update->is_unchanged &=
			    is_as_before(planner, workload, planner->order->pods[i], twin);
	}
}
