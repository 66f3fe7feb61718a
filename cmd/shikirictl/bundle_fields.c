/* bundle_fields.c - the fields that a support bundle may hold. It has no others. */
#include "support_bundle.h"

#include <ctype.h>
#include <string.h>

#define END         {.keys = NULL}
#define ONLY(names) ((const struct bundle_field[]){{.keys = (names)}, END})
#define METADATA    {.keys = "metadata", .fields = metadata}

static const struct bundle_field nothing[] = {END};

static const struct bundle_field metadata[] = {
    {.keys = "name generateName namespace uid resourceVersion creationTimestamp generation "
	     "deletionTimestamp deletionGracePeriodSeconds labels"},
    {.keys = "ownerReferences", .fields = ONLY("apiVersion kind name uid controller")},
    {.keys = "annotations",
     .fields = ONLY("shikiri.dev/* kueue.x-k8s.io/pod-group-* leaderworkerset.sigs.k8s.io/size "
		    "scheduling.k8s.io/group-name scheduling.volcano.sh/group-name "
		    "batch.kubernetes.io/job-completion-index "
		    "alpha.jobset.sigs.k8s.io/exclusive-topology "
		    "alpha.jobset.sigs.k8s.io/node-selector pv.kubernetes.io/bind-completed "
		    "volume.kubernetes.io/selected-node volume.beta.kubernetes.io/storage-class "
		    "storageclass.kubernetes.io/is-default-class "
		    "storageclass.beta.kubernetes.io/is-default-class")},
    END,
};

/* Only the messages of kube-scheduler and shikirid are kept. */
static const struct bundle_field condition[] = {
    {.keys = "type status reason lastTransitionTime"},
    {.keys = "message", .if_key = "type", .if_value = "PodScheduled"},
    {.keys = "message", .if_key = "type", .if_value = "shikiri.dev/Nominated"},
    END,
};

/* --- pods ------------------------------------------------------------------------------------ */

static const struct bundle_field variable[] = {
    {.keys = "name value", .if_key = "name", .if_value = "PET_NNODES"}, END};

static const struct bundle_field hooks[] = {{.keys = "postStart", .fields = nothing}, END};

static const struct bundle_field container[] = {
    {.keys = "name resources restartPolicy"},
    {.keys = "ports", .fields = ONLY("containerPort hostPort hostIP protocol")},
    {.keys = "livenessProbe startupProbe", .fields = ONLY("terminationGracePeriodSeconds")},
    {.keys = "lifecycle", .fields = hooks},
    {.keys = "env", .fields = variable},
    END,
};

static const struct bundle_field volume[] = {
    {.keys = "name"},
    {.keys = "persistentVolumeClaim ephemeral", .fields = ONLY("claimName")},
    END,
};

static const struct bundle_field pod_spec[] = {
    {.keys = "nodeName schedulerName priorityClassName priority preemptionPolicy schedulingGroup "
	     "subdomain nodeSelector affinity topologySpreadConstraints tolerations hostNetwork "
	     "terminationGracePeriodSeconds activeDeadlineSeconds schedulingGates resourceClaims "
	     "overhead resources restartPolicy"},
    {.keys = "containers initContainers", .fields = container},
    {.keys = "volumes", .fields = volume},
    END,
};

static const struct bundle_field pod_status[] = {
    {.keys = "phase reason podIP nominatedNodeName startTime resources allocatedResources "
	     "resourceClaimStatuses extendedResourceClaimStatus"},
    {.keys = "containerStatuses initContainerStatuses",
     .fields = ONLY("name resources allocatedResources")},
    {.keys = "conditions", .fields = condition},
    END,
};

const struct bundle_field bundle_pod_fields[] = {
    METADATA,
    {.keys = "spec", .fields = pod_spec},
    {.keys = "status", .fields = pod_status},
    END,
};

/* --- other objects --------------------------------------------------------------------------- */

static const struct bundle_field node_status[] = {
    {.keys = "capacity allocatable"},
    {.keys = "nodeInfo", .fields = ONLY("bootID")},
    {.keys = "conditions", .fields = ONLY("type status reason message lastTransitionTime")},
    END,
};

const struct bundle_field bundle_node_fields[] = {
    METADATA,
    {.keys = "spec", .fields = ONLY("unschedulable taints")},
    {.keys = "status", .fields = node_status},
    END,
};

static const struct bundle_field job_spec[] = {
    {.keys = "parallelism completions completionMode suspend"},
    {.keys = "template", .fields = bundle_pod_fields},
    END,
};

static const struct bundle_field job_status[] = {
    {.keys = "succeeded failedIndexes"}, {.keys = "conditions", .fields = condition}, END};

const struct bundle_field bundle_job_fields[] = {
    METADATA,
    {.keys = "spec", .fields = job_spec},
    {.keys = "status", .fields = job_status},
    END,
};

/* A DeviceClass, ResourceSlice or ResourceClaim, without the drivers' opaque configuration. */
static const struct bundle_field device_spec[] = {
    {.keys = "extendedResourceName selectors driver pool nodeName nodeSelector allNodes "
	     "perDeviceNodeSelection sharedCounters"},
    {.keys = "devices",
     .fields = ONLY("requests constraints name attributes capacity taints consumesCounters "
		    "allowMultipleAllocations nodeName nodeSelector allNodes")},
    END,
};

static const struct bundle_field allocation[] = {
    {.keys = "nodeSelector"}, {.keys = "devices", .fields = ONLY("results")}, END};

