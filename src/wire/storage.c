/* storage.c - PersistentVolumeClaims, PersistentVolumes, StorageClasses and CSIDrivers. */
#include "objects.h"

#include <string.h>

#include "shikiri/base/hash.h"
#include "shikiri/base/names.h"

#include "text.h"

#define MOST_ITEMS ((size_t)64) /* of any list */

/* A volume may have each of them as a label. A node's GA label stands in for its beta label. */
enum { ZONE, REGION, BETA_ZONE, BETA_REGION, N_ZONE_LABELS };

#define ZONE_KEY        "topology.kubernetes.io/zone"
#define REGION_KEY      "topology.kubernetes.io/region"
#define BETA_ZONE_KEY   "failure-domain.beta.kubernetes.io/zone"
#define BETA_REGION_KEY "failure-domain.beta.kubernetes.io/region"

static const char *const zone_keys[N_ZONE_LABELS] = {ZONE_KEY, REGION_KEY, BETA_ZONE_KEY,
						     BETA_REGION_KEY};

struct reference_draft {
	const char *uid;
	bool is_controller;
};

struct topology_draft {
	const struct shk_requirement *items;
	size_t n;
};

struct storage_draft {
	const char *name;
	const char *namespace_;
	const char *resource_version;
	int64_t created_s;
	const char *deleted;
	const char *zones[N_ZONE_LABELS];
	const struct reference_draft *owners;
	size_t n_owners;
	const char *bind_completed;
	const char *selected_node;
	const char *beta_class;
	const char *is_default;
	const char *is_beta_default;
	const char *class_;
	const char *volume;
	const char *const *modes;
	size_t n_modes;
	const char *phase;
	const json_t *affinity;
	const json_t *in_tree;
	const char *provisioner;
	const char *binding_mode;
	const struct topology_draft *topologies;
	size_t n_topologies;
	bool tracks_capacity;
};

static bool is_name_or_empty(struct shk_sv text)
{
	return text.len == 0 || shk_name_is_subdomain(text);
}

static const struct text_rule name_or_empty = {is_name_or_empty, "a name"};

#define AT(member) .offset = offsetof(struct storage_draft, member)

static const struct field label_fields[] = {
    {.key = ZONE_KEY, .read = read_text, AT(zones[ZONE])},
    {.key = REGION_KEY, .read = read_text, AT(zones[REGION])},
    {.key = BETA_ZONE_KEY, .read = read_text, AT(zones[BETA_ZONE])},
    {.key = BETA_REGION_KEY, .read = read_text, AT(zones[BETA_REGION])},
};

static const struct field annotation_fields[] = {
    {.key = "pv.kubernetes.io/bind-completed", .read = read_text, AT(bind_completed)},
    {.key = "volume.kubernetes.io/selected-node",
     .read = read_text,
     AT(selected_node),
     .rule = &text_subdomain},
    {.key = "volume.beta.kubernetes.io/storage-class",
     .read = read_text,
     AT(beta_class),
     .rule = &name_or_empty},
    {.key = "storageclass.kubernetes.io/is-default-class", .read = read_text, AT(is_default)},
    {.key = "storageclass.beta.kubernetes.io/is-default-class",
     .read = read_text,
     AT(is_beta_default)},
};

static const struct field reference_fields[] = {
    {.key = "uid", .read = read_text, .offset = offsetof(struct reference_draft, uid)},
    {.key = "controller",
     .read = read_bool,
     .offset = offsetof(struct reference_draft, is_controller)},
};

static const struct shape label_shape = {SHAPE_FIELDS(label_fields)};
static const struct shape annotation_shape = {SHAPE_FIELDS(annotation_fields)};
static const struct shape reference_shape = {SHAPE_FIELDS(reference_fields)};
static const struct list_rule reference_list = {sizeof(struct reference_draft), &reference_shape};

