#include "shikiri/core/guarantee_total.h"

#include <stdckdint.h>

#include "shikiri/base/units.h"

int64_t shk_limit_lent(const struct shk_limit *limit)
{
	int64_t unused = limit->guaranteed - limit->used;

	if (unused <= 0)
		return 0;
	return unused < limit->lendable ? unused : limit->lendable;
}

/* The GPU-equivalents of one of the limit's devices, or 0. is_counted is by account of devices. */
static int64_t device_size(const struct shk_books *books, const struct shk_limit *limit,
			   bool *is_counted)
{
	size_t n;
	const struct shk_account *kinds =
	    shk_books_accounts(books, &books->devices, &limit->measure, &n);
	int64_t size = 0;

	for (size_t i = 0; i < n && limit->measure.unit == SHK_UNIT_COUNT; i++) {
		bool *mark = &is_counted[&kinds[i] - books->devices.accounts];

		if (kinds[i].used <= 0 ||
		    !shk_measure_covers(&limit->measure, books->names[kinds[i].model]))
			continue;
		if (*mark || (size > 0 && size != kinds[i].priority))
			return 0;
		*mark = true;
		size = kinds[i].priority;
	}
	return size;
}

static bool add_devices(int64_t *sum, int64_t parts, int64_t size)
{
	int64_t product;

	return !ckd_mul(&product, parts / SHK_PARTS, size) && !ckd_add(sum, *sum, product);
}

struct shk_guarantee_total shk_guarantee_total(const struct shk_books *books,
					       const struct shk_limit *limits, size_t n,
					       struct shk_arena *arena)
{
	bool *is_counted = SHK_NEW_ARRAY(arena, books->devices.n_accounts, bool);
	struct shk_guarantee_total total = {0};

	for (size_t i = 0; i < n; i++) {
		if (!limits[i].has_guaranteed)
			continue;

		int64_t size = device_size(books, &limits[i], is_counted);

		if (size == 0 || !add_devices(&total.guaranteed, limits[i].guaranteed, size) ||
		    !add_devices(&total.lent, shk_limit_lent(&limits[i]), size))
			return (struct shk_guarantee_total){0};
	}
	return total;
}
