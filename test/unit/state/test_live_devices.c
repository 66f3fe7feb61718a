/* Binds of pods whose GPUs DRA gives out. */
#include "live.h"

#include <stdio.h>
#include <string.h>

#define DRIVER "gpu.nvidia.com"

static struct shk_arena texts;

static void put_class(struct live *l, const char *name, const char *extended)
{
	char json[512];

	(void)snprintf(json, sizeof json, "{\"metadata\":{\"name\":\"%s\"},\"spec\":{%s%s%s}}",
		       name, extended ? "\"extendedResourceName\":\"" : "",
		       extended ? extended : "", extended ? "\"" : "");
	live_raw(l, SHK_KUBE_DEVICE_CLASSES, SHK_FACT_PUT, json);
}

/* A node without a device plugin, with two cards. */
static void put_node(struct live *l, const char *name, bool is_shared)
{
	const char *shared = is_shared ? ",\"allowMultipleAllocations\":true" : "";
	char json[1024];

	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT,
		 shk_arena_printf(&texts,
				  "{\"metadata\":{\"name\":\"%s\"},\"status\":{\"allocatable\":{"
				  "\"cpu\":\"96\"},\"conditions\":[{\"type\":\"Ready\",\"status\":"
				  "\"True\"}]}}",
				  name));
	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"%s-gpus\",\"resourceVersion\":\"1\"},\"spec\":{"
		       "\"driver\":\"" DRIVER "\",\"nodeName\":\"%s\",\"pool\":{\"name\":\"%s\"},"
		       "\"devices\":[{\"name\":\"gpu-0\"%s},{\"name\":\"gpu-1\"%s}]}}",
		       name, name, name, shared, shared);
	live_raw(l, SHK_KUBE_SLICES, SHK_FACT_PUT, json);
}

/* What a pod has: device "" is nothing, user "" nobody. */
static const char *claim_of(const char *name, const char *node, const char *device,
			    const char *user, const char *version)
{
	const char *allocation =
	    *device ? shk_arena_printf(&texts,
				       "\"allocation\":{\"devices\":{\"results\":[{\"request\":"
				       "\"gpu\",\"driver\":\"" DRIVER "\",\"pool\":\"%s\","
				       "\"device\":\"%s\"}]}},",
				       node, device)
		    : "";
	const char *users = *user ? shk_arena_printf(&texts, "{\"uid\":\"%s\"}", user) : "";

	return shk_arena_printf(
	    &texts,
	    "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"resourceVersion\":\"%s\"},"
	    "\"spec\":{\"devices\":{\"requests\":[{\"name\":\"gpu\",\"exactly\":{"
	    "\"deviceClassName\":\"" DRIVER "\"}}]}},\"status\":{%s\"reservedFor\":[%s]}}",
	    name, *user == 'a' ? "a" : "v", version, allocation, users);
}

/* A pod that asks for a card by claim, or (claim NULL) by the name of the resource; given: the
 * claim that its scheduler made for that. */
static const char *pod_of(const char *uid, const char *claim, const char *given, const char *node,
			  const char *version)
{
	const char *asks =
	    claim ? shk_arena_printf(&texts,
				     "\"resourceClaims\":[{\"name\":\"gpu\",\"resourceClaimName\":"
				     "\"%s\"}],\"containers\":[]",
				     claim)
		  : "\"containers\":[{\"resources\":{\"limits\":{\"nvidia.com/gpu\":\"1\"}}}]";
	const char *status = given ? shk_arena_printf(&texts,
						      ",\"extendedResourceClaimStatus\":{"
						      "\"resourceClaimName\":\"%s\"}",
						      given)
				   : "";

	return shk_arena_printf(
	    &texts,
	    "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\","
	    "\"resourceVersion\":\"%s\"},\"spec\":{%s,\"nodeName\":\"%s\"},"
	    "\"status\":{\"phase\":\"%s\"%s}}",
	    uid, *uid == 'a' ? "a" : "v", uid, version, asks, node ? node : "",
	    node ? "Running" : "Pending", status);
}

static int set_up(void **state)
{
	struct live *l;
	int status = live_set_up(state);

	shk_arena_init(&texts, 0);
	l = *state;
	put_class(l, DRIVER, "nvidia.com/gpu");
	put_node(l, "dra-1", false);
	put_node(l, "dra-2", true);
	live_deliver(l);
	return status;
}

static int tear_down(void **state)
{
	shk_arena_fini(&texts);
	return live_tear_down(state);
}

static void put_pod(struct live *l, const char *json)
{
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(l);
}

static void put_claim(struct live *l, const char *json)
{
	live_raw(l, SHK_KUBE_CLAIMS, SHK_FACT_PUT, json);
	live_deliver(l);
}

