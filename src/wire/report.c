#include "shikiri/wire/report.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/core/doors.h"
#include "shikiri/core/fair_share.h"
#include "shikiri/core/guarantee_total.h"
#include "shikiri/core/gpu_count.h"
#include "shikiri/core/gpu_fault.h"
#include "shikiri/core/limit_check.h"
#include "shikiri/core/node_fault.h"
#include "shikiri/core/quota.h"
#include "shikiri/wire/documents.h"
#include "shikiri/core/shared_claims.h"
#include "shikiri/core/subtenants.h"

#include "report_parts.h"

/* --- parts -------------------------------------------------------------------------------- */

const char *or_empty(const char *text)
{
	return text ? text : "";
}

void put_vector(const struct shk_vector *vector, struct shk_json *json, const char *key)
{
	shk_json_object(json, key);
	for (size_t i = 0; i < vector->n; i++)
		shk_json_int(json, vector->items[i].resource, vector->items[i].count);
	shk_json_object_end(json);
}

void put_charge(const struct shk_charge *charge, struct shk_json *json, const char *key)
{
	shk_json_object(json, key);
	for (size_t i = 0; i < SHK_UNIT_COUNT; i++) {
		if (charge->known[i])
			shk_json_parts(json, shk_unit_names[i], charge->parts[i]);
	}
	shk_json_object_end(json);
}

/* What one of them counts; nothing where it can't be weighed. */
static void put_weight(const struct shk_weight *weight, struct shk_json *json, const char *key)
{
	struct shk_charge charge = {0};

	if (weight->known)
		(void)shk_charge_weight(weight, 1, &charge); /* one fits */
	put_charge(&charge, json, key);
}

static void put_labels(const struct shk_labels *labels, struct shk_json *json)
{
	shk_json_object(json, "labels");
	for (size_t i = 0; i < labels->n; i++)
		shk_json_string(json, labels->items[i].key, labels->items[i].value);
	shk_json_object_end(json);
}

const char *reason_code(enum shk_reason reason)
{
	return shk_reason_row(reason)->code;
}

void put_limit_sides(const struct shk_limit *limit, struct shk_json *json)
{
	if (limit->has_guaranteed)
		shk_json_parts_exact(json, "guaranteed", limit->guaranteed);
	if (limit->unlimited)
		shk_json_string(json, "ceiling", "unlimited");
	else
		shk_json_parts_exact(json, "ceiling", limit->ceiling);
}

/* --- nodes -------------------------------------------------------------------------------- */

/* Of devices that DRA gives out one by one each has a wall of its own. */
static void put_kind(const struct shk_node_base *base, const struct shk_pool *pool,
		     struct shk_json *json)
{
	bool by_device = pool->devices && !shk_pool_is_soft(pool->kind);

	shk_json_string(json, "kind", by_device ? "dra" : shk_pool_kind_name(pool->kind));
	if (!pool->devices)
		return;
	shk_json_string(json, "wall", by_device ? shk_pool_kind_name(pool->kind) : "");
	shk_json_array(json, "devices");
	for (size_t i = 0; i < pool->n_devices; i++)
		shk_json_string(json, NULL, base->devices.items[pool->devices[i]]->name);
	shk_json_array_end(json);
}

static void put_pool(const struct shk_node *node, size_t i, struct shk_json *json)
{
	const struct shk_pool *pool = &node->base->pools[i];
	const struct shk_occupancy *occupancy = &node->pools[i];
	const struct shk_weight each = shk_pool_unit_weight(pool);
	bool is_open = shk_node_in_service(node->base) && pool->weight.known &&
		       !shk_node_awaits_stop(node, i) &&
		       !(occupancy->mixed && shk_pool_is_soft(pool->kind));

	shk_json_object(json, NULL);
	shk_json_string(json, "resource", pool->resource);
	put_kind(node->base, pool, json);
	shk_json_string(json, "sharing", shk_sharing_name(pool->sharing));
	shk_json_bool(json, "disguised", pool->disguised);
	shk_json_int(json, "capacity", pool->is_dropped ? 0 : pool->capacity);
	shk_json_int(json, "allocatable", pool->allocatable);
	/* A GPU that several DeviceClasses cover is in the stock of only one pool. */
	if (pool->devices)
		shk_json_int(json, "overlap", pool->overlap);
	shk_json_int(json, "used", occupancy->used);
	shk_json_int(json, "free", shk_node_free(node, i));
	shk_json_int(json, "usable", is_open ? shk_node_free(node, i) : 0);
	shk_json_int(json, "deficit", shk_node_deficit(node, i));
	shk_json_string(json, "owner", or_empty(occupancy->owner));
	shk_json_bool(json, "mixed", occupancy->mixed);
	put_weight(&each, json, "each");
	shk_json_object_end(json);
}

