#include "difference.h"
#include "objects.h"
#include "verbs.h"

static const struct cli_option options[] = {
    {"filename", 'f', "FILE", "Compare the documents in FILE, or - for stdin", CLI_ALL, CLI_MANY},
    {"recursive", 'R', NULL, "Also read the subdirectories of a directory given with -f", CLI_ALL,
     CLI_ONCE},
    {"prune", 0, NULL, "Also show what apply --prune would delete", CLI_ALL, CLI_ONCE},
};

static void print_update(void *to, const struct cli_difference *difference)
{
	shk_buf_printf(to, "  %s: %s -> %s\n", difference->field, difference->before,
		       difference->after);
}

/* Of a document that comes or goes, one side is empty. */
static void print_field(void *to, const struct cli_difference *difference)
{
	bool is_new = shk_str_equals(difference->before, "-");

	shk_buf_printf(to, "  %s: %s\n", difference->field,
		       is_new ? difference->after : difference->before);
}

static void print_change(struct cli *cli, const struct shk_value *change, const char *operation)
{
	static const char *const parts[] = {"metadata.labels", "spec"};
	const struct shk_value *before = shk_value_get(change, "before");
	const struct shk_value *after = shk_value_get(change, "after");
	bool is_update = shk_str_equals(operation, "updated");

	shk_buf_printf(&cli->out, " %s\n", operation);
	for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++)
		cli_differences(cli, parts[i], shk_value_path(before, parts[i]),
				shk_value_path(after, parts[i]),
				is_update ? print_update : print_field, &cli->out);
}

/* How many documents would change. */
static size_t print_changes(struct cli *cli, const struct shk_value *answer)
{
	const struct shk_value *changes = shk_value_get(answer, "changes");
	size_t n = 0;

	for (size_t i = 0; i < shk_value_size(changes); i++) {
		const struct shk_value *change = shk_value_at(changes, i);
		const char *operation = cli_scalar_at(cli, change, "operation");

		if (shk_str_equals(operation, "unchanged"))
			continue;
		n++;
		if (cli->format & CLI_STRUCTURED)
			continue;
		shk_buf_printf(&cli->out, "%s/%s", cli_scalar_at(cli, change, "kind"),
			       cli_scalar_at(cli, change, "name"));
		if (cli->format == CLI_NAMES)
			shk_buf_putc(&cli->out, '\n');
		else
			print_change(cli, change, operation);
	}
	return n;
}

static enum cli_exit run(struct cli *cli)
{
	const struct shk_value *answer = NULL;
	enum cli_exit exit = cli_apply(cli, true, &answer);

	if (exit != CLI_OK)
		return exit == CLI_FAILURE ? CLI_TROUBLE : exit;
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, answer);
	return print_changes(cli, answer) > 0 ? CLI_DIFFERS : CLI_OK;
}

const struct cli_verb cli_verb_diff = {
    .name = "diff",
    .arguments = "-f FILE|- [--prune]",
    .summary = "Show what apply would change, field by field",
    .more = "Exit status 0 when nothing would change, 1 when something would.",
    .examples = "diff -f tenants.yaml",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .run = run,
};
