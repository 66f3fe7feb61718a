#include "intake.h"

#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/core/request.h"
#include "shikiri/core/resource.h"
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/watch.h"

static enum shk_status read_id(struct shk_sv text, struct shk_facts *facts,
			       struct shk_object_id *ret_id, struct shk_error *err)
{
	return shk_object_id_read(text, &facts->arena, ret_id, err);
}

static enum shk_status decode_node(struct shk_sv text, struct shk_facts *facts,
				   struct shk_fact *fact, struct intake_object *object,
				   struct shk_error *err)
{
	enum shk_status status = shk_node_decode(text, &facts->arena, &fact->node, err);

	object->key = fact->node.name;
	object->version = fact->node.resource_version;
	return status;
}

/* Kubelet admits no such pod, so it holds nothing wherever it is. */
static bool asks_for_too_much(const struct shk_pod *pod)
{
	for (size_t i = 0; i < pod->n_needs; i++) {
		const struct shk_need *need = &pod->needs[i];

		/* Others may give out bytes of memory. */
		if ((need->fault || need->count > SHK_DEVICES_MAX) &&
		    shk_resource_is_managed(need->resource, NULL))
			return true;
	}
	return false;
}

static enum shk_status decode_pod(struct shk_sv text, struct shk_facts *facts,
				  struct shk_fact *fact, struct intake_object *object,
				  struct shk_error *err)
{
	enum shk_status status = shk_pod_decode(text, &facts->arena, &fact->pod, err);

	if (!status && (!fact->pod.uid || !fact->pod.namespace_))
		return shk_error_at(err, SHK_E_INPUT, "/metadata", "no uid or no namespace");
	if (!status && asks_for_too_much(&fact->pod))
		fact->pod.fault = "requests more than any node has";
	object->key = fact->pod.uid;
	object->version = fact->pod.resource_version;
	return status;
}

static enum shk_status decode_namespace(struct shk_sv text, struct shk_facts *facts,
					struct shk_fact *fact, struct intake_object *object,
					struct shk_error *err)
{
	struct shk_object_id id = {0};
	enum shk_status status = shk_namespace_decode(text, &facts->arena, &fact->namespace_, err);

	if (!status)
		status = read_id(text, facts, &id, err);
	object->key = fact->namespace_.name;
	object->version = id.resource_version;
	return status;
}

static enum shk_status decode_priority_class(struct shk_sv text, struct shk_facts *facts,
					     struct shk_fact *fact, struct intake_object *object,
					     struct shk_error *err)
{
	struct shk_object_id id = {0};
	enum shk_status status =
	    shk_priority_class_decode(text, &facts->arena, &fact->priority_class, err);

	if (!status)
		status = read_id(text, facts, &id, err);
	object->key = fact->priority_class.name;
	object->version = id.resource_version;
	return status;
}

static enum shk_status decode_door(struct shk_sv text, struct shk_facts *facts,
				   struct shk_fact *fact, struct intake_object *object,
				   struct shk_error *err)
{
	enum shk_status status =
	    shk_door_decode(text, shk_kube_kind_name(fact->kind), &facts->arena, &fact->door, err);

	object->key = fact->door.name;
	object->version = fact->door.resource_version;
	return status;
}

/* Two of them may have one name, in two namespaces. */
static const char *full_key(const char *namespace_, const char *name, struct shk_arena *arena)
{
	return shk_arena_printf(arena, "%s/%s", namespace_, name);
}

static enum shk_status decode_budget(struct shk_sv text, struct shk_facts *facts,
				     struct shk_fact *fact, struct intake_object *object,
				     struct shk_error *err)
{
	enum shk_status status = shk_budget_decode(text, &facts->arena, &fact->budget, err);

	if (status)
		return status;
	object->key = full_key(fact->budget.namespace_, fact->budget.name, &facts->arena);
	object->version = fact->budget.resource_version;
	return SHK_OK;
}

