/* devices.c - what the cluster says of GPUs that DRA gives out: DeviceClass, ResourceSlice,
 * ResourceClaim (resource.k8s.io/v1). */
#include "objects.h"

#include <string.h>

#include "device_capacity.h"
#include "device_selectors.h"
#include "shikiri/base/units.h"
#include "shikiri/core/resource.h"
#include "tree.h"

#define DIGEST_FACTOR UINT64_C(0x9e3779b97f4a7c15)
#define MIB           (INT64_C(1) << 20)
#define MOST_RESULTS  ((size_t)32) /* of one claim, as in the API */
#define MOST_ASKS     ((size_t)64) /* sorts of devices in one claim */

/* Names become parts of rows and lists, whoever wrote them; blanks become dashes, as in labels. */
static const char *plain_word(struct shk_arena *arena, const char *text)
{
	char *word = shk_arena_strdup(arena, text ? text : "");

	for (char *c = word; *c; c++) {
		if (!strchr("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._/-",
			    *c))
			*c = '-';
	}
	return word;
}

/* "1g.10gb+me" as resource names have it. */
static const char *profile_word(struct shk_arena *arena, const char *text)
{
	char *word = shk_arena_strdup(arena, text ? text : "");

	for (char *plus = strchr(word, '+'); plus; plus = strchr(plus, '+'))
		*plus = '.';
	return plain_word(arena, word);
}

/* --- DeviceClass ---------------------------------------------------------------------------- */

struct class_draft {
	struct object_meta meta;
	const char *extended;
	const json_t *selectors;
};

static const struct field class_spec_fields[] = {
    {.key = "extendedResourceName",
     .read = read_text,
     .offset = offsetof(struct class_draft, extended)},
    {.key = "selectors", .read = read_raw, .offset = offsetof(struct class_draft, selectors)},
};
static const struct shape class_spec_shape = {SHAPE_FIELDS(class_spec_fields)};

static const struct field class_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct class_draft, meta),
     .rule = &object_meta_shape,
     .is_required = true},
    {.key = "spec", .read = read_object, .rule = &class_spec_shape},
};

const struct shape shk_device_class_shape = {SHAPE_FIELDS(class_fields)};

enum shk_status device_class_read(const struct spot *spot, const json_t *value,
				  struct shk_device_class *ret_class)
{
	struct class_draft draft = {.extended = NULL};
	enum shk_status status = decode_object(spot, value, &shk_device_class_shape, &draft);

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (status)
		return status;
	*ret_class = (struct shk_device_class){
	    .name = draft.meta.name,
	    .resource = draft.extended && *draft.extended
			    ? draft.extended
			    : shk_arena_printf(spot->arena, SHK_CLASS_PREFIX "%s", draft.meta.name),
	    .selectors = device_selectors_read(spot->arena, draft.selectors, NULL),
	};
	return SHK_OK;
}

/* --- ResourceSlice -------------------------------------------------------------------------- */

struct device_draft {
	const char *name;
	const json_t *attributes;
	const json_t *taints;
	const json_t *capacity;
	const json_t *counters;
	bool is_shared;
};

struct slice_draft {
	struct object_meta meta;
	const char *driver;
	const char *node;
	const char *pool;
	int64_t generation;
	const struct device_draft *devices;
	size_t n_devices;
};

static const struct field device_fields[] = {
    {.key = "name", .read = read_text, .offset = offsetof(struct device_draft, name)},
    {.key = "attributes",
     .read = read_members,
     .offset = offsetof(struct device_draft, attributes)},
    {.key = "taints", .read = read_raw, .offset = offsetof(struct device_draft, taints)},
    {.key = "capacity", .read = read_members, .offset = offsetof(struct device_draft, capacity)},
    {.key = "consumesCounters",
     .read = read_raw,
     .offset = offsetof(struct device_draft, counters)},
    {.key = "allowMultipleAllocations",
     .read = read_bool,
     .offset = offsetof(struct device_draft, is_shared)},
};
static const struct shape device_shape = {SHAPE_FIELDS(device_fields)};
static const struct list_rule device_list = {sizeof(struct device_draft), &device_shape};

static const struct field pool_fields[] = {
    {.key = "name", .read = read_text, .offset = offsetof(struct slice_draft, pool)},
    {.key = "generation",
     .read = read_int,
     .offset = offsetof(struct slice_draft, generation),
     .max = INT64_MAX},
};
static const struct shape pool_shape = {SHAPE_FIELDS(pool_fields)};

