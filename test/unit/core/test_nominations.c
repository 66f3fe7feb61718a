#include "fixture.h"

#include "shikiri/core/quota.h"

#define NO_ROOM "QuotaBorrowUnavailable"

/* The tenant a lends four GPUs, and its pod is nominated for them on n1, which has only two free.
 * The tenant b borrows the other six. n2 has five free GPUs, and the tenant c keeps so many. */
static void nominate(bool is_reclaim, int64_t kept)
{
	town_quota(town.tenants[0], GPU, 4, 4, 4);
	town_quota(town.tenants[1], GPU, 0, 16, 0);
	town_quota(town_tenant(&town, "c", NULL, "c"), GPU, kept, 16, 0);
	town_cards(&town, "n1", 8);
	town_cards(&town, "n2", 5);
	town_settle(&town);
	town_adopt(&town, gpu_pod("victim", "b", 6), "n1");
	assert_true(shk_hold_claim(&town.draft.view, gpu_pod("owed", "a", 4), "n1", &town.arena,
				   &town.holds[town.n_holds++]));
	if (is_reclaim)
		town.holds[0].against = INT64_MAX;
}

static const char *ask(const char *tenant, int64_t gpus)
{
	return town_ask(&town, gpu_pod("ask", tenant, gpus), "n2");
}

static void an_unmet_nomination_takes_no_free_gpus(void **)
{
	nominate(false, 4);
	assert_string_equal(ask("b", 3), "");
	assert_string_equal(ask("b", 4), NO_ROOM);
}

static void reclaim_takes_only_the_free_gpus_of_its_node(void **)
{
	nominate(true, 4);
	assert_string_equal(ask("b", 1), "");
	assert_string_equal(ask("b", 2), NO_ROOM);
}

/* Of the six free GPUs, the tenant c keeps four. */
static void a_pod_within_its_guarantee_counts_them_as_free(void **)
{
	const struct shk_moment moment = {.holds = town.holds, .n_holds = 1};
	struct shk_asker asker = {.uid = "ask"};
	struct shk_limits limits;
	const struct shk_alloc *one;

	town_quota(town_tenant(&town, "d", NULL, "d"), GPU, 2, 16, 2);
	nominate(true, 4);
	one = town_adopt(&town, gpu_pod("other", "d", 1), "n2");
	asker.tenant = &town.tenants[2]->tenant;
	shk_limits_build(&town.draft.view, &moment, &asker, &town.arena, &limits);
	assert_int_equal(shk_limit_room(&limits, limits.items, one), UNITS(2));
}

static void a_borrower_does_not_close_the_kept_gpus(void **)
{
	struct shk_pod *pod = gpu_pod("isolated", "b", 1);

	town.tenants[1]->tenant.pod_isolation = pod->isolation = SHK_LEVEL_NODE;
	nominate(true, 2);
	assert_int_equal(town_verdict(&town, pod, "n2")->reason, SHK_REASON_KEPT_FOR_OTHERS);
	town.holds[0].against = 0;
	assert_string_equal(town_ask(&town, pod, "n2"), "");
}

/* Explanations and the search for victims read these. */
static void the_limits_agree_with_filter(void **)
{
	const struct shk_moment moment = {.holds = town.holds, .n_holds = 1};
	const struct shk_asker asker = {.tenant = &town.tenants[1]->tenant, .uid = "ask"};
	const struct shk_alloc *other;
	struct shk_limits limits;

	nominate(true, 4);
	other = town_adopt(&town, gpu_pod("other", "b", 1), "n2");
	shk_limits_build(&town.draft.view, &moment, &asker, &town.arena, &limits);
	assert_int_equal(shk_limit_room(&limits, limits.items, other), 0);
	assert_int_equal(shk_quota_check_kept(&limits, other).reason,
			 SHK_REASON_QUOTA_BORROW_UNAVAILABLE);
	shk_limits_shift(&limits, other, -1);
	assert_int_equal(limits.items->used, UNITS(6));
	assert_int_equal(shk_quota_check(&limits, other).reason, SHK_FITS);
}

/* The two free GPUs of n1 would make up for what n2 lacks of the seven that are kept. */
static void a_borrower_sees_the_shortage_that_the_hold_causes(void **)
{
	const struct shk_moment moment = {.holds = town.holds, .n_holds = 1};
	const struct shk_asker asker = {.tenant = &town.tenants[1]->tenant, .uid = "ask"};
	const struct shk_alloc none = {.model = ""};
	struct shk_limits limits;
	struct shk_alloc cost;

	nominate(true, 7);
	cost = *town.draft.view.nodes[0]->residents[0].alloc;
	shk_limits_build(&town.draft.view, &moment, &asker, &town.arena, &limits);
	assert_true(shk_quota_is_owed(&limits, &cost, &none));
	town.holds[0].against = 0;
	shk_limits_build(&town.draft.view, &moment, &asker, &town.arena, &limits);
	assert_false(shk_quota_is_owed(&limits, &cost, &none));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(an_unmet_nomination_takes_no_free_gpus),
	    TEST(reclaim_takes_only_the_free_gpus_of_its_node),
	    TEST(a_pod_within_its_guarantee_counts_them_as_free),
	    TEST(a_borrower_does_not_close_the_kept_gpus),
	    TEST(the_limits_agree_with_filter),
	    TEST(a_borrower_sees_the_shortage_that_the_hold_causes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
