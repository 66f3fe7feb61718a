#include "devices.h"

#include <stdlib.h>
#include <string.h>

#include "pods.h"
#include "policy.h"
#include "reconcile.h"
#include "shikiri/core/device_classes.h"
#include "shikiri/core/held_devices.h"

#define FREE_AGAIN_MS INT64_C(5000)

/* Who can't be read is noted once. */
static void note_fault(struct shk_step *step, const char *kind, const char *name, const char *fault)
{
	static const struct shk_alloc nobody;

	if (fault)
		shk_step_note(step, SHK_NOTE_FAULT, &nobody,
			      shk_arena_printf(&step->arena, "%s %s: %s", kind, name, fault));
}

enum shk_status shk_devices_review(struct shk_step *step, struct shk_error *err)
{
	const struct shk_edition *edition = step->world.next;
	size_t n = step->live && step->live->reconciled ? edition->allocs.n : 0;
	struct shk_object **all = shk_index_all(&edition->allocs, &step->arena);
	const char **uids = SHK_NEW_ARRAY(&step->arena, n, const char *);
	enum shk_status status = SHK_OK;
	size_t n_uids = 0;

	if (n > 0)
		(void)shk_world_settle(&step->world);
	for (size_t i = 0; i < n; i++) {
		const struct shk_alloc *row = &((struct shk_alloc_object *)all[i])->alloc;
		const struct shk_pod_object *pod = shk_edition_pod(edition, row->uid);

		if (pod && shk_reconcile_was_given(edition, row, &pod->pod))
			uids[n_uids++] = shk_arena_strdup(&step->arena, row->uid);
	}
	for (size_t i = 0; i < n_uids && !status; i++)
		status = shk_pod_given(step, uids[i], err);
	return status;
}

/* --- lists ------------------------------------------------------------------------------------ */

#define REFUSAL_GAP_S 10 /* A shorter gap does not end a refusal. */

/* Each text fits into a reason's 80 bytes. */
static const char *name_permission(unsigned forbidden)
{
	if (forbidden & 1U << SHK_KUBE_CLAIMS)
		return "shikirid has no permission to list resourceclaims";
	if (forbidden & 1U << SHK_KUBE_SLICES)
		return "shikirid has no permission to list resourceslices";
	return forbidden ? "shikirid has no permission to list deviceclasses" : NULL;
}

/* A kind that may be listed but not watched is refused again after each list. That must not restart
 * reclaim's wait for the DRA nodes, or the wait would never end. */
static int64_t find_refusal_start(const struct shk_step *step)
{
	const struct shk_view *view = &step->world.next->view;
	bool continues =
	    view->dra_refusal || step->env->now_s - step->live->dra_changed_s < REFUSAL_GAP_S;

	return continues ? view->dra_refused_s : step->env->now_s;
}

enum shk_status shk_dra_list_ended(struct shk_step *step, const struct shk_fact *fact,
				   struct shk_error *err)
{
	static const struct shk_alloc nobody;
	const char *cause;

	if (fact->op == SHK_FACT_FORBIDDEN)
		step->live->forbidden |= 1U << fact->kind;
	else
		step->live->forbidden &= ~(1U << fact->kind);
	cause = name_permission(step->live->forbidden);
	if (cause != step->world.next->view.dra_refusal) {
		shk_world_dra_refusal(&step->world, cause, find_refusal_start(step));
		step->live->dra_changed_s = step->env->now_s;
		shk_step_note(step, cause ? SHK_NOTE_DRA_REFUSED : SHK_NOTE_DRA_READABLE, &nobody,
			      cause ? cause : "");
	}
	/* The kinds are listed in any order, and the last one may show that a pod has GPUs. */
	return fact->op == SHK_FACT_LISTED ? shk_policy_adopt(step, err) : SHK_OK;
}

/* --- DeviceClasses -------------------------------------------------------------------------- */

/* They are few and change seldom: a change makes a new list. */
struct draft {
	struct shk_device_class *items;
	size_t n;
	bool is_changed;
};

static void drop_class(struct draft *draft, size_t at)
{
	draft->n--;
	memmove(&draft->items[at], &draft->items[at + 1], (draft->n - at) * sizeof *draft->items);
	draft->is_changed = true;
}

