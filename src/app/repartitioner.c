#include "repartitioner.h"

#include <stdlib.h>
#include <string.h>

#include "call.h"
#include "drain.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/failpoint.h"
#include "shikiri/base/log.h"
#include "shikiri/base/patrol.h"
#include "shikiri/kube/leader.h"
#include "shikiri/kube/node.h"
#include "shikiri/wire/repartition.h"

#define PAUSE_MS       100
#define ROUND_EVERY_MS 1000
#define RETRY_MS       10000 /* between two attempts to evict */
#define RESERVED_S     60    /* new slices wait so long for the pods that caused the change */

/* Only the patrol's thread uses the times, which are of the boot clock. */
struct shk_repartitioner {
	struct shk_repartitioner_options options;
	struct shk_patrol *patrol;
	int64_t next_round_ms;
	int64_t next_eviction_ms;
};

/* A round stores at most one step, so the next decision always sees it in the edition. */
struct round {
	struct shk_repartitioner *owner;
	const struct shk_repartitioner_options *options;
	struct shk_edition *edition;
	struct shk_arena arena;
	struct shk_repartitions records;
	struct shk_repartitions plans;
};

static bool check(enum shk_status status, const char *node, const struct shk_error *err)
{
	if (status)
		shk_log(SHK_LOG_WARN, "a step of a MIG layout change failed", "node", node, "error",
			err->text, NULL);
	return status == SHK_OK;
}

static bool finish_call(struct shk_sync_call *call, const char *node)
{
	return check(shk_sync_call_wait(call), node, &call->answer.error);
}

/* record NULL deletes the node's record. Returns after the commit. */
static bool write_record(struct round *round, const char *node,
			 const struct shk_repartition *record, const char *reason)
{
	struct shk_command *command;
	struct shk_sync_call call;

	shk_sync_call_begin(&call, SHK_SOURCE_REPARTITION, reason);
	command = shk_command_new(SHK_COMMAND_REPARTITION, &call.caller, &call.answer);
	command->repartition = (struct shk_ledger_repartition){
	    .node = shk_arena_strdup(&command->arena, node),
	    .is_running = record && record->step != SHK_STEP_FINISHED,
	    .body = record ? shk_repartition_encode(record, &command->arena) : NULL,
	};
	shk_loop_submit(round->options->loop, command);
	return finish_call(&call, node);
}

static void store(struct round *round, const struct shk_repartition *record)
{
	const char *reason = shk_arena_printf(
	    &round->arena, "%s: %s to %s for %s%s%s", shk_repartition_step_name(record->step),
	    record->from, record->to, record->pods.items[0].name, record->message ? ": " : "",
	    record->message ? record->message : "");

	if (!write_record(round, record->node, record, reason))
		return;
	shk_log(record->result >= SHK_RESULT_ABORTED ? SHK_LOG_WARN : SHK_LOG_INFO,
		"MIG layout change", "node", record->node, "step", reason, NULL);
	shk_failpoint("repartition");
	round->owner->next_round_ms = 0;
}

/* Nominations are not stored, so every round restores or ends them. */
static void reserve_slices(struct round *round, const struct shk_repartition *record)
{
	bool is_reserved =
	    record->step != SHK_STEP_FINISHED || shk_clock_wall_s() - record->since_s < RESERVED_S;

	for (size_t i = 0; i < record->pods.n; i++) {
		const char *uid = record->pods.items[i].uid;
		const struct shk_pod_object *pod = shk_edition_pod(round->edition, uid);
		struct shk_command *command;

		if (!pod || pod->pod.node_name || shk_edition_alloc(round->edition, uid) ||
		    shk_reclaims_is_under_way(round->options->reclaims, uid) ||
		    is_reserved ==
			shk_str_equals(shk_edition_owed(round->edition, uid), record->node))
			continue;
		command = shk_command_new(SHK_COMMAND_OWE, NULL, NULL);
		command->owe.uid = shk_arena_strdup(&command->arena, uid);
		command->owe.node =
		    is_reserved ? shk_arena_strdup(&command->arena, record->node) : NULL;
		shk_loop_submit(round->options->loop, command);
	}
}

