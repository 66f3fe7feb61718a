#include "live.h"

#include <stdlib.h>
#include <string.h>

/* More pods than that don't go between two lists; if they do, late news of one is believed. */
#define TOMBSTONES_MAX ((size_t)65536)
#define TOMBSTONES_MS  (INT64_C(15) * 60 * 1000)

/* All that is copied with one pointer. */
static const size_t indexes[] = {
    offsetof(struct shk_live, resting),         offsetof(struct shk_live, blamed),
    offsetof(struct shk_live, reshaping),       offsetof(struct shk_live, missing),
    offsetof(struct shk_live, tombstones[0]),   offsetof(struct shk_live, tombstones[1]),
    offsetof(struct shk_live, unwritten_ends),  offsetof(struct shk_live, stuck),
    offsetof(struct shk_live, sharing_changes), offsetof(struct shk_live, deleted_nodes),
    offsetof(struct shk_live, evictions),       offsetof(struct shk_live, rejecting),
};

#define N_INDEXES (sizeof indexes / sizeof indexes[0])

void shk_live_copy(struct shk_live *ret_copy, const struct shk_live *from)
{
	*ret_copy = *from;
	for (size_t i = 0; i < N_INDEXES; i++)
		shk_index_copy((void *)((char *)ret_copy + indexes[i]),
			       (const void *)((const char *)from + indexes[i]));
}

void shk_live_end(struct shk_live *copy, struct shk_live *kept)
{
	struct shk_live old = kept ? *kept : *copy;

	if (kept)
		*kept = *copy;
	shk_live_fini(&old);
}

void shk_live_fini(struct shk_live *live)
{
	for (size_t i = 0; i < N_INDEXES; i++)
		shk_index_fini((void *)((char *)live + indexes[i]));
}

bool shk_live_is_listed(const struct shk_live *live)
{
	const unsigned needed = (1U << SHK_KUBE_NEEDED_COUNT) - 1;

	return (live->listed & needed) == needed;
}

void shk_live_resync(struct shk_live *live, uint64_t resync)
{
	live->resync = resync;
	live->listed &= ~SHK_RESYNCED_KINDS;
}

const char *shk_live_cause(const struct shk_live *live)
{
	if (live->awaited && shk_live_is_listed(live))
		return SHK_CAUSE_RESOURCES;
	if (!live->reconciled)
		return SHK_CAUSE_UNLISTED;
	if (live->owes)
		return SHK_CAUSE_OWED;
	return live->ready ? NULL : SHK_CAUSE_UNRESOLVED;
}

/* --- what began ------------------------------------------------------------------------------ */

static void free_since(struct shk_object *object)
{
	free(object);
}

void shk_live_since(struct shk_index *index, const struct shk_since_object *since, const char *name)
{
	size_t size = strlen(name) + 1;
	struct shk_since_object *kept = shk_object_alloc(sizeof *kept + size, free_since);

	kept->ms = since->ms;
	kept->layout = since->layout;
	kept->product = since->product;
	kept->offered_nothing = since->offered_nothing;
	kept->overlaps = since->overlaps;
	memcpy(kept->name, name, size);
	shk_index_put(index, kept->name, &kept->head);
	shk_object_unref(&kept->head);
}

/* --- pods that are gone --------------------------------------------------------------------- */

static void remember(struct shk_index *uids, const char *uid)
{
	struct shk_name_object *name = shk_name_object_new(uid);

	shk_index_put(uids, name->name, &name->head);
	shk_object_unref(&name->head);
}

void shk_live_miss(struct shk_live *live, const char *uid)
{
	remember(&live->missing, uid);
}

void shk_live_owe_end(struct shk_live *live, const char *uid, int64_t finished_s)
{
	shk_live_since(&live->unwritten_ends, &(struct shk_since_object){.ms = finished_s * 1000},
		       uid);
}

int64_t shk_live_owed_finish_s(const struct shk_live *live, const char *uid)
{
	const struct shk_since_object *end =
	    (struct shk_since_object *)shk_index_get(&live->unwritten_ends, uid);

	return end ? end->ms / 1000 : 0;
}

void shk_live_bury(struct shk_live *live, const char *uid)
{
	if (live->tombstones[0].n < TOMBSTONES_MAX)
		remember(&live->tombstones[0], uid);
}

bool shk_live_is_buried(const struct shk_live *live, const char *uid)
{
	return shk_index_get(&live->tombstones[0], uid) || shk_index_get(&live->tombstones[1], uid);
}

void shk_live_exhume(struct shk_live *live)
{
	shk_index_fini(&live->tombstones[0]);
	shk_index_fini(&live->tombstones[1]);
}

void shk_live_forget_buried(struct shk_live *live, int64_t now_ms)
{
	if (now_ms < live->next_burial_ms)
		return;
	if (!live->reconciled) /* a standby never writes them; without one, a row only lingers */
		shk_index_fini(&live->unwritten_ends);
	shk_index_fini(&live->tombstones[1]);
	live->tombstones[1] = live->tombstones[0];
	live->tombstones[0] = (struct shk_index){0};
	live->next_burial_ms = now_ms + TOMBSTONES_MS;
}
