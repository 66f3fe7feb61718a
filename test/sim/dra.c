/* dra.c - NVIDIA's DRA driver and one for network adapters, the claim controller, and the
 * allocator.
 *
 * A pod has one ResourceClaim, which is named after its UID. */
#include "rules.h"

#include <string.h>

#define FIRST_DRA_SEED 3000001
#define LAST_DRA_SEED  4000000
#define API            "'apiVersion':'resource.k8s.io/v1'"
#define GPU_DRIVER     "gpu.nvidia.com"
#define ADAPTER_DRIVER "rdma.example.com"
#define OF_GPU         "[\\'" GPU_DRIVER "\\']"

void scene_add_dra(struct scene *scene)
{
	if (scene->seed < FIRST_DRA_SEED || scene->seed > LAST_DRA_SEED)
		return;
	scene->has_dra_gpus = scene->seed % 3 != 0;
	scene->has_dra_adapters = scene->seed % 3 != 1;
	for (int i = 0; i < MAX_NODES && scene->has_dra_adapters; i++) {
		if (scene->nodes[i].exists && scene_hash(scene->seed, -63, i) % 4 > 0)
			scene->nodes[i].rdma = later(scene->nodes[i].rdma, 1);
	}
	for (int i = 0; i < FORGER; i++) {
		struct workload_spec *spec = &scene->workloads[i];

		if (spec->exists && spec->resource == GPU && scene->has_dra_adapters)
			spec->rdma |= scene_hash(scene->seed, -64, i) % 3 == 0;
	}
}

bool claims_gpus(const struct workload_spec *spec)
{
	return world.scene->has_dra_gpus && spec->resource == GPU;
}

bool claims_adapter(const struct workload_spec *spec)
{
	return world.scene->has_dra_adapters && spec->rdma;
}

bool has_resource_claim(const struct workload_spec *spec)
{
	return claims_gpus(spec) || claims_adapter(spec);
}

bool has_claim_template(const struct workload_spec *spec)
{
	return has_resource_claim(spec) && world.scene->seed % 4 != 0;
}

bool claim_selects_model(const struct pod *pod)
{
	return claims_gpus(pod->spec) && (pod->selector == ON_H100 || pod->selector == ON_A100);
}

/* --- objects ---------------------------------------------------------------------------------- */

static void put_results(struct shk_buf *out, const struct pod *pod, const char *driver,
			unsigned devices)
{
	for (int i = 0; devices >> i; i++) {
		if (devices & bit(i))
			put(out, "{'request':'%s','driver':'%s','pool':'n%d','device':'d%d'},",
			    driver, driver, pod->claim_node, i);
	}
}

void write_resource_claim(struct shk_buf *out, const struct pod *pod)
{
	put(out,
	    "{" API ",'kind':'ResourceClaim','metadata':{'name':'%s','namespace':'%s',"
	    "'uid':'claim-%s','resourceVersion':'%d'},'spec':{'devices':{'requests':[",
	    pod->uid, pod->namespace_, pod->uid, pod->claim_version);
	if (claims_gpus(pod->spec)) {
		put(out,
		    "{'name':'" GPU_DRIVER "','exactly':{'deviceClassName':'" GPU_DRIVER
		    "','count':%d,'selectors':[",
		    pod->amount);
		if (claim_selects_model(pod))
			put(out, "{'cel':{'expression':'device.attributes" OF_GPU "%s'}}",
			    pod->selector == ON_H100 ? ".productName.matches(\\'H[12]00\\')"
						     : ".architecture == \\'Ampere\\'");
		put(out, "]}},");
	}
	if (claims_adapter(pod->spec))
		put(out,
		    "{'name':'" ADAPTER_DRIVER "','exactly':{'deviceClassName':'" ADAPTER_DRIVER
		    "','selectors':[{'cel':{'expression':"
		    "'device.attributes[device.driver].rdma'}}]}}");
	drop_comma(out);
	put(out, "]}}");
	if (pod->gpus || pod->adapters) {
		put(out,
		    ",'status':{'reservedFor':[{'uid':'%s'}],'allocation':{'devices':{'results':[",
		    pod->uid);
		put_results(out, pod, GPU_DRIVER, pod->gpus);
		put_results(out, pod, ADAPTER_DRIVER, pod->adapters);
		drop_comma(out);
		put(out, "]}}}");
	}
	put(out, "}");
}

/* As bits. */
static unsigned find_taken(int node, bool are_gpus)
{
	unsigned taken = 0;

	FOR_PODS(other) {
		if (other->claim_node == node)
			taken |= are_gpus ? other->gpus : other->adapters;
	}
	return taken;
}

