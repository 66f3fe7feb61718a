#include "shikiri/core/resource.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/core/device_classes.h"
#include "shikiri/core/geometry.h"

#define MIG_PREFIX    SHK_RESOURCE_PREFIX "mig-"
#define SHARED_SUFFIX ".shared"

/* Reads a number of 1..4 digits that is above 0, as the plugin writes them: without leading zeros.
 * Returns how many digits there were, 0 for anything else. */
static size_t read_number(const char *text, int *ret_value)
{
	size_t n = 0;
	int value = 0;

	if (*text == '0')
		return 0;
	while (text[n] >= '0' && text[n] <= '9') {
		if (n == 4)
			return 0;
		value = value * 10 + (text[n] - '0');
		n++;
	}
	*ret_value = value;
	return n;
}

/* What may follow "<g>g.<m>gb": media engines (.me, -me), all of them, or graphics. */
static bool is_attribute(const char *text)
{
	static const char *const known[] = {"", ".me", ".me.all", ".gfx", "-me"};

	for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
		if (strcmp(text, known[i]) == 0)
			return true;
	}
	return false;
}

static bool parse_resource_profile(struct shk_resource *profile)
{
	const char *at = profile->profile;
	size_t n = read_number(at, &profile->compute);

	if (n == 0 || strncmp(at + n, "g.", 2) != 0)
		return false;
	at += n + 2;
	n = read_number(at, &profile->gib);
	if (n == 0 || strncmp(at + n, "gb", 2) != 0)
		return false;
	return is_attribute(at + n + 2);
}

bool shk_profile_parse(const char *text, struct shk_resource *ret_profile)
{
	struct shk_resource parsed = {.kind = SHK_RESOURCE_IS_MIG};
	size_t len = strlen(text);

	if (len >= SHK_PROFILE_SIZE)
		return false;
	memcpy(parsed.profile, text, len);
	for (char *plus = strchr(parsed.profile, '+'); plus; plus = strchr(plus, '+'))
		*plus = '.';
	if (!parse_resource_profile(&parsed))
		return false;
	memcpy(ret_profile->profile, parsed.profile, sizeof(parsed.profile));
	ret_profile->compute = parsed.compute;
	ret_profile->gib = parsed.gib;
	return true;
}

bool shk_resource_is_extended(const char *name)
{
	return strchr(name, '/') &&
	       (!strstr(name, "kubernetes.io/") || shk_str_starts(name, SHK_CLASS_PREFIX));
}

bool shk_resource_is_huge_pages(const char *name)
{
	return shk_str_starts(name, "hugepages-") && !strchr(name, '/');
}

bool shk_resource_is_of_plugin(const char *name)
{
	return shk_resource_is_extended(name) && !shk_str_starts(name, SHK_CLASS_PREFIX);
}

static struct shk_resource parse_mig(const char *profile, size_t len)
{
	struct shk_resource resource = {.kind = SHK_RESOURCE_MALFORMED};
	const size_t suffix = strlen(SHARED_SUFFIX);

	if (len > suffix && memcmp(profile + len - suffix, SHARED_SUFFIX, suffix) == 0) {
		resource.shared = true;
		len -= suffix;
	}
	if (len >= SHK_PROFILE_SIZE || memchr(profile, '+', len))
		return (struct shk_resource){.kind = SHK_RESOURCE_MALFORMED};
	memcpy(resource.profile, profile, len);
	if (!parse_resource_profile(&resource))
		return (struct shk_resource){.kind = SHK_RESOURCE_MALFORMED};
	resource.kind = SHK_RESOURCE_IS_MIG;
	return resource;
}

static bool is_card(const char *name, const struct shk_policy *policy)
{
	for (size_t i = 0; policy && i < policy->n_cards; i++) {
		const char *card = policy->cards[i];
		size_t len = strlen(card);

		if (card[len - 1] == '*' ? strncmp(name, card, len - 1) == 0
					 : strcmp(name, card) == 0)
			return true;
	}
	return false;
}

