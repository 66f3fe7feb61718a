/* pod_class.h - which pods every check treats alike, so that one search serves them all. Pure. */
#ifndef SHIKIRI_CORE_POD_CLASS_H
#define SHIKIRI_CORE_POD_CLASS_H

#include "shikiri/core/request.h"

/* Equal for such pods. with_labels: also if other pods have anti-affinity. */
const char *shk_pod_class_key(const struct shk_claim *claim, bool with_labels,
			      struct shk_arena *arena);

#endif
