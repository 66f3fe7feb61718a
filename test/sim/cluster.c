/* cluster.c - the controllers, the kubelets, and what goes wrong. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon.h"
#include "history.h"
#include "moves.h"
#include "rules.h"

#define TOLERATION_MS (40 * SECOND)
#define FOR_GOOD_MS   (80000 * SECOND) /* the end of such a grant */

/* --- pods ------------------------------------------------------------------------------------- */

struct pod *pod_by_id(int id)
{
	FOR_PODS(pod) {
		if (pod->id == id && !pod->is_removed)
			return pod;
	}
	return NULL;
}

struct pod *pod_by_uid(const char *uid)
{
	return pod_by_id((int)strtol(uid + strlen("uid-"), NULL, 10));
}

/* The disruption controller. */
static void update_budget(int workload)
{
	const struct workload_spec *spec = &world.scene->workloads[workload];
	int allowed = spec->may_lose - spec->replicas;

	if (!spec->has_budget)
		return;
	FOR_PODS(pod)
		allowed += pod->workload == workload && is_running(pod);
	if (later(0, allowed) == world.workloads[workload].n_disruptions)
		return;
	world.workloads[workload].n_disruptions = later(0, allowed);
	write_budget(api_begin_event("MODIFIED"), workload);
	api_end_event("poddisruptionbudgets");
}

static void send_pod(struct pod *pod, const char *type)
{
	struct shk_buf *out = api_begin_event(type);

	history_note(pod, strcmp(type, "DELETED") == 0);
	pod->version = world.version;
	write_pod(out, pod);
	api_end_event("pods");
	update_budget(pod->workload);
}

void pod_publish(struct pod *pod)
{
	send_pod(pod, "MODIFIED");
}

static void start_static(struct pod *pod)
{
	(void)snprintf(pod->namespace_, sizeof pod->namespace_, "kube-system");
	pod->node = pod->index;
	pod->phase = RUNNING;
	pod->bound_ms = world.now_ms;
}

struct pod *pod_create(int workload, int index)
{
	const struct workload_spec *spec = &world.scene->workloads[workload];
	bool is_gated = world.scene->has_gate && spec->resource != NO_GPU;
	struct pod *pod = world.pods;

	while (pod->id || pod->counted_ms)
		pod++;
	world.n_slots = later(world.n_slots, (int)(pod - world.pods) + 1);
	assert(world.n_slots < MAX_PODS);
	*pod = (struct pod){
	    .id = ++world.last_id,
	    .workload = workload,
	    .index = index,
	    .spec = spec,
	    .amount = index == 0 && spec->first_amount ? spec->first_amount : spec->amount,
	    .selector = index == 0 && spec->first_selector ? spec->first_selector : spec->selector,
	    .node = NO_NODE,
	    .nominated = NO_NODE,
	    .turn_node = NO_NODE,
	    .assumed = NO_NODE,
	    .created_ms = world.now_ms,
	    .is_gated = is_gated,
	    .was_gated = is_gated,
	    .revision = world.workloads[workload].revision,
	    .due_ms = NEVER,
	    .attempt_ms = NEVER,
	};
	if (spec->controller == STATEFUL_SET ||
	    (spec->controller == BARE_PODS && workload != PROBE))
		(void)snprintf(pod->name, sizeof pod->name, "w%d-%d", workload, index);
	else
		(void)snprintf(pod->name, sizeof pod->name, "w%d-%d-%d", workload, index, pod->id);
	(void)snprintf(pod->uid, sizeof pod->uid, "uid-%d", pod->id);
	(void)snprintf(pod->namespace_, sizeof pod->namespace_, "t%d", namespace_number(spec));
	trace("create %s", pod->name);
	if (is_static(pod))
		start_static(pod);
	controllers_note_creation(pod);
	claim_send(pod, "ADDED");
	send_pod(pod, "ADDED");
	scheduler_pod_updated(pod);
	note_change();
	return pod;
}

static bool is_replaced_late(const struct pod *pod)
{
	return pod->spec->controller == STATEFUL_SET ||
	       (pod->spec->replaces_late && pod->phase != SUCCEEDED);
}

static void replace(const struct pod *pod)
{
	struct workload *workload = &world.workloads[pod->workload];

	if (!workload->is_deleted && pod->spec->controller != BARE_PODS && workload->revision == 0)
		workload->create_ms[pod->index] =
		    world.now_ms + 30 + pod->spec->pause_s * SECOND +
		    (int)(scene_hash(world.scene->seed, -3, world.now_ms) % 1000);
}

