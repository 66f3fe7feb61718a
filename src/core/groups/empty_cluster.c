#include "shikiri/core/empty_cluster.h"

#include <string.h>

#include "restored_node.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/gang.h"
#include "shikiri/core/layout.h"
#include "shikiri/core/node_health.h"
#include "shikiri/core/peers.h"

#define TRY_WORK 8 /* in node checks */

struct search {
	struct shk_empty_cluster *cluster;
	struct shk_gang gang;
	struct shk_gang_member *members;
	size_t n_members;
	size_t n_changes; /* of the draft, before the first member */
	struct shk_arena peers_arena;
	struct shk_peers *peers;
	const struct shk_gang_member *counted; /* for whose class peers was made */
	size_t n_passed; /* nodes, so that each member starts where the last one fit */
	size_t n_checks;
};

/* --- nodes ------------------------------------------------------------------------------------ */

static void raise_to(struct shk_basket *basket, const struct shk_vector *resources)
{
	for (size_t i = 0; i < resources->n; i++) {
		const struct shk_amount *amount = &resources->items[i];
		int64_t more =
		    amount->count - shk_vector_get(&(struct shk_vector){basket->items, basket->n},
						   amount->resource);

		if (more > 0)
			(void)shk_basket_put(basket, amount->resource, more);
	}
}

/* As much of each resource as the node has in any of its layouts. No real layout has more. */
static struct shk_mig_layout join_layouts(const struct shk_node_base *base,
					  const struct shk_mig_pool *pool, struct shk_arena *arena)
{
	const struct shk_vector present = shk_layout_resources(base, arena);
	size_t most = present.n;
	struct shk_basket basket;

	for (size_t i = 0; i < pool->n_layouts; i++)
		most += pool->layouts[i].resources.n;
	basket = shk_basket_new(most, arena);
	raise_to(&basket, &present);
	for (size_t i = 0; i < pool->n_layouts; i++) {
		const struct shk_vector *resources = &pool->layouts[i].resources;

		if (pool->allows_mode_change || shk_vector_get(resources, SHK_RESOURCE_GPU) ==
						    shk_vector_get(&present, SHK_RESOURCE_GPU))
			raise_to(&basket, resources);
	}
	return (struct shk_mig_layout){shk_layout_name(base->facts), {basket.items, basket.n}};
}

const struct shk_node_base *shk_node_restore(const struct shk_view *view,
					     const struct shk_node_base *base,
					     struct shk_arena *arena)
{
	const struct shk_mig_pool *pool = shk_layout_pool(view, base->facts);
	struct shk_node_facts *facts;
	struct shk_node_base *restored;

	if (!pool && (base->n_pools == 0 || (shk_node_in_service(base) && !base->resting)))
		return base;
	facts = memcpy(SHK_NEW(arena, struct shk_node_facts), base->facts, sizeof *facts);
	restored = memcpy(SHK_NEW(arena, struct shk_node_base), base, sizeof *base);
	shk_node_make_healthy(facts, arena);
	restored->facts = facts;
	if (pool) {
		const struct shk_mig_layout layout = join_layouts(base, pool, arena);

		*restored =
		    *shk_view_imagine(view, shk_layout_apply(facts, &layout, arena), NULL, 0, arena)
			 ->base;
		restored->contradiction = NULL;
	}
	restored->fence = SHK_FITS;
	restored->is_tainted = false;
	restored->resting = NULL;
	return restored;
}

static struct shk_empty_cluster *build(const struct shk_view *view, int64_t now_s, bool is_restored,
				       struct shk_arena *arena)
{
	struct shk_empty_cluster *cluster = SHK_NEW(arena, struct shk_empty_cluster);
	struct shk_draft *draft = &cluster->draft;
	struct shk_node *nodes = SHK_NEW_ARRAY(arena, view->n_nodes, struct shk_node);

	cluster->view = view;
	cluster->now_s = now_s;
	cluster->is_restored = is_restored;
	shk_draft_begin(draft, view, arena);
	shk_books_init(&draft->books, arena);
	cluster->nodes = SHK_NEW_ARRAY(arena, view->n_nodes, uint32_t);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;

		cluster->nodes[i] = (uint32_t)i;
		shk_node_build(arena, is_restored ? shk_node_restore(view, base, arena) : base,
			       view->tenancy, NULL, 0, &nodes[i]);
		shk_books_node(&draft->books, nodes[i].base, +1);
		draft->nodes[i] = &nodes[i];
	}
	draft->pods = shk_pod_index_new(&draft->view, NULL, 0, arena);
	return cluster;
}

