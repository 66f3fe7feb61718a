#include "inquiry.h"

#include <string.h>

#include "shikiri/core/victims.h"

#define MOST_OFFERS ((size_t)500) /* refused nodes that are searched for victims in one call */

/* --- candidates ----------------------------------------------------------------------------- */

static void add_candidate(struct shk_inquiry *call, size_t i, int64_t at)
{
	call->candidates[i].name = call->args->names[i];
	call->candidates[i].node = at >= 0 ? call->view.nodes[at] : NULL;
	if (at >= 0)
		shk_node_set_add(&call->nodes, call->edition->directory->slots[at]);
}

/* Both lists are sorted, so that one pass finds them all. */
static void find_by_merging(struct shk_inquiry *call)
{
	const struct shk_directory *directory = call->edition->directory;
	const char *const *names = call->args->names;
	size_t at = 0;

	for (size_t i = 0; i < call->args->n_names; i++) {
		int order = -1;

		while (at < directory->n) {
			order = strcmp(directory->names[at], names[i]);
			if (order >= 0)
				break;
			at++;
		}
		add_candidate(call, i, at < directory->n && order == 0 ? (int64_t)at : -1);
	}
}

static void find_by_name(struct shk_inquiry *call)
{
	for (size_t i = 0; i < call->args->n_names; i++)
		add_candidate(call, i, shk_edition_node_index(call->edition, call->args->names[i]));
}

static void find_candidates(struct shk_inquiry *call)
{
	size_t n = call->args->n_names;

	call->candidates = SHK_NEW_ARRAY(call->arena, n, struct shk_candidate);
	call->nodes = shk_node_set_new(call->arena, call->edition->directory->n_slots);
	if (n * 8 < call->view.n_nodes)
		find_by_name(call);
	else
		find_by_merging(call);
	for (size_t i = 0; call->args->full_nodes && i < n; i++) {
		if (!call->candidates[i].node)
			call->candidates[i].node = shk_view_imagine(
			    &call->view, &call->args->nodes[i], NULL, 0, call->arena);
	}
}

void shk_inquiry_claim(struct shk_inquiry *call)
{
	shk_claim_build(&call->view, &call->args->pod, call->arena, &call->claim);
	/* Whoever was refused for its devices has some, whatever it asked for. */
	if (shk_edition_bar(call->edition, call->args->pod.uid))
		call->claim.managed = true;
}

static int64_t slot_of(const struct shk_inquiry *call, size_t candidate)
{
	int64_t at = shk_edition_node_index(call->edition, call->candidates[candidate].name);

	return at < 0 ? -1 : (int64_t)call->edition->directory->slots[at];
}

static void ask_queue(struct shk_inquiry *call)
{
	const struct shk_question *question = &call->question;

	shk_pending_withhold(call->plan, call->edition, &call->moment, call->arena,
			     &call->question);
	call->withheld_for = question->withheld_for;
	call->precedes_nominations = question->precedes_nominations;
	call->withheld = shk_node_set_new(
	    call->arena, question->is_withheld ? call->edition->directory->n_slots : 0);
	for (size_t i = 0; question->is_withheld && i < question->n; i++) {
		int64_t slot = question->is_withheld[i] ? slot_of(call, i) : -1;

		if (slot >= 0)
			shk_node_set_add(&call->withheld, (uint32_t)slot);
	}
}

/* The decision sees the other nodes as unknown, which spares their checks. No answer shows that. */
static void withhold_others(struct shk_inquiry *call)
{
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(call->arena, call->question.n, struct shk_candidate);
	int64_t at = shk_edition_node_index(call->edition, call->only_node);
	const struct shk_node *node = at >= 0 ? call->view.nodes[at] : NULL;

	for (size_t i = 0; i < call->question.n; i++) {
		candidates[i].name = call->candidates[i].name;
		candidates[i].node = call->candidates[i].node == node ? node : NULL;
	}
	call->question.candidates = candidates;
	call->question.is_deferred = shk_pending_defers(call->plan, call->args->pod.uid);
	call->withheld_for = SHK_REASON_QUEUED;
	call->withheld = shk_node_set_copy(&call->nodes, call->arena);
	if (node)
		shk_node_set_remove(&call->withheld, call->edition->directory->slots[at]);
}

static void withhold_again(struct shk_inquiry *call)
{
	bool *is_withheld = SHK_NEW_ARRAY(call->arena, call->question.n, bool);

	for (size_t i = 0; i < call->question.n; i++)
		is_withheld[i] = shk_node_set_has(&call->withheld, (uint32_t)slot_of(call, i));
	call->question.is_withheld = is_withheld;
	call->question.withheld_for = call->withheld_for;
}

void shk_inquiry_decide(struct shk_inquiry *call)
{
	find_candidates(call);
	call->question = (struct shk_question){
	    .claim = &call->claim,
	    .candidates = call->candidates,
	    .n = call->args->n_names,
	    .n_ranked = SHK_INQUIRY_BEST,
	    .live = shk_edition_holding(call->edition, call->args->pod.uid),
	    .is_allocated = call->edition->is_live,
	    .precedes_nominations = call->precedes_nominations,
	    .is_deferred = call->was_deferred,
	};
	shk_edition_bars(call->edition, call->args->pod.uid, &call->question);
	if (call->only_node)
		withhold_others(call);
	else if (call->plan)
		ask_queue(call);
	else if (call->withheld.n_words > 0)
		withhold_again(call);
	shk_decide(&call->view, &call->moment, &call->question, call->arena, &call->decision);
}

