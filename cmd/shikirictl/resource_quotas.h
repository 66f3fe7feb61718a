/* resource_quotas.h - the GPU limits of ResourceQuotas, as ceilings. */
#ifndef SHIKIRICTL_RESOURCE_QUOTAS_H
#define SHIKIRICTL_RESOURCE_QUOTAS_H

#include "cli.h"
#include "shikiri/core/policy.h"
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/json.h"

struct cli_limit {
	const char *namespace_;
	const char *resource; /* "nvidia.com/gpu" */
	int64_t most;
};

struct cli_limits {
	const struct shk_policy *policy; /* says which resources are GPUs; may be NULL */
	struct cli_limit *items;
	size_t n;
};

/* Fills limits, which has no items yet, in the order of namespace, resource and amount. Prints
 * errors, and the limits that it skips. */
enum cli_exit cli_limits_collect(struct cli *cli, const struct shk_cluster *cluster,
				 struct cli_limits *limits);

/* Writes the member "ceiling" of a quota unit. A huge amount is unlimited. */
void cli_put_ceiling(struct shk_json *json, int64_t most);

#endif
