#include "shikiri/core/policy.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/str.h"

static const char *const default_infrastructure[] = {
    "dra-driver-nvidia-gpu", "gpu-operator",          "gpu-operator-resources", "kube-system",
    "nvidia-device-plugin",  "nvidia-dra-driver-gpu", "nvidia-gpu-operator"};

static const char *const default_drivers[] = {"gpu.nvidia.com"};
static const char *const default_classes[] = {"gpu.nvidia.com", "mig.nvidia.com",
					      "vfio.gpu.nvidia.com"};

static const struct shk_named_micro default_prices[] = {
    {"NVIDIA-A100-SXM4-80GB", 3500000}, {"NVIDIA-GeForce-RTX-4090", 800000},
    {"NVIDIA-H100-80GB-HBM3", 4500000}, {"NVIDIA-H200", 6000000},
    {"NVIDIA-L40S", 1500000},
};

#define N_DEFAULT_PRICES (sizeof default_prices / sizeof default_prices[0])

/* Topograph also runs on clouds that set labels of their own, so the families are interleaved. */
static const char *const default_levels[] = {
    SHK_ZONE_LABEL,
    "fabric.topograph.run/tier-3",
    "topology.k8s.aws/network-node-layer-1",
    "fabric.topograph.run/tier-2",
    "network.topology.nvidia.com/core",
    "topology.k8s.aws/network-node-layer-2",
    "cloud.google.com/gce-topology-block",
    "fabric.topograph.run/tier-1",
    "network.topology.nvidia.com/spine",
    "topology.k8s.aws/network-node-layer-3",
    "cloud.google.com/gce-topology-subblock",
    "network.topology.nvidia.com/leaf",
    "topology.k8s.aws/network-node-layer-4",
    "fabric.topograph.run/tier-0",
    "network.topology.nvidia.com/accelerator",
    "accelerator.topograph.run/domain",
    "accelerator.topograph.run/sub-domain",
    "nvidia.com/gpu.clique",
};

static const int default_xids[] = {48, 62, 64, 74, 79, 95, 140, 143};

void shk_policy_default(struct shk_policy *ret_policy)
{
	*ret_policy = (struct shk_policy){
	    .name = "default",
	    .across_domains = SHK_LEVEL_MIG,
	    .infrastructure_namespaces = default_infrastructure,
	    .n_infrastructure_namespaces =
		sizeof(default_infrastructure) / sizeof(default_infrastructure[0]),
	    .device_drivers = default_drivers,
	    .n_device_drivers = 1,
	    .gpu_classes = default_classes,
	    .n_gpu_classes = sizeof(default_classes) / sizeof(default_classes[0]),
	    .max_shares_mps = 1,
	    .spare_soft_pools = 2,
	    .mig_charge = SHK_MIG_CHARGE_DOMINANT,
	    .prices = default_prices,
	    .n_prices = N_DEFAULT_PRICES,
	    .objective = SHK_OBJECTIVE_PACK,
	    .export_form = SHK_EXPORT_RANK,
	    .quantum_milli = 40,
	    .topology_levels = default_levels,
	    .n_topology_levels = sizeof default_levels / sizeof default_levels[0],
	    .reclaim_per_minute = 6,
	    .ledger_keep_ms = INT64_C(9600) * 3600 * 1000,
	    .hold_ttl_ms = 30000,
	    .hold_ttl_volumes_ms = 630000,
	    .staleness_ms = 90000,
	    .bind_timeout_ms = 4000,
	    .max_grace_ms = 3600000,
	    .queue = {.half_life_ms = INT64_C(24) * 3600 * 1000,
		      .reserve_after_ms = INT64_C(6) * 3600 * 1000,
		      .backfill_ms = 3900000, /* an hour, and a grace period */
		      .max_reserved_micro = 250000,
		      .group_timeout_ms = 300000,
		      .infer_groups = SHK_GROUP_KINDS_DEFAULT},
	    .idle = {.below_micro = 10000, .after_ms = 1800000},
	    .health = {.action = SHK_HEALTH_REPORT,
		       .max_celsius = 90,
		       .hot_for_ms = 600000,
		       .max_cordoned_micro = 200000},
	};
	for (size_t i = 0; i < sizeof default_xids / sizeof default_xids[0]; i++)
		ret_policy->health.xids[default_xids[i]] = true;
}

static bool has(const char *const *sorted, size_t n, const char *text)
{
	return n > 0 && bsearch(&text, sorted, n, sizeof(char *), shk_str_compare);
}

bool shk_policy_is_infrastructure(const struct shk_policy *policy, const char *namespace_)
{
	return has(policy->infrastructure_namespaces, policy->n_infrastructure_namespaces,
		   namespace_);
}

bool shk_policy_has_driver(const struct shk_policy *policy, const char *driver)
{
	return has(policy->device_drivers, policy->n_device_drivers, driver);
}

bool shk_policy_has_class(const struct shk_policy *policy, const char *device_class)
{
	return has(policy->gpu_classes, policy->n_gpu_classes, device_class);
}

int64_t shk_named_micro(const struct shk_named_micro *rows, size_t n, const char *name,
			int64_t otherwise)
{
	for (size_t i = 0; i < n; i++) {
		if (strcmp(rows[i].name, name) == 0)
			return rows[i].micro;
	}
	return otherwise;
}

int64_t shk_policy_score_price(const struct shk_policy *policy, const char *model)
{
	if (policy->n_prices == 0)
		return shk_named_micro(default_prices, N_DEFAULT_PRICES, model, -1);
	return shk_named_micro(policy->prices, policy->n_prices, model, -1);
}

bool shk_policy_has_example_prices(const struct shk_policy *policy)
{
	for (size_t i = 0; i < N_DEFAULT_PRICES; i++) {
		if (shk_named_micro(policy->prices, policy->n_prices, default_prices[i].name, -1) !=
		    default_prices[i].micro)
			return false;
	}
	return true;
}

bool shk_policy_is_example_rate(const struct shk_policy *policy, const char *model, double rate)
{
	int64_t example = shk_named_micro(default_prices, N_DEFAULT_PRICES, model, 0);
	double micro = rate * (double)shk_named_micro(policy->model_factors,
						      policy->n_model_factors, model, 1000000);

	if (example == 0 || rate <= 0)
		return false;
	if (shk_policy_has_example_prices(policy))
		return true;
	/* A real price may equal the example. Charges are rounded, so the rate is not exact. */
	return shk_named_micro(policy->prices, policy->n_prices, model, -1) != example &&
	       micro > (double)(example - 10) && micro < (double)(example + 10);
}
