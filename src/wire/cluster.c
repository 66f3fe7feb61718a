#include "shikiri/wire/cluster.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/base/sort.h"

#include "cluster_kinds.h"
#include "gpu_hints_priv.h"
#include "objects.h"
#include "scanner.h"
#include "text.h"
#include "tree.h"

#define MAX_NESTED_LISTS  4
#define MAX_WARNING_BYTES 1024
#define MAX_OBJECTS       ((size_t)1000000)

/* Of what stands around the objects. Each has its own limits once it is read. */
static const struct shk_scan_limits snapshot_limits = {
    .max_bytes = (size_t)256 << 20,
    .max_depth = 64,
    .max_depth_unread = SCANNER_MAX_DEPTH,
    .max_tokens = 400000,
};

/* Structs of one kind, on the heap until all are there. */
struct pile {
	char *items;
	size_t n;
	size_t cap;
};

/* What lets a read cost only as much as its own text, however many came before. */
struct shk_cluster_index {
	struct shk_map seen;
	void *arrays[KIND_COUNT];
	size_t caps[KIND_COUNT];
};

struct reader {
	struct shk_arena *arena;
	struct shk_error *err;
	struct shk_sv text;
	bool only_quotas;
	enum kind hinted;              /* Pod, other, or absent for no hints */
	const char *default_namespace; /* of ResourceQuotas that name none; or NULL */
	struct shk_error place;        /* its pointer leads from the document to what failed */
	struct pile piles[KIND_COUNT];
	struct shk_arena keys;
	struct shk_map seen; /* "Pod vision/llm-0", "Pod UID ..." */
	const struct shk_map *seen_earlier;
	size_t n_objects;
	const char *warning;    /* in keys */
	const char *unreadable; /* about the first such storage object, and resources; in keys */
};

/* What an object says about itself. For a list, item_kind is what its items are unless they say
 * otherwise. */
struct head {
	enum kind kind;
	enum kind item_kind;
};

/* A misspelled kind or an older apiVersion would otherwise look like an empty cluster. */
static void note_skipped(struct reader *r, struct shk_sv kind, struct shk_sv api_version)
{
	char name[TEXT_QUOTED_SIZE];
	char quoted[TEXT_QUOTED_SIZE];

	if (r->warning && strlen(r->warning) > MAX_WARNING_BYTES)
		return;
	if (api_version.len > 0 &&
	    snprintf(name, sizeof name, "%.*s %.*s", (int)api_version.len, api_version.data,
		     (int)kind.len, kind.data) < (int)sizeof name)
		kind = shk_sv(name);
	(void)text_quote(kind, quoted);
	if (!r->warning)
		r->warning = shk_arena_printf(
		    &r->keys, "skipped kinds that shikiri does not read: %s", quoted);
	else if (!strstr(r->warning, quoted))
		r->warning = shk_arena_printf(&r->keys, "%s, %s", r->warning, quoted);
}

static bool is_version_of(unsigned kind, struct shk_sv api_version)
{
	return shk_sv_is(api_version, kind_rows[kind].api_version) ||
	       (kind == KIND_NATIVE_GROUP && native_group_is_version(api_version));
}

static struct head make_head(struct reader *r, struct shk_sv kind, struct shk_sv api_version,
			     enum kind otherwise)
{
	struct head head = {.kind = KIND_OTHER};

	if (!kind.data)
		return (struct head){.kind = otherwise};
	for (unsigned i = KIND_LIST; i < KIND_COUNT; i++) {
		if (api_version.data && !is_version_of(i, api_version))
			continue;
		if (shk_sv_is(kind, kind_rows[i].name))
			head.kind = (enum kind)i;
		if (shk_sv_is(kind, kind_rows[i].list_name))
			head = (struct head){.kind = KIND_LIST, .item_kind = (enum kind)i};
	}
	if (shk_sv_is(api_version, DOCUMENT_API_VERSION) && document_is_kind(kind))
		head.kind = KIND_DOCUMENT;
	if (head.kind == KIND_OTHER)
		note_skipped(r, kind, api_version);
	/* Lists of other kinds may hold what we read when their items say so. */
	if (head.kind == KIND_OTHER && kind.len > 4 &&
	    memcmp(kind.data + kind.len - 4, "List", 4) == 0)
		head = (struct head){.kind = KIND_LIST, .item_kind = KIND_OTHER};
	return head;
}

