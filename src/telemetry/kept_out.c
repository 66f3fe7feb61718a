#include "kept_out.h"

#include "shikiri/core/draft.h"
#include "shikiri/core/keepers.h"

void shk_kept_out_init(struct shk_kept_out *trial, const struct shk_view *view,
		       const struct shk_pending_plan *plan, const struct shk_moment *moment,
		       struct shk_arena *arena)
{
	*trial = (struct shk_kept_out){
	    .view = view,
	    .plan = plan,
	    .moment = moment,
	    .lent = shk_view_lend(view, moment->now_s, NULL, arena),
	    .groups = SHK_NEW_ARRAY(arena, plan->n_entries + 1, enum shk_kept_group)};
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
		       const struct shk_entry *entry, const struct shk_question *asked)
{
	struct shk_arena arena = {0};
	struct shk_arena scratch = {0};
	struct shk_draft draft;
	size_t n_placed = 0;

	shk_draft_begin(&draft, view, &arena);
	for (; n_placed < entry->n_members; n_placed++) {
		struct shk_question question = *asked;
		struct shk_decision decision;
		struct shk_claim claim;

		shk_arena_reset(&scratch);
		shk_claim_build(view, entry->members[n_placed].pod, &arena, &claim);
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
	return n_placed == entry->n_members;
}

static bool is_group_kept_out(struct shk_kept_out *trial, const struct shk_entry *entry,
			      const struct shk_question *question)
{
	enum shk_kept_group *known = &trial->groups[entry->position];

	if (entry->state != SHK_ENTRY_BLOCKED && entry->state != SHK_ENTRY_UNFIT)
		return false;
	if (*known == SHK_KEPT_GROUP_UNTRIED)
		*known = group_fits(trial, &trial->lent, entry, question) &&
				 !group_fits(trial, trial->view, entry, question)
			     ? SHK_KEPT_GROUP_YES
			     : SHK_KEPT_GROUP_NO;
	return *known == SHK_KEPT_GROUP_YES;
}

bool shk_kept_out_try(struct shk_kept_out *trial, const struct shk_question *question,
		      struct shk_arena *scratch, struct shk_decision *ret_decision)
{
	const struct shk_member *member =
	    shk_pending_member(trial->plan, question->claim->pod->uid);
	struct shk_decision decision;
	bool is_refused = member && member->entry->group
			      ? is_group_kept_out(trial, member->entry, question)
			      : !fits(trial, trial->view, question, scratch, &decision);

	if (!is_refused || !fits(trial, &trial->lent, question, scratch, &decision))
		return false;
	*ret_decision = decision;
	return true;
}
