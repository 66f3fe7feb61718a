/* nominations.h - whether a node can meet kube-scheduler's nomination of a pod.
 *
 * The edition must be a published one. */
#ifndef SHIKIRI_MIRROR_NOMINATIONS_H
#define SHIKIRI_MIRROR_NOMINATIONS_H

#include "shikiri/mirror/edition.h"

struct shk_nomination_shortage {
	bool lacks_gpus;
	bool lacks_load; /* This covers CPU, memory, storage and pod slots. */
};

/* Returns what the pod's nominated node lacks now, if its other nominated pods count too. */
struct shk_nomination_shortage shk_nomination_shortage(const struct shk_edition *edition,
						       const struct shk_pod *pod,
						       const struct shk_node *node);
/* Returns whether the pod is nominated for a node in service that lacks GPUs for it, and on which
 * no GPU pod is terminating. */
bool shk_nomination_is_dead(const struct shk_edition *edition, const char *uid);

#endif
