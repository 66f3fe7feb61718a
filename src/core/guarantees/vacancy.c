#include "vacancy.h"

#include "shikiri/base/units.h"

static void add(int64_t *sum, int64_t amount)
{
	*sum = shk_add_saturated(*sum, amount);
}

/* --- free capacity ---------------------------------------------------------------------------- */

size_t shk_vacancy_group(const struct shk_vacancy *vacancy, const char *model, const char *pool)
{
	const struct shk_books *books = vacancy->view->books;
	struct shk_account like = {.unit = vacancy->n_groups > 0 ? vacancy->groups->unit : 0};
	const struct shk_account *found;

	if (vacancy->n_groups == 0 || !shk_map_find(&books->name_index, model, &like.model) ||
	    (pool && !shk_map_find(&books->name_index, pool, &like.pool)))
		return vacancy->n_groups;
	found = shk_books_find(&books->stock, &like);
	return found ? (size_t)(found - vacancy->groups) : vacancy->n_groups;
}

static void take_holds(struct shk_vacancy *vacancy, const struct shk_books *holds,
		       const struct shk_books_tenant *tenant, bool is_keeper)
{
	size_t n;
	const struct shk_account *accounts =
	    shk_books_accounts(holds, tenant, &vacancy->measure, &n);

	for (size_t i = 0; i < n; i++) {
		size_t group = shk_vacancy_group(vacancy, holds->names[accounts[i].model],
						 shk_books_pool(holds, &accounts[i]));

		add(&vacancy->free[group], -accounts[i].used);
		add(&vacancy->promised[group], accounts[i].used);
		vacancy->is_held_for_keeper[group] |= is_keeper && accounts[i].used > 0;
	}
}

/* For a room that counts only what reclaim could take back. */
static void drop_unreclaimable(struct shk_vacancy *vacancy, const struct shk_node *node)
{
	const struct shk_node_base *base = node->base;
	size_t group = shk_vacancy_group(vacancy, base->product, shk_node_pool_name(base));

	for (size_t i = 0; i < node->n_residents && shk_node_in_service(base); i++) {
		const struct shk_alloc *alloc = node->residents[i].alloc;
		const struct shk_band *band =
		    shk_tenancy_band(vacancy->view->tenancy, alloc->priority);
		int64_t parts = shk_measure_take(&vacancy->measure, alloc);

		if (alloc->quota_class == SHK_CLASS_BORROWED && parts > 0 && band &&
		    !band->reclaimable)
			add(&vacancy->borrowed[group], -parts);
	}
}

/* --- enclosures ------------------------------------------------------------------------------- */

/* From 1; 0 if there is none. */
static uint32_t find_enclosure(const struct shk_vacancy *vacancy, size_t group,
			       struct shk_barrier barrier, const char *resource)
{
	uint32_t at = vacancy->first_enclosure[group];

	for (; at > 0; at = vacancy->enclosures[at - 1].next) {
		const struct shk_enclosure *one = &vacancy->enclosures[at - 1];

		if (shk_barriers_are_equal(one->barrier, barrier) &&
		    (!one->resource || shk_str_equals(one->resource, resource)))
			break;
	}
	return at;
}

static void open_enclosure(struct shk_vacancy *vacancy, size_t group, struct shk_barrier barrier,
			   const char *resource, struct shk_arena *arena)
{
	if (group == vacancy->n_groups || find_enclosure(vacancy, group, barrier, resource) > 0)
		return;
	vacancy->enclosures = shk_arena_grow(arena, vacancy->enclosures, vacancy->n_enclosures,
					     &vacancy->cap_enclosures, sizeof *vacancy->enclosures);
	vacancy->enclosures[vacancy->n_enclosures++] =
	    (struct shk_enclosure){.barrier = barrier,
				   .resource = resource,
				   .group = (uint32_t)group,
				   .next = vacancy->first_enclosure[group]};
	vacancy->first_enclosure[group] = (uint32_t)vacancy->n_enclosures;
}

/* A holder that only imagined evictions bring about has no enclosure of its own. */
uint32_t shk_vacancy_sink(const struct shk_vacancy *vacancy, size_t group,
			  const struct shk_closure *closure)
{
	struct shk_barrier barrier = closure->barrier;
	uint32_t at;

	if (barrier.level == SHK_LEVEL_NONE && !shk_pool_is_soft(closure->free.kind))
		return (uint32_t)group;
	at = find_enclosure(vacancy, group, barrier, closure->free.resource);
	barrier.holder = NULL;
	if (at == 0)
		at = find_enclosure(vacancy, group, barrier, closure->free.resource);
	return at > 0 ? (uint32_t)vacancy->n_groups + at - 1 : (uint32_t)group;
}

