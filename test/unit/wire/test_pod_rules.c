/* test_pod_rules.c - inter-pod constraints, from a pod's JSON to the verdict on each node. */
#include "pod_text.h"
#include "town.h"

#include "shikiri/core/draft.h"
#include "shikiri/core/fit.h"
#include "shikiri/wire/cluster.h"

#define N(array) (sizeof(array) / sizeof(array)[0])
#define WEB      "'labels':{'app':'web','rev':'1'},"
#define DB       "'labels':{'app':'db'},"
#define GOING    "'deletionTimestamp':'2030-01-01T00:00:00Z',"
#define TEAM     "'namespaceSelector':{'matchLabels':{'team':'x'}},"

static struct town town;

struct sketch {
	const char *node;
	const char *metadata;
	const char *spec;
	const char *namespace_; /* NULL: a */
};

/* n1 and n2 are in zone 1, the tainted n3 is in zone 2, and n4 has no zone. Namespace b has a
 * label, and c is unknown. */
static int set_up(void **)
{
	static const struct shk_taint taint = {"k", "", "NoSchedule"};
	static const struct shk_pair team = {"team", "x"};
	static const char *const nodes[][2] = {{"n1", "1"}, {"n2", "1"}, {"n3", "2"}, {"n4", NULL}};

	town_open(&town);
	for (size_t i = 0; i < N(nodes); i++) {
		struct town_node *node = town_cards(&town, nodes[i][0], 8);

		town_label(&town, node, "x/host", nodes[i][0]);
		if (nodes[i][1])
			town_label(&town, node, "x/zone", nodes[i][1]);
		node->facts.taints = &taint;
		node->facts.n_taints = i == 2;
	}
	town.namespaces[town.n_namespaces++] = (struct shk_namespace){.name = "a"};
	town.namespaces[town.n_namespaces++] =
	    (struct shk_namespace){.name = "b", .labels = {&team, 1}};
	town_settle(&town);
	return 0;
}

static int tear_down(void **)
{
	town_close(&town);
	return 0;
}

static const struct shk_pod *decode(const struct sketch *sketch)
{
	struct shk_pod *pod = SHK_NEW(&town.arena, struct shk_pod);
	struct shk_error err;
	char *text = shk_arena_printf(
	    &town.arena,
	    "{'metadata':{%s'name':'p','uid':'u','namespace':'%s'},'spec':{%s'nodeName':'%s'}}",
	    sketch->metadata, sketch->namespace_ ? sketch->namespace_ : "a",
	    sketch->spec ? sketch->spec : "", sketch->node ? sketch->node : "");

	if (shk_pod_decode(shk_sv(double_quoted(text)), &town.arena, pod, &err))
		fail_msg("%s: %s", text, err.text);
	return pod;
}

/* A letter for each node: . fits, ? is in doubt, and the others are initials of reasons. */
static const char *verdicts(struct shk_peers *peers)
{
	static const char letters[SHK_REASON_COUNT] = {[SHK_REASON_POD_AFFINITY] = 'A',
						       [SHK_REASON_POD_ANTI_AFFINITY] = 'X',
						       [SHK_REASON_TOPOLOGY_SPREAD] = 'S',
						       [SHK_REASON_HOST_PORT_IN_USE] = 'P',
						       [SHK_FITS] = '?'};
	char *text = shk_arena_strdup(&town.arena, "....");

	for (size_t i = 0; text[i]; i++) {
		const struct shk_node *node = town.draft.nodes[i];

		if (!shk_peers_admit(peers, node))
			text[i] = letters[shk_peers_check(peers, node)];
		assert_int_equal(*shk_peers_explain(peers, node, &town.arena) == '\0',
				 strchr(".?", text[i]) != NULL);
	}
	assert_true(!strchr(text, '?') || shk_peers_doubt(peers));
	return text;
}

static struct shk_peers *peers_of(const char *spec, const struct sketch *others, size_t n)
{
	const struct shk_pod **pods = SHK_NEW_ARRAY(&town.arena, n, const struct shk_pod *);
	size_t n_pods = 0;

	for (; n_pods < n && others[n_pods].node; n_pods++)
		pods[n_pods] = decode(&others[n_pods]);
	town.draft.pods = shk_pod_index_new(&town.draft.view, pods, n_pods, &town.arena);
	return shk_peers_new(town.draft.pods,
			     decode(&(struct sketch){.metadata = WEB, .spec = spec}), &town.arena);
}

#define ON(where, labels)       {.node = (where), .metadata = (labels)}
#define IN(name, where, labels) {.node = (where), .metadata = (labels), .namespace_ = (name)}
#define WITH(where, rules)      {.node = (where), .metadata = DB, .spec = (rules)}

