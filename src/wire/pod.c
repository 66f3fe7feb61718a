#include "objects.h"

#include <stdio.h>
#include <string.h>

#include "pod_draft.h"
#include "shikiri/base/names.h"
#include "tree.h"

#define DEFAULT_GRACE_S   INT64_C(30)
#define LONGEST_SCHEDULER 253

static enum shk_status read_priority(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	struct spec_draft *spec = target;

	spec->has_priority = true;
	return read_int(spot, field, value, target);
}

static enum shk_status read_presence(const struct spot *, const struct field *field, const json_t *,
				     void *target)
{
	bool *is_present = field_at(field, target);

	*is_present = true;
	return SHK_OK;
}

/* Kubelet's CPU, memory and device managers all reject with UnexpectedAdmissionError. These words
 * mark the errors of the device manager, which also passes on those of the device plugin. */
static const char *const device_errors[] = {
    "device",   "Device Plugin",       "rpc error",
    "endpoint", "allocation response", "allocated less resources"};

static enum shk_status read_blame(const struct spot *, const struct field *field,
				  const json_t *value, void *target)
{
	const char *message = json_string_value(value);
	bool *blames_devices = field_at(field, target);

	for (size_t i = 0; message && i < sizeof device_errors / sizeof device_errors[0]; i++)
		*blames_devices = *blames_devices || strstr(message, device_errors[i]);
	return SHK_OK;
}

static enum shk_status read_phase(const struct spot *spot, const struct field *field,
				  const json_t *value, void *target)
{
	enum shk_phase *phase = field_at(field, target);

	if (!json_is_string(value))
		return spot_fail(spot, "not a string");
	*phase = shk_phase_parse(json_string_value(value));
	return SHK_OK;
}

static const struct field resources_fields[] = {
    {.key = "requests", .read = read_members, .offset = offsetof(struct resources_draft, requests)},
    {.key = "limits", .read = read_members, .offset = offsetof(struct resources_draft, limits)},
};

static const struct shape resources_shape = {SHAPE_FIELDS(resources_fields)};

static enum shk_status read_probe(const struct spot *spot, const struct field *field,
				  const json_t *value, void *target)
{
	struct probe_draft *probe = field_at(field, target);

	probe->is_set = true;
	return read_object(spot, field, value, target);
}

static const struct field probe_fields[] = {
    {.key = "terminationGracePeriodSeconds",
     .read = read_grace,
     .offset = offsetof(struct probe_draft, grace_s)},
};

static const struct shape probe_shape = {SHAPE_FIELDS(probe_fields)};

static const struct field lifecycle_fields[] = {
    {.key = "postStart",
     .read = read_presence,
     .offset = offsetof(struct container_draft, has_post_start)},
};

static const struct shape lifecycle_shape = {SHAPE_FIELDS(lifecycle_fields)};

static const struct field container_fields[] = {
    {.key = "livenessProbe",
     .read = read_probe,
     .offset = offsetof(struct container_draft, liveness),
     .rule = &probe_shape},
    {.key = "startupProbe",
     .read = read_probe,
     .offset = offsetof(struct container_draft, startup),
     .rule = &probe_shape},
    {.key = "lifecycle", .read = read_object, .rule = &lifecycle_shape},
    {.key = "name", .read = read_text, .offset = offsetof(struct container_draft, name)},
    {.key = "env", .read = read_last_match, .rule = "\"" NNODES_KEY "\""},
    {.key = "ports", .read = read_later, .rule = &ports_shape},
    {.key = "restartPolicy",
     .read = read_text,
     .offset = offsetof(struct container_draft, restart_policy)},
    {.key = "resources",
     .read = read_object,
     .offset = offsetof(struct container_draft, resources),
     .rule = &resources_shape},
};

static const struct shape container_shape = {SHAPE_FIELDS(container_fields)};
static const struct list_rule container_list = {sizeof(struct container_draft), &container_shape};

