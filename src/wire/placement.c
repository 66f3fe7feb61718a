/* placement.c - a pod's labels, what it asks of its node besides resources, and what its scheduler
 * says of it. */
#include "objects.h"

#include <string.h>

#define MOST        ((size_t)64)   /* of anything in one place */
#define MOST_VALUES ((size_t)1024) /* in all terms: each node is held against them */

struct requirement_draft {
	const char *key;
	unsigned op;
	const char *const *values;
	size_t n_values;
};

struct requirements_draft {
	const struct requirement_draft *items;
	size_t n;
};

struct term_draft {
	struct requirements_draft labels;
	struct requirements_draft fields;
	int64_t weight;
};

struct toleration_draft {
	const char *key;
	const char *operator_;
	const char *value;
	const char *effect;
};

struct placement_draft {
	struct shk_labels selector;
	const struct term_draft *terms;
	size_t n_terms;
	const struct toleration_draft *tolerations;
	size_t n_tolerations;
};

static const struct word op_words[] = {
    {"In", SHK_SELECTOR_IN},         {"NotIn", SHK_SELECTOR_NOT_IN},
    {"Exists", SHK_SELECTOR_EXISTS}, {"DoesNotExist", SHK_SELECTOR_NOT_EXISTS},
    {"Gt", SHK_SELECTOR_ABOVE},      {"Lt", SHK_SELECTOR_BELOW},
};

static const struct words ops = {op_words, sizeof op_words / sizeof op_words[0], "an operator"};

enum shk_status read_any_texts(const struct spot *spot, const struct field *field,
			       const json_t *value, void *target)
{
	size_t n = json_array_size(value);
	const char **values = SHK_NEW_ARRAY(spot->arena, n, const char *);

	if (!json_is_array(value))
		return spot_fail(spot, "not a list");
	for (size_t i = 0; i < n; i++) {
		const char *text = json_string_value(json_array_get(value, i));

		if (!text)
			return spot_fail(spot, "not a list of strings");
		values[i] = shk_arena_strdup(spot->arena, text);
	}
	memcpy(field_at(field, target), &values, sizeof values);
	memcpy((char *)target + field->count, &n, sizeof n);
	return SHK_OK;
}

static const struct field requirement_fields[] = {
    {.key = "key",
     .read = read_text,
     .offset = offsetof(struct requirement_draft, key),
     .is_required = true},
    {.key = "operator",
     .read = read_word,
     .offset = offsetof(struct requirement_draft, op),
     .rule = &ops,
     .is_required = true},
    {.key = "values",
     .read = read_any_texts,
     .offset = offsetof(struct requirement_draft, values),
     .count = offsetof(struct requirement_draft, n_values),
     .most = MOST},
};

static const struct shape requirement_shape = {SHAPE_FIELDS(requirement_fields)};
static const struct list_rule requirement_list = {sizeof(struct requirement_draft),
						  &requirement_shape};

static const struct field term_fields[] = {
    {.key = "matchExpressions",
     .read = read_list,
     .offset = offsetof(struct term_draft, labels.items),
     .count = offsetof(struct term_draft, labels.n),
     .most = MOST,
     .rule = &requirement_list},
    {.key = "matchFields",
     .read = read_list,
     .offset = offsetof(struct term_draft, fields.items),
     .count = offsetof(struct term_draft, fields.n),
     .most = MOST,
     .rule = &requirement_list},
};

static const struct shape term_shape = {SHAPE_FIELDS(term_fields)};
static const struct list_rule term_list = {sizeof(struct term_draft), &term_shape};

static const struct field required_fields[] = {
    {.key = "nodeSelectorTerms",
     .read = read_list,
     .offset = offsetof(struct placement_draft, terms),
     .count = offsetof(struct placement_draft, n_terms),
     .most = MOST,
     .rule = &term_list,
     .is_required = true},
};

static const struct shape required_shape = {SHAPE_FIELDS(required_fields)};

static const struct field weighted_fields[] = {
    {.key = "weight", .read = read_int, .offset = offsetof(struct term_draft, weight), .max = 100},
    {.key = "preference", .read = read_object, .rule = &term_shape},
};

static const struct shape weighted_shape = {SHAPE_FIELDS(weighted_fields)};
static const struct list_rule weighted_list = {sizeof(struct term_draft), &weighted_shape};

