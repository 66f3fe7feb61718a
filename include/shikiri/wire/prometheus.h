/* prometheus.h - reads Prometheus' text format.
 *
 * A metric that isn't there is told apart from one that is 0: what isn't known is never fine. */
#ifndef SHIKIRI_WIRE_PROMETHEUS_H
#define SHIKIRI_WIRE_PROMETHEUS_H

#include <stddef.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/str.h"

struct shk_sample {
	struct shk_sv name;
	struct shk_sv labels; /* between the braces */
	double value;
};

struct shk_scrape {
	const struct shk_sample *samples;
	size_t n_samples;
	const struct shk_sv *names; /* of every metric that has a TYPE */
	size_t n_names;
};

/* One line without its newline. After false, sample has the parts that could be read. */
bool shk_sample_read(struct shk_sv line, struct shk_sample *sample);
/* Takes the first label off labels. false at the end. */
bool shk_sample_next_label(struct shk_sv *labels, struct shk_sv *ret_key, struct shk_sv *ret_value);

/* Lines that are no samples are passed over. What is kept points into text. */
void shk_scrape_read(struct shk_arena *arena, struct shk_sv text, struct shk_scrape *ret_scrape);

/* Whether the daemon has this metric, if only without samples. */
bool shk_scrape_has(const struct shk_scrape *scrape, const char *name);
/* A label's value as it is written, escapes included; an empty one without data when absent. */
struct shk_sv shk_sample_label(const struct shk_sample *sample, const char *key);
/* The next sample of a metric from *at on, which moves behind it; NULL at the end. */
const struct shk_sample *shk_scrape_next(const struct shk_scrape *scrape, const char *name,
					 size_t *at);

#endif
