/* document.h - shared by the decoders of our own documents. Private to wire. */
#ifndef SHIKIRI_WIRE_DOCUMENT_H
#define SHIKIRI_WIRE_DOCUMENT_H

#include "shikiri/wire/documents.h"

#include "fields.h"

#define DOCUMENT_API_VERSION "shikiri.dev/v1"

/* metadata: what a GET shows besides name and labels is accepted and ignored, so that it can be
 * applied again. */
struct document_meta {
	const char *name;
	struct shk_labels labels;
};

extern const struct shape document_meta_shape;

/* "apiVersion", checked; nothing is stored. */
field_reader read_api_version;
/* enum shk_level: mig, card or node. */
field_reader read_level;
/* int64_t of field->min..max milliseconds. */
field_reader read_duration;
/* struct shk_selector that isn't empty, sorted by key. */
field_reader read_selector;

/* One amount of a unit. */
struct amount {
	bool is_stated;
	bool is_unlimited;
	int64_t parts;
};
/* struct amount. rule: NULL, or any pointer where "unlimited" is allowed. */
field_reader read_parts;
extern const bool parts_may_be_unlimited;

/* A name that quotas can be about; what is wrong with another goes into the error. */
enum shk_status check_unit(const struct spot *spot, const char *unit);
/* struct shk_quota_entry *, and count; sorted by unit. */
field_reader read_quota;

/* The spec of one kind. All of it is about the kind's struct, which begins with its name. */
struct spec {
	struct shape shape;
	const void *defaults; /* NULL: zeros */
	/* Checks and completes it once all fields are read. May be NULL. */
	enum shk_status (*finish)(const struct spot *spot, void *target);
};

#define X(symbol, kind, table, schema, type, member, ...) extern const struct spec member##_spec;
SHK_DOCUMENT_KINDS(X)
#undef X

const struct spec *spec_of(enum shk_document_kind kind);

/* For fields whose reader is built on another: these write as that one's fields are written. */
field_writer write_text, write_selector;
/* struct shk_vector, as an object of counts. */
field_writer write_counts;
field_writer *writer_of(const struct field *field);
/* The field whose key comes next in byte order, or NULL. Tables are in the order of their errors.
 */
const struct field *field_after(const struct shape *shape, const char *key);

void put_texts(const char *const *texts, size_t n, struct shk_json *json, const char *key);
/* Millionths, as a decimal in a string. */
void put_micro(int64_t micro, struct shk_json *json, const char *key);

/* The documents of a struct shk_rules. */
field_reader read_document_list;
/* Its policy, whole or the spec alone. */
field_reader read_policy;

/* One document, its canonical form included. */
enum shk_status document_read(const struct spot *spot, const json_t *value,
			      struct shk_document *ret_document);

bool document_is_kind(struct shk_sv kind);

/* The document of a custom resource in a snapshot. Returns NULL, or why it is not in effect. */
const char *custom_resource_read(struct shk_arena *arena, const json_t *tree,
				 struct shk_document *ret_document);
const char *custom_resource_name(const json_t *tree); /* "" if it has none */

/* Fills the lists by kind, sorted by name or in the given order. */
void documents_group(const struct shk_document *documents, size_t n, bool sorts,
		     struct shk_arena *arena, struct shk_documents *all);

/* The one document of a text, for kinds that come alone. */
enum shk_status document_parse_one(struct shk_sv text, const char *kind, json_t **ret_list,
				   struct shk_error *err);

#endif
