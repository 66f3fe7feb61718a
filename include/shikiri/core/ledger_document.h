/* ledger_document.h - a stored document, as it passes from the ledger to the mirror. */
#ifndef SHIKIRI_CORE_LEDGER_DOCUMENT_H
#define SHIKIRI_CORE_LEDGER_DOCUMENT_H

#include <stdint.h>

/* One document as stored. body is its canonical JSON; kind its Kubernetes kind. Derived tables
 * (namespaces: one tenant each; quotas) are kept beside it as a second wall and for readers. */
struct shk_ledger_document {
	const char *kind;
	const char *name;
	const char *body;
	const char *uid;           /* made with the document */
	uint64_t resource_version; /* journal sequence of its last change */
	int64_t created_s;
};

#endif
