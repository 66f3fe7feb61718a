#include "inputs.h"

#include "shikiri/base/bundle.h"
#include "shikiri/base/file.h"
#include "shikiri/base/log.h"
#include "shikiri/base/setting_names.h"

#define MAX_DOCUMENT_BYTES ((size_t)1 << 20)
#define MAX_SNAPSHOT_BYTES ((size_t)64 << 20)

/* Puts the file before the place, and both into the sentence. */
static enum shk_status blame(const char *path, struct shk_error *err)
{
	struct shk_error plain = *err;
	char text[sizeof plain.pointer + sizeof plain.text + 2];

	return shk_error_set(err, plain.status, "%.200s: %s", path,
			     shk_error_print(&plain, text, sizeof text));
}

enum shk_status shk_inputs_policy(const char *path, struct shk_arena *arena,
				  struct shk_policy *ret_policy, struct shk_error *err)
{
	struct shk_buf text = {0};
	enum shk_status status;

	if (!path) {
		shk_policy_default(ret_policy);
		return SHK_OK;
	}
	status = shk_file_read(path, MAX_DOCUMENT_BYTES, &text, err);
	if (status)
		return status;
	if (shk_policy_decode((struct shk_sv){text.data, text.len}, arena, ret_policy, err))
		status = blame(path, err);
	shk_buf_fini(&text);
	return status;
}

enum shk_status shk_inputs_apply(const char *path, struct shk_arena *arena,
				 const struct shk_apply_item **ret_items, size_t *ret_n,
				 struct shk_error *err)
{
	const char *file = shk_file_absolute(path, arena);
	const struct shk_document *documents;
	struct shk_apply_item *items;
	struct shk_buf text = {0};
	enum shk_status status = shk_file_read(path, MAX_DOCUMENT_BYTES, &text, err);

	if (status)
		return status;
	if (shk_documents_decode((struct shk_sv){text.data, text.len}, arena, &documents, ret_n,
				 err))
		status = blame(path, err);
	shk_buf_fini(&text);
	if (status)
		return status;
	items = SHK_NEW_ARRAY(arena, *ret_n, struct shk_apply_item);
	for (size_t i = 0; i < *ret_n; i++)
		items[i] = (struct shk_apply_item){.document = &documents[i], .file = file};
	*ret_items = items;
	return SHK_OK;
}

enum shk_status shk_inputs_applies(const struct shk_texts *paths, struct shk_arena *arena,
				   struct shk_apply_input *ret_input, struct shk_error *err)
{
	const struct shk_apply_item **lists =
	    SHK_NEW_ARRAY(arena, paths->n, const struct shk_apply_item *);
	size_t *sizes = SHK_NEW_ARRAY(arena, paths->n, size_t);
	struct shk_apply_item *all;
	size_t n = 0;

	for (size_t i = 0; i < paths->n; i++) {
		enum shk_status status =
		    shk_inputs_apply(paths->items[i], arena, &lists[i], &sizes[i], err);

		if (status)
			return status;
		n += sizes[i];
	}
	all = SHK_NEW_ARRAY(arena, n, struct shk_apply_item);
	n = 0;
	for (size_t i = 0; i < paths->n; i++) {
		for (size_t j = 0; j < sizes[i]; j++)
			all[n++] = lists[i][j];
	}
	*ret_input = (struct shk_apply_input){.items = all, .n = n, .is_from_files = paths->n > 0};
	return SHK_OK;
}

static enum shk_status add_snapshot(const char *path, struct shk_arena *arena,
				    struct shk_cluster *cluster,
				    const struct shk_policy **ret_policy, struct shk_error *err)
{
	struct shk_buf text = {0};
	struct shk_buf bundled = {0};
	struct shk_policy *policy = SHK_NEW(arena, struct shk_policy);
	enum shk_status status = shk_file_read(path, MAX_SNAPSHOT_BYTES, &text, err);

	if (status)
		return status;
	if (shk_bundle_unpack(&text, MAX_SNAPSHOT_BYTES, &bundled, err) ||
	    shk_cluster_read((struct shk_sv){text.data, text.len}, arena, cluster, err) ||
	    (ret_policy && bundled.len > 0 &&
	     shk_policy_decode((struct shk_sv){bundled.data, bundled.len}, arena, policy, err)))
		status = blame(path, err);
	else if (cluster->warning)
		shk_log(SHK_LOG_WARN, "snapshot read in part", "file", path, "detail",
			cluster->warning, NULL);
	if (!status && ret_policy && bundled.len > 0)
		*ret_policy = policy;
	shk_buf_fini(&bundled);
	shk_buf_fini(&text);
	return status;
}

enum shk_status shk_inputs_snapshots(const struct shk_texts *paths, struct shk_arena *arena,
				     struct shk_cluster *ret_cluster,
				     const struct shk_policy **ret_policy, struct shk_error *err)
{
	struct shk_cluster cluster = {0};

	for (size_t i = 0; i < paths->n; i++) {
		enum shk_status status =
		    add_snapshot(paths->items[i], arena, &cluster, ret_policy, err);

		if (status)
			return status;
	}
	if (cluster.n_nodes == 0)
		return shk_error_set(err, SHK_E_INPUT, "%.200s: the snapshot has no nodes",
				     paths->n > 0 ? paths->items[0] : "--snapshot");
	*ret_cluster = cluster;
	return SHK_OK;
}

void shk_inputs_add_resources(const struct shk_cluster *cluster, struct shk_arena *arena,
			      struct shk_apply_input *input)
{
	struct shk_apply_item *all =
	    SHK_NEW_ARRAY(arena, input->n + cluster->n_documents, struct shk_apply_item);
	struct shk_map names;

	shk_map_init(&names, arena, input->n);
	for (size_t i = 0; i < input->n; i++) {
		all[i] = input->items[i];
		(void)shk_map_add(
		    &names, shk_document_key(all[i].document->kind, all[i].document->name, arena),
		    0);
	}
	for (size_t i = 0; i < cluster->n_documents; i++) {
		const struct shk_document *document = &cluster->documents[i];

		if (shk_map_add(&names, shk_document_key(document->kind, document->name, arena), 0))
			all[input->n++] =
			    (struct shk_apply_item){.document = document, .file = "--snapshot"};
	}
	input->items = all;
}

const char *shk_inputs_policy_warning(const struct shk_config *config,
				      const struct shk_policy *policy)
{
	return policy->queue.gate_depth > 0 && !config->quota_gate
		   ? "queue.gateDepth has no effect without " SHK_QUOTA_GATE_SETTING
		   : NULL;
}
