/* kube.h - the API server as the rest of the daemon sees it: facts come in, requests go out.
 *
 * One thread owns libcurl and everything behind this header. It lists and watches some kinds of
 * objects and pushes what it learns into a sink, in the order in which the server said it for each
 * kind; between kinds there is no order. It sends requests that were handed to it, so many binds at
 * a time and of all others so many a second, and tells how each one ended exactly once. */
#ifndef SHIKIRI_KUBE_KUBE_H
#define SHIKIRI_KUBE_KUBE_H

#include <stddef.h>
#include <stdint.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/base/str.h"
#include "shikiri/core/doors.h"
#include "shikiri/core/group_size.h"
#include "shikiri/core/model.h"
#include "shikiri/core/volumes.h"
#include "shikiri/kube/config.h"
#include "shikiri/wire/custom_resource.h"
#include "shikiri/wire/documents.h"
#include "shikiri/wire/gpu_quota.h"

enum shk_kube_kind {
	SHK_KUBE_NODES,
	SHK_KUBE_PODS,
	SHK_KUBE_NAMESPACES,
	SHK_KUBE_PRIORITY_CLASSES,
	/* These are the DRA kinds. If the server has none of them, that counts as an empty list. */
	SHK_KUBE_DEVICE_CLASSES,
	SHK_KUBE_SLICES,
	SHK_KUBE_CLAIMS,
	SHK_KUBE_NEEDED_COUNT, /* decisions wait for the kinds before it, and for no others */
	SHK_KUBE_POLICIES = SHK_KUBE_NEEDED_COUNT,
	SHK_KUBE_POLICY_BINDINGS,
	SHK_KUBE_NETWORK_POLICIES,
	SHK_KUBE_BUDGETS,
	/* In the order of enum shk_group_api. These may be absent too. */
	SHK_KUBE_POD_GROUPS,
	SHK_KUBE_COSCHEDULING_GROUPS,
	SHK_KUBE_VOLCANO_GROUPS,
	SHK_KUBE_JOBS,
	/* In the order of enum shk_storage_kind. */
	SHK_KUBE_VOLUME_CLAIMS,
	SHK_KUBE_VOLUMES,
	SHK_KUBE_STORAGE_CLASSES,
	SHK_KUBE_CSI_DRIVERS,
	SHK_KUBE_KIND_COUNT,
};

/* The custom resources follow, one kind for each kind of document, and then GPUQuota. */
#define SHK_KUBE_CUSTOM_COUNT ((int)SHK_DOCUMENT_KIND_COUNT - 1)
#define SHK_KUBE_GPU_QUOTAS   ((int)SHK_KUBE_KIND_COUNT + SHK_KUBE_CUSTOM_COUNT)
#define SHK_KUBE_MOST_KINDS   (SHK_KUBE_GPU_QUOTAS + 1)
#define SHK_KUBE_CUSTOM_API   "/apis/shikiri.dev/v1/"

static_assert(SHK_KUBE_MOST_KINDS <= 32, "a set of kinds is an unsigned");

static inline bool shk_kube_is_custom(enum shk_kube_kind kind)
{
	return kind >= SHK_KUBE_KIND_COUNT;
}

static inline bool shk_kube_is_gpu_quota(enum shk_kube_kind kind)
{
	return (int)kind == SHK_KUBE_GPU_QUOTAS;
}

static inline enum shk_kube_kind shk_kube_custom_kind(enum shk_document_kind kind)
{
	return (enum shk_kube_kind)(SHK_KUBE_KIND_COUNT + (int)kind - 1);
}

static inline enum shk_document_kind shk_kube_document_kind(enum shk_kube_kind kind)
{
	return (enum shk_document_kind)(kind - SHK_KUBE_KIND_COUNT + 1);
}

const char *shk_kube_kind_name(enum shk_kube_kind kind); /* "nodes", as in a path */

static inline bool shk_kube_is_dra(enum shk_kube_kind kind)
{
	return kind >= SHK_KUBE_DEVICE_CLASSES && kind <= SHK_KUBE_CLAIMS;
}

