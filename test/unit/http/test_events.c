#include "events.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static const struct shk_latest latest = {
    .last = 12,
    .topics = {[SHK_TOPIC_AT_NODES] = 10, [SHK_TOPIC_AT_WAITING] = 12},
};

static void expect(uint64_t known, const char *text)
{
	struct shk_buf out = {0};

	shk_event_write(&latest, shk_latest_topics(&latest, known), &out);
	assert_string_equal(out.data ? out.data : "", text);
	shk_buf_fini(&out);
}

static void an_event_sums_up_what_was_missed(void **)
{
	expect(12, "");
	expect(11, "id: 12\nevent: change\ndata: {\"seq\":12,\"changed\":[\"waiting\"]}\n\n");
	expect(9,
	       "id: 12\nevent: change\ndata: {\"seq\":12,\"changed\":[\"nodes\",\"waiting\"]}\n\n");
	expect(13,
	       "id: 12\nevent: change\ndata: {\"seq\":12,\"changed\":[\"nodes\",\"allocations\","
	       "\"waiting\",\"tenants\",\"policy\",\"reclaims\"]}\n\n");
}

static void an_id_is_a_number(void **)
{
	const char *const bad[] = {"", "x", "-1", "1.5", "9223372036854775808"};
	uint64_t id = 7;

	for (size_t i = 0; i < sizeof bad / sizeof bad[0]; i++)
		assert_false(shk_event_read_id(bad[i], &id));
	assert_int_equal(id, 7);
	assert_true(shk_event_read_id("1798057047000123", &id));
	assert_int_equal(id, 1798057047000123);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_event_sums_up_what_was_missed),
	    cmocka_unit_test(an_id_is_a_number),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
