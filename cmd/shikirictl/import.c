/* import.c - the limits on GPUs that a cluster has, as documents to look at and apply. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/core/resource.h"
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/json.h"

#include "objects.h"
#include "files.h"
#include "verbs.h"

#define MOST_AMOUNT 100000000 /* of a quota; whoever wrote more meant no limit */

static const struct cli_option options[] = {
    {"filename", 'f', "FILE", "Read FILE, or - for stdin"},
    {"recursive", 'R', NULL, "Also read the subdirectories of a directory given with -f"},
    {"snapshot", 0, "FILE", "For mig-config: read the nodes from this cluster snapshot"},
    {"layout", 0, "NAME", "For mig-config: import only this layout (repeatable)"},
    {"device-id", 0, "ID", "For mig-config: a GPU's PCI ID, as in [PRODUCT=]0x233010DE"},
};

struct limit {
	const char *namespace_;
	const char *resource; /* "nvidia.com/gpu" */
	int64_t most;
};

struct limits {
	struct limit *items;
	size_t n;
};

/* --- reading --------------------------------------------------------------------------------- */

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
static const char *obstacle_of(const struct shk_resource_quota *quota, const char *resource)
{
	if (is_of_class(resource))
		return "use a gpuEquivalents limit, which counts GPUs of every DeviceClass";
	if (!shk_resource_is_managed(resource, NULL))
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
				    const struct limit *limit)
{
	char key[512];
	const char *value;
	int64_t most;

	(void)snprintf(key, sizeof key, "requests.%.400s", limit->resource);
	value = shk_labels_get(&quota->hard, key);
	return value && shk_quantity_integer(shk_sv(value), &most) && most <= limit->most;
}

static enum cli_exit add_limit(const struct shk_resource_quota *quota, const struct shk_pair *hard,
			       struct limits *limits)
{
	bool is_enforced;
	const char *resource = resource_of(hard->key, &is_enforced);
	const char *obstacle = obstacle_of(quota, resource);
	struct limit *limit = &limits->items[limits->n];

	if (!is_about_gpus(resource))
		return CLI_OK;
	if (obstacle) {
		cli_say("skipped: %s/%s: %s: %s", quota->namespace_, quota->name, hard->key,
			obstacle);
		return CLI_OK;
	}
	*limit = (struct limit){.namespace_ = quota->namespace_, .resource = resource};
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

static enum cli_exit collect(struct cli *cli, const struct shk_cluster *cluster,
			     struct limits *limits)
{
	enum cli_exit exit = CLI_OK;
	size_t n = 0;

	for (size_t i = 0; i < cluster->n_resource_quotas; i++)
		n += cluster->resource_quotas[i].hard.n;
	limits->items = SHK_NEW_ARRAY(&cli->arena, n + 1, struct limit);
	for (size_t i = 0; i < cluster->n_resource_quotas && exit == CLI_OK; i++) {
		const struct shk_resource_quota *quota = &cluster->resource_quotas[i];

		for (size_t j = 0; j < quota->hard.n && exit == CLI_OK; j++)
			exit = add_limit(quota, &quota->hard.items[j], limits);
	}
	return exit;
}

/* --- writing --------------------------------------------------------------------------------- */

/* All quotas of a namespace have to hold: of several the smallest counts, so it comes first. */
static int compare_limits(const void *a, const void *b)
{
	const struct limit *x = a;
	const struct limit *y = b;
	int order = strcmp(x->namespace_, y->namespace_);

	if (!order)
		order = strcmp(x->resource, y->resource);
	return order ? order : (x->most > y->most) - (x->most < y->most);
}

static void put_limit(struct shk_json *json, const struct limit *limit)
{
	shk_json_object(json, limit->resource);
	if (limit->most > MOST_AMOUNT)
		shk_json_string(json, "ceiling", "unlimited");
	else
		shk_json_int(json, "ceiling", limit->most);
	shk_json_object_end(json);
}

/* The tenant of the first limit's namespace; returns how many limits are about it. */
static size_t put_tenant(struct shk_json *json, const struct limit *limits, size_t n)
{
	const char *name = limits[0].namespace_;
	size_t i;

	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "shikiri.dev/v1");
	shk_json_string(json, "kind", "Tenant");
	shk_json_object(json, "metadata");
	shk_json_string(json, "name", name);
	shk_json_object_end(json);
	shk_json_object(json, "spec");
	shk_json_array(json, "namespaces");
	shk_json_string(json, NULL, name);
	shk_json_array_end(json);
	shk_json_object(json, "quota");
	for (i = 0; i < n && shk_str_equals(limits[i].namespace_, name); i++) {
		if (i == 0 || !shk_str_equals(limits[i].resource, limits[i - 1].resource))
			put_limit(json, &limits[i]);
	}
	shk_json_object_end(json);
	shk_json_object_end(json);
	shk_json_object_end(json);
	return i;
}