static inline bool shk_kube_is_pod_group(enum shk_kube_kind kind)
{
	return kind >= SHK_KUBE_POD_GROUPS && kind <= SHK_KUBE_VOLCANO_GROUPS;
}

static inline enum shk_group_api shk_kube_group_api(enum shk_kube_kind kind)
{
	return (enum shk_group_api)(kind - SHK_KUBE_POD_GROUPS);
}

static inline bool shk_kube_is_storage(enum shk_kube_kind kind)
{
	return kind >= SHK_KUBE_VOLUME_CLAIMS && kind <= SHK_KUBE_CSI_DRIVERS;
}

static inline enum shk_storage_kind shk_kube_storage_kind(enum shk_kube_kind kind)
{
	return (enum shk_storage_kind)(kind - SHK_KUBE_VOLUME_CLAIMS);
}

/* --- facts ---------------------------------------------------------------------------------- */

enum shk_fact_op {
	SHK_FACT_NONE = 0,
	SHK_FACT_PUT,       /* the object as it is now: new, changed, or listed again */
	SHK_FACT_GONE,      /* deleted; the object as it was at the end */
	SHK_FACT_LISTED,    /* a list is complete: whatever isn't named in it is gone */
	SHK_FACT_FORBIDDEN, /* A DRA kind got 403. What was known stays, but may be outdated. */
};

/* What a complete list held: uids of pods, "namespace/name" of budgets, claims and GPUQuotas,
 * "namespace/id" of Jobs, names of the others; sorted. */
struct shk_listed {
	const char *const *keys;
	size_t n;
	const char *version; /* as of which: it says nothing of what is newer */
};

struct shk_fact {
	enum shk_kube_kind kind;
	enum shk_fact_op op;
	union {
		struct shk_pod pod;
		struct shk_node_facts node;
		struct shk_namespace namespace_;
		struct shk_priority_class priority_class;
		struct shk_door door;
		struct shk_budget budget;
		struct shk_native_group native_group;
		struct shk_batch_job job;
		struct shk_device_class device_class;
		struct shk_slice slice;
		struct shk_resource_claim claim;
		struct shk_storage storage;
		struct shk_custom_resource custom;
		struct shk_gpu_quota gpu_quota;
		struct shk_listed listed;
	};
};

/* Some facts in order, with the memory that they live in. */
struct shk_facts {
	struct shk_arena arena;
	struct shk_fact *items; /* in arena */
	size_t n;
	size_t cap;
	uint64_t resync; /* they were requested after the shk_kube_resync that returned this */
};

struct shk_facts *shk_facts_new(void);
/* A zeroed fact at the end, for the caller to fill. */
struct shk_fact *shk_facts_add(struct shk_facts *facts, enum shk_kube_kind kind,
			       enum shk_fact_op op);
void shk_facts_free(struct shk_facts *facts); /* accepts NULL */

/* Whether the key stands in a complete list. */
bool shk_listed_has(const struct shk_listed *listed, const char *key);

/* --- requests ------------------------------------------------------------------------------- */

enum shk_kube_verb {
	SHK_KUBE_NOTHING = 0,
	SHK_KUBE_BIND,       /* POST pods/binding with uid and resourceVersion as preconditions */
	SHK_KUBE_GET_POD,    /* not from the server's cache */
	SHK_KUBE_READ_POD,   /* the same for a bind, whose turn it shares; */
	SHK_KUBE_READ_CLAIM, /* and a ResourceClaim, called name */
	SHK_KUBE_FREE_CLAIM, /* PATCH: takes back what it was given; only as of resource_version */
	SHK_KUBE_FORGET_CLAIM, /* PATCH pods/status, for a bind: the claim that was made for what
				* its containers name is gone; only as of resource_version */
	SHK_KUBE_EVICT,        /* POST pods/eviction with uid as precondition */
	SHK_KUBE_TOUCH_POD, /* PATCH pods/status: the condition shikiri.dev/Nudged; uid is one too
			     */
	SHK_KUBE_MARK_POD,  /* the same for the quota gate, in the lane of UNGATE */
	SHK_KUBE_UNGATE,    /* PATCH pods: removes SHK_QUOTA_GATE; not limited per second */
	SHK_KUBE_NOMINATE,  /* PATCH pods/status: nominatedNodeName and SHK_NOMINATED are set */
	SHK_KUBE_WITHDRAW,  /* or removed; both in the lane of TOUCH, and as of resource_version */
	SHK_KUBE_REVIEW,    /* POST a question about a person; so many a second of their own */
	SHK_KUBE_STATUS,    /* PATCH the status of a custom resource; after all others */
	SHK_KUBE_APPLY,     /* PATCH: a server-side apply, in the lane of STATUS */
	SHK_KUBE_DELETE,    /* likewise */
	SHK_KUBE_EVENT,     /* POST an event about the pod */
};

