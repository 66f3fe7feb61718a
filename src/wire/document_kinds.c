/* document_kinds.c - what each kind of document may say. */
#include "document.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/base/units.h"
#include "shikiri/core/resource.h"

#include "text.h"

/* --- parts that several kinds have --------------------------------------------------------- */

static const struct field meta_fields[] = {
    {.key = "name",
     .read = read_text,
     .offset = offsetof(struct document_meta, name),
     .rule = &text_subdomain,
     .is_required = true},
    {.key = "labels",
     .read = read_labels,
     .offset = offsetof(struct document_meta, labels),
     .rule = &labels_checked},
    {.key = "uid", .read = read_ignored},
    {.key = "resourceVersion", .read = read_ignored},
    {.key = "creationTimestamp", .read = read_ignored},
    {.key = "annotations", .read = read_ignored},
    {.key = "generation", .read = read_ignored},
    {.key = "generateName", .read = read_ignored},
    {.key = "managedFields", .read = read_ignored},
    {.key = "finalizers", .read = read_ignored},
    {.key = "ownerReferences", .read = read_ignored},
    {.key = "deletionTimestamp", .read = read_ignored},
    {.key = "deletionGracePeriodSeconds", .read = read_ignored},
};

const struct shape document_meta_shape = {SHAPE_FIELDS(meta_fields), .is_closed = true};

enum shk_status read_api_version(const struct spot *spot, const struct field *, const json_t *value,
				 void *)
{
	if (!shk_str_equals(json_string_value(value), DOCUMENT_API_VERSION))
		return spot_fail(spot, "not " DOCUMENT_API_VERSION);
	return SHK_OK;
}

enum shk_status read_level(const struct spot *spot, const struct field *field, const json_t *value,
			   void *target)
{
	static const struct word items[] = {
	    {"mig", SHK_LEVEL_MIG}, {"card", SHK_LEVEL_CARD}, {"node", SHK_LEVEL_NODE}};
	static const struct words levels = {items, 3, "mig, card or node"};
	struct field with_words = *field;

	with_words.rule = &levels;
	return read_word(spot, &with_words, value, target);
}

enum shk_status read_duration(const struct spot *spot, const struct field *field,
			      const json_t *value, void *target)
{
	int64_t *ms = field_at(field, target);
	char least[32];
	char most[32];

	if (!json_is_string(value) || !shk_duration_ms(shk_sv(json_string_value(value)), ms))
		return spot_fail(spot, "not a duration as in \"30s\" or \"1h30m\"");
	if (*ms < field->min || *ms > field->max)
		return spot_fail(spot, "not in %s..%s",
				 shk_duration_print(field->min, least, sizeof least),
				 shk_duration_print(field->max, most, sizeof most));
	return SHK_OK;
}

/* --- TrustDomain, PriorityBand, NodeFacts, Grant ------------------------------------------- */

static const struct field domain_fields[] = {
    {.key = "isolation",
     .read = read_level,
     .offset = offsetof(struct shk_trust_domain, isolation)},
};

const struct spec domain_spec = {.shape = {SHAPE_FIELDS(domain_fields), .is_closed = true}};

/* An empty list says something else than none: nobody. */
static enum shk_status read_preempts(const struct spot *spot, const struct field *field,
				     const json_t *value, void *target)
{
	struct shk_band *band = target;

	band->lists_preempts = true;
	return read_texts(spot, field, value, target);
}

static void write_preempts(const struct field *field, const void *source, const void *,
			   struct shk_json *json)
{
	const struct shk_band *band = source;

	if (band->lists_preempts)
		put_texts(band->preempts, band->n_preempts, json, field->key);
}

