#include "../state/fixture.h"
#include "shikiri/mirror/world.h"

#include <string.h>

#include "shikiri/base/news.h"
#include "shikiri/base/units.h"
#include "shikiri/core/decide.h"
#include "shikiri/mirror/pod_groups.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

static int set_up(void **state)
{
	static struct fixture f;

	fixture_init(&f);
	fixture_cards(&f, "n1", 8);
	fixture_cards(&f, "n2", 8);
	fixture_cards(&f, "n3", 8);
	fixture_pod(&f, "v", "p1", "u1", GPU, 2, "\"nodeName\":\"n2\"", "Running");
	fixture_raw(
	    &f, "{\"kind\":\"PodDisruptionBudget\",\"metadata\":{\"name\":\"b\","
		"\"namespace\":\"v\"},\"spec\":{\"selector\":{\"matchLabels\":{\"app\":\"llm\"}}},"
		"\"status\":{\"disruptionsAllowed\":1}}");
	fixture_apply_file(&f, "tenants.yaml",
			   "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"
			   "spec: {namespaces: [v]}\n");
	fixture_boot(&f);
	*state = &f;
	return 0;
}

static int tear_down(void **state)
{
	fixture_fini(*state);
	return 0;
}

static void publish(struct fixture *f, struct shk_world *world)
{
	struct shk_edition *old = f->boot.state->current;

	f->boot.state->current = shk_world_publish(world, old->view.ledger_seq);
	shk_edition_unref(old);
}

static int64_t capacity_of(const struct fixture *f)
{
	return shk_books_capacity(fixture_view(f)->books, GPU) / SHK_PARTS;
}

static void nodes_go_and_their_allocations_stay(void **state)
{
	struct fixture *f = *state;
	const char *const gone[] = {"n2", "nowhere"};
	struct shk_world world;

	assert_int_equal(capacity_of(f), 24);
	shk_world_begin(&world, f->boot.state->current);
	shk_world_nodes_gone(&world, gone, N(gone));
	publish(f, &world);
	assert_int_equal(fixture_view(f)->n_nodes, 2);
	assert_null(shk_view_node(fixture_view(f), "n2"));
	assert_non_null(shk_view_node(fixture_view(f), "n3"));
	assert_non_null(fixture_alloc(f, "u1"));
	assert_int_equal(capacity_of(f), 16 + 2); /* what is still allocated on n2 */
}

static void a_node_that_comes_back_has_its_residents(void **state)
{
	struct fixture *f = *state;
	struct shk_facts_object *facts = (struct shk_facts_object *)shk_object_ref(
	    &shk_edition_node(f->boot.state->current, 1)->base->facts->head);
	const char *const gone[] = {"n2"};
	struct shk_world world;

	shk_world_begin(&world, f->boot.state->current);
	shk_world_nodes_gone(&world, gone, N(gone));
	shk_world_nodes(&world, &facts, 1);
	publish(f, &world);
	shk_object_unref(&facts->head);
	assert_int_equal(fixture_used(f, "n2", GPU), 2);
	assert_int_equal(capacity_of(f), 24);
	assert_true(shk_view_node(fixture_view(f), "n2")->load.cpu_milli > 0);
}

/* Thousands of pods that others put on one node are adopted one by one. */
static void an_outline_builds_no_node_for_its_residents(void **state)
{
	struct fixture *f = *state;
	struct shk_alloc alloc = *fixture_alloc(f, "u1");
	const struct shk_node *node = shk_view_node(fixture_view(f), "n2");
	struct shk_alloc_object *more;
	const struct shk_view *view;
	struct shk_world world;

	alloc.uid = "u2";
	more = shk_alloc_object_new(&alloc);
	shk_world_begin(&world, f->boot.state->current);
	shk_world_alloc(&world, more);
	shk_object_unref(&more->head);
	view = shk_world_outline(&world, "n2");
	assert_ptr_equal(shk_view_node(view, "n2"), node);
	assert_int_equal(shk_books_get(view->books, "vision", GPU).used, 4 * SHK_PARTS);
	shk_world_mark(&world, SHK_MARK_CORDONED, "n2", "");
	view = shk_world_outline(&world, "n2");
	assert_int_equal(shk_view_node(view, "n2")->base->fence, SHK_REASON_GPU_CORDONED);
	shk_world_drop(&world);
}

static enum shk_reason reason_on(struct fixture *f, const char *node)
{
	const struct shk_view *view = fixture_view(f);
	const struct shk_need need = {
	    .resource = GPU, .count = 1, .in_container = 1, .is_meant = true};
	const struct shk_pod pod = {
	    .uid = "new", .namespace_ = "v", .name = "new", .needs = &need, .n_needs = 1};
	const struct shk_candidate candidate = {node, shk_view_node(view, node)};
	const struct shk_moment moment = {.now_s = 0};
	struct shk_decision decision;
	struct shk_arena arena;
	struct shk_claim claim;
	enum shk_reason reason;

	shk_arena_init(&arena, 0);
	shk_claim_build(view, &pod, &arena, &claim);

