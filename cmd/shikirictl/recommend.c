/* recommend.c - recommends MIG layout changes, a preset or a sharing mode. */
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "door.h"
#include "offline.h"
#include "preset_bands.h"
#include "shikiri/advice/sharing.h"
#include "shikiri/core/document_check.h"
#include "verbs.h"

#define MAX_NAMES 5 /* pods in one line */
static const struct cli_option options[] = {
    {"snapshot", 0, "FILE", "Run offline against this cluster snapshot", "layout preset", CLI_MANY},
    {"apply", 0, "FILE", "With --snapshot: load tenants and MigPools", "layout preset", CLI_MANY},
    {"policy", 0, "FILE", "With --snapshot: use this policy", "layout preset", CLI_ONCE},
    {"workload", 0, "TYPE", "One of inference, training and notebook", "sharing", CLI_ONCE},
    {"model", 0, "MODEL", "The GPU, as in H100 or A100-40GB", "sharing", CLI_ONCE},
    {"memory", 0, "GIB", "The GPU memory that one pod needs", "sharing", CLI_ONCE},
    {"gpu-memory", 0, "GIB", "The memory of an unknown GPU model", "sharing", CLI_ONCE},
    {"untrusted", 0, NULL, "Other pods on the GPU are not trusted", "sharing", CLI_ONCE},
    {"slo", 0, NULL, "The workload has a latency objective", "sharing", CLI_ONCE},
    {"mig-strategy", 0, "NAME", "The cluster's MIG strategy, mixed or single", "sharing", CLI_ONCE},
};

static void print_pods(struct cli *cli, const char *title, const struct shk_value *pods)
{
	size_t n = shk_value_size(pods);

	for (size_t i = 0; i < n && i < MAX_NAMES; i++)
		shk_buf_printf(&cli->out, "%s%s", i > 0 ? ", " : title,
			       cli_scalar(cli, shk_value_at(pods, i)));
	if (n > MAX_NAMES)
		shk_buf_printf(&cli->out, " and %zu more", n - MAX_NAMES);
	if (n > 0)
		shk_buf_putc(&cli->out, '\n');
}

static void print_change(struct cli *cli, const struct shk_value *change)
{
	const struct shk_value *blockers = shk_value_get(change, "blockedBy");
	const char *from = cli_scalar_at(cli, change, "from");

	shk_buf_printf(&cli->out, "%s: %s -> %s (%s)\n", cli_scalar_at(cli, change, "node"),
		       *from ? from : "no layout label", cli_scalar_at(cli, change, "to"),
		       cli_scalar_at(cli, change, "state"));
	print_pods(cli, "  Serves: ", shk_value_get(change, "pods"));
	print_pods(cli, "  Blocked by: ", blockers);
	if (shk_value_get(change, "message"))
		shk_buf_printf(&cli->out, "  Cause: %s\n", cli_scalar_at(cli, change, "message"));
	if (shk_value_get(change, "command"))
		shk_buf_printf(&cli->out, "  %s:\n    %s\n",
			       shk_value_size(blockers) > 0
				   ? "Only after those pods have finished, run"
				   : "Run",
			       cli_scalar_at(cli, change, "command"));
}

static enum cli_exit recommend_layout(struct cli *cli)
{
	const struct shk_value *list = NULL;
	enum cli_exit exit = cli_has(cli, "snapshot")
				 ? cli_offline_repartitions(cli, &list)
				 : cli_get(cli, CLI_API "/repartitions", &list);
	const struct shk_value *items = shk_value_get(list, "items");

	if (exit != CLI_OK)
		return exit;
	if (cli->format & CLI_STRUCTURED) {
		cli_print_value(cli, list);
		return CLI_OK;
	}
	if (shk_value_size(items) == 0)
		shk_buf_puts(
		    &cli->out,
		    "No layout change is planned. A change needs:\n"
		    "  - a Pending pod that another layout would admit, within its quota\n"
		    "  - no manual change under way that already serves the pod\n"
		    "  - a healthy node in exactly one MigPool, with the MIG strategy mixed\n"
		    "  - no Pending pod of equal or higher priority that needs the node\n"
		    "  - allowModeChange, to turn MIG on or off for a GPU\n"
		    "  - minDwell since the node's last change\n"
		    "  - --repartition (chart value repartition) other than off\n");
	else
		cli_note_context(cli);
	for (size_t i = 0; i < shk_value_size(items); i++)
		print_change(cli, shk_value_at(items, i));
	return CLI_OK;
}

static double number_at(struct cli *cli, const struct shk_value *value, const char *path)
{
	return strtod(cli_scalar_at(cli, value, path), NULL);
}

static bool lends(struct cli *cli, const struct shk_value *quota)
{
	const struct shk_value *spec = shk_value_get(quota, "spec");
	const char *const *units;
	size_t n = shk_value_keys(spec, &cli->arena, &units);

	for (size_t i = 0; i < n; i++) {
		if (number_at(cli, shk_value_get(spec, units[i]), "lendable") > 0)
			return true;
	}
	return false;
}

