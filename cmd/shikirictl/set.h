/* set.h - what the forms of set share. */
#ifndef SHIKIRICTL_SET_H
#define SHIKIRICTL_SET_H

#include <stdint.h>

#include "cli.h"

#define CEILING_FOLLOWS                                                                            \
	"note: the ceiling follows the guarantee; to let the tenant borrow, set a higher "         \
	"--ceiling"

/* A quota's own amount; what isn't stated counts as otherwise. */
int64_t cli_quota_amount(const struct shk_value *entry, const char *amount, int64_t otherwise);

/* Raises the quota for the time of --for or --until. */
enum cli_exit cli_set_grant(struct cli *cli, const char *tenant);

/* set_tenant.c: the other things that set sets. */
enum cli_exit cli_set_budget(struct cli *cli);
enum cli_exit cli_set_people(struct cli *cli);
enum cli_exit cli_set_weight(struct cli *cli);
enum cli_exit cli_set_subtenants(struct cli *cli);

#endif
