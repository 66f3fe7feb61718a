#include "nodes.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/base/str.h"
#include "shikiri/core/gpu_fault.h"
#include "shikiri/core/node_health.h"
#include "shikiri/mirror/mig_change.h"
#include "shikiri/mirror/rejections.h"

/* --- a changed mig.config -------------------------------------------------------------------- */

/* The state label says success both a moment after mig.config has changed, and before the device
 * plugin and GPU Feature Discovery are back. Their resources and labels return in either order. */

static const char *label(const struct shk_node_facts *facts, const char *key)
{
	const char *value = shk_labels_get(&facts->labels, key);

	return value ? value : "";
}

static uint64_t layout_of(const struct shk_node_facts *facts)
{
	uint64_t layout = 0;

	for (size_t i = 0; i < facts->n_resources; i++)
		layout = layout * 31 + shk_str_hash(facts->resources[i].resource) +
			 (uint64_t)facts->resources[i].capacity;
	return layout;
}

static uint64_t product_of(const struct shk_node_facts *facts)
{
	return shk_str_hash(label(facts, "nvidia.com/gpu.product"));
}

static bool has_state(const struct shk_node_facts *facts, const char *state)
{
	return strcmp(label(facts, "nvidia.com/mig.config.state"), state) == 0;
}

/* Without MIG Manager, a node has no state. */
static bool is_applying(const struct shk_node_facts *facts)
{
	return !has_state(facts, "") && !has_state(facts, "success") && !has_state(facts, "failed");
}

static bool is_settled(const struct shk_node_facts *facts)
{
	return !is_applying(facts) && !has_state(facts, "failed") &&
	       !shk_operator_is_paused(&facts->labels, "paused-for-");
}

/* Under the strategy single, only the product tells two layouts of equal capacity apart. */
static bool shows_new_layout(const struct shk_since_object *change,
			     const struct shk_node_base *base)
{
	if (!base->offered || base->sharing_lags || base->contradiction)
		return false;
	if (layout_of(base->facts) != change->layout)
		return true;
	return change->offered_nothing && (strcmp(base->strategy, "single") != 0 ||
					   product_of(base->facts) != change->product);
}

static bool is_reshaped(const struct shk_since_object *change, const struct shk_node_base *base,
			int64_t now_ms)
{
	return is_settled(base->facts) &&
	       (shows_new_layout(change, base) || now_ms - change->ms >= SHK_RESHAPE_MS);
}

static bool label_differs(const struct shk_node_facts *before, const struct shk_node_facts *after,
			  const char *key)
{
	return strcmp(label(before, key), label(after, key)) != 0;
}

static void begin_reshape(struct shk_step *step, const struct shk_node_facts *before)
{
	const struct shk_since_object change = {
	    .ms = step->env->now_ms, .layout = layout_of(before), .product = product_of(before)};

	shk_live_since(&step->live->reshaping, &change, before->name);
	shk_world_mig_change(&step->world, before);
}

/* SHK_RESHAPE_MS counts from MIG Manager's success. */
static void note_success(struct shk_step *step, const char *name)
{
	const struct shk_object *found = shk_index_get(&step->live->reshaping, name);

	if (!found)
		return;
	struct shk_since_object change = *(const struct shk_since_object *)found;

	change.ms = step->env->now_ms;
	shk_live_since(&step->live->reshaping, &change, name);
}

/* MIG Manager also applies a layout when it restarts, without a change of mig.config. */
static void note_reshape(struct shk_step *step, const struct shk_node_facts *before,
			 const struct shk_node_facts *after)
{
	if (label_differs(before, after, "nvidia.com/mig.config") ||
	    (!is_applying(before) && is_applying(after)))
		begin_reshape(step, before);
	else if (!is_settled(before) && is_settled(after))
		note_success(step, after->name);
}