static const struct field slice_spec_fields[] = {
    {.key = "driver", .read = read_text, .offset = offsetof(struct slice_draft, driver)},
    {.key = "nodeName", .read = read_text, .offset = offsetof(struct slice_draft, node)},
    {.key = "pool", .read = read_object, .rule = &pool_shape},
    {.key = "devices",
     .read = read_list,
     .offset = offsetof(struct slice_draft, devices),
     .count = offsetof(struct slice_draft, n_devices),
     .rule = &device_list},
};
static const struct shape slice_spec_shape = {SHAPE_FIELDS(slice_spec_fields)};

static const struct field slice_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct slice_draft, meta),
     .rule = &object_meta_shape,
     .is_required = true},
    {.key = "spec", .read = read_object, .rule = &slice_spec_shape},
};

const struct shape shk_slice_shape = {SHAPE_FIELDS(slice_fields)};

static int64_t capacity_of(const json_t *capacity, const char *name)
{
	return memory_read(json_object_get(json_object_get(capacity, name), "value"));
}

/* A bit for each key like memorySlice3. */
static uint32_t numbered(const json_t *members, const char *prefix)
{
	size_t len = strlen(prefix);
	uint32_t bits = 0;
	void *iter = NULL;
	const char *key;
	const json_t *value;

	while (members && object_next(members, &iter, &key, &value)) {
		unsigned number = 0;

		if (strncmp(key, prefix, len) != 0 || strspn(key + len, "0123456789") == 0 ||
		    strlen(key + len) > 2)
			continue;
		for (const char *digit = key + len; *digit; digit++)
			number = number * 10 + (unsigned)(*digit - '0');
		if (number < 32)
			bits |= UINT32_C(1) << number;
	}
	return bits;
}

/* NULL unless it is a string. Borrowed from the tree. */
static const char *string_of(const struct device_draft *draft, const char *attribute)
{
	return member_text(json_object_get(draft->attributes, attribute), "string");
}

/* A card that says nothing of its parts has all of them. */
static uint32_t units_of(const struct device_draft *draft)
{
	uint32_t units = numbered(draft->capacity, "memorySlice");

	for (size_t i = 0; i < json_array_size(draft->counters); i++)
		units |= numbered(json_object_get(json_array_get(draft->counters, i), "counters"),
				  "memory-slice-");
	return units == 0 && !string_of(draft, "parentUUID") ? UINT32_MAX : units;
}

static struct shk_device make_device(struct shk_arena *arena, const struct device_draft *draft)
{
	const char *parent = string_of(draft, "parentUUID");
	const char *own = string_of(draft, "uuid");
	const char *uuid = plain_word(arena, own ? own : parent);
	int64_t memory = capacity_of(draft->capacity, "memory");

	if (memory == 0) /* a VFIO device publishes only this upper bound */
		memory = capacity_of(draft->capacity, "addressableMemory");

	return (struct shk_device){
	    .name = plain_word(arena, draft->name),
	    .uuid = uuid,
	    .product = plain_word(arena, string_of(draft, "productName")),
	    .profile = profile_word(arena, string_of(draft, "profile")),
	    .type = plain_word(arena, string_of(draft, "type")),
	    .card = parent ? plain_word(arena, parent) : uuid,
	    .pci_bus_id =
		shk_arena_strdup(arena, string_of(draft, "resource.kubernetes.io/pciBusID")),
	    .memory_mib = memory / MIB,
	    .shares = draft->is_shared ? capacity_of(draft->capacity, "shares") : 0,
	    .units = units_of(draft),
	    .is_shared = draft->is_shared,
	    .policies = draft->is_shared ? device_policies_read(arena, draft->capacity) : NULL,
	    .has_counters = json_array_size(draft->counters) > 0,
	};
}

enum shk_status slice_read(const struct spot *spot, const json_t *value,
			   struct shk_slice *ret_slice)
{
	struct slice_draft draft = {.driver = NULL};
	enum shk_status status = decode_object(spot, value, &shk_slice_shape, &draft);
	struct shk_device *devices;

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (status)
		return status;
	devices = SHK_NEW_ARRAY(spot->arena, draft.n_devices, struct shk_device);
	*ret_slice = (struct shk_slice){
	    .name = draft.meta.name,
	    .resource_version = draft.meta.resource_version,
	    .node = draft.node ? draft.node : "", /* devices of a network are nobody's GPUs */
	    .driver = plain_word(spot->arena, draft.driver),
	    .pool = plain_word(spot->arena, draft.pool),
	    .generation = draft.generation,
	    .devices = devices,
	    .n_devices = draft.n_devices,
	};
	for (size_t i = 0; i < draft.n_devices; i++) {
		devices[i] = make_device(spot->arena, &draft.devices[i]);
		devices[i].driver = ret_slice->driver;
		devices[i].pool = ret_slice->pool;
		device_taints_read(spot->arena, draft.devices[i].taints, &devices[i]);
		device_attributes_read(spot->arena, draft.devices[i].attributes,
				       draft.devices[i].capacity, &devices[i]);
	}
	return SHK_OK;
}

