#include "repartition_kept.h"

#include "shikiri/base/units.h"
#include "shikiri/core/closure.h"

/* A layout may yield a little less of a general unit than another. A tenant may accept that loss
 * for its own pod, or it could never use the profile on GPUs that are all its own. */
struct mig_refusal {
	bool is_refused;
	const char *exempt; /* the tenant for which it is not; or NULL */
};

/* What the cluster could give now toward one guarantee that is not all used or lent. */
struct supply {
	const char *tenant;
	bool is_general;
	int64_t kept;
	int64_t free_; /* on the nodes that the tenant may use */
	int64_t room;  /* of that, beside what other tenants keep */
};

struct supplies {
	struct supply *items;
	size_t n;
	size_t cap;
	bool has_shortage;
};

static bool may_keep(const struct shk_tenancy *tenancy, const struct shk_tenant *tenant,
		     int64_t now_s)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_quota_entry *entry = &tenant->quota[i];

		if (shk_quota_guaranteed(tenancy, tenant, entry, now_s) > entry->lendable)
			return true;
	}
	return false;
}

/* Without the devices that a NodePool or isolation closes to the tenant. */
static int64_t count_free(const struct shk_view *view, const struct shk_closures *closures,
			  const struct shk_tenant *tenant, const struct shk_measure *measure)
{
	const struct shk_documents *documents = view->tenancy->documents;
	const char *domain = tenant->subtenants.isolates ? NULL : tenant->domain;
	enum shk_level level = shk_tenancy_tenant_level(view->tenancy, view->policy, tenant);
	int64_t parts = shk_books_sum(view->books, &view->books->vacant, measure).used -
			shk_books_closed(view->books, documents, tenant->name, measure);

	for (size_t i = 0; i < closures->n; i++) {
		const struct shk_closure *closure = &closures->items[i];

		if (!shk_barrier_admits(closure->barrier, domain, level) &&
		    shk_node_pool_admits(shk_node_pool_find(documents, closure->node_pool),
					 tenant->name))
			parts -= shk_closure_take(measure, closure);
	}
	return parts;
}

static void add_supplies(struct supplies *supplies, struct shk_quota_totals *totals,
			 const struct shk_closures *closures, const struct shk_tenant *tenant)
{
	const struct shk_view *view = totals->common.view;
	const struct shk_limit *limits = shk_quota_totals_limits(totals, tenant);

	for (const struct shk_limit *limit = limits; limit < limits + tenant->n_quota; limit++) {
		const struct shk_measure *measure = &limit->measure;
		int64_t used = limit->used - limit->deferred;

		if (!limit->has_guaranteed || limit->guaranteed - limit->lendable <= used)
			continue;

		int64_t free_ = count_free(view, closures, tenant, measure);
		const struct supply supply = {
		    .tenant = tenant->name,
		    .is_general = measure->unit < SHK_UNIT_COUNT,
		    .kept = limit->guaranteed - limit->lendable - used,
		    .free_ = free_,
		    .room = shk_min(limit->room, free_),
		};

		supplies->items = shk_arena_grow(totals->arena, supplies->items, supplies->n,
						 &supplies->cap, sizeof supply);
		supplies->items[supplies->n++] = supply;
		supplies->has_shortage |= supply.room < supply.kept;
	}
}

static struct supplies list_supplies(const struct shk_view *view, int64_t now_s,
				     struct shk_arena *arena)
{
	const struct shk_documents *documents = view->tenancy->documents;
	struct shk_quota_totals *totals =
	    shk_quota_totals_new(view, &(struct shk_moment){.now_s = now_s}, arena);
	const struct shk_closures closures = shk_closures_find(view, false, arena);
	struct supplies supplies = {0};

	for (size_t i = 0; i < documents->n_tenants; i++) {
		if (may_keep(view->tenancy, &documents->tenants[i], now_s))
			add_supplies(&supplies, totals, &closures, &documents->tenants[i]);
	}
	return supplies;
}

/* Where guarantees are overcommitted, the room may be 0 both before and after. */
static bool is_harmed(const struct supply *before, const struct supply *after)
{
	return after->room < after->kept &&
	       (after->room < before->room || after->free_ < before->free_);
}

static void add_harm(struct mig_refusal *refusal, const struct supply *supply)
{
	bool is_alone = !refusal->is_refused || shk_str_equals(refusal->exempt, supply->tenant);

	refusal->is_refused = true;
	refusal->exempt = is_alone && supply->is_general ? supply->tenant : NULL;
}

/* Both sides are without the node's pods, whose tenants keep those slices once they have ended.
 * Usage is then the same, so the two lists are parallel. */
static void compare_layouts(struct mig_kept *kept, struct shk_draft *draft, struct mig_node *node,
			    size_t layout, struct mig_refusal *refusal)
{
	int64_t now_s = kept->cluster->input->now_s;
	struct shk_arena arena = {0};
	const struct shk_node *previous = shk_mig_draft_swap(
	    draft, node->index, shk_mig_cluster_variant(kept->cluster, node, layout));
	const struct supplies after = list_supplies(&draft->view, now_s, &arena);
	struct supplies before = {0};

	if (after.has_shortage) {
		(void)shk_mig_draft_swap(draft, node->index, &node->emptied);
		before = list_supplies(&draft->view, now_s, &arena);
	}
	for (size_t i = 0; i < before.n && i < after.n; i++) {
		if (is_harmed(&before.items[i], &after.items[i]))
			add_harm(refusal, &after.items[i]);
	}
	(void)shk_mig_draft_swap(draft, node->index, previous);
	shk_arena_fini(&arena);
}

void shk_mig_kept_init(struct mig_kept *kept, struct mig_cluster *cluster)
{
	struct shk_arena *arena = cluster->draft.arena;

	*kept = (struct mig_kept){
	    .cluster = cluster,
	    .n_present = cluster->n_changed,
	    .refusals = SHK_NEW_ARRAY(arena, cluster->kinds.n, struct mig_refusal *),
	};
	shk_draft_begin(&kept->present, &cluster->draft.view, arena);
}

bool shk_mig_kept_has_refused(const struct mig_kept *kept, const struct mig_node *node,
			      size_t layout, const struct shk_tenant *tenant)
{
	const struct mig_refusal *refusals = kept->refusals[node->kind];

	return refusals && refusals[layout].is_refused &&
	       !(tenant && shk_str_equals(refusals[layout].exempt, tenant->name));
}

bool shk_mig_kept_allows(struct mig_kept *kept, struct mig_node *node, size_t layout,
			 const struct shk_tenant *tenant)
{
	struct mig_cluster *cluster = kept->cluster;
	struct mig_refusal **refusals = &kept->refusals[node->kind];

	if (cluster->draft.view.policy->protects_same_unit)
		return true;
	if (!*refusals)
		*refusals =
		    SHK_NEW_ARRAY(cluster->draft.arena, node->pool->n_layouts, struct mig_refusal);
	compare_layouts(kept, &cluster->draft, node, layout, &(*refusals)[layout]);
	if (cluster->n_changed > kept->n_present)
		compare_layouts(kept, &kept->present, node, layout, &(*refusals)[layout]);
	return !shk_mig_kept_has_refused(kept, node, layout, tenant);
}
