/* tenancy.h - the documents that administrators own, and whose a namespace is.
 *
 * A pod's tenant comes from the namespace map alone: exact name first, then label selectors on
 * the namespace. Pod labels and annotations are never asked. Pure. */
#ifndef SHIKIRI_CORE_TENANCY_H
#define SHIKIRI_CORE_TENANCY_H

#include <stddef.h>
#include <stdint.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/map.h"
#include "shikiri/base/meter.h"
#include "shikiri/core/document_kinds.h"
#include "shikiri/core/model.h"
#include "shikiri/core/policy.h"
#include "shikiri/core/reason.h"

/* One unit of a tenant's quota, in parts. */
struct shk_quota_entry {
	const char *unit; /* as shk_measure_read takes it */
	bool has_guaranteed;
	bool unlimited; /* ceiling: "unlimited" */
	int64_t guaranteed;
	int64_t ceiling;
	int64_t lendable;
};

/* Who a document speaks of; names as callers are known by. */
struct shk_people {
	const char *const *groups;
	size_t n_groups;
	const char *const *users;
	size_t n_users;
};

/* What budgets are about. */
enum shk_spending { SHK_SPENDING_GPU_HOURS, SHK_SPENDING_COST, SHK_SPENDING_COUNT };

extern const char *const shk_spending_names[SHK_SPENDING_COUNT]; /* "gpuHours", "cost" */

/* What a tenant may use up in each month or week. */
struct shk_allowance {
	enum shk_calendar period; /* NONE: whatever it likes */
	bool has_limit[SHK_SPENDING_COUNT];
	int64_t limit[SHK_SPENDING_COUNT]; /* parts, for an hour each */
};

enum shk_subtenants_by { SHK_SUBTENANTS_NONE = 0, SHK_SUBTENANTS_NAMESPACE, SHK_SUBTENANTS_LABEL };

struct shk_subtenant_rule;

/* How a tenant is divided (subtenants.h). Zeroed: it is not. */
struct shk_subtenancy {
	enum shk_subtenants_by by;
	bool isolates;                              /* each namespace is a trust domain */
	const char *label;                          /* the key of a pod label, or NULL */
	const struct shk_subtenant_rule *defaults;  /* or NULL */
	const struct shk_subtenant_rule *overrides; /* sorted by name */
	size_t n_overrides;
};

struct shk_tenant {
	const char *name;
	const char *display_name;
	const char *domain; /* never NULL once decoded: the tenant's own name by default */
	bool domain_stated;
	const char *const *namespaces;
	size_t n_namespaces;
	struct shk_selector namespace_selector;
	bool has_selector;
	enum shk_level isolation;
	enum shk_level pod_isolation; /* NONE: the default, mig */
	bool has_max_priority;
	int64_t max_priority;
	bool suspended;
	int64_t weight_micro;                /* in fair sharing; 0: not stated, which counts as 1 */
	struct shk_people admins;            /* who leads it, and */
	struct shk_people members;           /* who may look at it */
	const struct shk_quota_entry *quota; /* sorted by unit */
	size_t n_quota;
	struct shk_allowance budget;
	struct shk_subtenancy subtenants;
	struct shk_labels labels; /* metadata.labels */
	struct shk_object_meta meta;
};

/* The default or an override. A stated quota or budget may be empty. */
struct shk_subtenant_rule {
	struct shk_tenant limits; /* only its name, quota, budget and weight */
	bool has_quota;
	bool has_budget;
};

/* What the tenant's document says of that unit, or NULL. */
const struct shk_quota_entry *shk_tenant_quota(const struct shk_tenant *tenant, const char *unit);

struct shk_trust_domain {
	const char *name;
	enum shk_level isolation;
	struct shk_labels labels;
	struct shk_object_meta meta;
};

struct shk_band {
	const char *name;
	int64_t min_priority;
	int64_t max_priority;
	bool may_borrow;
	bool reclaimable;
	int64_t min_runtime_ms; /* so long it isn't made to pay */
	int64_t max_runtime_ms; /* from then on it counts as borrowed; 0: never */
	int64_t max_idle_ms;    /* an idle pod is reclaimable from then on; 0: never */
	bool lists_preempts;    /* bands of its own tenant that it may push out; else all cheaper */
	const char *const *preempts;
	size_t n_preempts;
	struct shk_labels labels;
	struct shk_object_meta meta;
};

enum shk_sharing {
	SHK_SHARING_UNKNOWN = 0,
	SHK_SHARING_NONE,
	SHK_SHARING_TIME_SLICING,
	SHK_SHARING_MPS
};

const char *shk_sharing_name(enum shk_sharing sharing); /* "none", "time-slicing", "mps", "" */
enum shk_sharing shk_sharing_parse(const char *text);

/* Stands in for the labels of nodes without GPU Feature Discovery. What isn't said is NULL, 0 or
 * unknown. */
struct shk_node_facts_doc {
	const char *name;
	struct shk_selector node_selector;
	const char *product;
	int64_t cards;
	int64_t replicas;
	enum shk_sharing sharing;
	const char *mig_profile;        /* every card is cut so; "": none is */
	struct shk_vector mig_profiles; /* profile and how many of it the node has */
	int64_t memory_gib;             /* of a card that the geometry table lacks, as the */
	int64_t compute_slices;         /* next two: G and */
	int64_t memory_slices;          /* M of its row */
	bool overrides;                 /* wins over labels that say something else */
	struct shk_labels labels;
	struct shk_object_meta meta;
};

