#include "objects.h"

#include <strings.h>

#include "shikiri/base/units.h"
#include "shikiri/core/document_kinds.h"

static const struct cli_kind kinds[] = {
#define X(symbol, kind, table, schema, type, member, list, singular, plural, ...)                  \
	{singular, kind, plural},
    SHK_DOCUMENT_KINDS(X)
#undef X
};

#define X(symbol, kind, table, schema, type, member, list, singular, ...) ", " singular
static const char kind_names[] = SHK_DOCUMENT_KINDS(X); /* begins with a separator */
#undef X

#define N_KINDS (sizeof kinds / sizeof kinds[0])

const struct cli_kind *cli_kind_find(const char *word)
{
	const char *names[N_KINDS];
	const char *nearest;

	for (size_t i = 0; i < N_KINDS; i++) {
		if (strcasecmp(word, kinds[i].name) == 0 || strcasecmp(word, kinds[i].path) == 0 ||
		    strcasecmp(word, kinds[i].kind) == 0)
			return &kinds[i];
		names[i] = kinds[i].name;
	}
	nearest = shk_str_nearest(word, names, N_KINDS);
	if (nearest)
		(void)cli_usage("\"%s\" is not a document kind; did you mean %s", word, nearest);
	else
		(void)cli_usage("\"%s\" is not a document kind; the kinds are %s", word,
				&kind_names[2]);
	return NULL;
}

const struct cli_kind *cli_kind_at(size_t i)
{
	return i < N_KINDS ? &kinds[i] : NULL;
}

/* All documents take their versions from one counter. */
static int64_t newest_version(const struct shk_value *list)
{
	const struct shk_value *items = shk_value_get(list, "items");
	int64_t newest = 0;

	for (size_t i = 0; i < shk_value_size(items); i++) {
		const char *text =
		    shk_value_string_at(shk_value_at(items, i), "metadata.resourceVersion");
		int64_t version = 0;

		if (shk_quantity_integer(shk_sv(text), &version))
			newest = shk_max(newest, version);
	}
	return newest;
}

static const char *path_of(struct cli *cli, const struct cli_change *change)
{
	const char *reason = cli_value(cli, "reason");
	const char *query = "";

	if (reason)
		query = shk_arena_printf(&cli->arena, "&reason=%s", cli_escape(cli, reason));
	if (cli_has(cli, "dry-run"))
		query = shk_arena_printf(&cli->arena, "%s&dryRun=All", query);
	if (change->based_on)
		query = shk_arena_printf(&cli->arena, "%s&unchangedSince=%lld", query,
					 (long long)newest_version(change->based_on));
	return shk_arena_printf(&cli->arena, CLI_API "/%s%s%s", change->path, *query ? "?" : "",
				*query ? query + 1 : "");
}

void cli_print_change(struct cli *cli, const struct cli_change *change,
		      const struct shk_value *answer, bool is_unchanged)
{
	const char *why =
	    change->why_unchanged ? change->why_unchanged : "it has these values already";
	const char *result =
	    is_unchanged ? shk_arena_printf(&cli->arena, "unchanged: %s", why) : change->done;

	if (cli->format == CLI_TABLE) {
		shk_buf_printf(&cli->out, "%s %s%s\n", change->object, result,
			       cli_has(cli, "dry-run") ? " (dry run)" : "");
		return;
	}
	if (is_unchanged)
		cli_say("note: %s %s", change->object, result);
	if (cli->format == CLI_NAMES)
		shk_buf_printf(&cli->out, "%s\n", change->object);
	else
		cli_print_value(cli, answer);
}

enum cli_exit cli_change(struct cli *cli, const struct cli_change *change)
{
	const struct shk_value *answer = NULL;
	bool is_unchanged = false;
	const struct cli_call call = {
	    .method = change->method,
	    .path = path_of(cli, change),
	    .content_type = change->content_type,
	    .body = change->body,
	    .if_match = change->if_match,
	    .ret_is_unchanged = &is_unchanged,
	};
	enum cli_exit exit = cli_request_value(cli, &call, &answer);

	if (exit != CLI_OK)
		return exit;
	cli_tell_warnings(cli, answer);
	cli_print_change(cli, change, answer, is_unchanged);
	if (change->ret_answer)
		*change->ret_answer = answer;
	return CLI_OK;
}

void cli_list_open(struct shk_json *json, struct shk_buf *text)
{
	shk_json_begin(json, text);
	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "v1");
	shk_json_string(json, "kind", "List");
	shk_json_array(json, "items");
}

enum cli_exit cli_list_close(struct cli *cli, struct shk_json *json,
			     const struct shk_value **ret_list)
{
	shk_json_array_end(json);
	shk_json_object_end(json);
	return cli_read_back(cli, json->out, ret_list);
}
