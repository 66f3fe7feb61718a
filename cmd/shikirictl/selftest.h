/* selftest.h - the parts of selftest: its plan, its objects, its checks and their results. */
#ifndef SHIKIRICTL_SELFTEST_H
#define SHIKIRICTL_SELFTEST_H

#include "doctor.h"

/* In the order in which they run. */
enum selftest_check {
	SELFTEST_DAEMON,
	SELFTEST_SCHEDULER,
	SELFTEST_SHARING,
	SELFTEST_ADMISSION,
	SELFTEST_CEILING,
	SELFTEST_DEVICES,
	SELFTEST_ISOLATION,
	SELFTEST_UNREQUESTED,
	SELFTEST_CLEANUP,
	SELFTEST_N_CHECKS,
};

enum selftest_result { SELFTEST_SKIPPED, SELFTEST_PASSED, SELFTEST_FAILED, SELFTEST_N_RESULTS };

/* Where the GPU pods run. */
struct selftest_plan {
	const struct shk_value *node; /* as in GET /nodes; NULL: there is no free GPU */
	const char *node_name;
	const char *resource;
	bool is_idle;   /* the node has no GPU pods */
	bool is_shared; /* the resource's devices are replicas */
	bool is_mig;
	bool is_disguised;
	bool is_tainted;  /* otherwise than GPU nodes usually are */
	int64_t n_second; /* the devices that the second pod requests */
	bool second_fits;
	const char *obstacle; /* why there is no node */
};

struct selftest_pod {
	const char *name;
	size_t tenant; /* 0 or 1 */
	int64_t n_devices;
	const char *runtime_class; /* NULL: that of --runtime-class */
	bool asks_for_all;         /* with NVIDIA_VISIBLE_DEVICES=all */
	bool is_exempt; /* Admission must not hide GPUs from it, so it runs in no tenant. */
	bool sets_node_name;
	bool uses_default_scheduler;
};

struct selftest {
	struct cli *cli;
	struct doctor doctor;
	const char *name;       /* of the PriorityClass, and of the exempt namespace */
	const char *tenants[2]; /* each is also a namespace and a trust domain */
	int64_t wait_ms;
	struct selftest_plan plan;
	bool has_run_pod;
	bool was_interrupted;
	struct {
		enum selftest_result result;
		const char *detail; /* NULL: it has no result yet */
		const char *fix;    /* or NULL */
	} checks[SELFTEST_N_CHECKS];
};

/* --- selftest.c ------------------------------------------------------------------------------ */

/* Records and prints a check's result. Returns whether it passed. */
bool selftest_note(struct selftest *test, enum selftest_check check, enum selftest_result result,
		   const char *fmt, ...) SHK_PRINTF(4, 5);
bool selftest_fail(struct selftest *test, enum selftest_check check, const char *detail,
		   const char *fix);
/* Skips the checks before `end` that have no result. */
void selftest_skip_until(struct selftest *test, enum selftest_check end, const char *why);
bool selftest_is_interrupted(void);

struct selftest_wait {
	int64_t deadline_ms;
	int pause_ms;
};

/* A wait of --wait, but at most most_ms. */
struct selftest_wait selftest_wait(const struct selftest *test, int64_t most_ms);
/* Pauses before the next attempt. false: the time is up, or the user has interrupted. */
bool selftest_retry(struct selftest_wait *wait);

/* --- selftest_plan.c: asks shikirid's dry runs, and changes nothing --------------------------- */

void selftest_make_plan(struct selftest *test);
/* Whether --node and --resource allow this device pool of the node. */
bool selftest_is_selected(const struct selftest *test, const struct shk_value *node,
			  const struct shk_value *pool);

/* --- selftest_objects.c ---------------------------------------------------------------------- */

const char *selftest_image(const struct selftest *test);
const char *selftest_namespace_of(const struct selftest *test, const struct selftest_pod *pod);
/* As JSON. */
const char *selftest_pod_manifest(struct selftest *test, const struct selftest_pod *pod);
/* The body of a dry run of the first pod, and of the second if it requests devices. */
const char *selftest_dry_run_request(struct selftest *test);
/* The tenants, their namespaces and what the pods need. Returns why it failed, or NULL. */
const char *selftest_create(struct selftest *test);
bool selftest_raise_ceiling(struct selftest *test);
/* Returns once they are gone; false if some may be left. */
bool selftest_delete_pods(struct selftest *test);
/* The check Cleanup: deletes whatever exists of the objects. */
void selftest_clean_up(struct selftest *test);

/* --- selftest_probe.c ------------------------------------------------------------------------ */

/* What a container found. */
struct selftest_probe {
	bool has_smi;       /* nvidia-smi exists */
	bool asks_for_all;  /* it has NVIDIA_VISIBLE_DEVICES=all, perhaps from its image */
	const char *model;  /* of the first GPU, as in a product label; or NULL */
	const char *other;  /* the first line that is no device, or "" */
	bool is_mig;        /* the UUIDs are those of MIG slices */
	const char **uuids; /* each once */
	size_t n_uuids;
	size_t n_device_files;
};

extern const char selftest_probe_script[];
/* false: the log is not complete yet. */
bool selftest_probe_read(const char *log, struct shk_arena *arena,
			 struct selftest_probe *ret_probe);

/* --- selftest_checks.c ----------------------------------------------------------------------- */

/* The checks that create nothing. false: shikirid does not work. */
bool selftest_check_installation(struct selftest *test);
/* The others but Cleanup, once the objects exist. */
void selftest_check_pods(struct selftest *test);

#endif
