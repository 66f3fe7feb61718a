/* assess.h - the results of `assess`, as JSON. No I/O. */
#ifndef SHIKIRICTL_ASSESS_H
#define SHIKIRICTL_ASSESS_H

#include "resource_quotas.h"
#include "shikiri/core/view.h"
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/json.h"

struct cli_unassessed;

struct cli_assessment {
	struct shk_cluster cluster;
	const struct shk_view *view; /* of the cluster */
	struct shk_arena *arena;
	struct shk_json json;              /* where the functions below write */
	struct cli_unassessed *unassessed; /* running pods whose use of GPUs is unknown */
	size_t n_unassessed;
	struct shk_map unassessed_nodes; /* their nodes, by name */
	struct cli_limits limits;        /* for the recommended tenants */
};

/* The whole report. */
void cli_assess_report(struct cli_assessment *a);
/* Its members "sharing" and "disguised". */
void cli_assess_sharing(struct cli_assessment *a);
/* Its members "otherSchedulers" and "unspreadServices". */
void cli_assess_workloads(struct cli_assessment *a);
/* Its member "noSpareNode". */
void cli_assess_spare_nodes(struct cli_assessment *a);
/* Names a node whose MIG slices cannot be told from replicas; NULL if there is none. */
const char *cli_assess_mig_warning(const struct cli_assessment *a);
/* Fills the unassessed fields, which the next two read. */
void cli_assess_find_unassessed(struct cli_assessment *a);
/* The report's member "unassessed". */
void cli_assess_unassessed(struct cli_assessment *a);
/* NULL if all pods were assessed. */
const char *cli_assess_unassessed_warning(const struct cli_assessment *a);
/* A List with a Tenant for each namespace that has GPU pods and no tenant. */
void cli_assess_tenants(struct cli_assessment *a);
/* Whether the namespace neither has a tenant nor is infrastructure. */
bool cli_assess_lacks_tenant(const struct cli_assessment *a, const char *namespace_);
/* A List with a Tenant for each such namespace that has GPU pods or limits. It is guaranteed the
 * devices that it uses, and the limits are its ceilings. */
void cli_assess_recommended_tenants(struct cli_assessment *a);
/* The same tenants, as the chart's values. */
void cli_assess_values(struct cli_assessment *a);

#endif
