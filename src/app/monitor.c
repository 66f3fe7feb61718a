#include "monitor.h"

#include "health_review.h"
#include "idle_reclaim.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/log.h"
#include "shikiri/base/patrol.h"
#include "shikiri/base/units.h"
#include "shikiri/kube/leader.h"
#include "shikiri/telemetry/unused_gpus.h"
#include "shikiri/telemetry/samples.h"
#include "shikiri/telemetry/scraper.h"

#define TICK_MS     100
#define REVIEW_MS   1000
#define DISCOVER_MS 5000
#define FLUSH_ROWS  ((size_t)100) /* per transaction, so that binds do not queue behind it */

/* Activity on its way to the ledger. */
struct batch {
	struct shk_arena arena;
	struct shk_activities sums;
};

struct shk_monitor {
	struct shk_monitor_options options;
	struct shk_patrol *patrol;
	pthread_mutex_t lock;
	struct shk_index samples; /* changed only by the thread, under the lock */

	/* The thread's own. */
	struct shk_exporters exporters;
	struct shk_scraper *scraper; /* NULL without exporters */
	struct batch batches[2];
	int filling; /* the other batch is being flushed */
	int64_t discovered_ms;
	int64_t reviewed_ms;
	int64_t counted_ms;
};

enum shk_status shk_monitor_exporters(const struct shk_config *config,
				      struct shk_exporters *exporters, struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < config->dcgm_pods.n && !status; i++)
		status = shk_exporters_add_pods(exporters, config->dcgm_pods.items[i], err);
	for (size_t i = 0; i < config->dcgm_urls.n && !status; i++)
		status = shk_exporters_add_url(exporters, config->dcgm_urls.items[i], err);
	return status;
}

static bool warn_idle(void *context, const struct shk_alloc *alloc, const struct shk_band *band)
{
	const struct shk_monitor_options *options = context;
	struct shk_kube_request event = {.namespace_ = alloc->namespace_,
					 .name = alloc->name,
					 .uid = alloc->uid,
					 .reason = "GPUIdle",
					 .warning = true};
	struct shk_buf text = {0};
	char limit[32];
	bool is_sent;

	if (options->config->reclaim != SHK_RECLAIM_EVICT)
		return false;
	shk_buf_printf(
	    &text,
	    "the pod's GPUs have been idle for more than %s, the maxIdle of priority band %s: from "
	    "%d minutes after the first such warning, it is evicted if another pod needs them",
	    shk_duration_print(band->max_idle_ms, limit, sizeof limit), band->name,
	    SHK_IDLE_WARNING_MS / 60000);
	event.message = text.data;
	is_sent = !options->feed || shk_feed_event(options->feed, &event);
	if (is_sent)
		shk_log(SHK_LOG_INFO, "pod exceeds maxIdle", "namespace", alloc->namespace_, "pod",
			alloc->name, NULL);
	shk_buf_fini(&text);
	return is_sent;
}

/* Tenants may be able to read events, so only the log names pods. */
static void announce(const struct shk_monitor_options *options, const struct shk_node_facts *node,
		     const struct shk_anomaly *anomaly)
{
	static const struct {
		const char *reason;
		const char *text;
	} kinds[SHK_ANOMALY_KIND_COUNT] = {
	    [SHK_ANOMALY_SHARED] = {"GPUSharedAcrossDomains",
				    "pods of different trust domains share a GPU or MIG slice"},
	    [SHK_ANOMALY_UNALLOCATED] = {"GPUActiveWithoutPod",
					 "a GPU or MIG slice is active, but no pod holds it"},
	    [SHK_ANOMALY_MISSING] = {"GPUMissing",
				     "dcgm-exporter lists fewer GPUs than the node has"},
	};
	struct shk_kube_request event = {.is_about_node = true,
					 .namespace_ = "default",
					 .name = node->name,
					 .uid = node->uid,
					 .reason = kinds[anomaly->kind].reason,
					 .warning = true};
	const char *device = *anomaly->device ? anomaly->device : NULL;
	struct shk_buf text = {0};

	shk_log(SHK_LOG_WARN, kinds[anomaly->kind].text, "node", node->name, "device", device,
		"pods", anomaly->pods, NULL);
	shk_buf_printf(&text, "%s%s%s", kinds[anomaly->kind].text, device ? ": " : "",
		       anomaly->device);
	event.message = text.data;
	if (options->feed)
		(void)shk_feed_event(options->feed,
				     &event); /* the metric and the log say the same */
	shk_buf_fini(&text);
}

