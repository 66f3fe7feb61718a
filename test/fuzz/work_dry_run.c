/* work_dry_run.c - inferring pods costs steps in proportion to the input, however deep it nests. */
#include "fuzz.h"

#include <stdio.h>

#include "shikiri/dryrun/workload.h"

#define N_ITEMS 500
#define DEPTH   25
#define GPUS    "\"resources\":{\"gpu\":1}"

void __sanitizer_cov_trace_pc(void);

static size_t steps;

void __sanitizer_cov_trace_pc(void)
{
	steps++;
}

/* The fields of each level, which end in the key of the next, and an item of the list inside. */
static const char *const shapes[][2] = {
    {"\"a\":", "{\"replicas\":0," GPUS "}"},
    {"\"b\":{" GPUS "},\"a\":", "{\"x\":\"nvidia.com/gpu nvidia.com/gpu\"}"},
    {"\"b\":{" GPUS "},\"workers\":", "{\"count\":1}"},
    {GPUS ",\"template\":", "{\"x\":1}"},
    {"\"b\":{" GPUS "},\"spec\":", "{\"x\":1}"},
    {"\"b\":{" GPUS "},\"resources\":", "{\"limits\":{\"cpu\":1}}"},
    {"\"b\":{" GPUS "},\"a\":", "{\"enabled\":false," GPUS "}"},
    {"\"b\":{" GPUS "},\"a\":", "{\"replicas\":0,\"containers\":[{\"name\":\"c\"}]}"},
    {"\"instanceType\":\"g5.xlarge\",\"resource\":", "{\"x\":1}"},
};

static size_t count_steps(const char *const shape[2], size_t depth, size_t n_items)
{
	struct shk_arena arena = {0};
	struct shk_buf text = {0};
	struct shk_dry_run_request request;
	struct shk_error err;

	shk_buf_puts(&text,
		     "{\"apiVersion\":\"a.b/v1\",\"kind\":\"A\",\"metadata\":{\"name\":\"a\"},");
	for (size_t i = 0; i < depth; i++)
		shk_buf_printf(&text, "%s{", shape[0]);
	shk_buf_puts(&text, "\"roles\":[{}");
	for (size_t i = 0; i < n_items; i++)
		shk_buf_printf(&text, ",%s", shape[1]);
	shk_buf_putc(&text, ']');
	for (size_t i = 0; i <= depth; i++)
		shk_buf_putc(&text, '}');
	steps = 0;
	expect(shk_dry_run_decode((struct shk_sv){text.data, text.len}, false, NULL, &arena,
				  &request, &err) == SHK_OK);
	shk_buf_fini(&text);
	shk_arena_fini(&arena);
	return steps;
}

int main(void)
{
	for (size_t i = 0; i < sizeof shapes / sizeof shapes[0]; i++) {
		size_t flat = count_steps(shapes[i], 2, N_ITEMS);
		size_t deep = count_steps(shapes[i], DEPTH, N_ITEMS);
		size_t wide = count_steps(shapes[i], 2, (size_t)4 * N_ITEMS);

		(void)printf("shape %zu: %zu steps, %zu deep, %zu wide\n", i, flat, deep, wide);
		(void)fflush(stdout);
		expect(deep < 3 * flat && wide < 5 * flat);
	}
	return 0;
}
