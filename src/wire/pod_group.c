/* pod_group.c - the group that a pod declares. An invalid declaration is a fault of the group and
 * never a decoding error, because a bound pod must still be counted. */
#include "objects.h"

#include <string.h>

#include "shikiri/base/names.h"
#include "shikiri/core/pod_group.h"

#define NAME_LABEL "shikiri.dev/pod-group"

/* "" for a value that is not a string, which no check accepts. */
static const char *text_of(const json_t *value)
{
	return json_is_string(value) ? json_string_value(value) : "";
}

static void read_size(struct shk_arena *arena, const char *key, const json_t *value,
		      struct shk_pod_group *group)
{
	const char *digit = text_of(value);
	int64_t size = 0;

	for (; *digit >= '0' && *digit <= '9' && size <= SHK_GROUP_SIZE_MAX; digit++)
		size = size * 10 + (*digit - '0');
	if (*digit == '\0' && size >= 1 && size <= SHK_GROUP_SIZE_MAX)
		group->size = size;
	else
		group->fault =
		    shk_arena_printf(arena, "annotation %s must be a quoted number from 1 to %d",
				     key, SHK_GROUP_SIZE_MAX);
}

/* The prefix keeps the kinds of declaration apart. */
static void set_name(struct shk_arena *arena, const char *prefix, const char *name,
		     struct shk_pod_group *group)
{
	group->key = shk_arena_printf(arena, "%s%s", prefix, name);
	group->name = group->key + strlen(prefix);
}

static bool is_label_value(const char *text)
{
	return text[0] != '\0' && shk_name_is_label_value(shk_sv(text));
}

static void read_by_label(struct shk_arena *arena, const char *name, struct shk_pod_group *group)
{
	if (is_label_value(name))
		set_name(arena, "label/", name, group);
	else
		group->fault = "label " NAME_LABEL " must be a non-empty label value";
}

/* Only a manifest or a hand-written snapshot lacks the UID. */
static const char *identify(struct shk_arena *arena, const struct controller *controller)
{
	if (!controller->kind)
		return NULL;
	return controller->uid
		   ? shk_arena_strdup(arena, controller->uid)
		   : shk_arena_printf(arena, "%s/%s", controller->kind, controller->name);
}

static void read_by_controller(struct shk_arena *arena, const struct controller *controller,
			       struct shk_pod_group *group)
{
	if (!controller->kind) {
		group->fault =
		    GROUP_SIZE_KEY " needs the label " NAME_LABEL " on a pod without a controller";
		return;
	}
	group->name = shk_arena_printf(arena, "%s/%s", controller->kind, controller->name);
	group->key = shk_arena_printf(arena, "controller/%s", identify(arena, controller));
	group->is_by_controller = true;
}

static void read_own(struct shk_arena *arena, const struct group_draft *draft,
		     const struct shk_pod *pod, struct shk_pod_group *group)
{
	const char *name = shk_labels_get(&pod->labels, NAME_LABEL);

	if (name)
		read_by_label(arena, name, group);
	else if (pod->has_unknown_labels)
		group->fault = "the pod's labels cannot be read, so its group is unknown";
	else
		read_by_controller(arena, &draft->controller, group);
	if (draft->annotations.size)
		read_size(arena, GROUP_SIZE_KEY, draft->annotations.size, group);
	else
		group->fault = "label " NAME_LABEL " needs the annotation " GROUP_SIZE_KEY;
}

static void read_native(struct shk_arena *arena, const char *name, struct shk_pod_group *group)
{
	if (shk_name_is_subdomain(shk_sv(name)))
		set_name(arena, SHK_GROUP_KEY_NATIVE, name, group);
	else
		group->fault = "spec.schedulingGroup.podGroupName is not a DNS subdomain";
}

/* Kueue reads the name from an annotation, or else from the label with the same key. */
static const char *kueue_name(const struct group_annotations *annotations,
			      const struct shk_pod *pod)
{
	const char *name = text_of(annotations->kueue_name);

	return name[0] != '\0' ? name : shk_labels_get(&pod->labels, KUEUE_NAME_KEY);
}

/* The pods of a StatefulSet (fast admission) or a LeaderWorkerSet (serving) may be created only
 * once an earlier one runs. Such a group would never be complete. */
static bool is_kueue_group(const struct group_annotations *annotations, const struct shk_pod *pod)
{
	return (annotations->kueue_size || kueue_name(annotations, pod)) &&
	       strcmp(text_of(annotations->kueue_fast), "true") != 0 &&
	       strcmp(text_of(annotations->kueue_serving), "true") != 0;
}

static void read_kueue(struct shk_arena *arena, const struct group_annotations *annotations,
		       const struct shk_pod *pod, struct shk_pod_group *group)
{
	const char *name = kueue_name(annotations, pod);

	if (name && (is_label_value(name) || shk_name_is_subdomain(shk_sv(name))))
		set_name(arena, SHK_GROUP_KEY_KUEUE, name, group);
	else
		group->fault = KUEUE_NAME_KEY " is missing or invalid";
	read_size(arena, KUEUE_SIZE_KEY, annotations->kueue_size, group);
}

static void read_topology(struct shk_arena *arena, const json_t *value, struct shk_pod_group *group)
{
	if (shk_name_is_label_key(shk_sv(text_of(value))))
		group->topology = shk_arena_strdup(arena, text_of(value));
	else if (!group->fault)
		group->fault = "annotation " GROUP_TOPOLOGY_KEY " must be the key of a node label";
}

void pod_group_read(struct shk_arena *arena, const struct group_draft *draft, struct shk_pod *pod)
{
	const struct group_annotations *annotations = &draft->annotations;
	struct shk_pod_group group = {.key = "", .name = ""};

	if (annotations->size || shk_labels_get(&pod->labels, NAME_LABEL))
		read_own(arena, draft, pod, &group);
	else if (draft->native_name)
		read_native(arena, draft->native_name, &group);
	else if (is_kueue_group(annotations, pod))
		read_kueue(arena, annotations, pod, &group);
	else if (annotations->topology)
		group.fault = "annotation " GROUP_TOPOLOGY_KEY " needs " GROUP_SIZE_KEY;
	else
		return;
	if (annotations->topology)
		read_topology(arena, annotations->topology, &group);

	struct shk_pod_group *copy = SHK_NEW(arena, struct shk_pod_group);

	*copy = group;
	copy->controller = identify(arena, &draft->controller);
	pod->group = copy;
}
