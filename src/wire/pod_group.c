/* pod_group.c - the group that a pod declares, or that its operator's labels imply. An invalid
 * declaration is a fault of the group and never a decoding error, because a bound pod must still be
 * counted. */
#include "objects.h"

#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/core/pod_group.h"

#define NAME_LABEL      "shikiri.dev/pod-group"
#define LWS_PREFIX      "leaderworkerset.sigs.k8s.io/"
#define KUBEFLOW_PREFIX "training.kubeflow.org/"

/* "" for a value that is not a string, which no check accepts. */
static const char *text_of(const json_t *value)
{
	return json_is_string(value) ? json_string_value(value) : "";
}

/* 0 unless the value is a valid size. */
static int64_t size_of(const json_t *value)
{
	const char *digit = text_of(value);
	int64_t size = 0;

	for (; *digit >= '0' && *digit <= '9' && size <= SHK_GROUP_SIZE_MAX; digit++)
		size = size * 10 + (*digit - '0');
	return *digit == '\0' && size <= SHK_GROUP_SIZE_MAX ? size : 0;
}

static void read_size(struct shk_arena *arena, const char *key, const json_t *value,
		      struct shk_pod_group *group)
{
	group->size = size_of(value);
	if (group->size == 0)
		group->fault =
		    shk_arena_printf(arena, "annotation %s must be a quoted number from 1 to %d",
				     key, SHK_GROUP_SIZE_MAX);
}

/* The prefix keeps the kinds of declaration apart. */
static void set_name(struct shk_arena *arena, const char *prefix, const char *name,
		     struct shk_pod_group *group)
{
	group->key = shk_arena_printf(arena, "%s%s", prefix, name);
	group->name = group->key + strlen(prefix);
}

static bool is_label_value(const char *text)
{
	return text[0] != '\0' && shk_name_is_label_value(shk_sv(text));
}

static void read_by_label(struct shk_arena *arena, const char *name, struct shk_pod_group *group)
{
	if (is_label_value(name))
		set_name(arena, "label/", name, group);
	else
		group->fault = "label " NAME_LABEL " must be a non-empty label value";
}

/* Only a manifest or a hand-written snapshot lacks the UID. */
const char *controller_id(struct shk_arena *arena, const struct controller *controller)
{
	if (!controller->kind)
		return NULL;
	return controller->uid
		   ? shk_arena_strdup(arena, controller->uid)
		   : shk_arena_printf(arena, "%s/%s", controller->kind, controller->name);
}

static void read_by_controller(struct shk_arena *arena, const struct controller *controller,
			       struct shk_pod_group *group)
{
	if (!controller->kind) {
		group->fault =
		    GROUP_SIZE_KEY " needs the label " NAME_LABEL " on a pod without a controller";
		return;
	}
	group->name = shk_arena_printf(arena, "%s/%s", controller->kind, controller->name);
	group->key = shk_arena_printf(arena, "controller/%s", controller_id(arena, controller));
	group->is_by_controller = true;
}

/* NULL if the label is absent, or its value is empty or invalid. */
static const char *label_in(const struct shk_labels *labels, const char *key)
{
	const char *value = shk_labels_get(labels, key);

	return value && is_label_value(value) ? value : NULL;
}

static const char *label_of(const struct shk_pod *pod, const char *key)
{
	return label_in(&pod->labels, key);
}

/* The leader and the workers of a LeaderWorkerSet's replica have different controllers. */
static bool read_replica(struct shk_arena *arena, const struct group_draft *draft,
			 const struct shk_pod *pod, struct shk_pod_group *group)
{
	const char *key = label_of(pod, LWS_PREFIX "group-key");
	const char *set = label_of(pod, LWS_PREFIX "name");
	const char *index = label_of(pod, LWS_PREFIX "group-index");
	int64_t size = size_of(draft->annotations.replica_size);

	if (!key || size == 0)
		return false;
	set_name(arena, SHK_GROUP_KEY_REPLICA, key, group);
	if (set && index)
		group->name = shk_arena_printf(arena, "LeaderWorkerSet/%s-%s", set, index);
	group->size = size;
	return true;
}

