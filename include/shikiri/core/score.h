/* score.h - the terms by which feasible nodes are ordered. Pure.
 *
 * The first term in which two nodes differ decides, and the lower value wins. */
#ifndef SHIKIRI_CORE_SCORE_H
#define SHIKIRI_CORE_SCORE_H

#include <stdint.h>

enum shk_term {
	SHK_TERM_REJECTED,
	SHK_TERM_QUOTA_TIER,
	SHK_TERM_TAINTS,
	SHK_TERM_NODE_AFFINITY,
	SHK_TERM_ALTERNATIVE,
	SHK_TERM_BORROWS,
	SHK_TERM_DEVICE_KIND,
	SHK_TERM_OPENS_POOL,
	SHK_TERM_POOL_SIZE,
	SHK_TERM_SCARCITY,
	SHK_TERM_PRICE,
	SHK_TERM_NODE_POOL,
	SHK_TERM_WASTE,
	SHK_TERM_EMPTY_NODE,
	SHK_TERM_PEERS,
	SHK_TERM_SERVICE_PEERS,
	SHK_TERM_FREE_SLICES,
	SHK_TERM_FREE_CPU,
	SHK_TERM_NAME_HASH,
	SHK_TERM_COUNT,
};

struct shk_node_score {
	int32_t terms[SHK_TERM_COUNT];
};

/* Why the best node ranks above the second. The strings are static; NULL with fewer than two. */
struct shk_deciding_term {
	const char *name; /* of a term, or "kubeScheduler" if both get the same extender score */
	const char *text; /* a clause about the best node */
};

struct shk_deciding_term shk_term_describe(enum shk_term term);

#endif
