#include "shikiri/pending/stuck_nominations.h"

#include "planning.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/leaving.h"
#include "shikiri/mirror/nominations.h"

/* In a storage outage every victim hangs, and one pod must not empty node after node. */
#define MOST_WITHDRAWALS 2

/* A pod has this record from its first blocked nomination until it is bound or deleted. */
struct stuck_record {
	const struct shk_pod *pod;
	int64_t
	    blocked_ms;  /* The present nomination has been blocked since then; 0 if it is not. */
	int n_withdrawn; /* This does not count the present nomination. */
	bool was_listed; /* A plan has asked to withdraw the present nomination. */
	bool is_dead;    /* No victim hangs, so its withdrawal does not count. */
	enum shk_stuck_nomination verdict;
};

/* --- whether a nomination is blocked ---------------------------------------------------------- */

static bool has_stuck_pod(const struct planning *p)
{
	const struct shk_edition *edition = p->input->edition;
	struct shk_arena scratch = {0};
	const struct shk_pod *const *pods = shk_edition_pods(edition, &scratch);
	bool has_one = false;

	for (size_t i = 0; i < edition->pods.n && !has_one; i++)
		has_one = pods[i]->deleting && shk_pod_is_placed(pods[i]) &&
			  shk_edition_leaves_at_s(edition, pods[i]->uid, p->moment.now_s) == 0;
	shk_arena_fini(&scratch);
	return has_one;
}

/* Returns whether the node has an overdue pod, and no pod that is leaving. */
static bool has_only_overdue(const struct planning *p, const struct shk_node *node,
			     const struct shk_pod_list *pods)
{
	bool has_overdue = false;

	for (size_t i = 0; i < node->n_residents; i++) {
		if (node->residents[i].alloc->is_force_deleted)
			return false;
	}
	for (size_t i = 0; i < pods->n; i++) {
		if (shk_pod_leaves_at_s(pods->items[i], node->base->facts, p->moment.now_s) > 0)
			return false;
		has_overdue |= pods->items[i]->deleting;
	}
	return has_overdue && !shk_node_is_down(node->base->facts);
}

static bool fits(const struct planning *p, const struct shk_draft *draft,
		 const struct shk_member *member)
{
	struct shk_arena scratch = {0};
	const struct shk_question question = {
	    .claim = member->claim,
	    .checks_fit = true,
	    .peers = shk_peers_new(draft->pods, member->pod, &scratch)};
	const struct shk_verdict verdict =
	    shk_decide_node(&draft->view, p->input->moment, question, member->pod->nominated_node);

	shk_arena_fini(&scratch);
	return verdict.reason == SHK_FITS;
}

/* Besides resources, the overdue pods may hold quota or a shared pool. The draft stays as it is.
 */
static bool is_blocked(const struct planning *p, struct shk_draft *draft,
		       const struct shk_member *member)
{
	const char *name = member->pod->nominated_node;
	int64_t at = shk_edition_node_index(p->input->edition, name);
	struct shk_nomination_shortage shortage;
	bool would_fit;

	if (at < 0 || !has_only_overdue(p, p->view->nodes[at], &draft->pods->by_node[at]))
		return false;
	shortage = shk_nomination_shortage(p->input->edition, member->pod, p->view->nodes[at]);
	if (shortage.lacks_gpus || shortage.lacks_load)
		return true;
	if (fits(p, draft, member))
		return false;
	for (size_t i = draft->pods->by_node[at].n; i-- > 0;) {
		if (draft->pods->by_node[at].items[i]->deleting)
			shk_draft_remove_pod(draft, draft->pods->by_node[at].items[i], name);
	}
	would_fit = fits(p, draft, member);
	shk_draft_undo(draft, 0);
	return would_fit;
}

/* --- the records ------------------------------------------------------------------------------ */

static struct stuck_record *open_record(struct planning *p, const struct shk_pod *pod)
{
	struct stuck_records *all = &p->state->stuck;
	size_t n = all->by_uid.n;
	size_t at = shk_map_number(&all->by_uid, pod->uid);

