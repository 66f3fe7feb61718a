#include "shikiri/state/usage.h"

#include <stdio.h>
#include <string.h>

#include "mig_offers.h"
#include "shikiri/base/sort.h"
#include "shikiri/core/subtenants.h"

static const char *const key_names[] = {
#define X(symbol, name) name,
    SHK_USAGE_KEYS(X)
#undef X
};

/* Of what accounts name. */
static const struct {
	const char *name;
	enum shk_unit unit;
} sums[] = {
    {"gpuEquivalentHours", SHK_UNIT_GPU_EQUIVALENTS},
    {"memoryGiBHours", SHK_UNIT_MEMORY_GIB},
    {"cost", SHK_UNIT_COST_PER_HOUR},
};

static void add_activity(void *context, const struct shk_activity *activity);

struct shk_usage *shk_usage_new(struct shk_arena *arena, const struct shk_usage_query *query)
{
	struct shk_usage *usage = SHK_NEW(arena, struct shk_usage);
	const char **tenants = SHK_NEW_ARRAY(arena, query->n_tenants, const char *);

	for (size_t i = 0; i < query->n_tenants; i++)
		tenants[i] = shk_arena_strdup(arena, query->tenants[i]);
	*usage = (struct shk_usage){.arena = arena, .query = *query};
	usage->query.tenants = tenants;
	usage->query.namespace_ = shk_arena_strdup(arena, query->namespace_);
	usage->scan = (struct shk_activity_scan){
	    .period = query->period, .visit = add_activity, .context = usage};
	shk_activities_init(&usage->waste, arena);
	shk_map_init(&usage->index, arena, 64);
	shk_map_init(&usage->noted_models, arena, 0);
	return usage;
}

/* --- counting --------------------------------------------------------------------------------- */

static bool is_asked_for(const struct shk_usage_query *query, const char *tenant,
			 const char *namespace_)
{
	if (query->namespace_ && !shk_str_equals(query->namespace_, namespace_))
		return false;
	for (size_t i = 0; query->is_narrowed && i < query->n_tenants; i++) {
		if (strcmp(query->tenants[i], tenant) == 0)
			return true;
	}
	return !query->is_narrowed;
}

static struct shk_usage_row *open_row(struct shk_usage *usage, const char *const *keys)
{
	struct shk_arena *arena = usage->arena;
	struct shk_usage_row row = {.keys = {NULL}};
	struct shk_buf name = {0};
	uint32_t at = (uint32_t)usage->n_rows;

	for (int i = 0; i < SHK_USAGE_KEY_COUNT; i++) {
		if (usage->query.by[i])
			shk_buf_printf(&name, "%s\n", keys[i]);
	}
	if (!shk_map_find_sv(&usage->index, (struct shk_sv){name.data, name.len}, &at)) {
		for (int i = 0; i < SHK_USAGE_KEY_COUNT; i++)
			row.keys[i] = usage->query.by[i] ? shk_arena_strdup(arena, keys[i]) : NULL;
		usage->rows = shk_arena_grow(arena, usage->rows, usage->n_rows, &usage->cap_rows,
					     sizeof *usage->rows);
		usage->rows[usage->n_rows++] = row;
		(void)shk_map_add(&usage->index, shk_arena_strndup(arena, name.data, name.len), at);
	}
	shk_buf_fini(&name);
	return &usage->rows[at];
}

/* The row's sum for that code; codes are few. */
static struct shk_hours *open_wait(struct shk_usage *usage, struct shk_usage_row *row,
				   const char *code)
{
	size_t at = 0;

	while (at < row->n_waits && strcmp(row->waits[at].code, code) < 0)
		at++;
	if (at < row->n_waits && strcmp(row->waits[at].code, code) == 0)
		return &row->waits[at].waited;
	row->waits = shk_arena_grow(usage->arena, row->waits, row->n_waits, &row->cap_waits,
				    sizeof *row->waits);
	memmove(&row->waits[at + 1], &row->waits[at], (row->n_waits++ - at) * sizeof *row->waits);
	row->waits[at] = (struct shk_usage_wait){.code = shk_arena_strdup(usage->arena, code)};
	return &row->waits[at].waited;
}

