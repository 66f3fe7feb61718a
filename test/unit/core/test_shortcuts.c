/* test_shortcuts.c - the work that a decision leaves out. prop_shortcuts.c checks the results. */
#include "fixture.h"

#include "checks.h"
#include "guarantees/assignment.h"

#define N_KEEPERS 8

static struct shk_question question;
static struct shk_case c;
static struct shk_look look;

static const char *numbered(const char *prefix, int number)
{
	return shk_arena_printf(&town.arena, "%s%d", prefix, number);
}

/* Each keeper is guaranteed the four replicas of one node. The first n_used run a pod there. */
static void settle_keepers(int n_used)
{
	for (int i = 0; i < N_KEEPERS; i++) {
		town_quota(town_tenant(&town, numbered("k", i), NULL, numbered("k", i)), SHARED, 4,
			   4, 0);
		town_shared(&town, numbered("n", i), 1, 4);
	}
	town_settle(&town);
	for (int i = 0; i < n_used; i++)
		town_adopt(&town, town_pod(&town, numbered("u", i), numbered("k", i), SHARED, 1),
			   numbered("n", i));
}

static void open_case(const char *resource)
{
	static struct shk_moment moment;
	static struct shk_identity identity;

	moment.now_s = town.now_s;
	shk_claim_build(&town.draft.view, town_pod(&town, "new", "a", resource, 1), &town.arena,
			&town.claim);
	question = (struct shk_question){.claim = &town.claim, .ignores_reclaim = true};
	c = (struct shk_case){.view = &town.draft.view,
			      .moment = &moment,
			      .question = &question,
			      .claim = &town.claim,
			      .arena = &town.arena};
	shk_case_open(&c, &identity);
	look = shk_look_new(&town.claim, &town.arena);
}

static enum shk_reason judge(const char *node)
{
	struct shk_verdict verdict = {0};

	shk_case_look(&c, town_find(&town, node), &look);
	shk_checks_run(&c, &look, &verdict);
	return verdict.reason;
}

static const struct shk_vacancy *link_unit(const char *unit)
{
	const struct shk_measure measure = shk_measure_read(unit);
	struct shk_vacancy *vacancy;
	uint32_t at;

	open_case(SHARED);
	shk_case_open_room(&c);
	at = shk_room_unit(c.limits.room, &c.limits, &measure);
	vacancy = &c.limits.room->units[at]->vacancy;
	shk_vacancy_link(vacancy, vacancy->kept);
	return vacancy;
}

static void other_tenants_do_not_read_a_closed_pool(void **)
{
	const struct shk_vacancy *vacancy;
	size_t n_read = 0;

	settle_keepers(N_KEEPERS);
	vacancy = link_unit(SHARED);
	for (uint32_t at = vacancy->first_enclosure[0]; at > 0;
	     at = vacancy->enclosures[at - 1].next)
		n_read++;
	assert_true(n_read + N_KEEPERS <= vacancy->n_enclosures);
}

static void kept_replicas_are_not_linked_to_whole_gpus(void **)
{
	const struct shk_vacancy *vacancy;

	town_cards(&town, "whole", 8);
	settle_keepers(N_KEEPERS);
	vacancy = link_unit(GPU);
	assert_int_equal(vacancy->kept->n_amounts, N_KEEPERS);
	assert_int_equal(vacancy->graph.n_vertices,
			 vacancy->graph.n_sinks + vacancy->kept->n_scopes);
}

static void replicas_that_only_a_node_pool_has_are_linked(void **)
{
	static const char *const owner[] = {"b"};
	static const struct shk_requirement owned = {
	    .key = "example.com/owner", .op = SHK_SELECTOR_IN, .values = owner, .n_values = 1};

	town.node_pools[town.n_node_pools++] =
	    (struct shk_node_pool){.name = "pool",
				   .node_selector = {.items = &owned, .n = 1},
				   .tenants = owner,
				   .n_tenants = 1};
	town_label(&town, town_shared(&town, "n", 1, 4), owned.key, "b");
	town_quota(town.tenants[1], SHARED, 4, 4, 0);
	town_settle(&town);
	assert_true(link_unit("gpuEquivalents")->reaches[0].rate.to > 0);
}

static void a_node_that_isolation_refuses_needs_no_room(void **)
{
	settle_keepers(1);
	open_case(SHARED);
	assert_int_equal(judge("n0"), SHK_REASON_TRUST_BOUNDARY);
	assert_null(c.limits.room);
	assert_int_equal(judge("n1"), SHK_REASON_QUOTA_BORROW_UNAVAILABLE);
}

static void a_full_node_needs_the_room_only_for_the_exact_reason(void **)
{
	town_quota(town.tenants[1], GPU, 1, 1, 0);
	town_cards(&town, "full", 1);
	town_cards(&town, "kept", 1);
	town_settle(&town);
	town_adopt(&town, gpu_pod("old", "a", 1), "full");
	open_case(GPU);
	assert_int_equal(judge("full"), SHK_REASON_QUOTA_BORROW_UNAVAILABLE);
	open_case(GPU);
	question.ignores_borrowing = true;
	assert_int_equal(judge("full"), SHK_REASON_CARDS_BUSY);
	assert_null(c.limits.room);
	assert_int_equal(judge("kept"), SHK_REASON_QUOTA_BORROW_UNAVAILABLE);
}

/* Two replicas are spare, but the pod would close four. Each trial changes the room's version. */
static void like_empty_nodes_share_one_trial_until_a_shift(void **)
{
	const struct shk_alloc *blocker;
	uint64_t version;

	town_shared(&town, "small", 1, 2);
	town_shared(&town, "taken", 1, 4);
	settle_keepers(0);
	blocker = town_adopt(&town, town_pod(&town, "old", "b", SHARED, 4), "taken");
	open_case(SHARED);
	assert_int_equal(judge("n0"), SHK_REASON_KEPT_FOR_OTHERS);
	version = c.limits.room->version;
	assert_true(version > 1);
	assert_int_equal(judge("n1"), SHK_REASON_KEPT_FOR_OTHERS);
	assert_int_equal(c.limits.room->version, version);
	shk_limits_shift(&c.limits, blocker, -1);
	assert_int_equal(judge("n2"), SHK_FITS);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(other_tenants_do_not_read_a_closed_pool),
	    TEST(kept_replicas_are_not_linked_to_whole_gpus),
	    TEST(replicas_that_only_a_node_pool_has_are_linked),
	    TEST(a_node_that_isolation_refuses_needs_no_room),
	    TEST(a_full_node_needs_the_room_only_for_the_exact_reason),
	    TEST(like_empty_nodes_share_one_trial_until_a_shift),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