static void take_scrape(void *context, const char *node, const struct shk_dcgm *reading,
			const char *error)
{
	struct shk_monitor *monitor = context;
	struct shk_edition *edition = shk_loop_edition(monitor->options.loop);
	const struct shk_node_sample *before = shk_samples_node(&monitor->samples, node);
	const struct shk_sample_input input = {
	    .edition = edition,
	    .node = shk_view_node(&edition->view, node),
	    .reading = reading,
	    .error = error,
	    .now_ms = shk_clock_boot_ms(),
	    .now_s = shk_clock_wall_s(),
	    .interval_ms = monitor->options.config->dcgm_interval_ms,
	    .sums = &monitor->batches[monitor->filling].sums,
	    .warn = warn_idle,
	    .context = &monitor->options,
	};

	if (input.node) {
		struct shk_node_sample *sample = shk_node_sample_new(before, &input);

		if (reading && sample->error && !(before && before->error))
			shk_log(SHK_LOG_WARN, "cannot scrape dcgm-exporter", "node", node, "error",
				sample->error, NULL);
		for (size_t i = 0; i < sample->anomalies.n && !sample->error; i++) {
			if (sample->anomalies.items[i].told_ms == input.now_ms)
				announce(&monitor->options, input.node->base->facts,
					 &sample->anomalies.items[i]);
		}
		shk_lock(&monitor->lock);
		shk_index_put(&monitor->samples, sample->node, &sample->head);
		shk_unlock(&monitor->lock);
		shk_object_unref(&sample->head);
	}
	shk_edition_unref(edition);
}

static void discover(struct shk_monitor *monitor, const struct shk_edition *edition)
{
	struct shk_arena arena = {0};
	const char *const *urls = shk_exporters_find(&monitor->exporters, edition, &arena);
	struct shk_object **samples = shk_index_all(&monitor->samples, &arena);

	shk_scraper_retarget(monitor->scraper, edition->directory->names, urls,
			     edition->view.n_nodes);
	shk_lock(&monitor->lock);
	for (size_t i = monitor->samples.n; i > 0; i--) {
		const char *node = ((const struct shk_node_sample *)samples[i - 1])->node;

		if (!shk_view_node(&edition->view, node))
			(void)shk_index_remove(&monitor->samples, node);
	}
	shk_unlock(&monitor->lock);
	for (size_t i = 0; i < edition->view.n_nodes; i++) {
		if (!urls[i] && edition->view.nodes[i]->base->n_pools > 0)
			take_scrape(monitor, edition->directory->names[i], NULL, SHK_NO_EXPORTER);
	}
	shk_arena_fini(&arena);
}

/* Rows are lost if the ledger cannot be written. Their time then counts as not measured. */
static void flush(struct shk_monitor *monitor, struct shk_activities *sums, size_t max_rows)
{
	size_t n = sums->n < max_rows ? sums->n : max_rows;

	if (n == 0)
		return;
	struct shk_command *command = shk_command_new(SHK_COMMAND_ACTIVITY, NULL, NULL);
	struct shk_activity *rows = SHK_NEW_ARRAY(&command->arena, n, struct shk_activity);

	for (size_t i = 0; i < n; i++)
		rows[i] = shk_activity_copy(&sums->items[--sums->n], &command->arena);
	command->activity = (struct shk_activity_input){rows, n};
	shk_loop_submit(monitor->options.loop, command);
}

static void close_interval(struct shk_monitor *monitor, const struct shk_edition *edition,
			   int64_t ms)
{
	const struct shk_moment moment = {.now_s = shk_clock_wall_s()};
	struct batch *flushed = &monitor->batches[1 - monitor->filling];
	const struct shk_pending_plan *plan =
	    shk_planner_current(monitor->options.planner, edition);

	if (ms <= 2 * monitor->options.config->dcgm_interval_ms + REVIEW_MS) /* else a gap */
		shk_unused_gpus_count(edition, plan, &moment, ms,
				      &monitor->batches[monitor->filling].sums);
	shk_pending_plan_unref(plan);
	if (flushed->sums.n > 0)
		return;
	shk_arena_fini(&flushed->arena);
	shk_activities_init(&flushed->sums, &flushed->arena);
	monitor->filling = 1 - monitor->filling;
}

