/* What the queue learns from the nodes that kube-scheduler offers. */
#include "fixture.h"

static struct {
	const char *name;
	const char *nodes;
} offers[8];
static size_t n_offers;

static struct shk_node_set offered(void *, const char *uid, struct shk_arena *arena)
{
	const struct shk_directory *directory = live->f.boot.state->current->directory;
	struct shk_node_set set = {0};

	for (size_t i = 0; i < n_offers; i++) {
		if (strcmp(offers[i].name, uid) != 0)
			continue;
		set = shk_node_set_new(arena, directory->n_slots);
		for (size_t k = 0; k < directory->n; k++) {
			if (strstr(offers[i].nodes, directory->names[k]))
				shk_node_set_add(&set, directory->slots[k]);
		}
	}
	return set;
}

/* The pod's latest attempt reached filter with these nodes. */
static void offer(const char *name, const char *nodes)
{
	n_offers = list_offered ? n_offers : 0;
	list_offered = offered;
	offers[n_offers].name = name;
	offers[n_offers++].nodes = nodes;
}

static const char *turn(const char *name)
{
	const struct shk_alloc *alloc = shk_pending_member(plan, name)->turn;

	return alloc ? alloc->node : "";
}

static void let_turn_lapse(void)
{
	nudged_ms = now_ms;
	replan(1);
	replan(SHK_TURN_MS);
	assert_int_equal(plan->n_lapsed, 1);
}

static void a_pod_reserves_elsewhere_if_the_free_node_is_not_offered(void **)
{
	run("a-1", 2, "n2");
	pend("v1", 4);
	pend("a1", 4);
	offer("v1", "");
	replan(0);
	assert_string_equal(turn("v1"), "n1");
	let_turn_lapse();
	assert_string_equal(turn("a1"), "n1");
	put("a1", 4, "", "Failed", "");
	replan(HOUR_MS);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	offer("v1", "n1");
	replan(1);
	assert_string_equal(turn("v1"), "n1");
}

static void a_group_moves_to_the_domain_that_was_offered(void **)
{
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	live_node(live, "n2", "\"zone\":\"z2\"", 4);
	put("v1", 1, "", "Pending", ZONAL_GROUP);
	put("v2", 1, "", "Pending", ZONAL_GROUP);
	offer("v1", "n2");
	offer("v2", "n2");
	replan(0);
	assert_string_equal(turn("v1"), "n1");
	let_turn_lapse();
	assert_string_equal(filter("v1", "n2"), "");
}

/* A later extender may reject the planned zone, which shikirid cannot see. */
static void a_member_may_leave_its_preferred_domain_after_two_lapses(void **)
{
	live_node(live, "n1", ZONE("z1"), 4);
	live_node(live, "n2", ZONE("z2"), 4);
	put("v1", 1, "", "Pending", GROUP("2"));
	put("v2", 1, "", "Pending", GROUP("2"));
	replan(0);
	for (int i = 0; i < 2; i++) {
		assert_string_equal(filter_beside("v1", "n2", "n1"), "Queued");
		let_turn_lapse();
		replan(60000);
	}
	assert_string_equal(turn("v1"), "n1");
	assert_string_equal(filter_beside("v1", "n2", "n1"), "");
}

static void a_group_starts_only_when_each_member_was_offered_its_node(void **)
{
	put("a1", 4, "", "Pending", GROUP("2"));
	put("a2", 4, "", "Pending", GROUP("2"));
	offer("a1", "n1 n2");
	replan(0);
	assert_string_equal(filter("a1", "n1"), "GroupDoesNotFit"); /* a2 would not get n2 either */
	offer("a2", "n1");
	replan(1);
	assert_true(entry("a1")->awaits_offers);
	assert_string_equal(filter("a1", "n1"), "GroupDoesNotFit");
	nudged_ms = now_ms;
	offer("a2", "n1 n2");
	replan(1);
	assert_true(entry("a1")->members[0].needs_nudge);
	assert_string_equal(filter("a1", "n1"), "");
}

/* Otherwise the first member would go to the back of kube-scheduler's queue, behind the backlog. */
static void members_that_failed_before_there_was_room_count_as_untried(void **)
{
	run("a-n1", 4, "n1");
	run("a-n2", 4, "n2");
	put_failed("a1", GROUP("2"), "", UNSCHEDULABLE("full"));
	put_failed("a2", GROUP("2"), "", UNSCHEDULABLE("full"));
	offer("a1", "");
	replan(0);
	put("a-n1", 4, "n1", "Succeeded", "");
	replan(1);
	assert_string_equal(filter("a1", "n1"), "");
	rejected_ms = now_ms;
	replan(1);
	assert_string_equal(filter("a1", "n1"), "GroupDoesNotFit");
}