static void put_strand(const struct shk_alloc *alloc, const struct shk_amount *held,
		       struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "uid", alloc->uid);
	shk_json_string(json, "namespace", alloc->namespace_);
	shk_json_string(json, "name", alloc->name);
	shk_json_string(json, "trustDomain", alloc->domain);
	shk_json_string(json, "resource", held->resource);
	shk_json_int(json, "count", held->count);
	shk_json_string(json, "kind", shk_pool_kind_name(held->kind));
	shk_json_object_end(json);
}

/* What pods hold of the node though it no longer offers it so. */
static void put_strands(const struct shk_node *node, struct shk_json *json)
{
	shk_json_array(json, "strands");
	for (size_t i = 0; i < node->n_residents; i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;

		for (size_t k = 0; node->residents[i].strands && k < alloc->resources.n; k++) {
			if (shk_node_strands(node->base, alloc, &alloc->resources.items[k]))
				put_strand(alloc, &alloc->resources.items[k], json);
		}
	}
	shk_json_array_end(json);
}

/* Offered in NVIDIA's name, and nobody has said that they are GPUs. */
static void put_unclassified(const struct shk_node_base *base, struct shk_json *json)
{
	shk_json_array(json, "unclassified");
	for (size_t i = 0; i < base->facts->n_resources; i++) {
		const struct shk_node_resource *offered = &base->facts->resources[i];

		if (offered->capacity > 0 &&
		    shk_str_starts(offered->resource, SHK_RESOURCE_PREFIX) &&
		    !shk_node_pool(base, offered->resource))
			shk_json_string(json, NULL, offered->resource);
	}
	shk_json_array_end(json);
}

static void put_cpu(const struct shk_node *node, struct shk_json *json)
{
	int64_t allocatable = node->base->facts->load.cpu_milli;
	int64_t left = allocatable - node->load.cpu_milli;

	shk_json_object(json, "cpu");
	shk_json_int(json, "allocatableMilli", allocatable);
	shk_json_int(json, "usedMilli", node->load.cpu_milli);
	shk_json_int(json, "freeMilli", left > 0 ? left : 0);
	shk_json_object_end(json);
}

static void put_gpu_fault(const struct shk_gpu_fault *fault, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "kind", shk_gpu_fault_kind_name(fault->kind));
	if (fault->gpu >= 0)
		shk_json_int(json, "gpu", fault->gpu);
	shk_json_string(json, fault->gpu >= 0 ? "uuid" : "condition", fault->subject);
	if (fault->code)
		shk_json_int(json, "code", fault->code);
	if (fault->count)
		shk_json_int(json, "count", fault->count);
	shk_json_object_end(json);
}

static void put_gpu_faults(const struct shk_gpu_fault *faults, struct shk_json *json)
{
	struct shk_arena arena = {0};

	shk_json_array(json, "gpuFaults");
	for (const struct shk_gpu_fault *fault = faults; fault->kind; fault++)
		shk_json_string(json, NULL, shk_gpu_fault_describe(fault, &arena));
	shk_json_array_end(json);
	shk_json_array(json, "gpuFaultDetails");
	for (const struct shk_gpu_fault *fault = faults; fault->kind; fault++)
		put_gpu_fault(fault, json);
	shk_json_array_end(json);
	shk_arena_fini(&arena);
}

/* Those that keep pods away, as kubectl prints them. */
static void put_taints(const struct shk_node_facts *facts, struct shk_json *json)
{
	char text[400];

	if (facts->n_taints == 0)
		return;
	shk_json_array(json, "taints");
	for (size_t i = 0; i < facts->n_taints; i++) {
		const struct shk_taint *taint = &facts->taints[i];

		(void)snprintf(text, sizeof text, "%s%s%s:%s", taint->key,
			       *or_empty(taint->value) ? "=" : "", or_empty(taint->value),
			       taint->effect);
		if (!shk_str_equals(taint->effect, "PreferNoSchedule"))
			shk_json_string(json, NULL, text);
	}
	shk_json_array_end(json);
}

