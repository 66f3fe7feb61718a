/* reconcile.h - the ledger and the cluster brought together: what the cluster says is so.
 *
 * Runs before anything is served, and after the ledger was opened again. The world holds nodes
 * and pods; rules and allocations come from the ledger, and what contradicts the cluster is
 * ended or adopted there. */
#ifndef SHIKIRI_STATE_RECONCILE_H
#define SHIKIRI_STATE_RECONCILE_H

#include "shikiri/mirror/world.h"
#include "shikiri/state/start.h"
#include "state.h"

/* Documents and cordons as the ledger has them. */
enum shk_status shk_reconcile_rules(struct shk_world *world, struct shk_ledger *ledger,
				    struct shk_error *err) SHK_MUST_CHECK;

/* The world has no allocations yet. Writes in transactions of its own. live, or NULL: rows without
 * a pod that it doesn't know to be over, and rows that aren't confirmed, stay for the state thread
 * to look after. */
enum shk_status shk_reconcile_allocs(struct shk_world *world, const struct shk_env *env,
				     const struct shk_live *live,
				     struct shk_reconcile_report *report,
				     struct shk_error *err) SHK_MUST_CHECK;

void shk_reconcile_log(const struct shk_reconcile_report *report);

/* Placed pods that hold GPUs without an allocation, oldest first; the list is in arena. */
struct shk_pod_object **shk_reconcile_strangers(const struct shk_edition *edition,
						struct shk_arena *arena, size_t *ret_n);

/* Whether the row still says what a placed pod has: it is on that node, and what wasn't offered
 * when it came still isn't. */
bool shk_reconcile_agrees(const struct shk_edition *edition, const struct shk_alloc *row,
			  const struct shk_pod *pod);

/* Whether DRA gave the pod devices that its row doesn't tell of: they were seen later than it. */
bool shk_reconcile_was_given(const struct shk_edition *edition, const struct shk_alloc *row,
			     const struct shk_pod *pod);

/* A new allocation, into the ledger (a transaction is open) and the world; fills in seq.
 * LIMIT when the books couldn't count it. */
enum shk_status shk_reconcile_add(struct shk_world *world, const struct shk_env *env,
				  struct shk_alloc *alloc, struct shk_error *err) SHK_MUST_CHECK;

/* The allocation of a placed pod that we didn't bind: into the ledger (a transaction is open)
 * and the world. is_new: kubelet hasn't looked at it yet. */
enum shk_status shk_reconcile_adopt(struct shk_world *world, const struct shk_env *env,
				    struct shk_pod_object *pod, bool is_new,
				    struct shk_arena *scratch,
				    struct shk_error *err) SHK_MUST_CHECK;

#endif
