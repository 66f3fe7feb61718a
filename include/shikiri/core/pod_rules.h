/* pod_rules.h - a pod's required constraints on the pods around it. Plain data. */
#ifndef SHIKIRI_CORE_POD_RULES_H
#define SHIKIRI_CORE_POD_RULES_H

#include <stdint.h>

#include "shikiri/core/labels.h"

/* A Kubernetes LabelSelector: absent matches nothing, and empty matches everything. */
struct shk_label_selector {
	struct shk_selector requirements;
	bool is_present;
};

/* A required affinity or anti-affinity term, or a DoNotSchedule topology spread constraint. */
struct shk_pod_term {
	const char *topology_key;       /* NULL: unreadable, so any node may be affected */
	struct shk_label_selector pods; /* with matchLabelKeys and mismatchLabelKeys merged in */
	const char *const *namespaces;  /* without these two: the pod's own namespace */
	size_t n_namespaces;
	struct shk_label_selector namespace_selector;
	int64_t max_skew; /* these four are for spreading only */
	int64_t min_domains;
	bool ignores_node_affinity;
	bool honors_taints;
	bool is_unreadable; /* invalid or too long: it may match any pod */
};

struct shk_pod_terms {
	const struct shk_pod_term *items;
	size_t n;
};

struct shk_host_port {
	int64_t number; /* 0: unreadable, so it may be any port */
	const char *protocol;
	const char *ip; /* NULL: all addresses */
};

/* A pod that has a node keeps only what constrains other pods. */
struct shk_pod_rules {
	const char *digest; /* equal for equal rules */
	struct shk_pod_terms affinity;
	struct shk_pod_terms anti_affinity;
	struct shk_pod_terms spread;
	const struct shk_host_port *ports;
	size_t n_ports;
	size_t n_comparisons; /* to match one pod against all of them */
};

#endif
