#include "classes.h"

#include <string.h>

#include "deferrals.h"
#include "gaps.h"
#include "shikiri/core/classes.h"
#include "shikiri/core/toll.h"

#define MOST_CHANGES ((size_t)512)  /* in one transaction */
#define MANY_ALLOCS  ((size_t)8192) /* looking at so many takes a while: */
#define AGAIN_MS     INT64_C(100)   /* then it waits for more to look for */

/* Allocations of one tenant that is due. */
struct group {
	const struct shk_tenant *tenant; /* NULL: no document */
	const char *name;
	const struct shk_alloc **allocs;
	size_t n;
	size_t cap;
};

struct search {
	struct shk_world *world;
	struct shk_arena *arena;
	int64_t now_s;
	struct group *groups;
	struct shk_map numbers; /* name -> group */
};

/* Overdue pods aren't in the books, so that who has a band with a maxRuntime is looked at. */
static bool has_clocks(const struct shk_view *view)
{
	const struct shk_documents *documents = view->tenancy->documents;
	size_t i = 0;

	while (i < documents->n_bands && documents->bands[i].max_runtime_ms == 0)
		i++;
	return i < documents->n_bands;
}

/* Those whose books say that all is well are done with. */
static void find_groups(struct search *search)
{
	struct shk_index *due = &search->world->next->unclassed;
	const struct shk_view *view = &search->world->next->view;
	struct shk_object **names = shk_index_all(due, search->arena);
	bool looks_at_all = has_clocks(view);
	size_t n = due->n;

	search->groups = SHK_NEW_ARRAY(search->arena, n, struct group);
	shk_map_init(&search->numbers, search->arena, n);
	for (size_t i = 0; i < n; i++) {
		const char *name =
		    shk_arena_strdup(search->arena, ((struct shk_name_object *)names[i])->name);
		const struct shk_tenant *tenant = shk_tenancy_tenant(view->tenancy, name);

		if (!looks_at_all && shk_classes_are_plain(view, tenant, name, search->now_s)) {
			shk_world_classed(search->world, name);
			continue;
		}
		search->groups[search->numbers.n] = (struct group){.tenant = tenant, .name = name};
		(void)shk_map_add(&search->numbers, name, (uint32_t)search->numbers.n); /* new */
	}
}

static void gather(struct search *search)
{
	const struct shk_index *allocs = &search->world->next->allocs;
	struct shk_object **all;

	if (search->numbers.n == 0)
		return;
	all = shk_index_all(allocs, search->arena);
	for (size_t i = 0; i < allocs->n; i++) {
		const struct shk_alloc *alloc = &((struct shk_alloc_object *)all[i])->alloc;
		struct group *group;
		uint32_t number;

		if (alloc->is_lost || !shk_map_find(&search->numbers, alloc->tenant, &number))
			continue;
		group = &search->groups[number];
		group->allocs = shk_arena_grow(search->arena, group->allocs, group->n, &group->cap,
					       sizeof(void *));
		group->allocs[group->n++] = alloc;
	}
}

/* Returns how many changes the tenant needs; those that find room are written. */
static size_t compare(const struct search *search, const struct group *group, size_t room,
		      struct shk_class_change *changes)
{
	const enum shk_quota_class *classes;
	size_t n = 0;

	classes = shk_classes_find(&search->world->next->view, group->tenant, search->now_s,
				   group->allocs, group->n, search->arena);
	for (size_t i = 0; i < group->n; i++) {
		if (classes[i] == group->allocs[i]->quota_class)
			continue;
		if (n < room)
			changes[n] = (struct shk_class_change){group->allocs[i]->uid, classes[i]};
		n++;
	}
	return n;
}

size_t shk_classes_changes(struct shk_world *world, int64_t now_s, size_t most,
			   struct shk_arena *arena, const struct shk_class_change **ret_changes)
{
	struct shk_class_change *changes = SHK_NEW_ARRAY(arena, most, struct shk_class_change);
	struct search search = {.world = world, .arena = arena, .now_s = now_s};
	struct shk_deferrals deferrals = {.edition = world->next, .arena = arena, .now_s = now_s};
	size_t n = 0;

