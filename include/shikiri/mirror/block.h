/* block.h - a struct with all that hangs on it, copied into one piece of memory.
 *
 * The same code runs twice: with base NULL it measures (every copy is NULL then), with base set
 * it copies. Pieces are aligned to 8 bytes; texts stand without a gap. */
#ifndef SHIKIRI_MIRROR_BLOCK_H
#define SHIKIRI_MIRROR_BLOCK_H

#include <stddef.h>

#include "shikiri/core/model.h"

struct shk_block {
	char *base;
	size_t used;
	bool interns; /* see shk_block_word */
};

/* NULL while measuring; size 0 gives a place that isn't read. */
void *shk_block_copy(struct shk_block *block, const void *from, size_t size);
const char *shk_block_text(struct shk_block *block, const char *text); /* NULL gives NULL */
/* A text that many objects have in common, such as the resources of a vector and the keys of
 * labels. A block that interns refers to a shared word (words.h), which its owner must release. */
const char *shk_block_word(struct shk_block *block, const char *text);
const char *const *shk_block_texts(struct shk_block *block, const char *const *from, size_t n);
/* "<namespace>/<name>". *name becomes its end, so that it stands there once. */
const char *shk_block_key(struct shk_block *block, const char *namespace_, const char **name);
struct shk_vector shk_block_vector(struct shk_block *block, const struct shk_vector *from);
struct shk_claim_charges shk_block_claims(struct shk_block *block,
					  const struct shk_claim_charges *from);
const struct shk_node_term *shk_block_node_terms(struct shk_block *block,
						 const struct shk_node_term *from, size_t n);
const struct shk_toleration *shk_block_tolerations(struct shk_block *block,
						   const struct shk_toleration *from, size_t n);
struct shk_labels shk_block_labels(struct shk_block *block, const struct shk_labels *from);
struct shk_selector shk_block_selector(struct shk_block *block, const struct shk_selector *from);
/* The struct comes first. The digest is left to the caller. */
struct shk_pod_rules *shk_block_rules(struct shk_block *block, const struct shk_pod_rules *from);

#endif
