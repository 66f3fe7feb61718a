#include "document.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "shikiri/base/hash.h"
#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/core/gpu_health.h"
#include "shikiri/core/policy_lists.h"
#include "shikiri/core/resource.h"

#include "tree.h"

#define MICRO       INT64_C(1000000)
#define LONGEST_MS  (INT64_C(7) * 24 * 3600 * 1000)
#define DAY_MS      (INT64_C(24) * 3600 * 1000)
#define MAX_SHARES  4096
#define MAX_EVICTED 10000 /* a minute */
#define NUMBER_SIZE 32
#define NAME_SIZE   320 /* more than any resource name has */

/* --- readers ------------------------------------------------------------------------------ */

/* Which of two words stands for true. */
struct choice {
	const char *no;
	const char *yes;
};

static enum shk_status read_choice(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	const struct choice *choice = field->rule;
	bool *is_yes = field_at(field, target);
	const char *text = json_string_value(value);

	if (!shk_str_equals(text, choice->no) && !shk_str_equals(text, choice->yes))
		return spot_fail(spot, "neither %s nor %s", choice->no, choice->yes);
	*is_yes = shk_str_equals(text, choice->yes);
	return SHK_OK;
}

static int compare_named(const void *a, const void *b)
{
	const struct shk_named_micro *left = a;
	const struct shk_named_micro *right = b;

	return strcmp(left->name, right->name);
}

/* const struct shk_named_micro * and count; each of field->min..max millionths. */
static enum shk_status read_micros(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	const struct shk_named_micro **list = field_at(field, target);
	void *iter = NULL;
	const char *name;
	const json_t *decimal;
	size_t n = 0;

	if (!json_is_object(value))
		return spot_fail(spot, "not an object");

	struct shk_named_micro *items =
	    SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_named_micro);

	while (object_next(value, &iter, &name, &decimal)) {
		struct spot here = spot_key(spot, name);
		const char *text = scalar_text(spot->arena, decimal);
		int64_t micro;

		if (!text || !shk_decimal_micro(shk_sv(text), &micro))
			return spot_fail(&here, "not a decimal of at most six digits");
		if (micro < field->min || micro > field->max)
			return spot_fail(&here, "%s",
					 micro < field->min ? "must be above 0" : "too large");
		items[n].name = shk_arena_strdup(spot->arena, name);
		items[n++].micro = micro;
	}
	qsort(items, n, sizeof *items, compare_named);
	*list = items;
	memcpy((char *)target + field->count, &n, sizeof n);
	return SHK_OK;
}

/* int64_t: millionths of field->min..1. */
static enum shk_status read_fraction(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	int64_t *micro = field_at(field, target);

	if (!shk_decimal_micro(shk_sv(scalar_text(spot->arena, value)), micro) || *micro > MICRO)
		return spot_fail(spot, "not a decimal from 0 to 1");
	return *micro < field->min ? spot_fail(spot, "must be above 0") : SHK_OK;
}

static enum shk_status read_xids(const struct spot *spot, const struct field *field,
				 const json_t *value, void *target)
{
	bool *xids = field_at(field, target);

	if (!json_is_array(value))
		return spot_fail(spot, "not a list");
	memset(xids, 0, (SHK_XID_MAX + 1) * sizeof *xids);
	for (size_t i = 0; i < json_array_size(value); i++) {
		struct spot here = spot_item(spot, i);
		int64_t xid = json_integer_value(json_array_get(value, i));

		if (xid < 1 || xid > SHK_XID_MAX)
			return spot_fail(&here, "not an XID from 1 to %d", SHK_XID_MAX);
		if (shk_xid_is_from_application(xid))
			return spot_fail(&here, "any pod can raise XID %d on a healthy GPU",
					 (int)xid);
		xids[xid] = true;
	}
	return SHK_OK;
}

/* In byte order, whatever the order in the file. */
static enum shk_status read_sorted_texts(const struct spot *spot, const struct field *field,
					 const json_t *value, void *target)
{
	const char *const **list = field_at(field, target);
	enum shk_status status = read_texts(spot, field, value, target);
	size_t n;

	if (status)
		return status;
	memcpy(&n, (char *)target + field->count, sizeof n);

	const char **sorted = SHK_NEW_ARRAY(spot->arena, n, const char *);

	for (size_t i = 0; i < n; i++)
		sorted[i] = (*list)[i];
	qsort(sorted, n, sizeof *sorted, shk_str_compare);
	*list = sorted;
	return SHK_OK;
}

