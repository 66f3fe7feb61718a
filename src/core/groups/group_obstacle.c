#include "shikiri/core/group_obstacle.h"

#include <string.h>

#include "misfit.h"
#include "restored_node.h"
#include "shikiri/base/sort.h"
#include "shikiri/core/draft.h"
#include "shikiri/core/entitlement.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/gpu_count.h"
#include "shikiri/core/layout.h"
#include "shikiri/core/node_health.h"
#include "shikiri/core/pod_class.h"
#include "shikiri/core/pod_group.h"
#include "shikiri/core/subtenants.h"
#include "shikiri/core/unknown_claims.h"

#define MOST_CHECKS ((size_t)200000) /* A group may have so many sets, times the nodes. */

struct finding {
	enum shk_group_obstacle_kind kind;
	struct shk_misfit misfit;
};

struct shk_group_obstacles {
	const struct shk_view *view;
	int64_t now_s;
	struct shk_arena *arena;
	/* These three clusters are made on demand. */
	struct shk_empty_cluster *plain;
	struct shk_empty_cluster *in_service; /* Its nodes may take any MIG layout. */
	struct shk_empty_cluster *repaired;   /* It also has the nodes and GPUs that are lost. */
	bool *is_impaired;     /* By node, this says that it is out of service or lacks devices. */
	bool *is_unknown;      /* By node, this says that repairing it has failed. */
	struct shk_map shapes; /* Groups of one shape share a finding. */
	struct finding *findings;
	size_t cap_findings;
};

struct job {
	const struct shk_pending_group *group;
	struct shk_arena *arena;
	struct shk_identity who;
	struct shk_like_members *sets;
	size_t n_sets;
	int64_t work;
};

struct shk_group_obstacles *shk_group_obstacles_new(const struct shk_view *view, int64_t now_s,
						    struct shk_arena *arena)
{
	struct shk_group_obstacles *obstacles = SHK_NEW(arena, struct shk_group_obstacles);

	*obstacles = (struct shk_group_obstacles){.view = view, .now_s = now_s, .arena = arena};
	shk_map_init(&obstacles->shapes, arena, 0);
	return obstacles;
}

/* --- members ---------------------------------------------------------------------------------- */

static int by_size_and_name(const void *a, const void *b)
{
	const struct shk_claim *x = ((const struct shk_like_members *)a)->claim;
	const struct shk_claim *y = ((const struct shk_like_members *)b)->claim;
	int order = shk_compare(shk_gang_member_size(y), shk_gang_member_size(x));

	return order != 0 ? order : strcmp(x->pod->name, y->pod->name);
}

/* Any member's anti-affinity can tell the others apart by their labels. */
static bool needs_labels(const struct shk_pending_group *group)
{
	for (size_t i = 0; i < group->n; i++) {
		if (group->members[i]->pod->rules)
			return true;
	}
	return false;
}

static void form_sets(struct job *job)
{
	const struct shk_pending_group *group = job->group;
	bool with_labels = needs_labels(group);
	struct shk_map classes;

	job->sets = SHK_NEW_ARRAY(job->arena, group->n, struct shk_like_members);
	shk_map_init(&classes, job->arena, 0);
	for (size_t i = 0; i < group->n; i++) {
		const struct shk_claim *claim = group->members[i];
		struct shk_like_members *set = &job->sets[shk_map_number(
		    &classes, shk_pod_class_key(claim, with_labels, job->arena))];

		if (set->n++ == 0 || strcmp(claim->pod->name, set->claim->pod->name) < 0)
			set->claim = claim;
	}
	job->n_sets = classes.n;
	shk_sort(job->sets, job->n_sets, job->n_sets, sizeof *job->sets, by_size_and_name);
}

static const char *name_subtenant(struct shk_identity who)
{
	return who.subtenant ? who.subtenant->name : "";
}

/* Otherwise the members have different limits, which their sets do not show. */
static bool has_one_subtenant(const struct shk_view *view, const struct job *job)
{
	for (size_t i = 1; i < job->group->n; i++) {
		const struct shk_identity who =
		    shk_pod_identify(view, job->group->members[i]->pod, job->arena);

		if (strcmp(name_subtenant(who), name_subtenant(job->who)) != 0)
			return false;
	}
	return true;
}

