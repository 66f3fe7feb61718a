/* tenant_quota.h - reads the quota of a stored Tenant, and skips the rest, which may be large. */
#ifndef SHIKIRI_WIRE_TENANT_QUOTA_H
#define SHIKIRI_WIRE_TENANT_QUOTA_H

#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"
#include "shikiri/core/tenancy.h"

/* The tenant has only its name and quota, in arena. false: the text is no Tenant. */
bool shk_tenant_decode_quota(struct shk_sv canonical, struct shk_arena *arena,
			     struct shk_tenant *ret_tenant);

#endif
