/* test_devices.c - DeviceClasses, ResourceSlices and ResourceClaims, as drivers and people write
 * them. */
#include "wire.h"

#include "shikiri/wire/cluster.h"

struct scene {
	struct shk_arena arena;
	struct shk_error err;
};

static int set_up(void **state)
{
	*state = calloc(1, sizeof(struct scene));
	assert_non_null(*state);
	return 0;
}

static int tear_down(void **state)
{
	struct scene *scene = *state;

	shk_arena_fini(&scene->arena);
	free(scene);
	return 0;
}

static struct shk_device_class class_with(struct scene *scene, const char *spec)
{
	struct shk_device_class device_class;
	const char *text = shk_arena_printf(
	    &scene->arena, "{\"metadata\":{\"name\":\"gpus\"},\"spec\":{%s}}", spec);

	expect_ok(shk_device_class_decode(shk_sv(text), &scene->arena, &device_class, &scene->err),
		  &scene->err, text);
	return device_class;
}

static void selectors_stay_apart_and_unreadable_ones_are_empty(void **state)
{
	assert_null(class_with(*state, "\"selectors\":[]").selectors);
	assert_string_equal(class_with(*state, "\"selectors\":[{\"cel\":{\"expression\":\"x\"}},{},"
					       "{\"cel\":{\"expression\":\"x\\u001ey\"}}]")
				.selectors,
			    "x" SHK_NEXT_SELECTOR SHK_NEXT_SELECTOR);
}

static void a_class_stands_for_a_resource(void **state)
{
	assert_string_equal(class_with(*state, "").resource,
			    "deviceclass.resource.kubernetes.io/gpus");
	assert_string_equal(
	    class_with(*state, "\"extendedResourceName\":\"nvidia.com/gpu\"").resource,
	    "nvidia.com/gpu");
}

static void a_slice_lists_cards_and_parts_of_cards(void **state)
{
	static const char text[] =
	    "{\"metadata\":{\"name\":\"s\",\"resourceVersion\":\"7\"},\"spec\":{\"driver\":"
	    "\"gpu.nvidia.com\",\"nodeName\":\"n\",\"pool\":{\"name\":\"n\",\"generation\":3},"
	    "\"devices\":["
	    "{\"name\":\"gpu-0\",\"attributes\":{\"type\":{\"string\":\"gpu\"},\"uuid\":{"
	    "\"string\":"
	    "\"GPU-0\"},\"productName\":{\"string\":\"NVIDIA H100 80GB "
	    "HBM3\"},\"cores\":{\"int\":1}},"
	    "\"capacity\":{\"memory\":{\"value\":\"80Gi\"}}},"
	    "{\"name\":\"mig-0\",\"attributes\":{\"parentUUID\":{\"string\":\"GPU-0\"},\"profile\":"
	    "{"
	    "\"string\":\"1g.10gb+me\"}},\"consumesCounters\":[{\"counterSet\":\"gpu-0\","
	    "\"counters\":{"
	    "\"memory-slice-2\":{\"value\":\"1\"},\"memory-slice-3\":{\"value\":\"1\"},"
	    "\"memory-slice-300\":{},\"memory-slice-\":{},\"memory\":{\"value\":\"10Gi\"}}}]},"
	    "{\"name\":\"mig-1\",\"attributes\":{\"parentUUID\":{\"string\":\"GPU-0\"}},"
	    "\"capacity\":{"
	    "\"memorySlice0\":{\"value\":\"1\"},\"shares\":{\"value\":\"4\"}}},"
	    "{\"name\":\"gpu "
	    "1\",\"allowMultipleAllocations\":true,\"capacity\":{\"shares\":{\"value\":"
	    "\"4\"}}}]}}";
	struct scene *scene = *state;
	struct shk_slice slice;

	expect_ok(shk_slice_decode(shk_sv(text), &scene->arena, &slice, &scene->err), &scene->err,
		  text);
	assert_string_equal(slice.node, "n");
	assert_int_equal(slice.generation, 3);
	assert_int_equal(slice.n_devices, 4);

	const struct shk_device *card = &slice.devices[0];
	const struct shk_device *part = &slice.devices[1];

	assert_string_equal(card->product, "NVIDIA-H100-80GB-HBM3");
	assert_string_equal(card->card, "GPU-0");
	assert_int_equal(card->memory_mib, 80 << 10);
	assert_true(card->units == UINT32_MAX);
	assert_string_equal(part->card, "GPU-0");
	assert_string_equal(part->profile, "1g.10gb.me");
	assert_int_equal(part->units, 1 << 2 | 1 << 3);
	assert_int_equal(slice.devices[2].units, 1);
	assert_int_equal(slice.devices[2].shares, 0); /* one pod at a time */
	assert_string_equal(slice.devices[3].name, "gpu-1");
	assert_true(slice.devices[3].is_shared);
	assert_int_equal(slice.devices[3].shares, 4);
}

static void a_claim_says_what_is_asked_and_given(void **state)
{
	static const char text[] =
	    "{\"metadata\":{\"name\":\"c\",\"namespace\":\"n\",\"uid\":\"u\"},\"spec\":{"
	    "\"devices\":{"
	    "\"requests\":["
	    "{\"name\":\"one\",\"exactly\":{\"deviceClassName\":\"gpus\",\"count\":2}},"
	    "{\"name\":\"look\",\"exactly\":{\"deviceClassName\":\"gpus\",\"adminAccess\":true}},"
	    "{\"name\":\"any\",\"firstAvailable\":[{\"name\":\"small\",\"deviceClassName\":"
	    "\"migs\"},"
	    "{\"name\":\"large\",\"deviceClassName\":\"gpus\",\"allocationMode\":\"All\"}]}]}},"
	    "\"status\":{\"reservedFor\":[{\"uid\":\"p\"}],\"allocation\":{\"devices\":{"
	    "\"results\":["
	    "{\"request\":\"look\",\"driver\":\"d\",\"pool\":\"n\",\"device\":\"a\","
	    "\"adminAccess\":"
	    "true},"
	    "{\"request\":\"any/small\",\"driver\":\"d\",\"pool\":\"n\",\"device\":\"b\","
	    "\"consumedCapacity\":{\"shares\":\"2\",\"memory\":\"5Gi\"}}]}}}}";
	struct scene *scene = *state;
	struct shk_resource_claim claim;

	expect_ok(shk_claim_decode(shk_sv(text), &scene->arena, &claim, &scene->err), &scene->err,
		  text);
	assert_int_equal(claim.n_asks, 3);
	assert_string_equal(claim.asks[0].resource, "deviceclass.resource.kubernetes.io/gpus");
	assert_int_equal(claim.asks[0].count, 2);
	assert_string_equal(claim.asks[1].resource, "deviceclass.resource.kubernetes.io/migs");
	assert_false(claim.asks[1].is_alternative);
	assert_true(claim.asks[2].is_alternative);
	assert_int_equal(claim.asks[2].count, 0); /* all */
	assert_true(claim.is_allocated);
	assert_int_equal(claim.n_users, 1);
	assert_int_equal(claim.n_results, 1);
	assert_string_equal(claim.results[0].device, "b");
	assert_string_equal(claim.results[0].resource, "deviceclass.resource.kubernetes.io/migs");
	assert_int_equal(claim.results[0].shares, 2);
	assert_int_equal(claim.results[0].memory_mib, 5 << 10);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(selectors_stay_apart_and_unreadable_ones_are_empty),
	    TEST(a_class_stands_for_a_resource),
	    TEST(a_slice_lists_cards_and_parts_of_cards),
	    TEST(a_claim_says_what_is_asked_and_given),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
