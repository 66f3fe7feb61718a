/* inference_counts.c - the fields of an unknown kind that give, or may give, a number of pods. */
#include "inference.h"

#include <stdio.h>
#include <string.h>

#include "gpu_search.h"
#include "wire/objects.h"
#include "wire/text.h"

#define KEY_SIZE 64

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

/* These keys may hold a number of pods, but longer ones such as migSlices do not. */
static const char *const count_keys[] = {"numslices", "size", "slices", NULL};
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

/* A DisaggregatedSet runs one copy of all its roles for each of its slices. */
static bool has_sliced_roles(const json_t *object)
{
	return member_at(object, "slices") && json_is_array(member_at(object, "roles"));
}

/* For "workerTemplate", "Template" and "Replicas" it is the member "workerReplicas"; or NULL. */
static const char *sibling_key(const json_t *object, const char *key, const char *suffix,
			       const char *other, char out[KEY_SIZE])
{
	if (!shk_str_ends(key, suffix) || strlen(key) >= KEY_SIZE)
		return NULL;

	int stem = (int)(strlen(key) - strlen(suffix));

	if (snprintf(out, KEY_SIZE, "%.*s%s", stem, key, other) >= KEY_SIZE)
		return NULL;
	return member_at(object, out) ? out : NULL;
}

/* In an object such as leaderWorkerTemplate, size counts a leader and its workers. */
static bool is_leader_group(const struct spot *spot, const json_t *object)
{
	return spot->key && shk_str_starts(spot->key, "leaderWorker") &&
	       !member_at(object, "workerReplicas") &&
	       (!member_at(object, "leaderTemplate") || member_at(object, "workerTemplate"));
}

/* Whether the object's leaderWorkerSet has no pods, but the size for the template beside it. */
static bool has_size_beside_template(const json_t *object)
{
	const json_t *group = member_at(object, "leaderWorkerSet");

	return member_at(object, "template") && member_at(group, "size") && !holds_devices(group) &&
	       !member_at(group, "template") && !member_at(group, "workerTemplate");
}

static bool is_counted(const struct spot *spot, const json_t *object, const char *key)
{
	const char *own = replicas_key(object);
	char sibling[KEY_SIZE];

	return strcmp(key, own) == 0 || strcmp(key, "minReplicas") == 0 ||
	       strcmp(key, "podGroupSize") == 0 || strcmp(key, "numOfHosts") == 0 ||
	       (strcmp(key, "slices") == 0 && has_sliced_roles(object)) ||
	       (strcmp(key, "size") == 0 && is_leader_group(spot, object)) ||
	       (strcmp(key, "leaderWorkerSet") == 0 && has_size_beside_template(object)) ||
	       sibling_key(object, key, "Replicas", "Template", sibling) ||
	       (strcmp(key, "completions") == 0 && strcmp(own, "parallelism") == 0) ||
	       (strcmp(key, machine_count_key(object)) == 0 && member_at(object, "instanceType"));
}

/* The pods of one replica. A leader with its own template is left to scope_count_member. */
static int64_t read_group_size(struct scope *scope)
{
	const json_t *object = scope->value;
	int64_t size = 1;

	if (has_size_beside_template(object))
		(void)read_count(scope, spot_new_key(scope->spot, "leaderWorkerSet"),
				 member_at(object, "leaderWorkerSet"), "size", &size);
	else if (is_leader_group(scope->spot, object) && !member_at(object, "leaderTemplate"))
		(void)read_count(scope, scope->spot, object, "size", &size);
	else if (!read_count(scope, scope->spot, object, "podGroupSize", &size))
		(void)read_count(scope, scope->spot, object, "numOfHosts", &size);
	return size;
}

bool scope_count_member(struct scope *member, const struct scope *parent)
{
	const json_t *object = parent->value;
	char key[KEY_SIZE];
	int64_t n = 1;

	if (sibling_key(object, member->key, "Template", "Replicas", key)) {
		(void)read_count(member, parent->spot, object,
				 shk_arena_strdup(parent->spot->arena, key), &n);
		multiply(member, n);
		return true;
	}
	if (!is_leader_group(parent->spot, object) || !member_at(object, "leaderTemplate"))
		return false;
	if (strcmp(member->key, "workerTemplate") != 0)
		return strcmp(member->key, "leaderTemplate") == 0;
	(void)read_count(member, parent->spot, object, "size", &n);
	multiply(member, n > 0 ? n - 1 : 0);
	return true;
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

	scope->is_counted |= read_count(scope, scope->spot, object, key, &replicas);
	scope->is_counted |= read_count(scope, scope->spot, object, "minReplicas", &least);
	(void)read_count(scope, scope->spot, object,
			 strcmp(key, "parallelism") == 0 ? "completions" : "maxReplicas", &most);
	if (scope->count > scope->copies && replicas > 1 && !is_multiplier(scope, key))
		scope->doubt = spot_new_key(scope->spot, key);
	if (most > 0 && replicas > most)
		replicas = most;
	multiply(scope, replicas > least ? replicas : least);
	multiply(scope, read_group_size(scope));
}

static void count_slices(struct scope *scope)
{
	int64_t slices = 1;

	(void)read_count(scope, scope->spot, scope->value, "slices", &slices);
	if (slices < 1 || scope->count > 1)
		scope->doubt = spot_new_key(scope->spot, "slices");
	scope->copies = slices;
	multiply(scope, slices);
}

void scope_count(struct scope *scope)
{
	const char *kind = member_text(scope->value, "kind");

	if (matches_any(kind, shk_str_ends, uncountable_kinds))
		scope->doubt = spot_new_key(scope->spot, "kind");
	if (matches_any(kind, shk_str_ends, descriptive_kinds))
		scope->step = spot_new_key(scope->spot, "kind");
	count_replicas(scope);
	if (has_sliced_roles(scope->value))
		count_slices(scope);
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
	if (shk_str_starts(name, "max") || (!matches_any(name, shk_str_equals, count_keys) &&
					    !matches_any(name, shk_str_ends, count_suffixes)))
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

bool changes_count(const struct spot *spot, const json_t *object, const char *key,
		   struct counts counts)
{
	const json_t *value = json_object_get(object, key);
	char name[KEY_SIZE];

	if (is_counted(spot, object, key) || gpu_key_is_ignored(key))
		return false;
	if (matches_any(normalize(key, name), shk_str_equals, layout_keys))
		return is_set(value);
	return exceeds(name, value, counts.least) ||
	       ((counts.is_assumed || matches_any(name, contains, scaling_words)) &&
		holds_count(value, counts.least));
}
