#include "conversation.h"

#include <assert.h>
#include <string.h>

#include "devices.h"
#include "pods.h"
#include "port.h"
#include "shikiri/base/failpoint.h"

/* A bind, from the question to what the caller is told:
 *
 *   no watch has shown the pod     decided: the row is reserved     an open row, and nobody asks
 *               |                               |                                |
 *               v                               v                                v
 *            LOOKING ------ it is there ---> POSTING <------ asked again ----- RESTING <-----+
 *                                             |   ^                              |           |
 *                               conflict, or  |   | unassigned:                  | its time  |
 *                         the answer is lost  v   | again                        v           |
 *                                            CHECKING <------ conflict ------ TOUCHING       |
 *                                                 |                              |           |
 *                                                 +-------- it can't be told ----+-----------+
 *
 * Each may also end at once, when the API server or a watch says for sure what became of the pod.
 * bindings.c has all of it as a table.
 *
 * The reservation was durable before the POST went out; what may be concluded from an answer
 * depends on whether every earlier POST has had one. While all have, the row is reserved. Once one
 * was lost, it is unknown, and stays until the API server shows the pod assigned, or unassigned
 * after a write of ours that moved its resourceVersion: no late POST carries the new one. */

/* kube-scheduler's status updates, nudges and nominations can each cause a conflict in one bind.
 * After a lost response, further Bindings would only add to the load of a failing API server. */
#define MOST_POSTS         5U
#define MOST_POSTS_IF_LOST 2U

#define MOST_TIMES   64           /* as long as at first until an open row is asked about again */
#define MOST_AT_ONCE ((size_t)16) /* rows that the API server is asked about */

/* --- asking the API server -------------------------------------------------------------------- */

static struct shk_op *send(struct shk_step *step, const struct shk_bind_ask *ask,
			   enum shk_binding_phase phase, enum shk_kube_verb verb)
{
	struct shk_op *op = shk_step_op(step, SHK_OP_SEND, ask->args);

	op->phase = phase;
	op->command = ask->command;
	op->request = (struct shk_kube_request){
	    .verb = verb,
	    .namespace_ = op->args.namespace_,
	    .name = op->args.name,
	    .uid = op->args.uid,
	};
	if (ask->command)
		ask->command->waits = true;
	return op;
}

/* "gpu.nvidia.com/node-1/gpu-0", more of them behind a comma. */
static const char *device_names(struct shk_arena *arena, const struct shk_alloc *alloc)
{
	const char *text = "";

	for (size_t i = 0; i < alloc->n_devices; i++)
		text = shk_arena_printf(arena, "%s%s%s/%s/%s", text, i > 0 ? "," : "",
					alloc->devices[i].driver, alloc->devices[i].pool,
					alloc->devices[i].name);
	return text;
}

/* What the pod is told of its place; sorted by key. It replaces all that a pod from a backup
 * brings along. */
static struct shk_labels annotations(struct shk_step *step, const struct shk_pod *pod,
				     const struct shk_alloc *alloc)
{
	struct shk_arena *arena = &step->effects->arena;
	struct shk_pair *pairs = SHK_NEW_ARRAY(arena, 6, struct shk_pair);
	size_t n = 0;
	struct shk_buf text = {0};

	shk_buf_printf(&text, "v1;%llu.%llu;%s;",
		       (unsigned long long)shk_ledger_epoch(step->env->ledger),
		       (unsigned long long)alloc->seq, alloc->node);
	for (size_t i = 0; i < alloc->resources.n; i++)
		shk_buf_printf(&text, "%s%s=%lld", i > 0 ? "," : "",
			       alloc->resources.items[i].resource,
			       (long long)alloc->resources.items[i].count);
	pairs[n++] =
	    (struct shk_pair){"shikiri.dev/allocation", shk_arena_strdup(arena, text.data)};
	if (alloc->n_devices > 0 || pod->names_devices)
		pairs[n++] = (struct shk_pair){"shikiri.dev/devices", device_names(arena, alloc)};
	pairs[n++] = (struct shk_pair){"shikiri.dev/generation",
				       shk_arena_printf(arena, "%lld", (long long)pod->generation)};
	pairs[n++] = (struct shk_pair){"shikiri.dev/isolation-class",
				       shk_isolation_class_name(alloc->isolation)};
	pairs[n++] =
	    (struct shk_pair){"shikiri.dev/quota-class", shk_quota_class_name(alloc->quota_class)};
	pairs[n++] =
	    (struct shk_pair){"shikiri.dev/tenant", shk_arena_strdup(arena, alloc->tenant)};
	shk_buf_fini(&text);
	return (struct shk_labels){pairs, n};
}

