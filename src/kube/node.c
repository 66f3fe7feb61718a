#include "shikiri/kube/node.h"

#include <stdio.h>

#include "shikiri/kube/object.h"
#include "shikiri/wire/json.h"
#include "shikiri/wire/value.h"

#define NODES         "/api/v1/nodes/"
#define FIELD_MANAGER "shikirid"

/* Node names are DNS subdomains, which need no escaping. */
static enum shk_status send_request(const struct shk_kube_config *config, const char *prefix,
				    const char *name, const char *patch, struct shk_buf *body,
				    struct shk_error *err)
{
	char path[320];
	const struct shk_kube_object_request request = {.path = path,
							.description = "node",
							.merge_patch = patch,
							.user_agent = "shikirid",
							.timeout_ms = 3000};

	(void)snprintf(path, sizeof path, "%s%s%s", prefix, name,
		       patch ? "?fieldManager=" FIELD_MANAGER : "");
	return shk_kube_object_exchange(config, &request, body, err);
}

static bool has_other_cordon_manager(const struct shk_value *node)
{
	const struct shk_value *entries = shk_value_path(node, "metadata.managedFields");

	for (size_t i = 0; i < shk_value_size(entries); i++) {
		const struct shk_value *entry = shk_value_at(entries, i);

		if (shk_value_path(entry, "fieldsV1.f:spec.f:unschedulable") &&
		    !shk_str_equals(shk_value_string_at(entry, "manager"), FIELD_MANAGER))
			return true;
	}
	return false;
}

enum shk_status shk_kube_node_get(const struct shk_kube_config *config, const char *name,
				  struct shk_arena *arena, struct shk_node_facts *ret_node,
				  bool *ret_has_foreign_cordon, struct shk_error *err)
{
	struct shk_buf body = {0};
	enum shk_status status = send_request(config, NODES, name, NULL, &body, err);
	const struct shk_sv text = {body.data, body.len};
	struct shk_value *node = NULL;

	if (!status)
		status = shk_value_parse(text, &shk_scan_object, &node, err);
	if (!status)
		status = shk_node_decode(text, arena, ret_node, err);
	if (!status)
		*ret_has_foreign_cordon = ret_node->unschedulable && has_other_cordon_manager(node);
	shk_value_free(node);
	shk_buf_fini(&body);
	return status;
}

enum shk_status shk_kube_node_pods(const struct shk_kube_config *config, const char *name,
				   struct shk_arena *arena, struct shk_cluster *cluster,
				   struct shk_error *err)
{
	struct shk_buf body = {0};
	enum shk_status status = send_request(config, "/api/v1/pods?fieldSelector=spec.nodeName%3D",
					      name, NULL, &body, err);

	if (!status && body.len == 0)
		status = shk_error_set(err, SHK_E_UNAVAILABLE, "the API server sent no pod list");
	if (!status)
		status =
		    shk_cluster_read((struct shk_sv){body.data, body.len}, arena, cluster, err);
	shk_buf_fini(&body);
	return status;
}

enum shk_status shk_kube_node_patch(const struct shk_kube_config *config,
				    const struct shk_node_facts *node, bool unschedulable,
				    const struct shk_pair *label, struct shk_error *err)
{
	struct shk_buf patch = {0};
	struct shk_buf body = {0};
	struct shk_json json;
	enum shk_status status;

	shk_json_begin(&json, &patch);
	shk_json_object(&json, NULL);
	shk_json_object(&json, "metadata");
	shk_json_string(&json, "resourceVersion", node->resource_version);
	if (label)
		SHK_JSON_TEMPLATE(&json, "labels", "{?:?}", label->key, label->value);
	shk_json_object_end(&json);
	shk_json_object(&json, "spec");
	shk_json_bool(&json, "unschedulable", unschedulable);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	status = send_request(config, NODES, node->name, patch.data, &body, err);
	shk_buf_fini(&patch);
	shk_buf_fini(&body);
	return status;
}
