#include "shikiri/telemetry/scraper.h"

#include <stdlib.h>

#include <curl/curl.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/map.h"

#define MAX_BYTES      ((size_t)8 << 20)
#define MAX_TRANSFERS  ((size_t)256)
#define MAX_RETRIES    (MAX_TRANSFERS / 4) /* failing exporters leave room for the others */
#define MAX_STAGGER_MS 30

struct target {
	const char *node;
	const char *url;
	int64_t due_ms;
	bool is_busy;
	bool has_failed;
};

struct transfer {
	CURL *easy;
	const char *node; /* in the reading's arena */
	struct shk_dcgm reading;
	size_t bytes;
	bool is_retry;
};

struct shk_scraper {
	int64_t interval_ms;
	CURLM *multi;
	struct shk_arena arena; /* targets and index */
	struct shk_map index;
	struct target *targets;
	size_t n;
	size_t next[2]; /* where the search for due targets resumes: working ones, failing ones */
	struct transfer *transfers[MAX_TRANSFERS];
	size_t n_transfers;
	size_t n_retries;
};

/* These calls fail only without memory. */
static void must(bool succeeded)
{
	if (!succeeded)
		abort();
}

struct shk_scraper *shk_scraper_new(int64_t interval_ms)
{
	struct shk_scraper *scraper = calloc(1, sizeof *scraper);

	if (!scraper || curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK)
		abort();
	scraper->interval_ms = interval_ms;
	scraper->multi = curl_multi_init();
	must(scraper->multi != NULL);
	return scraper;
}

static void end_transfer(struct shk_scraper *scraper, size_t at)
{
	struct transfer *transfer = scraper->transfers[at];

	scraper->transfers[at] = scraper->transfers[--scraper->n_transfers];
	scraper->n_retries -= transfer->is_retry;
	must(curl_multi_remove_handle(scraper->multi, transfer->easy) == CURLM_OK);
	curl_easy_cleanup(transfer->easy);
	shk_dcgm_fini(&transfer->reading);
	free(transfer);
}

void shk_scraper_free(struct shk_scraper *scraper)
{
	if (!scraper)
		return;
	while (scraper->n_transfers > 0)
		end_transfer(scraper, scraper->n_transfers - 1);
	must(curl_multi_cleanup(scraper->multi) == CURLM_OK);
	curl_global_cleanup();
	shk_arena_fini(&scraper->arena);
	free(scraper);
}

void shk_scraper_retarget(struct shk_scraper *scraper, const char *const *nodes,
			  const char *const *urls, size_t n)
{
	struct shk_arena old_arena = scraper->arena;
	const struct shk_map old_index = scraper->index;
	const struct target *old = scraper->targets;
	int64_t stagger_ms = scraper->interval_ms / ((int64_t)n + 1);
	int64_t due_ms = shk_clock_boot_ms();

	shk_arena_init(&scraper->arena, 0);
	shk_map_init(&scraper->index, &scraper->arena, n);
	scraper->targets = SHK_NEW_ARRAY(&scraper->arena, n, struct target);
	scraper->n = 0;
	for (size_t i = 0; i < n; i++) {
		struct target target = {.due_ms = due_ms};
		uint32_t at;

		if (!urls[i])
			continue;
		if (shk_map_find(&old_index, nodes[i], &at))
			target = old[at];
		else
			due_ms += stagger_ms < MAX_STAGGER_MS ? stagger_ms : MAX_STAGGER_MS;
		target.node = shk_arena_strdup(&scraper->arena, nodes[i]);
		target.url = shk_arena_strdup(&scraper->arena, urls[i]);
		(void)shk_map_add(&scraper->index, target.node, (uint32_t)scraper->n);
		scraper->targets[scraper->n++] = target;
	}
	shk_arena_fini(&old_arena);
}

/* NOLINTNEXTLINE(readability-non-const-parameter): libcurl's signature */
static size_t receive(char *data, size_t size, size_t n, void *context)
{
	struct transfer *transfer = context;

	transfer->bytes += size * n;
	shk_dcgm_feed(&transfer->reading, (struct shk_sv){data, size * n});
	return transfer->bytes > MAX_BYTES || transfer->reading.is_truncated ? 0 : size * n;
}

