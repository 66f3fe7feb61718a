#include "pods.h"

#include <stdlib.h>
#include <string.h>

#include "conversation.h"
#include "nominations.h"
#include "devices.h"
#include "endings.h"
#include "gaps.h"
#include "reconcile.h"
#include "shikiri/base/str.h"
#include "shikiri/mirror/rejections.h"

#define MOST_MISSING ((size_t)4096) /* in one transaction */
#include "shikiri/core/request.h"

/* --- what a pod's row makes of the news ------------------------------------------------------ */

static enum shk_status end_row(struct shk_step *step, const struct shk_alloc *row,
			       const struct shk_pod *last, struct shk_error *err)
{
	return shk_step_alloc_finish(step, row, shk_step_ending_reason(step, row, last),
				     last->finished_s, err);
}

static enum shk_status record_finished(struct shk_step *step, struct shk_pod_object *pod,
				       struct shk_error *err)
{
	if (!shk_gap_has_finished(step->env, &step->world.next->view, &pod->pod) ||
	    !shk_step_can_write(step))
		return SHK_OK;
	return shk_step_write(step, err)
		   ? err->status
		   : shk_gap_record_finished(&step->world, step->env, pod, err);
}

/* The reason of an eviction may be forgotten by the time the pod has stopped. */
static enum shk_status note_eviction(struct shk_step *step, const struct shk_pod *pod,
				     struct shk_error *err)
{
	const struct shk_alloc *row =
	    pod->deleting ? shk_edition_holding(step->world.next, pod->uid) : NULL;
	enum shk_end_reason reason = row ? shk_step_ending_reason(step, row, pod) : SHK_END_NONE;

	return shk_end_reason_is_eviction(reason) ? shk_ending_keep(step, pod->uid, reason, err)
						  : SHK_OK;
}

/* What the cluster shows of a pod, against its row. */
static enum shk_status settle(struct shk_step *step, struct shk_pod_object *pod,
			      struct shk_error *err)
{
	const struct shk_alloc_object *found = shk_edition_alloc(step->world.next, pod->pod.uid);
	const struct shk_alloc *row = found ? &found->alloc : NULL;
	bool is_ended = shk_pod_is_ended(&pod->pod);
	enum shk_status status = SHK_OK;

	if (!is_ended && !pod->pod.node_name) {
		if (pod->pod.deleting) /* its finalizers may keep it for ever */
			shk_step_end_hold(step, pod->pod.uid);
		if (row)
			shk_binding_watch(step, row,
					  step->env->now_ms + 2 * shk_step_timeout_ms(step));
		return SHK_OK;
	}
	shk_binding_shown(step, &pod->pod, true);
	shk_step_end_hold(step, pod->pod.uid);
	if (is_ended)
		return row ? end_row(step, row, &pod->pod, err) : record_finished(step, pod, err);
	if (row && shk_reconcile_agrees(step->world.next, row, &pod->pod)) {
		status = shk_step_confirm(step, row, err);
		shk_world_alloc_pod(&step->world, &pod->pod);
		return status ? status : note_eviction(step, &pod->pod, err);
	}
	if (row)
		status = shk_step_alloc_end(step, row, SHK_END_VOIDED, err);
	if (!status && shk_pod_is_holder(&pod->pod, &step->world.next->view))
		status = shk_step_adopt(step, pod, err);
	return status;
}

/* --- kubelet's refusals ---------------------------------------------------------------------- */

/* Whether kubelet refused a pod of ours for want of devices that the node object promises. CPU,
 * memory, topology and the like are between the pod and kubelet, and what others placed there may
 * ask for anything. */
static bool speaks_against_node(const struct shk_pod *pod, const struct shk_alloc *row)
{
	const char *reason = pod->phase_reason;

	if (pod->phase != SHK_PHASE_FAILED || !reason || !pod->node_name ||
	    row->state == SHK_ALLOC_FOREIGN || strcmp(row->node, pod->node_name) != 0)
		return false;
	if (shk_str_starts(reason, "OutOf"))
		return shk_vector_get(&row->resources, reason + strlen("OutOf")) > 0;
	return strcmp(reason, "UnexpectedAdmissionError") == 0 && pod->blames_devices;
}

/* A tenant closes a node to the others once. If kubelet goes on refusing his pods there, it is he
 * who keeps off; another one's refusal says that it isn't he. */
static void leave_alone(struct shk_step *step, const struct shk_alloc *row, const char *reason)
{
	struct shk_live *live = step->live;
	const char *whom = shk_edition_mark(step->world.next, SHK_MARK_RESTING, row->node);
	const char *who = shk_arena_printf(&step->arena, "%s on %s", row->tenant, row->node);
	const struct shk_since_object since = {.ms = step->env->now_ms};
	bool is_again = shk_index_get(&live->blamed, who) != NULL;

	shk_step_note(step, SHK_NOTE_KUBELET_REFUSED, row, reason);
	shk_live_since(&live->blamed, &since, who);
	if (is_again && whom && *whom == '\0')
		return;
	shk_live_since(&live->resting, &since, row->node);
	shk_world_mark(&step->world, SHK_MARK_RESTING, row->node, is_again ? row->tenant : "");
}

