/* copy.h - copies a ledger that no daemon holds, between SQLite files and PostgreSQL databases. */
#ifndef SHIKIRI_LEDGER_COPY_H
#define SHIKIRI_LEDGER_COPY_H

#include <stdint.h>

#include "shikiri/base/error.h"

enum shk_copy_step { SHK_COPY_VERIFY = 1, SHK_COPY_WRITE, SHK_COPY_COMPARE };

struct shk_ledger_copy {
	const char *source; /* a path or a URI */
	const char *target;
	int64_t now_s;
	bool (*is_cancelled)(void); /* optional; called between slices */
	/* Optional; called after each slice, with the rows that the step has read so far. VERIFY
	 * counts only the journal. */
	void (*on_progress)(enum shk_copy_step step, uint64_t rows);
};

/* Verifies the source, copies it in the current schema, and compares the copy with it. The source
 * never changes, and the target appears whole or not at all. ret_rows counts the journal.
 * BUSY: the source is in use. CONFLICT: the target is not empty. */
enum shk_status shk_ledger_copy(const struct shk_ledger_copy *request, uint64_t *ret_rows,
				struct shk_error *err) SHK_MUST_CHECK;

#endif
