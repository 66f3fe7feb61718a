#include <string.h>

#include "client.h"
#include "shikiri/base/hours.h"
#include "shikiri/base/setting_names.h"
#include "shikiri/base/units.h"
#include "show.h"
#include "table.h"
#include "verbs.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

static const struct cli_option options[] = {
    {"by", 0, "KEYS", "Keys to group by, separated by commas", CLI_ALL, CLI_ONCE},
    {"tenant", 0, "TENANT", "Report only this tenant", CLI_ALL, CLI_ONCE},
    {"from", 0, "TIME", "Start date or time, inclusive. Default: the start of this month", CLI_ALL,
     CLI_ONCE},
    {"to", 0, "TIME", "End date or time, exclusive. Default: now", CLI_ALL, CLI_ONCE},
    {"month", 0, "MONTH", "Report one calendar month, such as 2026-12", CLI_ALL, CLI_ONCE},
};

/* The reason that most of the waiting was for. */
static const char *longest(struct cli *cli, const struct shk_value *held_by)
{
	const char *const *codes;
	size_t n = shk_value_keys(held_by, &cli->arena, &codes);
	const char *code = "";
	double most = 0;

	for (size_t i = 0; i < n; i++) {
		double hours = cli_show_number(shk_value_get(held_by, codes[i]));

		if (hours > most) {
			most = hours;
			code = codes[i];
		}
	}
	return code;
}

static const char *recorded(struct cli *cli, const struct shk_value *name)
{
	return shk_str_equals(shk_value_string(name), "") ? "(not recorded)"
							  : cli_scalar(cli, name);
}

/* The keys, the sums, and what only a pod has. */
static const struct cli_column columns[] = {
    {.title = "TENANT", .path = "tenant"},
    {.title = "SUBTENANT", .path = "subtenant"},
    {.title = "NAMESPACE", .path = "namespace"},
    {.title = "MODEL", .path = "model"},
    {.title = "PROFILE", .path = "profile"},
    {.title = "CLASS", .path = "class"},
    {.title = "NODE POOL", .path = "nodePool"},
    {.title = "WORKLOAD", .path = "workload", .show = recorded},
    {.title = "POD", .path = "pod", .show = recorded},
    {.title = "DAY", .path = "day"},
    {.title = "GPU HOURS", .path = "gpuEquivalentHours", .right = true},
    {.title = "GIB HOURS", .path = "memoryGiBHours", .right = true, .optional = 1},
    {.title = "COST", .path = "cost", .right = true},
    {.title = "WAITED", .path = "waitedHours", .right = true},
    {.title = "MOSTLY FOR", .path = "heldBy", .show = longest},
    {.title = "MEASURED", .path = "measuredGpuHours", .right = true},
    {.title = "ACTIVE", .path = "activeGpuHours", .right = true},
    {.title = "PENDING", .path = "pendingHours", .right = true},
    {.title = "START", .path = "start"},
    {.title = "END", .path = "end"},
    {.title = "COST/HOUR", .path = "costPerHour", .right = true},
};

#define N_KEYS           10
#define FIRST_POD_COLUMN (N(columns) - 3)

/* --month as a period. */
static enum cli_exit read_month(struct cli *cli, const char **from, const char **to)
{
	const char *month = cli_value(cli, "month");
	char text[32];
	int64_t at_s;

	if (!month)
		return CLI_OK;
	if (*from || *to)
		return cli_usage("--month cannot be combined with --from or --to");
	*from = shk_arena_printf(&cli->arena, "%s-01T00:00:00Z", month);
	if (!shk_time_parse(shk_sv(*from), &at_s))
		return cli_usage("--month %s isn't a month as in 2026-12", month);
	*to = shk_arena_strdup(&cli->arena,
			       shk_time_print(shk_period_month(at_s).to_s, text, sizeof text));
	return CLI_OK;
}

static const char *with_parameter(struct cli *cli, const char *path, const char *name,
				  const char *value)
{
	if (!value)
		return path;
	return shk_arena_printf(&cli->arena, "%s%c%s=%s", path, strchr(path, '?') ? '&' : '?', name,
				cli_escape(cli, value));
}

