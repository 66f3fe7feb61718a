/* test_owner.c - the workload that controls a pod. */
#include "wire.h"

#include "shikiri/wire/cluster.h"

static void finds_the_workload_that_users_edit(void **)
{
	static const struct {
		const char *api_version;
		const char *kind;
		const char *name;
		struct shk_pair label;
		const char *owner;
	} rows[] = {
	    {"apps/v1",
	     "ReplicaSet",
	     "my-web-5d8",
	     {"pod-template-hash", "5d8"},
	     "/Deployment/my-web"},
	    {"apps/v1", "ReplicaSet", "my-web", {"app", "web"}, "/ReplicaSet/my-web"},
	    {"apps/v1", "ReplicaSet", "web", {"pod-template-hash", "web"}, "/ReplicaSet/web"},
	    {"apps/v1",
	     "ReplicaSet",
	     "web-5d8",
	     {"rollouts-pod-template-hash", "5d8"},
	     "argoproj.io/Rollout/web"},
	    {"ray.io/v1", "RayCluster", "r", {"app", "r"}, "ray.io/RayCluster/r"},
	    {"not a.group/v1", "RayCluster", "r", {"app", "r"}, "/RayCluster/r"},
	    {"apps/v1", "StatefulSet", "s", {"notebook-name", "lab"}, "kubeflow.org/Notebook/lab"},
	    {"apps/v1", "StatefulSet", "s", {"notebook-name", "No_Name"}, "/StatefulSet/s"},
	};
	struct shk_arena arena;
	struct shk_error err;
	struct shk_pod pod;

	shk_arena_init(&arena, 4096);
	for (size_t i = 0; i < N(rows); i++) {
		const char *text = shk_arena_printf(
		    &arena,
		    "{\"metadata\":{\"name\":\"p\",\"labels\":{\"%s\":\"%s\"},\"ownerReferences\":["
		    "{\"apiVersion\":\"%s\",\"kind\":\"%s\",\"name\":\"%s\",\"controller\":true},"
		    "{\"kind\":\"ConfigMap\",\"name\":\"c\"}]},\"spec\":{\"containers\":[]}}",
		    rows[i].label.key, rows[i].label.value, rows[i].api_version, rows[i].kind,
		    rows[i].name);

		expect_ok(shk_pod_decode(shk_sv(text), &arena, &pod, &err), &err, text);
		assert_non_null(pod.owner.kind);
		assert_string_equal(shk_arena_printf(&arena, "%s/%s/%s",
						     pod.owner.group ? pod.owner.group : "",
						     pod.owner.kind, pod.owner.name),
				    rows[i].owner);
	}
	shk_arena_fini(&arena);
}

static void ignores_an_owner_whose_kind_is_no_name(void **)
{
	static const char *const kinds[] = {"Job\\u001b[2J", "Job\\nx", "a/b", "J\\u202eob"};
	struct shk_arena arena = {0};
	struct shk_error err;
	struct shk_pod pod;

	for (size_t i = 0; i < N(kinds); i++) {
		const char *text = shk_arena_printf(
		    &arena,
		    "{\"metadata\":{\"name\":\"p\",\"ownerReferences\":[{\"kind\":\"%s\","
		    "\"name\":\"j\",\"controller\":true}]},\"spec\":{\"containers\":[]}}",
		    kinds[i]);

		expect_ok(shk_pod_decode(shk_sv(text), &arena, &pod, &err), &err, text);
		assert_null(pod.owner.kind);
	}
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(finds_the_workload_that_users_edit),
	    cmocka_unit_test(ignores_an_owner_whose_kind_is_no_name),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
