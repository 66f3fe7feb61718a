#include "live.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/mirror/nominations.h"

#define FREE_MS 60000 /* so long a place is kept after it is free */

static void see(struct live *l, const char *uid, const char *metadata, const char *node,
		const char *nominated)
{
	static unsigned version = 1;
	char json[1024];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"a\",\"uid\":\"%s\","
		       "\"resourceVersion\":\"%u\"%s},\"spec\":{%s%s%s\"containers\":[{\"name\":"
		       "\"c\",\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"4\"}}}]},"
		       "\"status\":{\"phase\":\"%s\"%s%s%s}}",
		       uid, uid, version++, metadata, node ? "\"nodeName\":\"" : "",
		       node ? node : "", node ? "\"," : "", node ? "Running" : "Pending",
		       nominated ? ",\"nominatedNodeName\":\"" : "", nominated ? nominated : "",
		       nominated ? "\"" : "");
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(l);
}

/* Its deletion is due 30 s after the fixture's time. */
static void leave(struct live *l, const char *uid, const char *node)
{
	see(l, uid, ",\"deletionTimestamp\":\"2027-01-15T08:00:30Z\"", node, NULL);
}

/* The node where something is kept for the only pod that has a claim; "" when nobody has one. */
static const char *kept_on(const struct live *l)
{
	const struct shk_edition *edition = l->f.boot.state->current;

	assert_true(edition->n_claims <= 1);
	return edition->n_claims > 0 ? edition->claims[0].node : "";
}

static void a_claim_lives_as_long_as_the_nomination(void **state)
{
	struct live *l = *state;
	const struct shk_hold *claim;

	see(l, "urgent", "", NULL, "n1");
	assert_string_equal(kept_on(l), "n1");
	claim = &l->f.boot.state->current->claims[0];
	assert_true(claim->is_claim);
	assert_string_equal(claim->tenant, "audio");
	see(l, "urgent", "", NULL, "n2");
	assert_string_equal(kept_on(l), "n2");
	see(l, "urgent", "", NULL, "gone");
	assert_string_equal(kept_on(l), "");
	see(l, "urgent", "", NULL, "n2");
	see(l, "urgent", "", "n2", NULL);
	assert_string_equal(kept_on(l), "");
}

/* The scheduler takes its word back when our filter refuses the node while victims leave. */
static void a_cleared_one_stays_until_a_minute_after_the_place_is_free(void **state)
{
	struct live *l = *state;

	see(l, "victim", "", "n1", NULL);
	see(l, "urgent", "", NULL, "n1");
	leave(l, "victim", "n1");
	see(l, "urgent", "", NULL, NULL);
	live_tick(l, 10 * FREE_MS);
	assert_string_equal(kept_on(l), "n1");
	live_pod(l, SHK_FACT_PUT, "victim", GPU, "n1", "Succeeded");
	live_deliver(l);
	live_tick(l, 0);
	live_tick(l, FREE_MS - 1);
	assert_string_equal(kept_on(l), "n1");
	live_tick(l, 1);
	assert_string_equal(kept_on(l), "");
}

static void it_ends_when_somebody_else_has_the_place(void **state)
{
	struct live *l = *state;

	see(l, "urgent", "", NULL, "n1");
	see(l, "urgent", "", NULL, NULL);
	assert_string_equal(kept_on(l), "n1");
	see(l, "quicker", "", "n1", NULL);
	live_tick(l, 0);
	assert_string_equal(kept_on(l), "");
	see(l, "urgent", "", NULL, "n1");
	assert_string_equal(kept_on(l), "n1");
	see(l, "urgent", "", NULL, NULL);
	assert_string_equal(kept_on(l), "");
}

static int64_t leaves_in_s(const struct live *l, const char *uid)
{
	int64_t now_s = l->f.env.now_s;
	int64_t at_s = shk_edition_leaves_at_s(l->f.boot.state->current, uid, now_s);

	return at_s > 0 ? at_s - now_s : -1;
}

static void lose_node(struct live *l)
{
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"n1\"},\"status\":{\"conditions\":[{\"type\":\"Ready\","
		 "\"status\":\"Unknown\",\"lastTransitionTime\":\"2027-01-15T08:00:00Z\"}]}}");
	live_deliver(l);
}

