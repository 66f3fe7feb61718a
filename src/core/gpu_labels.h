/* gpu_labels.h - what a node's labels and NodeFacts documents say about its GPUs (private).
 *
 * Label names and values as GPU Feature Discovery and the GPU operator write them, GKE's for its
 * sharing. An empty label counts as missing, and so does one that isn't a plain number where one is
 * due. */
#ifndef SHIKIRI_CORE_GPU_LABELS_H
#define SHIKIRI_CORE_GPU_LABELS_H

#include "shikiri/core/node.h"

struct shk_gpu_labels {
	const struct shk_labels *labels;
	bool has_product;
	const char *product;  /* the card: without -SHARED and -MIG-...; "" when missing */
	const char *profile;  /* resource spelling of -MIG-<profile>; "" without */
	bool product_shared;  /* ended in -SHARED */
	bool product_invalid; /* ended in -MIG-INVALID */
	bool has_count;
	int64_t count; /* gpu.count: cards, or MIG devices under single */
	bool has_replicas;
	int64_t replicas;
	enum shk_sharing sharing;       /* UNKNOWN when not stated */
	const char *strategy;           /* "none", "single" or "mixed" */
	bool offers_named_slices;       /* This shows the strategy mixed even without its label. */
	int64_t memory_mib;             /* of the card, or of the slice under single; 0 unknown */
	int64_t slices_gi;              /* of the slice under single; 0 unknown */
	struct shk_node_facts_doc told; /* by all documents about the node; no name without any */
	struct shk_product_row card;    /* the table's row, else what documents tell */
	const char *disagreement;       /* documents against labels or each other; NULL when none */
};

/* What the labels of a profile (mig-<profile>.*) say of the devices in a pool. */
struct shk_mig_labels {
	const char *missing; /* "count" or "replicas"; NULL when both are there */
	int64_t count;       /* -1: not stated */
	int64_t replicas;    /* the same */
	int64_t capacity;    /* what the pool should have: count x replicas */
	bool is_shared;      /* any sign of it */
	bool is_disputed;    /* a document says something else than these labels */
	enum shk_sharing sharing;
	int64_t memory_mib;
	int64_t slices_gi;
};

void shk_gpu_labels_read(struct shk_arena *arena, const struct shk_labels *labels,
			 const struct shk_documents *documents, struct shk_gpu_labels *ret_gpu);

/* Device plugins before 0.20 offer variants of a profile (.me, -me ...) under its plain name. So
 * where the plain name's own labels don't explain the capacity, the variants' are added. */
void shk_mig_labels_read(const struct shk_gpu_labels *gpu, const char *profile, int64_t capacity,
			 struct shk_mig_labels *ret_mig);

/* Whether nvidia.com/gpu stands for MIG slices of no known profile. Only the product's label names
 * the profile, and Kubernetes rejects a label of more than 63 characters. */
bool shk_gpu_labels_lack_profile(const struct shk_gpu_labels *gpu);

/* NULL when absent or empty. */
const char *shk_label_text(const struct shk_labels *labels, const char *key);
/* A label of 1..9 digits. */
bool shk_label_number(const struct shk_labels *labels, const char *key, int64_t *ret_value);

/* The card as far as it is known: the table's row, else (without id) what documents tell, else the
 * common card's 7 compute slices and 8 memory units. */
struct shk_product_row shk_card_find(const char *product, const struct shk_node_facts_doc *told);

/* Puts the documents about the node in the place of its labels (node_facts.c). */
void shk_node_facts_apply(struct shk_arena *arena, const struct shk_documents *documents,
			  struct shk_gpu_labels *gpu);
/* Devices that one GPU gives: 1, or its instances of gpu->profile; 0 if that is unknown. */
int64_t shk_devices_per_card(const struct shk_gpu_labels *gpu);

/* Fills in from the cloud provider's labels what labels and NodeFacts left open (cloud.c). */
void shk_cloud_apply(const struct shk_node_facts *facts, struct shk_gpu_labels *gpu);

/* Whether the node has vGPUs, and the policy counts those as shared. */
bool shk_gpu_labels_share_vgpu(const struct shk_gpu_labels *gpu, const struct shk_policy *policy);

/* A node's contradiction begins like this if one document is at fault. */
#define SHK_FACTS_DISPUTE "NodeFacts %s and the node's labels disagree"

#define SHK_HOSTNAME_LABEL "kubernetes.io/hostname"

/* Returns whether the label names a node, or a cloud's pool of like nodes. */
bool shk_label_names_nodes(const char *key);

#endif
