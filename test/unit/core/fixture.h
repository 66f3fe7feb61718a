/* fixture.h - one cluster per test or table row, with the tenants "a" and "b", and dry runs on it.
 */
#ifndef SHIKIRI_TEST_CORE_FIXTURE_H
#define SHIKIRI_TEST_CORE_FIXTURE_H

#include "town.h"

#include <string.h>

#include "shikiri/dryrun/plan.h"

#define N(array)   (sizeof(array) / sizeof((array)[0]))
#define H100       "NVIDIA-H100-80GB-HBM3"
#define GIB(n)     ((int64_t)(n) << 30)
#define TEST(name) cmocka_unit_test_setup_teardown(name, open_cluster, close_cluster)

static struct town town;
static struct shk_plan_order order;
static const struct shk_pod *cluster_pods[TOWN_MAX];

static inline int open_cluster(void **)
{
	town_open(&town);
	town_tenant(&town, "a", NULL, "a");
	town_tenant(&town, "b", NULL, "b");
	order = (struct shk_plan_order){.cluster.pods = cluster_pods};
	return 0;
}

static inline int close_cluster(void **)
{
	town_close(&town);
	return 0;
}

static inline void reset(void **state)
{
	close_cluster(state);
	open_cluster(state);
}

static inline struct shk_pod *gpu_pod(const char *name, const char *namespace_, int64_t gpus)
{
	return town_pod(&town, name, namespace_, GPU, gpus);
}

/* Adds the pod to the cluster. It stays Pending if node is NULL. */
static inline struct shk_pod *add_pod(struct shk_pod *pod, const char *node)
{
	pod->node_name = node;
	cluster_pods[order.cluster.n_pods++] = pod;
	shk_draft_pods(&town.draft, pod, 1, town.now_s);
	return pod;
}

static inline struct shk_plan dry_run(const struct shk_pod *pod)
{
	const struct shk_moment moment = {
	    .now_s = town.now_s, .holds = town.holds, .n_holds = town.n_holds};
	struct shk_plan_order one = order;
	struct shk_plan plan;

	one.pods = &pod;
	one.n_pods = 1;
	shk_plan_run(&town.draft.view, &moment, &one, &town.arena, &plan);
	return plan;
}

/* One of the texts contains the words. If words is NULL, there are no texts. */
static inline void expect_text(const char *const *texts, size_t n, const char *words)
{
	for (size_t i = 0; words && i < n; i++) {
		if (strstr(texts[i], words))
			return;
	}
	assert_string_equal(n > 0 ? texts[0] : "", words ? words : "");
}

static inline void expect_caveat(const struct shk_pod *pod, const char *words)
{
	const struct shk_plan plan = dry_run(pod);

	expect_text(plan.caveats, plan.n_caveats, words);
}

static inline void expect_detail(const struct shk_pod *pod, const char *words)
{
	expect_text(&dry_run(pod).pods[0].detail, 1, words);
}

#endif
