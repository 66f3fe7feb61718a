#include "shikiri/wire/dcgm.h"

#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/wire/prometheus.h"

#define MIB       1048576.0
#define MAX_MIB   (4 * MIB)
#define MAX_COUNT 1e9 /* DCGM's markers for a blank value start at 2^31 - 16 */

/* A value above max, after scaling, is impossible. */
static const struct metric {
	const char *name;
	enum shk_dcgm_field field;
	double unit;
	double max;
} metrics[] = {
    {"DCGM_FI_PROF_GR_ENGINE_ACTIVE", SHK_DCGM_ENGINE, 1, 1},
    {"DCGM_FI_PROF_GR_ENGINE_UTIL_RATIO", SHK_DCGM_ENGINE, 1, 1},
    {"DCGM_FI_DEV_GPU_UTIL", SHK_DCGM_UTILIZATION, 100, 1},
    {"DCGM_FI_DEV_GPU_UTIL_RATIO", SHK_DCGM_UTILIZATION, 1, 1},
    {"DCGM_FI_DEV_ENC_UTIL", SHK_DCGM_CODEC, 100, 1},
    {"DCGM_FI_DEV_ENC_UTIL_RATIO", SHK_DCGM_CODEC, 1, 1},
    {"DCGM_FI_DEV_DEC_UTIL", SHK_DCGM_CODEC, 100, 1},
    {"DCGM_FI_DEV_DEC_UTIL_RATIO", SHK_DCGM_CODEC, 1, 1},
    {"DCGM_FI_DEV_FB_USED", SHK_DCGM_MEMORY_MIB, 1, MAX_MIB},
    {"DCGM_FI_DEV_FB_USED_BYTES", SHK_DCGM_MEMORY_MIB, MIB, MAX_MIB},
    {"DCGM_FI_DEV_GPU_TEMP", SHK_DCGM_CELSIUS, 1, 150},
    {"DCGM_FI_DEV_GPU_TEMP_CELSIUS", SHK_DCGM_CELSIUS, 1, 150},
    {"DCGM_FI_DEV_POWER_USAGE", SHK_DCGM_WATTS, 1, 1e4},
    {"DCGM_FI_DEV_BOARD_POWER_WATTS", SHK_DCGM_WATTS, 1, 1e4},
    {"DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION", SHK_DCGM_MILLIJOULES, 1, 1e14},
    {"DCGM_FI_DEV_GPU_ENERGY_JOULES_TOTAL", SHK_DCGM_MILLIJOULES, 1e-3, 1e14},
    {"DCGM_FI_DEV_XID_ERRORS", SHK_DCGM_XID, 1, SHK_XID_MAX},
    {"DCGM_FI_DEV_XID_ERROR", SHK_DCGM_XID, 1, SHK_XID_MAX},
    {"DCGM_EXP_XID_ERRORS_COUNT", SHK_DCGM_XID_COUNT, 1, MAX_COUNT},
    {"DCGM_EXP_XID_ERRORS_TOTAL", SHK_DCGM_XID_COUNT, 1, MAX_COUNT},
    {"DCGM_FI_DEV_ROW_REMAP_FAILURE", SHK_DCGM_REMAP_FAILED, 1, 1},
    {"DCGM_FI_DEV_ROW_REMAP_FAILED", SHK_DCGM_REMAP_FAILED, 1, 1},
    {"DCGM_FI_DEV_ECC_DBE_VOL_TOTAL", SHK_DCGM_DOUBLE_BIT, 1, MAX_COUNT},
};

enum label {
	GPU,
	UUID,
	NAMESPACE,
	POD,
	OLD_UUID,
	OLD_NAMESPACE,
	OLD_POD,
	INSTANCE,
	PROFILE,
	XID,
	LABEL_COUNT
};

/* The first label of a name counts, because tenants' pod labels can follow the exporter's. */
static void read_labels(struct shk_sv rest, struct shk_sv labels[LABEL_COUNT])
{
	static const char *const names[LABEL_COUNT] = {
	    "gpu",           "UUID",     "namespace", "pod",           "uuid",
	    "pod_namespace", "pod_name", "GPU_I_ID",  "GPU_I_PROFILE", "xid"};
	struct shk_sv key;
	struct shk_sv value;

	while (shk_sample_next_label(&rest, &key, &value)) {
		for (int i = 0; i < LABEL_COUNT; i++) {
			if (key.data[0] == names[i][0] && !labels[i].data &&
			    shk_sv_is(key, names[i]))
				labels[i] = value;
		}
	}
	if (!labels[POD].data || (labels[OLD_POD].data && !labels[UUID].data)) {
		labels[NAMESPACE] = labels[OLD_NAMESPACE];
		labels[POD] = labels[OLD_POD];
	}
	if (!labels[UUID].data)
		labels[UUID] = labels[OLD_UUID];
}

/* NULL if there are too many. */
static struct shk_dcgm_device *find_or_add(struct shk_dcgm *reading, int64_t gpu, int64_t instance,
					   const struct shk_sv *labels)
{
	struct shk_dcgm_device *device;

	for (size_t i = 0; i < reading->n; i++) {
		if (reading->devices[i]->gpu == gpu && reading->devices[i]->instance == instance)
			return reading->devices[i];
	}
	if (reading->n == SHK_DCGM_DEVICES_MAX) {
		reading->is_truncated = true;
		return NULL;
	}
	device = reading->devices[reading->n++] = SHK_NEW(&reading->arena, struct shk_dcgm_device);
	device->gpu = gpu;
	device->instance = instance;
	device->uuid = shk_arena_strndup(&reading->arena, labels[UUID].data, labels[UUID].len);
	if (instance >= 0 && labels[PROFILE].len < sizeof device->profile)
		memcpy(device->profile, labels[PROFILE].data, labels[PROFILE].len);
	for (int i = 0; i < SHK_DCGM_FIELD_COUNT; i++)
		device->values[i] = SHK_UNKNOWN;
	return device;
}

