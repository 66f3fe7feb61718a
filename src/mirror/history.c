#include "shikiri/mirror/history.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"

#define SWEEP_EVERY 64 /* new namespaces */

/* An eviction is a workload of one pod. */
struct record {
	struct shk_object head;
	struct shk_ended_workload workload;
};

/* One namespace's records, the newest first. Never empty. */
struct list {
	struct shk_object head;
	size_t n;
	const struct shk_ended_pod **pods; /* parallel to records, and stored behind them */
	struct record *records[];
};

struct shk_ended_pod shk_block_ended_pod(struct shk_block *block, const struct shk_ended_pod *from)
{
	struct shk_ended_pod pod = *from;

	pod.namespace_ = shk_block_text(block, from->namespace_);
	pod.name = shk_block_text(block, from->name);
	pod.workload = shk_block_text(block, from->workload);
	pod.tenant = shk_block_text(block, from->tenant);
	pod.subtenant = shk_block_text(block, from->subtenant);
	pod.node = shk_block_text(block, from->node);
	return pod;
}

static struct record *new_record(const struct shk_ended_workload *workload)
{
	struct shk_block block = {0};
	struct record *record;

	(void)shk_block_ended_pod(&block, &workload->pod);
	record = shk_object_alloc(sizeof *record + block.used, shk_object_free);
	block = (struct shk_block){.base = (char *)(record + 1)};
	record->workload = *workload;
	record->workload.pod = shk_block_ended_pod(&block, &workload->pod);
	return record;
}

static void free_list(struct shk_object *object)
{
	struct list *list = (struct list *)object;

	for (size_t i = 0; i < list->n; i++)
		shk_object_unref(&list->records[i]->head);
	free(list);
}

static const struct list *find_list(const struct shk_index *index, const char *namespace_)
{
	return (const struct list *)shk_index_get(index, namespace_);
}

/* Namespaces come and go, and nothing ends in a deleted one. */
static void sweep(struct shk_index *index, int64_t since_s)
{
	struct shk_arena scratch = {0};
	struct shk_object **all = shk_index_all(index, &scratch);

	for (size_t i = index->n; i > 0; i--) {
		const struct shk_ended_workload *newest =
		    &((struct list *)all[i - 1])->records[0]->workload;

		if (newest->ended_s < since_s)
			(void)shk_index_remove(index,
					       shk_arena_strdup(&scratch, newest->pod.namespace_));
	}
	shk_arena_fini(&scratch);
}

/* Puts the workload in its namespace's list, and drops replaced, which may be NULL. */
static void push(struct shk_index *index, const struct shk_ended_workload *workload,
		 const struct shk_ended_workload *replaced, int64_t since_s)
{
	const struct list *old = find_list(index, workload->pod.namespace_);
	size_t n_old = old ? old->n : 0;
	struct list *list =
	    shk_object_alloc(sizeof *list + 2 * (n_old + 1) * sizeof(void *), free_list);

	list->pods = (void *)&list->records[n_old + 1];
	list->records[list->n++] = new_record(workload);
	for (size_t i = 0; i < n_old && list->n < SHK_HISTORY_MOST; i++) {
		struct record *record = old->records[i];

		if (&record->workload != replaced && record->workload.ended_s >= since_s)
			list->records[list->n++] = (struct record *)shk_object_ref(&record->head);
	}
	/* After a gap, ends are recorded out of order. */
	for (size_t i = 1; i < list->n && list->records[i]->workload.ended_s > workload->ended_s;
	     i++) {
		struct record *newer = list->records[i];

		list->records[i] = list->records[i - 1];
		list->records[i - 1] = newer;
	}
	for (size_t i = 0; i < list->n; i++)
		list->pods[i] = &list->records[i]->workload.pod;
	if (!old && index->n % SWEEP_EVERY == 0)
		sweep(index, since_s);
	shk_index_put(index, list->records[0]->workload.pod.namespace_, &list->head);
	shk_object_unref(&list->head);
}

static const struct shk_ended_workload *
find_workload(const struct shk_index *index, const struct shk_ended_pod *pod, int64_t since_s)
{
	const struct list *list = find_list(index, pod->namespace_);

	for (size_t i = 0; list && i < list->n; i++) {
		const struct shk_ended_workload *found = &list->records[i]->workload;

		if (found->ended_s >= since_s && strcmp(found->pod.workload, pod->workload) == 0 &&
		    strcmp(found->pod.tenant, pod->tenant) == 0)
			return found;
	}
	return NULL;
}

/* When one member of a job is evicted, the others fail or are deleted, perhaps sooner. */
static int weight_of(const struct shk_ended_pod *pod)
{
	return shk_end_reason_is_eviction(pod->reason) + (pod->reason != SHK_END_COMPLETED);
}

/* A Job replaces a pod while that one is still stopping, so both are in one wave. */
static bool completes_after(const struct shk_ended_pod *pod, const struct shk_ended_pod *other)
{
	return pod->reason == SHK_END_COMPLETED && pod->created_s > other->bound_s &&
	       pod->ended_s > other->ended_s;
}

/* A Job retries a pod only after it has failed, so an older pod's success does not make up for it.
 */
static bool completes_beside_failure(const struct shk_ended_pod *pod,
				     const struct shk_ended_pod *other)
{
	return pod->reason == SHK_END_COMPLETED &&
	       (other->reason == SHK_END_FAILED || other->reason == SHK_END_DEADLINE) &&
	       shk_ended_pod_birth_s(pod) < other->ended_s;
}

