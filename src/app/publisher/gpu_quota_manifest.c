#include "gpu_quota_manifest.h"

#include <string.h>

#include "gpu_quota_text.h"
#include "shikiri/core/subtenants.h"
#include "shikiri/mirror/history.h"
#include "shikiri/wire/gpu_quota.h"
#include "shikiri/wire/json.h"

/* tenant may be a subtenant in these three. */
static void put_unit(const struct shk_gpu_quota_content *content, const struct shk_tenant *tenant,
		     const char *unit, struct shk_json *json)
{
	const struct shk_view *view = &content->edition->view;
	const struct shk_quota_entry *entry = shk_tenant_quota(tenant, unit);
	const struct shk_account account = shk_books_get(view->books, tenant->name, unit);
	struct shk_limit limit;

	shk_json_parts(json, "used", account.used);
	if (tenant == content->tenant)
		shk_json_parts(json, "borrowed", account.borrowed);
	if (!entry)
		return;
	limit = shk_limit_stated(view, tenant, entry, content->now_s);
	if (limit.has_guaranteed)
		shk_json_parts(json, "guaranteed", limit.guaranteed);
	if (limit.unlimited)
		shk_json_string(json, "ceiling", "unlimited");
	else
		shk_json_parts(json, "ceiling", limit.ceiling);
}

