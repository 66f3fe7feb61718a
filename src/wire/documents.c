#include "document.h"

#include <assert.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/wire/manifest_documents.h"

#include "tree.h"

/* --- parts that every kind has -------------------------------------------------------------- */

static const struct part {
	size_t labels;
	size_t meta;
} parts[SHK_DOCUMENT_KIND_COUNT] = {
#define X(symbol, kind, table, schema, type, member, ...)                                          \
	[SHK_DOCUMENT_##symbol] = {offsetof(struct shk_document, member.labels),                   \
				   offsetof(struct shk_document, member.meta)},
    SHK_DOCUMENT_KINDS(X)
#undef X
};

/* UNKNOWN has no parts: no decoder makes such a document. */
static const struct part *parts_of(const struct shk_document *document)
{
	assert(document->kind > SHK_DOCUMENT_UNKNOWN && document->kind < SHK_DOCUMENT_KIND_COUNT);
	return &parts[document->kind];
}

const struct shk_object_meta *shk_document_meta(const struct shk_document *document)
{
	const void *meta = (const char *)document + parts_of(document)->meta;

	return meta;
}

void shk_document_set_meta(struct shk_document *document, const struct shk_object_meta *meta)
{
	memcpy((char *)document + parts_of(document)->meta, meta, sizeof *meta);
}

const struct shk_labels *shk_document_labels(const struct shk_document *document)
{
	const void *labels = (const char *)document + parts_of(document)->labels;

	return labels;
}

bool shk_rules_are_given(const struct shk_rules *rules)
{
	return rules->n_documents > 0 || rules->policy;
}

/* --- streams and lists -------------------------------------------------------------------- */

struct collection {
	struct shk_document *items;
	size_t n;
	size_t cap;
	struct shk_map seen; /* "<Kind>/<name>" */
	bool is_for_kubectl;
	size_t n_skipped;
};

/* Other projects have a Tenant or a NodePool too. A mistyped shikiri.dev/v1 must stay an error. */
static bool is_of_other_group(const json_t *value)
{
	const char *version = member_text(value, "apiVersion");
	const char *kind = member_text(value, "kind");

	if (!version || !kind || strstr(version, "shikiri") ||
	    shk_str_distance(version, "shikiri.dev/v1") <= 2)
		return false;
	return strchr(version, '.') ||
	       !(document_is_kind(shk_sv(kind)) || strcmp(kind, "List") == 0);
}

static enum shk_status add_document(const struct spot *spot, const json_t *value,
				    struct collection *collection)
{
	struct spot metadata = spot_key(spot, "metadata");
	struct spot name = spot_key(&metadata, "name");
	struct spot kind = spot_key(spot, "kind");

	if (collection->is_for_kubectl && member_text(value, "apiVersion") &&
	    !member_text(value, "kind"))
		return spot_fail(&kind, "missing");
	if (collection->is_for_kubectl && is_of_other_group(value)) {
		collection->n_skipped++;
		return SHK_OK;
	}
	if (collection->is_for_kubectl) /* Most documents have none to delete. */
		(void)json_object_del(json_object_get(value, "metadata"), "namespace");
	collection->items = shk_arena_grow(spot->arena, collection->items, collection->n,
					   &collection->cap, sizeof *collection->items);

	struct shk_document *document = &collection->items[collection->n];
	enum shk_status status = document_read(spot, value, document);

	if (status)
		return status;
	collection->n++;

	const char *key = shk_document_key(document->kind, document->name, spot->arena);

	if (!shk_map_add(&collection->seen, key, 0))
		return spot_fail(&name, "%s appears twice", key);
	return SHK_OK;
}

struct list_draft {
	const json_t *items;
};

static const struct field list_fields[] = {
    {.key = "apiVersion", .read = read_ignored},
    {.key = "kind", .read = read_ignored},
    {.key = "metadata", .read = read_ignored},
    {.key = "items", .read = read_raw, .offset = offsetof(struct list_draft, items)},
};

static const struct shape list_shape = {SHAPE_FIELDS(list_fields), .is_closed = true};

static enum shk_status add_list(const struct spot *spot, const json_t *value,
				struct collection *collection)
{
	struct list_draft draft = {0};
	struct spot items = spot_key(spot, "items");
	enum shk_status status = decode_object(spot, value, &list_shape, &draft);

	if (!status && draft.items && !json_is_array(draft.items))
		status = spot_fail(&items, "not a list");
	for (size_t i = 0; !status && i < json_array_size(draft.items); i++) {
		struct spot item = spot_item(&items, i);

		status = add_document(&item, json_array_get(draft.items, i), collection);
	}
	return status;
}

