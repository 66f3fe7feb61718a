/* top.c - who is over, who is starved, who waits longest; and which nodes are full. */
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "shikiri/base/map.h"
#include "shikiri/base/sort.h"
#include "shikiri/wire/json.h"
#include "show.h"
#include "table.h"
#include "verbs.h"

#define BAR_CELLS 10
#define N(array)  (sizeof(array) / sizeof(array)[0])

static const struct cli_option options[] = {
    {"watch", 'w', NULL, "Refresh every two seconds", CLI_ALL, CLI_ONCE},
};

/* --- tables and JSON alike ---------------------------------------------------------------------
 */

/* Keys by column, with # before those of counts; NULL: for people only. */
static enum cli_exit print(struct cli *cli, const struct cli_table *table, const char *const *keys)
{
	struct shk_buf text = {0};
	struct shk_json json;

	if (!(cli->format & CLI_STRUCTURED)) {
		cli_table_print(cli, table);
		return CLI_OK;
	}
	shk_json_begin(&json, &text);
	shk_json_object(&json, NULL);
	shk_json_array(&json, "items");
	for (size_t i = 0; i < table->n_rows * table->n_columns; i++) {
		const char *key = keys[i % table->n_columns];
		const char *cell = table->cells[i];

		if (i % table->n_columns == 0)
			shk_json_object(&json, NULL);
		if (key && key[0] == '#')
			shk_json_raw(&json, key + 1, cell, strlen(cell));
		else if (key)
			shk_json_string(&json, key, cell);
		if ((i + 1) % table->n_columns == 0)
			shk_json_object_end(&json);
	}
	shk_json_array_end(&json);
	shk_json_object_end(&json);
	return cli_print_json(cli, &text);
}

/* --- tenants -----------------------------------------------------------------------------------
 */

/* Worst first. */
enum plight { STARVED, OVER, WAITS, BORROWS, WELL };

static const char *const plights[] = {"starved", "over ceiling", "waits", "borrows", ""};

struct standing {
	const char *name;
	const struct shk_value *tenant; /* NULL: none that we know */
	const struct shk_value *oldest; /* pod that has waited longest; NULL: none waits */
	size_t n_waiting;
	double unmapped; /* GPU-equivalents, where there is no document */
	enum plight plight;
};

static const char *since(const struct standing *standing)
{
	return shk_value_string_at(standing->oldest, "since");
}

static int compare_plights(const void *a, const void *b)
{
	const struct standing *left = a;
	const struct standing *right = b;
	int order = (int)left->plight - (int)right->plight;

	if (order == 0)
		order = strcmp(since(left), since(right));
	return order ? order : strcmp(left->name, right->name);
}

/* shikirid says a tenant's state. Other rows have no guarantee, so they neither starve nor borrow.
 */
static enum plight judge(const struct standing *standing)
{
	const char *state = shk_value_string(shk_value_path(standing->tenant, "status.state"));

	for (size_t i = 0; state && i < N(plights); i++) {
		if (shk_str_equals(state, plights[i]))
			return (enum plight)i;
	}
	if (shk_value_bool(shk_value_path(standing->tenant, "status.overCeiling"), false))
		return OVER;
	return standing->oldest ? WAITS : WELL;
}

/* The rows of a table, each under the name of its tenant or subtenant. */
struct standings {
	struct standing *items;
	size_t cap;
	struct shk_map index;
};

static struct standing *open_standing(struct cli *cli, struct standings *all, const char *name)
{
	size_t n = all->index.n;
	uint32_t at = shk_map_number(&all->index, name);

	if (at == n) {
		all->items =
		    shk_arena_grow(&cli->arena, all->items, n, &all->cap, sizeof *all->items);
		all->items[at].name = name;
	}
	return &all->items[at];
}

static void count_waiting(struct standing *standing, const struct shk_value *pod)
{
	standing->n_waiting++;
	if (!standing->oldest || strcmp(shk_value_string_at(pod, "since"), since(standing)) < 0)
		standing->oldest = pod;
}