/* The shape covers all that a finding depends on. */
static const char *describe_shape(const struct job *job)
{
	const char *topology = job->group->group->topology;
	const char **parts = SHK_NEW_ARRAY(job->arena, job->n_sets + 1, const char *);
	bool with_labels = needs_labels(job->group);
	size_t size = 1;
	char *shape;

	for (size_t i = 0; i < job->n_sets; i++)
		parts[i] = shk_arena_printf(
		    job->arena, "%zu %s\n", job->sets[i].n,
		    shk_pod_class_key(job->sets[i].claim, with_labels, job->arena));
	parts[job->n_sets] = shk_arena_printf(job->arena, "%s %s", topology ? topology : "",
					      name_subtenant(job->who));
	for (size_t i = 0; i <= job->n_sets; i++)
		size += strlen(parts[i]);
	shape = shk_arena_alloc(job->arena, size);
	for (size_t i = 0, at = 0; i <= job->n_sets; at += strlen(parts[i++]))
		memcpy(&shape[at], parts[i], strlen(parts[i]) + 1);
	return shape;
}

static bool has_layout_label(const struct shk_selector *selector)
{
	for (size_t i = 0; i < selector->n; i++) {
		if (shk_str_starts(selector->items[i].key, "nvidia.com/mig") ||
		    strcmp(selector->items[i].key, "nvidia.com/gpu.replicas") == 0)
			return true;
	}
	return false;
}

/* A MigPool's node has other labels in each layout. */
static bool selects_by_layout(const struct shk_view *view, const struct shk_placement *placement)
{
	bool has_label = has_layout_label(&placement->selector);

	for (size_t i = 0; i < placement->n_terms; i++)
		has_label |= has_layout_label(&placement->terms[i].labels);
	return has_label && view->tenancy->documents->n_mig_pools > 0;
}

/* What such a pod gets depends on other pods, or is unknown. */
static bool is_unpredictable(const struct shk_view *view, const struct shk_claim *claim,
			     struct job *job)
{
	const struct shk_pod *pod = claim->pod;

	return claim->has_choice || claim->has_devices ||
	       (pod->placement &&
		(pod->placement->is_unclear || selects_by_layout(view, pod->placement))) ||
	       (pod->n_claims > 0 && (claim->claims_digest == 0 ||
				      shk_pod_unknown_selector(view, pod, job->arena, &job->work)));
}

static bool is_provable(const struct shk_view *view, struct job *job)
{
	for (size_t i = 0; i < job->n_sets; i++) {
		if (is_unpredictable(view, job->sets[i].claim, job))
			return false;
	}
	/* While a DRA kind is refused, any node may have GPUs that the view lacks. */
	return !view->dra_refusal && job->n_sets * view->n_nodes <= MOST_CHECKS;
}

/* Returns the request without the constraints that other pods can satisfy, or that end. */
static const struct shk_claim *relax(const struct shk_claim *strict, struct shk_arena *arena)
{
	struct shk_claim *claim = memcpy(SHK_NEW(arena, struct shk_claim), strict, sizeof *claim);
	struct shk_pod *pod = memcpy(SHK_NEW(arena, struct shk_pod), claim->pod, sizeof *pod);

	claim->pod = pod;
	claim->has_constraints = false;
	claim->matcher = NULL;
	claim->rejections = NULL;
	if (claim->volumes.unready_claim || claim->volumes.is_provisioning)
		claim->volumes = (struct shk_volume_needs){.is_unknown = true};
	if (pod->rules) {
		struct shk_pod_rules *rules = SHK_NEW(arena, struct shk_pod_rules);

		*rules = *pod->rules;
		rules->affinity.n = rules->spread.n = 0;
		pod->rules = rules;
	}
	return claim;
}

/* --- nodes ------------------------------------------------------------------------------------ */

static bool has_lost_devices(const struct shk_node_base *base)
{
	for (size_t i = 0; i < base->n_pools; i++) {
		if (base->pools[i].allocatable < base->pools[i].capacity)
			return true;
	}
	return false;
}

/* A GPU that the driver no longer finds is missing from the capacity too. Without a driver, only
 * the GPU Operator's own label is left. */
static bool lacks_labelled_gpus(const struct shk_view *view, const struct shk_node_base *base)
{
	const struct shk_pool *pool = shk_node_pool(base, SHK_RESOURCE_GPU);
	struct shk_arena scratch = {0};
	int64_t count = shk_node_count_gpus(base, view->tenancy->documents, &scratch);

	shk_arena_fini(&scratch);
	if (base->offered == 0)
		return count > 0 ||
		       shk_str_equals(
			   shk_labels_get(&base->facts->labels, "nvidia.com/gpu.present"), "true");
	return base->n_pools == 1 && pool && pool->capacity < count;
}

