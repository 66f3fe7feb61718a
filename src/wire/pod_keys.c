/* pod_keys.c - labels and annotations for shikiri that are misspelled or misplaced. */
#include "objects.h"

#include <string.h>

#include "text.h"

#define KEY_PREFIX     "shikiri.dev/"
#define MAX_TYPO_EDITS 3
#define MOST_KEYS      128 /* that are compared, of one object */
#define FAR            9   /* the largest result of shk_str_distance */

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

	*ret_distance = 0;
	for (size_t i = 0; i < sizeof pod_keys / sizeof pod_keys[0]; i++) {
		if (strcmp(key, pod_keys[i].key) == 0)
			return &pod_keys[i];
	}
	*ret_distance = FAR;
	for (size_t i = 0; i < sizeof pod_keys / sizeof pod_keys[0]; i++) {
		unsigned distance = shk_str_distance(key, pod_keys[i].key);

		if (distance < *ret_distance && !pod_keys[i].is_set_at_bind) {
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

bool pod_key_has_our_prefix(struct shk_sv key)
{
	char prefix[sizeof KEY_PREFIX + MAX_TYPO_EDITS] = "";
	const char *slash =
	    memchr(key.data, '/', key.len < sizeof prefix ? key.len : sizeof prefix - 1);

	if (!slash)
		return false;
	memcpy(prefix, key.data, (size_t)(slash + 1 - key.data));
	if (strcmp(prefix, KEY_PREFIX) == 0) /* every bound pod has several such keys */
		return true;
	/* The first test spares most other keys the comparison. */
	return (strstr(prefix, "sh") || strstr(prefix, "iri")) &&
	       shk_str_distance(prefix, KEY_PREFIX) <= MAX_TYPO_EDITS;
}

/* Users may invent labels under the prefix, so only one that is near a known key is a mistake. */
static const char *check_key(struct shk_arena *arena, const char *key, bool is_label,
			     const json_t *pod_metadata)
{
	unsigned distance = FAR;
	const struct pod_key *known = find_nearest(key, &distance);

	if (distance == 0 && !known->is_set_at_bind &&
	    !json_object_get(json_object_get(pod_metadata, map_name(known->is_label)), key))
		return shk_arena_printf(arena, "%s has an effect only as %s of the pods", key,
					known->is_label ? "a label" : "an annotation");
	if (distance == 0 ||
	    (distance > MAX_TYPO_EDITS && (is_label || !shk_str_starts(key, KEY_PREFIX))))
		return NULL;
	return shk_arena_printf(arena, "shikiri ignores the %s %s%s",
				is_label ? "label" : "annotation", text_clip(arena, key),
				known ? shk_arena_printf(arena, "; did you mean %s?", known->key)
				      : "");
}

size_t pod_keys_check(struct shk_arena *arena, const json_t *metadata, const json_t *pod_metadata,
		      const char **warnings, size_t most)
{
	size_t n_keys = 0;
	size_t n = 0;

	for (int is_label = 0; is_label < 2; is_label++) {
		const json_t *map = json_object_get(metadata, map_name(is_label));
		void *iter = NULL;
		const char *key;
		const json_t *value;

		while (json_is_object(map) && n < most && n_keys < MOST_KEYS &&
		       object_next(map, &iter, &key, &value)) {
			if (!pod_key_has_our_prefix(shk_sv(key)))
				continue;
			n_keys++;
			warnings[n] = check_key(arena, key, is_label, pod_metadata);
			n += warnings[n] != NULL;
		}
	}
	return n;
}
