/* assignment.h - the inside of a room: kept amounts, assigned to free capacity (private). */
#ifndef SHIKIRI_CORE_ASSIGNMENT_H
#define SHIKIRI_CORE_ASSIGNMENT_H

#include "room.h"
#include "vacancy.h"

#define MOST_LOCATIONS 8

/* Nodes of a few groups take turns, so a room remembers the first ones and the latest. */
struct location {
	const char *model;
	const char *pool;
};

/* Valid while its version is the room's. */
struct cached {
	uint64_t version;
	int64_t parts;
};

struct unit {
	const char *name;
	struct shk_vacancy vacancy;
	struct shk_flow trial;         /* scratch */
	bool is_kept;                  /* allocations are checked in it */
	size_t group;                  /* of the room's last place */
	size_t groups[MOST_LOCATIONS]; /* of its locations */
};

/* The kept amounts, assigned to the free capacity in one unit. */
struct assignment {
	uint64_t version;
	struct shk_flow flow;
	int64_t *served;      /* by amount, in this unit */
	struct cached *rooms; /* by sink */
};

/* The scopes that are safe from one kind of allocation. */
struct protection {
	const bool *within;             /* by limit: the guarantees that it stays within; or NULL */
	const struct shk_measure *like; /* only scopes like this one; or NULL */
	bool *is_safe;                  /* by scope */
	bool only_resources;            /* and no scopes in general units */
	bool ignores_unshared;          /* a disguised replica is as good as a whole GPU */
	bool is_empty;
	bool reclaims;                  /* borrowed capacity counts as free */
	bool ignores_promises;          /* and so does that of holds and reservations */
	bool sees_closures;             /* otherwise all free capacity counts as open */
	bool with_own;                  /* the asker's own amounts count too */
	bool only_own;                  /* and those of the other tenants do not */
	struct assignment *assignments; /* by unit */
	size_t n_assignments;
	size_t cap_assignments;
	struct protection *next;
};

struct shk_room {
	const struct shk_view *view;
	const struct shk_limit *limits; /* the asker's */
	size_t n_limits;
	struct shk_arena *arena;
	uint64_t version; /* counts the changes, from 1 */
	struct shk_kept kept;
	struct shk_closures closures;
	struct unit **units;
	size_t n_units;
	size_t cap_units;
	struct shk_map unit_by_name;
	uint32_t *unit_of_scope;
	bool has_narrow_scopes;
	struct protection *protections;
	struct cached **in_pools; /* by limit and node pool; the last is outside every pool */
	struct location locations[MOST_LOCATIONS];
	size_t n_locations;
	size_t last_location;
	bool *within;      /* these three are scratch: by limit, */
	int64_t *assigned; /* and by amount */
	uint32_t *chain;
};

static inline bool is_same_unit_only(const struct shk_room *room)
{
	return room->view->policy->protects_same_unit;
}

static inline bool is_checked(const struct unit *unit)
{
	return unit->is_kept && unit->group < unit->vacancy.n_groups;
}

/* After shk_room_locate. */
static inline int64_t asked_in(const struct unit *unit, const struct shk_alloc *alloc)
{
	return is_checked(unit) ? shk_measure_take(&unit->vacancy.measure, alloc) : 0;
}

/* A new unit knows of no shift. */
uint32_t shk_room_unit(struct shk_room *room, const struct shk_limits *limits,
		       const struct shk_measure *measure);
/* Returns the unit of one of the view's yields. */
uint32_t shk_room_yield_unit(struct shk_room *room, const struct shk_limits *limits, size_t at);
/* Sets each unit's group to that of the allocation. */
void shk_room_locate(struct shk_room *room, const struct shk_alloc *alloc);
/* For a protection: the guarantees that the allocation is charged in. Valid until the next call. */
const bool *shk_room_within(struct shk_room *room, const struct shk_alloc *alloc);
/* The room's one protection with these settings. */
struct protection *shk_room_protection(struct shk_room *room, struct protection wanted);
struct assignment *shk_room_assignment(struct shk_room *room, struct protection *protection,
				       uint32_t unit);
/* What an amount asks of the unit. */
int64_t shk_room_demand(const struct shk_room *room, const struct protection *protection,
			uint32_t unit, uint32_t at);
/* What can be taken from the sink without shrinking the assignment. */
int64_t shk_room_in_sink(struct shk_room *room, struct protection *protection, uint32_t unit,
			 uint32_t sink);

#endif
