/* entries.c - turns the candidates into entries: single pods and pod groups, listed by tenant. */
#include "planning.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/mirror/pod_groups.h"

#define AHEAD ((size_t)4) /* iterations between a prefetch and the use of its memory */

struct candidate {
	const struct shk_pod *pod;
	const char *group_key; /* with the namespace; NULL: in no group */
	struct shk_claim *claim;
	struct pod_class *class_;
	struct tenant *tenant;
	struct rank rank;
};

/* An entry, before it has its place in memory. */
struct outline {
	uint32_t tenant;
	enum shk_entry_state state;
	struct rank rank;
	const struct candidate *members;
	size_t n;
	struct shk_group_count count; /* n_missing 0: a single pod */
	bool is_spare;
};

struct gathering {
	struct planning *p;
	struct candidate *candidates; /* the members of groups come first */
	size_t n;
	size_t n_in_groups;
	struct outline *outlines;
	size_t n_outlines;
	struct shk_group_census *census;
};

struct tenant *shk_entries_tenant(struct planning *p, const char *name)
{
	struct shk_plan_state *state = p->state;
	uint32_t at = (uint32_t)state->n_tenants;
	struct tenant *tenant;

	if (shk_map_find(&state->tenant_by_name, name, &at))
		return state->tenants[at];
	tenant = SHK_NEW(&state->arena, struct tenant);
	tenant->name = shk_arena_strdup(&state->arena, name);
	tenant->number = at;
	tenant->share = shk_fair_share_of(p->view, name, p->moment.now_s);
	state->tenants = shk_arena_grow(&state->arena, state->tenants, state->n_tenants,
					&state->cap_tenants, sizeof(void *));
	state->tenants[state->n_tenants++] = tenant;
	(void)shk_map_add(&state->tenant_by_name, tenant->name, at);
	return tenant;
}

/* --- candidates ------------------------------------------------------------------------------- */

static bool is_ours(const struct shk_pending_input *input, const struct shk_pod *pod)
{
	for (size_t i = 0; pod->scheduler_name && i < input->n_schedulers; i++) {
		if (strcmp(input->schedulers[i], pod->scheduler_name) == 0)
			return true;
	}
	return input->n_schedulers == 0;
}

static int by_age(const struct shk_pod *a, const struct shk_pod *b)
{
	int order = shk_compare(a->created_s, b->created_s);

	return order != 0 ? order : strcmp(a->name, b->name);
}

static int by_group(const void *a, const void *b)
{
	const struct candidate *x = a;
	const struct candidate *y = b;
	int order = strcmp(x->group_key, y->group_key);

	return order != 0 ? order : by_age(x->pod, y->pod);
}

static void add_candidate(struct gathering *g, const struct shk_pod *pod)
{
	struct planning *p = g->p;
	const struct shk_identity identity = shk_tenancy_identify(
	    p->view->tenancy, p->view->policy, pod->namespace_, pod->uid, &p->arena);
	struct candidate one = {.pod = pod,
				.group_key = shk_pod_gang_key(p->view, pod, &p->arena),
				.claim = SHK_NEW(&p->state->arena, struct shk_claim),
				.tenant = shk_entries_tenant(p, identity.tenant_name)};

	shk_claim_build(p->view, pod, &p->state->arena, one.claim);
	one.rank = rank_of_claim(one.claim);
	one.class_ = shk_class_find(p, one.claim);
	g->candidates[g->n++] = one;
	if (!one.group_key)
		return;
	g->candidates[g->n - 1] = g->candidates[g->n_in_groups];
	g->candidates[g->n_in_groups++] = one;
}

static void list_candidates(struct gathering *g)
{
	struct planning *p = g->p;
	const struct shk_pending_list list = shk_pending_list(p->input->edition, &p->arena);

	g->candidates = SHK_NEW_ARRAY(&p->arena, list.n_ungated, struct candidate);
	for (size_t i = 0; i < list.n_ungated; i++) {
		if (i + 2 * AHEAD < list.n_ungated) {
			prefetch(list.items[i + 2 * AHEAD], sizeof **list.items);
			prefetch(list.items[i + AHEAD]->pod.uid, 1);
			prefetch(list.items[i + AHEAD]->pod.needs, 1);
		}
		if (is_ours(p->input, &list.items[i]->pod))
			add_candidate(g, &list.items[i]->pod);
	}
	shk_sort(g->candidates, g->n_in_groups, g->n_in_groups, sizeof *g->candidates, by_group);
}

