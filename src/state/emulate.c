#include "port.h"

#include <string.h>

#include "reconcile.h"
#include "gpu_health.h"
#include "shikiri/wire/json.h"
#include "shikiri/wire/report.h"
#include "shared_claims.h"

static const char *phase_name(enum shk_phase phase)
{
	switch (phase) {
	case SHK_PHASE_PENDING:
		return "Pending";
	case SHK_PHASE_RUNNING:
		return "Running";
	case SHK_PHASE_SUCCEEDED:
		return "Succeeded";
	case SHK_PHASE_FAILED:
		return "Failed";
	case SHK_PHASE_UNKNOWN:
		break;
	}
	return "Unknown";
}

static void write_pod(const struct shk_pod *pod, struct shk_buf *out)
{
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "apiVersion", "v1");
	shk_json_string(&json, "kind", "Pod");
	shk_json_object(&json, "metadata");
	shk_json_string(&json, "name", pod->name);
	shk_json_string(&json, "namespace", pod->namespace_);
	shk_json_string(&json, "uid", pod->uid);
	shk_json_object_end(&json);
	shk_json_object(&json, "spec");
	if (pod->node_name)
		shk_json_string(&json, "nodeName", pod->node_name);
	shk_json_object_end(&json);
	shk_json_object(&json, "status");
	shk_json_string(&json, "phase", phase_name(pod->phase));
	shk_json_object_end(&json);
	shk_json_object_end(&json);
}

/* --- pods ----------------------------------------------------------------------------------- */

static bool is_taken(const struct shk_step *step, struct shk_command *command,
		     const struct shk_pod *pod)
{
	const struct shk_edition *edition = step->world.next;

	if (shk_edition_pod_named(edition, pod->namespace_, pod->name)) {
		shk_command_fail(command, SHK_E_CONFLICT, "pod %s/%s exists already",
				 pod->namespace_, pod->name);
		return true;
	}
	if (shk_edition_pod(edition, pod->uid)) {
		shk_command_fail(command, SHK_E_CONFLICT, "a pod with the UID %s exists already",
				 pod->uid);
		return true;
	}
	return false;
}

static enum shk_status adopt(struct shk_step *step, struct shk_pod_object *pod,
			     struct shk_error *err)
{
	enum shk_status status = shk_step_write(step, err);

	if (!status)
		status =
		    shk_reconcile_adopt(&step->world, step->env, pod, false, &step->arena, err);
	return status;
}

static struct shk_pod complete(const struct shk_step *step, const struct shk_pod *given,
			       char uid[37])
{
	struct shk_pod pod = *given;

	if (!pod.uid || *pod.uid == '\0') {
		step->env->uuid(uid);
		pod.uid = uid;
	}
	if (pod.created_s == 0)
		pod.created_s = step->env->now_s;
	if (pod.phase == SHK_PHASE_UNKNOWN)
		pod.phase = pod.node_name ? SHK_PHASE_RUNNING : SHK_PHASE_PENDING;
	return pod;
}

enum shk_status shk_pod_run(struct shk_step *step, struct shk_command *command,
			    struct shk_error *err)
{
	char uid[37];
	struct shk_pod pod = complete(step, &command->pod, uid);
	enum shk_status status = SHK_OK;
	struct shk_pod_object *object;

	if (is_taken(step, command, &pod))
		return SHK_OK;
	object = shk_pod_object_new(&pod);

	bool needs_row = shk_pod_is_holder(&pod, &step->world.next->view);

	if (!needs_row || !shk_step_is_blocked(step, command)) {
		command->changed = true;
		command->result.created = true;
		shk_world_pod(&step->world, object);
		if (needs_row)
			status = adopt(step, object, err);
		write_pod(&pod, &command->result.body);
	}
	shk_object_unref(&object->head);
	return status;
}

enum shk_status shk_emulated_end(struct shk_step *step, struct shk_pod_object *pod,
				 enum shk_end_reason reason, struct shk_error *err)
{
	const struct shk_alloc_object *row = shk_edition_alloc(step->world.next, pod->pod.uid);
	enum shk_status status = row ? shk_step_write(step, err) : SHK_OK;

	if (row && !status)
		status = shk_charges_end(&step->world, step->env, &row->alloc, reason, 0, err);
	if (status)
		return status;
	shk_step_end_hold(step, pod->pod.uid);
	shk_world_pod_gone(&step->world, pod);
	return SHK_OK;
}

enum shk_status shk_pod_gone_run(struct shk_step *step, struct shk_command *command,
				 struct shk_error *err)
{
	const struct shk_pod_name_input *name = &command->gone;
	struct shk_pod_object *pod =
	    shk_edition_pod_named(step->world.next, name->namespace_, name->name);

	if (!pod) {
		shk_command_fail(command, SHK_E_NOT_FOUND, "no pod %s/%s", name->namespace_,
				 name->name);
		return SHK_OK;
	}
	if (shk_edition_alloc(step->world.next, pod->pod.uid) && shk_step_is_blocked(step, command))
		return SHK_OK;
	command->changed = true;
	write_pod(&pod->pod, &command->result.body);
	return shk_emulated_end(step, pod, name->end_reason ? name->end_reason : SHK_END_DELETED,
				err);
}

