/* inputs.h - the files that the daemon reads, decoded. Errors are whole sentences: file, place,
 * what is wrong. */
#ifndef SHIKIRI_APP_INPUTS_H
#define SHIKIRI_APP_INPUTS_H

#include "shikiri/app/config.h"
#include "shikiri/state/command.h"
#include "shikiri/wire/cluster.h"

/* path NULL: the built-in policy. */
enum shk_status shk_inputs_policy(const char *path, struct shk_arena *arena,
				  struct shk_policy *ret_policy,
				  struct shk_error *err) SHK_MUST_CHECK;
/* The documents of one --apply file; each carries the file's absolute name. */
enum shk_status shk_inputs_apply(const char *path, struct shk_arena *arena,
				 const struct shk_apply_item **ret_items, size_t *ret_n,
				 struct shk_error *err) SHK_MUST_CHECK;
/* All of them, in order. */
enum shk_status shk_inputs_applies(const struct shk_texts *paths, struct shk_arena *arena,
				   struct shk_apply_input *ret_input,
				   struct shk_error *err) SHK_MUST_CHECK;
/* All snapshot files; INPUT when there is no node in them. Sets *ret_policy only if one is a
 * support bundle with a policy. ret_policy NULL: that policy is not read. */
enum shk_status shk_inputs_snapshots(const struct shk_texts *paths, struct shk_arena *arena,
				     struct shk_cluster *ret_cluster,
				     const struct shk_policy **ret_policy,
				     struct shk_error *err) SHK_MUST_CHECK;

/* Adds the snapshots' custom resources to the --apply files' documents, unless those have the name.
 */
void shk_inputs_add_resources(const struct shk_cluster *cluster, struct shk_arena *arena,
			      struct shk_apply_input *input);
/* A setting of the policy that has no effect with these flags, in a sentence; or NULL. */
const char *shk_inputs_policy_warning(const struct shk_config *config,
				      const struct shk_policy *policy);

#endif