static enum shk_status add_any(const struct spot *spot, const json_t *value,
			       struct collection *collection)
{
	const char *kind = member_text(value, "kind");
	const char *api_version = member_text(value, "apiVersion");

	if (shk_str_equals(kind, "List") && shk_str_equals(api_version, "v1"))
		return add_list(spot, value, collection);
	return add_document(spot, value, collection);
}

enum shk_status read_document_list(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	struct shk_rules *rules = field_at(field, target);
	struct collection collection = {0};
	enum shk_status status = SHK_OK;

	if (!json_is_array(value))
		return spot_fail(spot, "not a list");
	shk_map_init(&collection.seen, spot->arena, 0);
	for (size_t i = 0; !status && i < json_array_size(value); i++) {
		struct spot item = spot_item(spot, i);

		status = add_any(&item, json_array_get(value, i), &collection);
	}
	rules->documents = collection.items;
	rules->n_documents = collection.n;
	return status;
}

static enum shk_status add_stream(struct shk_sv text, struct shk_arena *arena,
				  struct collection *collection, struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	json_t *list;
	enum shk_status status = collection->is_for_kubectl
				     ? tree_parse_manifests(text, &list, err)
				     : tree_parse_documents(text, &list, err);

	if (status)
		return status;
	shk_map_init(&collection->seen, arena, 0);
	for (size_t i = 0; !status && i < json_array_size(list); i++) {
		status = add_any(&root, json_array_get(list, i), collection);
		if (status)
			status = tree_document_failed(err, text, list, i);
	}
	json_decref(list);
	return status;
}

enum shk_status shk_documents_decode(struct shk_sv text, struct shk_arena *arena,
				     const struct shk_document **ret_documents, size_t *ret_n,
				     struct shk_error *err)
{
	struct collection collection = {0};
	enum shk_status status = add_stream(text, arena, &collection, err);

	if (status)
		return status;
	*ret_documents = collection.items;
	*ret_n = collection.n;
	return SHK_OK;
}

enum shk_status shk_manifest_documents_decode(struct shk_sv text, struct shk_arena *arena,
					      struct shk_manifest_documents *ret_documents,
					      struct shk_error *err)
{
	struct collection collection = {.is_for_kubectl = true};
	enum shk_status status = add_stream(text, arena, &collection, err);

	if (!status)
		*ret_documents = (struct shk_manifest_documents){collection.items, collection.n,
								 collection.n_skipped};
	return status;
}

enum shk_status document_parse_one(struct shk_sv text, const char *kind, json_t **ret_list,
				   struct shk_error *err)
{
	json_t *list;
	enum shk_status status = tree_parse_documents(text, &list, err);

	if (status)
		return status;
	if (json_array_size(list) == 1) {
		*ret_list = list;
		return SHK_OK;
	}
	status = shk_error_set(err, SHK_E_INPUT, "one %s document expected, %zu found", kind,
			       json_array_size(list));
	json_decref(list);
	return status;
}

/* --- sorting into lists ------------------------------------------------------------------- */

/* Every document struct begins with its name. */
static int compare_names(const void *a, const void *b)
{
	const char *const *left = a;
	const char *const *right = b;

	return strcmp(*left, *right);
}

static void *documents_of(const struct shk_document *documents, size_t n,
			  enum shk_document_kind kind, size_t size, struct shk_arena *arena,
			  size_t *ret_n)
{
	size_t found = 0;

	for (size_t i = 0; i < n; i++)
		found += documents[i].kind == kind;

	char *items = shk_arena_array(arena, found, size);
	char *next = items;

	for (size_t i = 0; i < n; i++) {
		if (documents[i].kind != kind)
			continue;
		memcpy(next, &documents[i].tenant, size); /* all kinds begin at the same place */
		next += size;
	}
	*ret_n = found;
	return items;
}

void documents_group(const struct shk_document *documents, size_t n, bool sorts,
		     struct shk_arena *arena, struct shk_documents *all)
{
	void *items;

#define X(symbol, kind, table, schema, type, member, list, ...)                                    \
	items = documents_of(documents, n, SHK_DOCUMENT_##symbol, sizeof *all->list, arena,        \
			     &all->n_##list);                                                      \
	qsort(items, sorts ? all->n_##list : 0, sizeof *all->list, compare_names);                 \
	all->list = items;
	SHK_DOCUMENT_KINDS(X)
#undef X
}

void shk_documents_collect(const struct shk_document *documents, size_t n, struct shk_arena *arena,
			   struct shk_documents *ret_documents)
{
	documents_group(documents, n, true, arena, ret_documents);
	shk_documents_index(ret_documents, arena);
}
