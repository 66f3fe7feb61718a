/* packing.h - whether the members of a group fit together on the nodes that suit each of them. */
#ifndef SHIKIRI_CORE_GROUPS_PACKING_H
#define SHIKIRI_CORE_GROUPS_PACKING_H

#include "misfit.h"

#define SHK_REASON_BIT(symbol) (UINT64_C(1) << SHK_REASON_##symbol)
/* These refusals depend on the amount that the tenant uses, and not on the node. */
#define SHK_QUOTA_REASONS                                                                          \
	(SHK_REASON_BIT(QUOTA_CEILING) | SHK_REASON_BIT(SUBTENANT_CEILING) |                       \
	 SHK_REASON_BIT(BAND_MAY_NOT_BORROW) | SHK_REASON_BIT(QUOTA_BORROW_UNAVAILABLE) |          \
	 SHK_REASON_BIT(KEPT_FOR_OTHERS) | SHK_REASON_BIT(RESERVED_FOR_BAND))

struct shk_refusal {
	const char *code; /* It is NULL if there is no refusal. */
	const char *node;
	const char *why;
};

struct shk_packing {
	const struct shk_misfit_question *question;
	struct shk_arena *arena;
	struct shk_peers **peers; /* This has one for each set, which may be NULL. */
	uint64_t **refusals;      /* By set and node, these are the reasons apart from quota. */
	uint32_t *domains;        /* By node, this is a number from 1, or 0 without the label. */
	size_t n_domains;
	int64_t work;
	bool depends_on_order; /* A refusal might not apply in another order, so it proves nothing.
				*/
	enum shk_reason limit; /* Quota has refused a member so, unless it is SHK_UNDECIDED. */
	struct shk_refusal shortage; /* Something else has, on a node with free GPUs. */
};

enum shk_packing_result { SHK_PACKING_UNKNOWN = 0, SHK_PACKING_FITS, SHK_PACKING_NO_FIT };

/* Notes whether the verdict could differ if the members came in another order. */
void shk_packing_note_order(struct shk_packing *packing, const struct shk_verdict *verdict);
/* Returns an upper bound on the members of the set that one domain holds, up to their number. */
size_t shk_packing_count_room(struct shk_packing *packing, size_t set);
/* Returns whether every domain has too few devices for the members of some size. */
bool shk_packing_lacks_devices(struct shk_packing *packing);
/* Tries every placement, but gives up at a dead end once it has cost most_work. */
enum shk_packing_result shk_packing_search(struct shk_packing *packing, int64_t most_work);

#endif
