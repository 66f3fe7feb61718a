/* These tests show which planned reclaims spare a young guaranteed pod from its own tenant. */
#include "fixture.h"

#include "shikiri/core/reclaim.h"
#include "shikiri/core/victims.h"

static void build_claim(const char *name, struct shk_claim *ret_claim)
{
	const struct shk_edition *edition = live->f.boot.state->current;

	shk_claim_build(&edition->view, &shk_edition_pod(edition, name)->pod, &texts, ret_claim);
}

static bool is_spared_beside(struct shk_hold hold)
{
	const struct shk_edition *edition = live->f.boot.state->current;
	const struct shk_moment moment = {.now_s = live->f.env.now_s, .holds = &hold, .n_holds = 1};
	const struct shk_occupant young = {.pod = &shk_edition_pod(edition, "young")->pod,
					   .alloc = shk_edition_holding(edition, "young")};
	const struct shk_site site = {
	    .node = shk_view_node(&edition->view, "n1"), .pods = &young, .n = 1};
	struct shk_claim claim;
	const struct shk_need_ask ask = {
	    .view = &edition->view, .moment = &moment, .claim = &claim};
	struct shk_evictions evictions;

	hold.uid = "other";
	hold.tenant = hold.domain = hold.tenant ? hold.tenant : "vision";
	hold.node = hold.node ? hold.node : "n1";
	build_claim("large", &claim);
	return !shk_urgent_clear(shk_urgent_new(&ask, &texts), &site, &evictions);
}

#define RECLAIM .is_claim = true, .against = INT64_MAX

static void test_only_its_tenants_reclaim_for_a_lower_priority_on_its_node(void **)
{
	put_with("first", 1, "n2", "Running", "", "\"priority\":5,");
	run("young", 1, "n1");
	put_with("large", 4, "", "Pending", ",\"creationTimestamp\":\"1970-01-01T00:01:00Z\"",
		 "\"priority\":5,");
	assert_true(is_spared_beside((struct shk_hold){RECLAIM, .priority = 4}));
	assert_false(is_spared_beside((struct shk_hold){RECLAIM, .priority = 5}));
	assert_false(is_spared_beside((struct shk_hold){RECLAIM, .node = "n2"}));
	assert_false(is_spared_beside((struct shk_hold){RECLAIM, .tenant = "audio"}));
	assert_false(is_spared_beside((struct shk_hold){.is_claim = true}));
	assert_false(is_spared_beside((struct shk_hold){.priority = -1}));
}

static bool is_planned_as_reclaim(const char *name, bool is_entitled)
{
	const struct shk_edition *edition = live->f.boot.state->current;
	const struct shk_moment moment = current_moment();
	struct shk_claim claim;
	struct shk_draft draft;
	struct shk_reclaim_cluster cluster = {.draft = &draft, .moment = &moment};
	const struct shk_pod_set set = {&claim, .n = 1, .nodes = {(uint32_t[]){0}, .n = 1}};
	const struct shk_reclaim_job job = {.members = &(struct shk_gang_member){.claim = &claim},
					    .n_members = 1,
					    .gang = {&draft.view, &set, .n_sets = 1},
					    .tenant = "vision",
					    .is_entitled = is_entitled};
	struct shk_reclaim_result result;

	build_claim(name, &claim);
	shk_draft_begin(&draft, &edition->view, &texts);
	draft.pods = shk_pod_index_new(&draft.view, shk_edition_pods(edition, &texts),
				       edition->pods.n, &texts);
	cluster.groups = shk_running_groups_new(draft.pods, &texts);
	result = shk_reclaim_search(&cluster, &job, (struct shk_reclaim_limits){0}, &texts);
	assert_int_equal(result.n_steps, 1);
	return result.steps[0].alloc->has_reclaimed;
}

static void test_a_plan_counts_if_it_evicts_for_a_guarantee(void **)
{
	run("a-borrower", 3, "n1");
	pend("small", 1);
	put_with("large", 4, "", "Pending", ",\"creationTimestamp\":\"1970-01-01T00:01:00Z\"",
		 "\"priority\":5,");
	assert_true(is_planned_as_reclaim("large", true));
	assert_false(is_planned_as_reclaim("large", false));
	assert_false(is_planned_as_reclaim("small", true));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(test_only_its_tenants_reclaim_for_a_lower_priority_on_its_node),
	    TEST(test_a_plan_counts_if_it_evicts_for_a_guarantee),
	};

	return cmocka_run_group_tests_name("pending young pods", tests, NULL, NULL);
}