/* A resource name, or the beginning of some with '*' for the rest. */
static bool is_card_name(struct shk_sv text)
{
	char name[NAME_SIZE] = "";

	if (text.len == 0 || text.len >= sizeof name)
		return false;
	memcpy(name, text.data, text.len);
	if (name[text.len - 1] == '*')
		name[text.len - 1] = 'x'; /* any letter may stand there */
	return shk_resource_is_extended(name) && shk_name_is_label_key(shk_sv(name));
}

static const struct text_rule card_name = {is_card_name,
					   "a resource name as in vendor.example/gpu or "
					   "nvidia.com/GA102*"};

/* --- shapes: sections of spec, all about one struct shk_policy ------------------------------
 *
 * A stored policy must keep its hash, so every new field needs `is_added`. */

#define AT(member) .offset = offsetof(struct shk_policy, member)

static const struct choice deny_allow = {"deny", "allow"};
static const struct choice shared_card = {"shared", "card"};

static const struct field isolation_fields[] = {
    {.key = "acrossDomains", .read = read_level, AT(across_domains)},
    {.key = "sharedDisguised", .read = read_choice, AT(allow_disguised), .rule = &deny_allow},
    {.key = "vgpu", .read = read_choice, AT(vgpu_is_card), .rule = &shared_card},
    {.key = "infrastructureNamespaces",
     .read = read_sorted_texts,
     AT(infrastructure_namespaces),
     .count = offsetof(struct shk_policy, n_infrastructure_namespaces),
     .rule = &text_label},
    {.key = "unmappedNamespace", .read = read_choice, AT(allow_unmapped), .rule = &deny_allow},
};

static const struct field resources_fields[] = {
    {.key = "cards",
     .read = read_sorted_texts,
     AT(cards),
     .count = offsetof(struct shk_policy, n_cards),
     .rule = &card_name},
};

static const struct field dra_fields[] = {
    {.key = "drivers",
     .read = read_sorted_texts,
     AT(device_drivers),
     .count = offsetof(struct shk_policy, n_device_drivers),
     .rule = &text_subdomain},
    {.key = "classes",
     .read = read_sorted_texts,
     AT(gpu_classes),
     .count = offsetof(struct shk_policy, n_gpu_classes),
     .rule = &text_subdomain},
};

static const struct field shares_fields[] = {
    {.key = "timeSlicing", .read = read_int, AT(max_shares_time_slicing), .max = MAX_SHARES},
    {.key = "mps", .read = read_int, AT(max_shares_mps), .max = MAX_SHARES},
};

static const struct shape shares_shape = {SHAPE_FIELDS(shares_fields), .is_closed = true};

static const struct field sharing_fields[] = {
    {.key = "maxSharesPerContainer", .read = read_object, .rule = &shares_shape},
    {.key = "spareSoftPools", .read = read_int, AT(spare_soft_pools), .max = 1000},
};

static const struct word charge_words[] = {
    {"dominant", SHK_MIG_CHARGE_DOMINANT},
    {"compute", SHK_MIG_CHARGE_COMPUTE},
    {"memory", SHK_MIG_CHARGE_MEMORY},
};
static const struct words charges = {charge_words, 3, "dominant, compute or memory"};

static const struct field units_fields[] = {
    {.key = "migCharge", .read = read_word, AT(mig_charge), .rule = &charges},
    {.key = "modelFactors",
     .read = read_micros,
     AT(model_factors),
     .count = offsetof(struct shk_policy, n_model_factors),
     .min = 1,
     .max = 1000 * MICRO},
    {.key = "pricesPerHour",
     .read = read_micros,
     AT(prices),
     .count = offsetof(struct shk_policy, n_prices),
     .max = 1000000 * MICRO},
};

static const struct word objective_words[] = {
    {"pack", SHK_OBJECTIVE_PACK},
    {"spread", SHK_OBJECTIVE_SPREAD},
};
static const struct words objectives = {objective_words, 2, "pack or spread"};

static const struct word export_words[] = {
    {"rank", SHK_EXPORT_RANK},
    {"linear", SHK_EXPORT_LINEAR},
};
static const struct words exports = {export_words, 2, "rank or linear"};

static const struct choice honor_ignore = {"honor", "ignore"};

