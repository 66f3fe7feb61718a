#include "pod_terms.h"

#include <string.h>

#define NAME_LABEL "kubernetes.io/metadata.name"

static enum shk_match both(enum shk_match a, enum shk_match b)
{
	return a < b ? a : b;
}

const struct shk_pod_rules *shk_pod_rules_of(const struct shk_pod *pod)
{
	static const struct shk_pod_rules none;

	return pod->rules ? pod->rules : &none;
}

/* labels is NULL if they are unknown. */
static enum shk_match selects(const struct shk_selector *selector, const struct shk_labels *labels)
{
	if (selector->n == 0)
		return SHK_MATCH_YES;
	if (!labels)
		return SHK_MATCH_UNKNOWN;
	return shk_selector_matches(selector, labels) ? SHK_MATCH_YES : SHK_MATCH_NO;
}

/* A snapshot may lack the Namespace, but the API server labels each one with its name. */
static enum shk_match selects_namespace(const struct shk_tenancy *tenancy,
					const struct shk_selector *selector, const char *name)
{
	const struct shk_labels by_name = {&(struct shk_pair){NAME_LABEL, name}, 1};
	const struct shk_labels *labels = NULL;
	enum shk_match match = SHK_MATCH_YES;
	uint32_t at;

	if (selector->n > 0 && shk_map_find(&tenancy->namespace_by_name, name, &at) &&
	    !tenancy->namespaces[at].fault)
		labels = &tenancy->namespaces[at].labels;
	for (size_t i = 0; i < selector->n; i++) {
		const struct shk_selector one = {&selector->items[i], 1};
		bool is_name = strcmp(one.items->key, NAME_LABEL) == 0;

		match = both(match, selects(&one, is_name ? &by_name : labels));
	}
	return match;
}

static enum shk_match covers_namespace(const struct shk_view *view, const struct shk_pod_term *term,
				       const struct shk_pod *owner, const char *name)
{
	for (size_t i = 0; i < term->n_namespaces; i++) {
		if (strcmp(term->namespaces[i], name) == 0)
			return SHK_MATCH_YES;
	}
	if (term->namespace_selector.is_present)
		return selects_namespace(view->tenancy, &term->namespace_selector.requirements,
					 name);
	return term->n_namespaces == 0 && strcmp(owner->namespace_, name) == 0 ? SHK_MATCH_YES
									       : SHK_MATCH_NO;
}

enum shk_match shk_term_matches(const struct shk_view *view, const struct shk_pod_term *term,
				const struct shk_pod *owner, const struct shk_pod *other)
{
	enum shk_match match = covers_namespace(view, term, owner, other->namespace_);

	if (match == SHK_MATCH_NO || term->is_unreadable)
		return both(match, SHK_MATCH_UNKNOWN);
	if (!term->pods.is_present)
		return SHK_MATCH_NO;
	return both(match, selects(&term->pods.requirements,
				   other->has_unknown_labels ? NULL : &other->labels));
}

enum shk_match shk_affinity_matches(const struct shk_view *view, const struct shk_pod *owner,
				    const struct shk_pod *other)
{
	const struct shk_pod_terms *terms = &shk_pod_rules_of(owner)->affinity;
	enum shk_match match = terms->n > 0 ? SHK_MATCH_YES : SHK_MATCH_NO;

	for (size_t i = 0; i < terms->n && match != SHK_MATCH_NO; i++)
		match = both(match, shk_term_matches(view, &terms->items[i], owner, other));
	return match;
}

enum shk_match shk_host_ports_conflict(const struct shk_pod *a, const struct shk_pod *b)
{
	const struct shk_pod_rules *own = shk_pod_rules_of(a);
	const struct shk_pod_rules *other = shk_pod_rules_of(b);

	for (size_t i = 0; i < own->n_ports * other->n_ports; i++) {
		const struct shk_host_port *x = &own->ports[i % own->n_ports];
		const struct shk_host_port *y = &other->ports[i / own->n_ports];

		if (x->number == 0 || y->number == 0)
			return SHK_MATCH_UNKNOWN;
		if (x->number == y->number && strcmp(x->protocol, y->protocol) == 0 &&
		    (!x->ip || !y->ip || strcmp(x->ip, y->ip) == 0))
			return SHK_MATCH_YES;
	}
	return SHK_MATCH_NO;
}

struct shk_node_inclusion shk_node_inclusion(const struct shk_pod *pod,
					     const struct shk_node_facts *node)
{
	static const struct shk_placement unconstrained;
	const struct shk_placement *placement = pod->placement ? pod->placement : &unconstrained;
	bool is_tolerated = true;

	for (size_t i = 0; is_tolerated && i < node->n_taints; i++)
		is_tolerated = !shk_taint_keeps_off(&node->taints[i], placement);
	return (struct shk_node_inclusion){shk_placement_selects(placement, node), is_tolerated};
}
