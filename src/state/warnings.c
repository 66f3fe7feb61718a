/* warnings.c - what an edit's author should know, though nothing speaks against the edit. */
#include "shikiri/state/changes.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/document_check.h"
#include "shikiri/core/fair_share.h"
#include "shikiri/core/guarantee_check.h"
#include "shikiri/core/limit_check.h"
#include "shikiri/core/quota.h"
#include "shikiri/wire/report.h"

/* The tenant that comes or changes; NULL for other changes. */
static const struct shk_tenant *new_tenant(const struct shk_change *change)
{
	bool is_news = change->kind == SHK_DOCUMENT_TENANT && change->document &&
		       change->operation != SHK_CHANGE_NONE;

	return is_news ? &change->document->tenant : NULL;
}

/* The grant that comes or changes, if it raises a guarantee; otherwise NULL. */
static const struct shk_grant *new_guarantee_grant(const struct shk_change *change, int64_t now_s)
{
	if (change->kind != SHK_DOCUMENT_GRANT || !change->document ||
	    change->operation == SHK_CHANGE_NONE)
		return NULL;

	const struct shk_grant *grant = &change->document->grant;

	return grant->guaranteed > 0 && grant->until_s > now_s ? grant : NULL;
}

static bool is_selected(const struct shk_changes *changes, const struct shk_namespace *namespace_)
{
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_tenant *tenant = new_tenant(&changes->items[i]);

		if (tenant && tenant->has_selector &&
		    shk_selector_matches(&tenant->namespace_selector, &namespace_->labels))
			return true;
	}
	return false;
}

/* A snapshot may come without namespaces; then none is known to be missing. */
static bool is_missing(const struct shk_tenancy *tenancy, const char *namespace_)
{
	return tenancy->n_namespaces > 0 &&
	       !shk_map_find(&tenancy->namespace_by_name, namespace_, NULL);
}

/* Namespaces of new tenants whose doors are open. */
static const char **open_to_news(const struct shk_changes *changes, const struct shk_view *view,
				 struct shk_arena *arena, size_t *ret_n)
{
	const struct shk_tenancy *tenancy = view->tenancy;
	size_t most = tenancy->n_namespaces;
	const char **names;
	size_t n = 0;

	for (size_t i = 0; i < changes->n; i++)
		most += new_tenant(&changes->items[i])
			    ? new_tenant(&changes->items[i])->n_namespaces
			    : 0;
	names = SHK_NEW_ARRAY(arena, most, const char *);
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_tenant *tenant = new_tenant(&changes->items[i]);

		for (size_t k = 0; tenant && k < tenant->n_namespaces; k++) {
			if (!is_missing(tenancy, tenant->namespaces[k]))
				names[n++] = tenant->namespaces[k];
		}
	}
	for (size_t i = 0; i < tenancy->n_namespaces; i++) {
		if (is_selected(changes, &tenancy->namespaces[i]))
			names[n++] = tenancy->namespaces[i].name;
	}
	*ret_n = shk_doors_open(view->doors, tenancy, view->policy, names, n);
	return names;
}

static void add_warning(struct shk_changes *changes, struct shk_buf *text, struct shk_arena *arena)
{
	const char **warnings = SHK_NEW_ARRAY(arena, changes->n_warnings + 1, const char *);

	for (size_t i = 0; i < changes->n_warnings; i++)
		warnings[i] = changes->warnings[i];
	warnings[changes->n_warnings++] = shk_arena_strndup(arena, text->data, text->len);
	changes->warnings = warnings;
	shk_buf_fini(text);
}

/* Perhaps a slip, perhaps not made yet. */
static void warn_of_missing(struct shk_changes *changes, const struct shk_tenancy *tenancy,
			    struct shk_arena *arena)
{
	struct shk_buf text = {0};

	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_tenant *tenant = new_tenant(&changes->items[i]);

