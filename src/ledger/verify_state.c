/* verify_state.c - the sum over live rows, taken in slices while rows change. */
#include "verify_priv.h"

#include <string.h>

/* What the journal must say of a row that lives now. */
struct words {
	int64_t seq;
	const char *kind;
	const char *object;
	const struct shk_buf *body;
	bool whole; /* else body is how it begins */
};

static bool row_says(struct shk_stmt *row, const struct words *words)
{
	const char *said = shk_ledger_sql_column(row, SHK_JOURNAL_BODY);

	return strcmp(shk_ledger_sql_column(row, SHK_JOURNAL_KIND), words->kind) == 0 &&
	       strcmp(shk_ledger_sql_column(row, SHK_JOURNAL_OBJECT), words->object) == 0 &&
	       strncmp(said, words->body->data, words->body->len) == 0 &&
	       (!words->whole || said[words->body->len] == '\0');
}

static enum shk_status compare_words(struct shk_ledger_verify *verify, const struct words *words,
				     const char *what, struct shk_error *err)
{
	struct shk_stmt *row = NULL;
	enum shk_status status;

	/* What was folded can't be compared; the state hash stands for it. */
	if (words->seq <= (int64_t)verify->ledger->head.folded.seq)
		return SHK_OK;
	status = shk_ledger_sql_first(verify->ledger, SHK_SQL_JOURNAL_GET,
				      SHK_SQL_VALUES(shk_sql_int(words->seq)), &row, err);

	if (status != SHK_OK)
		return status;
	if (!row || !row_says(row, words))
		shk_ledger_verify_finding(verify, "%s%s does not match journal row %lld", what,
					  words->object, (long long)words->seq);
	if (row)
		shk_ledger_sql_end(row);
	return SHK_OK;
}

static enum shk_status compare_document(struct shk_ledger_verify *verify, const char *kind,
					struct shk_stmt *stmt, struct shk_error *err)
{
	const struct words words = {
	    .seq = shk_column_int(stmt, 2),
	    .kind = "document-put",
	    .object = shk_arena_printf(&verify->row, "%s/%s", kind, shk_ledger_sql_column(stmt, 0)),
	    .body = &verify->text,
	    .whole = true,
	};

	shk_ledger_verify_text(&verify->text, shk_ledger_sql_column(stmt, 4));
	return compare_words(verify, &words, "", err);
}

/* A row that can't be read is a finding, not an end. */
static enum shk_status compare_alloc(struct shk_ledger_verify *verify, struct shk_stmt *stmt,
				     struct shk_error *err)
{
	struct words words = {.seq = shk_ledger_alloc_told(stmt), .body = &verify->text};
	struct shk_alloc alloc;

	if (shk_ledger_alloc_read(stmt, &verify->row, &alloc, err) != SHK_OK) {
		shk_ledger_verify_finding(verify, "%s", err->text);
		return SHK_OK;
	}
	words.kind = words.seq == (int64_t)alloc.seq ? "alloc-add" : "alloc-class";
	words.object = alloc.uid;
	shk_ledger_alloc_text(&verify->text, &alloc);
	return compare_words(verify, &words, "allocation ", err);
}

static enum shk_status scan_row(struct shk_ledger_verify *verify, struct shk_stmt *stmt,
				struct shk_error *err)
{
	const struct shk_ledger_state_table *table = &shk_ledger_state_tables[verify->table];
	uint8_t digest[SHK_SHA256_SIZE];

	shk_ledger_row_hash(&verify->bytes, table->name, stmt, digest);
	shk_ledger_sum(verify->sum, digest, 1);
	for (size_t i = 0; i < table->n_keys; i++)
		shk_ledger_verify_text(&verify->keys[i], shk_ledger_sql_column(stmt, (int)i));
	verify->report.allocations += verify->table == SHK_STATE_ALLOCATIONS;
	if (!verify->compare)
		return SHK_OK;
	shk_arena_reset(&verify->row);
	if (table->kind)
		return compare_document(verify, table->kind, stmt, err);
	return verify->table == SHK_STATE_ALLOCATIONS ? compare_alloc(verify, stmt, err) : SHK_OK;
}