static bool is_impaired(const struct shk_view *view, const struct shk_node_base *base)
{
	return (base->n_pools > 0 && !shk_node_in_service(base)) || base->when_open ||
	       has_lost_devices(base) || lacks_labelled_gpus(view, base);
}

/* A member may also need other devices, such as RDMA adapters. */
static bool has_unhealthy_resource(const struct shk_node_base *base)
{
	for (size_t i = 0; base->n_pools > 0 && i < base->facts->n_resources; i++) {
		if (base->facts->resources[i].allocatable < base->facts->resources[i].capacity)
			return true;
	}
	return false;
}

static const struct shk_node_base *repair(const struct shk_view *view,
					  const struct shk_node_base *base, struct shk_arena *arena)
{
	struct shk_node_facts *facts =
	    memcpy(SHK_NEW(arena, struct shk_node_facts), base->facts, sizeof *facts);
	struct shk_node_resource *resources =
	    SHK_NEW_ARRAY(arena, facts->n_resources, struct shk_node_resource);

	for (size_t i = 0; i < facts->n_resources; i++) {
		resources[i] = facts->resources[i];
		if (resources[i].allocatable < resources[i].capacity)
			resources[i].allocatable = resources[i].capacity;
	}
	facts->resources = resources;
	shk_node_make_healthy(facts, arena);
	return shk_view_imagine(view, facts, base->slices, base->n_slices, arena)->base;
}

/* A layout lists only GPUs, but the node keeps its other resources, such as RDMA devices. */
static const struct shk_node_base *
restore(const struct shk_view *view, const struct shk_node_base *base, struct shk_arena *arena)
{
	struct shk_node_base *restored = SHK_NEW(arena, struct shk_node_base);
	struct shk_node_facts *facts = SHK_NEW(arena, struct shk_node_facts);

	*restored = *shk_node_restore(view, base, arena);
	*facts = *restored->facts;
	facts->resources = base->facts->resources;
	facts->n_resources = base->facts->n_resources;
	restored->facts = facts;
	return restored;
}

/* The repaired cluster also fills is_unknown. */
static struct shk_empty_cluster *build_cluster(struct shk_group_obstacles *obstacles, bool repairs)
{
	const struct shk_view *view = obstacles->view;
	struct shk_arena *arena = obstacles->arena;
	struct shk_node *nodes = SHK_NEW_ARRAY(arena, view->n_nodes, struct shk_node);
	struct shk_draft *draft = SHK_NEW(arena, struct shk_draft);

	shk_draft_begin(draft, view, arena);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *now = view->nodes[i]->base;
		const struct shk_node_base *base =
		    repairs && obstacles->is_impaired[i] ? repair(view, now, arena) : now;

		if (repairs || shk_node_in_service(base) || shk_layout_pool(view, base->facts))
			base = restore(view, base, arena);
		if (repairs) /* A node that has lost labels shows too little of its GPUs. */
			obstacles->is_unknown[i] =
			    is_impaired(view, base) ||
			    (now->when_open &&
			     now->when_open->facts->labels.n > now->facts->labels.n);
		shk_node_build(arena, base, view->tenancy, NULL, 0, &nodes[i]);
		draft->nodes[i] = &nodes[i];
	}
	return shk_empty_cluster_new(&draft->view, obstacles->now_s, arena);
}

/* It builds the repaired cluster only if a node is impaired. */
static void repair_cluster(struct shk_group_obstacles *obstacles)
{
	const struct shk_view *view = obstacles->view;
	bool has_impaired = false;

	obstacles->is_impaired = SHK_NEW_ARRAY(obstacles->arena, view->n_nodes, bool);
	obstacles->is_unknown = SHK_NEW_ARRAY(obstacles->arena, view->n_nodes, bool);
	for (size_t i = 0; i < view->n_nodes; i++) {
		const struct shk_node_base *base = view->nodes[i]->base;

		obstacles->is_impaired[i] = is_impaired(view, base) || has_unhealthy_resource(base);
		has_impaired |= obstacles->is_impaired[i];
	}
	if (has_impaired)
		obstacles->repaired = build_cluster(obstacles, true);
}

static bool could_serve(const struct shk_node *node, const struct shk_claim *claim,
			const char *tenant)
{
	return shk_node_pool_admits(node->base->node_pool, tenant) &&
	       shk_fit_check(claim, node, NULL) == SHK_FITS &&
	       (node->base->offered == 0 ||
		shk_node_offers_to(node->base, claim, node->base->policy));
}