static const struct field packing_fields[] = {
    {.key = "preferences",
     .read = read_choice,
     AT(ignores_preferences),
     .rule = &honor_ignore,
     .is_added = true},
    {.key = "narrow", .read = read_bool, AT(narrow), .is_added = true},
    {.key = "objective", .read = read_word, AT(objective), .rule = &objectives},
    {.key = "quantumMilli", .read = read_int, AT(quantum_milli), .min = 1, .max = 1000},
    {.key = "export", .read = read_word, AT(export_form), .rule = &exports},
    {.key = "reserve",
     .read = read_micros,
     AT(reserve),
     .count = offsetof(struct shk_policy, n_reserve),
     .max = MICRO},
};

static const struct text_rule level_key = {shk_name_is_label_key, "the key of a node label"};

static const struct field topology_fields[] = {
    {.key = "levels",
     .read = read_texts,
     AT(topology_levels),
     .count = offsetof(struct shk_policy, n_topology_levels),
     .most = SHK_TOPOLOGY_LEVELS_MAX,
     .rule = &level_key},
};

static const struct field preemption_fields[] = {
    {.key = "askedForOurRefusals", .read = read_bool, AT(preempt_for_our_refusals)},
    {.key = "acrossDomains", .read = read_bool, AT(preempt_across_domains)},
};

static const struct choice all_same_unit = {"all", "sameUnit"};

static const struct field quota_fields[] = {
    {.key = "protect", .read = read_choice, AT(protects_same_unit), .rule = &all_same_unit},
};

static const struct field admin_fields[] = {
    {.key = "reasonForRaises", .read = read_bool, AT(reason_for_raises)},
};

static const struct field reclaim_fields[] = {
    {.key = "perMinute", .read = read_int, AT(reclaim_per_minute), .max = MAX_EVICTED},
    {.key = "ignoreVolumes", .read = read_bool, AT(reclaim_ignores_volumes), .is_added = true},
    {.key = "after",
     .read = read_duration,
     AT(reclaim_after_ms),
     .max = LONGEST_MS,
     .is_added = true},
    {.key = "fairShare", .read = read_bool, AT(reclaim_fair_share), .is_added = true},
    {.key = "surplus", .read = read_bool, AT(reclaims_surplus), .is_added = true},
};

static const struct choice enforce_off = {"enforce", "off"};

/* YAML reads an unquoted off as false. */
static enum shk_status read_queue_mode(const struct spot *spot, const struct field *field,
				       const json_t *value, void *target)
{
	*(bool *)field_at(field, target) = true;
	return json_is_false(value) ? SHK_OK : read_choice(spot, field, value, target);
}

static enum shk_status read_group_kinds(const struct spot *spot, const struct field *field,
					const json_t *value, void *target)
{
	unsigned *kinds = field_at(field, target);

	if (!json_is_array(value))
		return spot_fail(spot, "not a list");
	*kinds = 0;
	for (size_t i = 0; i < json_array_size(value); i++) {
		const char *name = json_string_value(json_array_get(value, i));
		struct spot here = spot_item(spot, i);
		size_t bit = 0;

		while (bit < SHK_N_GROUP_KINDS && !shk_str_equals(name, shk_group_kind_names[bit]))
			bit++;
		if (bit == SHK_N_GROUP_KINDS)
			return spot_fail(&here, "none of LeaderWorkerSet, PodGroup, KubeflowJob, "
						"JobSet, IndexedJob and Ray");
		*kinds |= 1U << bit;
	}
	return SHK_OK;
}

static const struct field queue_fields[] = {
    {.key = "mode", .read = read_queue_mode, AT(queue.is_off), .rule = &enforce_off},
    {.key = "halfLife", .read = read_duration, AT(queue.half_life_ms), .max = LONGEST_MS},
    {.key = "reserveAfter",
     .read = read_duration,
     AT(queue.reserve_after_ms),
     .min = 1000,
     .max = 366 * DAY_MS},
    {.key = "backfill",
     .read = read_duration,
     AT(queue.backfill_ms),
     .max = LONGEST_MS,
     .is_added = true},
    {.key = "maxReserved", .read = read_fraction, AT(queue.max_reserved_micro)},
    {.key = "inferGroups", .read = read_group_kinds, AT(queue.infer_groups), .is_added = true},
    {.key = "groupTimeout",
     .read = read_duration,
     AT(queue.group_timeout_ms),
     .min = 1000,
     .max = LONGEST_MS},
    {.key = "gateDepth", .read = read_int, AT(queue.gate_depth), .max = 100000, .is_added = true},
};

