/* other_devices.h - counts the DRA devices besides GPUs that a pod claims, such as ComputeDomain
 * channels and network adapters (private). They are never charged. */
#ifndef SHIKIRI_CORE_OTHER_DEVICES_H
#define SHIKIRI_CORE_OTHER_DEVICES_H

#include "matcher.h"
#include "shikiri/core/pod_index.h"

struct shk_other_devices; /* opaque. Every function accepts NULL */

/* How many requests for such devices the pod has, counting each alternative. */
size_t shk_pod_count_other_asks(const struct shk_view *view, const struct shk_pod *pod);
/* NULL if there are none. Borrows the view, the pod and the matcher, which may be NULL. */
struct shk_other_devices *shk_other_devices_new(const struct shk_view *view,
						const struct shk_pod *pod,
						struct shk_matcher *matcher,
						struct shk_arena *arena);
/* The first DeviceClass that has no local device, or has one that is not local or not exclusive;
 * or NULL. The name is borrowed from the view. */
const char *shk_other_devices_uncounted(const struct shk_other_devices *devices);

/* Another pod has arrived (+1) on some node, or has left it. */
void shk_other_devices_count(struct shk_other_devices *devices, const struct shk_pod *other,
			     int sign);
/* A pod that is still in its node's list counts as gone (-1), or as back. */
void shk_other_devices_assume(struct shk_other_devices *devices, const struct shk_pod *other,
			      int sign);

/* The DeviceClass of which the node has too few devices beside these pods, or NULL. pods NULL: on
 * the empty node. With is_strict, a claim with constraints needs all its matching devices free. */
const char *shk_other_devices_lack(struct shk_other_devices *devices,
				   const struct shk_node_base *base,
				   const struct shk_pod_list *pods, bool is_strict);

#endif
