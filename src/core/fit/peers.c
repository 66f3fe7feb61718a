/* The rules are those of kube-scheduler's InterPodAffinity, PodTopologySpread, NodePorts,
 * VolumeRestrictions, NodeResourcesFit and DynamicResources. */
#include "shikiri/core/peers.h"

#include "other_devices.h"
#include "pod_terms.h"
#include "shikiri/core/resource.h"

#define COMPARISONS_PER_CHECK 16 /* of labels, in the time of one node check */
#define TERMS_PER_CHECK       4
#define MOST_OTHERS           8 /* extended resources besides GPUs */

/* Matching pods in each domain of a topology. */
struct counter {
	struct shk_topology topology;
	int32_t *counts; /* NULL until a pod matches */
};

/* One counter for each topology key that is met. */
struct counters {
	struct shk_map keys;
	struct counter *items;
	size_t cap;
};

struct spread {
	struct counter counter;
	bool *includes;   /* by node */
	size_t n_domains; /* that have an included node */
	size_t *n_having; /* by count: how many of those domains have it */
	size_t cap_having;
	int32_t least;
	bool matches_self;
};

struct shk_peers {
	struct shk_pod_index *index;
	const struct shk_pod *pod;
	struct shk_pod_rules rules;
	struct shk_arena *arena;
	const struct shk_pod_log *log; /* the changes that can matter */
	size_t n_counted;              /* of them */
	struct counter *affinity;      /* these three are parallel to the rules */
	struct counter *anti_affinity;
	struct spread *spread;
	int64_t n_targets; /* pods that satisfy the affinity, in all domains */
	bool is_own_target;
	struct counters repelled; /* by the anti-affinity of other pods */
	int32_t *port_conflicts;  /* by node; NULL without host ports */
	int64_t *used;  /* by node, of other extended resources; NULL: none is requested */
	size_t *others; /* those among the pod's needs */
	size_t n_others;
	struct shk_other_devices *devices;
	const char *const *exclusive; /* the pod's ReadWriteOncePod claims */
	size_t n_exclusive;
	int32_t *n_users;       /* parallel to them */
	struct counters doubts; /* unknown matches, where they affect one domain */
	int32_t *node_doubts;   /* those that affect one node */
	int64_t n_wide_doubts;  /* those that affect every node */
	int64_t n_doubts;       /* all three */
	bool is_unreadable;     /* one of the pod's own terms */
};

static uint32_t domain_of(const struct counter *counter, uint32_t node)
{
	return counter->topology.domains ? counter->topology.domains[node] : SHK_NO_DOMAIN;
}

static int32_t count_at(const struct counter *counter, uint32_t node)
{
	uint32_t domain = domain_of(counter, node);

	return counter->counts && domain != SHK_NO_DOMAIN ? counter->counts[domain] : 0;
}

static bool any_at(const struct counters *counters, uint32_t node)
{
	for (size_t i = 0; i < counters->keys.n; i++) {
		if (count_at(&counters->items[i], node) > 0)
			return true;
	}
	return false;
}

/* Returns the change: 0 on a node that is in no domain. */
static int add(struct shk_peers *peers, struct counter *counter,
	       const struct shk_pod_change *change)
{
	uint32_t domain = domain_of(counter, change->node);

	if (domain == SHK_NO_DOMAIN)
		return 0;
	if (!counter->counts)
		counter->counts = SHK_NEW_ARRAY(peers->arena, counter->topology.n_domains, int32_t);
	counter->counts[domain] += change->sign;
	return change->sign;
}

static int add_by_key(struct shk_peers *peers, struct counters *counters, const char *key,
		      const struct shk_pod_change *change)
{
	uint32_t at = (uint32_t)counters->keys.n;

	if (!shk_map_find(&counters->keys, key, &at)) {
		if (!shk_labels_get(&peers->index->view->nodes[change->node]->base->facts->labels,
				    key))
			return 0;
		counters->items = shk_arena_grow(peers->arena, counters->items, at, &counters->cap,
						 sizeof *counters->items);
		counters->items[at] =
		    (struct counter){.topology = shk_pod_index_topology(peers->index, key)};
		(void)shk_map_add(&counters->keys, key, at);
	}
	return add(peers, &counters->items[at], change);
}

/* --- counting -------------------------------------------------------------------------------- */

