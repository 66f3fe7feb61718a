#include "shikiri/state/resource_plan.h"

#include <stdlib.h>
#include <string.h>

#include "conflicts.h"
#include "reassign.h"
#include "shikiri/state/changes.h"
#include "shikiri/state/owners.h"
#include "shikiri/wire/edit.h"

/* A valid resource that differs from its document, does not own it yet, or has a new reason
 * for its last raise. */
struct candidate {
	struct shk_resource_entry *entry;
	const struct shk_document *before; /* in force, or NULL */
	bool is_rejected;
};

/* A tenant whose resource is gone, and that still has pods. */
struct orphan {
	const struct shk_document *document;
	bool is_needed; /* one of its pods has no successor; else it is deleted */
	bool yields;    /* another tenant claims one of its namespaces, so it gives up all */
};

struct planner {
	const struct shk_edition *edition;
	const struct shk_resource_set *set;
	struct shk_arena *arena;
	struct shk_map resources; /* by shk_document_key */
	struct shk_map changing;  /* likewise: the candidates, the orphans and what is deleted */
	struct candidate *candidates;
	size_t n_candidates;
	struct orphan *orphans;
	size_t n_orphans;
	struct shk_apply_item *items;
	struct shk_apply_target *deletions;
	struct shk_owner_change *owners;
	struct shk_resources_input plan;
};

static bool has_key(const struct shk_map *map, const char *key)
{
	uint32_t unused;

	return shk_map_find(map, key, &unused);
}

static void set_verdict(struct shk_resource_entry *entry, const char *reason, const char *message)
{
	entry->reason = reason;
	entry->message = message;
}

static void add_owner(struct planner *p, const struct shk_document *document, const char *crd_uid)
{
	p->owners[p->plan.n_owners++] = (struct shk_owner_change){
	    .kind = document->kind, .name = document->name, .crd_uid = crd_uid};
}

/* --- each resource by itself ---------------------------------------------------------------- */

static bool lacks_reason(const struct planner *p, const struct shk_resource_entry *entry)
{
	struct shk_change change = {
	    .operation = SHK_CHANGE_UPDATED,
	    .kind = entry->kind,
	    .name = entry->document->name,
	    .document = entry->document,
	};

	return p->edition->policy->policy.reason_for_raises &&
	       shk_sv(entry->resource.reason).len == 0 &&
	       shk_changes_raised(&(struct shk_changes){.items = &change, .n = 1},
				  p->edition->documents);
}

/* Returns false, with the verdict set, if the new version is not allowed. */
static bool check_change(const struct planner *p, struct shk_resource_entry *entry, bool is_update)
{
	const char *unit = shk_document_strange_unit(entry->document, &p->edition->policy->policy);

	if (unit) {
		set_verdict(entry, SHK_READY_INVALID,
			    shk_arena_printf(p->arena, "%s" SHK_STRANGE_UNIT, unit));
		return false;
	}
	if (is_update && lacks_reason(p, entry)) {
		set_verdict(entry, SHK_READY_REASON_REQUIRED,
			    "this raises a limit, and the policy requires a reason: set the "
			    "annotation " SHK_REASON_ANNOTATION);
		return false;
	}
	return true;
}

static void review_resource(struct planner *p, struct shk_resource_entry *entry)
{
	const char *name = entry->resource.name;
	const char *key = shk_document_key(entry->kind, name, p->arena);
	const struct shk_document *before =
	    shk_documents_object_find(p->edition->documents, entry->kind, name);
	const char *reused = shk_owners_reused_reason(&p->edition->owners, entry->kind, name);
	bool is_same;

	(void)shk_map_add(&p->resources, key, 0);
	if (!entry->document) {
		set_verdict(entry, SHK_READY_INVALID, entry->resource.fault);
		return;
	}
	if (shk_owners_is_in_file(p->edition, entry->kind, name)) {
		set_verdict(entry, SHK_READY_OWNED_BY_FILE,
			    "an --apply file or the chart's values define this name; remove it "
			    "there to let the resource take the document over");
		return;
	}
	set_verdict(entry, SHK_READY_APPLIED, "the resource is in effect");
	is_same = before && strcmp(before->canonical, entry->document->canonical) == 0;
	if (is_same &&
	    shk_str_equals(shk_owners_find(&p->edition->owners, entry->kind, name),
			   p->set->crd_uids[entry->kind]) &&
	    (!reused || shk_str_equals(reused, entry->resource.reason)))
		return;
	if (!is_same && !check_change(p, entry, before != NULL))
		return;
	(void)shk_map_add(&p->changing, key, 0);
	p->candidates[p->n_candidates++] = (struct candidate){.entry = entry, .before = before};
}

