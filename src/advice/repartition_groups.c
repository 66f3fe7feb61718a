#include "repartition_groups.h"

#include <string.h>

#include "shikiri/core/pod_group.h"
#include "shikiri/core/request.h"

#define MOST_ATTEMPTS 8 /* the last one changes no layout for any group */
#define SINGLE_FAILURES                                                                            \
	4 /* later ones bar the namespace, so that it cannot use up the attempts                   \
	   */

static const char *domain_of(const struct mig_group *group, const struct shk_node *node)
{
	return shk_node_label(node, group->pod->group->topology);
}

static void find_running_domains(struct mig_groups *groups, const struct shk_map *by_key,
				 const struct shk_repartition_input *input, struct shk_arena *arena)
{
	for (size_t i = 0; i < input->n_pods; i++) {
		const struct shk_pod *pod = input->pods[i].pod;
		uint32_t at;

		if (pod->group && shk_pod_is_placed(pod) && !pod->deleting &&
		    shk_pod_is_managed(pod, input->view) &&
		    shk_map_find(by_key, shk_pod_group_key(pod, arena), &at))
			groups->items[at].running_domain = domain_of(
			    &groups->items[at], shk_view_node(input->view, pod->node_name));
	}
}

void shk_mig_groups_init(struct mig_groups *groups, const struct shk_repartition_input *input,
			 struct shk_arena *arena)
{
	struct shk_map by_key;
	size_t n_members = 0;

	for (size_t i = 0; i < input->n_pods; i++)
		n_members += input->pods[i].n_together > 0;
	*groups = (struct mig_groups){
	    .of_pod = SHK_NEW_ARRAY(arena, input->n_pods, struct mig_group *),
	    .items = SHK_NEW_ARRAY(arena, n_members, struct mig_group),
	};
	shk_map_init(&by_key, arena, 0);
	for (size_t i = 0; i < input->n_pods; i++) {
		const struct shk_pending_pod *pending = &input->pods[i];

		if (pending->n_together == 0)
			continue;

		uint32_t at = shk_map_number(&by_key, shk_pod_group_key(pending->pod, arena));

		if (at == groups->n)
			groups->items[groups->n++].pod = pending->pod;
		groups->of_pod[i] = &groups->items[at];
		if (pending->n_together > groups->items[at].n_needed)
			groups->items[at].n_needed = pending->n_together;
	}
	if (groups->n > 0)
		find_running_domains(groups, &by_key, input, arena);
}

static bool may_try_other_domain(const struct mig_group *group)
{
	return group->attempt.domain && !group->running_domain && group->attempt.may_cause_change &&
	       group->n_failed + 1 < MIG_GROUP_DOMAINS;
}

bool shk_mig_group_has_failed(const struct mig_group *group)
{
	return group && !group->is_barred && group->attempt.n_placed < group->n_needed &&
	       (group->attempt.uses_change || may_try_other_domain(group));
}

void shk_mig_groups_retry(struct mig_groups *groups, struct mig_group *failed)
{
	groups->n_attempts++;
	if (may_try_other_domain(failed))
		failed->failed_domains[failed->n_failed++] = failed->attempt.domain;
	else
		failed->is_barred = true;
	for (size_t i = 0; i < groups->n; i++) {
		struct mig_group *group = &groups->items[i];

		if (groups->n_attempts + 1 == MOST_ATTEMPTS ||
		    (groups->n_attempts > SINGLE_FAILURES &&
		     group->attempt.n_placed < group->n_needed &&
		     strcmp(group->pod->namespace_, failed->pod->namespace_) == 0))
			group->is_barred = true;
		group->attempt = (struct mig_group_attempt){0};
	}
}

bool shk_mig_group_suits(const struct mig_group *group, const struct shk_node *node)
{
	if (!group || !group->pod->group->topology)
		return true;

	const char *domain = domain_of(group, node);
	const char *settled = group->running_domain ? group->running_domain : group->attempt.domain;

	for (size_t i = 0; i < group->n_failed && !group->is_barred; i++) {
		if (shk_str_equals(domain, group->failed_domains[i]))
			return false;
	}
	return domain && (!settled || strcmp(domain, settled) == 0);
}

void shk_mig_group_place(struct mig_group *group, const struct shk_node *node, bool is_changed)
{
	if (!group)
		return;
	group->attempt.n_placed++;
	group->attempt.uses_change |= is_changed;
	if (node)
		group->attempt.domain = domain_of(group, node);
}
