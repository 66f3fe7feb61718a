/* bench_queue.c - what a plan costs as the cluster and the queue grow, and what it adds to filter.
 * Times are CPU time of the thread. Exits with 1 if ten times the pods and nodes cost more than
 * MAX_GROWTH times as much, or DRA more than MAX_DRA_RATIO times as much as the device plugin. */
#include "queue_sim.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

#include "shikiri/base/clock.h"

#define TENANTS       10
#define NODE_GPUS     8
#define PODS_PER_NODE 10
#define ARRIVAL_MS    100 /* between two jobs */
#define RUNS          9
#define PAIRS         31
#define FILTER_CALLS  16 /* for pods from the front to the back of the queue */
#define MAX_GROWTH    13
#define MAX_DRA_RATIO 3
#define SITE_NODES    63
#define SITE_PODS     2000
#define MIXED_TENANTS 20

struct pair {
	double small_ms;
	double large_ms;
};

struct cost {
	double withhold_ms; /* for one filter call */
	double stale_ms;    /* the same after a pod has ended, before the next plan */
};

static double least(double so_far_ms, int64_t from_us, int n_calls)
{
	double ms = (double)(shk_clock_thread_us() - from_us) / 1000 / n_calls;

	return so_far_ms > 0 && so_far_ms < ms ? so_far_ms : ms;
}

static void run_pod(struct qsim *sim, size_t tenant, int64_t devices, struct qsim_node *node)
{
	const struct qsim_request request = {
	    .tenant = tenant, .kind = node->kind, .devices = devices, .n_pods = 1};
	struct qsim_job *job = qsim_submit(sim, &request);

	job->pods->node = node;
	if (!qsim_bind(sim, job->pods, node))
		abort();
}

/* With pods of 2 GPUs, of half of the tenants: these borrow, and the others are entitled. */
static void fill(struct qsim *sim)
{
	for (size_t i = 0; i < sim->n_nodes * NODE_GPUS / 2; i++)
		run_pod(sim, i % (TENANTS / 2), 2, &sim->nodes[i % sim->n_nodes]);
}

/* They come first, and no host is large enough for every second one. */
static void submit_host_groups(struct qsim *sim)
{
	for (size_t i = 0; i < (size_t)2 * TENANTS; i++)
		(void)qsim_submit(
		    sim, &(struct qsim_request){.tenant = i / 2,
						.devices = i % 2 ? NODE_GPUS : NODE_GPUS / 2,
						.n_pods = 2,
						.topology = "kubernetes.io/hostname"});
}

struct setup {
	bool is_full;
	bool has_topology;
	bool has_dra;
};

static void open_cluster(struct qsim *sim, size_t n_nodes, size_t n_pending, struct setup setup)
{
	static const int64_t sizes[] = {1, 1, 1, 1, 2, 4, 8};
	struct qsim_tenant tenants[TENANTS] = {0};

	for (size_t i = 0; i < TENANTS; i++)
		tenants[i].guaranteed = tenants[i].lendable =
		    (int64_t)n_nodes * NODE_GPUS / TENANTS;
	qsim_init(sim, NULL, tenants, TENANTS);
	sim->has_dra = setup.has_dra;
	qsim_add_nodes(sim, n_nodes, QSIM_WHOLE, NODE_GPUS);
	if (setup.is_full)
		fill(sim);
	if (setup.has_topology)
		submit_host_groups(sim);
	for (size_t i = 0, n_pods = 0; n_pods < n_pending; i++) {
		const struct qsim_request request = {
		    .tenant = i % TENANTS, .devices = sizes[i % 7], .n_pods = i % 47 == 46 ? 4 : 1};

		(void)qsim_submit(sim, &request);
		n_pods += request.n_pods;
		sim->now_ms += ARRIVAL_MS;
	}
	qsim_publish(sim);
}

#define MIXED_QUOTA(gpus)                                                                          \
	"nvidia.com/gpu/H100/whole: {guaranteed: " #gpus ", lendable: " #gpus                      \
	", ceiling: unlimited}, "                                                                  \
	"nvidia.com/gpu/H100/1g.10gb: {guaranteed: 14, ceiling: unlimited}"

/* The nodes with whole GPUs are full, and the MIG and shared nodes are half full. Each tenant is a
 * trust domain, lends its whole GPUs, and keeps its slices. */