static void assert_has(const struct live *l, const char *uid, const char *device)
{
	const struct shk_alloc *row = fixture_alloc(&l->f, uid);

	assert_non_null(row);
	assert_int_equal(row->n_devices, 1);
	assert_string_equal(row->devices[0].name, device);
	assert_int_equal(row->resources.n, 1);
	assert_string_equal(row->resources.items[0].resource, GPU);
}

static void both_watches_have_told(void **state)
{
	struct live *l = *state;

	put_pod(l, pod_of("p1", NULL, "p1-gpus", NULL, "5"));
	put_claim(l, claim_of("p1-gpus", "dra-1", "gpu-1", "p1", "4"));
	assert_null(live_bind(l, "p1", "dra-1"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_BIND);
	assert_string_equal(shk_labels_get(&live_asked(l)->annotations, "shikiri.dev/devices"),
			    DRIVER "/dra-1/gpu-1");
	assert_has(l, "p1", "gpu-1");
	live_reply(l, SHK_KUBE_OK, NULL);
	assert_string_equal(l->text, "");
	assert_int_equal(fixture_used(&l->f, "dra-1", GPU), 1);
}

/* The scheduler wrote all of it a millisecond ago. */
static void neither_watch_has(void **state)
{
	struct live *l = *state;

	put_pod(l, pod_of("p1", NULL, NULL, NULL, "3"));
	assert_null(live_bind(l, "p1", "dra-1"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_READ_POD);
	live_reply(l, SHK_KUBE_OK, pod_of("p1", NULL, "p1-gpus", NULL, "5"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_READ_CLAIM);
	assert_string_equal(live_asked(l)->name, "p1-gpus");
	assert_string_equal(live_row(l, "p1"), "");
	live_reply_claim(l, claim_of("p1-gpus", "dra-1", "gpu-0", "p1", "4"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_BIND);
	assert_string_equal(live_asked(l)->resource_version, "5");
	assert_has(l, "p1", "gpu-0");
}

/* After a refusal the pod goes on naming the claim that its scheduler has deleted. */
static void an_old_claim_is_named(void **state)
{
	struct live *l = *state;

	put_pod(l, pod_of("p1", NULL, "old", NULL, "3"));
	assert_null(live_bind(l, "p1", "dra-1"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_READ_CLAIM);
	live_reply(l, SHK_KUBE_NOT_FOUND, NULL);
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_FORGET_CLAIM);
	assert_string_equal(live_asked(l)->resource_version, "3");
	live_reply(l, SHK_KUBE_CONFLICT, NULL);
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_READ_POD);
	live_reply(l, SHK_KUBE_OK, pod_of("p1", NULL, "new", NULL, "5"));
	assert_string_equal(live_asked(l)->name, "new");
	live_reply_claim(l, claim_of("new", "dra-1", "gpu-0", "p1", "4"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_BIND);
}

/* A node of the device plugin: no scheduler writes a new name, and kubelet goes by the old one. */
static void an_old_claim_is_forgotten(void **state)
{
	struct live *l = *state;

	put_pod(l, pod_of("p1", NULL, "old", NULL, "3"));
	assert_null(live_bind(l, "p1", "n1"));
	live_reply(l, SHK_KUBE_NOT_FOUND, NULL);
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_FORGET_CLAIM);
	live_reply(l, SHK_KUBE_OK, pod_of("p1", NULL, NULL, NULL, "4"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_BIND);
	assert_string_equal(live_asked(l)->resource_version, "4");
}

/* As later API servers do. The pod would hang there, so it is to find a node of DRA. */
static void an_old_claim_that_is_kept(void **state)
{
	struct live *l = *state;

	put_pod(l, pod_of("p1", NULL, "old", NULL, "3"));
	assert_null(live_bind(l, "p1", "n1"));
	live_reply(l, SHK_KUBE_NOT_FOUND, NULL);
	live_reply(l, SHK_KUBE_OK, pod_of("p1", NULL, "old", NULL, "3"));
	assert_non_null(strstr(l->text, "ApiRefused"));
	assert_string_equal(live_row(l, "p1"), "");
	assert_non_null(shk_edition_bar(l->f.boot.state->current, "p1"));
}

static void what_nobody_tells_is_given_up(void **state)
{
	struct live *l = *state;

	put_pod(l, pod_of("p1", NULL, NULL, NULL, "3"));
	assert_null(live_bind(l, "p1", "dra-1"));
	for (int i = 0; i < 10 && l->n_answered == 0; i++)
		live_reply(l, SHK_KUBE_OK, pod_of("p1", NULL, NULL, NULL, "3"));
	assert_int_equal(l->n_answered, 1);
	assert_non_null(strstr(l->text, "ApiUncertain"));
	assert_string_equal(live_row(l, "p1"), "");
}

/* A claim of the pod's own stays allocated when bind fails, and nobody else gets the card. */
static void a_refused_claim_is_freed(void **state)
{
	struct live *l = *state;
	size_t n_asked;

	put_claim(l, claim_of("theirs", "dra-2", "gpu-0", "a1", "2"));
	put_pod(l, pod_of("a1", "theirs", NULL, "dra-2", "3"));
	assert_has(l, "a1", "gpu-0");
	put_claim(l, claim_of("mine", "dra-2", "gpu-1", "p1", "8"));
	put_pod(l, pod_of("p1", "mine", NULL, NULL, "7"));
	assert_non_null(strstr(live_bind(l, "p1", "dra-2"), "SharedDisguised"));
	assert_null(shk_edition_bar(l->f.boot.state->current, "p1")); /* filter says the same */

	n_asked = l->n_asked;
	put_claim(l, claim_of("mine", "dra-2", "gpu-1", "p1", "9")); /* still reserved */
	assert_int_equal(l->n_asked, n_asked);
	put_claim(l, claim_of("mine", "dra-2", "gpu-1", "", "10"));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_FREE_CLAIM);
	assert_string_equal(live_asked(l)->name, "mine");
	assert_string_equal(live_asked(l)->resource_version, "10");
	n_asked = l->n_asked;
	live_tick(l, 6000); /* nothing came of it */
	assert_int_equal(l->n_asked, n_asked + 1);
	put_claim(l, claim_of("mine", "dra-2", "", "", "11"));
	live_tick(l, 6000);
	assert_int_equal(l->n_asked, n_asked + 1);
}

/* In the end most are bound. */
static void a_claim_in_use_isnt_watched(void **state)
{
	struct live *l = *state;
	const struct shk_state *all = l->f.boot.state;

	put_claim(l, claim_of("mine", "dra-2", "gpu-1", "p1", "8"));
	put_pod(l, pod_of("p1", "mine", NULL, NULL, "7"));
	assert_non_null(strstr(live_bind(l, "p1", "dra-2"), "SharedDisguised"));
	live_tick(l, 6000);
	assert_int_equal(all->live->stuck.n, 1);
	put_pod(l, pod_of("p1", "mine", NULL, "dra-2", "9"));
	live_tick(l, 6000);
	assert_int_equal(all->live->stuck.n, 0);
}

/* Whoever has GPUs by a class that nobody knows for one would be sent there again and again. */
static void what_only_devices_show_keeps_filter_away(void **state)
{
	struct live *l = *state;
	char *claim = shk_arena_strdup(&texts, claim_of("mine", "dra-2", "gpu-1", "p1", "8"));

	memcpy(strstr(claim, "deviceClassName\":\"" DRIVER) + 18, "any", 3);
	put_claim(l, claim);
	put_pod(l, pod_of("p1", "mine", NULL, NULL, "7"));
	assert_non_null(strstr(live_bind(l, "p1", "dra-2"), "SharedDisguised"));
	assert_non_null(shk_edition_bar(l->f.boot.state->current, "p1"));
	live_tick(l, 60000);
	assert_null(shk_edition_bar(l->f.boot.state->current, "p1"));
}

/* Somebody else's bind shows before the claim does. */
static void what_a_running_pod_has_is_learned_late(void **state)
{
	struct live *l = *state;

	put_pod(l, pod_of("p1", NULL, "p1-gpus", "dra-1", "5"));
	assert_string_equal(live_row(l, "p1"), "foreign"); /* a card that nobody knows */
	assert_int_equal(fixture_alloc(&l->f, "p1")->n_devices, 0);
	put_claim(l, claim_of("p1-gpus", "dra-1", "gpu-1", "p1", "4"));
	assert_string_equal(live_row(l, "p1"), "foreign");
	assert_has(l, "p1", "gpu-1");

	put_pod(l, pod_of("p2", "p2-gpus", NULL, "dra-1", "6"));
	assert_string_equal(live_row(l, "p2"), ""); /* it may be a network card */
	put_claim(l, claim_of("p2-gpus", "dra-1", "gpu-0", "p2", "7"));
	assert_has(l, "p2", "gpu-0");
}

int main(void)
{
#define TEST(function) cmocka_unit_test_setup_teardown(function, set_up, tear_down)
	const struct CMUnitTest tests[] = {
	    TEST(both_watches_have_told),
	    TEST(neither_watch_has),
	    TEST(an_old_claim_is_named),
	    TEST(an_old_claim_is_forgotten),
	    TEST(an_old_claim_that_is_kept),
	    TEST(what_nobody_tells_is_given_up),
	    TEST(a_refused_claim_is_freed),
	    TEST(a_claim_in_use_isnt_watched),
	    TEST(what_only_devices_show_keeps_filter_away),
	    TEST(what_a_running_pod_has_is_learned_late),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
