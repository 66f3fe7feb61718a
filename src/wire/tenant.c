/* tenant.c - the Tenant document, and selectors. */
#include "document.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/core/subtenants.h"

/* --- selectors ---------------------------------------------------------------------------- */

struct requirement_draft {
	const char *key;
	unsigned op;
	const char *const *values;
	size_t n_values;
};

struct selector_draft {
	struct shk_labels match_labels;
	const struct requirement_draft *expressions;
	size_t n_expressions;
};

static const struct word op_words[] = {
    {"In", SHK_SELECTOR_IN},
    {"NotIn", SHK_SELECTOR_NOT_IN},
    {"Exists", SHK_SELECTOR_EXISTS},
    {"DoesNotExist", SHK_SELECTOR_NOT_EXISTS},
};

static const struct words ops = {op_words, sizeof op_words / sizeof op_words[0],
				 "In, NotIn, Exists or DoesNotExist"};
static const struct text_rule label_key = {shk_name_is_label_key, "a label key"};
static const struct text_rule label_value = {shk_name_is_label_value, "a label value"};

static const struct field requirement_fields[] = {
    {.key = "key",
     .read = read_text,
     .offset = offsetof(struct requirement_draft, key),
     .rule = &label_key,
     .is_required = true},
    {.key = "operator",
     .read = read_word,
     .offset = offsetof(struct requirement_draft, op),
     .rule = &ops,
     .is_required = true},
    {.key = "values",
     .read = read_texts,
     .offset = offsetof(struct requirement_draft, values),
     .count = offsetof(struct requirement_draft, n_values),
     .rule = &label_value},
};

static const struct shape requirement_shape = {SHAPE_FIELDS(requirement_fields), .is_closed = true};
static const struct list_rule requirement_list = {sizeof(struct requirement_draft),
						  &requirement_shape};

static const struct field selector_fields[] = {
    {.key = "matchLabels",
     .read = read_labels,
     .offset = offsetof(struct selector_draft, match_labels),
     .rule = &labels_checked},
    {.key = "matchExpressions",
     .read = read_list,
     .offset = offsetof(struct selector_draft, expressions),
     .count = offsetof(struct selector_draft, n_expressions),
     .rule = &requirement_list},
};

static const struct shape selector_shape = {SHAPE_FIELDS(selector_fields), .is_closed = true};

static enum shk_status check_values(const struct spot *selector, size_t index,
				    const struct requirement_draft *draft)
{
	struct spot list = spot_key(selector, "matchExpressions");
	struct spot item = spot_item(&list, index);
	struct spot values = spot_key(&item, "values");
	bool wants_values = draft->op == SHK_SELECTOR_IN || draft->op == SHK_SELECTOR_NOT_IN;

	if (wants_values && draft->n_values == 0)
		return spot_fail(&values, "missing");
	if (!wants_values && draft->n_values > 0)
		return spot_fail(&values, "this operator takes no values");
	return SHK_OK;
}

static const char *const *sorted_values(struct shk_arena *arena, const char *const *values,
					size_t n)
{
	const char **sorted = SHK_NEW_ARRAY(arena, n, const char *);

	for (size_t i = 0; i < n; i++)
		sorted[i] = values[i];
	qsort(sorted, n, sizeof *sorted, shk_str_compare);
	return sorted;
}

/* A total order, so that one selector has one form. */
static int compare_requirements(const void *a, const void *b)
{
	const struct shk_requirement *left = a;
	const struct shk_requirement *right = b;
	int order = strcmp(left->key, right->key);

	if (order != 0)
		return order;
	if (left->op != right->op)
		return left->op < right->op ? -1 : 1;
	for (size_t i = 0; i < left->n_values && i < right->n_values; i++) {
		order = strcmp(left->values[i], right->values[i]);
		if (order != 0)
			return order;
	}
	if (left->n_values != right->n_values)
		return left->n_values < right->n_values ? -1 : 1;
	return 0;
}

static struct shk_requirement from_label(struct shk_arena *arena, const struct shk_pair *pair)
{
	const char **values = SHK_NEW_ARRAY(arena, 1, const char *);

	values[0] = pair->value;
	return (struct shk_requirement){
	    .key = pair->key, .op = SHK_SELECTOR_IN, .values = values, .n_values = 1};
}

