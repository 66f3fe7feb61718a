/* pod_rules.c - a pod's required affinity, anti-affinity, topology spreading and host ports. What
 * is invalid or too long is marked as unreadable, and is no error. */
#include "objects.h"

#include <string.h>

#include "shikiri/base/hash.h"

#define MOST             ((size_t)64)   /* of anything in one place */
#define MOST_COMPARISONS ((size_t)256)  /* in one list of terms: each pod is matched against it */
#define MOST_PORTS       ((size_t)1024) /* of one container, with and without hostPort */

struct texts {
	const char *const *items;
	size_t n;
};

struct term_draft {
	struct shk_pod_term term;
	struct texts match_keys;
	struct texts mismatch_keys;
	const char *when_unsatisfiable;
	const char *affinity_policy;
	const char *taints_policy;
};

#define AT(member) .offset = offsetof(struct term_draft, member)
#define TEXTS(items, n)                                                                            \
	.read = read_any_texts, AT(items), .count = offsetof(struct term_draft, n), .most = MOST

static const struct field term_fields[] = {
    {.key = "topologyKey", .read = read_text, AT(term.topology_key), .is_required = true},
    {.key = "labelSelector", .read = read_label_selector, AT(term.pods)},
    {.key = "namespaces", TEXTS(term.namespaces, term.n_namespaces)},
    {.key = "namespaceSelector", .read = read_label_selector, AT(term.namespace_selector)},
    {.key = "matchLabelKeys", TEXTS(match_keys.items, match_keys.n)},
    {.key = "mismatchLabelKeys", TEXTS(mismatch_keys.items, mismatch_keys.n)},
    {.key = "whenUnsatisfiable", .read = read_text, AT(when_unsatisfiable)},
    {.key = "maxSkew", .read = read_int, AT(term.max_skew), .min = 1, .max = INT32_MAX},
    {.key = "minDomains", .read = read_int, AT(term.min_domains), .min = 1, .max = INT32_MAX},
    {.key = "nodeAffinityPolicy", .read = read_text, AT(affinity_policy)},
    {.key = "nodeTaintsPolicy", .read = read_text, AT(taints_policy)},
};

static const struct shape term_shape = {SHAPE_FIELDS(term_fields)};
static const struct list_rule term_list = {sizeof(struct term_draft), &term_shape};

static const struct field list_fields[] = {
    {.key = REQUIRED_KEY, .read = read_list, .most = MOST, .rule = &term_list},
    {.key = "topologySpreadConstraints", .read = read_list, .most = MOST, .rule = &term_list},
};

const struct shape pod_terms_shape = {SHAPE_FIELDS(list_fields)};

/* --- terms ----------------------------------------------------------------------------------- */

static bool has_requirement(const struct shk_selector *selector, const char *key,
			    enum shk_selector_op op)
{
	for (size_t i = 0; i < selector->n; i++) {
		if (selector->items[i].op == op && strcmp(selector->items[i].key, key) == 0)
			return true;
	}
	return false;
}

/* The API server does this when it creates a pod, so only a manifest may lack the result. */
static void merge_label_keys(struct shk_arena *arena, const struct texts *keys,
			     enum shk_selector_op op, const struct shk_labels *labels,
			     struct shk_selector *selector)
{
	struct shk_requirement *items =
	    SHK_NEW_ARRAY(arena, selector->n + keys->n, struct shk_requirement);
	const char **values = SHK_NEW_ARRAY(arena, keys->n, const char *);

	for (size_t i = 0; i < selector->n; i++)
		items[i] = selector->items[i];
	selector->items = items;
	for (size_t i = 0; i < keys->n; i++) {
		values[i] = shk_labels_get(labels, keys->items[i]);
		if (values[i] && !has_requirement(selector, keys->items[i], op))
			items[selector->n++] =
			    (struct shk_requirement){keys->items[i], op, &values[i], 1};
	}
}

static size_t count_comparisons(const struct shk_pod_term *term)
{
	const struct shk_selector *pods = &term->pods.requirements;
	const struct shk_selector *namespaces = &term->namespace_selector.requirements;
	size_t n = 1 + term->n_namespaces + pods->n + namespaces->n;

	for (size_t i = 0; i < pods->n; i++)
		n += pods->items[i].n_values;
	for (size_t i = 0; i < namespaces->n; i++)
		n += namespaces->items[i].n_values;
	return n;
}

/* Keeps the scope of the term as far as it is certain. */
static struct shk_pod_term unreadable_term(struct shk_arena *arena, const json_t *value)
{
	return (struct shk_pod_term){
	    .topology_key = shk_arena_strdup(arena, member_text(value, "topologyKey")),
	    .namespace_selector.is_present = !value || json_object_get(value, "namespaces") ||
					     json_object_get(value, "namespaceSelector"),
	    .is_unreadable = true,
	};
}

