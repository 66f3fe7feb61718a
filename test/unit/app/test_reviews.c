/* What the API server said of callers: for how long it counts, and for which question. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <string.h>

#include "../../../src/app/reviews.h"

#define ANN                                                                                        \
	"{\"status\":{\"authenticated\":true,\"user\":{\"username\":\"ann\",\"groups\":[\"a\"]}}}"

static const struct shk_caller_question sesame = {.token = "sesame"};

struct told {
	struct shk_answer answer;
	unsigned times;
};

static void count(struct shk_answer *answer)
{
	((struct told *)answer->context)->times++;
}

/* Asks at 1000 ms and gets that reply. */
static enum shk_status hear(struct shk_reviews *reviews, const struct shk_caller_question *inquiry,
			    enum shk_kube_outcome outcome, const char *text)
{
	struct told told = {.answer = {.done = count, .context = &told}};
	struct shk_kube_reply reply = {.outcome = outcome, .message = "", .text = shk_sv(text)};
	struct shk_kube_request request;
	struct shk_arena arena = {0};

	shk_reviews_begin(reviews, inquiry, &arena, &told.answer, &request);
	assert_int_equal(request.verb, SHK_KUBE_REVIEW);
	assert_string_equal(request.path, inquiry->token ? SHK_TOKEN_REVIEWS : SHK_ACCESS_REVIEWS);
	reply.id = request.id;
	shk_reviews_answered(reviews, &reply, 1000);
	shk_reviews_answered(reviews, &reply, 1000); /* nobody waits for it any more */
	assert_int_equal(told.times, 1);
	shk_arena_fini(&arena);
	return told.answer.status;
}

static enum shk_told recall(struct shk_reviews *reviews, const struct shk_caller_question *inquiry,
			    int64_t now_ms)
{
	return shk_reviews_recall(reviews, inquiry, now_ms, NULL, NULL);
}

static void a_yes_counts_for_a_minute(void **)
{
	struct shk_reviews *reviews = shk_reviews_new();
	struct shk_arena arena = {0};
	struct shk_person person;

	assert_int_equal(recall(reviews, &sesame, 1000), SHK_TOLD_NOTHING);
	assert_int_equal(hear(reviews, &sesame, SHK_KUBE_OK, ANN), SHK_OK);
	assert_int_equal(shk_reviews_recall(reviews, &sesame, 60999, &arena, &person),
			 SHK_TOLD_YES);
	assert_string_equal(person.user, "ann");
	assert_string_equal(person.groups[0], "a");
	assert_int_equal(recall(reviews, &sesame, 61000), SHK_TOLD_ONCE);
	assert_int_equal(hear(reviews, &sesame, SHK_KUBE_OK, "{}"), SHK_OK);
	assert_int_equal(recall(reviews, &sesame, 61000), SHK_TOLD_NOTHING);
	shk_arena_fini(&arena);
	shk_reviews_free(reviews);
}

static void a_no_counts_for_five_seconds(void **)
{
	struct shk_reviews *reviews = shk_reviews_new();

	assert_int_equal(hear(reviews, &sesame, SHK_KUBE_OK, "{\"status\":{}}"), SHK_OK);
	assert_int_equal(recall(reviews, &sesame, 5999), SHK_TOLD_NO);
	assert_int_equal(recall(reviews, &sesame, 6000), SHK_TOLD_NOTHING);
	shk_reviews_free(reviews);
}

static void a_failure_is_no_answer(void **)
{
	struct shk_reviews *reviews = shk_reviews_new();

	assert_int_equal(hear(reviews, &sesame, SHK_KUBE_UNSENT, ""), SHK_E_UNAVAILABLE);
	assert_int_equal(hear(reviews, &sesame, SHK_KUBE_OK, "{"), SHK_E_UNAVAILABLE);
	assert_int_equal(recall(reviews, &sesame, 1000), SHK_TOLD_NOTHING);
	shk_reviews_free(reviews);
}

static void another_question_is_another(void **)
{
	static const char *const groups[] = {"a"};
	const struct shk_person ann = {.user = "ann"};
	const struct shk_person grouped = {.user = "ann", .groups = groups, .n_groups = 1};
	const struct shk_access list = {.verb = "list", .group = "g", .resource = "r"};
	const struct shk_access get = {.verb = "get", .group = "g", .resource = "r"};
	const struct shk_caller_question asked = {.person = &ann, .access = list};
	const struct shk_caller_question others[] = {
	    {.person = &ann, .access = get}, {.person = &grouped, .access = list}, sesame};
	struct shk_reviews *reviews = shk_reviews_new();

	assert_int_equal(hear(reviews, &asked, SHK_KUBE_OK, "{\"status\":{\"allowed\":true}}"),
			 SHK_OK);
	assert_int_equal(recall(reviews, &asked, 1000), SHK_TOLD_YES);
	for (size_t i = 0; i < 3; i++)
		assert_int_equal(recall(reviews, &others[i], 1000), SHK_TOLD_NOTHING);
	shk_reviews_free(reviews);
}

static void rights_are_remembered_with_their_namespace(void **)
{
	static const char yes[] = "{\"status\":{\"allowed\":true}}";
	const struct shk_person ann = {.user = "ann"};
	const struct shk_person ben = {.user = "ben"};
	const struct shk_access here = {.verb = "create", .resource = "pods", .namespace_ = "here"};
	const struct shk_access there = {
	    .verb = "create", .resource = "pods", .namespace_ = "there"};
	const struct shk_access anywhere = {.verb = "create", .resource = "pods"};
	const struct shk_caller_question granted[] = {{.person = &ann, .access = here},
						      {.person = &ben, .access = there},
						      {.person = &ann, .access = anywhere}};
	const struct shk_caller_question refused = {.person = &ann, .access = there};
	struct shk_reviews *reviews = shk_reviews_new();
	const char *const *namespaces;
	struct shk_arena arena = {0};

	for (size_t i = 0; i < 3; i++)
		assert_int_equal(hear(reviews, &granted[i], SHK_KUBE_OK, yes), SHK_OK);
	assert_int_equal(hear(reviews, &refused, SHK_KUBE_OK, "{}"), SHK_OK);
	assert_int_equal(shk_reviews_namespaces(reviews, &ann, 60999, &arena, &namespaces), 1);
	assert_string_equal(namespaces[0], "here");
	assert_int_equal(shk_reviews_namespaces(reviews, &ann, 61000, &arena, &namespaces), 0);
	shk_arena_fini(&arena);
	shk_reviews_free(reviews);
}

/* One request takes several answers. If two of them pushed each other out, it would ask for ever.
 */
static void what_is_needed_at_once_stays(void **)
{
	struct shk_reviews *reviews = shk_reviews_new();
	char token[24];
	const struct shk_caller_question asked = {.token = token};

	for (int i = 0; i < 200; i++) {
		(void)snprintf(token, sizeof token, "token-%d", i);
		assert_int_equal(hear(reviews, &asked, SHK_KUBE_OK, ANN), SHK_OK);
	}
	for (int i = 0; i < 200; i++) {
		(void)snprintf(token, sizeof token, "token-%d", i);
		assert_int_equal(recall(reviews, &asked, 1000), SHK_TOLD_YES);
	}
	shk_reviews_free(reviews);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_yes_counts_for_a_minute),
	    cmocka_unit_test(a_no_counts_for_five_seconds),
	    cmocka_unit_test(a_failure_is_no_answer),
	    cmocka_unit_test(another_question_is_another),
	    cmocka_unit_test(rights_are_remembered_with_their_namespace),
	    cmocka_unit_test(what_is_needed_at_once_stays),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
