/* explanation_queue.c - what the queue adds to an explanation: the pod's position, why other pods
 * come first, and the state of its group. No sentence names another tenant or its pods. */
#include "explanation_priv.h"

#include "shikiri/advice/unblock.h"
#include "shikiri/base/units.h"
#include "shikiri/core/group_size.h"

/* A list repeats a group's nodes for each member, which is quadratic in the group's size. */
#define MOST_LISTED_NODES ((size_t)16)

static const struct {
	const char *name;
	const char *sentence;
} causes[] = {
    [SHK_BEHIND_NOTHING] = {NULL, NULL},
    [SHK_BEHIND_GUARANTEE] = {"guarantee", "Pods within their tenant's guarantee come first"},
    [SHK_BEHIND_PRIORITY] = {"priority", "Pods of higher priority come first"},
    [SHK_BEHIND_FAIR_SHARE] = {"fairShare", "Tenants that have borrowed less for their weight "
					    "come first (fair share)"},
    [SHK_BEHIND_AGE] = {"age", "Older pods come first"},
    [SHK_BEHIND_RESERVATION] = {"reservation",
				"The free GPUs are under a reservation for a pod that is ahead"},
    [SHK_BEHIND_SUBTENANT_SHARE] = {"fairShare",
				    "Subtenants that have used less for their weight come first"},
    [SHK_BEHIND_KEPT_QUOTA] = {"reservation",
			       "The tenant's remaining quota is kept for its pod that is ahead"},
};

/* --- the decision ----------------------------------------------------------------------------- */

static bool is_enforced(const struct inquiry *q)
{
	return q->service->feed && q->service->config->mode != SHK_MODE_ADVISE;
}

void inquiry_withhold(const struct inquiry *q, struct shk_question *question)
{
	if (q->is_foreign)
		return;
	shk_pending_withhold(q->plan, q->edition, &q->moment, q->arena, question);
	if (q->member)
		q->reader->looks -= q->member->entry->position;
}

bool inquiry_is_withheld(const struct inquiry *q, enum shk_reason reason)
{
	return reason == SHK_REASON_QUEUED || reason == SHK_REASON_GROUP_INCOMPLETE ||
	       reason == SHK_REASON_GROUP_DOES_NOT_FIT ||
	       (reason == SHK_REASON_INVALID_REQUEST && q->claim.valid);
}

const struct shk_view *inquiry_view_after_turns(const struct inquiry *q)
{
	struct shk_draft *draft;

	if (!is_enforced(q))
		return &q->edition->view;
	draft = SHK_NEW(q->arena, struct shk_draft);
	shk_draft_begin(draft, &q->edition->view, q->arena);
	shk_pending_set_aside(q->plan, q->edition, &q->moment, q->member ? q->member->entry : NULL,
			      &(struct shk_question){.claim = &q->claim}, draft);
	shk_pending_expect_yields(q->plan, draft);
	return &draft->view;
}

/* --- groups ----------------------------------------------------------------------------------- */

static const char *tell_incomplete(const struct inquiry *q)
{
	const struct shk_group_size size = shk_group_size_of(&q->edition->view, q->pod);
	const char *name = q->pod->group->name;
	int64_t n_started = q->member ? q->member->entry->n_started : 0;

	if (size.n == SHK_GROUP_SIZE_UNKNOWN)
		return shk_arena_printf(
		    q->arena, "The size of group %s is unknown: shikirid has not seen its PodGroup",
		    name);
	if (!q->member || q->member->entry->is_forming)
		return shk_arena_printf(q->arena, "The members of group %s are still being counted",
					name);
	if (q->member->entry->is_spare)
		return shk_arena_printf(q->arena,
					"The pod waits until the first %lld members of group %s "
					"have started, because PET_NNODES needs that many",
					(long long)size.n, name);
	if (size.n_unschedulable > 0)
		return shk_arena_printf(
		    q->arena, "Group %s waits for a member without GPUs that is unschedulable",
		    name);
	return shk_arena_printf(q->arena, "Group %s has %lld of %lld members", name,
				(long long)q->member->entry->n_members + n_started,
				(long long)(size.source == SHK_SIZE_COUNTED
						? q->member->entry->n_missing + n_started
						: size.n));
}

