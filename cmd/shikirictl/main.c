#include <assert.h>
#include <locale.h>
#include <string.h>

#include "shikiri/base/oom.h"
#include "shikiri/base/version.h"

#include "cli.h"
#include "door.h"
#include "verbs.h"

/* In the order of the help, and so of the headings. */
static const struct cli_verb *const verbs[] = {
    &cli_verb_get,
    &cli_verb_describe,
    &cli_verb_top,
    &cli_verb_map,
    &cli_verb_ui,
    &cli_verb_dry_run,
    &cli_verb_explain,
    &cli_verb_recommend,
    &cli_verb_assess,
    &cli_verb_replay,
    &cli_verb_usage,
    &cli_verb_waste,
    &cli_verb_audit,
    &cli_verb_apply,
    &cli_verb_diff,
    &cli_verb_export,
    &cli_verb_import,
    &cli_verb_create,
    &cli_verb_edit,
    &cli_verb_set,
    &cli_verb_move,
    &cli_verb_delete,
    &cli_verb_suspend,
    &cli_verb_resume,
    &cli_verb_cordon,
    &cli_verb_uncordon,
    &cli_verb_evict,
    &cli_verb_release,
    &cli_verb_scheduler_config,
    &cli_verb_certs,
    &cli_verb_policy,
    &cli_verb_ledger,
    &cli_verb_doctor,
    &cli_verb_selftest,
    &cli_verb_support_bundle,
    &cli_verb_probe,
    &cli_verb_ungate,
    &cli_verb_whoami,
    &cli_verb_version,
    &cli_verb_completion,
};

static const struct cli_heading headings[] = {
    {&cli_verb_get, "Inspect the cluster"},
    {&cli_verb_dry_run, "Plan and explain"},
    {&cli_verb_usage, "Reports"},
    {&cli_verb_apply, "Tenants and quota"},
    {&cli_verb_cordon, "Nodes and pods"},
    {&cli_verb_scheduler_config, "Install and maintain"},
    {&cli_verb_probe, "Run by the chart"},
    {&cli_verb_whoami, "Other"},
    {NULL, NULL},
};

#define N_VERBS (sizeof verbs / sizeof verbs[0])

static const struct cli_verb *find_verb(const char *name)
{
	for (size_t i = 0; i < N_VERBS; i++) {
		if (shk_str_equals(verbs[i]->name, name))
			return verbs[i];
	}
	return NULL;
}

static enum cli_exit unknown_verb(const char *name)
{
	const char *names[N_VERBS + 1] = {"help"};

	for (size_t i = 0; i < N_VERBS; i++) {
		assert(verbs[i]);
		names[i + 1] = verbs[i]->name;
	}

	const char *nearest = shk_str_nearest(name, names, N_VERBS + 1);

	if (nearest)
		return cli_usage("unknown command \"%s\"; did you mean \"%s\"?", name, nearest);
	return cli_usage("unknown command \"%s\"; see %s help", name, CLI_NAME);
}

static void print_version(struct cli *cli)
{
	shk_buf_printf(&cli->out, "%s %s (git %s)\n", CLI_NAME, shk_version, shk_version_git);
}

/* "help", "help VERB" and the absence of a verb. */
static enum cli_exit run_without_verb(struct cli *cli, const char *name, int argc, char **argv)
{
	if (name && !shk_str_equals(name, "help"))
		return unknown_verb(name);

	enum cli_exit exit = cli_parse(cli, argc, argv);

	if (exit != CLI_OK)
		return exit;
	if (cli_has(cli, "version")) {
		print_version(cli);
		return CLI_OK;
	}
	if (cli->n_words == 0) {
		cli_help(cli, verbs, N_VERBS, headings);
		return CLI_OK;
	}

	cli->verb = find_verb(cli->words[0]);
	if (!cli->verb)
		return unknown_verb(cli->words[0]);
	cli->words++;
	cli->n_words--;
	cli_help_verb(cli);
	return CLI_OK;
}

static enum cli_exit run(struct cli *cli, int argc, char **argv)
{
	if (argc > 1 && shk_str_equals(argv[1], "__complete"))
		return cli_complete(cli, argc - 1, argv + 1, verbs, N_VERBS);

	const char *name = cli_find_verb(argc, argv);

	cli->verb = name ? find_verb(name) : NULL;
	if (!cli->verb)
		return run_without_verb(cli, name, argc, argv);

	enum cli_exit exit = cli_parse(cli, argc, argv);

	if (exit != CLI_OK)
		return exit;
	if (cli_has(cli, "help")) {
		cli_help_verb(cli);
		return CLI_OK;
	}
	if (cli_has(cli, "version")) {
		print_version(cli);
		return CLI_OK;
	}
	exit = cli_check_options(cli);
	if (exit == CLI_OK)
		exit = cli_settle_output(cli);
	if (exit != CLI_OK)
		return exit;
	return cli->verb->run(cli);
}

const struct shk_value *cli_keep(struct cli *cli, struct shk_value *value)
{
	if (cli->n_kept == cli->cap_kept) {
		size_t capacity = cli->cap_kept ? 2 * cli->cap_kept : 8;
		struct shk_value **grown = SHK_NEW_ARRAY(&cli->arena, capacity, struct shk_value *);

		if (cli->n_kept > 0)
			memcpy(grown, cli->kept, cli->n_kept * sizeof(struct shk_value *));
		cli->kept = grown;
		cli->cap_kept = capacity;
	}
	cli->kept[cli->n_kept++] = value;
	return value;
}

enum cli_exit cli_end(struct cli *cli, enum cli_exit exit)
{
	if (!cli_flush(cli) && exit == CLI_OK)
		exit = CLI_FAILURE;
	for (size_t i = 0; i < cli->n_kept; i++)
		shk_value_free(cli->kept[i]);
	shk_buf_fini(&cli->out);
	shk_arena_fini(&cli->arena);
	return exit;
}

int main(int argc, char **argv)
{
	struct cli cli = {.columns = 100};

	shk_oom_report("error: out of memory\n");
	/* Only for the character set of the terminal; numbers and messages stay as they are. */
	(void)setlocale(LC_CTYPE, ""); /* NOLINT(concurrency-mt-unsafe): one thread */
	shk_arena_init(&cli.arena, 64u << 10);

	enum cli_exit exit = run(&cli, argc, argv);

	cli_door_close(&cli);
	return (int)cli_end(&cli, exit);
}
