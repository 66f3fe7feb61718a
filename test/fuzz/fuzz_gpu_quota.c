/* fuzz_gpu_quota.c - any bytes as a GPUQuota. Its digest does not depend on how it is printed, or
 * shikirid would write it for ever. */
#include "fuzz.h"

#include "shikiri/wire/gpu_quota.h"
#include "shikiri/wire/value.h"

static void check_reprinted(struct shk_sv text, uint64_t digest, struct shk_arena *arena)
{
	struct shk_value *value = NULL;
	struct shk_gpu_quota again;
	struct shk_buf printed = {0};
	struct shk_error err;

	expect(shk_value_parse(text, &shk_scan_object, &value, &err) == SHK_OK);
	shk_value_print_pretty(value, &printed);
	if (shk_gpu_quota_decode((struct shk_sv){printed.data, printed.len}, arena, &again, &err) ==
	    SHK_OK)
		expect(again.digest == digest);
	shk_buf_fini(&printed);
	shk_value_free(value);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct shk_gpu_quota quota;
	struct shk_arena arena = {0};
	struct shk_error err;
	enum shk_status status = shk_gpu_quota_decode(input(data, size), &arena, &quota, &err);

	if (status) {
		expect_reason(status, &err);
	} else {
		expect(quota.namespace_ && quota.name);
		check_reprinted(input(data, size), quota.digest, &arena);
	}
	shk_arena_fini(&arena);
	return 0;
}
