/* displacement.c - whether a pod on one node leaves less for what the tenants keep.
 *
 * The pod takes its own devices, and moves the node's other free devices behind its barrier. It
 * displaces a guarantee if less of the kept amounts can be assigned afterwards. */
#include "assignment.h"

#include "shikiri/base/units.h"

/* The node's pools before and after the arrival. Without closures in the cluster, n is 0. */
struct change {
	struct shk_room *room;
	const struct shk_arrival *arrival;
	struct shk_closure *before;
	struct shk_closure *after;
	size_t n;
};

/* What the arrival takes in one unit, and the least room among the sinks that it takes from. */
struct draw {
	int64_t parts;
	int64_t room;
	bool has_sink;
	bool is_spent; /* an amount that is short could use one of them */
};

static bool is_closed_further(const struct change *change, size_t pool)
{
	return change->after[pool].free.count > 0 &&
	       !shk_barriers_are_equal(change->before[pool].barrier, change->after[pool].barrier);
}

static void draw_from(const struct change *change, struct protection *protection, uint32_t unit,
		      uint32_t sink, struct draw *draw)
{
	int64_t room = shk_room_in_sink(change->room, protection, unit, sink);

	draw->room = room < draw->room ? room : draw->room;
	draw->has_sink = true;
	draw->is_spent |= protection->assignments[unit].flow.is_spent[sink];
}

static struct draw measure_draw(const struct change *change, struct protection *protection,
				uint32_t at)
{
	const struct unit *unit = change->room->units[at];
	int64_t asked = asked_in(unit, change->arrival->alloc);
	struct draw draw = {.parts = asked > 0 ? asked : 0, .room = INT64_MAX};

	for (size_t i = 0; i < change->n && is_checked(unit); i++) {
		const struct shk_closure *before = &change->before[i];
		const struct shk_closure *after = &change->after[i];
		bool is_open = protection->reclaims && before->is_borrowed;

		if ((after->free.count == before->free.count && !is_closed_further(change, i) &&
		     !is_open) ||
		    shk_closure_take(&unit->vacancy.measure, before) == 0)
			continue;
		if (is_closed_further(change, i) || is_open)
			draw.parts = shk_add_saturated(
			    draw.parts, shk_closure_take(&unit->vacancy.measure, after));
		draw_from(change, protection, at,
			  is_open ? (uint32_t)unit->group
				  : shk_vacancy_sink(&unit->vacancy, unit->group, before),
			  &draw);
	}
	if (!draw.has_sink && draw.parts > 0)
		draw_from(change, protection, at, (uint32_t)unit->group, &draw);
	return draw;
}

static void replace(struct shk_room *room, const struct shk_closure *old,
		    const struct shk_closure *new, size_t n)
{
	room->version++;
	for (size_t at = 0; at < room->n_units; at++) {
		for (size_t i = 0; i < n; i++) {
			shk_vacancy_close(&room->units[at]->vacancy, &old[i], -1);
			shk_vacancy_close(&room->units[at]->vacancy, &new[i], +1);
		}
	}
}

static void arrive(const struct change *change, int sign)
{
	struct shk_room *room = change->room;

	replace(room, sign > 0 ? change->before : change->after,
		sign > 0 ? change->after : change->before, change->n);
	for (size_t i = 0; i < room->n_units; i++)
		shk_vacancy_shift(&room->units[i]->vacancy, change->arrival->node->base,
				  change->arrival->alloc, sign);
}

static int64_t sum_served(struct shk_room *room, struct protection *protection, uint32_t unit)
{
	const struct assignment *assignment = shk_room_assignment(room, protection, unit);
	int64_t sum = 0;

	for (size_t i = 0; i < room->kept.n_amounts; i++)
		sum = shk_add_saturated(sum, assignment->served[i]);
	return sum;
}

/* Tenants of the pod's own trust domain can still use what it closes, so only a trial tells. */
static int64_t loss_in(const struct change *change, struct protection *protection, uint32_t unit)
{
	int64_t before = sum_served(change->room, protection, unit);
	int64_t after;

	arrive(change, +1);
	after = sum_served(change->room, protection, unit);
	arrive(change, -1);
	return before - after;
}

/* What only the asker's own amounts lose is its own affair. */
static bool shrinks_assignment(const struct change *change, struct protection wanted, uint32_t unit)
{
	int64_t loss = loss_in(change, shk_room_protection(change->room, wanted), unit);

	wanted.only_own = true;
	return loss > 0 &&
	       (!wanted.with_own ||
		loss > loss_in(change, shk_room_protection(change->room, wanted), unit));
}

static bool is_short(const struct change *change, struct protection wanted)
{
	struct protection *protection = shk_room_protection(change->room, wanted);

	for (uint32_t unit = 0; unit < change->room->n_units; unit++) {
		if (measure_draw(change, protection, unit).is_spent)
			return true;
	}
	return false;
}

static bool displaces(const struct change *change, struct protection wanted)
{
	struct protection *protection = shk_room_protection(change->room, wanted);

	for (uint32_t unit = 0; unit < change->room->n_units; unit++) {
		const struct draw draw = measure_draw(change, protection, unit);

		if (draw.is_spent ||
		    (draw.parts > draw.room && shrinks_assignment(change, wanted, unit)))
			return true;
	}
	return false;
}

