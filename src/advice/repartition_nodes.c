#include "repartition_nodes.h"

#include <string.h>

#include "shikiri/core/closure.h"
#include "shikiri/core/layout.h"
#include "shikiri/base/sort.h"
#include "shikiri/core/node_health.h"
#include "shikiri/core/request.h"

#define CANCEL_BACKOFF_MS 60000
#define MAX_FAILED_NODES  2 /* then the layout is suspect, not the node */

static void count_node(struct shk_books *books, const struct shk_node *node, int sign)
{
	shk_books_node(books, node->base, sign);
	for (size_t i = 0; i < node->n_residents; i++) {
		shk_books_alloc(books, node->residents[i].alloc, sign);
		shk_books_resident(books, node->base, node->residents[i].alloc, sign);
	}
}

const struct shk_node *shk_mig_draft_swap(struct shk_draft *draft, size_t index,
					  const struct shk_node *node)
{
	const struct shk_node *previous = draft->nodes[index];

	count_node(&draft->books, previous, -1);
	count_node(&draft->books, node, +1);
	draft->nodes[index] = node;
	return previous;
}

const struct shk_node *shk_mig_cluster_variant(struct mig_cluster *cluster, struct mig_node *node,
					       size_t layout)
{
	struct shk_arena *arena = cluster->draft.arena;

	if (!node->variants[layout]) {
		const struct shk_node_facts *facts =
		    shk_layout_apply(node->start.before, &node->pool->layouts[layout], arena);
		struct shk_node *variant = SHK_NEW(arena, struct shk_node);

		*variant = *shk_view_imagine(&cluster->draft.view, facts, NULL, 0, arena);
		variant->load = node->emptied.load;
		node->variants[layout] = variant;
	}
	return node->variants[layout];
}

void shk_mig_cluster_change(struct mig_cluster *cluster, struct mig_node *node, size_t layout)
{
	for (size_t i = 0; i < node->gpu_pods.n; i++)
		shk_draft_remove_pod(&cluster->draft, node->gpu_pods.items[i],
				     node->before->base->facts->name);
	(void)shk_mig_draft_swap(&cluster->draft, node->index,
				 shk_mig_cluster_variant(cluster, node, layout));
	node->target = &node->pool->layouts[layout];
	node->may_change = false;
	cluster->changed[cluster->n_changed++] = node;
}

bool shk_mig_node_changes_mode(const struct mig_node *node, size_t layout)
{
	const struct shk_pool *whole = shk_node_pool(node->before->base, SHK_RESOURCE_GPU);

	return (whole ? whole->allocatable : 0) !=
	       shk_vector_get(&node->pool->layouts[layout].resources, SHK_RESOURCE_GPU);
}

bool shk_mig_covers(const struct shk_vector *offered, const struct shk_vector *wanted)
{
	for (size_t i = 0; i < wanted->n; i++) {
		if (shk_vector_get(offered, wanted->items[i].resource) < wanted->items[i].count)
			return false;
	}
	return true;
}

static bool awaits_admin(const struct shk_repartition *record, const struct shk_mig_pool *pool)
{
	return record->result == SHK_RESULT_FAILED &&
	       record->pool_version == (int64_t)pool->meta.resource_version;
}

static bool has_dwelled(const struct mig_node *node, int64_t now_s)
{
	const struct shk_repartition *record = node->record;
	int64_t dwell_ms = node->pool->min_dwell_ms;

	if (!record || node->is_draining)
		return true;
	if (record->result == SHK_RESULT_CANCELED && dwell_ms > CANCEL_BACKOFF_MS)
		dwell_ms = CANCEL_BACKOFF_MS;
	return record->step == SHK_STEP_FINISHED && !awaits_admin(record, node->pool) &&
	       now_s - record->since_s >= dwell_ms / 1000;
}

/* Only the device plugin's unshared resources under the mixed strategy follow from a layout. A
 * change would also clear the XID errors of a faulty GPU. */
