/* unblock_edit.c - kubectl commands that change a pod, or the template of the workload that owns
 * it. */
#include "unblock_priv.h"

#include <string.h>

#include "shikiri/core/revision.h"

/* How a change of an object reaches its Pending pod. */
enum method {
	METHOD_EDIT,       /* a custom resource: the location of its template is not known */
	METHOD_ROLLOUT,    /* the controller replaces the pod */
	METHOD_DELETE_POD, /* the controller leaves a Pending pod as it is */
	METHOD_RECREATE,   /* the spec is immutable */
};

static const struct {
	const char *kind;
	enum method method;
} methods[] = {
    {"Deployment", METHOD_ROLLOUT},
    {"DaemonSet", METHOD_ROLLOUT},
    {"StatefulSet", METHOD_DELETE_POD},
    {"ReplicaSet", METHOD_DELETE_POD},
    {"ReplicationController", METHOD_DELETE_POD},
    {"Job", METHOD_RECREATE},
};

/* The API server rejects a new Job with the selector that it generated for the old one. */
static const char clear_job_selector[] =
    " | kubectl patch --local -f - -o json --type=merge -p '{\"spec\":{\"selector\":null,"
    "\"template\":{\"metadata\":{\"labels\":{\"controller-uid\":null,"
    "\"batch.kubernetes.io/controller-uid\":null}}}}}'";

static enum method method_of(const struct shk_owner *owner)
{
	if (!owner->kind)
		return METHOD_RECREATE;
	for (size_t i = 0; !owner->group && i < sizeof methods / sizeof methods[0]; i++) {
		if (strcmp(owner->kind, methods[i].kind) == 0)
			return methods[i].method;
	}
	return METHOD_EDIT;
}

bool shk_unblock_has_mutable_template(const struct shk_pod *pod)
{
	enum method method = method_of(&pod->owner);

	return method == METHOD_ROLLOUT || method == METHOD_DELETE_POD;
}