/* The longest that shikiri may keep the allocation of a pod whose end it has not seen. */
static void linger(struct pod *pod)
{
	pod->is_removed = true;
	pod->phase = RUNNING;
	pod->deleted_ms = pod->deleted_ms ? pod->deleted_ms : world.now_ms;
	pod->due_ms = world.now_ms + (pod->spec->grace_s + 60) * SECOND;
}

/* A restart loses the events that a late watch has not delivered. */
static bool may_go_unseen(void)
{
	for (const struct fault_spec *fault = world.scene->faults;
	     fault < world.scene->faults + MAX_FAULTS; fault++) {
		if (fault->exists && fault->kind == RESTART &&
		    world.now_ms <= (fault->at_s + fault->for_s) * SECOND &&
		    fault->at_s * SECOND <= later(world.now_ms, world.disturbed_ms) + SECOND)
			return true;
	}
	return false;
}

static void remove_object(struct pod *pod)
{
	send_pod(pod, "DELETED");
	claim_delete(pod);
	if (pod->node != NO_NODE && may_go_unseen())
		linger(pod);
	world.tenants[pod->spec->tenant].freed_ms = world.now_ms;
	if (is_replaced_late(pod))
		replace(pod);
	if (!pod->is_removed)
		pod->id = 0;
	if (!pod->id && pod->deleted_ms && world.scene->scheduler_lag_ms)
		pod->counted_ms = world.now_ms + world.scene->scheduler_lag_ms;
	scheduler_cluster_changed();
	note_change();
}

static void bind_claim(const struct pod *pod)
{
	bool *is_bound = &world.workloads[pod->workload].is_claim_bound[pod->index];

	if (pod->spec->volume != EACH_UNBOUND || *is_bound)
		return;
	*is_bound = true;
	write_volume(api_begin_event("MODIFIED"), pod->workload, pod->index);
	api_end_event("persistentvolumes");
	write_claim(api_begin_event("MODIFIED"), pod->workload, pod->index);
	api_end_event("persistentvolumeclaims");
}

void pod_bind(struct pod *pod, int node)
{
	const struct workload_spec *spec = pod->spec;

	trace("bind %s to n%d", pod->name, node);
	if (pod->nominated != NO_NODE && pod->nominated != node)
		scheduler_cluster_changed();
	pod->node = node;
	scheduler_pod_bound(pod);
	pod->nominated = pod->assumed = NO_NODE;
	pod->is_turn_nominated = false;
	pod->phase = RUNNING;
	pod->bound_ms = world.now_ms;
	pod->attempt_ms = NEVER;
	if (!world.workloads[pod->workload].started_ms)
		world.workloads[pod->workload].started_ms = world.now_ms;
	if (spec->duration_s)
		pod->due_ms =
		    world.now_ms + (spec->duration_s + pod->index * spec->skew_s) * SECOND;
	if (is_busy() && pod->due_ms > world.scene->calm_s * SECOND)
		pod->due_ms = NEVER;
	if (spec->deadline_s) /* kubelet stops it */
		pod->due_ms = earlier(pod->due_ms,
				      world.now_ms + (spec->deadline_s + spec->grace_s) * SECOND);
	pod->is_rejected = kubelet_rejects(pod);
	if (pod->is_rejected)
		pod->due_ms = world.now_ms + SECOND;
	bind_claim(pod);
	create_workers(pod);
	pod_publish(pod);
	note_change();
	if (spec->resource == NO_GPU)
		disturb(0);
}

static int stop_ms(const struct pod *pod)
{
	const struct workload_spec *spec = pod->spec;

	return spec->grace_s * SECOND * (spec->stops_in_turn ? pod->index + 1 : spec->replicas) /
	       spec->replicas;
}

void pod_delete(struct pod *pod, const char *disruption)
{
	if (pod->deleted_ms)
		return;
	trace("delete %s%s%s", pod->name, disruption ? ": " : "", disruption ? disruption : "");
	if (pod->phase <= RUNNING && !is_replaced_late(pod))
		replace(pod);
	world.workloads[pod->workload].hit_ms = world.now_ms;
	if (pod->phase != RUNNING) {
		remove_object(pod);
		return;
	}
	pod->deleted_ms = world.now_ms;
	pod->disruption = disruption;
	pod->due_ms = pod->spec->hangs ? NEVER : world.now_ms + stop_ms(pod) + 300;
	pod_publish(pod);
	note_change();
}

static void force_delete(struct pod *pod)
{
	pod_delete(pod, NULL);
	if (!pod->id || pod->is_removed)
		return;
	linger(pod);
	remove_object(pod);
}

