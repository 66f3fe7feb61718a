/* test_usage.c - accounts say what the journal says, whatever the period. */
#include "fixture.h"

#include "../../../src/ledger/ledger_priv.h"
#include "shikiri/ledger/edits.h"

#define DAY    SHK_DAY_S
#define KEEP   (400 * DAY)
#define PODS   60
#define STAYS  ((size_t)PODS * 6)
#define SPREAD 5 /* days that a history takes */

/* One stay of a pod in one class, as the test remembers it; or, with held_by, its wait. */
struct stay {
	const char *tenant;
	const char *class_;
	const char *held_by;
	int64_t parts[SHK_UNIT_COUNT];
	int64_t from_s;
	int64_t to_s;
};

struct history {
	struct fixture *f;
	uint64_t random;
	int64_t now_s;
	struct stay stays[STAYS];
	size_t n;
};

static int64_t draw(struct history *h, int64_t below)
{
	h->random = h->random * 6364136223846793005u + 1442695040888963407u;
	return (int64_t)((h->random >> 33) % (uint64_t)below);
}

static void begin_at(struct fixture *f, int64_t now_s)
{
	struct shk_error err;

	assert_ok(shk_ledger_begin(f->ledger, now_s, &err), &err);
}

/* --- what the test adds up itself ----------------------------------------------------------------
 */

static bool is_of(const struct stay *key, const char *tenant, const char *class_,
		  const char *held_by)
{
	return shk_str_equals(tenant, key->tenant) && shk_str_equals(class_, key->class_) &&
	       shk_str_equals(held_by, key->held_by);
}

static struct shk_hours expected(const struct history *h, const struct shk_period *period,
				 const struct stay *key, int unit)
{
	struct shk_hours sum = {0, 0};

	for (size_t i = 0; i < h->n; i++) {
		const struct stay *stay = &h->stays[i];
		int64_t from_s = stay->from_s > period->from_s ? stay->from_s : period->from_s;
		int64_t to_s = stay->to_s < period->to_s ? stay->to_s : period->to_s;

		if (is_of(key, stay->tenant, stay->class_, stay->held_by) && from_s < to_s)
			shk_hours_add(&sum, stay->parts[unit], to_s - from_s);
	}
	return sum;
}

static struct shk_hours counted(struct fixture *f, const struct shk_period *period,
				const struct stay *key, int unit)
{
	struct shk_ledger_usage *usage =
	    shk_ledger_usage_new(f->ledger, period, shk_ledger_seq(f->ledger));
	const struct shk_ledger_account *accounts;
	struct shk_hours sum = {0, 0};
	struct shk_error err;
	bool done = false;
	size_t n;

	while (!done)
		assert_ok(shk_ledger_usage_step(usage, fixture_is_sampled() ? 100 : 7, &done, &err),
			  &err);
	accounts = shk_ledger_usage_accounts(usage, &n);
	for (size_t i = 0; i < n; i++) {
		if (is_of(key, accounts[i].tenant, accounts[i].quota_class, accounts[i].held_by))
			shk_hours_join(&sum, &accounts[i].used[unit]);
	}
	shk_ledger_usage_free(usage);
	return sum;
}

static void compare(const struct history *h, const struct shk_period *period)
{
	static const struct stay keys[] = {
	    {.class_ = "guaranteed"},
	    {.class_ = "borrowed"},
	    {.class_ = "guaranteed", .held_by = "QuotaCeiling"},
	    {.class_ = "guaranteed", .held_by = "CardsBusy"},
	};

	for (int i = 0; i < 8 * SHK_UNIT_COUNT; i++) {
		struct stay key = keys[i % 4];

		key.tenant = i / 4 % 2 ? "red" : "blue";

		struct shk_hours want = expected(h, period, &key, i / 8);
		struct shk_hours have = counted(h->f, period, &key, i / 8);

		assert_int_equal(have.units, want.units);
		assert_int_equal(have.rest, want.rest);
	}
}

/* --- histories -----------------------------------------------------------------------------------
 */

