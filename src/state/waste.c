#include "waste.h"

#include <string.h>

#include "mig_offers.h"
#include "shikiri/base/setting_names.h"
#include "shikiri/base/sort.h"

#define MAX_ITEMS ((size_t)1000)

static const char *const kind_names[SHK_ACTIVITY_KIND_COUNT] = {
    [SHK_ACTIVITY_IDLE] = "idle",
    [SHK_ACTIVITY_SIZED] = "oversized",
    [SHK_ACTIVITY_FRAGMENTED] = "fragmented",
    [SHK_ACTIVITY_PENDING] = "pending",
    [SHK_ACTIVITY_RESERVED] = "reserved",
};

struct item {
	struct shk_activity row;
	const char *suggested; /* MIG profile of an oversized workload */
	int64_t order;
};

static int largest_first(const void *a, const void *b)
{
	const struct item *left = a;
	const struct item *right = b;
	int order = shk_compare(right->row.gpu_us, left->row.gpu_us);

	return order != 0 ? order : shk_compare(left->order, right->order);
}

static const char *action(const struct item *item, const struct shk_usage *usage)
{
	struct shk_arena *arena = usage->arena;
	const struct shk_activity *row = &item->row;

	if (row->kind == SHK_ACTIVITY_IDLE)
		return "Stop or scale down the workload, or set maxIdle on its priority band";
	if (row->kind == SHK_ACTIVITY_RESERVED)
		return "Submit smaller pods, reclaim with " SHK_EVICTION_SETTING
		       ", or lower " SHK_POLICY_SETTING("queue.maxReserved");
	if (row->kind == SHK_ACTIVITY_SIZED)
		return shk_arena_printf(
		    arena, "%s: memory peaked at %lld MiB",
		    shk_mig_offers_advise(usage->mig_offers, row->model, item->suggested, arena),
		    (long long)row->peak_mib);
	if (row->kind == SHK_ACTIVITY_PENDING && strcmp(row->subject, "Fits") == 0)
		return "shikiri accepts these pods: check their events and schedulerName";
	if (row->kind == SHK_ACTIVITY_PENDING)
		return shk_arena_printf(arena, "See what helps: shikirictl explain reason %s",
					row->subject);
	if (strcmp(row->subject, "InsufficientResources") == 0)
		return "Lower the CPU and memory requests on nodes with free GPUs, or move pods "
		       "without GPUs";
	if (*row->profile)
		return "Change the MIG layout to the profiles that Pending pods request";
	return "Restart small pods so that they are packed onto fewer nodes";
}

static void write_amounts(const struct shk_activity *row, struct shk_json *json)
{
	char text[32];

	shk_json_string(json, "tenant", row->tenant);
	shk_json_string(json, "kind", kind_names[row->kind]);
	shk_json_string(json, "gpuEquivalentHours",
			shk_activity_hours(row->gpu_us, text, sizeof text));
	shk_json_string(json, "cost", shk_activity_hours(row->cost_us, text, sizeof text));
}

static void write_item(const struct item *item, const struct shk_usage *usage,
		       struct shk_json *json)
{
	const struct shk_activity *row = &item->row;

	shk_json_object(json, NULL);
	write_amounts(row, json);
	shk_json_string(json, "namespace", row->namespace_);
	shk_json_string(json, "subject", row->subject);
	shk_json_string(json, "model", row->model);
	shk_json_string(json, "profile", row->profile);
	shk_json_time(json, "lastSeen", row->span.to_s);
	if (item->suggested) {
		shk_json_string(json, "suggestedProfile", item->suggested);
		shk_json_int(json, "peakMemoryMiB", row->peak_mib);
	}
	shk_json_string(json, "action", action(item, usage));
	shk_json_object_end(json);
}

static void write_totals(const struct item *items, size_t n, struct shk_arena *arena,
			 struct shk_json *json)
{
	struct shk_activities totals;

	shk_activities_init(&totals, arena);
	for (size_t i = 0; i < n; i++) {
		struct shk_activity row = items[i].row;

		row.namespace_ = row.model = row.profile = row.subject = "";
		shk_activities_add(&totals, &row);
	}
	shk_json_array(json, "totals");
	for (size_t i = 0; i < totals.n; i++) {
		shk_json_object(json, NULL);
		write_amounts(&totals.items[i], json);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

/* Keeps the part that a smaller profile saves. false if the workload has the right size. */
static bool reduce_to_excess(struct item *item)
{
	double saved = 0;

	item->suggested = shk_activity_right_size(&item->row, &saved);
	item->row.gpu_us = (int64_t)((double)item->row.gpu_us * saved);
	item->row.cost_us = (int64_t)((double)item->row.cost_us * saved);
	return item->suggested != NULL;
}

void shk_waste_write(const struct shk_usage *usage, struct shk_buf *out)
{
	struct item *items = SHK_NEW_ARRAY(usage->arena, usage->waste.n, struct item);
	struct shk_json json;
	size_t n = 0;

	for (size_t i = 0; i < usage->waste.n; i++) {
		items[n] = (struct item){.row = usage->waste.items[i], .order = (int64_t)i};
		if (items[n].row.kind != SHK_ACTIVITY_SIZED || reduce_to_excess(&items[n]))
			n++;
	}
	size_t shown = n < MAX_ITEMS ? n : MAX_ITEMS;

	shk_sort(items, n, shown, sizeof *items, largest_first);
	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_time(&json, "from", usage->query.period.from_s);
	shk_json_time(&json, "to", usage->query.period.to_s);
	shk_json_bool(&json, "measured", usage->total.measured_us > 0);
	shk_json_array(&json, "items");
	/* cppcheck-suppress knownConditionTrueFalse ; it misses that the first loop counts n */
	for (size_t i = 0; i < shown; i++)
		write_item(&items[i], usage, &json);
	shk_json_array_end(&json);
	shk_json_int(&json, "omitted", (int64_t)(n - shown));
	write_totals(items, n, usage->arena, &json);
	shk_json_object_end(&json);
}
