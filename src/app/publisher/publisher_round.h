/* publisher_round.h - what the writers of one of the publisher's rounds share. */
#ifndef SHIKIRI_APP_PUBLISHER_ROUND_H
#define SHIKIRI_APP_PUBLISHER_ROUND_H

#include "explainer.h"
#include "feed.h"
#include "pending_workloads.h"
#include "shikiri/app/explanation.h"

struct shk_service;

struct shk_publisher_round {
	struct shk_service *service;
	struct shk_feed *feed;
	const struct shk_pending_plan *plan;
	const struct shk_view *view; /* of the plan */
	struct shk_moment moment;
	struct shk_pending_workloads pending;
	int64_t now_ms;
	int64_t first_ms; /* of this leader's first round */
	int64_t leads_since_s;
	struct shk_arena *arena;
	struct shk_explainer **explainer; /* opened for the first writer that has work */
};

/* One writer's part of the round's writes. */
struct shk_write_budget {
	size_t n_left;
	bool wants_more;
};

/* When an object was last compared with what it should say. Zeroed: that is due. */
struct shk_last_check {
	int64_t at_ms;
	uint64_t version; /* of the view */
};

bool shk_publisher_is_due(const struct shk_publisher_round *round, struct shk_last_check last);

static inline struct shk_last_check shk_publisher_check(const struct shk_publisher_round *round)
{
	return (struct shk_last_check){round->now_ms, round->view->version};
}

/* false: the budget or the API client has no room, and the writer should stop. */
bool shk_publisher_send(const struct shk_publisher_round *round, struct shk_write_budget *budget,
			const struct shk_kube_request *request);

/* Call before a writer's checks. Returns the thread's CPU time after which it should begin no more.
 */
int64_t shk_publisher_begin_checks(const struct shk_publisher_round *round);
/* The code, headline and queue status of a Pending pod, as anybody in its namespace may read them.
 */
const struct shk_explanation *shk_publisher_explain(const struct shk_publisher_round *round,
						    const struct shk_pod *pod);

#endif