/* All strings are borrowed for the call that takes it. */
struct shk_kube_request {
	enum shk_kube_verb verb;
	uint64_t id; /* the caller's; comes back with the reply */
	const char *namespace_;
	const char *name;
	const char *uid;
	const char *resource_version; /* BIND; NULL: no such precondition */
	const char *node; /* BIND, NOMINATE; WITHDRAW: if NULL, nominatedNodeName stays */
	struct shk_labels annotations; /* BIND; sorted by key */
	const char *reason;            /* TOUCH: of the condition; EVENT: CamelCase */
	const char
	    *message; /* TOUCH and EVENT: a sentence; a touch changes the pod only if it is new */
	const char *path;        /* REVIEW, and in the lane of STATUS: where it is put, and */
	const char *text;        /* its body as JSON; nothing else is needed then */
	const char *api_version; /* EVENT: these two are of the object, if it is no pod or node */
	const char *kind;
	bool warning;        /* EVENT: of type Warning */
	bool is_about_node;  /* EVENT: name and uid are a node's */
	bool is_dry_run;     /* EVICT: only whether it would be done */
	bool caller_retries; /* The client repeats it only to refresh its token. */
	int64_t deadline_ms; /* boot clock; once sent, it gets shk_kube_slack_ms more */
};

enum shk_kube_outcome {
	SHK_KUBE_LOST = 0, /* it may have happened: sent, and no answer that tells */
	SHK_KUBE_OK,
	SHK_KUBE_CONFLICT,  /* 409 */
	SHK_KUBE_NOT_FOUND, /* 404 */
	SHK_KUBE_PROTECTED, /* EVICT: a PodDisruptionBudget forbids it now */
	SHK_KUBE_REFUSED,   /* another definite no: 401 with a fresh token, 403, 422 ... */
	SHK_KUBE_UNSENT, /* it didn't happen and may be tried again: not connected, 429 to the end
			  */
};

struct shk_kube_reply {
	uint64_t id;
	enum shk_kube_verb verb;
	enum shk_kube_outcome outcome;
	int http_status;           /* 0: none came */
	const char *message;       /* of the server's Status, or of the transport; "" on OK */
	const struct shk_pod *pod; /* OK, and the verb reads or changes a pod; else NULL */
	const struct shk_resource_claim *claim; /* READ_CLAIM likewise */
	struct shk_sv text; /* REVIEW when OK: what wire/review.h reads of the answer */
};

/* --- the client ----------------------------------------------------------------------------- */

/* Both are called from the client's thread, hold nothing up and don't call back into the client
 * (but for _send). */
struct shk_kube_sink {
	void *context;
	/* Takes facts and returns true; or false, and they are offered again soon: meanwhile
	 * nothing more is read from the server. */
	bool (*facts)(void *context, struct shk_facts *facts);
	void (*done)(void *context, const struct shk_kube_reply *reply);
};

struct shk_kube_options {
	const struct shk_kube_config *config; /* borrowed while the client lives */
	struct shk_kube_sink sink;
	const char *user_agent;
	unsigned binds_in_flight; /* 0: 32 */
	bool needs_lease;         /* nothing is written until shk_leader_set_lease */
	bool watches_custom;      /* the custom resources too */
	bool watches_gpu_quotas;  /* only with those */
};

