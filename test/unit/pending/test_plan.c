/* Order, turns, reservations and kept quota. */
#include "fixture.h"

#include "shikiri/core/gang.h"

#define LAB_LENDER(gpus)                                                                           \
	"apiVersion: shikiri.dev/v1\nkind: NodePool\nmetadata: {name: lab}\n"                      \
	"spec: {nodeSelector: {matchLabels: {owner: lab}}}\n---\n" TENANT(                         \
	    "vision", "{namespaces: [v], quota: {gpuEquivalents@lab: {guaranteed: " gpus           \
		      ", lendable: " gpus "}}}")

static void with_room_for_everybody_nothing_is_withheld(void **)
{
	pend("a1", 3);
	pend("a2", 1);
	pend("v1", 1);
	replan(0);
	assert_string_equal(filter("a2", "n1"), "");
	assert_string_equal(filter("a2", "n2"), "");
	assert_true(entry("v1")->members[0].needs_nudge);
}

static void a_freed_gpu_is_the_lenders_from_the_first_moment(void **)
{
	run("a-1", 4, "n1");
	run("a-2", 3, "n2");
	run("a-3", 1, "n2");
	pend("a1", 1);
	pend("v1", 1);
	replan(0);
	assert_int_equal(entry("a1")->behind, SHK_BEHIND_GUARANTEE);
	put("a-3", 1, "n2", "Succeeded", "");
	assert_string_equal(filter("a1", "n2"), "Queued");
	replan(0);
	assert_string_equal(filter("a1", "n2"), "Queued");
	assert_string_equal(filter("v1", "n2"), "");
}

static void borrowers_share_by_weight(void **)
{
	int n_turns[2] = {0, 0};
	char name[16];

	fixture_apply(&live->f, TENANT("vision", "{namespaces: [v], weight: \"3\"}"), false, false);
	for (int i = 0; i < 30; i++) {
		(void)snprintf(name, sizeof name, "%c%d", i < 20 ? 'a' : 'v', i);
		pend(name, 1);
	}
	replan(0);
	for (size_t i = 0; i < plan->n_entries; i++)
		n_turns[plan->entries[i]->tenant[0] == 'v'] +=
		    plan->entries[i]->members[0].turn != NULL;
	assert_int_equal(n_turns[0], 2);
	assert_int_equal(n_turns[1], 6);
}

static void a_reservation_takes_the_closest_node_and_moves_if_stuck(void **)
{
	run("a-1", 3, "n1");
	run("a-2", 2, "n2");
	pend("v1", 4);
	pend("a1", 2);
	replan(0);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	assert_int_equal(entry("v1")->reservation.idle_parts * 2, entry("v1")->reservation.parts);
	assert_string_equal(filter("a1", "n2"), "Queued");
	assert_int_equal(entry("a1")->behind, SHK_BEHIND_RESERVATION);
	replan(5 * HOUR_MS);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	replan(HOUR_MS);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
	assert_string_equal(filter("a1", "n2"), "");
}

static void a_borrower_reserves_the_node_that_should_drain_soonest(void **)
{
	run("a-1", 3, "n1");
	run("a-2", 1, "n2");
	run("a-3", 1, "n2");
	pend("a1", 4);
	live->f.env.now_s += 7 * HOUR_MS / 1000;
	replan(0);
	assert_int_equal(entry("a1")->reservation.n_nodes, 1);
	assert_string_equal(entry("a1")->reservation.nodes[0], "n1");
}

/* Both tenants are within their guarantee, and 0v is first by its name. */
static void a_reservation_yields_to_other_guarantees_for_a_while(void **)
{
	fixture_apply(&live->f,
		      TENANT("audio",
			     "{namespaces: [a], quota: {gpuEquivalents: {guaranteed: \"6\", "
			     "lendable: \"6\"}}}"),
		      false, false);
	run("a-1", 4, "n1");
	run("a-2", 1, "n2");
	pend("0v", 4);
	replan(0);
	pend("a1", 1);
	replan(HOUR_MS);
	assert_int_equal(entry("0v")->position, 1);
	assert_string_equal(entry("0v")->reservation.nodes[0], "n2");
	assert_string_equal(filter("a1", "n2"), "");
	put("a1", 1, "n2", "Succeeded", "");
	replan(4 * HOUR_MS);
	pend("a2", 1);
	replan(HOUR_MS);
	assert_string_equal(filter("a2", "n2"), "Queued");
}

