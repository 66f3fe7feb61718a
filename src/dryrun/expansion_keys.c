/* expansion_keys.c - labels and annotations for shikiri that are misspelled or misplaced. */
#include "expansion.h"

#include <string.h>

#include "wire/objects.h"
#include "wire/text.h"

#define KEY_PREFIX     "shikiri.dev/"
#define MAX_TYPO_EDITS 3
#define FAR            9 /* the largest result of shk_str_distance */

/* The keys that shikiri reads on a pod, or sets there. */
static const struct pod_key {
	const char *key;
	bool is_label;
	bool is_set_at_bind;
} pod_keys[] = {
    {.key = GROUP_SIZE_KEY},
    {.key = GROUP_TOPOLOGY_KEY},
    {.key = KEY_PREFIX "pod-group", .is_label = true},
    {.key = KEY_PREFIX "accept-shared"},
    {.key = KEY_PREFIX "isolation"},
    {.key = KEY_PREFIX "allocation", .is_set_at_bind = true},
    {.key = KEY_PREFIX "devices", .is_set_at_bind = true},
    {.key = KEY_PREFIX "generation", .is_set_at_bind = true},
    {.key = KEY_PREFIX "isolation-class", .is_set_at_bind = true},
    {.key = KEY_PREFIX "quota-class", .is_set_at_bind = true},
    {.key = KEY_PREFIX "tenant", .is_set_at_bind = true},
};

/* The row of the key itself, or else the nearest that users set; NULL if all are far. */
static const struct pod_key *find_nearest(const char *key, unsigned *ret_distance)
{
	const struct pod_key *nearest = NULL;

	*ret_distance = FAR;
	for (size_t i = 0; i < sizeof pod_keys / sizeof pod_keys[0]; i++) {
		unsigned distance = shk_str_distance(key, pod_keys[i].key);

		if (distance < *ret_distance && (distance == 0 || !pod_keys[i].is_set_at_bind)) {
			nearest = &pod_keys[i];
			*ret_distance = distance;
		}
	}
	return nearest;
}

static const char *map_name(bool is_label)
{
	return is_label ? "labels" : "annotations";
}

/* Users may invent labels under the prefix, so only one that is near a known key is a mistake. */
static void check_key(struct expansion *x, const char *key, bool is_label,
		      const json_t *pod_metadata)
{
	unsigned distance = FAR;
	const struct pod_key *known = find_nearest(key, &distance);

	if (distance == 0 && !known->is_set_at_bind &&
	    !json_object_get(member_at(pod_metadata, map_name(known->is_label)), key))
		expansion_warn(x, "%s has an effect only as %s of the pods", key,
			       known->is_label ? "a label" : "an annotation");
	if (distance == 0 ||
	    (distance > MAX_TYPO_EDITS && (is_label || !shk_str_starts(key, KEY_PREFIX))))
		return;
	expansion_warn(x, "shikiri ignores the %s %s%s", is_label ? "label" : "annotation",
		       text_clip(x->arena, key),
		       known ? shk_arena_printf(x->arena, "; did you mean %s?", known->key) : "");
}

void expansion_check_keys(struct expansion *x, const json_t *metadata, const json_t *pod_metadata)
{
	for (int is_label = 0; is_label < 2; is_label++) {
		const json_t *map = member_at(metadata, map_name(is_label));
		void *iter = NULL;
		const char *key;
		const json_t *value;

		while (json_is_object(map) && x->n_caveats < MAX_WARNINGS &&
		       object_next(map, &iter, &key, &value)) {
			/* Spares most other keys the comparisons. */
			if (strchr(key, '/') && (strstr(key, "sh") || strstr(key, "iri")))
				check_key(x, key, is_label, pod_metadata);
		}
	}
}