/* A tenant can provoke such a rejection, for example by requesting two replicas of a GPU. So it
 * takes a second tenant to steer the others away. */
static void rank_last(struct shk_step *step, const struct shk_alloc *row)
{
	const char *whom = shk_edition_mark(step->world.next, SHK_MARK_REJECTING, row->node);
	const struct shk_since_object since = {.ms = step->env->now_ms};
	bool is_alone = !whom || strcmp(whom, row->tenant) == 0;

	shk_live_since(&step->live->rejecting, &since, row->node);
	shk_world_mark(&step->world, SHK_MARK_REJECTING, row->node, is_alone ? row->tenant : "");
}

/* --- news ------------------------------------------------------------------------------------ */

bool shk_version_is_older(const char *version, const char *known)
{
	char *version_end;
	char *known_end;
	unsigned long long mine;
	unsigned long long theirs;

	if (!version || !known)
		return false;
	mine = strtoull(version, &version_end, 10);
	theirs = strtoull(known, &known_end, 10);
	return *version_end == '\0' && *known_end == '\0' && mine < theirs;
}

/* --- pods that go ---------------------------------------------------------------------------- */

/* A later deletion overwrites the grace period of an earlier one, but kubelet keeps to the first.
 */
static void keep_earlier_deletions(const struct shk_pod_object *before, struct shk_pod *pod)
{
	if (!pod->deleting)
		return;
	pod->stops_by_deletion = pod->stops_by_deletion && before && before->pod.stops_by_deletion;
	if (before && before->pod.deletion_grace_s > pod->deletion_grace_s)
		pod->deletion_grace_s = before->pod.deletion_grace_s;
}

/* How long the processes of a pod that is gone may run. last NULL: nobody saw it go. */
static int64_t kept_s(const struct shk_step *step, const struct shk_alloc *row,
		      const struct shk_pod *last)
{
	struct shk_pod pod = last ? *last : (struct shk_pod){0};

	keep_earlier_deletions(shk_edition_pod(step->world.next, row->uid), &pod);
	if (!pod.deleting || !pod.stops_by_deletion)
		return row->grace_s + SHK_AFTER_GRACE_S;
	return pod.deletion_grace_s > 0 ? pod.deletion_grace_s + SHK_AFTER_GRACE_S
					: SHK_PROMPT_STOP_S;
}

static enum shk_status linger(struct shk_step *step, const struct shk_alloc *row,
			      const struct shk_pod *last, struct shk_error *err)
{
	enum shk_end_reason reason = shk_step_ending_reason(step, row, last);
	const char *uid = shk_arena_strdup(&step->arena, row->uid);

	if (shk_edition_node_index(step->world.next, row->node) < 0)
		return shk_step_alloc_end(step, row, reason, err);
	shk_step_note(step, SHK_NOTE_LINGERS, row, "");
	shk_step_linger_for(step, row, kept_s(step, row, last));
	if (shk_closure_review(step, uid, err))
		return err->status;
	return shk_ending_keep(step, uid, reason, err);
}

static enum shk_status release(struct shk_step *step, const struct shk_alloc *row,
			       const struct shk_pod *last, struct shk_error *err)
{
	if (last && shk_pod_is_ended(last))
		return end_row(step, row, last, err);
	if (last && !last->node_name && !shk_alloc_is_confirmed(row))
		return shk_step_alloc_end(step, row, SHK_END_VOIDED, err);
	return linger(step, row, last, err);
}

/* last NULL: nobody saw it. */
static enum shk_status pod_went(struct shk_step *step, const char *uid, const struct shk_pod *last,
				struct shk_error *err)
{
	struct shk_pod_object *pod = shk_edition_pod(step->world.next, uid);
	const struct shk_alloc_object *row;
	enum shk_status status = SHK_OK;

	shk_live_bury(step->live, uid);
	shk_step_end_hold(step, uid);
	if (last || pod)
		shk_binding_shown(step, last ? last : &pod->pod, false);
	row = shk_edition_alloc(step->world.next, uid);
	if (row && step->live->reconciled)
		status = release(step, &row->alloc, last, err);
	(void)shk_index_remove(&step->live->evictions, uid); /* it seldom was */
	/* Without this, a pod that ends during a failover would look force-deleted. */
	if (!step->live->reconciled && last && shk_pod_is_ended(last) && shk_pod_has_devices(last))
		shk_live_owe_end(step->live, uid, last->finished_s);
	/* kube-scheduler may be allocating its claims, and its bind will no longer find the pod. */
	if (pod && !pod->pod.node_name && !step->state->only_advises &&
	    shk_pod_is_managed(&pod->pod, &step->world.next->view))
		shk_claims_stick(step, &pod->pod);
	if (!status && pod)
		shk_world_pod_gone(&step->world, pod);
	return status;
}

