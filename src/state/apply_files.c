#include "shikiri/state/apply_files.h"

#include <string.h>

#include "shikiri/base/hash.h"
#include "shikiri/state/owners.h"

enum shk_status shk_apply_files_changed(struct shk_ledger *ledger,
					const struct shk_apply_input *files,
					struct shk_arena *arena,
					struct shk_apply_input *ret_changed, struct shk_error *err)
{
	struct shk_apply_item *items = SHK_NEW_ARRAY(arena, files->n, struct shk_apply_item);
	size_t n = 0;

	for (size_t i = 0; i < files->n; i++) {
		const struct shk_document *document = files->items[i].document;
		char applied[SHK_SHA256_HEX];
		char hash[SHK_SHA256_HEX];
		enum shk_status status = shk_ledger_applied_get(
		    ledger, files->items[i].file, shk_document_kind_name(document->kind),
		    document->name, applied, err);

		if (status)
			return status;
		shk_sha256_hex(document->canonical, strlen(document->canonical), hash);
		if (strcmp(applied, hash) != 0 ||
		    shk_owners_find(files->owners, document->kind, document->name))
			items[n++] = files->items[i];
	}
	*ret_changed = (struct shk_apply_input){.items = items, .n = n, .policy = files->policy};
	return SHK_OK;
}

/* The offender's file, or that it came from none. */
static void name_file(const struct shk_apply_input *files, struct shk_arena *arena,
		      struct shk_error *refused)
{
	for (size_t i = 0; i < files->n; i++) {
		const struct shk_document *document = files->items[i].document;
		const char *object = shk_arena_printf(
		    arena, "%s/%s", shk_document_kind_name(document->kind), document->name);

		if (strcmp(object, refused->pointer) != 0)
			continue;
		(void)shk_error_wrap(refused, "%s: %s", files->items[i].file, object);
		refused->pointer[0] = '\0';
		return;
	}
	if (refused->pointer[0] == '\0')
		return;
	(void)shk_error_wrap(refused, "--apply conflicts with changes made through the API: %s",
			     refused->pointer);
	refused->pointer[0] = '\0';
}

enum shk_status shk_apply_files_plan(const struct shk_documents_object *current,
				     const struct shk_apply_input *changed, struct shk_arena *arena,
				     struct shk_changes *ret_changes, struct shk_error *err)
{
	/* Files delete nothing, so usage does not matter. */
	enum shk_status status = shk_changes_build(current, NULL, changed, arena, ret_changes, err);

	if (status)
		name_file(changed, arena, err);
	return status;
}

enum shk_status shk_apply_files_check(const struct shk_apply_input *files, struct shk_arena *arena,
				      struct shk_error *err)
{
	struct shk_cluster_object *cluster = shk_cluster_object_new(NULL, 0, NULL, 0);
	struct shk_documents_object *none = shk_documents_object_new(cluster);
	struct shk_changes changes;
	enum shk_status status = shk_apply_files_plan(none, files, arena, &changes, err);

	shk_object_unref(&none->head);
	shk_object_unref(&cluster->head);
	return status;
}
