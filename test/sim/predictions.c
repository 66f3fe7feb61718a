#include "predictions.h"

#include <stdio.h>
#include <string.h>

#include "daemon.h"
#include "rules.h"

#define FIRST_SEED  7000001
#define LAST_SEED   8000000
#define SHORT_GAP_S 20 /* between two workloads */
#define LONG_GAP_S  70
#define STARTS_MS   (15 * SECOND) /* after a dry run or a fix that says so */
#define AT_ONCE_MS  (3 * SECOND)  /* on an available GPU */
#define MOST_TRIED  5             /* of the available GPUs */
#define N_WORKLOADS 7

/* Of the latest workload. */
static struct {
	void (*next)(void);
	int next_ms;
	int workload;
	int n_predicted; /* pods that start */
	int n_evictions; /* before the available GPUs were tried */
	int tried_id;    /* the latest pod for them */
	char fix[200];
} state;

/* --- scenes ----------------------------------------------------------------------------------- */

static int draw(const struct scene *scene, int item, int feature, int n)
{
	return (int)(scene_hash(scene->seed, -700 - feature, item) % (unsigned)n);
}

void scene_make_quiet(struct scene *scene, int compares)
{
	int n = 0;

	scene->compares_dry_runs = compares;
	scene->evicts = scene->shares_fairly = scene->reclaims_surplus = 0;
	scene->reclaim_after_s = scene->has_gate = scene->has_mig_pool = scene->applies_layouts = 0;
	scene->probes_small = scene->probes_node = scene->probes_stop = scene->gate_depth = 0;
	memset(scene->faults, 0, sizeof scene->faults);
	for (int i = 0; i < STATIC_PODS; i++) {
		struct workload_spec *spec = &scene->workloads[i];

		if (!spec->exists || spec->resource == NO_GPU || spec->controller == STREAM ||
		    spec->awaits_leader || spec->absent_members) {
			*spec = (struct workload_spec){0};
			continue;
		}
		spec->arrival_s = (compares == COMPARES_ALL ? LONG_GAP_S : SHORT_GAP_S) * n++;
		spec->duration_s = spec->deadline_s = spec->priority = spec->pause_s = 0;
		spec->grace_s = spec->hangs = spec->hidden_nodes = spec->rejecting_nodes = 0;
		spec->rdma = 0;
		spec->volume = spec->volume < EACH_UNBOUND ? spec->volume : NO_VOLUME;
	}
}

/* Few random scenes evict anything. In these, three tenants ask for more than they are guaranteed.
 */
static void make_crowded(struct scene *scene)
{
	int n_nodes = 2 + draw(scene, 0, 0, 3);
	int seed = scene->seed;

	memset(scene, 0, sizeof *scene);
	scene->seed = seed;
	for (int i = 0; i < n_nodes; i++)
		scene->nodes[i] = (struct node_spec){.exists = 1, .gpus = 4};
	for (int i = 0; i < 3; i++) {
		int gpus = i == 0 ? 2 * n_nodes : n_nodes;

		scene->tenants[i] = (struct tenant_spec){
		    .exists = 1,
		    .limits = {{.exists = 1,
				.has_guarantee = 1,
				.guaranteed = gpus,
				.unlent = i == 1 ? gpus * draw(scene, i, 1, 2) : 0}}};
	}
	for (int i = 0; i < N_WORKLOADS; i++) {
		struct workload_spec *spec = &scene->workloads[i];

		*spec = (struct workload_spec){
		    .exists = 1,
		    .controller = JOB,
		    .tenant = i < 2 ? 2 - i * draw(scene, i, 2, 2) : draw(scene, i, 2, 4) % 3,
		    .amount = 1 << draw(scene, i, 3, i < 2 ? 2 : 3),
		    .replicas = i < 2 ? n_nodes + i * n_nodes : 1 + draw(scene, i, 4, 2)};
		if (spec->replicas == 2 && draw(scene, i, 6, 2))
			spec->grouping = BY_CONTROLLER;
	}
}

/* Every node gets a guaranteed pod of a tenant that then borrows, and a lender needs a whole node.
 */
static void need_surplus(struct workload_spec *workloads)
{
	for (int i = 0; i < 3; i++) {
		workloads[i].tenant = i < 2 ? 2 : 0;
		workloads[i].amount = i < 2 ? 1 : 4;
		workloads[i].grouping = NO_GROUP;
	}
	workloads[0].anti_affinity = BY_HOST;
}

void scene_add_predictions(struct scene *scene)
{
	if (scene->seed < FIRST_SEED || scene->seed > LAST_SEED)
		return;
	if (scene->seed % 2 == 0)
		make_crowded(scene);
	if (scene->seed % 4 == 0)
		need_surplus(scene->workloads);
	scene_make_quiet(scene, COMPARES_ALL);
	scene->evicts = draw(scene, 0, 7, 4) > 0;
	scene->shares_fairly = draw(scene, 0, 8, 2);
	scene->reclaims_surplus = draw(scene, 0, 9, 2);
	for (int i = 0; i < MAX_BANDS; i++) /* none ends during a comparison */
		scene->bands[i].min_runtime_s = 0;
	for (int i = 0; i < STATIC_PODS; i++)
		scene->workloads[i].refuses_eviction = 0;
}

/* --- after each workload, from the last step to the first ------------------------------------- */

static void then(void (*next)(void), int delay_ms)
{
	state.next = next;
	state.next_ms = world.now_ms + delay_ms;
}

static int count_running(int workload)
{
	int n = 0;

	FOR_PODS(pod)
		n += pod->workload == workload && is_running(pod);
	return n;
}