void shk_vacancy_close(struct shk_vacancy *vacancy, const struct shk_closure *closure, int sign)
{
	size_t group = shk_vacancy_group(vacancy, closure->model, closure->node_pool);
	uint32_t sink = shk_vacancy_sink(vacancy, group, closure);
	int64_t parts = sign * shk_closure_take(&vacancy->measure, closure);

	if (group == vacancy->n_groups || sink == group)
		return;
	add(&vacancy->enclosures[sink - vacancy->n_groups].free, parts);
	if (!closure->is_borrowed)
		add(&vacancy->enclosures[sink - vacancy->n_groups].firm, parts);
}

/* The enclosures that the asker's pod could fill. */
static void open_empty(struct shk_vacancy *vacancy, size_t group, const char *resource,
		       const char *domain, struct shk_arena *arena)
{
	if (resource) /* for free replicas, which evictions can leave without a barrier */
		open_enclosure(vacancy, group, (struct shk_barrier){SHK_LEVEL_NONE, NULL}, resource,
			       arena);
	for (enum shk_level level = SHK_LEVEL_MIG; level <= SHK_LEVEL_NODE; level++) {
		open_enclosure(vacancy, group, (struct shk_barrier){level, NULL}, resource, arena);
		open_enclosure(vacancy, group, (struct shk_barrier){level, domain}, resource,
			       arena);
	}
}

static void open_enclosures(struct shk_vacancy *vacancy, const struct shk_kept *kept,
			    const char *domain)
{
	const struct shk_closures *closures = kept->closures;
	const struct shk_books *books = vacancy->view->books;
	bool by_resource = false;

	vacancy->first_enclosure = SHK_NEW_ARRAY(kept->arena, vacancy->n_groups + 1, uint32_t);
	if (!closures->can_exist)
		return;
	for (size_t i = 0; i < kept->n_scopes && vacancy->measure.unit < SHK_UNIT_COUNT; i++)
		by_resource |= kept->scopes[i].measure.unit == SHK_UNIT_COUNT;
	for (size_t i = 0; i < vacancy->n_groups && !by_resource; i++)
		open_empty(vacancy, i, NULL, domain, kept->arena);
	for (size_t i = 0; i < books->stock.n_accounts && by_resource; i++) {
		const struct shk_account *stock = &books->stock.accounts[i];

		if (stock->unit >= SHK_UNIT_COUNT)
			open_empty(vacancy,
				   shk_vacancy_group(vacancy, books->names[stock->model],
						     shk_books_pool(books, stock)),
				   books->names[stock->unit], domain, kept->arena);
	}
	for (size_t i = 0; i < closures->n; i++) {
		const struct shk_closure *one = &closures->items[i];

		if (one->barrier.level != SHK_LEVEL_NONE)
			open_enclosure(
			    vacancy, shk_vacancy_group(vacancy, one->model, one->node_pool),
			    one->barrier, by_resource ? one->free.resource : NULL, kept->arena);
		shk_vacancy_close(vacancy, one, +1);
	}
}

/* --- making and changing it ------------------------------------------------------------------- */

void shk_vacancy_init(struct shk_vacancy *vacancy, const struct shk_limits *limits,
		      const struct shk_kept *kept, const struct shk_measure *measure)
{
	const struct shk_books *books = limits->view->books;
	const struct shk_books *reserved = limits->view->reserved;
	struct shk_arena *arena = kept->arena;

	*vacancy = (struct shk_vacancy){.view = limits->view,
					.measure = {.unit = measure->unit, .name = measure->name}};
	vacancy->groups = shk_books_accounts(books, &books->stock, measure, &vacancy->n_groups);
	/* One more takes what belongs to no group. */
	vacancy->free = SHK_NEW_ARRAY(arena, vacancy->n_groups + 1, int64_t);
	vacancy->borrowed = SHK_NEW_ARRAY(arena, vacancy->n_groups + 1, int64_t);
	vacancy->promised = SHK_NEW_ARRAY(arena, vacancy->n_groups + 1, int64_t);
	vacancy->is_held_for_keeper = SHK_NEW_ARRAY(arena, vacancy->n_groups + 1, bool);
	for (size_t i = 0; i < vacancy->n_groups; i++) {
		const struct shk_account *vacant =
		    shk_books_find(&books->vacant, &vacancy->groups[i]);

		vacancy->free[i] = vacant ? vacant->used : 0;
		vacancy->borrowed[i] = vacant ? vacant->borrowed : 0;
	}
	for (size_t i = 0; i < limits->others.n_tenants; i++)
		take_holds(vacancy, &limits->others, &limits->others.tenants[i],
			   shk_kept_has(kept, limits->others.tenants[i].name));
	for (size_t i = 0; reserved && i < reserved->n_tenants; i++)
		take_holds(vacancy, reserved, &reserved->tenants[i], false);
	for (size_t i = 0;
	     limits->ignores_lendable && books->n_tenants > 0 && i < limits->view->n_nodes; i++)
		drop_unreclaimable(vacancy, limits->view->nodes[i]);
	open_enclosures(vacancy, kept, limits->asker.party.domain);
}