static struct shk_ended_workload add_pod(const struct shk_ended_workload *before,
					 const struct shk_ended_pod *pod)
{
	struct shk_ended_workload sum = before ? *before : (struct shk_ended_workload){.n_pods = 0};
	bool keeps_failure = completes_beside_failure(pod, &sum.pod);

	if (!before || pod->bound_s < sum.bound_s) {
		sum.birth_s = shk_ended_pod_birth_s(pod);
		sum.created_s = pod->created_s;
		sum.bound_s = pod->bound_s;
	}
	if (!before || (pod->bound_s >= sum.wave.ended_s && pod->bound_s > sum.wave.bound_s)) {
		if (!keeps_failure)
			sum.pod = *pod;
		sum.wave.parts = 0;
		sum.wave.bound_s = pod->bound_s;
		sum.wave.ended_s = pod->ended_s;
	}
	if (weight_of(pod) > weight_of(&sum.pod) ||
	    (completes_after(pod, &sum.pod) && !keeps_failure))
		sum.pod = *pod;
	/* A job has completed with its last pod, and not with its first. */
	if (pod->reason == sum.pod.reason && pod->ended_s > sum.pod.ended_s)
		sum.pod.ended_s = pod->ended_s;
	sum.has_all_runs |= before && !shk_workloads_are_same(sum.id, pod->workload_id);
	if (pod->workload_id.hash != 0)
		sum.id = pod->workload_id;
	sum.n_pods++;
	if (pod->ended_s > sum.ended_s)
		sum.ended_s = pod->ended_s;
	sum.wave.parts = shk_add_saturated(sum.wave.parts, pod->parts);
	if (sum.wave.parts > sum.parts)
		sum.parts = sum.wave.parts;
	return sum;
}

/* Of workloads that are known to differ, a name keeps the one that was created last. */
static void add_to_workload(struct shk_index *index, const struct shk_ended_pod *pod,
			    int64_t since_s)
{
	const struct shk_ended_workload *before = find_workload(index, pod, since_s);
	bool is_namesake = before && shk_workloads_differ(before->id, pod->workload_id);
	struct shk_ended_workload sum;

	if (is_namesake && shk_ended_pod_birth_s(pod) < before->birth_s)
		return;
	sum = add_pod(is_namesake ? NULL : before, pod);
	push(index, &sum, before, since_s);
}

void shk_world_pod_ended(struct shk_world *world, const struct shk_ended_pod *pod, int64_t now_s)
{
	struct shk_edition *edition = world->next;
	int64_t since_s = now_s - SHK_HISTORY_WORKLOADS_S;

	if (shk_end_reason_is_eviction(pod->reason)) {
		const struct shk_ended_workload sum = add_pod(NULL, pod);

		push(&edition->evictions, &sum, NULL, now_s - SHK_HISTORY_EVICTIONS_S);
	}
	if (pod->ended_s >= since_s)
		add_to_workload(&edition->ended_workloads, pod, since_s);
	world->changed = true;
}

void shk_world_history_clear(struct shk_world *world)
{
	shk_index_fini(&world->next->evictions);
	shk_index_fini(&world->next->ended_workloads);
}

struct shk_ended_pods shk_edition_evictions(const struct shk_edition *edition,
					    const char *namespace_)
{
	const struct list *list = find_list(&edition->evictions, namespace_);

	return list ? (struct shk_ended_pods){list->pods, list->n}
		    : (struct shk_ended_pods){.n = 0};
}

static struct shk_ended_pods find_evictions(const void *edition, const char *namespace_)
{
	return shk_edition_evictions(edition, namespace_);
}

struct shk_eviction_source shk_edition_eviction_source(const struct shk_edition *edition)
{
	return (struct shk_eviction_source){find_evictions, edition};
}

static const struct shk_ended_workload **list_all(const struct shk_index *index, int64_t since_s,
						  struct shk_arena *arena, size_t *ret_n)
{
	struct shk_object **lists = shk_index_all(index, arena);
	const struct shk_ended_workload **all = NULL;
	size_t cap = 0;
	size_t n = 0;

	for (size_t i = 0; i < index->n; i++) {
		const struct list *list = (struct list *)lists[i];

		for (size_t k = 0; k < list->n && list->records[k]->workload.ended_s >= since_s;
		     k++) {
			all = shk_arena_grow(arena, all, n, &cap, sizeof(void *));
			all[n++] = &list->records[k]->workload;
		}
	}
	*ret_n = n;
	return all;
}

struct shk_ended_pods shk_edition_all_evictions(const struct shk_edition *edition, int64_t now_s,
						struct shk_arena *arena)
{
	size_t n;
	const struct shk_ended_workload **all =
	    list_all(&edition->evictions, now_s - SHK_HISTORY_EVICTIONS_S, arena, &n);
	const struct shk_ended_pod **pods = SHK_NEW_ARRAY(arena, n, const struct shk_ended_pod *);

	for (size_t i = 0; i < n; i++)
		pods[i] = &all[i]->pod;
	return (struct shk_ended_pods){pods, n};
}

const struct shk_ended_workload *const *
shk_edition_ended_workloads(const struct shk_edition *edition, int64_t now_s,
			    struct shk_arena *arena, size_t *ret_n)
{
	return list_all(&edition->ended_workloads, now_s - SHK_HISTORY_WORKLOADS_S, arena, ret_n);
}
