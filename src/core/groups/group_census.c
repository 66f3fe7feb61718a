#include "shikiri/core/group_census.h"

#include "shikiri/base/units.h"
#include "shikiri/core/group_size.h"
#include "shikiri/core/pod_index.h"
#include "shikiri/core/request.h"

/* Succeeded members. */
struct successes {
	int64_t n;
	int64_t n_joined_late;
};

struct tally {
	struct shk_pod_list running;
	struct shk_pod_list pending;
	struct shk_pod_list others; /* ended or terminating */
	bool is_summed;             /* the following fields are up to date */
	bool has_founder_running;
	bool is_tried;              /* on the empty cluster, */
	enum shk_obstacle obstacle; /* with this result */
	struct successes own;       /* of the controllers of running and Pending members */
	struct successes related;   /* the run's others */
};

struct shk_group_census {
	const struct shk_view *view;
	struct shk_arena *arena;
	int64_t now_s;
	struct shk_empty_cluster *empty; /* NULL until it is needed */
	struct shk_map uids;
	struct shk_map by_key; /* index into tallies */
	struct tally *tallies;
	size_t cap;
};

static bool is_gpu_member(const struct shk_view *view, const struct shk_pod *pod)
{
	return pod->group && !pod->group->fault && shk_pod_is_managed(pod, view);
}

/* A container that exits with 0 on SIGTERM leaves a Succeeded pod too. Deleting a pod that has
 * ended gives no grace period, and the pods of these controllers end only when they are stopped. */
bool shk_pod_is_succeeded_member(const struct shk_view *view, const struct shk_pod *pod)
{
	const char *kind = pod->owner.group ? NULL : pod->owner.kind;

	return pod->phase == SHK_PHASE_SUCCEEDED && pod->deletion_grace_s == 0 &&
	       is_gpu_member(view, pod) && !shk_str_equals(kind, "Deployment") &&
	       !shk_str_equals(kind, "ReplicaSet") && !shk_str_equals(kind, "StatefulSet") &&
	       !shk_str_starts(pod->group->key, SHK_GROUP_KEY_REPLICA);
}

struct shk_group_census *shk_group_census_new(const struct shk_view *view, int64_t now_s,
					      struct shk_arena *arena)
{
	struct shk_group_census *census = SHK_NEW(arena, struct shk_group_census);

	census->view = view;
	census->now_s = now_s;
	census->arena = arena;
	shk_map_init(&census->uids, arena, 0);
	shk_map_init(&census->by_key, arena, 0);
	return census;
}

static struct tally *find_tally(struct shk_group_census *census, const struct shk_pod *pod)
{
	const char *key = shk_pod_group_key(pod, census->arena);
	uint32_t at = (uint32_t)census->by_key.n;

	if (!shk_map_find(&census->by_key, key, &at)) {
		census->tallies = shk_arena_grow(census->arena, census->tallies, at, &census->cap,
						 sizeof *census->tallies);
		census->tallies[at] = (struct tally){0};
		(void)shk_map_add(&census->by_key, key, at);
	}
	return &census->tallies[at];
}

void shk_group_census_add(struct shk_group_census *census, const struct shk_pod *pod, bool is_bound)
{
	if (!is_gpu_member(census->view, pod) ||
	    (pod->uid && !shk_map_add(&census->uids, pod->uid, 0)))
		return;

	struct tally *tally = find_tally(census, pod);
	struct shk_pod_list *list = &tally->others;

	if (!pod->deleting && !shk_pod_is_ended(pod))
		list = is_bound ? &tally->running : &tally->pending;
	list->items =
	    shk_arena_grow(census->arena, list->items, list->n, &list->cap, sizeof(void *));
	list->items[list->n++] = pod;
	tally->is_summed = tally->is_tried = false;
}

/* --- the current run -------------------------------------------------------------------------- */

struct run {
	struct shk_map controllers;
	int64_t created_s; /* of its first pod */
	int64_t n_deleted; /* Succeeded pods */
};