static void configure(struct transfer *transfer, const char *url, long timeout_ms)
{
	static const struct {
		CURLoption option;
		long value;
	} numbers[] = {
	    {CURLOPT_NOSIGNAL, 1},
	    {CURLOPT_FOLLOWLOCATION, 0},
	    {CURLOPT_NETRC, CURL_NETRC_IGNORED},
	    {CURLOPT_FORBID_REUSE, 1}, /* one socket per node would exhaust the descriptors */
	};

	for (size_t i = 0; i < sizeof numbers / sizeof numbers[0]; i++)
		must(!curl_easy_setopt(transfer->easy, numbers[i].option, numbers[i].value));
	must(!curl_easy_setopt(transfer->easy, CURLOPT_TIMEOUT_MS, timeout_ms));
	must(!curl_easy_setopt(transfer->easy, CURLOPT_URL, url));
	must(!curl_easy_setopt(transfer->easy, CURLOPT_PROXY, ""));
	must(!curl_easy_setopt(transfer->easy, CURLOPT_WRITEFUNCTION, receive));
	must(!curl_easy_setopt(transfer->easy, CURLOPT_WRITEDATA, transfer));
}

static void start_transfer(struct shk_scraper *scraper, struct target *target, int64_t now_ms)
{
	struct transfer *transfer = calloc(1, sizeof *transfer);

	if (!transfer)
		abort();
	transfer->easy = curl_easy_init();
	transfer->node = shk_arena_strdup(&transfer->reading.arena, target->node);
	transfer->is_retry = target->has_failed;
	configure(transfer, target->url, (long)shk_scrape_timeout_ms(scraper->interval_ms));
	must(curl_multi_add_handle(scraper->multi, transfer->easy) == CURLM_OK);
	scraper->transfers[scraper->n_transfers++] = transfer;
	scraper->n_retries += transfer->is_retry;
	target->is_busy = true;
	target->due_ms +=
	    ((now_ms - target->due_ms) / scraper->interval_ms + 1) * scraper->interval_ms;
}

static void start_due(struct shk_scraper *scraper, bool is_retry)
{
	int64_t now_ms = shk_clock_boot_ms();
	size_t *next = &scraper->next[is_retry];

	for (size_t i = 0; i < scraper->n; i++) {
		if (scraper->n_transfers == MAX_TRANSFERS ||
		    (is_retry && scraper->n_retries == MAX_RETRIES))
			return;
		*next = *next + 1 < scraper->n ? *next + 1 : 0;
		struct target *target = &scraper->targets[*next];

		if (target->due_ms <= now_ms && !target->is_busy && target->has_failed == is_retry)
			start_transfer(scraper, target, now_ms);
	}
}

static const char *failure(struct transfer *transfer, CURLcode code)
{
	long status = 0;

	if (code == CURLE_WRITE_ERROR || transfer->reading.is_truncated)
		return "the response is too large";
	if (code != CURLE_OK)
		return curl_easy_strerror(code);
	if (curl_easy_getinfo(transfer->easy, CURLINFO_RESPONSE_CODE, &status) || status != 200)
		return shk_arena_printf(&transfer->reading.arena, "HTTP status %ld", status);
	return transfer->reading.n == 0 ? "the response has no DCGM metrics" : NULL;
}

static void finish(struct shk_scraper *scraper, const CURLMsg *message, shk_scrape_handler *handle,
		   void *context)
{
	size_t at = 0;
	uint32_t index;

	while (scraper->transfers[at]->easy != message->easy_handle)
		at++;
	struct transfer *transfer = scraper->transfers[at];

	if (shk_map_find(&scraper->index, transfer->node, &index)) {
		shk_dcgm_end(&transfer->reading);
		const char *error = failure(transfer, message->data.result);

		scraper->targets[index].is_busy = false;
		scraper->targets[index].has_failed = error != NULL;
		handle(context, transfer->node, &transfer->reading, error);
	}
	end_transfer(scraper, at);
}

void shk_scraper_run(struct shk_scraper *scraper, int for_ms, shk_scrape_handler *handle,
		     void *context)
{
	int64_t until_ms = shk_clock_boot_ms() + for_ms;
	int unused;

	start_due(scraper, false);
	start_due(scraper, true);
	for (int64_t left_ms = for_ms; left_ms > 0; left_ms = until_ms - shk_clock_boot_ms()) {
		/* After a failure of either call, the transfers time out. */
		(void)curl_multi_poll(scraper->multi, NULL, 0, (int)left_ms, NULL);
		(void)curl_multi_perform(scraper->multi, &unused);
		for (const CURLMsg *message = curl_multi_info_read(scraper->multi, &unused);
		     message; message = curl_multi_info_read(scraper->multi, &unused))
			finish(scraper, message, handle, context);
	}
}
