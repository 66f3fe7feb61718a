#include "bindings.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define FEWEST_BINDINGS ((size_t)4)   /* under way, however slow the API server is */
#define LONGEST_WAIT_MS INT64_C(9000) /* for a slow one; kube-scheduler's httpTimeout is 10 s */

struct shk_binding *shk_bindings_find(const struct shk_bindings *bindings, const char *uid)
{
	struct shk_binding *binding = bindings->first;

	while (binding && strcmp(binding->args.uid, uid) != 0)
		binding = binding->next;
	return binding;
}

struct shk_binding *shk_bindings_asked(const struct shk_bindings *bindings, uint64_t request)
{
	struct shk_binding *binding = bindings->first;

	while (binding && (request == 0 || binding->request != request))
		binding = binding->next;
	return binding;
}

/* What may follow what; see conversation.c for why. */
static const unsigned followers[SHK_BINDING_PHASE_COUNT] = {
    [SHK_BINDING_NONE] = 1U << SHK_BINDING_LOOKING | 1U << SHK_BINDING_POSTING |
			 1U << SHK_BINDING_CHECKING | 1U << SHK_BINDING_RESTING,
    [SHK_BINDING_LOOKING] =
	1U << SHK_BINDING_LOOKING | 1U << SHK_BINDING_POSTING | 1U << SHK_BINDING_RESTING,
    [SHK_BINDING_POSTING] = 1U << SHK_BINDING_CHECKING | 1U << SHK_BINDING_RESTING,
    [SHK_BINDING_CHECKING] = 1U << SHK_BINDING_POSTING | 1U << SHK_BINDING_RESTING,
    [SHK_BINDING_TOUCHING] =
	1U << SHK_BINDING_CHECKING | 1U << SHK_BINDING_POSTING | 1U << SHK_BINDING_RESTING,
    [SHK_BINDING_RESTING] = 1U << SHK_BINDING_POSTING | 1U << SHK_BINDING_CHECKING |
			    1U << SHK_BINDING_TOUCHING | 1U << SHK_BINDING_LOOKING,
};

static void enter(struct shk_binding *binding, enum shk_binding_phase phase)
{
	assert(followers[binding->phase] & 1U << phase);
	binding->phase = phase;
}

static struct shk_binding *add(struct shk_bindings *bindings, const struct shk_op *op)
{
	struct shk_binding *binding = calloc(1, sizeof *binding);

	if (!binding)
		abort();
	shk_arena_init(&binding->arena, 512);
	binding->args = (struct shk_bind_args){
	    .name = shk_arena_strdup(&binding->arena, op->args.name),
	    .namespace_ = shk_arena_strdup(&binding->arena, op->args.namespace_),
	    .uid = shk_arena_strdup(&binding->arena, op->args.uid),
	    .node = shk_arena_strdup(&binding->arena, op->args.node),
	};
	binding->next = bindings->first;
	bindings->first = binding;
	bindings->n++;
	return binding;
}

static void drop(struct shk_bindings *bindings, struct shk_binding *binding)
{
	struct shk_binding **at = &bindings->first;

	while (*at != binding)
		at = &(*at)->next;
	*at = binding->next;
	bindings->n--;
	shk_arena_fini(&binding->arena);
	free(binding);
}

/* --- waiters -------------------------------------------------------------------------------- */

/* After a failed bind, kube-scheduler updates the pod's status. That also fails the Binding. */
static int64_t patience_ms(const struct shk_bindings_env *env)
{
	int64_t extra_ms = env->slack_ms < env->timeout_ms ? env->slack_ms : env->timeout_ms;
	int64_t most_ms = env->timeout_ms > LONGEST_WAIT_MS ? env->timeout_ms : LONGEST_WAIT_MS;

	return env->timeout_ms + extra_ms < most_ms ? env->timeout_ms + extra_ms : most_ms;
}

static void wait_for(struct shk_binding *binding, struct shk_command *command,
		     const struct shk_bindings_env *env)
{
	command->until_ms = env->now_ms + patience_ms(env);
	command->next = binding->waiters;
	binding->waiters = command;
	binding->is_deferred = command->is_deferred;
}

static void tell(struct shk_command *command, const struct shk_bind_end *end,
		 struct shk_command **answered)
{
	shk_command_end_bind(command, end->text, end->code, end->reason);
	command->next = *answered;
	*answered = command;
}

/* Those who have waited until now_ms; INT64_MAX: all. */
static void tell_waiters(struct shk_binding *binding, const struct shk_bind_end *end,
			 int64_t now_ms, struct shk_command **answered)
{
	struct shk_command **at = &binding->waiters;

	while (*at) {
		struct shk_command *command = *at;

		if (command->until_ms > now_ms) {
			at = &command->next;
			continue;
		}
		*at = command->next;
		tell(command, end, answered);
	}
}

/* --- ops ------------------------------------------------------------------------------------ */

static const struct shk_bind_end lost_sight = {
    .text = "ApiUncertain: the API server has not confirmed the Binding",
    .code = "ApiUncertain",
};

