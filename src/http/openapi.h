/* openapi.h - the admin API as OpenAPI 3.1, written from the table of routes. */
#ifndef SHIKIRI_SRC_HTTP_OPENAPI_H
#define SHIKIRI_SRC_HTTP_OPENAPI_H

#include "shikiri/base/str.h"

/* schemas.json: an object of what routes answer, by the names that they have in the table. */
extern const char shk_schemas[];

/* has_snapshot: with the routes that change an emulated cluster. */
void shk_openapi_write(bool has_snapshot, struct shk_buf *out);

#endif