enum shk_status read_selector(const struct spot *spot, const struct field *field,
			      const json_t *value, void *target)
{
	struct shk_selector *selector = field_at(field, target);
	struct selector_draft draft = {0};
	enum shk_status status = decode_object(spot, value, &selector_shape, &draft);
	size_t n = 0;

	if (status)
		return status;
	if (draft.match_labels.n + draft.n_expressions == 0)
		return spot_fail(spot, "empty: it would match nothing");

	struct shk_requirement *items = SHK_NEW_ARRAY(
	    spot->arena, draft.match_labels.n + draft.n_expressions, struct shk_requirement);

	for (size_t i = 0; i < draft.match_labels.n; i++)
		items[n++] = from_label(spot->arena, &draft.match_labels.items[i]);
	for (size_t i = 0; i < draft.n_expressions; i++) {
		const struct requirement_draft *expression = &draft.expressions[i];

		status = check_values(spot, i, expression);
		if (status)
			return status;
		items[n++] = (struct shk_requirement){
		    .key = expression->key,
		    .op = (enum shk_selector_op)expression->op,
		    .values = sorted_values(spot->arena, expression->values, expression->n_values),
		    .n_values = expression->n_values,
		};
	}
	qsort(items, n, sizeof *items, compare_requirements);
	*selector = (struct shk_selector){.items = items, .n = n};
	return SHK_OK;
}

/* --- people ------------------------------------------------------------------------------- */

#define LONGEST_PERSON ((size_t)256)
#define MOST_PEOPLE    ((size_t)500)

/* Identity providers name groups as they like ("oidc:Vision Leads"). */
static bool is_person(struct shk_sv text)
{
	for (size_t i = 0; i < text.len; i++) {
		if ((unsigned char)text.data[i] < ' ' || text.data[i] == 0x7F)
			return false;
	}
	return text.len > 0 && text.len <= LONGEST_PERSON;
}

static bool is_display_name(struct shk_sv text)
{
	return text.len <= LONGEST_PERSON;
}

static const struct text_rule display_name = {is_display_name, "at most 256 bytes"};

static const struct text_rule person = {is_person, "a name of 1 to 256 bytes"};

static const struct field people_fields[] = {
    {.key = "groups",
     .most = MOST_PEOPLE,
     .read = read_texts,
     .offset = offsetof(struct shk_people, groups),
     .count = offsetof(struct shk_people, n_groups),
     .rule = &person},
    {.key = "users",
     .most = MOST_PEOPLE,
     .read = read_texts,
     .offset = offsetof(struct shk_people, users),
     .count = offsetof(struct shk_people, n_users),
     .rule = &person},
};

static const struct shape people_shape = {SHAPE_FIELDS(people_fields), .is_closed = true};

/* --- tenants ------------------------------------------------------------------------------ */

static enum shk_status read_tenant_selector(const struct spot *spot, const struct field *field,
					    const json_t *value, void *target)
{
	struct shk_tenant *tenant = target;

	tenant->has_selector = true;
	return read_selector(spot, field, value, target);
}

static enum shk_status read_max_priority(const struct spot *spot, const struct field *field,
					 const json_t *value, void *target)
{
	struct shk_tenant *tenant = target;

	tenant->has_max_priority = true;
	return read_int(spot, field, value, target);
}

#define MAX_WEIGHT_MICRO (INT64_C(1000000) * 1000000)

static enum shk_status read_weight(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	int64_t *micro = field_at(field, target);

	if (!shk_decimal_micro(shk_sv(scalar_text(spot->arena, value)), micro) || *micro == 0 ||
	    *micro > MAX_WEIGHT_MICRO)
		return spot_fail(spot, "not a decimal from 0.000001 to 1000000, such as 3 or 0.5");
	return SHK_OK;
}

static const struct word period_words[] = {
    {"month", SHK_CALENDAR_MONTH},
    {"week", SHK_CALENDAR_WEEK},
};

static const struct words periods = {period_words, sizeof period_words / sizeof period_words[0],
				     "month or week"};

struct budget_draft {
	struct amount limits[SHK_SPENDING_COUNT];
	unsigned period;
};

