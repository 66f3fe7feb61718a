/* dra.c - NVIDIA's DRA driver and one for network adapters, the claim controller, and the
 * allocator.
 *
 * A pod has one ResourceClaim, which is named after its UID. */
#include "rules.h"

#include <string.h>

#define FIRST_DRA_SEED     3000001
#define FIRST_REFUSAL_SEED 3900001
#define LAST_DRA_SEED      4000000
#define FIRST_SHARE_SEED   6000001
#define LAST_SHARE_SEED    7000000
#define OWN_CLASS          "site-gpu"
#define SHARED_CLASS       "shared-gpu"
#define SHARE              "{'memory':'12Gi'}" /* of 48Gi */
#define API                "'apiVersion':'resource.k8s.io/v1'"
#define GPU_DRIVER         "gpu.nvidia.com"
#define ADAPTER_DRIVER     "rdma.example.com"
#define OF_GPU             "[\\'" GPU_DRIVER "\\']"
#define IS_GPU             "device.driver == \\'" GPU_DRIVER "\\'"
#define IS_L40S            "device.attributes" OF_GPU ".productName.matches(\\'L40S\\')"

static void add_shared_devices(struct scene *scene)
{
	scene->has_dra_shares = 1;
	scene->has_vgpus = scene->seed % 3 == 0;
	if (scene->nodes[1].exists)
		scene->nodes[1].hardware = L40S_SHARED;
	for (int i = 0; i < FORGER; i++) {
		struct workload_spec *spec = &scene->workloads[i];

		if (spec->exists && spec->resource == GPU &&
		    scene_hash(scene->seed, -65, i) % 3 == 0)
			spec->resource = SHARED;
	}
}

/* Its devices are charged only in general units. */
static void add_own_class(struct scene *scene)
{
	scene->has_own_class = 1;
	for (int i = 0; i < MAX_TENANTS; i++) {
		for (int k = 0; k < MAX_LIMITS; k++)
			scene->has_own_class &= scene->tenants[i].limits[k].unit != UNIT_GPU;
	}
}

/* In half of the scenes, the daemon also restarts during the refusal. */
static void add_refusal(struct scene *scene)
{
	const struct fault_spec refusal = {.exists = 1,
					   .kind = REFUSE_DRA,
					   .at_s = 1 + (int)(scene_hash(scene->seed, -69, 0) % 40),
					   .target = (int)(scene_hash(scene->seed, -69, 1) % 3),
					   .for_s =
					       3 + (int)(scene_hash(scene->seed, -69, 2) % 60)};

	scene->faults[0] = refusal;
	if (scene_hash(scene->seed, -69, 3) % 2)
		scene->faults[1] =
		    (struct fault_spec){.exists = 1, .kind = RESTART, .at_s = refusal.at_s + 1};
}

