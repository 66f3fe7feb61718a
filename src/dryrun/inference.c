#include "inference.h"

#include <string.h>

#include "shikiri/core/cloud_table.h"

#include "gpu_search.h"
#include "wire/objects.h"
#include "wire/text.h"
#include "wire/tree.h"

/* Pods of one spec. */
struct pod_group {
	const struct spot *spot;
	json_t *spec;           /* NULL for an embedded object */
	const json_t *embedded; /* an object of a known kind, or NULL */
	const char *role;
	int64_t count;
	const char *instance_type; /* that gave its GPUs, or NULL */
};

struct inference {
	struct expansion *x;
	const struct gpu_kind *gpu_kind; /* or NULL */
	struct pod_group *groups;
	size_t n_groups;
	size_t cap_groups;
	struct counts counts;
	const struct spot *doubt; /* ends the search */
	enum shk_status status;   /* likewise */
};

/* What a value holds. */
enum found {
	FOUND_NOTHING,
	FOUND_PODS,
	FOUND_GPUS,
};

static void doubt(struct inference *in, const struct spot *spot)
{
	if (!in->doubt)
		in->doubt = spot;
}

static void append_group(struct inference *in, const struct pod_group *group, bool has_gpus)
{
	in->groups = shk_arena_grow(in->x->arena, in->groups, in->n_groups, &in->cap_groups,
				    sizeof *in->groups);
	in->groups[in->n_groups++] = *group;
	if (has_gpus && group->count < in->counts.least)
		in->counts.least = group->count;
}

/* Takes over spec. Pods without GPUs are left out if their number is doubtful. */
static enum found add_group(struct inference *in, const struct scope *scope, json_t *spec,
			    bool has_gpus)
{
	struct expansion *x = in->x;
	const struct spot *unclear = scope->doubt || scope->is_counted ? scope->doubt : scope->step;

	in->status = spec ? expansion_check_copies(scope->spot, "inherited fields", x)
			  : tree_no_memory(scope->spot->err);
	if (unclear && has_gpus)
		doubt(in, unclear);
	if (unclear || in->status) {
		json_decref(spec);
		return FOUND_NOTHING;
	}
	append_group(in,
		     &(struct pod_group){scope->spot, spec, NULL, scope->role, scope->count, NULL},
		     has_gpus);
	in->counts.is_assumed |= has_gpus && !scope->is_counted;
	return has_gpus ? FOUND_GPUS : FOUND_PODS;
}

/* --- what stands beside the pods ------------------------------------------------------------- */

static void check_members(struct inference *in, const struct spot *spot, const json_t *object,
			  const char *const *used);

/* A member that gave no GPU pods must neither request GPUs nor multiply those beside it. */
static void check_member(struct inference *in, const struct spot *spot, const json_t *object,
			 const char *key, enum found found)
{
	static const char *const none[] = {NULL};
	const json_t *value = json_object_get(object, key);

	if (found == FOUND_GPUS || is_pod_field(key))
		return;
	if (found == FOUND_NOTHING && json_is_object(value) &&
	    (is_pod_overlay(key) || strcmp(key, "spec") == 0))
		check_members(in, spot_new_key(spot, key), value, none);
	else if (gpu_member_is_request(key, value, in->x->arena) ||
		 (found == FOUND_NOTHING && changes_count(spot, object, key, in->counts)))
		doubt(in, spot_new_key(spot, key));
}

static void check_members(struct inference *in, const struct spot *spot, const json_t *object,
			  const char *const *used)
{
	void *iter = NULL;
	const char *key;
	const json_t *value;

	while (!in->doubt && json_is_object(object) && object_next(object, &iter, &key, &value)) {
		const char *const *at = used;

		while (*at && strcmp(*at, key) != 0)
			at++;
		if (!*at)
			check_member(in, spot, object, key, FOUND_NOTHING);
	}
}

/* --- the search ------------------------------------------------------------------------------ */

static enum found visit(struct inference *in, struct scope scope);

static enum found visit_template(struct inference *in, struct scope *scope)
{
	static const char *const used[] = {"containers", "initContainers", "overhead", NULL};
	bool has_gpus = gpu_request_find(scope->value, GPU_SEARCH_RESOURCES, in->x->arena) != NULL;
	enum found found = add_group(in, scope, spec_from_template(scope, in->x), has_gpus);

