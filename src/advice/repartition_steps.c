/* repartition_steps.c - the state machine of a layout change. */
#include "shikiri/advice/repartition.h"

#include <string.h>

#include "shikiri/core/layout.h"
#include "shikiri/core/node_health.h"

/* Lets other schedulers see the cordon, and their binds in flight arrive. */
#define CORDON_SETTLE_MS 2000

const struct shk_repartition *shk_repartition_find(const struct shk_repartitions *list,
						   const char *node)
{
	for (size_t i = 0; i < list->n; i++) {
		if (strcmp(list->items[i].node, node) == 0)
			return &list->items[i];
	}
	return NULL;
}

bool shk_repartition_is_busy(const struct shk_repartitions *records)
{
	for (size_t i = 0; i < records->n; i++) {
		if (records->items[i].step > SHK_STEP_DRAINING &&
		    records->items[i].step < SHK_STEP_FINISHED)
			return true;
	}
	return false;
}

/* One node drains while another changes, so a long drain does not hold up empty nodes. */
const struct shk_repartition *shk_repartition_choose(const struct shk_repartitions *plans,
						     const struct shk_repartitions *records)
{
	bool may_apply = !shk_repartition_is_busy(records);
	bool may_drain = true;

	for (size_t i = 0; i < records->n; i++)
		may_drain = may_drain && records->items[i].step != SHK_STEP_DRAINING;
	for (size_t i = 0; i < plans->n; i++) {
		const struct shk_repartition *plan = &plans->items[i];

		if (plan->step == SHK_STEP_PLANNED &&
		    (plan->blockers.n > 0 ? may_drain : may_apply))
			return plan;
	}
	return NULL;
}

struct change {
	struct shk_repartition *record;
	const struct shk_repartition_observation *seen;
};

static bool has_lasted(const struct change *change, int64_t duration_ms)
{
	return change->seen->now_s - change->record->since_s >= duration_ms / 1000;
}

static bool has_label(const struct change *change, const char *layout)
{
	return strcmp(shk_layout_name(change->seen->node->facts), layout) == 0;
}

static enum shk_repartition_action enter(const struct change *change,
					 enum shk_repartition_step step)
{
	change->record->step = step;
	change->record->since_s = change->seen->now_s;
	return SHK_ACTION_STORE;
}

static enum shk_repartition_action end(const struct change *change,
				       enum shk_repartition_result result, const char *message)
{
	if (change->record->result != SHK_RESULT_FAILED)
		change->record->result = result;
	change->record->message = message;
	return enter(change, change->record->step == SHK_STEP_DRAINING ? SHK_STEP_FINISHED
								       : SHK_STEP_UNCORDONING);
}

static enum shk_repartition_action yield(const struct change *change)
{
	return end(change, SHK_RESULT_ABORTED,
		   "another client changed the label " SHK_LABEL_MIG_CONFIG);
}

static enum shk_repartition_action drain(const struct change *change)
{
	const struct shk_repartition_observation *seen = change->seen;

	if (seen->has_gpu_pods && has_lasted(change, change->record->drain_timeout_ms))
		return end(change, SHK_RESULT_ABORTED,
			   "the node still had GPU pods after drainTimeout");
	if (seen->has_gpu_pods || seen->is_busy)
		return SHK_ACTION_WAIT;
	*change->record = *seen->plan;
	return enter(change, SHK_STEP_CORDONING);
}

/* The steps before the label changes, which can end without a revert. */
static enum shk_repartition_action prepare(const struct change *change)
{
	const struct shk_repartition_observation *seen = change->seen;
	bool is_cordoned = seen->node->facts->unschedulable;

	if (!has_label(change, change->record->from))
		return yield(change);
	if (!seen->plan)
		return end(change, SHK_RESULT_CANCELED, "the change is no longer planned");
	if (change->record->step == SHK_STEP_DRAINING)
		return drain(change);
	if (seen->has_foreign_cordon)
		return end(change, SHK_RESULT_ABORTED, "another client cordoned the node");
	if (seen->is_denied)
		return end(change, SHK_RESULT_ABORTED,
			   "shikirid is not permitted to patch the node");
	if (seen->has_gpu_pods)
		return end(change, SHK_RESULT_ABORTED, "a GPU pod arrived on the node");
	if (has_lasted(change, SHK_MIG_APPLY_TIMEOUT_MS))
		return end(change, SHK_RESULT_ABORTED, "the node could not be patched");
	if (change->record->step == SHK_STEP_CORDONING)
		return is_cordoned ? enter(change, SHK_STEP_RELABELING) : SHK_ACTION_CORDON;
	if (!is_cordoned)
		return end(change, SHK_RESULT_ABORTED, "another client uncordoned the node");
	return has_lasted(change, CORDON_SETTLE_MS) ? SHK_ACTION_RELABEL : SHK_ACTION_WAIT;
}

