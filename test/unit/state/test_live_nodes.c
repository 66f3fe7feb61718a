/* What kubelet does behind the API server's back: force deletions, sharing and MIG changes. */
#include "live.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/str.h"

#define DELETED(grace)                                                                             \
	"\"deletionTimestamp\":\"2026-01-01T00:00:00Z\",\"deletionGracePeriodSeconds\":" #grace ","
#define FORCED DELETED(0) "\"generation\":2,"

#define BOUND_AT(generation) "\"annotations\":{\"shikiri.dev/generation\":\"" generation "\"},"

/* A running pod of vision on n1 with a grace period of 600 s. Each part ends with a comma. */
struct pod {
	const char *meta;
	const char *spec;
	const char *container;
	const char *phase; /* NULL: Running */
};

static const char *or_empty(const char *text)
{
	return text ? text : "";
}

static void show(struct live *l, enum shk_fact_op op, const struct pod *pod, const char *meta)
{
	char json[1024];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{%s\"name\":\"p\",\"namespace\":\"v\",\"uid\":\"p\"},"
		       "\"spec\":{%s\"nodeName\":\"n1\",\"terminationGracePeriodSeconds\":600,"
		       "\"containers\":[{%s\"name\":\"c\",\"resources\":{\"limits\":{\"" GPU
		       "\":\"1\"}}}]},\"status\":{\"phase\":\"%s\"}}",
		       or_empty(meta), or_empty(pod->spec), or_empty(pod->container),
		       pod->phase ? pod->phase : "Running");
	live_raw(l, SHK_KUBE_PODS, op, json);
	live_deliver(l);
}

/* The API server first writes the grace period of 0, and then removes the pod. */
static void force_delete(struct live *l, const struct pod *pod)
{
	show(l, SHK_FACT_PUT, pod, pod->meta ? pod->meta : FORCED);
	show(l, SHK_FACT_GONE, pod, pod->meta ? pod->meta : FORCED);
}

static bool is_refused(struct live *l, const char *uid, const char *code)
{
	const char *answer;

	live_pod(l, SHK_FACT_PUT, uid, GPU, NULL, NULL);
	live_deliver(l);
	answer = live_bind(l, uid, "n1");
	return answer && shk_str_starts(answer, code);
}

static void assert_closed_for(struct live *l, int64_t seconds)
{
	live_tick(l, seconds * 1000 - 1);
	assert_true(is_refused(l, "a1", "ForceDeletedPod"));
	assert_true(is_refused(l, "v1", "ForceDeletedPod"));
	live_tick(l, 1);
	assert_string_equal(live_row(l, "p"), "");
	assert_null(live_bind(l, "a1", "n1"));
}

static void one_force_deletion_closes_the_pool_briefly(void **state)
{
	const struct pod pod = {.container =
				    "\"readinessProbe\":{},\"lifecycle\":{\"preStop\":{}},"};

	show(*state, SHK_FACT_PUT, &pod, "\"generation\":1,");
	force_delete(*state, &pod);
	assert_closed_for(*state, 15);
}

static void an_edit_before_the_bind_stops_no_container(void **state)
{
	const struct pod pod = {.meta = DELETED(0) BOUND_AT("2") "\"generation\":3,"};

	show(*state, SHK_FACT_PUT, &pod, BOUND_AT("2") "\"generation\":2,");
	force_delete(*state, &pod);
	assert_closed_for(*state, 15);
}

static void a_termination_that_is_under_way_runs_to_its_end(void **state)
{
	const struct pod pod = {0};

	show(*state, SHK_FACT_PUT, &pod, NULL);
	show(*state, SHK_FACT_PUT, &pod, DELETED(900));
	show(*state, SHK_FACT_PUT, &pod, DELETED(1));
	force_delete(*state, &pod);
	assert_closed_for(*state, 930);
}

static void a_short_deletion_is_not_lengthened(void **state)
{
	const struct pod pod = {0};

	show(*state, SHK_FACT_PUT, &pod, NULL);
	show(*state, SHK_FACT_PUT, &pod, DELETED(1));
	force_delete(*state, &pod);
	assert_closed_for(*state, 31);
}

