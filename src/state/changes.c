#include "shikiri/state/changes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "conflicts.h"
#include "reassign.h"
#include "shikiri/state/owners.h"

static const char *operation_name(enum shk_change_operation operation)
{
	switch (operation) {
	case SHK_CHANGE_NONE:
		return "unchanged";
	case SHK_CHANGE_CREATED:
		return "created";
	case SHK_CHANGE_UPDATED:
		return "updated";
	case SHK_CHANGE_DELETED:
		return "deleted";
	}
	return "";
}

static bool is_same(const struct shk_change *change, enum shk_document_kind kind, const char *name)
{
	return change->kind == kind && strcmp(change->name, name) == 0;
}

/* The text in force is copied: it may be replaced, and freed, before the changes are told. */
static struct shk_change change_of(const struct shk_documents_object *current,
				   const struct shk_apply_item *item, struct shk_arena *arena)
{
	const struct shk_document *document = item->document;
	const struct shk_document *before =
	    shk_documents_object_find(current, document->kind, document->name);
	struct shk_change change = {
	    .operation = SHK_CHANGE_CREATED,
	    .kind = document->kind,
	    .name = document->name,
	    .document = document,
	    .file = item->file,
	    .caller = item->caller,
	};

	if (!before)
		return change;
	change.before = shk_arena_strdup(arena, before->canonical);
	change.operation =
	    strcmp(change.before, document->canonical) == 0 ? SHK_CHANGE_NONE : SHK_CHANGE_UPDATED;
	return change;
}

/* One object may stand in several --apply files, as long as they say the same. */
static enum shk_status add_item(struct shk_changes *changes, struct shk_map *seen,
				const struct shk_documents_object *current,
				const struct shk_apply_item *item, struct shk_arena *arena,
				struct shk_error *err)
{
	const struct shk_document *document = item->document;
	const char *key = shk_arena_printf(arena, "%s/%s", shk_document_kind_name(document->kind),
					   document->name);
	const struct shk_change *there;
	uint32_t at;

	if (!shk_map_find(seen, key, &at)) {
		(void)shk_map_add(seen, key, (uint32_t)changes->n);
		changes->items[changes->n++] = change_of(current, item, arena);
		return SHK_OK;
	}
	there = &changes->items[at];
	if (strcmp(there->document->canonical, document->canonical) == 0)
		return SHK_OK;
	return shk_error_set(err, SHK_E_INPUT, "%s/%s is defined differently in %.200s",
			     shk_document_kind_name(document->kind), document->name,
			     there->file ? there->file : "the same request");
}

static int compare_changes(const void *a, const void *b)
{
	const struct shk_change *x = a;
	const struct shk_change *y = b;
	int kinds = strcmp(shk_document_kind_name(x->kind), shk_document_kind_name(y->kind));

	return kinds ? kinds : strcmp(x->name, y->name);
}

/* The first change that isn't before the document; changes are sorted as documents are. */
static size_t skip_to(const struct shk_changes *changes, size_t at, size_t n,
		      const struct shk_document *document)
{
	const struct shk_change key = {.kind = document->kind, .name = document->name};

	while (at < n && compare_changes(&changes->items[at], &key) < 0)
		at++;
	return at;
}

static struct shk_change deletion_of(const struct shk_document *document, struct shk_arena *arena)
{
	return (struct shk_change){
	    .operation = SHK_CHANGE_DELETED,
	    .kind = document->kind,
	    .name = shk_arena_strdup(arena, document->name),
	    .before = shk_arena_strdup(arena, document->canonical),
	};
}

static void add_target(struct shk_changes *changes, const struct shk_documents_object *current,
		       const struct shk_apply_target *target, struct shk_arena *arena)
{
	const struct shk_document *document =
	    shk_documents_object_find(current, target->kind, target->name);

	if (!document)
		return;
	changes->items[changes->n] = deletion_of(document, arena);
	changes->items[changes->n++].file = target->file;
}

