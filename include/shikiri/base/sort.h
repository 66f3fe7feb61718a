/* sort.h - puts an array in order where it stands: no allocation, no recursion.
 *
 * qsort of the C library takes memory from the heap for longer arrays. */
#ifndef SHIKIRI_BASE_SORT_H
#define SHIKIRI_BASE_SORT_H

#include <stddef.h>
#include <stdint.h>

int shk_compare(int64_t a, int64_t b); /* below 0 when a is less */

/* The n_first least of n items come first, in order; the others follow as it happens. size is a
 * multiple of 8. Items that compare as equal stand in any order, so compare by all that counts.
 * Time grows with n + n_first x log n, whatever the input. */
void shk_sort(void *items, size_t n, size_t n_first, size_t size,
	      int (*compare)(const void *a, const void *b));

/* Sorts all items, and keeps equal ones in their order. spare has room for n items. Time grows
 * with n x log n, but only with n if few items are out of order. */
void shk_merge_sort(void *items, size_t n, size_t size,
		    int (*compare)(const void *a, const void *b), void *spare);

/* The ascending order of an array of int64_t. */
static inline int shk_compare_int64(const void *a, const void *b)
{
	return shk_compare(*(const int64_t *)a, *(const int64_t *)b);
}

#endif
