/* manifest_documents.h - shikiri's documents in a file that is meant for kubectl. */
#ifndef SHIKIRI_WIRE_MANIFEST_DOCUMENTS_H
#define SHIKIRI_WIRE_MANIFEST_DOCUMENTS_H

#include "shikiri/wire/documents.h"

struct shk_manifest_documents {
	const struct shk_document *items;
	size_t n;
	size_t n_skipped; /* objects of other API groups */
};

/* Unlike shk_documents_decode, this reads kubectl's YAML, skips the objects of other API groups,
 * and ignores metadata.namespace, as the API server does. */
enum shk_status shk_manifest_documents_decode(struct shk_sv text, struct shk_arena *arena,
					      struct shk_manifest_documents *ret_documents,
					      struct shk_error *err) SHK_MUST_CHECK;

#endif
