/* cel_tree.h - the values, functions and typed syntax tree of cel.h (private). */
#ifndef SHIKIRI_CORE_CEL_TREE_H
#define SHIKIRI_CORE_CEL_TREE_H

#include "shikiri/base/regex.h"
#include "shikiri/core/cel.h"

#define CEL_MOST_VARIABLES 16
#define CEL_MOST_OPERANDS  3

enum cel_type {
	CEL_UNKNOWN = 0, /* these two only of values */
	CEL_ERROR,
	CEL_DYN, /* only of nodes: an attribute, whose type depends on the device */
	CEL_BOOL,
	CEL_INT,
	CEL_STRING,
	CEL_QUANTITY,
	CEL_SEMVER,
	CEL_LIST,
	CEL_OPTIONAL,
	CEL_DEVICE,
	CEL_ATTRIBUTE_DOMAINS, /* device.attributes */
	CEL_ATTRIBUTES,        /* of one domain */
	CEL_CAPACITY_DOMAINS,
	CEL_CAPACITIES,
};

struct cel_value {
	enum cel_type type;
	int64_t number; /* a bool or an int; how many items a list or an optional has */
	/* A string or a quantity, in printable ASCII; a map's domain; a semver's pre-release and
	 * build; an error's missing attribute. Always terminated. */
	const char *text;
	const struct cel_value *items;
};

struct cel_call {
	const struct cel_function *function;
	struct cel_value args[CEL_MOST_OPERANDS]; /* the receiver is first */
	struct shk_regex *regex;
	struct shk_arena *arena;
	int64_t *steps_left;
};

/* One overload of a function or an operator. Those of one name are adjacent, and cover all that
 * Kubernetes has for the types of attributes, so that any other call is an error. */
struct cel_function {
	const char *name; /* a method's starts with a dot */
	enum cel_type result;
	enum cel_type args[CEL_MOST_OPERANDS];
	struct cel_value (*call)(const struct cel_call *call);
	unsigned variant; /* for call */
};

extern const struct cel_function shk_cel_functions[]; /* the last has no name */

enum cel_op {
	CEL_OP_UNSUPPORTED = 0,
	CEL_OP_LITERAL,
	CEL_OP_VARIABLE,
	CEL_OP_LIST,
	CEL_OP_CALL,
	CEL_OP_FIELD, /* of the device; the node's type says which */
	CEL_OP_INDEX,
	CEL_OP_OPTIONAL_INDEX,
	CEL_OP_IN,
	CEL_OP_EQUAL,
	CEL_OP_NOT_EQUAL,
	CEL_OP_AND,
	CEL_OP_OR,
	CEL_OP_CONDITIONAL,
	CEL_OP_OR_VALUE,
	CEL_OP_BIND,
	CEL_OP_ALL,
	CEL_OP_EXISTS,
};

struct cel_node {
	enum cel_op op;
	enum cel_type type;
	enum cel_type item_type; /* of a list or an optional */
	int height;
	bool is_select; /* it was written as a.b */
	size_t slot;    /* of the variable that it reads or sets */
	struct cel_value literal;
	const struct cel_function *function; /* the first overload */
	struct shk_regex *regex;
	const struct cel_node *const *operands;
	size_t n;
};

struct shk_cel {
	const struct cel_node *root;
	bool is_checked; /* Kubernetes compiles it: no part is unsupported or ill-typed */
};

static inline struct cel_value cel_bool(bool value)
{
	return (struct cel_value){.type = CEL_BOOL, .number = value};
}

static inline struct cel_value cel_error(void)
{
	return (struct cel_value){.type = CEL_ERROR};
}

static inline struct cel_value cel_unknown(void)
{
	return (struct cel_value){.type = CEL_UNKNOWN};
}

/* The overload that takes these types, from `first` on; or NULL. CEL_DYN suits any. */
const struct cel_function *shk_cel_overload(const struct cel_function *first,
					    const enum cel_type types[CEL_MOST_OPERANDS]);
struct cel_value shk_cel_attribute(const struct shk_attribute *attribute, struct shk_arena *arena);
/* Of two values of one type: an int below, at or above 0, or unknown. */
struct cel_value shk_cel_compare(const struct cel_value *a, const struct cel_value *b);

#endif