static bool is_planned_on(const struct shk_entry *group, const char *node)
{
	assert_int_equal(group->state, SHK_ENTRY_TURN);
	for (size_t i = 0; i < group->n_members; i++) {
		if (shk_str_equals(group->members[i].turn->node, node))
			return true;
	}
	return false;
}

/* The group may pass the reservation of n1, and would then be in one zone. */
static void a_group_takes_no_reserved_node_for_a_narrower_domain(void **)
{
	fixture_apply(&live->f, AUDIO("{guaranteed: 9, lendable: 9}"), false, false);
	live_node(live, "n1", ZONE("z1"), 4);
	live_node(live, "n2", ZONE("z1"), 3);
	live_node(live, "n3", ZONE("z2"), 2);
	run("a-1", 1, "n1");
	pend("v1", 4);
	replan(0);
	put("a1", 2, "", "Pending", GROUP("2"));
	put("a2", 2, "", "Pending", GROUP("2"));
	replan(1);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
	assert_false(is_planned_on(entry("a1"), "n1"));
	put("v1", 4, "", "Failed", "");
	replan(1);
	replan(1); /* a plan also avoids the nodes that the one before it reserved */
	assert_true(is_planned_on(entry("a1"), "n1"));
}

static void a_borrower_reserves_only_while_nobody_else_does(void **)
{
	run("a-1", 3, "n1");
	run("a-2", 3, "n2");
	pend("a1", 4);
	pend("v1", 4);
	replan(0);
	assert_int_equal(entry("v1")->reservation.n, 1);
	assert_int_equal(entry("a1")->reservation.n, 0);
}

static void a_reservation_stops_no_borrower_on_another_node(void **)
{
	fixture_apply(&live->f,
		      TENANT("audio", "{namespaces: [a], quota: {gpuEquivalents: "
				      "{guaranteed: 0, ceiling: 8}}}"),
		      false, false);
	run("a-1", 4, "n1");
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	put_with("v1", 4, "", "Pending", "", "\"nodeSelector\":{\"zone\":\"z1\"},");
	pend("a1", 4);
	replan(0);
	assert_int_equal(entry("v1")->reservation.n, 1);
	assert_string_equal(filter("a1", "n2"), "");
}

static void borrowers_pause_after_one_has_kept_gpus_idle(void **)
{
	run("a-1", 3, "n1");
	run("a-2", 3, "n2");
	pend("a1", 4);
	pend("a2", 4);
	replan(0);
	assert_int_equal(entry("a1")->reservation.n, 1);
	put("a1", 4, "", "Failed", "");
	replan(6 * HOUR_MS - 1);
	assert_int_equal(entry("a2")->reservation.n, 0);
	replan(1);
	assert_int_equal(entry("a2")->reservation.n, 1);
}

static void a_borrower_with_a_reservation_is_shown_ahead(void **)
{
	fixture_apply(&live->f, TENANT("vision", "{namespaces: [v]}"), false, false);
	run("a-1", 4, "n1");
	run("a-2", 3, "n2");
	pend("a1", 4);
	replan(0);
	pend("v1", 1);
	replan(0);
	assert_string_equal(filter("v1", "n2"), "Queued");
	assert_int_equal(entry("a1")->position, 1);
}

static void a_lapsed_turn_goes_to_the_next_pod_and_keeps_its_rank(void **)
{
	run("a-1", 4, "n1");
	pend("v1", 4);
	pend("a1", 4);
	replan(0);
	nudged_ms = now_ms;
	replan(SHK_TURN_MS - 1);
	assert_string_equal(filter("a1", "n2"), "Queued");
	replan(1);
	assert_int_equal(plan->n_lapsed, 1);
	assert_int_equal(entry("v1")->state, SHK_ENTRY_BACKOFF);
	assert_true(entry("a1")->members[0].needs_nudge);
	assert_string_equal(filter("a1", "n2"), "");
	assert_string_equal(filter("v1", "n2"), "");
}

