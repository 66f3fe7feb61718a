/* test_fold.c - old journal rows become daily totals: nothing is lost, and nothing counts twice. */
#include "fixture.h"

#include "../../../src/ledger/ledger_priv.h"
#include "shikiri/ledger/uses.h"

#define DAY  INT64_C(86400)
#define KEEP (400 * DAY)
/* Midnight, long enough ago. */
#define THEN ((NOW / DAY - 500) * DAY)

/* For the first time, before all that is told here. */
static void open_then(struct fixture *f)
{
	const struct shk_ledger_options options = {
	    .path = fixture_location(f), .vfs = f->vfs, .now_s = THEN - DAY};
	struct shk_error err;

	assert_ok(shk_ledger_open(&options, &f->ledger, &err), &err);
}

static void begin_at(struct fixture *f, int64_t now_s)
{
	struct shk_error err;

	assert_ok(shk_ledger_begin(f->ledger, now_s, &err), &err);
}

static void add_at(struct fixture *f, int64_t now_s, const char *uid, int64_t count,
		   enum shk_alloc_state state)
{
	struct shk_alloc alloc = fixture_alloc(uid, count, state);
	struct shk_error err;

	alloc.counted_s = now_s;
	begin_at(f, now_s);
	assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
	fixture_commit(f);
}

static void end_for(struct fixture *f, int64_t now_s, const char *uid, enum shk_end_reason reason)
{
	struct shk_error err;

	begin_at(f, now_s);
	assert_ok(shk_ledger_alloc_end(f->ledger, uid, reason, f->ledger->now_s, &err), &err);
	fixture_commit(f);
}

static void end_at(struct fixture *f, int64_t now_s, const char *uid)
{
	end_for(f, now_s, uid, SHK_END_DELETED);
}

/* Rows before a checkpoint can go. */
static void checkpoint_at(struct fixture *f, int64_t now_s)
{
	struct shk_error err;

	begin_at(f, now_s);
	assert_ok(shk_ledger_journal_add(f->ledger, "checkpoint", "", "", &err), &err);
	fixture_commit(f);
}

/* false: there was nothing to fold, or it failed. */
static bool fold(struct fixture *f, size_t max, struct shk_error *err)
{
	uint64_t before = shk_ledger_seq(f->ledger);

	if (shk_ledger_begin(f->ledger, NOW, err) != SHK_OK)
		return false;
	if (shk_ledger_fold(f->ledger, KEEP, max, err) != SHK_OK) {
		shk_ledger_rollback(f->ledger);
		return false;
	}
	return shk_ledger_commit(f->ledger, err) == SHK_OK && shk_ledger_seq(f->ledger) > before;
}

static unsigned fold_all(struct fixture *f, size_t max)
{
	struct shk_error err = {0};
	unsigned slices = 0;

	while (fold(f, max, &err))
		slices++;
	assert_ok(err.status, &err);
	return slices;
}

static int64_t number(struct fixture *f, const char *sql)
{
	struct shk_error err;
	int64_t value = -1;

	if (fixture_postgres()) {
		postgres_export(f);
		return raw_number(f->path, sql);
	}
	f->ledger->privileged = true;
	assert_ok(shk_ledger_sql_number(f->ledger->db, sql, &value, &err), &err);
	f->ledger->privileged = false;
	return value;
}

/* GPU-equivalent seconds of all that has ended, folded or not. */
static int64_t used(struct fixture *f)
{
	return number(f, "SELECT coalesce(sum(gpu_equivalents), 0) FROM totals") +
	       number(f, "SELECT coalesce(sum((ts - (body ->> 'counted')) *"
			 " (body ->> '$.parts[0]' / 5354228880)), 0) FROM journal"
			 " WHERE kind = 'alloc-end'");
}

static void class_at(struct fixture *f, int64_t now_s, const char *uid,
		     enum shk_quota_class quota_class)
{
	struct shk_error err;

	begin_at(f, now_s);
	assert_ok(shk_ledger_alloc_class(f->ledger, uid, quota_class, f->ledger->now_s, &err),
		  &err);
	fixture_commit(f);
}

/* --- what becomes of rows --------------------------------------------------------------------- */

