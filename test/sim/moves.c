#include "moves.h"

#include "daemon.h"
#include "rules.h"

#define PAUSE_MS (300 * SECOND)

int namespace_number(const struct workload_spec *spec)
{
	for (int i = 0; i < MAX_FAULTS; i++) {
		const struct fault_spec *fault = &world.scene->faults[i];

		if (fault->exists && fault->kind == MOVE &&
		    spec == &world.scene->workloads[fault->target])
			return MAX_TENANTS + fault->target;
	}
	return spec->tenant;
}

bool lists_namespace(int tenant, int workload)
{
	const struct workload_spec *spec = &world.scene->workloads[workload];

	return spec->tenant == tenant && namespace_number(spec) != tenant &&
	       !world.tenants[tenant].has_dropped[workload];
}

static bool may_borrow_now(const struct pod *pod)
{
	struct layout layout;

	layout_now(&layout, true);
	layout_without(&layout, pod);
	return !is_surely_covered(&layout, pod, pod->node);
}

/* The scenes move only workloads that were within a guarantee. */
void move_namespace(const struct fault_spec *fault, bool begins)
{
	struct workload_spec *spec = &world.scene->workloads[fault->target];
	int guarantee = fault->for_s ? spec->replicas * spec->amount : 0;
	bool drops = begins && fault->for_s;
	struct tenant *tenant;

	if (!drops)
		spec->tenant = fault->amount;
	tenant = &world.tenants[spec->tenant];
	tenant->has_dropped[fault->target] = drops;
	tenant->limits[0].guaranteed += drops ? -guarantee : guarantee;
	FOR_PODS(pod) {
		if (pod->spec == spec && is_running(pod) && may_borrow_now(pod))
			tenant->pause_end_ms = world.now_ms + PAUSE_MS;
	}
	note_losses(true);
	daemon_apply_documents();
}

void toggle_pool(const struct fault_spec *fault)
{
	bool was_covered[MAX_PODS] = {false};

	FOR_PODS(pod)
		was_covered[pod - world.pods] = is_running(pod) && !may_borrow_now(pod);
	if (fault->kind == EDIT_POOL)
		world.scene->nodes[fault->target].is_in_pool ^= 1;
	else
		world.tenants[fault->target].limits[0].is_for_pool ^= 1;
	FOR_PODS(pod) {
		if (was_covered[pod - world.pods] && may_borrow_now(pod))
			world.tenants[pod->spec->tenant].pause_end_ms = world.now_ms + PAUSE_MS;
	}
	note_losses(true);
	if (fault->kind == EDIT_POOL)
		node_publish(fault->target);
	else
		daemon_apply_documents();
}
