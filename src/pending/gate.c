#include "shikiri/pending/gate.h"

#include <stdlib.h>
#include <string.h>

#include "gate_trial.h"
#include "least_charge.h"
#include "rank.h"
#include "shikiri/base/units.h"
#include "shikiri/core/toll.h"
#include "shikiri/mirror/pod_groups.h"

/* Node checks in one round, shared equally by the tenants. Each may still try a few pods. */
#define TRIAL_BUDGET  INT64_C(1000000)
#define FEWEST_TRIALS 4

struct waiter {
	const struct shk_pod *pod;
	struct shk_identity identity;
	struct shk_claim claim;
	struct group *group;        /* or NULL */
	struct waiter *next_member; /* in queue order */
	struct shk_alloc least;     /* its least charge, once it has been asked for */
	const char *node;           /* in the trial */
	bool is_ungated;
	bool completes_group; /* some of its members are ungated, or it has started */
	bool is_stuck;        /* it is ungated, and cannot run on the current nodes */
	bool is_judged;
	bool is_released; /* in this round */
};

struct group {
	int64_t n_pending;    /* its Pending members that are ungated or wait only for our gate */
	int64_t n_ungated;    /* of those */
	struct waiter *first; /* of the members that have no verdict */
	int64_t n_waiting;    /* how many of those have come up in the order */
	const struct waiter *sample; /* its first ungated member */
	int64_t n_like_sample;       /* ungated members with the same GPU request */
	bool is_stuck;               /* its ungated members cannot run together */
};

/* One run of the decision. */
struct round {
	const struct shk_edition *edition;
	const struct shk_view *view;
	int64_t now_s;
	struct shk_arena *arena;
	struct waiter *waiters;
	size_t n;
	struct shk_group_census *census;
	struct least_charges charges;
	struct gate_trial trial;
	int64_t n_tenants;       /* of the waiters */
	int64_t lowest_priority; /* of the allocations */
	struct shk_map tenants;  /* name -> index into first_alloc */
	uint32_t *first_alloc;   /* lists of allocations by tenant: an index + 1, or 0 */
	uint32_t *next_alloc;
	struct shk_object **allocs;
	struct shk_map payers; /* key of a ResourceClaim -> index into paid_by */
	uint32_t *paid_by;     /* the number of an entry */
	size_t cap_paid_by;
	bool *is_admitted; /* by the number of an entry */
	uint32_t entry;    /* the current one */
	struct shk_gate_verdicts verdicts;
};

/* Of one unit. */
struct balance {
	int64_t asked;       /* by the current entry */
	int64_t preemptible; /* by a pod of the account's priority */
	int64_t pending;     /* the part of the usage that is by ungated Pending pods */
	int64_t stuck;       /* the part of that by pods that cannot run */
	int64_t most_pending;
	const struct shk_pod *largest_pending;
};

/* One tenant's ceilings. */
struct account {
	const struct shk_identity *identity;
	struct waiter *waiters; /* the first of the tenant's */
	struct shk_limits limits;
	struct balance *balances;     /* parallel to limits.items */
	struct shk_limits *borrowing; /* with room; NULL until it is needed */
	int64_t priority;
	bool has_preemptible;
	bool has_counted_stuck;
	size_t n_placed; /* of its waiters, how many the trial has seen */
};

/* The members that are judged together: from first, and before end. */
struct entry {
	struct waiter *first;
	struct waiter *end;
	int64_t n;
	int64_t priority;
	bool may_preempt;
};

/* --- the pods --------------------------------------------------------------------------------- */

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
		waiter->identity = shk_tenancy_identify(round->view->tenancy, round->view->policy,
							pod->namespace_, pod->uid, round->arena);
		shk_claim_build(round->view, pod, round->arena, &waiter->claim);
	}
}

/* Another gate may hold a pod for long, so the pod uses no quota until only ours is left. */
static enum shk_gated_by own_obstacle(const struct round *round, const struct waiter *waiter)
{
	if (!shk_str_equals(waiter->pod->gate, SHK_QUOTA_GATE))
		return SHK_GATED_BY_OTHER_GATE;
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
		uint32_t at = (uint32_t)index.n;

