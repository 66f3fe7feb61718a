#include "reclaim_rig.h"

/* --- whose place is taken back --- */

static void what_is_lent_comes_back(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	plan(rig);
	go_on(rig, 60); /* only shown */
	assert_string_equal(tell(rig), "v1<-a1@n1 planned");
	begin(rig);
	go_on(rig, 5);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut");
	assert_int_equal(rig->n_tried, 1);
	assert_int_equal(rig->n_evicted, 1);
	assert_int_equal(rig->n_told, 1);
	plan(rig); /* it has only to come */
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut");
	assert_string_equal(fixture_bind(&rig->f, "v", "v1", "u3", "n1"), "");
	go_on(rig, 0);
	assert_string_equal(tell(rig), "v1<-a1@n1 placed");
}

/* Each alone keeps the pod from a plan. */
static void who_is_owed_nothing_gets_no_plan(void **state)
{
	static const char *const specs[] = {
	    "\"preemptionPolicy\":\"Never\"",
	    "\"nodeSelector\":{\"zone\":\"elsewhere\"}",
	    "\"schedulingGates\":[{\"name\":\"later\"}]",
	    "\"overhead\":{\"cpu\":\"96\"}",
	};

	for (size_t i = 0; i < sizeof specs / sizeof specs[0]; i++) {
		struct rig *rig = *state;

		boot_lent(rig, specs[i]);
		plan(rig);
		assert_string_equal(tell(rig), "");
		(void)tear_down(state);
		(void)set_up(state);
	}
}

/* vision has its two cards, and stands with a dearer pod on its guarantee: then it borrows the
 * place of a cheaper one, which others may need more. */
static void who_has_all_that_is_owed_takes_nothing_back(void **state)
{
	static const struct {
		const char *held; /* vision's, besides v1 */
		const char *expected;
	} cases[] = {{"v2", ""}, {"a2", "v3<-a1@n2 planned"}};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct rig *rig = *state;
		struct fixture *f = &rig->f;

		fixture_cards(f, "n1", 2);
		fixture_cards(f, "n2", 1);
		fixture_pod(f, "v", "v1", "u1", GPU, 1, ON("n1"), "Running");
		fixture_pod(f, i == 0 ? "v" : "a", cases[i].held, "u2", GPU, 1, ON("n1"),
			    "Running");
		fixture_pod(f, "a", "a1", "u3", GPU, 1, ON("n2") ",\"priority\":100", "Running");
		fixture_pod(f, "v", "v3", "u4", GPU, 1,
			    "\"priority\":10,\"nodeSelector\":{\"nvidia.com/gpu.count\":\"1\"}",
			    "");
		fixture_apply_file(
		    f, "d.yaml",
		    "apiVersion: shikiri.dev/v1\nkind: Tenant\n"
		    "metadata: {name: vision}\nspec: {namespaces: [v], quota: "
		    "{gpuEquivalents: {guaranteed: \"2\", ceiling: \"3\"}}}\n---\n"
		    "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\n"
		    "spec: {namespaces: [a], quota: {gpuEquivalents: {guaranteed: \"0\"}}}\n");
		fixture_boot(f);
		plan(rig);
		assert_string_equal(tell(rig), cases[i].expected);
		(void)tear_down(state);
		(void)set_up(state);
	}
}

/* vision's ceiling is two GPUs. With its stuck pod, filter would reject v1 on the freed node. */
static void nobody_is_evicted_for_quota_that_a_stuck_pod_keeps(void **state)
{
	struct rig *rig = *state;
	struct fixture *f = &rig->f;

	fixture_cards(f, "n2", 2);
	fixture_raw(f, "{\"kind\":\"Pod\",\"metadata\":{\"name\":\"stuck\",\"namespace\":\"v\","
		       "\"uid\":\"stuck\",\"deletionTimestamp\":\"2020-01-01T00:00:00Z\","
		       "\"deletionGracePeriodSeconds\":30},\"spec\":{\"nodeName\":\"n2\","
		       "\"containers\":[{\"name\":\"c\",\"resources\":{\"limits\":{"
		       "\"nvidia.com/gpu\":\"2\"}}}]},\"status\":{\"phase\":\"Running\"}}");
	boot_lent(rig, "");
	plan(rig);
	assert_string_equal(tell(rig), "");
}

