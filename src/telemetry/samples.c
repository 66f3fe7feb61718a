#include "shikiri/telemetry/samples.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "anomalies.h"
#include "attribution.h"
#include "profiler.h"
#include "shikiri/telemetry/scraper.h"

#define SIMULATED_UUID "GPU-simulated"
#define DOUBTFUL_MS    INT64_C(120000) /* four of the exporter's default collection intervals */
#define FROZEN_MS      INT64_C(600000) /* no powered GPU's energy counter stands still so long */
#define SETTLED_MS     INT64_C(600000) /* a fault that is unreported this long is gone */
#define LATE_MS        INT64_C(5000)   /* by which a scrape may start late */
#define OUTAGE_MS      INT64_C(300000) /* failed scrapes do not interrupt a count for this long */

static int compare_uid(const void *uid, const void *pod)
{
	return strcmp(uid, ((const struct shk_pod_sample *)pod)->uid);
}

static const struct shk_pod_sample *find_pod(const struct shk_node_sample *node, const char *uid)
{
	if (!node || node->n_pods == 0)
		return NULL;
	return bsearch(uid, node->pods, node->n_pods, sizeof *node->pods, compare_uid);
}

static bool is_current(const struct shk_node_sample *sample, int64_t now_ms)
{
	return sample && !sample->error && now_ms <= sample->expires_ms;
}

const struct shk_node_sample *shk_samples_node(const struct shk_index *samples, const char *node)
{
	return (const struct shk_node_sample *)shk_index_get(samples, node);
}

const struct shk_pod_sample *shk_samples_pod(const struct shk_index *samples,
					     const struct shk_alloc *alloc, int64_t now_ms)
{
	static const struct shk_pod_sample unknown = {.activity = SHK_UNKNOWN,
						      .memory_mib = SHK_UNKNOWN};
	const struct shk_node_sample *node = shk_samples_node(samples, alloc->node);
	const struct shk_pod_sample *pod =
	    is_current(node, now_ms) ? find_pod(node, alloc->uid) : NULL;

	return pod ? pod : &unknown;
}

struct shk_gpu_findings shk_samples_findings(const struct shk_index *samples,
					     const struct shk_node_facts *node, int64_t now_ms,
					     struct shk_arena *arena)
{
	const struct shk_node_sample *sample = shk_samples_node(samples, node->name);
	struct shk_gpu_findings seen = {0};

	if (is_current(sample, now_ms) && shk_str_equals(sample->boot_id, node->boot_id))
		seen = sample->findings;
	seen.boot_id = node->boot_id;
	seen.faults = shk_gpu_faults_join(seen.faults, node->gpu_conditions, arena);
	return seen;
}

/* Whether what the exporter showed then continues now, although scrapes may have failed since. */
static bool is_recent(int64_t then_ms, const struct shk_sample_input *input)
{
	return input->now_ms - then_ms <= OUTAGE_MS + 2 * input->interval_ms;
}

/* --- health --- */

static void add_fault(struct shk_gpu_faults *faults, const struct shk_dcgm_device *gpu,
		      struct shk_gpu_fault fault, struct shk_arena *arena)
{
	fault.gpu = gpu->gpu;
	(void)snprintf(fault.subject, sizeof fault.subject, "%s", gpu->uuid);
	shk_gpu_faults_add(faults, &fault, arena);
}

static void add_hardware_faults(struct shk_gpu_faults *faults, const struct shk_dcgm_device *gpu,
				const struct shk_health_policy *policy, struct shk_arena *arena)
{
	int64_t n_errors = (int64_t)gpu->values[SHK_DCGM_DOUBLE_BIT];

	for (int xid = 1; xid <= SHK_XID_MAX; xid++) {
		if (gpu->xids[xid] && policy->xids[xid])
			add_fault(faults, gpu,
				  (struct shk_gpu_fault){.kind = SHK_GPU_FAULT_XID, .code = xid},
				  arena);
	}
	if (gpu->values[SHK_DCGM_REMAP_FAILED] > 0)
		add_fault(faults, gpu, (struct shk_gpu_fault){.kind = SHK_GPU_FAULT_ROW_REMAP},
			  arena);
	if (n_errors > 0)
		add_fault(
		    faults, gpu,
		    (struct shk_gpu_fault){.kind = SHK_GPU_FAULT_DOUBLE_BIT, .count = n_errors},
		    arena);
}

