#include "expansion.h"

#include <stdarg.h>
#include <string.h>

#include "gpu_search.h"
#include "inference.h"
#include "wire/objects.h"
#include "wire/text.h"

#define MAX_NESTED_LISTS  4
#define MAX_QUOTAS        32 /* further ones are skipped: each key costs a pass over the pods */
#define MAX_QUOTA_KEYS    256
#define MAX_NAMED_SKIPPED 200
/* Many pods may share one large runtime or inherited field, and each gets a copy. */
#define MAX_COPIED_BYTES ((size_t)4 << 20)

void expansion_init(struct expansion *x, const struct shk_plan_cluster *cluster,
		    const char *namespace_, struct shk_arena *arena)
{
	*x = (struct expansion){
	    .arena = arena,
	    .cluster = cluster,
	    .namespace_ = shk_arena_strdup(arena, namespace_),
	    .pods = SHK_NEW_ARRAY(arena, SHK_DRY_RUN_MAX_PODS, const struct shk_pod *),
	    .origins = SHK_NEW_ARRAY(arena, SHK_DRY_RUN_MAX_PODS, struct shk_pod_origin),
	    .caveats = SHK_NEW_ARRAY(arena, MAX_WARNINGS + SHK_DRY_RUN_MAX_PODS + 3, const char *),
	    .notes = SHK_NEW_ARRAY(arena, SHK_DRY_RUN_MAX_PODS, const char *),
	};
	shk_map_init(&x->index, arena, 0);
	shk_map_init(&x->seen, arena, 0);
	shk_map_init(&x->warned, arena, 0);
	shk_map_init(&x->runtimes, arena, 0);
}

static void add_label(struct expansion *x, struct label_list *list)
{
	list->labels =
	    shk_arena_grow(x->arena, list->labels, list->n, &list->cap, sizeof *list->labels);
	list->labels[list->n++] = x->object.label;
}

const char *expansion_use_runtime(struct expansion *x, const json_t *runtime, const char *name)
{
	const char *kind = text_clip(x->arena, member_text(runtime, "kind"));
	const char *label = shk_arena_printf(x->arena, "%s/%s", kind ? kind : "runtime", name);

	(void)shk_map_add(&x->runtimes, label, 0);
	return label;
}

static void finish_labels(struct expansion *x, const struct label_list *list, const char *heading)
{
	struct shk_buf text = {0};
	size_t n = 0;

	for (size_t i = 0; i < list->n; i++) {
		if (shk_map_find(&x->runtimes, list->labels[i], NULL))
			continue;
		if (n++ < MAX_NAMED_SKIPPED)
			shk_buf_printf(&text, "%s%s", n > 1 ? ", " : "", list->labels[i]);
	}
	if (n > MAX_NAMED_SKIPPED)
		shk_buf_printf(&text, " and %zu more", n - MAX_NAMED_SKIPPED);
	if (n > 0)
		x->caveats[x->n_caveats++] =
		    shk_arena_printf(x->arena, "%s: %s", heading, text.data);
	shk_buf_fini(&text);
}

static bool has_device_pods(const struct expansion *x)
{
	for (size_t i = 0; i < x->n; i++) {
		if (shk_pod_has_devices(x->pods[i]))
			return true;
	}
	return false;
}

/* The figure is that of the request's own pods. The target's size in the cluster would tell of a
 * namespace in which the request may have no pod, and for which the caller is not authorized. */
static void warn_of_autoscalers(struct expansion *x)
{
	for (size_t i = 0; i < x->n_autoscalers; i++) {
		const struct autoscaler *one = &x->autoscalers[i];
		size_t n_pods = x->indexed[one->target].n_pods;

		x->object.label = one->label;
		if (one->min_replicas > (int64_t)n_pods)
			expansion_warn(
			    x,
			    "it scales its target to at least %lld replicas, but the dry "
			    "run places %zu",
			    (long long)one->min_replicas, n_pods);
	}
}

