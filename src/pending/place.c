/* place.c - places an entry on the draft, whole or not at all.
 *
 * Placing a pod only takes room away. So each class keeps the nodes that it has not yet found full,
 * and a pod is scored on the best few of them: the cost is linear in pods plus nodes. */
#include "planning.h"

#include <stdlib.h>
#include <string.h>

#define WINDOW ((size_t)16) /* nodes that are scored for one pod */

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

const char *shk_entry_domain(const struct shk_entry *entry, const struct shk_node *node)
{
	const char *key = entry->group ? entry->group->topology : NULL;

	return key && node ? shk_labels_get(&node->base->facts->labels, key) : NULL;
}

/* A pod on the draft must not count a second time by its nomination. Nor must the members of the
 * entry that is being placed, which may be NULL. */
void shk_place_count_nominations(struct planning *p, const struct entry *entry)
{
	const struct shk_moment *all = p->input->moment;

	p->moment.n_holds = 0;
	for (size_t i = 0; i < all->n_holds; i++) {
		const struct shk_member *member = shk_pending_member(p->plan, all->holds[i].uid);

		if (all->holds[i].is_claim &&
		    (!member || (!member->turn && entry_of(member) != entry)))
			p->nominations[p->moment.n_holds++] = all->holds[i];
	}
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

/* Moves the rejected nodes of the window before class_->first, and keeps the others in order. */
static void drop_rejected(struct pod_class *class_, const struct shk_decision *decision)
{
	uint32_t *window = &class_->nodes[class_->first];
	size_t kept = decision->n;

	for (size_t i = decision->n; i-- > 0;) {
		uint32_t node = window[i];

		if (decision->verdicts[i].reason != SHK_FITS)
			continue;
		window[i] = window[--kept];
		window[kept] = node;
	}
	class_->first += kept;
}

static size_t choose(const struct planning *p, const uint32_t *window,
		     const struct shk_decision *decision)
{
	for (size_t i = 0; i < decision->n_feasible; i++) {
		uint32_t node = window[decision->order[i]];

		if (!p->was_reserved[node] && !p->reserved_by[node])
			return decision->order[i];
	}
	return decision->order[0];
}

/* With ret_alloc NULL it only looks. */
static bool place_on_best(struct planning *p, const struct shk_member *member,
			  struct pod_class *class_, const struct shk_alloc **ret_alloc)
{
	for (size_t width = WINDOW; class_->first < class_->n_nodes; width *= 4) {
		const uint32_t *window = &class_->nodes[class_->first];
		size_t left = class_->n_nodes - class_->first;
		struct shk_question question;
		const struct shk_decision decision = shk_class_decide(
		    p, &p->draft.view, member, window, left < width ? left : width, &question);

		if (decision.n_feasible > 0 && ret_alloc)
			*ret_alloc = shk_draft_place(&p->draft, &question, &decision,
						     choose(p, window, &decision), p->moment.now_s);
		drop_rejected(class_, &decision);
		if (decision.n_feasible > 0)
			return true;
	}
	return false;
}

/* The node of the pod's hold or nomination. */
static bool find_kept_node(const struct planning *p, const struct shk_member *member,
			   uint32_t *ret_node)
{
	const struct shk_hold *hold = shk_moment_hold(p->input->moment, member->pod->uid);

	return hold && hold->node && shk_map_find(p->view->node_index, hold->node, ret_node);
}

static void place_on_kept_node(struct planning *p, struct shk_member *member)
{
	struct shk_question question;
	struct shk_decision decision;
	uint32_t node;

	if (!find_kept_node(p, member, &node))
		return;
	decision = shk_class_decide(p, &p->draft.view, member, &node, 1, &question);
	if (decision.n_feasible > 0)
		member->turn = shk_draft_place(&p->draft, &question, &decision, 0, p->moment.now_s);
}

bool shk_member_has_slack(struct planning *p, const struct shk_member *member)
{
	struct pod_class *class_ = class_of(p, member);

	if (!class_->is_examined)
		shk_class_examine(p, member, class_);
	return !member->pod->rules && place_on_best(p, member, class_, NULL);
}

/* --- an entry --------------------------------------------------------------------------------- */

static void keep_domain(struct planning *p, const struct entry *entry, const char *domain,
			struct pod_class *class_)
{
	uint32_t *nodes = SHK_NEW_ARRAY(&p->arena, class_->n_nodes - class_->first, uint32_t);
	size_t n = 0;

	for (size_t i = class_->first; i < class_->n_nodes; i++) {
		const char *value = shk_entry_domain(&entry->pub, p->view->nodes[class_->nodes[i]]);

		if (value && strcmp(value, domain) == 0)
			nodes[n++] = class_->nodes[i];
	}
	p->plan->work += (int64_t)(class_->n_nodes - class_->first);
	class_->nodes = nodes;
	class_->n_nodes = n;
	class_->first = 0;
}

/* Works on copies of the classes, because a node that the group's own members fill is free again
 * if the group does not fit. With rules on other pods, a node can also become feasible. */
static bool place_members(struct planning *p, struct entry *entry, const char *domain)
{
	const struct pod_class *original = NULL;
	struct pod_class copy = {0};

	for (size_t i = 0; i < entry->pub.n_members; i++) {
		struct shk_member *member = &entry->members[i];

		if (member->turn)
			continue;
		if (original != class_of(p, member) || member->pod->rules) {
			original = class_of(p, member);
			copy = *original;
			if (member->pod->rules)
				shk_class_examine(p, member, &copy);
			if (domain)
				keep_domain(p, entry, domain, &copy);
		}
		if (!place_on_best(p, member, &copy, &member->turn))
			return false;
	}
	return true;
}

void shk_entry_unplace(struct planning *p, struct entry *entry)
{
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		struct shk_member *member = &entry->members[i];

		if (member->turn)
			shk_draft_remove_pod(&p->draft, member->pod, member->turn->node);
		member->turn = NULL;
	}
	if (is_nominated(p, entry))
		shk_place_count_nominations(p, NULL);
}

