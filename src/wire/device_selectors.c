#include "device_selectors.h"

#include <string.h>

#include "shikiri/core/cel.h"
#include "tree.h"

#define MAX_TAINTS         ((size_t)16)    /* the API's limit, for tolerations too */
#define MAX_SELECTOR_BYTES ((size_t)32768) /* of one list */

static void add_selector(struct shk_buf *all, size_t n_before, const char *expression)
{
	shk_buf_puts(all, n_before > 0 ? SHK_NEXT_SELECTOR : "");
	shk_buf_puts(all, expression && !strstr(expression, SHK_NEXT_SELECTOR) ? expression : "");
}

/* kube-scheduler passes over a device that lacks the capacity, or has too little. */
static const char *require_capacity(struct shk_arena *arena, const char *name, const json_t *amount)
{
	const char *slash = strchr(name, '/');
	const char *quantity = scalar_text(arena, amount);

	if (!quantity)
		return NULL;
	return shk_arena_printf(
	    arena,
	    "cel.bind(c, device.capacity[%s], '%s' in c && !c['%s'].isLessThan(quantity('%s')))",
	    slash ? shk_arena_printf(arena, "'%.*s'", (int)(slash - name), name) : "device.driver",
	    slash ? slash + 1 : name, slash ? slash + 1 : name, quantity);
}

const char *device_selectors_read(struct shk_arena *arena, const json_t *selectors,
				  const json_t *capacity)
{
	const json_t *amounts = json_object_get(capacity, "requests");
	struct shk_buf all = {0};
	const json_t *amount;
	const char *text;
	void *iter = NULL;
	size_t n = 0;

	for (; n < json_array_size(selectors) && all.len <= MAX_SELECTOR_BYTES; n++)
		add_selector(&all, n,
			     member_text(json_object_get(json_array_get(selectors, n), "cel"),
					 "expression"));
	while (json_is_object(amounts) && all.len <= MAX_SELECTOR_BYTES &&
	       object_next(amounts, &iter, &text, &amount))
		add_selector(&all, n++, require_capacity(arena, text, amount));
	text = all.len > MAX_SELECTOR_BYTES ? "" : shk_arena_strdup(arena, all.data);
	shk_buf_fini(&all);
	return text;
}

static bool is_printable(const char *text)
{
	while (*text >= ' ' && *text <= '~')
		text++;
	return *text == '\0';
}

static struct shk_attribute read_attribute(struct shk_arena *arena, const char *name,
					   const json_t *value, bool is_capacity)
{
	static const char *const keys[] = {[SHK_ATTRIBUTE_BOOL] = "bool",
					   [SHK_ATTRIBUTE_INT] = "int",
					   [SHK_ATTRIBUTE_STRING] = "string",
					   [SHK_ATTRIBUTE_VERSION] = "version",
					   [SHK_ATTRIBUTE_CAPACITY] = "value"};
	struct shk_attribute attribute = {shk_arena_strdup(arena, name), "",
					  is_capacity ? SHK_ATTRIBUTE_CAPACITY
						      : SHK_ATTRIBUTE_UNKNOWN};

	for (enum shk_attribute_type type = SHK_ATTRIBUTE_BOOL; type <= SHK_ATTRIBUTE_CAPACITY;
	     type++) {
		const json_t *member = json_object_get(value, keys[type]);
		const char *text = member ? scalar_text(arena, member) : NULL;

		if (text && is_printable(text) && is_capacity == (type == SHK_ATTRIBUTE_CAPACITY)) {
			attribute.value = text;
			attribute.type = type;
		}
	}
	return attribute;
}

void device_attributes_read(struct shk_arena *arena, const json_t *attributes,
			    const json_t *capacity, struct shk_device *device)
{
	struct shk_attribute *items = SHK_NEW_ARRAY(
	    arena, json_object_size(attributes) + json_object_size(capacity), struct shk_attribute);
	const json_t *value;
	const char *name;

	for (void *iter = NULL; attributes && object_next(attributes, &iter, &name, &value);)
		items[device->n_attributes++] = read_attribute(arena, name, value, false);
	for (void *iter = NULL; capacity && object_next(capacity, &iter, &name, &value);)
		items[device->n_attributes++] = read_attribute(arena, name, value, true);
	device->attributes = items;
	device->digest = shk_cel_digest(device);
}

static const char *copy_member(struct shk_arena *arena, const json_t *object, const char *key,
			       const char *if_empty)
{
	const char *text = member_text(object, key);

	return text && *text ? shk_arena_strdup(arena, text) : if_empty;
}

static size_t bounded_size(const json_t *list)
{
	return json_array_size(list) < MAX_TAINTS ? json_array_size(list) : MAX_TAINTS;
}

void device_taints_read(struct shk_arena *arena, const json_t *taints, struct shk_device *device)
{
	struct shk_taint *items = SHK_NEW_ARRAY(arena, bounded_size(taints), struct shk_taint);

	device->taints = items;
	for (size_t i = 0; i < bounded_size(taints); i++) {
		const json_t *taint = json_array_get(taints, i);
		const char *effect = copy_member(arena, taint, "effect", "");

		/* The API requires clients to treat unknown effects like None. */
		if (strcmp(effect, "NoSchedule") == 0 || strcmp(effect, "NoExecute") == 0)
			items[device->n_taints++] = (struct shk_taint){
			    .key = copy_member(arena, taint, "key", ""),
			    .value = copy_member(arena, taint, "value", ""),
			    .effect = effect,
			};
	}
}

void device_tolerations_read(struct shk_arena *arena, const json_t *tolerations,
			     struct shk_device_ask *ask)
{
	size_t n = bounded_size(tolerations);
	struct shk_toleration *items = SHK_NEW_ARRAY(arena, n, struct shk_toleration);

	for (size_t i = 0; i < n; i++) {
		const json_t *item = json_array_get(tolerations, i);

		items[i] = (struct shk_toleration){
		    .key = copy_member(arena, item, "key", NULL),
		    .value = copy_member(arena, item, "value", ""),
		    .effect = copy_member(arena, item, "effect", NULL),
		    .any_value = shk_str_equals(member_text(item, "operator"), "Exists"),
		};
	}
	ask->tolerations = items;
	ask->n_tolerations = n;
}