static void look_at_change(struct shk_step *step, const struct shk_since_object *change)
{
	const struct shk_node *node = shk_view_node(&step->world.next->view, change->name);
	struct shk_since_object stopped = *change;

	if (!node || is_reshaped(change, node->base, step->env->now_ms)) {
		shk_world_mark(&step->world, SHK_MARK_RECONFIGURING, change->name, NULL);
		(void)shk_index_remove(&step->live->reshaping, change->name); /* it is in it */
	} else if (!change->offered_nothing && !node->base->offered) {
		stopped.offered_nothing = true;
		shk_live_since(&step->live->reshaping, &stopped, change->name);
	}
}

/* --- a changed sharing configuration --------------------------------------------------------- */

/* The device plugin reloads within a second of the label that selects its configuration. kubelet
 * reports the new resources up to 10 s later, and GPU Feature Discovery's labels come before or
 * after that. Until then, what looks like a free GPU may be a replica of one in use. */

static void note_sharing_change(struct shk_step *step, const struct shk_node_facts *before,
				const struct shk_node_facts *after)
{
	struct shk_since_object change = {.ms = step->env->now_ms};
	bool is_under_way = shk_index_get(&step->live->sharing_changes, after->name) != NULL;

	if (label_differs(before, after, "nvidia.com/device-plugin.config")) {
		change.layout = layout_of(before);
		change.overlaps = is_under_way;
	} else if (is_under_way || !*label(before, "nvidia.com/gpu.replicas") ||
		   !label_differs(before, after, "nvidia.com/gpu.replicas")) {
		return;
	}
	shk_live_since(&step->live->sharing_changes, &change, after->name);
	shk_world_mark(&step->world, SHK_MARK_SHARING, after->name, "");
}

/* A new configuration need not change any resource. If the labels never catch up, the node is
 * inconsistent or counts as shared. */
static bool is_sharing_settled(const struct shk_since_object *change,
			       const struct shk_node_base *base, int64_t now_ms)
{
	bool shows = !change->overlaps && base->offered && layout_of(base->facts) != change->layout;

	if (base->sharing_lags)
		return now_ms - change->ms >= SHK_RESHAPE_MS;
	return shows || now_ms - change->ms >= SHK_SHARING_MS;
}

static void look_at_sharing(struct shk_step *step, const struct shk_since_object *change)
{
	int64_t index = shk_edition_node_index(step->world.next, change->name);

	if (index >= 0 &&
	    !is_sharing_settled(change, step->world.next->nodes[index]->base, step->env->now_ms))
		return;
	shk_world_mark(&step->world, SHK_MARK_SHARING, change->name, NULL);
	(void)shk_index_remove(&step->live->sharing_changes, change->name); /* it is in it */
}

/* --- a deleted Node that returns ------------------------------------------------------------- */

/* Its pods' allocations end, but their processes run until kubelet restarts to register the Node
 * again, and for some seconds more. The mark stands for those pods, whose tenant is forgotten. */
static void note_deletion(struct shk_step *step, const char *name)
{
	const struct shk_node *node = shk_view_node(shk_world_settle(&step->world), name);

	if (!node || node->n_residents == 0)
		return;
	(void)shk_index_remove(&step->live->resting, name); /* if it was there */
	shk_live_since(&step->live->deleted_nodes,
		       &(struct shk_since_object){.ms = step->env->now_ms}, name);
	shk_world_mark(&step->world, SHK_MARK_RESTING, name, SHK_TENANT_UNKNOWN);
}

static void look_at_return(struct shk_step *step, const struct shk_since_object *deletion)
{
	const struct shk_view *view = &step->world.next->view;
	const struct shk_node *node = shk_view_node(view, deletion->name);
	int64_t now_ms = step->env->now_ms;
	const struct shk_since_object rest = {.ms =
						  now_ms + SHK_AFTER_GRACE_S * 1000 - SHK_REST_MS};

	if (now_ms - deletion->ms > view->policy->max_grace_ms + SHK_AFTER_GRACE_S * 1000)
		shk_world_mark(&step->world, SHK_MARK_RESTING, deletion->name, NULL);
	else if (node && shk_node_in_service(node->base))
		shk_live_since(&step->live->resting, &rest, deletion->name);
	else
		return;
	(void)shk_index_remove(&step->live->deleted_nodes, deletion->name); /* it is in it */
}

/* --- time ------------------------------------------------------------------------------------ */

