#include "unblock_priv.h"

#include <string.h>

#include "job.h"
#include "reclaim_blockers.h"
#include "shikiri/core/node_health.h"
#include "shikiri/core/victims.h"

#define MOST_LOOKS  INT64_C(200000) /* at nodes, for one pod: some 50 ms */
#define GROUP_LOOKS 8               /* a decision on one node costs about that many */

const char *shk_help_name(enum shk_help help)
{
	static const char *const names[SHK_HELP_COUNT] = {
	    [SHK_HELP_WAIT_FOR] = "waitFor", [SHK_HELP_REPARTITION] = "repartition",
	    [SHK_HELP_CHANGE] = "change",    [SHK_HELP_GRANT] = "grant",
	    [SHK_HELP_PREEMPT] = "preempt",  [SHK_HELP_ADMIN] = "admin",
	};

	return names[help];
}

bool is_plain(const char *text)
{
	return *text != '\0' && text[strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789"
						  "ABCDEFGHIJKLMNOPQRSTUVWXYZ-._/")] == '\0';
}

void search_add(struct search *search, enum shk_help help, const char *text, const char *command)
{
	if (search->n < SHK_UNBLOCKERS)
		search->found[search->n++] = (struct shk_unblocker){help, text, command};
}

bool search_passes(struct search *search, const struct shk_view *view,
		   const struct shk_question *question, struct way *ret_way)
{
	const struct shk_load *load = &question->claim->pod->load;
	struct shk_question fitting = *question;
	struct way way = {.n = 0};
	struct shk_decision decision;
	struct shk_arena scratch; /* verdicts on thousands of nodes, each time */
	struct shk_candidate *candidates;

	if (search->looks <= 0)
		return false;
	search->looks -= (int64_t)question->n;
	shk_arena_init(&scratch, 0);
	fitting.candidates = candidates =
	    SHK_NEW_ARRAY(&scratch, question->n, struct shk_candidate);
	fitting.n = 0;
	fitting.peers = search->plight->peers;
	fitting.n_ranked = 1; /* none would be all */
	for (size_t i = 0; i < question->n; i++) {
		const struct shk_candidate *candidate = &question->candidates[i];

		if (candidate->node && shk_node_has_room(candidate->node, load))
			candidates[fitting.n++] = *candidate;
	}
	shk_decide(view, search->plight->moment, &fitting, &scratch, &decision);
	way.n = decision.n_feasible;
	if (way.n > 0)
		way.node = candidates[decision.order[0]].name;
	shk_arena_fini(&scratch);
	if (way.n > 0 && search->plight->n_members > 0) {
		search->looks -= (int64_t)(search->plight->n_members + view->n_nodes) * GROUP_LOOKS;
		way.n = shk_job_fits(search->plight, view, question) ? way.n : 0;
	}
	if (ret_way)
		*ret_way = way;
	return way.n > 0;
}

bool search_takes(struct search *search, const struct shk_claim *claim, struct way *ret_way)
{
	const struct shk_question question = {
	    .claim = claim,
	    .candidates = search->plight->candidates,
	    .n = search->plight->n,
	};

	return search_passes(search, search->plight->view, &question, ret_way);
}

const struct shk_verdict *shk_plight_refusal(const struct shk_plight *plight, size_t *ret_index)
{
	const struct shk_decision *decision = plight->decision;
	size_t best = decision->furthest_index;

	for (size_t i = 0; i < decision->n; i++) {
		const struct shk_verdict *verdict = &decision->verdicts[i];

		if (verdict->reason == decision->furthest &&
		    verdict->asked - verdict->available <
			decision->verdicts[best].asked - decision->verdicts[best].available)
			best = i;
	}
	*ret_index = best;
	return decision->n > 0 ? &decision->verdicts[best] : NULL;
}

/* --- nodes that are closed for now ------------------------------------------------------------ */

struct fence {
	enum shk_reason reason;
	enum shk_help help;
	const char *text[2];    /* before and after the node's name */
	const char *command[2]; /* likewise */
};