static const struct field pod_claim_fields[] = {
    {.key = "name", .read = read_text, .offset = offsetof(struct pod_claim_draft, name)},
    {.key = "resourceClaimName",
     .read = read_text,
     .offset = offsetof(struct pod_claim_draft, claim)},
    {.key = "resourceClaimTemplateName",
     .read = read_text,
     .offset = offsetof(struct pod_claim_draft, template)},
};

static const struct shape pod_claim_shape = {SHAPE_FIELDS(pod_claim_fields)};
static const struct list_rule pod_claim_list = {sizeof(struct pod_claim_draft), &pod_claim_shape};

static const struct field gate_fields[] = {
    {.key = "name", .read = read_text, .offset = offsetof(struct gate_draft, name)},
};

static const struct shape gate_shape = {SHAPE_FIELDS(gate_fields)};
static const struct list_rule gate_list = {sizeof(struct gate_draft), &gate_shape};

static const struct field scheduling_group_fields[] = {
    {.key = "podGroupName", .read = read_text, .offset = offsetof(struct spec_draft, pod_group)},
};

static const struct shape scheduling_group_shape = {SHAPE_FIELDS(scheduling_group_fields)};

static const struct field spec_fields[] = {
    {.key = "nodeName", .read = read_text, .offset = offsetof(struct spec_draft, node_name)},
    {.key = "schedulerName",
     .read = read_text,
     .offset = offsetof(struct spec_draft, scheduler_name)},
    {.key = "priorityClassName",
     .read = read_text,
     .offset = offsetof(struct spec_draft, priority_class)},
    {.key = "priority",
     .read = read_priority,
     .offset = offsetof(struct spec_draft, priority),
     .min = INT32_MIN,
     .max = INT32_MAX},
    {.key = "preemptionPolicy",
     .read = read_text,
     .offset = offsetof(struct spec_draft, preemption_policy)},
    {.key = "restartPolicy",
     .read = read_text,
     .offset = offsetof(struct spec_draft, restart_policy)},
    {.key = "schedulingGroup", .read = read_object, .rule = &scheduling_group_shape},
    {.key = "subdomain", .read = read_ignored}, /* pod_group_read looks at it */
    {.key = "nodeSelector", .read = read_later, .rule = &placement_shape},
    {.key = "affinity", .read = read_later, .rule = &placement_shape},
    {.key = "topologySpreadConstraints", .read = read_later, .rule = &pod_terms_shape},
    {.key = "hostNetwork", .read = read_raw, .offset = offsetof(struct spec_draft, host_network)},
    {.key = "tolerations", .read = read_later, .rule = &placement_shape},
    {.key = "terminationGracePeriodSeconds",
     .read = read_grace,
     .offset = offsetof(struct spec_draft, grace_s)},
    {.key = "activeDeadlineSeconds",
     .read = read_grace,
     .offset = offsetof(struct spec_draft, deadline_s)},
    {.key = "schedulingGates",
     .read = read_list,
     .offset = offsetof(struct spec_draft, gates),
     .count = offsetof(struct spec_draft, n_gates),
     .rule = &gate_list},
    {.key = "resourceClaims",
     .read = read_list,
     .offset = offsetof(struct spec_draft, claims),
     .count = offsetof(struct spec_draft, n_claims),
     .rule = &pod_claim_list},
    {.key = "volumes",
     .read = read_list,
     .offset = offsetof(struct spec_draft, volumes),
     .count = offsetof(struct spec_draft, n_volumes),
     .rule = &pod_volume_list},
    {.key = "overhead", .read = read_members, .offset = offsetof(struct spec_draft, overhead)},
    {.key = "resources",
     .read = read_object,
     .offset = offsetof(struct spec_draft, resources),
     .rule = &resources_shape},
    {.key = "containers",
     .read = read_list,
     .offset = offsetof(struct spec_draft, containers),
     .count = offsetof(struct spec_draft, n_containers),
     .rule = &container_list},
    {.key = "initContainers",
     .read = read_list,
     .offset = offsetof(struct spec_draft, init_containers),
     .count = offsetof(struct spec_draft, n_init_containers),
     .rule = &container_list},
};

