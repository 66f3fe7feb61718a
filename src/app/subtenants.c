/* subtenants.c - lists the subtenants of an edition. */
#include "shikiri/app/edition.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/subtenants.h"
#include "shikiri/pending/list.h"

struct listing {
	const struct shk_view *view;
	struct shk_arena *arena;
	bool *is_wanted; /* by tenant */
	struct shk_map names;
	const struct shk_tenant **items;
	size_t cap;
};

static bool wants(const struct listing *listing, const struct shk_tenant *tenant)
{
	return tenant && listing->is_wanted[tenant - listing->view->tenancy->documents->tenants];
}

static void add(struct listing *listing, const struct shk_tenant *subtenant)
{
	size_t n = listing->names.n;

	if (!shk_map_add(&listing->names, subtenant->name, 0))
		return;
	listing->items =
	    shk_arena_grow(listing->arena, listing->items, n, &listing->cap, sizeof(void *));
	listing->items[n] = subtenant;
}

static void add_stored(struct listing *listing)
{
	const struct shk_subtenant_books *all = &listing->view->books->subtenants;
	size_t n;
	const char **names = all->list(all->store, listing->arena, &n);

	for (size_t i = 0; i < n; i++) {
		const struct shk_tenant *tenant = shk_tenancy_tenant(
		    listing->view->tenancy,
		    shk_arena_strndup(listing->arena, names[i], strcspn(names[i], "/")));

		if (wants(listing, tenant))
			add(listing, shk_subtenant_named(tenant, shk_subtenant_short_name(names[i]),
							 listing->arena));
	}
}

static void add_pending(struct listing *listing, const struct shk_edition *edition)
{
	const struct shk_pending_list pending = shk_pending_list(edition, listing->arena);

	for (size_t i = 0; i < pending.n; i++) {
		const struct shk_identity identity =
		    shk_pod_identify(listing->view, &pending.items[i]->pod, listing->arena);

		if (wants(listing, identity.tenant))
			add(listing, identity.subtenant);
	}
}

static int by_name(const void *a, const void *b)
{
	return strcmp((*(const struct shk_tenant *const *)a)->name,
		      (*(const struct shk_tenant *const *)b)->name);
}

const struct shk_tenant **
shk_service_subtenants(const struct shk_edition *edition,
		       bool (*is_wanted)(void *context, const char *tenant), void *context,
		       struct shk_arena *arena, size_t *ret_n)
{
	const struct shk_documents *documents = edition->view.tenancy->documents;
	struct listing listing = {.view = &edition->view,
				  .arena = arena,
				  .is_wanted = SHK_NEW_ARRAY(arena, documents->n_tenants, bool)};

	shk_map_init(&listing.names, arena, 0);
	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];

		listing.is_wanted[i] = tenant->subtenants.by != SHK_SUBTENANTS_NONE &&
				       is_wanted(context, tenant->name);
		for (size_t k = 0; listing.is_wanted[i] && k < tenant->subtenants.n_overrides; k++)
			add(&listing,
			    shk_subtenant_named(tenant, tenant->subtenants.overrides[k].limits.name,
						arena));
	}
	add_stored(&listing);
	add_pending(&listing, edition);
	*ret_n = listing.names.n;
	shk_sort(listing.items, *ret_n, *ret_n, sizeof(void *), by_name);
	return listing.items;
}