const char *shk_inquiry_subject(const struct shk_inquiry *call)
{
	const struct shk_decision *decision = &call->decision;

	return decision->n > 0 && decision->n_feasible == 0
		   ? decision->verdicts[decision->furthest_index].subject
		   : NULL;
}

/* --- the answer ----------------------------------------------------------------------------- */

void shk_inquiry_pass_all(const struct shk_inquiry *call, struct shk_filter_result *result)
{
	uint32_t *passed = SHK_NEW_ARRAY(call->arena, call->args->n_names, uint32_t);

	for (size_t i = 0; i < call->args->n_names; i++)
		passed[i] = (uint32_t)i;
	result->passed = passed;
	result->n_passed = call->args->n_names;
}

/* Reasons as text, one string for each reason and subject: thousands of nodes share a few. */
struct texts {
	struct {
		enum shk_reason reason;
		const char *subject;
		const char *text;
	} rows[16];
	size_t n;
};

static const char *text_of(struct texts *texts, const struct shk_verdict *verdict,
			   struct shk_arena *arena)
{
	char buf[SHK_REASON_TEXT_SIZE];
	const char *text;

	for (size_t i = 0; i < texts->n; i++) {
		if (texts->rows[i].reason == verdict->reason &&
		    shk_str_equals(texts->rows[i].subject, verdict->subject))
			return texts->rows[i].text;
	}
	text = shk_arena_strdup(arena, shk_reason_text(verdict->reason, verdict->subject, buf));
	if (texts->n == sizeof texts->rows / sizeof texts->rows[0])
		return text;
	texts->rows[texts->n].reason = verdict->reason;
	texts->rows[texts->n].subject = verdict->subject;
	texts->rows[texts->n].text = text;
	texts->n++;
	return text;
}

/* After 1.37 a scheduler offers the nodes that only we refused to the preempt verb, too. */
struct offers {
	struct shk_need_ask ask;
	struct shk_urgent *urgent; /* NULL: its scheduler knows nothing of that */
	size_t n;                  /* nodes that were searched */
};

static void open_offers(const struct shk_inquiry *call, struct offers *offers)
{
	*offers = (struct offers){
	    .ask = {.view = &call->view, .moment = &call->moment, .claim = &call->claim}};
	if (call->view.policy->preempt_for_our_refusals && !call->claim.pod->never_preempts)
		offers->urgent = shk_urgent_new(&offers->ask, call->arena);
}

/* Evicting others there would change our mind. */
static bool is_offered(const struct shk_inquiry *call, struct offers *offers, size_t i)
{
	struct shk_evictions evictions;
	struct shk_site site;

	if (!offers->urgent || !shk_reason_invites_preemption(call->decision.verdicts[i].reason) ||
	    offers->n >= MOST_OFFERS)
		return false;
	offers->n++;
	site = shk_site_of(call->candidates[i].node, call->arena);
	return shk_urgent_clear(offers->urgent, &site, &evictions);
}

static void list_nodes(const struct shk_inquiry *call, struct shk_filter_result *result)
{
	size_t n = call->args->n_names;
	uint32_t *passed = SHK_NEW_ARRAY(call->arena, call->decision.n_feasible, uint32_t);
	struct shk_refused_node *refused =
	    SHK_NEW_ARRAY(call->arena, n - call->decision.n_feasible, struct shk_refused_node);
	struct texts texts = {.n = 0};
	struct offers offers;

	open_offers(call, &offers);
	for (size_t i = 0; i < n; i++) {
		const struct shk_verdict *verdict = &call->decision.verdicts[i];

		if (verdict->reason == SHK_FITS) {
			passed[result->n_passed++] = (uint32_t)i;
			continue;
		}
		refused[result->n_refused++] = (struct shk_refused_node){
		    .name = call->candidates[i].name,
		    .text = text_of(&texts, verdict, call->arena),
		    .class_ = is_offered(call, &offers, i)
				  ? SHK_RESOLVABLE
				  : shk_reason_row(verdict->reason)->class_,
		};
	}
	result->passed = passed;
	result->refused = refused;
}

/* kube-scheduler does not score a single node, so the pod must have nothing for it to score. */
bool shk_inquiry_may_narrow(const struct shk_inquiry *call)
{
	const struct shk_pod *pod = call->claim.pod;
	const struct shk_placement *placement = pod->placement;

	if (placement && (placement->n_preferred > 0 || placement->has_other_preferences))
		return false;
	return call->view.policy->narrow && !pod->has_volumes && pod->n_claims == 0;
}

/* A retry gets every node, in case a later plugin or extender rejected the best one. */
static bool is_narrowed(const struct shk_inquiry *call)
{
	return call->is_first && call->decision.n_feasible > 0 && shk_inquiry_may_narrow(call);
}

void shk_inquiry_answer(const struct shk_inquiry *call, struct shk_filter_result *result)
{
	if (!is_narrowed(call)) {
		list_nodes(call, result);
		return;
	}
	result->passed = call->decision.order;
	result->n_passed = 1;
}
