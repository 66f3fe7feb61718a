/* test_usage.c - accounts of live and ended allocations together. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../../../src/state/jobs.h"
#include "live.h"
#include "shikiri/base/hours.h"

#define HOUR 3600

static void ignore(struct shk_answer *)
{
}

/* What the API would say, of the time since the first pod came. */
static const char *said(struct live *l, struct shk_usage_query query, int64_t from_s, int64_t to_s)
{
	static char text[1024];
	struct shk_answer answer = {.done = ignore};
	struct shk_command *command = shk_command_new(SHK_COMMAND_USAGE, NULL, &answer);
	struct shk_jobs jobs = {0};
	const char *items;
	const char *gaps;
	char *namespace_ = query.namespace_ ? strdup(query.namespace_) : NULL;

	query.period = (struct shk_period){from_s, to_s};
	query.namespace_ = namespace_;
	command->usage = shk_usage_new(&command->arena, &query);
	free(namespace_); /* a report can outlast its request */
	shk_usage_live(command->usage, l->f.boot.state->current, l->f.env.now_s);
	shk_jobs_add(&jobs, command, shk_job_usage);
	while (jobs.n > 0)
		shk_jobs_step(&jobs, l->f.env.ledger);
	assert_int_equal(answer.status, SHK_OK);
	items = strstr(answer.body.data, "\"items\":");
	assert_non_null(items);
	gaps = strstr(items, ",\"gaps\":[]"); /* the rest depends on the real clock */
	assert_non_null(gaps);
	(void)snprintf(text, sizeof text, "%.*s", (int)(gaps - items), items);
	shk_buf_fini(&answer.body);
	return text;
}

/* Two cards are guaranteed. p1 and p2 stand on them, p3 borrows until p1 goes an hour later. */
static int set_up(void **state)
{
	static const char *const uids[] = {"p1", "p2", "p3"};
	struct live *l;

	(void)live_set_up(state);
	l = *state;
	for (size_t i = 0; i < 3; i++)
		live_pod(l, SHK_FACT_PUT, uids[i], GPU, "n1", "Running");
	live_deliver(l);
	l->f.env.now_s += HOUR;
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Succeeded");
	live_deliver(l);
	l->f.env.now_s += HOUR;
	return 0;
}

#define PRICED    ",\"unpricedModels\":[],\"unpricedGpuHours\":\"0\""
#define END       PRICED ",\"examplePrices\":true,\"unrecorded\":[]"
#define EMPTY_END PRICED ",\"examplePrices\":false,\"unrecorded\":[]"
#define SUMS(gpus, gib, cost)                                                                      \
	"\"gpuEquivalentHours\":\"" gpus "\",\"memoryGiBHours\":\"" gib "\",\"cost\":\"" cost "\"" \
	",\"pendingHours\":\"0\",\"waitedHours\":\"0\",\"heldBy\":{}}"

static void hours_count_in_the_class_of_their_time(void **state)
{
	const struct shk_usage_query query = {.by = {[SHK_USAGE_CLASS] = true}};
	struct live *l = *state;
	int64_t now_s = l->f.env.now_s;

	assert_string_equal(
	    said(l, query, now_s - 3 * HOUR, now_s + HOUR),
	    "\"items\":[{\"class\":\"borrowed\"," SUMS(
		"1", "80", "3.5") ","
				  "{\"class\":\"guaranteed\"," SUMS(
				      "4", "320", "14") "],"
							"\"total\":{" SUMS("5", "400", "17.5") END);
	assert_string_equal(said(l, query, now_s - HOUR, now_s - HOUR / 2),
			    "\"items\":[{\"class\":\"guaranteed\"," SUMS(
				"1", "80", "3.5") "],"
						  "\"total\":{" SUMS("1", "80", "3.5") END);
	assert_string_equal(said(l, query, now_s, now_s + HOUR),
			    "\"items\":[],\"total\":{" SUMS("0", "0", "0") EMPTY_END);
}

static void a_restart_changes_nothing(void **state)
{
	const struct shk_usage_query query = {
	    .by = {[SHK_USAGE_TENANT] = true, [SHK_USAGE_CLASS] = true}};
	struct live *l = *state;
	int64_t now_s = l->f.env.now_s;
	char before[1024];

	(void)snprintf(before, sizeof before, "%s", said(l, query, 0, now_s));
	live_restart(l);
	l->f.env.now_s = now_s;
	live_pod(l, SHK_FACT_PUT, "p2", GPU, "n1", "Running");
	live_pod(l, SHK_FACT_PUT, "p3", GPU, "n1", "Running");
	live_ready(l);
	assert_string_equal(said(l, query, 0, now_s), before);
}

static void a_compacted_pod_stays_in_an_itemized_bill(void **state)
{
	const struct shk_usage_query query = {.by = {[SHK_USAGE_POD] = true}};
	struct live *l = *state;
	struct shk_ledger *ledger = l->f.env.ledger;
	int64_t now_s = l->f.env.now_s;
	struct shk_error err;

	assert_non_null(strstr(said(l, query, 0, now_s), "\"p1\""));
	for (int day = 1; day < 6; day++) {
		assert_int_equal(shk_ledger_begin(ledger, now_s + day * SHK_DAY_S, &err), SHK_OK);
		assert_int_equal(shk_ledger_expire(ledger, SHK_DAY_S, 1000, &err), SHK_OK);
		assert_int_equal(shk_ledger_commit(ledger, &err), SHK_OK);
	}
	assert_null(strstr(said(l, query, 0, now_s), "\"p1\""));
	assert_non_null(
	    strstr(said(l, query, 0, now_s), "\"pod\":\"\",\"gpuEquivalentHours\":\"2\""));
}

