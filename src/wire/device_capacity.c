#include "device_capacity.h"

#include <string.h>

#include "objects.h"

#define MIB (INT64_C(1) << 20)

/* In whole units, rounded up. */
static int32_t read_amount(const json_t *quantity, int64_t unit)
{
	int64_t exact = memory_read(quantity);
	int64_t amount = exact / unit + (exact % unit > 0);

	return amount < INT32_MAX ? (int32_t)amount : INT32_MAX;
}

/* Without a default, a request that does not name the capacity takes all of it. */
static struct shk_request_policy read_policy(const json_t *capacity, int64_t unit)
{
	const json_t *stated = json_object_get(capacity, "requestPolicy");
	const json_t *fallback = json_object_get(stated, "default");
	const json_t *range = json_object_get(stated, "validRange");
	const json_t *values = json_object_get(stated, "validValues");
	struct shk_request_policy policy = {
	    .default_amount =
		read_amount(fallback ? fallback : json_object_get(capacity, "value"), unit),
	    .min = read_amount(json_object_get(range, "min"), unit),
	    .max = read_amount(json_object_get(range, "max"), unit),
	    .step = read_amount(json_object_get(range, "step"), unit),
	};

	for (size_t i = 0; i < json_array_size(values) && i < SHK_VALID_VALUES_MAX; i++)
		policy.values[policy.n_values++] = read_amount(json_array_get(values, i), unit);
	return policy;
}

const struct shk_request_policies *device_policies_read(struct shk_arena *arena,
							const json_t *capacity)
{
	struct shk_request_policies *policies = SHK_NEW(arena, struct shk_request_policies);

	policies->shares = read_policy(json_object_get(capacity, "shares"), 1);
	policies->memory_mib = read_policy(json_object_get(capacity, "memory"), MIB);
	return policies;
}

/* The name may have the driver's prefix. With another prefix, the request's selectors match only
 * devices that publish that name (device_selectors.c). */
static int32_t read_request(const json_t *requests, const char *name, int64_t unit)
{
	const json_t *quantity;
	const char *key;
	int32_t most = 0;

	for (void *iter = NULL;
	     json_is_object(requests) && object_next(requests, &iter, &key, &quantity);) {
		const char *slash = strchr(key, '/');
		int32_t amount =
		    strcmp(slash ? slash + 1 : key, name) == 0 ? read_amount(quantity, unit) : 0;

		most = amount > most ? amount : most;
	}
	return most;
}

struct shk_consumption device_capacity_requests_read(const json_t *capacity)
{
	const json_t *requests = json_object_get(capacity, "requests");

	return (struct shk_consumption){
	    .shares = read_request(requests, "shares", 1),
	    .memory_mib = read_request(requests, "memory", MIB),
	};
}
