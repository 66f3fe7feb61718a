/* doctor_devices.c - rules on how DRA gives out GPUs: by DeviceClasses, in the place of a device
 * plugin. */
#include "doctor.h"

#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/core/resource.h"

#define GFD_LABEL "nvidia.com/gpu.count"

/* The next object of the kind from *at on, or NULL. */
static const struct shk_value *next(const struct doctor *doctor, const char *kind, size_t *at)
{
	const struct shk_value *items = shk_value_get(doctor->facts.devices, "items");

	while (*at < shk_value_size(items)) {
		const struct shk_value *item = shk_value_at(items, (*at)++);

		if (shk_str_equals(shk_value_string_at(item, "kind"), kind))
			return item;
	}
	return NULL;
}

static const char *name_of(const struct shk_value *object)
{
	return shk_value_string_at(object, "metadata.name");
}

/* --- classes --------------------------------------------------------------------------------- */

static const char *resource_of(const struct shk_value *device_class)
{
	return shk_value_string_at(device_class, "spec.extendedResourceName");
}

/* Names of whole cards that the policy knows count too. */
static bool is_managed(struct doctor *doctor, const char *resource)
{
	const struct shk_value *cards =
	    shk_value_path(doctor->facts.policy, "spec.resources.cards");
	size_t n = shk_value_size(cards);
	const char **names = SHK_NEW_ARRAY(&doctor->cli->arena, n, const char *);

	(void)doctor_knows(doctor, doctor->facts.policy, "the policy");
	for (size_t i = 0; i < n; i++)
		names[i] = cli_scalar(doctor->cli, shk_value_at(cards, i));
	return shk_resource_is_managed(resource,
				       &(struct shk_policy){.cards = names, .n_cards = n});
}

const struct shk_value *doctor_next_class(struct doctor *doctor, size_t *at)
{
	const struct shk_value *device_class = next(doctor, "DeviceClass", at);

	while (device_class && !is_managed(doctor, resource_of(device_class)))
		device_class = next(doctor, "DeviceClass", at);
	return device_class;
}

/* As the scheduler sees it: the younger of two classes has the name they share, and of two of one
 * second the first by name. */
static bool loses_to(const struct shk_value *device_class, const struct shk_value *other)
{
	int age = strcmp(shk_value_string_at(device_class, "metadata.creationTimestamp"),
			 shk_value_string_at(other, "metadata.creationTimestamp"));

	return shk_str_equals(resource_of(device_class), resource_of(other)) &&
	       (age < 0 || (age == 0 && strcmp(name_of(device_class), name_of(other)) > 0));
}

/* The class that has its name, or itself. */
static const struct shk_value *winner_over(struct doctor *doctor,
					   const struct shk_value *device_class)
{
	const struct shk_value *other;
	size_t at = 0;

	while ((other = doctor_next_class(doctor, &at)) != NULL)
		device_class = loses_to(device_class, other) ? other : device_class;
	return device_class;
}

static void check_classes(struct doctor *doctor)
{
	const struct shk_value *device_class;
	size_t at = 0;

	while ((device_class = doctor_next_class(doctor, &at)) != NULL) {
		if (winner_over(doctor, device_class) == device_class)
			doctor_find(doctor, "DeviceClass %s provides %s", name_of(device_class),
				    resource_of(device_class));
	}
}

static void check_rivals(struct doctor *doctor)
{
	const struct shk_value *device_class;
	size_t at = 0;

	while ((device_class = doctor_next_class(doctor, &at)) != NULL) {
		const struct shk_value *winner = winner_over(doctor, device_class);

		if (winner != device_class)
			doctor_find(doctor,
				    "DeviceClass %s does not provide %s: the newer class %s maps "
				    "the same name",
				    name_of(device_class), resource_of(device_class),
				    name_of(winner));
	}
}

static void check_operator(struct doctor *doctor)
{
	const struct shk_value *cluster;
	size_t at = 0;

	while ((cluster = next(doctor, "GPUCluster", &at)) != NULL)
		doctor_find(doctor, "GPUCluster %s replaces the device plugin with DRA",
			    name_of(cluster));
}

/* --- nodes ----------------------------------------------------------------------------------- */

