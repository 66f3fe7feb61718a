/* usage_report.c - writes the rows of a usage report in order, some at a time. */
#include "shikiri/state/usage.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"

static const char *const key_names[] = {
#define X(symbol, name) name,
    SHK_USAGE_KEYS(X)
#undef X
};

/* --- order ----------------------------------------------------------------------------------- */

/* A binary heap spreads the sorting over the slices, so that none of them delays a bind. */

static bool is_before(struct shk_usage_named_row a, struct shk_usage_named_row b)
{
	return strcmp(a.name, b.name) < 0;
}

void shk_usage_push(struct shk_usage *usage, struct shk_usage_named_row row)
{
	size_t at = usage->n_heap;

	usage->heap = shk_arena_grow(usage->arena, usage->heap, usage->n_heap++, &usage->cap_heap,
				     sizeof row);
	for (; at > 0 && is_before(row, usage->heap[(at - 1) / 2]); at = (at - 1) / 2)
		usage->heap[at] = usage->heap[(at - 1) / 2];
	usage->heap[at] = row;
}

static const struct shk_usage_row *pop(struct shk_usage *usage)
{
	struct shk_usage_named_row *heap = usage->heap;
	const struct shk_usage_row *first = heap[0].row;
	size_t n = --usage->n_heap;
	size_t at = 0;

	for (size_t child = 1; child < n; child = 2 * at + 1) {
		child += child + 1 < n && is_before(heap[child + 1], heap[child]);
		if (!is_before(heap[child], heap[n]))
			break;
		heap[at] = heap[child];
		at = child;
	}
	heap[at] = heap[n];
	return first;
}

/* --- rows ------------------------------------------------------------------------------------ */

static void write_sum(struct shk_json *json, const char *key, const struct shk_hours *sum,
		      struct shk_hours *running)
{
	char text[32];

	shk_json_string(json, key, shk_hours_print_item(running, sum, text, sizeof text));
}

/* The rate is the mean over the charged seconds, because a price can change. */
static void write_span(struct shk_json *json, const struct shk_usage_row *row)
{
	const struct shk_hours *cost = &row->used[SHK_UNIT_COST_PER_HOUR];
	int64_t rest = (cost->units % row->charged_s * SHK_PARTS + cost->rest) / row->charged_s;
	struct shk_hours hourly = {0, 0};
	char text[32];

	shk_hours_add(&hourly, 3600 * SHK_PARTS, cost->units / row->charged_s);
	shk_hours_add(&hourly, rest, 3600);
	shk_json_time(json, "start", row->span.from_s);
	shk_json_time(json, "end", row->span.to_s);
	shk_json_string(json, "costPerHour", shk_hours_print(&hourly, text, sizeof text));
}

/* running holds the sums of the earlier rows with which this one must add up. */
static void write_row(struct shk_json *json, const char *key, const struct shk_usage_row *row,
		      struct shk_usage_row *running)
{
	char text[32];

	shk_json_object(json, key);
	for (int i = 0; i < SHK_USAGE_KEY_COUNT; i++) {
		if (row->keys[i])
			shk_json_string(json, key_names[i], row->keys[i]);
	}
	write_sum(json, "gpuEquivalentHours", &row->used[SHK_UNIT_GPU_EQUIVALENTS],
		  &running->used[SHK_UNIT_GPU_EQUIVALENTS]);
	write_sum(json, "memoryGiBHours", &row->used[SHK_UNIT_MEMORY_GIB],
		  &running->used[SHK_UNIT_MEMORY_GIB]);
	write_sum(json, "cost", &row->used[SHK_UNIT_COST_PER_HOUR],
		  &running->used[SHK_UNIT_COST_PER_HOUR]);
	if (row->measured_us > 0) {
		shk_json_string(json, "measuredGpuHours",
				shk_activity_hours(row->measured_us, text, sizeof text));
		shk_json_string(json, "activeGpuHours",
				shk_activity_hours(row->active_us, text, sizeof text));
	}
	write_sum(json, "pendingHours", &row->pending, &running->pending);
	write_sum(json, "waitedHours", &row->waited, &running->waited);
	shk_json_object(json, "heldBy");
	for (const struct shk_usage_wait *wait = row->waits; wait; wait = wait->next)
		shk_json_string(json, wait->code,
				shk_hours_print(&wait->waited, text, sizeof text));
	shk_json_object_end(json);
	if (row->charged_s > 0)
		write_span(json, row);
	shk_json_object_end(json);
}

/* The rows of an itemized bill add up exactly to their tenant's rounded total. */
static void write_item(struct shk_usage *usage, const struct shk_usage_row *row)
{
	const char *tenant = row->keys[SHK_USAGE_TENANT];

	if (!shk_usage_is_itemized(usage) ||
	    (tenant && !shk_str_equals(tenant, usage->running.keys[SHK_USAGE_TENANT])))
		usage->running = (struct shk_usage_row){.keys[SHK_USAGE_TENANT] = tenant};
	write_row(&usage->json, NULL, row, &usage->running);
}

static void write_unrecorded(const struct shk_usage *usage, struct shk_json *json)
{
	shk_json_array(json, "unrecorded");
	for (int i = 0; i < SHK_USAGE_KEY_COUNT; i++) {
		if (usage->lacks[i])
			shk_json_string(json, NULL, key_names[i]);
	}
	if (usage->lacks_pending)
		shk_json_string(json, NULL, "pendingHours");
	shk_json_array_end(json);
}

void shk_usage_write_warnings(struct shk_usage *usage, struct shk_json *json)
{
	char text[32];

	shk_sort(usage->unpriced, usage->n_unpriced, usage->n_unpriced, sizeof *usage->unpriced,
		 shk_str_compare);
	shk_json_array(json, "unpricedModels");
	for (size_t i = 0; i < usage->n_unpriced; i++)
		shk_json_string(json, NULL, usage->unpriced[i]);
	shk_json_array_end(json);
	/* The waste report has no columns of the bill, and its hours overlap. */
	if (!usage->query.is_waste)
		shk_json_string(json, "unpricedGpuHours",
				shk_hours_print(&usage->unpriced_hours, text, sizeof text));
	shk_json_bool(json, "examplePrices", usage->has_example_prices);
	if (!usage->query.is_waste)
		write_unrecorded(usage, json);
	shk_json_array(json, "gaps");
	for (size_t i = 0; i < usage->n_gaps; i++) {
		shk_json_object(json, NULL);
		shk_json_time(json, "from", usage->gaps[i].from_s);
		shk_json_time(json, "to", usage->gaps[i].to_s);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
	if (usage->ledger_began_s > usage->query.period.from_s)
		shk_json_time(json, "ledgerBegan", usage->ledger_began_s);
}

bool shk_usage_write(struct shk_usage *usage, size_t max, struct shk_buf *out)
{
	struct shk_json *json = &usage->json;

	if (!json->out) {
		shk_json_begin(json, out);
		shk_json_object(json, NULL);
		shk_json_time(json, "from", usage->query.period.from_s);
		shk_json_time(json, "to", usage->query.period.to_s);
		shk_json_array(json, "items");
	}
	for (size_t i = 0; i < max && usage->n_heap > 0; i++)
		write_item(usage, pop(usage));
	if (usage->n_heap > 0)
		return true;
	shk_json_array_end(json);
	write_row(json, "total", &usage->total, &(struct shk_usage_row){.waits = NULL});
	shk_usage_write_warnings(usage, json);
	shk_json_object_end(json);
	return false;
}
