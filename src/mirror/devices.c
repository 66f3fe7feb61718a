#include "shikiri/mirror/devices.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/mirror/block.h"

#define MOST_BARS 32 /* nodes of one pod: the oldest goes */

static void free_block(struct shk_object *object)
{
	free(object);
}

/* Devices of a node are alike: a word that the one before it has, too, stands there once. */
static const char *copy_word(struct shk_block *block, const char *word, const char *before,
			     const char *copied)
{
	return before && strcmp(word, before) == 0 ? copied : shk_block_text(block, word);
}

/* --- ResourceClaims ------------------------------------------------------------------------- */

static const struct shk_device_ask *copy_asks(struct shk_block *block,
					      const struct shk_resource_claim *from)
{
	struct shk_device_ask *asks =
	    shk_block_copy(block, from->asks, from->n_asks * sizeof *asks);

	for (size_t i = 0; i < from->n_asks; i++) {
		struct shk_device_ask ask = from->asks[i];

		ask.resource = shk_block_text(block, ask.resource);
		ask.selectors = shk_block_text(block, ask.selectors);
		ask.tolerations = shk_block_tolerations(block, ask.tolerations, ask.n_tolerations);
		if (asks)
			asks[i] = ask;
	}
	return asks;
}

static const struct shk_device_result *copy_results(struct shk_block *block,
						    const struct shk_resource_claim *from)
{
	struct shk_device_result *results =
	    shk_block_copy(block, from->results, from->n_results * sizeof *results);
	static const struct shk_device_result nothing;
	const struct shk_device_result *before = &nothing;
	struct shk_device_result last = {0};

	for (size_t i = 0; i < from->n_results; i++) {
		struct shk_device_result result = from->results[i];

		result.resource =
		    copy_word(block, result.resource, before->resource, last.resource);
		result.driver = copy_word(block, result.driver, before->driver, last.driver);
		result.pool = copy_word(block, result.pool, before->pool, last.pool);
		result.device = shk_block_text(block, result.device);
		if (results)
			results[i] = result;
		last = result;
		before = &from->results[i];
	}
	return results;
}

static void copy_claim(struct shk_block *block, const struct shk_resource_claim *from,
		       struct shk_claim_object *to)
{
	to->claim = *from;
	to->key = shk_block_key(block, from->namespace_, &to->claim.name);
	to->claim.uid = shk_block_text(block, from->uid);
	to->claim.namespace_ = shk_block_text(block, from->namespace_);
	to->claim.resource_version = shk_block_text(block, from->resource_version);
	to->claim.asks = copy_asks(block, from);
	to->claim.results = copy_results(block, from);
	to->claim.users = shk_block_texts(block, from->users, from->n_users);
	to->claim.fault = shk_block_text(block, from->fault);
}

const struct shk_resource_claim *shk_claim_copy(const struct shk_resource_claim *claim,
						struct shk_arena *arena)
{
	struct shk_block block = {0};
	struct shk_claim_object measured = {0};
	struct shk_claim_object *copy;

	if (!claim)
		return NULL;
	copy_claim(&block, claim, &measured);
	copy = shk_arena_alloc(arena, sizeof *copy + block.used);
	block = (struct shk_block){.base = (char *)(copy + 1)};
	copy_claim(&block, claim, copy);
	return &copy->claim;
}

struct shk_claim_object *shk_claim_object_new(const struct shk_resource_claim *claim)
{
	struct shk_block block = {0};
	struct shk_claim_object measured = {0};
	struct shk_claim_object *object;

	copy_claim(&block, claim, &measured);
	object = shk_object_alloc(sizeof *object + block.used, free_block);
	block = (struct shk_block){.base = (char *)(object + 1)};
	copy_claim(&block, claim, object);
	return object;
}

/* --- ResourceSlices ------------------------------------------------------------------------- */

static const struct shk_taint *copy_taints(struct shk_block *block, const struct shk_device *from)
{
	struct shk_taint *taints =
	    shk_block_copy(block, from->taints, from->n_taints * sizeof *taints);

	for (size_t i = 0; i < from->n_taints; i++) {
		const struct shk_taint taint = {
		    .key = shk_block_text(block, from->taints[i].key),
		    .value = shk_block_text(block, from->taints[i].value),
		    .effect = shk_block_text(block, from->taints[i].effect),
		};

		if (taints)
			taints[i] = taint;
	}
	return taints;
}

/* copied is parallel to the attributes of the device before, or NULL while measuring. */
static const struct shk_attribute *copy_attributes(struct shk_block *block,
						   const struct shk_device *from,
						   const struct shk_device *before,
						   const struct shk_attribute *copied)
{
	static const struct shk_attribute nothing;
	struct shk_attribute *items =
	    shk_block_copy(block, from->attributes, from->n_attributes * sizeof *items);

	for (size_t i = 0; i < from->n_attributes; i++) {
		bool has_like = i < before->n_attributes;
		const struct shk_attribute *like = has_like ? &before->attributes[i] : &nothing;
		const struct shk_attribute *last = has_like && copied ? &copied[i] : &nothing;
		struct shk_attribute item = from->attributes[i];

		item.name = copy_word(block, item.name, like->name, last->name);
		item.value = copy_word(block, item.value, like->value, last->value);
		if (items)
			items[i] = item;
	}
	return items;
}