/* A budget's period is a month at most, and its rows may be looked at until it ends. */
static const struct field ledger_fields[] = {
    {.key = "keep",
     .read = read_duration,
     AT(ledger_keep_ms),
     .min = 31 * DAY_MS,
     .max = 36500 * DAY_MS},
};

static const struct field holds_fields[] = {
    {.key = "ttl", .read = read_duration, AT(hold_ttl_ms), .max = LONGEST_MS},
    {.key = "ttlWithVolumes", .read = read_duration, AT(hold_ttl_volumes_ms), .max = LONGEST_MS},
};

static const struct field limits_fields[] = {
    {.key = "staleness", .read = read_duration, AT(staleness_ms), .min = 1, .max = LONGEST_MS},
    {.key = "bindTimeout", .read = read_duration, AT(bind_timeout_ms), .min = 1, .max = LONGEST_MS},
    {.key = "maxGrace", .read = read_duration, AT(max_grace_ms), .max = 366 * DAY_MS},
};

static const struct field idle_fields[] = {
    {.key = "below", .read = read_fraction, AT(idle.below_micro), .min = 1},
    {.key = "after", .read = read_duration, AT(idle.after_ms), .max = LONGEST_MS},
};

static const struct word action_words[] = {
    {"off", SHK_HEALTH_OFF},
    {"report", SHK_HEALTH_REPORT},
    {"cordon", SHK_HEALTH_CORDON},
};
static const struct words actions = {action_words, 3, "off, report or cordon"};

/* YAML reads an unquoted off as false. */
static enum shk_status read_action(const struct spot *spot, const struct field *field,
				   const json_t *value, void *target)
{
	*(enum shk_health_action *)field_at(field, target) = SHK_HEALTH_OFF;
	return json_is_false(value) ? SHK_OK : read_word(spot, field, value, target);
}

static const struct field health_fields[] = {
    {.key = "action", .read = read_action, AT(health.action), .rule = &actions},
    {.key = "xids", .read = read_xids, AT(health.xids)},
    {.key = "maxCelsius", .read = read_int, AT(health.max_celsius), .min = 1, .max = 150},
    {.key = "hotFor", .read = read_duration, AT(health.hot_for_ms), .max = LONGEST_MS},
    {.key = "maxCordoned", .read = read_fraction, AT(health.max_cordoned_micro)},
};

static const struct shape idle_shape = {SHAPE_FIELDS(idle_fields), .is_closed = true};
static const struct shape health_shape = {SHAPE_FIELDS(health_fields), .is_closed = true};
static const struct shape admin_shape = {SHAPE_FIELDS(admin_fields), .is_closed = true};
static const struct shape quota_shape = {SHAPE_FIELDS(quota_fields), .is_closed = true};
static const struct shape isolation_shape = {SHAPE_FIELDS(isolation_fields), .is_closed = true};
static const struct shape dra_shape = {SHAPE_FIELDS(dra_fields), .is_closed = true};
static const struct shape resources_shape = {SHAPE_FIELDS(resources_fields), .is_closed = true};
static const struct shape sharing_shape = {SHAPE_FIELDS(sharing_fields), .is_closed = true};
static const struct shape units_shape = {SHAPE_FIELDS(units_fields), .is_closed = true};
static const struct shape packing_shape = {SHAPE_FIELDS(packing_fields), .is_closed = true};
static const struct shape topology_shape = {SHAPE_FIELDS(topology_fields), .is_closed = true};
static const struct shape preemption_shape = {SHAPE_FIELDS(preemption_fields), .is_closed = true};
static const struct shape reclaim_shape = {SHAPE_FIELDS(reclaim_fields), .is_closed = true};
static const struct shape queue_shape = {SHAPE_FIELDS(queue_fields), .is_closed = true};
static const struct shape ledger_shape = {SHAPE_FIELDS(ledger_fields), .is_closed = true};
static const struct shape holds_shape = {SHAPE_FIELDS(holds_fields), .is_closed = true};
static const struct shape limits_shape = {SHAPE_FIELDS(limits_fields), .is_closed = true};