/* Whether the match is certain. An unknown one puts its domain in doubt, or all without a key. */
static bool is_match(struct shk_peers *peers, enum shk_match match, const char *key,
		     const struct shk_pod_change *change)
{
	if (match == SHK_MATCH_UNKNOWN && key) {
		peers->n_doubts += add_by_key(peers, &peers->doubts, key, change);
	} else if (match == SHK_MATCH_UNKNOWN) {
		peers->n_wide_doubts += change->sign;
		peers->n_doubts += change->sign;
	}
	return match == SHK_MATCH_YES;
}

static void count_affinity(struct shk_peers *peers, const struct shk_pod_change *change)
{
	const struct shk_view *view = peers->index->view;
	const struct shk_pod_terms *theirs = &shk_pod_rules_of(change->pod)->anti_affinity;

	if (peers->rules.affinity.n > 0 &&
	    is_match(peers, shk_affinity_matches(view, peers->pod, change->pod), NULL, change)) {
		for (size_t i = 0; i < peers->rules.affinity.n; i++)
			peers->n_targets += add(peers, &peers->affinity[i], change);
	}
	for (size_t i = 0; i < peers->rules.anti_affinity.n; i++) {
		const struct shk_pod_term *term = &peers->rules.anti_affinity.items[i];

		if (is_match(peers, shk_term_matches(view, term, peers->pod, change->pod),
			     term->topology_key, change))
			(void)add(peers, &peers->anti_affinity[i], change);
	}
	for (size_t i = 0; i < theirs->n && !peers->pod->node_name; i++) {
		const struct shk_pod_term *term = &theirs->items[i];

		if (is_match(peers, shk_term_matches(view, term, change->pod, peers->pod),
			     term->topology_key, change))
			(void)add_by_key(peers, &peers->repelled, term->topology_key, change);
	}
}

/* Keeps the least count of any domain current in constant time. */
static void shift_spread(struct shk_peers *peers, struct spread *spread,
			 const struct shk_pod_change *change)
{
	int32_t before = count_at(&spread->counter, change->node);
	int32_t after = before + add(peers, &spread->counter, change);

	spread->n_having = shk_arena_grow(peers->arena, spread->n_having, (size_t)after,
					  &spread->cap_having, sizeof *spread->n_having);
	spread->n_having[before]--;
	spread->n_having[after]++;
	if (after < spread->least || spread->n_having[spread->least] == 0)
		spread->least = after;
}

/* Unlike affinity, spreading ignores terminating pods, and an empty selector counts none. */
static void count_spread(struct shk_peers *peers, const struct shk_pod_change *change)
{
	for (size_t i = 0; i < peers->rules.spread.n && !change->pod->deleting; i++) {
		const struct shk_pod_term *term = &peers->rules.spread.items[i];

		if (peers->spread[i].includes[change->node] && term->pods.requirements.n > 0 &&
		    is_match(peers,
			     shk_term_matches(peers->index->view, term, peers->pod, change->pod),
			     NULL, change))
			shift_spread(peers, &peers->spread[i], change);
	}
}

static void count_volume_users(struct shk_peers *peers, const struct shk_pod_change *change)
{
	for (size_t i = 0; i < peers->n_exclusive; i++) {
		if (shk_str_equals(change->pod->namespace_, peers->pod->namespace_) &&
		    shk_pod_mounts(change->pod, peers->exclusive[i]))
			peers->n_users[i] += change->sign;
	}
}

static void count(struct shk_peers *peers, const struct shk_pod_change *change)
{
	enum shk_match conflict = shk_host_ports_conflict(peers->pod, change->pod);

	count_affinity(peers, change);
	count_spread(peers, change);
	count_volume_users(peers, change);
	shk_other_devices_count(peers->devices, change->pod, change->sign);
	if (conflict == SHK_MATCH_YES)
		peers->port_conflicts[change->node] += change->sign;
	if (conflict == SHK_MATCH_UNKNOWN) {
		peers->node_doubts[change->node] += change->sign;
		peers->n_doubts += change->sign;
	}
	for (size_t i = 0; i < peers->n_others; i++) {
		const char *resource = peers->pod->needs[peers->others[i]].resource;

		peers->used[change->node * peers->n_others + i] +=
		    change->sign * shk_pod_request(change->pod, resource);
	}
}

static void catch_up(struct shk_peers *peers)
{
	while (peers->n_counted < peers->log->n)
		count(peers, &peers->log->items[peers->n_counted++]);
}

