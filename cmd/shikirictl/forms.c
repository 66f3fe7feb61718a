/* forms.c - holds a command line to the declarations of its options. */
#include "cli.h"

#include <string.h>
#include <strings.h>

/* kubectl users add this namespace to every command that concerns shikiri. */
#define OWN_NAMESPACE "shikiri-system"

static bool is_form(const struct cli *cli, const char *forms)
{
	const char *word = cli->n_words > 0 ? cli->words[0] : "";

	if (shk_str_equals(forms, CLI_ALL))
		return true;
	if (forms && shk_str_starts(forms, "--"))
		return cli_has(cli, forms + 2);
	while (forms && *forms) {
		size_t len = strcspn(forms, " |");

		if (strlen(word) == len && strncasecmp(word, forms, len) == 0)
			return true;
		forms += len + strspn(forms + len, " |");
	}
	return false;
}

bool cli_lacks_form(const struct cli *cli)
{
	return cli->verb && cli->verb->forms && !is_form(cli, cli->verb->forms);
}

bool cli_may_be(const struct cli *cli, const char *forms)
{
	return is_form(cli, forms) || (forms && cli_lacks_form(cli));
}

bool cli_offers(const struct cli *cli, const struct cli_option *option)
{
	bool is_namespace = cli->verb && shk_str_equals(option->name, "namespace");

	return cli_may_be(cli, is_namespace ? cli->verb->uses_namespace : option->forms);
}

const char *cli_name_forms(struct cli *cli, const char *forms)
{
	const char *text = "";

	while (*forms) {
		const char *next = forms + strcspn(forms, " ");
		const char *separator = *next ? ", " : " and ";

		text = shk_arena_printf(&cli->arena, "%s%s%s %.*s", text, *text ? separator : "",
					cli->verb->name, (int)strcspn(forms, " |"), forms);
		forms = next + strspn(next, " ");
	}
	return text;
}

bool cli_is_scope(const char *namespace_)
{
	return namespace_ && !shk_str_equals(namespace_, OWN_NAMESPACE);
}

void cli_no_effect(const struct cli *cli, const char *option, const char *why)
{
	for (size_t i = cli->n_given; i > 0; i--) {
		struct cli_given *given = &cli->given[i - 1];

		if (!shk_str_equals(given->option->name, option))
			continue;
		if (!given->is_reported &&
		    (!shk_str_equals(option, "namespace") || cli_is_scope(given->value)))
			cli_say("warning: --%s %s had no effect, because %s", option, given->value,
				why);
		given->is_reported = true;
		return;
	}
}

const char *cli_namespace_filter(const struct cli *cli)
{
	if (!cli_has(cli, "all-namespaces"))
		return cli_value(cli, "namespace");
	cli_no_effect(cli, "namespace", "--all-namespaces overrides it");
	return NULL;
}

static enum cli_exit check_given(struct cli *cli, const struct cli_given *given)
{
	const struct cli_option *option = given->option;

	if (!cli_may_be(cli, option->forms))
		return cli_usage("--%s applies only to %s", option->name,
				 cli_name_forms(cli, option->forms));
	if (option->repeat != CLI_ONCE ||
	    shk_str_equals(given->value, cli_value(cli, option->name)))
		return CLI_OK;
	return cli_usage("--%s takes one value, but has both \"%s\" and \"%s\"", option->name,
			 given->value, cli_value(cli, option->name));
}

enum cli_exit cli_check_options(struct cli *cli)
{
	const struct cli_verb *verb = cli->verb;

	if (cli->n_words > 0 && cli_lacks_form(cli))
		return CLI_OK; /* The verb refuses the word, and may suggest another. */
	for (size_t i = 0; i < cli->n_given; i++) {
		enum cli_exit exit = check_given(cli, &cli->given[i]);

		if (exit != CLI_OK)
			return exit;
	}
	if (cli_is_scope(cli_value(cli, "namespace")) && is_form(cli, verb->refuses_namespace))
		return cli_usage("remove -n (--namespace): %s", verb->why_no_namespace);
	if (!is_form(cli, verb->uses_namespace))
		cli_no_effect(cli, "namespace", "this command is not limited to a namespace");
	return CLI_OK;
}
