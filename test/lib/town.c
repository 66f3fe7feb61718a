#include "town.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/fit.h"
#include "shikiri/base/str.h"
#include "shikiri/core/charge.h"
#include "shikiri/core/request.h"

#define H100 "NVIDIA-H100-80GB-HBM3"

void town_open(struct town *town)
{
	memset(town, 0, sizeof(*town));
	shk_arena_init(&town->arena, 64 * 1024);
	shk_policy_default(&town->policy);
	town->now_s = 1790000000;
}

void town_close(struct town *town)
{
	shk_arena_fini(&town->arena);
}

/* --- nodes ----------------------------------------------------------------------------------- */

static int by_key(const void *a, const void *b)
{
	return strcmp(((const struct shk_pair *)a)->key, ((const struct shk_pair *)b)->key);
}

static int by_resource(const void *a, const void *b)
{
	const struct shk_node_resource *x = a;
	const struct shk_node_resource *y = b;

	return strcmp(x->resource, y->resource);
}

struct town_node *town_node(struct town *town, const char *name)
{
	struct town_node *node = SHK_NEW(&town->arena, struct town_node);

	node->facts.name = name;
	node->facts.load.cpu_milli = 64000;
	node->facts.ready = true;
	node->facts.labels.items = node->labels;
	node->facts.resources = node->resources;
	town->nodes[town->n_nodes++] = node;
	return node;
}

void town_label(struct town *town, struct town_node *node, const char *key, const char *value)
{
	const char *full = shk_str_starts(key, "nvidia.com/") || strchr(key, '/')
			       ? key
			       : shk_arena_printf(&town->arena, "nvidia.com/%s", key);
	size_t at = 0;

	while (at < node->facts.labels.n && strcmp(node->labels[at].key, full) != 0)
		at++;
	if (!value && at == node->facts.labels.n)
		return;
	if (!value) {
		node->labels[at] = node->labels[--node->facts.labels.n];
	} else {
		node->labels[at] = (struct shk_pair){full, value};
		if (at == node->facts.labels.n)
			node->facts.labels.n++;
	}
	qsort(node->labels, node->facts.labels.n, sizeof(node->labels[0]), by_key);
}

void town_label_int(struct town *town, struct town_node *node, const char *key, int64_t value)
{
	town_label(town, node, key, shk_arena_printf(&town->arena, "%lld", (long long)value));
}

void town_offer(struct town *, struct town_node *node, const char *resource, int64_t capacity,
		int64_t allocatable)
{
	size_t at = 0;

	while (at < node->facts.n_resources && strcmp(node->resources[at].resource, resource) != 0)
		at++;
	if (at == node->facts.n_resources)
		node->facts.n_resources++;
	node->resources[at] = (struct shk_node_resource){resource, capacity, allocatable};
	qsort(node->resources, node->facts.n_resources, sizeof(node->resources[0]), by_resource);
}

static void discover(struct town *town, struct town_node *node, const char *product, int64_t count,
		     int64_t replicas, const char *sharing)
{
	town_label(town, node, "gpu.product", product);
	town_label_int(town, node, "gpu.count", count);
	town_label_int(town, node, "gpu.replicas", replicas);
	town_label(town, node, "gpu.sharing-strategy", sharing);
	town_label(town, node, "gpu.memory", "81559");
	town_label(town, node, "mig.strategy", "single");
	town_label(town, node, "gpu.deploy.device-plugin", "true");
}

struct town_node *town_cards(struct town *town, const char *name, int64_t cards)
{
	struct town_node *node = town_node(town, name);

	discover(town, node, H100, cards, 1, "none");
	town_offer(town, node, GPU, cards, cards);
	return node;
}

struct town_node *town_shared(struct town *town, const char *name, int64_t cards, int64_t replicas)
{
	struct town_node *node = town_node(town, name);

	discover(town, node, H100, cards, replicas, "time-slicing");
	town_offer(town, node, SHARED, cards * replicas, cards * replicas);
	return node;
}

struct town_node *town_disguised(struct town *town, const char *name, int64_t cards,
				 int64_t replicas)
{
	struct town_node *node = town_node(town, name);

	discover(town, node, H100 "-SHARED", cards, replicas, "time-slicing");
	town_offer(town, node, GPU, cards * replicas, cards * replicas);
	return node;
}