static void succeed(struct pod *pod)
{
	struct workload *workload = &world.workloads[pod->workload];

	trace("%s has succeeded", pod->name);
	if (workload->n_succeeded++ == 0)
		workload->succeeded_ms = world.now_ms;
	workload->succeeded_on |= bit(pod->node);
	world.tenants[pod->spec->tenant].freed_ms = world.now_ms;
	pod->phase = SUCCEEDED;
	pod->due_ms = pod->spec->is_collected ? world.now_ms + 3 * SECOND : NEVER;
	if (pod->spec->controller != STREAM) {
		pod_publish(pod);
		claim_allocate(pod, NO_NODE);
		scheduler_cluster_changed();
		note_change();
		return;
	}
	if (world.now_ms < STREAMS_MS || world.is_waiting_for_stream || probe_needs_streams())
		replace(pod);
	remove_object(pod);
}

static void reject(struct pod *pod)
{
	trace("kubelet rejects %s", pod->name);
	world.workloads[pod->workload].rejected_on |= bit(pod->node);
	pod->phase = FAILED;
	pod_publish(pod);
	replace(pod);
	remove_object(pod);
}

/* A lost node's kubelet reports nothing. */
static int pod_due_ms(const struct pod *pod)
{
	return pod->node != NO_NODE && world.nodes[pod->node].lost_ms ? NEVER : pod->due_ms;
}

static void advance_pod(struct pod *pod)
{
	if (pod->is_removed) {
		pod->id = 0;
		note_change();
		disturb(0);
	} else if (is_running(pod) && pod->is_rejected) {
		reject(pod);
	} else if (is_running(pod)) {
		succeed(pod);
	} else {
		trace("%s is gone", pod->name);
		pod->phase = pod->phase == RUNNING ? FAILED : pod->phase;
		remove_object(pod);
	}
}

/* --- faults ----------------------------------------------------------------------------------- */

void node_publish(int node)
{
	struct shk_buf *out = api_begin_event("MODIFIED");

	world.nodes[node].version = world.version;
	write_node(out, node);
	api_end_event("nodes");
	scheduler_cluster_changed();
}

static void empty_node(int node, bool is_drain)
{
	FOR_PODS(pod) {
		if (pod->node == node && is_running(pod) && !is_static(pod) &&
		    !(is_drain && pod->spec->has_budget))
			pod_delete(pod,
				   is_drain ? "EvictionByEvictionAPI" : "DeletionByTaintManager");
	}
	disturb(0);
}

static void linger_again(void)
{
	FOR_PODS(pod) {
		if (pod->is_removed)
			linger(pod);
	}
}

static void change_node(const struct fault_spec *fault, bool begins)
{
	static const char *const taints[] = {"node.kubernetes.io/disk-pressure",
					     "ToBeDeletedByClusterAutoscaler",
					     "karpenter.sh/disrupted"};
	struct node *node = &world.nodes[fault->target];

	if (!world.scene->nodes[fault->target].exists)
		return;
	if (fault->kind == TAINT) {
		node->taint = begins ? taints[fault->amount] : NULL;
	} else if (fault->kind == LOSE_DEVICES) {
		node->lacks_devices = begins;
	} else if (fault->kind == LOSE_LABELS) {
		node->lacks_labels = begins;
	} else if (fault->kind != LOSE_NODE) {
		node->is_cordoned = begins;
		node->has_own_cordon = false;
	} else if (begins && !node->lost_ms) {
		node->lost_ms = world.now_ms;
		node->evict_ms = world.now_ms + TOLERATION_MS;
	} else if (!begins && node->lost_ms) {
		node->lost_ms = node->evict_ms = 0;
		node->ready_ms = world.now_ms;
		linger_again();
	}
	node_publish(fault->target);
	if (fault->kind == DRAIN && begins)
		empty_node(fault->target, true);
}

void delete_pods(const struct fault_spec *fault)
{
	struct workload *workload = &world.workloads[fault->target];

	if (fault->kind == DELETE_WORKLOAD) {
		workload->is_deleted = true;
		memset(workload->create_ms, 0, sizeof workload->create_ms);
	}
	FOR_PODS(pod) {
		if (pod->workload != fault->target || pod->is_removed ||
		    (pod->index != fault->amount && fault->amount != ALL_PODS &&
		     fault->kind != DELETE_WORKLOAD))
			continue;
		if (fault->kind == FORCE_DELETE)
			force_delete(pod);
		else
			pod_delete(pod, NULL);
	}
}