static const char *tell_disagreement(const struct inquiry *q)
{
	return shk_arena_printf(q->arena,
				"The members of group %s disagree about its size or topology",
				q->pod->group->name);
}

/* What narrows the nodes of some member, apart from its GPUs and its selectors; or NULL. */
static const char *name_other_need(const struct shk_entry *entry)
{
	for (size_t i = 0; i < entry->n_members; i++) {
		const struct shk_claim *claim = entry->members[i].claim;

		if (claim->volumes.n_constraints > 0 || claim->volumes.unready_claim)
			return "nodes that can mount their volumes";
		if (shk_pod_has_affinity(claim->pod))
			return "nodes that satisfy their pod affinity";
		for (size_t k = 0; k < claim->pod->n_needs; k++) {
			const struct shk_need *need = &claim->pod->needs[k];

			if (need->count > 0 &&
			    shk_vector_get(&claim->resources, need->resource) == 0)
				return need->resource;
		}
	}
	return NULL;
}

static const char *tell_misfit(const struct inquiry *q)
{
	const struct shk_pod_group *group = q->pod->group;
	const char *need = q->member ? name_other_need(q->member->entry) : NULL;
	enum shk_obstacle delay = q->member ? q->member->entry->obstacle : SHK_OBSTACLE_NONE;
	const char *text =
	    q->obstacle
		? q->obstacle->text
		: shk_arena_printf(q->arena, "Group %s does not fit as a whole", group->name);

	if (inquiry_is_misfit(q))
		return text;
	/* The queue's trial is greedy, so it does not prove that the group can never fit. */
	if (!q->obstacle && delay && delay != SHK_OBSTACLE_LASTING)
		return shk_arena_printf(q->arena, "%s, because %s", text, shk_obstacle_text(delay));
	if (q->member)
		text = shk_arena_printf(q->arena, "%s. It needs GPUs and quota for %zu %s at once",
					text, q->member->entry->n_members,
					q->member->entry->n_members == 1 ? "more pod" : "pods");
	if (q->member && group->topology)
		text = shk_arena_printf(q->arena, "%s, on nodes with the same %s", text,
					group->topology);
	return need ? shk_arena_printf(q->arena, "%s. Its members also need %s", text, need) : text;
}

/* The setting that makes the pod's controller create all members at once, or NULL. */
static const char *tell_missing_setting(const struct inquiry *q)
{
	const char *kind = q->pod->owner.kind;

	if (!q->member || q->member->entry->state != SHK_ENTRY_INCOMPLETE ||
	    q->member->entry->is_forming || !q->pod->group ||
	    shk_group_size_of(&q->edition->view, q->pod).n_unschedulable > 0)
		return NULL;
	if (shk_str_starts(q->pod->group->key, SHK_GROUP_KEY_REPLICA))
		return "With startupPolicy: LeaderReady or exclusive placement, the workers are "
		       "created "
		       "after their leader. It then starts alone, after 30 s";
	if (shk_pod_group_may_fall_back(q->pod->group))
		return "If members are still missing after 30 s, those that exist start together";
	if (shk_str_equals(kind, "Deployment"))
		return "A rolling update creates only some of the new pods before it waits for "
		       "them. See docs/guide/jobs.md#change-a-running-workload";
	if (shk_str_equals(kind, "StatefulSet"))
		return "By default a StatefulSet creates each pod only when the previous one runs. "
		       "Recreate it with podManagementPolicy: Parallel. Pending pods may take "
		       "its GPUs meanwhile";
	if (shk_str_equals(kind, "Job"))
		return "A Job creates at most `parallelism` pods at once. Set that to the group's "
		       "size";
	return NULL;
}

