/* tree.h - text into the JSON library's tree, under our limits. Private to wire.
 *
 * The tree is built by our own scanner, in one pass and without what nobody reads.
 * The library's parser would be a second pass over the same bytes (90 us for a Pod of 7 KB), and
 * when the growth of its token buffer fails it writes past the buffer's end (2.14: lex_save
 * ignores what strbuffer_append_byte returns). Running out of memory inside the library is an
 * error here (SHK_E_LIMIT), never an abort. */
#ifndef SHIKIRI_WIRE_TREE_H
#define SHIKIRI_WIRE_TREE_H

#include <jansson.h>

#include "scanner.h"

struct shape;

/* Takes the scanner's next value, but for the members that the shape, and those of its objects and
 * lists, don't know: they are checked as all the text is, but nothing is built of them, which is
 * most of the work for a Pod. NULL keeps all. */
enum shk_status tree_build(struct scanner *s, const struct shape *shape,
			   json_t **ret_tree) SHK_MUST_CHECK;

/* The whole text. */
enum shk_status tree_parse_shape(struct shk_sv text, const struct shk_scan_limits *limits,
				 const struct shape *shape, json_t **ret_tree,
				 struct shk_error *err) SHK_MUST_CHECK;
enum shk_status tree_parse_json(struct shk_sv text, const struct shk_scan_limits *limits,
				json_t **ret_tree, struct shk_error *err) SHK_MUST_CHECK;

/* The same as the only item of a list. */
enum shk_status tree_parse_json_list(struct shk_sv text, const struct shk_scan_limits *limits,
				     json_t **ret_list, struct shk_error *err) SHK_MUST_CHECK;

enum yaml_dialect {
	YAML_STRICT,  /* shikiri's own documents */
	YAML_KUBECTL, /* anchors, merge keys, tags, duplicate keys; aliases share nodes of the tree
		       */
	YAML_WITH_NULLS, /* It is YAML_KUBECTL, except that a member whose value is null stays. */
};

extern const struct shk_scan_limits tree_manifest_limits;

/* Each document of the stream is an item of the list. Empty documents (comments, a stray "---")
 * are left out. */
enum shk_status tree_parse_yaml(struct shk_sv text, enum yaml_dialect dialect, json_t **ret_list,
				struct shk_error *err) SHK_MUST_CHECK;

/* A document, or an item of the List that a document is. */
struct tree_object {
	const json_t *value;
	size_t document; /* as for tree_line_of */
	size_t line;     /* where an item begins, else 0 */
	bool is_item;
	size_t item;
	struct shk_sv list_kind; /* these two are of an item's document; no data if it has none */
	struct shk_sv list_api_version;
};

typedef enum shk_status tree_object_fn(void *context, const struct tree_object *object);

/* Reads YAML_KUBECTL of any length, and holds one object at a time: tree_manifest_limits apply to
 * each. A List follows its items, and is then empty. If take fails, it has filled err. */
enum shk_status tree_stream_yaml(struct shk_sv text, tree_object_fn *take, void *context,
				 struct shk_error *err) SHK_MUST_CHECK;

/* JSON when it begins like an object or a list of JSON, else YAML. A list of documents either way.
 */
bool tree_is_json(struct shk_sv text);
enum shk_status tree_parse_documents(struct shk_sv text, json_t **ret_list,
				     struct shk_error *err) SHK_MUST_CHECK;

/* The documents of a file as kubectl reads it: a stream of JSON values, or YAML. */
enum shk_status tree_parse_manifests(struct shk_sv text, json_t **ret_list,
				     struct shk_error *err) SHK_MUST_CHECK;

/* The same for a file in which an empty value is a mistake to report. */
enum shk_status tree_parse_with_nulls(struct shk_sv text, json_t **ret_list,
				      struct shk_error *err) SHK_MUST_CHECK;

/* locate.c. Lines count from 1, documents from 0. */

/* The line of a JSON pointer, or of its nearest ancestor that is in the text; 0 if unknown. */
size_t tree_line_of(struct shk_sv text, size_t document, const char *pointer);
size_t tree_line_at(struct shk_sv text, size_t offset);
/* Appends the line to the error, unless it is 0 or text has no line break. Returns its status. */
enum shk_status tree_add_line(struct shk_error *err, struct shk_sv text, size_t line);
/* Adds the line of the error's pointer, and the document's number and name if there are several. */
enum shk_status tree_document_failed(struct shk_error *err, struct shk_sv text,
				     const json_t *documents, size_t index);

enum shk_status tree_no_memory(struct shk_error *err);

#endif
