/* inference_counts.c - the fields of an unknown kind that give, or may give, a number of pods. */
#include "inference.h"

#include <string.h>

#include "gpu_search.h"
#include "wire/objects.h"
#include "wire/text.h"

/* Objects of these kinds describe pods for others to create, or one pod per node or trial. */
static const char *const uncountable_kinds[] = {
    "Template", "DaemonSet", "BroadcastJob", "SidecarSet", "Experiment", "Workflow", NULL};
/* These do so unless they state replicas. */
static const char *const descriptive_kinds[] = {"Class",    "Config",  "Configuration", "Default",
						"Defaults", "Policy",  "Preset",        "Profile",
						"Request",  "Runtime", "Task",          NULL};
/* The VMs of these kinds are nodes, not pods. */
static const char *const machine_kinds[] = {"Cluster", "ControlPlane", "Instance",    "Machine",
					    "Node",    "Pool",         "Provisioner", NULL};
static const char *const role_lists[] = {"cliques",  "components", "roles",
					 "services", "Specs",      NULL};

/* The ends of keys that may hold a number of pods. */
static const char *const count_suffixes[] = {"clustersize",
					     "completions",
					     "count",
					     "dataparallelsize",
					     "executors",
					     "groupsize",
					     "hosts",
					     "instances",
					     "min",
					     "minscale",
					     "nodes",
					     "parallelism",
					     "pipelineparallelsize",
					     "pods",
					     "replica",
					     "replicas",
					     "runners",
					     "shards",
					     "workers",
					     "worldsize",
					     NULL};
/* Parts of keys whose objects may hold one. */
static const char *const scaling_words[] = {
    "distributed", "elastic", "leader", "pattern", "replica", "scal", "shard", "worker", NULL};
/* Keys that change the pods whatever they hold. */
static const char *const layout_keys[] = {"multinode", "parallelism", "partition", "spares", NULL};

static bool contains(const char *text, const char *part)
{
	return strstr(text, part) != NULL;
}

static bool matches_any(const char *text, bool (*matches)(const char *, const char *),
			const char *const *words)
{
	while (text && *words && !matches(text, *words))
		words++;
	return text && *words;
}

bool is_role_list(const char *key)
{
	return matches_any(key, shk_str_ends, role_lists);
}

/* --- counts that are understood -------------------------------------------------------------- */

/* Leaves *number unchanged if the member is absent. */
static bool read_count(struct scope *scope, const struct spot *spot, const json_t *object,
		       const char *key, int64_t *number)
{
	const json_t *value = member_at(object, key);

	if (value &&
	    (!json_is_number(value) || !amount_read(value, number) || *number > INT32_MAX)) {
		scope->doubt = spot_new_key(spot, key);
		*number = 1;
	}
	return value != NULL;
}

static void multiply(struct scope *scope, int64_t factor)
{
	scope->count *= factor; /* two factors of 31 bits */
	if (scope->count > INT32_MAX)
		scope->count = INT32_MAX;
}

static const char *replicas_key(const json_t *object)
{
	if (member_at(object, "replicas"))
		return "replicas";
	if (json_is_number(member_at(object, "parallelism")) && member_at(object, "template"))
		return "parallelism"; /* an embedded Job */
	return "replicaCount";
}

static const char *machine_count_key(const json_t *machine)
{
	return member_at(machine, "instanceCount") ? "instanceCount" : "count";
}

static bool is_counted(const json_t *object, const char *key)
{
	const char *own = replicas_key(object);

	return strcmp(key, own) == 0 || strcmp(key, "minReplicas") == 0 ||
	       strcmp(key, "podGroupSize") == 0 || strcmp(key, "numOfHosts") == 0 ||
	       (strcmp(key, "completions") == 0 && strcmp(own, "parallelism") == 0) ||
	       (strcmp(key, machine_count_key(object)) == 0 && member_at(object, "instanceType"));
}

/* The replicas of a role or a Job multiply those above them. Others, and those of Seldon's
 * componentSpecs, may override them instead. */
static bool is_multiplier(const struct scope *scope, const char *key)
{
	return strcmp(key, "parallelism") == 0 ||
	       (is_role_list(scope->key) && !shk_str_equals(scope->key, "componentSpecs"));
}