static const struct field preferred_fields[] = {
    {.key = PREFERRED_KEY,
     .read = read_list,
     .offset = offsetof(struct placement_draft, terms),
     .count = offsetof(struct placement_draft, n_terms),
     .most = MOST,
     .rule = &weighted_list},
};

static const struct shape preferred_shape = {SHAPE_FIELDS(preferred_fields)};

static const struct field node_affinity_fields[] = {
    {.key = PREFERRED_KEY, .read = read_later, .rule = &preferred_shape},
    {.key = REQUIRED_KEY, .read = read_object, .rule = &required_shape},
};

static const struct shape node_affinity_shape = {SHAPE_FIELDS(node_affinity_fields)};

static const struct field affinity_fields[] = {
    {.key = "nodeAffinity", .read = read_object, .rule = &node_affinity_shape},
    {.key = "podAffinity", .read = read_later, .rule = &pod_affinity_shape},
    {.key = "podAntiAffinity", .read = read_later, .rule = &pod_affinity_shape},
};

static const struct shape affinity_shape = {SHAPE_FIELDS(affinity_fields)};

static const struct field toleration_fields[] = {
    {.key = "key", .read = read_text, .offset = offsetof(struct toleration_draft, key)},
    {.key = "operator", .read = read_text, .offset = offsetof(struct toleration_draft, operator_)},
    {.key = "value", .read = read_text, .offset = offsetof(struct toleration_draft, value)},
    {.key = "effect", .read = read_text, .offset = offsetof(struct toleration_draft, effect)},
};

static const struct shape toleration_shape = {SHAPE_FIELDS(toleration_fields)};
static const struct list_rule toleration_list = {sizeof(struct toleration_draft),
						 &toleration_shape};

static const struct field placement_fields[] = {
    {.key = "nodeSelector",
     .read = read_labels,
     .offset = offsetof(struct placement_draft, selector),
     .most = MOST},
    {.key = "affinity", .read = read_object, .rule = &affinity_shape},
    {.key = "tolerations",
     .read = read_list,
     .offset = offsetof(struct placement_draft, tolerations),
     .count = offsetof(struct placement_draft, n_tolerations),
     .most = MOST,
     .rule = &toleration_list},
};

const struct shape placement_shape = {SHAPE_FIELDS(placement_fields)};

/* --- what its scheduler says ---------------------------------------------------------------- */

#define LONGEST_SAYING ((size_t)300)

struct condition_draft {
	const char *type;
	const char *status;
	const char *reason;
	const char *message;
};

struct saying_draft {
	const struct condition_draft *conditions;
	size_t n_conditions;
};

static const struct field condition_fields[] = {
    {.key = "type", .read = read_text, .offset = offsetof(struct condition_draft, type)},
    {.key = "status", .read = read_text, .offset = offsetof(struct condition_draft, status)},
    {.key = "reason", .read = read_text, .offset = offsetof(struct condition_draft, reason)},
    {.key = "message", .read = read_text, .offset = offsetof(struct condition_draft, message)},
};

static const struct shape condition_shape = {SHAPE_FIELDS(condition_fields)};
static const struct list_rule condition_list = {sizeof(struct condition_draft), &condition_shape};

static const struct field saying_fields[] = {
    {.key = "conditions",
     .read = read_list,
     .offset = offsetof(struct saying_draft, conditions),
     .count = offsetof(struct saying_draft, n_conditions),
     .most = MOST,
     .rule = &condition_list},
};

const struct shape pod_saying_shape = {SHAPE_FIELDS(saying_fields)};

static const struct field pod_labels_fields[] = {
    {.key = "labels", .read = read_labels, .most = MOST},
};

const struct shape pod_labels_shape = {SHAPE_FIELDS(pod_labels_fields)};

/* --- as the core wants it ------------------------------------------------------------------- */

static const char *not_empty(const char *text)
{
	return text && text[0] ? text : NULL;
}

/* The API server sees to it; a plain file may say anything. */
static bool has_its_values(const struct requirement_draft *draft)
{
	if (draft->op == SHK_SELECTOR_EXISTS || draft->op == SHK_SELECTOR_NOT_EXISTS)
		return draft->n_values == 0;
	if (draft->op == SHK_SELECTOR_ABOVE || draft->op == SHK_SELECTOR_BELOW)
		return draft->n_values == 1;
	return draft->n_values > 0;
}