static const struct field budget_fields[] = {
    {.key = "gpuHours",
     .read = read_parts,
     .offset = offsetof(struct budget_draft, limits[SHK_SPENDING_GPU_HOURS])},
    {.key = "cost",
     .read = read_parts,
     .offset = offsetof(struct budget_draft, limits[SHK_SPENDING_COST])},
    {.key = "period",
     .read = read_word,
     .offset = offsetof(struct budget_draft, period),
     .rule = &periods,
     .is_required = true},
};

static const struct shape budget_shape = {SHAPE_FIELDS(budget_fields), .is_closed = true};

static enum shk_status read_budget(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	struct shk_allowance *budget = field_at(field, target);
	struct budget_draft draft = {.period = SHK_CALENDAR_NONE};
	enum shk_status status = decode_object(spot, value, &budget_shape, &draft);
	bool is_stated = false;

	for (int i = 0; i < SHK_SPENDING_COUNT; i++) {
		budget->has_limit[i] = draft.limits[i].is_stated;
		budget->limit[i] = draft.limits[i].parts;
		is_stated = is_stated || draft.limits[i].is_stated;
	}
	budget->period = (enum shk_calendar)draft.period;
	if (!status && !is_stated)
		return spot_fail(spot, "neither gpuHours nor cost");
	return status;
}

static void write_budget(const struct field *field, const void *source, const void *,
			 struct shk_json *json)
{
	const struct shk_allowance *budget = &((const struct shk_tenant *)source)->budget;

	if (budget->period == SHK_CALENDAR_NONE)
		return;
	shk_json_object(json, field->key);
	if (budget->has_limit[SHK_SPENDING_COST])
		shk_json_parts_exact(json, "cost", budget->limit[SHK_SPENDING_COST]);
	if (budget->has_limit[SHK_SPENDING_GPU_HOURS])
		shk_json_parts_exact(json, "gpuHours", budget->limit[SHK_SPENDING_GPU_HOURS]);
	shk_json_string(json, "period", shk_calendar_name(budget->period));
	shk_json_object_end(json);
}

static void write_people(const struct field *field, const void *source, const void *,
			 struct shk_json *json)
{
	const struct shk_people *people = (const void *)((const char *)source + field->offset);

	if (people->n_groups + people->n_users == 0)
		return;
	shk_json_object(json, field->key);
	if (people->n_groups > 0)
		put_texts(people->groups, people->n_groups, json, "groups");
	if (people->n_users > 0)
		put_texts(people->users, people->n_users, json, "users");
	shk_json_object_end(json);
}

static void write_domain(const struct field *field, const void *source, const void *,
			 struct shk_json *json)
{
	const struct shk_tenant *tenant = source;

	if (tenant->domain_stated)
		shk_json_string(json, field->key, tenant->domain);
}

static void write_max_priority(const struct field *field, const void *source, const void *,
			       struct shk_json *json)
{
	const struct shk_tenant *tenant = source;

	if (tenant->has_max_priority)
		shk_json_int(json, field->key, tenant->max_priority);
}

static void write_weight(const struct field *field, const void *source, const void *,
			 struct shk_json *json)
{
	const struct shk_tenant *tenant = source;

	if (tenant->weight_micro > 0)
		put_micro(tenant->weight_micro, json, field->key);
}

/* --- subtenants --------------------------------------------------------------------------- */

#define MOST_SUBTENANT_UNITS ((size_t)16)

/* The target of the next two readers is a struct shk_subtenant_rule, which begins with a tenant. */
static enum shk_status read_ceilings(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	struct shk_subtenant_rule *rule = target;
	void *iter = NULL;
	const json_t *entry;
	const char *unit;

	while (json_is_object(value) && object_next(value, &iter, &unit, &entry)) {
		const char *key = json_object_get(entry, "guaranteed") ? "guaranteed" : "lendable";
		const struct spot above = spot_key(spot, unit);
		const struct spot here = spot_key(&above, key);

		if (json_object_get(entry, key))
			return spot_fail(&here, "a subtenant has no guarantee: set a ceiling, or "
						"make it a Tenant of its own");
		if (!json_object_get(entry, "ceiling"))
			return spot_fail(&above, "needs a ceiling, as in {ceiling: 1}");
	}
	rule->has_quota = true;
	return read_quota(spot, field, value, target);
}

