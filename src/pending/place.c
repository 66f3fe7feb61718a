/* place.c - places an entry on the draft, whole or not at all.
 *
 * Placing a pod only takes room away. So each class keeps the nodes that it has not yet found full,
 * and a pod is scored on the best few of them: the cost is linear in pods plus nodes. */
#include "planning.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"

static int by_uid(const void *uid, const void *hold)
{
	return strcmp(uid, ((const struct shk_hold *)hold)->uid);
}

const struct shk_hold *shk_moment_hold(const struct shk_moment *moment, const char *uid)
{
	return moment->n_holds > 0
		   ? bsearch(uid, moment->holds, moment->n_holds, sizeof *moment->holds, by_uid)
		   : NULL;
}

const char *shk_entry_settled_domain(const struct shk_entry *entry)
{
	return entry_of(entry->members)->domain;
}

const char *shk_entry_domain(const struct shk_entry *entry, const struct shk_node *node)
{
	return entry->group ? shk_node_label(node, entry->group->topology) : NULL;
}

static bool is_nominated(const struct planning *p, const struct entry *entry)
{
	for (size_t i = 0; i < entry->pub.n_members && p->input->edition->n_claims > 0; i++) {
		if (shk_edition_nomination(p->input->edition, entry->members[i].pod->uid))
			return true;
	}
	return false;
}

/* --- one pod ---------------------------------------------------------------------------------- */

/* Moves the rejected nodes of the window before nodes->first, and keeps the others in order. */
static void drop_rejected(struct shk_node_list *nodes, const struct shk_decision *decision)
{
	uint32_t *window = &nodes->items[nodes->first];
	size_t kept = decision->n;

	for (size_t i = decision->n; i-- > 0;) {
		uint32_t node = window[i];

		if (decision->verdicts[i].reason != SHK_FITS &&
		    !decision->verdicts[i].is_last_resort)
			continue;
		window[i] = window[--kept];
		window[kept] = node;
	}
	nodes->first += kept;
}

static bool is_reserved(const struct planning *p, uint32_t node)
{
	return p->was_reserved[node] || p->reserved_by[node];
}

/* Sets p->choice. */
static size_t choose(struct planning *p, const uint32_t *window,
		     const struct shk_decision *decision)
{
	size_t rank = 0;
	size_t at;

	while (rank < decision->n_feasible && is_reserved(p, window[decision->order[rank]]))
		rank++;
	at = decision->order[rank < decision->n_feasible ? rank : 0];
	p->choice =
	    (struct shk_node_choice){.node = window[at],
				     .score = *decision->verdicts[at].score,
				     .is_last_resort = decision->verdicts[at].is_last_resort,
				     .is_reserved = is_reserved(p, window[at])};
	return at;
}

/* With ret_alloc NULL it only looks. */
static bool place_on_best(struct planning *p, const struct shk_member *member,
			  struct shk_node_list *nodes, const struct shk_alloc **ret_alloc)
{
	for (size_t width = WINDOW; nodes->first < nodes->n; width *= 4) {
		const uint32_t *window = &nodes->items[nodes->first];
		size_t left = nodes->n - nodes->first;
		struct shk_question question;
		const struct shk_decision decision = shk_class_decide(
		    p, &p->draft, member, window, left < width ? left : width, &question);

		if (decision.n_feasible > 0 && ret_alloc)
			*ret_alloc = shk_draft_place(&p->draft, &question, &decision,
						     choose(p, window, &decision), p->moment.now_s);
		drop_rejected(nodes, &decision);
		if (decision.n_feasible > 0)
			return true;
	}
	return false;
}

/* The node of the pod's hold or nomination. While a group is being bound, its other members stay
 * where their turn was, because kube-scheduler has offered those nodes. */
static bool find_kept_node(const struct planning *p, const struct shk_member *member,
			   uint32_t *ret_node)
{
	const struct shk_hold *hold = shk_moment_hold(p->input->moment, member->pod->uid);
	const char *node = hold ? hold->node : NULL;
	const struct entry *entry = entry_of(member);

	if (!node && (entry->is_partial || entry->history.held_ms > 0)) {
		const struct shk_member *old = shk_member_previous(p, member);

		node = old && old->turn ? old->turn->node : NULL;
	}
	return node && shk_map_find(p->view->node_index, node, ret_node);
}

/* The topology domain of the members that are bound or have passed filter, or NULL. */
static const char *find_domain(const struct planning *p, const struct entry *entry)
{
	const char *domain = entry->domain;

	for (size_t i = 0; i < entry->pub.n_members && !domain && entry->pub.group; i++) {
		const struct shk_hold *hold =
		    shk_moment_hold(p->input->moment, entry->members[i].pod->uid);

		if (has_passed_filter(&entry->members[i], hold) && hold->node)
			domain = shk_entry_domain(&entry->pub, shk_view_node(p->view, hold->node));
	}
	return domain;
}