static const struct field band_fields[] = {
    {.key = "minPriority",
     .read = read_int,
     .offset = offsetof(struct shk_band, min_priority),
     .min = INT32_MIN,
     .max = INT32_MAX},
    {.key = "maxPriority",
     .read = read_int,
     .offset = offsetof(struct shk_band, max_priority),
     .min = INT32_MIN,
     .max = INT32_MAX},
    {.key = "mayBorrow", .read = read_bool, .offset = offsetof(struct shk_band, may_borrow)},
    {.key = "reclaimable", .read = read_bool, .offset = offsetof(struct shk_band, reclaimable)},
    {.key = "minRuntime",
     .read = read_duration,
     .offset = offsetof(struct shk_band, min_runtime_ms),
     .max = INT64_MAX},
    {.key = "maxIdle",
     .read = read_duration,
     .offset = offsetof(struct shk_band, max_idle_ms),
     .max = INT64_MAX},
    {.key = "maxRuntime",
     .read = read_duration,
     .offset = offsetof(struct shk_band, max_runtime_ms),
     .max = INT64_MAX},
    {.key = "preempts",
     .read = read_preempts,
     .write = write_preempts,
     .offset = offsetof(struct shk_band, preempts),
     .count = offsetof(struct shk_band, n_preempts),
     .rule = &text_label},
};

static enum shk_status finish_band(const struct spot *spec, void *target)
{
	const struct shk_band *band = target;
	struct spot min_priority = spot_key(spec, "minPriority");

	if (band->min_priority > band->max_priority)
		return spot_fail(&min_priority, "above maxPriority");
	return SHK_OK;
}

static const struct shk_band band_defaults = {
    .min_priority = INT32_MIN, .max_priority = INT32_MAX, .may_borrow = true, .reclaimable = true};

const struct spec band_spec = {.shape = {SHAPE_FIELDS(band_fields), .is_closed = true},
			       .defaults = &band_defaults,
			       .finish = finish_band};

/* In resource spelling. */
static enum shk_status read_profile(const struct spot *spot, const char *text,
				    const char **ret_profile)
{
	struct shk_resource parsed = {.kind = SHK_RESOURCE_MALFORMED};

	if (!text || !shk_profile_parse(text, &parsed))
		return spot_fail(spot, "not a MIG profile as in \"1g.10gb\"");
	*ret_profile = shk_arena_strdup(spot->arena, parsed.profile);
	return SHK_OK;
}

/* const char *; "" says that no card is cut. */
static enum shk_status read_mig_profile(const struct spot *spot, const struct field *field,
					const json_t *value, void *target)
{
	const char **profile = field_at(field, target);

	*profile = "";
	if (shk_str_equals(json_string_value(value), ""))
		return SHK_OK;
	return read_profile(spot, json_string_value(value), profile);
}

/* struct shk_vector: how many of each profile, sorted. */
static enum shk_status read_mig_profiles(const struct spot *spot, const struct field *field,
					 const json_t *value, void *target)
{
	static const struct field count = {.min = 1, .max = 4096};
	struct shk_vector *profiles = field_at(field, target);
	size_t n = 0;
	struct shk_amount *items =
	    SHK_NEW_ARRAY(spot->arena, json_object_size(value), struct shk_amount);
	const char *profile;
	const json_t *number;

	for (void *iter = NULL; object_next(value, &iter, &profile, &number); n++) {
		struct spot here = spot_key(spot, profile);
		enum shk_status status = read_profile(&here, profile, &items[n].resource);

		if (!status)
			status = read_int(&here, &count, number, &items[n].count);
		if (status)
			return status;
	}
	if (n == 0)
		return spot_fail(spot, "not an object as in {1g.10gb: 7}");
	qsort(items, n, sizeof *items, shk_str_compare); /* an item begins with its name */
	for (size_t i = 1; i < n; i++) {
		if (strcmp(items[i - 1].resource, items[i].resource) == 0)
			return spot_fail(spot, "%s appears twice", items[i].resource);
	}
	*profiles = (struct shk_vector){items, n};
	return SHK_OK;
}

/* The rest of a label's value is said by sharing and migProfile. */
static bool is_product(struct shk_sv text)
{
	return text.len > 0 && shk_name_is_label_value(text) && !strstr(text.data, "-MIG-") &&
	       !shk_str_ends(text.data, "-SHARED");
}

static const struct text_rule product = {
    is_product, "a product as in NVIDIA-A100-SXM4-80GB, without -SHARED and -MIG-..."};
static const struct word sharing_words[] = {
    {"none", SHK_SHARING_NONE},
    {"time-slicing", SHK_SHARING_TIME_SLICING},
    {"mps", SHK_SHARING_MPS},
};
static const struct words sharings = {sharing_words, 3, "none, time-slicing or mps"};

