/* Guarantees in random clusters of whole GPUs, MIG slices and replicas. After every step, each
 * tenant can use all that it keeps, and no pod is refused free GPUs unless that promise forbids it.
 *
 * Each guarantee is made from nodes of its own. The oracle knows only the devices, their sizes and
 * who may share them. Its amounts are in 28ths of a GPU. */
#include "random_town.h"

#define N_TENANTS  4
#define MOST_NODES 10
#define N_STEPS    40
#define WHOLE      28
#define HEAVY_PODS 2 /* that the CPUs of a node with replicas can run */

enum hardware { H100, A100, SLICES, REPLICAS, N_HARDWARE };
enum style { NO_QUOTA, RECOMMENDED, PLAIN_RESOURCE, GENERAL, CAPPED };

static const struct {
	const char *model;
	int64_t devices; /* of a node */
	int64_t size;
} hardware[N_HARDWARE] = {{"H100", 4, WHOLE},
			  {"A100-SXM4-80GB", 4, WHOLE},
			  {"A100-SXM4-80GB", 7, WHOLE / 7},
			  {"L40S", 8, WHOLE / 4}};
static const char *const names[N_TENANTS] = {"t0", "t1", "t2", "t3"};

struct owner {
	enum style style;
	enum hardware own;
	unsigned usable; /* bits: the hardware on which its guarantee is kept, */
	unsigned capped; /* and that under its ceiling */
	int64_t guaranteed;
	int64_t lendable;
	int64_t ceiling;
	const char *domain;
};

struct request {
	int tenant;
	int64_t count;
	enum hardware hardware;
	bool takes_any_model;
	bool is_heavy;
};

struct scene {
	struct town town;
	struct dice dice;
	bool is_recommended;
	bool disguises;
	bool was_edited; /* a new trust domain can close what a tenant kept */
	struct owner owners[N_TENANTS];
	enum hardware nodes[MOST_NODES];
	const struct shk_alloc *running[N_STEPS];
	size_t n_running;
	int n_pods;
	int n_probes;
	int n_refusals;
};

/* --- the cluster ------------------------------------------------------------------------------ */

static const char *resource_of(const struct scene *scene, enum hardware kind)
{
	if (kind == SLICES)
		return MIG1;
	return kind == REPLICAS && !scene->disguises ? SHARED : GPU;
}

static void add_node(struct scene *scene, enum hardware kind)
{
	struct town *town = &scene->town;
	const char *name = shk_arena_printf(&town->arena, "n%zu", town->n_nodes);
	struct town_node *node;

	scene->nodes[town->n_nodes] = kind;
	if (kind == REPLICAS)
		node = (scene->disguises ? town_disguised : town_shared)(town, name, 2, 4);
	else
		node =
		    kind == SLICES ? town_mig(town, name, "1g.10gb", 7) : town_cards(town, name, 4);
	town_label(town, node, "nvidia.com/gpu.product",
		   shk_arena_printf(&town->arena, "NVIDIA-%s", hardware[kind].model));
}

static void add_ceiling(struct scene *scene, struct owner *owner, struct town_tenant *tenant)
{
	static const char *const units[] = {[H100] = "gpuEquivalents/H100", [A100] = GPU "/A100"};
	enum hardware kind =
	    owner->own == H100 || (owner->own != A100 && chance(&scene->dice, 50)) ? A100 : H100;

	owner->capped = 1U << kind;
	owner->ceiling = WHOLE * pick(&scene->dice, 3);
	town_quota(tenant, units[kind], -1, owner->ceiling / WHOLE, -1);
}

/* Replicas are guaranteed and lent in whole pools. */
static void add_guarantee(struct scene *scene, struct owner *owner, struct town_tenant *tenant)
{
	int64_t n_nodes = 1 + pick(&scene->dice, 2);
	int64_t size = hardware[owner->own].size;
	int64_t step = owner->own == REPLICAS ? 2 * WHOLE : WHOLE;

	for (int64_t i = 0; i < n_nodes; i++)
		add_node(scene, owner->own);
	owner->guaranteed = n_nodes * hardware[owner->own].devices * size;
	owner->lendable = owner->guaranteed / step * pick(&scene->dice, 3) / 2 * step;
	if (owner->style == RECOMMENDED) {
		owner->usable = 1U << owner->own;
		town_quota(tenant, "gpuEquivalents", -1, 1000, -1);
		town_quota(tenant,
			   shk_arena_printf(&scene->town.arena, "%s/%s",
					    resource_of(scene, owner->own),
					    hardware[owner->own].model),
			   owner->guaranteed / size, 1000, owner->lendable / size);
		return;
	}
	owner->usable = owner->style == PLAIN_RESOURCE ? 1U << H100 | 1U << A100 : ~0U;
	town_quota(tenant, owner->style == PLAIN_RESOURCE ? GPU : "gpuEquivalents",
		   owner->guaranteed / WHOLE, 1000, owner->lendable / WHOLE);
	if (owner->style == CAPPED)
		add_ceiling(scene, owner, tenant);
}

