#include "shikiri/base/meter.h"

#include "shikiri/base/units.h"

static const enum shk_calendar calendars[SHK_CALENDARS] = {SHK_CALENDAR_MONTH, SHK_CALENDAR_WEEK};

const char *shk_calendar_name(enum shk_calendar calendar)
{
	static const char *const names[] = {
	    [SHK_CALENDAR_NONE] = "", [SHK_CALENDAR_MONTH] = "month", [SHK_CALENDAR_WEEK] = "week"};

	return names[calendar];
}

struct shk_period shk_calendar_period(enum shk_calendar calendar, int64_t at_s)
{
	return calendar == SHK_CALENDAR_WEEK ? shk_period_week(at_s) : shk_period_month(at_s);
}

struct shk_hours shk_meter_read(const struct shk_meter *meter, enum shk_calendar calendar,
				int64_t now_s)
{
	struct shk_period period = shk_calendar_period(calendar, now_s);
	struct shk_hours used = {0, 0};

	if (meter->at_s >= period.from_s)
		used = meter->used[calendar - 1];
	shk_hours_add(&used, meter->rate, shk_period_share(&period, meter->at_s, now_s));
	return used;
}

void shk_meter_run(struct shk_meter *meter, int64_t now_s)
{
	if (now_s <= meter->at_s)
		return; /* a clock that was put back: what was used stays used */
	for (int i = 0; i < SHK_CALENDARS; i++)
		meter->used[i] = shk_meter_read(meter, calendars[i], now_s);
	meter->at_s = now_s;
}

void shk_meter_start(struct shk_meter *meter, int64_t parts, int64_t since_s, int64_t now_s)
{
	shk_meter_run(meter, now_s);
	for (int i = 0; i < SHK_CALENDARS; i++) {
		struct shk_period period = shk_calendar_period(calendars[i], meter->at_s);

		shk_hours_add(&meter->used[i], parts, shk_period_share(&period, since_s, now_s));
	}
	meter->rate = shk_add_saturated(meter->rate, parts);
}

void shk_meter_stop(struct shk_meter *meter, int64_t parts, int64_t now_s)
{
	shk_meter_run(meter, now_s);
	meter->rate -= parts < meter->rate ? parts : meter->rate;
}

void shk_meter_refund(struct shk_meter *meter, int64_t parts, int64_t since_s, int64_t now_s)
{
	shk_meter_run(meter, now_s);
	for (int i = 0; since_s < now_s && i < SHK_CALENDARS; i++) {
		struct shk_period period = shk_calendar_period(calendars[i], meter->at_s);
		struct shk_hours unused = {0, 0};

		shk_hours_add(&unused, parts, shk_period_share(&period, since_s, now_s));
		shk_hours_subtract(&meter->used[i], &unused);
	}
}

void shk_meter_credit(struct shk_meter *meter, enum shk_calendar calendar,
		      const struct shk_hours *used)
{
	shk_hours_join(&meter->used[calendar - 1], used);
}

bool shk_meter_is_still(const struct shk_meter *meter)
{
	const struct shk_hours nothing = {0, 0};
	bool is_still = meter->rate == 0;

	for (int i = 0; i < SHK_CALENDARS; i++)
		is_still = is_still && shk_hours_compare(&meter->used[i], &nothing) == 0;
	return is_still;
}
