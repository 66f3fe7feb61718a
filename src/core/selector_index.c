/* A selector is filed under the values of its most selective In requirement, since it can match
 * only labels that have one of them. Selectors without such a requirement are always tried. */
#include "shikiri/core/selector_index.h"

#include "shikiri/base/map.h"
#include "shikiri/base/sort.h"

struct entry {
	const struct entry *next;
	size_t position;
};

struct bucket {
	const struct entry *first;
	size_t mentions; /* of the value, in all selectors */
};

struct shk_selector_index {
	const struct shk_selector *selectors;
	struct shk_map by_value;
	struct bucket *buckets;
	size_t cap;
	struct bucket unindexed;
};

static struct bucket *bucket_of(struct shk_selector_index *index, const char *value)
{
	uint32_t at = (uint32_t)index->by_value.n;

	if (!shk_map_find(&index->by_value, value, &at)) {
		index->buckets = shk_arena_grow(index->by_value.arena, index->buckets, at,
						&index->cap, sizeof *index->buckets);
		(void)shk_map_add(&index->by_value, value, at);
	}
	return &index->buckets[at];
}

static void push(struct bucket *bucket, size_t position, struct shk_arena *arena)
{
	struct entry *entry = SHK_NEW(arena, struct entry);

	*entry = (struct entry){bucket->first, position};
	bucket->first = entry;
}

static void file_selector(struct shk_selector_index *index, size_t position,
			  struct shk_arena *arena)
{
	const struct shk_selector *selector = &index->selectors[position];
	const struct shk_requirement *best = NULL;
	size_t fewest = SIZE_MAX;

	for (size_t i = 0; i < selector->n; i++) {
		const struct shk_requirement *requirement = &selector->items[i];
		size_t mentions = 0;

		for (size_t k = 0; k < requirement->n_values; k++)
			mentions += bucket_of(index, requirement->values[k])->mentions;
		if (requirement->op == SHK_SELECTOR_IN && mentions < fewest) {
			best = requirement;
			fewest = mentions;
		}
	}
	if (!best)
		push(&index->unindexed, position, arena);
	for (size_t k = 0; best && k < best->n_values; k++)
		push(bucket_of(index, best->values[k]), position, arena);
}

const struct shk_selector_index *shk_selector_index_build(const struct shk_selector *selectors,
							  size_t n, struct shk_arena *arena)
{
	struct shk_selector_index *index;

	if (n == 0)
		return NULL;
	index = SHK_NEW(arena, struct shk_selector_index);
	index->selectors = selectors;
	shk_map_init(&index->by_value, arena, n);
	for (size_t i = 0; i < n; i++) {
		for (size_t r = 0; r < selectors[i].n; r++) {
			for (size_t k = 0; k < selectors[i].items[r].n_values; k++)
				bucket_of(index, selectors[i].items[r].values[k])->mentions++;
		}
	}
	for (size_t i = 0; i < n; i++)
		file_selector(index, i, arena);
	return index;
}

static void try_bucket(const struct shk_selector_index *index, const struct bucket *bucket,
		       const struct shk_labels *labels, struct shk_arena *arena,
		       struct shk_selector_hits *hits)
{
	for (const struct entry *entry = bucket->first; entry; entry = entry->next) {
		if (!shk_selector_matches(&index->selectors[entry->position], labels))
			continue;
		hits->positions = shk_arena_grow(arena, hits->positions, hits->n, &hits->cap,
						 sizeof *hits->positions);
		hits->positions[hits->n++] = (int64_t)entry->position;
	}
}

struct shk_selector_hits shk_selector_index_find(const struct shk_selector_index *index,
						 const struct shk_labels *labels,
						 struct shk_arena *arena)
{
	struct shk_selector_hits hits = {.n = 0};
	size_t n = 0;
	uint32_t at;

	if (!index)
		return hits;
	try_bucket(index, &index->unindexed, labels, arena, &hits);
	for (size_t i = 0; i < labels->n; i++) {
		if (shk_map_find(&index->by_value, labels->items[i].value, &at))
			try_bucket(index, &index->buckets[at], labels, arena, &hits);
	}
	shk_sort(hits.positions, hits.n, hits.n, sizeof *hits.positions, shk_compare_int64);
	for (size_t i = 0; i < hits.n; i++) { /* two labels may have the same value */
		if (n == 0 || hits.positions[n - 1] != hits.positions[i])
			hits.positions[n++] = hits.positions[i];
	}
	hits.n = n;
	return hits;
}
