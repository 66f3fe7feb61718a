#include "shikiri/state/trial.h"

#include "classes.h"
#include "reassign.h"
#include "reconcile.h"
#include "shikiri/state/changes.h"

struct trial {
	struct shk_world world;
	struct shk_env env; /* has no ledger */
	struct shk_arena arena;
};

static void set_policy(struct trial *trial, const struct shk_policy *wanted)
{
	struct shk_policy_object *policy = shk_policy_object_new(wanted);

	shk_world_policy(&trial->world, policy);
	shk_object_unref(&policy->head);
}

static enum shk_status edit_documents(struct trial *trial, const struct shk_changes *changes,
				      struct shk_error *err)
{
	struct shk_documents_object *documents;
	enum shk_status status = shk_changes_documents(changes, trial->world.next->documents,
						       &trial->arena, &documents, err);

	if (status)
		return status;
	status = shk_reassign_under(&trial->world, &trial->env, documents, err);
	shk_object_unref(&documents->head);
	return status;
}

static enum shk_status set_documents(struct trial *trial, const struct shk_rules *rules,
				     struct shk_error *err)
{
	const struct shk_edition *edition = trial->world.next;
	struct shk_apply_item *items =
	    SHK_NEW_ARRAY(&trial->arena, rules->n_documents, struct shk_apply_item);
	const struct shk_apply_input input = {
	    .items = items, .n = rules->n_documents, .policy = &edition->policy->policy};
	struct shk_changes changes;
	enum shk_status status;

	for (size_t i = 0; i < rules->n_documents; i++)
		items[i].document = &rules->documents[i];
	status =
	    shk_changes_build(edition->documents, edition, &input, &trial->arena, &changes, err);
	return status ? status : edit_documents(trial, &changes, err);
}

/* What pods hold may have become our business; one that can't be counted isn't. */
static enum shk_status adopt_strangers(struct trial *trial, struct shk_error *err)
{
	size_t n;
	struct shk_pod_object **strangers =
	    shk_reconcile_strangers(trial->world.next, &trial->arena, &n);
	enum shk_status status = SHK_OK;

	for (size_t i = 0; i < n && !status; i++) {
		bool is_new = strangers[i]->pod.phase == SHK_PHASE_PENDING;

		status = shk_reconcile_adopt(&trial->world, &trial->env, strangers[i], is_new,
					     &trial->arena, err);
		if (shk_state_is_refusal(status))
			status = SHK_OK;
	}
	return status;
}

static enum shk_status find_classes(struct trial *trial, struct shk_error *err)
{
	const struct shk_class_change *changes;
	enum shk_status status = SHK_OK;
	size_t n = shk_classes_changes(&trial->world, trial->env.now_s, trial->world.next->allocs.n,
				       &trial->arena, &changes);

	for (size_t i = 0; i < n && !status; i++)
		status = shk_classes_change(&trial->world, &trial->env, &changes[i], err);
	return status;
}

static enum shk_status change(struct trial *trial, const struct shk_rules *rules,
			      struct shk_error *err)
{
	enum shk_status status = SHK_OK;

	if (rules->policy)
		set_policy(trial, rules->policy);
	if (rules->n_documents > 0)
		status = set_documents(trial, rules, err);
	if (status || !trial->world.next->is_known)
		return status;
	if (rules->policy)
		status = adopt_strangers(trial, err);
	if (!status && rules->policy)
		status = shk_reassign_all(&trial->world, &trial->env, NULL, NULL, err);
	return status ? status : find_classes(trial, err);
}

enum shk_status shk_trial_run(const struct shk_edition *from, const struct shk_rules *rules,
			      int64_t now_s, struct shk_edition **ret_edition,
			      struct shk_error *err)
{
	struct trial trial = {.env = {.now_s = now_s}};
	enum shk_status status;

	shk_arena_init(&trial.arena, 0);
	shk_world_begin(&trial.world, from);
	trial.world.now_s = now_s;
	status = change(&trial, rules, err);
	if (status)
		shk_world_drop(&trial.world);
	else
		*ret_edition = shk_world_publish(&trial.world, from->view.ledger_seq);
	shk_arena_fini(&trial.arena);
	return status;
}