static void a_group_passes_whole_or_not_at_all(void **)
{
	run("a-1", 1, "n1");
	put("a1", 4, "", "Pending", GROUP("2"));
	replan(0);
	assert_string_equal(filter("a1", "n2"), "GroupIncomplete");
	put("a2", 4, "", "Pending", GROUP("3"));
	replan(0);
	assert_string_equal(filter("a1", "n2"), "InvalidRequest");
	put("a2", 4, "", "Pending", GROUP("2"));
	replan(0);
	assert_string_equal(filter("a1", "n2"), "GroupDoesNotFit");
	put("a-1", 1, "n1", "Succeeded", "");
	replan(0);
	assert_string_equal(filter("a1", entry("a1")->members[0].turn->node), "");
	assert_string_equal(filter("a1", entry("a1")->members[1].turn->node), "Queued");
}

/* kube-scheduler would bind one member, and refuse the other. */
static void a_group_gets_no_turn_beside_a_pod_that_repels_it(void **)
{
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	put_with("a-db", 0, "n1", "Running", SERVICE, AWAY_FROM_GROUP);
	put("a1", 4, "", "Pending", GROUP("2"));
	put("a2", 4, "", "Pending", GROUP("2"));
	replan(0);
	assert_string_equal(filter("a1", "n2"), "GroupDoesNotFit");
	assert_string_equal(filter("a2", "n2"), "GroupDoesNotFit");
	put("v1", 4, "", "Pending", GROUP("2"));
	put("v2", 4, "", "Pending", GROUP("2"));
	replan(0);
	assert_int_equal(entry("v1")->state, SHK_ENTRY_TURN);
}

static void members_that_repel_each_other_reserve_a_node_each(void **)
{
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	live_node(live, "n2", "\"zone\":\"z2\"", 4);
	run("a-1", 4, "n1");
	run("a-2", 4, "n2");
	put_with("v1", 2, "", "Pending", GROUP("2"), AWAY_FROM_GROUP);
	put_with("v2", 2, "", "Pending", GROUP("2"), AWAY_FROM_GROUP);
	replan(0);
	assert_int_equal(entry("v1")->reservation.n_nodes, 2);
}

static void a_member_leaves_the_zone_that_another_needs(void **)
{
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	live_node(live, "n2", "\"zone\":\"z2\"", 4);
	live_node(live, "n3", "\"zone\":\"z1\"", 4);
	put_with("a1", 1, "", "Pending", GROUP("2"), AWAY_FROM_GROUP);
	put_with("a2", 1, "", "Pending", GROUP("2"),
		 AWAY_FROM_GROUP "\"nodeSelector\":{\"zone\":\"z1\"},");
	replan(0);
	assert_string_equal(filter("a1", "n1"), "Queued");
	assert_string_equal(filter("a1", "n3"), "Queued");
	assert_string_equal(filter("a1", "n2"), "");
}

static void a_pod_that_is_being_bound_repels_a_group(void **)
{
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	put_with("a-db", 1, "", "Pending", "", AWAY_FROM_GROUP);
	live_bind(live, "a-db", "n1");
	put("a1", 3, "", "Pending", GROUP("2"));
	put("a2", 3, "", "Pending", GROUP("2"));
	replan(0);
	assert_non_null(shk_edition_holding(plan->edition, "a-db"));
	assert_string_equal(filter("a1", "n2"), "GroupDoesNotFit");
}

static void a_partly_bound_group_goes_first_after_a_restart(void **)
{
	put("a1", 4, "n1", "Running", GROUP("2"));
	put("a2", 4, "", "Pending", GROUP("2"));
	pend("v1", 4);
	replan(0);
	assert_string_equal(filter("v1", "n2"), "Queued");
	assert_string_equal(filter("a2", "n2"), "");
	live->f.env.now_s += 300;
	replan(300000);
	assert_true(entry("a2")->is_stalled);
	assert_string_equal(filter("v1", "n2"), "");
}

static void a_node_pool_has_its_own_queue(void **)
{
	live_node(live, "n2", "\"owner\":\"lab\"", 4);
	fixture_apply(&live->f,
		      "apiVersion: shikiri.dev/v1\nkind: NodePool\nmetadata: {name: lab}\n"
		      "spec: {nodeSelector: {matchLabels: {owner: lab}}}\n---\n" TENANT(
			  "vision", "{namespaces: [v], quota: {gpuEquivalents@lab: {guaranteed: "
				    "\"4\", lendable: \"4\"}}}"),
		      false, false);
	run("a-1", 4, "n1");
	run("a-2", 1, "n2");
	pend("a1", 1);
	pend("v1", 4);
	replan(0);
	assert_true(entry("v1")->is_entitled);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
	assert_string_equal(filter("a1", "n2"), "Queued");
}

