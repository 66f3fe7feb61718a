#include "town.h"

#include <stdio.h>

#define A100 "NVIDIA-A100-SXM4-80GB"

#define POOL "example.com/pool"

static const struct shk_requirement in_a_pool = {.key = POOL, .op = SHK_SELECTOR_EXISTS};

/* A document about every node of the town. */
static struct shk_node_facts_doc *about(struct town *town, const char *name)
{
	struct shk_node_facts_doc *doc = &town->node_facts[town->n_node_facts++];

	*doc = (struct shk_node_facts_doc){.name = name, .node_selector = {&in_a_pool, 1}};
	return doc;
}

static struct shk_node_facts_doc *cards(struct town *town, const char *name, int64_t number)
{
	struct shk_node_facts_doc *doc = about(town, name);

	doc->product = A100;
	doc->cards = number;
	return doc;
}

/* A node without labels of its GPUs. */
static struct town_node *bare(struct town *town, const char *resource, int64_t number)
{
	struct town_node *node = town_node(town, "n");

	town_label(town, node, POOL, "a100");
	town_offer(town, node, resource, number, number);
	return node;
}

static const struct shk_node_base *settled(struct town *town)
{
	town_settle(town);
	return town_find(town, "n")->base;
}

static void expect(struct town *town, const char *contradiction)
{
	const char *sentence = settled(town)->contradiction;

	assert_string_equal(sentence ? sentence : "", contradiction);
}

static void documents_stand_in_for_labels(void **)
{
	const struct shk_node_base *base;
	struct town town;

	town_open(&town);
	cards(&town, "whole", 8);
	bare(&town, GPU, 8);
	base = settled(&town);
	assert_null(base->contradiction);
	assert_string_equal(base->product, A100);
	assert_int_equal(base->pools[0].kind, SHK_POOL_CARD);
	assert_int_equal(base->pools[0].weight.gib, 80);
	town_close(&town);
}

static void what_nobody_says_is_missing(void **)
{
	struct town town;

	town_open(&town);
	about(&town, "memory")->memory_gib = 80;
	bare(&town, GPU, 8);
	expect(&town, "nvidia.com/gpu is offered, but the label nvidia.com/gpu.product is missing; "
		      "a NodeFacts document can supply it: set product, and migProfile if these "
		      "are MIG slices");
	town_close(&town);
}

static void more_than_the_cards_are_shares(void **)
{
	struct town town;

	town_open(&town);
	cards(&town, "whole", 4);
	bare(&town, GPU, 16);
	assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_SHARED);
	assert_true(settled(&town)->pools[0].disguised);
	assert_int_equal(settled(&town)->pools[0].weight.replicas, 4);
	town_close(&town);
}

static void a_profile_means_every_card_is_cut_so(void **)
{
	static const struct {
		const char *product;
		const char *profile;
		int64_t memory_gib;
		int64_t slices; /* of a card */
		int64_t num;
		int64_t den;
	} cases[] = {
	    {A100, "1g.10gb", 0, 7, 1, 7},
	    {A100, "7g.79gb", 0, 1, 7, 7}, /* some drivers' name, not in the table */
	    {"NVIDIA-NEXT", "1g.50gb", 400, 7, 1, 7},
	    {"NVIDIA-NEXT", "1g.100gb", 400, 4, 2, 8},
	    {"NVIDIA-NEXT", "3g.200gb", 400, 2, 4, 8},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct shk_node_base *base;
		struct shk_node_facts_doc *doc;
		struct town town;

		town_open(&town);
		doc = cards(&town, "cut", 8);
		doc->product = cases[i].product;
		doc->mig_profile = cases[i].profile;
		doc->memory_gib = cases[i].memory_gib;
		bare(&town, GPU, 8 * cases[i].slices);
		base = settled(&town);
		print_message("%s %s\n", cases[i].product, cases[i].profile);
		assert_null(base->contradiction);
		assert_string_equal(base->strategy, "single");
		assert_int_equal(base->pools[0].kind, SHK_POOL_MIG);
		assert_int_equal(base->pools[0].weight.share_num, cases[i].num);
		assert_int_equal(base->pools[0].weight.share_den, cases[i].den);
		town_close(&town);
	}
}

