/* The search for a caller's tenants, on a clock and with replies that the test controls. */
#include "../state/fixture.h"

#include "../../sim/wrap.h"
#include "service_priv.h"
#include "shikiri/app/memberships.h"

#define N_STRANGERS 20 /* more than may search at once */

static struct fixture fixture;
static struct shk_service service;
static int64_t now_ms = 1000;
static uint64_t reviews[2 * N_STRANGERS]; /* the IDs of those that are open, the newest last */
static size_t n_reviews;

WRAP(int64_t, shk_clock_boot_ms, void)
{
	return now_ms;
}

WRAP(const struct shk_edition *, shk_service_edition, struct shk_service *)
{
	return fixture.boot.state->current;
}

WRAP(void, shk_service_edition_done, struct shk_service *, const struct shk_edition *)
{
}

WRAP(bool, shk_feed_send, void *, const struct shk_kube_request *request)
{
	assert_true(n_reviews < sizeof reviews / sizeof *reviews);
	reviews[n_reviews++] = request->id;
	return true;
}

static void approve_newest_review(void)
{
	struct shk_kube_reply reply = {.outcome = SHK_KUBE_OK,
				       .message = "",
				       .text = shk_sv("{\"status\":{\"allowed\":true}}")};

	assert_true(n_reviews > 0);
	reply.id = reviews[--n_reviews];
	shk_reviews_answered(service.reviews, &reply, now_ms);
}

static void count_list(struct shk_answer *answer)
{
	*(int *)answer->context += answer->status == SHK_OK;
}

static void find_tenants(const char *user, void *n_lists, struct shk_arena *arena)
{
	struct shk_answer *answer = SHK_NEW(arena, struct shk_answer);

	*answer = (struct shk_answer){.done = count_list, .context = n_lists};
	shk_memberships_find(&service, &(struct shk_person){.user = user}, answer);
}

/* ben's search of a new tenant takes the one place of known users, and strangers take the rest. */
static void a_known_user_is_served_while_all_places_for_searches_are_taken(void **)
{
	struct shk_arena arena = {0};
	int n_anns = 0;
	int n_others = 0;

	find_tenants("ann", &n_anns, &arena);
	approve_newest_review();
	find_tenants("ben", &n_others, &arena);
	approve_newest_review();
	assert_true(n_anns == 1 && n_others == 1 && n_reviews == 0);

	now_ms += 60000; /* the approvals have expired */
	fixture_apply(&fixture,
		      "{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: b}, spec: "
		      "{namespaces: [b]}}",
		      false, false);
	find_tenants("ben", &n_others, &arena);
	approve_newest_review();
	assert_int_equal(n_reviews, 1);
	for (int i = 0; i < N_STRANGERS; i++)
		find_tenants(shk_arena_printf(&arena, "stranger-%d", i), &n_others, &arena);
	assert_true(n_reviews < N_STRANGERS);

	find_tenants("ann", &n_anns, &arena);
	assert_int_equal(n_anns, 1);
	approve_newest_review();
	assert_int_equal(n_anns, 2);
	while (n_reviews > 0)
		approve_newest_review();
	shk_arena_fini(&arena);
}

static int set_up(void **)
{
	fixture_init(&fixture);
	fixture_cards(&fixture, "n1", 1);
	fixture_raw(&fixture, "{\"kind\":\"Namespace\",\"metadata\":{\"name\":\"a\"}}");
	fixture_raw(&fixture, "{\"kind\":\"Namespace\",\"metadata\":{\"name\":\"b\"}}");
	fixture_apply_file(&fixture, "d.yaml",
			   "{apiVersion: shikiri.dev/v1, kind: Tenant, metadata: {name: a}, spec: "
			   "{namespaces: [a]}}");
	fixture_boot(&fixture);
	service.reviews = shk_reviews_new();
	service.memberships = shk_memberships_new();
	return 0;
}

static int tear_down(void **)
{
	shk_memberships_free(service.memberships);
	shk_reviews_free(service.reviews);
	fixture_fini(&fixture);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(
		a_known_user_is_served_while_all_places_for_searches_are_taken, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
