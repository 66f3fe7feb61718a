/* test_ended_pods.c - the records of ended pods and of their waits. */
#include "fixture.h"
#include "../../../src/ledger/ledger_priv.h"

#include "shikiri/ledger/ended_pods.h"

static void begin_at(struct fixture *f, int64_t now_s)
{
	struct shk_error err;

	assert_ok(shk_ledger_begin(f->ledger, now_s, &err), &err);
}

/* A pod named train-0 that was created 60 s before NOW. */
static struct shk_alloc reserve(struct fixture *f, const char *uid, int64_t now_s)
{
	struct shk_alloc alloc = fixture_alloc(uid, 2, SHK_ALLOC_RESERVED);
	struct shk_error err;

	alloc.name = "train-0";
	alloc.workload = "Jo\"b/train";
	alloc.subtenant = "vision/lab";
	alloc.quota_class = SHK_CLASS_BORROWED;
	alloc.created_s = NOW - 60;
	alloc.since_s = alloc.counted_s = now_s;
	assert_ok(shk_ledger_alloc_add(f->ledger, &alloc, &alloc.seq, &err), &err);
	return alloc;
}

static struct shk_alloc run(struct fixture *f, const char *uid, int64_t from_s,
			    enum shk_end_reason reason)
{
	struct shk_alloc alloc;
	struct shk_error err;

	begin_at(f, from_s);
	alloc = reserve(f, uid, from_s);
	if (reason != SHK_END_VOIDED)
		assert_ok(shk_ledger_alloc_move(f->ledger, uid, SHK_ALLOC_BOUND, &err), &err);
	fixture_commit(f);
	begin_at(f, from_s + 10);
	assert_ok(shk_ledger_alloc_end(f->ledger, uid, reason, f->ledger->now_s, &err), &err);
	fixture_commit(f);
	return alloc;
}

static const struct shk_ended_pod *find(struct fixture *f, const char *namespace_)
{
	const struct shk_ended_pod *pod = NULL;
	struct shk_error err;

	assert_ok(shk_ledger_ended_pod(f->ledger, namespace_, "train-0", &f->arena, &pod, &err),
		  &err);
	return pod;
}

static void count_pod(void *context, const struct shk_ended_pod *pod)
{
	assert_string_equal(pod->name, "train-0");
	++*(size_t *)context;
}

static size_t count_since(struct fixture *f, int64_t since_s)
{
	struct shk_error err;
	size_t n = 0;

	assert_ok(shk_ledger_ended_pods_visit(f->ledger, since_s, count_pod, &n, &err), &err);
	return n;
}

static void the_last_pod_of_a_name_is_found(void **state)
{
	struct fixture *f = *state;
	const struct shk_ended_pod *pod;
	struct shk_alloc alloc;

	fixture_open(f);
	(void)run(f, "first", NOW, SHK_END_COMPLETED);
	alloc = run(f, "second", NOW + 100, SHK_END_IDLE);
	(void)run(f, "never-bound", NOW + 200, SHK_END_VOIDED);
	pod = find(f, alloc.namespace_);
	assert_non_null(pod);
	assert_string_equal(pod->workload, alloc.workload);
	assert_string_equal(pod->subtenant, alloc.subtenant);
	assert_string_equal(pod->node, alloc.node);
	assert_int_equal(pod->reason, SHK_END_IDLE);
	assert_int_equal(pod->parts, 2 * SHK_PARTS);
	assert_int_equal(pod->bound_s - pod->created_s, 160);
	assert_int_equal(pod->ended_s, NOW + 110);
	assert_true(pod->was_borrowed);
	assert_null(find(f, "other"));
	assert_int_equal(count_since(f, NOW + 10), 2);
	assert_int_equal(count_since(f, NOW + 11), 1);
	assert_int_equal(shk_ledger_pods_since_s(f->ledger), 0);
	assert_string_equal(fixture_verify(f, 3), "");
}