static enum shk_status read_own_budget(const struct spot *spot, const struct field *field,
				       const json_t *value, void *target)
{
	struct shk_subtenant_rule *rule = target;

	rule->has_budget = true;
	if (json_is_object(value) && json_object_size(value) == 0)
		return SHK_OK;
	return read_budget(spot, field, value, target);
}

static const struct field subtenant_fields[] = {
    {.key = "budget", .read = read_own_budget, .offset = offsetof(struct shk_tenant, budget)},
    {.key = "quota", .read = read_ceilings, .most = MOST_SUBTENANT_UNITS},
    {.key = "weight", .read = read_weight, .offset = offsetof(struct shk_tenant, weight_micro)},
};

static const struct shape subtenant_shape = {SHAPE_FIELDS(subtenant_fields), .is_closed = true};

static enum shk_status read_default(const struct spot *spot, const struct field *field,
				    const json_t *value, void *target)
{
	struct shk_subtenant_rule *rule = SHK_NEW(spot->arena, struct shk_subtenant_rule);

	((struct shk_subtenancy *)target)->defaults = rule;
	return decode_object(spot, value, field->rule, rule);
}

static enum shk_status read_overrides(const struct spot *spot, const struct field *field,
				      const json_t *value, void *target)
{
	struct shk_subtenancy *all = target;
	struct shk_subtenant_rule *rules;
	enum shk_status status = SHK_OK;
	void *iter = NULL;
	const json_t *item;
	const char *name;

	if (!json_is_object(value))
		return spot_fail(spot, "not an object");
	rules = SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_subtenant_rule);
	while (!status && object_next(value, &iter, &name, &item)) {
		const struct spot here = spot_key(spot, name);

		if (json_is_null(item))
			continue;
		rules[all->n_overrides].limits.name = shk_arena_strdup(spot->arena, name);
		status = decode_object(&here, item, field->rule, &rules[all->n_overrides++]);
	}
	qsort(rules, all->n_overrides, sizeof *rules,
	      shk_str_compare); /* each begins with its name */
	all->overrides = rules;
	return status;
}

static const struct word by_words[] = {{"namespace", SHK_SUBTENANTS_NAMESPACE}};
static const struct words divisions = {by_words, 1, "namespace; for a pod label, use byLabel"};

static const struct field subtenants_fields[] = {
    {.key = "by",
     .read = read_word,
     .offset = offsetof(struct shk_subtenancy, by),
     .rule = &divisions},
    {.key = "byLabel",
     .read = read_text,
     .offset = offsetof(struct shk_subtenancy, label),
     .rule = &label_key},
    {.key = "isolate", .read = read_bool, .offset = offsetof(struct shk_subtenancy, isolates)},
    {.key = "default", .read = read_default, .rule = &subtenant_shape},
    {.key = "overrides",
     .read = read_overrides,
     .rule = &subtenant_shape,
     .most = SHK_SUBTENANTS_MAX},
};

static const struct shape subtenants_shape = {SHAPE_FIELDS(subtenants_fields), .is_closed = true};

static bool is_subtenant_name(const struct shk_subtenancy *all, const char *name)
{
	if (!all->label)
		return shk_name_is_label(shk_sv(name));
	return (*name && shk_name_is_label_value(shk_sv(name))) ||
	       strcmp(name, SHK_SUBTENANT_UNLABELED) == 0 ||
	       strcmp(name, SHK_SUBTENANT_OVERFLOW) == 0;
}

static enum shk_status read_subtenants(const struct spot *spot, const struct field *field,
				       const json_t *value, void *target)
{
	struct shk_subtenancy *all = field_at(field, target);
	const struct spot isolate = spot_key(spot, "isolate");
	const struct spot overrides = spot_key(spot, "overrides");
	enum shk_status status = decode_object(spot, value, field->rule, all);

	if (status)
		return status;
	if ((all->by != SHK_SUBTENANTS_NONE) == (all->label != NULL))
		return spot_fail(spot,
				 "needs exactly one of \"by: namespace\" and \"byLabel: KEY\"");
	if (all->label && all->isolates)
		return spot_fail(&isolate, "a pod label is no trust boundary: give each user a "
					   "namespace, and use \"by: namespace\"");
	if (all->label)
		all->by = SHK_SUBTENANTS_LABEL;
	for (size_t i = 0; i < all->n_overrides; i++) {
		const struct spot here = spot_key(&overrides, all->overrides[i].limits.name);

		if (!is_subtenant_name(all, here.key))
			return spot_fail(&here, "not a %s",
					 all->label ? "label value" : "namespace's name");
	}
	return SHK_OK;
}

