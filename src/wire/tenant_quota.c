#include "shikiri/wire/tenant_quota.h"

#include "document.h"
#include "tree.h"

static const struct field metadata_fields[] = {{.key = "name", .read = read_raw}};
static const struct shape metadata_shape = {SHAPE_FIELDS(metadata_fields)};

static const struct field spec_fields[] = {{.key = "quota", .read = read_raw}};
static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields)};

static const struct field tenant_fields[] = {
    {.key = "apiVersion", .read = read_raw},
    {.key = "kind", .read = read_raw},
    {.key = "metadata", .read = read_object, .rule = &metadata_shape},
    {.key = "spec", .read = read_object, .rule = &spec_shape},
};
static const struct shape quota_only_shape = {SHAPE_FIELDS(tenant_fields)};

bool shk_tenant_decode_quota(struct shk_sv canonical, struct shk_arena *arena,
			     struct shk_tenant *ret_tenant)
{
	struct shk_error err;
	const struct spot root = spot_root(arena, &err);
	struct shk_document document;
	json_t *tree = NULL;
	bool is_tenant =
	    !tree_parse_shape(canonical, &shk_scan_object, &quota_only_shape, &tree, &err) &&
	    !document_read(&root, tree, &document) && document.kind == SHK_DOCUMENT_TENANT;

	json_decref(tree);
	if (is_tenant)
		*ret_tenant = document.tenant;
	return is_tenant;
}
