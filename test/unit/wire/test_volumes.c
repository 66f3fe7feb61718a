/* test_volumes.c - claims and other resources, from the objects' JSON to the verdict on each node.
 */
#include "pod_text.h"
#include "town.h"

#include <string.h>

#include "shikiri/core/draft.h"
#include "shikiri/core/fit.h"
#include "shikiri/core/pod_class.h"
#include "shikiri/wire/cluster.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

#define ZONE      "topology.kubernetes.io/zone"
#define BETA_ZONE "failure-domain.beta.kubernetes.io/zone"
#define OBJECT(kind, name, metadata, rest)                                                         \
	"{'kind':'" kind "','metadata':{" metadata "'name':'" name "'}" rest "}"
#define CLAIM(metadata, rest)                                                                      \
	OBJECT("PersistentVolumeClaim", "c", metadata "'namespace':'a',", rest)
#define DONE                   "'annotations':{'pv.kubernetes.io/bind-completed':'yes'},"
#define BOUND                  CLAIM(DONE, ",'spec':{'volumeName':'v'}")
#define UNBOUND(metadata)      CLAIM(metadata, ",'spec':{'storageClassName':'s'}")
#define VOLUME(metadata, spec) OBJECT("PersistentVolume", "v", metadata, ",'spec':{" spec "}")
#define TERMS(terms)           "'nodeAffinity':{'required':{'nodeSelectorTerms':[" terms "]}}"
#define IN_ZONE(zone)                                                                              \
	"{'matchExpressions':[{'key':'" ZONE "','operator':'In','values':['" zone "']}]}"
#define BY_NAME "'matchFields':[{'key':'metadata.name','operator':'In','values':['n1']}]"
#define CLASS(provisioner, rest)                                                                   \
	OBJECT("StorageClass", "s", "", ",'provisioner':'" provisioner "'" rest)
#define WAITS ",'volumeBindingMode':'WaitForFirstConsumer'"
#define ALLOWS(zone)                                                                               \
	",'allowedTopologies':[{'matchLabelExpressions':[{'key':'" ZONE "','values':['" zone       \
	"']}]}]"
#define DRIVER(tracks) OBJECT("CSIDriver", "d", "", ",'spec':{'storageCapacity':" tracks "}")
#define SELECTED       "'annotations':{'volume.kubernetes.io/selected-node':'n2'},"
#define MOUNTS(claim)  "{'name':'x','persistentVolumeClaim':{'claimName':'" claim "'}}"
#define MOUNTS_C       "'volumes':[" MOUNTS("c") "],"
#define EPHEMERAL      "'volumes':[{'name':'home'},{'name':'x','ephemeral':{}}],"
#define OWNED(uid)                                                                                 \
	OBJECT("PersistentVolumeClaim", "p-x",                                                     \
	       DONE "'namespace':'a','ownerReferences':[{'uid':'" uid "','controller':true}],",    \
	       ",'spec':{'volumeName':'v'}")
#define LIMITS(limits) "'containers':[{'resources':{'limits':{" limits "}}}],"

static struct town town;

/* n1 and n2 are in zones 1 and 2, n3 is in zone 2 by the beta label, and n4 has no zone. Only n1
 * and n2 have RDMA devices and huge pages. */
static int set_up(void **)
{
	static const char *const nodes[][3] = {
	    {"n1", ZONE, "1"}, {"n2", ZONE, "2"}, {"n3", BETA_ZONE, "2"}, {"n4", "x", ""}};

	town_open(&town);
	for (size_t i = 0; i < N(nodes); i++) {
		struct town_node *node = town_cards(&town, nodes[i][0], 8);

		town_label(&town, node, nodes[i][1], nodes[i][2]);
		if (i >= 2)
			continue;
		town_offer(&town, node, "rdma/ib", (int64_t)i + 1, (int64_t)i + 1);
		town_offer(&town, node, "hugepages-2Mi", 0, 512 * ((int64_t)i + 1));
	}
	town_settle(&town);
	return 0;
}

static int tear_down(void **)
{
	town_close(&town);
	return 0;
}

static struct shk_pod *decode(const char *spec, const char *node)
{
	struct shk_pod *pod = SHK_NEW(&town.arena, struct shk_pod);
	struct shk_error err;
	char *text = shk_arena_printf(
	    &town.arena,
	    "{'metadata':{'name':'p','uid':'u','namespace':'a'},'spec':{%s'nodeName':'%s'}}", spec,
	    node);