void shk_vacancy_shift(struct shk_vacancy *vacancy, const struct shk_node_base *base,
		       const struct shk_alloc *alloc, int sign)
{
	int64_t parts = shk_measure_take(&vacancy->measure, alloc);
	size_t group;

	if (parts <= 0)
		return;
	group = shk_vacancy_group(vacancy, base->product, shk_node_pool_name(base));
	add(&vacancy->free[group], -sign * parts);
	if (alloc->quota_class == SHK_CLASS_BORROWED)
		add(&vacancy->borrowed[group], sign * parts);
}

/* --- the graph -------------------------------------------------------------------------------- */

/* A group, which may have no capacity in the vacancy's unit. Chains count from 1, so that 0 ends
 * them. */
struct link {
	struct shk_account group; /* with that unit */
	uint32_t sink;            /* n_groups if it has no capacity */
	uint32_t next;
};

struct linker {
	struct shk_vacancy *vacancy;
	const struct shk_books *books;
	const struct shk_documents *documents;
	struct link *links;
	uint32_t n_links;
	uint32_t *first;        /* by node pool */
	struct shk_party party; /* of the amount that is being linked */
	uint32_t open;          /* the chain of groups that all tenants may use */
};

static void chain(struct linker *linker, uint32_t *first, struct shk_account group, size_t sink)
{
	group.unit = linker->vacancy->groups->unit;
	linker->links[linker->n_links] = (struct link){group, (uint32_t)sink, *first};
	*first = ++linker->n_links;
}

static void add_group(struct linker *linker, const struct shk_account *group, size_t sink)
{
	const struct shk_node_pool *pool =
	    shk_node_pool_find(linker->documents, shk_books_pool(linker->books, group));

	if (group->used <= 0)
		return;
	if (!pool || pool->n_tenants == 0)
		chain(linker, &linker->open, *group, sink);
	if (pool)
		chain(linker, &linker->first[pool - linker->documents->node_pools], *group, sink);
}

static bool has_stock(const struct shk_books *books, struct shk_account group, uint32_t unit)
{
	const struct shk_account *stock;

	group.unit = unit;
	stock = shk_books_find(&books->stock, &group);
	return stock && stock->used > 0;
}

/* Every GPU that a pod can get has compute slices, so they show the groups that the unit lacks. */
static void chain_groups(struct linker *linker, struct shk_arena *arena)
{
	const struct shk_measure slices = {.unit = SHK_UNIT_COMPUTE_SLICES};
	const struct shk_vacancy *vacancy = linker->vacancy;
	size_t n;
	const struct shk_account *all =
	    shk_books_accounts(linker->books, &linker->books->stock, &slices, &n);

	linker->first = SHK_NEW_ARRAY(arena, linker->documents->n_node_pools, uint32_t);
	linker->links = SHK_NEW_ARRAY(arena, 2 * (vacancy->n_groups + n), struct link);
	for (size_t i = 0; i < vacancy->n_groups; i++)
		add_group(linker, &vacancy->groups[i], i);
	for (size_t i = 0; i < n && vacancy->n_groups > 0; i++) {
		if (!has_stock(linker->books, all[i], vacancy->groups->unit))
			add_group(linker, &all[i], vacancy->n_groups);
	}
}

/* Lowers the rate to that of the devices of the group's model that give the most of the unit. */
static void lower_rate(const struct linker *linker, const struct shk_account *group, uint32_t unit,
		       struct shk_reach *reach)
{
	const struct shk_books_tenant *devices = &linker->books->devices;
	const struct shk_account first = {
	    .unit = unit, .model = group->model, .priority = INT64_MIN};

	for (size_t i = shk_books_position(devices, &first); i < devices->n_accounts; i++) {
		struct shk_account like = devices->accounts[i];
		const struct shk_account *same;
		int64_t to;

		if (like.unit != unit || like.model != group->model)
			return;
		like.unit = group->unit;
		same = shk_books_find(devices, &like);
		to = same ? same->used : 0;
		if (like.used > 0 &&
		    (reach->from == 0 ||
		     (double)to * (double)reach->from < (double)reach->to * (double)like.used))
			*reach = (struct shk_reach){reach->vertex, to, like.used};
	}
}

