/* objects.h - Kubernetes objects out of a tree. Private to wire.
 *
 * Each reader takes an object of its kind, whatever "kind" says, and checks what it reads; what
 * must be there is the caller's matter, but for a node's and a namespace's name. */
#ifndef SHIKIRI_WIRE_OBJECTS_H
#define SHIKIRI_WIRE_OBJECTS_H

#include "shikiri/wire/cluster.h"
#include "shikiri/wire/watch.h"

#include "fields.h"

#define GROUP_SIZE_KEY         "shikiri.dev/pod-group-size"
#define GROUP_TOPOLOGY_KEY     "shikiri.dev/pod-group-topology"
#define KUEUE_NAME_KEY         "kueue.x-k8s.io/pod-group-name"
#define KUEUE_SIZE_KEY         "kueue.x-k8s.io/pod-group-total-count"
#define KUEUE_FAST_KEY         "kueue.x-k8s.io/pod-group-fast-admission"
#define KUEUE_SERVING_KEY      "kueue.x-k8s.io/pod-group-serving"
#define REPLICA_SIZE_KEY       "leaderworkerset.sigs.k8s.io/size"
#define VOLCANO_NAME_KEY       "scheduling.k8s.io/group-name"
#define VOLCANO_OTHER_NAME_KEY "scheduling.volcano.sh/group-name"
#define JOB_INDEX_KEY          "batch.kubernetes.io/job-completion-index"
#define JOB_SET_PREFIX         "jobset.sigs.k8s.io/"
#define EXCLUSIVE_KEY          "alpha.jobset.sigs.k8s.io/exclusive-topology"
#define NODE_SELECTOR_KEY      "alpha.jobset.sigs.k8s.io/node-selector"
#define NNODES_KEY             "PET_NNODES"

/* Borrowed from the tree; NULL where absent. */
struct group_annotations {
	const json_t *size;
	const json_t *topology;
	const json_t *kueue_name;
	const json_t *kueue_size;
	const json_t *kueue_fast;
	const json_t *kueue_serving;
	const json_t *replica_size;
	const json_t *volcano_name;
	const json_t *volcano_other_name;
	const json_t *job_index;
	const json_t *exclusive;
	const json_t *node_selector;
};

/* The object that created a pod: the ReplicaSet, not its Deployment. */
struct controller {
	const char *kind; /* NULL: there is none */
	const char *name;
	const char *uid; /* or NULL */
};

/* metadata, of any object. */
struct object_meta {
	const char *name;
	const char *generate_name;
	const char *namespace_;
	const char *uid;
	const char *resource_version;
	int64_t created_s;
	int64_t generation;
	bool deleting;
	int64_t deletion_due_s;
	int64_t grace_s;       /* that its deletion gives it */
	const char *isolation; /* these two are annotations; NULL: not stated */
	const char *accept_shared;
	const json_t *bound_generation; /* two annotations of a Binding, or NULL */
	const json_t *devices;
	struct group_annotations group;
	struct shk_labels labels;
};

extern const struct shape object_meta_shape;
extern const struct shape pod_meta_shape; /* labels are read later */
extern const struct shape claim_template_shape;
extern const struct shape resource_quota_shape; /* those of the others are in watch.h */

/* Whether a label's or annotation's key starts with shikiri.dev/, or with a misspelling of that. */
bool pod_key_has_our_prefix(struct shk_sv key);
/* Finds the keys in metadata, which is that of a pod or of its workload, that are meant for shikiri
 * but have no effect. Stores up to `most` warnings, and returns their number. */
size_t pod_keys_check(struct shk_arena *arena, const json_t *metadata, const json_t *pod_metadata,
		      const char **warnings, size_t most);

/* For a time without which the object is still usable. value may be NULL. */
int64_t time_or_zero(const json_t *value);

/* One object, of that kind where it states one. */
enum shk_status object_parse(const struct spot *root, struct shk_sv text, const char *kind,
			     const struct shape *shape, json_t **ret_tree) SHK_MUST_CHECK;
