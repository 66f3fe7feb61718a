/* resource_cache.h - the custom resources as the watches show them. One thread owns it. */
#ifndef SHIKIRI_APP_RESOURCE_CACHE_H
#define SHIKIRI_APP_RESOURCE_CACHE_H

#include "shikiri/kube/kube.h"
#include "shikiri/state/resource_plan.h"

struct shk_cached_resource {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_resource_entry entry;
	int64_t next_write_ms; /* no status is written before; boot clock */
};

/* Those of one kind. Zero is empty and not listed. */
struct shk_resource_cache {
	struct shk_index resources; /* by name */
	bool is_listed;
	uint64_t resync; /* of the last complete list */
};

void shk_resource_cache_take(struct shk_resource_cache *cache, const struct shk_facts *facts);

#endif