/* As with DRANET, an adapter has no attributes while a pod has it. */
static void put_slice(struct shk_buf *out, int node, const char *driver, int n_devices)
{
	bool is_hopper = node_model(node) == MODEL_H100;

	if (n_devices == 0)
		return;
	put(out,
	    "{" API ",'kind':'ResourceSlice','metadata':{'name':'n%d-%s','resourceVersion':'%d'},"
	    "'spec':{'driver':'%s','nodeName':'n%d','pool':{'name':'n%d'},'devices':[",
	    node, driver, world.version, driver, node, node);
	for (int i = 0; i < n_devices; i++) {
		put(out, "{'name':'d%d'", i);
		if (strcmp(driver, GPU_DRIVER) == 0)
			put(out,
			    ",'capacity':{'memory':{'value':'80Gi'}},'attributes':{'type':{'string'"
			    ":"
			    "'gpu'},'uuid':{'string':'GPU-%d-%d'},'productName':{'string':'%s'},"
			    "'architecture':{'string':'%s'}}",
			    node, i, is_hopper ? "NVIDIA H100 80GB HBM3" : "NVIDIA A100-SXM4-80GB",
			    is_hopper ? "Hopper" : "Ampere");
		else if (!(find_taken(node, false) & bit(i)))
			put(out, ",'attributes':{'rdma':{'bool':true}}");
		put(out, "},");
	}
	drop_comma(out);
	put(out, "]}},");
}

static void put_class(struct shk_buf *out, const char *driver, const char *more)
{
	put(out,
	    "{" API
	    ",'kind':'DeviceClass','metadata':{'name':'%s','resourceVersion':'1'},'spec':{%s"
	    "'selectors':[{'cel':{'expression':'device.driver == \\'%s\\''}}]}},",
	    driver, more, driver);
}

void list_dra_objects(struct shk_buf *out, const char *resource)
{
	const struct scene *scene = world.scene;

	if (strcmp(resource, "deviceclasses") == 0 && scene->has_dra_gpus)
		put_class(out, GPU_DRIVER, "'extendedResourceName':'nvidia.com/gpu',");
	if (strcmp(resource, "deviceclasses") == 0 && scene->has_dra_adapters)
		put_class(out, ADAPTER_DRIVER, "");
	for (int i = 0; i < world.n_nodes && strcmp(resource, "resourceslices") == 0; i++) {
		put_slice(out, i, GPU_DRIVER, scene->has_dra_gpus ? node_capacity(i, GPU) : 0);
		if (scene->has_dra_adapters && scene->nodes[i].exists)
			put_slice(out, i, ADAPTER_DRIVER, scene->nodes[i].rdma);
	}
	FOR_PODS(pod) {
		if (strcmp(resource, "resourceclaims") != 0 || pod->is_removed ||
		    !has_resource_claim(pod->spec))
			continue;
		write_resource_claim(out, pod);
		put(out, ",");
	}
}

void claim_send(struct pod *pod, const char *type)
{
	struct shk_buf *out;

	if (!has_resource_claim(pod->spec))
		return;
	out = api_begin_event(type);
	pod->claim_version = world.version;
	write_resource_claim(out, pod);
	api_end_event("resourceclaims");
}

/* --- the allocator ---------------------------------------------------------------------------- */

/* The first n free devices, as bits; or 0. */
static unsigned pick(int node, bool are_gpus, int n)
{
	int capacity = are_gpus ? node_capacity(node, GPU) : world.scene->nodes[node].rdma;
	unsigned taken = find_taken(node, are_gpus);
	unsigned picked = 0;

	for (int i = 0; i < capacity && n > 0; i++) {
		n -= !(taken & bit(i));
		picked |= bit(i) & ~taken;
	}
	return n == 0 ? picked : 0;
}

bool claim_fits(const struct pod *pod, int node)
{
	return (!claims_gpus(pod->spec) || pick(node, true, pod->amount)) &&
	       (!claims_adapter(pod->spec) || pick(node, false, 1));
}

static void publish_adapters(int node)
{
	struct shk_buf *out;

	if (node == NO_NODE || world.scene->nodes[node].rdma == 0)
		return;
	out = api_begin_event("MODIFIED");
	put_slice(out, node, ADAPTER_DRIVER, world.scene->nodes[node].rdma);
	drop_comma(out);
	api_end_event("resourceslices");
}

void claim_allocate(struct pod *pod, int node)
{
	int former = pod->adapters ? pod->claim_node : NO_NODE;

	if (!has_resource_claim(pod->spec))
		return;
	pod->gpus = pod->adapters = 0;
	if (node != NO_NODE && claims_gpus(pod->spec))
		pod->gpus = pick(node, true, pod->amount);
	if (node != NO_NODE && claims_adapter(pod->spec))
		pod->adapters = pick(node, false, 1);
	pod->claim_node = node;
	publish_adapters(former);
	claim_send(pod, "MODIFIED");
	publish_adapters(pod->adapters ? node : NO_NODE);
}

void claim_delete(struct pod *pod)
{
	int former = pod->adapters ? pod->claim_node : NO_NODE;

	pod->gpus = pod->adapters = 0;
	publish_adapters(former);
	claim_send(pod, "DELETED");
}
