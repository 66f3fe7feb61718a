/* Edits of one document that has to be as it was when somebody saw it. */
#include "fixture.h"

#include <stdio.h>
#include <string.h>

#define V1                 "apiVersion: shikiri.dev/v1\n"
#define TENANT(name, spec) V1 "kind: Tenant\nmetadata: {name: " name "}\nspec: {" spec "}\n"

static int set_up(void **state)
{
	static struct fixture f;

	fixture_init(&f);
	fixture_cards(&f, "n1", 8);
	fixture_pod(&f, "v", "p1", "u1", GPU, 1, "", "");
	fixture_boot(&f);
	fixture_apply(&f, TENANT("lone", "") "---\n" TENANT("vision", "namespaces: [v]"), false,
		      false);
	*state = &f;
	return 0;
}

static int tear_down(void **state)
{
	fixture_fini(*state);
	return 0;
}

static uint64_t version_of(const struct fixture *f, const char *tenant)
{
	const struct shk_tenant *found = shk_tenancy_tenant(fixture_view(f)->tenancy, tenant);

	return found ? found->meta.resource_version : 0;
}

/* text NULL: the tenant is deleted. */
static struct shk_command *edit_command(const char *tenant, const char *text, uint64_t version)
{
	struct shk_command *command = fixture_apply_command(text ? text : "", false, false);
	struct shk_apply_target *target = SHK_NEW(&command->arena, struct shk_apply_target);

	*target = (struct shk_apply_target){
	    .kind = SHK_DOCUMENT_TENANT, .name = tenant, .version = version, .goes = !text};
	command->apply.target = target;
	return command;
}

static void an_edit_is_made_of_what_was_seen(void **state)
{
	struct fixture *f = *state;
	uint64_t version = version_of(f, "vision");
	const char *text = TENANT("vision", "namespaces: [v, w]");

	fixture_run(f, edit_command("vision", text, version - 1));
	assert_true(f->outdated);
	fixture_run(f, edit_command("vision", text, 0));
	assert_true(f->outdated);
	assert_int_equal(version_of(f, "vision"), version);
	fixture_run(f, edit_command("vision", text, version));
	assert_false(f->outdated || f->created);
	assert_int_equal(f->status, SHK_OK);
	assert_int_equal(f->resource_version, version_of(f, "vision"));
	assert_true(f->resource_version > version);
}

static void who_comes_second_in_a_batch_is_too_late(void **state)
{
	struct fixture *f = *state;
	uint64_t version = version_of(f, "vision");
	struct shk_command *commands[] = {
	    edit_command("vision", TENANT("vision", "namespaces: [v, w]"), version),
	    edit_command("vision", TENANT("vision", "suspended: true"), version),
	    edit_command("vision", NULL, version),
	};

	shk_state_step(f->boot.state, &f->env, commands, 3, &f->effects);
	assert_false(commands[0]->result.outdated);
	assert_true(commands[1]->result.outdated && commands[2]->result.outdated);
	assert_int_equal(version_of(f, "vision"), commands[0]->result.resource_version);
	for (size_t i = 0; i < 3; i++)
		shk_command_free(commands[i]);
}

static void creates_and_deletes(void **state)
{
	struct fixture *f = *state;

	fixture_run(f, edit_command("audio", TENANT("audio", "namespaces: [a]"), 0));
	assert_true(f->created);
	assert_int_equal(f->resource_version, version_of(f, "audio"));
	fixture_run(f, edit_command("audio", NULL, f->resource_version));
	assert_int_equal(f->status, SHK_OK);
	assert_int_equal(version_of(f, "audio"), 0);
	assert_true(version_of(f, "vision") > 0);
}

static void a_tenant_at_work_is_not_deleted(void **state)
{
	struct fixture *f = *state;

	assert_string_equal(fixture_bind(f, "v", "p1", "u1", "n1"), "");
	fixture_run(f, edit_command("vision", NULL, version_of(f, "vision")));
	assert_int_equal(f->status, SHK_E_CONFLICT);
	assert_true(version_of(f, "vision") > 0);
}