/* --- ResourceClaim -------------------------------------------------------------------------- */

struct want_draft {
	const char *name; /* of an alternative */
	const char *device_class;
	const char *mode;
	int64_t count;
	bool is_admin;
	const json_t *selectors;
	const json_t *capacity;
	const json_t *tolerations;
};

struct request_draft {
	const char *name;
	struct want_draft exactly;
	const struct want_draft *alternatives;
	size_t n_alternatives;
};

struct result_draft {
	const char *request;
	const char *driver;
	const char *pool;
	const char *device;
	bool is_admin;
	const json_t *consumed;
};

struct user_draft {
	const char *uid;
};

struct claim_draft {
	struct object_meta meta;
	const struct request_draft *requests;
	size_t n_requests;
	const json_t *constraints;
	const struct result_draft *results;
	size_t n_results;
	const struct user_draft *users;
	size_t n_users;
};

static const struct field want_fields[] = {
    {.key = "name", .read = read_text, .offset = offsetof(struct want_draft, name)},
    {.key = "deviceClassName",
     .read = read_text,
     .offset = offsetof(struct want_draft, device_class)},
    {.key = "allocationMode", .read = read_text, .offset = offsetof(struct want_draft, mode)},
    {.key = "count",
     .read = read_int,
     .offset = offsetof(struct want_draft, count),
     .max = INT64_MAX},
    {.key = "adminAccess", .read = read_bool, .offset = offsetof(struct want_draft, is_admin)},
    {.key = "selectors", .read = read_raw, .offset = offsetof(struct want_draft, selectors)},
    {.key = "capacity", .read = read_raw, .offset = offsetof(struct want_draft, capacity)},
    {.key = "tolerations", .read = read_raw, .offset = offsetof(struct want_draft, tolerations)},
};
static const struct shape want_shape = {SHAPE_FIELDS(want_fields)};
static const struct list_rule want_list = {sizeof(struct want_draft), &want_shape};

/* Before v1 what is asked exactly stood beside the name. */
static const struct field request_fields[] = {
    {.key = "deviceClassName",
     .read = read_text,
     .offset = offsetof(struct request_draft, exactly.device_class)},
    {.key = "allocationMode",
     .read = read_text,
     .offset = offsetof(struct request_draft, exactly.mode)},
    {.key = "count",
     .read = read_int,
     .offset = offsetof(struct request_draft, exactly.count),
     .max = INT64_MAX},
    {.key = "adminAccess",
     .read = read_bool,
     .offset = offsetof(struct request_draft, exactly.is_admin)},
    {.key = "selectors",
     .read = read_raw,
     .offset = offsetof(struct request_draft, exactly.selectors)},
    {.key = "tolerations",
     .read = read_raw,
     .offset = offsetof(struct request_draft, exactly.tolerations)},
    {.key = "name", .read = read_text, .offset = offsetof(struct request_draft, name)},
    {.key = "exactly",
     .read = read_object,
     .offset = offsetof(struct request_draft, exactly),
     .rule = &want_shape},
    {.key = "firstAvailable",
     .read = read_list,
     .offset = offsetof(struct request_draft, alternatives),
     .count = offsetof(struct request_draft, n_alternatives),
     .rule = &want_list},
};
static const struct shape request_shape = {SHAPE_FIELDS(request_fields)};
static const struct list_rule request_list = {sizeof(struct request_draft), &request_shape};

static const struct field requests_fields[] = {
    {.key = "requests",
     .read = read_list,
     .offset = offsetof(struct claim_draft, requests),
     .count = offsetof(struct claim_draft, n_requests),
     .rule = &request_list},
    {.key = "constraints", .read = read_raw, .offset = offsetof(struct claim_draft, constraints)},
};
static const struct shape requests_shape = {SHAPE_FIELDS(requests_fields)};