/* What becomes of a group that would not start even on an empty cluster, or NULL. */
static const char *tell_outlook(const struct inquiry *q)
{
	const struct shk_entry *entry = q->member && q->pod->group ? q->member->entry : NULL;
	struct shk_group_size size;

	if (!entry || entry->is_forming ||
	    (entry->state != SHK_ENTRY_INCOMPLETE && !entry->obstacle))
		return NULL;
	size = shk_group_size_of(&q->edition->view, q->pod);
	if (size.n_to_train > 0 && shk_pod_group_may_fall_back(q->pod->group))
		return size.n_unschedulable > 0 || inquiry_has_faulty_member(q)
			   ? NULL /* Opting out would start only the sound pods. */
			   : "PET_NNODES says that the pods cannot work apart, so the job is never "
			     "split. If they can, opt out with the annotation "
			     "shikiri.dev/pod-group-size: \"1\" in its pod templates";
	return entry->obstacle ? "If that lasts for queue.reserveAfter, the pods are scheduled "
				 "one by one"
			       : NULL;
}

const char *inquiry_group_setting(const struct inquiry *q)
{
	const char *setting = tell_outlook(q);

	return setting ? setting : tell_missing_setting(q);
}

/* Jobs may be missing for a moment while they are created, and the group is then still forming. */
static bool starts_in_stages(const struct inquiry *q)
{
	const struct shk_group_source *source = &q->edition->view.groups;
	const struct shk_group_size size = shk_group_size_of(&q->edition->view, q->pod);
	const struct shk_group_history history = source->history(source->context, q->pod);

	if (q->member && q->member->entry->is_forming)
		return false;
	return size.lacks_jobs || (size.source == SHK_SIZE_JOBS && history.size > 0 &&
				   history.size < size.n && !history.has_succeeded);
}

const char *inquiry_group_warning(const struct inquiry *q)
{
	const char *warning = shk_group_size_warning(&q->edition->view, q->pod);

	if (warning || !q->pod->group || q->pod->group->inferred_from != SHK_GROUP_JOB_SET ||
	    !shk_pod_is_managed(q->pod, &q->edition->view) || !starts_in_stages(q))
		return warning;
	return "the JobSet creates some of its Jobs only once others run. If those request GPUs, "
	       "the job can start in part. To start it whole, remove dependsOn or startupPolicy "
	       "from the JobSet, or from the TrainJob's runtime";
}

const char *inquiry_group_note(const struct inquiry *q)
{
	for (size_t i = 0; q->member && i < q->member->entry->n_members; i++) {
		const struct shk_member *member = &q->member->entry->members[i];
		const char *volume = shk_volume_explain(&member->claim->volumes, NULL, q->arena);

		if (volume)
			return shk_arena_printf(q->arena, "The group's member %s cannot start: %s",
						member->pod->name, volume);
		if (q->decision.furthest == SHK_REASON_POD_AFFINITY && member != q->member &&
		    shk_pod_needs_peer(&q->edition->view, q->pod, member->pod))
			return shk_arena_printf(q->arena,
						"The pod's affinity matches %s, a member of its "
						"group that is Pending too",
						member->pod->name);
	}
	for (size_t i = 0; q->decision.furthest == SHK_REASON_GROUP_DOES_NOT_FIT && i < q->n; i++) {
		const struct shk_candidate *candidate = &q->candidates[i];

		if (shk_peers_check(q->peers, candidate->node) != SHK_FITS)
			return shk_arena_printf(
			    q->arena, "The pod cannot use every node. On %s, %s", candidate->name,
			    shk_peers_explain(q->peers, candidate->node, q->arena));
	}
	return NULL;
}

const char *inquiry_withheld_headline(const struct inquiry *q, enum shk_reason reason)
{
	if (reason == SHK_REASON_QUEUED || !q->pod->group)
		return "The pod would fit, but the capacity is set aside for a pod that is ahead "
		       "in the queue";
	if (reason == SHK_REASON_GROUP_INCOMPLETE)
		return tell_incomplete(q);
	return reason == SHK_REASON_GROUP_DOES_NOT_FIT ? tell_misfit(q) : tell_disagreement(q);
}

