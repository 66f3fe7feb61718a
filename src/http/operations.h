/* operations.h - what /openapi.json says about a route, beyond the table of routes. */
#ifndef SHIKIRI_SRC_HTTP_OPERATIONS_H
#define SHIKIRI_SRC_HTTP_OPERATIONS_H

#include "router.h"

/* The description lists the operations in this order. */
enum shk_tag {
	SHK_TAG_TENANTS,
	SHK_TAG_QUOTAS,
	SHK_TAG_DRY_RUNS,
	SHK_TAG_USAGE,
	SHK_TAG_WORKLOADS,
	SHK_TAG_NODES,
	SHK_TAG_POLICY,
	SHK_TAG_ADMINISTRATION,
	SHK_TAG_HEALTH,
	SHK_TAG_DASHBOARD,
	SHK_TAG_SIMULATION,
	SHK_TAG_COUNT,
};

struct shk_tag_text {
	const char *name;
	const char *description;
};

extern const struct shk_tag_text shk_tags[SHK_TAG_COUNT];

/* Generated clients take their names from the id and the tag, so neither may change. */
struct shk_operation {
	shk_handler handler;
	const char *pattern; /* If set, the row is for only this route of the handler. */
	enum shk_tag tag;
	const char *id;
	const char *summary;

	const char *headers;  /* The names are separated by '|'. */
	const char *required; /* This query parameter or header must be sent. */
	const char *body;     /* It says what to send, if the route takes a body. */
	const char *example;  /* It is a body in JSON, or NULL. */
	bool is_body_optional;

	unsigned statuses[2]; /* Any other status comes with problem details. */
	const char *media_types[2];
	/* It names the response in schemas.json, or one item if the route is paged. */
	const char *schema;
	bool has_etag;
};

/* Returns NULL for a route that has no row, such as an extender verb. */
const struct shk_operation *shk_operation_find(const struct shk_route *route,
					       struct shk_arena *arena);

#endif