	if (found == FOUND_GPUS)
		check_members(in, scope->spot, scope->value, used);
	return found;
}

/* An object of a known kind is expanded like any other, unless its path changes or repeats it. */
static bool is_embedded_workload(const struct scope *scope)
{
	for (size_t i = 0; i < N_POD_FIELDS; i++) {
		if (scope->pod_fields[i])
			return false;
	}
	return scope->count == 1 && !scope->doubt && !scope->step &&
	       embedded_kind(scope->value, scope->spot->arena);
}

static enum found visit_embedded(struct inference *in, const struct scope *scope)
{
	bool has_gpus = gpu_request_find(scope->value, GPU_SEARCH_RESOURCES, in->x->arena) != NULL;

	append_group(in, &(struct pod_group){scope->spot, .embedded = scope->value, .count = 1},
		     has_gpus);
	return has_gpus ? FOUND_GPUS : FOUND_PODS;
}

static enum found visit_resources(struct inference *in, struct scope *scope)
{
	static const char *const used[] = {"resources", "draResources", NULL};
	json_t *spec = spec_from_resources(scope, in->x);

	if (in->gpu_kind && !spec_has_gpus(spec)) /* the operator would add some */
		scope->doubt = spot_new_key(scope->spot, "resources");

	enum found found = add_group(in, scope, spec, true);

	check_members(in, scope->spot, scope->value, used);
	return found;
}

static enum found visit_machine(struct inference *in, const struct scope *scope,
				const json_t *machine, const struct spot *spot)
{
	const char *type = member_text(machine, "instanceType");
	const struct shk_cloud_gpus *gpus = shk_cloud_instance_type(type);
	struct scope own = *scope;

	if (!gpus)
		return FOUND_NOTHING;
	own.spot = spot_new_key(spot, "instanceType");
	if (gpus->count == 0 || kind_creates_machines(in->x->object.kind))
		own.doubt = own.spot;

	enum found found = add_group(in, &own, spec_from_machine(&own, gpus->count, in->x), true);

	if (found == FOUND_GPUS)
		in->groups[in->n_groups - 1].instance_type = type;
	return found;
}

static const char *item_role(const json_t *item, const char *fallback)
{
	static const char *const keys[] = {"name", "groupName", "type"};

	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
		if (member_text(item, keys[i]))
			return member_text(item, keys[i]);
	}
	return fallback;
}

/* A key names a role, such as "prefill", unless it only describes the structure. */
static const char *member_role(const char *key, const char *fallback)
{
	static const char *const parts[] = {"spec",   "Spec",      "template", "Template",
					    "Config", "Container", "Pattern"};

	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
		if (strstr(key, parts[i]))
			return fallback;
	}
	return key;
}

static enum found visit_items(struct inference *in, const struct scope *list)
{
	size_t n = json_array_size(list->value);
	struct spot *spots = SHK_NEW_ARRAY(in->x->arena, n, struct spot);
	bool *has_gpus = SHK_NEW_ARRAY(in->x->arena, n, bool);
	enum found all = FOUND_NOTHING;

	for (size_t i = 0; i < n; i++) {
		struct scope item = *list;

		spots[i] = spot_item(list->spot, i);
		item.spot = &spots[i];
		item.value = json_array_get(list->value, i);
		item.role = item_role(item.value, list->role);
		if (!is_role_list(list->key))
			item.step = list->spot;
		/* Bare containers in such a list may belong to a pod that is described elsewhere.
		 */
		if (!is_role_list(list->key) && member_at(item.value, "containers"))
			item.is_counted = false;

		enum found found = visit(in, item);

		has_gpus[i] = found == FOUND_GPUS;
		all = found > all ? found : all;
	}
	for (size_t i = 0; all == FOUND_GPUS && i < n; i++) {
		if (!has_gpus[i] &&
		    (in->gpu_kind ||
		     gpu_member_is_request("", json_array_get(list->value, i), in->x->arena)))
			doubt(in, &spots[i]);
	}
	return all;
}

/* Further containers of a pod are no pods. */
static bool may_hold_pods(const char *key, const json_t *value)
{
	return (json_is_object(value) || json_is_array(value)) && !gpu_key_is_ignored(key) &&
	       !shk_str_ends(key, "Containers") && !shk_str_starts(key, "sidecar");
}

