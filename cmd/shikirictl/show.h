/* show.h - how nodes and quotas of the admin API look to people, for get, describe and map. */
#ifndef SHIKIRICTL_SHOW_H
#define SHIKIRICTL_SHOW_H

#include "cli.h"

/* "H100-80GB-HBM3" of "NVIDIA-H100-80GB-HBM3"; "" where there is no GPU. */
const char *cli_show_product(struct cli *cli, const struct shk_value *node);
/* "ready", or in two words why the node takes no GPU pods; "" where there is no GPU. */
const char *cli_show_state(struct cli *cli, const struct shk_value *node);
/* The same with a symbol and a colour. */
const char *cli_show_state_mark(struct cli *cli, const struct shk_value *node);
/* "mig", "shared", "card+mig": of all pools with capacity. */
const char *cli_show_kinds(struct cli *cli, const struct shk_value *node);
/* Whether it is a shared pool with several trust domains, which takes no new pods. */
bool cli_show_is_mixed(const struct shk_value *pool);
/* Trust domains that own its soft pools, "mixed" where several are in one. */
const char *cli_show_owners(struct cli *cli, const struct shk_value *node);
/* Whether a pool has anything to show: capacity, or holders that outlived it. */
bool cli_show_has_pool(const struct shk_value *pool);
/* Devices of the device plugin that no pod can get. */
struct cli_unusable {
	int64_t unhealthy; /* in capacity, but not allocatable */
	int64_t unknown;   /* allocatable, but of unknown size */
};
/* Nothing for a node that is closed for another reason. */
struct cli_unusable cli_show_unusable(const struct shk_value *node);
/* "gpu.shared (mps)", "gpu (disguised)", "1g.10gb". */
const char *cli_show_pool(struct cli *cli, const struct shk_value *pool);
/* How wide one unit of the pool is, to scale: compute slices; a share has no size of its own. */
size_t cli_show_cells(struct cli *cli, const struct shk_value *node, const struct shk_value *pool);
/* The scalars of a list. */
const char *cli_show_list(struct cli *cli, const struct shk_value *list, const char *separator);
const char *cli_show_commas(struct cli *cli, const struct shk_value *list); /* "a,b" */
/* The length of a list. */
const char *cli_show_count(struct cli *cli, const struct shk_value *list);
/* "course/alice" of an item with a tenant and a subtenant; without one, "course". */
const char *cli_show_tenant(struct cli *cli, const struct shk_value *item);
/* "namespace/name" */
const char *cli_show_pod(struct cli *cli, const struct shk_value *pod);
/* "1 mig-1g.10gb, 2 gpu" of {"nvidia.com/mig-1g.10gb":1,...} */
const char *cli_show_resources(struct cli *cli, const struct shk_value *resources);
/* For sorting pointers to items by namespace and name. */
int cli_show_compare_names(const void *a, const void *b);
/* By position in the queue, and then as above. */
int cli_show_compare_positions(const void *a, const void *b);
/* The items of a list of allocations by namespace and name; n pointers in the arena. */
const struct shk_value **cli_show_by_name(struct cli *cli, const struct shk_value *list,
					  size_t *ret_n);
/* A decimal string or number; 0 for anything else ("unlimited"). */
double cli_show_number(const struct shk_value *value);
/* "3d4h" */
const char *cli_show_duration(struct cli *cli, int64_t seconds);
/* The same since an RFC 3339 time; "" when it is none. */
const char *cli_show_age(struct cli *cli, const struct shk_value *since);

#endif
