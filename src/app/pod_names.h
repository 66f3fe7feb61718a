/* pod_names.h - lists pods in a sentence, as in "a/x, a/y and 3 more". */
#ifndef SHIKIRI_APP_POD_NAMES_H
#define SHIKIRI_APP_POD_NAMES_H

#include "shikiri/core/reclaim.h"

const char *shk_pod_names(const struct shk_pod_list *pods, struct shk_arena *arena);
/* Of the victims for which all these hindrances were waived. */
const char *shk_victim_names(const struct shk_reclaim_result *result, unsigned hindrances,
			     struct shk_arena *arena);

#endif
