/* gpu_quotas.h - keeps a GPUQuota in each namespace of a tenant, and in no other. The publisher's
 * thread. */
#ifndef SHIKIRI_APP_GPU_QUOTAS_H
#define SHIKIRI_APP_GPU_QUOTAS_H

#include "publisher_round.h"
#include "rotation.h"

/* Zeroed, nothing has been listed, and nothing is written. */
struct shk_gpu_quotas {
	struct shk_index records;         /* by namespace */
	struct shk_rotation rotations[2]; /* by is_urgent */
	bool is_listed;
};

void shk_gpu_quotas_take_facts(struct shk_gpu_quotas *quotas, struct shk_feed *feed);
/* Writes either the urgent ones or the others. A GPUQuota is urgent if its namespace has Pending
 * pods, if it still lists some, or if it was deleted. */
void shk_gpu_quotas_write(struct shk_gpu_quotas *quotas, const struct shk_publisher_round *round,
			  bool is_urgent, struct shk_write_budget *budget);
void shk_gpu_quotas_fini(struct shk_gpu_quotas *quotas);

#endif