static void run_due(struct shk_monitor *monitor, const struct shk_edition *edition, int64_t now_ms)
{
	bool is_closing = now_ms - monitor->counted_ms >= monitor->options.config->dcgm_interval_ms;

	if (monitor->scraper && (is_closing || now_ms - monitor->discovered_ms >= DISCOVER_MS)) {
		discover(monitor, edition);
		monitor->discovered_ms = now_ms;
	}
	if (is_closing || now_ms - monitor->reviewed_ms >= REVIEW_MS) {
		struct shk_command *command = shk_health_review(edition, &monitor->samples, now_ms);

		if (command)
			shk_loop_submit(monitor->options.loop, command);
		monitor->reviewed_ms = now_ms;
	}
	if (is_closing) {
		close_interval(monitor, edition, now_ms - monitor->counted_ms);
		monitor->counted_ms = now_ms;
	}
	flush(monitor, &monitor->batches[1 - monitor->filling].sums, FLUSH_ROWS);
}

/* A standby scrapes nothing, and idle periods start again when it becomes the leader. */
static void reset(struct shk_monitor *monitor, int64_t now_ms)
{
	if (monitor->scraper)
		shk_scraper_retarget(monitor->scraper, NULL, NULL, 0);
	shk_lock(&monitor->lock);
	shk_index_fini(&monitor->samples);
	shk_unlock(&monitor->lock);
	for (int i = 0; i < 2; i++) {
		shk_arena_fini(&monitor->batches[i].arena);
		shk_activities_init(&monitor->batches[i].sums, &monitor->batches[i].arena);
	}
	monitor->discovered_ms = 0;
	monitor->counted_ms = now_ms;
}

static int64_t tick(void *context)
{
	struct shk_monitor *monitor = context;
	struct shk_edition *edition = shk_loop_edition(monitor->options.loop);
	int64_t now_ms = shk_clock_boot_ms();

	if (!edition->is_known)
		reset(monitor, now_ms);
	if (!shk_leader_why_paused(monitor->options.kube, &edition->view))
		run_due(monitor, edition, now_ms);
	shk_edition_unref(edition);
	if (monitor->scraper)
		shk_scraper_run(monitor->scraper, TICK_MS, take_scrape, monitor);
	return now_ms;
}

struct shk_monitor *shk_monitor_new(const struct shk_monitor_options *options)
{
	struct shk_monitor *monitor = calloc(1, sizeof *monitor);
	struct shk_error err;

	if (!monitor || pthread_mutex_init(&monitor->lock, NULL) != 0 ||
	    shk_monitor_exporters(options->config, &monitor->exporters, &err))
		abort();
	monitor->options = *options;
	reset(monitor, shk_clock_boot_ms());
	if (monitor->exporters.n > 0)
		monitor->scraper = shk_scraper_new(options->config->dcgm_interval_ms);
	monitor->patrol = shk_patrol_new("monitor", options->news, monitor->scraper ? 0 : REVIEW_MS,
					 tick, monitor);
	return monitor;
}

void shk_monitor_free(struct shk_monitor *monitor)
{
	if (!monitor)
		return;
	shk_patrol_free(monitor->patrol);
	for (int i = 0; i < 2; i++) {
		flush(monitor, &monitor->batches[i].sums, SIZE_MAX);
		shk_arena_fini(&monitor->batches[i].arena);
	}
	shk_scraper_free(monitor->scraper);
	shk_arena_fini(&monitor->exporters.arena);
	shk_index_fini(&monitor->samples);
	(void)pthread_mutex_destroy(&monitor->lock);
	free(monitor);
}

void shk_monitor_samples(struct shk_monitor *monitor, struct shk_index *ret_samples)
{
	shk_lock(&monitor->lock);
	shk_index_copy(ret_samples, &monitor->samples);
	shk_unlock(&monitor->lock);
}
