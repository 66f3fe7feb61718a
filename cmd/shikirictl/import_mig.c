/* import_mig.c - converts a mig-parted file to MigPool documents for the cluster's nodes. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "files.h"
#include "objects.h"
#include "offline.h"
#include "shikiri/advice/mig_config.h"
#include "shikiri/wire/mig_config.h"
#include "verbs.h"

#define LABEL_COUNT   SHK_RESOURCE_GPU ".count"
#define LABEL_PRODUCT SHK_RESOURCE_GPU ".product"

/* Nodes with the same GPUs. */
struct group {
	struct shk_gpu_set gpus;
	const char *count_label;
	const char *name;
	const struct shk_mig_configs *file; /* that its MIG Manager uses, or NULL */
	struct shk_mig_layout layouts[SHK_MIG_LAYOUTS_MAX];
	uint64_t whole_gpus[SHK_MIG_LAYOUTS_MAX];
	size_t n_layouts;
};

struct groups {
	struct group *items;
	size_t n;
	size_t cap;
	struct shk_map names;
};

/* An ID without "PRODUCT=" is for the products that the geometry table has none for. */
static enum cli_exit find_pci_id(struct cli *cli, struct shk_gpu_set *gpus)
{
	size_t n = 0;
	const char **values = cli_values(cli, "device-id", &n);

	gpus->pci_id.device = shk_product_pci_id(gpus->product);
	for (size_t i = 0; i < n; i++) {
		const char *equals = strchr(values[i], '=');
		struct shk_pci_id id;

		if (!shk_pci_id_parse(equals ? equals + 1 : values[i], &id))
			return cli_usage("--device-id: \"%s\" is not a PCI ID as in 0x233010DE",
					 values[i]);
		if (equals ? shk_sv_is((struct shk_sv){values[i], (size_t)(equals - values[i])},
				       gpus->product)
			   : !gpus->pci_id.device || gpus->pci_id.device == id.device)
			gpus->pci_id = id;
	}
	return CLI_OK;
}

static char to_name_char(unsigned char c)
{
	if (!isalnum(c))
		return '-';
	return (char)tolower(c);
}

static const char *name_pool(struct cli *cli, const char *product, long count)
{
	char *name = shk_arena_printf(
	    &cli->arena, "%.58s-x%ld",
	    product + (shk_str_starts(product, "NVIDIA-") ? strlen("NVIDIA-") : 0), count);

	for (char *c = name; *c; c++)
		*c = to_name_char((unsigned char)*c);
	return name;
}

static enum cli_exit add_node(struct cli *cli, const struct shk_value *node, struct groups *groups)
{
	const struct shk_value *labels = shk_value_path(node, "metadata.labels");
	const char *product = cli_scalar(cli, shk_value_get(labels, LABEL_PRODUCT));
	const char *count_label = cli_scalar(cli, shk_value_get(labels, LABEL_COUNT));
	const char *capable = cli_scalar(cli, shk_value_get(labels, "nvidia.com/mig.capable"));
	bool is_mixed = strcmp(shk_value_string_at(node, "status.strategy"), "mixed") == 0;
	long count = strtol(count_label, NULL, 10);
	const char *name = name_pool(cli, product, count);

	if (!*product || strstr(product, "-MIG-") || shk_str_ends(product, "-SHARED") ||
	    count < 1 || count > SHK_MIG_GPUS_MAX)
		return CLI_OK;
	if (!(*capable ? strcmp(capable, "true") == 0 : is_mixed || shk_product_find(product)) ||
	    !shk_map_add(&groups->names, name, 0))
		return CLI_OK;
	if (!is_mixed)
		cli_say("warning: %s: node %s changes its layout only under the MIG strategy mixed",
			name, shk_value_string_at(node, "metadata.name"));
	if (!shk_product_find(product))
		cli_say(
		    "warning: %s: the layouts are not checked, because the geometry table lacks %s",
		    name, product);
	groups->items = shk_arena_grow(&cli->arena, groups->items, groups->n, &groups->cap,
				       sizeof *groups->items);
	groups->items[groups->n] = (struct group){.gpus = {.product = product, .count = (int)count},
						  .count_label = count_label,
						  .name = name};
	return find_pci_id(cli, &groups->items[groups->n++].gpus);
}

static enum cli_exit add_layout(struct group *group, const char *name,
				const struct shk_mig_yield *yield)
{
	if (group->n_layouts == SHK_MIG_LAYOUTS_MAX) {
		/* Every model's layouts seem to fit an unknown one. */
		bool is_error = shk_product_find(group->gpus.product) != NULL;

		cli_say("%s %s: more than %d layouts; select some with --layout",
			is_error ? "error:" : "warning: skipping", group->name,
			SHK_MIG_LAYOUTS_MAX);
		group->file = NULL;
		group->n_layouts = 0;
		return is_error ? CLI_DATA : CLI_OK;
	}
	for (size_t i = 0; i < group->n_layouts; i++) {
		if (group->whole_gpus[i] != yield->whole_gpus &&
		    __builtin_popcountll(group->whole_gpus[i]) ==
			__builtin_popcountll(yield->whole_gpus))
			cli_say("warning: %s: %s and %s enable MIG on different GPUs, which "
				"allowModeChange cannot detect",
				group->name, group->layouts[i].name, name);
	}
	group->whole_gpus[group->n_layouts] = yield->whole_gpus;
	group->layouts[group->n_layouts++] = (struct shk_mig_layout){name, yield->resources};
	return CLI_OK;
}