static bool is_same_class(const struct shk_device_class *a, const struct shk_device_class *b)
{
	return strcmp(a->resource, b->resource) == 0 &&
	       shk_str_equals(a->selectors, b->selectors) && shk_str_equals(a->fault, b->fault);
}

static void put_class(struct shk_step *step, struct draft *draft,
		      const struct shk_device_class *device_class)
{
	size_t at = 0;

	while (at < draft->n && strcmp(draft->items[at].name, device_class->name) < 0)
		at++;
	if (at < draft->n && strcmp(draft->items[at].name, device_class->name) == 0) {
		if (is_same_class(&draft->items[at], device_class))
			return;
		drop_class(draft, at);
	}
	memmove(&draft->items[at + 1], &draft->items[at], (draft->n - at) * sizeof *draft->items);
	draft->items[at] = *device_class;
	draft->n++;
	draft->is_changed = true;
	note_fault(step, "DeviceClass", device_class->name, device_class->fault);
}

static void class_fact(struct shk_step *step, struct draft *draft, const struct shk_fact *fact)
{
	if (fact->op == SHK_FACT_PUT) {
		put_class(step, draft, &fact->device_class);
		return;
	}
	for (size_t i = draft->n; i > 0; i--) {
		const char *name = draft->items[i - 1].name;
		bool goes = fact->op == SHK_FACT_LISTED
				? !shk_listed_has(&fact->listed, name)
				: strcmp(name, fact->device_class.name) == 0;

		if (goes)
			drop_class(draft, i - 1);
	}
}

enum shk_status shk_device_classes_take(struct shk_step *step, const struct shk_fact *facts,
					size_t n, struct shk_error *err)
{
	const struct shk_policy *now = &step->world.next->policy->policy;
	struct draft draft = {.n = now->n_device_classes};

	draft.items = SHK_NEW_ARRAY(&step->arena, draft.n + n, struct shk_device_class);
	if (draft.n > 0)
		memcpy(draft.items, now->device_classes, draft.n * sizeof *draft.items);
	for (size_t i = 0; i < n; i++)
		class_fact(step, &draft, &facts[i]);
	if (!draft.is_changed)
		return SHK_OK;
	shk_world_device_classes(&step->world, draft.items, draft.n);
	return shk_policy_adopt(step, err);
}

/* --- ResourceSlices ------------------------------------------------------------------------- */

static const struct shk_slice *find_slice(const struct shk_edition *edition,
					  const struct shk_slice *slice)
{
	const struct shk_slices_object *known =
	    (struct shk_slices_object *)shk_index_get(&edition->slices, slice->node);

	for (size_t i = 0; known && i < known->n; i++) {
		if (strcmp(known->items[i]->name, slice->name) == 0)
			return known->items[i];
	}
	return NULL;
}

/* Returns whether it is a new slice of GPUs. */
static bool put_slice(struct shk_step *step, struct shk_held_devices *held,
		      const struct shk_slice *slice)
{
	const struct shk_slice *known = find_slice(step->world.next, slice);
	struct shk_slice_object *object;
	struct shk_slice kept;

	if (known && shk_str_equals(known->resource_version, slice->resource_version))
		return false;
	note_fault(step, "ResourceSlice", slice->name, slice->fault);
	kept = known ? shk_held_devices_keep_attributes(held, slice, known) : *slice;
	object = shk_slice_object_new(&kept);
	shk_world_slice(&step->world, object);
	shk_object_unref(&object->head);
	return !known && shk_policy_has_driver(&step->world.next->policy->policy, slice->driver);
}

static void slices_listed(struct shk_step *step, const struct shk_listed *listed)
{
	size_t n_nodes = step->world.next->slices.n;
	struct shk_object **all = shk_index_all(&step->world.next->slices, &step->arena);

	for (size_t i = 0; i < n_nodes; i++) {
		struct shk_slices_object *slices =
		    (struct shk_slices_object *)shk_object_ref(all[i]);

		for (size_t k = 0; k < slices->n; k++) {
			if (!shk_listed_has(listed, slices->items[k]->name))
				shk_world_slice_gone(&step->world, slices->node,
						     slices->items[k]->name);
		}
		shk_object_unref(&slices->head);
	}
}

