#include "deferrals.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/core/classes.h"

static void note_pending(struct shk_deferrals *deferrals, const struct shk_pod *pod)
{
	const struct shk_view *view = &deferrals->edition->view;
	const struct shk_identity identity = shk_tenancy_identify(
	    view->tenancy, view->policy, pod->namespace_, pod->uid, deferrals->arena);
	uint32_t at = (uint32_t)deferrals->tenants.n;

	if (!shk_map_find(&deferrals->tenants, identity.tenant_name, &at)) {
		(void)shk_map_add(&deferrals->tenants, identity.tenant_name, at); /* new */
		deferrals->oldest_s[at] = INT64_MAX;
	}
	if (pod->created_s < deferrals->oldest_s[at])
		deferrals->oldest_s[at] = pod->created_s;
}

/* One pass serves all tenants. */
static void find_pending(struct shk_deferrals *deferrals)
{
	const struct shk_edition *edition = deferrals->edition;
	struct shk_object **all = shk_index_all(&edition->unassigned, deferrals->arena);

	deferrals->oldest_s = SHK_NEW_ARRAY(deferrals->arena, edition->unassigned.n + 1, int64_t);
	shk_map_init(&deferrals->tenants, deferrals->arena, 0);
	for (size_t i = 0; i < edition->unassigned.n; i++) {
		const struct shk_pod_object *pod = (struct shk_pod_object *)all[i];

		if (shk_pod_object_waits(pod, &edition->view) &&
		    !shk_edition_alloc(edition, pod->pod.uid))
			note_pending(deferrals, &pod->pod);
	}
}

/* INT64_MAX: the tenant has no Pending pod. */
static int64_t oldest_pending_s(struct shk_deferrals *deferrals, const char *tenant)
{
	uint32_t at = 0;

	if (!deferrals->oldest_s)
		find_pending(deferrals);
	return shk_map_find(&deferrals->tenants, tenant, &at) ? deferrals->oldest_s[at] : INT64_MAX;
}

/* The API server's clock may be ahead of shikirid's, but no pod is bound before it exists. */
static int64_t bound_s(const struct shk_edition *edition, const struct shk_alloc *alloc)
{
	const struct shk_pod_object *pod = shk_edition_pod(edition, alloc->uid);

	return pod && pod->pod.created_s > alloc->since_s ? pod->pod.created_s : alloc->since_s;
}

static int by_latest_bind(const void *a, const void *b)
{
	const struct shk_alloc *x = *(const struct shk_alloc *const *)a;
	const struct shk_alloc *y = *(const struct shk_alloc *const *)b;
	int order = shk_compare(y->since_s, x->since_s);

	if (order == 0)
		order = shk_compare((int64_t)y->seq, (int64_t)x->seq);
	if (order == 0)
		order = shk_compare(x->is_deferred, y->is_deferred);
	return order != 0 ? order : strcmp(x->uid, y->uid);
}

static struct shk_alloc *undefer(const struct shk_alloc *alloc, struct shk_arena *arena)
{
	struct shk_alloc *copy = SHK_NEW(arena, struct shk_alloc);

	*copy = *alloc;
	copy->is_deferred = false;
	copy->quota_class = SHK_CLASS_NONE;
	return copy;
}

/* Ends the deferrals that no earlier pod is left for. trial gets allocs as they would be if those
 * whose earlier pods all run had arrived last. Returns whether there are any of those. */
static bool end_unneeded(struct shk_deferrals *deferrals, const struct shk_alloc **allocs, size_t n,
			 const struct shk_alloc **trial)
{
	const struct shk_edition *edition = deferrals->edition;
	int64_t pending_s = oldest_pending_s(deferrals, allocs[0]->tenant);
	int64_t running_s = INT64_MAX; /* the creation of the oldest pod that was bound later */
	bool has_last = false;

	shk_sort(allocs, n, n, sizeof(void *), by_latest_bind);
	for (size_t i = 0; i < n; i++) {
		const struct shk_pod_object *pod = shk_edition_pod(edition, allocs[i]->uid);
		struct shk_alloc *copy;

		trial[i] = allocs[i];
		if (!allocs[i]->is_deferred && pod && pod->pod.created_s < running_s)
			running_s = pod->pod.created_s;
		if (!allocs[i]->is_deferred || pending_s <= bound_s(edition, allocs[i]))
			continue;
		copy = undefer(allocs[i], deferrals->arena);
		trial[i] = copy;
		if (running_s > bound_s(edition, copy)) {
			allocs[i] = copy;
			continue;
		}
		copy->since_s = INT64_MAX;
		has_last = true;
	}
	return has_last;
}

/* An allocation that is guaranteed as the last to arrive displaces no pod of its priority. */
static void end_fitting(const struct shk_deferrals *deferrals, const struct shk_alloc **allocs,
			size_t n, const struct shk_alloc **trial)
{
	const struct shk_view *view = &deferrals->edition->view;
	const enum shk_quota_class *classes =
	    shk_classes_find(view, shk_tenancy_tenant(view->tenancy, allocs[0]->tenant),
			     deferrals->now_s, trial, n, deferrals->arena);
	struct shk_map guaranteed;

	shk_map_init(&guaranteed, deferrals->arena, n);
	for (size_t i = 0; i < n; i++) {
		if (classes[i] == SHK_CLASS_GUARANTEED)
			(void)shk_map_add(&guaranteed, trial[i]->uid, 0); /* each has its own */
	}
	for (size_t i = 0; i < n; i++) {
		if (allocs[i]->is_deferred && shk_map_find(&guaranteed, allocs[i]->uid, NULL))
			allocs[i] = undefer(allocs[i], deferrals->arena);
	}
}

void shk_deferrals_end(struct shk_deferrals *deferrals, const struct shk_alloc **allocs, size_t n)
{
	const struct shk_alloc **trial;
	size_t i = 0;

	while (i < n && !allocs[i]->is_deferred)
		i++;
	if (i == n || !deferrals->edition->is_known)
		return;
	trial = SHK_NEW_ARRAY(deferrals->arena, n, const struct shk_alloc *);
	if (end_unneeded(deferrals, allocs, n, trial))
		end_fitting(deferrals, allocs, n, trial);
}
