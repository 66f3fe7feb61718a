/* gpu_hints.h - signs that an object uses or limits GPUs in a way that shikiri does not model.
 *
 * They go by names, so they justify a warning and never a decision. */
#ifndef SHIKIRI_WIRE_GPU_HINTS_H
#define SHIKIRI_WIRE_GPU_HINTS_H

struct shk_gpu_hint {
	const char *object; /* a pod's uid; else "ElasticQuota speech/gpus" */
	const char *where;  /* "annotation gpu-fraction", or the path of a limit */
	bool is_weak;       /* ordinary GPU pods and node agents have such a sign too */
};

/* Whether an extended resource of any vendor looks like a GPU, or a part of one. */
bool shk_resource_resembles_gpu(const char *name);

#endif