static void change_quota(const struct fault_spec *fault, bool begins)
{
	struct tenant *tenant = &world.tenants[fault->target];
	int end_ms = fault->for_s ? (fault->at_s + fault->for_s) * SECOND : FOR_GOOD_MS;

	if (!tenant->limits[0].exists || !tenant->limits[0].has_guarantee)
		return;
	if (fault->kind == EDIT_QUOTA) {
		tenant->limits[0].guaranteed = fault->amount;
	} else if (begins && fault->amount) {
		tenant->granted = fault->amount;
		tenant->grant_end_ms = end_ms;
	} else if (end_ms == tenant->grant_end_ms) {
		tenant->granted = 0;
	}
	note_losses(true);
	if (begins)
		daemon_apply_documents();
}

static void restart(const struct fault_spec *fault, bool begins)
{
	daemon_stop();
	if (!begins || !fault->for_s)
		daemon_start();
	world.restarted_ms = world.now_ms;
	linger_again();
	disturb(((begins ? fault->for_s : 0) + 12) * SECOND);
}

/* The requests that are under way at its end take their time too. */
static void slow_down(const struct fault_spec *fault, int for_ms)
{
	world.slow_ms = world.now_ms + for_ms;
	world.api_latency_ms = fault->amount * SECOND / 10;
	world.disturbed_ms = later(world.disturbed_ms, world.slow_ms + world.api_latency_ms);
}

static bool is_of_node(const struct fault_spec *fault)
{
	return (fault->kind >= CORDON && fault->kind <= LOSE_NODE) || fault->kind == TAINT ||
	       fault->kind >= LOSE_DEVICES;
}

static void impair_api(const struct fault_spec *fault, bool begins)
{
	int for_ms = begins ? fault->for_s * SECOND : 0;

	if (fault->kind == REFUSE_DRA) {
		if (begins)
			api_refuse_dra(fault->target, world.now_ms + for_ms);
		disturb(for_ms + 30 * SECOND); /* The daemon asks again after so long. */
	} else if (fault->kind == LOSE_RESPONSES) {
		world.loses_responses_ms = later(world.loses_responses_ms, world.now_ms + for_ms);
		disturb(for_ms + 12 * SECOND);
	} else {
		api_delay_watch(fault->kind == LATE_PODS ? "pods" : "nodes", world.now_ms + for_ms);
		disturb(for_ms);
	}
}

static void inject(const struct fault_spec *fault, bool begins)
{
	int for_ms = begins ? fault->for_s * SECOND : 0;

	if (settings.traces) {
		printf("%8.3f  fault %s:", world.now_ms / 1000.0, begins ? "begins" : "ends");
		scene_print_fault(fault);
	}
	note_change();
	if (fault->kind == SLOW_API) {
		slow_down(fault, for_ms);
		return;
	}
	disturb(0);
	world.has_shrunk = world.has_shrunk || fault->kind == TAINT ||
			   (fault->kind >= FORCE_DELETE && fault->kind <= GRANT);
	if (fault->kind <= FORCE_DELETE) {
		delete_pods(fault);
	} else if (is_of_node(fault)) {
		change_node(fault, begins);
	} else if (fault->kind <= GRANT) {
		change_quota(fault, begins);
	} else if (fault->kind == EDIT_DOMAIN) {
		world.scene->tenants[fault->target].joins_first_domain ^= 1;
		note_losses(true);
		daemon_apply_documents();
	} else if (fault->kind == MOVE) {
		move_namespace(fault, begins);
	} else if (fault->kind == EDIT_POOL || fault->kind == EDIT_UNIT) {
		toggle_pool(fault);
	} else if (fault->kind == RENAME) {
		world.tenants[fault->target].n_renames++;
		daemon_replace_documents();
	} else if (fault->kind == RESTART) {
		restart(fault, begins);
	} else {
		impair_api(fault, begins);
	}
}

/* When the fault next begins or ends. */
static int fault_due_ms(const struct fault_spec *fault)
{
	int begin_ms = fault->at_s * SECOND;
	int end_ms = begin_ms + fault->for_s * SECOND;

	if (!fault->exists || end_ms <= world.scene_ms)
		return NEVER;
	return begin_ms > world.scene_ms ? begin_ms : end_ms;
}

static int deletion_ms(int workload)
{
	const struct workload_spec *spec = &world.scene->workloads[workload];
	int at_s = spec->arrival_s + 1 + spec->lifetime_s;

	if (!spec->exists || !spec->lifetime_s || at_s > world.scene->calm_s ||
	    world.workloads[workload].is_deleted)
		return NEVER;
	return at_s * SECOND + (int)(scene_hash(world.scene->seed, -6, workload) % SECOND);
}

/* --- steps ------------------------------------------------------------------------------------ */

