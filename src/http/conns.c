#include "conns.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "guard.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/map.h"
#include "shikiri/base/metrics.h"

#define PHASES      8 /* room for the phase beside the deadline */
#define NO_DEADLINE 0
#define GONE_SWEEPS 4 /* in a row: what the library has read already is answered long since */

/* kube-scheduler opens hundreds of connections at once, so an address may have any number of
 * handshakes in progress. Only connections that stay silent are limited. */
#define STRANGERS_PER_ADDRESS 64
#define TIME_ENOUGH_MS        500
#define BACKLOG_MS            8000 /* beyond the deadline, for bytes that we haven't come to */

static const int64_t allowed_ms[] = {
    [SHK_CONN_WORKING] = NO_DEADLINE, [SHK_CONN_GREETING] = 2000,   [SHK_CONN_HEAD] = 10000,
    [SHK_CONN_BODY] = 10000,          [SHK_CONN_REPLY] = 120000,    [SHK_CONN_IDLE] = 120000,
    [SHK_CONN_EVENTS] = 20000,        [SHK_CONN_HANDSHAKE] = 10000,
};

/* --- lists --- */

static void link_after(struct shk_link *at, struct shk_link *link)
{
	link->prev = at;
	link->next = at->next;
	at->next->prev = link;
	at->next = link;
}

static void unlink_from(struct shk_link *link)
{
	link->prev->next = link->next;
	link->next->prev = link->prev;
}

void shk_conns_init(struct shk_conns *conns, size_t places, size_t per_address)
{
	*conns = (struct shk_conns){.places = places, .per_address = per_address};
	conns->strangers = (struct shk_link){&conns->strangers, &conns->strangers};
	conns->known = (struct shk_link){&conns->known, &conns->known};
	if (pthread_mutex_init(&conns->lock, NULL) != 0)
		abort();
}

void shk_conns_fini(struct shk_conns *conns)
{
	(void)pthread_mutex_destroy(&conns->lock); /* fails only while held */
}

/* One stranger less; it stays in a list until the library lets go of it. */
static void make_known(struct shk_conn *conn)
{
	unlink_from(&conn->link);
	link_after(&conn->conns->known, &conn->link);
	conn->is_stranger = false;
	conn->conns->n_strangers--;
}

static void cut(struct shk_conn *conn)
{
	conn->is_cut = true;
	(void)shutdown(conn->fd, SHUT_RDWR); /* gone already: just as well */
	if (conn->is_stranger)
		make_known(conn);
}

static void push_out(struct shk_conn *conn)
{
	shk_metric_count(SHK_C_HTTP_REJECTED, SHK_REJECTED_OVERLOAD);
	cut(conn);
}

static enum shk_phase_of_conn phase_of(const struct shk_conn *conn)
{
	return (enum shk_phase_of_conn)(atomic_load_explicit(&conn->until, memory_order_relaxed) %
					PHASES);
}

static bool reads_events(const struct shk_conn *conn)
{
	return phase_of(conn) == SHK_CONN_EVENTS;
}

static bool is_full(const struct shk_conns *conns)
{
	size_t n = conns->n;

	for (struct shk_link *link = conns->known.next; link != &conns->known; link = link->next)
		n -= reads_events((struct shk_conn *)link);
	return n >= conns->places;
}

/* Since when its peer has let us wait; whoever waits for us has never. */
static int64_t waits_since(const struct shk_conn *conn)
{
	int64_t until = atomic_load_explicit(&conn->until, memory_order_relaxed);

	return until == NO_DEADLINE ? INT64_MAX : until / PHASES - allowed_ms[until % PHASES];
}

/* Where there are so many known ones, of that address or of any (NULL), the idlest goes. */
static void limit_known(struct shk_conns *conns, const char *peer, size_t most)
{
	struct shk_conn *slowest = NULL;
	int64_t since = shk_clock_boot_ms() - TIME_ENOUGH_MS; /* a burst may finish first */
	size_t n = 0;

	for (struct shk_link *link = conns->known.prev; link != &conns->known; link = link->prev) {
		struct shk_conn *conn = (struct shk_conn *)link;

		if (conn->is_cut || reads_events(conn) || (peer && strcmp(peer, conn->peer) != 0))
			continue;
		n++;
		if (waits_since(conn) >= since)
			continue;
		slowest = conn;
		since = waits_since(conn);
	}
	if (n >= most && slowest)
		push_out(slowest);
}

/* A quarter of all places is left to who comes next: else a few who do nothing keep it out. */
static void make_room(struct shk_conns *conns, const char *peer)
{
	limit_known(conns, NULL, conns->places - conns->places / 4);
	if (conns->per_address > 0)
		limit_known(conns, peer, conns->per_address - conns->per_address / 4);
}

static bool has_established(const struct shk_conns *conns, const char *peer)
{
	for (struct shk_link *link = conns->known.next; link != &conns->known; link = link->next) {
		const struct shk_conn *conn = (struct shk_conn *)link;

		if (!conn->is_cut && strcmp(peer, conn->peer) == 0)
			return true;
	}
	return false;
}

struct shk_conn *shk_conns_add(struct shk_conns *conns, int fd, const char *peer,
			       enum shk_phase_of_conn phase)
{
	struct shk_conn *conn = calloc(1, sizeof *conn);

	if (!conn)
		abort();
	conn->conns = conns;
	conn->fd = fd;
	conn->is_stranger = phase == SHK_CONN_GREETING;
	(void)snprintf(conn->peer, sizeof conn->peer, "%s", peer);
	shk_conn_await(conn, phase);

