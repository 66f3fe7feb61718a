/* controllers.c - jobs that state their size, and kubelets that reject pods. Only the scenes from
 * FIRST_JOB_SEED on have them. */
#include <string.h>

#include "daemon.h"
#include "rules.h"

#define FIRST_JOB_SEED 2000001
#define LAST_JOB_SEED  3000000
#define MOST_REJECTED  2             /* pods of one workload */
#define MOST_LOST      4             /* pods on a node with a lost GPU */
#define RESTS_MS       (12 * SECOND) /* from a bind there, until the node is open again */
#define REMEMBERS_MS   (1800 * SECOND)
#define ARRIVAL_GAP_S  20
#define STARTS_MS      (15 * SECOND) /* after a dry run that says so */

static struct {
	bool has_job;    /* as last published, */
	int n_succeeded; /* and its status */
	int n_rejected;
	int rejected_ms;
	int n_predicted; /* pods that start, by the dry run */
	int compare_ms;
} states[MAX_WORKLOADS];

/* The pods that have failed for a node's lost GPU. */
static struct {
	int n;
	unsigned tenants;
	int first_ms;
} losses[MAX_NODES];

/* --- scenes ----------------------------------------------------------------------------------- */

static int draw(const struct scene *scene, int workload, int feature, int n)
{
	return (int)(scene_hash(scene->seed, -60 - feature, workload) % (unsigned)n);
}

static void make_job(struct scene *scene, int i)
{
	struct workload_spec *spec = &scene->workloads[i];

	if (!spec->grouping)
		spec->replicas = 2 + draw(scene, i, 1, MAX_MEMBERS - 1);
	spec->controller = JOB;
	spec->grouping = AS_JOB_SET;
	spec->absent_members = spec->awaits_leader = 0;
	spec->size_source = draw(scene, i, 2, 2) ? BY_TORCHRUN : BY_JOB;
	if (!has_affinity(spec) && spec->size_source != BY_TORCHRUN)
		spec->topology = NO_TOPOLOGY;
	spec->is_collected = spec->is_collected && spec->size_source == BY_JOB;
	spec->replaces_late = spec->size_source == BY_TORCHRUN || draw(scene, i, 3, 2);
	spec->pause_s = 4 * draw(scene, i, 4, 3);
	spec->stops_in_turn = draw(scene, i, 5, 4) > 0;
	if (draw(scene, i, 6, 2))
		scene->faults[i % (MAX_FAULTS - 1)] =
		    (struct fault_spec){.exists = 1,
					.kind = DELETE_POD,
					.at_s = spec->arrival_s + 30 + draw(scene, i, 7, 40),
					.target = i,
					.amount = ALL_PODS};
}

/* The workloads come one by one and stay, and nothing else happens. */
static void make_quiet(struct scene *scene)
{
	int n = 0;

	scene->compares_dry_runs = 1;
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
		spec->arrival_s = ARRIVAL_GAP_S * n++;
		spec->duration_s = spec->deadline_s = spec->priority = spec->pause_s = 0;
		spec->grace_s = spec->hangs = spec->hidden_nodes = spec->rejecting_nodes = 0;
		spec->rdma = 0;
		spec->volume = spec->volume < EACH_UNBOUND ? spec->volume : NO_VOLUME;
	}
}

void scene_add_jobs(struct scene *scene)
{
	if (scene->seed < FIRST_JOB_SEED || scene->seed > LAST_JOB_SEED)
		return;
	for (int i = 0; i < FORGER; i++) {
		struct workload_spec *spec = &scene->workloads[i];

		if (!spec->exists || spec->resource == NO_GPU || spec->controller == STREAM)
			continue;
		if (draw(scene, i, 0, spec->grouping ? 1 : 3) == 0)
			make_job(scene, i);
		else if (spec->controller == JOB && spec->replicas == 1)
			spec->rejecting_nodes = draw(scene, i, 8, 4);
	}
	scene->nodes[0].has_lost_gpu = scene->seed % 6 == 1;
	if (scene->seed % 3 == 0)
		make_quiet(scene);
}

/* --- objects ---------------------------------------------------------------------------------- */

static void write_job(struct shk_buf *out, int workload)
{
	const struct workload_spec *spec = &world.scene->workloads[workload];

	put(out,
	    "{'apiVersion':'batch/v1','kind':'Job','metadata':{'name':'w%d','namespace':'t%d',"
	    "'uid':'owner-%d','resourceVersion':'%d','labels':{'" JOB_SET "jobset-name':'w%d',"
	    "'" JOB_SET "global-replicas':'1'}},'status':{'succeeded':%d},",
	    workload, spec->tenant, workload, world.version, workload,
	    states[workload].n_succeeded);
	put(out,
	    "'spec':{'parallelism':%d,'completions':%d,'completionMode':'Indexed','template':{"
	    "'metadata':{'labels':{'" JOB_SET "jobset-name':'w%d'}},'spec':{'containers':[{"
	    "'name':'main','resources':{'limits':{'%s':'%d'}}}]}}}}",
	    spec->replicas, spec->replicas, workload, resource_name(spec->resource), spec->amount);
}

void list_jobs(struct shk_buf *out)
{
	for (int i = 0; i < MAX_WORKLOADS; i++) {
		if (!states[i].has_job)
			continue;
		write_job(out, i);
		put(out, ",");
	}
}

static void publish_job(int workload, bool exists)
{
	int n_succeeded = world.workloads[workload].n_succeeded;
	const char *type = states[workload].has_job ? "MODIFIED" : "ADDED";

	if (exists == states[workload].has_job &&
	    (!exists || n_succeeded == states[workload].n_succeeded))
		return;
	states[workload].has_job = exists;
	states[workload].n_succeeded = n_succeeded;
	write_job(api_begin_event(exists ? type : "DELETED"), workload);
	api_end_event("jobs");
}