static void note_age(struct run *run, const struct shk_pod *pod)
{
	if (pod->created_s > 0 && pod->created_s < run->created_s)
		run->created_s = pod->created_s;
}

static void join_run(struct run *run, const struct shk_view *view, const struct shk_pod_list *pods)
{
	const struct shk_group_source *source = &view->groups;

	for (size_t i = 0; i < pods->n; i++) {
		const struct shk_pod *pod = pods->items[i];

		note_age(run, pod);
		if (pod->group->controller &&
		    shk_map_add(&run->controllers, pod->group->controller, 0) &&
		    source->n_deleted_successes)
			run->n_deleted += source->n_deleted_successes(source->context, pod);
	}
}

static bool has_controller_of(const struct run *run, const struct shk_pod *pod)
{
	return pod->group->controller &&
	       shk_map_find(&run->controllers, pod->group->controller, NULL);
}

/* Kueue's groups replace a failed pod with one that has no controller, and Kueue counts every
 * Succeeded pod of the name. */
static void count_success(struct tally *tally, const struct run *run, const struct shk_pod *pod)
{
	struct successes *successes = &tally->related;

	if (has_controller_of(run, pod))
		successes = &tally->own;
	else if (pod->started_s < run->created_s &&
		 !shk_str_starts(pod->group->key, SHK_GROUP_KEY_KUEUE))
		return;
	successes->n++;
	successes->n_joined_late += pod->has_joined_late;
}

static void sum_up(const struct shk_group_census *census, struct tally *tally)
{
	const struct shk_pod_list *others = &tally->others;
	struct run run = {.created_s = INT64_MAX};

	shk_map_init(&run.controllers, census->arena, 0);
	join_run(&run, census->view, &tally->running);
	join_run(&run, census->view, &tally->pending);
	for (size_t i = 0; i < others->n; i++) {
		if (has_controller_of(&run, others->items[i]))
			note_age(&run, others->items[i]);
	}
	tally->own = (struct successes){.n = run.n_deleted};
	tally->related = (struct successes){0};
	for (size_t i = 0; i < others->n; i++) {
		if (shk_pod_is_succeeded_member(census->view, others->items[i]))
			count_success(tally, &run, others->items[i]);
	}
	for (size_t i = 0; i < tally->running.n; i++)
		tally->has_founder_running |= !tally->running.items[i]->has_joined_late;
	tally->is_summed = true;
}

/* --- counts ----------------------------------------------------------------------------------- */

static struct shk_group_count count_missing(const struct tally *tally, int64_t size,
					    int64_t n_pending)
{
	struct shk_group_count count = {.n_running = (int64_t)tally->running.n,
					.running = tally->running.items};

	if (size <= 1)
		return count;

	/* As many successes as the size are a run that is over. */
	int64_t n_related = tally->related.n % size;
	int64_t n_missing = size - count.n_running - tally->own.n - n_related;

	count.has_started = tally->has_founder_running || tally->own.n > tally->own.n_joined_late ||
			    n_related > tally->related.n_joined_late;
	if (count.has_started && n_missing > n_pending)
		n_missing = n_pending;
	count.n_missing = n_missing > 0 ? n_missing : 0;
	return count;
}

/* The members that exist, also gated ones. Pods that come after a member was bound are single. */
static int64_t infer_size(const struct tally *tally)
{
	size_t size = tally->running.n + tally->pending.n;

	for (size_t i = 0; i < tally->running.n; i++) {
		if (tally->running.items[i]->node_name)
			return 0;
	}
	return tally->own.n == 0 && size <= SHK_GROUP_SIZE_MAX ? (int64_t)size : 0;
}

static enum shk_obstacle find_obstacle(struct shk_group_census *census, struct tally *tally)
{
	if (census->view->not_ready)
		return SHK_OBSTACLE_NONE;
	if (!census->empty)
		census->empty = shk_empty_cluster_new(census->view, census->now_s, census->arena);
	if (!tally->is_tried)
		tally->obstacle =
		    shk_empty_cluster_obstacle(census->empty, &tally->running, &tally->pending);
	tally->is_tried = true;
	return tally->obstacle;
}

