/* fuzz_intake.c - any bytes as an object of the cluster, of the kind that the first byte says, on
 * its way from the API server: it is refused, or known at least by its name. */
#include "fuzz.h"

#include "kinds.h"
#include "shikiri/core/request.h"

static void check_storage(const struct shk_storage *object, const char *key)
{
	static const struct shk_pair zone = {"topology.kubernetes.io/zone", "a"};
	const struct shk_node_facts node = {.name = "n", .labels = {&zone, 1}};
	const struct shk_node_terms *const all[] = {object->nodes, object->zones};

	expect(shk_str_ends(key, object->name));
	expect((object->kind == SHK_STORAGE_CLAIM) == (object->namespace_ != NULL));
	expect(!object->is_bound || object->target);
	for (size_t i = 0; i < 2; i++) {
		if (!all[i])
			continue;
		expect(strlen(all[i]->digest) == 64);
		expect(all[i]->n > 0 || !shk_node_terms_match(all[i]->items, 0, &node));
		(void)shk_node_terms_match(all[i]->items, all[i]->n, &node);
	}
}

static void check_fact(const struct shk_fact *fact, const struct intake_object *object)
{
	const struct shk_pod *pod = &fact->pod;

	expect(object->key[0] != '\0');
	switch (fact->kind) {
	case SHK_KUBE_NODES:
		expect(fact->node.name == object->key);
		return;
	case SHK_KUBE_PODS:
		expect(pod->uid == object->key && pod->namespace_ && pod->name);
		expect(pod->n_needs <= SHK_NEEDS_MAX);
		return;
	case SHK_KUBE_NAMESPACES:
		expect(fact->namespace_.name == object->key);
		return;
	case SHK_KUBE_PRIORITY_CLASSES:
		expect(fact->priority_class.name == object->key);
		return;
	case SHK_KUBE_POLICIES:
	case SHK_KUBE_POLICY_BINDINGS:
	case SHK_KUBE_NETWORK_POLICIES:
		expect(fact->door.name == object->key);
		return;
	case SHK_KUBE_BUDGETS:
		expect(fact->budget.name && strchr(object->key, '/'));
		return;
	case SHK_KUBE_POD_GROUPS:
	case SHK_KUBE_COSCHEDULING_GROUPS:
	case SHK_KUBE_VOLCANO_GROUPS:
		expect(fact->native_group.name && fact->native_group.namespace_);
		expect(fact->native_group.min_count >= 0 && strchr(object->key, '/'));
		return;
	case SHK_KUBE_JOBS:
		expect(fact->job.name && fact->job.namespace_ && fact->job.id);
		expect(fact->job.size >= 0 && fact->job.n_set_jobs >= 0 &&
		       strchr(object->key, '/'));
		return;
	case SHK_KUBE_DEVICE_CLASSES:
		expect(fact->device_class.name == object->key && fact->device_class.resource);
		return;
	case SHK_KUBE_SLICES:
		expect(fact->slice.name == object->key && fact->slice.node && fact->slice.driver);
		return;
	case SHK_KUBE_CLAIMS:
		expect(fact->claim.name && strchr(object->key, '/'));
		return;
	case SHK_KUBE_VOLUME_CLAIMS:
	case SHK_KUBE_VOLUMES:
	case SHK_KUBE_STORAGE_CLASSES:
	case SHK_KUBE_CSI_DRIVERS:
		check_storage(&fact->storage, object->key);
		return;
	case SHK_KUBE_KIND_COUNT:
		break;
	}
	abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	enum shk_kube_kind kind = size > 0 ? kind_of(data[0]) : SHK_KUBE_PODS;
	struct shk_answer_reader *reader = shk_answer_reader_new(intake_shape(kind));
	struct shk_facts facts = {.n = 0};
	struct intake_object object;
	struct shk_error err = {.status = SHK_OK};

	shk_answer_reader_feed(reader, input(data + (size > 0), size > 0 ? size - 1 : 0));

	const struct shk_sifted sifted = {.text = shk_answer_reader_text(reader)};

	switch (intake_object(kind, SHK_FACT_PUT, &sifted, &facts, &object, &err)) {
	case INTAKE_BAD:
		expect_reason(err.status, &err);
		break;
	case INTAKE_GOOD:
		check_fact(&facts.items[0], &object);
		break;
	case INTAKE_OTHER:
		break;
	}
	shk_answer_reader_free(reader);
	shk_arena_fini(&facts.arena);
	return 0;
}
