/* apply_files.h - what the --apply files would change in a ledger. Writes nothing. */
#ifndef SHIKIRI_STATE_APPLY_FILES_H
#define SHIKIRI_STATE_APPLY_FILES_H

#include "shikiri/ledger/ledger.h"
#include "shikiri/state/changes.h"

/* Stored instead of the hash of a tenant that was replaced, so that a rollback applies it again. */
#define SHK_APPLIED_NOTHING "0000000000000000000000000000000000000000000000000000000000000000"

/* Checks the files' documents against each other only. */
enum shk_status shk_apply_files_check(const struct shk_apply_input *files, struct shk_arena *arena,
				      struct shk_error *err) SHK_MUST_CHECK;

/* The documents that changed since they were last applied, or that a custom resource owns. The rest
 * keep their REST edits. A tenant that has left its file is deleted if changed tenants take all its
 * namespaces. */
enum shk_status
shk_apply_files_changed(struct shk_ledger *ledger, const struct shk_documents *current,
			const struct shk_apply_input *files, struct shk_arena *arena,
			struct shk_apply_input *ret_changed, struct shk_error *err) SHK_MUST_CHECK;

/* As shk_changes_build; the error names the offending file. */
enum shk_status shk_apply_files_plan(const struct shk_documents_object *current,
				     const struct shk_apply_input *changed, struct shk_arena *arena,
				     struct shk_changes *ret_changes,
				     struct shk_error *err) SHK_MUST_CHECK;

#endif
