#include "town.h"

#include "shikiri/core/classes.h"

#define MOST 4

/* An allocation of n cards of tenant a. */
struct alloc_case {
	const char *uid;
	int64_t cards, priority, since_s;
	uint64_t seq; /* 0: adopted */
};

/* Tenant a is guaranteed 2 cards, and a third until the grant ends. */
static void open_town(struct town *town)
{
	town_open(town);
	town_quota(town_tenant(town, "a", NULL, "a"), GPU, 2, 9, -1);
	town_quota(town->tenants[0], MIG1, 0, 9, -1);
	town_quota(town->tenants[0], "gpuEquivalents", -1, 9, -1);
	town->grants[town->n_grants++] = (struct shk_grant){.name = "g",
							    .tenant = "a",
							    .unit = GPU,
							    .has_guaranteed = true,
							    .guaranteed = UNITS(1),
							    .until_s = town->now_s + 1};
	town->bands[town->n_bands++] = (struct shk_band){
	    .name = "serve", .min_priority = 10, .max_priority = 19, .max_runtime_ms = 60000};
	town_settle(town);
}

static struct shk_alloc *alloc_of(struct town *town, const struct alloc_case *c)
{
	struct shk_alloc *alloc = SHK_NEW(&town->arena, struct shk_alloc);
	struct shk_amount *cards = SHK_NEW(&town->arena, struct shk_amount);

	*cards = (struct shk_amount){GPU, c->cards, SHK_POOL_CARD};
	*alloc = (struct shk_alloc){
	    .uid = c->uid,
	    .tenant = "a",
	    .domain = "a",
	    .resources = {cards, 1},
	    .priority = c->priority,
	    .state = c->seq > 0 ? SHK_ALLOC_BOUND : SHK_ALLOC_FOREIGN,
	    .quota_class = SHK_CLASS_GUARANTEED,
	    .seq = c->seq,
	    .since_s = c->since_s,
	    .started_s = town->now_s,
	};
	return alloc;
}

/* Uids in the order in which they stand on the guarantee, those that are borrowed in brackets. */
static const char *classes_of(struct town *town, const struct shk_alloc **allocs, size_t n)
{
	const enum shk_quota_class *classes;
	const char *said = "";

	classes = shk_classes_find(&town->draft.view, &town->tenants[0]->tenant, town->now_s,
				   allocs, n, &town->arena);
	for (size_t i = 0; i < n; i++) {
		bool is_lent = classes[i] == SHK_CLASS_BORROWED;

		said = shk_arena_printf(&town->arena, "%s%s%s%s", said, is_lent ? "(" : "",
					allocs[i]->uid, is_lent ? ")" : "");
	}
	return said;
}

