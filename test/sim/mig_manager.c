/* mig_manager.c - NVIDIA's MIG Manager, and the API server in the place of kube/node.c. */
#include "shikiri/kube/node.h"
#include "world.h"

#define RECONFIGURE_MS (15 * SECOND)

static struct shk_buf text;

enum shk_status shk_kube_node_get(const struct shk_kube_config *config, const char *name,
				  struct shk_arena *arena, struct shk_node_facts *ret_node,
				  bool *ret_has_foreign_cordon, struct shk_error *err)
{
	const struct node *node = &world.nodes[node_by_name(name)];

	(void)config;
	world.active_ms = world.now_ms;
	*ret_has_foreign_cordon = node->is_cordoned && !node->has_own_cordon;
	shk_buf_clear(&text);
	write_node(&text, node_by_name(name));
	return shk_node_decode((struct shk_sv){text.data, text.len}, arena, ret_node, err);
}

enum shk_status shk_kube_node_pods(const struct shk_kube_config *config, const char *name,
				   struct shk_arena *arena, struct shk_cluster *cluster,
				   struct shk_error *err)
{
	const char *comma = "";

	(void)config;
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
	FOR_PODS(pod) {
		if (pod->node == node && pod->phase == RUNNING && !pod->is_removed &&
		    pod->spec->resource != NO_GPU)
			violate("busy-repartition", pod, "loses its slices on n%d", node);
	}
	world.nodes[node].wanted = shk_str_equals(layout, "all-1g.10gb") ? H100_1G : H100_3G;
	world.nodes[node].layout_ms = world.now_ms + RECONFIGURE_MS;
}

static void publish(int node)
{
	node_publish(node);
	note_change();
	disturb(0);
}

enum shk_status shk_kube_node_patch(const struct shk_kube_config *config,
				    const struct shk_node_facts *node, bool unschedulable,
				    const struct shk_pair *label, struct shk_error *err)
{
	int at = node_by_name(node->name);
	struct node *state = &world.nodes[at];

	(void)config;
	(void)err;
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

void mig_manager_step(void)
{
	for (int node = 0; node < world.n_nodes; node++) {
		if (due_ms(&world.nodes[node]) > world.now_ms)
			continue;
		trace("n%d has its new MIG layout", node);
		world.scene->nodes[node].hardware = (int)world.nodes[node].wanted;
		world.nodes[node].layout_ms = 0;
		publish(node);
	}
}

int mig_manager_next_ms(void)
{
	int next_ms = NEVER;

	for (int node = 0; node < world.n_nodes; node++)
		next_ms = earlier(next_ms, due_ms(&world.nodes[node]));
	return next_ms;
}