/* offline NULL: of shikirid's tenants. If they cannot be read, that is printed, and none lends. */
static bool has_lender(struct cli *cli, const struct shk_view *offline)
{
	const struct shk_value *list = NULL;
	bool is_found = false;

	for (size_t i = 0; offline && i < offline->tenancy->documents->n_tenants; i++)
		is_found |= shk_tenant_lends(&offline->tenancy->documents->tenants[i]);
	if (offline || cli_get_list(cli, CLI_API "/quotas", &list) != CLI_OK)
		return is_found;
	list = shk_value_get(list, "items");
	for (size_t i = 0; i < shk_value_size(list) && !is_found; i++)
		is_found = lends(cli, shk_value_at(list, i));
	return is_found;
}

/* Takes the JSON text. */
static enum cli_exit print_values(struct cli *cli, struct shk_buf *text)
{
	const struct shk_value *values = NULL;
	enum cli_exit exit = cli_read_back(cli, text, &values);

	if (exit == CLI_OK && shk_value_get(values, "documents")) {
		shk_buf_puts(&cli->out,
			     "\n# Chart values, with bands that fit this cluster.\n"
			     "# If your values have documents already, add these to that list:\n");
		shk_value_print_yaml(values, &cli->out);
	}
	return exit;
}

static enum cli_exit print_preset(struct cli *cli, const struct shk_view *offline, int64_t gpus,
				  int64_t mig_gpus)
{
	const struct shk_preset *preset = shk_preset_recommend(gpus);
	bool must_allow_borrowing = !preset->allows_borrowing && has_lender(cli, offline);
	struct shk_buf text = {0};
	struct shk_json json;

	if (mig_gpus == 0 && strstr(preset->setup, "MIG"))
		cli_say(
		    "warning: no GPU is known to support MIG; use the small preset's time-slicing "
		    "configuration");
	if (must_allow_borrowing)
		cli_say(
		    "warning: tenants lend GPUs, but this preset's PriorityBands forbid borrowing; "
		    "replace them with the printed documents, which allow it");
	shk_json_begin(&json, &text);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "preset", preset->name);
	if (cli->format & CLI_STRUCTURED) {
		shk_json_string(&json, "setup", preset->setup);
		shk_json_int(&json, "gpus", gpus);
		shk_json_int(&json, "migCapableGpus", mig_gpus);
	}
	cli_put_preset_bands(cli, offline, preset, must_allow_borrowing, &json);
	shk_json_object_end(&json);
	if (cli->format & CLI_STRUCTURED)
		return cli_print_json(cli, &text);
	shk_buf_printf(&cli->out,
		       "GPUs: %lld, MIG-capable: %lld\nPreset: %s (%s)\nChart value: "
		       "preset=%s\nFiles: policies/presets/%s\n",
		       (long long)gpus, (long long)mig_gpus, preset->name, preset->setup,
		       preset->name, preset->name);
	return print_values(cli, &text);
}

static enum cli_exit recommend_preset(struct cli *cli)
{
	const struct shk_value *nodes = NULL;
	const struct shk_view *offline = NULL;
	enum cli_exit exit = cli_read_nodes(cli, &nodes, &offline);
	int64_t gpus = 0;
	int64_t mig_gpus = 0;

	for (size_t i = 0; i < shk_value_size(nodes); i++) {
		const struct shk_value *node = shk_value_at(nodes, i);
		int64_t count = shk_value_int(shk_value_path(node, "status.gpus"), 0);

		gpus += count;
		if (shk_product_find(shk_value_string_at(node, "status.product")))
			mig_gpus += count;
	}
	if (exit != CLI_OK)
		return exit;
	return print_preset(cli, offline, gpus, mig_gpus);
}

static enum cli_exit run(struct cli *cli)
{
	const char *what = cli->n_words == 1 ? cli->words[0] : "";
	bool is_sharing = strcmp(what, "sharing") == 0;

	if (!is_sharing && strcmp(what, "layout") != 0 && strcmp(what, "preset") != 0)
		return cli_usage("expected `%s recommend layout|preset|sharing`", CLI_NAME);
	if (!cli_has(cli, "snapshot") && (cli_has(cli, "apply") || cli_has(cli, "policy")))
		return cli_usage("--apply and --policy need --snapshot");
	if (is_sharing)
		return cli_recommend_sharing(cli);
	return strcmp(what, "layout") == 0 ? recommend_layout(cli) : recommend_preset(cli);
}

const struct cli_verb cli_verb_recommend = {
    .name = "recommend",
    .forms = "layout preset sharing",
    .arguments = "layout|preset | sharing --workload TYPE --model MODEL",
    .summary = "Recommend MIG layout changes, a preset or a GPU sharing mode",
    .more = "Changes nothing. layout and preset read the cluster from shikirid or --snapshot.",
    .examples = "recommend layout\n"
		"recommend preset --snapshot cluster.json\n"
		"recommend sharing --workload inference --model H100 --memory 16 --slo",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_TABLE | CLI_STRUCTURED,
    .run = run,
};
