/* ended_pods.h - reads the records of ended pods. They last until their journal rows are compacted.
 */
#ifndef SHIKIRI_LEDGER_ENDED_PODS_H
#define SHIKIRI_LEDGER_ENDED_PODS_H

#include "shikiri/core/workload.h"
#include "shikiri/ledger/ledger.h"

/* The last pod of that name, in arena; NULL if there is none. */
enum shk_status shk_ledger_ended_pod(struct shk_ledger *ledger, const char *namespace_,
				     const char *name, struct shk_arena *arena,
				     const struct shk_ended_pod **ret_pod,
				     struct shk_error *err) SHK_MUST_CHECK;

/* Must not call the ledger. The pod is valid during the call. */
typedef void shk_ended_pod_visitor(void *context, const struct shk_ended_pod *pod);

/* Visits the pods that ended at since_s or later, the earliest first. */
enum shk_status shk_ledger_ended_pods_visit(struct shk_ledger *ledger, int64_t since_s,
					    shk_ended_pod_visitor *visit, void *context,
					    struct shk_error *err) SHK_MUST_CHECK;

/* When the ledger was migrated to record workloads and waits; 0 if it always has. */
int64_t shk_ledger_pods_since_s(const struct shk_ledger *ledger);

/* Whether the pod's end is recorded. Records have no UID, so its name and creation identify it. */
enum shk_status shk_ledger_pod_has_ended(struct shk_ledger *ledger, const struct shk_pod *pod,
					 bool *ret_has, struct shk_error *err) SHK_MUST_CHECK;

#endif
