/* object.h - reads or writes one object with a blocking request. Needs curl_global_init. */
#ifndef SHIKIRI_KUBE_OBJECT_H
#define SHIKIRI_KUBE_OBJECT_H

#include "shikiri/kube/config.h"
#include "shikiri/wire/value.h"

struct shk_kube_object_request {
	const char *path;
	const char *description; /* for errors: "ConfigMap NAMESPACE/NAME" */
	/* At most one of these bodies; none is a GET. */
	const char *merge_patch;
	const char *create; /* path is the collection */
	const char *update;
	bool deletes; /* a DELETE instead */
	const char *user_agent;
	long timeout_ms;
};

/* The caller frees the object. Fails with NOT_FOUND, PERMISSION, CONFLICT (create and update), or
 * UNAVAILABLE if a retry may succeed. */
enum shk_status shk_kube_object_send(const struct shk_kube_config *config,
				     const struct shk_kube_object_request *request,
				     struct shk_value **ret_object,
				     struct shk_error *err) SHK_MUST_CHECK;
/* The same, but appends the response to body. */
enum shk_status shk_kube_object_exchange(const struct shk_kube_config *config,
					 const struct shk_kube_object_request *request,
					 struct shk_buf *body,
					 struct shk_error *err) SHK_MUST_CHECK;

#endif