void expansion_finish(struct expansion *x, struct shk_dry_run_request *request)
{
	warn_of_autoscalers(x);
	for (size_t i = 0; i < x->n_notes; i++)
		x->caveats[x->n_caveats++] = x->notes[i];
	finish_labels(x, &x->unknown,
		      has_device_pods(x) ? "skipped (unknown kind, no GPU request found)"
					 : SHK_CAVEAT_WARNING
			  "no GPU pod was evaluated, but an operator may create "
			  "some for these objects of unknown kind");
	finish_labels(x, &x->templates,
		      SHK_CAVEAT_WARNING "these templates request GPUs, but were not evaluated "
					 "because they create no pods themselves");
	finish_labels(x, &x->skipped, "skipped (not a GPU workload)");
	if (!x->object.value)
		x->caveats[x->n_caveats++] = SHK_CAVEAT_WARNING "the input has no objects";
	request->order.pods = x->pods;
	request->order.n_pods = x->n;
	request->order.workloads = x->workloads;
	request->order.n_workloads = x->n_workloads;
	request->order.unevaluated = x->unevaluated;
	request->order.n_unevaluated = x->n_unevaluated;
	request->order.native_groups = x->groups;
	request->order.n_native_groups = x->n_groups;
	request->order.storage = x->storage;
	request->order.n_storage = x->n_storage;
	request->order.claims = x->claims;
	request->order.n_claims = x->n_claims;
	request->order.resource_quotas = x->quotas;
	request->order.n_resource_quotas = x->n_quotas;
	request->manifest = (struct shk_manifest){
	    .origins = x->origins,
	    .priority_classes = x->classes,
	    .n_priority_classes = x->n_classes,
	    .caveats = x->caveats,
	    .n_caveats = x->n_caveats,
	};
}

void expansion_warn(struct expansion *x, const char *fmt, ...)
{
	va_list args;

	if (x->n_caveats == MAX_WARNINGS)
		return;
	va_start(args, fmt);
	x->caveats[x->n_caveats] =
	    shk_arena_printf(x->arena, SHK_CAVEAT_WARNING "%s: %s", x->object.label,
			     shk_arena_vprintf(x->arena, fmt, args));
	va_end(args);
	x->n_caveats += shk_map_add(&x->warned, x->caveats[x->n_caveats], 0);
}

void expansion_note(struct expansion *x, const char *text)
{
	if (x->n_notes < SHK_DRY_RUN_MAX_PODS)
		x->notes[x->n_notes++] =
		    shk_arena_printf(x->arena, "%s: %s", x->object.label, text);
}

enum shk_status expansion_check_copies(const struct spot *spot, const char *what,
				       const struct expansion *x)
{
	if (x->copied_bytes <= MAX_COPIED_BYTES)
		return SHK_OK;
	return shk_error_set(spot->err, SHK_E_LIMIT, "%s expand past the limit of %zu bytes", what,
			     MAX_COPIED_BYTES);
}

static void print_path(const struct spot *root, const struct spot *spot, struct shk_buf *path)
{
	if (spot == root)
		return;
	print_path(root, spot->above, path);
	if (spot->key)
		shk_buf_printf(path, "%s%.*s", path->len > 0 ? "." : "", 2 * LONGEST_NAME,
			       spot->key);
	else
		shk_buf_printf(path, "[%zu]", spot->index);
}

const char *expansion_path(const struct expansion *x, const struct spot *spot)
{
	struct shk_buf path = {0};

	print_path(x->object.spot, spot, &path);

	const char *clipped = text_clip(x->arena, path.len > 0 ? path.data : "the top level");

	shk_buf_fini(&path);
	return clipped;
}

/* --- the index ------------------------------------------------------------------------------- */

static const char *index_key(const struct expansion *x, const char *kind, const char *name)
{
	bool is_namespaced = !shk_str_starts(kind, "Cluster") && strcmp(kind, "PriorityClass") != 0;

	return shk_arena_printf(x->arena, "%s/%s/%s/%s", x->object.group ? x->object.group : "",
				kind, is_namespaced ? x->object.namespace_ : "", name);
}

static struct indexed_object *look_up(const struct expansion *x, const char *key)
{
	uint32_t i;

	return shk_map_find(&x->index, key, &i) ? &x->indexed[i] : NULL;
}

