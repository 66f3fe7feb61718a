/* expansion_schema.c - wrong types and outdated fields, for which the API server refuses a
 * manifest.
 *
 * In pods and built-in workloads a field's name nearly always determines its type, so the schema is
 * a list of names per type. Other names are not checked: a newer Kubernetes may have them. */
#include "expansion.h"

#include <stdio.h>
#include <string.h>

#include "wire/objects.h"
#include "wire/text.h"

enum value_type {
	TYPE_QUANTITY,
	TYPE_STRING,
	TYPE_INTEGER,
	TYPE_BOOLEAN,
	TYPE_INT_OR_STRING,
	TYPE_OBJECT,
	TYPE_REMOVED,
};

enum collection {
	SINGLE,
	LIST,
	MAP,
};

/* "parent.name" takes precedence over "name". */
static const struct field_type {
	enum collection collection;
	enum value_type type;
	const char *names;
} field_types[] = {
    {SINGLE, TYPE_STRING,
     "apiVersion claimName completionMode concurrencyPolicy conditionType containerName devicePath "
     "dnsPolicy driver effect fieldPath fsGroupChangePolicy fsType generateName host hostIP "
     "hostname image imagePullPolicy ip key level localhostProfile medium mountPath "
     "mountPropagation name namespace nodeAffinityPolicy nodeName nodeTaintsPolicy operator path "
     "podManagementPolicy podReplacementPolicy preemptionPolicy prefix priorityClassName procMount "
     "protocol request resource resourceClaimName resourceClaimTemplateName resourceName "
     "restartPolicy runtimeClassName schedule schedulerName scheme secretName server "
     "serviceAccount serviceAccountName serviceName storageClassName subPath subPathExpr subdomain "
     "terminationMessagePath terminationMessagePolicy timeZone topologyKey type value volumeMode "
     "volumeName whenUnsatisfiable workingDir"},
    {SINGLE, TYPE_INTEGER,
     "activeDeadlineSeconds backoffLimit backoffLimitPerIndex completions containerPort "
     "defaultMode expirationSeconds failedJobsHistoryLimit failureThreshold fsGroup grpc.port "
     "hostPort initialDelaySeconds items.mode maxFailedIndexes maxSkew minDomains minReadySeconds "
     "parallelism partition periodSeconds priority progressDeadlineSeconds replicas "
     "revisionHistoryLimit runAsGroup runAsUser seconds start startingDeadlineSeconds "
     "successThreshold successfulJobsHistoryLimit terminationGracePeriodSeconds timeoutSeconds "
     "tolerationSeconds ttlSecondsAfterFinished weight"},
    {SINGLE, TYPE_BOOLEAN,
     "allowPrivilegeEscalation automountServiceAccountToken enableServiceLinks hostIPC hostNetwork "
     "hostPID hostUsers manualSelector optional paused privileged readOnly readOnlyRootFilesystem "
     "runAsNonRoot setHostnameAsFQDN shareProcessNamespace stdin stdinOnce suspend tty"},
    {SINGLE, TYPE_QUANTITY, "divisor sizeLimit"},
    {SINGLE, TYPE_INT_OR_STRING, "maxSurge maxUnavailable port"},
    {SINGLE, TYPE_OBJECT,
     "affinity appArmorProfile capabilities configMap configMapKeyRef configMapRef csi dnsConfig "
     "downwardAPI emptyDir ephemeral exec fieldRef grpc hostPath httpGet jobTemplate labelSelector "
     "lifecycle livenessProbe metadata namespaceSelector nfs nodeAffinity "
     "nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution ordinals os "
     "persistentVolumeClaim podAffinity podAffinityTerm podAntiAffinity podFailurePolicy postStart "
     "preStop preference projected readinessProbe resourceFieldRef resources rollingUpdate "
     "seLinuxOptions seccompProfile secret secretKeyRef secretRef securityContext selector "
     "serviceAccountToken sleep spec startupProbe strategy tcpSocket template updateStrategy "
     "valueFrom volumeClaimTemplate volumes.image"},
    {SINGLE, TYPE_REMOVED,
     "metadata.clusterName metadata.initializers resourceClaims.source spec.rollbackTo "
     "spec.templateGeneration"},
    {LIST, TYPE_STRING,
     "accessModes add args command drop finalizers hostnames matchExpressions.values "
     "matchFields.values matchLabelKeys mismatchLabelKeys nameservers namespaces searches"},
    {LIST, TYPE_INTEGER, "supplementalGroups values"},
    {LIST, TYPE_OBJECT,
     "claims containers env envFrom hostAliases httpHeaders imagePullSecrets initContainers items "
     "matchExpressions matchFields nodeSelectorTerms options ports "
     "preferredDuringSchedulingIgnoredDuringExecution readinessGates "
     "requiredDuringSchedulingIgnoredDuringExecution resizePolicy resourceClaims rules "
     "schedulingGates sources sysctls tolerations topologySpreadConstraints volumeClaimTemplates "
     "volumeDevices volumeMounts volumes"},
    {MAP, TYPE_STRING, "annotations labels matchLabels nodeSelector volumeAttributes"},
    {MAP, TYPE_QUANTITY, "limits overhead requests"},
};

