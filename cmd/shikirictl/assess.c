/* assess.c - reports on GPU sharing and packing in a cluster that does not run shikiri. */
#include "assess.h"

#include "doctor.h"
#include "files.h"
#include "objects.h"
#include "offline.h"
#include "show.h"
#include "style.h"
#include "table.h"
#include "verbs.h"

#define MAX_COLUMNS 6

static const struct cli_option options[] = {
    {"filename", 'f', "FILE", "Read nodes and pods from FILE, or - for stdin", CLI_ALL, CLI_MANY},
    {"recursive", 'R', NULL, "Also read the subdirectories of a directory given with -f", CLI_ALL,
     CLI_ONCE},
    {"recommended-tenants", 0, NULL, "Print Tenants from the devices in use and the ResourceQuotas",
     CLI_ALL, CLI_ONCE},
    {"values", 0, NULL, "Print those tenants as values for the Helm chart", CLI_ALL, CLI_ONCE},
    {"tenants", 0, NULL, "Print Tenants with one guarantee in gpuEquivalents, and no ceiling",
     CLI_ALL, CLI_ONCE},
    {"apply", 0, "FILE", "Use these tenants, trust domains and NodeFacts", CLI_ALL, CLI_MANY},
    {"policy", 0, "FILE", "Use this policy instead of the default one", CLI_ALL, CLI_ONCE},
};

/* A list in the report, as a table. */
struct section {
	const char *path;
	const char *title;
	struct cli_column columns[MAX_COLUMNS];
};

static const char *join(struct cli *cli, const struct shk_value *list)
{
	return cli_show_list(cli, list, ", ");
}

static const struct section sharing = {
    "sharing",
    "Namespaces that may be sharing a GPU without isolation",
    {{.title = "NODE", .path = "node"},
     {.title = "RESOURCE", .path = "resource"},
     {.title = "SHARING", .path = "sharing"},
     {.title = "NAMESPACES", .path = "namespaces", .show = join}},
};

static const struct section disguised = {
    "disguised",
    "Shared GPUs that are advertised as whole ones",
    {{.title = "NODE", .path = "node"},
     {.title = "RESOURCE", .path = "resource"},
     {.title = "SHARING", .path = "sharing"},
     {.title = "ADVERTISED", .path = "advertised", .right = true},
     {.title = "ACTUAL", .path = "actual", .right = true},
     {.title = "NAMESPACES", .path = "namespaces", .show = join}},
};

static const struct section unassessed = {
    "unassessed",
    "Pods whose GPU use cannot be judged; the packing estimate leaves their nodes out",
    {{.title = "NODE", .path = "node"},
     {.title = "VIA", .path = "via"},
     {.title = "NAMESPACES", .path = "namespaces", .show = join}},
};

static const struct section freed = {
    "packing.freed",
    "Nodes that tighter packing would free",
    {{.title = "NODE", .path = "node"},
     {.title = "PRODUCT", .path = "product"},
     {.title = "PODS TO MOVE", .path = "moves", .show = cli_show_count, .right = true}},
};

static const struct section unavailable = {
    "unavailable",
    "Nodes left out of the packing estimate",
    {{.title = "NODE", .path = "node"},
     {.title = "STATE", .path = "state"},
     {.title = "DETAIL", .path = "detail"}},
};

/* What to change before the namespaces are guarded. */
static const struct {
	struct section section;
	const char *fix;
} preparations[] = {
    {{"otherSchedulers",
      "Schedulers whose new GPU pods a guarded namespace will reject",
      {{.title = "SCHEDULER", .path = "scheduler"},
       {.title = "PODS", .path = "podCount", .right = true},
       {.title = "NAMESPACES", .path = "namespaces", .show = join}}},
     "remove schedulerName from these workloads. In JupyterHub's chart, set "
     "scheduling.userScheduler.enabled=false" DOCTOR_RESTART_WARNING},
    {{"unspreadServices",
      "Services that packing may put on one node",
      {{.title = "NAMESPACE", .path = "namespace"},
       {.title = "KIND", .path = "kind"},
       {.title = "NAME", .path = "name"},
       {.title = "PODS", .path = "podCount", .right = true},
       {.title = "NODES", .path = "nodeCount", .right = true}}},
     "add a topology spread constraint on kubernetes.io/hostname with ScheduleAnyway; see "
     "docs/guide/rollout.md#prepare-the-workloads"},
    {{"noSpareNode",
      "Models with no spare shared node for a drain, once the tenants are separated",
      {{.title = "PRODUCT", .path = "product"},
       {.title = "RESOURCE", .path = "resource"},
       {.title = "SHARING", .path = "sharing"},
       {.title = "NODES", .path = "nodeCount", .right = true},
       {.title = "NEEDED", .path = "nodesNeeded", .right = true}}},
     "share more nodes of that model, or keep some tenants in one trust domain"},
};

