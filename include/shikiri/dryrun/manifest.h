/* manifest.h - the parts of a dry run's input that need the cluster or the policy. Pure. */
#ifndef SHIKIRI_DRYRUN_MANIFEST_H
#define SHIKIRI_DRYRUN_MANIFEST_H

#include "shikiri/dryrun/plan.h"

#define SHK_DRY_RUN_MAX_PODS 1000
#define SHK_SECOND_SCHEDULER "shikiri-scheduler"
#define SHK_CAVEAT_WARNING   "warning: " /* starts a caveat about a likely mistake */

struct shk_manifest {
	const struct shk_pod_origin *origins; /* one for each pod of the order, until resolved */
	const struct shk_priority_class *priority_classes;
	size_t n_priority_classes;
	const char *const *caveats; /* found while reading */
	size_t n_caveats;
	/* Set by the caller: the schedulers that are known to call shikiri, if any. */
	const char *const *schedulers;
	size_t n_schedulers;
};

/* Prepares the caller's copies of manifest, view and order for shk_plan_run: adds the
 * PriorityClasses, expands DaemonSets, invalidates the pods that admission rejects and collects
 * warnings. false: that makes more than SHK_DRY_RUN_MAX_PODS pods. */
bool shk_manifest_resolve(struct shk_manifest *manifest, struct shk_view *view,
			  struct shk_plan_order *order, struct shk_arena *arena) SHK_MUST_CHECK;

/* Gives the pod the verdict Invalid, with fault as the detail. */
void shk_pod_invalidate(struct shk_pod *pod, const char *fault, struct shk_arena *arena);

/* Puts the manifest's caveats before those of the plan. */
void shk_manifest_annotate(const struct shk_manifest *manifest, struct shk_plan *plan,
			   struct shk_arena *arena);

#endif
