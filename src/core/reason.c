#include "shikiri/core/reason.h"

#include <stdio.h>
#include <string.h>

#include "shikiri/base/str.h"
#include "shikiri/core/resource.h"

static const struct shk_reason_row rows[SHK_REASON_COUNT] = {
    [SHK_UNDECIDED] = {.code = "Undecided",
		       .outcome = SHK_OUTCOME_NO_FIT,
		       .sentence = "no verdict was reached"},
    [SHK_FITS] = {.code = "",
		  .outcome = SHK_OUTCOME_FITS,
		  .stage = SHK_AT_END,
		  .cure = SHK_CURE_CURABLE,
		  .sentence = ""},
#define X(symbol, code, class, outcome, stage, step, cure, subject, sentence)                      \
	[SHK_REASON_##symbol] = {code,           SHK_##class, SHK_OUTCOME_##outcome,               \
				 SHK_AT_##stage, step,        SHK_CURE_##cure,                     \
				 subject,        sentence},
    SHK_REASONS(X)
#undef X
};

static const char *const outcome_names[] = {
    [SHK_OUTCOME_NONE] = "",
    [SHK_OUTCOME_FITS] = "Fits",
    [SHK_OUTCOME_FITS_BY_BORROWING] = "FitsByBorrowing",
    [SHK_OUTCOME_FITS_WITH_PREEMPTION] = "FitsWithPreemption",
    [SHK_OUTCOME_QUOTA_EXCEEDED] = "QuotaExceeded",
    [SHK_OUTCOME_NO_FIT] = "NoFit",
    [SHK_OUTCOME_REJECTED] = "Rejected",
    [SHK_OUTCOME_INVALID] = "Invalid",
};

const char *shk_outcome_name(enum shk_outcome outcome)
{
	return outcome_names[outcome];
}

const struct shk_reason_row *shk_reason_row(enum shk_reason reason)
{
	return reason < SHK_REASON_COUNT ? &rows[reason] : &rows[SHK_UNDECIDED];
}

int shk_reason_order(enum shk_reason reason)
{
	const struct shk_reason_row *row = shk_reason_row(reason);

	return (int)row->stage * 256 + row->step;
}

enum shk_reason shk_reasons_take_first(uint64_t *reasons)
{
	enum shk_reason first = SHK_FITS;

	for (enum shk_reason reason = SHK_UNDECIDED + 1; reason < SHK_FITS; reason++) {
		if (*reasons >> reason & 1 && shk_reason_order(reason) < shk_reason_order(first))
			first = reason;
	}
	*reasons &= ~(UINT64_C(1) << first);
	return first;
}

bool shk_reason_is_curable(enum shk_reason reason)
{
	return shk_reason_row(reason)->cure == SHK_CURE_CURABLE;
}

bool shk_reason_invites_preemption(enum shk_reason reason)
{
	return reason == SHK_REASON_QUOTA_CEILING || reason == SHK_REASON_SUBTENANT_CEILING ||
	       reason == SHK_REASON_QUOTA_BORROW_UNAVAILABLE ||
	       reason == SHK_REASON_KEPT_FOR_OTHERS || reason == SHK_REASON_TRUST_BOUNDARY;
}

enum shk_reason shk_reason_find(const char *code)
{
	for (enum shk_reason reason = SHK_UNDECIDED + 1; reason < SHK_FITS; reason++) {
		if (strcmp(rows[reason].code, code) == 0)
			return reason;
	}
	return SHK_UNDECIDED;
}

/* Returns the length that the text would have without the buffer's end. */
static size_t put_text(const struct shk_reason_row *row, const char *subject, char *buf)
{
	int len = snprintf(buf, SHK_REASON_TEXT_SIZE, "%s: %s%s%s", row->code, row->sentence,
			   subject ? " " : "", subject ? subject : "");

	return len > 0 ? (size_t)len : 0;
}

const char *shk_reason_text(enum shk_reason reason, const char *subject,
			    char buf[SHK_REASON_TEXT_SIZE])
{
	const struct shk_reason_row *row = shk_reason_row(reason);
	const char *shown = row->has_subject ? subject : NULL;

	/* A node that bind has refused keeps only the reason. */
	if (!shown && shk_str_ends(row->sentence, " for"))
		shown = "these GPUs";
	if (put_text(row, shown, buf) >= SHK_REASON_TEXT_SIZE && shown &&
	    shk_str_starts(shown, SHK_RESOURCE_PREFIX))
		(void)put_text(row, shown + strlen(SHK_RESOURCE_PREFIX), buf);
	for (char *at = buf; *at; at++) {
		/* Old schedulers print the text as a format string; a name may hold anything. */
		if (*at == '%' || (unsigned char)*at < ' ' || *at == '\x7f')
			*at = '?';
	}
	return buf;
}
