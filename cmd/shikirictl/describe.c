#include <string.h>

#include "client.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/setting_names.h"
#include "shikiri/base/units.h"
#include "show.h"
#include "style.h"
#include "table.h"
#include "verbs.h"

#define BAR_CELLS 24
#define LABEL     "  " CLI_DIM "%-14s" CLI_PLAIN " %s\n"

static void line(struct cli *cli, const char *label, const char *text)
{
	if (text[0] != '\0')
		shk_buf_printf(&cli->out, LABEL, label, text);
}

static void heading(struct cli *cli, const char *text)
{
	shk_buf_printf(&cli->out, "\n" CLI_BOLD "%s" CLI_PLAIN "\n", text);
}

/* --- pods of a node or tenant ---------------------------------------------------------------- */

static const struct cli_column pod_columns[] = {
    {.title = "NAMESPACE", .path = "namespace"},
    {.title = "NAME", .path = "name"},
    {.title = "TENANT", .show = cli_show_tenant},
    {.title = "NODE", .path = "node"},
    {.title = "RESOURCES", .path = "resources", .show = cli_show_resources},
    {.title = "CLASS", .path = "quotaClass"},
    {.title = "ISOLATION", .path = "isolation"},
    {.title = "AGE", .path = "since", .show = cli_show_age},
};

static enum cli_exit print_pods(struct cli *cli, const char *key, const char *name)
{
	const struct shk_value *list = NULL;
	struct cli_table table = {.kind = "allocation", .columns = pod_columns, .n_columns = 8};
	size_t n = 0;
	enum cli_exit exit = cli_get_list(
	    cli,
	    shk_arena_printf(&cli->arena, CLI_API "/allocations?%s=%s", key, cli_escape(cli, name)),
	    &list);

	if (exit != CLI_OK)
		return exit;

	const struct shk_value **allocs = cli_show_by_name(cli, list, &n);

	for (size_t i = 0; i < n; i++)
		cli_table_add(cli, &table, allocs[i]);
	heading(cli, shk_arena_printf(&cli->arena, "GPU pods: %zu", n));
	if (n > 0)
		cli_table_print(cli, &table);
	return CLI_OK;
}

/* --- node ------------------------------------------------------------------------------------ */

/* "mig", "shared, mps, disguised" and who may enter. */
static const char *pool_note(struct cli *cli, const struct shk_value *pool)
{
	const char *kind = cli_scalar_at(cli, pool, "kind");
	const char *owner = cli_scalar_at(cli, pool, "owner");
	const char *access =
	    owner[0] != '\0'
		? shk_arena_printf(&cli->arena, "used by %s, closed to other trust domains", owner)
		: "empty, the first pod claims it for its trust domain";

	if (!shk_str_starts(kind, "shared"))
		return kind;
	if (shk_value_bool(shk_value_get(pool, "mixed"), false))
		access = "used by several trust domains, closed to new pods";
	return shk_arena_printf(
	    &cli->arena, "%s, %s%s: %s", kind, cli_scalar_at(cli, pool, "sharing"),
	    shk_value_bool(shk_value_get(pool, "disguised"), false) ? ", disguised" : "", access);
}

static const char *pool_counts(struct cli *cli, const struct shk_value *pool)
{
	const char *all = cli_scalar_at(cli, pool, "allocatable");

	if (shk_str_equals(all, "0"))
		return shk_arena_printf(&cli->arena, "none of %s available, %s in use",
					cli_scalar_at(cli, pool, "capacity"),
					cli_scalar_at(cli, pool, "used"));
	return shk_arena_printf(&cli->arena, "%s of %s used, %s free",
				cli_scalar_at(cli, pool, "used"), all,
				cli_scalar_at(cli, pool, "usable"));
}

static void print_pool(struct cli *cli, const struct shk_value *pool)
{
	double used = cli_show_number(shk_value_get(pool, "used"));
	double all = cli_show_number(shk_value_get(pool, "allocatable"));
	int64_t deficit = shk_value_int(shk_value_get(pool, "deficit"), 0);

	shk_buf_printf(&cli->out, "  %-24s %s  %s\n  " CLI_DIM "%-24s %s" CLI_PLAIN "\n",
		       cli_scalar_at(cli, pool, "resource"), cli_bar(cli, used, 0, all, BAR_CELLS),
		       pool_counts(cli, pool), "", pool_note(cli, pool));
	if (deficit > 0)
		shk_buf_printf(&cli->out, "  %-24s %lld more in use than allocatable\n", "",
			       (long long)deficit);
}

