#include "shikiri/core/whole_gpus.h"

#include <string.h>

#include "gpu_labels.h"
#include "shikiri/base/str.h"
#include "shikiri/core/gpu_selector.h"

/* These labels say how a node's GPUs are divided. */
static const struct division_label {
	struct shk_pair whole; /* A node with whole GPUs has this value, or none if it is NULL. */
	unsigned parts;
} division_labels[] = {
    {{"nvidia.com/mig.config", "all-disabled"}, SHK_PARTS_SLICES},
    {{"nvidia.com/gpu.slices.gi", NULL}, SHK_PARTS_SLICES},
    {{"nvidia.com/gpu.slices.ci", NULL}, SHK_PARTS_SLICES},
    {{"cloud.google.com/gke-gpu-partition-size", NULL}, SHK_PARTS_SLICES},
    {{"nvidia.com/gpu.sharing-strategy", "none"}, SHK_PARTS_REPLICAS},
    {{"nvidia.com/gpu.replicas", "1"}, SHK_PARTS_REPLICAS},
    {{"nvidia.com/mps.capable", "false"}, SHK_PARTS_REPLICAS},
    {{"nvidia.com/device-plugin.config", NULL}, SHK_PARTS_REPLICAS},
    {{"cloud.google.com/gke-gpu-sharing-strategy", NULL}, SHK_PARTS_REPLICAS},
    {{"cloud.google.com/gke-max-shared-clients-per-gpu", NULL}, SHK_PARTS_REPLICAS},
};

static const struct division_label *find_division_label(const char *key)
{
	for (size_t i = 0; i < sizeof division_labels / sizeof division_labels[0]; i++) {
		if (strcmp(division_labels[i].whole.key, key) == 0)
			return &division_labels[i];
	}
	return NULL;
}

/* --- what a pool has, and what a pod needs ---------------------------------------------------- */

/* A vGPU counts as shared, but has no replicas. */
unsigned shk_pool_parts(const struct shk_pool *pool)
{
	bool is_sliced = pool->kind == SHK_POOL_MIG || pool->kind == SHK_POOL_SHARED_MIG;

	if (pool->devices || pool->name.kind != SHK_RESOURCE_IS_GPU || pool->name.shared)
		return 0;
	return (is_sliced ? SHK_PARTS_SLICES : 0U) |
	       (pool->weight.replicas > 1 ? SHK_PARTS_REPLICAS : 0U);
}

bool shk_view_has_whole_gpus(const struct shk_view *view)
{
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_pool *pool = shk_node_pool(view->nodes[i]->base, SHK_RESOURCE_GPU);

		if (pool && pool->kind == SHK_POOL_CARD)
			return true;
	}
	return false;
}

/* A group's pod gets a replica only with accept-shared, which already asks for less than a GPU. */
static unsigned find_unsuitable_parts(const struct shk_claim *claim)
{
	for (size_t i = 0; i < claim->resources.n; i++) {
		bool is_several = claim->terms[i].in_container > 1;

		if ((is_several || claim->is_grouped) &&
		    strcmp(claim->resources.items[i].resource, SHK_RESOURCE_GPU) == 0)
			return SHK_PARTS_SLICES | (is_several ? SHK_PARTS_REPLICAS : 0U);
	}
	return 0;
}

static bool is_exempt(const struct shk_pod *pod, const struct shk_policy *policy)
{
	return policy->allow_disguised || shk_policy_is_infrastructure(policy, pod->namespace_);
}

/* --- whether a pod selects the parts of one node ---------------------------------------------- */

static bool holds(const struct shk_requirement *item, const struct shk_labels *labels)
{
	return shk_selector_matches(&(struct shk_selector){item, 1}, labels);
}

/* A list may name whole GPUs too. Any other operator must rule them out. */
static bool names_division(const struct shk_requirement *item, const char *value, unsigned parts)
{
	const struct division_label *label = find_division_label(item->key);

	if (!label || !(label->parts & parts) || shk_str_equals(label->whole.value, value))
		return false;
	return item->op == SHK_SELECTOR_IN ||
	       !holds(item, &(struct shk_labels){&label->whole, label->whole.value ? 1 : 0});
}

static bool names_parts(const struct shk_requirement *item, const struct shk_node_base *base,
			unsigned parts)
{
	const char *value = shk_labels_get(&base->facts->labels, item->key);

	if (!value || !holds(item, &base->facts->labels))
		return false;
	if (names_division(item, value, parts))
		return true;
	return item->op == SHK_SELECTOR_IN &&
	       ((*base->profile && strstr(value, base->profile)) ||
		strcmp(item->key, SHK_HOSTNAME_LABEL) == 0 ||
		shk_str_equals(item->key, shk_gpu_selector(base).key));
}

static bool lists_parts(const struct shk_selector *selector, const struct shk_node_base *base,
			unsigned parts)
{
	for (size_t i = 0; i < selector->n; i++) {
		if (names_parts(&selector->items[i], base, parts))
			return true;
	}
	return false;
}

/* The only field of a node that a term can require is its name. */
static bool lists_node_names(const struct shk_node_term *term)
{
	for (size_t i = 0; i < term->fields.n; i++) {
		if (term->fields.items[i].op == SHK_SELECTOR_IN)
			return true;
	}
	return false;
}

static bool selects_parts(const struct shk_placement *placement, const struct shk_node_base *base,
			  unsigned parts)
{
	for (size_t i = 0; i < placement->n_terms; i++) {
		const struct shk_node_term *term = &placement->terms[i];

		if ((lists_node_names(term) || lists_parts(&term->labels, base, parts)) &&
		    shk_node_terms_match(term, 1, base->facts))
			return true;
	}
	return lists_parts(&placement->selector, base, parts);
}

bool shk_node_lacks_whole_gpus(const struct shk_node_base *base, const struct shk_claim *claim)
{
	const struct shk_pod *pod = claim->pod;
	unsigned parts = 0;

	for (size_t i = 0; i < base->n_pools; i++)
		parts |= shk_pool_parts(&base->pools[i]);
	if (!parts || !(parts & find_unsuitable_parts(claim)))
		return false;
	return !shk_str_equals(pod->node_name, base->facts->name) &&
	       !(pod->placement && selects_parts(pod->placement, base, parts)) &&
	       !is_exempt(pod, base->policy);
}

/* --- whether a pod could select the parts of any node ----------------------------------------- */

/* Every MIG profile contains "g.". */
static bool may_name_parts(const struct shk_requirement *item)
{
	for (size_t i = 0; i < item->n_values; i++) {
		if (strstr(item->values[i], "g.") || shk_str_ends(item->values[i], "-SHARED"))
			return true;
	}
	return find_division_label(item->key) || shk_label_names_nodes(item->key);
}

static bool may_list_parts(const struct shk_selector *selector)
{
	for (size_t i = 0; i < selector->n; i++) {
		if (may_name_parts(&selector->items[i]))
			return true;
	}
	return false;
}

static bool may_select_parts(const struct shk_placement *placement)
{
	for (size_t i = 0; i < placement->n_terms; i++) {
		if (lists_node_names(&placement->terms[i]) ||
		    may_list_parts(&placement->terms[i].labels))
			return true;
	}
	return may_list_parts(&placement->selector);
}

unsigned shk_claim_refused_parts(const struct shk_claim *claim, const struct shk_policy *policy)
{
	const struct shk_pod *pod = claim->pod;
	unsigned parts = find_unsuitable_parts(claim);

	if (!parts || pod->node_name || (pod->placement && may_select_parts(pod->placement)) ||
	    is_exempt(pod, policy))
		return 0;
	return parts;
}
