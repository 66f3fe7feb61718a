/* inferred.c - groups that nobody has declared: their labels, and that none hangs. */
#include "rules.h"

#include <string.h>

#define HUNG_MS (45 * SECOND)
#define LWS     "leaderworkerset.sigs.k8s.io/"

/* Draws from a stream of its own, so that the other features of a seed stay as they are. */
void scene_infer_groups(struct scene *scene)
{
	if (scene_hash(scene->seed, -40, 0) % 5 != 0)
		return;
	for (int i = 0; i < MAX_WORKLOADS; i++) {
		struct workload_spec *spec = &scene->workloads[i];
		uint32_t draw = scene_hash(scene->seed, -41, i);

		if (!spec->grouping)
			continue;
		spec->topology = has_affinity(spec) ? spec->topology : NO_TOPOLOGY;
		spec->grouping = spec->duration_s || draw % 3 == 0 ? AS_JOB_SET : AS_REPLICA;
		spec->awaits_leader = spec->grouping == AS_REPLICA && draw % 3 == 1;
		if (spec->grouping == AS_JOB_SET)
			spec->absent_members = 0;
	}
}

void put_group_labels(struct shk_buf *out, const struct pod *pod)
{
	if (pod->spec->grouping == AS_REPLICA)
		put(out, ",'" LWS "group-key':'w%d'", pod->workload);
	else if (pod->spec->size_source != BY_TORCHRUN)
		put(out, ",'" JOB_SET "jobset-name':'w%d'", pod->workload);
}

void put_group_annotations(struct shk_buf *out, const struct pod *pod)
{
	if (pod->spec->grouping == AS_REPLICA)
		put(out, "'" LWS "size':'%d',", pod->spec->replicas + pod->spec->absent_members);
}

/* As with a LeaderWorkerSet's startupPolicy: LeaderReady. */
void create_workers(const struct pod *leader)
{
	struct workload *workload = &world.workloads[leader->workload];

	if (!leader->spec->awaits_leader || workload->has_workers || workload->is_deleted)
		return;
	workload->has_workers = true;
	for (int k = 1; k < leader->spec->replicas; k++)
		workload->create_ms[k] =
		    world.now_ms + SECOND + k * (10 + leader->spec->late_s * SECOND);
}

/* All Pending members, whether or not shikiri has split the group. */
static struct entry whole_group(int workload)
{
	struct entry entry = {.workload = workload, .spec = &world.scene->workloads[workload]};

	FOR_PODS(pod) {
		if (pod->workload == workload && is_waiting(pod) && is_inferred(pod->spec))
			entry.pods[entry.n++] = pod;
	}
	for (int i = 0; i < entry.n; i++)
		entry.created_ms = later(entry.created_ms, entry.pods[i]->created_ms);
	return entry;
}

static int list_running(int workload, struct layout *layout)
{
	*layout = (struct layout){0};
	FOR_PODS(pod) {
		if (pod->workload == workload && !is_waiting(pod) && pod->phase <= RUNNING &&
		    !pod->deleted_ms)
			layout_add(layout, pod, pod->node != NO_NODE ? pod->node : pod->assumed);
	}
	return layout->n;
}

/* how: SURELY, or 0 for whether it might. */
static bool could_start_whole(const struct entry *entry, int how)
{
	static struct layout layout;
	int n_running = list_running(entry->workload, &layout);

	if (entry->spec->grouping == AS_REPLICA)
		return n_running > 0 ||
		       entry->n == entry->spec->replicas + entry->spec->absent_members;
	return entry_fits(&layout, entry, how | VISIBLY);
}

static int oldest_ms(const struct entry *entry)
{
	int since_ms = world.now_ms;

	for (int i = 0; i < entry->n; i++)
		since_ms = earlier(since_ms, entry->pods[i]->created_ms);
	return since_ms;
}

/* A group waits queue.reserveAfter for nodes that are out of service. */
static bool surely_awaits_nodes(const struct entry *entry)
{
	struct node nodes[MAX_NODES];
	bool could_start;

	if (oldest_ms(entry) + RESERVE_AFTER < world.now_ms + 2 * SECOND)
		return false;
	memcpy(nodes, world.nodes, sizeof nodes);
	for (struct node *node = world.nodes; node < world.nodes + MAX_NODES; node++) {
		node->is_cordoned = false;
		node->taint = NULL;
		node->lost_ms = 0;
	}
	could_start = could_start_whole(entry, SURELY);
	memcpy(world.nodes, nodes, sizeof nodes);
	return could_start;
}

/* It also waits so long for claims and MIG layouts. */
static bool may_await_change(const struct entry *entry)
{
	return oldest_ms(entry) + RESERVE_AFTER > world.now_ms &&
	       (world.has_shrunk || world.scene->has_mig_pool ||
		entry->spec->volume >= EACH_UNBOUND);
}