		for (size_t k = 0; tenant && k < tenant->n_namespaces; k++) {
			if (is_missing(tenancy, tenant->namespaces[k]))
				shk_buf_printf(&text, "%s%s",
					       text.len > 0 ? ", "
							    : "the cluster has no namespace ",
					       tenant->namespaces[k]);
		}
	}
	if (text.len > 0)
		add_warning(changes, &text, arena);
}

static void warn_of_limits(struct shk_changes *changes, const struct shk_view *view,
			   struct shk_arena *arena)
{
	struct shk_limit_check check;
	const char **all;

	shk_limit_check_init(&check, view, arena);
	for (size_t i = 0; i < changes->n; i++) {
		if (new_tenant(&changes->items[i]))
			shk_limit_check_tenant(&check, new_tenant(&changes->items[i]));
	}
	all = SHK_NEW_ARRAY(arena, changes->n_warnings + check.n_warnings, const char *);
	for (size_t i = 0; i < changes->n_warnings; i++)
		all[i] = changes->warnings[i];
	for (size_t i = 0; i < check.n_warnings; i++)
		all[changes->n_warnings++] = check.warnings[i];
	changes->warnings = all;
}

/* Who edits one document is told what is new, and what is about it. */
static void narrow(struct shk_changes *changes, const struct shk_documents_object *current,
		   struct shk_arena *arena)
{
	const struct shk_apply_target *target = changes->target;
	const char *own =
	    shk_arena_printf(arena, "%s/%s: ", shk_document_kind_name(target->kind), target->name);
	const char **kept = SHK_NEW_ARRAY(arena, changes->n_warnings, const char *);
	const char *const *old;
	struct shk_map known;
	size_t n_old = shk_documents_warnings(&current->documents, arena, &old);
	size_t n = 0;

	shk_map_init(&known, arena, n_old);
	for (size_t i = 0; i < n_old; i++)
		(void)shk_map_add(&known, old[i], 0); /* one that stands twice is known, too */
	for (size_t i = 0; i < changes->n_warnings; i++) {
		const char *warning = changes->warnings[i];

		if (shk_str_starts(warning, own) || !shk_map_find(&known, warning, NULL))
			kept[n++] = warning;
	}
	changes->warnings = kept;
	changes->n_warnings = n;
}

static void warn_of_doors(struct shk_changes *changes, const struct shk_view *view,
			  struct shk_arena *arena)
{
	size_t n;
	const char **names = open_to_news(changes, view, arena, &n);
	struct shk_buf text = {0};

	if (n == 0)
		return;
	shk_buf_puts(&text, "GPU pods in these namespaces can bypass shikiri until you run: ");
	shk_report_guarding(names, n, &text);
	add_warning(changes, &text, arena);
}

/* --- node pools ------------------------------------------------------------------------------- */

static bool moves_pools(const struct shk_changes *changes)
{
	for (size_t i = 0; i < changes->n; i++) {
		if (changes->items[i].kind == SHK_DOCUMENT_NODE_POOL &&
		    changes->items[i].operation != SHK_CHANGE_NONE)
			return true;
	}
	return false;
}

/* A mistyped selector leaves the intended nodes open to every tenant. */
static void warn_of_empty_pools(struct shk_changes *changes, const struct shk_map *selecting,
				struct shk_arena *arena)
{
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_change *change = &changes->items[i];
		struct shk_buf text = {0};

		if (change->kind != SHK_DOCUMENT_NODE_POOL || !change->document ||
		    change->operation == SHK_CHANGE_NONE ||
		    shk_map_find(selecting, change->name, NULL))
			continue;
		shk_buf_printf(&text, "NodePool/%s: its nodeSelector selects no GPU node now",
			       change->name);
		add_warning(changes, &text, arena);
	}
}

static void warn_of_selectors(struct shk_changes *changes, const struct shk_edition *edition,
			      struct shk_arena *arena)
{
	struct shk_buf text = {0};
	struct shk_map selecting; /* the pools that have a GPU node */
	size_t n = 0;

