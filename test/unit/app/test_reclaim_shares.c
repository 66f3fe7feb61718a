#include "reclaim_rig.h"

#define POLICY(is_on)                                                                              \
	"{apiVersion: shikiri.dev/v1, kind: Policy, metadata: {name: p}, "                         \
	"spec: {reclaim: {fairShare: " is_on "}}}"
#define TENANT(name, spec)                                                                         \
	"{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: " name                        \
	"}, spec: {namespaces: [" name "], " spec "}}\n---\n"
#define EQUALS     TENANT("a", "") TENANT("b", "") TENANT("c", "")
#define GUARANTEED "quota: {gpuEquivalents: {guaranteed: 2}}"
#define BAND(spec)                                                                                 \
	"{apiVersion: shikiri.dev/v1, kind: PriorityBand, metadata: {name: all}, "                 \
	"spec: {minPriority: 0, " spec "}}\n"

/* n pods of one tenant, with so many GPUs each. */
struct batch {
	const char *tenant;
	int n;
	int gpus;
	const char *spec; /* without a node they are Pending */
};

static void boot(struct rig *rig, const struct batch *batches, const char *documents,
		 const char *policy)
{
	int number = 0;

	fixture_cards(&rig->f, "n1", 8);
	fixture_cards(&rig->f, "n2", 8);
	for (const struct batch *batch = batches; batch->tenant; batch++) {
		for (int i = 0; i < batch->n; i++) {
			const char *name =
			    shk_arena_printf(&rig->arena, "%s%02d", batch->tenant, number++);

			fixture_pod(&rig->f, batch->tenant, name, name, GPU, batch->gpus,
				    batch->spec, strstr(batch->spec, "nodeName") ? "Running" : "");
		}
	}
	fixture_apply_file(&rig->f, "d.yaml", documents);
	rig->f.config.policy = fixture_file(&rig->f, "p.yaml", policy);
	fixture_boot(&rig->f);
}

/* The tenants of all planned victims, such as "aab". */
static const char *list_victims(struct rig *rig)
{
	char *text = SHK_NEW_ARRAY(&rig->arena, 32, char);
	size_t n;
	const struct shk_reclaim_plan *plans = shk_reclaims_list(rig->reclaims, &rig->arena, &n);
	size_t at = 0;

	for (const char *tenant = "abc"; *tenant; tenant++) {
		for (size_t i = 0; i < n; i++) {
			for (size_t k = 0; k < plans[i].n_victims; k++) {
				if (*plans[i].victims[k].tenant == *tenant)
					text[at++] = *tenant;
			}
		}
	}
	return text;
}

#define A_14_B_2                                                                                   \
	{"a", 8, 1, ON("n1")}, {"a", 6, 1, ON("n2")},                                              \
	{                                                                                          \
		"b", 2, 1, ON("n2")                                                                \
	}
#define A_16                                                                                       \
	{"a", 8, 1, ON("n1")},                                                                     \
	{                                                                                          \
		"a", 8, 1, ON("n2")                                                                \
	}

static const struct {
	const char *name;
	const char *documents;
	struct batch batches[7];
	const char *victims;
} cases[] = {
    {"equal tenants", EQUALS, {A_14_B_2, {"b", 12, 1, ""}, {"a", 4, 1, ""}}, "aaaaaa"},
    {"weights", TENANT("a", "weight: 3") TENANT("b", ""), {A_16, {"b", 12, 1, ""}}, "aaaa"},
    {"guaranteed pods do not count",
     TENANT("a", GUARANTEED) TENANT("b", ""),
     {A_16, {"b", 12, 1, ""}},
     "aaaaaaa"},
    {"a ceiling",
     TENANT("a", "") TENANT("b", "quota: {gpuEquivalents: {ceiling: 3}}"),
     {A_14_B_2, {"b", 12, 1, ""}},
     "a"},
    {"an odd GPU stays",
     EQUALS,
     {{"a", 8, 1, ON("n1")}, {"b", 7, 1, ON("n2")}, {"c", 1, 1, ON("n2")}, {"b", 1, 1, ""}},
     ""},
    {"a victim that is too large",
     EQUALS,
     {{"a", 1, 8, ON("n1")}, {"c", 1, 8, ON("n2")}, {"b", 1, 1, ""}},
     ""},
    {"victims that are too many together",
     EQUALS,
     {{"a", 8, 1, ON("n1")}, {"c", 1, 8, ON("n2")}, {"b", 1, 5, ""}},
     ""},
    {"two tenants give what each can spare",
     EQUALS,
     {{"a", 4, 1, ON("n1")},
      {"c", 4, 1, ON("n1")},
      {"a", 1, 4, ON("n2") ",\"priority\":1"},
      {"c", 1, 4, ON("n2") ",\"priority\":1"},
      {"b", 1, 5, ""}},
     "aaccc"},
    {"the tenant that borrows most gives first",
     EQUALS,
     {{"a", 8, 1, ON("n1")}, {"a", 2, 1, ON("n2")}, {"c", 6, 1, ON("n2")}, {"b", 3, 1, ""}},
     "aaa"},
    {"also if its node is not the first",
     EQUALS,
     {{"a", 2, 1, ON("n1")}, {"c", 6, 1, ON("n1")}, {"a", 8, 1, ON("n2")}, {"b", 3, 1, ""}},
     "aaa"},
    {"two tenants take by turns", EQUALS, {A_16, {"b", 12, 1, ""}, {"c", 12, 1, ""}}, "aaaaaaaaaa"},
    {"a higher priority is safe", EQUALS, {A_16, {"b", 4, 1, "\"priority\":-1"}}, ""},
    {"not reclaimable", EQUALS BAND("reclaimable: false"), {A_16, {"b", 4, 1, ""}}, ""},
    {"minRuntime", EQUALS BAND("minRuntime: 24h"), {A_16, {"b", 4, 1, ""}}, ""},
    {"a band that preempts nothing", EQUALS BAND("preempts: []"), {A_16, {"b", 1, 1, ""}}, "a"},
};

