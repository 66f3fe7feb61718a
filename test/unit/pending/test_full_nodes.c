/* test_full_nodes.c - the queue and reclaim set ignores_borrowing, so they must do the same
 * whichever reason a full node gets. */
#include "fixture.h"

#include "../../sim/wrap.h"
#include "shikiri/core/reclaim.h"

static const enum shk_reason alike[] = {SHK_REASON_CARDS_BUSY, SHK_REASON_SLICES_BUSY,
					SHK_REASON_SHARES_BUSY,
					SHK_REASON_QUOTA_BORROW_UNAVAILABLE};
static enum shk_reason substitute;
static int n_replaced;

WRAP(void, shk_decide, const struct shk_view *view, const struct shk_moment *moment,
     const struct shk_question *question, struct shk_arena *arena,
     struct shk_decision *ret_decision)
{
	real_shk_decide(view, moment, question, arena, ret_decision);
	for (size_t i = 0; i < question->n && question->ignores_borrowing; i++) {
		enum shk_reason *reason = &ret_decision->verdicts[i].reason;

		assert_true(question->ignores_reclaim);
		if (*reason == SHK_REASON_CARDS_BUSY ||
		    *reason == SHK_REASON_QUOTA_BORROW_UNAVAILABLE) {
			*reason = substitute;
			n_replaced++;
		}
	}
}

static void expect_replacements(void)
{
	assert_true(n_replaced > 0);
	n_replaced = 0;
}

static void check_each_reason(void (*check)(void))
{
	run("a-1", 4, "n1");
	run("a-2", 4, "n2");
	pend("lender", 4);
	for (size_t i = 0; i < sizeof alike / sizeof alike[0]; i++) {
		substitute = alike[i];
		n_replaced = 0;
		check();
	}
}

static void check_plan(void)
{
	shk_pending_plan_unref(plan);
	plan = NULL;
	replan(0);
	expect_replacements();
	assert_true(plan->has_blocked);
	assert_non_null(entry("lender")->reservation.nodes);
	assert_string_equal(entry("lender")->reservation.nodes[0], "n1");
}

static void the_queue_reserves_a_full_node(void **)
{
	check_each_reason(check_plan);
}

static void check_search(void)
{
	const struct shk_edition *edition = live->f.boot.state->current;
	const struct shk_moment moment = current_moment();
	struct shk_claim claim;
	struct shk_draft draft;
	struct shk_reclaim_cluster cluster = {.draft = &draft, .moment = &moment};
	struct shk_reclaim_job job = {.members = &(struct shk_gang_member){.claim = &claim},
				      .n_members = 1};

	shk_claim_build(&edition->view, &shk_edition_pod(edition, "lender")->pod, &texts, &claim);
	shk_draft_begin(&draft, &edition->view, &texts);
	draft.pods = shk_pod_index_new(&draft.view, shk_edition_pods(edition, &texts),
				       edition->pods.n, &texts);
	cluster.groups = shk_running_groups_new(draft.pods, &texts);
	shk_reclaim_job_form(&job, &cluster, NULL, &texts);
	expect_replacements();
	assert_int_equal(
	    shk_reclaim_search(&cluster, &job, (struct shk_reclaim_limits){0}, &texts).n_victims,
	    1);
	expect_replacements();
}

static void reclaim_finds_victims_on_a_full_node(void **)
{
	check_each_reason(check_search);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(the_queue_reserves_a_full_node),
	    TEST(reclaim_finds_victims_on_a_full_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
