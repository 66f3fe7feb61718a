/* view.h - everything a decision looks at, as one immutable value.
 *
 * Published by the state thread, built in an arena by the offline CLI and by dry runs. */
#ifndef SHIKIRI_CORE_VIEW_H
#define SHIKIRI_CORE_VIEW_H

#include "shikiri/base/map.h"
#include "shikiri/core/books.h"
#include "shikiri/core/devices.h"
#include "shikiri/core/doors.h"
#include "shikiri/core/model.h"
#include "shikiri/core/node.h"
#include "shikiri/core/policy.h"
#include "shikiri/core/tenancy.h"
#include "shikiri/core/volumes.h"

/* How a group's GPU members have come and gone. Zeroed: no member has been seen. */
struct shk_group_history {
	int64_t n_members;  /* that have not ended and are not terminating */
	int64_t n_bound;    /* of those */
	int64_t size;       /* n_members when the first was bound; 0 unless one is, or succeeded */
	int64_t appeared_s; /* the latest member */
	int64_t changed_s;  /* when one last appeared, left or lost its scheduling gates */
	int64_t most_bound; /* the highest n_bound since then */
	bool has_succeeded; /* a member */
	/* The next three also cover a JobSet's earlier restart attempts. */
	int64_t former_size;     /* at its last start, unless a member has succeeded; or 0 */
	int64_t leaving_until_s; /* when all terminating members are overdue; 0: there are none */
	int64_t departed_s;      /* when the last of those was gone */
	int64_t jobs_due_s;      /* until then the first list of Jobs is awaited; 0: it is not */
};

struct shk_group_sums; /* these two are in group_size.h */
struct shk_job_size;

/* What the cluster says about a pod's group (pod_group.h). Zeroed: PodGroups cannot be seen, and
 * their pods are in no group. */
struct shk_group_source {
	int64_t (*min_count)(const void *context, const struct shk_pod *pod);
	const void *context;
	/* Succeeded members of the pod's controller that no longer exist. May be NULL. */
	int64_t (*n_deleted_successes)(const void *context, const struct shk_pod *pod);
	/* NULL: no member is still to come, as in a dry run. */
	struct shk_group_history (*history)(const void *context, const struct shk_pod *pod);
	/* These two may be NULL, and get sums_context. */
	struct shk_group_sums (*sums)(const void *context, const struct shk_pod *pod);
	struct shk_job_size (*job)(const void *context, const struct shk_pod *pod);
	const void *sums_context;
};

#define SHK_REJECTING_NODES 8

/* The nodes whose kubelets have lately rejected pods of one workload. */
struct shk_rejections {
	const char *nodes[SHK_REJECTING_NODES]; /* each once; the latest is last */
	size_t n_nodes;
	bool is_repeated; /* more than one pod was rejected */
};

/* Zeroed: no pod was rejected. */
struct shk_rejection_source {
	const struct shk_rejections *(*find)(const void *context, const struct shk_pod *pod);
	const void *context;
};

struct shk_ended_pods; /* workload.h defines it. */

/* Finds a namespace's evicted pods, the newest first. If it is zeroed, there are none. */
struct shk_eviction_source {
	struct shk_ended_pods (*find)(const void *context, const char *namespace_);
	const void *context;
};

struct shk_closure_cache; /* closure.h */

struct shk_view {
	uint64_t version;
	uint64_t ledger_seq;
	const char *not_ready; /* cause as constant text, or NULL when decisions may be made */
	/* While the API server refuses a DRA kind, this constant text names the permission. */
	const char *dra_refusal;
	int64_t dra_refused_s;               /* The refusal began then. */
	const struct shk_node *const *nodes; /* sorted by name */
	size_t n_nodes;
	const struct shk_map *node_index; /* name -> index into nodes */
	const struct shk_tenancy *tenancy;
	const struct shk_policy *policy;
	const struct shk_books *books;
	const struct shk_doors *doors; /* NULL: nobody can say. Decisions don't look at it */
	const struct shk_priority_class *priority_classes;
	size_t n_priority_classes;
	struct shk_claims claims;                      /* ResourceClaims; zeroed: there are none */
	const struct shk_slice *const *network_slices; /* the ResourceSlices without a nodeName */
	size_t n_network_slices;
	struct shk_group_source groups;
	struct shk_storage_source storage;
	struct shk_rejection_source rejections;
	struct shk_eviction_source evictions;
	/* Only the queue's drafts have the rest. */
	const struct shk_books *reserved; /* the free GPUs that reservations hold, by tenant */
	const struct shk_yield *yields;
	size_t n_yields;
	struct shk_closure_cache *closures;
};

