/* cel_functions.c - the operators and functions of selectors: strings, ints, quantity and semver.
 */
#include "cel_tree.h"

#include <stdckdint.h>
#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"

#define DIGITS        "0123456789"
#define MOST_DIGITS   18                      /* that surely fit an int */
#define PLAIN_INTEGER INT64_C(10000000000000) /* Go holds larger quantities as decimals */

enum { BELOW = 1, EQUAL = 2, ABOVE = 4 };

static struct cel_value new_int(int64_t number)
{
	return (struct cel_value){CEL_INT, .number = number};
}

static struct cel_value new_string(const char *text)
{
	return (struct cel_value){CEL_STRING, .text = text};
}

/* --- reading values --------------------------------------------------------------------------- */

static struct cel_value read_int(const char *text)
{
	const char *digits = text + (*text == '-' || *text == '+');
	size_t n = strspn(digits, DIGITS);
	int64_t number = 0;

	if (n == 0 || digits[n] != '\0')
		return cel_error();
	if (!shk_quantity_integer(shk_sv(digits), &number))
		return cel_unknown();
	return new_int(*text == '-' ? -number : number);
}

static struct cel_value read_quantity(const char *text)
{
	int64_t whole = 0;

	if (!shk_quantity_whole(shk_sv(text), &whole) || whole == INT64_MAX)
		return cel_unknown();
	return (struct cel_value){CEL_QUANTITY, .number = whole, .text = text};
}

/* Normalizing allows a leading v, leading zeros, and fewer than three parts. */
static struct cel_value read_semver(const char *text, bool normalizes, struct shk_arena *arena)
{
	struct cel_value *parts = SHK_NEW_ARRAY(arena, 3, struct cel_value);

	text += normalizes && *text == 'v';
	for (int i = 0; i < 3; i++) {
		size_t n = strspn(text, DIGITS);

		parts[i].type = CEL_INT;
		if (normalizes && i > 0 && *text == '\0' && text[-1] != '.')
			continue;
		if (n > MOST_DIGITS || (n == 0 && normalizes))
			return cel_unknown();
		if (n == 0 || (n > 1 && *text == '0' && !normalizes))
			return cel_error();
		(void)shk_quantity_integer((struct shk_sv){text, n}, &parts[i].number);
		text += n;
		text += i < 2 && *text == '.';
	}
	return (struct cel_value){CEL_SEMVER, .text = text, .items = parts};
}

struct cel_value shk_cel_attribute(const struct shk_attribute *attribute, struct shk_arena *arena)
{
	struct cel_value value = cel_unknown();

	switch (attribute->type) {
	case SHK_ATTRIBUTE_BOOL:
		return cel_bool(strcmp(attribute->value, "true") == 0);
	case SHK_ATTRIBUTE_STRING:
		return new_string(attribute->value);
	case SHK_ATTRIBUTE_CAPACITY:
		return read_quantity(attribute->value);
	case SHK_ATTRIBUTE_INT:
		value = read_int(attribute->value);
		break;
	case SHK_ATTRIBUTE_VERSION:
		value = read_semver(attribute->value, false, arena);
		break;
	case SHK_ATTRIBUTE_UNKNOWN:
		break;
	}
	return value.type == CEL_ERROR ? cel_unknown() : value;
}

/* --- comparing -------------------------------------------------------------------------------- */

/* Both numbers are rounded up, so a tie needs a closer look. */
static struct cel_value compare_quantities(const struct cel_value *a, const struct cel_value *b)
{
	int64_t x = a->number;
	int64_t y = b->number;

	if (x != y || strcmp(a->text, b->text) == 0 ||
	    (shk_quantity_integer(shk_sv(a->text), &x) &&
	     shk_quantity_integer(shk_sv(b->text), &y)))
		return new_int(shk_compare(x, y));
	(void)shk_quantity_milli(shk_sv(a->text), &x);
	(void)shk_quantity_milli(shk_sv(b->text), &y);
	return x != y ? new_int(shk_compare(x, y)) : cel_unknown();
}

struct cel_value shk_cel_compare(const struct cel_value *a, const struct cel_value *b)
{
	if (a->type == CEL_QUANTITY)
		return compare_quantities(a, b);
	if (a->type == CEL_STRING)
		return new_int(strcmp(a->text, b->text));
	if (a->type != CEL_SEMVER)
		return new_int(shk_compare(a->number, b->number));
	for (int i = 0; i < 3; i++) {
		if (a->items[i].number != b->items[i].number)
			return new_int(shk_compare(a->items[i].number, b->items[i].number));
	}
	if (*a->text == '-' && *b->text == '-') /* the order of pre-releases is not implemented */
		return cel_unknown();
	return new_int((*b->text == '-') - (*a->text == '-'));
}

static struct cel_value compare_to(const struct cel_call *call)
{
	return shk_cel_compare(&call->args[0], &call->args[1]);
}

static struct cel_value is_ordered(const struct cel_call *call)
{
	const struct cel_value order = compare_to(call);
	unsigned found = order.number < 0 ? BELOW : ABOVE;