static void it_ends_when_the_deletion_of_the_victim_is_overdue(void **state)
{
	struct live *l = *state;

	see(l, "victim", "", "n1", NULL);
	assert_int_equal(leaves_in_s(l, "victim"), -1);
	see(l, "urgent", "", NULL, "n1");
	leave(l, "victim", "n1");
	see(l, "urgent", "", NULL, NULL);
	assert_int_equal(leaves_in_s(l, "victim"), 30);
	l->f.env.now_s += 89;
	live_tick(l, 0);
	assert_int_equal(leaves_in_s(l, "victim"), 0);
	assert_string_equal(kept_on(l), "n1");
	l->f.env.now_s += 1;
	live_tick(l, 0);
	assert_int_equal(leaves_in_s(l, "victim"), -1);
	assert_string_equal(kept_on(l), "");
}

static void no_pod_leaves_a_node_that_is_not_ready(void **state)
{
	struct live *l = *state;

	leave(l, "victim", "n1");
	see(l, "forced", "", "n1", NULL);
	live_pod(l, SHK_FACT_GONE, "forced", GPU, "n1", "Running");
	live_deliver(l);
	assert_int_equal(leaves_in_s(l, "victim"), 30);
	assert_int_equal(leaves_in_s(l, "forced"), 60);
	lose_node(l);
	assert_int_equal(shk_edition_node_facts(l->f.boot.state->current, "n1")->not_ready_since_s,
			 l->f.env.now_s);
	assert_int_equal(leaves_in_s(l, "victim"), -1);
	assert_int_equal(leaves_in_s(l, "forced"), -1);
	assert_int_equal(leaves_in_s(l, "unknown"), -1);
}

#define REPELLER                                                                                   \
	"\"spec\":{\"nodeName\":\"n2\",\"affinity\":{\"podAntiAffinity\":{"                        \
	"\"requiredDuringSchedulingIgnoredDuringExecution\":[{\"labelSelector\":{},"               \
	"\"topologyKey\":\"nvidia.com/gpu.product\"}]}},\"containers\":[{\"name\":\"c\"}]}"

/* The pod on n2 repels all others from both nodes, whatever terminates on n1. */
static void it_ends_when_no_termination_would_admit_the_pod(void **state)
{
	struct live *l = *state;

	see(l, "victim", "", "n1", NULL);
	see(l, "urgent", "", NULL, "n1");
	leave(l, "victim", "n1");
	see(l, "urgent", "", NULL, NULL);
	live_tick(l, 1000);
	assert_string_equal(kept_on(l), "n1");
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"r\",\"namespace\":\"a\",\"uid\":\"r\"}," REPELLER "}");
	live_deliver(l);
	live_tick(l, 1000);
	assert_string_equal(kept_on(l), "");
}

static void it_ends_when_the_quota_is_used_up_elsewhere(void **state)
{
	struct live *l = *state;

	fixture_apply(&l->f,
		      "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\n"
		      "spec: {namespaces: [a], quota: {gpuEquivalents: {ceiling: 4}}}\n",
		      false, false);
	see(l, "urgent", "", NULL, "n1");
	see(l, "urgent", "", NULL, NULL);
	leave(l, "leaving", "n2");
	live_tick(l, 1000);
	assert_string_equal(kept_on(l), "n1");
	l->f.env.now_s += 90;
	live_tick(l, 1000);
	assert_string_equal(kept_on(l), "");
}

static void owe(struct live *l, const char *uid, const char *node)
{
	struct shk_command *command = shk_command_new(SHK_COMMAND_OWE, NULL, NULL);

	command->owe.uid = uid;
	command->owe.node = node;
	live_run(l, command);
}

/* Reclaim comes too late for whom the scheduler has found a place. */
static void the_scheduler_has_the_last_word(void **state)
{
	struct live *l = *state;

	see(l, "urgent", "", NULL, NULL);
	owe(l, "urgent", "n2");
	assert_string_equal(kept_on(l), "n2");
	see(l, "urgent", "", NULL, "n1");
	owe(l, "urgent", "n2");
	assert_string_equal(kept_on(l), "n1");
	see(l, "urgent", "", "n1", NULL);
	owe(l, "urgent", "n2");
	assert_string_equal(kept_on(l), "");
}

static void see_with_claim(struct live *l, const char *version, const char *nominated)
{
	char json[512];

	(void)snprintf(
	    json, sizeof json,
	    "{\"metadata\":{\"name\":\"urgent\",\"namespace\":\"a\",\"uid\":\"urgent\","
	    "\"resourceVersion\":\"%s\"},\"spec\":{\"resourceClaims\":[{\"name\":\"nic\","
	    "\"resourceClaimName\":\"nic\"}],\"containers\":[{\"name\":\"c\","
	    "\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"4\"}}}]},"
	    "\"status\":{\"phase\":\"Pending\",\"nominatedNodeName\":\"%s\"}}",
	    version, nominated);
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(l);
}

