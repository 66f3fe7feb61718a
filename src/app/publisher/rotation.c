#include "rotation.h"

#include <stdlib.h>
#include <string.h>

#define MOST_NAMES ((size_t)20000) /* then all are forgotten, most of them long deleted */

struct stamp {
	struct shk_object head;
	uint64_t served;
	char name[];
};

static int compare_items(const void *a, const void *b)
{
	const struct shk_rotation_item *x = a;
	const struct shk_rotation_item *y = b;
	int order = strcmp(x->group, y->group);

	if (order != 0)
		return order;
	if (x->rank != y->rank)
		return x->rank < y->rank ? -1 : 1;
	if (x->served != y->served)
		return x->served < y->served ? -1 : 1;
	if (x->checked_ms != y->checked_ms)
		return x->checked_ms < y->checked_ms ? -1 : 1;
	return (x->index > y->index) - (x->index < y->index);
}

/* Numbers the items of each group, so that the next sort interleaves the groups. */
static void rank_in_groups(const struct shk_index *stamps, struct shk_rotation_item *items,
			   size_t n)
{
	qsort(items, n, sizeof *items, compare_items);
	for (size_t i = 0; i < n; i++) {
		const struct stamp *stamp = (struct stamp *)shk_index_get(stamps, items[i].group);
		bool is_first = i == 0 || strcmp(items[i].group, items[i - 1].group) != 0;

		items[i].rank = is_first ? 0 : items[i - 1].rank + 1;
		items[i].served = stamp ? stamp->served : 0;
	}
}

void shk_rotation_sort(const struct shk_rotation *rotation, struct shk_rotation_item *items,
		       size_t n)
{
	if (n == 0)
		return;
	for (size_t i = 0; i < n; i++) {
		items[i].group = items[i].namespace_;
		items[i].rank = items[i].served = 0;
		items[i].index = i;
	}
	rank_in_groups(&rotation->namespaces, items, n);
	for (size_t i = 0; i < n; i++)
		items[i].group = items[i].tenant;
	rank_in_groups(&rotation->tenants, items, n);
	for (size_t i = 0; i < n; i++)
		items[i].group = "";
	qsort(items, n, sizeof *items, compare_items);
}

static void put_stamp(struct shk_index *stamps, const char *name, uint64_t served)
{
	size_t size = strlen(name) + 1;
	struct stamp *stamp = shk_object_alloc(sizeof *stamp + size, shk_object_free);

	if (stamps->n > MOST_NAMES)
		shk_index_fini(stamps);
	stamp->served = served;
	memcpy(stamp->name, name, size);
	shk_index_put(stamps, stamp->name, &stamp->head);
	shk_object_unref(&stamp->head);
}

void shk_rotation_serve(struct shk_rotation *rotation, const struct shk_rotation_item *item)
{
	rotation->n_served++;
	put_stamp(&rotation->tenants, item->tenant, rotation->n_served);
	put_stamp(&rotation->namespaces, item->namespace_, rotation->n_served);
}

void shk_rotation_fini(struct shk_rotation *rotation)
{
	shk_index_fini(&rotation->tenants);
	shk_index_fini(&rotation->namespaces);
}