/* Returns false if nothing constrains the pod, or the node is unknown. */
static bool locate(struct shk_peers *peers, const struct shk_node *node, uint32_t *ret_at)
{
	if (!peers)
		return false;
	catch_up(peers);
	return (peers->log == &peers->index->log || peers->log->n > 0 || peers->is_unreadable) &&
	       shk_map_find(peers->index->view->node_index, node->base->facts->name, ret_at);
}

void shk_peers_assume(struct shk_peers *peers, const struct shk_pod *other,
		      const struct shk_node *node, int sign)
{
	struct shk_pod_change change = {.pod = other, .sign = sign};

	if (!locate(peers, node, &change.node))
		return;
	count(peers, &change);
	shk_other_devices_assume(peers->devices, other, sign);
}

/* --- setting up ------------------------------------------------------------------------------ */

/* Terms that cannot be read are not evaluated, and put every node in doubt. */
static void keep_readable(struct shk_peers *peers, struct shk_pod_terms *terms)
{
	bool is_readable = true;

	for (size_t i = 0; i < terms->n; i++)
		is_readable = is_readable && !terms->items[i].is_unreadable;
	peers->is_unreadable = peers->is_unreadable || !is_readable;
	if (!is_readable || peers->pod->node_name) /* kubelet checks only host ports */
		terms->n = 0;
}

static struct counter *new_counters(struct shk_peers *peers, const struct shk_pod_terms *terms)
{
	struct counter *counters = SHK_NEW_ARRAY(peers->arena, terms->n, struct counter);

	for (size_t i = 0; i < terms->n; i++)
		counters[i].topology =
		    shk_pod_index_topology(peers->index, terms->items[i].topology_key);
	return counters;
}

static bool has_spread_labels(const struct shk_peers *peers, uint32_t node)
{
	for (size_t i = 0; i < peers->rules.spread.n; i++) {
		if (domain_of(&peers->spread[i].counter, node) == SHK_NO_DOMAIN)
			return false;
	}
	return true;
}

/* A node counts only if it has the labels of all constraints. */
static void include_node(struct shk_peers *peers, uint32_t node)
{
	if (!has_spread_labels(peers, node))
		return;

	const struct shk_node_inclusion inclusion =
	    shk_node_inclusion(peers->pod, peers->index->view->nodes[node]->base->facts);

	for (size_t i = 0; i < peers->rules.spread.n; i++) {
		const struct shk_pod_term *term = &peers->rules.spread.items[i];

		peers->spread[i].includes[node] =
		    (inclusion.is_selected || term->ignores_node_affinity) &&
		    (inclusion.is_tolerated || !term->honors_taints);
	}
}

static void count_domains(const struct shk_peers *peers, struct spread *spread)
{
	bool *is_found = SHK_NEW_ARRAY(peers->arena, spread->counter.topology.n_domains, bool);

	for (uint32_t node = 0; node < peers->index->view->n_nodes; node++) {
		if (!spread->includes[node])
			continue;
		spread->n_domains += !is_found[domain_of(&spread->counter, node)];
		is_found[domain_of(&spread->counter, node)] = true;
	}
	spread->n_having =
	    shk_arena_grow(peers->arena, NULL, 0, &spread->cap_having, sizeof *spread->n_having);
	spread->n_having[0] = spread->n_domains;
}

static void set_up_spread(struct shk_peers *peers)
{
	const struct shk_view *view = peers->index->view;
	const struct shk_pod_terms *terms = &peers->rules.spread;
	const struct counter *counters = new_counters(peers, terms);

	peers->spread = SHK_NEW_ARRAY(peers->arena, terms->n, struct spread);
	for (size_t i = 0; i < terms->n; i++)
		peers->spread[i] = (struct spread){
		    .counter = counters[i],
		    .includes = SHK_NEW_ARRAY(peers->arena, view->n_nodes, bool),
		    .matches_self = shk_term_matches(view, &terms->items[i], peers->pod,
						     peers->pod) == SHK_MATCH_YES,
		};
	for (uint32_t node = 0; terms->n > 0 && node < view->n_nodes; node++)
		include_node(peers, node);
	for (size_t i = 0; i < terms->n; i++)
		count_domains(peers, &peers->spread[i]);
}

static bool is_other_resource(const struct shk_view *view, const struct shk_need *need)
{
	return need->count > 0 && !shk_resource_is_managed(need->resource, view->policy);
}

static int64_t allocatable(const struct shk_node_facts *node, const char *resource)
{
	for (size_t i = 0; i < node->n_resources; i++) {
		if (shk_str_equals(node->resources[i].resource, resource))
			return node->resources[i].allocatable;
	}
	return 0;
}

