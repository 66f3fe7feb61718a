/* workload.h - what a dry run is asked about: manifests into pods.
 *
 * The input is what kubectl apply -f reads, or an envelope: an object without kind whose fields are
 * namespace, manifests, hypotheticalNodes, documents, policy and options. The kinds in
 * workload_kinds.c expand to pods named <workload>[-<role>]-<i>. Another kind is skipped, or
 * becomes one invalid pod if it requests GPUs. Of several definitions of an object the last counts.
 *
 * A Pod is evaluated as if it were new: its phase and deletion are dropped. It keeps its uid,
 * so that a Pending pod isn't refused for its own hold. */
#ifndef SHIKIRI_DRYRUN_WORKLOAD_H
#define SHIKIRI_DRYRUN_WORKLOAD_H

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/dryrun/manifest.h"
#include "shikiri/wire/documents.h"

/* Follows a command that renders manifests. */
#define SHK_INTO_DRY_RUN " | shikirictl dry-run -f -"

struct shk_dry_run_request {
	/* Pods with uid "dry-run/<namespace>/<name>" unless the manifest has one, phase
	 * Pending; max_nodes 50 unless stated. */
	struct shk_plan_order order;
	struct shk_manifest manifest;
	const struct shk_hypothetical *hypothetical;
	size_t n_hypothetical;
	struct shk_rules rules;
};

/* Refuses a whole request that has lost its manifests on the way, and would therefore fit. */
enum shk_status shk_dry_run_check_body(const struct shk_buf *body,
				       struct shk_error *err) SHK_MUST_CHECK;

/* default_namespace fills in what manifests leave open; NULL means "default". yaml_allowed:
 * the text may be YAML (a file, or Content-Type application/yaml). */
enum shk_status shk_dry_run_decode(struct shk_sv text, bool yaml_allowed,
				   const char *default_namespace, struct shk_arena *arena,
				   struct shk_dry_run_request *ret_request,
				   struct shk_error *err) SHK_MUST_CHECK;

/* These are the first three arguments of shk_dry_run_decode. */
struct shk_dry_run_input {
	struct shk_sv text;
	bool yaml_allowed;
	const char *default_namespace;
};

/* Decodes for that cluster, which becomes the order's. As with kubectl apply, a Deployment or
 * StatefulSet with GPUs and without replicas keeps its size. The cluster adds no namespace to those
 * of the pods. */
enum shk_status shk_dry_run_decode_for(const struct shk_plan_cluster *cluster,
				       struct shk_dry_run_input input, struct shk_arena *arena,
				       struct shk_dry_run_request *ret_request,
				       struct shk_error *err) SHK_MUST_CHECK;

#endif