static void open_mixed_site(struct qsim *sim, size_t n_tenants)
{
	static struct qsim_tenant tenants[10 * MIXED_TENANTS];
	size_t n_running = 0;

	for (size_t i = 0; i < n_tenants; i++)
		tenants[i] = (struct qsim_tenant){
		    .domain = (int)i, .quota = i % 4 == 0 ? MIXED_QUOTA(26) : MIXED_QUOTA(10)};
	qsim_init(sim, NULL, tenants, n_tenants);
	sim->has_one_resource = true;
	qsim_add_nodes(sim, 2 * n_tenants, QSIM_WHOLE, NODE_GPUS);
	qsim_add_nodes(sim, n_tenants / 2, QSIM_MIG, NODE_GPUS);
	qsim_add_nodes(sim, n_tenants / 2, QSIM_SHARED, NODE_GPUS);
	for (size_t i = 0; i < sim->n_nodes; i++) {
		struct qsim_node *node = &sim->nodes[i];

		for (int64_t k = 0; k < node->devices; k += node->kind == QSIM_WHOLE ? 1 : 2)
			run_pod(sim, (node->kind == QSIM_SHARED ? i : n_running++) % n_tenants, 1,
				node);
	}
	for (size_t i = 0; i < 5 * n_tenants; i++) {
		(void)qsim_submit(sim, &(struct qsim_request){.tenant = i % n_tenants,
							      .devices = 1 << i % 3,
							      .n_pods = 1});
		sim->now_ms += ARRIVAL_MS;
	}
	qsim_publish(sim);
}

static struct shk_attempts no_attempts(void *, const char *)
{
	return (struct shk_attempts){0};
}

static double time_plan(struct qsim *sim)
{
	const struct shk_moment moment = {.now_s = qsim_wall_s(sim)};
	const struct shk_pending_input input = {.edition = sim->edition,
						.moment = &moment,
						.now_ms = sim->now_ms,
						.attempts = no_attempts};
	int64_t from_us;

	shk_pending_plan_unref(sim->plan);
	from_us = shk_clock_thread_us();
	sim->plan = shk_pending_plan_new(&input);
	return least(0, from_us, 1);
}

static void withhold(struct qsim *sim, const struct shk_entry *entry,
		     const struct shk_candidate *candidates)
{
	const struct shk_moment moment = {.now_s = qsim_wall_s(sim)};
	struct shk_question question = {
	    .claim = entry->members->claim, .candidates = candidates, .n = sim->n_nodes};

	shk_arena_reset(&sim->scratch);
	shk_pending_withhold(sim->plan, sim->edition, &moment, &sim->scratch, &question);
}

static double time_withhold(struct qsim *sim)
{
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(&sim->arena, sim->n_nodes, struct shk_candidate);
	double ms = 0;

	for (size_t i = 0; i < sim->n_nodes; i++)
		candidates[i] = (struct shk_candidate){sim->nodes[i].name, sim->edition->nodes[i]};
	for (int run = 0; run < RUNS; run++) {
		int64_t from_us = shk_clock_thread_us();

		for (size_t i = 0; i < FILTER_CALLS; i++)
			withhold(sim, sim->plan->entries[i * sim->plan->n_entries / FILTER_CALLS],
				 candidates);
		ms = least(ms, from_us, FILTER_CALLS);
	}
	return ms;
}

static void time_filter(struct qsim *sim, struct cost *cost)
{
	struct qsim_pod *first = sim->pods.items[0];

	cost->withhold_ms = time_withhold(sim);
	qsim_end(sim, first->job);
	qsim_publish(sim);
	cost->stale_ms = time_withhold(sim);
}

static int by_growth(const void *a, const void *b)
{
	const struct pair *x = a;
	const struct pair *y = b;
	double difference = x->large_ms / x->small_ms - y->large_ms / y->small_ms;

	return (difference > 0) - (difference < 0);
}

/* The machine's speed drifts, so the sizes are timed in pairs, and the median ratio counts. */
static struct pair time_pair(struct qsim sims[2])
{
	struct pair pairs[PAIRS];

	for (size_t i = 0; i < PAIRS; i++) {
		pairs[i].small_ms = time_plan(&sims[0]);
		pairs[i].large_ms = time_plan(&sims[1]);
	}
	qsort(pairs, PAIRS, sizeof *pairs, by_growth);
	return pairs[PAIRS / 2];
}

static bool compare(const char *name, bool is_full, bool has_topology)
{
	const struct setup setup = {.is_full = is_full, .has_topology = has_topology};
	struct pair median;
	struct qsim sims[2];
	struct cost cost;
	double growth;

	open_cluster(&sims[0], 100, (size_t)100 * PODS_PER_NODE, setup);
	open_cluster(&sims[1], 1000, (size_t)1000 * PODS_PER_NODE, setup);
	median = time_pair(sims);
	time_filter(&sims[1], &cost);
	growth = median.large_ms / median.small_ms;
	printf("| %s | %.1f ms | %.1f ms | %.1f | %.2f ms | %.2f ms |\n", name, median.small_ms,
	       median.large_ms, growth, cost.withhold_ms, cost.stale_ms);
	qsim_fini(&sims[0]);
	qsim_fini(&sims[1]);
	return growth <= MAX_GROWTH;
}

