/* main.c - prints the table of full sites (docs/benchmarks.md). It exits with 2 for bad input. */
#include "full_sites.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/units.h"

#define MOST_SEEDS 1000000

static int print_usage(void)
{
	(void)fputs("usage: bench_full_sites [--first SEED] [--seeds N] [SCENE]...\n"
		    "By default it runs 20 seeds from 1001, on all of these scenes:\n",
		    stderr);
	for (size_t i = 0; i < n_scenes; i++)
		(void)fprintf(stderr, "  %s\n", scenes[i].name);
	return 2;
}

static void print_row(const struct scene *scene, int64_t first, int64_t n_seeds)
{
	struct outcome all = {0};

	for (int64_t seed = first; seed < first + n_seeds; seed++)
		site_play(scene, (unsigned)seed, &all);
	printf("| %s | %lld of %lld | %.1f | %.1f | %.0f | %.2f |", scene->name,
	       (long long)all.n_unstarted, (long long)all.n_large,
	       all.waits_h / (double)all.n_large, all.longest_h, all.idle_gpu_h / (double)n_seeds,
	       (double)all.n_evictions / (double)n_seeds);
	for (size_t tier = 0; tier < TIER_COUNT; tier++)
		printf(" %.2f |", all.others_h[tier]);
	printf("\n");
	(void)fflush(stdout);
}

static bool read_option(char **words, const char *name, int64_t *value)
{
	return strcmp(words[0], name) == 0 && words[1] &&
	       shk_quantity_integer(shk_sv(words[1]), value) && *value > 0 && *value <= MOST_SEEDS;
}

int main(int argc, char **argv)
{
	int64_t first = 1001;
	int64_t n_seeds = 20;
	int at = 1;

	while (at < argc && (read_option(&argv[at], "--first", &first) ||
			     read_option(&argv[at], "--seeds", &n_seeds)))
		at += 2;
	for (int i = at; i < argc; i++) {
		if (!scene_find(argv[i]))
			return print_usage();
	}
	printf("| Scene | Large jobs not started | Their mean wait, h | Their longest, h | "
	       "Mean idle GPU hours | Mean evictions | Others' longest wait: kept, h | "
	       "Guaranteed, h | Borrowing, h |\n|---|---|---|---|---|---|---|---|---|\n");
	for (size_t i = 0; i < n_scenes && at == argc; i++)
		print_row(&scenes[i], first, n_seeds);
	for (int i = at; i < argc; i++)
		print_row(scene_find(argv[i]), first, n_seeds);
	return 0;
}
