/* inference_specs.c - builds pod specs from the fields of an unknown kind. */
#include "inference.h"

#include <string.h>

#include "shikiri/core/resource.h"

#include "gpu_search.h"
#include "wire/objects.h"
#include "wire/text.h"

#define GPU_DEVICE_CLASS "gpu.nvidia.com"

/* Fields that operators copy to their pods, and where they go in a pod spec. */
static const struct {
	const char *key;
	const char *path;
} pod_fields[N_POD_FIELDS] = {
    {"affinity", "affinity"},
    {"annotations", "annotations"},
    {"labels", "labels"},
    {"nodeName", "nodeName"},
    {"nodeSelector", "nodeSelector"},
    {"nodeSelectorTerms",
     "affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms"},
    {"priorityClassName", "priorityClassName"},
    {"resourceClaims", "resourceClaims"},
    {"runtimeClassName", "runtimeClassName"},
    {"schedulerName", "schedulerName"},
    {"tolerations", "tolerations"},
    {"toleration", "tolerations"},
    {"topologySpreadConstraints", "topologySpreadConstraints"},
};

static const char *const overlay_keys[] = {"template", "podTemplate", "podSpec", "extraPodSpec",
					   "extraPodMetadata"};

const struct spot *spot_new_key(const struct spot *above, const char *key)
{
	struct spot *spot = SHK_NEW(above->arena, struct spot);

	*spot = spot_key(above, key);
	return spot;
}

bool is_pod_field(const char *key)
{
	for (size_t i = 0; i < N_POD_FIELDS; i++) {
		if (strcmp(pod_fields[i].key, key) == 0)
			return true;
	}
	return false;
}

bool is_pod_overlay(const char *key)
{
	for (size_t i = 0; i < sizeof overlay_keys / sizeof overlay_keys[0]; i++) {
		if (strcmp(overlay_keys[i], key) == 0)
			return true;
	}
	return false;
}

static bool is_metadata(const char *key)
{
	return strcmp(key, "labels") == 0 || strcmp(key, "annotations") == 0;
}

bool sets_placement(const json_t *patch)
{
	const json_t *spec = member_at(patch, "spec") ? member_at(patch, "spec") : patch;

	for (size_t i = 0; i < N_POD_FIELDS; i++) {
		if (!is_metadata(pod_fields[i].key) && member_at(spec, pod_fields[i].key))
			return true;
	}
	return false;
}

/* Labels that are no map are the operator's own, such as the tags of a CI runner. */
void scope_inherit(struct scope *scope, const json_t *object)
{
	for (size_t i = 0; i < N_POD_FIELDS; i++) {
		json_t *value = member_at(object, pod_fields[i].key);

		if (value && (json_is_object(value) || !is_metadata(pod_fields[i].key)))
			scope->pod_fields[i] = value;
	}
}

void scope_inherit_overlays(struct scope *scope, bool with_containers)
{
	for (size_t i = 0; i < sizeof overlay_keys / sizeof overlay_keys[0]; i++) {
		const json_t *overlay = member_at(scope->value, overlay_keys[i]);

		if (!with_containers &&
		    (member_at(overlay, "apiVersion") || member_at(overlay, "containers") ||
		     member_at(overlay, "spec.containers")))
			continue;
		scope_inherit(scope, overlay);
		scope_inherit(scope, member_at(overlay, "metadata"));
		scope_inherit(scope, member_at(overlay, "spec"));
	}
}

void scope_select_nodes(struct scope *scope, json_t *node_selector)
{
	for (size_t i = 0; node_selector && i < N_POD_FIELDS; i++) {
		if (strcmp(pod_fields[i].key, "nodeSelector") == 0)
			scope->pod_fields[i] = node_selector;
	}
}

/* --- editing. Each function returns false if memory ran out ---------------------------------- */

/* Sets the value at a path unless it has one. The objects on the way belong to the input, so they
 * are copied. */
static bool put_default(json_t *object, const char *path, json_t *value)
{
	size_t len = strcspn(path, ".");
	json_t *own = json_object_getn(object, path, len);

	if (!value || member_at(object, path))
		return true;
	if (path[len] == '\0')
		return json_object_set(object, path, value) == 0;

	json_t *copy = json_is_object(own) ? json_copy(own) : json_object();

	return json_object_setn_new(object, path, len, copy) == 0 &&
	       put_default(copy, path + len + 1, value);
}