static void the_first_stand_on_the_guarantee(void **)
{
	static const struct {
		struct alloc_case allocs[MOST];
		const char *expected;
		const char *after_the_grant;
	} cases[] = {
	    /* whose band may not borrow */
	    {{{"a", 1, 99, 1, 1}, {"b", 1, 10, 2, 2}, {"c", 1, 0, 1, 3}, {"d", 1, 19, 3, 4}},
	     "dba(c)",
	     "db(a)(c)"},
	    /* priority */
	    {{{"a", 1, 1, 1, 1}, {"b", 1, 3, 2, 2}, {"c", 1, 2, 3, 3}, {"d", 1, 0, 0, 4}},
	     "bca(d)",
	     "bc(a)(d)"},
	    /* since when; of one second those that were there before us, then in our order */
	    {{{"a", 1, 0, 5, 8}, {"b", 1, 0, 5, 7}, {"c", 1, 0, 5, 0}, {"d", 1, 0, 4, 9}},
	     "dcb(a)",
	     "dc(b)(a)"},
	    /* uid */
	    {{{"b", 1, 0, 5, 0}, {"a", 1, 0, 5, 0}, {"d", 1, 0, 5, 0}, {"c", 1, 0, 5, 0}},
	     "abc(d)",
	     "ab(c)(d)"},
	    /* Who doesn't fit is before the next all the same. */
	    {{{"a", 1, 3, 1, 1}, {"b", 2, 2, 1, 2}, {"c", 1, 1, 1, 3}, {"d", 1, 0, 1, 4}},
	     "ab(c)(d)",
	     "a(b)(c)(d)"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct shk_alloc *allocs[MOST];
		struct town town;

		open_town(&town);
		for (size_t k = 0; k < MOST; k++)
			allocs[k] = alloc_of(&town, &cases[i].allocs[k]);
		print_message("case %zu\n", i);
		assert_string_equal(classes_of(&town, allocs, MOST), cases[i].expected);
		town.now_s++;
		assert_string_equal(classes_of(&town, allocs, MOST), cases[i].after_the_grant);
		town_close(&town);
	}
}

static void who_is_past_max_runtime_borrows(void **)
{
	static const struct alloc_case serving = {"a", 1, 10, 1, 1};
	static const struct alloc_case other = {"b", 1, 0, 1, 2};
	const struct shk_alloc *allocs[2];
	struct town town;

	open_town(&town);
	allocs[0] = alloc_of(&town, &serving);
	allocs[1] = alloc_of(&town, &other);
	town.now_s += 60;
	assert_string_equal(classes_of(&town, allocs, 2), "ab");
	town.now_s++;
	assert_string_equal(classes_of(&town, allocs, 2), "(a)b");
	town_close(&town);
}

static void a_deferred_allocation_fills_nothing(void **)
{
	static const struct alloc_case later = {"a", 1, 0, 1, 1};
	static const struct alloc_case entry = {"b", 3, 0, 2, 2};
	const struct shk_alloc *allocs[2];
	struct shk_alloc *deferred;
	struct town town;

	open_town(&town);
	deferred = alloc_of(&town, &later);
	deferred->is_deferred = true;
	allocs[0] = deferred;
	allocs[1] = alloc_of(&town, &entry);
	assert_string_equal(classes_of(&town, allocs, 2), "(a)b");
	shk_books_alloc(&town.draft.books, deferred, +1);
	assert_false(
	    shk_classes_are_plain(&town.draft.view, &town.tenants[0]->tenant, "a", town.now_s));
	town_close(&town);
}

static void without_a_document_all_is_borrowed(void **)
{
	static const struct alloc_case many = {"a", 9, 0, 1, 1};
	enum shk_quota_class quota_class;
	const struct shk_alloc *alloc;
	struct town town;

	open_town(&town);
	alloc = alloc_of(&town, &many);
	quota_class = *shk_classes_find(&town.draft.view, NULL, town.now_s, &alloc, 1, &town.arena);
	assert_int_equal(quota_class, SHK_CLASS_BORROWED);
	town.policy.protects_same_unit = true;
	quota_class = *shk_classes_find(&town.draft.view, NULL, town.now_s, &alloc, 1, &town.arena);
	assert_int_equal(quota_class, SHK_CLASS_GUARANTEED);
	town_close(&town);
}

/* Each of the tenant's allocations has one card, and one of them may be borrowed by the books. */
static void the_books_tell_where_nobody_has_to_look(void **)
{
	static const struct {
		int n;
		bool has_lent;
		int64_t later_s;
		bool is_plain;
	} cases[] = {
	    {0, false, 0, true}, {3, false, 0, true},  {4, false, 0, false},
	    {1, true, 0, false}, {3, false, 1, false}, {2, false, 1, true},
	};
	static const struct alloc_case one = {"a", 1, 0, 1, 1};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct shk_tenant *tenant;
		struct town town;

		open_town(&town);
		tenant = &town.tenants[0]->tenant;
		for (int k = 0; k < cases[i].n; k++) {
			struct shk_alloc *alloc = alloc_of(&town, &one);

			if (cases[i].has_lent)
				alloc->quota_class = SHK_CLASS_BORROWED;
			shk_books_alloc(&town.draft.books, alloc, +1);
		}
		print_message("case %zu\n", i);
		assert_int_equal(shk_classes_are_plain(&town.draft.view, tenant, "a",
						       town.now_s + cases[i].later_s),
				 cases[i].is_plain);
		town_close(&town);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_first_stand_on_the_guarantee),
	    cmocka_unit_test(who_is_past_max_runtime_borrows),
	    cmocka_unit_test(a_deferred_allocation_fills_nothing),
	    cmocka_unit_test(without_a_document_all_is_borrowed),
	    cmocka_unit_test(the_books_tell_where_nobody_has_to_look),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
