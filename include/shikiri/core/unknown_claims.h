/* unknown_claims.h - what shikiri cannot tell about the DRA devices that a pod requests. Pure.
 *
 * Each function may look at all devices of the cluster. */
#ifndef SHIKIRI_CORE_UNKNOWN_CLAIMS_H
#define SHIKIRI_CORE_UNKNOWN_CLAIMS_H

#include "shikiri/core/selector_cache.h"
#include "shikiri/core/view.h"

/* Why it is unknown which devices the pod's selectors match, as a clause; NULL if that is known.
 * Adds the cost in node checks to *work, which may be NULL. */
const char *shk_pod_unknown_selector(const struct shk_view *view, const struct shk_pod *pod,
				     struct shk_arena *arena, int64_t *work);
/* The same, in the matcher's arena and at its cost. */
const char *shk_matcher_unknown_selector(struct shk_matcher *matcher, const struct shk_view *view,
					 const struct shk_pod *pod);
/* The first DeviceClass of other devices than GPUs whose use cannot be counted, or NULL. matcher
 * may be NULL. */
const char *shk_pod_uncounted_class(const struct shk_view *view, const struct shk_pod *pod,
				    struct shk_matcher *matcher);

#endif
