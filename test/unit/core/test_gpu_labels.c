#include "town.h"

#include "../../../src/core/gpu_labels.h"

static struct shk_gpu_labels read_node(struct town *town, const struct town_node *node)
{
	struct shk_gpu_labels gpu;

	town_settle(town);
	shk_gpu_labels_read(&town->arena, &node->facts.labels, &town->documents, &gpu);
	shk_cloud_apply(&node->facts, &gpu);
	return gpu;
}

static void alibabas_memory_label_counts_only_in_mib(void **)
{
	static const struct {
		const char *label;
		int gib;
	} rows[] = {{"23028MiB", 23}, {"23GiB", 0}, {"MiB", 0}, {"99999999999MiB", 0}};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct town town;
		struct town_node *node;

		town_open(&town);
		node = town_node(&town, "n");
		town_label(&town, node, "aliyun.accelerator/nvidia_name", "Unlisted");
		town_label(&town, node, "aliyun.accelerator/nvidia_mem", rows[i].label);
		assert_int_equal(read_node(&town, node).card.gib, rows[i].gib);
		town_close(&town);
	}
}

static void only_gkes_own_plugin_reveals_the_number_of_gpus(void **)
{
	static const struct {
		const char *label;
		const char *resource;
		int64_t count;
	} rows[] = {
	    {"example.com/other", GPU, 2},
	    {"example.com/other", SHARED, 0},
	    {"nvidia.com/gpu.deploy.device-plugin", GPU, 0},
	    {"nvidia.com/device-plugin.config", GPU, 0},
	};

	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		struct town town;
		struct town_node *node;

		town_open(&town);
		node = town_node(&town, "n");
		town_label(&town, node, "cloud.google.com/gke-accelerator", "nvidia-tesla-t4");
		town_label(&town, node, rows[i].label, "true");
		town_offer(&town, node, rows[i].resource, 2, 2);
		assert_int_equal(read_node(&town, node).count, rows[i].count);
		town_close(&town);
	}
}

static void a_profile_is_shared_if_any_variant_is(void **)
{
	for (int64_t i = 0; i < 4; i++) {
		const int64_t replicas[] = {1 + i % 2, 1 + i / 2};
		const int64_t capacity = 6 * replicas[0] + replicas[1];
		struct town town;
		struct town_node *node;
		struct shk_gpu_labels gpu;
		struct shk_mig_labels mig;

		town_open(&town);
		node = town_mig(&town, "n", "1g.10gb", 6);
		town_label_int(&town, node, "mig-1g.10gb.replicas", replicas[0]);
		town_label_int(&town, node, "mig-1g.10gb.me.count", 1);
		town_label_int(&town, node, "mig-1g.10gb.me.replicas", replicas[1]);
		gpu = read_node(&town, node);
		shk_mig_labels_read(&gpu, "1g.10gb", capacity, &mig);
		assert_int_equal(mig.capacity, capacity);
		assert_int_equal(mig.is_shared, i > 0);
		town_close(&town);
	}
}

static void node_facts_cannot_hide_that_slices_are_shared(void **)
{
	const struct shk_amount slices = {.resource = "1g.10gb", .count = 7};
	struct town town;
	struct town_node *node;
	struct shk_gpu_labels gpu;
	struct shk_mig_labels mig;

	town_open(&town);
	node = town_mig(&town, "n", "1g.10gb", 7);
	town_label(&town, node, "mig-1g.10gb.product", "NVIDIA-H100-80GB-HBM3-MIG-1g.10gb-SHARED");
	town_label(&town, node, "mig-1g.10gb.sharing-strategy", "time-slicing");
	gpu = read_node(&town, node);
	gpu.told.mig_profiles = (struct shk_vector){&slices, 1};
	shk_mig_labels_read(&gpu, "1g.10gb", 7, &mig);
	assert_true(mig.is_shared && !mig.is_disputed);
	gpu.told.sharing = SHK_SHARING_NONE;
	shk_mig_labels_read(&gpu, "1g.10gb", 7, &mig);
	assert_true(mig.is_disputed);
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(alibabas_memory_label_counts_only_in_mib),
	    cmocka_unit_test(only_gkes_own_plugin_reveals_the_number_of_gpus),
	    cmocka_unit_test(a_profile_is_shared_if_any_variant_is),
	    cmocka_unit_test(node_facts_cannot_hide_that_slices_are_shared),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
