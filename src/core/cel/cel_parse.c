/* cel_parse.c - parses a selector, and checks its types as Kubernetes does. */
#include "cel_tree.h"

#include <stdckdint.h>
#include <string.h>

#define MOST_NESTING 24
#define MOST_HEIGHT  128
#define REGEX_STEPS  2000 /* to compile one */
#define DIGITS       "0123456789"
#define WORD         "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_" DIGITS
#define KEYWORDS     " false in null true "
#define RESERVED                                                                                   \
	" as break cel const continue else for function if import let loop namespace package "     \
	"return var void while "

struct variable {
	const char *name;
	enum cel_type type;
	enum cel_type item_type;
};

struct parser {
	const char *at;
	struct shk_arena *arena;
	struct shk_cel_run *run;
	struct variable variables[CEL_MOST_VARIABLES];
	size_t n_variables;
	int nesting;
	bool has_failed;
	bool is_checked;
};

struct operands {
	const struct cel_node **items;
	size_t n;
	size_t cap;
};

static struct cel_node *parse_expression(struct parser *p);

/* --- tokens ----------------------------------------------------------------------------------- */

/* The rest of the text is dropped, so that every loop ends. */
static void fail(struct parser *p)
{
	p->has_failed = true;
	p->at = "";
}

static bool is_word_char(char c)
{
	return c != '\0' && strchr(WORD, c);
}

static char peek(struct parser *p)
{
	for (;;) {
		while (*p->at == ' ' || *p->at == '\t' || *p->at == '\r' || *p->at == '\n')
			p->at++;
		if (p->at[0] != '/' || p->at[1] != '/')
			return *p->at;
		p->at += strcspn(p->at, "\n");
	}
}

static bool take(struct parser *p, const char *token)
{
	if (peek(p) != *token || !shk_str_starts(p->at, token) ||
	    (is_word_char(*token) && is_word_char(p->at[strlen(token)])))
		return false;
	p->at += strlen(token);
	return true;
}

static void expect(struct parser *p, const char *token)
{
	if (!take(p, token))
		fail(p);
}

static bool is_listed(struct parser *p, const char *word, const char *list)
{
	return strstr(list, shk_arena_printf(p->arena, " %s ", word)) != NULL;
}

static const char *take_name(struct parser *p)
{
	size_t len = strchr(DIGITS, peek(p)) ? 0 : strspn(p->at, WORD);
	const char *name = shk_arena_strndup(p->arena, p->at, len);

	p->at += len;
	if (len == 0 || (len <= strlen("false") && is_listed(p, name, KEYWORDS)))
		fail(p);
	return name;
}

/* --- nodes ------------------------------------------------------------------------------------ */

static void push(struct parser *p, struct operands *list, const struct cel_node *node)
{
	list->items = shk_arena_grow(p->arena, list->items, list->n, &list->cap, sizeof(void *));
	list->items[list->n++] = node;
}

static struct cel_node *new_node(struct parser *p, enum cel_op op, enum cel_type type,
				 const struct cel_node *const *operands, size_t n)
{
	struct cel_node *node = SHK_NEW(p->arena, struct cel_node);
	const struct cel_node **copy = SHK_NEW_ARRAY(p->arena, n, const struct cel_node *);

	*node = (struct cel_node){.op = op, .type = type, .operands = copy, .n = n};
	for (size_t i = 0; i < n; i++) {
		copy[i] = operands[i];
		if (node->height <= operands[i]->height)
			node->height = operands[i]->height + 1;
	}
	if (node->height > MOST_HEIGHT)
		fail(p);
	return node;
}

static struct cel_node *new_pair(struct parser *p, enum cel_op op, enum cel_type type,
				 const struct cel_node *a, const struct cel_node *b)
{
	return new_node(p, op, type, (const struct cel_node *[]){a, b}, 2);
}

/* Also for what Kubernetes would not compile. */
static struct cel_node *unsupported(struct parser *p)
{
	p->is_checked = false;
	return new_node(p, CEL_OP_UNSUPPORTED, CEL_DYN, NULL, 0);
}

