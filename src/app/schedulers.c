#include "schedulers.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/lock.h"

#define MOST_NAMES 64
#define NAME_SIZE  254 /* of a DNS subdomain, terminated */

struct shk_schedulers {
	pthread_mutex_t lock; /* guards all */
	struct shk_filter_call call;
	size_t n;
	char names[MOST_NAMES][NAME_SIZE];
};

struct shk_schedulers *shk_schedulers_new(void)
{
	struct shk_schedulers *schedulers = calloc(1, sizeof *schedulers);

	if (!schedulers || pthread_mutex_init(&schedulers->lock, NULL) != 0)
		abort();
	return schedulers;
}

void shk_schedulers_free(struct shk_schedulers *schedulers)
{
	if (!schedulers)
		return;
	(void)pthread_mutex_destroy(&schedulers->lock); /* nobody holds it any more */
	free(schedulers);
}

static bool knows(const struct shk_schedulers *schedulers, const char *name)
{
	for (size_t i = 0; i < schedulers->n; i++) {
		if (strcmp(schedulers->names[i], name) == 0)
			return true;
	}
	return false;
}

void shk_schedulers_learn(struct shk_schedulers *schedulers, const char *name)
{
	if (!name || strlen(name) >= NAME_SIZE)
		return;
	shk_lock(&schedulers->lock);
	if (!knows(schedulers, name) && schedulers->n < MOST_NAMES)
		(void)snprintf(schedulers->names[schedulers->n++], NAME_SIZE, "%s", name);
	shk_unlock(&schedulers->lock);
}

const char *shk_schedulers_first(struct shk_schedulers *schedulers, struct shk_arena *arena)
{
	const char *first;

	shk_lock(&schedulers->lock);
	first = schedulers->n > 0 ? shk_arena_strdup(arena, schedulers->names[0]) : NULL;
	shk_unlock(&schedulers->lock);
	return first;
}

size_t shk_schedulers_list(struct shk_schedulers *schedulers, struct shk_arena *arena,
			   const char *const **ret_names)
{
	const char **names = SHK_NEW_ARRAY(arena, MOST_NAMES, const char *);
	size_t n;

	shk_lock(&schedulers->lock);
	for (n = 0; n < schedulers->n; n++)
		names[n] = shk_arena_strdup(arena, schedulers->names[n]);
	shk_unlock(&schedulers->lock);
	*ret_names = names;
	return n;
}

bool shk_schedulers_has(struct shk_schedulers *schedulers, const char *name)
{
	bool has;

	shk_lock(&schedulers->lock);
	has = schedulers->n == 0 || (name && knows(schedulers, name));
	shk_unlock(&schedulers->lock);
	return has;
}

void shk_schedulers_note_call(struct shk_schedulers *schedulers, struct shk_filter_call call)
{
	shk_lock(&schedulers->lock);
	schedulers->call = call;
	shk_unlock(&schedulers->lock);
}

struct shk_filter_call shk_schedulers_last_call(struct shk_schedulers *schedulers)
{
	struct shk_filter_call call;

	shk_lock(&schedulers->lock);
	call = schedulers->call;
	shk_unlock(&schedulers->lock);
	return call;
}