static void ended_allocations_become_daily_totals(void **state)
{
	struct fixture *f = *state;

	open_then(f);
	add_at(f, THEN + DAY - 100, "u1", 2, SHK_ALLOC_BOUND);
	add_at(f, THEN + DAY - 50, "u2", 1, SHK_ALLOC_FOREIGN);
	add_at(f, THEN + DAY, "never-bound", 4, SHK_ALLOC_RESERVED);
	end_for(f, THEN + DAY + 10, "never-bound", SHK_END_VOIDED);
	end_at(f, THEN + 3 * DAY + 5, "u1");
	end_at(f, THEN + 3 * DAY + 5, "u2");
	checkpoint_at(f, THEN + 4 * DAY);
	assert_int_equal(fold_all(f, 1000), 1);
	assert_int_equal(number(f, "SELECT count(*) FROM totals"), 4);
	assert_int_equal(number(f, "SELECT gpu_equivalents FROM totals ORDER BY day LIMIT 1"),
			 2 * 100 + 50);
	assert_int_equal(
	    number(f, "SELECT gpu_equivalents FROM totals ORDER BY day LIMIT 1 OFFSET 1"), 3 * DAY);
	assert_int_equal(number(f, "SELECT gpu_equivalents FROM totals ORDER BY day DESC LIMIT 1"),
			 3 * 5);
	assert_int_equal(number(f, "SELECT min(day) FROM totals"), THEN / DAY);
	/* Three parts an hour, which make no whole one in a day. */
	assert_int_equal(number(f, "SELECT sum(cost_per_hour) FROM totals"), 0);
	assert_int_equal(number(f, "SELECT sum(cost_per_hour_rest) FROM totals"),
			 3 * (2 * DAY + 105) + 3 * (2 * DAY + 55));
	assert_int_equal(number(f, "SELECT count(*) FROM totals WHERE tenant = 'vision' AND"
				   " namespace = 'vision-train' AND class = 'guaranteed' AND"
				   " model = 'NVIDIA-A100-SXM4-80GB' AND profile = ''"),
			 4);
	assert_string_equal(fixture_verify(f, 3), "");
}

/* Sevenths that make whole ones, sums beyond 64 bits, days that were there already. */
static void a_deferral_lasts_until_the_class_is_set(void **state)
{
	struct shk_alloc alloc = fixture_alloc("u1", 1, SHK_ALLOC_BOUND);
	struct fixture *f = *state;
	const struct shk_alloc *rows;
	struct shk_error err;
	size_t n;

	alloc.quota_class = SHK_CLASS_BORROWED;
	alloc.is_deferred = true;
	alloc.counted_s = THEN;
	open_then(f);
	begin_at(f, THEN);
	assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
	fixture_commit(f);
	assert_string_equal(fixture_verify(f, 1000), "");
	checkpoint_at(f, THEN + DAY);
	assert_int_equal(fold_all(f, 1000), 1);
	assert_int_equal(number(f, "SELECT count(*) FROM journal WHERE kind = 'alloc-add'"), 0);
	assert_ok(shk_ledger_allocs(f->ledger, &f->arena, &rows, &n, &err), &err);
	assert_true(n == 1 && rows->is_deferred);
	class_at(f, NOW, "u1", SHK_CLASS_BORROWED);
	assert_ok(shk_ledger_allocs(f->ledger, &f->arena, &rows, &n, &err), &err);
	assert_true(n == 1 && !rows->is_deferred);
	assert_string_equal(fixture_verify(f, 1000), "");
}

