#include "conversation.h"
#include "devices.h"
#include "endings.h"
#include "nodes.h"
#include "nominations.h"
#include "pods.h"
#include "shikiri/mirror/rejections.h"

#include <stdlib.h>

#define MOST_ENDS ((size_t)256) /* of vanished pods in one transaction */

/* --- pods that linger ------------------------------------------------------------------------ */

/* When the time is over that the pod was given to end; with its machine it is over at once. */
static int64_t end_of(const struct shk_linger_object *linger, const struct shk_node_facts *node)
{
	if (!node || !shk_str_equals(linger->node_uid, node->uid ? node->uid : ""))
		return 0;
	return node->ready && linger->end_ms >= 0 ? linger->end_ms : INT64_MAX;
}

static enum shk_status look_after(struct shk_step *step, const struct shk_linger_object *linger,
				  struct shk_error *err)
{
	const struct shk_alloc_object *row = shk_edition_alloc(step->world.next, linger->uid);
	struct shk_live *live = step->live;
	const struct shk_node_facts *node;
	int64_t end_ms;

	if (!row) {
		shk_world_linger_end(&step->world, linger->uid);
		return SHK_OK;
	}
	node = shk_edition_node_facts(step->world.next, row->alloc.node);
	end_ms = end_of(linger, node);
	if (end_ms <= step->env->now_ms)
		return shk_step_alloc_end(step, &row->alloc,
					  shk_step_ending_reason(step, &row->alloc, NULL), err);
	if (node->ready != (linger->end_ms >= 0))
		shk_step_linger(step, &row->alloc);
	else if (end_ms < live->next_look_ms)
		live->next_look_ms = end_ms;
	return SHK_OK;
}

/* There may be thousands of them, so they are looked at when one is due, or a node has changed; and
 * so many end at once that others get their turn. */
static enum shk_status end_lingering(struct shk_step *step, struct shk_error *err)
{
	const struct shk_index *lingers = &step->world.next->lingers;
	struct shk_live *live = step->live;
	enum shk_status status = SHK_OK;
	struct shk_object **all;
	size_t n = lingers->n;
	size_t i = 0;

	if (n == 0 || step->env->now_ms < live->next_look_ms)
		return SHK_OK;
	live->next_look_ms = INT64_MAX;
	all = shk_index_all(lingers, &step->arena);
	while (i < n && n - lingers->n < MOST_ENDS && !status)
		status = look_after(step, (struct shk_linger_object *)all[i++], err);
	if (i < n || status)
		live->next_look_ms = 0;
	return status;
}

/* --- after the ledger was brought together with the cluster ---------------------------------- */

static enum shk_status review_row(struct shk_step *step, const struct shk_alloc *row,
				  struct shk_error *err)
{
	const struct shk_binding *binding = shk_bindings_find(&step->state->bindings, row->uid);

	if (!shk_edition_pod(step->world.next, row->uid)) {
		if (!shk_edition_linger(step->world.next, row->uid))
			shk_step_linger(step, row);
		return SHK_OK;
	}
	shk_binding_watch(step, row, step->env->now_ms);
	/* A POST of the last run may land yet, unless it is this run's that is under way. */
	if (row->state != SHK_ALLOC_RESERVED ||
	    (binding &&
	     (binding->phase == SHK_BINDING_POSTING || binding->phase == SHK_BINDING_CHECKING)))
		return SHK_OK;
	return shk_step_alloc_move(step, row, SHK_ALLOC_UNKNOWN, err);
}

static enum shk_status review(struct shk_step *step, struct shk_error *err)
{
	size_t n = step->world.next->allocs.n;
	struct shk_object **rows = shk_index_all(&step->world.next->allocs, &step->arena);
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < n && !status; i++)
		status = review_row(step, &((struct shk_alloc_object *)rows[i])->alloc, err);
	if (status)
		return status;
	step->live->reviewed = true;
	step->live->reviewed_ms = step->env->now_ms;
	return SHK_OK;
}

static void become_ready(struct shk_step *step)
{
	struct shk_live *live = step->live;

	if (live->ready || !live->reviewed || live->awaited || step->state->ledger_down ||
	    !shk_bindings_are_asked(step))
		return;
	live->ready = true;
	shk_world_not_ready(&step->world, NULL);
}

static void end_bars(struct shk_step *step)
{
	size_t n = step->world.next->barred.n;
	struct shk_object **all = shk_index_all(&step->world.next->barred, &step->arena);

	for (size_t i = 0; i < n; i++) {
		const struct shk_bar_object *bar = (struct shk_bar_object *)all[i];

		if (bar->until_ms <= step->env->now_ms)
			shk_world_bar_end(&step->world, shk_arena_strdup(&step->arena, bar->uid));
	}
}

enum shk_status shk_tick_run(struct shk_step *step, struct shk_command *, struct shk_error *err)
{
	enum shk_status status;

	become_ready(step);
	shk_bindings_tick(step);
	shk_nodes_tick(step);
	shk_nominations_tick(step);
	shk_claims_tick(step);
	end_bars(step);
	shk_world_expire_rejections(&step->world, step->env->now_ms, &step->arena);
	status = shk_pods_miss(step, err);
	if (!status)
		status = end_lingering(step, err);
	if (!status && step->live->reconciled && !step->live->reviewed)
		status = review(step, err);
	return status;
}
