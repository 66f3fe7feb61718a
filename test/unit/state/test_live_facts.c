#include "live.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/units.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

static struct shk_live *state_of(struct live *l)
{
	return l->f.boot.state->live;
}

static int set_up(void **state)
{
	static struct live l;

	live_init(&l);
	*state = &l;
	return 0;
}

/* --- start ----------------------------------------------------------------------------------- */

static void nothing_is_decided_before_all_is_listed(void **state)
{
	struct live *l = *state;

	assert_string_equal(fixture_view(&l->f)->not_ready, SHK_CAUSE_UNLISTED);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_deliver(l);
	assert_string_equal(fixture_view(&l->f)->not_ready, SHK_CAUSE_UNLISTED);
	assert_false(shk_live_is_listed(state_of(l)));
	assert_string_equal(live_row(l, "p1"), "");

	live_node(l, "n1", "", 4);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_ready(l);
	assert_null(fixture_view(&l->f)->not_ready);
	assert_string_equal(live_row(l, "p1"), "foreign");
	assert_string_equal(fixture_alloc(&l->f, "p1")->tenant, "vision");
	assert_int_equal(l->report.adopted, 1);
}

static void an_unmapped_pod_is_a_domain_of_its_own(void **state)
{
	struct live *l = *state;

	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"x\",\"namespace\":\"nobodys\",\"uid\":\"x\"},\"spec\":{"
		 "\"nodeName\":\"s1\",\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{"
		 "\"nvidia.com/gpu.shared\":\"1\"}}}]},\"status\":{\"phase\":\"Running\"}}");
	live_pod(l, SHK_FACT_PUT, "a1", SHARED, NULL, NULL);
	live_ready(l);
	assert_string_equal(live_row(l, "x"), "foreign");
	assert_string_not_equal(fixture_alloc(&l->f, "x")->domain, "audio");
	assert_int_equal(strncmp(live_bind(l, "a1", "s1"), "TrustBoundary:", 14), 0);
}

/* Another process reserved a place and died: the API server is asked before anybody else. */
static void open_rows_of_the_last_run_are_resolved_first(void **state)
{
	struct live *l = *state;
	struct shk_error err;
	struct shk_alloc row = {
	    .uid = "p1",
	    .namespace_ = "v",
	    .name = "p1",
	    .tenant = "vision",
	    .domain = "vision",
	    .model = "NVIDIA-A100-SXM4-80GB",
	    .profile = "",
	    .node = "n1",
	    .resources = {(const struct shk_amount[]){{GPU, 1, SHK_POOL_CARD}}, 1},
	    .state = SHK_ALLOC_RESERVED,
	    .quota_class = SHK_CLASS_GUARANTEED,
	    .isolation = SHK_ISOLATION_CARD};
	char pod[1024];

	assert_int_equal(shk_ledger_begin(l->f.boot.ledger, 1, &err), SHK_OK);
	assert_int_equal(shk_ledger_alloc_add(l->f.boot.ledger, &row, &row.seq, &err), SHK_OK);
	assert_int_equal(shk_ledger_commit(l->f.boot.ledger, &err), SHK_OK);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, NULL, NULL);
	live_ready(l);
	assert_string_equal(live_row(l, "p1"), "unknown");
	assert_string_equal(fixture_view(&l->f)->not_ready, SHK_CAUSE_UNRESOLVED);
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_TOUCH_POD);
	live_reply(l, SHK_KUBE_OK, live_pod_json("p1", NULL, NULL, "9001", pod));
	live_tick(l, 0);
	assert_string_equal(live_row(l, "p1"), "");
	assert_null(fixture_view(&l->f)->not_ready);
}

