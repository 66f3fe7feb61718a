#include "shikiri/kube/kube.h"

#include "latency.h"

#define AWAY_MS INT64_C(2000) /* a bind has the patience for less */

static int64_t age_of(const struct shk_kube_health *health)
{
	int64_t age_ms = 0;

	for (int kind = 0; kind < SHK_KUBE_NEEDED_COUNT; kind++) {
		if (health->kinds[kind].age_ms > age_ms)
			age_ms = health->kinds[kind].age_ms;
	}
	return age_ms;
}

int64_t shk_kube_slack_ms(struct shk_kube *kube)
{
	struct shk_kube_health health;

	if (!kube)
		return 0;
	shk_kube_health(kube, &health);
	/* Only a faster answer shows that the server has recovered. */
	return LATENCY_FACTOR *
	       (health.delay_ms > health.last_ms ? health.delay_ms : health.last_ms);
}

int64_t shk_kube_age_ms(struct shk_kube *kube)
{
	struct shk_kube_health health;

	if (!kube)
		return 0;
	shk_kube_health(kube, &health);
	return age_of(&health);
}

bool shk_kube_is_stale(struct shk_kube *kube, int64_t limit_ms)
{
	struct shk_kube_health health;

	if (!kube)
		return false;
	shk_kube_health(kube, &health);
	return health.away_ms >= AWAY_MS || age_of(&health) > limit_ms;
}
