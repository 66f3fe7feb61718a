#include "shikiri/mirror/group_sums.h"
#include "shikiri/mirror/pod_groups.h"
#include "shikiri/mirror/storage.h"
#include "shikiri/state/start.h"

#include <stdlib.h>
#include <string.h>

#include "policy.h"
#include "reconcile.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/uuid.h"
#include "state.h"

void shk_state_free(struct shk_state *state)
{
	const struct shk_bind_end stopping = {.text = "ApiUncertain: shikirid is shutting down",
					      .code = "ApiUncertain"};
	struct shk_command *answered = NULL;

	if (!state)
		return;
	shk_bindings_fini(&state->bindings, &stopping, &answered);
	shk_command_answer_all(answered);
	shk_edition_unref(state->current);
	if (state->live)
		shk_live_fini(state->live);
	free(state->live);
	free(state);
}

const struct shk_edition *shk_state_edition(const struct shk_state *state)
{
	return state->current;
}

void shk_state_log_migration(const char *step)
{
	shk_log(SHK_LOG_INFO, "migrating the ledger", "step", step, NULL);
}

static struct shk_live *new_live(bool awaits_resources)
{
	struct shk_live *live = calloc(1, sizeof *live);

	if (!live)
		abort();
	live->awaited = awaits_resources ? SHK_AWAIT_DOCUMENTS : SHK_AWAIT_NOTHING;
	return live;
}

static uint64_t seq_of(const struct shk_env *env)
{
	return env->ledger ? shk_ledger_seq(env->ledger) : 0;
}

/* --- rules ---------------------------------------------------------------------------------- */

static enum shk_status record_policy(const struct shk_state *state, const struct shk_env *env,
				     struct shk_error *err)
{
	const struct shk_policy_object *policy = state->current->policy;
	enum shk_status status = shk_ledger_begin(env->ledger, env->now_s, err);

	if (status)
		return status;
	status = shk_policy_record(env->ledger, policy, err);
	if (!status)
		status = env->commit(env->ledger, err);
	if (status)
		shk_ledger_rollback(env->ledger);
	return status;
}

static enum shk_status load_policy(const struct shk_env *env, const struct shk_start *start,
				   struct shk_policy_object **ret_policy, struct shk_error *err)
{
	const struct shk_policy *policy = start->policy;
	struct shk_arena arena = {0};
	enum shk_status status =
	    policy || !env->ledger ? SHK_OK : shk_policy_kept(env->ledger, &arena, &policy, err);

	if (!status)
		*ret_policy = shk_policy_object_new(policy);
	shk_arena_fini(&arena);
	return status;
}

/* An edition without nodes, with policy and the ledger's documents in force. */
static enum shk_status load_rules(struct shk_state *state, const struct shk_env *env,
				  const struct shk_start *start, struct shk_policy_object *policy,
				  struct shk_error *err)
{
	static const struct shk_cluster nothing;
	const struct shk_cluster *cluster = start->cluster ? start->cluster : &nothing;
	struct shk_cluster_object *facts =
	    shk_cluster_object_new(cluster->namespaces, cluster->n_namespaces,
				   cluster->priority_classes, cluster->n_priority_classes);
	struct shk_documents_object *none = shk_documents_object_new(facts);
	struct shk_world world;
	enum shk_status status;

	shk_world_begin_empty(&world, policy, none);
	status = env->ledger ? shk_reconcile_rules(&world, env->ledger, err) : SHK_OK;
	if (!status)
		state->current = shk_world_publish(&world, seq_of(env));
	shk_world_drop(&world);
	shk_object_unref(&none->head);
	shk_object_unref(&facts->head);
	return status;
}