		if (!key)
			continue;
		if (!shk_map_add(&index, key, at))
			(void)shk_map_find(&index, key, &at); /* is there */
		waiter->group = &groups[at];
		waiter->group->n_ungated += waiter->is_ungated;
		waiter->group->n_pending += waiter->is_ungated || !own_obstacle(round, waiter);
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

/* How many more members the pod's group needs. At most 0: the pod is an entry of its own. */
static int64_t members_needed(const struct round *round, const struct waiter *waiter)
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
			  : compare_ranks(rank_of_claim(&x->claim), rank_of_claim(&y->claim));
}

static void sort_waiters(struct round *round)
{
	for (size_t i = 0; i < round->n; i++) {
		struct waiter *waiter = &round->waiters[i];

		waiter->completes_group =
		    members_needed(round, waiter) > 0 &&
		    (waiter->group->n_ungated > 0 || count_group(round, waiter).has_started);
	}
	qsort(round->waiters, round->n, sizeof *round->waiters, by_turn);
	for (size_t i = round->n; i-- > 0;) {
		struct waiter *waiter = &round->waiters[i];

		if (waiter->group && !waiter->is_ungated && !own_obstacle(round, waiter)) {
			waiter->next_member = waiter->group->first;
			waiter->group->first = waiter;
		}
	}
}

/* --- ceilings --------------------------------------------------------------------------------- */

static void index_allocs(struct round *round)
{
	size_t n = round->edition->allocs.n;

	round->allocs = shk_index_all(&round->edition->allocs, round->arena);
	round->first_alloc = SHK_NEW_ARRAY(round->arena, n, uint32_t);
	round->next_alloc = SHK_NEW_ARRAY(round->arena, n, uint32_t);
	shk_map_init(&round->tenants, round->arena, 0);
	for (size_t i = 0; i < n; i++) {
		const struct shk_alloc *alloc =
		    &((struct shk_alloc_object *)round->allocs[i])->alloc;
		const char *tenant = alloc->tenant;
		uint32_t at = (uint32_t)round->tenants.n;

		if (i == 0 || alloc->priority < round->lowest_priority)
			round->lowest_priority = alloc->priority;
		if (!shk_map_add(&round->tenants, tenant, at))
			(void)shk_map_find(&round->tenants, tenant, &at); /* is there */
		round->next_alloc[i] = round->first_alloc[at];
		round->first_alloc[at] = (uint32_t)i + 1;
	}
}

static int64_t take(const struct account *account, size_t i, const struct shk_alloc *alloc)
{
	int64_t parts = shk_measure_take(&account->limits.items[i].measure, alloc);

	return parts > 0 ? parts : 0;
}

static void add(int64_t *sum, int64_t parts)
{
	*sum = shk_add_saturated(*sum, parts);
}

static struct shk_payee payee_of(const struct round *round, const struct account *account,
				 int64_t priority)
{
	return (struct shk_payee){.view = round->view,
				  .now_s = round->now_s,
				  .tenant = account->identity->tenant,
				  .priority = priority,
				  .band = shk_tenancy_band(round->view->tenancy, priority)};
}

static void count_preemptible(const struct round *round, struct account *account, int64_t priority)
{
	const struct shk_payee payee = payee_of(round, account, priority);
	uint32_t at = 0;

	if (account->has_preemptible && account->priority == priority)
		return;
	account->has_preemptible = true;
	account->priority = priority;
	for (size_t i = 0; i < account->limits.n; i++)
		account->balances[i].preemptible = 0;
	if (!shk_map_find(&round->tenants, account->identity->tenant_name, &at))
		return;
	for (at = round->first_alloc[at]; at > 0; at = round->next_alloc[at - 1]) {
		const struct shk_alloc *alloc =
		    &((struct shk_alloc_object *)round->allocs[at - 1])->alloc;

		if (!shk_toll_is_due(shk_toll_of(&payee, alloc)))
			continue;
		for (size_t i = 0; i < account->limits.n; i++)
			add(&account->balances[i].preemptible, take(account, i, alloc));
	}
}

