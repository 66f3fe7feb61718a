/* quota_text.h - a tenant's quota as text, for kubectl. */
#ifndef SHIKIRI_APP_QUOTA_TEXT_H
#define SHIKIRI_APP_QUOTA_TEXT_H

#include "shikiri/core/view.h"

/* With active grants. */
struct shk_quota_amounts {
	char used[32];
	char guaranteed[32]; /* "-" if there is none */
	char ceiling[32];    /* "-" if it is unlimited */
};

/* tenant may be a subtenant. */
struct shk_quota_amounts shk_quota_amounts_of(const struct shk_view *view,
					      const struct shk_tenant *tenant,
					      const struct shk_quota_entry *entry, int64_t now_s);
/* Those of its first units, in arena: "total 5/-/16, gpu/H100 4/8/-". */
const char *shk_quota_column(const struct shk_view *view, const struct shk_tenant *tenant,
			     int64_t now_s, struct shk_arena *arena);
/* For columns: "nvidia.com/gpu" becomes "gpu". */
const char *shk_quota_short_unit(const char *unit);

#endif
