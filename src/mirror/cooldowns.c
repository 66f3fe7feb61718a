#include "shikiri/mirror/cooldowns.h"

#include <stdio.h>
#include <stdlib.h>

#include "shikiri/core/request.h"

#define MAX_GRACE_S INT64_C(86400)

struct cooldown {
	struct shk_object head;
	int64_t evicted_s;
	struct shk_workload_key workload;
};

struct shk_workload_key shk_workload_key_of(const struct shk_pod *pod)
{
	struct shk_workload_key key;

	(void)snprintf(key.text, sizeof key.text, "%.63s/%.63s/%.253s",
		       pod->owner.kind ? pod->owner.kind : "Pod", pod->namespace_,
		       pod->owner.kind ? pod->owner.name : pod->name);
	return key;
}

static const struct cooldown *find(const struct shk_edition *edition, const char *workload)
{
	return (const struct cooldown *)shk_index_get(&edition->cooldowns, workload);
}

/* A replacement may be created only after the evicted pod's grace period. */
int64_t shk_edition_cooldown_end_s(const struct shk_edition *edition, const struct shk_pod *pod)
{
	if (edition->cooldowns.n == 0)
		return 0;
	const struct shk_workload_key key = shk_workload_key_of(pod);
	const struct cooldown *found = find(edition, key.text);
	const struct shk_band *band =
	    shk_tenancy_band(edition->view.tenancy, shk_pod_priority(pod, &edition->view));

	if (!found || !band || band->max_idle_ms == 0)
		return 0;
	return found->evicted_s + band->max_idle_ms / 1000 +
	       (pod->grace_s < MAX_GRACE_S ? pod->grace_s : MAX_GRACE_S);
}

void shk_world_cooldown(struct shk_world *world, const char *workload, int64_t evicted_s)
{
	const struct cooldown *known = find(world->next, workload);
	struct cooldown *added;

	if (known && known->evicted_s >= evicted_s)
		return;
	added = shk_object_alloc(sizeof *added, shk_object_free);
	added->evicted_s = evicted_s;
	(void)snprintf(added->workload.text, sizeof added->workload.text, "%s", workload);
	shk_index_put(&world->next->cooldowns, added->workload.text, &added->head);
	shk_object_unref(&added->head);
	world->changed = true;
}

int64_t shk_world_expire_cooldowns(struct shk_world *world, int64_t now_s)
{
	const struct shk_documents *documents = &world->next->documents->documents;
	struct shk_index *cooldowns = &world->next->cooldowns;
	struct shk_arena scratch = {0};
	struct shk_object **all = shk_index_all(cooldowns, &scratch);
	int64_t since_s = INT64_MAX;

	for (size_t i = 0; i < documents->n_bands; i++) {
		int64_t max_idle_ms = documents->bands[i].max_idle_ms;
		int64_t band_since_s = now_s - max_idle_ms / 1000 - MAX_GRACE_S;

		if (max_idle_ms > 0 && band_since_s < since_s)
			since_s = band_since_s;
	}
	for (size_t i = cooldowns->n; i > 0; i--) {
		const struct cooldown *cooldown = (const struct cooldown *)all[i - 1];

		if (cooldown->evicted_s < since_s)
			(void)shk_index_remove(cooldowns, cooldown->workload.text);
	}
	shk_arena_fini(&scratch);
	return since_s;
}
