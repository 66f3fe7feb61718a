#include "shikiri/core/node_fault.h"

#include "gpu_labels.h"
#include "shikiri/base/str.h"
#include "shikiri/core/cloud_table.h"
#include "shikiri/core/node_health.h"

#define DEPLOY "nvidia.com/gpu.deploy."

static bool has_label(const struct shk_node_base *base, const char *key, const char *value)
{
	return shk_str_equals(shk_labels_get(&base->facts->labels, key), value);
}

/* On its DRA stack, the GPU Operator runs the DRA driver instead of the device plugin. */
static bool has_plugin_label(const struct shk_node_base *base, const char *value)
{
	return has_label(base, DEPLOY "device-plugin", value) ||
	       has_label(base, DEPLOY "dra-driver", value);
}

static bool serves_virtual_machines(const struct shk_node_base *base)
{
	return has_label(base, "nvidia.com/gpu.workload.config", "vm-passthrough") ||
	       has_label(base, "nvidia.com/gpu.workload.config", "vm-vgpu") ||
	       has_label(base, DEPLOY "sandbox-device-plugin", "true");
}

/* Without the GPU Operator, only the names of its resources show that a node passes GPUs through.
 */
static bool offers_other_names(const struct shk_node_facts *facts)
{
	for (size_t i = 0; i < facts->n_resources; i++) {
		if (facts->resources[i].allocatable > 0 &&
		    shk_str_starts(facts->resources[i].resource, SHK_RESOURCE_PREFIX))
			return true;
	}
	return false;
}

bool shk_node_has_gpu_model(const struct shk_node_base *base)
{
	const struct shk_labels *labels = &base->facts->labels;

	return *base->product && (base->n_pools > 0 || shk_model_label(labels).value ||
				  shk_cloud_instance_type(
				      shk_label_text(labels, "node.kubernetes.io/instance-type")));
}

static bool should_offer_gpus(const struct shk_node_base *base)
{
	bool is_for_vms = serves_virtual_machines(base);

	for (size_t i = 0; i < base->n_pools; i++) {
		const struct shk_pool *pool = &base->pools[i];

		if (pool->capacity > 0 && (!is_for_vms || pool->name.kind == SHK_RESOURCE_IS_CARD))
			return true;
	}
	if (is_for_vms || has_label(base, DEPLOY "operands", "false"))
		return false;
	return has_plugin_label(base, "true") ||
	       (!has_plugin_label(base, "false") && shk_node_has_gpu_model(base) &&
		!offers_other_names(base->facts));
}

const char *shk_node_fault(const struct shk_node_base *base)
{
	const struct shk_node_facts *facts = base->facts;

	if (base->fence == SHK_REASON_GPU_CORDONED || shk_node_in_service(base))
		return NULL;
	/* A failed change often leaves the node unschedulable, so that does not excuse it. */
	if (shk_mig_is_stalled(&facts->labels))
		return "MigManagerStalled";
	if (base->fence == SHK_REASON_MIG_FAILED)
		return "MigFailed";
	if (has_label(base, "nvidia.com/gpu-driver-upgrade-state", "upgrade-failed"))
		return "DriverUpgradeFailed";
	if (base->fence != SHK_FITS || facts->unschedulable || base->is_tainted ||
	    (!facts->ready && !facts->ready_unreported) || !should_offer_gpus(base))
		return NULL;
	return base->contradiction ? "NodeInconsistent" : "DevicesGone";
}
