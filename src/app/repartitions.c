#include "repartitions.h"

#include <string.h>

#include "service_priv.h"
#include "shikiri/core/layout.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/sort.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/mirror/mig_change.h"
#include "shikiri/wire/repartition.h"

#define LISTED_S   3600 /* after a change has finished */
#define SLOW_MS    50
#define CURRENT_MS 1000 /* plans also depend on the time */

static void append_marks(struct shk_repartitions *list, const struct shk_index *marks,
			 struct shk_arena *arena)
{
	struct shk_object **all = shk_index_all(marks, arena);

	for (size_t i = 0; i < marks->n; i++) {
		const struct shk_repartition *change = ((struct shk_mark_object *)all[i])->change;

		if (change)
			list->items[list->n++] = *change;
	}
}

struct shk_repartitions shk_repartitions_stored(const struct shk_edition *edition,
						struct shk_arena *arena)
{
	const struct shk_index *running = &edition->marks[SHK_MARK_REPARTITIONING];
	const struct shk_index *finished = &edition->marks[SHK_MARK_REPARTITIONED];
	struct shk_repartitions list = {
	    .items = SHK_NEW_ARRAY(arena, running->n + finished->n, struct shk_repartition)};

	append_marks(&list, running, arena);
	append_marks(&list, finished, arena);
	shk_sort(list.items, list.n, list.n, sizeof *list.items, shk_str_compare); /* by node */
	return list;
}

static void list_starts(const struct shk_edition *edition, struct shk_arena *arena,
			struct shk_repartition_input *input)
{
	const struct shk_index *marks = &edition->marks[SHK_MARK_RECONFIGURING];
	struct shk_object **all = shk_index_all(marks, arena);
	struct shk_mig_start *starts = SHK_NEW_ARRAY(arena, marks->n, struct shk_mig_start);

	for (size_t i = 0; i < marks->n; i++) {
		const struct shk_mig_change_object *change = (struct shk_mig_change_object *)all[i];

		starts[i] = (struct shk_mig_start){&change->before->facts, change->since_s};
	}
	input->starts = starts;
	input->n_starts = marks->n;
}

static const char *kept_node(const struct shk_member *member, struct shk_arena *arena)
{
	const struct shk_alloc *place = shk_member_place(member);

	return member->entry->is_entitled && place ? shk_arena_strdup(arena, place->node) : NULL;
}

/* Whether the pod's group cannot start, or is newer than the queue's plan. */
static bool awaits_group(const struct shk_view *view, const struct shk_pod *pod,
			 const struct shk_member *member)
{
	if (!member)
		return shk_pod_group_size(view, pod) > 1;
	return member->entry->state == SHK_ENTRY_INCOMPLETE ||
	       member->entry->state == SHK_ENTRY_INVALID;
}

/* Returns their number. A single pod that is newer than the queue's plan comes last. */
static size_t list_pending(struct shk_schedulers *schedulers, struct shk_planner *planner,
			   const struct shk_edition *edition, struct shk_arena *arena,
			   struct shk_pending_pod *pods)
{
	const struct shk_pending_plan *queue = shk_planner_current(planner, edition);
	const struct shk_pending_list list = shk_pending_list(edition, arena);
	size_t n = 0;

	for (size_t i = 0; i < list.n_ungated; i++) {
		const struct shk_pod *pod = &list.items[i]->pod;
		const struct shk_member *member = shk_pending_member(queue, pod->uid);
		struct shk_pending_pod pending = {
		    .pod = pod, .is_foreign = !shk_schedulers_has(schedulers, pod->scheduler_name)};

		if (!pending.is_foreign && awaits_group(&edition->view, pod, member))
			continue;
		if (member && !edition->view.policy->queue.is_off)
			pending.kept_node = kept_node(member, arena);
		if (member && member->entry->group && pod->group)
			pending.n_together = (int64_t)member->entry->n_members;
		if (!pending.is_foreign)
			pending.position = member ? member->entry->position : UINT32_MAX;
		pods[n++] = pending;
	}
	shk_pending_plan_unref(queue);
	return n;
}