static void add_deletions(struct shk_changes *changes, const struct shk_documents_object *current,
			  const struct shk_index *owners, struct shk_arena *arena)
{
	size_t n_stated = changes->n;
	size_t at = 0;

	for (size_t i = 0; i < current->n; i++) {
		const struct shk_document *document = &current->items[i]->document;

		at = skip_to(changes, at, n_stated, document);
		if (at < n_stated && is_same(&changes->items[at], document->kind, document->name))
			continue;
		if (!shk_owners_find(owners, document->kind, document->name))
			changes->items[changes->n++] = deletion_of(document, arena);
	}
}

static void sort(struct shk_changes *changes)
{
	if (changes->n > 1)
		qsort(changes->items, changes->n, sizeof changes->items[0], compare_changes);
}

/* Of documents that stay as they are nobody is told here: the policy may have changed since. */
static enum shk_status check_units(const struct shk_changes *changes,
				   const struct shk_policy *policy, struct shk_error *err)
{
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_change *change = &changes->items[i];
		const char *unit = change->document && change->operation != SHK_CHANGE_NONE
				       ? shk_document_strange_unit(change->document, policy)
				       : NULL;
		char object[sizeof err->pointer];

		if (!unit)
			continue;
		(void)snprintf(object, sizeof object, "%s/%s", shk_document_kind_name(change->kind),
			       change->name);
		return shk_error_at(err, SHK_E_INPUT, object, "%s" SHK_STRANGE_UNIT, unit);
	}
	return SHK_OK;
}

/* Except for a file, which deletes a tenant only if others take all its namespaces. */
static bool deletes_tenant(const struct shk_change *change)
{
	return change->operation == SHK_CHANGE_DELETED && change->kind == SHK_DOCUMENT_TENANT &&
	       !change->file;
}

static enum shk_status check_deletions(const struct shk_changes *changes,
				       const struct shk_edition *usage, struct shk_arena *arena,
				       struct shk_error *err)
{
	struct shk_tenancy after;
	struct shk_map needed;
	size_t i = 0;

	while (i < changes->n && !deletes_tenant(&changes->items[i]))
		i++;
	if (i == changes->n)
		return SHK_OK;
	if (!usage)
		return shk_error_set(err, SHK_E_UNAVAILABLE,
				     "tenant %s can't be deleted until its usage is known",
				     changes->items[i].name);
	shk_tenancy_build(arena, &changes->after, usage->view.tenancy->namespaces,
			  usage->view.tenancy->n_namespaces, &after);
	needed = shk_reassign_needed_tenants(usage, &after, arena);
	for (; i < changes->n; i++) {
		const struct shk_change *change = &changes->items[i];

		if (deletes_tenant(change) && shk_map_find(&needed, change->name, NULL))
			return shk_error_set(err, SHK_E_CONFLICT,
					     "tenant %s has live allocations and can't be deleted",
					     change->name);
	}
	return SHK_OK;
}

/* What would be in force: the changes, and the current ones that they don't name. */
static const struct shk_document *collect_after(const struct shk_changes *changes,
						const struct shk_documents_object *current,
						struct shk_arena *arena, size_t *ret_n)
{
	struct shk_document *after =
	    SHK_NEW_ARRAY(arena, changes->n + current->n, struct shk_document);
	size_t at = 0;
	size_t n = 0;

	for (size_t i = 0; i < changes->n; i++) {
		if (changes->items[i].document)
			after[n++] = *changes->items[i].document;
	}
	for (size_t i = 0; i < current->n; i++) {
		const struct shk_document *document = &current->items[i]->document;

		at = skip_to(changes, at, changes->n, document);
		if (at == changes->n ||
		    !is_same(&changes->items[at], document->kind, document->name))
			after[n++] = *document;
	}
	*ret_n = n;
	return after;
}

static enum shk_status check_whole(const struct shk_changes *changes,
				   const struct shk_documents_object *current,
				   struct shk_arena *arena, struct shk_changes *ret_changes,
				   struct shk_error *err)
{
	size_t n;
	const struct shk_document *after = collect_after(changes, current, arena, &n);
	const struct shk_conflict *conflict = shk_conflict_after_edit(current, after, n, arena);

	if (conflict)
		return shk_error_at(err, SHK_E_INPUT, conflict->object, "%s", conflict->detail);
	shk_documents_collect(after, n, arena, &ret_changes->after);
	return SHK_OK;
}