static void sums_are_exact(void **state)
{
	struct fixture *f = *state;
	struct shk_error err;

	open_then(f);
	for (int i = 0; i < 14; i++) {
		struct shk_alloc alloc = fixture_alloc("u", 1, SHK_ALLOC_BOUND);

		alloc.charge.parts[SHK_UNIT_GPU_EQUIVALENTS] = SHK_PARTS / 7;
		alloc.charge.parts[SHK_UNIT_COMPUTE_SLICES] = INT64_MAX - 5;
		alloc.counted_s = THEN + 1000 * i;
		begin_at(f, THEN + 1000 * i);
		assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
		fixture_commit(f);
		end_at(f, THEN + 1000 * i + 501, "u");
	}
	checkpoint_at(f, THEN + 20000);
	assert_true(fold_all(f, 3) > 9);
	assert_int_equal(number(f, "SELECT count(*) FROM totals"), 1);
	assert_int_equal(number(f, "SELECT gpu_equivalents FROM totals"), 2 * 501);
	assert_int_equal(number(f, "SELECT gpu_equivalents_rest FROM totals"), 0);
	/* 14 x 501 x (2^63 - 6) divided by the number of parts. */
	assert_int_equal(number(f, "SELECT compute_slices FROM totals"), INT64_C(12082548750978));
	assert_int_equal(number(f, "SELECT compute_slices_rest FROM totals"), INT64_C(5061630588));
	assert_string_equal(fixture_verify(f, 3), "");
}

static void what_is_young_or_lives_stays(void **state)
{
	const struct shk_ledger_audit audit = {.actor = "a", .object = "Tenant/x"};
	const struct shk_ledger_audit_row *audits = NULL;
	struct fixture *f = *state;
	struct shk_error err;
	size_t n = 0;

	open_then(f);
	begin_at(f, THEN);
	assert_ok(shk_ledger_document_put(f->ledger, "Grant", "g", "{}", NULL, &err), &err);
	assert_ok(shk_ledger_audit(f->ledger, &audit, &err), &err);
	assert_ok(shk_ledger_policy(f->ledger, "h", "b", &err), &err);
	fixture_commit(f);
	add_at(f, THEN, "lives", 2, SHK_ALLOC_BOUND);
	add_at(f, THEN, "ended", 2, SHK_ALLOC_BOUND);
	end_at(f, THEN + 5, "ended");
	checkpoint_at(f, THEN + 5);
	add_at(f, NOW - KEEP, "young", 2, SHK_ALLOC_BOUND);
	end_at(f, NOW - KEEP + 1, "young");
	checkpoint_at(f, NOW - KEEP);
	assert_int_equal(fold_all(f, 2), 4);
	assert_int_equal(number(f, "SELECT ts FROM journal ORDER BY seq LIMIT 1"), THEN + 5);
	assert_int_equal(used(f), 2 * 5 + 2);
	assert_ok(shk_ledger_audits(f->ledger, (struct shk_ledger_slice){0, 10}, &f->arena, &audits,
				    &n, &err),
		  &err);
	assert_int_equal(n, 1);
	for (int round = 0; round < 2; round++) {
		assert_int_equal(fixture_state(f, "lives"), SHK_ALLOC_BOUND);
		assert_string_equal(fixture_verify(f, 3), "");
		fixture_close(f);
		fixture_open(f);
	}
	end_at(f, NOW, "lives");
	assert_int_equal(used(f), 2 * 5 + 2 + 2 * (NOW - THEN));
}

static void nothing_goes_under_a_verification(void **state)
{
	struct fixture *f = *state;
	struct shk_ledger_verify *verify;
	struct shk_error err;
	bool done = false;

	open_then(f);
	add_at(f, THEN, "u", 2, SHK_ALLOC_BOUND);
	checkpoint_at(f, THEN);
	verify = shk_ledger_verify_new(f->ledger);
	while (!done) {
		assert_int_equal(fold_all(f, 1), 0);
		assert_ok(shk_ledger_verify_step(verify, 1, &done, &err), &err);
	}
	assert_int_equal(shk_ledger_verify_report(verify)->first_seq, 1);
	shk_ledger_verify_free(verify);
	assert_true(fold_all(f, 1) > 0);
	assert_string_equal(fixture_verify(f, 1), "");
}

/* A clock that stood wrong for a while stops nothing, and costs no day for each that it missed. */
static void wrong_clocks(void **state)
{
	struct fixture *f = *state;

	open_then(f);
	add_at(f, 5, "from-1970", 2, SHK_ALLOC_BOUND);
	add_at(f, THEN + 10, "backwards", 2, SHK_ALLOC_BOUND);
	end_at(f, THEN, "backwards");
	checkpoint_at(f, NOW + 10000 * DAY);
	end_at(f, THEN, "from-1970");
	checkpoint_at(f, THEN);
	assert_int_equal(fold_all(f, 1000), 1);
	assert_int_equal(number(f, "SELECT count(*) FROM totals"), 3660);
	assert_string_equal(fixture_verify(f, 1000), "");
}

