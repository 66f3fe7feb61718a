#define _GNU_SOURCE /* POLLRDHUP */
#include "waiting.h"

#include <poll.h>
#include <pthread.h>
#include <stdlib.h>

#include <microhttpd.h>

#include "shikiri/base/lock.h"

struct shk_gate {
	pthread_mutex_t lock; /* guards everything here and in the waitings; held for moments */
	unsigned holders;     /* the edge, and each waiting */
	bool is_closed;
	struct shk_waiting *head; /* connections that are suspended */
};

struct shk_waiting {
	struct shk_answer answer; /* the service's until is_answered, then the exchange's */
	struct shk_gate *gate;
	struct MHD_Connection *connection;
	int fd; /* the connection's, or -1 */
	struct shk_waiting *prev;
	struct shk_waiting *next;
	unsigned holders;
	bool is_answered;
	bool is_resumed;
};

struct shk_gate *shk_gate_new(void)
{
	struct shk_gate *gate = calloc(1, sizeof *gate);

	if (!gate || pthread_mutex_init(&gate->lock, NULL) != 0)
		abort();
	gate->holders = 1;
	return gate;
}

void shk_gate_unref(struct shk_gate *gate)
{
	unsigned holders;

	if (!gate)
		return;
	shk_lock(&gate->lock);
	holders = --gate->holders;
	shk_unlock(&gate->lock);
	if (holders > 0)
		return;
	(void)pthread_mutex_destroy(&gate->lock);
	free(gate);
}

/* Under the lock: the connection exists as long as it is suspended. */
static void resume(struct shk_waiting *waiting)
{
	struct shk_gate *gate = waiting->gate;

	if (waiting->is_resumed)
		return;
	waiting->is_resumed = true;
	if (waiting->prev)
		waiting->prev->next = waiting->next;
	else
		gate->head = waiting->next;
	if (waiting->next)
		waiting->next->prev = waiting->prev;
	MHD_resume_connection(waiting->connection);
}

void shk_gate_close(struct shk_gate *gate)
{
	shk_lock(&gate->lock);
	gate->is_closed = true;
	while (gate->head)
		resume(gate->head);
	shk_unlock(&gate->lock);
}

/* Returns whether this was the last holder; the gate is released by the caller then. */
static bool drop_holder(struct shk_waiting *waiting)
{
	return --waiting->holders == 0;
}

static void waiting_free(struct shk_waiting *waiting)
{
	struct shk_gate *gate = waiting->gate;

	shk_buf_fini(&waiting->answer.body);
	if (waiting->answer.file)
		(void)fclose(waiting->answer.file); /* only read */
	free(waiting);
	shk_gate_unref(gate);
}

static void answered(struct shk_answer *answer)
{
	struct shk_waiting *waiting = answer->context;
	struct shk_gate *gate = waiting->gate;
	bool is_last;

	shk_lock(&gate->lock);
	waiting->is_answered = true;
	resume(waiting);
	is_last = drop_holder(waiting);
	shk_unlock(&gate->lock);
	if (is_last)
		waiting_free(waiting);
}

/* The library does not watch a suspended connection. Peeking would miss the end of a TLS
 * connection, because an unread alert comes before it. */
static bool is_abandoned(const struct shk_answer *answer)
{
	const struct shk_waiting *waiting = answer->context;
	struct pollfd socket = {.fd = waiting->fd, .events = POLLRDHUP};
	bool is_gone;

	shk_lock(&waiting->gate->lock);
	is_gone = waiting->is_resumed || poll(&socket, 1, 0) > 0;
	shk_unlock(&waiting->gate->lock);
	return is_gone;
}

struct shk_waiting *shk_gate_wait(struct shk_gate *gate, struct MHD_Connection *connection)
{
	struct shk_waiting *waiting = calloc(1, sizeof *waiting);
	const union MHD_ConnectionInfo *info =
	    MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);

	if (!waiting)
		abort();
	waiting->answer.done = answered;
	waiting->answer.context = waiting;
	waiting->answer.is_abandoned = is_abandoned;
	waiting->fd = info ? info->connect_fd : -1;
	waiting->gate = gate;
	waiting->connection = connection;
	waiting->holders = 2;

	shk_lock(&gate->lock);
	if (gate->is_closed) {
		shk_unlock(&gate->lock);
		free(waiting);
		return NULL;
	}
	MHD_suspend_connection(connection);
	gate->holders++;
	waiting->next = gate->head;
	if (gate->head)
		gate->head->prev = waiting;
	gate->head = waiting;
	shk_unlock(&gate->lock);
	return waiting;
}

struct shk_answer *shk_waiting_answer(struct shk_waiting *waiting)
{
	return &waiting->answer;
}

struct shk_answer *shk_waiting_collect(struct shk_waiting *waiting)
{
	bool is_answered;

	shk_lock(&waiting->gate->lock);
	is_answered = waiting->is_answered;
	shk_unlock(&waiting->gate->lock);
	return is_answered ? &waiting->answer : NULL;
}

void shk_waiting_unref(struct shk_waiting *waiting)
{
	bool is_last;

	if (!waiting)
		return;
	shk_lock(&waiting->gate->lock);
	is_last = drop_holder(waiting);
	shk_unlock(&waiting->gate->lock);
	if (is_last)
		waiting_free(waiting);
}
