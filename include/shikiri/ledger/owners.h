/* owners.h - the documents that a custom resource owns. */
#ifndef SHIKIRI_LEDGER_OWNERS_H
#define SHIKIRI_LEDGER_OWNERS_H

#include "shikiri/ledger/ledger.h"

struct shk_ledger_owner {
	const char *document;      /* "Tenant/vision" */
	const char *crd_uid;       /* of the CustomResourceDefinition that served the resource */
	const char *reused_reason; /* see shk_owners_reused_reason; or NULL */
};

/* Replaces the document's row, or deletes it if crd_uid is NULL. */
enum shk_status shk_ledger_owner_put(struct shk_ledger *ledger, const struct shk_ledger_owner *row,
				     struct shk_error *err) SHK_MUST_CHECK;
/* The row is valid during the call of visit. */
enum shk_status shk_ledger_owners(struct shk_ledger *ledger,
				  void (*visit)(void *context, const struct shk_ledger_owner *row),
				  void *context, struct shk_error *err) SHK_MUST_CHECK;

#endif
