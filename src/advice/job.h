/* job.h - whether a pod would start together with the rest of its group, on a view. Pure. */
#ifndef SHIKIRI_ADVICE_JOB_H
#define SHIKIRI_ADVICE_JOB_H

#include "shikiri/advice/unblock.h"

/* The question has the pod's claim and nodes, which a fix may have changed. That change applies to
 * the like members of the pod's controller too. Nodes of the question replace those of the view. */
bool shk_job_fits(const struct shk_plight *plight, const struct shk_view *view,
		  const struct shk_question *question);

#endif
