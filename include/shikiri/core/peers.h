/* peers.h - kube-scheduler's filters that depend on other pods: required pod affinity and
 * anti-affinity, DoNotSchedule topology spreading, host ports, ReadWriteOncePod claims, huge pages,
 * and extended resources and DRA devices besides GPUs. fit.h has the others. Pure.
 *
 * Like the scheduler's PreFilter, a shk_peers counts the matching pods in each topology domain once
 * for one incoming pod. It follows later changes of its pod index. NULL means no constraints. */
#ifndef SHIKIRI_CORE_PEERS_H
#define SHIKIRI_CORE_PEERS_H

#include "shikiri/core/pod_index.h"
#include "shikiri/core/selector_cache.h"

struct shk_peers; /* opaque */

/* Whether the pod's own spec has such a constraint. Other pods' anti-affinity may still apply. */
bool shk_pod_has_peers(const struct shk_view *view, const struct shk_pod *pod);
/* An extended resource of the pod that no node lists, or NULL. DRA may provide it, so it excludes
 * no node. */
const char *shk_pod_unlisted_resource(const struct shk_view *view, const struct shk_pod *pod);

/* Borrows both. The pod must not be in the index while it is checked. */
struct shk_peers *shk_peers_new(struct shk_pod_index *index, const struct shk_pod *pod,
				struct shk_arena *arena);
/* The same with a matcher for the pod's selectors, which may be NULL. */
struct shk_peers *shk_peers_new_cached(struct shk_pod_index *index, const struct shk_pod *pod,
				       struct shk_matcher *matcher, struct shk_arena *arena);
/* An upper bound on the work of counting for the pod, in node checks, for callers' budgets. */
int64_t shk_peers_cost(const struct shk_pod_index *index, const struct shk_pod *pod);

/* Counts a pod of the node as gone (-1), or as back (+1), without changing the index. */
void shk_peers_assume(struct shk_peers *peers, const struct shk_pod *other,
		      const struct shk_node *node, int sign);

/* The first of these filters that is known to exclude the node, or SHK_FITS. */
enum shk_reason shk_peers_check(struct shk_peers *peers, const struct shk_node *node);
/* A sentence about that filter, which names no other pod or namespace; "" if there is none. */
const char *shk_peers_explain(struct shk_peers *peers, const struct shk_node *node,
			      struct shk_arena *arena);
/* The stricter test before an eviction: the check passes, and nothing is in doubt on the node. */
bool shk_peers_admit(struct shk_peers *peers, const struct shk_node *node);
/* Whether other pods hold DRA devices that the pod needs. kube-scheduler never preempts for those.
 */
bool shk_peers_hold_devices(struct shk_peers *peers, const struct shk_node *node);
/* What cannot be evaluated on some nodes, as a noun phrase; or NULL. */
const char *shk_peers_doubt(struct shk_peers *peers);

static inline bool shk_pod_has_affinity(const struct shk_pod *pod)
{
	return pod->rules && pod->rules->affinity.n > 0;
}

/* Whether its required affinity needs an unlike pod to be placed first. */
bool shk_pod_follows(const struct shk_view *view, const struct shk_pod *pod);
/* Whether the pod's required affinity may depend on the other pod. */
bool shk_pod_needs_peer(const struct shk_view *view, const struct shk_pod *pod,
			const struct shk_pod *other);
/* Whether the pod's required anti-affinity may keep the other pod away. */
bool shk_pod_repels(const struct shk_view *view, const struct shk_pod *pod,
		    const struct shk_pod *other);

#endif
