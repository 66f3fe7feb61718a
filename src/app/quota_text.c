#include "quota_text.h"

#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/core/quota.h"

#define MOST_UNITS ((size_t)8)

struct shk_quota_amounts shk_quota_amounts_of(const struct shk_view *view,
					      const struct shk_tenant *tenant,
					      const struct shk_quota_entry *entry, int64_t now_s)
{
	const struct shk_limit limit = shk_limit_stated(view, tenant, entry, now_s);
	struct shk_quota_amounts amounts = {.guaranteed = "-", .ceiling = "-"};

	(void)shk_parts_print(shk_books_get(view->books, tenant->name, entry->unit).used,
			      amounts.used, sizeof amounts.used);
	if (limit.has_guaranteed)
		(void)shk_parts_print(limit.guaranteed, amounts.guaranteed,
				      sizeof amounts.guaranteed);
	if (!limit.unlimited)
		(void)shk_parts_print(limit.ceiling, amounts.ceiling, sizeof amounts.ceiling);
	return amounts;
}

const char *shk_quota_short_unit(const char *unit)
{
	if (strcmp(unit, shk_unit_names[SHK_UNIT_GPU_EQUIVALENTS]) == 0)
		return "total";
	return shk_str_starts(unit, SHK_RESOURCE_PREFIX) ? unit + strlen(SHK_RESOURCE_PREFIX)
							 : unit;
}

const char *shk_quota_column(const struct shk_view *view, const struct shk_tenant *tenant,
			     int64_t now_s, struct shk_arena *arena)
{
	const char *text = tenant->n_quota > 0 ? "" : "no limits";

	for (size_t i = 0; i < tenant->n_quota && i < MOST_UNITS; i++) {
		const struct shk_quota_amounts amounts =
		    shk_quota_amounts_of(view, tenant, &tenant->quota[i], now_s);

		text = shk_arena_printf(arena, "%s%s%s %s/%s/%s", text, i > 0 ? ", " : "",
					shk_quota_short_unit(tenant->quota[i].unit), amounts.used,
					amounts.guaranteed, amounts.ceiling);
	}
	if (tenant->n_quota > MOST_UNITS)
		return shk_arena_printf(arena, "%s and %zu more", text,
					tenant->n_quota - MOST_UNITS);
	return text;
}