static void kubelet_may_be_stopping_a_pod_that_nobody_deleted(void **state)
{
	static const struct {
		struct pod pod;
		int64_t seconds;
	} cases[] = {
	    {{.container = "\"livenessProbe\":{\"exec\":{}},"}, 630},
	    {{.container = "\"startupProbe\":{\"terminationGracePeriodSeconds\":700},"}, 730},
	    {{.container = "\"lifecycle\":{\"postStart\":{\"exec\":{}}},"}, 630},
	    {{.spec = "\"activeDeadlineSeconds\":5,"}, 630},
	    {{.spec = "\"initContainers\":[{\"name\":\"s\",\"restartPolicy\":\"Always\"}],"}, 630},
	    {{.container = "\"name\":\"first\"},{", .phase = "Pending"}, 630},
	    {{.meta = DELETED(0) "\"generation\":3,"}, 630},
	    {{.meta = DELETED(0) BOUND_AT("2") "\"generation\":4,"}, 630},
	    {{.meta = DELETED(0) BOUND_AT("9") "\"generation\":4,"}, 630},
	    {{.meta = DELETED(0) BOUND_AT("x") "\"generation\":4,"}, 630},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		show(*state, SHK_FACT_PUT, &cases[i].pod, NULL);
		force_delete(*state, &cases[i].pod);
		assert_closed_for(*state, cases[i].seconds);
		assert_int_equal(live_tear_down(state), 0);
		assert_int_equal(live_set_up(state), 0);
	}
}

static void a_pod_first_seen_in_termination_gets_its_grace_period(void **state)
{
	force_delete(*state, &(struct pod){0});
	assert_closed_for(*state, 630);
}

/* kubelet then misses the deletion's grace period, and uses the pod's own. */
static void a_node_that_is_not_ready_gets_the_grace_period(void **state)
{
	const struct pod pod = {0};
	struct live *l = *state;

	show(l, SHK_FACT_PUT, &pod, NULL);
	force_delete(l, &pod);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT, "{\"metadata\":{\"name\":\"n1\"}}");
	live_deliver(l);
	live_tick(l, 60000);
	live_node(l, "n1", "", 4);
	live_deliver(l);
	live_tick(l, 0);
	assert_closed_for(l, 630);
}

static void a_restart_keeps_the_pool_closed(void **state)
{
	const struct pod pod = {0};

	show(*state, SHK_FACT_PUT, &pod, NULL);
	force_delete(*state, &pod);
	live_restart(*state);
	live_ready(*state);
	assert_closed_for(*state, 630);
}

static void a_deleted_node_stays_closed_until_kubelet_has_cleaned_up(void **state)
{
	const struct pod pod = {0};
	struct live *l = *state;

	show(l, SHK_FACT_PUT, &pod, DELETED(600));
	force_delete(l, &pod);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_GONE, "{\"metadata\":{\"name\":\"n1\"}}");
	live_deliver(l);
	live_tick(l, 100000);
	assert_string_equal(live_row(l, "p"), "");
	live_node(l, "n1", "", 4);
	live_deliver(l);
	assert_closed_for(l, 30);
}

/* --- sharing changes ------------------------------------------------------------------------- */

/* n1 has four GPUs. */
static void queue_node(struct live *l, const char *config, int replicas, int capacity)
{
	char json[1024];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"n1\",\"labels\":{"
		       "\"nvidia.com/device-plugin.config\":\"%s\","
		       "\"nvidia.com/gpu.product\":\"NVIDIA-A100-SXM4-80GB\","
		       "\"nvidia.com/gpu.count\":\"4\",\"nvidia.com/gpu.replicas\":\"%d\"}},"
		       "\"status\":{\"capacity\":{\"" GPU "\":\"%d\"},\"allocatable\":{\"" GPU
		       "\":\"%d\"},\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}}",
		       config, replicas, capacity, capacity);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT, json);
}

static void put_node(struct live *l, const char *config, int replicas, int capacity)
{
	queue_node(l, config, replicas, capacity);
	live_deliver(l);
}

static bool is_changing(const struct live *l)
{
	return shk_view_node(fixture_view(&l->f), "n1")->base->fence == SHK_REASON_SHARING_CHANGING;
}

static void a_sharing_change_closes_the_node_until_resources_and_labels_agree(void **state)
{
	struct live *l = *state;

	put_node(l, "sliced", 1, 4);
	assert_true(is_refused(l, "a1", "SharingChanging"));
	put_node(l, "sliced", 1, 16);
	live_tick(l, 60000);
	assert_true(is_changing(l));
	put_node(l, "sliced", 4, 16);
	assert_false(is_changing(l));

	put_node(l, "whole", 4, 16);
	put_node(l, "whole", 1, 16);
	assert_true(is_changing(l));
	put_node(l, "whole", 1, 4);
	assert_null(live_bind(l, "a1", "n1"));
}

