/* report.h - what the bill and the waste report share: their period, costs and warnings. */
#ifndef SHIKIRICTL_REPORT_H
#define SHIKIRICTL_REPORT_H

#include "table.h"

/* Gets the path with the period of --from, --to or --month, and the filters -n and --tenant. */
enum cli_exit cli_report_get(struct cli *cli, const char *path,
			     const struct shk_value **ret_report);
/* Returns the column for this report. Where prices are missing, people see no cost of 0. */
struct cli_column cli_report_column(const struct cli *cli, const struct shk_value *report,
				    struct cli_column column);
/* Says on stderr why the report may be wrong. */
void cli_report_warn(struct cli *cli, const struct shk_value *report);

#endif
