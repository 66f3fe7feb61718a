/* complete.c - what may follow on a command line, out of the tables that make the help. The names
 * of objects come from the daemon, if it answers at once.
 *
 * The answer is what cobra's programs give, so that kubectl takes it too: a choice a line, with a
 * tab and its description, then ":4", or ":0" where names of files may stand. */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "objects.h"
#include "reasons.h"
#include "verbs.h"

#define PATIENCE_S 2

struct completion {
	struct cli *cli;
	const char *typed; /* of the word in question */
	struct shk_buf choices;
	bool files;
};

/* --- choices --------------------------------------------------------------------------------- */

/* What has a meaning to a shell isn't offered: the choice is put on the command line as it is. */
static bool is_plain(const char *word)
{
	return word[0] != '\0' &&
	       word[strspn(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
				 "0123456789-._/@+,")] == '\0';
}

static void offer(struct completion *c, const char *word, const char *help)
{
	if (shk_str_starts(word, c->typed) && is_plain(word))
		shk_buf_printf(&c->choices, "%s%s%s\n", word, help ? "\t" : "", help ? help : "");
}

static void offer_parts(struct completion *c, const char *words, size_t len)
{
	for (size_t at = 0; at < len; at++) {
		size_t word = strcspn(words + at, "|");

		if (word > len - at)
			word = len - at;
		offer(c, shk_arena_strndup(&c->cli->arena, words + at, word), NULL);
		at += word;
	}
}

/* The items of a list that the daemon has. of: where their names begin, or NULL. */
static void offer_objects(struct completion *c, const char *path, const char *of, const char *field)
{
	const struct shk_value *list = NULL;
	const struct shk_value *items;
	struct cli *cli = c->cli;

	if (cli_get_list(cli, shk_arena_printf(&cli->arena, CLI_API "/%s", path), &list) != CLI_OK)
		return;
	items = shk_value_get(list, "items");
	for (size_t i = 0; i < shk_value_size(items); i++) {
		const struct shk_value *item = shk_value_at(items, i);
		const struct shk_value *names = shk_value_path(item, field);
		const char *name = cli_scalar(cli, names);

		if (of)
			name = shk_arena_printf(&cli->arena, "%s/%s", cli_scalar_at(cli, item, of),
						name);
		offer(c, name, NULL);
		for (size_t j = 0; shk_value_is_array(names) && j < shk_value_size(names); j++)
			offer(c, cli_scalar(cli, shk_value_at(names, j)), NULL);
	}
}

/* --- what a word of the help stands for --------------------------------------------------------
 */

static void offer_files(struct completion *c)
{
	c->files = true;
}

static void offer_formats(struct completion *c)
{
	const char *names[CLI_N_FORMATS];
	size_t n = c->cli->verb ? cli_format_names(c->cli->verb, names) : 0;

	for (size_t i = 0; i < n; i++)
		offer(c, names[i], NULL);
}

static void offer_kinds(struct completion *c)
{
	bool is_get = shk_str_equals(c->cli->verb->name, "get");
	const char *singular;
	const char *name;

	for (size_t i = 0; is_get && (name = cli_listing_at(i, &singular)) != NULL; i++)
		offer(c, name, NULL);
	for (size_t i = 0; !is_get && cli_kind_at(i); i++)
		offer(c, cli_kind_at(i)->name, NULL);
}

static const char *name_field(const char *plural)
{
	if (shk_str_equals(plural, "allocations"))
		return "uid";
	return shk_str_equals(plural, "decisions") ? "id" : "metadata.name";
}

/* After the kind that it is of. */
static void offer_names(struct completion *c)
{
	const struct cli *cli = c->cli;
	const char *singular;
	const char *plural;

	if (cli->n_words == 0 || shk_str_equals(cli->verb->name, "create"))
		return;
	for (size_t i = 0; (plural = cli_listing_at(i, &singular)) != NULL; i++) {
		if (shk_str_equals(cli->words[0], plural) ||
		    shk_str_equals(cli->words[0], singular))
			offer_objects(c, plural, NULL, name_field(plural));
	}
}

static void offer_codes(struct completion *c)
{
	for (const struct cli_reason *reason = cli_reasons; reason->code; reason++)
		offer(c, reason->code, NULL);
}

/* Only one that has GPUs can lose them. */
static void offer_pods(struct completion *c)
{
	if (!shk_str_equals(c->cli->verb->name, "evict"))
		offer_objects(c, "waiting", "namespace", "name");
	offer_objects(c, "allocations", "namespace", "name");
}

static const struct source {
	const char *word;    /* of a verb's arguments, or of an option's value */
	const char *choices; /* one of these, */
	void (*offer)(struct completion *c);
	const char *path; /* or the daemon's, */
	const char *of;   /* NULL, or what stands before them and a slash */
	const char *field;
} sources[] = {
    {.word = "FILE", .offer = offer_files},
    {.word = "DIR", .offer = offer_files},
    {.word = "FORMAT", .offer = offer_formats},
    {.word = "KIND", .offer = offer_kinds},
    {.word = "NAME", .offer = offer_names},
    {.word = "CODE", .offer = offer_codes},
    {.word = "WHEN", .choices = "auto|always|never"},
    {.word = "STATE", .choices = "reserved|unknown|bound|foreign|Pending|Running|Ended"},
    {.word = "UNIT", .choices = "gpuEquivalents|memoryGiB|computeSlices|costPerHour"},
    {.word = "KEYS",
     .choices = "tenant|subtenant|namespace|model|profile|class|nodePool|workload|pod|day"},
    {.word = "TENANT", .path = "tenants", .field = "metadata.name"},
    {.word = "NODE", .path = "nodes", .field = "metadata.name"},
    {.word = "DOMAIN", .path = "trust-domains", .field = "metadata.name"},
    {.word = "NAMESPACE", .path = "tenants", .field = "status.namespaces"},
    {.word = "NS", .path = "tenants", .field = "status.namespaces"},
    {.word = "NAMESPACE/NAME", .offer = offer_pods},
    {.word = "DECISION", .path = "decisions", .field = "id"},
    {.word = "UID", .path = "allocations", .field = "uid"},
};