static void a_row_that_the_list_shows_as_bound_is_confirmed(void **state)
{
	struct live *l = *state;
	struct shk_error err;
	struct shk_alloc row = {
	    .uid = "p1",
	    .namespace_ = "v",
	    .name = "p1",
	    .tenant = "vision",
	    .domain = "vision",
	    .model = "NVIDIA-A100-SXM4-80GB",
	    .profile = "",
	    .node = "n1",
	    .resources = {(const struct shk_amount[]){{GPU, 1, SHK_POOL_CARD}}, 1},
	    .state = SHK_ALLOC_RESERVED,
	    .quota_class = SHK_CLASS_GUARANTEED,
	    .isolation = SHK_ISOLATION_CARD};

	assert_int_equal(shk_ledger_begin(l->f.boot.ledger, 1, &err), SHK_OK);
	assert_int_equal(shk_ledger_alloc_add(l->f.boot.ledger, &row, &row.seq, &err), SHK_OK);
	assert_int_equal(shk_ledger_commit(l->f.boot.ledger, &err), SHK_OK);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_ready(l);
	assert_string_equal(live_row(l, "p1"), "bound");
	assert_int_equal(l->n_asked, 0);
	assert_null(fixture_view(&l->f)->not_ready);
}

/* --- pods come and go ------------------------------------------------------------------------ */

static void what_others_bind_is_adopted(void **state)
{
	struct live *l = *state;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n2", NULL);
	live_deliver(l);
	assert_string_equal(live_row(l, "p1"), "foreign");
	assert_true(live_noted(l, SHK_NOTE_ADOPTED));
	assert_int_equal(fixture_used(&l->f, "n2", GPU), 1);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n2", "Running");
	live_deliver(l);
	assert_false(live_noted(l, SHK_NOTE_ADOPTED));
}

static void the_end_of_a_pod_frees_its_place_once(void **state)
{
	static const char *const phases[] = {"Succeeded", "Failed"};
	struct live *l = *state;

	live_ready(l);
	for (size_t i = 0; i < N(phases); i++) {
		const char *uid = i ? "p2" : "p1";
		uint64_t seq;

		live_pod(l, SHK_FACT_PUT, uid, GPU, "n1", "Running");
		live_pod(l, SHK_FACT_PUT, uid, GPU, "n1", phases[i]);
		live_deliver(l);
		assert_string_equal(live_row(l, uid), "");
		seq = shk_ledger_seq(l->f.boot.ledger);
		live_pod(l, SHK_FACT_PUT, uid, GPU, "n1", phases[i]);
		live_pod(l, SHK_FACT_GONE, uid, GPU, "n1", phases[i]);
		live_pod(l, SHK_FACT_PUT, uid, GPU, "n1", "Running"); /* late news */
		live_deliver(l);
		assert_string_equal(live_row(l, uid), "");
		assert_int_equal(shk_ledger_seq(l->f.boot.ledger), seq);
	}
	assert_int_equal(fixture_used(&l->f, "n1", GPU), 0);
}

/* The watch was quicker than a reply that shows the pod as it was before. */
static void a_reply_that_is_older_is_not_believed(void **state)
{
	struct live *l = *state;
	char json[1024];

	live_pod(l, SHK_FACT_PUT, "p1", GPU, NULL, NULL);
	live_ready(l);
	assert_null(live_bind(l, "p1", "n1"));
	live_reply(l, SHK_KUBE_CONFLICT, NULL);
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT, live_pod_json("p1", NULL, NULL, "7001", json));
	live_deliver(l);
	live_reply(l, SHK_KUBE_OK, live_pod_json("p1", NULL, NULL, "6999", json));
	assert_int_equal(live_asked(l)->verb, SHK_KUBE_BIND);
	assert_string_equal(live_asked(l)->resource_version, "7001");
}

static void a_pod_that_vanishes_keeps_its_place_for_a_while(void **state)
{
	struct live *l = *state;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_pod(l, SHK_FACT_GONE, "p1", GPU, "n1", "Running");
	live_deliver(l);
	assert_true(live_noted(l, SHK_NOTE_LINGERS));
	assert_string_equal(live_row(l, "p1"), "foreign");
	assert_int_equal(strncmp(live_bind(l, "p1", "n1"), "PodGone:", 8), 0);
	live_tick(l, 39999); /* 10 s of its own, 30 more */
	assert_string_equal(live_row(l, "p1"), "foreign");
	live_tick(l, 1);
	assert_string_equal(live_row(l, "p1"), "");
	live_tick(l, 0);
	assert_false(shk_state_waits(l->f.boot.state));
}

