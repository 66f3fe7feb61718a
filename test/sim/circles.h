/* circles.h - counts a scene's evictions in an hour, and searches for scenes that have many. */
#ifndef SHIKIRI_TEST_SIM_CIRCLES_H
#define SHIKIRI_TEST_SIM_CIRCLES_H

#include <stddef.h>

#include "world.h"

/* Returns whether a scene at rest must go on, because a backoff may still end within the hour. */
bool circles_may_resume(void);
void circles_judge(void);

struct circle_search {
	const struct scene *kept; /* It starts from the circles among these. */
	size_t n_kept;
	int seed;
	int n_runs;
	struct verdict (*run)(const struct scene *scene);
};

/* Prints the scenes that fail, and the worst one. Returns how many have failed. */
int circles_search(const struct circle_search *search);

#endif