enum shk_status shk_changes_build(const struct shk_documents_object *current,
				  const struct shk_edition *usage,
				  const struct shk_apply_input *input, struct shk_arena *arena,
				  struct shk_changes *ret_changes, struct shk_error *err)
{
	struct shk_changes changes = {
	    .items = SHK_NEW_ARRAY(arena, input->n + current->n, struct shk_change),
	    .target = input->target,
	    .lenders_wait = input->lenders_wait,
	};
	enum shk_status status = SHK_OK;
	struct shk_map seen;

	shk_map_init(&seen, arena, input->n);
	for (size_t i = 0; i < input->n && !status; i++)
		status = add_item(&changes, &seen, current, &input->items[i], arena, err);
	if (status)
		return status;
	sort(&changes);
	if (input->prune)
		add_deletions(&changes, current, input->owners, arena);
	for (size_t i = 0; i < input->n_deletions; i++)
		add_target(&changes, current, &input->deletions[i], arena);
	if (input->target && input->target->goes)
		add_target(&changes, current, input->target, arena);
	sort(&changes);
	for (size_t i = 0; i < changes.n; i++)
		changes.n_real += changes.items[i].operation != SHK_CHANGE_NONE;
	status = input->policy ? check_units(&changes, input->policy, err) : SHK_OK;
	if (!status)
		status = check_whole(&changes, current, arena, &changes, err);
	if (!status)
		status = check_deletions(&changes, usage, arena, err);
	if (!status)
		*ret_changes = changes;
	return status;
}

/* As the ledger would have them, but for a version. */
static struct shk_ledger_document row_of(const struct shk_documents_object *before,
					 const struct shk_change *change)
{
	const struct shk_document *old =
	    shk_documents_object_find(before, change->kind, change->name);

	return (struct shk_ledger_document){
	    .kind = shk_document_kind_name(change->kind),
	    .name = change->name,
	    .body = change->document ? change->document->canonical : NULL,
	    .uid = old ? shk_document_meta(old)->uid : "",
	};
}

enum shk_status shk_changes_documents(const struct shk_changes *changes,
				      const struct shk_documents_object *current,
				      struct shk_arena *arena,
				      struct shk_documents_object **ret_documents,
				      struct shk_error *err)
{
	struct shk_ledger_document *rows =
	    SHK_NEW_ARRAY(arena, changes->n_real, struct shk_ledger_document);
	size_t n = 0;

	for (size_t i = 0; i < changes->n; i++) {
		if (changes->items[i].operation != SHK_CHANGE_NONE)
			rows[n++] = row_of(current, &changes->items[i]);
	}
	return shk_documents_object_edit(current, rows, n, ret_documents, err);
}

static void put_warnings(const struct shk_changes *changes, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (size_t i = 0; i < changes->n_warnings; i++)
		shk_json_string(json, NULL, changes->warnings[i]);
	shk_json_array_end(json);
}

void shk_changes_encode_warnings(const struct shk_changes *changes, struct shk_buf *out)
{
	struct shk_json json;

	shk_json_begin(&json, out);
	put_warnings(changes, &json, NULL);
}

static void put_document(struct shk_json *json, const char *key, const char *canonical)
{
	if (canonical)
		shk_json_raw(json, key, canonical, strlen(canonical));
	else
		shk_json_null(json, key);
}

static void put_change(const struct shk_change *change, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "kind", shk_document_kind_name(change->kind));
	shk_json_string(json, "name", change->name);
	shk_json_string(json, "operation", operation_name(change->operation));
	if (change->operation != SHK_CHANGE_NONE) {
		put_document(json, "before", change->before);
		put_document(json, "after", change->document ? change->document->canonical : NULL);
	}
	shk_json_object_end(json);
}

void shk_changes_encode(const struct shk_changes *changes, bool dry_run, struct shk_buf *out)
{
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_bool(&json, "dryRun", dry_run);
	shk_json_array(&json, "changes");
	for (size_t i = 0; i < changes->n; i++)
		put_change(&changes->items[i], &json);
	shk_json_array_end(&json);
	put_warnings(changes, &json, "warnings");
	shk_json_object_end(&json);
}
