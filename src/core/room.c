#include "room.h"

#include <string.h>

#include "shikiri/base/units.h"
#include "vacancy.h"

/* Valid while its version is the room's. */
struct cached {
	uint64_t version;
	int64_t parts;
};

struct unit {
	const char *name;
	struct shk_vacancy vacancy;
	struct shk_flow trial; /* scratch */
	bool is_kept;          /* allocations are checked in it */
	size_t group;          /* of the room's last place */
};

/* The kept amounts, assigned to the free capacity in one unit. */
struct assignment {
	uint64_t version;
	struct shk_flow flow;
	int64_t *served;      /* by amount, in this unit */
	struct cached *rooms; /* by group */
};

/* The scopes that are safe from one kind of allocation. */
struct protection {
	const bool *within;             /* by limit: the guarantees that it stays within; or NULL */
	const struct shk_measure *like; /* only scopes like this one; or NULL */
	bool *is_safe;                  /* by scope */
	bool is_empty;
	bool reclaims;                  /* borrowed capacity counts as free */
	struct assignment *assignments; /* by unit */
	size_t n_assignments;
	size_t cap_assignments;
	struct protection *next;
};

struct shk_room {
	const struct shk_view *view;
	struct shk_arena *arena;
	uint64_t version; /* counts the changes, from 1 */
	struct shk_kept kept;
	struct unit **units;
	size_t n_units;
	size_t cap_units;
	struct shk_map unit_by_name;
	uint32_t *unit_of_scope;
	bool has_narrow_scopes;
	struct protection *protections;
	struct cached **in_pools; /* by limit and node pool; the last is outside every pool */
	const char *last_model;   /* consecutive nodes are mostly in one group */
	const char *last_pool;
	bool *within;      /* these three are scratch: by limit, */
	int64_t *assigned; /* and by amount */
	uint32_t *chain;
};

static bool is_resource(const struct shk_measure *measure)
{
	return measure->unit == SHK_UNIT_COUNT;
}

static bool is_same_unit_only(const struct shk_room *room)
{
	return room->view->policy->protects_same_unit;
}

/* Whether inner has the model and the pool that outer names. */
static bool lies_within(const struct shk_measure *inner, const struct shk_measure *outer)
{
	const struct shk_measure renamed = {.name = outer->name, .model = inner->model};

	return (outer->model.len == 0 || shk_measure_is_like(&renamed, outer)) &&
	       (!outer->pool || shk_str_equals(inner->pool, outer->pool));
}

static bool is_as_narrow(const struct shk_measure *inner, const struct shk_measure *outer)
{
	return lies_within(inner, outer) &&
	       (!is_resource(outer) || shk_sv_equals(inner->name, outer->name));
}

/* --- units ------------------------------------------------------------------------------------ */

/* A new unit knows of no shift. */
static uint32_t open_unit(struct shk_room *room, const struct shk_limits *limits,
			  const struct shk_measure *measure)
{
	uint32_t at = (uint32_t)room->n_units;
	struct unit *unit;

	if (shk_map_find_sv(&room->unit_by_name, measure->name, &at))
		return at;
	unit = SHK_NEW(room->arena, struct unit);
	unit->name = shk_arena_strndup(room->arena, measure->name.data, measure->name.len);
	shk_vacancy_init(&unit->vacancy, limits, &room->kept, measure);
	(void)shk_map_add(&room->unit_by_name, unit->name, at);
	room->units =
	    shk_arena_grow(room->arena, room->units, at, &room->cap_units, sizeof(struct unit *));
	room->units[room->n_units++] = unit;
	return at;
}

static uint32_t keep_unit(struct shk_room *room, const struct shk_limits *limits,
			  const struct shk_measure *measure)
{
	uint32_t at = open_unit(room, limits, measure);

	room->units[at]->is_kept = room->units[at]->vacancy.n_groups > 0;
	return at;
}

/* GPU-equivalents are always checked, because DRA offers one GPU as several resources. */
static void open_units(struct shk_room *room, const struct shk_limits *limits)
{
	const struct shk_measure equivalents = {
	    .unit = SHK_UNIT_GPU_EQUIVALENTS,
	    .name = shk_sv(shk_unit_names[SHK_UNIT_GPU_EQUIVALENTS])};

	shk_map_init(&room->unit_by_name, room->arena, 0);
	room->unit_of_scope = SHK_NEW_ARRAY(room->arena, room->kept.n_scopes, uint32_t);
	for (size_t i = 0; i < room->kept.n_scopes; i++) {
		const struct shk_measure *measure = &room->kept.scopes[i].measure;

		room->unit_of_scope[i] = keep_unit(room, limits, measure);
		room->has_narrow_scopes |= !is_as_narrow(&equivalents, measure);
	}
	if (room->kept.n_scopes > 0)
		(void)keep_unit(room, limits, &equivalents);
	for (size_t i = 0; i < limits->n; i++) {
		if (limits->items[i].has_guaranteed)
			(void)open_unit(room, limits, &limits->items[i].measure);
	}
}