static void rest(struct shk_binding *binding, const struct shk_bind_end *end, int64_t resolve_ms,
		 struct shk_command **answered)
{
	tell_waiters(binding, end, INT64_MAX, answered);
	enter(binding, SHK_BINDING_RESTING);
	binding->request = 0;
	binding->posts = 0;
	binding->resolve_ms = resolve_ms;
}

static void send(struct shk_bindings *bindings, struct shk_binding *binding,
		 const struct shk_op *op, const struct shk_bindings_env *env,
		 struct shk_command **answered)
{
	struct shk_kube_request request = op->request;

	request.id = ++bindings->last_request;
	request.deadline_ms = env->now_ms + env->timeout_ms;
	enter(binding, op->phase);
	binding->request = request.id;
	binding->sent_ms = env->now_ms;
	binding->looks += op->phase == SHK_BINDING_LOOKING;
	if (op->phase == SHK_BINDING_POSTING) {
		binding->posts++;
		binding->is_plain = op->is_plain;
	}
	if (env->send(env->context, &request))
		return;
	if (op->phase != SHK_BINDING_LOOKING && !binding->is_plain) {
		rest(binding, &lost_sight, env->now_ms, answered);
		return;
	}
	tell_waiters(binding, &lost_sight, INT64_MAX, answered); /* there is no row to look after */
	drop(bindings, binding);
}

/* The window of Bindings narrows with each one that is late, and widens with each that is not. */
static void adjust_window(struct shk_bindings *bindings, bool was_late)
{
	if (was_late && bindings->n_withheld < SHK_MANY_BINDINGS - FEWEST_BINDINGS)
		bindings->n_withheld++;
	else if (!was_late && bindings->n_withheld > 0)
		bindings->n_withheld--;
}

static void apply(struct shk_bindings *bindings, const struct shk_op *op,
		  const struct shk_bindings_env *env, struct shk_command **answered)
{
	struct shk_binding *binding = shk_bindings_find(bindings, op->args.uid);

	if (!binding && op->kind == SHK_OP_JOIN) {
		tell(op->command, &lost_sight, answered);
		return;
	}
	if (!binding && op->kind != SHK_OP_SEND && op->kind != SHK_OP_REST)
		return;
	if (!binding)
		binding = add(bindings, op);
	if (binding->phase == SHK_BINDING_POSTING && op->kind != SHK_OP_JOIN &&
	    op->kind != SHK_OP_TELL)
		adjust_window(bindings, env->now_ms - binding->sent_ms >= env->timeout_ms);
	binding->may_land = binding->may_land || op->may_land;
	binding->in_vain += op->in_vain;
	if (op->command)
		wait_for(binding, op->command, env);
	if (op->kind == SHK_OP_SEND)
		send(bindings, binding, op, env, answered);
	if (op->kind == SHK_OP_TELL)
		tell_waiters(binding, &op->end, env->now_ms, answered);
	if (op->kind == SHK_OP_REST)
		rest(binding, &op->end, op->resolve_ms, answered);
	if (op->kind != SHK_OP_END)
		return;
	tell_waiters(binding, &op->end, INT64_MAX, answered);
	drop(bindings, binding);
}

static void ask(const struct shk_op *op, const struct shk_bindings_env *env)
{
	struct shk_kube_request request = op->request;

	request.deadline_ms = env->now_ms + env->timeout_ms;
	(void)env->send(env->context, &request); /* whoever wants it done asks again */
}

void shk_bindings_apply(struct shk_bindings *bindings, const struct shk_op *ops, size_t n,
			const struct shk_bindings_env *env, struct shk_command **answered)
{
	for (size_t i = 0; i < n; i++) {
		if (ops[i].kind == SHK_OP_ASK)
			ask(&ops[i], env);
		else
			apply(bindings, &ops[i], env, answered);
	}
}

/* --- backpressure ----------------------------------------------------------------------------- */

bool shk_bindings_have_backlog(const struct shk_bindings *bindings)
{
	size_t window = SHK_MANY_BINDINGS - bindings->n_withheld;
	size_t n = 0;

	for (const struct shk_binding *at = bindings->first; at && n < window; at = at->next)
		n += at->phase != SHK_BINDING_RESTING;
	return n == window;
}

void shk_bindings_hold(struct shk_bindings *bindings, struct shk_command *command, int64_t until_ms)
{
	command->until_ms = until_ms;
	command->next = bindings->held;
	bindings->held = command;
}

void shk_bindings_release(struct shk_bindings *bindings, int64_t now_ms,
			  struct shk_command **answered)
{
	bool has_backlog = bindings->held && shk_bindings_have_backlog(bindings);
	struct shk_command **at = &bindings->held;

	while (*at) {
		struct shk_command *command = *at;

		if (has_backlog && command->until_ms > now_ms) {
			at = &command->next;
			continue;
		}
		*at = command->next;
		command->next = *answered;
		*answered = command;
	}
}

void shk_bindings_fini(struct shk_bindings *bindings, const struct shk_bind_end *end,
		       struct shk_command **answered)
{
	while (bindings->first) {
		tell_waiters(bindings->first, end, INT64_MAX, answered);
		drop(bindings, bindings->first);
	}
	shk_bindings_release(bindings, INT64_MAX, answered);
}
