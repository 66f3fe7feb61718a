#include "reassign.h"

#include "shared_claims.h"
#include "shikiri/core/reassign.h"

struct pass {
	struct shk_world *world;
	const struct shk_env *env;
	const struct shk_tenancy *before;
	struct shk_step *step; /* opens the transaction; NULL: none is needed */
	struct shk_arena arena;
};

bool shk_reassign_alloc(const struct shk_edition *edition, struct shk_arena *arena,
			struct shk_alloc *alloc)
{
	const struct shk_pod_object *pod = shk_edition_pod(edition, alloc->uid);

	return shk_alloc_reassign(&edition->view, pod ? &pod->pod : NULL, arena, alloc);
}

static const struct shk_tenant *find_tenant(const struct pass *pass, const char *name)
{
	return shk_tenancy_tenant(pass->world->next->view.tenancy, name);
}

static bool is_redivided(const struct pass *pass, const char *tenant)
{
	return shk_tenant_is_redivided(shk_tenancy_tenant(pass->before, tenant),
				       find_tenant(pass, tenant));
}

static bool is_affected(const struct pass *pass, const char *tenant)
{
	const struct shk_tenant *before = shk_tenancy_tenant(pass->before, tenant);
	const struct shk_tenant *after = find_tenant(pass, tenant);

	return shk_tenant_is_retired(after) || is_redivided(pass, tenant) || !before ||
	       !shk_str_equals(before->domain, after->domain);
}

/* Saves a pass over the allocations for most changes. A name with "_" never had a document. */
static bool affects_any(const struct pass *pass)
{
	const struct shk_books *books = &pass->world->next->books;

	for (size_t i = 0; i < books->n_tenants; i++) {
		const struct shk_books_tenant *tenant = &books->tenants[i];

		if (tenant->n_allocs > 0 && tenant->name[0] != '_' &&
		    is_affected(pass, tenant->name))
			return true;
	}
	return false;
}

static enum shk_status reassign(struct pass *pass, const struct shk_alloc *old,
				struct shk_error *err)
{
	struct shk_alloc alloc = *old;

	if (is_redivided(pass, alloc.tenant))
		alloc.subtenant = NULL;
	if (!shk_reassign_alloc(pass->world->next, &pass->arena, &alloc) &&
	    shk_str_equals(alloc.subtenant, old->subtenant))
		return SHK_OK;
	if (pass->step && shk_step_write(pass->step, err))
		return err->status;
	return shk_charges_replace(pass->world, pass->env, alloc, err);
}

static enum shk_status reassign_loaded(struct pass *pass, struct shk_error *err)
{
	const struct shk_index *allocs = &pass->world->next->allocs;
	enum shk_status status = SHK_OK;
	struct shk_object **all;

	if (!affects_any(pass))
		return SHK_OK;
	all = shk_index_all(allocs, &pass->arena);
	for (size_t i = 0; !status && i < allocs->n; i++) {
		const struct shk_alloc *alloc = &((struct shk_alloc_object *)all[i])->alloc;

		if (is_affected(pass, alloc->tenant))
			status = reassign(pass, alloc, err);
	}
	return status;
}

/* The pods are not known yet, and later nothing would tell which label a stored subtenant came
 * from. So it ends now, and shk_reconcile_allocs finds the new one. */
static enum shk_status clear_stored(struct pass *pass, struct shk_error *err)
{
	const struct shk_alloc *rows = NULL;
	size_t n = 0;
	enum shk_status status = shk_ledger_allocs(pass->env->ledger, &pass->arena, &rows, &n, err);

	for (size_t i = 0; !status && i < n; i++) {
		struct shk_alloc alloc = rows[i];

		if (!alloc.subtenant || !is_redivided(pass, alloc.tenant))
			continue;
		alloc.subtenant = NULL;
		status = shk_charges_store(pass->env, &alloc, err);
	}
	return status;
}

enum shk_status shk_reassign_under(struct shk_world *world, const struct shk_env *env,
				   struct shk_documents_object *documents, struct shk_error *err)
{
	struct shk_object *before = shk_object_ref(&world->next->documents->head);
	struct pass pass = {.world = world, .env = env, .before = &world->next->documents->tenancy};
	enum shk_status status = SHK_OK;

	shk_world_documents(world, documents);
	if (world->next->is_known)
		status = reassign_loaded(&pass, err);
	else if (env->ledger)
		status = clear_stored(&pass, err);
	shk_object_unref(before);
	shk_arena_fini(&pass.arena);
	return status;
}

enum shk_status shk_reassign_settle(struct shk_step *step, struct shk_error *err)
{
	const struct shk_edition *next = step->world.next;
	const struct shk_edition *current = step->state->current;
	struct pass pass = {
	    .world = &step->world, .env = step->env, .before = next->view.tenancy, .step = step};
	enum shk_status status;

	if ((next->documents->cluster == current->documents->cluster &&
	     next->policy == current->policy) ||
	    step->state->ledger_down || step->writes_nothing)
		return SHK_OK;
	status = reassign_loaded(&pass, err);
	shk_arena_fini(&pass.arena);
	return status;
}

struct shk_map shk_reassign_needed_tenants(const struct shk_edition *edition,
					   const struct shk_tenancy *after, struct shk_arena *arena)
{
	struct shk_object **all = shk_index_all(&edition->allocs, arena);
	struct shk_map needed;

	shk_map_init(&needed, arena, 0);
	for (size_t i = 0; i < edition->allocs.n; i++) {
		const struct shk_alloc *alloc = &((struct shk_alloc_object *)all[i])->alloc;

		if (!shk_tenancy_tenant(after, alloc->tenant) &&
		    !shk_alloc_successor(after, edition->view.policy, alloc, arena).tenant)
			(void)shk_map_number(&needed, alloc->tenant);
	}
	return needed;
}
