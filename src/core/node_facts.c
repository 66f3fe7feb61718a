/* node_facts.c - NodeFacts documents in the place of a node's labels. */
#include "gpu_labels.h"

#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/core/request.h"
#include "shikiri/core/selector_index.h"

/* --- several documents about one node --------------------------------------------------------- */

/* Each of these takes over what is said, and is false when something else was said before. */

static bool join_number(int64_t *all, int64_t one)
{
	if (*all == 0)
		*all = one;
	return one == 0 || *all == one;
}

static bool join_text(const char **all, const char *one)
{
	if (!*all)
		*all = one;
	return !one || strcmp(*all, one) == 0;
}

static bool join_sharing(enum shk_sharing *all, enum shk_sharing one)
{
	if (*all == SHK_SHARING_UNKNOWN)
		*all = one;
	return one == SHK_SHARING_UNKNOWN || *all == one;
}

static bool join_profiles(struct shk_vector *all, const struct shk_vector *one)
{
	bool same = all->n == 0 || one->n == 0 || all->n == one->n;

	for (size_t i = 0; same && i < all->n && one->n > 0; i++)
		same = shk_vector_get(one, all->items[i].resource) == all->items[i].count;
	if (all->n == 0)
		*all = *one;
	return same;
}

static bool join(struct shk_node_facts_doc *all, const struct shk_node_facts_doc *one)
{
	if (!all->name)
		all->name = one->name;
	all->overrides = all->overrides || one->overrides;
	return join_text(&all->product, one->product) && join_number(&all->cards, one->cards) &&
	       join_number(&all->replicas, one->replicas) &&
	       join_sharing(&all->sharing, one->sharing) &&
	       join_text(&all->mig_profile, one->mig_profile) &&
	       join_profiles(&all->mig_profiles, &one->mig_profiles) &&
	       join_number(&all->memory_gib, one->memory_gib) &&
	       join_number(&all->compute_slices, one->compute_slices) &&
	       join_number(&all->memory_slices, one->memory_slices) &&
	       !(all->mig_profiles.n > 0 && all->mig_profile && *all->mig_profile);
}

/* --- in the place of labels ------------------------------------------------------------------- */

/* What a card gives when all of it is cut into one profile: the table knows, else compute and
 * memory say. */
static int64_t slices_of_card(const struct shk_gpu_labels *gpu)
{
	struct shk_product_row card = shk_card_find(gpu->product, &gpu->told);
	const struct shk_profile_row *row = shk_profile_find(&card, gpu->profile);
	struct shk_resource profile = {.kind = SHK_RESOURCE_MALFORMED};

	if (row)
		return row->max_instances;
	if (!shk_profile_parse(gpu->profile, &profile))
		return 0;
	int64_t by_compute = card.compute / profile.compute;
	int64_t by_memory = (2 * card.gib + profile.gib) / (2 * profile.gib);
	return card.gib > 0 && by_memory < by_compute ? by_memory : by_compute;
}

int64_t shk_devices_per_card(const struct shk_gpu_labels *gpu)
{
	return *gpu->profile ? slices_of_card(gpu) : 1;
}

static void stand_in_for_cut(const struct shk_node_facts_doc *doc, struct shk_gpu_labels *gpu)
{
	/* Who corrects the number of cards and says nothing of slices means whole ones. */
	if (doc->overrides && doc->cards > 0)
		gpu->profile = "";
	if (doc->mig_profile)
		gpu->profile = doc->mig_profile;
	if (doc->mig_profile && *doc->mig_profile)
		gpu->strategy = "single";
	if (doc->mig_profiles.n > 0) {
		gpu->profile = "";
		gpu->strategy = "mixed";
	}
}

static void stand_in_for_number(const struct shk_node_facts_doc *doc, struct shk_gpu_labels *gpu)
{
	int64_t devices = doc->cards * shk_devices_per_card(gpu);
	int64_t replicas = doc->replicas;

	if (devices > 0) {
		gpu->has_count = true;
		gpu->count = devices;
	}
	if (replicas == 0 && !gpu->has_replicas && doc->cards > 0)
		replicas = 1;
	/* 0 is how labels say that all cards are cut; the document means the slices then. */
	if (gpu->has_replicas && gpu->replicas == 0 && doc->mig_profiles.n > 0)
		return;
	if (replicas > 0) {
		gpu->has_replicas = true;
		gpu->replicas = replicas;
	}
}

/* The labels as they were if GPU Feature Discovery said what the document does. */
static void stand_in(const struct shk_node_facts_doc *doc, struct shk_gpu_labels *gpu)
{
	if (doc->product) {
		gpu->has_product = true;
		gpu->product = doc->product;
		gpu->product_invalid = false;
	}
	stand_in_for_cut(doc, gpu);
	stand_in_for_number(doc, gpu);
	if (doc->sharing != SHK_SHARING_UNKNOWN)
		gpu->sharing = doc->sharing;
	if (doc->sharing == SHK_SHARING_NONE)
		gpu->product_shared = false;
}