/* result follows the title; it may be NULL. */
static void print_section(struct cli *cli, const struct shk_value *report,
			  const struct section *section, const char *result)
{
	const struct shk_value *rows = shk_value_path(report, section->path);
	struct cli_table table = {.kind = "node", .columns = section->columns};

	while (table.n_columns < MAX_COLUMNS && section->columns[table.n_columns].title)
		table.n_columns++;
	for (size_t i = 0; i < shk_value_size(rows); i++)
		cli_table_add(cli, &table, shk_value_at(rows, i));
	if (!result && table.n_rows > 0)
		result = "";
	if (!result)
		result = shk_value_bool(shk_value_get(report, "complete"), false)
			     ? " none found"
			     : " cannot tell (see the warnings)";
	shk_buf_printf(&cli->out, "\n" CLI_BOLD "%s:" CLI_PLAIN "%s\n", section->title, result);
	if (table.n_rows > 0)
		cli_table_print(cli, &table);
}

static void print_preparations(struct cli *cli, const struct shk_value *report)
{
	for (size_t i = 0; i < sizeof preparations / sizeof preparations[0]; i++) {
		if (shk_value_size(shk_value_get(report, preparations[i].section.path)) == 0)
			continue;
		print_section(cli, report, &preparations[i].section, NULL);
		cli_wrap(cli, shk_arena_printf(&cli->arena, "fix: %s", preparations[i].fix), 0,
			 cli->columns);
	}
}

static void print_report(struct cli *cli, const struct shk_value *report)
{
	size_t n_freed = shk_value_size(shk_value_path(report, freed.path));

	shk_buf_printf(&cli->out, "GPU nodes: %s, GPU pods: %s, namespaces: %s\n",
		       cli_scalar_at(cli, report, "summary.nodes"),
		       cli_scalar_at(cli, report, "summary.pods"),
		       cli_scalar_at(cli, report, "summary.namespaces"));
	print_section(cli, report, &sharing, NULL);
	print_section(cli, report, &disguised, NULL);
	if (shk_value_size(shk_value_get(report, unassessed.path)) > 0)
		print_section(cli, report, &unassessed, NULL);
	print_section(cli, report, &freed,
		      shk_arena_printf(&cli->arena, " %zu of %s in use (%s already idle)", n_freed,
				       cli_scalar_at(cli, report, "packing.nodesInUse"),
				       cli_scalar_at(cli, report, "packing.nodesIdle")));
	if (n_freed > 0)
		shk_buf_puts(&cli->out, "This estimate ignores inter-pod affinity, and volumes "
					"that are not in the input. -o json lists the moves.\n");
	if (shk_value_size(shk_value_get(report, unavailable.path)) > 0)
		print_section(cli, report, &unavailable, NULL);
	print_preparations(cli, report);
}

static enum cli_exit read_cluster(struct cli *cli, struct shk_cluster *cluster)
{
	struct cli_files files = {0};
	struct shk_error err = {0};
	enum cli_exit exit = cli_read_files(cli, &files);

	for (size_t i = 0; i < files.n && exit == CLI_OK; i++) {
		if (shk_str_starts(files.items[i].text.data, "NAME")) {
			cli_say("error: the input is a table; run kubectl get with -o json");
			return CLI_DATA;
		}
		if (shk_cluster_read_hinted(files.items[i].text, &cli->arena, cluster, &err) !=
		    SHK_OK)
			exit = cli_fail_in(files.items[i].name, &err);
		else if (cluster->warning)
			cli_say("warning: %s: %s", files.items[i].name, cluster->warning);
	}
	if (exit != CLI_OK || cluster->n_nodes > 0)
		return exit;
	cli_say(
	    "error: the input has no nodes; use `kubectl get nodes,pods,namespaces -A -o json`");
	return CLI_DATA;
}

