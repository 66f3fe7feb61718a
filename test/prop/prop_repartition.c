/* prop_repartition.c - changing demand makes no node flap, and removes no slices that are kept. */
#include <stdlib.h>

#include "mig_sim.h"
#include "town.h"

#define NODES 4

static void tick_and_check(struct sim *sim)
{
	struct sim_node before[NODES];
	int n_changing = 0;

	for (size_t i = 0; i < NODES; i++)
		before[i] = sim->nodes[i];
	sim_tick(sim);
	for (size_t i = 0; i < NODES; i++) {
		const struct sim_node *node = &sim->nodes[i];

		n_changing += node->facts.unschedulable;
		assert_true(!node->next || node->facts.unschedulable);
		if (before[i].n_changes > 0 && node->n_changes > before[i].n_changes)
			assert_true((node->relabeled_s - before[i].relabeled_s) * 1000 >
				    sim->pool.min_dwell_ms);
	}
	assert_in_range(n_changing, 0, 1);
	for (size_t i = 0; i < sim->running.n; i++)
		assert_null(sim->nodes[sim->running.items[i]->node].next);
}

/* Each burst fills up to that many nodes. Returns the number of changes. */
static int alternate(unsigned seed, int burst_nodes)
{
	static const struct sim_class classes[] = {{SIM_SMALL, 1, .mean_life_s = 120},
						   {SIM_LARGE, 1, .mean_life_s = 120}};
	int period = 10 + rand_r(&seed) % 20;
	struct sim sim;

	sim_init(&sim, (size_t[SIM_LAYOUTS]){NODES}, 1);
	sim.seed = seed;
	sim.pool.min_dwell_ms = INT64_C(60000) * (10 + rand_r(&seed) % 60);
	for (int minute = 0; minute < 240; minute++) {
		const struct sim_class *class_ = &classes[minute / period % 2];
		int64_t n =
		    minute % period
			? 0
			: 1 + rand_r(&seed) % (burst_nodes * sim_offers[class_->layout].count);

		while (n-- > 0)
			(void)sim_create_pod(&sim, class_);
		tick_and_check(&sim);
	}
	sim_fini(&sim);
	return sim.n_changes;
}

static void large_bursts_respect_min_dwell(void **)
{
	for (unsigned seed = 1; seed <= 15; seed++)
		assert_true(alternate(seed, 2 * NODES) > 0);
}

static void small_bursts_settle_on_fixed_layouts(void **)
{
	for (unsigned seed = 1; seed <= 15; seed++)
		assert_in_range(alternate(seed, NODES / 2), 1, NODES / 2);
}

/* The devices of that layout which no other tenant uses, once the running change has ended. */
static int64_t count_owners_devices(const struct sim *sim, enum sim_layout layout)
{
	int64_t n = 0;

	for (size_t i = 0; i < NODES; i++) {
		const char *name =
		    shk_labels_get(&sim->nodes[i].facts.labels, SHK_LABEL_MIG_CONFIG);

		if (shk_str_equals(name, sim->layouts[layout].name))
			n += sim_offers[layout].count;
	}
	for (size_t i = 0; i < sim->running.n; i++) {
		const struct sim_pod *pod = sim->running.items[i];

		n -= pod->class_->layout == layout && !shk_str_equals(pod->pod.namespace_, "owner");
	}
	return n;
}

/* Every node starts with the layout whose devices are guaranteed. Returns the number of changes. */
static int compete(unsigned seed)
{
	static const struct sim_class classes[] = {
	    {SIM_SMALL, 1, .mean_life_s = 600},
	    {SIM_LARGE, 1, .mean_life_s = 600},
	    {SIM_SMALL, 1, .priority = 5, .mean_life_s = 600},
	    {SIM_LARGE, 1, .priority = 5, .mean_life_s = 600},
	};
	enum sim_layout layout = seed % 2 ? SIM_SMALL : SIM_LARGE;
	int64_t guaranteed = 1 + rand_r(&seed) % (NODES * sim_offers[layout].count);
	int64_t lendable = rand_r(&seed) % guaranteed;
	size_t n_nodes[SIM_LAYOUTS] = {0};
	struct sim sim;

	n_nodes[layout] = NODES;
	sim_init(&sim, n_nodes, 1);
	sim.seed = seed;
	sim.pool.min_dwell_ms = 60000;
	sim_guarantee(&sim,
		      shk_arena_printf(&sim.arena, "%s%s", sim_offers[layout].resource,
				       rand_r(&seed) % 2 ? "/H100" : ""),
		      guaranteed, lendable);
	for (int minute = 0; minute < 120; minute++) {
		if (rand_r(&seed) % 2) {
			struct sim_pod *pod = sim_create_pod(&sim, &classes[rand_r(&seed) % 4]);

			pod->pod.namespace_ = rand_r(&seed) % 4 ? "lab" : "owner";
		}
		tick_and_check(&sim);
		assert_true(count_owners_devices(&sim, layout) >= guaranteed - lendable);
	}
	sim_fini(&sim);
	return sim.n_changes;
}

static void no_change_removes_what_a_tenant_keeps(void **)
{
	int n_changes = 0;

	for (unsigned seed = 1; seed <= 60; seed++)
		n_changes += compete(seed);
	assert_true(n_changes >= 60);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(large_bursts_respect_min_dwell),
	    cmocka_unit_test(small_bursts_settle_on_fixed_layouts),
	    cmocka_unit_test(no_change_removes_what_a_tenant_keeps),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
