#include "survey.h"

#define VALID_MS      INT64_C(50000) /* ends before the approvals in the cache do */
#define LEAST_REST_MS INT64_C(5000)  /* between two searches */
#define REST_MS       INT64_C(2000)  /* added for each review of the last one */

void shk_survey_fini(struct shk_survey *survey)
{
	shk_arena_fini(&survey->arena);
	shk_arena_fini(&survey->scratch);
	shk_buf_fini(&survey->after);
}

static void add_candidates(struct shk_survey *survey, const char *const *namespaces, size_t n,
			   struct shk_map *seen)
{
	for (size_t i = 0; i < n; i++) {
		if (shk_map_add(seen, namespaces[i], 0))
			survey->candidates[survey->n_candidates++] =
			    shk_arena_strdup(&survey->arena, namespaces[i]);
	}
}

void shk_survey_renew(struct shk_survey *survey, const char *const *namespaces, size_t n,
		      int64_t now_ms)
{
	struct shk_survey old = *survey;
	struct shk_map seen;

	survey->arena = (struct shk_arena){0};
	survey->candidates =
	    SHK_NEW_ARRAY(&survey->arena, old.n_found + old.n_candidates + n, const char *);
	survey->n_candidates = 0;
	shk_map_init(&seen, &old.arena, 0);
	add_candidates(survey, old.found, old.n_found, &seen);
	add_candidates(survey, old.candidates, old.n_candidates, &seen);
	add_candidates(survey, namespaces, n, &seen);
	shk_arena_fini(&old.arena);
	shk_map_init(&survey->tenants, &survey->arena, 0);
	survey->found = NULL;
	survey->n_found = 0;
	survey->cap_found = 0;
	survey->n_renewed = 0;
	survey->is_renewing = true;
	survey->renewed_ms = now_ms;
}

bool shk_survey_search_if_due(struct shk_survey *survey, int64_t now_ms)
{
	if (survey->is_searching || now_ms < survey->due_ms)
		return false;
	survey->is_searching = true;
	survey->began_ms = now_ms;
	survey->permission = 0;
	survey->n_searched = 0;
	return true;
}

/* false: the namespace has no tenant, or one that has been found. */
static bool prepare_review(struct shk_survey *survey, const struct shk_view *view,
			   const char *namespace_, size_t permission)
{
	struct shk_arena *arena = &survey->scratch;
	const struct shk_tenant *tenant =
	    shk_tenancy_identify(view->tenancy, view->policy, namespace_, "", arena).tenant;
	uint32_t unused;

	if (!tenant || shk_map_find(&survey->tenants, tenant->name, &unused))
		return false;
	survey->tenant = shk_arena_strdup(arena, tenant->name);
	survey->access =
	    shk_member_permission(permission, survey->tenant, shk_arena_strdup(arena, namespace_));
	return true;
}

static bool next_renewal(struct shk_survey *survey, const struct shk_view *view)
{
	size_t n = survey->n_candidates;

	for (; n > 0 && survey->n_renewed < SHK_MEMBER_PERMISSIONS * n; survey->n_renewed++) {
		if (prepare_review(survey, view, survey->candidates[survey->n_renewed % n],
				   survey->n_renewed / n))
			return true;
	}
	survey->is_renewing = false;
	survey->n_candidates = 0;
	survey->valid_until_ms = survey->renewed_ms + VALID_MS;
	return false;
}

/* Namespaces keep their order while others come and go. If that one is gone, the pass restarts. */
static size_t first_after(const struct shk_tenancy *tenancy, const struct shk_buf *name)
{
	uint32_t index;

	if (name->len == 0 || !shk_map_find(&tenancy->namespace_by_name, name->data, &index))
		return 0;
	return (size_t)index + 1;
}

static bool next_search(struct shk_survey *survey, const struct shk_view *view, int64_t now_ms)
{
	const struct shk_tenancy *tenancy = view->tenancy;

	for (; survey->permission < SHK_MEMBER_PERMISSIONS; survey->permission++) {
		for (size_t i = first_after(tenancy, &survey->after); i < tenancy->n_namespaces;
		     i++) {
			if (prepare_review(survey, view, tenancy->namespaces[i].name,
					   survey->permission))
				return true;
		}
		shk_buf_clear(&survey->after);
	}
	survey->is_searching = false;
	survey->has_searched = true;
	survey->due_ms = now_ms + LEAST_REST_MS + (int64_t)survey->n_searched * REST_MS;
	if (survey->valid_until_ms > survey->due_ms)
		survey->valid_until_ms = survey->due_ms;
	return false;
}

bool shk_survey_next(struct shk_survey *survey, const struct shk_view *view, int64_t now_ms)
{
	shk_arena_fini(&survey->scratch);
	survey->asks_renewal = survey->is_renewing;
	return survey->is_renewing ? next_renewal(survey, view) : next_search(survey, view, now_ms);
}

void shk_survey_record(struct shk_survey *survey, bool is_approved)
{
	struct shk_arena *arena = &survey->arena;

	if (survey->asks_renewal) {
		survey->n_renewed++;
	} else {
		survey->n_searched++;
		shk_buf_clear(&survey->after);
		shk_buf_printf(&survey->after, "%s", survey->access.namespace_);
	}
	if (!is_approved)
		return;
	(void)shk_map_add(&survey->tenants, shk_arena_strdup(arena, survey->tenant), 0);
	survey->found = shk_arena_grow(arena, survey->found, survey->n_found, &survey->cap_found,
				       sizeof *survey->found);
	survey->found[survey->n_found++] = shk_arena_strdup(arena, survey->access.namespace_);
}
