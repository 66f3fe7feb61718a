/* world_devices.c - what DRA gives out, and to whom. */
#include "world_priv.h"

static void put_slices(struct shk_world *world, struct shk_slices_object *slices)
{
	struct shk_index *index = &world->next->slices;

	world->changed = true;
	world->loosened = true;
	if (slices->n > 0)
		shk_index_put(index, slices->node, &slices->head);
	else
		(void)shk_index_remove(index, slices->node); /* the last has gone */
	shk_world_rejudge(world, slices->node);
	shk_object_unref(&slices->head);
}

static const struct shk_slices_object *slices_of(const struct shk_world *world, const char *node)
{
	return (struct shk_slices_object *)shk_index_get(&world->next->slices, node);
}

void shk_world_slice(struct shk_world *world, struct shk_slice_object *slice)
{
	const struct shk_slices_object *old = slices_of(world, slice->slice.node);

	put_slices(world, shk_slices_object_edit(old, slice->slice.name, slice));
}

void shk_world_slice_gone(struct shk_world *world, const char *node, const char *name)
{
	const struct shk_slices_object *old = slices_of(world, node);

	if (old)
		put_slices(world, shk_slices_object_edit(old, name, NULL));
}

/* A pod may wait for nothing but that we see its claim. */
void shk_world_claim(struct shk_world *world, struct shk_claim_object *claim)
{
	world->changed = true;
	world->loosened = world->loosened || !shk_edition_claim(world->next, claim->key);
	shk_index_put(&world->next->resource_claims, claim->key, &claim->head);
}

void shk_world_claim_gone(struct shk_world *world, const char *key)
{
	if (shk_index_remove(&world->next->resource_claims, key))
		world->changed = true;
}

void shk_world_claims_hidden(struct shk_world *world, bool are_hidden)
{
	if (world->next->hides_claims == are_hidden)
		return;
	world->next->hides_claims = are_hidden;
	world->changed = true;
	world->loosened = true;
}

void shk_world_dra_refusal(struct shk_world *world, const char *cause, int64_t since_s)
{
	world->next->view.dra_refusal = cause;
	world->next->view.dra_refused_s = since_s;
	world->changed = true;
	world->loosened = world->loosened || !cause;
}

void shk_world_bar(struct shk_world *world, const char *uid, const char *node,
		   enum shk_reason reason, int64_t until_ms)
{
	struct shk_index *barred = &world->next->barred;
	struct shk_bar_object *bar =
	    shk_bar_object_new((struct shk_bar_object *)shk_index_get(barred, uid), uid, node);

	world->changed = true;
	bar->reason = reason;
	bar->until_ms = until_ms;
	shk_index_put(barred, bar->uid, &bar->head);
	shk_object_unref(&bar->head);
}

void shk_world_bar_end(struct shk_world *world, const char *uid)
{
	if (shk_index_remove(&world->next->barred, uid)) {
		world->changed = true;
		world->loosened = true;
	}
}
