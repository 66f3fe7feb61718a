#include "shikiri/state/apply_files.h"

#include <string.h>

#include "shikiri/base/hash.h"
#include "shikiri/state/owners.h"

/* --- renamed tenants ------------------------------------------------------------------------ */

struct claims {
	const struct shk_apply_input *changed;
	struct shk_map namespaces; /* -> index of the changed tenant that names it */
	struct shk_map stated;     /* the names of all tenants in the files */
};

static bool is_same_requirement(const struct shk_requirement *a, const struct shk_requirement *b)
{
	bool is_same = strcmp(a->key, b->key) == 0 && a->op == b->op && a->n_values == b->n_values;

	for (size_t i = 0; is_same && i < a->n_values; i++)
		is_same = strcmp(a->values[i], b->values[i]) == 0;
	return is_same;
}

static bool has_selector(const struct shk_document *document, const struct shk_selector *selector)
{
	const struct shk_tenant *tenant = &document->tenant;
	bool is_same = document->kind == SHK_DOCUMENT_TENANT && tenant->has_selector &&
		       tenant->namespace_selector.n == selector->n;

	for (size_t i = 0; is_same && i < selector->n; i++)
		is_same =
		    is_same_requirement(&tenant->namespace_selector.items[i], &selector->items[i]);
	return is_same;
}

/* The file whose tenants take all namespaces of this one, or NULL. At startup the cluster's
 * namespaces are not known yet, so only an equal selector takes those of a selector. */
static const char *find_replacing_file(const struct claims *claims, const struct shk_tenant *tenant)
{
	const struct shk_apply_input *changed = claims->changed;
	const char *file = NULL;
	uint32_t at;

	for (size_t i = 0; i < tenant->n_namespaces; i++) {
		if (!shk_map_find(&claims->namespaces, tenant->namespaces[i], &at))
			return NULL;
		file = changed->items[at].file;
	}
	for (size_t i = 0; tenant->has_selector && i < changed->n; i++) {
		if (has_selector(changed->items[i].document, &tenant->namespace_selector))
			return changed->items[i].file;
	}
	return tenant->has_selector ? NULL : file;
}

static struct claims list_claims(const struct shk_apply_input *files,
				 const struct shk_apply_input *changed, struct shk_arena *arena)
{
	struct claims claims = {.changed = changed};

	shk_map_init(&claims.namespaces, arena, 0);
	shk_map_init(&claims.stated, arena, files->n);
	for (size_t i = 0; i < files->n; i++) {
		if (files->items[i].document->kind == SHK_DOCUMENT_TENANT)
			(void)shk_map_number(&claims.stated, files->items[i].document->name);
	}
	for (uint32_t i = 0; i < changed->n; i++) {
		const struct shk_document *document = changed->items[i].document;
		size_t n =
		    document->kind == SHK_DOCUMENT_TENANT ? document->tenant.n_namespaces : 0;

		for (size_t k = 0; k < n; k++) /* one that is named twice is a conflict later */
			(void)shk_map_add(&claims.namespaces, document->tenant.namespaces[k], i);
	}
	return claims;
}

static enum shk_status add_replaced(struct shk_ledger *ledger, const struct shk_documents *current,
				    const struct shk_apply_input *files, struct shk_arena *arena,
				    struct shk_apply_input *changed, struct shk_error *err)
{
	const struct claims claims = list_claims(files, changed, arena);
	struct shk_apply_target *deletions =
	    SHK_NEW_ARRAY(arena, current->n_tenants, struct shk_apply_target);

	changed->deletions = deletions;
	for (size_t i = 0; i < current->n_tenants; i++) {
		const char *name = current->tenants[i].name;
		char applied[SHK_SHA256_HEX];
		const char *file;

		if (shk_map_find(&claims.stated, name, NULL) ||
		    shk_owners_find(files->owners, SHK_DOCUMENT_TENANT, name))
			continue;
		file = find_replacing_file(&claims, &current->tenants[i]);
		if (!file)
			continue;
		if (shk_ledger_applied_get(ledger, file, "Tenant", name, applied, err))
			return err->status;
		if (*applied && strcmp(applied, SHK_APPLIED_NOTHING) != 0)
			deletions[changed->n_deletions++] =
			    (struct shk_apply_target){.kind = SHK_DOCUMENT_TENANT,
						      .name = shk_arena_strdup(arena, name),
						      .goes = true,
						      .file = file};
	}
	return SHK_OK;
}

/* --- the files' changes --------------------------------------------------------------------- */

enum shk_status shk_apply_files_changed(struct shk_ledger *ledger,
					const struct shk_documents *current,
					const struct shk_apply_input *files,
					struct shk_arena *arena,
					struct shk_apply_input *ret_changed, struct shk_error *err)
{
	struct shk_apply_item *items = SHK_NEW_ARRAY(arena, files->n, struct shk_apply_item);
	struct shk_apply_input changed = {.items = items, .policy = files->policy};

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
			items[changed.n++] = files->items[i];
	}
	if (add_replaced(ledger, current, files, arena, &changed, err))
		return err->status;
	*ret_changed = changed;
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
	/* Files delete only tenants that are replaced, so usage does not matter. */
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
