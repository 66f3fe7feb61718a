/* hours.h - what was used for a while, added up without losing a part, and the periods that
 * accounts are about. Pure. */
#ifndef SHIKIRI_BASE_HOURS_H
#define SHIKIRI_BASE_HOURS_H

#include <stddef.h>
#include <stdint.h>

/* An amount times seconds: whole units, and the rest in parts (units.h), which is less than one. */
struct shk_hours {
	int64_t units;
	int64_t rest;
};

/* parts and seconds are 0 or more. A sum that would overflow stays at the top. */
void shk_hours_add(struct shk_hours *sum, int64_t parts, int64_t seconds);
void shk_hours_join(struct shk_hours *sum, const struct shk_hours *other);
/* Stops at zero. */
void shk_hours_subtract(struct shk_hours *sum, const struct shk_hours *other);
int shk_hours_compare(const struct shk_hours *a, const struct shk_hours *b); /* as of numbers */
/* In hundredths of whole, cut off: 100 and more only when all of it is used. */
int64_t shk_hours_percent(const struct shk_hours *used, const struct shk_hours *whole);
/* In hours, rounded half up to three decimals ("12.5"). buf >= 32. */
const char *shk_hours_print(const struct shk_hours *sum, char *buf, size_t size);
/* Adds item to *running, and prints by how much that raised the rounded sum. What is printed for a
 * series of items thus adds up exactly to what is printed for their sum. */
const char *shk_hours_print_item(struct shk_hours *running, const struct shk_hours *item, char *buf,
				 size_t size);

/* Wall clock; the first second is in it, the last one isn't. */
struct shk_period {
	int64_t from_s;
	int64_t to_s;
};

/* So many seconds of from_s..to_s lie in the period. What ran for longer than ten years was counted
 * by a wrong clock: only the last ten are looked at. */
int64_t shk_period_share(const struct shk_period *period, int64_t from_s, int64_t to_s);
/* The time itself if it lies in the period, or else the period's nearer end. */
int64_t shk_period_clamp(struct shk_period period, int64_t at_s);
/* The calendar month, and the week from Monday on, that a time lies in; UTC. */
struct shk_period shk_period_month(int64_t at_s);
struct shk_period shk_period_week(int64_t at_s);

#define SHK_DAY_S INT64_C(86400)

#endif
