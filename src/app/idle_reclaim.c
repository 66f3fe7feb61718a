#include "idle_reclaim.h"

#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "shikiri/mirror/cooldowns.h"
#include "shikiri/telemetry/samples.h"

bool shk_idle_is_reclaimable(const struct shk_idle_pods *idle, const struct shk_alloc *alloc,
			     int64_t now_ms)
{
	const struct shk_pod_sample *pod = shk_samples_pod(&idle->samples, alloc, now_ms);

	return pod->exceeds_max_idle &&
	       (idle->only_reports ||
		(pod->warned_ms > 0 && now_ms - pod->warned_ms >= SHK_IDLE_WARNING_MS));
}

void shk_cooldown_explain(const struct shk_edition *edition, const struct shk_pod *pod,
			  struct shk_arena *arena, struct shk_explanation *out)
{
	int64_t end_s = shk_edition_cooldown_end_s(edition, pod);
	char text[32];

	if (shk_clock_wall_s() < end_s)
		out->headline =
		    shk_arena_printf(arena,
				     "The pod displaces no pod until %s, because its workload lost "
				     "an idle pod to reclaim. %s",
				     shk_time_print(end_s, text, sizeof text), out->headline);
}
