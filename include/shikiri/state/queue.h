/* queue.h - what waits for the state thread: bounded, one taker.
 *
 * Commands of callers are refused when it is full. News are of two sorts: facts are offered again
 * by who has them, and leave room for callers; replies and ticks are always taken, as their number
 * is bounded by the requests that were sent. */
#ifndef SHIKIRI_STATE_QUEUE_H
#define SHIKIRI_STATE_QUEUE_H

#include <pthread.h>

#include "shikiri/state/command.h"

#define SHK_QUEUE_MAX   ((size_t)1024)
#define SHK_QUEUE_FACTS (SHK_QUEUE_MAX / 4 * 3) /* beyond it facts have to wait */
/* They also wait while this many objects are queued, which bounds the memory that a list takes. */
#define SHK_QUEUE_OBJECTS ((size_t)1024)

enum shk_urgency {
	/* An accepted Binding, or a watch event of a pod that stays on its node. */
	SHK_URGENCY_CONFIRMATION = 0,
	SHK_URGENCY_BIND,
	SHK_URGENCY_OTHER,
};

struct shk_queue {
	pthread_mutex_t lock; /* guards all */
	pthread_cond_t filled;
	struct shk_command **ring; /* SHK_QUEUE_MAX places */
	size_t first;
	size_t n;
	size_t n_objects;            /* in the facts among them */
	struct shk_command *replies; /* linked by next, oldest first */
	struct shk_command **replies_end;
	bool is_stopping;
	enum shk_urgency urgency; /* the highest since the queue was last empty */
	enum shk_urgency awaited; /* a lower one does not wake the taker */
};

enum shk_queue_result { SHK_QUEUE_TAKEN = 0, SHK_QUEUE_IS_FULL, SHK_QUEUE_IS_STOPPING };

void shk_queue_init(struct shk_queue *queue);
void shk_queue_fini(struct shk_queue *queue); /* what nobody took is forgotten */

/* Unless it is taken, the command stays the caller's. */
enum shk_queue_result shk_queue_put(struct shk_queue *queue,
				    struct shk_command *command) SHK_MUST_CHECK;
/* Takes a reply, whatever else waits. After _stop too: it is taken out and freed by _fini. */
void shk_queue_reply(struct shk_queue *queue, struct shk_command *command);
/* No further commands; those that wait are still taken. */
void shk_queue_stop(struct shk_queue *queue);

/* Waits at most wait_ms for a command of at least that urgency, so that the less urgent ones share
 * its transaction. */
void shk_queue_gather(struct shk_queue *queue, enum shk_urgency awaited, int64_t wait_ms);

/* At most max commands, replies first; waits at most wait_ms for the first. *ret_over: none are
 * left and none will come. */
size_t shk_queue_take(struct shk_queue *queue, struct shk_command **batch, size_t max,
		      int64_t wait_ms, bool *ret_over);

#endif