static void pods_of_other_schedulers_are_no_candidates(void **)
{
	pend("v1", 1);
	scheduler = "another";
	replan(0);
	assert_int_equal(plan->n_entries, 0);
	scheduler = "s";
	replan(0);
	assert_int_equal(entry("v1")->position, 1);
}

/* --- a place in the queue is kept --- */

static void a_reservation_keeps_the_guarantee_from_later_pods_of_its_tenant(void **)
{
	fixture_apply(&live->f, TIGHT_LENDER, false, false);
	run("a-1", 2, "n1");
	run("a-2", 3, "n2");
	pend("v1", 4);
	replan(0);
	pend("v2", 1);
	assert_string_equal(filter("v2", "n2"), "Queued");
	pend("a1", 1);
	replan(0);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
	assert_int_equal(entry("v2")->behind, SHK_BEHIND_KEPT_QUOTA);
	assert_string_equal(filter("v2", "n2"), "Queued");
	assert_string_equal(filter("a1", "n2"), "");
}

static void a_reservation_that_waits_for_a_service_keeps_no_quota(void **)
{
	put("a-1", 2, "n1", "Running", SERVICE);
	put("a-2", 3, "n2", "Running", SERVICE);
	pend("v1", 4);
	pend("v2", 1);
	replan(0);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
	assert_string_equal(filter("v2", "n2"), "");
}

static void quota_under_the_ceiling_is_kept_if_ending_pods_can_free_it(void **)
{
	fixture_apply(
	    &live->f,
	    TENANT("vision", "{namespaces: [v], quota: {gpuEquivalents: {guaranteed: 4}}}"), false,
	    false);
	run("v-1", 1, "n1");
	pend("v1", 4);
	pend("v2", 1);
	replan(0);
	assert_string_equal(filter("v2", "n1"), "Queued");
	assert_int_equal(entry("v1")->reservation.n, 0);
	put("v-1", 1, "n1", "Running", SERVICE);
	replan(0);
	assert_string_equal(filter("v2", "n1"), "");
}

static void quota_stays_kept_after_a_reservation_has_run_out(void **)
{
	fixture_apply(
	    &live->f,
	    TENANT("vision", "{namespaces: [v], quota: {gpuEquivalents: {guaranteed: 2}}}"), false,
	    false);
	run("a-1", 4, "n2");
	put("a-1", 4, "n2", "Running", SERVICE);
	run("v-1", 1, "n1");
	put("v1", 1, "", "Pending", GROUP("2"));
	put("v2", 1, "", "Pending", GROUP("2"));
	pend("v3", 1);
	replan(0);
	assert_string_equal(filter("v3", "n1"), "Queued");
	replan(6 * HOUR_MS);
	replan(1);
	assert_string_equal(filter("v3", "n1"), "Queued");
}

static void an_entry_starts_on_the_quota_that_it_has_kept(void **)
{
	run("a-1", 1, "n1");
	run("v-1", 4, "n2");
	put("v1", 4, "", "Pending", GROUP("2"));
	put("v2", 4, "", "Pending", GROUP("2"));
	pend("v3", 4);
	replan(0);
	put("v-1", 4, "n2", "Succeeded", "");
	replan(1);
	assert_string_equal(filter("v3", "n2"), "Queued");
	put("a-1", 1, "n1", "Succeeded", "");
	replan(1);
	assert_int_equal(entry("v1")->state, SHK_ENTRY_TURN);
}

static void a_group_that_fits_by_borrowing_does_not_reserve(void **)
{
	live_node(live, "n1", "\"owner\":\"lab\"", 4);
	live_node(live, "n3", "\"owner\":\"lab\"", 4);
	fixture_apply(&live->f, LAB_LENDER("8"), false, false);
	run("a-1", 1, "n1");
	put("v1", 4, "", "Pending", GROUP("2"));
	put("v2", 4, "", "Pending", GROUP("2"));
	replan(0);
	assert_int_equal(entry("v1")->state, SHK_ENTRY_TURN);
}