/* --- the pod's place -------------------------------------------------------------------------- */

static const char *tell_state(const struct inquiry *q)
{
	const struct shk_entry *entry = q->member->entry;

	switch (entry->state) {
	case SHK_ENTRY_INCOMPLETE:
		return q->pod->group ? tell_incomplete(q) : NULL;
	case SHK_ENTRY_INVALID:
		return q->pod->group ? tell_disagreement(q) : NULL;
	case SHK_ENTRY_BLOCKED:
		if (entry->is_behind_yield)
			return "The pod would borrow GPUs that are left free for guaranteed pods, "
			       "so that those need not start on a reserved node";
		return entry->is_refused ? "Its turn lapsed, because the scheduler did not offer "
					   "it the nodes that have room. It waits for other nodes"
					 : causes[entry->behind].sentence;
	case SHK_ENTRY_BACKOFF:
		return entry->has_lapsed ? "Its turn lapsed, because the scheduler did not place "
					   "it. It gets another "
					   "after a backoff"
					 : "Turns of the tenant's other pods have lapsed, so it "
					   "gets only GPUs that no other tenant wants";
	case SHK_ENTRY_TURN:
		if (entry->awaits_offers)
			return "It is the group's turn. It starts once the scheduler has offered "
			       "each member its node";
		return entry->group ? "It is the group's turn" : "It is the pod's turn";
	case SHK_ENTRY_UNFIT:
		break;
	}
	return NULL;
}

static const char *tell_stall(const struct inquiry *q)
{
	const struct shk_entry *entry = q->member->entry;
	int64_t size = shk_pod_group_size(&q->edition->view, q->pod);

	if (!entry->is_stalled)
		return NULL;
	if (size == SHK_GROUP_SIZE_INFERRED)
		size = entry->n_started + (int64_t)entry->n_members;
	return shk_arena_printf(q->arena,
				"The group is stalled: only %lld of %lld members were bound within "
				"queue.groupTimeout, so the others no longer go first",
				(long long)entry->n_started, (long long)size);
}

static const char *tell_reservation(const struct inquiry *q)
{
	const struct shk_reservation *reservation = &q->member->entry->reservation;
	char idle[32];
	char all[32];

	if (reservation->n == 0)
		return NULL;
	return shk_arena_printf(q->arena, "Its reservation has %s of %s GPUs so far",
				shk_parts_print(reservation->idle_parts, idle, sizeof idle),
				shk_parts_print(reservation->parts, all, sizeof all));
}

static const char *tell_yielded(const struct inquiry *q)
{
	int64_t parts = q->member->entry->reservation.yielded_parts;
	char text[32];

	if (parts == 0)
		return NULL;
	return shk_arena_printf(
	    q->arena, "Guaranteed pods have entered it, so borrowers leave %s free on other nodes",
	    shk_parts_print(parts, text, sizeof text));
}

static const char *tell_queue(const struct inquiry *q, struct shk_arena *arena)
{
	const char *const sentences[] = {shk_group_fallback_text(q->member->entry->fallback),
					 tell_stall(q), tell_state(q), tell_reservation(q),
					 tell_yielded(q)};
	const char *text = "";

	for (size_t i = 0; i < sizeof sentences / sizeof sentences[0]; i++) {
		if (sentences[i])
			text = shk_arena_printf(arena, "%s%s%s", text, *text ? ". " : "",
						sentences[i]);
	}
	return text;
}

static void list_reserved_nodes(const struct inquiry *q, bool is_in_list, struct shk_arena *arena,
				struct shk_queue_status *out)
{
	const struct shk_entry *entry = q->member->entry;
	const char *const *nodes = entry->reservation.nodes;
	size_t n = entry->reservation.n > 0 ? entry->reservation.n_nodes : 0;
	const char **copies;

