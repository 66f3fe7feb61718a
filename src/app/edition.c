#include "shikiri/app/edition.h"

#include "shikiri/mirror/edition.h"
#include "shikiri/pending/list.h"
#include "shikiri/state/owners.h"
#include "shikiri/state/terminating.h"

const struct shk_view *shk_service_view(const struct shk_edition *edition)
{
	return &edition->view;
}

struct shk_pending_counts shk_service_pending_counts(const struct shk_edition *edition,
						     struct shk_arena *arena)
{
	const struct shk_pending_list pending = shk_pending_list(edition, arena);
	const struct shk_view *view = &edition->view;
	struct shk_pending_counts counts = {
	    .tenants = SHK_NEW_ARRAY(arena, pending.n_ungated, const char *),
	    .pods = SHK_NEW_ARRAY(arena, pending.n_ungated, int64_t),
	};

	shk_map_init(&counts.index, arena, 0);
	for (size_t i = 0; i < pending.n_ungated; i++) {
		const struct shk_pod *pod = &pending.items[i]->pod;
		const struct shk_identity identity = shk_tenancy_identify(
		    view->tenancy, view->policy, pod->namespace_, pod->uid, arena);
		uint32_t at = shk_map_number(&counts.index, identity.tenant_name);

		counts.tenants[at] = identity.tenant_name;
		counts.pods[at]++;
	}
	return counts;
}

const char *shk_service_apply_conflict(const struct shk_edition *edition)
{
	return edition->apply_conflict ? edition->apply_conflict : "";
}

const struct shk_alloc *shk_service_holding(const struct shk_edition *edition, const char *uid)
{
	return shk_edition_holding(edition, uid);
}

const struct shk_alloc *const *shk_service_holdings(const struct shk_edition *edition,
						    struct shk_arena *arena, size_t *ret_n)
{
	return shk_edition_holdings(edition, arena, ret_n);
}

int64_t shk_service_until(const struct shk_edition *edition, const char *uid)
{
	return shk_edition_until(edition, uid);
}

enum shk_end_reason shk_service_terminating(const struct shk_edition *edition,
					    const struct shk_alloc *alloc)
{
	return shk_terminating_reason(edition, alloc);
}

bool shk_service_is_tenant_owned(const struct shk_edition *edition, const char *tenant)
{
	return shk_owners_find(&edition->owners, SHK_DOCUMENT_TENANT, tenant) != NULL;
}

uint64_t shk_service_node_event(const struct shk_edition *edition, size_t index)
{
	return shk_edition_node(edition, index)->changed;
}

bool shk_service_has_same_nodes(const struct shk_edition *edition, uint64_t event)
{
	size_t n = 0;

	for (size_t i = 0; i < edition->directory->n; i++)
		n += shk_edition_node(edition, i)->n_allocs;
	return edition->directory->changed <= event && edition->orphan_ended <= event &&
	       n == edition->allocs.n;
}
