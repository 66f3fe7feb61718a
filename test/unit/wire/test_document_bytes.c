/* The ledger stores hashes of encoded documents, so these bytes must never change. */
#include "wire.h"

#include "shikiri/wire/documents.h"

#define SELECTOR "'nodeSelector':{'matchLabels':{'a':'b'}}"
#define LAYOUT   "'layouts':{'whole':{'nvidia.com/gpu':8}}"
#define GRANT                                                                                      \
	"'reason':'demo','tenant':'vision','unit':'gpuEquivalents','until':'2026-12-24T18:00:00Z'"

/* Members of spec, with ' for ". */
static const struct {
	const char *kind;
	const char *encoded;
	const char *given; /* another spelling; or NULL */
} specs[] = {
    {"TrustDomain", "", NULL},
    {"TrustDomain", "'isolation':'card'", NULL},

    {"Tenant", "", "'suspended':false,'namespaces':[],'admins':{'users':[]},'quota':{}"},
    {"Tenant", "'displayName':'','maxPriority':0,'trustDomain':'x'", NULL},
    {"Tenant",
     "'admins':{'groups':['b','a'],'users':['c']},"
     "'budget':{'cost':'12000','gpuHours':'0.5','period':'week'},'displayName':'Vision',"
     "'isolation':'node','maxPriority':-5,'members':{'users':['d']},"
     "'namespaceSelector':{'matchExpressions':[{'key':'a','operator':'Exists'},"
     "{'key':'b','operator':'In','values':['1','2']},{'key':'c','operator':'DoesNotExist'},"
     "{'key':'d','operator':'NotIn','values':['1']}],'matchLabels':{'team':'v'}},"
     "'namespaces':['b','a'],'podIsolation':'card',"
     "'quota':{'computeSlices':{'ceiling':'0'},"
     "'gpuEquivalents':{'ceiling':'20','guaranteed':'12','lendable':'6'},"
     "'gpuEquivalents/H100':{'guaranteed':'0.25'},'nvidia.com/gpu':{'ceiling':'unlimited'}},"
     "'suspended':true,'trustDomain':'research'",
     NULL},
    {"Tenant",
     "'budget':{'gpuHours':'0','period':'month'},'quota':{'memoryGiB':{'guaranteed':'4'}}",
     "'quota':{'memoryGiB':{'guaranteed':4,'ceiling':4,'lendable':0}},"
     "'budget':{'period':'month','gpuHours':0}"},

    {"PriorityBand", "",
     "'minPriority':-2147483648,'maxPriority':2147483647,'mayBorrow':true,'reclaimable':true,"
     "'minRuntime':'0s','maxRuntime':'0s','maxIdle':'0s'"},
    {"PriorityBand", "'maxPriority':0,'minPriority':0,'preempts':[]", NULL},
    {"PriorityBand",
     "'maxIdle':'1h','maxPriority':9,'maxRuntime':'1h30m','mayBorrow':false,'minPriority':-9,"
     "'minRuntime':'30s','preempts':['b','a'],'reclaimable':false",
     NULL},

    {"NodeFacts", SELECTOR, "'override':false," SELECTOR},
    {"NodeFacts", "'migProfile':''," SELECTOR ",'replicas':1,'sharing':'none'", NULL},
    {"NodeFacts", "'migProfile':'1g.10gb'," SELECTOR ",'sharing':'mps'", NULL},
    {"NodeFacts",
     "'cards':8,'computeSlices':7,'memoryGiB':80,'memorySlices':8,"
     "'migProfiles':{'1g.10gb':7,'3g.40gb':2}," SELECTOR
     ",'override':true,'product':'X-1','replicas':4,'sharing':'time-slicing'",
     NULL},

    {"Grant", "'ceiling':'0'," GRANT, NULL},
    {"Grant", "'guaranteed':'0'," GRANT, NULL},
    {"Grant", "'guaranteed':'4'," GRANT, GRANT ",'ceiling':4,'guaranteed':4"},
    {"Grant", "'ceiling':'6.5','guaranteed':'4'," GRANT, NULL},

    {"NodePool", SELECTOR, NULL},
    {"NodePool", SELECTOR ",'tenants':['a','b']", "'tenants':['b','a']," SELECTOR},

    {"MigPool", "'allowModeChange':false," LAYOUT ",'minDwell':'30m'," SELECTOR,
     SELECTOR "," LAYOUT ",'applyTimeout':'15m','drainTimeout':'30m'"},
    {"MigPool",
     "'allowModeChange':true,'applyTimeout':'1s','drainTimeout':'0s',"
     "'layouts':{'a':{'nvidia.com/gpu':1,'nvidia.com/mig-1g.10gb':7},'b':{'nvidia.com/gpu':2}},"
     "'minDwell':'0s'," SELECTOR,
     NULL},
};

static const char *document_text(const char *kind, const char *spec, struct shk_arena *arena)
{
	char *text =
	    shk_arena_printf(arena,
			     "{'apiVersion':'shikiri.dev/v1','kind':'%s',"
			     "'metadata':{'labels':{'a':'1','b':''},'name':'x'},'spec':{%s}}",
			     kind, spec);

	for (char *quote = strchr(text, '\''); quote; quote = strchr(quote, '\''))
		*quote = '"';
	return text;
}

static const struct shk_document *decode(const char *text, struct shk_arena *arena)
{
	const struct shk_document *documents = NULL;
	struct shk_error err;
	size_t n;

	expect_ok(shk_documents_decode(shk_sv(text), arena, &documents, &n, &err), &err, text);
	return documents;
}

static void every_kind_keeps_its_bytes(void **)
{
	bool is_pinned[SHK_DOCUMENT_KIND_COUNT] = {false};
	struct shk_arena arena = {0};

	for (size_t i = 0; i < N(specs); i++) {
		const char *encoded = document_text(specs[i].kind, specs[i].encoded, &arena);
		const struct shk_document *document = decode(encoded, &arena);

		assert_string_equal(document->canonical, encoded);
		is_pinned[document->kind] = true;
		if (!specs[i].given)
			continue;
		document = decode(document_text(specs[i].kind, specs[i].given, &arena), &arena);
		assert_string_equal(document->canonical, encoded);
	}
	for (int kind = 1; kind < SHK_DOCUMENT_KIND_COUNT; kind++)
		assert_true(is_pinned[kind]);
	shk_arena_fini(&arena);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(every_kind_keeps_its_bytes)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