struct shk_room *shk_room_new(const struct shk_limits *limits, struct shk_arena *arena)
{
	struct shk_room *room = SHK_NEW(arena, struct shk_room);

	*room = (struct shk_room){.view = limits->view,
				  .arena = arena,
				  .version = 1,
				  .in_pools = SHK_NEW_ARRAY(arena, limits->n, struct cached *),
				  .within = SHK_NEW_ARRAY(arena, limits->n, bool)};
	shk_kept_init(&room->kept, limits, arena);
	room->assigned = SHK_NEW_ARRAY(arena, room->kept.n_amounts, int64_t);
	room->chain = SHK_NEW_ARRAY(arena, 2 * room->kept.n_amounts, uint32_t);
	open_units(room, limits);
	return room;
}

/* On a node out of service, capacity comes and goes with the allocation. */
void shk_room_shift(struct shk_room *room, const struct shk_alloc *alloc, int sign)
{
	const struct shk_node *node = shk_view_node(room->view, alloc->node);

	room->version++;
	shk_kept_shift(&room->kept, alloc, sign);
	if (!node || !shk_node_in_service(node->base))
		return;
	for (size_t i = 0; i < room->n_units; i++)
		shk_vacancy_shift(&room->units[i]->vacancy, node->base, alloc, sign);
}

/* --- which scopes are safe -------------------------------------------------------------------- */

static bool is_safe_from(const struct protection *protection, const struct shk_limits *limits,
			 const struct shk_measure *scope)
{
	if (protection->like)
		return shk_measure_is_like(scope, protection->like);
	for (size_t i = 0; protection->within && i < limits->n; i++) {
		if (protection->within[i] && is_as_narrow(&limits->items[i].measure, scope))
			return false;
	}
	return true;
}

static bool is_same_protection(const struct protection *a, const struct protection *b,
			       size_t n_limits)
{
	return a->reclaims == b->reclaims && !a->within == !b->within && !a->like == !b->like &&
	       (!a->within || memcmp(a->within, b->within, n_limits * sizeof *a->within) == 0) &&
	       (!a->like || shk_measure_is_like(a->like, b->like));
}

static struct protection *open_protection(const struct shk_limits *limits, struct protection wanted)
{
	struct shk_room *room = limits->room;
	struct protection *found = room->protections;

	while (found && !is_same_protection(found, &wanted, limits->n))
		found = found->next;
	if (found)
		return found;
	found = SHK_NEW(room->arena, struct protection);
	*found = wanted;
	if (wanted.within)
		found->within = memcpy(SHK_NEW_ARRAY(room->arena, limits->n, bool), wanted.within,
				       limits->n * sizeof *wanted.within);
	found->is_safe = SHK_NEW_ARRAY(room->arena, room->kept.n_scopes, bool);
	found->is_empty = true;
	for (size_t i = 0; i < room->kept.n_scopes; i++) {
		found->is_safe[i] = is_safe_from(found, limits, &room->kept.scopes[i].measure);
		found->is_empty = found->is_empty && !found->is_safe[i];
	}
	found->next = room->protections;
	room->protections = found;
	return found;
}

/* From an allocation that exceeds a guarantee in this measure. */
static struct protection *protection_from(const struct shk_limits *limits,
					  const struct shk_measure *measure)
{
	return open_protection(
	    limits, (struct protection){.like = is_same_unit_only(limits->room) ? measure : NULL});
}

/* --- the assignment --------------------------------------------------------------------------- */

static void open_assignments(struct shk_room *room, struct protection *protection)
{
	while (protection->n_assignments < room->n_units) {
		protection->assignments =
		    shk_arena_grow(room->arena, protection->assignments, protection->n_assignments,
				   &protection->cap_assignments, sizeof *protection->assignments);
		protection->n_assignments++;
	}
}

static void begin_assignment(struct shk_room *room, const struct protection *protection,
			     struct unit *unit, struct assignment *assignment)
{
	struct shk_vacancy *vacancy = &unit->vacancy;

