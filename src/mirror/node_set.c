#include "shikiri/mirror/node_set.h"

#include <string.h>

struct shk_node_set shk_node_set_new(struct shk_arena *arena, size_t n_slots)
{
	size_t n_words = (n_slots + 63) / 64;

	return (struct shk_node_set){SHK_NEW_ARRAY(arena, n_words, uint64_t), n_words};
}

void shk_node_set_add(struct shk_node_set *set, uint32_t slot)
{
	if (slot / 64 < set->n_words)
		set->words[slot / 64] |= UINT64_C(1) << slot % 64;
}

void shk_node_set_remove(struct shk_node_set *set, uint32_t slot)
{
	if (slot / 64 < set->n_words)
		set->words[slot / 64] &= ~(UINT64_C(1) << slot % 64);
}

struct shk_node_set shk_node_set_copy(const struct shk_node_set *set, struct shk_arena *arena)
{
	struct shk_node_set copy = shk_node_set_new(arena, set->n_words * 64);

	if (set->n_words > 0)
		memcpy(copy.words, set->words, set->n_words * sizeof *set->words);
	return copy;
}

bool shk_node_set_has(const struct shk_node_set *set, uint32_t slot)
{
	return slot / 64 < set->n_words && (set->words[slot / 64] >> slot % 64 & 1);
}

size_t shk_node_set_count(const struct shk_node_set *set)
{
	size_t n = 0;

	for (size_t i = 0; i < set->n_words; i++)
		n += (size_t)__builtin_popcountll(set->words[i]);
	return n;
}