static bool evict(struct round *round, const struct shk_alloc *alloc,
		  const struct shk_repartition *plan, bool is_dry_run)
{
	const struct shk_repartitioner_options *options = round->options;
	const char *reason = shk_arena_printf(
	    &round->arena, "the MIG layout of %s changes for %s", plan->node,
	    plan->is_entitled ? "a pod within its guarantee" : "a higher-priority pod");
	struct shk_command *command;
	struct shk_sync_call call;

	shk_sync_call_begin(&call, SHK_SOURCE_REPARTITION, reason);
	command = shk_command_new(SHK_COMMAND_EVICT, &call.caller, &call.answer);
	command->release = (struct shk_release_input){
	    .uid = shk_arena_strdup(&command->arena, alloc->uid),
	    .reason = shk_arena_strdup(&command->arena, reason),
	    .end_reason = SHK_END_MIG_LAYOUT,
	    .dry_run = is_dry_run,
	};
	shk_evicter_begin(options->evicter, options->loop, options->feed, alloc, command);
	return finish_call(&call, plan->node);
}

/* Stops at the first refusal. */
static bool evict_all(struct round *round, const struct shk_drain *drain,
		      const struct shk_repartition *plan, bool is_dry_run)
{
	for (size_t i = 0; i < drain->n; i++) {
		if (!evict(round, drain->victims[i].alloc, plan, is_dry_run))
			return false;
	}
	return true;
}

static bool take_evictions(const struct round *round, size_t n)
{
	return shk_reclaims_take_evictions(round->options->reclaims, (int64_t)n,
					   round->edition->view.policy->reclaim_per_minute,
					   shk_clock_boot_ms());
}

static void preempt(struct round *round, const struct shk_repartition *plan)
{
	const struct shk_edition *edition = round->edition;
	const struct shk_pod_index *pods;
	struct shk_drain drain;

	if (round->options->config->reclaim != SHK_RECLAIM_EVICT ||
	    shk_clock_boot_ms() < round->owner->next_eviction_ms || !take_evictions(round, 0) ||
	    shk_reclaims_is_under_way(round->options->reclaims, plan->pods.items[0].uid))
		return;
	pods = shk_pod_index_new(&edition->view, shk_edition_pods(edition, &round->arena),
				 edition->pods.n, &round->arena);
	drain = shk_drain_plan(edition, plan, shk_running_groups_new(pods, &round->arena),
			       shk_clock_wall_s(), &round->arena);
	if (drain.hindrances)
		return;
	if (evict_all(round, &drain, plan, true) && take_evictions(round, drain.n))
		(void)evict_all(round, &drain, plan, false); /* logged and retried */
	round->owner->next_eviction_ms = shk_clock_boot_ms() + RETRY_MS;
}

/* A list that cannot be read is an error, never an empty node. */
static bool list_pods(struct round *round, const char *node,
		      struct shk_repartition_observation *seen)
{
	struct shk_cluster cluster = {0};
	struct shk_error err = {0};
	enum shk_status status = shk_kube_node_pods(shk_feed_config(round->options->feed), node,
						    &round->arena, &cluster, &err);

	for (size_t i = 0; i < cluster.n_pods; i++) {
		const struct shk_pod *pod = &cluster.pods[i];

		if (!shk_pod_is_ended(pod) &&
		    (pod->fault || shk_pod_is_managed(pod, &round->edition->view)))
			seen->has_gpu_pods = true;
	}
	return check(status, node, &err);
}

/* After draining, the node comes from the API server: the watch may lag behind our patches. */
static bool observe(struct round *round, const struct shk_repartition *record,
		    struct shk_repartition_observation *seen)
{
	const struct shk_node *node = shk_view_node(&round->edition->view, record->node);
	struct shk_node_facts *facts = SHK_NEW(&round->arena, struct shk_node_facts);
	struct shk_error err = {0};
	enum shk_status status;

	*seen = (struct shk_repartition_observation){
	    .now_s = shk_clock_wall_s(),
	    .plan = shk_repartition_find(&round->plans, record->node),
	    .has_gpu_pods = node && node->n_residents > 0,
	    .is_busy = shk_repartition_is_busy(&round->records),
	};
	if (record->step <= SHK_STEP_DRAINING) {
		seen->node = node ? node->base : NULL;
		return true;
	}
	status = shk_kube_node_get(shk_feed_config(round->options->feed), record->node,
				   &round->arena, facts, &seen->has_foreign_cordon, &err);
	if (status == SHK_E_PERMISSION && node) {
		/* Without the role, no patch is in flight and the watch is enough. */
		*facts = *node->base->facts;
		seen->is_denied = true;
	} else if (status) {
		return status == SHK_E_NOT_FOUND || check(status, record->node, &err);
	}
	seen->node = shk_view_imagine(&round->edition->view, facts, NULL, 0, &round->arena)->base;
	return true;
}

static void patch(struct round *round, const struct shk_repartition *record,
		  enum shk_repartition_action action, struct shk_repartition_observation *seen)
{
	const struct shk_pair label = {SHK_LABEL_MIG_CONFIG,
				       action == SHK_ACTION_REVERT ? record->from : record->to};
	bool sets_label = action == SHK_ACTION_RELABEL || action == SHK_ACTION_REVERT;
	struct shk_error err = {0};
	enum shk_status status;

