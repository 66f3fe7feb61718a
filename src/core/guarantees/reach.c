/* reach.c - links each kept amount to the free capacity that its tenant can use for it. */
#include "vacancy.h"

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