static const struct field meta_fields[] = {
    {.key = "name", .read = read_text, AT(name), .rule = &text_subdomain},
    {.key = "namespace", .read = read_text, AT(namespace_), .rule = &name_or_empty},
    {.key = "resourceVersion", .read = read_text, AT(resource_version)},
    {.key = "creationTimestamp", .read = read_time, AT(created_s)},
    {.key = "deletionTimestamp", .read = read_text, AT(deleted)},
    {.key = "labels", .read = read_object, .rule = &label_shape},
    {.key = "annotations", .read = read_object, .rule = &annotation_shape},
    {.key = "ownerReferences",
     .read = read_list,
     AT(owners),
     .count = offsetof(struct storage_draft, n_owners),
     .most = MOST_ITEMS,
     .rule = &reference_list},
};

static const struct field spec_fields[] = {
    /* PersistentVolumeClaim */
    {.key = "storageClassName", .read = read_text, AT(class_), .rule = &name_or_empty},
    {.key = "volumeName", .read = read_text, AT(volume), .rule = &name_or_empty},
    {.key = "accessModes",
     .read = read_any_texts,
     AT(modes),
     .count = offsetof(struct storage_draft, n_modes),
     .most = MOST_ITEMS},
    /* PersistentVolume. kube-scheduler translates these in-tree sources to CSI, node by node. */
    {.key = "nodeAffinity", .read = read_members, AT(affinity)},
    {.key = "awsElasticBlockStore", .read = read_raw, AT(in_tree)},
    {.key = "azureDisk", .read = read_raw, AT(in_tree)},
    {.key = "cinder", .read = read_raw, AT(in_tree)},
    {.key = "gcePersistentDisk", .read = read_raw, AT(in_tree)},
    {.key = "portworxVolume", .read = read_raw, AT(in_tree)},
    /* CSIDriver */
    {.key = "storageCapacity", .read = read_bool, AT(tracks_capacity)},
};

static const struct field status_fields[] = {
    {.key = "phase", .read = read_text, AT(phase)},
};

static const struct field expression_fields[] = {
    {.key = "key",
     .read = read_text,
     .offset = offsetof(struct shk_requirement, key),
     .is_required = true},
    {.key = "values",
     .read = read_any_texts,
     .offset = offsetof(struct shk_requirement, values),
     .count = offsetof(struct shk_requirement, n_values),
     .most = MOST_ITEMS},
};

static const struct shape expression_shape = {SHAPE_FIELDS(expression_fields)};
static const struct list_rule expression_list = {sizeof(struct shk_requirement), &expression_shape};

static const struct field topology_fields[] = {
    {.key = "matchLabelExpressions",
     .read = read_list,
     .offset = offsetof(struct topology_draft, items),
     .count = offsetof(struct topology_draft, n),
     .most = 4,
     .rule = &expression_list},
};

static const struct shape meta_shape = {SHAPE_FIELDS(meta_fields)};
static const struct shape spec_shape = {SHAPE_FIELDS(spec_fields)};
static const struct shape status_shape = {SHAPE_FIELDS(status_fields)};
static const struct shape topology_shape = {SHAPE_FIELDS(topology_fields)};
static const struct list_rule topology_list = {sizeof(struct topology_draft), &topology_shape};

static const struct field storage_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata", .read = read_object, .rule = &meta_shape},
    {.key = "spec", .read = read_object, .rule = &spec_shape},
    {.key = "status", .read = read_object, .rule = &status_shape},
    /* StorageClass */
    {.key = "provisioner", .read = read_text, AT(provisioner)},
    {.key = "volumeBindingMode", .read = read_text, AT(binding_mode)},
    {.key = "allowedTopologies",
     .read = read_list,
     AT(topologies),
     .count = offsetof(struct storage_draft, n_topologies),
     .most = MOST_ITEMS,
     .rule = &topology_list},
};

const struct shape shk_storage_shape = {SHAPE_FIELDS(storage_fields)};

/* --- node selector terms ---------------------------------------------------------------------- */

static void put_selector(struct shk_buf *text, const struct shk_selector *selector)
{
	for (size_t i = 0; i < selector->n; i++) {
		const struct shk_requirement *item = &selector->items[i];

		shk_buf_printf(text, "%d %zu:%s", (int)item->op, strlen(item->key), item->key);
		for (size_t k = 0; k < item->n_values; k++)
			shk_buf_printf(text, ",%zu:%s", strlen(item->values[k]), item->values[k]);
		shk_buf_putc(text, '&');
	}
	shk_buf_putc(text, ';');
}