/* Whether the GPU has been hot for health.hotFor. */
static bool track_heat(const struct shk_sample_input *input, const struct shk_dcgm_device *gpu,
		       struct shk_node_sample *sample)
{
	const struct shk_health_policy *policy = &input->edition->view.policy->health;
	struct shk_gpu_history *history = &sample->gpus[gpu->gpu];

	if (gpu->values[SHK_DCGM_CELSIUS] < 0)
		return false;
	if (gpu->values[SHK_DCGM_CELSIUS] < (double)policy->max_celsius) {
		sample->findings.cool_gpus |= shk_dcgm_bit(gpu);
		history->hot_since_ms = 0;
		return false;
	}
	if (!history->hot_since_ms || !is_recent(history->hot_at_ms, input))
		history->hot_since_ms = input->now_ms;
	history->hot_at_ms = input->now_ms;
	return input->now_ms - history->hot_since_ms >= policy->hot_for_ms;
}

static void sample_health(const struct shk_sample_input *input,
			  const struct shk_node_sample *before, struct shk_node_sample *sample)
{
	const struct shk_health_policy *policy = &input->edition->view.policy->health;
	const struct shk_gpu_fault heat = {.kind = SHK_GPU_FAULT_HEAT, .code = policy->max_celsius};
	struct shk_gpu_faults faults = {0};
	bool has_xids = true;

	for (size_t i = 0; i < input->reading->n; i++) {
		const struct shk_dcgm_device *gpu = input->reading->devices[i];

		if (gpu->instance >= 0)
			continue;
		add_hardware_faults(&faults, gpu, policy, &sample->arena);
		has_xids = has_xids && gpu->values[SHK_DCGM_XID] >= 0;
		if (track_heat(input, gpu, sample))
			add_fault(&faults, gpu, heat, &sample->arena);
	}
	sample->findings.faults = faults.list;
	sample->findings_since_ms =
	    before && shk_gpu_faults_equal(before->findings.faults, faults.list)
		? before->findings_since_ms
		: input->now_ms;
	sample->findings.is_complete =
	    has_xids || input->now_ms - sample->findings_since_ms >= SETTLED_MS;
}

/* --- pods --- */

/* One pod between two consecutive scrapes. */
struct interval {
	const struct shk_sample_input *input;
	const struct shk_alloc *alloc;
	const struct shk_pod *pod;
	const struct shk_pod_sample *before; /* NULL after a gap */
	struct shk_pod_sample *after;
	uint32_t doubtful;
	int64_t ms;
};

void shk_samples_subject(const struct shk_pod *pod, char subject[SHK_SUBJECT_SIZE])
{
	const struct shk_owner *owner = &pod->owner;

	(void)snprintf(subject, SHK_SUBJECT_SIZE, "%s/%s", owner->kind ? owner->kind : "Pod",
		       owner->kind ? owner->name : pod->name);
}

