#include "town.h"

#include "shikiri/core/toll.h"

#define HOUR_S INT64_C(3600)

enum { OURS = SHK_CLASS_GUARANTEED, LENT = SHK_CLASS_BORROWED };

/* A pod with one card, and one of tenant a that needs its place. */
struct toll_case {
	const char *tenant; /* of the first; "": infrastructure's */
	int64_t priority;
	int quota_class;
	int64_t age_s;
	int64_t needed_at; /* the priority of the other */
	bool takes_back;
	enum shk_toll toll;
};

/* Tenants a, b and safe, which has a guarantee in cards, and a band for each rule. */
static void open_town(struct town *town)
{
	static const char *const preempts[] = {"brief", "young"};
	static const struct shk_band bands[] = {
	    {.name = "kept", .min_priority = 10, .max_priority = 19},
	    {.name = "young",
	     .min_priority = 20,
	     .max_priority = 29,
	     .reclaimable = true,
	     .min_runtime_ms = HOUR_S * 1000},
	    {.name = "brief",
	     .min_priority = 30,
	     .max_priority = 39,
	     .reclaimable = true,
	     .max_runtime_ms = HOUR_S * 1000},
	    {.name = "picky",
	     .min_priority = 60,
	     .max_priority = 69,
	     .reclaimable = true,
	     .lists_preempts = true,
	     .preempts = preempts,
	     .n_preempts = 2},
	};

	town_open(town);
	town_tenant(town, "a", NULL, "a");
	town_quota(town_tenant(town, "b", NULL, "b"), MIG1, 4, 4, -1);
	town_quota(town_tenant(town, "safe", NULL, "safe"), GPU, 4, 8, -1);
	for (size_t i = 0; i < sizeof(bands) / sizeof(bands[0]); i++)
		town->bands[town->n_bands++] = bands[i];
	town_settle(town);
}

static enum shk_toll toll_of(const struct town *town, const struct toll_case *c)
{
	static const struct shk_amount card = {GPU, 1, SHK_POOL_CARD};
	const struct shk_alloc alloc = {
	    .tenant = *c->tenant ? c->tenant : SHK_TENANT_INFRASTRUCTURE,
	    .domain = c->tenant,
	    .resources = {&card, 1},
	    .priority = c->priority,
	    .quota_class = (enum shk_quota_class)c->quota_class,
	    .started_s = town->now_s - c->age_s,
	};
	const struct shk_payee payee = {
	    .view = &town->draft.view,
	    .now_s = town->now_s,
	    .tenant = &town->tenants[0]->tenant,
	    .priority = c->needed_at,
	    .band = shk_tenancy_band(&town->tenancy, c->needed_at),
	    .takes_back = c->takes_back,
	};

	return shk_toll_of(&payee, &alloc);
}

/* Beside each case that one that just isn't. */
static void each_rule_has_its_edge(void **)
{
	static const struct toll_case cases[] = {
	    {"", 0, OURS, HOUR_S, 50, false, SHK_TOLL_INFRASTRUCTURE},
	    {"", 0, LENT, HOUR_S, 50, true, SHK_TOLL_INFRASTRUCTURE},
	    {"b", 0, OURS, HOUR_S, 50, false, SHK_TOLL_CHEAPER},

	    {"b", 19, OURS, HOUR_S, 50, false, SHK_TOLL_BAND},
	    {"b", 19, LENT, HOUR_S, 50, true, SHK_TOLL_BAND},
	    {"b", 9, OURS, HOUR_S, 50, false, SHK_TOLL_CHEAPER},

	    {"b", 20, OURS, HOUR_S - 1, 50, false, SHK_TOLL_YOUNG},
	    {"b", 20, LENT, HOUR_S - 1, 50, true, SHK_TOLL_YOUNG},
	    {"b", 20, OURS, -HOUR_S, 50, false, SHK_TOLL_YOUNG}, /* the clock was set back */
	    {"b", 20, OURS, HOUR_S, 50, false, SHK_TOLL_CHEAPER},

	    {"b", 50, OURS, HOUR_S, 50, false, SHK_TOLL_PRIORITY},
	    {"a", 50, OURS, HOUR_S, 50, false, SHK_TOLL_PRIORITY},
	    {"b", 49, OURS, HOUR_S, 50, false, SHK_TOLL_CHEAPER},
	    {"a", 49, OURS, HOUR_S, 50, false, SHK_TOLL_CHEAPER},

	    {"a", 49, OURS, HOUR_S, 60, false, SHK_TOLL_UNLISTED}, /* of no band */
	    {"a", 61, OURS, HOUR_S, 62, false, SHK_TOLL_UNLISTED},
	    {"a", 29, OURS, HOUR_S, 60, false, SHK_TOLL_CHEAPER},
	    {"b", 49, OURS, HOUR_S, 60, false, SHK_TOLL_CHEAPER}, /* the list is for its own */

	    {"safe", 0, OURS, HOUR_S, 50, false, SHK_TOLL_GUARANTEED},
	    {"safe", 0, OURS, HOUR_S, 50, true, SHK_TOLL_GUARANTEED},
	    {"safe", 30, OURS, HOUR_S, 50, false, SHK_TOLL_GUARANTEED},
	    {"safe", 30, OURS, HOUR_S + 1, 50, false, SHK_TOLL_CHEAPER}, /* past maxRuntime */
	    {"safe", 0, LENT, HOUR_S, 50, false, SHK_TOLL_CHEAPER},

	    {"safe", 99, LENT, HOUR_S, 50, true, SHK_TOLL_BORROWED},
	    {"safe", 39, LENT, HOUR_S, 0, true, SHK_TOLL_BORROWED},
	    {"safe", 39, OURS, HOUR_S + 1, 0, true, SHK_TOLL_BORROWED},
	    {"safe", 99, LENT, HOUR_S, 50, false, SHK_TOLL_PRIORITY},
	    {"safe", 99, OURS, HOUR_S, 50, true, SHK_TOLL_PRIORITY},
	};
	struct town town;

	open_town(&town);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		enum shk_toll toll = toll_of(&town, &cases[i]);

		print_message("case %zu: the pod %s\n", i, shk_toll_text(toll));
		assert_int_equal(toll, cases[i].toll);
	}
	town_close(&town);
}

