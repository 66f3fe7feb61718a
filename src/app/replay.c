/* replay.c - decisions of filter, made again: as they were, or under another policy. */
#include "service_priv.h"

#include <string.h>

#include "shikiri/mirror/kept.h"
#include "shikiri/state/trial.h"
#include "shikiri/wire/json.h"

/* --- asking again --------------------------------------------------------------------------- */

/* All names, sorted as the request had them. */
static void name_nodes(const struct shk_recalled *recalled, const struct shk_directory *directory,
		       struct shk_arena *arena, struct shk_extender_args *args)
{
	const char **names = SHK_NEW_ARRAY(arena, directory->n + recalled->n_others, const char *);
	size_t other = 0;
	size_t n = 0;

	for (size_t i = 0; i < directory->n; i++) {
		if (!shk_node_set_has(&recalled->nodes, directory->slots[i]))
			continue;
		while (other < recalled->n_others &&
		       strcmp(recalled->others[other], directory->names[i]) < 0)
			names[n++] = recalled->others[other++];
		names[n++] = directory->names[i];
	}
	while (other < recalled->n_others)
		names[n++] = recalled->others[other++];
	args->names = names;
	args->n_names = n;
}

/* The edition outlives the call. */
static void ask_again(struct shk_service *service, const struct shk_recalled *recalled,
		      const struct shk_edition *edition, struct shk_arena *arena,
		      struct shk_inquiry *call)
{
	struct shk_extender_args *args = SHK_NEW(arena, struct shk_extender_args);

	args->pod = *recalled->pod;
	name_nodes(recalled, edition->directory, arena, args);
	*call = (struct shk_inquiry){
	    .args = args, .arena = arena, .edition = edition, .view = edition->view};
	call->view.not_ready = recalled->not_ready;
	call->is_first = recalled->is_first;
	call->withheld = recalled->withheld;
	call->withheld_for = recalled->withheld_for;
	call->precedes_nominations = recalled->precedes_nominations;
	call->was_deferred = recalled->is_deferred;
	call->moment =
	    shk_waitlist_moment_again(service->waitlist, edition, &recalled->instant, arena);
	shk_inquiry_claim(call);
	shk_inquiry_decide(call);
}

static void write_answer(const struct shk_service *service, const struct shk_inquiry *call,
			 struct shk_buf *out)
{
	struct shk_filter_result result = {.args = call->args};

	if (!call->claim.managed || service->config->mode == SHK_MODE_ADVISE)
		shk_inquiry_pass_all(call, &result);
	else
		shk_inquiry_answer(call, &result);
	shk_filter_result_encode(&result, out);
}

/* --- under another policy ------------------------------------------------------------------- */

static const char *best_of(const struct shk_inquiry *call)
{
	return call->decision.n_feasible > 0 ? call->candidates[call->decision.order[0]].name : "";
}

static const char *code_of(const struct shk_inquiry *call, size_t i)
{
	return call->claim.managed ? shk_reason_row(call->decision.verdicts[i].reason)->code : "";
}

static void write_change(const char *before, const char *after, struct shk_json *json)
{
	shk_json_string(json, "before", before);
	shk_json_string(json, "after", after);
	shk_json_object_end(json);
}

/* Both are about the same nodes. */
static void write_difference(const struct shk_inquiry *before, const struct shk_inquiry *after,
			     struct shk_json *json)
{
	shk_json_object(json, "best");
	write_change(best_of(before), best_of(after), json);
	shk_json_array(json, "changes");
	for (size_t i = 0; i < before->args->n_names; i++) {
		if (strcmp(code_of(before, i), code_of(after, i)) == 0)
			continue;
		shk_json_object(json, NULL);
		shk_json_string(json, "node", before->args->names[i]);
		write_change(code_of(before, i), code_of(after, i), json);
	}
	shk_json_array_end(json);
}

static void write_comparison(struct shk_service *service, const struct shk_inquiry *before,
			     const struct shk_inquiry *after, struct shk_buf *out)
{
	struct shk_buf answer = {0};
	struct shk_json json;

	write_answer(service, after, &answer);
	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_raw(&json, "answer", answer.data, answer.len);
	write_difference(before, after, &json);
	shk_json_object_end(&json);
	shk_buf_fini(&answer);
}

static enum shk_status compare(struct shk_service *service, const struct shk_recalled *recalled,
			       const struct shk_inquiry *before, const struct shk_policy *policy,
			       struct shk_buf *out, struct shk_error *err)
{
	const struct shk_rules rules = {.policy = policy};
	struct shk_edition *changed;
	struct shk_inquiry after;
	enum shk_status status =
	    shk_trial_run(before->edition, &rules, recalled->instant.now_s, &changed, err);

	if (status)
		return status;
	ask_again(service, recalled, changed, before->arena, &after);
	write_comparison(service, before, &after, out);
	shk_edition_unref(changed);
	return SHK_OK;
}

/* --- for the edge --------------------------------------------------------------------------- */

static const struct shk_decided *copy(const struct shk_decided *decided, struct shk_arena *arena)
{
	struct shk_decided *copy = SHK_NEW(arena, struct shk_decided);

	*copy = *decided;
	copy->namespace_ = shk_arena_strdup(arena, decided->namespace_);
	copy->name = shk_arena_strdup(arena, decided->name);
	copy->uid = shk_arena_strdup(arena, decided->uid);
	copy->tenant = shk_arena_strdup(arena, decided->tenant);
	copy->subject = shk_arena_strdup(arena, decided->subject);
	copy->node = shk_arena_strdup(arena, decided->node);
	copy->policy = shk_arena_strdup(arena, decided->policy);
	return copy;
}

const struct shk_decided *const *shk_service_decisions(struct shk_service *service,
						       struct shk_arena *arena, size_t *ret_n)
{
	struct shk_recalled **all = shk_recall_all(service->recall, arena, ret_n);
	const struct shk_decided **decided =
	    SHK_NEW_ARRAY(arena, *ret_n, const struct shk_decided *);

	for (size_t i = 0; i < *ret_n; i++) {
		decided[i] = copy(&all[i]->decided, arena);
		shk_object_unref(&all[i]->head);
	}
	return decided;
}

const struct shk_decided *shk_service_decision(struct shk_service *service, uint64_t number,
					       struct shk_arena *arena)
{
	struct shk_recalled *recalled = shk_recall_get(service->recall, number);
	const struct shk_decided *decided = NULL;

	if (!recalled)
		return NULL;
	decided = copy(&recalled->decided, arena);
	shk_object_unref(&recalled->head);
	return decided;
}

enum shk_status shk_service_replay(struct shk_service *service, uint64_t number,
				   const struct shk_policy *policy, struct shk_arena *arena,
				   struct shk_buf *out, struct shk_error *err)
{
	struct shk_recalled *recalled = shk_recall_get(service->recall, number);
	struct shk_edition *edition;
	struct shk_inquiry call;
	enum shk_status status = SHK_OK;

	if (!recalled)
		return shk_error_set(err, SHK_E_NOT_FOUND, "the decision is no longer retained");
	edition = shk_edition_revive(recalled->edition);
	ask_again(service, recalled, edition, arena, &call);
	if (policy)
		status = compare(service, recalled, &call, policy, out, err);
	else
		write_answer(service, &call, out);
	shk_edition_unref(edition);
	shk_object_unref(&recalled->head);
	return status;
}