/* --- groups ----------------------------------------------------------------------------------- */

static bool agree(const struct shk_view *view, const struct shk_pod *a, const struct shk_pod *b)
{
	const char *x = a->group->topology;
	const char *y = b->group->topology;

	/* Only a size that the pods declare can be contradicted. */
	return ((a->group->size == SHK_GROUP_SIZE_INFERRED &&
		 b->group->size == SHK_GROUP_SIZE_INFERRED) ||
		shk_pod_group_size(view, a) == shk_pod_group_size(view, b)) &&
	       strcmp(x ? x : "", y ? y : "") == 0;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct candidate *)a)->pod->name,
		      ((const struct candidate *)b)->pod->name);
}

/* Large members are placed first, and members of one class together. */
static int by_size(const void *a, const void *b)
{
	const struct candidate *x = a;
	const struct candidate *y = b;
	int order = shk_compare(shk_gang_member_size(y->claim), shk_gang_member_size(x->claim));

	if (order == 0)
		order = shk_compare(x->class_->number, y->class_->number);
	return order != 0 ? order : by_age(x->pod, y->pod);
}

/* A group has the priority of its lowest member, and the age of its youngest. */
static void add_outline(struct gathering *g, struct outline outline)
{
	struct shk_matcher *matcher = NULL;

	for (size_t i = 0; i < outline.n; i++)
		shk_class_lend_matcher(g->p, outline.members[i].class_, outline.members[i].claim,
				       &matcher);
	outline.tenant = outline.members->tenant->number;
	outline.rank = outline.members->rank;
	for (size_t i = 1; i < outline.n; i++) {
		const struct rank *rank = &outline.members[i].rank;

		if (rank->priority < outline.rank.priority)
			outline.rank.priority = rank->priority;
		if (rank->since_s > outline.rank.since_s)
			outline.rank.since_s = rank->since_s;
	}
	g->outlines[g->n_outlines++] = outline;
}

static struct shk_group_count count_group(struct gathering *g, const struct shk_pod *pod, size_t n)
{
	struct planning *p = g->p;
	const struct shk_group_count count =
	    shk_group_census_count(g->census, pod, shk_pod_group_size(p->view, pod), (int64_t)n);

	if (pod->group->size == SHK_GROUP_SIZE_INFERRED) /* it is tried on an empty cluster */
		p->plan->work += (int64_t)(n * 2 * CHANGE_WORK + p->view->n_nodes);
	if (count.due_s > 0)
		shk_plan_expire_at(p, p->input->now_ms + POLL_MS +
					  (count.due_s - p->moment.now_s - 1) * 1000);
	return count;
}

/* Once a group has started, a member for which pods were evicted does not wait for members that
 * came later. This moves such members to the front, and returns their number. */
static size_t split_nominated(const struct gathering *g, struct candidate *pods, size_t n)
{
	size_t n_nominated = 0;

	for (size_t i = 0; i < n; i++) {
		const struct candidate one = pods[i];

		if (!shk_edition_nomination(g->p->input->edition, one.pod->uid))
			continue;
		pods[i] = pods[n_nominated];
		pods[n_nominated++] = one;
	}
	return n_nominated;
}

static void add_members(struct gathering *g, struct candidate *pods, size_t n,
			struct outline outline)
{
	shk_sort(pods, n, n, sizeof *pods, by_size);
	outline.members = pods;
	outline.n = n;
	if (n > 0)
		add_outline(g, outline);
}

/* Returns how many of the pods, the oldest, the group takes. The others are single entries.
 * torchrun's nodes meet at the first one, whatever its age, and no further one works alone. */
