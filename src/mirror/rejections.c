#include "shikiri/mirror/rejections.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/mirror/cooldowns.h"
#include "shikiri/mirror/words.h"

struct record {
	struct shk_object head;
	struct shk_rejections rejections; /* the names are words */
	int64_t until_ms;
	struct shk_workload_key workload;
};

/* kubelet's resource managers report reasons that end in "Error", such as TopologyAffinityError. */
bool shk_pod_was_rejected(const struct shk_pod *pod)
{
	static const char *const reasons[] = {"AppArmor",        "NodeAffinity",
					      "NodePorts",       "PodFeatureUnsupported",
					      "SysctlForbidden", "VolumeAttachmentLimitExceeded"};
	const char *reason = pod->phase_reason;

	if (pod->phase != SHK_PHASE_FAILED || !reason || !pod->node_name)
		return false;
	for (size_t i = 0; i < sizeof reasons / sizeof reasons[0]; i++) {
		if (strcmp(reason, reasons[i]) == 0)
			return true;
	}
	return shk_str_starts(reason, "OutOf") || shk_str_ends(reason, "Error") ||
	       shk_str_ends(reason, "NotSupported");
}

static const struct shk_rejections *find(const void *context, const struct shk_pod *pod)
{
	const struct shk_index *records = context;

	if (records->n == 0)
		return NULL;

	const struct shk_workload_key key = shk_workload_key_of(pod);
	const struct record *record = (struct record *)shk_index_get(records, key.text);

	return record ? &record->rejections : NULL;
}

static void free_record(struct shk_object *object)
{
	const struct shk_rejections *rejections = &((struct record *)object)->rejections;

	for (size_t i = 0; i < rejections->n_nodes; i++)
		shk_word_unref(rejections->nodes[i]);
	free(object);
}

void shk_world_rejection(struct shk_world *world, const struct shk_pod *pod, int64_t now_ms)
{
	const struct shk_rejections *old = find(&world->next->rejections, pod);
	struct record *record = shk_object_alloc(sizeof *record, free_record);
	struct shk_rejections *rejections = &record->rejections;

	for (size_t i = old && old->n_nodes == SHK_REJECTING_NODES; old && i < old->n_nodes; i++) {
		if (strcmp(old->nodes[i], pod->node_name) != 0)
			rejections->nodes[rejections->n_nodes++] = shk_words_get(old->nodes[i]);
	}
	rejections->nodes[rejections->n_nodes++] = shk_words_get(pod->node_name);
	rejections->is_repeated = old != NULL;
	record->until_ms = now_ms + SHK_REJECTION_MS;
	record->workload = shk_workload_key_of(pod);
	shk_index_put(&world->next->rejections, record->workload.text, &record->head);
	shk_object_unref(&record->head);
	world->changed = true;
}

void shk_world_expire_rejections(struct shk_world *world, int64_t now_ms, struct shk_arena *arena)
{
	struct shk_index *records = &world->next->rejections;
	struct shk_object **all = shk_index_all(records, arena);

	for (size_t i = records->n; i > 0; i--) {
		const struct record *record = (struct record *)all[i - 1];

		if (record->until_ms <= now_ms)
			world->changed |= shk_index_remove(
			    records, shk_arena_strdup(arena, record->workload.text));
	}
}

struct shk_rejection_source shk_edition_rejection_source(const struct shk_edition *edition)
{
	return (struct shk_rejection_source){find, &edition->rejections};
}
