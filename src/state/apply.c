#include "step.h"

#include <string.h>

#include "edit_limit.h"
#include "owners.h"
#include "policy.h"
#include "reassign.h"
#include "reused_reasons.h"
#include "shikiri/base/hash.h"
#include "shikiri/core/charge.h"
#include "shikiri/state/apply_files.h"

/* --- writing -------------------------------------------------------------------------------- */

static const char *tenant_of_grant(const struct shk_documents *documents, const char *name)
{
	for (size_t i = 0; i < documents->n_grants; i++) {
		if (strcmp(documents->grants[i].name, name) == 0)
			return documents->grants[i].tenant;
	}
	return NULL;
}

/* Who may read of it, or NULL: administrators only. */
static const char *tenant_of(const struct shk_step *step, const struct shk_change *change)
{
	if (change->kind == SHK_DOCUMENT_TENANT)
		return change->name;
	if (change->kind != SHK_DOCUMENT_GRANT)
		return NULL;
	return change->document
		   ? change->document->grant.tenant
		   : tenant_of_grant(step->state->current->view.tenancy->documents, change->name);
}

static enum shk_status audit(struct shk_step *step, const struct shk_command *command,
			     const struct shk_change *change, struct shk_error *err)
{
	const char *kind = shk_document_kind_name(change->kind);
	struct shk_command as_author = *command;
	const struct shk_ledger_audit row = {
	    .verb = change->document ? "apply" : "delete",
	    .object = shk_arena_printf(&step->arena, "%s/%s", kind, change->name),
	    .before = change->before,
	    .after = change->document ? change->document->canonical : NULL,
	    .tenant = tenant_of(step, change),
	};

	if (change->caller)
		as_author.caller = *change->caller;
	if (change->file)
		as_author.caller.source = shk_arena_printf(&step->arena, "file:%s", change->file);
	return shk_step_audit(step, &as_author, &row, err);
}

static enum shk_status write_change(struct shk_step *step, const struct shk_command *command,
				    const struct shk_change *change, struct shk_error *err)
{
	const struct shk_document *document = change->document;
	const char *kind = shk_document_kind_name(change->kind);
	const struct shk_tenant *tenant =
	    change->kind == SHK_DOCUMENT_TENANT && document ? &document->tenant : NULL;
	enum shk_status status;

	if (document)
		status = shk_ledger_document_put(step->env->ledger, kind, change->name,
						 document->canonical, tenant, err);
	else
		status = shk_ledger_document_delete(step->env->ledger, kind, change->name, err);
	if (!status)
		status = audit(step, command, change, err);
	return status;
}

static bool is_due(const struct shk_change *change, enum shk_document_kind kind, bool deletions)
{
	return change->kind == kind && change->operation != SHK_CHANGE_NONE &&
	       (change->operation == SHK_CHANGE_DELETED) == deletions;
}

static enum shk_status write_kind(struct shk_step *step, const struct shk_command *command,
				  const struct shk_changes *changes, int kind, bool deletions,
				  struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < changes->n && !status; i++) {
		if (is_due(&changes->items[i], (enum shk_document_kind)kind, deletions))
			status = write_change(step, command, &changes->items[i], err);
	}
	return status;
}

/* What refers to others goes before them and comes after them; kinds are numbered that way. */
static enum shk_status write_changes(struct shk_step *step, const struct shk_command *command,
				     const struct shk_changes *changes, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (int kind = SHK_DOCUMENT_KIND_COUNT - 1; kind > 0 && !status; kind--)
		status = write_kind(step, command, changes, kind, true, err);
	for (int kind = 1; kind < SHK_DOCUMENT_KIND_COUNT && !status; kind++)
		status = write_kind(step, command, changes, kind, false, err);
	return status;
}

static enum shk_status remember_file(struct shk_step *step, const struct shk_apply_item *item,
				     struct shk_error *err)
{
	const struct shk_document *document = item->document;
	const struct shk_owner_change release = {.kind = document->kind, .name = document->name};
	char hash[SHK_SHA256_HEX];

	if (shk_owners_set(step, &release, err))
		return err->status;
	shk_sha256_hex(document->canonical, strlen(document->canonical), hash);
	return shk_ledger_applied_put(step->env->ledger, item->file,
				      shk_document_kind_name(document->kind), document->name, hash,
				      err);
}

