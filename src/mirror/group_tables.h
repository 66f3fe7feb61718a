/* group_tables.h - what the tables of pod groups and of their sizes share (private). */
#ifndef SHIKIRI_SRC_MIRROR_GROUP_TABLES_H
#define SHIKIRI_SRC_MIRROR_GROUP_TABLES_H

#include <stdio.h>

#include "world_priv.h"

#define KEY_SIZE 704 /* a namespace, a group's key and a controller */

static inline const char *key_of(char *key, const char *namespace_, const char *name)
{
	(void)snprintf(key, KEY_SIZE, "%s/%s", namespace_, name);
	return key;
}

/* A group that was incomplete may be complete now. */
static inline void note_change(struct shk_world *world)
{
	world->changed = true;
	world->loosened = true;
}

#endif
