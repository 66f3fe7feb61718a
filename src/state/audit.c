#include "shikiri/state/audit.h"

#include <string.h>

#include "shikiri/wire/json.h"

#define PAGE_BYTES ((size_t)8 << 20) /* its last row may exceed that */

static bool may_be_told(const struct shk_audit_query *query, const char *tenant)
{
	for (size_t i = 0; query->is_narrowed && tenant && i < query->n_tenants; i++) {
		if (strcmp(query->tenants[i], tenant) == 0)
			return true;
	}
	return !query->is_narrowed;
}

static bool is_asked_for(const struct shk_audit_query *query,
			 const struct shk_ledger_audit_row *row)
{
	return row->ts >= query->since_s && may_be_told(query, row->row.tenant) &&
	       (!query->tenant || shk_str_equals(query->tenant, row->row.tenant)) &&
	       (!query->user || shk_str_equals(query->user, row->row.actor));
}

/* Documents and allocations were written as JSON. */
static void put_state(struct shk_json *json, const char *key, const char *text)
{
	if (text && *text)
		shk_json_raw(json, key, text, strlen(text));
	else
		shk_json_null(json, key);
}

static void put_groups(struct shk_json *json, const char *groups)
{
	shk_json_array(json, "groups");
	while (groups && *groups) {
		size_t len = strcspn(groups, "\n");
		struct shk_buf group = {0};

		shk_buf_add(&group, groups, len);
		shk_json_string(json, NULL, group.data);
		shk_buf_fini(&group);
		groups += groups[len] ? len + 1 : len;
	}
	shk_json_array_end(json);
}

static void put_row(const struct shk_ledger_audit_row *row, struct shk_buf *out)
{
	const struct shk_ledger_audit *audit = &row->row;
	size_t kind_len = strcspn(audit->object, "/");
	const char *name = audit->object + kind_len;
	struct shk_buf kind = {0};
	struct shk_json json;

	shk_buf_puts(out, out->len > 0 ? "," : "");
	shk_buf_puts(&kind, "");
	shk_buf_add(&kind, audit->object, kind_len);
	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_int(&json, "seq", (int64_t)row->seq);
	shk_json_time(&json, "at", row->ts);
	shk_json_string(&json, "user", audit->actor);
	put_groups(&json, audit->groups);
	shk_json_string(&json, "how", audit->how ? audit->how : "");
	shk_json_string(&json, "address", audit->source);
	shk_json_string(&json, "verb", audit->verb);
	shk_json_string(&json, "kind", kind.data);
	shk_json_string(&json, "name", *name ? name + 1 : "");
	shk_json_string(&json, "tenant", audit->tenant ? audit->tenant : "");
	shk_json_string(&json, "reason", audit->reason ? audit->reason : "");
	shk_json_string(&json, "requestId", audit->request_id ? audit->request_id : "");
	put_state(&json, "before", audit->before);
	put_state(&json, "after", audit->after);
	shk_json_object_end(&json);
	shk_buf_fini(&kind);
}

bool shk_audit_write(struct shk_audit_query *query, const struct shk_ledger_audit_row *rows,
		     size_t n, struct shk_buf *out)
{
	for (size_t i = 0; i < n; i++) {
		bool is_wanted = is_asked_for(query, &rows[i]);

		if (is_wanted && (query->room == 0 || out->len >= PAGE_BYTES)) {
			query->is_full = true;
			return false;
		}
		query->before = rows[i].seq;
		if (!is_wanted)
			continue;
		put_row(&rows[i], out);
		query->room--;
	}
	return true;
}
