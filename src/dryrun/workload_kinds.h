/* workload_kinds.h - where each kind of workload keeps its pod templates. Private to dryrun.
 *
 * A path is keys joined by dots; "" is the value itself. */
#ifndef SHIKIRI_DRYRUN_WORKLOAD_KINDS_H
#define SHIKIRI_DRYRUN_WORKLOAD_KINDS_H

#include "wire/fields.h"

#define MAX_POD_SETS 4
#define MAX_FACTORS  2

/* A factor of a number of pods. A path may be NULL. */
struct pod_factor {
	const char *path;
	bool defaults_to_zero; /* otherwise an absent value is 1 */
	const char *at_least;
	const char *at_most;
	const char *divided_by;
	bool scales_from_zero; /* 0 counts as 1: the first request starts a pod */
	bool excludes_leader;  /* one less */
};

/* Pods of one template. The other paths start at path. */
struct pod_set {
	const char *path;
	bool is_repeated;      /* path is a list or a map of such sets */
	bool is_optional;      /* no template means no pods */
	const char *role;      /* part of the pods' names; in a map it is the key */
	const char *role_path; /* where an item of a list has its role */
	const char *template;
	const char *fallback; /* the template to use if that one is absent */
	bool is_pod_spec;     /* the template is a bare PodSpec */
	struct pod_factor count[MAX_FACTORS];
};

struct expansion;

/* Completes a copy of the object as its controller would, before the paths are applied. */
typedef enum shk_status workload_defaulter(const struct spot *spot, json_t *object,
					   struct expansion *expansion);

struct workload_kind {
	const char *group; /* "" is the core group */
	const char *kind;
	struct pod_set sets[MAX_POD_SETS];
	bool is_per_node;
	workload_defaulter *set_defaults;
	const char *unsupported; /* a path that adds pods which the sets do not cover */
};

/* A kind whose operator gives every pod GPUs, whether or not the object says how many. */
struct gpu_kind {
	const char *group;
	const char *kind;
	bool is_opt_in; /* an item of its list runs only with "enabled: true" */
};

const struct gpu_kind *gpu_kind_find(const char *group, const char *kind); /* or NULL */

/* NULL if the kind is not in the table. group NULL matches any. */
const struct workload_kind *workload_kind_find(const char *group, const char *kind);
/* The known kind that differs from this one only in letter case, or NULL. */
const char *workload_kind_respell(const char *group, const char *kind);
/* Whether objects of the kind are known to create no pods, even if they name GPUs. */
bool workload_kind_is_passive(const char *kind);
/* Whether the API group is defined outside Kubernetes. group may be NULL. */
bool is_custom_group(const char *group);

/* workload_wrappers.c */

/* If the current object stands for other manifests, says how to render them; otherwise NULL.
 * Moves the object to the namespace that it deploys to, where the caller has permissions. */
const char *wrapper_refusal(struct expansion *x);
bool is_kustomization(const json_t *value);
bool is_chart_metadata(const json_t *value); /* Chart.yaml */

/* workload_defaults.c */

/* Marks the replicated job of a TrainJob to which the operator adds PET_NNODES. */
#define RUNS_TORCHRUN "shikiriRunsTorchrun"

workload_defaulter default_inference_service;
workload_defaulter default_knative_service;
workload_defaulter default_llm_inference_service;
workload_defaulter default_train_job;
workload_defaulter default_volcano_job;
/* Indexes the current object by its model formats if it is a runtime of KServe. */
void index_model_formats(struct expansion *x);

#endif
