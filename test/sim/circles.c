#include "circles.h"

#include <stdio.h>

#include "history.h"

#define HOUR_MS      (3600 * SECOND)
#define MOST_PER_POD 6 /* A pod may be evicted so often in that hour, on average. */
#define MAX_PARENTS  32
#define N_JOBS       7
#define N_TENANTS    3
#define TOLERANCE    0.9 /* A slightly calmer scene may lead to a worse one. */

#define PICK(dice, ...)                                                                            \
	((const int[]){__VA_ARGS__}[roll(dice, sizeof((int[]){__VA_ARGS__}) / sizeof(int))])

struct dice {
	int seed;
	int n_rolls;
};

struct specimen {
	struct scene scene;
	double per_pod;
};

bool circles_may_resume(void)
{
	return world.scene->max_evictions > 0 && world.now_ms < HOUR_MS;
}

void circles_judge(void)
{
	int until_ms = later(HOUR_MS, world.scene->calm_s * SECOND);
	int n = 0;

	for (int i = 0; i < history.n_lives; i++)
		n += history.lives[i].evicted_in && history.lives[i].deleted_ms <= until_ms;
	world.verdict.n_evicted = n;
	if (world.scene->max_evictions > 0 && n > world.scene->max_evictions)
		violate("circle", NULL, "evicts %d pods in %d s", n, until_ms / SECOND);
}

/* --- the search ------------------------------------------------------------------------------- */

static int roll(struct dice *dice, unsigned n)
{
	return (int)(scene_hash(dice->seed, -91, dice->n_rolls++) % n);
}

static void mutate_job(struct dice *dice, struct workload_spec *job)
{
	int *const fields[] = {&job->amount,   &job->amount,  &job->replicas,  &job->priority,
			       &job->tenant,   &job->grace_s, &job->arrival_s, &job->replaces_late,
			       &job->grouping, &job->exists};
	int *field = fields[roll(dice, sizeof fields / sizeof *fields)];

	if (!job->exists)
		*job = (struct workload_spec){1, .controller = JOB, .replicas = 1, .amount = 2,
					      .grace_s = 30};
	if (field == &job->amount)
		*field = 1 + roll(dice, 8);
	else if (field == &job->replicas)
		*field = PICK(dice, 1, 1, 2, 3);
	else if (field == &job->priority)
		*field = PICK(dice, 0, 50, 100, 200);
	else if (field == &job->tenant)
		*field = roll(dice, N_TENANTS);
	else if (field == &job->grace_s)
		*field = PICK(dice, 0, 3, 10, 30, 150);
	else if (field == &job->arrival_s)
		*field = roll(dice, 38);
	else
		*field = !*field;
	if (job->grouping)
		job->replicas = later(job->replicas, 2);
}

/* The guarantees still fit on the nodes together. */
static void mutate_site(struct dice *dice, struct scene *scene)
{
	struct limit_spec *first = scene->tenants[0].limits;
	struct limit_spec *second = scene->tenants[1].limits;
	int gpus;

	switch (roll(dice, 5)) {
	case 0:
		gpus = PICK(dice, 0, 4, 8);
		scene->nodes[1] = (struct node_spec){gpus > 0, .gpus = gpus};
		break;
	case 1:
		*second = *first;
		second->guaranteed = roll(dice, 7);
		break;
	case 2:
		scene->seed++; /* That changes the timing. */
		break;
	default:
		first->guaranteed += PICK(dice, -2, -1, 1, 2);
	}
	gpus = scene->nodes[0].gpus + scene->nodes[1].gpus;
	first->guaranteed = earlier(later(first->guaranteed, 1), gpus);
	second->guaranteed = earlier(second->guaranteed, gpus - first->guaranteed);
}

static void mutate(struct dice *dice, struct scene *scene)
{
	struct workload_spec *jobs = &scene->workloads[SMALL_WORKLOADS];

	for (int i = roll(dice, 3); i >= 0; i--) {
		if (roll(dice, 4) == 0)
			mutate_site(dice, scene);
		else
			mutate_job(dice, &jobs[roll(dice, N_JOBS)]);
	}
	for (int i = 0; i < N_JOBS; i++)
		scene->tenants[jobs[i].tenant].exists = 1;
}

/* Returns at least 1. */
static int count_pods(const struct scene *scene)
{
	int n = 0;

	for (int i = 0; i < MAX_WORKLOADS; i++)
		n += scene->workloads[i].exists * scene->workloads[i].replicas;
	return later(n, 1);
}

/* Each circle is also tried with fair share and surplus. */
static int list_parents(const struct circle_search *search, struct specimen *parents)
{
	int n = 0;

	for (size_t i = 0; i < search->n_kept && n < MAX_PARENTS; i++) {
		if (!search->kept[i].max_evictions || search->kept[i].workloads[0].exists)
			continue;
		parents[n].scene = search->kept[i];
		parents[n].per_pod =
		    (double)search->kept[i].max_evictions / count_pods(&search->kept[i]);
		parents[n + 1] = parents[n];
		parents[n].scene.shares_fairly = parents[n].scene.reclaims_surplus = 1;
		n += 2;
	}
	return n;
}

int circles_search(const struct circle_search *search)
{
	static struct specimen parents[MAX_PARENTS]; /* These are too large for the stack. */
	static struct specimen child;
	static struct specimen worst;
	struct dice dice = {.seed = search->seed};
	int n_parents = list_parents(search, parents);
	int n_failed = 0;

	if (n_parents == 0)
		return search->n_runs;
	for (int i = 0; i < search->n_runs; i++) {
		struct specimen *parent = &parents[i % n_parents];
		struct verdict verdict;
		int n_pods;

		child = *parent;
		mutate(&dice, &child.scene);
		n_pods = count_pods(&child.scene);
		child.scene.max_evictions = MOST_PER_POD * n_pods;
		verdict = search->run(&child.scene);
		child.per_pod = (double)verdict.n_evicted / n_pods;
		if (verdict.kind[0]) {
			scene_print(&child.scene);
			printf("  FAILED %s: %s\n", verdict.kind, verdict.text);
			n_failed++;
		}
		if (child.per_pod >= TOLERANCE * parent->per_pod)
			*parent = child;
		if (child.per_pod > worst.per_pod)
			worst = child;
	}
	printf("the worst scene has %.1f evictions per pod in an hour:\n", worst.per_pod);
	scene_print(&worst.scene);
	return n_failed;
}
