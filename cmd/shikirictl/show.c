#include "show.h"

#include <stdlib.h>
#include <string.h>

#include "shikiri/base/clock.h"
#include "shikiri/base/sort.h"
#include "shikiri/base/units.h"
#include "shikiri/core/geometry.h"
#include "shikiri/core/resource.h"
#include "style.h"

#define MAX_KINDS  8
#define CARD_CELLS 7 /* of a card whose slices the table doesn't know */

static const struct {
	const char *code;
	const char *words;
} states[] = {
    {"Ready", "ready"},
    {"NoGpus", ""},
    {"Cordoned", "cordoned"},
    {"NodeTainted", "tainted"},
    {"", "unknown"},
    {"GpuCordoned", "cordoned"},
    {"GpuUnhealthy", "unhealthy"},
    {"MigFailed", "MIG failed"},
    {"MigReconfiguring", "MIG change"},
    {"DriverUpgrading", "driver"},
    {"SharingChanging", "sharing change"},
    {"DevicesGone", "no devices"},
    {"NodeInconsistent", "unclear"},
};

static const char *strip(const char *text, const char *prefix)
{
	return shk_str_starts(text, prefix) ? text + strlen(prefix) : text;
}

const char *cli_show_product(struct cli *cli, const struct shk_value *node)
{
	const char *product = cli_scalar_at(cli, node, "status.product");

	return strip(strip(product, "NVIDIA-"), "GeForce-");
}

bool cli_show_has_pool(const struct shk_value *pool)
{
	return shk_value_int(shk_value_get(pool, "capacity"), 0) > 0 ||
	       shk_value_int(shk_value_get(pool, "used"), 0) > 0;
}

/* Returns NULL unless the node has that problem. */
static const struct shk_value *find_problem(const struct shk_value *node, const char *code)
{
	const struct shk_value *problems = shk_value_path(node, "status.problems");

	for (size_t i = 0; i < shk_value_size(problems); i++) {
		if (shk_str_equals(shk_value_string_at(shk_value_at(problems, i), "code"), code))
			return shk_value_at(problems, i);
	}
	return NULL;
}

struct cli_unusable cli_show_unusable(const struct shk_value *node)
{
	return (struct cli_unusable){
	    .unhealthy =
		shk_value_int(shk_value_get(find_problem(node, "DevicesUnhealthy"), "count"), 0),
	    .unknown =
		shk_value_int(shk_value_get(find_problem(node, "ProfileUnknown"), "count"), 0),
	};
}

bool cli_show_is_mixed(const struct shk_value *pool)
{
	return shk_value_bool(shk_value_get(pool, "mixed"), false) &&
	       (shk_str_starts(shk_value_string_at(pool, "kind"), "shared") ||
		shk_str_starts(shk_value_string_at(pool, "wall"), "shared"));
}

static const char *show_ready(struct cli *cli, const struct shk_value *node)
{
	const struct cli_unusable unusable = cli_show_unusable(node);
	const char *text = "ready";

	if (unusable.unhealthy > 0)
		text = shk_arena_printf(&cli->arena, "ready, %lld unhealthy",
					(long long)unusable.unhealthy);
	else if (find_problem(node, "GpuFault"))
		text = "ready, unhealthy";
	if (find_problem(node, "ForceDeletedPod"))
		text = shk_arena_printf(&cli->arena, "%s, closed by a force deletion", text);
	if (unusable.unknown > 0)
		text = shk_arena_printf(&cli->arena, "%s, %lld of unknown size", text,
					(long long)unusable.unknown);
	if (find_problem(node, "KubeletRejected"))
		text = shk_arena_printf(&cli->arena, "%s, kubelet rejected a pod", text);
	return text;
}

const char *cli_show_state(struct cli *cli, const struct shk_value *node)
{
	const char *state = cli_scalar_at(cli, node, "status.state");

	if (shk_str_equals(state, "Ready"))
		return show_ready(cli, node);
	for (size_t i = 0; i < sizeof states / sizeof states[0]; i++) {
		if (shk_str_equals(state, states[i].code))
			return states[i].words;
	}
	return state;
}

