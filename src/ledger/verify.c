/* verify.c - do the file, the chain and the state hash agree?
 *
 * Between slices the ledger goes on. The chain is checked up to the row that was the last one at
 * the start. The sum over live rows is taken in the order of tables and keys; a change of a row
 * that was passed already is counted here too (_saw), one of a row ahead is met there. */
#include "verify_priv.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

void shk_ledger_verify_finding(struct shk_ledger_verify *verify, const char *fmt, ...)
{
	struct shk_ledger_report *report = &verify->report;
	size_t max = sizeof(report->findings) / sizeof(report->findings[0]);
	va_list args;

	va_start(args, fmt);
	if (report->n_findings < max)
		report->findings[report->n_findings] = shk_arena_vprintf(&report->arena, fmt, args);
	va_end(args);
	report->n_findings++;
}

void shk_ledger_verify_text(struct shk_buf *buf, const char *text)
{
	shk_buf_clear(buf);
	shk_buf_puts(buf, text);
}

/* --- life --------------------------------------------------------------------------------- */

void shk_ledger_verify_tables(struct shk_ledger_verify *verify)
{
	verify->phase = SHK_PHASE_STATE;
	verify->table = 0;
	verify->report.allocations = 0;
	memset(verify->sum, 0, sizeof(verify->sum));
	for (size_t i = 0; i < SHK_STATE_KEYS; i++)
		shk_ledger_verify_text(&verify->keys[i], "");
}

static struct shk_ledger_verify *verify_make(struct shk_ledger *ledger)
{
	struct shk_ledger_verify *verify = calloc(1, sizeof(*verify));

	if (!verify)
		abort();
	verify->ledger = ledger;
	verify->target_seq = ledger->head.seq;
	memcpy(verify->target_hash, ledger->head.hash, SHK_SHA256_SIZE);
	shk_arena_init(&verify->report.arena, 0);
	shk_arena_init(&verify->row, 0);
	shk_ledger_verify_tables(verify);
	verify->phase = SHK_PHASE_STORE;
	verify->next = ledger->verify;
	ledger->verify = verify;
	return verify;
}

/* The first row that is there follows the last one that was folded, or zeros. */
static void begin_chain(struct shk_ledger_verify *verify)
{
	verify->next_seq = verify->ledger->head.folded.seq + 1;
	verify->has_prev = true;
	memcpy(verify->prev, verify->ledger->head.folded.hash, SHK_SHA256_SIZE);
}

struct shk_ledger_verify *shk_ledger_verify_new(struct shk_ledger *ledger)
{
	struct shk_ledger_verify *verify = verify_make(ledger);

	verify->full = true;
	verify->compare = true;
	begin_chain(verify);
	return verify;
}

void shk_ledger_verify_limit(struct shk_ledger_verify *verify, uint64_t n_rows)
{
	if (verify->next_seq + n_rows > verify->target_seq)
		return;
	verify->skips_history = true;
	verify->next_seq = verify->target_seq - n_rows + 1;
	verify->has_prev = false;
}

void shk_ledger_verify_detach(struct shk_ledger_verify *verify)
{
	struct shk_ledger_verify **link = &verify->ledger->verify;

	while (*link != verify)
		link = &(*link)->next;
	*link = verify->next;
	verify->ledger = NULL;
}

void shk_ledger_verify_free(struct shk_ledger_verify *verify)
{
	if (!verify)
		return;
	if (verify->ledger)
		shk_ledger_verify_detach(verify);
	for (size_t i = 0; i < SHK_STATE_KEYS; i++) {
		shk_buf_fini(&verify->keys[i]);
		shk_buf_fini(&verify->from[i]);
	}
	shk_buf_fini(&verify->tree_key);
	shk_buf_fini(&verify->bytes);
	shk_buf_fini(&verify->text);
	shk_arena_fini(&verify->row);
	shk_arena_fini(&verify->report.arena);
	free(verify);
}

const struct shk_ledger_report *shk_ledger_verify_report(const struct shk_ledger_verify *verify)
{
	return &verify->report;
}

/* --- the store ---------------------------------------------------------------------------- */

static enum shk_status step_store(struct shk_ledger_verify *verify, struct shk_error *err)
{
	struct shk_ledger *ledger = verify->ledger;
	bool done = false;
	enum shk_status status = ledger->backend->check(ledger, verify->table++, &done, err);

