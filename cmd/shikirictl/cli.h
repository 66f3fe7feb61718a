/* cli.h - what every verb of shikirictl shares: its options, exit statuses, input and output.
 *
 * One process, one verb, one thread. Results are collected in cli->out and written when the verb
 * has ended; messages go to stderr at once. Memory lives in cli->arena until the process ends. */
#ifndef SHIKIRICTL_CLI_H
#define SHIKIRICTL_CLI_H

#include <stddef.h>

#include "shikiri/base/arena.h"
#include "shikiri/base/error.h"
#include "shikiri/base/str.h"
#include "shikiri/wire/value.h"

#define CLI_NAME      "shikirictl"
#define CLI_MAX_INPUT (256u << 20) /* kubectl prints 10 to 20 KiB of JSON per pod */

/* Exit statuses; verbs return one of these. */
enum cli_exit {
	CLI_OK = 0,
	CLI_FAILURE = 1,
	CLI_DIFFERS = 1, /* of diff, whose failure is another */
	CLI_TROUBLE = 2,
	CLI_NOT_FOUND = 3,
	CLI_CONFLICT = 4,
	CLI_FORBIDDEN = 5,
	CLI_UNREACHABLE = 6,
	CLI_TIMEOUT = 7,
	CLI_USAGE = 64,
	CLI_DATA = 65,
	CLI_NO_INPUT = 66,
};

enum cli_format {
	CLI_TABLE = 1,
	CLI_WIDE = 2,
	CLI_JSON = 4,
	CLI_YAML = 8,
	CLI_NAMES = 16,
	CLI_CSV = 32,
	CLI_MARKDOWN = 64,
};

#define CLI_N_FORMATS 7

#define CLI_TABLES     (CLI_TABLE | CLI_WIDE | CLI_NAMES | CLI_CSV | CLI_MARKDOWN)
#define CLI_STRUCTURED (CLI_JSON | CLI_YAML)

/* A form of a verb is what its first word selects, as in "set budget", or a flag, as in "apply
 * --prune". A list of forms has spaces between the forms, and '|' between the spellings of one:
 * "nodes|node pods|pod". NULL lists no form. */
#define CLI_ALL "*"

/* What it means if an option is given with several values. */
enum cli_repeat {
	CLI_ONCE, /* They are refused. */
	CLI_MANY, /* Each one counts. */
	CLI_LAST, /* The last one counts, so that a command line overrides a shell alias. */
};

/* NOLINTNEXTLINE(clang-analyzer-optin.performance.Padding): The tables read best in this order. */
struct cli_option {
	const char *name;  /* without the dashes */
	char letter;       /* 0: none */
	const char *value; /* what it takes, for help; NULL: a switch */
	const char *help;
	const char *forms; /* These take it, and the others refuse it. */
	enum cli_repeat repeat;
};

struct cli;

struct cli_verb {
	const char *name;
	const char *arguments;  /* for help: "tenants|quotas [NAME]" */
	const char *forms;      /* It lists all first words, if options depend on them. */
	const char *summary;    /* one line */
	const char *more;       /* further lines of its help, or NULL */
	const char *more_forms; /* If set, those lines are only about these forms. */
	const char *examples;   /* one command a line, without the program's name */
	const struct cli_option *options;
	size_t n_options;
	/* The forms that are in neither list warn that -n has no effect. */
	const char *uses_namespace;
	const char *refuses_namespace;
	const char *why_no_namespace; /* It completes the refusal. */
	bool runs_kubectl;            /* It uses --context even if the way to shikirid does not. */
	unsigned formats; /* enum cli_format it can print; the lowest bit is the default */
	enum cli_exit (*run)(struct cli *cli);
};

struct cli_door;

struct cli_given {
	const struct cli_option *option;
	const char *value; /* "" for a switch */
	bool is_reported;  /* A warning has said that it had no effect. */
};

struct cli {
	struct shk_arena arena;
	struct shk_buf out; /* results, with style bytes (style.h) */
	const struct cli_verb *verb;
	struct cli_given *given;
	size_t n_given;
	const char **words; /* what is no option, after the verb */
	size_t n_words;
	enum cli_format format;
	bool color;
	bool unicode;
	bool no_headers;
	size_t columns;        /* of the terminal; 100 when there is none */
	bool is_narrow;        /* there is one: tables have to fit */
	const char *told;      /* the server's last complaint */
	struct cli_door *door; /* to the daemon (door.h); NULL before the first call */
	struct shk_value **kept;
	size_t n_kept;
	size_t cap_kept;
};

/* main.c: value lives until the process ends; returns it. NULL is fine. */
const struct shk_value *cli_keep(struct cli *cli, struct shk_value *value);
/* Writes what was collected and frees all; exit, or CLI_FAILURE when stdout doesn't take it. */
enum cli_exit cli_end(struct cli *cli, enum cli_exit exit);

/* --- options.c ------------------------------------------------------------------------------- */

extern const struct cli_option cli_global_options[];
extern const size_t cli_n_global_options;

/* The i-th option of the verb, then the global ones; NULL beyond the end. verb NULL: these alone.
 */
