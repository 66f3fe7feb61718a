#include "town.h"

#define A100 "NVIDIA-A100-SXM4-80GB"

static struct town town;

static int set_up(void **state)
{
	town_open(&town);
	*state = town_tenant(&town, "a", NULL, "a");
	town_quota(town_tenant(&town, "borrower", NULL, "borrower"), "gpuEquivalents", 0, 99, 0);
	return 0;
}

static int tear_down(void **)
{
	town_close(&town);
	return 0;
}

static struct shk_pod *pod_of(const char *resource, int64_t count)
{
	static int serial;

	return town_pod(&town, shk_arena_printf(&town.arena, "u%d", serial++), "a", resource,
			count);
}

static void model_node(const char *name, const char *product)
{
	town_label(&town, town_cards(&town, name, 8), "gpu.product", product);
}

static const char *ranked(size_t i)
{
	return town.draft.view.nodes[town.decision.order[i]]->base->facts->name;
}

static void expect_best(const struct shk_pod *pod, const char *node, const char *term)
{
	town_decide(&town, pod);
	assert_string_equal(ranked(0), node);
	assert_string_equal(town.decision.decided_by.name, term);
}

static void guaranteed_quota_comes_before_price(void **state)
{
	town_quota(*state, "gpuEquivalents/A100", 0, 8, 0);
	model_node("a100", A100);
	town_cards(&town, "h100", 8);
	town_settle(&town);
	expect_best(pod_of(GPU, 1), "h100", "borrows");
}

static void node_preferences_come_before_packing(void **)
{
	static const struct shk_taint spot = {"spot", "", "PreferNoSchedule"};
	static const struct shk_toleration all = {.any_value = true};
	static const struct shk_requirement fast = {.key = "x/fast", .op = SHK_SELECTOR_EXISTS};
	static const struct shk_node_term term = {.labels = {&fast, 1}, .weight = 1};
	struct shk_placement placement = {
	    .tolerations = &all, .n_tolerations = 1, .preferred = &term};
	struct town_node *small = town_cards(&town, "small", 1);
	struct shk_pod *pod = pod_of(GPU, 1);

	small->facts.taints = &spot;
	small->facts.n_taints = 1;
	town_label(&town, town_cards(&town, "large", 8), "x/fast", "");
	town_settle(&town);
	expect_best(pod, "large", "preferNoSchedule");
	pod->placement = &placement;
	expect_best(pod, "small", "waste");
	placement.n_preferred = 1;
	expect_best(pod, "large", "nodeAffinity");
	placement.n_tolerations = 0;
	town.policy.ignores_preferences = true;
	expect_best(pod, "small", "waste");
}

static void inter_pod_preferences_leave_only_quota_tiers(void **state)
{
	static const struct shk_placement placement = {.has_other_preferences = true};
	struct shk_pod *pod = pod_of(GPU, 2);

	town_quota(*state, "gpuEquivalents/A100", 0, 8, 0);
	model_node("n0", A100);
	town_cards(&town, "n1", 1);
	town_cards(&town, "n2", 2);
	town_cards(&town, "n3", 8);
	town_settle(&town);
	pod->placement = &placement;
	expect_best(pod, "n2", "kubeScheduler");
	for (size_t i = 0; i < 4; i++)
		assert_int_equal(shk_extender_score(&town.policy, &town.decision, i),
				 ((int[]){5, 0, 10, 10})[i]);
	town_also(&town, pod, GPU, 1);
	expect_best(pod, "n3", "quotaTier");
	town.policy.ignores_preferences = true;
	expect_best(pod, "n3", "borrows");
}

static void whole_gpus_come_before_slices_and_replicas(void **)
{
	town.policy.allow_disguised = true;
	model_node("whole", "NVIDIA-H200");
	town_single(&town, "sliced", 1);
	town_disguised(&town, "shared", 1, 4);
	town_settle(&town);
	town_bind(&town, pod_of(GPU, 1), "shared");
	expect_best(pod_of(GPU, 1), "whole", "deviceKind");
	assert_string_equal(ranked(1), "sliced");
}

static void a_pool_held_for_the_domain_counts_as_its_own(void **)
{
	town_shared(&town, "large", 8, 4);
	town_shared(&town, "small", 1, 4);
	town_settle(&town);
	expect_best(pod_of(SHARED, 1), "small", "poolSize");
	town_hold(&town, "other", "a", "a", "large", SHARED);
	expect_best(pod_of(SHARED, 1), "large", "opensSoftPool");
}

