/* fuzz_pod.c - any bytes as a Pod; and what a reader of answers leaves of it says the same. */
#include "fuzz.h"

#include "shikiri/core/pod_group.h"
#include "shikiri/core/request.h"
#include "shikiri/wire/cluster.h"
#include "shikiri/wire/watch.h"

static void check_needs(const struct shk_pod *pod)
{
	expect(pod->n_needs <= SHK_NEEDS_MAX);
	for (size_t i = 0; i < pod->n_needs; i++) {
		const struct shk_need *need = &pod->needs[i];

		expect(i == 0 || strcmp(pod->needs[i - 1].resource, need->resource) < 0);
		expect(need->count > 0 || need->fault);
		expect(need->in_container >= 0);
		expect(need->is_meant || need->count == 0);
	}
}

static void expect_same_placement(const struct shk_pod *a, const struct shk_pod *b)
{
	expect(shk_labels_are_same(&a->labels, &b->labels));
	expect(shk_str_equals(a->owner.kind, b->owner.kind));
	expect(shk_str_equals(a->owner.name, b->owner.name));
	expect(!a->placement == !b->placement);
	if (!a->placement)
		return;
	expect(a->placement->is_unclear == b->placement->is_unclear);
	expect(a->placement->selector.n == b->placement->selector.n);
	expect(a->placement->n_terms == b->placement->n_terms);
	expect(a->placement->n_tolerations == b->placement->n_tolerations);
}

static void expect_same_needs(const struct shk_pod *a, const struct shk_pod *b)
{
	expect(a->n_needs == b->n_needs && a->load.cpu_milli == b->load.cpu_milli &&
	       a->load.memory_bytes == b->load.memory_bytes);
	for (size_t i = 0; i < a->n_needs; i++)
		expect(strcmp(a->needs[i].resource, b->needs[i].resource) == 0 &&
		       a->needs[i].count == b->needs[i].count &&
		       a->needs[i].in_container == b->needs[i].in_container &&
		       shk_str_equals(a->needs[i].fault, b->needs[i].fault));
}

static void expect_same_group(const struct shk_pod_group *a, const struct shk_pod_group *b)
{
	expect(!a == !b);
	if (!a)
		return;
	expect(a->fault || a->key[0] != '\0');
	expect(a->size >= 0 && a->size == b->size && a->inferred_from == b->inferred_from);
	expect(a->size <= SHK_GROUP_SIZE_MAX ||
	       (a->inferred_from && a->size == SHK_GROUP_SIZE_INFERRED));
	expect(strcmp(a->key, b->key) == 0 && strcmp(a->name, b->name) == 0);
	expect(shk_str_equals(a->topology, b->topology) && shk_str_equals(a->fault, b->fault));
}

static void expect_same_pod(const struct shk_pod *a, const struct shk_pod *b)
{
	expect(shk_str_equals(a->uid, b->uid) && shk_str_equals(a->name, b->name));
	expect(shk_str_equals(a->namespace_, b->namespace_));
	expect(shk_str_equals(a->node_name, b->node_name) && a->phase == b->phase);
	expect(a->isolation == b->isolation && a->accept_shared == b->accept_shared);
	expect(a->has_volumes == b->has_volumes && a->gated == b->gated);
	expect_same_needs(a, b);
	expect_same_group(a->group, b->group);
	expect(shk_str_equals(a->key_warning, b->key_warning));
	expect_same_placement(a, b);
}

static void check_sifted(struct shk_sv text, const struct shk_pod *pod, struct shk_arena *arena)
{
	struct shk_answer_reader *reader = shk_answer_reader_new(&shk_pod_shape);
	struct shk_pod sifted;
	struct shk_error err;

	shk_answer_reader_feed(reader, text);
	expect(shk_pod_decode(shk_answer_reader_text(reader), arena, &sifted, &err) == SHK_OK);
	expect_same_pod(pod, &sifted);
	shk_answer_reader_free(reader);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct shk_policy policy;
	const struct shk_view view = {.policy = &policy};
	struct shk_arena arena = {0};
	struct shk_claim claim;
	struct shk_pod pod;
	struct shk_error err;
	enum shk_status status = shk_pod_decode(input(data, size), &arena, &pod, &err);

	if (status) {
		expect_reason(status, &err);
		shk_arena_fini(&arena);
		return 0;
	}
	expect(pod.name != NULL);
	expect(pod.grace_s >= 0);
	expect(pod.priority >= INT32_MIN && pod.priority <= INT32_MAX);
	expect(pod.load.cpu_milli >= 0 && pod.load.memory_bytes >= 0);
	check_needs(&pod);
	check_sifted(input(data, size), &pod, &arena);
	shk_policy_default(&policy);
	shk_claim_build(&view, &pod, &arena, &claim);
	shk_arena_fini(&arena);
	return 0;
}
