/* threads.c - the daemon's clock and threads, in virtual time and in one thread.
 *
 * This file takes the place of base/clock.c, base/patrol.c and base/uuid.c. */
#include <assert.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/patrol.h"
#include "shikiri/base/uuid.h"
#include "shikiri/state/queue.h"
#include "world.h"
#include "wrap.h"

#define BOOT_MS     INT64_C(100000000)
#define MAX_PATROLS 8
/* Polling costs most of a scene, so a thread that polls slows down while nothing happens. Reclaim
 * takes 5 s without a step for a stall. */
#define SLOWEST_STEP_MS 4900
#define SLOWEST_POLL_MS 10000

struct shk_patrol {
	int64_t (*look)(void *context); /* NULL: the slot is free */
	void *context;
	struct shk_news *news;
	uint64_t known;
	int pause_ms;
	int rested_ms;
	int wake_ms;
	bool steps; /* the reclaimer */
};

static struct shk_patrol patrols[MAX_PATROLS];

static struct {
	void *(*main)(void *context); /* NULL: it does not run */
	void *context;
	struct shk_queue *queue;
	int wake_ms;
} state_thread;

/* --- clocks ----------------------------------------------------------------------------------- */

int64_t shk_clock_wall_s(void)
{
	return EPOCH_S + world.now_ms / SECOND;
}

int64_t shk_clock_wall_us(void)
{
	return (EPOCH_S * SECOND + world.now_ms) * 1000;
}

int64_t shk_clock_boot_ms(void)
{
	return BOOT_MS + world.now_ms;
}

int64_t shk_clock_boot_us(void)
{
	return shk_clock_boot_ms() * 1000;
}

int64_t shk_clock_thread_us(void)
{
	return 0;
}

void shk_uuid(char ret_text[37])
{
	(void)snprintf(ret_text, 37, "%08x-0000-4000-8000-000000000000", (unsigned)++world.last_id);
}

static int next_poll_ms(int period_ms)
{
	int slowest_ms = period_ms < SECOND ? SLOWEST_STEP_MS : SLOWEST_POLL_MS;

	return world.now_ms +
	       later(period_ms, earlier(2 * (world.now_ms - world.active_ms), slowest_ms));
}

/* --- patrols ---------------------------------------------------------------------------------- */

struct shk_patrol *shk_patrol_new(const char *name, struct shk_news *news, int pause_ms,
				  int64_t (*look)(void *context), void *context)
{
	struct shk_patrol *patrol = patrols;

	/* The world has no telemetry, and what the publisher writes affects no scheduling. */
	if (strcmp(name, "monitor") == 0 || strcmp(name, "publisher") == 0)
		return NULL;
	while (patrol->look)
		patrol++;
	assert(patrol < patrols + MAX_PATROLS);
	*patrol = (struct shk_patrol){
	    .look = look, .context = context, .news = news, .pause_ms = later(pause_ms, 1)};
	patrol->steps = strcmp(name, "reclaimer") == 0;
	return patrol;
}

void shk_patrol_free(struct shk_patrol *patrol)
{
	if (patrol)
		patrol->look = NULL;
}

static int patrol_due_ms(const struct shk_patrol *patrol)
{
	if (!patrol->look)
		return NEVER;
	return shk_news_get(patrol->news).last != patrol->known ? patrol->rested_ms
								: patrol->wake_ms;
}

/* A thread polls if it asks to look again at once or in a second. Other times are deadlines. */
static void run_patrol(struct shk_patrol *patrol)
{
	int64_t wait_ms;

	patrol->known = shk_news_get(patrol->news).last;
	wait_ms = patrol->look(patrol->context) - shk_clock_boot_ms();
	patrol->rested_ms = world.now_ms + patrol->pause_ms;
	if (wait_ms <= 0 || wait_ms == SECOND)
		patrol->wake_ms = next_poll_ms(wait_ms > 0 ? SECOND : patrol->pause_ms);
	else if (wait_ms < NEVER - world.now_ms)
		patrol->wake_ms = later(world.now_ms + (int)wait_ms, patrol->rested_ms);
	else
		patrol->wake_ms = NEVER;
	if (patrol->steps)
		patrol->wake_ms = earlier(patrol->wake_ms, world.now_ms + SLOWEST_STEP_MS);
}

/* --- the state thread ------------------------------------------------------------------------- */

/* Its main function returns whenever it would wait, and is called again when there is work. */
WRAP(size_t, shk_queue_take, struct shk_queue *queue, struct shk_command **batch, size_t max,
     int64_t wait_ms, bool *ret_over)
{
	size_t n = REAL(shk_queue_take)(queue, batch, max, 0, ret_over);

	state_thread.queue = queue;
	state_thread.wake_ms = next_poll_ms(later((int)wait_ms, 200));
	*ret_over = n == 0;
	return n;
}

WRAP(void, shk_queue_gather, struct shk_queue *, enum shk_urgency, int64_t)
{
}

WRAP(int, pthread_create, pthread_t *thread, const pthread_attr_t *, void *(*start)(void *),
     void *context)
{
	*thread = pthread_self();
	assert(!state_thread.main);
	state_thread.main = start;
	state_thread.context = context;
	state_thread.queue = NULL;
	return 0;
}

WRAP(int, pthread_join, pthread_t, void **)
{
	(void)state_thread.main(state_thread.context);
	state_thread.main = NULL;
	return 0;
}

/* A patrol waits for the answer to a command, which may wait for the API server. */
WRAP(int, sem_wait, sem_t *semaphore)
{
	do {
		(void)state_thread.main(state_thread.context);
		if (sem_trywait(semaphore) == 0)
			return 0;
	} while (api_answer_requests());
	return -1;
}

/* These two only cost time. */
WRAP(int, prctl, int, ...)
{
	return 0;
}

WRAP(int, malloc_trim, size_t)
{
	return 0;
}

static int state_due_ms(void)
{
	const struct shk_queue *queue = state_thread.queue;

	if (!state_thread.main)
		return NEVER;
	return !queue || queue->n > 0 || queue->replies ? world.now_ms : state_thread.wake_ms;
}

void threads_step(void)
{
	if (state_due_ms() <= world.now_ms)
		(void)state_thread.main(state_thread.context);
	for (int i = 0; i < MAX_PATROLS; i++) {
		if (patrol_due_ms(&patrols[i]) <= world.now_ms)
			run_patrol(&patrols[i]);
	}
}

int threads_next_ms(void)
{
	int next_ms = state_due_ms();

	for (int i = 0; i < MAX_PATROLS; i++)
		next_ms = earlier(next_ms, patrol_due_ms(&patrols[i]));
	return next_ms;
}
