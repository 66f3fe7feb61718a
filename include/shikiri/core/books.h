/* books.h - sums over live allocations: who uses how much of each unit, and what there is.
 *
 * A plain value with one owner while it is being written (the state thread, or a dry run on its
 * own copy); read-only once published. Pure. */
#ifndef SHIKIRI_CORE_BOOKS_H
#define SHIKIRI_CORE_BOOKS_H

#include "shikiri/base/arena.h"
#include "shikiri/base/map.h"
#include "shikiri/core/charge.h"
#include "shikiri/core/model.h"
#include "shikiri/core/node.h"
#include "shikiri/core/tenancy.h"

/* What one tenant's pods of one priority use of one unit on cards of one product. */
struct shk_account {
	uint32_t unit;  /* the number of its name, */
	uint32_t model; /* and of the product's */
	uint32_t pool;  /* and of the node pool's; 0: none */
	int64_t priority;
	int64_t used;     /* all classes */
	int64_t borrowed; /* of these, class borrowed */
	int64_t deferred; /* of those, the deferred allocations */
};

/* The decaying time average of what a tenant borrows (fair_share.h), in parts of GPU-equivalents.
 * Zeroed, it has borrowed nothing. */
struct shk_borrowing {
	double average; /* as of at_s */
	int64_t parts;  /* borrowed since then */
	int64_t at_s;
	int64_t half_life_ms;
};

/* What a tenant has used up of a budget, whether or not it has one. */
struct shk_spent {
	struct shk_meter meters[SHK_SPENDING_COUNT];
	int64_t told;        /* hundredths of which the audit was told */
	int64_t told_from_s; /* in the period that began then */
	struct shk_borrowing borrowing;
	int64_t n_subtenants; /* that the books know of */
	int64_t paused_s;     /* when its last eviction pause began (toll.h); 0: never */
};

/* A tenant, with an account for each unit and product that its allocations name. */
struct shk_books_tenant {
	const char *name;
	int64_t n_allocs;             /* live ones */
	struct shk_account *accounts; /* by unit, then product, pool and priority */
	size_t n_accounts;
	size_t cap_accounts;
	struct shk_spent spent;
};

struct shk_books;

/* A subtenant is counted like a tenant with the name "TENANT/NAME", but in other books. Each
 * edition and draft copies its books, so the mirror stores each subtenant apart, and copies share
 * those. Functions that take a tenant's name or document also take a subtenant's, except
 * shk_books_tenant.
 */
struct shk_subtenant_books {
	struct shk_books *changed; /* those that differ from the stored ones; or NULL */
	const void *store;         /* NULL: none are stored */
	/* Stored books have one subtenant each. NULL: it is not stored. */
	const struct shk_books *(*find)(const void *store, const char *name);
	const char **(*list)(const void *store, struct shk_arena *arena, size_t *ret_n);
};

struct shk_books {
	struct shk_arena *arena;
	const char **names; /* of units and products: SHK_UNIT_* first, then as they were met */
	size_t n_names;
	size_t cap_names;
	struct shk_books_tenant stock; /* the cluster's capacity, as if one tenant used it */
	/* Compute slices of all allocations, with their enum shk_pinning in place of the priority.
	 */
	struct shk_books_tenant by_pinning;
	/* Free capacity of the nodes in service, by the product and pool that each has now. An
	 * allocation may have been bound with others. borrowed is what borrowed pods use there. */
	struct shk_books_tenant vacant;
	/* Capacity of the nodes in service, with the resource in place of the pool, and the
	 * GPU-equivalents of one device in place of the priority. It tells how units convert. */
	struct shk_books_tenant devices;
	/* Devices of the nodes in service, by resource. The priority is 1 for disguised replicas.
	 */
	struct shk_books_tenant by_disguise;
	struct shk_load load; /* of all allocations */
	struct shk_books_tenant *tenants;
	size_t n_tenants;
	size_t cap_tenants;
	struct shk_map name_index;
	struct shk_map tenant_index;
	struct shk_subtenant_books subtenants;
};

void shk_books_init(struct shk_books *books, struct shk_arena *arena);
/* Leaves behind the tenants and names that nothing uses any more. */
void shk_books_copy(struct shk_books *ret_copy, struct shk_arena *arena,
		    const struct shk_books *from);

