/* cel_evaluate.c - evaluates a selector on a device. Errors and unknowns are values, as in CEL. */
#include "cel_tree.h"

#include <stdio.h>
#include <string.h>

#define BYTES_PER_STEP 8
#define HASH_FACTOR    0x9e3779b97f4a7c15ULL

struct evaluation {
	const struct shk_device *device;
	struct shk_cel_run *run;
	struct shk_arena arena;
	int64_t steps_left;
	struct cel_value variables[CEL_MOST_VARIABLES];
};

static struct cel_value evaluate(struct evaluation *e, const struct cel_node *node);

static bool is_failure(const struct cel_value *value)
{
	return value->type == CEL_UNKNOWN || value->type == CEL_ERROR;
}

/* --- the device ------------------------------------------------------------------------------- */

static const char *id_of(const struct shk_attribute *attribute)
{
	const char *slash = strchr(attribute->name, '/');

	return slash ? slash + 1 : attribute->name;
}

/* Only speed depends on this list. */
static bool is_individual(const char *id)
{
	static const char *const ids[] = {"uuid",  "parentUUID",  "pciBusID", "pcieRoot",
					  "index", "parentIndex", "minor",    "numaNode"};

	for (size_t i = 0; i < sizeof ids / sizeof ids[0]; i++) {
		if (strcmp(ids[i], id) == 0)
			return true;
	}
	return false;
}

uint64_t shk_cel_digest(const struct shk_device *device)
{
	uint64_t digest = shk_str_hash(device->driver) * HASH_FACTOR + device->is_shared;

	for (size_t i = 0; i < device->n_attributes; i++) {
		const struct shk_attribute *attribute = &device->attributes[i];

		if (is_individual(id_of(attribute)))
			continue;
		digest = (digest ^ digest >> 32 ^ shk_str_hash(attribute->name)) * HASH_FACTOR;
		digest = (digest ^ shk_str_hash(attribute->value)) * HASH_FACTOR + attribute->type;
	}
	return digest;
}

/* A name without a domain has the driver's. id NULL finds any attribute of the domain. */
static const struct shk_attribute *find(struct evaluation *e, bool is_capacity, const char *domain,
					const char *id)
{
	const struct shk_device *device = e->device;

	e->run->is_individual |= !id || is_individual(id);
	e->steps_left -= (int64_t)device->n_attributes / 2;
	for (size_t i = 0; i < device->n_attributes; i++) {
		const struct shk_attribute *attribute = &device->attributes[i];
		const char *own = id_of(attribute);

		if ((attribute->type == SHK_ATTRIBUTE_CAPACITY) != is_capacity ||
		    (id && strcmp(own, id) != 0))
			continue;
		if (own == attribute->name
			? strcmp(device->driver, domain) == 0
			: shk_sv_is(
			      (struct shk_sv){attribute->name, (size_t)(own - attribute->name) - 1},
			      domain))
			return attribute;
	}
	return NULL;
}

static bool has_key(struct evaluation *e, const struct cel_value *map, const char *key)
{
	if (map->type == CEL_ATTRIBUTE_DOMAINS || map->type == CEL_CAPACITY_DOMAINS)
		return find(e, map->type == CEL_CAPACITY_DOMAINS, key, NULL) != NULL;
	return find(e, map->type == CEL_CAPACITIES, map->text, key) != NULL;
}

/* Kubernetes returns an empty map for an unknown domain. */
static struct cel_value look_up(struct evaluation *e, const struct cel_value *map, const char *key)
{
	const struct shk_attribute *attribute;

	if (map->type == CEL_ATTRIBUTE_DOMAINS)
		return (struct cel_value){CEL_ATTRIBUTES, .text = key};
	if (map->type == CEL_CAPACITY_DOMAINS)
		return (struct cel_value){CEL_CAPACITIES, .text = key};
	attribute = find(e, map->type == CEL_CAPACITIES, map->text, key);
	if (attribute)
		return shk_cel_attribute(attribute, &e->arena);
	return (struct cel_value){
	    CEL_ERROR, .text = shk_arena_printf(&e->arena, "%.63s/%.63s", map->text, key)};
}

