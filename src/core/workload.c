#include "shikiri/core/workload.h"

#include <string.h>

#include "shikiri/base/hours.h"
#include "shikiri/base/str.h"

/* A name with a slash was derived from the controller. */
static bool has_own_name(const struct shk_pod_group *group)
{
	return group && *group->name && !strchr(group->name, '/');
}

const char *shk_pod_workload(const struct shk_pod *pod, struct shk_arena *arena)
{
	const struct shk_pod_group *group = pod->group;

	/* An MPIJob's launcher belongs to a Job, so only its group names the MPIJob. */
	if (group && group->inferred_from == SHK_GROUP_KUBEFLOW_JOB)
		return shk_arena_strdup(arena, group->name);
	if (has_own_name(group))
		return shk_arena_printf(arena, "PodGroup/%s", group->name);
	if (pod->owner.kind)
		return shk_arena_printf(arena, "%s/%s", pod->owner.kind, pod->owner.name);
	return shk_arena_printf(arena, "Pod/%s", pod->name);
}

const char *shk_alloc_workload(const struct shk_alloc *alloc, struct shk_arena *arena)
{
	return alloc->workload ? alloc->workload : shk_arena_printf(arena, "Pod/%s", alloc->name);
}

struct shk_workload_id shk_pod_workload_id(const struct shk_pod *pod)
{
	struct shk_workload_id id = pod->owner_id;
	bool is_launcher = pod->group && pod->group->inferred_from == SHK_GROUP_KUBEFLOW_JOB &&
			   shk_str_equals(pod->owner.kind, "Job");

	if (!pod->owner.kind && pod->uid)
		id = (struct shk_workload_id){.hash = shk_str_hash(pod->uid), .is_own = true};
	if (is_launcher || has_own_name(pod->group))
		id.is_own = false;
	return id;
}

bool shk_workloads_are_same(struct shk_workload_id a, struct shk_workload_id b)
{
	return a.hash != 0 && a.hash == b.hash;
}

bool shk_workloads_differ(struct shk_workload_id a, struct shk_workload_id b)
{
	return a.hash != 0 && b.hash != 0 && a.hash != b.hash && a.is_own && b.is_own;
}

void shk_alloc_set_origin(struct shk_alloc *alloc, const struct shk_pod *pod,
			  struct shk_arena *arena)
{
	alloc->workload = shk_pod_workload(pod, arena);
	alloc->workload_id = shk_pod_workload_id(pod);
	alloc->created_s =
	    alloc->state != SHK_ALLOC_FOREIGN && pod->created_s > 0 ? pod->created_s : 0;
}

int64_t shk_pending_seconds(int64_t created_s, int64_t bound_s)
{
	const struct shk_period ever = {0, INT64_MAX};

	return created_s > 0 ? shk_period_share(&ever, created_s, bound_s) : -1;
}

struct shk_ended_pod shk_ended_pod_of(const struct shk_alloc *alloc, enum shk_end_reason reason,
				      int64_t ended_s, struct shk_arena *arena)
{
	return (struct shk_ended_pod){
	    .namespace_ = alloc->namespace_,
	    .name = alloc->name,
	    .workload = shk_alloc_workload(alloc, arena),
	    .workload_id = alloc->workload_id,
	    .tenant = alloc->tenant,
	    .subtenant = alloc->subtenant,
	    .node = alloc->node,
	    .parts = alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS],
	    .created_s = alloc->created_s,
	    .bound_s = alloc->since_s,
	    .ended_s = ended_s,
	    .reason = reason,
	    .was_borrowed = alloc->quota_class == SHK_CLASS_BORROWED,
	};
}

int64_t shk_ended_pod_birth_s(const struct shk_ended_pod *pod)
{
	return pod->created_s > 0 ? pod->created_s : pod->bound_s;
}

/* The Deployment controller sets this label. The owner would not tell: a manifest's pod has none,
 * and a KServe pod's is the InferenceService. */
bool shk_pod_is_service(const struct shk_pod *pod)
{
	return shk_labels_get(&pod->labels, "pod-template-hash") != NULL;
}

bool shk_pod_stays_with_node(const struct shk_pod *pod)
{
	return shk_str_equals(pod->owner.kind, "DaemonSet") ||
	       shk_str_equals(pod->owner.kind, "Node");
}