static void change_class(struct history *h, const char *uid, struct stay *stay)
{
	bool was_lent = strcmp(stay->class_, "borrowed") == 0;
	struct shk_error err;

	h->now_s += draw(h, DAY / 4);
	begin_at(h->f, h->now_s);
	assert_ok(shk_ledger_alloc_class(h->f->ledger, uid,
					 was_lent ? SHK_CLASS_GUARANTEED : SHK_CLASS_BORROWED,
					 h->f->ledger->now_s, &err),
		  &err);
	fixture_commit(h->f);
	stay->to_s = h->now_s;
	h->stays[h->n++] = *stay;
	stay->from_s = h->now_s;
	stay->class_ = was_lent ? "guaranteed" : "borrowed";
}

/* Two of three pods had to wait, which counts as a whole when they are bound. */
static void hold_up(struct history *h, int i, struct shk_alloc *alloc)
{
	if (i % 3 == 0)
		return;
	alloc->waited_s = 1 + draw(h, 3 * DAY);
	alloc->held_by = i % 3 == 1 ? "QuotaCeiling" : "CardsBusy";
	h->stays[h->n++] = (struct stay){
	    .tenant = alloc->tenant,
	    .class_ = "guaranteed",
	    .held_by = alloc->held_by,
	    .parts = {[SHK_UNIT_GPU_EQUIVALENTS] = alloc->waited_s * SHK_PARTS},
	    .from_s = h->now_s - 1,
	    .to_s = h->now_s,
	};
}

/* A pod comes, changes its class now and then, and goes. */
static void live(struct history *h, int i)
{
	char uid[16] = "";
	struct shk_alloc alloc = fixture_alloc(uid, 1, SHK_ALLOC_BOUND);
	struct stay stay = {.tenant = i % 2 ? "red" : "blue", .class_ = "guaranteed"};
	struct shk_error err;

	(void)snprintf(uid, sizeof uid, "u%d", i);
	for (int unit = 0; unit < SHK_UNIT_COUNT; unit++) {
		stay.parts[unit] = SHK_PARTS / (1 + draw(h, 24)) + draw(h, 1000);
		alloc.charge.parts[unit] = stay.parts[unit];
		alloc.charge.known[unit] = true;
	}
	/* Whoever has no price costs nothing. */
	alloc.charge.known[SHK_UNIT_COST_PER_HOUR] = i % 5 > 0;
	if (i % 5 == 0)
		stay.parts[SHK_UNIT_COST_PER_HOUR] = 0;
	alloc.tenant = stay.tenant;
	alloc.quota_class = SHK_CLASS_GUARANTEED;
	alloc.counted_s = stay.from_s = h->now_s;
	hold_up(h, i, &alloc);
	begin_at(h->f, h->now_s);
	assert_ok(shk_ledger_alloc_add(h->f->ledger, &alloc, &alloc.seq, &err), &err);
	fixture_commit(h->f);
	for (int64_t changes = draw(h, 3); changes > 0; changes--)
		change_class(h, uid, &stay);
	h->now_s += draw(h, DAY / 4);
	stay.to_s = h->now_s;
	begin_at(h->f, h->now_s);
	assert_ok(shk_ledger_alloc_end(h->f->ledger, uid, i % 7 ? SHK_END_DELETED : SHK_END_VOIDED,
				       h->f->ledger->now_s, &err),
		  &err);
	fixture_commit(h->f);
	if (i % 7)
		h->stays[h->n++] = stay;
	h->now_s -= draw(h, h->now_s % DAY + 1); /* the next one came earlier, of the same day */
}

static void make(struct history *h, struct fixture *f, uint64_t seed, int64_t now_s)
{
	struct shk_ledger_options options = {.now_s = now_s - DAY};
	struct shk_error err;

	memset(h, 0, sizeof *h); /* it is too large for a literal */
	h->f = f;
	h->random = seed;
	h->now_s = now_s;
	(void)remove(f->path);
	options.path = fixture_location(f);
	assert_ok(shk_ledger_open(&options, &f->ledger, &err), &err);
	for (int i = 0; i < PODS; i++)
		live(h, i);
}