static void an_eviction_outlasts_a_restart(void **state)
{
	struct fixture *f = *state;
	const struct shk_alloc *allocs;
	struct shk_error err;
	size_t n;

	fixture_open(f);
	fixture_begin(f);
	(void)reserve(f, "victim", NOW);
	assert_ok(shk_ledger_alloc_ending(f->ledger, "victim", SHK_END_RECLAIMED, &err), &err);
	fixture_commit(f);
	fixture_close(f);
	fixture_open(f);
	assert_ok(shk_ledger_allocs(f->ledger, &f->arena, &allocs, &n, &err), &err);
	assert_int_equal(n, 1);
	assert_int_equal(allocs->end_reason, SHK_END_RECLAIMED);
	assert_string_equal(fixture_verify(f, 3), "");
}

struct sums {
	struct shk_hours pending;
	size_t n_named;
};

static void add_item(void *context, const struct shk_ledger_item *item)
{
	struct sums *sums = context;

	sums->n_named += item->pod && item->workload;
	if (item->account->held_by && item->compacted)
		shk_hours_join(&sums->pending, &item->compacted[SHK_ACCOUNT_PENDING]);
	else if (item->account->held_by)
		shk_hours_add(&sums->pending, item->parts[SHK_ACCOUNT_PENDING],
			      item->period.to_s - item->period.from_s);
}

static struct sums itemize(struct fixture *f)
{
	struct shk_ledger_usage *usage = shk_ledger_usage_new(
	    f->ledger, &(struct shk_period){0, 2 * NOW}, shk_ledger_seq(f->ledger));
	struct sums sums = {.n_named = 0};
	struct shk_error err;

	shk_ledger_usage_itemize(usage, add_item, &sums);
	for (bool is_done = false; !is_done;)
		assert_ok(shk_ledger_usage_step(usage, 1, &is_done, &err), &err);
	shk_ledger_usage_free(usage);
	return sums;
}

static void compaction_keeps_the_wait_and_drops_the_names(void **state)
{
	struct fixture *f = *state;
	struct shk_alloc alloc;
	struct shk_error err;

	fixture_open(f);
	(void)run(f, "pod", NOW, SHK_END_VOIDED); /* only the bind that succeeds counts */
	alloc = run(f, "pod", NOW + 40, SHK_END_FAILED);
	assert_int_equal(itemize(f).pending.units, 100);
	assert_int_equal(itemize(f).n_named, 2);
	fixture_close(f); /* writes a checkpoint */
	fixture_open(f);
	begin_at(f, NOW + 10 * SHK_DAY_S);
	assert_ok(shk_ledger_fold(f->ledger, SHK_DAY_S, 100, &err), &err);
	fixture_commit(f);
	assert_int_equal(itemize(f).pending.units, 100);
	assert_int_equal(itemize(f).n_named, 0);
	assert_null(find(f, alloc.namespace_));
	assert_string_equal(fixture_verify(f, 3), "");
}

static void an_edited_record_is_found(void **state)
{
	static const char *const changes[] = {"pod = 'a/b'",    "workload = NULL",
					      "node = 'other'", "created_s = 1",
					      "bound_s = 1",    "end_reason = 'Completed'"};
	struct fixture *f = *state;

	for (size_t i = 0; i < sizeof changes / sizeof changes[0]; i++) {
		fixture_open(f);
		(void)run(f, "pod", NOW, SHK_END_RECLAIMED);
		fixture_close(f);
		raw_tamper(f->path,
			   shk_arena_printf(&f->arena, "UPDATE uses SET %s WHERE node NOT NULL",
					    changes[i]));
		fixture_open(f);
		assert_contains(fixture_verify(f, 100), "usage records do not match");
		fixture_close(f);
		assert_int_equal(remove(f->path), 0);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(the_last_pod_of_a_name_is_found),
	    TEST(an_eviction_outlasts_a_restart),
	    TEST(compaction_keeps_the_wait_and_drops_the_names),
	};
	const struct CMUnitTest file_tests[] = {TEST(an_edited_record_is_found)};

	return RUN_TESTS(tests, file_tests);
}
