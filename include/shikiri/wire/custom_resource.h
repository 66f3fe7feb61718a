/* custom_resource.h - a document as a Kubernetes custom resource, and its status. */
#ifndef SHIKIRI_WIRE_CUSTOM_RESOURCE_H
#define SHIKIRI_WIRE_CUSTOM_RESOURCE_H

#include <stdint.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/base/str.h"

#define SHK_REASON_ANNOTATION "shikiri.dev/reason"

/* The reasons of the condition Ready. Only the first goes with the status True. */
#define SHK_READY_APPLIED         "Applied"
#define SHK_READY_INVALID         "Invalid"
#define SHK_READY_REASON_REQUIRED "ReasonRequired"
#define SHK_READY_CONFLICT        "Conflict"
#define SHK_READY_OWNED_BY_FILE   "OwnedByFile"

/* Any text may be NULL. */
struct shk_custom_status {
	int64_t generation;
	const char *reason;
	const char *message;
	const char *since;   /* lastTransitionTime */
	const char *warning; /* the message of the condition Warning, which is absent without one */
	const char *warned_since;
	/* Of a tenant, in GPU-equivalents. pending_pods counts only if used is set. */
	const char *guaranteed;
	const char *ceiling;
	const char *used;
	const char *borrowed;
	int64_t pending_pods;
	const char *quota; /* in all its units, as one line */
};

struct shk_custom_resource {
	const char *name;
	const char *uid;
	const char *resource_version;
	const char *created; /* creationTimestamp; "" if it has none */
	int64_t generation;
	const char *manager;   /* the field manager that last set a field of spec, or NULL */
	const char *reason;    /* the annotation, or NULL */
	const char *canonical; /* of its document; unusable if there is a fault */
	const char *fault;
	struct shk_custom_status status;
};

/* Fails only if the object cannot be identified. An invalid document is a fault. */
enum shk_status shk_custom_resource_decode(struct shk_sv text, struct shk_arena *arena,
					   struct shk_custom_resource *ret_resource,
					   struct shk_error *err) SHK_MUST_CHECK;
struct shk_custom_resource shk_custom_resource_copy(const struct shk_custom_resource *from,
						    struct shk_arena *arena);

/* The merge patch that gives the resource with this uid the status, in arena. */
const char *shk_custom_status_patch(const struct shk_custom_status *status, const char *uid,
				    struct shk_arena *arena);

#endif
