/* measures.c - what a busy scene delivers, because evicting less is easy by starting less. */
#include <stdio.h>

#include "audit.h"
#include "history.h"
#include "rules.h"

#define URGENT 200 /* the priority */

static double overlap_s(int from_ms, int to_ms, int end_s)
{
	return later(0, earlier(to_ms, end_s * SECOND) - from_ms) / (double)SECOND;
}

static bool has_closed_node(int resource, int at_s)
{
	for (const struct fault_spec *fault = world.scene->faults;
	     fault < world.scene->faults + MAX_FAULTS; fault++) {
		if (fault->exists && (fault->kind == TAINT || fault->kind >= LOSE_DEVICES) &&
		    node_capacity(fault->target, resource) && fault->at_s <= at_s &&
		    at_s < fault->at_s + fault->for_s)
			return true;
	}
	return false;
}

/* Without the time in which a node with its resource is briefly closed. */
static double wait_s(const struct life *life)
{
	int end_ms = earlier(life->bound_ms, life->gone_ms);
	double sum = 0;

	for (int s = life->created_ms / SECOND; s < world.scene->end_s && s <= end_ms / SECOND;
	     s++) {
		if (!has_closed_node(life->spec->resource, s))
			sum += overlap_s(later(life->created_ms, s * SECOND), end_ms, s + 1);
	}
	return sum;
}

/* What a kept scene expects of a workload. */
static void check_expectations(const struct life *life)
{
	const struct workload_spec *spec = life->spec;

	if (spec->is_spared && life->evicted_in)
		violate("unexpected-victim", NULL, "loses %s", life->name);
	if (spec->max_wait_s && waits_at(life, life->created_ms + spec->max_wait_s * SECOND))
		violate("unexpected-wait", NULL, "keeps %s Pending", life->name);
}

void audit_measure(void)
{
	const struct scene *scene = world.scene;
	double *sums = world.verdict.audit.measures;
	int *longest_ms = &world.verdict.audit.longest_wait_ms;

	for (int node = 0; node < world.n_nodes; node++)
		sums[WHOLE_OFFERED] += node_capacity(node, GPU) * scene->calm_s;
	FOR_LIVES(life)
	{
		const struct workload_spec *spec = life->spec;
		double gpus = spec->amount *
			      device_charge(&(struct limit_spec){.exists = 1}, spec->resource, 0) /
			      (double)PARTS;

		check_expectations(life);
		if (spec->priority == URGENT && life->bound_ms != NEVER)
			*longest_ms = later(*longest_ms, life->bound_ms - life->created_ms);
		if (life->created_ms >= scene->end_s * SECOND)
			continue;
		sums[GPU_TIME] += gpus * overlap_s(life->bound_ms, life->gone_ms, scene->end_s);
		if (life->evicted_in)
			sums[LOST_TIME] +=
			    gpus * overlap_s(life->bound_ms, life->gone_ms, scene->end_s);
		if (spec->resource == GPU)
			sums[WHOLE_USED] +=
			    gpus * overlap_s(life->bound_ms, life->gone_ms, scene->calm_s);
		if (history_is_entitled(life, life->created_ms, life->guaranteed)) {
			sums[GUARANTEED_PODS]++;
			sums[GUARANTEED_WAIT] += wait_s(life);
		}
		if (spec->priority == URGENT) {
			sums[URGENT_PODS]++;
			sums[URGENT_WAIT] += wait_s(life);
		}
	}
}

void audit_add(struct audit *sum, const struct audit *one)
{
	for (int i = 0; i < FINDING_COUNT; i++)
		sum->counts[i] += one->counts[i];
	for (int i = 0; i < MEASURE_COUNT; i++)
		sum->measures[i] += one->measures[i];
	sum->longest_wait_ms = later(sum->longest_wait_ms, one->longest_wait_ms);
}

double audit_print(const struct audit *audit)
{
	const double *sums = audit->measures;
	const int *counts = audit->counts;
	int n_faulty = 0;
	int n = 0;

	for (int i = 0; i < FINDING_COUNT; i++) {
		n += counts[i];
		n_faulty += i < CONTESTED ? counts[i] : 0;
	}
	printf("evictions: %d of %d are faulty (%.2f%%): %d endless, %d guaranteed, %d needless, "
	       "%d unused, %d churn; %d others are contested\n",
	       n_faulty, n, 100.0 * n_faulty / later(n, 1), counts[ENDLESS],
	       counts[GUARANTEED_VICTIM], counts[NEEDLESS_VICTIM], counts[UNUSED_VICTIM],
	       counts[CHURN], counts[CONTESTED]);
	printf("delivered: %.1f GPU hours, with whole GPUs %.1f%% full; mean wait: %.2f s within a "
	       "guarantee, %.2f s at a high priority; evicted pods had %.1f GPU hours\n",
	       sums[GPU_TIME] / 3600, 100 * sums[WHOLE_USED] / sums[WHOLE_OFFERED],
	       sums[GUARANTEED_WAIT] / later((int)sums[GUARANTEED_PODS], 1),
	       sums[URGENT_WAIT] / later((int)sums[URGENT_PODS], 1), sums[LOST_TIME] / 3600);
	printf("longest wait before a start at a high priority: %d s\n",
	       audit->longest_wait_ms / SECOND);
	return 100.0 * n_faulty / later(n, 1);
}
