#include "random_town.h"

#include <stdlib.h>

#include "shikiri/core/classes.h"
#include "shikiri/core/reassign.h"

#define HOUR_MS INT64_C(3600000)

uint64_t number_from(const char *variable, uint64_t otherwise)
{
	const char *text = getenv(variable);

	return text ? strtoull(text, NULL, 10) : otherwise;
}

/* xorshift64* */
static uint64_t roll(struct dice *dice)
{
	dice->state ^= dice->state >> 12;
	dice->state ^= dice->state << 25;
	dice->state ^= dice->state >> 27;
	return dice->state * UINT64_C(2685821657736338717);
}

int64_t pick(struct dice *dice, int64_t n)
{
	return (int64_t)(roll(dice) >> 33) % n;
}

bool chance(struct dice *dice, int percent)
{
	return pick(dice, 100) < percent;
}

static const char *const tenant_names[] = {"t0", "t1", "t2", "t3"};
static const char *const domain_names[] = {"d0", "d1", "d2"};
static const char *const spaces[] = {"t0", "t1", "t2", "t3", "lost", "kube-system"};
static const char *const units[] = {
    "gpuEquivalents",      "computeSlices", "memoryGiB", "costPerHour", GPU, SHARED, MIG1,
    "gpuEquivalents/A100", GPU "/H100"};
static const char *const wanted[] = {GPU,  SHARED, MIG1,
				     MIG2, MIG3,   "nvidia.com/mig-1g.10gb.shared"};

static void random_node(struct town *town, struct dice *dice, const char *name)
{
	struct town_node *node;

	switch (pick(dice, 6)) {
	case 0:
		node = town_cards(town, name, 1 + pick(dice, 8));
		if (chance(dice, 30))
			town_label(town, node, "gpu.product", "NVIDIA-A100-SXM4-80GB");
		break;
	case 1:
		node = town_shared(town, name, 1 + pick(dice, 3), 2 + pick(dice, 3));
		break;
	case 2:
		node = town_disguised(town, name, 1 + pick(dice, 3), 2 + pick(dice, 3));
		break;
	case 3:
		node = town_single(town, name, 1 + pick(dice, 2));
		break;
	default:
		node = town_mig(town, name, chance(dice, 50) ? "1g.10gb" : "3g.40gb",
				1 + pick(dice, 7));
		if (chance(dice, 50))
			town_offer(town, node, GPU, 2, 2);
		town_label(town, node, "gpu.replicas", chance(dice, 95) ? "1" : "0");
	}
	if (chance(dice, 8))
		town_label(town, node, "mig.config.state", chance(dice, 50) ? "failed" : "pending");
	if (chance(dice, 8))
		town_label(town, node, "gpu.count", chance(dice, 50) ? "0" : NULL);
	if (chance(dice, 15))
		town_label(town, node, "gpu.sharing-strategy", "mps");
	node->facts.load.cpu_milli = 8000 * (1 + pick(dice, 8));
}

static enum shk_level random_level(struct dice *dice, int percent)
{
	return chance(dice, percent) ? (enum shk_level)(1 + pick(dice, 3)) : SHK_LEVEL_NONE;
}

static void random_bands(struct town *town, struct dice *dice)
{
	static const char *const preempts[] = {"brief"};
	const struct shk_band bands[] = {
	    {.name = "brief",
	     .min_priority = 10,
	     .max_priority = 19,
	     .may_borrow = true,
	     .reclaimable = true,
	     .max_runtime_ms = HOUR_MS},
	    {.name = "young",
	     .min_priority = 20,
	     .max_priority = 29,
	     .may_borrow = true,
	     .reclaimable = true,
	     .min_runtime_ms = HOUR_MS},
	    {.name = "high",
	     .min_priority = 50,
	     .max_priority = 100,
	     .reclaimable = chance(dice, 50),
	     .lists_preempts = chance(dice, 30),
	     .preempts = preempts,
	     .n_preempts = 1},
	};

	for (size_t i = 0; i < sizeof(bands) / sizeof(bands[0]); i++)
		town->bands[town->n_bands++] = bands[i];
}

