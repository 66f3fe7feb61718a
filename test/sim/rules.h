/* rules.h - where a pod may run, by kube-scheduler's filters and by the manual's rules.
 *
 * Nothing here calls shikiri. Amounts of quota are in 56ths of the limit's unit. */
#ifndef SHIKIRI_TEST_SIM_RULES_H
#define SHIKIRI_TEST_SIM_RULES_H

#include "world.h"

#define PARTS 56 /* of a GPU: sevenths, halves and quarters are whole numbers */

/* kube-scheduler's filters, in its order. Preemption can cure those from TOO_FEW_GPUS on. */
enum obstacle {
	NO_OBSTACLE,
	CORDONED,
	TAINTED,
	NOT_SELECTED,
	CLAIM_MISSING,
	VOLUME_ELSEWHERE,
	NO_FREE_VOLUME,
	HIDDEN,
	AFFINITY,
	TOO_SMALL,
	CLAIM_UNALLOCATABLE,
	TOO_FEW_GPUS,
	TOO_FEW_CPUS,
	TOO_FEW_ADAPTERS,
	ANTI_AFFINITY,
	OBSTACLE_COUNT,
};

struct occupant {
	const struct pod *pod;
	int node;
	bool is_charged;
	bool is_nominated; /* kube-scheduler keeps no DRA devices for it */
	bool is_victim; /* its resources are free, but it still counts as a peer on other nodes */
};

/* Pods on nodes: as they are, or as they might be. */
struct layout {
	int n;
	unsigned closed; /* nodes that take no pod */
	int held;        /* GPU-equivalents for nominated pods, which nobody may borrow */
	struct occupant items[MAX_PODS + MAX_MEMBERS];
};

/* A Pending pod, or the Pending members of a group. */
struct entry {
	struct pod *pods[MAX_MEMBERS];
	int n;
	int workload;
	const struct workload_spec *spec;
	struct timers *timers;
	int created_ms; /* of the youngest */
	bool has_started;
	bool is_complete;
	bool is_opaque;    /* it has a constraint that shikiri cannot see */
	unsigned reserved; /* as shikiri last explained */
	int reserved_ms;
};

/* How entry_fits answers. By default: whether any placement might be allowed. */
enum {
	SURELY = 1,  /* a greedy search finds one, and quota surely allows it */
	COVERED = 2, /* the tenant's guarantee surely covers it */
	VISIBLY = 4, /* without the constraints that shikiri cannot see */
	NO_QUOTA = 8,
	ONLY_QUOTA = 16, /* as if no pod were in the way */
	BORROWING = 32,  /* even if the guarantee has room for it */
	BY_NAME = 64,    /* as kube-scheduler, which takes slices and replicas for whole GPUs */
};

int hardware_capacity(int node, enum hardware hardware, int resource);
int node_capacity(int node, int resource);
int node_allocatable(int node, int resource);
bool is_selected(int selector, int node);
bool is_elastic(int node);              /* shikirid may change its MIG layout */
bool may_offer(int node, int resource); /* in any layout */
enum model node_model(int node);
int volume_node(const struct workload_spec *spec, int index); /* of a local volume */
int volume_zone(const struct workload_spec *spec, int index);
bool claim_is_missing(const struct workload_spec *spec, int index);
bool pod_is_opaque(const struct pod *pod);
bool pod_is_overdue(const struct pod *pod);
bool is_young(const struct pod *pod, int margin_ms); /* for minRuntime, or since a move */
bool pods_repel(const struct pod *a, const struct pod *b);
bool has_affinity(const struct workload_spec *spec);
bool is_leader(const struct pod *pod);
bool share_domain(enum topology topology, int a, int b);

/* What shikiri has to count now. is_doubtful also charges pods that it may or may not count. */
void layout_now(struct layout *layout, bool is_doubtful);
void layout_add(struct layout *layout, const struct pod *pod, int node);
void layout_remove(struct layout *layout, int at); /* changes the order */
void layout_copy(struct layout *to, const struct layout *from);

enum obstacle find_obstacle(const struct layout *layout, const struct pod *pod, int node, int how);
bool closes_node(const struct pod *pod, int tenant); /* its node to that tenant */
bool is_isolated(const struct layout *layout, const struct pod *pod, int node);
bool may_use_node(int tenant, int node);

int device_charge(const struct limit_spec *limit, int resource, int node);
int limit_charge(const struct limit_spec *limit, const struct pod *pod, int node);
int plain_charge(const struct pod *pod); /* in GPU-equivalents */
int limit_usage(const struct layout *layout, int tenant, int limit);
/* Without the later pods that started while this one waited within the guarantee. */
int usage_before(const struct layout *layout, const struct pod *pod, int limit);
int limit_grant(int tenant, int limit);     /* in whole units */
int limit_guarantee(int tenant, int limit); /* -1: none */
int limit_ceiling(int tenant, int limit);   /* INT_MAX: none */
bool share_subtenant(const struct workload_spec *a, const struct workload_spec *b);
/* What its subtenant's ceiling leaves, in GPU-equivalents; INT_MAX without one. */
int subtenant_headroom(const struct layout *layout, const struct workload_spec *spec);
/* The tenant's and the subtenant's, and the guarantee if the pod's band may not borrow. */
bool is_within_ceilings(const struct layout *layout, const struct pod *pod, int node);
/* Whether the layout alone exceeds a ceiling that limits the pod on that node. */
bool is_above_ceiling(const struct layout *layout, const struct pod *pod, int node);
/* By all guarantees that apply, or by at least one. */
bool is_surely_covered(const struct layout *layout, const struct pod *pod, int node);
bool may_be_covered(const struct layout *layout, const struct pod *pod, int node);
bool has_no_guarantee(const struct pod *pod, int node); /* not even one of 0 applies */

void layout_without(struct layout *layout, const struct pod *pod); /* safety.c */

/* keeping.c */
enum promised { KEPT, UNUSED, GUARANTEED };

/* The unused part of a guarantee that is not lent, or less. */
int find_kept(const struct layout *layout, int tenant, int limit);
/* The nodes on which the tenant could use the limit, for GUARANTEED in any MIG layout. */
unsigned find_scope(int tenant, const struct limit_spec *limit, enum promised what);
/* How many GPU-equivalents are missing to give all tenants but one (or -1) their due at once: of
 * the free GPUs that each may use, or for GUARANTEED of all GPUs in service. */
int find_shortfall(const struct layout *layout, enum promised what, int except);
bool lacks_gpus(const struct layout *layout, enum promised what, int tenant);
/* Sets has_lost of the tenants. */
void note_losses(bool is_requoted);
bool keeps_guarantee(int tenant); /* it does not lend all of one */
/* The tenant whose unlent guarantee would then lack room, or -1. */
int find_deprived(const struct layout *layout, const struct pod *pod, int node);
/* Whether so many more GPU-equivalents for the tenant would leave too few for what others keep. */
bool surely_takes_kept(const struct layout *layout, int tenant, int charge);
bool surely_has_room(const struct layout *layout, const struct pod *pod, int node, int how);

int list_entries(struct entry *entries); /* of GPU pods; at most MAX_PODS */
bool entry_fits(const struct layout *layout, const struct entry *entry, int how);
/* Once the pods on these nodes have ended, and the terminating ones; always VISIBLY. */
bool entry_fits_drained(const struct layout *from, const struct entry *entry, unsigned nodes,
			int how);
int entry_most_charge(const struct entry *entry, int limit);

#endif
