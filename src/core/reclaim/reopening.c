/* reopening.c - whether a job only has to wait for a node that has just closed. */
#include "search.h"

#include "shikiri/core/node_health.h"

static const char *first_closed(const struct shk_reclaim_cluster *cluster)
{
	const struct shk_view *view = &cluster->draft->view;

	for (size_t i = 0; i < view->n_nodes; i++) {
		if (shk_node_may_reopen(view->nodes[i]->base, cluster->moment->now_s))
			return view->nodes[i]->base->facts->name;
	}
	return NULL;
}

static void count_node(struct shk_books *books, const struct shk_node *node, int sign)
{
	shk_books_node(books, node->base, sign);
	for (size_t i = 0; i < node->n_residents; i++)
		shk_books_resident(books, node->base, node->residents[i].alloc, sign);
}

static void reopen(struct shk_draft *draft, size_t at)
{
	const struct shk_node *closed = draft->nodes[at];
	struct shk_node *node = SHK_NEW(draft->arena, struct shk_node);
	struct shk_resident *residents =
	    SHK_NEW_ARRAY(draft->arena, closed->n_residents, struct shk_resident);

	for (size_t i = 0; i < closed->n_residents; i++)
		residents[i].alloc = closed->residents[i].alloc;
	shk_node_build(draft->arena, closed->base->when_open, draft->view.tenancy, residents,
		       closed->n_residents, node);
	node->load = closed->load;
	count_node(&draft->books, closed, -1);
	count_node(&draft->books, node, +1);
	draft->nodes[at] = node;
}

static struct shk_reclaim_result place(struct shk_reclaim_cluster cluster,
				       const struct shk_reclaim_job *like, bool reopens,
				       struct shk_arena *arena)
{
	struct shk_reclaim_job job = {
	    .members = SHK_NEW_ARRAY(arena, like->n_members, struct shk_gang_member),
	    .n_members = like->n_members,
	    .gang = {.topology = like->gang.topology, .domain = like->gang.domain},
	    .is_group = like->is_group};
	struct search search = {
	    .cluster = &cluster, .job = &job, .arena = arena, .evicts_nothing = true};
	struct shk_draft draft;

	for (size_t i = 0; i < job.n_members; i++)
		job.members[i] =
		    (struct shk_gang_member){.claim = like->members[i].claim, .index = i};
	shk_draft_fork(&draft, cluster.draft, arena);
	cluster.draft = &draft;
	for (size_t i = 0; reopens && i < draft.view.n_nodes; i++) {
		if (shk_node_may_reopen(draft.nodes[i]->base, cluster.moment->now_s))
			reopen(&draft, i);
	}
	shk_reclaim_job_form(&job, &cluster, NULL, arena);
	shk_reclaim_run(&search);
	shk_draft_drop(&draft);
	search.result.n_looks += 1 + (int64_t)draft.view.n_nodes / CHECKS_PER_LOOK;
	return search.result;
}

/* A refused DRA kind may end as soon as any other cause, but no trial can say what fits then. */
static const char *find_unsure_node(const struct shk_reclaim_cluster *cluster,
				    const struct shk_reclaim_job *job)
{
	const struct shk_view *view = &cluster->draft->view;
	const char *node = NULL;

	if (!view->dra_refusal || cluster->moment->now_s - view->dra_refused_s >= SHK_AWAITED_S)
		return NULL;
	for (size_t i = 0; i < job->n_members && !node; i++)
		node = shk_find_unsure_node(view, job->members[i].claim);
	return node;
}

struct shk_reclaim_result shk_reclaim_await_node(const struct shk_reclaim_cluster *cluster,
						 const struct shk_reclaim_job *job,
						 struct shk_arena *arena)
{
	const char *closed = first_closed(cluster);
	struct shk_reclaim_result result = {.closed_node = find_unsure_node(cluster, job)};

	if (result.closed_node) {
		result.hindrances = SHK_HINDRANCE_CLOSED_NODE;
		return result;
	}
	if (closed)
		result = place(*cluster, job, true, arena);
	/* If it seems to fit anyway, something else keeps it waiting. */
	if (result.n_steps == 0 || place(*cluster, job, false, arena).n_steps > 0)
		return (struct shk_reclaim_result){.n_looks = result.n_looks, .work = result.work};
	result.closed_node = closed;
	result.hindrances = SHK_HINDRANCE_CLOSED_NODE;
	for (size_t i = 0; i < result.n_steps; i++) {
		const char *name = result.steps[i].alloc->node;

		if (shk_node_may_reopen(shk_view_node(&cluster->draft->view, name)->base,
					cluster->moment->now_s))
			result.closed_node = name;
	}
	return result;
}

const char *shk_reclaim_await_sentence(const struct shk_reclaim_result *result)
{
	if (result->n_steps > 0)
		return shk_hindrances_sentence(SHK_HINDRANCE_CLOSED_NODE);
	return "Nothing is evicted for the pod for up to two minutes, because it may fit on a node "
	       "with DRA devices";
}
