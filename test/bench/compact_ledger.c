/* compact_ledger.c - compacts a closed ledger's whole journal, as if its retention had passed. */
#include <stdio.h>

#include "shikiri/base/clock.h"
#include "shikiri/ledger/ledger.h"

static enum shk_status compact(struct shk_ledger *ledger, int64_t now_s, struct shk_error *err)
{
	uint64_t seq = 0;

	while (seq != shk_ledger_seq(ledger)) {
		seq = shk_ledger_seq(ledger);
		if (shk_ledger_begin(ledger, now_s, err) || shk_ledger_fold(ledger, 0, 1000, err) ||
		    shk_ledger_commit(ledger, err))
			return err->status;
	}
	return SHK_OK;
}

int main(int argc, char **argv)
{
	const struct shk_ledger_options options = {.path = argv[argc - 1],
						   .now_s = shk_clock_wall_s() + 1};
	struct shk_ledger *ledger = NULL;
	struct shk_error err;
	enum shk_status status;

	if (argc != 2) {
		(void)fputs("usage: compact_ledger LEDGER\n", stderr);
		return 64;
	}
	status = shk_ledger_open(&options, &ledger, &err);
	if (!status) {
		status = compact(ledger, options.now_s, &err);
		shk_ledger_close(ledger, options.now_s);
	}
	if (status)
		(void)fprintf(stderr, "%s\n", err.text);
	return status != SHK_OK;
}