static void a_guarantee_is_taken_from_nobody(void **state)
{
	struct rig *rig = *state;
	struct fixture *f = &rig->f;

	fixture_cards(f, "n1", 2);
	fixture_pod(f, "v", "v1", "u1", GPU, 2, ON("n1"), "Running");
	fixture_pod(f, "a", "a1", "u2", GPU, 1, "\"priority\":1000", "");
	fixture_apply_file(f, "d.yaml", TENANTS);
	fixture_boot(f);
	plan(rig);
	assert_string_equal(tell(rig), "");
}

static bool is_kept(struct rig *rig)
{
	const struct shk_edition *edition = rig->f.boot.state->current;
	const struct shk_moment moment = {
	    .now_s = rig->f.env.now_s, .holds = edition->claims, .n_holds = edition->n_claims};
	const struct shk_candidate node = {"n1", shk_view_node(&edition->view, "n1")};
	struct shk_question question = {.candidates = &node, .n = 1, .all_reasons = true};
	const struct shk_pod_object *other = shk_edition_pod(edition, "other");
	struct shk_decision decision;
	struct shk_claim claim;

	shk_claim_build(&edition->view, &other->pod, &rig->arena, &claim);
	question.claim = &claim;
	shk_decide(&edition->view, &moment, &question, &rig->arena, &decision);
	return decision.verdicts[0].reasons >> SHK_REASON_HELD & 1;
}

static void the_place_is_kept_until_the_pod_had_its_time(void **state)
{
	struct rig *rig = *state;

	fixture_pod(&rig->f, "a", "other", "other", GPU, 1,
		    "\"priority\":5000,\"preemptionPolicy\":\"Never\"", "");
	boot_lent(rig, "");
	rig->is_slow = true;
	begin(rig);
	go_on(rig, 100);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut");
	delete_pod(rig, "a", "a1");
	go_on(rig, 59);
	assert_true(is_kept(rig));
	go_on(rig, 2);
	assert_false(is_kept(rig));
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
	/* Something that we can't see speaks against that node. */
	assert_true(round_is_told(rig->reclaims, rig->now_ms + 3500000, "u3/n1"));
	assert_false(round_is_told(rig->reclaims, rig->now_ms + 3600000, "u3/n1"));
}

/* vision shares no node. Beside the one GPU that v1 needs, the other is free. */
static void the_isolation_that_was_freed_is_kept_too(void **state)
{
	struct rig *rig = *state;
	struct fixture *f = &rig->f;

	fixture_cards(f, "n1", 2);
	fixture_pod(f, "a", "a1", "u1", GPU, 1, ON("n1"), "Running");
	fixture_pod(f, "a", "other", "other", GPU, 1, "", "");
	fixture_pod(f, "v", "v1", "u3", GPU, 1, "", "");
	fixture_apply_file(
	    f, "d.yaml",
	    "{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: vision}, spec: "
	    "{namespaces: [v], isolation: node, quota: {gpuEquivalents: {guaranteed: 1}}}}"
	    "\n---\n{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: audio}, "
	    "spec: {namespaces: [a], quota: {gpuEquivalents: {guaranteed: 0}}}}\n");
	f->config.policy =
	    fixture_file(f, "p.yaml",
			 "{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: p}, "
			 "spec: {preemption: {acrossDomains: true}}}");
	fixture_boot(f);
	begin(rig);
	go_on(rig, 5);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut");
	assert_true(is_kept(rig));
}

static void a_refusal_is_asked_about_for_a_minute(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	rig->says = SHK_KUBE_PROTECTED;
	begin(rig);
	go_on(rig, 59);
	assert_string_equal(tell(rig), "v1<-a1@n1 planned");
	go_on(rig, 2);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
	assert_int_equal(rig->n_tried, 13);
	assert_int_equal(rig->n_evicted, 0);
	assert_false(round_is_told(rig->reclaims, rig->now_ms, "u3/n1"));
}

/* For reasons of the API server's that no budget shows. */
static void who_cant_be_evicted_shields_nobody_else(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	rig->stubborn = "a1";
	begin(rig);
	go_on(rig, 61);
	begin(rig);
	go_on(rig, 5);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed; v1<-a2@n1 carriedOut");
}

static void who_no_longer_waits_gives_the_place_back(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	rig->is_slow = true;
	begin(rig);
	go_on(rig, 5);
	assert_int_equal(rig->f.boot.state->current->n_claims, 1);
	delete_pod(rig, "v", "v1");
	go_on(rig, 0);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
	assert_int_equal(rig->f.boot.state->current->n_claims, 0);
}

