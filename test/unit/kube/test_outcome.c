#include "kube.h"

#include "outcome.h"
#include "pace.h"

static void test_statuses(void **)
{
	static const struct {
		int status;
		enum shk_kube_outcome outcome;
	} cases[] = {
	    {200, SHK_KUBE_OK},      {201, SHK_KUBE_OK},       {302, SHK_KUBE_REFUSED},
	    {303, SHK_KUBE_LOST},    {307, SHK_KUBE_REFUSED},  {400, SHK_KUBE_REFUSED},
	    {401, SHK_KUBE_REFUSED}, {403, SHK_KUBE_REFUSED},  {404, SHK_KUBE_NOT_FOUND},
	    {408, SHK_KUBE_LOST},    {409, SHK_KUBE_CONFLICT}, {422, SHK_KUBE_REFUSED},
	    {500, SHK_KUBE_LOST},    {503, SHK_KUBE_LOST},     {504, SHK_KUBE_LOST},
	    {0, SHK_KUBE_LOST},      {600, SHK_KUBE_LOST},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct attempt attempt = {.verb = SHK_KUBE_BIND,
					  .number = 1,
					  .complete = true,
					  .sent = true,
					  .status = cases[i].status,
					  .retry_after_s = -1};
		struct verdict verdict = outcome_judge(&attempt);

		assert_int_equal(verdict.outcome, cases[i].outcome);
		assert_false(verdict.again);
	}
}

/* A write that the server may have seen is never repeated. */
static void test_broken_attempts(void **)
{
	static const struct {
		enum shk_kube_verb verb;
		bool sent;
		enum shk_kube_outcome outcome;
		bool again;
	} cases[] = {
	    {SHK_KUBE_BIND, true, SHK_KUBE_LOST, false},
	    {SHK_KUBE_BIND, false, SHK_KUBE_UNSENT, true},
	    {SHK_KUBE_TOUCH_POD, true, SHK_KUBE_LOST, true},
	    {SHK_KUBE_TOUCH_POD, false, SHK_KUBE_UNSENT, true},
	    {SHK_KUBE_GET_POD, true, SHK_KUBE_LOST, true},
	    {SHK_KUBE_GET_POD, false, SHK_KUBE_UNSENT, true},
	    {SHK_KUBE_EVICT, true, SHK_KUBE_LOST, true},
	    {SHK_KUBE_EVICT, false, SHK_KUBE_UNSENT, true},
	    {SHK_KUBE_REVIEW, true, SHK_KUBE_LOST, true},
	    {SHK_KUBE_EVENT, true, SHK_KUBE_LOST, false},
	    {SHK_KUBE_EVENT, false, SHK_KUBE_UNSENT, false},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct attempt attempt = {.verb = cases[i].verb,
					  .number = 1,
					  .sent = cases[i].sent,
					  .status = 201,
					  .retry_after_s = -1};
		struct verdict verdict = outcome_judge(&attempt);

		assert_int_equal(verdict.outcome, cases[i].outcome);
		assert_int_equal(verdict.again, cases[i].again);
	}
}

static void test_backoff_grows_to_a_second(void **)
{
	static const int expected[] = {100, 200, 400, 800, 1000, 1000};

	for (unsigned i = 0; i < 6; i++) {
		struct attempt attempt = {.verb = SHK_KUBE_GET_POD, .number = i + 1};

		assert_int_equal(outcome_judge(&attempt).delay_ms, expected[i]);
	}
}

static void test_a_refused_token_is_read_once_more(void **)
{
	struct attempt attempt = {.verb = SHK_KUBE_BIND,
				  .number = 1,
				  .complete = true,
				  .sent = true,
				  .can_refresh = true,
				  .status = 401,
				  .retry_after_s = -1};
	struct verdict verdict = outcome_judge(&attempt);

	assert_true(verdict.again);
	assert_true(verdict.refresh_token);
	assert_int_equal(verdict.delay_ms, 0);
	attempt.fresh_token = true;
	verdict = outcome_judge(&attempt);
	assert_false(verdict.again);
	assert_int_equal(verdict.outcome, SHK_KUBE_REFUSED);
}

