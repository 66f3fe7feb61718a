#include "service_priv.h"

#include <stdlib.h>
#include <string.h>

#include "inquiry.h"
#include "shikiri/base/clock.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/state/causes.h"

static void begin(struct shk_service *service, const struct shk_extender_args *args,
		  struct shk_arena *arena, struct shk_inquiry *call)
{
	*call = (struct shk_inquiry){
	    .args = args, .arena = arena, .edition = shk_service_edition(service)};
	call->view = call->edition->view;
	call->view.not_ready = shk_leader_why_paused(service->kube, &call->view);
	shk_inquiry_claim(call);
}

static struct shk_instant decide(struct shk_service *service, struct shk_inquiry *call)
{
	struct shk_instant instant;

	call->moment =
	    shk_waitlist_moment_noted(service->waitlist, call->edition, call->arena, &instant);
	shk_inquiry_decide(call);
	return instant;
}

/* --- filter --------------------------------------------------------------------------------- */

/* The pod as the cluster has it, when it is the one that the request speaks of. */
static const struct shk_pod_object *known_pod(const struct shk_inquiry *call)
{
	const struct shk_pod *asked = &call->args->pod;
	const struct shk_pod_object *pod = shk_edition_pod(call->edition, asked->uid);

	if (!pod || strcmp(pod->pod.name, asked->name) != 0 ||
	    strcmp(pod->pod.namespace_, asked->namespace_) != 0)
		return NULL;
	return pod;
}

/* False if the waiting list is full, because the retry could not be recognized. */
static bool is_first_attempt(struct shk_service *service, const struct shk_inquiry *call)
{
	const struct shk_pod_object *pod = known_pod(call);
	struct shk_saying sayings[SHK_SAYINGS];

	return pod && shk_pod_object_waits(pod, &call->view) &&
	       shk_waitlist_sayings(service->waitlist, pod->pod.uid, sayings) == 0 &&
	       shk_waitlist_takes(service->waitlist, pod->pod.uid,
				  shk_waitlist_group(&call->decision.identity));
}

/* If the answer has one node and the pod's turn takes the last room, the plan has already chosen
 * that node. Trying it alone avoids the turns ahead, whose number grows with the backlog. */
static struct shk_instant decide_by_plan(struct shk_service *service, struct shk_inquiry *call)
{
	struct shk_instant instant;

	if (shk_inquiry_may_narrow(call))
		call->only_node = shk_pending_last_room(call->plan, call->edition, call->claim.pod);
	instant = decide(service, call);
	if (!call->only_node)
		return instant;
	call->only_node = NULL;
	if (call->decision.n_feasible > 0 && is_first_attempt(service, call))
		return instant;
	return decide(service, call);
}

static void note_early_pod(struct shk_service *service, const struct shk_inquiry *call)
{
	const char *uid = call->args->pod.uid;
	bool is_kept_out = call->decision.n_feasible == 0 &&
			   call->decision.furthest == SHK_REASON_QUEUED &&
			   shk_service_is_early(service, call->plan, uid);

	atomic_store(&service->early_pod, is_kept_out ? shk_str_hash(uid) : 0);
}

/* Where the answer depends on the plan being current, a new one is made if that is cheap. */
static struct shk_instant decide_in_turn(struct shk_service *service, struct shk_inquiry *call)
{
	struct shk_instant instant;

	if (service->config->mode == SHK_MODE_ADVISE || call->view.not_ready)
		return decide(service, call);
	call->plan = shk_planner_latest(service->planner, call->edition);
	instant = decide_by_plan(service, call);
	if (shk_pending_is_doubtful(call->plan, call->edition, &call->question, &call->decision)) {
		const struct shk_pending_plan *old = call->plan;

		call->plan = shk_planner_renew(service->planner, call->edition);
		if (call->plan != old)
			instant = decide_by_plan(service, call);
		shk_pending_plan_unref(old);
	}
	note_early_pod(service, call);
	shk_pending_plan_unref(call->plan);
	call->plan = NULL;
	return instant;
}

/* The pod may have been bound, or have gone, since our view was published: what was kept of it then
 * ended before we kept it. */
static void end_if_over(struct shk_service *service, const char *uid)
{
	struct shk_edition *edition = shk_loop_edition(service->loop);
	const struct shk_pod_object *pod = shk_edition_pod(edition, uid);

	if (!pod || pod->pod.deleting || shk_edition_alloc(edition, uid))
		shk_waitlist_end(service->waitlist, uid);
	shk_edition_unref(edition);
}

/* kube-scheduler may undo a native gang without telling extenders. A group's turn protects its
 * members, so their holds need not outlast it. */
static int64_t hold_ttl_ms(const struct shk_view *view, const struct shk_pod *pod)
{
	int64_t ttl_ms = view->policy->hold_ttl_ms;

	if (pod->has_volumes)
		return view->policy->hold_ttl_volumes_ms;
	return shk_pod_group_size(view, pod) > 1 && ttl_ms > SHK_TURN_MS ? SHK_TURN_MS : ttl_ms;
}

static void keep_hold(struct shk_service *service, const struct shk_inquiry *call,
		      const struct shk_pod_object *pod)
{
	int64_t now_ms = shk_clock_boot_ms();
	struct shk_hold hold;

	if (!shk_pod_object_waits(pod, &call->view) || call->view.not_ready || call->question.live)
		return;
	if (call->decision.n_feasible == 0) {
		shk_waitlist_refused(service->waitlist, pod->pod.uid, now_ms);
		return;
	}
	hold = shk_hold_make(&call->claim, &call->decision.identity,
			     call->candidates[call->decision.order[0]].node, call->arena);
	/* kube-scheduler picks the node, and a wrong guess would count toward PoolLimit. */
	if (call->decision.is_tiered && call->decision.n_feasible > 1)
		hold.pool_resource = NULL;
	(void)shk_waitlist_hold(service->waitlist, &hold,
				shk_waitlist_group(&call->decision.identity),
				hold_ttl_ms(&call->view, &pod->pod),
				now_ms); /* without one the pod may still be bound */
}

