/* latency.h - how long the API server has lately taken to answer a request. Pure. */
#ifndef SHIKIRI_SRC_KUBE_LATENCY_H
#define SHIKIRI_SRC_KUBE_LATENCY_H

#include <stdint.h>

#define LATENCY_FACTOR 4 /* so many times as long is waited for something that follows */

/* Zeroed at first. */
struct latency {
	int64_t peak_ms;
	int64_t at_ms;
	int64_t last_ms; /* what the latest request took */
};

void latency_add(struct latency *latency, int64_t took_ms, int64_t now_ms);
/* The slowest recent answer. It counts for a second less every four seconds. */
int64_t latency_peak_ms(const struct latency *latency, int64_t now_ms);

#endif
