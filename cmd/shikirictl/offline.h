/* offline.h - snapshot files instead of a daemon. A dry run is the same core and the same report,
 * byte for byte but for its basis. */
#ifndef SHIKIRICTL_OFFLINE_H
#define SHIKIRICTL_OFFLINE_H

#include "cli.h"
#include "shikiri/core/policy.h"
#include "shikiri/core/view.h"
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/documents.h"

/* All files of --snapshot, of which there is at least one, merged into the zeroed cluster; it has
 * nodes afterwards. The policy is that of --policy, of a support bundle, or the built-in one. Says
 * on stderr what is wrong. */
enum cli_exit cli_read_snapshots(struct cli *cli, struct shk_cluster *cluster,
				 struct shk_policy *ret_policy);

/* The file of --policy, else the built-in one. Says on stderr what is wrong. */
enum cli_exit cli_read_policy(struct cli *cli, struct shk_policy *ret_policy);

/* The same as JSON, for a daemon. */
enum cli_exit cli_read_policy_text(struct cli *cli, struct shk_buf *ret_text);

/* All documents of a file, in cli's arena. Says on stderr what is wrong. */
enum cli_exit cli_read_documents(struct cli *cli, const char *path,
				 const struct shk_document **ret_documents, size_t *ret_n);

/* The cluster under --apply and the policy, in the arena of cli. A namespace without a tenant is
 * its own trust domain. Prints errors. */
enum cli_exit cli_offline_view(struct cli *cli, const struct shk_cluster *cluster,
			       const struct shk_policy *policy, const struct shk_view **ret_view);

/* --snapshot, --apply, --with and --policy of the command line, and what to dry-run. The report is
 * JSON. Says on stderr what is wrong. */
enum cli_exit cli_offline_dry_run(struct cli *cli, const struct shk_buf *manifests,
				  struct shk_buf *ret_report);

/* The items of GET /nodes, from --snapshot or else from shikirid. ret_view may be NULL, and gets
 * NULL without --snapshot. Prints errors. */
enum cli_exit cli_read_nodes(struct cli *cli, const struct shk_value **ret_nodes,
			     const struct shk_view **ret_view);
/* GET /repartitions for --snapshot, --apply and --policy. Prints errors. */
enum cli_exit cli_offline_repartitions(struct cli *cli, const struct shk_value **ret_list);

#endif