static bool is_unlisted(const struct shk_view *view, const char *resource)
{
	if (shk_resource_is_huge_pages(resource))
		return false;
	for (size_t i = 0; i < view->n_nodes; i++) {
		if (allocatable(view->nodes[i]->base->facts, resource) > 0)
			return false;
	}
	return true;
}

static size_t count_other_resources(const struct shk_view *view, const struct shk_pod *pod)
{
	size_t n = 0;

	for (size_t i = 0; i < pod->n_needs; i++)
		n += is_other_resource(view, &pod->needs[i]);
	return n;
}

const char *shk_pod_unlisted_resource(const struct shk_view *view, const struct shk_pod *pod)
{
	for (size_t i = 0, n = 0; i < pod->n_needs && n < MOST_OTHERS; i++) {
		if (!is_other_resource(view, &pod->needs[i]))
			continue;
		if (is_unlisted(view, pod->needs[i].resource))
			return pod->needs[i].resource;
		n++;
	}
	return NULL;
}

bool shk_pod_has_peers(const struct shk_view *view, const struct shk_pod *pod)
{
	return pod->rules || count_other_resources(view, pod) > 0 ||
	       shk_pod_has_exclusive_volume(view, pod) || shk_pod_count_other_asks(view, pod) > 0;
}

static void set_up_volumes(struct shk_peers *peers)
{
	const struct shk_volume_needs needs =
	    shk_volume_needs(peers->index->view, peers->pod, peers->arena);

	peers->exclusive = needs.exclusive;
	peers->n_exclusive = needs.n_exclusive;
	peers->n_users = SHK_NEW_ARRAY(peers->arena, needs.n_exclusive, int32_t);
}

static void set_up_nodes(struct shk_peers *peers)
{
	const struct shk_view *view = peers->index->view;
	size_t n_nodes = peers->rules.n_ports > 0 ? view->n_nodes : 0;

	peers->port_conflicts = SHK_NEW_ARRAY(peers->arena, n_nodes, int32_t);
	peers->node_doubts = SHK_NEW_ARRAY(peers->arena, n_nodes, int32_t);
	peers->others = SHK_NEW_ARRAY(peers->arena, peers->pod->n_needs, size_t);
	for (size_t i = 0, n = 0; i < peers->pod->n_needs; i++) {
		if (!is_other_resource(view, &peers->pod->needs[i]))
			continue;
		if (++n > MOST_OTHERS)
			peers->is_unreadable = true;
		else if (!is_unlisted(view, peers->pod->needs[i].resource))
			peers->others[peers->n_others++] = i;
	}
	peers->used = SHK_NEW_ARRAY(peers->arena, view->n_nodes * peers->n_others, int64_t);
}

struct shk_peers *shk_peers_new_cached(struct shk_pod_index *index, const struct shk_pod *pod,
				       struct shk_matcher *matcher, struct shk_arena *arena)
{
	struct shk_peers *peers = SHK_NEW(arena, struct shk_peers);

	*peers = (struct shk_peers){
	    .index = index, .pod = pod, .rules = *shk_pod_rules_of(pod), .arena = arena};
	peers->is_unreadable = pod->rules && pod->has_unknown_labels;
	keep_readable(peers, &peers->rules.affinity);
	keep_readable(peers, &peers->rules.anti_affinity);
	keep_readable(peers, &peers->rules.spread);
	peers->affinity = new_counters(peers, &peers->rules.affinity);
	peers->anti_affinity = new_counters(peers, &peers->rules.anti_affinity);
	peers->is_own_target = shk_affinity_matches(index->view, pod, pod) != SHK_MATCH_NO;
	shk_map_init(&peers->repelled.keys, arena, 0);
	shk_map_init(&peers->doubts.keys, arena, 0);
	set_up_spread(peers);
	set_up_nodes(peers);
	set_up_volumes(peers);
	peers->devices = shk_other_devices_new(index->view, pod, matcher, arena);
	peers->log = shk_pod_has_peers(index->view, pod) ? &index->log : &index->anti_affinity_log;
	return peers;
}

struct shk_peers *shk_peers_new(struct shk_pod_index *index, const struct shk_pod *pod,
				struct shk_arena *arena)
{
	return shk_peers_new_cached(index, pod, NULL, arena);
}