	if (is_in_list && n > MOST_LISTED_NODES) {
		nodes = &entry->reservation.places[q->member - entry->members].alloc->node;
		n = 1;
	}
	copies = SHK_NEW_ARRAY(arena, n, const char *);
	for (size_t i = 0; i < n; i++)
		copies[i] = shk_arena_strdup(arena, nodes[i]);
	out->reserved_nodes = copies;
	out->n_reserved_nodes = n;
}

struct shk_queue_status inquiry_queue_status(const struct inquiry *q, bool is_in_list,
					     struct shk_arena *arena)
{
	const struct shk_pod_group *group =
	    shk_pod_is_grouped(&q->edition->view, q->pod) ? q->pod->group : NULL;
	struct shk_queue_status status = {.group = group && *group->name ? group->name : NULL};
	const char *misfit = inquiry_group_misfit(q, is_in_list);

	if (!q->member)
		return status;
	status.position = q->member->entry->position;
	status.has_jobs_ahead =
	    shk_jobs_ahead_count(q->jobs_ahead, q->member->entry, &status.jobs_ahead);
	if (q->member->entry->state == SHK_ENTRY_BACKOFF ||
	    (q->member->entry->state == SHK_ENTRY_BLOCKED && q->member->entry->is_refused))
		status.behind = "lapsedTurn";
	else if (q->member->entry->state == SHK_ENTRY_BLOCKED && !misfit)
		status.behind = causes[q->member->entry->behind].name;
	status.message = misfit && !q->member->entry->is_stalled ? shk_arena_strdup(arena, misfit)
								 : tell_queue(q, arena);
	list_reserved_nodes(q, is_in_list, arena, &status);
	return status;
}

void inquiry_advise_backfill(const struct inquiry *q, struct shk_explanation *out)
{
	int64_t deadline_s = q->member ? q->member->entry->backfill_deadline_s : 0;
	struct shk_unblocker fix;

	if (q->decision.furthest == SHK_REASON_QUEUED &&
	    shk_unblock_deadline(q->pod, deadline_s, q->arena, &fix))
		shk_unblockers_add(&out->unblockers,
				   (struct shk_trial){.has_passed = deadline_s > 0}, fix);
}

static bool has_pods_ahead(const struct inquiry *q)
{
	return q->member && q->member->entry->position > 1 && is_enforced(q) &&
	       !q->edition->view.policy->queue.is_off;
}

/* Only its own tenant's jobs can take the quota that a stopped pod leaves. */
static bool lacks_only_own_quota(const struct inquiry *q, const struct shk_plight *after_turns)
{
	const uint64_t ceilings =
	    UINT64_C(1) << SHK_REASON_QUOTA_CEILING | UINT64_C(1) << SHK_REASON_SUBTENANT_CEILING;
	const struct shk_entry *entry = q->member->entry;
	struct shk_question question = inquiry_question(q, after_turns->candidates, q->n);
	struct shk_decision decision;

	for (uint32_t i = 0; i + 1 < entry->position; i++) {
		if (shk_str_equals(q->plan->entries[i]->tenant, entry->tenant))
			return false;
	}
	question.all_reasons = true;
	shk_decide(after_turns->view, &q->moment, &question, q->arena, &decision);
	for (size_t i = 0; i < decision.n; i++) {
		if (decision.verdicts[i].reasons && !(decision.verdicts[i].reasons & ~ceilings))
			return true;
	}
	return false;
}

/* Far back in a long queue, the jobs are not counted. */
bool inquiry_has_jobs_ahead(const struct inquiry *q, const struct shk_plight *after_turns)
{
	uint32_t n = 0;

	return has_pods_ahead(q) &&
	       (!shk_jobs_ahead_count(q->jobs_ahead, q->member->entry, &n) || n > 0) &&
	       !lacks_only_own_quota(q, after_turns);
}

/* A pod that wants other GPUs can take the quota, and the pod's own workload is no job ahead. */
const char *inquiry_advice_caveat(const struct inquiry *q)
{
	return has_pods_ahead(q)
		   ? "Pods that are ahead in the queue get free GPUs and quota first, "
		     "so this pod may still wait after any of these changes"
		   : NULL;
}