enum shk_status shk_slices_take(struct shk_step *step, const struct shk_fact *facts, size_t n,
				struct shk_error *err)
{
	struct shk_policy policy = step->world.next->policy->policy;
	const struct shk_slice **put = SHK_NEW_ARRAY(&step->arena, n, const struct shk_slice *);
	struct shk_held_devices held = {.view = &step->world.next->view, .arena = &step->arena};
	size_t n_put = 0;
	bool are_new = false;

	for (size_t i = 0; i < n; i++) {
		const struct shk_fact *fact = &facts[i];

		if (fact->op == SHK_FACT_LISTED)
			slices_listed(step, &fact->listed);
		else if (fact->op == SHK_FACT_GONE)
			shk_world_slice_gone(&step->world, fact->slice.node, fact->slice.name);
		else
			are_new = put_slice(step, &held, &fact->slice) || are_new;
		if (fact->op == SHK_FACT_PUT)
			put[n_put++] = &fact->slice;
	}
	if (shk_device_classes_learn(&policy, put, n_put, &step->arena)) {
		shk_world_device_classes(&step->world, policy.device_classes,
					 policy.n_device_classes);
		return shk_policy_adopt(step, err);
	}
	return are_new ? shk_devices_review(step, err) : SHK_OK;
}

/* --- claims that stick ------------------------------------------------------------------------ */

static void stick(struct shk_live *live, const struct shk_pod *pod, int64_t now_ms,
		  struct shk_arena *arena)
{
	const struct shk_since_object since = {.ms = now_ms};

	for (size_t i = 0; i < pod->n_claims; i++)
		shk_live_since(&live->stuck, &since,
			       shk_arena_printf(arena, "%s/%s", pod->namespace_, pod->claims[i]));
}

void shk_claims_stick(struct shk_step *step, const struct shk_pod *pod)
{
	if (step->live)
		stick(step->live, pod, step->env->now_ms, &step->arena);
}

void shk_claims_recall(struct shk_live *live, const struct shk_edition *edition, int64_t now_ms)
{
	struct shk_arena scratch;
	struct shk_object **all;

	shk_arena_init(&scratch, 0);
	all = shk_index_all(&edition->pods, &scratch);
	for (size_t i = 0; i < edition->pods.n; i++) {
		const struct shk_pod *pod = &((struct shk_pod_object *)all[i])->pod;

		if (!pod->node_name && pod->n_claims > 0)
			stick(live, pod, now_ms, &scratch);
	}
	shk_arena_fini(&scratch);
}

const char *shk_claim_to_reread(struct shk_step *step, const struct shk_pod *pod)
{
	const struct shk_binding *binding = shk_bindings_find(&step->state->bindings, pod->uid);
	size_t next = binding ? binding->looks : 0;

	if (next >= pod->n_claims || strchr(pod->claims[next], '/'))
		return NULL;
	for (size_t i = 0; i < pod->n_claims; i++) {
		if (shk_index_get(
			&step->live->stuck,
			shk_arena_printf(&step->arena, "%s/%s", pod->namespace_, pod->claims[i])))
			return pod->claims[next];
	}
	return NULL;
}

static void free_claim(struct shk_step *step, const struct shk_resource_claim *claim)
{
	const struct shk_bind_args about = {
	    .uid = "", .namespace_ = claim->namespace_, .name = claim->name, .node = ""};
	struct shk_op *op = shk_step_op(step, SHK_OP_ASK, &about);

	op->request = (struct shk_kube_request){
	    .verb = SHK_KUBE_FREE_CLAIM,
	    .namespace_ = op->args.namespace_,
	    .name = op->args.name,
	    .resource_version = shk_arena_strdup(&step->effects->arena, claim->resource_version),
	};
}

static bool is_in_use(const struct shk_step *step, const struct shk_resource_claim *claim)
{
	const struct shk_pod_object *pod =
	    claim->n_users > 0 ? shk_edition_pod(step->world.next, claim->users[0]) : NULL;

	return pod && shk_pod_is_placed(&pod->pod);
}

