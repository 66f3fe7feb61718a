/* unblock_placement.c - nodes that are closed to a pod before anybody looks at their GPUs. */
#include "unblock_priv.h"

#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/core/node_health.h"

#define CORDON "node.kubernetes.io/unschedulable"

static const struct shk_toleration all = {.any_value = true};

static struct shk_placement placement_of(const struct shk_pod *pod)
{
	return pod->placement ? *pod->placement : (struct shk_placement){0};
}

/* The same pod, asking for less of its node. */
static struct shk_placement without_selector(const struct shk_pod *pod)
{
	struct shk_placement loose = placement_of(pod);

	loose.selector = (struct shk_selector){0};
	return loose;
}

static struct shk_placement without_affinity(const struct shk_pod *pod)
{
	struct shk_placement loose = placement_of(pod);

	loose.has_terms = false;
	loose.n_terms = 0;
	return loose;
}

static struct shk_placement tolerating_all(const struct shk_pod *pod)
{
	struct shk_placement loose = placement_of(pod);

	loose.tolerations = &all;
	loose.n_tolerations = 1;
	return loose;
}

static bool is_eligible_with(const struct shk_claim *claim, const struct shk_placement *placement,
			     const struct shk_node *node)
{
	struct shk_pod pod = *claim->pod;
	const struct shk_claim changed = {.pod = &pod, .volumes = claim->volumes};

	pod.placement = placement;
	return shk_fit_is_eligible(&changed, node);
}

/* --- why ---------------------------------------------------------------------------------------
 */

/* The first from i on that keeps the pod off; n_taints when none does. */
static size_t find_taint(const struct shk_pod *pod, const struct shk_node_facts *node, size_t i)
{
	const struct shk_placement placement = placement_of(pod);

	while (i < node->n_taints && !shk_taint_keeps_off(&node->taints[i], &placement))
		i++;
	return i;
}

static const char *name_taint(const struct shk_taint *taint, struct shk_arena *arena)
{
	return shk_arena_printf(arena, "%s%s%s:%s", taint->key, *taint->value ? "=" : "",
				taint->value, taint->effect);
}

/* Taints of the cluster's own tell of the node's state. */
static bool is_of_cluster(const struct shk_taint *taint)
{
	return shk_taint_is_lifecycle(shk_sv(taint->key));
}

const char *shk_unblock_obstacle(const struct shk_claim *claim, const struct shk_node *node,
				 struct shk_arena *arena)
{
	const struct shk_node_facts *facts = node->base->facts;
	struct shk_placement no_selector = without_selector(claim->pod);
	struct shk_placement no_affinity = without_affinity(claim->pod);
	struct shk_placement tolerant = tolerating_all(claim->pod);
	size_t taint = find_taint(claim->pod, facts, 0);
	const char *volume = shk_volume_explain(&claim->volumes, facts, arena);

	if (volume)
		return volume;
	if (is_eligible_with(claim, &no_selector, node))
		return "its nodeSelector rules that out";
	if (is_eligible_with(claim, &no_affinity, node))
		return "its node affinity rules that out";
	if (!is_eligible_with(claim, &tolerant, node))
		return "its nodeSelector, affinity and tolerations rule that out";
	if (facts->unschedulable)
		return "the node is cordoned";
	if (taint == facts->n_taints)
		return "the node is not Ready";
	return shk_arena_printf(arena,
				is_of_cluster(&facts->taints[taint])
				    ? "the node is out of service and has the taint %s"
				    : "it does not tolerate the taint %s",
				name_taint(&facts->taints[taint], arena));
}

/* --- what would help ---------------------------------------------------------------------------
 */

static bool passes_elsewhere(struct search *search, const struct shk_placement *placement,
			     struct way *ret_way)
{
	const struct shk_view *view = search->plight->view;
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(search->arena, view->n_nodes, struct shk_candidate);
	struct shk_question question = {.claim = search->plight->claim, .candidates = candidates};

	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];

		if (is_eligible_with(question.claim, placement, node))
			candidates[question.n++] =
			    (struct shk_candidate){node->base->facts->name, node};
	}
	return search_passes(search, view, &question, ret_way);
}

static void search_without(struct search *search, const struct shk_placement *placement,
			   const char *what, const char *path)
{
	struct way way;

	if (!passes_elsewhere(search, placement, &way))
		return;
	const struct shk_pod_edit edit = {
	    .text = shk_arena_printf(search->arena, "remove the pod's %s: it would fit on %s%s now",
				     what, way.node, way.n > 1 ? " and others" : ""),
	    .operations = shk_arena_printf(search->arena, "{\"op\":\"remove\",\"path\":\"%s/%s\"}",
					   shk_unblock_spec_path(search->plight->claim->pod), path),
	};

	search_edit(search, &edit);
}