static const struct {
	const char *expected;
	const char *spec; /* of a pod with the labels WEB */
	struct sketch others[2];
} rows[] = {
    {"X...", APART("x/host", APP("web")), {ON("n1", WEB), ON("n2", DB)}},
    {"XX..", APART("x/zone", APP("web")), {ON("n1", WEB GOING), ON("n4", WEB)}},
    {"....", APART("x/host", APP("web")), {IN("b", "n1", WEB)}},
    {"X...",
     APART("x/host", "'namespaces':['b']," APP("web")),
     {IN("b", "n1", WEB), ON("n2", WEB)}},
    {"X...", APART("x/host", TEAM APP("web")), {IN("b", "n1", WEB), ON("n2", WEB)}},
    {"XX..",
     APART("x/host", "'namespaceSelector':{}," APP("web")),
     {IN("c", "n1", WEB), ON("n2", WEB)}},
    {"?...", APART("x/host", TEAM APP("web")), {IN("c", "n1", WEB), IN("c", "n2", DB)}},
    {"X...",
     APART("x/host",
	   "'namespaceSelector':{'matchLabels':{'kubernetes.io/metadata.name':'c'}}," APP("web")),
     {IN("c", "n1", WEB), IN("b", "n2", WEB)}},
    {"X...", APART("x/host", "'labelSelector':{}"), {ON("n1", DB)}},
    {"....", APART("x/host", "'labelSelector':null"), {ON("n1", DB)}},
    {"X...",
     APART("x/host", "'matchLabelKeys':['rev','absent']," APP("web")),
     {ON("n1", WEB), ON("n2", "'labels':{'app':'web','rev':'2'},")}},
    {".X..",
     APART("x/host",
	   "'mismatchLabelKeys':['app'],'labelSelector':{'matchExpressions':[{'key':'app','"
	   "operator':'Exists'}]}"),
     {ON("n1", WEB), ON("n2", DB)}},
    {"?...", APART("x/host", APP("web")), {ON("n1", "'labels':[],")}},
    {"????", APART("x/host", "'labelSelector':7"), {{0}}},
    /* The anti-affinity of other pods. */
    {"XX..", "", {WITH("n1", APART("x/zone", APP("web"))), WITH("n3", APART("x/zone", APP("db")))}},
    {".X..",
     "",
     {{"n1", DB, APART("x/host", APP("web")), "b"},
      {"n2", DB, APART("x/host", "'namespaces':['a']," APP("web")), "b"}}},
    {"??..",
     "",
     {WITH("n1", APART("x/zone", "'labelSelector':7")),
      {"n3", DB, APART("x/zone", "'labelSelector':7"), "b"}}},
    {"????", "", {WITH("n1", REQUIRES("podAntiAffinity", "{}"))}},
    {"....", "", {WITH("n1", NEAR("x/zone", APP("absent")))}},
    /* Affinity. */
    {"..AA", NEAR("x/zone", APP("db")), {ON("n1", DB), ON("n3", WEB)}},
    {"AAAA", NEAR("x/zone", APP("db")), {IN("b", "n1", DB)}},
    {"...A", NEAR("x/zone", APP("web")), {ON("n4", WEB)}},
    {"AA.A", NEAR("x/zone", APP("web")), {ON("n3", WEB)}},
    {"AAAA",
     REQUIRES("podAffinity", TERM("x/zone", APP("db")) "," TERM("x/zone", APP("web"))),
     {ON("n1", DB), ON("n1", WEB)}},
    {"....",
     "'affinity':{'podAntiAffinity':{'preferredDuringSchedulingIgnoredDuringExecution':[{'weight':"
     "1,'podAffinityTerm':" TERM("x/host", APP("web")) "}]}},",
     {ON("n1", WEB)}},
    /* Spreading. */
    {"SS.S", SPREAD("x/zone", APP("web")), {ON("n1", WEB)}},
    {"...S", SPREAD("x/zone", APP("web")), {ON("n1", WEB), ON("n3", WEB)}},
    {"SSSS", SPREAD("x/zone", "'minDomains':3," APP("web")), {ON("n1", WEB), ON("n3", WEB)}},
    {"...S", SPREAD("x/zone", APP("web")), {ON("n1", WEB GOING), IN("b", "n1", WEB)}},
    {"...S", SPREAD("x/zone", APP("db")), {ON("n1", DB)}},
    {"...S", SPREAD("x/zone", "'labelSelector':{}"), {ON("n1", WEB), ON("n1", WEB)}},
    {"...S", SPREAD("x/zone", "'nodeTaintsPolicy':'Honor'," APP("web")), {ON("n1", WEB)}},
    {"...S", "'nodeSelector':{'x/zone':'1'}," SPREAD("x/zone", APP("web")), {ON("n1", WEB)}},
    {"SS.S",
     "'nodeSelector':{'x/zone':'1'}," SPREAD("x/zone", "'nodeAffinityPolicy':'Ignore'," APP("web")),
     {ON("n1", WEB)}},
    {"...S",
     SPREAD("x/zone", "'matchLabelKeys':['rev']," APP("web")),
     {ON("n1", "'labels':{'app':'web','rev':'2'},")}},
    {"....",
     "'topologySpreadConstraints':[" TERM("x/zone",
					  "'whenUnsatisfiable':'ScheduleAnyway'," APP("web")) "],",
     {ON("n1", WEB)}},
    /* Host ports. */
    {"P...",
     PORT("'hostPort':80"),
     {WITH("n1", PORT("'hostPort':80,'hostIP':'10.0.0.1'")),
      WITH("n2", PORT("'hostPort':80,'protocol':'UDP'"))}},
    {".P..",
     PORT("'hostPort':80,'hostIP':'10.0.0.2'"),
     {WITH("n1", PORT("'hostPort':80,'hostIP':'10.0.0.1'")),
      WITH("n2", PORT("'hostPort':80,'hostIP':'0.0.0.0'"))}},
    {"P...",
     "'hostNetwork':true," PORT("'containerPort':80"),
     {WITH("n1", "'containers':[{'ports':[{'hostPort':80}]}],"),
      WITH("n2", PORT("'containerPort':80"))}},
    {".?..",
     PORT("'hostPort':80"),
     {WITH("n1", "'initContainers':[{'ports':[{'hostPort':80}]}],"),
      WITH("n2", PORT("'hostPort':'x'"))}},
};

