#include <string.h>

#include "shikiri/core/reason.h"
#include "shikiri/wire/json.h"

#include "reasons.h"
#include "style.h"
#include "table.h"
#include "verbs.h"

static const char *class_word(enum shk_reason_class class_)
{
	return class_ == SHK_RESOLVABLE ? "Resolvable" : "Unresolvable";
}

/* NULL: not of a node, but what a bind or an explanation says. */
static const struct shk_reason_row *row_of(const struct cli_reason *reason)
{
	enum shk_reason row = shk_reason_find(reason->code);

	return row == SHK_UNDECIDED ? NULL : shk_reason_row(row);
}

static const struct cli_reason *find_reason(const char *code)
{
	for (const struct cli_reason *reason = cli_reasons; reason->code; reason++) {
		if (shk_str_equals(reason->code, code))
			return reason;
	}
	return NULL;
}

static enum cli_exit unknown_code(const char *code)
{
	const char *codes[SHK_REASON_COUNT];
	size_t n = 0;

	for (const struct cli_reason *reason = cli_reasons; row_of(reason); reason++)
		codes[n++] = reason->code;

	/* cppcheck-suppress uninitvar ; Only the first n are read. */
	const char *nearest = shk_str_nearest(code, codes, n);

	if (nearest)
		cli_say("error: no reason code \"%s\"; did you mean %s?", code, nearest);
	else
		cli_say("error: no reason code \"%s\"; `%s explain reason` lists them", code,
			CLI_NAME);
	return CLI_NOT_FOUND;
}

static void add_reason(struct shk_json *json, const struct cli_reason *reason)
{
	const struct shk_reason_row *row = row_of(reason);

	shk_json_object(json, NULL);
	shk_json_string(json, "code", reason->code);
	if (row) {
		shk_json_string(json, "class", class_word(row->class_));
		shk_json_string(json, "verdict", shk_outcome_name(row->outcome));
		shk_json_string(json, "sentence", row->sentence);
	}
	shk_json_string(json, "meaning", reason->meaning);
	shk_json_string(json, "example", reason->example);
	shk_json_string(json, "help", reason->help);
	shk_json_string(json, "isNot", reason->is_not);
	shk_json_object_end(json);
}

/* only NULL: all of them as {"items":[...]}. */
static enum cli_exit print_structured(struct cli *cli, const struct cli_reason *only)
{
	struct shk_buf text = {0};
	struct shk_json json = {0};

	shk_json_begin(&json, &text);
	if (only) {
		add_reason(&json, only);
		return cli_print_json(cli, &text);
	}
	shk_json_object(&json, NULL);
	shk_json_array(&json, "items");
	for (const struct cli_reason *reason = cli_reasons; reason->code; reason++)
		add_reason(&json, reason);
	shk_json_array_end(&json);
	shk_json_object_end(&json);
	return cli_print_json(cli, &text);
}

static const char *first_sentence(struct cli *cli, const char *text)
{
	const char *end = strstr(text, ". ");

	return end ? shk_arena_strndup(&cli->arena, text, (size_t)(end - text)) : text;
}

static const char *message_of(struct cli *cli, const struct shk_reason_row *row)
{
	const char *subject =
	    row == shk_reason_row(SHK_REASON_NO_PRICE) ? " <GPU model>" : " <resource or unit>";

	return shk_arena_printf(&cli->arena, "%s%s", row->sentence,
				row->has_subject ? subject : "");
}

/* only NULL: all of them. */
static enum cli_exit list_reasons(struct cli *cli, const struct cli_reason *only)
{
	static const struct cli_column columns[] = {
	    {.title = "CODE"},
	    {.title = "CLASS", .wide = true},
	    {.title = "VERDICT"},
	    {.title = "SENTENCE", .prose = true},
	};
	struct cli_table table = {.kind = "reason", .columns = columns, .n_columns = 4};

	if (cli->format & CLI_STRUCTURED)
		return print_structured(cli, only);
	for (const struct cli_reason *reason = cli_reasons; reason->code; reason++) {
		const struct shk_reason_row *row = row_of(reason);
		const char *cells[] = {reason->code, row ? class_word(row->class_) : "",
				       row ? shk_outcome_name(row->outcome) : "",
				       row ? message_of(cli, row)
					   : first_sentence(cli, reason->meaning)};

		if (!only || only == reason)
			cli_table_row(cli, &table, reason->code, cells);
	}
	cli_table_print(cli, &table);
	return CLI_OK;
}

static void narrate_part(struct cli *cli, const char *title, const char *text)
{
	shk_buf_printf(&cli->out, "\n" CLI_BOLD "%s" CLI_PLAIN "\n", title);
	cli_wrap(cli, text, 2, cli->columns);
}

/* A code may have several messages, each with its own class. */
static void narrate_messages(struct cli *cli, const char *code)
{
	for (int i = SHK_UNDECIDED + 1; i < SHK_FITS; i++) {
		const struct shk_reason_row *row = shk_reason_row((enum shk_reason)i);

		if (strcmp(row->code, code) != 0)
			continue;
		narrate_part(
		    cli, "Scheduler message",
		    shk_arena_printf(&cli->arena, "%s: %s", row->code, message_of(cli, row)));
		cli_wrap(
		    cli,
		    row->class_ == SHK_RESOLVABLE
			? "Preempting lower-priority pods could make the pod fit (FailedNodes)."
			: "Preemption would not help (FailedAndUnresolvableNodes).",
		    2, cli->columns);
	}
}

static void narrate(struct cli *cli, const struct cli_reason *reason)
{
	const struct shk_reason_row *row = row_of(reason);

	shk_buf_printf(&cli->out, CLI_BOLD "%s" CLI_PLAIN "\n", reason->code);
	cli_wrap(cli, reason->meaning, 2, cli->columns);
	narrate_part(cli, "Example", reason->example);
	narrate_part(cli, "What helps", reason->help);
	if (*reason->is_not)
		narrate_part(cli, "What it isn't", reason->is_not);
	if (!row)
		return;
	narrate_messages(cli, reason->code);
	shk_buf_printf(&cli->out, "  Dry-run verdict: %s.\n", shk_outcome_name(row->outcome));
}

static enum cli_exit run(struct cli *cli)
{
	if (cli->n_words > 0 && shk_str_equals(cli->words[0], "pod"))
		return cli_explain_pod(cli);
	if (cli->n_words == 0 || !shk_str_equals(cli->words[0], "reason"))
		return cli_usage(
		    "expected `%s explain pod NAMESPACE/NAME` or `%s explain reason CODE`",
		    CLI_NAME, CLI_NAME);
	if (cli->n_words > 2)
		return cli_usage("explain reason takes one code, not \"%s\" too", cli->words[2]);
	if (cli->n_words == 1)
		return list_reasons(cli, NULL);

	const struct cli_reason *reason = find_reason(cli->words[1]);

	if (!reason)
		return unknown_code(cli->words[1]);
	if (cli->format != CLI_TABLE)
		return list_reasons(cli, reason);
	narrate(cli, reason);
	return CLI_OK;
}

const struct cli_verb cli_verb_explain = {
    .name = "explain",
    .forms = "pod reason",
    .arguments = "pod NAMESPACE/NAME | reason [CODE]",
    .summary = "Explain why a pod is Pending and what would help, or what a reason code means",
    .more = "`explain reason` works offline. Without a code, it lists all codes in the order they "
	    "are checked.",
    .examples = "explain pod vision-train/sweep-0\n"
		"explain reason QuotaCeiling",
    .formats = CLI_TABLES | CLI_STRUCTURED,
    .uses_namespace = "pod",
    .run = run,
};