static void a_guarantee_reserves_only_nodes_that_it_covers(void **)
{
	live_node(live, "n1", "\"owner\":\"lab\"", 4);
	fixture_apply(&live->f, LAB_LENDER("4"), false, false);
	run("a-1", 4, "n1");
	run("a-2", 1, "n2");
	pend("v1", 4);
	replan(0);
	assert_int_equal(entry("v1")->reservation.n_nodes, 1);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
}

static void a_group_keeps_its_guarantee_between_its_binds(void **)
{
	fixture_apply(&live->f, TIGHT_LENDER, false, false);
	run("a-1", 3, "n1");
	run("a-2", 3, "n2");
	put("v1", 2, "", "Pending", GROUP("2"));
	put("v2", 2, "", "Pending", GROUP("2"));
	pend("v3", 1);
	replan(0);
	put("a-1", 3, "n1", "Succeeded", "");
	replan(0);
	assert_string_equal(filter("v3", "n2"), "Queued");
	put("v1", 2, "n1", "Running", GROUP("2"));
	assert_string_equal(filter("v3", "n2"), "Queued");
}

static void a_fresh_replacement_with_a_turn_is_not_stalled(void **)
{
	char when[32];

	put("a1", 4, "n1", "Running", GROUP("2"));
	live->f.env.now_s += 3600;
	put("a2", 4, "", "Pending",
	    shk_arena_printf(&texts, GROUP("2") ",\"creationTimestamp\":\"%s\"",
			     shk_time_print(live->f.env.now_s, when, sizeof when)));
	for (int i = 0; i < 2; i++) {
		replan(1000);
		assert_int_equal(entry("a2")->state, SHK_ENTRY_TURN);
		assert_false(entry("a2")->is_stalled);
	}
}

static void an_entry_loses_its_reservation_with_its_grant(void **)
{
	char grant[256];
	char until[32];

	fixture_apply(
	    &live->f,
	    TENANT("vision", "{namespaces: [v], quota: {gpuEquivalents: {guaranteed: 0}}}"), false,
	    false);
	(void)snprintf(
	    grant, sizeof grant,
	    "{apiVersion: shikiri.dev/v1, kind: Grant, metadata: {name: g}, spec: {tenant: "
	    "vision, unit: gpuEquivalents, guaranteed: 4, reason: r, until: '%s'}}",
	    shk_time_print(live->f.env.now_s + 60, until, sizeof until));
	fixture_apply(&live->f, grant, false, false);
	run("a-1", 2, "n1");
	run("a-2", 3, "n2");
	pend("v1", 4);
	replan(0);
	fixture_apply(&live->f, TENANT("unrelated", "{namespaces: [u]}"), false, false);
	replan(0);
	assert_true(entry("v1")->is_entitled);
	assert_int_equal(entry("v1")->reservation.n, 1);
	live->f.env.now_s += 61;
	replan(61000);
	assert_false(entry("v1")->is_entitled);
	assert_int_equal(entry("v1")->reservation.n, 0);
}

/* The member was drained after an hour. 0v is first by its name, and within its guarantee. */
static void a_replacement_goes_before_borrowers_and_then_keeps_its_reservation(void **)
{
	char created[128];
	char when[32];

	put("a1", 4, "n1", "Running", GROUP("2"));
	run("v-1", 1, "n2");
	replan(0);
	live->f.env.now_s += 3600;
	(void)snprintf(created, sizeof created, ",\"creationTimestamp\":\"%s\"",
		       shk_time_print(live->f.env.now_s, when, sizeof when));
	put("a2", 4, "", "Pending", shk_arena_printf(&texts, "%s%s", GROUP("2"), created));
	pend("0v", 1);
	pend("a0", 1);
	for (int i = 0; i < 2; i++) {
		replan(1000);
		assert_false(entry("a2")->is_stalled);
		assert_string_equal(filter("0v", "n2"), "");
		assert_string_equal(filter("a0", "n2"), "Queued");
	}
	live->f.env.now_s += 300;
	put("a3", 1, "", "Pending", created);
	replan(300000);
	assert_true(entry("a2")->is_stalled);
	assert_string_equal(entry("a2")->reservation.nodes[0], "n2");
	assert_string_equal(filter("0v", "n2"), "");
	assert_string_equal(filter("a3", "n2"), "Queued");
}

static bool may_preempt(const char *name, const char *node)
{
	const struct shk_moment moment = current_moment();
	const struct shk_candidate candidate = {node, NULL};
	const struct shk_question question = {
	    .claim = shk_pending_member(plan, name)->claim, .candidates = &candidate, .n = 1};

	return !shk_pending_protect(plan, plan->edition, &moment, question, &texts)[0];
}