/* The first member that is placed fixes the domain, if nothing else has. */
static void place_on_kept_node(struct planning *p, struct shk_member *member, const char **domain)
{
	const char *value;
	struct shk_question question;
	struct shk_decision decision;
	uint32_t node;

	if (!find_kept_node(p, member, &node))
		return;
	value = shk_entry_domain(member->entry, p->view->nodes[node]);
	decision = shk_class_decide(p, &p->draft, member, &node, 1, &question);
	if (decision.n_feasible == 0 || (*domain && !shk_str_equals(value, *domain)))
		return;
	member->turn = shk_draft_place(&p->draft, &question, &decision, 0, p->moment.now_s);
	*domain = value;
}

bool shk_member_has_slack(struct planning *p, const struct shk_member *member)
{
	struct pod_class *class_ = class_of(p, member);

	if (!class_->is_examined)
		shk_class_examine(p, member);
	return !member->pod->rules && place_on_best(p, member, &class_->nodes, NULL);
}

/* --- an entry --------------------------------------------------------------------------------- */

struct shk_gang shk_entry_gang(struct planning *p, const struct entry *entry, struct shk_gang gang,
			       struct shk_node_list (*list)(void *context,
							    const struct shk_member *member))
{
	struct shk_pod_set *sets =
	    SHK_NEW_ARRAY(&p->arena, entry->pub.n_members, struct shk_pod_set);

	gang.sets = sets;
	gang.topology = entry->pub.group ? entry->pub.group->topology : NULL;
	gang.domain = entry->domain;
	gang.follower = entry->follower;
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *member = &entry->members[i];

		if (member->turn && !gang.domain)
			gang.domain = shk_entry_domain(&entry->pub,
						       shk_view_node(p->view, member->turn->node));
		if (member->turn)
			continue;
		if (i == 0 || member[-1].turn || class_of(p, member) != class_of(p, member - 1))
			sets[gang.n_sets++] =
			    (struct shk_pod_set){.claim = member->claim,
						 .first = i,
						 .nodes = list(gang.context, member)};
		sets[gang.n_sets - 1].n++;
	}
	p->plan->work +=
	    gang.topology || gang.follower ? (int64_t)(gang.n_sets * p->view->n_nodes) : 0;
	return gang;
}

enum shk_gang_result
shk_entry_search(struct planning *p, const struct entry *entry, struct shk_gang gang,
		 struct shk_node_list (*list)(void *context, const struct shk_member *member))
{
	gang = shk_entry_gang(p, entry, gang, list);
	return gang.n_sets > 0 ? shk_gang_place(&gang, &p->arena) : SHK_GANG_PLACED;
}

struct trial {
	struct planning *p;
	struct entry *entry;
	struct shk_member **placed;
	size_t n_placed;
};

/* The group works on a copy of the list, because a node that its own members fill is free again if
 * it does not fit. With rules on other pods, any node can become feasible. */
static struct shk_node_list list_free(void *context, const struct shk_member *member)
{
	struct planning *p = ((struct trial *)context)->p;
	struct pod_class *class_ = class_of(p, member);
	struct shk_node_list all = {0};
	bool *is_listed;

	if (!member->pod->rules) {
		(void)place_on_best(p, member, &class_->nodes, NULL); /* drops the full nodes */
		return class_->nodes;
	}
	shk_class_examine(p, member);
	all.items = SHK_NEW_ARRAY(&p->arena, p->view->n_nodes, uint32_t);
	is_listed = SHK_NEW_ARRAY(&p->arena, p->view->n_nodes, bool);
	for (; all.n < class_->nodes.n; all.n++) {
		all.items[all.n] = class_->nodes.items[all.n];
		is_listed[all.items[all.n]] = true;
	}
	for (uint32_t i = 0; i < p->view->n_nodes && member->entry->group; i++) {
		if (!is_listed[i])
			all.items[all.n++] = i;
	}
	return all;
}

static bool place_member(void *context, size_t index, struct shk_node_list *nodes)
{
	struct trial *trial = context;
	struct shk_member *member = &trial->entry->members[index];
	struct shk_node_list copy = *nodes;

	if (!place_on_best(trial->p, member, member->pod->rules ? &copy : nodes, &member->turn))
		return false;
	trial->placed[trial->n_placed++] = member;
	return true;
}

static void unplace_member(struct planning *p, struct shk_member *member)
{
	if (member->turn)
		shk_draft_remove_pod(&p->draft, member->pod, member->turn->node);
	member->turn = NULL;
}

static void undo_members(void *context)
{
	struct trial *trial = context;

	while (trial->n_placed > 0)
		unplace_member(trial->p, trial->placed[--trial->n_placed]);
}

/* What the members without a turn take of the limit, wherever they run. Members may share a claim.
 */
