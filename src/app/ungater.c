#include "ungater.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/patrol.h"
#include "shikiri/pending/gate.h"

#define PAUSE_MS    50
#define EVERY_MS    INT64_C(1000) /* grants and budgets change with time alone */
#define RETRY_MS    INT64_C(5000)
#define TENANT_MOST 16 /* requests in a round, so that one tenant cannot delay the others */

/* A pod that counts as ungated, until the watch shows that it is. */
struct release {
	struct shk_object head;
	int64_t retry_ms;
	bool is_marked; /* as of the last request */
	char uid[];
};

struct shk_ungater {
	struct shk_ungater_options options;
	struct shk_patrol *patrol;

	/* The thread's own. */
	struct shk_index releases; /* by uid */
	uint64_t term;             /* in which they were made */
	int64_t next_ms;           /* no round before */
	int64_t unmark_ms;         /* when stray marks are next removed */
};

static void add_release(struct shk_ungater *ungater, const char *uid)
{
	size_t size = strlen(uid) + 1;
	struct release *release = shk_object_alloc(sizeof *release + size, shk_object_free);

	memcpy(release->uid, uid, size);
	shk_index_put(&ungater->releases, release->uid, &release->head);
	shk_object_unref(&release->head);
}

static bool send_request(const struct shk_ungater *ungater, const struct shk_pod *pod,
			 struct shk_kube_request request)
{
	request.namespace_ = pod->namespace_;
	request.name = pod->name;
	request.uid = pod->uid;
	request.deadline_ms = shk_clock_boot_ms() + RETRY_MS;
	return shk_feed_send(ungater->options.feed, &request);
}

/* A new leader finishes the releases of the previous one. A mark that arrives later was never
 * followed by a patch, and is removed. */
static void review_marks(struct shk_ungater *ungater, const struct shk_edition *edition,
			 bool is_new_leader, struct shk_arena *arena)
{
	static const struct shk_kube_request unmark = {
	    .verb = SHK_KUBE_MARK_POD, .reason = "QuotaGated", .message = "waiting for quota"};
	struct shk_object **all = shk_index_all(&edition->unassigned, arena);

	for (size_t i = 0; i < edition->unassigned.n; i++) {
		const struct shk_pod *pod = &((struct shk_pod_object *)all[i])->pod;

		if (!pod->is_ungating || shk_index_get(&ungater->releases, pod->uid))
			continue;
		if (is_new_leader)
			add_release(ungater, pod->uid);
		else
			(void)send_request(ungater, pod, unmark); /* else at the next review */
	}
}

/* Whether the pod's tenant may send another request in this round. */
static bool take_slot(const struct shk_view *view, const struct shk_pod *pod,
		      struct shk_map *tenants, int *counts)
{
	const struct shk_identity identity = shk_tenancy_identify(
	    view->tenancy, view->policy, pod->namespace_, pod->uid, tenants->arena);

	return counts[shk_map_number(tenants, identity.tenant_name)]++ < TENANT_MOST;
}

/* Sends each release's next request. Returns whether any had to wait. */
static bool advance(struct shk_ungater *ungater, const struct shk_edition *edition, int64_t now_ms,
		    struct shk_arena *arena)
{
	static const struct shk_kube_request steps[] = {
	    {.verb = SHK_KUBE_MARK_POD,
	     .reason = SHK_WITHIN_QUOTA,
	     .message = "the tenant's limits allow the pod"},
	    {.verb = SHK_KUBE_UNGATE}};
	size_t n = ungater->releases.n;
	struct shk_object **all = shk_index_all(&ungater->releases, arena);
	int *counts = SHK_NEW_ARRAY(arena, n, int);
	bool is_unfinished = false;
	struct shk_map tenants;

	shk_map_init(&tenants, arena, 0);
	for (size_t i = 0; i < n; i++) {
		struct release *release = (struct release *)all[i];
		const struct shk_pod_object *object = shk_edition_pod(edition, release->uid);
		const struct shk_pod *pod = object ? &object->pod : NULL;

		if (!pod || !pod->has_quota_gate) {
			(void)shk_index_remove(&ungater->releases,
					       shk_arena_strdup(arena, release->uid));
		} else if (now_ms < release->retry_ms && release->is_marked == pod->is_ungating) {
			continue;
		} else if (take_slot(&edition->view, pod, &tenants, counts) &&
			   send_request(ungater, pod, steps[pod->is_ungating])) {
			release->is_marked = pod->is_ungating;
			release->retry_ms = now_ms + RETRY_MS;
		} else {
			is_unfinished = true;
		}
	}
	return is_unfinished;
}

static bool run_round(struct shk_ungater *ungater, const struct shk_edition *edition, uint64_t term,
		      int64_t now_ms)
{
	bool is_new_leader = term != ungater->term;
	struct shk_gate_verdicts verdicts;
	struct shk_arena arena;
	bool is_unfinished;

	shk_arena_init(&arena, 0);
	if (is_new_leader)
		shk_index_fini(&ungater->releases);
	ungater->term = term;
	if (is_new_leader || now_ms >= ungater->unmark_ms) {
		review_marks(ungater, edition, is_new_leader, &arena);
		ungater->unmark_ms = now_ms + RETRY_MS;
	}
	verdicts = shk_gate_decide(edition, shk_clock_wall_s(), &ungater->releases, &arena);
	for (size_t i = 0; i < verdicts.n; i++) {
		if (verdicts.items[i].by == SHK_GATED_BY_NOTHING)
			add_release(ungater, verdicts.items[i].pod->uid);
	}
	is_unfinished = advance(ungater, edition, now_ms, &arena);
	shk_arena_fini(&arena);
	return is_unfinished;
}

static int64_t look(void *context)
{
	struct shk_ungater *ungater = context;
	struct shk_kube *kube = shk_feed_kube(ungater->options.feed);
	int64_t now_ms = shk_clock_boot_ms();
	uint64_t term = shk_leader_term(kube);
	struct shk_edition *edition;
	bool is_unfinished = false;

	if (now_ms < ungater->next_ms)
		return ungater->next_ms;
	edition = shk_loop_edition(ungater->options.loop);
	if (term != 0 && !shk_leader_why_paused(kube, &edition->view))
		is_unfinished = run_round(ungater, edition, term, now_ms);
	shk_edition_unref(edition);
	/* On a large cluster, rounds take at most a quarter of the time. */
	ungater->next_ms = now_ms + 4 * (shk_clock_boot_ms() - now_ms);
	return is_unfinished ? now_ms : now_ms + EVERY_MS;
}

struct shk_ungater *shk_ungater_new(const struct shk_ungater_options *options)
{
	struct shk_ungater *ungater = calloc(1, sizeof *ungater);

	if (!ungater)
		abort();
	ungater->options = *options;
	ungater->patrol = shk_patrol_new("ungater", options->news, PAUSE_MS, look, ungater);
	return ungater;
}

void shk_ungater_free(struct shk_ungater *ungater)
{
	if (!ungater)
		return;
	shk_patrol_free(ungater->patrol);
	shk_index_fini(&ungater->releases);
	free(ungater);
}
