/* test_monitor.c - background threads scrape and plan while others read the results. */
#include "../state/fixture.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "../../../src/app/service_priv.h"

static int listen_on_loopback(char *flag, size_t size)
{
	struct sockaddr_in address = {.sin_family = AF_INET,
				      .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t len = sizeof address;
	int listener = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(bind(listener, (struct sockaddr *)&address, len), 0);
	assert_int_equal(listen(listener, 4), 0);
	assert_int_equal(getsockname(listener, (struct sockaddr *)&address, &len), 0);
	(void)snprintf(flag, size, "n1=http://127.0.0.1:%d/metrics", ntohs(address.sin_port));
	return listener;
}

static void serve_one(int listener)
{
	static const char response[] =
	    "HTTP/1.0 200 OK\r\n\r\n"
	    "DCGM_FI_DEV_GPU_UTIL{gpu=\"0\",UUID=\"GPU-0\",namespace=\"a\",pod=\"p\"} 40\n"
	    "DCGM_FI_DEV_XID_ERRORS{gpu=\"0\",UUID=\"GPU-0\"} 79\n";
	char request[1024];
	int connection = accept(listener, NULL, NULL);

	assert_true(read(connection, request, sizeof request) > 0);
	assert_true(send(connection, response, sizeof response - 1, MSG_NOSIGNAL) > 0);
	assert_int_equal(close(connection), 0);
}

static void scrapes_reach_the_metrics(void **)
{
	char flag[64];
	const char *urls[] = {flag};
	int listener = listen_on_loopback(flag, sizeof flag);
	struct shk_service *service;
	struct fixture f;

	fixture_init(&f);
	fixture_cards(&f, "n1", 1);
	fixture_pod(&f, "a", "p", "u1", GPU, 1, "\"nodeName\":\"n1\"", "Running");
	fixture_boot(&f);
	fixture_stop(&f);
	f.config.dcgm_urls = (struct shk_texts){urls, 1};
	f.config.dcgm_interval_ms = 100;
	f.config.pod_metrics = true;
	assert_int_equal(shk_service_start(&f.config, &service, &f.error), SHK_OK);
	for (int i = 0; i < 5 || !strstr(f.text.data, "shikiri_gpu_unhealthy{"); i++) {
		assert_true(i < 300);
		serve_one(listener);
		shk_buf_clear(&f.text);
		shk_service_metrics(service, &f.text);
	}
	assert_non_null(strstr(f.text.data, "pod=\"p\",tenant=\"_unknown\"} 0.4\n"));
	shk_service_stop(service);
	assert_int_equal(close(listener), 0);
	fixture_fini(&f);
}

static void requests_read_a_slow_plan_that_the_thread_renews(void **)
{
	static const struct shk_amount gpu = {.resource = GPU, .count = 1};
	struct shk_repartition plan = {.node = "n1",
				       .from = "a",
				       .to = "b",
				       .from_resources = {&gpu, 1},
				       .to_resources = {&gpu, 1}};
	const struct shk_edition *edition;
	struct shk_arena arena = {0};
	struct shk_service *service;
	struct fixture f;

	fixture_init(&f);
	fixture_cards(&f, "n1", 1);
	fixture_boot(&f);
	fixture_stop(&f);
	assert_int_equal(shk_service_start(&f.config, &service, &f.error), SHK_OK);
	shk_repartitioner_free(service->repartitioner);
	edition = shk_service_edition(service);
	shk_repartitions_publish(&service->repartitions, edition,
				 &(struct shk_repartitions){.items = &plan, .n = 1}, 60000);
	shk_service_edition_done(service, edition);
	service->repartitions.version--;
	assert_int_equal(shk_service_repartitions(service, &arena).n, 1);
	service->repartitioner = shk_repartitioner_new(&(struct shk_repartitioner_options){
	    .config = service->config,
	    .news = service->news,
	    .loop = service->loop,
	    .schedulers = service->schedulers,
	    .cache = &service->repartitions,
	});
	for (int i = 0; shk_service_repartitions(service, &arena).n > 0; i++) {
		assert_true(i < 6000);
		(void)nanosleep(&(struct timespec){.tv_nsec = 10000000}, NULL);
	}
	shk_service_stop(service);
	shk_arena_fini(&arena);
	fixture_fini(&f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(scrapes_reach_the_metrics),
	    cmocka_unit_test(requests_read_a_slow_plan_that_the_thread_renews),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