/* Counts the Pending pods, and sorts the rows. */
static enum cli_exit stand(struct cli *cli, struct standings *all, const char *query,
			   bool by_subtenant)
{
	const struct shk_value *list = NULL;
	enum cli_exit exit =
	    cli_get_list(cli, shk_arena_printf(&cli->arena, CLI_API "/waiting%s", query), &list);
	const struct shk_value *waiting = shk_value_get(list, "items");

	for (size_t i = 0; i < shk_value_size(waiting); i++) {
		const struct shk_value *pod = shk_value_at(waiting, i);
		const char *name =
		    by_subtenant ? cli_show_tenant(cli, pod) : shk_value_string_at(pod, "tenant");

		/* As in shikiri_pending_pods: no scheduler tries to place a gated pod. */
		if (!shk_str_equals(shk_value_string_at(pod, "code"), "PodGated") &&
		    (!by_subtenant || shk_value_get(pod, "subtenant")))
			count_waiting(open_standing(cli, all, name), pod);
	}
	for (size_t i = 0; i < all->index.n; i++)
		all->items[i].plight = judge(&all->items[i]);
	shk_sort(all->items, all->index.n, all->index.n, sizeof *all->items, compare_plights);
	return exit;
}

/* Namespaces without a tenant are charged to a name that has no document. */
static enum cli_exit add_unmapped(struct cli *cli, struct standings *all)
{
	const char *name = shk_map_find(&all->index, "default", NULL) ? "_default" : "default";
	const struct shk_value *list = NULL;
	enum cli_exit exit = cli_get_list(
	    cli, shk_arena_printf(&cli->arena, CLI_API "/allocations?tenant=%s", name), &list);
	const struct shk_value *items = shk_value_get(list, "items");

	for (size_t i = 0; i < shk_value_size(items); i++)
		open_standing(cli, all, name)->unmapped += cli_show_number(
		    shk_value_path(shk_value_at(items, i), "charge.gpuEquivalents"));
	return exit;
}

static const struct cli_column tenant_columns[] = {
    {.title = "TENANT"},
    {.title = "STATE"},
    {.title = "GPUS", .right = true},
    {.title = "GUARANTEED", .right = true, .wide = true},
    {.title = "CEILING", .right = true, .wide = true},
    {.title = "", .picture = true},
    {.title = "WAITING", .right = true},
    {.title = "LONGEST", .right = true, .picture = true},
    {.title = "SINCE", .wide = true},
    {.title = "FOR"},
    {.title = "POD", .wide = true},
    {.title = "WEIGHT", .right = true, .wide = true},
    {.title = "SHARE", .right = true},
};

static const char *const tenant_keys[N(tenant_columns)] = {
    "tenant", "state", "gpuEquivalents", "guaranteed", "ceiling", NULL,    "#waiting",
    NULL,     "since", "code",           "pod",        "weight",  "share",
};

static void add_standing(struct cli *cli, struct cli_table *table, const struct standing *standing)
{
	const struct shk_value *used =
	    shk_value_path(standing->tenant, "status.used.gpuEquivalents");
	const struct shk_value *quota =
	    shk_value_path(standing->tenant, "status.limits.gpuEquivalents");
	const struct shk_value *total = shk_value_path(standing->tenant, "status.total");
	const struct shk_value *guaranteed = shk_value_get(total ? total : quota, "guaranteed");
	const struct shk_value *fair = shk_value_path(standing->tenant, "status.fairShare");
	const struct shk_value *pod = standing->oldest;
	const char *cells[] = {
	    standing->name,
	    plights[standing->plight],
	    standing->unmapped > 0 ? shk_arena_printf(&cli->arena, "%g", standing->unmapped)
				   : cli_scalar(cli, used),
	    cli_scalar(cli, guaranteed),
	    cli_scalar_at(cli, quota, "ceiling"),
	    cli_bar(cli, cli_show_number(used), cli_show_number(guaranteed),
		    cli_show_number(shk_value_get(quota, "ceiling")), BAR_CELLS),
	    shk_arena_printf(&cli->arena, "%zu", standing->n_waiting),
	    cli_show_age(cli, shk_value_get(pod, "since")),
	    cli_scalar_at(cli, pod, "since"),
	    cli_scalar_at(cli, pod, "code"),
	    pod ? cli_show_pod(cli, pod) : "",
	    cli_scalar_at(cli, fair, "weight"),
	    fair ? shk_arena_printf(&cli->arena, "%.2f",
				    cli_show_number(shk_value_get(fair, "share")))
		 : "",
	};

	cli_table_row(cli, table, cells[0], cells);
}

static enum cli_exit show_tenants(struct cli *cli)
{
	struct cli_table table = {
	    .kind = "tenant", .columns = tenant_columns, .n_columns = N(tenant_columns)};
	struct standings all = {.index.arena = &cli->arena};
	const struct shk_value *list = NULL;
	enum cli_exit exit = cli_get_list(cli, CLI_API "/tenants", &list);
	const struct shk_value *items = shk_value_get(list, "items");