static struct shk_op *check(struct shk_step *step, const struct shk_bind_ask *ask)
{
	return send(step, ask, SHK_BINDING_CHECKING, SHK_KUBE_GET_POD);
}

/* alloc NULL: a pod without managed resources. */
static void post(struct shk_step *step, const struct shk_bind_ask *ask,
		 const struct shk_pod_object *pod, const struct shk_alloc *alloc)
{
	struct shk_op *op = send(step, ask, SHK_BINDING_POSTING, SHK_KUBE_BIND);

	op->is_plain = !alloc;
	op->request.node = op->args.node;
	if (pod->pod.resource_version)
		op->request.resource_version =
		    shk_arena_strdup(&step->effects->arena, pod->pod.resource_version);
	if (alloc)
		op->request.annotations = annotations(step, &pod->pod, alloc);
}

/* The row, and the POST once it is durable. */
static enum shk_status place(struct shk_step *step, const struct shk_bind_ask *ask,
			     const struct shk_pod_object *pod, struct shk_alloc *alloc,
			     struct shk_error *err)
{
	enum shk_status status;

	if (!alloc) {
		post(step, ask, pod, NULL);
		return SHK_OK;
	}
	shk_failpoint("bind-decided");
	alloc->state = SHK_ALLOC_RESERVED;
	status = shk_bind_add_row(step, alloc, err);
	if (status)
		return status;
	if (ask->command)
		ask->command->changed = true;
	shk_step_end_hold(step, ask->args->uid);
	post(step, ask, pod, alloc);
	shk_failpoint("bind-reserved");
	return SHK_OK;
}

/* --- somebody asks --------------------------------------------------------------------------- */

static void join(struct shk_step *step, const struct shk_bind_ask *ask)
{
	shk_step_op(step, SHK_OP_JOIN, ask->args)->command = ask->command;
	ask->command->waits = true;
}

/* true: a conversation about the pod is under way, and the asker was told or waits. */
static bool join_under_way(struct shk_step *step, const struct shk_bind_ask *ask)
{
	const struct shk_binding *binding =
	    shk_bindings_find(&step->state->bindings, ask->args->uid);
	const struct shk_op *op = shk_step_op_of(step, ask->args->uid);
	const char *node = op ? op->args.node : NULL;

	if (op && (op->kind == SHK_OP_REST || op->kind == SHK_OP_END))
		return false;
	if (!op && binding && binding->phase != SHK_BINDING_RESTING)
		node = binding->args.node;
	if (!node)
		return false;
	if (strcmp(node, ask->args->node) == 0)
		join(step, ask);
	else
		shk_bind_refuse(step, ask, SHK_BIND_IN_PROGRESS);
	return true;
}

/* The pod has a row: it goes where the row says, or has gone there already. kube-scheduler may have
 * allocated other devices since, so a pod with ResourceClaims waits until its row is resolved. */