/* MIG Manager reports success before the resources are back, and also if no GPU matched. */
static enum shk_repartition_action verify(const struct change *change)
{
	struct shk_repartition *record = change->record;
	const struct shk_repartition_observation *seen = change->seen;
	bool has_failed = seen->node->fence == SHK_REASON_MIG_FAILED;

	if (!has_label(change, record->to))
		return yield(change);
	if (shk_layout_is_active(seen->node, &record->to_resources)) {
		if (seen->plan)
			record->pods = seen->plan->pods;
		return end(change, SHK_RESULT_DONE, NULL);
	}
	if (!has_failed && !has_lasted(change, record->apply_timeout_ms))
		return SHK_ACTION_WAIT;
	record->result = SHK_RESULT_FAILED;
	record->message = has_failed
			      ? "MIG Manager reported a failure"
			      : "the node did not offer the layout's resources within applyTimeout";
	return enter(change, SHK_STEP_REVERTING);
}

static enum shk_repartition_action give_up(const struct change *change)
{
	return end(
	    change, SHK_RESULT_FAILED,
	    "the change failed and the previous layout was not restored; check MIG Manager's log");
}

static enum shk_repartition_action revert(const struct change *change)
{
	const struct shk_repartition_observation *seen = change->seen;

	if (has_label(change, change->record->from))
		return enter(change, SHK_STEP_VERIFYING_REVERT);
	if (!has_label(change, change->record->to))
		return yield(change);
	/* Removing the label would disable MIG. */
	if (!*change->record->from || seen->has_gpu_pods || seen->is_denied ||
	    !seen->node->facts->unschedulable || has_lasted(change, SHK_MIG_APPLY_TIMEOUT_MS))
		return give_up(change);
	return SHK_ACTION_REVERT;
}

/* The state label may still show the first failure, so that does not end the wait. */
static enum shk_repartition_action verify_revert(const struct change *change)
{
	if (!has_label(change, change->record->from))
		return yield(change);
	if (shk_layout_is_active(change->seen->node, &change->record->from_resources))
		return enter(change, SHK_STEP_UNCORDONING);
	if (change->seen->node->fence != SHK_REASON_MIG_FAILED &&
	    shk_mig_is_stalled(&change->seen->node->facts->labels))
		return end(
		    change, SHK_RESULT_FAILED,
		    "the change failed and MIG Manager left the device plugin paused; delete "
		    "the node's pod with the label app=nvidia-mig-manager");
	return has_lasted(change, change->record->apply_timeout_ms) ? give_up(change)
								    : SHK_ACTION_WAIT;
}

enum shk_repartition_action shk_repartition_advance(struct shk_repartition *record,
						    const struct shk_repartition_observation *seen)
{
	const struct change change = {record, seen};

	if (record->step != SHK_STEP_FINISHED &&
	    (!seen->node || !shk_str_equals(seen->node->facts->uid, record->node_uid))) {
		record->result = SHK_RESULT_CANCELED;
		record->message = "the node was deleted";
		return enter(&change, SHK_STEP_FINISHED);
	}
	switch (record->step) {
	case SHK_STEP_PLANNED:
		return enter(&change, SHK_STEP_DRAINING);
	case SHK_STEP_DRAINING:
	case SHK_STEP_CORDONING:
		return prepare(&change);
	case SHK_STEP_RELABELING:
		return has_label(&change, record->to) ? enter(&change, SHK_STEP_VERIFYING)
						      : prepare(&change);
	case SHK_STEP_VERIFYING:
		return verify(&change);
	case SHK_STEP_REVERTING:
		return revert(&change);
	case SHK_STEP_VERIFYING_REVERT:
		return verify_revert(&change);
	case SHK_STEP_UNCORDONING:
		return seen->node->facts->unschedulable && !seen->has_foreign_cordon
			   ? SHK_ACTION_UNCORDON
			   : enter(&change, SHK_STEP_FINISHED);
	case SHK_STEP_FINISHED:
		break;
	}
	return SHK_ACTION_WAIT;
}
