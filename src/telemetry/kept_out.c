#include "kept_out.h"

#include "shikiri/core/draft.h"
#include "shikiri/core/keepers.h"
#include "shikiri/core/pod_class.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/core/subtenants.h"

/* These Pending pods must start together. */
struct shk_kept_group {
	struct shk_pod_list pods;
	int64_t size; /* It cannot start with fewer pods. */
	bool is_known;
	bool is_kept_out;
};

static void add_member(struct shk_kept_out *trial, size_t group, const struct shk_pod *pod)
{
	shk_pod_list_add(&trial->groups[group].pods, pod, trial->arena);
	(void)shk_map_add(&trial->group_by_uid, pod->uid, (uint32_t)group);
}

static void add_queued_groups(struct shk_kept_out *trial, const struct shk_pending_plan *plan)
{
	for (size_t i = 0; i < plan->n_entries; i++) {
		const struct shk_entry *entry = plan->entries[i];

		trial->groups[i].is_known =
		    entry->state != SHK_ENTRY_BLOCKED && entry->state != SHK_ENTRY_UNFIT;
		for (size_t k = 0; entry->group && k < entry->n_members; k++)
			add_member(trial, i, entry->members[k].pod);
	}
}

/* The queue has no entries for gated pods. */
static void add_gated_groups(struct shk_kept_out *trial, const struct shk_pending_list *pending,
			     size_t first)
{
	struct shk_map numbers;

	shk_map_init(&numbers, trial->arena, 0);
	for (size_t i = pending->n_ungated; i < pending->n; i++) {
		const struct shk_pod *pod = &pending->items[i]->pod;

		if (!shk_pod_is_grouped(trial->view, pod))
			continue;

		size_t at = first + shk_map_number(&numbers, shk_arena_printf(trial->arena, "%s/%s",
									      pod->namespace_,
									      pod->group->key));

		trial->groups[at].size = shk_pod_group_declared_size(trial->view, pod);
		add_member(trial, at, pod);
	}
}

void shk_kept_out_init(struct shk_kept_out *trial, const struct shk_view *view,
		       const struct shk_pending_list *pending, const struct shk_pending_plan *plan,
		       const struct shk_moment *moment, struct shk_arena *arena)
{
	size_t most_groups = plan->n_entries + pending->n - pending->n_ungated;

	*trial = (struct shk_kept_out){
	    .view = view,
	    .moment = moment,
	    .arena = arena,
	    .lent = shk_view_lend(view, moment->now_s, NULL, arena),
	    .groups = SHK_NEW_ARRAY(arena, most_groups, struct shk_kept_group)};
	shk_map_init(&trial->group_by_uid, arena, 0);
	shk_map_init(&trial->others, arena, 0);
	add_queued_groups(trial, plan);
	add_gated_groups(trial, pending, plan->n_entries);
}

static bool fits(struct shk_kept_out *trial, const struct shk_view *view,
		 const struct shk_question *question, struct shk_arena *scratch,
		 struct shk_decision *decision)
{
	trial->work += question->n + SHK_DECISION_WORK;
	shk_decide(view, trial->moment, question, scratch, decision);
	return decision->n_feasible > 0;
}

/* Each member takes its best node. Like the rest of the survey, this ignores topology. */
static bool group_fits(struct shk_kept_out *trial, const struct shk_view *view,
		       const struct shk_pod_list *pods, const struct shk_question *asked)
{
	struct shk_arena arena = {0};
	struct shk_arena scratch = {0};
	struct shk_draft draft;
	size_t n_placed = 0;

	shk_draft_begin(&draft, view, &arena);
	for (; n_placed < pods->n; n_placed++) {
		struct shk_question question = *asked;
		struct shk_decision decision;
		struct shk_claim claim;

		shk_arena_reset(&scratch);
		shk_claim_build(view, pods->items[n_placed], &arena, &claim);
		if (claim.pod->n_claims > 0 && asked->claim->matcher)
			claim.matcher = asked->claim->matcher;
		question.claim = &claim;
		question.candidates =
		    shk_candidates_in(&draft.view, asked->candidates, asked->n, &scratch);
		if (!claim.managed)
			continue;
		if (!fits(trial, &draft.view, &question, &scratch, &decision))
			break;
		(void)shk_draft_place(&draft, &question, &decision, decision.order[0],
				      trial->moment->now_s);
	}
	shk_arena_fini(&scratch);
	shk_arena_fini(&arena);
	return n_placed == pods->n;
}

static bool is_group_kept_out(struct shk_kept_out *trial, struct shk_kept_group *group,
			      const struct shk_question *question)
{
	if (!group->is_known)
		group->is_kept_out = (int64_t)group->pods.n >= group->size &&
				     group_fits(trial, &trial->lent, &group->pods, question) &&
				     !group_fits(trial, trial->view, &group->pods, question);
	group->is_known = true;
	return group->is_kept_out;
}

/* Thousands of like pods at a ceiling would otherwise use up the survey's work. */
static bool is_pod_kept_out(struct shk_kept_out *trial, const struct shk_question *question,
			    struct shk_arena *scratch, struct shk_decision *lent)
{
	const struct shk_tenant *subtenant =
	    shk_pod_identify(trial->view, question->claim->pod, scratch).subtenant;
	const char *key = shk_arena_printf(scratch, "%s %s", subtenant ? subtenant->name : "",
					   shk_pod_class_key(question->claim, false, scratch));

	if (shk_map_find(&trial->others, key, NULL))
		return false;
	if (!fits(trial, trial->view, question, scratch, lent) &&
	    fits(trial, &trial->lent, question, scratch, lent))
		return true;
	(void)shk_map_add(&trial->others, shk_arena_strdup(trial->arena, key), 0);
	return false;
}

bool shk_kept_out_try(struct shk_kept_out *trial, const struct shk_question *question,
		      struct shk_arena *scratch, struct shk_decision *lent)
{
	uint32_t at;

	if (!shk_map_find(&trial->group_by_uid, question->claim->pod->uid, &at))
		return is_pod_kept_out(trial, question, scratch, lent);
	return is_group_kept_out(trial, &trial->groups[at], question) &&
	       fits(trial, &trial->lent, question, scratch, lent);
}