/* The first admitted entry that names a shared ResourceClaim pays for it, once. */
static bool pays_for(void *context, const char *key)
{
	struct round *round = context;
	uint32_t at = (uint32_t)round->payers.n;

	if (shk_map_add(&round->payers, key, at))
		round->paid_by = shk_arena_grow(round->arena, round->paid_by, at,
						&round->cap_paid_by, sizeof *round->paid_by);
	else if (shk_map_find(&round->payers, key, &at) &&
		 (round->paid_by[at] == round->entry || round->is_admitted[round->paid_by[at]]))
		return false;
	round->paid_by[at] = round->entry;
	return true;
}

static void ask(struct round *round, struct account *account, struct waiter *waiter)
{
	waiter->least = least_charge(&round->charges, &waiter->claim, pays_for, round);
	for (size_t i = 0; i < account->limits.n; i++)
		add(&account->balances[i].asked, take(account, i, &waiter->least));
}

static void close_entry(struct round *round, struct account *account, const struct waiter *first,
			bool is_admitted)
{
	for (size_t i = 0; i < account->limits.n; i++) {
		struct balance *balance = &account->balances[i];
		int64_t parts = is_admitted ? balance->asked : 0;

		add(&account->limits.items[i].used, parts);
		add(&balance->pending, parts);
		if (parts > balance->most_pending) {
			balance->most_pending = parts;
			balance->largest_pending = first->pod;
		}
		balance->asked = 0;
	}
	round->is_admitted[round->entry++] = is_admitted;
}

static int64_t excess_of(const struct account *account, size_t i)
{
	const struct shk_limit *limit = &account->limits.items[i];
	int64_t asked = account->balances[i].asked;

	return limit->unlimited || asked == 0
		   ? 0
		   : shk_add_saturated(limit->used, asked) - limit->ceiling;
}

static struct shk_gate_verdict check_ceilings(const struct round *round, struct account *account,
					      const struct entry *entry)
{
	for (size_t i = 0; i < account->limits.n; i++) {
		const struct shk_limit *limit = &account->limits.items[i];
		const struct balance *balance = &account->balances[i];
		int64_t excess = excess_of(account, i);

		if (excess <= 0)
			continue;
		if (entry->may_preempt)
			count_preemptible(round, account, entry->priority);
		if (!entry->may_preempt || excess > balance->preemptible)
			return (struct shk_gate_verdict){.by = SHK_GATED_BY_CEILING,
							 .unit = limit->unit,
							 .ceiling = limit->ceiling,
							 .used = limit->used,
							 .asked = balance->asked,
							 .pending = excess <= balance->pending
									? balance->largest_pending
									: NULL};
	}
	return (struct shk_gate_verdict){.by = SHK_GATED_BY_NOTHING};
}

/* --- ungated pods that cannot run ------------------------------------------------------------- */

static bool asks_the_same(const struct shk_vector *a, const struct shk_vector *b)
{
	for (size_t i = 0; i < a->n; i++) {
		if (shk_vector_get(b, a->items[i].resource) != a->items[i].count)
			return false;
	}
	return a->n == b->n;
}

/* Whether n pods like it can run together. A ceiling may have fallen since they were ungated. */
static bool can_run(struct round *round, const struct account *account, const struct waiter *waiter,
		    int64_t n)
{
	for (size_t i = 0; i < account->limits.n; i++) {
		const struct shk_limit *limit = &account->limits.items[i];

		if (!limit->unlimited && take(account, i, &waiter->least) > limit->ceiling / n)
			return false;
	}
	return gate_trial_can_run(&round->trial, &waiter->claim, &waiter->identity, n);
}

/* A group cannot run if it needs a member that cannot, or more members than the nodes would take.
 * Members with the same request stand for each other. */
