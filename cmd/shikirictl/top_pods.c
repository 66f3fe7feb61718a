/* top_pods.c - the measured GPU activity of each pod. */
#include <stdlib.h>

#include "shikiri/base/setting_names.h"

#include "client.h"
#include "show.h"
#include "table.h"
#include "verbs.h"

static const char *as_percent(struct cli *cli, const struct shk_value *value)
{
	const char *text = cli_scalar(cli, value);

	return *text ? shk_arena_printf(&cli->arena, "%.0f", 100 * strtod(text, NULL)) : "";
}

static const struct cli_column columns[] = {
    {.title = "NAMESPACE", .path = "namespace"},
    {.title = "NAME", .path = "name"},
    {.title = "TENANT", .path = "tenant", .wide = true},
    {.title = "NODE", .path = "node"},
    {.title = "GPU %", .path = "activity", .show = as_percent, .right = true},
    {.title = "MEMORY MIB", .path = "memoryUsedMiB", .right = true},
    {.title = "STATE", .path = "state"},
    {.title = "IDLE FOR", .path = "idleSince", .show = cli_show_age},
};

static void print(struct cli *cli, const struct shk_value *list)
{
	static const char *const states[] = {"idle", "active", "unknown"};
	struct cli_table table = {
	    .kind = "pod", .columns = columns, .n_columns = sizeof columns / sizeof columns[0]};
	size_t n_known = 0;
	size_t n;
	const struct shk_value **pods = cli_show_by_name(cli, list, &n);

	for (size_t state = 0; state < sizeof states / sizeof states[0]; state++) {
		n_known = table.n_rows;
		for (size_t i = 0; i < n; i++) {
			if (shk_str_equals(shk_value_string_at(pods[i], "state"), states[state]))
				cli_table_row(cli, &table, cli_scalar_at(cli, pods[i], "name"),
					      cli_table_cells(cli, &table, pods[i]));
		}
	}
	cli_table_print(cli, &table);
	if (n > 0 && n_known == 0)
		cli_say("no activity is known: that needs shikirid's " SHK_EXPORTERS_SETTING
			", an exporter that labels pods, and GPUs that are not shared");
}

enum cli_exit cli_top_pods(struct cli *cli)
{
	const char *namespace_ = cli_namespace_filter(cli);
	const char *path = CLI_API "/utilization";
	const struct shk_value *list = NULL;
	enum cli_exit exit;

	if (namespace_)
		path = shk_arena_printf(&cli->arena, "%s?namespace=%s", path,
					cli_escape(cli, namespace_));
	exit = cli_get_list(cli, path, &list);
	if (exit != CLI_OK)
		return exit;
	cli_warn_if_empty(cli, list, NULL);
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, list);
	else
		print(cli, list);
	return CLI_OK;
}
