#include "shikiri/core/activity.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/core/geometry.h"

#define MICRO  INT64_C(1000000)
#define MARGIN 1.2

static int64_t times_ms(const struct shk_charge *charge, enum shk_unit unit, int64_t ms)
{
	int64_t us = 0;

	if (charge->known[unit] && !shk_muldiv(charge->parts[unit], ms, 1000, SHK_PARTS, &us))
		return INT64_MAX;
	return us;
}

void shk_activity_charge(struct shk_activity *row, const struct shk_charge *charge, int64_t ms,
			 int64_t to_s)
{
	row->span = (struct shk_period){to_s - (ms < 1000 ? 1 : ms / 1000), to_s};
	row->gpu_us = times_ms(charge, SHK_UNIT_GPU_EQUIVALENTS, ms);
	row->cost_us = times_ms(charge, SHK_UNIT_COST_PER_HOUR, ms);
}

struct shk_activity shk_activity_copy(const struct shk_activity *row, struct shk_arena *arena)
{
	struct shk_activity copy = *row;

	copy.tenant = shk_arena_strdup(arena, row->tenant);
	copy.namespace_ = shk_arena_strdup(arena, row->namespace_);
	copy.model = shk_arena_strdup(arena, row->model);
	copy.profile = shk_arena_strdup(arena, row->profile);
	copy.subject = shk_arena_strdup(arena, row->subject);
	return copy;
}

int shk_activity_compare(const struct shk_activity *a, const struct shk_activity *b)
{
	const char *const left[] = {a->tenant, a->namespace_, a->model, a->profile, a->subject};
	const char *const right[] = {b->tenant, b->namespace_, b->model, b->profile, b->subject};
	int order = (int)a->kind - (int)b->kind;

	for (size_t i = 0; order == 0 && i < sizeof left / sizeof left[0]; i++)
		order = strcmp(left[i], right[i]);
	return order;
}

void shk_activity_join(struct shk_activity *sum, const struct shk_activity *row)
{
	sum->gpu_us = shk_add_saturated(sum->gpu_us, row->gpu_us);
	sum->active_us = shk_add_saturated(sum->active_us, row->active_us);
	sum->cost_us = shk_add_saturated(sum->cost_us, row->cost_us);
	if (row->peak_mib > sum->peak_mib)
		sum->peak_mib = row->peak_mib;
	if (row->span.from_s < sum->span.from_s)
		sum->span.from_s = row->span.from_s;
	if (row->span.to_s > sum->span.to_s)
		sum->span.to_s = row->span.to_s;
}

const char *shk_activity_hours(int64_t us, char *buf, size_t size)
{
	const struct shk_hours sum = {us / MICRO, us % MICRO * SHK_PARTS / MICRO};

	return shk_hours_print(&sum, buf, size);
}

void shk_activities_init(struct shk_activities *sums, struct shk_arena *arena)
{
	*sums = (struct shk_activities){.arena = arena};
	shk_map_init(&sums->index, arena, 0);
}

void shk_activities_add(struct shk_activities *sums, const struct shk_activity *row)
{
	char key[1024];
	uint32_t at;

	(void)snprintf(key, sizeof key, "%u %s %s %s %s %s", (unsigned)row->kind, row->tenant,
		       row->namespace_, row->subject, row->model, row->profile);
	if (shk_map_find(&sums->index, key, &at)) {
		shk_activity_join(&sums->items[at], row);
		return;
	}
	(void)shk_map_add(&sums->index, shk_arena_strdup(sums->arena, key), (uint32_t)sums->n);
	sums->items = shk_arena_grow(sums->arena, sums->items, sums->n, &sums->cap, sizeof *row);
	sums->items[sums->n++] = shk_activity_copy(row, sums->arena);
}

/* The larger of the profile's shares of the GPU's compute and memory. */
static double gpu_share(const struct shk_product_row *product,
			const struct shk_profile_row *profile)
{
	double compute = (double)profile->compute / product->compute;
	double memory = product->gib > 0 ? (double)profile->gib / product->gib : 0;

	return compute > memory ? compute : memory;
}

const char *shk_activity_right_size(const struct shk_activity *row, double *ret_saved)
{
	const struct shk_product_row *product = shk_product_find(row->model);
	const struct shk_profile_row *current =
	    product ? shk_profile_find(product, row->profile) : NULL;
	const struct shk_profile_row *best = NULL;

	if (!product || (*row->profile && !current) || row->gpu_us == 0)
		return NULL;

	double held = current ? gpu_share(product, current) : 1;
	double slices = (double)row->active_us / (double)row->gpu_us *
			(current ? current->compute : product->compute);

	for (size_t i = 0; i < product->n_profiles; i++) {
		const struct shk_profile_row *profile = &product->profiles[i];

		/* Variants such as 1g.10gb.me differ in their media engines. */
		if (shk_str_ends(profile->name, "gb") && profile->compute >= slices * MARGIN &&
		    profile->usable_mib >= (double)row->peak_mib * MARGIN &&
		    gpu_share(product, profile) < (best ? gpu_share(product, best) : held))
			best = profile;
	}
	if (!best)
		return NULL;
	*ret_saved = 1 - gpu_share(product, best) / held;
	return best->name;
}
