/* events.h - what changed, as server-sent events. Pure.
 *
 * They name topics and no objects: nobody learns of other tenants by them. */
#ifndef SHIKIRI_SRC_HTTP_EVENTS_H
#define SHIKIRI_SRC_HTTP_EVENTS_H

#include "shikiri/base/news.h"
#include "shikiri/base/str.h"

/* An event about those topics; without any: none. */
void shk_event_write(const struct shk_latest *latest, unsigned topics, struct shk_buf *out);
/* The id of an event, or any other number. */
bool shk_event_read_id(const char *text, uint64_t *ret_id);

#endif