	const struct shk_question question = {.claim = &claim, .candidates = &candidate, .n = 1};

	shk_decide(view, &moment, &question, &arena, &decision);
	reason = decision.verdicts[0].reason;
	shk_arena_fini(&arena);
	return reason;
}

static void marks_keep_pods_off(void **state)
{
	static const struct {
		enum shk_mark mark;
		enum shk_reason reason;
	} rows[] = {{SHK_MARK_CORDONED, SHK_REASON_GPU_CORDONED},
		    {SHK_MARK_RECONFIGURING, SHK_REASON_MIG_RECONFIGURING},
		    {SHK_MARK_RESTING, SHK_REASON_REFUSED_BY_KUBELET}};
	struct fixture *f = *state;
	struct shk_world world;

	for (size_t i = 0; i < N(rows); i++) {
		uint64_t loosened = f->boot.state->current->loosened;

		shk_world_begin(&world, f->boot.state->current);
		shk_world_mark(&world, rows[i].mark, "n1", "");
		publish(f, &world);
		assert_int_equal(reason_on(f, "n1"), rows[i].reason);
		assert_int_equal(reason_on(f, "n3"), SHK_FITS);
		assert_int_equal(f->boot.state->current->loosened, loosened);

		shk_world_begin(&world, f->boot.state->current);
		shk_world_mark(&world, rows[i].mark, "n1", NULL);
		publish(f, &world);
		assert_int_equal(reason_on(f, "n1"), SHK_FITS);
		assert_true(f->boot.state->current->loosened > loosened);
	}
}

static void a_mark_waits_for_its_node(void **state)
{
	struct fixture *f = *state;
	struct shk_facts_object *facts = (struct shk_facts_object *)shk_object_ref(
	    &shk_edition_node(f->boot.state->current, 0)->base->facts->head);
	const char *const gone[] = {"n1"};
	struct shk_world world;

	shk_world_begin(&world, f->boot.state->current);
	shk_world_nodes_gone(&world, gone, N(gone));
	shk_world_mark(&world, SHK_MARK_CORDONED, "n1", "");
	shk_world_nodes(&world, &facts, 1);
	publish(f, &world);
	shk_object_unref(&facts->head);
	assert_int_equal(reason_on(f, "n1"), SHK_REASON_GPU_CORDONED);
}

static void budgets_of_a_snapshot_stay_until_they_go(void **state)
{
	static const struct shk_pair app = {"app", "llm"};
	const struct shk_labels labels = {&app, 1};
	struct fixture *f = *state;
	const struct shk_budget_object *budget = shk_edition_budget(f->boot.state->current, "v/b");
	struct shk_world world;

	assert_int_equal(budget->budget.allowed, 1);
	assert_string_equal(budget->budget.name, "b");
	assert_true(shk_selector_matches(&budget->budget.selector, &labels));
	shk_world_begin(&world, f->boot.state->current);
	shk_world_budget_gone(&world, "v/other");
	assert_false(world.changed);
	shk_world_budget_gone(&world, "v/b");
	assert_true(world.changed);
	assert_null(shk_edition_budget(world.next, "v/b"));
	assert_non_null(shk_edition_budget(f->boot.state->current, "v/b"));
	shk_world_drop(&world);
}

static void put_pod(struct shk_world *world, const char *uid, const char *resource,
		    const char *nominated)
{
	const struct shk_need need = {
	    .resource = resource, .count = 1, .in_container = 1, .is_meant = true};
	const struct shk_pod pod = {.uid = uid,
				    .namespace_ = "v",
				    .name = uid,
				    .nominated_node = nominated,
				    .needs = &need,
				    .n_needs = 1};
	struct shk_pod_object *object = shk_pod_object_new(&pod);

	shk_world_pod(world, object);
	shk_object_unref(&object->head);
}

static void places_are_kept_on_nodes_as_they_are(void **state)
{
	struct fixture *f = *state;
	struct shk_facts_object *facts = (struct shk_facts_object *)shk_object_ref(
	    &shk_edition_node(f->boot.state->current, 0)->base->facts->head);
	const char *const gone[] = {"n1"};
	struct shk_world world;

	shk_world_begin(&world, f->boot.state->current);
	put_pod(&world, "w3", GPU, "n3");
	put_pod(&world, "w1", GPU, "n1");
	put_pod(&world, "w2", "other/device", "n1"); /* isn't ours to judge */
	shk_world_nodes_gone(&world, gone, N(gone));
	publish(f, &world);
	assert_int_equal(f->boot.state->current->n_claims, 1);
	assert_string_equal(f->boot.state->current->claims[0].uid, "w3");

	shk_world_begin(&world, f->boot.state->current);
	shk_world_nodes(&world, &facts, 1);
	publish(f, &world);
	shk_object_unref(&facts->head);
	assert_int_equal(f->boot.state->current->n_claims, 2);
	assert_string_equal(f->boot.state->current->claims[0].uid, "w1");
	assert_string_equal(f->boot.state->current->claims[0].node, "n1");
}