static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields)};

static const struct field device_claim_fields[] = {
    {.key = "resourceClaimName",
     .read = read_text,
     .offset = offsetof(struct status_draft, device_claim)},
};

static const struct shape device_claim_shape = {SHAPE_FIELDS(device_claim_fields)};

/* Only bills use it, so a malformed time does not make the pod unreadable. */
static enum shk_status read_finish(const struct spot *, const struct field *field,
				   const json_t *value, void *target)
{
	int64_t *finished_s = field_at(field, target);

	*finished_s = time_or_zero(value);
	return SHK_OK;
}

/* Releases of kubelet add reasons for failures, so this lists the others. */
static enum shk_status read_reason(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	const char *reason = json_string_value(value);
	struct size_draft *container = field_at(field, target);

	if (!reason || !*reason || strcmp(reason, "Completed") == 0)
		return SHK_OK;
	reason = shk_name_is_label_value(shk_sv(reason)) ? shk_arena_strdup(spot->arena, reason)
							 : "Error";
	if (strcmp(reason, "ContainerCreating") == 0 || strcmp(reason, "PodInitializing") == 0)
		container->setup = reason;
	else
		container->failure = reason;
	return SHK_OK;
}

static const struct field waiting_fields[] = {
    {.key = "reason", .read = read_reason},
};

static const struct shape waiting_shape = {SHAPE_FIELDS(waiting_fields)};

static const struct field terminated_fields[] = {
    {.key = "reason", .read = read_reason},
    {.key = "finishedAt", .read = read_finish, .offset = offsetof(struct size_draft, finished_s)},
};

static const struct shape terminated_shape = {SHAPE_FIELDS(terminated_fields)};

static const struct field container_state_fields[] = {
    {.key = "waiting", .read = read_object, .rule = &waiting_shape},
    {.key = "running", .read = read_presence, .offset = offsetof(struct size_draft, is_running)},
    {.key = "terminated", .read = read_object, .rule = &terminated_shape},
};

static const struct shape container_state_shape = {SHAPE_FIELDS(container_state_fields)};

static const struct field container_status_fields[] = {
    {.key = "name",
     .read = read_text,
     .offset = offsetof(struct size_draft, name),
     .fills_no_item = true},
    {.key = "resources",
     .read = read_object,
     .offset = offsetof(struct size_draft, resources),
     .rule = &resources_shape},
    {.key = "allocatedResources",
     .read = read_members,
     .offset = offsetof(struct size_draft, allocated)},
    {.key = "state", .read = read_object, .rule = &container_state_shape},
};

static const struct shape container_status_shape = {SHAPE_FIELDS(container_status_fields),
						    .items = ITEMS_FILLED};
static const struct list_rule container_status_list = {sizeof(struct size_draft),
						       &container_status_shape};