static enum shk_status remember_files(struct shk_step *step, const struct shk_apply_input *input,
				      struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < input->n && !status; i++) {
		if (input->items[i].file)
			status = remember_file(step, &input->items[i], err);
	}
	for (size_t i = 0; i < input->n_deletions && !status; i++) {
		const struct shk_apply_target *target = &input->deletions[i];

		if (target->file)
			status = shk_ledger_applied_put(step->env->ledger, target->file,
							shk_document_kind_name(target->kind),
							target->name, SHK_APPLIED_NOTHING, err);
	}
	return status;
}

/* What changed, as the ledger has it now: with the uid and version that it gave. */
static enum shk_status read_back(struct shk_step *step, const struct shk_change *change,
				 struct shk_ledger_document *ret_row, struct shk_error *err)
{
	const char *kind = shk_document_kind_name(change->kind);
	const struct shk_ledger_document *row;
	enum shk_status status =
	    shk_ledger_document_get(step->env->ledger, kind, change->name, &step->arena, &row, err);

	if (!status)
		*ret_row =
		    row ? *row : (struct shk_ledger_document){.kind = kind, .name = change->name};
	return status;
}

static enum shk_status edit_documents(struct shk_step *step, const struct shk_changes *changes,
				      struct shk_error *err)
{
	struct shk_ledger_document *rows =
	    SHK_NEW_ARRAY(&step->arena, changes->n_real, struct shk_ledger_document);
	struct shk_documents_object *documents;
	enum shk_status status = SHK_OK;
	size_t n = 0;

	for (size_t i = 0; i < changes->n && !status; i++) {
		if (changes->items[i].operation != SHK_CHANGE_NONE)
			status = read_back(step, &changes->items[i], &rows[n++], err);
	}
	if (!status)
		status = shk_documents_object_edit(step->world.next->documents, rows, n, &documents,
						   err);
	if (status)
		return status;
	status = shk_reassign_under(&step->world, step->env, documents, err);
	shk_object_unref(&documents->head);
	return status;
}

static enum shk_status put_in_force(struct shk_step *step, struct shk_command *command,
				    const struct shk_apply_input *input,
				    const struct shk_changes *changes, struct shk_error *err)
{
	enum shk_status status = shk_step_write(step, err);

	command->changed = true;
	if (!status)
		status = write_changes(step, command, changes, err);
	if (!status)
		status = remember_files(step, input, err);
	if (!status && changes->n_real > 0)
		status = edit_documents(step, changes, err);
	return status;
}

/* --- commands ------------------------------------------------------------------------------- */

static uint64_t version_of(const struct shk_edition *edition, const struct shk_apply_target *target)
{
	const struct shk_document *document =
	    shk_documents_object_find(edition->documents, target->kind, target->name);

	return document ? shk_document_meta(document)->resource_version : 0;
}

static void tell(const struct shk_step *step, struct shk_command *command,
		 const struct shk_changes *changes)
{
	const struct shk_apply_input *input = &command->apply;
	struct shk_answer *result = &command->result;

	result->is_unchanged = changes->n_real == 0;
	if (!input->target) {
		shk_changes_encode(changes, input->dry_run, &result->body);
		return;
	}
	shk_changes_encode_warnings(changes, &result->body);
	result->created = input->target->version == 0;
	result->resource_version = version_of(step->world.next, input->target);
}

/* The policy may want to know why somebody gets more; the answer says so. */
static bool lacks_reason(const struct shk_edition *edition, struct shk_command *command,
			 const struct shk_changes *changes)
{
	const char *raised = NULL;

	if (edition->policy->policy.reason_for_raises && shk_sv(command->caller.reason).len == 0)
		raised = shk_changes_raised(changes, edition->documents);
	if (raised)
		command->result.status =
		    shk_error_set(&command->result.error, SHK_E_INPUT,
				  "this raises a limit of tenant %s, and the policy requires a "
				  "reason: use --reason TEXT or ?reason=",
				  raised);
	return raised != NULL;
}