struct shk_empty_cluster *shk_empty_cluster_new(const struct shk_view *view, int64_t now_s,
						struct shk_arena *arena)
{
	return build(view, now_s, false, arena);
}

/* --- the search ------------------------------------------------------------------------------- */

static bool place_on(struct search *search, const struct shk_claim *claim,
		     const struct shk_node *node)
{
	struct shk_empty_cluster *cluster = search->cluster;

	cluster->work++;
	if (!shk_node_may_serve(node, claim) || shk_fit_check(claim, node, NULL) != SHK_FITS)
		return false;
	cluster->work += TRY_WORK;
	search->n_checks++;
	return shk_draft_try(&cluster->draft, claim, search->peers, node->base->facts->name,
			     cluster->now_s) != NULL;
}

/* The pods that it needs beside it are not in the empty cluster, but need not end. */
static const struct shk_pod *without_affinity_to_others(const struct shk_gang *gang,
							const struct shk_pod *pod,
							struct shk_arena *arena)
{
	if (!shk_pod_follows(gang->view, pod) ||
	    (gang->follower && strcmp(gang->follower->rules->digest, pod->rules->digest) == 0))
		return pod;

	struct shk_pod *copy = memcpy(SHK_NEW(arena, struct shk_pod), pod, sizeof *pod);
	struct shk_pod_rules *rules = SHK_NEW(arena, struct shk_pod_rules);

	*rules = *pod->rules;
	rules->affinity.n = 0;
	copy->rules = rules;
	return copy;
}

static void count_peers(struct search *search, const struct shk_gang_member *member)
{
	struct shk_draft *draft = &search->cluster->draft;
	const struct shk_pod *pod;

	if (search->counted && search->counted->class_number == member->class_number)
		return;
	shk_arena_reset(&search->peers_arena);
	search->counted = member;
	pod = without_affinity_to_others(&search->gang, member->claim->pod, &search->peers_arena);
	search->cluster->work += shk_peers_cost(draft->pods, pod);
	search->peers = shk_pod_has_peers(&draft->view, pod)
			    ? shk_peers_new_cached(draft->pods, pod, member->claim->matcher,
						   &search->peers_arena)
			    : NULL;
}

static bool place_member(void *context, size_t index, struct shk_node_list *nodes)
{
	struct search *search = context;
	const struct shk_view *view = search->gang.view;
	size_t n = nodes->n - nodes->first;

	count_peers(search, &search->members[index]);
	for (size_t i = 0; i < n; i++, search->n_passed++) {
		uint32_t node = nodes->items[nodes->first + search->n_passed % n];

		if (search->n_checks >= 2 * (search->n_members + view->n_nodes) ||
		    place_on(search, search->members[index].claim, view->nodes[node]))
			return true;
	}
	return false;
}

static void undo_members(void *context)
{
	struct search *search = context;

	shk_draft_undo(&search->cluster->draft, search->n_changes);
	search->n_passed = search->n_checks = 0;
}

static bool awaits_claim(const struct shk_volume_needs *needs)
{
	return needs->unready_claim || needs->is_provisioning;
}

/* However many groups a tenant has, their selectors share one limit. */
static struct shk_matcher *matcher_for(struct shk_empty_cluster *cluster, const struct shk_pod *pod)
{
	const struct shk_view *view = cluster->view;
	struct shk_arena *arena = cluster->draft.arena;
	const struct shk_identity identity =
	    shk_tenancy_identify(view->tenancy, view->policy, pod->namespace_, pod->uid, arena);
	size_t n = cluster->matcher_index.n;
	uint32_t at;

	if (n == 0)
		shk_map_init(&cluster->matcher_index, arena, 0);
	at = shk_map_number(&cluster->matcher_index, identity.tenant_name);
	if (at == n) {
		cluster->matchers = shk_arena_grow(arena, cluster->matchers, n,
						   &cluster->cap_matchers, sizeof(void *));
		cluster->matchers[at] = shk_matcher_new_shared(arena);
	}
	return cluster->matchers[at];
}