/* The nodes with slices; what else is in the text is no node's name. */
static void read_sliced(struct doctor *doctor, struct shk_map *sliced)
{
	const char *text = doctor->facts.sliced ? doctor->facts.sliced : "";

	shk_map_init(sliced, &doctor->cli->arena, 0);
	while (text[0] != '\0') {
		size_t len = strcspn(text, " ");

		(void)shk_map_add(sliced, shk_arena_strndup(&doctor->cli->arena, text, len), 0);
		text += len + strspn(text + len, " ");
	}
}

static bool has_device_plugin(const struct shk_value *node)
{
	const struct shk_value *pools = shk_value_path(node, "status.pools");
	bool has = false;

	for (size_t i = 0; i < shk_value_size(pools); i++) {
		const struct shk_value *pool = shk_value_at(pools, i);

		has |= shk_value_int(shk_value_get(pool, "allocatable"), 0) > 0 &&
		       !shk_str_equals(shk_value_string_at(pool, "kind"), "dra");
	}
	return has;
}

/* In one line, to be pasted; kubectl passes over labels that a node lacks. */
static const char *taking_off(struct doctor *doctor, const char *const *names, size_t n)
{
	struct shk_buf text = {0};
	const char *command;

	shk_buf_printf(&text, "kubectl label node");
	for (size_t i = 0; i < n; i++)
		shk_buf_printf(&text, " %s", names[i]);
	shk_buf_printf(&text, " " GFD_LABEL "- nvidia.com/gpu.product- nvidia.com/gpu.replicas- "
			      "nvidia.com/gpu.memory-");
	command = shk_arena_strndup(&doctor->cli->arena, text.data, text.len);
	shk_buf_fini(&text);
	return command;
}

/* GPU feature discovery goes with the device plugin, and its labels stay. */
static void check_labels(struct doctor *doctor)
{
	const struct shk_value *nodes = shk_value_get(doctor->facts.nodes, "items");
	const char **names =
	    SHK_NEW_ARRAY(&doctor->cli->arena, shk_value_size(nodes), const char *);
	struct shk_map sliced;
	size_t n = 0;

	if (!doctor_knows(doctor, nodes, "nodes"))
		return;
	read_sliced(doctor, &sliced);
	for (size_t i = 0; i < shk_value_size(nodes); i++) {
		const struct shk_value *node = shk_value_at(nodes, i);
		const struct shk_value *labels = shk_value_path(node, "metadata.labels");

		if (shk_value_get(labels, GFD_LABEL) && !has_device_plugin(node) &&
		    shk_map_find(&sliced, name_of(node), &(uint32_t){0}))
			names[n++] = name_of(node);
	}
	if (n == 0)
		return;
	doctor_find_names(doctor, "a removed device plugin left stale labels on", names, n);
	doctor_command(doctor, taking_off(doctor, names, n));
}

/* A scheduler's feature gates cannot be read, but the API is served only with GenericWorkload. */
static void check_group_preemption(struct doctor *doctor)
{
	if (doctor->facts.serves_pod_groups)
		doctor_find(doctor,
			    "the API server serves PodGroups; kube-scheduler's group preemption "
			    "does not call shikiri and can evict guaranteed pods");
}

const struct doctor_rule doctor_devices_rules[] = {
    {"ClassesMapped", DOCTOR_NOTE, check_classes,
     "none if DRA should allocate these GPUs; otherwise remove extendedResourceName from the "
     "class"},
    {"ClassesRival", DOCTOR_WARNING, check_rivals,
     "remove extendedResourceName from all classes but one"},
    {"OperatorUsesDRA", DOCTOR_NOTE, check_operator,
     "set extendedResourceName: nvidia.com/gpu on a DeviceClass so that pods requesting it get "
     "these GPUs; the operator's class does not set it"},
    {"LabelsLeft", DOCTOR_WARNING, check_labels, "remove the stale labels:"},
    {"GroupPreemption", DOCTOR_WARNING, check_group_preemption,
     "turn off the feature gate WorkloadAwarePreemption (1.36) or GenericWorkload (1.37) in every "
     "kube-scheduler, and declare groups with the annotation shikiri.dev/pod-group-size"},
};
const size_t doctor_n_devices_rules = sizeof doctor_devices_rules / sizeof doctor_devices_rules[0];