static void ask_again(struct shk_step *step, const struct shk_bind_ask *ask,
		      const struct shk_alloc *row)
{
	const struct shk_pod_object *pod = shk_edition_pod(step->world.next, row->uid);

	if (strcmp(row->namespace_, ask->args->namespace_) != 0 ||
	    strcmp(row->name, ask->args->name) != 0)
		shk_bind_refuse(step, ask, SHK_BIND_UID_MISMATCH);
	else if (shk_edition_linger(step->world.next, row->uid))
		shk_bind_refuse(step, ask, SHK_BIND_POD_GONE);
	else if (strcmp(row->node, ask->args->node) != 0)
		shk_bind_refuse(step, ask,
				shk_alloc_is_confirmed(row) ? SHK_BIND_ALREADY_BOUND
							    : SHK_BIND_IN_PROGRESS);
	else if (shk_alloc_is_confirmed(row))
		shk_bind_succeed(step, ask);
	else if (row->n_devices > 0 || (pod && shk_pod_has_claims(&pod->pod)))
		shk_bind_refuse(step, ask, SHK_BIND_API_UNCERTAIN);
	else if (join_under_way(step, ask))
		return;
	else if (step->state->ledger_down)
		shk_bind_refuse(step, ask, SHK_BIND_LEDGER_UNAVAILABLE);
	else if (pod && !pod->pod.node_name)
		post(step, ask, pod, row);
	else
		(void)check(step, ask);
}

static enum shk_status ask_api(struct shk_step *step, const struct shk_bind_ask *ask,
			       struct shk_error *err)
{
	const struct shk_alloc_object *row = shk_edition_alloc(step->world.next, ask->args->uid);
	const struct shk_pod_object *pod = shk_edition_pod(step->world.next, ask->args->uid);

	shk_failpoint("bind-received");
	if (row) {
		ask_again(step, ask, &row->alloc);
		return SHK_OK;
	}
	if (join_under_way(step, ask))
		return SHK_OK;
	/* A scheduler binds no gated pod, so its watch is probably ahead of ours. */
	if (pod && !pod->pod.gated)
		return shk_bind_pod(step, ask, pod, err);
	if (shk_live_is_buried(step->live, ask->args->uid)) {
		shk_bind_refuse(step, ask, SHK_BIND_POD_GONE);
		return SHK_OK;
	}
	(void)send(step, ask, SHK_BINDING_LOOKING, SHK_KUBE_GET_POD);
	return SHK_OK;
}

/* --- what DRA gave the pod ---------------------------------------------------------------------
 */

static struct shk_gifts given(struct shk_step *step, const struct shk_claim *claim,
			      const struct shk_node *node)
{
	struct shk_gifts gifts =
	    shk_gifts_find(&step->world.next->view, claim->pod, node, &step->arena);

	gifts.is_whole = gifts.is_whole && !shk_claim_to_reread(step, claim->pod);
	return gifts;
}

/* Whether a claim of that name says what the pod was given. */
static bool is_told(const struct shk_step *step, const struct shk_pod *pod, const char *claim)
{
	const struct shk_view *view = &step->world.next->view;

	return shk_claim_is_for(shk_view_claim(view, pod->namespace_, claim), pod);
}

/* A claim of the pod that doesn't say, and has a name; or NULL. */
static const char *silent_claim(const struct shk_step *step, const struct shk_pod *pod)
{
	for (size_t i = 0; i <= pod->n_claims; i++) {
		const char *name = i < pod->n_claims ? pod->claims[i] : pod->device_claim;

		if (name && !strchr(name, '/') && !is_told(step, pod, name))
			return name;
	}
	return NULL;
}

/* Its scheduler has written all of it before it asked us, and the watches are a moment behind: the
 * pod says which claim it is, and the claim says the rest. */
static void find_out(struct shk_step *step, const struct shk_bind_ask *ask,
		     const struct shk_pod_object *pod)
{
	const struct shk_binding *binding =
	    shk_bindings_find(&step->state->bindings, ask->args->uid);
	const char *stale = shk_claim_to_reread(step, &pod->pod);
	const char *claim = stale ? stale : silent_claim(step, &pod->pod);
	unsigned looks = binding ? binding->looks : 0;
	struct shk_op *op;

	if (looks > pod->pod.n_claims + 3) {
		shk_bind_refuse(step, ask, SHK_BIND_API_UNCERTAIN);
		return;
	}
	if (!claim) {
		(void)send(step, ask, SHK_BINDING_LOOKING, SHK_KUBE_READ_POD);
		return;
	}
	op = send(step, ask, SHK_BINDING_LOOKING, SHK_KUBE_READ_CLAIM);
	op->request.name = shk_arena_strdup(&step->effects->arena, claim);
}