	if (shk_pod_decode(shk_sv(double_quoted(text)), &town.arena, pod, &err))
		fail_msg("%s: %s", text, err.text);
	return pod;
}

static void have(const char *objects, bool is_listed)
{
	struct shk_view *view = &town.draft.view;
	struct shk_cluster cluster = {0};
	struct shk_error err;
	char *text = shk_arena_printf(&town.arena, "{'kind':'List','items':[]}%s", objects);

	if (shk_cluster_read(shk_sv(double_quoted(text)), &town.arena, &cluster, &err))
		fail_msg("%s: %s", text, err.text);
	view->storage = (struct shk_storage_source){0};
	shk_view_add_storage(view, cluster.storage, cluster.n_storage, &town.arena);
	memset(view->storage.is_listed, is_listed, sizeof view->storage.is_listed);
}

static struct shk_claim claim_of(const struct shk_pod *pod)
{
	struct shk_claim claim;

	shk_claim_build(&town.draft.view, pod, &town.arena, &claim);
	return claim;
}

/* A letter for each node, and ? if only kube-scheduler can tell. other may be NULL. */
static const char *verdicts(const struct shk_pod *pod, const struct shk_pod *other)
{
	static const char letters[SHK_REASON_COUNT] = {
	    [SHK_REASON_VOLUME_NOT_READY] = 'W',       [SHK_REASON_VOLUME_NODE_CONFLICT] = 'C',
	    [SHK_REASON_VOLUME_IN_USE] = 'U',          [SHK_REASON_NOT_ALLOCATABLE] = 'N',
	    [SHK_REASON_INSUFFICIENT_RESOURCES] = 'I', [SHK_FITS] = '.'};
	const struct shk_view *view = &town.draft.view;
	const struct shk_claim claim = claim_of(pod);
	struct shk_peers *peers = shk_peers_new(
	    shk_pod_index_new(view, &other, other != NULL, &town.arena), pod, &town.arena);
	char *text =
	    shk_arena_strdup(&town.arena, shk_fit_unevaluated(view, pod) ? "....?" : "....");

	for (size_t i = 0; i < view->n_nodes; i++) {
		enum shk_reason reason = shk_fit_check(&claim, view->nodes[i], NULL);

		assert_int_equal(shk_fit_is_eligible(&claim, view->nodes[i]), reason == SHK_FITS);
		if (reason == SHK_FITS)
			reason = shk_peers_check(peers, view->nodes[i]);
		text[i] = letters[reason];
	}
	assert_int_equal(claim.volumes.is_unknown, shk_pod_has_unknown_volume(view, pod));
	return text;
}

