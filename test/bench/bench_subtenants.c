/* bench_subtenants.c - what 5,000 subtenants cost, against the same cluster and pods without them.
 * Times are CPU time of the thread. Exits with 1 if filter costs more than MAX_FILTER times as
 * much, or if ten times the subtenants make a plan more than MAX_GROWTH times as long. */
#include "queue_sim.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

#include "shikiri/base/clock.h"

#define NODES      1000
#define SUBTENANTS 5000
#define PAIRS      31
#define PLAN_PAIRS 3
#define CALLS      16
#define MAX_FILTER 1.1
#define MAX_GROWTH 13

struct pair {
	double base_us;
	double us;
};

static void divide(struct qsim *sim)
{
	const struct shk_ledger_document row = {
	    .kind = "Tenant",
	    .name = "t0",
	    .body =
		"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: t0}\n"
		"spec: {namespaces: [t0], trustDomain: d0,\n"
		"  quota: {gpuEquivalents: {guaranteed: 8000, lendable: 8000, ceiling: "
		"unlimited}},\n"
		"  subtenants: {byLabel: user, default: {quota: {gpuEquivalents: {ceiling: 2}},\n"
		"    budget: {gpuHours: 40, period: week}}}}\n"};
	struct shk_documents_object *documents;
	struct shk_error err;

	if (shk_documents_object_edit(sim->edition->documents, &row, 1, &documents, &err))
		abort();
	shk_world_documents(qsim_world(sim), documents);
	shk_object_unref(&documents->head);
}

static struct qsim_pod *submit(struct qsim *sim, size_t tenant, size_t user)
{
	struct qsim_pod *pod =
	    qsim_submit(sim, &(struct qsim_request){.tenant = tenant, .devices = 1, .n_pods = 1})
		->pods;
	struct shk_pair *label = SHK_NEW(&sim->arena, struct shk_pair);
	struct shk_pod_object *object;

	*label = (struct shk_pair){"user", shk_arena_printf(&sim->arena, "user-%zu", user)};
	pod->pod.labels = (struct shk_labels){label, 1};
	object = shk_pod_object_new(&pod->pod);
	shk_world_pod(qsim_world(sim), object);
	shk_object_unref(&object->head);
	return pod;
}

static void start(struct qsim *sim, struct qsim_pod *pod, size_t node)
{
	qsim_list_remove(&sim->pending, pod);
	pod->node = &sim->nodes[node];
	if (!qsim_bind(sim, pod, pod->node))
		abort();
}

/* Each user of t0 has one running pod. */
static void open_cluster(struct qsim *sim, bool is_divided, size_t n_users)
{
	qsim_init(sim, NULL, (const struct qsim_tenant[2]){{.guaranteed = 8000, .lendable = 8000}},
		  2);
	qsim_add_nodes(sim, NODES, QSIM_WHOLE, 8);
	if (is_divided)
		divide(sim);
	for (size_t i = 0; i < n_users; i++)
		start(sim, submit(sim, 0, i), i % NODES);
	qsim_publish(sim);
}

static void plan(struct qsim *sim)
{
	const struct shk_moment moment = {.now_s = qsim_wall_s(sim)};

	shk_pending_plan_unref(sim->plan);
	sim->plan = shk_pending_plan_new(&(struct shk_pending_input){
	    .edition = sim->edition, .moment = &moment, .now_ms = sim->now_ms});
}

/* What filter does between reading the request and writing the response. */
static void filter(struct qsim *sim, const char *tenant)
{
	const struct shk_moment moment = {.now_s = qsim_wall_s(sim)};
	const struct shk_view *view = &sim->edition->view;

	for (size_t i = 0; i < sim->pending.n; i++) {
		const struct shk_pod *pod = &((struct qsim_pod *)sim->pending.items[i])->pod;
		struct shk_candidate *candidates;
		struct shk_decision decision;
		struct shk_claim claim;
		struct shk_question question = {.claim = &claim, .n = NODES, .n_ranked = 10};

		if (!shk_str_equals(pod->namespace_, tenant))
			continue;
		shk_arena_reset(&sim->scratch);
		question.candidates = candidates =
		    SHK_NEW_ARRAY(&sim->scratch, NODES, struct shk_candidate);
		for (size_t k = 0; k < NODES; k++)
			candidates[k] = (struct shk_candidate){
			    sim->nodes[k].name, shk_view_node(view, sim->nodes[k].name)};
		shk_claim_build(view, pod, &sim->scratch, &claim);
		shk_pending_withhold(sim->plan, sim->edition, &moment, &sim->scratch, &question);
		shk_decide(view, &moment, &question, &sim->scratch, &decision);
		if (decision.n_feasible == 0)
			abort();
	}
}