struct town_node *town_mig(struct town *town, const char *name, const char *profile, int64_t count)
{
	struct town_node *node = town_node(town, name);
	const char *prefix = shk_arena_printf(&town->arena, "mig-%s", profile);

	discover(town, node, H100, 8, 0, "none");
	town_label(town, node, "mig.strategy", "mixed");
	town_label(town, node, "mig.config.state", "success");
	town_label_int(town, node, shk_arena_printf(&town->arena, "%s.count", prefix), count);
	town_label_int(town, node, shk_arena_printf(&town->arena, "%s.replicas", prefix), 1);
	town_label(town, node, shk_arena_printf(&town->arena, "%s.sharing-strategy", prefix),
		   "none");
	town_offer(town, node, shk_arena_printf(&town->arena, "nvidia.com/%s", prefix), count,
		   count);
	return node;
}

struct town_node *town_single(struct town *town, const char *name, int64_t cards)
{
	struct town_node *node = town_node(town, name);

	discover(town, node, H100 "-MIG-1g.10gb", cards * 7, 1, "none");
	town_label(town, node, "gpu.memory", "9984");
	town_label(town, node, "gpu.slices.gi", "1");
	town_offer(town, node, GPU, cards * 7, cards * 7);
	return node;
}

/* --- tenants --------------------------------------------------------------------------------- */

/* Selectors see the type and the profile of each device. */
static const struct shk_slice *publish(struct town *town, const struct shk_slice *slice)
{
	struct shk_slice *copy = SHK_NEW(&town->arena, struct shk_slice);
	struct shk_device *devices =
	    SHK_NEW_ARRAY(&town->arena, slice->n_devices, struct shk_device);

	*copy = *slice;
	copy->devices = devices;
	for (size_t i = 0; i < slice->n_devices; i++) {
		struct shk_attribute *items = SHK_NEW_ARRAY(&town->arena, 2, struct shk_attribute);

		devices[i] = slice->devices[i];
		items[0] = (struct shk_attribute){"type", devices[i].type, SHK_ATTRIBUTE_STRING};
		items[1] =
		    (struct shk_attribute){"profile", devices[i].profile, SHK_ATTRIBUTE_STRING};
		devices[i].attributes = items;
		devices[i].n_attributes = 2;
	}
	return copy;
}

void town_slice(struct town *town, struct town_node *node, const struct shk_slice *slice)
{
	struct shk_slice *copy = SHK_NEW(&town->arena, struct shk_slice);

	*copy = *slice;
	node->slices[node->n_slices++] = copy;
}

struct town_tenant *town_tenant(struct town *town, const char *name, const char *domain,
				const char *namespace_)
{
	struct town_tenant *tenant = SHK_NEW(&town->arena, struct town_tenant);

	tenant->tenant.name = name;
	tenant->tenant.domain = domain ? domain : name;
	tenant->tenant.domain_stated = domain;
	tenant->tenant.namespaces = tenant->namespaces;
	tenant->tenant.quota = tenant->quota;
	if (namespace_)
		tenant->namespaces[tenant->tenant.n_namespaces++] = namespace_;
	town->tenants[town->n_tenants++] = tenant;
	return tenant;
}

void town_quota(struct town_tenant *tenant, const char *unit, int64_t guaranteed, int64_t ceiling,
		int64_t lendable)
{
	tenant->quota[tenant->tenant.n_quota++] = (struct shk_quota_entry){
	    .unit = unit,
	    .has_guaranteed = guaranteed >= 0,
	    .guaranteed = guaranteed >= 0 ? UNITS(guaranteed) : 0,
	    .ceiling = ceiling >= 0 ? UNITS(ceiling) : UNITS(guaranteed),
	    .lendable = lendable >= 0 ? UNITS(lendable) : 0,
	};
}

/* --- the view -------------------------------------------------------------------------------- */