/* Pods whose card or slice is offered as something else by now, or not at all. */
static void print_strands(struct cli *cli, const struct shk_value *strands)
{
	if (shk_value_size(strands) > 0)
		heading(cli, "Stale allocations (from before a sharing or MIG change; they block "
			     "other trust domains)");
	for (size_t i = 0; i < shk_value_size(strands); i++) {
		const struct shk_value *strand = shk_value_at(strands, i);

		shk_buf_printf(
		    &cli->out, "  %s/%s: %s %s (%s)\n", cli_scalar_at(cli, strand, "namespace"),
		    cli_scalar_at(cli, strand, "name"), cli_scalar_at(cli, strand, "count"),
		    cli_short_resource(cli_scalar_at(cli, strand, "resource")),
		    cli_scalar_at(cli, strand, "kind"));
	}
}

static enum cli_exit describe_node(struct cli *cli, const char *name)
{
	const struct shk_value *node = NULL;
	enum cli_exit exit = cli_get(
	    cli, shk_arena_printf(&cli->arena, CLI_API "/nodes/%s", cli_escape(cli, name)), &node);

	if (exit != CLI_OK)
		return exit;
	if (cli->format & CLI_STRUCTURED) {
		cli_print_value(cli, node);
		return CLI_OK;
	}

	const struct shk_value *pools = shk_value_path(node, "status.pools");
	const struct shk_value *faults = shk_value_path(node, "status.gpuFaults");
	const char *fence = cli_scalar_at(cli, node, "status.fence");

	shk_buf_printf(&cli->out, CLI_BOLD "Node %s" CLI_PLAIN "\n",
		       cli_scalar_at(cli, node, "metadata.name"));
	line(cli, "Product", cli_scalar_at(cli, node, "status.product"));
	line(cli, "MIG strategy", cli_scalar_at(cli, node, "status.strategy"));
	line(cli, "State", cli_show_state_mark(cli, node));
	if (fence[0] != '\0')
		line(cli, "",
		     shk_arena_printf(&cli->arena, "%s; `%s explain reason %s`", fence, CLI_NAME,
				      fence));
	if (shk_value_bool(shk_value_path(node, "status.unschedulable"), false))
		line(cli, "", "spec.unschedulable is set; `kubectl uncordon` clears it");
	if (shk_str_equals(shk_value_string_at(node, "status.state"), "NodeTainted"))
		line(cli, "",
		     "while it starts, fails or is removed; `kubectl describe node` lists the "
		     "taints");
	if (shk_value_path(node, "status.nodePool"))
		line(cli, "Node pool", cli_scalar_at(cli, node, "status.nodePool"));
	line(cli, "Contradiction", cli_scalar_at(cli, node, "status.contradiction"));
	for (size_t i = 0; i < shk_value_size(faults); i++)
		line(cli, i == 0 ? "Unhealthy" : "", cli_scalar(cli, shk_value_at(faults, i)));
	heading(cli, "Pools");
	for (size_t i = 0; i < shk_value_size(pools); i++) {
		if (cli_show_has_pool(shk_value_at(pools, i)))
			print_pool(cli, shk_value_at(pools, i));
	}
	print_strands(cli, shk_value_path(node, "status.strands"));
	return print_pods(cli, "node", name);
}

/* --- tenant ---------------------------------------------------------------------------------- */

static const struct cli_column quota_columns[] = {
    {.title = "UNIT"},
    {.title = "USED", .right = true},
    {.title = "GUARANTEED", .right = true},
    {.title = "CEILING", .right = true},
    {.title = "LENDABLE", .right = true},
    {.title = "BORROWED", .right = true},
    {.title = "", .picture = true},
};

static enum cli_exit print_quota(struct cli *cli, const char *name)
{
	const struct shk_value *quota = NULL;
	struct cli_table table = {.kind = "unit", .columns = quota_columns, .n_columns = 7};
	enum cli_exit exit = cli_get(
	    cli, shk_arena_printf(&cli->arena, CLI_API "/tenants/%s/quota", cli_escape(cli, name)),
	    &quota);

	if (exit != CLI_OK)
		return exit;

	const char *const *units;
	size_t n = shk_value_keys(shk_value_get(quota, "spec"), &cli->arena, &units);

	for (size_t i = 0; i < n; i++) {
		const struct shk_value *spec =
		    shk_value_get(shk_value_get(quota, "spec"), units[i]);
		const struct shk_value *status =
		    shk_value_get(shk_value_get(quota, "status"), units[i]);
		const char *cells[] = {
		    units[i],
		    cli_scalar_at(cli, status, "used"),
		    cli_scalar_at(cli, status, "guaranteed"),
		    cli_scalar_at(cli, status, "ceiling"),
		    cli_scalar_at(cli, spec, "lendable"),
		    cli_scalar_at(cli, status, "borrowed"),
		    cli_bar(cli, cli_show_number(shk_value_get(status, "used")),
			    cli_show_number(shk_value_get(status, "guaranteed")),
			    cli_show_number(shk_value_get(status, "ceiling")), BAR_CELLS),
		};

		cli_table_row(cli, &table, units[i], cells);
	}
	heading(cli, "Quota");
	if (table.n_rows > 0)
		cli_table_print(cli, &table);
	else
		shk_buf_puts(&cli->out,
			     "  none: limited only by capacity and others' guarantees\n");
	return CLI_OK;
}