static size_t add_group(struct gathering *g, struct candidate *pods, size_t n,
			struct shk_group_count count)
{
	enum shk_entry_state state = SHK_ENTRY_UNFIT;
	int64_t missing = count.n_missing;
	size_t n_first = 0;
	size_t n_spare = 0;

	if (missing <= 0)
		return 0;
	if (count.is_torchrun)
		shk_sort(pods, n, n, sizeof *pods, by_name);
	if (missing > (int64_t)n)
		state = SHK_ENTRY_INCOMPLETE;
	for (size_t i = 1; i < n; i++) {
		if (!agree(g->p->view, pods[0].pod, pods[i].pod))
			state = SHK_ENTRY_INVALID;
	}
	if (state == SHK_ENTRY_UNFIT && count.is_torchrun && !count.has_started)
		n_spare = n - (size_t)missing;
	if (state == SHK_ENTRY_UNFIT)
		n = (size_t)missing;
	if (state == SHK_ENTRY_UNFIT && count.has_started)
		n_first = split_nominated(g, pods, n);
	add_members(g, pods, n_first, (struct outline){.state = state, .count = count});
	add_members(g, pods + n_first, n - n_first,
		    (struct outline){.state = state, .count = count});
	add_members(
	    g, pods + n, n_spare,
	    (struct outline){.state = SHK_ENTRY_INCOMPLETE, .count = count, .is_spare = true});
	return n + n_spare;
}

static void add_outlines(struct gathering *g)
{
	for (size_t from = 0, to; from < g->n; from = to) {
		const char *key = g->candidates[from].group_key;
		struct shk_group_count count = {0};

		to = from + 1;
		while (key && to < g->n_in_groups && strcmp(key, g->candidates[to].group_key) == 0)
			to++;
		if (key)
			count = count_group(g, g->candidates[from].pod, to - from);
		from += add_group(g, &g->candidates[from], to - from, count);
		for (; from < to; from++)
			add_outline(g, (struct outline){.members = &g->candidates[from],
							.n = 1,
							.count.fallback = count.fallback});
	}
}

/* --- entries ---------------------------------------------------------------------------------- */

static void inherit(struct planning *p, struct entry *entry)
{
	struct entry_history *history = &entry->history;

	for (size_t i = 0; p->input->previous && !entry->previous && i < entry->pub.n_members;
	     i++) {
		const struct shk_member *old =
		    shk_pending_member(p->input->previous, entry->members[i].pod->uid);

		/* A single pod that joins a group passes no turn on to it. */
		if (old && !old->entry->group == !entry->pub.group)
			entry->previous = entry_of(old);
		else if (old && old->entry->state == SHK_ENTRY_INCOMPLETE)
			history->single_ms = p->input->now_ms;
	}
	if (!entry->previous)
		return;
	*history = entry->previous->history;
	shk_reserve_inherit(p, entry);
}

static void add_member(struct planning *p, struct entry *entry, const struct candidate *candidate)
{
	struct shk_plan_state *state = p->state;
	size_t at = state->n_members++;

	state->members[at] = (struct shk_member){
	    .pod = candidate->pod, .claim = candidate->claim, .entry = &entry->pub};
	p->classes[at] = candidate->class_;
	(void)shk_map_add(&state->member_by_uid, candidate->pod->uid, (uint32_t)at);
}

static const struct shk_pod *find_follower(struct planning *p, const struct outline *outline)
{
	struct shk_pod_list pods = {SHK_NEW_ARRAY(&p->arena, outline->n, const struct shk_pod *), 0,
				    0};

	for (; pods.n < outline->n; pods.n++)
		pods.items[pods.n] = outline->members[pods.n].pod;
	return shk_gang_follower(p->view, &pods);
}

