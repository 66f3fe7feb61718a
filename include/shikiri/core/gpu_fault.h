/* gpu_fault.h - one piece of evidence against a node's GPUs, and lists of them. Pure.
 *
 * A list is an array that ends with a zeroed fault. The empty list is NULL. */
#ifndef SHIKIRI_CORE_GPU_FAULT_H
#define SHIKIRI_CORE_GPU_FAULT_H

#include <stdint.h>

#include "shikiri/base/arena.h"

#define SHK_GPU_FAULTS_MAX 512 /* in a list; further ones are dropped */

enum shk_gpu_fault_kind {
	SHK_GPU_FAULT_NONE,
	SHK_GPU_FAULT_XID,
	SHK_GPU_FAULT_ROW_REMAP,
	SHK_GPU_FAULT_DOUBLE_BIT,
	SHK_GPU_FAULT_HEAT,
	SHK_GPU_FAULT_CONDITION,
	SHK_GPU_FAULT_KIND_COUNT,
};

struct shk_gpu_fault {
	enum shk_gpu_fault_kind kind;
	int64_t gpu;       /* index; -1 for a node condition */
	int64_t code;      /* an XID, the temperature limit in Celsius, or 0 */
	int64_t count;     /* of double-bit errors; otherwise 0 */
	char subject[136]; /* the GPU's UUID, or the condition as TYPE=STATUS */
};

/* Builds a list. Starts zeroed. */
struct shk_gpu_faults {
	struct shk_gpu_fault *list;
	size_t n;
	size_t cap;
};

/* As the ledger and the API spell it. */
const char *shk_gpu_fault_kind_name(enum shk_gpu_fault_kind kind);
enum shk_gpu_fault_kind shk_gpu_fault_kind_parse(const char *name); /* NONE if unknown */
/* One line for people. Nothing depends on its wording. */
const char *shk_gpu_fault_describe(const struct shk_gpu_fault *fault, struct shk_arena *arena);

/* The same fault in the list, whatever its count, GPU index or temperature limit; or NULL. */
const struct shk_gpu_fault *shk_gpu_faults_find(const struct shk_gpu_fault *list,
						const struct shk_gpu_fault *fault);
/* The same with an equal count. */
bool shk_gpu_faults_contain(const struct shk_gpu_fault *list, const struct shk_gpu_fault *fault);
bool shk_gpu_faults_equal(const struct shk_gpu_fault *a, const struct shk_gpu_fault *b);
size_t shk_gpu_faults_size(const struct shk_gpu_fault *list); /* in bytes */
const struct shk_gpu_fault *shk_gpu_faults_copy(const struct shk_gpu_fault *list,
						struct shk_arena *arena);

/* These two skip what the list already contains. */
void shk_gpu_faults_add(struct shk_gpu_faults *faults, const struct shk_gpu_fault *fault,
			struct shk_arena *arena);
const struct shk_gpu_fault *shk_gpu_faults_join(const struct shk_gpu_fault *a,
						const struct shk_gpu_fault *b,
						struct shk_arena *arena);

#endif
