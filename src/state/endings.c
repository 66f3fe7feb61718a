#include "endings.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/leaving.h"
#include "shikiri/ledger/ended_pods.h"
#include "shikiri/mirror/history.h"
#include "shikiri/state/terminating.h"

/* The API server may refuse an eviction. A deletion after this long has another cause. */
#define EXPECTED_MS INT64_C(60000)

struct expected_eviction {
	struct shk_object head;
	enum shk_end_reason reason;
	int64_t until_ms;
	char uid[];
};

void shk_ending_expect(struct shk_step *step, const char *uid, enum shk_end_reason reason)
{
	size_t size = strlen(uid) + 1;
	struct expected_eviction *expected;

	if (!step->live || !shk_edition_pod(step->world.next, uid))
		return; /* only the pod's removal clears the entry */
	expected = shk_object_alloc(sizeof *expected + size, shk_object_free);
	expected->reason = reason;
	expected->until_ms = step->env->now_ms + EXPECTED_MS;
	memcpy(expected->uid, uid, size);
	shk_index_put(&step->live->evictions, expected->uid, &expected->head);
	shk_object_unref(&expected->head);
}

enum shk_status shk_evicting_run(struct shk_step *step, struct shk_command *command,
				 struct shk_error *)
{
	shk_ending_expect(step, command->release.uid, command->release.end_reason);
	return SHK_OK;
}

/* --- the reason ------------------------------------------------------------------------------ */

static bool is_node_lost(const struct shk_edition *edition, const char *name)
{
	const struct shk_node_facts *node = shk_edition_node_facts(edition, name);

	return !node || (!node->ready && !node->ready_unreported);
}

enum shk_end_reason shk_ending_reason(const struct shk_edition *edition,
				      const struct shk_live *live, int64_t now_ms,
				      const struct shk_alloc *alloc, const struct shk_pod *pod)
{
	const struct expected_eviction *expected =
	    live ? (struct expected_eviction *)shk_index_get(&live->evictions, alloc->uid) : NULL;
	enum shk_end_reason stated = pod ? pod->disruption : SHK_END_NONE;

	if (alloc->end_reason)
		return alloc->end_reason;
	if (pod && !pod->deleting && pod->phase == SHK_PHASE_SUCCEEDED)
		return SHK_END_COMPLETED;
	if (stated && stated != SHK_END_EVICTED)
		return stated;
	if (pod && !pod->deleting && pod->phase == SHK_PHASE_FAILED)
		return SHK_END_FAILED;
	if (expected && now_ms <= expected->until_ms)
		return expected->reason;
	if (is_node_lost(edition, alloc->node))
		return SHK_END_NODE_LOST;
	if (stated)
		return stated;
	return pod ? SHK_END_DELETED : SHK_END_UNKNOWN;
}

enum shk_end_reason shk_step_ending_reason(const struct shk_step *step,
					   const struct shk_alloc *alloc, const struct shk_pod *pod)
{
	return shk_ending_reason(step->world.next, step->live, step->env->now_ms, alloc, pod);
}

enum shk_end_reason shk_terminating_reason(const struct shk_edition *edition,
					   const struct shk_alloc *alloc)
{
	if (!shk_alloc_is_deleted(alloc))
		return SHK_END_NONE;

	const struct shk_pod_object *pod = shk_edition_pod(edition, alloc->uid);

	return shk_ending_reason(edition, NULL, 0, alloc, pod ? &pod->pod : NULL);
}

enum shk_status shk_ending_keep(struct shk_step *step, const char *uid, enum shk_end_reason reason,
				struct shk_error *err)
{
	const struct shk_alloc *alloc = shk_edition_holding(step->world.next, uid);

	if (!alloc || alloc->end_reason)
		return SHK_OK;
	if (shk_end_reason_is_eviction(reason) && !step->state->ledger_down &&
	    !step->writes_nothing &&
	    (shk_step_write(step, err) ||
	     shk_ledger_alloc_ending(step->env->ledger, uid, reason, err)))
		return err->status;
	shk_world_alloc_ending(&step->world, uid, reason);
	return SHK_OK;
}

/* --- pods that have ended -------------------------------------------------------------------- */

struct loader {
	struct shk_world *world;
	int64_t now_s;
};

static void load_pod(void *context, const struct shk_ended_pod *pod)
{
	const struct loader *loader = context;

	shk_world_pod_ended(loader->world, pod, loader->now_s);
}

enum shk_status shk_history_load(struct shk_world *world, const struct shk_env *env,
				 struct shk_error *err)
{
	shk_world_history_clear(world);
	return shk_ledger_ended_pods_visit(env->ledger, env->now_s - SHK_HISTORY_EVICTIONS_S,
					   load_pod, &(struct loader){world, env->now_s}, err);
}

/* A force-deleted pod has no record until its allocation ends. */
static const struct shk_ended_pod *find_force_deleted(struct shk_step *step,
						      const struct shk_pod_name_input *name)
{
	const struct shk_edition *edition = step->world.next;
	struct shk_object **all = shk_index_all(&edition->lingers, &step->arena);
	struct shk_ended_pod *pod = NULL;

	for (size_t i = 0; i < edition->lingers.n; i++) {
		const struct shk_alloc *alloc =
		    shk_edition_holding(edition, ((struct shk_linger_object *)all[i])->uid);

		if (!alloc || strcmp(alloc->name, name->name) != 0 ||
		    strcmp(alloc->namespace_, name->namespace_) != 0 ||
		    (pod && pod->bound_s > alloc->since_s))
			continue;
		pod = SHK_NEW(&step->arena, struct shk_ended_pod);
		*pod = shk_ended_pod_of(alloc, shk_step_ending_reason(step, alloc, NULL), 0,
					&step->arena);
	}
	return pod;
}

/* The struct comes first, and points to the texts behind it. */
static void pack(const struct shk_ended_pod *pod, struct shk_arena *scratch, struct shk_buf *out)
{
	struct shk_block block = {.used = sizeof *pod};
	struct shk_ended_pod packed;

	(void)shk_block_ended_pod(&block, pod);
	shk_buf_add(out, shk_arena_alloc(scratch, block.used), block.used);
	block = (struct shk_block){.base = out->data, .used = sizeof *pod};
	packed = shk_block_ended_pod(&block, pod);
	memcpy(out->data, &packed, sizeof packed);
}

enum shk_status shk_ended_pod_run(struct shk_step *step, struct shk_command *command,
				  struct shk_error *err)
{
	const struct shk_pod_name_input *name = &command->gone;
	const struct shk_ended_pod *lingering = find_force_deleted(step, name);
	const struct shk_ended_pod *pod = NULL;

	if (step->state->ledger_down) {
		shk_command_fail(command, SHK_E_UNAVAILABLE, "%s", SHK_CAUSE_LEDGER);
		return SHK_OK;
	}
	if (shk_ledger_ended_pod(step->env->ledger, name->namespace_, name->name, &step->arena,
				 &pod, err))
		return err->status;
	if (lingering && (!pod || lingering->bound_s >= pod->bound_s))
		pod = lingering;
	if (pod)
		pack(pod, &step->arena, &command->result.body);
	return SHK_OK;
}