/* One group, while it is counted. */
struct counting {
	struct shk_group_census *census;
	struct tally *tally;
	struct shk_group_size stated;
	struct shk_group_history history; /* zeroed if no member is still to come */
	struct shk_group_count count;
	bool requires_topology; /* which single pods would ignore */
};

/* Makes the count wait, and returns whether that time is still ahead. */
static bool waits_until(struct counting *c, int64_t due_s)
{
	c->count.due_s = due_s > c->census->now_s ? due_s : 0;
	return c->count.due_s > 0;
}

/* When no further member is expected. The clock has whole seconds. If the former size is unknown,
 * each member that terminates may yet be replaced. */
static int64_t quiet_at_s(const struct shk_group_history *history)
{
	int64_t at_s = shk_max(history->appeared_s + SHK_GROUP_QUIET_S + 1, history->jobs_due_s);

	if (history->former_size > 0)
		return at_s;
	return shk_max(
	    at_s, shk_max(history->leaving_until_s, history->departed_s + SHK_GROUP_QUIET_S + 1));
}

/* When missing members are given up. */
static int64_t missed_at_s(const struct shk_group_history *history)
{
	return shk_max(shk_max(history->changed_s, history->departed_s) + SHK_GROUP_MISSING_S + 1,
		       history->leaving_until_s);
}

/* Another controller's gate may stay until the first member runs. Ours never waits for that. */
static int64_t count_present(const struct shk_group_census *census, const struct tally *tally)
{
	int64_t n = 0;

	for (size_t i = 0; i < tally->pending.n; i++) {
		const char *gate = tally->pending.items[i]->gate;

		n += !gate || shk_str_equals(gate, SHK_QUOTA_GATE) || !census->view->groups.history;
	}
	return n;
}

/* An obstacle that may pass counts as lasting once the oldest Pending member has waited so long. */
static int64_t lasts_at_s(const struct counting *c)
{
	const struct shk_pod_list *pending = &c->tally->pending;
	int64_t since_s = c->census->now_s;

	for (size_t i = 0; i < pending->n; i++) {
		if (pending->items[i]->created_s > 0 && pending->items[i]->created_s < since_s)
			since_s = pending->items[i]->created_s;
	}
	return since_s + c->census->view->policy->queue.reserve_after_ms / 1000;
}

static void split_if_oversize(struct counting *c)
{
	struct shk_group_count *count = &c->count;

	count->obstacle = find_obstacle(c->census, c->tally);
	if (!count->obstacle || c->stated.n_to_train > 0 || c->requires_topology ||
	    (count->obstacle != SHK_OBSTACLE_LASTING && waits_until(c, lasts_at_s(c))))
		return;
	count->fallback = SHK_FALLBACK_OVERSIZE;
	count->n_missing = 0;
}

static void fall_back(struct counting *c)
{
	struct shk_group_count *count = &c->count;
	int64_t n_present = count_present(c->census, c->tally);

	if (!count->has_started && count->n_missing > n_present) {
		if (c->stated.n_unschedulable > 0 || n_present < c->stated.n_to_train ||
		    (c->census->view->groups.history && waits_until(c, missed_at_s(&c->history))))
			return;
		count->fallback = SHK_FALLBACK_INCOMPLETE;
		count->n_missing = n_present > 1 ? n_present : 0;
	} else if (c->stated.source == SHK_SIZE_DECLARED ||
		   (count->is_torchrun && count->n_missing < n_present)) {
		return;
	}
	if (count->n_missing > 0)
		split_if_oversize(c);
}

static struct shk_group_history find_history(const struct shk_group_census *census,
					     const struct shk_pod *pod)
{
	const struct shk_group_source *source = &census->view->groups;
	struct shk_group_history history = {0};

	if (!source->history)
		return history;
	history = source->history(source->context, pod);
	if (history.n_members == 0) /* the watch has not shown the pod yet */
		history.appeared_s = history.changed_s = census->now_s;
	return history;
}

