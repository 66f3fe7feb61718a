#include "shikiri/core/fair_share.h"

#include "shikiri/base/units.h"

#define HALF_LIVES_KEPT 10 /* older borrowing weighs less than 0.1 % */
#define LN_2            0.6931471805599453

bool shk_fair_share_has_guarantee(const struct shk_tenant *tenant)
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

/* 2 ^ -(age / half-life), from its series: the core does not link libm. A negative age, after the
 * clock was set back, counts as none. */
static double decay(int64_t age_s, int64_t half_life_ms)
{
	double half_lives = age_s > 0 ? (double)age_s * 1000 / (double)half_life_ms : 0;
	double exponent;
	double sum = 1;

	if (half_lives >= 63)
		return 0;
	exponent = (half_lives - (int)half_lives) * LN_2;
	for (int k = 16; k > 0; k--)
		sum = 1 - sum * exponent / k;
	return sum / (double)(INT64_C(1) << (int)half_lives);
}

static double average_at(const struct shk_borrowing *borrowing, int64_t now_s)
{
	double kept;

	if (borrowing->half_life_ms == 0)
		return 0;
	kept = decay(now_s - borrowing->at_s, borrowing->half_life_ms);
	return borrowing->average * kept + (double)borrowing->parts * (1 - kept);
}

static int64_t borrowed_parts(const struct shk_books *books, const struct shk_books_tenant *tenant,
			      const struct shk_tenant *document)
{
	const struct shk_measure measure =
	    shk_measure_read(shk_unit_names[SHK_UNIT_GPU_EQUIVALENTS]);
	const struct shk_account account = shk_books_sum(books, tenant, &measure);

	return shk_fair_share_has_guarantee(document) ? account.borrowed : account.used;
}

static struct shk_fair_share share_in(const struct shk_books *books, const char *tenant,
				      const struct shk_tenant *document, int64_t now_s)
{
	const struct shk_books_tenant *found = shk_books_tenant(books, tenant);

	return (struct shk_fair_share){
	    .borrowed = (double)borrowed_parts(books, found, document) / (double)SHK_PARTS,
	    .recent = found ? average_at(&found->spent.borrowing, now_s) / (double)SHK_PARTS : 0,
	    .weight = (double)shk_fair_share_weight_micro(document) / 1e6,
	};
}

struct shk_fair_share shk_fair_share_of(const struct shk_view *view, const char *tenant,
					int64_t now_s)
{
	return share_in(view->books, tenant, shk_tenancy_tenant(view->tenancy, tenant), now_s);
}

struct shk_fair_share shk_fair_share_of_subtenant(const struct shk_view *view,
						  const struct shk_tenant *subtenant, int64_t now_s)
{
	return share_in(shk_books_of(view->books, subtenant->name), subtenant->name, subtenant,
			now_s);
}

double shk_present_share(const struct shk_view *view, const char *tenant, int64_t parts)
{
	const struct shk_tenant *document = shk_tenancy_tenant(view->tenancy, tenant);
	int64_t borrowed =
	    borrowed_parts(view->books, shk_books_tenant(view->books, tenant), document);

	return ((double)borrowed + (double)parts) / (double)shk_fair_share_weight_micro(document);
}

int64_t shk_alloc_borrowed_parts(const struct shk_view *view, const struct shk_alloc *alloc)
{
	bool borrows =
	    alloc->quota_class == SHK_CLASS_BORROWED ||
	    !shk_fair_share_has_guarantee(shk_tenancy_tenant(view->tenancy, alloc->tenant));

	return borrows ? alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS] : 0;
}

/* --- history -------------------------------------------------------------------------------- */

int64_t shk_borrowing_horizon_s(const struct shk_policy *policy)
{
	return (HALF_LIVES_KEPT * policy->queue.half_life_ms + 999) / 1000;
}

static void record(struct shk_borrowing *borrowing, const struct shk_policy *policy, int64_t parts,
		   int64_t now_s)
{
	int64_t half_life_ms = policy->queue.half_life_ms;

	if (parts != borrowing->parts || half_life_ms != borrowing->half_life_ms)
		*borrowing = (struct shk_borrowing){.average = average_at(borrowing, now_s),
						    .parts = parts,
						    .at_s = now_s,
						    .half_life_ms = half_life_ms};
	if (half_life_ms == 0 ||
	    (parts == 0 && now_s - borrowing->at_s > shk_borrowing_horizon_s(policy)))
		*borrowing = (struct shk_borrowing){.half_life_ms = half_life_ms};
}

void shk_borrowing_record(struct shk_books *books, const struct shk_view *view, int64_t now_s)
{
	for (size_t i = 0; i < books->n_tenants; i++) {
		struct shk_books_tenant *tenant = &books->tenants[i];
		const struct shk_tenant *document = shk_tenancy_tenant(view->tenancy, tenant->name);

		record(&tenant->spent.borrowing, view->policy,
		       borrowed_parts(books, tenant, document), now_s);
	}
}

void shk_borrowing_add(struct shk_borrowing *borrowing, const struct shk_policy *policy,
		       int64_t parts, struct shk_period period, int64_t now_s)
{
	int64_t half_life_ms = policy->queue.half_life_ms;

	borrowing->average += (double)parts * (decay(now_s - period.to_s, half_life_ms) -
					       decay(now_s - period.from_s, half_life_ms));
	borrowing->at_s = now_s;
	borrowing->half_life_ms = half_life_ms;
}