static enum cli_exit compute(struct cli *cli, struct cli_assessment *a,
			     void (*write)(struct cli_assessment *a),
			     const struct shk_value **ret_value)
{
	struct shk_buf text = {0};

	shk_json_begin(&a->json, &text);
	write(a);
	return cli_read_back(cli, &text, ret_value);
}

static enum cli_exit print_tenants(struct cli *cli, struct cli_assessment *a,
				   void (*write)(struct cli_assessment *a))
{
	const struct shk_value *result = NULL;
	enum cli_exit exit = compute(cli, a, write, &result);
	bool is_values = cli_has(cli, "values");

	if (exit != CLI_OK)
		return exit;
	if (shk_value_size(shk_value_get(result, is_values ? "tenants" : "items")) == 0)
		cli_say("no namespace needs a tenant");
	if (cli->format == CLI_TABLE)
		cli->format = CLI_YAML;
	if (is_values)
		cli_print_value(cli, result);
	else
		cli_print_documents(cli, result);
	return CLI_OK;
}

static enum cli_exit print_recommended_tenants(struct cli *cli, struct cli_assessment *a)
{
	a->limits.policy = a->view->policy;
	enum cli_exit exit = cli_limits_collect(cli, &a->cluster, &a->limits);

	if (exit != CLI_OK)
		return exit;
	if (a->limits.n == 0)
		cli_say("note: no ResourceQuota in the input limits GPUs, so the tenants have no "
			"ceiling");
	return print_tenants(
	    cli, a, cli_has(cli, "values") ? cli_assess_values : cli_assess_recommended_tenants);
}

static enum cli_exit run(struct cli *cli)
{
	struct cli_assessment a = {.arena = &cli->arena};
	const struct shk_value *report = NULL;
	bool recommends = cli_has(cli, "recommended-tenants") || cli_has(cli, "values");

	if (recommends && cli_has(cli, "tenants"))
		return cli_usage(
		    "--tenants cannot be combined with --recommended-tenants or --values");
	if (cli->n_words > 0)
		return cli_usage("assess: unexpected argument \"%s\"%s", cli->words[0],
				 cli_has(cli, "tenants") ? "; --tenants prints to stdout" : "");

	struct shk_policy policy;
	enum cli_exit exit = read_cluster(cli, &a.cluster);

	if (exit == CLI_OK)
		exit = cli_read_policy(cli, &policy);
	if (exit == CLI_OK)
		exit = cli_offline_view(cli, &a.cluster, &policy, &a.view);
	if (exit == CLI_OK)
		exit = compute(cli, &a, cli_assess_report, &report);
	if (exit != CLI_OK)
		return exit;
	const struct shk_value *warnings = shk_value_get(report, "warnings");

	for (size_t i = 0; i < shk_value_size(warnings); i++)
		cli_say("warning: %s", cli_scalar(cli, shk_value_at(warnings, i)));
	if (cli_has(cli, "tenants"))
		return print_tenants(cli, &a, cli_assess_tenants);
	if (recommends)
		return print_recommended_tenants(cli, &a);
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, report);
	else
		print_report(cli, report);
	return CLI_OK;
}

const struct cli_verb cli_verb_assess = {
    .name = "assess",
    .arguments = "-f FILE|- [--values]",
    .summary = "Check a cluster's GPU sharing and packing before you install",
    .more = "Reads the output of `kubectl get nodes,pods,namespaces,resourcequotas -A -o json` and "
	    "treats each namespace as a tenant. Works offline and changes nothing.",
    .examples = "assess -f cluster.json\nassess -f cluster.json --values > values.yaml",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_TABLE | CLI_STRUCTURED,
    .refuses_namespace = CLI_ALL,
    .why_no_namespace = "assess compares all namespaces",
    .run = run,
};
