/* work.c - what an object of the cluster costs, from the API server's list to the request that is
 * decided: counted in steps and not in time, as the code under test is compiled to call us at each
 * of its branches.
 *
 * A tenant writes pods as long as the API server takes them. Each shape is tried at a megabyte and
 * at the length where what grows faster than it would still go through; then every file of the
 * corpus. */
#include "fuzz.h"

#include <stdio.h>

#include "kinds.h"
#include "shikiri/core/request.h"

#define MOST_PER_BYTE 60
#define MOST_AT_LEAST 10000 /* for an object of any length */

void __sanitizer_cov_trace_pc(void);

static size_t steps;

void __sanitizer_cov_trace_pc(void)
{
	steps++;
}

static enum shk_status take(void *context, const struct shk_sifted *item, struct shk_error *err)
{
	const enum shk_kube_kind *kind = context;
	struct shk_policy policy;
	const struct shk_view view = {.policy = &policy};
	struct shk_facts facts = {.n = 0};
	struct intake_object object;
	struct shk_claim claim;

	shk_policy_default(&policy);
	if (intake_object(*kind, SHK_FACT_PUT, item, &facts, &object, err) == INTAKE_GOOD &&
	    *kind == SHK_KUBE_PODS)
		shk_claim_build(&view, &facts.items[0].pod, &facts.arena, &claim);
	shk_arena_fini(&facts.arena);
	return SHK_OK;
}

static void check(const char *name, enum shk_kube_kind kind, struct shk_sv text)
{
	struct shk_list_reader *reader = shk_list_reader_new(intake_shape(kind), take, &kind);
	struct shk_buf list = {0};
	struct shk_error err;

	shk_buf_puts(&list, "{\"items\":[");
	shk_buf_add(&list, text.data, text.len);
	shk_buf_puts(&list, "]");
	steps = 0;

	enum shk_status status =
	    shk_list_reader_feed(reader, (struct shk_sv){list.data, list.len}, &err);

	(void)printf("%-22s%9zu bytes%7.1f steps a byte%s\n", name, text.len,
		     (double)steps / (double)(text.len + 1), status ? ", refused" : "");
	(void)fflush(stdout);
	expect(steps <= MOST_AT_LEAST + MOST_PER_BYTE * text.len);
	shk_list_reader_free(reader);
	shk_buf_fini(&list);
}

/* --- long ones ------------------------------------------------------------------------------- */

#define POD(spec) "{\"metadata\":{\"name\":\"p\",\"namespace\":\"n\",\"uid\":\"u\"},\"spec\":{" spec
#define CONTAINER(inside) POD("\"containers\":[{\"name\":\"c\"," inside)
#define GPU_POD(inside)   CONTAINER("\"resources\":{\"limits\":{\"nvidia.com/gpu\":1}}}]," inside)
#define TERMS                                                                                      \
	"\"affinity\":{\"nodeAffinity\":{\"requiredDuringSchedulingIgnoredDuringExecution\":{"     \
	"\"nodeSelectorTerms\":["