/* The pace is that of the last week, and what was folded is room again. */
static void room_and_pace(void **state)
{
	struct fixture *f = *state;
	struct shk_ledger_room before;
	struct shk_ledger_room after;
	struct shk_error err;

	open_then(f);
	checkpoint_at(f, THEN - 1);
	for (int i = 0; i < 700; i++) {
		add_at(f, THEN + i * DAY / 100, "u", 2, SHK_ALLOC_BOUND);
		end_at(f, THEN + i * DAY / 100, "u");
	}
	checkpoint_at(f, THEN + 7 * DAY);
	assert_ok(shk_ledger_room(f->ledger, THEN + 7 * DAY, &before, &err), &err);
	assert_in_range(before.day_bytes, 100 * 600, 100 * 3000);
	assert_true(before.free_bytes > 0);
	checkpoint_at(f, NOW - 8 * DAY);
	assert_true(fold_all(f, 500) > 0);
	assert_ok(shk_ledger_room(f->ledger, NOW, &after, &err), &err);
	assert_in_range(after.day_bytes, 0, 1 << 20);
	assert_true(number(f, "PRAGMA freelist_count") * 4096 > 700 * 600);
}

/* Young rows don't go because a later one claims to be old. */
static void a_clock_that_went_back(void **state)
{
	struct fixture *f = *state;

	open_then(f);
	add_at(f, NOW - 9, "young", 2, SHK_ALLOC_BOUND);
	end_at(f, NOW - 8, "young");
	checkpoint_at(f, 5);
	assert_int_equal(fold_all(f, 1000), 1); /* the ledger's own first rows */
	assert_int_equal(number(f, "SELECT count(*) FROM journal WHERE object = 'young'"), 2);
	assert_int_equal(number(f, "SELECT count(*) FROM totals"), 0);
}

static bool is_compacted_at(struct fixture *f, int64_t now_s)
{
	struct shk_error err;

	begin_at(f, now_s);
	assert_ok(shk_ledger_expire(f->ledger, 31 * DAY, 1000, &err), &err);
	fixture_commit(f);
	return number(f, "SELECT count(*) FROM totals") > 0;
}

static void a_clock_jump_counts_as_two_days(void **state)
{
	struct fixture *f = *state;

	open_then(f);
	add_at(f, THEN - 9, "young", 2, SHK_ALLOC_BOUND);
	end_at(f, THEN - 1, "young");
	assert_false(is_compacted_at(f, THEN));
	for (int day = 0; day < 29; day++)
		assert_false(is_compacted_at(f, NOW + day * DAY));
	assert_true(is_compacted_at(f, NOW + 31 * DAY));
}

static void a_longer_retention_stops_a_compaction_that_has_begun(void **state)
{
	struct fixture *f = *state;
	struct shk_error err;

	open_then(f);
	add_at(f, THEN - 9, "u", 2, SHK_ALLOC_BOUND);
	end_at(f, THEN - 1, "u");
	for (int day = 0; day < 4; day++)
		checkpoint_at(f, THEN + day * DAY);
	begin_at(f, THEN + 4 * DAY);
	assert_ok(shk_ledger_expire(f->ledger, 2 * DAY, 1, &err), &err);
	fixture_commit(f);
	assert_int_equal(number(f, "SELECT min(seq) FROM journal"), 2);
	assert_false(is_compacted_at(f, THEN + 4 * DAY));
	assert_int_equal(number(f, "SELECT count(*) FROM journal WHERE object = 'u'"), 2);
}

static void retention_goes_on_day_after_day(void **state)
{
	struct fixture *f = *state;

	open_then(f);
	for (int day = 0; day < 36; day++) {
		(void)is_compacted_at(f, THEN + day * DAY);
		add_at(f, THEN + day * DAY + 1, "u", 1, SHK_ALLOC_BOUND);
		end_at(f, THEN + day * DAY + 2, "u");
	}
	assert_int_equal(number(f, "SELECT count(*) FROM totals"), 3);
}