static void put_ready(struct live *l, const char *ready)
{
	char json[1024];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"n1\",\"labels\":{\"nvidia.com/gpu.product\":"
		       "\"NVIDIA-A100-SXM4-80GB\",\"nvidia.com/gpu.count\":\"4\","
		       "\"nvidia.com/gpu.replicas\":\"1\"}},\"status\":{\"capacity\":{"
		       "\"nvidia.com/gpu\":\"4\"},\"allocatable\":{\"nvidia.com/gpu\":\"4\"},"
		       "\"conditions\":[{\"type\":\"Ready\",\"status\":\"%s\"}]}}",
		       ready);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT, json);
	live_deliver(l);
}

static void its_time_counts_from_when_the_node_is_ready(void **state)
{
	struct live *l = *state;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_deliver(l);
	put_ready(l, "Unknown");
	live_pod(l, SHK_FACT_GONE, "p1", GPU, "n1", "Running");
	live_deliver(l);
	live_tick(l, 1000000);
	assert_string_equal(live_row(l, "p1"), "foreign");
	put_ready(l, "True");
	live_tick(l, 0);
	live_tick(l, 39999);
	assert_string_equal(live_row(l, "p1"), "foreign");
	live_tick(l, 1);
	assert_string_equal(live_row(l, "p1"), "");
}

static void the_end_of_its_node_ends_it(void **state)
{
	struct live *l = *state;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_pod(l, SHK_FACT_GONE, "p1", GPU, "n1", "Running");
	live_pod(l, SHK_FACT_PUT, "p2", GPU, "n1", "Running");
	live_deliver(l);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_GONE, "{\"metadata\":{\"name\":\"n1\"}}");
	live_deliver(l);
	live_tick(l, 0);
	assert_string_equal(live_row(l, "p1"), "");
	assert_string_equal(live_row(l, "p2"), "foreign"); /* a node's end releases nobody */
	live_pod(l, SHK_FACT_GONE, "p2", GPU, "n1", "Running");
	live_deliver(l);
	assert_string_equal(live_row(l, "p2"), "");
}

static void put_machine(struct live *l, const char *uid)
{
	char json[512];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"vm\",\"uid\":\"%s\"},\"status\":{"
		       "\"conditions\":[{\"type\":\"Ready\",\"status\":\"True\"}]}}",
		       uid);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT, json);
}

/* An autoscaler gives the next machine the same name, and the watch was away in between. */
static void another_machine_of_its_name_ends_it(void **state)
{
	struct live *l = *state;

	live_ready(l);
	put_machine(l, "old");
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "vm", "Running");
	live_pod(l, SHK_FACT_GONE, "p1", GPU, "vm", "Running");
	live_deliver(l);
	put_machine(l, "old");
	live_deliver(l);
	live_tick(l, 0);
	assert_string_equal(live_row(l, "p1"), "foreign");
	put_machine(l, "new");
	live_deliver(l);
	live_tick(l, 0);
	assert_string_equal(live_row(l, "p1"), "");
}

static void a_list_tells_who_is_gone(void **state)
{
	static const char *const nodes[] = {"n1", "s1", NULL};
	static const char *const pods[] = {"p2", NULL};
	struct live *l = *state;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_pod(l, SHK_FACT_PUT, "p2", GPU, "n1", "Running");
	live_pod(l, SHK_FACT_PUT, "p3", GPU, NULL, NULL);
	live_deliver(l);
	live_listed(l, SHK_KUBE_PODS, pods);
	live_listed(l, SHK_KUBE_NODES, nodes);
	live_deliver(l);
	assert_null(shk_edition_pod(l->f.boot.state->current, "p1"));
	assert_null(shk_edition_pod(l->f.boot.state->current, "p3"));
	assert_string_equal(live_row(l, "p1"), "foreign"); /* nobody saw it end */
	assert_string_equal(live_row(l, "p2"), "foreign");
	assert_null(shk_view_node(fixture_view(&l->f), "n2"));
}

static void a_name_with_another_uid_is_another_pod(void **state)
{
	struct live *l = *state;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_deliver(l);
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"p1\",\"namespace\":\"v\",\"uid\":\"new\"},\"spec\":{"
		 "\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{\"nvidia.com/gpu\":"
		 "\"1\"}}}]},\"status\":{\"phase\":\"Pending\"}}");
	live_deliver(l);
	assert_null(shk_edition_pod(l->f.boot.state->current, "p1"));
	assert_string_equal(live_row(l, "p1"), "foreign"); /* lingers */
	assert_string_equal(shk_edition_pod_named(l->f.boot.state->current, "v", "p1")->pod.uid,
			    "new");
}

