/* gate_waiters.c - the pods of one run of the quota gate, and their order. */
#include "gate_round.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/subtenants.h"
#include "shikiri/mirror/pod_groups.h"
#include "subtenant_shares.h"

static bool waits(const struct shk_edition *edition, const struct shk_pod *pod)
{
	return !pod->deleting && !shk_pod_is_ended(pod) && !shk_edition_alloc(edition, pod->uid) &&
	       (pod->has_quota_gate || (!pod->gated && shk_pod_is_managed(pod, &edition->view)));
}

/* Not shk_pending_list: admission also gates pods whose ResourceClaims turn out to have no GPUs. */
static void find_waiters(struct round *round, struct shk_object *const *unassigned, size_t n,
			 const struct shk_index *released)
{
	round->waiters = SHK_NEW_ARRAY(round->arena, n, struct waiter);
	for (size_t i = 0; i < n; i++) {
		const struct shk_pod *pod = &((const struct shk_pod_object *)unassigned[i])->pod;

		if (!waits(round->edition, pod))
			continue;

		struct waiter *waiter = &round->waiters[round->n++];

		waiter->pod = pod;
		waiter->is_ungated = !pod->has_quota_gate || pod->is_ungating ||
				     (released && shk_index_get(released, pod->uid));
		waiter->identity = shk_pod_identify(round->view, pod, round->arena);
		shk_claim_build(round->view, pod, round->arena, &waiter->claim);
	}
}

enum shk_gated_by gate_own_obstacle(const struct round *round, const struct waiter *waiter)
{
	if (!shk_str_equals(waiter->pod->gate, SHK_QUOTA_GATE))
		return SHK_GATED_BY_OTHER_GATE;
	if (shk_pod_awaits_dra(waiter->pod, round->view, NULL))
		return SHK_GATED_BY_CLAIM;
	for (size_t i = 0; i < waiter->pod->n_claims; i++) {
		if (!shk_pod_claim(round->view, waiter->pod, i))
			return SHK_GATED_BY_CLAIM;
	}
	return SHK_GATED_BY_NOTHING;
}

static void find_groups(struct round *round)
{
	struct group *groups = SHK_NEW_ARRAY(round->arena, round->n, struct group);
	struct shk_map index;

	shk_map_init(&index, round->arena, 0);
	for (size_t i = 0; i < round->n; i++) {
		struct waiter *waiter = &round->waiters[i];
		const char *key = waiter->claim.managed
				      ? shk_pod_gang_key(round->view, waiter->pod, round->arena)
				      : NULL;

		if (!key)
			continue;
		waiter->group = &groups[shk_map_number(&index, key)];
		waiter->group->n_ungated += waiter->is_ungated;
		waiter->group->n_pending += waiter->is_ungated || !gate_own_obstacle(round, waiter);
	}
	if (index.n > 0)
		round->census =
		    shk_edition_group_census(round->edition, round->now_s, round->arena);
}

static struct shk_group_count count_group(const struct round *round, const struct waiter *waiter)
{
	return shk_group_census_count(round->census, waiter->pod,
				      shk_pod_group_size(round->view, waiter->pod),
				      waiter->group->n_pending);
}

int64_t gate_members_needed(const struct round *round, const struct waiter *waiter)
{
	return waiter->group ? count_group(round, waiter).n_missing - waiter->group->n_ungated : 0;
}

/* Ungated pods are counted first. The rest of a partly ungated group comes next. */
static int stage(const struct waiter *waiter)
{
	if (waiter->is_ungated)
		return 0;
	return waiter->completes_group ? 1 : 2;
}

static int by_turn(const void *a, const void *b)
{
	const struct waiter *x = a;
	const struct waiter *y = b;
	int order = strcmp(x->identity.tenant_name, y->identity.tenant_name);

	if (order == 0)
		order = stage(x) - stage(y);
	return order != 0 ? order
			  : compare_in_tenant(rank_of_claim(&x->claim), x->share,
					      rank_of_claim(&y->claim), y->share);
}

/* Returns whether any waiter has a subtenant. */
static bool take_shares(struct round *round)
{
	struct subtenant_shares shares = {.items = NULL};

	for (size_t i = 0; i < round->n; i++) {
		struct waiter *waiter = &round->waiters[i];

		if (!waiter->identity.subtenant)
			continue;
		if (!shares.items)
			subtenant_shares_init(&shares, round->view, round->now_s, round->arena);
		waiter->share =
		    subtenant_shares_take(&shares, waiter->identity.subtenant, &waiter->claim);
	}
	return shares.items != NULL;
}

static void sort_waiters(struct round *round)
{
	for (size_t i = 0; i < round->n; i++) {
		struct waiter *waiter = &round->waiters[i];

		waiter->completes_group =
		    gate_members_needed(round, waiter) > 0 &&
		    (waiter->group->n_ungated > 0 || count_group(round, waiter).has_started);
	}
	qsort(round->waiters, round->n, sizeof *round->waiters, by_turn);
	if (take_shares(round))
		qsort(round->waiters, round->n, sizeof *round->waiters, by_turn);
	for (size_t i = round->n; i-- > 0;) {
		struct waiter *waiter = &round->waiters[i];

		if (waiter->group && !waiter->is_ungated && !gate_own_obstacle(round, waiter)) {
			waiter->next_member = waiter->group->first;
			waiter->group->first = waiter;
		}
	}
}

void gate_list_waiters(struct round *round, struct shk_object *const *unassigned, size_t n,
		       const struct shk_index *released)
{
	find_waiters(round, unassigned, n, released);
	find_groups(round);
	sort_waiters(round);
}