	if (order.type != CEL_INT)
		return order;
	return cel_bool(call->function->variant & (order.number == 0 ? EQUAL : found));
}

/* --- ints and bools --------------------------------------------------------------------------- */

static struct cel_value invert(const struct cel_call *call)
{
	return cel_bool(!call->args[0].number);
}

static struct cel_value calculate(const struct cel_call *call)
{
	bool is_unary = call->args[1].type == CEL_UNKNOWN;
	int64_t a = is_unary ? 0 : call->args[0].number;
	int64_t b = call->args[!is_unary].number;
	char sign = *call->function->name;

	if (sign == '+')
		return ckd_add(&a, a, b) ? cel_error() : new_int(a);
	if (sign == '-')
		return ckd_sub(&a, a, b) ? cel_error() : new_int(a);
	if (sign == '*')
		return ckd_mul(&a, a, b) ? cel_error() : new_int(a);
	if (b == 0 || (a == INT64_MIN && b == -1))
		return cel_error();
	return new_int(sign == '/' ? a / b : a % b);
}

/* --- strings ---------------------------------------------------------------------------------- */

static struct cel_value concatenate(const struct cel_call *call)
{
	return new_string(
	    shk_arena_printf(call->arena, "%s%s", call->args[0].text, call->args[1].text));
}

static struct cel_value size(const struct cel_call *call)
{
	return new_int((int64_t)strlen(call->args[0].text));
}

static struct cel_value index_of(const struct cel_call *call)
{
	const char *found = strstr(call->args[0].text, call->args[1].text);

	return new_int(found ? found - call->args[0].text : -1);
}

static struct cel_value contains(const struct cel_call *call)
{
	return cel_bool(index_of(call).number >= 0);
}

static struct cel_value starts_with(const struct cel_call *call)
{
	return cel_bool(shk_str_starts(call->args[0].text, call->args[1].text));
}

static struct cel_value ends_with(const struct cel_call *call)
{
	return cel_bool(shk_str_ends(call->args[0].text, call->args[1].text));
}

static struct cel_value matches(const struct cel_call *call)
{
	enum shk_regex_result result =
	    shk_regex_search(call->regex, shk_sv(call->args[0].text), call->steps_left);

	return result == SHK_REGEX_GAVE_UP ? cel_unknown() : cel_bool(result == SHK_REGEX_MATCH);
}

/* The variant is the first letter of the case that changes. */
static struct cel_value change_case(const struct cel_call *call)
{
	char *text = shk_arena_strdup(call->arena, call->args[0].text);

	for (char *at = text; *at; at++) {
		if ((unsigned)*at - call->function->variant <= 'z' - 'a')
			*at = (char)(*at ^ ('a' - 'A'));
	}
	return new_string(text);
}

static struct cel_value trim(const struct cel_call *call)
{
	const char *text = call->args[0].text + strspn(call->args[0].text, " ");
	size_t len = strlen(text);

	while (len > 0 && text[len - 1] == ' ')
		len--;
	return new_string(shk_arena_strndup(call->arena, text, len));
}

static struct cel_value substring(const struct cel_call *call)
{
	int64_t len = size(call).number;
	int64_t start = call->args[1].number;
	int64_t end = call->args[2].type == CEL_INT ? call->args[2].number : len;

	if (start < 0 || start > end || end > len)
		return cel_error();
	return new_string(
	    shk_arena_strndup(call->arena, call->args[0].text + start, (size_t)(end - start)));
}

/* --- conversions ------------------------------------------------------------------------------ */

static struct cel_value to_int(const struct cel_call *call)
{
	return call->args[0].type == CEL_INT ? call->args[0] : read_int(call->args[0].text);
}

static struct cel_value to_string(const struct cel_call *call)
{
	const struct cel_value *value = &call->args[0];

	if (value->type == CEL_INT)
		return new_string(shk_arena_printf(call->arena, "%lld", (long long)value->number));
	if (value->type == CEL_BOOL)
		return new_string(value->number ? "true" : "false");
	return *value;
}

static struct cel_value to_quantity(const struct cel_call *call)
{
	return read_quantity(call->args[0].text);
}

/* Go refuses some whole numbers, depending on how they were written. */
static struct cel_value as_integer(const struct cel_call *call)
{
	const struct cel_value *value = &call->args[0];

	return value->number < PLAIN_INTEGER && value->text[strcspn(value->text, ".eEmnu")] == '\0'
		   ? new_int(value->number)
		   : cel_unknown();
}

static struct cel_value to_semver(const struct cel_call *call)
{
	const struct cel_value value =
	    read_semver(call->args[0].text, call->args[1].number, call->arena);

	return value.type == CEL_SEMVER && *value.text ? cel_unknown() : value;
}

/* A part of a semver, or the value of an optional. */
static struct cel_value item(const struct cel_call *call)
{
	return call->args[0].items ? call->args[0].items[call->function->variant] : cel_error();
}