/* The report could otherwise pass for the sum of those namespaces. */
static void warn_of_dropped_namespaces(struct cli *cli)
{
	size_t n;
	const char **all = cli_values(cli, "namespace", &n);

	for (size_t i = 0; i + 1 < n; i++) {
		if (cli_is_scope(all[i]) && !shk_str_equals(all[i], all[n - 1]))
			cli_say("warning: --namespace %s had no effect, because only the last one "
				"counts",
				all[i]);
	}
}

enum cli_exit cli_get_for_period(struct cli *cli, const char *path,
				 const struct shk_value **ret_answer)
{
	const char *from = cli_value(cli, "from");
	const char *to = cli_value(cli, "to");
	enum cli_exit exit = read_month(cli, &from, &to);

	path = with_parameter(cli, with_parameter(cli, path, "from", from), "to", to);
	path = with_parameter(cli, path, "namespace", cli_namespace_filter(cli));
	warn_of_dropped_namespaces(cli);

	const struct cli_call call = {.method = "GET", .path = path, .is_long = true};

	if (exit == CLI_OK)
		exit = cli_request_value(cli, &call, ret_answer);
	if (exit == CLI_OK)
		cli_warn_if_empty(cli, *ret_answer, cli_value(cli, "tenant"));
	return exit;
}

static bool is_asked_for(const char *by, const char *key)
{
	size_t len = strlen(key);

	while (by) {
		if (strncmp(by, key, len) == 0 && (by[len] == ',' || by[len] == '\0'))
			return true;
		by = strchr(by, ',');
		by += by != NULL;
	}
	return false;
}

/* The daemon adds the keys without which a name is ambiguous. */
static bool is_implied(const char *by, const char *key)
{
	bool is_in_namespace = is_asked_for(by, "workload") || is_asked_for(by, "pod");

	if (strcmp(key, "tenant") == 0)
		return is_in_namespace || is_asked_for(by, "subtenant");
	return is_in_namespace && strcmp(key, "namespace") == 0;
}

static bool is_shown(const char *by, const struct shk_value *total, size_t column)
{
	const char *path = columns[column].path;

	if (column < N_KEYS)
		return is_asked_for(by, path) || is_implied(by, path);
	return column < FIRST_POD_COLUMN ? shk_value_get(total, path) != NULL
					 : is_asked_for(by, "pod");
}

static void warn_of_gaps(struct cli *cli, const struct shk_value *answer)
{
	const struct shk_value *gaps = shk_value_get(answer, "gaps");
	const struct shk_value *began = shk_value_get(answer, "ledgerBegan");

	if (began)
		cli_say("warning: the ledger began at %s, and has no earlier usage",
			cli_scalar(cli, began));
	for (size_t i = 0; i < shk_value_size(gaps); i++)
		cli_say("warning: shikirid did not record the cluster from %s to %s, so the bill "
			"may be too low or too high: deleted pods may lack hours, pods on nodes "
			"that were down are billed, and tenants and prices may be wrong. Use "
			"--from and --to to leave that time out",
			cli_scalar(cli, shk_value_get(shk_value_at(gaps, i), "from")),
			cli_scalar(cli, shk_value_get(shk_value_at(gaps, i), "to")));
}

static void warn(struct cli *cli, const struct shk_value *answer)
{
	const struct shk_value *unpriced = shk_value_get(answer, "unpricedModels");
	const struct shk_value *unrecorded = shk_value_get(answer, "unrecorded");
	const struct shk_value *hours = shk_value_get(answer, "unpricedGpuHours");
	const char *amount =
	    cli_show_number(hours) > 0
		? shk_arena_printf(&cli->arena, " (%s GPU hours)", cli_scalar(cli, hours))
		: "";

	warn_of_gaps(cli, answer);
	if (shk_value_size(unpriced) > 0 || *amount)
		cli_say("warning: COST leaves out GPUs that had no price in the policy's "
			"pricesPerHour: %s%s",
			shk_value_size(unpriced) > 0 ? cli_show_list(cli, unpriced, ", ")
						     : "unknown model",
			amount);
	if (shk_value_bool(shk_value_get(answer, "examplePrices"), false))
		cli_say("warning: COST uses the built-in example prices; prices in the "
			"policy's " SHK_PRICES_SETTING " apply from the moment that you set them");
	for (size_t i = 0; i < shk_value_size(unrecorded); i++) {
		const char *field = cli_scalar(cli, shk_value_at(unrecorded, i));

		if (strcmp(field, "pendingHours") == 0)
			cli_say("warning: PENDING leaves out pods that an earlier release bound");
		else
			cli_say(
			    "warning: compacted records, and those of earlier releases, name no %s",
			    field);
	}
}