static void read_own(struct shk_arena *arena, const struct group_draft *draft,
		     const struct shk_pod *pod, struct shk_pod_group *group)
{
	const char *name = shk_labels_get(&pod->labels, NAME_LABEL);

	/* One template serves all replicas, so it can declare them only in this way. */
	if (size_of(draft->annotations.size) == size_of(draft->annotations.replica_size) &&
	    read_replica(arena, draft, pod, group))
		return;
	if (name)
		read_by_label(arena, name, group);
	else if (pod->has_unknown_labels)
		group->fault = "the pod's labels cannot be read, so its group is unknown";
	else
		read_by_controller(arena, &draft->controller, group);
	if (draft->annotations.size)
		read_size(arena, GROUP_SIZE_KEY, draft->annotations.size, group);
	else
		group->fault = "label " NAME_LABEL " needs the annotation " GROUP_SIZE_KEY;
}

static void read_native(struct shk_arena *arena, const char *name, struct shk_pod_group *group)
{
	if (shk_name_is_subdomain(shk_sv(name)))
		set_name(arena, SHK_GROUP_KEY_NATIVE, name, group);
	else
		group->fault = "spec.schedulingGroup.podGroupName is not a DNS subdomain";
}

/* Kueue reads the name from an annotation, or else from the label with the same key. */
static const char *kueue_name(const struct group_annotations *annotations,
			      const struct shk_pod *pod)
{
	const char *name = text_of(annotations->kueue_name);

	return name[0] != '\0' ? name : shk_labels_get(&pod->labels, KUEUE_NAME_KEY);
}

/* The pods of a StatefulSet (fast admission) or a LeaderWorkerSet (serving) may be created only
 * once an earlier one runs. Such a group would never be complete. */
static bool is_kueue_group(const struct group_annotations *annotations, const struct shk_pod *pod)
{
	return (annotations->kueue_size || kueue_name(annotations, pod)) &&
	       strcmp(text_of(annotations->kueue_fast), "true") != 0 &&
	       strcmp(text_of(annotations->kueue_serving), "true") != 0;
}

static void read_kueue(struct shk_arena *arena, const struct group_annotations *annotations,
		       const struct shk_pod *pod, struct shk_pod_group *group)
{
	const char *name = kueue_name(annotations, pod);

	if (name && (is_label_value(name) || shk_name_is_subdomain(shk_sv(name))))
		set_name(arena, SHK_GROUP_KEY_KUEUE, name, group);
	else
		group->fault = KUEUE_NAME_KEY " is missing or invalid";
	read_size(arena, KUEUE_SIZE_KEY, annotations->kueue_size, group);
}

static void read_topology(struct shk_arena *arena, const json_t *value, struct shk_pod_group *group)
{
	if (shk_name_is_label_key(shk_sv(text_of(value))))
		group->topology = shk_arena_strdup(arena, text_of(value));
	else if (!group->fault)
		group->fault = "annotation " GROUP_TOPOLOGY_KEY " must be the key of a node label";
}

/* --- groups without a declaration ------------------------------------------------------------ */

static bool read_pod_group(struct shk_arena *arena, const struct group_annotations *annotations,
			   const struct shk_pod *pod, struct shk_pod_group *group)
{
	const char *label = label_of(pod, "scheduling.x-k8s.io/pod-group");
	const char *name = text_of(annotations->volcano_name);

	if (!label)
		label = label_of(pod, "pod-group.scheduling.sigs.k8s.io");
	if (name[0] == '\0')
		name = text_of(annotations->volcano_other_name);
	if (!label && !shk_name_is_subdomain(shk_sv(name)))
		return false;
	group->api = label ? SHK_GROUP_API_COSCHEDULING : SHK_GROUP_API_VOLCANO;
	set_name(arena, label ? "coscheduling/" : "volcano/", label ? label : name, group);
	return true;
}