static void look_at_all(struct shk_step *step, const struct shk_index *changes,
			void (*look_at)(struct shk_step *, const struct shk_since_object *))
{
	size_t n = changes->n;
	struct shk_object **all;

	if (n == 0)
		return;
	(void)shk_world_settle(&step->world);
	all = shk_index_all(changes, &step->arena);
	for (size_t i = 0; i < n; i++)
		look_at(step, (struct shk_since_object *)all[i]);
}

static void end_changes(struct shk_step *step)
{
	look_at_all(step, &step->live->reshaping, look_at_change);
	look_at_all(step, &step->live->sharing_changes, look_at_sharing);
	look_at_all(step, &step->live->deleted_nodes, look_at_return);
}

#define NO_MARK SHK_MARK_COUNT

/* Forgets what began so long ago; with a mark, that goes from the node, too. */
static void end_old(struct shk_step *step, struct shk_index *index, int64_t after_ms,
		    enum shk_mark mark)
{
	size_t n = index->n;
	struct shk_object **all = shk_index_all(index, &step->arena);

	for (size_t i = 0; i < n; i++) {
		const struct shk_since_object *since = (struct shk_since_object *)all[i];

		if (step->env->now_ms - since->ms < after_ms)
			continue;
		if (mark != NO_MARK)
			shk_world_mark(&step->world, mark, since->name, NULL);
		(void)shk_index_remove(index, since->name); /* it is in it */
	}
}

void shk_nodes_tick(struct shk_step *step)
{
	end_old(step, &step->live->resting, SHK_REST_MS, SHK_MARK_RESTING);
	end_old(step, &step->live->rejecting, SHK_REJECTION_MS, SHK_MARK_REJECTING);
	end_old(step, &step->live->blamed, SHK_BLAME_MS, NO_MARK);
	end_changes(step);
}

/* --- news ------------------------------------------------------------------------------------ */

static bool same_resources(const struct shk_node_facts *a, const struct shk_node_facts *b)
{
	if (a->n_resources != b->n_resources)
		return false;
	for (size_t i = 0; i < a->n_resources; i++) {
		if (strcmp(a->resources[i].resource, b->resources[i].resource) != 0 ||
		    a->resources[i].capacity != b->resources[i].capacity ||
		    a->resources[i].allocatable != b->resources[i].allocatable)
			return false;
	}
	return true;
}

/* By labels and taints the scheduler knows which pods may come. */
static bool lets_in_the_same(const struct shk_node_facts *a, const struct shk_node_facts *b)
{
	return shk_taints_are_same(a, b) && a->unschedulable == b->unschedulable &&
	       shk_labels_are_same(&a->labels, &b->labels);
}

/* The condition's time restarts when it turns from False to Unknown, so the earlier one counts. */
static int64_t not_ready_since_s(const struct shk_node_facts *before,
				 const struct shk_node_facts *after)
{
	if (after->ready || before->not_ready_since_s <= 0 ||
	    !shk_str_equals(before->uid, after->uid))
		return after->not_ready_since_s;
	return after->not_ready_since_s > 0 && after->not_ready_since_s < before->not_ready_since_s
		   ? after->not_ready_since_s
		   : before->not_ready_since_s;
}

/* kubelet writes a node every few minutes; mostly nothing of it is news to us. */
static bool is_same(const struct shk_node_facts *a, const struct shk_node_facts *b)
{
	return a->ready == b->ready && a->ready_unreported == b->ready_unreported &&
	       a->not_ready_since_s == not_ready_since_s(a, b) && lets_in_the_same(a, b) &&
	       memcmp(&a->load, &b->load, sizeof a->load) == 0 && shk_str_equals(a->uid, b->uid) &&
	       same_resources(a, b) && shk_str_equals(a->fault, b->fault) &&
	       shk_str_equals(a->boot_id, b->boot_id) &&
	       shk_gpu_faults_equal(a->gpu_conditions, b->gpu_conditions);
}

