/* fields.h - one way to read objects: a table of fields, driven by one decoder. Private to wire.
 *
 * A shape lists the keys of an object, how each value is read and where in a zeroed struct it
 * goes. null is the same as absent, as Go writes it. Errors carry the JSON pointer of the value;
 * it is put together only when there is an error. What is read is copied into the arena: nothing
 * borrows from the tree but read_raw. */
#ifndef SHIKIRI_WIRE_FIELDS_H
#define SHIKIRI_WIRE_FIELDS_H

#include <stddef.h>
#include <stdint.h>

#include <jansson.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/base/str.h"
#include "shikiri/core/model.h"

/* Where a value stands: a chain through the callers' frames up to the outermost value. */
struct spot {
	struct shk_arena *arena;
	struct shk_error *err;
	const struct spot *above; /* NULL: the outermost */
	const char *key;          /* NULL: an item of a list */
	size_t index;
};

struct spot spot_root(struct shk_arena *arena, struct shk_error *err);
struct spot spot_key(const struct spot *above, const char *key);
struct spot spot_item(const struct spot *above, size_t index);

/* Fills the error with the spot's pointer and returns SHK_E_INPUT. */
enum shk_status spot_fail(const struct spot *spot, const char *fmt, ...) SHK_PRINTF(2, 3);

struct field;

/* Reads value (neither absent nor null) into target, the struct that the shape is about. */
typedef enum shk_status field_reader(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target);

struct shk_json;

/* Writes the field of source, or nothing. defaults is such a struct with nothing stated. */
typedef void field_writer(const struct field *field, const void *source, const void *defaults,
			  struct shk_json *json);

struct field {
	const char *key;
	field_reader *read;
	size_t offset;    /* where in target the value goes */
	size_t count;     /* lists: where the number of items goes (size_t) */
	size_t most;      /* lists and maps: a longer one is an error; 0: any length */
	const void *rule; /* what the reader needs: see there */
	int64_t min;      /* read_int */
	int64_t max;
	bool is_required;
	bool fills_no_item;  /* for ITEMS_FILLED: an item with only this field does not matter */
	bool refuses_null;   /* where leaving the key out allows more than any value does */
	bool writes_default; /* documents only; else a default value is left out */
	bool is_added;       /* policies only: a default value is left out */
	field_writer *write; /* documents only; NULL: the one that goes with the reader */
};

struct shape {
	const struct field *fields;
	size_t n;
	bool is_closed;           /* other keys are errors, else they are skipped */
	bool any_case;            /* keys in any letter case; two spellings of one are an error */
	const struct field *each; /* what stands under any other key, for who walks a map */
	bool (*limits_each)(struct shk_sv key); /* NULL, or which keys `each` stands for */
	enum {
		ITEMS_ALL = 0,
		ITEMS_FIRST,  /* all that matters is whether there are any */
		ITEMS_FILLED, /* those without any of the fields don't matter */
	} items;              /* in a list of such objects */
};

#define SHAPE_FIELDS(table) .fields = (table), .n = sizeof(table) / sizeof(table)[0]

/* NULL when nobody reads what stands under the key. */
const struct field *shape_find(const struct shape *shape, struct shk_sv key);
bool same_in_any_case(struct shk_sv key, const char *known);

enum shk_status decode_object(const struct spot *spot, const json_t *value,
			      const struct shape *shape, void *target) SHK_MUST_CHECK;

/* const char *. rule: a text_rule, or NULL for any text. */
field_reader read_text;
struct text_rule {
	bool (*is_valid)(struct shk_sv text);
	const char *expected; /* "a DNS label": for "not a DNS label" */
};
extern const struct text_rule text_label;
extern const struct text_rule text_subdomain;
extern const struct text_rule text_uid;

/* const char *const * and count. Each text once. rule as for read_text. */
field_reader read_texts;

field_reader read_int;  /* int64_t of min..max */
field_reader read_bool; /* bool */

/* An enum. rule: a words. */
field_reader read_word;
struct word {
	const char *text;
	unsigned value;
};
struct words {
	const struct word *items;
	size_t n;
	const char *expected; /* "mig, card or node" */
};

/* A struct inside target. rule: its shape. */
field_reader read_object;

/* A pointer to an array of structs, and count. rule: a list_rule. */
field_reader read_list;
struct list_rule {
	size_t size; /* of one struct */
	const struct shape *shape;
};

/* struct shk_labels, sorted by key. rule: NULL, or any pointer for checked keys and values. */
field_reader read_labels;
extern const bool labels_checked;

/* Whether the text of a pair may be this; its key is the spot's. */
typedef enum shk_status pair_check(const struct spot *spot, const json_t *value);
/* An object of scalars as such labels. */
enum shk_status read_pairs(const struct spot *spot, const json_t *value, pair_check *check,
			   struct shk_labels *ret_pairs);

/* const json_t *, valid as long as the tree. */
field_reader read_raw;
/* Known, and not looked at. */
field_reader read_ignored;
/* Kept in the tree for who decodes it with the shape under rule, which has the same key. */
field_reader read_later;

/* A list that is kept in the tree, for who reads it later. A shape keeps only the last item whose
 * JSON contains the text under rule, which has at least two bytes. */
field_reader read_last_match;
/* Whether that field keeps the item. */
bool field_matches(const struct field *field, struct shk_sv item);

/* Walks an object's members; *iter starts as NULL. */
bool object_next(const json_t *object, void **iter, const char **ret_key, const json_t **ret_value);

/* The address of a field in target. */
void *field_at(const struct field *field, void *target);

static inline const void *value_at(const void *source, size_t offset)
{
	return (const char *)source + offset;
}

/* NULL unless a string; borrowed from the tree. */
const char *member_text(const json_t *object, const char *key);

/* A string, a number (a real with up to 15 digits, which is as it was written), true or false; NULL
 * for anything else. */
const char *scalar_text(struct shk_arena *arena, const json_t *value);

#endif