/* The reported node may lack the labels that its reader may not see, so the view's is counted. */
static void put_gpus(const struct shk_view *view, const char *name, struct shk_json *json)
{
	struct shk_arena scratch = {0};

	shk_json_int(json, "gpus",
		     shk_node_estimate_gpus(shk_view_node(view, name)->base,
					    view->tenancy->documents, &scratch));
	shk_arena_fini(&scratch);
}

static void put_node_status(const struct shk_view *view, const struct shk_node *node,
			    struct shk_json *json)
{
	const struct shk_node_base *base = node->base;
	const char *fault = shk_node_fault(base);

	shk_json_object(json, "status");
	shk_json_string(json, "product", or_empty(base->product));
	shk_json_string(json, "strategy", or_empty(base->strategy));
	shk_json_string(json, "state", shk_node_state(base));
	shk_json_bool(json, "ready", base->facts->ready);
	shk_json_bool(json, "unschedulable", base->facts->unschedulable);
	if (base->facts->control_plane)
		shk_json_string(json, "controlPlane", base->facts->control_plane);
	shk_json_string(json, "fence", reason_code(base->fence));
	shk_json_string(json, "contradiction", or_empty(base->contradiction));
	if (fault)
		shk_json_string(json, "fault", fault);
	put_node_problems(node, json);
	put_taints(base->facts, json);
	if (base->rejecting)
		shk_json_bool(json, "kubeletRejected", true);
	if (base->node_pool)
		shk_json_string(json, "nodePool", base->node_pool->name);
	if (base->gpu_faults)
		put_gpu_faults(base->gpu_faults, json);
	put_gpus(view, base->facts->name, json);
	put_weight(&base->card, json, "card");
	shk_json_array(json, "pools");
	for (size_t i = 0; i < base->n_pools; i++)
		put_pool(node, i, json);
	shk_json_array_end(json);
	put_strands(node, json);
	put_unclassified(base, json);
	put_cpu(node, json);
	shk_json_object_end(json);
}

void shk_report_node(const struct shk_view *view, const struct shk_node *node,
		     struct shk_json *json, const char *key)
{
	const struct shk_node_facts *facts = node->base->facts;

	shk_json_object(json, key);
	shk_json_object(json, "metadata");
	shk_json_string(json, "name", facts->name);
	shk_json_string(json, "uid", or_empty(facts->uid));
	shk_json_string(json, "resourceVersion", or_empty(facts->resource_version));
	if (facts->created_s > 0)
		shk_json_time(json, "creationTimestamp", facts->created_s);
	put_labels(&facts->labels, json);
	shk_json_object_end(json);
	shk_json_object(json, "spec");
	shk_json_object_end(json);
	put_node_status(view, node, json);
	shk_json_object_end(json);
}

/* --- tenants and quotas ------------------------------------------------------------------- */

/* One limit with what the quota's status says about it. */
struct standing {
	const struct shk_limit *limit;
	int64_t capacity;    /* of the cluster, in this unit */
	int64_t lent;        /* offered to others now */
	int64_t deliverable; /* how much of the guarantee the cluster could give now */
	bool over_ceiling;
};

