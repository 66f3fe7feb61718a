/* nominated.c - pods for which others have been evicted, while they wait for their node.
 *
 * A nomination's hold counts the pod's GPUs and quota. The pod also needs CPU, memory, other
 * resources and distance from the pods that it repels. */
#include "planning.h"

#include "shikiri/core/fit.h"

static void set_expected(struct planning *p, const struct shk_member *member, const char *node,
			 bool is_expected)
{
	bool *was_expected = &p->is_expected[member - p->state->members];

	if (is_expected && !*was_expected)
		shk_draft_add_pod(&p->draft, member->pod, node, NULL);
	if (!is_expected && *was_expected)
		shk_draft_remove_pod(&p->draft, member->pod, node);
	*was_expected = is_expected;
}

void shk_nominated_count(struct planning *p, const struct entry *entry)
{
	const struct shk_moment *all = p->input->moment;

	p->moment.n_holds = 0;
	for (size_t i = 0; i < all->n_holds; i++) {
		struct shk_hold hold = all->holds[i];
		const struct shk_member *member =
		    hold.is_claim ? shk_pending_member(p->plan, hold.uid) : NULL;
		bool is_own = member && entry_of(member) == entry;

		if (member)
			set_expected(p, member, hold.node,
				     !member->turn && !is_own && hold.against >= p->priority);
		if (is_own) { /* the checks treat a nominated pod differently */
			hold.resources.n = hold.claims.n = 0;
			hold.charge = (struct shk_charge){0};
			hold.pool_resource = NULL;
		}
		if (hold.is_claim && (!member || !member->turn))
			p->nominations[p->moment.n_holds++] = hold;
	}
}

/* The nominated pods that the pod must respect. The nodes are parallel to them. */
static struct shk_pod_list list_ahead(const struct shk_edition *edition,
				      const struct shk_claim *claim, const char **nodes,
				      struct shk_arena *arena)
{
	struct shk_pod_list ahead = {
	    .items = SHK_NEW_ARRAY(arena, edition->n_claims, const struct shk_pod *)};

	for (size_t i = 0; i < edition->n_claims; i++) {
		const struct shk_hold *hold = &edition->claims[i];
		const struct shk_pod_object *pod = shk_edition_pod(edition, hold->uid);

		if (!pod || hold->against < claim->priority ||
		    shk_str_equals(hold->uid, claim->pod->uid) ||
		    shk_pods_share_group(&pod->pod, claim->pod))
			continue;
		nodes[ahead.n] = hold->node;
		ahead.items[ahead.n++] = &pod->pod;
	}
	return ahead;
}

/* taken has the nominated nodes. Anti-affinity can reach the rest of their zones too. */
static bool would_obstruct(const struct shk_pod *pod, struct shk_peers *peers,
			   const struct shk_node *node, const struct shk_map *taken)
{
	enum shk_reason reason = node ? shk_peers_check(peers, node) : SHK_FITS;

	return reason == SHK_REASON_POD_ANTI_AFFINITY ||
	       (node && shk_map_find(taken, node->base->facts->name, NULL) &&
		(reason != SHK_FITS || !shk_node_has_room(node, &pod->load)));
}

void shk_nominated_withhold(const struct shk_edition *edition, const struct shk_question *question,
			    struct shk_arena *arena, bool *is_withheld)
{
	const struct shk_pod *pod = question->claim->pod;
	const char **nodes = SHK_NEW_ARRAY(arena, edition->n_claims, const char *);
	const struct shk_pod_list ahead = list_ahead(edition, question->claim, nodes, arena);
	bool has_peers = shk_pod_has_peers(&edition->view, pod);
	struct shk_peers *peers;
	struct shk_draft draft;
	struct shk_map taken;

	if (ahead.n == 0)
		return;
	shk_draft_begin(&draft, &edition->view, arena);
	shk_map_init(&taken, arena, ahead.n);
	draft.pods =
	    shk_pod_index_new(&draft.view, has_peers ? shk_edition_pods(edition, arena) : NULL,
			      has_peers ? edition->pods.n : 0, arena);
	for (size_t i = 0; i < ahead.n; i++) {
		shk_draft_add_pod(&draft, ahead.items[i], nodes[i], NULL);
		(void)shk_map_add(&taken, nodes[i], 0);
	}
	peers = shk_peers_new(draft.pods, pod, arena);
	for (size_t i = 0; i < question->n; i++)
		is_withheld[i] |= would_obstruct(
		    pod, peers, shk_view_node(&draft.view, question->candidates[i].name), &taken);
}
