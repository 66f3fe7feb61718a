/* samples.h - the latest telemetry of each node and its pods. No I/O and no clock.
 *
 * A sample is immutable, and carries forward what it needs from the one before. "samples" is an
 * index of them by node name. Instants in ms are of the boot clock. */
#ifndef SHIKIRI_TELEMETRY_SAMPLES_H
#define SHIKIRI_TELEMETRY_SAMPLES_H

#include "shikiri/core/activity.h"
#include "shikiri/core/gpu_health.h"
#include "shikiri/mirror/edition.h"
#include "shikiri/wire/dcgm.h"

#define SHK_WARN_AGAIN_MS INT64_C(3600000) /* the API server keeps events for an hour */

struct shk_pod_sample {
	const char *uid;
	double activity; /* these three may be SHK_UNKNOWN */
	int64_t memory_mib;
	int64_t peak_mib;
	int64_t measured_ms;   /* how long activity has been known without a gap */
	int64_t quiet_ms;      /* how long it has been below idle.below without a gap */
	int64_t quiet_since_s; /* wall clock; 0: not quiet */
	int64_t warned_ms;     /* when the pod was first warned in this idle period; 0: not yet */
	bool is_simulated;     /* by the demo's exporters */
	bool is_idle;
	bool exceeds_max_idle;
};

/* What is remembered of a GPU, also across failed scrapes. */
struct shk_gpu_history {
	int64_t meter; /* its energy counter or, without one, its power draw */
	int64_t meter_since_ms;
	int64_t hot_since_ms; /* 0: not hot */
	int64_t hot_at_ms;    /* the latest hot reading */
};

struct shk_device_history {
	int64_t gpu;
	int64_t instance;
	int64_t held_until_ms; /* until then, its activity may be a pod's */
};

enum shk_anomaly_kind {
	SHK_ANOMALY_SHARED,      /* pods of two trust domains hold one device */
	SHK_ANOMALY_UNALLOCATED, /* a device works, and no pod holds it */
	SHK_ANOMALY_MISSING,     /* the exporter lists fewer GPUs than the node has */
	SHK_ANOMALY_KIND_COUNT,
};

struct shk_anomaly {
	enum shk_anomaly_kind kind;
	const char *device; /* "UUID" or "UUID/MIG instance ID"; "" for the node */
	const char *pods;   /* two that share the device, or NULL. Not for tenants to see */
	int64_t count;      /* of missing GPUs; otherwise 1 */
	int64_t n_scrapes;  /* in a row that showed it */
	int64_t told_ms;    /* when it was confirmed, or last due as a reminder; 0: unconfirmed */
};

struct shk_anomalies {
	struct shk_anomaly *items;
	size_t n;
	size_t cap;
};

struct shk_node_sample {
	struct shk_object head;
	struct shk_arena arena;
	const char *node;
	const char *boot_id;
	int64_t at_ms;
	int64_t expires_ms;
	int64_t answered_ms; /* the last scrape without an error */
	struct shk_gpu_history gpus[SHK_DCGM_GPUS_MAX];
	struct shk_device_history *devices;
	size_t n_devices;
	struct shk_anomalies anomalies;
	const char *error;           /* if set, the fields below are empty */
	uint32_t doubtful;           /* a bit for each GPU whose values are frozen or stuck */
	struct shk_pod_sample *pods; /* sorted by uid */
	size_t n_pods;
	struct shk_gpu_findings findings;
	int64_t findings_since_ms;
};

struct shk_sample_input {
	const struct shk_edition *edition;
	const struct shk_node *node;
	const struct shk_dcgm *reading; /* unless error is set */
	const char *error;
	int64_t now_ms;
	int64_t now_s;
	int64_t interval_ms;
	struct shk_activities *sums; /* receives the time since the previous sample */
	/* Tells a pod that it exceeds maxIdle. After false, the next sample tries again. */
	bool (*warn)(void *context, const struct shk_alloc *alloc, const struct shk_band *band);
	void *context;
};

/* before may be NULL. */
struct shk_node_sample *shk_node_sample_new(const struct shk_node_sample *before,
					    const struct shk_sample_input *input);

/* The last one, however old, or NULL. */
const struct shk_node_sample *shk_samples_node(const struct shk_index *samples, const char *node);
/* Never NULL: a pod without a current sample is unknown. */
const struct shk_pod_sample *shk_samples_pod(const struct shk_index *samples,
					     const struct shk_alloc *alloc, int64_t now_ms);
#define SHK_SUBJECT_SIZE 320
/* Writes "Kind/name", under which the waste report has the pod's hours. */
void shk_samples_subject(const struct shk_pod *pod, char subject[SHK_SUBJECT_SIZE]);
/* From the node's conditions and its current sample. */
struct shk_gpu_findings shk_samples_findings(const struct shk_index *samples,
					     const struct shk_node_facts *node, int64_t now_ms,
					     struct shk_arena *arena);

#endif
