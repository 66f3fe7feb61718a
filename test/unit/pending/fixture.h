/* fixture.h - the queue on two nodes of four GPUs. Pods whose name begins with `a` are of the
 * tenant audio, which has no guarantee; the others are of vision, which is guaranteed four GPUs and
 * lends them. They have no creation time, so each has waited long enough to reserve as a borrower.
 */
#ifndef SHIKIRI_TEST_PENDING_FIXTURE_H
#define SHIKIRI_TEST_PENDING_FIXTURE_H

#include "../state/live.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/units.h"
#include "shikiri/pending/plan.h"

#define TENANT(name, spec)                                                                         \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: " name "}\nspec: " spec "\n"
#define LENDER                                                                                     \
	TENANT("vision", "{namespaces: [v], quota: {gpuEquivalents: {guaranteed: \"4\", "          \
			 "ceiling: \"8\", lendable: \"4\"}}}")
/* With no room under its ceiling, its later pods cannot borrow behind a waiting entry. */
#define TIGHT_LENDER                                                                               \
	TENANT("vision", "{namespaces: [v], quota: {gpuEquivalents: {guaranteed: \"4\", "          \
			 "ceiling: \"4\", lendable: \"4\"}}}")
#define AUDIO(quota) TENANT("audio", "{namespaces: [a], quota: {gpuEquivalents: " quota "}}")
#define GROUP(size)                                                                                \
	",\"labels\":{\"shikiri.dev/pod-group\":\"g\"},"                                           \
	"\"annotations\":{\"shikiri.dev/pod-group-size\":\"" size "\"}"