size_t expansion_index(struct expansion *x, const char *kind, const char *name)
{
	const char *key = index_key(x, kind, name);
	struct indexed_object *entry = look_up(x, key);

	if (!entry) {
		x->indexed = shk_arena_grow(x->arena, x->indexed, x->index.n, &x->cap_indexed,
					    sizeof *x->indexed);
		entry = &x->indexed[x->index.n];
		*entry = (struct indexed_object){.n_unread = 0};
		(void)shk_map_add(&x->index, key, (uint32_t)x->index.n);
	}
	entry->value = x->object.value;
	return entry->n_unread++;
}

const json_t *expansion_find(const struct expansion *x, const char *kind, const char *name)
{
	const struct indexed_object *entry = look_up(x, index_key(x, kind, name));

	return entry ? entry->value : NULL;
}

/* Returns the current object's entry, or NULL. Adding another entry may move it. */
static struct indexed_object *find_current(const struct expansion *x)
{
	return x->object.name ? look_up(x, index_key(x, x->object.kind, x->object.name)) : NULL;
}

/* kubectl applies objects in order, so the last definition of an object is the one that stays. */
static bool is_superseded(struct expansion *x)
{
	struct indexed_object *entry = find_current(x);

	if (!entry || --entry->n_unread == 0)
		return false;
	if (entry->n_unread == 1)
		expansion_warn(x, "defined more than once; only the last definition counts");
	return true;
}

/* --- one object ------------------------------------------------------------------------------ */

bool is_kind(const struct manifest_object *object, const char *group, const char *kind)
{
	return strcmp(object->kind, kind) == 0 &&
	       (!object->group || strcmp(object->group, group) == 0);
}

static struct shk_resource_claim *new_claim(struct expansion *x)
{
	x->claims =
	    shk_arena_grow(x->arena, x->claims, x->n_claims, &x->cap_claims, sizeof *x->claims);
	return &x->claims[x->n_claims++];
}

/* NVIDIA's driver creates a template for the IMEX channel of a ComputeDomain. It has no GPUs. */
static void add_channel_template(struct expansion *x)
{
	static const struct shk_device_ask channel = {
	    .resource = SHK_CLASS_PREFIX "compute-domain-default-channel.nvidia.com", .count = 1};
	const char *name = json_string_value(
	    member_at(x->object.value, "spec.channel.resourceClaimTemplate.name"));

	if (name)
		*new_claim(x) = (struct shk_resource_claim){
		    .namespace_ = x->object.namespace_,
		    .name = shk_arena_printf(x->arena, "template/%s", name),
		    .asks = &channel,
		    .n_asks = 1,
		    .is_template = true,
		};
}

/* Its target may come later in the input. */
static void add_autoscaler(struct expansion *x, const char *min_path)
{
	const json_t *ref = member_at(x->object.value, "spec.scaleTargetRef");
	const char *kind = text_clip(x->arena, member_text(ref, "kind"));
	const char *name = text_clip(x->arena, member_text(ref, "name"));
	const struct indexed_object *target =
	    look_up(x, shk_arena_printf(x->arena, "apps/%s/%s/%s", kind ? kind : "Deployment",
					x->object.namespace_, name ? name : ""));

	if (!target)
		return;
	x->autoscalers = shk_arena_grow(x->arena, x->autoscalers, x->n_autoscalers,
					&x->cap_autoscalers, sizeof *x->autoscalers);
	x->autoscalers[x->n_autoscalers++] = (struct autoscaler){
	    .label = x->object.label,
	    .target = (size_t)(target - x->indexed),
	    .min_replicas = json_integer_value(member_at(x->object.value, min_path)),
	};
}

enum shk_status expansion_add_claim(const struct spot *spot, const json_t *value, bool is_template,
				    struct expansion *x)
{
	struct shk_resource_claim claim = {.name = NULL};

	if ((is_template ? claim_template_read : claim_read)(spot, value, &claim))
		return spot->err->status;
	claim.namespace_ = x->object.namespace_;
	*new_claim(x) = claim;
	return SHK_OK;
}

