/* test_warnings.c - warnings about manifests and ineffective limits. */
#include "fixture.h"

#include "shikiri/core/limit_check.h"
#include "shikiri/dryrun/manifest.h"

static struct shk_manifest resolve(const struct shk_pod *pod, const struct shk_pod_origin *origin,
				   size_t n_pods)
{
	static const char *const schedulers[] = {SHK_SECOND_SCHEDULER};
	struct shk_manifest manifest = {
	    .origins = origin, .schedulers = schedulers, .n_schedulers = 1};
	struct shk_plan_order one = {.pods = &pod, .n_pods = 1};

	assert_true(shk_manifest_resolve(&manifest, &town.draft.view, &one, &town.arena));
	assert_int_equal(one.n_pods, n_pods);
	return manifest;
}

static void admission_may_set_the_scheduler_name(void **)
{
	static const struct shk_requirement guarded = {.key = SHK_LABEL_GUARDED,
						       .op = SHK_SELECTOR_EXISTS};
	static const struct {
		struct shk_door door;
		const char *warning;
	} rows[] = {
	    {{.sets_scheduler = true}, NULL},
	    {{.enforces = SHK_PODS_POLICY}, "set schedulerName"},
	    {{.sets_scheduler = true, .namespaces = {&guarded, 1}}, "set schedulerName"},
	};
	static struct shk_doors doors = {.is_known = true, .n = 1};
	const struct shk_pod_origin origin = {.workload = "Pod/p"};

	town_settle(&town);
	town.draft.view.doors = &doors;
	for (size_t i = 0; i < N(rows); i++) {
		doors.items = &rows[i].door;
		const struct shk_manifest manifest = resolve(gpu_pod("p", "a", 1), &origin, 1);

		expect_text(manifest.caveats, manifest.n_caveats, rows[i].warning);
	}
}

static void a_pod_is_invalid_only_while_the_policies_are_known(void **)
{
	static const struct shk_door items[] = {
	    {.resource = SHK_POLICIES_RESOURCE, .name = SHK_VARIABLE_POLICY},
	    {.enforces = SHK_VARIABLE_POLICY}};
	static const struct shk_namespace namespaces[] = {{.name = "a"}};
	static const struct {
		bool is_known;
		const char *not_ready;
		const char *warning;
	} rows[] = {
	    {true, NULL, NULL},
	    {false, NULL, "admission rejects"},
	    {true, "stale", "admission rejects"},
	};
	static struct shk_doors doors = {.items = items, .n = N(items)};
	static struct shk_tenancy tenancy;
	const struct shk_pod_origin origin = {"Job/j", .breaks[SHK_RULE_VARIABLE] = true};

	town_settle(&town);
	shk_tenancy_build(&town.arena, town.draft.view.tenancy->documents, namespaces, 1, &tenancy);
	town.draft.view.tenancy = &tenancy;
	town.draft.view.doors = &doors;
	for (size_t i = 0; i < N(rows); i++) {
		doors.is_known = rows[i].is_known;
		town.draft.view.not_ready = rows[i].not_ready;
		const struct shk_manifest manifest = resolve(gpu_pod("p", "a", 0), &origin, 1);

		expect_text(manifest.caveats, manifest.n_caveats, rows[i].warning);
	}
}

static void misspelled_resources_get_a_suggestion(void **)
{
	const char *rows[][2] = {{"nvidia.com/gpus", "mean nvidia.com/gpu?"},
				 {"nvidia.com/MIG-1g.10gb", "mean nvidia.com/mig-<profile>?"}};

	town_settle(&town);
	for (size_t i = 0; i < N(rows); i++) {
		const struct shk_pod_origin origin = {"Pod/p", .gpu_names = rows[i],
						      .n_gpu_names = 1};
		const struct shk_manifest manifest = resolve(gpu_pod("p", "a", 0), &origin, 1);

		expect_text(manifest.caveats, manifest.n_caveats, rows[i][1]);
	}
}

static void a_daemon_set_has_a_pod_for_each_matching_node(void **)
{
	static const struct shk_requirement rack = {.key = "rack", .op = SHK_SELECTOR_EXISTS};
	static const struct {
		size_t n_pods;
		struct shk_placement placement;
		const char *node_name;
		const char *not_ready;
	} rows[] = {
	    {.n_pods = 2},
	    {0, .placement.selector = {&rack, 1}},
	    {1, .placement.is_unclear = true},
	    {1, .node_name = "n1"},
	    {1, .not_ready = "starting"},
	};
	const struct shk_pod_origin origin = {"DaemonSet/d", .is_per_node = true};
	struct shk_pod *pod = gpu_pod("d", "a", 1);

	town_cards(&town, "n1", 1);
	town_cards(&town, "n2", 1);
	town_settle(&town);
	pod->scheduler_name = SHK_SECOND_SCHEDULER;
	for (size_t i = 0; i < N(rows); i++) {
		pod->placement = &rows[i].placement;
		pod->node_name = rows[i].node_name;
		town.draft.view.not_ready = rows[i].not_ready;
		assert_int_equal(resolve(pod, &origin, rows[i].n_pods).n_caveats,
				 rows[i].n_pods == 0);
	}
}

static void ineffective_limits_and_active_grants_get_a_warning(void **state)
{
	static const struct shk_device_class gpus = {.name = "gpu.nvidia.com", .resource = GPU};
	static const struct {
		const char *unit;
		int64_t guaranteed;
		int64_t grant_left_s;
		const char *warning;
	} rows[] = {
	    {GPU, 1, 60, NULL},
	    {GPU, -1, 60, "raises only the ceiling"},
	    {GPU, -1, 0, NULL},
	    {MIG1, 1, 0, "limits nothing"},
	    {SHK_CLASS_PREFIX "gpu.nvidia.com", 1, 0, "counts as " GPU},
	};

	for (size_t i = 0; i < N(rows); i++) {
		reset(state);
		town.policy.device_classes = &gpus;
		town.policy.n_device_classes = 1;
		town_cards(&town, "n", 1)->cordoned = true;
		town_mig(&town, "repartitioned", "1g.10gb", 0);
		town_offer(&town, town_node(&town, "unlabeled"), GPU, 1, 1);
		town_quota(town.tenants[0], rows[i].unit, rows[i].guaranteed, 2, -1);
		town.grants[town.n_grants++] =
		    (struct shk_grant){"g",
				       "a",
				       GPU,
				       true,
				       UNITS(1),
				       UNITS(1),
				       .until_s = town.now_s + rows[i].grant_left_s};
		town_settle(&town);
		const struct shk_limit_check check =
		    shk_limit_check_all(&town.draft.view, town.now_s, &town.arena);

		expect_text(check.warnings, check.n_warnings, rows[i].warning);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(admission_may_set_the_scheduler_name),
	    TEST(a_pod_is_invalid_only_while_the_policies_are_known),
	    TEST(misspelled_resources_get_a_suggestion),
	    TEST(a_daemon_set_has_a_pod_for_each_matching_node),
	    TEST(ineffective_limits_and_active_grants_get_a_warning),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
