#include "shikiri/ledger/peek.h"

#include <stdio.h>

#include "ledger_priv.h"

static enum shk_status read_meta(struct shk_ledger *ledger, const char *path, int64_t *ret_schema,
				 struct shk_error *err)
{
	struct shk_stmt *row = NULL;
	enum shk_status status = ledger->backend->peek(ledger, path, err);

	if (!status)
		status = shk_ledger_sql_prepare_one(ledger, SHK_SQL_META, SHK_STMT_DIRECT, err);
	if (!status)
		status = shk_ledger_sql_first(ledger, SHK_SQL_META, NULL, 0, &row, err);
	if (status)
		return status;
	if (!row)
		return shk_error_set(err, SHK_E_CORRUPT, "has no cluster id");
	(void)snprintf(ledger->cluster_id, sizeof ledger->cluster_id, "%s",
		       shk_ledger_sql_column(row, 0));
	*ret_schema = shk_column_int(row, 1);
	shk_ledger_sql_end(row);
	return SHK_OK;
}

enum shk_status shk_ledger_peek_open(const char *path, struct shk_ledger **ret_ledger,
				     struct shk_error *err)
{
	/* These tables are the same in every schema that has them. */
	static const struct {
		enum shk_sql id;
		int since;
	} reads[] = {{SHK_SQL_APPLIED_GET, 1},
#define X(symbol, kind, table, schema, ...) {SHK_SQL_##symbol##_SCAN, schema},
		     SHK_DOCUMENT_KINDS(X)
#undef X
	};
	const struct shk_ledger_options options = {.path = path};
	struct shk_ledger *ledger = shk_ledger_new(&options, &shk_ledger_schema);
	int64_t schema = 0;
	enum shk_status status = read_meta(ledger, path, &schema, err);

	for (size_t i = 0; !status && i < sizeof reads / sizeof reads[0]; i++) {
		if (reads[i].since == 1 || reads[i].since <= schema)
			status =
			    shk_ledger_sql_prepare_one(ledger, reads[i].id, SHK_STMT_DIRECT, err);
	}
	if (status)
		shk_ledger_peek_close(ledger);
	else
		*ret_ledger = ledger;
	return status;
}

void shk_ledger_peek_close(struct shk_ledger *ledger)
{
	shk_ledger_free(ledger);
}

enum shk_status shk_ledger_peek_id(const char *path, char *ret_id, size_t size,
				   struct shk_error *err)
{
	const struct shk_ledger_options options = {.path = path};
	struct shk_ledger *ledger = shk_ledger_new(&options, &shk_ledger_schema);
	int64_t schema;
	enum shk_status status = read_meta(ledger, path, &schema, err);

	if (!status)
		(void)snprintf(ret_id, size, "%s", ledger->cluster_id);
	shk_ledger_free(ledger);
	return status;
}