void scene_add_dra(struct scene *scene)
{
	if (scene->seed >= FIRST_SHARE_SEED && scene->seed <= LAST_SHARE_SEED) {
		scene->has_dra_gpus = 1;
		if (scene->seed % 3 == 2)
			add_own_class(scene);
		else
			add_shared_devices(scene);
	}
	if (scene->seed < FIRST_DRA_SEED || scene->seed > LAST_DRA_SEED)
		return;
	if (scene->seed >= FIRST_REFUSAL_SEED)
		add_refusal(scene);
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

bool is_from_dra(int resource)
{
	return (resource == GPU && world.scene->has_dra_gpus) ||
	       (resource == SHARED && world.scene->has_dra_shares);
}

bool is_vgpu(int resource)
{
	return resource == SHARED && is_from_dra(SHARED) && world.scene->has_vgpus;
}

static bool is_memory_share(int resource)
{
	return resource == SHARED && !is_vgpu(resource);
}

bool claims_gpus(const struct workload_spec *spec)
{
	return is_from_dra(spec->resource);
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
	bool are_shares = strcmp(driver, GPU_DRIVER) == 0 && is_memory_share(pod->spec->resource);
	int n = 0;

	for (int i = 0; devices; i++, devices >>= 1) {
		if (devices & 1 && are_shares)
			put(out,
			    "{'request':'s%d','driver':'%s','pool':'n%d','device':'d%d',"
			    "'consumedCapacity':" SHARE "},",
			    n++, driver, pod->claim_node, i / SHARES);
		else if (devices & 1)
			put(out, "{'request':'%s','driver':'%s','pool':'n%d','device':'d%d'},",
			    driver, driver, pod->claim_node, i);
	}
}

static const char *class_of(const struct pod *pod)
{
	if (pod->spec->resource == SHARED)
		return SHARED_CLASS;
	return world.scene->has_own_class && pod->workload % 2 ? OWN_CLASS : GPU_DRIVER;
}

/* One request never gets a device twice, so each share of memory is a request. */
static void put_gpu_requests(struct shk_buf *out, const struct pod *pod)
{
	bool are_shares = is_memory_share(pod->spec->resource);

	for (int i = 0; i < (are_shares ? pod->amount : 1); i++) {
		if (are_shares)
			put(out, "{'name':'s%d','exactly':{'capacity':{'requests':" SHARE "},", i);
		else
			put(out, "{'name':'" GPU_DRIVER "','exactly':{'count':%d,", pod->amount);
		put(out, "'deviceClassName':'%s','selectors':[", class_of(pod));
		if (claim_selects_model(pod))
			put(out, "{'cel':{'expression':'device.attributes" OF_GPU "%s'}}",
			    pod->selector == ON_H100 ? ".productName.matches(\\'H[12]00\\')"
						     : ".architecture == \\'Ampere\\'");
		put(out, "]}},");
	}
}

void write_resource_claim(struct shk_buf *out, const struct pod *pod)
{
	put(out,
	    "{" API ",'kind':'ResourceClaim','metadata':{'name':'%s','namespace':'%s',"
	    "'uid':'claim-%s','resourceVersion':'%d'},'spec':{'devices':{'requests':[",
	    pod->uid, pod->namespace_, pod->uid, pod->claim_version);
	if (claims_gpus(pod->spec))
		put_gpu_requests(out, pod);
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

static void put_gpu(struct shk_buf *out, int node, int index)
{
	static const struct {
		const char *product;
		const char *architecture;
		int gib;
	} models[] = {[MODEL_H100] = {"NVIDIA H100 80GB HBM3", "Hopper", 80},
		      [MODEL_A100] = {"NVIDIA A100-SXM4-80GB", "Ampere", 80},
		      [MODEL_L40S] = {"NVIDIA L40S", "Ada Lovelace", 48}};
	enum model model = node_model(node);

	if (model == MODEL_L40S && is_memory_share(SHARED))
		put(out, ",'allowMultipleAllocations':true");
	put(out,
	    ",'capacity':{'memory':{'value':'%dGi'}},'attributes':{'type':{'string':'gpu'},"
	    "'uuid':{'string':'GPU-%d-%d'},'productName':{'string':'%s'},"
	    "'architecture':{'string':'%s'}}",
	    models[model].gib, node, index, models[model].product, models[model].architecture);
}

/* As with DRANET, an adapter has no attributes while a pod has it. */
static void put_slice(struct shk_buf *out, int node, const char *driver, int n_devices)
{
	if (n_devices == 0)
		return;
	put(out,
	    "{" API ",'kind':'ResourceSlice','metadata':{'name':'n%d-%s','resourceVersion':'%d'},"
	    "'spec':{'driver':'%s','nodeName':'n%d','pool':{'name':'n%d'},'devices':[",
	    node, driver, world.version, driver, node, node);
	for (int i = 0; i < n_devices; i++) {
		put(out, "{'name':'d%d'", i);
		if (strcmp(driver, GPU_DRIVER) == 0)
			put_gpu(out, node, i);
		else if (!(find_taken(node, false) & bit(i)))
			put(out, ",'attributes':{'rdma':{'bool':true}}");
		put(out, "},");
	}
	drop_comma(out);
	put(out, "]}},");
}

static void put_class(struct shk_buf *out, const char *name, const char *selector, const char *more)
{
	put(out,
	    "{" API
	    ",'kind':'DeviceClass','metadata':{'name':'%s','resourceVersion':'1'},'spec':{%s"
	    "'selectors':[{'cel':{'expression':'%s'}}]}},",
	    name, more, selector);
}

static void list_classes(struct shk_buf *out)
{
	const struct scene *scene = world.scene;
	const char *whole = scene->has_dra_shares ? IS_GPU " && !" IS_L40S : IS_GPU;

	if (scene->has_dra_gpus)
		put_class(out, GPU_DRIVER, whole, "'extendedResourceName':'nvidia.com/gpu',");
	if (scene->has_own_class)
		put_class(out, OWN_CLASS, whole, "");
	if (scene->has_dra_shares)
		put_class(out, SHARED_CLASS, IS_GPU " && " IS_L40S,
			  "'extendedResourceName':'nvidia.com/gpu.shared',");
	if (scene->has_dra_adapters)
		put_class(out, ADAPTER_DRIVER, "device.driver == \\'" ADAPTER_DRIVER "\\'", "");
}

void list_dra_objects(struct shk_buf *out, const char *resource)
{
	const struct scene *scene = world.scene;

	if (strcmp(resource, "deviceclasses") == 0)
		list_classes(out);
	for (int i = 0; i < world.n_nodes && strcmp(resource, "resourceslices") == 0; i++) {
		put_slice(out, i, GPU_DRIVER, scene->has_dra_gpus ? node_capacity(i, GPU) : 0);
		if (scene->has_dra_shares && node_capacity(i, SHARED))
			put_slice(out, i, GPU_DRIVER, scene->nodes[i].gpus);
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

/* The first n free devices or shares, as bits; or 0. NO_GPU stands for adapters. */
static unsigned pick(int node, int resource, int n)
{
	bool are_gpus = resource != NO_GPU;
	int capacity = are_gpus ? node_capacity(node, resource) : world.scene->nodes[node].rdma;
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
	return (!claims_gpus(pod->spec) || pick(node, pod->spec->resource, pod->amount)) &&
	       (!claims_adapter(pod->spec) || pick(node, NO_GPU, 1));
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
		pod->gpus = pick(node, pod->spec->resource, pod->amount);
	if (node != NO_NODE && claims_adapter(pod->spec))
		pod->adapters = pick(node, NO_GPU, 1);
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
