#include "shared_claims.h"

#include "shikiri/core/shared_claims.h"
#include "shikiri/mirror/history.h"

/* Allocations outlive their Node object; without one, this returns all of them. */
static const struct shk_alloc **allocs_on(struct shk_world *world, const char *name,
					  struct shk_arena *arena, size_t *ret_n)
{
	const struct shk_node *node = name ? shk_view_node(shk_world_settle(world), name) : NULL;
	struct shk_object **all = node ? NULL : shk_index_all(&world->next->allocs, arena);
	size_t n = node ? node->n_residents : world->next->allocs.n;
	const struct shk_alloc **allocs = SHK_NEW_ARRAY(arena, n, const struct shk_alloc *);

	*ret_n = 0;
	for (size_t i = 0; i < n; i++) {
		const struct shk_alloc *alloc =
		    node ? node->residents[i].alloc : &((struct shk_alloc_object *)all[i])->alloc;

		if (alloc->claims.n > 0)
			allocs[(*ret_n)++] = alloc;
	}
	return allocs;
}

enum shk_status shk_charges_store(const struct shk_env *env, struct shk_alloc *alloc,
				  struct shk_error *err)
{
	alloc->counted_s = env->now_s;
	if (!env->ledger)
		return SHK_OK;
	/* Restating the class records the usage so far, at the old charge. */
	if (shk_ledger_alloc_class(env->ledger, alloc->uid, alloc->quota_class, err))
		return err->status;
	return shk_ledger_alloc_amend(env->ledger, alloc, err);
}

enum shk_status shk_charges_replace(struct shk_world *world, const struct shk_env *env,
				    struct shk_alloc alloc, struct shk_error *err)
{
	enum shk_status status = shk_charges_store(env, &alloc, err);

	if (!status)
		shk_world_alloc_charge(world, &alloc);
	return status;
}

enum shk_status shk_charges_move(struct shk_world *world, const struct shk_env *env,
				 const char *node, struct shk_error *err)
{
	const struct shk_claims_payment *payments;
	const struct shk_alloc **allocs;
	enum shk_status status = SHK_OK;
	struct shk_arena scratch;
	size_t n;

	shk_arena_init(&scratch, 0);
	allocs = allocs_on(world, node, &scratch, &n);
	payments = shk_claims_assign_oldest(allocs, n, &scratch);
	for (size_t i = 0; i < n && !status; i++) {
		if (payments[i].alloc != allocs[i])
			status = shk_charges_replace(world, env, *payments[i].alloc, err);
	}
	shk_arena_fini(&scratch);
	return status;
}

enum shk_status shk_charges_end(struct shk_step *step, const struct shk_alloc *alloc,
				enum shk_end_reason reason, struct shk_error *err)
{
	const char *node = alloc->claims.n > 0 ? shk_arena_strdup(&step->arena, alloc->node) : NULL;
	enum shk_status status = shk_ledger_alloc_end(step->env->ledger, alloc->uid, reason, err);

	if (status)
		return status;
	if (reason != SHK_END_VOIDED) {
		const struct shk_ended_pod pod =
		    shk_ended_pod_of(alloc, reason, step->env->now_s, &step->arena);

		shk_world_pod_ended(&step->world, &pod, step->env->now_s);
	}
	(void)shk_world_alloc_end(&step->world, alloc->uid); /* it was there a moment ago */
	return node ? shk_charges_move(&step->world, step->env, node, err) : SHK_OK;
}
