/* backoff.h - the pause for a workload that keeps being evicted. Pure.
 *
 * During it, nothing is evicted for the workload's pods where they would borrow. That slows the
 * circles of evictions that no other rule prevents. */
#ifndef SHIKIRI_CORE_BACKOFF_H
#define SHIKIRI_CORE_BACKOFF_H

#include "shikiri/core/view.h"

/* Returns when the Pending pod's backoff ends, or 0 if it has none now. */
int64_t shk_backoff_end_s(const struct shk_view *view, const struct shk_pod *pod, int64_t now_s);

#endif