	shk_map_init(&selecting, arena, 0);
	for (size_t i = 0; i < edition->view.n_nodes; i++) {
		const struct shk_node_base *base = edition->view.nodes[i]->base;
		struct shk_node_pool_match match =
		    shk_node_pool_match(&changes->after, &base->facts->labels, arena);

		if (!match.first || base->n_pools == 0)
			continue;
		(void)shk_map_add(&selecting, match.first->name, 0);
		if (match.second && n++ == 0)
			shk_buf_printf(&text, "NodePools %s and %s both select node %s",
				       match.first->name, match.second->name, base->facts->name);
	}
	if (n > 0) {
		shk_buf_printf(&text, "; overlapping pools close %zu node%s as NodeInconsistent", n,
			       n == 1 ? "" : "s");
		add_warning(changes, &text, arena);
	} else if (edition->is_known) {
		warn_of_empty_pools(changes, &selecting, arena);
	}
}

/* --- guarantees ------------------------------------------------------------------------------- */

/* One unit over all tenants, counted once for all who have changed. */
struct unit_sum {
	int64_t guaranteed;
	int64_t unlent;
	int64_t used;
};

struct unit_sums {
	const struct shk_view *after; /* with the new documents */
	int64_t now_s;
	bool are_pools_new;
	struct shk_quota_totals *unused; /* of the cluster without pods */
	struct shk_map index;
	struct unit_sum *items;
	size_t n;
	size_t cap;
};

/* Most tenants have no grant, and then the unit need not be parsed. */
static int64_t guarantee_with_grants(const struct unit_sums *sums, const struct shk_tenant *tenant,
				     const struct shk_quota_entry *entry)
{
	if (!shk_tenancy_grant(sums->after->tenancy, tenant->name, NULL))
		return entry->guaranteed;
	return shk_limit_stated(sums->after, tenant, entry, sums->now_s).guaranteed;
}

static struct unit_sum count(const struct unit_sums *sums, const struct shk_books *books,
			     const char *unit)
{
	const struct shk_documents *after = sums->after->tenancy->documents;
	struct unit_sum sum = {0};

	for (size_t i = 0; i < after->n_tenants; i++) {
		const struct shk_tenant *tenant = &after->tenants[i];

		for (size_t k = 0; k < tenant->n_quota; k++) {
			const struct shk_quota_entry *entry = &tenant->quota[k];

			if (!shk_unit_equals(entry->unit, unit))
				continue;

			int64_t guaranteed = guarantee_with_grants(sums, tenant, entry);

			sum.guaranteed = shk_add_saturated(sum.guaranteed, guaranteed);
			sum.unlent = shk_add_saturated(sum.unlent, guaranteed - entry->lendable);
		}
	}
	for (size_t i = 0; i < books->n_tenants; i++)
		sum.used = shk_add_saturated(
		    sum.used, shk_books_get(books, books->tenants[i].name, unit).used);
	return sum;
}

static struct unit_sum *sum_of(struct unit_sums *sums, const struct shk_books *books,
			       const char *unit, struct shk_arena *arena)
{
	uint32_t at;

	if (shk_map_find(&sums->index, unit, &at))
		return &sums->items[at];
	sums->items = shk_arena_grow(arena, sums->items, sums->n, &sums->cap, sizeof *sums->items);
	(void)shk_map_add(&sums->index, unit, (uint32_t)sums->n);
	sums->items[sums->n] = count(sums, books, unit);
	return &sums->items[sums->n++];
}

static void warn_of_guarantee(struct shk_changes *changes, const struct shk_tenant *tenant,
			      const struct shk_quota_entry *entry, const char *source,
			      int64_t available, struct shk_arena *arena)
{
	struct shk_buf text = {0};
	char promised[32];
	char real[32];

	shk_buf_printf(&text, "Tenant/%s: %s %s are guaranteed, but %s can deliver only %s now",
		       tenant->name, shk_parts_print(entry->guaranteed, promised, sizeof promised),
		       entry->unit, source, shk_parts_print(available, real, sizeof real));
	add_warning(changes, &text, arena);
}