static void form_sets(struct search *search, const struct shk_pod_list *pods)
{
	struct shk_empty_cluster *cluster = search->cluster;
	struct shk_arena *arena = cluster->draft.arena;
	struct shk_claim *claims = SHK_NEW_ARRAY(arena, pods->n, struct shk_claim);

	search->members = SHK_NEW_ARRAY(arena, pods->n, struct shk_gang_member);
	search->n_members = pods->n;
	for (size_t i = 0; i < pods->n; i++) {
		shk_claim_build(cluster->view, pods->items[i], arena, &claims[i]);
		claims[i].has_constraints = false; /* a guess must not keep the pods from running */
		if (pods->items[i]->n_claims > 0)
			claims[i].matcher = matcher_for(cluster, pods->items[i]);
		if (cluster->is_restored && awaits_claim(&claims[i].volumes))
			claims[i].volumes = (struct shk_volume_needs){.is_unknown = true};
		search->members[i] = (struct shk_gang_member){.claim = &claims[i], .index = i};
	}
	shk_gang_form(&search->gang, search->members, pods->n,
		      (struct shk_node_list){cluster->nodes, cluster->view->n_nodes, 0}, arena);
}

static void add_running(struct shk_empty_cluster *cluster, const struct shk_pod *pod)
{
	const struct shk_node *node =
	    pod->node_name ? shk_view_node(cluster->view, pod->node_name) : NULL;

	if (node)
		shk_draft_add_pod(&cluster->draft, pod, pod->node_name,
				  shk_node_alloc_of(node, pod));
}

/* The leader may run already. */
static const struct shk_pod *find_follower(const struct shk_empty_cluster *cluster,
					   const struct shk_pod_list *running,
					   const struct shk_pod_list *pending)
{
	struct shk_pod_list all = {.n = running->n + pending->n};

	all.items = SHK_NEW_ARRAY(cluster->draft.arena, all.n, const struct shk_pod *);
	for (size_t i = 0; i < all.n; i++)
		all.items[i] = i < running->n ? running->items[i] : pending->items[i - running->n];
	return shk_gang_follower(cluster->view, &all);
}

bool shk_empty_cluster_holds(struct shk_empty_cluster *cluster, const struct shk_pod_list *running,
			     const struct shk_pod_list *pending)
{
	struct shk_draft *draft = &cluster->draft;
	struct search search = {.cluster = cluster,
				.gang = {.view = &draft->view,
					 .topology = cluster->topology,
					 .follower = find_follower(cluster, running, pending),
					 .place = place_member,
					 .undo = undo_members,
					 .context = &search}};
	bool holds;

	cluster->work = 0;
	for (size_t i = 0; i < running->n; i++)
		add_running(cluster, running->items[i]);
	search.n_changes = draft->n_changes;
	form_sets(&search, pending);
	holds = pending->n == 0 || shk_gang_place(&search.gang, draft->arena) == SHK_GANG_PLACED;
	shk_arena_fini(&search.peers_arena);
	shk_draft_undo(draft, 0);
	draft->pods->log.n = draft->pods->anti_affinity_log.n = 0; /* or each search replays all */
	return holds;
}

enum shk_obstacle shk_empty_cluster_obstacle(struct shk_empty_cluster *cluster,
					     const struct shk_pod_list *running,
					     const struct shk_pod_list *pending)
{
	struct shk_arena *arena = cluster->draft.arena;

	if (shk_empty_cluster_holds(cluster, running, pending))
		return SHK_OBSTACLE_NONE;
	if (!cluster->restored)
		cluster->restored = build(cluster->view, cluster->now_s, true, arena);
	cluster->restored->topology = cluster->topology;
	if (!shk_empty_cluster_holds(cluster->restored, running, pending))
		return SHK_OBSTACLE_LASTING;
	for (size_t i = 0; i < pending->n; i++) {
		const struct shk_volume_needs needs =
		    shk_volume_needs(cluster->view, pending->items[i], arena);

		if (awaits_claim(&needs))
			return SHK_OBSTACLE_CLAIM;
	}
	return SHK_OBSTACLE_NODES;
}

const char *shk_obstacle_text(enum shk_obstacle obstacle)
{
	switch (obstacle) {
	case SHK_OBSTACLE_CLAIM:
		return "a member's PersistentVolumeClaim is not bound yet";
	case SHK_OBSTACLE_NODES:
		return "it needs nodes that are out of service or have another MIG layout";
	case SHK_OBSTACLE_LASTING:
		return "together its pods would never fit the tenant's ceiling or the cluster";
	case SHK_OBSTACLE_NONE:
		break;
	}
	return NULL;
}
