#include "shikiri/base/hours.h"

#include <assert.h>
#include <stdckdint.h>
#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"

#define HOUR_S    INT64_C(3600)
#define MOST_DAYS INT64_C(3660)

static const struct shk_hours top = {INT64_MAX, 0};

/* --- sums ------------------------------------------------------------------------------------- */

void shk_hours_add(struct shk_hours *sum, int64_t parts, int64_t seconds)
{
	struct shk_hours more = top;
	int64_t product;

	/* Mostly it fits, and a year of pods has millions of sums. */
	if (!ckd_mul(&product, parts, seconds))
		more = (struct shk_hours){product / SHK_PARTS, product % SHK_PARTS};
	else if (shk_muldiv(parts, seconds, 1, SHK_PARTS, &more.units))
		/* Small, whatever the factors wrap around to. */
		more.rest = (int64_t)((uint64_t)parts * (uint64_t)seconds -
				      (uint64_t)more.units * (uint64_t)SHK_PARTS);
	shk_hours_join(sum, &more);
}

void shk_hours_join(struct shk_hours *sum, const struct shk_hours *other)
{
	int64_t rest = sum->rest + other->rest;

	sum->units = shk_add_saturated(sum->units, other->units);
	sum->units = shk_add_saturated(sum->units, rest / SHK_PARTS);
	sum->rest = rest % SHK_PARTS;
	if (sum->units == INT64_MAX)
		*sum = top;
}

void shk_hours_subtract(struct shk_hours *sum, const struct shk_hours *other)
{
	bool borrows = sum->rest < other->rest;

	sum->units -= other->units + borrows;
	sum->rest += (borrows ? SHK_PARTS : 0) - other->rest;
	if (sum->units < 0)
		*sum = (struct shk_hours){0, 0};
}

int shk_hours_compare(const struct shk_hours *a, const struct shk_hours *b)
{
	return a->units != b->units ? shk_compare(a->units, b->units)
				    : shk_compare(a->rest, b->rest);
}

int64_t shk_hours_percent(const struct shk_hours *used, const struct shk_hours *whole)
{
	int64_t percent = 0;

	if (whole->units == 0)
		return shk_hours_compare(used, whole) >= 0 ? 100 : 0;
	if (!shk_muldiv(used->units, 100, 1, whole->units, &percent))
		return INT64_MAX;
	if (shk_hours_compare(used, whole) >= 0)
		return percent > 100 ? percent : 100;
	return percent < 99 ? percent : 99;
}

static int64_t rounded_milli(const struct shk_hours *sum)
{
	int64_t milli = sum->units % HOUR_S * 1000 + sum->rest * 1000 / SHK_PARTS;

	return sum->units / HOUR_S * 1000 + (milli + HOUR_S / 2) / HOUR_S;
}

/* By hand, because a bill has up to a million numbers. */
static const char *print_milli(int64_t milli, char *buf, size_t size)
{
	char digits[24];
	size_t at = sizeof digits;
	int n_decimals = 3;

	for (; n_decimals > 0 && milli % 10 == 0; n_decimals--)
		milli /= 10;
	digits[--at] = '\0';
	for (int i = 0; milli > 0 || i <= n_decimals; i++, milli /= 10) {
		if (i > 0 && i == n_decimals)
			digits[--at] = '.';
		digits[--at] = (char)('0' + milli % 10);
	}
	assert(size >= sizeof digits);
	return memcpy(buf, &digits[at], sizeof digits - at);
}

const char *shk_hours_print(const struct shk_hours *sum, char *buf, size_t size)
{
	return print_milli(rounded_milli(sum), buf, size);
}

const char *shk_hours_print_item(struct shk_hours *running, const struct shk_hours *item, char *buf,
				 size_t size)
{
	int64_t before = rounded_milli(running);

	shk_hours_join(running, item);
	return print_milli(rounded_milli(running) - before, buf, size);
}

/* --- periods ---------------------------------------------------------------------------------- */

int64_t shk_period_share(const struct shk_period *period, int64_t from_s, int64_t to_s)
{
	if (to_s - from_s > MOST_DAYS * SHK_DAY_S)
		from_s = to_s - MOST_DAYS * SHK_DAY_S;
	if (from_s < period->from_s)
		from_s = period->from_s;
	if (to_s > period->to_s)
		to_s = period->to_s;
	return to_s > from_s ? to_s - from_s : 0;
}

int64_t shk_period_clamp(struct shk_period period, int64_t at_s)
{
	if (at_s < period.from_s)
		at_s = period.from_s;
	return at_s < period.to_s ? at_s : period.to_s;
}

/* The first second of the month. */
static int64_t month_of(int64_t at_s)
{
	char text[32];
	int64_t from_s = at_s;

	(void)shk_time_print(at_s, text, sizeof text);
	memcpy(strchr(text, 'T') - 2, "01T00:00:00Z", sizeof "01T00:00:00Z");
	(void)shk_time_parse(shk_sv(text), &from_s); /* as we wrote it */
	return from_s;
}

struct shk_period shk_period_month(int64_t at_s)
{
	int64_t from_s = month_of(at_s);

	return (struct shk_period){from_s, month_of(from_s + 31 * SHK_DAY_S)};
}

struct shk_period shk_period_week(int64_t at_s)
{
	const int64_t monday = 4 * SHK_DAY_S; /* 5 January 1970 */
	int64_t into = (at_s - monday) % (7 * SHK_DAY_S);
	int64_t from_s = at_s - into - (into < 0 ? 7 * SHK_DAY_S : 0);

	return (struct shk_period){from_s, from_s + 7 * SHK_DAY_S};
}
