/* classes.h - which of a tenant's allocations stand on its guarantee, and which are borrowed. Pure.
 *
 * Found anew whenever something changes that: a grant, a quota, the end of a pod, a dearer one that
 * comes. Charges stay. */
#ifndef SHIKIRI_CORE_CLASSES_H
#define SHIKIRI_CORE_CLASSES_H

#include "shikiri/core/view.h"

/* allocs: all live ones of the tenant, in any order; they are put into that in which they stand on
 * the guarantee, and the result is parallel to them then. tenant NULL: has no document, and no
 * limits. */
const enum shk_quota_class *shk_classes_find(const struct shk_view *view,
					     const struct shk_tenant *tenant, int64_t now_s,
					     const struct shk_alloc **allocs, size_t n,
					     struct shk_arena *arena);

/* Whether all have the same class, and the right one, as far as the books tell: then nobody has to
 * look at each. What is overdue they don't know. */
bool shk_classes_are_plain(const struct shk_view *view, const struct shk_tenant *tenant,
			   const char *name, int64_t now_s);

#endif
