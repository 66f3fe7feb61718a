/* bind.h - one bind, from the question to what the caller is told.
 *
 * In an emulated cluster it is one step. In a live one it is a conversation with the API server:
 * a durable reservation, the POST, perhaps a look at what came of it, and the confirmation; each
 * turn of it is a command of the state thread. */
#ifndef SHIKIRI_STATE_BIND_H
#define SHIKIRI_STATE_BIND_H

#include "step.h"

struct shk_bind_ask {
	const struct shk_bind_args *args;
	struct shk_command *command; /* who asks just now; NULL: waits in the Bindings already */
};

#define SHK_BARRED_MS INT64_C(60000) /* for so long filter keeps a refused pod away */

void shk_bind_tell(struct shk_step *step, const struct shk_bind_ask *ask,
		   const struct shk_bind_end *end);
void shk_bind_refuse(struct shk_step *step, const struct shk_bind_ask *ask,
		     enum shk_bind_refusal refusal);
void shk_bind_succeed(struct shk_step *step, const struct shk_bind_ask *ask);
/* detail: what the API server said, or "". */
struct shk_bind_end shk_bind_refusal_end(struct shk_step *step, enum shk_bind_refusal refusal,
					 const char *detail);

/* The pod as the cluster has it: refuses, repeats, binds plainly, or decides. */
enum shk_status shk_bind_pod(struct shk_step *step, const struct shk_bind_ask *ask,
			     const struct shk_pod_object *pod,
			     struct shk_error *err) SHK_MUST_CHECK;
/* The row of a grant, in ledger and world; fills in seq and since. */
enum shk_status shk_bind_add_row(struct shk_step *step, struct shk_alloc *alloc,
				 struct shk_error *err) SHK_MUST_CHECK;
/* Whether the pod's DRA devices are those that its bind was decided with. A read of the pod can
 * show a claim that the watch had not shown then. row is NULL for a pod that seemed to need no GPU.
 */
bool shk_bind_is_checked(struct shk_step *step, const struct shk_pod *pod, const char *node_name,
			 const struct shk_alloc *row);

#endif
