/* fuzz_workload.c - any bytes as the body of a dry run, as YAML and as JSON. */
#include "fuzz.h"

#include "shikiri/base/encoding.h"
#include "shikiri/dryrun/workload.h"

static void decode(struct shk_sv text, bool yaml_allowed)
{
	struct shk_arena arena = {0};
	struct shk_dry_run_request request;
	struct shk_error err;
	enum shk_status status =
	    shk_dry_run_decode(text, yaml_allowed, "fuzz", &arena, &request, &err);

	if (status) {
		expect_reason(status, &err);
		shk_arena_fini(&arena);
		return;
	}
	expect(request.order.n_pods <= SHK_DRY_RUN_MAX_PODS);
	for (size_t i = 0; i < request.order.n_pods; i++) {
		const struct shk_pod *pod = request.order.pods[i];

		expect(pod->name && pod->namespace_ && pod->uid && *pod->uid);
		expect(pod->phase == SHK_PHASE_PENDING);
	}
	shk_arena_fini(&arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct shk_buf text = {0};
	struct shk_error err;

	shk_buf_add(&text, input(data, size).data, size);
	if (shk_encoding_to_utf8(&text, &err) == SHK_OK)
		decode((struct shk_sv){text.data, text.len}, true);
	shk_buf_fini(&text);
	decode(input(data, size), false);
	return 0;
}
