/* admin_workloads.c - GET /workloads and GET /evictions. */
#include <string.h>

#include "handlers.h"
#include "paging.h"
#include "shikiri/advice/headline.h"
#include "shikiri/app/workloads.h"
#include "shikiri/base/sort.h"
#include "shikiri/wire/report.h"

static void write_time_or_null(struct shk_json *json, const char *key, int64_t at_s)
{
	if (at_s > 0)
		shk_json_time(json, key, at_s);
	else
		shk_json_null(json, key);
}

static void write_pending_seconds(struct shk_json *json, int64_t pending_s)
{
	if (pending_s >= 0)
		shk_json_int(json, "pendingSeconds", pending_s);
	else
		shk_json_null(json, "pendingSeconds");
}

static bool is_wanted(const struct shk_exchange *x, const char *tenant, const char *namespace_)
{
	return shk_exchange_asks_for(x, "tenant", tenant) &&
	       shk_exchange_asks_for(x, "namespace", namespace_);
}

/* --- workloads ------------------------------------------------------------------------------- */

static const char *state_of(const struct shk_workload_status *workload)
{
	if (workload->n_running > 0)
		return "Running";
	return workload->n_pending > 0 ? "Pending" : "Ended";
}

/* Like kubectl's column STATUS, this tells more than the state that clients filter by. */
static const char *status_of(const struct shk_workload_status *workload)
{
	return workload->n_terminating > 0 && workload->n_terminating == workload->n_running
		   ? "Terminating"
		   : state_of(workload);
}

static void write_wait(const struct shk_explanation *pod, struct shk_arena *arena,
		       struct shk_json *json)
{
	const char *detail;

	if (pod && pod->queue.position > 0)
		shk_json_int(json, "position", pod->queue.position);
	else
		shk_json_null(json, "position");
	if (pod && pod->queue.has_jobs_ahead)
		shk_json_int(json, "jobsAhead", pod->queue.jobs_ahead);
	else
		shk_json_null(json, "jobsAhead");
	shk_json_string(json, "code", pod ? pod->code : NULL);
	shk_json_string(json, "headline",
			pod ? shk_headline_split(pod->headline, arena, &detail) : NULL);
}

static void write_workload(const struct shk_workload_status *workload, struct shk_arena *arena,
			   struct shk_json *json)
{
	const char *slash = strrchr(workload->workload, '/');
	enum shk_end_reason reason = workload->ended ? workload->ended->reason : SHK_END_NONE;

	shk_json_object(json, NULL);
	shk_json_string(json, "namespace", workload->namespace_);
	shk_json_string(json, "kind",
			shk_arena_strndup(arena, workload->workload,
					  slash ? (size_t)(slash - workload->workload) : 0));
	shk_json_string(json, "name", slash ? slash + 1 : workload->workload);
	shk_json_string(json, "tenant", workload->tenant);
	shk_report_subtenant_name(workload->subtenant, json);
	shk_json_string(json, "state", state_of(workload));
	shk_json_string(json, "status", status_of(workload));
	shk_json_object(json, "pods");
	shk_json_int(json, "pending", workload->n_pending);
	shk_json_int(json, "running", workload->n_running);
	shk_json_int(json, "terminating", workload->n_terminating);
	shk_json_int(json, "ended", workload->n_ended);
	shk_json_object_end(json);
	shk_report_terminating(workload->terminating, workload->deadline_s, json);
	shk_json_parts(json, "gpuEquivalents", workload->parts);
	shk_json_parts(json, "pendingGpuEquivalents", workload->pending_parts);
	shk_json_bool(json, "borrowed", workload->is_borrowed);
	write_wait(workload->first_pending, arena, json);
	write_time_or_null(json, "created", workload->created_s);
	write_time_or_null(json, "started", workload->started_s);
	write_time_or_null(json, "ended", workload->ended_s);
	write_pending_seconds(json, workload->pending_s);
	shk_json_string(json, "endReason", shk_end_reason_name(reason));
	shk_json_string(json, "endMessage", shk_end_reason_text(reason));
	write_time_or_null(json, "endReasonTime", workload->ended ? workload->ended->ended_s : 0);
	shk_json_bool(json, "evicted", shk_end_reason_is_eviction(reason));
	shk_json_bool(json, "allRuns", workload->has_all_runs);
	shk_json_string(json, "pod", workload->pod);
	shk_json_object_end(json);
}