/* --- one object --------------------------------------------------------------------------- */

static void *pile_push(struct pile *pile, size_t size)
{
	if (pile->n == pile->cap) {
		pile->cap = pile->cap ? pile->cap * 2 : 64;

		char *items = realloc(pile->items, pile->cap * size);

		if (!items)
			abort();
		pile->items = items;
	}
	return memset(pile->items + pile->n++ * size, 0, size);
}

static bool is_new(struct reader *r, const char *key)
{
	uint32_t unused;

	return !shk_map_find(r->seen_earlier, key, &unused) && shk_map_add(&r->seen, key, 0);
}

static enum shk_status count_object(struct reader *r)
{
	if (++r->n_objects > MAX_OBJECTS)
		return shk_error_set(r->err, SHK_E_LIMIT, "more than %zu objects", MAX_OBJECTS);
	return SHK_OK;
}

static enum shk_status see_object(struct reader *r, enum kind kind, const char *namespace_,
				  const char *name, const char *uid)
{
	const char *kind_name = kind_rows[kind].name;
	const char *slash = namespace_ ? "/" : "";
	const char *key = shk_arena_printf(&r->keys, "%s %s%s%s", kind_name,
					   namespace_ ? namespace_ : "", slash, name);

	if (!is_new(r, key))
		return shk_error_set(r->err, SHK_E_INPUT, "appears twice");
	if (!uid)
		return SHK_OK;
	key = shk_arena_printf(&r->keys, "%s UID %s", kind_name, uid);
	if (!is_new(r, key))
		return shk_error_set(r->err, SHK_E_INPUT, "another %s has the same UID %s",
				     kind_name, uid);
	return SHK_OK;
}

static enum shk_status add_pod(struct reader *r, const struct spot *spot, const json_t *tree)
{
	struct shk_pod *pod = pile_push(&r->piles[KIND_POD], sizeof *pod);
	enum shk_status status = pod_read(spot, tree, pod);

	if (!status)
		status = pod_require_identity(spot, pod);
	return status ? status : see_object(r, KIND_POD, pod->namespace_, pod->name, pod->uid);
}

static enum shk_status add_node(struct reader *r, const struct spot *spot, const json_t *tree)
{
	struct shk_node_facts *node = pile_push(&r->piles[KIND_NODE], sizeof *node);
	enum shk_status status = node_read(spot, tree, node);

	return status ? status : see_object(r, KIND_NODE, NULL, node->name, node->uid);
}

static enum shk_status add_namespace(struct reader *r, const struct spot *spot, const json_t *tree)
{
	struct shk_namespace *item = pile_push(&r->piles[KIND_NAMESPACE], sizeof *item);
	enum shk_status status = namespace_read(spot, tree, item);

	return status ? status : see_object(r, KIND_NAMESPACE, NULL, item->name, NULL);
}

static enum shk_status add_priority_class(struct reader *r, const struct spot *spot,
					  const json_t *tree)
{
	struct shk_priority_class *item = pile_push(&r->piles[KIND_PRIORITY_CLASS], sizeof *item);
	enum shk_status status = priority_class_read(spot, tree, item);

	return status ? status : see_object(r, KIND_PRIORITY_CLASS, NULL, item->name, NULL);
}

static enum shk_status add_resource_quota(struct reader *r, const struct spot *spot,
					  const json_t *tree)
{
	struct shk_resource_quota *item = pile_push(&r->piles[KIND_RESOURCE_QUOTA], sizeof *item);
	enum shk_status status = resource_quota_read(spot, tree, item);

	if (!item->namespace_)
		item->namespace_ = r->default_namespace;
	if (!status && !item->namespace_)
		return shk_error_at(r->err, SHK_E_INPUT, "/metadata/namespace", "missing%s",
				    r->only_quotas ? "; set it, or use -n NAMESPACE" : "");
	return status ? status
		      : see_object(r, KIND_RESOURCE_QUOTA, item->namespace_, item->name, NULL);
}

static enum shk_status add_budget(struct reader *r, const struct spot *spot, const json_t *tree)
{
	struct shk_budget *item = pile_push(&r->piles[KIND_BUDGET], sizeof *item);
	enum shk_status status = budget_read(spot, tree, item);

	return status ? status : see_object(r, KIND_BUDGET, item->namespace_, item->name, NULL);
}