	shk_vacancy_link(vacancy, &room->kept);
	if (!unit->trial.graph)
		unit->trial = shk_flow_new(&vacancy->graph);
	if (!assignment->flow.graph) {
		assignment->flow = shk_flow_new(&vacancy->graph);
		assignment->served = SHK_NEW_ARRAY(room->arena, room->kept.n_amounts, int64_t);
		assignment->rooms = SHK_NEW_ARRAY(room->arena, vacancy->n_groups, struct cached);
	}
	for (size_t i = 0; i < vacancy->n_groups; i++)
		assignment->flow.spare[i] = shk_add_saturated(
		    vacancy->free[i], protection->reclaims ? vacancy->borrowed[i] : 0);
	shk_flow_reset(&assignment->flow);
	memset(room->chain, 0, 2 * room->kept.n_amounts * sizeof *room->chain);
	assignment->version = room->version;
}

/* What an amount asks of the unit. Devices that do not exist must not claim other resources. */
static int64_t convert(const struct shk_room *room, const struct protection *protection,
		       uint32_t unit, uint32_t at)
{
	const struct shk_kept_amount *amount = &room->kept.amounts[at];
	const struct shk_reach *reach = &room->units[unit]->vacancy.reaches[at];
	uint32_t own = room->unit_of_scope[amount->scope];
	int64_t parts = amount->parts;
	int64_t converted = INT64_MAX;

	if (!protection->is_safe[amount->scope] || reach->to <= 0)
		return 0;
	if (own == unit)
		return parts;
	if (is_resource(&room->units[own]->vacancy.measure))
		parts = protection->assignments[own].served
			    ? protection->assignments[own].served[at]
			    : 0;
	(void)shk_muldiv(parts, reach->to, 1, reach->from, &converted);
	return converted;
}

/* What is assigned for a tenant's narrower guarantees also counts toward this one. The chain has
 * the last such amount by each tenant's eldest, and then the previous one by each amount. */
static int64_t assigned_within(const struct shk_room *room, const struct shk_kept_amount *amount)
{
	const struct shk_kept *kept = &room->kept;
	const struct shk_measure *outer = &kept->scopes[amount->scope].measure;
	int64_t sum = 0;

	for (uint32_t at = room->chain[amount->eldest]; at > 0;
	     at = room->chain[kept->n_amounts + at - 1]) {
		const struct shk_measure *inner =
		    &kept->scopes[kept->amounts[at - 1].scope].measure;

		if (is_resource(inner) ? is_as_narrow(inner, outer) : lies_within(inner, outer))
			sum += room->assigned[at - 1];
	}
	return sum;
}

static void assign(struct shk_room *room, struct protection *protection, uint32_t unit)
{
	struct assignment *assignment = &protection->assignments[unit];
	const struct shk_kept *kept = &room->kept;

	if (assignment->version == room->version)
		return;
	begin_assignment(room, protection, room->units[unit], assignment);
	for (size_t i = 0; i < kept->n_amounts; i++) {
		uint32_t at = kept->order[i];
		const struct shk_kept_amount *amount = &kept->amounts[at];
		int64_t asked = convert(room, protection, unit, at);
		int64_t within = asked > 0 ? assigned_within(room, amount) : 0;

		room->assigned[at] =
		    shk_flow_assign(&assignment->flow,
				    room->units[unit]->vacancy.reaches[at].vertex, asked - within);
		assignment->served[at] = within < asked ? within + room->assigned[at] : asked;
		if (room->assigned[at] == 0)
			continue;
		room->chain[kept->n_amounts + at] = room->chain[amount->eldest];
		room->chain[amount->eldest] = at + 1;
	}
}

/* Resources come first, because the other units convert what is served in them. */
static struct assignment *assignment_in(struct shk_room *room, struct protection *protection,
					uint32_t unit)
{
	open_assignments(room, protection);
	if (protection->assignments[unit].version == room->version)
		return &protection->assignments[unit];
	for (uint32_t i = 0; i < room->n_units; i++) {
		if (room->units[i]->is_kept && is_resource(&room->units[i]->vacancy.measure))
			assign(room, protection, i);
	}
	assign(room, protection, unit);
	return &protection->assignments[unit];
}

/* --- room ------------------------------------------------------------------------------------- */

