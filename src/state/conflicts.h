/* conflicts.h - which of two conflicting documents holds what both of them claim. */
#ifndef SHIKIRI_SRC_STATE_CONFLICTS_H
#define SHIKIRI_SRC_STATE_CONFLICTS_H

#include "shikiri/wire/documents.h"

struct shk_documents_object;

/* Returns what the second document would conflict with in the first, or NULL. */
const struct shk_conflict *shk_conflict_between(const struct shk_document *first,
						const struct shk_document *second,
						struct shk_arena *arena);

/* Returns a conflict among the documents that would replace the current ones, or NULL. A document
 * whose current version already has the contested claim counts as its holder. */
const struct shk_conflict *shk_conflict_after_edit(const struct shk_documents_object *current,
						   const struct shk_document *after, size_t n,
						   struct shk_arena *arena);

#endif