/* The --apply files, by the same command that a reload uses. */
static enum shk_status apply_files(struct shk_state *state, const struct shk_env *env,
				   const struct shk_start *start, struct shk_error *err)
{
	const struct shk_caller caller = {.actor = "shikirid", .source = "start", .request_id = ""};
	struct shk_command *command = shk_command_new(SHK_COMMAND_RELOAD, &caller, NULL);
	struct shk_step_effects effects;
	enum shk_status status;

	shk_step_effects_init(&effects);
	command->reload = (struct shk_reload_input){.apply = start->apply};
	shk_state_step(state, env, &command, 1, &effects);
	/* A conflict with the ledger must not keep GPU pods from being scheduled. */
	status = state->current->apply_conflict ? SHK_OK : command->result.status;
	if (status)
		*err = effects.failure.status ? effects.failure : command->result.error;
	shk_step_effects_fini(&effects);
	shk_command_free(command);
	return status ? err->status : SHK_OK;
}

/* --- the cluster ---------------------------------------------------------------------------- */

static void load_nodes(struct shk_world *world, const struct shk_cluster *cluster)
{
	struct shk_facts_object **facts =
	    calloc(cluster->n_nodes + 1, sizeof(struct shk_facts_object *));

	if (!facts)
		abort();
	for (size_t i = 0; i < cluster->n_nodes; i++)
		facts[i] = shk_facts_object_new(&cluster->nodes[i]);
	shk_world_nodes(world, facts, cluster->n_nodes);
	for (size_t i = 0; i < cluster->n_nodes; i++)
		shk_object_unref(&facts[i]->head);
	free(facts);
}

static void load_pods(struct shk_world *world, const struct shk_cluster *cluster)
{
	for (size_t i = 0; i < cluster->n_pods; i++) {
		struct shk_pod_object *pod = shk_pod_object_new(&cluster->pods[i]);

		shk_world_pod(world, pod);
		shk_object_unref(&pod->head);
	}
}

static void load_devices(struct shk_world *world, const struct shk_cluster *cluster)
{
	for (size_t i = 0; i < cluster->n_slices; i++) {
		struct shk_slice_object *slice = shk_slice_object_new(&cluster->slices[i]);

		shk_world_slice(world, slice);
		shk_object_unref(&slice->head);
	}
	for (size_t i = 0; i < cluster->n_claims; i++) {
		struct shk_claim_object *claim = shk_claim_object_new(&cluster->claims[i]);

		shk_world_claim(world, claim);
		shk_object_unref(&claim->head);
	}
	shk_world_device_classes(world, cluster->device_classes, cluster->n_device_classes);
}

static void load_budgets(struct shk_world *world, const struct shk_cluster *cluster)
{
	for (size_t i = 0; i < cluster->n_budgets; i++) {
		struct shk_budget_object *budget = shk_budget_object_new(&cluster->budgets[i]);

		shk_world_budget(world, budget);
		shk_object_unref(&budget->head);
	}
}

/* A snapshot without any PodGroup was probably taken without that kind. */
static void load_pod_groups(struct shk_world *world, const struct shk_cluster *cluster)
{
	bool has_native = false;

	for (size_t i = 0; i < cluster->n_native_groups; i++) {
		shk_world_native_group(world, &cluster->native_groups[i]);
		has_native |= cluster->native_groups[i].api == SHK_GROUP_API_NATIVE;
	}
	shk_world_native_groups_hidden(world, !has_native);
	for (size_t i = 0; i < cluster->n_jobs; i++)
		shk_world_job(world, &cluster->jobs[i]);
	world->next->groups.are_jobs_listed = true;
}

static void load_storage(struct shk_world *world, const struct shk_cluster *cluster)
{
	for (size_t i = 0; i < cluster->n_storage; i++)
		(void)shk_world_storage(world, &cluster->storage[i]);
	for (enum shk_storage_kind kind = 0; kind < SHK_STORAGE_KINDS; kind++)
		shk_world_storage_listed(
		    world, kind, shk_snapshot_lists(cluster->storage, cluster->n_storage, kind));
}

/* Without a cluster nothing is decided until the API server has told what there is. */
static enum shk_status load_cluster(struct shk_state *state, const struct shk_env *env,
				    const struct shk_cluster *cluster,
				    struct shk_reconcile_report *report, struct shk_error *err)
{
	struct shk_edition *old = state->current;
	enum shk_status status = SHK_OK;
	struct shk_world world;

