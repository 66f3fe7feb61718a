/* peek.h - reads the documents of a ledger that a running daemon may hold. */
#ifndef SHIKIRI_LEDGER_PEEK_H
#define SHIKIRI_LEDGER_PEEK_H

#include "shikiri/ledger/ledger.h"

/* Takes no lock and writes nothing, so a concurrent checkpoint can make a read fail. The handle is
 * for shk_ledger_documents and shk_ledger_applied_get only. NOT_FOUND: there is no ledger yet.
 * Never call it in the process that holds the ledger: closing a file drops its POSIX locks. */
enum shk_status shk_ledger_peek_open(const char *path, struct shk_ledger **ret_ledger,
				     struct shk_error *err) SHK_MUST_CHECK;
void shk_ledger_peek_close(struct shk_ledger *ledger); /* accepts NULL */

/* The shk_ledger_cluster_id of the ledger at path, read in the same way. */
enum shk_status shk_ledger_peek_id(const char *path, char *ret_id, size_t size,
				   struct shk_error *err) SHK_MUST_CHECK;

#endif