/* --- pods that are there --------------------------------------------------------------------- */

/* A StatefulSet makes its pods again under the same names. *ret_is_late: the other one came after
 * this, and was shown by a reply before the watch told of either. */
static enum shk_status end_namesake(struct shk_step *step, const struct shk_pod *pod,
				    bool *ret_is_late, struct shk_error *err)
{
	const struct shk_pod_object *namesake =
	    shk_edition_pod_named(step->world.next, pod->namespace_, pod->name);

	*ret_is_late = false;
	if (!namesake || strcmp(namesake->pod.uid, pod->uid) == 0)
		return SHK_OK;
	*ret_is_late = shk_version_is_older(pod->resource_version, namesake->pod.resource_version);
	return pod_went(step, *ret_is_late ? pod->uid : namesake->pod.uid, NULL, err);
}

enum shk_status shk_pod_seen(struct shk_step *step, const struct shk_pod *pod,
			     struct shk_error *err)
{
	struct shk_live *live = step->live;
	const struct shk_pod_object *old = shk_edition_pod(step->world.next, pod->uid);
	bool was_ended = old && shk_pod_is_ended(&old->pod);
	bool has_just_started = old && old->pod.started_s == 0 && pod->started_s > 0;
	const struct shk_alloc_object *row;
	struct shk_pod_object *object;
	enum shk_status status;
	const char *nominated;
	bool is_late;

	if (shk_live_is_buried(live, pod->uid))
		return SHK_OK;
	status = end_namesake(step, pod, &is_late, err);
	if (status || is_late)
		return status;
	if (pod->fault && !shk_str_equals(pod->fault, old ? old->pod.fault : NULL))
		shk_step_note_pod(step, SHK_NOTE_FAULT, pod, pod->fault);
	nominated =
	    shk_arena_strdup(&step->arena, shk_edition_nomination(step->world.next, pod->uid));
	object = shk_pod_object_new(pod);
	keep_earlier_deletions(old, &object->pod);
	shk_world_pod(&step->world, object);
	shk_nomination_follow(step, pod, nominated);
	shk_world_linger_end(&step->world, pod->uid);
	(void)shk_index_remove(&live->missing, pod->uid); /* it seldom was */
	/* What a first list shows of refusals may be hours old. */
	row = shk_edition_alloc(step->world.next, pod->uid);
	if (live->reconciled && row && !was_ended && speaks_against_node(pod, &row->alloc)) {
		leave_alone(step, &row->alloc, pod->phase_reason);
		rank_last(step, &row->alloc);
	}
	if (live->reconciled && row && !was_ended && shk_pod_was_rejected(pod))
		shk_world_rejection(&step->world, pod, step->env->now_ms);
	if (has_just_started)
		status = shk_gap_backdate(step, pod, err);
	if (!status && live->reconciled)
		status = settle(step, object, err);
	shk_object_unref(&object->head);
	return status;
}

enum shk_status shk_pod_given(struct shk_step *step, const char *uid, struct shk_error *err)
{
	struct shk_pod_object *pod = shk_edition_pod(step->world.next, uid);
	enum shk_status status;

	if (!pod || !shk_pod_is_placed(&pod->pod) || !step->live->reconciled)
		return SHK_OK;
	(void)shk_object_ref(&pod->head);
	status = settle(step, pod, err);
	shk_object_unref(&pod->head);
	return status;
}

enum shk_status shk_pod_replied(struct shk_step *step, const struct shk_pod *pod,
				struct shk_error *err)
{
	const struct shk_edition *edition = step->world.next;
	const struct shk_pod_object *old = shk_edition_pod(edition, pod->uid);

	/* Or a late read of the one that had the name before. */
	if (!old)
		old = shk_edition_pod_named(edition, pod->namespace_, pod->name);
	if (old && shk_version_is_older(pod->resource_version, old->pod.resource_version))
		return SHK_OK;
	return shk_pod_seen(step, pod, err);
}

enum shk_status shk_pod_deleted(struct shk_step *step, const struct shk_pod *last,
				struct shk_error *err)
{
	return pod_went(step, last->uid, last, err);
}

enum shk_status shk_pods_miss(struct shk_step *step, struct shk_error *err)
{
	struct shk_index *missing = &step->live->missing;
	struct shk_object **all = shk_index_all(missing, &step->arena);
	enum shk_status status = SHK_OK;
	size_t n = missing->n;

	for (size_t i = 0; i < n && i < MOST_MISSING && !status; i++) {
		const char *uid = ((struct shk_name_object *)all[i])->name;

		status = pod_went(step, uid, NULL, err);
		(void)shk_index_remove(missing, uid); /* it is in it */
	}
	return status;
}
