#include "latency.h"

#define DECAY 4

void latency_add(struct latency *latency, int64_t took_ms, int64_t now_ms)
{
	if (took_ms >= latency_peak_ms(latency, now_ms))
		*latency = (struct latency){.peak_ms = took_ms, .at_ms = now_ms};
	latency->last_ms = took_ms;
}

int64_t latency_peak_ms(const struct latency *latency, int64_t now_ms)
{
	int64_t left_ms = latency->peak_ms - (now_ms - latency->at_ms) / DECAY;

	return left_ms > 0 ? left_ms : 0;
}
