#include "shikiri/core/gpu_fault.h"

#include <string.h>

static const char *const kind_names[SHK_GPU_FAULT_KIND_COUNT] = {
    [SHK_GPU_FAULT_NONE] = "",
    [SHK_GPU_FAULT_XID] = "Xid",
    [SHK_GPU_FAULT_ROW_REMAP] = "RowRemapFailure",
    [SHK_GPU_FAULT_DOUBLE_BIT] = "DoubleBitError",
    [SHK_GPU_FAULT_HEAT] = "Heat",
    [SHK_GPU_FAULT_CONDITION] = "NodeCondition",
};

const char *shk_gpu_fault_kind_name(enum shk_gpu_fault_kind kind)
{
	return kind_names[kind];
}

enum shk_gpu_fault_kind shk_gpu_fault_kind_parse(const char *name)
{
	for (int kind = 0; kind < SHK_GPU_FAULT_KIND_COUNT; kind++) {
		if (strcmp(name, kind_names[kind]) == 0)
			return (enum shk_gpu_fault_kind)kind;
	}
	return SHK_GPU_FAULT_NONE;
}

static const char *describe_condition(const struct shk_gpu_fault *fault, struct shk_arena *arena)
{
	size_t type_len = strcspn(fault->subject, "=");
	const char *status = fault->subject + type_len + (fault->subject[type_len] == '=');
	const char *xid =
	    fault->code ? shk_arena_printf(arena, ": XID %lld", (long long)fault->code) : "";

	return shk_arena_printf(arena, "Node condition %.*s is %s%s", (int)type_len, fault->subject,
				status, xid);
}

const char *shk_gpu_fault_describe(const struct shk_gpu_fault *fault, struct shk_arena *arena)
{
	const char *gpu =
	    shk_arena_printf(arena, "GPU %lld (%s)", (long long)fault->gpu, fault->subject);

	switch (fault->kind) {
	case SHK_GPU_FAULT_XID:
		return shk_arena_printf(arena, "%s: XID %lld", gpu, (long long)fault->code);
	case SHK_GPU_FAULT_ROW_REMAP:
		return shk_arena_printf(arena, "%s: row remap failed", gpu);
	case SHK_GPU_FAULT_DOUBLE_BIT:
		return shk_arena_printf(arena, "%s: double-bit ECC errors = %lld", gpu,
					(long long)fault->count);
	case SHK_GPU_FAULT_HEAT:
		return shk_arena_printf(arena, "Sustained heat on %s: %lld C or more", gpu,
					(long long)fault->code);
	case SHK_GPU_FAULT_CONDITION:
		return describe_condition(fault, arena);
	case SHK_GPU_FAULT_NONE:
	case SHK_GPU_FAULT_KIND_COUNT:
		break;
	}
	return "";
}

static bool is_same(const struct shk_gpu_fault *a, const struct shk_gpu_fault *b)
{
	return a->kind == b->kind && (a->kind == SHK_GPU_FAULT_HEAT || a->code == b->code) &&
	       strcmp(a->subject, b->subject) == 0;
}

const struct shk_gpu_fault *shk_gpu_faults_find(const struct shk_gpu_fault *list,
						const struct shk_gpu_fault *fault)
{
	for (; list && list->kind; list++) {
		if (is_same(list, fault))
			return list;
	}
	return NULL;
}

bool shk_gpu_faults_contain(const struct shk_gpu_fault *list, const struct shk_gpu_fault *fault)
{
	for (; list && list->kind; list++) {
		if (is_same(list, fault) && list->count == fault->count)
			return true;
	}
	return false;
}

bool shk_gpu_faults_equal(const struct shk_gpu_fault *a, const struct shk_gpu_fault *b)
{
	if (!a || !b)
		return a == b;
	for (; a->kind; a++, b++) {
		if (!is_same(a, b) || a->gpu != b->gpu || a->code != b->code ||
		    a->count != b->count)
			return false;
	}
	return !b->kind;
}

size_t shk_gpu_faults_size(const struct shk_gpu_fault *list)
{
	size_t n = 0;

	if (!list)
		return 0;
	while (list[n].kind)
		n++;
	return (n + 1) * sizeof *list;
}

const struct shk_gpu_fault *shk_gpu_faults_copy(const struct shk_gpu_fault *list,
						struct shk_arena *arena)
{
	size_t size = shk_gpu_faults_size(list);

	return list ? memcpy(shk_arena_alloc(arena, size), list, size) : NULL;
}

void shk_gpu_faults_add(struct shk_gpu_faults *faults, const struct shk_gpu_fault *fault,
			struct shk_arena *arena)
{
	if (faults->n == SHK_GPU_FAULTS_MAX || shk_gpu_faults_contain(faults->list, fault))
		return;
	faults->list = shk_arena_grow(arena, faults->list, faults->n, &faults->cap, sizeof *fault);
	faults->list[faults->n++] = *fault;
	/* Once more, for the zeroed end. */
	faults->list = shk_arena_grow(arena, faults->list, faults->n, &faults->cap, sizeof *fault);
}

const struct shk_gpu_fault *shk_gpu_faults_join(const struct shk_gpu_fault *a,
						const struct shk_gpu_fault *b,
						struct shk_arena *arena)
{
	struct shk_gpu_faults both = {0};

	for (; a && a->kind; a++)
		shk_gpu_faults_add(&both, a, arena);
	for (; b && b->kind; b++)
		shk_gpu_faults_add(&both, b, arena);
	return both.list;
}
