/* mig_manager.c - NVIDIA's MIG Manager, and the API server in the place of kube/node.c. */
#include "shikiri/kube/node.h"
#include "rules.h"

#define STEP_MS (3 * SECOND)

static struct shk_buf text;

enum shk_status shk_kube_node_get(const struct shk_kube_config *, const char *name,
				  struct shk_arena *arena, struct shk_node_facts *ret_node,
				  bool *ret_has_foreign_cordon, struct shk_error *err)
{
	const struct node *node = &world.nodes[node_by_name(name)];

	world.active_ms = world.now_ms;
	*ret_has_foreign_cordon = node->is_cordoned && !node->has_own_cordon;
	shk_buf_clear(&text);
	write_node(&text, node_by_name(name));
	return shk_node_decode((struct shk_sv){text.data, text.len}, arena, ret_node, err);
}

enum shk_status shk_kube_node_pods(const struct shk_kube_config *, const char *name,
				   struct shk_arena *arena, struct shk_cluster *cluster,
				   struct shk_error *err)
{
	const char *comma = "";

	shk_buf_clear(&text);
	put(&text, "{'apiVersion':'v1','kind':'PodList','items':[");
	FOR_PODS(pod) {
		if (pod->node != node_by_name(name) || pod->is_removed)
			continue;
		put(&text, "%s", comma);
		write_pod(&text, pod);
		comma = ",";
	}
	put(&text, "]}");
	return shk_cluster_read((struct shk_sv){text.data, text.len}, arena, cluster, err);
}

static void relabel(int node, const char *layout)
{
	struct node *state = &world.nodes[node];

	FOR_PODS(pod) {
		if (pod->node == node && pod->phase == RUNNING && !pod->is_removed &&
		    pod->spec->resource != NO_GPU)
			violate("busy-repartition", pod, "loses its slices on n%d", node);
	}
	state->former = labeled_hardware(node);
	state->wanted = shk_str_equals(layout, "all-1g.10gb") ? H100_1G : H100_3G;
	state->has_labels_first = scene_hash(world.scene->seed, node, state->version) % 2;
	state->mig_step = MIG_RELABELED;
	state->layout_ms = world.now_ms + STEP_MS;
}

static void publish(int node)
{
	node_publish(node);
	note_change();
	disturb(0);
}

enum shk_status shk_kube_node_patch(const struct shk_kube_config *,
				    const struct shk_node_facts *node, bool unschedulable,
				    const struct shk_pair *label, struct shk_error *)
{
	int at = node_by_name(node->name);
	struct node *state = &world.nodes[at];

	trace("patch n%d: %s %s", at, unschedulable ? "cordon" : "uncordon",
	      label ? label->value : "");
	state->has_own_cordon = unschedulable && (state->has_own_cordon || !state->is_cordoned);
	state->is_cordoned = unschedulable;
	if (label)
		relabel(at, label->value);
	publish(at);
	return SHK_OK;
}

/* It does nothing on a lost node. */
static int due_ms(const struct node *node)
{
	return node->layout_ms && !node->lost_ms ? node->layout_ms : NEVER;
}

enum hardware labeled_hardware(int node)
{
	const struct node *state = &world.nodes[node];

	if (state->mig_step == MIG_IDLE)
		return (enum hardware)world.scene->nodes[node].hardware;
	return state->mig_step == MIG_HALF_BACK && state->has_labels_first ? state->wanted
									   : state->former;
}

static bool has_resources_only(const struct node *state)
{
	return state->mig_step == MIG_HALF_BACK && !state->has_labels_first;
}

int reported_allocatable(int node, int resource)
{
	const struct node *state = &world.nodes[node];

	return state->mig_step < MIG_STOPPED || has_resources_only(state)
		   ? node_allocatable(node, resource)
		   : 0;
}

/* Only the last step is a disturbance, so the others excuse no violation. */
static void advance(int node)
{
	struct node *state = &world.nodes[node];
	bool is_last = state->mig_step == MIG_HALF_BACK;

	state->mig_step = is_last ? MIG_IDLE : state->mig_step + 1;
	state->layout_ms = is_last ? 0 : world.now_ms + STEP_MS;
	if (is_last || has_resources_only(state))
		world.scene->nodes[node].hardware = (int)state->wanted;
	if (is_last) {
		trace("n%d has its new MIG layout", node);
		publish(node);
	} else {
		node_publish(node);
	}
}

void mig_manager_step(void)
{
	for (int node = 0; node < world.n_nodes; node++) {
		if (due_ms(&world.nodes[node]) <= world.now_ms)
			advance(node);
	}
}

int mig_manager_next_ms(void)
{
	int next_ms = NEVER;

	for (int node = 0; node < world.n_nodes; node++)
		next_ms = earlier(next_ms, due_ms(&world.nodes[node]));
	return next_ms;
}
