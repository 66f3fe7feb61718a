#include "../state/fixture.h"
#include "shikiri/mirror/object.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/mirror/words.h"
#include "shikiri/wire/cluster.h"

static const char text[] =
    "{\"metadata\":{\"name\":\"p\",\"namespace\":\"v\",\"uid\":\"u\",\"labels\":{\"app\":\"llm\"}},"
    "\"spec\":{\"schedulingGroup\":{\"podGroupName\":\"g\"},"
    "\"nodeSelector\":{\"pool\":\"a100\"},\"tolerations\":[{\"key\":\"gpu\"}],"
    "\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{"
    "\"nodeSelectorTerms\":[{\"matchExpressions\":[{\"key\":\"rack\",\"operator\":\"In\","
    "\"values\":[\"r1\",\"r2\"]}],\"matchFields\":[{\"key\":\"metadata.name\","
    "\"operator\":\"In\",\"values\":[\"n1\"]}]}]}}},"
    "\"containers\":[{\"resources\":{\"limits\":{\"nvidia.com/gpu\":1}}}]},"
    "\"status\":{\"nominatedNodeName\":\"n1\"}}";

/* What it was copied from is overwritten before it goes. */
static struct shk_pod_object *copy_of_text(void)
{
	struct shk_arena arena = {0};
	struct shk_pod_object *copy;
	struct shk_error err;
	struct shk_pod pod;

	assert_int_equal(shk_pod_decode(shk_sv(text), &arena, &pod, &err), SHK_OK);
	copy = shk_pod_object_new(&pod);
	shk_arena_reset(&arena);
	memset(shk_arena_alloc(&arena, 2048), 'x', 2048);
	shk_arena_fini(&arena);
	return copy;
}

static void a_copied_pod_has_all_that_it_asks_for(void **)
{
	struct shk_pod_object *copy = copy_of_text();
	const struct shk_placement *placement = copy->pod.placement;

	assert_string_equal(shk_labels_get(&copy->pod.labels, "app"), "llm");
	assert_string_equal(copy->pod.nominated_node, "n1");
	assert_string_equal(placement->selector.items[0].key, "pool");
	assert_string_equal(placement->selector.items[0].values[0], "a100");
	assert_string_equal(placement->terms[0].labels.items[0].key, "rack");
	assert_int_equal(placement->terms[0].labels.items[0].n_values, 2);
	assert_string_equal(placement->terms[0].labels.items[0].values[1], "r2");
	assert_string_equal(placement->terms[0].fields.items[0].values[0], "n1");
	assert_string_equal(placement->tolerations[0].key, "gpu");
	assert_string_equal(placement->tolerations[0].value, "");
	assert_null(placement->tolerations[0].effect);
	shk_object_unref(&copy->head);
}

static void a_bound_pod_asks_for_no_node(void **)
{
	struct shk_pod_object *waiting = copy_of_text();
	struct shk_pod_object *bound = shk_pod_object_bound(waiting, "n2");

	assert_ptr_not_equal(bound->pod.group->key, waiting->pod.group->key);
	assert_string_equal(bound->pod.group->key, "native/g");
	assert_string_equal(bound->pod.group->name, "g");
	assert_string_equal(bound->pod.node_name, "n2");
	assert_null(bound->pod.nominated_node);
	assert_null(bound->pod.placement);
	assert_null(waiting->bound_placement);
	assert_string_equal(bound->bound_placement->selector.items[0].key, "pool");
	assert_string_equal(bound->bound_placement->terms[0].labels.items[0].key, "rack");
	assert_int_equal(bound->bound_placement->n_tolerations, 0);
	assert_string_equal(shk_labels_get(&bound->pod.labels, "app"), "llm");
	shk_object_unref(&bound->head);
	shk_object_unref(&waiting->head);
}

static void a_copied_pod_owns_its_failure_to_start(void **)
{
	char reason[] = "ErrImagePull";
	struct shk_pod_object *copy = shk_pod_object_new(
	    &(struct shk_pod){.name = "p", .namespace_ = "v", .start_failure = reason});

	memset(reason, 0, sizeof reason);
	assert_string_equal(copy->pod.start_failure, "ErrImagePull");
	shk_object_unref(&copy->head);
}

static void copy_and_release(const char *word)
{
	const struct shk_pod pod = {
	    .name = word,
	    .namespace_ = word,
	    .node_name = word,
	    .scheduler_name = word,
	    .priority_class = word,
	    .owner = {word, word, word},
	    .labels = {&(struct shk_pair){word, word}, 1},
	    .needs = &(struct shk_need){.resource = word},
	    .n_needs = 1,
	};
	const struct shk_alloc alloc = {
	    .namespace_ = word,
	    .tenant = word,
	    .domain = word,
	    .node = word,
	    .model = word,
	    .profile = word,
	    .resources = {&(struct shk_amount){.resource = word}, 1},
	};
	struct shk_pod_object *pod_copy = shk_pod_object_new(&pod);
	struct shk_alloc_object *alloc_copy = shk_alloc_object_new(&alloc);

	assert_ptr_equal(pod_copy->pod.node_name, alloc_copy->alloc.node);
	shk_object_unref(&pod_copy->head);
	assert_string_equal(alloc_copy->alloc.node, word);
	shk_object_unref(&alloc_copy->head);
}

static void pods_and_allocations_share_and_release_strings(void **)
{
	char word[32];

	for (int i = 0; i < 1000; i++) {
		(void)snprintf(word, sizeof word, "word-%d", i);
		copy_and_release(word);
	}
	assert_in_range(shk_words_count(), 1, 256);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_copied_pod_has_all_that_it_asks_for),
	    cmocka_unit_test(a_bound_pod_asks_for_no_node),
	    cmocka_unit_test(a_copied_pod_owns_its_failure_to_start),
	    cmocka_unit_test(pods_and_allocations_share_and_release_strings),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