static const struct field claim_spec_fields[] = {
    {.key = "devices", .read = read_object, .rule = &requests_shape},
};
static const struct shape claim_spec_shape = {SHAPE_FIELDS(claim_spec_fields)};

static const struct field result_fields[] = {
    {.key = "request", .read = read_text, .offset = offsetof(struct result_draft, request)},
    {.key = "driver", .read = read_text, .offset = offsetof(struct result_draft, driver)},
    {.key = "pool", .read = read_text, .offset = offsetof(struct result_draft, pool)},
    {.key = "device", .read = read_text, .offset = offsetof(struct result_draft, device)},
    {.key = "adminAccess", .read = read_bool, .offset = offsetof(struct result_draft, is_admin)},
    {.key = "consumedCapacity",
     .read = read_members,
     .offset = offsetof(struct result_draft, consumed)},
};
static const struct shape result_shape = {SHAPE_FIELDS(result_fields)};
static const struct list_rule result_list = {sizeof(struct result_draft), &result_shape};

static const struct field results_fields[] = {
    {.key = "results",
     .read = read_list,
     .offset = offsetof(struct claim_draft, results),
     .count = offsetof(struct claim_draft, n_results),
     .rule = &result_list},
};
static const struct shape results_shape = {SHAPE_FIELDS(results_fields)};

static const struct field allocation_fields[] = {
    {.key = "devices", .read = read_object, .rule = &results_shape},
};
static const struct shape allocation_shape = {SHAPE_FIELDS(allocation_fields)};

static const struct field user_fields[] = {
    {.key = "uid", .read = read_text, .offset = offsetof(struct user_draft, uid)},
};
static const struct shape user_shape = {SHAPE_FIELDS(user_fields)};
static const struct list_rule user_list = {sizeof(struct user_draft), &user_shape};

static const struct field claim_status_fields[] = {
    {.key = "allocation", .read = read_object, .rule = &allocation_shape},
    {.key = "reservedFor",
     .read = read_list,
     .offset = offsetof(struct claim_draft, users),
     .count = offsetof(struct claim_draft, n_users),
     .rule = &user_list},
};
static const struct shape claim_status_shape = {SHAPE_FIELDS(claim_status_fields)};

static const struct field claim_fields[] = {
    {.key = "kind", .read = read_ignored}, /* object_parse looks at it */
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct claim_draft, meta),
     .rule = &object_meta_shape,
     .is_required = true},
    {.key = "spec", .read = read_object, .rule = &claim_spec_shape},
    {.key = "status", .read = read_object, .rule = &claim_status_shape},
};

const struct shape shk_claim_shape = {SHAPE_FIELDS(claim_fields)};

static const struct field template_spec_fields[] = {
    {.key = "spec", .read = read_object, .rule = &claim_spec_shape},
};
static const struct shape template_spec_shape = {SHAPE_FIELDS(template_spec_fields)};

static const struct field template_fields[] = {
    {.key = "metadata",
     .read = read_object,
     .offset = offsetof(struct claim_draft, meta),
     .rule = &object_meta_shape},
    {.key = "spec", .read = read_object, .rule = &template_spec_shape},
};

const struct shape claim_template_shape = {SHAPE_FIELDS(template_fields)};

static const char *or_empty(const char *text)
{
	return text ? text : "";
}

static const char *class_name(struct shk_arena *arena, const struct want_draft *want)
{
	return shk_arena_printf(arena, SHK_CLASS_PREFIX "%s", or_empty(want->device_class));
}

/* 0 is all there are. */
static int64_t want_count(const struct want_draft *want)
{
	if (shk_str_equals(want->mode, "All"))
		return 0;
	return want->count > 0 ? want->count : 1;
}

static struct shk_device_ask make_ask(struct shk_arena *arena, const struct want_draft *want)
{
	struct shk_device_ask ask = {
	    .resource = class_name(arena, want),
	    .count = want_count(want),
	    .capacity = device_capacity_requests_read(want->capacity),
	    .selectors = device_selectors_read(arena, want->selectors, want->capacity)};

	device_tolerations_read(arena, want->tolerations, &ask);
	return ask;
}

/* Two requests for a share may get the same device, unlike one request for two. */
static bool can_merge(const struct shk_device_ask *a, const struct shk_device_ask *b)
{
	return strcmp(a->resource, b->resource) == 0 &&
	       shk_str_equals(a->selectors, b->selectors) &&
	       a->n_tolerations + b->n_tolerations == 0 && a->capacity.shares == 0 &&
	       a->capacity.memory_mib == 0;
}