/* Adds the inherited fields. Takes over spec, which may be NULL. */
static json_t *complete(json_t *spec, const struct scope *scope, struct expansion *x)
{
	for (size_t i = 0; spec && i < N_POD_FIELDS; i++) {
		json_t *value = scope->pod_fields[i];

		if (value)
			x->copied_bytes +=
			    json_dumpb(value, NULL, 0, JSON_COMPACT | JSON_ENCODE_ANY);
		if (!put_default(spec, pod_fields[i].path, value)) {
			json_decref(spec);
			return NULL;
		}
	}
	return spec;
}

/* Beside containers, a field that scheduling does not read may be the operator's own, with any
 * type.
 */
json_t *spec_from_template(struct scope *scope, struct expansion *x)
{
	static const char *const keys[] = {"activeDeadlineSeconds",
					   "containers",
					   "hostNetwork",
					   "initContainers",
					   "overhead",
					   "preemptionPolicy",
					   "priority",
					   "resources",
					   "schedulingGates",
					   "schedulingGroup",
					   "volumes"};
	json_t *spec = json_object();

	for (size_t i = 0; spec && i < sizeof keys / sizeof keys[0]; i++) {
		if (!put_default(spec, keys[i], member_at(scope->value, keys[i]))) {
			json_decref(spec);
			return NULL;
		}
	}
	scope_inherit(scope, scope->metadata);
	return complete(spec, scope, x);
}

json_t *spec_from_machine(struct scope *scope, int n_gpus, struct expansion *x)
{
	/* An operator that creates GPU nodes tolerates their taints. */
	return complete(json_pack("{s[{sss{s{si}}}]s[{ssss}{ssss}]}", "containers", "name", "main",
				  "resources", "limits", SHK_RESOURCE_GPU, n_gpus, "tolerations",
				  "key", SHK_RESOURCE_GPU, "operator", "Exists", "key", "sku",
				  "value", "gpu"),
			scope, x);
}

/* --- resources ------------------------------------------------------------------------------- */

static bool is_gpu_shorthand(const char *key)
{
	return strcmp(key, "gpu") == 0 || strcmp(key, "gpus") == 0;
}

static bool lists_devices(const json_t *list)
{
	void *iter = NULL;
	const char *key;
	const json_t *value;

	while (json_is_object(list) && object_next(list, &iter, &key, &value)) {
		int64_t amount = 1;

		(void)amount_read(value, &amount);
		if (amount > 0 && !json_is_null(value) &&
		    (is_gpu_shorthand(key) || shk_resource_is_extended(key)))
			return true;
	}
	return false;
}

bool holds_devices(const json_t *object)
{
	const json_t *resources = member_at(object, "resources");

	return lists_devices(resources) || lists_devices(member_at(resources, "limits")) ||
	       lists_devices(member_at(resources, "requests")) ||
	       json_array_size(member_at(resources, "claims")) > 0 ||
	       json_array_size(member_at(object, "draResources")) > 0;
}

/* The resource that a key of list stands for, or NULL. */
static const char *resource_name(const json_t *list, const char *key)
{
	const char *type = member_text(list, "gpuType");

	if (is_gpu_shorthand(key) && type && *type)
		return shk_resource_is_extended(type) ? type : NULL;
	if (is_gpu_shorthand(key))
		return SHK_RESOURCE_GPU;
	return strcmp(key, "cpu") == 0 || strcmp(key, "memory") == 0 ||
		       strcmp(key, "ephemeral-storage") == 0 || shk_resource_is_extended(key)
		   ? key
		   : NULL;
}

/* Copies the amounts of list to target. A shorthand also goes to limits, where GPUs must be. */
static bool copy_amounts(struct scope *scope, const json_t *list, json_t *target, json_t *limits)
{
	void *iter = NULL;
	const char *key;
	const json_t *value;
	int64_t amount;

	while (json_is_object(list) && object_next(list, &iter, &key, &value)) {
		const char *name = resource_name(list, key);
		json_t *own = json_object_get(list, key);

		if (strcmp(key, "limits") == 0 || strcmp(key, "requests") == 0 ||
		    strcmp(key, "custom") == 0)
			continue;
		if (name ? is_gpu_shorthand(key) && !amount_read(value, &amount)
			 : gpu_member_is_request(key, value, scope->spot->arena))
			scope->doubt = spot_new_key(scope->spot, "resources");
		if (name && json_object_set(target, name, own) != 0)
			return false;
		if (name && is_gpu_shorthand(key) && !json_object_get(limits, name) &&
		    json_object_set(limits, name, own) != 0)
			return false;
	}
	return true;
}