static void preemption_leaves_a_reservation_that_is_ahead_alone(void **)
{
	run("a-1", 1, "n1");
	run("a-2", 4, "n2");
	pend("v1", 4);
	put_with("a1", 4, "", "Pending", "", "\"priority\":100,");
	replan(0);
	assert_false(may_preempt("a1", "n1"));
	assert_true(may_preempt("a1", "n2"));
	assert_true(may_preempt("v1", "n1"));
}

/* a1 is ahead of v1 only by its nomination. */
static void a_nominated_borrower_does_not_preempt_on_a_lenders_node(void **)
{
	run("a-1", 1, "n1");
	run("a-2", 3, "n2");
	pend("v1", 4);
	put_failed("a1", "", "n2", UNSCHEDULABLE("full"));
	replan(0);
	assert_int_equal(entry("a1")->position, 1);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
	assert_false(may_preempt("a1", "n1"));
	assert_true(may_preempt("a1", "n2"));
}

static void a_pod_does_not_preempt_where_a_later_group_of_its_tenant_starts(void **)
{
	run("v-1", 4, "n1");
	run("v-2", 2, "n2");
	put_with("a0", 4, "", "Pending", "", "\"priority\":100,");
	put("a1", 1, "", "Pending", GROUP("2"));
	put("a2", 1, "", "Pending", GROUP("2"));
	live->f.env.now_s = 0; /* a0 has not waited long enough to reserve */
	replan(0);
	assert_int_equal(entry("a0")->position, 1);
	assert_false(may_preempt("a0", "n2"));
	assert_true(may_preempt("a0", "n1"));
}

static void a_pod_takes_a_later_groups_node_only_if_it_has_no_other(void **)
{
	pend("v1", 4);
	put("a1", 2, "", "Pending", GROUP("2"));
	put("a2", 2, "", "Pending", GROUP("2"));
	replan(0);
	assert_string_equal(filter("a1", "n2"), "");
	assert_string_equal(filter_beside("v1", "n2", "n1"), "Queued");
	assert_string_equal(filter("v1", "n2"), "");
}

/* a0 waits for a-old to end. There are GPUs for both a0 and a1, but CPU for only one. */
static void a_pod_that_the_plan_lacks_stays_off_a_groups_node(void **)
{
	run("a-1", 1, "n1");
	put("a1", 1, "", "Pending", GROUP("2"));
	put("a2", 1, "", "Pending", GROUP("2"));
	replan(0);
	pend("v1", 1);
	assert_string_equal(filter("v1", "n1"), "Queued");
	assert_string_equal(filter("v1", "n2"), "");
	replan(0);
	assert_string_equal(filter("v1", "n1"), "");
}

static void a_nominated_pod_keeps_its_cpu(void **)
{
	run("v-1", 4, "n2");
	run("v-2", 2, "n1");
	live_raw(
	    live, SHK_KUBE_PODS, SHK_FACT_PUT,
	    "{\"metadata\":{\"name\":\"a0\",\"namespace\":\"a\",\"uid\":\"a0\"},\"spec\":{" CPUS(
		"60") "\"schedulerName\":\"s\",\"containers\":[{\"resources\":{\"limits\":{"
		      "\"nvidia.com/gpu\":\"1\"}}}]},\"status\":{\"nominatedNodeName\":\"n1\"}}");
	put_with("a-old", 0, "n1", "Running", "", CPUS("40"));
	put_with("a1", 1, "", "Pending", "", CPUS("40"));
	replan(0);
	assert_null(shk_pending_member(plan, "a1")->turn);
	assert_string_equal(filter("a1", "n1"), "Queued");
}

/* --- what is in the way --- */

static void a_pod_without_gpus_can_be_awaited(void **)
{
	put_with("a-etl", 0, "n1", "Running", "", CPUS("60"));
	put_with("a-db", 0, "n2", "Running", SERVICE, CPUS("60"));
	put_with("v1", 4, "", "Pending", "", CPUS("60"));
	replan(0);
	assert_int_equal(entry("v1")->state, SHK_ENTRY_BLOCKED);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n1");
}

