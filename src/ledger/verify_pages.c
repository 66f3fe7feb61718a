/* verify_pages.c - reads the tables and indexes of a SQLite file that no other phase walks through.
 *
 * Nothing vouches for their content, but SQLite reports a damaged page when it reads one. */
#include "verify_priv.h"

static const struct {
	const char *source;
	const char *condition; /* of a partial index */
	const char *key;       /* the first column */
} trees[] = {
    {"accounts NOT INDEXED", "1", "id"},
    {"accounts INDEXED BY sqlite_autoindex_accounts_1", "1", "tenant"},
    {"totals INDEXED BY sqlite_autoindex_totals_1", "1", "day"},
    {"edit_bytes", "1", "hour"},
    {"gaps", "1", "to_s"},
    {"journal INDEXED BY journal_checkpoints", "kind = 'checkpoint'", "seq"},
    {"uses INDEXED BY uses_ended", "end_reason IS NOT NULL", "pod"},
    {"gpu_activity NOT INDEXED", "1", "id"},
    {"gpu_activity INDEXED BY gpu_activity_day", "1", "day"},
    {"gpu_activity INDEXED BY sqlite_autoindex_gpu_activity_1", "1", "day"},
};

/* Reads the next entries, and all others with the last one's key. *ret_key is that key as an SQL
 * literal, or "NULL" at the end. */
static enum shk_status read_entries(struct shk_ledger_verify *verify, const char **ret_key,
				    struct shk_error *err)
{
	struct shk_arena *arena = &verify->row;
	const char *key = trees[verify->tree].key;
	const char *select =
	    shk_arena_printf(arena, "SELECT %s AS k FROM %s WHERE %s", key,
			     trees[verify->tree].source, trees[verify->tree].condition);
	const char *after = verify->tree_key.len > 0
				? shk_arena_printf(arena, "AND k > %s", verify->tree_key.data)
				: "";
	const char *next = shk_arena_printf(
	    arena, "SELECT quote(max(k)) FROM (%s %s ORDER BY k LIMIT 250)", select, after);
	int64_t n = 0;

	if (shk_ledger_sql_query(verify->ledger->db, next, arena, ret_key, err))
		return err->status;
	return shk_ledger_sql_number(
	    verify->ledger->db,
	    shk_arena_printf(arena, "SELECT count(*) FROM (%s AND k = %s)", select, *ret_key), &n,
	    err);
}

enum shk_status shk_ledger_verify_pages(struct shk_ledger_verify *verify, struct shk_error *err)
{
	const char *key = "";
	enum shk_status status = read_entries(verify, &key, err);

	if (status == SHK_E_CORRUPT)
		shk_ledger_verify_finding(verify, "cannot read %s: %s", trees[verify->tree].source,
					  err->text);
	else if (status)
		return status;
	if (status || shk_str_equals(key, "NULL")) {
		key = "";
		verify->tree++;
	}
	shk_ledger_verify_text(&verify->tree_key, key);
	shk_arena_reset(&verify->row);
	if (verify->tree == sizeof trees / sizeof trees[0])
		verify->phase = SHK_PHASE_CHAIN;
	return SHK_OK;
}