	for (size_t i = 0; i < shk_value_size(items); i++) {
		const struct shk_value *tenant = shk_value_at(items, i);

		open_standing(cli, &all, shk_value_string_at(tenant, "metadata.name"))->tenant =
		    tenant;
	}
	if (exit == CLI_OK)
		exit = add_unmapped(cli, &all);
	if (exit == CLI_OK)
		exit = stand(cli, &all, "", false);
	if (exit != CLI_OK)
		return exit;
	for (size_t i = 0; i < all.index.n; i++)
		add_standing(cli, &table, &all.items[i]);
	return print(cli, &table, tenant_keys);
}

/* --- subtenants ------------------------------------------------------------------------------- */

static const struct cli_column subtenant_columns[] = {
    {.title = "SUBTENANT"},
    {.title = "STATE"},
    {.title = "GPUS", .right = true},
    {.title = "CEILING", .right = true},
    {.title = "BUDGET %", .right = true},
    {.title = "WAITING", .right = true},
    {.title = "FOR"},
    {.title = "WEIGHT", .right = true},
    {.title = "SHARE", .right = true},
};

static const char *const subtenant_keys[N(subtenant_columns)] = {
    "subtenant", "state", "gpuEquivalents", "ceiling", "budgetPercent",
    "#waiting",  "code",  "weight",         "share",
};

/* JSON and YAML keep the bare number. */
static const char *show_budget(struct cli *cli, const struct shk_value *item)
{
	const struct shk_value *hours = shk_value_path(item, "status.budget.gpuHours.percent");
	const struct shk_value *cost = shk_value_path(item, "status.budget.cost.percent");
	const char *percent =
	    cli_scalar(cli, shk_value_int(hours, -1) > shk_value_int(cost, -1) ? hours : cost);

	if (cost && shk_value_path(item, "status.unpricedModels") &&
	    !(cli->format & CLI_STRUCTURED))
		return shk_arena_printf(&cli->arena, "%s (price missing)", percent);
	return percent;
}

static void add_subtenant(struct cli *cli, struct cli_table *table, const struct standing *standing)
{
	const struct shk_value *item = standing->tenant;
	const char *cells[] = {
	    standing->name,
	    plights[standing->plight],
	    cli_scalar_at(cli, item, "status.used.gpuEquivalents"),
	    cli_scalar_at(cli, item, "spec.quota.gpuEquivalents.ceiling"),
	    show_budget(cli, item),
	    shk_arena_printf(&cli->arena, "%zu", standing->n_waiting),
	    cli_scalar_at(cli, standing->oldest, "code"),
	    cli_scalar_at(cli, item, "status.fairShare.weight"),
	    shk_arena_printf(&cli->arena, "%.2f",
			     cli_show_number(shk_value_path(item, "status.fairShare.share"))),
	};

	cli_table_row(cli, table, cells[0], cells);
}

enum cli_exit cli_top_subtenants(struct cli *cli, const char *tenant)
{
	struct cli_table table = {
	    .kind = "subtenant", .columns = subtenant_columns, .n_columns = N(subtenant_columns)};
	const char *query =
	    tenant ? shk_arena_printf(&cli->arena, "?tenant=%s", cli_escape(cli, tenant)) : "";
	struct standings all = {.index.arena = &cli->arena};
	const struct shk_value *list = NULL;
	enum cli_exit exit =
	    cli_get_list(cli, shk_arena_printf(&cli->arena, CLI_API "/subtenants%s", query), &list);
	const struct shk_value *items = shk_value_get(list, "items");

	for (size_t i = 0; i < shk_value_size(items); i++)
		open_standing(cli, &all, cli_show_tenant(cli, shk_value_at(items, i)))->tenant =
		    shk_value_at(items, i);
	if (exit == CLI_OK)
		exit = stand(cli, &all, query, true);
	if (exit != CLI_OK)
		return exit;
	cli_warn_if_empty(cli, list, tenant);
	for (size_t i = 0; i < all.index.n; i++)
		add_subtenant(cli, &table, &all.items[i]);
	return print(cli, &table, subtenant_keys);
}

static enum cli_exit show_subtenants(struct cli *cli)
{
	return cli_top_subtenants(cli, cli->n_words > 1 ? cli->words[1] : NULL);
}

/* --- nodes -------------------------------------------------------------------------------------
 */

struct load {
	const struct shk_value *node;
	int64_t used; /* cells of all pools */
	int64_t all;
};