static void few_are_evicted_in_a_minute(void **state)
{
	struct rig *rig = *state;
	struct fixture *f = &rig->f;

	fixture_pod(f, "v", "v2", "u4", GPU, 1, "", "");
	boot_lent(rig, "");
	plan(rig);
	assert_string_equal(tell(rig), "v1<-a1@n1 planned; v2<-a2@n1 planned");
	shk_reclaims_begin(rig->reclaims, 0, rig->now_ms);
	go_on(rig, 3);
	assert_int_equal(rig->n_evicted, 0);
	shk_reclaims_begin(rig->reclaims, 1, rig->now_ms);
	go_on(rig, 3);
	assert_int_equal(rig->n_evicted, 1);
	shk_reclaims_begin(rig->reclaims, 1, rig->now_ms + 56000);
	go_on(rig, 3);
	assert_int_equal(rig->n_evicted, 1);
	shk_reclaims_begin(rig->reclaims, 1, rig->now_ms + 60000);
	go_on(rig, 3);
	assert_int_equal(rig->n_evicted, 2);
}

/* v1 never came, and v2 may be no better. */
static void who_took_back_in_vain_waits(void **state)
{
	struct rig *rig = *state;

	fixture_mig(&rig->f, "n2", 1);
	fixture_pod(&rig->f, "a", "a3", "u6", "nvidia.com/mig-1g.10gb", 1,
		    ON("n2") ",\"priority\":200", "Running");
	fixture_pod(&rig->f, "v", "v2", "u4", GPU, 2, "", "");
	fixture_pod(&rig->f, "v", "v3", "u5", "nvidia.com/mig-1g.10gb", 1, "", "");
	boot_lent(rig, "");
	for (int i = 1; i <= 2; i++) { /* the first canceled pod is forgiven */
		plan(rig);
		shk_reclaims_begin(rig->reclaims, i, rig->now_ms);
		go_on(rig, 3);
		assert_int_equal(rig->n_evicted, i);
		delete_pod(rig, "v", i == 1 ? "v1" : "v2");
		go_on(rig, 0);
	}
	begin(rig);
	go_on(rig, 60);
	assert_int_equal(rig->n_evicted, 2);
	begin(rig);
	go_on(rig, 3);
	assert_int_equal(rig->n_evicted, 3);
}

static void boot_twelve_lenders(struct rig *rig)
{
	fixture_cards(&rig->f, "n1", 12);
	for (int i = 0; i < 12; i++) {
		const char *borrower = shk_arena_printf(&rig->arena, "a%d", i);
		const char *lender = shk_arena_printf(&rig->arena, "v%d", i);

		fixture_pod(&rig->f, "a", borrower, borrower, GPU, 1, ON("n1"), "Running");
		fixture_pod(&rig->f, "v", lender, lender, GPU, 1, "", "");
	}
	fixture_apply_file(
	    &rig->f, "d.yaml",
	    "{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: vision}, spec: "
	    "{namespaces: [v], quota: {gpuEquivalents: {guaranteed: 12}}}}\n---\n"
	    "{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: audio}, spec: "
	    "{namespaces: [a], quota: {gpuEquivalents: {guaranteed: 0}}}}\n");
	fixture_boot(&rig->f);
	rig->is_slow = true;
}

/* The rate limit decides how many plans begin. */
static void evict_up_to(struct rig *rig, int64_t per_minute)
{
	plan(rig);
	shk_reclaims_begin(rig->reclaims, per_minute, rig->now_ms);
	go_on(rig, 3);
}

static void cancel_oldest_plan(struct rig *rig)
{
	size_t n;
	const struct shk_reclaim_plan *plans = shk_reclaims_list(rig->reclaims, &rig->arena, &n);
	size_t at = 0;

	while (at < n && plans[at].state != SHK_RECLAIM_CARRIED_OUT)
		at++;
	assert_true(at < n);
	delete_pod(rig, "v", plans[at].name);
	go_on(rig, 0);
}

/* The end that an explanation shows must not move while the tenant waits. */
static void assert_waits(struct rig *rig, int64_t wait_s)
{
	int64_t end_ms = rig->now_ms + wait_s * 1000;

	for (int64_t ms = rig->now_ms; ms < end_ms; ms += 700) {
		assert_false(shk_reclaims_may_begin(rig->reclaims, "vision", 0, 99, ms));
		assert_int_equal(shk_reclaims_wait_end_s(rig->reclaims, "vision", ms),
				 rig->f.env.now_s + wait_s);
	}
	assert_true(shk_reclaims_may_begin(rig->reclaims, "vision", 0, 99, end_ms));
	assert_int_equal(shk_reclaims_wait_end_s(rig->reclaims, "vision", end_ms), 0);
	assert_int_equal(shk_reclaims_wait_end_s(rig->reclaims, "audio", rig->now_ms), 0);
}