static enum shk_status add_claim(const struct spot *spot, bool is_template, struct expansion *x)
{
	const char *fault = schema_check_claim(x, is_template ? "spec.spec" : "spec");

	if (fault && expand_refusal(spot, fault, x))
		return spot->err->status;
	return expansion_add_claim(spot, x->object.value, is_template, x);
}

static enum shk_status add_priority_class(const struct spot *spot, struct expansion *x)
{
	x->classes =
	    shk_arena_grow(x->arena, x->classes, x->n_classes, &x->cap_classes, sizeof *x->classes);
	return priority_class_read(spot, x->object.value, &x->classes[x->n_classes++]);
}

void expansion_add_group(struct expansion *x, const struct shk_native_group *group)
{
	x->groups = shk_arena_grow(x->arena, x->groups, x->n_groups, &x->cap_groups, sizeof *group);
	x->groups[x->n_groups++] = *group;
}

static enum shk_status add_native_group(const struct spot *spot, struct expansion *x)
{
	struct shk_native_group group;

	if (native_group_read(spot, x->object.value, &group))
		return spot->err->status;
	group.namespace_ = x->object.namespace_;
	expansion_add_group(x, &group);
	return SHK_OK;
}

/* Returns whether the current object is one. */
static bool add_storage(struct expansion *x)
{
	enum shk_storage_kind kind = 0;
	struct shk_storage *item;

	while (kind < SHK_STORAGE_KINDS &&
	       !is_kind(&x->object, kind < SHK_STORAGE_CLASS ? "" : "storage.k8s.io",
			shk_storage_kind_name(kind)))
		kind++;
	if (kind == SHK_STORAGE_KINDS || !x->object.name)
		return false;
	x->storage =
	    shk_arena_grow(x->arena, x->storage, x->n_storage, &x->cap_storage, sizeof *item);
	item = &x->storage[x->n_storage++];
	*item = storage_read(x->arena, x->object.value, kind, true);
	item->name = x->object.name;
	item->namespace_ = kind == SHK_STORAGE_CLAIM ? x->object.namespace_ : NULL;
	if (item->fault)
		expansion_warn(x, "cannot be read: %s", item->fault);
	return true;
}

static bool is_gpu_template(const struct expansion *x)
{
	const char *kind = x->object.kind;

	return (shk_str_ends(kind, "Template") || shk_str_ends(kind, "Runtime") ||
		shk_str_equals(kind, "LLMInferenceServiceConfig")) &&
	       gpu_request_find(x->object.value, GPU_SEARCH_AMOUNTS, x->arena);
}

static enum shk_status add_other(const struct spot *spot, struct expansion *x)
{
	const struct spot kind = spot_key(spot, "kind");
	const char *path = NULL;
	bool is_passive = workload_kind_is_passive(x->object.kind);
	char quoted[TEXT_QUOTED_SIZE];

	if (shk_str_equals(x->object.group, "shikiri.dev"))
		return spot_fail(&kind,
				 "%s is a shikiri resource, not a manifest; pass it with --with or "
				 "--policy (API: documents or policy)",
				 text_quote(shk_sv(x->object.kind), quoted));

	const char *refusal =
	    !is_passive && is_custom_group(x->object.group) ? expansion_runtime_refusal(x) : NULL;

	if (refusal)
		return expand_refusal(spot, refusal, x);
	if (!is_passive || (x->has_workflows && shk_str_ends(x->object.kind, "WorkflowTemplate")))
		path = gpu_request_find(x->object.value, GPU_SEARCH_WIDE, x->arena);
	if (gpu_kind_find(x->object.group, x->object.kind) ||
	    (path && !is_passive && is_custom_group(x->object.group)))
		return infer_pods(path, x);
	if (path)
		return expand_placeholder(spot, path, x);
	if (is_gpu_template(x))
		add_label(x, &x->templates);
	else
		add_label(x, !is_passive && is_custom_group(x->object.group) ? &x->unknown
									     : &x->skipped);
	return SHK_OK;
}

static enum shk_status add_resource_quota(const struct spot *spot, struct expansion *x)
{
	struct shk_resource_quota quota;