static void a_spare_replica_reserves_no_node_in_the_zone_of_the_first(void **)
{
	live_node(live, "n1", "\"zone\":\"z\"", 4);
	live_node(live, "n2", "\"zone\":\"z\"", 4);
	put_with("v-1", 2, "n1", "Running", GROUP("1") SERVICE, AWAY_FROM_GROUP);
	run("a-1", 2, "n2");
	put_with("v1", 2, "", "Pending", GROUP("1") SERVICE, AWAY_FROM_GROUP);
	replan(0);
	assert_int_equal(entry("v1")->reservation.n, 0);
}

static void a_repelled_pod_reserves_a_node_that_it_may_use(void **)
{
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	live_node(live, "n2", "\"zone\":\"z2\"", 4);
	put_with("v-db", 0, "n1", "Running", SERVICE, AWAY_FROM_GROUP);
	run("a-1", 2, "n2");
	put("v1", 4, "", "Pending", GROUP("1"));
	replan(0);
	assert_int_equal(entry("v1")->reservation.n, 1);
	assert_string_equal(entry("v1")->reservation.nodes[0], "n2");
}

static void the_member_with_the_fewest_nodes_gets_one(void **)
{
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	live_node(live, "n2", "\"zone\":\"z2\"", 8);
	put("a1", 4, "", "Pending", GROUP("2"));
	put_with("a2", 1, "", "Pending", GROUP("2"), "\"nodeSelector\":{\"zone\":\"z1\"},");
	replan(0);
	assert_int_equal(entry("a1")->state, SHK_ENTRY_TURN);
	assert_string_equal(shk_pending_member(plan, "a1")->turn->node, "n2");
}

static bool refuse_member(void *n_looks, size_t, struct shk_node_list *nodes)
{
	*(size_t *)n_looks += nodes->n - nodes->first;
	return false;
}

static void undo_nothing(void *)
{
}

static void a_domain_takes_the_same_memory_for_any_number_of_terms(void **)
{
	const char *term = "{\"topologyKey\":\"zone\",\"labelSelector\":{}}";
	const char *terms = term;
	struct shk_arena arena = {0};
	const struct shk_view *view;
	const struct shk_pod *pod;

	for (int i = 1; i < 64; i++)
		terms = shk_arena_printf(&texts, "%s,%s", terms, term);
	live_node(live, "n1", "\"zone\":\"z1\"", 4);
	live_node(live, "n2", "\"zone\":\"z2\"", 4);
	put_with("a1", 1, "", "Pending", "",
		 shk_arena_printf(&texts,
				  "\"affinity\":{\"podAffinity\":{"
				  "\"requiredDuringSchedulingIgnoredDuringExecution\":[%s]}},",
				  terms));
	replan(0);
	view = &plan->edition->view;
	pod = entry("a1")->members->pod;
	assert_int_equal(pod->rules->affinity.n, 64);
	assert_string_not_equal(shk_gang_domain(NULL, pod, shk_view_node(view, "n1"), &arena),
				shk_gang_domain(NULL, pod, shk_view_node(view, "n2"), &arena));
	assert_in_range(arena.used, 1, 128);
	shk_arena_fini(&arena);
}

/* A plan's work is its own estimate, so this counts the nodes and bytes of the search itself. */
static void a_search_of_many_domains_looks_at_each_node_once(void **)
{
	struct shk_pod_set set = {.n = 1, .nodes = {SHK_NEW_ARRAY(&texts, 200, uint32_t), 200, 0}};
	struct shk_arena arena = {0};
	size_t n_looks = 0;
	struct shk_gang gang = {.sets = &set,
				.n_sets = 1,
				.topology = "zone",
				.place = refuse_member,
				.undo = undo_nothing,
				.context = &n_looks};

	for (uint32_t i = 0; i < set.nodes.n; i++) {
		const char *name = shk_arena_printf(&texts, "h%u", i);

		live_node(live, name, shk_arena_printf(&texts, "\"zone\":\"%s\"", name), 4);
		set.nodes.items[i] = i;
	}
	pend("a1", 4);
	replan(0);
	set.claim = entry("a1")->members->claim;
	gang.view = &plan->edition->view;
	assert_int_equal(shk_gang_place(&gang, &arena), SHK_GANG_GAVE_UP);
	assert_int_equal(n_looks, SHK_GANG_DOMAINS);
	assert_in_range(arena.used, 1, 256 * set.nodes.n);
	shk_arena_fini(&arena);
}

