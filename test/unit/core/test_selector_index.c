#include "town.h"

#include "shikiri/core/selector_index.h"

/* Two keys, four operators and four value lists. */
#define N_REQUIREMENTS ((size_t)32)
#define N_SELECTORS    (N_REQUIREMENTS * N_REQUIREMENTS)

static const char *const keys[] = {"a", "b"};
static const char *const values[] = {"", "x", "y"};

static struct shk_requirement requirement(size_t i)
{
	return (struct shk_requirement){keys[i % 2],
					(enum shk_selector_op)(SHK_SELECTOR_IN + i / 2 % 4),
					&values[i / 8 % 2], 1 + i / 16};
}

static const struct shk_selector *all_pairs(struct shk_arena *arena)
{
	struct shk_selector *selectors = SHK_NEW_ARRAY(arena, N_SELECTORS, struct shk_selector);

	for (size_t i = 0; i < N_SELECTORS; i++) {
		struct shk_requirement *pair = SHK_NEW_ARRAY(arena, 2, struct shk_requirement);

		pair[0] = requirement(i % N_REQUIREMENTS);
		pair[1] = requirement(i / N_REQUIREMENTS);
		selectors[i] = (struct shk_selector){pair, 2};
	}
	return selectors;
}

static void finds_what_trying_each_selector_finds(void **)
{
	struct shk_arena arena = {0};
	const struct shk_selector *selectors = all_pairs(&arena);
	const struct shk_selector_index *index =
	    shk_selector_index_build(selectors, N_SELECTORS, &arena);

	for (size_t i = 0; i < 27; i++) {
		const struct shk_pair pairs[] = {{keys[0], values[i % 3]},
						 {keys[1], values[i / 3 % 3]}};
		const struct shk_labels labels = {pairs, i / 9};
		struct shk_selector_hits hits = shk_selector_index_find(index, &labels, &arena);
		size_t n = 0;

		for (size_t k = 0; k < N_SELECTORS; k++) {
			if (!shk_selector_matches(&selectors[k], &labels))
				continue;
			assert_true(n < hits.n && hits.positions[n] == (int64_t)k);
			n++;
		}
		assert_int_equal(hits.n, n);
	}
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(finds_what_trying_each_selector_finds)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