static const struct field status_fields[] = {
    {.key = "containerStatuses",
     .read = read_list,
     .offset = offsetof(struct status_draft, containers),
     .count = offsetof(struct status_draft, n_containers),
     .rule = &container_status_list},
    {.key = "initContainerStatuses",
     .read = read_list,
     .offset = offsetof(struct status_draft, init_containers),
     .count = offsetof(struct status_draft, n_init_containers),
     .rule = &container_status_list},
    {.key = "resources",
     .read = read_object,
     .offset = offsetof(struct status_draft, size.resources),
     .rule = &resources_shape},
    {.key = "allocatedResources",
     .read = read_members,
     .offset = offsetof(struct status_draft, size.allocated)},
    {.key = "resourceClaimStatuses",
     .read = read_list,
     .offset = offsetof(struct status_draft, claims),
     .count = offsetof(struct status_draft, n_claims),
     .rule = &pod_claim_list},
    {.key = "extendedResourceClaimStatus", .read = read_object, .rule = &device_claim_shape},
    {.key = "phase", .read = read_phase, .offset = offsetof(struct status_draft, phase)},
    {.key = "podIP", .read = read_text, .offset = offsetof(struct status_draft, ip)},
    {.key = "reason", .read = read_text, .offset = offsetof(struct status_draft, reason)},
    {.key = "nominatedNodeName",
     .read = read_text,
     .offset = offsetof(struct status_draft, nominated_node)},
    {.key = "startTime", .read = read_time, .offset = offsetof(struct status_draft, started_s)},
    {.key = "message", .read = read_blame, .offset = offsetof(struct status_draft, blames_devices)},
    {.key = "conditions", .read = read_later, .rule = &pod_saying_shape},
};

static const struct shape status_shape = {SHAPE_FIELDS(status_fields)};

static const struct field pod_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct pod_draft, meta),
     .rule = &pod_meta_shape},
    {.key = "spec",
     .read = read_object,
     .offset = offsetof(struct pod_draft, spec),
     .rule = &spec_shape},
    {.key = "status",
     .read = read_object,
     .offset = offsetof(struct pod_draft, status),
     .rule = &status_shape},
};

const struct shape shk_pod_shape = {SHAPE_FIELDS(pod_fields)};

/* --- the whole pod ------------------------------------------------------------------------ */

static bool is_resize_infeasible(const json_t *status)
{
	const json_t *conditions = json_object_get(status, "conditions");

	for (size_t i = 0; i < json_array_size(conditions); i++) {
		const json_t *condition = json_array_get(conditions, i);

		if (shk_str_equals(member_text(condition, "type"), "PodResizePending"))
			return shk_str_equals(member_text(condition, "reason"), "Infeasible");
	}
	return false;
}

static const char *not_empty(const char *text)
{
	return text && text[0] ? text : NULL;
}

/* The API server takes any text here, as long as the pod may be; no scheduler has such a name. */
static const char *scheduler_name(const char *name)
{
	return name && strlen(name) > LONGEST_SCHEDULER ? "(too long)" : not_empty(name);
}

static void lengthen_grace(struct shk_pod *pod, int64_t grace_s)
{
	if (grace_s > pod->grace_s)
		pod->grace_s = grace_s;
}

static void fill_container_stops(const struct container_draft *containers, size_t n,
				 struct shk_pod *pod)
{
	for (size_t i = 0; i < n; i++) {
		const struct container_draft *container = &containers[i];

		lengthen_grace(pod, container->liveness.grace_s);
		lengthen_grace(pod, container->startup.grace_s);
		pod->has_post_start |= container->has_post_start;
		if (container->liveness.is_set || container->startup.is_set ||
		    container->has_post_start || container->restart_policy)
			pod->stops_by_deletion = false;
	}
}

/* Whether the spec changed after the bind. Earlier changes, such as the removal of a scheduling
 * gate, raise the generation too, so the Binding records it. Deletion raises it once more. */
static bool was_edited(const struct object_meta *meta)
{
	char generation[24];

	if (meta->generation <= (meta->deleting ? 2 : 1))
		return false;
	(void)snprintf(generation, sizeof generation, "%lld",
		       (long long)meta->generation - (meta->deleting ? 1 : 0));
	return !shk_str_equals(json_string_value(meta->bound_generation), generation);
}

/* kubelet also stops containers without a deletion: for a failed probe or hook, a deadline, a new
 * image or size, and sidecars after the main containers. The pod's status does not show that in
 * time. The admission policy shikiri-pods has the same list. */