/* --- documents against labels ----------------------------------------------------------------- */

/* The label is the slice's where all cards are cut alike. Drivers report up to a fifteenth less
 * than the nominal memory. */
static bool is_other_memory(const struct shk_gpu_labels *gpu, int64_t gib)
{
	const char *cut = gpu->told.mig_profile ? gpu->told.mig_profile : gpu->profile;
	int64_t label = *cut ? 0 : (gpu->memory_mib + 1023) / 1024;

	return gib > 0 && label > 0 && 8 * (label > gib ? label - gib : gib - label) > gib;
}

/* The field of the document that says something else than a label, or NULL. */
static const char *disputed(const struct shk_gpu_labels *gpu, const struct shk_node_facts_doc *doc)
{
	struct shk_gpu_labels said = *gpu;
	bool has_strategy = shk_label_text(gpu->labels, "nvidia.com/mig.strategy");
	bool has_profile = gpu->has_product && !shk_gpu_labels_lack_profile(gpu);
	/* Without whole GPUs the label says none, even if the slices are shared. */
	bool has_sharing = gpu->sharing > SHK_SHARING_NONE ||
			   (gpu->sharing && (gpu->replicas > 0 || doc->mig_profiles.n == 0));

	stand_in(doc, &said);
	const struct {
		bool differs;
		const char *field;
	} checks[] = {
	    {gpu->has_product && (strcmp(gpu->product, said.product) != 0 ||
				  gpu->product_invalid != said.product_invalid),
	     "product"},
	    {has_profile && strcmp(gpu->profile, said.profile) != 0, "migProfile"},
	    {has_strategy && strcmp(gpu->strategy, said.strategy) != 0, "the MIG strategy"},
	    {gpu->has_count && gpu->count != said.count, "cards"},
	    {gpu->has_replicas && gpu->replicas != said.replicas, "replicas"},
	    {(has_sharing && gpu->sharing != said.sharing) ||
		 gpu->product_shared != said.product_shared,
	     "sharing"},
	    {is_other_memory(gpu, doc->memory_gib), "memoryGiB"},
	};

	for (size_t i = 0; i < sizeof(checks) / sizeof(checks[0]); i++) {
		if (checks[i].differs)
			return checks[i].field;
	}
	return NULL;
}

void shk_documents_index(struct shk_documents *documents, struct shk_arena *arena)
{
	size_t n = documents->n_node_facts;
	struct shk_selector *selectors = SHK_NEW_ARRAY(arena, n, struct shk_selector);

	for (size_t i = 0; i < n; i++)
		selectors[i] = documents->node_facts[i].node_selector;
	documents->node_selectors = shk_selector_index_build(selectors, n, arena);
	n = documents->n_node_pools;
	selectors = SHK_NEW_ARRAY(arena, n, struct shk_selector);
	for (size_t i = 0; i < n; i++)
		selectors[i] = documents->node_pools[i].node_selector;
	documents->pool_selectors = shk_selector_index_build(selectors, n, arena);
}

/* Fills gpu->told, or gpu->disagreement. */
static void gather(struct shk_arena *arena, const struct shk_documents *documents,
		   const struct shk_selector_hits *hits, struct shk_gpu_labels *gpu)
{
	for (size_t i = 0; i < hits->n && !gpu->disagreement; i++) {
		const struct shk_node_facts_doc *doc = &documents->node_facts[hits->positions[i]];

		if (!join(&gpu->told, doc))
			gpu->disagreement = shk_arena_printf(
			    arena, "NodeFacts %s disagrees with another document about this node",
			    doc->name);
	}
}

void shk_node_facts_apply(struct shk_arena *arena, const struct shk_documents *documents,
			  struct shk_gpu_labels *gpu)
{
	const struct shk_selector_hits hits =
	    shk_selector_index_find(documents->node_selectors, gpu->labels, arena);

	gather(arena, documents, &hits, gpu);
	for (size_t i = 0; !gpu->disagreement && i < hits.n; i++) {
		const struct shk_node_facts_doc *doc = &documents->node_facts[hits.positions[i]];
		const char *field = doc->overrides ? NULL : disputed(gpu, doc);

		if (field)
			gpu->disagreement = shk_arena_printf(
			    arena, SHK_FACTS_DISPUTE " about %s%s", doc->name, field,
			    shk_gpu_labels_lack_profile(gpu) && !doc->mig_profile
				? "; the labels show MIG slices, so set migProfile"
				: "");
	}
	if (gpu->told.name && !gpu->disagreement)
		stand_in(&gpu->told, gpu);
}