	if (x->n_quotas == MAX_QUOTAS ||
	    json_object_size(member_at(x->object.value, "spec.hard")) > MAX_QUOTA_KEYS)
		return add_other(spot, x);
	if (resource_quota_read(spot, x->object.value, &quota))
		return spot->err->status;
	quota.namespace_ = x->object.namespace_;
	x->quotas = shk_arena_grow(x->arena, x->quotas, x->n_quotas, &x->cap_quotas, sizeof quota);
	x->quotas[x->n_quotas++] = quota;
	return SHK_OK;
}

/* kind NULL: a Pod. GPUs that are requested outside the templates must not go unnoticed. */
static enum shk_status add_workload(const struct spot *spot, const struct workload_kind *kind,
				    struct expansion *x)
{
	if (kind && member_at(x->object.value, kind->unsupported))
		return expand_placeholder(spot, kind->unsupported, x);
	x->has_devices = false;
	if (!x->object.fault)
		x->object.fault = schema_check_workload(x);
	expansion_warn_misplaced(x);

	size_t first_pod = x->n;
	enum shk_status status = kind ? expand_workload(spot, kind, x) : expand_pod(spot, x);
	struct indexed_object *entry = find_current(x);

	if (entry)
		entry->n_pods = x->n - first_pod;
	if (!status)
		expansion_add_workload(x, first_pod);
	if (status || x->has_devices)
		return status;

	const char *path = gpu_request_find(x->object.value, GPU_SEARCH_RESOURCES, x->arena);

	if (path && !kind)
		x->n = first_pod; /* the placeholder has the same name */
	return path ? expand_placeholder(spot, path, x) : SHK_OK;
}

static bool is_pod_group(const struct manifest_object *object)
{
	return object->name && (is_kind(object, "scheduling.k8s.io", "PodGroup") ||
				(strcmp(object->kind, "PodGroup") == 0 &&
				 pod_group_api(object->version) != SHK_GROUP_API_NATIVE));
}

static enum shk_status expand_object(const struct spot *spot, struct expansion *x)
{
	const struct manifest_object *object = &x->object;
	const struct workload_kind *kind = workload_kind_find(object->group, object->kind);
	bool is_template = is_kind(object, "resource.k8s.io", "ResourceClaimTemplate");

	if (is_superseded(x))
		return SHK_OK;

	const char *refusal = wrapper_refusal(x);

	if (!refusal)
		refusal = schema_check_version(x);
	if (refusal)
		return expand_refusal(spot, refusal, x);
	if (kind || is_kind(object, "", "Pod"))
		return add_workload(spot, kind, x);
	if (is_template || is_kind(object, "resource.k8s.io", "ResourceClaim"))
		return add_claim(spot, is_template, x);
	if (is_kind(object, "scheduling.k8s.io", "PriorityClass"))
		return add_priority_class(spot, x);
	if (is_pod_group(object))
		return add_native_group(spot, x);
	if (is_kind(object, "", "ResourceQuota") && object->name)
		return add_resource_quota(spot, x);
	if (add_storage(x))
		return SHK_OK;
	if (is_kind(object, "autoscaling", "HorizontalPodAutoscaler"))
		add_autoscaler(x, "spec.minReplicas");
	if (is_kind(object, "keda.sh", "ScaledObject"))
		add_autoscaler(x, "spec.minReplicaCount");
	if (is_kind(object, "resource.nvidia.com", "ComputeDomain"))
		add_channel_template(x);
	return add_other(spot, x);
}

static const char *metadata_text(const json_t *object, const char *key, struct shk_arena *arena)
{
	const char *text = member_text(json_object_get(object, "metadata"), key);

	return text && *text ? text_clip(arena, text) : NULL;
}

static const char *group_of(const char *version, struct shk_arena *arena)
{
	return shk_arena_strndup(arena, version, strchr(version, '/') ? strcspn(version, "/") : 0);
}

