/* job.c - how many pods a Job runs at once. */
#include "objects.h"

#include <stdlib.h>

struct job_draft {
	struct object_meta meta;
	int64_t parallelism;
	int64_t completions; /* -1: the first success ends the Job */
	int64_t n_succeeded;
	const char *completion_mode;
	const char *failed_indexes;
	bool is_suspended;
};

/* --- what is kept of the template ------------------------------------------------------------- */

static const struct field container_fields[] = {{.key = "resources", .read = read_ignored}};
static const struct shape container_shape = {SHAPE_FIELDS(container_fields)};
static const struct list_rule container_list = {0, &container_shape};

static const struct field pod_spec_fields[] = {
    {.key = "containers", .read = read_list, .rule = &container_list},
    {.key = "initContainers", .read = read_list, .rule = &container_list},
    {.key = "resourceClaims", .read = read_ignored},
    {.key = "schedulingGroup", .read = read_ignored},
};

static const struct shape pod_spec_shape = {SHAPE_FIELDS(pod_spec_fields)};

static const struct field template_fields[] = {
    {.key = "metadata", .read = read_object, .rule = &pod_meta_shape},
    {.key = "spec", .read = read_object, .rule = &pod_spec_shape},
};

static const struct shape template_shape = {SHAPE_FIELDS(template_fields)};

static const struct field condition_fields[] = {
    {.key = "type", .read = read_ignored},
    {.key = "status", .read = read_ignored},
};

static const struct shape condition_shape = {SHAPE_FIELDS(condition_fields)};
static const struct list_rule condition_list = {0, &condition_shape};

/* These only shape the tree, for read_later. */
static const struct field later_fields[] = {
    {.key = "template", .read = read_object, .rule = &template_shape},
    {.key = "conditions", .read = read_list, .rule = &condition_list},
};

static const struct shape later_shape = {SHAPE_FIELDS(later_fields)};

/* --- the Job ---------------------------------------------------------------------------------- */

#define AT(member) .offset = offsetof(struct job_draft, member)

static const struct field spec_fields[] = {
    {.key = "parallelism", .read = read_int, AT(parallelism), .max = INT32_MAX},
    {.key = "completions", .read = read_int, AT(completions), .max = INT32_MAX},
    {.key = "completionMode", .read = read_text, AT(completion_mode)},
    {.key = "suspend", .read = read_bool, AT(is_suspended)},
    {.key = "template", .read = read_later, .rule = &later_shape},
};

static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields)};

static const struct field status_fields[] = {
    {.key = "succeeded", .read = read_int, AT(n_succeeded), .max = INT32_MAX},
    {.key = "failedIndexes", .read = read_text, AT(failed_indexes)},
    {.key = "conditions", .read = read_later, .rule = &later_shape},
};

static const struct shape status_shape = {SHAPE_FIELDS(status_fields)};

static const struct field job_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata", .read = read_object, AT(meta), .rule = &object_meta_shape},
    {.key = "spec", .read = read_object, .rule = &spec_shape},
    {.key = "status", .read = read_object, .rule = &status_shape},
};

const struct shape shk_job_shape = {SHAPE_FIELDS(job_fields)};

/* Of a list such as "1,3-5". */
static int64_t count_indexes(const char *text)
{
	int64_t n = 0;

	while (text && *text >= '0' && *text <= '9') {
		int64_t first = take_count(&text);
		int64_t last = first;

		if (*text == '-') {
			text++;
			last = take_count(&text);
		}
		n += last >= first ? last - first + 1 : 0;
		text += *text == ',';
	}
	return n;
}

static bool is_finished(const json_t *status)
{
	static const char *const types[] = {"Complete", "Failed", "FailureTarget",
					    "SuccessCriteriaMet"};
	const json_t *conditions = json_object_get(status, "conditions");

	for (size_t i = 0; i < json_array_size(conditions); i++) {
		const json_t *condition = json_array_get(conditions, i);

		for (size_t k = 0; k < sizeof types / sizeof types[0]; k++) {
			if (shk_str_equals(member_text(condition, "type"), types[k]) &&
			    shk_str_equals(member_text(condition, "status"), "True"))
				return true;
		}
	}
	return false;
}

static int64_t count_pods(const struct job_draft *draft, const json_t *status)
{
	int64_t left =
	    draft->completions - draft->n_succeeded - count_indexes(draft->failed_indexes);

	if (draft->is_suspended || draft->meta.deleting || is_finished(status))
		return 0;
	if (draft->completions < 0)
		return draft->n_succeeded > 0 ? 0 : draft->parallelism;
	if (left < 0)
		return 0;
	return left < draft->parallelism ? left : draft->parallelism;
}

/* NULL if it cannot be read. */
static const struct shk_pod *read_template(struct shk_arena *arena, const json_t *template,
					   const struct controller *controller)
{
	struct shk_error unused;
	const struct spot root = spot_root(arena, &unused);
	struct shk_pod *pod = SHK_NEW(arena, struct shk_pod);

	if (!template || pod_read_template(&root, template, controller, pod))
		return NULL;
	return pod;
}

enum shk_status job_read(const struct spot *spot, const json_t *value,
			 struct shk_batch_job *ret_job)
{
	struct job_draft draft = {.parallelism = 1, .completions = -1};
	const struct object_meta *meta = &draft.meta;

	if (decode_object(spot, value, &shk_job_shape, &draft) ||
	    object_require(spot, "name", meta->name) ||
	    object_require(spot, "namespace", meta->namespace_))
		return spot->err->status;

	const struct controller controller = {"Job", meta->name, meta->uid};
	const json_t *template = json_object_get(json_object_get(value, "spec"), "template");
	const char *n_jobs = shk_labels_get(&meta->labels, JOB_SET_PREFIX "global-replicas");

	*ret_job = (struct shk_batch_job){
	    .namespace_ = meta->namespace_,
	    .name = meta->name,
	    .id = controller_id(spot->arena, &controller),
	    .resource_version = meta->resource_version,
	    .set_key = job_set_key(spot->arena, &meta->labels),
	    .size = count_pods(&draft, json_object_get(value, "status")),
	    .n_set_jobs = n_jobs ? take_count(&n_jobs) : 0,
	    .is_indexed = shk_str_equals(draft.completion_mode, "Indexed"),
	};
	if (ret_job->set_key)
		ret_job->template = read_template(spot->arena, template, &controller);
	return SHK_OK;
}

enum shk_status shk_job_decode(struct shk_sv text, struct shk_arena *arena,
			       struct shk_batch_job *ret_job, struct shk_error *err)
{
	const struct spot root = spot_root(arena, err);
	json_t *tree;
	enum shk_status status = object_parse(&root, text, "Job", &shk_job_shape, &tree);

	if (status)
		return status;
	status = job_read(&root, tree, ret_job);
	json_decref(tree);
	return status;
}
