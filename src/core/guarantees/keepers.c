#include "shikiri/core/keepers.h"

#include <string.h>

#include "assignment.h"
#include "shikiri/base/units.h"

/* Returns the unit in which the fewest such devices may be borrowed, or SHK_KEPT_NONE. A tie goes
 * to a resource, because a general unit also counts the guarantees of other resources. */
static uint32_t find_tightest_unit(struct shk_room *room, struct protection *protection,
				   const struct shk_alloc *device)
{
	uint32_t tightest = SHK_KEPT_NONE;
	int64_t fewest = INT64_MAX;

	shk_room_locate(room, device);
	for (uint32_t i = 0; i < room->n_units; i++) {
		const struct unit *unit = room->units[i];
		int64_t asked = asked_in(unit, device);
		int64_t n = INT64_MAX;

		if (asked > 0)
			n = shk_room_in_sink(room, protection, i, (uint32_t)unit->group) / asked;
		if (n < fewest ||
		    (n == fewest && asked > 0 && is_resource(&unit->vacancy.measure))) {
			tightest = i;
			fewest = n;
		}
	}
	return tightest;
}

/* Returns by vertex whether a borrower's search for the group's GPUs meets it. The group first gets
 * enough GPUs for every amount, so that overcommitted guarantees are met too. */
static const bool *find_in_the_way(struct shk_room *room, struct protection *protection,
				   uint32_t at)
{
	struct unit *unit = room->units[at];
	const struct assignment *assignment = shk_room_assignment(room, protection, at);
	struct shk_flow *trial = &unit->trial;
	size_t spent_bytes = unit->vacancy.graph.n_vertices * sizeof *trial->is_spent;

	shk_flow_copy(trial, &assignment->flow);
	trial->spare[unit->group] = INT64_MAX / ((int64_t)unit->vacancy.graph.n_sinks + 1);
	memset(trial->is_spent, 0, spent_bytes);
	for (uint32_t i = 0; i < room->kept.n_of_others; i++)
		(void)shk_flow_assign(trial, unit->vacancy.reaches[i].vertex,
				      shk_room_demand(room, protection, at, i) -
					  assignment->served[i]);
	memset(trial->is_spent, 0, spent_bytes);
	(void)shk_flow_assign(trial, (uint32_t)unit->group, INT64_MAX);
	return trial->is_spent;
}

/* The share is still an amount of the unit. A tenant's guarantees overlap, so they do not add up.
 */
static struct shk_keeper weigh_tenant(const struct shk_room *room,
				      const struct protection *protection, uint32_t unit,
				      const bool *is_in_the_way, size_t tenant)
{
	const struct shk_kept *kept = &room->kept;
	struct shk_keeper keeper = {.tenant = kept->tenancy->documents->tenants[tenant].name};

	for (size_t i = kept->first_guarantee[tenant]; i < kept->first_guarantee[tenant + 1]; i++) {
		const struct shk_guarantee *guarantee = &kept->guarantees[i];
		uint32_t at = guarantee->amount;

		if (guarantee->unused <= 0 ||
		    !is_in_the_way[room->units[unit]->vacancy.reaches[at].vertex])
			continue;

		double idle = (double)shk_room_demand(room, protection, unit, at) *
			      (double)guarantee->unused / (double)kept->amounts[at].parts;

		if (idle > keeper.share) {
			keeper.share = idle;
			keeper.unit = kept->scopes[guarantee->scope].unit;
		}
	}
	return keeper;
}

/* Under sameUnit, only guarantees like the asker's own are protected from it. */
static struct protection *protection_from(const struct shk_limits *limits,
					  const struct shk_alloc *device)
{
	struct protection wanted = {.sees_closures = true};

	for (size_t i = 0; is_same_unit_only(limits->room) && i < limits->n; i++) {
		if (limits->items[i].has_guaranteed &&
		    shk_measure_take(&limits->items[i].measure, device) > 0)
			wanted.like = &limits->items[i].measure;
	}
	return shk_room_protection(limits->room, wanted);
}

struct shk_keepers shk_keepers_find(const struct shk_limits *limits,
				    const struct shk_node_base *base, const struct shk_pool *pool,
				    struct shk_arena *arena)
{
	const struct shk_weight weight = shk_pool_unit_weight(pool);
	struct shk_alloc device = {
	    .model = base->product,
	    .variant = base->variant,
	    .node_pool = shk_node_pool_name(base),
	    .resources = {&(struct shk_amount){.resource = pool->resource, .count = 1}, 1}};
	size_t n_tenants = limits->view->tenancy->documents->n_tenants;
	struct shk_keepers keepers = {0};
	double sum = 0;

	if (!limits->room || !shk_charge_weight(&weight, 1, &device.charge))
		return keepers;

	struct protection *protection = protection_from(limits, &device);
	uint32_t unit = find_tightest_unit(limits->room, protection, &device);

	if (unit == SHK_KEPT_NONE)
		return keepers;

	const bool *is_in_the_way = find_in_the_way(limits->room, protection, unit);

	keepers.items = SHK_NEW_ARRAY(arena, n_tenants, struct shk_keeper);
	for (size_t i = 0; i < n_tenants; i++) {
		keepers.items[keepers.n] =
		    weigh_tenant(limits->room, protection, unit, is_in_the_way, i);
		sum += keepers.items[keepers.n].share;
		keepers.n += keepers.items[keepers.n].unit != NULL;
	}
	for (size_t i = 0; i < keepers.n; i++)
		keepers.items[i].share /= sum;
	return keepers;
}

struct shk_view shk_view_lend(const struct shk_view *view, int64_t now_s,
			      bool (*is_lent)(const char *unit), struct shk_arena *arena)
{
	struct shk_view lent = *view;
	struct shk_tenancy *tenancy = SHK_NEW(arena, struct shk_tenancy);
	struct shk_documents *documents = SHK_NEW(arena, struct shk_documents);
	struct shk_tenant *tenants =
	    SHK_NEW_ARRAY(arena, view->tenancy->documents->n_tenants, struct shk_tenant);

	*tenancy = *view->tenancy;
	*documents = *tenancy->documents;
	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];
		struct shk_quota_entry *quota =
		    SHK_NEW_ARRAY(arena, tenant->n_quota, struct shk_quota_entry);

		for (size_t k = 0; k < tenant->n_quota; k++) {
			quota[k] = tenant->quota[k];
			if (!is_lent || is_lent(quota[k].unit))
				quota[k].lendable = shk_quota_guaranteed(view->tenancy, tenant,
									 &tenant->quota[k], now_s);
		}
		tenants[i] = *tenant;
		tenants[i].quota = quota;
	}
	documents->tenants = tenants;
	tenancy->documents = documents;
	lent.tenancy = tenancy;
	return lent;
}