/* The unit is repeated with its number in the place of each '#'. */
static const struct {
	const char *name;
	enum shk_kube_kind kind;
	const char *before, *unit, *behind;
} shapes[] = {
    {"arguments", SHK_KUBE_PODS, CONTAINER("\"args\":[\"\""), ",\"\"", "]}]}}"},
    {"escapes", SHK_KUBE_PODS, CONTAINER("\"args\":[\""), "\\u003c", "\"]}]}}"},
    {"backslashes", SHK_KUBE_PODS, CONTAINER("\"args\":[\""), "\\\\", "\"]}]}}"},
    {"brackets", SHK_KUBE_PODS, POD("\"affinity\":"), "[{\"a\":", ""},
    {"scheduler's name", SHK_KUBE_PODS, POD("\"schedulerName\":\""), "\\u003c", "\"}}"},
    {"annotations", SHK_KUBE_PODS, "{\"metadata\":{\"annotations\":{\"a\":\"\"", ",\"a/#\":\"\"",
     "}}}"},
    {"labels", SHK_KUBE_PODS, "{\"metadata\":{\"labels\":{\"a\":\"\"", ",\"a/#\":\"\"", "}}}"},
    {"a GPU pod's labels", SHK_KUBE_PODS,
     "{\"spec\":{\"containers\":[{\"resources\":{\"limits\":{\"nvidia.com/gpu\":1}}}]},"
     "\"metadata\":{\"name\":\"p\",\"namespace\":\"n\",\"uid\":\"u\",\"labels\":{\"a\":\"\"",
     ",\"a/#\":\"\"", "}}}"},
    {"node selectors", SHK_KUBE_PODS, GPU_POD("\"nodeSelector\":{\"a\":\"\""), ",\"a/#\":\"\"",
     "}}}"},
    {"affinity terms", SHK_KUBE_PODS, GPU_POD(TERMS "{}"), ",{}", "]}}}}}"},
    {"affinity values", SHK_KUBE_PODS,
     GPU_POD(TERMS "{\"matchExpressions\":[{\"key\":\"a\",\"operator\":\"In\",\"values\":[\"\""),
     ",\"\"", "]}]}]}}}}}"},
    {"tolerations", SHK_KUBE_PODS, GPU_POD("\"tolerations\":[{}"), ",{\"operator\":\"Exists\"}",
     "]}}"},
    {"unknown members", SHK_KUBE_PODS, POD("\"x\":0"), ",\"x#\":0", "}}"},
    {"containers", SHK_KUBE_PODS, CONTAINER("\"image\":\"a\"}"), ",{\"name\":\"c#\"}", "]}}"},
    {"containers with GPUs", SHK_KUBE_PODS, CONTAINER("\"image\":\"a\"}"),
     ",{\"name\":\"c#\",\"resources\":{\"limits\":{\"nvidia.com/gpu\":1}}}", "]}}"},
    {"resources", SHK_KUBE_PODS, CONTAINER("\"resources\":{\"limits\":{\"a\":1"), ",\"a/#\":1",
     "}}}]}}"},
    {"GPUs by many names", SHK_KUBE_PODS, CONTAINER("\"resources\":{\"limits\":{\"a\":1"),
     ",\"nvidia.com/mig-1g.#gb\":1", "}}}]}}"},
    {"volumes", SHK_KUBE_PODS, POD("\"volumes\":[{}"), ",{\"name\":\"#\"}", "]}}"},
    {"volume claims", SHK_KUBE_PODS, POD("\"volumes\":[{}"),
     ",{\"name\":\"#\",\"persistentVolumeClaim\":{\"claimName\":\"c#\"}}", "]}}"},
    {"container sizes", SHK_KUBE_PODS,
     POD("\"nodeName\":\"n\"},\"status\":{\"containerStatuses\":[{}"),
     ",{\"name\":\"#\",\"resources\":{}}", "]}}"},
    {"a volume's zones", SHK_KUBE_VOLUMES,
     "{\"metadata\":{\"name\":\"v\",\"labels\":{\"topology.kubernetes.io/zone\":\"a", "__#",
     "\"}}}"},
    {"a claim's modes", SHK_KUBE_VOLUME_CLAIMS,
     "{\"metadata\":{\"name\":\"c\",\"namespace\":\"n\"},\"spec\":{\"accessModes\":[\"\"", ",\"#\"",
     "]}}"},
    {"claims", SHK_KUBE_PODS, POD("\"resourceClaims\":[{}"), ",{\"name\":\"#\"}", "]}}"},
    {"digits", SHK_KUBE_PODS, POD("\"priority\":1"), "0", "}}"},
    {"images", SHK_KUBE_NODES, "{\"metadata\":{\"name\":\"n\"},\"status\":{\"images\":[0",
     ",{\"a\":[]}", "]}}"},
    {"a node's labels", SHK_KUBE_NODES, "{\"metadata\":{\"name\":\"n\",\"labels\":{\"a\":\"\"",
     ",\"a/#\":\"x\"", "}}}"},
    {"taints", SHK_KUBE_NODES, "{\"metadata\":{\"name\":\"n\"},\"spec\":{\"taints\":[{}",
     ",{\"key\":\"#\"}", "]}}"},
    {"a namespace's labels", SHK_KUBE_NAMESPACES,
     "{\"metadata\":{\"name\":\"n\",\"labels\":{\"a\":\"\"", ",\"a/#\":\"x\"", "}}}"},
    {"a class's words", SHK_KUBE_PRIORITY_CLASSES,
     "{\"metadata\":{\"name\":\"n\"},\"description\":\"", "x", "\"}"},
    {"a budget's labels", SHK_KUBE_BUDGETS,
     "{\"metadata\":{\"name\":\"b\",\"namespace\":\"n\"},\"spec\":{\"selector\":{\"matchLabels\":{"
     "\"a\":\"\"",
     ",\"a/#\":\"\"", "}}}}"},
    {"a budget's values", SHK_KUBE_BUDGETS,
     "{\"metadata\":{\"name\":\"b\",\"namespace\":\"n\"},\"spec\":{\"selector\":{"
     "\"matchExpressions\":[{\"key\":\"a\",\"operator\":\"In\",\"values\":[\"\"",
     ",\"#\"", "]}]}}}"},
    {"a class's selectors", SHK_KUBE_DEVICE_CLASSES,
     "{\"metadata\":{\"name\":\"c\"},\"spec\":{\"selectors\":[{}",
     ",{\"cel\":{\"expression\":\"device.attributes['g'].type == 'gpu\"}}", "]}}"},
    {"a class's terms", SHK_KUBE_DEVICE_CLASSES,
     "{\"metadata\":{\"name\":\"c\"},\"spec\":{\"selectors\":[{\"cel\":{\"expression\":\"a",
     " && device.attributes['g'].type == 'gpu", "\"}}]}}"},
    {"devices", SHK_KUBE_SLICES, "{\"metadata\":{\"name\":\"s\"},\"spec\":{\"devices\":[{}",
     ",{\"name\":\"#\",\"capacity\":{\"memorySlice1\":{}}}", "]}}"},
    {"device requests", SHK_KUBE_CLAIMS,
     "{\"metadata\":{\"name\":\"c\",\"namespace\":\"n\"},\"spec\":{\"devices\":{\"requests\":[{}",
     ",{\"name\":\"#\",\"exactly\":{\"deviceClassName\":\"a\"}}", "]}}}"},
};

static void add_unit(struct shk_buf *out, const char *unit, size_t number)
{
	for (; *unit; unit++) {
		if (*unit == '#')
			shk_buf_printf(out, "%zu", number);
		else
			shk_buf_putc(out, *unit);
	}
}

static void check_shape(size_t i, size_t bytes)
{
	struct shk_buf text = {0};

	shk_buf_puts(&text, shapes[i].before);
	for (size_t n = 0; text.len < bytes; n++)
		add_unit(&text, shapes[i].unit, n);
	shk_buf_puts(&text, shapes[i].behind);
	check(shapes[i].name, shapes[i].kind, (struct shk_sv){text.data, text.len});
	shk_buf_fini(&text);
}

/* The first byte is the kind, as in fuzz_intake.c. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static size_t n_shapes;

	for (; n_shapes < sizeof shapes / sizeof shapes[0]; n_shapes++) {
		check_shape(n_shapes, (size_t)1 << 20);
		check_shape(n_shapes, (size_t)25 << 10);
	}
	if (size > 0)
		check("", kind_of(data[0]), input(data + 1, size - 1));
	return 0;
}
