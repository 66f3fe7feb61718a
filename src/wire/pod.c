#include "objects.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/core/request.h"
#include "shikiri/core/resource.h"

#include "tree.h"

#define DEFAULT_GRACE_S   INT64_C(30)
#define LONGEST_SCHEDULER 253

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

static enum shk_status read_priority(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	struct spec_draft *spec = target;

	spec->has_priority = true;
	return read_int(spot, field, value, target);
}

static enum shk_status read_presence(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	bool *is_present = field_at(field, target);

	(void)spot; /* whatever it is, it is there */
	(void)value;
	*is_present = true;
	return SHK_OK;
}

/* Kubelet's CPU, memory and device managers all reject with UnexpectedAdmissionError. These words
 * mark the errors of the device manager, which also passes on those of the device plugin. */
static const char *const device_errors[] = {
    "device",   "Device Plugin",       "rpc error",
    "endpoint", "allocation response", "allocated less resources"};

static enum shk_status read_blame(const struct spot *spot, const struct field *field,
				  const json_t *value, void *target)
{
	const char *message = json_string_value(value);
	bool *blames_devices = field_at(field, target);

	(void)spot;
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

/* --- what containers ask for --------------------------------------------------------------- */

static bool is_counted(const char *resource)
{
	return shk_resource_is_extended(resource) || shk_resource_is_huge_pages(resource);
}

static struct shk_ask make_ask(const char *resource, const json_t *request, const json_t *limit)
{
	struct shk_ask ask = {.resource = resource, .has_request = request, .has_limit = limit};

	if (shk_resource_is_huge_pages(resource)) {
		ask.has_request = ask.has_limit = true;
		ask.request = ask.limit = huge_pages_read(resource, request ? request : limit);
		return ask;
	}
	if (request)
		ask.malformed = !amount_read(request, &ask.request);
	if (limit)
		ask.malformed = !amount_read(limit, &ask.limit) || ask.malformed;
	return ask;
}

/* A request and a limit of one resource are one ask. Names are borrowed from the tree. */
static size_t make_asks(struct shk_arena *arena, const json_t *requests, const json_t *limits,
			const struct shk_ask **ret_asks)
{
	size_t most = json_object_size(requests) + json_object_size(limits);
	struct shk_ask *asks = SHK_NEW_ARRAY(arena, most, struct shk_ask);
	void *iter = NULL;
	const char *resource;
	const json_t *value;
	size_t n = 0;

	while (requests && object_next(requests, &iter, &resource, &value)) {
		if (is_counted(resource))
			asks[n++] = make_ask(resource, value, json_object_get(limits, resource));
	}
	iter = NULL;
	while (limits && object_next(limits, &iter, &resource, &value)) {
		if (is_counted(resource) && !json_object_get(requests, resource))
			asks[n++] = make_ask(resource, NULL, value);
	}
	*ret_asks = asks;
	return n;
}

static const json_t *asked(const struct resources_draft *resources, const char *resource)
{
	const json_t *request = json_object_get(resources->requests, resource);

	return request ? request : json_object_get(resources->limits, resource);
}

static struct shk_container make_container(struct shk_arena *arena,
					   const struct container_draft *draft, bool is_init)
{
	struct shk_container container = {
	    .name = draft->name ? draft->name : "",
	    .init = is_init,
	    .sidecar = is_init && shk_str_equals(draft->restart_policy, "Always"),
	    .load = {cpu_read(asked(&draft->resources, "cpu")),
		     memory_read(asked(&draft->resources, "memory")),
		     memory_read(asked(&draft->resources, "ephemeral-storage")), 0},
	};

	container.n_asks =
	    make_asks(arena, draft->resources.requests, draft->resources.limits, &container.asks);
	return container;
}

static int64_t larger(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* During a resize, kube-scheduler counts the largest of the spec, the allocated and the actual
 * size. It leaves out a spec that kubelet has found infeasible. */
static void follow_resize(const struct size_draft *size, bool is_infeasible, struct shk_load *load)
{
	const json_t *const amounts[] = {size->resources.requests, size->allocated};

	if (!amounts[0] && !amounts[1])
		return;
	if (is_infeasible)
		load->cpu_milli = load->memory_bytes = 0;
	for (size_t i = 0; i < 2; i++) {
		load->cpu_milli =
		    larger(load->cpu_milli, cpu_read(json_object_get(amounts[i], "cpu")));
		load->memory_bytes =
		    larger(load->memory_bytes, memory_read(json_object_get(amounts[i], "memory")));
	}
}

static void resize_containers(struct shk_arena *arena, const struct status_draft *status,
			      struct shk_container *containers, size_t n)
{
	struct shk_map resizable;

	if (status->n_containers + status->n_init_containers == 0)
		return;
	shk_map_init(&resizable, arena, n);
	for (uint32_t i = 0; i < n; i++) {
		if (!containers[i].init || containers[i].sidecar)
			(void)shk_map_add(&resizable, containers[i].name, i);
	}
	for (size_t i = 0; i < status->n_containers + status->n_init_containers; i++) {
		const struct size_draft *size =
		    i < status->n_containers ? &status->containers[i]
					     : &status->init_containers[i - status->n_containers];
		uint32_t at;

		if (shk_map_find(&resizable, size->name ? size->name : "", &at))
			follow_resize(size, status->is_resize_infeasible, &containers[at].load);
	}
}

/* Pod-level huge pages are at least the containers' sum, so they count like a first init container.
 */
static size_t add_pod_level_pages(struct shk_arena *arena, const struct resources_draft *resources,
				  struct shk_container *ret_container)
{
	const struct shk_ask *all;
	size_t n_all = make_asks(arena, resources->requests, resources->limits, &all);
	struct shk_ask *pages = SHK_NEW_ARRAY(arena, n_all, struct shk_ask);
	size_t n = 0;

	for (size_t i = 0; i < n_all; i++) {
		if (shk_resource_is_huge_pages(all[i].resource))
			pages[n++] = all[i];
	}
	*ret_container =
	    (struct shk_container){.name = "", .init = true, .asks = pages, .n_asks = n};
	return n > 0;
}

static void make_containers(struct shk_arena *arena, const struct pod_draft *draft,
			    struct shk_request *request)
{
	const struct spec_draft *spec = &draft->spec;
	struct shk_container *containers = SHK_NEW_ARRAY(
	    arena, 1 + spec->n_init_containers + spec->n_containers, struct shk_container);
	size_t n = add_pod_level_pages(arena, &spec->resources, containers);

	for (size_t i = 0; i < spec->n_init_containers; i++)
		containers[n++] = make_container(arena, &spec->init_containers[i], true);
	for (size_t i = 0; i < spec->n_containers; i++)
		containers[n++] = make_container(arena, &spec->containers[i], false);
	if (spec->node_name)
		resize_containers(arena, &draft->status, containers, n);
	request->containers = containers;
	request->n_containers = n;
}

/* The pod-level request. The API server defaults it to the pod-level limit, unless a container
 * requests the resource. */
static const json_t *pod_level_request(const struct spec_draft *spec, const char *resource)
{
	const json_t *request = json_object_get(spec->resources.requests, resource);
	const json_t *limit = json_object_get(spec->resources.limits, resource);

	if (request || !limit)
		return request;
	for (size_t i = 0; i < spec->n_containers; i++) {
		if (asked(&spec->containers[i].resources, resource))
			return NULL;
	}
	for (size_t i = 0; i < spec->n_init_containers; i++) {
		if (asked(&spec->init_containers[i].resources, resource))
			return NULL;
	}
	return limit;
}

static void add_up(struct shk_arena *arena, const struct pod_draft *draft, struct shk_pod *pod)
{
	const struct spec_draft *spec = &draft->spec;
	const json_t *cpu = pod_level_request(spec, "cpu");
	const json_t *memory = pod_level_request(spec, "memory");
	struct shk_request request = {
	    .overhead_load = {cpu_read(json_object_get(spec->overhead, "cpu")),
			      memory_read(json_object_get(spec->overhead, "memory")),
			      memory_read(json_object_get(spec->overhead, "ephemeral-storage")), 0},
	    .has_cpu = cpu != NULL,
	    .has_memory = memory != NULL,
	    .load = {.cpu_milli = cpu_read(cpu), .memory_bytes = memory_read(memory)},
	};

	if (spec->node_name)
		follow_resize(&draft->status.size, draft->status.is_resize_infeasible,
			      &request.load);
	make_containers(arena, draft, &request);
	request.n_overhead = make_asks(arena, spec->overhead, NULL, &request.overhead);
	shk_request_add_up(&request, arena, pod);
}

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
	};
	add_up(arena, draft, pod);
	pod->ip = pod->n_needs == 0 ? not_empty(draft->status.ip) : NULL;
	fill_claims(arena, draft, pod);
	fill_gates(spec, pod);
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
