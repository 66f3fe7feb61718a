/* report_parts.h - the fields that reports and dry runs have in common. Private to wire. */
#ifndef SHIKIRI_WIRE_REPORT_PARTS_H
#define SHIKIRI_WIRE_REPORT_PARTS_H

#include "shikiri/core/node.h"
#include "shikiri/core/quota.h"
#include "shikiri/core/reason.h"
#include "shikiri/wire/json.h"

const char *or_empty(const char *text);
/* "" for SHK_FITS. */
const char *reason_code(enum shk_reason reason);
void put_vector(const struct shk_vector *vector, struct shk_json *json, const char *key);
/* Units that could not be weighed are left out. */
void put_charge(const struct shk_charge *charge, struct shk_json *json, const char *key);
/* "guaranteed" and "ceiling". */
void put_limit_sides(const struct shk_limit *limit, struct shk_json *json);
/* Writes "problems": why pods cannot get the node's GPUs, or may fail on them. */
void put_node_problems(const struct shk_node *node, struct shk_json *json);

#endif