/* field: the only key there is; NULL: any. */
static bool make_selector(struct shk_arena *arena, const struct requirements_draft *draft,
			  const char *field, struct shk_selector *selector)
{
	struct shk_requirement *items = SHK_NEW_ARRAY(arena, draft->n, struct shk_requirement);

	for (size_t i = 0; i < draft->n; i++) {
		const struct requirement_draft *item = &draft->items[i];

		if (!has_its_values(item) || (field && strcmp(item->key, field) != 0))
			return false;
		items[i] = (struct shk_requirement){
		    .key = item->key,
		    .op = (enum shk_selector_op)item->op,
		    .values = item->values,
		    .n_values = item->n_values,
		};
	}
	*selector = (struct shk_selector){.items = items, .n = draft->n};
	return true;
}

static size_t count_values(const struct requirements_draft *draft)
{
	size_t n = draft->n;

	for (size_t i = 0; i < draft->n; i++)
		n += draft->items[i].n_values;
	return n;
}

static bool make_terms(struct shk_arena *arena, const struct placement_draft *draft,
		       struct shk_placement *placement)
{
	struct shk_node_term *terms = SHK_NEW_ARRAY(arena, draft->n_terms, struct shk_node_term);
	size_t n_values = 0;

	for (size_t i = 0; i < draft->n_terms; i++) {
		const struct term_draft *term = &draft->terms[i];

		if (!make_selector(arena, &term->labels, NULL, &terms[i].labels) ||
		    !make_selector(arena, &term->fields, "metadata.name", &terms[i].fields))
			return false;
		terms[i].weight = term->weight;
		n_values += count_values(&term->labels) + count_values(&term->fields);
	}
	if (n_values > MOST_VALUES)
		return false;
	placement->has_terms = draft->terms != NULL;
	placement->terms = terms;
	placement->n_terms = draft->n_terms;
	return true;
}

static bool make_tolerations(struct shk_arena *arena, const struct placement_draft *draft,
			     struct shk_placement *placement)
{
	struct shk_toleration *items =
	    SHK_NEW_ARRAY(arena, draft->n_tolerations, struct shk_toleration);

	for (size_t i = 0; i < draft->n_tolerations; i++) {
		const struct toleration_draft *item = &draft->tolerations[i];
		bool any_value = shk_str_equals(item->operator_, "Exists");

		if (!any_value && not_empty(item->operator_) &&
		    !shk_str_equals(item->operator_, "Equal"))
			return false;
		items[i] = (struct shk_toleration){
		    .key = not_empty(item->key),
		    .value = item->value ? item->value : "",
		    .effect = not_empty(item->effect),
		    .any_value = any_value,
		};
	}
	placement->tolerations = items;
	placement->n_tolerations = draft->n_tolerations;
	return true;
}

static void make_node_selector(struct shk_arena *arena, const struct shk_labels *labels,
			       struct shk_selector *selector)
{
	struct shk_requirement *items = SHK_NEW_ARRAY(arena, labels->n, struct shk_requirement);

	for (size_t i = 0; i < labels->n; i++)
		items[i] = (struct shk_requirement){
		    .key = labels->items[i].key,
		    .op = SHK_SELECTOR_IN,
		    .values = &labels->items[i].value,
		    .n_values = 1,
		};
	*selector = (struct shk_selector){.items = items, .n = labels->n};
}

struct selector_draft {
	struct shk_labels labels;
	struct requirements_draft expressions;
};

static const struct field selector_fields[] = {
    {.key = "matchLabels", .read = read_labels, .most = MOST},
    {.key = "matchExpressions",
     .read = read_list,
     .offset = offsetof(struct selector_draft, expressions.items),
     .count = offsetof(struct selector_draft, expressions.n),
     .most = MOST,
     .rule = &requirement_list},
};

static const struct shape selector_shape = {SHAPE_FIELDS(selector_fields)};

