#include "shikiri/base/clock.h"

#include <stdlib.h>
#include <time.h>

#ifdef __APPLE__
#define CLOCK_BOOTTIME CLOCK_MONOTONIC /* which counts suspended time there */
#endif

static struct timespec now(clockid_t clock)
{
	struct timespec time;

	if (clock_gettime(clock, &time) != 0)
		abort();
	return time;
}

static int64_t in_us(struct timespec time)
{
	return (int64_t)time.tv_sec * 1000000 + time.tv_nsec / 1000;
}

int64_t shk_clock_wall_s(void)
{
	return now(CLOCK_REALTIME).tv_sec;
}

int64_t shk_clock_wall_us(void)
{
	return in_us(now(CLOCK_REALTIME));
}

int64_t shk_clock_boot_ms(void)
{
	return shk_clock_boot_us() / 1000;
}

/* It counts suspended time, so a deadline passes while a machine sleeps. */
int64_t shk_clock_boot_us(void)
{
	return in_us(now(CLOCK_BOOTTIME));
}

int64_t shk_clock_thread_us(void)
{
	return in_us(now(CLOCK_THREAD_CPUTIME_ID));
}