/* Tries the domains in the order of their best node. */
static bool place_in_any_domain(struct planning *p, struct entry *entry)
{
	const struct pod_class *class_ = class_of(p, &entry->members[0]);
	struct shk_map tried;

	shk_map_init(&tried, &p->arena, 0);
	for (size_t i = class_->first; i < class_->n_nodes; i++) {
		const char *domain =
		    shk_entry_domain(&entry->pub, p->view->nodes[class_->nodes[i]]);

		if (!domain || !shk_map_add(&tried, domain, 0))
			continue;
		if (place_members(p, entry, domain))
			return true;
		shk_entry_unplace(p, entry);
	}
	return false;
}

static bool place_rest(struct planning *p, struct entry *entry, const char *domain)
{
	struct shk_member *first = &entry->members[0];

	/* This drops the nodes that have filled up for good, before the group works on a copy. */
	if (!first->turn && !first->pod->rules &&
	    !place_on_best(p, first, class_of(p, first), entry->pub.group ? NULL : &first->turn))
		return false;
	if (entry->pub.group && entry->pub.group->topology && !domain)
		return place_in_any_domain(p, entry);
	return place_members(p, entry, domain);
}

void shk_entry_examine(struct planning *p, const struct entry *entry)
{
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		struct pod_class *class_ = class_of(p, &entry->members[i]);

		if (!class_->is_examined)
			shk_class_examine(p, &entry->members[i], class_);
	}
}

bool shk_entry_place(struct planning *p, struct entry *entry, bool only_kept)
{
	const char *domain = entry->domain;
	bool is_placed = true;

	if (is_nominated(p, entry))
		shk_place_count_nominations(p, entry);
	if (!only_kept)
		shk_entry_examine(p, entry);
	for (size_t i = 0; i < entry->pub.n_members; i++) {
		struct shk_member *member = &entry->members[i];

		place_on_kept_node(p, member);
		is_placed = is_placed && member->turn;
		if (member->turn && !domain)
			domain = shk_entry_domain(&entry->pub,
						  shk_view_node(p->view, member->turn->node));
	}
	if (is_placed || (!only_kept && place_rest(p, entry, domain)))
		return true;
	shk_entry_unplace(p, entry);
	return false;
}
