/* disruptions.h - counts victims against PodDisruptionBudgets (private). */
#ifndef SHIKIRI_CORE_DISRUPTIONS_H
#define SHIKIRI_CORE_DISRUPTIONS_H

#include "shikiri/core/victims.h"

/* Both add to spent, which is parallel to the budgets, and return whether one forbids that. */
bool shk_disruptions_spend(const struct shk_need_ask *ask, int64_t *spent,
			   const struct shk_pod *pod);
bool shk_disruptions_spend_group(const struct shk_need_ask *ask, int64_t *spent,
				 const struct shk_running_group *group);

#endif
