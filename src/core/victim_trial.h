/* victim_trial.h - the search for victims on one node, for the files that share it. */
#ifndef SHIKIRI_CORE_VICTIM_TRIAL_H
#define SHIKIRI_CORE_VICTIM_TRIAL_H

#include "own_pods.h"
#include "shikiri/core/victims.h"

#define NOBODY UINT32_MAX
#define MANY   (UINT32_MAX - 1)

struct shk_urgent {
	const struct shk_need_ask *ask;
	struct shk_arena *arena;
	struct shk_claim claim;
	struct shk_identity identity;
	struct shk_question question;
	struct shk_case c;
	struct shk_look look;
	struct shk_own_pods own;
	bool may_fit; /* false: whoever left, no node would take the pod */
	bool has_backoff;
	bool has_met_kept;
	bool has_met_newcomer;
	int64_t *spent; /* by budget, of one node */
};

struct candidate {
	struct shk_eviction eviction;
	uint32_t resident; /* his place among the node's, or NOBODY */
	uint32_t pool;     /* a soft one of another domain: freed whole, or not at all */
	double
	    share_left; /* by fair share: of its tenant, without it and the less important ones */
	bool pays;
	bool stays; /* in the set, whatever else would do */
	bool is_away;
};

/* Some of the pods are imagined gone. */
struct trial {
	struct shk_urgent *urgent;
	const struct shk_site *site;
	struct candidate *candidates; /* the most important first */
	size_t n;
	bool *is_away; /* by resident */
	struct shk_resident *residents;
	struct shk_occupancy *pools;
	struct shk_node node; /* without them */
	struct shk_load freed;
};

/* Notes them, unless no waiver would help. */
static inline bool are_waived(const struct trial *trial, unsigned hindrances)
{
	const struct shk_need_ask *ask = trial->urgent->ask;

	if (ask->met && !(hindrances & SHK_HINDRANCE_NO_RIGHT))
		*ask->met |= hindrances;
	return !(hindrances & ~ask->waived);
}

/* eligibility.c */
void shk_victim_judge(const struct trial *trial, const struct shk_payee *payee,
		      const struct shk_occupant *who, struct candidate *candidate);
/* Spares all pods of another trust domain's shared pool, unless all may be evicted. */
void shk_victims_keep_whole(struct trial *trial);

#endif