static enum shk_status decode_native_group(struct shk_sv text, struct shk_facts *facts,
					   struct shk_fact *fact, struct intake_object *object,
					   struct shk_error *err)
{
	struct shk_native_group *group = &fact->native_group;
	enum shk_status status = shk_native_group_decode(text, &facts->arena, group, err);

	if (status)
		return status;
	object->key = full_key(group->namespace_, group->name, &facts->arena);
	object->version = group->resource_version;
	return SHK_OK;
}

static enum shk_status decode_job(struct shk_sv text, struct shk_facts *facts,
				  struct shk_fact *fact, struct intake_object *object,
				  struct shk_error *err)
{
	enum shk_status status = shk_job_decode(text, &facts->arena, &fact->job, err);

	if (status)
		return status;
	object->key = full_key(fact->job.namespace_, fact->job.id, &facts->arena);
	object->version = fact->job.resource_version;
	return SHK_OK;
}

static enum shk_status decode_device_class(struct shk_sv text, struct shk_facts *facts,
					   struct shk_fact *fact, struct intake_object *object,
					   struct shk_error *err)
{
	struct shk_object_id id = {0};
	enum shk_status status =
	    shk_device_class_decode(text, &facts->arena, &fact->device_class, err);

	if (!status)
		status = read_id(text, facts, &id, err);
	object->key = fact->device_class.name;
	object->version = id.resource_version;
	return status;
}

static enum shk_status decode_slice(struct shk_sv text, struct shk_facts *facts,
				    struct shk_fact *fact, struct intake_object *object,
				    struct shk_error *err)
{
	struct shk_object_id id = {0};
	enum shk_status status = shk_slice_decode(text, &facts->arena, &fact->slice, err);

	if (!status)
		status = read_id(text, facts, &id, err);
	object->key = fact->slice.name;
	object->version = id.resource_version;
	return status;
}

static enum shk_status decode_claim(struct shk_sv text, struct shk_facts *facts,
				    struct shk_fact *fact, struct intake_object *object,
				    struct shk_error *err)
{
	enum shk_status status = shk_claim_decode(text, &facts->arena, &fact->claim, err);

	if (status)
		return status;
	object->key = full_key(fact->claim.namespace_, fact->claim.name, &facts->arena);
	object->version = fact->claim.resource_version;
	return SHK_OK;
}

static enum shk_status decode_storage(struct shk_sv text, struct shk_facts *facts,
				      struct shk_fact *fact, struct intake_object *object,
				      struct shk_error *err)
{
	struct shk_storage *storage = &fact->storage;

	if (shk_storage_decode(text, shk_kube_storage_kind(fact->kind), &facts->arena, storage,
			       &object->version, err))
		return err->status;
	object->key = storage->namespace_
			  ? full_key(storage->namespace_, storage->name, &facts->arena)
			  : storage->name;
	return SHK_OK;
}

static enum shk_status decode_custom(struct shk_sv text, struct shk_facts *facts,
				     struct shk_fact *fact, struct intake_object *object,
				     struct shk_error *err)
{
	enum shk_status status =
	    shk_custom_resource_decode(text, &facts->arena, &fact->custom, err);

	object->key = fact->custom.name;
	object->version = fact->custom.resource_version;
	return status;
}

static enum shk_status decode_gpu_quota(struct shk_sv text, struct shk_facts *facts,
					struct shk_fact *fact, struct intake_object *object,
					struct shk_error *err)
{
	struct shk_gpu_quota *quota = &fact->gpu_quota;
	enum shk_status status = shk_gpu_quota_decode(text, &facts->arena, quota, err);

	if (status)
		return status;
	object->key = full_key(quota->namespace_, quota->name, &facts->arena);
	object->version = quota->resource_version;
	return SHK_OK;
}

struct kind_row {
	const char *name;
	const struct shape *shape;
	enum shk_status (*decode)(struct shk_sv text, struct shk_facts *facts,
				  struct shk_fact *fact, struct intake_object *object,
				  struct shk_error *err);
	size_t fault; /* where in the fact */
};

