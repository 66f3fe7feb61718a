#include "objects.h"
#include "shikiri/base/sort.h"
#include "show.h"
#include "style.h"
#include "table.h"
#include "verbs.h"

#define BAR_CELLS 20
#define N(array)  (sizeof(array) / sizeof(array)[0])
#define LISTINGS                                                                                   \
	"nodes, tenants, quotas, trust-domains, priority-bands, grants, node-facts, mig-pools, "   \
	"node-pools, allocations, "                                                                \
	"waiting or decisions"

static const struct cli_option options[] = {
    {"tenant", 0, "TENANT", "Filter allocations, waiting pods or decisions by tenant"},
    {"code", 0, "CODE", "Filter decisions by reason code"},
    {"node", 0, "NODE", "Filter allocations by node"},
    {"state", 0, "STATE", "Filter allocations by state: reserved, unknown, bound or foreign"},
    {"sort-by", 0, "COLUMN", "Sort rows by this column"},
    {"watch", 'w', NULL, "Refresh every two seconds"},
};

struct listing {
	const char *plural;
	const char *singular;
	const char *path;
	const char *one; /* path of one object, before and after its name; NULL: no such */
	const char *one_after;
	const struct cli_column *columns;
	size_t n_columns;
	void (*add)(struct cli *cli, struct cli_table *table, const struct shk_value *item);
};

static const char *name_of(struct cli *cli, const struct shk_value *item)
{
	return cli_scalar_at(cli, item, "metadata.name");
}

static const struct shk_value *unit_at(const struct shk_value *object, const char *section,
				       const char *unit)
{
	return shk_value_get(shk_value_get(object, section), unit);
}

/* --- nodes ----------------------------------------------------------------------------------- */

static const struct cli_column node_columns[] = {
    {.title = "NAME"},
    {.title = "PRODUCT"},
    {.title = "KIND"},
    {.title = "POOLS free/all"},
    {.title = "OWNER"},
    {.title = "STATE"},
    {.title = "STRATEGY", .wide = true},
    {.title = "DETAIL", .wide = true},
};

static const char *pools_of(struct cli *cli, const struct shk_value *node)
{
	const struct shk_value *pools = shk_value_path(node, "status.pools");
	const char *text = "";

	for (size_t i = 0; i < shk_value_size(pools); i++) {
		const struct shk_value *pool = shk_value_at(pools, i);

		if (!cli_show_has_pool(pool))
			continue;
		text =
		    shk_arena_printf(&cli->arena, "%s%s%s %s/%s", text, text[0] != '\0' ? ", " : "",
				     cli_show_pool(cli, pool), cli_scalar_at(cli, pool, "usable"),
				     cli_scalar_at(cli, pool, "allocatable"));
	}
	return text;
}

