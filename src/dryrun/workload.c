#include "shikiri/dryrun/workload.h"

#include <string.h>

#include "shikiri/base/names.h"

#include "expansion.h"
#include "wire/document.h"
#include "wire/tree.h"

#define DEFAULT_MAX_NODES 50
#define MOST_MAX_NODES    100000
#define MOST_IMAGINED     1000

/* The objects of the input: the items of an envelope's list, or the documents of text. */
struct input {
	const struct spot *spot;
	const json_t *objects;
	const struct shk_sv *text; /* NULL in an envelope */
};

static enum shk_status read_pass(const struct input *input, enum expansion_pass pass,
				 struct expansion *expansion)
{
	for (size_t i = 0; i < json_array_size(input->objects); i++) {
		struct spot spot = input->text ? *input->spot : spot_item(input->spot, i);
		enum shk_status status =
		    expansion_read(&spot, json_array_get(input->objects, i), pass, expansion);

		if (status && input->text)
			return tree_document_failed(spot.err, *input->text, input->objects, i);
		if (status)
			return status;
	}
	return SHK_OK;
}

static enum shk_status read_input(const struct input *input, struct expansion *expansion)
{
	enum shk_status status = read_pass(input, PASS_INDEX, expansion);

	return status ? status : read_pass(input, PASS_EXPAND, expansion);
}

/* --- the envelope ------------------------------------------------------------------------- */

struct envelope {
	const char *namespace_;
	const json_t *manifests;
	const struct shk_hypothetical *hypothetical;
	size_t n_hypothetical;
	struct shk_rules rules;
	struct {
		int64_t max_nodes;
		bool all_reasons;
	} options;
};

static const struct field hypothetical_fields[] = {
    {.key = "like",
     .read = read_text,
     .offset = offsetof(struct shk_hypothetical, like),
     .rule = &text_subdomain,
     .is_required = true},
    {.key = "count",
     .read = read_int,
     .offset = offsetof(struct shk_hypothetical, count),
     .min = 1,
     .max = MOST_IMAGINED,
     .is_required = true},
};

static const struct shape hypothetical_shape = {SHAPE_FIELDS(hypothetical_fields),
						.is_closed = true};
static const struct list_rule hypothetical_list = {sizeof(struct shk_hypothetical),
						   &hypothetical_shape};

static const struct field options_fields[] = {
    {.key = "maxNodes",
     .read = read_int,
     .offset = offsetof(struct envelope, options.max_nodes),
     .max = MOST_MAX_NODES},
    {.key = "allReasons",
     .read = read_bool,
     .offset = offsetof(struct envelope, options.all_reasons)},
};

static const struct shape options_shape = {SHAPE_FIELDS(options_fields), .is_closed = true};

static const struct field envelope_fields[] = {
    {.key = "namespace",
     .read = read_text,
     .offset = offsetof(struct envelope, namespace_),
     .rule = &text_label},
    {.key = "manifests",
     .read = read_raw,
     .offset = offsetof(struct envelope, manifests),
     .is_required = true},
    {.key = "hypotheticalNodes",
     .read = read_list,
     .offset = offsetof(struct envelope, hypothetical),
     .count = offsetof(struct envelope, n_hypothetical),
     .rule = &hypothetical_list},
    {.key = "documents", .read = read_document_list, .offset = offsetof(struct envelope, rules)},
    {.key = "policy", .read = read_policy, .offset = offsetof(struct envelope, rules)},
    {.key = "options", .read = read_object, .rule = &options_shape},
};

static const struct shape envelope_shape = {SHAPE_FIELDS(envelope_fields), .is_closed = true};

static enum shk_status read_envelope(const struct spot *root, const json_t *value,
				     struct expansion *expansion,
				     struct shk_dry_run_request *request)
{
	struct envelope envelope = {.options = {.max_nodes = DEFAULT_MAX_NODES}};
	struct spot list = spot_key(root, "manifests");
	enum shk_status status = decode_object(root, value, &envelope_shape, &envelope);
	int64_t n_imagined = 0;

