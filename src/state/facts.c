#include "budgets.h"
#include "devices.h"
#include "doors.h"
#include "nodes.h"
#include "pods.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/mirror/group_sums.h"
#include "shikiri/mirror/pod_groups.h"
#include "shikiri/mirror/storage.h"

/* --- pods ------------------------------------------------------------------------------------ */

static enum shk_status pods_listed(struct shk_step *step, const struct shk_listed *listed,
				   struct shk_error *err)
{
	size_t n = step->world.next->pods.n;
	struct shk_object **all = shk_index_all(&step->world.next->pods, &step->arena);

	for (size_t i = 0; i < n; i++) {
		const struct shk_pod_object *pod = (const struct shk_pod_object *)all[i];

		/* A reply may have shown one that was made since. */
		if (!shk_listed_has(listed, pod->pod.uid) &&
		    !shk_version_is_older(listed->version, pod->pod.resource_version))
			shk_live_miss(step->live, pod->pod.uid);
	}
	/* The list is newer than every deletion that was told before it. */
	shk_live_exhume(step->live);
	return shk_pods_miss(step, err);
}

static enum shk_status pod_fact(struct shk_step *step, const struct shk_fact *fact,
				struct shk_error *err)
{
	if (fact->op == SHK_FACT_LISTED)
		return pods_listed(step, &fact->listed, err);
	if (fact->op == SHK_FACT_GONE)
		return shk_pod_deleted(step, &fact->pod, err);
	return shk_pod_seen(step, &fact->pod, err);
}

/* --- namespaces and priority classes --------------------------------------------------------- */

/* Both are short lists that change seldom: a change makes a new list. */

/* The list under construction, by name. */
struct draft {
	struct shk_step *step;
	struct shk_namespace *namespaces;
	struct shk_priority_class *classes;
	size_t n_namespaces;
	size_t n_classes;
	bool is_changed;
};

static void begin_draft(struct shk_step *step, size_t more, struct draft *draft)
{
	const struct shk_cluster_object *now = step->world.next->documents->cluster;

	*draft = (struct draft){
	    .step = step, .n_namespaces = now->n_namespaces, .n_classes = now->n_classes};
	draft->namespaces =
	    SHK_NEW_ARRAY(&step->arena, now->n_namespaces + more, struct shk_namespace);
	draft->classes =
	    SHK_NEW_ARRAY(&step->arena, now->n_classes + more, struct shk_priority_class);
	if (now->n_namespaces > 0)
		memcpy(draft->namespaces, now->namespaces,
		       now->n_namespaces * sizeof *draft->namespaces);
	if (now->n_classes > 0)
		memcpy(draft->classes, now->classes, now->n_classes * sizeof *draft->classes);
}

static void put_namespace(struct draft *draft, const struct shk_namespace *namespace_)
{
	size_t i = 0;

	while (i < draft->n_namespaces && strcmp(draft->namespaces[i].name, namespace_->name) != 0)
		i++;
	if (i < draft->n_namespaces &&
	    shk_labels_are_same(&draft->namespaces[i].labels, &namespace_->labels) &&
	    draft->namespaces[i].is_terminating == namespace_->is_terminating &&
	    shk_str_equals(draft->namespaces[i].fault, namespace_->fault))
		return;
	if (namespace_->fault)
		shk_step_note(draft->step, SHK_NOTE_FAULT,
			      &(struct shk_alloc){.namespace_ = namespace_->name},
			      namespace_->fault);
	draft->namespaces[i] = *namespace_;
	draft->n_namespaces += i == draft->n_namespaces;
	draft->is_changed = true;
}

static void put_class(struct draft *draft, const struct shk_priority_class *class_)
{
	static const struct shk_alloc nobody;
	size_t i = 0;

	while (i < draft->n_classes && strcmp(draft->classes[i].name, class_->name) != 0)
		i++;
	if (i < draft->n_classes && draft->classes[i].value == class_->value &&
	    draft->classes[i].global_default == class_->global_default &&
	    draft->classes[i].never_preempts == class_->never_preempts &&
	    shk_str_equals(draft->classes[i].fault, class_->fault))
		return;
	if (class_->fault)
		shk_step_note(draft->step, SHK_NOTE_FAULT, &nobody,
			      shk_arena_printf(&draft->step->arena, "PriorityClass %s: %s",
					       class_->name, class_->fault));
	draft->classes[i] = *class_;
	draft->n_classes += i == draft->n_classes;
	draft->is_changed = true;
}