const struct shk_port shk_port_api = {
    .ask = ask_api, .given = given, .find_out = find_out, .place = place};

/* --- the API server answers ------------------------------------------------------------------ */

/* One answer, with what it is about. */
struct turn {
	struct shk_step *step;
	const struct shk_kube_reply *reply;
	const struct shk_binding *binding;
	struct shk_bind_ask ask;
	const struct shk_alloc *row; /* NULL: none, or a plain pod */
};

static void end(const struct turn *turn, enum shk_bind_refusal refusal)
{
	const struct shk_bind_end said =
	    shk_bind_refusal_end(turn->step, refusal, turn->reply->message);

	shk_bind_tell(turn->step, &turn->ask, &said);
}

/* What can't be found out is asked less and less often: all share the requests. */
static int64_t pause_ms(const struct turn *turn)
{
	int64_t times = (int64_t)turn->binding->in_vain * turn->binding->in_vain;

	if (times < 1)
		times = 1;
	return 2 * shk_step_timeout_ms(turn->step) * (times < MOST_TIMES ? times : MOST_TIMES);
}

/* Nothing is known for sure. A row stays, and is looked after later. */
static void rest(const struct turn *turn)
{
	struct shk_op *op;

	if (!turn->row || shk_alloc_is_confirmed(turn->row)) {
		end(turn, SHK_BIND_API_UNCERTAIN);
		return;
	}
	op = shk_step_op(turn->step, SHK_OP_REST, turn->ask.args);
	op->end = shk_bind_refusal_end(turn->step, SHK_BIND_API_UNCERTAIN, turn->reply->message);
	op->in_vain = turn->reply->outcome != SHK_KUBE_UNSENT;
	op->resolve_ms = turn->step->env->now_ms + pause_ms(turn);
}

/* Whether a POST that was sent may still reach the pod. */
static bool may_land(const struct turn *turn)
{
	return turn->row && (turn->row->state == SHK_ALLOC_UNKNOWN || turn->binding->may_land);
}

/* Every POST was answered and none bound the pod: the row may go. Else only rest helps. */
static enum shk_status give_up(const struct turn *turn, enum shk_bind_refusal refusal,
			       struct shk_error *err)
{
	if (may_land(turn)) {
		rest(turn);
		return SHK_OK;
	}
	end(turn, refusal);
	if (!turn->row || shk_alloc_is_confirmed(turn->row))
		return SHK_OK;
	return shk_step_alloc_end(turn->step, turn->row, SHK_END_VOIDED, err);
}

/* The answer to a POST is lost, which the row can't say while the ledger fails. */
static enum shk_status lose(const struct turn *turn, struct shk_error *err)
{
	check(turn->step, &turn->ask)->may_land = true;
	if (turn->row && turn->row->state == SHK_ALLOC_RESERVED)
		return shk_step_alloc_move(turn->step, turn->row, SHK_ALLOC_UNKNOWN, err);
	return SHK_OK;
}

/* The API server says that the pod is on the node. */
static enum shk_status succeed(const struct turn *turn, struct shk_error *err)
{
	struct shk_step *step = turn->step;
	const struct shk_pod_object *pod = shk_edition_pod(step->world.next, turn->ask.args->uid);
	struct shk_pod_object *bound;

	shk_failpoint("bind-replied");
	/* Bound, but not in the books as such: who asks again is answered when it is. */
	if (turn->row && step->state->ledger_down)
		shk_bind_refuse(step, &turn->ask, SHK_BIND_LEDGER_UNAVAILABLE);
	else
		shk_bind_succeed(step, &turn->ask);
	if (pod && !pod->pod.node_name) {
		bound = shk_pod_object_bound(pod, turn->ask.args->node);
		shk_world_pod(&step->world, bound);
		shk_object_unref(&bound->head);
	}
	return turn->row ? shk_step_confirm(step, turn->row, err) : SHK_OK;
}

