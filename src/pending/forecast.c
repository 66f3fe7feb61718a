/* forecast.c - the cluster as it will be without further evictions: the leaving pods are gone, and
 * the turns and reservations so far are in place. Reservations and reclaim search this one draft.
 */
#include "planning.h"

#include "shikiri/mirror/forecast.h"

/* --- making it -------------------------------------------------------------------------------- */

/* A pod that is being bound or is nominated. Its allocation or hold counts its devices already. */
static void expect(struct planning *p, const struct shk_pod *pod)
{
	const struct shk_edition *edition = p->input->edition;
	const struct shk_alloc *alloc = shk_edition_holding(edition, pod->uid);
	const char *node = alloc ? alloc->node : shk_edition_nomination(edition, pod->uid);
	const struct shk_member *member;

	if (!node && !pod->deleting && !shk_pod_is_ended(pod))
		node = pod->nominated_node; /* the edition follows only GPU pods */
	member = node ? shk_pending_member(p->plan, pod->uid) : NULL;
	if (!node || (member && member->turn))
		return;
	shk_draft_add_pod(&p->forecast->draft, pod, node, NULL);
}

static void begin(struct planning *p)
{
	const struct shk_edition *edition = p->input->edition;
	const struct shk_reclaim_input *reclaim = p->input->reclaim;
	struct shk_object **unassigned = shk_index_all(&edition->unassigned, &p->arena);

	p->forecast = SHK_NEW(&p->arena, struct forecast);
	shk_draft_begin(&p->forecast->draft, p->view, &p->arena);
	shk_closures_cache(&p->forecast->draft);
	shk_edition_forecast(edition, p->moment.now_s, reclaim ? &reclaim->victims : NULL,
			     &p->forecast->draft, &p->arena);
	for (size_t i = 0; i < edition->unassigned.n; i++)
		expect(p, &((struct shk_pod_object *)unassigned[i])->pod);
	p->plan->work += (int64_t)edition->pods.n;
}

static void add_aside(struct planning *p, const struct aside *aside)
{
	const struct shk_entry *entry = &aside->entry->pub;

	for (size_t i = 0; i < entry->n_members; i++) {
		const struct shk_member *member = &entry->members[i];

		if (aside->is_reservation) {
			shk_reserve_apply(&p->forecast->draft, &entry->reservation.places[i]);
			continue;
		}
		shk_draft_add_pod(&p->forecast->draft, member->pod, member->turn->node,
				  member->turn);
	}
}

struct forecast *shk_forecast_update(struct planning *p)
{
	if (!p->forecast)
		begin(p);
	while (p->forecast->n_asides < p->state->n_asides)
		add_aside(p, &p->state->asides[p->forecast->n_asides++]);
	return p->forecast;
}

/* --- trials ----------------------------------------------------------------------------------- */

void shk_forecast_remove(struct planning *p, const struct shk_pod *pod, const char *node)
{
	p->plan->work += CHANGE_WORK;
	shk_draft_remove_pod(&p->forecast->draft, pod, node);
}

const struct shk_alloc *shk_forecast_place(struct planning *p, const struct shk_member *member,
					   uint32_t node)
{
	struct shk_question question;
	const struct shk_decision decision =
	    shk_class_decide(p, &p->forecast->draft, member, &node, 1, &question);

	if (decision.n_feasible == 0)
		return NULL;
	p->plan->work += CHANGE_WORK;
	return shk_draft_place(&p->forecast->draft, &question, &decision, 0, p->moment.now_s);
}

void shk_forecast_undo(struct planning *p, size_t n_changes)
{
	shk_draft_undo(&p->forecast->draft, n_changes);
}
