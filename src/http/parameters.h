/* parameters.h - what /openapi.json says about the parameters of paths, queries and headers. */
#ifndef SHIKIRI_SRC_HTTP_PARAMETERS_H
#define SHIKIRI_SRC_HTTP_PARAMETERS_H

#include "operations.h"
#include "shikiri/wire/json.h"

/* Writes the operation's member "parameters". */
void shk_parameters_write(const struct shk_route *route, const struct shk_operation *operation,
			  struct shk_json *json);

#endif