static void each_further_canceled_job_costs_a_minute_more(void **state)
{
	struct rig *rig = *state;

	boot_twelve_lenders(rig);
	for (int64_t job = 0; job < 4; job++) {
		for (int64_t i = 1; i <= 3; i++)
			evict_up_to(rig, i);
		assert_int_equal(rig->n_evicted, 3 * (job + 1));
		for (int i = 0; i < 3; i++) {
			go_on(rig, 1);
			cancel_oldest_plan(rig);
		}
		assert_waits(rig, job * 60);
		go_on(rig, (job + 1) * 60);
	}
}

/* The second plan overlaps both others, but the third begins after the first has failed. */
static void a_chain_of_plans_is_not_one_failure(void **state)
{
	struct rig *rig = *state;

	boot_twelve_lenders(rig);
	evict_up_to(rig, 2);
	cancel_oldest_plan(rig);
	evict_up_to(rig, 3);
	cancel_oldest_plan(rig);
	cancel_oldest_plan(rig);
	assert_waits(rig, 60);
	shk_reclaims_abandon(rig->reclaims, rig->now_ms + 5000, rig->f.env.now_s + 5);
	assert_waits(rig, 60);
}

/* --- bad days --- */

static void an_outage_speaks_against_no_node(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	begin(rig);
	go_on(rig, 5);
	rig->now_ms += 600000; /* the API server can't be read: nobody looks */
	go_on(rig, 5);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut");
	go_on(rig, 60);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
}

static void a_plan_waits_for_the_turn_of_its_pod(void **state)
{
	struct rig *rig = *state;
	const struct shk_pending_plan *queue;

	boot_lent(rig, "");
	begin(rig);
	go_on(rig, 5);
	queue = shk_pending_plan_new(
	    &(struct shk_pending_input){.edition = rig->f.boot.state->current,
					.moment = &(struct shk_moment){.now_s = rig->f.env.now_s}});
	shk_reclaims_note_turns(rig->reclaims, queue);
	shk_pending_plan_unref(queue);
	go_on(rig, 300);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut");
	go_on(rig, 60);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
}

static void a_place_is_given_back_in_the_end(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	begin(rig);
	go_on(rig, 5);
	assert_int_equal(rig->f.boot.state->current->n_claims, 1);
	rig->is_busy = true;
	go_on(rig, 61);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
	rig->is_busy = false;
	go_on(rig, 1);
	assert_int_equal(rig->f.boot.state->current->n_claims, 0);
}

/* A dry run that is answered late evicts nobody. */
static void a_late_answer_is_about_what_was_asked(void **state)
{
	struct rig *rig = *state;
	const struct shk_reclaim_act *acts;
	size_t n;

	boot_lent(rig, "");
	begin(rig);
	acts = shk_reclaims_step(rig->reclaims, rig->f.boot.state->current, rig->now_ms,
				 rig->f.env.now_s, &rig->arena, &n);
	assert_int_equal(n, 1);
	delete_pod(rig, "v", "v1");
	go_on(rig, 0);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
	shk_reclaims_answered(rig->reclaims, acts[0].id, SHK_KUBE_OK, rig->now_ms);
	go_on(rig, 0);
	assert_int_equal(rig->n_told, 0);
}

static void whose_place_is_no_longer_lent_stays(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	rig->says = SHK_KUBE_UNSENT;
	begin(rig);
	go_on(rig, 10);
	fixture_apply(&rig->f,
		      "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\n"
		      "spec: {namespaces: [a], quota: {gpuEquivalents: {guaranteed: \"2\"}}}\n",
		      false, false);
	rig->says = SHK_KUBE_OK;
	go_on(rig, 30);
	assert_int_equal(rig->n_evicted, 0);
}

/* While the API server refuses, the lender loses its guarantee. */
static void nobody_is_evicted_for_a_pod_that_would_no_longer_pass(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	rig->says = SHK_KUBE_UNSENT;
	begin(rig);
	go_on(rig, 10);
	fixture_apply(&rig->f,
		      "apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"
		      "spec: {namespaces: [v], quota: {gpuEquivalents: {guaranteed: \"0\"}}}\n",
		      false, false);
	rig->says = SHK_KUBE_OK;
	go_on(rig, 30);
	assert_string_equal(tell(rig), "v1<-a1@n1 failed");
	assert_int_equal(rig->n_evicted, 0);
}

