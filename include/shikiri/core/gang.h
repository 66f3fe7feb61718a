/* gang.h - the one search for nodes that hold all members of a pod group. Pure.
 *
 * Turns, reservations, reclaim, dry runs and the empty cluster differ in how they make room for one
 * pod. This search decides in which topology domain and in which order the members are placed. It
 * is greedy: if a member finds no node, it starts again with that member's pod set first.
 * Last, members with different pod affinities each get a domain of their own. */
#ifndef SHIKIRI_CORE_GANG_H
#define SHIKIRI_CORE_GANG_H

#include "shikiri/core/pod_index.h"
#include "shikiri/core/request.h"

#define SHK_GANG_DOMAINS ((size_t)64) /* A search tries up to this many that are large enough. */

/* Indices of a view's nodes, best first. Those before `first` have been used up. */
struct shk_node_list {
	uint32_t *items;
	size_t n;
	size_t first;
};

/* Consecutive members that every check treats alike. */
struct shk_pod_set {
	const struct shk_claim *claim; /* of any of them */
	size_t first;
	size_t n;
	struct shk_node_list nodes;
};

struct shk_gang {
	const struct shk_view *view;
	const struct shk_pod_set *sets; /* at least one */
	size_t n_sets;
	const char *topology;           /* the label whose value the nodes must share; or NULL */
	const char *domain;             /* that value, if another member has settled it; or NULL */
	const struct shk_pod *follower; /* from shk_gang_follower */
	bool removes_pods;              /* place may use more than is free */
	/* Places the member on one of the nodes. The next member of the set gets the same list. */
	bool (*place)(void *context, size_t member, struct shk_node_list *nodes);
	void (*undo)(void *context); /* every place so far */
	/* Of a whole placement; negative rejects it. NULL: the first one that is found will do. */
	int64_t (*cost)(void *context);
	void *context;
};

enum shk_gang_result {
	SHK_GANG_NO_FIT = 0,
	SHK_GANG_GAVE_UP, /* further domains were not tried */
	SHK_GANG_PLACED,
};

struct shk_gang_member {
	const struct shk_claim *claim;
	size_t index;          /* the caller's own */
	uint32_t class_number; /* equal within a pod set */
};

/* Sorts the members as the queue does, the largest first, and gives the gang their pod sets. Each
 * set may try all of the nodes. */
void shk_gang_form(struct shk_gang *gang, struct shk_gang_member *members, size_t n,
		   struct shk_node_list nodes, struct shk_arena *arena);

/* A member with required affinity to another, or NULL. Its terms divide the nodes into domains. */
const struct shk_pod *shk_gang_follower(const struct shk_view *view,
					const struct shk_pod_list *members);
/* Equal for nodes that agree in the topology label and in the follower's terms; either may be NULL.
 * NULL if the node is NULL or lacks one of the labels. */
const char *shk_gang_domain(const char *topology, const struct shk_pod *follower,
			    const struct shk_node *node, struct shk_arena *arena);

/* That set, with the pods of all sets that are at least as large counted in. Each pod of a
 * LeaderWorkerSet is a set of its own, so one set alone says little. */
struct shk_pod_set shk_gang_add_up(const struct shk_gang *gang, size_t set);
/* An upper bound on the pods of the set that the node holds. */
int64_t shk_gang_count_room(const struct shk_gang *gang, const struct shk_pod_set *set,
			    const struct shk_node *node);

/* Unless it returns SHK_GANG_PLACED, everything has been undone. */
enum shk_gang_result shk_gang_place(const struct shk_gang *gang, struct shk_arena *arena);

#endif
