/* loop.h - the state thread: a bounded queue in, published views and answers out. */
#ifndef SHIKIRI_STATE_LOOP_H
#define SHIKIRI_STATE_LOOP_H

#include "shikiri/base/news.h"
#include "shikiri/mirror/edition.h"
#include "shikiri/state/connector.h"
#include "shikiri/state/queue.h"
#include "shikiri/state/sink.h"
#include "shikiri/state/space.h"
#include "shikiri/state/start.h"

struct shk_loop; /* opaque */

struct shk_loop_options {
	struct shk_queue *queue;         /* borrowed; what waits in it already is taken too */
	const char *ledger_path;         /* borrowed; for opening it again */
	struct shk_kube *kube;           /* borrowed; NULL: the cluster is emulated */
	struct shk_news *news;           /* borrowed; told of each edition; may be NULL */
	struct shk_connector *connector; /* borrowed; NULL: the ledger is a file */
	struct shk_state_sink sink;
	/* NULL: shk_ledger_commit. */
	enum shk_status (*commit)(struct shk_ledger *ledger, struct shk_error *err);
};

/* Takes both over, and starts the thread. */
struct shk_loop *shk_loop_new(struct shk_state *state, struct shk_ledger *ledger,
			      const struct shk_loop_options *options);
/* Queued commands are finished, later ones are refused, the ledger is closed. Accepts NULL.
 * Editions that are still held stay valid. */
void shk_loop_free(struct shk_loop *loop);

/* Takes the command; when the queue is full or the loop ends it is answered before this returns. */
void shk_loop_submit(struct shk_loop *loop, struct shk_command *command);

/* With a reference that is the caller's. */
struct shk_edition *shk_loop_edition(struct shk_loop *loop);

struct shk_loop_health {
	bool ledger_ok;
	bool alive;            /* the thread came round lately */
	bool has_bind_backlog; /* a further Binding would have to queue */
	int64_t ledger_file_bytes;
	int64_t ledger_wal_bytes;
	struct shk_space space;
	bool ledger_has_moved; /* its file is gone, or another one */
};

struct shk_loop_health shk_loop_health(struct shk_loop *loop);

#endif
