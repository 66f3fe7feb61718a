/* unread.h - refuses a body or a condition that the route of a write would ignore. */
#ifndef SHIKIRI_SRC_HTTP_UNREAD_H
#define SHIKIRI_SRC_HTTP_UNREAD_H

#include "exchange.h"

/* Call this with the whole body, before the handler. If it returns false, the reply is a problem.
 */
bool shk_unread_check(struct shk_exchange *x);

#endif
