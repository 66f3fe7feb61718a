/* test_parity.c - seeded random batches give the same results on SQLite and PostgreSQL. */
#include "fixture.h"
#include "../../../src/ledger/ledger_priv.h"

#include "../../../src/ledger/transfer.h"
#include "shikiri/ledger/owners.h"
#include "shikiri/ledger/repartitions.h"
#include "shikiri/ledger/telemetry.h"

#define BATCHES 150

/* A locale sorts these differently, text columns refuse some, and bytea literals escape others. */
static const char *const names[] = {"a",        "B",        "a-b",   "ab",   "Z",
				    "\xc3\xa9", "\xff\xfe", "\\x41", "'?1\""};
static struct shk_error err;
static uint64_t dice;

static int64_t draw(int64_t n)
{
	dice = dice * UINT64_C(6364136223846793005) + 1;
	return (int64_t)(dice >> 1) / (INT64_MAX / n + 1);
}

static const char *any_name(void)
{
	return names[draw(sizeof names / sizeof names[0])];
}

static enum shk_status change(struct shk_ledger *ledger, int64_t now_s)
{
	const char *name = any_name();
	struct shk_alloc alloc = fixture_alloc(name, 1 + draw(1000), SHK_ALLOC_RESERVED);
	const struct shk_activity activity = {.tenant = name,
					      .namespace_ = "",
					      .model = "",
					      .profile = "",
					      .subject = "",
					      .span = {now_s - 60, now_s},
					      .gpu_us = INT64_MAX - draw(INT64_MAX),
					      .peak_mib = now_s % 97};

	alloc.tenant = any_name();
	alloc.node_pool = draw(2) ? "lab" : NULL;
	alloc.subtenant = draw(2) ? "vision/Mia.B" : NULL;
	alloc.is_deferred = draw(2);
	alloc.counted_s = now_s;
	alloc.waited_s = draw(3);
	alloc.held_by = "OverQuota";
	switch (draw(11)) {
	case 0:
		return shk_ledger_alloc_move(ledger, name, SHK_ALLOC_BOUND, &err);
	case 1:
		return shk_ledger_alloc_class(ledger, name, SHK_CLASS_BORROWED, ledger->now_s,
					      &err);
	case 2:
		return shk_ledger_alloc_end(ledger, name, SHK_END_DELETED, ledger->now_s, &err);
	case 3:
		return shk_ledger_cordon(ledger, name, draw(2), &err);
	case 4:
		return shk_ledger_audit(ledger, &(struct shk_ledger_audit){.reason = name}, &err);
	case 5:
		return shk_ledger_activity_add(ledger, &activity, 1, &err);
	case 6:
		return shk_ledger_expire(ledger, 2 * SHK_DAY_S, 30, &err);
	case 7:
		return shk_ledger_policy(ledger, "hash", name, &err);
	case 8:
		if (draw(2))
			return shk_ledger_owner_put(
			    ledger,
			    &(struct shk_ledger_owner){name, draw(2) ? alloc.tenant : NULL, NULL},
			    &err);
		return shk_ledger_repartition_put(
		    ledger,
		    &(struct shk_ledger_repartition){name, true, draw(2) ? alloc.tenant : NULL},
		    &err);
	default:
		return shk_ledger_alloc_add(ledger, &alloc, &alloc.seq, &err);
	}
}

static void run_batch(struct fixture *f, int64_t now_s, struct shk_buf *log)
{
	const struct shk_alloc *allocs = NULL;
	size_t n = 0;

	assert_ok(shk_ledger_begin(f->ledger, now_s, &err), &err);
	for (int64_t i = draw(20); i > 0; i--)
		shk_buf_printf(log, "%d ", change(f->ledger, now_s));
	if (draw(8) == 0)
		shk_ledger_rollback(f->ledger);
	else
		fixture_commit(f);
	assert_ok(shk_ledger_allocs(f->ledger, &f->arena, &allocs, &n, &err), &err);
	for (size_t i = 0; i < n; i++)
		shk_buf_printf(log, "%s,", allocs[i].uid);
}

/* Logs every status, the order of the allocations, and finally a digest of all tables. */
static void run(struct fixture *f, const char *path, struct shk_buf *log)
{
	const struct shk_ledger_options options = {.path = path, .now_s = NOW};
	struct shk_transfer tables = {.schema = &shk_ledger_schema};

	assert_ok(shk_ledger_open(&options, &f->ledger, &err), &err);
	for (int64_t i = 0; i < BATCHES; i++)
		run_batch(f, NOW + i * 5000, log);
	assert_true(f->ledger->head.folded.seq > 0);
	assert_string_equal(fixture_verify(f, 7), "");
	fixture_begin(f);
	tables.source = f->ledger->store;
	while (!tables.is_done)
		assert_ok(shk_transfer_step(&tables, SIZE_MAX, &err), &err);
	shk_buf_add(log, tables.digest, sizeof tables.digest);
	shk_transfer_fini(&tables);
	shk_ledger_close(f->ledger, NOW);
	f->ledger = NULL;
}

static void both_databases_agree(void **state)
{
	struct fixture *f = *state;

	for (uint64_t seed = 1; seed <= (fixture_is_sampled() ? 1 : 10); seed++) {
		struct shk_buf logs[2] = {0};
		struct shk_ledger *empty = NULL;

		(void)remove(f->path);
		assert_ok(
		    shk_ledger_open(&(struct shk_ledger_options){.path = f->path, .now_s = NOW},
				    &empty, &err),
		    &err);
		shk_ledger_close(empty, NOW);
		for (int i = 0; i < 2; i++) {
			dice = seed;
			run(f, i == 0 ? fixture_location(f) : f->path, &logs[i]);
		}
		assert_int_equal(logs[0].len, logs[1].len);
		assert_memory_equal(logs[0].data, logs[1].data, logs[0].len);
		shk_buf_fini(&logs[0]);
		shk_buf_fini(&logs[1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(both_databases_agree, fixture_setup, fixture_teardown),
	};

	return fixture_postgres() ? cmocka_run_group_tests(tests, NULL, NULL) : 64;
}
