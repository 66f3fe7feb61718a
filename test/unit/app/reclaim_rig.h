/* reclaim_rig.h - runs reclaim on a cluster from files, with a clock that the test moves. */
#ifndef SHIKIRI_TEST_RECLAIM_RIG_H
#define SHIKIRI_TEST_RECLAIM_RIG_H

#include "../state/fixture.h"

#include <stdio.h>
#include <string.h>

#include "reclaim_round.h"
#include "shikiri/core/decide.h"
#include "shikiri/wire/cluster.h"

/* vision is owed two cards; audio has no guarantee and borrows whatever is free. */
#define TENANTS                                                                                    \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"                     \
	"spec: {namespaces: [v], quota: {gpuEquivalents: {guaranteed: \"2\"}}}\n---\n"             \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\n"                      \
	"spec: {namespaces: [a], quota: {gpuEquivalents: {guaranteed: \"0\"}}}\n"

#define ON(node) "\"nodeName\":\"" node "\""

/* A cluster from files in which time stands still until it is told. */
struct rig {
	struct fixture f;
	struct shk_arena arena;
	struct shk_waitlist *waitlist;
	struct shk_reclaims *reclaims;
	int64_t now_ms;
	uint64_t round;
	enum shk_kube_outcome says; /* the API server, of evictions */
	const char *stubborn;       /* a victim whose eviction it refuses, whatever it says else */
	bool is_slow;               /* victims are evicted, and stay for now */
	bool is_busy;               /* the state thread: commands are lost */
	size_t n_tried;
	size_t n_evicted;
	size_t n_told;
};

static int set_up(void **state)
{
	static struct rig rig;

	rig = (struct rig){.now_ms = 1000000, .says = SHK_KUBE_OK};
	fixture_init(&rig.f);
	shk_arena_init(&rig.arena, 0);
	rig.waitlist = shk_waitlist_new();
	rig.reclaims = shk_reclaims_new();
	*state = &rig;
	return 0;
}

static int tear_down(void **state)
{
	struct rig *rig = *state;

	shk_reclaims_free(rig->reclaims);
	shk_waitlist_free(rig->waitlist);
	shk_arena_fini(&rig->arena);
	fixture_fini(&rig->f);
	return 0;
}

/* --- what the thread does --- */

static void plan(struct rig *rig)
{
	const struct shk_reclaim_env env = {
	    .reclaims = rig->reclaims, .round = ++rig->round, .now_ms = rig->now_ms};

	reclaim_round(rig->f.boot.state->current, rig->f.env.now_s, rig->waitlist, env);
}

static void owe(struct rig *rig, const struct shk_reclaim_plan *plan_, const char *node)
{
	struct shk_command *command;

	if (rig->is_busy)
		return;
	command = shk_command_new(SHK_COMMAND_OWE, NULL, NULL);
	command->owe.uid = shk_arena_strdup(&command->arena, plan_->uid);
	command->owe.node = shk_arena_strdup(&command->arena, node);
	fixture_run(&rig->f, command);
}

static void delete_pod(struct rig *rig, const char *namespace_, const char *name)
{
	struct shk_command *command = shk_command_new(SHK_COMMAND_POD_GONE, NULL, NULL);

	command->gone.namespace_ = shk_arena_strdup(&command->arena, namespace_);
	command->gone.name = shk_arena_strdup(&command->arena, name);
	fixture_run(&rig->f, command);
}

static void perform(struct rig *rig, const struct shk_reclaim_act *act)
{
	bool is_stubborn =
	    act->victim && rig->stubborn && strcmp(act->victim->name, rig->stubborn) == 0;
	enum shk_kube_outcome says = is_stubborn ? SHK_KUBE_PROTECTED : rig->says;
	bool is_done = says == SHK_KUBE_OK && !rig->is_slow;

	rig->n_tried += act->kind == SHK_ACT_TRY;
	rig->n_evicted += act->kind == SHK_ACT_EVICT;
	rig->n_told += act->kind == SHK_ACT_TELL;
	if (act->kind == SHK_ACT_CLAIM)
		owe(rig, act->plan, act->plan->node);
	if (act->kind == SHK_ACT_YIELD)
		owe(rig, act->plan, NULL);
	if (act->kind == SHK_ACT_EVICT && act->victim && is_done)
		delete_pod(rig, act->victim->namespace_, act->victim->name);
	if (act->id > 0)
		shk_reclaims_answered(rig->reclaims, act->id, says, rig->now_ms);
}

/* So many seconds pass. */
static void go_on(struct rig *rig, int64_t seconds)
{
	for (int64_t i = 0; i <= seconds; i++) {
		const struct shk_reclaim_act *acts;
		size_t n;

		acts = shk_reclaims_step(rig->reclaims, rig->f.boot.state->current, rig->now_ms,
					 rig->f.env.now_s, &rig->arena, &n);
		for (size_t k = 0; k < n; k++)
			perform(rig, &acts[k]);
		rig->now_ms += i < seconds ? 1000 : 0;
	}
}

/* "pod<-victim,victim@node state; ..." */
static const char *tell(struct rig *rig)
{
	struct shk_buf text = {0};
	const struct shk_reclaim_plan *plans;
	const char *told;
	size_t n;

	plans = shk_reclaims_list(rig->reclaims, &rig->arena, &n);
	shk_buf_puts(&text, "");
	for (size_t i = 0; i < n; i++) {
		shk_buf_printf(&text, "%s%s<-", i > 0 ? "; " : "", plans[i].name);
		for (size_t k = 0; k < plans[i].n_victims; k++)
			shk_buf_printf(&text, "%s%s", k > 0 ? "," : "", plans[i].victims[k].name);
		shk_buf_printf(&text, "@%s %s", plans[i].node,
			       shk_reclaim_state_name(plans[i].state));
	}
	told = shk_arena_strdup(&rig->arena, text.data ? text.data : "");
	shk_buf_fini(&text);
	return told;
}

/* Two cards, held by a1 and a2, and a pod of vision that is owed one. */
static void boot_lent(struct rig *rig, const char *extra)
{
	struct fixture *f = &rig->f;

	fixture_cards(f, "n1", 2);
	fixture_pod(f, "a", "a1", "u1", GPU, 1, ON("n1"), "Running");
	fixture_pod(f, "a", "a2", "u2", GPU, 1, ON("n1") ",\"priority\":100", "Running");
	fixture_pod(f, "v", "v1", "u3", GPU, 1, extra, "");
	fixture_apply_file(f, "d.yaml", TENANTS);
	fixture_boot(f);
}

static void begin(struct rig *rig)
{
	plan(rig);
	shk_reclaims_begin(rig->reclaims, 6, rig->now_ms);
}

#endif