	if (at == n) {
		all->items =
		    shk_arena_grow(&p->state->arena, all->items, n, &all->cap, sizeof *all->items);
		all->items[n] = (struct stuck_record){.pod = pod};
	}
	return &all->items[at];
}

/* Most plans have no nominated pod or no stuck one, and then need no draft. */
static void record_blocked(struct planning *p)
{
	const struct shk_edition *edition = p->input->edition;
	struct shk_draft draft = {0};

	for (size_t i = 0; i < p->state->n_members; i++) {
		const struct shk_member *member = &p->state->members[i];

		if (!member->pod->nominated_node || !member->pod->is_unschedulable)
			continue;
		if (!draft.pods) {
			if (!has_stuck_pod(p))
				return;
			shk_draft_begin(&draft, p->view, &p->arena);
			draft.pods =
			    shk_pod_index_new(&draft.view, shk_edition_pods(edition, &p->arena),
					      edition->pods.n, &p->arena);
		}
		if (is_blocked(p, &draft, member))
			open_record(p, member->pod)->blocked_ms = p->input->now_ms;
	}
}

static void record_dead(struct planning *p)
{
	for (size_t i = 0; i < p->state->n_members; i++) {
		const struct shk_pod *pod = p->state->members[i].pod;

		if (pod->nominated_node && pod->is_unschedulable &&
		    shk_nomination_is_dead(p->input->edition, pod->uid))
			*open_record(p, pod) =
			    (struct stuck_record){pod, p->input->now_ms, .is_dead = true};
	}
}

static void inherit(struct planning *p, const struct stuck_record *old)
{
	const struct shk_pod_object *pod = shk_edition_pod(p->input->edition, old->pod->uid);
	struct stuck_record *record;

	if (!pod || pod->pod.node_name)
		return;
	record = open_record(p, &pod->pod);
	record->n_withdrawn = old->n_withdrawn;
	if (record->blocked_ms == 0 || old->blocked_ms == 0 ||
	    !shk_str_equals(old->pod->nominated_node, pod->pod.nominated_node)) {
		record->n_withdrawn += old->was_listed && !old->is_dead;
		return;
	}
	record->was_listed = old->was_listed;
	/* Between two plans, the pod can lose its nomination and get a new one for the same node.
	 */
	if (!old->was_listed ||
	    shk_str_equals(old->pod->resource_version, pod->pod.resource_version))
		record->blocked_ms = old->blocked_ms;
}

static void judge(struct planning *p, struct stuck_record *record)
{
	int64_t due_ms = record->blocked_ms + UNSEEN_VICTIMS_MS + p->input->slack_ms;

	if (record->blocked_ms == 0 || p->input->is_paused)
		return;
	if (p->input->now_ms < due_ms) {
		shk_plan_expire_at(p, due_ms);
		return;
	}
	record->was_listed = record->is_dead || record->n_withdrawn < MOST_WITHDRAWALS;
	record->verdict =
	    record->was_listed ? SHK_STUCK_NOMINATION_ENDS : SHK_STUCK_NOMINATION_STAYS;
}

void shk_stuck_nominations_plan(struct planning *p)
{
	const struct shk_pending_plan *previous = p->input->previous;

	shk_map_init(&p->state->stuck.by_uid, &p->state->arena, 0);
	if (p->state->has_scheduler) {
		record_blocked(p);
		record_dead(p);
	}
	for (size_t i = 0; previous && i < previous->state->stuck.by_uid.n; i++)
		inherit(p, &previous->state->stuck.items[i]);
	for (size_t i = 0; i < p->state->stuck.by_uid.n; i++)
		judge(p, &p->state->stuck.items[i]);
}

enum shk_stuck_nomination shk_pending_stuck_nomination(const struct shk_pending_plan *plan,
						       const char *uid)
{
	const struct stuck_records *all = &plan->state->stuck;
	uint32_t at;

	return all->by_uid.n > 0 && shk_map_find(&all->by_uid, uid, &at)
		   ? all->items[at].verdict
		   : SHK_STUCK_NOMINATION_NONE;
}