/* Grants add up, so a grant depends on all those of its tenant and unit. */
static bool has_unseen_change(const struct shk_documents_object *stored,
			      const struct shk_document *document, uint64_t unseen_version)
{
	const struct shk_document *before =
	    shk_documents_object_find(stored, document->kind, document->name);
	const struct shk_documents *all = &stored->documents;

	if (before && shk_document_meta(before)->resource_version >= unseen_version)
		return true;
	if (document->kind != SHK_DOCUMENT_GRANT)
		return !before;
	for (size_t i = 0; i < all->n_grants; i++) {
		if (all->grants[i].meta.resource_version >= unseen_version &&
		    strcmp(all->grants[i].tenant, document->grant.tenant) == 0 &&
		    shk_unit_equals(all->grants[i].unit, document->grant.unit))
			return true;
	}
	return false;
}

static bool comes_too_late(const struct shk_edition *edition, struct shk_command *command)
{
	const struct shk_apply_input *input = &command->apply;

	for (size_t i = 0; input->unseen_version > 0 && i < input->n; i++) {
		const struct shk_document *document = input->items[i].document;
		bool is_grant = document->kind == SHK_DOCUMENT_GRANT;

		if (!has_unseen_change(edition->documents, document, input->unseen_version))
			continue;
		shk_command_fail(command, SHK_E_CONFLICT,
				 "%s \"%s\" was modified concurrently%s, so nothing was changed: "
				 "review it and retry",
				 is_grant ? "a Grant of the tenant"
					  : shk_document_kind_name(document->kind),
				 is_grant ? document->grant.tenant : document->name,
				 is_grant ? "" : " or does not exist");
		return true;
	}
	return false;
}

enum shk_status shk_apply_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err)
{
	const struct shk_edition *edition = step->world.next;
	struct shk_apply_input *input = &command->apply;
	enum shk_status status = SHK_OK;
	struct shk_changes changes;
	struct shk_error refused;

	if (input->target && version_of(edition, input->target) != input->target->version) {
		command->result.outdated = true;
		return SHK_OK;
	}
	if (comes_too_late(edition, command))
		return SHK_OK;
	input->policy = &edition->policy->policy;
	input->owners = &edition->owners;
	if (shk_changes_build(edition->documents, edition->is_known ? edition : NULL, input,
			      &step->arena, &changes, &refused)) {
		command->result.status = refused.status;
		command->result.error = refused;
		return SHK_OK;
	}
	if (shk_owners_refuse(edition, &changes, command))
		return SHK_OK;
	(void)shk_world_settle(&step->world);
	shk_changes_warn(&changes, edition, step->env->now_s, &step->arena);
	shk_owners_warn(edition, &changes, &step->arena);
	if (!input->dry_run && changes.n_real > 0) {
		if (shk_step_is_blocked(step, command) || lacks_reason(edition, command, &changes))
			return SHK_OK;
		if (input->is_by_tenant_admin)
			status = shk_edit_limit_take(step, command, changes.items, err);
		if (status || command->result.status)
			return status;
		status = put_in_force(step, command, input, &changes, err);
	}
	if (!status)
		tell(step, command, &changes);
	return status;
}

/* Whether the plan rests on lists from before this leader's term, or a reload has overtaken it. */
static bool is_outdated(const struct shk_step *step, const struct shk_resources_input *input)
{
	for (size_t i = 0; i < input->n_owners; i++) {
		if (input->owners[i].crd_uid &&
		    shk_owners_is_in_file(step->world.next, input->owners[i].kind,
					  input->owners[i].name))
			return true;
	}
	for (size_t i = 0; i < input->apply.n_deletions; i++) {
		if (!shk_owners_find(&step->world.next->owners, input->apply.deletions[i].kind,
				     input->apply.deletions[i].name))
			return true;
	}
	return step->state->ledger_down || (input->knows_usage && !step->live->reconciled) ||
	       input->resync < step->live->resync;
}

/* A resource that takes over an equal document is audited too. */
static void count_takeovers(struct shk_changes *changes)
{
	for (size_t i = 0; i < changes->n; i++) {
		if (changes->items[i].operation == SHK_CHANGE_NONE)
			changes->items[i].operation = SHK_CHANGE_UPDATED;
	}
	changes->n_real = changes->n;
}