static void link_group(const struct linker *linker, const struct shk_measure *measure,
		       uint32_t vertex, uint32_t group)
{
	struct shk_vacancy *vacancy = linker->vacancy;

	shk_graph_add_edge(&vacancy->graph, vertex, group);
	for (uint32_t at = vacancy->first_enclosure[group]; at > 0;
	     at = vacancy->enclosures[at - 1].next) {
		const struct shk_enclosure *one = &vacancy->enclosures[at - 1];

		if (shk_barrier_admits(one->barrier, linker->party.domain, linker->party.level) &&
		    (!one->resource || measure->unit < SHK_UNIT_COUNT ||
		     shk_sv_is(measure->name, one->resource)))
			shk_graph_add_edge(&vacancy->graph, vertex,
					   (uint32_t)vacancy->n_groups + at - 1);
	}
}

static void link_chain(const struct linker *linker, const struct shk_measure *measure, uint32_t at,
		       struct shk_reach *reach)
{
	uint32_t unit = 0;

	if (!shk_map_find_sv(&linker->books->name_index, measure->name, &unit))
		return;
	for (; at > 0; at = linker->links[at - 1].next) {
		const struct link *link = &linker->links[at - 1];

		if (!shk_measure_covers(measure, linker->books->names[link->group.model]) ||
		    !has_stock(linker->books, link->group, unit))
			continue;
		if (link->sink < linker->vacancy->n_groups)
			link_group(linker, measure, reach->vertex, link->sink);
		if (unit != link->group.unit)
			lower_rate(linker, &link->group, unit, reach);
	}
}

/* The groups of the measure's pool, or else those that all tenants may use. */
static struct shk_reach link_scope(const struct linker *linker, const struct shk_measure *measure)
{
	const struct shk_node_pool *pool = shk_node_pool_find(linker->documents, measure->pool);
	struct shk_reach reach = {.vertex = shk_graph_add_vertex(&linker->vacancy->graph)};

	if (shk_sv_equals(measure->name, linker->vacancy->measure.name))
		reach.to = reach.from = 1;
	if (pool)
		link_chain(linker, measure, linker->first[pool - linker->documents->node_pools],
			   &reach);
	else if (!measure->pool)
		link_chain(linker, measure, linker->open, &reach);
	return reach;
}

/* Adds the pools that list the amount's tenant to the reach of its scope. */
static struct shk_reach link_amount(const struct linker *linker, const struct shk_kept *kept,
				    const struct shk_kept_amount *amount, struct shk_reach reach)
{
	const struct shk_measure *measure = &kept->scopes[amount->scope].measure;
	const struct shk_listing *listings = kept->tenancy->listings;
	uint32_t at = amount->tenant == SHK_KEPT_NONE || measure->pool
			  ? 0
			  : kept->tenancy->first_listing[amount->tenant];
	uint32_t scope = reach.vertex;

	if (at == 0)
		return reach;
	reach.vertex = shk_graph_add_vertex(&linker->vacancy->graph);
	shk_graph_add_edge(&linker->vacancy->graph, reach.vertex, scope);
	for (; at > 0; at = listings[at - 1].next)
		link_chain(linker, measure, linker->first[listings[at - 1].pool], &reach);
	return reach;
}

void shk_vacancy_link(struct shk_vacancy *vacancy, const struct shk_kept *kept)
{
	struct linker linker = {.vacancy = vacancy,
				.books = vacancy->view->books,
				.documents = kept->tenancy->documents};
	const struct shk_party plain = {.level = SHK_LEVEL_MIG};
	struct shk_reach *scopes;

	if (vacancy->reaches)
		return;
	scopes = SHK_NEW_ARRAY(kept->arena, kept->n_scopes, struct shk_reach);
	vacancy->reaches = SHK_NEW_ARRAY(kept->arena, kept->n_amounts, struct shk_reach);
	vacancy->graph =
	    shk_graph_new((uint32_t)(vacancy->n_groups + vacancy->n_enclosures), kept->arena);
	linker.party = plain;
	chain_groups(&linker, kept->arena);
	for (size_t i = 0; i < kept->n_scopes; i++)
		scopes[i] = link_scope(&linker, &kept->scopes[i].measure);
	for (size_t i = 0; i < kept->n_amounts; i++) {
		const struct shk_kept_amount *amount = &kept->amounts[i];
		struct shk_reach reach = scopes[amount->scope];

		linker.party = amount->party;
		if (amount->party.domain || amount->party.level > plain.level)
			reach = link_scope(&linker, &kept->scopes[amount->scope].measure);
		vacancy->reaches[i] = link_amount(&linker, kept, amount, reach);
	}
}