#define DOOR &shk_door_shape, decode_door, offsetof(struct shk_fact, door.fault)
#define GROUP                                                                                      \
	&shk_native_group_shape, decode_native_group, offsetof(struct shk_fact, native_group.fault)
#define STORAGE &shk_storage_shape, decode_storage, offsetof(struct shk_fact, storage.fault)

static const struct kind_row rows[SHK_KUBE_KIND_COUNT] = {
    [SHK_KUBE_NODES] = {"Node", &shk_node_shape, decode_node,
			offsetof(struct shk_fact, node.fault)},
    [SHK_KUBE_PODS] = {"Pod", &shk_pod_shape, decode_pod, offsetof(struct shk_fact, pod.fault)},
    [SHK_KUBE_NAMESPACES] = {"Namespace", &shk_namespace_shape, decode_namespace,
			     offsetof(struct shk_fact, namespace_.fault)},
    [SHK_KUBE_PRIORITY_CLASSES] = {"PriorityClass", &shk_priority_class_shape,
				   decode_priority_class,
				   offsetof(struct shk_fact, priority_class.fault)},
    [SHK_KUBE_POLICIES] = {"ValidatingAdmissionPolicy", DOOR},
    [SHK_KUBE_POLICY_BINDINGS] = {"ValidatingAdmissionPolicyBinding", DOOR},
    [SHK_KUBE_NETWORK_POLICIES] = {"NetworkPolicy", DOOR},
    [SHK_KUBE_BUDGETS] = {"PodDisruptionBudget", &shk_budget_shape, decode_budget,
			  offsetof(struct shk_fact, budget.fault)},
    [SHK_KUBE_POD_GROUPS] = {"PodGroup", GROUP},
    [SHK_KUBE_COSCHEDULING_GROUPS] = {"PodGroup", GROUP},
    [SHK_KUBE_VOLCANO_GROUPS] = {"PodGroup", GROUP},
    [SHK_KUBE_JOBS] = {"Job", &shk_job_shape, decode_job, offsetof(struct shk_fact, job.fault)},
    [SHK_KUBE_DEVICE_CLASSES] = {"DeviceClass", &shk_device_class_shape, decode_device_class,
				 offsetof(struct shk_fact, device_class.fault)},
    [SHK_KUBE_SLICES] = {"ResourceSlice", &shk_slice_shape, decode_slice,
			 offsetof(struct shk_fact, slice.fault)},
    [SHK_KUBE_CLAIMS] = {"ResourceClaim", &shk_claim_shape, decode_claim,
			 offsetof(struct shk_fact, claim.fault)},
    [SHK_KUBE_VOLUME_CLAIMS] = {"PersistentVolumeClaim", STORAGE},
    [SHK_KUBE_VOLUMES] = {"PersistentVolume", STORAGE},
    [SHK_KUBE_STORAGE_CLASSES] = {"StorageClass", STORAGE},
    [SHK_KUBE_CSI_DRIVERS] = {"CSIDriver", STORAGE},
};

static struct kind_row row_of(enum shk_kube_kind kind)
{
	if (!shk_kube_is_custom(kind))
		return rows[kind];
	if (shk_kube_is_gpu_quota(kind))
		return (struct kind_row){"GPUQuota", &shk_gpu_quota_shape, decode_gpu_quota,
					 offsetof(struct shk_fact, gpu_quota.fault)};
	return (struct kind_row){shk_document_kind_name(shk_kube_document_kind(kind)),
				 &shk_custom_resource_shape, decode_custom,
				 offsetof(struct shk_fact, custom.fault)};
}

const struct shape *intake_shape(enum shk_kube_kind kind)
{
	return row_of(kind).shape;
}

static void set_fault(struct shk_fact *fact, const char *fault)
{
	memcpy((char *)fact + row_of(fact->kind).fault, &fault, sizeof fault);
}