static void write_workloads(struct shk_exchange *x, const struct shk_edition *edition,
			    bool only_pending, struct shk_page *page)
{
	struct shk_reader reader = shk_list_reader(x);
	size_t n;
	struct shk_workload_status *all =
	    shk_service_workloads(x->service, edition, &reader, &x->arena, &n);
	struct shk_explanation **pending = SHK_NEW_ARRAY(&x->arena, n, struct shk_explanation *);
	size_t n_pending = 0;
	size_t n_shown = 0;
	struct shk_json json;

	for (size_t i = 0; i < n; i++) {
		if (!is_wanted(x, all[i].tenant, all[i].namespace_) ||
		    !shk_exchange_asks_for(x, "state", state_of(&all[i])) ||
		    (only_pending && all[i].n_pending == 0) || !shk_page_takes(page, all[i].key))
			continue;
		if (all[i].first_pending)
			pending[n_pending++] = all[i].first_pending;
		all[n_shown++] = all[i];
	}
	if (n_pending > 0)
		shk_service_explain_briefly(x->service, edition, &reader, &x->arena, pending,
					    n_pending);
	shk_page_open(x, &json);
	for (size_t i = 0; i < n_shown; i++)
		write_workload(&all[i], &x->arena, &json);
	shk_page_close(x, page, &json);
}

void shk_handle_workloads(struct shk_exchange *x)
{
	const struct shk_edition *edition;
	struct shk_page page;
	bool only_pending;

	if (!shk_exchange_asks_for(x, "state", "Pending") &&
	    !shk_exchange_asks_for(x, "state", "Running") &&
	    !shk_exchange_asks_for(x, "state", "Ended")) {
		shk_reply_problem(x, SHK_PROBLEM_BAD_REQUEST,
				  "state must be Pending, Running or Ended");
		return;
	}
	if (!shk_exchange_flag(x, "pending", &only_pending) || !shk_page_begin(x, &page))
		return;
	edition = shk_service_edition(x->service);
	write_workloads(x, edition, only_pending, &page);
	shk_service_edition_done(x->service, edition);
}

/* --- evictions ------------------------------------------------------------------------------- */

void shk_write_ended_pod(const struct shk_ended_pod *pod, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "namespace", pod->namespace_);
	shk_json_string(json, "name", pod->name);
	shk_json_string(json, "workload", pod->workload);
	shk_json_string(json, "tenant", pod->tenant);
	shk_report_subtenant_name(pod->subtenant, json);
	shk_json_string(json, "node", pod->node);
	shk_json_parts(json, "gpuEquivalents", pod->parts);
	shk_json_bool(json, "borrowed", pod->was_borrowed);
	write_time_or_null(json, "created", shk_ended_pod_birth_s(pod));
	write_time_or_null(json, "started", pod->bound_s);
	write_time_or_null(json, "ended", pod->ended_s);
	write_pending_seconds(json, shk_pending_seconds(pod->created_s, pod->bound_s));
	shk_json_string(json, "reason", shk_end_reason_name(pod->reason));
	shk_json_string(json, "message", shk_end_reason_text(pod->reason));
	shk_json_object_end(json);
}

struct eviction {
	const char *key; /* first, for shk_str_compare */
	const struct shk_ended_pod *pod;
};

static void write_evictions(struct shk_exchange *x, const struct shk_edition *edition,
			    struct shk_page *page)
{
	size_t n_all;
	const struct shk_ended_pod *const *all = shk_service_evictions(edition, &x->arena, &n_all);
	struct eviction *shown = SHK_NEW_ARRAY(&x->arena, n_all, struct eviction);
	struct shk_json json;
	size_t n = 0;

	for (size_t i = 0; i < n_all; i++) {
		const struct shk_ended_pod *pod = all[i];

		if (shk_exchange_sees(x, pod->tenant) && is_wanted(x, pod->tenant, pod->namespace_))
			shown[n++] = (struct eviction){
			    shk_arena_printf(&x->arena, "%020lld %s %s %lld",
					     (long long)pod->ended_s, pod->namespace_, pod->name,
					     (long long)pod->bound_s),
			    pod};
	}
	shk_sort(shown, n, n, sizeof *shown, shk_str_compare);
	shk_page_open(x, &json);
	for (size_t i = 0; i < n; i++) {
		if (shk_page_takes(page, shown[i].key))
			shk_write_ended_pod(shown[i].pod, &json);
	}
	shk_page_close(x, page, &json);
}

void shk_handle_evictions(struct shk_exchange *x)
{
	const struct shk_edition *edition;
	struct shk_page page;

	if (!shk_page_begin(x, &page))
		return;
	edition = shk_service_edition(x->service);
	write_evictions(x, edition, &page);
	shk_service_edition_done(x->service, edition);
}
