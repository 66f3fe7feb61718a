#include "shikiri/base/news.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static unsigned since(struct shk_news *news, uint64_t known)
{
	const struct shk_latest latest = shk_news_get(news);

	return shk_latest_topics(&latest, known);
}

static uint64_t tell(struct shk_news *news, unsigned topics)
{
	uint64_t number = shk_news_begin(news);

	shk_news_end(news, topics);
	return number;
}

static void each_is_told_what_he_missed(void **)
{
	struct shk_news *news = shk_news_new();
	uint64_t first = shk_news_get(news).last;
	uint64_t second = tell(news, SHK_TOPIC_NODES | SHK_TOPIC_ALLOCATIONS);
	uint64_t third = tell(news, SHK_TOPIC_NODES);

	assert_true(first < second && second < third);
	assert_int_equal(since(news, first), SHK_TOPIC_NODES | SHK_TOPIC_ALLOCATIONS);
	assert_int_equal(since(news, second), SHK_TOPIC_NODES);
	assert_int_equal(since(news, third), 0);
	shk_news_tell(news, 0);
	assert_int_equal(since(news, third), 0);
	assert_true(shk_news_get(news).last > third);
	shk_news_free(news);
}

static void a_number_of_somebody_else_means_all(void **)
{
	struct shk_news *news = shk_news_new();
	uint64_t first = shk_news_get(news).last;

	assert_int_equal(since(news, 0), SHK_TOPIC_ALL);
	assert_int_equal(since(news, first - 1), SHK_TOPIC_ALL);
	assert_int_equal(since(news, first + 1), SHK_TOPIC_ALL);
	assert_true(first / 1000000 >= 1700000000); /* what an earlier process had is less */
	assert_true(first < UINT64_C(1) << 53);
	shk_news_free(news);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_is_told_what_he_missed),
	    cmocka_unit_test(a_number_of_somebody_else_means_all),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
