#include "shikiri/mirror/documents.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define DOCUMENT_BYTES ((size_t)1024)

/* --- policy --------------------------------------------------------------------------------- */

static void free_policy(struct shk_object *object)
{
	struct shk_policy_object *policy = (struct shk_policy_object *)object;

	shk_arena_fini(&policy->arena);
	free(policy);
}

static void copy_device_classes(const struct shk_policy *from, struct shk_policy_object *object)
{
	size_t n = from->n_device_classes;
	struct shk_device_class *classes =
	    SHK_NEW_ARRAY(&object->arena, n, struct shk_device_class);

	for (size_t i = 0; i < n; i++)
		classes[i] = (struct shk_device_class){
		    .name = shk_arena_strdup(&object->arena, from->device_classes[i].name),
		    .resource = shk_arena_strdup(&object->arena, from->device_classes[i].resource),
		    .selectors =
			shk_arena_strdup(&object->arena, from->device_classes[i].selectors),
		    .fault = shk_arena_strdup(&object->arena, from->device_classes[i].fault),
		    .matches_gpu = from->device_classes[i].matches_gpu,
		    .matches_other = from->device_classes[i].matches_other,
		};
	object->policy.device_classes = classes;
	object->policy.n_device_classes = n;
}

struct shk_policy_object *shk_policy_object_new(const struct shk_policy *policy)
{
	struct shk_policy_object *object = shk_object_alloc(sizeof *object, free_policy);
	struct shk_policy built_in;
	struct shk_buf text = {0};
	struct shk_error err;
	struct shk_json json;

	if (!policy) {
		shk_policy_default(&built_in);
		policy = &built_in;
	}
	shk_json_begin(&json, &text);
	shk_policy_encode(policy, &json);
	shk_arena_init(&object->arena, 0);
	object->canonical = shk_arena_strndup(&object->arena, text.data, text.len);

	enum shk_status status = shk_policy_decode((struct shk_sv){text.data, text.len},
						   &object->arena, &object->policy, &err);

	assert(status == SHK_OK); /* what the encoder writes decodes to itself */
	(void)status;
	shk_buf_fini(&text);
	copy_device_classes(policy, object);
	return object;
}

/* --- cluster -------------------------------------------------------------------------------- */

static void free_cluster(struct shk_object *object)
{
	struct shk_cluster_object *cluster = (struct shk_cluster_object *)object;

	shk_arena_fini(&cluster->arena);
	free(cluster);
}

static struct shk_labels copy_labels(const struct shk_labels *from, struct shk_arena *arena)
{
	struct shk_pair *items = SHK_NEW_ARRAY(arena, from->n, struct shk_pair);

	for (size_t i = 0; i < from->n; i++) {
		items[i].key = shk_arena_strdup(arena, from->items[i].key);
		items[i].value = shk_arena_strdup(arena, from->items[i].value);
	}
	return (struct shk_labels){items, from->n};
}

static void copy_namespaces(struct shk_cluster_object *cluster, const struct shk_namespace *from,
			    size_t n)
{
	struct shk_namespace *items = SHK_NEW_ARRAY(&cluster->arena, n, struct shk_namespace);

	for (size_t i = 0; i < n; i++) {
		items[i].name = shk_arena_strdup(&cluster->arena, from[i].name);
		items[i].labels = copy_labels(&from[i].labels, &cluster->arena);
		items[i].fault = shk_arena_strdup(&cluster->arena, from[i].fault);
		items[i].is_terminating = from[i].is_terminating;
	}
	cluster->namespaces = items;
	cluster->n_namespaces = n;
}

static void copy_classes(struct shk_cluster_object *cluster, const struct shk_priority_class *from,
			 size_t n)
{
	struct shk_priority_class *items =
	    SHK_NEW_ARRAY(&cluster->arena, n, struct shk_priority_class);

	for (size_t i = 0; i < n; i++) {
		items[i] = from[i];
		items[i].name = shk_arena_strdup(&cluster->arena, from[i].name);
		items[i].fault = shk_arena_strdup(&cluster->arena, from[i].fault);
	}
	cluster->classes = items;
	cluster->n_classes = n;
}

