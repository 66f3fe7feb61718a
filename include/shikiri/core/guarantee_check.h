/* guarantee_check.h - finds guarantees that the nodes in service may fail to deliver. Pure. */
#ifndef SHIKIRI_CORE_GUARANTEE_CHECK_H
#define SHIKIRI_CORE_GUARANTEE_CHECK_H

#include "shikiri/core/view.h"

enum shk_guarantee_risk {
	SHK_RISK_OVERCOMMIT,    /* the guarantees in one unit exceed its capacity */
	SHK_RISK_CROWDED,       /* they do not, but one exceeds what the other units leave */
	SHK_RISK_ISOLATION,     /* trust domains would have to share a shared pool or a node */
	SHK_RISK_NO_WHOLE_GPU,  /* what a tenant keeps could be slices or replicas */
	SHK_RISK_PLAIN_CEILING, /* under quota.protect: sameUnit, it can fill what others keep */
	SHK_RISK_OVERLAP,       /* its pods can take the only GPUs that another guarantee can use */
	SHK_RISK_CLOSURE,       /* pods can close the shared pool or node that a guarantee needs */
	SHK_RISK_POOL_SIZES,    /* trust domains compete for shared pools of different sizes */
};

struct shk_guarantee_warning {
	enum shk_guarantee_risk risk;
	const char *unit;
	const char *text; /* names no tenant but the one that it is about */
	bool is_blocking; /* a waiting tenant keeps GPUs under a guarantee that it concerns */
};

struct shk_guarantee_warnings {
	struct shk_guarantee_warning *items;
	size_t n;
	size_t cap;
};

struct shk_guarantee_scope {
	const struct shk_view *view;
	int64_t now_s;
	const struct shk_map *tenants; /* only what concerns these; NULL: all */
	const struct shk_map
	    *waiting; /* tenants with a blocked pod within its guarantee; or NULL */
};

/* The result is in arena and borrows from the view. Costs a pass over the nodes for each unit. */
struct shk_guarantee_warnings shk_guarantee_check(const struct shk_guarantee_scope *scope,
						  struct shk_arena *arena);

/* How the guarantees in the unit exceed its capacity, or NULL. With only_unlent, also NULL unless
 * their unlent parts alone do. */
const char *shk_guarantee_overcommit(const struct shk_view *view, int64_t now_s, const char *unit,
				     bool only_unlent, struct shk_arena *arena);

#endif