const char *cli_show_state_mark(struct cli *cli, const struct shk_value *node)
{
	const char *state = cli_show_state(cli, node);
	bool ready = shk_str_equals(state, "ready");
	const char *symbol =
	    ready ? (cli->unicode ? "\xe2\x9c\x93" : "+") : (cli->unicode ? "\xe2\x9c\x97" : "!");

	if (state[0] == '\0')
		return "";
	return shk_arena_printf(&cli->arena, "%s%s %s" CLI_PLAIN, ready ? CLI_GOOD : CLI_BAD,
				symbol, state);
}

/* A set of few words, joined in the order in which they came. */
struct words {
	const char *items[MAX_KINDS];
	size_t n;
};

static void add_word(struct words *words, const char *word)
{
	for (size_t i = 0; i < words->n; i++) {
		if (shk_str_equals(words->items[i], word))
			return;
	}
	if (words->n < MAX_KINDS && word[0] != '\0')
		words->items[words->n++] = word;
}

static const char *join(struct cli *cli, const struct words *words)
{
	const char *text = words->n > 0 ? words->items[0] : "";

	for (size_t i = 1; i < words->n; i++)
		text = shk_arena_printf(&cli->arena, "%s+%s", text, words->items[i]);
	return text;
}

const char *cli_show_kinds(struct cli *cli, const struct shk_value *node)
{
	const struct shk_value *pools = shk_value_path(node, "status.pools");
	struct words kinds = {0};

	for (size_t i = 0; i < shk_value_size(pools); i++) {
		const struct shk_value *pool = shk_value_at(pools, i);

		if (cli_show_has_pool(pool))
			add_word(&kinds, cli_scalar_at(cli, pool, "kind"));
	}
	return join(cli, &kinds);
}

static bool is_soft(struct cli *cli, const struct shk_value *pool)
{
	return shk_str_starts(cli_scalar_at(cli, pool, "kind"), "shared");
}

const char *cli_show_owners(struct cli *cli, const struct shk_value *node)
{
	const struct shk_value *pools = shk_value_path(node, "status.pools");
	struct words owners = {0};

	for (size_t i = 0; i < shk_value_size(pools); i++) {
		const struct shk_value *pool = shk_value_at(pools, i);

		if (!is_soft(cli, pool))
			continue;
		if (shk_value_bool(shk_value_get(pool, "mixed"), false))
			add_word(&owners, "mixed");
		add_word(&owners, cli_scalar_at(cli, pool, "owner"));
	}
	return join(cli, &owners);
}

const char *cli_show_pool(struct cli *cli, const struct shk_value *pool)
{
	const char *resource = cli_short_resource(cli_scalar_at(cli, pool, "resource"));
	const char *sharing = cli_scalar_at(cli, pool, "sharing");

	resource = strip(resource, "mig-");
	if (shk_value_bool(shk_value_get(pool, "disguised"), false))
		return shk_arena_printf(&cli->arena, "%s (disguised)", resource);
	if (is_soft(cli, pool) && shk_str_equals(sharing, "mps"))
		return shk_arena_printf(&cli->arena, "%s (mps)", resource);
	return resource;
}

size_t cli_show_cells(struct cli *cli, const struct shk_value *node, const struct shk_value *pool)
{
	const char *wall = cli_scalar_at(cli, pool, "wall");
	const char *kind = wall[0] != '\0' ? wall : cli_scalar_at(cli, pool, "kind");
	struct shk_resource name = shk_resource_parse(cli_scalar_at(cli, pool, "resource"), NULL);
	const struct shk_product_row *product =
	    shk_product_find(cli_scalar_at(cli, node, "status.product"));

	if (shk_str_equals(kind, "card"))
		return product && product->compute > 0 ? (size_t)product->compute : CARD_CELLS;
	if (shk_str_equals(kind, "mig") && name.kind == SHK_RESOURCE_IS_MIG && name.compute > 0)
		return (size_t)name.compute;
	return 1;
}

const char *cli_show_list(struct cli *cli, const struct shk_value *list, const char *separator)
{
	struct shk_buf text = {0};
	const char *copy;

	for (size_t i = 0; i < shk_value_size(list); i++)
		shk_buf_printf(&text, "%s%s", i > 0 ? separator : "",
			       cli_scalar(cli, shk_value_at(list, i)));
	copy = shk_arena_strdup(&cli->arena, text.len > 0 ? text.data : "");
	shk_buf_fini(&text);
	return copy;
}