/* Returns the first impaired node that a member could use after its repair, or else the first. */
static const struct shk_node_base *find_impaired(const struct shk_group_obstacles *obstacles,
						 const struct job *job)
{
	const struct shk_node_base *first = NULL;

	for (size_t i = 0; i < obstacles->view->n_nodes; i++) {
		const struct shk_node_base *base = obstacles->view->nodes[i]->base;
		const struct shk_node *unrepaired = obstacles->in_service->draft.nodes[i];
		bool lacks_gpus;

		if (!obstacles->is_impaired[i])
			continue;
		lacks_gpus = is_impaired(obstacles->view, base);
		if (!first)
			first = base;
		for (size_t set = 0; set < job->n_sets; set++) {
			const struct shk_claim *claim = job->sets[set].claim;

			if ((lacks_gpus || shk_fit_check(claim, unrepaired, NULL) != SHK_FITS) &&
			    could_serve(obstacles->repaired->draft.nodes[i], claim,
					job->who.tenant_name))
				return base;
		}
	}
	return first;
}

/* --- findings --------------------------------------------------------------------------------- */

static const char *tell_outage(const struct shk_view *view, const struct shk_node_base *base,
			       struct shk_arena *arena)
{
	const char *loss = is_impaired(view, base) ? "has lost GPUs" : "has lost devices";
	const char *what =
	    shk_node_in_service(base)
		? loss
		: shk_arena_printf(arena, "is out of service (%s)", shk_node_state(base));

	return shk_arena_printf(arena, "does not fit as a whole while node %s %s",
				base->facts->name, what);
}

static bool has_granted_guarantee(const struct shk_group_obstacles *obstacles)
{
	const struct shk_documents *documents = obstacles->view->tenancy->documents;

	for (size_t i = 0; i < documents->n_grants; i++) {
		if (documents->grants[i].guaranteed > 0 &&
		    documents->grants[i].until_s > obstacles->now_s)
			return true;
	}
	return false;
}

/* GPUs that are kept for a grant are free again once it expires. */
static struct finding conclude(const struct shk_group_obstacles *obstacles,
			       struct shk_misfit misfit)
{
	if (misfit.is_kept && has_granted_guarantee(obstacles))
		return (struct finding){0};
	return (struct finding){SHK_GROUP_OBSTACLE_LASTING, misfit};
}

static struct finding find_misfit(struct shk_group_obstacles *obstacles, struct job *job)
{
	struct shk_like_members *sets =
	    SHK_NEW_ARRAY(obstacles->arena, job->n_sets, struct shk_like_members);
	struct shk_misfit_question question = {.sets = sets,
					       .n_sets = job->n_sets,
					       .n_members = job->group->n,
					       .topology = job->group->group->topology};
	struct shk_misfit now;
	struct shk_misfit later;

	for (size_t i = 0; i < job->n_sets; i++)
		sets[i] = (struct shk_like_members){relax(job->sets[i].claim, obstacles->arena),
						    job->sets[i].n};
	if (!obstacles->in_service)
		obstacles->in_service = build_cluster(obstacles, false);
	question.cluster = obstacles->in_service;
	now = shk_misfit_find(&question, &job->work);
	if (!now.text)
		return (struct finding){0};
	if (!obstacles->is_impaired)
		repair_cluster(obstacles);
	if (!obstacles->repaired)
		return conclude(obstacles, now);
	question.cluster = obstacles->repaired;
	question.is_unknown = obstacles->is_unknown;
	later = shk_misfit_find(&question, &job->work);
	if (later.text)
		return conclude(obstacles, later);
	/* Pods that still run on a closed node use a guarantee, which then keeps fewer GPUs. */
	if (now.is_kept)
		return (struct finding){0};
	return (struct finding){
	    SHK_GROUP_OBSTACLE_OUTAGE,
	    {.text = tell_outage(obstacles->view, find_impaired(obstacles, job), obstacles->arena),
	     .has_no_node = now.has_no_node}};
}

/* If no member is within the guarantee, each one's own reason is already that of a borrower. */
static bool exceeds_guarantee(const struct shk_group_obstacles *obstacles, struct job *job)
{
	const struct shk_view *view = obstacles->view;
	const struct shk_question anywhere = {.candidates = shk_view_candidates(view, job->arena),
					      .n = view->n_nodes};
	struct shk_gang_member *members =
	    SHK_NEW_ARRAY(job->arena, job->group->n, struct shk_gang_member);
	bool has_covered = false;
	size_t n = 0;

	for (size_t set = 0; set < job->n_sets; set++) {
		struct shk_claim *claim = SHK_NEW(job->arena, struct shk_claim);
		struct shk_coverage one;

		*claim = *job->sets[set].claim;
		claim->matcher = NULL;
		for (size_t i = 0; i < job->sets[set].n; i++)
			members[n++].claim = claim;
		one = shk_job_coverage(view, obstacles->now_s, &members[n - 1], 1, &anywhere);
		if (one.parts == 0) /* No node can hold it now, so its charge is unknown. */
			return false;
		has_covered |= one.entitlement != SHK_ENTITLED_NOT;
	}
	job->work += (int64_t)(job->n_sets * view->n_nodes);
	return has_covered &&
	       shk_job_coverage(view, obstacles->now_s, members, n, &anywhere).entitlement ==
		   SHK_ENTITLED_NOT;
}

