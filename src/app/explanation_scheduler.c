/* explanation_scheduler.c - what a pod of another scheduler would meet under ours. */
#include "explanation_priv.h"

#include "shikiri/core/group_census.h"
#include "shikiri/core/running_groups.h"
#include "shikiri/mirror/pod_groups.h"
#include "shikiri/pending/list.h"

/* A change of the template reaches the pod's siblings too. */
static bool would_join(const struct inquiry *q, const struct shk_pod *other)
{
	return other != q->pod && shk_pods_share_group(other, q->pod) &&
	       (shk_unblock_is_sibling(other, q->pod) ||
		shk_schedulers_has(q->service->schedulers, other->scheduler_name));
}

/* Adds the members that the queue would start together. Returns false if some would be missing. */
static bool add_members(const struct inquiry *q, struct shk_plight *plight)
{
	const struct shk_view *view = &q->edition->view;
	const struct shk_pending_list pending = shk_pending_list(q->edition, q->arena);
	const struct shk_claim **members =
	    SHK_NEW_ARRAY(q->arena, pending.n_ungated + 1, const struct shk_claim *);
	struct shk_group_count count;
	int64_t n = 0;

	members[n++] = &q->claim;
	for (size_t i = 0; i < pending.n_ungated; i++) {
		if (!would_join(q, &pending.items[i]->pod))
			continue;
		struct shk_claim *claim = SHK_NEW(q->arena, struct shk_claim);

		shk_claim_build(view, &pending.items[i]->pod, q->arena, claim);
		members[n++] = claim;
	}
	count =
	    shk_group_census_count(shk_edition_group_census(q->edition, q->moment.now_s, q->arena),
				   q->pod, shk_pod_group_size(view, q->pod), n);
	if (count.n_missing > n)
		return false;
	plight->members = members;
	plight->n_members = count.n_missing > 1 ? (size_t)count.n_missing : 0;
	return true;
}

static struct shk_trial reject(enum shk_reason reason, const char *why,
			       struct shk_explanation *then)
{
	then->code = shk_reason_row(reason)->code;
	then->headline = why;
	return (struct shk_trial){0};
}

/* If the trial fails, `then` has the code and the headline of the rejection. */
static struct shk_trial try_as_ours(struct inquiry *q, struct shk_explanation *then)
{
	const char *volume = shk_volume_explain(&q->claim.volumes, NULL, q->arena);
	struct shk_plight plight;
	struct shk_trial trial;

	if (volume)
		return reject(SHK_REASON_VOLUME_NOT_READY, volume, then);
	inquiry_judge(q, then);
	plight = inquiry_plight(q);
	if (q->has_unknown_selector || !shk_plight_try(&plight).has_passed)
		return (struct shk_trial){0};
	plight = *inquiry_plight_after_turns(q);
	if (!shk_plight_try(&plight).has_passed)
		return reject(SHK_REASON_QUEUED, inquiry_withheld_headline(q, SHK_REASON_QUEUED),
			      then);
	if (shk_pod_gang_key(plight.view, q->pod, q->arena) && !add_members(q, &plight))
		return reject(SHK_REASON_GROUP_INCOMPLETE,
			      "All members of its group must exist and use that scheduler", then);
	trial = shk_plight_try(&plight);
	return trial.has_passed ? trial
				: reject(SHK_REASON_GROUP_DOES_NOT_FIT,
					 "Its group does not fit as a whole", then);
}

void inquiry_try_scheduler(const struct inquiry *q, struct shk_explanation *out)
{
	const char *name = shk_schedulers_first(q->service->schedulers, q->arena);
	struct inquiry ours = *q;
	struct shk_explanation then = {0};
	struct shk_unblocker fix;

	if (!name)
		return;
	ours.is_foreign = true;
	const struct shk_trial trial = try_as_ours(&ours, &then);
	const struct shk_pod_edit edit = {
	    .text =
		shk_arena_printf(q->arena, "set schedulerName to %s, which calls shikiri", name),
	    .merge = shk_arena_printf(q->arena, "{\"spec\":{\"schedulerName\":\"%s\"}}", name),
	};

	if (!trial.has_passed)
		out->headline = shk_arena_printf(
		    q->arena,
		    "%s. Under %s, which calls shikiri, the pod would not start at once (%s). %s",
		    out->headline, name, then.code, then.headline);
	else if (shk_unblock_edit(ours.pods, q->pod, &edit, q->arena, &fix))
		shk_unblockers_add(&out->unblockers, trial, fix);
}