static void the_labels_can_be_the_first_signal(void **state)
{
	struct live *l = *state;

	put_node(l, "", 4, 4);
	assert_true(is_changing(l));
	put_node(l, "", 4, 16);
	assert_false(is_changing(l));
	put_node(l, "", 2, 8);
	assert_false(is_changing(l));
}

static void a_sharing_change_ends_by_itself(void **state)
{
	struct live *l = *state;

	put_node(l, "the-same", 1, 4);
	live_tick(l, 29999);
	assert_true(is_changing(l));
	live_tick(l, 1);
	assert_false(is_changing(l));

	put_node(l, "never-labelled", 1, 4);
	put_node(l, "never-labelled", 1, 16);
	live_tick(l, 120000);
	assert_true(is_refused(l, "a1", "SharedDisguised"));
}

static void the_end_of_one_change_does_not_end_the_next(void **state)
{
	struct live *l = *state;

	put_node(l, "two", 1, 4);
	put_node(l, "four", 1, 4);
	put_node(l, "four", 2, 8);
	assert_true(is_changing(l));
	put_node(l, "four", 4, 16);
	live_tick(l, 30000);
	assert_false(is_changing(l));
}

static void a_sharing_change_in_one_delivery_counts_once(void **state)
{
	struct live *l = *state;

	queue_node(l, "sliced", 1, 4);
	queue_node(l, "sliced", 1, 16);
	put_node(l, "sliced", 4, 16);
	assert_false(is_changing(l));

	queue_node(l, "two", 4, 16);
	queue_node(l, "two", 2, 8);
	queue_node(l, "whole", 2, 8);
	put_node(l, "whole", 1, 4);
	assert_false(is_changing(l));
}

static void a_sharing_change_and_its_reversal_in_one_delivery_overlap(void **state)
{
	struct live *l = *state;

	queue_node(l, "sliced", 1, 4);
	put_node(l, "", 1, 4);
	put_node(l, "", 4, 16);
	assert_true(is_changing(l));
}

/* --- MIG layout changes ---------------------------------------------------------------------- */

#define LABEL(key, value) "\"nvidia.com/" key "\":\"" value "\","
#define GPUS(strategy, suffix, count, replicas)                                                    \
	LABEL("mig.strategy", strategy)                                                            \
	LABEL("gpu.product", "NVIDIA-H100-80GB-HBM3" suffix)                                       \
	LABEL("gpu.count", #count) LABEL("gpu.replicas", #replicas)
#define SLICES(profile, count)                                                                     \
	GPUS("mixed", "", 4, 0)                                                                    \
	LABEL("mig-" profile ".count", #count) LABEL("mig-" profile ".replicas", "1")

#define SUCCESS LABEL("mig.config.state", "success")
#define PENDING LABEL("mig.config.state", "pending")
#define FAILURE LABEL("mig.config.state", "failed")
#define STALLED SUCCESS LABEL("gpu.deploy.device-plugin", "paused-for-mig-change")

struct layout {
	const char *labels;
	const char *resource;
	int count;
};

static const struct layout whole = {GPUS("single", "", 4, 1), GPU, 4};
static const struct layout single_1g = {GPUS("single", "-MIG-1g.10gb", 28, 1), GPU, 28};
static const struct layout single_3g = {GPUS("single", "-MIG-3g.40gb", 8, 1), GPU, 8};
static const struct layout single_7g = {GPUS("single", "-MIG-7g.80gb", 4, 1), GPU, 4};
static const struct layout mixed_1g = {SLICES("1g.10gb", 28), MIG1, 28};
static const struct layout mixed_few = {SLICES("1g.10gb", 16), MIG1, 16};
static const struct layout mixed_3g = {SLICES("3g.40gb", 8), "nvidia.com/mig-3g.40gb", 8};

struct mig_node {
	const char *config;
	const char *state;
	const struct layout *labeled;
	const struct layout *reported;
	bool is_stopped; /* Nothing is allocatable. */
};

static const char *mig_node_state(const struct live *l)
{
	return shk_node_state(shk_view_node(fixture_view(&l->f), "m1")->base);
}

static void queue_mig(struct live *l, const struct mig_node *node)
{
	const struct layout *reported = node->reported;
	char json[1024];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"m1\",\"labels\":{%s%s"
		       "\"nvidia.com/mig.config\":\"%s\"}},\"status\":{"
		       "\"capacity\":{\"%s\":\"%d\"},\"allocatable\":{\"%s\":\"%d\"},"
		       "\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}}",
		       node->state, node->labeled->labels, node->config, reported->resource,
		       reported->count, reported->resource, node->is_stopped ? 0 : reported->count);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT, json);
}

