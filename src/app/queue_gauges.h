/* queue_gauges.h - the metrics of the queue. */
#ifndef SHIKIRI_APP_QUEUE_GAUGES_H
#define SHIKIRI_APP_QUEUE_GAUGES_H

#include "shikiri/base/str.h"
#include "shikiri/pending/plan.h"

void shk_queue_gauges_render(const struct shk_pending_plan *plan, int64_t now_s,
			     struct shk_arena *arena, struct shk_buf *out);

#endif
