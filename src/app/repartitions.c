#include "repartitions.h"

#include <string.h>

#include "service_priv.h"
#include "shikiri/advice/layout.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/sort.h"
#include "shikiri/wire/repartition.h"

#define LISTED_S   3600 /* after a change has finished */
#define SLOW_MS    50
#define CURRENT_MS 1000 /* plans also depend on the time */

static void append_decoded(struct shk_repartitions *list, const char *text, struct shk_arena *arena)
{
	struct shk_error err = {0};

	if (shk_repartition_decode(shk_sv(text), arena, &list->items[list->n], &err) == SHK_OK)
		list->n++;
	else
		shk_log(SHK_LOG_ERROR, "cannot read a MIG layout change", "error", err.text, NULL);
}

static void append_marks(struct shk_repartitions *list, const struct shk_index *marks,
			 struct shk_arena *arena)
{
	struct shk_object **all = shk_index_all(marks, arena);

	for (size_t i = 0; i < marks->n; i++)
		append_decoded(list, ((struct shk_mark_object *)all[i])->whom, arena);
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

struct shk_repartitions shk_repartitions_planned(const struct shk_service *service,
						 const struct shk_edition *edition,
						 const struct shk_repartitions *records,
						 struct shk_arena *arena)
{
	if (service->config->repartition == SHK_REPARTITION_OFF ||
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
	    .may_evict = service->config->reclaim == SHK_RECLAIM_EVICT,
	};

	for (size_t i = 0; i < edition->pods.n; i++) {
		const struct shk_pod_object *object = (struct shk_pod_object *)all[i];
		const struct shk_pod *pod = &object->pod;

		if (shk_pod_object_waits(object, &edition->view) &&
		    !shk_edition_alloc(edition, pod->uid))
			pods[input.n_pods++] = (struct shk_pending_pod){
			    pod, !shk_schedulers_has(service->schedulers, pod->scheduler_name)};
	}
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

static void fill_cache(struct shk_repartition_cache *cache, const struct shk_edition *edition,
		       const struct shk_repartitions *plans, int64_t took_ms)
{
	struct shk_arena scratch = {0};
	const struct shk_repartitions records = shk_repartitions_stored(edition, &scratch);

	cache->version = edition->view.version;
	cache->is_slow = took_ms > SLOW_MS;
	cache->expires_ms = shk_clock_boot_ms() + CURRENT_MS;
	if (cache->is_slow) /* outlasts the repartitioner's pause and its next plan */
		cache->expires_ms += CURRENT_MS + 2 * took_ms * SHK_PLANNING_PAUSE;
	shk_arena_fini(&cache->arena);
	cache->items = SHK_NEW_ARRAY(&cache->arena, records.n + plans->n, const char *);
	cache->n = 0;
	for (size_t i = 0; i < records.n; i++) {
		struct shk_repartition *record = &records.items[i];
		const struct shk_repartition *plan = shk_repartition_find(plans, record->node);

		if (plan && plan->step != SHK_STEP_PLANNED) {
			record->to = plan->to;
			record->pods = plan->pods;
			record->blockers = plan->blockers;
		}
		if (is_listed(record, &edition->view))
			cache->items[cache->n++] = shk_repartition_encode(record, &cache->arena);
	}
	for (size_t i = 0; i < plans->n; i++) {
		if (plans->items[i].step == SHK_STEP_PLANNED)
			cache->items[cache->n++] =
			    shk_repartition_encode(&plans->items[i], &cache->arena);
	}
	shk_arena_fini(&scratch);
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
	shk_lock(&cache->lock);
	fill_cache(cache, edition, plans, took_ms);
	shk_unlock(&cache->lock);
}

static void refresh(struct shk_service *service)
{
	struct shk_repartition_cache *cache = &service->repartitions;
	const struct shk_edition *edition = shk_service_edition(service);
	int64_t start_ms = shk_clock_boot_ms();

	if (start_ms >= cache->expires_ms ||
	    (!cache->is_slow && cache->version != edition->view.version)) {
		struct shk_arena scratch = {0};
		const struct shk_repartitions records = shk_repartitions_stored(edition, &scratch);
		const struct shk_repartitions plans =
		    shk_repartitions_planned(service, edition, &records, &scratch);

		fill_cache(cache, edition, &plans, shk_clock_boot_ms() - start_ms);
		shk_arena_fini(&scratch);
	}
	shk_service_edition_done(service, edition);
}

struct shk_repartitions shk_service_repartitions(struct shk_service *service,
						 struct shk_arena *arena)
{
	struct shk_repartition_cache *cache = &service->repartitions;
	struct shk_repartitions list = {0};

	shk_lock(&cache->lock);
	refresh(service);
	list.items = SHK_NEW_ARRAY(arena, cache->n, struct shk_repartition);
	for (size_t i = 0; i < cache->n; i++)
		append_decoded(&list, cache->items[i], arena);
	shk_unlock(&cache->lock);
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
	struct shk_unblocker *all;
	size_t n = 0;

	if (!change)
		return;
	all = SHK_NEW_ARRAY(arena, SHK_UNBLOCKERS, struct shk_unblocker);
	all[n++] = (struct shk_unblocker){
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
	for (size_t i = 0; i < out->n_unblockers && n < SHK_UNBLOCKERS; i++)
		all[n++] = out->unblockers[i];
	out->unblockers = all;
	out->n_unblockers = n;
}
