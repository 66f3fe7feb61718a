/* device_classes.h - finds the DeviceClasses that give out GPUs, by their selectors. Pure. */
#ifndef SHIKIRI_CORE_DEVICE_CLASSES_H
#define SHIKIRI_CORE_DEVICE_CLASSES_H

#include "shikiri/base/arena.h"
#include "shikiri/core/policy.h"

/* Notes which of the policy's classes match a device of the slices. If that is new for any, the
 * policy gets a new list of classes in arena, and the result is true. */
bool shk_device_classes_learn(struct shk_policy *policy, const struct shk_slice *const *slices,
			      size_t n, struct shk_arena *arena);
/* Whether the policy lists the class, or it has matched GPUs and no other devices. */
bool shk_device_class_has_gpus(const struct shk_device_class *class_,
			       const struct shk_policy *policy);

#endif