struct shk_repartitions
shk_repartitions_planned(const struct shk_config *config, struct shk_schedulers *schedulers,
			 struct shk_planner *planner, const struct shk_edition *edition,
			 const struct shk_repartitions *records, struct shk_arena *arena)
{
	if (config->repartition == SHK_REPARTITION_OFF ||
	    edition->view.tenancy->documents->n_mig_pools == 0)
		return (struct shk_repartitions){0};

	struct shk_object **all = shk_index_all(&edition->pods, arena);
	struct shk_pending_pod *pods =
	    SHK_NEW_ARRAY(arena, edition->pods.n, struct shk_pending_pod);
	struct shk_repartition_input input = {
	    .view = &edition->view,
	    .now_s = shk_clock_wall_s(),
	    .pods = pods,
	    .records = *records,
	    .may_evict = config->reclaim == SHK_RECLAIM_EVICT,
	};

	list_starts(edition, arena, &input);
	input.n_pods = list_pending(schedulers, planner, edition, arena, pods);
	for (size_t i = 0; i < edition->pods.n && input.n_pods > 0; i++) {
		const struct shk_pod *pod = &((struct shk_pod_object *)all[i])->pod;

		if (pod->node_name)
			pods[input.n_pods++].pod = pod;
	}
	return shk_repartition_plan(&input, arena);
}

/* A failure is listed for as long as it excludes the node. */
static bool is_listed(const struct shk_repartition *record, const struct shk_view *view)
{
	const struct shk_node *node = shk_view_node(view, record->node);
	const struct shk_mig_pool *pool = node ? shk_layout_pool(view, node->base->facts) : NULL;

	if (record->step != SHK_STEP_FINISHED)
		return true;
	if (record->result == SHK_RESULT_FAILED && pool &&
	    record->pool_version == (int64_t)pool->meta.resource_version)
		return true;
	return record->result != SHK_RESULT_CANCELED &&
	       shk_clock_wall_s() - record->since_s < LISTED_S;
}

/* The stored changes with their latest plans, then the planned ones. Borrows from both. */
static struct shk_repartitions merge(const struct shk_edition *edition,
				     const struct shk_repartitions *plans, struct shk_arena *arena)
{
	const struct shk_repartitions records = shk_repartitions_stored(edition, arena);
	struct shk_repartitions list = {
	    .items = SHK_NEW_ARRAY(arena, records.n + plans->n, struct shk_repartition),
	    .unserved = plans->unserved,
	    .n_unserved = plans->n_unserved};

	for (size_t i = 0; i < records.n; i++) {
		struct shk_repartition *record = &records.items[i];
		const struct shk_repartition *plan = shk_repartition_find(plans, record->node);

		if (plan && plan->step != SHK_STEP_PLANNED) {
			record->to = plan->to;
			record->pods = plan->pods;
			record->blockers = plan->blockers;
			record->is_entitled = plan->is_entitled;
		}
		if (is_listed(record, &edition->view))
			list.items[list.n++] = *record;
	}
	for (size_t i = 0; i < plans->n; i++) {
		if (plans->items[i].step == SHK_STEP_PLANNED)
			list.items[list.n++] = plans->items[i];
	}
	return list;
}

static struct shk_repartitions copy_list(const struct shk_repartitions *from,
					 struct shk_arena *arena)
{
	struct shk_repartitions list = *from;

	list.items = SHK_NEW_ARRAY(arena, from->n, struct shk_repartition);
	for (size_t i = 0; i < from->n; i++)
		list.items[i] = shk_repartition_copy(&from->items[i], arena);
	list.unserved = SHK_NEW_ARRAY(arena, from->n_unserved, struct shk_unserved_pod);
	for (size_t i = 0; i < from->n_unserved; i++) {
		list.unserved[i] = from->unserved[i];
		list.unserved[i].uid = shk_arena_strdup(arena, from->unserved[i].uid);
		if (from->unserved[i].aborted_node)
			list.unserved[i].aborted_node =
			    shk_arena_strdup(arena, from->unserved[i].aborted_node);
	}
	return list;
}

bool shk_repartitions_are_slow(struct shk_repartition_cache *cache)
{
	bool is_slow;

	shk_lock(&cache->lock);
	is_slow = cache->is_slow;
	shk_unlock(&cache->lock);
	return is_slow;
}