/* The limit's room is what the other tenants' guarantees, in any unit, leave of an empty cluster.
 */
static void check_guarantee(struct shk_changes *changes, const struct shk_books *books,
			    struct unit_sums *sums, const struct shk_tenant *tenant,
			    const struct shk_limit *limit, struct shk_arena *arena)
{
	const struct shk_quota_entry *entry = shk_tenant_quota(tenant, limit->unit);
	bool are_pools_new = sums->are_pools_new;
	struct unit_sum *sum = sum_of(sums, books, entry->unit, arena);
	int64_t capacity = shk_books_capacity(books, entry->unit);
	int64_t others = sum->used - shk_books_get(books, tenant->name, entry->unit).used;
	const struct shk_measure measure = shk_measure_read(entry->unit);

	if (are_pools_new && measure.pool)
		return; /* the counters know only the old pools */

	int64_t closed =
	    are_pools_new ? 0 : shk_books_closed(books, &changes->after, tenant->name, &measure);
	int64_t available = capacity > others + closed ? capacity - others - closed : 0;
	const char *source = measure.pool ? "the pool" : "the cluster";

	if (closed > 0)
		source = "the nodes that NodePools leave to the tenant";
	if (entry->guaranteed > available)
		warn_of_guarantee(changes, tenant, entry, source, available, arena);
	else if (entry->guaranteed > limit->room && sum->guaranteed <= capacity && !are_pools_new)
		warn_of_guarantee(changes, tenant, entry,
				  "the cluster, beside the other guarantees,", limit->room, arena);
}

/* Under quota.protect: sameUnit, the borrowing rule does not apply to a plain ceiling. */
static void check_plain_cap(struct shk_changes *changes, const struct shk_books *books,
			    struct unit_sums *sums, const struct shk_tenant *tenant,
			    const struct shk_quota_entry *entry, struct shk_arena *arena)
{
	int64_t unlent = sum_of(sums, books, entry->unit, arena)->unlent;
	int64_t capacity = shk_books_capacity(books, entry->unit);
	int64_t ceiling = entry->unlimited ? INT64_MAX : entry->ceiling;
	struct shk_buf text = {0};

	if (unlent <= 0 || capacity == 0 || ceiling == 0 || ceiling <= capacity - unlent)
		return;
	shk_buf_printf(&text,
		       "Tenant/%s: with only a ceiling in %s, it can fill other tenants' unused "
		       "guarantees; add guaranteed: 0 to prevent that",
		       tenant->name, entry->unit);
	add_warning(changes, &text, arena);
}

static void warn_of_guarantees(struct shk_changes *changes, const struct shk_books *books,
			       const struct shk_view *after, int64_t now_s, struct shk_arena *arena)
{
	struct unit_sums sums = {.after = after,
				 .now_s = now_s,
				 .are_pools_new = moves_pools(changes),
				 .unused = shk_quota_totals_unused(after, now_s, arena)};

	shk_map_init(&sums.index, arena, 0);
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_tenant *tenant = new_tenant(&changes->items[i]);
		const struct shk_limit *limits =
		    tenant ? shk_quota_totals_limits(sums.unused, tenant) : NULL;

		for (size_t k = 0; tenant && k < tenant->n_quota; k++) {
			if (tenant->quota[k].guaranteed > 0)
				check_guarantee(changes, books, &sums, tenant, &limits[k], arena);
			else if (after->policy->protects_same_unit &&
				 !shk_fair_share_has_guarantee(tenant))
				check_plain_cap(changes, books, &sums, tenant, &tenant->quota[k],
						arena);
		}
	}
}

