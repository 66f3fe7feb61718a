#include <string.h>

#include "client.h"
#include "offline.h"
#include "style.h"
#include "table.h"
#include "verbs.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

static const struct cli_option options[] = {
    {"policy", 0, "FILE", "Replay with this policy instead of the original one", CLI_ALL, CLI_ONCE},
};

static enum cli_exit ask(struct cli *cli, const char *decision, const struct shk_value **ret_answer)
{
	struct shk_buf body = {0};
	const struct cli_call call = {
	    .method = "POST",
	    .path = shk_arena_printf(&cli->arena, CLI_API "/decisions/%s:replay",
				     cli_escape(cli, decision)),
	    .content_type = "application/json",
	    .body = &body,
	};
	enum cli_exit exit = CLI_OK;

	if (cli_has(cli, "policy"))
		exit = cli_read_policy_text(cli, &body);
	if (exit == CLI_OK)
		exit = cli_request_value(cli, &call, ret_answer);
	shk_buf_fini(&body);
	return exit;
}

/* --- the answer ------------------------------------------------------------------------------ */

static const struct cli_column answer_columns[] = {{.title = "NODE"}, {.title = "ANSWER"}};

static void add_row(struct cli *cli, struct cli_table *table, const char *node, const char *answer)
{
	const char *cells[] = {node, answer};

	cli_table_row(cli, table, node, cells);
}

static void add_refused(struct cli *cli, struct cli_table *table, const struct shk_value *refused)
{
	const char *const *nodes;
	size_t n = shk_value_keys(refused, &cli->arena, &nodes);

	for (size_t i = 0; i < n; i++)
		add_row(cli, table, nodes[i], cli_scalar(cli, shk_value_get(refused, nodes[i])));
}

static void print_answer(struct cli *cli, const struct shk_value *answer)
{
	const struct shk_value *passed = shk_value_get(answer, "NodeNames");
	struct cli_table table = {
	    .kind = "node", .columns = answer_columns, .n_columns = N(answer_columns)};

	for (size_t i = 0; i < shk_value_size(passed); i++)
		add_row(cli, &table, cli_scalar(cli, shk_value_at(passed, i)), "passes");
	add_refused(cli, &table, shk_value_get(answer, "FailedNodes"));
	add_refused(cli, &table, shk_value_get(answer, "FailedAndUnresolvableNodes"));
	cli_table_print(cli, &table);
}

/* --- what another policy changes ------------------------------------------------------------- */

static const char *said(struct cli *cli, const struct shk_value *value)
{
	const char *code = cli_scalar(cli, value);

	return *code ? code : "passes";
}

static const struct cli_column change_columns[] = {
    {.title = "NODE", .path = "node"},
    {.title = "BEFORE", .path = "before", .show = said},
    {.title = "AFTER", .path = "after", .show = said},
};

static void print_best(struct cli *cli, const struct shk_value *best)
{
	const char *before = cli_scalar_at(cli, best, "before");
	const char *after = cli_scalar_at(cli, best, "after");

	if (strcmp(before, after) == 0)
		shk_buf_printf(&cli->out, "best node: %s, as before\n", *after ? after : "none");
	else
		shk_buf_printf(&cli->out, "best node: %s instead of %s\n", *after ? after : "none",
			       *before ? before : "none");
}

static void print_difference(struct cli *cli, const struct shk_value *answer)
{
	const struct shk_value *changes = shk_value_get(answer, "changes");
	struct cli_table table = {
	    .kind = "node", .columns = change_columns, .n_columns = N(change_columns)};

	for (size_t i = 0; i < shk_value_size(changes); i++)
		cli_table_add(cli, &table, shk_value_at(changes, i));
	if (cli->format & (CLI_TABLE | CLI_WIDE))
		print_best(cli, shk_value_get(answer, "best"));
	if (table.n_rows > 0 || !(cli->format & (CLI_TABLE | CLI_WIDE)))
		cli_table_print(cli, &table);
	else
		shk_buf_puts(&cli->out, "every node gets the same verdict\n");
}

static enum cli_exit run(struct cli *cli)
{
	const struct shk_value *answer = NULL;
	enum cli_exit exit;

	if (cli->n_words != 1)
		return cli_usage("replay takes one decision; `%s get decisions` lists them",
				 CLI_NAME);
	exit = ask(cli, cli->words[0], &answer);
	if (exit != CLI_OK)
		return exit;
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, answer);
	else if (cli_has(cli, "policy"))
		print_difference(cli, answer);
	else
		print_answer(cli, answer);
	return CLI_OK;
}

const struct cli_verb cli_verb_replay = {
    .name = "replay",
    .arguments = "DECISION [--policy FILE]",
    .summary = "Replay a scheduling decision, optionally with another policy",
    .more = "`get decisions` lists the decisions that can be replayed.",
    .examples = "replay $DECISION_ID --policy strict.yaml",
    .options = options,
    .n_options = N(options),
    .formats = CLI_TABLES | CLI_STRUCTURED,
    .run = run,
};
