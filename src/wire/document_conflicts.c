/* document_conflicts.c - what speaks against a set of documents. */
#include "shikiri/wire/documents.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/core/charge.h"
#include "shikiri/core/resource.h"
#include "shikiri/core/subtenants.h"

#include "document.h"

struct search {
	const struct shk_documents *documents;
	struct shk_arena *arena;
	void (*visit)(void *context, const struct shk_conflict *conflict);
	void *context;
};

static void report(const struct search *search, enum shk_document_kind kind, const char *name,
		   const char *other, const char *detail)
{
	struct shk_conflict *conflict = SHK_NEW(search->arena, struct shk_conflict);

	conflict->object = shk_document_key(kind, name, search->arena);
	conflict->other = shk_document_key(kind, other, search->arena);
	conflict->detail = detail;
	search->visit(search->context, conflict);
}

static void find_shared_namespaces(const struct search *search)
{
	const struct shk_documents *documents = search->documents;
	struct shk_map seen;

	shk_map_init(&seen, search->arena, documents->n_tenants * 4);
	for (size_t t = 0; t < documents->n_tenants; t++) {
		const struct shk_tenant *tenant = &documents->tenants[t];

		for (size_t i = 0; i < tenant->n_namespaces; i++) {
			uint32_t other = 0;

			if (shk_map_add(&seen, tenant->namespaces[i], (uint32_t)t))
				continue;
			(void)shk_map_find(&seen, tenant->namespaces[i], &other);
			report(search, SHK_DOCUMENT_TENANT, tenant->name,
			       documents->tenants[other].name,
			       shk_arena_printf(
				   search->arena, "namespace %s is also claimed by tenant %s",
				   tenant->namespaces[i], documents->tenants[other].name));
		}
	}
}

static void find_overlapping_bands(const struct search *search)
{
	const struct shk_documents *documents = search->documents;

	for (size_t k = 1; k < documents->n_bands; k++) {
		for (size_t i = 0; i < k; i++) {
			const struct shk_band *a = &documents->bands[i];
			const struct shk_band *b = &documents->bands[k];

			if (a->max_priority < b->min_priority || b->max_priority < a->min_priority)
				continue;
			report(search, SHK_DOCUMENT_PRIORITY_BAND, b->name, a->name,
			       shk_arena_printf(search->arena, "overlaps the priorities of band %s",
						a->name));
			break;
		}
	}
}

/* A tenant that states no domain expects to be alone in the one named like it. */
static void find_taken_domains(const struct search *search)
{
	const struct shk_documents *documents = search->documents;
	struct shk_map alone; /* the tenants that state none */
	uint32_t at;

	shk_map_init(&alone, search->arena, documents->n_tenants);
	for (size_t i = 0; i < documents->n_tenants; i++) {
		if (!documents->tenants[i].domain_stated)
			(void)shk_map_add(&alone, documents->tenants[i].name, (uint32_t)i);
	}
	for (size_t i = 0; i < documents->n_tenants; i++) {
		const struct shk_tenant *user = &documents->tenants[i];

		if (!shk_map_find(&alone, user->domain, &at) || at == i)
			continue;
		report(search, SHK_DOCUMENT_TENANT, user->domain, user->name,
		       shk_arena_printf(search->arena,
					"has no trustDomain, but tenant %s uses the domain %s; set "
					"trustDomain to share GPUs with that tenant, or rename one",
					user->name, user->domain));
	}
}

static void find_conflicts(const struct search *search)
{
	find_shared_namespaces(search);
	find_overlapping_bands(search);
	find_taken_domains(search);
}

static void keep_first(void *context, const struct shk_conflict *conflict)
{
	const struct shk_conflict **first = context;

	if (!*first)
		*first = conflict;
}

bool shk_documents_conflict(const struct shk_documents *documents, struct shk_arena *arena,
			    const char **ret_object, const char **ret_detail)
{
	const struct shk_conflict *first = NULL;

	find_conflicts(&(struct search){documents, arena, keep_first, &first});
	if (!first)
		return false;
	*ret_object = first->object;
	*ret_detail = first->detail;
	return true;
}

void shk_documents_conflicts(const struct shk_document *documents, size_t n,
			     struct shk_arena *arena,
			     void (*visit)(void *context, const struct shk_conflict *conflict),
			     void *context)
{
	struct shk_documents in_order = {0};

	documents_group(documents, n, false, arena, &in_order);
	find_conflicts(&(struct search){&in_order, arena, visit, context});
}

static bool is_unit(const char *unit, const struct shk_policy *policy)
{
	const struct shk_measure measure = shk_measure_read(unit);
	char name[320]; /* of a resource, which the decoder has seen to */

	(void)snprintf(name, sizeof name, "%.*s", (int)measure.name.len, measure.name.data);
	return measure.unit < SHK_UNIT_COUNT || shk_resource_is_managed(name, policy);
}

static const char *strange_unit_of(const struct shk_tenant *tenant, const struct shk_policy *policy)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		if (!is_unit(tenant->quota[i].unit, policy))
			return tenant->quota[i].unit;
	}
	return NULL;
}

const char *shk_document_strange_unit(const struct shk_document *document,
				      const struct shk_policy *policy)
{
	const struct shk_tenant *tenant = &document->tenant;
	const char *unit;

	if (document->kind == SHK_DOCUMENT_GRANT && !is_unit(document->grant.unit, policy))
		return document->grant.unit;
	if (document->kind != SHK_DOCUMENT_TENANT)
		return NULL;
	unit = strange_unit_of(tenant, policy);
	for (size_t i = 0; !unit && i <= tenant->subtenants.n_overrides; i++) {
		const struct shk_subtenant_rule *rule = shk_subtenant_rule_at(tenant, i);

		unit = rule ? strange_unit_of(&rule->limits, policy) : NULL;
	}
	return unit;
}
