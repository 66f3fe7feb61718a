#include "mig_sim.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/core/layout.h"
#include "shikiri/base/units.h"
#include "shikiri/core/decide.h"
#include "shikiri/wire/documents.h"
#include "shikiri/wire/repartition.h"

#define CHANGE_S        300
#define ROUNDS_PER_TICK 12

const struct shk_amount sim_offers[SIM_LAYOUTS] = {
    {"nvidia.com/mig-1g.10gb", 7, SHK_POOL_MIG},
    {"nvidia.com/mig-3g.40gb", 2, SHK_POOL_MIG},
    {"nvidia.com/gpu", 1, SHK_POOL_CARD},
    {"nvidia.com/gpu.shared", 4, SHK_POOL_SHARED},
};

static const char rules[] =
    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: lab}\n"
    "spec: {namespaces: [lab]}\n---\n"
    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: broke}\n"
    "spec: {namespaces: [broke], quota: {gpuEquivalents: {ceiling: 0}}}\n---\n"
    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: owner}\n"
    "spec: {namespaces: [owner]}\n---\n"
    "apiVersion: shikiri.dev/v1\nkind: MigPool\nmetadata: {name: all}\n"
    "spec: {nodeSelector: {matchLabels: {nvidia.com/mig.strategy: mixed}},\n"
    "       layouts: {replaced: {nvidia.com/gpu: 1}}}\n";

static void set_label(struct sim *sim, struct sim_node *node, const char *key, const char *value)
{
	struct shk_labels *labels = &node->facts.labels;
	struct shk_pair *items = SHK_NEW_ARRAY(&sim->arena, labels->n, struct shk_pair);

	for (size_t i = 0; i < labels->n; i++)
		items[i] = strcmp(labels->items[i].key, key) == 0 ? (struct shk_pair){key, value}
								  : labels->items[i];
	labels->items = items;
}

static void add_node(struct sim *sim, int layout)
{
	const struct shk_pair labels[] = {
	    {"nvidia.com/gpu.count", shk_arena_printf(&sim->arena, "%d", (int)sim->gpus_per_node)},
	    {"nvidia.com/gpu.product", "NVIDIA-H100-80GB-HBM3"},
	    {"nvidia.com/mig.strategy", "mixed"},
	};
	const struct shk_node_facts facts = {
	    .name = shk_arena_printf(&sim->arena, "%04zu", sim->n_nodes),
	    .labels = {labels, 3},
	    .ready = true};
	struct sim_node *node = &sim->nodes[sim->n_nodes++];

	node->facts = *shk_layout_apply(&facts, &sim->layouts[layout], &sim->arena);
	if (layout == SIM_SHARED)
		set_label(sim, node, "nvidia.com/gpu.replicas", "4");
}

void sim_init(struct sim *sim, const size_t n_nodes[SIM_LAYOUTS], int64_t gpus_per_node)
{
	const struct shk_document *documents;
	struct shk_error err;
	size_t total =
	    n_nodes[SIM_SMALL] + n_nodes[SIM_LARGE] + n_nodes[SIM_WHOLE] + n_nodes[SIM_SHARED];
	size_t n;

	*sim = (struct sim){.gpus_per_node = gpus_per_node};
	if (shk_documents_decode(shk_sv(rules), &sim->arena, &documents, &n, &err))
		abort();
	shk_documents_collect(documents, n, &sim->arena, &sim->documents);
	shk_tenancy_build(&sim->arena, &sim->documents, NULL, 0, &sim->tenancy);
	shk_policy_default(&sim->policy);
	sim->pool = sim->documents.mig_pools[0];
	sim->pool.layouts = sim->layouts;
	sim->pool.n_layouts = SIM_SHARED;
	sim->documents.mig_pools = &sim->pool;
	sim->nodes = SHK_NEW_ARRAY(&sim->arena, total, struct sim_node);
	sim->records.items = SHK_NEW_ARRAY(&sim->arena, total, struct shk_repartition);
	for (int layout = 0; layout < SIM_LAYOUTS; layout++) {
		struct shk_amount *amount = SHK_NEW(&sim->arena, struct shk_amount);

		*amount = sim_offers[layout];
		amount->count *= gpus_per_node;
		sim->layouts[layout] = (struct shk_mig_layout){
		    shk_arena_printf(&sim->arena, "%d", layout), {amount, 1}};
		for (size_t i = 0; i < n_nodes[layout]; i++)
			add_node(sim, layout);
	}
}

