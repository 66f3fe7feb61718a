#include "anomalies.h"

#include <string.h>

#include "attribution.h"
#include "shikiri/core/gpu_count.h"

/* How long activity may outlive its pod: four of the exporter's default collection intervals. */
#define OUTLIVES_MS INT64_C(120000)

/* Scrapes in a row that confirm each kind. */
static const int64_t needed_scrapes[SHK_ANOMALY_KIND_COUNT] = {
    [SHK_ANOMALY_SHARED] = 3, [SHK_ANOMALY_UNALLOCATED] = 5, [SHK_ANOMALY_MISSING] = 3};

struct survey {
	const struct shk_sample_input *input;
	const struct shk_node_sample *before;
	struct shk_node_sample *sample;
	struct shk_arena scratch;
	bool has_unlocated_pod; /* it may hold any device */
};

/* Under DRA, the exporter can name the pod of a slice on its whole GPU. */
static bool holds(const struct shk_alloc *alloc, const struct shk_dcgm_device *device)
{
	bool is_possible = device->instance >= 0;

	for (size_t i = 0; i < alloc->resources.n; i++) {
		enum shk_pool_kind kind = alloc->resources.items[i].kind;

		is_possible |= kind != SHK_POOL_MIG && kind != SHK_POOL_SHARED_MIG;
	}
	return is_possible && shk_attribution_holds(alloc, device);
}

static bool is_located(const struct shk_alloc *alloc, const struct shk_dcgm *reading)
{
	int64_t n_left = 0;

	for (size_t i = 0; i < alloc->resources.n; i++)
		n_left += alloc->resources.items[i].count;
	for (size_t i = 0; i < reading->n; i++)
		n_left -= holds(alloc, reading->devices[i]);
	return n_left <= 0;
}

static void append(struct shk_node_sample *sample, struct shk_anomaly anomaly)
{
	struct shk_anomalies *list = &sample->anomalies;

	anomaly.device = shk_arena_strdup(&sample->arena, anomaly.device);
	anomaly.pods = shk_arena_strdup(&sample->arena, anomaly.pods);
	list->items =
	    shk_arena_grow(&sample->arena, list->items, list->n, &list->cap, sizeof anomaly);
	list->items[list->n++] = anomaly;
}

/* Records what this scrape shows, and continues the count of the previous ones. */
static void observe(struct survey *survey, struct shk_anomaly anomaly)
{
	for (size_t i = 0; survey->before && i < survey->before->anomalies.n; i++) {
		const struct shk_anomaly *known = &survey->before->anomalies.items[i];

		if (known->kind == anomaly.kind && strcmp(known->device, anomaly.device) == 0) {
			anomaly.n_scrapes = known->n_scrapes;
			anomaly.told_ms = known->told_ms;
		}
	}
	if (++anomaly.n_scrapes == needed_scrapes[anomaly.kind] ||
	    (anomaly.told_ms && survey->input->now_ms - anomaly.told_ms >= SHK_WARN_AGAIN_MS))
		anomaly.told_ms = survey->input->now_ms;
	append(survey->sample, anomaly);
}

static const char *name_device(struct survey *survey, const struct shk_dcgm_device *device)
{
	if (device->instance < 0)
		return device->uuid;
	return shk_arena_printf(&survey->scratch, "%s/%lld", device->uuid,
				(long long)device->instance);
}

/* Infrastructure pods belong to no trust domain, and a label can outlive its pod. */
static bool is_tenant_pod(const struct shk_edition *edition, const struct shk_alloc *alloc)
{
	const struct shk_pod_object *pod = shk_edition_pod(edition, alloc->uid);

	return *alloc->domain && pod && shk_pod_is_placed(&pod->pod);
}

static void check_sharing(struct survey *survey, const struct shk_dcgm_device *device)
{
	const struct shk_node *node = survey->input->node;
	const struct shk_alloc *first = NULL;

	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;

		if (!holds(alloc, device) || !is_tenant_pod(survey->input->edition, alloc))
			continue;
		if (!first)
			first = alloc;
		if (strcmp(first->domain, alloc->domain) == 0)
			continue;
		const char *pods =
		    shk_arena_printf(&survey->scratch, "%s/%s, %s/%s", first->namespace_,
				     first->name, alloc->namespace_, alloc->name);

		observe(survey, (struct shk_anomaly){.kind = SHK_ANOMALY_SHARED,
						     .device = name_device(survey, device),
						     .pods = pods,
						     .count = 1});
		return;
	}
}