/* Each member fills a host, so the group fits in none of the many domains. */
static void a_hostname_topology_costs_linear_work(void **)
{
	int64_t work[2];

	put("a1", 4, "", "Pending", ZONAL_GROUP);
	put("a2", 4, "", "Pending", ZONAL_GROUP);
	for (int i = 0; i < 200; i++) {
		const char *name = shk_arena_printf(&texts, "h%d", i);

		live_node(live, name, shk_arena_printf(&texts, "\"zone\":\"%s\"", name), 4);
		if (i != 19 && i != 199)
			continue;
		live_deliver(live);
		replan(0);
		work[i == 199] = plan->work;
		assert_int_not_equal(entry("a1")->state, SHK_ENTRY_TURN);
	}
	assert_in_range(work[1], work[0] + 1, 10 * work[0]);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(with_room_for_everybody_nothing_is_withheld),
	    TEST(a_freed_gpu_is_the_lenders_from_the_first_moment),
	    TEST(borrowers_share_by_weight),
	    TEST(a_reservation_takes_the_closest_node_and_moves_if_stuck),
	    TEST(a_borrower_reserves_the_node_that_should_drain_soonest),
	    TEST(a_reservation_yields_to_other_guarantees_for_a_while),
	    TEST(a_group_takes_no_reserved_node_for_a_narrower_domain),
	    TEST(a_borrower_reserves_only_while_nobody_else_does),
	    TEST(a_reservation_stops_no_borrower_on_another_node),
	    TEST(borrowers_pause_after_one_has_kept_gpus_idle),
	    TEST(a_borrower_with_a_reservation_is_shown_ahead),
	    TEST(a_lapsed_turn_goes_to_the_next_pod_and_keeps_its_rank),
	    TEST(a_group_passes_whole_or_not_at_all),
	    TEST(a_group_gets_no_turn_beside_a_pod_that_repels_it),
	    TEST(members_that_repel_each_other_reserve_a_node_each),
	    TEST(a_member_leaves_the_zone_that_another_needs),
	    TEST(a_pod_that_is_being_bound_repels_a_group),
	    TEST(a_partly_bound_group_goes_first_after_a_restart),
	    TEST(a_node_pool_has_its_own_queue),
	    TEST(pods_of_other_schedulers_are_no_candidates),
	    TEST(a_reservation_keeps_the_guarantee_from_later_pods_of_its_tenant),
	    TEST(a_reservation_that_waits_for_a_service_keeps_no_quota),
	    TEST(quota_under_the_ceiling_is_kept_if_ending_pods_can_free_it),
	    TEST(quota_stays_kept_after_a_reservation_has_run_out),
	    TEST(an_entry_starts_on_the_quota_that_it_has_kept),
	    TEST(a_group_that_fits_by_borrowing_does_not_reserve),
	    TEST(a_guarantee_reserves_only_nodes_that_it_covers),
	    TEST(a_group_keeps_its_guarantee_between_its_binds),
	    TEST(a_fresh_replacement_with_a_turn_is_not_stalled),
	    TEST(an_entry_loses_its_reservation_with_its_grant),
	    TEST(a_replacement_goes_before_borrowers_and_then_keeps_its_reservation),
	    TEST(preemption_leaves_a_reservation_that_is_ahead_alone),
	    TEST(a_nominated_borrower_does_not_preempt_on_a_lenders_node),
	    TEST(a_pod_does_not_preempt_where_a_later_group_of_its_tenant_starts),
	    TEST(a_pod_takes_a_later_groups_node_only_if_it_has_no_other),
	    TEST(a_search_of_many_domains_looks_at_each_node_once),
	    TEST(a_domain_takes_the_same_memory_for_any_number_of_terms),
	    TEST(a_hostname_topology_costs_linear_work),
	    TEST(a_pod_that_the_plan_lacks_stays_off_a_groups_node),
	    TEST(a_nominated_pod_keeps_its_cpu),
	    TEST(a_pod_without_gpus_can_be_awaited),
	    TEST(a_spare_replica_reserves_no_node_in_the_zone_of_the_first),
	    TEST(a_repelled_pod_reserves_a_node_that_it_may_use),
	    TEST(the_member_with_the_fewest_nodes_gets_one),
	};

	return cmocka_run_group_tests_name("pending plan", tests, NULL, NULL);
}
