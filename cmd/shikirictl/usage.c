#include <string.h>

#include "client.h"
#include "shikiri/base/hours.h"
#include "shikiri/base/units.h"
#include "show.h"
#include "table.h"
#include "verbs.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

static const struct cli_option options[] = {
    {"by", 0, "KEYS", "Keys: tenant, subtenant, namespace, model, profile, class, nodePool"},
    {"from", 0, "TIME", "Start date or time, inclusive. Default: the start of this month"},
    {"to", 0, "TIME", "End date or time, exclusive. Default: now"},
    {"month", 0, "MONTH", "Report one calendar month, such as 2026-12"},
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

/* A column for each key that was asked for, then the sums. */
static const struct cli_column columns[] = {
    {.title = "TENANT", .path = "tenant"},
    {.title = "SUBTENANT", .path = "subtenant"},
    {.title = "NAMESPACE", .path = "namespace"},
    {.title = "MODEL", .path = "model"},
    {.title = "PROFILE", .path = "profile"},
    {.title = "CLASS", .path = "class"},
    {.title = "NODE POOL", .path = "nodePool"},
    {.title = "GPU HOURS", .path = "gpuEquivalentHours", .right = true},
    {.title = "GIB HOURS", .path = "memoryGiBHours", .right = true},
    {.title = "COST", .path = "cost", .right = true},
    {.title = "WAITED", .path = "waitedHours", .right = true},
    {.title = "MOSTLY FOR", .path = "heldBy", .show = longest},
    {.title = "MEASURED", .path = "measuredGpuHours", .right = true},
    {.title = "ACTIVE", .path = "activeGpuHours", .right = true},
};

#define N_KEYS      7
#define N_TELEMETRY 2 /* the last columns, shown only if something was measured */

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

enum cli_exit cli_get_for_period(struct cli *cli, const char *path,
				 const struct shk_value **ret_answer)
{
	const char *from = cli_value(cli, "from");
	const char *to = cli_value(cli, "to");
	enum cli_exit exit = read_month(cli, &from, &to);

	path = with_parameter(cli, with_parameter(cli, path, "from", from), "to", to);
	if (!cli_has(cli, "all-namespaces"))
		path = with_parameter(cli, path, "namespace", cli_value(cli, "namespace"));
	return exit == CLI_OK ? cli_get(cli, path, ret_answer) : exit;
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

static void print(struct cli *cli, const char *by, const struct shk_value *answer)
{
	const struct shk_value *items = shk_value_get(answer, "items");
	const struct shk_value *unpriced = shk_value_get(answer, "unpricedModels");
	struct cli_column shown[N(columns)];
	struct cli_table table = {.kind = "usage", .columns = shown};
	size_t n =
	    N(columns) - (shk_value_path(answer, "total.measuredGpuHours") ? 0 : N_TELEMETRY);

	for (size_t i = 0; i < n; i++) {
		if (i >= N_KEYS || is_asked_for(by, columns[i].path) ||
		    (i == 0 && is_asked_for(by, "subtenant")))
			shown[table.n_columns++] = columns[i];
	}
	for (size_t i = 0; i < shk_value_size(items); i++)
		cli_table_add(cli, &table, shk_value_at(items, i));
	/* Programs add up by themselves. */
	if (shk_value_size(items) > 1 && cli->format & (CLI_TABLE | CLI_WIDE))
		cli_table_add(cli, &table, shk_value_get(answer, "total"));
	cli_table_print(cli, &table);
	if (shk_value_size(unpriced) > 0)
		cli_say("warning: COST leaves out GPUs that had no price in the policy's "
			"pricesPerHour: %s",
			cli_show_list(cli, unpriced, ", "));
}

static enum cli_exit run(struct cli *cli)
{
	const char *by = cli_has(cli, "by") ? cli_value(cli, "by") : "tenant";
	const struct shk_value *answer = NULL;
	enum cli_exit exit;

	if (cli->n_words > 0)
		return cli_usage("usage: unexpected argument \"%s\"; did you mean --by %s?",
				 cli->words[0], cli->words[0]);
	exit = cli_get_for_period(cli, with_parameter(cli, CLI_API "/usage", "by", by), &answer);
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
	"GPU HOURS counts GPU-equivalents, and GIB HOURS counts GPU memory. WAITED is the time in "
	"hours that pods were Pending. Tables end with a total; machine-readable formats omit it.",
    .examples = "usage --month 2026-12 --by tenant,model -o csv",
    .options = options,
    .n_options = N(options),
    .formats = (CLI_TABLES & ~CLI_NAMES) | CLI_STRUCTURED,
    .run = run,
};