static const struct bundle_field claim_status[] = {
    {.keys = "reservedFor"}, {.keys = "allocation", .fields = allocation}, END};

const struct bundle_field bundle_device_fields[] = {
    METADATA,
    {.keys = "spec", .fields = device_spec},
    {.keys = "status", .fields = claim_status},
    END,
};

static const struct bundle_field storage_spec[] = {
    {.keys = "storageClassName volumeName accessModes nodeAffinity storageCapacity"},
    {.keys = "awsElasticBlockStore azureDisk cinder gcePersistentDisk portworxVolume",
     .fields = nothing},
    END,
};

const struct bundle_field bundle_storage_fields[] = {
    METADATA,
    {.keys = "provisioner volumeBindingMode allowedTopologies"},
    {.keys = "spec", .fields = storage_spec},
    {.keys = "status", .fields = ONLY("phase")},
    END,
};

/* A Namespace, PriorityClass, PodDisruptionBudget or PodGroup. */
const struct bundle_field bundle_scheduling_fields[] = {
    METADATA,
    {.keys = "value globalDefault preemptionPolicy"},
    {.keys = "spec",
     .fields = ONLY("selector unhealthyPodEvictionPolicy schedulingPolicy minMember")},
    {.keys = "status", .fields = ONLY("disruptionsAllowed currentHealthy desiredHealthy")},
    END,
};

/* --- shikiri's own --------------------------------------------------------------------------- */

static const struct bundle_field document_status[] = {{.keys = "conditions", .fields = condition},
						      END};

const struct bundle_field bundle_document_fields[] = {
    {.keys = "spec"},
    {.keys = "metadata", .fields = ONLY("name labels")},
    {.keys = "status", .fields = document_status},
    END,
};

static const struct bundle_field deployment_status[] = {
    {.keys = "replicas readyReplicas updatedReplicas"},
    {.keys = "conditions", .fields = condition},
    END,
};

const struct bundle_field bundle_deployment_fields[] = {
    METADATA,
    {.keys = "spec", .fields = ONLY("replicas")},
    {.keys = "status", .fields = deployment_status},
    END,
};

/* A KubeSchedulerConfiguration. Its URLs and tlsConfig can hold credentials. */
const struct bundle_field bundle_scheduler_fields[] = {
    {.keys = "leaderElection percentageOfNodesToScore profiles parallelism "
	     "podInitialBackoffSeconds podMaxBackoffSeconds"},
    {.keys = "clientConnection", .fields = ONLY("qps burst")},
    {.keys = "extenders",
     .fields = ONLY("filterVerb prioritizeVerb preemptVerb bindVerb weight ignorable "
		    "nodeCacheCapable httpTimeout enableHTTPS managedResources")},
    END,
};

/* In lower case and without dashes. None is a URL or a path. */
static const char settings[] =
    "mode reclaim repartition quotagate customresources namespacestatus podmetrics dcgmpods "
    "dcgminterval lease leaseduration ledgeridlease endpointslice listen adminlisten auth maxbody "
    "waitapi insecuredev logformat loglevel";

/* --- copying --------------------------------------------------------------------------------- */

static bool has_key(const char *keys, const char *key)
{
	while (*keys) {
		size_t len = strcspn(keys, " ");

		if (keys[len - 1] == '*' ? strncmp(keys, key, len - 1) == 0
					 : shk_sv_is((struct shk_sv){keys, len}, key))
			return true;
		keys += len + (keys[len] == ' ');
	}
	return false;
}

bool bundle_allows_setting(struct shk_sv name)
{
	char plain[32] = "";
	size_t n = 0;

	for (size_t i = 0; i < name.len && n + 1 < sizeof plain; i++) {
		if (name.data[i] != '-')
			plain[n++] = (char)(tolower)((unsigned char)name.data[i]);
	}
	return has_key(settings, plain);
}

/* The first row that allows the object's member. key NULL: any member. */
static const struct bundle_field *find_row(const struct bundle_field *row,
					   const struct shk_value *object, const char *key)
{
	for (; row->keys; row++) {
		if ((!key || has_key(row->keys, key)) &&
		    (!row->if_key ||
		     shk_str_equals(shk_value_string_at(object, row->if_key), row->if_value)))
			return row;
	}
	return NULL;
}

static void copy_value(const char *key, const struct shk_value *value,
		       const struct bundle_field *fields, struct shk_arena *arena,
		       struct shk_json *json)
{
	if (!fields) {
		shk_json_raw(json, key, "", 0);
		shk_value_print(value, json->out);
	} else if (shk_value_is_object(value)) {
		shk_json_object(json, key);
		bundle_copy_members(value, fields, arena, json);
		shk_json_object_end(json);
	} else if (key && shk_value_is_array(value)) {
		shk_json_array(json, key);
		for (size_t i = 0; i < shk_value_size(value); i++) {
			if (find_row(fields, shk_value_at(value, i), NULL))
				copy_value(NULL, shk_value_at(value, i), fields, arena, json);
		}
		shk_json_array_end(json);
	}
}

void bundle_copy_members(const struct shk_value *object, const struct bundle_field *fields,
			 struct shk_arena *arena, struct shk_json *json)
{
	const char *const *keys;
	size_t n = shk_value_keys(object, arena, &keys);

	for (size_t i = 0; i < n; i++) {
		const struct bundle_field *row = find_row(fields, object, keys[i]);

		if (row)
			copy_value(keys[i], shk_value_get(object, keys[i]), row->fields, arena,
				   json);
	}
}
