/* cluster_kinds.h - the kinds of objects in a snapshot. Private to cluster.c. */
#ifndef SHIKIRI_WIRE_CLUSTER_KINDS_H
#define SHIKIRI_WIRE_CLUSTER_KINDS_H

#include "shikiri/wire/cluster.h"

#include "document.h"
#include "objects.h"

enum kind {
	KIND_ABSENT = 0,
	KIND_OTHER, /* nothing we read */
	KIND_LIST,
	KIND_POD,
	KIND_NODE,
	KIND_NAMESPACE,
	KIND_PRIORITY_CLASS,
	KIND_RESOURCE_QUOTA,
	KIND_BUDGET,
	KIND_NATIVE_GROUP,
	KIND_JOB,
	KIND_DEVICE_CLASS,
	KIND_SLICE,
	KIND_DOCUMENT, /* any custom resource of ours */
	KIND_CLAIM,
	KIND_CLAIM_TEMPLATE, /* kept among the claims */
	KIND_STORAGE,        /* one for each shk_storage_kind, all kept in this pile */
	KIND_COUNT = KIND_STORAGE + SHK_STORAGE_KINDS,
};

static const struct {
	const char *name;
	const char *list_name;
	const char *api_version;
	const struct shape *shape;
	size_t size; /* of the struct */
} kind_rows[KIND_COUNT] = {
    [KIND_OTHER] = {.size = sizeof(struct shk_gpu_hint)}, /* its pile holds the hints */
    [KIND_LIST] = {"List", "", "v1", NULL, 0},
    [KIND_POD] = {"Pod", "PodList", "v1", &shk_pod_shape, sizeof(struct shk_pod)},
    [KIND_NODE] = {"Node", "NodeList", "v1", &shk_node_shape, sizeof(struct shk_node_facts)},
    [KIND_NAMESPACE] = {"Namespace", "NamespaceList", "v1", &shk_namespace_shape,
			sizeof(struct shk_namespace)},
    [KIND_PRIORITY_CLASS] = {"PriorityClass", "PriorityClassList", "scheduling.k8s.io/v1",
			     &shk_priority_class_shape, sizeof(struct shk_priority_class)},
    [KIND_RESOURCE_QUOTA] = {"ResourceQuota", "ResourceQuotaList", "v1", &resource_quota_shape,
			     sizeof(struct shk_resource_quota)},
    [KIND_BUDGET] = {"PodDisruptionBudget", "PodDisruptionBudgetList", "policy/v1",
		     &shk_budget_shape, sizeof(struct shk_budget)},
    [KIND_NATIVE_GROUP] = {"PodGroup", "PodGroupList", "scheduling.k8s.io/v1beta1",
			   &shk_native_group_shape, sizeof(struct shk_native_group)},
    [KIND_JOB] = {"Job", "JobList", "batch/v1", &shk_job_shape, sizeof(struct shk_batch_job)},
    [KIND_DEVICE_CLASS] = {"DeviceClass", "DeviceClassList", "resource.k8s.io/v1",
			   &shk_device_class_shape, sizeof(struct shk_device_class)},
    [KIND_SLICE] = {"ResourceSlice", "ResourceSliceList", "resource.k8s.io/v1", &shk_slice_shape,
		    sizeof(struct shk_slice)},
    [KIND_DOCUMENT] = {"resource", "", DOCUMENT_API_VERSION, &shk_custom_resource_shape,
		       sizeof(struct shk_document)},
    [KIND_CLAIM] = {"ResourceClaim", "ResourceClaimList", "resource.k8s.io/v1", &shk_claim_shape,
		    sizeof(struct shk_resource_claim)},
    [KIND_CLAIM_TEMPLATE] = {"ResourceClaimTemplate", "ResourceClaimTemplateList",
			     "resource.k8s.io/v1", &claim_template_shape, 0},
    [KIND_STORAGE] = {"PersistentVolumeClaim", "PersistentVolumeClaimList", "v1",
		      &shk_storage_shape, sizeof(struct shk_storage)},
    {"PersistentVolume", "PersistentVolumeList", "v1", &shk_storage_shape, 0},
    {"StorageClass", "StorageClassList", "storage.k8s.io/v1", &shk_storage_shape, 0},
    {"CSIDriver", "CSIDriverList", "storage.k8s.io/v1", &shk_storage_shape, 0},
};

#endif
