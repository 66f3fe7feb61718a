/* assess_sharing.c - finds GPUs that are shared across trust domains, or without saying so. */
#include "assess.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/geometry.h"
#include "shikiri/core/given.h"
#include "shikiri/core/request.h"
#include "shikiri/core/selector_index.h"

/* The pods that may be using one pool or one DRA device. */
struct users {
	const struct shk_alloc **allocs; /* has room for all pods of the node */
	size_t n;
	bool spans_domains;
	bool has_stale;
};

static struct users no_users(struct cli_assessment *a, const struct shk_node *node)
{
	return (struct users){
	    .allocs = SHK_NEW_ARRAY(a->arena, node->n_residents, const struct shk_alloc *)};
}

static void add_user(struct users *users, const struct shk_resident *resident)
{
	if (resident->infrastructure)
		return;
	users->allocs[users->n++] = resident->alloc;
	if (!shk_str_equals(resident->alloc->domain, users->allocs[0]->domain))
		users->spans_domains = true;
}

static struct users pool_users(struct cli_assessment *a, const struct shk_node *node,
			       const struct shk_pool *pool)
{
	struct users users = no_users(a, node);
	bool is_used = node->pools[pool - node->base->pools].used > 0;

	for (size_t i = 0; i < node->n_residents && is_used; i++) {
		const struct shk_resident *resident = &node->residents[i];

		if (shk_vector_get(&resident->alloc->resources, pool->resource) > 0) {
			add_user(&users, resident);
		} else if (pool->allocatable > 0 && resident->strands & 1U << pool->kind) {
			add_user(&users, resident);
			users.has_stale = true;
		}
	}
	return users;
}

static bool has_device(const struct shk_alloc *alloc, const struct shk_device *device)
{
	for (size_t i = 0; i < alloc->n_devices; i++) {
		if (shk_str_equals(alloc->devices[i].name, device->name) &&
		    shk_str_equals(alloc->devices[i].pool, device->pool) &&
		    shk_str_equals(alloc->devices[i].driver, device->driver))
			return true;
	}
	return false;
}

static int by_name(const void *a, const void *b)
{
	const struct shk_alloc *x = *(const struct shk_alloc *const *)a;
	const struct shk_alloc *y = *(const struct shk_alloc *const *)b;
	int order = strcmp(x->namespace_, y->namespace_);

	return order ? order : strcmp(x->name, y->name);
}

/* Leaves the object open. */
static void begin_finding(struct cli_assessment *a, const struct shk_node *node,
			  const char *resource, const char *sharing, const struct users *users)
{
	const struct shk_alloc **allocs = users->allocs;
	struct shk_json *json = &a->json;

	shk_sort(allocs, users->n, users->n, sizeof(void *), by_name);
	shk_json_object(json, NULL);
	shk_json_string(json, "node", node->base->facts->name);
	shk_json_string(json, "resource", resource);
	shk_json_string(json, "sharing", sharing);
	shk_json_array(json, "namespaces");
	for (size_t i = 0; i < users->n; i++) {
		if (i == 0 || !shk_str_equals(allocs[i]->namespace_, allocs[i - 1]->namespace_))
			shk_json_string(json, NULL, allocs[i]->namespace_);
	}
	shk_json_array_end(json);
	shk_json_array(json, "pods");
	for (size_t i = 0; i < users->n; i++)
		shk_json_string(
		    json, NULL,
		    shk_arena_printf(a->arena, "%s/%s", allocs[i]->namespace_, allocs[i]->name));
	shk_json_array_end(json);
}

static bool is_described(const struct cli_assessment *a, const struct shk_labels *labels)
{
	return shk_labels_get(labels, "nvidia.com/gpu.count") ||
	       shk_labels_get(labels, "cloud.google.com/gke-accelerator") ||
	       shk_selector_index_find(a->view->tenancy->documents->node_selectors, labels,
				       a->arena)
		       .n > 0;
}

/* EKS and AKS label neither MIG nor time-slicing, and both multiply nvidia.com/gpu. */
static bool may_be_mig(const struct cli_assessment *a, const struct shk_node_base *base,
		       const struct shk_pool *pool)
{
	const struct shk_product_row *product = shk_product_find(base->product);

	if (!product || !pool->disguised || is_described(a, &base->facts->labels))
		return false;
	for (size_t i = 0; i < product->n_profiles; i++) {
		if (product->profiles[i].max_instances == pool->weight.replicas)
			return true;
	}
	return false;
}