/* vision's third pod takes half of the ceiling after both plans were made. */
static void plans_that_no_longer_fit_together_evict_for_one_pod(void **state)
{
	struct rig *rig = *state;

	fixture_cards(&rig->f, "n2", 1);
	fixture_pod(&rig->f, "a", "a3", "u5", GPU, 1, ON("n2") ",\"priority\":200", "Running");
	fixture_pod(&rig->f, "v", "v2", "u4", GPU, 1, "", "");
	fixture_pod(&rig->f, "v", "v3", "u6", GPU, 1, "", "");
	boot_lent(rig, "");
	begin(rig);
	assert_string_equal(tell(rig), "v1<-a1@n1 planned; v2<-a2@n1 planned");
	delete_pod(rig, "a", "a3");
	assert_string_equal(fixture_bind(&rig->f, "v", "v3", "u6", "n2"), "");
	go_on(rig, 5);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut; v2<-a2@n1 failed");
	assert_int_equal(rig->n_evicted, 1);
}

static void a_pod_that_is_deleted_right_after_its_bind_was_placed(void **state)
{
	struct rig *rig = *state;

	boot_lent(rig, "");
	begin(rig);
	go_on(rig, 5);
	assert_string_equal(fixture_bind(&rig->f, "v", "v1", "u3", "n1"), "");
	shk_reclaims_note_bound(rig->reclaims, "u3");
	delete_pod(rig, "v", "v1");
	go_on(rig, 0);
	assert_string_equal(tell(rig), "v1<-a1@n1 placed");
}

/* --- in a crowd --- */

#define SAFE                                                                                       \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: safe}\n"                       \
	"spec: {namespaces: [s], quota: {gpuEquivalents: {guaranteed: \"1000\"}}}\n"

/* Cards of one node each, of which only the last is lent. */
static void boot_crowd(struct rig *rig, size_t n_nodes, size_t n_tenants)
{
	struct fixture *f = &rig->f;
	struct shk_buf documents = {0};
	char name[24];

	shk_buf_puts(&documents, SAFE "---\n" TENANTS);
	for (size_t i = 0; i < n_nodes; i++) {
		const char *node = shk_arena_printf(&rig->arena, "n%04zu", i);

		fixture_cards(f, node, 1);
		fixture_pod(f, i + 1 < n_nodes ? "s" : "a", node, node, GPU, 1,
			    shk_arena_printf(&rig->arena, "\"nodeName\":\"%s\"", node), "Running");
	}
	for (size_t i = 0; i < n_tenants; i++) {
		(void)snprintf(name, sizeof name, "t%zu", i);
		fixture_pod(f, name, name, name, GPU, 1, "", "");
		shk_buf_printf(
		    &documents,
		    "---\napiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: %s}\n"
		    "spec: {namespaces: [%s], quota: {gpuEquivalents: "
		    "{guaranteed: \"1\"}}}\n",
		    name, name);
	}
	fixture_apply_file(f, "d.yaml", documents.data);
	shk_buf_fini(&documents);
	fixture_boot(f);
}

/* Together they have less than a look at each node in a round. */
static void the_last_node_is_searched_too(void **state)
{
	struct rig *rig = *state;

	boot_crowd(rig, 200, SHK_RECLAIM_LOOKS / 200 + 10);
	for (int i = 0; i < 10 && *tell(rig) == '\0'; i++)
		plan(rig);
	assert_non_null(strstr(tell(rig), "<-n0199@n0199 planned"));
}

/* Dearer pods, as many as there are plans in a round. */
static void tenants_take_turns(void **state)
{
	struct rig *rig = *state;
	struct fixture *f = &rig->f;

	fixture_cards(f, "n1", SHK_RECLAIMS_AT_ONCE / 2 + 1);
	fixture_cards(f, "n2", SHK_RECLAIMS_AT_ONCE / 2);
	for (size_t i = 0; i <= SHK_RECLAIMS_AT_ONCE; i++) {
		const char *lent = shk_arena_printf(&rig->arena, "a%zu", i);
		const char *loud = shk_arena_printf(&rig->arena, "loud%zu", i);

		fixture_pod(f, "a", lent, lent, GPU, 1, i % 2 == 0 ? ON("n1") : ON("n2"),
			    "Running");
		fixture_pod(f, "l", loud, loud, GPU, 1, "\"priority\":100", "");
	}
	fixture_pod(f, "v", "quiet", "quiet", GPU, 1, "", "");
	fixture_apply_file(f, "d.yaml",
			   TENANTS "---\napiVersion: shikiri.dev/v1\nkind: Tenant\n"
				   "metadata: {name: loud}\nspec: {namespaces: [l], quota: "
				   "{gpuEquivalents: {guaranteed: \"99\"}}}\n");
	fixture_boot(f);
	plan(rig);
	shk_reclaims_begin(rig->reclaims, 2, rig->now_ms);
	go_on(rig, 3);
	assert_int_equal(rig->n_evicted, 2);
	assert_null(shk_edition_nomination(rig->f.boot.state->current, "loud1"));
	assert_non_null(shk_edition_nomination(rig->f.boot.state->current, "quiet"));
}