static struct cel_node *new_literal(struct parser *p, struct cel_value value)
{
	struct cel_node *node = new_node(p, CEL_OP_LITERAL, value.type, NULL, 0);

	node->literal = value;
	return node;
}

static bool is_scalar(enum cel_type type)
{
	return type >= CEL_DYN && type <= CEL_SEMVER;
}

static bool may_be(const struct cel_node *node, enum cel_type type)
{
	return node->type == type || (is_scalar(node->type) && is_scalar(type) &&
				      (node->type == CEL_DYN || type == CEL_DYN));
}

static bool compile_pattern(struct parser *p, struct cel_node *node)
{
	const struct cel_node *pattern = node->operands[1];

	p->run->steps_left -= REGEX_STEPS;
	if (pattern->op == CEL_OP_LITERAL && p->run->steps_left > 0)
		node->regex = shk_regex_compile(shk_sv(pattern->literal.text), p->arena);
	return node->regex != NULL;
}

/* Kubernetes converts such a constant once, and rejects the whole selector if that fails. */
static bool is_folded(const struct cel_node *node)
{
	return node->op == CEL_OP_LITERAL ||
	       (node->op == CEL_OP_CALL && strcmp(node->function->name, "string") == 0);
}

static struct cel_node *new_call(struct parser *p, const char *name,
				 const struct cel_node *const *args, size_t n)
{
	const struct cel_function *first = shk_cel_functions;
	enum cel_type types[CEL_MOST_OPERANDS] = {CEL_UNKNOWN};
	const struct cel_function *found;
	struct cel_node *node;

	while (first->name && strcmp(first->name, name) != 0)
		first++;
	for (size_t i = 0; i < n && i < CEL_MOST_OPERANDS; i++)
		types[i] = args[i]->type;
	found = first->name && n <= CEL_MOST_OPERANDS ? shk_cel_overload(first, types) : NULL;
	if (!found)
		return unsupported(p);
	node = new_node(p, CEL_OP_CALL, found->result, args, n);
	node->function = first;
	if (found->result == CEL_DYN)
		node->type = args[0]->item_type;
	/* Arithmetic on attributes alone could also be that of doubles. */
	if (strchr("+-*/%", *name) && types[0] == CEL_DYN && types[n - 1] == CEL_DYN)
		node->type = CEL_DYN;
	if (strcmp(name, "int") == 0 && types[0] == CEL_STRING && is_folded(args[0]))
		return unsupported(p);
	return strcmp(name, ".matches") != 0 || compile_pattern(p, node) ? node : unsupported(p);
}

/* The type of the map's values, or CEL_UNKNOWN if it is no map. */
static enum cel_type value_type(enum cel_type map)
{
	static const enum cel_type types[CEL_CAPACITIES + 1] = {
	    [CEL_ATTRIBUTE_DOMAINS] = CEL_ATTRIBUTES,
	    [CEL_ATTRIBUTES] = CEL_DYN,
	    [CEL_CAPACITY_DOMAINS] = CEL_CAPACITIES,
	    [CEL_CAPACITIES] = CEL_QUANTITY,
	};

	return types[map];
}

/* Once a part of a path is optional, so is the rest. */
static struct cel_node *new_index(struct parser *p, const struct cel_node *map,
				  const struct cel_node *key, bool is_optional)
{
	enum cel_type type = value_type(map->type == CEL_OPTIONAL ? map->item_type : map->type);
	struct cel_node *node;

	if (type == CEL_UNKNOWN || key->type != CEL_STRING)
		return unsupported(p);
	if (!is_optional && map->type != CEL_OPTIONAL)
		return new_pair(p, CEL_OP_INDEX, type, map, key);
	node = new_pair(p, CEL_OP_OPTIONAL_INDEX, CEL_OPTIONAL, map, key);
	node->item_type = type;
	return node;
}

