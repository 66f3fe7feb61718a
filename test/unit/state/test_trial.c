/* Other rules for one question: what an apply of them would make, and nobody else sees. */
#include "fixture.h"

#include <string.h>

#include "shikiri/state/trial.h"

#define V1 "apiVersion: shikiri.dev/v1\n"
#define POLICY                                                                                     \
	V1 "kind: Policy\nspec: {resources: {cards: [x.example/*]}, units: {migCharge: memory}}\n"
#define DOCUMENTS                                                                                  \
	V1 "kind: Tenant\nmetadata: {name: vision}\nspec: {namespaces: [v], isolation: node, "     \
	   "quota: {gpuEquivalents: {guaranteed: 1, ceiling: 8}, x.example/gpu: {ceiling: 2}}}\n"  \
	   "---\n" V1 "kind: Tenant\nmetadata: {name: audio}\nspec: {namespaces: [a]}\n"           \
	   "---\n" V1                                                                              \
	   "kind: NodeFacts\nmetadata: {name: cut}\nspec: {nodeSelector: {matchLabels: "           \
	   "{nvidia.com/gpu.count: \"4\"}}, product: NVIDIA-H100-80GB-HBM3, cards: 4, "            \
	   "override: true}\n"

static int set_up(void **state)
{
	static struct fixture f;

	fixture_init(&f);
	fixture_cards(&f, "n1", 8);
	fixture_cards(&f, "n2", 4);
	fixture_pod(&f, "v", "p1", "u1", GPU, 1, "\"nodeName\":\"n1\"", "Running");
	fixture_pod(&f, "v", "p2", "u2", GPU, 2, "\"nodeName\":\"n2\"", "Running");
	fixture_pod(&f, "v", "p3", "u3", "x.example/gpu", 2, "\"nodeName\":\"n1\"", "Running");
	fixture_pod(&f, "a", "p4", "u4", GPU, 1, "\"nodeName\":\"n1\"", "Running");
	fixture_boot(&f);
	*state = &f;
	return 0;
}

static int tear_down(void **state)
{
	fixture_fini(*state);
	return 0;
}

static struct shk_rules rules_of(const char *documents, const char *policy, struct shk_arena *arena)
{
	struct shk_policy *decoded = SHK_NEW(arena, struct shk_policy);
	struct shk_rules rules = {.policy = policy ? decoded : NULL};
	struct shk_error err;

	assert_int_equal(shk_documents_decode(shk_sv(documents), arena, &rules.documents,
					      &rules.n_documents, &err),
			 SHK_OK);
	if (policy)
		assert_int_equal(shk_policy_decode(shk_sv(policy), arena, decoded, &err), SHK_OK);
	return rules;
}

/* For good. */
static void put_in_force(struct fixture *f, const struct shk_rules *rules)
{
	struct shk_command *command = shk_command_new(SHK_COMMAND_RELOAD, NULL, NULL);
	struct shk_apply_item *items =
	    SHK_NEW_ARRAY(&command->arena, rules->n_documents, struct shk_apply_item);

	for (size_t i = 0; i < rules->n_documents; i++)
		items[i] =
		    (struct shk_apply_item){.document = &rules->documents[i], .file = "/d.yaml"};
	command->reload.policy = rules->policy;
	command->reload.apply = (struct shk_apply_input){.items = items, .n = rules->n_documents};
	fixture_run(f, command);
	assert_int_equal(f->status, SHK_OK);
}

static void a_trial_shows_what_an_apply_would_make(void **state)
{
	struct fixture *f = *state;
	struct shk_edition *tried;
	struct shk_arena arena;
	struct shk_error err;
	struct shk_rules rules;
	const char *before;
	const char *promised;

	shk_arena_init(&arena, 0);
	rules = rules_of(DOCUMENTS, POLICY, &arena);
	before = fixture_describe(f->boot.state->current, &arena);
	assert_int_equal(shk_trial_run(f->boot.state->current, &rules, f->env.now_s, &tried, &err),
			 SHK_OK);
	promised = fixture_describe(tried, &arena);
	shk_edition_unref(tried);
	assert_string_equal(fixture_describe(f->boot.state->current, &arena), before);
	assert_string_not_equal(promised, before);
	put_in_force(f, &rules);
	assert_string_equal(fixture_describe(f->boot.state->current, &arena), promised);
	shk_arena_fini(&arena);
}

static void a_trial_of_a_policy_moves_running_pods(void **state)
{
	struct fixture *f = *state;
	struct shk_edition *tried;
	struct shk_arena arena = {0};
	struct shk_error err;
	struct shk_rules rules = rules_of(
	    DOCUMENTS, V1 "kind: Policy\nspec: {isolation: {infrastructureNamespaces: [a]}}\n",
	    &arena);

	rules.n_documents = 0;
	assert_int_equal(shk_trial_run(f->boot.state->current, &rules, f->env.now_s, &tried, &err),
			 SHK_OK);
	assert_string_equal(shk_edition_holding(tried, "u4")->tenant, SHK_TENANT_INFRASTRUCTURE);
	shk_edition_unref(tried);
	shk_arena_fini(&arena);
}

static void rules_that_cant_be_applied_cant_be_tried(void **state)
{
	struct fixture *f = *state;
	struct shk_edition *tried = NULL;
	struct shk_arena arena;
	struct shk_error err;
	struct shk_rules rules;

	shk_arena_init(&arena, 0);
	rules = rules_of(DOCUMENTS, NULL, &arena); /* whose quota names a card that isn't one */
	assert_int_equal(shk_trial_run(f->boot.state->current, &rules, f->env.now_s, &tried, &err),
			 SHK_E_INPUT);
	assert_string_equal(err.pointer, "Tenant/vision");
	assert_null(tried);
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(a_trial_shows_what_an_apply_would_make, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(a_trial_of_a_policy_moves_running_pods, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(rules_that_cant_be_applied_cant_be_tried, set_up,
					    tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