struct shk_grant {
	const char *name;
	const char *tenant;
	const char *unit;
	bool has_guaranteed;
	int64_t guaranteed;
	int64_t ceiling;
	int64_t until_s;
	const char *reason;
	struct shk_labels labels;
	struct shk_object_meta meta;
};

/* All documents in force: for each kind a list sorted by name, such as tenants and n_tenants. */
struct shk_documents {
#define X(symbol, kind, table, schema, type, member, list, ...)                                    \
	const struct type *list;                                                                   \
	size_t n_##list;
	SHK_DOCUMENT_KINDS(X)
#undef X
	const struct shk_selector_index *pool_selectors; /* of node_pools */
	const struct shk_selector_index *node_selectors; /* of node_facts */
};

/* Sets the selector indexes, once the lists are filled. */
void shk_documents_index(struct shk_documents *documents, struct shk_arena *arena);

/* A NodePool that lists a tenant. Chains of them count from 1, so that 0 ends one. */
struct shk_listing {
	uint32_t pool; /* its index in the documents */
	uint32_t next; /* of the same tenant */
};

/* Documents and namespaces prepared for look-ups. Borrowed input must outlive it. */
struct shk_tenancy {
	const struct shk_documents *documents;
	struct shk_map tenant_by_name;
	struct shk_map tenant_by_namespace; /* exact names */
	struct shk_map domain_by_name;
	struct shk_map namespace_by_name;
	uint32_t *first_grant;   /* of each tenant */
	uint32_t *next_grant;    /* after each grant, of the same tenant */
	uint32_t *first_listing; /* of each tenant */
	struct shk_listing *listings;
	int64_t guarantees_end_s; /* from then on, no tenant is guaranteed more than 0 */
	enum shk_level strictest; /* that any tenant or trust domain states */
	const struct shk_namespace *namespaces;
	size_t n_namespaces;
};

void shk_tenancy_build(struct shk_arena *arena, const struct shk_documents *documents,
		       const struct shk_namespace *namespaces, size_t n_namespaces,
		       struct shk_tenancy *ret_tenancy);

/* Who a pod is, by its namespace. reason is SHK_FITS when it is somebody: a tenant, an allowed
 * unmapped namespace, or infrastructure. */
struct shk_identity {
	enum shk_reason reason;          /* else TenantUnknown, TenantSuspended or Misconfigured */
	bool infrastructure;             /* nobody's: skips the checks that design.md names */
	const struct shk_tenant *tenant; /* NULL for infrastructure, unmapped and refused pods */
	const char *tenant_name;
	const struct shk_tenant *subtenant; /* or NULL. Only shk_pod_identify sets it */
	const char
	    *domain; /* "" for infrastructure; unique to the pod when it can't be attributed */
	enum shk_level level;     /* least wall of policy, domain and tenant */
	enum shk_level may_state; /* how far the pod may tighten by annotation */
};

/* Strings are made in arena where the documents don't hold them. pod_uid names the domain of a
 * pod that can't be attributed. */
struct shk_identity shk_tenancy_identify(const struct shk_tenancy *tenancy,
					 const struct shk_policy *policy, const char *namespace_,
					 const char *pod_uid, struct shk_arena *arena);

/* Why a namespace maps as it does, for people: "named by tenant vision". */
const char *shk_tenancy_why(const struct shk_tenancy *tenancy, const struct shk_policy *policy,
			    const char *namespace_, struct shk_arena *arena);

/* The namespaces that a tenant has now: those it names, and those its selector matches. Sorted,
 * each once; an array of the caller's in arena. */
const char **shk_tenancy_namespaces(const struct shk_tenancy *tenancy,
				    const struct shk_policy *policy,
				    const struct shk_tenant *tenant, struct shk_arena *arena,
				    size_t *ret_n);

const struct shk_tenant *shk_tenancy_tenant(const struct shk_tenancy *tenancy, const char *name);
/* The tenant's next one after last, which is NULL for the first; those that have ended, too. */
const struct shk_grant *shk_tenancy_grant(const struct shk_tenancy *tenancy, const char *tenant,
					  const struct shk_grant *last);
const struct shk_trust_domain *shk_tenancy_domain(const struct shk_tenancy *tenancy,
						  const char *name);
/* The band a priority falls into, or NULL. */
const struct shk_band *shk_tenancy_band(const struct shk_tenancy *tenancy, int64_t priority);

/* Whether the trust domain is one namespace of a tenant that isolates them: "TENANT/NAMESPACE". */
bool shk_domain_is_isolated(const char *domain);

/* The wall that an allocation's side asks for now: policy, its domain, its tenant, its
 * annotation as recorded. */
enum shk_level shk_tenancy_alloc_level(const struct shk_tenancy *tenancy,
				       const struct shk_policy *policy,
				       const struct shk_alloc *alloc);
/* The level of the tenant's pods that have no annotation. */
enum shk_level shk_tenancy_tenant_level(const struct shk_tenancy *tenancy,
					const struct shk_policy *policy,
					const struct shk_tenant *tenant);

#endif
