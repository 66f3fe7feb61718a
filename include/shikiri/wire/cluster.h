/* cluster.h - Kubernetes objects into structs, and whole snapshots of them.
 *
 * Only fields that are used are read; unknown ones are skipped; null is the same as absent.
 * Everything is copied into the arena. A part that is read and has an impossible type or value is
 * an error with its JSON pointer. GPU amounts of pods are no errors: what isn't a whole number of
 * 0..2^31 (as a quantity or a JSON number, 1.0 included) marks the ask malformed, and the decision
 * refuses it. A node's amounts come from kubelet, so there they are errors. */
#ifndef SHIKIRI_WIRE_CLUSTER_H
#define SHIKIRI_WIRE_CLUSTER_H

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/core/doors.h"
#include "shikiri/core/model.h"
#include "shikiri/core/group_size.h"
#include "shikiri/core/volumes.h"
#include "shikiri/wire/gpu_hints.h"
#include "shikiri/wire/value.h"

/* One object as JSON text (shk_scan_object limits). "kind" may be absent, but not another one.
 * Names are needed; a pod's uid and namespace stay NULL when they are absent. */
enum shk_status shk_pod_decode(struct shk_sv text, struct shk_arena *arena, struct shk_pod *ret_pod,
			       struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_node_decode(struct shk_sv text, struct shk_arena *arena,
				struct shk_node_facts *ret_node,
				struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_namespace_decode(struct shk_sv text, struct shk_arena *arena,
				     struct shk_namespace *ret_namespace,
				     struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_priority_class_decode(struct shk_sv text, struct shk_arena *arena,
					  struct shk_priority_class *ret_class,
					  struct shk_error *err) SHK_MUST_CHECK;
/* A selector that is absent selects nothing, one that says nothing all pods. */
enum shk_status shk_budget_decode(struct shk_sv text, struct shk_arena *arena,
				  struct shk_budget *ret_budget,
				  struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_native_group_decode(struct shk_sv text, struct shk_arena *arena,
					struct shk_native_group *ret_group,
					struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_job_decode(struct shk_sv text, struct shk_arena *arena,
			       struct shk_batch_job *ret_job, struct shk_error *err) SHK_MUST_CHECK;
/* ret_version gets its resourceVersion, or NULL. */
enum shk_status shk_storage_decode(struct shk_sv text, enum shk_storage_kind kind,
				   struct shk_arena *arena, struct shk_storage *ret_object,
				   const char **ret_version, struct shk_error *err) SHK_MUST_CHECK;
/* Of resource.k8s.io/v1. */
enum shk_status shk_device_class_decode(struct shk_sv text, struct shk_arena *arena,
					struct shk_device_class *ret,
					struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_slice_decode(struct shk_sv text, struct shk_arena *arena, struct shk_slice *ret,
				 struct shk_error *err) SHK_MUST_CHECK;
enum shk_status shk_claim_decode(struct shk_sv text, struct shk_arena *arena,
				 struct shk_resource_claim *ret,
				 struct shk_error *err) SHK_MUST_CHECK;
/* resource, as in a path, isn't copied: what the object says of its kind isn't looked at. */
enum shk_status shk_door_decode(struct shk_sv text, const char *resource, struct shk_arena *arena,
				struct shk_door *ret_door, struct shk_error *err) SHK_MUST_CHECK;

struct shk_document; /* documents.h */

/* What a List holds of the kinds we read. Arrays are in the order of the file. */
struct shk_cluster {
	const struct shk_node_facts *nodes;
	size_t n_nodes;
	const struct shk_pod *pods;
	size_t n_pods;
	const struct shk_namespace *namespaces;
	size_t n_namespaces;
	const struct shk_priority_class *priority_classes;
	size_t n_priority_classes;
	const struct shk_resource_quota *resource_quotas;
	size_t n_resource_quotas;
	const struct shk_budget *budgets;
	size_t n_budgets;
	const struct shk_native_group *native_groups;
	size_t n_native_groups;
	const struct shk_batch_job *jobs; /* without those that cannot be read */
	size_t n_jobs;
	const struct shk_device_class *device_classes;
	size_t n_device_classes;
	const struct shk_slice *slices;
	size_t n_slices;
	const struct shk_resource_claim *claims;
	size_t n_claims;
	const struct shk_storage
	    *storage; /* a malformed one has a fault; of equal names the first stays */
	size_t n_storage;
	const struct shk_document *documents; /* custom resources, but not the rejected ones */
	size_t n_documents;
	const struct shk_gpu_hint *hints; /* only from the readers that say so */
	size_t n_hints;
	const char *warning;             /* what the last read skipped or could not read; or NULL */
	struct shk_cluster_index *index; /* private to the reader */
};

/* Reads a snapshot: a List (also PodList, NodeList, ...; nested Lists; several JSON values or YAML
 * documents) of at most 256 MiB and a million objects. Items are decoded one by one, so that the
 * file never becomes one tree. Several calls on one cluster and arena merge; an object that is
 * there already (kind, namespace, name) is an error, as are two pods or nodes with one uid. Pods
 * need uid, name and namespace; nodes a name. A file without nodes is fine here: the caller checks
 * the whole. JSON is what begins like a JSON object or list; all else is YAML. One object of a kind
 * that is read is fine without a List around it. An item's own kind and apiVersion decide; items of
 * typed lists need none. The pointer of an error in an item is "Pod vision/llm-0: /spec/priority",
 * of bad text "line 3 column 17". On an error cluster is as it was. */
enum shk_status shk_cluster_read(struct shk_sv text, struct shk_arena *arena,
				 struct shk_cluster *cluster, struct shk_error *err) SHK_MUST_CHECK;
/* The same, with hints about pods that get GPUs without requesting a resource. */
enum shk_status shk_cluster_read_hinted(struct shk_sv text, struct shk_arena *arena,
					struct shk_cluster *cluster,
					struct shk_error *err) SHK_MUST_CHECK;
/* The same for ResourceQuotas alone, which may be among manifests. default_namespace is for those
 * that name none; NULL: each has to. Hints name the skipped objects that limit GPUs. */
enum shk_status shk_cluster_read_quotas(struct shk_sv text, const char *default_namespace,
					struct shk_arena *arena, struct shk_cluster *cluster,
					struct shk_error *err) SHK_MUST_CHECK;

#endif