static void random_tenants(struct town *town, struct dice *dice)
{
	for (int i = 0; i < 3; i++)
		town->domains[town->n_domains++] = (struct shk_trust_domain){
		    .name = domain_names[i], .isolation = random_level(dice, 20)};
	for (int i = 0; i < 4; i++) {
		struct town_tenant *tenant = town_tenant(
		    town, tenant_names[i], domain_names[pick(dice, 3)], tenant_names[i]);

		tenant->tenant.isolation = random_level(dice, 10);
		tenant->tenant.pod_isolation = random_level(dice, 40);
		for (size_t u = 0; u < sizeof(units) / sizeof(units[0]); u++) {
			int64_t guaranteed = chance(dice, 60) ? pick(dice, 6) : -1;

			if (chance(dice, 35))
				town_quota(tenant, units[u], guaranteed,
					   (guaranteed < 0 ? 0 : guaranteed) + pick(dice, 40),
					   pick(dice, 3));
		}
	}
	random_bands(town, dice);
}

static void random_policy(struct town *town, struct dice *dice)
{
	struct shk_policy *policy = &town->policy;

	policy->across_domains = chance(dice, 70) ? SHK_LEVEL_MIG : random_level(dice, 100);
	policy->allow_disguised = chance(dice, 40);
	policy->allow_unmapped = chance(dice, 20);
	policy->preempt_across_domains = chance(dice, 50);
	policy->spare_soft_pools = pick(dice, 3);
	policy->max_shares_time_slicing = pick(dice, 3);
	policy->mig_charge = (enum shk_mig_charge)(1 + pick(dice, 3));
	policy->objective = chance(dice, 80) ? SHK_OBJECTIVE_PACK : SHK_OBJECTIVE_SPREAD;
}

struct shk_pod *random_pod(struct town *town, struct dice *dice, int number)
{
	const char *uid = shk_arena_printf(&town->arena, "u%03d", number);
	struct shk_pod *pod =
	    town_pod(town, uid, spaces[pick(dice, 6)], wanted[pick(dice, 6)], 1 + pick(dice, 3));

	if (chance(dice, 15))
		town_also(town, pod, chance(dice, 50) ? GPU : MIG1, 1);
	pod->isolation = random_level(dice, 15);
	pod->accept_shared = chance(dice, 50);
	pod->priority = pick(dice, 100);
	pod->started_s = town->now_s - pick(dice, 2 * HOUR_MS / 1000);
	return pod;
}

void random_town(struct town *town, struct dice *dice)
{
	int64_t nodes = 1 + pick(dice, 10);

	town_open(town);
	random_policy(town, dice);
	random_tenants(town, dice);
	for (int64_t i = 0; i < nodes; i++)
		random_node(town, dice, shk_arena_printf(&town->arena, "n%02d", (int)i));
	town_settle(town);
	for (int64_t i = pick(dice, 5); i > 0; i--) {
		struct shk_pod *pod = random_pod(town, dice, 900 + (int)i);

		town_adopt(town, pod, town->draft.view.nodes[pick(dice, nodes)]->base->facts->name);
	}
}

void reclassify(struct town *town, const char *tenant, const struct shk_alloc **running,
		size_t n_running)
{
	const struct shk_alloc **own =
	    SHK_NEW_ARRAY(&town->arena, n_running, const struct shk_alloc *);
	const enum shk_quota_class *classes;
	size_t n_others = 0;
	size_t n = 0;

	for (size_t i = 0; i < n_running; i++) {
		if (shk_str_equals(running[i]->tenant, tenant))
			own[n++] = running[i];
		else
			running[n_others++] = running[i];
	}
	classes = shk_classes_find(&town->draft.view, shk_tenancy_tenant(&town->tenancy, tenant),
				   town->now_s, own, n, &town->arena);
	for (size_t i = 0; i < n; i++) {
		struct shk_alloc *alloc = SHK_NEW(&town->arena, struct shk_alloc);

		*alloc = *own[i];
		alloc->quota_class = classes[i];
		const struct shk_identity stays = {.reason = SHK_REASON_TENANT_UNKNOWN};

		(void)shk_alloc_reassign(&town->draft.view, &stays, NULL, &town->arena, alloc);
		shk_draft_release(&town->draft, own[i]);
		shk_draft_alloc(&town->draft, alloc, NULL);
		running[n_others + i] = alloc;
	}
}
