#include "subtenants.h"

#include <string.h>

#include "shared_claims.h"
#include "shikiri/core/subtenants.h"

const char *shk_subtenants_find(const struct shk_edition *edition, const struct shk_alloc *alloc,
				struct shk_arena *arena)
{
	const struct shk_view *view = &edition->view;
	const struct shk_pod_object *known = shk_edition_pod(edition, alloc->uid);
	const struct shk_pod gone = {.namespace_ = alloc->namespace_};
	const struct shk_tenant *subtenant =
	    shk_subtenant_of(view, shk_tenancy_tenant(view->tenancy, alloc->tenant),
			     known ? &known->pod : &gone, arena);

	return subtenant ? subtenant->name : NULL;
}

/* tenant NULL: it does not exist. */
static const char *division_of(const struct shk_tenant *tenant)
{
	if (!tenant || tenant->subtenants.by == SHK_SUBTENANTS_NONE)
		return "";
	return tenant->subtenants.label ? tenant->subtenants.label
					: "/"; /* which is no label key */
}

static void find_divided(struct shk_step *step, struct shk_map *ret_names)
{
	const struct shk_tenancy *before = step->state->current->view.tenancy;
	const struct shk_documents *after = step->world.next->view.tenancy->documents;

	shk_map_init(ret_names, &step->arena, 0);
	for (size_t i = 0; i < after->n_tenants; i++) {
		const struct shk_tenant *tenant = &after->tenants[i];

		if (strcmp(division_of(tenant),
			   division_of(shk_tenancy_tenant(before, tenant->name))) != 0)
			(void)shk_map_number(ret_names, tenant->name);
	}
}

static enum shk_status reassign(struct shk_step *step, struct shk_alloc alloc,
				struct shk_error *err)
{
	enum shk_status status = shk_step_write(step, err);

	alloc.subtenant = shk_subtenants_find(step->world.next, &alloc, &step->arena);
	return status ? status : shk_charges_replace(&step->world, step->env, alloc, err);
}

enum shk_status shk_subtenants_settle(struct shk_step *step, struct shk_error *err)
{
	const struct shk_edition *next = step->world.next;
	enum shk_status status = SHK_OK;
	struct shk_object **all;
	struct shk_map divided;

	if (next->documents == step->state->current->documents || !step->writing)
		return SHK_OK;
	find_divided(step, &divided);
	if (divided.n == 0)
		return SHK_OK;
	all = shk_index_all(&next->allocs, &step->arena);
	for (size_t i = 0; !status && i < next->allocs.n; i++) {
		const struct shk_alloc *alloc = &((struct shk_alloc_object *)all[i])->alloc;

		if (shk_map_find(&divided, alloc->tenant, NULL))
			status = reassign(step, *alloc, err);
	}
	return status;
}
