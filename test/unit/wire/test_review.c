/* Questions about people, and what is read of the answers. */
#include "wire.h"

#include "shikiri/wire/review.h"

static const char *const groups[] = {"a", "b\"c"};
static const struct shk_person ann = {
    .user = "ann", .groups = groups, .n_groups = 2, .uid = "u-1", .extra = "{\"k\":[\"v\"]}"};

static void expect_access(const struct shk_person *person, const struct shk_access *access,
			  const char *spec)
{
	struct shk_buf out = {0};

	shk_access_review_write(person, access, &out);
	assert_non_null(strstr(out.data, "\"kind\":\"SubjectAccessReview\""));
	assert_string_equal(strstr(out.data, "\"spec\":"), spec);
	shk_buf_fini(&out);
}

static void questions(void **)
{
	const struct shk_access tune = {.verb = "tune",
					.group = "shikiri.dev",
					.resource = "tenants",
					.name = "vision",
					.namespace_ = "vision-train"};
	const struct shk_access metrics = {.verb = "get", .path = "/metrics"};
	const struct shk_person ben = {.user = "ben"};
	struct shk_buf out = {0};

	shk_token_review_write("se\"same", &out);
	assert_string_equal(out.data, "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":"
				      "\"TokenReview\",\"spec\":{\"token\":\"se\\\"same\"}}");
	shk_buf_fini(&out);
	expect_access(&ann, &tune,
		      "\"spec\":{\"user\":\"ann\",\"groups\":[\"a\",\"b\\\"c\"],\"uid\":\"u-1\","
		      "\"extra\":{\"k\":[\"v\"]},\"resourceAttributes\":{\"verb\":\"tune\","
		      "\"group\":\"shikiri.dev\",\"resource\":\"tenants\",\"name\":\"vision\","
		      "\"namespace\":\"vision-train\"}}}");
	expect_access(&ben, &metrics,
		      "\"spec\":{\"user\":\"ben\",\"groups\":[],\"nonResourceAttributes\":{"
		      "\"verb\":\"get\",\"path\":\"/metrics\"}}}");
}

static struct shk_review read(const char *text, struct shk_arena *arena)
{
	struct shk_review review;
	struct shk_error err;

	expect_ok(shk_review_read(shk_sv(text), arena, &review, &err), &err, text);
	return review;
}

static void a_person_comes_back_as_it_was_said(void **)
{
	struct shk_arena arena = {0};
	struct shk_review review =
	    read("{\"status\":{\"authenticated\":true,\"user\":{\"username\":\"ann\",\"uid\":"
		 "\"u-1\",\"groups\":[\"a\",1,\"b\"],\"extra\":{\"k\":[\"v\"]}}}}",
		 &arena);

	assert_true(review.is_authenticated && !review.is_allowed);
	assert_string_equal(review.person.user, "ann");
	assert_int_equal(review.person.n_groups, 2);
	assert_string_equal(review.person.extra, "{\"k\":[\"v\"]}");
	assert_string_equal(shk_person_copy(&review.person, &arena).uid, "u-1");
	shk_arena_fini(&arena);
}

static void what_isnt_said_is_no(void **)
{
	static const char *const texts[] = {
	    "{}",
	    "{\"status\":null}",
	    "{\"status\":{\"allowed\":\"true\",\"authenticated\":1}}",
	    "{\"status\":{\"authenticated\":true}}",
	    "{\"status\":{\"authenticated\":true,\"user\":{\"username\":\"\"}}}",
	    "{\"allowed\":true,\"authenticated\":true,\"user\":{\"username\":\"a\"}}",
	};
	struct shk_arena arena = {0};
	struct shk_review review;
	struct shk_error err;

	for (size_t i = 0; i < N(texts); i++) {
		review = read(texts[i], &arena);
		assert_false(review.is_authenticated || review.is_allowed);
	}
	assert_true(read("{\"status\":{\"allowed\":true}}", &arena).is_allowed);
	assert_int_equal(shk_review_read(shk_sv("{"), &arena, &review, &err), SHK_E_INPUT);
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(questions),
	    cmocka_unit_test(a_person_comes_back_as_it_was_said),
	    cmocka_unit_test(what_isnt_said_is_no),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