static enum shk_status add_native_group(struct reader *r, const struct spot *spot,
					const json_t *tree)
{
	struct shk_native_group *item = pile_push(&r->piles[KIND_NATIVE_GROUP], sizeof *item);
	enum shk_status status = native_group_read(spot, tree, item);

	if (!status)
		status = object_require(spot, "namespace", item->namespace_);
	if (status)
		return status;
	return see_object(r, KIND_NATIVE_GROUP, item->namespace_,
			  native_group_id(item, spot->arena), NULL);
}

/* Without its Job a group is counted, so no Job fails a snapshot. */
static enum shk_status add_job(struct reader *r, const struct spot *spot, const json_t *tree)
{
	struct shk_error unused;
	const struct spot root = spot_root(spot->arena, &unused);
	struct shk_batch_job item;

	if (!job_read(&root, tree, &item))
		memcpy(pile_push(&r->piles[KIND_JOB], sizeof item), &item, sizeof item);
	return SHK_OK;
}

static enum shk_status add_device_class(struct reader *r, const struct spot *spot,
					const json_t *tree)
{
	struct shk_device_class *item = pile_push(&r->piles[KIND_DEVICE_CLASS], sizeof *item);
	enum shk_status status = device_class_read(spot, tree, item);

	return status ? status : see_object(r, KIND_DEVICE_CLASS, NULL, item->name, NULL);
}

static enum shk_status add_slice(struct reader *r, const struct spot *spot, const json_t *tree)
{
	struct shk_slice *item = pile_push(&r->piles[KIND_SLICE], sizeof *item);
	enum shk_status status = slice_read(spot, tree, item);

	return status ? status : see_object(r, KIND_SLICE, NULL, item->name, NULL);
}

static enum shk_status add_claim(struct reader *r, enum kind kind, const struct spot *spot,
				 const json_t *tree)
{
	struct shk_resource_claim *item = pile_push(&r->piles[KIND_CLAIM], sizeof *item);
	enum shk_status status =
	    (kind == KIND_CLAIM ? claim_read : claim_template_read)(spot, tree, item);

	if (!status)
		status = object_require(spot, "namespace", item->namespace_);
	return status ? status : see_object(r, KIND_CLAIM, item->namespace_, item->name, NULL);
}

/* No storage object fails a snapshot. As with kubectl, a claim's namespace is "default" if unset.
 */
static enum shk_status add_storage(struct reader *r, struct shk_storage item)
{
	const char *namespace_ = item.namespace_ ? item.namespace_ : "default";

	if (!r->unreadable)
		r->unreadable = storage_warning(&r->keys, &item);
	item.namespace_ = item.kind == SHK_STORAGE_CLAIM ? namespace_ : NULL;
	if (item.name &&
	    is_new(r, shk_arena_printf(&r->keys, "%d %s/%s", item.kind, namespace_, item.name)))
		memcpy(pile_push(&r->piles[KIND_STORAGE], sizeof item), &item, sizeof item);
	return SHK_OK;
}

/* As in a cluster, a resource that is not in effect affects only itself. */
static enum shk_status add_document(struct reader *r, const struct spot *spot, const json_t *tree)
{
	struct shk_document item;
	const char *fault = custom_resource_read(spot->arena, tree, &item);

	if (fault && shk_sv(r->unreadable).len <= MAX_WARNING_BYTES)
		r->unreadable = shk_arena_printf(
		    &r->keys, "%s%sskipped %s %s: %s", r->unreadable ? r->unreadable : "",
		    r->unreadable ? "; " : "", member_text(tree, "kind"),
		    text_clip(&r->keys, custom_resource_name(tree)), fault);
	if (fault)
		return SHK_OK;
	memcpy(pile_push(&r->piles[KIND_DOCUMENT], sizeof item), &item, sizeof item);
	return see_object(r, KIND_DOCUMENT, shk_document_kind_name(item.kind), item.name, NULL);
}

typedef enum shk_status adder(struct reader *r, const struct spot *spot, const json_t *tree);

static adder *const adders[KIND_STORAGE] = {
    [KIND_POD] = add_pod,
    [KIND_NODE] = add_node,
    [KIND_NAMESPACE] = add_namespace,
    [KIND_PRIORITY_CLASS] = add_priority_class,
    [KIND_RESOURCE_QUOTA] = add_resource_quota,
    [KIND_BUDGET] = add_budget,
    [KIND_NATIVE_GROUP] = add_native_group,
    [KIND_JOB] = add_job,
    [KIND_DEVICE_CLASS] = add_device_class,
    [KIND_SLICE] = add_slice,
    [KIND_DOCUMENT] = add_document,
};

