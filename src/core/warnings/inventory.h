/* inventory.h - the devices of the nodes in service, added up by kind. Pure. */
#ifndef SHIKIRI_CORE_WARNINGS_INVENTORY_H
#define SHIKIRI_CORE_WARNINGS_INVENTORY_H

#include "shikiri/core/view.h"

/* The device pools of one resource, GPU model, node pool and kind. */
struct shk_devices {
	struct shk_alloc all;
	struct shk_amount amount;
	const struct shk_node_pool *node_pool;
	const char *scope; /* in a unit: "MODEL", or "MODEL/KIND" if the model has several kinds */
	/* Another name under which a DeviceClass offers some of them, or NULL. */
	const char *other_resource;
};

/* Sorted by model, resource and kind. */
struct shk_inventory {
	const struct shk_devices *items;
	size_t n;
};

/* The result is in arena and borrows from the view. */
struct shk_inventory shk_inventory_of(const struct shk_view *view, struct shk_arena *arena);

/* What they count together, in parts. 0 if that is unknown, or if the tenant may not use them. */
int64_t shk_devices_count(const struct shk_devices *devices, const struct shk_tenant *tenant,
			  const struct shk_measure *measure);

/* An amount of quota as a warning prints it. */
const char *shk_parts_text(int64_t parts, struct shk_arena *arena);

#endif
