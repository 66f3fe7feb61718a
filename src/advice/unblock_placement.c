/* unblock_placement.c - nodes that are closed to a pod before anybody looks at their GPUs. */
#include "unblock_priv.h"

#include <string.h>

#include "quantity.h"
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

/* Returns the question for the pod with another placement, on all nodes that it could then use. */
static struct shk_question ask_with(const struct search *search,
				    const struct shk_placement *placement)
{
	const struct shk_view *view = search->plight->view;
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(search->arena, view->n_nodes, struct shk_candidate);
	struct shk_claim *claim = SHK_NEW(search->arena, struct shk_claim);
	struct shk_pod *pod = SHK_NEW(search->arena, struct shk_pod);
	struct shk_question question = {.claim = claim, .candidates = candidates, .n_ranked = 1};

	*claim = *search->plight->claim;
	*pod = *claim->pod;
	pod->placement = placement;
	claim->pod = pod;
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node *node = view->nodes[i];

		if (shk_fit_is_eligible(claim, node))
			candidates[question.n++] =
			    (struct shk_candidate){node->base->facts->name, node};
	}
	return question;
}

static bool is_smaller(const struct shk_weight *a, const struct shk_weight *b)
{
	return shk_weight_size(a) < shk_weight_size(b) ||
	       a->gib * b->replicas < b->gib * a->replicas;
}

/* Returns whether the pool's devices are smaller than any that the pod selects. If it selects none,
 * nvidia.com/gpu stands for a whole GPU. */
static bool gives_less(const struct shk_plight *plight, const struct shk_pool *pool)
{
	bool is_less = pool->name.kind == SHK_RESOURCE_IS_GPU && !pool->name.shared &&
		       pool->kind != SHK_POOL_CARD;

	for (size_t i = 0; i < plight->view->n_nodes; i++) {
		const struct shk_node_base *base = plight->view->nodes[i]->base;
		const struct shk_pool *own = shk_node_pool(base, pool->resource);

		if (!own || !own->weight.known ||
		    !shk_placement_selects(plight->claim->pod->placement, base->facts))
			continue;
		if (is_smaller(&pool->weight, &own->weight))
			return true;
		is_less = false;
	}
	return is_less;
}

/* Names each kind of device that the pod could get now, because kube-scheduler may choose any.
 * With must_keep_size, it returns NULL if one of them gives the pod less. */
static const char *name_devices(const struct search *search, const struct shk_question *question,
				bool must_keep_size)
{
	const struct shk_vector *asked = &question->claim->resources;
	const char *names = "";
	struct shk_decision decision;
	struct shk_map seen;

	shk_map_init(&seen, search->arena, 0);
	shk_decide(search->plight->view, search->plight->moment, question, search->arena,
		   &decision);
	for (size_t i = 0; i < decision.n; i++) {
		const struct shk_node_base *base = question->candidates[i].node->base;

		if (decision.verdicts[i].reason != SHK_FITS)
			continue;
		for (size_t k = 0; k < asked->n; k++) {
			const struct shk_pool *pool = shk_node_pool(base, asked->items[k].resource);
			const char *name = pool ? shk_device_name(base, pool, search->arena) : NULL;

			if (!name || !shk_map_add(&seen, name, 0))
				continue;
			if (must_keep_size &&
			    (!pool->weight.known || gives_less(search->plight, pool)))
				return NULL;
			names = shk_arena_printf(search->arena, "%s%s%s", names,
						 *names ? " or " : ", with ", name);
		}
	}
	return names;
}

static void search_without(struct search *search, struct shk_placement placement, const char *what,
			   const char *path)
{
	const struct shk_question question = ask_with(search, &placement);
	const struct shk_trial trial = search_try(search, search->plight->view, &question);
	const char *devices = trial.has_passed ? name_devices(search, &question, true) : NULL;

	if (!devices)
		return;
	const struct shk_pod_edit edit = {
	    .text =
		shk_arena_printf(search->arena, "remove the pod's %s: it would fit on %s%s now%s",
				 what, trial.node, trial.n_nodes > 1 ? " and others" : "", devices),
	    .operations = shk_arena_printf(search->arena, "{\"op\":\"remove\",\"path\":\"%s/%s\"}",
					   shk_unblock_spec_path(search->plight->claim->pod), path),
	};

	search_edit(search, trial, &edit);
}

