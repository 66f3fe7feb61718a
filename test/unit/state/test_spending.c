/* test_spending.c - budgets: what is used up, who is refused, who is told. */
#include <stdio.h>
#include <string.h>

#include "../../../src/state/spending.h"
#include "fixture.h"

#define HOUR     3600
#define FEBRUARY 1801440000 /* 2027-02-01; a fixture begins on 15 January */

#define BUDGET(members)                                                                            \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"                     \
	"spec: {namespaces: [v], budget: {" members "}}\n"

/* Ten hours a month, of which p1 uses four in an hour. */
static int set_up(void **state)
{
	static struct fixture f;

	fixture_init(&f);
	fixture_cards(&f, "n1", 8);
	fixture_pod(&f, "v", "p1", "u1", GPU, 4, "", "");
	fixture_pod(&f, "v", "p2", "u2", GPU, 1, "", "");
	fixture_pod(&f, "v", "p3", "u3", GPU, 1, "", "");
	fixture_apply_file(&f, "tenants.yaml", BUDGET("gpuHours: \"10\", period: month"));
	fixture_boot(&f);
	assert_string_equal(fixture_bind(&f, "v", "p1", "u1", "n1"), "");
	*state = &f;
	return 0;
}

static int tear_down(void **state)
{
	fixture_fini(*state);
	return 0;
}

/* As the loop does it. Returns how often the audit was told so far. */
static size_t look(struct fixture *f)
{
	const struct shk_ledger_audit_row *rows;
	struct shk_arena arena;
	struct shk_error err;
	size_t told = 0;
	size_t n;

	if (shk_spending_is_due(f->boot.state, f->env.now_s))
		fixture_run(f, shk_command_new(SHK_COMMAND_SPENDING, NULL, NULL));
	assert_false(shk_spending_is_due(f->boot.state, f->env.now_s));
	shk_arena_init(&arena, 0);
	assert_int_equal(shk_ledger_audits(f->env.ledger, (struct shk_ledger_slice){0, 100}, &arena,
					   &rows, &n, &err),
			 SHK_OK);
	for (size_t i = 0; i < n; i++)
		told += strcmp(rows[i].row.verb, "budget") == 0;
	shk_arena_fini(&arena);
	return told;
}

static void a_spent_budget_refuses_to_the_second(void **state)
{
	struct fixture *f = *state;

	f->env.now_s += 10 * HOUR / 4 - 1;
	assert_string_equal(fixture_bind(f, "v", "p2", "u2", "n1"), "");
	f->env.now_s += 1;
	assert_string_equal(fixture_bind(f, "v", "p3", "u3", "n1"),
			    "BudgetSpent: the tenant has used up this period's gpuHours");
	assert_non_null(fixture_alloc(f, "u1"));
	f->env.now_s = FEBRUARY - 1;
	assert_string_not_equal(fixture_bind(f, "v", "p3", "u3", "n1"), "");
	f->env.now_s = FEBRUARY;
	assert_string_equal(fixture_bind(f, "v", "p3", "u3", "n1"), "");
}

static void the_audit_is_told_once_of_each_mark(void **state)
{
	struct fixture *f = *state;
	uint64_t loosened;
	struct shk_error err;

	assert_int_equal(look(f), 0);
	f->env.now_s += 2 * HOUR;
	assert_int_equal(look(f), 1);
	f->env.now_s += HOUR / 4;
	assert_int_equal(look(f), 1);
	f->env.now_s += HOUR / 4;
	assert_int_equal(look(f), 2);
	/* Nor again after a restart, which knows what was used. */
	assert_int_equal(shk_state_recover(f->boot.state, &f->env, &err), SHK_OK);
	assert_int_equal(look(f), 2);
	assert_string_not_equal(fixture_bind(f, "v", "p3", "u3", "n1"), "");
	/* Who waits for the new month is asked again. */
	loosened = f->boot.state->current->loosened;
	f->env.now_s = FEBRUARY;
	assert_int_equal(look(f), 2);
	assert_true(f->boot.state->current->loosened > loosened);
	f->env.now_s += 2 * HOUR;
	assert_int_equal(look(f), 3);
}

/* What ended counts like what runs, and comes from the ledger when the mirror is made anew. */
static void ended_pods_stay_on_the_bill(void **state)
{
	struct fixture *f = *state;
	struct shk_command *gone = shk_command_new(SHK_COMMAND_POD_GONE, NULL, NULL);
	struct shk_error err;

	f->env.now_s += 3 * HOUR;
	gone->gone = (struct shk_pod_name_input){.namespace_ = "v", .name = "p1"};
	fixture_run(f, gone);
	for (int i = 0; i < 2; i++) {
		assert_string_not_equal(fixture_bind(f, "v", "p3", "u3", "n1"), "");
		assert_int_equal(shk_state_recover(f->boot.state, &f->env, &err), SHK_OK);
	}
	fixture_apply(f, BUDGET("gpuHours: \"12.01\", cost: 100, period: week"), false, false);
	assert_string_equal(fixture_bind(f, "v", "p3", "u3", "n1"), "");
}

/* As when a machine starts with a wrong date, and is told the right one. */
static void a_clock_that_is_put_back_gives_no_new_budget(void **state)
{
	struct fixture *f = *state;
	int64_t spent_s = f->env.now_s + 3 * HOUR;
	struct shk_error err;

	f->env.now_s = FEBRUARY + 1;
	assert_int_equal(shk_state_recover(f->boot.state, &f->env, &err), SHK_OK);
	f->env.now_s = spent_s;
	assert_int_equal(look(f), 1);
	assert_string_equal(fixture_bind(f, "v", "p3", "u3", "n1"),
			    "BudgetSpent: the tenant has used up this period's gpuHours");
}

static void nothing_is_spent_at_once(void **state)
{
	struct fixture *f = *state;

	fixture_apply(f, BUDGET("cost: 0, period: week"), false, false);
	assert_int_equal(f->status, SHK_OK);
	assert_string_equal(fixture_bind(f, "v", "p2", "u2", "n1"),
			    "BudgetSpent: the tenant has used up this period's cost");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(a_spent_budget_refuses_to_the_second, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(the_audit_is_told_once_of_each_mark, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(ended_pods_stay_on_the_bill, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_clock_that_is_put_back_gives_no_new_budget, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(nothing_is_spent_at_once, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