/* --- nodes for a time ------------------------------------------------------------------------ */

#define NO_DEVICES "Allocate failed due to requested number of devices unavailable for " GPU
#define NO_CPUS    "Allocate failed due to not enough cpus available to satisfy request"
#define TAKEN      "Held: the kubelet recently rejected a pod on the node"

/* Ours, bound to n1, and refused there. */
static void refuse(struct live *l, const char *uid, const char *resource, const char *reason,
		   const char *message)
{
	char json[1024];

	live_pod(l, SHK_FACT_PUT, uid, resource, NULL, NULL);
	live_deliver(l);
	assert_null(live_bind(l, uid, "n1"));
	live_reply(l, SHK_KUBE_OK, NULL);
	(void)snprintf(
	    json, sizeof json,
	    "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\"},\"spec\":{"
	    "\"nodeName\":\"n1\",\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{"
	    "\"%s\":\"1\"}}}]},\"status\":{\"phase\":\"Failed\",\"reason\":\"%s\","
	    "\"message\":\"%s\"}}",
	    uid, *uid == 'a' ? "a" : "v", uid, resource, reason, message);
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT, json);
	live_deliver(l);
}

static void a_node_that_refused_a_pod_rests(void **state)
{
	static const char *const reasons[][2] = {
	    {"OutOfnvidia.com/gpu", ""},
	    {"UnexpectedAdmissionError", NO_DEVICES},
	    {"UnexpectedAdmissionError",
	     "Allocate failed due to rpc error: code = Unavailable desc = EOF"},
	    {"UnexpectedAdmissionError", "Allocate failed due to unknown Device Plugin"},
	    {"UnexpectedAdmissionError", "Allocate failed due to endpoint e has been stopped"},
	    {"UnexpectedAdmissionError",
	     "Allocate failed due to no containers return in allocation response"},
	};
	struct live *l = *state;
	char uid[8];

	live_pod(l, SHK_FACT_PUT, "p9", GPU, NULL, NULL);
	live_ready(l);
	for (size_t i = 0; i < N(reasons); i++) {
		(void)snprintf(uid, sizeof uid, "r%zu", i);
		refuse(l, uid, GPU, reasons[i][0], reasons[i][1]);
		assert_true(live_noted(l, SHK_NOTE_KUBELET_REFUSED));
		assert_string_equal(live_bind(l, "p9", "n1"), TAKEN);
		live_tick(l, 9999);
		assert_non_null(live_bind(l, "p9", "n1"));
		live_tick(l, 1);
	}
	assert_null(live_bind(l, "p9", "n1"));
}

static const char *who_avoids_n1(const struct live *l)
{
	return shk_view_node(&l->f.boot.state->current->view, "n1")->base->rejecting;
}

static void it_takes_two_tenants_to_rank_a_node_last_for_all(void **state)
{
	static const char *const uids[] = {"v1", "v2", "a1"};
	struct live *l = *state;

	live_ready(l);
	for (size_t i = 0; i < N(uids); i++) {
		refuse(l, uids[i], GPU, "UnexpectedAdmissionError", NO_DEVICES);
		live_tick(l, 10000);
		assert_string_equal(who_avoids_n1(l), *uids[i] == 'v' ? "vision" : "");
	}
	live_tick(l, 1789999);
	assert_non_null(who_avoids_n1(l));
	assert_false(shk_state_waits(l->f.boot.state));
	assert_true(shk_state_needs_ticks(l->f.boot.state));
	live_tick(l, 1);
	assert_null(who_avoids_n1(l));
	assert_false(shk_state_needs_ticks(l->f.boot.state));
}