static bool copy_resources(struct scope *scope, json_t *target)
{
	const json_t *resources = member_at(scope->value, "resources");
	json_t *limits = member_at(target, "limits");
	json_t *requests = member_at(target, "requests");

	return copy_amounts(scope, resources, limits, limits) &&
	       copy_amounts(scope, member_at(resources, "limits"), limits, limits) &&
	       copy_amounts(scope, member_at(resources, "limits.custom"), limits, limits) &&
	       copy_amounts(scope, member_at(resources, "requests"), requests, limits) &&
	       copy_amounts(scope, member_at(resources, "requests.custom"), requests, limits);
}

/* --- draResources of the NIM Operator -------------------------------------------------------- */

static bool add_selector(json_t *selectors, const char *expression)
{
	return json_array_append_new(selectors,
				     json_pack("{s{ss*}}", "cel", "expression", expression)) == 0;
}

/* The key of a structured selector is no expression, so the dry run warns that it is unknown. */
static bool add_selectors(struct scope *scope, json_t *selectors, const json_t *list)
{
	bool is_built = true;

	for (size_t i = 0; is_built && i < json_array_size(list); i++) {
		const json_t *item = json_array_get(list, i);
		const char *key = member_text(item, "key");

		if (key && (shk_str_ends(key, "type") || shk_str_ends(key, "profile")))
			scope->doubt = spot_new_key(scope->spot, "draResources");
		is_built = add_selector(selectors, key ? key : json_string_value(item));
	}
	return is_built;
}

static json_t *device_request(struct scope *scope, const json_t *device)
{
	const char *device_class = member_text(device, "deviceClassName");
	json_t *selectors = json_array();

	if (!add_selectors(scope, selectors, member_at(device, "celExpressions")) ||
	    !add_selectors(scope, selectors, member_at(device, "attributeSelectors")) ||
	    !add_selectors(scope, selectors, member_at(device, "capacitySelectors"))) {
		json_decref(selectors);
		return NULL;
	}
	return json_pack("{sO*s{sssO*so}}", "name", member_at(device, "name"), "exactly",
			 "deviceClassName", device_class ? device_class : GPU_DEVICE_CLASS, "count",
			 member_at(device, "count"), "selectors", selectors);
}

/* Adds the ResourceClaimTemplate that the operator would create, and returns a reference to it. */
static json_t *create_claim(struct scope *scope, const json_t *devices, struct expansion *x)
{
	const char *name = shk_arena_printf(x->arena, "inferred-%zu", x->n_claims);
	json_t *template = json_pack("{s{ss}s{s{s{s[]}}}}", "metadata", "name", name, "spec",
				     "spec", "devices", "requests");
	json_t *requests = member_at(template, "spec.spec.devices.requests");
	bool is_built = template != NULL;

	for (size_t i = 0; is_built && i < json_array_size(devices); i++)
		is_built = json_array_append_new(
			       requests, device_request(scope, json_array_get(devices, i))) == 0;
	if (is_built && expansion_add_claim(scope->spot, template, true, x))
		scope->doubt = spot_new_key(scope->spot, "draResources");
	json_decref(template);
	return is_built ? json_pack("{ss}", "resourceClaimTemplateName", name) : NULL;
}

static bool add_claims(struct scope *scope, json_t *spec, struct expansion *x)
{
	const json_t *entries = member_at(scope->value, "draResources");

	if (json_array_size(entries) == 0)
		return true;

	json_t *claims = json_array();
	bool is_built = json_object_set_new(spec, "resourceClaims", claims) == 0;

	for (size_t i = 0; is_built && i < json_array_size(entries); i++) {
		json_t *entry = json_array_get(entries, i);
		const json_t *devices = member_at(entry, "claimCreationSpec.devices");

		is_built = json_array_append_new(claims, devices ? create_claim(scope, devices, x)
								 : json_incref(entry)) == 0;
	}
	return is_built;
}

bool spec_has_gpus(const json_t *spec)
{
	const json_t *container = json_array_get(member_at(spec, "containers"), 0);
	const json_t *limits = member_at(container, "resources.limits");
	void *iter = NULL;
	const char *key;
	const json_t *value;

	while (limits && object_next(limits, &iter, &key, &value)) {
		if (shk_resource_is_managed(key, NULL))
			return true;
	}
	return member_at(spec, "resourceClaims") != NULL;
}

json_t *spec_from_resources(struct scope *scope, struct expansion *x)
{
	json_t *spec = json_pack("{s[{sss{s{}s{}}}]}", "containers", "name", "main", "resources",
				 "limits", "requests");
	json_t *resources =
	    member_at(json_array_get(member_at(spec, "containers"), 0), "resources");

	scope_inherit_overlays(scope, true);
	if (!spec || !copy_resources(scope, resources) || !add_claims(scope, spec, x)) {
		json_decref(spec);
		return NULL;
	}
	return complete(spec, scope, x);
}
