#include "disruptions.h"

#include <string.h>

#define MOST_BUDGETS ((size_t)64) /* of a namespace: each of its pods is held against them */

static size_t first_budget(const struct shk_need_ask *ask, const char *namespace_)
{
	size_t low = 0;
	size_t high = ask->n_budgets;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (strcmp(ask->budgets[middle]->namespace_, namespace_) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

/* Each pod uses up one disruption of every budget that covers it. The Eviction API, by which places
 * are taken back, evicts nobody whom several cover. Unlike preemption, it ignores budgets for
 * Pending and terminating pods, and may ignore them for pods that are not Ready. */
bool shk_disruptions_spend(const struct shk_need_ask *ask, int64_t *spent,
			   const struct shk_pod *pod)
{
	bool is_protected = false;
	size_t covers = 0;
	size_t first = first_budget(ask, pod->namespace_);

	if (ask->takes_back && (pod->phase == SHK_PHASE_PENDING || pod->deleting))
		return false;
	for (size_t i = first; i < ask->n_budgets && i - first < MOST_BUDGETS &&
			       strcmp(ask->budgets[i]->namespace_, pod->namespace_) == 0;
	     i++) {
		const struct shk_budget *budget = ask->budgets[i];

		if (!budget->selects_all && !shk_selector_matches(&budget->selector, &pod->labels))
			continue;
		covers++;
		if (ask->takes_back && pod->is_unready && budget->allows_unready)
			continue;
		is_protected = is_protected || spent[i] >= budget->allowed;
		spent[i]++;
	}
	return is_protected || (ask->takes_back && covers > 1);
}

bool shk_disruptions_spend_group(const struct shk_need_ask *ask, int64_t *spent,
				 const struct shk_running_group *group)
{
	bool is_protected = false;

	for (size_t i = 0; i < group->n; i++)
		is_protected =
		    shk_disruptions_spend(ask, spent, group->members[i].pod) || is_protected;
	return is_protected;
}

bool shk_running_group_is_protected(const struct shk_running_group *group,
				    const struct shk_budget *const *budgets, size_t n_budgets,
				    struct shk_arena *arena)
{
	const struct shk_need_ask ask = {
	    .budgets = budgets, .n_budgets = n_budgets, .takes_back = true};

	return shk_disruptions_spend_group(&ask, SHK_NEW_ARRAY(arena, n_budgets, int64_t), group);
}