static const struct field node_facts_fields[] = {
    {.key = "nodeSelector",
     .read = read_selector,
     .offset = offsetof(struct shk_node_facts_doc, node_selector),
     .is_required = true},
    {.key = "product",
     .read = read_text,
     .offset = offsetof(struct shk_node_facts_doc, product),
     .rule = &product},
    {.key = "cards",
     .read = read_int,
     .offset = offsetof(struct shk_node_facts_doc, cards),
     .min = 1,
     .max = 64},
    {.key = "replicas",
     .read = read_int,
     .offset = offsetof(struct shk_node_facts_doc, replicas),
     .min = 1,
     .max = 4096},
    {.key = "sharing",
     .read = read_word,
     .offset = offsetof(struct shk_node_facts_doc, sharing),
     .rule = &sharings},
    {.key = "migProfile",
     .read = read_mig_profile,
     .write = write_text,
     .offset = offsetof(struct shk_node_facts_doc, mig_profile)},
    {.key = "migProfiles",
     .read = read_mig_profiles,
     .write = write_counts,
     .offset = offsetof(struct shk_node_facts_doc, mig_profiles)},
    {.key = "memoryGiB",
     .read = read_int,
     .offset = offsetof(struct shk_node_facts_doc, memory_gib),
     .min = 1,
     .max = 9999},
    {.key = "computeSlices",
     .read = read_int,
     .offset = offsetof(struct shk_node_facts_doc, compute_slices),
     .min = 1,
     .max = 64},
    {.key = "memorySlices",
     .read = read_int,
     .offset = offsetof(struct shk_node_facts_doc, memory_slices),
     .min = 1,
     .max = 64},
    {.key = "override",
     .read = read_bool,
     .offset = offsetof(struct shk_node_facts_doc, overrides)},
};

static enum shk_status finish_node_facts(const struct spot *spec, void *target)
{
	const struct shk_node_facts_doc *facts = target;
	struct spot replicas = spot_key(spec, "replicas");
	struct spot profiles = spot_key(spec, "migProfiles");

	if (facts->replicas > 1 && facts->sharing == SHK_SHARING_NONE)
		return spot_fail(&replicas, "more than 1 needs sharing: time-slicing or mps");
	if (facts->mig_profiles.n > 0 && facts->mig_profile && *facts->mig_profile)
		return spot_fail(
		    &profiles,
		    "cannot be combined with migProfile, which gives all GPUs the same layout");
	return SHK_OK;
}

const struct spec node_facts_spec = {.shape = {SHAPE_FIELDS(node_facts_fields), .is_closed = true},
				     .finish = finish_node_facts};

static bool is_not_empty(struct shk_sv text)
{
	return text.len > 0;
}

static const struct text_rule not_empty = {is_not_empty, "a reason"};

static enum shk_status read_until(const struct spot *spot, const struct field *field,
				  const json_t *value, void *target)
{
	int64_t *until_s = field_at(field, target);

	if (!json_is_string(value) || !shk_time_parse(shk_sv(json_string_value(value)), until_s))
		return spot_fail(spot, "not a time as in \"2026-12-24T18:00:00Z\"");
	return SHK_OK;
}

static enum shk_status read_unit(const struct spot *spot, const struct field *field,
				 const json_t *value, void *target)
{
	enum shk_status status = read_text(spot, field, value, target);

	return status ? status : check_unit(spot, json_string_value(value));
}

static enum shk_status read_grant_parts(const struct spot *spot, const struct field *field,
					const json_t *value, void *target)
{
	struct amount amount = {0};
	enum shk_status status = read_parts(spot, &(struct field){0}, value, &amount);

	*(int64_t *)field_at(field, target) = amount.parts;
	return status;
}

static void write_guaranteed(const struct field *field, const void *source, const void *,
			     struct shk_json *json)
{
	const struct shk_grant *grant = source;

	if (grant->has_guaranteed)
		shk_json_parts_exact(json, field->key, grant->guaranteed);
}

static void write_ceiling(const struct field *field, const void *source, const void *,
			  struct shk_json *json)
{
	const struct shk_grant *grant = source;

	if (!grant->has_guaranteed || grant->ceiling != grant->guaranteed)
		shk_json_parts_exact(json, field->key, grant->ceiling);
}

static void write_until(const struct field *field, const void *source, const void *,
			struct shk_json *json)
{
	const struct shk_grant *grant = source;

