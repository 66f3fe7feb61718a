#include "weight.h"

#define MICRO 1000000
/* More than any device has; so that no product below passes 63 bits. */
#define MOST_REPLICAS   100000
#define MOST_MEMORY_MIB (1 << 24)

static struct shk_weight blank(const struct shk_scale *scale, int64_t replicas)
{
	const struct shk_policy *policy = scale->policy;
	const char *product = scale->gpu->product;

	return (struct shk_weight){
	    .share_num = 1,
	    .share_den = 1,
	    .replicas = replicas < 1 ? 1 : replicas,
	    .factor_micro =
		shk_named_micro(policy->model_factors, policy->n_model_factors, product, MICRO),
	    .price_micro = shk_named_micro(policy->prices, policy->n_prices, product, -1),
	    .score_price_micro = shk_policy_score_price(policy, product),
	};
}

struct shk_weight shk_weigh_card(const struct shk_scale *scale, int64_t replicas)
{
	const struct shk_gpu_labels *gpu = scale->gpu;
	struct shk_weight weight = blank(scale, replicas);

	weight.known = replicas <= MOST_REPLICAS;
	weight.slices = gpu->card.compute;
	weight.gib = gpu->card.gib;
	if (weight.gib == 0 && *gpu->profile == '\0') /* the labels describe the card */
		weight.gib = (gpu->memory_mib + 1023) / 1024;
	return weight;
}

/* A slice as two fractions of its card: compute/G and memory/M. Where nobody knows the card's
 * placement units, M is its memory. */
struct slice {
	int64_t compute;
	int64_t compute_of;
	int64_t memory;
	int64_t memory_of;
};

static bool slice_from_table(const struct shk_product_row *card, const char *profile,
			     struct slice *ret_slice)
{
	const struct shk_profile_row *row = shk_profile_find(card, profile);

	if (!row)
		return false;
	*ret_slice = (struct slice){
	    .compute = row->compute,
	    .compute_of = card->compute,
	    .memory = card->memory_units > 0 ? row->memory_units : row->gib,
	    .memory_of = card->memory_units > 0 ? card->memory_units : card->gib,
	};
	return true;
}

static bool slice_from_labels(const struct shk_product_row *card,
			      const struct shk_mig_labels *labels, int64_t card_mib,
			      struct slice *ret_slice)
{
	int64_t units = card->memory_units > 0 ? card->memory_units : card_mib;

	if (card_mib <= 0 || card_mib > MOST_MEMORY_MIB || labels->memory_mib <= 0 ||
	    labels->slices_gi <= 0)
		return false;
	*ret_slice = (struct slice){
	    .compute = labels->slices_gi,
	    .compute_of = card->compute,
	    .memory = (units * labels->memory_mib + card_mib - 1) / card_mib,
	    .memory_of = units,
	};
	return true;
}

/* By the profile's own name, of a card whose memory the table or a NodeFacts document tells. */
static bool slice_from_facts(const struct shk_gpu_labels *gpu, const struct shk_resource *profile,
			     struct slice *ret_slice)
{
	const struct shk_product_row *card = &gpu->card;
	int64_t units = card->memory_units > 0 ? card->memory_units : card->gib;

	if (!gpu->told.name || card->gib <= 0)
		return false;
	*ret_slice = (struct slice){
	    .compute = profile->compute,
	    .compute_of = card->compute,
	    .memory = (2 * units * profile->gib + card->gib) / (INT64_C(2) * card->gib),
	    .memory_of = units,
	};
	return true;
}

static bool slice_is_possible(const struct slice *slice)
{
	return slice->compute > 0 && slice->compute <= slice->compute_of && slice->memory > 0 &&
	       slice->memory <= slice->memory_of;
}

static bool memory_dominates(const struct slice *slice)
{
	return slice->memory * slice->compute_of > slice->compute * slice->memory_of;
}

struct shk_weight shk_weigh_slice(const struct shk_scale *scale, const struct shk_resource *profile,
				  const struct shk_mig_labels *labels, int64_t card_mib,
				  int64_t replicas)
{
	struct shk_weight weight = blank(scale, replicas);
	const struct shk_gpu_labels *gpu = scale->gpu;
	enum shk_mig_charge charge = scale->policy->mig_charge;
	struct slice slice = {.compute = 0};
	bool found = slice_from_table(&gpu->card, profile->profile, &slice) ||
		     (gpu->told.overrides && slice_from_facts(gpu, profile, &slice)) ||
		     slice_from_labels(&gpu->card, labels, card_mib, &slice) ||
		     slice_from_facts(gpu, profile, &slice);

	if (!found || !slice_is_possible(&slice) || profile->gib <= 0 || replicas > MOST_REPLICAS)
		return weight;
	bool by_memory = charge == SHK_MIG_CHARGE_MEMORY ||
			 (charge != SHK_MIG_CHARGE_COMPUTE && memory_dominates(&slice));
	weight.known = true;
	weight.share_num = by_memory ? slice.memory : slice.compute;
	weight.share_den = by_memory ? slice.memory_of : slice.compute_of;
	weight.slices = slice.compute;
	weight.gib = profile->gib;
	return weight;
}

struct shk_weight shk_weigh_device(const struct shk_scale *scale, const struct shk_device *device)
{
	const struct shk_node_facts_doc *told = &scale->gpu->told;
	const struct shk_gpu_labels gpu = {
	    .product = device->product,
	    .profile = device->profile,
	    .memory_mib = device->memory_mib,
	    .card = shk_card_find(device->product, told),
	    .told = *told,
	};
	const struct shk_scale own = {.gpu = &gpu, .policy = scale->policy};
	struct shk_resource profile = {.kind = SHK_RESOURCE_MALFORMED};
	struct shk_mig_labels labels = {.memory_mib = device->memory_mib};

	if (*device->profile == '\0')
		return shk_weigh_card(&own, device->shares);
	if (!shk_profile_parse(device->profile, &profile))
		return blank(&own, device->shares); /* not known */
	labels.slices_gi = profile.compute;
	return shk_weigh_slice(&own, &profile, &labels, (int64_t)gpu.card.gib * 1024,
			       device->shares < 1 ? 1 : device->shares);
}

bool shk_weighs_same(const struct shk_weight *a, const struct shk_weight *b)
{
	return a->known && b->known && a->share_num == b->share_num &&
	       a->share_den == b->share_den && a->slices == b->slices && a->gib == b->gib &&
	       a->replicas == b->replicas && a->factor_micro == b->factor_micro &&
	       a->price_micro == b->price_micro;
}