static struct cel_value look_up_optional(struct evaluation *e, const struct cel_value *map,
					 const char *key)
{
	struct cel_value *found = SHK_NEW(&e->arena, struct cel_value);

	if (map->type == CEL_OPTIONAL)
		map = map->items;
	*found = map ? look_up(e, map, key) : cel_error();
	return (struct cel_value){CEL_OPTIONAL, .items = found->type == CEL_ERROR ? NULL : found};
}

static struct cel_value read_field(const struct evaluation *e, enum cel_type type)
{
	if (type == CEL_BOOL)
		return cel_bool(e->device->is_shared);
	return (struct cel_value){type, .text = type == CEL_STRING ? e->device->driver : NULL};
}

/* --- operators that need all their operands --------------------------------------------------- */

/* Values of different types are unequal, but a quantity or semver on the left makes == fail. */
static struct cel_value test_equality(const struct cel_value *a, const struct cel_value *b,
				      bool wants_equal)
{
	struct cel_value order;

	if (a->type != b->type)
		return wants_equal && (a->type == CEL_QUANTITY || a->type == CEL_SEMVER)
			   ? cel_error()
			   : cel_bool(!wants_equal);
	order = shk_cel_compare(a, b);
	return order.type == CEL_INT ? cel_bool((order.number == 0) == wants_equal) : order;
}

static struct cel_value test_membership(struct evaluation *e, const struct cel_value *item,
					const struct cel_value *in)
{
	struct cel_value found = cel_bool(false);

	if (in->type != CEL_LIST)
		return cel_bool(has_key(e, in, item->text));
	if (item->type != in->items->type && item->type == CEL_SEMVER) {
		e->steps_left = 0; /* Go panics if the list is constant, and no || absorbs that */
		return cel_unknown();
	}
	e->steps_left -= in->number;
	for (int64_t i = 0; i < in->number && found.type == CEL_BOOL && !found.number; i++)
		found = test_equality(item, &in->items[i], true);
	return found.type == CEL_ERROR ? cel_unknown() : found;
}

static struct cel_value call(struct evaluation *e, const struct cel_node *node,
			     const struct cel_value *args)
{
	struct cel_call one = {
	    .regex = node->regex, .arena = &e->arena, .steps_left = &e->steps_left};
	enum cel_type types[CEL_MOST_OPERANDS] = {CEL_UNKNOWN};

	for (size_t i = 0; i < node->n; i++) {
		one.args[i] = args[i];
		types[i] = args[i].type;
	}
	one.function = shk_cel_overload(node->function, types);
	return one.function ? one.function->call(&one) : cel_error();
}

/* An error in any operand is the result, whatever an unknown one is. */
static struct cel_value apply(struct evaluation *e, const struct cel_node *node)
{
	struct cel_value few[CEL_MOST_OPERANDS] = {{.type = CEL_UNKNOWN}};
	struct cel_value *args =
	    node->op == CEL_OP_LIST ? SHK_NEW_ARRAY(&e->arena, node->n, struct cel_value) : few;
	bool is_known = true;

	for (size_t i = 0; i < node->n; i++) {
		args[i] = evaluate(e, node->operands[i]);
		if (args[i].type == CEL_ERROR) /* an empty optional would not need its key */
			return node->op == CEL_OP_OPTIONAL_INDEX ? cel_unknown() : args[i];
		is_known = is_known && args[i].type != CEL_UNKNOWN;
	}
	if (!is_known)
		return cel_unknown();
	if (node->op == CEL_OP_LIST)
		return (struct cel_value){CEL_LIST, .number = (int64_t)node->n, .items = args};
	if (node->op == CEL_OP_CALL)
		return call(e, node, args);
	if (node->op == CEL_OP_FIELD)
		return read_field(e, node->type);
	if (node->op == CEL_OP_INDEX)
		return look_up(e, &args[0], args[1].text);
	if (node->op == CEL_OP_OPTIONAL_INDEX)
		return look_up_optional(e, &args[0], args[1].text);
	if (node->op == CEL_OP_IN)
		return test_membership(e, &args[0], &args[1]);
	return test_equality(&args[0], &args[1], node->op == CEL_OP_EQUAL);
}

/* --- operators that may skip an operand ------------------------------------------------------- */

static struct cel_value as_bool(struct cel_value value)
{
	return value.type == CEL_BOOL || is_failure(&value) ? value : cel_error();
}

