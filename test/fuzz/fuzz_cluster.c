/* fuzz_cluster.c - any bytes as a snapshot; the same one twice is refused and changes nothing. */
#include "fuzz.h"

#include "shikiri/wire/cluster.h"

static size_t count(const struct shk_cluster *cluster)
{
	return cluster->n_pods + cluster->n_nodes + cluster->n_namespaces +
	       cluster->n_priority_classes + cluster->n_resource_quotas + cluster->n_budgets +
	       cluster->n_device_classes + cluster->n_slices + cluster->n_claims +
	       cluster->n_native_groups;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct shk_arena arena = {0};
	struct shk_cluster cluster = {0};
	struct shk_error err;
	enum shk_status status = shk_cluster_read_hinted(input(data, size), &arena, &cluster, &err);
	size_t n = count(&cluster);

	if (status) {
		expect_reason(status, &err);
		expect(n == 0);
		shk_arena_fini(&arena);
		return 0;
	}
	for (size_t i = 0; i < cluster.n_pods; i++)
		expect(cluster.pods[i].name && cluster.pods[i].namespace_ && cluster.pods[i].uid);
	for (size_t i = 0; i < cluster.n_nodes; i++)
		expect(cluster.nodes[i].name != NULL);
	for (size_t i = 0; i < cluster.n_storage; i++)
		expect(cluster.storage[i].name && (cluster.storage[i].kind == SHK_STORAGE_CLAIM) ==
						      (cluster.storage[i].namespace_ != NULL));
	status = shk_cluster_read(input(data, size), &arena, &cluster, &err);
	expect((status == SHK_OK) == (n == 0));
	expect(count(&cluster) == n);
	cluster = (struct shk_cluster){0};
	if (shk_cluster_read_quotas(input(data, size), "a", &arena, &cluster, &err) == SHK_OK) {
		for (size_t i = 0; i < cluster.n_hints; i++)
			expect(cluster.hints[i].object && cluster.hints[i].where);
	}
	shk_arena_fini(&arena);
	return 0;
}
