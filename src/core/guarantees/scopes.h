/* scopes.h - how the devices that quota units cover relate to each other (private). */
#ifndef SHIKIRI_CORE_SCOPES_H
#define SHIKIRI_CORE_SCOPES_H

#include "shikiri/core/view.h"

static inline bool is_resource(const struct shk_measure *measure)
{
	return measure->unit == SHK_UNIT_COUNT;
}

/* Whether inner has the model and the pool that outer names. */
bool shk_scope_lies_within(const struct shk_measure *inner, const struct shk_measure *outer);
/* And also its resource. */
bool shk_scope_is_as_narrow(const struct shk_measure *inner, const struct shk_measure *outer);
/* Whether the ceiling may apply to some of the guarantee's devices, and not to all. */
bool shk_scope_limits_part(const struct shk_measure *ceiling, const struct shk_measure *guarantee);
/* Whether it covers unshared devices, and also replicas that a pod gets only by its annotation. */
bool shk_scope_hides_replicas(const struct shk_view *view, const struct shk_measure *measure);
/* The only resource of the account's model and node pool. NULL: they have several, or none. */
const char *shk_scope_sole_resource(const struct shk_books *books, const struct shk_account *group);
/* Whether the measure's resource shares a model and node pool with another resource. */
bool shk_scope_splits_group(const struct shk_books *books, const struct shk_measure *measure);

#endif