void cluster_begin(void)
{
	const struct scene *scene = world.scene;

	for (int i = 0; i < MAX_TENANTS; i++)
		memcpy(world.tenants[i].limits, scene->tenants[i].limits,
		       sizeof world.tenants[i].limits);
	for (int i = 0; i < world.n_workloads; i++) {
		const struct workload_spec *spec = &scene->workloads[i];
		int first_ms = (spec->arrival_s + 1) * SECOND +
			       (i < SMALL_WORKLOADS ? 50 * i : 389 * i % SECOND);
		int gap_ms = scene->compares_dry_runs ? 0
						      : (int)(scene_hash(scene->seed, -4, i) % 40) +
							    spec->pause_s * SECOND;

		for (int k = 0; spec->exists && k < (spec->awaits_leader ? 1 : spec->replicas); k++)
			world.workloads[i].create_ms[k] = first_ms + k * gap_ms;
		for (int k = 0; spec->exists && spec->controller == KUBELET && k < spec->replicas;
		     k++)
			world.workloads[i].create_ms[k] = scene->nodes[k].exists ? world.now_ms : 0;
	}
	note_losses(true);
}

void cluster_step(void)
{
	for (int i = 0; i < MAX_FAULTS; i++) {
		const struct fault_spec *fault = &world.scene->faults[i];

		if (fault_due_ms(fault) <= world.now_ms)
			inject(fault, fault->at_s * SECOND > world.scene_ms);
	}
	world.scene_ms = world.now_ms;
	for (int node = 0; node < world.n_nodes; node++) {
		if (world.nodes[node].evict_ms == world.now_ms) {
			world.nodes[node].evict_ms = 0;
			empty_node(node, false);
		}
	}
	FOR_PODS(pod) {
		if (pod_due_ms(pod) <= world.now_ms)
			advance_pod(pod);
	}
	for (int i = 0; i < world.n_workloads; i++) {
		if (deletion_ms(i) <= world.now_ms)
			delete_pods(&(struct fault_spec){.kind = DELETE_WORKLOAD, .target = i});
		for (int k = 0; k < world.scene->workloads[i].replicas; k++) {
			if (world.workloads[i].create_ms[k] != world.now_ms)
				continue;
			world.workloads[i].create_ms[k] = 0;
			(void)pod_create(i, k);
		}
	}
	controllers_step();
}

int cluster_next_ms(void)
{
	int next_ms = controllers_next_ms();

	for (int i = 0; i < MAX_FAULTS; i++)
		next_ms = earlier(next_ms, fault_due_ms(&world.scene->faults[i]));
	for (int node = 0; node < world.n_nodes; node++) {
		if (world.nodes[node].evict_ms)
			next_ms = earlier(next_ms, world.nodes[node].evict_ms);
	}
	FOR_PODS(pod)
		next_ms = earlier(next_ms, pod_due_ms(pod));
	for (int i = 0; i < world.n_workloads; i++) {
		next_ms = earlier(next_ms, deletion_ms(i));
		for (int k = 0; k < world.scene->workloads[i].replicas; k++) {
			if (world.workloads[i].create_ms[k])
				next_ms = earlier(next_ms, world.workloads[i].create_ms[k]);
		}
	}
	return next_ms;
}

bool cluster_has_more_pods(void)
{
	bool has_more = controllers_next_ms() != NEVER;

	for (int i = 0; i < MAX_FAULTS; i++)
		has_more = has_more || fault_due_ms(&world.scene->faults[i]) != NEVER;
	for (int node = 0; node < world.n_nodes; node++)
		has_more = has_more || world.nodes[node].evict_ms || world.nodes[node].is_changing;
	for (int i = 0; i < world.n_workloads; i++) {
		for (int k = 0; k < MAX_REPLICAS; k++)
			has_more = has_more || world.workloads[i].create_ms[k];
	}
	FOR_PODS(pod)
		has_more = has_more || (pod->deleted_ms && pod_due_ms(pod) != NEVER);
	return has_more;
}

/* Nothing more will happen by itself, nor change its meaning with time. */
bool cluster_is_settled(void)
{
	FOR_PODS(pod) {
		int lost_ms = pod->node == NO_NODE ? 0 : world.nodes[pod->node].lost_ms;
		int overdue_ms =
		    pod->deleted_ms + allowed_stop_s(pod->spec) * SECOND + OVERDUE_AFTER;

		if (pod->deleted_ms &&
		    world.now_ms <
			later(overdue_ms, lost_ms ? lost_ms + NODE_LOST_AFTER : 0) + 30 * SECOND)
			return false;
	}
	return cluster_next_ms() == NEVER && mig_manager_next_ms() == NEVER;
}