static void add_ask(struct shk_resource_claim *claim, struct shk_device_ask *asks,
		    struct shk_device_ask ask)
{
	if (claim->n_asks < MOST_ASKS)
		asks[claim->n_asks++] = ask;
	else
		claim->has_more_asks = true;
}

/* What is asked exactly adds up. */
static void add_exact(struct shk_resource_claim *claim, struct shk_device_ask *asks,
		      struct shk_device_ask ask)
{
	size_t at = 0;

	while (at < claim->n_asks && !can_merge(&asks[at], &ask))
		at++;
	if (at == claim->n_asks)
		add_ask(claim, asks, ask);
	else if (asks[at].count > 0 && ask.count > 0)
		asks[at].count = shk_add_saturated(asks[at].count, ask.count);
	else
		asks[at].count = 0;
}

static uint64_t mix(uint64_t digest, uint64_t value)
{
	return (digest ^ digest >> 32 ^ value) * DIGEST_FACTOR + 1;
}

static uint64_t mix_text(uint64_t digest, const char *text)
{
	return mix(digest, text ? shk_str_hash(text) : 0);
}

static int mix_json(const char *text, size_t len, void *context)
{
	uint64_t *digest = context;

	*digest = mix(*digest, shk_sv_hash((struct shk_sv){text, len}));
	return 0;
}

static uint64_t mix_ask(uint64_t digest, const struct shk_device_ask *ask)
{
	digest = mix_text(mix_text(digest, ask->resource), ask->selectors);
	digest = mix(mix(digest, (uint64_t)ask->count), ask->is_alternative);
	for (size_t i = 0; i < ask->n_tolerations; i++) {
		const struct shk_toleration *item = &ask->tolerations[i];

		digest = mix_text(mix_text(digest, item->key), item->value);
		digest = mix(mix_text(digest, item->effect), item->any_value);
	}
	return digest;
}

static void make_asks(struct shk_arena *arena, const struct claim_draft *draft,
		      struct shk_resource_claim *claim)
{
	struct shk_device_ask *asks;
	size_t most = 0;

	for (size_t i = 0; i < draft->n_requests; i++)
		most += 1 + draft->requests[i].n_alternatives;
	asks = SHK_NEW_ARRAY(arena, most < MOST_ASKS ? most : MOST_ASKS, struct shk_device_ask);
	claim->asks = asks;
	claim->has_constraints = json_array_size(draft->constraints) > 0;
	for (size_t i = 0; i < draft->n_requests; i++) {
		const struct want_draft *want = &draft->requests[i].exactly;

		if (want->device_class && !want->is_admin)
			add_exact(claim, asks, make_ask(arena, want));
	}
	for (size_t i = 0; i < draft->n_requests; i++) {
		for (size_t k = 0; k < draft->requests[i].n_alternatives; k++) {
			struct shk_device_ask ask =
			    make_ask(arena, &draft->requests[i].alternatives[k]);

			ask.is_alternative = k > 0;
			add_ask(claim, asks, ask);
		}
	}
	/* Constraints are not solved, but kube-scheduler may refuse a pod for its own. */
	claim->digest = 1;
	if (claim->has_constraints)
		(void)json_dump_callback(draft->constraints, mix_json, &claim->digest,
					 JSON_COMPACT);
	for (size_t i = 0; i < claim->n_asks; i++)
		claim->digest = mix_ask(claim->digest, &asks[i]);
}

/* "gpu", or "gpu/small" for an alternative. NULL if there is none. */
static const struct want_draft *find_want(const struct claim_draft *draft, const char *name)
{
	size_t len = strcspn(name, "/");

	for (size_t i = 0; i < draft->n_requests; i++) {
		const struct request_draft *request = &draft->requests[i];

		if (!request->name || strlen(request->name) != len ||
		    memcmp(request->name, name, len) != 0)
			continue;
		if (request->n_alternatives == 0)
			return &request->exactly;
		for (size_t k = 0; k < request->n_alternatives && name[len]; k++) {
			if (shk_str_equals(request->alternatives[k].name, name + len + 1))
				return &request->alternatives[k];
		}
	}
	return NULL;
}

static uint64_t hash_selectors(const struct want_draft *want)
{
	struct shk_arena scratch = {0};
	const char *text = device_selectors_read(&scratch, want->selectors, want->capacity);
	uint64_t hash = text && *text ? shk_str_hash(text) : 0;

	shk_arena_fini(&scratch);
	return hash;
}