static enum shk_status add_object(struct reader *r, enum kind kind, const struct spot *spot,
				  const json_t *tree)
{
	if (kind == KIND_CLAIM || kind == KIND_CLAIM_TEMPLATE)
		return add_claim(r, kind, spot, tree);
	if (kind >= KIND_STORAGE)
		return add_storage(r, storage_read(r->arena, tree, kind - KIND_STORAGE, false));
	return adders[kind] ? adders[kind](r, spot, tree) : SHK_OK;
}

/* "Pod vision/llm-0: /spec/priority: ...", with what the object says its name is. */
static enum shk_status name_object(struct reader *r, enum kind kind, const json_t *tree)
{
	const json_t *metadata = json_object_get(tree, "metadata");
	const char *name = text_clip(&r->keys, member_text(metadata, "name"));
	const char *namespace_ = text_clip(&r->keys, member_text(metadata, "namespace"));
	const char *slash = namespace_ ? "/" : "";

	if (!namespace_)
		namespace_ = "";
	if (!name)
		name = "(no name)";
	if (r->err->pointer[0] == '/')
		return shk_error_under(r->err, "%s %.64s%s%.128s: ", kind_rows[kind].name,
				       namespace_, slash, name);
	return shk_error_wrap(r->err, "%s %.64s%s%.128s", kind_rows[kind].name, namespace_, slash,
			      name);
}

static void add_hint(struct reader *r, const json_t *tree)
{
	const struct shk_gpu_hint hint =
	    (r->hinted == KIND_POD ? gpu_hint_of_pod : gpu_hint_of_limit)(tree, r->arena);

	if (hint.object)
		memcpy(pile_push(&r->piles[KIND_OTHER], sizeof hint), &hint, sizeof hint);
}

static enum shk_status take_tree(struct reader *r, enum kind kind, const json_t *tree)
{
	struct spot root = spot_root(r->arena, r->err);

	if ((r->only_quotas && kind != KIND_RESOURCE_QUOTA) || !add_object(r, kind, &root, tree))
		return SHK_OK;
	r->place = *r->err;
	return name_object(r, kind, tree);
}

/* --- JSON --------------------------------------------------------------------------------- */

static enum shk_status take_hint(struct reader *r, struct shk_sv text)
{
	json_t *tree;
	enum shk_status status =
	    tree_parse_shape(text, &shk_scan_object,
			     r->hinted == KIND_POD ? &gpu_hint_pod_shape : NULL, &tree, r->err);

	if (status)
		return r->hinted == KIND_POD ? status : SHK_OK; /* no quota is so large or deep */
	add_hint(r, tree);
	json_decref(tree);
	return SHK_OK;
}

static enum shk_status take_text(struct reader *r, enum kind kind, struct shk_sv text)
{
	json_t *tree;
	enum shk_status status = kind == r->hinted ? take_hint(r, text) : SHK_OK;

	if (status || kind == KIND_OTHER)
		return status;
	status = tree_parse_shape(text, &shk_scan_object, kind_rows[kind].shape, &tree, r->err);
	if (status && kind >= KIND_STORAGE)
		return add_storage(r, storage_read_oversized(r->arena, text, kind - KIND_STORAGE));
	if (status)
		return status;
	status = take_tree(r, kind, tree);
	json_decref(tree);
	if (!status)
		return SHK_OK;

	size_t first = tree_line_at(r->text, (size_t)(text.data - r->text.data));
	size_t line = tree_line_of(text, 0, r->place.pointer);

	return tree_add_line(r->err, r->text, line > 0 ? first + line - 1 : first);
}

struct item {
	struct shk_sv text;
	enum kind kind; /* ABSENT: whatever the list is of */
};

struct items {
	struct item *items;
	size_t n;
	size_t cap;
};

static void items_push(struct items *list, struct item item)
{
	if (list->n == list->cap) {
		list->cap = list->cap ? list->cap * 2 : 256;

		struct item *items = realloc(list->items, list->cap * sizeof *items);

		if (!items)
			abort();
		list->items = items;
	}
	list->items[list->n++] = item;
}

static enum shk_status scan_head(struct reader *r, struct scanner *s, struct items *ret_items,
				 struct head *ret_head);

