/* scorer.h - computes the score terms of nodes for one pod and selects the best (private). */
#ifndef SHIKIRI_CORE_SCORER_H
#define SHIKIRI_CORE_SCORER_H

#include "checks.h"
#include "demand.h"

/* What the terms need that is the same for every node. */
struct shk_scorer {
	struct shk_case *c;
	struct shk_demand demand;
	bool packs;     /* packing.objective is pack */
	bool is_tiered; /* as in shk_decision */
};

struct shk_scorer shk_scorer_make(struct shk_case *c);
/* Whether the node ranks last for the pod's tenant, because its kubelet has lacked devices. */
bool shk_scorer_avoids(const struct shk_scorer *scorer, const struct shk_node *node);
/* Scores a feasible node. Returns false, with *score incomplete, as soon as the node is known to be
 * worse than limit (which may be NULL). */
bool shk_scorer_run(const struct shk_scorer *scorer, const struct shk_look *look,
		    const struct shk_node_score *limit, struct shk_node_score *score);

/* The best nodes so far. Memory and sorting depend on how many are wanted, not on the cluster. */
struct shk_ranking {
	struct shk_scorer scorer;
	struct shk_ranked *items;
	size_t n;
	size_t n_wanted;
	size_t n_feasible;
	const struct shk_node_score *limit; /* a worse node is not among the wanted; may be NULL */
};

void shk_ranking_init(struct shk_ranking *ranking, struct shk_case *c);
/* Adds a feasible candidate. look is NULL for the node of the pod's own live allocation. */
void shk_ranking_add(struct shk_ranking *ranking, const struct shk_look *look, size_t index);
/* Writes the order, ranks and scores into the decision. */
void shk_ranking_finish(struct shk_ranking *ranking, struct shk_decision *decision);

#endif
