#include "report.h"

#include <string.h>

#include "client.h"
#include "shikiri/base/hours.h"
#include "shikiri/base/setting_names.h"
#include "shikiri/base/units.h"
#include "show.h"
#include "verbs.h"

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

enum cli_exit cli_report_get(struct cli *cli, const char *path, const struct shk_value **ret_report)
{
	const char *from = cli_value(cli, "from");
	const char *to = cli_value(cli, "to");
	enum cli_exit exit = read_month(cli, &from, &to);

	path = with_parameter(cli, path, "tenant", cli_value(cli, "tenant"));
	path = with_parameter(cli, with_parameter(cli, path, "from", from), "to", to);
	path = with_parameter(cli, path, "namespace", cli_namespace_filter(cli));
	warn_of_dropped_namespaces(cli);

	const struct cli_call call = {.method = "GET", .path = path, .is_long = true};

	if (exit == CLI_OK)
		exit = cli_request_value(cli, &call, ret_report);
	if (exit == CLI_OK)
		cli_warn_if_empty(cli, *ret_report, cli_value(cli, "tenant"));
	return exit;
}

static bool lacks_prices(const struct shk_value *report)
{
	return shk_value_size(shk_value_get(report, "unpricedModels")) > 0 ||
	       cli_show_number(shk_value_get(report, "unpricedGpuHours")) > 0;
}

static const char *unless_zero(struct cli *cli, const struct shk_value *cost)
{
	return cli_show_number(cost) > 0 ? cli_scalar(cli, cost) : "";
}

/* CSV keeps the API's numbers, because programs add them up. */
struct cli_column cli_report_column(const struct cli *cli, const struct shk_value *report,
				    struct cli_column column)
{
	if (shk_str_starts(column.path, "cost") && cli->format != CLI_CSV && lacks_prices(report))
		column.show = unless_zero;
	return column;
}

static void warn_of_gaps(struct cli *cli, const struct shk_value *report)
{
	const struct shk_value *gaps = shk_value_get(report, "gaps");
	const struct shk_value *began = shk_value_get(report, "ledgerBegan");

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

void cli_report_warn(struct cli *cli, const struct shk_value *report)
{
	const struct shk_value *unpriced = shk_value_get(report, "unpricedModels");
	const struct shk_value *unrecorded = shk_value_get(report, "unrecorded");
	const struct shk_value *hours = shk_value_get(report, "unpricedGpuHours");
	const char *amount =
	    cli_show_number(hours) > 0
		? shk_arena_printf(&cli->arena, " (%s GPU hours)", cli_scalar(cli, hours))
		: "";

	warn_of_gaps(cli, report);
	if (lacks_prices(report))
		cli_say("warning: COST leaves out GPUs that had no price in the policy's "
			"pricesPerHour: %s%s",
			shk_value_size(unpriced) > 0 ? cli_show_list(cli, unpriced, ", ")
						     : "unknown model",
			amount);
	if (shk_value_bool(shk_value_get(report, "examplePrices"), false))
		cli_say(
		    "warning: COST includes hours at the built-in example prices; prices in the "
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