/* Finds where each item of a list begins and ends, and what it is. */
static enum shk_status scan_items(struct reader *r, struct scanner *s, struct items *ret_items)
{
	bool is_end;

	if (scanner_peek(s) == 'n')
		return scanner_value(s);
	if (scanner_peek(s) != '[')
		return shk_error_at(r->err, SHK_E_INPUT, "/items", "not a list");

	enum shk_status status = scanner_open(s);

	for (;;) {
		struct head head;

		if (!status)
			status = scanner_item(s, &is_end);
		/* cppcheck-suppress uninitvar ; It is read only after a success. */
		if (status || is_end)
			return status;
		if (scanner_peek(s) != '{') {
			status = scanner_value(s); /* bad JSON is the better reason */
			return status ? status
				      : shk_error_at(r->err, SHK_E_INPUT, "/items",
						     "item %zu is not an object", ret_items->n);
		}

		const char *start = s->at;
		size_t tokens = s->tokens;

		status = scan_head(r, s, NULL, &head);
		s->tokens = tokens; /* they count as one object instead */
		if (!status)
			status = count_object(r);
		items_push(ret_items, (struct item){.text = {start, (size_t)(s->at - start)},
						    .kind = head.kind});
	}
}

/* Passes over one object. ret_items NULL: it is an item itself, a nested list's items come later.
 */
static enum shk_status scan_head(struct reader *r, struct scanner *s, struct items *ret_items,
				 struct head *ret_head)
{
	struct shk_sv kind = {0};
	struct shk_sv api_version = {0};
	enum shk_status status = scanner_open(s);

	*ret_head = (struct head){0};
	for (;;) {
		struct shk_sv key;
		bool is_end;

		if (!status)
			status = scanner_member(s, &key, &is_end);
		if (status)
			return status;
		if (is_end)
			break;
		if (ret_items && shk_sv_is(key, "items"))
			status = scan_items(r, s, ret_items);
		else if (scanner_peek(s) == '"' && shk_sv_is(key, "kind"))
			status = scanner_string(s, &kind);
		else if (scanner_peek(s) == '"' && shk_sv_is(key, "apiVersion"))
			status = scanner_string(s, &api_version);
		else
			status = scanner_skip(s);
	}
	*ret_head = make_head(r, kind, api_version, KIND_ABSENT);
	return SHK_OK;
}

static enum shk_status read_json(struct reader *r, struct shk_sv text, unsigned depth);

static enum shk_status take_items(struct reader *r, const struct items *items, enum kind otherwise,
				  unsigned depth)
{
	for (size_t i = 0; i < items->n; i++) {
		const struct item *item = &items->items[i];
		enum kind kind = item->kind == KIND_ABSENT ? otherwise : item->kind;
		enum shk_status status = SHK_OK;

		if (kind == KIND_ABSENT)
			return shk_error_at(r->err, SHK_E_INPUT, "/items", "item %zu has no kind",
					    i);
		if (kind == KIND_LIST)
			status = read_json(r, item->text, depth + 1);
		else
			status = take_text(r, kind, item->text);
		if (status)
			return status;
	}
	return SHK_OK;
}

/* The scanner's next value: a list, or one object of a kind we read. */
static enum shk_status scan_object(struct reader *r, struct scanner *s, struct items *ret_items,
				   struct head *ret_head)
{
	s->tokens = 0;
	if (scanner_peek(s) != '{')
		return shk_error_set(r->err, SHK_E_INPUT, "not an object");
	return scan_head(r, s, ret_items, ret_head);
}

static enum shk_status take_scanned(struct reader *r, struct shk_sv text, struct head head,
				    const struct items *items, unsigned depth)
{
	if (head.kind == KIND_ABSENT)
		return shk_error_at(r->err, SHK_E_INPUT, "/kind", "missing");
	if (head.kind == KIND_LIST)
		return take_items(r, items, head.item_kind, depth);
	return take_text(r, head.kind, text);
}

static enum shk_status read_yaml(struct reader *r);

/* One value, or several as consecutive kubectl calls print them. */
static enum shk_status read_json(struct reader *r, struct shk_sv text, unsigned depth)
{
	struct items items = {0};
	struct scanner s;
	enum shk_status status = scanner_init(&s, text, &snapshot_limits, r->err);