static void gather_documents(struct town *town)
{
	struct shk_tenant *tenants =
	    SHK_NEW_ARRAY(&town->arena, town->n_tenants, struct shk_tenant);

	for (size_t i = 0; i < town->n_tenants; i++)
		tenants[i] = town->tenants[i]->tenant;
	town->documents = (struct shk_documents){
	    .domains = town->domains,
	    .n_domains = town->n_domains,
	    .tenants = tenants,
	    .n_tenants = town->n_tenants,
	    .bands = town->bands,
	    .n_bands = town->n_bands,
	    .node_facts = town->node_facts,
	    .n_node_facts = town->n_node_facts,
	    .node_pools = town->node_pools,
	    .n_node_pools = town->n_node_pools,
	    .grants = town->grants,
	    .n_grants = town->n_grants,
	};
	shk_documents_index(&town->documents, &town->arena);
	shk_tenancy_build(&town->arena, &town->documents, town->namespaces, town->n_namespaces,
			  &town->tenancy);
}

void town_settle(struct town *town)
{
	static const struct shk_books no_books;
	static const struct shk_map no_index;
	const struct shk_node *nodes[TOWN_MAX];
	const struct shk_view rules = {
	    .node_index = &no_index,
	    .tenancy = &town->tenancy,
	    .policy = &town->policy,
	    .books = &no_books,
	};

	gather_documents(town);
	shk_draft_begin(&town->draft, &rules, &town->arena);
	for (size_t i = 0; i < town->n_nodes; i++) {
		struct shk_node_base *base = SHK_NEW(&town->arena, struct shk_node_base);
		struct shk_node *node = SHK_NEW(&town->arena, struct shk_node);
		struct shk_node_context context = {
		    .policy = &town->policy,
		    .documents = &town->documents,
		    .slices = town->nodes[i]->slices,
		    .n_slices = town->nodes[i]->n_slices,
		    .cordoned = town->nodes[i]->cordoned,
		};

		for (size_t k = 0; k < context.n_slices; k++)
			town->nodes[i]->slices[k] = publish(town, town->nodes[i]->slices[k]);
		shk_node_base_build(&town->arena, &town->nodes[i]->facts, &context, base);
		shk_node_build(&town->arena, base, &town->tenancy, NULL, 0, node);
		nodes[i] = node;
	}
	shk_draft_nodes(&town->draft, nodes, town->n_nodes);
	shk_view_add_claims(&town->draft.view, town->claims, town->n_claims, &town->arena);
}

const struct shk_node *town_find(const struct town *town, const char *node)
{
	return shk_view_node(&town->draft.view, node);
}

/* --- pods ------------------------------------------------------------------------------------ */

struct shk_resource_claim *town_claim(struct town *town, struct shk_pod *pod,
				      const struct shk_device_ask *asks, size_t n)
{
	struct shk_resource_claim *claim = &town->claims[town->n_claims++];

	pod->claims = &pod->name;
	pod->n_claims = 1;
	*claim = (struct shk_resource_claim){
	    .namespace_ = pod->namespace_, .name = pod->name, .asks = asks, .n_asks = n};
	return claim;
}

void town_give(struct town *town, struct shk_pod *pod, const struct shk_device_result *results,
	       size_t n)
{
	struct shk_resource_claim *claim = town_claim(town, pod, NULL, 0);

	claim->is_allocated = true;
	claim->results = results;
	claim->n_results = n;
	claim->users = &pod->uid;
	claim->n_users = 1;
}

struct shk_pod *town_pod(struct town *town, const char *uid, const char *namespace_,
			 const char *resource, int64_t count)
{
	struct shk_pod *pod = SHK_NEW(&town->arena, struct shk_pod);

	*pod = (struct shk_pod){
	    .uid = uid,
	    .namespace_ = namespace_,
	    .name = uid,
	    .phase = SHK_PHASE_PENDING,
	    .has_priority = true,
	    .load.cpu_milli = 1000,
	};
	town_also(town, pod, resource, count);
	return pod;
}

