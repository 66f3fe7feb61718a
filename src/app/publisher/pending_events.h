/* pending_events.h - the event GPUWaiting, on the first Pending pods of each workload and on their
 * controllers. The publisher's thread. */
#ifndef SHIKIRI_APP_PENDING_EVENTS_H
#define SHIKIRI_APP_PENDING_EVENTS_H

#include "publisher_round.h"
#include "rotation.h"

/* The events of one object. Times are of the wall clock, and causes are hashes of reason codes. */
struct shk_event_history {
	int64_t since_s; /* when it began to wait */
	int64_t sent_s;  /* the last event; 0: there was none */
	uint64_t cause;  /* of that event; 0: an earlier leader sent it */
	uint64_t seen;   /* at the last check */
};

/* An object that was due an event before this leader began counts as having had one. */
struct shk_event_history shk_event_history_new(int64_t since_s, int64_t leads_since_s);
/* Whether its cause is worth finding out now. */
bool shk_event_history_is_open(const struct shk_event_history *history, int64_t now_s);
/* Notes the cause, and returns whether an event is due. A new cause must be seen twice in a row, so
 * that a pod that is about to start gets none. */
bool shk_event_history_see(struct shk_event_history *history, uint64_t cause, int64_t now_s);
void shk_event_history_sent(struct shk_event_history *history, int64_t now_s);

/* Zeroed, it has sent nothing. */
struct shk_pending_events {
	struct shk_index records; /* of pods and controllers */
	struct shk_rotation rotation;
};

void shk_pending_events_write(struct shk_pending_events *events,
			      const struct shk_publisher_round *round,
			      struct shk_write_budget *budget);
/* It may be used again. */
void shk_pending_events_fini(struct shk_pending_events *events);

#endif
