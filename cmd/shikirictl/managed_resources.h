/* managed_resources.h - the names that the default scheduler's managedResources should list.
 *
 * kube-scheduler binds a pod without the extender unless the pod requests a listed name. The list
 * takes no wildcard, so it must hold a name before any node offers it. */
#ifndef SHIKIRICTL_MANAGED_RESOURCES_H
#define SHIKIRICTL_MANAGED_RESOURCES_H

#include "shikiri/base/map.h"
#include "shikiri/wire/value.h"

/* The names are borrowed and distinct, in the order in which they were added. */
struct cli_resources {
	const char **names;
	size_t n;
	size_t capacity;
	struct shk_map seen;
};

void cli_resources_init(struct cli_resources *resources, struct shk_arena *arena);
/* Skips what would keep kube-scheduler from starting, such as a wildcard or a DeviceClass. */
void cli_resources_add(struct cli_resources *resources, const char *name);
/* Adds the device pools of GET /nodes, also those with a capacity of 0. */
void cli_resources_add_offered(struct cli_resources *resources, const struct shk_value *nodes);
/* Adds resources.cards of GET /policy, and the layouts of GET /mig-pools. Either may be NULL. */
void cli_resources_add_configured(struct cli_resources *resources, const struct shk_value *policy,
				  const struct shk_value *mig_pools);
/* Adds nvidia.com/gpu and the built-in MIG profiles. Each GPU and MIG name is then present with and
 * without .shared, so call this last. */
void cli_resources_complete(struct cli_resources *resources);

#endif
