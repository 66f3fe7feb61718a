/* recall.h - the last decisions of filter with all that they were made from, so that each can be
 * made again. Within so many bytes: the oldest go first. Any thread. */
#ifndef SHIKIRI_SRC_APP_RECALL_H
#define SHIKIRI_SRC_APP_RECALL_H

#include "inquiry.h"
#include "shikiri/app/recall.h"
#include "shikiri/app/scoring.h"

#define SHK_RECALL_BYTES ((size_t)12 << 20)
#define SHK_RECALL_MOST  ((size_t)16384) /* decisions */

struct shk_recall; /* opaque */

/* One of them; immutable for who gets it. */
struct shk_recalled {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_decided decided;
	const struct shk_scoring *scoring; /* may be NULL */
	struct shk_edition *edition;       /* reference to a kept one */
	const struct shk_pod *pod;         /* as the request had it */
	struct shk_instant instant;
	const char *not_ready; /* as a view has it */
	bool is_first;         /* as the inquiry had it */
	struct shk_node_set nodes;
	struct shk_node_set withheld; /* by the queue */
	enum shk_reason withheld_for;
	bool precedes_nominations;
	bool is_deferred;
	const char *const *others; /* names that weren't known, sorted */
	size_t n_others;
	struct shk_recalled *older; /* while some are dropped together */
};

/* waitlist remembers the holds that go with them, and is borrowed. */
struct shk_recall *shk_recall_new(struct shk_waitlist *waitlist, size_t most_bytes);
void shk_recall_free(struct shk_recall *recall); /* accepts NULL */

/* A call about nodes that only it knows, as an autoscaler's, can't be repeated and isn't kept. */
void shk_recall_add(struct shk_recall *recall, const struct shk_inquiry *call,
		    const struct shk_instant *instant);
/* A reference; NULL when it isn't there, or no longer. */
struct shk_recalled *shk_recall_get(struct shk_recall *recall, uint64_t number);
/* References to all, the newest first; the list is in arena. */
struct shk_recalled **shk_recall_all(struct shk_recall *recall, struct shk_arena *arena,
				     size_t *ret_n);
/* Of the pod's latest decision, copied to arena; NULL if that had none or is no longer kept. */
const struct shk_scoring *shk_recall_scoring(struct shk_recall *recall, const char *uid,
					     struct shk_arena *arena);
/* What they take, about. */
size_t shk_recall_bytes(struct shk_recall *recall);

#endif