/* One waiting time, with its unit. Other output keeps the columns that scripts know. */
static struct cli_column for_terminal(struct cli_column column)
{
	column.wide = strcmp(column.path, "waitedHours") == 0 ||
		      strcmp(column.path, "heldBy") == 0 || strcmp(column.path, "start") == 0 ||
		      strcmp(column.path, "end") == 0;
	if (strcmp(column.path, "pendingHours") == 0)
		column.title = "HOURS PENDING";
	return column;
}

static void print(struct cli *cli, const char *by, const struct shk_value *answer)
{
	const struct shk_value *items = shk_value_get(answer, "items");
	const struct shk_value *total = shk_value_get(answer, "total");
	struct cli_column shown[N(columns)];
	struct cli_table table = {.kind = "usage", .columns = shown};

	for (size_t i = 0; i < N(columns); i++) {
		if (is_shown(by, total, i))
			/* cppcheck-suppress unreadVariable ; The table points to it. */
			shown[table.n_columns++] = cli->is_narrow && cli->format == CLI_TABLE
						       ? for_terminal(columns[i])
						       : columns[i];
	}
	for (size_t i = 0; i < shk_value_size(items); i++)
		cli_table_add(cli, &table, shk_value_at(items, i));
	/* Programs add up by themselves. */
	if (shk_value_size(items) > 1 && cli->format & (CLI_TABLE | CLI_WIDE)) {
		const char **cells = cli_table_cells(cli, &table, total);

		cells[0] = "TOTAL";
		cli_table_row(cli, &table, cells[0], cells);
	}
	cli_table_print(cli, &table);
	warn(cli, answer);
}

static enum cli_exit run(struct cli *cli)
{
	const char *by = cli_has(cli, "by") ? cli_value(cli, "by") : "tenant";
	const char *path = with_parameter(cli, CLI_API "/usage", "by", by);
	const struct shk_value *answer = NULL;
	enum cli_exit exit;

	if (cli->n_words > 0)
		return cli_usage("usage: unexpected argument \"%s\"; did you mean --by %s?",
				 cli->words[0], cli->words[0]);
	exit = cli_get_for_period(
	    cli, with_parameter(cli, path, "tenant", cli_value(cli, "tenant")), &answer);
	if (exit != CLI_OK)
		return exit;
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, answer);
	else
		print(cli, by, answer);
	return CLI_OK;
}

const struct cli_verb cli_verb_usage = {
    .name = "usage",
    .arguments = "",
    .summary = "Report GPU hours, GiB hours and cost for a period",
    .more =
	"Keys: tenant, subtenant, namespace, workload, pod, day, model, profile, class, nodePool. "
	"GPU HOURS counts GPU-equivalents, and GIB HOURS counts GPU memory. PENDING is the "
	"hours from the creation of pods to their bind, and "
	"WAITED, which a terminal shows with -o wide, is the hours in which shikiri rejected them. "
	"A pod has its COST/HOUR, and its START and END, which a terminal shows with -o wide. "
	"Tables end with a total; "
	"machine-readable formats omit it.",
    .examples = "usage --month 2026-12 --by tenant,model -o csv\n"
		"usage --tenant vision --by workload",
    .options = options,
    .n_options = N(options),
    .formats = (CLI_TABLES & ~CLI_NAMES) | CLI_STRUCTURED,
    .uses_namespace = CLI_ALL,
    .run = run,
};