/* The pod is gone from the API server, or another one has its name. */
static enum shk_status pod_is_gone(const struct turn *turn, struct shk_error *err)
{
	end(turn, SHK_BIND_POD_GONE);
	if (!turn->row || shk_alloc_is_confirmed(turn->row))
		return SHK_OK;
	if (!may_land(turn))
		return shk_step_alloc_end(turn->step, turn->row, SHK_END_VOIDED, err);
	shk_step_linger(turn->step, turn->row);
	return SHK_OK;
}

/* It is unassigned, and somebody waits: another POST with the version it has now. */
static bool post_again(const struct turn *turn)
{
	const struct shk_pod_object *pod =
	    shk_edition_pod(turn->step->world.next, turn->ask.args->uid);
	unsigned most = turn->binding->may_land ? MOST_POSTS_IF_LOST : MOST_POSTS;

	if (!pod || pod->pod.node_name || !turn->binding->waiters || turn->binding->posts >= most ||
	    (!turn->row && !turn->binding->is_plain) ||
	    (turn->row && turn->step->state->ledger_down) ||
	    !shk_bind_is_checked(turn->step, &pod->pod, turn->ask.args->node, turn->row))
		return false;
	post(turn->step, &turn->ask, pod, turn->row);
	return true;
}

/* What a fresh read or a write of ours shows of the pod. The world knows it by now. */
static enum shk_status unassigned(const struct turn *turn, struct shk_error *err)
{
	const struct shk_pod *pod = turn->reply->pod;

	if (pod->deleting)
		return give_up(turn, SHK_BIND_POD_GONE, err);
	if (pod->gated)
		return give_up(turn, SHK_BIND_POD_GATED, err);
	if (post_again(turn))
		return SHK_OK;
	return give_up(turn, SHK_BIND_API_REFUSED, err);
}

/* The API server says where the pod is, and no row of ours has made anything of it. */
static void tell_place(const struct turn *turn)
{
	if (strcmp(turn->reply->pod->node_name, turn->ask.args->node) == 0)
		shk_bind_succeed(turn->step, &turn->ask);
	else
		shk_bind_refuse(turn->step, &turn->ask, SHK_BIND_ALREADY_BOUND);
}

/* Takes what the reply shows of the pod into the world, which also settles a row that it decides.
 * SHK_OK and *ret_open: the pod is there and unassigned. */
static enum shk_status take_pod(const struct turn *turn, bool *ret_open, struct shk_error *err)
{
	const struct shk_pod *pod = turn->reply->pod;
	size_t n_ops = turn->step->effects->n_ops;
	enum shk_status status;

	*ret_open = false;
	if (strcmp(pod->uid, turn->ask.args->uid) != 0)
		return pod_is_gone(turn, err);
	status = shk_pod_replied(turn->step, pod, err);
	if (status || shk_step_op_since(turn->step, pod->uid, n_ops))
		return status;
	if (shk_pod_is_ended(pod))
		end(turn, SHK_BIND_POD_GONE);
	else if (pod->node_name)
		tell_place(turn);
	else
		*ret_open = true;
	return SHK_OK;
}

/* --- by phase -------------------------------------------------------------------------------- */

/* After a refusal the scheduler deletes the claim that it made, and leaves its name in the pod. A
 * kubelet would look for it for ever. The pod may have the name of the next one by now. */
static void forget_claim(const struct turn *turn, const struct shk_pod *pod)
{
	struct shk_op *op =
	    send(turn->step, &turn->ask, SHK_BINDING_LOOKING, SHK_KUBE_FORGET_CLAIM);

	op->request.resource_version =
	    shk_arena_strdup(&turn->step->effects->arena, pod->resource_version);
}

/* Since 1.37 the API server keeps the name. Only where DRA serves the pod does its scheduler write
 * the next one. */
static void keep_away(const struct turn *turn, const struct shk_pod *pod)
{
	struct shk_step *step = turn->step;
	const struct shk_bind_end said = shk_bind_refusal_end(
	    step, SHK_BIND_API_REFUSED,
	    shk_arena_printf(&step->arena,
			     "the pod still references the deleted ResourceClaim %s, so the "
			     "kubelet would not start it; recreate the pod",
			     pod->device_claim));

	shk_world_bar(&step->world, pod->uid, turn->ask.args->node, SHK_REASON_REFUSED_BY_KUBELET,
		      step->env->now_ms + SHK_BARRED_MS);
	shk_bind_tell(step, &turn->ask, &said);
}