	if (status != SHK_OK || done)
		verify->phase = SHK_PHASE_CHAIN;
	/* A store that takes several steps has checked only its state tables. */
	if (status == SHK_OK && done && verify->table > 1 && !verify->skips_history)
		verify->phase = SHK_PHASE_PAGES;
	if (status != SHK_E_CORRUPT)
		return status;
	shk_ledger_verify_finding(verify, "%s", err->text);
	return SHK_OK;
}

/* --- the sums ----------------------------------------------------------------------------- */

static void step_sums(struct shk_ledger_verify *verify)
{
	struct shk_ledger *ledger = verify->ledger;

	if (verify->recount)
		memcpy(ledger->head.state, verify->sum, SHK_SHA256_SIZE);
	if (memcmp(ledger->head.state, verify->sum, SHK_SHA256_SIZE) != 0) {
		/* An open looks for the rows only now that there is something to find. */
		if (!verify->compare) {
			verify->compare = true;
			shk_ledger_verify_tables(verify);
			return;
		}
		shk_ledger_verify_finding(
		    verify, "the tables don't have the state hash of journal row %llu",
		    (unsigned long long)ledger->head.seq);
	}
	if (verify->full && !verify->skips_history)
		shk_ledger_verify_compare_counts(verify);
	verify->phase = SHK_PHASE_DONE;
}

/* --- steps -------------------------------------------------------------------------------- */

static enum shk_status step(struct shk_ledger_verify *verify, size_t *budget, struct shk_error *err)
{
	switch (verify->phase) {
	case SHK_PHASE_STORE:
		*budget = 0; /* takes long enough by itself */
		return step_store(verify, err);
	case SHK_PHASE_PAGES:
		*budget = 0;
		return shk_ledger_verify_pages(verify, err);
	case SHK_PHASE_CHAIN:
		return shk_ledger_verify_chain(verify, budget, err);
	case SHK_PHASE_KEPT:
		return shk_ledger_verify_kept(verify, budget, err);
	case SHK_PHASE_COUNTS:
		return shk_ledger_verify_counts(verify, budget, err);
	case SHK_PHASE_STATE:
		return shk_ledger_verify_state(verify, budget, err);
	case SHK_PHASE_SUMS:
		step_sums(verify);
		break;
	case SHK_PHASE_DONE:
		break;
	}
	return SHK_OK;
}

enum shk_status shk_ledger_verify_step(struct shk_ledger_verify *verify, size_t max_rows,
				       bool *ret_done, struct shk_error *err)
{
	size_t budget = max_rows < SHK_SQL_MAX_ROWS ? max_rows : SHK_SQL_MAX_ROWS;
	enum shk_status status = SHK_OK;

	assert(max_rows > 0);
	if (!verify->ledger)
		return shk_error_set(err, SHK_E_UNAVAILABLE, "the ledger was closed");
	if (verify->ledger->in_batch)
		return shk_error_set(err, SHK_E_CONFLICT, "a batch is open");
	status = shk_ledger_readable(verify->ledger, err);
	while (status == SHK_OK && budget > 0 && verify->phase != SHK_PHASE_DONE)
		status = step(verify, &budget, err);
	if (status == SHK_OK)
		*ret_done = verify->phase == SHK_PHASE_DONE;
	return status;
}

enum shk_status shk_ledger_verify_start(struct shk_ledger *ledger, bool recount,
					struct shk_error *err)
{
	struct shk_ledger_verify *verify = verify_make(ledger);
	enum shk_status status = SHK_OK;

	verify->recount = recount;
	verify->compare = recount; /* no hash vouches for the rows then */
	verify->phase = SHK_PHASE_CHAIN;
	begin_chain(verify);
	if (ledger->head.checkpoint_seq > 0) {
		verify->next_seq = ledger->head.checkpoint_seq;
		verify->has_prev = false;
	}
	while (status == SHK_OK && verify->phase != SHK_PHASE_DONE) {
		size_t budget = SHK_SQL_MAX_ROWS;

		status = step(verify, &budget, err);
	}
	if (status == SHK_OK && verify->report.n_findings > 0)
		status = shk_error_set(err, SHK_E_CORRUPT, "%s", verify->report.findings[0]);
	shk_ledger_verify_free(verify);
	return status;
}