static void find_stuck(struct round *round, const struct account *account, struct waiter *waiter)
{
	struct group *group = waiter->group;

	waiter->is_stuck = !can_run(round, account, waiter, 1);
	if (!group || group->is_stuck || members_needed(round, waiter) < 0)
		return;
	if (!group->sample)
		group->sample = waiter;
	group->n_like_sample +=
	    asks_the_same(&group->sample->claim.resources, &waiter->claim.resources);
	group->is_stuck = waiter->is_stuck;
}

/* The tenant's ungated pods come before the one that is judged. */
static void count_stuck(struct round *round, struct account *account)
{
	if (account->has_counted_stuck)
		return;
	account->has_counted_stuck = true;
	for (struct waiter *waiter = account->waiters; waiter->is_ungated; waiter++)
		find_stuck(round, account, waiter);
	for (struct waiter *waiter = account->waiters; waiter->is_ungated; waiter++) {
		struct group *group = waiter->group;

		if (group && group->sample == waiter && !group->is_stuck)
			group->is_stuck = !can_run(round, account, waiter, group->n_like_sample);
		waiter->is_stuck |= group && group->is_stuck;
		for (size_t i = 0; waiter->is_stuck && i < account->limits.n; i++)
			add(&account->balances[i].stuck, take(account, i, &waiter->least));
	}
}

/* The pods that were admitted earlier take their GPUs first. */
static void place_admitted(struct round *round, struct account *account, const struct waiter *next)
{
	for (; &account->waiters[account->n_placed] < next; account->n_placed++) {
		struct waiter *waiter = &account->waiters[account->n_placed];

		if ((waiter->is_ungated || waiter->is_released) && !waiter->is_stuck &&
		    !waiter->node)
			(void)gate_trial_start(&round->trial, &waiter->claim, &waiter->node);
	}
}

static bool place_entry(struct round *round, const struct entry *entry)
{
	struct waiter *failed = entry->first;

	for (; failed != entry->end; failed = failed->next_member) {
		(void)gate_trial_start(&round->trial, &failed->claim, &failed->node);
		if (!failed->node)
			break;
	}
	if (failed == entry->end)
		return true;
	for (struct waiter *member = entry->first; member != failed; member = member->next_member) {
		shk_draft_remove_pod(round->trial.draft, member->pod, member->node);
		member->node = NULL;
	}
	return false;
}

/* An ungated pod that cannot run still counts, because an autoscaler may add a node for it. But it
 * holds back no entry that could start now. */
static bool passes_stuck_pods(struct round *round, struct account *account,
			      const struct entry *entry)
{
	count_stuck(round, account);
	for (size_t i = 0; i < account->limits.n; i++) {
		if (excess_of(account, i) > account->balances[i].stuck)
			return false;
	}
	place_admitted(round, account, entry->first);
	return place_entry(round, entry);
}

/* --- other tenants' guarantees ---------------------------------------------------------------- */

/* Whether the measure could count the pod on some node. */
static bool might_count(struct shk_measure measure, const struct shk_alloc *least)
{
	if (*least->model == '\0')
		measure.model.len = 0;
	if (!least->node_pool)
		measure.pool = NULL;
	if (measure.unit < SHK_UNIT_COUNT) /* its value in the others may depend on the node */
		measure.unit = SHK_UNIT_GPU_EQUIVALENTS;
	return shk_measure_take(&measure, least) > 0;
}

static bool must_borrow(const struct account *account, const struct entry *entry)
{
	bool has_guarantee_left = false;

	for (size_t i = 0; i < account->limits.n; i++) {
		const struct shk_limit *limit = &account->limits.items[i];
		int64_t asked = account->balances[i].asked;
		int64_t left = limit->guaranteed - (limit->used - account->balances[i].stuck);

		if (!limit->has_guaranteed)
			continue;
		if (asked > 0 && asked > left)
			return true;
		has_guarantee_left |= left > 0 && might_count(limit->measure, &entry->first->least);
	}
	return !has_guarantee_left;
}

