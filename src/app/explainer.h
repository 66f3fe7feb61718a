/* explainer.h - explains Pending pods one at a time, and shares the work among them. One thread. */
#ifndef SHIKIRI_APP_EXPLAINER_H
#define SHIKIRI_APP_EXPLAINER_H

#include "shikiri/app/service.h"

struct shk_explainer;

/* Borrows its arguments until it is closed. It lives in arena, like the answers. */
struct shk_explainer *shk_explainer_open(struct shk_service *service,
					 const struct shk_edition *edition,
					 struct shk_reader *reader, struct shk_arena *arena);
/* As shk_service_explain_briefly. pod must stay unchanged until the explainer is closed. */
void shk_explainer_explain(struct shk_explainer *explainer, struct shk_explanation *pod);
void shk_explainer_close(struct shk_explainer *explainer); /* accepts NULL */

#endif
