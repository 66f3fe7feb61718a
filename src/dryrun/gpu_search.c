#include "gpu_search.h"

#include <string.h>

#include "shikiri/core/cloud_table.h"
#include "shikiri/core/resource.h"
#include "shikiri/wire/gpu_hints.h"

#include "wire/objects.h"
#include "wire/text.h"

/* Fields that name GPU resources or labels without requesting anything. */
static const char *const ignored_keys[] = {
    "affinity",         "annotations", "env",          "labels",   "managedFields",
    "matchExpressions", "matchLabels", "nodeSelector", "selector", "status",
    "taints",           "tolerations", NULL,
};
static const char *const count_keys[] = {
    "gpu",     "gpus",     "gpuCount",         "gpuLimit", "gpusPerNode", "gpusPerReplica",
    "numGpus", "num_gpus", "acceleratorCount", NULL,
};
static const char *const claim_keys[] = {"deviceClassName", "resourceClaimName",
					 "resourceClaimTemplateName", NULL};
static const char *const resource_list_keys[] = {"limits", "requests", NULL};

static bool is_one_of(const char *key, const char *const *keys)
{
	while (*keys && !same_in_any_case(shk_sv(key), *keys))
		keys++;
	return *keys != NULL;
}

static bool is_nonzero(const json_t *value)
{
	int64_t amount = 0;

	if (amount_read(value, &amount))
		return amount > 0;
	return json_is_number(value) || json_string_length(value) > 0 || json_is_true(value);
}

/* The length of the GPU resource name that starts text, or 0. "nvidia.com/gpu.product" is a label.
 */
static size_t resource_name_length(const char *text)
{
	size_t prefix = strlen(SHK_RESOURCE_PREFIX);

	if (!shk_str_starts(text, SHK_RESOURCE_PREFIX))
		return 0;

	size_t len = prefix + strspn(text + prefix, "abcdefghijklmnopqrstuvwxyz0123456789.+-");
	const struct shk_sv name = {text, len};

	return shk_sv_is(name, SHK_RESOURCE_GPU) || shk_sv_is(name, SHK_RESOURCE_GPU_SHARED) ||
		       shk_str_starts(text + prefix, "mig-")
		   ? len
		   : 0;
}

static bool is_resource_name(const json_t *value)
{
	const char *text = json_string_value(value);

	return text && *text && text[resource_name_length(text)] == '\0';
}

/* Embedded YAML, JSON or options, such as "nvidia.com/gpu: 1". A variable counts as an amount. */
static bool has_embedded_request(const char *text)
{
	static const char padding[] = " \t\"'\\";

	for (const char *at = strstr(text, SHK_RESOURCE_PREFIX); at;
	     at = strstr(at + 1, SHK_RESOURCE_PREFIX)) {
		const char *after = at + resource_name_length(at);

		after += strspn(after, padding);
		if (*after != ':' && *after != '=')
			continue;
		after += 1 + strspn(after + 1, padding);
		if (*after && strchr("123456789{$<%", *after))
			return true;
	}
	return false;
}

/* {name: nvidia.com/gpu, quantity: 1} */
static bool is_name_with_amount(const json_t *object)
{
	static const char *const amount_keys[] = {"amount",   "count",   "limit", "num", "number",
						  "quantity", "request", "value", NULL};
	bool has_name = false;
	bool has_amount = false;
	void *iter = NULL;
	const char *key;
	const json_t *member;
	int64_t amount;

	while (json_is_object(object) && object_next(object, &iter, &key, &member)) {
		has_name = has_name || is_resource_name(member);
		has_amount = has_amount || (is_one_of(key, amount_keys) &&
					    amount_read(member, &amount) && amount > 0);
	}
	return has_name && has_amount;
}

/* Policy engines match amounts with patterns such as "?*" and ">0". */
static bool is_pattern(const json_t *value)
{
	const char *text = json_string_value(value);

	return text &&
	       (strspn(text, "?*>!") > 0 || (*text == '<' && strspn(text + 1, "=0123456789") > 0));
}

static bool mentions_gpu(const char *text)
{
	return text && (strstr(text, "gpu") || strstr(text, "Gpu") || strstr(text, "GPU"));
}

/* Whether text ends in the word, in any letter case. */
static bool ends_in_word(const char *text, const char *word)
{
	size_t len = strlen(text);

	return len >= strlen(word) && same_in_any_case(shk_sv(text + len - strlen(word)), word);
}

/* A share of the GPU that an engine fills, or a level that is monitored. */
static bool is_gpu_setting(const char *key)
{
	return ends_in_word(key, "utilization") || ends_in_word(key, "threshold");
}

/* Some operators derive the request from a setting of their own. A key with a slash is a label. */
static bool implies_request(const char *key, const json_t *value)
{
	int64_t amount = 0;

	if (strcmp(key, "instanceType") == 0)
		return shk_cloud_instance_type(json_string_value(value)) != NULL;
	if (strcmp(key, "resourceProfile") == 0)
		return mentions_gpu(json_string_value(value));
	return mentions_gpu(key) && !strchr(key, '/') && !is_gpu_setting(key) &&
	       (json_number_value(value) > 0 || (amount_read(value, &amount) && amount > 0));
}

