/* report.h - answers as JSON: nodes, tenants, quotas, allocations.
 * The daemon's admin API and the offline CLI write the same bytes. */
#ifndef SHIKIRI_WIRE_REPORT_H
#define SHIKIRI_WIRE_REPORT_H

#include "shikiri/core/quota.h"
#include "shikiri/core/view.h"
#include "shikiri/wire/documents.h"
#include "shikiri/wire/json.h"

/* One object of GET /nodes: metadata, spec {}, status with product, strategy, pools (resource,
 * kind, sharing, disguised, capacity, allocatable, used, free, deficit, owner, mixed), fence,
 * contradiction, cpu (allocatableMilli, usedMilli, freeMilli), ready, unschedulable. fence is a
 * reason code or ""; so are owner and contradiction when there is none. The view has a node of that
 * name. */
void shk_report_node(const struct shk_view *view, const struct shk_node *node,
		     struct shk_json *json, const char *key);
/* Any document as an object: metadata, spec, and a status with nothing in it. */
void shk_report_document(const struct shk_document *document, struct shk_json *json,
			 const char *key);

/* What status says of a tenant's unit:
 *   used         live allocations; in a quota's status holds as well
 *   borrowed     of these, class borrowed
 *   overCeiling  used > ceiling; for a tenant: in any unit
 * and where there is a guarantee:
 *   lent         what others may take of it now: min(lendable, guaranteed - used), at least 0
 *   deliverable  how much of it the cluster could give now: min(guaranteed, capacity - what all
 *                others use), at least 0
 *   room         what the tenant may still borrow, at least 0 */

/* This is what the view does not know of a tenant. */
struct shk_tenant_facts {
	int64_t pending_pods;
	bool is_blocked; /* One of its Pending pods is within its guarantee, and lacks room. */
	bool is_owned;   /* A custom resource owns it. */
	bool is_deleted; /* That resource is gone. */
};

/* metadata, spec, status (namespaces, unguarded, used, borrowed, lent, overCeiling, deliverable,
 * allocations, pendingPods, state); used, borrowed, lent and deliverable are objects by unit.
 * totals NULL, here and below: it isn't known who uses what, and status has nothing in it. */
void shk_report_tenant(struct shk_quota_totals *totals, const struct shk_tenant *tenant,
		       struct shk_tenant_facts facts, struct shk_json *json, const char *key);
/* metadata, spec {unit: {guaranteed, ceiling, lendable}}, status {unit: {used, borrowed, lent,
 * overCeiling, deliverable, room}}. */
void shk_report_quota(struct shk_quota_totals *totals, const struct shk_tenant *tenant,
		      struct shk_json *json, const char *key);
/* tenant, subtenant, spec (the limits that apply to it) and status, whose fields are a tenant's. */
void shk_report_subtenant(const struct shk_view *view, const struct shk_moment *moment,
			  const struct shk_tenant *subtenant, struct shk_arena *arena,
			  struct shk_json *json);
/* The field "subtenant", without the tenant's name. Nothing for NULL. */
void shk_report_subtenant_name(const char *name, struct shk_json *json);
/* What closes the doors of these namespaces, as one line to paste. */
void shk_report_guarding(const char *const *namespaces, size_t n, struct shk_buf *out);
/* The field "terminating". Nothing for the reason NONE. deadline_s 0: there is no grace period. */
void shk_report_terminating(enum shk_end_reason reason, int64_t deadline_s, struct shk_json *json);
/* The record of the admin API. until_s: so long is the place of a pod kept that has vanished; 0: it
 * is there, and "until" isn't. SHK_UNTIL_READY: null. */
void shk_report_allocation(const struct shk_alloc *alloc, int64_t until_s,
			   enum shk_end_reason terminating, struct shk_json *json, const char *key);

#endif
