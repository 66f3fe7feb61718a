/* document_encode.c - documents back into JSON. Keys are written in byte order, so that the text
 * is the canonical form that hashes and comparisons are made of. */
#include "document.h"

#include <string.h>

#include "mig_pool.h"
#include "shikiri/base/units.h"

static void put_labels(const struct shk_labels *labels, struct shk_json *json, const char *key)
{
	shk_json_object(json, key);
	for (size_t i = 0; i < labels->n; i++)
		shk_json_string(json, labels->items[i].key, labels->items[i].value);
	shk_json_object_end(json);
}

void put_texts(const char *const *texts, size_t n, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (size_t i = 0; i < n; i++)
		shk_json_string(json, NULL, texts[i]);
	shk_json_array_end(json);
}

/* --- selectors ---------------------------------------------------------------------------- */

static bool is_one_value(const struct shk_requirement *item)
{
	return item->op == SHK_SELECTOR_IN && item->n_values == 1;
}

/* Of several one-value requirements on a key only the first can be a matchLabels entry. */
static bool is_match_label(const struct shk_selector *selector, size_t i)
{
	const struct shk_requirement *item = &selector->items[i];

	if (!is_one_value(item))
		return false;
	return i == 0 || !is_one_value(item - 1) || strcmp(item[-1].key, item->key) != 0;
}

static const char *op_name(enum shk_selector_op op)
{
	switch (op) {
	case SHK_SELECTOR_IN:
		return "In";
	case SHK_SELECTOR_NOT_IN:
		return "NotIn";
	case SHK_SELECTOR_EXISTS:
		return "Exists";
	case SHK_SELECTOR_NOT_EXISTS:
		return "DoesNotExist";
	case SHK_SELECTOR_ABOVE:
	case SHK_SELECTOR_BELOW:
	case SHK_SELECTOR_INVALID:
		break;
	}
	return "";
}

static void put_expression(const struct shk_requirement *item, struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "key", item->key);
	shk_json_string(json, "operator", op_name(item->op));
	if (item->n_values > 0)
		put_texts(item->values, item->n_values, json, "values");
	shk_json_object_end(json);
}

