#include "shikiri/core/group_census.h"

#include "shikiri/core/empty_cluster.h"
#include "shikiri/core/pod_group.h"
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
	bool is_tried;            /* on the empty cluster, */
	bool is_oversize;         /* with this result */
	struct successes own;     /* of the controllers of running and Pending members */
	struct successes related; /* the run's others */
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

static bool is_oversize(struct shk_group_census *census, struct tally *tally)
{
	if (census->view->not_ready)
		return false;
	if (!census->empty)
		census->empty = shk_empty_cluster_new(census->view, census->now_s, census->arena);
	if (!tally->is_tried)
		tally->is_oversize =
		    !shk_empty_cluster_holds(census->empty, &tally->running, &tally->pending);
	tally->is_tried = true;
	return tally->is_oversize;
}

/* When the wait for further members ends; 0: it has ended. The clock has whole seconds. */
static int64_t wait_until_s(const struct shk_group_census *census, const struct shk_pod *pod,
			    bool is_forming)
{
	const struct shk_group_source *source = &census->view->groups;
	struct shk_group_history history;
	int64_t due_s;

	if (!source->history)
		return 0;
	history = source->history(source->context, pod);
	if (history.n_members == 0) /* the watch has not shown the pod yet */
		history.appeared_s = history.changed_s = census->now_s;
	due_s = 1 + (is_forming ? history.appeared_s + SHK_GROUP_QUIET_S
				: history.changed_s + SHK_GROUP_MISSING_S);
	return due_s > census->now_s ? due_s : 0;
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

static void fall_back(struct shk_group_census *census, const struct shk_pod *pod,
		      struct shk_group_count *count)
{
	struct tally *tally = find_tally(census, pod);

	if (!count->has_started && count->n_missing > count_present(census, tally)) {
		count->due_s = wait_until_s(census, pod, false);
		if (count->due_s == 0)
			count->fallback = SHK_FALLBACK_INCOMPLETE;
	} else if (shk_pod_group_declared_size(census->view, pod) == SHK_GROUP_SIZE_INFERRED &&
		   is_oversize(census, tally)) {
		count->fallback = SHK_FALLBACK_OVERSIZE;
	}
	if (count->fallback)
		count->n_missing = 0;
}

struct shk_group_count shk_group_census_count(struct shk_group_census *census,
					      const struct shk_pod *pod, int64_t size,
					      int64_t n_pending)
{
	struct tally *tally = find_tally(census, pod);
	/* The caller may have subtracted members without GPUs from SHK_GROUP_SIZE_INFERRED. */
	bool is_open = pod->group->inferred_from && size > SHK_GROUP_SIZE_MAX;
	struct shk_group_count count;

	if (!tally->is_summed)
		sum_up(census, tally);
	count = count_missing(tally, is_open ? 0 : size, n_pending);
	/* Without a trace of the members that fixed its size, the group forms again. */
	is_open |= count.n_missing > 0 && !count.has_started &&
		   shk_pod_group_declared_size(census->view, pod) == SHK_GROUP_SIZE_INFERRED;
	if (is_open) {
		size = infer_size(tally);
		count = count_missing(tally, size, n_pending);
	}
	if (is_open && size > 0 && !count.has_started)
		count.due_s = wait_until_s(census, pod, true);
	count.is_forming = count.due_s > 0;
	if (count.is_forming)
		count.n_missing = size + 1;
	else if (count.n_missing > 0 && shk_pod_group_may_fall_back(pod->group))
		fall_back(census, pod, &count);
	return count;
}

const char *shk_group_fallback_text(enum shk_group_fallback fallback)
{
	switch (fallback) {
	case SHK_FALLBACK_INCOMPLETE:
		return "The group's pods are scheduled one by one, because members were still "
		       "missing after 30 s";
	case SHK_FALLBACK_OVERSIZE:
		return "The group's pods are scheduled one by one, because together they would "
		       "never "
		       "fit the tenant's ceiling or the cluster";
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
