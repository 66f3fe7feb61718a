/* mig_offers.h - how a pod can get a MIG profile in this cluster, in words. */
#ifndef SHIKIRI_STATE_MIG_OFFERS_H
#define SHIKIRI_STATE_MIG_OFFERS_H

#include "shikiri/core/view.h"

struct shk_mig_offers;

/* In arena. Borrows nothing from the view. */
struct shk_mig_offers *shk_mig_offers_new(const struct shk_view *view, struct shk_arena *arena);
/* An imperative clause, as in "Request nvidia.com/mig-1g.10gb". */
const char *shk_mig_offers_advise(const struct shk_mig_offers *offers, const char *model,
				  const char *profile, struct shk_arena *arena);

#endif
