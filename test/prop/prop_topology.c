/* prop_topology.c - a group of like members on a partly used cluster of one GPU model. It goes
 * through the queue, filter and bind, and its nodes are compared with a count of the free GPUs. */
#include "queue_sim.h"
#include "random_town.h"

#define NODE_GPUS  8
#define MOST_NODES 64

enum level { CLUSTER, ZONE, RACK, N_LEVELS };

struct trial {
	struct qsim sim;
	const struct qsim_job *job;
	int64_t room[MOST_NODES]; /* in members, before the job */
	size_t domains[N_LEVELS]
		      [MOST_NODES]; /* the domain's first node; without the label, its own */
};

/* Racks may cross the border of a zone. The last nodes have no rack, or no label at all. */
static void add_nodes(struct trial *trial, struct dice *dice)
{
	struct qsim *sim = &trial->sim;
	size_t rack = 2 + (size_t)pick(dice, 4);
	size_t zone = 6 + (size_t)pick(dice, 8);
	size_t n = 8 + (size_t)pick(dice, 24);
	size_t n_zoned = n - (size_t)pick(dice, 3);
	size_t n_racked = n_zoned - (size_t)pick(dice, 3);

	for (size_t i = 0; i < n; i++) {
		size_t in_rack = i % rack < i % zone ? i % rack : i % zone;

		sim->rack_nodes = i < n_racked ? rack : 0;
		sim->zone_nodes = i < n_zoned ? zone : 0;
		trial->domains[ZONE][i] = i < n_zoned ? i - i % zone : i;
		trial->domains[RACK][i] = i < n_racked ? i - in_rack : i;
		qsim_add_nodes(sim, 1, QSIM_WHOLE, NODE_GPUS);
	}
}

static void occupy(struct qsim *sim, struct qsim_node *node, int64_t gpus)
{
	const struct qsim_request request = {
	    .devices = gpus, .n_pods = 1, .duration_ms = QSIM_HOUR_MS};
	struct qsim_pod *pod = qsim_submit(sim, &request)->pods;

	qsim_list_remove(&sim->pending, pod);
	pod->node = node;
	node->used += gpus;
	assert_true(qsim_bind(sim, pod, node));
}

static void play(struct trial *trial, uint64_t seed, bool has_levels)
{
	struct dice dice = {seed};
	struct qsim *sim = &trial->sim;
	struct qsim_request request = {.devices = NODE_GPUS >> pick(&dice, 3),
				       .duration_ms = QSIM_HOUR_MS};
	int used_percent = (int)pick(&dice, 90);
	struct shk_policy policy;

	shk_policy_default(&policy);
	if (!has_levels)
		policy.n_topology_levels = 0;
	qsim_init(sim, &policy, &(struct qsim_tenant){.guaranteed = pick(&dice, 200)}, 1);
	add_nodes(trial, &dice);
	for (size_t i = 0; i < sim->n_nodes; i++) {
		if (chance(&dice, used_percent))
			occupy(sim, &sim->nodes[i], 1 + pick(&dice, NODE_GPUS));
		trial->room[i] = (NODE_GPUS - sim->nodes[i].used) / request.devices;
	}
	request.n_pods = 2 + (size_t)pick(&dice, 12);
	trial->job = qsim_submit(sim, &request);
	qsim_run(sim, QSIM_MINUTE_MS);
}

static size_t node_of(const struct trial *trial, size_t member)
{
	return (size_t)(trial->job->pods[member].node - trial->sim.nodes);
}

static size_t count_used(const struct trial *trial, enum level level)
{
	bool is_used[MOST_NODES] = {0};
	size_t n = 0;

	for (size_t i = 0; i < trial->job->request.n_pods; i++) {
		size_t domain = trial->domains[level][node_of(trial, i)];

		n += !is_used[domain];
		is_used[domain] = true;
	}
	return n;
}

/* The fewest domains of the level that hold the job, within its own domain of the wider level. */
static size_t count_needed(const struct trial *trial, enum level level, enum level wider)
{
	int64_t room[MOST_NODES] = {0};
	size_t n = 0;

	for (size_t i = 0; i < trial->sim.n_nodes; i++) {
		if (trial->domains[wider][i] == trial->domains[wider][node_of(trial, 0)])
			room[trial->domains[level][i]] += trial->room[i];
	}
	for (int64_t missing = (int64_t)trial->job->request.n_pods; missing > 0; n++) {
		size_t largest = 0;

		for (size_t i = 0; i < trial->sim.n_nodes; i++)
			largest = room[i] > room[largest] ? i : largest;
		missing -= room[largest];
		room[largest] = 0;
	}
	return n;
}

static enum level narrowest_with_room(const struct trial *trial)
{
	if (count_needed(trial, RACK, CLUSTER) == 1)
		return RACK;
	return count_needed(trial, ZONE, CLUSTER) == 1 ? ZONE : CLUSTER;
}

static bool is_closest(const struct trial *trial, enum level level)
{
	return count_used(trial, level) == 1 &&
	       (level == RACK ||
		count_used(trial, level + 1) == count_needed(trial, level + 1, level));
}

static void a_job_gets_the_narrowest_level_and_starts_as_soon(void **)
{
	uint64_t n_seeds = number_from("SHK_PROP_CASES", 2000) / 10;
	size_t n_improved[N_LEVELS] = {0};

	for (uint64_t seed = 1; seed <= n_seeds; seed++) {
		struct trial with = {.job = NULL};
		struct trial without = {.job = NULL};

		play(&with, seed, true);
		play(&without, seed, false);
		if (with.job->started_ms != without.job->started_ms)
			fail_msg("seed %d: the preference changes when the job starts", (int)seed);
		if (with.job->started_ms > 0) {
			enum level level = narrowest_with_room(&with);

			if (!is_closest(&with, level))
				fail_msg("seed %d: the job could run closer together", (int)seed);
			n_improved[level] += !is_closest(&without, level);
		}
		qsim_fini(&with.sim);
		qsim_fini(&without.sim);
	}
	for (size_t level = 0; level < N_LEVELS; level++)
		assert_true(n_seeds < 200 || n_improved[level] > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_job_gets_the_narrowest_level_and_starts_as_soon),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