static void make_results(struct shk_arena *arena, const struct claim_draft *draft,
			 struct shk_resource_claim *claim)
{
	struct shk_device_result *results =
	    SHK_NEW_ARRAY(arena, draft->n_results, struct shk_device_result);

	for (size_t i = 0; i < draft->n_results; i++) {
		const struct result_draft *result = &draft->results[i];
		const struct want_draft *want = find_want(draft, or_empty(result->request));

		if (result->is_admin)
			continue;
		results[claim->n_results++] = (struct shk_device_result){
		    .resource = want ? class_name(arena, want) : SHK_RESOURCE_GPU,
		    .selectors_hash = want && i < MOST_RESULTS ? hash_selectors(want) : 0,
		    .driver = plain_word(arena, result->driver),
		    .pool = plain_word(arena, result->pool),
		    .device = plain_word(arena, result->device),
		    .shares = memory_read(json_object_get(result->consumed, "shares")),
		    .memory_mib = memory_read(json_object_get(result->consumed, "memory")) / MIB,
		};
	}
	claim->results = results;
}

static void make_users(struct shk_arena *arena, const struct claim_draft *draft,
		       struct shk_resource_claim *claim)
{
	const char **users = SHK_NEW_ARRAY(arena, draft->n_users, const char *);

	for (size_t i = 0; i < draft->n_users; i++)
		users[i] = or_empty(draft->users[i].uid);
	claim->users = users;
	claim->n_users = draft->n_users;
}

enum shk_status claim_read(const struct spot *spot, const json_t *value,
			   struct shk_resource_claim *ret_claim)
{
	struct claim_draft draft = {.n_results = 0};
	const json_t *said = json_object_get(value, "status");
	enum shk_status status = decode_object(spot, value, &shk_claim_shape, &draft);

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (status)
		return status;
	*ret_claim = (struct shk_resource_claim){
	    .uid = draft.meta.uid ? plain_word(spot->arena, draft.meta.uid) : NULL,
	    .namespace_ = draft.meta.namespace_,
	    .name = draft.meta.name,
	    .resource_version = draft.meta.resource_version,
	    .is_allocated = json_is_object(json_object_get(said, "allocation")),
	};
	make_asks(spot->arena, &draft, ret_claim);
	make_results(spot->arena, &draft, ret_claim);
	make_users(spot->arena, &draft, ret_claim);
	return SHK_OK;
}

enum shk_status claim_template_read(const struct spot *spot, const json_t *value,
				    struct shk_resource_claim *ret_claim)
{
	struct claim_draft draft = {.n_results = 0};
	enum shk_status status = decode_object(spot, value, &claim_template_shape, &draft);

	if (!status)
		status = object_require(spot, "name", draft.meta.name);
	if (status)
		return status;
	*ret_claim = (struct shk_resource_claim){
	    .namespace_ = draft.meta.namespace_,
	    .name = shk_arena_printf(spot->arena, "template/%s", draft.meta.name),
	    .is_template = true,
	};
	make_asks(spot->arena, &draft, ret_claim);
	return SHK_OK;
}

/* --- as texts ------------------------------------------------------------------------------- */

#define DECODE(name, kind, shape, read, result)                                                    \
	enum shk_status name(struct shk_sv text, struct shk_arena *arena, result,                  \
			     struct shk_error *err)                                                \
	{                                                                                          \
		struct spot root = spot_root(arena, err);                                          \
		json_t *tree;                                                                      \
		enum shk_status status = object_parse(&root, text, kind, &(shape), &tree);         \
                                                                                                   \
		if (status)                                                                        \
			return status;                                                             \
		status = read(&root, tree, ret);                                                   \
		json_decref(tree);                                                                 \
		return status;                                                                     \
	}

static enum shk_status claim_read_whole(const struct spot *spot, const json_t *value,
					struct shk_resource_claim *ret_claim)
{
	enum shk_status status = claim_read(spot, value, ret_claim);

	return status ? status : object_require(spot, "namespace", ret_claim->namespace_);
}

DECODE(shk_device_class_decode, "DeviceClass", shk_device_class_shape, device_class_read,
       struct shk_device_class *ret)
DECODE(shk_slice_decode, "ResourceSlice", shk_slice_shape, slice_read, struct shk_slice *ret)
DECODE(shk_claim_decode, "ResourceClaim", shk_claim_shape, claim_read_whole,
       struct shk_resource_claim *ret)