	shk_world_begin(&world, old);
	world.now_s = env->now_s;
	if (cluster) {
		load_nodes(&world, cluster);
		load_devices(&world, cluster);
		load_pods(&world, cluster);
		load_budgets(&world, cluster);
		load_pod_groups(&world, cluster);
		load_storage(&world, cluster);
		(void)shk_world_settle(&world);
		if (env->ledger)
			status = shk_reconcile_allocs(&world, env, NULL, report, err);
	} else {
		shk_world_not_ready(&world, shk_live_cause(state->live));
		world.next->is_live = true;
	}
	if (!status) {
		state->current = shk_world_publish(&world, seq_of(env));
		shk_edition_unref(old);
	}
	shk_world_drop(&world);
	return status;
}

enum shk_status shk_state_start(const struct shk_start *start, struct shk_ledger *ledger,
				struct shk_state **ret_state,
				struct shk_reconcile_report *ret_report, struct shk_error *err)
{
	const struct shk_env env = {
	    .ledger = ledger,
	    .now_s = shk_clock_wall_s(),
	    .is_in_gap = !start->cluster,
	    .uuid = shk_uuid,
	    .commit = shk_ledger_commit,
	};
	struct shk_state *state = calloc(1, sizeof *state);
	struct shk_policy_object *policy = NULL;
	enum shk_status status;

	if (!state)
		abort();
	state->only_advises = start->only_advises;
	state->reads_resources = start->reads_resources;
	state->has_policy_file = start->policy != NULL;
	state->is_unloaded = !ledger;
	if (!start->cluster)
		state->live = new_live(start->reads_resources);
	*ret_report = (struct shk_reconcile_report){0};
	status = load_policy(&env, start, &policy, err);
	if (!status)
		status = load_rules(state, &env, start, policy, err);
	if (policy)
		shk_object_unref(&policy->head);
	if (!status && ledger)
		status = record_policy(state, &env, err);
	if (!status && ledger)
		status = apply_files(state, &env, start, err);
	if (!status)
		status = load_cluster(state, &env, start->cluster, ret_report, err);
	if (!status && !ledger)
		shk_state_fail(state, SHK_E_UNAVAILABLE);
	if (status)
		shk_state_free(state);
	else
		*ret_state = state;
	return status;
}

/* --- on a ledger that was opened later ------------------------------------------------------ */

static enum shk_status reload_policy(struct shk_state *state, const struct shk_env *env,
				     const struct shk_start *start, struct shk_error *err)
{
	struct shk_edition *old = state->current;
	struct shk_policy_object *policy = NULL;
	struct shk_world world;
	enum shk_status status;

	if (state->has_policy_file && !start->policy)
		return SHK_OK; /* the file is broken now: its last good version stays */
	status = load_policy(env, start, &policy, err);
	if (status)
		return status;
	if (strcmp(policy->policy.hash, old->policy->policy.hash) != 0) {
		shk_world_begin(&world, old);
		world.now_s = env->now_s;
		shk_world_policy(&world, policy);
		state->current = shk_world_publish(&world, seq_of(env));
		shk_edition_unref(old);
	}
	shk_object_unref(&policy->head);
	return SHK_OK;
}

enum shk_status shk_state_restart(struct shk_state *state, const struct shk_env *env,
				  const struct shk_reload_input *files, struct shk_error *err)
{
	const struct shk_start start = {.policy = files->policy, .apply = files->apply};
	enum shk_status status = reload_policy(state, env, &start, err);

	if (!status)
		status = record_policy(state, env, err);
	if (!status)
		status = shk_state_recover(state, env, err);
	if (status)
		return status;
	state->is_unloaded = false;
	status = apply_files(state, env, &start, err);
	if (state->ledger_down)
		return status ? status : shk_error_set(err, SHK_E_UNAVAILABLE, SHK_CAUSE_LEDGER);
	if (status || state->current->apply_conflict)
		shk_log(SHK_LOG_WARN,
			"--apply files conflict with the ledger, keeping its documents", "error",
			status ? err->text : state->current->apply_conflict, NULL);
	return SHK_OK;
}
