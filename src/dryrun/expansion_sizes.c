/* expansion_sizes.c - how many pods the workloads of a dry run have in the cluster. */
#include "expansion.h"

#include "shikiri/base/units.h"

static const char *key_of(const struct expansion *x, const char *namespace_, const char *kind,
			  const char *name)
{
	return shk_arena_printf(x->arena, "%s/%s/%s", namespace_, kind, name);
}

static void count_sizes(struct expansion *x)
{
	const struct shk_plan_cluster *cluster = x->cluster;
	int64_t *of_revision = SHK_NEW_ARRAY(x->arena, cluster->n_pods, int64_t);
	struct shk_map revisions;

	shk_map_init(&revisions, x->arena, 0);
	shk_map_init(&x->sizes, x->arena, 0);
	x->size_of = SHK_NEW_ARRAY(x->arena, cluster->n_pods + 1, int64_t);
	for (size_t i = 0; i < cluster->n_pods; i++) {
		const struct shk_pod *pod = cluster->pods[i];

		if (!pod->owner.kind || pod->deleting || !shk_pod_is_placed(pod))
			continue;

		const char *key = key_of(x, pod->namespace_, pod->owner.kind, pod->owner.name);
		const char *hash = shk_labels_get(&pod->labels, "pod-template-hash");
		const char *revision = hash ? shk_arena_printf(x->arena, "%s/%s", key, hash) : key;
		int64_t n = ++of_revision[shk_map_number(&revisions, revision)];
		int64_t *size = &x->size_of[shk_map_number(&x->sizes, key)];

		*size = shk_max(*size, n);
	}
}

int64_t expansion_present_size(struct expansion *x)
{
	const char *key = key_of(x, x->object.namespace_, x->object.kind, x->object.name);
	uint32_t at;

	if (!x->size_of)
		count_sizes(x);
	return shk_map_find(&x->sizes, key, &at) ? x->size_of[at] : 1;
}