static void only_who_is_cheaper_or_borrows_pays(void **)
{
	for (int toll = SHK_TOLL_UNKNOWN; toll <= SHK_TOLL_BORROWED; toll++)
		assert_int_equal(shk_toll_is_due((enum shk_toll)toll), toll >= SHK_TOLL_CHEAPER);
}

static void a_pause_spares_one_tenants_borrowers_for_five_minutes(void **)
{
	static const struct {
		int64_t age_s; /* of tenant b's pause */
		struct toll_case pod;
	} cases[] = {
	    {299, {"b", 0, LENT, HOUR_S, 50, true, SHK_TOLL_PAUSED}},
	    {299, {"b", 0, LENT, HOUR_S, 50, false, SHK_TOLL_PAUSED}},
	    {300, {"b", 0, LENT, HOUR_S, 50, true, SHK_TOLL_BORROWED}},
	    {-299, {"b", 0, LENT, HOUR_S, 50, true, SHK_TOLL_PAUSED}},
	    {-300, {"b", 0, LENT, HOUR_S, 50, true, SHK_TOLL_BORROWED}},
	    {0, {"b", 0, OURS, HOUR_S, 50, false, SHK_TOLL_CHEAPER}},
	    {0, {"safe", 0, LENT, HOUR_S, 50, true, SHK_TOLL_BORROWED}},
	};
	struct town town;

	open_town(&town);
	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		shk_books_spending(&town.draft.books, "b")->paused_s = town.now_s - cases[i].age_s;
		assert_int_equal(toll_of(&town, &cases[i].pod), cases[i].pod.toll);
	}
	town_close(&town);
}

static void same_unit_is_blamed_only_for_a_pod_that_no_guarantee_covers(void **)
{
	static const struct shk_amount card = {GPU, 1, SHK_POOL_CARD};
	struct shk_alloc alloc = {.tenant = "safe",
				  .domain = "safe",
				  .resources = {&card, 1},
				  .model = "",
				  .quota_class = SHK_CLASS_GUARANTEED};
	struct town town;
	const struct shk_payee payee = {.view = &town.draft.view, .takes_back = true};

	open_town(&town);
	town.policy.protects_same_unit = true;
	assert_int_equal(shk_toll_hindrances(&payee, &alloc), SHK_HINDRANCE_GUARANTEE);
	alloc.tenant = "b";
	assert_int_equal(shk_toll_hindrances(&payee, &alloc), SHK_HINDRANCE_SAME_UNIT);
	town_close(&town);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_rule_has_its_edge),
	    cmocka_unit_test(a_pause_spares_one_tenants_borrowers_for_five_minutes),
	    cmocka_unit_test(same_unit_is_blamed_only_for_a_pod_that_no_guarantee_covers),
	    cmocka_unit_test(only_who_is_cheaper_or_borrows_pays),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