static struct shk_pod_term read_term(struct shk_arena *arena, const json_t *value,
				     const struct shk_labels *labels)
{
	struct term_draft draft = {.term = {.max_skew = 1, .min_domains = 1}};
	struct shk_selector *selector = &draft.term.pods.requirements;

	if (!json_is_object(value) || !read_part(arena, value, &term_shape, &draft))
		return unreadable_term(arena, value);
	if (draft.term.pods.is_present) {
		merge_label_keys(arena, &draft.match_keys, SHK_SELECTOR_IN, labels, selector);
		merge_label_keys(arena, &draft.mismatch_keys, SHK_SELECTOR_NOT_IN, labels,
				 selector);
	}
	draft.term.ignores_node_affinity = shk_str_equals(draft.affinity_policy, "Ignore");
	draft.term.honors_taints = shk_str_equals(draft.taints_policy, "Honor");
	return draft.term;
}

static struct shk_pod_terms read_terms(struct shk_arena *arena, const json_t *list,
				       const struct shk_labels *labels, size_t *n_comparisons)
{
	size_t n_listed = json_array_size(list);
	struct shk_pod_term *terms;
	size_t cost = 0;
	size_t n = 0;

	if (!list || json_is_null(list))
		return (struct shk_pod_terms){0};
	terms = SHK_NEW_ARRAY(arena, n_listed > MOST ? 1 : n_listed + 1, struct shk_pod_term);
	if (!json_is_array(list) || n_listed > MOST) {
		terms[0] = unreadable_term(arena, NULL);
		return (struct shk_pod_terms){terms, 1};
	}
	for (size_t i = 0; i < n_listed; i++) {
		const json_t *value = json_array_get(list, i);

		if (shk_str_equals(member_text(value, "whenUnsatisfiable"), "ScheduleAnyway"))
			continue;
		terms[n] = read_term(arena, value, labels);
		if (cost + count_comparisons(&terms[n]) > MOST_COMPARISONS)
			terms[n] = unreadable_term(arena, value);
		cost += count_comparisons(&terms[n++]);
	}
	*n_comparisons += cost;
	return (struct shk_pod_terms){terms, n};
}

/* --- host ports ------------------------------------------------------------------------------ */

struct port_draft {
	struct shk_host_port port;
	int64_t container_port;
};

struct ports_draft {
	const struct port_draft *items;
	size_t n;
};

static const struct field port_fields[] = {
    {.key = "hostPort",
     .read = read_int,
     .offset = offsetof(struct port_draft, port.number),
     .max = UINT16_MAX},
    {.key = "containerPort",
     .read = read_int,
     .offset = offsetof(struct port_draft, container_port),
     .max = UINT16_MAX},
    {.key = "protocol", .read = read_text, .offset = offsetof(struct port_draft, port.protocol)},
    {.key = "hostIP", .read = read_text, .offset = offsetof(struct port_draft, port.ip)},
};

static const struct shape port_shape = {SHAPE_FIELDS(port_fields)};
static const struct list_rule port_list = {sizeof(struct port_draft), &port_shape};

static const struct field ports_fields[] = {
    {.key = "ports",
     .read = read_list,
     .count = offsetof(struct ports_draft, n),
     .most = MOST_PORTS,
     .rule = &port_list},
};

const struct shape ports_shape = {SHAPE_FIELDS(ports_fields)};

struct ports {
	struct shk_host_port *items;
	size_t n;
	size_t cap;
	bool has_host_network;
	bool is_unreadable;
};

/* With hostNetwork, the API server defaults hostPort to containerPort. */
static void add_ports(struct shk_arena *arena, const json_t *container, struct ports *ports)
{
	struct ports_draft draft = {.n = 0};

	if (!read_part(arena, container, &ports_shape, &draft))
		ports->is_unreadable = true;
	for (size_t i = 0; i < draft.n && !ports->is_unreadable; i++) {
		struct shk_host_port port = draft.items[i].port;

		if (port.number == 0 && ports->has_host_network)
			port.number = draft.items[i].container_port;
		if (port.number == 0)
			continue;
		if (!port.protocol || !*port.protocol)
			port.protocol = "TCP";
		if (shk_str_equals(port.ip, "") || shk_str_equals(port.ip, "0.0.0.0"))
			port.ip = NULL;
		ports->items =
		    shk_arena_grow(arena, ports->items, ports->n, &ports->cap, sizeof port);
		ports->items[ports->n++] = port;
		ports->is_unreadable = ports->n > MOST;
	}
}