static void profiles_count_the_nodes_instances(void **)
{
	static const struct shk_amount layout[] = {{.resource = "1g.10gb", .count = 7},
						   {.resource = "1g.10gb.me", .count = 1}};
	struct shk_node_facts_doc *doc;
	struct town town;

	town_open(&town);
	doc = about(&town, "cut");
	doc->product = A100;
	doc->mig_profiles = (struct shk_vector){layout, 2};
	bare(&town, MIG1, 7);
	assert_null(settled(&town)->contradiction);
	assert_string_equal(settled(&town)->strategy, "mixed");
	assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_MIG);
	town_offer(&town, town.nodes[0], MIG1, 8, 8); /* the variant under the plain name */
	expect(&town, "");
	town_offer(&town, town.nodes[0], MIG1, 14, 14);
	expect(&town, "the capacity of " MIG1 " is 14, but its labels count 8");
	doc->mig_profiles.n = 1;
	doc->replicas = 2;
	expect(&town, "");
	assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_SHARED_MIG);
	assert_int_equal(settled(&town)->pools[0].weight.replicas, 2);
	town_close(&town);
}

/* g by the name, m to the nearest, of what the document says of the card. */
static void cards_that_no_table_knows_are_weighed_by_documents(void **)
{
	static const struct {
		const char *profile;
		int64_t compute_slices;
		int64_t memory_slices;
		int64_t memory_gib;
		bool known;
		int64_t num;
		int64_t den;
	} cases[] = {
	    {"1g.50gb", 7, 8, 400, true, 1, 7},   {"1g.100gb", 7, 8, 400, true, 2, 8},
	    {"1g.50gb", 0, 0, 400, true, 1, 7}, /* the common card */
	    {"1g.24gb", 4, 12, 96, true, 1, 4},   {"1g.34gb", 7, 8, 269, true, 1, 7},
	    {"3g.135gb", 7, 8, 269, true, 4, 8},  {"1g.50gb", 7, 8, 0, false, 0, 0},
	    {"8g.400gb", 7, 8, 400, false, 0, 0}, /* larger than its card */
	    {"1g.500gb", 7, 8, 400, false, 0, 0}, {"1g.10gb", 7, 8, 400, false, 0, 0},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct shk_amount layout = {.resource = cases[i].profile, .count = 2};
		const struct shk_weight *weight;
		struct shk_node_facts_doc *doc;
		struct town town;
		char resource[64];

		town_open(&town);
		doc = about(&town, "next");
		doc->product = "NVIDIA-NEXT";
		doc->mig_profiles = (struct shk_vector){&layout, 1};
		doc->compute_slices = cases[i].compute_slices;
		doc->memory_slices = cases[i].memory_slices;
		doc->memory_gib = cases[i].memory_gib;
		(void)snprintf(resource, sizeof(resource), "nvidia.com/mig-%s", cases[i].profile);
		bare(&town, resource, 2);
		weight = &settled(&town)->pools[0].weight;
		print_message("%s of %d GiB\n", cases[i].profile, (int)cases[i].memory_gib);
		assert_int_equal(weight->known, cases[i].known);
		if (weight->known) {
			assert_int_equal(weight->share_num, cases[i].num);
			assert_int_equal(weight->share_den, cases[i].den);
		}
		town_close(&town);
	}
}

static void documents_and_labels_must_agree(void **)
{
	static const struct {
		const char *key;
		const char *value;
		const char *field;
	} cases[] = {
	    {"gpu.product", "NVIDIA-H100-80GB-HBM3", "product"},
	    {"gpu.product", A100 "-MIG-INVALID", "product"},
	    {"gpu.product", A100 "-MIG-1g.10gb", "migProfile"},
	    {"gpu.product", A100 "-SHARED", "sharing"},
	    {"gpu.count", "4", "cards"},
	    {"gpu.replicas", "4", "replicas"},
	    {"gpu.sharing-strategy", "mps", "sharing"},
	    {"gpu.memory", "40960", "memoryGiB"},
	    {"gpu.memory", "81920", NULL},
	    {"gpu.product", A100, NULL},
	    {"gpu.product", "", NULL},
	    {"gpu.count", "", NULL},
	    {"mig.strategy", "single", NULL},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct shk_node_facts_doc *doc;
		struct town town;
		char sentence[160] = "";

		town_open(&town);
		doc = cards(&town, "whole", 8);
		doc->replicas = 1;
		doc->sharing = SHK_SHARING_NONE;
		doc->mig_profile = "";
		doc->memory_gib = 80;
		town_label(&town, bare(&town, GPU, 8), cases[i].key, cases[i].value);
		if (cases[i].field)
			(void)snprintf(sentence, sizeof(sentence),
				       "NodeFacts whole and the node's labels disagree about %s",
				       cases[i].field);
		expect(&town, sentence);
		doc->overrides = true;
		expect(&town, "");
		assert_string_equal(settled(&town)->product, A100);
		assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_CARD);
		town_close(&town);
	}
}