/* An error when text, which was read from metadata, is NULL. */
enum shk_status object_require(const struct spot *spot, const char *key, const char *text);

/* An amount of a managed resource, as a quantity or a number: 0..2^31, whole. */
bool amount_read(const json_t *value, int64_t *ret_amount);
/* Thousandths of a core; 0 for what can't be read, as no node has room for less. */
int64_t cpu_read(const json_t *value);
/* Bytes, likewise. */
int64_t memory_read(const json_t *value);
/* Pages of a resource such as hugepages-2Mi, rounded up, at most 2^31; 0 for any other. */
int64_t huge_pages_read(const char *resource, const json_t *value);
/* RFC 3339 into int64_t seconds. */
field_reader read_time;
/* Seconds, cut to 0..10^9. */
field_reader read_grace;
/* An object, kept as const json_t *. */
field_reader read_members;

enum shk_status pod_read(const struct spot *spot, const json_t *value, struct shk_pod *ret_pod);
/* The same for the spec and the metadata of a workload's template. controller NULL: the one in
 * ownerReferences. */
enum shk_status pod_read_template(const struct spot *spot, const json_t *value,
				  const struct controller *controller, struct shk_pod *ret_pod);
/* placement.c: the labels of a pod, what it asks of its node and what its scheduler says of it, out
 * of the tree that the rest was read from. Its owner may write more than we read, or what no
 * scheduler reads; that must not hide what the pod holds, so there is no error. */
void placement_read(struct shk_arena *arena, const json_t *value, struct shk_pod *pod);
extern const struct shape pod_labels_shape; /* of metadata */
extern const struct shape placement_shape;  /* of spec */
extern const struct shape pod_saying_shape; /* of status */
/* Decodes a part that may be absent or null. false: it is malformed. */
bool read_part(struct shk_arena *arena, const json_t *part, const struct shape *shape,
	       void *target);

#define REQUIRED_KEY  "requiredDuringSchedulingIgnoredDuringExecution"
#define PREFERRED_KEY "preferredDuringSchedulingIgnoredDuringExecution"

/* preferences.c: preferred pod affinity or anti-affinity, or ScheduleAnyway spreading. Also true if
 * these fields cannot be read. */
bool has_inter_pod_preferences(struct shk_arena *arena, const json_t *spec);
/* Whether a spread constraint or an anti-affinity term selects the pod's own labels. */
bool asks_to_spread(struct shk_arena *arena, const json_t *spec, const struct shk_labels *labels);
extern const struct shape pod_affinity_shape; /* of spec.affinity */

/* struct shk_label_selector. */
field_reader read_label_selector;
/* As read_texts, but a text may occur twice. */
field_reader read_any_texts;

/* pod_rules.c: call after placement_read. */
void pod_rules_read(struct shk_arena *arena, const json_t *value, struct shk_pod *pod);
extern const struct shape pod_terms_shape; /* for read_later only */
extern const struct shape ports_shape;     /* of a container */

/* owner.c: call after placement_read. A pod with unreadable ownerReferences has no owner. */
struct controller owner_read(struct shk_arena *arena, const json_t *value, struct shk_pod *pod);
extern const struct shape pod_owner_shape; /* of metadata */

struct group_draft {
	struct group_annotations annotations;
	const char *native_name; /* spec.schedulingGroup.podGroupName, or NULL */
	struct controller controller;
	const json_t *spec; /* or NULL */
};

/* pod_group.c: call after placement_read. */
void pod_group_read(struct shk_arena *arena, const struct group_draft *draft, struct shk_pod *pod);
/* The literal value of PET_NNODES in the first container that has one, or NULL. Borrowed. */
const char *pod_spec_nnodes(const json_t *spec);
/* How a group names its pod's controller; NULL if it has none. */
const char *controller_id(struct shk_arena *arena, const struct controller *controller);
/* The group key of the pods of the JobSet that these labels name, or NULL. */
const char *job_set_key(struct shk_arena *arena, const struct shk_labels *labels);

