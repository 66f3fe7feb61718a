#include "town.h"

#include <string.h>

#include "shikiri/dryrun/manifest.h"

struct scene {
	struct town town;
	struct shk_view view;
	struct shk_manifest manifest;
	struct shk_plan_order order;
	struct shk_pod *pod;
	struct shk_pod_origin origin;
};

static int set_up(void **state)
{
	static const struct shk_taint taint = {"dedicated", "", "NoSchedule"};
	static const struct shk_taint cordon = {"node.kubernetes.io/unschedulable", "",
						"NoSchedule"};
	static struct scene s;

	s = (struct scene){.origin.workload = "Kind/w"};
	town_open(&s.town);
	town_cards(&s.town, "a", 8);
	town_cards(&s.town, "b", 8)->facts.taints = &taint;
	town_cards(&s.town, "c", 8)->facts.taints = &cordon;
	s.town.nodes[1]->facts.n_taints = 1;
	s.town.nodes[2]->facts.n_taints = 1;
	s.town.nodes[2]->facts.unschedulable = true;
	town_settle(&s.town);
	s.view = s.town.draft.view;
	s.pod = town_pod(&s.town, "w", "ns", GPU, 1);
	*state = &s;
	return 0;
}

static int tear_down(void **state)
{
	town_close(&((struct scene *)*state)->town);
	return 0;
}

/* Resolves n copies of the scene's pod. */
static bool resolve(struct scene *s, size_t n)
{
	const struct shk_pod **pods = SHK_NEW_ARRAY(&s->town.arena, n, const struct shk_pod *);
	struct shk_pod_origin *origins = SHK_NEW_ARRAY(&s->town.arena, n, struct shk_pod_origin);

	for (size_t i = 0; i < n; i++) {
		pods[i] = s->pod;
		origins[i] = s->origin;
	}
	s->order = (struct shk_plan_order){.pods = pods, .n_pods = n};
	s->manifest.origins = origins;
	s->manifest.n_caveats = 0;
	return shk_manifest_resolve(&s->manifest, &s->view, &s->order, &s->town.arena);
}

/* Two replicas give one warning; words NULL: none. */
static void expect_warning(struct scene *s, const char *words)
{
	struct shk_plan plan = {.n_caveats = 0};

	assert_true(resolve(s, 2));
	shk_manifest_annotate(&s->manifest, &plan, &s->town.arena);
	assert_int_equal(plan.n_caveats, words != NULL);
	if (words)
		assert_non_null(strstr(plan.caveats[0], words));
}

static void test_daemon_set_tolerates_cordons_but_not_other_taints(void **state)
{
	struct scene *s = *state;

	s->origin.is_per_node = true;
	assert_true(resolve(s, 1));
	assert_int_equal(s->order.n_pods, 2);
	for (size_t i = 0; i < 3; i++) {
		const struct shk_node_facts *node = &s->town.nodes[i]->facts;

		assert_int_equal(town_suits(s->order.pods[0]->placement, node), i == 0);
		assert_int_equal(town_suits(s->order.pods[1]->placement, node), i == 2);
	}
}

static void test_daemon_sets_count_against_the_pod_limit(void **state)
{
	struct scene *s = *state;

	s->origin.is_per_node = true;
	assert_true(resolve(s, SHK_DRY_RUN_MAX_PODS / 2));
	assert_false(resolve(s, SHK_DRY_RUN_MAX_PODS));
	s->pod->n_needs = 0;
	assert_true(resolve(s, SHK_DRY_RUN_MAX_PODS));
}

static void test_existing_priority_class_keeps_its_value(void **state)
{
	static const struct shk_priority_class existing[] = {{.name = "a", .value = 1},
							     {.name = "b", .value = 2}};
	static const struct shk_priority_class added[] = {
	    {.name = "a", .value = 9}, {.name = "b", .value = 2}, {.name = "c", .value = 3}};
	struct scene *s = *state;

	s->view.priority_classes = existing;
	s->view.n_priority_classes = 2;
	s->manifest = (struct shk_manifest){.priority_classes = added, .n_priority_classes = 3};
	expect_warning(s, "PriorityClass/a: it exists with the value 1");
	assert_int_equal(s->view.n_priority_classes, 3);
	for (size_t i = 0; i < 3; i++)
		assert_int_equal(s->view.priority_classes[i].value, i + 1);
}

static void test_scheduler_warning(void **state)
{
	static const char *const known[] = {"gpus"};
	struct scene *s = *state;

	s->pod->scheduler_name = SHK_SECOND_SCHEDULER;
	expect_warning(s, NULL);
	s->pod->scheduler_name = "gpus";
	expect_warning(s, "with schedulerName gpus");
	s->manifest = (struct shk_manifest){.schedulers = known, .n_schedulers = 1};
	expect_warning(s, NULL);
	s->pod->scheduler_name = NULL;
	expect_warning(s, "set schedulerName: gpus");
}

static void test_resource_warning_follows_the_policy(void **state)
{
	static const char *const names[] = {"nvidia.com/mig1g.10gb", "example.com/gpu"};
	struct scene *s = *state;

	s->town.policy.cards = &names[1];
	s->town.policy.n_cards = 1;
	s->origin.gpu_names = names;
	s->origin.n_gpu_names = 2;
	expect_warning(s, "did you mean nvidia.com/mig-<profile>?");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(test_daemon_set_tolerates_cordons_but_not_other_taints),
	    TEST(test_daemon_sets_count_against_the_pod_limit),
	    TEST(test_existing_priority_class_keeps_its_value),
	    TEST(test_scheduler_warning),
	    TEST(test_resource_warning_follows_the_policy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
