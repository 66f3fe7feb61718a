#include "shikiri/core/model.h"

#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/base/units.h"
#include "shikiri/core/charge.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

const char *const shk_unit_names[SHK_UNIT_COUNT] = {
    [SHK_UNIT_GPU_EQUIVALENTS] = "gpuEquivalents",
    [SHK_UNIT_COMPUTE_SLICES] = "computeSlices",
    [SHK_UNIT_MEMORY_GIB] = "memoryGiB",
    [SHK_UNIT_COST_PER_HOUR] = "costPerHour",
};

static const char *const level_names[] = {"", "mig", "card", "node"};
static const char *const isolation_names[] = {"", "shared", "mps", "mig", "card", "node"};
static const char *const kind_names[] = {"unknown", "card", "mig", "shared", "shared-mig", "none"};
static const char *const class_names[] = {"", "guaranteed", "borrowed"};
static const char *const phase_names[] = {"", "Pending", "Running", "Succeeded", "Failed"};
static const char *const state_names[] = {"", "reserved", "unknown", "bound", "foreign"};

static const char *name_of(const char *const *names, size_t n, unsigned value)
{
	return value < n ? names[value] : "";
}

/* Index of text among names, or 0, which always stands for "no such word". */
static unsigned parse_name(const char *const *names, size_t n, const char *text)
{
	for (size_t i = 1; i < n; i++) {
		if (shk_str_equals(names[i], text))
			return (unsigned)i;
	}
	return 0;
}

const char *shk_level_name(enum shk_level level)
{
	return name_of(level_names, COUNT(level_names), level);
}

const char *shk_isolation_class_name(enum shk_isolation_class isolation)
{
	return name_of(isolation_names, COUNT(isolation_names), isolation);
}

const char *shk_pool_kind_name(enum shk_pool_kind kind)
{
	return name_of(kind_names, COUNT(kind_names), kind);
}

const char *shk_quota_class_name(enum shk_quota_class quota_class)
{
	return name_of(class_names, COUNT(class_names), quota_class);
}

const char *shk_alloc_state_name(enum shk_alloc_state state)
{
	return name_of(state_names, COUNT(state_names), state);
}

enum shk_level shk_level_parse(const char *text)
{
	unsigned level = parse_name(level_names, COUNT(level_names), text);

	if (!text)
		return SHK_LEVEL_NONE;
	return level ? (enum shk_level)level : SHK_LEVEL_INVALID;
}

enum shk_isolation_class shk_isolation_class_parse(const char *text)
{
	return (enum shk_isolation_class)parse_name(isolation_names, COUNT(isolation_names), text);
}

enum shk_pool_kind shk_pool_kind_parse(const char *text)
{
	return (enum shk_pool_kind)parse_name(kind_names, COUNT(kind_names), text);
}

enum shk_quota_class shk_quota_class_parse(const char *text)
{
	return (enum shk_quota_class)parse_name(class_names, COUNT(class_names), text);
}

enum shk_alloc_state shk_alloc_state_parse(const char *text)
{
	return (enum shk_alloc_state)parse_name(state_names, COUNT(state_names), text);
}

enum shk_phase shk_phase_parse(const char *text)
{
	return (enum shk_phase)parse_name(phase_names, COUNT(phase_names), text);
}

static int64_t add(int64_t sum, int64_t amount, int sign)
{
	return sign > 0 ? shk_add_saturated(sum, amount) : sum - amount;
}

void shk_load_add(struct shk_load *sum, const struct shk_load *load, int sign)
{
	sum->cpu_milli = add(sum->cpu_milli, load->cpu_milli, sign);
	sum->memory_bytes = add(sum->memory_bytes, load->memory_bytes, sign);
	sum->storage_bytes = add(sum->storage_bytes, load->storage_bytes, sign);
	sum->pods = add(sum->pods, load->pods, sign);
}

int64_t shk_pod_request(const struct shk_pod *pod, const char *resource)
{
	for (size_t i = 0; i < pod->n_needs; i++) {
		if (strcmp(pod->needs[i].resource, resource) == 0)
			return pod->needs[i].count;
	}
	return 0;
}

bool shk_pod_is_ended(const struct shk_pod *pod)
{
	return pod->phase == SHK_PHASE_SUCCEEDED || pod->phase == SHK_PHASE_FAILED;
}

bool shk_pod_is_placed(const struct shk_pod *pod)
{
	return pod->node_name && !shk_pod_is_ended(pod);
}

bool shk_pod_has_devices(const struct shk_pod *pod)
{
	return pod->n_needs + pod->n_claims > 0;
}

int shk_pod_compare_age(const struct shk_pod *a, const struct shk_pod *b)
{
	if (a->created_s != b->created_s)
		return a->created_s < b->created_s ? -1 : 1;
	return strcmp(a->uid, b->uid);
}

bool shk_alloc_is_confirmed(const struct shk_alloc *alloc)
{
	return alloc->state == SHK_ALLOC_BOUND || alloc->state == SHK_ALLOC_FOREIGN;
}

int64_t shk_alloc_charged_until_s(const struct shk_alloc *alloc, int64_t at_s)
{
	return alloc->closed_s > 0 ? alloc->closed_s : at_s;
}

bool shk_costs_are_equal(const struct shk_alloc *a, const struct shk_alloc *b)
{
	return strcmp(shk_alloc_variant(a), shk_alloc_variant(b)) == 0 &&
	       strcmp(a->node_pool ? a->node_pool : "", b->node_pool ? b->node_pool : "") == 0 &&
	       memcmp(a->charge.parts, b->charge.parts, sizeof a->charge.parts) == 0;
}
