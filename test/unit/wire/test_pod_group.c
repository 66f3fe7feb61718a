/* test_pod_group.c - the declarations of a pod group. */
#include "wire.h"

#include "shikiri/core/request.h"
#include "shikiri/wire/cluster.h"

/* In these fragments ' stands for ". */
#define LABEL(name)   "'shikiri.dev/pod-group':'" name "'"
#define SIZE(n)       "'shikiri.dev/pod-group-size':'" n "'"
#define TOPOLOGY(key) "'shikiri.dev/pod-group-topology':'" key "'"
#define KUEUE(name)   "'kueue.x-k8s.io/pod-group-name':'" name "'"
#define COUNT(n)      "'kueue.x-k8s.io/pod-group-total-count':'" n "'"
#define FAST          "'kueue.x-k8s.io/pod-group-fast-admission':'true'"
#define SERVING(word) "'kueue.x-k8s.io/pod-group-serving':'" word "'"
#define NATIVE(name)  "'schedulingGroup':{'podGroupName':'" name "'},"
#define JOB(uid)      "{'kind':'Job','name':'a','uid':'" uid "','controller':true}"

#define LWS             "'leaderworkerset.sigs.k8s.io/"
#define REPLICA         LWS "name':'s'," LWS "group-index':'1'," LWS "group-key':'k'"
#define REPLICA_SIZE(n) LWS "size':'" n "'"
#define JOB_SET         "'jobset.sigs.k8s.io/jobset-name':'s'"
#define MPI                                                                                        \
	"'training.kubeflow.org/operator-name':'mpi-operator','training.kubeflow.org/"             \
	"job-name':'m'"
#define OWNER(kind) "{'kind':'" kind "','name':'m','controller':true}"
#define INDEX       "'batch.kubernetes.io/job-completion-index':'0'"
#define SUBDOMAIN   "'subdomain':'peers',"
#define INFERRED    " 2147483647 -"

struct row {
	const char *labels;
	const char *annotations;
	const char *owner;
	const char *spec;
	const char *expected;
};

static struct shk_pod decode(const struct row *row, struct shk_arena *arena)
{
	char *text = shk_arena_printf(
	    arena,
	    "{'metadata':{'name':'p','labels':{%s},'annotations':{%s},'ownerReferences':[%s]},"
	    "'spec':{%s'containers':[{'resources':{'limits':{'nvidia.com/gpu':'1'}}}]}}",
	    row->labels, row->annotations, row->owner, row->spec);
	struct shk_error err;
	struct shk_pod pod;

	for (char *quote = strchr(text, '\''); quote; quote = strchr(quote, '\''))
		*quote = '"';
	expect_ok(shk_pod_decode(shk_sv(text), arena, &pod, &err), &err, text);
	return pod;
}

static const char *describe(const struct shk_pod_group *group, struct shk_arena *arena)
{
	if (!group)
		return "none";
	assert_null(group->fault);
	return shk_arena_printf(arena, "%s %s %lld %s%s", group->key, group->name,
				(long long)group->size, group->topology ? group->topology : "-",
				group->is_by_controller ? " by controller" : "");
}

static void reads_each_declaration(void **)
{
	static const struct row rows[] = {
	    {"", "", JOB("u1"), "", "none"},
	    {LABEL("a"), SIZE("4"), JOB("u1"), "", "label/a a 4 -"},
	    {LABEL("a"), SIZE("1024") "," TOPOLOGY("x.io/zone"), "", "",
	     "label/a a 1024 x.io/zone"},
	    {LABEL("a"), SIZE("4"), "", "'nodeName':'n',", "label/a a 4 -"},
	    {"", SIZE("2"), JOB("u1"), "", "controller/u1 Job/a 2 - by controller"},
	    {"", SIZE("2"), JOB(""), "", "controller/Job/a Job/a 2 - by controller"},
	    {KUEUE("a"), COUNT("3"), "", "", "kueue/a a 3 -"},
	    {KUEUE("a"), KUEUE("b") "," COUNT("3"), "", "", "kueue/b b 3 -"},
	    {KUEUE("a"), COUNT("3") "," FAST, "", "", "none"},
	    {KUEUE("a"), COUNT("3") "," SERVING("true"), "", "", "none"},
	    {KUEUE("a"), COUNT("3") "," SERVING("false"), "", "", "kueue/a a 3 -"},
	    {"", TOPOLOGY("zone"), "", NATIVE("a"), "native/a a 0 zone"},
	    {KUEUE("k"), COUNT("3"), "", NATIVE("a"), "native/a a 0 -"},
	    {LABEL("b"), SIZE("2"), "", NATIVE("a"), "label/b b 2 -"},
	};
	struct shk_arena arena = {0};

	for (size_t i = 0; i < N(rows); i++)
		assert_string_equal(describe(decode(&rows[i], &arena).group, &arena),
				    rows[i].expected);
	shk_arena_fini(&arena);
}

