#include "shikiri/wire/repartition.h"

#include "mig_pool.h"
#include "tree.h"

#define AT(member) offsetof(struct shk_repartition, member)

/* Both are in the order of their enum. The words are stored in the ledger. */
static const struct word step_words[] = {
    {"planned", SHK_STEP_PLANNED},
    {"draining", SHK_STEP_DRAINING},
    {"cordoning", SHK_STEP_CORDONING},
    {"relabeling", SHK_STEP_RELABELING},
    {"verifying", SHK_STEP_VERIFYING},
    {"reverting", SHK_STEP_REVERTING},
    {"verifying-revert", SHK_STEP_VERIFYING_REVERT},
    {"uncordoning", SHK_STEP_UNCORDONING},
    {"finished", SHK_STEP_FINISHED},
};
static const struct word result_words[] = {
    {"none", SHK_RESULT_NONE},         {"done", SHK_RESULT_DONE},
    {"canceled", SHK_RESULT_CANCELED}, {"aborted", SHK_RESULT_ABORTED},
    {"failed", SHK_RESULT_FAILED},
};
static const struct words steps = {step_words, SHK_STEP_FINISHED + 1, "a step"};
static const struct words results = {result_words, SHK_RESULT_FAILED + 1, "a result"};

const char *shk_repartition_step_name(enum shk_repartition_step step)
{
	return step_words[step].text;
}

const char *shk_repartition_state(const struct shk_repartition *change)
{
	if (change->step <= SHK_STEP_DRAINING)
		return shk_repartition_step_name(change->step);
	if (change->result > SHK_RESULT_DONE)
		return "failed";
	return change->step == SHK_STEP_FINISHED ? "done" : "applying";
}

const char *shk_repartition_command(const struct shk_repartition *change, struct shk_arena *arena)
{
	return shk_arena_printf(arena,
				"kubectl label node %s " SHK_LABEL_MIG_CONFIG "=%s --overwrite",
				change->node, change->to);
}

static void open_change(const struct shk_repartition *change, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "node", change->node);
	shk_json_string(json, "from", change->from);
	shk_json_string(json, "to", change->to);
	shk_json_string(json, "step", shk_repartition_step_name(change->step));
	if (change->message)
		shk_json_string(json, "message", change->message);
}

static void put_names(const struct shk_pod_refs *pods, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (size_t i = 0; i < pods->n; i++)
		shk_json_string(json, NULL, pods->items[i].name);
	shk_json_array_end(json);
}

void shk_repartitions_report(const struct shk_repartitions *list, struct shk_arena *arena,
			     struct shk_buf *out)
{
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_array(&json, "items");
	for (size_t i = 0; i < list->n; i++) {
		const struct shk_repartition *change = &list->items[i];

		open_change(change, &json);
		shk_json_string(&json, "state", shk_repartition_state(change));
		put_names(&change->pods, &json, "pods");
		put_names(&change->blockers, &json, "blockedBy");
		if (change->step == SHK_STEP_PLANNED)
			shk_json_string(&json, "command", shk_repartition_command(change, arena));
		else
			shk_json_time(&json, "since", change->since_s);
		shk_json_object_end(&json);
	}
	shk_json_array_end(&json);
	shk_json_object_end(&json);
}

static void put_refs(const struct shk_pod_refs *pods, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (size_t i = 0; i < pods->n; i++) {
		shk_json_object(json, NULL);
		shk_json_string(json, "uid", pods->items[i].uid);
		shk_json_string(json, "name", pods->items[i].name);
		shk_json_string(json, "tenant", pods->items[i].tenant);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

const char *shk_repartition_encode(const struct shk_repartition *change, struct shk_arena *arena)
{
	struct shk_buf out = {0};
	struct shk_json json;
	const char *text;

	shk_json_begin(&json, &out);
	open_change(change, &json);
	shk_json_string(&json, "nodeUid", change->node_uid);
	shk_json_string(&json, "result", result_words[change->result].text);
	put_layout_resources(&change->from_resources, &json, "fromResources");
	put_layout_resources(&change->to_resources, &json, "toResources");
	put_refs(&change->pods, &json, "pods");
	put_refs(&change->blockers, &json, "blockedBy");
	shk_json_int(&json, "poolVersion", change->pool_version);
	shk_json_int(&json, "drainTimeoutMs", change->drain_timeout_ms);
	shk_json_int(&json, "applyTimeoutMs", change->apply_timeout_ms);
	shk_json_int(&json, "since", change->since_s);
	shk_json_object_end(&json);
	text = shk_arena_strdup(arena, out.data);
	shk_buf_fini(&out);
	return text;
}

static const struct field ref_fields[] = {
    {"uid", read_text, offsetof(struct shk_pod_ref, uid), .is_required = true},
    {"name", read_text, offsetof(struct shk_pod_ref, name), .is_required = true},
    {"tenant", read_text, offsetof(struct shk_pod_ref, tenant), .is_required = true},
};
static const struct shape ref_shape = {SHAPE_FIELDS(ref_fields)};
static const struct list_rule refs = {sizeof(struct shk_pod_ref), &ref_shape};

static const struct field fields[] = {
    {"node", read_text, AT(node), .is_required = true},
    {"nodeUid", read_text, .offset = AT(node_uid)},
    {"from", read_text, AT(from), .is_required = true},
    {"to", read_text, AT(to), .is_required = true},
    {"message", read_text, .offset = AT(message)},
    {"step", read_word, AT(step), .rule = &steps},
    {"result", read_word, AT(result), .rule = &results},
    {"fromResources", read_layout_resources, AT(from_resources), .is_required = true},
    {"toResources", read_layout_resources, AT(to_resources), .is_required = true},
    {"pods", read_list, AT(pods.items), AT(pods.n), .rule = &refs},
    {"blockedBy", read_list, AT(blockers.items), AT(blockers.n), .rule = &refs},
    {"poolVersion", read_int, AT(pool_version), .max = INT64_MAX},
    {"drainTimeoutMs", read_int, AT(drain_timeout_ms), .max = INT64_MAX},
    {"applyTimeoutMs", read_int, AT(apply_timeout_ms), .max = INT64_MAX},
    {"since", read_int, AT(since_s), .max = INT64_MAX},
};

enum shk_status shk_repartition_decode(struct shk_sv text, struct shk_arena *arena,
				       struct shk_repartition *ret_change, struct shk_error *err)
{
	static const struct shape shape = {SHAPE_FIELDS(fields)};
	const struct spot root = spot_root(arena, err);
	struct shk_repartition change = {0};
	json_t *tree = NULL;
	enum shk_status status = tree_parse_json(text, &shk_scan_object, &tree, err);

	if (!status)
		status = decode_object(&root, tree, &shape, &change);
	if (!status)
		*ret_change = change;
	json_decref(tree);
	return status;
}