static void a_claim_is_reduced_as_kube_scheduler_does(void **)
{
	static const char *const rows[][3] = {
	    /* Bound. */
	    {"....", BOUND VOLUME("", "")},
	    {".CCC", BOUND VOLUME("", TERMS(IN_ZONE("1")))},
	    {"..CC", BOUND VOLUME("", TERMS(IN_ZONE("1") "," IN_ZONE("2")))},
	    {"CCCC", BOUND VOLUME("", TERMS("{}"))},
	    {"....", BOUND VOLUME("", TERMS(IN_ZONE("1") ",{" BY_NAME "}"))},
	    {".CCC", CLAIM("", ",'spec':{'volumeName':'v'},'status':{'phase':'Bound'}")
			 VOLUME("", TERMS(IN_ZONE("1")))},
	    /* Zone labels. */
	    {"C.C.", BOUND VOLUME("'labels':{'" ZONE "':'2'},", "")},
	    {"C...", BOUND VOLUME("'labels':{'" BETA_ZONE "':'2'},", "")},
	    {"..C.", BOUND VOLUME("'labels':{'" ZONE "':'1__2'},", "")},
	    {"....", BOUND VOLUME("'labels':{'" ZONE "':'1__'},", "")},
	    {"C.CC", BOUND VOLUME("'labels':{'" ZONE "':'1__2'},", TERMS(IN_ZONE("2")))},
	    /* Unbound. */
	    {"....", UNBOUND("") CLASS("d", WAITS)},
	    {"C.CC", UNBOUND("") CLASS("d", WAITS ALLOWS("2")) DRIVER("false")},
	    {"C.CC", UNBOUND(SELECTED) CLASS("d", WAITS)},
	    {"C.CC?", UNBOUND(SELECTED) CLASS("d", WAITS) DRIVER("true")},
	    {"....", CLAIM("'annotations':{'volume.beta.kubernetes.io/storage-class':'s'},",
			   ",'spec':{'storageClassName':'other'}") CLASS("d", WAITS)},
	    /* Not yet. */
	    {"WWWW", ""},
	    {"WWWW", BOUND},
	    {"WWWW", UNBOUND("")},
	    {"WWWW", UNBOUND("") CLASS("d", "")},
	    {"WWWW", CLAIM("", "") CLASS("d", WAITS)},
	    {"WWWW", CLAIM("", ",'spec':{'volumeName':'v','storageClassName':'s'}") VOLUME("", "")
			 CLASS("d", WAITS)},
	    {"WWWW",
	     CLAIM(DONE, ",'spec':{'volumeName':'v'},'status':{'phase':'Lost'}") VOLUME("", "")},
	    {"WWWW", CLAIM(DONE "'deletionTimestamp':'2030-01-01T00:00:00Z',",
			   ",'spec':{'volumeName':'v'}") VOLUME("", "")},
	    {"WWWW", BOUND VOLUME("", ""), "'volumes':[" MOUNTS("c") "," MOUNTS("No Name") "],"},
	    /* Unknown. */
	    {"....?", UNBOUND("") CLASS("kubernetes.io/no-provisioner", WAITS ALLOWS("2"))},
	    {"....?", UNBOUND("") CLASS("d", WAITS ALLOWS("2")) DRIVER("true")},
	    {"....?", BOUND VOLUME("", "'gcePersistentDisk':{}," TERMS(IN_ZONE("1")))},
	    {"....?", BOUND VOLUME("", TERMS("7"))},
	    {"....?", CLAIM("", ",'spec':7")},
	    {"....?", UNBOUND("") CLASS("d", ",'allowedTopologies':7")},
	    {"....?", UNBOUND("") CLASS("d", WAITS) DRIVER("7")},
	    {".CCC?", BOUND VOLUME("", TERMS(IN_ZONE("1"))),
	     "'volumes':[" MOUNTS("c") ",{'persistentVolumeClaim':7}],"},
	    /* Ephemeral. */
	    {"WWWW", "", EPHEMERAL},
	    {"WWWW", OWNED("other") VOLUME("", ""), EPHEMERAL},
	    {".CCC", OWNED("u") VOLUME("", TERMS(IN_ZONE("1"))), EPHEMERAL},
	    {"....", OWNED("u") VOLUME("'labels':{'" ZONE "':'2'},", ""), EPHEMERAL},
	};

	for (size_t i = 0; i < N(rows); i++) {
		have(rows[i][1], true);

		const char *got = verdicts(decode(rows[i][2] ? rows[i][2] : MOUNTS_C, ""), NULL);

		if (strcmp(got, rows[i][0]) != 0)
			fail_msg("row %zu: %s, not %s", i, got, rows[i][0]);
	}
}

static void what_is_not_listed_is_unknown(void **)
{
	static const char *const rows[] = {"", BOUND, UNBOUND(""), UNBOUND("") CLASS("d", WAITS)};
	struct shk_policy policy = *town.draft.view.policy;

	for (size_t i = 0; i < N(rows); i++) {
		have(rows[i], false);
		assert_string_equal(verdicts(decode(MOUNTS_C, ""), NULL), "....?");
	}
	policy.reclaim_ignores_volumes = true;
	town.draft.view.policy = &policy;
	assert_string_equal(verdicts(decode(MOUNTS_C, ""), NULL), "....");
	have(BOUND VOLUME("", TERMS(IN_ZONE("1"))), false);
	assert_string_equal(verdicts(decode(MOUNTS_C, ""), NULL), ".CCC");
}

static void an_unbound_claim_that_members_may_share_is_unknown(void **)
{
	static const struct shk_pod_group group = {.key = "g", .name = "g", .size = 2};
	struct shk_pod *member = decode(MOUNTS_C, "");

	member->group = &group;
	have(UNBOUND("") CLASS("d", WAITS ALLOWS("2")), true);
	assert_string_equal(verdicts(member, NULL), "C.CC?");
	member->name = "c";
	assert_string_equal(verdicts(member, NULL), "C.CC");
}

static void claims_beyond_the_limit_are_unknown(void **)
{
	const char *mounts = MOUNTS("c");

	have(BOUND VOLUME("", TERMS(IN_ZONE("1"))), true);
	for (size_t n = 2; n <= SHK_POD_VOLUMES_MAX + 1; n++) {
		mounts = shk_arena_printf(&town.arena, "%s," MOUNTS("c"), mounts);
		assert_string_equal(
		    verdicts(decode(shk_arena_printf(&town.arena, "'volumes':[%s],", mounts), ""),
			     NULL),
		    n <= SHK_POD_VOLUMES_MAX ? ".CCC" : ".CCC?");
	}
}