static void infers_a_group_from_the_operator_s_labels(void **)
{
	static const struct row rows[] = {
	    {REPLICA, REPLICA_SIZE("3"), "", "", "replica/k LeaderWorkerSet/s-1 3 -"},
	    {REPLICA, REPLICA_SIZE("1025"), "", "", "none"},
	    {REPLICA, "", "", "", "none"},
	    {REPLICA "," KUEUE("a"), REPLICA_SIZE("3") "," COUNT("3") "," SERVING("true"), "", "",
	     "replica/k LeaderWorkerSet/s-1 3 -"},
	    {REPLICA "," LABEL("a"), REPLICA_SIZE("3") "," SIZE("3") "," TOPOLOGY("zone"), "", "",
	     "replica/k LeaderWorkerSet/s-1 3 zone"},
	    {REPLICA "," LABEL("a"), REPLICA_SIZE("3") "," SIZE("6"), "", "", "label/a a 6 -"},
	    {"'scheduling.x-k8s.io/pod-group':'g'," JOB_SET, "", "", "",
	     "coscheduling/g g" INFERRED},
	    {"'pod-group.scheduling.sigs.k8s.io':'g'", "", "", "", "coscheduling/g g" INFERRED},
	    {"", "'scheduling.k8s.io/group-name':'g'", "", "", "volcano/g g" INFERRED},
	    {"'scheduling.x-k8s.io/pod-group':''", "", "", "", "none"},
	    {"", "'scheduling.volcano.sh/group-name':'g'", "", "", "volcano/g g" INFERRED},
	    {"", "'scheduling.k8s.io/group-name':7", "", "", "none"},
	    {"", "", OWNER("MPIJob"), "", "kubeflow/MPIJob/m MPIJob/m" INFERRED},
	    {MPI, "", JOB("u1"), "", "kubeflow/MPIJob/m MPIJob/m" INFERRED},
	    {"", "", OWNER("CronJob"), "", "none"},
	    {JOB_SET, INDEX, JOB("u1"), SUBDOMAIN, "attempt/0/JobSet/s JobSet/s" INFERRED},
	    {JOB_SET ",'jobset.sigs.k8s.io/restart-attempt':'2'", "", "", "",
	     "attempt/2/JobSet/s JobSet/s" INFERRED},
	    {JOB_SET, SIZE("1"), JOB("u1"), "", "controller/u1 Job/a 1 - by controller"},
	    {"", INDEX, JOB("u1"), SUBDOMAIN, "indexed/u1 Job/a" INFERRED},
	    {"", INDEX, JOB("u1"), "", "none"},
	    {"", "", JOB("u1"), SUBDOMAIN, "none"},
	};
	struct shk_arena arena = {0};

	for (size_t i = 0; i < N(rows); i++)
		assert_string_equal(describe(decode(&rows[i], &arena).group, &arena),
				    rows[i].expected);
	shk_arena_fini(&arena);
}

static void a_malformed_declaration_makes_the_request_invalid(void **)
{
	static const struct row rows[] = {
	    {LABEL("a"), SIZE("0"), "", "", "from 1 to 1024"},
	    {LABEL("a"), SIZE("1025"), "", "", "from 1 to 1024"},
	    {LABEL("a"), SIZE("99999999999999999999999"), "", "", "from 1 to 1024"},
	    {LABEL("a"), SIZE("-1"), "", "", "from 1 to 1024"},
	    {LABEL("a"), SIZE("2x"), "", "", "from 1 to 1024"},
	    {LABEL("a"), SIZE(""), "", "", "from 1 to 1024"},
	    {LABEL("a"), "'shikiri.dev/pod-group-size':2", "", "", "quoted number"},
	    {LABEL("a"), "", "", "", "needs the annotation"},
	    {LABEL(""), SIZE("2"), "", "", "non-empty"},
	    {"", SIZE("2"), "", "", "without a controller"},
	    {"'x':[]", SIZE("2"), JOB("u1"), "", "labels cannot be read"},
	    {LABEL("a"), SIZE("2") "," TOPOLOGY("a b"), "", "", "key of a node label"},
	    {"", TOPOLOGY("zone"), "", "", "needs shikiri.dev/pod-group-size"},
	    {KUEUE("a"), "", "", "", "pod-group-total-count"},
	    {"", COUNT("2"), "", "", "pod-group-name is missing"},
	    {"", "", "", NATIVE("A/b"), "DNS subdomain"},
	};
	struct shk_policy policy;
	const struct shk_view view = {.policy = &policy};
	struct shk_arena arena = {0};

	shk_policy_default(&policy);
	for (size_t i = 0; i < N(rows); i++) {
		const struct shk_pod pod = decode(&rows[i], &arena);
		struct shk_claim claim;

		shk_claim_build(&view, &pod, &arena, &claim);
		assert_false(claim.valid);
		if (!strstr(claim.invalid_detail, rows[i].expected))
			fail_msg("row %zu: %s", i, claim.invalid_detail);
		assert_int_equal(claim.resources.n, 1); /* what a bound pod is charged */
	}
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(reads_each_declaration),
	    cmocka_unit_test(infers_a_group_from_the_operator_s_labels),
	    cmocka_unit_test(a_malformed_declaration_makes_the_request_invalid),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