static bool may_be_held(const struct survey *survey, const struct shk_dcgm_device *device)
{
	const struct shk_node *node = survey->input->node;
	bool is_held = device->n_pods > 0 || survey->has_unlocated_pod;

	for (size_t i = 0; i < node->n_residents && !is_held; i++)
		is_held = holds(node->residents[i].alloc, device);
	return is_held;
}

/* A pod's activity can outlive it, so a device counts as held for a while longer. */
static bool was_held_lately(struct survey *survey, const struct shk_dcgm_device *device, size_t at)
{
	struct shk_device_history *history = &survey->sample->devices[at];

	*history = (struct shk_device_history){device->gpu, device->instance, 0};
	for (size_t i = 0; survey->before && i < survey->before->n_devices; i++) {
		const struct shk_device_history *known = &survey->before->devices[i];

		if (known->gpu == device->gpu && known->instance == device->instance)
			*history = *known;
	}
	if (may_be_held(survey, device))
		history->held_until_ms = survey->input->now_ms + OUTLIVES_MS;
	return survey->input->now_ms < history->held_until_ms;
}

static bool is_working(const struct survey *survey, const struct shk_dcgm_device *device)
{
	double below = (double)survey->input->edition->view.policy->idle.below_micro / 1e6;

	return !device->is_partitioned && !(survey->sample->doubtful & shk_dcgm_bit(device)) &&
	       (shk_dcgm_activity(device) >= below || device->values[SHK_DCGM_CODEC] >= below);
}

static void check_devices(struct survey *survey)
{
	const struct shk_dcgm *reading = survey->input->reading;
	const struct shk_node *node = survey->input->node;
	struct shk_node_sample *sample = survey->sample;

	for (size_t i = 0; i < node->n_residents; i++)
		survey->has_unlocated_pod |= !is_located(node->residents[i].alloc, reading);
	sample->n_devices = reading->n;
	sample->devices = SHK_NEW_ARRAY(&sample->arena, reading->n, struct shk_device_history);
	for (size_t i = 0; i < reading->n; i++) {
		const struct shk_dcgm_device *device = reading->devices[i];

		check_sharing(survey, device);
		if (!was_held_lately(survey, device, i) && is_working(survey, device))
			observe(survey, (struct shk_anomaly){.kind = SHK_ANOMALY_UNALLOCATED,
							     .device = name_device(survey, device),
							     .count = 1});
	}
}

static void check_count(struct survey *survey)
{
	const struct shk_sample_input *input = survey->input;
	const struct shk_view *view = &input->edition->view;
	int64_t n_missing =
	    shk_node_count_gpus(input->node->base, view->tenancy->documents, &survey->scratch);

	for (size_t i = 0; i < input->reading->n; i++)
		n_missing -= input->reading->devices[i]->instance < 0;
	if (n_missing > 0 && view->policy->health.action != SHK_HEALTH_OFF)
		observe(survey, (struct shk_anomaly){
				    .kind = SHK_ANOMALY_MISSING, .device = "", .count = n_missing});
}

static void carry_over(const struct shk_node_sample *before, struct shk_node_sample *sample)
{
	for (size_t i = 0; i < before->anomalies.n; i++)
		append(sample, before->anomalies.items[i]);
	sample->n_devices = before->n_devices;
	sample->devices =
	    SHK_NEW_ARRAY(&sample->arena, before->n_devices, struct shk_device_history);
	for (size_t i = 0; i < before->n_devices; i++)
		sample->devices[i] = before->devices[i];
}

void shk_anomalies_track(const struct shk_sample_input *input, const struct shk_node_sample *before,
			 struct shk_node_sample *sample)
{
	struct survey survey = {.input = input, .before = before, .sample = sample};

	if (sample->error && before)
		carry_over(before, sample);
	if (sample->error || input->node->base->n_pools == 0)
		return;
	check_devices(&survey);
	check_count(&survey);
	shk_arena_fini(&survey.scratch);
}
