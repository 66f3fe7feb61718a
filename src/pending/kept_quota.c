/* kept_quota.c - a waiting entry keeps its tenant's quota from the tenant's later pods.
 *
 * Otherwise a trickle of small pods would push a large entry out of the guarantee, or over the
 * ceiling, for ever. The books are not charged, because that would stop other tenants' borrowing.
 */
#include "planning.h"

#include "shikiri/base/units.h"
#include "shikiri/core/allocator.h"

#define MOST_ATTEMPTS                                                                              \
	3 /* of one tenant in one plan, for entries that no freed quota would start                \
	   */

/* The tenant's limits, and what each leaves beside the entry. INT64_MAX: it keeps none of it. */
struct leftover {
	struct shk_limits limits;
	int64_t *parts;
	bool is_exceeded;
};

static bool is_in_view(const struct shk_member *member, const struct shk_view *view)
{
	const struct shk_node *node = member->turn ? shk_view_node(view, member->turn->node) : NULL;

	return node && shk_node_alloc_of(node, member->pod);
}

static int64_t find_leftover(const struct shk_limit *limit, int64_t kept, bool by_guarantee)
{
	int64_t taken = shk_add_saturated(limit->used, kept);
	int64_t left = limit->unlimited ? INT64_MAX : limit->ceiling - taken;
	int64_t guaranteed = limit->guaranteed - (taken - limit->deferred);

	return by_guarantee && guaranteed < left ? guaranteed : left;
}

static struct leftover count_leftover(const struct entry *entry, const struct shk_view *view,
				      int64_t now_s, bool only_ceilings, struct shk_arena *arena)
{
	const struct shk_asker asker = {.tenant =
					    shk_tenancy_tenant(view->tenancy, entry->pub.tenant)};
	struct leftover left = {0};

	shk_limits_build_own(view, &(struct shk_moment){.now_s = now_s}, &asker, arena,
			     &left.limits);
	left.parts = SHK_NEW_ARRAY(arena, left.limits.n, int64_t);
	for (size_t i = 0; i < left.limits.n; i++) {
		const struct shk_limit *limit = &left.limits.items[i];
		bool by_guarantee =
		    entry->pub.is_entitled && limit->has_guaranteed && !only_ceilings;
		int64_t kept = 0;
		bool is_charged = false;

		for (size_t k = 0; k < entry->pub.n_members; k++) {
			int64_t parts = shk_measure_take(&limit->measure, entry->kept[k]);

			is_charged |= parts > 0;
			if (parts > 0 && !is_in_view(&entry->members[k], view))
				kept = shk_add_saturated(kept, parts);
		}
		left.parts[i] = is_charged ? find_leftover(limit, kept, by_guarantee) : INT64_MAX;
		left.is_exceeded |= left.parts[i] < 0;
	}
	return left;
}

static bool takes_too_much(const struct leftover *left, const struct shk_alloc *alloc)
{
	for (size_t i = 0; i < left->limits.n; i++) {
		int64_t parts = shk_measure_take(&left->limits.items[i].measure, alloc);

		if (parts > 0 && parts > left->parts[i])
			return true;
	}
	return false;
}

bool shk_kept_quota_withhold(const struct entry *keeper, const struct shk_view *view, int64_t now_s,
			     const struct shk_question *question, struct shk_arena *arena,
			     bool *is_withheld)
{
	const struct leftover left =
	    count_leftover(keeper, view, now_s, question->is_deferred, arena);
	struct shk_estimate estimate = shk_estimate_new(question->claim, arena);
	bool has_withheld = false;

	for (size_t i = 0; i < question->n; i++) {
		if (!question->candidates[i].node)
			continue;
		shk_estimate_on(&estimate, question->candidates[i].node);
		if (shk_estimate_price(&estimate) && takes_too_much(&left, &estimate.alloc))
			has_withheld = is_withheld[i] = true;
	}
	return has_withheld;
}

/* --- who keeps quota -------------------------------------------------------------------------- */

/* Its charge on the kind of node that it had a place on, or else on any node. */
static const struct shk_alloc *find_cost(const struct planning *p, const struct shk_member *member)
{
	const struct pod_class *class_ = class_of(p, member);
	const struct shk_member *old = shk_member_previous(p, member);
	const struct shk_alloc *place = old ? shk_member_place(old) : NULL;

	for (size_t i = 0; place && i < class_->n_costs; i++) {
		if (shk_costs_are_equal(&class_->costs[i], place))
			return &class_->costs[i];
	}
	return class_->costs;
}

/* Without places, by its turn or by an estimate. false: no node could hold some member. */
static bool note_charges(struct planning *p, struct entry *entry, const struct shk_place *places)
{
	entry->kept =
	    SHK_NEW_ARRAY(&p->state->arena, entry->pub.n_members, const struct shk_alloc *);
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		entry->kept[i] = places ? places[i].alloc : entry->members[i].turn;
		if (!entry->kept[i])
			entry->kept[i] = find_cost(p, &entry->members[i]);
		if (!entry->kept[i])
			return false;
	}
	return true;
}

void shk_kept_quota_claim(struct planning *p, struct entry *entry, const struct shk_place *places)
{
	if (!entry->tenant->keeper && !p->view->policy->queue.is_off &&
	    note_charges(p, entry, places))
		entry->tenant->keeper = entry;
}

static bool has_ceiling(const struct tenant *tenant)
{
	for (size_t i = 0; i < tenant->limits.n; i++) {
		if (!tenant->limits.items[i].unlimited)
			return true;
	}
	return false;
}

void shk_kept_quota_claim_early(struct planning *p, struct entry *entry)
{
	const struct entry *previous = entry->previous;
	struct tenant *tenant = entry->tenant;
	struct pod_class *class_ = class_of(p, entry->members);
	struct sites sites;

	if (tenant->keeper || entry->kept || class_->is_beyond_quota || !has_ceiling(tenant) ||
	    tenant->n_keep_attempts >= MOST_ATTEMPTS || !shk_entry_has_waited(p, entry) ||
	    shk_entry_backs_off(p, entry) || entry->pub.is_refused)
		return;
	if (previous && previous->tenant->keeper == previous && previous->pub.reservation.n > 0) {
		shk_kept_quota_claim(p, entry, NULL);
		return;
	}
	shk_arena_reset(&p->scratch);
	if (!note_charges(p, entry, NULL) ||
	    !count_leftover(entry, &p->draft.view, p->moment.now_s, false, &p->scratch).is_exceeded)
		return;
	sites = shk_sites_find_with_quota(p, entry);
	if (sites.places && !sites.needs_service) {
		shk_kept_quota_claim(p, entry, sites.places);
		return;
	}
	tenant->n_keep_attempts++;
	class_->is_beyond_quota = !entry->pub.group;
}

/* An entry that keeps quota under the ceiling binds only the entries that rank behind it. */
const struct entry *shk_kept_quota_keeper(const struct entry *entry)
{
	const struct entry *keeper = entry->tenant->keeper;

	return keeper && keeper != entry && (keeper->pub.is_entitled || keeper < entry) ? keeper
											: NULL;
}