	if (!status && depth > MAX_NESTED_LISTS)
		status = shk_error_set(r->err, SHK_E_LIMIT, "lists nested more than %d deep",
				       MAX_NESTED_LISTS);
	for (char next = '{'; !status && next == '{';) {
		const char *start = s.at;
		struct head head = {0};

		items.n = 0;
		status = scan_object(r, &s, &items, &head);
		const struct shk_sv value = {start, (size_t)(s.at - start)};

		next = scanner_peek(&s);
		if (!status && start == r->text.data && (next == '-' || next == '#')) {
			r->n_objects = 0;
			status = read_yaml(r); /* "---" or a comment follows the first document */
			break;
		}
		if (!status && next != '{')
			status = scanner_end(&s);
		if (!status)
			status = take_scanned(r, value, head, &items, depth);
		if (!status && head.kind != KIND_LIST)
			status = count_object(r);
	}
	scanner_fini(&s);
	free(items.items);
	return status;
}

/* --- YAML --------------------------------------------------------------------------------- */

static enum shk_status take_document(struct reader *r, const json_t *tree, enum kind otherwise,
				     unsigned depth)
{
	struct head head = make_head(r, shk_sv(member_text(tree, "kind")),
				     shk_sv(member_text(tree, "apiVersion")), otherwise);
	const json_t *items = json_object_get(tree, "items");

	if (!json_is_object(tree))
		return shk_error_set(r->err, SHK_E_INPUT, "not an object");
	if (head.kind == KIND_ABSENT)
		return shk_error_at(r->err, SHK_E_INPUT, "/kind", "missing");
	if (head.kind == r->hinted)
		add_hint(r, tree);
	if (head.kind != KIND_LIST)
		return count_object(r) ? r->err->status : take_tree(r, head.kind, tree);
	if (depth > MAX_NESTED_LISTS)
		return shk_error_set(r->err, SHK_E_LIMIT, "lists nested more than %d deep",
				     MAX_NESTED_LISTS);
	if (items && !json_is_null(items) && !json_is_array(items))
		return shk_error_at(r->err, SHK_E_INPUT, "/items", "not a list");
	for (size_t i = 0; i < json_array_size(items); i++) {
		enum shk_status status =
		    take_document(r, json_array_get(items, i), head.item_kind, depth + 1);

		if (status) {
			(void)shk_error_under(&r->place, "/items/%zu", i);
			return status;
		}
	}
	return SHK_OK;
}

static enum shk_status take_streamed(void *context, const struct tree_object *object)
{
	struct reader *r = context;
	struct head list = {.kind = KIND_LIST};

	if (object->is_item)
		list = make_head(r, object->list_kind, object->list_api_version, KIND_ABSENT);
	if (list.kind != KIND_LIST ||
	    !take_document(r, object->value, list.item_kind, object->is_item))
		return SHK_OK;
	if (object->is_item)
		(void)shk_error_under(&r->place, "/items/%zu", object->item);

	size_t line = tree_line_of(r->text, object->document, r->place.pointer);

	/* A pointer cannot lead into the second of two Lists in one document. */
	return tree_add_line(r->err, r->text, line > object->line ? line : object->line);
}

static enum shk_status read_yaml(struct reader *r)
{
	if (r->text.len > snapshot_limits.max_bytes)
		return shk_error_set(r->err, SHK_E_LIMIT, "more than %zu bytes",
				     snapshot_limits.max_bytes);
	return tree_stream_yaml(r->text, take_streamed, r, r->err);
}

/* --- the whole ---------------------------------------------------------------------------- */

/* The earlier items and the new ones as one array. */
static const void *joined(struct reader *r, struct shk_cluster_index *index, enum kind kind,
			  const void *earlier, size_t *n)
{
	const struct pile *pile = &r->piles[kind];
	size_t size = kind_rows[kind].size;

	if (pile->n == 0)
		return earlier;
	if (earlier != index->arrays[kind] || *n + pile->n > index->caps[kind]) {
		index->caps[kind] = 2 * *n + pile->n;
		index->arrays[kind] = shk_arena_array(r->arena, index->caps[kind], size);
		if (*n > 0)
			memcpy(index->arrays[kind], earlier, *n * size);
	}
	memcpy((char *)index->arrays[kind] + *n * size, pile->items, pile->n * size);
	*n += pile->n;
	return index->arrays[kind];
}

static int compare_device_classes(const void *a, const void *b)
{
	return strcmp(((const struct shk_device_class *)a)->name,
		      ((const struct shk_device_class *)b)->name);
}

