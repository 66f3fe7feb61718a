#include "files.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <curl/curl.h>

#include "shikiri/base/encoding.h"
#include "shikiri/base/shell.h"

#define DOWNLOAD_TIMEOUT_S 30L
#define MAX_REDIRECTS      10L

/* --- input that must be rendered first ------------------------------------------------------- */

static const struct source {
	const char *file;
	const char *noun;
	const char *command;
} sources[] = {
    {"kustomization.yaml", "kustomization", "kubectl kustomize"},
    {"kustomization.yml", "kustomization", "kubectl kustomize"},
    {"Kustomization", "kustomization", "kubectl kustomize"},
    {"Chart.yaml", "Helm chart", "helm template"},
};

/* The command only reads, because it lacks the other inputs and the flags that name a cluster. */
static void explain_rendering(struct cli *cli, const struct source *source, const char *directory)
{
	const char *argument =
	    shk_arena_printf(&cli->arena, "%s%s", *directory == '-' ? "./" : "", directory);

	cli_say("error: %s: a %s is not a manifest. Add your other flags and files when you "
		"render it: %s %s | " CLI_NAME " %s%s%s -f -",
		directory, source->noun, source->command,
		shk_shell_word(&cli->arena, argument, "DIR"), cli->verb->name,
		shk_str_equals(cli->verb->name, "apply") ? " --dry-run" : "",
		cli_has(cli, "prune") ? " --prune" : "");
}

static bool refuses_directory(struct cli *cli, const char *path)
{
	for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++) {
		const char *file = shk_arena_printf(&cli->arena, "%s/%s", path, sources[i].file);
		struct stat info;

		if (stat(file, &info) == 0 && S_ISREG(info.st_mode)) {
			explain_rendering(cli, &sources[i], path);
			return true;
		}
	}
	return false;
}

bool cli_refuses_unrendered(struct cli *cli, const struct cli_file *file)
{
	const char *slash = strrchr(file->name, '/');
	const char *templates = strstr(file->name, "/templates/");

	for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++) {
		if (shk_str_equals(slash ? slash + 1 : file->name, sources[i].file))
			return refuses_directory(
			    cli, slash ? shk_arena_strndup(&cli->arena, file->name,
							   (size_t)(slash - file->name))
				       : ".");
	}
	return templates && strstr(file->text.data, "{{") &&
	       refuses_directory(cli, shk_arena_strndup(&cli->arena, file->name,
							(size_t)(templates - file->name)));
}

/* --- reading --------------------------------------------------------------------------------- */

static size_t receive(const char *data, size_t size, size_t n, void *context)
{
	struct shk_buf *text = context;

	shk_buf_add(text, data, size * n);
	return text->len > CLI_MAX_INPUT ? 0 : size * n;
}

/* Sends no credentials. A redirect never leads from https to http. */
static CURLcode transfer(const char *url, struct shk_buf *text, char reason[CURL_ERROR_SIZE])
{
	CURL *curl = curl_easy_init();

	if (!curl)
		return CURLE_FAILED_INIT;
	(void)curl_easy_setopt(curl, CURLOPT_URL, url);
	(void)curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR,
			       shk_str_starts(url, "https:") ? "https" : "http,https");
	(void)curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 1L);
	(void)curl_easy_setopt(curl, CURLOPT_MAXREDIRS, MAX_REDIRECTS);
	(void)curl_easy_setopt(curl, CURLOPT_FAILONERROR, 1L);
	(void)curl_easy_setopt(curl, CURLOPT_TIMEOUT, DOWNLOAD_TIMEOUT_S);
	(void)curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, reason);
	(void)curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, receive);
	(void)curl_easy_setopt(curl, CURLOPT_WRITEDATA, text);

	CURLcode code = curl_easy_perform(curl);

	curl_easy_cleanup(curl);
	return code;
}

static enum cli_exit download(const char *url, struct shk_buf *text)
{
	char reason[CURL_ERROR_SIZE] = "";
	struct shk_error err;
	CURLcode code = curl_global_init(CURL_GLOBAL_DEFAULT);

	if (code == CURLE_OK) {
		code = transfer(url, text, reason);
		curl_global_cleanup();
	}
	if (text->len > CLI_MAX_INPUT) {
		cli_say("error: %s: more than %u MiB", url, CLI_MAX_INPUT >> 20);
		return CLI_DATA;
	}
	if (code != CURLE_OK) {
		cli_say("error: %s: %s", url, reason[0] ? reason : curl_easy_strerror(code));
		return CLI_NO_INPUT;
	}
	return shk_encoding_to_utf8(text, &err) ? cli_fail_in(url, &err) : CLI_OK;
}

