/* records.c - small tables: applied files, cordons, audit, policy. */
#include "ledger_priv.h"

#include <string.h>

/* --- applied files -------------------------------------------------------------------------- */

static enum shk_status applied_read(struct shk_ledger *ledger, const char *const keys[],
				    char ret_hash[65], struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status = shk_ledger_sql_first(
	    ledger, SHK_SQL_APPLIED_GET,
	    SHK_SQL_VALUES(shk_sql_text(keys[0]), shk_sql_text(keys[1]), shk_sql_text(keys[2])),
	    &stmt, err);

	if (status != SHK_OK)
		return status;
	ret_hash[0] = '\0';
	if (!stmt)
		return SHK_OK;
	(void)sqlite3_snprintf(65, ret_hash, "%s", shk_ledger_sql_column(stmt, 3));
	shk_ledger_sql_end(stmt);
	return SHK_OK;
}

enum shk_status shk_ledger_applied_get(struct shk_ledger *ledger, const char *file,
				       const char *kind, const char *name, char ret_hash[65],
				       struct shk_error *err)
{
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status != SHK_OK)
		return status;
	return applied_read(ledger, SHK_STATE_KEY(file, kind, name), ret_hash, err);
}

static enum shk_status applied_write(struct shk_ledger *ledger,
				     const char *const keys[SHK_STATE_KEYS], const char *hash,
				     struct shk_error *err)
{
	enum shk_status status =
	    shk_ledger_state_count(ledger, SHK_STATE_APPLIED, keys, -1, NULL, err);

	if (status == SHK_OK)
		status =
		    shk_ledger_sql_run(ledger, SHK_SQL_APPLIED_PUT,
				       SHK_SQL_VALUES(shk_sql_text(keys[0]), shk_sql_text(keys[1]),
						      shk_sql_text(keys[2]), shk_sql_text(hash)),
				       err);
	if (status == SHK_OK)
		status = shk_ledger_state_count(ledger, SHK_STATE_APPLIED, keys, 1, NULL, err);
	return status;
}

enum shk_status shk_ledger_applied_put(struct shk_ledger *ledger, const char *file,
				       const char *kind, const char *name, const char *hash,
				       struct shk_error *err)
{
	const char *const *keys = SHK_STATE_KEY(file, kind, name);
	char old[65];
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (status == SHK_OK)
		status = applied_read(ledger, keys, old, err);
	/* cppcheck-suppress uninitvar ; It is read only after a success. */
	if (status != SHK_OK || strcmp(old, hash) == 0)
		return status;
	status = applied_write(ledger, keys, hash, err);
	if (status != SHK_OK)
		return status;
	shk_buf_clear(&ledger->text);
	shk_buf_putc(&ledger->text, '{');
	shk_ledger_json_member(&ledger->text, "file", file);
	shk_ledger_json_member(&ledger->text, "kind", kind);
	shk_ledger_json_member(&ledger->text, "name", name);
	shk_ledger_json_member(&ledger->text, "hash", hash);
	shk_buf_putc(&ledger->text, '}');
	return shk_ledger_journal_add(ledger, "applied", file, ledger->text.data, err);
}

/* --- cordons ------------------------------------------------------------------------------ */

enum shk_status shk_ledger_cordon(struct shk_ledger *ledger, const char *node, bool cordoned,
				  struct shk_error *err)
{
	const char *const *key = SHK_STATE_KEY(node);
	bool was = false;
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (status == SHK_OK && !*node)
		status = shk_error_set(err, SHK_E_INPUT, "a node needs a name");
	/* Counted off first: put back below where nothing changes. */
	if (status == SHK_OK)
		status = shk_ledger_state_count(ledger, SHK_STATE_CORDONS, key, -1, &was, err);
	if (status != SHK_OK)
		return status;
	if (was != cordoned)
		status =
		    shk_ledger_sql_run(ledger, cordoned ? SHK_SQL_CORDON_ADD : SHK_SQL_CORDON_DROP,
				       SHK_SQL_VALUES(shk_sql_text(node)), err);
	if (status == SHK_OK && cordoned)
		status = shk_ledger_state_count(ledger, SHK_STATE_CORDONS, key, 1, NULL, err);
	if (status != SHK_OK || was == cordoned)
		return status;
	return shk_ledger_journal_add(ledger, cordoned ? "cordon" : "uncordon", node, "", err);
}