static void note_started(struct planning *p, struct entry *entry, const struct outline *outline)
{
	const struct shk_alloc *first = NULL; /* of the member that has run longest */

	for (int64_t i = 0; i < outline->count.n_running; i++) {
		const struct shk_alloc *alloc =
		    shk_edition_holding(p->input->edition, outline->count.running[i]->uid);

		if (alloc && (!first || alloc->since_s < first->since_s))
			first = alloc;
	}
	entry->pub.group = outline->members->pod->group;
	entry->pub.state = outline->state;
	entry->pub.n_started = outline->count.n_running;
	entry->running = outline->count.running;
	entry->pub.n_missing = outline->count.n_missing;
	entry->pub.obstacle = outline->count.obstacle;
	entry->pub.is_spare = outline->is_spare;
	entry->pub.is_forming = outline->count.is_forming;
	entry->pub.has_started = outline->count.has_started;
	entry->is_settled = outline->state != SHK_ENTRY_UNFIT;
	entry->follower = find_follower(p, outline);
	entry->started_s = first ? first->since_s : 0;
	entry->domain =
	    shk_entry_domain(&entry->pub, first ? shk_view_node(p->view, first->node) : NULL);
}

/* kube-scheduler could not preempt for the pod while its group was incomplete, and nothing else
 * would make it try again. */
static void retry_single(const struct planning *p, struct entry *entry)
{
	if (entry->history.single_ms > 0 && p->input->attempts)
		entry->members->needs_nudge =
		    p->input->attempts(p->input->context, entry->members->pod->uid).nudged_ms <
		    entry->history.single_ms;
}

static void add_entry(struct planning *p, const struct outline *outline)
{
	struct shk_plan_state *state = p->state;
	struct entry *entry = &state->entries[state->n_entries++];
	struct tenant *tenant = state->tenants[outline->tenant];

	entry->members = &state->members[state->n_members];
	entry->rank = outline->rank;
	entry->tenant = tenant;
	entry->pub = (struct shk_entry){.members = entry->members,
					.n_members = outline->n,
					.tenant = tenant->name,
					.priority = outline->rank.priority,
					.since_s = outline->rank.since_s,
					.fallback = outline->count.fallback};
	if (outline->count.n_missing > 0)
		note_started(p, entry, outline);
	for (size_t i = 0; i < outline->n; i++)
		add_member(p, entry, &outline->members[i]);
	inherit(p, entry);
	retry_single(p, entry);
	if (tenant->n++ == 0)
		tenant->entries = entry;
}

static int by_tenant_and_rank(const void *a, const void *b)
{
	const struct outline *x = a;
	const struct outline *y = b;

	return x->tenant != y->tenant ? shk_compare(x->tenant, y->tenant)
				      : compare_ranks(x->rank, y->rank);
}

/* The entries lie in memory in the order in which each pass visits them. */
void shk_entries_gather(struct planning *p)
{
	struct shk_plan_state *state = p->state;
	struct gathering g = {.p = p};

	list_candidates(&g);
	if (g.n_in_groups > 0) {
		g.census = shk_edition_group_census(p->input->edition, p->moment.now_s, &p->arena);
		p->plan->work += (int64_t)p->input->edition->pods.n;
	}
	g.outlines = SHK_NEW_ARRAY(&p->arena, g.n, struct outline);
	add_outlines(&g);
	qsort(g.outlines, g.n_outlines, sizeof *g.outlines, by_tenant_and_rank);
	state->members = SHK_NEW_ARRAY(&state->arena, g.n, struct shk_member);
	state->entries = SHK_NEW_ARRAY(&state->arena, g.n_outlines, struct entry);
	state->sightings = SHK_NEW_ARRAY(&state->arena, g.n, struct sightings *);
	p->classes = SHK_NEW_ARRAY(&p->arena, g.n, struct pod_class *);
	shk_map_init(&state->member_by_uid, &state->arena, g.n);
	for (size_t i = 0; i < g.n_outlines; i++) {
		if (i + 3 * AHEAD < g.n_outlines) {
			prefetch(g.outlines[i + 3 * AHEAD].members, sizeof *g.candidates);
			prefetch(g.outlines[i + 2 * AHEAD].members->pod, 1);
			prefetch(g.outlines[i + AHEAD].members->pod->uid, 1);
		}
		add_entry(p, &g.outlines[i]);
	}
}
