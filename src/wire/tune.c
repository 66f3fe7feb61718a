/* tune.c - the edits of a tenant that are left to whoever leads it. */
#include "shikiri/wire/edit.h"

#include <string.h>

#include "document.h"

/* The unit stays limited in the same way. */
static bool is_lower(const struct shk_quota_entry *before, const struct shk_quota_entry *after)
{
	return strcmp(before->unit, after->unit) == 0 &&
	       before->has_guaranteed == after->has_guaranteed &&
	       after->guaranteed <= before->guaranteed && after->lendable <= before->lendable &&
	       (before->unlimited || (!after->unlimited && after->ceiling <= before->ceiling));
}

static bool has_lower_quota(const struct shk_tenant *before, const struct shk_tenant *after)
{
	if (before->n_quota != after->n_quota)
		return false;
	for (size_t i = 0; i < before->n_quota; i++) {
		if (!is_lower(&before->quota[i], &after->quota[i]))
			return false;
	}
	return true;
}

/* With what may be changed as it was, nothing else may have changed: of fields that come to a
 * tenant later, too. */
static bool is_else_equal(const struct shk_document *before, const struct shk_document *after)
{
	struct shk_document rest = *after;
	struct shk_buf text = {0};
	struct shk_json json;
	bool is_equal;

	rest.tenant.display_name = before->tenant.display_name;
	rest.tenant.members = before->tenant.members;
	rest.tenant.quota = before->tenant.quota;
	rest.tenant.n_quota = before->tenant.n_quota;
	rest.tenant.subtenants.defaults = before->tenant.subtenants.defaults;
	rest.tenant.subtenants.overrides = before->tenant.subtenants.overrides;
	rest.tenant.subtenants.n_overrides = before->tenant.subtenants.n_overrides;
	shk_json_begin(&json, &text);
	shk_document_encode(&rest, &json);
	is_equal = strcmp(text.data, before->canonical) == 0;
	shk_buf_fini(&text);
	return is_equal;
}

bool shk_edit_only_tunes(const struct shk_document *before, const struct shk_document *after)
{
	return before->kind == SHK_DOCUMENT_TENANT && after->kind == SHK_DOCUMENT_TENANT &&
	       has_lower_quota(&before->tenant, &after->tenant) && is_else_equal(before, after);
}
