/* lock.h - a mutex and a condition that can't fail but by our own mistake, and then abort. */
#ifndef SHIKIRI_BASE_LOCK_H
#define SHIKIRI_BASE_LOCK_H

#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <time.h>

static inline void shk_lock(pthread_mutex_t *mutex)
{
	if (pthread_mutex_lock(mutex) != 0)
		abort();
}

static inline void shk_unlock(pthread_mutex_t *mutex)
{
	if (pthread_mutex_unlock(mutex) != 0)
		abort();
}

#ifndef __APPLE__ /* it has no pthread_condattr_setclock, and only shikirid waits */
/* For shk_condition_wait. */
static inline void shk_condition_init(pthread_cond_t *condition)
{
	pthread_condattr_t monotonic;

	if (pthread_condattr_init(&monotonic) != 0 ||
	    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC) != 0 ||
	    pthread_cond_init(condition, &monotonic) != 0)
		abort();
	(void)pthread_condattr_destroy(&monotonic);
}

/* Under the mutex; so long at most, and perhaps less. */
static inline void shk_condition_wait(pthread_cond_t *condition, pthread_mutex_t *mutex,
				      int64_t most_ms)
{
	struct timespec until = {0};

	(void)clock_gettime(CLOCK_MONOTONIC, &until); /* can't fail for this clock */
	until.tv_sec += most_ms / 1000;
	until.tv_nsec += most_ms % 1000 * 1000000;
	if (until.tv_nsec >= 1000000000) {
		until.tv_nsec -= 1000000000;
		until.tv_sec++;
	}
	(void)pthread_cond_timedwait(condition, mutex, &until); /* that it is late is no failure */
}
#endif

#endif