static void constraints_follow_kube_scheduler(void **)
{
	for (size_t i = 0; i < N(rows); i++) {
		const char *got =
		    verdicts(peers_of(rows[i].spec, rows[i].others, N(rows[i].others)));

		if (strcmp(got, rows[i].expected) != 0)
			fail_msg("row %zu, %s: %s, not %s", i, rows[i].spec, got, rows[i].expected);
	}
}

static void counts_follow_the_draft(void **)
{
	for (size_t i = 0; i < N(rows); i++) {
		struct shk_peers *peers = peers_of(rows[i].spec, NULL, 0);
		const char *alone = verdicts(peers);
		const struct shk_pod *pods[N(rows[i].others)];
		size_t n = 0;

		for (; n < N(pods) && rows[i].others[n].node; n++) {
			pods[n] = decode(&rows[i].others[n]);
			shk_draft_add_pod(&town.draft, pods[n], pods[n]->node_name, NULL);
		}
		assert_string_equal(verdicts(peers), rows[i].expected);
		for (size_t k = 0; k < n; k++)
			shk_draft_remove_pod(&town.draft, pods[k], pods[k]->node_name);
		assert_string_equal(verdicts(peers), alone);
		assert_int_equal(town.draft.nodes[0]->load.pods, 0);
	}
}

static void spreading_stays_even_over_many_pods(void **)
{
	struct shk_peers *peers = peers_of(SPREAD("x/zone", APP("web")), NULL, 0);

	for (int i = 0; i < 40; i++) {
		const struct shk_pod *pod = decode(&(struct sketch)ON(i % 2 ? "n3" : "n1", WEB));

		shk_draft_add_pod(&town.draft, pod, pod->node_name, NULL);
		assert_string_equal(verdicts(peers), i % 2 ? "...S" : "SS.S");
	}
}

static void oversized_terms_are_in_doubt(void **)
{
	static const struct {
		const char *term;
		int n;
		const char *expected;
	} sizes[] = {
	    {TERM("x/host", APP("db")), 64, "...."},
	    {TERM("x/host", APP("db")), 65, "????"},
	    {TERM("x/host", "'namespaces':['a','b']," APP("db")), 64, "?..."},
	};

	for (size_t i = 0; i < N(sizes); i++) {
		const char *terms = sizes[i].term;

		for (int k = 1; k < sizes[i].n; k++)
			terms = shk_arena_printf(&town.arena, "%s,%s", terms, sizes[i].term);
		const struct sketch other = WITH(
		    "n1", shk_arena_printf(&town.arena, REQUIRES("podAntiAffinity", "%s"), terms));

		assert_string_equal(verdicts(peers_of("", &other, 1)), sizes[i].expected);
	}
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
	const struct CMUnitTest tests[] = {
	    T(constraints_follow_kube_scheduler),
	    T(counts_follow_the_draft),
	    T(spreading_stays_even_over_many_pods),
	    T(oversized_terms_are_in_doubt),
	};
#undef T

	return cmocka_run_group_tests(tests, NULL, NULL);
}