static int compare_classes(const void *name, const void *device_class)
{
	return strcmp(name, ((const struct shk_device_class *)device_class)->name);
}

const struct shk_device_class *shk_resource_class(const char *name, const struct shk_policy *policy)
{
	if (policy->n_device_classes == 0 || !shk_str_starts(name, SHK_CLASS_PREFIX))
		return NULL;
	return bsearch(name + strlen(SHK_CLASS_PREFIX), policy->device_classes,
		       policy->n_device_classes, sizeof *policy->device_classes, compare_classes);
}

const char *shk_resource_counted(const char *name, const struct shk_policy *policy)
{
	const struct shk_device_class *found = shk_resource_class(name, policy);

	return found ? found->resource : name;
}

bool shk_resource_names_class(const char *name, const struct shk_policy *policy)
{
	size_t i = 0;

	while (i < policy->n_device_classes &&
	       strcmp(policy->device_classes[i].resource, name) != 0)
		i++;
	return i < policy->n_device_classes || shk_str_starts(name, SHK_CLASS_PREFIX);
}

/* By the name of a class of GPUs, or by a resource that one of these stands for. */
static bool is_device(const char *name, const struct shk_policy *policy)
{
	if (!policy)
		return false;

	const struct shk_device_class *named = shk_resource_class(name, policy);

	if (named)
		return shk_device_class_has_gpus(named, policy);
	if (shk_str_starts(name, SHK_CLASS_PREFIX))
		return shk_policy_has_class(policy, name + strlen(SHK_CLASS_PREFIX));
	for (size_t i = 0; i < policy->n_device_classes; i++) {
		if (strcmp(policy->device_classes[i].resource, name) == 0 &&
		    shk_device_class_has_gpus(&policy->device_classes[i], policy))
			return true;
	}
	return false;
}

struct shk_resource shk_resource_parse(const char *name, const struct shk_policy *policy)
{
	if (strcmp(name, SHK_RESOURCE_GPU) == 0)
		return (struct shk_resource){.kind = SHK_RESOURCE_IS_GPU};
	if (strcmp(name, SHK_RESOURCE_GPU_SHARED) == 0)
		return (struct shk_resource){.kind = SHK_RESOURCE_IS_GPU, .shared = true};
	if (shk_str_starts(name, MIG_PREFIX))
		return parse_mig(name + strlen(MIG_PREFIX), strlen(name) - strlen(MIG_PREFIX));
	if (is_card(name, policy))
		return (struct shk_resource){.kind = SHK_RESOURCE_IS_CARD};
	return (struct shk_resource){.kind = is_device(name, policy) ? SHK_RESOURCE_IS_DEVICE
								     : SHK_RESOURCE_IS_OTHER};
}

bool shk_resource_is_managed(const char *name, const struct shk_policy *policy)
{
	const char *counted = policy ? shk_resource_counted(name, policy) : name;

	return shk_resource_parse(counted, policy).kind != SHK_RESOURCE_IS_OTHER;
}

static bool is_known(const struct shk_resource *profile)
{
	for (size_t i = 0; i < shk_n_products; i++) {
		const struct shk_product_row *product = &shk_products[i];

		for (size_t k = 0; k < product->n_profiles; k++) {
			/* The number first: junk by the thousand passes here. */
			if (product->profiles[k].gib == profile->gib &&
			    strcmp(product->profiles[k].name, profile->profile) == 0)
				return true;
		}
	}
	return false;
}

int shk_resource_rank(const char *name)
{
	struct shk_resource resource = shk_resource_parse(name, NULL);

	if (resource.kind == SHK_RESOURCE_IS_OTHER)
		return shk_str_starts(name, SHK_CLASS_PREFIX) ? 1 : 2;
	return resource.kind == SHK_RESOURCE_IS_GPU || is_known(&resource) ? 0 : 1;
}
