/* document_check.h - finds valid documents that may not do what their author meant. Pure. */
#ifndef SHIKIRI_CORE_DOCUMENT_CHECK_H
#define SHIKIRI_CORE_DOCUMENT_CHECK_H

#include "shikiri/core/warnings.h"

/* The warnings that need no cluster, such as a trust domain without a document. Each starts with
 * "Kind/name: ". */
struct shk_warnings shk_documents_warnings(const struct shk_documents *documents,
					   struct shk_arena *arena);

bool shk_tenant_lends(const struct shk_tenant *tenant);

#endif
