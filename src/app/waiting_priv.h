/* waiting_priv.h - the table of waiting pods, for the files that keep it. */
#ifndef SHIKIRI_APP_WAITING_PRIV_H
#define SHIKIRI_APP_WAITING_PRIV_H

#include <pthread.h>

#include "shikiri/mirror/index.h"
#include "waiting.h"

#define MOST_NAMED   ((size_t)4096)
#define MOST_PUT_OFF ((size_t)256)

/* Who has pods in it: a tenant, or a domain of nobody's. */
struct group {
	struct shk_object head;
	size_t n;
	char name[];
};

/* Live until ends_ms, then a mark until forgotten_ms. */
struct held {
	int64_t ends_ms;
	int64_t forgotten_ms;
	uint64_t since;    /* changes of holds: from this one on, */
	uint64_t until;    /* and up to that one; 0: it is there */
	struct held *next; /* that went after it */
	size_t size;       /* of what hangs on the hold, which follows this */
	struct shk_hold hold;
};

struct entry {
	struct shk_object head;
	struct group *group; /* reference */
	struct shk_waiting waiting;
	struct held *held;                      /* owned; NULL: none */
	int64_t turned_away_ms;                 /* from its nominated node; 0: it wasn't */
	struct shk_saying sayings[SHK_SAYINGS]; /* the oldest first */
	size_t n_sayings;
	int64_t refused_s[SHK_REASON_COUNT]; /* for each reason, until the last of these */
	char uid[];
};

struct shk_waitlist {
	pthread_mutex_t lock; /* guards all */
	struct shk_index pods;
	struct shk_index denials; /* by uid */
	struct shk_index groups;
	struct entry **held; /* those with a hold, sorted by uid */
	size_t n_held;
	size_t cap_held;
	int64_t next_end_ms; /* no hold is forgotten before */
	uint64_t n_changes;  /* of holds */
	struct held *past;   /* those that have gone, the first to go first */
	struct held *past_last;
	struct {
		uint64_t hash; /* of the uid */
		int64_t ms;
	} named[MOST_NAMED]; /* the oldest are forgotten first */
	size_t next_named;
	struct doubt {
		uint64_t hash; /* It is of the UID. */
		int64_t first_s;
		int64_t last_s;
	} doubts[MOST_PUT_OFF];
	struct {
		char uid[64];
		int64_t ms; /* 0: the slot is free */
		int64_t wait_ms;
	} put_off[MOST_PUT_OFF]; /* not in the entries, because the watch may not show the pod yet
				  */
};

struct entry *waitlist_find(struct shk_waitlist *list, const char *uid);
/* The pod's entry, made if there is none; NULL when its group has no room. */
struct entry *waitlist_open(struct shk_waitlist *list, const char *uid, const char *group_name);
/* Takes what has gone; accepts NULL. */
void waitlist_retire(struct shk_waitlist *list, struct held *held);
void waitlist_copy_hold(const struct held *held, struct shk_arena *arena,
			struct shk_hold *ret_hold);
/* Sorted by uid. */
const struct shk_hold *waitlist_holds_again(struct shk_waitlist *list,
					    const struct shk_instant *instant,
					    struct shk_arena *arena, size_t *ret_n);
/* Its hold, and the mark of one, are forgotten. */
void waitlist_unhold(struct shk_waitlist *list, struct entry *entry);

#endif