static void any_second_may_begin_a_period(void **state)
{
	static struct history h;

	for (uint64_t seed = 1; seed <= (fixture_is_sampled() ? 1 : 5); seed++) {
		make(&h, *state, seed, NOW);
		for (int i = 0; i < 10; i++) {
			int64_t from_s = NOW + draw(&h, SPREAD * DAY) - DAY;

			compare(&h, &(struct shk_period){from_s, from_s + draw(&h, 2 * DAY)});
		}
		compare(&h, &(struct shk_period){0, INT64_MAX});
		assert_string_equal(fixture_verify(h.f, 100), "");
		fixture_close(h.f);
	}
}

static void fold(struct fixture *f, size_t max)
{
	struct shk_error err;

	begin_at(f, NOW);
	assert_ok(shk_ledger_fold(f->ledger, KEEP, max, &err), &err);
	fixture_commit(f);
}

/* Half of it as daily totals, then all: whole days are what they were. */
static void folding_changes_no_day(void **state)
{
	int64_t then = (NOW / DAY - 500) * DAY;
	static struct history h;
	struct shk_error err;

	make(&h, *state, 9, then);
	begin_at(h.f, h.now_s);
	assert_ok(shk_ledger_journal_add(h.f->ledger, "checkpoint", "", "", &err), &err);
	fixture_commit(h.f);
	for (int i = 0; i < 12; i++) {
		for (int64_t day = -1; day < SPREAD; day += fixture_is_sampled() ? 4 : 1)
			compare(&h, &(struct shk_period){then + day * DAY, then + 2 * day * DAY});
		compare(&h, &(struct shk_period){0, INT64_MAX});
		fold(h.f, 40);
	}
	assert_string_equal(fixture_verify(h.f, 100), "");
	fixture_close(h.f);
	assert_int_equal(raw_number(h.f->path, "SELECT count(*) FROM uses"), 0);
}

/* What comes while it counts belongs to whoever asks next; what would go, stays until then. */
static void others_write_meanwhile(void **state)
{
	const struct shk_period ever = {0, INT64_MAX};
	const struct stay blue = {.tenant = "blue", .class_ = "guaranteed"};
	int64_t then = (NOW / DAY - 500) * DAY;
	struct shk_ledger_usage *usage;
	struct shk_error err;
	static struct history h;
	bool done = false;
	size_t n;

	make(&h, *state, 3, then);
	begin_at(h.f, h.now_s);
	assert_ok(shk_ledger_journal_add(h.f->ledger, "checkpoint", "", "", &err), &err);
	fixture_commit(h.f);
	struct shk_hours before = counted(h.f, &ever, &blue, 0);
	usage = shk_ledger_usage_new(h.f->ledger, &ever, shk_ledger_seq(h.f->ledger));
	for (int i = PODS; !done; i++) {
		assert_ok(shk_ledger_usage_step(usage, 5, &done, &err), &err);
		if (i < PODS + 20)
			live(&h, i);
		fold(h.f, 40);
	}
	const struct shk_ledger_account *accounts = shk_ledger_usage_accounts(usage, &n);
	struct shk_hours sum = {0, 0};
	for (size_t i = 0; i < n; i++) {
		if (is_of(&blue, accounts[i].tenant, accounts[i].quota_class, accounts[i].held_by))
			shk_hours_join(&sum, &accounts[i].used[0]);
	}
	assert_int_equal(shk_hours_compare(&sum, &before), 0);
	shk_ledger_usage_free(usage);
	fold(h.f, 40);
	fixture_close(h.f);
	assert_true(raw_number(h.f->path, "SELECT count(*) FROM totals") > 0);
}