/* Guaranteed pods fill the nodes that the pods ahead of v1 select. No two of those are alike. */
static void a_flood_ends_a_round_but_hides_no_pod_for_ever(void **state)
{
	struct rig *rig = *state;
	struct fixture *f = &rig->f;

	for (size_t i = 0; i < 100; i++) {
		const char *node = shk_arena_printf(&rig->arena, "m%zu", i);

		fixture_cards(f, node, 1);
		fixture_pod(f, "s", node, node, GPU, 1,
			    shk_arena_printf(&rig->arena, "\"nodeName\":\"%s\"", node), "Running");
	}
	for (size_t i = 0; i < 2 * SHK_RECLAIM_LOOKS / 100; i++) {
		const char *name = shk_arena_printf(&rig->arena, "f%zu", i);

		fixture_pod(
		    f, "v", name, name, GPU, 1,
		    shk_arena_printf(
			&rig->arena,
			"\"priority\":%zu,\"nodeSelector\":{\"nvidia.com/gpu.count\":\"1\"}",
			10 + i),
		    "");
	}
	fixture_apply_file(f, "safe.yaml", SAFE);
	boot_lent(rig, "");
	plan(rig);
	assert_string_equal(tell(rig), "");
	for (int i = 0; i < 10 && *tell(rig) == '\0'; i++)
		plan(rig);
	assert_string_equal(tell(rig), "v1<-a1@n1 planned");
}

/* --- with the queue --- */

/* The one free GPU is v1's, so v2 cannot count on it. */
static void a_turn_needs_no_victim_and_takes_its_gpu(void **state)
{
	struct rig *rig = *state;

	fixture_cards(&rig->f, "n2", 1);
	fixture_pod(&rig->f, "v", "v2", "u4", GPU, 1, "", "");
	boot_lent(rig, "");
	plan(rig);
	assert_string_equal(tell(rig), "v2<-a1@n1 planned");
}

/* big reserves n1, where one GPU is free and one is borrowed. */
static void a_reservation_binds_only_the_entries_behind_it(void **state)
{
	static const struct {
		const char *spec; /* of big */
		const char *expected;
	} cases[] = {
	    {"\"priority\":10", "big<-a1@n1 planned; small<-a2@n2 planned"},
	    {"\"priority\":10,\"preemptionPolicy\":\"Never\"", "small<-a2@n2 planned"},
	};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct rig *rig = *state;
		struct fixture *f = &rig->f;

		fixture_cards(f, "n1", 2);
		fixture_cards(f, "n2", 1);
		fixture_pod(f, "a", "a1", "a1", GPU, 1, ON("n1"), "Running");
		fixture_pod(f, "a", "a2", "a2", GPU, 1, ON("n2"), "Running");
		fixture_pod(f, "v", "big", "big", GPU, 2, cases[i].spec, "");
		fixture_pod(f, "s", "small", "small", GPU, 1, "", "");
		fixture_apply_file(f, "d.yaml", SAFE "---\n" TENANTS);
		fixture_boot(f);
		plan(rig);
		assert_string_equal(tell(rig), cases[i].expected);
		(void)tear_down(state);
		(void)set_up(state);
	}
}

/* v0 can have no plan, but reserves the only node. Its tenant's guarantee is no better than safe's.
 */
static void a_reservation_keeps_no_other_guarantee_from_reclaim(void **state)
{
	struct rig *rig = *state;
	struct fixture *f = &rig->f;

	fixture_cards(f, "n1", 2);
	fixture_pod(f, "a", "a1", "a1", GPU, 2, ON("n1"), "Running");
	fixture_pod(f, "v", "v0", "v0", GPU, 2, "\"preemptionPolicy\":\"Never\"", "");
	fixture_pod(f, "s", "w1", "w1", GPU, 2, "", "");
	fixture_apply_file(f, "d.yaml", SAFE "---\n" TENANTS);
	fixture_boot(f);
	plan(rig);
	assert_string_equal(tell(rig), "w1<-a1@n1 planned");
}

