/* nominator.h - sets and withdraws the nominations that a plan asks for. One thread. */
#ifndef SHIKIRI_APP_NOMINATOR_H
#define SHIKIRI_APP_NOMINATOR_H

#include "feed.h"
#include "shikiri/pending/plan.h"

#define SHK_NOMINATIONS_A_SECOND 8
#define SHK_NOMINATION_LEAD_MS   INT64_C(50) /* from a pod's nomination to its nudge */

/* The latest requests of one verb. */
struct shk_nominator_log {
	struct {
		uint64_t uid; /* these two are hashes */
		uint64_t version;
		int64_t sent_ms; /* 0: the slot is unused */
	} items[SHK_NOMINATIONS_A_SECOND];
	size_t oldest;
};

/* Zeroed at first. */
struct shk_nominator {
	struct shk_nominator_log nominations;
	struct shk_nominator_log withdrawals;
};

/* What cannot be sent now is left to a later plan. */
void shk_nominator_send(struct shk_nominator *nominator, struct shk_feed *feed,
			const struct shk_pending_plan *plan, int64_t now_ms);
/* Whether the pod's nomination has just been sent. A nudge that overtook it would make it fail. */
bool shk_nominator_is_sending(const struct shk_nominator *nominator, const struct shk_pod *pod,
			      int64_t now_ms);

/* kube-scheduler ignores a nudge if only its own filters have rejected the pod. It does retry when
 * a nomination is withdrawn, which the next plan does. false: nothing was sent. */
bool shk_nominator_wake(struct shk_nominator *nominator, struct shk_feed *feed,
			const struct shk_pending_plan *plan, const struct shk_member *member,
			int64_t now_ms);

#endif