static bool is_supported(const struct shk_node_base *base)
{
	for (size_t i = 0; i < base->n_pools; i++) {
		const struct shk_pool *pool = &base->pools[i];
		bool is_plain = (pool->name.kind == SHK_RESOURCE_IS_GPU ||
				 pool->name.kind == SHK_RESOURCE_IS_MIG) &&
				!shk_pool_is_soft(pool->kind);

		if (pool->allocatable > 0 && (!is_plain || pool->allocatable != pool->capacity ||
					      pool->allocatable > SHK_DEVICES_MAX))
			return false;
	}
	return shk_node_in_service(base) && strcmp(base->strategy, "mixed") == 0 &&
	       base->devices.n == 0 && !base->facts->fault && !base->gpu_faults;
}

static enum shk_layout_obstacle judge_node(const struct mig_node *node, int64_t now_s)
{
	if (!has_dwelled(node, now_s))
		return awaits_admin(node->record, node->pool) ? SHK_LAYOUT_FAILED
							      : SHK_LAYOUT_DWELLS;
	if (!is_supported(node->before->base))
		return SHK_LAYOUT_UNSUPPORTED;
	if (node->before->n_residents > 0 && node->pool->drain_timeout_ms <= 0)
		return SHK_LAYOUT_NO_DRAIN;
	return node->is_kept ? SHK_LAYOUT_NEEDED : SHK_LAYOUT_NO_OBSTACLE;
}

static enum shk_layout_obstacle judge_layout(const struct mig_node *node, size_t index,
					     const struct shk_repartitions *records)
{
	const struct shk_mig_layout *layout = &node->pool->layouts[index];
	const struct shk_node_base *base = node->before->base;
	size_t n_failed = 0;

	for (size_t i = 0; i < records->n; i++)
		n_failed += awaits_admin(&records->items[i], node->pool) &&
			    strcmp(records->items[i].to, layout->name) == 0;
	if (n_failed >= MAX_FAILED_NODES)
		return SHK_LAYOUT_FAILED;
	if (!node->pool->allows_mode_change && shk_mig_node_changes_mode(node, index))
		return SHK_LAYOUT_MODE_CHANGE;
	return strcmp(layout->name, shk_layout_name(base->facts)) != 0 &&
		       shk_layout_is_plausible(base, &layout->resources)
		   ? SHK_LAYOUT_NO_OBSTACLE
		   : SHK_LAYOUT_IMPLAUSIBLE;
}

/* A drain is planned again in every round, as if the node were still open. */
static void lift_fence(struct mig_cluster *cluster, struct mig_node *node)
{
	const struct shk_node_base *fenced = node->before->base;
	struct shk_arena *arena = cluster->draft.arena;
	struct shk_node_base *base = SHK_NEW(arena, struct shk_node_base);
	struct shk_node *open = SHK_NEW(arena, struct shk_node);

	*base = *fenced;
	if (base->fence == SHK_REASON_MIG_RECONFIGURING)
		base->fence = shk_view_imagine(&cluster->draft.view, base->facts, NULL, 0, arena)
				  ->base->fence;
	*open = *node->before;
	open->base = base;
	node->before = open;
	(void)shk_mig_draft_swap(&cluster->draft, node->index, open);
}

static void build_emptied(struct mig_cluster *cluster, struct mig_node *node)
{
	shk_node_build(cluster->draft.arena, node->before->base, cluster->draft.view.tenancy, NULL,
		       0, &node->emptied);
	node->emptied.load = node->before->load;
	node->gpu_pods.items =
	    SHK_NEW_ARRAY(cluster->draft.arena, node->before->n_residents, const struct shk_pod *);
	node->standing = INT64_MIN;
	for (size_t i = 0; i < node->before->n_residents; i++) {
		const struct shk_alloc *alloc = node->before->residents[i].alloc;
		int64_t standing =
		    shk_standing(alloc->quota_class == SHK_CLASS_BORROWED, alloc->priority);
		const struct shk_pod *pod = shk_pod_index_find(cluster->draft.pods, alloc);

		if (pod) {
			node->gpu_pods.items[node->gpu_pods.n++] = pod;
			shk_load_add(&node->emptied.load, &pod->load, -1);
		}
		if (cluster->input->may_evict && standing > node->standing)
			node->standing = standing;
	}
}

