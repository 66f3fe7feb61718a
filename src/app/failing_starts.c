#include "failing_starts.h"

#include <string.h>

#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/pod_group.h"

#define PATIENCE_S     INT64_C(1800)
#define MOST_SENTENCES 100

/* A pod group, or a pod without one. */
struct holder {
	const struct shk_pod_object *failing; /* the first by name; or NULL */
	size_t n_pods;
	int64_t parts; /* GPU-equivalents */
};

/* After a long init container, the next image may still have to be pulled. */
static bool is_failing(const struct shk_pod *pod, const struct shk_alloc *alloc, int64_t now_s)
{
	int64_t since_s = alloc->started_s;

	if (shk_str_equals(pod->start_failure, "PodInitializing"))
		since_s = shk_max(since_s, pod->finished_s);
	return pod->start_failure && since_s <= now_s - PATIENCE_S;
}

static void add_pod(struct holder *holder, const struct shk_pod_object *pod,
		    const struct shk_alloc *alloc, int64_t now_s)
{
	holder->n_pods++;
	holder->parts =
	    shk_add_saturated(holder->parts, alloc->charge.parts[SHK_UNIT_GPU_EQUIVALENTS]);
	if (!is_failing(&pod->pod, alloc, now_s))
		return;
	if (!holder->failing || strcmp(pod->key, holder->failing->key) < 0)
		holder->failing = pod;
}

static struct holder *find_failing(const struct shk_edition *edition, int64_t now_s,
				   struct shk_arena *arena, size_t *ret_n)
{
	size_t n;
	const struct shk_alloc *const *allocs = shk_edition_holdings(edition, arena, &n);
	struct holder *holders = SHK_NEW_ARRAY(arena, n, struct holder);
	struct shk_map index;

	shk_map_init(&index, arena, n);
	for (size_t i = 0; i < n; i++) {
		const struct shk_pod_object *pod = shk_edition_pod(edition, allocs[i]->uid);

		if (!pod || pod->pod.deleting)
			continue;
		const char *group = shk_pod_gang_key(&edition->view, &pod->pod, arena);

		add_pod(&holders[shk_map_number(&index, group ? group : pod->pod.uid)], pod,
			allocs[i], now_s);
	}
	*ret_n = 0;
	for (size_t i = 0; i < index.n; i++) {
		if (holders[i].failing)
			holders[(*ret_n)++] = holders[i];
	}
	return holders;
}

size_t shk_failing_starts_count(const struct shk_edition *edition, int64_t now_s,
				struct shk_arena *arena)
{
	size_t n;

	(void)find_failing(edition, now_s, arena, &n);
	return n;
}

static int by_size(const void *left, const void *right)
{
	const struct holder *a = left;
	const struct holder *b = right;

	if (a->parts != b->parts)
		return a->parts > b->parts ? -1 : 1;
	return strcmp(a->failing->key, b->failing->key);
}

static const char *describe(const struct holder *holder, struct shk_arena *arena)
{
	const struct shk_pod *pod = &holder->failing->pod;
	char gpus[32];

	return shk_arena_printf(arena, "%s/%s fails to start (%s), and %s %s GPU%s",
				pod->namespace_, pod->name, pod->start_failure,
				holder->n_pods > 1 ? "its group holds" : "holds",
				shk_parts_print(holder->parts, gpus, sizeof gpus),
				holder->parts == SHK_PARTS ? "" : "s");
}

void shk_failing_starts_write(const struct shk_edition *edition, int64_t now_s,
			      struct shk_arena *arena, struct shk_json *json)
{
	size_t n;
	struct holder *holders = find_failing(edition, now_s, arena, &n);

	shk_sort(holders, n, n, sizeof *holders, by_size);
	shk_json_array(json, "failingStarts");
	for (size_t i = 0; i < n && i < MOST_SENTENCES; i++)
		shk_json_string(json, NULL, describe(&holders[i], arena));
	shk_json_array_end(json);
}