/* A patch changes the pods of another template. */
static bool is_patch(const char *key)
{
	return shk_str_starts(key, "patch") || shk_str_ends(key, "Patch") ||
	       shk_str_ends(key, "Patches");
}

/* "engine" and "workerTemplate" give "engine-worker". */
static const char *template_role(const char *outer, const char *key, struct shk_arena *arena)
{
	return shk_arena_printf(arena, "%.*s%s%.*s", LONGEST_NAME, outer ? outer : "",
				outer ? "-" : "", (int)(strlen(key) - strlen("Template")), key);
}

static enum found visit_member(struct inference *in, const struct scope *scope, const char *key)
{
	struct scope member = *scope;

	member.value = json_object_get(scope->value, key);
	if (!may_hold_pods(key, member.value))
		return FOUND_NOTHING;
	member.spot = spot_new_key(scope->spot, key);
	member.key = key;
	if (strcmp(key, "templateRef") == 0 || (is_patch(key) && sets_placement(member.value)))
		doubt(in, member.spot);
	if (is_patch(key))
		return FOUND_NOTHING;
	member.role = scope_count_member(&member, scope)
			  ? template_role(scope->role, key, in->x->arena)
			  : member_role(key, scope->role);
	member.metadata = strcmp(key, "spec") == 0 ? member_at(scope->value, "metadata") : NULL;
	return visit(in, member);
}

/* In the order of the keys, which does not depend on how the object was serialized. */
static enum found visit_members(struct inference *in, const struct scope *scope,
				const json_t *machine, const struct spot *machine_spot)
{
	static const char *const used[] = {"count", NULL};
	const char *const *keys;
	size_t n = shk_value_keys((const struct shk_value *)scope->value, in->x->arena, &keys);
	enum found *found = SHK_NEW_ARRAY(in->x->arena, n, enum found);
	enum found all = FOUND_NOTHING;

	for (size_t i = 0; i < n; i++) {
		if (json_object_get(scope->value, keys[i]) != machine)
			found[i] = visit_member(in, scope, keys[i]);
		all = found[i] > all ? found[i] : all;
	}
	if (all == FOUND_NOTHING && machine && !in->doubt && !in->status)
		all = visit_machine(in, scope, machine, machine_spot);
	for (size_t i = 0; all == FOUND_GPUS && i < n; i++)
		check_member(in, scope->spot, scope->value, keys[i], found[i]);
	if (all == FOUND_GPUS && machine != scope->value)
		check_members(in, machine_spot, machine, used);
	return all;
}

static bool is_gpu_role(const struct inference *in, const struct scope *scope)
{
	return in->gpu_kind && !scope->spot->key && is_role_list(scope->key);
}

static bool is_disabled(const struct inference *in, const struct scope *scope)
{
	const json_t *enabled = member_at(scope->value, "enabled");

	if (is_gpu_role(in, scope) && in->gpu_kind->is_opt_in)
		return !json_is_true(enabled);
	return json_is_false(enabled);
}

static enum found visit_disabled(struct inference *in, const struct scope *scope)
{
	struct expansion *x = in->x;

	if (!is_gpu_role(in, scope) &&
	    !gpu_request_find(scope->value, GPU_SEARCH_AMOUNTS, x->arena))
		return FOUND_NOTHING;
	if (x->n_caveats < MAX_WARNINGS)
		expansion_warn(x, "%s is not enabled, so its GPUs are not counted",
			       expansion_path(x, scope->spot));
	return FOUND_GPUS;
}

static enum found visit_object(struct inference *in, struct scope *scope)
{
	const char *namespace_ = json_string_value(member_at(scope->value, "metadata.namespace"));
	const struct spot *machine_spot;

	if (namespace_ && *namespace_ && strcmp(namespace_, in->x->object.namespace_) != 0)
		scope->doubt = spot_new_key(spot_new_key(scope->spot, "metadata"), "namespace");
	if (is_embedded_workload(scope))
		return visit_embedded(in, scope);
	scope_count(scope);
	scope_inherit(scope, scope->value);

	const json_t *machine = scope_count_machines(scope, &machine_spot);