/* The counters and the nodes know only the old pools. */
static bool is_outdated(const struct shk_guarantee_warning *warning)
{
	return warning->risk != SHK_RISK_OVERCOMMIT || shk_measure_read(warning->unit).pool;
}

/* warn_of_guarantees tells of SHK_RISK_CROWDED, and counts the running pods too. */
static void warn_of_risks(struct shk_changes *changes, const struct shk_view *after, int64_t now_s,
			  struct shk_arena *arena)
{
	struct shk_map edited;
	const struct shk_guarantee_scope scope = {
	    .view = after, .now_s = now_s, .tenants = &edited};
	bool are_pools_new = moves_pools(changes);
	struct shk_guarantee_warnings found;
	const char **all;

	shk_map_init(&edited, arena, 0);
	for (size_t i = 0; i < changes->n; i++) {
		const struct shk_tenant *tenant = new_tenant(&changes->items[i]);
		const struct shk_grant *grant = new_guarantee_grant(&changes->items[i], now_s);

		if (tenant || grant)
			(void)shk_map_number(&edited, tenant ? tenant->name : grant->tenant);
	}
	found = shk_guarantee_check(&scope, arena);
	all = SHK_NEW_ARRAY(arena, changes->n_warnings + found.n, const char *);
	for (size_t i = 0; i < changes->n_warnings; i++)
		all[i] = changes->warnings[i];
	for (size_t i = 0; i < found.n; i++) {
		if (found.items[i].risk != SHK_RISK_CROWDED &&
		    !(are_pools_new && is_outdated(&found.items[i])))
			all[changes->n_warnings++] = found.items[i].text;
	}
	changes->warnings = all;
}

static bool lends_more(const struct shk_tenant *tenant, const struct shk_tenant *before)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_quota_entry *entry = &tenant->quota[i];
		const struct shk_quota_entry *old =
		    before && entry->lendable > 0 ? shk_tenant_quota(before, entry->unit) : NULL;

		if (entry->lendable > (old ? old->lendable : 0))
			return true;
	}
	return false;
}

static void warn_of_lending(struct shk_changes *changes, const struct shk_tenancy *before,
			    struct shk_arena *arena)
{
	struct shk_buf text = {0};

	for (size_t i = 0; changes->lenders_wait && i < changes->n; i++) {
		const struct shk_tenant *tenant = new_tenant(&changes->items[i]);

		if (tenant && lends_more(tenant, shk_tenancy_tenant(before, tenant->name)))
			shk_buf_printf(&text, "%s%s",
				       text.len > 0 ? ", "
						    : "without --reclaim evict, a tenant may wait "
						      "for days to get back what it lends: ",
				       tenant->name);
	}
	if (text.len > 0)
		add_warning(changes, &text, arena);
}

static bool grants_guarantees(const struct shk_changes *changes, int64_t now_s)
{
	for (size_t i = 0; i < changes->n; i++) {
		if (new_guarantee_grant(&changes->items[i], now_s))
			return true;
	}
	return false;
}

/* --- pods of nobody --------------------------------------------------------------------------- */

static bool moves_tenants(const struct shk_changes *changes)
{
	for (size_t i = 0; i < changes->n; i++) {
		if (changes->items[i].kind == SHK_DOCUMENT_TENANT &&
		    changes->items[i].operation != SHK_CHANGE_NONE)
			return true;
	}
	return false;
}

/* Of the live allocations, each once. */
static const char **namespaces_in_use(const struct shk_edition *edition, struct shk_arena *arena,
				      size_t *ret_n)
{
	struct shk_object **allocs = shk_index_all(&edition->allocs, arena);
	const char **names = SHK_NEW_ARRAY(arena, edition->allocs.n, const char *);
	struct shk_map seen;

	/* In a loop of their own, the cache misses overlap. */
	for (size_t i = 0; i < edition->allocs.n; i++)
		names[i] = ((struct shk_alloc_object *)allocs[i])->alloc.namespace_;
	shk_map_init(&seen, arena, 2 * edition->books.n_tenants);
	for (size_t i = 0; i < edition->allocs.n; i++) {
		if (shk_map_add(&seen, names[i], 0))
			names[seen.n - 1] = names[i];
	}
	*ret_n = seen.n;
	return names;
}

