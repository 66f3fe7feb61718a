#include "reach.h"

#include "shikiri/base/log.h"

#define LOOK_MS       INT64_C(1000)
#define TELL_AGAIN_MS INT64_C(60000)

/* Slices of other drivers were passed over. */
static void follow_drivers(struct shk_reach *reach, struct shk_kube *kube,
			   const struct shk_policy *policy)
{
	uint64_t drivers = 1;

	for (size_t i = 0; i < policy->n_device_drivers; i++)
		drivers = 31 * drivers + shk_str_hash(policy->device_drivers[i]);
	if (reach->drivers != 0 && reach->drivers != drivers)
		shk_kube_list_again(kube, SHK_KUBE_SLICES);
	reach->drivers = drivers;
}

static void log_optional_watches(struct shk_reach *reach, const struct shk_kube_health *health)
{
	for (int kind = SHK_KUBE_NEEDED_COUNT; kind < SHK_KUBE_KIND_COUNT + health->n_custom;
	     kind++) {
		const char *resource = shk_kube_kind_name((enum shk_kube_kind)kind);
		const char *error = health->kinds[kind].error;

		if (*error && !reach->is_failing[kind])
			shk_log(SHK_LOG_WARN, "cannot list or watch a resource, retrying",
				"resource", resource, "error", error, NULL);
		if (!*error && reach->is_failing[kind])
			shk_log(SHK_LOG_INFO, "watch recovered", "resource", resource, NULL);
		reach->is_failing[kind] = *error != '\0';
	}
}

void shk_reach_look(struct shk_reach *reach, struct shk_kube *kube, const struct shk_policy *policy,
		    int64_t now_ms)
{
	struct shk_kube_health health;
	bool is_well;

	if (kube) /* at once: decisions already use a lowered limit */
		shk_kube_limit_age(kube, policy->staleness_ms);
	if (!kube || now_ms - reach->looked_ms < LOOK_MS)
		return;
	reach->looked_ms = now_ms;
	follow_drivers(reach, kube, policy);
	shk_kube_health(kube, &health);
	is_well = health.error[0] == '\0';
	if (is_well)
		log_optional_watches(reach, &health);
	if (is_well && reach->told_ms > 0)
		shk_log(SHK_LOG_INFO, "API server connection restored", NULL);
	if (!is_well && (reach->told_ms == 0 || now_ms - reach->told_ms >= TELL_AGAIN_MS))
		shk_log(SHK_LOG_WARN, "cannot read from the API server, retrying", "error",
			health.error, NULL);
	else if (!is_well)
		return;
	reach->told_ms = is_well ? 0 : now_ms;
}