static const struct cli_column grant_columns[] = {
    {.title = "NAME", .path = "name"},
    {.title = "UNIT", .path = "unit"},
    {.title = "GUARANTEED", .path = "guaranteed", .right = true},
    {.title = "CEILING", .path = "ceiling", .right = true},
    {.title = "UNTIL", .path = "until"},
    {.title = "REASON", .path = "reason"},
};

static void print_grants(struct cli *cli, const struct shk_value *grants)
{
	struct cli_table table = {.kind = "grant", .columns = grant_columns, .n_columns = 6};

	for (size_t i = 0; i < shk_value_size(grants); i++)
		cli_table_add(cli, &table, shk_value_at(grants, i));
	if (table.n_rows > 0) {
		heading(cli, "Active grants (included in the quota)");
		cli_table_print(cli, &table);
	}
}

/* "8 of 10 gpuHours (80 %, 160 % by 2027-02-01T00:00:00Z)" */
static void print_budget(struct cli *cli, const struct shk_value *tenant)
{
	const struct shk_value *spec = shk_value_path(tenant, "spec.budget");
	const struct shk_value *status = shk_value_path(tenant, "status.budget");
	const char *const *units;
	size_t n = shk_value_keys(spec, &cli->arena, &units);

	for (size_t i = 0; i < n; i++) {
		const struct shk_value *spent = shk_value_get(status, units[i]);

		if (!spent)
			continue; /* the period */
		line(cli, "Budget",
		     shk_arena_printf(&cli->arena, "%s of %s %s (%s %%, %s %% by %s)%s",
				      cli_scalar_at(cli, spent, "used"),
				      cli_scalar_at(cli, spec, units[i]), units[i],
				      cli_scalar_at(cli, spent, "percent"),
				      cli_scalar_at(cli, spent, "forecastPercent"),
				      cli_scalar_at(cli, status, "to"),
				      shk_value_bool(shk_value_get(spent, "spent"), false)
					  ? ", spent: no new GPU pods"
					  : ""));
	}
}

static void print_unpriced(struct cli *cli, const struct shk_value *tenant)
{
	const struct shk_value *models = shk_value_path(tenant, "status.unpricedModels");

	if (models)
		line(cli, "No price",
		     shk_arena_printf(&cli->arena,
				      CLI_BAD "%s" CLI_PLAIN
					      ": the cost omits these GPUs, and new pods cannot "
					      "use them; set the policy's " SHK_PRICES_SETTING,
				      cli_show_list(cli, models, ", ")));
}

static enum cli_exit print_subtenants(struct cli *cli, const char *name,
				      const struct shk_value *spec)
{
	const char *label = cli_scalar_at(cli, spec, "byLabel");
	bool isolates = shk_value_bool(shk_value_get(spec, "isolate"), false);

	if (!spec)
		return CLI_OK;
	heading(cli, shk_arena_printf(&cli->arena, "Subtenants, by %s%s%s",
				      *label ? "label " : "namespace", label,
				      isolates ? ", each a trust domain of its own" : ""));
	return cli_top_subtenants(cli, name);
}

/* A deleted tenant is stored as suspended, but has no resource that could resume it. */
static void print_tenant_state(struct cli *cli, const char *name, const struct shk_value *tenant)
{
	if (shk_value_bool(shk_value_path(tenant, "status.deleted"), false)) {
		line(cli, "Deleted", CLI_BAD "yes: it remains until its pods have ended" CLI_PLAIN);
		return;
	}
	if (shk_value_bool(shk_value_path(tenant, "spec.suspended"), false))
		line(cli, "Suspended", CLI_BAD "yes: no new GPU pods" CLI_PLAIN);
	if (shk_value_bool(shk_value_path(tenant, "status.ownedByResource"), false))
		line(cli, "Owned by",
		     shk_arena_printf(&cli->arena, "tenants.shikiri.dev/%s", name));
}

static enum cli_exit describe_tenant(struct cli *cli, const char *name)
{
	const struct shk_value *tenant = NULL;
	enum cli_exit exit = cli_get(
	    cli, shk_arena_printf(&cli->arena, CLI_API "/tenants/%s", cli_escape(cli, name)),
	    &tenant);

	if (exit != CLI_OK)
		return exit;
	if (cli->format & CLI_STRUCTURED) {
		cli_print_value(cli, tenant);
		return CLI_OK;
	}

	const char *domain = cli_scalar_at(cli, tenant, "spec.trustDomain");

