#include "shikiri/core/gpu_health.h"

#include <string.h>

bool shk_xid_is_from_application(int64_t xid)
{
	static const int xids[] = {8, 11, 13, 25, 31, 32, 39, 40, 41, 43, 45, 68, 69};

	for (size_t i = 0; i < sizeof xids / sizeof xids[0]; i++) {
		if (xids[i] == xid)
			return true;
	}
	return false;
}

struct shk_gpu_health shk_gpu_health_none(const char *node)
{
	return (struct shk_gpu_health){.node = node, .boot_id = ""};
}

bool shk_gpu_health_equals(const struct shk_gpu_health *a, const struct shk_gpu_health *b)
{
	return shk_gpu_faults_equal(a->evidence, b->evidence) &&
	       shk_gpu_faults_equal(a->acknowledged, b->acknowledged) &&
	       strcmp(a->boot_id, b->boot_id) == 0 && a->is_cordoned == b->is_cordoned;
}

struct shk_gpu_health shk_gpu_health_copy(const struct shk_gpu_health *health,
					  struct shk_arena *arena)
{
	return (struct shk_gpu_health){
	    .node = shk_arena_strdup(arena, health->node),
	    .boot_id = shk_arena_strdup(arena, health->boot_id),
	    .evidence = shk_gpu_faults_copy(health->evidence, arena),
	    .acknowledged = shk_gpu_faults_copy(health->acknowledged, arena),
	    .is_cordoned = health->is_cordoned,
	};
}

/* Whether a fault that is not seen now has ended. Without a reading, heat has not. */
static bool has_cleared(const struct shk_gpu_fault *fault, const struct shk_gpu_findings *seen)
{
	if (fault->kind == SHK_GPU_FAULT_HEAT)
		return fault->gpu >= 0 && fault->gpu < 32 && (seen->cool_gpus >> fault->gpu & 1);
	return fault->kind == SHK_GPU_FAULT_CONDITION || seen->is_complete;
}

static bool lasts_until_reboot(const struct shk_gpu_fault *fault)
{
	return fault->kind != SHK_GPU_FAULT_HEAT && fault->kind != SHK_GPU_FAULT_CONDITION;
}

static const struct shk_gpu_fault *still_acknowledged(const struct shk_gpu_fault *before,
						      const struct shk_gpu_findings *seen,
						      struct shk_arena *arena)
{
	struct shk_gpu_faults faults = {0};

	for (const struct shk_gpu_fault *fault = before; fault && fault->kind; fault++) {
		if (shk_gpu_faults_contain(seen->faults, fault) || !has_cleared(fault, seen))
			shk_gpu_faults_add(&faults, fault, arena);
	}
	return faults.list;
}

static const struct shk_gpu_fault *next_evidence(const struct shk_gpu_fault *before,
						 const struct shk_gpu_fault *acknowledged,
						 const struct shk_gpu_findings *seen,
						 struct shk_arena *arena)
{
	struct shk_gpu_faults faults = {0};

	for (const struct shk_gpu_fault *fault = before; fault && fault->kind; fault++) {
		const struct shk_gpu_fault *current = shk_gpu_faults_find(seen->faults, fault);

		if (current || lasts_until_reboot(fault) || !has_cleared(fault, seen))
			shk_gpu_faults_add(&faults, current ? current : fault, arena);
	}
	for (const struct shk_gpu_fault *fault = seen->faults; fault && fault->kind; fault++) {
		if (!shk_gpu_faults_contain(acknowledged, fault))
			shk_gpu_faults_add(&faults, fault, arena);
	}
	return faults.list;
}

struct shk_gpu_health shk_gpu_health_next(const struct shk_gpu_health *before,
					  const struct shk_gpu_findings *seen,
					  struct shk_arena *arena)
{
	struct shk_gpu_health next = *before;

	if (seen->boot_id && *before->boot_id && strcmp(seen->boot_id, before->boot_id) != 0)
		next.evidence = next.acknowledged = NULL;
	next.acknowledged = still_acknowledged(next.acknowledged, seen, arena);
	next.evidence = next_evidence(next.evidence, next.acknowledged, seen, arena);
	next.is_cordoned = before->is_cordoned && next.evidence;
	if (!next.evidence && !next.acknowledged)
		next.boot_id = "";
	else if (seen->boot_id)
		next.boot_id = seen->boot_id;
	return next;
}
