/* command.h - one thing that somebody wants changed, on its way to the state thread.
 *
 * Made by the caller's thread, then owned by the loop until it is answered and freed. All that
 * a command needs is read and decoded before it is queued. */
#ifndef SHIKIRI_STATE_COMMAND_H
#define SHIKIRI_STATE_COMMAND_H

#include "shikiri/base/arena.h"
#include "shikiri/core/reason.h"
#include "shikiri/kube/kube.h"
#include "shikiri/ledger/repartitions.h"
#include "shikiri/state/answer.h"
#include "shikiri/state/audit.h"
#include "shikiri/state/usage.h"
#include "shikiri/wire/documents.h"
#include "shikiri/wire/extender.h"

enum shk_command_kind {
	SHK_COMMAND_NONE = 0,
	SHK_COMMAND_BIND,
	SHK_COMMAND_APPLY,
	SHK_COMMAND_CORDON,
	SHK_COMMAND_RELEASE,
	SHK_COMMAND_EVICT,
	SHK_COMMAND_POD,
	SHK_COMMAND_POD_GONE,
	SHK_COMMAND_NODE,
	SHK_COMMAND_RELOAD,
	SHK_COMMAND_POLICY, /* another one by request */
	SHK_COMMAND_VERIFY,
	SHK_COMMAND_BACKUP,
	SHK_COMMAND_USAGE,
	SHK_COMMAND_AUDIT,
	SHK_COMMAND_FACTS,    /* news from the API server */
	SHK_COMMAND_REPLY,    /* how a request to it ended */
	SHK_COMMAND_TICK,     /* time has passed */
	SHK_COMMAND_OWE,      /* a place is taken back for a pod */
	SHK_COMMAND_CLASSES,  /* a grant has ended, or a pod is overdue */
	SHK_COMMAND_SPENDING, /* a budget is nearly used up, or a month has ended */
	SHK_COMMAND_FOLD,     /* and rows of the ledger are old */
	SHK_COMMAND_COOLDOWN,
	SHK_COMMAND_EVICTING,  /* reclaim is about to evict a pod */
	SHK_COMMAND_ENDED_POD, /* looks one up by name */
	SHK_COMMAND_HEALTH,
	SHK_COMMAND_ACTIVITY,
	SHK_COMMAND_REPARTITION,
	SHK_COMMAND_RESOURCES,
	SHK_COMMAND_AWAIT_BINDS, /* answered once few Bindings are under way */
	SHK_COMMAND_KIND_COUNT,
};

/* A document to put in force. */
struct shk_apply_item {
	const struct shk_document *document;
	const char *file;                /* absolute name of the --apply file, NULL for a request */
	const struct shk_caller *caller; /* for the audit log; NULL: the command's */
};

/* An edit of one document, which is as it was when he who edits it looked. */
struct shk_apply_target {
	enum shk_document_kind kind;
	const char *name;
	uint64_t version; /* 0: there was none */
	bool goes;        /* it is deleted; else it is the only item */
	const char *file; /* of a deletion: the --apply file whose tenants replace it; or NULL */
};

struct shk_index; /* mirror/index.h */

struct shk_apply_input {
	const struct shk_apply_item *items;
	size_t n;
	bool prune;
	bool dry_run;
	bool is_by_tenant_admin; /* of the target; the caller has no wider permission */
	bool lenders_wait;       /* --reclaim is not evict */
	const struct shk_apply_target *target; /* NULL: items are applied whatever there is */
	/* The caller has read only lower resource versions. With 0, nothing depends on that. */
	uint64_t unseen_version;
	const struct shk_policy *policy; /* says which resources quotas can be about */
	bool is_from_files;             /* the --apply files were read, even if they hold no item */
	const struct shk_index *owners; /* an edition's: prune leaves these alone */
	const struct shk_apply_target *deletions; /* their versions do not count */
	size_t n_deletions;
};

struct shk_owner_change {
	enum shk_document_kind kind;
	const char *name;
	const char *crd_uid;       /* NULL: no resource owns it any more */
	const char *reused_reason; /* see shk_owners_reused_reason */
};

/* What the custom resources change. The command borrows all of it. */
struct shk_resources_input {
	struct shk_apply_input apply;
	const struct shk_owner_change *owners; /* in order */
	size_t n_owners;
	uint64_t resync;  /* as in shk_facts, of the oldest list behind it */
	bool is_complete; /* each kind was read, or cannot be */
	bool knows_usage; /* else it leaves the documents of deleted resources alone */
};

struct shk_cordon_input {
	const char *node;
	bool cordoned;
};

