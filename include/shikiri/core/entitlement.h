/* entitlement.h - how far its tenant's guarantee covers a job that has no node yet. Pure. */
#ifndef SHIKIRI_CORE_ENTITLEMENT_H
#define SHIKIRI_CORE_ENTITLEMENT_H

#include "shikiri/core/decide.h"
#include "shikiri/core/gang.h"

enum shk_entitlement {
	SHK_ENTITLED_NOT = 0, /* it would borrow */
	SHK_ENTITLED_LENT,    /* it is within the guarantee, and needs what the tenant lends */
	SHK_ENTITLED_KEPT,
};

struct shk_coverage {
	enum shk_entitlement entitlement;
	int64_t parts; /* GPU-equivalents; an estimate */
};

/* Each member counts on the best of the question's candidates that could hold it once pods have
 * ended. The members are of one tenant. */
struct shk_coverage shk_job_coverage(const struct shk_view *view, int64_t now_s,
				     const struct shk_gang_member *members, size_t n,
				     const struct shk_question *question);

#endif
