/* kept.h - what tenants keep: the unused part of each guarantee that is not lent (private). */
#ifndef SHIKIRI_CORE_KEPT_H
#define SHIKIRI_CORE_KEPT_H

#include "scopes.h"
#include "shikiri/core/quota.h"

#define SHK_KEPT_NONE UINT32_MAX

/* A quota unit in which somebody keeps something. */
struct shk_kept_scope {
	const char *unit;
	struct shk_measure measure;
	uint32_t shared; /* the amount that its tenants have in common, or SHK_KEPT_NONE */
	/* A unit that hides replicas has a second scope, of its unshared devices. A guarantee is
	 * kept in both, and what the narrower one gets counts toward the other. */
	uint32_t unshared; /* that scope, or SHK_KEPT_NONE */
	bool is_unshared;
};

/* A ceiling that limits where its tenant can use a guarantee. */
struct shk_kept_ceiling {
	struct shk_measure measure;
	int64_t headroom; /* negative above the ceiling */
	int64_t arriving; /* of the asker's: what its pod would take of that */
};

/* A tenant's. A wide one comes before those within it. */
struct shk_kept_ceilings {
	struct shk_kept_ceiling *items;
	size_t n;
};

/* What one tenant keeps in one scope. Tenants with a single guarantee and access to the same
 * devices have one amount in common, so that an assignment does not cost a step for each of them.
 */
struct shk_kept_amount {
	uint32_t scope;
	uint32_t tenant;             /* its index in the documents; SHK_KEPT_NONE: several */
	uint32_t eldest;             /* the first amount of the same tenant */
	const struct shk_limit *own; /* the asker's guarantee; NULL: it is another tenant's */
	int64_t parts;
	struct shk_party party; /* for closures; no domain if they exempt it nowhere */
};

/* One that is not all lendable. */
struct shk_guarantee {
	uint32_t scope;
	uint32_t amount;
	int64_t unused; /* and not lendable; negative beyond that */
};

struct shk_kept {
	const struct shk_tenancy *tenancy;
	struct shk_kept_scope *scopes;
	size_t n_scopes;
	struct shk_kept_amount *amounts;
	size_t n_amounts;
	size_t n_of_others; /* the first amounts; the rest are the asker's own */
	uint32_t *order;    /* of the amounts: a narrow one comes before any that contains it */
	struct shk_arena *arena;
	const struct shk_closures *closures;
	struct shk_kept_ceilings *ceilings; /* by tenant */
	bool has_unshared;                  /* a scope is */
	bool splits_groups; /* a ceiling tells the resources of one model and node pool apart */
	/* The rest is private. */
	const struct shk_view *view;
	struct shk_map scope_by_unit;
	struct shk_map closure_by_holder;
	struct shk_guarantee *guarantees; /* by tenant */
	size_t n_guarantees;
	uint32_t *first_guarantee; /* by tenant, and one more */
	uint32_t excluded;         /* a tenant, or SHK_KEPT_NONE */
	size_t cap_scopes;
	size_t cap_amounts;
	size_t cap_guarantees;
};

/* Of all tenants, with the holds in limits. The asker has amounts only beside those of others, and
 * they are 0 until _set_own. closures is filled in if anybody keeps something, and is borrowed. */
void shk_kept_init(struct shk_kept *kept, const struct shk_limits *limits,
		   struct shk_closures *closures, struct shk_arena *arena);
/* Sets the asker's amounts to what it keeps beside the allocation. Returns whether one changed. */
bool shk_kept_set_own(struct shk_kept *kept, const struct shk_limits *limits,
		      const struct shk_alloc *alloc);
/* Leaves out this tenant, in place of the one that the last call named. Returns whether an amount
 * may have changed. */
bool shk_kept_exclude(struct shk_kept *kept, const char *tenant);
/* Whether the tenant has a guarantee that is not all lendable, and is not the asker. */
bool shk_kept_has(const struct shk_kept *kept, const char *tenant);
/* As shk_limits_shift. */
void shk_kept_shift(struct shk_kept *kept, const struct shk_alloc *alloc, int sign);

#endif
