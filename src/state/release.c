/* release.c - what people do about somebody's place: they free that of a pod which vanished, or
 * have the pod evicted. */
#include "bind.h"

#include "endings.h"
#include "port.h"
#include "shikiri/state/terminating.h"
#include "shikiri/wire/report.h"

/* NULL when nobody asks the API server about the pod. */
static const struct shk_binding *binding_of(const struct shk_step *step, const char *uid)
{
	const struct shk_live *live = step->live;

	return live ? shk_bindings_find(&step->state->bindings, uid) : NULL;
}

/* What is to be done; and why not, or NULL. */
struct deed {
	const char *verb;
	const char *(*objection)(const struct shk_step *step, const struct shk_alloc *row);
	enum shk_status (*run)(struct shk_step *step, const struct shk_alloc *row,
			       const struct shk_release_input *input, struct shk_error *err);
};

/* --- the place of a ghost --- */

/* A pod that is there frees its place by ending; one that vanished may run on for as long as it was
 * given, and only who looked at the node knows better. So it is with a Binding of which the API
 * server can't tell what became. */
static const char *is_no_ghost(const struct shk_step *step, const struct shk_alloc *row)
{
	const struct shk_binding *binding;

	if (!shk_edition_pod(step->world.next, row->uid))
		return NULL;
	if (shk_alloc_is_confirmed(row))
		return "the pod still exists: its GPUs are released when it terminates or is "
		       "deleted";
	binding = binding_of(step, row->uid);
	if (binding && binding->in_vain > 0 && binding->phase != SHK_BINDING_POSTING)
		return NULL;
	return "the outcome of the pod's Binding is not known yet: try again in a minute";
}

static enum shk_status free_place(struct shk_step *step, const struct shk_alloc *row,
				  const struct shk_release_input *, struct shk_error *err)
{
	const struct shk_binding *binding = binding_of(step, row->uid);

	if (binding)
		shk_bind_refuse(step, &(struct shk_bind_ask){.args = &binding->args},
				SHK_BIND_API_UNCERTAIN);
	return shk_step_alloc_end(
	    step, row,
	    shk_end_reason_is_eviction(row->end_reason) ? row->end_reason : SHK_END_RELEASED, err);
}

static const struct deed release = {"release", is_no_ghost, free_place};

/* --- a pod that is there --- */

static const char *is_not_there(const struct shk_step *step, const struct shk_alloc *row)
{
	if (!shk_edition_pod(step->world.next, row->uid))
		return "the pod was force-deleted: release its allocation instead";
	return shk_alloc_is_confirmed(row) ? NULL : "the pod is being bound: try again in a minute";
}

static enum shk_status end_pod(struct shk_step *step, const struct shk_alloc *row,
			       const struct shk_release_input *input, struct shk_error *err)
{
	enum shk_end_reason reason = input->end_reason ? input->end_reason : SHK_END_ADMIN;

	if (!step->live)
		return shk_emulated_end(step, shk_edition_pod(step->world.next, row->uid), reason,
					err);
	shk_ending_expect(step, row->uid, reason);
	return SHK_OK;
}

static const struct deed evict = {"evict", is_not_there, end_pod};

/* --- either --- */

static void write_record(const struct shk_step *step, const struct shk_alloc *row,
			 struct shk_buf *out)
{
	const struct shk_linger_object *linger = shk_edition_linger(step->world.next, row->uid);
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_report_allocation(row, linger ? linger->until_s : 0,
			      shk_terminating_reason(step->world.next, row), &json, NULL);
}

static enum shk_status carry_out(struct shk_step *step, struct shk_command *command,
				 const struct deed *deed, const struct shk_alloc *row,
				 struct shk_error *err)
{
	const struct shk_ledger_audit audit = {
	    .verb = deed->verb,
	    .object = shk_arena_printf(&step->arena, "Allocation/%s", row->uid),
	    .before = command->result.body.data,
	    .reason = command->release.reason,
	    .tenant = row->tenant,
	};
	enum shk_status status = shk_step_write(step, err);

	command->changed = true;
	if (!status)
		status = shk_step_audit(step, command, &audit, err);
	return status ? status : deed->run(step, row, &command->release, err);
}

static enum shk_status run(struct shk_step *step, struct shk_command *command,
			   const struct deed *deed, struct shk_error *err)
{
	const char *uid = command->release.uid;
	const struct shk_alloc_object *row = shk_edition_alloc(step->world.next, uid);
	const char *against;

	if (!row) {
		shk_command_fail(command, SHK_E_NOT_FOUND,
				 "the pod with uid \"%s\" has no allocation", uid);
		return SHK_OK;
	}
	against = deed->objection(step, &row->alloc);
	if (against) {
		shk_command_fail(command, SHK_E_CONFLICT, "%s/%s on %s: %s", row->alloc.namespace_,
				 row->alloc.name, row->alloc.node, against);
		return SHK_OK;
	}
	if (shk_step_is_blocked(step, command))
		return SHK_OK;
	write_record(step, &row->alloc, &command->result.body);
	return command->release.dry_run ? SHK_OK : carry_out(step, command, deed, &row->alloc, err);
}

enum shk_status shk_release_run(struct shk_step *step, struct shk_command *command,
				struct shk_error *err)
{
	return run(step, command, &release, err);
}

enum shk_status shk_evict_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err)
{
	return run(step, command, &evict, err);
}
