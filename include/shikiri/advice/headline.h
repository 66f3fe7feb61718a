/* headline.h - a refusal as the sentence that a colleague would say, with the amount that is
 * missing.
 *
 * Names nothing of other tenants. Pure. */
#ifndef SHIKIRI_ADVICE_HEADLINE_H
#define SHIKIRI_ADVICE_HEADLINE_H

#include "shikiri/advice/unblock.h"
#include "shikiri/core/excess.h"

#define SHK_HEADLINE_LENGTH ((size_t)120) /* only long names make one longer */

/* Splits what is said of a pod into one short sentence, which it returns, and the rest: later
 * sentences, and what follows the colon or semicolon of a long first one. *ret_detail points into
 * text, and may be empty. */
const char *shk_headline_split(const char *text, struct shk_arena *arena, const char **ret_detail);

/* In arena. The first sentence is the cause. */
const char *shk_headline(const struct shk_plight *plight, struct shk_arena *arena);
const char *shk_headline_excess(const struct shk_excess *excess, struct shk_arena *arena);
/* If no candidate advertises GPUs, the first that is known to have some; otherwise NULL. */
const char *shk_plight_node_without_devices(const struct shk_plight *plight);

#endif
