/* policy.h - the decision policy: what an operator may choose. Plain data; zero is unset, and
 * shk_policy_default gives the shipped values (policies/default.yaml is the same, tested). */
#ifndef SHIKIRI_CORE_POLICY_H
#define SHIKIRI_CORE_POLICY_H

#include <stddef.h>
#include <stdint.h>

#include "shikiri/core/model.h"

enum shk_mig_charge {
	SHK_MIG_CHARGE_UNSET = 0,
	SHK_MIG_CHARGE_DOMINANT,
	SHK_MIG_CHARGE_COMPUTE,
	SHK_MIG_CHARGE_MEMORY
};
enum shk_objective { SHK_OBJECTIVE_UNSET = 0, SHK_OBJECTIVE_PACK, SHK_OBJECTIVE_SPREAD };
enum shk_export { SHK_EXPORT_UNSET = 0, SHK_EXPORT_RANK, SHK_EXPORT_LINEAR };

/* A product or band name with a decimal, held as millionths. */
struct shk_named_micro {
	const char *name;
	int64_t micro;
};

struct shk_idle_policy {
	int64_t below_micro; /* of full activity */
	int64_t after_ms;
};

enum shk_health_action { SHK_HEALTH_OFF = 0, SHK_HEALTH_REPORT, SHK_HEALTH_CORDON };

#define SHK_XID_MAX 255

struct shk_health_policy {
	enum shk_health_action action;
	bool xids[SHK_XID_MAX + 1];
	int64_t max_celsius;
	int64_t hot_for_ms;
	int64_t max_cordoned_micro; /* of the GPU nodes */
};

struct shk_queue_policy {
	bool is_off;
	int64_t half_life_ms; /* of a tenant's recent borrowing; 0: it is not counted */
	int64_t reserve_after_ms;
	int64_t backfill_ms;        /* the longest that a pod on reserved GPUs may run */
	int64_t max_reserved_micro; /* of the GPUs */
	int64_t group_timeout_ms;
	int64_t gate_depth; /* like Pending pods that the quota gate lets through; 0: any number */
	unsigned infer_groups; /* bits of enum shk_group_kind */
};

#define SHK_TOPOLOGY_LEVELS_MAX 32
#define SHK_ZONE_LABEL          "topology.kubernetes.io/zone"

struct shk_policy {
	const char *name;
	char hash[72]; /* "sha256:<64 hex>" of its canonical JSON */

	enum shk_level across_domains;
	bool allow_disguised;                         /* sharedDisguised: allow */
	bool vgpu_is_card;                            /* vgpu: card */
	bool allow_unmapped;                          /* unmappedNamespace: allow */
	const char *const *infrastructure_namespaces; /* sorted */
	size_t n_infrastructure_namespaces;

	const char *const
	    *cards; /* further names of whole cards; '*' at the end matches the rest */
	size_t n_cards;
	const char *const *device_drivers; /* sorted, as the next; of GPUs that DRA gives out */
	size_t n_device_drivers;
	const char *const
	    *gpu_classes; /* DeviceClasses of GPUs, whatever resource they stand for */
	size_t n_gpu_classes;
	/* Not chosen but seen: the cluster's DeviceClasses, sorted by name. They add names. */
	const struct shk_device_class *device_classes;
	size_t n_device_classes;

	int64_t max_shares_time_slicing; /* per container; 0 = no limit */
	int64_t max_shares_mps;
	int64_t spare_soft_pools;

	enum shk_mig_charge mig_charge;
	const struct shk_named_micro *model_factors; /* by product */
	size_t n_model_factors;
	const struct shk_named_micro *prices; /* by product, per hour */
	size_t n_prices;

	enum shk_objective objective;
	enum shk_export export_form;
	bool ignores_preferences;              /* preferences: ignore */
	bool narrow;                           /* filter may return only the best node */
	int64_t quantum_milli;                 /* deprecated, without effect */
	const struct shk_named_micro *reserve; /* by band: share of the cards kept for it */
	size_t n_reserve;

	const char *const *topology_levels; /* keys of node labels, the widest first */
	size_t n_topology_levels;

	bool protects_same_unit; /* quota.protect: sameUnit */

	bool preempt_for_our_refusals;
	bool preempt_across_domains;
	bool reason_for_raises;     /* who lets a tenant have more has to say why */
	int64_t reclaim_per_minute; /* evictions; 0 = none */
	int64_t reclaim_after_ms;   /* how long a Pending pod waits before any eviction for it */
	bool reclaim_ignores_volumes;
	bool reclaim_fair_share; /* a borrower may evict the pods of tenants that borrow more */
	bool reclaims_surplus;   /* a lender may evict guaranteed pods that borrowed ones replace */

	int64_t ledger_keep_ms; /* journal rows, before they become daily totals */

	int64_t hold_ttl_ms;
	int64_t hold_ttl_volumes_ms;
	int64_t staleness_ms;
	int64_t bind_timeout_ms;
	int64_t max_grace_ms; /* longest terminationGracePeriodSeconds of a pod with GPUs */

	struct shk_queue_policy queue;
	struct shk_idle_policy idle;
	struct shk_health_policy health;
};

/* Constant data; hash is empty, the caller that needs one fills it. */
void shk_policy_default(struct shk_policy *ret_policy);
bool shk_policy_is_infrastructure(const struct shk_policy *policy, const char *namespace_);
bool shk_policy_has_driver(const struct shk_policy *policy, const char *driver);
bool shk_policy_has_class(const struct shk_policy *policy, const char *device_class);

int64_t shk_named_micro(const struct shk_named_micro *rows, size_t n, const char *name,
			int64_t otherwise);
/* The price by which the score ranks a GPU model, or -1. A policy without any price ranks by the
 * built-in examples, so that cheap models still fill first. */
int64_t shk_policy_score_price(const struct shk_policy *policy, const char *model);
/* Whether all the built-in example prices are among the policy's. */
bool shk_policy_has_example_prices(const struct shk_policy *policy);
/* Whether a pod on that model, which costs rate per GPU-equivalent hour, pays an example price. It
 * may have been bound under an earlier policy. */
bool shk_policy_is_example_rate(const struct shk_policy *policy, const char *model, double rate);

#endif