/* ctype.h depends on the locale. */
static char lower(char c)
{
	return (char)(c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
}

static bool is_letter(char c)
{
	return lower(c) >= 'a' && lower(c) <= 'z';
}

static bool is_plain_kind(const char *kind)
{
	return is_plain(kind) && is_letter(kind[0]);
}

/* "kubectl -n team patch deployment web" */
static const char *kubectl(const struct shk_pod *pod, const char *verb, struct shk_arena *arena)
{
	const struct shk_owner *owner = &pod->owner;
	char *kind = shk_arena_strdup(arena, owner->kind ? owner->kind : "pod");

	for (char *c = kind; *c; c++)
		*c = lower(*c);
	return shk_arena_printf(arena, "kubectl -n %s %s %s%s%s %s", pod->namespace_, verb, kind,
				owner->group ? "." : "", owner->group ? owner->group : "",
				owner->kind ? owner->name : pod->name);
}

bool shk_unblock_is_sibling(const struct shk_pod *a, const struct shk_pod *b)
{
	return a->owner.kind && shk_str_equals(a->owner.kind, b->owner.kind) &&
	       shk_str_equals(a->owner.name, b->owner.name) &&
	       shk_str_equals(a->namespace_, b->namespace_);
}

bool shk_unblock_owner_runs(const struct shk_pod_index *pods, const struct shk_pod *pod,
			    const char *resource)
{
	for (size_t i = 0; i < pods->view->n_nodes; i++) {
		for (size_t k = 0; k < pods->by_node[i].n; k++) {
			const struct shk_pod *other = pods->by_node[i].items[k];

			if (!other->deleting && shk_unblock_is_sibling(pod, other) &&
			    (!resource || shk_pod_request(other, resource) > 0))
				return true;
		}
	}
	return false;
}

const char *shk_unblock_eviction(const char *namespace_, const char *name, struct shk_arena *arena)
{
	return shk_arena_printf(
	    arena,
	    "echo '{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":"
	    "\"%s\"}}' | kubectl create --raw /api/v1/namespaces/%s/pods/%s/eviction -f -",
	    name, namespace_, name);
}

const char *shk_unblock_stop_command(const struct shk_pod *pod, struct shk_arena *arena)
{
	const struct shk_pod target = {.namespace_ = pod->namespace_,
				       .owner = shk_pod_revision(pod, arena).workload};

	if (target.owner.kind && is_plain_kind(target.owner.kind))
		return kubectl(&target, "edit", arena);
	return shk_unblock_eviction(pod->namespace_, pod->name, arena);
}

/* The end of a pipeline that prints the changed object. */
static const char *replace(const struct shk_pod *pod, struct shk_arena *arena)
{
	if (method_of(&pod->owner) != METHOD_RECREATE)
		return " | kubectl replace -f -";
	return shk_arena_printf(arena, "%s | kubectl replace --force -f -",
				pod->owner.kind ? clear_job_selector : "");
}

static const char *patch(const struct shk_pod *pod, const char *type, const char *body,
			 struct shk_arena *arena)
{
	bool recreates = method_of(&pod->owner) == METHOD_RECREATE;

	return shk_arena_printf(arena, "%s%s --type=%s -p '%s'%s", kubectl(pod, "patch", arena),
				recreates ? " --dry-run=client -o json" : "", type, body,
				recreates ? replace(pod, arena) : "");
}

const char *shk_unblock_spec_path(const struct shk_pod *pod)
{
	return pod->owner.kind ? "/spec/template/spec" : "/spec";
}

static const char *change_command(const struct shk_pod *pod, const struct shk_pod_edit *edit,
				  struct shk_arena *arena)
{
	const char *merge =
	    edit->merge && pod->owner.kind
		? shk_arena_printf(arena, "{\"spec\":{\"template\":%s}}", edit->merge)
		: edit->merge;
	const char *command;

	if (method_of(&pod->owner) == METHOD_EDIT)
		return kubectl(pod, "edit", arena);
	if (edit->sed)
		return shk_arena_printf(
		    arena, "%s -o json | sed '%s'%s%s", kubectl(pod, "get", arena), edit->sed,
		    merge ? shk_arena_printf(
				arena, " | kubectl patch --local -f - -o json --type=merge -p '%s'",
				merge)
			  : "",
		    replace(pod, arena));
	if (merge)
		return patch(pod, "merge", merge, arena);
	command = patch(pod, "json", shk_arena_printf(arena, "[%s]", edit->operations), arena);
	if (!pod->owner.kind || !edit->add_parent)
		return command;
	return shk_arena_printf(
	    arena, "%s || %s", command,
	    patch(pod, "json",
		  shk_arena_printf(arena, "[%s,%s]", edit->add_parent, edit->operations), arena));
}

bool shk_unblock_edit(const struct shk_pod_index *pods, const struct shk_pod *pod,
		      const struct shk_pod_edit *edit, struct shk_arena *arena,
		      struct shk_unblocker *ret_found)
{
	const struct shk_owner *owner = &pod->owner;
	enum method method = method_of(owner);
	bool has_running_pods = shk_unblock_owner_runs(pods, pod, NULL);
	struct shk_unblocker found = {.help = SHK_HELP_CHANGE};

	if (!is_plain(pod->namespace_) || !is_plain(pod->name) ||
	    (owner->kind && !is_plain_kind(owner->kind)))
		return false;
	found.command = change_command(pod, edit, arena);
	if (has_running_pods)
		found.command =
		    kubectl(pod, method == METHOD_RECREATE ? "describe" : "edit", arena);
	else if (method == METHOD_DELETE_POD)
		found.command = shk_arena_printf(arena, "%s && kubectl -n %s delete pod %s",
						 found.command, pod->namespace_, pod->name);
	if (owner->kind)
		found.text = shk_arena_printf(
		    arena,
		    "in the pod template of %s %s, %s. That %s all its pods, and only this pod or "
		    "its group was checked. %s" SEE_ROLLOUTS,
		    owner->kind, owner->name, edit->text,
		    method == METHOD_RECREATE ? "recreates the Job and" : "can replace",
		    has_running_pods ? "Pending pods may take the GPUs of those that stop. " : "");
	else
		found.text =
		    shk_arena_printf(arena, "%s (this deletes and recreates the pod)", edit->text);
	*ret_found = found;
	return true;
}

/* The deadline is one of the few fields of a pod that can be changed in place. A service would
 * only be stopped and recreated without it. */
bool shk_unblock_deadline(const struct shk_pod *pod, int64_t deadline_s, struct shk_arena *arena,
			  struct shk_unblocker *ret_found)
{
	if (!is_plain(pod->namespace_) || !is_plain(pod->name) ||
	    shk_unblock_has_mutable_template(pod))
		return false;
	*ret_found = (struct shk_unblocker){
	    .help = SHK_HELP_CHANGE,
	    .text = shk_arena_printf(
		arena,
		"set activeDeadlineSeconds to at most %lld, so that the pod may "
		"start now on reserved GPUs. kubelet stops it after that time%s",
		(long long)deadline_s, pod->owner.kind ? ", which can fail its whole job" : ""),
	    .command = shk_arena_printf(
		arena,
		"kubectl -n %s patch pod %s -p '{\"spec\":{\"activeDeadlineSeconds\":%lld}}'",
		pod->namespace_, pod->name, (long long)deadline_s),
	};
	return true;
}

void search_edit(struct search *search, struct shk_trial trial, const struct shk_pod_edit *edit)
{
	struct shk_unblocker found;

	if (trial.has_passed && !search->plight->awaited_pod &&
	    shk_unblock_edit(search->plight->pods, search->plight->claim->pod, edit, search->arena,
			     &found))
		shk_unblockers_add(search->found, trial, found);
}
