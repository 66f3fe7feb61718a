#include "shared_claims.h"

#include "gaps.h"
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

static enum shk_status store_from(const struct shk_env *env, struct shk_alloc *alloc, int64_t at_s,
				  struct shk_error *err)
{
	alloc->counted_s = shk_gap_charge_end_s(env, alloc, at_s);
	return env->ledger ? shk_ledger_alloc_recharge(env->ledger, alloc, err) : SHK_OK;
}

enum shk_status shk_charges_store(const struct shk_env *env, struct shk_alloc *alloc,
				  struct shk_error *err)
{
	return store_from(env, alloc, 0, err);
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
				 const char *node, int64_t at_s, struct shk_error *err)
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
		struct shk_alloc alloc = *payments[i].alloc;

		if (payments[i].alloc == allocs[i])
			continue;
		status = store_from(env, &alloc, at_s, err);
		if (!status)
			shk_world_alloc_charge(world, &alloc);
	}
	shk_arena_fini(&scratch);
	return status;
}

enum shk_status shk_charges_end(struct shk_world *world, const struct shk_env *env,
				const struct shk_alloc *alloc, enum shk_end_reason reason,
				int64_t finished_s, struct shk_error *err)
{
	int64_t end_s = shk_gap_charge_end_s(env, alloc, finished_s);
	struct shk_arena scratch = {0};
	const char *node;
	enum shk_status status = shk_ledger_alloc_end(env->ledger, alloc->uid, reason, end_s, err);

	if (status)
		return status;
	node = alloc->claims.n > 0 ? shk_arena_strdup(&scratch, alloc->node) : NULL;
	if (reason != SHK_END_VOIDED) {
		const struct shk_ended_pod pod = shk_ended_pod_of(alloc, reason, end_s, &scratch);

		shk_world_pod_ended(world, &pod, env->now_s);
	}
	/* It was there a moment ago. A voided allocation is not billed, so it spends no budget. */
	(void)shk_world_alloc_end(world, alloc->uid, reason == SHK_END_VOIDED ? 0 : end_s);
	if (node)
		status = shk_charges_move(world, env, node, end_s, err);
	shk_arena_fini(&scratch);
	return status;
}