static void a_row_of_another_chain_is_not_compacted(void **state)
{
	struct fixture *f = *state;
	struct shk_error err = {0};

	open_then(f);
	checkpoint_at(f, THEN);
	f->ledger->head.folded.hash[0] ^= 1;
	assert_false(fold(f, 1000, &err));
	assert_contains(err.text, "was modified");
}

/* A bill warns if its lowest or its highest rate is an example price. */
static void a_free_pod_does_not_hide_the_lowest_rate(void **state)
{
	static const int64_t prices[] = {2, 0, 5};
	struct fixture *f = *state;
	struct shk_ledger_usage *usage;
	const struct shk_ledger_account *accounts;
	struct shk_error err;
	bool is_done = false;
	size_t n = 0;

	open_then(f);
	for (int i = 0; i < 3; i++) {
		struct shk_alloc alloc = fixture_alloc("u", 1, SHK_ALLOC_BOUND);

		alloc.charge.parts[SHK_UNIT_COST_PER_HOUR] = prices[i] * SHK_PARTS;
		alloc.counted_s = THEN + i;
		begin_at(f, THEN + i);
		assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
		fixture_commit(f);
		end_at(f, THEN + i + 1, "u");
	}
	usage = shk_ledger_usage_new(f->ledger, &(struct shk_period){THEN, NOW},
				     shk_ledger_seq(f->ledger));
	while (!is_done)
		assert_ok(shk_ledger_usage_step(usage, 1000, &is_done, &err), &err);
	accounts = shk_ledger_usage_accounts(usage, &n);
	assert_int_equal(n, 1);
	assert_int_equal((int)accounts->least_rate, 2);
	assert_int_equal((int)accounts->most_rate, 5);
	shk_ledger_usage_free(usage);
}

static void retention_writes_one_checkpoint_a_day(void **state)
{
	struct fixture *f = *state;
	uint64_t seq;

	open_then(f);
	assert_false(is_compacted_at(f, THEN));
	seq = shk_ledger_seq(f->ledger);
	assert_false(is_compacted_at(f, THEN + DAY - 1));
	assert_false(is_compacted_at(f, THEN - DAY + 1));
	assert_int_equal(shk_ledger_seq(f->ledger), seq);
	assert_false(is_compacted_at(f, THEN + DAY));
	assert_int_equal(shk_ledger_seq(f->ledger), seq + 1);
}

/* Binds wait for a slice. */
static void each_day_of_a_pod_counts_towards_a_slice(void **state)
{
	struct fixture *f = *state;
	struct shk_error err;

	open_then(f);
	add_at(f, THEN, "u1", 1, SHK_ALLOC_BOUND);
	add_at(f, THEN, "u2", 1, SHK_ALLOC_BOUND);
	end_at(f, THEN + 30 * DAY, "u1");
	end_at(f, THEN + 30 * DAY, "u2");
	checkpoint_at(f, THEN + 31 * DAY);
	assert_true(fold(f, 20, &err));
	assert_int_equal(number(f, "SELECT sum(gpu_equivalents) FROM totals"), 30 * DAY);
}

static void count_use(void *n_uses, const struct shk_ledger_use *use)
{
	assert_true(use->parts > 0);
	++*(int *)n_uses;
}

static void a_node_pools_hours_stay_in_the_bill_but_leave_the_fair_share(void **state)
{
	struct shk_alloc alloc = fixture_alloc("u", 1, SHK_ALLOC_BOUND);
	struct fixture *f = *state;
	struct shk_error err;
	int n_uses = 0;

	alloc.node_pool = "lab";
	alloc.counted_s = THEN;
	open_then(f);
	begin_at(f, THEN);
	assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
	fixture_commit(f);
	end_at(f, THEN + 7, "u");
	assert_string_equal(fixture_verify(f, 1000), "");
	assert_ok(shk_ledger_uses_visit(f->ledger, THEN, count_use, &n_uses, &err), &err);
	assert_int_equal(n_uses, 1);
	checkpoint_at(f, THEN + DAY);
	assert_int_equal(fold_all(f, 1000), 1);
	assert_int_equal(
	    number(f, "SELECT gpu_equivalents FROM totals WHERE class = 'guaranteed@lab'"), 7);
	assert_ok(shk_ledger_uses_visit(f->ledger, THEN, count_use, &n_uses, &err), &err);
	assert_int_equal(n_uses, 1);
}