static enum cli_exit add_file(struct cli *cli, const char *path, struct cli_files *files)
{
	struct shk_buf text = {0};
	bool is_url = shk_str_starts(path, "https://") || shk_str_starts(path, "http://");
	enum cli_exit exit = is_url ? download(path, &text) : cli_read_file(path, &text);

	files->bytes += text.len;
	if (exit == CLI_OK && files->bytes > CLI_MAX_INPUT) {
		cli_say("error: %s: more than %u MiB in all files together", path,
			CLI_MAX_INPUT >> 20);
		exit = CLI_DATA;
	}
	if (exit == CLI_OK && text.len > 0 && strspn(text.data, " \t\r\n") < text.len) {
		files->items = shk_arena_grow(&cli->arena, files->items, files->n, &files->cap,
					      sizeof *files->items);
		files->items[files->n++] = (struct cli_file){
		    .name = path,
		    .text = {shk_arena_strndup(&cli->arena, text.data, text.len), text.len},
		};
	}
	shk_buf_fini(&text);
	return exit;
}

static bool is_directory(const char *path)
{
	struct stat info;

	return !shk_str_equals(path, "-") && stat(path, &info) == 0 && S_ISDIR(info.st_mode);
}

static bool is_link(const char *path)
{
	struct stat info;

	return lstat(path, &info) == 0 && S_ISLNK(info.st_mode);
}

/* Also leaves out the "..data" directories in which a mounted ConfigMap repeats its files. */
static int is_listed(const struct dirent *entry)
{
	return !shk_str_equals(entry->d_name, ".") && !shk_str_starts(entry->d_name, "..");
}

/* Links to directories are not followed, so the recursion ends. */
static enum cli_exit add_directory(struct cli *cli, const char *directory, struct cli_files *files)
{
	if (files->refuses_unrendered && refuses_directory(cli, directory)) {
		files->n_refused++; /* its siblings are reported too */
		return CLI_OK;
	}

	struct dirent **entries = NULL;
	int n = scandir(directory, &entries, is_listed, alphasort);
	enum cli_exit exit = CLI_OK;

	if (n < 0) {
		/* NOLINTNEXTLINE(concurrency-mt-unsafe) */
		cli_say("error: %s: %s", directory, strerror(errno));
		return CLI_NO_INPUT;
	}
	for (int i = 0; i < n && exit == CLI_OK; i++) {
		const char *path =
		    shk_arena_printf(&cli->arena, "%s%s%s", directory,
				     shk_str_ends(directory, "/") ? "" : "/", entries[i]->d_name);

		if (is_directory(path)) {
			if (cli_has(cli, "recursive") && !is_link(path))
				exit = add_directory(cli, path, files);
		} else if (shk_str_ends(path, ".yaml") || shk_str_ends(path, ".yml") ||
			   shk_str_ends(path, ".json")) {
			exit = add_file(cli, path, files);
		}
	}
	for (int i = 0; i < n; i++)
		free(entries[i]);
	free(entries);
	return exit;
}

static enum cli_exit add_path(struct cli *cli, const char *path, struct cli_files *files)
{
	size_t n_before = files->n;

	if (!is_directory(path))
		return add_file(cli, path, files);

	enum cli_exit exit = add_directory(cli, path, files);

	if (exit != CLI_OK || files->n > n_before || files->n_refused > 0)
		return exit;
	cli_say("error: %s: no .yaml, .yml or .json file with content in this directory%s", path,
		cli_has(cli, "recursive") ? "" : "; -R also reads subdirectories");
	return CLI_NO_INPUT;
}

/* "a.yaml,b.yaml" is two files, unless a file has that name. */
static enum cli_exit add_paths(struct cli *cli, const char *paths, struct cli_files *files)
{
	struct stat info;

	while (strchr(paths, ',') && stat(paths, &info) != 0) {
		size_t len = strcspn(paths, ",");
		enum cli_exit exit =
		    add_path(cli, shk_arena_strndup(&cli->arena, paths, len), files);

		if (exit != CLI_OK)
			return exit;
		paths += len + 1;
	}
	return add_path(cli, paths, files);
}

enum cli_exit cli_read_files(struct cli *cli, struct cli_files *files)
{
	size_t n = 0;
	const char **values = cli_values(cli, "filename", &n);
	enum cli_exit exit = CLI_OK;

	if (n == 0)
		return cli_usage("%s needs -f FILE (or -f - for stdin)", cli->verb->name);
	for (size_t i = 0; i < n && exit == CLI_OK; i++)
		exit = add_paths(cli, values[i], files);
	if (exit == CLI_OK && files->n_refused > 0)
		return CLI_DATA;
	if (exit != CLI_OK || files->n > 0)
		return exit;
	cli_say("error: %s: empty", values[0]);
	return CLI_DATA;
}