struct shk_cluster_object *shk_cluster_object_new(const struct shk_namespace *namespaces,
						  size_t n_namespaces,
						  const struct shk_priority_class *classes,
						  size_t n_classes)
{
	struct shk_cluster_object *cluster = shk_object_alloc(sizeof *cluster, free_cluster);

	shk_arena_init(&cluster->arena, 0);
	copy_namespaces(cluster, namespaces, n_namespaces);
	copy_classes(cluster, classes, n_classes);
	return cluster;
}

/* --- one document --------------------------------------------------------------------------- */

static enum shk_status read_row(const struct shk_ledger_document *row, struct shk_arena *arena,
				struct shk_document *ret_document, struct shk_error *err)
{
	const struct shk_document *decoded;
	struct shk_object_meta meta = {.resource_version = row->resource_version,
				       .created_s = row->created_s};
	size_t n;

	if (shk_documents_decode(shk_sv(row->body), arena, &decoded, &n, err)) {
		err->status = SHK_E_CORRUPT;
		return shk_error_wrap(err, "the ledger's %s/%s can't be read", row->kind,
				      row->name);
	}
	if (n != 1 || strcmp(decoded[0].name, row->name) != 0 ||
	    strcmp(shk_document_kind_name(decoded[0].kind), row->kind) != 0)
		return shk_error_set(err, SHK_E_CORRUPT,
				     "the ledger's %s/%s contains a different document", row->kind,
				     row->name);
	meta.uid = shk_arena_strdup(arena, row->uid);
	*ret_document = decoded[0];
	shk_document_set_meta(ret_document, &meta);
	return SHK_OK;
}

static void free_document(struct shk_object *object)
{
	struct shk_document_object *document = (struct shk_document_object *)object;

	shk_arena_fini(&document->arena);
	free(document);
}

static enum shk_status document_new(const struct shk_ledger_document *row,
				    struct shk_document_object **ret_document,
				    struct shk_error *err)
{
	struct shk_document_object *object = shk_object_alloc(sizeof *object, free_document);
	enum shk_status status;

	shk_arena_init(&object->arena, DOCUMENT_BYTES);
	status = read_row(row, &object->arena, &object->document, err);
	if (status)
		shk_object_unref(&object->head);
	else
		*ret_document = object;
	return status;
}

/* --- lists of them -------------------------------------------------------------------------- */

static int compare(const struct shk_document_object *document, const char *kind, const char *name)
{
	int kinds = strcmp(shk_document_kind_name(document->document.kind), kind);

	return kinds ? kinds : strcmp(document->document.name, name);
}

static int compare_documents(const void *a, const void *b)
{
	const struct shk_document_object *x = *(struct shk_document_object *const *)a;
	const struct shk_document_object *y = *(struct shk_document_object *const *)b;

	return compare(x, shk_document_kind_name(y->document.kind), y->document.name);
}

/* Takes references of its own; the list and the lists by kind are in arena. */
static struct shk_document_object **keep(struct shk_document_object *const *items, size_t n,
					 struct shk_arena *arena, struct shk_documents *ret_by_kind)
{
	struct shk_document_object **kept = SHK_NEW_ARRAY(arena, n, struct shk_document_object *);
	struct shk_document *documents;
	struct shk_arena scratch;

	shk_arena_init(&scratch, 0);
	documents = SHK_NEW_ARRAY(&scratch, n, struct shk_document);
	for (size_t i = 0; i < n; i++) {
		kept[i] = (struct shk_document_object *)shk_object_ref(&items[i]->head);
		documents[i] = items[i]->document;
	}
	shk_documents_collect(documents, n, arena, ret_by_kind);
	shk_arena_fini(&scratch);
	return kept;
}

