/* limit_check.h - finds quota units, budgets and grants that cannot take effect. Pure. */
#ifndef SHIKIRI_CORE_LIMIT_CHECK_H
#define SHIKIRI_CORE_LIMIT_CHECK_H

#include "shikiri/core/view.h"

struct shk_limit_check {
	const char **warnings; /* each starts with "Kind/name: " */
	size_t n_warnings;
	size_t cap_warnings;
	const struct shk_view *view;
	struct shk_arena *arena;
	/* Each distinct pair of product and resource, on nodes in service or not. */
	struct shk_offering *offerings;
	size_t n_nodes_read;
	size_t n_offerings;
	size_t cap_offerings;
};

/* Everything is allocated in arena; view is borrowed. */
void shk_limit_check_init(struct shk_limit_check *check, const struct shk_view *view,
			  struct shk_arena *arena);
/* Adds the warnings about one tenant, which need not be in the view. */
void shk_limit_check_tenant(struct shk_limit_check *check, const struct shk_tenant *tenant);
/* The warnings about the view's tenants. */
struct shk_limit_check shk_limit_check_tenants(const struct shk_view *view,
					       struct shk_arena *arena);
/* Those, and the warnings about its grants that are active at now_s. */
struct shk_limit_check shk_limit_check_all(const struct shk_view *view, int64_t now_s,
					   struct shk_arena *arena);

/* The sorted GPU models in service that a limit in cost of this tenant or subtenant cannot count,
 * because they have no price. The array is allocated in arena. */
const char **shk_unpriced_models(const struct shk_view *view, const struct shk_tenant *tenant,
				 struct shk_arena *arena, size_t *ret_n);

/* Why all or part of the grant has no effect, or NULL. tenant NULL: it does not exist. */
const char *shk_grant_warning(const struct shk_grant *grant, const struct shk_tenant *tenant,
			      struct shk_arena *arena);

#endif
