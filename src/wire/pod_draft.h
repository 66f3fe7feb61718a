/* pod_draft.h - the fields of a Pod as they are decoded, before they are added up. */
#ifndef SHIKIRI_WIRE_POD_DRAFT_H
#define SHIKIRI_WIRE_POD_DRAFT_H

#include "objects.h"

struct resources_draft {
	const json_t *requests;
	const json_t *limits;
};

/* A liveness or startup probe. When it fails, kubelet stops the container. */
struct probe_draft {
	int64_t grace_s;
	bool is_set;
};

struct container_draft {
	const char *name;
	const char *restart_policy;
	struct probe_draft liveness;
	struct probe_draft startup;
	bool has_post_start;
	struct resources_draft resources;
};

struct gate_draft {
	const char *name;
};

struct pod_claim_draft {
	const char *name;
	const char *claim;
	const char *template;
};

struct spec_draft {
	const char *node_name;
	const char *scheduler_name;
	const char *priority_class;
	int64_t priority;
	bool has_priority;
	const char *preemption_policy;
	const char *restart_policy;
	const char *pod_group;
	int64_t grace_s;
	int64_t deadline_s;
	const struct gate_draft *gates;
	size_t n_gates;
	const struct pod_claim_draft *claims;
	size_t n_claims;
	/* cppcheck-suppress unusedStructMember ; these two keep the list in the tree */
	const void *volumes;
	/* cppcheck-suppress unusedStructMember */
	size_t n_volumes;
	/* cppcheck-suppress unusedStructMember ; keeps the field in the tree, for pod_rules_read */
	const json_t *host_network;
	const json_t *overhead;
	struct resources_draft resources;
	const struct container_draft *containers;
	size_t n_containers;
	const struct container_draft *init_containers;
	size_t n_init_containers;
};

/* The size that kubelet gives a container, or the whole pod. */
struct size_draft {
	const char *name;
	struct resources_draft resources;
	const json_t *allocated;
	int64_t finished_s;  /* of a container that has terminated */
	const char *failure; /* why it waits or has terminated, unless that is normal */
	const char *setup;   /* why it waits, if kubelet has not created it yet */
	bool is_running;
};

struct status_draft {
	const struct size_draft *containers;
	size_t n_containers;
	const struct size_draft *init_containers;
	size_t n_init_containers;
	struct size_draft size;
	bool is_resize_infeasible;
	const char *ip;
	enum shk_phase phase;
	const char *reason;
	const char *nominated_node;
	int64_t started_s;
	bool blames_devices;
	const struct pod_claim_draft *claims; /* that were made from templates */
	size_t n_claims;
	const char *device_claim;
};

struct pod_draft {
	struct object_meta meta;
	struct spec_draft spec;
	struct status_draft status;
};

/* Fills in what the pod requests. */
void pod_requests_add_up(struct shk_arena *arena, const struct pod_draft *draft,
			 struct shk_pod *pod);

#endif
