/* owner.c - the workload that controls a pod, from its ownerReferences and labels. */
#include "objects.h"

#include <string.h>

#include "shikiri/base/names.h"

#define MOST_OWNERS         ((size_t)16)
#define LONGEST_API_VERSION ((size_t)317)

struct reference_draft {
	struct shk_owner owner;
	const char *api_version;
	const char *uid;
	bool is_controller;
};

struct references_draft {
	const struct reference_draft *items;
	size_t n;
};

static const struct field reference_fields[] = {
    {.key = "apiVersion",
     .read = read_text,
     .offset = offsetof(struct reference_draft, api_version)},
    {.key = "kind",
     .read = read_text,
     .offset = offsetof(struct reference_draft, owner.kind),
     .is_required = true},
    {.key = "name",
     .read = read_text,
     .offset = offsetof(struct reference_draft, owner.name),
     .rule = &text_subdomain,
     .is_required = true},
    {.key = "uid", .read = read_text, .offset = offsetof(struct reference_draft, uid)},
    {.key = "controller",
     .read = read_bool,
     .offset = offsetof(struct reference_draft, is_controller)},
};

static const struct shape reference_shape = {SHAPE_FIELDS(reference_fields)};
static const struct list_rule reference_list = {sizeof(struct reference_draft), &reference_shape};

static const struct field owner_fields[] = {
    {.key = "ownerReferences",
     .read = read_list,
     .offset = offsetof(struct references_draft, items),
     .count = offsetof(struct references_draft, n),
     .most = MOST_OWNERS,
     .rule = &reference_list},
};

const struct shape pod_owner_shape = {SHAPE_FIELDS(owner_fields)};

/* Operators that create built-in workloads and label their pods with the custom resource's name. */
static const struct {
	const char *label;
	const char *kind;
	const char *group;
} operators[] = {
    {"serving.kserve.io/inferenceservice", "InferenceService", "serving.kserve.io"},
    {"leaderworkerset.sigs.k8s.io/name", "LeaderWorkerSet", "leaderworkerset.x-k8s.io"},
    {"jobset.sigs.k8s.io/jobset-name", "JobSet", "jobset.x-k8s.io"},
    {"notebook-name", "Notebook", "kubeflow.org"},
};

/* NULL for the groups of Kubernetes' own workloads, which have no dot. */
static const char *custom_group(struct shk_arena *arena, const char *api_version)
{
	const struct shk_sv group = {api_version, api_version ? strcspn(api_version, "/") : 0};

	if (group.len == 0 || !memchr(group.data, '.', group.len) || !shk_name_is_subdomain(group))
		return NULL;
	return shk_arena_strndup(arena, group.data, group.len);
}

static struct shk_owner top_owner(struct shk_arena *arena, const struct reference_draft *controller,
				  const struct shk_labels *labels)
{
	struct shk_owner owner = controller->owner;
	const char *dash = strrchr(owner.name, '-');

	for (size_t i = 0; i < sizeof operators / sizeof operators[0]; i++) {
		const char *name = shk_labels_get(labels, operators[i].label);

		if (name && shk_name_is_subdomain(shk_sv(name)))
			return (struct shk_owner){operators[i].kind, name, operators[i].group};
	}
	owner.group = custom_group(arena, controller->api_version);
	/* Deployments and Argo Rollouts name their ReplicaSets <name>-<template hash>. */
	if (strcmp(owner.kind, "ReplicaSet") != 0 || !dash)
		return owner;

	const char *parent = shk_arena_strndup(arena, owner.name, (size_t)(dash - owner.name));

	if (shk_str_equals(dash + 1, shk_labels_get(labels, "pod-template-hash")))
		return (struct shk_owner){"Deployment", parent, owner.group};
	if (shk_str_equals(dash + 1, shk_labels_get(labels, "rollouts-pod-template-hash")))
		return (struct shk_owner){"Rollout", parent, "argoproj.io"};
	return owner;
}

/* NULL unless an event could refer to it. */
static const struct shk_controller *keep_controller(struct shk_arena *arena,
						    const struct controller *controller,
						    const char *api_version)
{
	struct shk_controller *kept;

	if (!controller->uid || !api_version || strlen(api_version) > LONGEST_API_VERSION)
		return NULL;
	kept = SHK_NEW(arena, struct shk_controller);
	*kept = (struct shk_controller){api_version, controller->kind, controller->name,
					controller->uid};
	return kept;
}

struct controller owner_read(struct shk_arena *arena, const json_t *value, struct shk_pod *pod)
{
	const json_t *metadata = json_object_get(value, "metadata");
	struct references_draft references = {.items = NULL};
	struct controller controller = {.kind = NULL};
	struct shk_error unused;
	struct spot root = spot_root(arena, &unused);

	if (!json_is_object(metadata) ||
	    decode_object(&root, metadata, &pod_owner_shape, &references))
		return controller;
	for (size_t i = 0; i < references.n; i++) {
		const struct reference_draft *reference = &references.items[i];

		/* The API server accepts any text as a kind, even control characters. */
		if (!reference->is_controller ||
		    !shk_name_is_label_value(shk_sv(reference->owner.kind)))
			continue;
		pod->owner = top_owner(arena, reference, &pod->labels);
		controller =
		    (struct controller){reference->owner.kind, reference->owner.name, NULL};
		if (reference->uid && shk_name_is_uid(shk_sv(reference->uid)))
			controller.uid = reference->uid;
		pod->owner_id = (struct shk_workload_id){
		    .hash = controller.uid ? shk_str_hash(controller.uid) : 0,
		    .is_own = strcmp(pod->owner.kind, controller.kind) == 0,
		};
		if (!pod->node_name)
			pod->controller =
			    keep_controller(arena, &controller, reference->api_version);
	}
	return controller;
}