/* The size with which a group starts that has no declared or torchrun size. */
static int64_t starting_size(const struct counting *c)
{
	int64_t size = c->stated.source == SHK_SIZE_JOBS ? c->stated.n : infer_size(c->tally);

	if (size == 0 || c->stated.source == SHK_SIZE_JOBS)
		return size;
	size = shk_max(size, c->stated.n);
	return c->history.former_size <= SHK_GROUP_SIZE_MAX ? shk_max(size, c->history.former_size)
							    : size;
}

struct shk_group_count shk_group_census_count(struct shk_group_census *census,
					      const struct shk_pod *pod, int64_t size,
					      int64_t n_pending)
{
	struct counting c = {.census = census,
			     .tally = find_tally(census, pod),
			     .stated = shk_group_size_of(census->view, pod),
			     .history = find_history(census, pod),
			     .requires_topology =
				 pod->group->inferred_from && pod->group->topology};
	bool is_counted = c.stated.source == SHK_SIZE_COUNTED;
	bool is_open = size == SHK_GROUP_SIZE_INFERRED;

	if (!c.tally->is_summed)
		sum_up(census, c.tally);
	c.count = count_missing(c.tally, is_open ? 0 : size, n_pending);
	/* Without a trace of the members that fixed its size, the group forms again. */
	is_open |= c.count.n_missing > 0 && !c.count.has_started &&
		   (is_counted || c.stated.source == SHK_SIZE_JOBS);
	if (is_open) {
		size = starting_size(&c);
		c.count = count_missing(c.tally, size, n_pending);
	}
	c.count.is_torchrun = c.stated.source == SHK_SIZE_TORCHRUN;
	if (!c.count.has_started && size > 0 && census->view->groups.history) {
		if (is_open && is_counted)
			c.count.is_forming = waits_until(&c, quiet_at_s(&c.history));
		else if (c.stated.n_untried > 0 && c.count.n_missing > 0)
			c.count.is_forming =
			    waits_until(&c, c.history.appeared_s + SHK_GROUP_QUIET_S + 1);
	}
	if (c.count.is_forming)
		c.count.n_missing = shk_max(size, n_pending) + 1;
	else if (c.count.n_missing > 0 && shk_pod_group_may_fall_back(pod->group))
		fall_back(&c);
	return c.count;
}

const char *shk_group_fallback_text(enum shk_group_fallback fallback)
{
	switch (fallback) {
	case SHK_FALLBACK_INCOMPLETE:
		return "The group starts with the members that exist, because others were still "
		       "missing after 30 s";
	case SHK_FALLBACK_OVERSIZE:
		return "The group's pods are scheduled one by one, because together they would "
		       "never fit the tenant's ceiling or the cluster";
	case SHK_FALLBACK_NONE:
		break;
	}
	return NULL;
}

static bool shares_domain(const struct shk_view *view, const struct shk_group_count *count,
			  const char *topology, const struct shk_node *node)
{
	const char *value = shk_node_label(node, topology);

	for (int64_t i = 0; i < count->n_running; i++) {
		const char *name = count->running[i]->node_name;

		if (name &&
		    !shk_str_equals(shk_node_label(shk_view_node(view, name), topology), value))
			return false;
	}
	return value != NULL;
}

bool shk_group_is_whole_with(struct shk_group_census *census, const struct shk_pod *pod,
			     const struct shk_node *node)
{
	int64_t size = shk_pod_group_size(census->view, pod);

	if (size <= 1)
		return true;
	shk_group_census_add(census, pod, false); /* the watch may not have shown it yet */

	const struct shk_group_count count = shk_group_census_count(census, pod, size, size);

	if (count.n_missing != 1 || !node || !pod->group->topology)
		return count.n_missing <= 1;
	return shares_domain(census->view, &count, pod->group->topology, node);
}