static int64_t room_in_group(struct shk_room *room, struct protection *protection, uint32_t at)
{
	struct assignment *assignment = assignment_in(room, protection, at);
	struct unit *unit = room->units[at];
	struct cached *cached = &assignment->rooms[unit->group];

	if (cached->version != room->version) {
		shk_flow_copy(&unit->trial, &assignment->flow);
		*cached = (struct cached){
		    room->version, shk_flow_assign(&unit->trial, (uint32_t)unit->group, INT64_MAX)};
	}
	return cached->parts;
}

static bool may_use(const struct shk_room *room, const char *tenant, const char *pool)
{
	return shk_node_pool_admits(shk_node_pool_find(room->view->tenancy->documents, pool),
				    tenant);
}

/* In the groups that the measure covers. With a tenant, in those that it may use; without, a
 * measure that names no pool stands for the nodes outside every pool. */
static int64_t room_in_measure(const struct shk_limits *limits, struct protection *protection,
			       const struct shk_measure *measure, const char *tenant)
{
	struct shk_room *room = limits->room;
	const struct shk_books *books = room->view->books;
	uint32_t at = open_unit(room, limits, measure);
	struct unit *unit = room->units[at];
	int64_t sum = 0;

	shk_flow_copy(&unit->trial, &assignment_in(room, protection, at)->flow);
	for (uint32_t i = 0; i < unit->vacancy.n_groups; i++) {
		const struct shk_account *group = &unit->vacancy.groups[i];
		const char *pool = shk_books_pool(books, group);
		int64_t deficit =
		    group->used > 0 && unit->vacancy.free[i] < 0 ? unit->vacancy.free[i] : 0;
		bool is_usable = tenant ? may_use(room, tenant, pool) : measure->pool || !pool;

		if (is_usable && shk_books_covers(books, measure, group))
			sum = shk_add_saturated(
			    sum, deficit + shk_flow_assign(&unit->trial, i, INT64_MAX));
	}
	return sum > 0 ? sum : 0;
}

int64_t shk_room_in(const struct shk_limits *limits, const struct shk_limit *limit,
		    const char *pool)
{
	struct shk_room *room = limits->room;
	const struct shk_documents *documents = room->view->tenancy->documents;
	const struct shk_node_pool *found = shk_node_pool_find(documents, pool);
	struct cached **row = &room->in_pools[limit - limits->items];
	struct shk_measure measure = limit->measure;
	struct cached *cached;

	if (!*row)
		*row = SHK_NEW_ARRAY(room->arena, documents->n_node_pools + 1, struct cached);
	cached = &(*row)[found ? (size_t)(found - documents->node_pools) : documents->n_node_pools];
	if (cached->version == room->version)
		return cached->parts;
	measure.pool = pool;
	*cached = (struct cached){
	    room->version,
	    room_in_measure(limits, protection_from(limits, &limit->measure), &measure, NULL)};
	return cached->parts;
}

int64_t shk_room_of(const struct shk_limits *limits, const char *tenant,
		    const struct shk_measure *measure)
{
	limits->room->version += shk_kept_exclude(&limits->room->kept, tenant);
	return room_in_measure(limits, protection_from(limits, measure), measure, tenant);
}

/* --- one allocation --------------------------------------------------------------------------- */

static bool is_same_name(const char *a, const char *b)
{
	return a == b || shk_str_equals(a, b);
}

static void find_groups(struct shk_room *room, const struct shk_alloc *alloc)
{
	if (room->last_model && is_same_name(room->last_model, alloc->model) &&
	    is_same_name(room->last_pool, alloc->node_pool))
		return;
	room->last_model = alloc->model;
	room->last_pool = alloc->node_pool;
	for (size_t i = 0; i < room->n_units; i++)
		room->units[i]->group =
		    shk_vacancy_group(&room->units[i]->vacancy, alloc->model, alloc->node_pool);
}

/* A group that seems full may have a node with free GPUs, because others have failed under their
 * pods or because of holds. Those GPUs are kept if a guarantee that lacks capacity could use them,
 * or if a hold hides what its tenant keeps. Bind, which sees no holds, would refuse. */
static struct shk_quota_verdict check_unit(struct shk_room *room, struct protection *protection,
					   uint32_t at, int64_t asked)
{
	const struct unit *unit = room->units[at];
	int64_t left = room_in_group(room, protection, at);
	int64_t kept = unit->vacancy.free[unit->group] - left;
	bool is_refused = kept > 0 && asked <= unit->vacancy.groups[unit->group].used;

	if (left >= asked)
		return (struct shk_quota_verdict){.reason = SHK_FITS};
	return (struct shk_quota_verdict){
	    .reason = is_refused ? SHK_REASON_QUOTA_BORROW_UNAVAILABLE : SHK_FITS,
	    .unit = unit->name,
	    .asked = asked,
	    .available = left,
	    .kept = kept > 0 ? kept : 0,
	    .is_kept_if_free = protection->assignments[at].flow.is_spent[unit->group] ||
			       unit->vacancy.is_held_for_keeper[unit->group]};
}

