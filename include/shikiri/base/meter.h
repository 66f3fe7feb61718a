/* meter.h - how much has been used since the month and the week began, known at any time without
 * asking anybody: what was used up to a moment, and how much is in use from then on. Pure. */
#ifndef SHIKIRI_BASE_METER_H
#define SHIKIRI_BASE_METER_H

#include "shikiri/base/hours.h"

enum shk_calendar { SHK_CALENDAR_NONE = 0, SHK_CALENDAR_MONTH, SHK_CALENDAR_WEEK };
#define SHK_CALENDARS 2

const char *shk_calendar_name(enum shk_calendar calendar); /* "month", "week", "" */
/* The month or week that a time lies in; not of NONE. */
struct shk_period shk_calendar_period(enum shk_calendar calendar, int64_t at_s);

/* Zeroed, nothing was ever used. */
struct shk_meter {
	int64_t at_s;
	int64_t rate;                         /* parts that are in use from at_s on */
	struct shk_hours used[SHK_CALENDARS]; /* in the month and in the week of at_s, up to then */
};

/* From now on these parts are in use, and have been since since_s. */
void shk_meter_start(struct shk_meter *meter, int64_t parts, int64_t since_s, int64_t now_s);
void shk_meter_stop(struct shk_meter *meter, int64_t parts, int64_t now_s);
/* These parts were counted from since_s until now, but were not in use. */
void shk_meter_refund(struct shk_meter *meter, int64_t parts, int64_t since_s, int64_t now_s);
/* What was used in the running period by what isn't in use any more. */
void shk_meter_credit(struct shk_meter *meter, enum shk_calendar calendar,
		      const struct shk_hours *used);
/* Of the period that now_s lies in, which isn't before the last change. */
struct shk_hours shk_meter_read(const struct shk_meter *meter, enum shk_calendar calendar,
				int64_t now_s);
/* Forgets the periods that are over. */
void shk_meter_run(struct shk_meter *meter, int64_t now_s);
/* Nothing is in use, and nothing was in the running periods. */
bool shk_meter_is_still(const struct shk_meter *meter);

#endif
