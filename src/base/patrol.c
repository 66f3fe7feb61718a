#include "shikiri/base/patrol.h"

#include <pthread.h>
#include <stdlib.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/thread.h"

struct shk_patrol {
	const char *name;
	struct shk_news *news;
	int pause_ms;
	int64_t (*look)(void *context);
	void *context;
	pthread_t thread;
	pthread_mutex_t lock;
	pthread_cond_t stopped;
	bool is_stopping; /* under the lock */
};

static void rest(struct shk_patrol *patrol)
{
	int64_t until_ms = shk_clock_boot_ms() + patrol->pause_ms;
	int64_t left_ms = patrol->pause_ms;

	shk_lock(&patrol->lock);
	while (!patrol->is_stopping && left_ms > 0) {
		shk_condition_wait(&patrol->stopped, &patrol->lock, left_ms);
		left_ms = until_ms - shk_clock_boot_ms();
	}
	shk_unlock(&patrol->lock);
}

/* The last change before it was seen that the patrol goes on: whoever stops it makes another. */
static bool goes_on(struct shk_patrol *patrol, uint64_t *ret_last)
{
	bool is_stopping;

	*ret_last = shk_news_get(patrol->news).last;
	shk_lock(&patrol->lock);
	is_stopping = patrol->is_stopping;
	shk_unlock(&patrol->lock);
	return !is_stopping;
}

static void *patrol_main(void *context)
{
	struct shk_patrol *patrol = context;
	uint64_t last;

	shk_thread_set_name(patrol->name);
	while (goes_on(patrol, &last)) {
		int64_t next_ms = patrol->look(patrol->context);

		rest(patrol);
		shk_news_wait(patrol->news, last, next_ms);
	}
	return NULL;
}

struct shk_patrol *shk_patrol_new(const char *name, struct shk_news *news, int pause_ms,
				  int64_t (*look)(void *context), void *context)
{
	struct shk_patrol *patrol = calloc(1, sizeof *patrol);

	if (!patrol)
		abort();
	patrol->name = name;
	patrol->news = news;
	patrol->pause_ms = pause_ms;
	patrol->look = look;
	patrol->context = context;
	shk_condition_init(&patrol->stopped);
	if (pthread_mutex_init(&patrol->lock, NULL) != 0 ||
	    pthread_create(&patrol->thread, NULL, patrol_main, patrol) != 0)
		abort();
	return patrol;
}

void shk_patrol_free(struct shk_patrol *patrol)
{
	if (!patrol)
		return;
	shk_lock(&patrol->lock);
	patrol->is_stopping = true;
	shk_unlock(&patrol->lock);
	(void)pthread_cond_signal(&patrol->stopped); /* can't fail */
	shk_news_tell(patrol->news, 0);
	if (pthread_join(patrol->thread, NULL) != 0)
		abort();
	(void)pthread_cond_destroy(&patrol->stopped);
	(void)pthread_mutex_destroy(&patrol->lock);
	free(patrol);
}
