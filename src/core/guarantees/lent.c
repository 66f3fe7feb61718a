/* lent.c - whether a guaranteed pod takes GPUs that a lender could not get back anywhere else. */
#include "assignment.h"
#include "checks.h"

/* A guarantee that any GPU meets loses nothing to another guarantee that fits beside it. */
static bool has_confined_lender(const struct shk_case *c)
{
	const struct shk_documents *documents = c->view->tenancy->documents;

	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *tenant = &documents->tenants[i];

		for (size_t k = 0; k < tenant->n_quota; k++) {
			if (tenant->quota[k].lendable > 0 &&
			    (tenant->n_quota > 1 || documents->n_node_pools > 0 ||
			     shk_unit_is_narrowed(tenant->quota[k].unit)) &&
			    strcmp(tenant->name, c->identity->tenant_name) != 0)
				return true;
		}
	}
	return false;
}

/* What the other tenants' whole guarantees leave. */
static struct shk_room *open_room(const struct shk_case *c)
{
	struct shk_limits unlent = c->limits;
	struct shk_room *room;

	unlent.ignores_lendable = true;
	room = shk_room_new(&unlent, c->arena);
	(void)shk_kept_exclude(&room->kept, c->identity->tenant_name);
	return room;
}

bool shk_case_takes_lent(struct shk_case *c, const struct shk_look *look)
{
	if (!look->is_inside || c->question->n < 2 || c->limits.n_shifts > 0 ||
	    c->view->policy->protects_same_unit)
		return false;
	if (!c->knows_lenders && has_confined_lender(c))
		c->beside_guarantees = open_room(c);
	c->knows_lenders = true;
	return c->beside_guarantees &&
	       shk_room_check_unguaranteed(c->beside_guarantees, &look->estimate.alloc).reason !=
		   SHK_FITS;
}