	if (status)
		return status;
	for (size_t i = 0; i < envelope.n_hypothetical; i++)
		n_imagined += envelope.hypothetical[i].count;
	if (n_imagined > MOST_IMAGINED)
		return shk_error_set(root->err, SHK_E_LIMIT, "more than %d hypothetical nodes",
				     MOST_IMAGINED);
	if (!json_is_array(envelope.manifests))
		return spot_fail(&list, "not a list");
	if (envelope.namespace_)
		expansion->namespace_ = envelope.namespace_;
	request->hypothetical = envelope.hypothetical;
	request->n_hypothetical = envelope.n_hypothetical;
	request->rules = envelope.rules;
	request->order.options.checks_limits = shk_rules_are_given(&envelope.rules);
	request->order.options.max_nodes = (size_t)envelope.options.max_nodes;
	request->order.options.all_reasons = envelope.options.all_reasons;
	return read_input(&(struct input){&list, envelope.manifests, NULL}, expansion);
}

static bool is_envelope(const json_t *documents)
{
	const json_t *first = json_array_get(documents, 0);

	return json_array_size(documents) == 1 && json_is_object(first) &&
	       !json_object_get(first, "kind") && json_object_get(first, "manifests");
}

static enum shk_status read_documents(const struct spot *root, struct shk_sv text,
				      const json_t *documents, struct expansion *expansion,
				      struct shk_dry_run_request *request)
{
	if (!is_envelope(documents))
		return read_input(&(struct input){root, documents, &text}, expansion);
	if (read_envelope(root, json_array_get(documents, 0), expansion, request))
		return tree_document_failed(root->err, text, documents, 0);
	return SHK_OK;
}

static enum shk_status parse(struct shk_sv text, bool yaml_allowed, json_t **ret_documents,
			     struct shk_error *err)
{
	if (yaml_allowed)
		return tree_parse_manifests(text, ret_documents, err);
	return tree_parse_json_list(text, &tree_manifest_limits, ret_documents, err);
}

enum shk_status shk_dry_run_check_body(const struct shk_buf *body, struct shk_error *err)
{
	static const char blanks[] = " \t\r\n";
	size_t start = body->len > 0 ? strspn(body->data, blanks) : 0;

	if (start == body->len)
		return shk_error_set(err, SHK_E_INPUT,
				     "the body is empty; with curl, check the file name after @");

	const char *line = body->data + start;
	const char *rest = line + strcspn(line, "\r\n");

	/* The comment may follow "--- " on its line. */
	if (line[strspn(line, "- \t")] == '#' && !rest[strspn(rest, blanks)] &&
	    strstr(line, "apiVersion:") && strstr(line, "kind:"))
		return shk_error_set(err, SHK_E_INPUT,
				     "the manifest's lines were joined into one comment; "
				     "with curl, use --data-binary instead of -d");
	return SHK_OK;
}

enum shk_status shk_dry_run_decode_for(const struct shk_plan_cluster *cluster,
				       struct shk_dry_run_input input, struct shk_arena *arena,
				       struct shk_dry_run_request *ret_request,
				       struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	struct shk_dry_run_request request = {
	    .order = {.cluster = *cluster, .options = {.max_nodes = DEFAULT_MAX_NODES}}};
	const char *namespace_ = input.default_namespace ? input.default_namespace : "default";
	struct expansion expansion;
	json_t *documents;

	if (!shk_name_is_label(shk_sv(namespace_)))
		return shk_error_set(err, SHK_E_INPUT, "the namespace is not a DNS label");

	enum shk_status status = parse(input.text, input.yaml_allowed, &documents, err);

	if (status)
		return status;
	expansion_init(&expansion, cluster, namespace_, arena);
	status = read_documents(&root, input.text, documents, &expansion, &request);
	expansion_finish(&expansion, &request);
	json_decref(documents);
	if (!status)
		*ret_request = request;
	return status;
}

enum shk_status shk_dry_run_decode(struct shk_sv text, bool yaml_allowed,
				   const char *default_namespace, struct shk_arena *arena,
				   struct shk_dry_run_request *ret_request, struct shk_error *err)
{
	return shk_dry_run_decode_for(
	    &(struct shk_plan_cluster){.n_pods = 0},
	    (struct shk_dry_run_input){text, yaml_allowed, default_namespace}, arena, ret_request,
	    err);
}