/* New books with only that one of from's tenants. */
void shk_books_extract(struct shk_books *ret_copy, struct shk_arena *arena,
		       const struct shk_books *from, const struct shk_books_tenant *tenant);
/* Whether it has no allocation, and has used nothing that still counts. */
bool shk_books_is_idle(const struct shk_books_tenant *tenant);

/* The books in which to look for that tenant or subtenant. Never NULL. */
const struct shk_books *shk_books_of(const struct shk_books *books, const char *name);
/* Makes every subtenant a changed one, and returns their books. */
struct shk_books *shk_books_open_subtenants(struct shk_books *books);

/* sign is +1 or -1. Sums that would overflow stay at INT64_MAX (and refuse whatever is asked). */
void shk_books_alloc(struct shk_books *books, const struct shk_alloc *alloc, int sign);
void shk_books_node(struct shk_books *books, const struct shk_node_base *base, int sign);
/* A node in service adds its allocatable to capacity (_node); any other adds what is allocated on
 * it. Call this wherever an allocation comes or goes, or its node or class changes. base NULL: no
 * node. */
void shk_books_resident(struct shk_books *books, const struct shk_node_base *base,
			const struct shk_alloc *alloc, int sign);
/* A confirmed allocation begins (+1) or ends to use up its tenant's budget. Imagined ones don't. */
void shk_books_meter(struct shk_books *books, const struct shk_alloc *alloc, int sign,
		     int64_t now_s);
/* Stops an open charge as of until_s, and takes back what the meters have counted since. */
void shk_books_meter_until(struct shk_books *books, const struct shk_alloc *alloc, int64_t until_s,
			   int64_t now_s);
struct shk_spent *shk_books_spending(struct shk_books *books, const char *tenant);
/* What it has used in its budget's current period. It must have a budget. */
struct shk_hours shk_books_used_up(const struct shk_books *books, const struct shk_tenant *tenant,
				   enum shk_spending what, int64_t now_s);
/* How much of its budget of that time a tenant has used up, in hundredths; -1: it has none. */
int64_t shk_books_spent(const struct shk_books *books, const struct shk_tenant *tenant,
			enum shk_spending what, int64_t now_s);
/* The name of a budget that the tenant (may be NULL) has used up, or NULL. */
const char *shk_books_spent_budget(const struct shk_books *books, const struct shk_tenant *tenant,
				   int64_t now_s);
/* The unit of which the tenant would use more than can be counted; NULL when there is none. Asked
 * before an allocation is made: a sum that stays at the top is wrong from then on. */
const char *shk_books_overflow(const struct shk_books *books, const struct shk_alloc *alloc);

/* NULL when it was never met. */
const struct shk_books_tenant *shk_books_tenant(const struct shk_books *books, const char *tenant);
/* One for each product, covered by the measure or not, and priority. tenant NULL: none. */
const struct shk_account *shk_books_accounts(const struct shk_books *books,
					     const struct shk_books_tenant *tenant,
					     const struct shk_measure *measure, size_t *ret_n);
/* The index that the account with this unit, product, pool and priority has, or would have. */
size_t shk_books_position(const struct shk_books_tenant *tenant, const struct shk_account *like);
/* That account, or NULL. */
const struct shk_account *shk_books_find(const struct shk_books_tenant *tenant,
					 const struct shk_account *like);
/* NULL: none. */
const char *shk_books_pool(const struct shk_books *books, const struct shk_account *account);
/* Whether the account's product and pool count. */
bool shk_books_covers(const struct shk_books *books, const struct shk_measure *measure,
		      const struct shk_account *account);
/* Free capacity that the measure covers, in pools that do not admit the tenant. */
int64_t shk_books_closed(const struct shk_books *books, const struct shk_documents *documents,
			 const char *tenant, const struct shk_measure *measure);
/* Those that it covers, together; whose they are means nothing. */
struct shk_account shk_books_sum(const struct shk_books *books,
				 const struct shk_books_tenant *tenant,
				 const struct shk_measure *measure);
/* The same by names. */
struct shk_account shk_books_get(const struct shk_books *books, const char *tenant,
				 const char *unit);
int64_t shk_books_capacity(const struct shk_books *books, const char *unit);

#endif
