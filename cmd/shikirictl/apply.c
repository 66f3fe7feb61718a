#include <string.h>

#include "shikiri/base/map.h"
#include "shikiri/wire/manifest_documents.h"

#include "door.h"
#include "objects.h"
#include "files.h"
#include "verbs.h"

static const struct cli_option options[] = {
    {"filename", 'f', "FILE", "Apply the documents in FILE, or - for stdin", CLI_ALL, CLI_MANY},
    {"recursive", 'R', NULL, "Also read the subdirectories of a directory given with -f", CLI_ALL,
     CLI_ONCE},
    {"dry-run", 0, NULL, "Show what would change without changing it", CLI_ALL, CLI_ONCE},
    {"prune", 0, NULL, "Delete documents that are not in the files", CLI_ALL, CLI_ONCE},
};

static void print_changes(struct cli *cli, const struct shk_value *answer)
{
	const struct shk_value *changes = shk_value_get(answer, "changes");
	const char *suffix = cli_has(cli, "dry-run") ? " (dry run)" : "";

	for (size_t i = 0; i < shk_value_size(changes); i++) {
		const struct shk_value *change = shk_value_at(changes, i);

		shk_buf_printf(&cli->out, "%s/%s", cli_scalar_at(cli, change, "kind"),
			       cli_scalar_at(cli, change, "name"));
		if (cli->format != CLI_NAMES)
			shk_buf_printf(&cli->out, " %s%s", cli_scalar_at(cli, change, "operation"),
				       suffix);
		shk_buf_putc(&cli->out, '\n');
	}
}

void cli_tell_warnings(struct cli *cli, const struct shk_value *answer)
{
	const struct shk_value *warnings = shk_value_get(answer, "warnings");
	bool has_command = false;

	for (size_t i = 0; i < shk_value_size(warnings); i++) {
		const char *text = cli_scalar(cli, shk_value_at(warnings, i));

		cli_say("warning: %s", text);
		has_command |= strstr(text, "kubectl ") != NULL;
	}
	if (has_command)
		cli_note_context(cli);
}

static enum cli_exit post(struct cli *cli, const struct shk_buf *text, bool dry_run,
			  const struct shk_value **ret_answer)
{
	const struct cli_call call = {
	    .method = "POST",
	    .path = shk_arena_printf(&cli->arena, CLI_API "/apply?prune=%s%s",
				     cli_has(cli, "prune") ? "true" : "false",
				     dry_run ? "&dryRun=All" : ""),
	    .content_type = cli_is_json(text) ? "application/json" : "application/yaml",
	    .body = text,
	};

	return cli_request_value(cli, &call, ret_answer);
}

/* The daemon gets one stream and knows no file names, so each file is checked here. */
struct stream {
	struct cli_files files;
	struct shk_buf *text;
	struct shk_map seen; /* "Kind/name" -> the index of its file */
	bool is_preview;
	size_t n_skipped;    /* objects of other API groups */
	const char *refusal; /* why a real apply would refuse a file; or NULL */
};

static enum cli_exit check_names(struct cli *cli, struct stream *stream, uint32_t index,
				 const struct shk_manifest_documents *documents)
{
	for (size_t i = 0; i < documents->n; i++) {
		const char *key = shk_document_key(documents->items[i].kind,
						   documents->items[i].name, &cli->arena);
		uint32_t earlier;

		if (shk_map_find(&stream->seen, key, &earlier)) {
			cli_say("error: %s: %s is also in %s", stream->files.items[index].name, key,
				stream->files.items[earlier].name);
			return CLI_DATA;
		}
		(void)shk_map_add(&stream->seen, key, index);
	}
	return CLI_OK;
}

/* A preview also takes a file that only kubectl can apply, and sends just its documents. */
static enum cli_exit add_file(struct cli *cli, struct stream *stream, uint32_t index)
{
	const struct cli_file *file = &stream->files.items[index];
	struct shk_manifest_documents documents = {0};
	struct shk_error err;
	char refusal[sizeof err.pointer + sizeof err.text + 2];

	if (!shk_documents_decode(file->text, &cli->arena, &documents.items, &documents.n, &err)) {
		if (stream->files.n > 1)
			shk_buf_puts(stream->text, "\n---\n");
		shk_buf_add(stream->text, file->text.data, file->text.len);
		return check_names(cli, stream, index, &documents);
	}
	if (cli_refuses_unrendered(cli, file))
		return CLI_DATA;
	stream->refusal =
	    shk_arena_strdup(&cli->arena, shk_error_print(&err, refusal, sizeof refusal));
	if (!stream->is_preview ||
	    shk_manifest_documents_decode(file->text, &cli->arena, &documents, &err))
		return cli_fail_in(file->name, &err);
	stream->n_skipped += documents.n_skipped;
	for (size_t i = 0; i < documents.n; i++)
		shk_buf_printf(stream->text, "\n---\n%s", documents.items[i].canonical);
	return check_names(cli, stream, index, &documents);
}

static enum cli_exit read_documents(struct cli *cli, bool is_preview, struct shk_buf *text)
{
	struct stream stream = {
	    .files = {.refuses_unrendered = is_preview}, .text = text, .is_preview = is_preview};
	enum cli_exit exit = cli_read_files(cli, &stream.files);

	shk_map_init(&stream.seen, &cli->arena, 0);
	for (uint32_t i = 0; i < stream.files.n && exit == CLI_OK; i++)
		exit = add_file(cli, &stream, i);
	if (exit != CLI_OK || !stream.refusal)
		return exit;
	if (stream.seen.n == 0) {
		cli_say("error: the input has no document of shikiri.dev/v1");
		return CLI_DATA;
	}
	if (stream.n_skipped > 0)
		cli_say("note: skipping %zu object%s of other API groups; only kubectl can apply "
			"this input",
			stream.n_skipped, stream.n_skipped == 1 ? "" : "s");
	else
		cli_say("note: only kubectl can apply this input, because `" CLI_NAME
			" apply` is stricter: %s",
			stream.refusal);
	return CLI_OK;
}

enum cli_exit cli_apply(struct cli *cli, bool dry_run, const struct shk_value **ret_answer)
{
	struct shk_buf text = {0};
	enum cli_exit exit;

	if (cli->n_words > 0)
		return cli_usage("%s takes files with -f, not \"%s\"", cli->verb->name,
				 cli->words[0]);
	exit = read_documents(cli, dry_run, &text);
	if (exit == CLI_OK)
		exit = post(cli, &text, dry_run, ret_answer);
	if (exit == CLI_OK)
		cli_tell_warnings(cli, *ret_answer);
	shk_buf_fini(&text);
	return exit;
}

static enum cli_exit run(struct cli *cli)
{
	const struct shk_value *answer = NULL;
	enum cli_exit exit = cli_apply(cli, cli_has(cli, "dry-run"), &answer);

	if (exit != CLI_OK)
		return exit;
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, answer);
	else
		print_changes(cli, answer);
	return CLI_OK;
}

const struct cli_verb cli_verb_apply = {
    .name = "apply",
    .arguments = "-f FILE|- [--dry-run] [--prune]",
    .summary = "Apply tenants and other documents atomically",
    .examples = "apply -f tenants.yaml --dry-run\n"
		"apply -f tenants.yaml --prune",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .refuses_namespace = "--prune",
    .why_no_namespace = "--prune deletes the documents of all tenants that are not in the files",
    .run = run,
};
