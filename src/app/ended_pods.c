/* ended_pods.c - evictions, and the explanation of a pod that has ended. */
#include "shikiri/app/workloads.h"

#include "explanation_priv.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "shikiri/mirror/history.h"

const struct shk_ended_pod *const *shk_service_evictions(const struct shk_edition *edition,
							 struct shk_arena *arena, size_t *ret_n)
{
	const struct shk_ended_pods all =
	    shk_edition_all_evictions(edition, shk_clock_wall_s(), arena);

	*ret_n = all.n;
	return all.items;
}

void shk_service_find_ended_pod(struct shk_service *service, const char *namespace_,
				const char *name, struct shk_answer *answer)
{
	struct shk_command *command = shk_command_new(SHK_COMMAND_ENDED_POD, NULL, answer);

	command->gone.namespace_ = shk_arena_strdup(&command->arena, namespace_);
	command->gone.name = shk_arena_strdup(&command->arena, name);
	shk_loop_submit(service->loop, command);
}

static const char *duration(int64_t seconds, struct shk_arena *arena)
{
	char text[32];

	return shk_arena_strdup(arena, shk_duration_print(seconds * 1000, text, sizeof text));
}

static const char *describe(const struct shk_ended_pod *pod, struct shk_arena *arena)
{
	int64_t pending_s = shk_pending_seconds(pod->created_s, pod->bound_s);
	const char *text = shk_arena_printf(arena, "%s.", shk_end_reason_text(pod->reason));

	if (pending_s >= 0)
		text = shk_arena_printf(arena, "%s It was Pending for %s.", text,
					duration(pending_s, arena));
	text = shk_arena_printf(arena, "%s It %s %sGPUs on %s", text,
				pod->ended_s > 0 ? "held" : "keeps its",
				pod->was_borrowed ? "borrowed " : "", pod->node);
	if (pod->ended_s == 0)
		return shk_arena_printf(arena, "%s until its containers must have stopped", text);
	if (pending_s < 0 || pod->ended_s < pod->bound_s)
		return text;
	return shk_arena_printf(arena, "%s for %s", text,
				duration(pod->ended_s - pod->bound_s, arena));
}

static void list_timeline(const struct shk_ended_pod *pod, struct shk_arena *arena,
			  struct shk_explanation *out)
{
	struct shk_verdict_then *timeline = SHK_NEW_ARRAY(arena, 3, struct shk_verdict_then);
	size_t n = 0;

	timeline[n++] =
	    (struct shk_verdict_then){shk_ended_pod_birth_s(pod), "Created",
				      shk_arena_printf(arena, "its workload is %s", pod->workload)};
	if (pod->created_s > 0)
		timeline[n++] = (struct shk_verdict_then){
		    pod->bound_s, "Placed", shk_arena_printf(arena, "bound to %s", pod->node)};
	if (pod->ended_s > 0)
		timeline[n++] = (struct shk_verdict_then){
		    pod->ended_s, shk_end_reason_name(pod->reason), "its GPUs were released"};
	out->timeline = timeline;
	out->n_timeline = n;
}

bool shk_service_explain_ended(const struct shk_edition *edition, const struct shk_ended_pod *pod,
			       struct shk_arena *arena, struct shk_explanation *ret_explanation)
{
	const struct shk_pod_object *present =
	    shk_edition_pod_named(edition, pod->namespace_, pod->name);

	if (present &&
	    (!shk_pod_is_ended(&present->pod) ||
	     (present->pod.created_s > 0 && present->pod.created_s != shk_ended_pod_birth_s(pod))))
		return false;
	*ret_explanation = (struct shk_explanation){
	    .namespace_ = pod->namespace_,
	    .name = pod->name,
	    .tenant = pod->tenant,
	    .headline = describe(pod, arena),
	    .code = "Ended",
	    .state = present ? pod_state(&present->pod) : "Deleted",
	    .since_s = pod->ended_s,
	    .terminating = pod->ended_s == 0 ? pod->reason : SHK_END_NONE,
	};
	list_timeline(pod, arena, ret_explanation);
	return true;
}