/* listed NULL: the one called name goes; else all that it lacks. */
static void drop(struct draft *draft, enum shk_kube_kind kind, const char *name,
		 const struct shk_listed *listed)
{
	bool is_namespace = kind == SHK_KUBE_NAMESPACES;
	size_t n = is_namespace ? draft->n_namespaces : draft->n_classes;
	size_t kept = 0;

	for (size_t i = 0; i < n; i++) {
		const char *key = is_namespace ? draft->namespaces[i].name : draft->classes[i].name;
		bool goes = listed ? !shk_listed_has(listed, key) : strcmp(key, name) == 0;

		if (goes)
			continue;
		if (is_namespace)
			draft->namespaces[kept++] = draft->namespaces[i];
		else
			draft->classes[kept++] = draft->classes[i];
	}
	draft->is_changed = draft->is_changed || kept < n;
	if (is_namespace)
		draft->n_namespaces = kept;
	else
		draft->n_classes = kept;
}

static void small_fact(struct draft *draft, const struct shk_fact *fact)
{
	const char *name =
	    fact->kind == SHK_KUBE_NAMESPACES ? fact->namespace_.name : fact->priority_class.name;

	if (fact->op == SHK_FACT_LISTED)
		drop(draft, fact->kind, NULL, &fact->listed);
	else if (fact->op == SHK_FACT_GONE)
		drop(draft, fact->kind, name, NULL);
	else if (fact->kind == SHK_KUBE_NAMESPACES)
		put_namespace(draft, &fact->namespace_);
	else
		put_class(draft, &fact->priority_class);
}

static void end_draft(struct shk_step *step, const struct draft *draft)
{
	struct shk_cluster_object *cluster;
	struct shk_documents_object *documents;

	if (!draft->is_changed)
		return;
	cluster = shk_cluster_object_new(draft->namespaces, draft->n_namespaces, draft->classes,
					 draft->n_classes);
	documents = shk_documents_object_again(step->world.next->documents, cluster);
	shk_world_documents(&step->world, documents);
	shk_object_unref(&documents->head);
	shk_object_unref(&cluster->head);
}

/* --- one delivery ---------------------------------------------------------------------------- */

static enum shk_status take_small(struct shk_step *step, const struct shk_fact *facts, size_t n,
				  struct shk_error *)
{
	struct draft draft;

	begin_draft(step, n, &draft);
	for (size_t i = 0; i < n; i++)
		small_fact(&draft, &facts[i]);
	end_draft(step, &draft);
	return SHK_OK;
}

static enum shk_status take_nodes(struct shk_step *step, const struct shk_fact *facts, size_t n,
				  struct shk_error *)
{
	shk_nodes_take(step, facts, n);
	return SHK_OK;
}

static enum shk_status take_doors(struct shk_step *step, const struct shk_fact *facts, size_t n,
				  struct shk_error *)
{
	shk_doors_take(step, facts, n);
	return SHK_OK;
}

static enum shk_status take_budgets(struct shk_step *step, const struct shk_fact *facts, size_t n,
				    struct shk_error *)
{
	shk_budgets_take(step, facts, n);
	return SHK_OK;
}

static enum shk_status take_pod_groups(struct shk_step *step, const struct shk_fact *facts,
				       size_t n, struct shk_error *)
{
	for (size_t i = 0; i < n; i++) {
		const struct shk_listed *listed = &facts[i].listed;
		struct shk_native_group group = facts[i].native_group;

		group.api = shk_kube_group_api(facts[i].kind);
		if (facts[i].op == SHK_FACT_LISTED)
			shk_world_native_groups_keep(&step->world, group.api, listed->keys,
						     listed->n, &step->arena);
		else if (facts[i].op == SHK_FACT_GONE)
			shk_world_native_group_gone(&step->world, &group);
		else
			shk_world_native_group(&step->world, &group);
		if (facts[i].op == SHK_FACT_LISTED && group.api == SHK_GROUP_API_NATIVE)
			shk_world_native_groups_hidden(&step->world, listed->version[0] == '\0');
	}
	return SHK_OK;
}

static enum shk_status take_jobs(struct shk_step *step, const struct shk_fact *facts, size_t n,
				 struct shk_error *)
{
	for (size_t i = 0; i < n; i++) {
		if (facts[i].op == SHK_FACT_LISTED)
			shk_world_jobs_keep(&step->world, facts[i].listed.keys, facts[i].listed.n,
					    &step->arena);
		else if (facts[i].op == SHK_FACT_GONE)
			shk_world_job_gone(&step->world, &facts[i].job);
		else
			shk_world_job(&step->world, &facts[i].job);
	}
	return SHK_OK;
}

