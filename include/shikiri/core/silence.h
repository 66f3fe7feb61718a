/* silence.h - how long a working kube-scheduler may take to call filter for a pod. Pure. */
#ifndef SHIKIRI_CORE_SILENCE_H
#define SHIKIRI_CORE_SILENCE_H

#include <stdint.h>

/* The scheduler looks at a waiting pod again after 5 minutes at the latest, checked every 30 s. */
#define SHK_LONGEST_SILENCE_S 400
/* After an error, it retries within 10 s, once the Service leads to shikirid. */
#define SHK_LONGEST_BACKOFF_S 30

struct shk_silence {
	int64_t now_s;
	int64_t last_call_s; /* This is 0 if no scheduler has called filter. */
	int64_t leader_since_s;
};

/* Whether the scheduler has had time to call for a Pending pod that passes its own filters. */
static inline bool shk_call_is_overdue(struct shk_silence silence, int64_t created_s,
				       bool is_unschedulable)
{
	int64_t latest_s =
	    silence.now_s - (is_unschedulable ? SHK_LONGEST_SILENCE_S : SHK_LONGEST_BACKOFF_S);

	return silence.last_call_s < silence.now_s - SHK_LONGEST_SILENCE_S &&
	       silence.leader_since_s < latest_s && created_s < latest_s;
}

#endif