/* Whatever a pod that others bound asks for. */
static void rows_of_a_pod_are_small(void **state)
{
	static struct shk_amount amounts[8000];
	static char names[8000][64];
	struct fixture *f = *state;
	struct shk_alloc alloc = fixture_alloc("u", 1, SHK_ALLOC_FOREIGN);
	struct shk_error err;

	for (int i = 0; i < 8000; i++) {
		(void)snprintf(names[i], sizeof(names[i]), "nvidia.com/mig-1g.%dgb", 10000 + i);
		amounts[i] = (struct shk_amount){names[i], 1, SHK_POOL_UNKNOWN};
	}
	alloc.resources = (struct shk_vector){amounts, 8000};
	open_then(f);
	begin_at(f, THEN);
	assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
	fixture_commit(f);
	assert_string_equal(fixture_verify(f, 1000), "");
	end_at(f, THEN, "u");
	assert_in_range(number(f, "SELECT max(length(body)) FROM journal"), 500, 2000);
	assert_string_equal(fixture_verify(f, 1000), "");
}

/* --- failures --------------------------------------------------------------------------------- */

#define PODS 12

static int64_t make_history(struct fixture *f)
{
	int64_t all = 0;

	open_then(f);
	for (int i = 0; i < PODS; i++) {
		char uid[16];

		(void)snprintf(uid, sizeof(uid), "u%d", i);
		add_at(f, THEN + i * DAY / 3, uid, 2, SHK_ALLOC_BOUND);
		end_at(f, THEN + i * DAY / 2 + 7, uid);
		all += 2 * (i * DAY / 2 + 7 - i * DAY / 3);
	}
	checkpoint_at(f, THEN + PODS * DAY);
	fixture_close(f);
	return all;
}

/* Folds until the machine goes off. */
static void fold_until_off(struct fixture *f)
{
	struct shk_error err;

	if (fixture_try_open(f, &err) != SHK_OK)
		return;
	f->ledger->wal_retry = 10; /* checkpoints of the log too */
	while (fold(f, 5, &err))
		;
	fixture_close(f);
}

static void crashes_at(struct fixture *f, const char *good, enum fault_op op, int64_t all)
{
	unsigned runs = 0;
	bool crashed = true;

	for (unsigned nth = 1; crashed; nth += fixture_stride(op == FAULT_WRITE ? 11 : 3))
		for (unsigned seed = 0; seed < 3; seed++, runs++) {
			char log[128];

			(void)snprintf(log, sizeof(log), "%s-wal", f->path);
			(void)remove(log);
			file_copy(good, f->path);
			fault_vfs_reset();
			fault_vfs_crash_at(op, nth);
			fold_until_off(f);
			crashed = fault_vfs_crashed();
			fault_vfs_power_on(seed);
			fixture_open(f);
			assert_int_equal(used(f), all);
			assert_string_equal(fixture_verify(f, 1000), "");
			assert_true(fold_all(f, 5) > 0 || !crashed || op == FAULT_DELETE ||
				    number(f, "SELECT count(*) FROM totals") > 0);
			assert_int_equal(used(f), all);
			assert_int_equal(
			    number(f, "SELECT count(*) FROM journal WHERE kind = 'alloc-end'"), 0);
			fixture_close(f);
		}
	print_message("%u crashes\n", runs);
}

static void power_lost_while_folding(void **state)
{
	struct fixture *f = *state;
	int64_t all = make_history(f);
	char good[128];

	(void)snprintf(good, sizeof(good), "%s.good", f->path);
	file_copy(f->path, good);
	crashes_at(f, good, FAULT_SYNC, all);
	crashes_at(f, good, FAULT_WRITE, all);
}

