#include "conflicts.h"

#include <assert.h>

#include "shikiri/mirror/documents.h"

static void keep_first(void *context, const struct shk_conflict *conflict)
{
	const struct shk_conflict **first = context;

	if (!*first)
		*first = conflict;
}

static const struct shk_conflict *find_first(const struct shk_document *documents, size_t n,
					     struct shk_arena *arena)
{
	const struct shk_conflict *conflict = NULL;

	shk_documents_conflicts(documents, n, arena, keep_first, &conflict);
	return conflict;
}

const struct shk_conflict *shk_conflict_between(const struct shk_document *first,
						const struct shk_document *second,
						struct shk_arena *arena)
{
	const struct shk_document pair[] = {*first, *second};

	return find_first(pair, 2, arena);
}

static const struct shk_document *find_document(const struct shk_document *documents, size_t n,
						const char *key, struct shk_arena *arena)
{
	size_t i = 0;

	while (i < n &&
	       !shk_str_equals(key, shk_document_key(documents[i].kind, documents[i].name, arena)))
		i++;
	assert(i < n);
	return &documents[i];
}

const struct shk_conflict *shk_conflict_after_edit(const struct shk_documents_object *current,
						   const struct shk_document *after, size_t n,
						   struct shk_arena *arena)
{
	const struct shk_conflict *conflict = find_first(after, n, arena);

	if (!conflict)
		return NULL;

	const struct shk_document *blamed = find_document(after, n, conflict->object, arena);
	const struct shk_document *rival = find_document(after, n, conflict->other, arena);
	const struct shk_document *before =
	    shk_documents_object_find(current, blamed->kind, blamed->name);

	if (before && shk_conflict_between(before, rival, arena))
		return shk_conflict_between(blamed, rival, arena);
	return conflict;
}