/* Whether it changes nothing; a REVIEW isn't among them. */
bool shk_kube_reads(enum shk_kube_verb verb);
/* Whether it is a Binding, or what is read for one. */
bool shk_kube_is_bind(enum shk_kube_verb verb);

static inline bool shk_kube_is_for_gate(enum shk_kube_verb verb)
{
	return verb == SHK_KUBE_MARK_POD || verb == SHK_KUBE_UNGATE;
}

static inline bool shk_kube_is_for_status(enum shk_kube_verb verb)
{
	return verb == SHK_KUBE_STATUS || verb == SHK_KUBE_APPLY || verb == SHK_KUBE_DELETE;
}

static inline bool shk_kube_is_nomination(enum shk_kube_verb verb)
{
	return verb == SHK_KUBE_NOMINATE || verb == SHK_KUBE_WITHDRAW;
}

struct shk_kube; /* opaque */

/* Starts the thread, which begins to list at once. Fails only for what can't get better:
 * certificates and keys that can't be read (CONFIG, NOT_FOUND, PERMISSION). */
enum shk_status shk_kube_start(const struct shk_kube_options *options, struct shk_kube **ret_kube,
			       struct shk_error *err) SHK_MUST_CHECK;
/* Requests that were not answered yet end as LOST or UNSENT, and no others are taken. Accepts
 * NULL. */
void shk_kube_stop(struct shk_kube *kube);
/* After _stop, once nobody asks for anything any more. Accepts NULL. */
void shk_kube_free(struct shk_kube *kube);

/* Any thread; never blocks. Copies the request. false: too many wait already (then nothing more
 * comes of it). Binds go before evictions, those before touches, touches before events. */
bool shk_kube_send(struct shk_kube *kube, const struct shk_kube_request *ask) SHK_MUST_CHECK;

/* How old the news of a kind may get as long as the server is there: watches are renewed often
 * enough. 90 s until told. Any thread. */
void shk_kube_limit_age(struct shk_kube *kube, int64_t age_ms);

/* What of a kind was passed over is wanted now: it is listed anew. Any thread. */
void shk_kube_list_again(struct shk_kube *kube, enum shk_kube_kind kind);

/* Lists every kind again, with a consistent read. Returns a growing number. Any thread. */
uint64_t shk_kube_resync(struct shk_kube *kube);

struct shk_kube_kind_health {
	bool is_absent;      /* the server has no such kind, or doesn't show it */
	bool listed;         /* one list at least was complete and handed over */
	bool is_interrupted; /* a list or watch failed, and none has succeeded since */
	int64_t age_ms;   /* since the last event, bookmark, list, or beginning or end of a watch */
	uint64_t relists; /* lists after the first */
	char error[256];  /* why its list or watch is failing; "" if it is not */
};

struct shk_kube_health {
	struct shk_kube_kind_health kinds[SHK_KUBE_MOST_KINDS];
	int n_custom;      /* of these, so many after SHK_KUBE_KIND_COUNT are watched */
	int64_t away_ms;   /* for so long nothing was answered; 0: the server is there */
	int64_t delay_ms;  /* the longest that it has lately left a request unanswered */
	int64_t last_ms;   /* what the latest request took, however long ago */
	uint64_t failures; /* of lists and watches since start */
	char error[256];   /* of the last one; "" once all is well again */
};

/* Any thread. */
void shk_kube_health(struct shk_kube *kube, struct shk_kube_health *ret_health);

/* These three accept NULL, an emulated cluster: what is known of it is never old. Any thread. */

/* How much longer than usual to wait for something that takes a few requests. It is near 0 unless
 * the API server is slow. */
int64_t shk_kube_slack_ms(struct shk_kube *kube);
/* Since the API server said something of the kind that it has been silent about for longest. */
int64_t shk_kube_age_ms(struct shk_kube *kube);
/* Whether that is longer than limit_ms, or the API server can't be reached. For reports: code that
 * acts asks shk_leader_why_paused. */
bool shk_kube_is_stale(struct shk_kube *kube, int64_t limit_ms);

#endif