static void a_borrower_evicts_down_to_its_share(void **state)
{
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		struct rig *rig = *state;

		boot(rig, cases[i].batches, cases[i].documents, POLICY("true"));
		rig->f.env.now_s =
		    shk_edition_holding(rig->f.boot.state->current, "a00")->started_s + 60;
		plan(rig);
		if (strcmp(list_victims(rig), cases[i].victims) != 0)
			fail_msg("%s: %s", cases[i].name, tell(rig));
		(void)tear_down(state);
		(void)set_up(state);
	}
}

static void it_is_off_unless_asked_for(void **state)
{
	boot(*state, cases[0].batches, EQUALS, POLICY("false"));
	plan(*state);
	assert_string_equal(tell(*state), "");
}

/* The pods for which others were evicted count as borrowed before they are bound. */
static void later_rounds_take_no_more(void **state)
{
	struct rig *rig = *state;

	boot(rig, cases[0].batches, EQUALS, POLICY("true"));
	for (int round = 0; round < 3; round++) {
		plan(rig);
		shk_reclaims_begin(rig->reclaims, 100, rig->now_ms);
		go_on(rig, 3);
	}
	assert_int_equal(rig->n_evicted, 6);
	assert_string_equal(list_victims(rig), "aaaaaa");
}

static void shares_are_checked_again_before_the_eviction(void **state)
{
	struct rig *rig = *state;

	boot(rig, (const struct batch[]){A_14_B_2, {"b", 1, 1, ""}, {0}}, EQUALS, POLICY("true"));
	begin(rig);
	fixture_apply(&rig->f, TENANT("a", "weight: 7"), false, false);
	go_on(rig, 5);
	assert_non_null(strstr(tell(rig), "failed"));
	assert_int_equal(rig->n_evicted, 0);
}

static void assert_edit_ends_plan(struct rig *rig, const char *documents)
{
	boot(rig,
	     (const struct batch[]){
		 {"a", 8, 1, ON("n1")}, {"c", 1, 8, ON("n2")}, {"b", 1, 1, ""}, {0}},
	     TENANT("a", "") TENANT("b", GUARANTEED)
		 TENANT("c", "quota: {gpuEquivalents: {guaranteed: 8}}"),
	     POLICY("false"));
	begin(rig);
	fixture_apply(&rig->f, documents, false, false);
	assert_int_equal(rig->f.status, SHK_OK);
	go_on(rig, 5);
	assert_non_null(strstr(tell(rig), "failed"));
}

#define OWNER(name, namespaces)                                                                    \
	"{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: " name                        \
	"}, spec: {namespaces: [" namespaces "]}}\n---\n"

static void a_plan_ends_when_its_victim_moves(void **state)
{
	assert_edit_ends_plan(*state, OWNER("a", "") OWNER("d", "a"));
}

static void a_plan_ends_when_a_pause_begins(void **state)
{
	struct rig *rig = *state;

	assert_edit_ends_plan(rig, OWNER("a", "a, c") OWNER("c", ""));
	assert_int_equal(rig->n_evicted, 0);
}

/* The Pending pod lacks only quota, and the one pod of priority 0 frees too little of it. */
static void a_pod_at_its_ceiling_evicts_only_lower_priorities(void **state)
{
	static const char *const expected[][2] = {{"\"priority\":1", ""}, {"\"priority\":2", "aa"}};

	for (size_t i = 0; i < sizeof expected / sizeof expected[0]; i++) {
		const struct batch batches[] = {{"a", 1, 1, ON("n1")},
						{"a", 3, 1, ON("n1") ",\"priority\":1"},
						{"a", 1, 2, expected[i][0]},
						{0}};
		struct rig *rig = *state;

		boot(rig, batches,
		     TENANT("a", "quota: {gpuEquivalents: {guaranteed: 0, ceiling: 4}}"),
		     POLICY("false"));
		plan(rig);
		assert_string_equal(list_victims(rig), expected[i][1]);
		(void)tear_down(state);
		(void)set_up(state);
	}
}

static void a_lender_needs_no_fair_share(void **state)
{
	struct rig *rig = *state;

	rig->f.config.policy = fixture_file(&rig->f, "p.yaml", POLICY("true"));
	boot_lent(rig, "");
	begin(rig);
	go_on(rig, 5);
	assert_string_equal(tell(rig), "v1<-a1@n1 carriedOut");
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
	    T(a_borrower_evicts_down_to_its_share),
	    T(it_is_off_unless_asked_for),
	    T(later_rounds_take_no_more),
	    T(shares_are_checked_again_before_the_eviction),
	    T(a_lender_needs_no_fair_share),
	    T(a_plan_ends_when_its_victim_moves),
	    T(a_plan_ends_when_a_pause_begins),
	    T(a_pod_at_its_ceiling_evicts_only_lower_priorities),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
