/* object.h - what views share: counted values on the heap that never change once shared.
 *
 * Each kind is a struct that begins with a struct shk_object. A new one has one reference, its
 * maker's. Any thread may add and drop references to an object that it can reach. */
#ifndef SHIKIRI_MIRROR_OBJECT_H
#define SHIKIRI_MIRROR_OBJECT_H

#include <stdatomic.h>
#include <stdint.h>

#include "shikiri/base/arena.h"
#include "shikiri/core/model.h"
#include "shikiri/core/policy.h"

struct shk_repartition; /* core/repartition.h */
struct shk_view;        /* core/view.h */

struct shk_object {
	_Atomic uint32_t refs;
	void (*free_)(struct shk_object *object);
};

void shk_object_init(struct shk_object *object, void (*free_)(struct shk_object *object));
/* size zeroed bytes that begin with an object. */
void *shk_object_alloc(size_t size, void (*free_)(struct shk_object *object));
/* The free_ of an object that owns no other memory. */
void shk_object_free(struct shk_object *object);
struct shk_object *shk_object_ref(struct shk_object *object);
void shk_object_unref(struct shk_object *object); /* accepts NULL */
/* true when the caller's reference is the only one, so that the object is its own to change. */
bool shk_object_is_alone(struct shk_object *object);

/* What keeps new GPU pods off a node besides what the Node object says. */
enum shk_mark {
	SHK_MARK_CORDONED,       /* an administrator */
	SHK_MARK_RECONFIGURING,  /* mig.config changed, and the change isn't seen through yet */
	SHK_MARK_SHARING,        /* its GPU sharing is being changed */
	SHK_MARK_RESTING,        /* kubelet refused a pod */
	SHK_MARK_REJECTING,      /* kubelet lacked devices for a pod; it only ranks last */
	SHK_MARK_UNHEALTHY,      /* keeps no pod off */
	SHK_MARK_AUTO_CORDONED,  /* for unhealthy GPUs */
	SHK_MARK_REPARTITIONING, /* we are changing its MIG layout */
	SHK_MARK_REPARTITIONED,  /* its last layout change is over; keeps no pod off */
	SHK_MARK_COUNT,
};

/* A marked node, and whom the mark keeps off: a tenant, or "" for everybody. */
struct shk_mark_object {
	struct shk_object head;
	const char *node;
	const char *whom;
	const struct shk_repartition *change; /* of the two MIG layout marks; else NULL */
};

struct shk_mark_object *shk_mark_object_new(const char *node, const char *whom);

/* A word that stands for itself: a label's value. */
struct shk_name_object {
	struct shk_object head;
	char name[];
};

struct shk_name_object *shk_name_object_new(const char *name);

/* A Node object as it came, in one block; labels are shared words. */
struct shk_facts_object {
	struct shk_object head;
	struct shk_node_facts facts;
};

struct shk_facts_object *shk_facts_object_new(const struct shk_node_facts *facts);

/* A live allocation, in one block. */
struct shk_alloc_object {
	struct shk_object head;
	struct shk_alloc alloc;
};

struct shk_alloc_object *shk_alloc_object_new(const struct shk_alloc *alloc);

/* A pod that vanished without having ended: its processes may still run, so its allocation stays
 * for as long as it was given to end, and a little more. */
struct shk_linger_object {
	struct shk_object head;
	const char *uid;
	const char *node_uid; /* the machine that it was on; "" not known */
	int64_t end_ms;       /* boot clock; -1: the node isn't Ready, the time hasn't begun */
	int64_t until_s;      /* wall clock; or SHK_UNTIL_READY */
};

/* linger: uid, node_uid and times. */
struct shk_linger_object *shk_linger_object_new(const struct shk_linger_object *linger);

enum shk_nomination_origin {
	SHK_NOMINATION_SAID = 0, /* status.nominatedNodeName says so */
	SHK_NOMINATION_KEPT, /* it did, until the scheduler took that back: it wasn't free yet */
	SHK_NOMINATION_OWED, /* we take it back for the pod; against all others, until we end it */
};

/* A place that is being freed for a pod. */
struct shk_nomination_object {
	struct shk_object head;
	const char *uid;
	const char *node;
	enum shk_nomination_origin origin;
	int64_t free_ms;   /* KEPT: since when the place is free; boot clock; 0: it isn't */
	uint64_t sequence; /* OWED: larger than that of every earlier one */
};

struct shk_nomination_object *
shk_nomination_object_new(const struct shk_nomination_object *nomination);

/* A pod, in one block. */
struct shk_pod_object {
	struct shk_object head;
	struct shk_pod pod;
	const char *key; /* "<namespace>/<name>" */
	/* An assigned pod keeps here which nodes it requires, for warnings. It may be NULL. */
	const struct shk_placement *bound_placement;
};

/* A PodDisruptionBudget, in one block. */
struct shk_budget_object {
	struct shk_object head;
	struct shk_budget budget;
	const char *key; /* "<namespace>/<name>" */
};

struct shk_budget_object *shk_budget_object_new(const struct shk_budget *budget);

/* All of a pod, in arena. NULL gives NULL. */
const struct shk_pod *shk_pod_copy(const struct shk_pod *pod, struct shk_arena *arena);
/* A copy with another node and phase, which is all that binding changes. NULL keeps the pod's. */
struct shk_pod_object *shk_pod_object_new(const struct shk_pod *pod);
struct shk_pod_object *shk_pod_object_bound(const struct shk_pod_object *pod, const char *node);
/* Asks for GPUs and for a node, and may get them. */
bool shk_pod_object_waits(const struct shk_pod_object *pod, const struct shk_view *view);

#endif
