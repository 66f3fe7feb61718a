#include "shikiri/base/patrol.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "shikiri/base/clock.h"

#define LONG_MS INT64_C(20000) /* no test waits so long unless it fails */

struct watch {
	struct shk_news *news;
	_Atomic int n_looks;
};

static int64_t look(void *context)
{
	struct watch *watch = context;

	atomic_fetch_add(&watch->n_looks, 1);
	return shk_clock_boot_ms() + LONG_MS;
}

static void wait_for_looks(struct watch *watch, int n)
{
	int64_t end_ms = shk_clock_boot_ms() + LONG_MS;

	while (atomic_load(&watch->n_looks) < n && shk_clock_boot_ms() < end_ms)
		shk_news_wait(watch->news, shk_news_get(watch->news).last, shk_clock_boot_ms() + 1);
	assert_int_equal(atomic_load(&watch->n_looks), n);
}

static void sleeps_until_there_is_news(void **)
{
	struct watch watch = {.news = shk_news_new()};
	struct shk_patrol *patrol = shk_patrol_new("test", watch.news, 0, look, &watch);

	wait_for_looks(&watch, 1);
	shk_news_tell(watch.news, SHK_TOPIC_POLICY);
	wait_for_looks(&watch, 2);
	shk_patrol_free(patrol);
	assert_int_equal(atomic_load(&watch.n_looks), 2);
	shk_news_free(watch.news);
}

static void lets_news_gather_while_it_rests(void **)
{
	struct watch watch = {.news = shk_news_new()};
	struct shk_patrol *patrol = shk_patrol_new("test", watch.news, LONG_MS, look, &watch);

	wait_for_looks(&watch, 1);
	shk_news_tell(watch.news, SHK_TOPIC_POLICY);
	shk_patrol_free(patrol); /* cuts the rest short, and doesn't look again */
	assert_int_equal(atomic_load(&watch.n_looks), 1);
	shk_news_free(watch.news);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(sleeps_until_there_is_news),
	    cmocka_unit_test(lets_news_gather_while_it_rests),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