enum shk_status read_label_selector(const struct spot *spot, const struct field *field,
				    const json_t *value, void *target)
{
	struct shk_label_selector *selector = field_at(field, target);
	struct selector_draft draft = {.labels.n = 0};
	struct shk_selector labels;
	struct shk_selector expressions;
	struct shk_requirement *all;

	if (decode_object(spot, value, &selector_shape, &draft))
		return spot->err->status;
	if (!make_selector(spot->arena, &draft.expressions, NULL, &expressions))
		return spot_fail(spot, "an operator has the wrong number of values");
	make_node_selector(spot->arena, &draft.labels, &labels);
	all = SHK_NEW_ARRAY(spot->arena, labels.n + expressions.n, struct shk_requirement);
	for (size_t i = 0; i < labels.n + expressions.n; i++)
		all[i] = i < labels.n ? labels.items[i] : expressions.items[i - labels.n];
	*selector = (struct shk_label_selector){{all, labels.n + expressions.n}, true};
	return SHK_OK;
}

/* --- out of the tree ------------------------------------------------------------------------ */

bool read_part(struct shk_arena *arena, const json_t *part, const struct shape *shape, void *target)
{
	struct shk_error unused;
	struct spot root = spot_root(arena, &unused);

	return !part || json_is_null(part) || decode_object(&root, part, shape, target) == SHK_OK;
}

bool required_terms_read(struct shk_arena *arena, const json_t *required,
			 struct shk_placement *placement)
{
	struct placement_draft draft = {.terms = NULL};

	return read_part(arena, required, &required_shape, &draft) &&
	       make_terms(arena, &draft, placement);
}

/* Returns whether the pod has any. Preferences that we cannot read are left to kube-scheduler. */
static bool read_preferences(struct shk_arena *arena, const json_t *spec,
			     struct shk_placement *placement)
{
	const json_t *affinity = json_object_get(json_object_get(spec, "affinity"), "nodeAffinity");
	struct placement_draft draft = {.terms = NULL};
	struct shk_placement preferred = {.terms = NULL};

	placement->has_other_preferences = !read_part(arena, affinity, &preferred_shape, &draft) ||
					   !make_terms(arena, &draft, &preferred) ||
					   has_inter_pod_preferences(arena, spec);
	placement->preferred = preferred.terms;
	placement->n_preferred = preferred.n_terms;
	return placement->has_other_preferences || placement->n_preferred > 0;
}

static const struct shk_placement *make_placement(struct shk_arena *arena, const json_t *spec)
{
	struct shk_placement *placement = SHK_NEW(arena, struct shk_placement);
	struct placement_draft draft = {.terms = NULL};

	if (!read_part(arena, spec, &placement_shape, &draft) ||
	    !make_terms(arena, &draft, placement) || !make_tolerations(arena, &draft, placement)) {
		*placement = (struct shk_placement){.is_unclear = true};
		(void)read_preferences(arena, spec, placement);
		return placement;
	}
	make_node_selector(arena, &draft.selector, &placement->selector);
	if (read_preferences(arena, spec, placement))
		return placement;
	return placement->selector.n + placement->n_tolerations > 0 || placement->has_terms
		   ? placement
		   : NULL;
}

/* Cut between two characters. */
static const char *shorten(struct shk_arena *arena, const char *text)
{
	size_t len = strlen(text);

	if (len > LONGEST_SAYING) {
		len = LONGEST_SAYING;
		while (len > 0 && ((unsigned char)text[len] & 0xc0) == 0x80)
			len--;
	}
	return shk_arena_printf(arena, "%.*s", (int)len, text);
}

static void read_saying(struct shk_arena *arena, const json_t *status, struct shk_pod *pod)
{
	struct saying_draft draft = {.conditions = NULL};

	if (!read_part(arena, status, &pod_saying_shape, &draft))
		return;
	for (size_t i = 0; i < draft.n_conditions; i++) {
		const struct condition_draft *condition = &draft.conditions[i];

		if (shk_str_equals(condition->type, SHK_NOMINATED) && not_empty(condition->message))
			pod->turn_node = shorten(arena, condition->message);
		if (!shk_str_equals(condition->type, "PodScheduled") || pod->scheduler_says)
			continue;
		pod->is_unschedulable = shk_str_equals(condition->reason, "Unschedulable");
		pod->has_scheduler_error = shk_str_equals(condition->reason, "SchedulerError");
		if (not_empty(condition->message))
			pod->scheduler_says = shorten(arena, condition->message);
	}
	pod->is_turn_nominated =
	    pod->turn_node && shk_str_equals(pod->turn_node, pod->nominated_node);
	if (pod->is_turn_nominated)
		pod->nominated_node = NULL;
}