static void put_subtenant(const struct shk_subtenant_rule *rule, struct shk_json *json,
			  const char *key)
{
	shk_json_object(json, key);
	write_budget(&(struct field){.key = "budget"}, &rule->limits, NULL, json);
	if (rule->has_budget && rule->limits.budget.period == SHK_CALENDAR_NONE) {
		shk_json_object(json, "budget");
		shk_json_object_end(json);
	}
	if (rule->has_quota) {
		shk_json_object(json, "quota");
		shk_quota_encode(&rule->limits, json);
		shk_json_object_end(json);
	}
	write_weight(&(struct field){.key = "weight"}, &rule->limits, NULL, json);
	shk_json_object_end(json);
}

static void write_subtenants(const struct field *field, const void *source, const void *,
			     struct shk_json *json)
{
	const struct shk_subtenancy *all = &((const struct shk_tenant *)source)->subtenants;

	if (all->by == SHK_SUBTENANTS_NONE)
		return;
	shk_json_object(json, field->key);
	shk_json_string(json, all->label ? "byLabel" : "by", all->label ? all->label : "namespace");
	if (all->defaults)
		put_subtenant(all->defaults, json, "default");
	if (all->isolates)
		shk_json_bool(json, "isolate", true);
	if (all->n_overrides > 0) {
		shk_json_object(json, "overrides");
		for (size_t i = 0; i < all->n_overrides; i++)
			put_subtenant(&all->overrides[i], json, all->overrides[i].limits.name);
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

/* --- the document ------------------------------------------------------------------------- */

static const struct field tenant_fields[] = {
    {.key = "budget",
     .write = write_budget,
     .read = read_budget,
     .offset = offsetof(struct shk_tenant, budget)},
    {.key = "displayName",
     .read = read_text,
     .offset = offsetof(struct shk_tenant, display_name),
     .rule = &display_name},
    {.key = "trustDomain",
     .write = write_domain,
     .read = read_text,
     .offset = offsetof(struct shk_tenant, domain),
     .rule = &text_label},
    {.key = "namespaces",
     .read = read_texts,
     .offset = offsetof(struct shk_tenant, namespaces),
     .count = offsetof(struct shk_tenant, n_namespaces),
     .rule = &text_label},
    {.key = "namespaceSelector",
     .write = write_selector,
     .read = read_tenant_selector,
     .offset = offsetof(struct shk_tenant, namespace_selector)},
    {.key = "isolation", .read = read_level, .offset = offsetof(struct shk_tenant, isolation)},
    {.key = "podIsolation",
     .read = read_level,
     .offset = offsetof(struct shk_tenant, pod_isolation)},
    {.key = "maxPriority",
     .write = write_max_priority,
     .read = read_max_priority,
     .offset = offsetof(struct shk_tenant, max_priority),
     .min = INT32_MIN,
     .max = INT32_MAX},
    {.key = "suspended", .read = read_bool, .offset = offsetof(struct shk_tenant, suspended)},
    {.key = "weight",
     .write = write_weight,
     .read = read_weight,
     .offset = offsetof(struct shk_tenant, weight_micro)},
    {.key = "admins",
     .write = write_people,
     .read = read_object,
     .offset = offsetof(struct shk_tenant, admins),
     .rule = &people_shape},
    {.key = "members",
     .write = write_people,
     .read = read_object,
     .offset = offsetof(struct shk_tenant, members),
     .rule = &people_shape},
    {.key = "quota", .read = read_quota},
    {.key = "subtenants",
     .write = write_subtenants,
     .read = read_subtenants,
     .offset = offsetof(struct shk_tenant, subtenants),
     .rule = &subtenants_shape},
};

static enum shk_status finish_tenant(const struct spot *, void *target)
{
	struct shk_tenant *tenant = target;

	tenant->domain_stated = tenant->domain != NULL;
	if (!tenant->domain)
		tenant->domain = tenant->name;
	return SHK_OK;
}

const struct spec tenant_spec = {.shape = {SHAPE_FIELDS(tenant_fields), .is_closed = true},
				 .finish = finish_tenant};