	find_groups(&search);
	gather(&search);
	for (size_t i = 0; i < search.numbers.n && n < most; i++) {
		size_t found;

		shk_deferrals_end(&deferrals, search.groups[i].allocs, search.groups[i].n);
		found = compare(&search, &search.groups[i], most - n, changes + n);
		if (found <= most - n)
			shk_world_classed(world, search.groups[i].name);
		n = found < most - n ? n + found : most;
	}
	*ret_changes = changes;
	return n;
}

enum shk_status shk_classes_change(struct shk_world *world, const struct shk_env *env,
				   const struct shk_class_change *change, struct shk_error *err)
{
	int64_t at_s = shk_gap_charge_end_s(env, shk_edition_holding(world->next, change->uid), 0);
	enum shk_status status =
	    env->ledger
		? shk_ledger_alloc_class(env->ledger, change->uid, change->quota_class, at_s, err)
		: SHK_OK;

	if (!status)
		shk_world_alloc_class(world, change->uid, change->quota_class, at_s);
	return status;
}

/* --- in a batch ----------------------------------------------------------------------------- */

/* A pod that is still being bound gets its event when the bind is confirmed. */
static void note_new_borrower(struct shk_step *step, const struct shk_class_change *change)
{
	const struct shk_alloc *alloc = shk_edition_holding(step->world.next, change->uid);

	if (alloc && change->quota_class == SHK_CLASS_BORROWED &&
	    alloc->quota_class != SHK_CLASS_BORROWED && shk_alloc_is_confirmed(alloc) &&
	    alloc->deletion_due_s == 0 && !alloc->is_force_deleted)
		shk_step_note_borrowing(step, alloc);
}

enum shk_status shk_classes_settle(struct shk_step *step, struct shk_error *err)
{
	const struct shk_edition *next = step->world.next;
	const struct shk_class_change *changes;
	size_t work = next->allocs.n + (next->n_deferred > 0 ? next->unassigned.n : 0);
	enum shk_status status = SHK_OK;
	size_t n;

	if (next->unclassed.n == 0 || step->state->ledger_down || step->writes_nothing ||
	    (work > MANY_ALLOCS && step->env->now_ms < step->state->next_classes_ms))
		return SHK_OK;
	step->state->next_classes_ms = step->env->now_ms + AGAIN_MS;
	/* That nobody is due any more is news, too. */
	step->world.changed = step->world.changed || step->state->current->unclassed.n > 0;
	n = shk_classes_changes(&step->world, step->env->now_s, MOST_CHANGES, &step->arena,
				&changes);
	if (n > 0)
		status = shk_step_write(step, err);
	for (size_t i = 0; i < n && !status; i++) {
		note_new_borrower(step, &changes[i]);
		status = shk_classes_change(&step->world, step->env, &changes[i], err);
	}
	return status;
}

/* --- time passes ---------------------------------------------------------------------------- */

static bool has_ended(const struct shk_view *view, int64_t since_s, int64_t now_s)
{
	const struct shk_documents *documents = view->tenancy->documents;
	size_t i = 0;

	while (i < documents->n_grants &&
	       (documents->grants[i].until_s <= since_s || documents->grants[i].until_s > now_s))
		i++;
	return i < documents->n_grants;
}

bool shk_classes_are_due(const struct shk_state *state, int64_t now_s)
{
	const struct shk_view *view = &state->current->view;

	return !state->ledger_down &&
	       (state->current->unclassed.n > 0 ||
		shk_edition_has_losses_due(state->current, now_s) ||
		(now_s != state->classes_looked_s &&
		 (has_clocks(view) || has_ended(view, state->classes_looked_s, now_s))));
}

/* Everybody who holds something, as it is the time that has changed. */
enum shk_status shk_classes_run(struct shk_step *step, struct shk_command *, struct shk_error *)
{
	const struct shk_books *books = &step->world.next->books;

	for (size_t i = 0; i < books->n_tenants; i++)
		shk_world_unclassed(&step->world, books->tenants[i].name);
	step->state->classes_looked_s = step->env->now_s;
	return SHK_OK;
}