static void scarcity_comes_before_price(void **)
{
	struct shk_pod *resident = pod_of(GPU, 4);
	struct shk_pod *pod = pod_of(GPU, 1);

	model_node("a100", A100);
	town_cards(&town, "h100", 8);
	town_settle(&town);
	for (enum shk_pinning pinning = SHK_PINNED_NOT; pinning <= SHK_PINNED_TO_MODEL; pinning++) {
		const struct shk_alloc *alloc;

		resident->pinning = pinning;
		alloc = town_bind(&town, resident, "a100");
		(void)town_fork(&town); /* copies the counters */
		for (pod->pinning = SHK_PINNED_NOT; pod->pinning <= SHK_PINNED_PERHAPS;
		     pod->pinning++) {
			if (pinning > pod->pinning)
				expect_best(pod, "h100", "modelScarcity");
			else
				expect_best(pod, "a100", "price");
		}
		shk_draft_release(&town.draft, alloc);
	}
	expect_best(pod, "a100", "price");
}

static void an_unpriced_model_ties_with_the_most_expensive(void **)
{
	model_node("a100", A100);
	model_node("unpriced", "NVIDIA-X1");
	town_cards(&town, "h100", 8);
	town_settle(&town);
	town_bind(&town, pod_of(GPU, 1), "unpriced");
	expect_best(pod_of(GPU, 1), "a100", "price");
	assert_string_equal(ranked(1), "unpriced");
}

static void gpus_are_not_left_without_cpu_or_memory(void **)
{
	struct shk_pod *pod = pod_of(GPU, 1);

	town_cards(&town, "full", 8);
	town_cards(&town, "little-cpu", 8)->facts.load =
	    (struct shk_load){.cpu_milli = 32000, .memory_bytes = 999};
	town_cards(&town, "little-memory", 8)->facts.load =
	    (struct shk_load){.cpu_milli = 999000, .memory_bytes = 32};
	town_settle(&town);
	town_bind(&town, pod_of(GPU, 8), "full");
	pod->load = (struct shk_load){.cpu_milli = 30000, .memory_bytes = 0};
	expect_best(pod, "little-memory", "waste");
	pod->load = (struct shk_load){.cpu_milli = 0, .memory_bytes = 32};
	expect_best(pod, "little-cpu", "waste");
}

static void pods_join_their_priority_and_quota_class(void **)
{
	static const char *const nodes[] = {"borrowed", "low", "high"};
	struct shk_pod *pods[3];

	for (int i = 0; i < 3; i++) {
		town_cards(&town, nodes[i], 8);
		pods[i] = pod_of(GPU, 1 + i);
	}
	town_settle(&town);
	pods[0]->namespace_ = "borrower";
	pods[0]->priority = pods[2]->priority = 1000;
	for (int i = 0; i < 3; i++)
		town_bind(&town, pods[i], nodes[i]);
	for (int i = 0; i < 3; i++)
		expect_best(pods[i], nodes[i], "priorityPeers");
}

static struct shk_pod *owned_pod(const char *kind, const char *resource, int64_t count)
{
	static const struct shk_pair hash = {"pod-template-hash", "abc"};
	struct shk_pod *pod = pod_of(resource, count);

	pod->labels = (struct shk_labels){&hash, shk_str_equals(kind, "Deployment")};
	pod->owner = (struct shk_owner){.kind = kind, .name = "owner"};
	return pod;
}

static void add_pods(const char *kind, int n, const char *node)
{
	for (int i = 0; i < n; i++)
		town_bind(&town, owned_pod(kind, SHARED, 1), node);
}

static void open_shared_pools(void)
{
	town_shared(&town, "empty", 2, 4);
	town_shared(&town, "notebooks", 2, 4);
	town_shared(&town, "services", 2, 4);
	town_settle(&town);
	add_pods("StatefulSet", 5, "notebooks");
	add_pods("Deployment", 2, "services");
}

static void replicas_gather_where_the_most_services_run(void **)
{
	open_shared_pools();
	expect_best(owned_pod("Deployment", SHARED, 1), "services", "servicePeers");
	add_pods("Deployment", 1, "notebooks");
	expect_best(pod_of(SHARED, 1), "services", "servicePeers");
	town_adopt(&town, owned_pod("Deployment", SHARED, 1), "notebooks");
	expect_best(owned_pod("Deployment", SHARED, 1), "notebooks", "freeSlicesAfter");
}