static bool is_nobodys(const struct shk_tenancy *tenancy, const struct shk_policy *policy,
		       const char *namespace_, struct shk_arena *arena)
{
	return shk_tenancy_identify(tenancy, policy, namespace_, "", arena).reason ==
	       SHK_REASON_TENANT_UNKNOWN;
}

/* Their next pods are refused. Who edits one tenant hears of those that this leaves alone. */
static void warn_of_strays(struct shk_changes *changes, const struct shk_edition *edition,
			   const struct shk_tenancy *after, struct shk_arena *arena)
{
	const struct shk_tenancy *before = edition->view.tenancy;
	const struct shk_policy *policy = edition->view.policy;
	struct shk_buf text = {0};
	size_t n_strays = 0;
	size_t n;
	const char **names = namespaces_in_use(edition, arena, &n);

	for (size_t i = 0; i < n; i++) {
		const char *name = names[i];

		if (!is_nobodys(after, policy, name, arena) ||
		    (changes->target && is_nobodys(before, policy, name, arena)))
			continue;
		names[n_strays++] = name;
	}
	shk_sort(names, n_strays, n_strays, sizeof *names, shk_str_compare);
	for (size_t i = 0; i < n_strays; i++)
		shk_buf_printf(
		    &text, "%s%s",
		    i > 0 ? ", " : "GPU pods run in namespaces without a tenant: ", names[i]);
	if (text.len > 0)
		add_warning(changes, &text, arena);
}

/* A running pod keeps the tenant that it was bound with. */
static void warn_of_default(struct shk_changes *changes, const struct shk_edition *edition,
			    const struct shk_tenancy *after, struct shk_arena *arena)
{
	const struct shk_books_tenant *books =
	    shk_books_tenant(&edition->books, SHK_TENANT_DEFAULT);
	struct shk_buf text = {0};

	if (!books || books->n_allocs == 0 || !shk_tenancy_tenant(after, SHK_TENANT_DEFAULT) ||
	    shk_tenancy_tenant(edition->view.tenancy, SHK_TENANT_DEFAULT))
		return;
	shk_buf_printf(
	    &text,
	    "Tenant/default: the running GPU pods of namespaces that had no tenant (%lld) "
	    "count against its quota until they end; another name avoids that",
	    (long long)books->n_allocs);
	add_warning(changes, &text, arena);
}

void shk_changes_warn(struct shk_changes *changes, const struct shk_edition *edition, int64_t now_s,
		      struct shk_arena *arena)
{
	const struct shk_tenancy *before = edition->view.tenancy;
	struct shk_view after = edition->view;
	struct shk_tenancy tenancy;

	if (changes->target)
		narrow(changes, edition->documents, arena);
	warn_of_missing(changes, edition->view.tenancy, arena);
	warn_of_doors(changes, &edition->view, arena);
	warn_of_lending(changes, before, arena);
	if (moves_pools(changes))
		warn_of_selectors(changes, edition, arena);
	if (moves_tenants(changes))
		warn_of_limits(changes, &edition->view, arena);
	if (!edition->is_known || !(moves_tenants(changes) || grants_guarantees(changes, now_s)))
		return;
	shk_tenancy_build(arena, &changes->after, before->namespaces, before->n_namespaces,
			  &tenancy);
	after.tenancy = &tenancy;
	warn_of_guarantees(changes, &edition->books, &after, now_s, arena);
	warn_of_risks(changes, &after, now_s, arena);
	warn_of_default(changes, edition, &tenancy, arena);
	if (moves_tenants(changes))
		warn_of_strays(changes, edition, &tenancy, arena);
}