static const struct cli_column node_columns[] = {
    {.title = "NODE"},
    {.title = "PRODUCT", .optional = 1},
    {.title = "KIND", .optional = 2},
    {.title = "USED %", .right = true},
    {.title = "", .picture = true},
    {.title = "STATE"},
};

static const char *const node_keys[N(node_columns)] = {"node",     "product", "kind",
						       "#percent", NULL,      "state"};

static int64_t percent(const struct load *load)
{
	return load->all > 0 ? load->used * 100 / load->all : 0;
}

static int compare_loads(const void *a, const void *b)
{
	const struct load *left = a;
	const struct load *right = b;
	int64_t more = percent(right) - percent(left);

	if (more != 0)
		return more > 0 ? 1 : -1;
	return strcmp(shk_value_string_at(left->node, "metadata.name"),
		      shk_value_string_at(right->node, "metadata.name"));
}

static struct load load_of(struct cli *cli, const struct shk_value *node)
{
	const struct shk_value *pools = shk_value_path(node, "status.pools");
	struct load load = {.node = node};

	for (size_t i = 0; i < shk_value_size(pools); i++) {
		const struct shk_value *pool = shk_value_at(pools, i);
		int64_t cells = (int64_t)cli_show_cells(cli, node, pool);

		load.used += cells * shk_value_int(shk_value_get(pool, "used"), 0);
		load.all += cells * shk_value_int(shk_value_get(pool, "allocatable"), 0);
	}
	return load;
}

static void add_load(struct cli *cli, struct cli_table *table, const struct load *load)
{
	const char *cells[] = {
	    cli_scalar_at(cli, load->node, "metadata.name"),
	    cli_show_product(cli, load->node),
	    cli_show_kinds(cli, load->node),
	    shk_arena_printf(&cli->arena, "%lld", (long long)percent(load)),
	    cli_bar(cli, (double)load->used, 0, (double)load->all, BAR_CELLS),
	    cli_show_state(cli, load->node),
	};

	cli_table_row(cli, table, cells[0], cells);
}

static enum cli_exit show_nodes(struct cli *cli)
{
	struct cli_table table = {
	    .kind = "node", .columns = node_columns, .n_columns = N(node_columns)};
	const struct shk_value *list = NULL;
	const struct shk_value *nodes;
	enum cli_exit exit = cli_get_list(cli, CLI_API "/nodes", &list);
	struct load *loads;
	size_t n;

	if (exit != CLI_OK)
		return exit;
	nodes = shk_value_get(list, "items");
	n = shk_value_size(nodes);
	loads = SHK_NEW_ARRAY(&cli->arena, n, struct load);
	for (size_t i = 0; i < n; i++)
		loads[i] = load_of(cli, shk_value_at(nodes, i));
	qsort(loads, n, sizeof *loads, compare_loads);
	for (size_t i = 0; i < n; i++) {
		if (cli_show_state(cli, loads[i].node)[0] != '\0') /* it has GPUs */
			add_load(cli, &table, &loads[i]);
	}
	return print(cli, &table, node_keys);
}

/* --- the verb ----------------------------------------------------------------------------------
 */

static enum cli_exit run(struct cli *cli)
{
	const char *what = cli->n_words > 0 ? cli->words[0] : "tenants";
	bool is_nodes = shk_str_equals(what, "nodes");

	if (cli->n_words == 1 && shk_str_equals(what, "pods"))
		return cli_watch(cli, cli_top_pods);
	if (cli->n_words <= 2 && shk_str_equals(what, "subtenants"))
		return cli_watch(cli, show_subtenants);
	if (cli->n_words > 1 || (!is_nodes && !shk_str_equals(what, "tenants")))
		return cli_usage("top shows tenants, subtenants, nodes or pods");
	return cli_watch(cli, is_nodes ? show_nodes : show_tenants);
}

const struct cli_verb cli_verb_top = {
    .name = "top",
    .forms = "tenants nodes pods subtenants",
    .arguments = "[tenants|nodes|pods] | subtenants [TENANT]",
    .summary = "Show GPU usage by tenant, subtenant or node, or measured activity by pod",
    .more = "Tenants that need attention come first. A tenant is starved if a Pending pod is "
	    "within its guarantee and lacks room.",
    .examples = "top\n"
		"top subtenants course\n"
		"top nodes --watch",
    .options = options,
    .n_options = N(options),
    .formats = CLI_TABLES | CLI_STRUCTURED,
    .uses_namespace = "pods",
    .run = run,
};
