#include "shikiri/mirror/storage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/mirror/block.h"
#include "shikiri/mirror/words.h"

#define KEY_SIZE 640 /* a namespace and the name of an ephemeral volume's claim */

static const char *key_of(char key[KEY_SIZE], const char *namespace_, const char *name)
{
	(void)snprintf(key, KEY_SIZE, "%s%s%s", namespace_ ? namespace_ : "", namespace_ ? "/" : "",
		       name);
	return key;
}

static const struct shk_storage *get(const struct shk_index *index, const char *key)
{
	const struct shk_storage_object *object =
	    (struct shk_storage_object *)shk_index_get(index, key);

	return object ? &object->storage : NULL;
}

/* --- objects ---------------------------------------------------------------------------------- */

static void free_storage(struct shk_object *object)
{
	const struct shk_storage *storage = &((struct shk_storage_object *)object)->storage;

	shk_word_unref(storage->namespace_);
	shk_word_unref(storage->nodes ? storage->nodes->digest : NULL);
	shk_word_unref(storage->zones ? storage->zones->digest : NULL);
	free(object);
}

static void copy_texts(struct shk_block *block, const char *key, const struct shk_storage *from,
		       struct shk_storage *to)
{
	const char *copy = shk_block_text(block, key);

	to->name = copy && from->namespace_ ? strchr(copy, '/') + 1 : copy;
	to->target = shk_block_text(block, from->target);
	to->fault = shk_block_text(block, from->fault);
}

static struct shk_storage_object *new_object(const char *key, const struct shk_storage *from)
{
	struct shk_block block = {0};
	struct shk_storage measured;
	struct shk_storage_object *object;

	copy_texts(&block, key, from, &measured);
	object = shk_object_alloc(sizeof *object + block.used, free_storage);
	object->storage = *from;
	copy_texts(&(struct shk_block){.base = object->key}, key, from, &object->storage);
	object->storage.namespace_ = shk_words_get(from->namespace_);
	object->storage.nodes = shk_words_get_terms(from->nodes);
	object->storage.zones = shk_words_get_terms(from->zones);
	return object;
}

static bool are_same_terms(const struct shk_node_terms *a, const struct shk_node_terms *b)
{
	return shk_str_equals(a ? a->digest : NULL, b ? b->digest : NULL);
}

static bool are_same(const struct shk_storage *a, const struct shk_storage *b)
{
	return shk_str_equals(a->target, b->target) && shk_str_equals(a->fault, b->fault) &&
	       are_same_terms(a->nodes, b->nodes) && are_same_terms(a->zones, b->zones) &&
	       a->owner == b->owner && a->is_unknown == b->is_unknown &&
	       a->is_bound == b->is_bound && a->is_lost == b->is_lost &&
	       a->is_deleting == b->is_deleting && a->is_exclusive == b->is_exclusive &&
	       a->is_default == b->is_default && a->waits_for_consumer == b->waits_for_consumer;
}

/* --- changes ---------------------------------------------------------------------------------- */

static void note_change(struct shk_world *world)
{
	world->next->storage.version++;
	world->changed = true;
	world->loosened = true;
}

bool shk_world_storage(struct shk_world *world, const struct shk_storage *object)
{
	struct shk_index *index = &world->next->storage.objects[object->kind];
	char key[KEY_SIZE];
	const struct shk_storage *known = get(index, key_of(key, object->namespace_, object->name));
	struct shk_storage_object *copy;

	if (known && are_same(known, object))
		return false;
	copy = new_object(key, object);
	shk_index_put(index, copy->key, &copy->head);
	shk_object_unref(&copy->head);
	note_change(world);
	return true;
}

void shk_world_storage_gone(struct shk_world *world, const struct shk_storage *object)
{
	char key[KEY_SIZE];

	if (shk_index_remove(&world->next->storage.objects[object->kind],
			     key_of(key, object->namespace_, object->name)))
		note_change(world);
}

void shk_world_storage_keep(struct shk_world *world, enum shk_storage_kind kind,
			    const char *const *keys, size_t n, struct shk_arena *arena)
{
	struct shk_index *index = &world->next->storage.objects[kind];
	size_t n_known = index->n;
	struct shk_object **all = shk_index_all(index, arena);

	for (size_t i = 0; i < n_known; i++) {
		const char *key = ((struct shk_storage_object *)all[i])->key;

		if (n > 0 && bsearch(&key, keys, n, sizeof *keys, shk_str_compare))
			continue;
		(void)shk_index_remove(index, key);
		note_change(world);
	}
}

void shk_world_storage_listed(struct shk_world *world, enum shk_storage_kind kind, bool is_listed)
{
	if (world->next->storage.is_listed[kind] == is_listed)
		return;
	world->next->storage.is_listed[kind] = is_listed;
	world->next->view.storage = shk_edition_storage_source(&world->next->storage);
	note_change(world);
}

/* --- in the edition --------------------------------------------------------------------------- */

/* Only dry runs ask, and a cluster has few classes. */
static const struct shk_storage *find_default_class(const struct shk_index *classes)
{
	struct shk_arena arena = {0};
	struct shk_object **all = shk_index_all(classes, &arena);
	const struct shk_storage *best = NULL;

	for (size_t i = 0; i < classes->n; i++)
		best = shk_storage_default(best, &((struct shk_storage_object *)all[i])->storage);
	shk_arena_fini(&arena);
	return best;
}

static const struct shk_storage *find(const void *context, enum shk_storage_kind kind,
				      const char *namespace_, const char *name)
{
	const struct shk_edition_storage *storage = context;
	char key[KEY_SIZE];

	if (!storage->is_listed[kind])
		return NULL;
	return name ? get(&storage->objects[kind], key_of(key, namespace_, name))
		    : find_default_class(&storage->objects[kind]);
}

struct shk_storage_source shk_edition_storage_source(const struct shk_edition_storage *storage)
{
	struct shk_storage_source source = {.find = find, .context = storage};

	memcpy(source.is_listed, storage->is_listed, sizeof source.is_listed);
	return source;
}

void shk_edition_storage_copy(struct shk_edition_storage *ret_copy,
			      const struct shk_edition_storage *from)
{
	*ret_copy = *from;
	for (size_t kind = 0; kind < SHK_STORAGE_KINDS; kind++)
		shk_index_copy(&ret_copy->objects[kind], &from->objects[kind]);
}

void shk_edition_storage_fini(struct shk_edition_storage *storage)
{
	for (size_t kind = 0; kind < SHK_STORAGE_KINDS; kind++)
		shk_index_fini(&storage->objects[kind]);
}
