#include "shikiri/core/running_groups.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/pod_group.h"

struct shk_running_groups {
	const struct shk_view *view;
	struct shk_arena *arena;
	struct shk_map by_key; /* "namespace/key" -> index of items */
	struct shk_map by_uid; /* likewise; only for groups of several pods */
	struct shk_running_group *items;
	size_t cap;
};

static void add_pod(struct shk_running_groups *groups, const struct shk_pod *pod,
		    const struct shk_node *node)
{
	const struct shk_alloc *alloc = pod->group ? shk_node_alloc_of(node, pod) : NULL;
	uint32_t at = (uint32_t)groups->by_key.n;
	struct shk_running_group *group;
	const char *key =
	    alloc && !pod->deleting ? shk_pod_gang_key(groups->view, pod, groups->arena) : NULL;

	if (!key)
		return;
	if (!shk_map_find(&groups->by_key, key, &at)) {
		groups->items = shk_arena_grow(groups->arena, groups->items, at, &groups->cap,
					       sizeof *groups->items);
		groups->items[at] = (struct shk_running_group){0};
		(void)shk_map_add(&groups->by_key, key, at);
	}
	group = &groups->items[at];
	group->members = shk_arena_grow(groups->arena, group->members, group->n, &group->cap,
					sizeof *group->members);
	group->members[group->n++] = (struct shk_running_member){pod, alloc};
}

static int by_age(const void *a, const void *b)
{
	return shk_pod_compare_age(((const struct shk_running_member *)a)->pod,
				   ((const struct shk_running_member *)b)->pod);
}

static void keep_oldest(struct shk_running_groups *groups, uint32_t at)
{
	struct shk_running_group *group = &groups->items[at];
	int64_t size;

	shk_sort(group->members, group->n, group->n, sizeof *group->members, by_age);
	size = shk_pod_group_size(groups->view, group->members[0].pod);
	if (size > SHK_GROUP_SIZE_MAX)
		size = SHK_GROUP_SIZE_MAX;
	if (group->n > (size_t)size)
		group->n = (size_t)size;
	for (size_t i = 0; i < group->n && group->n > 1; i++)
		(void)shk_map_add(&groups->by_uid, group->members[i].pod->uid, at);
}

struct shk_running_groups *shk_running_groups_new(const struct shk_pod_index *index,
						  struct shk_arena *arena)
{
	struct shk_running_groups *groups = SHK_NEW(arena, struct shk_running_groups);

	groups->view = index->view;
	groups->arena = arena;
	shk_map_init(&groups->by_key, arena, 0);
	shk_map_init(&groups->by_uid, arena, 0);
	for (size_t i = 0; i < index->view->n_nodes; i++) {
		for (size_t k = 0; k < index->by_node[i].n; k++)
			add_pod(groups, index->by_node[i].items[k], index->view->nodes[i]);
	}
	for (uint32_t i = 0; i < groups->by_key.n; i++)
		keep_oldest(groups, i);
	return groups;
}

const struct shk_running_group *shk_running_group_of(const struct shk_running_groups *groups,
						     const struct shk_pod *pod)
{
	uint32_t at;

	return groups && pod->group && shk_map_find(&groups->by_uid, pod->uid, &at)
		   ? &groups->items[at]
		   : NULL;
}

bool shk_pods_share_group(const struct shk_pod *a, const struct shk_pod *b)
{
	return a->group && b->group && !a->group->fault && !b->group->fault &&
	       strcmp(a->namespace_, b->namespace_) == 0 &&
	       strcmp(a->group->key, b->group->key) == 0;
}
