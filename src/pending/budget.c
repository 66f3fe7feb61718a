/* budget.c - bounds the time and memory of a plan, and shares them equally among the tenants. */
#include "planning.h"

#include "shikiri/core/peers.h"

#define SEARCH_BUDGET   INT64_C(2000000) /* node checks in one plan */
#define SELECTOR_BUDGET INT64_C(500000)  /* likewise, for DRA selectors */
#define BYTES_PER_CHECK 8
#define MEMBER_WORK     INT64_C(512) /* placing a pod once and removing it again costs less */

static int64_t search_cost(const struct planning *p, const struct entry *entry)
{
	int64_t n_nodes = (int64_t)p->view->n_nodes;
	bool has_domains = entry->follower || (entry->pub.group && entry->pub.group->topology);
	int64_t cost = has_domains ? 4 * n_nodes : 0;

	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *member = &entry->members[i];
		const struct pod_class *class_ = class_of(p, member);

		if (member->pod->rules)
			cost += n_nodes + shk_peers_cost(p->draft.pods, member->pod);
		else if (!class_->is_examined && (i == 0 || class_ != class_of(p, member - 1)))
			cost +=
			    n_nodes +
			    (class_->has_peers ? shk_peers_cost(p->draft.pods, member->pod) : 0);
	}
	return cost;
}

static int64_t half_budget(const struct planning *p)
{
	return SEARCH_BUDGET / 2 / (int64_t)p->state->n_tenants + 1;
}

/* Half of a tenant's budget goes to its first entries. The other half moves on from plan to plan,
 * so that thousands of different pods that do not fit hide no pod that does. An entry is expected
 * to cost what it did last time. */
static bool is_outside_window(struct planning *p, struct entry *entry)
{
	struct tenant *tenant = entry->tenant;
	int64_t half = half_budget(p);
	int64_t cost = search_cost(p, entry);
	int64_t at = tenant->spent - half;

	if (entry->previous && entry->previous->excess > cost)
		cost = entry->previous->excess;
	tenant->spent += cost;
	return cost > 0 && at >= 0 && (at < tenant->resume || at >= tenant->resume + half);
}

static bool has_selectors(const struct shk_member *member)
{
	return member->claim->has_selectors || member->claim->has_other_selectors;
}

/* A class's selectors are evaluated in its first search. A pod with rules has a search of its own.
 */
static bool needs_selectors(const struct planning *p, const struct entry *entry)
{
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *member = &entry->members[i];

		if (has_selectors(member) &&
		    (member->pod->rules || !class_of(p, member)->is_examined))
			return true;
	}
	return false;
}

/* Selectors have a budget of their own, so that they hide none of the tenant's other pods. It has
 * the same two halves. A selector's cost is known only afterwards, so each half serves at least one
 * entry. */
static bool exceeds_selector_budget(const struct planning *p, const struct entry *entry)
{
	struct selector_budget *budget = &entry->tenant->selectors;
	int64_t half = SELECTOR_BUDGET / 2 / (int64_t)p->state->n_tenants + 1;
	size_t at = (size_t)(entry - entry->tenant->entries);

	if (budget->spent < half || !needs_selectors(p, entry))
		return false;
	if (at >= budget->first) {
		if (budget->window_end == 0)
			budget->window_end = budget->spent + half;
		if (budget->spent < budget->window_end)
			return false;
		if (budget->next == 0)
			budget->next = at;
	}
	return true;
}

/* Whatever was expected, a tenant's groups stop when they have cost the whole budget. Those that
 * have a turn or a reservation get as much again. */
bool shk_budget_skips(struct planning *p, struct entry *entry)
{
	bool has_place = entry->history.turn_ms > 0 || entry->reserving.is_active;
	bool skips = !entry->is_budgeted && is_outside_window(p, entry) && !has_place;

	if (!entry->is_budgeted && !has_place && !skips)
		skips = exceeds_selector_budget(p, entry);
	entry->is_budgeted = true;
	skips |= entry->pub.group && entry->tenant->excess > (has_place ? 4 : 2) * half_budget(p);
	if (!skips || entry->is_skipped)
		return entry->is_skipped;
	if (entry->previous && entry->previous->excess > entry->excess)
		entry->excess = entry->previous->excess;
	entry->is_skipped = true;
	entry->pub.state = SHK_ENTRY_BLOCKED;
	p->plan->n_skipped++;
	return true;
}

void shk_budget_inherit(struct tenant *tenant, const struct tenant *previous)
{
	tenant->resume = previous->resume;
	tenant->selectors.first = previous->selectors.next;
}

void shk_budget_rotate(struct planning *p, struct tenant *tenant)
{
	tenant->resume += half_budget(p);
	if (tenant->resume >= tenant->spent - half_budget(p))
		tenant->resume = 0;
	if (tenant->resume > 0 || tenant->selectors.next > 0 || tenant->excess > 2 * half_budget(p))
		shk_plan_expire_at(p, p->input->now_ms + RESUME_MS);
}

int64_t shk_budget_read(const struct planning *p)
{
	return p->plan->work - p->unbudgeted +
	       (int64_t)((p->arena.used + p->state->arena.used) / BYTES_PER_CHECK);
}

static void charge_selectors(const struct planning *p, const struct entry *entry, int64_t excess)
{
	bool has_any = false;
	int64_t work = 0;

	for (size_t i = 0; i < entry->pub.n_members; i++) {
		work += shk_matcher_take_work(entry->members[i].claim->matcher);
		has_any = has_any || has_selectors(&entry->members[i]);
	}
	p->plan->work += work;
	if (has_any)
		entry->tenant->selectors.spent +=
		    work + (excess > 0 && !entry->pub.group ? excess : 0);
}

/* Only a group can be placed and undone many times. */
void shk_budget_charge(const struct planning *p, struct entry *entry, int64_t reading)
{
	int64_t excess = shk_budget_read(p) - reading - MEMBER_WORK * (int64_t)entry->pub.n_members;

	if (p->n_matched > 0)
		charge_selectors(p, entry, excess);
	if (!entry->pub.group || excess <= 0)
		return;
	entry->excess += excess;
	entry->tenant->excess += excess;
}