/* Who knows what such a pod asks for? Where it runs already it holds a card, for all we know; and
 * no request may have an amount that nobody can read. */
static void fill_blind_pod(const struct shk_object_id *id, struct shk_pod *pod)
{
	static const struct shk_need card = {.resource = SHK_RESOURCE_GPU,
					     .count = 1,
					     .in_container = 1,
					     .is_meant = true,
					     .fault = "the pod can't be read"};

	*pod = (struct shk_pod){
	    .uid = id->uid,
	    .namespace_ = id->namespace_,
	    .name = id->name,
	    .resource_version = id->resource_version,
	    .node_name = id->node && id->node[0] ? id->node : NULL,
	    .phase = shk_phase_parse(id->phase),
	    .grace_s = 30,
	    .needs = &card,
	    .n_needs = 1,
	};
}

static void fill_blind(const struct shk_object_id *id, struct shk_arena *arena,
		       struct shk_fact *fact)
{
	switch (fact->kind) {
	case SHK_KUBE_NODES:
		fact->node = (struct shk_node_facts){
		    .name = id->name, .uid = id->uid, .resource_version = id->resource_version};
		return;
	case SHK_KUBE_PODS:
		fill_blind_pod(id, &fact->pod);
		return;
	case SHK_KUBE_NAMESPACES:
		fact->namespace_ = (struct shk_namespace){.name = id->name};
		return;
	case SHK_KUBE_PRIORITY_CLASSES:
		fact->priority_class = (struct shk_priority_class){.name = id->name};
		return;
	case SHK_KUBE_POLICIES:
	case SHK_KUBE_POLICY_BINDINGS:
	case SHK_KUBE_NETWORK_POLICIES:
		fact->door =
		    (struct shk_door){.resource = shk_kube_kind_name(fact->kind), .name = id->name};
		return;
	case SHK_KUBE_BUDGETS: /* it protects whatever it may be about */
		fact->budget = (struct shk_budget){.namespace_ = id->namespace_,
						   .name = id->name,
						   .resource_version = id->resource_version,
						   .selects_all = true};
		return;
	case SHK_KUBE_POD_GROUPS:
	case SHK_KUBE_COSCHEDULING_GROUPS:
	case SHK_KUBE_VOLCANO_GROUPS:
		fact->native_group =
		    (struct shk_native_group){.namespace_ = id->namespace_, .name = id->name};
		return;
	case SHK_KUBE_JOBS: /* it states no size */
		fact->job = (struct shk_batch_job){
		    .namespace_ = id->namespace_, .name = id->name, .id = id->uid ? id->uid : ""};
		return;
	case SHK_KUBE_DEVICE_CLASSES: /* it may give out anything */
		fact->device_class = (struct shk_device_class){
		    .name = id->name,
		    .resource = shk_arena_printf(arena, SHK_CLASS_PREFIX "%s", id->name),
		    .selectors = ""};
		return;
	case SHK_KUBE_SLICES:
		fact->slice =
		    (struct shk_slice){.name = id->name, .node = "", .driver = "", .pool = ""};
		return;
	case SHK_KUBE_CLAIMS:
		fact->claim = (struct shk_resource_claim){.namespace_ = id->namespace_,
							  .name = id->name,
							  .resource_version = id->resource_version};
		return;
	case SHK_KUBE_VOLUME_CLAIMS:
	case SHK_KUBE_VOLUMES:
	case SHK_KUBE_STORAGE_CLASSES:
	case SHK_KUBE_CSI_DRIVERS:
		fact->storage = (struct shk_storage){
		    .name = id->name,
		    .namespace_ = fact->kind == SHK_KUBE_VOLUME_CLAIMS ? id->namespace_ : NULL,
		    .kind = (uint8_t)shk_kube_storage_kind(fact->kind)};
		return;
	case SHK_KUBE_KIND_COUNT:
		break;
	}
	if (shk_kube_is_gpu_quota(fact->kind))
		fact->gpu_quota =
		    (struct shk_gpu_quota){.namespace_ = id->namespace_, .name = id->name};
	else
		fact->custom = (struct shk_custom_resource){.name = id->name, .created = ""};
}

