/* workload.c - reads a workload: lists of words, each list after its length. */
#include "sim.h"

#include <stdio.h>
#include <stdlib.h>

#include "shikiri/base/units.h"

#define WORD_SIZE 128

static const char *next_word(char word[WORD_SIZE])
{
	if (scanf("%127s", word) != 1)
		abort();
	return word;
}

static const char *text(struct shk_arena *arena)
{
	char word[WORD_SIZE];

	return shk_arena_strdup(arena, next_word(word));
}

static double number(void)
{
	char word[WORD_SIZE];

	return strtod(next_word(word), NULL);
}

static struct shk_load read_load(void)
{
	int64_t cpu_milli = (int64_t)number();

	return (struct shk_load){.cpu_milli = cpu_milli,
				 .memory_bytes = (int64_t)number() * 1024 * 1024};
}

/* The default policy with the workload's prices. */
static const struct shk_policy *read_policy(struct shk_arena *arena)
{
	struct shk_policy *policy = SHK_NEW(arena, struct shk_policy);
	size_t n = (size_t)number();
	struct shk_named_micro *prices = SHK_NEW_ARRAY(arena, n, struct shk_named_micro);

	for (size_t i = 0; i < n; i++) {
		prices[i].name = text(arena);
		prices[i].micro = (int64_t)(number() * 1e6);
	}
	shk_policy_default(policy);
	policy->prices = prices;
	policy->n_prices = n;
	return policy;
}

static const struct shk_tenancy *read_tenants(struct shk_arena *arena)
{
	struct shk_tenancy *tenancy = SHK_NEW(arena, struct shk_tenancy);
	struct shk_documents *documents = SHK_NEW(arena, struct shk_documents);
	size_t n = (size_t)number();
	struct shk_tenant *tenants = SHK_NEW_ARRAY(arena, n, struct shk_tenant);

	for (size_t i = 0; i < n; i++) {
		struct shk_quota_entry *quota = SHK_NEW(arena, struct shk_quota_entry);
		const char *name = text(arena);
		int64_t guaranteed = (int64_t)number() * SHK_PARTS;

		*quota = (struct shk_quota_entry){.unit = "gpuEquivalents",
						  .has_guaranteed = true,
						  .unlimited = true,
						  .guaranteed = guaranteed,
						  .lendable = guaranteed};
		tenants[i] = (struct shk_tenant){.name = name,
						 .domain = name,
						 .namespaces = &tenants[i].name,
						 .n_namespaces = 1,
						 .quota = quota,
						 .n_quota = guaranteed >= 0};
	}
	*documents = (struct shk_documents){.tenants = tenants, .n_tenants = n};
	shk_tenancy_build(arena, documents, NULL, 0, tenancy);
	return tenancy;
}

static const struct shk_node_facts *read_node(struct shk_arena *arena)
{
	struct shk_node_facts *facts = SHK_NEW(arena, struct shk_node_facts);
	struct shk_node_resource *resources;
	struct shk_pair *labels;

	facts->name = text(arena);
	facts->ready = true;
	facts->load = read_load();
	facts->labels.n = (size_t)number();
	facts->labels.items = labels = SHK_NEW_ARRAY(arena, facts->labels.n, struct shk_pair);
	for (size_t i = 0; i < facts->labels.n; i++) {
		labels[i].key = text(arena);
		labels[i].value = text(arena);
	}
	facts->n_resources = (size_t)number();
	facts->resources = resources =
	    SHK_NEW_ARRAY(arena, facts->n_resources, struct shk_node_resource);
	for (size_t i = 0; i < facts->n_resources; i++) {
		resources[i].resource = text(arena);
		resources[i].capacity = resources[i].allocatable = (int64_t)number();
	}
	return facts;
}

static void read_cluster(struct shk_arena *arena, struct shk_draft *draft)
{
	static const struct shk_books no_books;
	static const struct shk_map no_index;
	struct shk_view rules = {.node_index = &no_index, .books = &no_books};
	const struct shk_node **nodes;
	size_t n;

	rules.policy = read_policy(arena);
	rules.tenancy = read_tenants(arena);
	n = (size_t)number();
	nodes = SHK_NEW_ARRAY(arena, n, const struct shk_node *);
	for (size_t i = 0; i < n; i++)
		nodes[i] = shk_view_imagine(&rules, read_node(arena), NULL, 0, arena);
	shk_draft_begin(draft, &rules, arena);
	shk_draft_nodes(draft, nodes, n);
}

static const struct shk_placement *read_models(struct shk_arena *arena)
{
	struct shk_placement *placement = SHK_NEW(arena, struct shk_placement);
	struct shk_requirement *product = SHK_NEW(arena, struct shk_requirement);
	size_t n = (size_t)number();
	const char **models = SHK_NEW_ARRAY(arena, n, const char *);

	for (size_t i = 0; i < n; i++)
		models[i] = text(arena);
	*product = (struct shk_requirement){"nvidia.com/gpu.product", SHK_SELECTOR_IN, models, n};
	placement->selector = (struct shk_selector){product, 1};
	return n > 0 ? placement : NULL;
}

static void read_shape(struct shk_arena *arena, const struct shk_view *view, struct shape *shape)
{
	struct shk_pod *pod = &shape->pod;

	*pod = (struct shk_pod){.has_priority = true, .needs = &shape->need, .n_needs = 1};
	pod->namespace_ = text(arena);
	pod->priority = (int64_t)number();
	shape->preempts = number() > 0;
	shape->need = (struct shk_need){.resource = text(arena), .is_meant = true};
	shape->need.count = shape->need.in_container = (int64_t)number();
	pod->load = read_load();
	pod->placement = read_models(arena);
	pod->pinning = shk_placement_pinning(pod->placement);
	shape->pools = SHK_NEW_ARRAY(arena, view->n_nodes, int);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;
		const struct shk_pool *pool = shk_node_pool(base, shape->need.resource);
		bool suits =
		    pool && (!pod->placement || shk_placement_selects(pod->placement, base->facts));

		shape->pools[i] = suits ? (int)(pool - base->pools) : -1;
	}
}

void workload_read(struct shk_arena *arena, struct workload *workload)
{
	read_cluster(arena, &workload->empty);
	workload->n_shapes = (size_t)number();
	workload->shapes = SHK_NEW_ARRAY(arena, workload->n_shapes, struct shape);
	for (size_t i = 0; i < workload->n_shapes; i++)
		read_shape(arena, &workload->empty.view, &workload->shapes[i]);
	workload->n_arrivals = (size_t)number();
	workload->arrivals = SHK_NEW_ARRAY(arena, workload->n_arrivals, struct arrival);
	for (size_t i = 0; i < workload->n_arrivals; i++) {
		struct arrival *arrival = &workload->arrivals[i];

		arrival->time = number();
		arrival->life = number();
		arrival->shape = (size_t)number();
		workload->shapes[arrival->shape].n_pods++;
	}
}