/* The oldest that is Pending, or else any; NULL if it has none. */
static const struct pod *find_pod(int workload)
{
	const struct pod *found = NULL;

	FOR_PODS(pod) {
		if (pod->workload == workload &&
		    (!found || (is_waiting(pod) && (!is_waiting(found) || pod->id < found->id))))
			found = pod;
	}
	return found;
}

/* The user gives up on the pods that have not started, so that none waits for the next workload. */
static void give_up(void)
{
	FOR_PODS(pod) {
		if (pod->workload == state.workload && is_waiting(pod))
			pod_delete(pod, NULL);
	}
}

static void compare_fix(void)
{
	if (count_running(state.workload) < state.n_predicted)
		violate("false-fix", find_pod(state.workload), "still waits after: %s", state.fix);
	give_up();
}

static bool is_named(const struct pod *pod, const char *command)
{
	size_t len = strlen(pod->name);

	for (const char *at = strstr(command, pod->name); at; at = strstr(at + 1, pod->name)) {
		if (at[len] == '\0' || strchr(" ,/;", at[len]))
			return true;
	}
	return false;
}

/* A command that opens an editor or lists budgets leaves the pods to the user. One that says that
 * it only waits leaves only the pods that must be stopped. */
static bool is_left_to_user(const struct pod *pod, const char *text, const char *command)
{
	const char *stops = strstr(text, "stop or scale down");

	return strstr(command, " edit ") || strstr(command, " get pdb") ||
	       (stops && strstr(stops, "only waits") && is_named(pod, stops));
}

static void apply_fix(void)
{
	static struct shk_buf text;
	static struct shk_buf command;
	const struct pod *waiting = find_pod(state.workload);

	shk_buf_clear(&text);
	shk_buf_clear(&command);
	if (!waiting || !is_waiting(waiting) ||
	    !daemon_fix(waiting, draw(world.scene, state.workload, 10, 6), &text, &command)) {
		give_up();
		return;
	}
	trace("fix for %s: %s", waiting->name, text.data);
	(void)snprintf(state.fix, sizeof state.fix, "%.199s", text.data);
	FOR_PODS(pod) {
		bool is_announced = is_named(pod, text.data);

		if (is_named(pod, command.data) != is_announced &&
		    (!is_announced || !is_left_to_user(pod, text.data, command.data)))
			violate("false-fix", pod, "is in only the text or the command of: %s",
				state.fix);
		if (is_announced)
			pod_delete(pod, NULL);
	}
	state.n_predicted = count_running(state.workload) + 1;
	then(compare_fix, STARTS_MS);
}

/* Submits small pods one by one, until one waits or has a pod evicted. */
static void try_available(void)
{
	const struct pod *last = state.tried_id ? pod_by_id(state.tried_id) : NULL;
	bool has_evicted = world.n_evictions > state.n_evictions;
	int n = count_running(PROBE) - (last && last->was_served && !is_waiting(last));

	if (!has_evicted && (!last || (!is_waiting(last) && n < MOST_TRIED))) {
		state.tried_id = pod_create(PROBE, 0)->id;
		then(try_available, AT_ONCE_MS);
		return;
	}
	/* A new borrower can let reclaim serve the waiting workload, which ends the comparison. */
	if (has_evicted && !(last && last->was_served)
		? n > state.n_predicted
		: n != earlier(state.n_predicted, MOST_TRIED))
		violate("false-available", last, "is of a tenant that starts %d pods, not %d", n,
			state.n_predicted);
	FOR_PODS(pod) {
		if (pod->workload == PROBE)
			pod_delete(pod, NULL);
	}
	then(apply_fix, STARTS_MS);
}

/* Of any tenant, while the workload may still wait and reserve nodes. */
static void read_available(void)
{
	struct workload_spec *spec = &world.scene->workloads[PROBE];

	*spec = (struct workload_spec){.exists = 1,
				       .tenant = draw(world.scene, state.workload, 11, 3),
				       .replicas = 1,
				       .resource = world.scene->workloads[state.workload].resource,
				       .amount = 1,
				       .cpus = -1};
	state.tried_id = 0;
	state.n_evictions = world.n_evictions;
	state.n_predicted = world.scene->tenants[spec->tenant].exists ? daemon_available(spec) : -1;
	trace("available to t%d: %d", spec->tenant, state.n_predicted);
	if (state.n_predicted < 0)
		apply_fix();
	else
		try_available();
}

static void compare_dry_run(void)
{
	int n = count_running(state.workload);

	if (n != state.n_predicted)
		violate("false-dry-run", find_pod(state.workload),
			"is of a workload that starts %d pods, not %d", n, state.n_predicted);
	if (world.scene->compares_dry_runs == COMPARES_ALL) {
		world.workloads[state.workload].is_deleted = true; /* so that no pod is replaced */
		read_available();
	} else if (n < world.scene->workloads[state.workload].replicas) {
		delete_pods(
		    &(struct fault_spec){.kind = DELETE_WORKLOAD, .target = state.workload});
	}
}

void predictions_note_creation(const struct pod *pod)
{
	if (!world.scene->compares_dry_runs || pod->workload >= STATIC_PODS ||
	    pod->index + 1 < pod->spec->replicas)
		return;
	/* The watch has shown none of its pods yet. */
	state.workload = pod->workload;
	state.n_predicted = daemon_dry_run(pod->workload);
	then(compare_dry_run, STARTS_MS);
}

void predictions_step(void)
{
	if (world.now_ms < predictions_next_ms())
		return;
	state.next_ms = 0;
	state.next();
}

int predictions_next_ms(void)
{
	return state.next_ms ? state.next_ms : NEVER;
}
