/* mig_config.h - a configuration file of NVIDIA's mig-parted, which MIG Manager reads. */
#ifndef SHIKIRI_CORE_MIG_CONFIG_H
#define SHIKIRI_CORE_MIG_CONFIG_H

#include "shikiri/core/model.h"

#define SHK_MIG_GPUS_MAX 64 /* per node */

struct shk_pci_id {
	uint32_t device;    /* device and vendor, as in 0x233010DE; 0: unknown */
	uint32_t subsystem; /* 0: unknown, or any in a filter */
};

struct shk_mig_entry {
	const struct shk_pci_id *filters;
	size_t n_filters;
	uint64_t gpus; /* bit i: the GPU with index i */
	bool is_enabled;
	struct shk_vector profiles; /* of each GPU, spelled as in resource names; unsorted */
};

struct shk_mig_config {
	const char *name;
	const struct shk_mig_entry *entries;
	size_t n_entries;
};

struct shk_mig_configs {
	const struct shk_mig_config *items; /* sorted by name */
	size_t n;
	const char *node; /* for whose GPUs MIG Manager generated the file; NULL: it is for all */
	const char *text; /* that it was read from */
};

struct shk_mig_files {
	struct shk_mig_configs *items;
	size_t n;
	size_t cap;
	bool has_general; /* one is without a node */
};

#endif
