#include "shikiri/mirror/pod_groups.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "group_tables.h"
#include "shikiri/core/leaving.h"
#include "shikiri/core/request.h"
#include "shikiri/mirror/group_losses.h"
#include "shikiri/mirror/group_sums.h"

#define SWEEP_EVERY ((size_t)1024) /* new controllers with deleted Succeeded members */

/* What a group remembers while its members terminate and are replaced. */
struct lineage {
	int64_t n_pods;    /* GPU members, with the terminating ones */
	int64_t n_leaving; /* of those */
	int64_t size;      /* these three as in struct shk_group_history */
	int64_t leaving_until_s;
	int64_t departed_s;
};

/* A number, a history or a lineage for one group. */
struct group_object {
	struct shk_object head;
	int64_t n;
	union {
		struct shk_group_history history;
		struct lineage lineage;
	};
	bool is_orphan; /* of successes: the last sweep found no pod of the controller */
	char key[];
};

static struct group_object *put(struct shk_index *index, const char *key, int64_t n)
{
	size_t size = strlen(key) + 1;
	struct group_object *object = shk_object_alloc(sizeof *object + size, shk_object_free);

	object->n = n;
	memcpy(object->key, key, size);
	shk_index_put(index, object->key, &object->head);
	shk_object_unref(&object->head);
	return object;
}

static int64_t get(const struct shk_index *index, const char *key, int64_t otherwise)
{
	const struct group_object *object = (struct group_object *)shk_index_get(index, key);

	return object ? object->n : otherwise;
}

/* --- PodGroups ------------------------------------------------------------------------------- */

static const char *api_key_of(char *key, enum shk_group_api api, const char *namespace_,
			      const char *name)
{
	(void)snprintf(key, KEY_SIZE, "%d/%s/%s", (int)api, namespace_, name);
	return key;
}

void shk_world_native_group(struct shk_world *world, const struct shk_native_group *group)
{
	struct shk_index *index = &world->next->groups.min_counts;
	char key[KEY_SIZE];

	api_key_of(key, group->api, group->namespace_, group->name);
	if (get(index, key, SHK_GROUP_SIZE_UNKNOWN) == shk_native_group_size(group))
		return;
	put(index, key, shk_native_group_size(group));
	note_change(world);
}

void shk_world_native_group_gone(struct shk_world *world, const struct shk_native_group *group)
{
	char key[KEY_SIZE];

	if (shk_index_remove(&world->next->groups.min_counts,
			     api_key_of(key, group->api, group->namespace_, group->name)))
		note_change(world);
}

void shk_world_native_groups_keep(struct shk_world *world, enum shk_group_api api,
				  const char *const *keys, size_t n, struct shk_arena *arena)
{
	struct shk_index *index = &world->next->groups.min_counts;
	size_t n_known = index->n;
	struct shk_object **all = shk_index_all(index, arena);

	for (size_t i = 0; i < n_known; i++) {
		const char *key = ((struct group_object *)all[i])->key;
		const char *name = strchr(key, '/') + 1;

		if (key[0] != '0' + (int)api ||
		    (n > 0 && bsearch(&name, keys, n, sizeof *keys, shk_str_compare)))
			continue;
		(void)shk_index_remove(index, shk_arena_strdup(arena, key));
		note_change(world);
	}
}

void shk_world_native_groups_hidden(struct shk_world *world, bool are_hidden)
{
	if (world->next->groups.are_hidden == are_hidden)
		return;
	world->next->groups.are_hidden = are_hidden;
	note_change(world);
}

/* --- departures ------------------------------------------------------------------------------ */

/* Each restart attempt of a JobSet is a group, but it takes over from the one before. */
static const char *lineage_key_of(char *key, const struct shk_pod *pod)
{
	const struct shk_pod_group *group = pod->group;

	return key_of(key, pod->namespace_,
		      group->inferred_from == SHK_GROUP_JOB_SET ? group->name : group->key);
}

static struct lineage find_lineage(const struct shk_edition_groups *groups,
				   const struct shk_pod *pod)
{
	char key[KEY_SIZE];
	const struct group_object *object =
	    (struct group_object *)shk_index_get(&groups->lineages, lineage_key_of(key, pod));

	return object ? object->lineage : (struct lineage){0};
}

static void store_lineage(struct shk_edition_groups *groups, const struct shk_pod *pod,
			  struct lineage lineage)
{
	char key[KEY_SIZE];

