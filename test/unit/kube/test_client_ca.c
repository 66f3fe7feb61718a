/* What the cluster says of people's certificates, and whatever else it may say in its place. */
#include "fixture.h"

#include "shikiri/kube/client_ca.h"

#define HEAD(status, length) "HTTP/1.1 " status "\r\nContent-Length: " length "\r\n\r\n"
/* The shortest that is whole: an empty sequence. */
#define PEM   "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n"
#define QUOTE "-----BEGIN CERTIFICATE-----\\nMAA=\\n-----END CERTIFICATE-----\\n"

static enum shk_status ask(const char *answer, struct shk_buf *pem)
{
	const struct server_step step = {.answer = answer, .then = THEN_CLOSE};
	struct server *server = server_start(&step, 1, NULL);
	struct shk_kube_config config = {.token = "sesame"};
	struct shk_error err = {0};
	enum shk_status status;
	char url[64];

	(void)snprintf(url, sizeof url, "http://127.0.0.1:%u", server_port(server));
	config.server = url;
	status = shk_kube_client_ca(&config, "test", pem, &err);
	assert_int_equal(err.status, status);
	assert_non_null(strstr(server_request(server, 0),
			       "GET /api/v1/namespaces/kube-system/configmaps/"
			       "extension-apiserver-authentication HTTP"));
	assert_non_null(strstr(server_request(server, 0), "Bearer sesame"));
	server_stop(server);
	return status;
}

static void test_what_the_cluster_publishes(void **)
{
	struct shk_buf pem = {0};

	assert_int_equal(
	    ask(HEAD("200 OK", "92") "{\"data\":{\"client-ca-file\":\"" QUOTE "\"}}", &pem),
	    SHK_OK);
	assert_string_equal(pem.data, PEM);
	shk_buf_fini(&pem);
}

static void test_what_is_none(void **)
{
	static const struct {
		const char *answer;
		enum shk_status status;
	} cases[] = {
	    {HEAD("200 OK", "11") "{\"data\":{}}", SHK_E_NOT_FOUND},
	    {HEAD("404 Not Found", "2") "{}", SHK_E_NOT_FOUND},
	    {HEAD("403 Forbidden", "2") "{}", SHK_E_PERMISSION},
	    {HEAD("500 Oh", "2") "{}", SHK_E_UNAVAILABLE},
	    {HEAD("200 OK", "1") "{", SHK_E_INPUT},
	    {HEAD("200 OK", "34") "{\"data\":{\"client-ca-file\":\"torn\"}}", SHK_E_CONFIG},
	    {HEAD("200 OK", "9") "{}", SHK_E_UNAVAILABLE},
	    {HEAD("200 OK", "9999999") "{}", SHK_E_UNAVAILABLE},
	};
	struct shk_buf pem = {0};

	for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
		assert_int_equal(ask(cases[i].answer, &pem), cases[i].status);
		assert_int_equal(pem.len, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_what_the_cluster_publishes),
	    cmocka_unit_test(test_what_is_none),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
