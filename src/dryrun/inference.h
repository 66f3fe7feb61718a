/* inference.h - the pods of an unknown kind, inferred from its structure. Private to dryrun.
 *
 * A pod is a pod spec, an object that holds resources, or a VM size. The replicas on its path
 * multiply. Anything else that may change the number of pods or GPUs makes the object invalid. */
#ifndef SHIKIRI_DRYRUN_INFERENCE_H
#define SHIKIRI_DRYRUN_INFERENCE_H

#include "expansion.h"

#define N_POD_FIELDS 13

/* A value in the current object, and what its ancestors say about the pods below it. */
struct scope {
	const struct spot *spot;
	const json_t *value;
	const json_t *metadata; /* of the enclosing pod template, or NULL */
	const char *key;        /* of the value, or of its list */
	const char *role;       /* or NULL */
	int64_t count;
	int64_t copies;           /* No replicas further down can override this factor of count. */
	bool is_counted;          /* the path states a number of replicas */
	const struct spot *step;  /* a list or kind that needs such a number; or NULL */
	const struct spot *doubt; /* a field on the path that cannot be interpreted; or NULL */
	json_t *pod_fields[N_POD_FIELDS]; /* the nearest nodeSelector, tolerations and so on */
};

/* What is known about the GPU pods found so far. */
struct counts {
	int64_t least;   /* the smallest number in a group */
	bool is_assumed; /* a group has no stated number, so it may be anywhere in the object */
};

/* --- inference.c ----------------------------------------------------------------------------- */

/* Expands the current object. path is where it requests GPUs, or NULL if its kind implies them. */
enum shk_status infer_pods(const char *path, struct expansion *x);

/* --- inference_counts.c: how many pods ------------------------------------------------------- */

/* Applies the replicas and the kind of scope's object. */
void scope_count(struct scope *scope);
/* Applies a count that stands beside a role's template, as workerReplicas does beside
 * workerTemplate. Returns whether the member is such a template. */
bool scope_count_member(struct scope *member, const struct scope *parent);
/* The object that describes the VMs of scope's object, or NULL. Applies their number. */
const json_t *scope_count_machines(struct scope *scope, const struct spot **ret_spot);
/* Whether the VMs of the kind are nodes or servers, which stand for no pods. */
bool kind_creates_machines(const char *kind);
/* Whether a member of object, which holds no pods itself, may change the number of pods. An
 * autoscaler's minimum does not if it is at most counts.least. */
bool changes_count(const struct spot *spot, const json_t *object, const char *key,
		   struct counts counts);
/* Whether the items of such a list run together, unlike the steps of a workflow. */
bool is_role_list(const char *key);

/* --- inference_specs.c: what a pod looks like ------------------------------------------------ */

void scope_inherit(struct scope *scope, const json_t *object);
/* From members such as podTemplate. One that has containers, or is a whole object, may describe
 * other pods. */
void scope_inherit_overlays(struct scope *scope, bool with_containers);
void scope_select_nodes(struct scope *scope, json_t *node_selector); /* which may be NULL */
bool is_pod_field(const char *key);
/* Whether the key holds a partial pod spec that is merged with resources beside it. */
bool is_pod_overlay(const char *key);
/* Whether a partial pod template or pod spec restricts where or when its pods run. */
bool sets_placement(const json_t *patch);
/* Whether the object requests devices in resources or in a list of claims. */
bool holds_devices(const json_t *object);

/* These return a new pod spec, with labels and annotations among its fields; NULL if memory ran
 * out. A request that cannot be translated sets scope->doubt. */
json_t *spec_from_template(struct scope *scope, struct expansion *x);
json_t *spec_from_resources(struct scope *scope, struct expansion *x);
json_t *spec_from_machine(struct scope *scope, int n_gpus, struct expansion *x);
/* Whether a result of spec_from_resources has a claim, or a limit of NVIDIA's device plugin. */
bool spec_has_gpus(const json_t *spec);

const struct spot *spot_new_key(const struct spot *above, const char *key);

#endif
