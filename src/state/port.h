/* port.h - the two clusters that a bind may be for: one behind an API server, or one that was read
 * from files and lives here. Who decides doesn't know which. */
#ifndef SHIKIRI_STATE_PORT_H
#define SHIKIRI_STATE_PORT_H

#include "bind.h"
#include "shikiri/core/given.h"

struct shk_port {
	/* Somebody wants a pod bound: it is looked for. */
	enum shk_status (*ask)(struct shk_step *step, const struct shk_bind_ask *ask,
			       struct shk_error *err);
	/* What DRA gave the pod there. Not whole: nobody can say yet, and */
	struct shk_gifts (*given)(struct shk_step *step, const struct shk_claim *claim,
				  const struct shk_node *node);
	/* it is found out; who asks is told, or waits. NULL: what can be had is all that there is.
	 */
	void (*find_out)(struct shk_step *step, const struct shk_bind_ask *ask,
			 const struct shk_pod_object *pod);
	/* It may go there. alloc NULL: a pod without managed resources, which gets no row. */
	enum shk_status (*place)(struct shk_step *step, const struct shk_bind_ask *ask,
				 const struct shk_pod_object *pod, struct shk_alloc *alloc,
				 struct shk_error *err);
};

/* A pod of the emulated cluster is gone, and its place is free. */
enum shk_status shk_emulated_end(struct shk_step *step, struct shk_pod_object *pod,
				 enum shk_end_reason reason, struct shk_error *err);

extern const struct shk_port shk_port_api;      /* conversation.c */
extern const struct shk_port shk_port_emulated; /* emulate.c */

#endif