/* --- documents whose resource is gone ------------------------------------------------------- */

static bool has_pods(const struct planner *p, const struct shk_document *document)
{
	const struct shk_books_tenant *tenant =
	    document->kind == SHK_DOCUMENT_TENANT
		? shk_books_tenant(&p->edition->books, document->name)
		: NULL;

	return tenant && tenant->n_allocs > 0;
}

static void delete_document(struct planner *p, const struct shk_document *document)
{
	p->deletions[p->plan.apply.n_deletions++] =
	    (struct shk_apply_target){.kind = document->kind, .name = document->name, .goes = true};
	add_owner(p, document, NULL);
}

/* Without namespaces, it keeps only the pods that have no successor. */
static void suspend(struct planner *p, const struct orphan *orphan)
{
	const struct shk_document *tenant = orphan->document;
	const struct shk_edit edit = {.kind = tenant->kind, .name = tenant->name, .before = tenant};
	const char *patch =
	    orphan->yields
		? "{\"spec\":{\"suspended\":true,\"namespaces\":null,\"namespaceSelector\":null}}"
		: "{\"spec\":{\"suspended\":true}}";
	const struct shk_document *suspended;
	struct shk_error err;
	size_t n;

	/* The result is decoded again, because the ledger could not load one that is too large. */
	if ((tenant->tenant.suspended && !orphan->yields) ||
	    shk_edit_merge(&edit, shk_sv(patch), p->arena, &suspended, &err) ||
	    shk_documents_decode(shk_sv(suspended->canonical), p->arena, &suspended, &n, &err))
		return;
	p->items[p->plan.apply.n++] = (struct shk_apply_item){.document = suspended};
	add_owner(p, tenant, p->set->crd_uids[tenant->kind]);
}

static bool is_owned(const struct planner *p, const struct shk_tenancy *tenancy,
		     const char *namespace_, struct shk_arena *arena)
{
	return has_key(&tenancy->tenant_by_namespace, namespace_) ||
	       shk_tenancy_identify(tenancy, p->edition->view.policy, namespace_, "", arena).tenant;
}

/* Whether a tenant of others would own one of its namespaces. */
static bool is_claimed(const struct planner *p, const struct shk_tenant *tenant,
		       const struct shk_tenancy *others, struct shk_arena *arena)
{
	const struct shk_tenancy *before = p->edition->view.tenancy;

	for (size_t i = 0; i < tenant->n_namespaces; i++) {
		if (is_owned(p, others, tenant->namespaces[i], arena))
			return true;
	}
	for (size_t i = 0; tenant->has_selector && i < before->n_namespaces; i++) {
		const struct shk_namespace *namespace_ = &before->namespaces[i];

		if (shk_selector_matches(&tenant->namespace_selector, &namespace_->labels) &&
		    !has_key(&before->tenant_by_namespace, namespace_->name) &&
		    is_owned(p, others, namespace_->name, arena))
			return true;
	}
	return false;
}

/* Decides what becomes of each beside the n other documents, and appends those that stay. */
static size_t add_orphans(const struct planner *p, struct shk_document *all, size_t n,
			  struct shk_arena *arena)
{
	const struct shk_tenancy *before = p->edition->view.tenancy;
	struct shk_documents documents;
	struct shk_tenancy others;
	struct shk_map needed;

	if (p->n_orphans == 0)
		return n;
	shk_documents_collect(all, n, arena, &documents);
	shk_tenancy_build(arena, &documents, before->namespaces, before->n_namespaces, &others);
	needed = shk_reassign_needed_tenants(p->edition, &others, arena);
	for (struct orphan *orphan = p->orphans; orphan < p->orphans + p->n_orphans; orphan++) {
		orphan->is_needed = has_key(&needed, orphan->document->name);
		orphan->yields = is_claimed(p, &orphan->document->tenant, &others, arena);
		if (!orphan->is_needed)
			continue;
		all[n] = *orphan->document;
		all[n++].tenant.n_namespaces = 0; /* only its trust domain can conflict */
	}
	return n;
}

