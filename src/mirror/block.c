#include "shikiri/mirror/block.h"

#include <string.h>

#include "shikiri/mirror/words.h"

#define ALIGNMENT ((size_t)8)

static void *put(struct shk_block *block, size_t at, const void *from, size_t size)
{
	block->used = at + size;
	if (!block->base)
		return NULL;
	if (size > 0)
		memcpy(block->base + at, from, size);
	return block->base + at;
}

void *shk_block_copy(struct shk_block *block, const void *from, size_t size)
{
	return put(block, (block->used + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT, from, size);
}

const char *shk_block_text(struct shk_block *block, const char *text)
{
	return text ? put(block, block->used, text, strlen(text) + 1) : NULL;
}

const char *shk_block_word(struct shk_block *block, const char *text)
{
	if (!block->interns)
		return shk_block_text(block, text);
	return block->base ? shk_words_get(text) : NULL;
}

struct shk_vector shk_block_vector(struct shk_block *block, const struct shk_vector *from)
{
	struct shk_amount *items = shk_block_copy(block, from->items, from->n * sizeof *items);

	for (size_t i = 0; i < from->n; i++) {
		const char *name = shk_block_word(block, from->items[i].resource);

		if (items)
			items[i].resource = name;
	}
	return (struct shk_vector){.items = items, .n = from->n};
}

struct shk_labels shk_block_labels(struct shk_block *block, const struct shk_labels *from)
{
	struct shk_pair *items = shk_block_copy(block, from->items, from->n * sizeof *items);

	for (size_t i = 0; i < from->n; i++) {
		const char *key = shk_block_word(block, from->items[i].key);
		const char *value = shk_block_text(block, from->items[i].value);

		if (items)
			items[i] = (struct shk_pair){.key = key, .value = value};
	}
	return (struct shk_labels){.items = items, .n = from->n};
}

const char *const *shk_block_texts(struct shk_block *block, const char *const *from, size_t n)
{
	const char **texts = shk_block_copy(block, from, n * sizeof *texts);

	for (size_t i = 0; i < n; i++) {
		const char *text = shk_block_text(block, from[i]);

		if (texts)
			texts[i] = text;
	}
	return texts;
}

struct shk_selector shk_block_selector(struct shk_block *block, const struct shk_selector *from)
{
	struct shk_requirement *items = shk_block_copy(block, from->items, from->n * sizeof *items);

	for (size_t i = 0; i < from->n; i++) {
		const struct shk_requirement *item = &from->items[i];
		const char *key = shk_block_text(block, item->key);
		const char *const *values = shk_block_texts(block, item->values, item->n_values);

		if (items) {
			items[i].key = key;
			items[i].values = values;
		}
	}
	return (struct shk_selector){.items = items, .n = from->n};
}

const struct shk_node_term *shk_block_node_terms(struct shk_block *block,
						 const struct shk_node_term *from, size_t n)
{
	struct shk_node_term *terms = shk_block_copy(block, from, n * sizeof *terms);

	for (size_t i = 0; i < n; i++) {
		struct shk_selector labels = shk_block_selector(block, &from[i].labels);
		struct shk_selector fields = shk_block_selector(block, &from[i].fields);

		if (terms)
			terms[i] = (struct shk_node_term){labels, fields, from[i].weight};
	}
	return terms;
}

const char *shk_block_key(struct shk_block *block, const char *namespace_, const char **name)
{
	size_t namespace_len = strlen(namespace_);
	size_t name_size = strlen(*name) + 1;
	char *key = block->base ? block->base + block->used : NULL;

	block->used += namespace_len + 1 + name_size;
	if (!key)
		return NULL;
	memcpy(key, namespace_, namespace_len + 1);
	key[namespace_len] = '/';
	memcpy(key + namespace_len + 1, *name, name_size);
	*name = key + namespace_len + 1;
	return key;
}

const struct shk_toleration *shk_block_tolerations(struct shk_block *block,
						   const struct shk_toleration *from, size_t n)
{
	struct shk_toleration *tolerations = shk_block_copy(block, from, n * sizeof *tolerations);

	for (size_t i = 0; i < n; i++) {
		const char *key = shk_block_text(block, from[i].key);
		const char *value = shk_block_text(block, from[i].value);
		const char *effect = shk_block_text(block, from[i].effect);

		if (tolerations) {
			tolerations[i].key = key;
			tolerations[i].value = value;
			tolerations[i].effect = effect;
		}
	}
	return tolerations;
}

struct shk_claim_charges shk_block_claims(struct shk_block *block,
					  const struct shk_claim_charges *from)
{
	struct shk_claim_charge *items =
	    shk_block_copy(block, from->items, from->n * sizeof *items);

	for (size_t i = 0; i < from->n; i++) {
		const char *claim = shk_block_text(block, from->items[i].claim);
		const char *resource = shk_block_text(block, from->items[i].amount.resource);

		if (items) {
			items[i].claim = claim;
			items[i].amount.resource = resource;
		}
	}
	return (struct shk_claim_charges){.items = items, .n = from->n};
}

static struct shk_pod_terms copy_terms(struct shk_block *block, const struct shk_pod_terms *from)
{
	struct shk_pod_term *items = shk_block_copy(block, from->items, from->n * sizeof *items);

	for (size_t i = 0; i < from->n; i++) {
		struct shk_pod_term term = from->items[i];

		term.topology_key = shk_block_text(block, term.topology_key);
		term.namespaces = shk_block_texts(block, term.namespaces, term.n_namespaces);
		term.pods.requirements = shk_block_selector(block, &term.pods.requirements);
		term.namespace_selector.requirements =
		    shk_block_selector(block, &term.namespace_selector.requirements);
		if (items)
			items[i] = term;
	}
	return (struct shk_pod_terms){items, from->n};
}

struct shk_pod_rules *shk_block_rules(struct shk_block *block, const struct shk_pod_rules *from)
{
	struct shk_pod_rules *rules = shk_block_copy(block, from, sizeof *from);
	struct shk_host_port *ports =
	    shk_block_copy(block, from->ports, from->n_ports * sizeof *ports);
	struct shk_pod_rules inside = *from;

	for (size_t i = 0; i < from->n_ports; i++) {
		const char *protocol = shk_block_text(block, from->ports[i].protocol);
		const char *ip = shk_block_text(block, from->ports[i].ip);

		if (ports)
			ports[i] = (struct shk_host_port){from->ports[i].number, protocol, ip};
	}
	inside.ports = ports;
	inside.affinity = copy_terms(block, &from->affinity);
	inside.anti_affinity = copy_terms(block, &from->anti_affinity);
	inside.spread = copy_terms(block, &from->spread);
	if (rules)
		*rules = inside;
	return rules;
}