static int64_t smaller(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

static int64_t at_least_zero(int64_t value)
{
	return value > 0 ? value : 0;
}

static struct standing stand(struct shk_quota_totals *totals, const struct shk_tenant *tenant,
			     const struct shk_limit *limit)
{
	int64_t capacity = shk_books_capacity(totals->common.view->books, limit->unit);
	int64_t others = shk_quota_totals_others(totals, tenant->name, limit);
	const struct shk_view *view = totals->common.view;
	int64_t closed =
	    shk_books_closed(view->books, view->tenancy->documents, tenant->name, &limit->measure);

	return (struct standing){
	    .limit = limit,
	    .capacity = capacity,
	    .lent = shk_limit_lent(limit),
	    .deliverable = smaller(limit->guaranteed, at_least_zero(capacity - closed - others)),
	    .over_ceiling = !limit->unlimited && limit->used > limit->ceiling,
	};
}

static const struct standing *stand_all(struct shk_quota_totals *totals,
					const struct shk_tenant *tenant, size_t *ret_n)
{
	const struct shk_limit *limits = shk_quota_totals_limits(totals, tenant);
	struct standing *standings = SHK_NEW_ARRAY(totals->arena, tenant->n_quota, struct standing);

	for (size_t i = 0; i < tenant->n_quota; i++)
		standings[i] = stand(totals, tenant, &limits[i]);
	*ret_n = tenant->n_quota;
	return standings;
}

static void put_document_metadata(const char *name, const struct shk_object_meta *meta,
				  const struct shk_labels *labels, struct shk_json *json)
{
	char version[24];

	shk_json_object(json, "metadata");
	shk_json_string(json, "name", name);
	if (meta->uid) {
		(void)snprintf(version, sizeof version, "%" PRIu64, meta->resource_version);
		shk_json_string(json, "uid", meta->uid);
		shk_json_string(json, "resourceVersion", version);
		shk_json_time(json, "creationTimestamp", meta->created_s);
	}
	put_labels(labels, json);
	shk_json_object_end(json);
}

void shk_report_document(const struct shk_document *document, struct shk_json *json,
			 const char *key)
{
	shk_json_object(json, key);
	put_document_metadata(document->name, shk_document_meta(document),
			      shk_document_labels(document), json);
	shk_json_object(json, "spec");
	shk_document_spec_encode(document, json);
	shk_json_object_end(json);
	shk_json_object(json, "status");
	shk_json_object_end(json);
	shk_json_object_end(json);
}

static void put_names(const char *const *names, size_t n, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (size_t i = 0; i < n; i++)
		shk_json_string(json, NULL, names[i]);
	shk_json_array_end(json);
}

/* All that the tenant has now, and those whose pods may still come past us. */
static void put_namespaces(const struct shk_view *view, const struct shk_tenant *tenant,
			   struct shk_arena *arena, struct shk_json *json)
{
	size_t n;
	const char **names = shk_tenancy_namespaces(view->tenancy, view->policy, tenant, arena, &n);

	put_names(names, n, json, "namespaces");
	n = shk_doors_open(view->doors, view->tenancy, view->policy, names, n);
	put_names(names, n, json, "unguarded");
}

void shk_report_guarding(const char *const *namespaces, size_t n, struct shk_buf *out)
{
	shk_buf_puts(out, "kubectl label namespace");
	for (size_t i = 0; i < n; i++)
		shk_buf_printf(out, " %s", namespaces[i]);
	shk_buf_puts(out, " " SHK_LABEL_GUARDED "=true --overwrite");
}

/* The four units of every charge, the resource names that the tenant uses, and what its quota
 * narrows to one model. */
static void put_use(const struct shk_view *view, const struct shk_tenant *tenant,
		    bool only_borrowed, struct shk_json *json, const char *key)
{
	const struct shk_books *books = shk_books_of(view->books, tenant->name);

	shk_json_object(json, key);
	for (size_t unit = 0; unit < books->n_names; unit++) {
		const char *name = books->names[unit];
		struct shk_account account = shk_books_get(books, tenant->name, name);

		if (unit < SHK_UNIT_COUNT || account.used > 0)
			shk_json_parts(json, name, only_borrowed ? account.borrowed : account.used);
	}
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const char *unit = tenant->quota[i].unit;
		struct shk_account account = shk_books_get(books, tenant->name, unit);

		if (shk_unit_is_narrowed(unit))
			shk_json_parts(json, unit, only_borrowed ? account.borrowed : account.used);
	}
	shk_json_object_end(json);
}

static void put_standings(const struct standing *standings, size_t n, size_t member,
			  struct shk_json *json, const char *key)
{
	shk_json_object(json, key);
	for (size_t i = 0; i < n; i++) {
		int64_t parts;

		memcpy(&parts, (const char *)&standings[i] + member, sizeof parts);
		if (standings[i].limit->has_guaranteed)
			shk_json_parts(json, standings[i].limit->unit, parts);
	}
	shk_json_object_end(json);
}