static bool could_preempt(struct round *round, const struct account *account,
			  const struct entry *entry)
{
	const struct shk_payee payee = payee_of(round, account, entry->priority);

	if (!entry->may_preempt || entry->priority <= round->lowest_priority)
		return false;
	for (size_t i = 0; i < round->edition->allocs.n; i++, round->trial.budget--) {
		if (shk_toll_is_due(
			shk_toll_of(&payee, &((struct shk_alloc_object *)round->allocs[i])->alloc)))
			return true;
	}
	return false;
}

/* An autoscaler adds no node for a pod that fits on a free one, and keeps that node for it. */
static bool would_get_kept_gpus(struct round *round, struct account *account,
				const struct entry *entry)
{
	const struct shk_alloc *least = &entry->first->least;
	enum gate_outcome outcome;
	struct shk_alloc spare;

	if (round->now_s >= round->view->tenancy->guarantees_end_s ||
	    account->identity->infrastructure || account->identity->reason != SHK_FITS)
		return false;
	count_stuck(round, account);
	if (!must_borrow(account, entry))
		return false;
	/* The trial does not count ungated pods, so it may find the guarantee unused. */
	outcome = gate_trial_start(&round->trial, &entry->first->claim, NULL);
	if (outcome == GATE_BORROWS || outcome == GATE_FINDS_KEPT)
		return outcome == GATE_FINDS_KEPT && !could_preempt(round, account, entry);
	if (!account->borrowing) {
		account->borrowing = SHK_NEW(round->arena, struct shk_limits);
		shk_limits_build(round->view, &(struct shk_moment){.now_s = round->now_s},
				 &account->limits.asker, round->arena, account->borrowing);
	}
	spare = least_spare(&round->charges, least, entry->n);
	return shk_quota_is_owed(account->borrowing, least, &spare);
}

/* --- verdicts --------------------------------------------------------------------------------- */

static struct shk_gate_verdict check_tenant(const struct round *round,
					    const struct shk_identity *identity)
{
	if (identity->reason == SHK_REASON_TENANT_SUSPENDED)
		return (struct shk_gate_verdict){.by = SHK_GATED_BY_SUSPENSION};

	const char *spent =
	    shk_books_spent_budget(round->view->books, identity->tenant, round->now_s);

	return (struct shk_gate_verdict){.by = spent ? SHK_GATED_BY_BUDGET : SHK_GATED_BY_NOTHING,
					 .unit = spent};
}

static void record(struct round *round, struct waiter *waiter, struct shk_gate_verdict verdict)
{
	verdict.pod = waiter->pod;
	verdict.tenant = waiter->identity.tenant_name;
	waiter->is_judged = true;
	waiter->is_released = !verdict.by;
	(void)shk_map_add(&round->verdicts.by_uid, waiter->pod->uid, (uint32_t)round->verdicts.n);
	round->verdicts.items[round->verdicts.n++] = verdict;
}

static struct shk_gate_verdict check_limits(struct round *round, struct account *account,
					    const struct entry *entry)
{
	struct shk_gate_verdict verdict = check_ceilings(round, account, entry);

	if (verdict.pending && passes_stuck_pods(round, account, entry))
		return (struct shk_gate_verdict){.by = SHK_GATED_BY_NOTHING};
	if (!verdict.by && would_get_kept_gpus(round, account, entry))
		verdict.by = SHK_GATED_BY_KEPT;
	return verdict;
}

/* Judges a single pod, or the members that its group needs. Further members stay gated with their
 * group, and are single pods once it is ungated. */