const char *cli_show_commas(struct cli *cli, const struct shk_value *list)
{
	return cli_show_list(cli, list, ",");
}

const char *cli_show_count(struct cli *cli, const struct shk_value *list)
{
	return shk_arena_printf(&cli->arena, "%zu", shk_value_size(list));
}

const char *cli_show_tenant(struct cli *cli, const struct shk_value *item)
{
	const char *subtenant = cli_scalar_at(cli, item, "subtenant");

	return shk_arena_printf(&cli->arena, "%s%s%s", cli_scalar_at(cli, item, "tenant"),
				*subtenant ? "/" : "", subtenant);
}

const char *cli_show_pod(struct cli *cli, const struct shk_value *pod)
{
	return shk_arena_printf(&cli->arena, "%s/%s", cli_scalar_at(cli, pod, "namespace"),
				cli_scalar_at(cli, pod, "name"));
}

const char *cli_show_resources(struct cli *cli, const struct shk_value *resources)
{
	const char *text = "";
	const char *const *keys;
	size_t n = shk_value_keys(resources, &cli->arena, &keys);

	for (size_t i = 0; i < n; i++)
		text = shk_arena_printf(&cli->arena, "%s%s%s %s", text, i > 0 ? ", " : "",
					cli_scalar(cli, shk_value_get(resources, keys[i])),
					cli_short_resource(keys[i]));
	return text;
}

int cli_show_compare_names(const void *a, const void *b)
{
	const struct shk_value *x = *(const struct shk_value *const *)a;
	const struct shk_value *y = *(const struct shk_value *const *)b;
	int order =
	    strcmp(shk_value_string_at(x, "namespace"), shk_value_string_at(y, "namespace"));

	return order ? order
		     : strcmp(shk_value_string_at(x, "name"), shk_value_string_at(y, "name"));
}

int cli_show_compare_positions(const void *a, const void *b)
{
	const struct shk_value *x = *(const struct shk_value *const *)a;
	const struct shk_value *y = *(const struct shk_value *const *)b;
	int order = shk_compare(shk_value_int(shk_value_get(x, "position"), INT64_MAX),
				shk_value_int(shk_value_get(y, "position"), INT64_MAX));

	return order != 0 ? order : cli_show_compare_names(a, b);
}

const struct shk_value **cli_show_by_name(struct cli *cli, const struct shk_value *list,
					  size_t *ret_n)
{
	const struct shk_value *items = shk_value_get(list, "items");
	size_t n = shk_value_size(items);
	const struct shk_value **sorted =
	    SHK_NEW_ARRAY(&cli->arena, n + 1, const struct shk_value *);

	for (size_t i = 0; i < n; i++)
		sorted[i] = shk_value_at(items, i);
	qsort(sorted, n, sizeof(const struct shk_value *), cli_show_compare_names);
	*ret_n = n;
	return sorted;
}

double cli_show_number(const struct shk_value *value)
{
	const char *text = shk_value_string(value);

	/* Only for the length of a bar: exact amounts are printed as the server wrote them. */
	return text ? strtod(text, NULL) : (double)shk_value_int(value, 0);
}

const char *cli_show_duration(struct cli *cli, int64_t seconds)
{
	long long age = seconds > 0 ? seconds : 0;

	if (age < 60)
		return shk_arena_printf(&cli->arena, "%llds", age);
	if (age < 3600)
		return shk_arena_printf(&cli->arena, "%lldm", age / 60);
	if (age < 86400)
		return shk_arena_printf(&cli->arena, "%lldh%lldm", age / 3600, age % 3600 / 60);
	return shk_arena_printf(&cli->arena, "%lldd%lldh", age / 86400, age % 86400 / 3600);
}

const char *cli_show_age(struct cli *cli, const struct shk_value *since)
{
	const char *text = shk_value_string(since);
	int64_t then = 0;

	if (!text || !shk_time_parse(shk_sv(text), &then))
		return "";
	return cli_show_duration(cli, shk_clock_wall_s() - then);
}
