#include "shikiri/core/revision.h"

#include <string.h>

#include "shikiri/base/names.h"

/* KubeRay names the clusters of a RayService NAME-xxxxx, or formerly NAME-raycluster-xxxxx. */
static const char *find_ray_service(const struct shk_pod *pod, struct shk_arena *arena)
{
	const char *cluster = pod->owner.name;
	const char *end;

	if (!shk_str_equals(pod->owner.kind, "RayCluster") ||
	    !shk_labels_get(&pod->labels, "ray.io/serve"))
		return NULL;
	end = strstr(cluster, "-raycluster-");
	if (!end)
		end = strrchr(cluster, '-');
	return end ? shk_arena_strndup(arena, cluster, (size_t)(end - cluster)) : NULL;
}

const char *shk_pod_template_hash(const struct shk_pod *pod)
{
	const char *hash = shk_labels_get(&pod->labels, "pod-template-hash");

	return hash ? hash : shk_labels_get(&pod->labels, "rollouts-pod-template-hash");
}

struct shk_revision shk_pod_revision(const struct shk_pod *pod, struct shk_arena *arena)
{
	const struct shk_owner *owner = &pod->owner;
	const char *ray = find_ray_service(pod, arena);
	const char *knative = shk_labels_get(&pod->labels, "serving.knative.dev/service");
	const char *hash = shk_pod_template_hash(pod);
	const char *part = NULL;

	if (ray)
		return (struct shk_revision){{"RayService", ray, "ray.io"}, "", owner->name};
	/* Each Knative revision has a Deployment of its own. */
	if (shk_str_equals(owner->kind, "Deployment") && knative &&
	    shk_name_is_subdomain(shk_sv(knative)))
		return (struct shk_revision){{"Service", knative, "serving.knative.dev"}, "", hash};
	if (shk_str_equals(owner->kind, "InferenceService"))
		part = shk_labels_get(&pod->labels, "component");
	return (struct shk_revision){*owner, part ? part : "", owner->kind ? hash : NULL};
}

static bool are_revisions(const struct shk_pod *old, const struct shk_pod *pod,
			  struct shk_arena *arena)
{
	if (strcmp(old->namespace_, pod->namespace_) != 0)
		return false;

	const struct shk_revision a = shk_pod_revision(old, arena);
	const struct shk_revision b = shk_pod_revision(pod, arena);

	return a.id && b.id && strcmp(a.id, b.id) != 0 &&
	       strcmp(a.workload.kind, b.workload.kind) == 0 && strcmp(a.part, b.part) == 0 &&
	       strcmp(a.workload.name, b.workload.name) == 0;
}

bool shk_pod_is_predecessor(const struct shk_pod *old, const struct shk_pod *pod,
			    struct shk_arena *arena)
{
	return !old->deleting && old->created_s <= pod->created_s && are_revisions(old, pod, arena);
}

bool shk_pod_is_of_other_replica_set(const struct shk_pod *a, const struct shk_pod *b)
{
	struct shk_arena scratch = {0};
	bool is_other = shk_pod_template_hash(b) && are_revisions(a, b, &scratch);

	shk_arena_fini(&scratch);
	return is_other;
}