/* Returns the node's new facts, or NULL if nothing has changed. */
static struct shk_facts_object *seen(struct shk_step *step, const struct shk_node_facts *facts)
{
	int64_t index = shk_edition_node_index(step->world.next, facts->name);
	const struct shk_facts_object *before = NULL;
	struct shk_facts_object *now;

	if (index >= 0)
		before = shk_edition_node(step->world.next, (size_t)index)->base->facts;
	if (before && is_same(&before->facts, facts))
		return NULL;
	step->live->next_look_ms = 0;
	if (facts->fault && !shk_str_equals(facts->fault, before ? before->facts.fault : NULL))
		shk_step_note(step, SHK_NOTE_FAULT, &(struct shk_alloc){.node = facts->name},
			      facts->fault);
	if (before) {
		note_reshape(step, &before->facts, facts);
		note_sharing_change(step, &before->facts, facts);
	} else if (is_applying(facts)) {
		begin_reshape(step, facts);
	}
	now = shk_facts_object_new(facts);
	if (before)
		now->facts.not_ready_since_s = not_ready_since_s(&before->facts, facts);
	if (before && !shk_str_equals(before->facts.uid, facts->uid))
		note_deletion(step, facts->name);
	return now;
}

static void put_together(struct shk_step *step, const struct shk_fact *facts, size_t n)
{
	struct shk_facts_object **changed =
	    SHK_NEW_ARRAY(&step->arena, n, struct shk_facts_object *);
	size_t n_changed = 0;

	for (size_t i = 0; i < n; i++) {
		changed[n_changed] = seen(step, &facts[i].node);
		n_changed += changed[n_changed] != NULL;
	}
	if (n_changed > 0)
		shk_world_nodes(&step->world, changed, n_changed);
	for (size_t i = 0; i < n_changed; i++)
		shk_object_unref(&changed[i]->head);
}

static void gone(struct shk_step *step, const char *const *names, size_t n)
{
	if (n == 0)
		return;
	step->live->next_look_ms = 0;
	for (size_t i = 0; i < n; i++)
		note_deletion(step, names[i]);
	shk_world_nodes_gone(&step->world, names, n);
	for (size_t i = 0; i < n; i++) {
		if (shk_edition_mark(step->world.next, SHK_MARK_RESTING, names[i]) &&
		    !shk_index_get(&step->live->deleted_nodes, names[i]))
			shk_world_mark(&step->world, SHK_MARK_RESTING, names[i], NULL);
		if (shk_edition_mark(step->world.next, SHK_MARK_RECONFIGURING, names[i]))
			shk_world_mark(&step->world, SHK_MARK_RECONFIGURING, names[i], NULL);
	}
}

static void listed(struct shk_step *step, const struct shk_listed *names)
{
	const struct shk_directory *directory = step->world.next->directory;
	const char **missing = SHK_NEW_ARRAY(&step->arena, directory->n, const char *);
	size_t n = 0;

	for (size_t i = 0; i < directory->n; i++) {
		if (!shk_listed_has(names, directory->names[i]))
			missing[n++] = shk_arena_strdup(&step->arena, directory->names[i]);
	}
	gone(step, missing, n);
}

/* Counts the leading updates that each concern a different node. */
static size_t count_independent(const struct shk_fact *facts, size_t n, struct shk_arena *arena)
{
	struct shk_map names;
	size_t i = 0;

	shk_map_init(&names, arena, 0);
	while (i < n && facts[i].op == SHK_FACT_PUT && shk_map_add(&names, facts[i].node.name, 0))
		i++;
	return i;
}

/* Each event of a node takes effect before its next one, because any of them can begin or end a
 * change of its sharing or MIG layout. */
void shk_nodes_take(struct shk_step *step, const struct shk_fact *facts, size_t n)
{
	for (size_t i = 0; i < n;) {
		size_t n_updates = count_independent(&facts[i], n - i, &step->arena);

		if (n_updates > 0)
			put_together(step, &facts[i], n_updates);
		else if (facts[i].op == SHK_FACT_LISTED)
			listed(step, &facts[i].listed);
		else
			gone(step, &facts[i].node.name, 1);
		end_changes(step);
		i += n_updates > 0 ? n_updates : 1;
	}
}
