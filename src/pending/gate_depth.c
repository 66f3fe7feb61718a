/* gate_depth.c - counts a tenant's ungated pods by kind, for queue.gateDepth.
 *
 * Only pods that every check treats alike are counted together. A pod behind such pods could not
 * start before them, so holding it back delays nobody. */
#include "gate_round.h"

#include "shikiri/core/pod_class.h"
#include "shikiri/pending/plan.h"

struct gate_line *gate_line_of(struct round *round, const struct waiter *waiter)
{
	const struct shk_tenant *subtenant = waiter->identity.subtenant;
	size_t n = round->line_by_key.n;
	bool with_labels;
	const char *key;
	uint32_t at;

	/* kube-scheduler must see a whole group, and a preemptor waits only for its victims. */
	if (round->view->policy->queue.gate_depth == 0 || waiter->group || !waiter->claim.managed ||
	    shk_edition_nomination(round->edition, waiter->pod->uid))
		return NULL;
	with_labels = repellers_select(&round->repellers, round->view, waiter->pod);
	key = shk_arena_printf(round->arena, "%s %s %s %d %d",
			       shk_pod_class_key(&waiter->claim, with_labels, round->arena),
			       subtenant ? subtenant->name : "",
			       waiter->pod->scheduler_name ? waiter->pod->scheduler_name : "",
			       waiter->pod->never_preempts,
			       shk_pod_is_short(round->view, waiter->pod));
	at = shk_map_number(&round->line_by_key, key);
	if (at == n) {
		round->lines = shk_arena_grow(round->arena, round->lines, n, &round->cap_lines,
					      sizeof *round->lines);
		round->lines[at] = (struct gate_line){.n = 0};
	}
	return &round->lines[at];
}
