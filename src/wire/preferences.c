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

static const struct field item_fields[] = {{.key = "whenUnsatisfiable", .read = read_text}};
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

bool asks_to_spread(const json_t *spec)
{
	const json_t *repels =
	    json_object_get(json_object_get(spec, "affinity"), "podAntiAffinity");

	return json_array_size(json_object_get(spec, "topologySpreadConstraints")) > 0 ||
	       json_array_size(json_object_get(repels, PREFERRED_KEY)) > 0 ||
	       json_array_size(json_object_get(repels, REQUIRED_KEY)) > 0;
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