static const struct shk_node_terms *new_terms(struct shk_arena *arena,
					      const struct shk_node_term *items, size_t n)
{
	struct shk_node_terms *terms = SHK_NEW(arena, struct shk_node_terms);
	char *digest = shk_arena_alloc(arena, SHK_SHA256_HEX);
	struct shk_buf text = {0};

	shk_buf_puts(&text, "");
	for (size_t i = 0; i < n; i++) {
		put_selector(&text, &items[i].labels);
		put_selector(&text, &items[i].fields);
	}
	shk_sha256_hex(text.data, text.len, digest);
	shk_buf_fini(&text);
	*terms = (struct shk_node_terms){items, n, digest};
	return terms;
}

static const struct shk_node_terms *selected_node(struct shk_arena *arena, const char *node)
{
	struct shk_node_term *term = SHK_NEW(arena, struct shk_node_term);
	struct shk_requirement *name = SHK_NEW(arena, struct shk_requirement);
	const char **values = SHK_NEW(arena, const char *);

	*values = node;
	*name = (struct shk_requirement){"metadata.name", SHK_SELECTOR_IN, values, 1};
	term->fields = (struct shk_selector){name, 1};
	return new_terms(arena, term, 1);
}

static const struct shk_node_terms *allowed_topologies(struct shk_arena *arena,
						       const struct storage_draft *draft)
{
	struct shk_node_term *terms =
	    SHK_NEW_ARRAY(arena, draft->n_topologies, struct shk_node_term);

	for (size_t i = 0; i < draft->n_topologies; i++) {
		const struct topology_draft *from = &draft->topologies[i];
		struct shk_requirement *items =
		    SHK_NEW_ARRAY(arena, from->n, struct shk_requirement);

		for (size_t k = 0; k < from->n; k++) {
			items[k] = from->items[k];
			items[k].op = SHK_SELECTOR_IN;
		}
		terms[i].labels = (struct shk_selector){items, from->n};
	}
	return draft->n_topologies > 0 ? new_terms(arena, terms, draft->n_topologies) : NULL;
}

/* kube-scheduler checks a volume against a node's labels only, so matchFields always hold. */
static enum shk_status read_affinity(const struct spot *spot, const json_t *affinity,
				     const struct shk_node_terms **ret_terms)
{
	const struct spot spec = spot_key(spot, "spec");
	const struct spot here = spot_key(&spec, "nodeAffinity");
	struct shk_placement placement = {.terms = NULL};
	struct shk_node_term *terms;

	if (!required_terms_read(spot->arena, json_object_get(affinity, "required"), &placement))
		return spot_fail(&here, "invalid or too long");
	terms = SHK_NEW_ARRAY(spot->arena, placement.n_terms, struct shk_node_term);
	for (size_t i = 0; i < placement.n_terms; i++) {
		if (placement.terms[i].labels.n == 0 && placement.terms[i].fields.n > 0)
			return SHK_OK;
		terms[i].labels = placement.terms[i].labels;
	}
	if (placement.has_terms)
		*ret_terms = new_terms(spot->arena, terms, placement.n_terms);
	return SHK_OK;
}

/* "a__b" lists two zones. kube-scheduler ignores a label with an empty entry: it gets no values. */
static struct shk_requirement split_zones(struct shk_arena *arena, const char *text)
{
	struct shk_requirement zones = {.op = SHK_SELECTOR_IN};
	const char **values = SHK_NEW_ARRAY(arena, text ? strlen(text) / 3 + 1 : 0, const char *);

	while (text) {
		const char *end = strstr(text, "__");
		size_t len = end ? (size_t)(end - text) : strlen(text);

		if (len == 0)
			return (struct shk_requirement){.n_values = 0};
		values[zones.n_values++] = shk_arena_strndup(arena, text, len);
		text = end ? end + 2 : NULL;
	}
	zones.values = values;
	return zones;
}