	if (lineage.n_pods > 0)
		put(&groups->lineages, lineage_key_of(key, pod), 0)->lineage = lineage;
	else
		(void)shk_index_remove(&groups->lineages, lineage_key_of(key, pod));
}

static void count_in_lineage(struct shk_world *world, const struct shk_pod *pod, int sign)
{
	struct lineage lineage = find_lineage(&world->next->groups, pod);
	int64_t overdue_s = pod->deletion_due_s + SHK_OVERDUE_AFTER_S;

	lineage.n_pods += sign;
	lineage.n_leaving += pod->deleting ? sign : 0;
	if (pod->deleting && sign < 0)
		lineage.departed_s = world->now_s;
	if (pod->deleting && overdue_s > lineage.leaving_until_s)
		lineage.leaving_until_s = overdue_s;
	if (lineage.n_leaving == 0)
		lineage.leaving_until_s = 0;
	store_lineage(&world->next->groups, pod, lineage);
}

static void keep_size(struct shk_edition_groups *groups, const struct shk_pod *pod, int64_t size)
{
	struct lineage lineage = find_lineage(groups, pod);

	if (lineage.size == size)
		return;
	lineage.size = size;
	store_lineage(groups, pod, lineage);
}

/* --- histories ------------------------------------------------------------------------------- */

static struct shk_group_history find_history(const struct shk_edition_groups *groups,
					     const struct shk_pod *pod)
{
	char key[KEY_SIZE];
	const struct group_object *object = (struct group_object *)shk_index_get(
	    &groups->histories, key_of(key, pod->namespace_, pod->group->key));

	return object ? object->history : (struct shk_group_history){0};
}

static void store_history(struct shk_edition *edition, const struct shk_pod *member,
			  struct shk_group_history history)
{
	char key[KEY_SIZE];

	if (history.n_bound == 0 && !history.has_succeeded)
		history.size = history.most_bound = 0;
	else if (history.size == 0 || (!edition->is_known && history.size < history.n_members))
		history.size = history.n_members;
	if (history.size > 0 && !edition->is_known) /* a Pending member may be a replacement */
		history.most_bound = history.size;
	if (history.most_bound < history.n_bound)
		history.most_bound = history.n_bound;
	if (history.size > 0)
		keep_size(&edition->groups, member, history.has_succeeded ? 0 : history.size);
	key_of(key, member->namespace_, member->group->key);
	if (history.n_members > 0)
		put(&edition->groups.histories, key, 0)->history = history;
	else
		(void)shk_index_remove(&edition->groups.histories, key);
}

/* The first list after a start shows pods of any age. */
static int64_t appeared_at_s(const struct shk_world *world, const struct shk_pod *pod)
{
	return !world->next->is_known && pod->created_s < world->now_s ? pod->created_s
								       : world->now_s;
}

/* old NULL: the member is new. The first list after a start shows pods of any age in any order, so
 * all of them count toward the size. */
static void note_member(struct shk_world *world, const struct shk_pod *old,
			const struct shk_pod *pod)
{
	struct shk_group_history history = find_history(&world->next->groups, pod);
	int64_t at_s = old ? world->now_s : appeared_at_s(world, pod);

	history.n_members += !old;
	history.n_bound += (pod->node_name != NULL) - (old && old->node_name);
	if (!old && at_s > history.appeared_s)
		history.appeared_s = at_s;
	if ((!old || strcmp(old->gate ? old->gate : "", pod->gate ? pod->gate : "") != 0) &&
	    at_s > history.changed_s)
		history.changed_s = at_s;
	if (!world->next->is_known && world->next->groups.jobs_due_s == 0)
		world->next->groups.jobs_due_s = world->now_s + SHK_GROUP_MISSING_S;
	store_history(world->next, pod, history);
}

static void note_departure(struct shk_world *world, const struct shk_pod *old, bool has_succeeded)
{
	struct shk_group_history history = find_history(&world->next->groups, old);

	history.n_members--;
	history.n_bound -= old->node_name != NULL;
	history.has_succeeded |= has_succeeded;
	history.changed_s = world->now_s;
	if (!old->node_name) /* or the others would start before its replacement appears */
		history.appeared_s = world->now_s;
	store_history(world->next, old, history);
}

