/* recommend_sharing.c - prints a workload's sharing mode, with the configuration that it needs. */
#include <stdlib.h>
#include <string.h>

#include "shikiri/advice/sharing.h"
#include "shikiri/core/mig_pool.h"
#include "shikiri/core/resource.h"
#include "shikiri/wire/json.h"
#include "verbs.h"

#define MAX_GIB 100000

/* Leaves gib alone if the option is absent. */
static enum cli_exit read_gib(const struct cli *cli, const char *option, double *gib)
{
	const char *text = cli_value(cli, option);
	char *unit = NULL;

	if (!text)
		return CLI_OK;
	*gib = strtod(text, &unit);
	if (*gib > 0 && *gib <= MAX_GIB && (shk_str_starts("GiB", unit) || strcmp(unit, "GB") == 0))
		return CLI_OK;
	return cli_usage("--%s: \"%s\" is not a number of GiB above 0 and up to %d", option, text,
			 MAX_GIB);
}

static enum cli_exit read_model(const struct cli *cli, struct shk_gpu_model *model)
{
	double gib = 0;

	model->name = cli_value(cli, "model");
	if (!model->name)
		return cli_usage("--model is required, as in --model H100");
	if (read_gib(cli, "gpu-memory", &gib) != CLI_OK)
		return CLI_USAGE;
	if (shk_gpu_model_find(model->name, model))
		return gib > 0 && (int)gib != model->gib
			   ? cli_usage("--gpu-memory: %s has %d GiB; name the variant in --model",
				       model->name, model->gib)
			   : CLI_OK;
	*model = shk_gpu_model_guess(model->name, (int)gib);
	if (model->gib == 0)
		return cli_usage(
		    "--model: unknown GPU \"%s\"; add --gpu-memory GIB for a model without MIG",
		    model->name);
	return CLI_OK;
}

static bool is_single(const struct cli *cli)
{
	return shk_str_equals(cli_value(cli, "mig-strategy"), "single");
}

/* Under the strategy single, nvidia.com/gpu is a slice on some nodes and a GPU on others. The key
 * is NULL if the pod needs no selector. */
static struct shk_pair node_selector(struct cli *cli, const struct shk_gpu_model *model,
				     const struct shk_sharing_advice *advice)
{
	if (!is_single(cli) || strcmp(advice->resource, SHK_RESOURCE_GPU) != 0)
		return (struct shk_pair){0};
	if (!model->geometry)
		return (struct shk_pair){"nvidia.com/mig.capable", "false"};
	return (struct shk_pair){SHK_LABEL_MIG_CONFIG,
				 shk_arena_printf(&cli->arena, "all-%s",
						  advice->profile ? advice->profile : "disabled")};
}

static const char mps_warning[] =
    "# Warning: MPS stops the device plugin if the cluster's mig.strategy is mixed,\n"
    "# even on a GPU without MIG. For such a cluster, pass --mig-strategy mixed.\n";

static const char *operator_values(struct cli *cli, const struct shk_sharing_advice *advice)
{
	bool is_mps = strcmp(advice->mode, "mps") == 0;

	if (advice->profile)
		return shk_arena_printf(
		    &cli->arena,
		    "# kubectl label node NODE nvidia.com/mig.config=all-%s --overwrite\n"
		    "mig:\n"
		    "  strategy: %s\n",
		    advice->profile,
		    is_single(cli) ? "single" : "mixed # for single, pass --mig-strategy single");
	if (advice->per_gpu == 1)
		return "# The defaults offer whole GPUs.\n";
	return shk_arena_printf(
	    &cli->arena,
	    "%s"
	    "# kubectl label node NODE nvidia.com/device-plugin.config=%s --overwrite\n"
	    "# dcgm-exporter needs NVIDIA_RESOURCE_NAMES=nvidia.com/gpu.shared to name these "
	    "pods.\n"
	    "devicePlugin:\n"
	    "  config:\n"
	    "    create: true\n"
	    "    name: device-plugin-config\n"
	    "    default: unshared\n"
	    "    data:\n"
	    "      unshared: |\n"
	    "        version: v1\n"
	    "      %s: |\n"
	    "        version: v1\n"
	    "        sharing:\n"
	    "          %s:\n"
	    "            renameByDefault: true\n"
	    "            resources:\n"
	    "            - name: nvidia.com/gpu\n"
	    "              replicas: %d\n",
	    is_mps && !is_single(cli) ? mps_warning : "", advice->mode, advice->mode,
	    is_mps ? "mps" : "timeSlicing", advice->per_gpu);
}

static enum cli_exit print(struct cli *cli, const struct shk_gpu_model *model,
			   const struct shk_sharing_advice *advice)
{
	const struct shk_pair selector = node_selector(cli, model, advice);
	struct shk_buf text = {0};
	struct shk_json json;

	if (!(cli->format & CLI_STRUCTURED)) {
		shk_buf_printf(&cli->out, "Mode: %s on %s\n", advice->mode, model->name);
		cli_wrap(cli, advice->why, 0, cli->columns);
		if (selector.key)
			shk_buf_printf(&cli->out,
				       "\n# In the pod's spec:\nnodeSelector:\n  %s: \"%s\"\n",
				       selector.key, selector.value);
		shk_buf_printf(
		    &cli->out,
		    "\n# In the pod's container:\nresources:\n  limits:\n    %s: %d\n\n# GPU "
		    "Operator values. They apply to all nodes, so merge them with your own.\n"
		    "# Another default or MIG strategy changes what the other nodes offer.\n"
		    "# Change only nodes without GPU pods.\n%s",
		    advice->resource, advice->count, operator_values(cli, advice));
		return CLI_OK;
	}
	shk_json_begin(&json, &text);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "mode", advice->mode);
	shk_json_string(&json, "model", model->name);
	shk_json_string(&json, "resource", advice->resource);
	shk_json_int(&json, "count", advice->count);
	if (selector.key) {
		shk_json_object(&json, "nodeSelector");
		shk_json_string(&json, selector.key, selector.value);
		shk_json_object_end(&json);
	}
	shk_json_int(&json, "perGpu", advice->per_gpu);
	shk_json_string(&json, "why", advice->why);
	shk_json_string(&json, "operatorValues", operator_values(cli, advice));
	shk_json_object_end(&json);
	return cli_print_json(cli, &text);
}

enum cli_exit cli_recommend_sharing(struct cli *cli)
{
	const char *kind = cli_value(cli, "workload");
	struct shk_workload_traits workload = {
	    .is_training = shk_str_equals(kind, "training"),
	    .is_untrusted = cli_has(cli, "untrusted"),
	    .has_slo = cli_has(cli, "slo"),
	    .is_single_strategy = is_single(cli),
	    .is_mixed_strategy = shk_str_equals(cli_value(cli, "mig-strategy"), "mixed"),
	};
	struct shk_gpu_model model = {0};
	struct shk_sharing_advice advice;

	if (!workload.is_training && !shk_str_equals(kind, "inference") &&
	    !shk_str_equals(kind, "notebook"))
		return cli_usage("--workload must be inference, training or notebook");
	if (cli_has(cli, "mig-strategy") && !is_single(cli) && !workload.is_mixed_strategy)
		return cli_usage("--mig-strategy must be mixed or single");
	if (read_model(cli, &model) != CLI_OK ||
	    read_gib(cli, "memory", &workload.memory_gib) != CLI_OK)
		return CLI_USAGE;
	advice = shk_sharing_recommend(&workload, &model, &cli->arena);
	return print(cli, &model, &advice);
}