/* The launcher of an MPIJob belongs to a Job, so only its labels name the MPIJob. */
static bool read_kubeflow_job(struct shk_arena *arena, const struct controller *controller,
			      const struct shk_pod *pod, struct shk_pod_group *group)
{
	static const char *const kinds[] = {"JAXJob",     "MPIJob", "MXJob",     "PaddleJob",
					    "PyTorchJob", "TFJob",  "XGBoostJob"};
	struct controller job = {"MPIJob", NULL, NULL};

	if (shk_str_equals(label_of(pod, KUBEFLOW_PREFIX "operator-name"), "mpi-operator"))
		job.name = label_of(pod, KUBEFLOW_PREFIX "job-name");
	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (shk_str_equals(controller->kind, kinds[i]))
			job = *controller;
	}
	if (job.name)
		set_name(arena, "kubeflow/", shk_arena_printf(arena, "%s/%s", job.kind, job.name),
			 group);
	return job.name != NULL;
}

/* A restart creates new Jobs while the old pods may still run. */
const char *job_set_key(struct shk_arena *arena, const struct shk_labels *labels)
{
	const char *name = label_in(labels, JOB_SET_PREFIX "jobset-name");
	const char *attempt = label_in(labels, JOB_SET_PREFIX "restart-attempt");

	return name ? shk_arena_printf(arena, "attempt/%s/JobSet/%s", attempt ? attempt : "0", name)
		    : NULL;
}

static bool read_job_set(struct shk_arena *arena, const struct shk_pod *pod,
			 struct shk_pod_group *group)
{
	const char *key = job_set_key(arena, &pod->labels);

	if (!key)
		return false;
	group->key = key;
	group->name = strchr(key + strlen("attempt/"), '/') + 1;
	return true;
}

/* The subdomain gives the pods DNS names, which only pods that talk to each other need. */
static bool read_indexed_job(struct shk_arena *arena, const struct group_draft *draft,
			     struct shk_pod_group *group)
{
	if (json_string_length(json_object_get(draft->spec, "subdomain")) == 0 ||
	    !draft->annotations.job_index || !shk_str_equals(draft->controller.kind, "Job"))
		return false;
	group->name = shk_arena_printf(arena, "Job/%s", draft->controller.name);
	group->key =
	    shk_arena_printf(arena, "indexed/%s", controller_id(arena, &draft->controller));
	return true;
}

static bool has_container(const json_t *spec, const char *name)
{
	const json_t *containers = json_object_get(spec, "containers");

	for (size_t i = 0; i < json_array_size(containers); i++) {
		if (shk_str_equals(member_text(json_array_get(containers, i), "name"), name))
			return true;
	}
	return false;
}

/* Only the workers of a multi-host replica have its label. */
static bool read_ray(struct shk_arena *arena, const struct group_draft *draft,
		     const struct shk_pod *pod, struct shk_pod_group *group)
{
	const char *cluster = label_of(pod, "ray.io/cluster");
	const char *replica = label_of(pod, "ray.io/worker-group-replica-name");

	if (!cluster)
		return false;
	set_name(arena, "ray/",
		 shk_arena_printf(arena, "RayCluster/%s%s%s", cluster, replica ? "/" : "",
				  replica ? replica : ""),
		 group);
	group->has_autoscaler = shk_str_equals(label_of(pod, "ray.io/node-type"), "head") &&
				has_container(draft->spec, "autoscaler");
	return true;
}