/* kube-scheduler gets a moment to try it, before the GPU members count on it. */
static void note_cpu_member(struct shk_world *world, const struct shk_pod *pod)
{
	struct shk_group_history history;

	if (!pod->group || pod->node_name || shk_pod_is_managed(pod, &world->next->view))
		return;
	history = find_history(&world->next->groups, pod);
	if (history.n_members == 0 || history.appeared_s >= appeared_at_s(world, pod))
		return;
	history.appeared_s = appeared_at_s(world, pod);
	store_history(world->next, pod, history);
}

/* One that terminates counts only in its lineage. */
static bool is_followed(const struct shk_view *view, const struct shk_pod *pod)
{
	return pod->group && !pod->group->fault && shk_pod_group_may_fall_back(pod->group) &&
	       (pod->deleting ? pod->node_name != NULL : !shk_pod_is_ended(pod)) &&
	       shk_pod_is_managed(pod, view);
}

static void follow_gpu_member(struct shk_world *world, const char *uid, struct shk_pod_object *pod)
{
	struct shk_index *members = &world->next->groups.members;
	const struct shk_pod_object *old =
	    members->n > 0 ? (struct shk_pod_object *)shk_index_get(members, uid) : NULL;
	bool counts = pod && is_followed(&world->next->view, &pod->pod);
	bool stays = old && counts && old->pod.deleting == pod->pod.deleting &&
		     strcmp(old->pod.group->key, pod->pod.group->key) == 0;

	if (counts && !stays)
		count_in_lineage(world, &pod->pod, +1);
	if (old && !stays && !old->pod.deleting)
		note_departure(world, &old->pod,
			       pod && shk_pod_is_succeeded_member(&world->next->view, &pod->pod));
	if (old && !stays)
		count_in_lineage(world, &old->pod, -1);
	if (counts && !pod->pod.deleting)
		note_member(world, stays ? &old->pod : NULL, &pod->pod);
	if (counts)
		shk_index_put(members, pod->pod.uid, &pod->head);
	else if (old)
		(void)shk_index_remove(members, uid);
}

/* --- Succeeded members that were deleted ----------------------------------------------------- */

static const char *controller_key_of(char *key, const struct shk_pod *pod)
{
	(void)snprintf(key, KEY_SIZE, "%s/%s/%s", pod->namespace_, pod->group->key,
		       pod->group->controller);
	return key;
}

/* Forgets a controller that has had no pod in two sweeps. One sweep is not enough, because a Job
 * has no pod while it waits to retry one. */
static void sweep_successes(struct shk_edition *edition, struct shk_arena *arena)
{
	struct shk_index *index = &edition->groups.successes;
	const struct shk_pod *const *pods = shk_edition_pods(edition, arena);
	struct shk_object **all = shk_index_all(index, arena);
	struct shk_index kept = {0};
	char key[KEY_SIZE];

	for (size_t i = 0; i < index->n; i++) {
		const struct group_object *object = (struct group_object *)all[i];

		if (!object->is_orphan)
			put(&kept, object->key, object->n)->is_orphan = true;
	}
	for (size_t i = 0; i < edition->pods.n; i++) {
		bool has_controller = pods[i]->group && pods[i]->group->controller;
		int64_t n = has_controller ? get(index, controller_key_of(key, pods[i]), 0) : 0;

		if (n > 0)
			put(&kept, key, n);
	}
	shk_index_fini(index);
	*index = kept;
	edition->groups.n_successes_swept = kept.n;
}

static void remember_success(struct shk_edition *edition, const struct shk_pod *pod)
{
	struct shk_edition_groups *groups = &edition->groups;
	struct shk_arena arena = {0};
	char key[KEY_SIZE];

	if (!shk_pod_is_succeeded_member(&edition->view, pod) || !pod->group->controller ||
	    pod->has_joined_late)
		return;
	controller_key_of(key, pod);
	put(&groups->successes, key, get(&groups->successes, key, 0) + 1);
	if (groups->successes.n >= groups->n_successes_swept + SWEEP_EVERY)
		sweep_successes(edition, &arena);
	shk_arena_fini(&arena);
}

/* --- changes of a pod ------------------------------------------------------------------------ */

static bool joins_late(const struct shk_edition *edition, const struct shk_pod *old,
		       const struct shk_pod_group *group)
{
	if (!group || (!old->node_name && !shk_edition_alloc(edition, old->uid)))
		return false;
	return old->has_joined_late || !old->group || old->group->fault ||
	       old->group->size != group->size || strcmp(old->group->key, group->key) != 0;
}

