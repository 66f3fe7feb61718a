/* test_lost_statements.c - the database becomes unavailable at each statement in turn. */
#include "fixture.h"

#include "../../../src/ledger/ledger_priv.h"
#include "shikiri/ledger/edits.h"
#include "shikiri/ledger/owners.h"
#include "shikiri/ledger/repartitions.h"
#include "shikiri/ledger/telemetry.h"

#define LATER (NOW + 2 * SHK_DAY_S)

static struct shk_error err;
static int calls_left;

static enum shk_status count_call(struct shk_error *error)
{
	return calls_left-- == 0 ? shk_error_set(error, SHK_E_UNAVAILABLE, "injected") : SHK_OK;
}

static enum shk_status start(void *stmt, const struct shk_sql_value *values, size_t n,
			     struct shk_error *error)
{
	return count_call(error) ? error->status : shk_sqlite_driver.start(stmt, values, n, error);
}

static enum shk_status next(void *stmt, bool *ret_row, struct shk_error *error)
{
	return count_call(error) ? error->status : shk_sqlite_driver.next(stmt, ret_row, error);
}

/* Makes the ledger preview rows, as it does on PostgreSQL. */
static void rewind_rows(void *stmt)
{
	assert_int_equal(sqlite3_reset(stmt), SQLITE_OK);
}

/* Calls succeed until the fault, and report it from then on. */
static void expect(enum shk_status status)
{
	assert_int_equal(status, calls_left < 0 ? SHK_E_UNAVAILABLE : SHK_OK);
}

static void write_all(struct shk_ledger *ledger)
{
	struct shk_alloc alloc = fixture_alloc("a", 1, SHK_ALLOC_BOUND);
	const struct shk_gpu_fault faults[2] = {{.kind = SHK_GPU_FAULT_XID, .subject = "GPU-0"}};
	const struct shk_gpu_health health = {.node = "n", .boot_id = "", .acknowledged = faults};
	const struct shk_activity activity = {.tenant = "",
					      .namespace_ = "",
					      .model = "",
					      .profile = "",
					      .subject = "",
					      .span = {NOW - 60, NOW}};

	alloc.counted_s = ledger->now_s - 10;
	expect(shk_ledger_alloc_add(ledger, &alloc, &alloc.seq, &err));
	expect(shk_ledger_alloc_amend(ledger, &alloc, &err));
	expect(shk_ledger_alloc_class(ledger, "a", SHK_CLASS_BORROWED, ledger->now_s, &err));
	expect(shk_ledger_alloc_end(ledger, "a", SHK_END_DELETED, ledger->now_s, &err));
	expect(shk_ledger_audit(ledger, &(struct shk_ledger_audit){.verb = "v"}, &err));
	expect(shk_ledger_health_put(ledger, &health, &err));
	expect(shk_ledger_activity_add(ledger, &activity, 1, &err));
	expect(shk_ledger_repartition_put(ledger, &(struct shk_ledger_repartition){"n", true, "{}"},
					  &err));
	expect(shk_ledger_repartition_put(ledger, &(struct shk_ledger_repartition){.node = "m"},
					  &err));
	expect(
	    shk_ledger_owner_put(ledger, &(struct shk_ledger_owner){"Tenant/t", "n", "r"}, &err));
	expect(
	    shk_ledger_owner_put(ledger, &(struct shk_ledger_owner){.document = "Tenant/u"}, &err));
	expect(shk_ledger_edit_add(ledger, &(struct shk_ledger_edit){"t", "a", 1}, &err));
}

static void see_health(void *node, const struct shk_gpu_health *health)
{
	assert_string_equal(health->node, node);
}

static void see_repartition(void *node, const struct shk_ledger_repartition *row)
{
	assert_string_equal(row->node, node);
}

static void see_owner(void *crd_uid, const struct shk_ledger_owner *row)
{
	assert_string_equal(row->crd_uid, crd_uid);
}

static enum shk_status see_audit(void *fixture, const struct shk_ledger_audit_head *head,
				 bool *ret_is_done, struct shk_error *ret_err)
{
	struct fixture *f = fixture;
	const char *before;

	*ret_is_done = false;
	return shk_ledger_audit_before(f->ledger, head->seq, &f->arena, &before, ret_err);
}

