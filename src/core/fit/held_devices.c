#include "shikiri/core/held_devices.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/sort.h"

static int by_device(const void *a, const void *b)
{
	const struct shk_device_result *x = a;
	const struct shk_device_result *y = b;
	int order = strcmp(x->pool, y->pool);

	if (order == 0)
		order = strcmp(x->device, y->device);
	return order != 0 ? order : strcmp(x->driver, y->driver);
}

static void add_results(void *visitor, const struct shk_resource_claim *claim)
{
	struct shk_held_devices *held = visitor;

	for (size_t i = 0; i < claim->n_results; i++) {
		if (shk_policy_has_driver(held->view->policy, claim->results[i].driver))
			continue;
		held->items = shk_arena_grow(held->arena, held->items, held->n, &held->cap,
					     sizeof *held->items);
		held->items[held->n++] = claim->results[i];
	}
}

const struct shk_device_result *shk_held_devices_find(struct shk_held_devices *held,
						      const struct shk_device *device)
{
	const struct shk_claims *claims = &held->view->claims;
	const struct shk_device_result key = {
	    .driver = device->driver, .pool = device->pool, .device = device->name};

	if (device->is_shared || !claims->each ||
	    shk_policy_has_driver(held->view->policy, device->driver))
		return NULL;
	if (!held->is_read) {
		claims->each(claims->context, add_results, held);
		if (held->n > 0)
			shk_sort(held->items, held->n, held->n, sizeof key, by_device);
		held->is_read = true;
	}
	return held->n > 0 ? bsearch(&key, held->items, held->n, sizeof key, by_device) : NULL;
}

struct shk_slice shk_held_devices_keep_attributes(struct shk_held_devices *held,
						  const struct shk_slice *slice,
						  const struct shk_slice *before)
{
	struct shk_device *devices =
	    SHK_NEW_ARRAY(held->arena, slice->n_devices, struct shk_device);
	struct shk_slice kept = *slice;
	struct shk_map by_name;
	uint32_t at;

	shk_map_init(&by_name, held->arena, before->n_devices);
	for (size_t i = 0; i < before->n_devices; i++)
		(void)shk_map_add(&by_name, before->devices[i].name, (uint32_t)i);
	for (size_t i = 0; i < slice->n_devices; i++) {
		devices[i] = slice->devices[i];
		if (!shk_map_find(&by_name, devices[i].name, &at) ||
		    before->devices[at].n_attributes <= devices[i].n_attributes ||
		    !shk_held_devices_find(held, &devices[i]))
			continue;
		devices[i].attributes = before->devices[at].attributes;
		devices[i].n_attributes = before->devices[at].n_attributes;
		devices[i].digest = before->devices[at].digest;
	}
	kept.devices = devices;
	return kept;
}
