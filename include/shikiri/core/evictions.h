/* evictions.h - how long a preemptor would wait for its victims. Pure.
 *
 * kube-scheduler ignores how long a terminating pod may still take. So a node that awaits a slow
 * pod is no choice while another node has quick victims. */
#ifndef SHIKIRI_CORE_EVICTIONS_H
#define SHIKIRI_CORE_EVICTIONS_H

#include "shikiri/core/victims.h"

/* Returns whether the pod is terminating already, and may take longer than SHK_AWAITED_S. */
bool shk_pod_leaves_slowly(const struct shk_pod *pod, int64_t now_s);
/* Returns whether there are victims, and none is guaranteed, in a group or protected by a PDB. */
bool shk_evictions_are_plain(const struct shk_evictions *evictions);
/* Returns whether they are plain, and would all stop within SHK_AWAITED_S. */
bool shk_evictions_are_quick(const struct shk_evictions *evictions, int64_t now_s);
/* Returns whether one of them leaves slowly. */
bool shk_evictions_await_slow_pod(const struct shk_evictions *evictions, int64_t now_s);

#endif
