#include "town.h"

#include "../../../src/advice/quantity.h"
#include "shikiri/base/units.h"

static void amounts_are_said_as_people_do(void **)
{
	static const struct {
		const char *unit;
		int64_t parts;
		const char *said;
	} rows[] = {
	    {"gpuEquivalents", SHK_PARTS, "1 GPU"},
	    {"gpuEquivalents", 0, "0 GPUs"},
	    {"gpuEquivalents/H100", 2 * SHK_PARTS, "2 H100 GPUs"},
	    {"computeSlices", 7 * SHK_PARTS, "7 compute slices"},
	    {"memoryGiB/L4", SHK_PARTS / 2, "0.5 GiB of L4 GPU memory"},
	    {"costPerHour", SHK_PARTS, "1 in GPU cost per hour"},
	    {"nvidia.com/gpu.shared", SHK_PARTS, "1 nvidia.com/gpu.shared"},
	    {"nvidia.com/gpu/L4", 3 * SHK_PARTS, "3 L4 nvidia.com/gpu"},
	};
	struct shk_arena arena;

	shk_arena_init(&arena, 0);
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
		assert_string_equal(shk_quantity(rows[i].unit, rows[i].parts, &arena),
				    rows[i].said);
	}
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(amounts_are_said_as_people_do),
	};

	return cmocka_run_group_tests_name("quantity", tests, NULL, NULL);
}
