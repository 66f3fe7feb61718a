#include "shikiri/ledger/peek.h"

#include <stdio.h>

#include "ledger_priv.h"

enum shk_status shk_ledger_peek_open(const char *path, struct shk_ledger **ret_ledger,
				     struct shk_error *err)
{
	/* These tables are the same in every schema that has them. */
	static const enum shk_sql reads[] = {
	    SHK_SQL_DOMAIN_SCAN, SHK_SQL_TENANT_SCAN,   SHK_SQL_BAND_SCAN,  SHK_SQL_NODE_FACTS_SCAN,
	    SHK_SQL_GRANT_SCAN,  SHK_SQL_MIG_POOL_SCAN, SHK_SQL_APPLIED_GET};
	const struct shk_ledger_options options = {.path = path};
	struct shk_ledger *ledger = shk_ledger_new(&options, &shk_ledger_schema);
	enum shk_status status = ledger->backend->peek(ledger, path, err);

	for (size_t i = 0; !status && i < sizeof reads / sizeof reads[0]; i++)
		status = shk_ledger_sql_prepare_one(ledger, reads[i], SHK_STMT_DIRECT, err);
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
	struct shk_stmt *row = NULL;
	enum shk_status status = ledger->backend->peek(ledger, path, err);

	if (!status)
		status = shk_ledger_sql_prepare_one(ledger, SHK_SQL_META, SHK_STMT_DIRECT, err);
	if (!status)
		status = shk_ledger_sql_first(ledger, SHK_SQL_META, NULL, 0, &row, err);
	if (!status && !row)
		status = shk_error_set(err, SHK_E_CORRUPT, "has no cluster id");
	if (row) {
		(void)snprintf(ret_id, size, "%s", shk_ledger_sql_column(row, 0));
		shk_ledger_sql_end(row);
	}
	shk_ledger_free(ledger);
	return status;
}