/* --- rejections ------------------------------------------------------------------------------- */

static bool has_other_waiting_pod(const struct pod *pod)
{
	FOR_PODS(other) {
		if (other != pod && (other->node == NO_NODE || other->deleted_ms ||
				     other->bound_ms > pod->created_ms))
			return true;
	}
	return world.changed_ms > pod->created_ms;
}

/* On a node that has rejected neither its workload nor any pod for a lost GPU. */
static bool fits_elsewhere(struct pod *pod)
{
	const struct entry entry = {
	    .pods = {pod}, .n = 1, .workload = pod->workload, .spec = pod->spec};
	static struct layout layout;

	if (pod_is_opaque(pod) || has_other_waiting_pod(pod))
		return false;
	layout_now(&layout, true);
	for (int i = layout.n - 1; i >= 0; i--) {
		if (layout.items[i].pod == pod)
			layout_remove(&layout, i);
	}
	layout.closed |= world.workloads[pod->workload].rejected_on;
	for (int node = 0; node < MAX_NODES; node++)
		layout.closed |= losses[node].n > 0 ? bit(node) : 0;
	return entry_fits(&layout, &entry, SURELY);
}

/* The rules for probes and groups assume that a bound pod runs. */
static bool meets_lost_gpu(const struct pod *pod, int node)
{
	return world.scene->nodes[node].has_lost_gpu && pod->workload < FORGER &&
	       pod->spec->resource != NO_GPU && !pod->spec->grouping;
}

/* Pods of the same tenant, or of two others, have failed there. */
static bool is_loss_known(const struct pod *pod, int node)
{
	unsigned tenants = losses[node].tenants;

	return ((tenants & bit(pod->spec->tenant)) || (tenants & (tenants - 1))) &&
	       world.disturbed_ms < pod->created_ms &&
	       world.restarted_ms + 3 * SECOND <= losses[node].first_ms &&
	       world.now_ms < losses[node].first_ms + REMEMBERS_MS;
}

void check_rejected(struct pod *pod, int node)
{
	int since_ms = states[pod->workload].rejected_ms;

	if ((world.workloads[pod->workload].rejected_on & bit(node)) &&
	    later(world.disturbed_ms, world.restarted_ms) + 3 * SECOND <= since_ms &&
	    fits_elsewhere(pod))
		violate("rejected-again", pod, "returns to n%d, although another node fits", node);
	if (meets_lost_gpu(pod, node) && is_loss_known(pod, node) && fits_elsewhere(pod))
		violate("lost-gpu", pod, "goes to n%d, although another node fits", node);
}

const char *rejection_status(const struct pod *pod)
{
	return meets_lost_gpu(pod, pod->node)
		   ? "'reason':'UnexpectedAdmissionError','message':'rpc error: GPU is lost',"
		   : "'reason':'TopologyAffinityError',";
}

static bool plugin_fails(const struct pod *pod)
{
	if (losses[pod->node].n == MOST_LOST)
		return false;
	if (losses[pod->node].n++ == 0)
		losses[pod->node].first_ms = world.now_ms;
	losses[pod->node].tenants |= bit(pod->spec->tenant);
	disturb(RESTS_MS);
	return true;
}

bool kubelet_rejects(const struct pod *pod)
{
	if (meets_lost_gpu(pod, pod->node))
		return plugin_fails(pod);
	if (!((unsigned)pod->spec->rejecting_nodes & bit(pod->node)) ||
	    states[pod->workload].n_rejected == MOST_REJECTED)
		return false;
	states[pod->workload].n_rejected++;
	states[pod->workload].rejected_ms = world.now_ms;
	return true;
}

/* --- dry runs --------------------------------------------------------------------------------- */

/* The user gives up on a workload that has not started whole, so that none waits for the next. */
static void compare(int workload)
{
	const struct fault_spec deletion = {.kind = DELETE_WORKLOAD, .target = workload};
	const struct pod *last = NULL;
	int n_started = 0;

	states[workload].compare_ms = 0;
	FOR_PODS(pod) {
		if (pod->workload != workload)
			continue;
		n_started += is_running(pod);
		last = pod;
	}
	if (n_started != states[workload].n_predicted)
		violate("false-dry-run", last, "is of a workload that starts %d pods, not %d",
			n_started, states[workload].n_predicted);
	if (n_started < world.scene->workloads[workload].replicas)
		delete_pods(&deletion);
}

void controllers_note_creation(const struct pod *pod)
{
	const struct workload_spec *spec = pod->spec;

	if (spec->size_source == BY_JOB)
		publish_job(pod->workload, true);
	if (!world.scene->compares_dry_runs || is_static(pod) || pod->index + 1 < spec->replicas)
		return;
	/* The watch has shown none of its pods yet. */
	states[pod->workload].n_predicted = daemon_dry_run(pod->workload);
	states[pod->workload].compare_ms = world.now_ms + STARTS_MS;
}

/* --- steps ------------------------------------------------------------------------------------ */

void controllers_step(void)
{
	for (int i = 0; i < MAX_WORKLOADS; i++) {
		if (states[i].has_job)
			publish_job(i, !world.workloads[i].is_deleted);
		if (states[i].compare_ms == world.now_ms)
			compare(i);
	}
}

int controllers_next_ms(void)
{
	int next_ms = NEVER;

	for (int i = 0; i < MAX_WORKLOADS; i++) {
		if (states[i].compare_ms)
			next_ms = earlier(next_ms, states[i].compare_ms);
	}
	return next_ms;
}