static int64_t least_take(const struct planning *p, const struct entry *entry,
			  const struct shk_limit *limit)
{
	int64_t sum = 0;

	for (size_t i = 0; i < entry->pub.n_members; i++) {
		const struct shk_member *member = &entry->members[i];
		const struct pod_class *class_ = class_of(p, member);
		int64_t least = class_->n_costs > 0 ? INT64_MAX : 0;

		for (size_t k = 0; k < class_->n_costs; k++) {
			int64_t parts = shk_measure_take(&limit->measure, &class_->costs[k]);

			least = parts < least ? parts : least;
		}
		if (least > 0 && !member->turn && member->claim->n_requests == 0)
			sum = shk_add_saturated(sum, least);
	}
	return sum;
}

/* Otherwise the group would be placed in every domain, only for its last member to fail. */
static bool exceeds_ceiling(struct planning *p, const struct entry *entry)
{
	struct shk_limits limits;

	shk_arena_reset(&p->scratch);
	shk_limits_build_own(&p->draft.view, &(struct shk_moment){.now_s = p->moment.now_s},
			     &entry->tenant->limits.asker, &p->scratch, &limits);
	for (size_t i = 0; i < limits.n; i++) {
		const struct shk_limit *limit = &limits.items[i];
		int64_t least = least_take(p, entry, limit);

		if (!limit->unlimited && least > 0 && least > limit->ceiling - limit->used)
			return true;
	}
	return false;
}

static bool place_rest(struct planning *p, struct entry *entry)
{
	struct shk_member *first = &entry->members[0];
	struct trial trial = {.p = p, .entry = entry};
	struct shk_gang gang = {
	    .view = &p->draft.view, .place = place_member, .undo = undo_members, .context = &trial};

	if (!entry->pub.group && !first->pod->rules)
		return place_on_best(p, first, &class_of(p, first)->nodes, &first->turn);
	if (entry->pub.group && exceeds_ceiling(p, entry))
		return false;
	trial.placed = SHK_NEW_ARRAY(&p->arena, entry->pub.n_members, struct shk_member *);
	gang = shk_entry_gang(p, entry, gang, list_free);
	return shk_entry_place_gang(p, entry, &gang);
}

void shk_entry_unplace(struct planning *p, struct entry *entry)
{
	for (size_t i = 0; i < entry->pub.n_members; i++)
		unplace_member(p, &entry->members[i]);
	if (is_nominated(p, entry))
		shk_nominated_count(p, NULL);
}

static void set_priority(struct planning *p, const struct entry *entry)
{
	if (p->priority == entry->pub.priority)
		return;
	p->priority = entry->pub.priority;
	shk_nominated_count(p, NULL);
}

void shk_entry_examine(struct planning *p, const struct entry *entry)
{
	set_priority(p, entry);
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		struct pod_class *class_ = class_of(p, &entry->members[i]);

		if (class_->is_examined && class_->lost_to <= entry->keepers.most)
			continue;
		class_->lost_to = KEEPS_NOTHING;
		shk_class_examine(p, &entry->members[i]);
	}
}

/* While the first member's claim is provisioned, kube-scheduler offers the others that share it no
 * other node. That ends when the claim is bound, so they keep the places of their turn. */
static bool place_beside_claim(struct planning *p, struct entry *entry, const char *domain)
{
	bool is_placed = true;

	entry->awaits_claim = false;
	if (!entry->pub.group || entry->history.held_ms == 0)
		return false;
	for (size_t i = 0; i < entry->pub.n_members && is_placed; i++) {
		struct shk_member *member = &entry->members[i];
		const struct shk_claim *own = member->claim;
		struct shk_claim untied = *own;

		if (member->turn)
			continue;
		untied.volumes.n_constraints = 0;
		untied.volumes.unready_claim = NULL;
		member->claim = &untied;
		if (own->volumes.is_provisioning)
			place_on_kept_node(p, member, &domain);
		member->claim = own;
		is_placed = member->turn != NULL;
	}
	entry->awaits_claim = is_placed;
	return is_placed;
}

bool shk_entry_place(struct planning *p, struct entry *entry, bool only_kept)
{
	const char *domain = find_domain(p, entry);
	bool is_placed = true;

	set_priority(p, entry);
	if (is_nominated(p, entry))
		shk_nominated_count(p, entry);
	if (!only_kept)
		shk_entry_examine(p, entry);
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		struct shk_member *member = &entry->members[i];

		place_on_kept_node(p, member, &domain);
		is_placed = is_placed && member->turn;
	}
	if (is_placed ||
	    (!only_kept && (place_rest(p, entry) || place_beside_claim(p, entry, domain)))) {
		if (is_nominated(p, entry))
			shk_nominated_count(p, NULL);
		return true;
	}
	shk_entry_unplace(p, entry);
	return false;
}
