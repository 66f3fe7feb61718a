/* end_reason.h - why a pod's allocation ended. Pure. */
#ifndef SHIKIRI_CORE_END_REASON_H
#define SHIKIRI_CORE_END_REASON_H

/* X(symbol, name, whether it is an eviction, sentence). The ledger stores the names. */
#define SHK_END_REASONS(X)                                                                         \
	X(UNKNOWN, "Unknown", false, "The pod was removed while shikirid could not observe it")    \
	X(COMPLETED, "Completed", false, "The pod has completed")                                  \
	X(FAILED, "Failed", false, "The pod has failed")                                           \
	X(DEADLINE, "DeadlineExceeded", false, "The pod ran past its activeDeadlineSeconds")       \
	X(DELETED, "Deleted", false, "The pod was deleted by a user or by its controller")         \
	X(RELEASED, "Released", false, "An administrator released the pod's GPUs")                 \
	X(PREEMPTED, "Preempted", true, "The pod was preempted by a higher-priority pod")          \
	X(RECLAIMED, "Reclaimed", true,                                                            \
	  "The pod was evicted to reclaim GPUs that its tenant had borrowed")                      \
	X(IDLE, "Idle", true,                                                                      \
	  "The pod was evicted because its GPUs were idle for longer than its band's maxIdle")     \
	X(MIG_LAYOUT, "MIGLayoutChange", true,                                                     \
	  "The pod was evicted to change its node's MIG layout")                                   \
	X(ADMIN, "EvictedByAdmin", true,                                                           \
	  "The pod was evicted by an administrator. The audit log has the reason")                 \
	X(EVICTED, "Evicted", true,                                                                \
	  "The pod was evicted through Kubernetes, for example by a node drain or a taint")        \
	X(KUBELET, "EvictedByKubelet", true,                                                       \
	  "The pod was evicted by kubelet, for example under node pressure or at a shutdown")      \
	X(NODE_LOST, "NodeLost", true, "The pod's node was not Ready or had been deleted")

enum shk_end_reason {
	SHK_END_NONE = 0,
#define X(symbol, ...) SHK_END_##symbol,
	SHK_END_REASONS(X)
#undef X
	    SHK_END_VOIDED, /* the allocation was never used, and leaves no record */
};

/* Both are NULL for NONE and VOIDED. The sentence names no tenant and no other pod. */
const char *shk_end_reason_name(enum shk_end_reason reason);
const char *shk_end_reason_text(enum shk_end_reason reason);
bool shk_end_reason_is_eviction(enum shk_end_reason reason);
/* NULL gives NONE, and any other word UNKNOWN. */
enum shk_end_reason shk_end_reason_parse(const char *name);

#endif