void shk_repartitions_publish(struct shk_repartition_cache *cache,
			      const struct shk_edition *edition,
			      const struct shk_repartitions *plans, int64_t took_ms)
{
	struct shk_arena scratch = {0};
	const struct shk_repartitions list = merge(edition, plans, &scratch);

	shk_lock(&cache->lock);
	cache->version = edition->view.version;
	cache->is_slow = took_ms > SLOW_MS;
	cache->expires_ms = shk_clock_boot_ms() + CURRENT_MS;
	if (cache->is_slow) /* outlasts the repartitioner's pause and its next plan */
		cache->expires_ms += CURRENT_MS + 2 * took_ms * SHK_PLANNING_PAUSE;
	shk_arena_fini(&cache->arena);
	cache->list = copy_list(&list, &cache->arena);
	shk_unlock(&cache->lock);
	shk_arena_fini(&scratch);
}

/* false: the cached list is too old. */
static bool read_cache(struct shk_repartition_cache *cache, const struct shk_edition *edition,
		       struct shk_arena *arena, struct shk_repartitions *ret_list)
{
	bool is_current;

	shk_lock(&cache->lock);
	is_current = shk_clock_boot_ms() < cache->expires_ms &&
		     (cache->is_slow || cache->version == edition->view.version);
	if (is_current)
		*ret_list = copy_list(&cache->list, arena);
	shk_unlock(&cache->lock);
	return is_current;
}

static struct shk_repartitions refresh(struct shk_service *service,
				       const struct shk_edition *edition, struct shk_arena *arena)
{
	int64_t start_ms = shk_clock_boot_ms();
	struct shk_arena scratch = {0};
	const struct shk_repartitions records = shk_repartitions_stored(edition, &scratch);
	const struct shk_repartitions plans = shk_repartitions_planned(
	    service->config, service->schedulers, service->planner, edition, &records, &scratch);
	struct shk_repartitions list = merge(edition, &plans, &scratch);

	shk_repartitions_publish(&service->repartitions, edition, &plans,
				 shk_clock_boot_ms() - start_ms);
	list = copy_list(&list, arena);
	shk_arena_fini(&scratch);
	return list;
}

struct shk_repartitions shk_service_repartitions(struct shk_service *service,
						 struct shk_arena *arena)
{
	const struct shk_edition *edition = shk_service_edition(service);
	struct shk_repartitions list;

	if (!read_cache(&service->repartitions, edition, arena, &list))
		list = refresh(service, edition, arena);
	shk_service_edition_done(service, edition);
	return list;
}

static const struct shk_repartition *find_serving(const struct shk_repartitions *list,
						  const char *uid)
{
	for (size_t i = 0; i < list->n; i++) {
		const struct shk_repartition *change = &list->items[i];

		for (size_t k = 0; change->result == SHK_RESULT_NONE && k < change->pods.n; k++) {
			if (strcmp(change->pods.items[k].uid, uid) == 0)
				return change;
		}
	}
	return NULL;
}

void shk_repartitions_explain(struct shk_service *service, const char *uid, struct shk_arena *arena,
			      struct shk_explanation *out)
{
	const struct shk_repartitions list = shk_service_repartitions(service, arena);
	const struct shk_repartition *change = find_serving(&list, uid);
	bool is_automatic = service->config->repartition == SHK_REPARTITION_APPLY && service->feed;

	if (!change)
		return;
	const struct shk_unblocker fix = {
	    .help = SHK_HELP_REPARTITION,
	    .text = shk_arena_printf(
		arena, "%s to change the MIG layout of %s to %s%s",
		is_automatic ? "wait for shikiri" : "ask an administrator", change->node,
		change->to, change->blockers.n > 0 ? " after its GPU pods have finished" : ""),
	    /* Relabeling a node in use would destroy its pods' slices. */
	    .command = is_automatic || change->blockers.n > 0
			   ? "shikirictl recommend layout"
			   : shk_repartition_command(change, arena),
	};

	shk_unblockers_add(&out->unblockers, (struct shk_trial){.has_passed = change->pods.n > 0},
			   fix);
}
