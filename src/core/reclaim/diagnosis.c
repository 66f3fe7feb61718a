/* diagnosis.c - why a search finds no victims: the fewest hindrances without which it would. */
#include "search.h"

/* A borrower has no right to GPUs, so most protections are no exception for it. */
#define OF_BORROWERS                                                                               \
	(SHK_HINDRANCE_BAND | SHK_HINDRANCE_MIN_RUNTIME | SHK_HINDRANCE_JUST_STARTED |             \
	 SHK_HINDRANCE_PAUSE | SHK_HINDRANCE_PDB | SHK_HINDRANCE_EXCESS | SHK_HINDRANCE_SHORTAGE | \
	 SHK_HINDRANCE_OWN_GUARANTEE | SHK_HINDRANCE_BACKOFF | SHK_HINDRANCE_FAIR_SHARE_OFF)

struct diagnosis {
	const struct shk_reclaim_cluster *cluster;
	const struct shk_reclaim_job *job;
	struct shk_reclaim_limits limits;
	struct shk_arena *arena;
	unsigned met;
	int64_t work;
};

/* The pods are in the index's arena, because its log refers to every pod that it has seen. */
static const struct shk_claim *waive_load(const struct diagnosis *diagnosis,
					  const struct shk_claim *claim, unsigned waived)
{
	struct shk_claim *copy = SHK_NEW(diagnosis->arena, struct shk_claim);
	struct shk_pod *pod = SHK_NEW(diagnosis->cluster->draft->pods->arena, struct shk_pod);

	*pod = *claim->pod;
	if (waived & SHK_HINDRANCE_CPU)
		pod->load.cpu_milli = 0;
	if (waived & SHK_HINDRANCE_MEMORY)
		pod->load.memory_bytes = 0;
	*copy = *claim;
	copy->pod = pod;
	return copy;
}

static struct shk_reclaim_job waive_loads(const struct diagnosis *diagnosis, unsigned waived)
{
	struct shk_reclaim_job job = *diagnosis->job;

	if (!(waived & (SHK_HINDRANCE_CPU | SHK_HINDRANCE_MEMORY)))
		return job;
	job.members = SHK_NEW_ARRAY(diagnosis->arena, job.n_members, struct shk_gang_member);
	for (size_t i = 0; i < job.n_members; i++) {
		job.members[i] = diagnosis->job->members[i];
		job.members[i].claim = waive_load(diagnosis, job.members[i].claim, waived);
	}
	return job;
}

static bool is_exhausted(const struct diagnosis *diagnosis)
{
	return diagnosis->limits.most_work > 0 && diagnosis->work >= diagnosis->limits.most_work;
}

/* Writes the result only if it has steps. */
static bool try_waiving(struct diagnosis *diagnosis, unsigned waived,
			struct shk_reclaim_result *ret_result)
{
	const struct shk_reclaim_job job = waive_loads(diagnosis, waived);
	struct search search = {.cluster = diagnosis->cluster,
				.job = &job,
				.limits = diagnosis->limits,
				.arena = diagnosis->arena,
				.waived = waived};

	if (is_exhausted(diagnosis))
		return false;
	if (search.limits.most_work > 0)
		search.limits.most_work -= diagnosis->work;
	shk_reclaim_run(&search);
	shk_draft_undo(search.draft, search.n_changes);
	diagnosis->work += search.result.work;
	diagnosis->met |= job.is_entitled ? search.met : search.met & OF_BORROWERS;
	if (search.result.n_steps == 0)
		return false;
	*ret_result = search.result;
	ret_result->hindrances = waived;
	return true;
}

/* The result has steps, and a search without waivers has failed. */
static void minimize(struct diagnosis *diagnosis, struct shk_reclaim_result *result)
{
	struct shk_reclaim_result other;

	for (unsigned bit = SHK_HINDRANCE_GUARANTEE; bit > 0; bit >>= 1) {
		if (result->hindrances & bit && result->hindrances != bit)
			(void)try_waiving(diagnosis, result->hindrances & ~bit, result);
	}
	if (is_exhausted(diagnosis)) /* some of the hindrances may not matter */
		*result = (struct shk_reclaim_result){0};
	for (unsigned bit = SHK_HINDRANCE_MIN_RUNTIME; bit <= SHK_HINDRANCE_STUCK; bit <<= 1) {
		if (diagnosis->met & ~result->hindrances & bit &&
		    try_waiving(diagnosis, bit, &other))
			result->alternatives |= bit;
	}
}

struct shk_reclaim_result shk_reclaim_diagnose(const struct shk_reclaim_cluster *cluster,
					       const struct shk_reclaim_job *job,
					       struct shk_reclaim_limits limits,
					       struct shk_arena *arena)
{
	struct diagnosis diagnosis = {
	    .cluster = cluster, .job = job, .limits = limits, .arena = arena};
	struct shk_reclaim_result result = shk_reclaim_await_node(cluster, job, arena);
	unsigned waived = 0;

	if (result.closed_node)
		return result;
	diagnosis.work = result.work;
	/* One hindrance may hide another. */
	while (!try_waiving(&diagnosis, waived, &result) && diagnosis.met != waived)
		waived = diagnosis.met;
	if (result.hindrances)
		minimize(&diagnosis, &result);
	result.hindrances |= size_hindrance(&result);
	result.work = diagnosis.work;
	return result;
}