/* Of a pod's place, or (EVICT) of the pod. */
struct shk_release_input {
	const char *uid;
	const char *reason;
	enum shk_end_reason end_reason; /* of an eviction; NONE means ADMIN */
	bool dry_run;
};

/* The pod's place is kept for it on that node; NULL: no longer. */
struct shk_owe_input {
	const char *uid;
	const char *node;
};

struct shk_pod_name_input {
	const char *namespace_;
	const char *name;
	enum shk_end_reason end_reason; /* of POD_GONE; NONE means DELETED */
};

struct shk_reload_input {
	const struct shk_policy *policy; /* NULL: stays */
	struct shk_apply_input apply;
};

struct shk_policy_input {
	const struct shk_policy *policy;
	const char *seen; /* hash of the one that it is to replace */
	bool dry_run;
};

/* Applies only if the node's record still equals before. */
struct shk_health_change {
	struct shk_gpu_health before;
	struct shk_gpu_health after;
};

struct shk_health_input {
	struct shk_health_change *changes;
	size_t n;
	size_t max_cordoned;
};

struct shk_activity_input {
	const struct shk_activity *rows;
	size_t n;
};

struct shk_command {
	enum shk_command_kind kind;
	struct shk_arena arena; /* input and caller live here */
	struct shk_caller caller;
	struct shk_answer *answer; /* whom to tell; NULL: nobody waits */
	struct shk_answer result;  /* what to tell; done and context aren't used */
	bool changed;              /* it stands or falls with the transaction */
	enum shk_reason reason;    /* of a bind that was decided */
	int64_t waited_s;          /* before a bind, */
	enum shk_reason held_by;   /* mostly for this */
	bool is_deferred;          /* the queue lets the pod of a bind only borrow */
	const char *code;          /* of a bind that was refused without a decision */
	bool waits;                /* a Binding has it now: it is answered later */
	int64_t until_ms;          /* while it waits: boot clock */
	struct shk_command *next;  /* while it waits, and in lists of answered ones */
	union {
		struct shk_bind_args bind;
		struct shk_apply_input apply;
		struct shk_resources_input resources;
		struct shk_cordon_input cordon;
		struct shk_release_input release;
		struct shk_owe_input owe;
		struct shk_pod pod;
		struct shk_pod_name_input gone;
		struct shk_node_facts node;
		struct shk_reload_input reload;
		struct shk_policy_input policy;
		struct shk_facts *facts;     /* owned */
		struct shk_kube_reply reply; /* in the arena */
		const char *path;
		bool only_recent;        /* of a verification */
		struct shk_usage *usage; /* in the arena */
		struct shk_audit_query audit;
		struct shk_health_input health;
		struct shk_activity_input activity;
		struct shk_ledger_repartition repartition;
	};
};

/* caller may be NULL. */
struct shk_command *shk_command_new(enum shk_command_kind kind, const struct shk_caller *caller,
				    struct shk_answer *answer);
void shk_command_free(struct shk_command *command); /* accepts NULL */
/* Forgets the result, so that the command can be run again. */
void shk_command_reset(struct shk_command *command);
/* Hands the result to whoever waits, and frees the command. */
void shk_command_answer(struct shk_command *command);
/* Each of a list that is linked by next. */
void shk_command_answer_all(struct shk_command *list);

void shk_command_fail(struct shk_command *command, enum shk_status status, const char *fmt, ...)
    SHK_PRINTF(3, 4);

/* Why the extender's bind was refused before or after the decision: "<Code>: <sentence>". */
enum shk_bind_refusal {
	SHK_BIND_POD_UNKNOWN,
	SHK_BIND_POD_GONE,
	SHK_BIND_UID_MISMATCH,
	SHK_BIND_POD_GATED,
	SHK_BIND_ALREADY_BOUND,
	SHK_BIND_LEDGER_UNAVAILABLE,
	SHK_BIND_ADVISE_ONLY,
	SHK_BIND_IN_PROGRESS,
	SHK_BIND_API_REFUSED,
	SHK_BIND_API_UNCERTAIN,
	SHK_BIND_REFUSAL_COUNT,
};

const char *shk_bind_refusal_code(enum shk_bind_refusal refusal);
const char *shk_bind_refusal_sentence(enum shk_bind_refusal refusal);
/* Writes the text to the command's body and its code beside it. */
void shk_command_refuse_bind(struct shk_command *command, enum shk_bind_refusal refusal);
/* code is static, or NULL for the end of a decision. */
void shk_command_end_bind(struct shk_command *command, const char *text, const char *code,
			  enum shk_reason reason);

#endif
