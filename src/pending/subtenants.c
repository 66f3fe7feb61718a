/* subtenants.c - subtenants in a plan: their order within a tenant, and their ceilings. */
#include "planning.h"

#include <stdlib.h>

#include "shikiri/core/subtenants.h"
#include "shikiri/pending/list.h"
#include "subtenant_shares.h"

static bool has_subtenants(const struct shk_documents *documents)
{
	for (size_t i = 0; i < documents->n_tenants; i++) {
		if (documents->tenants[i].subtenants.by != SHK_SUBTENANTS_NONE)
			return true;
	}
	return false;
}

void shk_subtenants_begin(struct planning *p)
{
	struct shk_pending_list pending = {.n = 0};
	struct shk_map seen;

	p->has_subtenants = has_subtenants(p->view->tenancy->documents);
	shk_map_init(&p->subtenant_numbers, &p->arena, 0);
	shk_map_init(&p->busy_subtenants, &p->arena, 0);
	shk_map_init(&seen, &p->arena, 0);
	if (p->has_subtenants)
		pending = shk_pending_list(p->input->edition, &p->arena);
	for (size_t i = 0; i < pending.n; i++) {
		const struct shk_tenant *subtenant =
		    shk_pod_identify(p->view, &pending.items[i]->pod, &p->arena).subtenant;

		if (subtenant && !shk_map_add(&seen, subtenant->name, 0))
			(void)shk_map_number(&p->busy_subtenants, subtenant->name);
	}
}

/* Its limits are the default's and unused, and only its one Pending pod can change that. */
static bool is_untouched(const struct planning *p, const struct shk_identity *identity)
{
	const char *name = identity->subtenant->name;
	const struct shk_books_tenant *found =
	    shk_books_tenant(shk_books_of(p->view->books, name), name);

	return (!found || found->n_allocs == 0) && !shk_map_find(&p->busy_subtenants, name, NULL) &&
	       !shk_subtenant_override(identity->tenant, shk_subtenant_short_name(name)) &&
	       !shk_books_spent_budget(p->view->books, identity->subtenant, p->moment.now_s);
}

const char *shk_subtenants_class_key(struct planning *p, const struct shk_pod *pod)
{
	struct shk_identity identity = {.subtenant = NULL};

	if (p->has_subtenants)
		identity = shk_pod_identify(p->view, pod, &p->arena);
	if (!identity.subtenant || !shk_subtenant_has_limits(identity.subtenant))
		return NULL;
	return is_untouched(p, &identity) ? identity.tenant_name : identity.subtenant->name;
}

/* --- ceilings --------------------------------------------------------------------------------- */

static void note_ceilings(struct planning *p, const struct shk_member *member,
			  const struct shk_tenant *subtenant)
{
	size_t n_known = p->subtenant_numbers.n;
	uint32_t at = shk_map_number(&p->subtenant_numbers, subtenant->name);

	if (at == n_known) {
		p->subtenant_list[at] = SHK_NEW(&p->arena, struct shk_limits);
		shk_limits_build_own(p->view, &(struct shk_moment){.now_s = p->moment.now_s},
				     &(struct shk_asker){.subtenant = subtenant}, &p->arena,
				     p->subtenant_list[at]);
	}
	p->subtenant_limits[member - p->state->members] = p->subtenant_list[at];
}

static struct shk_limits *ceilings_of(const struct planning *p, const struct shk_member *member)
{
	return p->subtenant_limits ? p->subtenant_limits[member - p->state->members] : NULL;
}

void shk_member_count(const struct planning *p, const struct shk_member *member,
		      struct shk_alloc charge, int sign)
{
	struct shk_limits *limits = ceilings_of(p, member);

	if (!limits)
		return;
	charge.tenant = member->entry->tenant;
	charge.subtenant = limits->asker.subtenant->name;
	shk_limits_shift(limits, &charge, sign);
}

