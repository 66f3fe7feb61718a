/* unserved_pods.h - pods that a rule keeps from their GPUs, now or once they are replaced. */
#ifndef SHIKIRI_APP_UNSERVED_PODS_H
#define SHIKIRI_APP_UNSERVED_PODS_H

#include "service_priv.h"
#include "shikiri/wire/json.h"

/* Writes the members "podsWithoutTenant" and "podsNeedingWholeGpus" of GET /warnings. */
void shk_unserved_pods_write(const struct shk_service *service, const struct shk_edition *edition,
			     struct shk_arena *arena, struct shk_json *json);

#endif
