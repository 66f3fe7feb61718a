#include "../state/fixture.h"

#include <stdio.h>
#include <string.h>

#include "../../../src/app/service_priv.h"
#include "../state/wait.h"
#include "shikiri/wire/extender.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

struct rig {
	struct fixture f;
	struct shk_service *service;
	struct shk_arena arena;
};

/* Two nodes with a card each, on which v1 and b2 are; v1's budget allows nothing. Pods that wait
 * are called a0, a1 and so on. */
static int set_up(void **state)
{
	static struct rig rig;
	struct fixture *f = &rig.f;
	struct shk_buf list = {0};
	struct shk_error err;
	char uid[] = "a0";

	fixture_init(f);
	fixture_cards(f, "n1", 1);
	fixture_cards(f, "n2", 1);
	fixture_pod(f, "v", "v1", "v1", GPU, 1, "\"nodeName\":\"n1\"", "Running");
	fixture_pod(f, "b", "b2", "b2", GPU, 1, "\"nodeName\":\"n2\"", "Running");
	for (; uid[1] < '8'; uid[1]++)
		fixture_pod(f, "a", uid, uid, GPU, 1, "\"priority\":10", "");
	fixture_raw(f, "{\"kind\":\"PodDisruptionBudget\",\"metadata\":{\"name\":\"b\","
		       "\"namespace\":\"v\"},\"spec\":{\"selector\":{}},"
		       "\"status\":{\"disruptionsAllowed\":0}}");
	fixture_apply_file(f, "d.yaml",
			   "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: all}\n"
			   "spec: {namespaces: [a, b, v]}\n");
	shk_buf_printf(&list, "{\"kind\":\"List\",\"apiVersion\":\"v1\",\"items\":[%s]}",
		       f->snapshot.data);
	f->snapshot_items[0] = fixture_file(f, "snapshot.json", list.data);
	f->config.snapshots = (struct shk_texts){f->snapshot_items, 1};
	shk_buf_fini(&list);
	if (shk_service_start(&f->config, &rig.service, &err))
		fail_msg("%s", err.text);
	shk_arena_init(&rig.arena, 0);
	*state = &rig;
	return 0;
}

static int tear_down(void **state)
{
	struct rig *rig = *state;

	shk_arena_fini(&rig->arena);
	shk_service_stop(rig->service);
	fixture_fini(&rig->f);
	return 0;
}

/* The pod as its scheduler shows it; nominated may be NULL. */
static const char *pod_text(struct rig *rig, const char *uid, const char *nominated)
{
	return shk_arena_printf(
	    &rig->arena,
	    "\"Pod\":{\"metadata\":{\"name\":\"%s\",\"namespace\":\"a\",\"uid\":\"%s\"},\"spec\":{"
	    "\"priority\":10,\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{"
	    "\"nvidia.com/gpu\":\"1\"}}}]},\"status\":{%s%s%s}}",
	    uid, uid, nominated ? "\"nominatedNodeName\":\"" : "", nominated ? nominated : "",
	    nominated ? "\"" : "");
}

static void filter(struct rig *rig, const char *pod)
{
	const char *text =
	    shk_arena_printf(&rig->arena, "{%s,\"Nodes\":null,\"NodeNames\":[\"n1\",\"n2\"]}", pod);
	struct shk_filter_result result;
	struct shk_extender_args args;
	struct shk_error err;

	assert_int_equal(shk_extender_args_decode(shk_sv(text), &rig->arena, &args, &err), SHK_OK);
	shk_service_filter(rig->service, &args, &rig->arena, &result);
	assert_int_equal(result.n_passed, 0);
}

/* "n1:v1/1 n2:b2/0": who has to go where, and how many of them are protected. */
static const char *preempt(struct rig *rig, const char *pod, const char *nodes)
{
	const char *text =
	    shk_arena_printf(&rig->arena, "{%s,\"NodeNameToMetaVictims\":{%s}}", pod, nodes);
	const struct shk_victims *victims;
	struct shk_preempt_args args;
	struct shk_error err;
	const char *said = "";
	size_t n;

	assert_int_equal(shk_preempt_args_decode(shk_sv(text), &rig->arena, &args, &err), SHK_OK);
	shk_service_preempt(rig->service, &args, &rig->arena, &victims, &n);
	for (size_t i = 0; i < n; i++) {
		assert_int_equal(victims[i].n_uids, 1);
		said = shk_arena_printf(&rig->arena, "%s%s%s:%s/%d", said, i > 0 ? " " : "",
					victims[i].node, victims[i].uids[0],
					(int)victims[i].pdb_violations);
	}
	return said;
}