	/* With a VM size, the operator creates the nodes that the selector matches. */
	if (!member_at(machine, "instanceType"))
		scope_select_nodes(scope, member_at(machine, "labelSelector.matchLabels"));
	if (holds_devices(scope->value))
		return visit_resources(in, scope);
	if (json_is_object(json_array_get(member_at(scope->value, "containers"), 0)))
		return visit_template(in, scope);

	scope_inherit_overlays(scope, false);

	enum found found = visit_members(in, scope, machine, machine_spot);

	if (found == FOUND_NOTHING && !in->doubt && !in->status &&
	    member_at(scope->value, "replicas") &&
	    json_is_object(member_at(scope->value, "resources")))
		return add_group(in, scope, spec_from_resources(scope, in->x), false);
	return found;
}

static enum found visit(struct inference *in, struct scope scope)
{
	if (in->doubt || in->status)
		return FOUND_NOTHING;
	if (json_is_array(scope.value))
		return visit_items(in, &scope);
	if (!json_is_object(scope.value))
		return FOUND_NOTHING;
	return is_disabled(in, &scope) ? visit_disabled(in, &scope) : visit_object(in, &scope);
}

/* --- the pods -------------------------------------------------------------------------------- */

static void describe_group(const struct pod_group *group, struct expansion *x)
{
	if (group->count == 0 || group->embedded)
		return;
	expansion_note(x, shk_arena_printf(x->arena,
					   "inferred %lld pod%s from %s and the counts on its path",
					   (long long)group->count, group->count == 1 ? "" : "s",
					   expansion_path(x, group->spot)));
	if (group->instance_type)
		expansion_warn(
		    x,
		    "one pod is assumed to take all GPUs of each %s, and is placed on any existing "
		    "node; the operator may create nodes and derive their number from the model",
		    group->instance_type);
}

static enum shk_status expand_groups(const struct inference *in)
{
	struct expansion *x = in->x;
	const struct spot *root = x->object.spot;
	size_t first_pod = x->n;
	enum shk_status status = name_object(root, x);

	if (status)
		return status;
	x->has_devices = false;
	x->object.fault = schema_check_workload(x);
	for (size_t i = 0; !status && i < in->n_groups; i++) {
		const struct pod_group *group = &in->groups[i];

		status = group->embedded ? expand_embedded(group->spot, group->embedded, x)
					 : expand_pod_spec(group->spot, group->spec, group->role,
							   group->count, x);
	}
	if (status == SHK_E_INPUT) { /* the kind's schema may allow what a pod's does not */
		char text[sizeof root->err->pointer + sizeof root->err->text + 2];

		x->n = first_pod;
		return expand_refusal(
		    root,
		    x->object.fault
			? x->object.fault
			: shk_arena_strdup(x->arena, shk_error_print(root->err, text, sizeof text)),
		    x);
	}
	for (size_t i = 0; !status && i < in->n_groups; i++)
		describe_group(&in->groups[i], x);
	expansion_add_workload(x, first_pod);
	return status;
}

static const char *explain_refusal(const struct inference *in, const char *path)
{
	const struct expansion *x = in->x;

	if (in->doubt)
		return shk_arena_printf(x->arena,
					"%s requests GPUs%s%s, but %s makes their number uncertain",
					x->object.label, path ? " at " : "", path ? path : "",
					expansion_path(x, in->doubt));
	return shk_arena_printf(
	    x->arena,
	    "%s leaves its GPUs to the operator, or to a VM size that shikiri does not know",
	    x->object.label);
}

enum shk_status infer_pods(const char *path, struct expansion *x)
{
	const struct manifest_object *object = &x->object;
	struct inference in = {.x = x,
			       .gpu_kind = gpu_kind_find(object->group, object->kind),
			       .counts.least = INT32_MAX};
	enum found found = visit(
	    &in,
	    (struct scope){.spot = object->spot, .value = object->value, .count = 1, .copies = 1});
	enum shk_status status = in.status;

	if (!status && !in.doubt && found == FOUND_GPUS)
		status = expand_groups(&in);
	else if (!status && !in.doubt && path)
		status = expand_placeholder(object->spot, path, x);
	else if (!status)
		status = expand_refusal(
		    object->spot,
		    shk_arena_printf(x->arena, "%s; dry-run an equivalent Pod or Deployment",
				     explain_refusal(&in, path)),
		    x);
	for (size_t i = 0; i < in.n_groups; i++)
		json_decref(in.groups[i].spec);
	return status;
}