/* For a node that lacks the beta labels in the bit set, and has the others. */
static struct shk_node_term zone_term(struct shk_arena *arena, const struct shk_requirement *zones,
				      unsigned lacking)
{
	struct shk_requirement *items =
	    SHK_NEW_ARRAY(arena, (size_t)2 * N_ZONE_LABELS, struct shk_requirement);
	size_t n = 0;

	for (unsigned label = 0; label < N_ZONE_LABELS; label++) {
		bool is_lacking = lacking & 1U << label;

		if (is_lacking)
			items[n++] = (struct shk_requirement){.key = zone_keys[label],
							      .op = SHK_SELECTOR_NOT_EXISTS};
		if (zones && zones[label].n_values > 0) {
			items[n] = zones[label];
			items[n++].key = zone_keys[is_lacking ? label % BETA_ZONE : label];
		}
	}
	return (struct shk_node_term){.labels = {items, n}};
}

/* A node without any of the four labels passes. */
static enum shk_status read_zones(const struct spot *spot, const struct storage_draft *draft,
				  const struct shk_node_terms **ret_terms)
{
	const unsigned all = (1U << N_ZONE_LABELS) - 1;
	struct shk_requirement zones[N_ZONE_LABELS];
	struct shk_node_term *terms = NULL;
	size_t cap = 0;
	size_t n = 0;
	unsigned present = 0;

	for (unsigned label = 0; label < N_ZONE_LABELS; label++) {
		zones[label] = split_zones(spot->arena, draft->zones[label]);
		if (zones[label].n_values > MOST_ITEMS)
			return spot_fail(spot, "the label %s is too long", zone_keys[label]);
		present |= (unsigned)(zones[label].n_values > 0) << label;
	}
	for (unsigned lacking = 0; present != 0 && lacking <= all; lacking++) {
		bool is_combination = (lacking & ~(present & (all << BETA_ZONE))) == 0;

		if (!is_combination && lacking != all)
			continue;
		terms = shk_arena_grow(spot->arena, terms, n, &cap, sizeof *terms);
		terms[n++] = zone_term(spot->arena, is_combination ? zones : NULL, lacking);
	}
	if (n > 0)
		*ret_terms = new_terms(spot->arena, terms, n);
	return SHK_OK;
}

/* --- the objects ------------------------------------------------------------------------------ */

static const char *not_empty(const char *text)
{
	return text && *text ? text : NULL;
}

/* A claim that only names its volume waits for the controller to bind them, as with Immediate. */
static void fill_claim(struct shk_arena *arena, const struct storage_draft *draft,
		       struct shk_storage *claim)
{
	const char *class_ = draft->beta_class ? draft->beta_class : draft->class_;
	const char *volume = not_empty(draft->volume);

	claim->namespace_ = not_empty(draft->namespace_);
	claim->is_bound = volume && (draft->bind_completed || claim->is_planned ||
				     shk_str_equals(draft->phase, "Bound"));
	claim->target = claim->is_bound ? volume : NULL;
	if (!volume) {
		claim->target = not_empty(class_);
		claim->uses_default_class = !class_;
		claim->nodes =
		    draft->selected_node ? selected_node(arena, draft->selected_node) : NULL;
	}
	claim->is_lost = shk_str_equals(draft->phase, "Lost");
	claim->is_deleting = draft->deleted != NULL;
	for (size_t i = 0; i < draft->n_modes; i++)
		claim->is_exclusive |= strcmp(draft->modes[i], "ReadWriteOncePod") == 0;
	for (size_t i = 0; i < draft->n_owners; i++) {
		if (draft->owners[i].is_controller)
			claim->owner = shk_storage_owner(draft->owners[i].uid);
	}
}

static void fill_class(struct shk_arena *arena, const struct storage_draft *draft,
		       struct shk_storage *class_)
{
	class_->target = not_empty(draft->provisioner);
	class_->nodes = allowed_topologies(arena, draft);
	class_->created_s = (uint32_t)draft->created_s;
	class_->waits_for_consumer = shk_str_equals(draft->binding_mode, "WaitForFirstConsumer");
	class_->is_default = shk_str_equals(draft->is_default, "true") ||
			     shk_str_equals(draft->is_beta_default, "true");
}

