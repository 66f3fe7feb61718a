/* gpu_quota_manifest.h - the GPUQuota of one namespace, as JSON. */
#ifndef SHIKIRI_APP_GPU_QUOTA_MANIFEST_H
#define SHIKIRI_APP_GPU_QUOTA_MANIFEST_H

#include "borrowing_workloads.h"
#include "pending_workloads.h"
#include "shikiri/app/explanation.h"
#include "shikiri/dryrun/available.h"

#define SHK_GPU_QUOTA_LISTED    ((size_t)20) /* Pending workloads, and evictions */
#define SHK_GPU_QUOTA_BORROWERS ((size_t)100)

struct shk_gpu_quota_content {
	const struct shk_edition *edition;
	int64_t now_s;
	const struct shk_tenant *tenant;
	struct shk_pending_namespace namespace_;
	const struct shk_explanation *whys[SHK_GPU_QUOTA_LISTED]; /* of each one's first pod */
	const struct shk_available *available;
	struct shk_borrowing_workloads borrowing;
};

/* In arena. It has no current time, so it changes only when the cluster does. */
const char *shk_gpu_quota_manifest(const struct shk_gpu_quota_content *content,
				   struct shk_arena *arena);

#endif