static bool is_unready(struct shk_arena *arena, const json_t *status)
{
	struct saying_draft draft = {.conditions = NULL};

	if (!read_part(arena, status, &pod_saying_shape, &draft))
		return false;
	for (size_t i = 0; i < draft.n_conditions; i++) {
		if (shk_str_equals(draft.conditions[i].type, "Ready"))
			return !shk_str_equals(draft.conditions[i].status, "True");
	}
	return true;
}

/* kubelet sets status.reason, and whoever evicts a pod sets the condition DisruptionTarget. */
static enum shk_end_reason read_disruption(struct shk_arena *arena, const json_t *status,
					   const struct shk_pod *pod)
{
	static const struct {
		const char *word;
		enum shk_end_reason reason;
	} words[] = {
	    {"PreemptionByScheduler", SHK_END_PREEMPTED},
	    {"DeletionByPodGC", SHK_END_NODE_LOST},
	    {"TerminationByKubelet", SHK_END_KUBELET},
	};
	struct saying_draft draft = {.conditions = NULL};

	if (shk_str_equals(pod->phase_reason, "DeadlineExceeded"))
		return SHK_END_DEADLINE;
	if (shk_str_equals(pod->phase_reason, "Evicted"))
		return SHK_END_KUBELET;
	if (!read_part(arena, status, &pod_saying_shape, &draft))
		return SHK_END_NONE;
	for (size_t i = 0; i < draft.n_conditions; i++) {
		const struct condition_draft *condition = &draft.conditions[i];

		if (!shk_str_equals(condition->type, "DisruptionTarget") ||
		    !shk_str_equals(condition->status, "True"))
			continue;
		for (size_t k = 0; k < sizeof words / sizeof words[0]; k++) {
			if (shk_str_equals(condition->reason, words[k].word))
				return words[k].reason;
		}
		return SHK_END_EVICTED;
	}
	return SHK_END_NONE;
}

static bool is_unschedulable(struct shk_arena *arena, const json_t *status)
{
	struct shk_pod pod = {0};

	read_saying(arena, status, &pod);
	return pod.is_unschedulable;
}

static bool is_marked_within_quota(struct shk_arena *arena, const json_t *status)
{
	struct saying_draft draft = {.conditions = NULL};

	if (!read_part(arena, status, &pod_saying_shape, &draft))
		return false;
	for (size_t i = 0; i < draft.n_conditions; i++) {
		if (shk_str_equals(draft.conditions[i].type, "shikiri.dev/Nudged"))
			return shk_str_equals(draft.conditions[i].reason, SHK_WITHIN_QUOTA);
	}
	return false;
}

void placement_read(struct shk_arena *arena, const json_t *value, struct shk_pod *pod)
{
	const json_t *metadata = json_object_get(value, "metadata");
	const struct shk_placement *placement;

	pod->has_unknown_labels = !read_part(arena, metadata, &pod_labels_shape, &pod->labels);
	if (shk_pod_has_devices(pod))
		(void)pod_keys_check(arena, metadata, metadata, &pod->key_warning, 1);
	pod->is_unready = pod->node_name && is_unready(arena, json_object_get(value, "status"));
	pod->is_ungating =
	    pod->has_quota_gate && is_marked_within_quota(arena, json_object_get(value, "status"));
	if (pod->node_name && !shk_pod_has_devices(pod))
		return;
	if (pod->node_name)
		pod->disruption = read_disruption(arena, json_object_get(value, "status"), pod);
	placement = make_placement(arena, json_object_get(value, "spec"));
	pod->pinning = shk_placement_pinning(placement);
	pod->placement = placement;
	pod->asks_to_spread = asks_to_spread(arena, json_object_get(value, "spec"), &pod->labels);
	if (!pod->node_name && shk_pod_has_devices(pod))
		read_saying(arena, json_object_get(value, "status"), pod);
	else if (!pod->node_name) /* its group may wait for it */
		pod->is_unschedulable = is_unschedulable(arena, json_object_get(value, "status"));
}