/* NVIDIA's file has all-PROFILE layouts for every GPU model, mostly without a filter. Another model
 * can have a profile of that name, with fewer instances. */
static bool may_be_for_other_models(const struct shk_mig_configs *file, const char *name)
{
	return !file->node && shk_str_starts(name, "all-") &&
	       isdigit((unsigned char)name[strlen("all-")]);
}

static enum cli_exit report_misfit(const struct group *group, const char *name,
				   const struct shk_mig_yield *yield, bool fits_any,
				   bool is_required)
{
	bool is_foreign = may_be_for_other_models(group->file, name);
	bool is_impossible = yield->fit == SHK_MIG_NO_PROFILE || yield->fit == SHK_MIG_TOO_LARGE;
	bool is_error = is_required
			    ? !fits_any || yield->fit == SHK_MIG_NEEDS_PCI_ID
			    : !fits_any && is_impossible && !is_foreign && !group->file->node;

	if (!is_required &&
	    (yield->fit == SHK_MIG_UNUSED || (is_foreign && yield->fit == SHK_MIG_NO_PROFILE)))
		return CLI_OK;
	cli_say("%s layout %s on %s: %s", is_error ? "error:" : "warning: skipping", name,
		group->gpus.product, yield->why);
	return is_error ? CLI_DATA : CLI_OK;
}

/* One file serves a mixed fleet, so a layout is an error only if it fits no group. */
static enum cli_exit add_config(struct cli *cli, const struct shk_mig_configs *file,
				const struct shk_mig_config *config, const struct groups *groups,
				bool is_required)
{
	struct shk_mig_yield *yields = SHK_NEW_ARRAY(&cli->arena, groups->n, struct shk_mig_yield);
	enum cli_exit exit = CLI_OK;
	bool fits_any = false;

	for (size_t i = 0; exit == CLI_OK && i < groups->n; i++) {
		if (groups->items[i].file != file)
			continue;
		yields[i] = shk_mig_config_evaluate(config, &groups->items[i].gpus, &cli->arena);
		if (yields[i].fit != SHK_MIG_FITS)
			continue;
		fits_any = true;
		exit = add_layout(&groups->items[i], config->name, &yields[i]);
	}
	for (size_t i = 0; exit == CLI_OK && i < groups->n; i++) {
		if (groups->items[i].file == file && yields[i].fit != SHK_MIG_FITS)
			exit = report_misfit(&groups->items[i], config->name, &yields[i], fits_any,
					     is_required);
	}
	return exit;
}

static bool is_among(const char *name, const char **names, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (strcmp(names[i], name) == 0)
			return true;
	}
	return false;
}

static enum cli_exit add_configs(struct cli *cli, const struct shk_mig_configs *file,
				 const struct groups *groups)
{
	size_t n = 0;
	const char **names = cli_values(cli, "layout", &n);
	enum cli_exit exit = CLI_OK;

	for (size_t i = 0; exit == CLI_OK && i < file->n; i++) {
		if (n == 0 || is_among(file->items[i].name, names, n))
			exit =
			    add_config(cli, file, &file->items[i], groups, n > 0 || file->n == 1);
	}
	if (exit != CLI_OK && n == 0 && file->n > 1)
		cli_say("note: --layout NAME imports only that layout, and can be repeated");
	return exit;
}

static enum cli_exit check_selection(struct cli *cli, const struct shk_mig_files *files)
{
	size_t n = 0;
	const char **names = cli_values(cli, "layout", &n);

	for (size_t i = 0; i < n; i++) {
		size_t k = 0;

		while (k < files->n && !bsearch(&names[i], files->items[k].items, files->items[k].n,
						sizeof(struct shk_mig_config), shk_str_compare))
			k++;
		if (k == files->n)
			return cli_usage("--layout: the file has no layout \"%s\"", names[i]);
	}
	return CLI_OK;
}

/* A generated file describes one GPU model; the same names mean other slices elsewhere. */
static void assign_node_file(const struct shk_mig_configs *file, const char *product,
			     const struct groups *groups)
{
	for (struct group *group = groups->items; group < groups->items + groups->n; group++) {
		if (strcmp(group->gpus.product, product) != 0)
			continue;
		if (!group->file || !group->file->node)
			group->file = file;
		else if (strcmp(group->file->text, file->text) != 0)
			cli_say(
			    "warning: %s: nodes %s and %s have different layouts; using the first",
			    group->name, group->file->node, file->node);
	}
}

static void assign_general_file(const struct shk_mig_configs *file, const struct groups *groups)
{
	const char *product = NULL;
	bool is_mixed = false;

	for (struct group *group = groups->items; group < groups->items + groups->n; group++) {
		if (group->file)
			continue;
		group->file = file;
		is_mixed = is_mixed || (product && strcmp(product, group->gpus.product) != 0);
		product = group->gpus.product;
	}
	if (is_mixed && strstr(file->text, "Auto-generated MIG configuration"))
		cli_say(
		    "warning: MIG Manager generated this file for one GPU model; pass its whole "
		    "ConfigMap, which names the node");
}