void town_also(struct town *town, struct shk_pod *pod, const char *resource, int64_t count)
{
	struct shk_need *needs = SHK_NEW_ARRAY(&town->arena, pod->n_needs + 1, struct shk_need);
	size_t n = 0;

	/* What it had of the resource is in the new need; the others stay in order around it. */
	for (size_t i = 0; i < pod->n_needs; i++) {
		int order = strcmp(pod->needs[i].resource, resource);

		if (order == 0)
			count += pod->needs[i].count;
		if (order < 0)
			needs[n++] = pod->needs[i];
	}
	needs[n++] = (struct shk_need){
	    .resource = resource, .count = count, .in_container = count, .is_meant = count > 0};
	for (size_t i = 0; i < pod->n_needs; i++) {
		if (strcmp(pod->needs[i].resource, resource) > 0)
			needs[n++] = pod->needs[i];
	}
	pod->needs = needs;
	pod->n_needs = n;
}

static struct shk_moment moment_of(const struct town *town)
{
	return (struct shk_moment){
	    .now_s = town->now_s, .holds = town->holds, .n_holds = town->n_holds};
}

static void decide(struct town *town, const struct shk_pod *pod,
		   const struct shk_candidate *candidates, size_t n)
{
	struct shk_moment moment = moment_of(town);
	struct shk_question question = {.claim = &town->claim, .candidates = candidates, .n = n};

	shk_claim_build(&town->draft.view, pod, &town->arena, &town->claim);
	shk_decide(&town->draft.view, &moment, &question, &town->arena, &town->decision);
}

void town_decide(struct town *town, const struct shk_pod *pod)
{
	const struct shk_view *view = &town->draft.view;
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(&town->arena, view->n_nodes, struct shk_candidate);

	for (size_t i = 0; i < view->n_nodes; i++)
		candidates[i] =
		    (struct shk_candidate){view->nodes[i]->base->facts->name, view->nodes[i]};
	decide(town, pod, candidates, view->n_nodes);
}

const struct shk_verdict *town_verdict(struct town *town, const struct shk_pod *pod,
				       const char *node)
{
	struct shk_candidate *candidate = SHK_NEW(&town->arena, struct shk_candidate);

	*candidate = (struct shk_candidate){node, town_find(town, node)};
	decide(town, pod, candidate, 1);
	return &town->decision.verdicts[0];
}

const char *town_ask(struct town *town, const struct shk_pod *pod, const char *node)
{
	return shk_reason_row(town_verdict(town, pod, node)->reason)->code;
}

const struct shk_alloc *town_adopt(struct town *town, const struct shk_pod *pod, const char *node)
{
	struct shk_alloc *alloc = SHK_NEW(&town->arena, struct shk_alloc);
	struct shk_pod placed = *pod;

	placed.node_name = node;
	shk_alloc_adopt(&town->draft.view, &placed, false, town->now_s, &town->arena, alloc);
	shk_draft_alloc(&town->draft, alloc, &pod->load);
	return alloc;
}

const struct shk_alloc *town_bind(struct town *town, const struct shk_pod *pod, const char *node)
{
	struct shk_alloc *alloc = SHK_NEW(&town->arena, struct shk_alloc);

	assert_string_equal(town_ask(town, pod, node), "");
	shk_alloc_make(&town->decision, &town->claim, town_find(town, node),
		       &town->decision.verdicts[0], &town->arena, alloc);
	alloc->state = SHK_ALLOC_BOUND;
	shk_draft_alloc(&town->draft, alloc, &pod->load);
	return alloc;
}

struct shk_draft town_fork(struct town *town)
{
	struct shk_draft saved = town->draft;
	struct shk_draft fork;

	shk_draft_begin(&fork, &town->draft.view, &town->arena);
	fork.index = saved.index;
	town->draft = fork;
	town->draft.view.books = &town->draft.books;
	return saved;
}

void town_hold(struct town *town, const char *uid, const char *tenant, const char *domain,
	       const char *node, const char *resource)
{
	town->holds[town->n_holds++] = (struct shk_hold){
	    .uid = uid,
	    .tenant = tenant,
	    .domain = domain,
	    .node = node,
	    .pool_resource = resource,
	};
}

bool town_suits(const struct shk_placement *placement, const struct shk_node_facts *facts)
{
	struct shk_node_facts ready = *facts;
	const struct shk_node_base base = {.facts = &ready};
	const struct shk_pod pod = {.placement = placement};

	ready.ready = true;
	return shk_fit_is_eligible(&(struct shk_claim){.pod = &pod},
				   &(struct shk_node){.base = &base});
}
