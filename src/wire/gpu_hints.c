#include "gpu_hints_priv.h"

#include <string.h>

#include "shikiri/core/resource.h"

#include "text.h"

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* In any letter case. text may be NULL. */
static bool mentions(const char *text, const char *const *words)
{
	size_t len = text ? strlen(text) : 0;

	for (; *words; words++) {
		size_t n = strlen(*words);

		for (size_t at = 0; at + n <= len; at++) {
			if (same_in_any_case((struct shk_sv){text + at, n}, *words))
				return true;
		}
	}
	return false;
}

/* NVIDIA's Network Operator uses the domain nvidia.com too, and some NICs are named for GPUs. */
static bool is_network_device(const char *name)
{
	return mentions(strchr(name, '/'),
			WORDS("rdma", "roce", "sriov", "hostdev", "mlnx", "nic", "net", "/ib",
			      "/resib", "_ib", "infiniband", "gpudirect", "nvswitch")) ||
	       shk_str_starts(name, "rdma/") || shk_str_starts(name, "networking.gke.io");
}

bool shk_resource_resembles_gpu(const char *name)
{
	return name && !is_network_device(name) &&
	       (shk_str_starts(name, SHK_RESOURCE_PREFIX) ||
		mentions(name, WORDS("gpu", "cuda", "/mig-", "/mig.", "hygon.com/dcu",
				     "cambricon.com/", "huawei.com/ascend")));
}

/* --- pods ------------------------------------------------------------------------------------ */

static const struct field meta_fields[] = {
    {.key = "uid", .read = read_raw},
    {.key = "labels", .read = read_raw},
    {.key = "annotations", .read = read_raw},
};
static const struct shape meta_shape = {SHAPE_FIELDS(meta_fields)};
static const struct field container_fields[] = {{.key = "env", .read = read_raw}};
static const struct shape container_shape = {SHAPE_FIELDS(container_fields)};
static const struct list_rule container_list = {0, &container_shape};
static const struct field spec_fields[] = {
    {.key = "volumes", .read = read_raw},
    {.key = "containers", .read = read_list, .rule = &container_list},
};
static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields)};
static const struct field pod_fields[] = {
    {.key = "metadata", .read = read_object, .rule = &meta_shape},
    {.key = "spec", .read = read_object, .rule = &spec_shape},
};
const struct shape gpu_hint_pod_shape = {SHAPE_FIELDS(pod_fields)};

/* The keys of these tools end in the name of a container or a file. Run:ai writes its accounting on
 * every pod; runai-gpu is the index of a shared GPU. */
static bool is_gpu_key(const char *key)
{
	if (shk_str_starts(key, "runai-"))
		return shk_str_equals(key, "runai-gpu");
	return mentions(key, WORDS("gpu", "cuda", "vram")) &&
	       !mentions(key, WORDS("kubernetes.io/", "k8s.io/", "checksum", "datadoghq.com/"));
}

/* As gpu-fraction, ALIYUN_COM_GPU_MEM_IDX and hami.io/vgpu-devices-allocated do. */
static bool names_part_of_gpu(const char *key, const char *value)
{
	const char *slash = strchr(key, '/');

	return value && *value && is_gpu_key(key) &&
	       mentions(slash ? slash : key,
			WORDS("vgpu", "frac", "portion", "mem", "core", "share", "slice", "vram"));
}

/* An amount, an index, a UUID or a CDI device. */
static bool names_some_gpu(const char *key, const char *value)
{
	if (shk_str_starts(key, "cdi.k8s.io/"))
		return mentions(value, WORDS("/gpu="));
	return value && is_gpu_key(key) &&
	       (strspn(value, ".0123456789") > 0 || shk_str_starts(value, "GPU-") ||
		shk_str_starts(value, "MIG-"));
}

/* KAI and Run:ai label a shared GPU's pods and its reservation pod; KubeShare requests by label. */
static bool is_sharing_label(const char *key, const char *)
{
	return shk_str_starts(key, "runai-gpu-group") || shk_str_starts(key, "sharedgpu/");
}

static const char *find_key(const json_t *metadata, const char *member,
			    bool (*matches)(const char *key, const char *value),
			    struct shk_arena *arena)
{
	const json_t *map = json_object_get(metadata, member);
	void *iter = NULL;
	const char *key;
	const json_t *value;

	while (json_is_object(map) && object_next(map, &iter, &key, &value)) {
		if (matches(key, json_is_number(value) ? "1" : json_string_value(value)))
			return shk_arena_printf(arena, "%.*s %s", (int)strlen(member) - 1, member,
						text_clip(arena, key));
	}
	return NULL;
}

/* NVIDIA's container runtime gives these GPUs to a container, whatever it requests. */
static bool sets_visible_devices(const json_t *container)
{
	const json_t *env = json_object_get(container, "env");

	for (size_t i = 0; i < json_array_size(env); i++) {
		const json_t *variable = json_array_get(env, i);
		const char *value = member_text(variable, "value");

		if (!shk_str_equals(member_text(variable, "name"), "NVIDIA_VISIBLE_DEVICES"))
			continue;
		if (json_is_object(json_object_get(variable, "valueFrom")) ||
		    (value && *value && strcmp(value, "none") != 0 && strcmp(value, "void") != 0))
			return true;
	}
	return false;
}

