/* random_town.h - clusters and pods by chance, repeatable everywhere: each is made from a seed. */
#ifndef SHIKIRI_TEST_RANDOM_TOWN_H
#define SHIKIRI_TEST_RANDOM_TOWN_H

#include "town.h"

struct dice {
	uint64_t state;
};

int64_t pick(struct dice *dice, int64_t n); /* 0 to n - 1 */
bool chance(struct dice *dice, int percent);

/* Up to ten nodes, four tenants in up to three domains, and a few pods that somebody else bound. */
void random_town(struct town *town, struct dice *dice);
struct shk_pod *random_pod(struct town *town, struct dice *dice, int number);

/* What the environment says, or otherwise. */
uint64_t number_from(const char *variable, uint64_t otherwise);

/* Corrects the class and trust domain of the tenant's pods, as the state thread does. */
void reclassify(struct town *town, const char *tenant, const struct shk_alloc **running,
		size_t n_running);

#endif
