#include "shikiri/core/fair_share.h"

#include "shikiri/base/units.h"

static bool has_guarantee(const struct shk_tenant *tenant)
{
	for (size_t i = 0; tenant && i < tenant->n_quota; i++) {
		if (tenant->quota[i].has_guaranteed)
			return true;
	}
	return false;
}

int64_t shk_fair_share_weight_micro(const struct shk_tenant *tenant)
{
	return tenant && tenant->weight_micro > 0 ? tenant->weight_micro : 1000000;
}

struct shk_fair_share shk_fair_share_of(const struct shk_view *view, const char *tenant,
					int64_t now_s)
{
	const struct shk_tenant *document = shk_tenancy_tenant(view->tenancy, tenant);
	const struct shk_account account =
	    shk_books_get(view->books, tenant, shk_unit_names[SHK_UNIT_GPU_EQUIVALENTS]);
	int64_t parts = has_guarantee(document) ? account.borrowed : account.used;

	(void)now_s;
	return (struct shk_fair_share){
	    .borrowed = (double)parts / (double)SHK_PARTS,
	    .weight = (double)shk_fair_share_weight_micro(document) / 1e6,
	};
}