static void count_replicas(struct scope *scope)
{
	const json_t *object = scope->value;
	const char *key = replicas_key(object);
	int64_t replicas = shk_str_equals(scope->key, "workerGroupSpecs") ? 0 : 1; /* as in Ray */
	int64_t least = 0;
	int64_t most = INT32_MAX;
	int64_t group_size = 1;

	scope->is_counted |= read_count(scope, scope->spot, object, key, &replicas);
	scope->is_counted |= read_count(scope, scope->spot, object, "minReplicas", &least);
	(void)read_count(scope, scope->spot, object,
			 strcmp(key, "parallelism") == 0 ? "completions" : "maxReplicas", &most);
	if (!read_count(scope, scope->spot, object, "podGroupSize", &group_size))
		(void)read_count(scope, scope->spot, object, "numOfHosts", &group_size);
	if (scope->count > 1 && replicas > 1 && !is_multiplier(scope, key))
		scope->doubt = spot_new_key(scope->spot, key);
	if (most > 0 && replicas > most)
		replicas = most;
	multiply(scope, replicas > least ? replicas : least);
	multiply(scope, group_size);
}

void scope_count(struct scope *scope)
{
	const char *kind = member_text(scope->value, "kind");

	if (matches_any(kind, shk_str_ends, uncountable_kinds))
		scope->doubt = spot_new_key(scope->spot, "kind");
	if (matches_any(kind, shk_str_ends, descriptive_kinds))
		scope->step = spot_new_key(scope->spot, "kind");
	count_replicas(scope);
}

bool kind_creates_machines(const char *kind)
{
	return matches_any(kind, contains, machine_kinds);
}

const json_t *scope_count_machines(struct scope *scope, const struct spot **ret_spot)
{
	const json_t *machine = scope->value;
	const char *key = member_at(machine, "compute") ? "compute" : "resource";
	const json_t *member = member_at(machine, key);
	int64_t count = 1;

	*ret_spot = scope->spot;
	if (member_at(member, "instanceType") || member_at(member, "labelSelector")) {
		machine = member;
		*ret_spot = spot_new_key(scope->spot, key);
	} else if (!member_at(machine, "instanceType")) {
		return NULL;
	}
	scope->is_counted |=
	    read_count(scope, *ret_spot, machine, machine_count_key(machine), &count);
	multiply(scope, count);
	return machine;
}

/* --- counts that are not --------------------------------------------------------------------- */

#define KEY_SIZE 64

/* The start of the key in lower case, without separators. */
static const char *normalize(const char *key, char out[KEY_SIZE])
{
	size_t n = 0;

	for (size_t i = 0; i < KEY_SIZE - 1 && key[i]; i++) {
		if (key[i] != '_' && key[i] != '-')
			out[n++] = key[i];
	}
	out[n] = '\0';
	return text_lower(out);
}

static bool is_set(const json_t *value)
{
	return !json_is_false(json_object_get(value, "enabled")) &&
	       (json_is_true(value) || json_number_value(value) > 0 ||
		json_object_size(value) + json_array_size(value) + json_string_length(value) > 0);
}

static bool exceeds(const char *name, const json_t *value, int64_t least)
{
	int64_t n = 0;

	/* A size with a unit is storage. */
	if (strcmp(name, "size") == 0 && !json_is_number(value))
		return false;
	if (shk_str_starts(name, "max") ||
	    (strcmp(name, "size") != 0 && !matches_any(name, shk_str_ends, count_suffixes)))
		return false;
	return amount_read(value, &n) && n > (shk_str_starts(name, "min") ? least : 1);
}

static bool holds_count(const json_t *value, int64_t least)
{
	void *iter = NULL;
	const char *key;
	const json_t *member;
	char name[KEY_SIZE];

	if (!is_set(value))
		return false;
	for (size_t i = 0; i < json_array_size(value); i++) {
		if (holds_count(json_array_get(value, i), least))
			return true;
	}
	while (json_is_object(value) && object_next(value, &iter, &key, &member)) {
		if (exceeds(normalize(key, name), member, least) || holds_count(member, least))
			return true;
	}
	return false;
}

bool changes_count(const json_t *object, const char *key, const json_t *value, struct counts counts)
{
	char name[KEY_SIZE];

	if (is_counted(object, key) || gpu_key_is_ignored(key))
		return false;
	if (matches_any(normalize(key, name), shk_str_equals, layout_keys))
		return is_set(value);
	return exceeds(name, value, counts.least) ||
	       ((counts.is_assumed || matches_any(name, contains, scaling_words)) &&
		holds_count(value, counts.least));
}
