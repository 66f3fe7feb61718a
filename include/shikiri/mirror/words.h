/* words.h - strings that many objects share, as label keys and values are.
 *
 * Each lives until the last object that has a reference to it goes, and a little longer: there are
 * never more than twice as many as are in use, beyond a few hundred. There is one table for the
 * process, and any thread may use it. */
#ifndef SHIKIRI_MIRROR_WORDS_H
#define SHIKIRI_MIRROR_WORDS_H

#include <stddef.h>

#include "shikiri/core/pod_rules.h"
#include "shikiri/core/volumes.h"

size_t shk_words_count(void);
/* With a reference for the caller. Both accept NULL. */
const char *shk_words_get(const char *text);
void shk_word_unref(const char *word);

/* The copy that all pods with equal rules share. Its digest is a word, with a reference for the
 * caller that keeps the copy alive. Accepts NULL. */
const struct shk_pod_rules *shk_words_get_rules(const struct shk_pod_rules *rules);
/* The same for the node selector terms of volumes. */
const struct shk_node_terms *shk_words_get_terms(const struct shk_node_terms *terms);

#endif