/* Its first member has been tried and offered its node. The other is further back in the queue. */
static void a_rejection_that_waits_for_other_members_is_no_refusal(void **)
{
	put("a1", 4, "", "Pending", GROUP("2"));
	put("a2", 1, "", "Pending", GROUP("2"));
	offer("a1", "n1 n2");
	replan(0);
	nudged_ms = now_ms;
	replan(1);
	rejected = "a1";
	filtered.at_ms = rejected_ms = now_ms + 20000;
	replan(20000);
	assert_int_equal(plan->n_lapsed, 0);
	rejected = "a2";
	replan(1);
	assert_int_equal(plan->n_lapsed, 1);
}

/* What kube-scheduler offers one member says nothing about a member unlike it. */
static void unlike_members_all_have_to_be_tried(void **)
{
	put("a1", 4, "", "Pending", GROUP("2"));
	put("a2", 1, "", "Pending", GROUP("2"));
	offer("a1", "n1");
	replan(0);
	assert_true(entry("a1")->awaits_offers);
	assert_string_equal(filter("a1", "n1"), "GroupDoesNotFit");
	offer("a2", "n2");
	replan(1);
	assert_string_equal(filter("a1", "n1"), "");
}

static void a_group_with_too_few_offered_nodes_frees_them(void **)
{
	put("a1", 4, "", "Pending", GROUP("2"));
	put("a2", 4, "", "Pending", GROUP("2"));
	offer("a1", "n1");
	offer("a2", "n1");
	replan(0);
	assert_string_equal(filter("a1", "n1"), "GroupDoesNotFit");
	let_turn_lapse();
	pend("a3", 1);
	replan(1);
	assert_string_equal(filter("a1", "n1"), "GroupDoesNotFit");
	assert_string_equal(filter("a3", "n2"), "");
}

static void members_that_are_alike_trade_places(void **)
{
	put("a1", 4, "", "Pending", GROUP("2"));
	put("a2", 4, "", "Pending", GROUP("2"));
	offer("a2", "n1 n2");
	replan(0);
	assert_string_equal(turn("a1"), "n1");
	assert_string_equal(filter("a1", "n2"), "");
}

/* kube-scheduler offers nothing to a1 to a5. Two lapses put their tenant in debt. */
static void a_sound_pod_passes_its_tenants_refused_pods(void **)
{
	static const char *const refused[] = {"a1", "a2", "a3", "a4", "a5"};

	run("v-1", 4, "n1");
	run("v-2", 3, "n2");
	for (size_t i = 0; i < 5; i++) {
		pend(refused[i], 1);
		offer(refused[i], "");
	}
	pend("a9", 1);
	offer("a9", "n2");
	queued = "a9";
	live->f.env.now_s = 0; /* nobody has waited long enough to reserve */
	replan(0);
	let_turn_lapse();
	let_turn_lapse();
	assert_string_equal(turn("a9"), "n2");
	assert_false(entry("a4")->has_lapsed);
}

static void a_refused_pod_keeps_no_quota(void **)
{
	run("a-1", 2, "n2");
	pend("v1", 4);
	offer("v1", "");
	replan(0);
	let_turn_lapse();
	pend("v2", 1);
	replan(1);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	assert_string_equal(filter("v2", "n1"), "");
	assert_true(entry("v2")->is_entitled);
}

static void a_drained_node_gets_three_turns_and_no_other_is_drained(void **)
{
	run("a-1", 2, "n1");
	run("a-2", 3, "n2");
	pend("v1", 4);
	replan(0);
	put("a-1", 2, "n1", "Succeeded", "");
	replan(1);
	for (int i = 0; i < 3; i++) {
		assert_string_equal(turn("v1"), "n1");
		let_turn_lapse();
	}
	assert_int_equal(entry("v1")->state, SHK_ENTRY_BACKOFF);
	run("a-3", 1, "n1");
	replan(5 * HOUR_MS);
	assert_int_equal(entry("v1")->reservation.n, 0);
	replan(HOUR_MS);
	assert_int_equal(entry("v1")->reservation.n, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(a_pod_reserves_elsewhere_if_the_free_node_is_not_offered),
	    TEST(a_group_moves_to_the_domain_that_was_offered),
	    TEST(a_member_may_leave_its_preferred_domain_after_two_lapses),
	    TEST(a_group_starts_only_when_each_member_was_offered_its_node),
	    TEST(members_that_failed_before_there_was_room_count_as_untried),
	    TEST(a_rejection_that_waits_for_other_members_is_no_refusal),
	    TEST(unlike_members_all_have_to_be_tried),
	    TEST(a_group_with_too_few_offered_nodes_frees_them),
	    TEST(members_that_are_alike_trade_places),
	    TEST(a_sound_pod_passes_its_tenants_refused_pods),
	    TEST(a_refused_pod_keeps_no_quota),
	    TEST(a_drained_node_gets_three_turns_and_no_other_is_drained),
	};

	return cmocka_run_group_tests_name("pending refusals", tests, NULL, NULL);
}
