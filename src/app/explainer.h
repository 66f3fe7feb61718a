/* explainer.h - explains Pending pods one at a time, and shares the work among them. One thread. */
#ifndef SHIKIRI_APP_EXPLAINER_H
#define SHIKIRI_APP_EXPLAINER_H

#include "shikiri/advice/unblock.h"
#include "shikiri/app/service.h"

struct shk_explainer;

/* Borrows its arguments until it is closed. It lives in arena, like the answers. */
struct shk_explainer *shk_explainer_open(struct shk_service *service,
					 const struct shk_edition *edition,
					 struct shk_reader *reader, struct shk_arena *arena);
/* As shk_service_explain_briefly. pod must stay unchanged until the explainer is closed. */
void shk_explainer_explain(struct shk_explainer *explainer, struct shk_explanation *pod);
/* Returns the shared pool that the pod's full explanation would advise freeing. */
struct shk_pool_advice shk_explainer_sparse_pool(struct shk_explainer *explainer,
						 const struct shk_pod *pod,
						 struct shk_arena *arena);
void shk_explainer_close(struct shk_explainer *explainer); /* accepts NULL */

#endif