/* Deleting a CRD deletes its resources too. So a missing resource counts as deleted only while the
 * CRD that served it is still there. Otherwise the document returns to the API. */
static void review_document(struct planner *p, const struct shk_document *document)
{
	const char *owner = shk_owners_find(&p->edition->owners, document->kind, document->name);
	const char *crd_uid = p->set->crd_uids[document->kind];
	const char *key;

	if (!owner || !crd_uid)
		return;
	key = shk_document_key(document->kind, document->name, p->arena);
	if (strcmp(owner, crd_uid) != 0 ||
	    shk_owners_is_in_file(p->edition, document->kind, document->name)) {
		add_owner(p, document, NULL);
		return;
	}
	if (has_key(&p->resources, key) || !p->edition->is_known)
		return;
	(void)shk_map_add(&p->changing, key, 0);
	if (has_pods(p, document))
		p->orphans[p->n_orphans++] = (struct orphan){.document = document};
	else
		delete_document(p, document);
}

/* --- conflicts ------------------------------------------------------------------------------ */

/* One search for conflicts among the documents that would be in force. */
struct pass {
	struct planner *planner;
	struct shk_arena arena;
	struct shk_map open; /* key -> index of a candidate that was not rejected before it */
	bool decides_rivals; /* between two candidates; else against the documents that stay */
	size_t n_rejected;
};

static void reject(struct pass *pass, struct candidate *loser, const struct shk_conflict *conflict)
{
	const struct shk_resource_entry *entry = loser->entry;
	struct shk_arena *arena = pass->planner->arena;
	bool is_subject =
	    strcmp(conflict->object,
		   shk_document_key(entry->kind, entry->resource.name, &pass->arena)) == 0;

	if (loser->is_rejected)
		return;
	loser->is_rejected = true;
	pass->n_rejected++;
	set_verdict(loser->entry, SHK_READY_CONFLICT,
		    is_subject
			? shk_arena_strdup(arena, conflict->detail)
			: shk_arena_printf(arena, "%s: %s", conflict->object, conflict->detail));
}

static struct candidate *find_open(const struct pass *pass, const char *key)
{
	uint32_t at;

	return shk_map_find(&pass->open, key, &at) ? &pass->planner->candidates[at] : NULL;
}

/* The one that already has what both claim keeps it. Otherwise the older resource wins. */
static void decide_rivals(struct pass *pass, struct candidate *older, struct candidate *younger,
			  const struct shk_conflict *conflict)
{
	const struct shk_conflict *held =
	    younger->before
		? shk_conflict_between(younger->before, older->entry->document, &pass->arena)
		: NULL;

	if (held)
		reject(pass, older, held);
	else
		reject(pass, younger, conflict);
}

static void visit_conflict(void *context, const struct shk_conflict *conflict)
{
	struct pass *pass = context;
	struct candidate *one = find_open(pass, conflict->object);
	struct candidate *other = find_open(pass, conflict->other);

	if (one && other) {
		if (pass->decides_rivals && !one->is_rejected && !other->is_rejected)
			decide_rivals(pass, one < other ? one : other, one < other ? other : one,
				      conflict);
	} else if (one || other) {
		reject(pass, one ? one : other, conflict);
	}
}

/* Those that stay come first, so that a conflict names them as the holder. */
static size_t list_documents(struct pass *pass, struct shk_document *all)
{
	const struct planner *p = pass->planner;
	const struct shk_documents_object *current = p->edition->documents;
	size_t n = 0;

	for (size_t i = 0; i < current->n; i++) {
		const struct shk_document *document = &current->items[i]->document;

		if (!has_key(&p->changing,
			     shk_document_key(document->kind, document->name, &pass->arena)))
			all[n++] = *document;
	}
	for (size_t i = 0; i < p->n_candidates; i++) {
		if (p->candidates[i].is_rejected && p->candidates[i].before)
			all[n++] = *p->candidates[i].before;
	}
	for (size_t i = 0; i < p->n_candidates; i++) {
		const struct shk_document *wanted = p->candidates[i].entry->document;

		if (p->candidates[i].is_rejected)
			continue;
		(void)shk_map_add(&pass->open,
				  shk_document_key(wanted->kind, wanted->name, &pass->arena),
				  (uint32_t)i);
		all[n++] = *wanted;
	}
	return n;
}

