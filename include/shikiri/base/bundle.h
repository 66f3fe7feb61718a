/* bundle.h - opens a support bundle as a snapshot, with the system's tar. */
#ifndef SHIKIRI_BASE_BUNDLE_H
#define SHIKIRI_BASE_BUNDLE_H

#include "shikiri/base/str.h"

#define SHK_BUNDLE_DIRECTORY "shikiri-bundle"
#define SHK_BUNDLE_CLUSTER   "cluster.json"
#define SHK_BUNDLE_POLICY    "policy.json"

/* If file holds a bundle, replaces it with the bundle's cluster, of at most max_bytes, and fills
 * the empty buffer policy if the bundle has one. Leaves any other content alone. The caller frees
 * both buffers in any case. */
enum shk_status shk_bundle_unpack(struct shk_buf *file, size_t max_bytes, struct shk_buf *policy,
				  struct shk_error *err) SHK_MUST_CHECK;

#endif
