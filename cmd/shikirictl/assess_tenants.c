/* assess_tenants.c - Tenant documents that guarantee each namespace its current GPU usage. */
#include "assess.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/request.h"

struct usage {
	const char *namespace_;
	int64_t parts;
};

bool cli_assess_lacks_tenant(const struct cli_assessment *a, const char *namespace_)
{
	const struct shk_identity identity =
	    shk_tenancy_identify(a->view->tenancy, a->view->policy, namespace_, "", a->arena);

	return !identity.tenant && !identity.infrastructure;
}

/* Pending and finished pods count too: without a tenant, their successors would stay Pending. */
static size_t collect(const struct cli_assessment *a, struct usage *rows)
{
	struct shk_map index;

	shk_map_init(&index, a->arena, 0);
	for (size_t i = 0; i < a->cluster.n_pods; i++) {
		const struct shk_pod *pod = &a->cluster.pods[i];

		if (shk_pod_is_managed(pod, a->view) &&
		    cli_assess_lacks_tenant(a, pod->namespace_) &&
		    shk_map_add(&index, pod->namespace_, (uint32_t)index.n))
			rows[index.n - 1].namespace_ = pod->namespace_;
	}
	for (size_t i = 0; i < a->view->n_nodes; i++) {
		for (size_t j = 0; j < a->view->nodes[i]->n_residents; j++) {
			const struct shk_alloc *alloc = a->view->nodes[i]->residents[j].alloc;
			uint32_t at = 0;

			if (shk_map_find(&index, alloc->namespace_, &at))
				rows[at].parts = shk_add_saturated(
				    rows[at].parts, alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS]);
		}
	}
	return index.n;
}

/* To three decimals. Rounding down would turn a running pod into a borrower. */
static int64_t round_up(int64_t parts)
{
	int64_t fraction = parts % SHK_PARTS;
	int64_t thousandths = (fraction * 1000 + SHK_PARTS - 1) / SHK_PARTS;

	return shk_add_saturated(parts - fraction, thousandths * SHK_PARTS / 1000);
}

static void put_tenant(struct shk_json *json, const struct usage *usage)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "shikiri.dev/v1");
	shk_json_string(json, "kind", "Tenant");
	shk_json_object(json, "metadata");
	shk_json_string(json, "name", usage->namespace_);
	shk_json_object_end(json);
	shk_json_object(json, "spec");
	shk_json_array(json, "namespaces");
	shk_json_string(json, NULL, usage->namespace_);
	shk_json_array_end(json);
	shk_json_object(json, "quota");
	shk_json_object(json, shk_unit_names[SHK_UNIT_GPU_EQUIVALENTS]);
	shk_json_parts(json, "guaranteed", round_up(usage->parts));
	shk_json_parts(json, "lendable", round_up(usage->parts));
	shk_json_string(json, "ceiling", "unlimited");
	shk_json_object_end(json);
	shk_json_object_end(json);
	shk_json_object_end(json);
	shk_json_object_end(json);
}

static int by_namespace(const void *a, const void *b)
{
	return strcmp(((const struct usage *)a)->namespace_, ((const struct usage *)b)->namespace_);
}

void cli_assess_tenants(struct cli_assessment *a)
{
	struct usage *rows = SHK_NEW_ARRAY(a->arena, a->cluster.n_pods, struct usage);
	size_t n = collect(a, rows);

	shk_sort(rows, n, n, sizeof *rows, by_namespace);
	shk_json_object(&a->json, NULL);
	shk_json_string(&a->json, "apiVersion", "v1");
	shk_json_string(&a->json, "kind", "List");
	shk_json_array(&a->json, "items");
	for (size_t i = 0; i < n; i++)
		put_tenant(&a->json, &rows[i]);
	shk_json_array_end(&a->json);
	shk_json_object_end(&a->json);
}