static void open_scene(struct scene *scene, uint64_t seed, bool is_recommended)
{
	struct dice *dice = &scene->dice;

	dice->state = seed * UINT64_C(0x9e3779b97f4a7c15);
	scene->n_running = 0;
	scene->was_edited = false;
	scene->is_recommended = is_recommended;
	scene->disguises = chance(dice, 50);
	town_open(&scene->town);
	scene->town.policy.spare_soft_pools = pick(dice, 3);
	for (int i = 0; i < N_TENANTS; i++) {
		struct owner *owner = &scene->owners[i];
		struct town_tenant *tenant;

		*owner = (struct owner){.domain = chance(dice, 25) ? "common" : names[i]};
		tenant = town_tenant(&scene->town, names[i], owner->domain, names[i]);
		if (i > 0 && chance(dice, 25))
			continue;
		owner->style = is_recommended ? RECOMMENDED : (enum style)(1 + pick(dice, CAPPED));
		owner->own =
		    (enum hardware)pick(dice, owner->style == PLAIN_RESOURCE ? SLICES : N_HARDWARE);
		add_guarantee(scene, owner, tenant);
	}
	for (int64_t i = pick(dice, 3); i > 0; i--)
		add_node(scene, (enum hardware)pick(dice, N_HARDWARE));
	town_settle(&scene->town);
}

/* --- the oracle ------------------------------------------------------------------------------- */

/* Devices in use. */
struct usage {
	int64_t of[N_TENANTS][MOST_NODES];
};

static struct usage usage_of(const struct scene *scene, bool with_borrowed)
{
	struct usage usage = {0};

	for (size_t i = 0; i < scene->n_running; i++) {
		const struct shk_alloc *alloc = scene->running[i];

		if (with_borrowed || alloc->quota_class != SHK_CLASS_BORROWED)
			usage.of[alloc->tenant[1] - '0'][alloc->node[1] - '0'] +=
			    alloc->resources.items->count;
	}
	return usage;
}

static int64_t free_for(const struct scene *scene, const struct usage *usage, int tenant,
			size_t node)
{
	enum hardware kind = scene->nodes[node];
	int64_t devices = hardware[kind].devices;

	for (int i = 0; i < N_TENANTS; i++) {
		if (kind == REPLICAS && usage->of[i][node] > 0 &&
		    !shk_str_equals(scene->owners[i].domain, scene->owners[tenant].domain))
			return 0;
		devices -= usage->of[i][node];
	}
	return devices * hardware[kind].size;
}

static int64_t used_on(const struct scene *scene, const struct usage *usage, int tenant,
		       unsigned kinds)
{
	int64_t sum = 0;

	for (size_t i = 0; i < scene->town.n_nodes; i++) {
		if (kinds & 1U << scene->nodes[i])
			sum += usage->of[tenant][i] * hardware[scene->nodes[i]].size;
	}
	return sum;
}

/* A disguised replica counts like a whole GPU in a plain resource. */
static int64_t unused_of(const struct scene *scene, const struct usage *usage, int tenant)
{
	const struct owner *owner = &scene->owners[tenant];
	int64_t unused = owner->guaranteed - used_on(scene, usage, tenant, owner->usable);

	if (owner->style == PLAIN_RESOURCE && scene->disguises)
		unused -= 4 * used_on(scene, usage, tenant, 1U << REPLICAS);
	return unused;
}

/* What is free for the tenant on those kinds of node. No node is counted twice. */
static int64_t count_room(const struct scene *scene, const struct usage *usage, int tenant,
			  unsigned kinds, unsigned *counted)
{
	int64_t sum = 0;

	for (size_t k = 0; k < scene->town.n_nodes; k++) {
		int64_t room = kinds & 1U << scene->nodes[k] && !(*counted & 1U << k)
				   ? free_for(scene, usage, tenant, k)
				   : 0;

		sum += room;
		*counted |= room > 0 ? 1U << k : 0;
	}
	return sum;
}

/* Each digit of the cut leaves a tenant out (0), takes it (1), or takes what exceeds its ceiling
 * (2). */
