#include "shikiri/mirror/nominations.h"

#include "shikiri/base/units.h"
#include "shikiri/core/decide.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/shared_claims.h"

/* A ResourceClaim that has its devices already needs no free ones. */
static int64_t count_needed(const struct shk_hold *hold, const char *resource)
{
	return shk_vector_get(&hold->resources, resource) -
	       shk_claims_waived(&hold->claims, resource);
}

static struct shk_hold make_hold(const struct shk_view *view, const struct shk_pod *pod,
				 const struct shk_node *node, struct shk_arena *arena)
{
	struct shk_claim claim;
	struct shk_hold hold;

	shk_claim_build(view, pod, arena, &claim);
	hold = shk_hold_make(&claim, &(struct shk_identity){0}, node, arena);
	hold.against = hold.priority;
	return hold;
}

/* kube-scheduler counts all nominated pods of at least the same priority. If the GPUs suffice for
 * only one of two equal pods, just the second lacks them, so that the first keeps what was freed.
 */
struct shk_nomination_shortage shk_nomination_shortage(const struct shk_edition *edition,
						       const struct shk_pod *pod,
						       const struct shk_node *node)
{
	struct shk_arena scratch = {0};
	const struct shk_hold own = make_hold(&edition->view, pod, node, &scratch);
	struct shk_amount *asks = SHK_NEW_ARRAY(&scratch, own.resources.n, struct shk_amount);
	struct shk_nomination_shortage shortage;
	struct shk_load load = pod->load;

	for (size_t k = 0; k < own.resources.n; k++) {
		asks[k] = own.resources.items[k];
		asks[k].count = count_needed(&own, asks[k].resource);
	}
	for (size_t i = 0; i < edition->n_claims; i++) {
		const struct shk_hold *hold = &edition->claims[i];
		const struct shk_pod *other;

		if (hold->priority < own.priority || !shk_str_equals(hold->node, own.node))
			continue;
		other = &shk_edition_pod(edition, hold->uid)->pod;
		if (shk_str_equals(hold->uid, own.uid) ||
		    !shk_str_equals(other->nominated_node, own.node))
			continue;
		shk_load_add(&load, &other->load, +1);
		for (size_t k = 0; k < own.resources.n && shk_nomination_precedes(hold, &own); k++)
			asks[k].count =
			    shk_add_saturated(asks[k].count, count_needed(hold, asks[k].resource));
	}
	shortage.lacks_gpus = !shk_node_has_free(node, &(struct shk_vector){asks, own.resources.n});
	shortage.lacks_load = !shk_node_has_room(node, &load);
	shk_arena_fini(&scratch);
	return shortage;
}

static bool has_terminating(const struct shk_edition *edition, const struct shk_node *node)
{
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_pod_object *pod =
		    shk_edition_pod(edition, node->residents[i].alloc->uid);

		if (!pod || pod->pod.deleting)
			return true;
	}
	return false;
}

bool shk_nomination_is_dead(const struct shk_edition *edition, const char *uid)
{
	const struct shk_pod_object *pod = shk_edition_pod(edition, uid);
	const char *name = pod ? pod->pod.nominated_node : NULL;
	const struct shk_node *node = name ? shk_view_node(&edition->view, name) : NULL;

	return node && shk_node_in_service(node->base) && !has_terminating(edition, node) &&
	       shk_nomination_shortage(edition, &pod->pod, node).lacks_gpus;
}
