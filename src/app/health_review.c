#include "health_review.h"

#include "shikiri/core/node_health.h"
#include "shikiri/mirror/gpu_health.h"
#include "shikiri/telemetry/samples.h"

#define MAX_CHANGES ((size_t)64) /* per transaction; the next review finds the rest */

static void propose(struct shk_command *command, const struct shk_gpu_health *before,
		    const struct shk_gpu_health *after)
{
	struct shk_health_input *input = &command->health;

	if (input->n < MAX_CHANGES && !shk_gpu_health_equals(before, after))
		input->changes[input->n++] =
		    (struct shk_health_change){shk_gpu_health_copy(before, &command->arena),
					       shk_gpu_health_copy(after, &command->arena)};
}

static void forget_deleted_nodes(const struct shk_edition *edition, struct shk_command *command)
{
	struct shk_object **records = shk_index_all(&edition->gpu_health, &command->arena);

	for (size_t i = 0; i < edition->gpu_health.n; i++) {
		const struct shk_gpu_health *before =
		    &((const struct shk_health_object *)records[i])->health;
		const struct shk_gpu_health none = shk_gpu_health_none(before->node);

		if (!shk_view_node(&edition->view, before->node))
			propose(command, before, &none);
	}
}

static void review_nodes(const struct shk_edition *edition, const struct shk_index *samples,
			 int64_t now_ms, struct shk_command *command)
{
	size_t n_cordoned = edition->marks[SHK_MARK_AUTO_CORDONED].n;
	size_t limit = command->health.max_cordoned;

	for (size_t i = 0; i < edition->view.n_nodes; i++) {
		const struct shk_node_facts *node = edition->view.nodes[i]->base->facts;
		const struct shk_gpu_health before = shk_edition_health(edition, node->name);
		const struct shk_gpu_findings seen =
		    shk_samples_findings(samples, node, now_ms, &command->arena);

		if (!seen.faults && !before.evidence && !before.acknowledged)
			continue;
		struct shk_gpu_health after = shk_gpu_health_next(&before, &seen, &command->arena);
		bool may_cordon = n_cordoned < limit && edition->view.nodes[i]->base->n_pools > 0;

		/* A shrinking cluster lowers the limit, but must not reopen a faulty node. */
		after.is_cordoned = after.evidence && (before.is_cordoned ? limit > 0 : may_cordon);
		n_cordoned += after.is_cordoned && !before.is_cordoned;
		propose(command, &before, &after);
	}
}

struct shk_command *shk_health_review(const struct shk_edition *edition,
				      const struct shk_index *samples, int64_t now_ms)
{
	const struct shk_caller caller = {
	    .actor = "shikirid", .source = "health", .request_id = ""};
	struct shk_command *command;

	if (edition->view.policy->health.action == SHK_HEALTH_OFF)
		return NULL;
	command = shk_command_new(SHK_COMMAND_HEALTH, &caller, NULL);
	command->health = (struct shk_health_input){
	    .changes = SHK_NEW_ARRAY(&command->arena, MAX_CHANGES, struct shk_health_change),
	    .max_cordoned = shk_view_max_cordoned(&edition->view),
	};
	forget_deleted_nodes(edition, command);
	review_nodes(edition, samples, now_ms, command);
	if (command->health.n > 0)
		return command;
	shk_command_free(command);
	return NULL;
}