int64_t shk_peers_cost(const struct shk_pod_index *index, const struct shk_pod *pod)
{
	const struct shk_pod_rules *rules = shk_pod_rules_of(pod);
	size_t n_others = count_other_resources(index->view, pod);
	size_t n_terms = rules->affinity.n + rules->anti_affinity.n + rules->spread.n +
			 (n_others < MOST_OTHERS ? n_others : MOST_OTHERS) +
			 shk_pod_count_other_asks(index->view, pod) * TERMS_PER_CHECK;
	size_t n_volumes = shk_pod_has_exclusive_volume(index->view, pod) ? pod->volumes->n : 0;
	size_t each = rules->n_comparisons + (pod->n_needs > 1 ? pod->n_needs : 0) + n_volumes;

	return (int64_t)((index->log.n * each + index->anti_affinity_log.n) /
			     COMPARISONS_PER_CHECK +
			 index->view->n_nodes * n_terms / TERMS_PER_CHECK);
}

/* --- the filters ----------------------------------------------------------------------------- */

struct failure {
	enum shk_reason reason;
	const char *text;
	const char *key; /* the pod's own label key, resource or claim, to follow the text; or "" */
};

static const struct failure no_failure = {SHK_FITS, "", ""};

/* The first pod of a series that has affinity to itself may go to any node with the labels. */
static struct failure check_affinity(const struct shk_peers *peers, uint32_t node)
{
	bool is_first = peers->n_targets == 0 && peers->is_own_target;

	for (size_t i = 0; i < peers->rules.affinity.n; i++) {
		const struct counter *counter = &peers->affinity[i];

		if (domain_of(counter, node) == SHK_NO_DOMAIN)
			return (struct failure){SHK_REASON_POD_AFFINITY,
						"its pod affinity needs the node label ",
						counter->topology.key};
		if (count_at(counter, node) <= 0 && !is_first)
			return (struct failure){SHK_REASON_POD_AFFINITY,
						"no pod matches its pod affinity in the same ",
						counter->topology.key};
	}
	return no_failure;
}

static struct failure check_anti_affinity(const struct shk_peers *peers, uint32_t node)
{
	for (size_t i = 0; i < peers->rules.anti_affinity.n; i++) {
		if (count_at(&peers->anti_affinity[i], node) > 0)
			return (struct failure){SHK_REASON_POD_ANTI_AFFINITY,
						"its pod anti-affinity matches a pod in the same ",
						peers->anti_affinity[i].topology.key};
	}
	if (any_at(&peers->repelled, node))
		return (struct failure){SHK_REASON_POD_ANTI_AFFINITY,
					"the pod anti-affinity of another pod excludes it", ""};
	return no_failure;
}

static struct failure check_spread(const struct shk_peers *peers, uint32_t node)
{
	for (size_t i = 0; i < peers->rules.spread.n; i++) {
		const struct shk_pod_term *term = &peers->rules.spread.items[i];
		const struct spread *spread = &peers->spread[i];
		int32_t least = (int64_t)spread->n_domains < term->min_domains ? 0 : spread->least;

		if (domain_of(&spread->counter, node) == SHK_NO_DOMAIN)
			return (struct failure){SHK_REASON_TOPOLOGY_SPREAD,
						"its topology spreading needs the node label ",
						term->topology_key};
		if (count_at(&spread->counter, node) + spread->matches_self - least >
		    term->max_skew)
			return (struct failure){
			    SHK_REASON_TOPOLOGY_SPREAD,
			    "it would exceed the maxSkew of its spreading over ",
			    term->topology_key};
	}
	return no_failure;
}

static const char *find_lacking_class(const struct shk_peers *peers, uint32_t node, bool is_empty,
				      bool is_strict)
{
	return shk_other_devices_lack(peers->devices, peers->index->view->nodes[node]->base,
				      is_empty ? NULL : &peers->index->by_node[node], is_strict);
}

static struct failure check_devices(const struct shk_peers *peers, uint32_t node, bool is_empty)
{
	const char *class_ = find_lacking_class(peers, node, is_empty, false);

	if (!class_)
		return no_failure;
	if (is_empty)
		return (struct failure){SHK_REASON_NOT_ALLOCATABLE,
					"the node has too few matching devices of the DeviceClass ",
					class_};
	return (struct failure){SHK_REASON_INSUFFICIENT_RESOURCES,
				"other pods leave too few devices of the DeviceClass ", class_};
}

/* With other pods, or on the empty node. */
static struct failure check_resources(const struct shk_peers *peers, uint32_t node, bool is_empty)
{
	const struct shk_node_facts *facts = peers->index->view->nodes[node]->base->facts;

