/* gpu_search.h - finds GPU requests that are misplaced or misspelled. Private to dryrun. */
#ifndef SHIKIRI_DRYRUN_GPU_SEARCH_H
#define SHIKIRI_DRYRUN_GPU_SEARCH_H

#include "wire/fields.h"

enum gpu_search {
	GPU_SEARCH_RESOURCES, /* resource names with an amount, and resource claims */
	GPU_SEARCH_AMOUNTS,   /* also fields like "gpus: 2", and requests inside strings */
	GPU_SEARCH_WIDE,      /* also VM sizes, and any number whose key mentions GPUs */
};

/* The dotted path of the first request, in arena; NULL if there is none. */
const char *gpu_request_find(const json_t *object, enum gpu_search search, struct shk_arena *arena);

/* Whether a member of an object is or holds a request, by GPU_SEARCH_AMOUNTS. */
bool gpu_member_is_request(const char *key, const json_t *value, struct shk_arena *arena);
/* Whether the field may name GPUs without requesting any, as a selector does. */
bool gpu_key_is_ignored(const char *key);

/* The resource names in a PodSpec's containers that look like those of GPUs, but are none of
 * NVIDIA's device plugin. Returns their number; only the first few are listed. */
size_t gpu_names_list(const json_t *pod_spec, struct shk_arena *arena,
		      const char *const **ret_names);

#endif
