#include "objects.h"

#include <strings.h>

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

static const char *query_of(struct cli *cli)
{
	const char *reason = cli_value(cli, "reason");
	const char *dry_run = cli_has(cli, "dry-run") ? "dryRun=All" : "";

	if (!reason)
		return shk_arena_printf(&cli->arena, "%s%s", dry_run[0] ? "?" : "", dry_run);
	return shk_arena_printf(&cli->arena, "?reason=%s%s%s", cli_escape(cli, reason),
				dry_run[0] ? "&" : "", dry_run);
}

static void print(struct cli *cli, const struct cli_change *change, const struct shk_value *answer)
{
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, answer);
	else if (cli->format == CLI_NAMES)
		shk_buf_printf(&cli->out, "%s\n", change->object);
	else
		shk_buf_printf(&cli->out, "%s %s%s\n", change->object, change->done,
			       cli_has(cli, "dry-run") ? " (dry run)" : "");
}

enum cli_exit cli_change(struct cli *cli, const struct cli_change *change)
{
	const struct shk_value *answer = NULL;
	const struct cli_call call = {
	    .method = change->method,
	    .path = shk_arena_printf(&cli->arena, CLI_API "/%s%s", change->path, query_of(cli)),
	    .content_type = change->content_type,
	    .body = change->body,
	    .if_match = change->if_match,
	};
	enum cli_exit exit = cli_request_value(cli, &call, &answer);

	if (exit != CLI_OK)
		return exit;
	cli_tell_warnings(cli, answer);
	print(cli, change, answer);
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