static void a_node_that_is_not_ready_is_no_free_capacity(void **state)
{
	struct rig *rig = *state;

	fixture_raw(&rig->f,
		    "{\"kind\":\"Node\",\"metadata\":{\"name\":\"down\",\"labels\":{"
		    "\"nvidia.com/gpu.product\":\"NVIDIA-L40S\",\"nvidia.com/gpu.count\":\"2\","
		    "\"nvidia.com/gpu.replicas\":\"1\"}},\"status\":{\"capacity\":{\"" GPU
		    "\":\"2\"},"
		    "\"allocatable\":{\"cpu\":\"96\",\"" GPU "\":\"2\"},"
		    "\"conditions\":[{\"type\":\"Ready\",\"status\":\"False\"}]}}");
	boot_lent(rig, "");
	plan(rig);
	assert_string_equal(tell(rig), "v1<-a1@n1 planned");
}

/* --- a history -------------------------------------------------------------------------------- */

#define NODES 3
#define PODS  24
#define SPECS                                                                                      \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: one}\n"                        \
	"spec: {namespaces: [v], quota: {gpuEquivalents: {guaranteed: \"4\"}}}\n---\n"             \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: two}\n"                        \
	"spec: {namespaces: [a], quota: {gpuEquivalents: {guaranteed: \"3\"}}}\n---\n"             \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: three}\n"                      \
	"spec: {namespaces: [b]}\n"

/* The same numbers in each run. */
static uint32_t draw(uint32_t *seed, uint32_t below)
{
	*seed = *seed * 1664525 + 1013904223;
	return (*seed >> 16) % below;
}

struct guest {
	char uid[16];
	const char *namespace_;
	int64_t priority;
	int cards;
};

static void let_in(struct rig *rig, struct guest *guest, size_t number, size_t turn)
{
	struct shk_command *command = shk_command_new(SHK_COMMAND_POD, NULL, NULL);
	struct shk_buf text = {0};
	struct shk_error err;

	(void)snprintf(guest->uid, sizeof guest->uid, "g%zu.%zu", number, turn);
	shk_buf_printf(&text,
		       "{\"metadata\":{\"name\":\"%s\",\"namespace\":\"%s\",\"uid\":\"%s\","
		       "\"creationTimestamp\":\"2026-01-01T00:00:00Z\"},"
		       "\"spec\":{\"priority\":%lld,\"containers\":[{\"name\":\"c\","
		       "\"resources\":{\"limits\":{\"" GPU "\":\"%d\"}}}]}}",
		       guest->uid, guest->namespace_, guest->uid, (long long)guest->priority,
		       guest->cards);
	if (shk_pod_decode((struct shk_sv){text.data, text.len}, &command->arena, &command->pod,
			   &err))
		fail_msg("%s", err.text);
	shk_buf_fini(&text);
	fixture_run(&rig->f, command);
	assert_true(rig->f.created);
}

/* As a scheduler does, in no particular order. */
static void bind_all(struct rig *rig, const struct guest *guests)
{
	static const char *const nodes[NODES] = {"n1", "n2", "n3"};

	for (size_t i = 0; i < PODS; i++) {
		const struct guest *guest = &guests[i];
		const struct shk_edition *edition = rig->f.boot.state->current;
		const char *owed = shk_edition_nomination(edition, guest->uid);

		/* bind itself knows no claims: filter has kept the others off. */
		for (size_t k = 0; k < NODES && *guest->uid && !fixture_alloc(&rig->f, guest->uid);
		     k++) {
			if (owed ? strcmp(owed, nodes[k]) == 0 : edition->n_claims == 0)
				(void)fixture_bind(&rig->f, guest->namespace_, guest->uid,
						   guest->uid, nodes[k]);
		}
	}
}

/* Who was evicted comes back at once, as a Deployment's pod does. */
static size_t return_all(struct rig *rig, struct guest *guests, size_t turn)
{
	size_t n = 0;

	for (size_t i = 0; i < PODS; i++) {
		if (shk_edition_pod(rig->f.boot.state->current, guests[i].uid))
			continue;
		let_in(rig, &guests[i], i, turn);
		n++;
	}
	return n;
}

/* Whatever the pods: after a while nobody is evicted any more. */
static void nobody_is_evicted_in_circles(void **state)
{
	static const char *const namespaces[] = {"v", "a", "b"};
	size_t n_evicted = 0;

	for (uint32_t seed = 1; seed <= 40; seed++) {
		struct rig *rig = *state;
		struct guest guests[PODS] = {0};
		uint32_t dice = seed;
		size_t quiet = 0;

		fixture_cards(&rig->f, "n1", 4);
		fixture_cards(&rig->f, "n2", 4);
		fixture_cards(&rig->f, "n3", 2);
		fixture_apply_file(&rig->f, "d.yaml", SPECS);
		fixture_boot(&rig->f);
		for (size_t i = 0; i < PODS; i++) {
			guests[i] = (struct guest){.namespace_ = namespaces[draw(&dice, 3)],
						   .priority = (int64_t)draw(&dice, 4) * 10,
						   .cards = 1 + (int)draw(&dice, 3)};
			let_in(rig, &guests[i], i, 0);
			if (draw(&dice, 2) == 0)
				bind_all(rig, guests);
		}
		for (size_t turn = 1; turn <= 1000 && quiet < 3; turn++) {
			bind_all(rig, guests);
			plan(rig);
			shk_reclaims_begin(rig->reclaims, 1000, rig->now_ms);
			go_on(rig, 3);
			quiet = return_all(rig, guests, turn) > 0 ? 0 : quiet + 1;
		}
		assert_int_equal(quiet, 3);
		n_evicted += rig->n_evicted;
		(void)tear_down(state);
		(void)set_up(state);
	}
	assert_true(n_evicted > 100);
}

/* The last one allows nothing. Else thousands of them would make every search slow. */
static void so_many_budgets_of_a_namespace_are_heeded(void **state)
{
	for (size_t n = 64; n <= 65; n++) {
		struct rig *rig = *state;

		for (size_t i = 1; i <= n; i++)
			fixture_raw(
			    &rig->f,
			    shk_arena_printf(&rig->arena,
					     "{\"kind\":\"PodDisruptionBudget\",\"metadata\":{"
					     "\"name\":\"b%02zu\",\"namespace\":\"a\"},"
					     "\"spec\":{\"selector\":{%s}}}",
					     i, i < n ? "\"matchLabels\":{\"no\":\"body\"}" : ""));
		boot_lent(rig, "");
		plan(rig);
		assert_string_equal(tell(rig), n > 64 ? "v1<-a1@n1 planned" : "");
		(void)tear_down(state);
		(void)set_up(state);
	}
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
	    T(what_is_lent_comes_back),
	    T(who_is_owed_nothing_gets_no_plan),
	    T(who_has_all_that_is_owed_takes_nothing_back),
	    T(nobody_is_evicted_for_quota_that_a_stuck_pod_keeps),
	    T(a_guarantee_is_taken_from_nobody),
	    T(the_place_is_kept_until_the_pod_had_its_time),
	    T(the_isolation_that_was_freed_is_kept_too),
	    T(a_refusal_is_asked_about_for_a_minute),
	    T(who_cant_be_evicted_shields_nobody_else),
	    T(who_no_longer_waits_gives_the_place_back),
	    T(few_are_evicted_in_a_minute),
	    T(who_took_back_in_vain_waits),
	    T(each_further_canceled_job_costs_a_minute_more),
	    T(a_chain_of_plans_is_not_one_failure),
	    T(the_last_node_is_searched_too),
	    T(tenants_take_turns),
	    T(a_flood_ends_a_round_but_hides_no_pod_for_ever),
	    T(a_turn_needs_no_victim_and_takes_its_gpu),
	    T(a_reservation_binds_only_the_entries_behind_it),
	    T(a_reservation_keeps_no_other_guarantee_from_reclaim),
	    T(a_node_that_is_not_ready_is_no_free_capacity),
	    T(nobody_is_evicted_for_a_pod_that_would_no_longer_pass),
	    T(an_outage_speaks_against_no_node),
	    T(a_plan_waits_for_the_turn_of_its_pod),
	    T(a_place_is_given_back_in_the_end),
	    T(a_late_answer_is_about_what_was_asked),
	    T(plans_that_no_longer_fit_together_evict_for_one_pod),
	    T(a_pod_that_is_deleted_right_after_its_bind_was_placed),
	    T(whose_place_is_no_longer_lent_stays),
	    T(nobody_is_evicted_in_circles),
	    T(so_many_budgets_of_a_namespace_are_heeded),
	};
#undef T

	return cmocka_run_group_tests(tests, NULL, NULL);
}
