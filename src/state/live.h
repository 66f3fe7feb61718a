/* live.h - what the state thread remembers of a live cluster besides the view: what ends by time,
 * and how much is known yet.
 *
 * A step changes a copy, which takes the place of the old one once all of the step is durable; a
 * step that fails leaves nothing of it. Times are milliseconds of the boot clock. None of it is
 * durable: after a restart deadlines begin anew, which is the safe side. */
#ifndef SHIKIRI_STATE_LIVE_H
#define SHIKIRI_STATE_LIVE_H

#include "shikiri/core/model.h"
#include "shikiri/kube/kube.h"
#include "shikiri/mirror/index.h"
#include "shikiri/mirror/object.h"
#include "shikiri/state/causes.h"

#define SHK_REST_MS    INT64_C(10000)  /* a node is left alone after kubelet refused a pod */
#define SHK_BLAME_MS   INT64_C(600000) /* so long one tenant can't close it to others again */
#define SHK_RESHAPE_MS INT64_C(120000) /* a changed mig.config is believed to be done */
#define SHK_SHARING_MS                                                                             \
	INT64_C(30000) /* for the device plugin to reload, and kubelet to report it */

/* How long the processes of a force-deleted pod may run: after its grace period, and if kubelet
 * gives it none. kubelet then sends SIGKILL after 2 s. */
#define SHK_AFTER_GRACE_S INT64_C(30)
#define SHK_PROMPT_STOP_S INT64_C(15)

#define SHK_REVIEW_MS INT64_C(10000) /* for what the last run left open, at most */

/* The kinds that every API server has. The others may never be listed a second time. */
#define SHK_RESYNCED_KINDS ((1U << SHK_KUBE_DEVICE_CLASSES) - 1)

/* Something that began: a node that kubelet refused a pod on, or whose MIG layout or sharing
 * changed. */
struct shk_since_object {
	struct shk_object head;
	int64_t ms;
	uint64_t layout;      /* before the change */
	uint64_t product;     /* likewise */
	bool offered_nothing; /* at some time during a MIG change */
	bool overlaps;        /* a sharing change began before the last one had ended */
	char name[];
};

/* What a new leader still needs of the custom resources. Their documents come before the ledger is
 * reconciled, so that adopted pods are charged to them. Deletions need the usage, so they come
 * after. */
enum shk_resource_wait { SHK_AWAIT_NOTHING = 0, SHK_AWAIT_DELETIONS, SHK_AWAIT_DOCUMENTS };

struct shk_live {
	int64_t next_look_ms;        /* at pods that vanished */
	int64_t next_nominations_ms; /* when the withdrawn ones are reviewed */
	struct shk_index resting;
	struct shk_index rejecting;
	struct shk_index blamed; /* "<tenant> on <node>": closed it to everybody lately */
	struct shk_index reshaping;
	struct shk_index sharing_changes;
	struct shk_index deleted_nodes; /* that had GPU pods, and are not back in service */
	struct shk_index stuck;   /* "<namespace>/<claim>" whose pod was refused with its devices */
	struct shk_index missing; /* uids that the last list of pods lacked, not looked at yet */
	/* Uids of pods that are gone, the newest first, until the next list of pods or for longer
	 * than any request takes. */
	struct shk_index tombstones[2];
	int64_t next_burial_ms; /* when the older ones are forgotten */
	/* Uids of rows that are over while the ledger can't say so; their pods may go meanwhile. */
	struct shk_index unwritten_ends;
	struct shk_index evictions; /* uid -> why shikirid evicts the pod; see endings.h */
	unsigned listed;            /* bit 1 << kind for each kind with a complete list */
	unsigned forbidden;         /* It has the same bit for each DRA kind that is refused. */
	int64_t dra_changed_s;      /* The view's dra_refusal last changed then. */
	uint64_t resync;            /* lists from before this one don't count */
	bool reconciled;            /* the ledger was brought together with the lists */
	bool owes;                  /* and has to be again: something could not be written */
	enum shk_resource_wait awaited;
	bool reviewed;       /* rows without a pod, and open ones, are looked after */
	int64_t reviewed_ms; /* since then */
	bool ready;          /* nothing of the last run is open any more */
};

void shk_live_copy(struct shk_live *ret_copy, const struct shk_live *from);
/* The copy takes the place of kept; NULL: it is forgotten. */
void shk_live_end(struct shk_live *copy, struct shk_live *kept);
void shk_live_fini(struct shk_live *live);

/* Whether all kinds have been listed. */
bool shk_live_is_listed(const struct shk_live *live);
/* Waits for the lists of that shk_kube_resync. */
void shk_live_resync(struct shk_live *live, uint64_t resync);
/* Why nothing is decided yet, or NULL. */
const char *shk_live_cause(const struct shk_live *live);

/* In the place of what began under that name. */
void shk_live_since(struct shk_index *index, const struct shk_since_object *since,
		    const char *name);

void shk_live_miss(struct shk_live *live, const char *uid);
/* finished_s: the pod's, on the wall clock, or 0. */
void shk_live_owe_end(struct shk_live *live, const char *uid, int64_t finished_s);
int64_t shk_live_owed_finish_s(const struct shk_live *live, const char *uid);

void shk_live_bury(struct shk_live *live, const char *uid);
bool shk_live_is_buried(const struct shk_live *live, const char *uid);
void shk_live_exhume(struct shk_live *live);
/* Now and then. */
void shk_live_forget_buried(struct shk_live *live, int64_t now_ms);

#endif