static void fill_stops(const struct pod_draft *draft, struct shk_pod *pod)
{
	const struct object_meta *meta = &draft->meta;
	const struct spec_draft *spec = &draft->spec;
	/* One container runs while kubelet pulls the next one's image, and stops nothing. */
	bool may_pull = draft->status.phase == SHK_PHASE_PENDING && spec->n_containers > 1;

	pod->deadline_s = spec->deadline_s;
	pod->grace_s = spec->grace_s;
	lengthen_grace(pod, meta->grace_s);
	pod->deletion_grace_s = meta->grace_s;
	pod->stops_by_deletion = spec->deadline_s == 0 && !was_edited(meta) && !may_pull;
	fill_container_stops(spec->init_containers, spec->n_init_containers, pod);
	fill_container_stops(spec->containers, spec->n_containers, pod);
}

/* By name; NULL: none was needed, so none was made. */
static const char *claim_name(struct shk_arena *arena, const struct status_draft *status,
			      const struct pod_claim_draft *claim)
{
	if (claim->claim)
		return claim->claim;
	for (size_t i = 0; i < status->n_claims && i < SHK_CLAIMS_KEPT; i++) {
		if (shk_str_equals(status->claims[i].name, claim->name))
			return status->claims[i].claim;
	}
	return shk_arena_printf(arena, "template/%s", claim->template ? claim->template : "");
}

static bool has_claim(const struct shk_pod *pod, const char *const *claims, const char *name)
{
	size_t i = 0;

	while (i < pod->n_claims && strcmp(claims[i], name) != 0)
		i++;
	return i < pod->n_claims;
}

/* One that has several names in the pod is there once. */
static void fill_claims(struct shk_arena *arena, const struct pod_draft *draft, struct shk_pod *pod)
{
	const struct spec_draft *spec = &draft->spec;
	const char **claims = SHK_NEW_ARRAY(arena, spec->n_claims, const char *);

	pod->has_own_claims = spec->n_claims > 0;
	for (size_t i = 0; i < spec->n_claims && i < SHK_CLAIMS_KEPT; i++) {
		const char *name = claim_name(arena, &draft->status, &spec->claims[i]);

		pod->has_own_claims = pod->has_own_claims && !spec->claims[i].claim;
		if (name && (spec->claims[i].template || !has_claim(pod, claims, name)))
			claims[pod->n_claims++] = name;
	}
	pod->claims = claims;
	pod->has_more_needs = pod->has_more_needs || spec->n_claims > SHK_CLAIMS_KEPT;
}

static void fill_gates(const struct spec_draft *spec, struct shk_pod *pod)
{
	for (size_t i = 0; i < spec->n_gates; i++) {
		if (shk_str_equals(spec->gates[i].name, SHK_QUOTA_GATE))
			pod->has_quota_gate = true;
		else if (!pod->gate)
			pod->gate = not_empty(spec->gates[i].name);
	}
	if (pod->has_quota_gate && !pod->gate)
		pod->gate = SHK_QUOTA_GATE;
}

/* kubelet reports no failure in the status if it cannot set up a volume, a network or a DRA device.
 * All containers then keep waiting to be created. */
static void fill_container_states(const struct status_draft *status, struct shk_pod *pod)
{
	const char *setup = NULL;
	bool is_running = false;

	for (size_t i = 0; i < status->n_containers + status->n_init_containers; i++) {
		const struct size_draft *container =
		    i < status->n_containers ? &status->containers[i]
					     : &status->init_containers[i - status->n_containers];

		if (container->finished_s > pod->finished_s)
			pod->finished_s = container->finished_s;
		if (status->phase != SHK_PHASE_PENDING)
			continue;
		if (container->failure)
			pod->start_failure = container->failure;
		if (container->setup)
			setup = container->setup;
		is_running |= container->is_running;
	}
	if (!pod->start_failure && !is_running)
		pod->start_failure = setup;
}