	shk_json_time(json, field->key, grant->until_s);
}

static const struct field grant_fields[] = {
    {.key = "tenant",
     .read = read_text,
     .offset = offsetof(struct shk_grant, tenant),
     .rule = &text_label,
     .is_required = true},
    {.key = "unit",
     .read = read_unit,
     .write = write_text,
     .offset = offsetof(struct shk_grant, unit),
     .is_required = true},
    {.key = "guaranteed",
     .read = read_grant_parts,
     .write = write_guaranteed,
     .offset = offsetof(struct shk_grant, guaranteed)},
    {.key = "ceiling",
     .read = read_grant_parts,
     .write = write_ceiling,
     .offset = offsetof(struct shk_grant, ceiling)},
    {.key = "until",
     .read = read_until,
     .write = write_until,
     .offset = offsetof(struct shk_grant, until_s),
     .is_required = true},
    {.key = "reason",
     .read = read_text,
     .offset = offsetof(struct shk_grant, reason),
     .rule = &not_empty,
     .is_required = true},
};

/* No amount is negative, so -1 marks one that was not stated. */
static const struct shk_grant grant_defaults = {.guaranteed = -1, .ceiling = -1};

static enum shk_status finish_grant(const struct spot *spec, void *target)
{
	struct shk_grant *grant = target;

	grant->has_guaranteed = grant->guaranteed >= 0;
	if (grant->ceiling < 0)
		grant->ceiling = grant->guaranteed;
	if (!grant->has_guaranteed)
		grant->guaranteed = 0;
	return grant->ceiling < 0 ? spot_fail(spec, "neither guaranteed nor ceiling") : SHK_OK;
}

const struct spec grant_spec = {.shape = {SHAPE_FIELDS(grant_fields), .is_closed = true},
				.defaults = &grant_defaults,
				.finish = finish_grant};

/* --- NodePool ----------------------------------------------------------------------------- */

static const struct field node_pool_fields[] = {
    {.key = "nodeSelector",
     .read = read_selector,
     .offset = offsetof(struct shk_node_pool, node_selector),
     .is_required = true},
    {.key = "tenants",
     .read = read_texts,
     .offset = offsetof(struct shk_node_pool, tenants),
     .count = offsetof(struct shk_node_pool, n_tenants),
     .rule = &text_label,
     .refuses_null = true},
};

/* An empty list could mean nobody or everybody, so it is refused. */
static enum shk_status finish_node_pool(const struct spot *spec, void *target)
{
	struct shk_node_pool *pool = target;
	struct spot tenants = spot_key(spec, "tenants");
	const char **sorted;

	if (!pool->tenants)
		return SHK_OK;
	if (pool->n_tenants == 0)
		return spot_fail(&tenants, "empty: leave it out to admit every tenant");
	sorted = SHK_NEW_ARRAY(spec->arena, pool->n_tenants, const char *);
	memcpy(sorted, pool->tenants, pool->n_tenants * sizeof *sorted);
	qsort(sorted, pool->n_tenants, sizeof *sorted, shk_str_compare);
	pool->tenants = sorted;
	return SHK_OK;
}

const struct spec node_pool_spec = {.shape = {SHAPE_FIELDS(node_pool_fields), .is_closed = true},
				    .finish = finish_node_pool};

/* --- one document ------------------------------------------------------------------------- */

static const struct word kind_words[] = {
#define X(symbol, kind, ...) {kind, SHK_DOCUMENT_##symbol},
    SHK_DOCUMENT_KINDS(X)
#undef X
};

static const struct words kinds = {
    kind_words, sizeof kind_words / sizeof kind_words[0],
    "TrustDomain, Tenant, PriorityBand, NodeFacts, Grant, MigPool or NodePool"};

