/* mixed_units.h - finds quota units that count whole GPUs together with MIG slices or replicas, and
 * names the units that tell them apart. Pure. */
#ifndef SHIKIRI_CORE_WARNINGS_MIXED_UNITS_H
#define SHIKIRI_CORE_WARNINGS_MIXED_UNITS_H

#include "inventory.h"

/* Both return a warning about one entry of the tenant's quota, or NULL. */

/* For a guarantee in a general unit. With a warning, ret_keeps_none says whether borrowers can take
 * every whole GPU. */
const char *shk_general_guarantee_warning(const struct shk_inventory *inventory,
					  const struct shk_tenant *tenant,
					  const struct shk_quota_entry *entry,
					  struct shk_arena *arena, bool *ret_keeps_none);
/* For a resource name that both whole GPUs and replicas have. */
const char *shk_plain_resource_warning(const struct shk_inventory *inventory,
				       const struct shk_tenant *tenant,
				       const struct shk_quota_entry *entry,
				       struct shk_arena *arena);

/* Returns the end of a warning: a link to the guide, after a unit for each kind of device that this
 * unit covers. It has no amounts, because only the administrator knows what a quota was meant for.
 */
const char *shk_narrower_units(const struct shk_inventory *inventory,
			       const struct shk_tenant *tenant, const char *unit,
			       struct shk_arena *arena);

#endif
