#include "shikiri/base/sort.h"

#include <assert.h>
#include <stdint.h>
#include <string.h>

int shk_compare(int64_t a, int64_t b)
{
	return (a > b) - (a < b);
}

/* The least item stands first in the heap, and the heap stands from the array's end backwards; so
 * what is taken from it goes to the free place before it. */
struct heap {
	char *end; /* item i begins (i + 1) x size before it */
	size_t n;
	size_t size;
	int (*compare)(const void *a, const void *b);
};

static char *item(const struct heap *heap, size_t i)
{
	return heap->end - (i + 1) * heap->size;
}

static void swap(char *a, char *b, size_t size)
{
	for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
		uint64_t kept;

		memcpy(&kept, a + at, sizeof kept);
		memcpy(a + at, b + at, sizeof kept);
		memcpy(b + at, &kept, sizeof kept);
	}
}

/* Lets item i sink until none below it is less. */
static void sink(const struct heap *heap, size_t i)
{
	for (size_t child = 2 * i + 1; child < heap->n; child = 2 * i + 1) {
		if (child + 1 < heap->n &&
		    heap->compare(item(heap, child + 1), item(heap, child)) < 0)
			child++;
		if (heap->compare(item(heap, i), item(heap, child)) <= 0)
			return;
		swap(item(heap, i), item(heap, child), heap->size);
		i = child;
	}
}

void shk_sort(void *items, size_t n, size_t n_first, size_t size,
	      int (*compare)(const void *a, const void *b))
{
	assert(size % sizeof(uint64_t) == 0);
	if (n == 0) /* items may be NULL */
		return;

	struct heap heap = {(char *)items + n * size, n, size, compare};

	for (size_t i = n / 2; i > 0; i--)
		sink(&heap, i - 1);
	for (size_t taken = 0; taken < n_first && heap.n > 1; taken++) {
		swap(item(&heap, 0), item(&heap, heap.n - 1), size);
		heap.n--;
		sink(&heap, 0);
	}
}

/* The first n_left of the items are in order, and so are the others. */
static void merge(char *items, size_t n_left, size_t n, size_t size,
		  int (*compare)(const void *a, const void *b), char *spare)
{
	const char *left = spare;
	const char *right = items + n_left * size;
	const char *end = items + n * size;

	if (compare(right - size, right) <= 0)
		return;
	memcpy(spare, items, n_left * size);
	for (; items < right; items += size) {
		const char **least = right < end && compare(right, left) < 0 ? &right : &left;

		memcpy(items, *least, size);
		*least += size;
	}
}

void shk_merge_sort(void *items, size_t n, size_t size,
		    int (*compare)(const void *a, const void *b), void *spare)
{
	for (size_t run = 1; run < n; run *= 2) {
		for (size_t at = 0; at + run < n; at += 2 * run)
			merge((char *)items + at * size, run, n - at < 2 * run ? n - at : 2 * run,
			      size, compare, spare);
	}
}
