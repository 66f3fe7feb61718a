#include "room.h"

#include <string.h>

#include "flow.h"
#include "shikiri/base/units.h"

#define NO_TENANT UINT32_MAX

/* One guarantee of one tenant. */
struct promise {
	struct shk_measure measure;
	uint32_t tenant;
	uint32_t pool;  /* its vertex, if the measure names one */
	int64_t unused; /* and not lendable; negative beyond that */
};

struct shk_pool_room {
	const struct shk_view *view;
	const struct shk_pool_graph *graph;
	struct shk_measure measure; /* without a pool */
	const char *borrower;
	int64_t *vacant;          /* by vertex, up to outside */
	struct promise *promises; /* by tenant */
	size_t n_promises;
	size_t cap_promises;
	/* What follows is computed on demand. */
	bool is_solved;
	struct shk_pool_flow kept;
	struct shk_pool_flow trial;
	int64_t *in_pools; /* by tenant: what is kept for its guarantees that name a pool */
	int64_t *rooms;    /* by vertex; -1: not computed */
};

static uint32_t vertex_of(const struct shk_pool_room *room, const char *name)
{
	const struct shk_documents *documents = room->view->tenancy->documents;
	const struct shk_node_pool *pool = shk_node_pool_find(documents, name);

	return pool ? (uint32_t)(pool - documents->node_pools) : room->graph->outside;
}

static uint32_t index_of(const struct shk_pool_room *room, const char *tenant)
{
	uint32_t at = NO_TENANT;

	if (tenant)
		(void)shk_map_find(&room->view->tenancy->tenant_by_name, tenant, &at);
	return at;
}

static bool can_use(const struct shk_view *view, const char *tenant, const char *name)
{
	const struct shk_node_pool *pool = shk_node_pool_find(view->tenancy->documents, name);

	return pool && shk_node_pool_admits(pool, tenant);
}

static void add(int64_t *sum, int64_t amount)
{
	*sum = shk_add_saturated(*sum, amount);
}

/* --- free capacity ---------------------------------------------------------------------------- */

/* Moves the accounts' amounts into their pools (+1) or out of them (-1). Returns their sum. */
static int64_t add_accounts(struct shk_pool_room *room, const struct shk_books *books,
			    const struct shk_books_tenant *tenant, int sign)
{
	size_t n;
	const struct shk_account *accounts = shk_books_accounts(books, tenant, &room->measure, &n);
	int64_t sum = 0;

	for (size_t i = 0; i < n; i++) {
		if (!shk_books_covers(books, &room->measure, &accounts[i]))
			continue;
		add(&room->vacant[vertex_of(room, shk_books_pool(books, &accounts[i]))],
		    sign * accounts[i].used);
		add(&sum, accounts[i].used);
	}
	return sum;
}

static void count_vacant(struct shk_pool_room *room, const struct shk_books *holds)
{
	const struct shk_books *books = room->view->books;
	int64_t *outside = &room->vacant[room->graph->outside];
	int64_t in_pools = add_accounts(room, books, &books->vacant, +1);

	add(outside, shk_books_sum(books, &books->stock, &room->measure).used);
	add(outside, -in_pools);
	for (size_t i = 0; i < books->n_tenants; i++)
		add(outside, -shk_books_sum(books, &books->tenants[i], &room->measure).used);
	for (size_t i = 0; i < holds->n_tenants; i++)
		(void)add_accounts(room, holds, &holds->tenants[i], -1);
}

/* --- guarantees ------------------------------------------------------------------------------- */

static int64_t used_in(const struct shk_books *books, const char *tenant,
		       const struct shk_measure *measure)
{
	return shk_books_sum(books, shk_books_tenant(books, tenant), measure).used;
}

static void add_promises(struct shk_pool_room *room, const struct shk_limits *limits,
			 uint32_t index, struct shk_arena *arena)
{
	const struct shk_view *view = room->view;
	const struct shk_tenant *tenant = &view->tenancy->documents->tenants[index];

	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_measure measure = shk_measure_read(tenant->quota[i].unit);
		struct shk_limit limit;
		int64_t unused;

		if (!tenant->quota[i].has_guaranteed ||
		    !shk_measure_is_like(&measure, &room->measure) ||
		    (measure.pool && !can_use(view, tenant->name, measure.pool)))
			continue;
		limit = shk_limit_stated(view, tenant, &tenant->quota[i], limits->now_s);
		unused = limit.guaranteed - limit.lendable;
		add(&unused, -used_in(view->books, tenant->name, &measure));
		add(&unused, -used_in(&limits->others, tenant->name, &measure));
		room->promises = shk_arena_grow(arena, room->promises, room->n_promises,
						&room->cap_promises, sizeof *room->promises);
		room->promises[room->n_promises++] =
		    (struct promise){measure, index, vertex_of(room, measure.pool), unused};
	}
}