static void free_node_facts(struct shk_object *object)
{
	struct shk_node_facts_object *facts = (struct shk_node_facts_object *)object;

	for (size_t i = 0; i < facts->n; i++)
		shk_object_unref(&facts->items[i]->head);
	shk_arena_fini(&facts->arena);
	free(facts);
}

/* The two kinds are neighbours in a sorted list. */
static bool describes_nodes(const struct shk_document_object *object)
{
	return object->document.kind == SHK_DOCUMENT_NODE_FACTS ||
	       object->document.kind == SHK_DOCUMENT_NODE_POOL;
}

/* old: what was in force before, or NULL. */
static struct shk_node_facts_object *node_facts_of(const struct shk_documents_object *documents,
						   struct shk_node_facts_object *old)
{
	struct shk_document_object **first = documents->items;
	struct shk_node_facts_object *facts;
	size_t n = 0;

	while (first < documents->items + documents->n && !describes_nodes(*first))
		first++;
	while (first + n < documents->items + documents->n && describes_nodes(first[n]))
		n++;
	if (old && old->n == n && (n == 0 || memcmp(old->items, first, n * sizeof(void *)) == 0))
		return (struct shk_node_facts_object *)shk_object_ref(&old->head);
	facts = shk_object_alloc(sizeof *facts, free_node_facts);
	shk_arena_init(&facts->arena, 0);
	facts->n = n;
	facts->items = keep(first, n, &facts->arena, &facts->documents);
	return facts;
}

/* --- all of them ---------------------------------------------------------------------------- */

static void free_documents(struct shk_object *object)
{
	struct shk_documents_object *documents = (struct shk_documents_object *)object;

	for (size_t i = 0; i < documents->n; i++)
		shk_object_unref(&documents->items[i]->head);
	shk_object_unref(&documents->node_facts->head);
	shk_object_unref(&documents->cluster->head);
	shk_arena_fini(&documents->arena);
	free(documents);
}

/* items are sorted. */
static struct shk_documents_object *make(struct shk_document_object *const *items, size_t n,
					 struct shk_cluster_object *cluster,
					 struct shk_node_facts_object *old)
{
	struct shk_documents_object *object = shk_object_alloc(sizeof *object, free_documents);

	shk_arena_init(&object->arena, 0);
	object->cluster = (struct shk_cluster_object *)shk_object_ref(&cluster->head);
	object->n = n;
	object->items = keep(items, n, &object->arena, &object->documents);
	object->node_facts = node_facts_of(object, old);
	shk_tenancy_build(&object->arena, &object->documents, cluster->namespaces,
			  cluster->n_namespaces, &object->tenancy);
	return object;
}

struct shk_documents_object *shk_documents_object_new(struct shk_cluster_object *cluster)
{
	return make(NULL, 0, cluster, NULL);
}

struct shk_documents_object *
shk_documents_object_again(const struct shk_documents_object *documents,
			   struct shk_cluster_object *cluster)
{
	return make(documents->items, documents->n, cluster, documents->node_facts);
}

/* The index, or n. */
static size_t find(const struct shk_documents_object *documents, const char *kind, const char *name)
{
	size_t low = 0;
	size_t high = documents->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = compare(documents->items[middle], kind, name);

		if (order == 0)
			return middle;
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return documents->n;
}

const struct shk_document *shk_documents_object_find(const struct shk_documents_object *documents,
						     enum shk_document_kind kind, const char *name)
{
	size_t at = find(documents, shk_document_kind_name(kind), name);

	return at < documents->n ? &documents->items[at]->document : NULL;
}

/* A list on its way to the next. */
struct edit {
	struct shk_document_object **items; /* references, first those that came or changed */
	size_t n;
	bool *is_named; /* by index before: a row speaks of it */
};

static enum shk_status decode(const struct shk_documents_object *before,
			      const struct shk_ledger_document *rows, size_t n, struct edit *edit,
			      struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < n && !status; i++) {
		edit->is_named[find(before, rows[i].kind, rows[i].name)] = true;
		if (rows[i].body)
			status = document_new(&rows[i], &edit->items[edit->n], err);
		edit->n += rows[i].body && !status;
	}
	return status;
}

