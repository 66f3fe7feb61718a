#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "shikiri/core/geometry.h"

static void the_table_is_whole(void **)
{
	size_t profiles = 0;

	for (size_t i = 0; i < shk_n_products; i++)
		profiles += shk_products[i].n_profiles;
	assert_int_equal(shk_n_products, 20);
	assert_int_equal(profiles, 130);
}

static void products_are_found_by_label(void **)
{
	const struct shk_product_row *a100 = shk_product_find("NVIDIA-A100-SXM4-80GB");

	assert_non_null(a100);
	assert_int_equal(a100->gib, 80);
	assert_int_equal(a100->compute, 7);
	assert_int_equal(a100->memory_units, 8);
	assert_non_null(shk_product_find("NVIDIA-H200"));
	assert_null(shk_product_find("NVIDIA-L40S"));
	assert_null(shk_product_find("NVIDIA-H200-141GB"));
	assert_null(shk_product_find("NVIDIA-"));
	assert_null(shk_product_find(""));
}

static void all_names_of_a_card_find_it(void **)
{
	static const char *const cases[][2] = {
	    {"NVIDIA-A800-SXM4-80GB", "A100-80GB"}, {"NVIDIA-A800-40GB-Active", "A100-40GB"},
	    {"NVIDIA-H800", "H100-80GB-SXM"},       {"NVIDIA-H800-NVL", "H100-94GB"},
	    {"NVIDIA-GH200-120GB", "H100-96GB"},    {"NVIDIA-B300-SXM6-AC", "B300"},
	    {"A100-SXM4-40GB", "A100-40GB"}, /* drivers before R470 */
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct shk_product_row *product = shk_product_find(cases[i][0]);

		print_message("%s\n", cases[i][0]);
		assert_non_null(product);
		assert_string_equal(product->id, cases[i][1]);
	}
}

/* One name, two weights: a seventh of an 80 GB card, a quarter of a 40 GB one. */
static void the_weight_belongs_to_product_and_profile(void **)
{
	const struct shk_product_row *small = shk_product_find("NVIDIA-A100-SXM4-40GB");
	const struct shk_product_row *large = shk_product_find("NVIDIA-A100-SXM4-80GB");

	assert_int_equal(shk_profile_find(small, "1g.10gb")->memory_units, 2);
	assert_int_equal(shk_profile_find(small, "1g.10gb")->max_instances, 4);
	assert_int_equal(shk_profile_find(large, "1g.10gb")->memory_units, 1);
	assert_int_equal(shk_profile_find(large, "1g.10gb")->max_instances, 7);
	assert_non_null(shk_profile_find(large, "1g.10gb.me"));
	assert_null(shk_profile_find(large, "1g.10gb+me"));
}

static void placements_fit_their_card(void **)
{
	for (size_t i = 0; i < shk_n_products; i++) {
		const struct shk_product_row *product = &shk_products[i];

		for (size_t k = 0; k < product->n_profiles; k++) {
			const struct shk_profile_row *profile = &product->profiles[k];

			assert_in_range(profile->compute, 1, product->compute);
			if (product->memory_units == 0)
				continue;
			assert_in_range(profile->memory_units, 1, product->memory_units);
			for (int start = 0; start < 32; start++) {
				if (profile->starts >> start & 1)
					assert_true(start + profile->memory_units <=
						    product->memory_units);
			}
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_table_is_whole),
	    cmocka_unit_test(products_are_found_by_label),
	    cmocka_unit_test(all_names_of_a_card_find_it),
	    cmocka_unit_test(the_weight_belongs_to_product_and_profile),
	    cmocka_unit_test(placements_fit_their_card),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