static struct cel_node *new_select(struct parser *p, const struct cel_node *from, const char *name,
				   bool is_optional)
{
	static const struct variable fields[] = {
	    {.name = "driver", .type = CEL_STRING},
	    {.name = "allowMultipleAllocations", .type = CEL_BOOL},
	    {.name = "attributes", .type = CEL_ATTRIBUTE_DOMAINS},
	    {.name = "capacity", .type = CEL_CAPACITY_DOMAINS},
	};
	struct cel_node *node;

	for (size_t i = 0; i < sizeof fields / sizeof fields[0]; i++) {
		if (from->type == CEL_DEVICE && !is_optional && strcmp(fields[i].name, name) == 0)
			return new_node(p, CEL_OP_FIELD, fields[i].type, &from, 1);
	}
	node = new_index(p, from, new_literal(p, (struct cel_value){CEL_STRING, .text = name}),
			 is_optional);
	node->is_select = node->op == CEL_OP_INDEX;
	return node;
}

static struct cel_node *new_binary(struct parser *p, const char *token, enum cel_op op,
				   const struct cel_node *a, const struct cel_node *b)
{
	bool is_valid = is_scalar(a->type) && may_be(b, a->type);

	if (op == CEL_OP_CALL)
		return new_call(p, token, (const struct cel_node *[]){a, b}, 2);
	if (op == CEL_OP_AND || op == CEL_OP_OR)
		is_valid = may_be(a, CEL_BOOL) && may_be(b, CEL_BOOL);
	if (op == CEL_OP_IN)
		is_valid = b->type == CEL_LIST
			       ? may_be(a, b->item_type)
			       : a->type == CEL_STRING && value_type(b->type) != CEL_UNKNOWN;
	return is_valid ? new_pair(p, op, CEL_BOOL, a, b) : unsupported(p);
}

/* --- the grammar ------------------------------------------------------------------------------ */

/* Only printable ASCII, so that a byte is a character and no regex meets a line break. */
static struct cel_node *parse_string(struct parser *p)
{
	bool is_raw = *p->at == 'r' || *p->at == 'R';
	const char *start = p->at + is_raw + 1;
	const char *end = start;
	size_t len = 0;
	char *text;

	for (; *end != start[-1]; end++) {
		bool is_escape = *end == '\\' && !is_raw;

		end += is_escape;
		if (*end < ' ' || *end > '~' || (is_escape && !strchr("\\'\"`?", *end))) {
			fail(p);
			return unsupported(p);
		}
	}
	text = shk_arena_alloc(p->arena, (size_t)(end - start) + 1);
	for (const char *at = start; at < end; at++) {
		at += *at == '\\' && !is_raw;
		text[len++] = *at;
	}
	p->at = end + 1;
	return new_literal(p, (struct cel_value){CEL_STRING, .text = text});
}

static struct cel_node *parse_int(struct parser *p)
{
	int base = shk_str_starts(p->at, "0x") && shk_hex_digit(p->at[2]) >= 0 ? 16 : 10;
	int64_t number = 0;
	bool overflows = false;

	for (p->at += base == 16 ? 2 : 0; is_word_char(*p->at); p->at++) {
		int digit = shk_hex_digit(*p->at);

		overflows |= digit < 0 || digit >= base || ckd_mul(&number, number, base) ||
			     ckd_add(&number, number, digit);
	}
	if (overflows)
		fail(p);
	return new_literal(p, (struct cel_value){CEL_INT, .number = number});
}

/* Kubernetes allows only lists whose items have one type. */
static struct cel_node *parse_list(struct parser *p)
{
	struct operands items = {.n = 0};
	struct cel_node *node;

	while (peek(p) != ']' && !p->has_failed) {
		push(p, &items, parse_expression(p));
		if (!take(p, ","))
			break;
	}
	expect(p, "]");
	for (size_t i = 0; i < items.n; i++) {
		enum cel_type type = items.items[i]->type;

		if (type != items.items[0]->type || type == CEL_DYN || !is_scalar(type))
			return unsupported(p);
	}
	if (items.n == 0)
		return unsupported(p);
	node = new_node(p, CEL_OP_LIST, CEL_LIST, items.items, items.n);
	node->item_type = items.items[0]->type;
	return node;
}

/* After the opening parenthesis. */
static void parse_arguments(struct parser *p, struct operands *args)
{
	if (take(p, ")"))
		return;
	do
		push(p, args, parse_expression(p));
	while (take(p, ","));
	expect(p, ")");
}

