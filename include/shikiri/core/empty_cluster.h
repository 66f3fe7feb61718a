/* empty_cluster.h - whether pods could run together if every other pod ended. Pure; one thread. */
#ifndef SHIKIRI_CORE_EMPTY_CLUSTER_H
#define SHIKIRI_CORE_EMPTY_CLUSTER_H

#include "shikiri/core/pod_index.h"

struct shk_empty_cluster {
	const struct shk_view *view;
	struct shk_draft draft;
	uint32_t *nodes;      /* the index of each */
	const char *topology; /* the caller sets it if Pending pods must share this label's value */
	int64_t now_s;
	int64_t work; /* of the latest search, in node checks */
};

/* The view's nodes and rules, without its pods. Borrows the view. */
struct shk_empty_cluster *shk_empty_cluster_new(const struct shk_view *view, int64_t now_s,
						struct shk_arena *arena);
/* Whether all Pending pods pass every check beside the running ones, which keep their nodes. The
 * search is that of gang.h. After 2 * (pods + nodes) checks in one try, it answers true. */
bool shk_empty_cluster_holds(struct shk_empty_cluster *cluster, const struct shk_pod_list *running,
			     const struct shk_pod_list *pending);

#endif
