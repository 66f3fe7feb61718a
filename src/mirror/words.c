#include "shikiri/mirror/words.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/lock.h"
#include "shikiri/mirror/block.h"
#include "shikiri/mirror/index.h"
#include "shikiri/mirror/object.h"

#define FEWEST_SWEPT ((size_t)256)
#define VALUE_AT     ((size_t)128) /* in its word, behind the digest */

struct table {
	pthread_mutex_t lock; /* guards all */
	struct shk_index index;
	size_t next_sweep; /* when there are so many */
};

static struct table words = {.lock = PTHREAD_MUTEX_INITIALIZER, .next_sweep = FEWEST_SWEPT};
static struct table digests = {.lock = PTHREAD_MUTEX_INITIALIZER, .next_sweep = FEWEST_SWEPT};
static struct table node_terms = {.lock = PTHREAD_MUTEX_INITIALIZER, .next_sweep = FEWEST_SWEPT};

size_t shk_words_count(void)
{
	size_t n;

	shk_lock(&words.lock);
	n = words.index.n;
	shk_unlock(&words.lock);
	return n;
}

/* Nobody but us can give a word away, so one that only the index has stays alone. */
static void sweep(struct table *table)
{
	struct shk_object **all;
	struct shk_arena arena;
	size_t n = table->index.n;

	shk_arena_init(&arena, 0);
	all = shk_index_all(&table->index, &arena);
	for (size_t i = 0; i < n; i++) {
		if (shk_object_is_alone(all[i]))
			(void)shk_index_remove(&table->index,
					       ((struct shk_name_object *)all[i])->name);
	}
	shk_arena_fini(&arena);
	table->next_sweep = table->index.n * 2;
	if (table->next_sweep < FEWEST_SWEPT)
		table->next_sweep = FEWEST_SWEPT;
}

static void free_value(struct shk_object *object)
{
	free(object);
}

/* Copies a value to the start of the block, with digest as its digest. */
typedef void copier(struct shk_block *block, const void *value, const char *digest);

static void copy_rules(struct shk_block *block, const void *value, const char *digest)
{
	struct shk_pod_rules *rules = shk_block_rules(block, value);

	if (rules)
		rules->digest = digest;
}

static void copy_terms(struct shk_block *block, const void *value, const char *digest)
{
	const struct shk_node_terms *from = value;
	struct shk_node_terms *terms = shk_block_copy(block, from, sizeof *from);
	const struct shk_node_term *items = shk_block_node_terms(block, from->items, from->n);

	if (terms)
		*terms = (struct shk_node_terms){items, from->n, digest};
}

static struct shk_name_object *new_value(const char *digest, copier *copy, const void *value)
{
	struct shk_block block = {.used = VALUE_AT};
	struct shk_name_object *word;
	size_t size = strlen(digest) + 1;

	assert(sizeof *word + size <= VALUE_AT);
	copy(&block, value, NULL);
	word = shk_object_alloc(block.used, free_value);
	memcpy(word->name, digest, size);
	copy(&(struct shk_block){.base = (char *)word, .used = VALUE_AT}, value, word->name);
	return word;
}

/* copy is NULL for a plain word. */
static struct shk_name_object *intern(struct table *table, const char *text, copier *copy,
				      const void *value)
{
	struct shk_name_object *word;

	shk_lock(&table->lock);
	word = (struct shk_name_object *)shk_index_get(&table->index, text);
	if (word) {
		(void)shk_object_ref(&word->head);
	} else {
		if (table->index.n >= table->next_sweep)
			sweep(table);
		word = copy ? new_value(text, copy, value) : shk_name_object_new(text);
		shk_index_put(&table->index, word->name, &word->head);
	}
	shk_unlock(&table->lock);
	return word;
}

const char *shk_words_get(const char *text)
{
	return text ? intern(&words, text, NULL, NULL)->name : NULL;
}

static const void *value_of(const struct shk_name_object *word)
{
	return (const char *)word + VALUE_AT;
}

const struct shk_pod_rules *shk_words_get_rules(const struct shk_pod_rules *rules)
{
	return rules ? value_of(intern(&digests, rules->digest, copy_rules, rules)) : NULL;
}

const struct shk_node_terms *shk_words_get_terms(const struct shk_node_terms *terms)
{
	return terms ? value_of(intern(&node_terms, terms->digest, copy_terms, terms)) : NULL;
}

void shk_word_unref(const char *word)
{
	/* Words are constant, their counts aren't. */
	const union {
		const char *text; /* cppcheck-suppress unusedStructMember ; read as place */
		char *place;
	} of = {.text = word};

	if (word)
		shk_object_unref((void *)(of.place - offsetof(struct shk_name_object, name)));
}
