#include "../state/fixture.h"

#include <string.h>

#include "shikiri/app/service.h"

/* vision and audio share one node of four cards; audio's batch pod is the cheapest there. */
#define TENANTS                                                                                    \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: vision}\n"                     \
	"spec: {namespaces: [v]}\n---\n"                                                           \
	"apiVersion: shikiri.dev/v1\nkind: Tenant\nmetadata: {name: audio}\n"                      \
	"spec: {namespaces: [a]}\n"

#define ON(node) "\"nodeName\":\"" node "\""

struct rig {
	struct fixture f;
	struct shk_service *service;
	struct shk_arena arena;
	const struct shk_edition *edition;
	struct shk_explanation said;
};

static int set_up(void **state)
{
	static struct rig rig;
	struct fixture *f = &rig.f;
	struct shk_error err;
	struct shk_buf list = {0};

	fixture_init(f);
	fixture_cards(f, "n1", 2);
	fixture_pod(f, "v", "mine", "u1", GPU, 1, ON("n1") ",\"priority\":50", "Running");
	fixture_pod(f, "a", "theirs", "u2", GPU, 1, ON("n1"), "Running");
	fixture_pod(f, "v", "waits", "u3", GPU, 1, "\"priority\":100", "");
	fixture_pod(f, "a", "waits", "u4", GPU, 1, "", "");
	fixture_apply_file(f, "d.yaml", TENANTS);
	shk_buf_printf(&list, "{\"kind\":\"List\",\"apiVersion\":\"v1\",\"items\":[%s]}",
		       f->snapshot.data);
	f->snapshot_items[0] = fixture_file(f, "snapshot.json", list.data);
	f->config.snapshots = (struct shk_texts){f->snapshot_items, 1};
	shk_buf_fini(&list);
	if (shk_service_start(&f->config, &rig.service, &err))
		fail_msg("%s", err.text);
	shk_arena_init(&rig.arena, 0);
	rig.edition = shk_service_edition(rig.service);
	*state = &rig;
	return 0;
}

static int tear_down(void **state)
{
	struct rig *rig = *state;

	shk_service_edition_done(rig->service, rig->edition);
	shk_arena_fini(&rig->arena);
	shk_service_stop(rig->service);
	fixture_fini(&rig->f);
	return 0;
}

/* context: the only tenant that is seen; NULL: all are. */
static bool sees(const void *context, const char *tenant)
{
	return !context || (tenant && strcmp(context, tenant) == 0);
}

static bool explain(struct rig *rig, const char *reader_of, const char *namespace_,
		    const char *name)
{
	struct shk_reader reader = {.sees = sees, .context = reader_of};

	rig->said = (struct shk_explanation){.namespace_ = namespace_, .name = name};
	return shk_service_explain(rig->service, rig->edition, &reader, &rig->arena, &rig->said);
}

static void nobody_learns_of_others_pods(void **state)
{
	struct rig *rig = *state;

	assert_true(explain(rig, "vision", "v", "waits"));
	assert_false(explain(rig, "vision", "a", "waits"));
	assert_false(explain(rig, "vision", "a", "nothing"));
	assert_false(explain(rig, NULL, "a", "nothing"));
}

/* Whoever sees all is told of the cheapest pod; its own tenant's is the one that others are. */
static void who_could_make_way_is_named_to_who_may_know(void **state)
{
	struct rig *rig = *state;
	const struct shk_unblocker *help;

	assert_true(explain(rig, NULL, "v", "waits"));
	assert_string_equal(rig->said.code, "CardsBusy");
	assert_int_equal(rig->said.unblockers.n, 2);
	help = &rig->said.unblockers.items[1];
	assert_int_equal(help->help, SHK_HELP_PREEMPT);
	assert_non_null(strstr(help->command, "/namespaces/a/pods/theirs/eviction"));
	assert_true(explain(rig, "vision", "v", "waits"));
	for (size_t i = 0; i < rig->said.unblockers.n; i++) {
		help = &rig->said.unblockers.items[i];
		assert_null(strstr(help->text, "theirs"));
		assert_null(strstr(help->command, "theirs"));
		assert_null(strstr(help->text, "audio"));
	}
	assert_string_equal(
	    rig->said.unblockers.items[0].command,
	    "for pod in v/mine; do until live=$(kubectl -n \"${pod%/*}\" get pod -o name "
	    "--field-selector \"metadata.name=${pod#*/},status.phase!=Failed,"
	    "status.phase!=Succeeded\") && [ -z \"$live\" ]; do sleep 5; done; done");
}

static void lists_hold_what_the_reader_may_know(void **state)
{
	struct rig *rig = *state;
	struct shk_reader reader = {.sees = sees, .context = "audio", .looks = 100};
	struct shk_explanation *pods;
	size_t n;

	pods = shk_service_waiting(rig->edition, &reader, &rig->arena, &n);
	assert_int_equal(n, 1);
	assert_string_equal(pods->key, "a/waits");
	shk_service_explain_briefly(rig->service, rig->edition, &reader, &rig->arena, &pods, n);
	assert_string_equal(pods->code, "CardsBusy");
	reader.context = NULL;
	(void)shk_service_waiting(rig->edition, &reader, &rig->arena, &n);
	assert_int_equal(n, 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(nobody_learns_of_others_pods, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(who_could_make_way_is_named_to_who_may_know, set_up,
					    tear_down),
	    cmocka_unit_test_setup_teardown(lists_hold_what_the_reader_may_know, set_up, tear_down),
	};

	return cmocka_run_group_tests_name("explanation", tests, NULL, NULL);
}