static void add_account(struct shk_usage *usage, struct shk_usage_row *row,
			const struct shk_ledger_account *account)
{
	const struct shk_hours *waited = &account->used[SHK_UNIT_GPU_EQUIVALENTS];

	if (account->held_by) {
		shk_hours_join(&row->waited, waited);
		shk_hours_join(open_wait(usage, row, account->held_by), waited);
		return;
	}
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		shk_hours_join(&row->used[unit], &account->used[unit]);
}

static void note_unpriced(struct shk_usage *usage, const struct shk_ledger_account *account)
{
	const char *model = account->model;

	if (!*model || shk_map_find(&usage->noted_models, model, NULL) ||
	    !is_asked_for(&usage->query, account->tenant, account->namespace_))
		return;
	model = shk_arena_strdup(usage->arena, model);
	(void)shk_map_add(&usage->noted_models, model, 0);
	usage->unpriced = shk_arena_grow(usage->arena, usage->unpriced, usage->n_unpriced,
					 &usage->cap_unpriced, sizeof *usage->unpriced);
	usage->unpriced[usage->n_unpriced++] = model;
}

void shk_usage_add(struct shk_usage *usage, const struct shk_ledger_account *account)
{
	const char *const keys[SHK_USAGE_KEY_COUNT] = {
	    [SHK_USAGE_TENANT] = account->tenant,
	    [SHK_USAGE_SUBTENANT] = shk_subtenant_short_name(account->subtenant),
	    [SHK_USAGE_NAMESPACE] = account->namespace_,
	    [SHK_USAGE_MODEL] = account->model,
	    [SHK_USAGE_PROFILE] = account->profile,
	    [SHK_USAGE_CLASS] = account->quota_class,
	    [SHK_USAGE_NODE_POOL] = account->node_pool ? account->node_pool : "",
	};
	const struct shk_hours nothing = {0, 0};
	bool is_empty = true;

	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++)
		is_empty = is_empty && shk_hours_compare(&account->used[unit], &nothing) == 0;
	if (is_empty || !is_asked_for(&usage->query, account->tenant, account->namespace_))
		return;
	add_account(usage, open_row(usage, keys), account);
	add_account(usage, &usage->total, account);
	if (!account->held_by &&
	    shk_hours_compare(&account->used[SHK_UNIT_COST_PER_HOUR], &nothing) == 0)
		note_unpriced(usage, account);
}

/* The subject of measured time reads "CLASS[@POOL][/SUBTENANT]". */
static void add_activity(void *context, const struct shk_activity *activity)
{
	const char *subject = activity->subject;
	const char *subtenant = strchr(subject, '/');
	char quota_class[16] = "";
	char pool[64] = "";
	const char *const keys[SHK_USAGE_KEY_COUNT] = {
	    [SHK_USAGE_TENANT] = activity->tenant,
	    [SHK_USAGE_NAMESPACE] = activity->namespace_,
	    [SHK_USAGE_MODEL] = activity->model,
	    [SHK_USAGE_PROFILE] = activity->profile,
	    [SHK_USAGE_CLASS] = quota_class,
	    [SHK_USAGE_NODE_POOL] = pool,
	    [SHK_USAGE_SUBTENANT] = shk_subtenant_short_name(subtenant ? subtenant + 1 : NULL),
	};
	struct shk_usage *usage = context;

	if (!is_asked_for(&usage->query, activity->tenant, activity->namespace_))
		return;
	if (activity->kind == SHK_ACTIVITY_MEASURED) {
		(void)sscanf(subject, "%15[^@/]@%63[^/]", quota_class, pool);
		shk_activity_join(&open_row(usage, keys)->measured, activity);
		shk_activity_join(&usage->total.measured, activity);
	} else if (usage->query.is_waste) {
		shk_activities_add(&usage->waste, activity);
	}
}

static void add_alloc(struct shk_usage *usage, const struct shk_alloc *alloc, int64_t now_s)
{
	int64_t seconds = shk_period_share(&usage->query.period, alloc->counted_s, now_s);
	struct shk_ledger_account account = {
	    .tenant = alloc->tenant,
	    .namespace_ = alloc->namespace_,
	    .model = alloc->model,
	    .profile = alloc->profile,
	    .node_pool = alloc->node_pool,
	    .subtenant = alloc->subtenant,
	    .quota_class = shk_quota_class_name(alloc->quota_class),
	};

	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++) {
		if (alloc->charge.known[unit])
			shk_hours_add(&account.used[unit], alloc->charge.parts[unit], seconds);
	}
	shk_usage_add(usage, &account);
	/* Also in its first second, when it has used nothing yet. */
	if (!alloc->charge.known[SHK_UNIT_COST_PER_HOUR] && usage->query.period.from_s <= now_s &&
	    now_s <= usage->query.period.to_s)
		note_unpriced(usage, &account);
}