static void test_too_many_requests(void **)
{
	static const struct {
		int retry_after_s;
		int delay_ms;
	} cases[] = {{-1, 1000}, {0, 100}, {1, 1000}, {7, 7000}};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct attempt attempt = {.verb = SHK_KUBE_BIND,
					  .number = 1,
					  .complete = true,
					  .sent = true,
					  .status = 429,
					  .retry_after_s = cases[i].retry_after_s};
		struct verdict verdict = outcome_judge(&attempt);

		assert_int_equal(verdict.outcome, SHK_KUBE_UNSENT);
		assert_true(verdict.again);
		assert_int_equal(verdict.delay_ms, cases[i].delay_ms);
	}
}

static void test_a_budget_forbids(void **)
{
	static const struct {
		enum shk_kube_verb verb;
		int status;
		bool names_budget;
		enum shk_kube_outcome outcome;
		bool again;
	} cases[] = {
	    {SHK_KUBE_EVICT, 429, true, SHK_KUBE_PROTECTED, false},
	    {SHK_KUBE_EVICT, 500, true, SHK_KUBE_PROTECTED, false},
	    {SHK_KUBE_EVICT, 429, false, SHK_KUBE_UNSENT, true},
	    {SHK_KUBE_EVICT, 500, false, SHK_KUBE_LOST, true},
	    {SHK_KUBE_EVICT, 403, true, SHK_KUBE_REFUSED, false},
	    {SHK_KUBE_EVICT, 404, true, SHK_KUBE_NOT_FOUND, false},
	    {SHK_KUBE_EVICT, 409, false, SHK_KUBE_CONFLICT, false},
	    {SHK_KUBE_EVICT, 201, true, SHK_KUBE_OK, false},
	    {SHK_KUBE_BIND, 429, true, SHK_KUBE_UNSENT, true},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct attempt attempt = {.verb = cases[i].verb,
					  .number = 1,
					  .complete = true,
					  .sent = true,
					  .status = cases[i].status,
					  .retry_after_s = -1,
					  .names_budget = cases[i].names_budget};
		struct verdict verdict = outcome_judge(&attempt);

		assert_int_equal(verdict.outcome, cases[i].outcome);
		assert_int_equal(verdict.again, cases[i].again);
	}
}

static void test_retry_after(void **)
{
	static const struct {
		const char *value;
		int seconds;
	} cases[] = {
	    {" 3\r\n", 3},
	    {"0", 0},
	    {"999999999", 3600},
	    {"99999999999999999999", 1},
	    {"", 1},
	    {"-5", 1},
	    {"1.5", 1},
	    {"soon", 1},
	    {" Wed, 21 Oct 2026 07:28:00 GMT\r\n", 1},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
		assert_int_equal(outcome_retry_after(shk_sv(cases[i].value)), cases[i].seconds);
}

static void test_a_line_of_the_head(void **)
{
	int seconds = -1;

	assert_false(outcome_header(shk_sv("Content-Length: 7\r\n"), &seconds));
	assert_false(outcome_header(shk_sv("Retry-After"), &seconds));
	assert_false(outcome_header(shk_sv("\r\n"), &seconds));
	assert_int_equal(seconds, -1);
	assert_true(outcome_header(shk_sv("rETRY-aFTER: 3\r\n"), &seconds));
	assert_int_equal(seconds, 3);
}

static unsigned take_all(struct pace *pace, int64_t now_ms)
{
	unsigned n = 0;

	while (pace_take(pace, PACE_A_SECOND, now_ms))
		n++;
	return n;
}

static void test_no_second_has_more(void **)
{
	struct pace pace = {.oldest = 0};

	assert_int_equal(take_all(&pace, 1000), PACE_A_SECOND);
	assert_int_equal(pace_ready_ms(&pace, PACE_A_SECOND), 2000);
	assert_int_equal(take_all(&pace, 1999), 0);
	assert_true(pace_take(&pace, PACE_A_SECOND, 2000));
	assert_true(pace_take(&pace, PACE_A_SECOND, 2500));
	assert_int_equal(take_all(&pace, 2999), PACE_A_SECOND - 2);
	assert_int_equal(take_all(&pace, 3000), 1);
	assert_int_equal(pace_ready_ms(&pace, PACE_A_SECOND), 3500);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_statuses),
	    cmocka_unit_test(test_broken_attempts),
	    cmocka_unit_test(test_backoff_grows_to_a_second),
	    cmocka_unit_test(test_a_refused_token_is_read_once_more),
	    cmocka_unit_test(test_too_many_requests),
	    cmocka_unit_test(test_a_budget_forbids),
	    cmocka_unit_test(test_retry_after),
	    cmocka_unit_test(test_a_line_of_the_head),
	    cmocka_unit_test(test_no_second_has_more),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