static int64_t shortfall_of(const struct scene *scene, const struct usage *usage, int cut,
			    bool with_lent)
{
	int64_t sum = 0;
	unsigned counted = 0;

	for (int i = 0; i < N_TENANTS; i++, cut /= 3) {
		const struct owner *owner = &scene->owners[i];
		unsigned kinds = cut % 3 == 2 ? owner->usable & ~owner->capped : owner->usable;

		if (cut % 3 == 2 && !owner->capped)
			return 0;
		if (cut % 3 == 0)
			continue;
		sum += unused_of(scene, usage, i) -
		       (with_lent && owner->own != REPLICAS ? 0 : owner->lendable);
		if (cut % 3 == 2)
			sum -= owner->ceiling - used_on(scene, usage, i, owner->capped);
		sum -= count_room(scene, usage, i, kinds, &counted);
	}
	return sum;
}

/* Hall's theorem. Lent replicas never count, because a guaranteed pod may open a lent pool. */
static bool is_short(const struct scene *scene, const struct usage *usage, bool with_lent)
{
	for (int cut = 1; cut < 3 * 3 * 3 * 3; cut++) {
		if (shortfall_of(scene, usage, cut, with_lent) > 0)
			return true;
	}
	return false;
}

static bool is_owed_pool(const struct scene *scene, const struct usage *usage,
			 const struct request *request)
{
	int64_t unused = unused_of(scene, usage, request->tenant);

	for (size_t i = 0; i < scene->town.n_nodes; i++) {
		if (scene->nodes[i] == REPLICAS && usage->of[request->tenant][i] > 0)
			unused -= free_for(scene, usage, request->tenant, i);
	}
	return scene->owners[request->tenant].usable & 1U << REPLICAS && unused >= WHOLE;
}

/* --- pods ------------------------------------------------------------------------------------- */

static bool is_offered(const struct scene *scene, const struct request *request, size_t node)
{
	enum hardware kind = scene->nodes[node];

	if (kind == REPLICAS && request->is_heavy &&
	    scene->town.draft.nodes[node]->n_residents >= HEAVY_PODS)
		return false;
	return kind == request->hardware ||
	       (request->takes_any_model && kind < SLICES && request->hardware < SLICES);
}

/* The decision is in the town, with a verdict for each node. */
static const struct shk_pod *filter(struct scene *scene, const struct request *request)
{
	struct town *town = &scene->town;
	struct shk_pod *pod =
	    town_pod(town, shk_arena_printf(&town->arena, "u%09d", scene->n_pods++),
		     names[request->tenant], resource_of(scene, request->hardware), request->count);
	struct shk_candidate candidates[MOST_NODES];
	const struct shk_question question = {
	    .claim = &town->claim, .candidates = candidates, .n = town->n_nodes};

	pod->accept_shared = request->hardware == REPLICAS;
	for (size_t i = 0; i < town->n_nodes; i++)
		candidates[i] = (struct shk_candidate){
		    town->nodes[i]->facts.name,
		    is_offered(scene, request, i) ? town->draft.nodes[i] : NULL};
	shk_claim_build(&town->draft.view, pod, &town->arena, &town->claim);
	shk_decide(&town->draft.view, &(struct shk_moment){.now_s = town->now_s}, &question,
		   &town->arena, &town->decision);
	return pod;
}

static struct request draw_request(struct scene *scene)
{
	struct request request = {.tenant = (int)pick(&scene->dice, N_TENANTS)};

	request.hardware = scene->nodes[pick(&scene->dice, (int64_t)scene->town.n_nodes)];
	request.count = request.hardware == REPLICAS ? 1 : 1 + pick(&scene->dice, 4);
	request.takes_any_model = chance(&scene->dice, 60);
	request.is_heavy = chance(&scene->dice, 60);
	return request;
}

static bool is_refused_in_vain(struct scene *scene, const struct request *request, size_t node)
{
	enum shk_reason reason = scene->town.decision.verdicts[node].reason;
	struct usage usage = usage_of(scene, true);

	if (!is_offered(scene, request, node) || reason == SHK_REASON_QUOTA_CEILING ||
	    free_for(scene, &usage, request->tenant, node) <
		request->count * hardware[request->hardware].size)
		return false;
	if (reason == SHK_REASON_POOL_LIMIT)
		return is_owed_pool(scene, &usage, request);
	scene->n_refusals++;
	usage.of[request->tenant][node] += request->count;
	return !is_short(scene, &usage, false);
}

static void run_pod(struct scene *scene, const struct shk_pod *pod, size_t node)
{
	scene->running[scene->n_running++] =
	    town_adopt(&scene->town, pod, scene->town.nodes[node]->facts.name);
	reclassify(&scene->town, pod->namespace_, scene->running, scene->n_running);
}