/* MIG was switched off, and the labels didn't notice. */
static void corrected_cards_are_whole(void **)
{
	struct shk_node_facts_doc *doc;
	struct town town;

	town_open(&town);
	doc = cards(&town, "whole", 4);
	town_label(&town, town_single(&town, "n", 4), POOL, "a100");
	town_offer(&town, town.nodes[0], GPU, 4, 4);
	doc->overrides = true;
	expect(&town, "");
	assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_CARD);
	assert_int_equal(settled(&town)->pools[0].weight.gib, 80);
	town_offer(&town, town.nodes[0], GPU, 28, 28); /* they are cut all the same */
	assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_SHARED);
	doc->mig_profile = "1g.10gb";
	assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_MIG);
	town_close(&town);
}

/* Only what a document says can be wrong. */
static void what_a_document_leaves_open_the_labels_say(void **)
{
	struct town town;

	town_open(&town);
	cards(&town, "whole", 4);
	town_label(&town, town_disguised(&town, "n", 4, 4), POOL, "a100");
	town_label(&town, town.nodes[0], "gpu.product", A100 "-SHARED");
	expect(&town, "");
	assert_int_equal(settled(&town)->pools[0].kind, SHK_POOL_SHARED);
	town_close(&town);
}

static void slices_must_agree_too(void **)
{
	static const struct {
		const char *profile;
		int64_t count;
		int64_t replicas;
		bool agrees;
	} cases[] = {
	    {"1g.10gb", 7, 0, true},  {"1g.10gb", 7, 1, true}, /* gpu.replicas is 0 as all cards
								      are cut */
	    {"1g.10gb", 7, 2, false}, {"1g.10gb", 6, 0, false}, {"2g.20gb", 3, 0, false},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct shk_amount layout = {.resource = cases[i].profile, .count = cases[i].count};
		struct shk_node_facts_doc *doc;
		struct town town;

		town_open(&town);
		doc = about(&town, "cut");
		doc->mig_profiles = (struct shk_vector){&layout, 1};
		doc->replicas = cases[i].replicas;
		town_label(&town, town_mig(&town, "n", "1g.10gb", 7), POOL, "a100");
		print_message("%s: %d\n", cases[i].profile, (int)cases[i].count);
		expect(&town,
		       cases[i].agrees
			   ? ""
			   : "a NodeFacts document and the node's labels disagree about " MIG1);
		town_close(&town);
	}
}

static void a_cut_document_needs_strategy_single(void **)
{
	struct town town;

	town_open(&town);
	cards(&town, "cut", 8)->mig_profile = "1g.10gb";
	town_label(&town, bare(&town, GPU, 56), "mig.strategy", "mixed");
	expect(&town, "NodeFacts cut and the node's labels disagree about the MIG strategy");
	town_close(&town);
}

static void documents_about_one_node_add_up(void **)
{
	struct shk_node_facts_doc *second;
	struct town town;

	town_open(&town);
	about(&town, "product")->product = A100;
	second = about(&town, "number");
	second->cards = 8;
	bare(&town, GPU, 8);
	expect(&town, "");
	about(&town, "same")->cards = 8;
	expect(&town, "");
	about(&town, "third")->cards = 4;
	expect(&town, "NodeFacts third disagrees with another document about this node");
	second->overrides = true; /* over labels only */
	expect(&town, "NodeFacts third disagrees with another document about this node");
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(documents_stand_in_for_labels),
	    cmocka_unit_test(what_nobody_says_is_missing),
	    cmocka_unit_test(more_than_the_cards_are_shares),
	    cmocka_unit_test(a_profile_means_every_card_is_cut_so),
	    cmocka_unit_test(profiles_count_the_nodes_instances),
	    cmocka_unit_test(cards_that_no_table_knows_are_weighed_by_documents),
	    cmocka_unit_test(documents_and_labels_must_agree),
	    cmocka_unit_test(corrected_cards_are_whole),
	    cmocka_unit_test(what_a_document_leaves_open_the_labels_say),
	    cmocka_unit_test(slices_must_agree_too),
	    cmocka_unit_test(a_cut_document_needs_strategy_single),
	    cmocka_unit_test(documents_about_one_node_add_up),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
