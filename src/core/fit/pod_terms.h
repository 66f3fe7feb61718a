/* pod_terms.h - whether one pod's term or host port concerns another pod. */
#ifndef SHIKIRI_CORE_POD_TERMS_H
#define SHIKIRI_CORE_POD_TERMS_H

#include "shikiri/core/view.h"

/* The lesser of two is their conjunction. */
enum shk_match { SHK_MATCH_NO, SHK_MATCH_UNKNOWN, SHK_MATCH_YES };

/* Never NULL. */
const struct shk_pod_rules *shk_pod_rules_of(const struct shk_pod *pod);

enum shk_match shk_term_matches(const struct shk_view *view, const struct shk_pod_term *term,
				const struct shk_pod *owner, const struct shk_pod *other);
/* kube-scheduler counts only a pod that matches all of the owner's affinity terms. */
enum shk_match shk_affinity_matches(const struct shk_view *view, const struct shk_pod *owner,
				    const struct shk_pod *other);
enum shk_match shk_host_ports_conflict(const struct shk_pod *a, const struct shk_pod *b);

/* What the node inclusion policies of a pod's spread constraints depend on. */
struct shk_node_inclusion {
	bool is_selected;
	bool is_tolerated;
};

struct shk_node_inclusion shk_node_inclusion(const struct shk_pod *pod,
					     const struct shk_node_facts *node);

#endif