/* Another pod's claim was yesterday's: the pod says which it is by now. */
static enum shk_status looked_at_claim(const struct turn *turn, struct shk_error *err)
{
	struct shk_step *step = turn->step;
	const struct shk_pod_object *pod = shk_edition_pod(step->world.next, turn->ask.args->uid);
	enum shk_status status = SHK_OK;

	if (turn->reply->outcome != SHK_KUBE_OK && turn->reply->outcome != SHK_KUBE_NOT_FOUND) {
		end(turn, SHK_BIND_API_UNCERTAIN);
		return SHK_OK;
	}
	if (turn->reply->claim)
		status = shk_claim_seen(step, turn->reply->claim, err);
	if (status)
		return status;
	if (!pod) {
		end(turn, SHK_BIND_POD_GONE);
		return SHK_OK;
	}
	if (turn->reply->claim && is_told(step, &pod->pod, turn->reply->claim->name))
		return shk_bind_pod(step, &turn->ask, pod, err);
	if (pod->pod.resource_version &&
	    shk_str_equals(silent_claim(step, &pod->pod), pod->pod.device_claim))
		forget_claim(turn, &pod->pod);
	else
		(void)send(step, &turn->ask, SHK_BINDING_LOOKING, SHK_KUBE_READ_POD);
	return SHK_OK;
}

static enum shk_status looked(const struct turn *turn, struct shk_error *err)
{
	const struct shk_pod *pod = turn->reply->pod;
	size_t n_ops = turn->step->effects->n_ops;
	const struct shk_pod_object *known;
	enum shk_status status;

	if (turn->row) { /* of the last run, and read meanwhile */
		rest(turn);
		return SHK_OK;
	}
	if (turn->reply->verb == SHK_KUBE_READ_CLAIM)
		return looked_at_claim(turn, err);
	if (turn->reply->outcome == SHK_KUBE_CONFLICT) {
		(void)send(turn->step, &turn->ask, SHK_BINDING_LOOKING, SHK_KUBE_READ_POD);
		return SHK_OK;
	}
	if (turn->reply->outcome == SHK_KUBE_NOT_FOUND) {
		end(turn, SHK_BIND_POD_UNKNOWN);
		return SHK_OK;
	}
	if (turn->reply->outcome != SHK_KUBE_OK || !pod) {
		end(turn, SHK_BIND_API_UNCERTAIN);
		return SHK_OK;
	}
	if (strcmp(pod->uid, turn->ask.args->uid) != 0) {
		end(turn, SHK_BIND_UID_MISMATCH);
		return SHK_OK;
	}
	status = shk_pod_replied(turn->step, pod, err);
	if (status || shk_step_op_since(turn->step, pod->uid, n_ops))
		return status; /* that it is assigned has ended the Binding already */
	known = shk_edition_pod(turn->step->world.next, pod->uid);
	if (known && turn->reply->verb == SHK_KUBE_FORGET_CLAIM && known->pod.device_claim) {
		keep_away(turn, &known->pod);
		return SHK_OK;
	}
	if (known)
		return shk_bind_pod(turn->step, &turn->ask, known, err);
	end(turn, SHK_BIND_POD_GONE); /* the watch has buried it meanwhile */
	return SHK_OK;
}

static enum shk_status posted(const struct turn *turn, struct shk_error *err)
{
	switch (turn->reply->outcome) {
	case SHK_KUBE_OK:
		return succeed(turn, err);
	case SHK_KUBE_CONFLICT:
		(void)check(turn->step, &turn->ask);
		return SHK_OK;
	case SHK_KUBE_NOT_FOUND:
		return pod_is_gone(turn, err);
	case SHK_KUBE_REFUSED:
		return give_up(turn, SHK_BIND_API_REFUSED, err);
	case SHK_KUBE_UNSENT:
		return give_up(turn, SHK_BIND_API_UNCERTAIN, err);
	case SHK_KUBE_PROTECTED: /* of evictions only */
	case SHK_KUBE_LOST:
		break;
	}
	return lose(turn, err);
}

