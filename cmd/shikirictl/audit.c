#include "client.h"
#include "difference.h"
#include "shikiri/base/clock.h"
#include "shikiri/base/units.h"
#include "show.h"
#include "table.h"
#include "verbs.h"

#define N(array) (sizeof(array) / sizeof(array)[0])

static const struct cli_option options[] = {
    {"tenant", 0, "TENANT", "Show only changes to this tenant", CLI_ALL, CLI_ONCE},
    {"user", 0, "USER", "Show only changes by this user", CLI_ALL, CLI_ONCE},
    {"since", 0, "TIME", "Show changes since a duration, date or time. Default: 24h", CLI_ALL,
     CLI_ONCE},
};

/* --- what was changed ------------------------------------------------------------------------- */

/* "spec.maxPriority: 5 -> 7", with commas. */
static void add_change(void *to, const struct cli_difference *difference)
{
	struct shk_buf *out = to;

	shk_buf_printf(out, "%s%s: %s -> %s", out->len > 0 ? ", " : "", difference->field,
		       difference->before, difference->after);
}

static const char *changes_of(struct cli *cli, const struct shk_value *item)
{
	const struct shk_value *before = shk_value_get(item, "before");
	const struct shk_value *after = shk_value_get(item, "after");
	bool was = shk_value_size(before) > 0;
	bool is = shk_value_size(after) > 0;
	struct shk_buf text = {0};
	const char *copy;

	if (!was || !is)
		return is ? "created" : "";
	cli_differences(cli, "", before, after, add_change, &text);
	copy = shk_arena_strndup(&cli->arena, text.data ? text.data : "", text.len);
	shk_buf_fini(&text);
	return copy;
}

/* --- the verb --------------------------------------------------------------------------------- */

static const char *object_of(struct cli *cli, const struct shk_value *item)
{
	const char *name = cli_scalar_at(cli, item, "name");

	return shk_arena_printf(&cli->arena, "%s%s%s", cli_scalar_at(cli, item, "kind"),
				*name ? "/" : "", name);
}

static const struct cli_column columns[] = {
    {.title = "AT", .path = "at"},
    {.title = "USER", .path = "user"},
    {.title = "FROM", .path = "address", .optional = 3},
    {.title = "DID", .path = "verb", .optional = 1},
    {.title = "WHAT", .show = object_of},
    {.title = "CHANGES", .show = changes_of, .prose = true},
    {.title = "REASON", .path = "reason", .optional = 2, .prose = true},
    {.title = "TENANT", .path = "tenant", .wide = true},
    {.title = "KNOWN BY", .path = "how", .wide = true},
    {.title = "GROUPS", .path = "groups", .show = cli_show_commas, .wide = true},
    {.title = "REQUEST", .path = "requestId", .wide = true},
    {.title = "SEQ", .path = "seq", .wide = true, .right = true},
};

static const char *since(struct cli *cli)
{
	const char *text = cli_has(cli, "since") ? cli_value(cli, "since") : "24h";
	char time[32];
	int64_t ms;

	if (!shk_duration_ms(shk_sv(text), &ms))
		return text;
	return shk_arena_strdup(&cli->arena,
				shk_time_print(shk_clock_wall_s() - ms / 1000, time, sizeof time));
}

static enum cli_exit run(struct cli *cli)
{
	struct cli_table table = {.kind = "audit", .columns = columns, .n_columns = N(columns)};
	const char *path =
	    shk_arena_printf(&cli->arena, CLI_API "/audit?since=%s", cli_escape(cli, since(cli)));
	const struct shk_value *answer = NULL;
	enum cli_exit exit;

	if (cli->n_words > 0)
		return cli_usage("audit: unexpected argument \"%s\"", cli->words[0]);
	for (int i = 0; i < 2; i++) {
		const char *value = cli_value(cli, options[i].name);

		if (value)
			path = shk_arena_printf(&cli->arena, "%s&%s=%s", path, options[i].name,
						cli_escape(cli, value));
	}
	exit = cli_get_list(cli, path, &answer);
	if (exit != CLI_OK)
		return exit;
	cli_warn_if_empty(cli, answer, cli_value(cli, "tenant"));
	if (cli->format & CLI_STRUCTURED) {
		cli_print_value(cli, answer);
		return CLI_OK;
	}
	for (size_t i = 0; i < shk_value_size(shk_value_get(answer, "items")); i++)
		cli_table_add(cli, &table, shk_value_at(shk_value_get(answer, "items"), i));
	cli_table_print(cli, &table);
	return CLI_OK;
}

const struct cli_verb cli_verb_audit = {
    .name = "audit",
    .arguments = "",
    .summary = "Show the audit log",
    .more = "The newest change comes first. -o json includes the whole object before and after the "
	    "change.",
    .examples = "audit --tenant vision --since 168h",
    .options = options,
    .n_options = N(options),
    .formats = (CLI_TABLES & ~CLI_NAMES) | CLI_STRUCTURED,
    .run = run,
};
