#include "shared_devices.h"

#include <string.h>

#include "offers.h"
#include "shikiri/base/units.h"
#include "shikiri/core/charge.h"
#include "shikiri/core/shared_claims.h"

#define THOUSANDTHS INT64_C(1000)

static int32_t at_most(int64_t amount, int64_t limit)
{
	limit = limit < INT32_MAX ? limit : INT32_MAX;
	return (int32_t)(amount < limit ? amount : limit);
}

/* --- replicas --------------------------------------------------------------------------------- */

int64_t shk_device_replicas(const struct shk_device *device)
{
	if (!device->is_shared)
		return 1;
	return device->shares > 0 ? at_most(device->shares, INT32_MAX) : THOUSANDTHS;
}

int64_t shk_device_replicas_used(const struct shk_device *device, struct shk_consumption used)
{
	if (!device->is_shared || device->shares > 0 || device->memory_mib <= 0)
		return used.shares;
	return shk_max(used.shares,
		       shk_divide_up(used.memory_mib * THOUSANDTHS, device->memory_mib));
}

struct shk_weight shk_pool_unit_weight(const struct shk_pool *pool)
{
	struct shk_weight weight = pool->weight;

	if (pool->n_devices > 0 && shk_pool_is_soft(pool->kind) && weight.replicas == 1)
		weight.replicas =
		    at_most(shk_max(pool->capacity / (int64_t)pool->n_devices, 1), THOUSANDTHS);
	return weight;
}

int64_t shk_pool_replicas_taken(const struct shk_pool *pool, int64_t count,
				const struct shk_charge *charge)
{
	int64_t parts = 0;

	if (!charge || !pool->devices || pool->is_given || !shk_pool_is_soft(pool->kind) ||
	    pool->weight.slices <= 0 ||
	    !shk_muldiv(charge->parts[SHK_UNIT_COMPUTE_SLICES], pool->capacity, 1,
			pool->weight.slices * (int64_t)pool->n_devices, &parts))
		return count;
	return shk_max(count, shk_divide_up(parts, SHK_PARTS));
}

/* --- one claim -------------------------------------------------------------------------------- */

/* -1 if the policy allows nothing as large. */
static int64_t round_up(const struct shk_request_policy *policy, int64_t asked)
{
	int64_t amount = shk_max(asked, policy->min);

	if (asked == 0)
		return policy->default_amount;
	for (size_t i = 0; i < policy->n_values; i++) {
		if (policy->values[i] >= asked)
			return policy->values[i];
	}
	if (policy->step > 0)
		amount =
		    policy->min + shk_divide_up(amount - policy->min, policy->step) * policy->step;
	return policy->n_values > 0 || (policy->max > 0 && amount > policy->max) ? -1 : amount;
}

bool shk_device_consumption(const struct shk_device *device, struct shk_consumption asked,
			    struct shk_consumption *ret_taken)
{
	static const struct shk_request_policies any;
	const struct shk_request_policies *policies = device->policies ? device->policies : &any;
	int64_t shares = round_up(&policies->shares, asked.shares);
	int64_t memory_mib = round_up(&policies->memory_mib, asked.memory_mib);

	if (shares < 0 || memory_mib < 0)
		return false;
	/* The device's memory was rounded down to MiB, and the request up. */
	*ret_taken = (struct shk_consumption){at_most(shares, INT32_MAX),
					      at_most(memory_mib, device->memory_mib)};
	return true;
}

struct shk_consumption shk_result_consumption(const struct shk_device_result *result)
{
	return (struct shk_consumption){at_most(result->shares, INT32_MAX),
					at_most(result->memory_mib, INT32_MAX)};
}

bool shk_device_consume(const struct shk_device *device, struct shk_consumption taken,
			struct shk_consumption *used)
{
	used->shares = at_most(used->shares + shk_max(taken.shares, 1), INT32_MAX);
	used->memory_mib = at_most((int64_t)used->memory_mib + taken.memory_mib, INT32_MAX);
	return used->shares <= shk_device_replicas(device) &&
	       used->memory_mib <= device->memory_mib;
}

struct shk_charge shk_device_charge(const struct shk_device *device,
				    const struct shk_weight *weight, struct shk_consumption taken)
{
	bool has_shares = device->is_shared && device->shares > 0;
	struct shk_charge charge = {.known = {false}};

	/* One device does not overflow. */
	(void)shk_charge_weight(weight, has_shares ? shk_max(taken.shares, 1) : 1, &charge);
	if (device->is_shared && !has_shares && taken.memory_mib > 0 &&
	    taken.memory_mib < device->memory_mib)
		return shk_charge_fraction(charge, taken.memory_mib, device->memory_mib);
	return charge;
}

/* --- a node ----------------------------------------------------------------------------------- */

void shk_devices_consumed(const struct shk_node_devices *devices,
			  const struct shk_resident *residents, size_t n,
			  struct shk_consumption *ret_used)
{
	static const struct shk_claim_charge unknown = {.claim = ""};
	bool are_shared = shk_claims_are_shared(residents, n);

	memset(ret_used, 0, devices->n * sizeof *ret_used);
	for (size_t i = 0; i < n; i++) {
		const struct shk_alloc *alloc = residents[i].alloc;

		for (size_t k = 0; k < alloc->n_devices; k++) {
			const struct shk_device *held = &alloc->devices[k];
			const struct shk_claim_charge *item =
			    k < alloc->claims.n ? &alloc->claims.items[k] : &unknown;
			size_t at = shk_offers_find(devices, held->driver, held->pool, held->name);

			if (at < devices->n &&
			    !(are_shared && shk_claims_user(residents, i, item->claim)))
				(void)shk_device_consume(devices->items[at], item->consumed,
							 &ret_used[at]);
		}
	}
}