static void assign_kind(struct mig_cluster *cluster, struct mig_node *node)
{
	const struct shk_node *before = node->before;
	struct shk_arena *arena = cluster->draft.arena;
	size_t n_borrowed = 0;
	const char *key;

	for (size_t i = 0; i < before->n_residents; i++)
		n_borrowed += before->residents[i].alloc->quota_class == SHK_CLASS_BORROWED;
	key = shk_arena_printf(arena, "%u %zu %zu", node->group, before->n_residents, n_borrowed);
	for (size_t i = 0; i < before->base->n_pools; i++) {
		const struct shk_barrier barrier =
		    shk_pool_closure(&cluster->draft.view, before, i, NULL).barrier;

		if (barrier.level != SHK_LEVEL_NONE)
			key = shk_arena_printf(arena, "%s %d:%s", key, (int)barrier.level,
					       barrier.holder ? barrier.holder : "");
	}
	node->kind = shk_map_number(&cluster->kinds, key);
}

static void assign_group(struct mig_cluster *cluster, struct mig_node *node)
{
	const struct shk_node_base *base = node->before->base;
	const char *key =
	    shk_arena_printf(cluster->draft.arena, "%s %s @%s", node->pool->name, base->variant,
			     base->node_pool ? base->node_pool->name : "");

	for (size_t i = 0; i < base->n_pools; i++) {
		if (base->pools[i].allocatable > 0)
			key = shk_arena_printf(cluster->draft.arena, "%s %s=%lld", key,
					       base->pools[i].resource,
					       (long long)base->pools[i].allocatable);
	}
	node->group = shk_map_number(&cluster->groups, key);
	assign_kind(cluster, node);
}

/* During shikiri's own change, only a third layout in the label is another client's. */
static bool is_manual(const struct mig_node *node)
{
	const struct shk_node_base *base = node->before->base;
	const struct shk_repartition *record = node->record;
	const char *layout = shk_layout_name(base->facts);

	if (base->fence != SHK_REASON_MIG_RECONFIGURING || shk_mig_is_stalled(&base->facts->labels))
		return false;
	return !record || record->step == SHK_STEP_FINISHED ||
	       (!shk_str_equals(layout, record->from) && !shk_str_equals(layout, record->to));
}

static bool is_changing_to(struct mig_cluster *cluster, struct mig_node *node, size_t layout)
{
	const struct shk_repartition *record = node->record;
	const char *name = node->pool->layouts[layout].name;

	if (node->is_manual)
		return strcmp(shk_layout_name(node->before->base->facts), name) == 0 &&
		       cluster->input->now_s - node->start.since_s <
			   node->pool->apply_timeout_ms / 1000 &&
		       strcmp(shk_mig_cluster_variant(cluster, node, layout)->base->strategy,
			      "mixed") == 0;
	return record && record->step > SHK_STEP_DRAINING && record->step < SHK_STEP_FINISHED &&
	       record->result <= SHK_RESULT_DONE && strcmp(record->to, name) == 0;
}