static void judge_entry(struct round *round, struct account *account, struct waiter *first)
{
	int64_t needed = members_needed(round, first);
	struct shk_gate_verdict verdict = check_tenant(round, &first->identity);
	struct entry entry = {.first = first, .end = first, .may_preempt = true};

	for (; entry.end && (entry.n == 0 || entry.n < needed);
	     entry.end = entry.end->next_member, entry.n++) {
		ask(round, account, entry.end);
		entry.priority = entry.end->claim.priority;
		entry.may_preempt = entry.may_preempt && !entry.end->pod->never_preempts;
	}
	if (!verdict.by && entry.n < needed)
		verdict.by = SHK_GATED_BY_GROUP;
	if (!verdict.by)
		verdict = check_limits(round, account, &entry);
	close_entry(round, account, first, !verdict.by);
	if (needed > 0 && verdict.by)
		entry.end = NULL;
	else if (needed > 0)
		first->group->n_ungated += entry.n;
	for (struct waiter *member = first; member != entry.end; member = member->next_member)
		record(round, member, verdict);
}

/* As in the queue, a group stands where the last of the members that it needs would stand. */
static void judge_member(struct round *round, struct account *account, struct waiter *member)
{
	struct group *group = member->group;

	if (++group->n_waiting < members_needed(round, group->first) && member->next_member)
		return;
	judge_entry(round, account, group->first);
	group->first = member->next_member;
	group->n_waiting = 0;
}

static void judge(struct round *round, struct account *account, struct waiter *waiter)
{
	if (waiter->is_ungated) {
		ask(round, account, waiter);
		close_entry(round, account, waiter, true);
		return;
	}

	enum shk_gated_by by =
	    waiter->claim.managed ? own_obstacle(round, waiter) : SHK_GATED_BY_NOTHING;

	if (by || !waiter->claim.managed)
		record(round, waiter, (struct shk_gate_verdict){.by = by});
	else if (!waiter->group)
		judge_entry(round, account, waiter);
	else if (!waiter->is_judged)
		judge_member(round, account, waiter);
}

static bool opens_tenant(const struct round *round, size_t i)
{
	return i == 0 || strcmp(round->waiters[i - 1].identity.tenant_name,
				round->waiters[i].identity.tenant_name) != 0;
}

static struct account open_account(struct round *round, struct waiter *first)
{
	struct account account = {.identity = &first->identity, .waiters = first};

	shk_limits_build_own(round->view, &(struct shk_moment){.now_s = round->now_s},
			     &(struct shk_asker){.tenant = first->identity.tenant}, round->arena,
			     &account.limits);
	account.balances = SHK_NEW_ARRAY(round->arena, account.limits.n, struct balance);
	round->trial.budget =
	    TRIAL_BUDGET / round->n_tenants + FEWEST_TRIALS * (int64_t)round->view->n_nodes;
	return account;
}

static bool has_gated_pods(struct shk_object *const *pods, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (((const struct shk_pod_object *)pods[i])->pod.has_quota_gate)
			return true;
	}
	return false;
}

struct shk_gate_verdicts shk_gate_decide(const struct shk_edition *edition, int64_t now_s,
					 const struct shk_index *released, struct shk_arena *arena)
{
	struct round round = {
	    .edition = edition, .view = &edition->view, .now_s = now_s, .arena = arena};
	struct account account = {.identity = NULL};
	struct shk_object **unassigned = shk_index_all(&edition->unassigned, arena);

	shk_map_init(&round.verdicts.by_uid, arena, 0);
	if (!has_gated_pods(unassigned, edition->unassigned.n))
		return round.verdicts;
	find_waiters(&round, unassigned, edition->unassigned.n, released);
	index_allocs(&round);
	find_groups(&round);
	sort_waiters(&round);
	least_charges_init(&round.charges, round.view, arena);
	shk_map_init(&round.payers, arena, 0);
	round.is_admitted = SHK_NEW_ARRAY(arena, round.n, bool);
	round.verdicts.items = SHK_NEW_ARRAY(arena, round.n, struct shk_gate_verdict);
	round.trial = (struct gate_trial){.view = round.view, .now_s = now_s, .arena = arena};
	for (size_t i = 0; i < round.n; i++)
		round.n_tenants += opens_tenant(&round, i);
	for (size_t i = 0; i < round.n; i++) {
		if (opens_tenant(&round, i))
			account = open_account(&round, &round.waiters[i]);
		judge(&round, &account, &round.waiters[i]);
	}
	return round.verdicts;
}
