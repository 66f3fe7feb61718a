#include "shikiri/pending/limiter.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static void an_eviction_counts_for_a_minute(void **)
{
	struct shk_limiter limiter = {0};

	shk_limiter_add(&limiter, 2, 5999);
	assert_true(shk_limiter_allows(&limiter, 3, 0, 5999));
	assert_false(shk_limiter_allows(&limiter, 2, 0, 65999));
	assert_true(shk_limiter_allows(&limiter, 1, 0, 66000));
}

static void started_evictions_count_and_zero_allows_none(void **)
{
	const struct shk_limiter limiter = {0};

	assert_true(shk_limiter_allows(&limiter, 2, 1, 0));
	assert_false(shk_limiter_allows(&limiter, 2, 2, 0));
	assert_false(shk_limiter_allows(&limiter, 0, 0, 0));
}

static void no_minute_has_more_than_the_limit(void **)
{
	struct shk_limiter limiter = {0};
	int64_t evicted_ms[64];
	size_t n = 0;

	for (int64_t now_ms = 0; now_ms < 600000; now_ms += 300) {
		if (!shk_limiter_allows(&limiter, 6, 0, now_ms))
			continue;
		assert_true(n < 6 || now_ms - evicted_ms[n - 6] >= 60000);
		shk_limiter_add(&limiter, 1, now_ms);
		evicted_ms[n++] = now_ms;
	}
	assert_int_equal(n, 60);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_eviction_counts_for_a_minute),
	    cmocka_unit_test(started_evictions_count_and_zero_allows_none),
	    cmocka_unit_test(no_minute_has_more_than_the_limit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
