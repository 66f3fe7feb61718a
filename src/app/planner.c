#include "planner.h"

#include <stdlib.h>

#include "nudges.h"
#include "plan_log.h"
#include "reclaims.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/lock.h"
#include "shikiri/base/metrics.h"
#include "shikiri/base/patrol.h"
#include "shikiri/base/units.h"

#define PAUSE_MS   25
#define STALE_MS   INT64_C(1000)  /* between two looks at whether the view has become stale */
#define CHEAP_WORK INT64_C(50000) /* node checks, or a few milliseconds */
/* Each retried pod costs kube-scheduler about 10 ms. */
#define LONG_BACKLOG ((size_t)32)
/* The thread rests so many times as long as it has planned: */
#define REST_IF_BLOCKED 4 /* a freed GPU is idle until the next plan */
#define REST_OTHERWISE  100
#define LONGEST_REST_MS INT64_C(1000)

struct shk_planner {
	struct shk_planner_options options;
	struct shk_patrol *patrol;
	pthread_mutex_t lock;                /* guards plan */
	const struct shk_pending_plan *plan; /* a reference; NULL: there is none yet */

	/* The thread's own. */
	struct shk_nudges nudges;
	int64_t rest_ms; /* it does not plan before */
	bool has_learned;
	bool was_stale;
};

/* --- plans ------------------------------------------------------------------------------------ */

static const struct shk_pending_plan *take(struct shk_planner *planner)
{
	const struct shk_pending_plan *plan;

	shk_lock(&planner->lock);
	plan = planner->plan ? shk_pending_plan_ref(planner->plan) : NULL;
	shk_unlock(&planner->lock);
	return plan;
}

/* Of two plans that follow the same one, only the first is published. */
static void publish(struct shk_planner *planner, const struct shk_pending_plan *previous,
		    const struct shk_pending_plan *plan)
{
	bool follows;

	shk_lock(&planner->lock);
	follows = planner->plan == previous &&
		  (!previous || previous->edition->view.version <= plan->edition->view.version);
	if (follows)
		planner->plan = shk_pending_plan_ref(plan);
	shk_unlock(&planner->lock);
	if (!follows)
		return;
	shk_plan_log_changes(previous, plan);
	shk_pending_plan_unref(previous);
	shk_metric_add(SHK_C_LAPSED_TURNS, 0, (uint64_t)plan->n_lapsed);
}

static struct shk_attempts attempts_of(void *waitlist, const char *uid)
{
	return shk_waitlist_attempts(waitlist, uid);
}

static struct shk_node_set offered_to(void *waitlist, const char *uid, struct shk_arena *arena)
{
	struct shk_waiting waiting;

	shk_waitlist_get(waitlist, uid, arena, &waiting);
	return waiting.nodes;
}

struct shk_pending_input shk_planner_input(struct shk_planner *planner,
					   const struct shk_edition *edition,
					   const struct shk_pending_plan *previous,
					   struct shk_arena *arena)
{
	const struct shk_planner_options *options = &planner->options;
	struct shk_moment *moment = SHK_NEW(arena, struct shk_moment);
	struct shk_pending_input input = {
	    .edition = edition,
	    .moment = moment,
	    .now_ms = shk_clock_boot_ms(),
	    .previous = previous,
	    .filtered = shk_schedulers_last_call(options->schedulers),
	    .slack_ms = shk_kube_slack_ms(options->kube),
	    .is_paused = shk_leader_why_paused(options->kube, &edition->view) != NULL,
	    .long_backlog = LONG_BACKLOG,
	    .may_evict = options->may_evict,
	    .attempts = options->feed ? attempts_of : NULL,
	    .offered = offered_to,
	    .context = options->waitlist,
	};

	*moment = shk_waitlist_moment(options->waitlist, edition, input.now_ms, arena);
	input.n_schedulers = shk_schedulers_list(options->schedulers, arena, &input.schedulers);
	return input;
}

/* Takes the reference to previous. */
static const struct shk_pending_plan *replan(struct shk_planner *planner,
					     const struct shk_edition *edition,
					     const struct shk_pending_plan *previous)
{
	struct shk_arena arena = {0};
	struct shk_reclaim_input reclaim = {0};
	struct shk_pending_input input = shk_planner_input(planner, edition, previous, &arena);
	int64_t began_us = shk_clock_boot_us();
	const struct shk_pending_plan *plan;

	if (input.may_evict && planner->options.feed &&
	    edition->view.policy->reclaim_per_minute > 0) {
		shk_reclaims_snapshot(planner->options.reclaims, input.now_ms, &arena, &reclaim);
		input.foresight = &reclaim;
	}
	plan = shk_pending_plan_new(&input);
	shk_metric_observe_us(SHK_H_PLAN_SECONDS, 0, shk_clock_boot_us() - began_us);
	publish(planner, previous, plan);
	shk_pending_plan_unref(previous);
	shk_arena_fini(&arena);
	return plan;
}

/* After a start or a failover, nothing may pass before the partly bound groups have their places.
 */
