/* scraper.h - scrapes many exporters concurrently, each on its own schedule. One thread at a time.
 *
 * It sends no credentials, uses no proxy and follows no redirect. */
#ifndef SHIKIRI_TELEMETRY_SCRAPER_H
#define SHIKIRI_TELEMETRY_SCRAPER_H

#include "shikiri/wire/dcgm.h"

/* Two thirds of the interval, and at least the 10 s that the GPU Operator gives Prometheus. */
static inline int64_t shk_scrape_timeout_ms(int64_t interval_ms)
{
	return interval_ms > 15000 ? interval_ms * 2 / 3 : 10000;
}

struct shk_scraper; /* opaque */

/* reading is valid only if error is NULL. All are borrowed for the call. */
typedef void shk_scrape_handler(void *context, const char *node, const struct shk_dcgm *reading,
				const char *error);

struct shk_scraper *shk_scraper_new(int64_t interval_ms);
void shk_scraper_free(struct shk_scraper *scraper); /* accepts NULL */
/* Replaces the targets with copies. Known nodes keep their schedule. A NULL URL is skipped. */
void shk_scraper_retarget(struct shk_scraper *scraper, const char *const *nodes,
			  const char *const *urls, size_t n);
/* Starts the scrapes that are due, and handles results for for_ms. */
void shk_scraper_run(struct shk_scraper *scraper, int for_ms, shk_scrape_handler *handle,
		     void *context);

#endif