static bool infer(struct shk_arena *arena, const struct group_draft *draft,
		  const struct shk_pod *pod, struct shk_pod_group *group)
{
	group->size = SHK_GROUP_SIZE_INFERRED;
	if (read_replica(arena, draft, pod, group))
		group->inferred_from = SHK_GROUP_LEADER_WORKER_SET;
	else if (read_pod_group(arena, &draft->annotations, pod, group))
		group->inferred_from = SHK_GROUP_POD_GROUP;
	else if (read_kubeflow_job(arena, &draft->controller, pod, group))
		group->inferred_from = SHK_GROUP_KUBEFLOW_JOB;
	else if (read_job_set(arena, pod, group))
		group->inferred_from = SHK_GROUP_JOB_SET;
	else if (read_indexed_job(arena, draft, group))
		group->inferred_from = SHK_GROUP_INDEXED_JOB;
	else if (read_ray(arena, draft, pod, group))
		group->inferred_from = SHK_GROUP_RAY;
	return group->inferred_from != SHK_GROUP_DECLARED;
}

/* --- torchrun -------------------------------------------------------------------------------- */

/* Of equal names the last one counts. One that refers to another variable is not literal. */
const char *pod_spec_nnodes(const json_t *spec)
{
	const json_t *containers = json_object_get(spec, "containers");
	const char *value = NULL;

	for (size_t i = 0; i < json_array_size(containers) && !value; i++) {
		const json_t *env = json_object_get(json_array_get(containers, i), "env");

		for (size_t k = 0; k < json_array_size(env); k++) {
			if (shk_str_equals(member_text(json_array_get(env, k), "name"), NNODES_KEY))
				value = member_text(json_array_get(env, k), "value");
		}
		value = value && !strstr(value, "$(") ? value : NULL;
	}
	return value;
}

/* A StatefulSet may create each pod only once the previous one runs. */
static void read_nnodes(const struct group_draft *draft, struct shk_pod_group *group)
{
	const char *text = pod_spec_nnodes(draft->spec);
	int32_t least;
	int32_t most;

	if (!text || shk_str_equals(draft->controller.kind, "StatefulSet"))
		return;
	least = most = take_count(&text);
	if (*text == ':') {
		text++;
		most = take_count(&text);
	}
	group->has_invalid_nnodes =
	    *text != '\0' || least < 1 || least > most || least > SHK_GROUP_SIZE_MAX;
	group->min_nodes = group->has_invalid_nnodes ? 0 : least;
	group->max_nodes = group->has_invalid_nnodes ? 0 : most;
}

/* --- the whole ------------------------------------------------------------------------------- */

void pod_group_read(struct shk_arena *arena, const struct group_draft *draft, struct shk_pod *pod)
{
	const struct group_annotations *annotations = &draft->annotations;
	struct shk_pod_group group = {.key = "", .name = ""};
	bool is_single = false;

	if (annotations->size || shk_labels_get(&pod->labels, NAME_LABEL))
		read_own(arena, draft, pod, &group);
	else if (draft->native_name)
		read_native(arena, draft->native_name, &group);
	else if (is_kueue_group(annotations, pod))
		read_kueue(arena, annotations, pod, &group);
	else if (!infer(arena, draft, pod, &group))
		is_single = true;
	if (is_single && !annotations->topology)
		return;
	if (is_single) {
		group.size = 0;
		group.fault = "annotation " GROUP_TOPOLOGY_KEY " needs " GROUP_SIZE_KEY;
	}
	if (annotations->topology)
		read_topology(arena, annotations->topology, &group);
	read_nnodes(draft, &group);
	group.is_of_job = shk_str_equals(draft->controller.kind, "Job");
	group.is_of_deployment =
	    shk_str_equals(draft->controller.kind, "ReplicaSet") ||
	    shk_str_equals(draft->controller.kind, "Deployment"); /* in a manifest */
	group.is_exclusive = annotations->exclusive && !annotations->node_selector;

	struct shk_pod_group *copy = SHK_NEW(arena, struct shk_pod_group);

	*copy = group;
	copy->controller = controller_id(arena, &draft->controller);
	pod->group = copy;
}