static void count(const struct interval *interval, enum shk_activity_kind kind, int64_t ms,
		  double activity)
{
	const struct shk_alloc *alloc = interval->alloc;
	char subject[SHK_SUBJECT_SIZE];
	struct shk_activity row = {
	    .kind = kind,
	    .tenant = alloc->tenant,
	    .namespace_ = alloc->namespace_,
	    .model = alloc->model,
	    .profile = alloc->profile,
	    .subject = subject,
	    .peak_mib = interval->after->peak_mib,
	};

	if (kind == SHK_ACTIVITY_MEASURED)
		(void)snprintf(
		    subject, sizeof subject, "%s%s%s%s%s", shk_quota_class_name(alloc->quota_class),
		    alloc->node_pool ? "@" : "", alloc->node_pool ? alloc->node_pool : "",
		    alloc->subtenant ? "/" : "", alloc->subtenant ? alloc->subtenant : "");
	else
		shk_samples_subject(interval->pod, subject);
	shk_activity_charge(&row, &alloc->charge, ms, interval->input->now_s);
	if (activity > 0)
		row.active_us = (int64_t)((double)row.gpu_us * activity);
	shk_activities_add(interval->input->sums, &row);
}

static void track_idle(const struct interval *interval)
{
	const struct shk_sample_input *input = interval->input;
	const struct shk_band *band =
	    shk_tenancy_band(input->edition->view.tenancy, interval->alloc->priority);
	const struct shk_pod_sample *before = interval->before;
	struct shk_pod_sample *after = interval->after;

	after->quiet_since_s = input->now_s;
	if (before && before->quiet_since_s) {
		after->quiet_since_s = before->quiet_since_s;
		after->quiet_ms = before->quiet_ms + interval->ms;
	}
	after->exceeds_max_idle = band && band->reclaimable && *interval->alloc->domain &&
				  band->max_idle_ms > 0 && after->quiet_ms > band->max_idle_ms;
	after->is_idle = after->exceeds_max_idle ||
			 after->quiet_ms >= input->edition->view.policy->idle.after_ms;
	if (!before || !after->is_idle)
		return;
	count(interval, SHK_ACTIVITY_IDLE, before->is_idle ? interval->ms : after->quiet_ms,
	      after->activity);
	if (!after->exceeds_max_idle)
		return;
	after->warned_ms = before->warned_ms;
	if (!after->warned_ms && input->warn(input->context, interval->alloc, band))
		after->warned_ms = input->now_ms;
	else if (after->warned_ms &&
		 (input->now_ms - after->warned_ms) % SHK_WARN_AGAIN_MS < interval->ms)
		(void)input->warn(input->context, interval->alloc, band); /* only a reminder */
}

static void sample_pod(const struct interval *interval)
{
	const struct shk_sample_input *input = interval->input;
	const struct shk_attribution found =
	    shk_attribute(input->reading, interval->doubtful, input->node, interval->alloc);
	const struct shk_pod_sample *before = interval->before;
	struct shk_pod_sample *after = interval->after;

	after->is_simulated = input->reading->n > 0 &&
			      shk_str_starts(input->reading->devices[0]->uuid, SIMULATED_UUID);
	after->activity = found.activity;
	after->memory_mib = found.memory_mib;
	after->peak_mib =
	    before && before->peak_mib > found.memory_mib ? before->peak_mib : found.memory_mib;
	if (found.is_quiet)
		track_idle(interval);
	if (!before || before->activity < 0 || found.activity < 0)
		return;
	after->measured_ms = before->measured_ms + interval->ms;
	count(interval, SHK_ACTIVITY_MEASURED, interval->ms, found.activity);
	/* Quiet time may become idle time, so it adds only its memory peak. */
	if (found.n_devices == 1 && found.memory_mib >= 0 &&
	    after->measured_ms >= input->edition->view.policy->idle.after_ms)
		count(interval, SHK_ACTIVITY_SIZED, found.is_quiet ? 0 : interval->ms,
		      found.codec > found.activity ? found.codec : found.activity);
}