static enum shk_reason prospect_of(const struct live *l, const char *uid)
{
	struct shk_arena arena = {0};
	struct shk_draft future = {0};
	enum shk_reason refusal =
	    shk_nomination_prospect(l->f.boot.state->current, uid, l->f.env.now_s, &future, &arena)
		.refusal;

	shk_arena_fini(&arena);
	return refusal;
}

#define DEVICE(name)                                                                               \
	"{\"name\":\"" name "\",\"attributes\":{\"type\":{\"string\":\"gpu\"},"                    \
	"\"productName\":{\"string\":\"NVIDIA A100-SXM4-80GB\"}}}"
#define DEVICES DEVICE("gpu-0") "," DEVICE("gpu-1") "," DEVICE("gpu-2") "," DEVICE("gpu-3")

static void it_outlasts_a_refusal_on_a_dra_node(void **state)
{
	struct live *l = *state;

	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"dra\"},\"status\":{\"allocatable\":{\"cpu\":\"96\"},"
		 "\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}}");
	live_raw(l, SHK_KUBE_DEVICE_CLASSES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"gpu.nvidia.com\"},"
		 "\"spec\":{\"extendedResourceName\":\"nvidia.com/gpu\"}}");
	live_raw(l, SHK_KUBE_SLICES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"dra\"},\"spec\":{\"driver\":\"gpu.nvidia.com\","
		 "\"nodeName\":\"dra\",\"pool\":{\"name\":\"dra\"},\"devices\":[" DEVICES "]}}");
	see(l, "urgent", "", NULL, "dra");
	live_forbidden(l, SHK_KUBE_CLAIMS);
	live_deliver(l);
	assert_int_equal(prospect_of(l, "urgent"), SHK_FITS);
	see(l, "urgent", "", NULL, NULL);
	live_tick(l, 1000);
	live_tick(l, 10 * FREE_MS);
	assert_string_equal(kept_on(l), "dra");
}

/* Otherwise the pod would preempt a second time once the permission is back. */
static void it_outlasts_a_refused_dra_kind(void **state)
{
	static const char *const none[] = {NULL};
	struct live *l = *state;

	live_raw(l, SHK_KUBE_CLAIMS, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"nic\",\"namespace\":\"a\",\"uid\":\"nic\","
		 "\"resourceVersion\":\"1\"},\"spec\":{\"devices\":{}}}");
	see_with_claim(l, "1", "n1");
	live_forbidden(l, SHK_KUBE_SLICES);
	live_deliver(l);
	assert_int_equal(prospect_of(l, "urgent"), SHK_FITS);
	see_with_claim(l, "2", "");
	live_tick(l, 1000);
	live_tick(l, 10 * FREE_MS);
	assert_string_equal(kept_on(l), "n1");

	live_listed(l, SHK_KUBE_SLICES, none);
	live_deliver(l);
	live_tick(l, 0);
	live_tick(l, FREE_MS - 1);
	assert_string_equal(kept_on(l), "n1");
	live_tick(l, 1);
	assert_string_equal(kept_on(l), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(a_claim_lives_as_long_as_the_nomination, live_set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(
		a_cleared_one_stays_until_a_minute_after_the_place_is_free, live_set_up,
		live_tear_down),
	    cmocka_unit_test_setup_teardown(it_ends_when_the_deletion_of_the_victim_is_overdue,
					    live_set_up, live_tear_down),
	    cmocka_unit_test_setup_teardown(no_pod_leaves_a_node_that_is_not_ready, live_set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(it_ends_when_no_termination_would_admit_the_pod,
					    live_set_up, live_tear_down),
	    cmocka_unit_test_setup_teardown(it_ends_when_the_quota_is_used_up_elsewhere,
					    live_set_up, live_tear_down),
	    cmocka_unit_test_setup_teardown(it_outlasts_a_refused_dra_kind, live_set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(it_outlasts_a_refusal_on_a_dra_node, live_set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(the_scheduler_has_the_last_word, live_set_up,
					    live_tear_down),
	    cmocka_unit_test_setup_teardown(it_ends_when_somebody_else_has_the_place, live_set_up,
					    live_tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