/* This and the next return the fault, or NULL. Where guarantees overlap, a last resort may take
 * what others keep, so that pod is left out. */
static const char *start_pod(struct scene *scene)
{
	const struct request request = draw_request(scene);
	const struct shk_pod *pod = filter(scene, &request);
	const struct shk_decision *decision = &scene->town.decision;
	const struct usage usage = usage_of(scene, true);
	uint32_t node;

	for (size_t i = 0; i < decision->n && decision->n_feasible == 0; i++) {
		if (is_refused_in_vain(scene, &request, i))
			return "no promise forbids a pod that is refused";
	}
	if (decision->n_feasible == 0)
		return NULL;
	node = decision->order[pick(&scene->dice, (int64_t)decision->n_feasible)];
	if (free_for(scene, &usage, request.tenant, node) == 0)
		return "a pod joins another trust domain";
	if (scene->is_recommended || !decision->verdicts[node].is_last_resort)
		run_pod(scene, pod, node);
	return NULL;
}

static const char *probe(struct scene *scene, int tenant)
{
	const struct owner *owner = &scene->owners[tenant];
	const struct usage usage = usage_of(scene, true);
	const struct usage guaranteed = usage_of(scene, false);

	if (is_short(scene, &usage, false))
		return "the free GPUs are not enough for what the tenants keep";
	if (scene->is_recommended && is_short(scene, &guaranteed, true))
		return "the borrowers hold too little for the lenders";
	if (unused_of(scene, &usage, tenant) - owner->lendable < WHOLE)
		return NULL;
	scene->n_probes++;
	for (enum hardware kind = 0; kind < N_HARDWARE; kind++) {
		if (!(owner->usable & 1U << kind))
			continue;
		(void)filter(scene,
			     &(struct request){.tenant = tenant, .count = 1, .hardware = kind});
		if (scene->town.decision.n_feasible > 0)
			return NULL;
	}
	return "a tenant cannot start a pod on what it keeps";
}

static void end_pod(struct scene *scene)
{
	size_t at = (size_t)pick(&scene->dice, (int64_t)scene->n_running);
	const struct shk_alloc *ended = scene->running[at];

	shk_draft_release(&scene->town.draft, ended);
	scene->running[at] = scene->running[--scene->n_running];
	reclassify(&scene->town, ended->tenant, scene->running, scene->n_running);
}

static void edit_domain(struct scene *scene, int tenant)
{
	struct town *town = &scene->town;
	struct owner *owner = &scene->owners[tenant];
	struct shk_tenant *tenants = SHK_NEW_ARRAY(&town->arena, N_TENANTS, struct shk_tenant);

	owner->domain = owner->domain == names[tenant] ? "common" : names[tenant];
	for (int i = 0; i < N_TENANTS; i++)
		tenants[i] = town->documents.tenants[i];
	tenants[tenant].domain = owner->domain;
	town->documents.tenants = tenants;
	scene->was_edited |= owner->domain == names[tenant];
	reclassify(town, names[tenant], scene->running, scene->n_running);
}

static const char *take_step(struct scene *scene, int step)
{
	const char *fault = NULL;

	if (step > N_STEPS / 2 && chance(&scene->dice, 5))
		edit_domain(scene, step % N_TENANTS);
	else if (scene->n_running > 0 && chance(&scene->dice, 20))
		end_pod(scene);
	else
		fault = start_pod(scene);
	return fault || scene->was_edited ? fault : probe(scene, step % N_TENANTS);
}

static void check_scenes(bool is_recommended)
{
	uint64_t n_seeds = number_from("SHK_PROP_CASES", 300);
	static struct scene scene;
	int n_faults = 0;

	scene.n_probes = scene.n_refusals = 0;
	for (uint64_t seed = 1; seed <= n_seeds; seed++) {
		const char *fault = NULL;
		int step = 0;

		open_scene(&scene, seed, is_recommended);
		while (step < N_STEPS && !fault)
			fault = take_step(&scene, step++);
		if (fault && n_faults++ < 5)
			print_error("seed %d, step %d: %s\n", (int)seed, step, fault);
		town_close(&scene.town);
	}
	assert_int_equal(n_faults, 0);
	assert_true(scene.n_probes > (int)n_seeds && scene.n_refusals > (int)n_seeds);
}

static void recommended_quotas_hold_without_exception(void **)
{
	check_scenes(true);
}

static void overlapping_quotas_hold_but_for_last_resorts(void **)
{
	check_scenes(false);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(recommended_quotas_hold_without_exception),
	    cmocka_unit_test(overlapping_quotas_hold_but_for_last_resorts)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
