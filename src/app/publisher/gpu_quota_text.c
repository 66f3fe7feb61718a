#include "gpu_quota_text.h"

#include <string.h>

#include "quota_text.h"
#include "shikiri/core/subtenants.h"

#define VENDOR "NVIDIA-"

const char *shk_gpu_quota_device_type(enum shk_pool_kind kind)
{
	static const char *const types[SHK_POOL_NONE] = {
	    [SHK_POOL_CARD] = "whole GPU",
	    [SHK_POOL_MIG] = "MIG slice",
	    [SHK_POOL_SHARED] = "shared GPU",
	    [SHK_POOL_SHARED_MIG] = "shared MIG slice",
	};

	return types[kind];
}

static const char *plural(int64_t n)
{
	return n == 1 ? "" : "s";
}

static const char *name_device(const struct shk_available_model *model)
{
	if (*model->profile)
		return model->profile;
	if (!*model->product || model->kind == SHK_POOL_MIG || model->kind == SHK_POOL_SHARED_MIG)
		return shk_quota_short_unit(model->resource);
	return model->product + (shk_str_starts(model->product, VENDOR) ? strlen(VENDOR) : 0);
}

/* "8 x H200, 20 x mig-1g.10gb, 4 x shared L4" */
static const char *list_available(const struct shk_available *available, struct shk_arena *arena)
{
	const char *text = "";

	for (size_t i = 0; i < available->n_models; i++) {
		const struct shk_available_model *model = &available->models[i];

		if (model->count > 0)
			text = shk_arena_printf(arena, "%s%s%lld x %s%s", text, *text ? ", " : "",
						(long long)model->count,
						shk_pool_is_soft(model->kind) ? "shared " : "",
						name_device(model));
	}
	return *text ? text : "nothing";
}

/* tenant may be a subtenant, which has no guarantees. */
static void put_limits(const struct shk_gpu_quota_content *content, const struct shk_tenant *tenant,
		       struct shk_arena *arena, struct shk_json *json)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_quota_amounts amounts = shk_quota_amounts_of(
		    &content->edition->view, tenant, &tenant->quota[i], content->now_s);
		const char *line =
		    shk_arena_printf(arena, "%s %s: %s used",
				     tenant == content->tenant ? "Quota" : "Namespace's quota",
				     tenant->quota[i].unit, amounts.used);

		if (tenant == content->tenant)
			line = shk_arena_printf(arena, "%s, %s guaranteed", line,
						*amounts.guaranteed == '-' ? "none"
									   : amounts.guaranteed);
		if (*amounts.ceiling != '-')
			line = shk_arena_printf(arena, "%s, at most %s", line, amounts.ceiling);
		shk_json_string(json, NULL, line);
	}
}

static const char *describe_model(const struct shk_available_model *model, struct shk_arena *arena)
{
	const char *line = shk_arena_printf(
	    arena, "Available: %lld %s%s as %s", (long long)model->count,
	    shk_gpu_quota_device_type(model->kind), plural(model->count), model->resource);

	if (model->per_pod < model->count)
		line = shk_arena_printf(arena, "%s, %lld for one pod", line,
					(long long)model->per_pod);
	if (model->needs_selector)
		line = shk_arena_printf(arena, "%s, with a claim that selects the profile %s", line,
					model->profile);
	if (model->needs_opt_in)
		line = shk_arena_printf(
		    arena, "%s, with the annotation shikiri.dev/accept-shared=true", line);
	if (model->label.value)
		return shk_arena_printf(arena, "%s, on %s=%s", line, model->label.key,
					model->label.value);
	return *model->product ? shk_arena_printf(arena, "%s, on %s", line, model->product) : line;
}

static void put_borrowing(struct shk_borrowing_workloads borrowing, struct shk_arena *arena,
			  struct shk_json *json)
{
	for (size_t i = 0; i < borrowing.n && i < SHK_GPU_QUOTA_BORROWERS; i++) {
		const struct shk_borrowing_workload *workload = &borrowing.items[i];

		shk_json_string(json, NULL,
				shk_arena_printf(arena, "Borrowing: %s, with %lld pod%s",
						 workload->name, (long long)workload->n_pods,
						 plural(workload->n_pods)));
	}
	if (borrowing.n > SHK_GPU_QUOTA_BORROWERS)
		shk_json_string(json, NULL,
				shk_arena_printf(arena, "Borrowing: %zu more",
						 borrowing.n - SHK_GPU_QUOTA_BORROWERS));
}

static const char *describe_pending(const char *workload, const struct shk_explanation *why,
				    struct shk_arena *arena)
{
	const char *line = shk_arena_printf(arena, "Pending: %s", workload);

	if (why->queue.has_jobs_ahead)
		line = shk_arena_printf(arena, "%s, with %u job%s ahead", line,
					(unsigned)why->queue.jobs_ahead,
					plural(why->queue.jobs_ahead));
	return shk_arena_printf(arena, "%s. %s: %s", line, why->code, why->headline);
}

void shk_gpu_quota_put_text(const struct shk_gpu_quota_content *content, struct shk_arena *arena,
			    struct shk_json *json)
{
	const struct shk_pending_namespace *pending = &content->namespace_;
	const struct shk_tenant *tenant = content->tenant;

	shk_json_string(json, "quota",
			shk_quota_column(&content->edition->view, tenant, content->now_s, arena));
	shk_json_string(json, "canStart", list_available(content->available, arena));
	shk_json_array(json, "summary");
	put_limits(content, tenant, arena, json);
	if (tenant->subtenants.by == SHK_SUBTENANTS_NAMESPACE)
		put_limits(content, shk_subtenant_named(tenant, pending->name, arena), arena, json);
	for (size_t i = 0; i < content->available->n_models; i++)
		shk_json_string(json, NULL, describe_model(&content->available->models[i], arena));
	put_borrowing(content->borrowing, arena, json);
	for (size_t i = 0; i < pending->n_workloads && i < SHK_GPU_QUOTA_LISTED; i++)
		shk_json_string(
		    json, NULL,
		    describe_pending(pending->workloads[i].name, content->whys[i], arena));
	shk_json_array_end(json);
}