static void sample_pods(const struct shk_sample_input *input, const struct shk_node_sample *before,
			struct shk_node_sample *sample)
{
	sample->pods =
	    SHK_NEW_ARRAY(&sample->arena, input->node->n_residents, struct shk_pod_sample);
	for (size_t i = 0; i < input->node->n_residents; i++) {
		const struct shk_alloc *alloc = input->node->residents[i].alloc;
		const struct shk_pod_object *pod = shk_edition_pod(input->edition, alloc->uid);

		if (!pod || !shk_alloc_is_confirmed(alloc))
			continue;
		const struct interval interval = {
		    .input = input,
		    .alloc = alloc,
		    .pod = &pod->pod,
		    .before = find_pod(before, alloc->uid),
		    .after = &sample->pods[sample->n_pods++],
		    .doubtful = sample->doubtful,
		    .ms = before ? input->now_ms - before->at_ms : 0,
		};

		interval.after->uid = shk_arena_strdup(&sample->arena, alloc->uid);
		sample_pod(&interval);
	}
}

/* --- a node --- */

/* How long the GPU's energy counter or power draw has stood still; 0 if it has neither. */
static int64_t track_meter(const struct shk_dcgm_device *gpu, struct shk_node_sample *sample)
{
	struct shk_gpu_history *history = &sample->gpus[gpu->gpu];
	double energy = gpu->values[SHK_DCGM_MILLIJOULES];
	int64_t meter = (int64_t)(energy > 0 ? energy : gpu->values[SHK_DCGM_WATTS] * 1000);

	if (meter <= 0)
		return 0;
	if (meter != history->meter) {
		history->meter = meter;
		history->meter_since_ms = sample->at_ms;
	}
	return sample->at_ms - history->meter_since_ms;
}

/* An exporter that loses DCGM keeps serving its last values. They become doubtful before an idle
 * warning can lead to an eviction. Only energy proves a freeze, because power can be constant. */
static void detect_freeze(const struct shk_dcgm *reading, struct shk_node_sample *sample)
{
	int64_t least_ms = -1;

	for (size_t i = 0; i < reading->n; i++) {
		const struct shk_dcgm_device *gpu = reading->devices[i];
		int64_t still_ms = track_meter(gpu, sample);

		if (still_ms >= DOUBTFUL_MS)
			sample->doubtful |= shk_dcgm_bit(gpu);
		if (gpu->values[SHK_DCGM_MILLIJOULES] > 0 && (least_ms < 0 || still_ms < least_ms))
			least_ms = still_ms;
	}
	if (least_ms >= FROZEN_MS)
		sample->error = "the exporter's values are frozen";
}

static void free_sample(struct shk_object *object)
{
	shk_arena_fini(&((struct shk_node_sample *)object)->arena);
	free(object);
}

struct shk_node_sample *shk_node_sample_new(const struct shk_node_sample *before,
					    const struct shk_sample_input *input)
{
	struct shk_node_sample *sample = shk_object_alloc(sizeof *sample, free_sample);

	shk_arena_init(&sample->arena, 256 + 128 * input->node->n_residents);
	sample->node = shk_arena_strdup(&sample->arena, input->node->base->facts->name);
	sample->boot_id = shk_arena_strdup(&sample->arena, input->node->base->facts->boot_id);
	sample->error = shk_arena_strdup(&sample->arena, input->error);
	sample->at_ms = input->now_ms;
	sample->expires_ms = input->now_ms + input->interval_ms +
			     shk_scrape_timeout_ms(input->interval_ms) + LATE_MS;
	if (before && !shk_str_equals(before->boot_id, sample->boot_id))
		before = NULL;
	if (before)
		memcpy(sample->gpus, before->gpus, sizeof sample->gpus);
	if (!sample->error)
		detect_freeze(input->reading, sample);
	sample->answered_ms = sample->error && before ? before->answered_ms : input->now_ms;
	shk_anomalies_track(input, before && is_recent(before->answered_ms, input) ? before : NULL,
			    sample);
	if (sample->error)
		return sample;
	if (!is_current(before, input->now_ms))
		before = NULL;
	sample->doubtful |= shk_profiler_stuck_gpus(input->reading, input->node->base->product);
	sample_health(input, before, sample);
	sample_pods(input, before, sample);
	return sample;
}
