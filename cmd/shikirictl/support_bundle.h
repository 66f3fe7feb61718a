/* support_bundle.h - the parts of support-bundle: its files, and the fields that they may hold. */
#ifndef SHIKIRICTL_SUPPORT_BUNDLE_H
#define SHIKIRICTL_SUPPORT_BUNDLE_H

#include "shikiri/wire/json.h"

#include "cli.h"

/* One row of a list of allowed fields, which ends with a zeroed row. A row applies to an object,
 * or to each object of an array. */
struct bundle_field {
	const char *keys;                  /* separated by blanks; a trailing * matches any rest */
	const struct bundle_field *fields; /* of their values; NULL: the whole values */
	const char *if_key;                /* the row applies only if this member ... */
	const char *if_value;              /* ... has this value */
};

/* bundle_fields.c */
extern const struct bundle_field bundle_pod_fields[];
extern const struct bundle_field bundle_node_fields[];
extern const struct bundle_field bundle_job_fields[];
extern const struct bundle_field bundle_device_fields[];
extern const struct bundle_field bundle_storage_fields[];
extern const struct bundle_field bundle_scheduling_fields[];
extern const struct bundle_field bundle_document_fields[];
extern const struct bundle_field bundle_deployment_fields[];
extern const struct bundle_field bundle_scheduler_fields[];

/* Writes the allowed members of object into the object that json has open. */
void bundle_copy_members(const struct shk_value *object, const struct bundle_field *fields,
			 struct shk_arena *arena, struct shk_json *json);
/* Whether a setting of shikirid is allowed, by its key or its flag without the value. */
bool bundle_allows_setting(struct shk_sv name);

/* bundle_cluster.c: writes the snapshot, and a line in missing for each part that it lacks.
 * documents: an array, or NULL; they win over custom resources of the same name. false: without
 * nodes or pods there is no snapshot. */
bool bundle_write_cluster(struct cli *cli, const struct shk_value *documents, bool reads_resources,
			  struct shk_buf *out, struct shk_buf *missing);

#endif
