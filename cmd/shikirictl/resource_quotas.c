/* resource_quotas.c - the GPU limits of ResourceQuotas, as ceilings. */
#include "resource_quotas.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/core/resource.h"

#define MOST_AMOUNT 100000000 /* of a quota; whoever wrote more meant no limit */

/* Of the three ways to write a key Kubernetes accepts all, and enforces the first. */
static const char *resource_of(const char *key, bool *ret_is_enforced)
{
	static const char *const prefixes[] = {"requests.", "limits."};

	*ret_is_enforced = shk_str_starts(key, prefixes[0]);
	for (size_t i = 0; i < 2; i++) {
		if (shk_str_starts(key, prefixes[i]))
			return key + strlen(prefixes[i]);
	}
	return key;
}

/* Both keys by which a quota limits the devices of a DeviceClass. */
static bool is_of_class(const char *resource)
{
	return shk_str_ends(resource, ".deviceclass.resource.k8s.io/devices") ||
	       shk_str_starts(resource, "deviceclass.resource.kubernetes.io/");
}

/* Why a limit can't be carried over, or NULL. */
static const char *obstacle_of(const struct shk_resource_quota *quota, const char *resource,
			       const struct shk_policy *policy)
{
	if (is_of_class(resource))
		return "use a gpuEquivalents limit, which counts GPUs of every DeviceClass";
	if (!shk_resource_is_managed(resource, policy))
		return "not a GPU resource that shikiri manages";
	return quota->is_scoped ? "the quota has scopes, so it applies only to some pods" : NULL;
}

/* Keys about CPU and the like go on in Kubernetes, and are nobody's concern here. */
static bool is_about_gpus(const char *resource)
{
	return shk_str_starts(resource, SHK_RESOURCE_PREFIX) || is_of_class(resource) ||
	       shk_resource_resembles_gpu(resource);
}

/* Whether the key that Kubernetes does enforce is at least as strict. */
static bool is_enforced_by_requests(const struct shk_resource_quota *quota,
				    const struct cli_limit *limit)
{
	char key[512];
	const char *value;
	int64_t most;

	(void)snprintf(key, sizeof key, "requests.%.400s", limit->resource);
	value = shk_labels_get(&quota->hard, key);
	return value && shk_quantity_integer(shk_sv(value), &most) && most <= limit->most;
}

static enum cli_exit add_limit(const struct shk_resource_quota *quota, const struct shk_pair *hard,
			       struct cli_limits *limits)
{
	bool is_enforced;
	const char *resource = resource_of(hard->key, &is_enforced);
	const char *obstacle = obstacle_of(quota, resource, limits->policy);
	struct cli_limit *limit = &limits->items[limits->n];

	if (!is_about_gpus(resource) && !shk_resource_is_managed(resource, limits->policy))
		return CLI_OK;
	if (obstacle) {
		cli_say("skipped: %s/%s: %s: %s", quota->namespace_, quota->name, hard->key,
			obstacle);
		return CLI_OK;
	}
	*limit = (struct cli_limit){.namespace_ = quota->namespace_, .resource = resource};
	if (!shk_quantity_integer(shk_sv(hard->value), &limit->most)) {
		cli_say("error: %s/%s: %s: \"%s\" is not a whole number", quota->namespace_,
			quota->name, hard->key, hard->value);
		return CLI_DATA;
	}
	if (!is_enforced && !is_enforced_by_requests(quota, limit))
		cli_say("note: %s/%s: %s: Kubernetes never enforced it, shikiri will",
			quota->namespace_, quota->name, hard->key);
	limits->n++;
	return CLI_OK;
}

/* All quotas of a namespace have to hold: of several the smallest counts, so it comes first. */
static int compare_limits(const void *a, const void *b)
{
	const struct cli_limit *x = a;
	const struct cli_limit *y = b;
	int order = strcmp(x->namespace_, y->namespace_);

	if (!order)
		order = strcmp(x->resource, y->resource);
	return order ? order : (x->most > y->most) - (x->most < y->most);
}

enum cli_exit cli_limits_collect(struct cli *cli, const struct shk_cluster *cluster,
				 struct cli_limits *limits)
{
	enum cli_exit exit = CLI_OK;
	size_t n = 0;

	for (size_t i = 0; i < cluster->n_resource_quotas; i++)
		n += cluster->resource_quotas[i].hard.n;
	limits->items = SHK_NEW_ARRAY(&cli->arena, n + 1, struct cli_limit);
	for (size_t i = 0; i < cluster->n_resource_quotas && exit == CLI_OK; i++) {
		const struct shk_resource_quota *quota = &cluster->resource_quotas[i];

		for (size_t j = 0; j < quota->hard.n && exit == CLI_OK; j++)
			exit = add_limit(quota, &quota->hard.items[j], limits);
	}
	qsort(limits->items, limits->n, sizeof limits->items[0], compare_limits);
	return exit;
}

void cli_put_ceiling(struct shk_json *json, int64_t most)
{
	if (most > MOST_AMOUNT)
		shk_json_string(json, "ceiling", "unlimited");
	else
		shk_json_int(json, "ceiling", most);
}