static void prepare(struct mig_cluster *cluster, struct mig_node *node)
{
	enum shk_layout_obstacle obstacle;

	node->is_draining = node->record && node->record->step == SHK_STEP_DRAINING;
	if (node->is_draining)
		lift_fence(cluster, node);
	build_emptied(cluster, node);
	node->variants =
	    SHK_NEW_ARRAY(cluster->draft.arena, node->pool->n_layouts, const struct shk_node *);
	node->obstacles =
	    SHK_NEW_ARRAY(cluster->draft.arena, node->pool->n_layouts, enum shk_layout_obstacle);
	obstacle = judge_node(node, cluster->input->now_s);
	node->may_change = !obstacle;
	if (node->may_change)
		assign_group(cluster, node);
	for (size_t i = 0; i < node->pool->n_layouts; i++) {
		node->obstacles[i] =
		    obstacle ? obstacle : judge_layout(node, i, &cluster->input->records);
		if (is_changing_to(cluster, node, i))
			shk_mig_cluster_change(cluster, node, i);
		else if (node->may_change && !node->obstacles[i])
			node->layouts |= UINT64_C(1) << i;
	}
}

/* During a manual change, the node may reboot or lose the labels that its MigPool selects. */
static void add_node(struct mig_cluster *cluster, struct mig_node *node, size_t index)
{
	const struct shk_repartition_input *input = cluster->input;

	node->index = index;
	node->before = input->view->nodes[index];
	node->is_manual = is_manual(node);
	if (!node->is_manual || !node->start.before)
		node->start = (struct shk_mig_start){node->before->base->facts, input->now_s};
	node->pool = shk_layout_pool(input->view, node->start.before);
	if (node->pool)
		prepare(cluster, node);
	if (node->before->base->offered)
		cluster->nodes[cluster->n_nodes++] = node;
}

static int by_cost(const void *a, const void *b)
{
	const struct mig_node *x = *(struct mig_node *const *)a;
	const struct mig_node *y = *(struct mig_node *const *)b;
	const int orders[] = {
	    shk_compare(y->may_change, x->may_change),
	    shk_compare(x->before->n_residents > 0, y->before->n_residents > 0),
	    shk_compare(y->is_draining, x->is_draining),
	    shk_compare(x->standing, y->standing),
	    shk_compare((int64_t)x->before->n_residents, (int64_t)y->before->n_residents),
	};

	for (size_t i = 0; i < sizeof orders / sizeof orders[0]; i++) {
		if (orders[i])
			return orders[i];
	}
	return shk_compare((int64_t)x->index, (int64_t)y->index);
}

void shk_mig_cluster_init(struct mig_cluster *cluster, const struct shk_repartition_input *input,
			  struct shk_arena *arena)
{
	const struct shk_view *view = input->view;
	struct mig_node *nodes = SHK_NEW_ARRAY(arena, view->n_nodes, struct mig_node);
	const struct shk_pod **pods = SHK_NEW_ARRAY(arena, input->n_pods, const struct shk_pod *);
	uint32_t at = 0;

	*cluster = (struct mig_cluster){
	    .input = input,
	    .nodes = SHK_NEW_ARRAY(arena, view->n_nodes, struct mig_node *),
	    .changed = SHK_NEW_ARRAY(arena, view->n_nodes, struct mig_node *),
	};
	shk_draft_begin(&cluster->draft, view, arena);
	for (size_t i = 0; i < input->n_pods; i++) {
		const char *kept = input->pods[i].kept_node;

		pods[i] = input->pods[i].pod;
		if (kept && shk_map_find(view->node_index, kept, &at))
			nodes[at].is_kept = true;
	}
	cluster->draft.pods = shk_pod_index_new(&cluster->draft.view, pods, input->n_pods, arena);
	shk_map_init(&cluster->groups, arena, 0);
	shk_map_init(&cluster->kinds, arena, 0);
	for (size_t i = 0; i < input->records.n; i++) {
		if (shk_map_find(view->node_index, input->records.items[i].node, &at))
			nodes[at].record = &input->records.items[i];
	}
	for (size_t i = 0; i < input->n_starts; i++) {
		if (shk_map_find(view->node_index, input->starts[i].before->name, &at))
			nodes[at].start = input->starts[i];
	}
	for (size_t i = 0; i < view->n_nodes; i++)
		add_node(cluster, &nodes[i], i);
	shk_sort(cluster->nodes, cluster->n_nodes, cluster->n_nodes, sizeof(void *), by_cost);
}