/* That "lone" has no namespaces is known by now. */
static void warnings_are_those_of_the_edit(void **state)
{
	struct fixture *f = *state;

	fixture_run(f, edit_command("vision", TENANT("vision", "namespaces: [v], trustDomain: d"),
				    version_of(f, "vision")));
	assert_non_null(strstr(f->text.data, "Tenant/vision: trust domain d has no"));
	assert_null(strstr(f->text.data, "lone"));
	fixture_run(f,
		    edit_command("lone", TENANT("lone", "suspended: true"), version_of(f, "lone")));
	assert_non_null(strstr(f->text.data, "Tenant/lone: no namespaces"));
}

/* Eight cards: vision can't have nine, and both together can't have ten. */
static void guarantees_that_cannot_be_kept_are_told(void **state)
{
	struct fixture *f = *state;

	fixture_run(f, edit_command("vision",
				    TENANT("vision", "namespaces: [v], quota: {gpuEquivalents: "
						     "{guaranteed: 5}}"),
				    version_of(f, "vision")));
	assert_null(strstr(f->text.data, "guarantee"));
	fixture_run(f,
		    edit_command("lone", TENANT("lone", "quota: {gpuEquivalents: {guaranteed: 5}}"),
				 version_of(f, "lone")));
	assert_non_null(strstr(f->text.data, "the guarantees in gpuEquivalents add up to 10, and "
					     "the cluster has 8"));
	assert_null(strstr(f->text.data, "can deliver"));
	assert_string_equal(fixture_bind(f, "v", "p1", "u1", "n1"), "");
	fixture_run(f,
		    edit_command("lone", TENANT("lone", "quota: {gpuEquivalents: {guaranteed: 8}}"),
				 version_of(f, "lone")));
	assert_non_null(strstr(f->text.data, "Tenant/lone: 8 gpuEquivalents are guaranteed, but "
					     "the cluster can deliver only 7 now"));
}

/* Of eight cards, vision keeps five, and a plain ceiling does not reach them. */
static void a_plain_cap_needs_no_warning(void **state)
{
	struct fixture *f = *state;

	fixture_run(f, edit_command("vision",
				    TENANT("vision", "namespaces: [v], quota: {gpuEquivalents: "
						     "{guaranteed: 6, lendable: 1}}"),
				    version_of(f, "vision")));
	fixture_run(f, edit_command("lone", TENANT("lone", "quota: {gpuEquivalents: {ceiling: 4}}"),
				    version_of(f, "lone")));
	assert_null(strstr(f->text.data, "guaranteed: 0"));
}

static void pods_that_an_edit_leaves_alone_are_told(void **state)
{
	struct fixture *f = *state;

	assert_string_equal(fixture_bind(f, "v", "p1", "u1", "n1"), "");
	fixture_run(f, edit_command("vision", TENANT("vision", "namespaces: [w]"),
				    version_of(f, "vision")));
	assert_non_null(strstr(f->text.data, "GPU pods run in namespaces without a tenant: v\""));
	fixture_run(f,
		    edit_command("lone", TENANT("lone", "suspended: true"), version_of(f, "lone")));
	assert_null(strstr(f->text.data, "without a tenant"));
	fixture_apply(f, TENANT("lone", "suspended: false"), false, true);
	assert_non_null(strstr(f->text.data, "GPU pods run in namespaces without a tenant: v\""));
}

static void the_audit_says_why(void **state)
{
	struct fixture *f = *state;
	struct shk_command *command =
	    edit_command("vision", TENANT("vision", ""), version_of(f, "vision"));
	const struct shk_ledger_audit_row *rows;
	struct shk_arena arena = {0};
	struct shk_error err;
	size_t n;

	command->caller.reason = "they left";
	fixture_run(f, command);
	assert_int_equal(shk_ledger_audits(f->env.ledger, (struct shk_ledger_slice){.max = 1},
					   &arena, &rows, &n, &err),
			 SHK_OK);
	assert_int_equal(n, 1);
	assert_string_equal(rows[0].row.object, "Tenant/vision");
	assert_string_equal(rows[0].row.reason, "they left");
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(an_edit_is_made_of_what_was_seen, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(who_comes_second_in_a_batch_is_too_late, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(creates_and_deletes, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_tenant_at_work_is_not_deleted, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(warnings_are_those_of_the_edit, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(guarantees_that_cannot_be_kept_are_told, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(a_plain_cap_needs_no_warning, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(pods_that_an_edit_leaves_alone_are_told, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(the_audit_says_why, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