static const struct fence fences[] = {
    {SHK_REASON_MIG_RECONFIGURING,
     SHK_HELP_REPARTITION,
     {"wait until the MIG layout of ", " has changed: the pod would fit there"},
     {"kubectl wait --for=jsonpath='{.metadata.labels.nvidia\\.com/mig\\.config\\.state}'=success "
      "--timeout=30m node/",
      ""}},
    {SHK_REASON_DRIVER_UPGRADING,
     SHK_HELP_REPARTITION,
     {"wait until ", " has its new driver: the pod would fit there"},
     {"kubectl wait --for=jsonpath='{.metadata.labels.nvidia\\.com/gpu-driver-upgrade-state}'="
      "upgrade-done --timeout=60m node/",
      ""}},
    {SHK_REASON_MIG_FAILED, /* the same label again changes nothing */
     SHK_HELP_ADMIN,
     {"restart mig-manager on ", " so that it retries the MIG configuration"},
     {SHK_RESTART_MIG_MANAGER, ""}},
    {SHK_REASON_GPU_CORDONED,
     SHK_HELP_ADMIN,
     {"uncordon ", " for GPU pods"},
     {"shikirictl uncordon ", ""}},
    {SHK_REASON_GPU_UNHEALTHY,
     SHK_HELP_ADMIN,
     {"repair the unhealthy GPU of ", ", then uncordon the node"},
     {"shikirictl uncordon ", ""}},
};

/* The node as it would be without its fence. */
static struct shk_candidate open_node(const struct shk_candidate *candidate,
				      struct shk_arena *arena)
{
	struct shk_node_base *base = SHK_NEW(arena, struct shk_node_base);
	struct shk_node *node = SHK_NEW(arena, struct shk_node);

	*base = *candidate->node->base;
	base->fence = SHK_FITS;
	*node = *candidate->node;
	node->base = base;
	return (struct shk_candidate){.name = candidate->name, .node = node};
}

static bool is_stalled(const struct shk_candidate *candidate, enum shk_reason reason)
{
	return (reason == SHK_REASON_MIG_RECONFIGURING || reason == SHK_REASON_MIG_FAILED) &&
	       shk_mig_is_stalled(&candidate->node->base->facts->labels);
}

/* The node offers nothing while its device plugin is paused, so the pod cannot be tried on it. */
static void search_stalled(struct search *search)
{
	const struct shk_plight *plight = search->plight;

	for (size_t i = 0; i < plight->n; i++) {
		const char *name = plight->candidates[i].name;

		if (!is_stalled(&plight->candidates[i], plight->decision->verdicts[i].reason) ||
		    !is_plain(name))
			continue;
		search_add(search, SHK_HELP_ADMIN,
			   shk_arena_printf(
			       search->arena,
			       "restart mig-manager on %s, which left GPU components paused", name),
			   shk_arena_printf(search->arena, SHK_RESTART_MIG_MANAGER "%s", name));
		return;
	}
}

static bool search_fence(struct search *search, const struct fence *fence,
			 const struct shk_candidate *candidate)
{
	const struct shk_candidate open = open_node(candidate, search->arena);
	const struct shk_question question = {
	    .claim = search->plight->claim, .candidates = &open, .n = 1};

	if (!is_plain(open.name) || is_stalled(candidate, fence->reason) ||
	    !search_passes(search, search->plight->view, &question, NULL))
		return false;
	search_add(
	    search, fence->help,
	    shk_arena_printf(search->arena, "%s%s%s", fence->text[0], open.name, fence->text[1]),
	    shk_arena_printf(search->arena, "%s%s%s", fence->command[0], open.name,
			     fence->command[1]));
	return true;
}

static void search_fences(struct search *search, enum shk_help help)
{
	const struct shk_plight *plight = search->plight;

	for (size_t at = 0; at < sizeof fences / sizeof fences[0]; at++) {
		bool is_found = fences[at].help != help;

		for (size_t i = 0; i < plight->n && !is_found; i++) {
			if (plight->decision->verdicts[i].reason == fences[at].reason)
				is_found =
				    search_fence(search, &fences[at], &plight->candidates[i]);
		}
	}
}

static void search_repartitions(struct search *search)
{
	search_fences(search, SHK_HELP_REPARTITION);
}

static void search_cordons(struct search *search)
{
	search_stalled(search);
	search_fences(search, SHK_HELP_ADMIN);
}

/* --- who could be evicted --------------------------------------------------------------------- */

/* Only whom the reader may know. */
static bool may_name(const struct search *search, const struct shk_evictions *evictions)
{
	for (size_t i = 0; i < evictions->n; i++) {
		const struct shk_alloc *alloc = evictions->items[i].who->alloc;

		if (search_knows(search, alloc) != SHK_KNOWN_THERE ||
		    !is_plain(alloc->namespace_) || !is_plain(alloc->name))
			return false;
	}
	return true;
}