enum shk_status shk_ledger_cordons(struct shk_ledger *ledger, struct shk_arena *arena,
				   const char *const **ret_nodes, size_t *ret_n,
				   struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	const char **nodes = NULL;
	size_t n = 0;
	size_t cap = 0;
	bool row = true;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_start(
		    ledger, SHK_SQL_CORDON_SCAN,
		    SHK_SQL_VALUES(shk_sql_text(""), shk_sql_int(INT64_MAX)), &stmt, err);
	while (status == SHK_OK && row) {
		status = shk_ledger_sql_next(ledger, stmt, &row, err);
		if (status != SHK_OK || !row)
			break;
		nodes = shk_arena_grow(arena, nodes, n, &cap, sizeof(const char *));
		nodes[n++] = shk_arena_strdup(arena, shk_ledger_sql_column(stmt, 0));
	}
	if (status != SHK_OK)
		return status;
	*ret_nodes = nodes;
	*ret_n = n;
	return SHK_OK;
}

/* --- audit -------------------------------------------------------------------------------- */

static const char *text_or_empty(const char *text)
{
	return text ? text : "";
}

/* Like shk_ledger_row_hash of the stored row, which isn't there yet. */
static void audit_digest(struct shk_ledger *ledger, const struct shk_sql_value *values, size_t n,
			 char ret_hex[SHK_SHA256_HEX])
{
	shk_buf_clear(&ledger->row);
	shk_ledger_row_values(&ledger->row, values, n);
	shk_sha256_hex(ledger->row.data, ledger->row.len, ret_hex);
}

enum shk_status shk_ledger_audit(struct shk_ledger *ledger, const struct shk_ledger_audit *row,
				 struct shk_error *err)
{
	const struct shk_sql_value values[] = {
	    shk_sql_int((int64_t)ledger->head.seq + 1),
	    shk_sql_int(ledger->now_s),
	    shk_sql_text(text_or_empty(row->actor)),
	    shk_sql_text(text_or_empty(row->source)),
	    shk_sql_text(text_or_empty(row->verb)),
	    shk_sql_text(text_or_empty(row->object)),
	    shk_sql_text(row->before),
	    shk_sql_text(row->after),
	    shk_sql_text(row->request_id),
	    shk_sql_text(row->reason),
	    shk_sql_text(row->groups),
	    shk_sql_text(row->how),
	    shk_sql_text(row->tenant),
	};
	size_t n = sizeof(values) / sizeof(values[0]);
	char digest[SHK_SHA256_HEX];
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (status != SHK_OK)
		return status;
	audit_digest(ledger, values, n, digest);
	status = shk_ledger_journal_add(ledger, "audit", text_or_empty(row->object), digest, err);
	if (status != SHK_OK)
		return status;
	return shk_ledger_sql_run(ledger, SHK_SQL_AUDIT_ADD, values, n, err);
}

enum shk_status shk_ledger_audited(struct shk_ledger *ledger, const struct shk_ledger_audit *row,
				   int64_t since_s, bool *ret_known, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_first(
		    ledger, SHK_SQL_AUDIT_KNOWN,
		    SHK_SQL_VALUES(shk_sql_text(row->verb), shk_sql_text(row->object),
				   shk_sql_text(row->reason), shk_sql_int(since_s)),
		    &stmt, err);
	if (status != SHK_OK)
		return status;
	*ret_known = stmt && shk_column_int(stmt, 0) >= since_s;
	if (stmt)
		shk_ledger_sql_end(stmt);
	return SHK_OK;
}

/* --- policy ------------------------------------------------------------------------------- */

static enum shk_status policy_is(struct shk_ledger *ledger, const char *hash, const char *body,
				 bool *ret_same, struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status =
	    shk_ledger_sql_first(ledger, SHK_SQL_POLICY_LAST, NULL, 0, &stmt, err);

	if (status != SHK_OK)
		return status;
	*ret_same = stmt && strcmp(shk_ledger_sql_column(stmt, 1), hash) == 0 &&
		    strcmp(shk_ledger_sql_column(stmt, 2), body) == 0;
	if (stmt)
		shk_ledger_sql_end(stmt);
	return SHK_OK;
}

enum shk_status shk_ledger_policy_last(struct shk_ledger *ledger, struct shk_arena *arena,
				       const char **ret_hash, const char **ret_body,
				       struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status == SHK_OK)
		status = shk_ledger_sql_first(ledger, SHK_SQL_POLICY_LAST, NULL, 0, &stmt, err);
	if (status != SHK_OK)
		return status;
	*ret_hash = stmt ? shk_arena_strdup(arena, shk_ledger_sql_column(stmt, 1)) : NULL;
	*ret_body = stmt ? shk_arena_strdup(arena, shk_ledger_sql_column(stmt, 2)) : NULL;
	if (stmt)
		shk_ledger_sql_end(stmt);
	return SHK_OK;
}

enum shk_status shk_ledger_policy_at(struct shk_ledger *ledger, uint64_t seq,
				     struct shk_arena *arena,
				     struct shk_ledger_revision *ret_revision,
				     struct shk_error *err)
{
	struct shk_stmt *stmt = NULL;
	enum shk_status status = shk_ledger_readable(ledger, err);