	shk_buf_printf(&cli->out, CLI_BOLD "Tenant %s" CLI_PLAIN "\n", name);
	line(cli, "Display name", cli_scalar_at(cli, tenant, "spec.displayName"));
	line(cli, "Trust domain", domain[0] != '\0' ? domain : name);
	line(cli, "Namespaces",
	     cli_show_list(cli, shk_value_path(tenant, "status.namespaces"), ", "));
	line(cli, "Unguarded",
	     cli_show_list(cli, shk_value_path(tenant, "status.unguarded"), ", "));
	line(cli, "Isolation", cli_scalar_at(cli, tenant, "spec.isolation"));
	line(cli, "Pod isolation", cli_scalar_at(cli, tenant, "spec.podIsolation"));
	line(cli, "Max priority", cli_scalar_at(cli, tenant, "spec.maxPriority"));
	line(cli, "Weight", cli_scalar_at(cli, tenant, "spec.weight"));
	print_tenant_state(cli, name, tenant);
	print_budget(cli, tenant);
	print_unpriced(cli, tenant);
	exit = print_quota(cli, name);
	if (exit != CLI_OK)
		return exit;
	print_grants(cli, shk_value_path(tenant, "status.grants"));
	exit = print_subtenants(cli, name, shk_value_path(tenant, "spec.subtenants"));
	if (exit != CLI_OK)
		return exit;
	return print_pods(cli, "tenant", name);
}

/* --- pod -------------------------------------------------------------------------------------- */

static void print_place(struct cli *cli, const struct shk_value *alloc)
{
	heading(cli, "Allocation");
	line(cli, "Node", cli_scalar_at(cli, alloc, "node"));
	line(cli, "Holds", cli_show_resources(cli, shk_value_get(alloc, "resources")));
	line(cli, "Tenant", cli_scalar_at(cli, alloc, "tenant"));
	line(cli, "Subtenant", cli_scalar_at(cli, alloc, "subtenant"));
	line(cli, "Trust domain", cli_scalar_at(cli, alloc, "trustDomain"));
	line(cli, "Charged",
	     shk_arena_printf(&cli->arena, "%s GPUs, %s",
			      cli_scalar_at(cli, alloc, "charge.gpuEquivalents"),
			      cli_scalar_at(cli, alloc, "quotaClass")));
	line(cli, "Isolation", cli_scalar_at(cli, alloc, "isolation"));
	line(cli, "Since", cli_scalar_at(cli, alloc, "since"));
	line(cli, "Kept until", cli_scalar_at(cli, alloc, "until"));
}

/* Why it waits or is where it is, and what it holds there. */
static enum cli_exit describe_pod(struct cli *cli, const char *word)
{
	enum cli_exit exit = cli_explain_pod(cli);
	const char *namespace_;
	const char *name;
	const struct shk_value *list = NULL;
	const struct shk_value *items;

	if (exit != CLI_OK || (cli->format & CLI_STRUCTURED) ||
	    !cli_find_pod(cli, word, &namespace_, &name))
		return exit;
	exit = cli_get_list(cli,
			    shk_arena_printf(&cli->arena, CLI_API "/allocations?namespace=%s",
					     cli_escape(cli, namespace_)),
			    &list);
	items = shk_value_get(list, "items");
	for (size_t i = 0; i < shk_value_size(items); i++) {
		const struct shk_value *alloc = shk_value_at(items, i);

		if (shk_str_equals(shk_value_string_at(alloc, "name"), name))
			print_place(cli, alloc);
	}
	return exit;
}

/* --- the verb --------------------------------------------------------------------------------- */

static const struct {
	const char *kind;
	const char *plural;
	enum cli_exit (*describe)(struct cli *cli, const char *name);
} kinds[] = {
    {"node", "nodes", describe_node},
    {"tenant", "tenants", describe_tenant},
    {"pod", "pods", describe_pod},
};

static enum cli_exit run(struct cli *cli)
{
	const char *kind = cli->n_words > 0 ? cli->words[0] : "";

	for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
		if (!shk_str_equals(kind, kinds[i].kind) && !shk_str_equals(kind, kinds[i].plural))
			continue;
		if (cli->n_words != 2)
			return cli_usage("describe %s takes one name", kind);
		return kinds[i].describe(cli, cli->words[1]);
	}
	return cli_usage("expected `" CLI_NAME " describe node NAME`, `describe tenant NAME` or "
			 "`describe pod NAMESPACE/NAME`");
}

const struct cli_verb cli_verb_describe = {
    .name = "describe",
    .forms = "node|nodes tenant|tenants pod|pods",
    .arguments = "node|tenant NAME | pod NAMESPACE/NAME",
    .summary = "Show details of a node, tenant or pod",
    .examples = "describe node gpu-01\n"
		"describe tenant vision",
    .formats = CLI_TABLE | CLI_STRUCTURED,
    .uses_namespace = "pod|pods",
    .run = run,
};