/* job.c */
enum shk_status job_read(const struct spot *spot, const json_t *value,
			 struct shk_batch_job *ret_job);

/* pod_volumes.c: NULL for a pod without claims. _plan is for dry runs: it adds the claims that the
 * ephemeral volumes and a StatefulSet's volumeClaimTemplates (a list, or NULL) would create. */
const struct shk_pod_volumes *pod_volumes_read(struct shk_arena *arena, const json_t *spec);
const struct shk_pod_volumes *pod_volumes_plan(struct shk_arena *arena, const json_t *spec,
					       const json_t *claim_templates);
extern const struct list_rule pod_volume_list; /* keeps in the tree what they read */
/* storage.c: a malformed object gets a fault. Its name and namespace may be NULL. */
struct shk_storage storage_read(struct shk_arena *arena, const json_t *value,
				enum shk_storage_kind kind, bool is_planned);
/* A sentence about an object that has a fault or no name; else NULL. */
const char *storage_warning(struct shk_arena *arena, const struct shk_storage *object);
/* As storage_read, for JSON text that is too large or too deep for a tree. */
struct shk_storage storage_read_oversized(struct shk_arena *arena, struct shk_sv text,
					  enum shk_storage_kind kind);
/* placement.c: fills the terms from a NodeSelector, which may be absent. false: it is malformed. */
bool required_terms_read(struct shk_arena *arena, const json_t *required,
			 struct shk_placement *placement);

/* What the scheduler always sends. */
enum shk_status pod_require_identity(const struct spot *spot, const struct shk_pod *pod);

enum shk_status node_read(const struct spot *spot, const json_t *value,
			  struct shk_node_facts *ret_node);
enum shk_status namespace_read(const struct spot *spot, const json_t *value,
			       struct shk_namespace *ret_namespace);
enum shk_status priority_class_read(const struct spot *spot, const json_t *value,
				    struct shk_priority_class *ret_class);
enum shk_status budget_read(const struct spot *spot, const json_t *value,
			    struct shk_budget *ret_budget);
/* SHK_GROUP_API_NATIVE for NULL and for any unknown one. */
enum shk_group_api pod_group_api(const char *api_version);
/* Whether a snapshot's PodGroup may have it, besides scheduling.k8s.io/v1beta1. */
bool native_group_is_version(struct shk_sv api_version);
/* Its name, with the API group unless that is Kubernetes' own. */
const char *native_group_id(const struct shk_native_group *group, struct shk_arena *arena);
/* Its namespace may be NULL. */
enum shk_status native_group_read(const struct spot *spot, const json_t *value,
				  struct shk_native_group *ret_group);
enum shk_status device_class_read(const struct spot *spot, const json_t *value,
				  struct shk_device_class *ret_class);
enum shk_status slice_read(const struct spot *spot, const json_t *value,
			   struct shk_slice *ret_slice);
/* Its namespace may be NULL. */
enum shk_status claim_read(const struct spot *spot, const json_t *value,
			   struct shk_resource_claim *ret_claim);
/* A ResourceClaimTemplate: the claim that is made from it, called as pods call it that have none
 * yet; its namespace may be NULL. */
enum shk_status claim_template_read(const struct spot *spot, const json_t *value,
				    struct shk_resource_claim *ret_claim);
enum shk_status resource_quota_read(const struct spot *spot, const json_t *value,
				    struct shk_resource_quota *ret_quota);

/* Moves text past the digits. 0: there are none, or too many. */
static inline int32_t take_count(const char **text)
{
	int32_t number = 0;

	for (; **text >= '0' && **text <= '9'; ++*text) {
		if (number >= INT32_MAX / 10)
			return 0;
		number = number * 10 + (**text - '0');
	}
	return number;
}

#endif