static const struct {
	const struct spec *spec;
	size_t size;
	size_t labels; /* offset */
} structs[SHK_DOCUMENT_KIND_COUNT] = {
#define X(symbol, kind, table, schema, type, member, ...)                                          \
	[SHK_DOCUMENT_##                                                                           \
	    symbol] = {&member##_spec, sizeof(struct type), offsetof(struct type, labels)},
    SHK_DOCUMENT_KINDS(X)
#undef X
};

const struct spec *spec_of(enum shk_document_kind kind)
{
	return structs[kind].spec;
}

const char *shk_document_kind_name(enum shk_document_kind kind)
{
	return kind > 0 && kind < SHK_DOCUMENT_KIND_COUNT ? kind_words[kind - 1].text : "";
}

static const struct {
	const char *plural;
	const char *name;
} crds[SHK_DOCUMENT_KIND_COUNT] = {
#define X(symbol, kind, table, schema, type, member, list, singular, plural, parameter, resource,  \
	  is_named, source, reader, editor, crd)                                                   \
	[SHK_DOCUMENT_##symbol] = {crd, crd ".shikiri.dev"},
    SHK_DOCUMENT_KINDS(X)
#undef X
};

bool document_is_kind(struct shk_sv kind)
{
	for (size_t i = 0; i < kinds.n; i++) {
		if (shk_sv_is(kind, kind_words[i].text))
			return true;
	}
	return false;
}

const char *shk_document_plural(enum shk_document_kind kind)
{
	return crds[kind].plural;
}

const char *shk_document_crd_name(enum shk_document_kind kind)
{
	return crds[kind].name;
}

const char *shk_document_key(enum shk_document_kind kind, const char *name, struct shk_arena *arena)
{
	return shk_arena_printf(arena, "%s/%s", shk_document_kind_name(kind), name);
}

struct document_draft {
	enum shk_document_kind kind;
	struct document_meta meta;
	const json_t *spec;
};

static const struct field document_fields[] = {
    {.key = "apiVersion", .read = read_api_version, .is_required = true},
    {.key = "kind",
     .read = read_word,
     .offset = offsetof(struct document_draft, kind),
     .rule = &kinds,
     .is_required = true},
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct document_draft, meta),
     .rule = &document_meta_shape,
     .is_required = true},
    {.key = "spec",
     .read = read_raw,
     .offset = offsetof(struct document_draft, spec),
     .is_required = true},
    {.key = "status", .read = read_ignored},
};

static const struct shape document_shape = {SHAPE_FIELDS(document_fields), .is_closed = true};

static enum shk_status decode_spec(const struct spot *spot, const struct document_draft *draft,
				   struct shk_document *document)
{
	const struct spec *spec = spec_of(draft->kind);
	char *target = (char *)document + offsetof(struct shk_document, tenant); /* as every kind */
	enum shk_status status;

	memset(target, 0, structs[draft->kind].size);
	if (spec->defaults)
		memcpy(target, spec->defaults, structs[draft->kind].size);
	memcpy(target, &draft->meta.name, sizeof draft->meta.name);
	memcpy(target + structs[draft->kind].labels, &draft->meta.labels,
	       sizeof draft->meta.labels);
	status = decode_object(spot, draft->spec, &spec->shape, target);
	return status || !spec->finish ? status : spec->finish(spot, target);
}

/* NodeFacts are named like nodes, everything else like namespaces. */
static enum shk_status check_name(const struct spot *spot, const struct document_draft *draft)
{
	struct spot metadata = spot_key(spot, "metadata");
	struct spot name = spot_key(&metadata, "name");
	char quoted[TEXT_QUOTED_SIZE];

	if (draft->kind == SHK_DOCUMENT_NODE_FACTS || shk_name_is_label(shk_sv(draft->meta.name)))
		return SHK_OK;
	return spot_fail(&name, "%s is not a DNS label",
			 text_quote(shk_sv(draft->meta.name), quoted));
}

enum shk_status document_read(const struct spot *spot, const json_t *value,
			      struct shk_document *ret_document)
{
	struct document_draft draft = {0};
	struct spot spec = spot_key(spot, "spec");
	struct shk_buf canonical = {0};
	struct shk_json json;
	enum shk_status status = decode_object(spot, value, &document_shape, &draft);

	if (!status)
		status = check_name(spot, &draft);
	if (status)
		return status;
	*ret_document = (struct shk_document){.kind = draft.kind, .name = draft.meta.name};
	status = decode_spec(&spec, &draft, ret_document);
	if (status)
		return status;
	shk_json_begin(&json, &canonical);
	shk_document_encode(ret_document, &json);
	ret_document->canonical = shk_arena_strndup(spot->arena, canonical.data, canonical.len);
	shk_buf_fini(&canonical);
	return SHK_OK;
}