static enum shk_status checked(const struct turn *turn, struct shk_error *err)
{
	enum shk_status status;
	bool is_open;

	if (turn->reply->outcome == SHK_KUBE_NOT_FOUND)
		return pod_is_gone(turn, err);
	if (turn->reply->outcome != SHK_KUBE_OK || !turn->reply->pod) {
		rest(turn);
		return SHK_OK;
	}
	status = take_pod(turn, &is_open, err);
	if (status || !is_open)
		return status;
	return unassigned(turn, err);
}

/* No POST that was sent before can land any more, and the pod is unassigned. */
static enum shk_status take_back(const struct turn *turn, struct shk_error *err)
{
	end(turn, SHK_BIND_API_REFUSED);
	if (!turn->row || shk_alloc_is_confirmed(turn->row))
		return SHK_OK;
	shk_step_note(turn->step, SHK_NOTE_VOIDED, turn->row, "the pod is still unassigned");
	return shk_step_alloc_end(turn->step, turn->row, SHK_END_VOIDED, err);
}

/* The resourceVersion has moved, if the write was taken. A conflict says that the pod is busy, or
 * that another one has its name: a read tells. */
static enum shk_status touched(const struct turn *turn, struct shk_error *err)
{
	enum shk_kube_outcome outcome = turn->reply->outcome;
	enum shk_status status;
	bool is_open;

	if (outcome == SHK_KUBE_NOT_FOUND)
		return pod_is_gone(turn, err);
	if (outcome == SHK_KUBE_CONFLICT) {
		(void)check(turn->step, &turn->ask);
		return SHK_OK;
	}
	if (outcome == SHK_KUBE_REFUSED && turn->row)
		shk_step_note(turn->step, SHK_NOTE_UNRESOLVED, turn->row, turn->reply->message);
	if (outcome != SHK_KUBE_OK || !turn->reply->pod) {
		rest(turn);
		return SHK_OK;
	}
	status = take_pod(turn, &is_open, err);
	if (status || !is_open || post_again(turn))
		return status;
	return take_back(turn, err);
}

typedef enum shk_status answered(const struct turn *turn, struct shk_error *err);

static answered *const answers[SHK_BINDING_PHASE_COUNT] = {
    [SHK_BINDING_LOOKING] = looked,
    [SHK_BINDING_POSTING] = posted,
    [SHK_BINDING_CHECKING] = checked,
    [SHK_BINDING_TOUCHING] = touched,
};

enum shk_status shk_reply_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err)
{
	const struct shk_binding *binding =
	    shk_bindings_asked(&step->state->bindings, command->reply.id);
	struct turn turn = {.step = step, .reply = &command->reply, .binding = binding};
	size_t n_ops = step->effects->n_ops;
	const struct shk_alloc_object *row;
	enum shk_status status;

	if (!binding)
		return SHK_OK; /* decided by the watch meanwhile */
	turn.ask.args = &binding->args;
	row = shk_edition_alloc(step->world.next, binding->args.uid);
	turn.row = row ? &row->alloc : NULL;
	status = answers[binding->phase](&turn, err); /* it was asked in one of these */
	/* Nothing is under way for it any more, so something has to become of it. */
	assert(status || shk_step_op_since(step, binding->args.uid, n_ops));
	return status;
}

/* --- the cluster shows ------------------------------------------------------------------------ */

void shk_binding_shown(struct shk_step *step, const struct shk_pod *pod, bool is_there)
{
	const struct shk_binding *binding = shk_bindings_find(&step->state->bindings, pod->uid);
	const struct shk_op *op = shk_step_op_of(step, pod->uid);
	bool is_plain = binding ? binding->is_plain : op && op->is_plain;
	struct shk_bind_ask ask;

	/* One that this batch begins ends with it. */
	if (!binding && (!op || op->kind == SHK_OP_END))
		return;
	ask = (struct shk_bind_ask){.args = binding ? &binding->args : &op->args};
	if (!is_there || shk_pod_is_ended(pod))
		shk_bind_refuse(step, &ask, SHK_BIND_POD_GONE);
	else if (strcmp(pod->node_name, ask.args->node) != 0)
		shk_bind_refuse(step, &ask, SHK_BIND_ALREADY_BOUND);
	else if (!is_plain && step->state->ledger_down)
		shk_bind_refuse(step, &ask, SHK_BIND_LEDGER_UNAVAILABLE);
	else
		shk_bind_succeed(step, &ask);
}

