#include "shikiri/core/end_reason.h"

#include "shikiri/base/str.h"

static const struct {
	const char *name;
	bool is_eviction;
	const char *text;
} reasons[SHK_END_VOIDED + 1] = {
#define X(symbol, ...) [SHK_END_##symbol] = {__VA_ARGS__},
    SHK_END_REASONS(X)
#undef X
};

const char *shk_end_reason_name(enum shk_end_reason reason)
{
	return reasons[reason].name;
}

const char *shk_end_reason_text(enum shk_end_reason reason)
{
	return reasons[reason].text;
}

bool shk_end_reason_is_eviction(enum shk_end_reason reason)
{
	return reasons[reason].is_eviction;
}

enum shk_end_reason shk_end_reason_parse(const char *name)
{
	if (!name)
		return SHK_END_NONE;
	for (enum shk_end_reason reason = SHK_END_UNKNOWN; reason < SHK_END_VOIDED; reason++) {
		if (shk_str_equals(name, reasons[reason].name))
			return reason;
	}
	return SHK_END_UNKNOWN;
}
