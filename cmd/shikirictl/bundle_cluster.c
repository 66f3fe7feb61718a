/* bundle_cluster.c - the snapshot in a support bundle: the objects that shikirid watches. */
#include "support_bundle.h"

#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/wire/documents.h"
#include "shikiri/wire/watch.h"

#include "client.h"
#include "kubectl.h"

#define PAGE      "500"
#define DOCUMENTS "shikiri.dev/v1"
#define N_NEEDED  2 /* the first rows of kinds */

static const struct kind {
	const char *api_version;
	const char *resource;
	const char *name;
	const struct shape *shape;
	const struct bundle_field *fields;
} kinds[] = {
    {"v1", "nodes", "Node", &shk_node_shape, bundle_node_fields},
    {"v1", "pods", "Pod", &shk_pod_shape, bundle_pod_fields},
    {"v1", "namespaces", "Namespace", &shk_namespace_shape, bundle_scheduling_fields},
    {"scheduling.k8s.io/v1", "priorityclasses", "PriorityClass", &shk_priority_class_shape,
     bundle_scheduling_fields},
    {"policy/v1", "poddisruptionbudgets", "PodDisruptionBudget", &shk_budget_shape,
     bundle_scheduling_fields},
    {"batch/v1", "jobs", "Job", &shk_job_shape, bundle_job_fields},
    {"scheduling.k8s.io/v1beta1", "podgroups", "PodGroup", &shk_native_group_shape,
     bundle_scheduling_fields},
    {"scheduling.k8s.io/v1alpha2", "podgroups", "PodGroup", &shk_native_group_shape,
     bundle_scheduling_fields},
    {"scheduling.x-k8s.io/v1alpha1", "podgroups", "PodGroup", &shk_native_group_shape,
     bundle_scheduling_fields},
    {"scheduling.volcano.sh/v1beta1", "podgroups", "PodGroup", &shk_native_group_shape,
     bundle_scheduling_fields},
    {"resource.k8s.io/v1", "deviceclasses", "DeviceClass", &shk_device_class_shape,
     bundle_device_fields},
    {"resource.k8s.io/v1", "resourceslices", "ResourceSlice", &shk_slice_shape,
     bundle_device_fields},
    {"resource.k8s.io/v1", "resourceclaims", "ResourceClaim", &shk_claim_shape,
     bundle_device_fields},
    {"v1", "persistentvolumeclaims", "PersistentVolumeClaim", &shk_storage_shape,
     bundle_storage_fields},
    {"v1", "persistentvolumes", "PersistentVolume", &shk_storage_shape, bundle_storage_fields},
    {"storage.k8s.io/v1", "storageclasses", "StorageClass", &shk_storage_shape,
     bundle_storage_fields},
    {"storage.k8s.io/v1", "csidrivers", "CSIDriver", &shk_storage_shape, bundle_storage_fields},
};

struct writer {
	struct cli *cli;
	struct shk_json json;
	struct shk_buf *missing;
	struct shk_map written; /* an object may be in two lists, but only once in a snapshot */
	const struct kind *kind;
};

static void write_object(struct writer *writer, const struct kind *kind,
			 const struct shk_value *object)
{
	const char *key = shk_arena_printf(
	    &writer->cli->arena, "%.*s %s %s/%s", (int)strcspn(kind->api_version, "/"),
	    kind->api_version, kind->name, shk_value_string_at(object, "metadata.namespace"),
	    shk_value_string_at(object, "metadata.name"));
	struct shk_arena scratch = {0};

	if (!shk_map_add(&writer->written, key, 0))
		return;
	shk_json_object(&writer->json, NULL);
	shk_json_string(&writer->json, "apiVersion", kind->api_version);
	shk_json_string(&writer->json, "kind", kind->name);
	bundle_copy_members(object, kind->fields, &scratch, &writer->json);
	shk_json_object_end(&writer->json);
	shk_buf_putc(writer->json.out, '\n');
	shk_arena_fini(&scratch);
}

