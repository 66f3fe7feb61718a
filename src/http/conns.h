/* conns.h - the connections of a listener, and what each of them waits for.
 *
 * The library's timeout counts from the last byte, so that one byte every half second keeps a
 * connection open for ever. Here a connection states what it waits for, and is shut down when
 * that doesn't come in time. */
#ifndef SHIKIRI_SRC_HTTP_CONNS_H
#define SHIKIRI_SRC_HTTP_CONNS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include "tls.h"

enum shk_phase_of_conn {
	SHK_CONN_WORKING = 0, /* we are at it: no deadline */
	SHK_CONN_GREETING,    /* 2 s for the ClientHello */
	SHK_CONN_HANDSHAKE,   /* 10 s to complete the TLS handshake, as client-go allows */
	SHK_CONN_HEAD,        /* 10 s for a complete header */
	SHK_CONN_BODY,        /* 10 s for a complete body */
	SHK_CONN_REPLY,       /* 120 s to read our answer */
	SHK_CONN_IDLE,        /* 120 s until the next request */
	SHK_CONN_EVENTS, /* 20 s to take one, and they are never further apart; takes no place */
};

struct shk_link {
	struct shk_link *prev;
	struct shk_link *next;
};

/* Belongs to its list from _add to _remove; both under the list's lock, which is also held while
 * a descriptor is shut down: a removed one may be somebody else's already. */
struct shk_conn {
	struct shk_link link; /* first */
	struct shk_conns *conns;
	int fd;
	_Atomic bool is_cut; /* written under the list's lock */
	bool is_stranger;
	unsigned n_gone; /* sweeps in a row that found the peer gone, with nothing left to read */
	_Atomic int64_t until; /* deadline_ms * 8 + phase; written by the connection's thread */
	char peer[48];
	struct shk_tls_part tls; /* zeroed on a plain listener */
};

struct shk_conns {
	pthread_mutex_t lock;
	struct shk_link strangers; /* being greeted, newest first */
	struct shk_link known;
	size_t n;
	size_t n_strangers;
	size_t places;
	size_t per_address; /* 0: any number */
};

void shk_conns_init(struct shk_conns *conns, size_t places, size_t per_address);
void shk_conns_fini(struct shk_conns *conns); /* every connection was removed */
/* phase: what it waits for first. Who is to be greeted has to finish that in time, and gives way,
 * oldest first, when there are more connections than places. */
struct shk_conn *shk_conns_add(struct shk_conns *conns, int fd, const char *peer,
			       enum shk_phase_of_conn phase);
/* A ClientHello arrived. Only the first one extends the deadline. */
void shk_conn_begin_handshake(struct shk_conn *conn);
/* The handshake is done: from now on this one gives way to its like only, whoever has let us wait
 * longest first, when they fill three quarters of the places, or of those of an address. */
void shk_conn_welcome(struct shk_conn *conn);
/* Frees conn. Accepts NULL. */
void shk_conns_remove(struct shk_conns *conns, struct shk_conn *conn);
/* The connection's clock starts for this phase. Any thread. Accepts NULL. */
void shk_conn_await(struct shk_conn *conn, enum shk_phase_of_conn phase);

/* Shuts down what is late at now_ms, and returns how many; also whose peer is gone, and what one
 * address has too much of, in silent connections and in established ones. */
size_t shk_conns_sweep(struct shk_conns *conns, int64_t now_ms);

#endif
