#include "handlers.h"

#include "shikiri/advice/headline.h"
#include "shikiri/app/workloads.h"
#include "shikiri/wire/report.h"

#include "paging.h"

/* All that wait may be looked at in one request: some 50 ms. */
#define MOST_LOOKS INT64_C(200000)

static bool sees(const void *context, const char *tenant)
{
	return shk_exchange_sees(context, tenant);
}

struct shk_reader shk_list_reader(const struct shk_exchange *x)
{
	return (struct shk_reader){.sees = sees, .context = x, .looks = MOST_LOOKS};
}

/* --- one pod -----------------------------------------------------------------------------------
 */

static void write_nodes(const struct shk_explanation *explanation, struct shk_json *json)
{
	shk_json_object(json, "nodes");
	for (size_t i = 0; i < explanation->n_nodes; i++)
		shk_json_int(json, explanation->nodes[i].code, explanation->nodes[i].n);
	shk_json_object_end(json);
}

static void write_timeline(const struct shk_explanation *explanation, struct shk_json *json)
{
	shk_json_array(json, "timeline");
	for (size_t i = 0; i < explanation->n_timeline; i++) {
		shk_json_object(json, NULL);
		shk_json_time(json, "at", explanation->timeline[i].at_s);
		shk_json_string(json, "code", explanation->timeline[i].code);
		shk_json_string(json, "text", explanation->timeline[i].text);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void write_unblockers(const struct shk_explanation *explanation, struct shk_json *json)
{
	shk_json_array(json, "unblockers");
	for (size_t i = 0; i < explanation->unblockers.n; i++) {
		const struct shk_unblocker *unblocker = &explanation->unblockers.items[i];

		shk_json_object(json, NULL);
		shk_json_string(json, "text", unblocker->text);
		shk_json_string(json, "command", unblocker->command);
		shk_json_string(json, "kind", shk_help_name(unblocker->help));
		shk_json_bool(json, "checked", true);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void write_since(const struct shk_explanation *explanation, struct shk_json *json)
{
	if (explanation->since_s > 0)
		shk_json_time(json, "since", explanation->since_s);
	else
		shk_json_null(json, "since");
}

static void write_headline(const struct shk_explanation *explanation, struct shk_json *json)
{
	struct shk_arena arena = {0};
	const char *detail;

	shk_json_string(json, "headline",
			shk_headline_split(explanation->headline, &arena, &detail));
	shk_json_string(json, "detail", detail);
	shk_arena_fini(&arena);
}

static void write_text_or_null(struct shk_json *json, const char *key, const char *text)
{
	if (text)
		shk_json_string(json, key, text);
	else
		shk_json_null(json, key);
}

static void write_queue(const struct shk_queue_status *queue, struct shk_json *json)
{
	if (queue->position > 0)
		shk_json_int(json, "position", queue->position);
	else
		shk_json_null(json, "position");
	if (queue->has_jobs_ahead)
		shk_json_int(json, "jobsAhead", queue->jobs_ahead);
	else
		shk_json_null(json, "jobsAhead");
	write_text_or_null(json, "group", queue->group);
	write_text_or_null(json, "behind", queue->behind);
	shk_json_string(json, "queueMessage", queue->message ? queue->message : "");
	shk_json_array(json, "reservedNodes");
	for (size_t i = 0; i < queue->n_reserved_nodes; i++)
		shk_json_string(json, NULL, queue->reserved_nodes[i]);
	shk_json_array_end(json);
}

static void write_explanation(const struct shk_exchange *x,
			      const struct shk_explanation *explanation, struct shk_json *json)
{
	shk_json_object(json, NULL);
	write_headline(explanation, json);
	if (shk_service_is_snapshot(x->service))
		shk_json_bool(json, "simulated", true);
	shk_json_string(json, "code", explanation->code);
	shk_json_string(json, "state", explanation->state);
	shk_report_terminating(explanation->terminating, explanation->deadline_s, json);
	write_since(explanation, json);
	write_queue(&explanation->queue, json);
	write_nodes(explanation, json);
	shk_scoring_encode(explanation->scoring, json);
	write_timeline(explanation, json);
	write_unblockers(explanation, json);
	if (explanation->caveat)
		shk_json_string(json, "caveat", explanation->caveat);
	shk_json_array(json, "elsewhere");
	for (size_t i = 0; i < explanation->n_elsewhere; i++)
		shk_json_string(json, NULL, explanation->elsewhere[i]);
	shk_json_array_end(json);
	shk_json_object_end(json);
}

/* Returns whether the ledger may know more. */
static bool explain_present(struct shk_exchange *x)
{
	const struct shk_edition *edition = shk_service_edition(x->service);
	struct shk_reader reader = {.sees = sees, .context = x};
	struct shk_explanation explanation = {.namespace_ = shk_exchange_param(x, "namespace"),
					      .name = shk_exchange_param(x, "name")};
	bool is_found = shk_service_explain(x->service, edition, &reader, &x->arena, &explanation);
	struct shk_json json;

	if (is_found) {
		shk_json_begin(&json, shk_reply_json(x, 200));
		write_explanation(x, &explanation, &json);
	} else {
		shk_reply_problem(x, SHK_PROBLEM_NOT_FOUND, "there is no pod \"%s/%s\"",
				  explanation.namespace_, explanation.name);
	}
	shk_service_edition_done(x->service, edition);
	return !is_found || shk_str_equals(explanation.code, "Ended");
}

static bool explain_ended(struct shk_exchange *x, const struct shk_ended_pod *pod)
{
	const struct shk_edition *edition = shk_service_edition(x->service);
	struct shk_explanation explanation;
	bool is_same = shk_service_explain_ended(edition, pod, &x->arena, &explanation);
	struct shk_buf record = {0};
	struct shk_json json;

	shk_service_edition_done(x->service, edition);
	if (!is_same)
		return false;
	shk_json_begin(&json, shk_reply_json(x, 200));
	write_explanation(x, &explanation, &json);
	shk_json_begin(&json, &record);
	shk_write_ended_pod(pod, &json);
	shk_reply_add(x, "ended", &record);
	shk_buf_fini(&record);
	return true;
}

static void finish_explanation(struct shk_exchange *x, struct shk_answer *answer)
{
	const struct shk_ended_pod *pod =
	    answer && answer->body.len > 0 ? (const void *)answer->body.data : NULL;

	if (pod && shk_exchange_sees(x, pod->tenant) && explain_ended(x, pod))
		return;
	(void)explain_present(x);
	if (x->reply.status != 200 && (!answer || answer->status))
		shk_reply_answer(x, answer);
}

void shk_handle_explanation(struct shk_exchange *x)
{
	struct shk_answer *answer;

	if (!explain_present(x))
		return;
	x->error = NULL; /* the reply is made anew */
	answer = shk_exchange_wait(x, finish_explanation);
	if (answer)
		shk_service_find_ended_pod(x->service, shk_exchange_param(x, "namespace"),
					   shk_exchange_param(x, "name"), answer);
}

/* --- all that wait -----------------------------------------------------------------------------
 */

static void write_waiting(const struct shk_explanation *pod, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "namespace", pod->namespace_);
	shk_json_string(json, "name", pod->name);
	shk_json_string(json, "tenant", pod->tenant);
	shk_report_subtenant_name(pod->subtenant, json);
	shk_json_string(json, "code", pod->code);
	write_headline(pod, json);
	write_since(pod, json);
	shk_json_int(json, "priority", pod->priority);
	write_queue(&pod->queue, json);
	shk_json_object_end(json);
}

static bool is_wanted(const struct shk_exchange *x, const struct shk_explanation *pod)
{
	const char *tenant = shk_exchange_query(x, "tenant");
	const char *namespace_ = shk_exchange_query(x, "namespace");

	return (!tenant || shk_str_equals(tenant, pod->tenant)) &&
	       (!namespace_ || shk_str_equals(namespace_, pod->namespace_));
}

static void write_page(struct shk_exchange *x, const struct shk_edition *edition)
{
	struct shk_reader reader = shk_list_reader(x);
	size_t n;
	struct shk_explanation *pods = shk_service_waiting(edition, &reader, &x->arena, &n);
	struct shk_explanation **shown = SHK_NEW_ARRAY(&x->arena, n, struct shk_explanation *);
	size_t n_shown = 0;
	struct shk_page by_count; /* the items' sizes are known only once they are explained */
	struct shk_page page;
	struct shk_json json;

	if (!shk_page_begin(x, &page))
		return;
	by_count = page;
	for (size_t i = 0; i < n; i++) {
		if (is_wanted(x, &pods[i]) && shk_page_takes(&by_count, pods[i].key))
			shown[n_shown++] = &pods[i];
	}
	shk_service_explain_briefly(x->service, edition, &reader, &x->arena, shown, n_shown);
	shk_page_open(x, &json);
	for (size_t i = 0; i < n_shown && shk_page_takes(&page, shown[i]->key); i++)
		write_waiting(shown[i], &json);
	page.has_more |= by_count.has_more;
	shk_page_close(x, &page, &json);
}

void shk_handle_waiting(struct shk_exchange *x)
{
	const struct shk_edition *edition = shk_service_edition(x->service);

	write_page(x, edition);
	shk_service_edition_done(x->service, edition);
}
