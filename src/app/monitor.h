/* monitor.h - the thread that scrapes exporters, reviews GPU health and records activity.
 *
 * It also runs without exporters, for node conditions and unused free GPUs. */
#ifndef SHIKIRI_APP_MONITOR_H
#define SHIKIRI_APP_MONITOR_H

#include "feed.h"
#include "planner.h"
#include "shikiri/app/service.h"
#include "shikiri/state/loop.h"
#include "shikiri/telemetry/exporters.h"

#define SHK_NO_EXPORTER "no exporter" /* the error in such a GPU node's sample */

struct shk_monitor; /* opaque */

/* Adds the configured sources. */
enum shk_status shk_monitor_exporters(const struct shk_config *config,
				      struct shk_exporters *exporters,
				      struct shk_error *err) SHK_MUST_CHECK;

/* All are borrowed, and must outlive the monitor. */
struct shk_monitor_options {
	const struct shk_config *config; /* valid */
	struct shk_news *news;
	struct shk_loop *loop;
	struct shk_planner *planner;
	struct shk_feed *feed; /* NULL: the cluster is emulated */
	struct shk_kube *kube; /* likewise */
};

struct shk_monitor *shk_monitor_new(const struct shk_monitor_options *options);
void shk_monitor_free(struct shk_monitor *monitor); /* accepts NULL */
/* A snapshot (telemetry/samples.h), to be released with shk_index_fini. Any thread. */
void shk_monitor_samples(struct shk_monitor *monitor, struct shk_index *ret_samples);

#endif
