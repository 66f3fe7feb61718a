/* gaps.h - from when and until when a pod is charged, if shikirid did not see it start or end.
 * README.md has the rules. Whatever writes needs an open transaction, unless it takes a step. */
#ifndef SHIKIRI_STATE_GAPS_H
#define SHIKIRI_STATE_GAPS_H

#include "step.h"

/* From the ledger's last note until now. Outside a gap, both ends are now. */
struct shk_period shk_gap_period(const struct shk_env *env);
bool shk_gap_is_open(const struct shk_env *env);

/* When the allocation's present charge ends, for an event that is said to be at at_s. 0 gives the
 * last time at which the pod is known to have run. */
int64_t shk_gap_charge_end_s(const struct shk_env *env, const struct shk_alloc *alloc,
			     int64_t at_s);
/* From when an adopted pod is charged. */
enum shk_status shk_gap_charge_start(const struct shk_env *env, const struct shk_pod *pod,
				     int64_t *ret_from_s, struct shk_error *err) SHK_MUST_CHECK;
/* Whether the status of a pod says that it held GPUs in the gap, and has finished. */
bool shk_gap_has_finished(const struct shk_env *env, const struct shk_view *view,
			  const struct shk_pod *pod);
/* Records such a pod, which has no allocation, unless the ledger knows it. */
enum shk_status shk_gap_record_finished(struct shk_world *world, const struct shk_env *env,
					struct shk_pod_object *pod,
					struct shk_error *err) SHK_MUST_CHECK;
/* A resumed watch shows a pod's bind before its startTime. Call this when that first appears. */
enum shk_status shk_gap_backdate(struct shk_step *step, const struct shk_pod *pod,
				 struct shk_error *err) SHK_MUST_CHECK;

/* The closed_s that the allocation should have: a vanished pod is not charged, nor is one on a
 * failed node. */
int64_t shk_closure_due_s(const struct shk_edition *edition, const struct shk_env *env,
			  const struct shk_alloc *alloc);
/* Closes or reopens the charge accordingly, in *alloc and in the ledger. was_down: shikirid saw the
 * node NotReady until now, whatever the node's clock says. */
enum shk_status shk_closure_store(const struct shk_edition *edition, const struct shk_env *env,
				  struct shk_alloc *alloc, bool was_down,
				  struct shk_error *err) SHK_MUST_CHECK;
/* Both, and also in the world. Pointers to the allocation become invalid. */
enum shk_status shk_closure_review(struct shk_step *step, const char *uid,
				   struct shk_error *err) SHK_MUST_CHECK;
/* Reviews all allocations, if one may have been lost or found. */
enum shk_status shk_closures_settle(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;

#endif
