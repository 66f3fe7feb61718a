#include "consolidate.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/request.h"
#include "shikiri/core/trust.h"
#include "shikiri/core/whole_gpus.h"

struct workload {
	const struct shk_pod *pod;
	const struct shk_claim *replacement;
	const struct shk_resident *resident;
	int64_t size; /* GPU-equivalents, in parts */
};

/* A node in use. */
struct bin {
	const struct shk_node *before;
	const struct shk_node *node; /* with the pods that moved here */
	struct workload *workloads;  /* those that must leave to free it, largest first */
	size_t n_workloads;
	int64_t used;
	int64_t n_devices;
	bool is_freed;
};

struct packer {
	const struct shk_view *view;
	struct shk_arena *arena;
	const struct shk_pod *pods;
	struct shk_map pod_by_uid;
	struct bin *bins; /* least used first */
	size_t n_bins;
};

static int largest_first(const void *a, const void *b)
{
	const struct workload *x = a;
	const struct workload *y = b;

	return x->size != y->size ? shk_compare(y->size, x->size)
				  : strcmp(x->pod->uid, y->pod->uid);
}

static int least_used_first(const void *a, const void *b)
{
	const struct bin *x = a;
	const struct bin *y = b;

	if (x->used != y->used)
		return shk_compare(x->used, y->used);
	if (x->n_devices != y->n_devices)
		return shk_compare(x->n_devices, y->n_devices);
	return strcmp(x->node->base->facts->name, y->node->base->facts->name);
}

/* The request of the Pending pod that would take the place of this one. */
static const struct shk_claim *replacement_of(const struct packer *packer,
					      const struct shk_pod *pod)
{
	struct shk_pod *pending = SHK_NEW(packer->arena, struct shk_pod);
	struct shk_claim *claim = SHK_NEW(packer->arena, struct shk_claim);

	*pending = *pod;
	pending->node_name = NULL;
	shk_claim_build(packer->view, pending, packer->arena, claim);
	return claim;
}

/* As in a drain, DaemonSet pods and terminating pods need no other node. */
static struct bin make_bin(const struct packer *packer, const struct shk_node *node)
{
	struct bin bin = {.before = node, .node = node};

	bin.workloads = SHK_NEW_ARRAY(packer->arena, node->n_residents, struct workload);
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_resident *resident = &node->residents[i];
		int64_t size = resident->alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS];
		uint32_t at = 0;

		(void)shk_map_find(&packer->pod_by_uid, resident->alloc->uid, &at);
		const struct shk_pod *pod = &packer->pods[at];

		if (pod->deleting || shk_str_equals(pod->owner.kind, "DaemonSet"))
			continue;
		bin.workloads[bin.n_workloads++] =
		    (struct workload){.pod = pod,
				      .replacement = replacement_of(packer, pod),
				      .resident = resident,
				      .size = size};
		bin.used = shk_add_saturated(bin.used, size);
	}
	for (size_t i = 0; i < node->base->n_pools; i++)
		bin.n_devices = shk_add_saturated(bin.n_devices, node->base->pools[i].allocatable);
	shk_sort(bin.workloads, bin.n_workloads, bin.n_workloads, sizeof *bin.workloads,
		 largest_first);
	return bin;
}

static bool is_same_device(const struct shk_pool *a, const struct shk_pool *b)
{
	return a && b && !b->devices && a->kind == b->kind && a->sharing == b->sharing &&
	       a->weight.replicas == b->weight.replicas;
}

static bool has_gpus_for(const struct shk_node *node, const struct shk_resident *resident,
			 const struct shk_node_base *from)
{
	const struct shk_alloc *alloc = resident->alloc;
	const struct shk_party party = {alloc->domain, resident->level, resident->infrastructure};

	for (size_t i = 0; i < alloc->resources.n; i++) {
		const struct shk_amount *amount = &alloc->resources.items[i];
		const struct shk_pool *pool = shk_node_pool(node->base, amount->resource);

		if (!is_same_device(shk_node_pool(from, amount->resource), pool) ||
		    shk_node_free(node, (size_t)(pool - node->base->pools)) < amount->count ||
		    shk_trust_blocker(node, &pool, 1, &party))
			return false;
	}
	return shk_str_equals(node->base->product, from->product) &&
	       shk_str_equals(node->base->profile, from->profile);
}

