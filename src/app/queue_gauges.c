#include "queue_gauges.h"

#include "shikiri/base/metrics.h"

struct longest_wait {
	const char *tenant;
	int64_t seconds[2]; /* by is_entitled */
};

/* The other entries need a change to their pods or to the cluster, not a turn. */
static bool waits_for_turn(const struct shk_entry *entry)
{
	return entry->state == SHK_ENTRY_BLOCKED || entry->state == SHK_ENTRY_BACKOFF ||
	       entry->state == SHK_ENTRY_TURN;
}

static const struct longest_wait *find_waits(const struct shk_pending_plan *plan, int64_t now_s,
					     struct shk_arena *arena, size_t *ret_n)
{
	struct longest_wait *waits = SHK_NEW_ARRAY(arena, plan->n_entries, struct longest_wait);
	struct shk_map index;

	shk_map_init(&index, arena, 0);
	for (size_t i = 0; i < plan->n_entries; i++) {
		const struct shk_entry *entry = plan->entries[i];
		uint32_t at;

		if (!waits_for_turn(entry))
			continue;
		at = shk_map_number(&index, entry->tenant);
		waits[at].tenant = entry->tenant;
		if (now_s - entry->since_s > waits[at].seconds[entry->is_entitled])
			waits[at].seconds[entry->is_entitled] = now_s - entry->since_s;
	}
	*ret_n = index.n;
	return waits;
}

static void render_waits(const struct shk_pending_plan *plan, int64_t now_s,
			 struct shk_arena *arena, struct shk_buf *out)
{
	static const char name[] = "shikiri_queue_wait_seconds";
	static const char *const classes[] = {"borrowed", "guaranteed"};
	struct shk_buf labels = {0};
	size_t n = 0;
	const struct longest_wait *waits = find_waits(plan, now_s, arena, &n);

	shk_metric_head(out, name, "gauge",
			"Longest current wait in the queue, by tenant and quota class.");
	for (size_t i = 0; i < n; i++) {
		for (size_t k = 0; k < 2; k++) {
			shk_buf_clear(&labels);
			shk_metric_label(&labels, "tenant", waits[i].tenant);
			shk_metric_label(&labels, "class", classes[k]);
			shk_metric_sample(out, name, labels.data, waits[i].seconds[k]);
		}
	}
	shk_buf_fini(&labels);
}

static void render_cost(const struct shk_pending_plan *plan, struct shk_buf *out)
{
	static const char bytes[] = "shikiri_queue_plan_bytes";
	static const char skipped[] = "shikiri_queue_skipped_entries";

	shk_metric_head(out, bytes, "gauge", "Peak memory taken to make the queue's latest plan.");
	shk_metric_sample(out, bytes, NULL, (int64_t)plan->n_bytes);
	shk_metric_head(out, skipped, "gauge",
			"Pods and pod groups that the latest plan left to a later one.");
	shk_metric_sample(out, skipped, NULL, plan->n_skipped);
}

void shk_queue_gauges_render(const struct shk_pending_plan *plan, int64_t now_s,
			     struct shk_arena *arena, struct shk_buf *out)
{
	static const char reserved[] = "shikiri_queue_reserved_gpus";
	static const char yielded[] = "shikiri_queue_yielded_gpus";
	static const char stalled[] = "shikiri_pod_groups_stalled";
	int64_t parts = 0;
	int64_t idle_parts = 0;
	int64_t yielded_parts = 0;
	int64_t n_stalled = 0;

	for (size_t i = 0; i < plan->n_entries; i++) {
		const struct shk_entry *entry = plan->entries[i];

		n_stalled += entry->is_stalled;
		if (entry->reservation.n == 0)
			continue;
		parts += entry->reservation.parts;
		idle_parts += entry->reservation.idle_parts;
		yielded_parts += entry->reservation.yielded_parts;
	}
	render_cost(plan, out);
	render_waits(plan, now_s, arena, out);
	shk_metric_head(out, reserved, "gauge", "GPU-equivalents under reservations, by state.");
	shk_metric_sample_parts(out, reserved, "state=\"idle\"", idle_parts);
	shk_metric_sample_parts(out, reserved, "state=\"used\"", parts - idle_parts);
	shk_metric_head(out, yielded, "gauge",
			"GPU-equivalents that borrowers leave free outside the reserved nodes.");
	shk_metric_sample_parts(out, yielded, NULL, yielded_parts);
	shk_metric_head(out, stalled, "gauge",
			"Pod groups that have been partly bound for queue.groupTimeout.");
	shk_metric_sample(out, stalled, NULL, n_stalled);
}
