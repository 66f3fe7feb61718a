/* owners.h - who may change a document: a custom resource, or else the API and the --apply files.
 */
#ifndef SHIKIRI_STATE_OWNERS_H
#define SHIKIRI_STATE_OWNERS_H

#include "shikiri/mirror/edition.h"

/* The UID of the CRD whose resource owns the document, or NULL. Borrowed from the index, which is
 * an edition's owners. */
const char *shk_owners_find(const struct shk_index *owners, enum shk_document_kind kind,
			    const char *name);
/* The resource's annotation shikiri.dev/reason, if a raise that needed a reason came with that of
 * the change before it. NULL once the annotation changes. */
const char *shk_owners_reused_reason(const struct shk_index *owners, enum shk_document_kind kind,
				     const char *name);
/* Whether an --apply file has a document of this name. No resource can own it then. */
bool shk_owners_is_in_file(const struct shk_edition *edition, enum shk_document_kind kind,
			   const char *name);

#endif