static const struct shk_device *copy_devices(struct shk_block *block, const struct shk_slice *from,
					     const struct shk_slice *to)
{
	struct shk_device *devices =
	    shk_block_copy(block, from->devices, from->n_devices * sizeof *devices);
	static const struct shk_device nothing;
	const struct shk_device *before = &nothing;
	struct shk_device last = {0};

	for (size_t i = 0; i < from->n_devices; i++) {
		struct shk_device device = from->devices[i];

		device.driver = to->driver;
		device.pool = to->pool;
		device.name = shk_block_text(block, device.name);
		device.uuid = shk_block_text(block, device.uuid);
		device.product = copy_word(block, device.product, before->product, last.product);
		device.profile = copy_word(block, device.profile, before->profile, last.profile);
		device.type = copy_word(block, device.type, before->type, last.type);
		device.card = copy_word(block, device.card, before->card, last.card);
		device.pci_bus_id = shk_block_text(block, device.pci_bus_id);
		device.taints = copy_taints(block, &device);
		if (device.policies)
			device.policies =
			    shk_block_copy(block, device.policies, sizeof *device.policies);
		device.attributes = copy_attributes(block, &device, before, last.attributes);
		if (devices)
			devices[i] = device;
		last = device;
		before = &from->devices[i];
	}
	return devices;
}

static void copy_slice(struct shk_block *block, const struct shk_slice *from, struct shk_slice *to)
{
	*to = *from;
	to->name = shk_block_text(block, from->name);
	to->resource_version = shk_block_text(block, from->resource_version);
	to->node = shk_block_text(block, from->node);
	to->driver = shk_block_text(block, from->driver);
	to->pool = shk_block_text(block, from->pool);
	to->fault = shk_block_text(block, from->fault);
	to->devices = copy_devices(block, from, to);
}

struct shk_slice_object *shk_slice_object_new(const struct shk_slice *slice)
{
	struct shk_block block = {0};
	struct shk_slice measured;
	struct shk_slice_object *object;

	copy_slice(&block, slice, &measured);
	object = shk_object_alloc(sizeof *object + block.used, free_block);
	block = (struct shk_block){.base = (char *)(object + 1)};
	copy_slice(&block, slice, &object->slice);
	return object;
}

/* --- of one node ---------------------------------------------------------------------------- */

static void free_slices(struct shk_object *object)
{
	struct shk_slices_object *slices = (struct shk_slices_object *)object;

	for (size_t i = 0; i < slices->n; i++)
		shk_object_unref(&slices->objects[i]->head);
	free(object);
}

static void add(struct shk_slices_object *slices, struct shk_slice_object *slice)
{
	slices->objects[slices->n] = (struct shk_slice_object *)shk_object_ref(&slice->head);
	slices->items[slices->n++] = &slice->slice;
}

struct shk_slices_object *shk_slices_object_edit(const struct shk_slices_object *old,
						 const char *name, struct shk_slice_object *slice)
{
	/* cppcheck-suppress nullPointerRedundantCheck ; A removal has old. */
	const char *node = slice ? slice->slice.node : old->node;
	size_t most = (old ? old->n : 0) + 1;
	size_t size = 2 * most * sizeof(void *);
	struct shk_slices_object *slices =
	    shk_object_alloc(sizeof *slices + size + strlen(node) + 1, free_slices);

	slices->objects = (struct shk_slice_object **)(slices + 1);
	slices->items = (void *)(slices->objects + most);
	slices->node = memcpy((char *)(slices + 1) + size, node, strlen(node) + 1);
	for (size_t i = 0; old && i < old->n; i++) {
		if (!name || strcmp(old->items[i]->name, name) != 0)
			add(slices, old->objects[i]);
	}
	if (slice)
		add(slices, slice);
	return slices;
}

/* --- nodes that refuse a pod ---------------------------------------------------------------- */

static void copy_bar(struct shk_block *block, const struct shk_bar_object *old, const char *uid,
		     const char *node, struct shk_bar_object *to)
{
	size_t n = old ? old->n : 0;
	const char *nodes[MOST_BARS] = {node};

	to->n = 1;
	for (size_t i = 0; i < n && to->n < MOST_BARS; i++) {
		if (strcmp(old->nodes[i], node) != 0)
			nodes[to->n++] = old->nodes[i];
	}
	to->uid = shk_block_text(block, uid);
	to->nodes = shk_block_texts(block, nodes, to->n);
}

struct shk_bar_object *shk_bar_object_new(const struct shk_bar_object *old, const char *uid,
					  const char *node)
{
	struct shk_block block = {0};
	struct shk_bar_object measured = {0};
	struct shk_bar_object *object;

	copy_bar(&block, old, uid, node, &measured);
	object = shk_object_alloc(sizeof *object + block.used, free_block);
	block = (struct shk_block){.base = (char *)(object + 1)};
	copy_bar(&block, old, uid, node, object);
	return object;
}
