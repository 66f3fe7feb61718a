/* watch.h - what an API server answers to a list, a watch and a request, read as it comes in.
 *
 * A list of 40,000 pods is one body of up to 300 MB, and a watch is one that never ends; neither
 * is ever held in memory. All readers take bytes split anywhere and give the same for every split.
 *
 * Tenants write most of it. Of an object no more is kept than what we read, so that one of them may
 * be long, deep or odd in any way without an effect on the others, or on how it is read itself.
 * That the rest is well-formed is found by whoever decodes it (cluster.h), so that no byte is
 * checked twice. */
#ifndef SHIKIRI_WIRE_WATCH_H
#define SHIKIRI_WIRE_WATCH_H

#include <stddef.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/base/str.h"

#define SHK_LIST_MAX_ITEMS    ((size_t)1000000) /* of one page */
#define SHK_LIST_MAX_CONTINUE ((size_t)64 << 10)
#define SHK_MAX_VERSION       ((size_t)256) /* bytes of a resourceVersion; real ones have 20 */

/* What we read of an object of some kind. */
struct shape; /* opaque */
extern const struct shape shk_node_shape;
extern const struct shape shk_pod_shape;
extern const struct shape shk_namespace_shape;
extern const struct shape shk_priority_class_shape;
extern const struct shape shk_door_shape;
extern const struct shape shk_budget_shape;
extern const struct shape shk_native_group_shape;
extern const struct shape shk_job_shape;
extern const struct shape shk_device_class_shape;
extern const struct shape shk_slice_shape;
extern const struct shape shk_claim_shape;
extern const struct shape shk_custom_resource_shape;
extern const struct shape shk_gpu_quota_shape;
extern const struct shape shk_storage_shape; /* of each shk_storage_kind */

/* An object without what nobody reads. */
struct shk_sifted {
	struct shk_sv text; /* as JSON; lives as long as the call that brings it */
	const char *fault;  /* a limit that the whole of it passes; NULL: none */
};

/* --- lists ---------------------------------------------------------------------------------- */

/* Takes one item. What it returns other than SHK_OK ends the reading, with the error that it
 * filled. */
typedef enum shk_status shk_list_taker(void *context, const struct shk_sifted *item,
				       struct shk_error *err);

/* The rest of a list: both in the reader, "" when absent. */
struct shk_list_end {
	const char *resource_version;
	const char *continue_token; /* "" on the last page */
	size_t n_items;
};

struct shk_list_reader; /* opaque */

struct shk_list_reader *shk_list_reader_new(const struct shape *of, shk_list_taker *take,
					    void *context);
void shk_list_reader_free(struct shk_list_reader *reader); /* accepts NULL */

/* After an error the reader can only be freed. */
enum shk_status shk_list_reader_feed(struct shk_list_reader *reader, struct shk_sv bytes,
				     struct shk_error *err) SHK_MUST_CHECK;
/* INPUT unless the list was whole and had "metadata" and "items", a list or null. */
enum shk_status shk_list_reader_end(struct shk_list_reader *reader, struct shk_list_end *ret_end,
				    struct shk_error *err) SHK_MUST_CHECK;

/* --- watches -------------------------------------------------------------------------------- */

enum shk_event_type {
	SHK_EVENT_UNKNOWN = 0, /* a line that is no event, or of a type that we don't know */
	SHK_EVENT_ADDED,
	SHK_EVENT_MODIFIED,
	SHK_EVENT_DELETED,  /* object: as it was at the end */
	SHK_EVENT_BOOKMARK, /* object: nothing but a resourceVersion */
	SHK_EVENT_ERROR,    /* object: a Status */
};

struct shk_event {
	enum shk_event_type type;
	struct shk_sifted object; /* UNKNOWN: no text, and fault says why */
};

/* As for a list. */
typedef enum shk_status shk_event_taker(void *context, const struct shk_event *event,
					struct shk_error *err);

struct shk_watch_reader; /* opaque */

struct shk_watch_reader *shk_watch_reader_new(const struct shape *of, shk_event_taker *take,
					      void *context);
void shk_watch_reader_free(struct shk_watch_reader *reader); /* accepts NULL */
/* One line is one event; a bad one doesn't spoil the next. Fails as the taker does. */
enum shk_status shk_watch_reader_feed(struct shk_watch_reader *reader, struct shk_sv bytes,
				      struct shk_error *err) SHK_MUST_CHECK;

/* --- answers -------------------------------------------------------------------------------- */

/* One object, or the Status that says why there is none. */
struct shk_answer_reader; /* opaque */

struct shk_answer_reader *shk_answer_reader_new(const struct shape *of);
void shk_answer_reader_free(struct shk_answer_reader *reader); /* accepts NULL */
void shk_answer_reader_feed(struct shk_answer_reader *reader, struct shk_sv bytes);
/* As far as it came; no JSON unless that was all. Lives as long as the reader isn't fed. */
struct shk_sv shk_answer_reader_text(const struct shk_answer_reader *reader);

/* --- small parts ---------------------------------------------------------------------------- */

/* What any object says about itself; unchecked, NULL when absent or not a string. */
struct shk_object_id {
	const char *kind;
	const char *namespace_;
	const char *name;
	const char *uid;
	const char *resource_version;
	const char *node;  /* of a pod: its place, */
	const char *phase; /* and whether it is still there */
};

/* Looks at nothing else, however odd it is. */
enum shk_status shk_object_id_read(struct shk_sv text, struct shk_arena *arena,
				   struct shk_object_id *ret_id,
				   struct shk_error *err) SHK_MUST_CHECK;

/* A Status, as far as it tells what to do next. */
struct shk_api_status {
	int code; /* 0: none stated */
	const char *reason;
	const char *message;
	bool is_too_large; /* a cause says ResourceVersionTooLarge */
	bool names_budget; /* a cause or the message speaks of a PodDisruptionBudget */
	int retry_after_s; /* -1: none stated */
};

enum shk_status shk_api_status_read(struct shk_sv text, struct shk_arena *arena,
				    struct shk_api_status *ret_status,
				    struct shk_error *err) SHK_MUST_CHECK;

#endif
