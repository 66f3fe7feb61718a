/* fuzz_selftest_probe.c - any bytes as the log of a selftest pod; its UUIDs are of one kind. */
#include "fuzz.h"

#include "selftest.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct shk_sv text = input(data, size);
	struct selftest_probe probe = {0};
	struct shk_arena arena = {0};

	(void)selftest_probe_read(shk_arena_strndup(&arena, size ? text.data : "", size), &arena,
				  &probe);
	for (size_t i = 0; i < probe.n_uuids; i++)
		expect(shk_str_starts(probe.uuids[i], probe.is_mig ? "MIG-" : "GPU-"));
	shk_arena_fini(&arena);
	return 0;
}