/* Of the two pods that run through midnight, one has ended. */
static void days_end_at_midnight(void **state)
{
	const struct shk_usage_query query = {.by = {[SHK_USAGE_DAY] = true}};
	struct live *l = *state;
	int64_t midnight_s = (l->f.env.now_s / SHK_DAY_S + 2) * SHK_DAY_S;
	const char *text;

	l->f.env.now_s = midnight_s + 2 * HOUR;
	live_pod(l, SHK_FACT_PUT, "p2", GPU, "n1", "Succeeded");
	live_deliver(l);
	text = said(l, query, midnight_s - HOUR, midnight_s + 3 * HOUR);
	assert_non_null(strstr(text, "\"," SUMS("2", "160", "7") ",{\"day\":"));
	assert_non_null(strstr(text, "\"," SUMS("4", "320", "14") "]"));
}

#define ONE_SECOND(pod, hours)                                                                     \
	"{\"pod\":\"" pod "\",\"gpuEquivalentHours\":\"" hours "\",\"memoryGiBHours\":\"0.022\","  \
	"\"cost\":\"0.001\",\"pendingHours\":\"0\",\"waitedHours\":\"0\",\"heldBy\":{},"           \
	"\"start\":\"2027-01-15T09:59:59Z\",\"end\":\"2027-01-15T10:00:00Z\","                     \
	"\"costPerHour\":\"3.5\"}"

/* One second is 0.000278 hours, so neither row would have a thousandth by itself. */
static void rounded_items_add_up(void **state)
{
	const struct shk_usage_query query = {.by = {[SHK_USAGE_POD] = true}};
	struct live *l = *state;

	assert_string_equal(said(l, query, l->f.env.now_s - 1, l->f.env.now_s),
			    "\"items\":[" ONE_SECOND("p2", "0") "," ONE_SECOND(
				"p3", "0.001") "],\"total\":{" SUMS("0.001", "0.044", "0.002") END);
}

static void too_many_rows_are_refused(void **)
{
	const struct shk_usage_query query = {.by = {[SHK_USAGE_POD] = true}};
	const struct shk_ledger_account account = {.tenant = "vision", .namespace_ = "v"};
	struct shk_command *command = shk_command_new(SHK_COMMAND_USAGE, NULL, NULL);
	struct shk_usage *usage = shk_usage_new(&command->arena, &query);
	char name[24];

	command->usage = usage;
	for (size_t i = 0; i <= SHK_USAGE_MOST_ROWS; i++) {
		assert_false(usage->is_too_large);
		(void)snprintf(name, sizeof name, "%zu", i);
		shk_usage_add_item(
		    usage, &(struct shk_ledger_item){
			       .account = &account, .pod = name, .period = {0, 1}, .parts = {1}});
	}
	assert_true(usage->is_too_large);
	shk_command_free(command);
}

static void long_names_lower_the_limit(void **)
{
	const struct shk_usage_query query = {
	    .by = {[SHK_USAGE_POD] = true, [SHK_USAGE_WORKLOAD] = true}};
	const struct shk_ledger_account account = {.tenant = "vision", .namespace_ = "v"};
	struct shk_command *command = shk_command_new(SHK_COMMAND_USAGE, NULL, NULL);
	char name[254];
	const struct shk_ledger_item item = {
	    .account = &account, .pod = name, .workload = name, .period = {0, 1}, .parts = {1}};

	command->usage = shk_usage_new(&command->arena, &query);
	for (size_t i = 0; i < SHK_USAGE_MOST_ROWS / 2; i++) {
		(void)snprintf(name, sizeof name, "%-253zu", i);
		shk_usage_add_item(command->usage, &item);
	}
	assert_true(command->usage->is_too_large);
	shk_command_free(command);
}

/* Who may know of no tenant is told of none, not even in the sum. */
static void others_are_left_out(void **state)
{
	static const char *const tenants[] = {"audio", "vision"};
	struct shk_usage_query query = {.is_narrowed = true, .tenants = tenants, .n_tenants = 1};
	struct live *l = *state;
	int64_t now_s = l->f.env.now_s;

	assert_string_equal(said(l, query, 0, now_s),
			    "\"items\":[],\"total\":{" SUMS("0", "0", "0") EMPTY_END);
	query.n_tenants = 2;
	assert_string_equal(
	    said(l, query, 0, now_s),
	    "\"items\":[{" SUMS("5", "400", "17.5") "],"
						    "\"total\":{" SUMS("5", "400", "17.5") END);
	query.namespace_ = "v";
	assert_non_null(strstr(said(l, query, 0, now_s), SUMS("5", "400", "17.5")));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(hours_count_in_the_class_of_their_time, set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(a_restart_changes_nothing, set_up, live_tear_down),
	    cmocka_unit_test_setup_teardown(a_compacted_pod_stays_in_an_itemized_bill, set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(days_end_at_midnight, set_up, live_tear_down),
	    cmocka_unit_test_setup_teardown(rounded_items_add_up, set_up, live_tear_down),
	    cmocka_unit_test(too_many_rows_are_refused),
	    cmocka_unit_test(long_names_lower_the_limit),
	    cmocka_unit_test_setup_teardown(others_are_left_out, set_up, live_tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