static void the_last_replica_is_left_for_a_service_unless_that_opens_a_pool(void **)
{
	struct shk_pod *two_containers = pod_of(SHARED, 1);

	open_shared_pools();
	add_pods("Job", 4, "services");
	expect_best(pod_of(SHARED, 1), "services", "servicePeers");
	two_containers->needs =
	    &(struct shk_need){.resource = SHARED, .count = 2, .in_container = 1, .is_meant = true};
	expect_best(two_containers, "notebooks", "servicePeers");
	add_pods("Job", 1, "services");
	expect_best(pod_of(SHARED, 1), "notebooks", "servicePeers");
	expect_best(owned_pod("Deployment", SHARED, 1), "services", "servicePeers");
	add_pods("Job", 3, "notebooks");
	expect_best(pod_of(SHARED, 1), "services", "opensSoftPool");
}

static void services_do_not_gather_under_spread(void **)
{
	open_shared_pools();
	add_pods("Deployment", 4, "services");
	town.policy.objective = SHK_OBJECTIVE_SPREAD;
	expect_best(owned_pod("Deployment", SHARED, 1), "notebooks", "freeSlicesAfter");
}

static void services_of_the_infrastructure_attract_no_pod(void **)
{
	open_shared_pools();
	add_pods("Deployment", 1, "notebooks");
	struct shk_pod *probe = owned_pod("Deployment", SHARED, 1);
	probe->namespace_ = "kube-system";
	assert_string_equal(town_adopt(&town, probe, "notebooks")->domain, "");
	expect_best(owned_pod("Deployment", SHARED, 1), "services", "servicePeers");
}

static void services_on_hardware_partitions_attract_no_pod(void **)
{
	town_mig(&town, "jobs", "1g.10gb", 7);
	town_mig(&town, "services", "1g.10gb", 7);
	town_settle(&town);
	town_bind(&town, owned_pod("Job", MIG1, 2), "jobs");
	town_bind(&town, owned_pod("Deployment", MIG1, 1), "services");
	expect_best(owned_pod("Deployment", MIG1, 1), "jobs", "freeSlicesAfter");
}

static void selecting_the_best_agrees_with_sorting_all(void **)
{
	static const struct shk_moment moment;
	struct shk_candidate candidates[TOWN_MAX];
	struct shk_question question = {
	    .claim = &town.claim, .candidates = candidates, .n = TOWN_MAX};
	struct shk_decision best;

	for (int i = 0; i < TOWN_MAX; i++) {
		candidates[i].name = shk_arena_printf(&town.arena, "n%02d", i);
		town_cards(&town, candidates[i].name, 1 + i * 5 % 8);
	}
	town_settle(&town);
	for (int i = 0; i < TOWN_MAX; i++)
		candidates[i].node = town.draft.view.nodes[i];
	town_decide(&town, pod_of(GPU, 1));
	for (question.n_ranked = 1; question.n_ranked <= TOWN_MAX; question.n_ranked++) {
		shk_decide(&town.draft.view, &moment, &question, &town.arena, &best);
		assert_memory_equal(best.order, town.decision.order,
				    question.n_ranked * sizeof *best.order);
		assert_string_equal(best.decided_by.name, "nameHash");
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(guaranteed_quota_comes_before_price),
	    TEST(node_preferences_come_before_packing),
	    TEST(inter_pod_preferences_leave_only_quota_tiers),
	    TEST(whole_gpus_come_before_slices_and_replicas),
	    TEST(a_pool_held_for_the_domain_counts_as_its_own),
	    TEST(scarcity_comes_before_price),
	    TEST(an_unpriced_model_ties_with_the_most_expensive),
	    TEST(gpus_are_not_left_without_cpu_or_memory),
	    TEST(pods_join_their_priority_and_quota_class),
	    TEST(replicas_gather_where_the_most_services_run),
	    TEST(the_last_replica_is_left_for_a_service_unless_that_opens_a_pool),
	    TEST(services_do_not_gather_under_spread),
	    TEST(services_of_the_infrastructure_attract_no_pod),
	    TEST(services_on_hardware_partitions_attract_no_pod),
	    TEST(selecting_the_best_agrees_with_sorting_all),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
