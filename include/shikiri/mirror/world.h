/* world.h - the next edition under construction: cluster facts and allocations go in, a view
 * comes out.
 *
 * Owned by the state thread between _begin and _publish or _drop. Nodes that were touched are
 * built again by _settle, which every look at the view goes through; so that each decision of
 * a batch sees the earlier ones. `used` comes from allocations alone; CPU from all placed pods. */
#ifndef SHIKIRI_MIRROR_WORLD_H
#define SHIKIRI_MIRROR_WORLD_H

#include "shikiri/mirror/edition.h"

struct shk_node_edit; /* private */

struct shk_world {
	struct shk_edition *next;
	struct shk_node_edit *edits; /* nodes touched since the last settle */
	size_t n_edits;
	size_t cap_edits;
	uint32_t *edit_of; /* by node: 1 + its edit, 0 none; NULL while there are none */
	int64_t now_s;     /* wall clock, for the meters of budgets; set by who begins */
	bool changed;      /* says something else than what it began from */
	bool loosened;     /* a pod that was refused may pass now */
};

void shk_world_begin(struct shk_world *world, const struct shk_edition *from);
/* The first: nothing in it yet. */
void shk_world_begin_empty(struct shk_world *world, struct shk_policy_object *policy,
			   struct shk_documents_object *documents);
void shk_world_drop(struct shk_world *world); /* accepts a zeroed one */
/* The edition, with one reference that is the caller's. */
struct shk_edition *shk_world_publish(struct shk_world *world, uint64_t ledger_seq);

/* Marks the allocations that are lost by now (core/leaving.h), and unmarks those whose node has
 * returned. Publishing does this too. Pointers to allocations become invalid. */
void shk_world_review_losses(struct shk_world *world);

/* The view as of now. Valid until the next change. */
const struct shk_view *shk_world_settle(struct shk_world *world);
/* The same for who wants to know what node offers and what everybody uses, and not who is on it:
 * its cost doesn't grow with them. */
const struct shk_view *shk_world_outline(struct shk_world *world, const char *node);

/* Nodes come, or are replaced where the name is known; residents stay. Any number at once: the
 * directory is made again when one of them is new. Facts are referenced. */
void shk_world_nodes(struct shk_world *world, struct shk_facts_object *const *facts, size_t n);
/* Nodes go; their allocations and pods stay where they say they are. Unknown names are fine. */
void shk_world_nodes_gone(struct shk_world *world, const char *const *names, size_t n);
/* Whom it keeps off: a tenant, or "" for everybody; NULL takes the mark away. It stays with the
 * name, whether or not there is such a node. */
void shk_world_mark(struct shk_world *world, enum shk_mark mark, const char *node,
		    const char *whom);

/* A pod comes or changes (by uid). Another pod of the same name must have gone before. */
void shk_world_pod(struct shk_world *world, struct shk_pod_object *pod);
void shk_world_pod_gone(struct shk_world *world, struct shk_pod_object *pod);

/* Its place is kept, whether or not the pod goes on saying so; again: in the place of what was. It
 * ends with the pod's waiting, and when it names another node. */
void shk_world_nominate(struct shk_world *world, const struct shk_nomination_object *nomination);
void shk_world_nomination_end(struct shk_world *world, const char *uid);
/* A budget comes or changes (by namespace and name). */
void shk_world_budget(struct shk_world *world, struct shk_budget_object *budget);
/* key: "namespace/name". An unknown one is fine. */
void shk_world_budget_gone(struct shk_world *world, const char *key);

/* A ResourceSlice comes or changes (by name): its node offers other devices. */
void shk_world_slice(struct shk_world *world, struct shk_slice_object *slice);
void shk_world_slice_gone(struct shk_world *world, const char *node, const char *name);
/* A ResourceClaim comes or changes (by namespace and name). */
void shk_world_claim(struct shk_world *world, struct shk_claim_object *claim);
void shk_world_claim_gone(struct shk_world *world, const char *key);
/* Whether there are any to be seen at all. */
void shk_world_claims_hidden(struct shk_world *world, bool are_hidden);
/* Sets the view's dra_refusal and dra_refused_s. A cause of NULL ends the refusal. */
void shk_world_dra_refusal(struct shk_world *world, const char *cause, int64_t since_s);
/* The pod was refused on the node for that reason, with the devices it had: not there until then.
 */
void shk_world_bar(struct shk_world *world, const char *uid, const char *node,
		   enum shk_reason reason, int64_t until_ms);
void shk_world_bar_end(struct shk_world *world, const char *uid);

/* The uid must not be live. */
void shk_world_alloc(struct shk_world *world, struct shk_alloc_object *alloc);
/* The same allocation in another state. The uid must be live. */
void shk_world_alloc_move(struct shk_world *world, const char *uid, enum shk_alloc_state state);
/* What its pod says by now: since when it runs, and that it may take longer to end than was known
 * when it was placed; never less long. */
void shk_world_alloc_pod(struct shk_world *world, const struct shk_pod *pod);
/* Sets the end_reason of a live allocation. */
void shk_world_alloc_ending(struct shk_world *world, const char *uid, enum shk_end_reason reason);
/* From at_s on; what it used until then was counted. It is no longer deferred. */
void shk_world_alloc_class(struct shk_world *world, const char *uid,
			   enum shk_quota_class quota_class, int64_t at_s);
/* Replaces the live allocation of the same UID by this copy, whose charge applies from its
 * counted_s. */
void shk_world_alloc_charge(struct shk_world *world, const struct shk_alloc *alloc);
/* The classes of a tenant's allocations are to be found again, or have been. Whatever changes its
 * allocations or documents says so by itself. */
void shk_world_unclassed(struct shk_world *world, const char *tenant);
void shk_world_classed(struct shk_world *world, const char *tenant);
/* false when the uid has none. */
bool shk_world_alloc_end(struct shk_world *world, const char *uid, int64_t charged_until_s);
/* The pod of a live allocation has vanished, and how long that stays; again: anew. It ends with the
 * allocation, or when the pod is seen after all. */
void shk_world_linger(struct shk_world *world, const struct shk_linger_object *linger);
void shk_world_linger_end(struct shk_world *world, const char *uid);
/* All allocations go, for who is about to fill them in again. */
void shk_world_alloc_clear(struct shk_world *world);

/* Nodes are judged again only when NodeFacts changed, or the walls that their residents ask for. */
void shk_world_documents(struct shk_world *world, struct shk_documents_object *documents);
void shk_world_doors(struct shk_world *world, struct shk_doors_object *doors);
/* Every node is judged again, by both. */
void shk_world_policy(struct shk_world *world, struct shk_policy_object *policy);
void shk_world_device_classes(struct shk_world *world, const struct shk_device_class *classes,
			      size_t n);
/* Constant text, or NULL. */
void shk_world_not_ready(struct shk_world *world, const char *cause);

#endif
