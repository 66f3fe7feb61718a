/* gap_tracker.h - finds when a gap begins and ends, and notes in the ledger that shikirid sees the
 * cluster. An emulated cluster has no gaps. The state thread owns the tracker. */
#ifndef SHIKIRI_STATE_GAP_TRACKER_H
#define SHIKIRI_STATE_GAP_TRACKER_H

#include "step.h"

struct shk_gap_tracker {
	int64_t worked_ms; /* when the watch was last found working; 0 before the first look */
	int64_t behind_until_ms; /* until then, the watch may deliver old events */
	int64_t heard_s;         /* when the watch of pods last showed that it works */
};

/* Sets is_in_gap and is_caught_up in env, whose times are current. The cluster must be live. */
void shk_gap_tracker_look(struct shk_gap_tracker *tracker, const struct shk_state *state,
			  const struct shk_kube_kind_health *pods, struct shk_env *env);
/* Ends a gap that is over, and renews the note once a minute or if shikirid is stopping. It writes
 * in a transaction of its own. */
enum shk_status shk_gap_tracker_note(const struct shk_gap_tracker *tracker,
				     const struct shk_state *state, bool is_stopping,
				     struct shk_env *env, struct shk_error *err) SHK_MUST_CHECK;
/* Renews the note if the step adds to the journal, so that no gap begins before a recorded event.
 */
enum shk_status shk_gap_note_step(const struct shk_step *step,
				  struct shk_error *err) SHK_MUST_CHECK;

#endif