static void add_node(struct cli *cli, struct cli_table *table, const struct shk_value *node)
{
	size_t n_strands = shk_value_size(shk_value_path(node, "status.strands"));
	const char *state = cli_show_state(cli, node);

	if (n_strands > 0)
		state = shk_arena_printf(&cli->arena, "%s%s%zu stranded", state,
					 state[0] != '\0' ? ", " : "", n_strands);
	const char *cells[] = {
	    name_of(cli, node),
	    cli_show_product(cli, node),
	    cli_show_kinds(cli, node),
	    pools_of(cli, node),
	    cli_show_owners(cli, node),
	    state,
	    cli_scalar_at(cli, node, "status.strategy"),
	    cli_scalar_at(cli, node, "status.contradiction"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

/* --- quotas ---------------------------------------------------------------------------------- */

static const struct cli_column quota_columns[] = {
    {.title = "TENANT"},
    {.title = "UNIT"},
    {.title = "USED", .right = true},
    {.title = "GUARANTEED", .right = true},
    {.title = "CEILING", .right = true},
    {.title = "BORROWED", .right = true},
    {.title = "", .picture = true},
    {.title = "LENDABLE", .right = true, .wide = true},
    {.title = "LENT", .right = true, .wide = true},
    {.title = "DELIVERABLE", .right = true, .wide = true},
};

static void add_quota_unit(struct cli *cli, struct cli_table *table, const struct shk_value *quota,
			   const char *unit)
{
	const struct shk_value *spec = unit_at(quota, "spec", unit);
	const struct shk_value *status = unit_at(quota, "status", unit);
	const char *cells[] = {
	    name_of(cli, quota),
	    unit,
	    cli_scalar_at(cli, status, "used"),
	    cli_scalar_at(cli, status, "guaranteed"),
	    cli_scalar_at(cli, status, "ceiling"),
	    cli_scalar_at(cli, status, "borrowed"),
	    cli_bar(cli, cli_show_number(shk_value_get(status, "used")),
		    cli_show_number(shk_value_get(status, "guaranteed")),
		    cli_show_number(shk_value_get(status, "ceiling")), BAR_CELLS),
	    cli_scalar_at(cli, spec, "lendable"),
	    cli_scalar_at(cli, status, "lent"),
	    cli_scalar_at(cli, status, "deliverable"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

static void add_quota(struct cli *cli, struct cli_table *table, const struct shk_value *quota)
{
	const char *const *units;
	size_t n = shk_value_keys(shk_value_get(quota, "spec"), &cli->arena, &units);

	for (size_t i = 0; i < n; i++)
		add_quota_unit(cli, table, quota, units[i]);
}

/* --- tenants --------------------------------------------------------------------------------- */

static const struct cli_column tenant_columns[] = {
    {.title = "NAME"},
    {.title = "TRUST DOMAIN"},
    {.title = "NAMESPACES"},
    {.title = "GUARDED"},
    {.title = "PODS", .right = true},
    {.title = "GPUS", .right = true},
    {.title = "STATE"},
    {.title = "ISOLATION", .wide = true},
    {.title = "MAX PRIORITY", .wide = true, .right = true},
    {.title = "DISPLAY NAME", .wide = true},
};

/* Whether GPU pods of its namespaces have to come through us: all, none, or "1 of 2". */
static const char *guarded_of(struct cli *cli, const struct shk_value *tenant)
{
	size_t all = shk_value_size(shk_value_path(tenant, "status.namespaces"));
	size_t open = shk_value_size(shk_value_path(tenant, "status.unguarded"));

	if (open == 0)
		return all > 0 ? "yes" : "";
	return open == all ? "no" : shk_arena_printf(&cli->arena, "%zu of %zu", all - open, all);
}

static const char *tenant_state(const struct shk_value *tenant)
{
	if (shk_value_bool(shk_value_path(tenant, "spec.suspended"), false))
		return "suspended";
	if (shk_value_size(shk_value_path(tenant, "status.overCeiling")) > 0 ||
	    shk_value_bool(shk_value_path(tenant, "status.overCeiling"), false))
		return "over ceiling";
	return "active";
}

static void add_tenant(struct cli *cli, struct cli_table *table, const struct shk_value *tenant)
{
	const char *domain = cli_scalar_at(cli, tenant, "spec.trustDomain");
	const char *cells[] = {
	    name_of(cli, tenant),
	    domain[0] != '\0' ? domain : name_of(cli, tenant),
	    cli_show_list(cli, shk_value_path(tenant, "status.namespaces"), ","),
	    guarded_of(cli, tenant),
	    cli_scalar_at(cli, tenant, "status.allocations"),
	    cli_scalar_at(cli, tenant, "status.used.gpuEquivalents"),
	    tenant_state(tenant),
	    cli_scalar_at(cli, tenant, "spec.isolation"),
	    cli_scalar_at(cli, tenant, "spec.maxPriority"),
	    cli_scalar_at(cli, tenant, "spec.displayName"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

/* --- other documents ------------------------------------------------------------------------- */

static const struct cli_column domain_columns[] = {{.title = "NAME"}, {.title = "ISOLATION"}};

static void add_domain(struct cli *cli, struct cli_table *table, const struct shk_value *domain)
{
	const char *cells[] = {name_of(cli, domain), cli_scalar_at(cli, domain, "spec.isolation")};

	cli_table_row(cli, table, cells[0], cells);
}

static const struct cli_column band_columns[] = {
    {.title = "NAME"},       {.title = "FROM", .right = true}, {.title = "TO", .right = true},
    {.title = "MAY BORROW"}, {.title = "RECLAIMABLE"},         {.title = "PREEMPTS"},
    {.title = "MAX IDLE"},
};

/* What a document leaves out is true. */
static const char *unless_false(const struct shk_value *document, const char *dotted)
{
	return shk_value_bool(shk_value_path(document, dotted), true) ? "yes" : "no";
}

static void add_band(struct cli *cli, struct cli_table *table, const struct shk_value *band)
{
	const char *cells[] = {
	    name_of(cli, band),
	    cli_scalar_at(cli, band, "spec.minPriority"),
	    cli_scalar_at(cli, band, "spec.maxPriority"),
	    unless_false(band, "spec.mayBorrow"),
	    unless_false(band, "spec.reclaimable"),
	    cli_show_list(cli, shk_value_path(band, "spec.preempts"), ","),
	    cli_scalar_at(cli, band, "spec.maxIdle"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

static const struct cli_column grant_columns[] = {
    {.title = "NAME"},
    {.title = "TENANT"},
    {.title = "UNIT"},
    {.title = "GUARANTEED", .right = true},
    {.title = "CEILING", .right = true},
    {.title = "UNTIL"},
    {.title = "REASON"},
};

static void add_grant(struct cli *cli, struct cli_table *table, const struct shk_value *grant)
{
	const char *cells[] = {
	    name_of(cli, grant),
	    cli_scalar_at(cli, grant, "spec.tenant"),
	    cli_scalar_at(cli, grant, "spec.unit"),
	    cli_scalar_at(cli, grant, "spec.guaranteed"),
	    cli_scalar_at(cli, grant, "spec.ceiling"),
	    cli_scalar_at(cli, grant, "spec.until"),
	    cli_scalar_at(cli, grant, "spec.reason"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

static const struct cli_column facts_columns[] = {
    {.title = "NAME"},
    {.title = "PRODUCT"},
    {.title = "CARDS", .right = true},
    {.title = "SHARING"},
};

static void add_facts(struct cli *cli, struct cli_table *table, const struct shk_value *facts)
{
	const char *cells[] = {
	    name_of(cli, facts),
	    cli_scalar_at(cli, facts, "spec.product"),
	    cli_scalar_at(cli, facts, "spec.cards"),
	    cli_scalar_at(cli, facts, "spec.sharing"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

static const struct cli_column mig_pool_columns[] = {
    {.title = "NAME"},
    {.title = "LAYOUTS", .right = true},
    {.title = "MODE CHANGE"},
    {.title = "MIN DWELL"},
};

static void add_mig_pool(struct cli *cli, struct cli_table *table, const struct shk_value *pool)
{
	const char *cells[] = {
	    name_of(cli, pool),
	    shk_arena_printf(&cli->arena, "%zu",
			     shk_value_size(shk_value_path(pool, "spec.layouts"))),
	    cli_scalar_at(cli, pool, "spec.allowModeChange"),
	    cli_scalar_at(cli, pool, "spec.minDwell"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

static const struct cli_column node_pool_columns[] = {
    {.title = "NAME"},
    {.title = "TENANTS"},
    {.title = "SELECTOR"},
};

/* Expressions are shown as JSON. */
static const char *selector_text(struct cli *cli, const struct shk_value *selector)
{
	const struct shk_value *labels = shk_value_get(selector, "matchLabels");
	const struct shk_value *expressions = shk_value_get(selector, "matchExpressions");
	const char *const *keys;
	size_t n = shk_value_keys(labels, &cli->arena, &keys);
	struct shk_buf text = {0};
	const char *copy;

	for (size_t i = 0; i < n; i++)
		shk_buf_printf(&text, "%s%s=%s", i > 0 ? "," : "", keys[i],
			       cli_scalar(cli, shk_value_get(labels, keys[i])));
	if (shk_value_size(expressions) > 0) {
		shk_buf_puts(&text, n > 0 ? "," : "");
		shk_value_print(expressions, &text);
	}
	copy = shk_arena_strdup(&cli->arena, text.len > 0 ? text.data : "<all>");
	shk_buf_fini(&text);
	return copy;
}

static void add_node_pool(struct cli *cli, struct cli_table *table, const struct shk_value *pool)
{
	const struct shk_value *tenants = shk_value_path(pool, "spec.tenants");
	const char *cells[] = {name_of(cli, pool), "<all>",
			       selector_text(cli, shk_value_path(pool, "spec.nodeSelector"))};
	struct shk_buf names = {0};

	for (size_t i = 0; i < shk_value_size(tenants); i++)
		shk_buf_printf(&names, "%s%s", i > 0 ? "," : "",
			       cli_scalar(cli, shk_value_at(tenants, i)));
	if (names.len > 0)
		cells[1] = shk_arena_strdup(&cli->arena, names.data);
	shk_buf_fini(&names);
	cli_table_row(cli, table, cells[0], cells);
}

/* --- allocations ----------------------------------------------------------------------------- */

static const struct cli_column allocation_columns[] = {
    {.title = "NAMESPACE"},
    {.title = "NAME"},
    {.title = "TENANT"},
    {.title = "NODE"},
    {.title = "RESOURCES"},
    {.title = "CLASS"},
    {.title = "ISOLATION"},
    {.title = "STATE"},
    {.title = "UNTIL"},
    {.title = "TRUST DOMAIN", .wide = true},
    {.title = "GPUS", .wide = true, .right = true},
    {.title = "PRIORITY", .wide = true, .right = true},
    {.title = "AGE", .wide = true, .right = true},
    {.title = "UID", .wide = true},
    {.title = "DEVICES", .wide = true},
};

/* Those that DRA gave it. */
static const char *device_names(struct cli *cli, const struct shk_value *alloc)
{
	const struct shk_value *devices = shk_value_get(alloc, "devices");
	const char *text = "";

	for (size_t i = 0; i < shk_value_size(devices); i++)
		text = shk_arena_printf(&cli->arena, "%s%s%s", text, i > 0 ? "," : "",
					cli_scalar_at(cli, shk_value_at(devices, i), "name"));
	return text;
}

/* How long the place of a pod that vanished is kept. */
static const char *kept_until(struct cli *cli, const struct shk_value *alloc)
{
	const struct shk_value *until = shk_value_get(alloc, "until");

	return until && !shk_value_string(until) ? "node not Ready" : cli_scalar(cli, until);
}

static void add_allocation(struct cli *cli, struct cli_table *table, const struct shk_value *alloc)
{
	const char *cells[] = {
	    cli_scalar_at(cli, alloc, "namespace"),
	    cli_scalar_at(cli, alloc, "name"),
	    cli_scalar_at(cli, alloc, "tenant"),
	    cli_scalar_at(cli, alloc, "node"),
	    cli_show_resources(cli, shk_value_get(alloc, "resources")),
	    shk_value_get(alloc, "lost") ? "lost" : cli_scalar_at(cli, alloc, "quotaClass"),
	    cli_scalar_at(cli, alloc, "isolation"),
	    cli_scalar_at(cli, alloc, "state"),
	    kept_until(cli, alloc),
	    cli_scalar_at(cli, alloc, "trustDomain"),
	    cli_scalar_at(cli, alloc, "charge.gpuEquivalents"),
	    cli_scalar_at(cli, alloc, "priority"),
	    cli_show_age(cli, shk_value_get(alloc, "since")),
	    cli_scalar_at(cli, alloc, "uid"),
	    device_names(cli, alloc),
	};

	cli_table_row(cli, table, shk_arena_printf(&cli->arena, "%s/%s", cells[0], cells[1]),
		      cells);
}

/* --- pods that wait -------------------------------------------------------------------------- */

static const struct cli_column waiting_columns[] = {
    {.title = "NAMESPACE"},
    {.title = "NAME"},
    {.title = "TENANT"},
    {.title = "PRIORITY", .wide = true, .right = true},
    {.title = "CODE"},
    {.title = "AGE", .right = true},
    {.title = "POSITION", .right = true},
    {.title = "BEHIND"},
    {.title = "GROUP", .wide = true},
    {.title = "RESERVED", .wide = true},
    {.title = "WHY"},
};

static void add_waiting(struct cli *cli, struct cli_table *table, const struct shk_value *pod)
{
	const char *cells[] = {
	    cli_scalar_at(cli, pod, "namespace"),
	    cli_scalar_at(cli, pod, "name"),
	    cli_scalar_at(cli, pod, "tenant"),
	    cli_scalar_at(cli, pod, "priority"),
	    cli_scalar_at(cli, pod, "code"),
	    cli_show_age(cli, shk_value_get(pod, "since")),
	    cli_scalar_at(cli, pod, "position"),
	    cli_scalar_at(cli, pod, "behind"),
	    cli_scalar_at(cli, pod, "group"),
	    cli_show_list(cli, shk_value_get(pod, "reservedNodes"), ","),
	    cli_scalar_at(cli, pod, "headline"),
	};

	cli_table_row(cli, table, shk_arena_printf(&cli->arena, "%s/%s", cells[0], cells[1]),
		      cells);
}

/* Pods outside the queue come last. The members of a group share a position. */
static int by_position(const void *a, const void *b)
{
	const struct shk_value *x = *(const struct shk_value *const *)a;
	const struct shk_value *y = *(const struct shk_value *const *)b;
	int order = shk_compare(shk_value_int(shk_value_get(x, "position"), INT64_MAX),
				shk_value_int(shk_value_get(y, "position"), INT64_MAX));

	return order != 0 ? order : cli_show_compare_names(a, b);
}

/* --- decisions ------------------------------------------------------------------------------- */

static const struct cli_column decision_columns[] = {
    {.title = "ID"},
    {.title = "AGE", .right = true},
    {.title = "NAMESPACE"},
    {.title = "NAME"},
    {.title = "TENANT"},
    {.title = "PASSED", .right = true},
    {.title = "ASKED", .right = true, .wide = true},
    {.title = "ANSWER"},
    {.title = "POLICY", .wide = true},
    {.title = "UID", .wide = true},
};

/* The node that was the best, or why none was. */
static const char *answer_of(struct cli *cli, const struct shk_value *decision)
{
	const char *text = cli_scalar_at(cli, decision, "text");

	return *text ? text : cli_scalar_at(cli, decision, "node");
}

static void add_decision(struct cli *cli, struct cli_table *table, const struct shk_value *decision)
{
	const char *cells[] = {
	    cli_scalar_at(cli, decision, "id"),
	    cli_show_age(cli, shk_value_get(decision, "at")),
	    cli_scalar_at(cli, decision, "namespace"),
	    cli_scalar_at(cli, decision, "name"),
	    cli_scalar_at(cli, decision, "tenant"),
	    cli_scalar_at(cli, decision, "passed"),
	    cli_scalar_at(cli, decision, "asked"),
	    answer_of(cli, decision),
	    cli_scalar_at(cli, decision, "policy"),
	    cli_scalar_at(cli, decision, "uid"),
	};

	cli_table_row(cli, table, cells[0], cells);
}

/* --- the verb -------------------------------------------------------------------------------- */

static const struct listing listings[] = {
    {"nodes", "node", CLI_API "/nodes", CLI_API "/nodes/", "", node_columns, N(node_columns),
     add_node},
    {"tenants", "tenant", CLI_API "/tenants", CLI_API "/tenants/", "", tenant_columns,
     N(tenant_columns), add_tenant},
    {"quotas", "quota", CLI_API "/quotas", CLI_API "/tenants/", "/quota", quota_columns,
     N(quota_columns), add_quota},
    {"trust-domains", "trust-domain", CLI_API "/trust-domains", CLI_API "/trust-domains/", "",
     domain_columns, N(domain_columns), add_domain},
    {"priority-bands", "priority-band", CLI_API "/priority-bands", CLI_API "/priority-bands/", "",
     band_columns, N(band_columns), add_band},
    {"grants", "grant", CLI_API "/grants", CLI_API "/grants/", "", grant_columns, N(grant_columns),
     add_grant},
    {"node-facts", "node-facts", CLI_API "/node-facts", CLI_API "/node-facts/", "", facts_columns,
     N(facts_columns), add_facts},
    {"mig-pools", "mig-pool", CLI_API "/mig-pools", CLI_API "/mig-pools/", "", mig_pool_columns,
     N(mig_pool_columns), add_mig_pool},
    {"node-pools", "node-pool", CLI_API "/node-pools", CLI_API "/node-pools/", "",
     node_pool_columns, N(node_pool_columns), add_node_pool},
    {"allocations", "allocation", CLI_API "/allocations", CLI_API "/allocations/", "",
     allocation_columns, N(allocation_columns), add_allocation},
    {"waiting", "pod", CLI_API "/waiting", NULL, NULL, waiting_columns, N(waiting_columns),
     add_waiting},
    {"decisions", "decision", CLI_API "/decisions", CLI_API "/decisions/", "", decision_columns,
     N(decision_columns), add_decision},
};

static const struct listing *find_listing(const char *word)
{
	for (size_t i = 0; i < N(listings); i++) {
		if (shk_str_equals(word, listings[i].plural) ||
		    shk_str_equals(word, listings[i].singular))
			return &listings[i];
	}
	return NULL;
}

const char *cli_listing_at(size_t i, const char **ret_singular)
{
	if (i >= N(listings))
		return NULL;
	*ret_singular = listings[i].singular;
	return listings[i].plural;
}

static enum cli_exit unknown_listing(const char *word)
{
	const char *names[N(listings)];

	for (size_t i = 0; i < N(listings); i++)
		names[i] = listings[i].plural;

	const char *nearest = shk_str_nearest(word, names, N(listings));

	if (shk_str_equals(word, "pods"))
		return cli_usage("use `get allocations` for running GPU pods, or `get waiting` for "
				 "Pending ones");
	if (nearest)
		return cli_usage("can't get \"%s\"; did you mean %s?", word, nearest);
	return cli_usage("can't get \"%s\"; valid kinds are " LISTINGS, word);
}

static const char *add_query(struct cli *cli, const char *path, const char *key, const char *value)
{
	bool first = path[0] != '\0' && !shk_str_ends(path, "&");

	if (!value)
		return path;
	return shk_arena_printf(&cli->arena, "%s%s%s=%s&", path, first ? "?" : "", key,
				cli_escape(cli, value));
}

/* With what -n and our own options ask for. */
static const char *narrow_path(struct cli *cli, const char *path)
{
	const char *namespace_ =
	    cli_has(cli, "all-namespaces") ? NULL : cli_value(cli, "namespace");
	const char *query = add_query(cli, path, "namespace", namespace_);

	query = add_query(cli, query, "tenant", cli_value(cli, "tenant"));
	query = add_query(cli, query, "node", cli_value(cli, "node"));
	query = add_query(cli, query, "state", cli_value(cli, "state"));
	query = add_query(cli, query, "code", cli_value(cli, "code"));
	if (!shk_str_ends(query, "&"))
		return query;
	return shk_arena_strndup(&cli->arena, query, shk_sv(query).len - 1);
}

/* The API's order, except for allocations (by name) and Pending pods (by position). */
static void add_all(struct cli *cli, const struct listing *listing, struct cli_table *table,
		    const struct shk_value *answer)
{
	size_t n = 0;
	const struct shk_value **sorted = cli_show_by_name(cli, answer, &n);
	const struct shk_value *items = shk_value_get(answer, "items");
	bool is_sorted = listing->add == add_allocation || listing->add == add_waiting;

	if (listing->add == add_waiting)
		shk_sort(sorted, n, n, sizeof(const struct shk_value *), by_position);
	for (size_t i = 0; i < n; i++)
		listing->add(cli, table, is_sorted ? sorted[i] : shk_value_at(items, i));
}

static enum cli_exit print(struct cli *cli, const struct listing *listing,
			   const struct shk_value *answer, bool is_list)
{
	enum cli_exit exit = CLI_OK;
	struct cli_table table = {.kind = listing->singular,
				  .columns = listing->columns,
				  .n_columns = listing->n_columns};

	if (cli->format & CLI_STRUCTURED) {
		cli_print_value(cli, answer);
		return CLI_OK;
	}
	if (!is_list)
		listing->add(cli, &table, answer);
	if (is_list)
		add_all(cli, listing, &table, answer);
	if (cli_has(cli, "sort-by"))
		exit = cli_table_sort(cli, &table, cli_value(cli, "sort-by"));
	if (exit == CLI_OK)
		cli_table_print(cli, &table);
	return exit;
}

static enum cli_exit show(struct cli *cli)
{
	const struct shk_value *answer = NULL;
	enum cli_exit exit = CLI_OK;

	if (cli->n_words == 0)
		return cli_usage("get needs a kind: " LISTINGS);

	const struct listing *listing = find_listing(cli->words[0]);

	if (!listing)
		return unknown_listing(cli->words[0]);
	if (cli->n_words > 2)
		return cli_usage("get takes one name, not \"%s\" too", cli->words[2]);

	bool is_list = cli->n_words == 1;
	bool is_of_pods = listing->add == add_allocation || listing->add == add_waiting ||
			  listing->add == add_decision;

	if (!is_list && !listing->one)
		return cli_usage("get %s takes no name; use `%s explain pod` for one pod",
				 listing->plural, CLI_NAME);
	if ((cli_has(cli, "tenant") && !is_of_pods) ||
	    ((cli_has(cli, "node") || cli_has(cli, "state")) && listing->add != add_allocation))
		return cli_usage("--tenant, --node and --state filter allocations, not %s",
				 listing->plural);
	if (cli_has(cli, "code") && listing->add != add_decision)
		return cli_usage("--code filters decisions, not %s", listing->plural);
	if (is_list)
		exit = cli_get_list(
		    cli, is_of_pods ? narrow_path(cli, listing->path) : listing->path, &answer);
	else
		exit = cli_get(cli,
			       shk_arena_printf(&cli->arena, "%s%s%s", listing->one,
						cli_escape(cli, cli->words[1]), listing->one_after),
			       &answer);
	return exit == CLI_OK ? print(cli, listing, answer, is_list) : exit;
}

static enum cli_exit run(struct cli *cli)
{
	return cli_watch(cli, show);
}

const struct cli_verb cli_verb_get = {
    .name = "get",
    .arguments = "KIND [NAME]",
    .summary = "List nodes, allocations, quotas, documents, Pending pods or decisions",
    .more = "Kinds: " LISTINGS ". An allocation is named by its pod's UID. -n filters allocations, "
	    "waiting (Pending) pods and decisions by namespace.",
    .examples = "get quotas\n"
		"get waiting -n vision-train\n"
		"get allocations --node gpu-01 -o wide",
    .options = options,
    .n_options = N(options),
    .formats = CLI_TABLES | CLI_STRUCTURED,
    .run = run,
};
