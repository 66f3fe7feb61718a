#include "shikiri/core/pod_group.h"

#include <stdio.h>

#include "shikiri/base/units.h"
#include "shikiri/core/request.h"

#define KEY_SIZE 384 /* a namespace and a name */

int64_t shk_native_group_size(const struct shk_native_group *group)
{
	if (group->fault || group->min_count > SHK_GROUP_SIZE_MAX)
		return SHK_GROUP_SIZE_MAX + 1;
	return group->api && group->min_count == 0 ? 1 : group->min_count;
}

struct native_list {
	struct shk_map sizes; /* by "api/namespace/name" */
	struct shk_group_source rest;
	bool has_native;
};

static int64_t min_count_in(const struct shk_group_source *source, const struct shk_pod *pod)
{
	return source->min_count ? source->min_count(source->context, pod) : 0;
}

static int64_t find_listed(const void *context, const struct shk_pod *pod)
{
	const struct native_list *list = context;
	char key[KEY_SIZE];
	uint32_t size;

	(void)snprintf(key, sizeof key, "%d/%s/%s", (int)pod->group->api, pod->namespace_,
		       pod->group->name);
	if (shk_map_find(&list->sizes, key, &size))
		return size;
	if (list->rest.min_count)
		return min_count_in(&list->rest, pod);
	return list->has_native ? SHK_GROUP_SIZE_UNKNOWN : 0;
}

static int64_t count_deleted_in_rest(const void *context, const struct shk_pod *pod)
{
	const struct shk_group_source *rest = &((const struct native_list *)context)->rest;

	return rest->n_deleted_successes ? rest->n_deleted_successes(rest->context, pod) : 0;
}

void shk_view_add_native_groups(struct shk_view *view, const struct shk_native_group *groups,
				size_t n, struct shk_arena *arena)
{
	if (n == 0)
		return;

	struct native_list *list = SHK_NEW(arena, struct native_list);

	list->rest = view->groups;
	shk_map_init(&list->sizes, arena, n);
	for (size_t i = 0; i < n; i++) {
		list->has_native |= groups[i].api == SHK_GROUP_API_NATIVE;
		(void)shk_map_add(&list->sizes,
				  shk_arena_printf(arena, "%d/%s/%s", (int)groups[i].api,
						   groups[i].namespace_, groups[i].name),
				  (uint32_t)shk_native_group_size(&groups[i]));
	}
	view->groups = (struct shk_group_source){.min_count = find_listed,
						 .context = list,
						 .n_deleted_successes = count_deleted_in_rest};
}

bool shk_pod_group_is_ignored(const struct shk_view *view, const struct shk_pod *pod)
{
	return pod->group && pod->group->inferred_from &&
	       !(view->policy->queue.infer_groups & pod->group->inferred_from);
}

bool shk_pod_is_grouped(const struct shk_view *view, const struct shk_pod *pod)
{
	return pod->group && !shk_pod_group_is_ignored(view, pod);
}

bool shk_pod_group_may_fall_back(const struct shk_pod_group *group)
{
	return group->inferred_from || shk_str_starts(group->key, SHK_GROUP_KEY_KUEUE) ||
	       shk_str_starts(group->key, SHK_GROUP_KEY_REPLICA);
}

/* Such a group is never invalid: with a size that is too large, its pods are single pods. */
static int64_t undeclared_size(const struct shk_view *view, const struct shk_pod *pod)
{
	int64_t min_member = pod->group->api ? min_count_in(&view->groups, pod) : 0;

	if (shk_pod_group_is_ignored(view, pod))
		return 0;
	if (min_member == 0 || min_member == SHK_GROUP_SIZE_UNKNOWN)
		return pod->group->size;
	return min_member <= SHK_GROUP_SIZE_MAX ? min_member : 0;
}

static int64_t stated_size(const struct shk_view *view, const struct shk_pod *pod)
{
	if (pod->group->inferred_from)
		return undeclared_size(view, pod);
	return pod->group->size > 0 ? pod->group->size : min_count_in(&view->groups, pod);
}

static bool is_too_large(int64_t size)
{
	return size > SHK_GROUP_SIZE_MAX && size != SHK_GROUP_SIZE_UNKNOWN &&
	       size != SHK_GROUP_SIZE_INFERRED;
}

const char *shk_pod_group_fault(const struct shk_view *view, const struct shk_pod *pod)
{
	if (!pod->group)
		return NULL;
	if (pod->group->fault)
		return pod->group->fault;
	if (pod->group->topology && shk_pod_group_is_ignored(view, pod))
		return "annotation shikiri.dev/pod-group-topology needs "
		       "shikiri.dev/pod-group-size, "
		       "because the policy's queue.inferGroups does not list this kind of workload";
	return is_too_large(stated_size(view, pod))
		   ? "the pod's PodGroup cannot be read, or its minCount is above 1024"
		   : NULL;
}

int64_t shk_pod_group_declared_size(const struct shk_view *view, const struct shk_pod *pod)
{
	int64_t size = pod->group && !pod->group->fault ? stated_size(view, pod) : 0;

	return is_too_large(size) ? 0 : size;
}

const char *shk_pod_group_key(const struct shk_pod *pod, struct shk_arena *arena)
{
	return shk_arena_printf(arena, "%s/%s", pod->namespace_, pod->group->key);
}

const char *shk_pod_gang_key(const struct shk_view *view, const struct shk_pod *pod,
			     struct shk_arena *arena)
{
	return pod->group && shk_pod_group_size(view, pod) > 1 ? shk_pod_group_key(pod, arena)
							       : NULL;
}

int64_t shk_gang_member_size(const struct shk_claim *claim)
{
	int64_t n = 0;

	for (size_t i = 0; i < claim->resources.n; i++)
		n = shk_add_saturated(n, claim->resources.items[i].count);
	return n;
}
