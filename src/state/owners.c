#include "owners.h"

#include <stdio.h>
#include <stdlib.h>

#include "shikiri/ledger/owners.h"

#define KEY_SIZE  320 /* a kind, and a name of at most 253 bytes */
#define ROW_BYTES ((size_t)256)

struct owner {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_ledger_owner row;
};

static void free_owner(struct shk_object *object)
{
	shk_arena_fini(&((struct owner *)object)->arena);
	free(object);
}

static const char *key_of(enum shk_document_kind kind, const char *name, char key[KEY_SIZE])
{
	(void)snprintf(key, KEY_SIZE, "%s/%s", shk_document_kind_name(kind), name);
	return key;
}

static struct shk_ledger_owner find_row(const struct shk_index *owners, enum shk_document_kind kind,
					const char *name)
{
	char key[KEY_SIZE];
	const struct shk_object *object =
	    owners && owners->n > 0 ? shk_index_get(owners, key_of(kind, name, key)) : NULL;

	return object ? ((const struct owner *)object)->row : (struct shk_ledger_owner){0};
}

const char *shk_owners_find(const struct shk_index *owners, enum shk_document_kind kind,
			    const char *name)
{
	return find_row(owners, kind, name).crd_uid;
}

const char *shk_owners_reused_reason(const struct shk_index *owners, enum shk_document_kind kind,
				     const char *name)
{
	return find_row(owners, kind, name).reused_reason;
}

bool shk_owners_is_in_file(const struct shk_edition *edition, enum shk_document_kind kind,
			   const char *name)
{
	char key[KEY_SIZE];

	return shk_index_get(&edition->in_files, key_of(kind, name, key)) != NULL;
}

static void put_row(void *context, const struct shk_ledger_owner *row)
{
	struct shk_world *world = context;
	struct owner *owner;

	world->changed = true;
	if (!row->crd_uid) {
		(void)shk_index_remove(&world->next->owners, row->document);
		return;
	}
	owner = shk_object_alloc(sizeof *owner, free_owner);
	shk_arena_init(&owner->arena, ROW_BYTES);
	owner->row = (struct shk_ledger_owner){shk_arena_strdup(&owner->arena, row->document),
					       shk_arena_strdup(&owner->arena, row->crd_uid),
					       shk_arena_strdup(&owner->arena, row->reused_reason)};
	shk_index_put(&world->next->owners, owner->row.document, &owner->head);
	shk_object_unref(&owner->head);
}

enum shk_status shk_owners_load(struct shk_world *world, struct shk_ledger *ledger,
				struct shk_error *err)
{
	shk_index_fini(&world->next->owners);
	return shk_ledger_owners(ledger, put_row, world, err);
}

enum shk_status shk_owners_set(struct shk_step *step, const struct shk_owner_change *change,
			       struct shk_error *err)
{
	char key[KEY_SIZE];
	const struct shk_ledger_owner row = {key_of(change->kind, change->name, key),
					     change->crd_uid, change->reused_reason};
	const struct shk_ledger_owner old =
	    find_row(&step->world.next->owners, change->kind, change->name);
	enum shk_status status;

	if (shk_str_equals(old.crd_uid, row.crd_uid) &&
	    shk_str_equals(old.reused_reason, row.reused_reason))
		return SHK_OK;
	status = shk_step_write(step, err);
	if (!status)
		status = shk_ledger_owner_put(step->env->ledger, &row, err);
	if (!status)
		put_row(&step->world, &row);
	return status;
}

enum shk_status shk_owners_release_all(struct shk_step *step, struct shk_error *err)
{
	const struct shk_documents_object *documents = step->world.next->documents;
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < documents->n && !status; i++) {
		const struct shk_document *document = &documents->items[i]->document;
		const struct shk_owner_change release = {.kind = document->kind,
							 .name = document->name};

		status = shk_owners_set(step, &release, err);
	}
	return status;
}

void shk_owners_note_files(struct shk_step *step, const struct shk_apply_input *files)
{
	struct shk_index *names = &step->world.next->in_files;
	char key[KEY_SIZE];

	step->world.changed = true;
	shk_index_fini(names);
	for (size_t i = 0; i < files->n; i++) {
		const struct shk_document *document = files->items[i].document;
		struct shk_name_object *name =
		    shk_name_object_new(key_of(document->kind, document->name, key));

		shk_index_put(names, name->name, &name->head);
		shk_object_unref(&name->head);
	}
}

static const char *hint_for(const struct shk_edition *edition, const struct shk_change *change)
{
	const struct shk_document *current =
	    shk_documents_object_find(edition->documents, change->kind, change->name);

	if (!current || current->kind != SHK_DOCUMENT_TENANT || !current->tenant.suspended)
		return "";
	return "; if the resource was deleted, the tenant is suspended until its pods end or the "
	       "resource is created again";
}

static bool is_owned(const struct shk_edition *edition, const struct shk_change *change)
{
	return change->operation != SHK_CHANGE_NONE &&
	       shk_owners_find(&edition->owners, change->kind, change->name);
}

bool shk_owners_refuse(const struct shk_edition *edition, const struct shk_changes *changes,
		       struct shk_command *command)
{
	/* A tenant's admins see no warnings, and would take the edit for allowed. */
	if (command->apply.dry_run && !command->apply.is_by_tenant_admin)
		return false;
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_change *change = &changes->items[i];

		if (!is_owned(edition, change))
			continue;
		if (command->apply.is_by_tenant_admin) {
			shk_command_fail(
			    command, SHK_E_CONFLICT,
			    "Tenant \"%s\" is owned by a custom resource, which tenant admins "
			    "cannot "
			    "edit here: ask a cluster administrator, or whoever maintains its "
			    "manifest, to change %s/%s",
			    change->name, shk_document_crd_name(change->kind), change->name);
			return true;
		}
		shk_command_fail(command, SHK_E_CONFLICT,
				 "%s \"%s\" is owned by a custom resource: use kubectl %s %s %s%s",
				 shk_document_kind_name(change->kind), change->name,
				 change->document ? "edit" : "delete",
				 shk_document_crd_name(change->kind), change->name,
				 hint_for(edition, change));
		return true;
	}
	return false;
}

void shk_owners_warn(const struct shk_edition *edition, struct shk_changes *changes,
		     struct shk_arena *arena)
{
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_change *change = &changes->items[i];

		if (!is_owned(edition, change))
			continue;
		const char *text =
		    shk_arena_printf(arena,
				     "%s/%s: a custom resource owns it, so make this change in its "
				     "manifest, or with kubectl %s %s %s",
				     shk_document_kind_name(change->kind), change->name,
				     change->document ? "edit" : "delete",
				     shk_document_crd_name(change->kind), change->name);

		shk_changes_add_warning(changes, text, arena);
	}
}
