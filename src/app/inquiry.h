/* inquiry.h - one call of filter or prioritize: what was asked, what is known, what came out. Who
 * makes it fills in the first part; the answer depends on nothing else. */
#ifndef SHIKIRI_APP_INQUIRY_H
#define SHIKIRI_APP_INQUIRY_H

#include "shikiri/core/decide.h"
#include "shikiri/mirror/edition.h"
#include "shikiri/wire/extender.h"
#include "waiting.h"

#define SHK_INQUIRY_BEST 10 /* so many are put in order */

struct shk_inquiry {
	const struct shk_extender_args *args;
	struct shk_arena *arena;
	const struct shk_edition *edition; /* outlives the call */
	struct shk_view view;              /* the edition's, unless it isn't to be decided by */
	struct shk_moment moment;
	bool is_first; /* the pod is known as Pending, and has not been filtered before */
	const struct shk_pending_plan *plan; /* NULL: the queue is not asked, */
	struct shk_node_set withheld; /* and what it withholds is given; otherwise filled in */
	enum shk_reason withheld_for;
	bool precedes_nominations;
	bool was_deferred; /* Only a replay sets this. Otherwise the plan decides. */
	const char
	    *only_node; /* with a plan: withhold all nodes but this one; NULL: ask the queue */

	struct shk_claim claim;
	struct shk_candidate *candidates;
	struct shk_node_set nodes; /* those of them that we know */
	struct shk_question question;
	struct shk_decision decision;
};

/* The first thing: a claim that isn't managed needs no decision. */
void shk_inquiry_claim(struct shk_inquiry *call);
void shk_inquiry_decide(struct shk_inquiry *call);
/* What the refusal that came furthest is about, or NULL. */
const char *shk_inquiry_subject(const struct shk_inquiry *call);

/* Whether the policy and the pod allow an answer with only the best node. */
bool shk_inquiry_may_narrow(const struct shk_inquiry *call);
/* Sorted as the answer needs it; everything in the arena or borrowed. */
void shk_inquiry_answer(const struct shk_inquiry *call, struct shk_filter_result *result);
/* Whatever was decided. */
void shk_inquiry_pass_all(const struct shk_inquiry *call, struct shk_filter_result *result);

#endif