/* The last argument of cel.bind, all or exists, which sees one more variable. */
static struct cel_node *parse_scope(struct parser *p, enum cel_op op, const char *name,
				    const struct cel_node *source)
{
	bool binds = op == CEL_OP_BIND;
	size_t slot = p->n_variables;
	const struct cel_node *body;
	struct cel_node *node;

	expect(p, ",");
	if (slot == CEL_MOST_VARIABLES || *name == '_' || is_listed(p, name, RESERVED)) {
		fail(p);
		return unsupported(p);
	}
	p->variables[p->n_variables++] = (struct variable){name, source->type, source->item_type};
	if (!binds)
		p->variables[slot].type = source->type == CEL_LIST ? source->item_type : CEL_DYN;
	body = parse_expression(p);
	p->n_variables--;
	expect(p, ")");
	if (!binds && (source->type != CEL_LIST || !may_be(body, CEL_BOOL)))
		return unsupported(p);
	node = new_pair(p, op, binds ? body->type : CEL_BOOL, source, body);
	node->item_type = body->item_type;
	node->slot = slot;
	return node;
}

static struct cel_node *parse_function(struct parser *p, const char *name)
{
	struct operands args = {.n = 0};
	const struct cel_node *field;

	parse_arguments(p, &args);
	if (strcmp(name, "has") != 0 || args.n != 1)
		return new_call(p, name, args.items, args.n);
	field = args.items[0];
	if (!field->is_select || (field->operands[0]->type != CEL_ATTRIBUTES &&
				  field->operands[0]->type != CEL_CAPACITIES))
		return unsupported(p);
	return new_pair(p, CEL_OP_IN, CEL_BOOL, field->operands[1], field->operands[0]);
}

static struct cel_node *parse_name(struct parser *p)
{
	const char *name = take_name(p);
	struct cel_node *node;

	if (take(p, "("))
		return parse_function(p, name);
	if (strcmp(name, "cel") == 0) {
		expect(p, ".");
		expect(p, "bind");
		expect(p, "(");
		name = take_name(p);
		expect(p, ",");
		return parse_scope(p, CEL_OP_BIND, name, parse_expression(p));
	}
	for (size_t slot = p->n_variables; slot-- > 0;) {
		if (strcmp(p->variables[slot].name, name) != 0)
			continue;
		node = new_node(p, CEL_OP_VARIABLE, p->variables[slot].type, NULL, 0);
		node->item_type = p->variables[slot].item_type;
		node->slot = slot;
		return node;
	}
	return unsupported(p);
}

static struct cel_node *parse_primary(struct parser *p)
{
	char first = peek(p);
	char quote = p->at[first == 'r' || first == 'R'];
	struct cel_node *node;

	if (quote == '\'' || quote == '"')
		return parse_string(p);
	if (first >= '0' && first <= '9')
		return parse_int(p);
	if (take(p, "true") || take(p, "false"))
		return new_literal(p, cel_bool(first == 't'));
	if (take(p, "["))
		return parse_list(p);
	if (!take(p, "("))
		return parse_name(p);
	node = parse_expression(p);
	expect(p, ")");
	return node;
}

static struct cel_node *parse_method(struct parser *p, const struct cel_node *receiver,
				     const char *name)
{
	struct operands args = {.n = 0};

	if (strcmp(name, "all") == 0 || strcmp(name, "exists") == 0)
		return parse_scope(p, *name == 'a' ? CEL_OP_ALL : CEL_OP_EXISTS, take_name(p),
				   receiver);
	push(p, &args, receiver);
	parse_arguments(p, &args);
	if (strcmp(name, "orValue") != 0 || args.n != 2)
		return new_call(p, shk_arena_printf(p->arena, ".%s", name), args.items, args.n);
	if (receiver->type != CEL_OPTIONAL || !is_scalar(args.items[1]->type) ||
	    (receiver->item_type != CEL_DYN && receiver->item_type != args.items[1]->type))
		return unsupported(p);
	return new_node(p, CEL_OP_OR_VALUE, receiver->item_type, args.items, args.n);
}

