/* resource.h - what the name of an extended resource says. Pure.
 *
 * Names as NVIDIA's device plugin advertises them: nvidia.com/gpu, nvidia.com/mig-<profile>,
 * both with an optional .shared; in a profile '+' is written '.', as in 1g.10gb.me. */
#ifndef SHIKIRI_CORE_RESOURCE_H
#define SHIKIRI_CORE_RESOURCE_H

#include <stddef.h>

#include "shikiri/core/policy.h"

#define SHK_RESOURCE_PREFIX     "nvidia.com/"
#define SHK_RESOURCE_GPU        "nvidia.com/gpu"
#define SHK_RESOURCE_GPU_SHARED "nvidia.com/gpu.shared"
#define SHK_PROFILE_SIZE        32

enum shk_resource_kind {
	SHK_RESOURCE_MALFORMED = 0, /* nvidia.com/mig-... that names no profile: refused */
	SHK_RESOURCE_IS_GPU,
	SHK_RESOURCE_IS_MIG,
	SHK_RESOURCE_IS_CARD,   /* a whole card by another name, says the policy */
	SHK_RESOURCE_IS_DEVICE, /* whatever a DeviceClass of GPUs gives out */
	SHK_RESOURCE_IS_OTHER,  /* a network card, say: no business of ours */
};

struct shk_resource {
	enum shk_resource_kind kind;
	bool shared;                    /* ends in .shared; of GPU and MIG */
	char profile[SHK_PROFILE_SIZE]; /* "1g.10gb.me", resource spelling; "" for cards */
	int compute;                    /* g of the profile's own name */
	int gib;                        /* gb of the profile's own name */
};

/* Has a domain that isn't Kubernetes' own, as all that device plugins offer; or names a
 * DeviceClass.
 */
bool shk_resource_is_extended(const char *name);
/* Such as hugepages-2Mi. Its amounts are counted in pages. */
bool shk_resource_is_huge_pages(const char *name);
/* Whether a DeviceClass goes by that name, of GPUs or not. */
bool shk_resource_names_class(const char *name, const struct shk_policy *policy);
/* The first only: what a scheduler's managedResources may list. */
bool shk_resource_is_of_plugin(const char *name);

/* policy NULL: no cards go by another name. */
struct shk_resource shk_resource_parse(const char *name, const struct shk_policy *policy);
/* Whether the name is ours to judge, malformed ones included. */
bool shk_resource_is_managed(const char *name, const struct shk_policy *policy);

/* The one name under which everything counts that a DeviceClass gives out: its extended resource's,
 * where it has one. Other names are their own. */
const char *shk_resource_counted(const char *name, const struct shk_policy *policy);

/* How likely the name is a GPU's under any policy, 0 most: a name that NVIDIA's cards have; another
 * one that is always managed; any other. Tells what to keep where names are too many. */
int shk_resource_rank(const char *name);

/* Reads "1g.10gb", "1g.10gb+me", "1g.10gb.me" ...; false for anything else. Fills profile,
 * compute and gib. */
bool shk_profile_parse(const char *text, struct shk_resource *ret_profile);

/* The DeviceClass that a name with SHK_CLASS_PREFIX stands for, or NULL. */
const struct shk_device_class *shk_resource_class(const char *name,
						  const struct shk_policy *policy);

#endif
