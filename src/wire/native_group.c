/* native_group.c - the PodGroups of Kubernetes, coscheduling and Volcano. Kubernetes' v1alpha2 and
 * v1beta1 agree in the fields read here. */
#include "objects.h"

struct native_draft {
	struct object_meta meta;
	const char *api_version;
	int64_t min_count;
};

static const struct field gang_fields[] = {
    {.key = "minCount",
     .read = read_int,
     .offset = offsetof(struct native_draft, min_count),
     .min = 1,
     .max = INT32_MAX,
     .is_required = true},
};

static const struct shape gang_shape = {SHAPE_FIELDS(gang_fields)};

static const struct field policy_fields[] = {
    {.key = "gang", .read = read_object, .rule = &gang_shape},
};

static const struct shape policy_shape = {SHAPE_FIELDS(policy_fields)};

static const struct field spec_fields[] = {
    {.key = "schedulingPolicy", .read = read_object, .rule = &policy_shape},
    {.key = "minMember",
     .read = read_int,
     .offset = offsetof(struct native_draft, min_count),
     .max = INT32_MAX},
};

static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields)};

static const struct field group_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "apiVersion", .read = read_text, .offset = offsetof(struct native_draft, api_version)},
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct native_draft, meta),
     .rule = &object_meta_shape},
    {.key = "spec", .read = read_object, .rule = &spec_shape},
};

const struct shape shk_native_group_shape = {SHAPE_FIELDS(group_fields)};

static const char *const api_groups[] = {
    [SHK_GROUP_API_NATIVE] = "scheduling.k8s.io",
    [SHK_GROUP_API_COSCHEDULING] = "scheduling.x-k8s.io",
    [SHK_GROUP_API_VOLCANO] = "scheduling.volcano.sh",
};

enum shk_group_api pod_group_api(const char *api_version)
{
	if (!api_version)
		return SHK_GROUP_API_NATIVE;
	if (shk_str_starts(api_version, api_groups[SHK_GROUP_API_COSCHEDULING]) ||
	    shk_str_starts(api_version, "scheduling.sigs.k8s.io"))
		return SHK_GROUP_API_COSCHEDULING;
	return shk_str_starts(api_version, api_groups[SHK_GROUP_API_VOLCANO])
		   ? SHK_GROUP_API_VOLCANO
		   : SHK_GROUP_API_NATIVE;
}

bool native_group_is_version(struct shk_sv api_version)
{
	return shk_sv_is(api_version, "scheduling.k8s.io/v1alpha2") ||
	       shk_sv_is(api_version, "scheduling.x-k8s.io/v1alpha1") ||
	       shk_sv_is(api_version, "scheduling.volcano.sh/v1beta1");
}

const char *native_group_id(const struct shk_native_group *group, struct shk_arena *arena)
{
	return group->api ? shk_arena_printf(arena, "%s of %s", group->name, api_groups[group->api])
			  : group->name;
}

enum shk_status native_group_read(const struct spot *spot, const json_t *value,
				  struct shk_native_group *ret_group)
{
	struct native_draft draft = {.min_count = 0};
	enum shk_status status = decode_object(spot, value, &shk_native_group_shape, &draft);

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (!status)
		*ret_group = (struct shk_native_group){
		    .namespace_ = draft.meta.namespace_,
		    .name = draft.meta.name,
		    .resource_version = draft.meta.resource_version,
		    .min_count = draft.min_count,
		    .api = pod_group_api(draft.api_version),
		};
	return status;
}

enum shk_status shk_native_group_decode(struct shk_sv text, struct shk_arena *arena,
					struct shk_native_group *ret_group, struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	struct shk_native_group group = {.name = NULL};
	json_t *tree;
	enum shk_status status =
	    object_parse(&root, text, "PodGroup", &shk_native_group_shape, &tree);

	if (status)
		return status;
	status = native_group_read(&root, tree, &group);
	json_decref(tree);
	if (!status)
		status = object_require(&root, "namespace", group.namespace_);
	if (!status)
		*ret_group = group;
	return status;
}
