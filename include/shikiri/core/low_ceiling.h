/* low_ceiling.h - a ceiling that pods would exceed even if their tenant ran nothing else. Pure. */
#ifndef SHIKIRI_CORE_LOW_CEILING_H
#define SHIKIRI_CORE_LOW_CEILING_H

#include "shikiri/core/request.h"
#include "shikiri/core/view.h"

struct shk_low_ceiling {
	const char *unit; /* NULL: there is none */
	const char *kind; /* "tenant" or "subtenant" */
	const char *owner;
	int64_t ceiling; /* in parts, with active grants */
	int64_t need;    /* on the node that charges least */
};

/* For n such pods together, on any nodes that they select. It finds none for a ResourceClaim that
 * has alternatives or is allocated. */
struct shk_low_ceiling shk_low_ceiling_find(const struct shk_view *view,
					    const struct shk_claim *claim, int64_t n, int64_t now_s,
					    struct shk_arena *arena);

/* Whether other counts among those n pods: it requests at least as much, and selects no further
 * node. ResourceClaims must be alike and from a template, because pods may share any other. */
bool shk_low_ceiling_counts(const struct shk_claim *claim, const struct shk_claim *other);

#endif