static struct cel_value has_value(const struct cel_call *call)
{
	return cel_bool(call->args[0].items != NULL);
}

/* --- the table -------------------------------------------------------------------------------- */

/* clang-format off */
#define RELATION(name, orders) \
	{name, CEL_BOOL, {CEL_INT, CEL_INT}, is_ordered, orders}, \
	{name, CEL_BOOL, {CEL_STRING, CEL_STRING}, is_ordered, orders}, \
	{name, CEL_BOOL, {CEL_BOOL, CEL_BOOL}, is_ordered, orders}
#define COMPARISON(name, result, call, orders) \
	{name, result, {CEL_QUANTITY, CEL_QUANTITY}, call, orders}, \
	{name, result, {CEL_SEMVER, CEL_SEMVER}, call, orders}
/* clang-format on */

const struct cel_function shk_cel_functions[] = {
    RELATION("<", BELOW),
    RELATION("<=", BELOW | EQUAL),
    RELATION(">", ABOVE),
    RELATION(">=", ABOVE | EQUAL),
    COMPARISON(".compareTo", CEL_INT, compare_to, 0),
    COMPARISON(".isGreaterThan", CEL_BOOL, is_ordered, ABOVE),
    COMPARISON(".isLessThan", CEL_BOOL, is_ordered, BELOW),
    {"!", CEL_BOOL, {CEL_BOOL}, invert, 0},
    {"+", CEL_INT, {CEL_INT, CEL_INT}, calculate, 0},
    {"+", CEL_STRING, {CEL_STRING, CEL_STRING}, concatenate, 0},
    {"-", CEL_INT, {CEL_INT}, calculate, 0},
    {"-", CEL_INT, {CEL_INT, CEL_INT}, calculate, 0},
    {"*", CEL_INT, {CEL_INT, CEL_INT}, calculate, 0},
    {"/", CEL_INT, {CEL_INT, CEL_INT}, calculate, 0},
    {"%", CEL_INT, {CEL_INT, CEL_INT}, calculate, 0},
    {"size", CEL_INT, {CEL_STRING}, size, 0},
    {".size", CEL_INT, {CEL_STRING}, size, 0},
    {".indexOf", CEL_INT, {CEL_STRING, CEL_STRING}, index_of, 0},
    {".contains", CEL_BOOL, {CEL_STRING, CEL_STRING}, contains, 0},
    {".startsWith", CEL_BOOL, {CEL_STRING, CEL_STRING}, starts_with, 0},
    {".endsWith", CEL_BOOL, {CEL_STRING, CEL_STRING}, ends_with, 0},
    {".matches", CEL_BOOL, {CEL_STRING, CEL_STRING}, matches, 0},
    {".lowerAscii", CEL_STRING, {CEL_STRING}, change_case, 'A'},
    {".upperAscii", CEL_STRING, {CEL_STRING}, change_case, 'a'},
    {".trim", CEL_STRING, {CEL_STRING}, trim, 0},
    {".substring", CEL_STRING, {CEL_STRING, CEL_INT}, substring, 0},
    {".substring", CEL_STRING, {CEL_STRING, CEL_INT, CEL_INT}, substring, 0},
    {"int", CEL_INT, {CEL_INT}, to_int, 0},
    {"int", CEL_INT, {CEL_STRING}, to_int, 0},
    {"string", CEL_STRING, {CEL_BOOL}, to_string, 0},
    {"string", CEL_STRING, {CEL_INT}, to_string, 0},
    {"string", CEL_STRING, {CEL_STRING}, to_string, 0},
    {"quantity", CEL_QUANTITY, {CEL_STRING}, to_quantity, 0},
    {".asInteger", CEL_INT, {CEL_QUANTITY}, as_integer, 0},
    {"semver", CEL_SEMVER, {CEL_STRING}, to_semver, 0},
    {"semver", CEL_SEMVER, {CEL_STRING, CEL_BOOL}, to_semver, 0},
    {".major", CEL_INT, {CEL_SEMVER}, item, 0},
    {".minor", CEL_INT, {CEL_SEMVER}, item, 1},
    {".patch", CEL_INT, {CEL_SEMVER}, item, 2},
    {".hasValue", CEL_BOOL, {CEL_OPTIONAL}, has_value, 0},
    {".value", CEL_DYN, {CEL_OPTIONAL}, item, 0}, /* of the optional's type */
    {.name = NULL},
};

static bool suits(enum cel_type type, enum cel_type wanted)
{
	return type == wanted || (type == CEL_DYN && wanted >= CEL_BOOL && wanted <= CEL_SEMVER);
}

const struct cel_function *shk_cel_overload(const struct cel_function *first,
					    const enum cel_type types[CEL_MOST_OPERANDS])
{
	for (const struct cel_function *one = first; shk_str_equals(one->name, first->name);
	     one++) {
		if (suits(types[0], one->args[0]) && suits(types[1], one->args[1]) &&
		    suits(types[2], one->args[2]))
			return one;
	}
	return NULL;
}