static enum cli_exit print(struct cli *cli, struct limits *limits)
{
	const struct shk_value *list = NULL;
	struct shk_buf text = {0};
	struct shk_json json;
	enum cli_exit exit;

	qsort(limits->items, limits->n, sizeof limits->items[0], compare_limits);
	cli_list_open(&json, &text);
	for (size_t i = 0; i < limits->n;)
		i += put_tenant(&json, &limits->items[i], limits->n - i);
	exit = cli_list_close(cli, &json, &list);
	if (exit == CLI_OK)
		cli_print_documents(cli, list);
	return exit;
}

static enum cli_exit import_quotas(struct cli *cli)
{
	const char *namespace_ = cli_value(cli, "namespace");
	struct shk_cluster cluster = {0};
	struct limits limits = {0};
	struct cli_files files = {0};
	struct shk_error err = {0};
	enum cli_exit exit;

	if (namespace_ && !shk_name_is_label(shk_sv(namespace_)))
		return cli_usage("-n: \"%s\" is not a DNS label", namespace_);
	exit = cli_read_files(cli, &files);
	for (size_t i = 0; i < files.n && exit == CLI_OK; i++) {
		if (shk_cluster_read_quotas(files.items[i].text, namespace_, &cli->arena, &cluster,
					    &err))
			exit = cli_fail_in(files.items[i].name, &err);
	}
	if (exit == CLI_OK)
		exit = collect(cli, &cluster, &limits);
	if (exit != CLI_OK)
		return exit;
	for (size_t i = 0; i < cluster.n_hints; i++)
		cli_say("warning: skipped %s, which limits GPUs (%s); add its limits to the "
			"tenants yourself",
			cluster.hints[i].object, cluster.hints[i].where);
	if (limits.n == 0)
		cli_say("no ResourceQuota here limits GPUs");
	return print(cli, &limits);
}

static enum cli_exit run(struct cli *cli)
{
	const char *what = cli->n_words == 1 ? cli->words[0] : "";

	if (!cli_has(cli, "output"))
		cli->format = CLI_YAML;
	if (strcmp(what, "mig-config") == 0)
		return cli_import_mig_config(cli);
	if (strcmp(what, "resourcequotas") != 0)
		return cli_usage("expected `%s import resourcequotas|mig-config -f FILE`",
				 CLI_NAME);
	if (cli_has(cli, "snapshot") || cli_has(cli, "layout") || cli_has(cli, "device-id"))
		return cli_usage("--snapshot, --layout and --device-id are for import mig-config");
	return import_quotas(cli);
}

const struct cli_verb cli_verb_import = {
    .name = "import",
    .arguments = "resourcequotas|mig-config -f FILE|-",
    .summary = "Convert ResourceQuotas to tenants, or a mig-parted file to MigPools",
    .more = "Prints one Tenant per namespace, or one MigPool per GPU model and count. Changes "
	    "nothing: review the output, then apply it.",
    .examples = "import resourcequotas -f resourcequotas.json > tenants.yaml\n"
		"import mig-config -f mig-parted.yaml > mig-pools.yaml",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_STRUCTURED | CLI_NAMES,
    .run = run,
};
