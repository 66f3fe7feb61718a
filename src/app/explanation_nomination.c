/* explanation_nomination.c - what a nominated pod waits for. No headline names another pod. */
#include "explanation_priv.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/draft.h"
#include "shikiri/pending/stuck_nominations.h"

#define NEVER_S INT64_MAX

struct departure {
	const struct shk_pod *pod; /* It is NULL after a force deletion, which leaves only alloc. */
	const struct shk_alloc *alloc;
	const char *node;
	int64_t due_s; /* Its grace period ends then. A stuck pod has NEVER_S. */
};

struct departures {
	struct departure *items;
	size_t n;
	size_t cap;
};

static void add_departure(const struct inquiry *q, struct departure one, struct departures *all)
{
	const char *uid = one.pod ? one.pod->uid : one.alloc->uid;

	one.due_s = one.pod ? one.pod->deletion_due_s : shk_edition_until(q->edition, uid);
	if (shk_edition_leaves_at_s(q->edition, uid, q->moment.now_s) == 0)
		one.due_s = NEVER_S;
	all->items = shk_arena_grow(q->arena, all->items, all->n, &all->cap, sizeof one);
	all->items[all->n++] = one;
}

static void add_node(const struct inquiry *q, size_t index, struct departures *all)
{
	const struct shk_node *node = q->edition->view.nodes[index];
	const struct shk_pod_list *pods = &q->pods->by_node[index];

	for (size_t i = 0; i < pods->n; i++) {
		if (pods->items[i]->deleting)
			add_departure(q,
				      (struct departure){.pod = pods->items[i],
							 .node = node->base->facts->name},
				      all);
	}
	for (size_t i = 0; i < node->n_residents; i++) {
		if (node->residents[i].alloc->is_force_deleted)
			add_departure(q, (struct departure){.alloc = node->residents[i].alloc},
				      all);
	}
}

static int by_due_time(const void *a, const void *b)
{
	return shk_compare(((const struct departure *)a)->due_s,
			   ((const struct departure *)b)->due_s);
}

/* Reclaim's victims may be on any node. */
static struct departures list_departures(const struct inquiry *q, const char *node)
{
	const struct shk_view *view = &q->edition->view;
	bool is_anywhere = shk_edition_owed(q->edition, q->pod->uid);
	struct departures all = {0};

	for (size_t i = 0; i < view->n_nodes; i++) {
		if (is_anywhere || strcmp(view->nodes[i]->base->facts->name, node) == 0)
			add_node(q, i, &all);
	}
	if (all.n > 0)
		shk_sort(all.items, all.n, all.n, sizeof *all.items, by_due_time);
	return all;
}

static bool fits_without(const struct inquiry *q, const char *node, const struct departure *gone,
			 size_t n)
{
	const struct shk_question question = {.claim = &q->claim, .checks_fit = true};
	struct shk_arena scratch = {0};
	enum shk_reason reason;
	struct shk_draft draft;

	shk_draft_begin(&draft, &q->edition->view, &scratch);
	for (size_t i = 0; i < n; i++) {
		if (gone[i].pod)
			shk_draft_remove_pod(&draft, gone[i].pod, gone[i].node);
		else
			shk_draft_release(&draft, gone[i].alloc);
	}
	reason = shk_decide_node(&draft.view, &q->moment, question, node).reason;
	shk_arena_fini(&scratch);
	return reason == SHK_FITS;
}

/* Returns when enough pods are due to have gone, or 0 if all of them would not be enough. */
static int64_t find_end_s(const struct inquiry *q, const char *node)
{
	const struct departures all = list_departures(q, node);
	size_t too_few = 0;
	size_t enough = all.n;

	if (all.n == 0 || !fits_without(q, node, all.items, all.n))
		return 0;
	while (too_few + 1 < enough) {
		size_t middle = (too_few + enough) / 2;

		if (fits_without(q, node, all.items, middle))
			enough = middle;
		else
			too_few = middle;
	}
	return all.items[enough - 1].due_s;
}

static const char *tell_last_nomination(const struct inquiry *q, const char *node,
					bool awaits_stuck_pod)
{
	enum shk_reason refusal = shk_pending_nomination_refusal(q->plan, q->pod->uid);

	return shk_arena_printf(
	    q->arena,
	    "The pod is nominated for %s%s. It has given up two such nominations already, so it "
	    "looks for no further victims. Remove that cause, or create the pod again",
	    node,
	    awaits_stuck_pod ? " and waits for a pod that is stuck in Terminating"
			     : shk_arena_printf(q->arena, ", which refuses it with %s",
						shk_reason_row(refusal)->code));
}

const char *inquiry_nomination(const struct inquiry *q)
{
	const char *node = shk_edition_nomination(q->edition, q->pod->uid);
	int64_t end_s = node && q->decision.n_feasible == 0 ? find_end_s(q, node) : 0;
	char end[32];

	if (node &&
	    shk_pending_stuck_nomination(q->plan, q->pod->uid) == SHK_STUCK_NOMINATION_STAYS)
		return tell_last_nomination(q, node, end_s == NEVER_S);
	if (end_s == 0)
		return NULL;
	if (end_s == NEVER_S)
		return shk_arena_printf(
		    q->arena,
		    "The pod is nominated for %s and waits for a pod that is stuck in Terminating",
		    node);
	return shk_arena_printf(q->arena,
				"The pod is nominated for %s and waits for terminating pods, whose "
				"grace period ends by %s",
				node, shk_time_print(end_s, end, sizeof end));
}
