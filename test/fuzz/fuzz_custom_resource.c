/* fuzz_custom_resource.c - any bytes as a custom resource. It has a document or a fault, and the
 * status that shikirid writes for it is read back unchanged, or it would be written for ever. */
#include "fuzz.h"

#include <string.h>

#include "shikiri/wire/custom_resource.h"
#include "shikiri/wire/documents.h"

static void check_document(const char *canonical, struct shk_arena *arena)
{
	const struct shk_document *documents;
	struct shk_error err;
	size_t n;
	enum shk_status status =
	    shk_documents_decode(shk_sv(canonical), arena, &documents, &n, &err);

	expect(status == SHK_OK || status == SHK_E_LIMIT);
	expect(status || (n == 1 && strcmp(documents[0].canonical, canonical) == 0));
}

static void check_status(const struct shk_custom_resource *resource, struct shk_arena *arena)
{
	struct shk_custom_status status = resource->status;
	struct shk_custom_resource again;
	struct shk_error err;
	const char *patch;
	const char *object;

	status.message = resource->fault;
	patch = shk_custom_status_patch(&status, "u", arena);
	object = shk_arena_printf(arena, "{\"metadata\":{\"name\":\"n\",%s",
				  patch + strlen("{\"metadata\":{"));
	expect(shk_custom_resource_decode(shk_sv(object), arena, &again, &err) == SHK_OK);
	expect(strcmp(shk_custom_status_patch(&again.status, "u", arena), patch) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct shk_custom_resource resource;
	struct shk_arena arena = {0};
	struct shk_error err;
	enum shk_status status =
	    shk_custom_resource_decode(input(data, size), &arena, &resource, &err);

	if (status) {
		expect_reason(status, &err);
	} else {
		resource = shk_custom_resource_copy(&resource, &arena);
		expect(resource.name && resource.uid && !resource.canonical != !resource.fault);
		if (resource.canonical)
			check_document(resource.canonical, &arena);
		check_status(&resource, &arena);
	}
	shk_arena_fini(&arena);
	return 0;
}