void sim_guarantee(struct sim *sim, const char *unit, int64_t guaranteed, int64_t lendable)
{
	size_t n = sim->documents.n_tenants;
	struct shk_tenant *tenants = SHK_NEW_ARRAY(&sim->arena, n, struct shk_tenant);
	struct shk_quota_entry *entry = SHK_NEW(&sim->arena, struct shk_quota_entry);

	*entry = (struct shk_quota_entry){.unit = unit,
					  .has_guaranteed = true,
					  .unlimited = true,
					  .guaranteed = guaranteed * SHK_PARTS,
					  .lendable = lendable * SHK_PARTS};
	memcpy(tenants, sim->documents.tenants, n * sizeof *tenants);
	tenants[n - 1].quota = entry;
	tenants[n - 1].n_quota = 1;
	sim->documents.tenants = tenants;
	shk_tenancy_build(&sim->arena, &sim->documents, NULL, 0, &sim->tenancy);
}

void sim_fini(struct sim *sim)
{
	shk_arena_fini(&sim->arena);
	shk_arena_fini(&sim->tick);
}

/* Nodes and layouts are named by their index. */
static size_t index_of(const char *name)
{
	return strtoul(name, NULL, 10);
}

static double uniform(struct sim *sim)
{
	return (rand_r(&sim->seed) + 1.0) / (RAND_MAX + 2.0);
}

static void append(struct sim *sim, struct sim_pods *pods, struct sim_pod *pod)
{
	pods->items = shk_arena_grow(&sim->arena, pods->items, pods->n, &pods->cap, sizeof(void *));
	pods->items[pods->n++] = pod;
}

struct sim_pod *sim_create_pod(struct sim *sim, const struct sim_class *class_)
{
	struct sim_pod *pod = SHK_NEW(&sim->arena, struct sim_pod);
	const char *name = shk_arena_printf(&sim->arena, "%06zu", sim->n_created++);
	size_t at = sim->pending.n;

	pod->class_ = class_;
	pod->left_s = (int64_t)(class_->mean_life_s *
				(class_->has_long_tail ? -log(uniform(sim)) : 0.5 + uniform(sim)));
	pod->need = (struct shk_need){sim_offers[class_->layout].resource, class_->count,
				      class_->count, true, NULL};
	pod->pod = (struct shk_pod){.uid = name,
				    .name = name,
				    .namespace_ = "lab",
				    .has_priority = true,
				    .priority = class_->priority,
				    .created_s = sim->now_s,
				    .needs = &pod->need,
				    .n_needs = 1};
	append(sim, &sim->pending, pod);
	for (; at > 0 && sim->pending.items[at - 1]->pod.priority < class_->priority; at--)
		sim->pending.items[at] = sim->pending.items[at - 1];
	sim->pending.items[at] = pod;
	return pod;
}

static const struct shk_node *build_node(struct sim *sim, size_t index)
{
	const struct shk_repartition *record =
	    shk_repartition_find(&sim->records, sim->nodes[index].facts.name);
	const struct shk_node_context context = {.policy = &sim->policy,
						 .documents = &sim->documents,
						 .reconfiguring =
						     record && record->step != SHK_STEP_FINISHED};
	struct shk_resident *residents =
	    SHK_NEW_ARRAY(&sim->tick, 7 * (size_t)sim->gpus_per_node, struct shk_resident);
	struct shk_node_base *base = SHK_NEW(&sim->tick, struct shk_node_base);
	struct shk_node *node = SHK_NEW(&sim->tick, struct shk_node);
	size_t n = 0;

	shk_node_base_build(&sim->tick, &sim->nodes[index].facts, &context, base);
	for (size_t i = 0; i < sim->running.n; i++) {
		if (sim->running.items[i]->node != index)
			continue;
		residents[n].alloc = &sim->running.items[i]->alloc;
		shk_books_alloc(&sim->draft.books, residents[n].alloc, +1);
		shk_books_resident(&sim->draft.books, base, residents[n++].alloc, +1);
	}
	shk_node_build(&sim->tick, base, &sim->tenancy, residents, n, node);
	return node;
}