/* A DaemonSet ties each pod to its node, whatever the template says. */
void search_placement(struct search *search)
{
	const struct shk_pod *pod = search->plight->claim->pod;

	if (!pod->placement || pod->placement->is_unclear ||
	    shk_str_equals(pod->owner.kind, "DaemonSet"))
		return;
	if (pod->placement->selector.n > 0)
		search_without(search, without_selector(pod), "nodeSelector", "nodeSelector");
	if (pod->placement->has_terms)
		search_without(search, without_affinity(pod), "node affinity",
			       "affinity/nodeAffinity");
}

static bool is_for_pods(const struct shk_taint *taint)
{
	return !is_of_cluster(taint) && is_plain(taint->key) && is_plain(taint->effect) &&
	       (*taint->value == '\0' || is_plain(taint->value));
}

static bool is_only_cordoned(const struct shk_pod *pod, const struct shk_node_facts *node)
{
	size_t i = find_taint(pod, node, 0);

	while (i < node->n_taints && strcmp(node->taints[i].key, CORDON) == 0)
		i = find_taint(pod, node, i + 1);
	return node->unschedulable && i == node->n_taints;
}

/* Returns the JSON patch operation. The first one creates the list. */
static const char *tolerate(const char *path, const struct shk_taint *taint, bool is_first,
			    struct shk_arena *arena)
{
	return shk_arena_printf(arena,
				"{\"op\":\"add\",\"path\":\"%s/tolerations%s\",\"value\":"
				"%s{\"key\":\"%s\",\"value\":\"%s\",\"effect\":\"%s\"}%s}",
				path, is_first ? "" : "/-", is_first ? "[" : "", taint->key,
				taint->value, taint->effect, is_first ? "]" : "");
}

static void search_tolerations(struct search *search, const struct shk_node_facts *node)
{
	const struct shk_pod *pod = search->plight->claim->pod;
	const char *path = shk_unblock_spec_path(pod);
	struct shk_arena *arena = search->arena;
	struct shk_placement loose = placement_of(pod);
	struct shk_toleration *items =
	    SHK_NEW_ARRAY(arena, loose.n_tolerations + node->n_taints, struct shk_toleration);
	struct shk_pod_edit edit = {.operations = ""};
	const char *names = "";

	if (loose.n_tolerations > 0) {
		memcpy(items, loose.tolerations, loose.n_tolerations * sizeof *items);
		edit.add_parent = shk_arena_printf(
		    arena, "{\"op\":\"add\",\"path\":\"%s/tolerations\",\"value\":[]}", path);
	}
	loose.tolerations = items;
	for (size_t i = find_taint(pod, node, 0); i < node->n_taints;
	     i = find_taint(pod, node, i + 1)) {
		const struct shk_taint *taint = &node->taints[i];

		if (!is_for_pods(taint))
			return;
		names = shk_join(arena, names, " and ", name_taint(taint, arena));
		edit.operations = shk_join(arena, edit.operations, ",",
					   tolerate(path, taint, loose.n_tolerations == 0, arena));
		items[loose.n_tolerations++] =
		    (struct shk_toleration){taint->key, taint->value, taint->effect, false};
	}
	const struct shk_question question = ask_with(search, &loose);

	edit.text =
	    shk_arena_printf(arena, "add tolerations for %s, so that the pod fits on %s now%s",
			     names, node->name, name_devices(search, &question, false));
	if (!node->unschedulable)
		search_edit(search, search_try(search, search->plight->view, &question), &edit);
}

/* Only for who has no node at all with what he asks for: a taint keeps nodes for somebody. */
void search_taints(struct search *search)
{
	const struct shk_plight *plight = search->plight;
	const struct shk_placement tolerant = tolerating_all(plight->claim->pod);
	enum shk_reason reason = search->refusal->reason;
	struct shk_question question;
	struct shk_candidate best;

	if (reason != SHK_REASON_NODE_UNKNOWN && reason != SHK_REASON_RESOURCE_NOT_OFFERED)
		return;
	/* This trial opens every node, so it only chooses the one that a fix could open. */
	question = ask_with(search, &tolerant);
	best.name = search_try(search, plight->view, &question).node;
	if (!best.name)
		return;
	best.node = shk_view_node(plight->view, best.name);
	question = (struct shk_question){.claim = plight->claim, .candidates = &best, .n = 1};
	if (!is_only_cordoned(plight->claim->pod, best.node->base->facts))
		search_tolerations(search, best.node->base->facts);
	else if (is_plain(best.name))
		search_add(search, search_try(search, plight->view, &question), SHK_HELP_ADMIN,
			   shk_arena_printf(search->arena, "uncordon %s", best.name),
			   shk_arena_printf(search->arena, "kubectl uncordon %s", best.name));
}