static void put_budgets(const struct shk_gpu_quota_content *content,
			const struct shk_tenant *tenant, struct shk_json *json)
{
	const struct shk_allowance *budget = &tenant->budget;

	if (budget->period == SHK_CALENDAR_NONE)
		return;
	shk_json_array(json, "budgets");
	for (enum shk_spending what = 0; what < SHK_SPENDING_COUNT; what++) {
		if (!budget->has_limit[what])
			continue;
		shk_json_object(json, NULL);
		shk_json_string(json, "unit", shk_spending_names[what]);
		shk_json_parts(json, "limit", budget->limit[what]);
		shk_json_int(
		    json, "usedPercent",
		    shk_books_spent(content->edition->view.books, tenant, what, content->now_s));
		shk_json_time(json, "resetsAt",
			      shk_calendar_period(budget->period, content->now_s).to_s);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void put_limits(const struct shk_gpu_quota_content *content, const struct shk_tenant *tenant,
		       struct shk_json *json)
{
	const char *main_unit = shk_unit_names[SHK_UNIT_GPU_EQUIVALENTS];

	put_unit(content, tenant, main_unit, json);
	put_budgets(content, tenant, json);
	if (tenant->n_quota == (shk_tenant_quota(tenant, main_unit) ? 1 : 0))
		return;
	shk_json_array(json, "otherLimits");
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const char *unit = tenant->quota[i].unit;

		if (strcmp(unit, main_unit) == 0)
			continue;
		shk_json_object(json, NULL);
		shk_json_string(json, "unit", unit);
		put_unit(content, tenant, unit, json);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void put_subtenant(const struct shk_gpu_quota_content *content, struct shk_arena *arena,
			  struct shk_json *json)
{
	if (content->tenant->subtenants.by != SHK_SUBTENANTS_NAMESPACE)
		return;
	shk_json_object(json, "subtenant");
	put_limits(content, shk_subtenant_named(content->tenant, content->namespace_.name, arena),
		   json);
	shk_json_object_end(json);
}

static void put_available(const struct shk_available *available, struct shk_arena *arena,
			  struct shk_json *json)
{
	shk_json_parts(json, "available", available->parts);
	shk_json_array(json, "availableByModel");
	for (size_t i = 0; i < available->n_models; i++) {
		const struct shk_available_model *model = &available->models[i];

		shk_json_object(json, NULL);
		if (*model->product)
			shk_json_string(json, "model", model->product);
		if (*model->profile)
			shk_json_string(json, "profile", model->profile);
		if (model->label.value)
			shk_json_string(
			    json, "nodeLabel",
			    shk_arena_printf(arena, "%s=%s", model->label.key, model->label.value));
		shk_json_string(json, "resource", model->resource);
		shk_json_string(json, "type", shk_gpu_quota_device_type(model->kind));
		shk_json_int(json, "count", model->count);
		shk_json_int(json, "perPod", model->per_pod);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void put_borrowing(struct shk_borrowing_workloads borrowing, struct shk_json *json)
{
	shk_json_array(json, "borrowingWorkloads");
	for (size_t i = 0; i < borrowing.n && i < SHK_GPU_QUOTA_BORROWERS; i++) {
		shk_json_object(json, NULL);
		shk_json_string(json, "workload", borrowing.items[i].name);
		shk_json_int(json, "pods", borrowing.items[i].n_pods);
		shk_json_parts(json, "borrowed", borrowing.items[i].parts);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void put_pending(const struct shk_gpu_quota_content *content, struct shk_json *json)
{
	shk_json_int(json, "pendingPods", (int64_t)content->namespace_.n_pods);
	shk_json_array(json, "pendingWorkloads");
	for (size_t i = 0; i < content->namespace_.n_workloads && i < SHK_GPU_QUOTA_LISTED; i++) {
		const struct shk_pending_workload *workload = &content->namespace_.workloads[i];
		const struct shk_explanation *why = content->whys[i];

		shk_json_object(json, NULL);
		shk_json_string(json, "workload", workload->name);
		shk_json_int(json, "pods", (int64_t)workload->n_pods);
		shk_json_time(json, "since", workload->since_s);
		if (why->queue.position > 0)
			shk_json_int(json, "position", why->queue.position);
		if (why->queue.has_jobs_ahead)
			shk_json_int(json, "jobsAhead", why->queue.jobs_ahead);
		shk_json_string(json, "reason", why->code);
		shk_json_string(json, "message", why->headline);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void put_evictions(const struct shk_gpu_quota_content *content, struct shk_json *json)
{
	const struct shk_ended_pods evicted =
	    shk_edition_evictions(content->edition, content->namespace_.name);
	size_t n = 0;

	shk_json_array(json, "evictions");
	for (size_t i = 0; i < evicted.n && n < SHK_GPU_QUOTA_LISTED; i++) {
		const struct shk_ended_pod *pod = evicted.items[i];

		/* A namespace of this name may have belonged to another tenant. */
		if (strcmp(pod->tenant, content->tenant->name) != 0 ||
		    pod->ended_s < content->now_s - SHK_HISTORY_EVICTIONS_S)
			continue;
		shk_json_object(json, NULL);
		shk_json_string(json, "workload", pod->workload);
		shk_json_string(json, "pod", pod->name);
		shk_json_time(json, "time", pod->ended_s);
		shk_json_string(json, "reason", shk_end_reason_name(pod->reason));
		shk_json_string(json, "message", shk_end_reason_text(pod->reason));
		shk_json_object_end(json);
		n++;
	}
	shk_json_array_end(json);
}

/* The API server reads an apply as YAML, which rejects or changes some characters beyond ASCII. */
static const char *copy_as_ascii(const struct shk_buf *text, struct shk_arena *arena)
{
	char *copy = shk_arena_strndup(arena, text->data, text->len);

	for (char *c = copy; *c; c++) {
		if ((unsigned char)*c > '~')
			*c = '?';
	}
	return copy;
}

const char *shk_gpu_quota_manifest(const struct shk_gpu_quota_content *content,
				   struct shk_arena *arena)
{
	struct shk_buf text = {0};
	struct shk_json json;
	const char *manifest;

	shk_json_begin(&json, &text);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "apiVersion", "shikiri.dev/v1");
	shk_json_string(&json, "kind", "GPUQuota");
	SHK_JSON_TEMPLATE(&json, "metadata",
			  "{'namespace':?,'name':?,'labels':{"
			  "'app.kubernetes.io/managed-by':'shikirid',"
			  "'velero.io/exclude-from-backup':'true'}}",
			  content->namespace_.name, SHK_GPU_QUOTA_NAME);
	shk_json_object(&json, "status");
	shk_json_string(&json, "tenant", content->tenant->name);
	if (content->tenant->suspended)
		shk_json_bool(&json, "suspended", true);
	put_limits(content, content->tenant, &json);
	put_subtenant(content, arena, &json);
	put_available(content->available, arena, &json);
	put_borrowing(content->borrowing, &json);
	put_pending(content, &json);
	put_evictions(content, &json);
	shk_gpu_quota_put_text(content, arena, &json);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	manifest = copy_as_ascii(&text, arena);
	shk_buf_fini(&text);
	return manifest;
}
