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
	struct shk_map matcher_index; /* tenant -> index into matchers */
	struct shk_matcher **matchers;
	size_t cap_matchers;
	int64_t work; /* of the latest search, in node checks */
	/* The same with every node in service, in any MIG layout, and with every claim bound. NULL
	 * until it is needed. */
	struct shk_empty_cluster *restored;
	bool is_restored;
};

/* What keeps pods from running together even if every other pod ends. */
enum shk_obstacle {
	SHK_OBSTACLE_NONE = 0,
	SHK_OBSTACLE_CLAIM,   /* a PersistentVolumeClaim is not bound yet */
	SHK_OBSTACLE_NODES,   /* some are out of service, or need another MIG layout */
	SHK_OBSTACLE_LASTING, /* such as a ceiling, or the size of the cluster */
};

/* A clause that can follow "because"; NULL for SHK_OBSTACLE_NONE. */
const char *shk_obstacle_text(enum shk_obstacle obstacle);

/* The view's nodes and rules, without its pods. Borrows the view. */
struct shk_empty_cluster *shk_empty_cluster_new(const struct shk_view *view, int64_t now_s,
						struct shk_arena *arena);
/* Whether all Pending pods pass every check beside the running ones, which keep their nodes. The
 * search is that of gang.h. After 2 * (pods + nodes) checks in one try, it answers true. */
bool shk_empty_cluster_holds(struct shk_empty_cluster *cluster, const struct shk_pod_list *running,
			     const struct shk_pod_list *pending);
/* The same search, and if it fails, why. */
enum shk_obstacle shk_empty_cluster_obstacle(struct shk_empty_cluster *cluster,
					     const struct shk_pod_list *running,
					     const struct shk_pod_list *pending);

#endif