static void add_pod(struct shk_arena *arena, struct shk_dcgm_device *device,
		    const struct shk_sv *labels)
{
	for (size_t i = 0; i < device->n_pods; i++) {
		if (shk_sv_is(labels[POD], device->pods[i].name) &&
		    shk_sv_is(labels[NAMESPACE], device->pods[i].namespace_))
			return;
	}
	if (device->n_pods == SHK_DCGM_PODS_MAX || !shk_name_is_label(labels[NAMESPACE]) ||
	    !shk_name_is_subdomain(labels[POD]))
		return;
	device->pods = shk_arena_grow(arena, device->pods, device->n_pods, &device->cap_pods,
				      sizeof *device->pods);
	device->pods[device->n_pods++] = (struct shk_dcgm_pod){
	    shk_arena_strndup(arena, labels[NAMESPACE].data, labels[NAMESPACE].len),
	    shk_arena_strndup(arena, labels[POD].data, labels[POD].len)};
}

/* Rows repeat per MIG instance, container and replica, so the largest value counts. */
static void add_value(struct shk_dcgm_device *device, const struct metric *metric, double value,
		      struct shk_sv xid_label)
{
	int64_t xid = 0;

	if (!(value >= 0 && value <= metric->max)) { /* NaN too */
		device->has_bad_load |=
		    metric->field == SHK_DCGM_CODEC ||
		    (metric->field == SHK_DCGM_UTILIZATION && device->instance < 0);
		return;
	}
	if (metric->field >= SHK_DCGM_XID && value > (double)(int64_t)value)
		return;
	if (value > device->values[metric->field])
		device->values[metric->field] = value > 0 ? value : 0;
	if (metric->field == SHK_DCGM_XID)
		device->xids[(size_t)value] = true;
	if (metric->field == SHK_DCGM_XID_COUNT && value > 0 &&
	    shk_quantity_integer(xid_label, &xid) && xid <= SHK_XID_MAX)
		device->xids[xid] = true;
}

static const struct metric *find_metric(struct shk_sv line)
{
	const char *brace = memchr(line.data, '{', line.len);

	for (size_t i = 0; brace && i < sizeof metrics / sizeof metrics[0]; i++) {
		if (shk_sv_is((struct shk_sv){line.data, (size_t)(brace - line.data)},
			      metrics[i].name))
			return &metrics[i];
	}
	return NULL;
}

/* "=" marks a node condition in the subject of a fault. */
static bool is_uuid(struct shk_sv text)
{
	return text.data && shk_name_is_uid(text) && !memchr(text.data, '=', text.len);
}

static void read_line(struct shk_dcgm *reading, struct shk_sv line)
{
	const struct metric *metric = find_metric(line);
	struct shk_sv labels[LABEL_COUNT] = {{0}};
	struct shk_dcgm_device *gpu;
	struct shk_dcgm_device *device;
	struct shk_sample sample;
	int64_t instance = -1;
	int64_t index;

	if (!metric)
		return;
	if (!shk_sample_read(line, &sample))
		sample.value = SHK_UNKNOWN;
	read_labels(sample.labels, labels);
	if (!is_uuid(labels[UUID]) || !shk_quantity_integer(labels[GPU], &index) ||
	    index >= SHK_DCGM_GPUS_MAX)
		return;
	if (labels[PROFILE].len > 0)
		(void)shk_quantity_integer(labels[INSTANCE], &instance); /* else a whole GPU */
	gpu = find_or_add(reading, index, -1, labels);
	device = find_or_add(reading, index, instance, labels);
	if (!gpu || !device)
		return;
	gpu->is_partitioned |= device != gpu;
	add_pod(&reading->arena, device, labels);
	add_value(metric->field >= SHK_DCGM_CELSIUS ? gpu : device, metric,
		  sample.value / metric->unit, labels[XID]);
}

void shk_dcgm_feed(struct shk_dcgm *reading, struct shk_sv bytes)
{
	while (bytes.len > 0 && !reading->is_truncated) {
		const char *end = memchr(bytes.data, '\n', bytes.len);
		size_t len = end ? (size_t)(end - bytes.data) : bytes.len;

		reading->is_truncated = reading->line.len + len > SHK_DCGM_LINE_MAX;
		if (reading->is_truncated)
			return;
		shk_buf_add(&reading->line, bytes.data, len);
		if (!end)
			return;
		shk_dcgm_end(reading);
		bytes = (struct shk_sv){end + 1, bytes.len - len - 1};
	}
}

void shk_dcgm_end(struct shk_dcgm *reading)
{
	if (reading->line.len > 0 && !reading->is_truncated)
		read_line(reading, (struct shk_sv){reading->line.data, reading->line.len});
	shk_buf_clear(&reading->line);
}

void shk_dcgm_fini(struct shk_dcgm *reading)
{
	shk_arena_fini(&reading->arena);
	shk_buf_fini(&reading->line);
	*reading = (struct shk_dcgm){.n = 0};
}

double shk_dcgm_activity(const struct shk_dcgm_device *device)
{
	double engine = device->values[SHK_DCGM_ENGINE];
	double utilization = device->values[SHK_DCGM_UTILIZATION];

	/* Under MIG, GPU_UTIL is a false 0. On a whole GPU, the engine field can be stuck at 0. */
	return engine > 0 || device->instance >= 0 || utilization < 0 ? engine : utilization;
}