/* For 30 s, and so the others may start without them. */
static bool has_missed_members(const struct entry *entry)
{
	return entry->n < entry->spec->replicas + entry->spec->absent_members &&
	       world.now_ms > entry->created_ms + 30 * SECOND;
}

void check_split(const struct pod *pod)
{
	const struct entry entry = whole_group(pod->workload);
	struct workload *workload = &world.workloads[pod->workload];

	if (pod->spec->size_source == BY_TORCHRUN)
		violate("false-split", pod, "is scheduled alone, but cannot work alone");
	workload->was_split = true;
	FOR_PODS(member) { /* the event is slower than the split's first bind */
		if (member->workload == pod->workload && !is_waiting(member) &&
		    member->assumed_ms + SECOND > world.now_ms)
			return;
	}
	if (!is_waiting(pod) || entry.created_ms + SECOND > world.now_ms ||
	    world.now_ms < later(world.disturbed_ms, workload->hit_ms) + 3 * SECOND)
		return;
	if (!is_inferred(pod->spec) ||
	    (!has_missed_members(&entry) &&
	     (could_start_whole(&entry, SURELY) || surely_awaits_nodes(&entry))))
		violate("false-split", pod, "is scheduled alone, but its group could start whole");
}

/* The event of a split may come too late for a pod that starts at once. A JobSet whose deleted pod
 * is not replaced at once is a smaller group. */
bool may_start_in_part(const struct pod *pod)
{
	const struct workload_spec *spec = pod->spec;
	const struct workload *workload = &world.workloads[pod->workload];
	const struct entry entry = whole_group(pod->workload);

	if (workload->was_split || spec->size_source == BY_TORCHRUN)
		return workload->was_split;
	if (spec->grouping == AS_JOB_SET)
		return ((spec->controller == BARE_PODS || spec->controller == STATEFUL_SET) &&
			workload->hit_ms) ||
		       has_missed_members(&entry) || !could_start_whole(&entry, SURELY);
	return spec->grouping == AS_REPLICA && world.now_ms > pod->created_ms + 30 * SECOND &&
	       (spec->absent_members || workload->hit_ms ||
		(spec->awaits_leader && !workload->has_workers));
}

/* Such a pod does not reserve what its own group holds, but uses up the guarantee. */
bool has_split_pod(int tenant)
{
	FOR_PODS(pod) {
		if (pod->spec->tenant == tenant && pod->is_split && is_waiting(pod))
			return true;
	}
	return false;
}

/* A split JobSet has no size, so the pods that come while a member runs are in no group. */
static bool are_latecomers(const struct entry *entry)
{
	static struct layout layout;

	return entry->spec->grouping == AS_JOB_SET && world.workloads[entry->workload].was_split &&
	       list_running(entry->workload, &layout) > 0 &&
	       strcmp(entry->pods[0]->code, "GroupDoesNotFit") != 0;
}

/* Such workers could not start one by one either. */
static bool lacks_leader(const struct entry *entry)
{
	FOR_PODS(pod) {
		if (pod->workload == entry->workload && is_leader(pod) && !pod->deleted_ms)
			return false;
	}
	return entry->spec->has_leader;
}

/* The 30 s for missing members run from when the last one has stopped, or is overdue. */
static bool is_member_leaving(int workload)
{
	FOR_PODS(pod) {
		if (pod->workload == workload && pod->deleted_ms && !pod_is_overdue(pod))
			return true;
	}
	return false;
}

/* The pods of a split group are single entries, to which the other properties apply. */
void check_hung_groups(void)
{
	for (int i = 0; i < MAX_WORKLOADS; i++) {
		const struct entry entry = whole_group(i);
		bool waits = is_inferred(entry.spec) && entry.n > 0 && !entry.pods[0]->is_split &&
			     !entry.pods[0]->is_gated && !world.workloads[i].n_succeeded &&
			     entry.n > (entry.spec->grouping == AS_JOB_SET) &&
			     !are_latecomers(&entry) && !lacks_leader(&entry) &&
			     !is_member_leaving(i) && entry.spec->size_source != BY_TORCHRUN &&
			     !may_await_change(&entry) &&
			     !(entry.pods[0]->is_short && entry.spec->grouping == AS_REPLICA);

		if (world.workloads[i].hung_ms <=
		    later(world.workloads[i].hit_ms, entry.created_ms))
			world.workloads[i].hung_ms = 0;
		if (lasts(&world.workloads[i].hung_ms, waits && !could_start_whole(&entry, 0),
			  HUNG_MS))
			violate("hung-group", entry.pods[0], "waits for a group that cannot start");
	}
}