static struct shk_quota_verdict check_units(struct shk_room *room, struct protection *protection,
					    const struct shk_alloc *alloc)
{
	struct shk_quota_verdict verdict = {.reason = SHK_FITS};

	if (protection->is_empty)
		return verdict;
	find_groups(room, alloc);
	for (uint32_t i = 0; i < room->n_units; i++) {
		const struct unit *unit = room->units[i];
		int64_t asked = unit->is_kept && unit->group < unit->vacancy.n_groups
				    ? shk_measure_take(&unit->vacancy.measure, alloc)
				    : 0;

		if (asked <= 0)
			continue;

		const struct shk_quota_verdict one = check_unit(room, protection, i, asked);

		if (one.reason != SHK_FITS)
			return one;
		if (one.is_kept_if_free)
			verdict = one;
	}
	return verdict;
}

/* Borrowed capacity counts, because a pod within its guarantee can reclaim it. */
static bool has_room_elsewhere(const struct shk_limits *limits, const struct shk_alloc *alloc)
{
	const bool *within = limits->room->within;
	struct protection *protection =
	    open_protection(limits, (struct protection){.within = within, .reclaims = true});

	for (size_t i = 0; i < limits->n; i++) {
		const struct shk_measure *measure = &limits->items[i].measure;

		if (within[i] &&
		    shk_measure_take(measure, alloc) >
			room_in_measure(limits, protection, measure, limits->asker.tenant->name))
			return false;
	}
	return true;
}

struct shk_quota_verdict shk_room_check(const struct shk_limits *limits,
					const struct shk_alloc *alloc, bool is_inside)
{
	const struct shk_quota_verdict fits = {.reason = SHK_FITS};
	struct shk_room *room = limits->room;
	struct shk_quota_verdict verdict;

	if (!room || room->kept.n_amounts == 0 || is_same_unit_only(room) ||
	    (is_inside && !room->has_narrow_scopes))
		return fits;
	for (size_t i = 0; is_inside && i < limits->n; i++)
		room->within[i] = limits->items[i].has_guaranteed &&
				  shk_measure_take(&limits->items[i].measure, alloc) > 0;
	verdict = check_units(
	    room,
	    open_protection(limits, (struct protection){.within = is_inside ? room->within : NULL}),
	    alloc);
	return is_inside && verdict.unit && !has_room_elsewhere(limits, alloc) ? fits : verdict;
}

/* --- a new node ------------------------------------------------------------------------------- */

static bool could_use(const struct shk_room *room, const struct shk_kept_amount *amount,
		      const struct shk_alloc *alloc)
{
	const struct shk_documents *documents = room->view->tenancy->documents;
	const struct shk_measure *measure = &room->kept.scopes[amount->scope].measure;
	const char *tenant =
	    amount->tenant == SHK_KEPT_NONE ? "" : documents->tenants[amount->tenant].name;

	if (is_resource(measure) && shk_measure_take(measure, alloc) <= 0)
		return false;
	if (!shk_measure_covers(measure, alloc->model))
		return false;
	return measure->pool ? shk_str_equals(measure->pool, alloc->node_pool)
			     : may_use(room, tenant, alloc->node_pool);
}

bool shk_room_is_owed(const struct shk_limits *limits, const struct shk_measure *exceeded,
		      const struct shk_alloc *alloc, const struct shk_alloc *spare)
{
	struct shk_room *room = limits->room;
	struct protection *protection = protection_from(limits, exceeded);

	for (uint32_t unit = 0; !protection->is_empty && unit < room->n_units; unit++) {
		const struct assignment *assignment = assignment_in(room, protection, unit);
		int64_t lacking = 0;

		for (uint32_t i = 0; i < room->kept.n_amounts; i++) {
			if (could_use(room, &room->kept.amounts[i], alloc))
				lacking =
				    shk_add_saturated(lacking, convert(room, protection, unit, i) -
								   assignment->served[i]);
		}
		if (lacking > 0 &&
		    lacking > shk_measure_take(&room->units[unit]->vacancy.measure, spare))
			return true;
	}
	return false;
}
