#include "overlaps.h"

#include "mixed_units.h"
#include "shikiri/base/units.h"
#include "shikiri/core/quota.h"

#define MOST_KINDS 64
#define MOST_SETS  256

/* The guarantees that can use the same devices. Amounts are parts of GPU-equivalents. */
struct set {
	uint64_t kinds; /* bits, by the inventory's order */
	int64_t capacity;
	int64_t guaranteed;
	int64_t wanted; /* by all guarantees that can use any of these devices */
	const struct shk_tenant *exposed[2]; /* tenants that filter does not fully protect */
};

struct shk_overlaps {
	struct shk_inventory inventory;
	struct shk_arena *arena;
	struct set sets[MOST_SETS];
	size_t n_sets;
};

static bool has_kind(uint64_t kinds, size_t at)
{
	return (kinds >> at & 1) != 0;
}

static int64_t equivalents_of(const struct shk_devices *devices)
{
	return devices->all.charge.parts[SHK_UNIT_GPU_EQUIVALENTS];
}

static uint64_t covered_by(const struct shk_inventory *inventory, const char *unit)
{
	const struct shk_measure measure = shk_measure_read(unit);
	uint64_t kinds = 0;

	for (size_t i = 0; i < inventory->n; i++)
		kinds |= (uint64_t)(shk_measure_take(&measure, &inventory->items[i].all) > 0) << i;
	return kinds;
}

static uint64_t usable_by(const struct shk_inventory *inventory, const struct shk_tenant *tenant)
{
	uint64_t kinds = 0;

	for (size_t i = 0; i < inventory->n; i++)
		kinds |= (uint64_t)shk_node_pool_admits(inventory->items[i].node_pool, tenant->name)
			 << i;
	for (size_t i = 0; i < tenant->n_quota; i++) {
		if (!tenant->quota[i].unlimited && tenant->quota[i].ceiling == 0)
			kinds &= ~covered_by(inventory, tenant->quota[i].unit);
	}
	return kinds;
}

/* NULL if there are too many. */
static struct set *open_set(struct shk_overlaps *overlaps, uint64_t kinds)
{
	struct set *set = overlaps->sets;

	for (; set < overlaps->sets + overlaps->n_sets; set++) {
		if (set->kinds == kinds)
			return set;
	}
	if (overlaps->n_sets == MOST_SETS)
		return NULL;
	overlaps->n_sets++;
	set->kinds = kinds;
	for (size_t i = 0; i < overlaps->inventory.n; i++) {
		if (has_kind(kinds, i))
			set->capacity = shk_add_saturated(
			    set->capacity, equivalents_of(&overlaps->inventory.items[i]));
	}
	return set;
}

/* On the devices on which the amount takes the most GPUs. */
static int64_t in_equivalents(const struct shk_inventory *inventory, uint64_t kinds,
			      const char *unit, int64_t amount)
{
	const struct shk_measure measure = shk_measure_read(unit);
	int64_t most = 0;

	for (size_t i = 0; i < inventory->n; i++) {
		const struct shk_devices *one = &inventory->items[i];
		int64_t parts = 0;

		if (has_kind(kinds, i) &&
		    shk_muldiv(amount, equivalents_of(one), 1,
			       shk_measure_take(&measure, &one->all), &parts) &&
		    parts > most)
			most = parts;
	}
	return most;
}

static void add_tenant(struct shk_overlaps *overlaps, const struct shk_view *view,
		       const struct shk_tenant *tenant, int64_t now_s)
{
	const struct shk_inventory *inventory = &overlaps->inventory;
	uint64_t usable = usable_by(inventory, tenant);

	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_quota_entry *entry = &tenant->quota[i];
		int64_t amount = shk_quota_guaranteed(view->tenancy, tenant, entry, now_s);
		uint64_t covered = amount > 0 ? covered_by(inventory, entry->unit) : 0;
		struct set *set = (covered & usable) ? open_set(overlaps, covered & usable) : NULL;

		if (!set)
			continue;
		set->guaranteed = shk_add_saturated(
		    set->guaranteed, in_equivalents(inventory, set->kinds, entry->unit, amount));
		if (entry->lendable > 0 || covered != set->kinds)
			set->exposed[set->exposed[0] && set->exposed[0] != tenant] = tenant;
	}
}

struct shk_overlaps *shk_overlaps_new(const struct shk_view *view,
				      const struct shk_inventory *inventory, int64_t now_s,
				      struct shk_arena *arena)
{
	const struct shk_documents *documents = view->tenancy->documents;
	struct shk_overlaps *overlaps = SHK_NEW(arena, struct shk_overlaps);

	overlaps->arena = arena;
	overlaps->inventory = *inventory;
	if (inventory->n > MOST_KINDS)
		overlaps->inventory.n = MOST_KINDS;
	for (size_t i = 0; i < documents->n_tenants && inventory->n > 1; i++)
		add_tenant(overlaps, view, &documents->tenants[i], now_s);
	for (struct set *set = overlaps->sets; set < overlaps->sets + overlaps->n_sets; set++) {
		for (size_t i = 0; i < overlaps->n_sets; i++) {
			if (overlaps->sets[i].kinds & set->kinds)
				set->wanted =
				    shk_add_saturated(set->wanted, overlaps->sets[i].guaranteed);
		}
	}
	return overlaps;
}

const char *shk_overlap_warning(const struct shk_overlaps *overlaps,
				const struct shk_tenant *tenant,
				const struct shk_quota_entry *entry)
{
	const struct shk_inventory *inventory = &overlaps->inventory;
	uint64_t kinds = overlaps->n_sets > 1 ? covered_by(inventory, entry->unit) : 0;

	kinds &= kinds ? usable_by(inventory, tenant) : 0;
	for (const struct set *set = overlaps->sets; set < overlaps->sets + overlaps->n_sets;
	     set++) {
		const struct shk_devices *contested = inventory->items;

		if (!set->exposed[set->exposed[0] == tenant] || !(kinds & set->kinds) ||
		    !(kinds & ~set->kinds) || set->wanted <= set->capacity)
			continue;
		while (!has_kind(kinds & set->kinds, (size_t)(contested - inventory->items)))
			contested++;
		return shk_arena_printf(
		    overlaps->arena,
		    "Tenant/%s: its guarantee in %s overlaps another tenant's, which needs %s of "
		    "the model %s, and reclaim cannot evict its pods from those; %s",
		    tenant->name, entry->unit, contested->amount.resource, contested->all.model,
		    shk_narrower_units(inventory, tenant, entry->unit, overlaps->arena));
	}
	return NULL;
}