static void read_records(struct fixture *f)
{
	const struct shk_ledger_slice slice = {.max = 2};
	const struct shk_ledger_audit_row *audits;
	struct shk_ledger_room room;
	const char *policy[2];
	char node[] = "n";
	bool is_known;
	int64_t wait_s;
	size_t n;

	expect(shk_ledger_audits(f->ledger, slice, &f->arena, &audits, &n, &err));
	expect(shk_ledger_audit_visit(f->ledger, see_audit, f, &err));
	expect(shk_ledger_edit_wait(f->ledger, &(struct shk_ledger_edit){"t", "a", 1}, 1, NOW,
				    &wait_s, &err));
	expect(shk_ledger_audit_reason(f->ledger, "v", "", &f->arena, &policy[0], &err));
	expect(shk_ledger_audited(f->ledger, &(struct shk_ledger_audit){0}, 0, &is_known, &err));
	expect(shk_ledger_policy_last(f->ledger, &f->arena, &policy[0], &policy[1], &err));
	expect(shk_ledger_policy_at(f->ledger, INT64_MAX, &f->arena,
				    &(struct shk_ledger_revision){0}, &err));
	expect(shk_ledger_health_each(f->ledger, see_health, node, &err));
	expect(shk_ledger_repartitions(f->ledger, see_repartition, node, &err));
	expect(shk_ledger_owners(f->ledger, see_owner, node, &err));
	expect(shk_ledger_room(f->ledger, LATER, &room, &err));
	expect(shk_ledger_ping(f->ledger, &err));
}

static void read_in_slices(struct shk_ledger *ledger)
{
	struct shk_ledger_usage *usage =
	    shk_ledger_usage_new(ledger, &(struct shk_period){0, LATER}, INT64_MAX);
	struct shk_ledger_verify *verify = shk_ledger_verify_new(ledger);
	bool done = false;

	expect(shk_ledger_activity_step(ledger, &(struct shk_activity_scan){0}, 10, &err));
	expect(shk_ledger_usage_step(usage, SIZE_MAX, &done, &err));
	for (done = false; !done && calls_left >= 0;)
		expect(shk_ledger_verify_step(verify, 1000, &done, &err));
	assert_int_equal(shk_ledger_verify_report(verify)->n_findings, 0);
	shk_ledger_verify_free(verify);
	shk_ledger_usage_free(usage);
}

/* false once the work takes fewer calls. */
static bool fail_call(struct fixture *f, int nth)
{
	const struct shk_ledger_options options = {.path = ":memory:", .now_s = NOW};
	static struct shk_driver faulty;
	uint64_t seq;

	faulty = shk_sqlite_driver;
	faulty.start = start;
	faulty.next = next;
	faulty.rewind = rewind_rows;
	calls_left = nth;
	expect(shk_ledger_open(&options, &f->ledger, &err));
	fixture_begin(f);
	write_all(f->ledger);
	expect(shk_ledger_journal_add(f->ledger, "checkpoint", "", "", &err));
	fixture_commit(f);
	seq = shk_ledger_seq(f->ledger);
	for (size_t i = 0; i < SHK_SQL_COUNT; i++)
		f->ledger->stmts[i].driver = &faulty;
	expect(shk_ledger_begin(f->ledger, LATER, &err));
	write_all(f->ledger);
	expect(shk_ledger_expire(f->ledger, SHK_DAY_S, 100, &err));
	expect(shk_ledger_commit(f->ledger, &err));
	assert_int_equal(shk_ledger_seq(f->ledger) == seq, calls_left < 0);
	assert_int_equal(f->ledger->head.folded.seq == 0, calls_left < 0);
	read_records(f);
	read_in_slices(f->ledger);
	fixture_close(f);
	return calls_left < 0;
}

static void no_failure_is_swallowed(void **state)
{
	int nth = 0;

	while (fail_call(*state, nth))
		nth++;
	assert_true(nth > 100);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(no_failure_is_swallowed, fixture_setup,
					    fixture_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