static struct finding examine(struct shk_group_obstacles *obstacles, struct job *job)
{
	struct finding finding = {0};

	if (is_provable(obstacles->view, job))
		finding = find_misfit(obstacles, job);
	if (finding.kind || !job->who.tenant || !exceeds_guarantee(obstacles, job))
		return finding;
	finding.kind = SHK_GROUP_OBSTACLE_GUARANTEE;
	finding.misfit.text = shk_arena_printf(
	    obstacles->arena, "as a whole exceeds what is left of the guarantee of tenant %s",
	    job->who.tenant->name);
	return finding;
}

static const struct finding *find_by_shape(struct shk_group_obstacles *obstacles, struct job *job)
{
	const char *shape = describe_shape(job);
	uint32_t at = (uint32_t)obstacles->shapes.n;

	if (shk_map_find(&obstacles->shapes, shape, &at))
		return &obstacles->findings[at];
	(void)shk_map_add(&obstacles->shapes, shk_arena_strdup(obstacles->arena, shape), at);
	obstacles->findings = shk_arena_grow(obstacles->arena, obstacles->findings, at,
					     &obstacles->cap_findings, sizeof(struct finding));
	obstacles->findings[at] = examine(obstacles, job);
	return &obstacles->findings[at];
}

static struct shk_group_obstacle tell(struct shk_group_obstacles *obstacles, struct job *job)
{
	const struct finding *finding = find_by_shape(obstacles, job);
	const struct shk_misfit *misfit = &finding->misfit;
	struct shk_group_obstacle obstacle = {.kind = finding->kind,
					      .is_of_all = misfit->has_no_node && job->n_sets == 1,
					      .work = job->work};

	if (finding->kind)
		obstacle.text = shk_arena_printf(
		    obstacles->arena, "Group %s %s%s%s", job->group->group->name, misfit->text,
		    misfit->rest ? job->sets[misfit->set].claim->pod->name : "",
		    misfit->rest ? misfit->rest : "");
	return obstacle;
}

struct shk_group_obstacle shk_group_obstacle_find(struct shk_group_obstacles *obstacles,
						  const struct shk_pending_group *group)
{
	const struct shk_view *view = obstacles->view;
	struct shk_group_obstacle obstacle = {0};
	struct shk_arena scratch = {0};
	struct job job = {.group = group, .arena = &scratch};

	if (group->n < 2 || view->not_ready || view->n_nodes == 0)
		return obstacle;
	job.who = shk_pod_identify(view, group->members[0]->pod, &scratch);
	form_sets(&job);
	if (has_one_subtenant(view, &job))
		obstacle = tell(obstacles, &job);
	shk_arena_fini(&scratch);
	return obstacle;
}

bool shk_group_obstacle_replaces(const struct shk_group_obstacle *obstacle, enum shk_reason own)
{
	if (obstacle->kind == SHK_GROUP_OBSTACLE_GUARANTEE)
		return shk_reason_is_curable(own) && own != SHK_REASON_QUEUED;
	return obstacle->kind && (!obstacle->is_of_all || shk_reason_is_curable(own));
}

bool shk_group_has_faulty_member(struct shk_group_obstacles *obstacles,
				 const struct shk_pending_group *group)
{
	struct shk_arena scratch = {0};
	struct job job = {.group = group, .arena = &scratch};
	bool is_faulty = false;

	if (!obstacles->plain)
		obstacles->plain =
		    shk_empty_cluster_new(obstacles->view, obstacles->now_s, obstacles->arena);
	form_sets(&job);
	for (size_t i = 0; i < job.n_sets && !is_faulty; i++) {
		const struct shk_pod *pod = job.sets[i].claim->pod;

		is_faulty = !shk_empty_cluster_holds(obstacles->plain, &(struct shk_pod_list){0},
						     &(struct shk_pod_list){.items = &pod, .n = 1});
	}
	shk_arena_fini(&scratch);
	return is_faulty;
}
