#include "cli.h"

#include <string.h>

#define HELP_WIDTH 100

static void print_option(struct cli *cli, const struct cli_option *option)
{
	const char *flag =
	    shk_arena_printf(&cli->arena, "--%s%s%s", option->name, option->value ? " " : "",
			     option->value ? option->value : "");
	char letter[5] = "    ";

	if (option->letter) {
		letter[0] = '-';
		letter[1] = option->letter;
		letter[2] = ',';
	}
	shk_buf_printf(&cli->out, "  %s%-26s %s%s\n", letter, flag, option->help,
		       option->repeat == CLI_MANY ? " (repeatable)" : "");
}

/* Unless a form was typed, a heading names the forms that take the flags below it. */
static void print_options(struct cli *cli, const char *title, const struct cli_option *options,
			  size_t n)
{
	const char *headed = NULL;

	for (size_t i = 0; i < n; i++) {
		const char *forms = cli_lacks_form(cli) ? options[i].forms : CLI_ALL;

		if (!cli_offers(cli, &options[i]))
			continue;
		if (!shk_str_equals(forms, headed)) {
			bool is_all = shk_str_equals(forms, CLI_ALL);

			shk_buf_printf(&cli->out, "\n%s%s%s:\n", title, is_all ? "" : " of ",
				       is_all ? "" : cli_name_forms(cli, forms));
		}
		headed = forms;
		print_option(cli, &options[i]);
	}
}

/* Prints the lines that begin with the prefix. */
static void print_examples(struct cli *cli, const char *lines, const char *prefix)
{
	const char *title = "\nExamples:\n";

	while (*lines != '\0') {
		size_t len = strcspn(lines, "\n");

		if (shk_str_starts(lines, prefix)) {
			shk_buf_printf(&cli->out, "%s  " CLI_NAME " %.*s\n", title, (int)len,
				       lines);
			title = "";
		}
		lines += len + strspn(lines + len, "\n");
	}
}

void cli_help(struct cli *cli, const struct cli_verb *const *verbs, size_t n_verbs,
	      const struct cli_heading *headings)
{
	shk_buf_puts(&cli->out,
		     CLI_NAME " manages GPU quotas, tenants and trust domains in shikirid.\n\n"
			      "Usage: " CLI_NAME " [flags] COMMAND [arguments]\n");
	for (size_t i = 0; i < n_verbs; i++) {
		if (headings->first == verbs[i])
			shk_buf_printf(&cli->out, "\n%s:\n", (headings++)->title);
		shk_buf_printf(&cli->out, "  %-16s %s\n", verbs[i]->name, verbs[i]->summary);
	}
	shk_buf_puts(&cli->out, "  help             Show help and examples for a command\n");
	print_options(cli, "Flags", cli_global_options, cli_n_global_options);
	shk_buf_puts(
	    &cli->out,
	    "\nResults go to stdout, everything else to stderr. Exit status: 0 ok, 1 failure, "
	    "3 not found,\n4 conflict, 5 not allowed, 6 daemon unreachable, 7 timeout, "
	    "64 usage, 65 bad data, 66 no input.\n"
	    "Also installed as kubectl-shikiri: `kubectl shikiri get nodes`.\n");
	print_examples(cli,
		       "get quotas\n"
		       "explain pod vision-train/sweep-0\n"
		       "dry-run -f job.yaml -n vision-train\n"
		       "help set",
		       "");
}

/* The examples of other forms are left out if they may show flags that this one refuses. */
static const char *example_prefix(struct cli *cli)
{
	for (size_t i = 0; i < cli->verb->n_options; i++) {
		if (!cli_offers(cli, &cli->verb->options[i]))
			return shk_arena_printf(&cli->arena, "%s %s", cli->verb->name,
						cli->words[0]);
	}
	return "";
}

void cli_help_verb(struct cli *cli)
{
	const struct cli_verb *verb = cli->verb;

	shk_buf_printf(&cli->out, "%s: %s\n\nUsage: %s %s %s\n", verb->name, verb->summary,
		       CLI_NAME, verb->name, verb->arguments);
	if (verb->more && (!verb->more_forms || cli_may_be(cli, verb->more_forms))) {
		shk_buf_putc(&cli->out, '\n');
		cli_wrap(cli, verb->more, 0, HELP_WIDTH);
	}
	if (verb->examples)
		print_examples(cli, verb->examples, example_prefix(cli));
	print_options(cli, "Flags", verb->options, verb->n_options);
	print_options(cli, "Global flags", cli_global_options, cli_n_global_options);
}
