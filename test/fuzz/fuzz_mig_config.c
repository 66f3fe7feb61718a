/* fuzz_mig_config.c - any bytes as a mig-parted file, whose layouts are then evaluated. */
#include "fuzz.h"

#include "shikiri/advice/mig_config.h"
#include "shikiri/wire/mig_config.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct shk_gpu_set gpus = {"NVIDIA-H100-80GB-HBM3", {0x233010DE, 0}, 4};
	struct shk_mig_files files = {0};
	struct shk_arena arena = {0};
	struct shk_error err;
	enum shk_status status = shk_mig_configs_decode(input(data, size), &arena, &files, &err);

	if (status)
		expect_reason(status, &err);
	for (size_t i = 0; files.n > 0 && i < files.items[0].n; i++) {
		struct shk_mig_yield yield =
		    shk_mig_config_evaluate(&files.items[0].items[i], &gpus, &arena);

		expect(yield.fit == SHK_MIG_FITS ? yield.resources.n > 0 : yield.why != NULL);
	}
	shk_arena_fini(&arena);
	return 0;
}