/* One tenant's unreadable object must not cost the others. */
static enum shk_status take_item(void *context, const struct shk_sifted *item,
				 struct shk_error *err)
{
	struct writer *writer = context;
	struct shk_value *object = NULL;

	if (shk_value_parse(item->text, &shk_scan_object, &object, err))
		shk_buf_printf(writer->missing, "an unreadable %s\n", writer->kind->name);
	else
		write_object(writer, writer->kind, object);
	shk_value_free(object);
	return SHK_OK;
}

/* Replaces *token with that of the next page, which is "" after the last. */
static enum shk_status read_page(struct writer *writer, const char **token, struct shk_error *err)
{
	struct cli *cli = writer->cli;
	const struct kind *kind = writer->kind;
	const char *flag =
	    shk_arena_printf(&cli->arena, "--raw=/api%s/%s/%s?limit=" PAGE "%s%s",
			     strchr(kind->api_version, '/') ? "s" : "", kind->api_version,
			     kind->resource, **token ? "&continue=" : "", cli_escape(cli, *token));
	struct shk_list_reader *reader = shk_list_reader_new(kind->shape, take_item, writer);
	struct shk_list_end end = {.continue_token = ""};
	struct shk_buf page = {0};
	enum shk_status status = cli_kubectl_run(cli, CLI_ARGS("get", flag), NULL, &page, err);

	if (!status)
		status = shk_list_reader_feed(reader, (struct shk_sv){page.data, page.len}, err);
	if (!status)
		status = shk_list_reader_end(reader, &end, err);
	*token = shk_arena_strdup(&cli->arena, end.continue_token);
	shk_list_reader_free(reader);
	shk_buf_fini(&page);
	return status;
}

/* A kind that the cluster does not serve is not missing. */
static bool write_list(struct writer *writer, const struct kind *kind)
{
	const char *token = "";
	enum shk_status status;
	struct shk_error err;

	writer->kind = kind;
	do
		status = read_page(writer, &token, &err);
	while (!status && *token);
	writer->kind = NULL;
	if (status && !strstr(err.text, "(NotFound)")) {
		/* kubectl's text may name the user and the server, so it stays out of the bundle.
		 */
		cli_say("warning: cannot list %s: %s", kind->resource, err.text);
		shk_buf_printf(writer->missing, "%s of %s\n", kind->resource, kind->api_version);
	}
	return !status;
}

static void write_documents(struct writer *writer, const struct shk_value *list)
{
	for (size_t i = 0; i < shk_value_size(list); i++) {
		const struct shk_value *document = shk_value_at(list, i);
		const struct kind kind = {.api_version = DOCUMENTS,
					  .name = shk_value_string_at(document, "kind"),
					  .fields = bundle_document_fields};

		write_object(writer, &kind, document);
	}
}

static void write_resources(struct writer *writer)
{
	for (enum shk_document_kind i = 1; i < SHK_DOCUMENT_KIND_COUNT; i++) {
		const struct kind kind = {DOCUMENTS, shk_document_plural(i),
					  shk_document_kind_name(i), &shk_custom_resource_shape,
					  bundle_document_fields};

		(void)write_list(writer, &kind);
	}
}

bool bundle_write_cluster(struct cli *cli, const struct shk_value *documents, bool reads_resources,
			  struct shk_buf *out, struct shk_buf *missing)
{
	struct writer writer = {.cli = cli, .missing = missing};

	shk_map_init(&writer.written, &cli->arena, 0);
	shk_json_begin(&writer.json, out);
	shk_json_object(&writer.json, NULL);
	shk_json_string(&writer.json, "apiVersion", "v1");
	shk_json_string(&writer.json, "kind", "List");
	shk_json_array(&writer.json, "items");
	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (!write_list(&writer, &kinds[i]) && i < N_NEEDED)
			return false;
	}
	write_documents(&writer, documents);
	if (reads_resources)
		write_resources(&writer);
	shk_json_array_end(&writer.json);
	shk_json_object_end(&writer.json);
	return true;
}
