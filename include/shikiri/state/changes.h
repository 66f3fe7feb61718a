/* changes.h - documents against those in force: what an apply would do, before anything is done.
 * No I/O; everything is made in an arena or borrowed from the input. */
#ifndef SHIKIRI_STATE_CHANGES_H
#define SHIKIRI_STATE_CHANGES_H

#include "shikiri/core/books.h"
#include "shikiri/core/view.h"
#include "shikiri/mirror/edition.h"
#include "shikiri/state/command.h"
#include "shikiri/wire/json.h"

enum shk_change_operation {
	SHK_CHANGE_NONE = 0, /* reads "unchanged" */
	SHK_CHANGE_CREATED,
	SHK_CHANGE_UPDATED,
	SHK_CHANGE_DELETED,
};

struct shk_change {
	enum shk_change_operation operation;
	enum shk_document_kind kind;
	const char *name;
	const struct shk_document *document; /* the new one; NULL for a deletion */
	const char *before;                  /* canonical text, or NULL */
	const char *file;                    /* the --apply file, or NULL */
	const struct shk_caller *caller;     /* the item's, or NULL */
};

struct shk_changes {
	struct shk_change *items; /* by kind name, then name; each object once */
	size_t n;
	size_t n_real;                         /* other than unchanged */
	const struct shk_apply_target *target; /* the input's */
	bool lenders_wait;                     /* likewise */
	struct shk_documents after;            /* what would be in force */
	const char **warnings;                 /* see shk_changes_warn */
	size_t n_warnings;
	size_t cap_warnings;
};

/* INPUT: the documents contradict each other (pointer names the offender). CONFLICT: a tenant
 * would be deleted that has a pod without a successor. UNAVAILABLE: one would be deleted, and usage
 * is NULL, as nobody knows yet who uses what. */
enum shk_status shk_changes_build(const struct shk_documents_object *current,
				  const struct shk_edition *usage,
				  const struct shk_apply_input *input, struct shk_arena *arena,
				  struct shk_changes *ret_changes,
				  struct shk_error *err) SHK_MUST_CHECK;

/* Builds the documents that would be in force, without the ledger. The caller owns the reference.
 */
enum shk_status shk_changes_documents(const struct shk_changes *changes,
				      const struct shk_documents_object *current,
				      struct shk_arena *arena,
				      struct shk_documents_object **ret_documents,
				      struct shk_error *err) SHK_MUST_CHECK;

/* A tenant that there was and that may have more from then on; NULL: none. */
const char *shk_changes_raised(const struct shk_changes *changes,
			       const struct shk_documents_object *current);

/* Adds the warnings (core/warnings.h) about the documents that change, and what only the change
 * itself can show. Of those that need no cluster, an apply gets all, and an edit of one document
 * gets the new ones too. The edition's world must be settled. */
void shk_changes_warn(struct shk_changes *changes, const struct shk_edition *edition, int64_t now_s,
		      struct shk_arena *arena);
/* Likewise, adds the warnings that a new policy causes. */
void shk_changes_warn_of_policy(struct shk_changes *changes, const struct shk_edition *edition,
				const struct shk_policy *policy, int64_t now_s,
				struct shk_arena *arena);
/* text must live as long as arena. */
void shk_changes_add_warning(struct shk_changes *changes, const char *text,
			     struct shk_arena *arena);

/* The answer of POST /apply. */
void shk_changes_encode(const struct shk_changes *changes, bool dry_run, struct shk_buf *out);
/* The warnings alone, as a list. */
void shk_changes_encode_warnings(const struct shk_changes *changes, struct shk_buf *out);

#endif
