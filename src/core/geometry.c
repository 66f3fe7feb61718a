#include "shikiri/core/geometry.h"

#include <string.h>

#include "shikiri/base/str.h"

/* Drivers before R470 say "A100-SXM4-40GB", later ones "NVIDIA A100-SXM4-40GB". */
static const char *without_maker(const char *label)
{
	return shk_str_starts(label, "NVIDIA-") ? label + strlen("NVIDIA-") : label;
}

static bool has_label(const struct shk_product_row *row, const char *product)
{
	for (const char *const *label = row->labels; *label; label++) {
		if (strcmp(without_maker(*label), without_maker(product)) == 0)
			return true;
	}
	return false;
}

const struct shk_product_row *shk_product_find(const char *product)
{
	for (size_t i = 0; i < shk_n_products; i++) {
		if (has_label(&shk_products[i], product))
			return &shk_products[i];
	}
	return NULL;
}

const struct shk_profile_row *shk_profile_find(const struct shk_product_row *product,
					       const char *profile)
{
	for (size_t i = 0; i < product->n_profiles; i++) {
		if (strcmp(product->profiles[i].name, profile) == 0)
			return &product->profiles[i];
	}
	return NULL;
}

uint32_t shk_product_pci_id(const char *product)
{
	const struct shk_product_row *row = shk_product_find(product);

	for (size_t i = 0; row && row->labels[i]; i++) {
		if (strcmp(without_maker(row->labels[i]), without_maker(product)) == 0)
			return row->pci_ids[i];
	}
	return 0;
}