const char *cli_assess_mig_warning(const struct cli_assessment *a)
{
	for (size_t i = 0; i < a->view->n_nodes; i++) {
		const struct shk_node_base *base = a->view->nodes[i]->base;
		const struct shk_pool *pool = shk_node_pool(base, SHK_RESOURCE_GPU);

		if (pool && may_be_mig(a, base, pool))
			return shk_arena_printf(
			    a->arena,
			    "nodes such as %s may use MIG, which isolates pods, but no label says "
			    "so; run GPU Feature Discovery, or pass NodeFacts with --apply",
			    base->facts->name);
	}
	return NULL;
}

static const char *sharing_of(const struct cli_assessment *a, const struct shk_node *node,
			      const struct shk_pool *pool)
{
	const char *vgpu = shk_labels_get(&node->base->facts->labels, "nvidia.com/vgpu.present");

	if (pool->weight.replicas <= 1 && shk_str_equals(vgpu, "true"))
		return "vgpu";
	return may_be_mig(a, node->base, pool) ? "mig-or-time-slicing"
					       : shk_sharing_name(pool->sharing);
}

/* The device plugin does not report which GPU a pod has, so a whole pool counts. */
static void put_shared_pools(struct cli_assessment *a, const struct shk_node *node)
{
	for (size_t i = 0; i < node->base->n_pools; i++) {
		const struct shk_pool *pool = &node->base->pools[i];
		const struct users users = pool_users(a, node, pool);
		bool is_shared = shk_pool_is_soft(pool->kind) && !pool->devices;

		if (!users.spans_domains || !(is_shared || users.has_stale))
			continue;
		begin_finding(a, node, pool->resource,
			      is_shared ? sharing_of(a, node, pool) : "reconfigured", &users);
		shk_json_object_end(&a->json);
	}
}

static void put_shared_devices(struct cli_assessment *a, const struct shk_node *node)
{
	for (size_t i = 0; i < node->base->devices.n; i++) {
		const struct shk_device *device = node->base->devices.items[i];
		struct users users = no_users(a, node);
		bool is_held = false;

		for (size_t j = 0; j < node->n_residents; j++) {
			const struct shk_alloc *alloc = node->residents[j].alloc;
			bool holds = has_device(alloc, device);

			is_held = is_held || holds;
			if (holds || (*device->profile == '\0' &&
				      shk_device_is_used_by(&node->base->devices, device, alloc)))
				add_user(&users, &node->residents[j]);
		}
		if (!is_held || !users.spans_domains)
			continue;
		begin_finding(a, node, device->name, "dra", &users);
		shk_json_object_end(&a->json);
	}
}

static void put_disguised_pools(struct cli_assessment *a, const struct shk_node *node)
{
	for (size_t i = 0; i < node->base->n_pools; i++) {
		const struct shk_pool *pool = &node->base->pools[i];

		if (!pool->disguised || pool->allocatable == 0)
			continue;
		const struct users users = pool_users(a, node, pool);

		begin_finding(a, node, pool->resource, sharing_of(a, node, pool), &users);
		shk_json_int(&a->json, "advertised", pool->capacity);
		if (pool->weight.replicas > 1)
			shk_json_int(&a->json, "actual", pool->capacity / pool->weight.replicas);
		else
			shk_json_null(&a->json, "actual");
		shk_json_object_end(&a->json);
	}
}

void cli_assess_sharing(struct cli_assessment *a)
{
	shk_json_array(&a->json, "sharing");
	for (size_t i = 0; i < a->view->n_nodes; i++) {
		put_shared_pools(a, a->view->nodes[i]);
		put_shared_devices(a, a->view->nodes[i]);
	}
	shk_json_array_end(&a->json);
	shk_json_array(&a->json, "disguised");
	for (size_t i = 0; i < a->view->n_nodes; i++)
		put_disguised_pools(a, a->view->nodes[i]);
	shk_json_array_end(&a->json);
}