#define AWAY_FROM_GROUP                                                                            \
	"\"affinity\":{\"podAntiAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":[{" \
	"\"topologyKey\":\"zone\",\"labelSelector\":{\"matchLabels\":{"                            \
	"\"shikiri.dev/pod-group\":\"g\"}}}]}},"
#define SERVICE                                                                                    \
	",\"ownerReferences\":[{\"apiVersion\":\"apps/v1\",\"kind\":\"StatefulSet\","              \
	"\"name\":\"s\",\"uid\":\"s\",\"controller\":true}]"
#define ZONAL_GROUP                                                                                \
	",\"labels\":{\"shikiri.dev/pod-group\":\"g\"},\"annotations\":{"                          \
	"\"shikiri.dev/pod-group-size\":\"2\",\"shikiri.dev/pod-group-topology\":\"zone\"}"
#define ZONE(name)             "\"topology.kubernetes.io/zone\":\"" name "\""
#define UNSCHEDULABLE(message) "\"reason\":\"Unschedulable\",\"message\":\"" message "\""
#define CPUS(n)                "\"overhead\":{\"cpu\":\"" n "\"},"
#define HOUR_MS                INT64_C(3600000)

static struct live *live;
static const struct shk_pending_plan *plan;
static int64_t now_ms;
static int64_t nudged_ms;    /* of every pod */
static int64_t rejected_ms;  /* likewise, */
static const char *rejected; /* or only of this one */
static struct shk_filter_call filtered;
static const char *denied;   /* the pod whose Binding was refused for the third time, */
static int64_t denied_ms;    /* and when */
static struct shk_hold held; /* of a pod that has passed filter. It replaces the nominations */
static int64_t slack_ms;
static bool is_paused;
static size_t long_backlog;
static bool may_evict;
static const char *scheduler;
static const char *queued; /* the pod that filter has rejected as Queued */
static const struct shk_reclaim_input *reclaim;
static struct shk_arena texts;
static struct shk_node_set (*list_offered)(void *, const char *, struct shk_arena *);

static inline int set_up(void **state)
{
	int status = live_set_up(state);

	live = *state;
	plan = NULL;
	scheduler = queued = rejected = denied = NULL;
	now_ms = 1000000;
	nudged_ms = denied_ms = slack_ms = 0;
	held = (struct shk_hold){0};
	rejected_ms = 1;
	filtered = (struct shk_filter_call){0};
	is_paused = false;
	long_backlog = 0;
	may_evict = false;
	list_offered = NULL;
	reclaim = NULL;
	fixture_apply(&live->f, LENDER, false, false);
	return status;
}

static inline int tear_down(void **state)
{
	shk_pending_plan_unref(plan);
	shk_arena_fini(&texts);
	return live_tear_down(state);
}

static inline void put_with(const char *name, int gpus, const char *node, const char *phase,
			    const char *meta, const char *spec)
{
	char json[4096];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\"%s},"
		       "\"spec\":{%s\"schedulerName\":\"s\",\"nodeName\":\"%s\",\"containers\":[{"
		       "\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"%d\"}}}]},"
		       "\"status\":{\"phase\":\"%s\"}}",
		       name, name[0] == 'a' ? "a" : "v", name, meta, spec, node, gpus, phase);
	live_raw(live, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(live);
}

static inline void put(const char *name, int gpus, const char *node, const char *phase,
		       const char *meta)
{
	put_with(name, gpus, node, phase, meta, "");
}

/* A pod of one GPU that kube-scheduler has tried, too young to reserve as a borrower. status has
 * the rest of its PodScheduled condition, and may add further ones. */
static inline void put_failed(const char *name, const char *meta, const char *nominated,
			      const char *status)
{
	char json[1024];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"a\",\"uid\":\"%s\","
		       "\"creationTimestamp\":\"2100-01-01T00:00:00Z\"%s},"
		       "\"spec\":{\"schedulerName\":\"s\",\"containers\":[{"
		       "\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"1\"}}}]},"
		       "\"status\":{\"nominatedNodeName\":\"%s\",\"conditions\":["
		       "{\"type\":\"PodScheduled\",%s}]}}",
		       name, name, meta, nominated, status);
	live_raw(live, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(live);
}

static inline void pend(const char *name, int gpus)
{
	put(name, gpus, "", "Pending", "");
}

static inline void run(const char *name, int gpus, const char *node)
{
	put(name, gpus, node, "Running", "");
}

static inline struct shk_attempts attempts(void *, const char *uid)
{
	return (struct shk_attempts){
	    .nudged_ms = nudged_ms,
	    .rejected_ms = !rejected || shk_str_equals(uid, rejected) ? rejected_ms : 1,
	    .denied_ms = denied_ms,
	    .n_denials = shk_str_equals(uid, denied) ? 3 : 0,
	    .was_queued = shk_str_equals(uid, queued)};
}

static inline struct shk_moment current_moment(void)
{
	const struct shk_edition *edition = live->f.boot.state->current;

	return (struct shk_moment){.now_s = live->f.env.now_s,
				   .holds = held.uid ? &held : edition->claims,
				   .n_holds = held.uid ? 1 : edition->n_claims};
}

static inline void replan(int64_t after_ms)
{
	const struct shk_moment moment = current_moment();
	const struct shk_pending_input input = {.edition = live->f.boot.state->current,
						.moment = &moment,
						.now_ms = now_ms += after_ms,
						.previous = plan,
						.schedulers = &scheduler,
						.n_schedulers = scheduler != NULL,
						.filtered = filtered,
						.slack_ms = slack_ms,
						.is_paused = is_paused,
						.long_backlog = long_backlog,
						.may_evict = may_evict,
						.reclaim = reclaim,
						.attempts = attempts,
						.offered = list_offered};

	plan = shk_pending_plan_new(&input);
	shk_pending_plan_unref(input.previous);
}

static inline const struct shk_entry *entry(const char *name)
{
	const struct shk_member *member = shk_pending_member(plan, name);

	if (!member)
		abort();
	return member->entry;
}

/* Filter's code for the node, on the current edition and the latest plan; "" if the pod passes.
 * kube-scheduler also offers the other node, unless that is NULL. */
static inline const char *filter_beside(const char *name, const char *node, const char *other)
{
	const struct shk_edition *edition = live->f.boot.state->current;
	const struct shk_moment moment = current_moment();
	const struct shk_candidate candidates[] = {
	    {node, shk_view_node(&edition->view, node)},
	    {other, other ? shk_view_node(&edition->view, other) : NULL}};
	struct shk_claim claim;
	struct shk_question question = {
	    .claim = &claim, .candidates = candidates, .n = other ? 2 : 1};
	struct shk_arena arena = {0};
	struct shk_decision decision;
	const char *code;

	shk_claim_build(&edition->view, &shk_edition_pod(edition, name)->pod, &arena, &claim);
	shk_pending_withhold(plan, edition, &moment, &arena, &question);
	shk_decide(&edition->view, &moment, &question, &arena, &decision);
	code = shk_reason_row(decision.verdicts[0].reason)->code;
	shk_arena_fini(&arena);
	return code;
}

static inline const char *filter(const char *name, const char *node)
{
	return filter_beside(name, node, NULL);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

#endif
