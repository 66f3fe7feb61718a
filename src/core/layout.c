#include "shikiri/core/layout.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/node_health.h"
#include "shikiri/core/request.h"

#define MIG_PREFIX     SHK_RESOURCE_PREFIX "mig-"
#define LABEL_STATE    SHK_LABEL_MIG_CONFIG ".state"
#define LABEL_REPLICAS SHK_RESOURCE_GPU ".replicas"

const char *shk_layout_name(const struct shk_node_facts *facts)
{
	const char *name = shk_labels_get(&facts->labels, SHK_LABEL_MIG_CONFIG);

	return name ? name : "";
}

struct shk_vector shk_layout_resources(const struct shk_node_base *base, struct shk_arena *arena)
{
	struct shk_amount *items = SHK_NEW_ARRAY(arena, base->n_pools, struct shk_amount);
	size_t n = 0;

	for (size_t i = 0; i < base->n_pools; i++) {
		const struct shk_pool *pool = &base->pools[i];

		if (pool->allocatable > 0)
			items[n++] =
			    (struct shk_amount){pool->resource, pool->allocatable, pool->kind};
	}
	return (struct shk_vector){items, n};
}

bool shk_layout_is_active(const struct shk_node_base *base, const struct shk_vector *resources)
{
	size_t n = 0;

	for (size_t i = 0; i < base->n_pools; i++) {
		if (base->pools[i].allocatable !=
		    shk_vector_get(resources, base->pools[i].resource))
			return false;
		n += base->pools[i].allocatable > 0;
	}
	return n == resources->n && base->fence == SHK_FITS && !base->contradiction;
}

static int64_t count_gpus(const struct shk_node_base *base)
{
	const char *text = shk_labels_get(&base->facts->labels, SHK_RESOURCE_GPU ".count");
	int64_t count = 0;

	for (; text && *text >= '0' && *text <= '9' && count < SHK_DEVICES_MAX; text++)
		count = count * 10 + (*text - '0');
	return count > 0 ? count : SHK_DEVICES_MAX;
}

bool shk_layout_is_plausible(const struct shk_node_base *base, const struct shk_vector *resources)
{
	const struct shk_product_row *product = shk_product_find(base->product);
	int64_t gpus = count_gpus(base) - shk_vector_get(resources, SHK_RESOURCE_GPU);
	int64_t compute = 0;
	int64_t memory = 0;

	if (!product || gpus < 0)
		return gpus >= 0;
	for (size_t i = 0; i < resources->n; i++) {
		const struct shk_amount *amount = &resources->items[i];
		const struct shk_resource name = shk_resource_parse(amount->resource, NULL);
		const struct shk_profile_row *profile = shk_profile_find(product, name.profile);

		if (name.kind != SHK_RESOURCE_IS_MIG)
			continue;
		if (!profile || amount->count > gpus * profile->max_instances)
			return false;
		compute += amount->count * profile->compute;
		memory += amount->count * profile->memory_units;
	}
	return compute <= gpus * product->compute && memory <= gpus * product->memory_units;
}

static bool depends_on_layout(const struct shk_pair *label)
{
	return shk_str_starts(label->key, MIG_PREFIX) ||
	       shk_str_starts(label->key, SHK_LABEL_MIG_CONFIG) ||
	       strcmp(label->key, LABEL_REPLICAS) == 0 ||
	       strcmp(label->value, "paused-for-mig-change") == 0;
}

/* Writes GPU Feature Discovery's labels for a MIG profile and returns their number, at most 5. */
static size_t label_profile(const struct shk_amount *amount, const char *product,
			    struct shk_arena *arena, struct shk_pair *labels)
{
	const struct shk_resource name = shk_resource_parse(amount->resource, NULL);
	const struct shk_pair pairs[] = {
	    {"count", shk_arena_printf(arena, "%lld", (long long)amount->count)},
	    {"memory", shk_arena_printf(arena, "%lld", name.gib * 1000LL)},
	    {"product", shk_arena_printf(arena, "%s-MIG-%s", product ? product : "", name.profile)},
	    {"replicas", "1"},
	    {"slices.gi", shk_arena_printf(arena, "%d", name.compute)},
	};
	size_t n = name.kind == SHK_RESOURCE_IS_MIG ? sizeof pairs / sizeof pairs[0] : 0;

	for (size_t i = 0; i < n; i++)
		labels[i] = (struct shk_pair){
		    shk_arena_printf(arena, "%s.%s", amount->resource, pairs[i].key),
		    pairs[i].value};
	return n;
}

static struct shk_labels relabel(const struct shk_labels *old, const struct shk_mig_layout *layout,
				 struct shk_arena *arena)
{
	const struct shk_vector *resources = &layout->resources;
	const char *product = shk_labels_get(old, SHK_RESOURCE_GPU ".product");
	struct shk_pair *items =
	    SHK_NEW_ARRAY(arena, old->n + 3 + 5 * resources->n, struct shk_pair);
	size_t n = 0;

	for (size_t i = 0; i < old->n; i++) {
		if (!depends_on_layout(&old->items[i]))
			items[n++] = old->items[i];
	}
	items[n++] = (struct shk_pair){SHK_LABEL_MIG_CONFIG, layout->name};
	items[n++] = (struct shk_pair){LABEL_STATE, "success"};
	items[n++] = (struct shk_pair){LABEL_REPLICAS,
				       shk_vector_get(resources, SHK_RESOURCE_GPU) > 0 ? "1" : "0"};
	for (size_t i = 0; i < resources->n; i++)
		n += label_profile(&resources->items[i], product, arena, &items[n]);
	shk_sort(items, n, n, sizeof *items, shk_str_compare); /* a pair begins with its key */
	return (struct shk_labels){items, n};
}

const struct shk_node_facts *shk_layout_apply(const struct shk_node_facts *facts,
					      const struct shk_mig_layout *layout,
					      struct shk_arena *arena)
{
	struct shk_node_facts *after = SHK_NEW(arena, struct shk_node_facts);
	struct shk_node_resource *resources =
	    SHK_NEW_ARRAY(arena, layout->resources.n, struct shk_node_resource);

	for (size_t i = 0; i < layout->resources.n; i++) {
		const struct shk_amount *amount = &layout->resources.items[i];

		resources[i] =
		    (struct shk_node_resource){amount->resource, amount->count, amount->count};
	}
	*after = *facts;
	after->labels = relabel(&facts->labels, layout, arena);
	after->resources = resources;
	after->n_resources = layout->resources.n;
	if (facts->unschedulable) /* the change cordons the node and may reboot it */
		shk_node_make_healthy(after, arena);
	return after;
}

const struct shk_mig_pool *shk_layout_pool(const struct shk_view *view,
					   const struct shk_node_facts *facts)
{
	const struct shk_documents *documents = view->tenancy->documents;
	const struct shk_mig_pool *found = NULL;

	for (size_t i = 0; i < documents->n_mig_pools; i++) {
		if (!shk_selector_matches(&documents->mig_pools[i].node_selector, &facts->labels))
			continue;
		if (found)
			return NULL;
		found = &documents->mig_pools[i];
	}
	return found;
}
