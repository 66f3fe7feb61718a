/* gpu_faults.h - lists of GPU faults in the columns of gpu_health. */
#ifndef SHIKIRI_LEDGER_GPU_FAULTS_H
#define SHIKIRI_LEDGER_GPU_FAULTS_H

#include "shikiri/core/gpu_fault.h"

/* False if the text is malformed. */
typedef bool shk_gpu_faults_reader(const char *text, struct shk_arena *arena,
				   const struct shk_gpu_fault **ret_list);

/* A line for each fault, with the fields KIND GPU SUBJECT CODE COUNT. None holds a space. */
const char *shk_gpu_faults_encode(const struct shk_gpu_fault *list, struct shk_arena *arena);
shk_gpu_faults_reader shk_gpu_faults_decode;
/* Reads the English lines of schemas 2 and 3. */
shk_gpu_faults_reader shk_gpu_faults_decode_english;

#endif
