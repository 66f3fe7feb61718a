/* fuzz_documents.c - any bytes as documents; the canonical form of each decodes to itself. */
#include "fuzz.h"

#include "shikiri/core/document_check.h"
#include "shikiri/wire/manifest_documents.h"

static void expect_stable(const struct shk_document *document, struct shk_arena *arena)
{
	const struct shk_document *again = NULL;
	struct shk_error err;
	size_t n = 0;
	enum shk_status status =
	    shk_documents_decode(shk_sv(document->canonical), arena, &again, &n, &err);

	if (status == SHK_E_LIMIT)
		return; /* escapes may carry it over 1 MiB */
	expect(status == SHK_OK && n == 1);
	expect(again->kind == document->kind);
	expect(strcmp(again->canonical, document->canonical) == 0);
}

static void read_for_kubectl(struct shk_sv text, struct shk_arena *arena)
{
	struct shk_manifest_documents documents = {0};
	struct shk_error err;
	enum shk_status status = shk_manifest_documents_decode(text, arena, &documents, &err);

	if (status)
		expect_reason(status, &err);
	for (size_t i = 0; i < documents.n; i++)
		expect_stable(&documents.items[i], arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct shk_arena arena = {0};
	const struct shk_document *documents = NULL;
	const char *object;
	const char *detail;
	struct shk_documents all;
	struct shk_error err;
	size_t n = 0;
	enum shk_status status =
	    shk_documents_decode(input(data, size), &arena, &documents, &n, &err);

	if (status) {
		expect_reason(status, &err);
		read_for_kubectl(input(data, size), &arena);
		shk_arena_fini(&arena);
		return 0;
	}
	for (size_t i = 0; i < n; i++)
		expect_stable(&documents[i], &arena);
	shk_documents_collect(documents, n, &arena, &all);
	expect(all.n_tenants + all.n_domains + all.n_bands + all.n_node_facts + all.n_grants +
		   all.n_mig_pools + all.n_node_pools ==
	       n);
	(void)shk_documents_conflict(&all, &arena, &object, &detail);
	(void)shk_documents_warnings(&all, &arena);
	shk_arena_fini(&arena);
	return 0;
}