static void changed_accounts_are_found(void **state)
{
	static const char *const changes[] = {
	    "UPDATE uses SET gpu_equivalents = 0 WHERE seq = (SELECT max(seq) FROM uses)",
	    "DELETE FROM uses WHERE seq = (SELECT min(seq) FROM uses)",
	    "UPDATE accounts SET tenant = 'green' WHERE tenant = 'red'",
	    "INSERT INTO uses(to_s, seq, from_s, account) SELECT to_s + 1, seq, 0, 1 FROM uses "
	    "LIMIT 1",
	};

	for (size_t i = 0; i < sizeof changes / sizeof changes[0];
	     i += fixture_is_sampled() ? 3 : 1) {
		static struct history h;

		make(&h, *state, 1, NOW);
		fixture_close(h.f);
		raw_tamper(h.f->path, changes[i]);
		fixture_open(h.f);
		assert_string_not_equal(fixture_verify(h.f, 100), "");
		fixture_close(h.f);
	}
}

static int64_t wait_at(struct fixture *f, int64_t now_s, int64_t bytes)
{
	struct shk_error err;
	int64_t wait_s = -1;

	assert_ok(shk_ledger_edit_wait(f->ledger, &(struct shk_ledger_edit){"t", "a", bytes}, 100,
				       now_s, &wait_s, &err),
		  &err);
	return wait_s;
}

/* NOW begins an hour. */
static void edits_count_for_a_day(void **state)
{
	const int64_t hour_s = 3600;
	struct fixture *f = *state;
	struct shk_error err;

	fixture_open(f);
	for (int i = 0; i < 3; i++) {
		begin_at(f, NOW + i * hour_s);
		assert_ok(
		    shk_ledger_edit_add(f->ledger, &(struct shk_ledger_edit){"t", "a", 30}, &err),
		    &err);
		fixture_commit(f);
	}
	assert_int_equal(wait_at(f, NOW + DAY, 10), 0);
	assert_int_equal(wait_at(f, NOW + DAY, 11), hour_s);
	assert_int_equal(wait_at(f, NOW + DAY, 41), 2 * hour_s);
	assert_int_equal(wait_at(f, NOW + DAY + hour_s, 40), 0);
	assert_int_equal(wait_at(f, NOW - 2 * DAY, 100), 0); /* the clock was far ahead */
}

static void a_period_has_only_its_own_accounts(void **state)
{
	struct fixture *f = *state;
	struct shk_ledger_usage *usage;
	struct shk_error err;
	bool done = false;
	size_t n;

	fixture_open(f);
	for (int day = 0; day < 3; day++) {
		struct shk_alloc alloc = fixture_alloc("a", 1, SHK_ALLOC_BOUND);

		alloc.subtenant = shk_arena_printf(&f->arena, "t/user-%d", day);
		alloc.counted_s = NOW + day * DAY;
		begin_at(f, alloc.counted_s + 10);
		assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
		assert_ok(
		    shk_ledger_alloc_end(f->ledger, "a", SHK_END_DELETED, f->ledger->now_s, &err),
		    &err);
		fixture_commit(f);
	}
	usage = shk_ledger_usage_new(f->ledger, &(struct shk_period){NOW + DAY, NOW + 2 * DAY},
				     INT64_MAX);
	assert_ok(shk_ledger_usage_step(usage, SIZE_MAX, &done, &err), &err);
	assert_string_equal(shk_ledger_usage_accounts(usage, &n)->subtenant, "t/user-1");
	assert_int_equal(n, 1);
	shk_ledger_usage_free(usage);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(any_second_may_begin_a_period, fixture_setup,
					    fixture_teardown),
	    cmocka_unit_test_setup_teardown(edits_count_for_a_day, fixture_setup, fixture_teardown),
	    cmocka_unit_test_setup_teardown(a_period_has_only_its_own_accounts, fixture_setup,
					    fixture_teardown),
	    cmocka_unit_test_setup_teardown(folding_changes_no_day, fixture_setup,
					    fixture_teardown),
	    cmocka_unit_test_setup_teardown(others_write_meanwhile, fixture_setup,
					    fixture_teardown),
	    cmocka_unit_test_setup_teardown(changed_accounts_are_found, fixture_setup,
					    fixture_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