/* What is between the pod and kubelet, and what others placed, closes the node to nobody. */
static void other_refusals_rest_no_node(void **state)
{
	static const struct {
		const char *reason, *message;
	} rows[] = {
	    {"OutOfcpu", "Node didn't have enough resource: cpu"},
	    {"OutOfmemory", ""},
	    {"OutOfpods", ""},
	    {"OutOfnvidia.com/gpu.shared", ""}, /* which it didn't ask for */
	    {"UnexpectedAdmissionError", NO_CPUS},
	    {"TopologyAffinityError", "Resources cannot be allocated with Topology locality"},
	    {"NodeAffinity", ""},
	    {"Evicted", "The node had condition: [DiskPressure] on a device"},
	};
	struct live *l = *state;
	char uid[8];

	live_pod(l, SHK_FACT_PUT, "p9", GPU, NULL, NULL);
	live_ready(l);
	for (size_t i = 0; i < N(rows); i++) {
		(void)snprintf(uid, sizeof uid, "r%zu", i);
		refuse(l, uid, GPU, rows[i].reason, rows[i].message);
		assert_int_equal(state_of(l)->resting.n, 0);
	}
	live_pod(l, SHK_FACT_PUT, "f1", GPU, "n1", "Running");
	live_deliver(l);
	live_raw(
	    l, SHK_KUBE_PODS, SHK_FACT_PUT,
	    "{\"metadata\":{\"name\":\"f1\",\"namespace\":\"v\",\"uid\":\"f1\"},\"spec\":{"
	    "\"nodeName\":\"n1\",\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{\"" GPU
	    "\":\"1\"}}}]},\"status\":{\"phase\":\"Failed\",\"reason\":\"OutOf" GPU "\"}}");
	live_deliver(l);
	assert_int_equal(state_of(l)->resting.n, 0);
	assert_null(live_bind(l, "p9", "n1"));
}

static void a_tenant_closes_a_node_to_others_once(void **state)
{
	struct live *l = *state;
	char uid[16];

	live_pod(l, SHK_FACT_PUT, "a9", GPU, NULL, NULL); /* of audio; the refused are of vision */
	live_pod(l, SHK_FACT_PUT, "p9", GPU, NULL, NULL);
	live_ready(l);
	refuse(l, "r0", GPU, "OutOf" GPU, "");
	assert_string_equal(live_bind(l, "a9", "n1"), TAKEN);
	for (int i = 1; i < 4; i++) {
		live_tick(l, 10000);
		(void)snprintf(uid, sizeof uid, "r%d", i);
		refuse(l, uid, GPU, "OutOf" GPU, "");
		assert_string_equal(live_bind(l, "p9", "n1"), TAKEN);
		assert_string_equal(
		    shk_edition_mark(l->f.boot.state->current, SHK_MARK_RESTING, "n1"), "vision");
	}
	refuse(l, "a1", GPU, "OutOf" GPU, ""); /* it isn't vision, it is the node */
	assert_string_equal(live_bind(l, "a9", "n1"), TAKEN);
	live_tick(l, 600000);
	assert_null(live_bind(l, "a9", "n1"));
	live_reply(l, SHK_KUBE_OK, NULL);
	refuse(l, "r9", GPU, "OutOf" GPU, ""); /* long ago is forgotten */
	assert_string_equal(shk_edition_mark(l->f.boot.state->current, SHK_MARK_RESTING, "n1"), "");
}

/* --- namespaces ------------------------------------------------------------------------------ */

/* What it says last counts, also when that is what was known before; others come with it. */
static void a_node_may_change_and_change_back_in_one_delivery(void **state)
{
	struct live *l = *state;
	const struct shk_facts_object *kept;
	int64_t capacity;
	size_t other;

	live_ready(l);
	other = (size_t)shk_edition_node_index(l->f.boot.state->current, "n2");
	kept = shk_edition_node(l->f.boot.state->current, other)->base->facts;
	capacity = shk_books_capacity(fixture_view(&l->f)->books, GPU);
	live_node(l, "n1", "", 2);
	live_node(l, "n2", "", 4);
	live_deliver(l);
	assert_int_equal(shk_books_capacity(fixture_view(&l->f)->books, GPU),
			 capacity - 2 * SHK_PARTS);
	assert_ptr_equal(shk_edition_node(l->f.boot.state->current, other)->base->facts, kept);
	live_node(l, "n1", "", 4);
	live_node(l, "n1", "", 2);
	live_deliver(l);
	assert_int_equal(shk_books_capacity(fixture_view(&l->f)->books, GPU),
			 capacity - 2 * SHK_PARTS);
}

static void put_budget(struct live *l, enum shk_fact_op op, const char *name, int version,
		       int allowed)
{
	char json[256];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"v\",\"resourceVersion\":"
		       "\"%d\"},\"spec\":{\"selector\":{}},\"status\":{\"disruptionsAllowed\":%d}}",
		       name, version, allowed);
	live_raw(l, SHK_KUBE_BUDGETS, op, json);
}