static int compare_names(const void *a, const void *b)
{
	return strcmp(a, *(const char *const *)b);
}

/* Whether the node on which a place is being freed for the pod takes it already. */
static void note_nominated(struct shk_service *service, const struct shk_inquiry *call,
			   const char *uid)
{
	const struct shk_extender_args *args = call->args;
	const char *node = args->pod.nominated_node ? args->pod.nominated_node
						    : shk_edition_nomination(call->edition, uid);
	const char *const *found =
	    node ? bsearch(node, args->names, args->n_names, sizeof *args->names, compare_names)
		 : NULL;

	if (found)
		shk_waitlist_turned_away(service->waitlist, uid,
					 call->decision.verdicts[found - args->names].reason ==
						 SHK_FITS
					     ? 0
					     : shk_clock_boot_ms());
}

static void remember(struct shk_service *service, const struct shk_inquiry *call)
{
	const struct shk_pod_object *pod = known_pod(call);
	enum shk_reason reason = call->decision.n_feasible > 0 ? SHK_FITS : call->decision.furthest;
	bool is_new;

	shk_decisions_count(service->decisions, SHK_DECIDED_FILTER, reason);
	/* Dry runs, autoscalers and curl leave nothing behind but a name that means nothing. */
	if (!pod)
		return;
	shk_waitlist_asked(service->waitlist, pod->pod.uid,
			   shk_waitlist_group(&call->decision.identity), &call->nodes, reason,
			   shk_clock_boot_ms());
	note_nominated(service, call, pod->pod.uid);
	is_new = shk_waitlist_said(service->waitlist, pod->pod.uid, reason,
				   shk_inquiry_subject(call), shk_clock_wall_s());
	if (service->config->mode != SHK_MODE_ADVISE)
		keep_hold(service, call, pod);
	end_if_over(service, pod->pod.uid);
	if (is_new)
		shk_news_tell(service->news, SHK_TOPIC_WAITING);
}

/* kube-scheduler queues a pod at its creation and after each failed attempt. It may call filter
 * twice in one attempt, first for a nominated node. */
static void note_attempt(struct shk_service *service, const struct shk_pod *pod)
{
	int64_t now_ms = shk_clock_boot_ms();
	int64_t age_s = shk_clock_wall_s() - pod->created_s;
	int64_t rejected_ms = shk_waitlist_attempts(service->waitlist, pod->uid).rejected_ms;
	struct shk_filter_call call = {.at_ms = now_ms, .priority = pod->priority};

	if (rejected_ms > 0 && !pod->nominated_node && !pod->turn_node)
		call.queued_ms = rejected_ms;
	else if (age_s >= 0)
		call.queued_ms = now_ms - (age_s + 1) * 1000;
	shk_schedulers_note_call(service->schedulers, call);
}

void shk_service_filter(struct shk_service *service, const struct shk_extender_args *args,
			struct shk_arena *arena, struct shk_filter_result *ret_result)
{
	const struct shk_pod_object *pod;
	struct shk_inquiry call;
	struct shk_instant instant;

	atomic_store(&service->last_call_s[SHK_CALL_FILTER], shk_clock_wall_s());
	begin(service, args, arena, &call);
	*ret_result = (struct shk_filter_result){.args = args};
	pod = known_pod(&call);
	if (pod)
		note_attempt(service, &pod->pod);
	if (!call.claim.managed) {
		shk_inquiry_pass_all(&call, ret_result);
		shk_service_edition_done(service, call.edition);
		return;
	}
	if (pod)
		shk_schedulers_learn(service->schedulers, pod->pod.scheduler_name);
	instant = decide_in_turn(service, &call);
	call.is_first = is_first_attempt(service, &call);
	if (service->config->mode == SHK_MODE_ADVISE)
		shk_inquiry_pass_all(&call, ret_result);
	else
		shk_inquiry_answer(&call, ret_result);
	remember(service, &call);
	shk_recall_add(service->recall, &call, &instant);
	shk_service_edition_done(service, call.edition);
}

/* --- prioritize ----------------------------------------------------------------------------- */

void shk_service_prioritize(struct shk_service *service, const struct shk_extender_args *args,
			    struct shk_arena *arena, const struct shk_host_score **ret_scores,
			    size_t *ret_n)
{
	struct shk_host_score *scores;
	struct shk_inquiry call;
	size_t most;
	size_t n = 0;

	atomic_store(&service->last_call_s[SHK_CALL_PRIORITIZE], shk_clock_wall_s());
	begin(service, args, arena, &call);
	if (call.claim.managed)
		(void)decide(service, &call); /* nobody asks for it again */
	most = call.decision.n_feasible;
	if (!call.decision.is_tiered && most > SHK_INQUIRY_BEST)
		most = SHK_INQUIRY_BEST;
	scores = SHK_NEW_ARRAY(arena, most, struct shk_host_score);
	for (size_t i = 0; n < most; i++) {
		size_t at = call.decision.is_tiered ? i : call.decision.order[i];

		if (call.decision.verdicts[at].reason != SHK_FITS)
			continue;
		scores[n].host = call.candidates[at].name;
		scores[n++].score = shk_extender_score(call.view.policy, &call.decision, at);
	}
	shk_service_edition_done(service, call.edition);
	*ret_scores = scores;
	*ret_n = n;
}
