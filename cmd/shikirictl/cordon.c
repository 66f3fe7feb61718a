#include "objects.h"
#include "verbs.h"

static const struct cli_option options[] = {CLI_REASON};

static enum cli_exit change(struct cli *cli, const char *action, const char *done,
			    const char *why_unchanged)
{
	if (cli->n_words != 1)
		return cli_usage("%s takes one node", cli->verb->name);
	return cli_change(cli,
			  &(struct cli_change){
			      .method = "POST",
			      .path = shk_arena_printf(&cli->arena, "nodes/%s:%s",
						       cli_escape(cli, cli->words[0]), action),
			      .object = shk_arena_printf(&cli->arena, "node/%s", cli->words[0]),
			      .done = done,
			      .why_unchanged = why_unchanged,
			  });
}

static enum cli_exit run_cordon(struct cli *cli)
{
	return change(cli, "cordon-gpu", "cordoned: no new GPU pods", "it is cordoned already");
}

static enum cli_exit run_uncordon(struct cli *cli)
{
	return change(cli, "uncordon-gpu", "uncordoned",
		      "shikiri has not cordoned it, and only kubectl lifts a cordon of Kubernetes");
}

const struct cli_verb cli_verb_cordon = {
    .name = "cordon",
    .arguments = "NODE",
    .summary = "Stop scheduling new GPU pods on a node; running pods are not affected",
    .more = "Only GPU pods are blocked. Use `kubectl cordon` to block all pods.",
    .examples = "cordon gpu-01 --reason 'replacing a GPU'",
    .options = options,
    .n_options = 1,
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .run = run_cordon,
};

const struct cli_verb cli_verb_uncordon = {
    .name = "uncordon",
    .arguments = "NODE",
    .summary = "Resume scheduling GPU pods on a node",
    .examples = "uncordon gpu-01",
    .options = options,
    .n_options = 1,
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .run = run_uncordon,
};