enum shk_status shk_documents_object_edit(const struct shk_documents_object *before,
					  const struct shk_ledger_document *rows, size_t n,
					  struct shk_documents_object **ret_documents,
					  struct shk_error *err)
{
	struct edit edit = {.n = 0};
	struct shk_arena scratch;
	enum shk_status status;

	shk_arena_init(&scratch, 0);
	edit.items = SHK_NEW_ARRAY(&scratch, before->n + n, struct shk_document_object *);
	edit.is_named = SHK_NEW_ARRAY(&scratch, before->n + 1, bool);
	status = decode(before, rows, n, &edit, err);
	for (size_t i = 0; i < before->n; i++) {
		if (!edit.is_named[i])
			edit.items[edit.n++] =
			    (struct shk_document_object *)shk_object_ref(&before->items[i]->head);
	}
	if (!status && edit.n > 0)
		qsort(edit.items, edit.n, sizeof(void *), compare_documents);
	if (!status)
		*ret_documents = make(edit.items, edit.n, before->cluster, before->node_facts);
	while (edit.n > 0)
		shk_object_unref(&edit.items[--edit.n]->head);
	shk_arena_fini(&scratch);
	return status;
}

/* --- what an edit touches ------------------------------------------------------------------- */

/* Items of one that the other list hasn't as they are; both are sorted. Returns how many. */
static size_t list_news(struct shk_document_object *const *one, size_t n,
			struct shk_document_object *const *other, size_t n_other,
			const struct shk_document **news)
{
	size_t n_news = 0;
	size_t at = 0;

	for (size_t i = 0; i < n; i++) {
		while (at < n_other && compare_documents(&other[at], &one[i]) < 0)
			at++;
		if (at == n_other || other[at] != one[i])
			news[n_news++] = &one[i]->document;
	}
	return n_news;
}

const struct shk_document **shk_node_facts_object_news(const struct shk_node_facts_object *before,
						       const struct shk_node_facts_object *after,
						       struct shk_arena *arena, size_t *ret_n)
{
	const struct shk_document **news =
	    SHK_NEW_ARRAY(arena, before->n + after->n, const struct shk_document *);
	size_t n = list_news(before->items, before->n, after->items, after->n, news);

	*ret_n = n + list_news(after->items, after->n, before->items, before->n, news + n);
	return news;
}

static enum shk_level wall_of(const struct shk_document *document)
{
	if (document && document->kind == SHK_DOCUMENT_TENANT)
		return document->tenant.isolation;
	return document && document->kind == SHK_DOCUMENT_TRUST_DOMAIN ? document->domain.isolation
								       : SHK_LEVEL_NONE;
}

/* Its level also holds for the namespaces that a tenant isolates. */
static const char *stated_domain(const struct shk_document *document)
{
	return document && document->kind == SHK_DOCUMENT_TENANT ? document->tenant.domain : "";
}

static void add_walls(const struct shk_documents_object *one,
		      const struct shk_documents_object *other, struct shk_map *moved)
{
	const struct shk_document **news =
	    SHK_NEW_ARRAY(moved->arena, one->n, const struct shk_document *);
	size_t n = list_news(one->items, one->n, other->items, other->n, news);

	for (size_t i = 0; i < n; i++) {
		const struct shk_document *old =
		    shk_documents_object_find(other, news[i]->kind, news[i]->name);

		if (wall_of(news[i]) != wall_of(old) ||
		    strcmp(stated_domain(news[i]), stated_domain(old)) != 0)
			(void)shk_map_add(moved, news[i]->name, 0); /* perhaps again */
	}
}

void shk_documents_object_walls(const struct shk_documents_object *before,
				const struct shk_documents_object *after, struct shk_map *moved)
{
	add_walls(before, after, moved);
	add_walls(after, before, moved);
}
