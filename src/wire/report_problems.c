/* report_problems.c - the problems of a node, which the CLI and the dashboard both show. */
#include "report_parts.h"

#include "shikiri/base/str.h"
#include "shikiri/base/units.h"
#include "shikiri/core/leaving.h"
#include "shikiri/core/node_fault.h"

/* A message has no number, so that a client can group nodes by it. */
static const struct {
	const char *code;
	const char *message;
} messages[] = {
    {"NotReady", "not ready"},
    {"Cordoned", "cordoned"},
    {"NodeTainted", "closed by a taint"},
    {"GpuCordoned", "GPUs cordoned"},
    {"GpuUnhealthy", "cordoned for a GPU fault"},
    {"MigFailed", "a MIG change has failed"},
    {"MigReconfiguring", "a MIG change is under way"},
    {"MigManagerStalled", "a MIG change left the GPU components paused"},
    {"DriverUpgrading", "a driver upgrade is under way"},
    {"DriverUpgradeFailed", "a driver upgrade has failed"},
    {"SharingChanging", "a change of GPU sharing is under way"},
    {"DevicesGone", "offers no usable GPU"},
    {"GpuFault", "unhealthy GPU"},
    {"DevicesUnhealthy", "unhealthy devices"},
    {"ProfileUnknown", "devices of unknown size"},
    {"TrustConflict", "shared pool closed by mixed trust domains"},
    {"ForceDeletedPod", "closed by a force deletion"},
    {"KubeletRejected", "kubelet recently failed to give a pod its GPUs"},
    {"StaleAllocations", "stale allocations"},
};

static const char *message_of(const char *code)
{
	for (size_t i = 0; i < sizeof messages / sizeof messages[0]; i++) {
		if (shk_str_equals(messages[i].code, code))
			return messages[i].message;
	}
	return code;
}

static void put_problem(const char *code, const char *message, int64_t count, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "code", code);
	shk_json_string(json, "message", message);
	if (count > 0)
		shk_json_int(json, "count", count);
	shk_json_object_end(json);
}

static void put_if(bool applies, const char *code, struct shk_json *json)
{
	if (applies)
		put_problem(code, message_of(code), 0, json);
}

static void put_count(int64_t count, const char *code, struct shk_json *json)
{
	if (count > 0)
		put_problem(code, message_of(code), count, json);
}

static bool shows_gpus(const struct shk_node_base *base)
{
	const struct shk_labels *labels = &base->facts->labels;
	const char *count = shk_labels_get(labels, "nvidia.com/gpu.count");

	return base->n_pools > 0 || base->fence != SHK_FITS || base->contradiction ||
	       shk_node_fault(base) || shk_node_has_gpu_model(base) ||
	       (count && !shk_str_equals(count, "0")) ||
	       shk_str_equals(shk_labels_get(labels, "nvidia.com/gpu.present"), "true");
}

struct unusable {
	int64_t unhealthy;
	int64_t unknown;
};

/* These are the device plugin's devices. They say nothing while the node is closed otherwise. */
static struct unusable count_unusable(const struct shk_node_base *base)
{
	struct unusable n = {0};

	if (!shk_node_in_service(base) && !shk_str_equals(shk_node_state(base), "DevicesGone"))
		return n;
	for (size_t i = 0; i < base->n_pools; i++) {
		const struct shk_pool *pool = &base->pools[i];

		if (pool->devices)
			continue;
		if (!pool->is_dropped && pool->capacity > pool->allocatable)
			n.unhealthy =
			    shk_add_saturated(n.unhealthy, pool->capacity - pool->allocatable);
		if (!shk_pool_unit_weight(pool).known)
			n.unknown = shk_add_saturated(n.unknown, pool->allocatable);
	}
	return n;
}

/* A fault replaces the fence that it has left behind, and unusable devices replace DevicesGone. */
static void put_closures(const struct shk_node_base *base, struct unusable unusable,
			 struct shk_json *json)
{
	const char *state = shk_node_state(base);
	const char *fault = shk_node_fault(base);
	bool is_gone = shk_str_equals(state, "DevicesGone") || shk_str_equals(state, "NoGpus");
	const char *closure = is_gone ? "DevicesGone" : reason_code(base->fence);
	bool is_changing = base->fence != SHK_FITS && base->fence != SHK_REASON_GPU_CORDONED &&
			   base->fence != SHK_REASON_GPU_UNHEALTHY;

	if (fault && !shk_str_equals(fault, "NodeInconsistent"))
		closure = fault;
	if (shk_str_equals(closure, "DevicesGone") &&
	    (unusable.unhealthy > 0 || unusable.unknown > 0))
		closure = "";
	put_if(shk_node_is_down(base->facts), "NotReady", json);
	put_if(*closure != '\0', closure, json);
	put_if(base->facts->unschedulable, "Cordoned", json);
	put_if(shk_str_equals(state, "NodeTainted"), state, json);
	/* Labels and resources differ during every change. */
	if (base->contradiction && !is_changing)
		put_problem("NodeInconsistent", base->contradiction, 0, json);
}

static void put_closed_pools(const struct shk_node *node, struct shk_json *json)
{
	bool is_mixed = false;
	bool awaits_stop = false;

	for (size_t i = 0; i < node->base->n_pools; i++) {
		if (node->pools[i].mixed && shk_pool_is_soft(node->base->pools[i].kind))
			is_mixed = true;
		else if (shk_node_awaits_stop(node, i) && shk_node_free(node, i) > 0)
			awaits_stop = true;
	}
	put_if(is_mixed, "TrustConflict", json);
	put_if(awaits_stop, "ForceDeletedPod", json);
}

static int64_t count_stale(const struct shk_node *node)
{
	int64_t n = 0;

	for (size_t i = 0; i < node->n_residents; i++)
		n += node->residents[i].strands ? 1 : 0;
	return n;
}

void put_node_problems(const struct shk_node *node, struct shk_json *json)
{
	const struct shk_node_base *base = node->base;
	const struct unusable unusable = count_unusable(base);

	shk_json_array(json, "problems");
	if (shows_gpus(base))
		put_closures(base, unusable, json);
	put_if(base->gpu_faults && base->fence != SHK_REASON_GPU_UNHEALTHY, "GpuFault", json);
	put_count(unusable.unhealthy, "DevicesUnhealthy", json);
	put_count(unusable.unknown, "ProfileUnknown", json);
	put_closed_pools(node, json);
	put_if(base->rejecting != NULL, "KubeletRejected", json);
	put_count(count_stale(node), "StaleAllocations", json);
	shk_json_array_end(json);
}