/* --- binds ---------------------------------------------------------------------------------- */

/* It has the pod Running as soon as we commit. */
static enum shk_status place(struct shk_step *step, const struct shk_bind_ask *ask,
			     const struct shk_pod_object *pod, struct shk_alloc *alloc,
			     struct shk_error *err)
{
	enum shk_status status = SHK_OK;
	struct shk_pod_object *bound;

	if (alloc) {
		alloc->state = SHK_ALLOC_BOUND;
		status = shk_bind_add_row(step, alloc, err);
	}
	if (status)
		return status;
	bound = shk_pod_object_bound(pod, ask->args->node);
	shk_world_pod(&step->world, bound);
	shk_object_unref(&bound->head);
	ask->command->changed = true;
	shk_bind_succeed(step, ask);
	return SHK_OK;
}

static enum shk_status ask_emulated(struct shk_step *step, const struct shk_bind_ask *ask,
				    struct shk_error *err)
{
	const struct shk_edition *edition = step->world.next;
	const struct shk_pod_object *pod = shk_edition_pod(edition, ask->args->uid);

	if (pod)
		return shk_bind_pod(step, ask, pod, err);
	shk_bind_refuse(step, ask,
			shk_edition_pod_named(edition, ask->args->namespace_, ask->args->name)
			    ? SHK_BIND_UID_MISMATCH
			    : SHK_BIND_POD_UNKNOWN);
	return SHK_OK;
}

/* There is no allocator: what claims don't say is picked here, and what isn't free isn't given. */
static struct shk_gifts given(struct shk_step *step, const struct shk_claim *claim,
			      const struct shk_node *node)
{
	struct shk_gifts gifts =
	    shk_gifts_find(&step->world.next->view, claim->pod, node, &step->arena);

	return gifts.n > 0 ? gifts : shk_gifts_pick(claim, node, &step->arena);
}

const struct shk_port shk_port_emulated = {.ask = ask_emulated, .given = given, .place = place};

/* --- nodes ---------------------------------------------------------------------------------- */

static void write_node(struct shk_step *step, struct shk_command *command, const char *name)
{
	const struct shk_view *view = shk_world_settle(&step->world);
	struct shk_json json;

	shk_json_begin(&json, &command->result.body);
	shk_report_node(view, shk_view_node(view, name), &json, NULL);
}

enum shk_status shk_node_run(struct shk_step *step, struct shk_command *command, struct shk_error *)
{
	const struct shk_node_facts *facts = &command->node;
	struct shk_facts_object *object = shk_facts_object_new(facts);

	command->result.created = shk_edition_node_index(step->world.next, facts->name) < 0;
	command->changed = true;
	shk_world_nodes(&step->world, &object, 1);
	shk_object_unref(&object->head);
	write_node(step, command, facts->name);
	return SHK_OK;
}

static enum shk_status write_cordon(struct shk_step *step, const struct shk_command *command,
				    struct shk_error *err)
{
	const struct shk_cordon_input *input = &command->cordon;
	const struct shk_ledger_audit row = {
	    .verb = input->cordoned ? "cordon" : "uncordon",
	    .object = shk_arena_printf(&step->arena, "Node/%s", input->node),
	};
	enum shk_status status = shk_step_write(step, err);

	if (!status)
		status = shk_ledger_cordon(step->env->ledger, input->node, input->cordoned, err);
	if (!status && !input->cordoned)
		status = shk_health_acknowledge(step, input->node, err);
	if (!status)
		status = shk_step_audit(step, command, &row, err);
	return status;
}

enum shk_status shk_cordon_run(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err)
{
	const struct shk_cordon_input *input = &command->cordon;
	struct shk_edition *edition = step->world.next;
	enum shk_status status;

	if (shk_edition_node_index(edition, input->node) < 0) {
		if (edition->is_known)
			shk_command_fail(command, SHK_E_NOT_FOUND, "no node %s", input->node);
		else
			shk_command_fail(command, SHK_E_UNAVAILABLE, "%s", SHK_CAUSE_UNLISTED);
		return SHK_OK;
	}
	if (!shk_edition_mark(edition, SHK_MARK_CORDONED, input->node) == !input->cordoned &&
	    (input->cordoned || !shk_edition_mark(edition, SHK_MARK_UNHEALTHY, input->node))) {
		command->result.is_unchanged = true;
		write_node(step, command, input->node);
		return SHK_OK;
	}
	if (shk_step_is_blocked(step, command))
		return SHK_OK;
	status = write_cordon(step, command, err);
	if (status)
		return status;
	command->changed = true;
	shk_world_mark(&step->world, SHK_MARK_CORDONED, input->node, input->cordoned ? "" : NULL);
	write_node(step, command, input->node);
	return SHK_OK;
}
