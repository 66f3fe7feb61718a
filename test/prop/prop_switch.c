/* prop_switch.c - however a node's sharing is switched, no card comes to two trust domains.
 *
 * One node whose cards are offered whole, shared or cut, under changing names, while pods come,
 * go and stay. The judge is a kubelet that remembers which device each pod was given: before every
 * grant of ours it looks at all devices that a device plugin could hand out. It knows nothing of
 * pools and kinds. SHK_PROP_CASES and SHK_PROP_SEED as in prop_core.c. */
#include "town.h"

#include <stdlib.h>
#include <string.h>

#define MIG1_SHARED MIG1 ".shared"
#define CARDS       2
#define SLICES      7
#define MOST        64 /* devices of a node, and pods there */
#define STEPS       24

struct device {
	const char *resource;
	int card;
	int slice;   /* -1: the whole card */
	int replica; /* of the card or slice */
};

struct holder {
	const struct shk_alloc *alloc;
	struct device devices[2];
};

/* What the device plugin and feature discovery make of the cards. */
static const struct mode {
	const char *resource;
	const char *product;
	bool is_cut;
	bool is_single; /* slices that go by the name of cards */
	int replicas;
} modes[] = {
    {GPU, "NVIDIA-H100-80GB-HBM3", false, false, 1},
    {SHARED, "NVIDIA-H100-80GB-HBM3", false, false, 4},
    {GPU, "NVIDIA-H100-80GB-HBM3-SHARED", false, false, 4},
    {MIG1, "NVIDIA-H100-80GB-HBM3", true, false, 1},
    {MIG1_SHARED, "NVIDIA-H100-80GB-HBM3", true, false, 2},
    {MIG1, "NVIDIA-H100-80GB-HBM3", true, false, 2},
    {GPU, "NVIDIA-H100-80GB-HBM3-MIG-1g.10gb", true, true, 1},
    {GPU, "NVIDIA-H100-80GB-HBM3-MIG-1g.10gb-SHARED", true, true, 2},
};

struct scene {
	struct town town;
	uint64_t dice;
	const struct mode *mode;
	const struct mode *before; /* its name is still reported, without devices */
	struct holder holders[MOST];
	size_t n;
	int n_pods;
};

static int pick(struct scene *scene, int n)
{
	scene->dice ^= scene->dice >> 12;
	scene->dice ^= scene->dice << 25;
	scene->dice ^= scene->dice >> 27;
	return (int)((scene->dice * UINT64_C(2685821657736338717) >> 33) % (uint64_t)n);
}

/* --- the node -------------------------------------------------------------------------------- */

static int n_devices(const struct mode *mode)
{
	return CARDS * (mode->is_cut ? SLICES : 1) * mode->replicas;
}

static void label_all(struct town *town, struct town_node *node, const struct mode *mode)
{
	const char *family = mode->is_cut && !mode->is_single ? "mig-1g.10gb" : "gpu";
	const char *sharing = mode->replicas > 1 ? "time-slicing" : "none";

	town_label(town, node, "mig.strategy", mode->is_single ? "single" : "mixed");
	town_label(town, node, "gpu.product", mode->product);
	town_label(town, node, "gpu.memory", mode->is_single ? "9984" : "81559");
	town_label(town, node, "gpu.slices.gi", mode->is_single ? "1" : NULL);
	town_label_int(town, node, "gpu.count", CARDS);
	town_label(town, node, "gpu.replicas", "0");
	town_label_int(town, node, shk_arena_printf(&town->arena, "%s.count", family),
		       n_devices(mode) / mode->replicas);
	town_label_int(town, node, shk_arena_printf(&town->arena, "%s.replicas", family),
		       mode->replicas);
	town_label(town, node, shk_arena_printf(&town->arena, "%s.sharing-strategy", family),
		   sharing);
}

/* The node as it is now, with all who are there: also what a daemon sees that starts anew. */
static void build(struct scene *scene)
{
	struct town *town = &scene->town;
	struct town_node *node;

	town->n_nodes = 0;
	node = town_node(town, "n");
	label_all(town, node, scene->mode);
	if (scene->before)
		town_offer(town, node, scene->before->resource,
			   pick(scene, 2) ? n_devices(scene->before) : 0, 0);
	town_offer(town, node, scene->mode->resource, n_devices(scene->mode),
		   n_devices(scene->mode));
	town_settle(town);
	for (size_t i = 0; i < scene->n; i++)
		shk_draft_alloc(&town->draft, scene->holders[i].alloc, 0);
}

/* --- the judge ------------------------------------------------------------------------------- */

static bool is_same(const struct device *a, const struct device *b)
{
	return strcmp(a->resource, b->resource) == 0 && a->card == b->card &&
	       a->slice == b->slice && a->replica == b->replica;
}

/* No wall between the two: one card, and not two slices of it. */
static bool touches(const struct device *a, const struct device *b)
{
	return a->card == b->card && (a->slice < 0 || b->slice < 0 || a->slice == b->slice);
}

/* Kubelet knows devices by name and forgets none that a pod holds. */
static bool is_free(const struct scene *scene, const struct device *device)
{
	for (size_t i = 0; i < scene->n; i++) {
		const struct holder *holder = &scene->holders[i];

		for (int64_t k = 0; k < holder->alloc->resources.items[0].count; k++) {
			if (is_same(&holder->devices[k], device))
				return false;
		}
	}
	return true;
}

