#include "shikiri/core/policy_lists.h"

#include <stdio.h>
#include <string.h>

const char *const shk_group_kind_names[SHK_N_GROUP_KINDS] = {
    "LeaderWorkerSet", "PodGroup", "KubeflowJob", "JobSet", "IndexedJob", "Ray"};

static const char *format_list(const char *const *names, size_t n, struct shk_arena *arena)
{
	size_t size = sizeof "[]";
	size_t at = 1;
	char *text;

	for (size_t i = 0; i < n; i++)
		size += strlen(names[i]) + strlen(", ");
	text = SHK_NEW_ARRAY(arena, size, char);
	text[0] = '[';
	for (size_t i = 0; i < n; i++)
		at += (size_t)snprintf(text + at, size - at, "%s%s", i > 0 ? ", " : "", names[i]);
	text[at] = ']';
	return text;
}

const char *shk_policy_groups_with(const struct shk_policy *policy, unsigned kind,
				   struct shk_arena *arena)
{
	const char *names[SHK_N_GROUP_KINDS];
	size_t n = 0;

	for (size_t bit = 0; bit < SHK_N_GROUP_KINDS; bit++) {
		if ((policy->queue.infer_groups | kind) & (1U << bit))
			names[n++] = shk_group_kind_names[bit];
	}
	/* cppcheck-suppress uninitvar ; Only the first n are read. */
	return format_list(names, n, arena);
}

const char *shk_policy_classes_with(const struct shk_policy *policy, const char *device_class,
				    struct shk_arena *arena)
{
	const size_t n = policy->n_gpu_classes;
	const char **names = SHK_NEW_ARRAY(arena, n + 1, const char *);

	for (size_t i = 0; i < n; i++)
		names[i] = policy->gpu_classes[i];
	names[n] = device_class;
	return format_list(names, n + 1, arena);
}
