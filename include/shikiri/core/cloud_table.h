/* cloud_table.h - the GPUs of GKE, EKS and AKS instance types. Constant data. */
#ifndef SHIKIRI_CORE_CLOUD_TABLE_H
#define SHIKIRI_CORE_CLOUD_TABLE_H

#include "shikiri/core/labels.h"

struct shk_cloud_gpus {
	const char *names;   /* label values, separated by spaces */
	const char *product; /* as GPU Feature Discovery reports it; NULL: a fraction of a GPU */
	int memory_gib;      /* nominal */
	int count; /* of an instance type: its GPUs; of an accelerator: the most per node */
};

/* Both return NULL for NULL and for a name that the table lacks. */
const struct shk_cloud_gpus *shk_cloud_instance_type(const char *name);
const struct shk_cloud_gpus *shk_cloud_accelerator(const char *name);

/* The label that names a node's GPU model: NVIDIA's, or else its cloud's. The value may be NULL. */
struct shk_pair shk_model_label(const struct shk_labels *labels);

#endif