	shk_lock(&conns->lock);
	if (conns->n_strangers > 0 && is_full(conns))
		push_out((struct shk_conn *)conns->strangers.prev);
	if (!conn->is_stranger)
		make_room(conns, peer);
	else if (has_established(conns,
				 peer)) /* a throttled scheduler sends its ClientHello late */
		shk_conn_await(conn, SHK_CONN_HANDSHAKE);
	link_after(conn->is_stranger ? &conns->strangers : &conns->known, &conn->link);
	conns->n_strangers += conn->is_stranger;
	conns->n++;
	shk_unlock(&conns->lock);
	return conn;
}

void shk_conn_begin_handshake(struct shk_conn *conn)
{
	if (phase_of(conn) == SHK_CONN_GREETING)
		shk_conn_await(conn, SHK_CONN_HANDSHAKE);
}

void shk_conn_welcome(struct shk_conn *conn)
{
	shk_lock(&conn->conns->lock);
	if (conn->is_stranger) {
		make_room(conn->conns, conn->peer);
		make_known(conn);
	}
	shk_unlock(&conn->conns->lock);
	shk_conn_await(conn, SHK_CONN_HEAD);
}

void shk_conns_remove(struct shk_conns *conns, struct shk_conn *conn)
{
	if (!conn)
		return;
	shk_lock(&conns->lock);
	unlink_from(&conn->link);
	conns->n_strangers -= conn->is_stranger;
	conns->n--;
	shk_unlock(&conns->lock);
	free(conn);
}

void shk_conn_await(struct shk_conn *conn, enum shk_phase_of_conn phase)
{
	int64_t until = NO_DEADLINE;

	if (!conn)
		return;
	if (allowed_ms[phase] != NO_DEADLINE)
		until = (shk_clock_boot_ms() + allowed_ms[phase]) * PHASES + (int64_t)phase;
	atomic_store_explicit(&conn->until, until, memory_order_relaxed);
}

/* --- sweeping --- */

/* Positive: bytes are unread. Zero: the peer closed the connection. */
static ssize_t peek(const struct shk_conn *conn)
{
	char byte;

	return recv(conn->fd, &byte, 1, MSG_PEEK | MSG_DONTWAIT);
}

/* Includes a ClientHello that the daemon was too busy to read. */
static bool is_handshaking(const struct shk_conn *conn)
{
	return conn->is_stranger && (peek(conn) > 0 || phase_of(conn) == SHK_CONN_HANDSHAKE);
}

/* The library misses a peer that closes in the packet of its last bytes, and would keep its place
 * until the deadline. */
static bool is_gone(struct shk_conn *conn, ssize_t n_waiting)
{
	if (n_waiting != 0)
		conn->n_gone = 0;
	else
		conn->n_gone++;
	return conn->n_gone >= GONE_SWEEPS;
}

/* A handshake whose bytes lie unread is late by our fault. */
static bool is_late(int64_t until, ssize_t n_waiting, int64_t now_ms)
{
	int64_t late_ms = now_ms - until / PHASES;

	if (until % PHASES == SHK_CONN_GREETING && n_waiting > 0)
		late_ms -= BACKLOG_MS;
	return late_ms >= 0;
}

/* Whether it was shut down for being late. */
static bool sweep_one(struct shk_conn *conn, int64_t now_ms)
{
	int64_t until = atomic_load_explicit(&conn->until, memory_order_relaxed);
	ssize_t n_waiting;

	if (until == NO_DEADLINE || conn->is_cut)
		return false;
	n_waiting = peek(conn);
	bool late = is_late(until, n_waiting, now_ms);
	if (late || (until % PHASES != SHK_CONN_REPLY && is_gone(conn, n_waiting)))
		cut(conn);
	if (!late || until % PHASES == SHK_CONN_IDLE)
		return false;
	shk_metric_count(SHK_C_HTTP_REJECTED, SHK_REJECTED_DEADLINE);
	return true;
}

static size_t sweep_list(struct shk_link *list, int64_t now_ms)
{
	size_t n = 0;

	for (struct shk_link *link = list->next, *next; link != list; link = next) {
		next = link->next;
		n += sweep_one((struct shk_conn *)link, now_ms);
	}
	return n;
}

/* Of the n in the list each address keeps its newest so many, and those that have just come. */
static void thin_out(struct shk_link *list, size_t n, size_t most, int64_t now_ms)
{
	struct shk_arena arena;
	struct shk_map index;
	uint32_t *counts;

	if (n <= most)
		return;
	shk_arena_init(&arena, 0);
	shk_map_init(&index, &arena, n);
	counts = SHK_NEW_ARRAY(&arena, n, uint32_t);
	for (struct shk_link *link = list->next, *next; link != list; link = next) {
		struct shk_conn *conn = (struct shk_conn *)link;

		next = link->next;
		if (!conn->is_cut && !reads_events(conn) && !is_handshaking(conn) &&
		    ++counts[shk_map_number(&index, conn->peer)] > most &&
		    waits_since(conn) <= now_ms - TIME_ENOUGH_MS)
			push_out(conn);
	}
	shk_arena_fini(&arena);
}

size_t shk_conns_sweep(struct shk_conns *conns, int64_t now_ms)
{
	size_t n;

	shk_lock(&conns->lock);
	n = sweep_list(&conns->strangers, now_ms) + sweep_list(&conns->known, now_ms);
	thin_out(&conns->strangers, conns->n_strangers, STRANGERS_PER_ADDRESS, now_ms);
	if (conns->per_address > 0)
		thin_out(&conns->known, conns->n - conns->n_strangers, conns->per_address, now_ms);
	shk_unlock(&conns->lock);
	return n;
}