/* Of init containers, only sidecars keep their ports. */
static void read_ports(struct shk_arena *arena, const json_t *spec, struct shk_pod_rules *rules)
{
	static const struct shk_host_port any = {.protocol = ""};
	const json_t *containers = json_object_get(spec, "containers");
	const json_t *init = json_object_get(spec, "initContainers");
	struct ports ports = {.has_host_network =
				  json_is_true(json_object_get(spec, "hostNetwork"))};

	for (size_t i = 0; i < json_array_size(containers); i++)
		add_ports(arena, json_array_get(containers, i), &ports);
	for (size_t i = 0; i < json_array_size(init); i++) {
		if (shk_str_equals(member_text(json_array_get(init, i), "restartPolicy"), "Always"))
			add_ports(arena, json_array_get(init, i), &ports);
	}
	rules->ports = ports.is_unreadable ? &any : ports.items;
	rules->n_ports = ports.is_unreadable ? 1 : ports.n;
	rules->n_comparisons += rules->n_ports;
}

/* --- the digest ------------------------------------------------------------------------------ */

static void put_text(struct shk_buf *buf, const char *text)
{
	shk_buf_printf(buf, "%zu:%s", text ? strlen(text) + 1 : 0, text ? text : "");
}

static void put_selector(struct shk_buf *buf, const struct shk_label_selector *selector)
{
	shk_buf_printf(buf, "{%d", selector->is_present);
	for (size_t i = 0; i < selector->requirements.n; i++) {
		const struct shk_requirement *item = &selector->requirements.items[i];

		shk_buf_printf(buf, "(%d ", (int)item->op);
		put_text(buf, item->key);
		for (size_t k = 0; k < item->n_values; k++)
			put_text(buf, item->values[k]);
	}
}

static void put_terms(struct shk_buf *buf, const struct shk_pod_terms *terms)
{
	for (size_t i = 0; i < terms->n; i++) {
		const struct shk_pod_term *term = &terms->items[i];

		shk_buf_printf(buf, "[%lld %lld %d%d%d ", (long long)term->max_skew,
			       (long long)term->min_domains, term->ignores_node_affinity,
			       term->honors_taints, term->is_unreadable);
		put_text(buf, term->topology_key);
		for (size_t k = 0; k < term->n_namespaces; k++)
			put_text(buf, term->namespaces[k]);
		put_selector(buf, &term->pods);
		put_selector(buf, &term->namespace_selector);
	}
	shk_buf_putc(buf, ';');
}

static const char *digest_of(struct shk_arena *arena, const struct shk_pod_rules *rules)
{
	char *hex = shk_arena_alloc(arena, SHK_SHA256_HEX);
	struct shk_buf buf = {0};

	put_terms(&buf, &rules->affinity);
	put_terms(&buf, &rules->anti_affinity);
	put_terms(&buf, &rules->spread);
	for (size_t i = 0; i < rules->n_ports; i++) {
		shk_buf_printf(&buf, "[%lld ", (long long)rules->ports[i].number);
		put_text(&buf, rules->ports[i].protocol);
		put_text(&buf, rules->ports[i].ip);
	}
	shk_sha256_hex(buf.data, buf.len, hex);
	shk_buf_fini(&buf);
	return hex;
}

static const json_t *required(const json_t *spec, const char *kind)
{
	return json_object_get(json_object_get(json_object_get(spec, "affinity"), kind),
			       REQUIRED_KEY);
}

void pod_rules_read(struct shk_arena *arena, const json_t *value, struct shk_pod *pod)
{
	const json_t *spec = json_object_get(value, "spec");
	struct shk_pod_rules rules = {.n_comparisons = 0};
	struct shk_pod_rules *kept;

	rules.anti_affinity = read_terms(arena, required(spec, "podAntiAffinity"), &pod->labels,
					 &rules.n_comparisons);
	if (!pod->node_name) {
		rules.affinity = read_terms(arena, required(spec, "podAffinity"), &pod->labels,
					    &rules.n_comparisons);
		rules.spread = read_terms(arena, json_object_get(spec, "topologySpreadConstraints"),
					  &pod->labels, &rules.n_comparisons);
	}
	read_ports(arena, spec, &rules);
	if (rules.affinity.n + rules.anti_affinity.n + rules.spread.n + rules.n_ports == 0)
		return;
	rules.digest = digest_of(arena, &rules);
	kept = SHK_NEW(arena, struct shk_pod_rules);
	*kept = rules;
	pod->rules = kept;
}