static void end_waiting(struct shk_step *step, const struct shk_resources_input *input)
{
	struct shk_live *live = step->live;

	if (!live->awaited || !shk_live_is_listed(live))
		return;
	if (input->is_complete)
		live->awaited = input->knows_usage ? SHK_AWAIT_NOTHING : SHK_AWAIT_DELETIONS;
	if (!shk_str_equals(step->world.next->view.not_ready, shk_live_cause(live)))
		shk_world_not_ready(&step->world, shk_live_cause(live));
}

static enum shk_status apply_resources(struct shk_step *step, struct shk_command *command,
				       struct shk_error *err)
{
	const struct shk_edition *edition = step->world.next;
	struct shk_resources_input *input = &command->resources;
	struct shk_owner_change *owners =
	    SHK_NEW_ARRAY(&step->arena, input->n_owners, struct shk_owner_change);
	struct shk_changes changes;
	enum shk_status status;

	/* No policy: the plan has checked the units of each resource. A tenant that it only
	 * suspends may have a unit that the policy no longer knows. */
	command->result.status = shk_changes_build(edition->documents, edition, &input->apply,
						   &step->arena, &changes, &command->result.error);
	if (command->result.status)
		return SHK_OK;
	memcpy(owners, input->owners, input->n_owners * sizeof *owners);
	count_takeovers(&changes);
	status = shk_reused_reasons_mark(step, &changes, owners, input->n_owners, err);
	if (!status && changes.n > 0)
		status = put_in_force(step, command, &input->apply, &changes, err);
	for (size_t i = 0; i < input->n_owners && !status; i++)
		status = shk_owners_set(step, &owners[i], err);
	return status;
}

enum shk_status shk_resources_run(struct shk_step *step, struct shk_command *command,
				  struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	command->result.outdated = is_outdated(step, &command->resources);
	if (command->result.outdated)
		return SHK_OK;
	command->changed = true;
	if (command->resources.n_owners > 0)
		status = apply_resources(step, command, err);
	if (!status && !command->result.status)
		end_waiting(step, &command->resources);
	return status;
}

/* conflict NULL: there is none. */
static void set_conflict(struct shk_world *world, const char *conflict)
{
	world->changed = world->changed || conflict || world->next->apply_conflict;
	world->next->apply_conflict = shk_arena_strdup(&world->next->arena, conflict);
}

static enum shk_status set_documents(struct shk_step *step, struct shk_command *command,
				     struct shk_error *err)
{
	const struct shk_edition *edition = step->world.next;
	struct shk_apply_input *files = &command->reload.apply;
	struct shk_apply_input news;
	struct shk_changes changes;
	struct shk_error refused;
	enum shk_status status;

	files->policy = command->reload.policy ? command->reload.policy : &edition->policy->policy;
	files->owners = &edition->owners;
	status = shk_apply_files_changed(step->env->ledger, &edition->documents->documents, files,
					 &step->arena, &news, err);
	if (status)
		return status;
	if (shk_apply_files_plan(edition->documents, &news, &step->arena, &changes, &refused)) {
		command->result.status = refused.status;
		command->result.error = refused;
		if (shk_apply_files_check(files, &step->arena, &refused) == SHK_OK) {
			set_conflict(&step->world, command->result.error.text);
			shk_owners_note_files(step, files);
		}
		return SHK_OK;
	}
	set_conflict(&step->world, NULL);
	shk_owners_note_files(step, files);
	(void)shk_world_settle(&step->world);
	shk_changes_warn(&changes, edition, step->env->now_s, &step->arena);
	if (news.n > 0)
		status = put_in_force(step, command, &news, &changes, err);
	if (!status)
		shk_changes_encode(&changes, false, &command->result.body);
	return status;
}

enum shk_status shk_reload_run(struct shk_step *step, struct shk_command *command,
			       struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	if (shk_step_is_blocked(step, command))
		return SHK_OK;
	if (!step->state->reads_resources && step->world.next->owners.n > 0) {
		command->changed = true;
		status = shk_owners_release_all(step, err);
	}
	/* Documents first: they can be refused, and then nothing of the reload is in force. */
	if (!status && (command->reload.apply.n > 0 || command->reload.apply.is_from_files))
		status = set_documents(step, command, err);
	if (!status && command->reload.policy && command->result.status == SHK_OK)
		status = shk_policy_set(step, command, command->reload.policy, "reload", err);
	return status;
}
