/* The books of subtenants, across editions, drafts and periods. */
#include "../state/fixture.h"
#include "shikiri/mirror/kept.h"

#include "shikiri/base/units.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/subtenants.h"
#include "shikiri/mirror/world.h"

#define DAY_S INT64_C(86400)

static struct fixture f;
static struct shk_arena arena;

static int set_up(void **)
{
	fixture_init(&f);
	fixture_cards(&f, "n", 8);
	fixture_pod(&f, "v", "p1", "u1", GPU, 2, "\"nodeName\":\"n\"", "Running");
	fixture_apply_file(
	    &f, "tenants.yaml",
	    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: lab}\n"
	    "spec: {namespaces: [v], subtenants: {byLabel: user, overrides: {vip: {}}}}\n");
	fixture_boot(&f);
	return 0;
}

static int tear_down(void **)
{
	shk_arena_fini(&arena);
	fixture_fini(&f);
	return 0;
}

static int64_t gpus(const struct shk_view *view)
{
	return shk_books_get(view->books, "lab/_unlabeled", "gpuEquivalents").used / SHK_PARTS;
}

static const char *subtenant_of(const struct shk_view *view, const char *user)
{
	const struct shk_pod pod = {
	    .uid = "u", .namespace_ = "v", .labels = {&(struct shk_pair){"user", user}, 1}};

	return shk_subtenant_short_name(shk_pod_identify(view, &pod, &arena).subtenant->name);
}

static void a_draft_changes_only_its_own_books(void **)
{
	struct shk_draft first;
	struct shk_draft second;

	shk_draft_begin(&first, fixture_view(&f), &arena);
	shk_draft_release(&first, fixture_alloc(&f, "u1"));
	shk_draft_begin(&second, &first.view, &arena);
	shk_draft_alloc(&first, fixture_alloc(&f, "u1"), NULL);
	assert_int_equal(gpus(fixture_view(&f)), 2);
	assert_int_equal(gpus(&first.view), 2);
	assert_int_equal(gpus(&second.view), 0);
}

static void a_kept_edition_counts_each_pod_once(void **)
{
	struct shk_edition *kept = shk_edition_keep(f.boot.state->current);
	struct shk_edition *again = shk_edition_revive(kept);

	assert_int_equal(gpus(&again->view), 2);
	assert_int_equal(shk_books_tenant(&again->books, "lab")->spent.n_subtenants, 1);
	shk_edition_unref(again);
	shk_edition_unref(kept);
}

/* One pod for each new value has run for an hour. */
static struct shk_edition *fill(int64_t now_s)
{
	struct shk_alloc alloc = *fixture_alloc(&f, "u1");
	struct shk_world world;

	shk_world_begin(&world, f.boot.state->current);
	world.now_s = now_s;
	alloc.counted_s = now_s - 3600;
	for (int i = 1; i < SHK_SUBTENANTS_MAX; i++) {
		const char *user = shk_arena_printf(&arena, "user-%d", i);

		assert_string_equal(subtenant_of(&world.next->view, user), user);
		alloc.subtenant = shk_arena_printf(&arena, "lab/%s", user);
		shk_books_meter(&world.next->books, &alloc, +1, now_s);
		shk_books_meter(&world.next->books, &alloc, -1, now_s);
	}
	return shk_world_publish(&world, 0);
}

static void values_beyond_the_bound_share_one_subtenant_until_others_expire(void **)
{
	struct shk_edition *full = fill(f.env.now_s + 1);
	struct shk_edition *later;
	struct shk_books *all;
	struct shk_world world;

	assert_string_equal(subtenant_of(&full->view, "new"), "_overflow");
	assert_string_equal(subtenant_of(&full->view, "user-7"), "user-7");
	assert_string_equal(subtenant_of(&full->view, "vip"), "vip");
	assert_string_equal(subtenant_of(&full->view, "no label value"), "_unlabeled");
	assert_int_equal(full->books.n_tenants, 1);
	assert_null(full->books.subtenants.changed);

	shk_world_begin(&world, full);
	world.now_s = f.env.now_s + 40 * DAY_S;
	all = shk_books_open_subtenants(&world.next->books);
	for (size_t i = 0; i < all->n_tenants * SHK_SPENDING_COUNT; i++)
		shk_meter_run(
		    &all->tenants[i / SHK_SPENDING_COUNT].spent.meters[i % SHK_SPENDING_COUNT],
		    world.now_s);
	later = shk_world_publish(&world, 0);
	assert_int_equal(later->subtenants.n, 1);
	assert_string_equal(subtenant_of(&later->view, "new"), "new");
	shk_edition_unref(later);
	shk_edition_unref(full);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(a_draft_changes_only_its_own_books, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_kept_edition_counts_each_pod_once, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(
		values_beyond_the_bound_share_one_subtenant_until_others_expire, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