/* Any extended resource under limits or requests counts, because a policy can make it a GPU. */
static bool is_request(const char *parent, const char *key, const json_t *value,
		       enum gpu_search search)
{
	if (shk_resource_is_managed(key, NULL) || is_one_of(key, claim_keys) ||
	    (shk_resource_is_extended(key) && is_one_of(parent, resource_list_keys)))
		return is_nonzero(value) && !is_pattern(value);
	if (search == GPU_SEARCH_RESOURCES)
		return false;
	if (is_one_of(key, count_keys) || is_one_of(parent, count_keys))
		return is_nonzero(value) && !is_resource_name(value);
	return search == GPU_SEARCH_WIDE && implies_request(key, value);
}

/* The path below value with a leading dot, or "" for value itself. */
static const char *find(const char *parent, const json_t *value, enum gpu_search search,
			struct shk_arena *arena)
{
	void *iter = NULL;
	const char *key;
	const json_t *member;

	if (json_is_string(value))
		return search != GPU_SEARCH_RESOURCES &&
			       has_embedded_request(json_string_value(value))
			   ? ""
			   : NULL;
	if (search != GPU_SEARCH_RESOURCES && is_name_with_amount(value))
		return "";
	for (size_t i = 0; i < json_array_size(value); i++) {
		const char *below = find(parent, json_array_get(value, i), search, arena);

		if (below)
			return shk_arena_printf(arena, "[%zu]%s", i, below);
	}
	while (json_is_object(value) && object_next(value, &iter, &key, &member)) {
		if (is_one_of(key, ignored_keys))
			continue;

		const char *below =
		    is_request(parent, key, member, search) ? "" : find(key, member, search, arena);

		if (below)
			return shk_arena_printf(arena, ".%s%s", text_clip(arena, key), below);
	}
	return NULL;
}

/* An annotation can ask an operator to create a claim, as KServe's exp-dra-device-class does. */
static const char *find_annotation(const json_t *object, struct shk_arena *arena)
{
	const json_t *annotations =
	    json_object_get(json_object_get(object, "metadata"), "annotations");
	void *iter = NULL;
	const char *key;
	const json_t *value;

	while (json_is_object(annotations) && object_next(annotations, &iter, &key, &value)) {
		if (shk_str_ends(key, "dra-device-class"))
			return shk_arena_printf(arena, "metadata.annotations.%s",
						text_clip(arena, key));
	}
	return NULL;
}

const char *gpu_request_find(const json_t *object, enum gpu_search search, struct shk_arena *arena)
{
	const char *path = find("", object, search, arena);

	if (path && !*path)
		return "the top level";
	return path ? path + 1 : find_annotation(object, arena);
}

bool gpu_key_is_ignored(const char *key)
{
	return is_one_of(key, ignored_keys);
}

bool gpu_member_is_request(const char *key, const json_t *value, struct shk_arena *arena)
{
	return !gpu_key_is_ignored(key) && (is_request("", key, value, GPU_SEARCH_AMOUNTS) ||
					    find(key, value, GPU_SEARCH_AMOUNTS, arena));
}

/* --- near misses ----------------------------------------------------------------------------- */

#define MAX_NAMES      8
#define MAX_TYPO_EDITS 3

struct names {
	struct shk_arena *arena;
	const char **items;
	size_t n;
};

static void add_names(const json_t *resources, struct names *names)
{
	void *iter = NULL;
	const char *key;
	const json_t *amount;

	while (names->n < MAX_NAMES && json_is_object(resources) &&
	       object_next(resources, &iter, &key, &amount)) {
		if (shk_resource_is_managed(key, NULL) || !is_nonzero(amount))
			continue;

		const char *lower = text_lower(text_clip(names->arena, key));

		if (strstr(lower, "gpu") || strstr(lower, "mig") || shk_str_ends(lower, "gb") ||
		    shk_resource_resembles_gpu(lower) ||
		    shk_str_distance(lower, SHK_RESOURCE_GPU) <= MAX_TYPO_EDITS)
			names->items[names->n++] = text_clip(names->arena, key);
	}
}

static void add_containers(const json_t *containers, struct names *names)
{
	for (size_t i = 0; i < json_array_size(containers); i++) {
		const json_t *resources =
		    json_object_get(json_array_get(containers, i), "resources");

		add_names(json_object_get(resources, "limits"), names);
		add_names(json_object_get(resources, "requests"), names);
	}
}

size_t gpu_names_list(const json_t *pod_spec, struct shk_arena *arena,
		      const char *const **ret_names)
{
	struct names names = {arena, SHK_NEW_ARRAY(arena, MAX_NAMES, const char *), 0};

	add_containers(json_object_get(pod_spec, "containers"), &names);
	add_containers(json_object_get(pod_spec, "initContainers"), &names);
	*ret_names = names.items;
	return names.n;
}