const struct shk_pending_plan *shk_planner_latest(struct shk_planner *planner,
						  const struct shk_edition *edition)
{
	const struct shk_pending_plan *plan = take(planner);

	if (plan && (!plan->edition->view.not_ready || edition->view.not_ready))
		return plan;
	return replan(planner, edition, plan);
}

static bool is_cheap(const struct shk_pending_plan *plan, const struct shk_edition *edition)
{
	int64_t n_new = (int64_t)edition->unassigned.n - (int64_t)plan->edition->unassigned.n;

	return plan->edition->view.version <= edition->view.version &&
	       plan->work + (n_new > 0 ? n_new * 100 : 0) <= CHEAP_WORK;
}

const struct shk_pending_plan *shk_planner_renew(struct shk_planner *planner,
						 const struct shk_edition *edition)
{
	const struct shk_pending_plan *plan = shk_planner_latest(planner, edition);

	if (!is_cheap(plan, edition))
		return plan;
	plan = replan(planner, edition, plan);
	shk_news_tell(planner->options.news, 0); /* it may have turns to nudge */
	return plan;
}

const struct shk_pending_plan *shk_planner_current(struct shk_planner *planner,
						   const struct shk_edition *edition)
{
	const struct shk_pending_plan *plan = shk_planner_latest(planner, edition);

	if (plan->edition->view.version == edition->view.version || !is_cheap(plan, edition))
		return plan;
	return replan(planner, edition, plan);
}

/* --- the thread ------------------------------------------------------------------------------- */

/* Schedulers that placed pods through an earlier process or leader. */
static void learn_schedulers(struct shk_planner *planner, const struct shk_edition *edition)
{
	struct shk_arena arena = {0};
	struct shk_object **rows = shk_index_all(&edition->allocs, &arena);

	for (size_t i = 0; i < edition->allocs.n; i++) {
		const struct shk_alloc *row = &((struct shk_alloc_object *)rows[i])->alloc;
		const struct shk_pod_object *pod = shk_edition_pod(edition, row->uid);

		if (row->state == SHK_ALLOC_BOUND && pod)
			shk_schedulers_learn(planner->options.schedulers, pod->pod.scheduler_name);
	}
	shk_arena_fini(&arena);
}

static int64_t rest_after_ms(const struct shk_pending_plan *plan, int64_t worked_us)
{
	if (plan->has_blocked)
		return worked_us * REST_IF_BLOCKED / 1000;
	return shk_min(worked_us * REST_OTHERWISE / 1000, LONGEST_REST_MS);
}

/* Returns when to run again. */
static int64_t run_round(struct shk_planner *planner, const struct shk_edition *edition,
			 int64_t now_ms)
{
	int64_t began_us = shk_clock_thread_us();
	const struct shk_pending_plan *plan = replan(planner, edition, take(planner));
	int64_t next_ms;

	planner->rest_ms =
	    shk_clock_boot_ms() + rest_after_ms(plan, shk_clock_thread_us() - began_us);
	shk_pending_plan_unref(plan);
	plan = take(planner);
	next_ms =
	    shk_min(plan->next_ms, shk_waitlist_next_end_ms(planner->options.waitlist, now_ms));
	if (planner->options.feed && !shk_leader_why_paused(planner->options.kube, &edition->view))
		next_ms = shk_min(next_ms, shk_nudges_send(&planner->nudges, plan));
	shk_pending_plan_unref(plan);
	return next_ms;
}

static int64_t look(void *context)
{
	struct shk_planner *planner = context;
	struct shk_edition *edition = shk_loop_edition(planner->options.loop);
	const struct shk_view *view = &edition->view;
	bool is_stale = !view->not_ready && shk_leader_why_paused(planner->options.kube, view);
	int64_t now_ms = shk_clock_boot_ms();
	int64_t next_ms = planner->rest_ms;

	/* Staleness begins and ends without other news, and pages must show it. */
	if (is_stale != planner->was_stale)
		shk_news_tell(planner->options.news, SHK_TOPIC_ALL);
	planner->was_stale = is_stale;
	if (planner->options.feed && !view->not_ready && !planner->has_learned)
		learn_schedulers(planner, edition);
	planner->has_learned = !view->not_ready;
	if (now_ms >= planner->rest_ms)
		next_ms = run_round(planner, edition, now_ms);
	shk_edition_unref(edition);
	return shk_min(next_ms, now_ms + (is_stale ? STALE_MS / 10 : STALE_MS));
}

struct shk_planner *shk_planner_new(const struct shk_planner_options *options)
{
	struct shk_planner *planner = calloc(1, sizeof *planner);

	if (!planner || pthread_mutex_init(&planner->lock, NULL) != 0)
		abort();
	planner->options = *options;
	planner->nudges = (struct shk_nudges){
	    .feed = options->feed, .loop = options->loop, .waitlist = options->waitlist};
	planner->patrol = shk_patrol_new("planner", options->news, PAUSE_MS, look, planner);
	return planner;
}

void shk_planner_free(struct shk_planner *planner)
{
	if (!planner)
		return;
	shk_patrol_free(planner->patrol);
	shk_pending_plan_unref(planner->plan);
	shk_nudges_fini(&planner->nudges);
	(void)pthread_mutex_destroy(&planner->lock);
	free(planner);
}
