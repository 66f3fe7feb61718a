#include "shikiri/mirror/subtenants.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/core/fair_share.h"

struct stored {
	struct shk_object head;
	struct shk_arena arena;
	struct shk_books books;
};

static void free_stored(struct shk_object *object)
{
	shk_arena_fini(&((struct stored *)object)->arena);
	free(object);
}

static const struct shk_books *find_stored(const void *index, const char *name)
{
	const struct stored *stored = (const struct stored *)shk_index_get(index, name);

	return stored ? &stored->books : NULL;
}

static const char **list_stored(const void *store, struct shk_arena *arena, size_t *ret_n)
{
	const struct shk_index *index = store;
	struct shk_object **all = shk_index_all(index, arena);
	const char **names = SHK_NEW_ARRAY(arena, index->n, const char *);

	for (size_t i = 0; i < index->n; i++)
		names[i] = ((const struct stored *)all[i])->books.tenants->name;
	*ret_n = index->n;
	return names;
}

void shk_edition_subtenants_show(struct shk_edition *edition)
{
	edition->books.subtenants.store = &edition->subtenants;
	edition->books.subtenants.find = find_stored;
	edition->books.subtenants.list = list_stored;
}

static void store(struct shk_edition *edition, const struct shk_books_tenant *subtenant)
{
	struct stored *stored = shk_object_alloc(sizeof *stored, free_stored);

	shk_arena_init(&stored->arena, SHK_SUBTENANT_BYTES - sizeof *stored);
	shk_books_extract(&stored->books, &stored->arena, edition->books.subtenants.changed,
			  subtenant);
	shk_index_put(&edition->subtenants, stored->books.tenants->name, &stored->head);
	shk_object_unref(&stored->head);
}

static void forget(struct shk_edition *edition, const char *name)
{
	const char *tenant = shk_arena_strndup(&edition->arena, name, strcspn(name, "/"));

	shk_books_spending(&edition->books, tenant)->n_subtenants--;
	(void)shk_index_remove(&edition->subtenants, name); /* if it was ever stored */
}

void shk_edition_subtenants_store(struct shk_edition *edition, int64_t now_s)
{
	struct shk_books *changed = edition->books.subtenants.changed;

	if (!changed)
		return;
	shk_borrowing_record(changed, &edition->view, now_s);
	for (size_t i = 0; i < changed->n_tenants; i++) {
		if (shk_books_is_idle(&changed->tenants[i]))
			forget(edition, changed->tenants[i].name);
		else
			store(edition, &changed->tenants[i]);
	}
	edition->books.subtenants.changed = NULL;
}