struct shk_pool_room *shk_pool_room_new(const struct shk_limits *limits,
					const struct shk_measure *measure, struct shk_arena *arena)
{
	const struct shk_tenancy *tenancy = limits->view->tenancy;
	const struct shk_pool_graph *graph = tenancy->pool_graph;
	struct shk_pool_room *room;

	if (!graph)
		return NULL;
	room = SHK_NEW(arena, struct shk_pool_room);
	*room = (struct shk_pool_room){
	    .view = limits->view,
	    .graph = graph,
	    .measure = *measure,
	    .borrower = limits->asker.tenant ? limits->asker.tenant->name : NULL,
	    .vacant = SHK_NEW_ARRAY(arena, graph->anybody, int64_t),
	    .kept = shk_pool_flow_new(graph, arena),
	    .trial = shk_pool_flow_new(graph, arena),
	    .in_pools = SHK_NEW_ARRAY(arena, tenancy->documents->n_tenants, int64_t),
	    .rooms = SHK_NEW_ARRAY(arena, graph->n_vertices, int64_t),
	};
	room->measure.pool = NULL;
	count_vacant(room, &limits->others);
	for (uint32_t i = 0; i < tenancy->documents->n_tenants; i++)
		add_promises(room, limits, i, arena);
	return room;
}

void shk_pool_room_ask(struct shk_pool_room *room, const char *tenant)
{
	room->borrower = tenant;
	room->is_solved = false;
}

/* On a node out of service, capacity comes and goes with the allocation. */
void shk_pool_room_shift(struct shk_pool_room *room, const struct shk_alloc *alloc, int sign)
{
	const struct shk_node *node = shk_view_node(room->view, alloc->node);
	int64_t parts = shk_measure_take(&room->measure, alloc);
	uint32_t tenant = index_of(room, alloc->tenant);

	if (parts <= 0)
		return;
	room->is_solved = false;
	if (node && shk_node_in_service(node->base))
		add(&room->vacant[vertex_of(room, shk_node_pool_name(node->base))], -sign * parts);
	for (size_t i = 0; i < room->n_promises; i++) {
		struct promise *promise = &room->promises[i];

		if (promise->tenant == tenant && shk_measure_take(&promise->measure, alloc) > 0)
			add(&promise->unused, -sign * parts);
	}
}

/* --- the assignment --------------------------------------------------------------------------- */

static void keep_in_pools(struct shk_pool_room *room, uint32_t borrower)
{
	for (size_t i = 0; i < room->n_promises; i++)
		room->in_pools[room->promises[i].tenant] = 0;
	for (size_t i = 0; i < room->n_promises; i++) {
		const struct promise *promise = &room->promises[i];

		if (promise->measure.pool && promise->tenant != borrower)
			room->in_pools[promise->tenant] +=
			    shk_pool_flow_assign(&room->kept, promise->pool, promise->unused);
	}
}

/* What is kept for a tenant in a pool also counts toward its guarantee without a pool. */
static void keep_anywhere(struct shk_pool_room *room, uint32_t borrower)
{
	int64_t unlisted = 0;

	for (size_t i = 0; i < room->n_promises; i++) {
		const struct promise *promise = &room->promises[i];
		uint32_t vertex = room->graph->tenant_vertex[promise->tenant];
		int64_t kept = room->in_pools[promise->tenant];

		if (promise->measure.pool || promise->tenant == borrower || promise->unused <= kept)
			continue;
		if (vertex == room->graph->anybody)
			add(&unlisted, promise->unused - kept);
		else
			(void)shk_pool_flow_assign(&room->kept, vertex, promise->unused - kept);
	}
	(void)shk_pool_flow_assign(&room->kept, room->graph->anybody, unlisted);
}

static void solve(struct shk_pool_room *room)
{
	uint32_t borrower = index_of(room, room->borrower);

	shk_pool_flow_reset(&room->kept, room->vacant);
	keep_in_pools(room, borrower);
	keep_anywhere(room, borrower);
	memset(room->rooms, -1, room->graph->n_vertices * sizeof *room->rooms);
	room->is_solved = true;
}

static int64_t room_at(struct shk_pool_room *room, uint32_t vertex)
{
	if (!room->is_solved)
		solve(room);
	if (room->rooms[vertex] < 0) {
		shk_pool_flow_copy(&room->trial, &room->kept);
		room->rooms[vertex] = shk_pool_flow_assign(&room->trial, vertex, INT64_MAX);
	}
	return room->rooms[vertex];
}

int64_t shk_pool_room_in(struct shk_pool_room *room, const char *pool)
{
	return room_at(room, vertex_of(room, pool));
}

int64_t shk_pool_room_of(struct shk_pool_room *room, const struct shk_measure *measure)
{
	uint32_t borrower = index_of(room, room->borrower);

	if (measure->pool)
		return can_use(room->view, room->borrower, measure->pool)
			   ? shk_pool_room_in(room, measure->pool)
			   : 0;
	return room_at(room, borrower == NO_TENANT ? room->graph->anybody
						   : room->graph->tenant_vertex[borrower]);
}
