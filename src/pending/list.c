#include "shikiri/pending/list.h"

#include "least_charge.h"
#include "shikiri/core/request.h"

static bool is_pending(const struct shk_edition *edition, const struct shk_pod *pod)
{
	return !pod->deleting && !shk_pod_is_ended(pod) &&
	       shk_pod_is_managed(pod, &edition->view) && !shk_edition_alloc(edition, pod->uid);
}

struct shk_pending_list shk_pending_list(const struct shk_edition *edition, struct shk_arena *arena)
{
	struct shk_object **all = shk_index_all(&edition->unassigned, arena);
	struct shk_pending_list list = {
	    .items = SHK_NEW_ARRAY(arena, edition->unassigned.n, const struct shk_pod_object *)};

	for (size_t i = 0; i < edition->unassigned.n; i++) {
		const struct shk_pod_object *object = (const struct shk_pod_object *)all[i];

		if (!is_pending(edition, &object->pod))
			continue;
		list.items[list.n++] = object;
		if (!object->pod.gated) {
			list.items[list.n - 1] = list.items[list.n_ungated];
			list.items[list.n_ungated++] = object;
		}
	}
	return list;
}

static bool is_first_user(void *paid, const struct shk_device_request *request)
{
	return *request->key == '\0' || shk_map_add(paid, request->key, 0);
}

const int64_t *shk_pending_requested_gpus(const struct shk_view *view,
					  const struct shk_pod *const *pods, size_t n,
					  struct shk_arena *arena)
{
	int64_t *parts = SHK_NEW_ARRAY(arena, n, int64_t);
	struct shk_arena scratch = {0};
	struct least_charges charges;
	struct shk_map paid;

	if (n == 0)
		return parts;
	least_charges_init(&charges, view, &scratch);
	least_charges_take_largest(&charges);
	shk_map_init(&paid, &scratch, 0);
	for (size_t i = 0; i < n; i++) {
		struct shk_claim claim;

		shk_claim_build(view, pods[i], &scratch, &claim);
		parts[i] = least_charge(&charges, &claim, is_first_user, &paid)
			       .charge.parts[SHK_UNIT_GPU_EQUIVALENTS];
	}
	shk_arena_fini(&scratch);
	return parts;
}