/* The JSON patch operation that adds a value below the pod spec. */
static const char *add(const struct shk_pod *pod, const char *path, const char *value,
		       struct shk_arena *arena)
{
	return shk_arena_printf(arena, "{\"op\":\"add\",\"path\":\"%s/%s\",\"value\":%s}",
				shk_unblock_spec_path(pod), path, value);
}

void search_placement(struct search *search)
{
	const struct shk_pod *pod = search->plight->claim->pod;
	struct shk_placement no_selector = without_selector(pod);
	struct shk_placement no_affinity = without_affinity(pod);

	if (!pod->placement || pod->placement->is_unclear)
		return;
	if (pod->placement->selector.n > 0)
		search_without(search, &no_selector, "nodeSelector", "nodeSelector");
	if (pod->placement->has_terms)
		search_without(search, &no_affinity, "node affinity", "affinity/nodeAffinity");
}

static bool is_for_pods(const struct shk_taint *taint)
{
	return !is_of_cluster(taint) && is_plain(taint->key) && is_plain(taint->effect) &&
	       (*taint->value == '\0' || is_plain(taint->value));
}

/* One operation for each taint; NULL where tolerating them would be wrong. */
static const char *tolerate(const struct search *search, const struct shk_node_facts *node)
{
	const struct shk_pod *pod = search->plight->claim->pod;
	bool has_some = placement_of(pod).n_tolerations > 0;
	const char *operations = NULL;

	for (size_t i = find_taint(pod, node, 0); i < node->n_taints;
	     i = find_taint(pod, node, i + 1)) {
		const struct shk_taint *taint = &node->taints[i];

		if (!is_for_pods(taint))
			return NULL;
		operations = shk_arena_printf(search->arena,
					      "%s%s{\"op\":\"add\",\"path\":\"%s/"
					      "tolerations%s\",\"value\":%s{\"key\":\"%s\","
					      "\"value\":\"%s\",\"effect\":\"%s\"}%s}",
					      operations ? operations : "", operations ? "," : "",
					      shk_unblock_spec_path(pod), has_some ? "/-" : "",
					      has_some ? "" : "[", taint->key, taint->value,
					      taint->effect, has_some ? "" : "]");
		has_some = true;
	}
	return node->unschedulable ? NULL : operations;
}

static const char *name_untolerated(const struct shk_pod *pod, const struct shk_node_facts *node,
				    struct shk_arena *arena)
{
	const char *names = "";

	for (size_t i = find_taint(pod, node, 0); i < node->n_taints;
	     i = find_taint(pod, node, i + 1))
		names = shk_arena_printf(arena, "%s%s%s", names, *names ? " and " : "",
					 name_taint(&node->taints[i], arena));
	return names;
}

static bool is_only_cordoned(const struct shk_pod *pod, const struct shk_node_facts *node)
{
	size_t i = find_taint(pod, node, 0);

	while (i < node->n_taints && strcmp(node->taints[i].key, CORDON) == 0)
		i = find_taint(pod, node, i + 1);
	return node->unschedulable && i == node->n_taints;
}

static void open_node(struct search *search, const struct shk_node_facts *node)
{
	const struct shk_pod *pod = search->plight->claim->pod;
	const struct shk_pod_edit edit = {
	    .text = shk_arena_printf(search->arena,
				     "add tolerations for %s, so that the pod fits on %s now",
				     name_untolerated(pod, node, search->arena), node->name),
	    .operations = tolerate(search, node),
	    .add_parent = placement_of(pod).n_tolerations > 0
			      ? add(pod, "tolerations", "[]", search->arena)
			      : NULL,
	};

	if (edit.operations)
		search_edit(search, &edit);
	else if (is_only_cordoned(pod, node) && is_plain(node->name))
		search_add(search, SHK_HELP_ADMIN,
			   shk_arena_printf(search->arena, "uncordon %s", node->name),
			   shk_arena_printf(search->arena, "kubectl uncordon %s", node->name));
}

/* Only for who has no node at all with what he asks for: a taint keeps nodes for somebody. */
void search_taints(struct search *search)
{
	struct shk_placement tolerant = tolerating_all(search->plight->claim->pod);
	enum shk_reason reason = search->refusal->reason;
	struct way way;

	if ((reason == SHK_REASON_NODE_UNKNOWN || reason == SHK_REASON_RESOURCE_NOT_OFFERED) &&
	    passes_elsewhere(search, &tolerant, &way))
		open_node(search, shk_view_node(search->plight->view, way.node)->base->facts);
}