const struct cli_option *cli_option_at(const struct cli_verb *verb, size_t i);
/* The option in word, if its value is to stand in the next one; else NULL. */
const struct cli_option *cli_option_open(const struct cli_verb *verb, const char *word);
/* What -o takes with this verb; room for CLI_N_FORMATS. */
size_t cli_format_names(const struct cli_verb *verb, const char *names[]);
/* The verb's name: the first word that isn't an option or an option's value; NULL when there is
 * none. Unknown options are left for _parse to name. */
const char *cli_find_verb(int argc, char **argv);
/* CLI_OK, or CLI_USAGE with one line on stderr. */
enum cli_exit cli_parse(struct cli *cli, int argc, char **argv);
/* Looks at -o, --color, --no-headers and the terminal. */
enum cli_exit cli_settle_output(struct cli *cli);
const char *cli_value(const struct cli *cli, const char *option); /* the last one given, or NULL */
bool cli_has(const struct cli *cli, const char *option);
/* All values of a repeatable option in order. */
const char **cli_values(struct cli *cli, const char *option, size_t *ret_n);

/* The command as it was typed, but with this value for the option, for the user to paste. */
const char *cli_command_with(struct cli *cli, const char *option, const char *value);

/* The pod that a word names: "ns/name", or a name with -n. false: neither. */
bool cli_find_pod(struct cli *cli, const char *word, const char **ret_namespace,
		  const char **ret_name);

/* --- forms.c --------------------------------------------------------------------------------- */

/* Whether the first word is missing or selects no form, although the verb has several. */
bool cli_lacks_form(const struct cli *cli);
/* Whether the command line is one of these forms. If it lacks a form, it can become any. */
bool cli_may_be(const struct cli *cli, const char *forms);
/* Whether the help and the completion offer the option for the words that were typed. */
bool cli_offers(const struct cli *cli, const struct cli_option *option);
/* Returns text such as "set quota and set subtenants". */
const char *cli_name_forms(struct cli *cli, const char *forms);
/* Refuses what the declarations do not allow. It runs before the verb, so nothing was sent. */
enum cli_exit cli_check_options(struct cli *cli);
/* Warns once that the option had no effect, if it was given. */
void cli_no_effect(const struct cli *cli, const char *option, const char *why);
/* Whether a value of -n can be meant as the command's scope, unlike NULL and shikirid's own. */
bool cli_is_scope(const char *namespace_);
/* The namespace that a list is filtered by, or NULL. */
const char *cli_namespace_filter(const struct cli *cli);

/* --- help.c ---------------------------------------------------------------------------------- */

/* Starts a group of commands in the help. A zeroed one ends the list. */
struct cli_heading {
	const struct cli_verb *first;
	const char *title;
};

void cli_help(struct cli *cli, const struct cli_verb *const *verbs, size_t n_verbs,
	      const struct cli_heading *headings);
/* Prints the help of cli->verb, or of the form that cli->words select. */
void cli_help_verb(struct cli *cli);

/* --- output.c -------------------------------------------------------------------------------- */

/* One line on stderr; the message is the whole line but for the newline. */
void cli_say(const char *fmt, ...) SHK_PRINTF(1, 2);
/* The same after "shikirictl: ", and CLI_USAGE. */
enum cli_exit cli_usage(const char *fmt, ...) SHK_PRINTF(1, 2);
/* "error: <pointer>: <text>", with the exit status that the error's kind has. */
enum cli_exit cli_fail(const struct shk_error *err);
/* Writes what was collected: false when stdout doesn't take it. */
bool cli_flush(struct cli *cli);
/* JSON or YAML as cli->format says. */
void cli_print_value(struct cli *cli, const struct shk_value *value);
/* The same of JSON that we wrote ourselves; takes the text. */
enum cli_exit cli_print_json(struct cli *cli, struct shk_buf *text);
/* Such JSON as a value that is kept until the process ends; takes the text. */
enum cli_exit cli_read_back(struct cli *cli, struct shk_buf *text,
			    const struct shk_value **ret_value);
/* A string as it is, numbers and booleans as text, "" for the rest. */
const char *cli_scalar(struct cli *cli, const struct shk_value *value);
const char *cli_scalar_at(struct cli *cli, const struct shk_value *value, const char *dotted);
/* Text broken into lines of at most width columns, each after indent blanks. The first goes on
 * where the output is. */
void cli_wrap(struct cli *cli, const char *text, size_t indent, size_t width);
/* Columns that text takes: UTF-8, style bytes take none. */
size_t cli_width(const char *text);
/* How many bytes of text fit in so many columns: whole words, unless the first is too long. */
size_t cli_fit(const char *text, size_t width);
/* "nvidia.com/gpu" -> "gpu" */
const char *cli_short_resource(const char *resource);

/* --- input.c --------------------------------------------------------------------------------- */

/* A file, or stdin for "-", of at most CLI_MAX_INPUT bytes, as UTF-8. Says what is wrong. */
enum cli_exit cli_read_file(const char *path, struct shk_buf *ret_text);
/* cli_fail with the name of the file in front. */
enum cli_exit cli_fail_in(const char *path, struct shk_error *err);
/* Whether a text is valid JSON; anything else is sent as YAML. */
bool cli_is_json(const struct shk_buf *text);

#endif