static const struct field spec_fields[] = {
    {.key = "isolation", .read = read_object, .rule = &isolation_shape},
    {.key = "resources", .read = read_object, .rule = &resources_shape},
    {.key = "dra", .read = read_object, .rule = &dra_shape},
    {.key = "sharing", .read = read_object, .rule = &sharing_shape},
    {.key = "units", .read = read_object, .rule = &units_shape},
    {.key = "packing", .read = read_object, .rule = &packing_shape},
    {.key = "topology", .read = read_object, .rule = &topology_shape, .is_added = true},
    {.key = "preemption", .read = read_object, .rule = &preemption_shape},
    {.key = "reclaim", .read = read_object, .rule = &reclaim_shape},
    {.key = "queue", .read = read_object, .rule = &queue_shape, .is_added = true},
    {.key = "quota", .read = read_object, .rule = &quota_shape, .is_added = true},
    {.key = "admin", .read = read_object, .rule = &admin_shape},
    {.key = "ledger", .read = read_object, .rule = &ledger_shape},
    {.key = "holds", .read = read_object, .rule = &holds_shape},
    {.key = "limits", .read = read_object, .rule = &limits_shape},
    {.key = "idle", .read = read_object, .rule = &idle_shape, .is_added = true},
    {.key = "health", .read = read_object, .rule = &health_shape, .is_added = true},
};

static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields), .is_closed = true};

static const struct field meta_fields[] = {
    {.key = "name", .read = read_text, AT(name), .rule = &text_label},
    {.key = "labels", .read = read_ignored},
    {.key = "uid", .read = read_ignored},
    {.key = "resourceVersion", .read = read_ignored},
    {.key = "creationTimestamp", .read = read_ignored},
    {.key = "annotations", .read = read_ignored},
};

static const struct shape meta_shape = {SHAPE_FIELDS(meta_fields), .is_closed = true};

static enum shk_status read_policy_kind(const struct spot *spot, const struct field *,
					const json_t *value, void *)
{
	if (!shk_str_equals(json_string_value(value), "Policy"))
		return spot_fail(spot, "not Policy");
	return SHK_OK;
}

static const struct field policy_fields[] = {
    {.key = "apiVersion", .read = read_api_version, .is_required = true},
    {.key = "kind", .read = read_policy_kind, .is_required = true},
    {.key = "metadata", .read = read_object, .rule = &meta_shape},
    {.key = "spec", .read = read_object, .rule = &spec_shape},
    {.key = "status", .read = read_ignored},
    {.key = "warnings", .read = read_ignored}, /* the response to a PUT may have them */
};

static const struct shape policy_shape = {SHAPE_FIELDS(policy_fields), .is_closed = true};

static enum shk_status decode_policy(const struct spot *spot, const json_t *value,
				     const struct shape *shape, struct shk_policy *ret_policy)
{
	struct shk_policy policy;
	enum shk_status status;

	shk_policy_default(&policy);
	status = decode_object(spot, value, shape, &policy);
	if (status)
		return status;
	shk_policy_fill_hash(&policy);
	*ret_policy = policy;
	return SHK_OK;
}

enum shk_status read_policy(const struct spot *spot, const struct field *field, const json_t *value,
			    void *target)
{
	struct shk_rules *rules = field_at(field, target);
	struct shk_policy *policy = SHK_NEW(spot->arena, struct shk_policy);
	bool is_whole = json_object_get(value, "spec") || json_object_get(value, "kind");

	rules->policy = policy;
	return decode_policy(spot, value, is_whole ? &policy_shape : &spec_shape, policy);
}

enum shk_status shk_policy_decode(struct shk_sv text, struct shk_arena *arena,
				  struct shk_policy *ret_policy, struct shk_error *err)
{
	struct spot root = spot_root(arena, err);
	json_t *list;
	enum shk_status status = document_parse_one(text, "Policy", &list, err);

	if (status)
		return status;
	status = decode_policy(&root, json_array_get(list, 0), &policy_shape, ret_policy);
	if (status)
		status = tree_document_failed(err, text, list, 0);
	json_decref(list);
	return status;
}

/* --- encoding: keys in byte order ------------------------------------------------------------ */

void put_micro(int64_t micro, struct shk_json *json, const char *key)
{
	char text[NUMBER_SIZE];
	int len =
	    snprintf(text, sizeof text, "%" PRId64 ".%06" PRId64, micro / MICRO, micro % MICRO);

	while (text[len - 1] == '0')
		text[--len] = '\0';
	if (text[len - 1] == '.')
		text[--len] = '\0';
	shk_json_string(json, key, text);
}

static void put_micros(const struct field *field, const struct shk_policy *policy,
		       struct shk_json *json)
{
	const struct shk_named_micro *const *items = value_at(policy, field->offset);
	const size_t *n = value_at(policy, field->count);