static int64_t allowed_by(const struct live *l, const char *key)
{
	const struct shk_budget_object *budget = shk_edition_budget(l->f.boot.state->current, key);

	return budget ? budget->budget.allowed : -1;
}

static void budgets_come_change_and_go(void **state)
{
	static const char *const left[] = {"v/b", NULL};
	struct live *l = *state;

	live_ready(l);
	put_budget(l, SHK_FACT_PUT, "a", 1, 1);
	put_budget(l, SHK_FACT_PUT, "b", 2, 2);
	put_budget(l, SHK_FACT_PUT, "c", 3, 3);
	live_deliver(l);
	assert_int_equal(allowed_by(l, "v/a"), 1);
	put_budget(l, SHK_FACT_PUT, "a", 4, 0);
	put_budget(l, SHK_FACT_GONE, "c", 5, 3);
	live_deliver(l);
	assert_int_equal(allowed_by(l, "v/a"), 0);
	assert_int_equal(allowed_by(l, "v/c"), -1);
	put_budget(l, SHK_FACT_PUT, "b", 2, 2);
	live_listed(l, SHK_KUBE_BUDGETS, left);
	live_deliver(l);
	assert_int_equal(allowed_by(l, "v/a"), -1);
	assert_int_equal(allowed_by(l, "v/b"), 2);
	assert_false(live_noted(l, SHK_NOTE_FAULT));
}

static void put_memory(struct live *l, const char *amount)
{
	char json[256];

	(void)snprintf(json, sizeof json,
		       "{\"metadata\":{\"name\":\"n1\"},\"status\":{\"allocatable\":{"
		       "\"memory\":\"%s\"}}}",
		       amount);
	live_raw(l, SHK_KUBE_NODES, SHK_FACT_PUT, json);
	live_deliver(l);
}

static void a_nodes_memory_is_news(void **state)
{
	struct live *l = *state;

	live_ready(l);
	put_memory(l, "64Gi");
	put_memory(l, "32Gi");
	assert_int_equal(shk_edition_node_facts(l->f.boot.state->current, "n1")->load.memory_bytes,
			 INT64_C(32) << 30);
}

static void namespaces_come_change_and_go(void **state)
{
	static const char *const none[] = {NULL};
	struct live *l = *state;
	const struct shk_edition *edition;

	live_ready(l);
	fixture_apply(&l->f,
		      "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: film}\n"
		      "spec: {namespaceSelector: {matchLabels: {team: film}}}\n",
		      false, false);
	assert_int_equal(l->f.status, SHK_OK);
	live_pod(l, SHK_FACT_PUT, "p9", GPU, NULL, NULL);
	live_raw(l, SHK_KUBE_PODS, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"f\",\"namespace\":\"film\",\"uid\":\"f\"},\"spec\":{"
		 "\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{\"nvidia.com/gpu\":"
		 "\"1\"}}}]},\"status\":{\"phase\":\"Pending\"}}");
	live_deliver(l);
	live_run(l, fixture_bind_command("film", "f", "f", "n1"));
	assert_int_equal(strncmp(l->text, "TenantUnknown:", 14), 0);

	live_raw(l, SHK_KUBE_NAMESPACES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"film\",\"labels\":{\"team\":\"film\"}}}");
	live_deliver(l);
	edition = l->f.boot.state->current;
	assert_int_equal(edition->documents->cluster->n_namespaces, 1);
	live_raw(l, SHK_KUBE_NAMESPACES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"film\",\"labels\":{\"team\":\"film\"}}}");
	live_deliver(l);
	assert_ptr_equal(l->f.boot.state->current->documents, edition->documents);
	live_run(l, fixture_bind_command("film", "f", "f", "n1"));
	assert_string_equal(live_row(l, "f"), "reserved");

	live_listed(l, SHK_KUBE_NAMESPACES, none);
	live_deliver(l);
	assert_int_equal(l->f.boot.state->current->documents->cluster->n_namespaces, 0);
	live_raw(l, SHK_KUBE_PRIORITY_CLASSES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"high\"},\"value\":1000}");
	live_raw(l, SHK_KUBE_PRIORITY_CLASSES, SHK_FACT_PUT,
		 "{\"metadata\":{\"name\":\"low\"},\"value\":1}");
	live_raw(l, SHK_KUBE_PRIORITY_CLASSES, SHK_FACT_GONE,
		 "{\"metadata\":{\"name\":\"low\"},\"value\":1}");
	live_deliver(l);
	assert_int_equal(fixture_view(&l->f)->n_priority_classes, 1);
	assert_int_equal(fixture_view(&l->f)->priority_classes[0].value, 1000);
}