/* It is over when the claim has nothing any more, or somebody who runs with it. */
static void look_at_stuck(struct shk_step *step, const char *key)
{
	const struct shk_claim_object *object = shk_edition_claim(step->world.next, key);
	const struct shk_resource_claim *claim = object ? &object->claim : NULL;

	if (!claim || !claim->is_allocated || is_in_use(step, claim))
		(void)shk_index_remove(&step->live->stuck, key); /* it is in it */
	else if (claim->n_users == 0 && claim->resource_version)
		free_claim(step, claim);
}

void shk_claims_tick(struct shk_step *step)
{
	size_t n = step->live->stuck.n;
	struct shk_object **all = shk_index_all(&step->live->stuck, &step->arena);

	for (size_t i = 0; i < n; i++) {
		const struct shk_since_object *since = (struct shk_since_object *)all[i];
		const char *key = shk_arena_strdup(&step->arena, since->name);
		const struct shk_since_object again = {.ms = step->env->now_ms};

		if (step->env->now_ms - since->ms < FREE_AGAIN_MS)
			continue;
		shk_live_since(&step->live->stuck, &again, key);
		look_at_stuck(step, key);
	}
}

/* --- ResourceClaims ------------------------------------------------------------------------- */

/* Whoever may write labels must not have all its pods looked at again. */
static bool gives_the_same(const struct shk_resource_claim *a, const struct shk_resource_claim *b)
{
	if (a->is_allocated != b->is_allocated || a->n_results != b->n_results ||
	    a->n_users != b->n_users)
		return false;
	for (size_t i = 0; i < a->n_results; i++) {
		if (strcmp(a->results[i].device, b->results[i].device) != 0 ||
		    strcmp(a->results[i].pool, b->results[i].pool) != 0 ||
		    strcmp(a->results[i].driver, b->results[i].driver) != 0)
			return false;
	}
	for (size_t i = 0; i < a->n_users; i++) {
		if (strcmp(a->users[i], b->users[i]) != 0)
			return false;
	}
	return true;
}

enum shk_status shk_claim_seen(struct shk_step *step, const struct shk_resource_claim *claim,
			       struct shk_error *err)
{
	struct shk_claim_object *object = shk_claim_object_new(claim);
	const struct shk_claim_object *known = shk_edition_claim(step->world.next, object->key);
	bool is_news = !known || !gives_the_same(&known->claim, claim);
	enum shk_status status = SHK_OK;

	if (known &&
	    (shk_str_equals(known->claim.resource_version, claim->resource_version) ||
	     shk_version_is_older(claim->resource_version, known->claim.resource_version))) {
		shk_object_unref(&object->head);
		return SHK_OK;
	}
	note_fault(step, "ResourceClaim", object->key, claim->fault);
	shk_world_claim(&step->world, object);
	/* An allocation may still follow; only the tick forgets a claim that has none. */
	if (claim->is_allocated && shk_index_get(&step->live->stuck, object->key))
		look_at_stuck(step, object->key);
	/* What a pod was given may be news of a pod that runs already. */
	for (size_t i = 0; i < claim->n_users && is_news && !status; i++)
		status = shk_pod_given(step, claim->users[i], err);
	shk_object_unref(&object->head);
	return status;
}

static void claims_listed(struct shk_step *step, const struct shk_listed *listed)
{
	size_t n = step->world.next->resource_claims.n;
	struct shk_object **all = shk_index_all(&step->world.next->resource_claims, &step->arena);

	for (size_t i = 0; i < n; i++) {
		const char *key = ((struct shk_claim_object *)all[i])->key;

		if (!shk_listed_has(listed, key))
			shk_world_claim_gone(&step->world, shk_arena_strdup(&step->arena, key));
	}
}

enum shk_status shk_claims_take(struct shk_step *step, const struct shk_fact *facts, size_t n,
				struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < n && !status; i++) {
		const struct shk_resource_claim *claim = &facts[i].claim;

		if (facts[i].op == SHK_FACT_LISTED) {
			claims_listed(step, &facts[i].listed);
			shk_world_claims_hidden(&step->world, *facts[i].listed.version == '\0');
		} else if (facts[i].op == SHK_FACT_GONE) {
			shk_world_claim_gone(&step->world,
					     shk_arena_printf(&step->arena, "%s/%s",
							      claim->namespace_, claim->name));
		} else {
			status = shk_claim_seen(step, claim, err);
		}
	}
	return status;
}