const struct shk_alloc *shk_member_cost(const struct planning *p, const struct shk_member *member,
					const struct shk_limits *guarantee)
{
	const struct shk_limits *ceilings = ceilings_of(p, member);
	const struct pod_class *class_ = class_of(p, member);

	for (size_t i = 0; i < class_->n_costs; i++) {
		const struct shk_alloc *cost = &class_->costs[i];

		if ((!guarantee || shk_quota_is_inside(guarantee, cost)) &&
		    (!ceilings || shk_quota_is_under_ceilings(ceilings, cost)))
			return cost;
	}
	return NULL;
}

bool shk_entry_exceeds_subtenant(struct planning *p, const struct entry *entry)
{
	const struct shk_alloc **costs;
	size_t n = 0;

	if (!ceilings_of(p, entry->members))
		return false;
	costs = SHK_NEW_ARRAY(&p->arena, entry->pub.n_members, const struct shk_alloc *);
	for (; n < entry->pub.n_members; n++) {
		costs[n] = shk_member_cost(p, &entry->members[n], NULL);
		if (!costs[n])
			break;
		shk_member_count(p, &entry->members[n], *costs[n], +1);
	}
	for (size_t i = 0; i < n; i++)
		shk_member_count(p, &entry->members[i], *costs[i], -1);
	return n < entry->pub.n_members;
}

/* --- order ------------------------------------------------------------------------------------ */

/* A group has the share of its first member's subtenant. An entry that cannot run adds nothing. */
static void take_shares(struct planning *p, struct subtenant_shares *shares,
			const struct shk_tenant *tenant, struct entry *entry)
{
	bool can_run = !entry->is_settled;

	for (size_t i = 0; i < entry->pub.n_members && can_run; i++)
		can_run = !shk_member_is_oversized(p, &entry->members[i]);
	/* The last plan knows the other reasons, such as a selector that matches no node. */
	can_run = can_run && !(entry->previous && entry->previous->pub.state == SHK_ENTRY_UNFIT);
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *member = &entry->members[i];
		const struct shk_tenant *subtenant =
		    shk_subtenant_of(p->view, tenant, member->pod, &p->arena);
		double share =
		    subtenant_shares_take(shares, subtenant, can_run ? member->claim : NULL);

		if (i == 0)
			entry->subtenant_share = share;
		if (subtenant->n_quota > 0)
			note_ceilings(p, member, subtenant);
	}
}

static int by_share(const void *a, const void *b)
{
	const struct entry *x = a;
	const struct entry *y = b;

	return compare_in_tenant(x->rank, x->subtenant_share, y->rank, y->subtenant_share);
}

static void sort_entries(struct tenant *tenant)
{
	const struct entry *youngest = tenant->entries; /* so far */

	qsort(tenant->entries, tenant->n, sizeof *tenant->entries, by_share);
	for (size_t i = 0; i < tenant->n; i++) {
		struct entry *entry = &tenant->entries[i];

		entry->was_overtaken = compare_ranks(entry->rank, youngest->rank) < 0;
		if (!entry->was_overtaken)
			youngest = entry;
		for (size_t k = 0; k < entry->pub.n_members; k++)
			entry->members[k].entry = &entry->pub;
	}
}

void shk_subtenants_order(struct planning *p)
{
	const struct shk_plan_state *state = p->state;
	struct subtenant_shares shares;

	for (size_t i = 0; p->has_subtenants && i < state->n_tenants; i++) {
		struct tenant *tenant = state->tenants[i];
		const struct shk_tenant *document =
		    shk_tenancy_tenant(p->view->tenancy, tenant->name);

		if (!document || document->subtenants.by == SHK_SUBTENANTS_NONE || tenant->n == 0)
			continue;
		if (!p->subtenant_limits) {
			p->subtenant_limits =
			    SHK_NEW_ARRAY(&p->arena, state->n_members, struct shk_limits *);
			p->subtenant_list =
			    SHK_NEW_ARRAY(&p->arena, state->n_members, struct shk_limits *);
			subtenant_shares_init(&shares, p->view, p->moment.now_s, &p->arena);
		}
		for (size_t k = 0; k < tenant->n; k++)
			take_shares(p, &shares, document, &tenant->entries[k]);
		sort_entries(tenant);
	}
}