	for (size_t i = 0; i < peers->n_others; i++) {
		const struct shk_need *need = &peers->pod->needs[peers->others[i]];
		int64_t used = is_empty ? 0 : peers->used[node * peers->n_others + i];

		if (need->count <= allocatable(facts, need->resource) - used)
			continue;
		if (is_empty)
			return (struct failure){SHK_REASON_NOT_ALLOCATABLE,
						"its request exceeds the node's allocatable ",
						need->resource};
		return (struct failure){SHK_REASON_INSUFFICIENT_RESOURCES,
					"other pods leave too little ", need->resource};
	}
	return peers->devices ? check_devices(peers, node, is_empty) : no_failure;
}

static struct failure check_volumes(const struct shk_peers *peers)
{
	for (size_t i = 0; i < peers->n_exclusive; i++) {
		if (peers->n_users[i] > 0)
			return (struct failure){SHK_REASON_VOLUME_IN_USE,
						"another pod uses its ReadWriteOncePod claim ",
						peers->exclusive[i]};
	}
	return no_failure;
}

/* The causes that no drain of the node removes come first. */
static struct failure find_failure(const struct shk_peers *peers, uint32_t node)
{
	struct failure failure = check_resources(peers, node, true);

	if (failure.reason == SHK_FITS)
		failure = check_volumes(peers);
	if (failure.reason == SHK_FITS)
		failure = check_affinity(peers, node);
	if (failure.reason == SHK_FITS)
		failure = check_anti_affinity(peers, node);
	if (failure.reason == SHK_FITS)
		failure = check_spread(peers, node);
	if (failure.reason == SHK_FITS && peers->rules.n_ports > 0 &&
	    peers->port_conflicts[node] > 0)
		return (struct failure){SHK_REASON_HOST_PORT_IN_USE,
					"another pod uses one of its host ports", ""};
	return failure.reason == SHK_FITS ? check_resources(peers, node, false) : failure;
}

enum shk_reason shk_peers_check(struct shk_peers *peers, const struct shk_node *node)
{
	uint32_t at;

	return locate(peers, node, &at) ? find_failure(peers, at).reason : SHK_FITS;
}

const char *shk_peers_explain(struct shk_peers *peers, const struct shk_node *node,
			      struct shk_arena *arena)
{
	uint32_t at;
	const struct failure failure =
	    locate(peers, node, &at) ? find_failure(peers, at) : no_failure;

	return shk_arena_printf(arena, "%s%.317s", failure.text, failure.key);
}

bool shk_peers_admit(struct shk_peers *peers, const struct shk_node *node)
{
	uint32_t at;

	if (!locate(peers, node, &at))
		return true;
	return !peers->is_unreadable && peers->n_wide_doubts == 0 && !any_at(&peers->doubts, at) &&
	       (peers->rules.n_ports == 0 || peers->node_doubts[at] == 0) &&
	       find_failure(peers, at).reason == SHK_FITS &&
	       !find_lacking_class(peers, at, false, true);
}

bool shk_peers_hold_devices(struct shk_peers *peers, const struct shk_node *node)
{
	uint32_t at;

	return locate(peers, node, &at) && find_lacking_class(peers, at, false, false);
}

const char *shk_peers_doubt(struct shk_peers *peers)
{
	if (!peers)
		return NULL;
	catch_up(peers);
	if (peers->is_unreadable)
		return "an invalid or oversized pod affinity, anti-affinity or spread constraint";
	return peers->n_doubts > 0 ? "an inter-pod constraint that involves an unknown Namespace "
				     "or an oversized pod spec"
				   : NULL;
}

bool shk_pod_needs_peer(const struct shk_view *view, const struct shk_pod *pod,
			const struct shk_pod *other)
{
	return shk_affinity_matches(view, pod, other) != SHK_MATCH_NO;
}

bool shk_pod_follows(const struct shk_view *view, const struct shk_pod *pod)
{
	return shk_pod_has_affinity(pod) && !shk_pod_needs_peer(view, pod, pod);
}

bool shk_pod_repels(const struct shk_view *view, const struct shk_pod *pod,
		    const struct shk_pod *other)
{
	const struct shk_pod_terms *terms = &shk_pod_rules_of(pod)->anti_affinity;

	for (size_t i = 0; i < terms->n; i++) {
		if (shk_term_matches(view, &terms->items[i], pod, other) != SHK_MATCH_NO)
			return true;
	}
	return false;
}
