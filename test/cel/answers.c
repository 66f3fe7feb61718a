/* answers.c - shikiri's side of differential.py: answers SLICES <EXPRESSIONS
 *
 * It reads and prints what e2e/controlplane/selectors does, with ? for unknown and n for not true.
 */
#include <stdio.h>
#include <stdlib.h>

#include <jansson.h>

#include "shikiri/base/file.h"
#include "shikiri/core/cel.h"
#include "shikiri/wire/cluster.h"

static void print_answers(const struct shk_cluster *cluster, struct shk_sv text)
{
	static const char letters[] = {[SHK_CEL_UNKNOWN] = '?',
				       [SHK_CEL_NOT_TRUE] = 'n',
				       [SHK_CEL_ERROR] = 'e',
				       [SHK_CEL_FALSE] = 'f',
				       [SHK_CEL_TRUE] = 't'};
	struct shk_arena arena = {0};
	struct shk_cel_run run = {.steps_left = INT32_MAX};
	const struct shk_cel *cel = shk_cel_compile(text, &run, &arena);

	for (size_t i = 0; i < cluster->n_slices; i++) {
		for (size_t k = 0; k < cluster->slices[i].n_devices; k++)
			(void)putchar(
			    letters[shk_cel_evaluate(cel, &cluster->slices[i].devices[k], &run)]);
	}
	(void)putchar('\n');
	shk_arena_fini(&arena);
}

int main(int argc, char **argv)
{
	struct shk_arena arena = {0};
	struct shk_cluster cluster = {0};
	struct shk_buf slices = {0};
	struct shk_error err;
	json_t *text;

	if (argc != 2 || shk_file_read(argv[1], (size_t)1 << 20, &slices, &err) ||
	    shk_cluster_read((struct shk_sv){slices.data, slices.len}, &arena, &cluster, &err))
		abort();
	while ((text = json_loadf(stdin, JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK, NULL)) != NULL) {
		print_answers(&cluster, shk_sv(json_string_value(text)));
		json_decref(text);
	}
	shk_buf_fini(&slices);
	shk_arena_fini(&arena);
	return 0;
}