/* Nothing is validated here: kinds have different rules for names, and most are skipped. */
static void enter_object(struct expansion *x, const struct spot *spot, const json_t *value,
			 const char *kind)
{
	const char *version = text_clip(x->arena, member_text(value, "apiVersion"));
	const char *namespace_ = metadata_text(value, "namespace", x->arena);
	const char *name = metadata_text(value, "name", x->arena);
	const char *shown = name ? name : metadata_text(value, "generateName", x->arena);

	x->object = (struct manifest_object){
	    .value = value,
	    .spot = spot,
	    .version = version,
	    .kind = kind,
	    .namespace_ = namespace_ ? namespace_ : x->namespace_,
	    .name = name,
	    .label = shown ? shk_arena_printf(x->arena, "%s/%s", kind, shown) : kind,
	};
	if (version)
		x->object.group = group_of(version, x->arena);
}

const struct workload_kind *embedded_kind(const json_t *value, struct shk_arena *arena)
{
	const char *version = member_text(value, "apiVersion");
	const char *kind = member_text(value, "kind");

	return version && kind && member_at(value, "spec")
		   ? workload_kind_find(group_of(version, arena), kind)
		   : NULL;
}

enum shk_status expand_embedded(const struct spot *spot, const json_t *value, struct expansion *x)
{
	const struct workload_kind *kind = embedded_kind(value, x->arena);
	const struct manifest_object outer = x->object;

	enter_object(x, spot, value, kind->kind);
	x->object.namespace_ = outer.namespace_;
	x->object.label = outer.label;
	x->object.fault = outer.fault;
	if (!x->object.name)
		x->object.name = outer.name;

	enum shk_status status = add_workload(spot, kind, x);

	x->object = outer;
	return status;
}

/* --- Lists ----------------------------------------------------------------------------------- */

struct nesting {
	enum expansion_pass pass;
	const char *item_kind; /* of items that name none, or NULL */
	unsigned depth;
};

static enum shk_status visit(const struct spot *spot, const json_t *value, struct nesting nesting,
			     struct expansion *x);

static enum shk_status visit_items(const struct spot *spot, const json_t *items,
				   struct nesting nesting, struct expansion *x)
{
	struct spot list = spot_key(spot, "items");
	enum shk_status status = SHK_OK;

	if (nesting.depth++ > MAX_NESTED_LISTS)
		return spot_fail(spot, "lists nested more than %d deep", MAX_NESTED_LISTS);
	if (items && !json_is_array(items))
		return spot_fail(&list, "not a list");
	for (size_t i = 0; !status && i < json_array_size(items); i++) {
		struct spot item = spot_item(&list, i);

		status = visit(&item, json_array_get(items, i), nesting, x);
	}
	return status;
}

static enum shk_status visit(const struct spot *spot, const json_t *value, struct nesting nesting,
			     struct expansion *x)
{
	const char *stated = text_clip(x->arena, member_text(value, "kind"));
	const char *kind = stated ? stated : nesting.item_kind;
	struct spot kind_spot = spot_key(spot, "kind");

	if (!json_is_object(value))
		return spot_fail(spot, "not an object");
	if (is_kustomization(value))
		return spot_fail(spot, "a kustomization is not a manifest; render it: kubectl "
				       "kustomize DIR" SHK_INTO_DRY_RUN);
	if (is_chart_metadata(value))
		return spot_fail(spot, "a Helm chart is not a manifest; render it: helm template "
				       "DIR" SHK_INTO_DRY_RUN);
	if (!kind || !*kind)
		return spot_fail(&kind_spot, "missing");
	if (shk_str_ends(kind, "List") && !member_at(value, "spec")) {
		nesting.item_kind =
		    shk_arena_strndup(x->arena, kind, strlen(kind) - strlen("List"));
		return visit_items(spot, member_at(value, "items"), nesting, x);
	}
	enter_object(x, spot, value, kind);
	if (nesting.pass == PASS_EXPAND)
		return expand_object(spot, x);
	if (x->object.name)
		(void)expansion_index(x, kind, x->object.name);
	index_model_formats(x);
	expansion_index_runtime(x);
	x->has_workflows |= shk_str_ends(kind, "Workflow");
	return SHK_OK;
}

enum shk_status expansion_read(const struct spot *spot, const json_t *value,
			       enum expansion_pass pass, struct expansion *x)
{
	return visit(spot, value, (struct nesting){.pass = pass}, x);
}