bool gpu_hint_has_variable(const json_t *containers)
{
	for (size_t i = 0; i < json_array_size(containers); i++) {
		if (sets_visible_devices(json_array_get(containers, i)))
			return true;
	}
	return false;
}

static bool mounts_device_file(const json_t *pod)
{
	const json_t *volumes = json_object_get(json_object_get(pod, "spec"), "volumes");

	for (size_t i = 0; i < json_array_size(volumes); i++) {
		const char *path =
		    member_text(json_object_get(json_array_get(volumes, i), "hostPath"), "path");

		if (path && shk_str_starts(path, "/dev/nvidia"))
			return true;
	}
	return false;
}

struct shk_gpu_hint gpu_hint_of_pod(const json_t *pod, struct shk_arena *arena)
{
	const json_t *metadata = json_object_get(pod, "metadata");
	const json_t *containers = json_object_get(json_object_get(pod, "spec"), "containers");
	struct shk_gpu_hint hint = {
	    .where = find_key(metadata, "annotations", names_part_of_gpu, arena)};

	if (!hint.where)
		hint.where = find_key(metadata, "labels", is_sharing_label, arena);
	hint.is_weak = !hint.where;
	if (!hint.where)
		hint.where = find_key(metadata, "annotations", names_some_gpu, arena);
	if (!hint.where && gpu_hint_has_variable(containers))
		hint.where = "env NVIDIA_VISIBLE_DEVICES";
	if (!hint.where && mounts_device_file(pod))
		hint.where = "hostPath /dev/nvidia*";
	if (hint.where)
		hint.object = shk_arena_strdup(arena, member_text(metadata, "uid"));
	return hint;
}

/* --- limits ---------------------------------------------------------------------------------- */

static bool is_limiting_kind(const char *kind)
{
	return mentions(kind, WORDS("quota", "queue", "limitrange", "cohort", "nodepool", "project",
				    "department"));
}

/* Describes or selects objects, or requests GPUs for pods. */
static bool is_no_limit(const char *key)
{
	return shk_str_equals(key, "status") || shk_str_equals(key, "metadata") ||
	       mentions(key, WORDS("label", "annotation", "selector", "containers", "schema"));
}

/* Kueue lists resources by name. YuniKorn keeps its queues as text in a ConfigMap. */
static bool is_limit(const char *key, const json_t *value, bool is_in_quota)
{
	const char *text = json_string_value(value);

	if (text && shk_str_equals(key, "queues.yaml"))
		return strstr(text, SHK_RESOURCE_PREFIX) != NULL;
	if (!is_in_quota && !mentions(key, WORDS("quota")))
		return false;
	if (shk_str_equals(key, "name"))
		return text && strchr(text, '/') && shk_resource_resembles_gpu(text);
	return shk_resource_resembles_gpu(key) && !json_is_null(value) && !json_is_boolean(value);
}

/* The path below value, with a leading dot. The parser has bounded the depth. */
static const char *find_limit(const json_t *value, bool is_in_quota, struct shk_arena *arena)
{
	void *iter = NULL;
	const char *key;
	const json_t *member;

	is_in_quota = is_in_quota || is_limiting_kind(member_text(value, "kind"));
	for (size_t i = 0; i < json_array_size(value); i++) {
		const char *below = find_limit(json_array_get(value, i), is_in_quota, arena);

		if (below)
			return shk_arena_printf(arena, "[%zu]%s", i, below);
	}
	while (json_is_object(value) && object_next(value, &iter, &key, &member)) {
		if (is_no_limit(key))
			continue;
		const char *below = is_limit(key, member, is_in_quota)
					? ""
					: find_limit(member,
						     is_in_quota || mentions(key, WORDS("quota")) ||
							 shk_str_equals(key, "hard"),
						     arena);

		if (below)
			return shk_arena_printf(arena, ".%s%s", text_clip(arena, key), below);
	}
	return NULL;
}

struct shk_gpu_hint gpu_hint_of_limit(const json_t *object, struct shk_arena *arena)
{
	const char *path = find_limit(object, false, arena);

	if (!path)
		return (struct shk_gpu_hint){0};

	const json_t *metadata = json_object_get(object, "metadata");
	const char *kind = text_clip(arena, member_text(object, "kind"));
	const char *namespace_ = text_clip(arena, member_text(metadata, "namespace"));
	const char *name = text_clip(arena, member_text(metadata, "name"));

	return (struct shk_gpu_hint){
	    .object = shk_arena_printf(arena, "%s %s%s%s", kind ? kind : "object",
				       namespace_ ? namespace_ : "", namespace_ ? "/" : "",
				       name ? name : "(no name)"),
	    .where = path + (*path == '.'),
	};
}
