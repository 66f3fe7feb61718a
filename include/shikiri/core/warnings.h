/* warnings.h - all warnings about the documents in force, for as long as they are true. Pure.
 *
 * apply, --check, the log, GET /warnings and the resources' conditions choose from this list. */
#ifndef SHIKIRI_CORE_WARNINGS_H
#define SHIKIRI_CORE_WARNINGS_H

#include "shikiri/core/guarantee_check.h"

enum shk_warning_topic {
	SHK_WARNING_DOCUMENT,  /* any that has no topic below */
	SHK_WARNING_LIMIT,     /* a limit or an active grant cannot take effect */
	SHK_WARNING_GUARANTEE, /* see guarantee_check.h */
	SHK_WARNING_LENDER,    /* a tenant lends, and nothing is evicted for it */
	SHK_WARNING_PRICE,     /* a GPU model has no price */
	SHK_WARNING_PODS,      /* running pods have just become borrowed, or exceed a ceiling */
};

struct shk_warning {
	enum shk_warning_topic topic;
	const char *text;
	/* "Kind/name" of up to two documents. With none, it is about all guarantees in its unit. */
	const char *subjects[2];
	bool needs_cluster;                     /* it does not follow from the documents alone */
	struct shk_guarantee_warning guarantee; /* zero for the other topics */
};

struct shk_warnings {
	struct shk_warning *items;
	size_t n;
	size_t cap;
};

struct shk_warning_scope {
	struct shk_guarantee_scope guarantees; /* its view and time serve all warnings */
	bool knows_cluster;                    /* the view has all nodes */
	bool lenders_wait;                     /* --reclaim is not evict */
	const struct shk_tenancy *before;      /* of an edit, or NULL */
};

/* The results are in arena, and borrow from the documents. */
struct shk_warnings shk_warnings_find(const struct shk_warning_scope *scope,
				      struct shk_arena *arena);
/* Those that need no cluster. */
struct shk_warnings shk_warnings_of_documents(const struct shk_documents *documents,
					      bool lenders_wait, struct shk_arena *arena);

/* Without a subject, a text that starts with "Kind/name: " is about that document. */
void shk_warnings_add(struct shk_warnings *warnings, struct shk_warning warning,
		      struct shk_arena *arena);

/* A snapshot may come without namespaces. Then none is known to be missing. */
bool shk_namespace_is_missing(const struct shk_tenancy *tenancy, const char *namespace_);

/* Kubernetes reserves the higher values for its two system classes. */
static inline bool shk_priority_is_user_defined(int64_t value)
{
	return value <= 1000000000;
}

/* The texts about each document, one a line. */
struct shk_warning_index {
	struct shk_map numbers; /* by "Kind/name" */
	const char **texts;
	size_t cap;
};

struct shk_warning_index shk_warnings_index(const struct shk_warnings *warnings,
					    const struct shk_tenancy *tenancy, int64_t now_s,
					    struct shk_arena *arena);
/* NULL if there is none. */
const char *shk_warning_index_find(const struct shk_warning_index *index, const char *subject);

#endif