static void compaction_reports_an_earlier_failure_of_its_batch(void **state)
{
	struct fixture *f = *state;
	struct shk_error err;

	open_then(f);
	assert_false(is_compacted_at(f, THEN));
	begin_at(f, THEN);
	f->ledger->horizon_keep_s = KEEP;
	(void)shk_error_set(&f->ledger->failed, SHK_E_FULL, "the disk is full");
	assert_int_equal(shk_ledger_fold(f->ledger, KEEP, 1000, &err), SHK_E_FULL);
	assert_int_equal(shk_ledger_expire(f->ledger, KEEP, 1000, &err), SHK_E_FULL);
	shk_ledger_rollback(f->ledger);
}

/* A full disk stops the folding, not the ledger. */
static void a_full_disk(void **state)
{
	struct fixture *f = *state;
	int64_t all = make_history(f);
	struct shk_error err = {0};

	fixture_open(f);
	fault_vfs_fail(FAULT_WRITE, 1, true, SQLITE_FULL);
	assert_false(fold(f, 5, &err));
	assert_int_equal(err.status, SHK_E_FULL);
	fault_vfs_heal();
	assert_int_equal(used(f), all);
	assert_string_equal(fixture_verify(f, 1000), "");
	assert_true(fold_all(f, 5) > 3);
	assert_int_equal(used(f), all);
	assert_string_equal(fixture_verify(f, 1000), "");
}

/* --- walls ------------------------------------------------------------------------------------ */

/* With the triggers away first: what says the next start, else a verification? */
static void changed_afterwards(void **state)
{
	static const char *const changes[][2] = {
	    {"UPDATE totals SET gpu_equivalents = gpu_equivalents + 1 WHERE id = 2",
	     "the daily totals, or audit"},
	    {"DELETE FROM totals WHERE id = 1", "the daily totals, or audit"},
	    {"UPDATE audit SET actor = 'x' WHERE seq < 9", "the daily totals, or audit"},
	    {"DELETE FROM policy_revisions", "the daily totals, or audit"},
	    {"UPDATE folded SET kept = zeroblob(32)", "state hash of journal row"},
	    {"UPDATE folded SET seq = seq + 1", "state hash of journal row"},
	    {"DELETE FROM folded", "state hash of journal row"},
	    {"DELETE FROM journal WHERE seq = (SELECT min(seq) FROM journal)", "is missing"},
	};
	const struct shk_ledger_audit audit = {.actor = "a", .object = "Tenant/x"};
	struct fixture *f = *state;
	struct shk_error err;
	char good[128];

	open_then(f);
	begin_at(f, THEN);
	assert_ok(shk_ledger_audit(f->ledger, &audit, &err), &err);
	assert_ok(shk_ledger_policy(f->ledger, "h", "b", &err), &err);
	fixture_commit(f);
	checkpoint_at(f, THEN);
	fixture_close(f);
	(void)make_history(f);
	fixture_open(f);
	assert_true(fold_all(f, 1000) > 0);
	fixture_close(f);
	(void)snprintf(good, sizeof(good), "%s.good", f->path);
	file_copy(f->path, good);
	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]);
	     i += fixture_is_sampled() ? 4 : 1) {
		file_copy(good, f->path);
		raw_tamper(f->path, changes[i][0]);
		if (fixture_try_open(f, &err) != SHK_OK) {
			assert_contains(err.text, changes[i][1]);
			continue;
		}
		assert_contains(fixture_verify(f, 3), changes[i][1]);
		fixture_close(f);
	}
}

