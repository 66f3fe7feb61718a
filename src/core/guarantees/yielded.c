#include "shikiri/core/yielded.h"

#include "assignment.h"
#include "shikiri/base/units.h"

static size_t group_of(const struct unit *unit, const struct shk_yield *yield)
{
	return shk_vacancy_group(&unit->vacancy, yield->base->variant,
				 shk_node_pool_name(yield->base));
}

static int64_t count_room(struct shk_room *room, uint32_t unit, size_t group)
{
	if (group == room->units[unit]->vacancy.n_groups)
		return 0;
	return shk_room_in_sink(room, shk_room_protection(room, (struct protection){0}), unit,
				(uint32_t)group);
}

/* Adds up the first n yields of that group that bind the asker. */
static int64_t count_yielded(const struct shk_limits *limits, const struct unit *unit, size_t group,
			     size_t n)
{
	int64_t sum = 0;

	for (size_t i = 0; i < n; i++) {
		const struct shk_yield *yield = &limits->view->yields[i];

		if (yield->priority >= limits->asker.priority &&
		    shk_str_equals(yield->pool->resource, unit->name) &&
		    group_of(unit, yield) == group)
			sum = shk_add_saturated(sum, yield->parts);
	}
	return sum;
}

uint32_t shk_room_yield_unit(struct shk_room *room, const struct shk_limits *limits, size_t at)
{
	const struct shk_measure resource = {
	    .unit = SHK_UNIT_COUNT, .name = shk_sv(limits->view->yields[at].pool->resource)};

	return shk_room_unit(room, limits, &resource);
}

void shk_yields_limit(const struct shk_view *view, const struct shk_moment *moment,
		      struct shk_yield *yields, size_t n)
{
	struct shk_view with_yields = *view;
	struct shk_arena scratch = {0};
	struct shk_limits limits;
	struct shk_room *room;

	with_yields.yields = yields;
	with_yields.n_yields = n;
	shk_limits_build_own(&with_yields, moment, &(struct shk_asker){.priority = INT64_MIN},
			     &scratch, &limits);
	room = shk_room_new(&limits, &scratch);
	for (size_t i = 0; i < n; i++) {
		uint32_t at = shk_room_yield_unit(room, &limits, i);
		size_t group = group_of(room->units[at], &yields[i]);

		yields[i].parts =
		    shk_min(yields[i].parts, count_room(room, at, group) -
						 count_yielded(&limits, room->units[at], group, i));
	}
	shk_arena_fini(&scratch);
}

struct shk_quota_verdict shk_room_check_yielded(const struct shk_limits *limits,
						const struct shk_alloc *alloc)
{
	struct shk_room *room = limits->room;

	shk_room_locate(room, alloc);
	for (uint32_t i = 0; i < room->n_units; i++) {
		const struct unit *unit = room->units[i];
		int64_t yielded = count_yielded(limits, unit, unit->group, limits->view->n_yields);
		int64_t asked = yielded > 0 ? shk_measure_take(&unit->vacancy.measure, alloc) : 0;
		int64_t left = asked > 0 ? count_room(room, i, unit->group) - yielded : 0;

		if (asked > left)
			return (struct shk_quota_verdict){.reason =
							      SHK_REASON_QUOTA_BORROW_UNAVAILABLE,
							  .unit = unit->name,
							  .asked = asked,
							  .available = shk_max(0, left)};
	}
	return (struct shk_quota_verdict){.reason = SHK_FITS};
}