/* word is one of the table, or lists what may stand there: "livez|readyz". */
static void offer_for(struct completion *c, const char *word, size_t len)
{
	size_t first = strcspn(word, "|");

	if (word[0] >= 'a' && word[0] <= 'z') {
		offer_parts(c, word, len);
		return;
	}
	if (first < len)
		len = first;
	for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++) {
		const struct source *source = &sources[i];

		if (strlen(source->word) != len || strncmp(source->word, word, len) != 0)
			continue;
		if (source->choices)
			offer_parts(c, source->choices, strlen(source->choices));
		else if (source->offer)
			source->offer(c);
		else
			offer_objects(c, source->path, source->of, source->field);
	}
}

/* --- where the word stands ---------------------------------------------------------------------
 */

static void offer_options(struct completion *c)
{
	const struct cli_option *option;

	for (size_t i = 0; (option = cli_option_at(c->cli->verb, i)) != NULL; i++) {
		if (cli_offers(c->cli, option))
			offer(c, shk_arena_printf(&c->cli->arena, "--%s", option->name),
			      option->help);
	}
}

/* Whether a word fits what the help has in its place; what is in capitals stands for anything. */
static bool fits(const char *word, const char *place, size_t len)
{
	size_t n = strlen(word);

	if (place[0] < 'a' || place[0] > 'z')
		return true;
	for (const char *at = place; at < place + len; at += strcspn(at, "|") + 1) {
		if (strncmp(at, word, n) == 0 && (at + n == place + len || at[n] == '|'))
			return true;
	}
	return false;
}

/* What comes after the words that are there, if they fit: "pod NAMESPACE/NAME". */
static void offer_next(struct completion *c, const char *arguments)
{
	const struct cli *cli = c->cli;

	for (size_t i = 0; i <= cli->n_words; i++) {
		size_t len;

		arguments += strspn(arguments, " []");
		len = strcspn(arguments, " ]");
		/* Flags come last, and an alternative is another matter. */
		if (len == 0 || arguments[0] == '-' || arguments[0] == '|')
			return;
		if (i == cli->n_words)
			offer_for(c, arguments, len);
		else if (!fits(cli->words[i], arguments, len))
			return;
		arguments += len;
	}
}

static void offer_words(struct completion *c)
{
	const char *alternative = c->cli->verb->arguments;

	offer_next(c, alternative);
	while ((alternative = strstr(alternative, " | ")) != NULL) {
		alternative += 3;
		offer_next(c, alternative);
	}
}

static void offer_verbs(struct completion *c, const struct cli_verb *const *verbs, size_t n_verbs)
{
	for (size_t i = 0; i < n_verbs; i++)
		offer(c, verbs[i]->name, verbs[i]->summary);
	offer(c, "help", "Show help for a command");
}

/* open: the flag whose value is typed, or NULL. False: it may be a verb. */
static bool offer_for_verb(struct completion *c, const struct cli_option *open)
{
	const char *equals = c->typed[0] == '-' ? strchr(c->typed, '=') : NULL;

	if (equals) {
		open =
		    cli_option_open(c->cli->verb, shk_arena_strndup(&c->cli->arena, c->typed,
								    (size_t)(equals - c->typed)));
		c->typed = equals + 1;
	}
	if (open)
		offer_for(c, open->value, strlen(open->value));
	else if (c->typed[0] == '-')
		offer_options(c);
	else if (c->cli->verb && !equals)
		offer_words(c);
	return open || equals || c->cli->verb;
}

static void print(struct completion *c)
{
	(void)printf("%s:%d\n", c->choices.len > 0 ? c->choices.data : "", c->files ? 0 : 4);
	shk_buf_fini(&c->choices);
}

/* Somebody sits before a prompt that doesn't move. Whatever we have started ends with us. */
static void give_up(int)
{
	_exit(write(STDOUT_FILENO, ":4\n", 3) != 3);
}

/* No word on stderr, no question on stdin, and an end in any case. */
static bool keep_quiet(void)
{
	bool is_deaf;
	bool is_mute;

	(void)signal(SIGALRM, give_up);
	(void)alarm(PATIENCE_S);
	is_deaf = freopen("/dev/null", "r", stdin) != NULL;
	is_mute = freopen("/dev/null", "w", stderr) != NULL;
	return is_deaf && is_mute;
}

enum cli_exit cli_complete(struct cli *cli, int argc, char **argv,
			   const struct cli_verb *const *verbs, size_t n_verbs)
{
	struct completion c = {.cli = cli, .typed = argc > 1 ? argv[argc - 1] : ""};
	int n = argc > 1 ? argc - 1 : 1;
	const char *name = cli_find_verb(n, argv);
	const struct cli_option *open;

	if (!keep_quiet())
		return CLI_FAILURE;
	for (size_t i = 0; name && i < n_verbs; i++) {
		if (shk_str_equals(verbs[i]->name, name))
			cli->verb = verbs[i];
	}
	open = cli_option_open(cli->verb, argv[n - 1]);
	if (cli_parse(cli, open ? n - 1 : n, argv) == CLI_OK && !offer_for_verb(&c, open) &&
	    cli->n_words == 0)
		offer_verbs(&c, verbs, n_verbs);
	print(&c);
	return CLI_OK;
}