/* Folding would take away the proof. */
static void changed_before(void **state)
{
	static const char *const changes[] = {
	    "UPDATE journal SET body = replace(body, 'vision', 'audio') WHERE seq = 10",
	    "UPDATE journal SET prev = zeroblob(32) WHERE seq = 10",
	    "UPDATE journal SET hash = zeroblob(32) WHERE seq = 10",
	    "DELETE FROM journal WHERE seq = 10",
	    "UPDATE audit SET actor = 'x'",
	    "DELETE FROM audit",
	    "UPDATE policy_revisions SET body = 'x'",
	};
	const struct shk_ledger_audit audit = {.actor = "a", .object = "Tenant/x"};
	struct fixture *f = *state;
	struct shk_error err = {0};
	char good[128];

	open_then(f);
	begin_at(f, THEN);
	assert_ok(shk_ledger_audit(f->ledger, &audit, &err), &err);
	assert_ok(shk_ledger_policy(f->ledger, "h", "b", &err), &err);
	fixture_commit(f);
	checkpoint_at(f, THEN);
	fixture_close(f);
	(void)make_history(f);
	(void)snprintf(good, sizeof(good), "%s.good", f->path);
	file_copy(f->path, good);
	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]);
	     i += fixture_is_sampled() ? 4 : 1) {
		file_copy(good, f->path);
		raw_tamper(f->path, changes[i]);
		fixture_open(f);
		while (fold(f, 1, &err))
			;
		assert_int_equal(err.status, SHK_E_CONFLICT);
		assert_contains(err.text, "was modified");
		assert_string_not_equal(fixture_verify(f, 1000), "");
		fixture_close(f);
	}
}

static void only_what_a_checkpoint_covers_can_go(void **state)
{
	struct fixture *f = *state;
	char message[256];

	(void)make_history(f);
	assert_int_equal(raw_exec(f->path, "DELETE FROM journal WHERE seq = 1", message),
			 SQLITE_CONSTRAINT);
	assert_int_equal(raw_exec(f->path,
				  "INSERT INTO folded VALUES ('journal', 99999, zeroblob(32), "
				  "zeroblob(32)); DELETE FROM journal",
				  message),
			 SQLITE_CONSTRAINT);
	assert_contains(message, "append-only");
}

static void time_counts_in_the_class_that_it_was_spent_in(void **state)
{
	struct fixture *f = *state;

	open_then(f);
	add_at(f, THEN, "u1", 2, SHK_ALLOC_BOUND);
	class_at(f, THEN + 100, "u1", SHK_CLASS_BORROWED);
	assert_string_equal(fixture_verify(f, 3), "");
	class_at(f, THEN + 130, "u1", SHK_CLASS_GUARANTEED);
	end_at(f, THEN + 135, "u1");
	add_at(f, THEN + 200, "never-bound", 4, SHK_ALLOC_RESERVED);
	class_at(f, THEN + 210, "never-bound", SHK_CLASS_BORROWED);
	end_for(f, THEN + 220, "never-bound", SHK_END_VOIDED);
	checkpoint_at(f, THEN + DAY);
	assert_int_equal(fold_all(f, 1000), 1);
	assert_int_equal(number(f, "SELECT gpu_equivalents FROM totals WHERE class = 'borrowed'"),
			 2 * 30);
	assert_int_equal(number(f, "SELECT gpu_equivalents FROM totals WHERE class = 'guaranteed'"),
			 2 * 105);
	assert_string_equal(fixture_verify(f, 3), "");
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
	    TEST(ended_allocations_become_daily_totals),
	    TEST(time_counts_in_the_class_that_it_was_spent_in),
	    TEST(a_deferral_lasts_until_the_class_is_set),
	    TEST(sums_are_exact),
	    TEST(what_is_young_or_lives_stays),
	    TEST(nothing_goes_under_a_verification),
	    TEST(wrong_clocks),
	    TEST(a_clock_jump_counts_as_two_days),
	    TEST(a_longer_retention_stops_a_compaction_that_has_begun),
	    TEST(retention_goes_on_day_after_day),
	    TEST(a_row_of_another_chain_is_not_compacted),
	    TEST(a_free_pod_does_not_hide_the_lowest_rate),
	    TEST(retention_writes_one_checkpoint_a_day),
	    TEST(each_day_of_a_pod_counts_towards_a_slice),
	    TEST(a_node_pools_hours_stay_in_the_bill_but_leave_the_fair_share),
	    TEST(compaction_reports_an_earlier_failure_of_its_batch),
	    TEST(a_clock_that_went_back),
	    TEST(rows_of_a_pod_are_small),
	    TEST(changed_afterwards),
	    TEST(changed_before),
	};
	const struct CMUnitTest file_tests[] = {
	    TEST(room_and_pace),
	    TEST(power_lost_while_folding),
	    TEST(a_full_disk),
	    TEST(only_what_a_checkpoint_covers_can_go),
	};

	return RUN_TESTS(tests, file_tests);
}
