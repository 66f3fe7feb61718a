/* owners.h - changes of who owns a document. */
#ifndef SHIKIRI_SRC_STATE_OWNERS_H
#define SHIKIRI_SRC_STATE_OWNERS_H

#include "shikiri/state/changes.h"
#include "shikiri/state/owners.h"
#include "step.h"

enum shk_status shk_owners_load(struct shk_world *world, struct shk_ledger *ledger,
				struct shk_error *err) SHK_MUST_CHECK;
/* Writes nothing if the document has that owner already. */
enum shk_status shk_owners_set(struct shk_step *step, const struct shk_owner_change *change,
			       struct shk_error *err) SHK_MUST_CHECK;
/* Gives every document back to the API. */
enum shk_status shk_owners_release_all(struct shk_step *step, struct shk_error *err) SHK_MUST_CHECK;
/* Replaces the names that the --apply files have. */
void shk_owners_note_files(struct shk_step *step, const struct shk_apply_input *files);
/* Fails the command and returns true if it would change a document that a resource owns. */
bool shk_owners_refuse(const struct shk_edition *edition, const struct shk_changes *changes,
		       struct shk_command *command);
/* Adds a warning for each such document to a dry run. */
void shk_owners_warn(const struct shk_edition *edition, struct shk_changes *changes,
		     struct shk_arena *arena);

#endif