static bool is_other(enum shk_kube_kind kind, const struct shk_object_id *id)
{
	return id->kind && !shk_str_equals(id->kind, row_of(kind).name);
}

static bool has_full_key(enum shk_kube_kind kind)
{
	return kind == SHK_KUBE_BUDGETS || kind == SHK_KUBE_CLAIMS || shk_kube_is_pod_group(kind) ||
	       kind == SHK_KUBE_VOLUME_CLAIMS || kind == SHK_KUBE_JOBS ||
	       shk_kube_is_gpu_quota(kind);
}

static bool is_known(enum shk_kube_kind kind, const struct shk_object_id *id)
{
	return id->name && (kind == SHK_KUBE_BUDGETS || shk_name_is_subdomain(shk_sv(id->name))) &&
	       ((kind != SHK_KUBE_PODS && !has_full_key(kind)) ||
		shk_name_is_label(shk_sv(id->namespace_))) &&
	       (kind != SHK_KUBE_PODS || shk_name_is_uid(shk_sv(id->uid)));
}

static const char *key_of(enum shk_kube_kind kind, const struct shk_object_id *id,
			  struct shk_arena *arena)
{
	if (has_full_key(kind))
		return full_key(id->namespace_, id->name, arena);
	return kind == SHK_KUBE_PODS ? id->uid : id->name;
}

/* Where it stands in the text moves with every version of the object, and says nothing to anybody.
 */
static const char *fault_text(const struct shk_error *err, struct shk_arena *arena)
{
	char text[sizeof err->pointer + sizeof err->text];

	if (err->pointer[0] != '/')
		return shk_arena_strdup(arena, err->text);
	return shk_arena_strdup(arena, shk_error_print(err, text, sizeof text));
}

/* What is left of an object that its decoder refused for the reason in err. */
static enum intake identify(struct shk_sv text, struct shk_facts *facts, struct shk_fact *fact,
			    struct intake_object *object, const struct shk_error *err)
{
	struct shk_object_id id;
	struct shk_error unused;

	if (read_id(text, facts, &id, &unused))
		return INTAKE_BAD;
	if (is_other(fact->kind, &id))
		return INTAKE_OTHER;
	if (!is_known(fact->kind, &id))
		return INTAKE_BAD;
	object->key = key_of(fact->kind, &id, &facts->arena);
	object->version = id.resource_version;
	fill_blind(&id, &facts->arena, fact);
	set_fault(fact, fault_text(err, &facts->arena));
	return INTAKE_GOOD;
}

enum intake intake_object(enum shk_kube_kind kind, enum shk_fact_op op,
			  const struct shk_sifted *sifted, struct shk_facts *facts,
			  struct intake_object *ret_object, struct shk_error *err)
{
	struct shk_fact fact = {.kind = kind, .op = op};
	struct intake_object object = {0};
	enum intake intake = INTAKE_GOOD;

	if (row_of(kind).decode(sifted->text, facts, &fact, &object, err))
		intake = identify(sifted->text, facts, &fact, &object, err);
	else if (sifted->fault)
		set_fault(&fact, sifted->fault);
	if (intake != INTAKE_GOOD)
		return intake;
	*shk_facts_add(facts, kind, op) = fact;
	*ret_object = object;
	return INTAKE_GOOD;
}

enum intake intake_bookmark(enum shk_kube_kind kind, struct shk_sv text, struct shk_facts *facts,
			    const char **ret_version, struct shk_error *err)
{
	struct shk_object_id id;

	if (read_id(text, facts, &id, err))
		return INTAKE_BAD;
	if (is_other(kind, &id))
		return INTAKE_OTHER;
	*ret_version = id.resource_version;
	return INTAKE_GOOD;
}
