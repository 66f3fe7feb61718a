/* unblock_priv.h - the search for what would help, for the files that share it. */
#ifndef SHIKIRI_ADVICE_UNBLOCK_PRIV_H
#define SHIKIRI_ADVICE_UNBLOCK_PRIV_H

#include "shikiri/advice/unblock.h"
#include "shikiri/core/victims.h"

#define SEE_ROLLOUTS "See docs/guide/jobs.md#change-a-running-workload"
#define MOST_LOOKS   INT64_C(200000) /* at nodes, for one pod: some 50 ms */

struct search {
	const struct shk_plight *plight;
	const struct shk_verdict *refusal; /* the one that lacks least */
	size_t refusal_at;                 /* its candidate */
	struct shk_arena *arena;
	struct shk_unblockers *found;
	size_t n_earlier; /* So many of those were there before the search. */
	int64_t looks;    /* at nodes: so many are left */
	bool
	    stops_services; /* the pods that leave may include those that never end by themselves */
	bool has_sparse_pool; /* One of the fixes frees a shared pool. */
};

/* Decides anew; question and view are the changed ones. Only nodes that also pass kube-scheduler's
 * resource and inter-pod filters count. It fails if the pod's group is still refused. */
struct shk_trial search_try(struct search *search, const struct shk_view *view,
			    const struct shk_question *question);
/* The claim in place of the pod's own, on the nodes that were asked about. */
struct shk_trial search_try_claim(struct search *search, const struct shk_claim *claim);
void search_add(struct search *search, struct shk_trial trial, enum shk_help help, const char *text,
		const char *command);
/* Whether it can stand in a command: names of the cluster's, and nothing that a shell reads. */
bool is_plain(const char *text);

/* unblock_waits.c: pods that hold what is lacking: of the own tenant, of others, vanished. */
/* Whether advice may count on the pod's end, and how. */
enum shk_known search_knows(const struct search *search, const struct shk_alloc *alloc);
void search_stuck(struct search *search);
void search_rollout(struct search *search);
void search_own_pods(struct search *search);
void search_own_services(struct search *search);
void search_others_pods(struct search *search);
void search_vanished(struct search *search);
/* The drafts share the plight's peers, which must be told of each pod separately. */
void shk_plight_assume(const struct shk_plight *plight, const struct shk_alloc *const *allocs,
		       size_t n, int sign);
/* unblock_pools.c */
void search_sparse_pool(struct search *search);
/* unblock_changes.c: changes of the pod, the smaller first. */
void search_annotations(struct search *search);
void search_resources(struct search *search);
void search_priorities(struct search *search);
/* unblock_edit.c */
void search_edit(struct search *search, struct shk_trial trial, const struct shk_pod_edit *edit);
/* Returns whether the pod's owner has a pod on a node, which requests the resource unless NULL. */
bool shk_unblock_owner_runs(const struct shk_pod_index *pods, const struct shk_pod *pod,
			    const char *resource);
const char *shk_unblock_eviction(const char *namespace_, const char *name, struct shk_arena *arena);
/* Evicts a bare pod. A controller would replace its pod, so the command edits that instead. */
const char *shk_unblock_stop_command(const struct shk_pod *pod, struct shk_arena *arena);
/* unblock_placement.c: nodes that are closed to it. */
void search_placement(struct search *search);
void search_taints(struct search *search);
/* unblock_limits.c: what an administrator can grant. */
void search_grants(struct search *search);
/* With other documents in force. */
struct shk_trial search_try_under(struct search *search, const struct shk_documents *documents);
/* The command that applies documents; items: JSON, with commas between them. */
const char *shk_unblock_apply(const char *items, struct shk_arena *arena);
/* unblock_tenants.c: what an administrator can change of its tenant. */
void search_budgets(struct search *search);
void search_subtenant(struct search *search);
void search_tenants(struct search *search);

#endif
