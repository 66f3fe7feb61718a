#include "shikiri/pending/limiter.h"

void shk_limiter_add(struct shk_limiter *limiter, int64_t n_evicted, int64_t now_ms)
{
	int64_t now_s = now_ms / 1000;
	int64_t at = now_s % SHK_LIMITER_SECONDS;

	if (limiter->seconds[at].at_s != now_s)
		limiter->seconds[at].n = 0;
	limiter->seconds[at].at_s = now_s;
	limiter->seconds[at].n += n_evicted;
}

bool shk_limiter_allows(const struct shk_limiter *limiter, int64_t per_minute, int64_t n_started,
			int64_t now_ms)
{
	int64_t n = n_started;

	for (int i = 0; i < SHK_LIMITER_SECONDS; i++) {
		if (now_ms / 1000 - limiter->seconds[i].at_s < SHK_LIMITER_SECONDS)
			n += limiter->seconds[i].n;
	}
	return n < per_minute;
}