	if (sets_label && (!list_pods(round, record->node, seen) || seen->has_gpu_pods))
		return;
	status =
	    shk_feed_patch_node(round->options->feed, seen->node->facts,
				action != SHK_ACTION_UNCORDON, sets_label ? &label : NULL, &err);
	seen->is_denied = status == SHK_E_PERMISSION;
	if (!check(status, record->node, &err))
		return;
	shk_failpoint("repartition");
	round->owner->next_round_ms = 0;
}

/* Returns whether it tried to store a step. */
static bool advance(struct round *round, struct shk_repartition record)
{
	struct shk_repartition_observation seen;
	enum shk_repartition_action action;

	if (!observe(round, &record, &seen))
		return false;
	action = shk_repartition_advance(&record, &seen);
	if (seen.node && action != SHK_ACTION_WAIT && action != SHK_ACTION_STORE) {
		patch(round, &record, action, &seen);
		action = shk_repartition_advance(&record, &seen); /* ends it on a pod or a denial */
	}
	if (action == SHK_ACTION_STORE)
		store(round, &record);
	else if (record.step == SHK_STEP_DRAINING && seen.plan && !seen.is_busy)
		preempt(round, seen.plan);
	return action == SHK_ACTION_STORE;
}

/* Without --repartition apply, it plans only to spare requests a slow plan. */
static void plan_round(struct round *round)
{
	const struct shk_repartitioner_options *options = round->options;
	bool applies = options->config->repartition == SHK_REPARTITION_APPLY;
	struct shk_repartitions plans;
	int64_t ms;

	round->records = shk_repartitions_stored(round->edition, &round->arena);
	if (!applies && !shk_repartitions_are_slow(options->cache))
		return;
	ms = shk_clock_boot_ms();
	plans = shk_repartitions_planned(options->config, options->schedulers, options->planner,
					 round->edition, &round->records, &round->arena);
	ms = shk_clock_boot_ms() - ms;
	shk_repartitions_publish(options->cache, round->edition, &plans, ms);
	round->owner->next_round_ms += ms * SHK_PLANNING_PAUSE;
	if (applies)
		round->plans = plans;
}

static void run_round(struct round *round)
{
	const struct shk_repartition *next;

	plan_round(round);
	if (!round->options->feed || round->options->config->mode == SHK_MODE_ADVISE)
		return;
	for (size_t i = 0; i < round->records.n; i++) {
		const struct shk_repartition *record = &round->records.items[i];

		if (record->result == SHK_RESULT_DONE)
			reserve_slices(round, record);
		if (record->step != SHK_STEP_FINISHED && advance(round, *record))
			return;
		if (record->step == SHK_STEP_FINISHED &&
		    !shk_view_node(&round->edition->view, record->node) &&
		    shk_clock_wall_s() - record->since_s > RESERVED_S)
			(void)write_record(round, record->node, NULL,
					   NULL); /* or in the next round */
	}
	next = shk_repartition_choose(&round->plans, &round->records);
	if (next)
		(void)advance(round, *next);
}

static int64_t look(void *context)
{
	struct shk_repartitioner *owner = context;
	struct round round = {.owner = owner, .options = &owner->options};

	if (shk_clock_boot_ms() < owner->next_round_ms)
		return owner->next_round_ms;
	owner->next_round_ms = shk_clock_boot_ms() + ROUND_EVERY_MS;
	round.edition = shk_loop_edition(round.options->loop);
	if (!shk_leader_why_paused(round.options->kube, &round.edition->view))
		run_round(&round);
	shk_arena_fini(&round.arena);
	shk_edition_unref(round.edition);
	return owner->next_round_ms;
}

struct shk_repartitioner *shk_repartitioner_new(const struct shk_repartitioner_options *options)
{
	struct shk_repartitioner *repartitioner;

	if (!options->feed && options->config->repartition == SHK_REPARTITION_APPLY)
		shk_log(SHK_LOG_WARN,
			"a snapshot has no MIG Manager, so layout changes are only planned", NULL);
	repartitioner = calloc(1, sizeof *repartitioner);
	if (!repartitioner)
		abort();
	repartitioner->options = *options;
	repartitioner->patrol =
	    shk_patrol_new("repartitioner", options->news, PAUSE_MS, look, repartitioner);
	return repartitioner;
}

void shk_repartitioner_free(struct shk_repartitioner *repartitioner)
{
	if (!repartitioner)
		return;
	shk_patrol_free(repartitioner->patrol);
	free(repartitioner);
}