static struct cel_node *parse_member(struct parser *p)
{
	struct cel_node *node = parse_primary(p);

	while (peek(p) == '.' || peek(p) == '[') {
		bool is_index = *p->at++ == '[';
		bool is_optional = take(p, "?");

		if (is_index) {
			node = new_index(p, node, parse_expression(p), is_optional);
			expect(p, "]");
			continue;
		}

		const char *name = take_name(p);

		node = !is_optional && take(p, "(") ? parse_method(p, node, name)
						    : new_select(p, node, name, is_optional);
	}
	return node;
}

static struct cel_node *parse_unary(struct parser *p)
{
	const char *name = peek(p) == '!' ? "!" : "-";

	if (!take(p, name))
		return parse_member(p);
	return new_call(p, name, (const struct cel_node *[]){parse_member(p)}, 1);
}

/* Takes the operators that bind at least that tightly. */
static struct cel_node *parse_binary(struct parser *p, int level)
{
	static const struct {
		const char *token;
		int level;
		enum cel_op op;
	} operators[] = {
	    {"||", 0, CEL_OP_OR},        {"&&", 1, CEL_OP_AND}, {"==", 2, CEL_OP_EQUAL},
	    {"!=", 2, CEL_OP_NOT_EQUAL}, {"in", 2, CEL_OP_IN},  {"<=", 2, CEL_OP_CALL},
	    {">=", 2, CEL_OP_CALL},      {"<", 2, CEL_OP_CALL}, {">", 2, CEL_OP_CALL},
	    {"+", 3, CEL_OP_CALL},       {"-", 3, CEL_OP_CALL}, {"*", 4, CEL_OP_CALL},
	    {"/", 4, CEL_OP_CALL},       {"%", 4, CEL_OP_CALL},
	};
	const size_t n = sizeof operators / sizeof operators[0];
	struct cel_node *node = parse_unary(p);

	for (;;) {
		size_t i = 0;

		while (i < n && (operators[i].level < level || !take(p, operators[i].token)))
			i++;
		if (i == n)
			return node;
		node = new_binary(p, operators[i].token, operators[i].op, node,
				  parse_binary(p, operators[i].level + 1));
	}
}

static struct cel_node *parse_branches(struct parser *p, const struct cel_node *condition)
{
	const struct cel_node *parts[] = {condition, parse_binary(p, 0), NULL};

	expect(p, ":");
	parts[2] = parse_expression(p);
	if (!may_be(condition, CEL_BOOL) || !is_scalar(parts[1]->type) ||
	    !may_be(parts[2], parts[1]->type))
		return unsupported(p);
	return new_node(p, CEL_OP_CONDITIONAL,
			parts[1]->type == parts[2]->type ? parts[1]->type : CEL_DYN, parts, 3);
}

static struct cel_node *parse_expression(struct parser *p)
{
	struct cel_node *node;

	if (++p->nesting > MOST_NESTING)
		fail(p);
	node = parse_binary(p, 0);
	if (take(p, "?"))
		node = parse_branches(p, node);
	p->nesting--;
	return node;
}

const struct shk_cel *shk_cel_compile(struct shk_sv text, struct shk_cel_run *run,
				      struct shk_arena *arena)
{
	struct parser p = {.arena = arena,
			   .run = run,
			   .variables = {{.name = "device", .type = CEL_DEVICE}},
			   .n_variables = 1,
			   .is_checked = true};
	struct shk_cel *cel = SHK_NEW(arena, struct shk_cel);

	run->steps_left -= 8 * (int64_t)text.len; /* which also bounds the tree's memory */
	if (text.len == 0 || text.len > SHK_CEL_LONGEST || run->steps_left <= 0 ||
	    memchr(text.data, '\0', text.len))
		return NULL;
	p.at = shk_arena_strndup(arena, text.data, text.len);
	cel->root = parse_expression(&p);
	cel->is_checked = p.is_checked;
	return peek(&p) == '\0' && !p.has_failed && may_be(cel->root, CEL_BOOL) ? cel : NULL;
}
