/* rotation.h - round robin among tenants, and within each tenant among its namespaces. One thread.
 */
#ifndef SHIKIRI_APP_ROTATION_H
#define SHIKIRI_APP_ROTATION_H

#include <stdint.h>

#include "shikiri/mirror/index.h"

/* Zeroed, nobody has been served. */
struct shk_rotation {
	struct shk_index tenants; /* name -> when it was last served */
	struct shk_index namespaces;
	uint64_t n_served;
};

struct shk_rotation_item {
	const char *tenant;
	const char *namespace_;
	int64_t checked_ms; /* within a namespace, the earliest goes first */
	void *subject;      /* the caller's */

	/* Private to the sort. */
	const char *group;
	size_t rank;
	uint64_t served;
	size_t index;
};

/* Puts the items in the order in which to serve them. Ties keep their order. */
void shk_rotation_sort(const struct shk_rotation *rotation, struct shk_rotation_item *items,
		       size_t n);
/* The item's tenant and namespace go last from now on. */
void shk_rotation_serve(struct shk_rotation *rotation, const struct shk_rotation_item *item);
void shk_rotation_fini(struct shk_rotation *rotation);

#endif