static void put_limits(const struct standing *standings, size_t n, struct shk_json *json)
{
	shk_json_object(json, "limits");
	for (size_t i = 0; i < n; i++) {
		shk_json_object(json, standings[i].limit->unit);
		put_limit_sides(standings[i].limit, json);
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

static void put_grants(const struct shk_view *view, const struct shk_tenant *tenant, int64_t now_s,
		       struct shk_json *json)
{
	const struct shk_grant *grant = shk_tenancy_grant(view->tenancy, tenant->name, NULL);

	shk_json_array(json, "grants");
	for (; grant; grant = shk_tenancy_grant(view->tenancy, tenant->name, grant)) {
		if (grant->until_s <= now_s)
			continue;
		shk_json_object(json, NULL);
		shk_json_string(json, "name", grant->name);
		shk_json_string(json, "unit", grant->unit);
		if (grant->has_guaranteed)
			shk_json_parts_exact(json, "guaranteed", grant->guaranteed);
		shk_json_parts_exact(json, "ceiling", grant->ceiling);
		shk_json_time(json, "until", grant->until_s);
		shk_json_string(json, "reason", grant->reason);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static int64_t count_allocations(const struct shk_books *books, const char *tenant)
{
	const struct shk_books_tenant *found =
	    shk_books_tenant(shk_books_of(books, tenant), tenant);

	return found ? found->n_allocs : 0;
}

/* How far it is, and how far it comes by the end of the period if all goes on as now. */
static void put_budget(const struct shk_view *view, const struct shk_moment *moment,
		       const struct shk_tenant *tenant, struct shk_json *json)
{
	struct shk_period period;
	char text[32];

	if (tenant->budget.period == SHK_CALENDAR_NONE)
		return;
	period = shk_calendar_period(tenant->budget.period, moment->now_s);
	shk_json_object(json, "budget");
	shk_json_time(json, "from", period.from_s);
	shk_json_time(json, "to", period.to_s);
	for (int i = 0; i < SHK_SPENDING_COUNT; i++) {
		enum shk_spending what = (enum shk_spending)i;
		struct shk_hours used = shk_books_used_up(view->books, tenant, what, moment->now_s);
		int64_t percent = shk_books_spent(view->books, tenant, what, moment->now_s);

		if (!tenant->budget.has_limit[i])
			continue;
		shk_json_object(json, shk_spending_names[i]);
		shk_json_string(json, "used", shk_hours_print(&used, text, sizeof text));
		shk_json_parts_exact(json, "limit", tenant->budget.limit[i]);
		shk_json_bool(json, "spent", percent >= 100);
		shk_json_int(json, "percent", percent);
		shk_json_int(json, "forecastPercent",
			     shk_books_spent(view->books, tenant, what, period.to_s - 1));
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

static void put_unpriced(const struct shk_view *view, const struct shk_tenant *tenant,
			 struct shk_arena *arena, struct shk_json *json)
{
	size_t n;
	const char **models = shk_unpriced_models(view, tenant, arena, &n);

	if (n > 0)
		put_names(models, n, json, "unpricedModels");
}

static void put_decimal(double value, struct shk_json *json, const char *key)
{
	char text[48];
	int len = snprintf(text, sizeof text, "%.6f", value);

	while (text[len - 1] == '0')
		text[--len] = '\0';
	if (text[len - 1] == '.')
		text[--len] = '\0';
	shk_json_string(json, key, text);
}

static void put_fair_share(const struct shk_fair_share share, struct shk_json *json)
{
	shk_json_object(json, "fairShare");
	put_decimal(share.weight, json, "weight");
	put_decimal(share.borrowed, json, "borrowed");
	put_decimal(share.recent, json, "recent");
	put_decimal(shk_fair_share_value(&share), json, "share");
	shk_json_object_end(json);
}

static bool is_borrowing(const struct shk_books *books, const char *tenant)
{
	for (size_t unit = 0; unit < books->n_names; unit++) {
		if (shk_books_get(books, tenant, books->names[unit]).borrowed > 0)
			return true;
	}
	return false;
}

static void put_total(const struct shk_guarantee_total total, struct shk_json *json)
{
	if (total.guaranteed == 0)
		return;
	shk_json_object(json, "total");
	shk_json_parts(json, "guaranteed", total.guaranteed);
	shk_json_parts(json, "lent", total.lent);
	shk_json_object_end(json);
}

static void put_tenant_status(struct shk_quota_totals *totals, const struct shk_tenant *tenant,
			      struct shk_tenant_facts facts, struct shk_json *json)
{
	const struct shk_view *view = totals->common.view;
	size_t n;
	const struct standing *standings = stand_all(totals, tenant, &n);
	const struct shk_books *books = shk_books_of(view->books, tenant->name);
	bool over_ceiling = false;
	const char *state = "";

	for (size_t i = 0; i < n; i++)
		over_ceiling = over_ceiling || standings[i].over_ceiling;
	if (facts.pending_pods > 0 && facts.is_blocked)
		state = "starved";
	else if (over_ceiling)
		state = "over ceiling";
	else if (facts.pending_pods > 0)
		state = "waits";
	else if (is_borrowing(books, tenant->name))
		state = "borrows";
	put_namespaces(view, tenant, totals->arena, json);
	put_limits(standings, n, json);
	put_grants(view, tenant, totals->moment->now_s, json);
	if (n > 1)
		put_total(shk_guarantee_total(view->books, standings[0].limit, n, totals->arena),
			  json);
	put_use(view, tenant, false, json, "used");
	put_use(view, tenant, true, json, "borrowed");
	put_standings(standings, n, offsetof(struct standing, lent), json, "lent");
	put_standings(standings, n, offsetof(struct standing, deliverable), json, "deliverable");
	shk_json_bool(json, "overCeiling", over_ceiling);
	shk_json_int(json, "allocations", count_allocations(view->books, tenant->name));
	shk_json_int(json, "pendingPods", facts.pending_pods);
	shk_json_string(json, "state", state);
	put_fair_share(shk_fair_share_of(view, tenant->name, totals->moment->now_s), json);
	put_budget(view, totals->moment, tenant, json);
	put_unpriced(view, tenant, totals->arena, json);
	if (facts.is_owned)
		shk_json_bool(json, "ownedByResource", true);
	if (facts.is_deleted)
		shk_json_bool(json, "deleted", true);
}

void shk_report_tenant(struct shk_quota_totals *totals, const struct shk_tenant *tenant,
		       struct shk_tenant_facts facts, struct shk_json *json, const char *key)
{
	shk_json_object(json, key);
	put_document_metadata(tenant->name, &tenant->meta, &tenant->labels, json);
	shk_json_object(json, "spec");
	shk_tenant_spec_encode(tenant, json);
	shk_json_object_end(json);
	shk_json_object(json, "status");
	if (totals)
		put_tenant_status(totals, tenant, facts, json);
	shk_json_object_end(json);
	shk_json_object_end(json);
}

static void put_quota_status(const struct standing *standing, struct shk_json *json)
{
	const struct shk_limit *limit = standing->limit;

	shk_json_object(json, limit->unit);
	put_limit_sides(limit, json);
	shk_json_parts(json, "capacity", standing->capacity);
	shk_json_parts(json, "used", limit->used);
	shk_json_parts(json, "borrowed", limit->borrowed);
	shk_json_bool(json, "overCeiling", standing->over_ceiling);
	if (limit->has_guaranteed) {
		shk_json_parts(json, "lent", standing->lent);
		shk_json_parts(json, "deliverable", standing->deliverable);
		shk_json_parts(json, "room", at_least_zero(limit->room));
	}
	shk_json_object_end(json);
}

void shk_report_quota(struct shk_quota_totals *totals, const struct shk_tenant *tenant,
		      struct shk_json *json, const char *key)
{
	size_t n = 0;
	const struct standing *standings = totals ? stand_all(totals, tenant, &n) : NULL;

	shk_json_object(json, key);
	put_document_metadata(tenant->name, &tenant->meta, &tenant->labels, json);
	shk_json_object(json, "spec");
	shk_quota_encode(tenant, json);
	shk_json_object_end(json);
	shk_json_object(json, "status");
	for (size_t i = 0; i < n; i++)
		put_quota_status(&standings[i], json);
	if (totals)
		put_budget(totals->common.view, totals->moment, tenant, json);
	shk_json_object_end(json);
	shk_json_object_end(json);
}

/* --- subtenants --------------------------------------------------------------------------- */

static bool is_over_ceiling(const struct shk_books *books, const struct shk_tenant *subtenant)
{
	for (size_t i = 0; i < subtenant->n_quota; i++) {
		const struct shk_quota_entry *entry = &subtenant->quota[i];

		if (!entry->unlimited &&
		    shk_books_get(books, subtenant->name, entry->unit).used > entry->ceiling)
			return true;
	}
	return false;
}

void shk_report_subtenant_name(const char *name, struct shk_json *json)
{
	if (name)
		shk_json_string(json, "subtenant", shk_subtenant_short_name(name));
}

void shk_report_subtenant(const struct shk_view *view, const struct shk_moment *moment,
			  const struct shk_tenant *subtenant, struct shk_arena *arena,
			  struct shk_json *json)
{
	const char *name = subtenant->name;

	shk_json_object(json, NULL);
	shk_json_string(json, "tenant", shk_arena_strndup(arena, name, strcspn(name, "/")));
	shk_report_subtenant_name(name, json);
	shk_json_object(json, "spec");
	shk_tenant_spec_encode(subtenant, json);
	shk_json_object_end(json);
	shk_json_object(json, "status");
	put_use(view, subtenant, false, json, "used");
	shk_json_bool(json, "overCeiling", is_over_ceiling(view->books, subtenant));
	shk_json_int(json, "allocations", count_allocations(view->books, name));
	put_fair_share(shk_fair_share_of_subtenant(view, subtenant, moment->now_s), json);
	put_budget(view, moment, subtenant, json);
	put_unpriced(view, subtenant, arena, json);
	shk_json_object_end(json);
	shk_json_object_end(json);
}

/* --- allocations -------------------------------------------------------------------------- */

/* Of what the device plugin gave only kubelet knows which it is. */
static void put_devices(const struct shk_alloc *alloc, struct shk_json *json)
{
	shk_json_array(json, "devices");
	for (size_t i = 0; i < alloc->n_devices; i++) {
		const struct shk_device *device = &alloc->devices[i];

		shk_json_object(json, NULL);
		shk_json_string(json, "driver", device->driver);
		shk_json_string(json, "pool", device->pool);
		shk_json_string(json, "name", device->name);
		shk_json_string(json, "uuid", device->uuid);
		shk_json_string(json, "product", device->product);
		shk_json_string(json, "profile", device->profile);
		shk_json_object_end(json);
	}
	shk_json_array_end(json);
}

static void put_waived(const struct shk_alloc *alloc, struct shk_json *json)
{
	if (alloc->claims.n == 0)
		return;
	shk_json_object(json, "waivedResources");
	for (size_t i = 0; i < alloc->resources.n; i++) {
		const char *resource = alloc->resources.items[i].resource;
		int64_t count = shk_claims_waived(&alloc->claims, resource);

		if (count > 0)
			shk_json_int(json, resource, count);
	}
	shk_json_object_end(json);
}

void shk_report_terminating(enum shk_end_reason reason, int64_t deadline_s, struct shk_json *json)
{
	if (reason == SHK_END_NONE)
		return;
	shk_json_object(json, "terminating");
	shk_json_string(json, "reason", shk_end_reason_name(reason));
	shk_json_string(json, "message", shk_end_reason_text(reason));
	shk_json_bool(json, "evicted", shk_end_reason_is_eviction(reason));
	if (deadline_s > 0)
		shk_json_time(json, "deadline", deadline_s);
	else
		shk_json_null(json, "deadline");
	shk_json_object_end(json);
}

void shk_report_allocation(const struct shk_alloc *alloc, int64_t until_s,
			   enum shk_end_reason terminating, struct shk_json *json, const char *key)
{
	shk_json_object(json, key);
	shk_json_string(json, "uid", alloc->uid);
	shk_json_string(json, "namespace", alloc->namespace_);
	shk_json_string(json, "name", alloc->name);
	shk_json_string(json, "tenant", or_empty(alloc->tenant));
	shk_report_subtenant_name(alloc->subtenant, json);
	shk_json_string(json, "trustDomain", or_empty(alloc->domain));
	shk_json_string(json, "node", or_empty(alloc->node));
	if (alloc->node_pool)
		shk_json_string(json, "nodePool", alloc->node_pool);
	put_vector(&alloc->resources, json, "resources");
	put_waived(alloc, json);
	put_charge(&alloc->charge, json, "charge");
	put_devices(alloc, json);
	shk_json_int(json, "priority", alloc->priority);
	shk_json_string(json, "state", shk_alloc_state_name(alloc->state));
	shk_json_string(json, "quotaClass", shk_quota_class_name(alloc->quota_class));
	shk_json_string(json, "isolation", shk_isolation_class_name(alloc->isolation));
	shk_json_int(json, "seq", (int64_t)alloc->seq);
	shk_json_time(json, "since", alloc->since_s);
	shk_report_terminating(terminating, alloc->deletion_due_s, json);
	if (alloc->is_lost)
		shk_json_bool(json, "lost", true);
	if (until_s == SHK_UNTIL_READY)
		shk_json_null(json, "until");
	else if (until_s != 0)
		shk_json_time(json, "until", until_s);
	shk_json_object_end(json);
}