void shk_usage_live(struct shk_usage *usage, const struct shk_edition *edition, int64_t now_s)
{
	size_t n;
	const struct shk_alloc *const *allocs = shk_edition_holdings(edition, usage->arena, &n);

	usage->seq = edition->view.ledger_seq;
	if (usage->query.is_waste)
		usage->mig_offers = shk_mig_offers_new(&edition->view, usage->arena);
	for (size_t i = 0; i < edition->view.policy->n_prices; i++) {
		const struct shk_named_micro *price = &edition->view.policy->prices[i];

		if (price->micro == 0)
			(void)shk_map_add(&usage->noted_models,
					  shk_arena_strdup(usage->arena, price->name), 0);
	}
	for (size_t i = 0; i < n; i++) {
		if (shk_alloc_is_confirmed(allocs[i]))
			add_alloc(usage, allocs[i], now_s);
	}
}

/* --- writing ---------------------------------------------------------------------------------- */

static int compare_rows(const void *a, const void *b)
{
	const struct shk_usage_row *left = a;
	const struct shk_usage_row *right = b;
	int order = 0;

	for (int i = 0; order == 0 && i < SHK_USAGE_KEY_COUNT; i++)
		order = left->keys[i] ? strcmp(left->keys[i], right->keys[i]) : 0;
	return order;
}

void shk_usage_sort(struct shk_usage *usage)
{
	shk_sort(usage->rows, usage->n_rows, usage->n_rows, sizeof *usage->rows, compare_rows);
	shk_sort(usage->unpriced, usage->n_unpriced, usage->n_unpriced, sizeof *usage->unpriced,
		 shk_str_compare);
	usage->is_counted = true;
}

static void write_row(struct shk_json *json, const char *key, const struct shk_usage_row *row)
{
	char text[32];

	shk_json_object(json, key);
	for (int i = 0; i < SHK_USAGE_KEY_COUNT; i++) {
		if (row->keys[i])
			shk_json_string(json, key_names[i], row->keys[i]);
	}
	for (size_t i = 0; i < sizeof sums / sizeof sums[0]; i++)
		shk_json_string(json, sums[i].name,
				shk_hours_print(&row->used[sums[i].unit], text, sizeof text));
	if (row->measured.gpu_us > 0) {
		shk_json_string(json, "measuredGpuHours",
				shk_activity_hours(row->measured.gpu_us, text, sizeof text));
		shk_json_string(json, "activeGpuHours",
				shk_activity_hours(row->measured.active_us, text, sizeof text));
	}
	shk_json_string(json, "waitedHours", shk_hours_print(&row->waited, text, sizeof text));
	shk_json_object(json, "heldBy");
	for (size_t i = 0; i < row->n_waits; i++)
		shk_json_string(json, row->waits[i].code,
				shk_hours_print(&row->waits[i].waited, text, sizeof text));
	shk_json_object_end(json);
	shk_json_object_end(json);
}

bool shk_usage_write(struct shk_usage *usage, size_t max, struct shk_buf *out)
{
	struct shk_json *json = &usage->json;

	if (usage->n_written == 0) {
		shk_json_begin(json, out);
		shk_json_object(json, NULL);
		shk_json_time(json, "from", usage->query.period.from_s);
		shk_json_time(json, "to", usage->query.period.to_s);
		shk_json_array(json, "items");
	}
	for (size_t i = 0; i < max && usage->n_written < usage->n_rows; i++)
		write_row(json, NULL, &usage->rows[usage->n_written++]);
	if (usage->n_written < usage->n_rows)
		return true;
	shk_json_array_end(json);
	write_row(json, "total", &usage->total);
	shk_json_array(json, "unpricedModels");
	for (size_t i = 0; i < usage->n_unpriced; i++)
		shk_json_string(json, NULL, usage->unpriced[i]);
	shk_json_array_end(json);
	shk_json_object_end(json);
	return false;
}