static bool compare_dra(const char *name, bool is_full)
{
	struct pair median;
	struct qsim sims[2];

	for (int i = 0; i < 2; i++)
		open_cluster(&sims[i], SITE_NODES, SITE_PODS,
			     (struct setup){.is_full = is_full, .has_dra = i == 1});
	median = time_pair(sims);
	printf("| %s | %.1f ms | %.1f ms | %.1f |\n", name, median.small_ms, median.large_ms,
	       median.large_ms / median.small_ms);
	qsim_fini(&sims[0]);
	qsim_fini(&sims[1]);
	return median.large_ms <= MAX_DRA_RATIO * median.small_ms;
}

/* Each tenant's search reads all nodes and all guarantees, so this growth is not linear. */
static void compare_mixed(void)
{
	struct pair median;
	struct qsim sims[2];

	open_mixed_site(&sims[0], MIXED_TENANTS);
	open_mixed_site(&sims[1], (size_t)10 * MIXED_TENANTS);
	median = time_pair(sims);
	printf("| Site | Plan: 480 GPUs, 20 tenants | Ten times the size | Ratio |\n"
	       "|---|---|---|---|\n| Mixed | %.1f ms | %.1f ms | %.1f |\n\n",
	       median.small_ms, median.large_ms, median.large_ms / median.small_ms);
	qsim_fini(&sims[0]);
	qsim_fini(&sims[1]);
}

/* Each tenant's sweep fills its guarantee, and every Pending pod has waited for queue.reserveAfter.
 */
static void open_old_backlog(struct qsim *sim, size_t n_tenants, size_t n_priorities)
{
	struct qsim_tenant tenants[MIXED_TENANTS] = {0};
	size_t n_gpus = (size_t)SITE_NODES * NODE_GPUS;

	for (size_t i = 0; i < n_tenants; i++) {
		tenants[i].guaranteed = (int64_t)(n_gpus / n_tenants);
		tenants[i].lendable = tenants[i].guaranteed / 2;
	}
	qsim_init(sim, NULL, tenants, n_tenants);
	qsim_add_nodes(sim, SITE_NODES, QSIM_WHOLE, NODE_GPUS);
	for (size_t i = 0; i < n_gpus; i++)
		run_pod(sim, i % n_tenants, 1, &sim->nodes[i / NODE_GPUS]);
	for (size_t i = 0; i < SITE_PODS; i++) {
		size_t of_tenant = i / n_tenants;

		(void)qsim_submit(sim, &(struct qsim_request){
					   .tenant = i % n_tenants,
					   .devices = 1 << of_tenant % 4,
					   .n_pods = 1,
					   .priority = (int64_t)(of_tenant / 4 % n_priorities)});
	}
	sim->now_ms += 7 * QSIM_HOUR_MS;
	qsim_publish(sim);
}

static void compare_priorities(size_t n_tenants)
{
	struct pair median;
	struct qsim sims[2];

	open_old_backlog(&sims[0], n_tenants, 1);
	open_old_backlog(&sims[1], n_tenants, 4);
	median = time_pair(sims);
	printf("| %zu tenants | %.1f ms | %.1f ms | %.1f |\n", n_tenants, median.small_ms,
	       median.large_ms, median.large_ms / median.small_ms);
	qsim_fini(&sims[0]);
	qsim_fini(&sims[1]);
}

int main(void)
{
	bool is_dra_cheap;
	bool is_linear;

	/* As in shikirid, a large plan reuses the memory of the one before. There is one thread.
	 * NOLINTBEGIN(concurrency-mt-unsafe) */
	(void)mallopt(M_MMAP_THRESHOLD, 32 << 20);
	(void)mallopt(M_TRIM_THRESHOLD, 64 << 20);
	/* NOLINTEND(concurrency-mt-unsafe) */
	printf("| 2,000 old pods, 63 nodes | One priority | Four | Ratio |\n|---|---|---|---|\n");
	compare_priorities(4);
	compare_priorities(MIXED_TENANTS);
	printf("\n");
	(void)fflush(stdout);
	compare_mixed();
	printf("| 2,000 pods, 63 nodes | Device plugin | DRA | Ratio |\n|---|---|---|---|\n");
	is_dra_cheap = compare_dra("Empty", false);
	is_dra_cheap &= compare_dra("Full", true);
	if (!is_dra_cheap)
		printf("MISSED: a ratio of at most %d\n", MAX_DRA_RATIO);
	printf("\n");
	printf("| Cluster | Plan: 1,000 pods, 100 nodes | 10,000 pods, 1,000 nodes | Ratio | "
	       "Added to filter | With a stale plan |\n|---|---|---|---|---|---|\n");
	is_linear = compare("Empty", false, false);
	is_linear &= compare("Full", true, false);
	is_linear &= compare("Empty, with a hostname topology", false, true);
	is_linear &= compare("Full, with a hostname topology", true, true);
	if (!is_linear)
		printf("MISSED: a ratio of at most %d\n", MAX_GROWTH);
	return !is_linear || !is_dra_cheap;
}