/* Delivers the node m1, and returns its state. */
static const char *put_mig(struct live *l, const struct mig_node *node)
{
	queue_mig(l, node);
	live_deliver(l);
	return mig_node_state(l);
}

#define FENCED "MigReconfiguring"
#define ASSERT_MIG(l, expected, ...)                                                               \
	assert_string_equal(put_mig(l, &(struct mig_node){__VA_ARGS__}), expected)

/* MIG Manager reports success before kubelet has noticed anything. */
static void change_layout(struct live *l, const struct layout *from)
{
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_GONE, "{\"metadata\":{\"name\":\"m1\"}}");
	live_deliver(l);
	ASSERT_MIG(l, "Ready", "old", SUCCESS, from, from, false);
	ASSERT_MIG(l, FENCED, "new", SUCCESS, from, from, false);
	ASSERT_MIG(l, FENCED, "new", PENDING, from, from, false);
	ASSERT_MIG(l, FENCED, "new", SUCCESS, from, from, false);
}

static void assert_fence_expires(struct live *l, const char *next_state)
{
	live_tick(l, 119999);
	assert_string_equal(mig_node_state(l), FENCED);
	live_tick(l, 1);
	assert_string_equal(mig_node_state(l), next_state);
}

static void a_mig_change_ends_when_labels_and_resources_agree(void **state)
{
	static const struct layout *const changes[][2] = {
	    {&single_1g, &single_3g}, {&single_3g, &single_1g}, {&single_1g, &whole},
	    {&whole, &single_1g},     {&whole, &single_7g},     {&mixed_1g, &mixed_3g},
	    {&mixed_1g, &mixed_few},
	};

	for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++) {
		const struct layout *from = changes[i][0];
		const struct layout *to = changes[i][1];
		const struct mig_node halfway[] = {{"new", SUCCESS, from, to, false},
						   {"new", SUCCESS, to, from, true}};

		for (size_t k = 0; k < 2; k++) {
			change_layout(*state, from);
			ASSERT_MIG(*state, FENCED, "new", SUCCESS, from, from, true);
			assert_string_equal(put_mig(*state, &halfway[k]), FENCED);
			ASSERT_MIG(*state, "Ready", "new", SUCCESS, to, to, false);
		}
	}
}

static void a_mig_change_need_not_show_the_stopped_plugin(void **state)
{
	change_layout(*state, &mixed_1g);
	ASSERT_MIG(*state, "Ready", "new", SUCCESS, &mixed_3g, &mixed_3g, false);
}

static void an_unchanged_mixed_layout_reopens_when_its_slices_return(void **state)
{
	change_layout(*state, &mixed_1g);
	ASSERT_MIG(*state, FENCED, "new", SUCCESS, &mixed_1g, &mixed_1g, true);
	ASSERT_MIG(*state, "Ready", "new", SUCCESS, &mixed_1g, &mixed_1g, false);
}

/* shikirid first sees the node during a change. Later, MIG Manager applies an edited layout. */
static void a_mig_change_is_followed_without_its_relabeling(void **state)
{
	static const struct layout *const layouts[] = {&single_1g, &single_3g, &whole};

	for (size_t i = 0; i < 2; i++) {
		ASSERT_MIG(*state, FENCED, "new", PENDING, layouts[i], layouts[i], true);
		ASSERT_MIG(*state, FENCED, "new", SUCCESS, layouts[i], layouts[i + 1], false);
		ASSERT_MIG(*state, "Ready", "new", SUCCESS, layouts[i + 1], layouts[i + 1], false);
	}
}

