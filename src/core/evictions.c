/* evictions.c - compares sets of victims, and takes one off a draft. */
#include "shikiri/core/victims.h"

#include "shikiri/base/sort.h"
#include "shikiri/core/draft.h"

/* Of none the lowest there is. */
static int64_t top_priority(const struct shk_evictions *evictions)
{
	return evictions->n > 0 ? evictions->items[0].priority : INT64_MIN;
}

/* Each counts, however low its priority: so that more pods are never less. */
static int64_t sum_priorities(const struct shk_evictions *evictions)
{
	int64_t sum = 0;

	for (size_t i = 0; i < evictions->n; i++)
		sum += evictions->items[i].priority + INT32_MAX + 1;
	return sum;
}

static bool are_all_idle(const struct shk_evictions *evictions)
{
	return evictions->n == 0 || evictions->items[0].toll == SHK_TOLL_IDLE;
}

int shk_evictions_compare(const struct shk_evictions *a, const struct shk_evictions *b)
{
	int order = shk_compare((int64_t)a->n_protected, (int64_t)b->n_protected);

	if (order == 0)
		order = shk_compare((int64_t)a->n_surplus, (int64_t)b->n_surplus);
	if (order == 0)
		order = are_all_idle(b) - are_all_idle(a);
	if (order == 0)
		order = shk_compare((int64_t)a->n_grouped, (int64_t)b->n_grouped);
	if (order == 0)
		order = shk_compare(top_priority(a), top_priority(b));
	if (order == 0)
		order = (a->share_left < b->share_left) - (a->share_left > b->share_left);
	if (order == 0)
		order = shk_compare(sum_priorities(a), sum_priorities(b));
	if (order == 0)
		order = shk_compare((int64_t)a->n, (int64_t)b->n);
	if (order == 0 && a->n > 0)
		order = shk_compare(shk_pod_start_s(b->items[0].who->pod),
				    shk_pod_start_s(a->items[0].who->pod));
	return order;
}

void shk_evictions_apply(const struct shk_evictions *evictions, const char *node, bool with_groups,
			 struct shk_draft *draft)
{
	for (size_t i = 0; i < evictions->n; i++)
		shk_draft_remove_pod(draft, evictions->items[i].who->pod,
				     node ? node : evictions->items[i].who->alloc->node);
	for (size_t i = 0; i < evictions->n && with_groups; i++) {
		const struct shk_running_group *group = evictions->items[i].group;

		for (size_t k = 0; group && k < group->n; k++) {
			const struct shk_running_member *member = &group->members[k];

			if (shk_node_alloc_of(shk_view_node(&draft->view, member->alloc->node),
					      member->pod))
				shk_draft_remove_pod(draft, member->pod, member->alloc->node);
		}
	}
}