static void evict(struct search *search, enum shk_help help, const char *how, const char *node,
		  const struct shk_evictions *evictions)
{
	const char *names = "";
	const char *command = "";

	for (size_t i = 0; i < evictions->n; i++) {
		const struct shk_alloc *alloc = evictions->items[i].who->alloc;

		names = shk_arena_printf(search->arena, "%s%s%s/%s", names, i > 0 ? ", " : "",
					 alloc->namespace_, alloc->name);
		command =
		    shk_arena_printf(search->arena, "%s%skubectl -n %s delete pod %s", command,
				     i > 0 ? " && " : "", alloc->namespace_, alloc->name);
	}
	search_add(search, help,
		   shk_arena_printf(search->arena, "free GPUs on %s by %s %s", node, how, names),
		   command);
}

/* Deleting these again would change nothing. */
static bool are_terminating(const struct shk_evictions *evictions)
{
	for (size_t i = 0; i < evictions->n; i++) {
		if (!evictions->items[i].who->pod->deleting)
			return false;
	}
	return true;
}

static void search_victims(struct search *search)
{
	const struct shk_plight *plight = search->plight;
	const struct shk_need_ask ask = {.view = plight->view,
					 .moment = plight->moment,
					 .claim = plight->claim,
					 .peers = plight->peers,
					 .budgets = plight->pdbs,
					 .n_budgets = plight->n_pdbs,
					 .takes_back = true};
	struct shk_urgent *urgent = shk_urgent_new(&ask, search->arena);
	struct shk_evictions best = {0};
	const char *node = NULL;

	if (shk_fit_unevaluated(plight->view, plight->claim->pod))
		return;
	for (size_t i = 0; i < plight->n && search->looks > 0; i++) {
		struct shk_evictions evictions;
		struct shk_site site;

		if (!shk_reason_is_curable(plight->decision->verdicts[i].reason))
			continue;
		site = shk_site_for(plight->claim->pod, plight->candidates[i].node, plight->pods,
				    search->arena);
		search->looks -= 1 + (int64_t)site.n;
		if (!shk_urgent_clear(urgent, &site, &evictions) || !may_name(search, &evictions) ||
		    (node && shk_evictions_compare(&evictions, &best) >= 0))
			continue;
		node = plight->candidates[i].name;
		best = evictions;
	}
	if (node && !are_terminating(&best) && search_starts_group(search, &best))
		evict(search, SHK_HELP_PREEMPT,
		      best.n_protected > 0 || shk_plight_is_blocked_by_pdb(plight, search->arena)
			  ? "overriding a PodDisruptionBudget and deleting"
			  : "preempting",
		      node, &best);
}

static void search_blockers(struct search *search)
{
	struct shk_evictions pods;
	const char *node = shk_reclaim_blockers(search->plight, search->arena, &pods);

	if (node && may_name(search, &pods) && search_starts_group(search, &pods) &&
	    !shk_fit_unevaluated(search->plight->view, search->plight->claim->pod))
		evict(search, SHK_HELP_ADMIN, "overriding another tenant's guarantee and evicting",
		      node, &pods);
}

/* --- the whole -------------------------------------------------------------------------------- */

size_t shk_unblock(const struct shk_plight *plight, struct shk_arena *arena,
		   struct shk_unblocker ret_found[SHK_UNBLOCKERS])
{
	/* The least effort first. */
	static void (*const ways[])(struct search * search) = {
	    search_rollout,    search_repartitions, search_annotations, search_own_pods,
	    search_stuck,      search_resources,    search_taints,      search_placement,
	    search_priorities, search_grants,       search_budgets,     search_subtenant,
	    search_victims,    search_cordons,      search_vanished,    search_tenants,
	    search_blockers,   search_others_pods,
	};
	const struct shk_verdict nowhere = {.reason = plight->decision->furthest};
	struct search search = {
	    .plight = plight, .arena = arena, .found = ret_found, .looks = MOST_LOOKS};

	search.refusal = shk_plight_refusal(plight, &search.refusal_at);
	if (!search.refusal)
		search.refusal = &nowhere;
	if (!is_plain(plight->claim->pod->namespace_) || !is_plain(plight->claim->pod->name))
		return 0;
	if (plight->decision->n_feasible > 0) { /* only its group is refused, perhaps by quota */
		search.refusal_at = plight->decision->order[0];
		search.refusal = &plight->decision->verdicts[search.refusal_at];
		search_grants(&search);
		return search.n;
	}
	for (size_t i = 0; i < sizeof ways / sizeof ways[0] && search.n < SHK_UNBLOCKERS; i++)
		ways[i](&search);
	return search.n;
}