void shk_world_group_member(struct shk_world *world, const struct shk_pod_object *old,
			    struct shk_pod_object *pod)
{
	const struct shk_pod *latest = &(pod ? pod : old)->pod;
	const char *uid = latest->uid;

	if (!pod)
		remember_success(world->next, latest);
	else if (old && old != pod)
		pod->pod.has_joined_late = joins_late(world->next, &old->pod, pod->pod.group);
	if (pod && !old)
		note_cpu_member(world, &pod->pod);
	shk_world_count_loss(world, old ? &old->pod : NULL, pod ? &pod->pod : NULL);
	shk_world_sum_pod(world, uid, pod ? &pod->pod : NULL);
	follow_gpu_member(world, uid, pod);
}

/* --- in the edition -------------------------------------------------------------------------- */

static int64_t find_min_count(const void *context, const struct shk_pod *pod)
{
	const struct shk_edition_groups *groups = context;
	char key[KEY_SIZE];

	return get(&groups->min_counts,
		   api_key_of(key, pod->group->api, pod->namespace_, pod->group->name),
		   groups->are_hidden ? 0 : SHK_GROUP_SIZE_UNKNOWN);
}

static struct shk_group_history find_whole_history(const void *context, const struct shk_pod *pod)
{
	const struct shk_edition_groups *groups = context;
	const struct lineage lineage = find_lineage(groups, pod);
	struct shk_group_history history = find_history(groups, pod);

	history.former_size = lineage.size;
	history.leaving_until_s = lineage.leaving_until_s;
	history.departed_s = lineage.departed_s;
	if (pod->group->is_of_job && !groups->are_jobs_listed)
		history.jobs_due_s = groups->jobs_due_s;
	return history;
}

static int64_t count_deleted_successes(const void *context, const struct shk_pod *pod)
{
	const struct shk_edition_groups *groups = context;
	char key[KEY_SIZE];

	return get(&groups->successes, controller_key_of(key, pod), 0);
}

struct shk_group_census *shk_edition_group_census(const struct shk_edition *edition, int64_t now_s,
						  struct shk_arena *arena)
{
	struct shk_group_census *census = shk_group_census_new(&edition->view, now_s, arena);
	const struct shk_pod *const *pods = shk_edition_pods(edition, arena);

	for (size_t i = 0; i < edition->pods.n; i++) {
		if (pods[i]->group)
			shk_group_census_add(census, pods[i],
					     pods[i]->node_name ||
						 shk_edition_alloc(edition, pods[i]->uid));
	}
	return census;
}

struct shk_group_source shk_edition_groups_source(const struct shk_edition_groups *groups)
{
	return (struct shk_group_source){.min_count = find_min_count,
					 .context = groups,
					 .n_deleted_successes = count_deleted_successes,
					 .history = find_whole_history,
					 .sums = shk_edition_group_sums,
					 .job = shk_edition_job_size,
					 .sums_context = groups};
}

void shk_edition_groups_copy(struct shk_edition_groups *ret_copy,
			     const struct shk_edition_groups *from)
{
	ret_copy->are_hidden = from->are_hidden;
	ret_copy->are_jobs_listed = from->are_jobs_listed;
	ret_copy->jobs_due_s = from->jobs_due_s;
	ret_copy->n_successes_swept = from->n_successes_swept;
	shk_index_copy(&ret_copy->members, &from->members);
	shk_index_copy(&ret_copy->histories, &from->histories);
	shk_index_copy(&ret_copy->successes, &from->successes);
	shk_index_copy(&ret_copy->min_counts, &from->min_counts);
	shk_index_copy(&ret_copy->parts, &from->parts);
	shk_index_copy(&ret_copy->jobs, &from->jobs);
	shk_index_copy(&ret_copy->sums, &from->sums);
	shk_index_copy(&ret_copy->lineages, &from->lineages);
	shk_index_copy(&ret_copy->losses, &from->losses);
}

void shk_edition_groups_fini(struct shk_edition_groups *groups)
{
	shk_index_fini(&groups->min_counts);
	shk_index_fini(&groups->parts);
	shk_index_fini(&groups->jobs);
	shk_index_fini(&groups->sums);
	shk_index_fini(&groups->lineages);
	shk_index_fini(&groups->losses);
	shk_index_fini(&groups->members);
	shk_index_fini(&groups->histories);
	shk_index_fini(&groups->successes);
}