void shk_binding_watch(struct shk_step *step, const struct shk_alloc *row, int64_t resolve_ms)
{
	const struct shk_bind_args args = {
	    .uid = row->uid, .namespace_ = row->namespace_, .name = row->name, .node = row->node};
	struct shk_op *op;

	if (shk_alloc_is_confirmed(row) || shk_step_op_of(step, row->uid) ||
	    shk_bindings_find(&step->state->bindings, row->uid))
		return;
	op = shk_step_op(step, SHK_OP_REST, &args);
	/* Nobody waits for it yet. */
	op->end = (struct shk_bind_end){.text = "", .code = NULL};
	op->resolve_ms = resolve_ms;
	op->may_land = true;
}

/* --- time passes ------------------------------------------------------------------------------ */

static bool is_due(const struct shk_binding *binding, int64_t now_ms)
{
	const struct shk_command *waiter = binding->waiters;

	while (waiter && waiter->until_ms > now_ms)
		waiter = waiter->next;
	return waiter != NULL;
}

static void tell_in_time(struct shk_step *step, const struct shk_binding *binding)
{
	struct shk_op *op;

	if (!is_due(binding, step->env->now_ms))
		return;
	op = shk_step_op(step, SHK_OP_TELL, &binding->args);
	op->end = shk_bind_refusal_end(step, SHK_BIND_API_UNCERTAIN, "");
}

/* The write moves the pod's version, and its reply shows whether an earlier POST has landed; it
 * also wakes the pod. */
static void resolve(struct shk_step *step, const struct shk_binding *binding)
{
	struct shk_op *op = shk_step_op(step, SHK_OP_SEND, &binding->args);

	op->phase = SHK_BINDING_TOUCHING;
	op->request = (struct shk_kube_request){
	    .verb = SHK_KUBE_TOUCH_POD,
	    .namespace_ = op->args.namespace_,
	    .name = op->args.name,
	    .uid = op->args.uid,
	    .reason = "BindingLost",
	    .message = shk_arena_printf(
		&step->effects->arena, "the response to a Binding was lost; rechecked at %lld.%lld",
		(long long)step->env->now_s, (long long)step->env->now_ms),
	};
}

/* Of rows that nobody asks for any more it is ours to find out. A few at a time: what waits for its
 * turn in a long queue is over before it was sent. */
static void resolve_some(struct shk_step *step)
{
	const struct shk_binding *first = step->state->bindings.first;
	size_t n = 0;

	if (step->state->only_advises || step->state->ledger_down)
		return;
	for (const struct shk_binding *binding = first; binding; binding = binding->next)
		n += binding->phase == SHK_BINDING_TOUCHING;
	for (const struct shk_binding *binding = first; binding && n < MOST_AT_ONCE;
	     binding = binding->next) {
		if (binding->phase != SHK_BINDING_RESTING ||
		    binding->resolve_ms > step->env->now_ms)
			continue;
		resolve(step, binding);
		n++;
	}
}

void shk_bindings_tick(struct shk_step *step)
{
	const struct shk_binding *binding = step->state->bindings.first;

	for (; binding; binding = binding->next)
		tell_in_time(step, binding);
	resolve_some(step);
}

bool shk_bindings_are_asked(const struct shk_step *step)
{
	const struct shk_live *live = step->live;
	const struct shk_binding *binding = step->state->bindings.first;

	while (binding && (binding->in_vain > 0 || (binding->phase != SHK_BINDING_RESTING &&
						    binding->phase != SHK_BINDING_TOUCHING)))
		binding = binding->next;
	return !binding || step->state->only_advises ||
	       step->env->now_ms - live->reviewed_ms >= SHK_REVIEW_MS;
}
