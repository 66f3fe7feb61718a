/* kinds.h - which kind the first byte of an input stands for. New ones come last, so that what the
 * corpus has stays what it was. */
#ifndef SHIKIRI_TEST_FUZZ_KINDS_H
#define SHIKIRI_TEST_FUZZ_KINDS_H

#include "intake.h"

static inline enum shk_kube_kind kind_of(uint8_t byte)
{
	static const enum shk_kube_kind kinds[SHK_KUBE_KIND_COUNT] = {SHK_KUBE_NODES,
								      SHK_KUBE_PODS,
								      SHK_KUBE_NAMESPACES,
								      SHK_KUBE_PRIORITY_CLASSES,
								      SHK_KUBE_POLICIES,
								      SHK_KUBE_POLICY_BINDINGS,
								      SHK_KUBE_NETWORK_POLICIES,
								      SHK_KUBE_BUDGETS,
								      SHK_KUBE_DEVICE_CLASSES,
								      SHK_KUBE_SLICES,
								      SHK_KUBE_CLAIMS,
								      SHK_KUBE_POD_GROUPS,
								      SHK_KUBE_VOLUME_CLAIMS,
								      SHK_KUBE_VOLUMES,
								      SHK_KUBE_STORAGE_CLASSES,
								      SHK_KUBE_CSI_DRIVERS,
								      SHK_KUBE_COSCHEDULING_GROUPS,
								      SHK_KUBE_VOLCANO_GROUPS,
								      SHK_KUBE_JOBS};

	return kinds[byte % SHK_KUBE_KIND_COUNT];
}

#endif
