/* limits.h - so many a second of each, with a burst before that.
 *
 * Of everybody only his debt is kept: when it would be paid off. Who has none is forgotten. */
#ifndef SHIKIRI_SRC_HTTP_LIMITS_H
#define SHIKIRI_SRC_HTTP_LIMITS_H

#include <stdint.h>

struct shk_limits; /* opaque; any thread */

struct shk_rate {
	int64_t each_ms; /* what one costs */
	int64_t burst;
};

struct shk_limits *shk_limits_new(void);
void shk_limits_free(struct shk_limits *limits); /* accepts NULL */

/* Whether one more is allowed; _take counts it. who: "what kind", "which one". */
bool shk_limits_allow(struct shk_limits *limits, const struct shk_rate *rate,
		      const char *const who[2], int64_t now_ms);
bool shk_limits_take(struct shk_limits *limits, const struct shk_rate *rate,
		     const char *const who[2], int64_t now_ms);
/* Adds to his debt what is known only afterwards, however much he owes by then. */
void shk_limits_charge(struct shk_limits *limits, const char *const who[2], int64_t cost_ms,
		       int64_t now_ms);

#endif