/* All that the plugin could hand out now. */
static int list_free(const struct scene *scene, struct device free_ones[MOST])
{
	int per_card = n_devices(scene->mode) / CARDS;
	int n = 0;

	for (int i = 0; i < n_devices(scene->mode); i++) {
		struct device device = {
		    .resource = scene->mode->resource,
		    .card = i / per_card,
		    .slice = scene->mode->is_cut ? i % per_card / scene->mode->replicas : -1,
		    .replica = i % scene->mode->replicas,
		};

		if (is_free(scene, &device))
			free_ones[n++] = device;
	}
	return n;
}

static void assert_is_nobody_elses(const struct scene *scene, const struct device *device,
				   const char *domain)
{
	for (size_t i = 0; i < scene->n; i++) {
		const struct holder *holder = &scene->holders[i];

		if (strcmp(holder->alloc->domain, domain) == 0)
			continue;
		for (int64_t k = 0; k < holder->alloc->resources.items[0].count; k++)
			assert_false(touches(&holder->devices[k], device));
	}
}

/* --- what happens ---------------------------------------------------------------------------- */

static bool holds_whole_cards(const struct scene *scene)
{
	for (size_t i = 0; i < scene->n; i++) {
		if (scene->holders[i].devices[0].slice < 0)
			return true;
	}
	return false;
}

/* No card is cut while it is in use. */
static void switch_sharing(struct scene *scene)
{
	const struct mode *now = &modes[pick(scene, sizeof(modes) / sizeof(modes[0]))];

	if (now->is_cut && holds_whole_cards(scene))
		return;
	if (strcmp(now->resource, scene->mode->resource) != 0)
		scene->before = pick(scene, 2) ? scene->mode : NULL;
	else if (scene->before && strcmp(now->resource, scene->before->resource) == 0)
		scene->before = NULL;
	scene->mode = now;
	build(scene);
}

static void end_one(struct scene *scene)
{
	if (scene->n == 0)
		return;
	scene->holders[pick(scene, (int)scene->n)] = scene->holders[scene->n - 1];
	scene->n--;
	build(scene);
}

/* Whichever the plugin likes. */
static void hand_out(struct scene *scene, struct holder *holder, struct device *free_ones,
		     int n_free)
{
	for (int64_t i = 0; i < holder->alloc->resources.items[0].count; i++) {
		int at = pick(scene, n_free--);

		holder->devices[i] = free_ones[at];
		free_ones[at] = free_ones[n_free];
	}
	scene->n++;
}

/* true when the pod came in. */
static bool bring_one(struct scene *scene)
{
	static const char *const spaces[] = {"a", "b", "c"};
	struct town *town = &scene->town;
	const char *uid = shk_arena_printf(&town->arena, "u%02d", scene->n_pods++);
	int count = 1 + pick(scene, 2);
	struct shk_pod *pod =
	    town_pod(town, uid, spaces[pick(scene, 3)], scene->mode->resource, count);
	struct holder *holder = &scene->holders[scene->n];
	struct device free_ones[MOST];
	int n_free = list_free(scene, free_ones);

	pod->accept_shared = true;
	if (pick(scene, 12) == 0 && n_free >= count) {
		holder->alloc = town_adopt(town, pod, "n"); /* by somebody who asks nobody */
	} else if (strcmp(town_ask(town, pod, "n"), "") == 0) {
		assert_true(n_free >= count); /* or kubelet refuses it */
		holder->alloc = town_bind(town, pod, "n");
		for (int i = 0; i < n_free; i++)
			assert_is_nobody_elses(scene, &free_ones[i], holder->alloc->domain);
	} else {
		return false;
	}
	hand_out(scene, holder, free_ones, n_free);
	return true;
}

static size_t run_case(uint64_t seed)
{
	struct scene *scene = calloc(1, sizeof(*scene));
	size_t n_bound = 0;

	assert_non_null(scene);
	scene->dice = seed * UINT64_C(0x9e3779b97f4a7c15) + 1;
	scene->mode = &modes[0];
	town_open(&scene->town);
	town_tenant(&scene->town, "a", NULL, "a");
	town_tenant(&scene->town, "b", NULL, "b");
	town_tenant(&scene->town, "c", "b", "c"); /* b and c trust each other */
	switch_sharing(scene);
	for (int i = 0; i < STEPS; i++) {
		int what = pick(scene, 10);

		if (what < 2)
			switch_sharing(scene);
		else if (what < 4)
			end_one(scene);
		else
			n_bound += bring_one(scene);
	}
	town_close(&scene->town);
	free(scene);
	return n_bound;
}

static uint64_t number_from(const char *variable, uint64_t otherwise)
{
	const char *text = getenv(variable);

	return text ? strtoull(text, NULL, 10) : otherwise;
}

static uint64_t current_seed;

static void no_card_comes_to_two_domains(void **)
{
	uint64_t first = number_from("SHK_PROP_SEED", 1);
	uint64_t n = number_from("SHK_PROP_CASES", 2000);
	size_t n_bound = 0;

	for (current_seed = first; current_seed < first + n; current_seed++)
		n_bound += run_case(current_seed);
	print_message("%llu cases, %zu pods bound\n", (unsigned long long)n, n_bound);
	assert_true(n_bound >= 3 * n);
}

static int say_seed(void **)
{
	print_message("last seed: %llu\n", (unsigned long long)current_seed);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(no_card_comes_to_two_domains, say_seed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