/* What changes faster than the view: the time and who is on the way in. */
struct shk_moment {
	int64_t now_s;                /* wall clock; grants end by it */
	const struct shk_hold *holds; /* bind passes none */
	size_t n_holds;
	bool are_claims_waived; /* by shk_claims_waive_holds */
};

const struct shk_node *shk_view_node(const struct shk_view *view, const char *name);
/* The view has these too, before those that it had. Both are borrowed. */
void shk_view_add_claims(struct shk_view *view, const struct shk_resource_claim *claims, size_t n,
			 struct shk_arena *arena);
/* NULL when nobody has shown such a ResourceClaim. */
const struct shk_resource_claim *shk_view_claim(const struct shk_view *view, const char *namespace_,
						const char *name);

/* What shouldn't be, and came about without our grants. */
struct shk_alarms {
	size_t conflicts;      /* soft pools that hold several trust domains */
	int64_t deficit_units; /* in use beyond what is allocatable */
	size_t stranded;       /* pods that hold what their node no longer offers so */
};

struct shk_alarms shk_view_alarms(const struct shk_view *view);

/* Nodes to imagine: count bare copies of the node named like, called <like>-hypothetical-<i>. */
struct shk_hypothetical {
	const char *like;
	int64_t count; /* at least 1 */
};

/* The view with all wishes granted, in arena. Returns n, or the index of the first wish whose node
 * doesn't exist (then nothing is written). */
size_t shk_view_extend(const struct shk_view *view, const struct shk_hypothetical *wishes, size_t n,
		       struct shk_arena *arena, struct shk_view *ret_view);

/* A node that the view hasn't, judged by its policy and documents, with nobody on it. facts and
 * slices (NULL: none) are borrowed. */
const struct shk_node *shk_view_imagine(const struct shk_view *view,
					const struct shk_node_facts *facts,
					const struct shk_slice *const *slices, size_t n_slices,
					struct shk_arena *arena);

struct shk_pod_index; /* pod_index.h */

/* A copy of view in arena to which nodes, pods and allocations can be added. Plans are made on it,
 * and whole clusters from files: those begin from a view that has rules and no nodes. */
struct shk_draft {
	struct shk_view view; /* valid after every call */
	struct shk_arena *arena;
	const struct shk_node **nodes;
	struct shk_books books;
	struct shk_books *reserved; /* the view's, once this draft has changed them */
	struct shk_map index;
	struct shk_pod_index *pods;       /* optional; the operations of draft.h keep it current */
	struct shk_draft_change *changes; /* by those operations, for shk_draft_undo */
	size_t n_changes;
	size_t cap_changes;
};

void shk_draft_begin(struct shk_draft *draft, const struct shk_view *view, struct shk_arena *arena);
/* Nodes with names that the draft hasn't. */
void shk_draft_nodes(struct shk_draft *draft, const struct shk_node *const *nodes, size_t n);
/* What the cluster runs without our having bound it: pods that aren't placed are passed over, all
 * others take CPU, and those with GPUs are adopted, in the order of shk_pod_compare_age. */
void shk_draft_pods(struct shk_draft *draft, const struct shk_pod *pods, size_t n, int64_t now_s);
/* Puts alloc on its node (if the view has it) and into the books. load is added to the node's;
 * NULL: it is counted there already. */
void shk_draft_alloc(struct shk_draft *draft, const struct shk_alloc *alloc,
		     const struct shk_load *load);
/* Takes a live allocation from both again, but not its load. draft.h moves whole pods. */
void shk_draft_release(struct shk_draft *draft, const struct shk_alloc *alloc);
/* After an allocation has left or returned, charges each shared claim on its node once. */
void shk_draft_assign_payers(struct shk_draft *draft, const struct shk_alloc *changed);

#endif
