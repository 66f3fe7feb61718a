/* import.c - the limits on GPUs that a cluster has, as documents to look at and apply. */
#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/json.h"

#include "objects.h"
#include "files.h"
#include "resource_quotas.h"
#include "verbs.h"

static const struct cli_option options[] = {
    {"filename", 'f', "FILE", "Read FILE, or - for stdin", CLI_ALL, CLI_MANY},
    {"recursive", 'R', NULL, "Also read the subdirectories of a directory given with -f", CLI_ALL,
     CLI_ONCE},
    {"snapshot", 0, "FILE", "Read the nodes from this cluster snapshot", "mig-config", CLI_MANY},
    {"layout", 0, "NAME", "Import only this layout", "mig-config", CLI_MANY},
    {"device-id", 0, "ID", "A GPU's PCI ID, as in [PRODUCT=]0x233010DE", "mig-config", CLI_MANY},
};

static void put_limit(struct shk_json *json, const struct cli_limit *limit)
{
	shk_json_object(json, limit->resource);
	cli_put_ceiling(json, limit->most);
	shk_json_object_end(json);
}

/* The tenant of the first limit's namespace; returns how many limits are about it. */
static size_t put_tenant(struct shk_json *json, const struct cli_limit *limits, size_t n)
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

static enum cli_exit print(struct cli *cli, struct cli_limits *limits)
{
	const struct shk_value *list = NULL;
	struct shk_buf text = {0};
	struct shk_json json;
	enum cli_exit exit;

	cli_list_open(&json, &text);
	for (size_t i = 0; i < limits->n;)
		i += put_tenant(&json, &limits->items[i], limits->n - i);
	exit = cli_list_close(cli, &json, &list);
	if (exit == CLI_OK)
		cli_print_documents(cli, list);
	return exit;
}

static bool has_quota_in(const struct shk_cluster *cluster, const char *namespace_)
{
	for (size_t i = 0; i < cluster->n_resource_quotas; i++) {
		if (shk_str_equals(cluster->resource_quotas[i].namespace_, namespace_))
			return true;
	}
	return false;
}

static enum cli_exit import_quotas(struct cli *cli)
{
	const char *namespace_ = cli_value(cli, "namespace");
	struct shk_cluster cluster = {0};
	struct cli_limits limits = {0};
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
		exit = cli_limits_collect(cli, &cluster, &limits);
	if (exit != CLI_OK)
		return exit;
	if (!has_quota_in(&cluster, namespace_))
		cli_no_effect(cli, "namespace", "the ResourceQuotas name their own namespaces");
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
	return import_quotas(cli);
}

const struct cli_verb cli_verb_import = {
    .name = "import",
    .forms = "resourcequotas mig-config",
    .arguments = "resourcequotas|mig-config -f FILE|-",
    .summary = "Convert ResourceQuotas to tenants, or a mig-parted file to MigPools",
    .more = "Prints one Tenant per namespace, or one MigPool per GPU model and count. Changes "
	    "nothing: review the output, then apply it.",
    .examples = "import resourcequotas -f resourcequotas.json > tenants.yaml\n"
		"import mig-config -f mig-parted.yaml > mig-pools.yaml",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_STRUCTURED | CLI_NAMES,
    .uses_namespace = "resourcequotas",
    .run = run,
};
