/* make_history.c - a ledger of the year before last, for a daemon that finds it too old.
 *
 *     make_history FILE PODS      each pod ran for some hours, half of them past midnight */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "shikiri/base/units.h"
#include "shikiri/ledger/ledger.h"

#define DAY        INT64_C(86400)
#define PODS_A_DAY 100
#define BATCH      100

static void check(enum shk_status status, const struct shk_error *err)
{
	if (status == SHK_OK)
		return;
	(void)fprintf(stderr, "%s\n", err->text);
	exit(1);
}

static void live_and_end(struct shk_ledger *ledger, int i, int64_t now_s)
{
	static const struct shk_amount one = {"nvidia.com/gpu", 1, SHK_POOL_SHARED};
	char uid[32];
	struct shk_alloc alloc = {
	    .uid = uid,
	    .namespace_ = i % 2 ? "red" : "blue",
	    .name = uid,
	    .tenant = i % 2 ? "red" : "blue",
	    .domain = "",
	    .node = "gone",
	    .model = "NVIDIA-H100-80GB-HBM3",
	    .profile = "",
	    .resources = {&one, 1},
	    .charge = {{SHK_PARTS / 7, SHK_PARTS, 80 * SHK_PARTS / 7, i}, {true, true, true, true}},
	    .state = SHK_ALLOC_BOUND,
	    .since_s = now_s,
	    .counted_s = now_s - i % 13 * 3600,
	};
	struct shk_error err;

	(void)snprintf(uid, sizeof uid, "old-%d", i);
	check(shk_ledger_alloc_add(ledger, &alloc, &alloc.seq, &err), &err);
	check(shk_ledger_alloc_end(ledger, uid, SHK_END_COMPLETED, now_s, &err), &err);
}

int main(int argc, char **argv)
{
	int pods = argc == 3 ? atoi(argv[2]) : 0;
	int64_t now_s = time(NULL) - 700 * DAY;
	const struct shk_ledger_options options = {.path = argv[1], .now_s = now_s};
	struct shk_ledger *ledger;
	struct shk_error err;

	if (pods <= 0)
		return 64;
	check(shk_ledger_open(&options, &ledger, &err), &err);
	for (int i = 0; i < pods; i++) {
		if (i % BATCH == 0)
			check(shk_ledger_begin(ledger, now_s += BATCH * DAY / PODS_A_DAY, &err),
			      &err);
		live_and_end(ledger, i, now_s);
		if (i % BATCH == BATCH - 1 || i == pods - 1)
			check(shk_ledger_commit(ledger, &err), &err);
	}
	while (now_s + DAY < time(NULL)) { /* daily checkpoints, so that the rows age */
		check(shk_ledger_begin(ledger, now_s += DAY, &err), &err);
		check(shk_ledger_expire(ledger, 1000 * DAY, 1, &err), &err);
		check(shk_ledger_commit(ledger, &err), &err);
	}
	shk_ledger_close(ledger, now_s);
	return 0;
}