static void index_field_types(struct expansion *x)
{
	shk_map_init(&x->field_types, x->arena, 0);
	for (uint32_t i = 0; i < sizeof field_types / sizeof field_types[0]; i++) {
		for (const char *name = field_types[i].names; *name;) {
			size_t len = strcspn(name, " ");

			(void)shk_map_add(&x->field_types, shk_arena_strndup(x->arena, name, len),
					  i);
			name += len + (name[len] == ' ');
		}
	}
}

static const struct field_type *find_field_type(struct expansion *x, const char *parent,
						const char *key)
{
	char qualified[128];
	uint32_t i;

	if (strcmp(parent, "selector") == 0 && !shk_str_starts(key, "match"))
		return NULL; /* a label in a ReplicationController's selector */
	if (x->field_types.n == 0)
		index_field_types(x);
	if ((snprintf(qualified, sizeof qualified, "%s.%s", parent, key) < (int)sizeof qualified &&
	     shk_map_find(&x->field_types, qualified, &i)) ||
	    shk_map_find(&x->field_types, key, &i))
		return &field_types[i];
	return NULL;
}

/* --- rules that types do not express --------------------------------------------------------- */

static const char *check_requirement(const json_t *requirement)
{
	const char *op = member_text(requirement, "operator");
	size_t n_values = json_array_size(member_at(requirement, "values"));

	if (!member_text(requirement, "key"))
		return "has no key";
	if (shk_str_equals(op, "In") || shk_str_equals(op, "NotIn"))
		return n_values > 0 ? NULL : "needs values for its operator";
	if (shk_str_equals(op, "Exists") || shk_str_equals(op, "DoesNotExist"))
		return n_values == 0 ? NULL : "may not have values with its operator";
	if (shk_str_equals(op, "Gt") || shk_str_equals(op, "Lt"))
		return n_values == 1 ? NULL : "needs exactly one value for its operator";
	return "needs the operator In, NotIn, Exists, DoesNotExist, Gt or Lt";
}

static const char *check_item(const char *list, const json_t *item)
{
	const char *op = member_text(item, "operator");

	if (strcmp(list, "matchExpressions") == 0 || strcmp(list, "matchFields") == 0)
		return check_requirement(item);
	if (strcmp(list, "tolerations") == 0 && op && *op && strcmp(op, "Equal") != 0 &&
	    strcmp(op, "Exists") != 0 && strcmp(op, "Gt") != 0 && strcmp(op, "Lt") != 0)
		return "needs the operator Equal or Exists";
	if (strcmp(list, "resourceClaims") == 0 &&
	    !member_at(item, "resourceClaimName") == !member_at(item, "resourceClaimTemplateName"))
		return "needs exactly one of resourceClaimName and resourceClaimTemplateName";
	return NULL;
}

/* --- types ----------------------------------------------------------------------------------- */

static bool is_integer(const json_t *value)
{
	int64_t amount;

	return json_is_integer(value) || (json_is_real(value) && amount_read(value, &amount));
}

static const char *check_string(const json_t *value)
{
	if (json_is_number(value) || json_is_boolean(value))
		return "must be a string; put the value in quotes";
	return json_is_string(value) ? NULL : "must be a string";
}

/* The string is a percentage or the name of a port. */
static const char *check_int_or_string(const json_t *value)
{
	const char *text = json_string_value(value);

	if (text && *text && text[strspn(text, "0123456789")] == '\0')
		return "is a number, so it may not have quotes";
	return text || is_integer(value) ? NULL : "must be a whole number or a string";
}

static const char *unless(bool is_valid, const char *problem)
{
	return is_valid ? NULL : problem;
}

static const char *check_type(enum value_type type, const json_t *value)
{
	switch (type) {
	case TYPE_QUANTITY:
		return unless(json_is_number(value) || json_is_string(value), "must be a quantity");
	case TYPE_STRING:
		return check_string(value);
	case TYPE_INTEGER:
		return unless(is_integer(value), "must be a whole number, without quotes");
	case TYPE_BOOLEAN:
		return unless(json_is_boolean(value), "must be true or false, without quotes");
	case TYPE_INT_OR_STRING:
		return check_int_or_string(value);
	case TYPE_OBJECT:
		return unless(json_is_object(value), "must be an object");
	case TYPE_REMOVED:
		break;
	}
	return "no longer exists in Kubernetes";
}

static const char *describe(const struct expansion *x, const struct spot *spot, const char *problem)
{
	return problem ? shk_arena_printf(x->arena, "%s %s", expansion_path(x, spot), problem)
		       : NULL;
}