#define ON_N1 "\"n1\":{\"Pods\":[{\"UID\":\"v1\"}]}"
#define ON_N2 "\"n2\":{\"Pods\":[{\"UID\":\"b2\"}]}"

/* Once we have said that v1 may be evicted it is as good as gone. */
static void who_has_only_to_wait_evicts_nobody_else(void **state)
{
	static const struct {
		const char *uid;
		bool is_evicting; /* it was told that v1 has to go */
		const char *nominated;
		bool is_refused; /* by filter, in this attempt */
		const char *asked, *expected;
	} cases[] = {
	    {"a0", false, "n1", true, ON_N2, "n2:b2/0"}, /* v1 stays: it would wait for ever */
	    {"a1", true, NULL, true, ON_N2, "n2:b2/0"},
	    {"a2", true, "n1", false, ON_N2, "n2:b2/0"},
	    {"a3", true, "n1", true, ON_N1 "," ON_N2, "n1:v1/1"},
	    {"a4", true, "n1", true, ON_N2, ""},
	    {"a5", false, "gone", true, ON_N2, "n2:b2/0"},
	};
	struct rig *rig = *state;

	for (size_t i = 0; i < N(cases); i++) {
		const char *pod = pod_text(rig, cases[i].uid, cases[i].nominated);

		print_message("%s\n", cases[i].uid);
		if (cases[i].is_evicting)
			assert_string_equal(preempt(rig, pod_text(rig, cases[i].uid, NULL), ON_N1),
					    "n1:v1/1");
		if (cases[i].is_refused)
			filter(rig, pod);
		assert_string_equal(preempt(rig, pod, cases[i].asked), cases[i].expected);
	}
}

/* Of a tenant with thousands of waiting pods not all can be remembered. */
static void a_crowd_hides_nobody_who_has_only_to_wait(void **state)
{
	const struct shk_node_set none = {0};
	struct rig *rig = *state;
	const char *pod = pod_text(rig, "a0", "n1");
	size_t n = 0;

	while (shk_waitlist_takes(rig->service->waitlist, "a0", "all"))
		shk_waitlist_asked(rig->service->waitlist,
				   shk_arena_printf(&rig->arena, "c%zu", n++), "all", &none,
				   SHK_REASON_CARDS_BUSY, 1);
	assert_string_equal(preempt(rig, pod_text(rig, "a0", NULL), ON_N1), "n1:v1/1");
	filter(rig, pod);
	assert_string_equal(preempt(rig, pod, ON_N2), "");
}

/* Reclaim makes room for the pod, which its scheduler knows nothing of. */
static void who_is_owed_a_place_evicts_nobody_else(void **state)
{
	struct rig *rig = *state;
	struct shk_command *command;
	struct waited waited;

	waited_init(&waited);
	command = shk_command_new(SHK_COMMAND_OWE, NULL, &waited.answer);
	command->owe.uid = "a0";
	command->owe.node = "n1";
	shk_loop_submit(rig->service->loop, command);
	assert_true(waited_for(&waited));
	assert_string_equal(preempt(rig, pod_text(rig, "a0", NULL), ON_N2), "");
	assert_string_equal(preempt(rig, pod_text(rig, "a1", NULL), ON_N2), "n2:b2/0");
}

static void violations_are_the_schedulers_for_the_same_pods(void **state)
{
	static const struct {
		const char *asked, *expected;
	} cases[] = {
	    {"\"n1\":{\"Pods\":[{\"UID\":\"v1\"}],\"NumPDBViolations\":0}", "n1:v1/1"},
	    {"\"n2\":{\"Pods\":[{\"UID\":\"b2\"}],\"NumPDBViolations\":1}", "n2:b2/1"},
	    {"\"n2\":{\"Pods\":[{\"UID\":\"gone\"}],\"NumPDBViolations\":1}", "n2:b2/0"},
	};
	struct rig *rig = *state;

	for (size_t i = 0; i < N(cases); i++)
		assert_string_equal(preempt(rig, pod_text(rig, "a0", NULL), cases[i].asked),
				    cases[i].expected);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(who_has_only_to_wait_evicts_nobody_else, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(a_crowd_hides_nobody_who_has_only_to_wait, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(who_is_owed_a_place_evicts_nobody_else, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(violations_are_the_schedulers_for_the_same_pods, set_up,
					    tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
