/* terminating.h - why a pod that still holds GPUs is terminating. */
#ifndef SHIKIRI_STATE_TERMINATING_H
#define SHIKIRI_STATE_TERMINATING_H

#include "shikiri/mirror/edition.h"

/* Returns the reason with which the allocation would end now, or NONE if its pod is not deleted. */
enum shk_end_reason shk_terminating_reason(const struct shk_edition *edition,
					   const struct shk_alloc *alloc);

#endif
