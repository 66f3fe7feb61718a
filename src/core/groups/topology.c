#include "shikiri/core/topology.h"

#include "shikiri/core/placement.h"

/* With label NULL, the GPU model. */
static const char *value_of(const struct shk_node *node, const char *label)
{
	if (node->base->n_pools == 0)
		return NULL;
	return label ? shk_node_label(node, label) : node->base->product;
}

static uint32_t first_with(struct shk_map *firsts, const char *key, uint32_t node)
{
	if (!shk_map_find(firsts, key, &node))
		(void)shk_map_add(firsts, key, node);
	return node;
}

/* zones is NULL if domains may cross them. Few values occur in two zones, so only those need a
 * compound key. */
static struct shk_topology_level divide(const struct shk_node *const *nodes, size_t n,
					const char *label, const char **zones,
					struct shk_arena *arena)
{
	const struct shk_topology_level level = {label, SHK_NEW_ARRAY(arena, n, const char *),
						 SHK_NEW_ARRAY(arena, n, uint32_t)};
	struct shk_map firsts;

	shk_map_init(&firsts, arena, 0);
	for (uint32_t i = 0; i < n; i++) {
		const char *value = value_of(nodes[i], label);
		uint32_t first = value ? first_with(&firsts, value, i) : i;

		if (value && zones && !shk_str_equals(zones[first], zones[i])) {
			const char *zone = zones[i] ? zones[i] : "";

			first =
			    first_with(&firsts, shk_arena_printf(arena, "%s/%s", zone, value), i);
		}
		level.values[i] = value;
		level.domains[i] = first;
	}
	return level;
}

static bool is_used(const struct shk_node *const *nodes, size_t n, const char *label)
{
	for (size_t i = 0; i < n; i++) {
		if (value_of(nodes[i], label))
			return true;
	}
	return false;
}

const struct shk_cluster_topology *shk_cluster_topology_new(const struct shk_policy *policy,
							    const struct shk_node *const *nodes,
							    size_t n, struct shk_arena *arena)
{
	struct shk_cluster_topology *topology = SHK_NEW(arena, struct shk_cluster_topology);
	const char **zones = SHK_NEW_ARRAY(arena, n, const char *);
	size_t n_models = 0;

	topology->models = divide(nodes, n, NULL, NULL, arena);
	for (size_t i = 0; i < n; i++) {
		zones[i] = value_of(nodes[i], SHK_ZONE_LABEL);
		n_models += topology->models.values[i] && topology->models.domains[i] == i;
	}
	for (size_t i = 0; i < policy->n_topology_levels; i++) {
		if (is_used(nodes, n, policy->topology_levels[i]))
			topology->levels[topology->n_levels++] =
			    divide(nodes, n, policy->topology_levels[i], zones, arena);
	}
	topology->is_flat = topology->n_levels == 0 && n_models < 2;
	return topology;
}

static bool agree(const struct shk_node *a, const struct shk_node *b, const char *label)
{
	return shk_str_equals(value_of(a, label), value_of(b, label));
}

bool shk_topology_is_same(const struct shk_policy *policy, const struct shk_node *a,
			  const struct shk_node *b)
{
	bool is_same = agree(a, b, NULL) && agree(a, b, SHK_ZONE_LABEL);

	for (size_t i = 0; i < policy->n_topology_levels && is_same; i++)
		is_same = agree(a, b, policy->topology_levels[i]);
	return is_same;
}

/* A Deployment's replicas do not talk to each other, and should not fail together. */
bool shk_pod_prefers_topology(const struct shk_policy *policy, const struct shk_pod *member)
{
	if (policy->n_topology_levels == 0 || !member->group || member->group->is_of_deployment)
		return false;
	return policy->ignores_preferences || !member->placement ||
	       !member->placement->has_other_preferences;
}

bool shk_topology_lacks_label(const struct shk_view *view, const char *label)
{
	return label && !view->not_ready && !is_used(view->nodes, view->n_nodes, label);
}

/* Racks of different zones can have the same name. */
static const char *name_domain(const struct shk_topology_level *level, const struct shk_node *first,
			       struct shk_arena *arena)
{
	const char *name = shk_arena_printf(arena, "%s=%s", level->label, level->values[0]);
	const char *zone = value_of(first, SHK_ZONE_LABEL);

	if (!zone || shk_str_equals(level->label, SHK_ZONE_LABEL))
		return name;
	return shk_arena_printf(arena, "%s of zone %s", name, zone);
}

static const char *describe_levels(const struct shk_cluster_topology *topology,
				   const struct shk_node *first, size_t n_nodes,
				   struct shk_arena *arena)
{
	const char *across = NULL;

	for (size_t at = topology->n_levels; at-- > 0;) {
		const struct shk_topology_level *level = &topology->levels[at];
		size_t n_domains = 0;
		bool lacks_label = false;

		for (size_t i = 0; i < n_nodes; i++) {
			n_domains += level->domains[i] == i;
			lacks_label |= !level->values[i];
		}
		if (n_domains == 1)
			return shk_arena_printf(arena, "in %s%s%s",
						name_domain(level, first, arena),
						across ? ", " : "", across ? across : "");
		across = lacks_label
			     ? shk_arena_printf(arena, "partly on nodes without %s", level->label)
			     : shk_arena_printf(arena, "across %zu domains of %s", n_domains,
						level->label);
	}
	return across;
}

const char *shk_topology_describe(const struct shk_view *view, const char *const *names, size_t n,
				  struct shk_arena *arena)
{
	const struct shk_node **nodes = SHK_NEW_ARRAY(arena, n, const struct shk_node *);
	struct shk_map seen;

	shk_map_init(&seen, arena, n);
	for (size_t i = 0; i < n; i++) {
		const struct shk_node *node = shk_view_node(view, names[i]);

		if (node && shk_map_add(&seen, names[i], 0))
			nodes[seen.n - 1] = node;
	}
	if (seen.n < 2)
		return NULL;
	return describe_levels(shk_cluster_topology_new(view->policy, nodes, seen.n, arena),
			       nodes[0], seen.n, arena);
}
