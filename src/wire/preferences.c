/* preferences.c - detects a pod's soft preferences that depend on other pods. */
#include "objects.h"

#define MOST ((size_t)64) /* terms or constraints */

/* Of a term or constraint. */
struct item_draft {
	const char *when_unsatisfiable;
};

struct list_draft {
	const struct item_draft *items;
	size_t n;
};

struct affinity_draft {
	struct list_draft attracts;
	struct list_draft repels;
};

static const struct field term_fields[] = {{.key = "labelSelector", .read = read_label_selector}};
static const struct shape term_shape = {SHAPE_FIELDS(term_fields)};
static const struct field weighted_fields[] = {
    {.key = "podAffinityTerm", .read = read_object, .rule = &term_shape},
};
static const struct shape weighted_shape = {SHAPE_FIELDS(weighted_fields)};

static const struct field item_fields[] = {
    {.key = "whenUnsatisfiable", .read = read_text},
    {.key = "podAffinityTerm", .read = read_later, .rule = &weighted_shape},
};
static const struct shape item_shape = {SHAPE_FIELDS(item_fields)};
static const struct list_rule item_list = {sizeof(struct item_draft), &item_shape};

#define LIST                                                                                       \
	.read = read_list, .count = offsetof(struct list_draft, n), .most = MOST, .rule = &item_list

static const struct field preferred_fields[] = {
    {.key = PREFERRED_KEY, LIST},
    {.key = REQUIRED_KEY, .read = read_later, .rule = &pod_terms_shape},
};
static const struct shape preferred_shape = {SHAPE_FIELDS(preferred_fields)};

static const struct field pod_affinity_fields[] = {
    {.key = "podAffinity",
     .read = read_object,
     .offset = offsetof(struct affinity_draft, attracts),
     .rule = &preferred_shape},
    {.key = "podAntiAffinity",
     .read = read_object,
     .offset = offsetof(struct affinity_draft, repels),
     .rule = &preferred_shape},
};

const struct shape pod_affinity_shape = {SHAPE_FIELDS(pod_affinity_fields)};

static const struct field spread_fields[] = {{.key = "topologySpreadConstraints", LIST}};
static const struct shape spread_shape = {SHAPE_FIELDS(spread_fields)};

static bool has_term_for(struct shk_arena *arena, const json_t *terms, const struct shape *shape,
			 const struct shk_labels *labels)
{
	for (size_t i = 0; i < json_array_size(terms) && i < MOST; i++) {
		struct shk_label_selector pods = {.is_present = false};

		if (read_part(arena, json_array_get(terms, i), shape, &pods) && pods.is_present &&
		    shk_selector_matches(&pods.requirements, labels))
			return true;
	}
	return false;
}

bool asks_to_spread(struct shk_arena *arena, const json_t *spec, const struct shk_labels *labels)
{
	const json_t *spreads = json_object_get(spec, "topologySpreadConstraints");
	const json_t *repels =
	    json_object_get(json_object_get(spec, "affinity"), "podAntiAffinity");

	return has_term_for(arena, spreads, &term_shape, labels) ||
	       has_term_for(arena, json_object_get(repels, REQUIRED_KEY), &term_shape, labels) ||
	       has_term_for(arena, json_object_get(repels, PREFERRED_KEY), &weighted_shape, labels);
}

bool has_inter_pod_preferences(struct shk_arena *arena, const json_t *spec)
{
	struct affinity_draft affinity = {.attracts.n = 0};
	struct list_draft spread = {.n = 0};

	if (!read_part(arena, json_object_get(spec, "affinity"), &pod_affinity_shape, &affinity) ||
	    !read_part(arena, spec, &spread_shape, &spread))
		return true;
	for (size_t i = 0; i < spread.n; i++) {
		if (shk_str_equals(spread.items[i].when_unsatisfiable, "ScheduleAnyway"))
			return true;
	}
	return affinity.attracts.n + affinity.repels.n > 0;
}