static void fill_pod(struct shk_arena *arena, const struct pod_draft *draft, struct shk_pod *pod)
{
	const struct spec_draft *spec = &draft->spec;

	*pod = (struct shk_pod){
	    .uid = draft->meta.uid,
	    .namespace_ = draft->meta.namespace_,
	    .name = draft->meta.name,
	    .resource_version = draft->meta.resource_version,
	    .node_name = not_empty(spec->node_name),
	    .scheduler_name = scheduler_name(spec->scheduler_name),
	    .priority_class = not_empty(spec->priority_class),
	    .has_priority = spec->has_priority,
	    .priority = spec->priority,
	    .phase = draft->status.phase,
	    .phase_reason = not_empty(draft->status.reason),
	    .blames_devices = draft->status.blames_devices,
	    .deleting = draft->meta.deleting,
	    .deletion_due_s = draft->meta.deletion_due_s,
	    .gated = spec->n_gates > 0,
	    .device_claim = not_empty(draft->status.device_claim),
	    .created_s = draft->meta.created_s,
	    .generation = draft->meta.generation > 1 ? draft->meta.generation : 1,
	    .names_devices = draft->meta.devices != NULL,
	    .isolation = shk_level_parse(draft->meta.isolation),
	    .accept_shared = shk_str_equals(draft->meta.accept_shared, "true"),
	    .nominated_node = not_empty(draft->status.nominated_node),
	    .started_s = draft->status.started_s,
	    .never_preempts = shk_str_equals(spec->preemption_policy, "Never"),
	    .restarts_always = shk_str_equals(spec->restart_policy, "Always"),
	};
	pod_requests_add_up(arena, draft, pod);
	pod->ip = pod->n_needs == 0 ? not_empty(draft->status.ip) : NULL;
	fill_claims(arena, draft, pod);
	fill_gates(spec, pod);
	fill_container_states(&draft->status, pod);
	fill_stops(draft, pod);
}

enum shk_status pod_read_template(const struct spot *spot, const json_t *value,
				  const struct controller *controller, struct shk_pod *ret_pod)
{
	const json_t *spec = json_object_get(value, "spec");
	struct pod_draft draft = {.spec.grace_s = DEFAULT_GRACE_S};
	enum shk_status status = decode_object(spot, value, &shk_pod_shape, &draft);

	if (status)
		return status;
	draft.status.is_resize_infeasible = is_resize_infeasible(json_object_get(value, "status"));
	fill_pod(spot->arena, &draft, ret_pod);
	ret_pod->volumes = pod_volumes_read(spot->arena, spec);
	ret_pod->has_volumes = ret_pod->volumes || draft.spec.n_claims > 0;
	placement_read(spot->arena, value, ret_pod);
	pod_rules_read(spot->arena, value, ret_pod);

	const struct controller owner = owner_read(spot->arena, value, ret_pod);
	const struct group_draft group = {draft.meta.group, not_empty(draft.spec.pod_group),
					  controller ? *controller : owner, spec};

	pod_group_read(spot->arena, &group, ret_pod);
	return SHK_OK;
}

enum shk_status pod_read(const struct spot *spot, const json_t *value, struct shk_pod *ret_pod)
{
	return pod_read_template(spot, value, NULL, ret_pod);
}

enum shk_status pod_require_identity(const struct spot *spot, const struct shk_pod *pod)
{
	enum shk_status status = object_require(spot, "name", pod->name);

	if (!status)
		status = object_require(spot, "namespace", pod->namespace_);
	return status ? status : object_require(spot, "uid", pod->uid);
}

enum shk_status shk_pod_decode(struct shk_sv text, struct shk_arena *arena, struct shk_pod *ret_pod,
			       struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	struct shk_pod pod = {0};
	json_t *tree;
	enum shk_status status = object_parse(&root, text, "Pod", &shk_pod_shape, &tree);

	if (status)
		return status;
	status = pod_read(&root, tree, &pod);
	json_decref(tree);
	if (!status)
		status = object_require(&root, "name", pod.name);
	if (!status)
		*ret_pod = pod;
	return status;
}
