/* edition.h - what handlers may read of an edition. Results are borrowed from it. */
#ifndef SHIKIRI_APP_EDITION_H
#define SHIKIRI_APP_EDITION_H

#include "shikiri/base/map.h"
#include "shikiri/core/view.h"

struct shk_edition; /* opaque */

const struct shk_view *shk_service_view(const struct shk_edition *edition);
/* The subtenants that have a running or Pending pod, recent usage or an override. They are sorted
 * by name, and made in arena. is_wanted is asked for each tenant that has subtenants. */
const struct shk_tenant **
shk_service_subtenants(const struct shk_edition *edition,
		       bool (*is_wanted)(void *context, const char *tenant), void *context,
		       struct shk_arena *arena, size_t *ret_n);

/* Pending GPU pods without a scheduling gate, by tenant. */
struct shk_pending_counts {
	struct shk_map index; /* of the arrays, by tenant */
	const char **tenants;
	int64_t *pods;
};

struct shk_pending_counts shk_service_pending_counts(const struct shk_edition *edition,
						     struct shk_arena *arena);
/* Why the --apply files were not applied, or "". */
const char *shk_service_apply_conflict(const struct shk_edition *edition);
/* NULL if the pod has no live allocation. */
const struct shk_alloc *shk_service_holding(const struct shk_edition *edition, const char *uid);
/* All live allocations, sorted by UID. The array is in arena. */
const struct shk_alloc *const *shk_service_holdings(const struct shk_edition *edition,
						    struct shk_arena *arena, size_t *ret_n);
/* When a force-deleted pod's allocation expires, or SHK_UNTIL_READY; 0 for other pods. */
int64_t shk_service_until(const struct shk_edition *edition, const char *uid);
/* Why the allocation's pod is terminating, or NONE if it is not. */
enum shk_end_reason shk_service_terminating(const struct shk_edition *edition,
					    const struct shk_alloc *alloc);
/* Whether a custom resource owns the tenant, so that the API cannot change it. */
bool shk_service_is_tenant_owned(const struct shk_edition *edition, const char *tenant);
/* The event that last changed a node, by the node's index in the view. */
uint64_t shk_service_node_event(const struct shk_edition *edition, size_t index);
/* Whether no node was added or deleted after the event, and every allocation since has had its
 * node. */
bool shk_service_has_same_nodes(const struct shk_edition *edition, uint64_t event);

#endif
