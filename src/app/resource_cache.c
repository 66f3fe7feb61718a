#include "resource_cache.h"

#include <stdlib.h>

#define RESOURCE_BYTES ((size_t)2048)

static void free_cached(struct shk_object *object)
{
	struct shk_cached_resource *cached = (struct shk_cached_resource *)object;

	shk_arena_fini(&cached->arena);
	free(cached);
}

/* The canonical text is read under the limits that apply when the ledger is loaded. So a document
 * that passes here can be stored. */
static void read_document(struct shk_resource_entry *entry, struct shk_arena *arena)
{
	const struct shk_document *documents;
	struct shk_error err;
	size_t n;

	if (shk_documents_decode(shk_sv(entry->resource.canonical), arena, &documents, &n, &err))
		entry->resource.fault = shk_arena_strdup(arena, err.text);
	else if (documents[0].kind != entry->kind)
		entry->resource.fault = "the object is of another kind";
	else
		entry->document = documents;
}

static void put(struct shk_resource_cache *cache, const struct shk_fact *fact)
{
	struct shk_cached_resource *cached = shk_object_alloc(sizeof *cached, free_cached);
	struct shk_resource_entry *entry = &cached->entry;
	const struct shk_cached_resource *old =
	    (struct shk_cached_resource *)shk_index_get(&cache->resources, fact->custom.name);

	shk_arena_init(&cached->arena, RESOURCE_BYTES);
	entry->kind = shk_kube_document_kind(fact->kind);
	entry->resource = shk_custom_resource_copy(&fact->custom, &cached->arena);
	if (!entry->resource.fault)
		read_document(entry, &cached->arena);
	if (old && shk_str_equals(old->entry.resource.uid, entry->resource.uid))
		cached->next_write_ms = old->next_write_ms;
	shk_index_put(&cache->resources, entry->resource.name, &cached->head);
	shk_object_unref(&cached->head);
}

static void keep_listed(struct shk_resource_cache *cache, const struct shk_listed *listed)
{
	struct shk_arena arena = {0};
	size_t n = cache->resources.n;
	struct shk_object **all = shk_index_all(&cache->resources, &arena);

	for (size_t i = 0; i < n; i++) {
		const char *name = ((struct shk_cached_resource *)all[i])->entry.resource.name;

		if (!shk_listed_has(listed, name))
			(void)shk_index_remove(&cache->resources, shk_arena_strdup(&arena, name));
	}
	shk_arena_fini(&arena);
}

void shk_resource_cache_take(struct shk_resource_cache *cache, const struct shk_facts *facts)
{
	for (size_t i = 0; i < facts->n; i++) {
		const struct shk_fact *fact = &facts->items[i];

		if (fact->op == SHK_FACT_PUT) {
			put(cache, fact);
		} else if (fact->op == SHK_FACT_GONE) {
			(void)shk_index_remove(&cache->resources, fact->custom.name);
		} else {
			keep_listed(cache, &fact->listed);
			cache->is_listed = true;
			cache->resync = facts->resync;
		}
	}
}
