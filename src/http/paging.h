/* paging.h - limit and continue of lists that are sorted by a name. */
#ifndef SHIKIRI_SRC_HTTP_PAGING_H
#define SHIKIRI_SRC_HTTP_PAGING_H

#include "exchange.h"
#include "shikiri/wire/json.h"
#include "shikiri/wire/selector.h"

struct shk_page {
	size_t room;                /* items that may still be written */
	const struct shk_buf *body; /* of the reply; a page also ends when that is large */
	const char *after; /* names up to this one were in earlier pages; NULL: none were */
	const char *last;  /* written last */
	bool has_more;
	const char **about; /* nodes that the list is limited to; NULL: it isn't */
	size_t n_about;
	struct shk_selector selector; /* without requirements: everything */
};

/* Reads ?limit=, ?continue= and ?labelSelector=. false: the reply is a problem. */
bool shk_page_begin(struct shk_exchange *x, struct shk_page *ret_page);
bool shk_page_selects(const struct shk_page *page, const struct shk_labels *labels);
/* Is the item of that name part of the page? Asked once for each item, in order, after the
 * earlier ones were written. */
bool shk_page_takes(struct shk_page *page, const char *name);
/* {"items":[ and ],"metadata":{"continue":""}} around the items. */
void shk_page_open(struct shk_exchange *x, struct shk_json *json);
void shk_page_close(struct shk_exchange *x, const struct shk_page *page, struct shk_json *json);

#endif