struct shk_repartition_input sim_input(struct sim *sim)
{
	static const struct shk_books no_books;
	const struct shk_view view = {
	    .tenancy = &sim->tenancy, .policy = &sim->policy, .books = &no_books};
	const struct shk_node **nodes;
	struct shk_pending_pod *pods;

	shk_arena_reset(&sim->tick);
	nodes = SHK_NEW_ARRAY(&sim->tick, sim->n_nodes, const struct shk_node *);
	pods = SHK_NEW_ARRAY(&sim->tick, sim->pending.n, struct shk_pending_pod);
	shk_draft_begin(&sim->draft, &view, &sim->tick);
	for (size_t i = 0; i < sim->n_nodes; i++)
		nodes[i] = build_node(sim, i);
	shk_draft_nodes(&sim->draft, nodes, sim->n_nodes);
	for (size_t i = 0; i < sim->pending.n; i++)
		pods[i].pod = &sim->pending.items[i]->pod;
	return (struct shk_repartition_input){.view = &sim->draft.view,
					      .now_s = sim->now_s,
					      .pods = pods,
					      .n_pods = sim->pending.n,
					      .records = sim->records};
}

static bool bind_pod(struct sim *sim, struct sim_pod *pod)
{
	const struct shk_moment moment = {.now_s = sim->now_s};
	struct shk_candidate *candidates =
	    SHK_NEW_ARRAY(&sim->tick, sim->n_nodes, struct shk_candidate);
	struct shk_claim request;
	const struct shk_question question = {
	    .claim = &request, .candidates = candidates, .n = sim->n_nodes, .n_ranked = 1};
	struct shk_decision decision;

	for (size_t i = 0; i < sim->n_nodes; i++)
		candidates[i] =
		    (struct shk_candidate){sim->nodes[i].facts.name, sim->draft.nodes[i]};
	shk_claim_build(&sim->draft.view, &pod->pod, &sim->tick, &request);
	shk_decide(&sim->draft.view, &moment, &question, &sim->tick, &decision);
	if (decision.n_feasible == 0)
		return false;
	pod->node = decision.order[0];
	shk_alloc_make(&decision, &request, candidates[pod->node].node,
		       &decision.verdicts[pod->node], &sim->arena, &pod->alloc);
	pod->alloc.model = shk_arena_strdup(&sim->arena, pod->alloc.model);
	pod->alloc.variant = shk_arena_strdup(&sim->arena, shk_alloc_variant(&pod->alloc));
	pod->alloc.profile = shk_arena_strdup(&sim->arena, pod->alloc.profile);
	pod->alloc.state = SHK_ALLOC_BOUND;
	shk_draft_alloc(&sim->draft, &pod->alloc, NULL);
	return true;
}

static void schedule(struct sim *sim)
{
	bool is_full[SIM_LAYOUTS] = {false}; /* the pods of one layout request the same */
	double free_gpus = (double)sim->n_nodes * (double)sim->gpus_per_node + 1e-6;
	size_t n = 0;

	for (size_t i = 0; i < sim->running.n; i++)
		free_gpus -= sim->running.items[i]->class_->gpus;
	if (!sim->is_ideal && sim->pending.n > 0)
		(void)sim_input(sim);
	for (size_t i = 0; i < sim->pending.n; i++) {
		struct sim_pod *pod = sim->pending.items[i];
		const struct sim_class *class_ = pod->class_;

		if (!is_full[class_->layout] &&
		    (sim->is_ideal ? class_->gpus <= free_gpus : bind_pod(sim, pod))) {
			free_gpus -= class_->gpus;
			append(sim, &sim->running, pod);
		} else {
			is_full[class_->layout] = true;
			sim->pending.items[n++] = pod;
		}
	}
	sim->pending.n = n;
}

static void store(struct sim *sim, const struct shk_repartition *record)
{
	const struct shk_repartition *old = shk_repartition_find(&sim->records, record->node);
	size_t at = old ? (size_t)(old - sim->records.items) : sim->records.n++;
	struct shk_error err;

	if (shk_repartition_decode(shk_sv(shk_repartition_encode(record, &sim->tick)), &sim->arena,
				   &sim->records.items[at], &err))
		abort();
}