static enum shk_status prefetch_row(void *context, struct shk_stmt *stmt, struct shk_error *)
{
	struct shk_ledger_verify *verify = context;
	int64_t seq = 0;

	if (shk_ledger_state_tables[verify->table].kind)
		seq = shk_column_int(stmt, 2);
	else if (verify->table == SHK_STATE_ALLOCATIONS)
		seq = shk_ledger_alloc_told(stmt);
	if (seq > (int64_t)verify->ledger->head.folded.seq)
		shk_ledger_sql_prefetch(verify->ledger, SHK_SQL_JOURNAL_GET,
					SHK_SQL_VALUES(shk_sql_int(seq)));
	return SHK_OK;
}

static void next_table(struct shk_ledger_verify *verify)
{
	verify->table++;
	for (size_t i = 0; i < SHK_STATE_KEYS; i++)
		shk_ledger_verify_text(&verify->keys[i], "");
	if (verify->table == SHK_STATE_COUNT)
		verify->phase = SHK_PHASE_SUMS;
}

enum shk_status shk_ledger_verify_state(struct shk_ledger_verify *verify, size_t *budget,
					struct shk_error *err)
{
	const struct shk_ledger_state_table *table = &shk_ledger_state_tables[verify->table];
	struct shk_sql_value values[SHK_STATE_KEYS + 1];
	struct shk_stmt *stmt = NULL;
	bool row = true;
	enum shk_status status;

	for (size_t i = 0; i < table->n_keys; i++) {
		shk_ledger_verify_text(&verify->from[i], verify->keys[i].data);
		values[i] = shk_sql_text(verify->from[i].data);
	}
	values[table->n_keys] = shk_sql_int((int64_t)*budget);
	status = shk_ledger_sql_start(verify->ledger, table->scan, values, table->n_keys + 1, &stmt,
				      err);
	if (status == SHK_OK && verify->compare)
		status = shk_ledger_sql_preview(verify->ledger, stmt, prefetch_row, verify, err);
	while (status == SHK_OK && *budget > 0) {
		status = shk_ledger_sql_next(verify->ledger, stmt, &row, err);
		if (status != SHK_OK)
			return status;
		if (!row)
			break;
		status = scan_row(verify, stmt, err);
		--*budget;
	}
	if (stmt)
		shk_ledger_sql_end(stmt);
	if (status == SHK_OK && !row)
		next_table(verify);
	return status;
}

/* Was the row's place passed already? Keys compare as the database compares them. */
static bool passed(const struct shk_ledger_verify *verify, enum shk_state_table table,
		   struct shk_stmt *stmt)
{
	if (verify->phase != SHK_PHASE_STATE && verify->phase != SHK_PHASE_SUMS)
		return false;
	if ((size_t)table != verify->table)
		return (size_t)table < verify->table;
	for (size_t i = 0; i < shk_ledger_state_tables[table].n_keys; i++) {
		int order = strcmp(shk_ledger_sql_column(stmt, (int)i), verify->keys[i].data);

		if (order != 0)
			return order < 0;
	}
	return true;
}

void shk_ledger_verify_saw(struct shk_ledger *ledger, enum shk_state_table table,
			   struct shk_stmt *stmt, const uint8_t digest[SHK_SHA256_SIZE], int sign)
{
	for (struct shk_ledger_verify *verify = ledger->verify; verify; verify = verify->next) {
		if (!passed(verify, table, stmt))
			continue;
		shk_ledger_sum(verify->sum, digest, sign);
		if (table == SHK_STATE_ALLOCATIONS)
			verify->report.allocations += (uint64_t)(int64_t)sign;
	}
}

void shk_ledger_verify_rolled_back(struct shk_ledger *ledger)
{
	/* What was seen of the batch can't be taken back one by one. */
	for (struct shk_ledger_verify *verify = ledger->verify; verify; verify = verify->next) {
		if (verify->phase == SHK_PHASE_STATE || verify->phase == SHK_PHASE_SUMS)
			shk_ledger_verify_tables(verify);
	}
}
