/* test_borrowing.c - a tenant's recent borrowing, in memory and rebuilt from the ledger. */
#include <math.h>

#include "fixture.h"
#include "shikiri/core/fair_share.h"
#include "shikiri/mirror/world.h"

#define DAY INT64_C(86400) /* the default half-life */

#define TENANT(name, rest)                                                                         \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: " name "}\n"                   \
	"spec: {namespaces: [" name "]" rest "}\n"
#define GUARANTEED(n) ", quota: {gpuEquivalents: {guaranteed: " #n ", ceiling: 16}}"

/* Tenants a and b have no guarantee, and each pod requests four GPUs. */
static int set_up(void **state)
{
	static struct fixture f;

	fixture_init(&f);
	fixture_cards(&f, "n1", 16);
	fixture_pod(&f, "a", "a1", "a1", GPU, 4, "", "");
	fixture_pod(&f, "a", "a2", "a2", GPU, 4, "", "");
	fixture_pod(&f, "b", "b1", "b1", GPU, 4, "", "");
	fixture_boot(&f);
	fixture_apply(&f, TENANT("a", "") "---\n" TENANT("b", ""), false, false);
	*state = &f;
	return 0;
}

static int tear_down(void **state)
{
	fixture_fini(*state);
	return 0;
}

static void start(struct fixture *f, const char *tenant, const char *pod)
{
	assert_string_equal(fixture_bind(f, tenant, pod, pod, "n1"), "");
}

static void end(struct fixture *f, const char *tenant, const char *pod)
{
	struct shk_command *gone = shk_command_new(SHK_COMMAND_POD_GONE, NULL, NULL);

	gone->gone = (struct shk_pod_name_input){.namespace_ = tenant, .name = pod};
	fixture_run(f, gone);
	assert_null(fixture_alloc(f, pod));
}

static void apply(struct fixture *f, const char *text)
{
	fixture_apply(f, text, false, false);
	assert_int_equal(f->status, SHK_OK);
}

static double recent(const struct fixture *f, const char *tenant)
{
	return shk_fair_share_of(fixture_view(f), tenant, f->env.now_s).recent;
}

static void reload(struct fixture *f)
{
	struct shk_error err;

	assert_int_equal(shk_state_recover(f->boot.state, &f->env, &err), SHK_OK);
}

static void expect_near(double got, double expected)
{
	if (!(fabs(got - expected) < 1e-12))
		fail_msg("%.15f instead of %.15f", got, expected);
}

static void expect_also_after_reload(struct fixture *f, const char *tenant, double expected)
{
	expect_near(recent(f, tenant), expected);
	reload(f);
	expect_near(recent(f, tenant), expected);
}

static void set_half_life(struct fixture *f, int64_t seconds)
{
	struct shk_edition *old = f->boot.state->current;
	struct shk_policy policy = *old->view.policy;
	struct shk_policy_object *object;
	struct shk_world world;

	policy.queue.half_life_ms = seconds * 1000;
	object = shk_policy_object_new(&policy);
	shk_world_begin(&world, old);
	world.now_s = f->env.now_s;
	shk_world_policy(&world, object);
	f->boot.state->current = shk_world_publish(&world, old->view.ledger_seq);
	shk_object_unref(&object->head);
	shk_edition_unref(old);
}

static void the_average_approaches_what_is_borrowed_and_decays(void **state)
{
	struct fixture *f = *state;

	start(f, "a", "a1");
	expect_near(recent(f, "a"), 0);
	f->env.now_s += DAY;
	expect_also_after_reload(f, "a", 2);
	start(f, "a", "a2");
	f->env.now_s += DAY;
	end(f, "a", "a1");
	end(f, "a", "a2");
	expect_near(recent(f, "a"), 5);
	f->env.now_s += DAY + DAY * 9 / 10;
	start(f, "b", "b1");
	expect_also_after_reload(f, "a", 5 * exp2(-1.9));
}

static void one_second_breaks_a_tie(void **state)
{
	struct fixture *f = *state;

	start(f, "a", "a1");
	f->env.now_s += 1;
	start(f, "b", "b1");
	f->env.now_s += 3 * DAY;
	assert_true(recent(f, "a") > recent(f, "b"));
	reload(f);
	assert_true(recent(f, "a") > recent(f, "b"));
}

static void use_within_a_guarantee_does_not_count(void **state)
{
	struct fixture *f = *state;

	start(f, "a", "a1");
	start(f, "a", "a2");
	apply(f, TENANT("a", GUARANTEED(4)));
	f->env.now_s += DAY;
	end(f, "a", "a1"); /* a2 becomes guaranteed */
	f->env.now_s += DAY;
	expect_also_after_reload(f, "a", 1);
}

static void gaining_and_losing_a_guarantee_leaves_the_past_alone(void **state)
{
	struct fixture *f = *state;

	start(f, "a", "a1");
	f->env.now_s += DAY;
	apply(f, TENANT("a", GUARANTEED(8)));
	f->env.now_s += DAY;
	expect_also_after_reload(f, "a", 1);
	for (int i = 0; i < 150; i++) { /* more audit rows than one read returns */
		apply(f, TENANT("b", ", weight: 2"));
		apply(f, TENANT("b", ""));
	}
	apply(f, TENANT("a", ""));
	f->env.now_s += DAY;
	end(f, "a", "a1");
	expect_also_after_reload(f, "a", 2.5);
}

static void old_history_is_dropped(void **state)
{
	struct fixture *f = *state;

	start(f, "a", "a1");
	f->env.now_s += DAY;
	end(f, "a", "a1");
	f->env.now_s += 10 * DAY + 1;
	start(f, "b", "b1");
	expect_also_after_reload(f, "a", 0);
}

static void a_new_half_life_applies_from_then_on(void **state)
{
	struct fixture *f = *state;

	start(f, "a", "a1");
	f->env.now_s += DAY;
	set_half_life(f, 60);
	f->env.now_s += 60;
	expect_near(recent(f, "a"), 3);
	set_half_life(f, 0);
	f->env.now_s += 60;
	expect_also_after_reload(f, "a", 0);
}

static void a_clock_that_is_set_back_adds_nothing(void **state)
{
	struct fixture *f = *state;

	start(f, "a", "a1");
	f->env.now_s += DAY;
	start(f, "a", "a2");
	f->env.now_s -= 3600;
	expect_near(recent(f, "a"), 2);
}

static void a_draft_changes_only_the_present(void **state)
{
	struct fixture *f = *state;
	struct shk_arena arena = {0};
	struct shk_fair_share share;
	struct shk_draft draft;

	apply(f, TENANT("a", ", weight: 0.5"));
	start(f, "a", "a1");
	start(f, "a", "a2");
	f->env.now_s += DAY;
	shk_draft_begin(&draft, fixture_view(f), &arena);
	shk_draft_release(&draft, fixture_alloc(f, "a1"));
	share = shk_fair_share_of(&draft.view, "a", f->env.now_s);
	expect_near(share.borrowed, 4);
	expect_near(share.recent, 4);
	expect_near(shk_fair_share_value(&share), 16);
	shk_arena_fini(&arena);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(the_average_approaches_what_is_borrowed_and_decays),
	    TEST(one_second_breaks_a_tie),
	    TEST(use_within_a_guarantee_does_not_count),
	    TEST(gaining_and_losing_a_guarantee_leaves_the_past_alone),
	    TEST(old_history_is_dropped),
	    TEST(a_new_half_life_applies_from_then_on),
	    TEST(a_clock_that_is_set_back_adds_nothing),
	    TEST(a_draft_changes_only_the_present),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
