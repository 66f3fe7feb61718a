/* expansion_strategies.c - how each kind of workload replaces its pods in an update. */
#include "expansion.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "wire/objects.h"
#include "wire/text.h"
#include "wire/tree.h"

/* These are maxSurge and maxUnavailable, in replicas. */
struct limits {
	double surge;
	double unavailable;
};

/* The value is a number, or a percentage of the replicas. */
static double read_amount(const json_t *value, double replicas, double absent)
{
	if (json_is_number(value))
		return json_number_value(value);
	return json_is_string(value) ? strtod(json_string_value(value), NULL) * replicas / 100
				     : absent;
}

static struct limits read_limits(const json_t *amounts, double replicas, struct limits defaults)
{
	return (struct limits){
	    ceil(read_amount(member_at(amounts, "maxSurge"), replicas, defaults.surge)),
	    floor(
		read_amount(member_at(amounts, "maxUnavailable"), replicas, defaults.unavailable)),
	};
}

/* A Deployment and Argo's canary have a quarter of each by default. */
static struct limits deployment_limits(const json_t *amounts, double replicas)
{
	return read_limits(amounts, replicas, (struct limits){replicas / 4, replicas / 4});
}

bool deployment_starts_at_once(const json_t *spec, int64_t index, int64_t replicas)
{
	struct limits limits =
	    deployment_limits(member_at(spec, "strategy.rollingUpdate"), (double)replicas);

	return index == 0 || has_text(spec, "strategy.type", "Recreate") ||
	       (double)index < limits.surge + limits.unavailable;
}

/* An extra replica stands beside an old one that must stay available, so those limit the surge. */
static struct shk_rollout roll(struct shk_rollout all, struct limits limits, double replicas)
{
	double extra = fmin(limits.surge, replicas - fmax(limits.unavailable, 0));

	if (limits.surge >= 1 && extra >= 1) {
		all.n_extra = (size_t)(extra * (double)all.n_pods / replicas);
		all.awaits_extra = limits.unavailable < 1;
	}
	return all;
}

static struct shk_rollout roll_pods(struct shk_rollout all, const json_t *amounts)
{
	return roll(all, deployment_limits(amounts, (double)all.n_pods), (double)all.n_pods);
}

static struct shk_rollout roll_deployment(struct shk_rollout all, const json_t *strategy)
{
	if (has_text(strategy, "type", "Recreate"))
		return (struct shk_rollout){0};
	return roll_pods(all, member_at(strategy, "rollingUpdate"));
}

/* A LeaderWorkerSet replaces whole groups. Without a surge, it stops each before it starts anew. */
static struct shk_rollout roll_groups(struct shk_rollout all, const json_t *spec,
				      const json_t *amounts)
{
	double replicas = read_amount(member_at(spec, "replicas"), 0, 1);
	struct limits limits = read_limits(amounts, replicas, (struct limits){.unavailable = 1});

	return limits.surge >= 1 ? roll(all, limits, replicas) : (struct shk_rollout){0};
}

/* With a traffic router, the stable pods stay while the canary grows to the full size. */
static struct shk_rollout roll_argo(struct shk_rollout all, const json_t *strategy)
{
	if (member_at(strategy, "blueGreen") || member_at(strategy, "canary.trafficRouting"))
		return shk_rollout_copy_whole(all);
	return roll_pods(all, member_at(strategy, "canary"));
}

static struct shk_rollout roll_inference_service(struct shk_rollout all, const json_t *object)
{
	const char *mode = json_string_value(json_object_get(
	    member_at(object, "metadata.annotations"), "serving.kserve.io/deploymentMode"));

	if (shk_str_equals(mode, "Knative") || shk_str_equals(mode, "Serverless"))
		return shk_rollout_copy_whole(all);
	all = roll_deployment(all, member_at(object, "spec.predictor.deploymentStrategy"));
	all.may_be_knative = !mode;
	return all;
}

static struct shk_rollout roll_daemon_set(struct shk_rollout all, const json_t *strategy)
{
	all.is_per_node = !has_text(strategy, "type", "OnDelete") &&
			  read_amount(member_at(strategy, "rollingUpdate.maxSurge"), 1, 0) > 0;
	return all.is_per_node ? all : (struct shk_rollout){0};
}

static struct shk_rollout roll_kind(const struct expansion *x, struct shk_rollout all)
{
	const char *kind = x->object.kind;
	const json_t *spec = member_at(x->object.value, "spec");

	if (strcmp(kind, "Deployment") == 0)
		return roll_deployment(all, member_at(spec, "strategy"));
	if (strcmp(kind, "DaemonSet") == 0 && x->has_devices)
		return roll_daemon_set(all, member_at(spec, "updateStrategy"));
	if (strcmp(kind, "InferenceService") == 0)
		return roll_inference_service(all, x->object.value);
	if (strcmp(kind, "LLMInferenceService") == 0)
		return member_at(spec, "worker")
			   ? roll_groups(all, spec, member_at(spec, "rolloutStrategy"))
			   : roll_pods(all, member_at(spec, "rolloutStrategy"));
	if (strcmp(kind, "Rollout") == 0)
		return roll_argo(all, member_at(spec, "strategy"));
	if (strcmp(kind, "LeaderWorkerSet") == 0)
		return roll_groups(all, spec,
				   member_at(spec, "rolloutStrategy.rollingUpdateConfiguration"));
	if (strcmp(kind, "RayService") == 0 && !has_text(spec, "upgradeStrategy.type", "None"))
		return shk_rollout_copy_whole(all);
	return (struct shk_rollout){0};
}

/* Beside GPU pods, the others have another role, such as a Ray head, and are left out. */
struct shk_rollout expansion_rollout(const struct expansion *x, size_t first_pod)
{
	const struct shk_pod **pods =
	    SHK_NEW_ARRAY(x->arena, x->n - first_pod, const struct shk_pod *);
	struct shk_rollout all = {.pods = pods};

	for (size_t i = first_pod; i < x->n; i++) {
		if (!x->has_devices || shk_pod_has_devices(x->pods[i]))
			pods[all.n_pods++] = x->pods[i];
	}
	if (all.n_pods == 0 || json_is_true(member_at(x->object.value, "spec.paused")))
		return (struct shk_rollout){0};
	return roll_kind(x, all);
}