static void put_selector(const struct shk_selector *selector, struct shk_json *json,
			 const char *key)
{
	size_t n_labels = 0;

	for (size_t i = 0; i < selector->n; i++)
		n_labels += is_match_label(selector, i);
	shk_json_object(json, key);
	if (n_labels < selector->n) {
		shk_json_array(json, "matchExpressions");
		for (size_t i = 0; i < selector->n; i++) {
			if (!is_match_label(selector, i))
				put_expression(&selector->items[i], json);
		}
		shk_json_array_end(json);
	}
	if (n_labels > 0) {
		shk_json_object(json, "matchLabels");
		for (size_t i = 0; i < selector->n; i++) {
			const struct shk_requirement *item = &selector->items[i];

			if (is_match_label(selector, i))
				shk_json_string(json, item->key, item->values[0]);
		}
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

/* --- specs -------------------------------------------------------------------------------- */

static void put_level(enum shk_level level, struct shk_json *json, const char *key)
{
	if (level != SHK_LEVEL_NONE)
		shk_json_string(json, key, shk_level_name(level));
}

void shk_quota_encode(const struct shk_tenant *tenant, struct shk_json *json)
{
	for (size_t i = 0; i < tenant->n_quota; i++) {
		const struct shk_quota_entry *entry = &tenant->quota[i];

		shk_json_object(json, entry->unit);
		if (entry->unlimited)
			shk_json_string(json, "ceiling", "unlimited");
		else if (!entry->has_guaranteed || entry->ceiling != entry->guaranteed)
			shk_json_parts_exact(json, "ceiling", entry->ceiling);
		if (entry->has_guaranteed)
			shk_json_parts_exact(json, "guaranteed", entry->guaranteed);
		if (entry->lendable > 0)
			shk_json_parts_exact(json, "lendable", entry->lendable);
		shk_json_object_end(json);
	}
}

static void put_people(const struct shk_people *people, struct shk_json *json, const char *key)
{
	if (people->n_groups + people->n_users == 0)
		return;
	shk_json_object(json, key);
	if (people->n_groups > 0)
		put_texts(people->groups, people->n_groups, json, "groups");
	if (people->n_users > 0)
		put_texts(people->users, people->n_users, json, "users");
	shk_json_object_end(json);
}

static void put_budget(const struct shk_allowance *budget, struct shk_json *json)
{
	if (budget->period == SHK_CALENDAR_NONE)
		return;
	shk_json_object(json, "budget");
	if (budget->has_limit[SHK_SPENDING_COST])
		shk_json_parts_exact(json, "cost", budget->limit[SHK_SPENDING_COST]);
	if (budget->has_limit[SHK_SPENDING_GPU_HOURS])
		shk_json_parts_exact(json, "gpuHours", budget->limit[SHK_SPENDING_GPU_HOURS]);
	shk_json_string(json, "period", shk_calendar_name(budget->period));
	shk_json_object_end(json);
}

void shk_tenant_spec_encode(const struct shk_tenant *tenant, struct shk_json *json)
{
	put_people(&tenant->admins, json, "admins");
	put_budget(&tenant->budget, json);
	if (tenant->display_name)
		shk_json_string(json, "displayName", tenant->display_name);
	put_level(tenant->isolation, json, "isolation");
	if (tenant->has_max_priority)
		shk_json_int(json, "maxPriority", tenant->max_priority);
	put_people(&tenant->members, json, "members");
	if (tenant->has_selector)
		put_selector(&tenant->namespace_selector, json, "namespaceSelector");
	if (tenant->n_namespaces > 0)
		put_texts(tenant->namespaces, tenant->n_namespaces, json, "namespaces");
	put_level(tenant->pod_isolation, json, "podIsolation");
	if (tenant->n_quota > 0) {
		shk_json_object(json, "quota");
		shk_quota_encode(tenant, json);
		shk_json_object_end(json);
	}
	if (tenant->suspended)
		shk_json_bool(json, "suspended", true);
	if (tenant->domain_stated)
		shk_json_string(json, "trustDomain", tenant->domain);
	if (tenant->weight_micro > 0)
		put_micro(tenant->weight_micro, json, "weight");
}

static void put_band_spec(const struct shk_band *band, struct shk_json *json)
{
	char text[32];

	if (band->max_idle_ms > 0)
		shk_json_string(json, "maxIdle",
				shk_duration_print(band->max_idle_ms, text, sizeof text));
	if (band->max_priority != INT32_MAX)
		shk_json_int(json, "maxPriority", band->max_priority);
	if (band->max_runtime_ms > 0)
		shk_json_string(json, "maxRuntime",
				shk_duration_print(band->max_runtime_ms, text, sizeof text));
	if (!band->may_borrow)
		shk_json_bool(json, "mayBorrow", false);
	if (band->min_priority != INT32_MIN)
		shk_json_int(json, "minPriority", band->min_priority);
	if (band->min_runtime_ms > 0)
		shk_json_string(json, "minRuntime",
				shk_duration_print(band->min_runtime_ms, text, sizeof text));
	if (band->lists_preempts)
		put_texts(band->preempts, band->n_preempts, json, "preempts");
	if (!band->reclaimable)
		shk_json_bool(json, "reclaimable", false);
}

static void put_stated(int64_t number, struct shk_json *json, const char *key)
{
	if (number != 0)
		shk_json_int(json, key, number);
}

static void put_mig_profiles(const struct shk_vector *profiles, struct shk_json *json)
{
	if (profiles->n == 0)
		return;
	shk_json_object(json, "migProfiles");
	for (size_t i = 0; i < profiles->n; i++)
		shk_json_int(json, profiles->items[i].resource, profiles->items[i].count);
	shk_json_object_end(json);
}

/* Only what was said: a default isn't the same, as it never contradicts a label. */
static void put_node_facts_spec(const struct shk_node_facts_doc *facts, struct shk_json *json)
{
	put_stated(facts->cards, json, "cards");
	put_stated(facts->compute_slices, json, "computeSlices");
	put_stated(facts->memory_gib, json, "memoryGiB");
	put_stated(facts->memory_slices, json, "memorySlices");
	if (facts->mig_profile)
		shk_json_string(json, "migProfile", facts->mig_profile);
	put_mig_profiles(&facts->mig_profiles, json);
	put_selector(&facts->node_selector, json, "nodeSelector");
	if (facts->overrides)
		shk_json_bool(json, "override", true);
	if (facts->product)
		shk_json_string(json, "product", facts->product);
	put_stated(facts->replicas, json, "replicas");
	if (facts->sharing != SHK_SHARING_UNKNOWN)
		shk_json_string(json, "sharing", shk_sharing_name(facts->sharing));
}

static void put_grant_spec(const struct shk_grant *grant, struct shk_json *json)
{
	if (!grant->has_guaranteed || grant->ceiling != grant->guaranteed)
		shk_json_parts_exact(json, "ceiling", grant->ceiling);
	if (grant->has_guaranteed)
		shk_json_parts_exact(json, "guaranteed", grant->guaranteed);
	shk_json_string(json, "reason", grant->reason);
	shk_json_string(json, "tenant", grant->tenant);
	shk_json_string(json, "unit", grant->unit);
	shk_json_time(json, "until", grant->until_s);
}

/* --- documents ---------------------------------------------------------------------------- */

void shk_document_spec_encode(const struct shk_document *document, struct shk_json *json)
{
	switch (document->kind) {
	case SHK_DOCUMENT_TRUST_DOMAIN:
		put_level(document->domain.isolation, json, "isolation");
		break;
	case SHK_DOCUMENT_TENANT:
		shk_tenant_spec_encode(&document->tenant, json);
		break;
	case SHK_DOCUMENT_PRIORITY_BAND:
		put_band_spec(&document->band, json);
		break;
	case SHK_DOCUMENT_NODE_FACTS:
		put_node_facts_spec(&document->node_facts, json);
		break;
	case SHK_DOCUMENT_GRANT:
		put_grant_spec(&document->grant, json);
		break;
	case SHK_DOCUMENT_MIG_POOL:
		put_mig_pool_spec(&document->mig_pool, json);
		put_selector(&document->mig_pool.node_selector, json, "nodeSelector");
		break;
	case SHK_DOCUMENT_UNKNOWN:
	case SHK_DOCUMENT_KIND_COUNT:
		break;
	}
}

void shk_document_encode(const struct shk_document *document, struct shk_json *json)
{
	const struct shk_labels *labels = shk_document_labels(document);

	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", DOCUMENT_API_VERSION);
	shk_json_string(json, "kind", shk_document_kind_name(document->kind));
	shk_json_object(json, "metadata");
	if (labels->n > 0)
		put_labels(labels, json, "labels");
	shk_json_string(json, "name", document->name);
	shk_json_object_end(json);
	shk_json_object(json, "spec");
	shk_document_spec_encode(document, json);
	shk_json_object_end(json);
	shk_json_object_end(json);
}