	shk_json_object(json, field->key);
	for (size_t i = 0; i < *n; i++)
		put_micro((*items)[i].micro, json, (*items)[i].name);
	shk_json_object_end(json);
}

static void put_xids(const bool *xids, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (int xid = 1; xid <= SHK_XID_MAX; xid++) {
		if (xids[xid])
			shk_json_int(json, NULL, xid);
	}
	shk_json_array_end(json);
}

static void put_group_kinds(unsigned kinds, struct shk_json *json, const char *key)
{
	shk_json_array(json, key);
	for (size_t bit = 0; bit < SHK_N_GROUP_KINDS; bit++) {
		if (kinds & (1U << bit))
			shk_json_string(json, NULL, shk_group_kind_names[bit]);
	}
	shk_json_array_end(json);
}

static void put_value(struct field field, const struct shk_policy *policy, struct shk_json *json)
{
	const void *value = value_at(policy, field.offset);
	const struct choice *choice = field.rule;

	field.writes_default = true;
	field.read = field.read == read_action ? read_word : field.read;
	if (field.read == read_choice || field.read == read_queue_mode)
		shk_json_string(json, field.key, *(const bool *)value ? choice->yes : choice->no);
	else if (field.read == read_sorted_texts || field.read == read_texts)
		put_texts(*(const char *const *const *)value,
			  *(const size_t *)value_at(policy, field.count), json, field.key);
	else if (field.read == read_micros)
		put_micros(&field, policy, json);
	else if (field.read == read_fraction)
		put_micro(*(const int64_t *)value, json, field.key);
	else if (field.read == read_xids)
		put_xids(value, json, field.key);
	else if (field.read == read_group_kinds)
		put_group_kinds(*(const unsigned *)value, json, field.key);
	else
		(*writer_of(&field))(&field, policy, policy, json);
}

static void put_field(const struct field *field, const struct shk_policy *policy,
		      const struct shk_policy *omitted, struct shk_json *json);

static bool is_same_in(const struct field *field, const struct shk_policy *a,
		       const struct shk_policy *b)
{
	struct shk_buf texts[2] = {0};
	struct shk_json json;
	bool is_same;

	for (size_t i = 0; i < 2; i++) {
		shk_json_begin(&json, &texts[i]);
		shk_json_object(&json, NULL);
		put_field(field, i == 0 ? a : b, NULL, &json);
	}
	is_same = strcmp(texts[0].data, texts[1].data) == 0;
	shk_buf_fini(&texts[0]);
	shk_buf_fini(&texts[1]);
	return is_same;
}

/* A field that `is_added` is left out while it is as in `omitted`. With NULL, none is left out. */
static void put_field(const struct field *field, const struct shk_policy *policy,
		      const struct shk_policy *omitted, struct shk_json *json)
{
	if (omitted && field->is_added && is_same_in(field, policy, omitted))
		return;
	if (field->read != read_object) {
		put_value(*field, policy, json);
		return;
	}
	shk_json_object(json, field->key);
	for (const struct field *next = field_after(field->rule, ""); next;
	     next = field_after(field->rule, next->key))
		put_field(next, policy, omitted, json);
	shk_json_object_end(json);
}

static void put_policy(const struct shk_policy *policy, const struct shk_policy *omitted,
		       struct shk_json *json)
{
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", DOCUMENT_API_VERSION);
	shk_json_string(json, "kind", "Policy");
	SHK_JSON_TEMPLATE(json, "metadata", "{'name':?}", policy->name);
	put_field(shape_find(&policy_shape, shk_sv("spec")), policy, omitted, json);
	shk_json_object_end(json);
}

void shk_policy_encode(const struct shk_policy *policy, struct shk_json *json)
{
	struct shk_policy defaults;

	shk_policy_default(&defaults);
	put_policy(policy, &defaults, json);
}

void shk_policy_encode_whole(const struct shk_policy *policy, struct shk_json *json)
{
	put_policy(policy, NULL, json);
}

void shk_policy_fill_hash(struct shk_policy *policy)
{
	static const char prefix[] = "sha256:";
	struct shk_buf text = {0};
	struct shk_json json;

	shk_json_begin(&json, &text);
	shk_policy_encode(policy, &json);
	memcpy(policy->hash, prefix, sizeof prefix);
	shk_sha256_hex(text.data, text.len, policy->hash + sizeof prefix - 1);
	shk_buf_fini(&text);
}
