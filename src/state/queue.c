#include "shikiri/state/queue.h"

#include <errno.h>
#include <stdlib.h>
#include <time.h>

#include "shikiri/base/lock.h"

void shk_queue_init(struct shk_queue *queue)
{
	pthread_condattr_t monotonic;

	*queue = (struct shk_queue){
	    .ring = calloc(SHK_QUEUE_MAX, sizeof(struct shk_command *)),
	};
	if (!queue->ring)
		abort();
	queue->replies_end = &queue->replies;
	if (pthread_mutex_init(&queue->lock, NULL) != 0 || pthread_condattr_init(&monotonic) != 0 ||
	    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC) != 0 ||
	    pthread_cond_init(&queue->filled, &monotonic) != 0)
		abort();
	(void)pthread_condattr_destroy(&monotonic); /* was initialized above */
}

static size_t count_objects(const struct shk_command *command)
{
	return command->kind == SHK_COMMAND_FACTS && command->facts ? command->facts->n : 0;
}

static struct shk_command *take_one(struct shk_queue *queue)
{
	struct shk_command *command = queue->replies;

	if (command) {
		queue->replies = command->next;
		if (!queue->replies)
			queue->replies_end = &queue->replies;
		command->next = NULL;
		return command;
	}
	if (queue->n == 0)
		return NULL;
	command = queue->ring[queue->first];
	queue->first = (queue->first + 1) % SHK_QUEUE_MAX;
	queue->n--;
	queue->n_objects -= count_objects(command);
	return command;
}

void shk_queue_fini(struct shk_queue *queue)
{
	struct shk_command *left = take_one(queue);

	for (; left; left = take_one(queue))
		shk_command_free(left);
	free(queue->ring);
	(void)pthread_cond_destroy(&queue->filled); /* nobody waits any more */
	(void)pthread_mutex_destroy(&queue->lock);
}

static bool stays_on_node(const struct shk_fact *fact)
{
	return fact->kind == SHK_KUBE_PODS && fact->op == SHK_FACT_PUT && fact->pod.node_name &&
	       !fact->pod.deleting && !shk_pod_is_ended(&fact->pod);
}

static bool is_confirmation(const struct shk_command *command)
{
	if (command->kind == SHK_COMMAND_REPLY)
		return command->reply.verb == SHK_KUBE_BIND &&
		       command->reply.outcome == SHK_KUBE_OK;
	if (command->kind != SHK_COMMAND_FACTS || !command->facts)
		return false;
	for (size_t i = 0; i < command->facts->n; i++) {
		if (!stays_on_node(&command->facts->items[i]))
			return false;
	}
	return true;
}

static enum shk_urgency urgency_of(const struct shk_command *command)
{
	if (command->kind == SHK_COMMAND_BIND)
		return SHK_URGENCY_BIND;
	return is_confirmation(command) ? SHK_URGENCY_CONFIRMATION : SHK_URGENCY_OTHER;
}

/* Signals after unlocking, or the taker would wake only to wait for the lock. */
static void announce_and_unlock(struct shk_queue *queue, const struct shk_command *command)
{
	enum shk_urgency urgency = urgency_of(command);
	bool wakes = urgency >= queue->awaited;

	if (urgency > queue->urgency)
		queue->urgency = urgency;
	shk_unlock(&queue->lock);
	if (wakes)
		(void)pthread_cond_signal(&queue->filled); /* can't fail on a valid one */
}

enum shk_queue_result shk_queue_put(struct shk_queue *queue, struct shk_command *command)
{
	size_t max = command->kind == SHK_COMMAND_FACTS ? SHK_QUEUE_FACTS : SHK_QUEUE_MAX;
	enum shk_queue_result result = SHK_QUEUE_TAKEN;

	shk_lock(&queue->lock);
	if (queue->is_stopping)
		result = SHK_QUEUE_IS_STOPPING;
	else if (queue->n >= max ||
		 (count_objects(command) > 0 && queue->n_objects >= SHK_QUEUE_OBJECTS))
		result = SHK_QUEUE_IS_FULL;
	if (result != SHK_QUEUE_TAKEN) {
		shk_unlock(&queue->lock);
		return result;
	}
	queue->ring[(queue->first + queue->n) % SHK_QUEUE_MAX] = command;
	queue->n++;
	queue->n_objects += count_objects(command);
	announce_and_unlock(queue, command);
	return result;
}

void shk_queue_reply(struct shk_queue *queue, struct shk_command *command)
{
	shk_lock(&queue->lock);
	command->next = NULL;
	*queue->replies_end = command;
	queue->replies_end = &command->next;
	announce_and_unlock(queue, command);
}

void shk_queue_stop(struct shk_queue *queue)
{
	shk_lock(&queue->lock);
	queue->is_stopping = true;
	(void)pthread_cond_signal(&queue->filled); /* can't fail on a valid one */
	shk_unlock(&queue->lock);
}

static struct timespec deadline_after(int64_t ms)
{
	struct timespec at;

	if (clock_gettime(CLOCK_MONOTONIC, &at) != 0)
		abort();
	at.tv_sec += (time_t)(ms / 1000);
	at.tv_nsec += (long)(ms % 1000) * 1000000;
	if (at.tv_nsec >= 1000000000) {
		at.tv_nsec -= 1000000000;
		at.tv_sec++;
	}
	return at;
}

void shk_queue_gather(struct shk_queue *queue, enum shk_urgency awaited, int64_t wait_ms)
{
	struct timespec deadline = deadline_after(wait_ms);
	int waited = 0;

	shk_lock(&queue->lock);
	queue->awaited = awaited;
	while (queue->urgency < awaited && !queue->is_stopping && waited != ETIMEDOUT)
		waited = pthread_cond_timedwait(&queue->filled, &queue->lock, &deadline);
	queue->awaited = SHK_URGENCY_CONFIRMATION;
	shk_unlock(&queue->lock);
}

size_t shk_queue_take(struct shk_queue *queue, struct shk_command **batch, size_t max,
		      int64_t wait_ms, bool *ret_over)
{
	struct timespec deadline = deadline_after(wait_ms);
	struct shk_command *command;
	size_t n = 0;
	int waited = 0;

	shk_lock(&queue->lock);
	while (queue->n == 0 && !queue->replies && !queue->is_stopping && wait_ms > 0 &&
	       waited != ETIMEDOUT)
		waited = pthread_cond_timedwait(&queue->filled, &queue->lock, &deadline);
	for (command = NULL; n < max; n++) {
		command = take_one(queue);
		if (!command)
			break;
		batch[n] = command;
	}
	if (queue->n == 0 && !queue->replies)
		queue->urgency = SHK_URGENCY_CONFIRMATION;
	*ret_over = queue->is_stopping && n == 0;
	shk_unlock(&queue->lock);
	return n;
}