/* Adds an operand to an && (decisive is false) or an ||. Returns whether the result is settled. */
static bool combine(struct cel_value *result, struct cel_value operand, bool decisive)
{
	bool settles = operand.type == CEL_BOOL && operand.number == decisive;

	if (settles || result->type == CEL_BOOL || operand.type == CEL_UNKNOWN)
		*result = as_bool(operand);
	return settles;
}

static struct cel_value connect(struct evaluation *e, const struct cel_node *node, bool decisive)
{
	struct cel_value result = cel_bool(!decisive);

	if (!combine(&result, evaluate(e, node->operands[0]), decisive))
		(void)combine(&result, evaluate(e, node->operands[1]), decisive);
	return result;
}

static struct cel_value quantify(struct evaluation *e, const struct cel_node *node, bool decisive)
{
	const struct cel_value list = evaluate(e, node->operands[0]);
	struct cel_value result = cel_bool(!decisive);

	if (is_failure(&list))
		return list;
	for (int64_t i = 0; i < list.number; i++) {
		e->variables[node->slot] = list.items[i];
		if (combine(&result, evaluate(e, node->operands[1]), decisive))
			break;
	}
	return result;
}

static struct cel_value choose(struct evaluation *e, const struct cel_node *node)
{
	struct cel_value first = evaluate(e, node->operands[0]);

	if (first.type == CEL_OPTIONAL)
		return first.items ? *first.items : evaluate(e, node->operands[1]);
	if (first.type == CEL_BOOL)
		return evaluate(e, node->operands[first.number ? 1 : 2]);
	return as_bool(first);
}

static struct cel_value dispatch(struct evaluation *e, const struct cel_node *node)
{
	switch (node->op) {
	case CEL_OP_LITERAL:
		return node->literal;
	case CEL_OP_VARIABLE:
		return e->variables[node->slot];
	case CEL_OP_LIST:
	case CEL_OP_CALL:
	case CEL_OP_FIELD:
	case CEL_OP_INDEX:
	case CEL_OP_OPTIONAL_INDEX:
	case CEL_OP_IN:
	case CEL_OP_EQUAL:
	case CEL_OP_NOT_EQUAL:
		return apply(e, node);
	case CEL_OP_AND:
	case CEL_OP_OR:
		return connect(e, node, node->op == CEL_OP_OR);
	case CEL_OP_ALL:
	case CEL_OP_EXISTS:
		return quantify(e, node, node->op == CEL_OP_EXISTS);
	case CEL_OP_CONDITIONAL:
	case CEL_OP_OR_VALUE:
		return choose(e, node);
	case CEL_OP_BIND:
		e->variables[node->slot] = evaluate(e, node->operands[0]);
		return evaluate(e, node->operands[1]);
	case CEL_OP_UNSUPPORTED:
		break;
	}
	return cel_unknown();
}

/* A string costs by its length each time that it is used, which also bounds the memory. */
static struct cel_value evaluate(struct evaluation *e, const struct cel_node *node)
{
	struct cel_value value;

	if (--e->steps_left < 0)
		return cel_unknown();
	value = dispatch(e, node);
	if (value.text)
		e->steps_left -= (int64_t)strlen(value.text) / BYTES_PER_STEP;
	return value;
}

enum shk_cel_answer shk_cel_evaluate(const struct shk_cel *cel, const struct shk_device *device,
				     struct shk_cel_run *run)
{
	int64_t steps = run->steps_left < SHK_CEL_MOST_STEPS ? run->steps_left : SHK_CEL_MOST_STEPS;
	struct evaluation e = {device, run, .steps_left = steps,
			       .variables = {{.type = CEL_DEVICE}}};
	const struct cel_value value = cel ? as_bool(evaluate(&e, cel->root)) : cel_unknown();

	run->steps_left -= steps - e.steps_left;
	if (value.type == CEL_ERROR)
		(void)snprintf(run->missing, sizeof run->missing, "%s",
			       value.text ? value.text : "");
	shk_arena_fini(&e.arena);
	if (value.type == CEL_UNKNOWN || (value.number && !cel->is_checked))
		return SHK_CEL_UNKNOWN;
	if (value.type == CEL_ERROR)
		return SHK_CEL_ERROR;
	if (!cel->is_checked)
		return SHK_CEL_NOT_TRUE;
	return value.number ? SHK_CEL_TRUE : SHK_CEL_FALSE;
}