static void filter_own(struct qsim *sim)
{
	filter(sim, "t0");
}

static void filter_other(struct qsim *sim)
{
	filter(sim, "t1");
}

/* In memory only, and each change in an edition of its own. */
static void bind_and_end(struct qsim *sim)
{
	for (size_t i = 0; i < CALLS; i++) {
		struct qsim_pod *pod = submit(sim, 0, i);

		start(sim, pod, i);
		qsim_publish(sim);
		qsim_end(sim, pod->job);
		qsim_publish(sim);
	}
}

static double time_us(struct qsim *sim, void (*work)(struct qsim *sim))
{
	int64_t from_us = shk_clock_thread_us();

	work(sim);
	return (double)(shk_clock_thread_us() - from_us);
}

static int by_ratio(const void *a, const void *b)
{
	const struct pair *x = a;
	const struct pair *y = b;
	double difference = x->us / x->base_us - y->us / y->base_us;

	return (difference > 0) - (difference < 0);
}

/* The machine's speed drifts, so both are timed in pairs, and the median ratio counts. */
static double compare(const char *name, struct qsim *base, struct qsim *sim,
		      void (*work)(struct qsim *sim))
{
	struct pair pairs[PAIRS];
	size_t n = work == plan ? PLAN_PAIRS : PAIRS;
	const struct pair *median = &pairs[n / 2];
	double per_ms = work == plan ? 1000 : 1000 * CALLS;

	for (size_t i = 0; i < n; i++) {
		pairs[i].base_us = time_us(base, work);
		pairs[i].us = time_us(sim, work);
	}
	qsort(pairs, n, sizeof *pairs, by_ratio);
	printf("| %s | %.3f ms | %.3f ms | %.2f |\n", name, median->base_us / per_ms,
	       median->us / per_ms, median->us / median->base_us);
	return median->us / median->base_us;
}

/* Users from the first to before the last get one Pending pod each. */
static void enqueue(struct qsim *sim, size_t tenant, size_t from, size_t to)
{
	for (size_t i = from; i < to; i++)
		(void)submit(sim, tenant, i);
	qsim_publish(sim);
}

/* Each user has one Pending pod. The baselines have no subtenants, and a tenth of the users. */
static bool compare_plans(const char *users, bool have_running_pods)
{
	struct qsim sims[3];
	double growth;

	for (size_t i = 0; i < 3; i++) {
		size_t n_users = i == 2 ? SUBTENANTS / 10 : SUBTENANTS;

		open_cluster(&sims[i], i > 0, have_running_pods ? n_users : 0);
		enqueue(&sims[i], 0, 0, n_users);
		enqueue(&sims[i], 1, 0, CALLS);
	}
	(void)compare(shk_arena_printf(&sims->arena, "Plan, for %s", users), &sims[0], &sims[1],
		      plan);
	growth = compare("The same, against 500 subtenants", &sims[2], &sims[1], plan);
	for (size_t i = 0; i < 3; i++)
		qsim_fini(&sims[i]);
	return growth <= MAX_GROWTH;
}

int main(void)
{
	struct qsim sims[2];
	bool is_met;

	/* As in shikirid, a large plan reuses the memory of the one before. There is one thread.
	 * NOLINTBEGIN(concurrency-mt-unsafe) */
	(void)mallopt(M_MMAP_THRESHOLD, 32 << 20);
	(void)mallopt(M_TRIM_THRESHOLD, 64 << 20);
	/* NOLINTEND(concurrency-mt-unsafe) */
	for (size_t i = 0; i < 2; i++) {
		open_cluster(&sims[i], i == 1, SUBTENANTS);
		enqueue(&sims[i], 0, 0, CALLS);
		enqueue(&sims[i], 1, 0, CALLS);
		plan(&sims[i]);
	}
	printf("| Work | Baseline | 5,000 subtenants | Ratio |\n|---|---|---|---|\n");
	is_met = compare("Filter, for that tenant", &sims[0], &sims[1], filter_own) <= MAX_FILTER;
	is_met &=
	    compare("Filter, for another tenant", &sims[0], &sims[1], filter_other) <= MAX_FILTER;
	(void)compare("Bind and release, in memory", &sims[0], &sims[1], bind_and_end);
	qsim_fini(&sims[0]);
	qsim_fini(&sims[1]);
	is_met &= compare_plans("users without a running pod", false);
	is_met &= compare_plans("users with one", true);
	if (!is_met)
		printf("MISSED: a ratio of at most %.1f for filter, and %d for the plan's growth\n",
		       MAX_FILTER, MAX_GROWTH);
	return !is_met;
}
