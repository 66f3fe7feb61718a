/* rowhash.c - rows as canonical bytes, and sums of their digests. */
#include "ledger_priv.h"

#include <assert.h>
#include <string.h>

static void add_tagged(struct shk_buf *row, char tag, uint64_t number)
{
	char bytes[9] = {tag};

	for (int i = 8; i > 0; i--) {
		bytes[i] = (char)(unsigned char)(number & 0xff);
		number >>= 8;
	}
	shk_buf_add(row, bytes, sizeof(bytes));
}

void shk_ledger_row_int(struct shk_buf *row, int64_t number)
{
	add_tagged(row, 'i', (uint64_t)number);
}

void shk_ledger_row_blob(struct shk_buf *row, const void *data, size_t len)
{
	add_tagged(row, 'b', len);
	shk_buf_add(row, data, len);
}

void shk_ledger_row_null(struct shk_buf *row)
{
	add_tagged(row, 'n', 0);
}

static void row_text(struct shk_buf *row, const char *text, size_t len)
{
	add_tagged(row, 't', len);
	shk_buf_add(row, text, len);
}

void shk_ledger_row_text(struct shk_buf *row, const char *text)
{
	row_text(row, text, strlen(text));
}

void shk_ledger_row_values(struct shk_buf *row, const struct shk_sql_value *values, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		assert(values[i].type != SHK_SQL_HASH);
		if (values[i].type == SHK_SQL_INT)
			shk_ledger_row_int(row, values[i].number);
		else if (values[i].type == SHK_SQL_TEXT)
			shk_ledger_row_text(row, values[i].data);
		else
			shk_ledger_row_null(row);
	}
}

void shk_ledger_row_columns(struct shk_buf *row, struct shk_stmt *stmt, int n)
{
	for (int i = 0; i < n; i++) {
		struct shk_sv bytes;

		switch (shk_column_type(stmt, i)) {
		case SHK_SQL_INT:
			shk_ledger_row_int(row, shk_column_int(stmt, i));
			break;
		case SHK_SQL_TEXT:
			bytes = shk_column_bytes(stmt, i);
			row_text(row, bytes.data, bytes.len);
			break;
		case SHK_SQL_HASH:
			bytes = shk_column_bytes(stmt, i);
			shk_ledger_row_blob(row, bytes.data, bytes.len);
			break;
		case SHK_SQL_NULL:
			shk_ledger_row_null(row);
			break;
		}
	}
}

/* A row hashes as it did before migrations added its last columns, while they are NULL. */
static int hashed_columns(const char *table, struct shk_stmt *stmt)
{
	enum { COL_NODE_POOL = 24, COL_REUSED_REASON = 2, COL_UNPRICED = 15 };
	int n = shk_column_count(stmt);
	int n_original = n;

	if (strcmp(table, "allocations") == 0)
		n_original = COL_NODE_POOL;
	if (strcmp(table, "owners") == 0)
		n_original = COL_REUSED_REASON;
	if (strcmp(table, "totals") == 0)
		n_original = COL_UNPRICED;
	while (n > n_original && shk_column_type(stmt, n - 1) == SHK_SQL_NULL)
		n--;
	return n;
}

void shk_ledger_row_hash(struct shk_buf *scratch, const char *table, struct shk_stmt *stmt,
			 uint8_t ret_digest[SHK_SHA256_SIZE])
{
	shk_buf_clear(scratch);
	shk_ledger_row_text(scratch, table);
	shk_ledger_row_columns(scratch, stmt, hashed_columns(table, stmt));
	shk_sha256(scratch->data, scratch->len, NULL, 0, ret_digest);
}

void shk_ledger_sum(uint8_t sum[SHK_SHA256_SIZE], const uint8_t digest[SHK_SHA256_SIZE], int sign)
{
	int carry = 0;

	assert(sign == 1 || sign == -1);
	for (int i = SHK_SHA256_SIZE - 1; i >= 0; i--) {
		int digit = sum[i] + sign * digest[i] + carry;

		sum[i] = (uint8_t)(digit & 0xff);
		carry = digit < 0 ? -1 : digit > 0xff;
	}
}

void shk_ledger_json_string(struct shk_buf *out, const char *text)
{
	shk_buf_putc(out, '"');
	for (; *text; text++) {
		if (*text == '"' || *text == '\\')
			shk_buf_putc(out, '\\');
		if ((unsigned char)*text < 0x20)
			shk_buf_printf(out, "\\u%04x", (unsigned)*text);
		else
			shk_buf_putc(out, *text);
	}
	shk_buf_putc(out, '"');
}

void shk_ledger_json_member(struct shk_buf *out, const char *key, const char *text)
{
	if (out->len > 0 && out->data[out->len - 1] != '{')
		shk_buf_putc(out, ',');
	shk_ledger_json_string(out, key);
	shk_buf_putc(out, ':');
	shk_ledger_json_string(out, text);
}