/* name is that of the field, also for an item of a list or a map. */
static const char *check_value(struct expansion *x, const struct spot *spot, const char *name,
			       enum value_type type, const json_t *value)
{
	if (json_is_null(value))
		return NULL;

	const char *fault = describe(x, spot, check_type(type, value));

	if (fault && type == TYPE_REMOVED && strcmp(name, "source") == 0)
		return shk_arena_printf(
		    x->arena, "%s; put resourceClaimName or resourceClaimTemplateName beside name",
		    fault);
	if (!fault && type == TYPE_OBJECT)
		fault = schema_check_members(x, spot, name, value);
	return fault ? fault : describe(x, spot, check_item(name, value));
}

static const char *check_field(struct expansion *x, const struct spot *spot,
			       const struct field_type *field, const json_t *value)
{
	const char *fault = NULL;
	void *iter = NULL;
	const char *key;
	const json_t *member;

	if (field->collection == SINGLE || json_is_null(value))
		return check_value(x, spot, spot->key, field->type, value);
	if (field->collection == LIST ? !json_is_array(value) : !json_is_object(value))
		return describe(x, spot,
				field->collection == LIST ? "must be a list" : "must be an object");
	for (size_t i = 0; !fault && i < json_array_size(value); i++) {
		const struct spot item = spot_item(spot, i);

		fault = check_value(x, &item, spot->key, field->type, json_array_get(value, i));
	}
	while (!fault && json_is_object(value) && object_next(value, &iter, &key, &member)) {
		const struct spot entry = spot_key(spot, key);

		fault = check_value(x, &entry, spot->key, field->type, member);
	}
	return fault;
}

const char *schema_check_members(struct expansion *x, const struct spot *spot, const char *name,
				 const json_t *object)
{
	const char *fault = NULL;
	void *iter = NULL;
	const char *key;
	const json_t *member;

	while (!fault && json_is_object(object) && object_next(object, &iter, &key, &member)) {
		const struct field_type *field = find_field_type(x, name, key);
		const struct spot below = spot_key(spot, key);

		if (field)
			fault = check_field(x, &below, field, member);
	}
	return fault;
}

/* --- objects --------------------------------------------------------------------------------- */

const char *schema_check_version(const struct expansion *x)
{
	const struct manifest_object *object = &x->object;
	const struct workload_kind *kind = workload_kind_find(NULL, object->kind);
	const char *respelled = workload_kind_respell(object->group, object->kind);
	const char *group = kind ? kind->group : strcmp(object->kind, "Pod") == 0 ? "" : NULL;

	if (respelled)
		return shk_arena_printf(x->arena, "kind %s is not served; use %s", object->kind,
					respelled);
	if (!object->version || !group || is_custom_group(group) || is_custom_group(object->group))
		return NULL;

	const char *served = shk_arena_printf(x->arena, "%s%sv1", group, *group ? "/" : "");

	if (strcmp(object->version, served) == 0)
		return NULL;
	return shk_arena_printf(x->arena, "apiVersion %s is not served for a %s; use %s",
				object->version, object->kind, served);
}

const char *schema_check_workload(struct expansion *x)
{
	const struct manifest_object *object = &x->object;
	const struct workload_kind *kind = workload_kind_find(object->group, object->kind);
	const struct spot metadata = spot_key(object->spot, "metadata");

	if (is_custom_group(kind ? kind->group : object->group))
		return schema_check_members(x, &metadata, "metadata",
					    member_at(object->value, "metadata"));
	return schema_check_members(x, object->spot, "", object->value);
}

const char *schema_check_claim(const struct expansion *x, const char *spec_path)
{
	const char *version = x->object.version;
	const json_t *spec = member_at(x->object.value, spec_path);
	const json_t *requests = member_at(spec, "devices.requests");
	bool is_flat = shk_str_equals(version, "resource.k8s.io/v1beta1");
	const char *wrong = is_flat ? "exactly" : "deviceClassName";

	if (member_at(spec, "resourceClassName"))
		return shk_arena_printf(
		    x->arena, "%s.resourceClassName no longer exists in Kubernetes; use devices",
		    spec_path);
	if (version && shk_str_starts(version, "resource.k8s.io/v1alpha"))
		return shk_arena_printf(
		    x->arena, "apiVersion %s is not served for a %s; use resource.k8s.io/v1",
		    version, x->object.kind);
	for (size_t i = 0; version && i < json_array_size(requests); i++) {
		if (member_at(json_array_get(requests, i), wrong))
			return shk_arena_printf(
			    x->arena, "%s.devices.requests[%zu].%s does not exist in %s; %s",
			    spec_path, i, wrong, version,
			    is_flat ? "use resource.k8s.io/v1"
				    : "put the request's fields under exactly");
	}
	return NULL;
}