static void only_read_write_once_pod_excludes_a_second_user(void **)
{
	const struct shk_pod *pod = decode(MOUNTS_C, "");
	struct shk_pod *user = decode(MOUNTS_C, "n1");

	have(CLAIM(DONE, ",'spec':{'volumeName':'v','accessModes':['ReadWriteOnce']}")
		 VOLUME("", ""),
	     true);
	assert_false(shk_pod_has_peers(&town.draft.view, pod));
	assert_string_equal(verdicts(pod, user), "....");
	have(CLAIM(DONE, ",'spec':{'volumeName':'v','accessModes':['ReadWriteOncePod']}")
		 VOLUME("", ""),
	     true);
	assert_true(shk_pod_has_peers(&town.draft.view, pod));
	assert_string_equal(verdicts(pod, NULL), "....");
	assert_string_equal(verdicts(pod, user), "UUUU");
	user->phase = SHK_PHASE_SUCCEEDED;
	assert_string_equal(verdicts(pod, user), "....");
	user->phase = SHK_PHASE_RUNNING;
	user->namespace_ = "b";
	assert_string_equal(verdicts(pod, user), "....");
}

static const char *key_of(const char *objects, const char *spec)
{
	have(objects, true);

	const struct shk_claim claim = claim_of(decode(spec, ""));

	return shk_pod_class_key(&claim, false, &town.arena);
}

static void the_key_depends_on_the_nodes_and_not_on_names(void **)
{
	const char *first = key_of(BOUND VOLUME("", TERMS(IN_ZONE("1"))), MOUNTS_C);
	const char *anywhere = key_of("", "'volumes':[],");

	assert_string_equal(first, key_of(OWNED("u") VOLUME("", TERMS(IN_ZONE("1"))), EPHEMERAL));
	assert_string_equal(first, key_of(UNBOUND("") CLASS("d", WAITS ALLOWS("1")), MOUNTS_C));
	assert_string_not_equal(first, key_of(BOUND VOLUME("", TERMS(IN_ZONE("2"))), MOUNTS_C));
	assert_string_equal(key_of(BOUND VOLUME("", ""), MOUNTS_C), anywhere);
	assert_string_not_equal(key_of("", MOUNTS_C), anywhere);
	assert_string_not_equal(key_of(CLAIM("", ",'spec':7"), MOUNTS_C), anywhere);
}

static void other_resources_and_huge_pages_are_counted(void **)
{
	static const char *const rows[][3] = {
	    {"..NN", LIMITS("'rdma/ib':1")},
	    {"N.NN", LIMITS("'rdma/ib':2")},
	    {"NINN", LIMITS("'rdma/ib':2"), LIMITS("'rdma/ib':1")},
	    {"....?", LIMITS("'example.com/nic':1")},
	    {"..NN", LIMITS("'hugepages-2Mi':'1Gi'"), LIMITS("'hugepages-2Mi':'1Gi'")},
	    {".INN", LIMITS("'hugepages-2Mi':'1Gi'"), LIMITS("'hugepages-2Mi':'1026Mi'")},
	    {"N.NN",
	     LIMITS("'hugepages-2Mi':'1Gi'") "'resources':{'limits':{'hugepages-2Mi':'2Gi'}},"},
	    {"NNNN", LIMITS("'hugepages-1Gi':'1Gi'")},
	    {"NNNN", LIMITS("'hugepages-2Mi':'7Ei'")},
	    {"....", LIMITS("'hugepages-1Gi':'0','hugepages-0':1,'hugepages-':1")},
	};

	for (size_t i = 0; i < N(rows); i++) {
		const char *got =
		    verdicts(decode(rows[i][1], ""), rows[i][2] ? decode(rows[i][2], "n2") : NULL);

		if (strcmp(got, rows[i][0]) != 0)
			fail_msg("row %zu: %s, not %s", i, got, rows[i][0]);
	}
}

#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
	    T(a_claim_is_reduced_as_kube_scheduler_does),
	    T(what_is_not_listed_is_unknown),
	    T(an_unbound_claim_that_members_may_share_is_unknown),
	    T(claims_beyond_the_limit_are_unknown),
	    T(only_read_write_once_pod_excludes_a_second_user),
	    T(the_key_depends_on_the_nodes_and_not_on_names),
	    T(other_resources_and_huge_pages_are_counted),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