/* The most used node that can take the pod, or NULL. */
static struct bin *find_target(const struct packer *packer, const struct bin *from,
			       const struct workload *workload)
{
	const struct shk_pod *pod = workload->pod;

	/* A ResourceClaim is allocated on its node, and a static pod belongs to its kubelet. */
	if (shk_pod_has_claims(pod) || shk_str_equals(pod->owner.kind, "Node"))
		return NULL;
	for (size_t i = packer->n_bins; i > 0; i--) {
		struct bin *bin = &packer->bins[i - 1];

		if (bin != from && !bin->is_freed &&
		    has_gpus_for(bin->node, workload->resident, from->node->base) &&
		    !shk_node_lacks_whole_gpus(bin->node->base, workload->replacement) &&
		    shk_fit_check(workload->replacement, bin->node, NULL) == SHK_FITS)
			return bin;
	}
	return NULL;
}

static const struct shk_node *with_pod(const struct packer *packer, const struct shk_node *node,
				       const struct workload *workload)
{
	size_t n = node->n_residents;
	struct shk_resident *residents = SHK_NEW_ARRAY(packer->arena, n + 1, struct shk_resident);
	struct shk_node *next = SHK_NEW(packer->arena, struct shk_node);

	memcpy(residents, node->residents, n * sizeof *residents);
	residents[n] = *workload->resident;
	shk_node_build(packer->arena, node->base, packer->view->tenancy, residents, n + 1, next);
	next->load = node->load;
	shk_load_add(&next->load, &workload->pod->load, +1);
	return next;
}

struct undo {
	struct bin *bin;
	const struct shk_node *node;
};

/* Moves all of the node's workloads, or returns NULL and moves none. */
static const struct cli_move *drain(const struct packer *packer, struct bin *bin)
{
	struct cli_move *moves = SHK_NEW_ARRAY(packer->arena, bin->n_workloads, struct cli_move);
	struct undo *undo = SHK_NEW_ARRAY(packer->arena, bin->n_workloads, struct undo);

	for (size_t n = 0; n < bin->n_workloads; n++) {
		const struct workload *workload = &bin->workloads[n];
		struct bin *target = find_target(packer, bin, workload);

		if (!target) {
			for (size_t i = n; i > 0; i--)
				undo[i - 1].bin->node = undo[i - 1].node;
			return NULL;
		}
		undo[n] = (struct undo){target, target->node};
		moves[n] = (struct cli_move){workload->pod, target->node->base->facts->name};
		target->node = with_pod(packer, target->node, workload);
	}
	bin->is_freed = true;
	return moves;
}

struct cli_consolidation cli_consolidate(const struct shk_view *view, const struct shk_pod *pods,
					 size_t n_pods, const struct shk_map *left_out,
					 struct shk_arena *arena)
{
	struct packer packer = {.view = view, .arena = arena, .pods = pods};
	struct cli_consolidation result = {0};

	shk_map_init(&packer.pod_by_uid, arena, n_pods);
	for (size_t i = 0; i < n_pods; i++)
		(void)shk_map_add(&packer.pod_by_uid, pods[i].uid, (uint32_t)i);
	packer.bins = SHK_NEW_ARRAY(arena, view->n_nodes, struct bin);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;
		uint32_t unused;

		if (!shk_node_in_service(base) ||
		    shk_map_find(left_out, base->facts->name, &unused))
			continue;
		struct bin bin = make_bin(&packer, view->nodes[i]);

		if (bin.n_workloads > 0)
			packer.bins[packer.n_bins++] = bin;
		else
			result.n_idle++;
	}
	shk_sort(packer.bins, packer.n_bins, packer.n_bins, sizeof *packer.bins, least_used_first);
	result.n_in_use = packer.n_bins;
	result.freed = SHK_NEW_ARRAY(arena, packer.n_bins, struct cli_freed_node);
	for (size_t i = 0; i < packer.n_bins; i++) {
		struct bin *bin = &packer.bins[i];
		const struct cli_move *moves =
		    bin->node == bin->before ? drain(&packer, bin) : NULL;

		if (moves)
			result.freed[result.n_freed++] =
			    (struct cli_freed_node){bin->node->base, moves, bin->n_workloads};
	}
	return result;
}
