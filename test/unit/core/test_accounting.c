/* test_accounting.c - GPU models of allocations, right-sizing and overflow. */
#include "fixture.h"

#include "shikiri/core/activity.h"
#include "shikiri/core/charge.h"
#include "shikiri/core/geometry.h"

static void stored_allocations_get_a_model_and_keep_their_sharing(void **)
{
	static const struct {
		const char *node;
		enum shk_pool_kind stored;
		enum shk_pool_kind completed;
		const char *model;
	} rows[] = {
	    {"sliced", SHK_POOL_CARD, SHK_POOL_MIG, H100},
	    {"sliced", SHK_POOL_SHARED, SHK_POOL_SHARED, H100},
	    {"sliced", SHK_POOL_UNKNOWN, SHK_POOL_UNKNOWN, H100},
	    {"sliced", SHK_POOL_NONE, SHK_POOL_NONE, H100},
	    {"deleted", SHK_POOL_CARD, SHK_POOL_CARD, ""},
	    {"cpu", SHK_POOL_CARD, SHK_POOL_CARD, ""},
	    {"renamed", SHK_POOL_CARD, SHK_POOL_CARD, ""},
	};

	town_single(&town, "sliced", 1);
	town_node(&town, "cpu");
	town_shared(&town, "renamed", 1, 4);
	town_settle(&town);
	for (size_t i = 0; i < N(rows); i++) {
		const struct shk_amount amount = {GPU, 1, rows[i].stored};
		struct shk_alloc alloc = {
		    .node = rows[i].node, .model = "", .profile = "", .resources = {&amount, 1}};

		assert_int_equal(shk_alloc_complete(&town.draft.view, &town.arena, &alloc),
				 *rows[i].model != '\0');
		assert_string_equal(alloc.model, rows[i].model);
		assert_int_equal(alloc.resources.items[0].kind, rows[i].completed);
	}
}

static void pci_ids_belong_to_the_product_label(void **)
{
	assert_int_equal(shk_product_pci_id("NVIDIA-A100-SXM4-40GB"), 0x20B010DE);
	assert_int_equal(shk_product_pci_id("A100-PCIE-40GB"), 0x20F110DE);
	assert_int_equal(shk_product_pci_id("Unknown"), 0);
}

static void right_sizing_needs_a_known_model_and_measurements(void **)
{
	struct shk_activity row = {.model = H100, .profile = "", .peak_mib = 1024};
	double saved = 0;

	assert_null(shk_activity_right_size(&row, &saved));
	row.gpu_us = 1000;
	assert_string_equal(shk_activity_right_size(&row, &saved), "1g.10gb");
	row.model = "Unknown";
	assert_null(shk_activity_right_size(&row, &saved));
}

static void activity_saturates_and_charges_report_overflow(void **)
{
	const struct shk_charge huge = {.parts = {INT64_MAX}, .known = {true}};
	struct shk_charge total = huge;
	struct shk_activity sum = {.span = {20, 30}, .gpu_us = 1};
	struct shk_activity row = {0};

	shk_activity_charge(&row, &huge, INT64_C(1000000000000), 1000000010);
	shk_activity_join(&sum, &row);
	assert_int_equal(sum.gpu_us, INT64_MAX);
	assert_int_equal(sum.cost_us, 0);
	assert_int_equal(sum.span.from_s, 10);
	assert_false(shk_charge_add(&total, &huge));
}

static void a_pod_on_a_deleted_node_is_charged_until_released(void **)
{
	town_settle(&town);
	const struct shk_alloc *alloc = town_adopt(&town, gpu_pod("p", "a", 2), "deleted");

	assert_int_equal(shk_books_get(&town.draft.books, "a", GPU).used, UNITS(2));
	shk_draft_release(&town.draft, alloc);
	assert_int_equal(shk_books_get(&town.draft.books, "a", GPU).used, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(stored_allocations_get_a_model_and_keep_their_sharing),
	    TEST(pci_ids_belong_to_the_product_label),
	    TEST(right_sizing_needs_a_known_model_and_measurements),
	    TEST(activity_saturates_and_charges_report_overflow),
	    TEST(a_pod_on_a_deleted_node_is_charged_until_released),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
