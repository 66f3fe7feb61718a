/* closure.h - free devices that isolation closes to some tenants. Pure.
 *
 * One replica closes a shared pool to other trust domains, and one pod closes its node to tenants
 * with the level `node`. What is closed to a tenant does not count as kept for it. */
#ifndef SHIKIRI_CORE_CLOSURE_H
#define SHIKIRI_CORE_CLOSURE_H

#include "shikiri/core/charge.h"
#include "shikiri/core/trust.h"
#include "shikiri/core/view.h"

/* Who may not use some devices. */
struct shk_barrier {
	enum shk_level level; /* tenants with at least this level; SHK_LEVEL_NONE: nobody */
	const char *holder;   /* the one trust domain that is exempt, or NULL */
};

/* The free devices of one resource, model and node pool behind one barrier. Free replicas are
 * listed without a barrier too, because a guarantee of whole GPUs cannot use them. */
struct shk_closure {
	struct shk_barrier barrier;
	bool is_borrowed; /* only borrowed pods cause the barrier */
	bool is_disguised;
	bool is_by_dra; /* which may offer one GPU as several resources */
	const char *model;
	const char *node_pool;
	struct shk_amount free;
	struct shk_charge charge;
};

struct shk_closures {
	struct shk_closure *items;
	size_t n;
	size_t cap;
	bool lists_open;
	bool can_exist; /* the cluster has shared pools, or a tenant or pod has a level above `mig`
			 */
};

/* A pod that is about to enter a node. */
struct shk_newcomer {
	struct shk_party party;
	const struct shk_pool *const *pools; /* NULL among them: not offered */
	const struct shk_amount *asks;       /* parallel to the pools */
	size_t n;
	const struct shk_charge *charge; /* tells its part of a shared DRA device; may be NULL */
};

bool shk_barrier_admits(struct shk_barrier barrier, const char *domain, enum shk_level level);
bool shk_barriers_are_equal(struct shk_barrier a, struct shk_barrier b);

/* Of one of the node's device pools, once the newcomer has entered. newcomer may be NULL. */
struct shk_closure shk_pool_closure(const struct shk_view *view, const struct shk_node *node,
				    size_t pool, const struct shk_newcomer *newcomer);
/* As shk_measure_take. */
int64_t shk_closure_take(const struct shk_measure *measure, const struct shk_closure *closure);

/* Of all nodes in service. This reads each node, unless the view has a cache. with_open also lists
 * the unshared devices that are closed to nobody; a cache may list those anyway. */
struct shk_closures shk_closures_find(const struct shk_view *view, bool with_open,
				      struct shk_arena *arena);
/* For a draft that is asked often: only the nodes that were replaced are read again. The draft must
 * keep its number of nodes, and no other thread may read its view. */
void shk_closures_cache(struct shk_draft *draft);

#endif