	if (status == SHK_OK)
		status =
		    shk_ledger_sql_first(ledger, SHK_SQL_POLICY_AT,
					 SHK_SQL_VALUES(shk_sql_int((int64_t)seq)), &stmt, err);
	if (status != SHK_OK)
		return status;
	*ret_revision = (struct shk_ledger_revision){0};
	if (!stmt)
		return SHK_OK;
	ret_revision->seq = (uint64_t)shk_column_int(stmt, 0);
	ret_revision->body = shk_arena_strdup(arena, shk_ledger_sql_column(stmt, 1));
	shk_ledger_sql_end(stmt);
	return SHK_OK;
}

enum shk_status shk_ledger_policy(struct shk_ledger *ledger, const char *hash, const char *body,
				  struct shk_error *err)
{
	bool same = false;
	enum shk_status status = shk_ledger_writable(ledger, err);

	if (status == SHK_OK)
		status = policy_is(ledger, hash, body, &same, err);
	if (status != SHK_OK || same)
		return status;
	status = shk_ledger_journal_add(ledger, "policy", hash, body, err);
	if (status != SHK_OK)
		return status;
	return shk_ledger_sql_run(ledger, SHK_SQL_POLICY_ADD,
				  SHK_SQL_VALUES(shk_sql_int((int64_t)ledger->head.seq),
						 shk_sql_text(hash), shk_sql_text(body)),
				  err);
}

/* --- what the journal says of these two ------------------------------------------------------- */

struct spoken_of {
	const char *kind; /* of the journal row */
	const char *table;
	enum shk_sql get;
};

static const struct spoken_of spoken_of[] = {
    {"audit", "audit", SHK_SQL_AUDIT_GET},
    {"policy", "policy_revisions", SHK_SQL_POLICY_GET},
};

static bool has_digest(struct shk_ledger *ledger, struct shk_stmt *stmt, int n,
		       struct shk_stmt *row)
{
	char hex[SHK_SHA256_HEX];

	shk_buf_clear(&ledger->row);
	shk_ledger_row_columns(&ledger->row, stmt, n);
	shk_sha256_hex(ledger->row.data, ledger->row.len, hex);
	return strcmp(hex, shk_ledger_sql_column(row, SHK_JOURNAL_BODY)) == 0;
}

/* Release 63e0735 hashed fewer columns. The others are NULL in its rows. */
static bool audit_is_same(struct shk_ledger *ledger, struct shk_stmt *stmt, struct shk_stmt *row)
{
	const int n_legacy = 10;
	int n = shk_column_count(stmt);

	if (has_digest(ledger, stmt, n, row))
		return true;
	for (int i = n_legacy; i < n; i++) {
		if (shk_column_type(stmt, i) != SHK_SQL_NULL)
			return false;
	}
	return has_digest(ledger, stmt, n_legacy, row);
}

static bool policy_is_same(struct shk_stmt *stmt, struct shk_stmt *row)
{
	return strcmp(shk_ledger_sql_column(stmt, 1),
		      shk_ledger_sql_column(row, SHK_JOURNAL_OBJECT)) == 0 &&
	       strcmp(shk_ledger_sql_column(stmt, 2),
		      shk_ledger_sql_column(row, SHK_JOURNAL_BODY)) == 0;
}

void shk_ledger_record_prefetch(struct shk_ledger *ledger, struct shk_stmt *row)
{
	const struct shk_sql_value seq = shk_sql_int(shk_column_int(row, SHK_JOURNAL_SEQ));

	for (size_t i = 0; i < sizeof spoken_of / sizeof spoken_of[0]; i++) {
		if (strcmp(shk_ledger_sql_column(row, SHK_JOURNAL_KIND), spoken_of[i].kind) == 0)
			shk_ledger_sql_prefetch(ledger, spoken_of[i].get, &seq, 1);
	}
}

enum shk_status shk_ledger_record_of(struct shk_ledger *ledger, struct shk_stmt *row,
				     struct shk_ledger_record *ret_record, struct shk_error *err)
{
	const char *kind = shk_ledger_sql_column(row, SHK_JOURNAL_KIND);
	struct shk_ledger_record record = {.table = NULL};
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < sizeof spoken_of / sizeof spoken_of[0]; i++) {
		if (strcmp(kind, spoken_of[i].kind) != 0)
			continue;
		record.table = spoken_of[i].table;
		status = shk_ledger_sql_first(
		    ledger, spoken_of[i].get,
		    SHK_SQL_VALUES(shk_sql_int(shk_column_int(row, SHK_JOURNAL_SEQ))), &record.stmt,
		    err);
	}
	if (status != SHK_OK)
		return status;
	if (record.stmt)
		record.is_same = strcmp(kind, "audit") == 0
				     ? audit_is_same(ledger, record.stmt, row)
				     : policy_is_same(record.stmt, row);
	*ret_record = record;
	return SHK_OK;
}