/* --- faults ---------------------------------------------------------------------------------- */

static void news_survives_a_ledger_that_fails(void **state)
{
	struct live *l = *state;
	struct shk_error err;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_deliver(l);
	l->f.env.commit = fixture_commit_fails;
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Succeeded");
	live_node(l, "n3", "", 4);
	live_deliver(l);
	assert_string_equal(live_row(l, "p1"), "foreign"); /* as the ledger has it */
	assert_true(state_of(l)->owes);
	assert_non_null(shk_view_node(fixture_view(&l->f), "n3"));
	assert_true(shk_pod_is_ended(&shk_edition_pod(l->f.boot.state->current, "p1")->pod));

	l->f.env.commit = shk_ledger_commit;
	assert_int_equal(shk_state_probe(l->f.boot.state, &l->f.env, &err), SHK_OK);
	assert_int_equal(shk_state_reconcile(l->f.boot.state, &l->f.env, &l->report, &err), SHK_OK);
	assert_string_equal(live_row(l, "p1"), "");
	assert_int_equal(l->report.ended, 1);
}

/* What was seen to end isn't taken for a pod that vanished. */
static void an_end_outlives_its_pod_until_it_can_be_written(void **state)
{
	struct live *l = *state;
	struct shk_error err;

	live_ready(l);
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Running");
	live_pod(l, SHK_FACT_PUT, "p2", GPU, "n1", "Running");
	live_deliver(l);
	l->f.env.commit = fixture_commit_fails;
	live_pod(l, SHK_FACT_PUT, "p1", GPU, "n1", "Failed");
	live_deliver(l);
	live_pod(l, SHK_FACT_GONE, "p1", GPU, "n1", "Failed");
	live_pod(l, SHK_FACT_GONE, "p2", GPU, "n1", "Running");
	live_deliver(l);

	l->f.env.commit = shk_ledger_commit;
	assert_int_equal(shk_state_recover(l->f.boot.state, &l->f.env, &err), SHK_OK);
	assert_string_equal(live_row(l, "p1"), "");
	assert_string_equal(live_row(l, "p2"), "foreign");
	assert_int_equal(state_of(l)->unwritten_ends.n, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, live_tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(nothing_is_decided_before_all_is_listed),
	    TEST(an_unmapped_pod_is_a_domain_of_its_own),
	    TEST(open_rows_of_the_last_run_are_resolved_first),
	    TEST(a_row_that_the_list_shows_as_bound_is_confirmed),
	    TEST(what_others_bind_is_adopted),
	    TEST(the_end_of_a_pod_frees_its_place_once),
	    TEST(a_reply_that_is_older_is_not_believed),
	    TEST(a_pod_that_vanishes_keeps_its_place_for_a_while),
	    TEST(its_time_counts_from_when_the_node_is_ready),
	    TEST(the_end_of_its_node_ends_it),
	    TEST(another_machine_of_its_name_ends_it),
	    TEST(a_list_tells_who_is_gone),
	    TEST(a_name_with_another_uid_is_another_pod),
	    TEST(a_node_that_refused_a_pod_rests),
	    TEST(it_takes_two_tenants_to_rank_a_node_last_for_all),
	    TEST(other_refusals_rest_no_node),
	    TEST(a_tenant_closes_a_node_to_others_once),
	    TEST(a_node_may_change_and_change_back_in_one_delivery),
	    TEST(budgets_come_change_and_go),
	    TEST(a_nodes_memory_is_news),
	    TEST(namespaces_come_change_and_go),
	    TEST(news_survives_a_ledger_that_fails),
	    TEST(an_end_outlives_its_pod_until_it_can_be_written),
	};

	return cmocka_run_group_tests_name("live facts", tests, NULL, NULL);
}
