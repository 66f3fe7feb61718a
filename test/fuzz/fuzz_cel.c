/* fuzz_cel.c - any bytes as a device selector; its work and memory stay bounded. */
#include "fuzz.h"

#include "shikiri/core/cel.h"

#define STEPS      INT64_C(1000000)
#define MOST_BYTES ((size_t)32 << 20)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const struct shk_attribute attributes[] = {
	    {"productName", "NVIDIA H100 80GB HBM3", SHK_ATTRIBUTE_STRING},
	    {"profile", "3g.40gb", SHK_ATTRIBUTE_STRING},
	    {"a/b", "true", SHK_ATTRIBUTE_BOOL},
	    {"index", "-7", SHK_ATTRIBUTE_INT},
	    {"driverVersion", "580.1.2-rc1", SHK_ATTRIBUTE_VERSION},
	    {"list", "", SHK_ATTRIBUTE_UNKNOWN},
	    {"memory", "80Gi", SHK_ATTRIBUTE_CAPACITY},
	};
	const struct shk_device device = {.driver = "gpu.nvidia.com",
					  .attributes = attributes,
					  .n_attributes = sizeof attributes / sizeof attributes[0]};
	struct shk_arena arena = {0};
	struct shk_cel_run run = {.steps_left = STEPS};
	const struct shk_cel *cel = shk_cel_compile(input(data, size), &run, &arena);
	enum shk_cel_answer answer;

	run.steps_left = STEPS;
	answer = shk_cel_evaluate(cel, &device, &run);
	expect(cel || answer == SHK_CEL_UNKNOWN);
	expect(STEPS - run.steps_left <= INT64_C(8) * SHK_CEL_MOST_STEPS);
	expect(shk_cel_evaluate(cel, &device, &run) == answer);
	expect(arena.used < MOST_BYTES);
	shk_arena_fini(&arena);
	return 0;
}
