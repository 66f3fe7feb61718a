/* volumes.h - the nodes that a pod's PersistentVolumeClaims allow. Pure.
 *
 * Each claim is reduced to node selector terms, to "not usable yet" or to "unknown". The rules are
 * those of kube-scheduler's VolumeBinding, VolumeZone and VolumeRestrictions. Attach limits and
 * storage capacity are not evaluated. */
#ifndef SHIKIRI_CORE_VOLUMES_H
#define SHIKIRI_CORE_VOLUMES_H

#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"
#include "shikiri/core/model.h"

struct shk_view; /* view.h */

/* A node must match one of the terms. */
struct shk_node_terms {
	const struct shk_node_term *items;
	size_t n;
	const char *digest; /* equal for equal terms */
};

enum shk_storage_kind {
	SHK_STORAGE_CLAIM,  /* PersistentVolumeClaim */
	SHK_STORAGE_VOLUME, /* PersistentVolume */
	SHK_STORAGE_CLASS,  /* StorageClass */
	SHK_STORAGE_DRIVER, /* CSIDriver */
	SHK_STORAGE_KINDS,
};

/* What scheduling reads of an object of these kinds. A cluster may have tens of thousands. */
struct shk_storage {
	const char *name;
	const char *namespace_; /* of a claim */
	/* The volume of a bound claim, the class of an unbound one, or the provisioner of a class.
	 * NULL: none. */
	const char *target;
	/* A volume's node affinity, a class's allowedTopologies, or the node that was selected for
	 * an unbound claim. NULL: every node. */
	const struct shk_node_terms *nodes;
	const struct shk_node_terms *zones; /* from a volume's zone and region labels; or NULL */
	const char *fault; /* it is malformed or oversized, so its pods' claims are unknown */
	union {
		uint32_t owner;     /* shk_storage_owner of a claim's controller; or 0 */
		uint32_t created_s; /* of a class */
	};
	uint8_t kind; /* enum shk_storage_kind */
	/* An in-tree volume, or a driver that tracks storage capacity. */
	bool is_unknown : 1;
	bool is_bound : 1;
	bool is_lost : 1;
	bool is_deleting : 1;
	bool is_exclusive : 1;       /* a claim with ReadWriteOncePod */
	bool is_planned : 1;         /* a claim that a dry run's manifests would create */
	bool uses_default_class : 1; /* a claim without a storageClassName */
	bool is_default : 1;         /* a class */
	bool waits_for_consumer : 1; /* a class with WaitForFirstConsumer */
};

const char *shk_storage_kind_name(enum shk_storage_kind kind); /* "PersistentVolumeClaim" */
/* The better default class of two: the newer one, as the API server chooses. best may be NULL. */
const struct shk_storage *shk_storage_default(const struct shk_storage *best,
					      const struct shk_storage *other);
/* Whether a snapshot with these objects lists all of the kind. One without any was probably taken
 * without that kind, but many clusters have StorageClasses and no CSIDriver. */
bool shk_snapshot_lists(const struct shk_storage *items, size_t n, enum shk_storage_kind kind);
/* A nonzero hash of a pod's UID. */
uint32_t shk_storage_owner(const char *uid);

/* The storage objects of a view. Zeroed: none can be seen, so every claim is unknown. */
struct shk_storage_source {
	/* namespace_ is NULL except for a claim. A class without a name is the default class. */
	const struct shk_storage *(*find)(const void *context, enum shk_storage_kind kind,
					  const char *namespace_, const char *name);
	const void *context;
	bool is_listed[SHK_STORAGE_KINDS]; /* an object that is not found does not exist */
};

/* The view has these too, unless it has an object of the same name. Both are borrowed. */
void shk_view_add_storage(struct shk_view *view, const struct shk_storage *items, size_t n,
			  struct shk_arena *arena);

#define SHK_POD_VOLUMES_MAX 64 /* claims kept of a pod */

enum shk_claim_naming {
	SHK_CLAIM_NAMED,     /* name is the claim's */
	SHK_CLAIM_EPHEMERAL, /* POD-name, which the pod must own */
	SHK_CLAIM_STATEFUL,  /* name-POD, from a StatefulSet's volumeClaimTemplates */
};

struct shk_pod_volume {
	const char *name;
	enum shk_claim_naming naming;
	const struct shk_storage *planned; /* in a dry run, the claim that would be created */
};

struct shk_pod_volumes {
	const struct shk_pod_volume *items;
	size_t n;
	bool has_more; /* some are unreadable, or beyond the limit */
};

struct shk_volume_constraint {
	const char *claim;
	const struct shk_node_terms *nodes;
};

/* What a pod's claims ask of its node. Zeroed: nothing. */
struct shk_volume_needs {
	const struct shk_volume_constraint *constraints; /* all must hold; distinct, by digest */
	size_t n_constraints;
	const char *unready_claim;    /* the first that no node can use yet; or NULL */
	const char *unready_state;    /* why, to follow its name: "does not exist" */
	const char *const *exclusive; /* claims with ReadWriteOncePod, which peers.h checks */
	size_t n_exclusive;
	const char *unknown_claim; /* the first, if it was kept; or NULL */
	bool is_unknown;           /* a claim may exclude more nodes than these constraints do */
	bool is_provisioning;      /* a claim ties the pod to its selected node until it is bound */
};

/* Borrows from the view. A pod that has a node needs nothing. */
struct shk_volume_needs shk_volume_needs(const struct shk_view *view, const struct shk_pod *pod,
					 struct shk_arena *arena);
/* The first claim that excludes the node by its terms, or NULL. */
const char *shk_volume_conflict(const struct shk_volume_needs *needs,
				const struct shk_node_facts *node);
/* A sentence about the claim that is not usable yet, or else excludes the node; NULL if there is
 * none. node may be NULL. */
const char *shk_volume_explain(const struct shk_volume_needs *needs,
			       const struct shk_node_facts *node, struct shk_arena *arena);
/* These two say the same as the pod's needs, without an arena. */
bool shk_pod_has_unknown_volume(const struct shk_view *view, const struct shk_pod *pod);
bool shk_pod_has_exclusive_volume(const struct shk_view *view, const struct shk_pod *pod);
/* Whether the pod refers to this claim of its namespace by name. */
bool shk_pod_mounts(const struct shk_pod *pod, const char *claim);

#endif
