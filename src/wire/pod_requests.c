/* pod_requests.c - adds up what a pod's containers request, as kube-scheduler does. */
#include "pod_draft.h"

#include "shikiri/base/map.h"
#include "shikiri/core/request.h"
#include "shikiri/core/resource.h"

#include "tree.h"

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

void pod_requests_add_up(struct shk_arena *arena, const struct pod_draft *draft,
			 struct shk_pod *pod)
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
