#include "nudge.h"

#include <stdio.h>
#include <stdlib.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/patrol.h"

#define PAUSE_MS       100
#define ROUND_EVERY_MS INT64_C(1000)
#define REROUTE_MS     INT64_C(32000)
#define UID_SIZE       129

struct shk_nudger {
	struct shk_nudger_options options;
	struct shk_patrol *patrol;

	/* The thread's own. */
	uint64_t round;
	uint64_t seen;     /* the edition's count of changes that was looked at */
	uint64_t given_up; /* of holds, likewise */
	bool has_learned;
	bool is_told_stale; /* so that pages don't show as true what nobody may ask for */
	bool was_stale;     /* pods were refused for that, and nothing in the cluster has changed */
	bool is_unfinished; /* the last round left somebody for the next */
	bool has_late;      /* a pod has come that was refused before it came */
	int64_t unknown_ms; /* when the cluster was last unknown */
	int64_t repeat_ms;  /* nudges are repeated so long after that */
	int64_t next_ms;    /* no round before */
	char touched[SHK_NUDGES_AT_ONCE][UID_SIZE]; /* in this round */
	size_t n_touched;
};

/* Schedulers that placed pods through an earlier process of ours. */
static void learn_from_rows(struct shk_nudger *nudger, const struct shk_edition *edition)
{
	struct shk_arena arena;
	struct shk_object **rows;

	shk_arena_init(&arena, 0);
	rows = shk_index_all(&edition->allocs, &arena);
	for (size_t i = 0; i < edition->allocs.n; i++) {
		const struct shk_alloc *row = &((struct shk_alloc_object *)rows[i])->alloc;
		const struct shk_pod_object *pod = shk_edition_pod(edition, row->uid);

		if (row->state == SHK_ALLOC_BOUND && pod)
			shk_schedulers_learn(nudger->options.schedulers, pod->pod.scheduler_name);
	}
	shk_arena_fini(&arena);
	nudger->has_learned = true;
}

static bool touch(void *context, const struct shk_kube_request *request)
{
	struct shk_nudger *nudger = context;

	if (!shk_feed_send(nudger->options.feed, request))
		return false;
	(void)snprintf(nudger->touched[nudger->n_touched++], UID_SIZE, "%s", request->uid);
	return true;
}

/* What was kept of a pod that went during the round ended before we kept more. */
static void forget_gone(struct shk_nudger *nudger)
{
	struct shk_edition *edition = shk_loop_edition(nudger->options.loop);

	while (nudger->n_touched > 0) {
		const char *uid = nudger->touched[--nudger->n_touched];

		if (!shk_edition_pod(edition, uid))
			shk_waitlist_end(nudger->options.waitlist, uid);
	}
	shk_edition_unref(edition);
}

static void run_round(struct shk_nudger *nudger, const struct shk_edition *edition, int64_t now_ms)
{
	struct shk_moment moment;
	const struct shk_nudge_env env = {
	    .waitlist = nudger->options.waitlist,
	    .schedulers = nudger->options.schedulers,
	    .moment = &moment,
	    .round = ++nudger->round,
	    .now_ms = now_ms,
	    .touch = touch,
	    .context = nudger,
	};
	struct shk_arena arena;
	size_t n;

	shk_arena_init(&arena, 0);
	moment = shk_waitlist_moment(nudger->options.waitlist, edition, now_ms, &arena);
	n = shk_nudge_round(edition, &env);
	shk_arena_fini(&arena);
	forget_gone(nudger);
	nudger->is_unfinished = n > 0;
	nudger->next_ms = now_ms + ROUND_EVERY_MS;
}

static bool is_due(const struct shk_nudger *nudger, const struct shk_edition *edition,
		   uint64_t given_up)
{
	return edition->loosened != nudger->seen || given_up != nudger->given_up ||
	       nudger->was_stale || nudger->is_unfinished || nudger->has_late;
}

/* When something may have to be done that nobody tells of. Staleness begins and ends without
 * news but ours; its beginning may be missed by a round's time: it lasts longer. */
static int64_t next_look(const struct shk_nudger *nudger, bool is_stale, int64_t next_end_ms,
			 int64_t now_ms)
{
	int64_t next_ms = nudger->next_ms > now_ms ? nudger->next_ms : now_ms + ROUND_EVERY_MS;

	if (is_stale)
		return now_ms;
	return next_end_ms < next_ms ? next_end_ms : next_ms;
}

/* For a while after a takeover, the Service may still route a nudged pod's filter call to the
 * previous leader. That refuses the pod, and this daemon never hears of it. */
static bool repeats(struct shk_nudger *nudger, const struct shk_edition *edition, int64_t now_ms)
{
	if (!nudger->options.has_standbys)
		return false;
	if (!edition->is_known) {
		nudger->has_learned = false;
		nudger->unknown_ms = now_ms;
		nudger->repeat_ms = 2 * ROUND_EVERY_MS;
	}
	if (nudger->repeat_ms > REROUTE_MS || now_ms - nudger->unknown_ms < nudger->repeat_ms)
		return false;
	nudger->repeat_ms *= 2;
	return true;
}

static int64_t look(void *context)
{
	struct shk_nudger *nudger = context;
	struct shk_edition *edition = shk_loop_edition(nudger->options.loop);
	const struct shk_view *view = &edition->view;
	int64_t now_ms = shk_clock_boot_ms();
	bool is_stale = !view->not_ready && shk_leader_why_paused(nudger->options.kube, view);
	int64_t next_end_ms;
	uint64_t given_up = shk_waitlist_given_up(nudger->options.waitlist, now_ms, &next_end_ms);

	if (is_stale != nudger->is_told_stale)
		shk_news_tell(nudger->options.news, SHK_TOPIC_ALL);
	nudger->is_told_stale = is_stale;
	nudger->was_stale = repeats(nudger, edition, now_ms) || nudger->was_stale || is_stale;
	nudger->has_late = shk_waitlist_saw(nudger->options.waitlist, edition) || nudger->has_late;
	if (!is_stale && !view->not_ready && now_ms >= nudger->next_ms &&
	    is_due(nudger, edition, given_up)) {
		if (!nudger->has_learned)
			learn_from_rows(nudger, edition);
		if (nudger->was_stale)
			shk_waitlist_reconsider(nudger->options.waitlist);
		nudger->seen = edition->loosened;
		nudger->given_up = given_up;
		nudger->was_stale = false;
		nudger->has_late = false;
		run_round(nudger, edition, now_ms);
	}
	shk_edition_unref(edition);
	return next_look(nudger, is_stale, next_end_ms, now_ms);
}

struct shk_nudger *shk_nudger_new(const struct shk_nudger_options *options)
{
	struct shk_nudger *nudger = calloc(1, sizeof *nudger);

	if (!nudger)
		abort();
	nudger->options = *options;
	nudger->repeat_ms = ROUND_EVERY_MS;
	nudger->seen = UINT64_MAX; /* so that becoming ready is a change */
	nudger->patrol = shk_patrol_new("nudger", options->news, PAUSE_MS, look, nudger);
	return nudger;
}

void shk_nudger_free(struct shk_nudger *nudger)
{
	if (!nudger)
		return;
	shk_patrol_free(nudger->patrol);
	free(nudger);
}
