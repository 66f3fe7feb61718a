#include "shikiri/mirror/group_losses.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/core/running_groups.h"

/* It exists while a member runs. */
struct loss {
	struct shk_object head;
	int64_t n_running;
	int64_t devices;
	char key[];
};

static bool runs_as_member(const struct shk_pod *pod)
{
	return pod && pod->group && !pod->group->fault && pod->node_name && !pod->deleting &&
	       !pod->has_joined_late && !shk_pod_is_ended(pod);
}

/* The member starts (+1) or stops (-1). lost_sign says what that does to the group's loss. */
static void count(struct shk_edition *edition, const struct shk_pod *pod, int sign, int lost_sign)
{
	struct shk_arena arena = {0};
	const char *key = shk_pod_group_key(pod, &arena);
	const struct loss *old = (struct loss *)shk_index_get(&edition->groups.losses, key);
	struct loss *loss = shk_object_alloc(sizeof *loss + strlen(key) + 1, shk_object_free);
	struct shk_claim claim;

	shk_claim_build(&edition->view, pod, &arena, &claim);
	memcpy(loss->key, key, strlen(key) + 1);
	loss->n_running = (old ? old->n_running : 0) + sign;
	loss->devices =
	    shk_add_saturated(old ? old->devices : 0, lost_sign * shk_gang_member_size(&claim));
	if (loss->devices < 0)
		loss->devices = 0;
	if (loss->n_running > 0)
		shk_index_put(&edition->groups.losses, loss->key, &loss->head);
	else
		(void)shk_index_remove(&edition->groups.losses, key);
	shk_object_unref(&loss->head);
	shk_arena_fini(&arena);
}

/* A member that has succeeded is no loss, nor is one that runs on with other labels. */
void shk_world_count_loss(struct shk_world *world, const struct shk_pod *old,
			  const struct shk_pod *pod)
{
	if (runs_as_member(old) && runs_as_member(pod) && shk_pods_share_group(old, pod))
		return;
	if (runs_as_member(old))
		count(world->next, old, -1,
		      !pod || pod->deleting || pod->phase == SHK_PHASE_FAILED);
	if (runs_as_member(pod))
		count(world->next, pod, +1, -1);
}

int64_t shk_edition_group_loss(const struct shk_edition *edition, const struct shk_pod *pod,
			       struct shk_arena *arena)
{
	const struct loss *loss =
	    (struct loss *)shk_index_get(&edition->groups.losses, shk_pod_group_key(pod, arena));

	return loss ? loss->devices : 0;
}