static void assign_files(struct cli *cli, const struct shk_mig_files *files,
			 const struct shk_value *nodes, const struct groups *groups)
{
	struct shk_map by_name;
	uint32_t at = 0;

	shk_map_init(&by_name, &cli->arena, 0);
	for (size_t i = 0; i < shk_value_size(nodes); i++)
		(void)shk_map_add(&by_name,
				  shk_value_string_at(shk_value_at(nodes, i), "metadata.name"),
				  (uint32_t)i);
	for (const struct shk_mig_configs *file = files->items; file < files->items + files->n;
	     file++) {
		if (!file->node)
			assign_general_file(file, groups);
		else if (shk_map_find(&by_name, file->node, &at))
			assign_node_file(
			    file, shk_value_string_at(shk_value_at(nodes, at), "status.product"),
			    groups);
		else
			cli_say("warning: skipping the ConfigMap of %s, which is not a GPU node of "
				"the cluster",
				file->node);
	}
	for (size_t i = 0; i < groups->n; i++) {
		if (!groups->items[i].file)
			cli_say("warning: skipping %s: pass the ConfigMap of one of its nodes",
				groups->items[i].name);
	}
}

static void put_pool(const struct group *group, struct shk_json *json)
{
	const struct shk_requirement labels[] = {
	    {LABEL_COUNT, SHK_SELECTOR_IN, &group->count_label, 1},
	    {LABEL_PRODUCT, SHK_SELECTOR_IN, &group->gpus.product, 1},
	};
	const struct shk_mig_pool pool = {
	    .name = group->name,
	    .node_selector = {labels, 2},
	    .layouts = group->layouts,
	    .n_layouts = group->n_layouts,
	    .min_dwell_ms = SHK_MIG_MIN_DWELL_MS,
	    .drain_timeout_ms = SHK_MIG_DRAIN_TIMEOUT_MS,
	    .apply_timeout_ms = SHK_MIG_APPLY_TIMEOUT_MS,
	};

	shk_document_encode(&(struct shk_document){.kind = SHK_DOCUMENT_MIG_POOL,
						   .name = pool.name,
						   .mig_pool = pool},
			    json);
}

static enum cli_exit print_pools(struct cli *cli, const struct groups *groups)
{
	const struct shk_value *list = NULL;
	struct shk_buf text = {0};
	struct shk_json json;
	enum cli_exit exit;

	cli_list_open(&json, &text);
	for (size_t i = 0; i < groups->n; i++) {
		if (groups->items[i].n_layouts > 0)
			put_pool(&groups->items[i], &json);
	}
	exit = cli_list_close(cli, &json, &list);
	if (exit != CLI_OK)
		return exit;
	if (shk_value_size(shk_value_get(list, "items")) == 0) {
		cli_say("error: %s", groups->n > 0
					 ? "no layout in the file applies to the cluster's GPUs"
					 : "no node has GPU Feature Discovery's labels for "
					   "unshared, MIG-capable GPUs under the mixed strategy");
		return CLI_DATA;
	}
	cli_print_documents(cli, list);
	return CLI_OK;
}

static enum cli_exit read_files(struct cli *cli, struct shk_mig_files *files)
{
	struct cli_files inputs = {0};
	struct shk_error err = {0};
	enum cli_exit exit = cli_read_files(cli, &inputs);

	for (size_t i = 0; exit == CLI_OK && i < inputs.n; i++) {
		struct shk_mig_files own = {0};

		if (shk_mig_configs_decode(inputs.items[i].text, &cli->arena, &own, &err))
			return cli_fail_in(inputs.items[i].name, &err);
		if (own.has_general && files->has_general)
			return cli_usage("import mig-config takes one file, as MIG Manager does, "
					 "and the ConfigMaps of nodes");
		for (size_t k = 0; k < own.n; k++)
			shk_mig_files_add(files, &own.items[k], &cli->arena);
	}
	return exit == CLI_OK ? check_selection(cli, files) : exit;
}

enum cli_exit cli_import_mig_config(struct cli *cli)
{
	const struct shk_value *nodes = NULL;
	struct shk_mig_files files = {0};
	struct groups groups = {0};
	enum cli_exit exit = read_files(cli, &files);

	shk_map_init(&groups.names, &cli->arena, 0);
	if (exit == CLI_OK)
		exit = cli_read_nodes(cli, &nodes, NULL);
	for (size_t i = 0; exit == CLI_OK && i < shk_value_size(nodes); i++)
		exit = add_node(cli, shk_value_at(nodes, i), &groups);
	if (exit == CLI_OK && groups.n > 0)
		assign_files(cli, &files, nodes, &groups);
	for (size_t i = 0; exit == CLI_OK && i < files.n; i++)
		exit = add_configs(cli, &files.items[i], &groups);
	return exit == CLI_OK ? print_pools(cli, &groups) : exit;
}