static void put_storage(struct shk_step *step, const struct shk_storage *object)
{
	if (shk_world_storage(&step->world, object) && object->fault)
		shk_step_note(
		    step, SHK_NOTE_FAULT, &(struct shk_alloc){.namespace_ = object->namespace_},
		    shk_arena_printf(&step->arena, "%s %s: %s", shk_storage_kind_name(object->kind),
				     object->name, object->fault));
}

static enum shk_status take_storage(struct shk_step *step, const struct shk_fact *facts, size_t n,
				    struct shk_error *)
{
	for (size_t i = 0; i < n; i++) {
		const struct shk_listed *listed = &facts[i].listed;
		enum shk_storage_kind kind = shk_kube_storage_kind(facts[i].kind);

		if (facts[i].op == SHK_FACT_LISTED) {
			shk_world_storage_keep(&step->world, kind, listed->keys, listed->n,
					       &step->arena);
			shk_world_storage_listed(&step->world, kind, listed->version[0] != '\0');
		} else if (facts[i].op == SHK_FACT_GONE) {
			shk_world_storage_gone(&step->world, &facts[i].storage);
		} else {
			put_storage(step, &facts[i].storage);
		}
	}
	return SHK_OK;
}

static enum shk_status take_pods(struct shk_step *step, const struct shk_fact *facts, size_t n,
				 struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < n && !status; i++)
		status = pod_fact(step, &facts[i], err);
	return status;
}

typedef enum shk_status taker(struct shk_step *step, const struct shk_fact *facts, size_t n,
			      struct shk_error *err);

static taker *const takers[SHK_KUBE_KIND_COUNT] = {
    [SHK_KUBE_NODES] = take_nodes,
    [SHK_KUBE_PODS] = take_pods,
    [SHK_KUBE_NAMESPACES] = take_small,
    [SHK_KUBE_PRIORITY_CLASSES] = take_small,
    [SHK_KUBE_DEVICE_CLASSES] = shk_device_classes_take,
    [SHK_KUBE_SLICES] = shk_slices_take,
    [SHK_KUBE_CLAIMS] = shk_claims_take,
    [SHK_KUBE_POLICIES] = take_doors,
    [SHK_KUBE_POLICY_BINDINGS] = take_doors,
    [SHK_KUBE_NETWORK_POLICIES] = take_doors,
    [SHK_KUBE_BUDGETS] = take_budgets,
    [SHK_KUBE_POD_GROUPS] = take_pod_groups,
    [SHK_KUBE_COSCHEDULING_GROUPS] = take_pod_groups,
    [SHK_KUBE_VOLCANO_GROUPS] = take_pod_groups,
    [SHK_KUBE_JOBS] = take_jobs,
    [SHK_KUBE_VOLUME_CLAIMS] = take_storage,
    [SHK_KUBE_VOLUMES] = take_storage,
    [SHK_KUBE_STORAGE_CLASSES] = take_storage,
    [SHK_KUBE_CSI_DRIVERS] = take_storage,
};

/* A refusal says nothing about any object. */
static taker *taker_of(const struct shk_fact *fact)
{
	return fact->op == SHK_FACT_FORBIDDEN ? NULL : takers[fact->kind];
}

/* Facts of one sort that follow each other are taken together. */
static size_t run_length(const struct shk_facts *facts, size_t from)
{
	size_t to = from;

	while (to < facts->n && taker_of(&facts->items[to]) == taker_of(&facts->items[from]))
		to++;
	return to - from;
}

enum shk_status shk_facts_run(struct shk_step *step, struct shk_command *command,
			      struct shk_error *err)
{
	const struct shk_facts *facts = command->facts;
	unsigned outdated = facts->resync < step->live->resync ? SHK_RESYNCED_KINDS : 0;
	enum shk_status status = SHK_OK;

	command->changed = true;
	for (size_t i = 0; i < facts->n && !status; i++) {
		taker *take = taker_of(&facts->items[i]);
		size_t n = run_length(facts, i);

		status = take ? take(step, &facts->items[i], n, err) : SHK_OK;
		i += n - 1;
	}
	for (size_t i = 0; i < facts->n && !status; i++) {
		const struct shk_fact *fact = &facts->items[i];

		if (fact->op != SHK_FACT_LISTED && fact->op != SHK_FACT_FORBIDDEN)
			continue;
		step->live->listed |= (1U << fact->kind) & ~outdated;
		if (shk_kube_is_dra(fact->kind))
			status = shk_dra_list_ended(step, fact, err);
	}
	return status;
}