static void a_mig_change_ends_two_minutes_after_success(void **state)
{
	static const char *const delays[] = {PENDING, FAILURE, STALLED};

	for (size_t i = 0; i < sizeof delays / sizeof delays[0]; i++) {
		change_layout(*state, &mixed_1g);
		(void)put_mig(*state,
			      &(struct mig_node){"new", delays[i], &mixed_1g, &mixed_1g, true});
		live_tick(*state, 600000);
		ASSERT_MIG(*state, FENCED, "new", SUCCESS, &mixed_1g, &mixed_few, false);
		assert_fence_expires(*state, "NodeInconsistent");
	}
}

static void a_paused_nvsm_delays_no_mig_change(void **state)
{
	change_layout(*state, &mixed_1g);
	ASSERT_MIG(*state, FENCED, "new", SUCCESS LABEL("gpu.deploy.nvsm", "paused-for-mig-change"),
		   &mixed_1g, &mixed_1g, false);
	assert_fence_expires(*state, "Ready");
}

static void a_relabeling_that_changes_nothing_ends_by_itself(void **state)
{
	ASSERT_MIG(*state, "Ready", "old", SUCCESS, &mixed_1g, &mixed_1g, false);
	ASSERT_MIG(*state, FENCED, "alias", SUCCESS, &mixed_1g, &mixed_1g, false);
	assert_fence_expires(*state, "Ready");
	ASSERT_MIG(*state, FENCED, "no-mig-manager", "", &mixed_1g, &mixed_1g, false);
	assert_fence_expires(*state, "Ready");
}

static void a_mig_change_does_not_end_the_next_one_in_its_delivery(void **state)
{
	struct live *l = *state;

	ASSERT_MIG(l, "Ready", "old", SUCCESS, &mixed_1g, &mixed_1g, false);
	queue_mig(l, &(struct mig_node){"new", SUCCESS, &mixed_3g, &mixed_3g, false});
	ASSERT_MIG(l, FENCED, "next", SUCCESS, &mixed_3g, &mixed_3g, false);
}

static void a_restart_of_the_plugin_is_seen_within_one_delivery(void **state)
{
	struct live *l = *state;

	ASSERT_MIG(l, "Ready", "old", SUCCESS, &mixed_1g, &mixed_1g, false);
	queue_mig(l, &(struct mig_node){"old", PENDING, &mixed_1g, &mixed_1g, false});
	queue_mig(l, &(struct mig_node){"old", PENDING, &mixed_1g, &mixed_1g, true});
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_GONE, "{\"metadata\":{\"name\":\"n1\"}}");
	ASSERT_MIG(l, "Ready", "old", SUCCESS, &mixed_1g, &mixed_1g, false);
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, live_set_up, live_tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(one_force_deletion_closes_the_pool_briefly),
	    TEST(an_edit_before_the_bind_stops_no_container),
	    TEST(a_termination_that_is_under_way_runs_to_its_end),
	    TEST(a_short_deletion_is_not_lengthened),
	    TEST(kubelet_may_be_stopping_a_pod_that_nobody_deleted),
	    TEST(a_pod_first_seen_in_termination_gets_its_grace_period),
	    TEST(a_node_that_is_not_ready_gets_the_grace_period),
	    TEST(a_restart_keeps_the_pool_closed),
	    TEST(a_deleted_node_stays_closed_until_kubelet_has_cleaned_up),
	    TEST(a_sharing_change_closes_the_node_until_resources_and_labels_agree),
	    TEST(the_labels_can_be_the_first_signal),
	    TEST(a_sharing_change_ends_by_itself),
	    TEST(the_end_of_one_change_does_not_end_the_next),
	    TEST(a_sharing_change_in_one_delivery_counts_once),
	    TEST(a_sharing_change_and_its_reversal_in_one_delivery_overlap),
	    TEST(a_mig_change_ends_when_labels_and_resources_agree),
	    TEST(a_mig_change_need_not_show_the_stopped_plugin),
	    TEST(an_unchanged_mixed_layout_reopens_when_its_slices_return),
	    TEST(a_mig_change_is_followed_without_its_relabeling),
	    TEST(a_mig_change_ends_two_minutes_after_success),
	    TEST(a_paused_nvsm_delays_no_mig_change),
	    TEST(a_relabeling_that_changes_nothing_ends_by_itself),
	    TEST(a_mig_change_does_not_end_the_next_one_in_its_delivery),
	    TEST(a_restart_of_the_plugin_is_seen_within_one_delivery),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
