/* controllers.c - jobs that state their size, and kubelets that reject pods. Only the scenes from
 * FIRST_JOB_SEED on have them. */
#include "predictions.h"
#include "rules.h"

#define FIRST_JOB_SEED 2000001
#define LAST_JOB_SEED  3000000
#define MOST_REJECTED  2             /* pods of one workload */
#define MOST_LOST      4             /* pods on a node with a lost GPU */
#define RESTS_MS       (12 * SECOND) /* from a bind there, until the node is open again */
#define REMEMBERS_MS   (1800 * SECOND)

static struct {
	bool has_job;    /* as last published, */
	int n_succeeded; /* and its status */
	int n_rejected;
	int rejected_ms;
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

void scene_add_jobs(struct scene *scene)
{
	scene_add_predictions(scene);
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
		scene_make_quiet(scene, COMPARES_DRY_RUNS);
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
	for (int i = 0; i < world.n_workloads; i++) {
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

/* --- steps ------------------------------------------------------------------------------------ */

void controllers_note_creation(const struct pod *pod)
{
	const struct workload_spec *spec = pod->spec;

	if (spec->size_source == BY_JOB)
		publish_job(pod->workload, true);
	predictions_note_creation(pod);
}

void controllers_step(void)
{
	for (int i = 0; i < world.n_workloads; i++) {
		if (states[i].has_job)
			publish_job(i, !world.workloads[i].is_deleted);
	}
	predictions_step();
	rollouts_step();
}

int controllers_next_ms(void)
{
	return earlier(predictions_next_ms(), rollouts_next_ms());
}