/* A guarantee of replicas yields only to another that is as narrow, and is kept too. A tenant with
 * a wider one can use other devices, and a lender bears the risk of lending. */
static bool closes_kept_replicas(const struct change *change)
{
	enum shk_pool_right right = change->arrival->pool_right;
	struct protection replicas = {
	    .only_resources = true, .ignores_promises = true, .sees_closures = true};

	if (right == SHK_POOL_RIGHT_KEPT)
		replicas.within = shk_room_within(change->room, change->arrival->alloc);
	return right != SHK_POOL_RIGHT_NOT_NEEDED && displaces(change, replicas);
}

/* A shortage that exists already, as after the loss of a node, stops only borrowers. What a
 * borrower's own tenant is short of does not stop it. A lack of unshared devices is no shortage
 * while replicas make up for it. */
static enum shk_displacement judge(const struct change *change, const struct shk_limits *limits)
{
	const struct shk_alloc *alloc = change->arrival->alloc;
	const struct shk_kept *kept = &change->room->kept;
	enum shk_pool_right pool_right = change->arrival->pool_right;
	struct protection all = {.sees_closures = true, .with_own = true};
	struct protection settled = all;
	bool has_right = shk_quota_is_inside(limits, alloc) && pool_right != SHK_POOL_RIGHT_NONE;

	settled.ignores_promises = true;
	if (!has_right && change->n > 0 &&
	    displaces(change, (struct protection){.sees_closures = true}))
		return SHK_DISPLACES_WITHOUT_RIGHT;
	if (kept->has_unshared && is_short(change, settled))
		all.ignores_unshared = settled.ignores_unshared = true;
	if ((!has_right && kept->n_amounts == kept->n_of_others) || !displaces(change, all) ||
	    is_short(change, settled))
		return SHK_DISPLACES_NOTHING;
	if (!has_right)
		return SHK_DISPLACES_WITHOUT_RIGHT;
	settled.reclaims = true;
	if ((pool_right == SHK_POOL_RIGHT_LENT || !shk_quota_is_kept(limits, alloc)) &&
	    !displaces(change, settled))
		return SHK_DISPLACES_RECLAIMABLE;
	return closes_kept_replicas(change) ? SHK_DISPLACES_WITHOUT_RIGHT : SHK_DISPLACES_KEPT;
}

static struct shk_closure *list_closures(const struct change *change, const struct shk_node *node,
					 const struct shk_newcomer *newcomer)
{
	struct shk_closure *all = SHK_NEW_ARRAY(change->room->arena, change->n, struct shk_closure);

	for (size_t i = 0; i < change->n; i++)
		all[i] = shk_pool_closure(change->room->view, node, i, newcomer);
	return all;
}

/* Whether the guarantees would lose less to the same pod at its tenant's level. */
static bool closes_by_annotation(const struct change *change, const struct shk_limits *limits)
{
	const struct shk_view *view = change->room->view;
	struct protection *all = shk_room_protection(
	    change->room, (struct protection){.sees_closures = true, .with_own = true});
	struct shk_newcomer pod = change->arrival->pod;
	struct change plain = *change;

	if (change->n == 0 || !shk_quota_is_inside(limits, change->arrival->alloc))
		return false;
	pod.party.level =
	    shk_tenancy_tenant_level(view->tenancy, view->policy, limits->asker.tenant);
	if (pod.party.level >= change->arrival->pod.party.level)
		return false;
	plain.after = list_closures(change, change->arrival->node, &pod);
	for (uint32_t unit = 0; unit < change->room->n_units; unit++) {
		if (is_checked(change->room->units[unit]) &&
		    loss_in(change, all, unit) > loss_in(&plain, all, unit))
			return true;
	}
	return false;
}

enum shk_displacement shk_quota_displacement(const struct shk_limits *limits,
					     const struct shk_arrival *arrival)
{
	limits = shk_limits_for(limits, arrival->alloc);

	struct shk_room *room = limits->room;
	struct change change = {.room = room, .arrival = arrival};
	const struct shk_closure *real = NULL;
	enum shk_displacement result;

	if (!room || room->kept.n_of_others == 0 || is_same_unit_only(room) ||
	    !shk_node_in_service(arrival->node->base))
		return SHK_DISPLACES_NOTHING;
	room->version += shk_kept_set_own(&room->kept, limits, arrival->alloc);
	shk_room_locate(room, arrival->alloc);
	if (room->closures.can_exist) {
		change.n = arrival->node->base->n_pools;
		change.before = list_closures(&change, arrival->node, NULL);
		change.after = list_closures(&change, arrival->node, &arrival->pod);
	}
	if (change.n > 0 && arrival->real != arrival->node) {
		real = list_closures(&change, arrival->real, NULL);
		replace(room, real, change.before, change.n);
	}
	result = judge(&change, limits);
	if (result != SHK_DISPLACES_NOTHING && closes_by_annotation(&change, limits))
		result = SHK_DISPLACES_WITHOUT_RIGHT;
	if (real)
		replace(room, change.before, real, change.n);
	return result;
}
