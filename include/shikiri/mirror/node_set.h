/* node_set.h - a set of nodes that stays valid from one edition to the next. */
#ifndef SHIKIRI_MIRROR_NODE_SET_H
#define SHIKIRI_MIRROR_NODE_SET_H

#include <stddef.h>
#include <stdint.h>

#include "shikiri/base/arena.h"

/* Nodes, a bit for the slot of each (edition.h). */
struct shk_node_set {
	uint64_t *words;
	size_t n_words;
};

struct shk_node_set shk_node_set_new(struct shk_arena *arena, size_t n_slots);
void shk_node_set_add(struct shk_node_set *set, uint32_t slot);
void shk_node_set_remove(struct shk_node_set *set, uint32_t slot);
struct shk_node_set shk_node_set_copy(const struct shk_node_set *set, struct shk_arena *arena);
bool shk_node_set_has(const struct shk_node_set *set, uint32_t slot);
size_t shk_node_set_count(const struct shk_node_set *set);

#endif
