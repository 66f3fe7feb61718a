#include "borrowing_workloads.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/workload.h"

static int compare_workloads(const void *a, const void *b)
{
	const struct shk_borrowing_workload *x = a;
	const struct shk_borrowing_workload *y = b;
	int order = strcmp(x->namespace_, y->namespace_);

	return order != 0 ? order : strcmp(x->name, y->name);
}

struct shk_borrowing_workloads shk_borrowing_workloads_list(const struct shk_edition *edition,
							    struct shk_arena *arena)
{
	struct shk_object **allocs = shk_index_all(&edition->allocs, arena);
	struct shk_borrowing_workload *items =
	    SHK_NEW_ARRAY(arena, edition->allocs.n + 1, struct shk_borrowing_workload);
	struct shk_map numbers;

	shk_map_init(&numbers, arena, 0);
	for (size_t i = 0; i < edition->allocs.n; i++) {
		const struct shk_alloc *alloc = &((struct shk_alloc_object *)allocs[i])->alloc;
		struct shk_borrowing_workload *item;
		const char *name;

		if (alloc->quota_class != SHK_CLASS_BORROWED || alloc->is_lost ||
		    alloc->is_force_deleted)
			continue;
		name = shk_alloc_workload(alloc, arena);
		item = &items[shk_map_number(
		    &numbers, shk_arena_printf(arena, "%s/%s", alloc->namespace_, name))];
		item->namespace_ = alloc->namespace_;
		item->name = name;
		item->n_pods++;
		item->parts =
		    shk_add_saturated(item->parts, alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS]);
	}
	shk_sort(items, numbers.n, numbers.n, sizeof *items, compare_workloads);
	return (struct shk_borrowing_workloads){items, numbers.n};
}

struct shk_borrowing_workloads shk_borrowing_workloads_in(struct shk_borrowing_workloads all,
							  const char *namespace_)
{
	size_t from = 0;
	size_t to = all.n;

	while (from < to) {
		size_t middle = (from + to) / 2;

		if (strcmp(all.items[middle].namespace_, namespace_) < 0)
			from = middle + 1;
		else
			to = middle;
	}
	while (to < all.n && strcmp(all.items[to].namespace_, namespace_) == 0)
		to++;
	all.items += from;
	all.n = to - from;
	return all;
}
