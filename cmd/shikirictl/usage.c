#include <string.h>

#include "client.h"
#include "report.h"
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
		const struct cli_column column = cli_report_column(cli, answer, columns[i]);

		if (is_shown(by, total, i))
			/* cppcheck-suppress unreadVariable ; The table points to it. */
			shown[table.n_columns++] = cli->is_narrow && cli->format == CLI_TABLE
						       ? for_terminal(column)
						       : column;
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
	cli_report_warn(cli, answer);
}

static enum cli_exit run(struct cli *cli)
{
	const char *by = cli_has(cli, "by") ? cli_value(cli, "by") : "tenant";
	const char *path =
	    shk_arena_printf(&cli->arena, CLI_API "/usage?by=%s", cli_escape(cli, by));
	const struct shk_value *answer = NULL;
	enum cli_exit exit;

	if (cli->n_words > 0)
		return cli_usage("usage: unexpected argument \"%s\"; did you mean --by %s?",
				 cli->words[0], cli->words[0]);
	exit = cli_report_get(cli, path, &answer);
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
