/* raises.c - changes that let somebody have more than before: a policy may want to know why. */
#include "shikiri/state/changes.h"

#include "shikiri/core/fair_share.h"
#include "shikiri/mirror/documents.h"

static bool is_more(const struct shk_quota_entry *before, const struct shk_quota_entry *after)
{
	return after->guaranteed > before->guaranteed ||
	       (!before->unlimited && (after->unlimited || after->ceiling > before->ceiling));
}

/* What holds in a unit that isn't named: no guarantee, and no limit. */
static const struct shk_quota_entry *entry_of(const struct shk_tenant *tenant, const char *unit)
{
	static const struct shk_quota_entry unnamed = {.unlimited = true};
	const struct shk_quota_entry *entry = shk_tenant_quota(tenant, unit);

	return entry ? entry : &unnamed;
}

static bool has_more_quota(const struct shk_tenant *before, const struct shk_tenant *after)
{
	for (size_t i = 0; i < before->n_quota; i++) {
		if (is_more(&before->quota[i], entry_of(after, before->quota[i].unit)))
			return true;
	}
	for (size_t i = 0; i < after->n_quota; i++) {
		if (is_more(entry_of(before, after->quota[i].unit), &after->quota[i]))
			return true;
	}
	return false;
}

static bool has_more_budget(const struct shk_allowance *before, const struct shk_allowance *after)
{
	for (int i = 0; i < SHK_SPENDING_COUNT; i++) {
		if (before->has_limit[i] &&
		    (!after->has_limit[i] || after->limit[i] > before->limit[i] ||
		     after->period != before->period))
			return true;
	}
	return false;
}

/* Grants say why by themselves. */
static bool raises(const struct shk_change *change, const struct shk_documents_object *current)
{
	const struct shk_document *before;

	if (change->operation != SHK_CHANGE_UPDATED || change->kind != SHK_DOCUMENT_TENANT)
		return false;
	before = shk_documents_object_find(current, change->kind, change->name);
	return has_more_quota(&before->tenant, &change->document->tenant) ||
	       has_more_budget(&before->tenant.budget, &change->document->tenant.budget) ||
	       shk_fair_share_weight_micro(&change->document->tenant) >
		   shk_fair_share_weight_micro(&before->tenant);
}

const char *shk_changes_raised(const struct shk_changes *changes,
			       const struct shk_documents_object *current)
{
	for (size_t i = 0; i < changes->n; i++) {
		if (raises(&changes->items[i], current))
			return changes->items[i].name;
	}
	return NULL;
}