static struct shk_cluster_index *update_index(struct reader *r, struct shk_cluster_index *index)
{
	if (!index) {
		index = SHK_NEW(r->arena, struct shk_cluster_index);
		shk_map_init(&index->seen, r->arena, r->seen.n);
	}
	for (size_t i = 0; i < r->seen.n_slots; i++) {
		if (r->seen.slots[i].key)
			(void)shk_map_add(&index->seen,
					  shk_arena_strdup(r->arena, r->seen.slots[i].key), 0);
	}
	return index;
}

static void join(struct reader *r, struct shk_cluster *c)
{
	struct shk_cluster_index *index = update_index(r, c->index);

	c->index = index;
	c->warning = shk_arena_strdup(r->arena, r->warning ? r->warning : r->unreadable);
	if (r->warning && r->unreadable)
		c->warning = shk_arena_printf(r->arena, "%s; %s", r->warning, r->unreadable);
	c->pods = joined(r, index, KIND_POD, c->pods, &c->n_pods);
	c->nodes = joined(r, index, KIND_NODE, c->nodes, &c->n_nodes);
	c->namespaces = joined(r, index, KIND_NAMESPACE, c->namespaces, &c->n_namespaces);
	c->priority_classes =
	    joined(r, index, KIND_PRIORITY_CLASS, c->priority_classes, &c->n_priority_classes);
	c->resource_quotas =
	    joined(r, index, KIND_RESOURCE_QUOTA, c->resource_quotas, &c->n_resource_quotas);
	c->budgets = joined(r, index, KIND_BUDGET, c->budgets, &c->n_budgets);
	c->native_groups =
	    joined(r, index, KIND_NATIVE_GROUP, c->native_groups, &c->n_native_groups);
	c->jobs = joined(r, index, KIND_JOB, c->jobs, &c->n_jobs);
	c->device_classes =
	    joined(r, index, KIND_DEVICE_CLASS, c->device_classes, &c->n_device_classes);
	c->slices = joined(r, index, KIND_SLICE, c->slices, &c->n_slices);
	c->claims = joined(r, index, KIND_CLAIM, c->claims, &c->n_claims);
	c->storage = joined(r, index, KIND_STORAGE, c->storage, &c->n_storage);
	c->documents = joined(r, index, KIND_DOCUMENT, c->documents, &c->n_documents);
	c->hints = joined(r, index, KIND_OTHER, c->hints, &c->n_hints);
	if (r->piles[KIND_DEVICE_CLASS].n > 0) /* as policies have them */
		shk_sort(index->arrays[KIND_DEVICE_CLASS], c->n_device_classes, c->n_device_classes,
			 sizeof *c->device_classes, compare_device_classes);
}

static enum shk_status read_snapshot(struct reader *r, struct shk_cluster *cluster)
{
	static const struct shk_map nothing;

	shk_arena_init(&r->keys, 0);
	shk_map_init(&r->seen, &r->keys, 0);
	r->seen_earlier = cluster->index ? &cluster->index->seen : &nothing;

	enum shk_status status = tree_is_json(r->text) ? read_json(r, r->text, 0) : read_yaml(r);

	if (!status)
		join(r, cluster);
	for (size_t i = 0; i < KIND_COUNT; i++)
		free(r->piles[i].items);
	shk_arena_fini(&r->keys);
	return status;
}

enum shk_status shk_cluster_read(struct shk_sv text, struct shk_arena *arena,
				 struct shk_cluster *cluster, struct shk_error *err)
{
	struct reader r = {.arena = arena, .err = err, .text = text};

	return read_snapshot(&r, cluster);
}

enum shk_status shk_cluster_read_hinted(struct shk_sv text, struct shk_arena *arena,
					struct shk_cluster *cluster, struct shk_error *err)
{
	struct reader r = {.arena = arena, .err = err, .text = text, .hinted = KIND_POD};

	return read_snapshot(&r, cluster);
}

enum shk_status shk_cluster_read_quotas(struct shk_sv text, const char *default_namespace,
					struct shk_arena *arena, struct shk_cluster *cluster,
					struct shk_error *err)
{
	struct reader r = {
	    .arena = arena,
	    .err = err,
	    .text = text,
	    .only_quotas = true,
	    .hinted = KIND_OTHER,
	    .default_namespace = default_namespace,
	};

	return read_snapshot(&r, cluster);
}