/* Returns whether it rejected any. Their last valid versions stay, and may conflict in turn. */
static bool reject_conflicting(struct planner *p)
{
	struct pass pass = {.planner = p};
	struct shk_document *all;
	size_t n;

	shk_arena_init(&pass.arena, 0);
	shk_map_init(&pass.open, &pass.arena, p->n_candidates);
	all = SHK_NEW_ARRAY(&pass.arena, p->edition->documents->n + p->n_candidates,
			    struct shk_document);
	n = add_orphans(p, all, list_documents(&pass, all), &pass.arena);
	shk_documents_conflicts(all, n, &pass.arena, visit_conflict, &pass);
	pass.decides_rivals = pass.n_rejected == 0;
	if (pass.decides_rivals)
		shk_documents_conflicts(all, n, &pass.arena, visit_conflict, &pass);
	shk_arena_fini(&pass.arena);
	return pass.n_rejected > 0;
}

/* --- the plan ------------------------------------------------------------------------------- */

static int compare_ages(const void *a, const void *b)
{
	const struct shk_resource_entry *x = ((const struct candidate *)a)->entry;
	const struct shk_resource_entry *y = ((const struct candidate *)b)->entry;
	int order = strcmp(x->resource.created, y->resource.created);

	return order != 0 ? order : strcmp(x->resource.name, y->resource.name);
}

static void accept_resource(struct planner *p, const struct shk_resource_entry *entry)
{
	struct shk_caller *caller = SHK_NEW(p->arena, struct shk_caller);

	*caller = (struct shk_caller){
	    .actor = entry->resource.manager ? entry->resource.manager : "unknown",
	    .source = shk_document_crd_name(entry->kind),
	    .reason = entry->resource.reason,
	    .how = "field-manager",
	};
	p->items[p->plan.apply.n++] =
	    (struct shk_apply_item){.document = entry->document, .caller = caller};
	add_owner(p, entry->document, p->set->crd_uids[entry->kind]);
}

struct shk_resources_input shk_resource_plan(const struct shk_edition *edition,
					     const struct shk_resource_set *set,
					     struct shk_arena *arena)
{
	const struct shk_documents_object *current = edition->documents;
	struct planner p = {
	    .edition = edition,
	    .set = set,
	    .arena = arena,
	    .candidates = SHK_NEW_ARRAY(arena, set->n, struct candidate),
	    .orphans = SHK_NEW_ARRAY(arena, current->n, struct orphan),
	    .items = SHK_NEW_ARRAY(arena, set->n + current->n, struct shk_apply_item),
	    .deletions = SHK_NEW_ARRAY(arena, current->n, struct shk_apply_target),
	    .owners = SHK_NEW_ARRAY(arena, set->n + current->n, struct shk_owner_change),
	};
	bool may_conflict;

	shk_map_init(&p.resources, arena, set->n);
	shk_map_init(&p.changing, arena, 0);
	for (size_t i = 0; i < set->n; i++)
		review_resource(&p, set->entries[i]);
	for (size_t i = 0; i < current->n; i++)
		review_document(&p, &current->items[i]->document);
	may_conflict = p.n_candidates + p.n_orphans > 0;
	if (p.n_candidates > 0)
		qsort(p.candidates, p.n_candidates, sizeof *p.candidates, compare_ages);
	while (may_conflict)
		may_conflict = reject_conflicting(&p);
	for (size_t i = 0; i < p.n_candidates; i++) {
		if (!p.candidates[i].is_rejected)
			accept_resource(&p, p.candidates[i].entry);
	}
	for (size_t i = 0; i < p.n_orphans; i++) {
		if (p.orphans[i].is_needed)
			suspend(&p, &p.orphans[i]);
		else
			delete_document(&p, p.orphans[i].document);
	}
	p.plan.apply.items = p.items;
	p.plan.apply.deletions = p.deletions;
	p.plan.owners = p.owners;
	p.plan.knows_usage = edition->is_known;
	return p.plan;
}