/* What a change says it is about; NULL: nothing changes. */
static unsigned news_of(struct fixture *f, void (*change)(struct shk_world *world))
{
	struct shk_edition *before = shk_edition_ref(f->boot.state->current);
	struct shk_world world;
	unsigned topics;

	shk_world_begin(&world, before);
	if (change)
		change(&world);
	publish(f, &world);
	topics = shk_edition_news(before, f->boot.state->current);
	shk_edition_unref(before);
	return topics;
}

static uint64_t changed(struct fixture *f, const char *node)
{
	const struct shk_edition *edition = f->boot.state->current;
	int64_t index = shk_edition_node_index(edition, node);

	return shk_edition_node(edition, (size_t)index)->changed;
}

static void cordon(struct shk_world *world)
{
	shk_world_mark(world, SHK_MARK_CORDONED, "n1", "");
}

static void end_alloc(struct shk_world *world)
{
	assert_true(shk_world_alloc_end(world, "u1", world->now_s));
}

static void come(struct shk_world *world)
{
	put_pod(world, "w1", GPU, NULL);
}

static void replace_policy(struct shk_world *world)
{
	struct shk_policy_object *policy = shk_policy_object_new(NULL);

	shk_world_policy(world, policy);
	shk_object_unref(&policy->head);
}

static void lose_ledger(struct shk_world *world)
{
	shk_world_not_ready(world, "the ledger failed");
}

static void editions_differ_in_what_was_changed(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(news_of(f, NULL), 0);
	assert_int_equal(news_of(f, cordon), SHK_TOPIC_NODES);
	assert_int_equal(news_of(f, end_alloc), SHK_TOPIC_NODES | SHK_TOPIC_ALLOCATIONS);
	assert_int_equal(news_of(f, come), SHK_TOPIC_WAITING);
	assert_int_equal(news_of(f, replace_policy), SHK_TOPIC_NODES | SHK_TOPIC_POLICY);
	assert_int_equal(news_of(f, lose_ledger), SHK_TOPIC_ALL);
	assert_int_equal(shk_edition_news(NULL, f->boot.state->current), SHK_TOPIC_ALL);
}

static void nodes_keep_the_number_of_their_last_change(void **state)
{
	struct fixture *f = *state;
	struct shk_edition *before = shk_edition_ref(f->boot.state->current);

	shk_edition_date(NULL, before, 5);
	(void)news_of(f, cordon);
	shk_edition_date(before, f->boot.state->current, 7);
	assert_int_equal(changed(f, "n1"), 7);
	assert_int_equal(changed(f, "n2"), 5);
	assert_int_equal(f->boot.state->current->directory->changed, 5);
	shk_edition_unref(before);
}

static void a_group_s_size_follows_its_pod_group_and_members(void **state)
{
	struct fixture *f = *state;
	const struct shk_pod_group group = {.key = SHK_GROUP_KEY_NATIVE "g", .name = "g"};
	const struct shk_native_group gang = {.namespace_ = "v", .name = "g", .min_count = 3};
	const struct shk_pod pod = {.uid = "c", .namespace_ = "v", .name = "c", .group = &group};
	struct shk_pod_object *launcher = shk_pod_object_new(&pod);
	struct shk_world world;

	shk_world_begin(&world, f->boot.state->current);
	assert_int_equal(shk_pod_group_size(&world.next->view, &pod), 0);
	shk_world_native_groups_hidden(&world, false);
	assert_int_equal(shk_pod_group_size(&world.next->view, &pod), SHK_GROUP_SIZE_UNKNOWN);
	shk_world_native_group(&world, &gang);
	shk_world_pod(&world, launcher);
	shk_world_pod(&world, launcher);
	assert_true(world.loosened);
	publish(f, &world);
	assert_int_equal(shk_pod_group_size(fixture_view(f), &pod), 2);

	shk_world_begin(&world, f->boot.state->current);
	shk_world_pod_gone(&world, launcher);
	assert_int_equal(shk_pod_group_size(&world.next->view, &pod), 3);
	shk_world_native_group_gone(&world, &gang);
	assert_int_equal(shk_pod_group_size(&world.next->view, &pod), SHK_GROUP_SIZE_UNKNOWN);
	assert_int_equal(shk_pod_group_size(fixture_view(f), &pod), 2);
	shk_world_drop(&world);
	shk_object_unref(&launcher->head);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(budgets_of_a_snapshot_stay_until_they_go, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(nodes_go_and_their_allocations_stay, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_node_that_comes_back_has_its_residents, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(an_outline_builds_no_node_for_its_residents, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(marks_keep_pods_off, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_mark_waits_for_its_node, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(editions_differ_in_what_was_changed, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(nodes_keep_the_number_of_their_last_change, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(places_are_kept_on_nodes_as_they_are, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(a_group_s_size_follows_its_pod_group_and_members,
					    set_up, tear_down),
	};

	return cmocka_run_group_tests_name("world", tests, NULL, NULL);
}
