/* bindings.h - Bindings on their way to the API server, one for each pod UID: who waits, what the
 * server was asked, and until when.
 *
 * Owned by the state thread. A step only reads them and writes down what shall become of them
 * (ops). That happens once its transaction is durable, so that nothing is sent for a reservation
 * which might not stand. Times are milliseconds of the boot clock. */
#ifndef SHIKIRI_STATE_BINDINGS_H
#define SHIKIRI_STATE_BINDINGS_H

#include "shikiri/kube/kube.h"
#include "shikiri/state/command.h"

/* As many as the API client posts at a time. The next Binding would have to queue. */
#define SHK_MANY_BINDINGS ((size_t)32)

enum shk_binding_phase {
	SHK_BINDING_NONE = 0,
	SHK_BINDING_LOOKING,  /* GET: a pod that no watch has shown yet, or what DRA gave it */
	SHK_BINDING_POSTING,  /* POST of the Binding */
	SHK_BINDING_CHECKING, /* GET: what came of the POST */
	SHK_BINDING_TOUCHING, /* PATCH: moves the resourceVersion, after which no late POST lands */
	SHK_BINDING_RESTING,  /* the row is reserved or unknown, and nothing is under way */
	SHK_BINDING_PHASE_COUNT,
};

struct shk_binding {
	struct shk_binding *next;
	struct shk_arena arena; /* args */
	struct shk_bind_args args;
	enum shk_binding_phase phase;
	uint64_t request;   /* under way; 0 none */
	unsigned posts;     /* since somebody asked first */
	unsigned looks;     /* at the pod and its claims */
	unsigned in_vain;   /* times that the API server was asked what became of it */
	bool is_plain;      /* a pod without managed resources: there is no row */
	bool is_deferred;   /* as the latest command said, which may have been answered since */
	bool may_land;      /* the answer to a POST was lost, whatever the row says of it */
	int64_t sent_ms;    /* of the request */
	int64_t resolve_ms; /* RESTING: then it is ours to find out */
	struct shk_command *waiters;
};

struct shk_bindings {
	struct shk_binding *first;
	size_t n;
	uint64_t last_request;
	size_t n_withheld;        /* of SHK_MANY_BINDINGS, because the API server is slow */
	struct shk_command *held; /* SHK_COMMAND_AWAIT_BINDS */
};

enum shk_op_kind {
	SHK_OP_NONE = 0,
	SHK_OP_ASK,  /* a request that nobody waits for, and no binding is about */
	SHK_OP_SEND, /* a request; the binding is made if there is none */
	SHK_OP_JOIN, /* command waits with the others */
	SHK_OP_TELL, /* who has waited long enough is told end */
	SHK_OP_REST, /* all waiters are told end; the binding stays, without a request */
	SHK_OP_END,  /* all waiters are told end; the binding goes */
};

/* What a bind is told. */
struct shk_bind_end {
	const char *text;       /* "" is success */
	const char *code;       /* of a refusal without a decision, else NULL */
	enum shk_reason reason; /* of a decision */
};

struct shk_op {
	enum shk_op_kind kind;
	struct shk_bind_args args;
	struct shk_command *command; /* SEND, JOIN: waits from now on; SEND: may be NULL */
	enum shk_binding_phase phase;
	struct shk_kube_request request; /* SEND; id and deadline are filled in here */
	bool is_plain;
	bool may_land; /* as of the binding, from now on */
	struct shk_bind_end end;
	int64_t resolve_ms; /* REST */
	bool in_vain;       /* REST: the API server was asked, and couldn't tell */
};

/* All that an op points to lives in the step's effects. */
struct shk_bindings_env {
	int64_t now_ms;
	int64_t timeout_ms; /* of a bind, and of each request */
	int64_t slack_ms;   /* as shk_kube_slack_ms */
	/* false: the queue is full. */
	bool (*send)(void *context, const struct shk_kube_request *request);
	void *context;
};

/* Borrowed; NULL when there is none. */
struct shk_binding *shk_bindings_find(const struct shk_bindings *bindings, const char *uid);
struct shk_binding *shk_bindings_asked(const struct shk_bindings *bindings, uint64_t request);

/* Appends the commands that are to be answered to *answered, linked by next. A request that can't
 * be queued ends its waiters and leaves the binding resting. */
void shk_bindings_apply(struct shk_bindings *bindings, const struct shk_op *ops, size_t n,
			const struct shk_bindings_env *env, struct shk_command **answered);
/* Whether as many Bindings are under way as the API server answers within the timeout. */
bool shk_bindings_have_backlog(const struct shk_bindings *bindings);
/* The command is answered by shk_bindings_release once the backlog has gone, or at until_ms. */
void shk_bindings_hold(struct shk_bindings *bindings, struct shk_command *command,
		       int64_t until_ms);
void shk_bindings_release(struct shk_bindings *bindings, int64_t now_ms,
			  struct shk_command **answered);
/* The same end for everybody; all bindings go. */
void shk_bindings_fini(struct shk_bindings *bindings, const struct shk_bind_end *end,
		       struct shk_command **answered);

#endif
