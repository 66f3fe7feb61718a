/* fuzz_gpu_faults.c - stored faults of either format survive being stored again. */
#include "fuzz.h"

#include "../../src/ledger/gpu_faults.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct shk_arena arena = {0};
	const char *text = shk_arena_strndup(&arena, input(data, size).data, size);
	const struct shk_gpu_fault *list = NULL;
	const struct shk_gpu_fault *again = NULL;

	if (shk_gpu_faults_decode(text, &arena, &list) ||
	    shk_gpu_faults_decode_english(text, &arena, &list)) {
		expect(shk_gpu_faults_decode(shk_gpu_faults_encode(list, &arena), &arena, &again));
		expect(shk_gpu_faults_equal(list, again));
	}
	shk_arena_fini(&arena);
	return 0;
}