/* object has its kind, and whether it is planned. */
static enum shk_status read_object_of_kind(const struct spot *spot, const json_t *value,
					   struct shk_storage *object, const char **ret_version)
{
	struct storage_draft draft = {.name = NULL};

	if (decode_object(spot, value, &shk_storage_shape, &draft))
		return spot->err->status;
	object->name = draft.name;
	*ret_version = draft.resource_version;
	if (object->kind == SHK_STORAGE_CLAIM)
		fill_claim(spot->arena, &draft, object);
	if (object->kind == SHK_STORAGE_CLASS)
		fill_class(spot->arena, &draft, object);
	if (object->kind == SHK_STORAGE_DRIVER)
		object->is_unknown = draft.tracks_capacity;
	if (object->kind != SHK_STORAGE_VOLUME)
		return SHK_OK;
	object->is_unknown = draft.in_tree != NULL;
	if (draft.in_tree)
		return SHK_OK;
	if (read_affinity(spot, draft.affinity, &object->nodes))
		return spot->err->status;
	return read_zones(spot, &draft, &object->zones);
}

struct shk_storage storage_read(struct shk_arena *arena, const json_t *value,
				enum shk_storage_kind kind, bool is_planned)
{
	const json_t *metadata = json_object_get(value, "metadata");
	const struct shk_storage blank = {.kind = (uint8_t)kind, .is_planned = is_planned};
	struct shk_storage object = blank;
	struct shk_error err;
	const struct spot root = spot_root(arena, &err);
	char text[sizeof err.pointer + sizeof err.text];
	const char *version;

	if (read_object_of_kind(&root, value, &object, &version) == SHK_OK)
		return object;
	object = blank;
	object.name = shk_arena_strdup(arena, member_text(metadata, "name"));
	if (kind == SHK_STORAGE_CLAIM)
		object.namespace_ = shk_arena_strdup(arena, member_text(metadata, "namespace"));
	object.fault = shk_arena_strdup(arena, shk_error_print(&err, text, sizeof text));
	return object;
}

const char *storage_warning(struct shk_arena *arena, const struct shk_storage *object)
{
	const char *kind = shk_storage_kind_name(object->kind);
	char name[TEXT_QUOTED_SIZE];

	if (!object->name)
		return shk_arena_printf(arena, "skipped a %s without a name", kind);
	if (!object->fault)
		return NULL;
	return shk_arena_printf(arena, "cannot read %s %s: %s", kind,
				text_quote(shk_sv(object->name), name), object->fault);
}

struct shk_storage storage_read_oversized(struct shk_arena *arena, struct shk_sv text,
					  enum shk_storage_kind kind)
{
	struct shk_storage object = {.kind = (uint8_t)kind, .fault = "too large or too deep"};
	struct shk_object_id id;
	struct shk_error unused;

	if (shk_object_id_read(text, arena, &id, &unused))
		return object;
	object.name = id.name;
	object.namespace_ = kind == SHK_STORAGE_CLAIM ? id.namespace_ : NULL;
	return object;
}

enum shk_status shk_storage_decode(struct shk_sv text, enum shk_storage_kind kind,
				   struct shk_arena *arena, struct shk_storage *ret_object,
				   const char **ret_version, struct shk_error *err)
{
	const struct spot root = spot_root(arena, err);
	struct shk_storage object = {.kind = (uint8_t)kind};
	const char *version = NULL;
	json_t *tree;
	enum shk_status status =
	    object_parse(&root, text, shk_storage_kind_name(kind), &shk_storage_shape, &tree);

	if (status)
		return status;
	status = read_object_of_kind(&root, tree, &object, &version);
	json_decref(tree);
	if (!status)
		status = object_require(&root, "name", object.name);
	if (!status && kind == SHK_STORAGE_CLAIM)
		status = object_require(&root, "namespace", object.namespace_);
	if (status)
		return status;
	*ret_object = object;
	*ret_version = version;
	return SHK_OK;
}
