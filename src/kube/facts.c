#include "shikiri/kube/kube.h"

#include <assert.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_BLOCK ((size_t)16 << 10)
#define LONG_LIST   ((size_t)4096)

const char *shk_kube_kind_name(enum shk_kube_kind kind)
{
	static const char *const names[SHK_KUBE_KIND_COUNT] = {
	    [SHK_KUBE_NODES] = "nodes",
	    [SHK_KUBE_PODS] = "pods",
	    [SHK_KUBE_NAMESPACES] = "namespaces",
	    [SHK_KUBE_PRIORITY_CLASSES] = "priorityclasses",
	    [SHK_KUBE_DEVICE_CLASSES] = "deviceclasses",
	    [SHK_KUBE_SLICES] = "resourceslices",
	    [SHK_KUBE_CLAIMS] = "resourceclaims",
	    [SHK_KUBE_POLICIES] = SHK_POLICIES_RESOURCE,
	    [SHK_KUBE_POLICY_BINDINGS] = "validatingadmissionpolicybindings",
	    [SHK_KUBE_NETWORK_POLICIES] = "networkpolicies",
	    [SHK_KUBE_BUDGETS] = "poddisruptionbudgets",
	    [SHK_KUBE_POD_GROUPS] = "podgroups",
	    [SHK_KUBE_COSCHEDULING_GROUPS] = "podgroups.scheduling.x-k8s.io",
	    [SHK_KUBE_VOLCANO_GROUPS] = "podgroups.scheduling.volcano.sh",
	    [SHK_KUBE_JOBS] = "jobs",
	    [SHK_KUBE_VOLUME_CLAIMS] = "persistentvolumeclaims",
	    [SHK_KUBE_VOLUMES] = "persistentvolumes",
	    [SHK_KUBE_STORAGE_CLASSES] = "storageclasses",
	    [SHK_KUBE_CSI_DRIVERS] = "csidrivers",
	};

	assert((int)kind < SHK_KUBE_MOST_KINDS);
	if (shk_kube_is_gpu_quota(kind))
		return SHK_GPU_QUOTA_PLURAL ".shikiri.dev";
	return shk_kube_is_custom(kind) ? shk_document_crd_name(shk_kube_document_kind(kind))
					: names[kind];
}

bool shk_kube_reads(enum shk_kube_verb verb)
{
	return verb == SHK_KUBE_GET_POD || verb == SHK_KUBE_READ_POD || verb == SHK_KUBE_READ_CLAIM;
}

bool shk_kube_is_bind(enum shk_kube_verb verb)
{
	return verb == SHK_KUBE_BIND || verb == SHK_KUBE_READ_POD || verb == SHK_KUBE_READ_CLAIM ||
	       verb == SHK_KUBE_FORGET_CLAIM;
}

struct shk_facts *shk_facts_new(void)
{
	struct shk_facts *facts = calloc(1, sizeof *facts);

	if (!facts)
		abort();
	shk_arena_init(&facts->arena, FIRST_BLOCK);
	return facts;
}

struct shk_fact *shk_facts_add(struct shk_facts *facts, enum shk_kube_kind kind,
			       enum shk_fact_op op)
{
	struct shk_fact *fact;

	facts->items = shk_arena_grow(&facts->arena, facts->items, facts->n, &facts->cap,
				      sizeof *facts->items);
	fact = &facts->items[facts->n++];
	fact->kind = kind;
	fact->op = op;
	return fact;
}

static bool ends_long_list(const struct shk_facts *facts)
{
	for (size_t i = 0; i < facts->n; i++) {
		if (facts->items[i].op == SHK_FACT_LISTED && facts->items[i].listed.n >= LONG_LIST)
			return true;
	}
	return false;
}

/* shikirid keeps freed memory for its next requests, but what a long list took is not needed again.
 */
void shk_facts_free(struct shk_facts *facts)
{
	if (!facts)
		return;

	bool trims = ends_long_list(facts);

	shk_arena_fini(&facts->arena);
	free(facts);
	if (trims)
		(void)malloc_trim(0);
}

bool shk_listed_has(const struct shk_listed *listed, const char *key)
{
	size_t low = 0;
	size_t high = listed->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = strcmp(listed->keys[middle], key);

		if (order == 0)
			return true;
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return false;
}