/* Returns whether another round should follow within the tick. */
static bool advance(struct sim *sim, struct shk_repartition record,
		    const struct shk_repartitions *plans, int64_t now_s)
{
	struct sim_node *node = &sim->nodes[index_of(record.node)];
	const struct shk_repartition_observation seen = {
	    .now_s = now_s,
	    .plan = shk_repartition_find(plans, record.node),
	    .node = shk_view_imagine(&sim->draft.view, &node->facts, NULL, 0, &sim->tick)->base,
	    .has_gpu_pods = sim->draft.nodes[index_of(record.node)]->n_residents > 0,
	    .is_busy = shk_repartition_is_busy(&sim->records),
	};
	enum shk_repartition_action action = shk_repartition_advance(&record, &seen);

	assert(action != SHK_ACTION_REVERT);
	if (action == SHK_ACTION_STORE)
		store(sim, &record);
	if (action == SHK_ACTION_CORDON || action == SHK_ACTION_UNCORDON)
		node->facts.unschedulable = action == SHK_ACTION_CORDON;
	if (action == SHK_ACTION_RELABEL) {
		set_label(sim, node, SHK_LABEL_MIG_CONFIG, record.to);
		node->next = &sim->layouts[index_of(record.to)];
		node->relabeled_s = sim->now_s;
		node->n_changes++;
		sim->n_changes++;
	}
	return action != SHK_ACTION_WAIT || record.step == SHK_STEP_RELABELING;
}

static bool run_round(struct sim *sim, int64_t now_s)
{
	const struct shk_repartition_input input = sim_input(sim);
	const struct shk_repartitions plans = shk_repartition_plan(&input, &sim->tick);
	const struct shk_repartition *next = shk_repartition_choose(&plans, &sim->records);

	for (size_t i = 0; i < sim->records.n; i++) {
		if (sim->records.items[i].step != SHK_STEP_FINISHED &&
		    advance(sim, sim->records.items[i], &plans, now_s))
			return true;
	}
	return next && advance(sim, *next, &plans, now_s);
}

void sim_tick(struct sim *sim)
{
	size_t n = 0;
	int round = 0;

	for (struct sim_node *node = sim->nodes; node < sim->nodes + sim->n_nodes; node++) {
		if (node->next && sim->now_s >= node->relabeled_s + CHANGE_S) {
			node->facts = *shk_layout_apply(&node->facts, node->next, &sim->arena);
			node->facts.unschedulable = true;
			node->next = NULL;
		}
	}
	schedule(sim);
	while (sim->documents.n_mig_pools > 0 && round < ROUNDS_PER_TICK &&
	       run_round(sim, sim->now_s + round))
		round++;
	if (round > 0)
		schedule(sim);
	for (size_t i = 0; i < sim->running.n; i++) {
		struct sim_pod *pod = sim->running.items[i];

		sim->gpu_hours += pod->class_->gpus * SIM_TICK_S / SIM_HOUR_S;
		pod->left_s -= SIM_TICK_S;
		if (pod->left_s > SIM_TICK_S / 2)
			sim->running.items[n++] = pod;
	}
	sim->running.n = n;
	sim->waited_s += (double)sim->pending.n * SIM_TICK_S;
	sim->now_s += SIM_TICK_S;
}

double sim_run_day(struct sim *sim, const struct sim_class *classes, size_t n)
{
	double gpus = (double)sim->n_nodes * (double)sim->gpus_per_node;

	while (sim->now_s < SIM_DAY_S) {
		double wave = sin(2 * acos(-1) * (double)sim->now_s / SIM_DAY_S);

		for (const struct sim_class *c = classes; c < classes + n; c++) {
			double left = (c->load + c->swing * wave) * gpus / c->gpus * SIM_TICK_S /
					  c->mean_life_s +
				      log(uniform(sim));

			while (left > 0) {
				(void)sim_create_pod(sim, c);
				left += log(uniform(sim));
			}
		}
		sim_tick(sim);
	}
	return 100 * sim->gpu_hours / (24 * gpus);
}
