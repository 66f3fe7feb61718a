/* gpu_hints_priv.h - finds the hints of gpu_hints.h in a tree. Private to wire. */
#ifndef SHIKIRI_WIRE_GPU_HINTS_PRIV_H
#define SHIKIRI_WIRE_GPU_HINTS_PRIV_H

#include "shikiri/wire/gpu_hints.h"

#include "fields.h"

/* What gpu_hint_of_pod reads. */
extern const struct shape gpu_hint_pod_shape;

/* Returns whether one of the containers asks for GPUs with NVIDIA_VISIBLE_DEVICES. */
bool gpu_hint_has_variable(const json_t *containers);
/* The strongest hint, in arena. Its where is NULL if there is none. */
struct shk_gpu_hint gpu_hint_of_pod(const json_t *pod, struct shk_arena *arena);
/* The same for a limit on GPUs in an object of any kind. */
struct shk_gpu_hint gpu_hint_of_limit(const json_t *object, struct shk_arena *arena);

#endif
