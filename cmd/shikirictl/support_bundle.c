#include "support_bundle.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "shikiri/base/bundle.h"
#include "shikiri/base/subprocess.h"
#include "shikiri/base/uuid.h"
#include "shikiri/base/version.h"

#include "client.h"
#include "doctor.h"
#include "kubectl.h"
#include "show.h"
#include "verbs.h"

#define MAX_FILES         24
#define MOST_EXPLANATIONS 100 /* within the burst of the admin API's rate limit */
#define TAR_MS            120000

static const struct cli_option options[] = {
    {"to", 0, "FILE", "Write the bundle to FILE, which must not exist", CLI_ALL, CLI_ONCE},
};

struct bundle {
	struct cli *cli;
	struct doctor doctor;
	const struct shk_value *config_map; /* shikirid's, or NULL */
	struct {
		const char *name;
		struct shk_buf text;
	} files[MAX_FILES];
	size_t n_files;
	struct shk_buf missing; /* one part a line */
};

static struct shk_buf *add_file(struct bundle *bundle, const char *name)
{
	if (bundle->n_files == MAX_FILES)
		abort();
	bundle->files[bundle->n_files].name = name;
	return &bundle->files[bundle->n_files++].text;
}

/* value NULL: it could not be read. */
static void add_value(struct bundle *bundle, const char *name, const struct shk_value *value)
{
	if (value)
		shk_value_print_pretty(value, add_file(bundle, name));
	else
		shk_buf_printf(&bundle->missing, "%s\n", name);
}

static void put_value(struct shk_json *json, const char *key, const struct shk_value *value)
{
	if (!value)
		return;
	shk_json_raw(json, key, "", 0);
	shk_value_print(value, json->out);
}

/* --- from shikirid --------------------------------------------------------------------------- */

/* NULL on failure, which has been reported. */
static const struct shk_value *ask_daemon(struct bundle *bundle, const char *path)
{
	const struct shk_value *value = NULL;

	if (!bundle->doctor.facts.is_reached || cli_get_list(bundle->cli, path, &value) != CLI_OK)
		return NULL;
	return value;
}

static void add_text(struct bundle *bundle, const char *name, const char *text)
{
	if (text)
		shk_buf_puts(add_file(bundle, name), text);
	else
		add_value(bundle, name, NULL);
}

static void add_explanations(struct bundle *bundle, const struct shk_value *items)
{
	struct cli *cli = bundle->cli;
	size_t n = shk_value_size(items);
	const struct shk_value **pods = SHK_NEW_ARRAY(&cli->arena, n, const struct shk_value *);
	struct shk_json json;
	size_t i;

	for (i = 0; i < n; i++)
		pods[i] = shk_value_at(items, i);
	if (n > 0)
		qsort(pods, n, sizeof(void *), cli_show_compare_positions);
	shk_json_begin(&json, add_file(bundle, "explanations.json"));
	shk_json_object(&json, NULL);
	for (i = 0; i < n && i < MOST_EXPLANATIONS; i++) {
		const char *name =
		    shk_arena_printf(&cli->arena, "%s/%s",
				     cli_escape(cli, shk_value_string_at(pods[i], "namespace")),
				     cli_escape(cli, shk_value_string_at(pods[i], "name")));
		const struct shk_value *answer = NULL;
		enum cli_exit exit = cli_get(
		    cli, shk_arena_printf(&cli->arena, CLI_API "/pods/%s/explanation", name),
		    &answer);

		if (exit != CLI_OK && exit != CLI_NOT_FOUND)
			break;
		put_value(&json, name, answer);
	}
	shk_json_object_end(&json);
	if (i < n)
		shk_buf_printf(&bundle->missing, "the explanations of the last %zu Pending pods\n",
			       n - i);
}

/* shikirid's responses hold only what it reads of the cluster, and never a credential. */
static void add_responses(struct bundle *bundle)
{
	const struct doctor_facts *facts = &bundle->doctor.facts;
	const struct shk_value *waiting;

	if (!facts->is_reached) {
		shk_buf_puts(&bundle->missing, "shikirid's metrics, queue, allocations and "
					       "documents from its API: it did not respond\n");
		return;
	}
	add_text(bundle, "readyz.txt", facts->ready_text);
	add_text(bundle, "metrics.txt", facts->metrics_text);
	add_value(bundle, "nodes.json", facts->nodes);
	add_value(bundle, "quotas.json", facts->quotas);
	add_value(bundle, "warnings.json", facts->warnings);
	add_value(bundle, "allocations.json", ask_daemon(bundle, CLI_API "/allocations"));
	add_value(bundle, "reclaims.json", ask_daemon(bundle, CLI_API "/reclaims"));
	add_value(bundle, "repartitions.json", ask_daemon(bundle, CLI_API "/repartitions"));
	waiting = ask_daemon(bundle, CLI_API "/waiting");
	add_value(bundle, "waiting.json", waiting);
	if (waiting)
		add_explanations(bundle, shk_value_get(waiting, "items"));
}

static void add_versions(struct bundle *bundle)
{
	struct shk_json json;

	shk_json_begin(&json, add_file(bundle, "versions.json"));
	shk_json_object(&json, NULL);
	shk_json_time(&json, "time", bundle->doctor.facts.now_s);
	SHK_JSON_TEMPLATE(&json, "client", "{'version':?,'git':?}", shk_version, shk_version_git);
	put_value(&json, "server", ask_daemon(bundle, "/version"));
	shk_json_string(&json, "kubernetes", bundle->doctor.facts.chart.cluster_version);
	shk_json_string(&json, "scheduler", doctor_scheduler_version(&bundle->doctor));
	shk_json_object_end(&json);
}

/* --- from the cluster ------------------------------------------------------------------------ */

static const struct shk_value *get_config_map(struct bundle *bundle, const char *name)
{
	const struct shk_value *value = NULL;
	struct shk_error err;

	if (cli_kubectl_value(
		bundle->cli,
		CLI_ARGS("--namespace=shikiri-system", "get", "configmap", name, "--output=json"),
		NULL, &value, &err))
		shk_buf_printf(&bundle->missing, "the ConfigMap %s\n", name);
	return value;
}

/* The YAML documents in one key of a ConfigMap, or NULL. */
static const struct shk_value *read_key(struct cli *cli, const struct shk_value *config_map,
					const char *key)
{
	const char *text = shk_value_string(shk_value_get(shk_value_get(config_map, "data"), key));
	struct shk_value *documents = NULL;
	struct shk_error err;

	if (!text || shk_value_parse_manifests(shk_sv(text), &documents, &err))
		return NULL;
	return cli_keep(cli, documents);
}

static void put_settings(struct cli *cli, const struct shk_value *config, struct shk_json *json)
{
	const char *const *keys;
	size_t n = shk_value_keys(config, &cli->arena, &keys);

	shk_json_object(json, "settings");
	for (size_t i = 0; i < n; i++) {
		const struct shk_value *value = shk_value_get(config, keys[i]);

		if (bundle_allows_setting(shk_sv(keys[i])))
			put_value(json, keys[i], value);
		else if (shk_str_equals(keys[i], "ledger"))
			shk_json_string(json, "ledger",
					shk_str_starts(cli_scalar(cli, value), "postgres")
					    ? "PostgreSQL"
					    : "SQLite");
	}
	shk_json_object_end(json);
}

/* A word without dashes is the value of the flag before it. */
static void put_flags(const struct shk_value *words, struct shk_json *json)
{
	bool takes_value = false;

	for (size_t i = 0; i < shk_value_size(words); i++) {
		const char *word = shk_value_string(shk_value_at(words, i));
		bool is_flag = word && shk_str_starts(word, "--");
		bool is_allowed =
		    is_flag ? bundle_allows_setting((struct shk_sv){word, strcspn(word, "=")})
			    : takes_value;

		if (is_allowed)
			shk_json_string(json, NULL, word);
		takes_value = is_flag && is_allowed && !strchr(word, '=');
	}
}

static void put_allowed(struct cli *cli, const char *key, const struct shk_value *object,
			const struct bundle_field *fields, struct shk_json *json)
{
	shk_json_object(json, key);
	bundle_copy_members(object, fields, &cli->arena, json);
	shk_json_object_end(json);
}

static void add_configuration(struct bundle *bundle)
{
	struct cli *cli = bundle->cli;
	const struct doctor_chart *chart = &bundle->doctor.facts.chart;
	const struct shk_value *container =
	    shk_value_at(shk_value_path(chart->daemon, "spec.template.spec.containers"), 0);
	struct shk_json json;

	shk_json_begin(&json, add_file(bundle, "configuration.json"));
	shk_json_object(&json, NULL);
	shk_json_object(&json, "daemon");
	put_allowed(cli, "deployment", chart->daemon, bundle_deployment_fields, &json);
	put_settings(cli, shk_value_at(read_key(cli, bundle->config_map, "config.yaml"), 0), &json);
	shk_json_array(&json, "flags");
	put_flags(shk_value_get(container, "command"), &json);
	put_flags(shk_value_get(container, "args"), &json);
	shk_json_array_end(&json);
	shk_json_object_end(&json);
	if (chart->scheduler) {
		const struct shk_value *config =
		    read_key(cli, get_config_map(bundle, "shikiri-scheduler"), "config.yaml");

		shk_json_object(&json, "scheduler");
		put_allowed(cli, "deployment", chart->scheduler, bundle_deployment_fields, &json);
		put_allowed(cli, "settings", shk_value_at(config, 0), bundle_scheduler_fields,
			    &json);
		shk_json_object_end(&json);
	}
	shk_json_object_end(&json);
}

/* Without shikirid, the chart's documents and the custom resources stand in for the ledger's. */
static bool add_cluster(struct bundle *bundle, const struct shk_value *exported)
{
	const struct shk_value *documents =
	    exported ? shk_value_get(exported, "items")
		     : read_key(bundle->cli, bundle->config_map, "tenants.yaml");
	struct shk_buf text = {0};

	if (!bundle_write_cluster(bundle->cli, documents, !exported, &text, &bundle->missing)) {
		shk_buf_fini(&text);
		add_value(bundle, SHK_BUNDLE_CLUSTER, NULL);
		return false;
	}
	*add_file(bundle, SHK_BUNDLE_CLUSTER) = text;
	return true;
}

/* false: neither shikirid nor the cluster gave anything. */
static bool collect(struct bundle *bundle)
{
	const struct doctor_facts *facts = &bundle->doctor.facts;
	const struct shk_value *exported = ask_daemon(bundle, CLI_API "/export");
	const struct shk_value *policy = facts->policy;
	bool has_cluster = false;

	add_versions(bundle);
	doctor_write_report(&bundle->doctor, add_file(bundle, "doctor.json"));
	add_responses(bundle);
	if (exported)
		add_value(bundle, "documents.json", exported);
	if (facts->chart.is_asked) {
		bundle->config_map = get_config_map(bundle, "shikirid");
		add_configuration(bundle);
		has_cluster = add_cluster(bundle, exported);
	} else {
		shk_buf_puts(&bundle->missing, "the cluster and the configuration: with --server, "
					       "name the cluster with --context\n");
	}
	if (!policy)
		policy = shk_value_at(read_key(bundle->cli, bundle->config_map, "policy.yaml"), 0);
	add_value(bundle, SHK_BUNDLE_POLICY, policy);
	if (bundle->missing.len > 0)
		add_text(bundle, "missing.txt", bundle->missing.data);
	return facts->is_reached || facts->chart.daemon || has_cluster;
}

/* --- the archive ----------------------------------------------------------------------------- */

static enum cli_exit cannot_write(const char *path, int code)
{
	cli_say("error: cannot write %s: %s", path,
		strerror(code)); /* NOLINT(concurrency-mt-unsafe): one thread */
	return code == EEXIST ? CLI_CONFLICT : CLI_FAILURE;
}

/* Never replaces a file, and leaves no partial one. */
static enum cli_exit create_file(const char *path, const struct shk_buf *text)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	int code = 0;

	if (fd < 0)
		return cannot_write(path, errno);
	for (size_t at = 0; at < text->len && !code;) {
		ssize_t n = write(fd, text->data + at, text->len - at);

		if (n < 0)
			code = errno;
		else
			at += (size_t)n;
	}
	if (close(fd) != 0 && !code)
		code = errno;
	if (!code)
		return CLI_OK;
	(void)unlink(path);
	return cannot_write(path, code);
}

static enum cli_exit pack(struct bundle *bundle, const char *root, struct shk_buf *archive)
{
	struct shk_arena *arena = &bundle->cli->arena;
	const char *directory = shk_arena_printf(arena, "%s/" SHK_BUNDLE_DIRECTORY, root);
	const struct shk_subprocess tar = {
	    .argv = CLI_ARGS("tar", "-czf", "-", "-C", root, SHK_BUNDLE_DIRECTORY),
	    .max_bytes = CLI_MAX_INPUT,
	    .timeout_ms = TAR_MS};
	enum cli_exit exit = mkdir(directory, 0700) == 0 ? CLI_OK : cannot_write(directory, errno);
	const char *paths[MAX_FILES];
	struct shk_error err;
	size_t n = 0;

	for (; n < bundle->n_files && exit == CLI_OK; n++) {
		paths[n] = shk_arena_printf(arena, "%s/%s", directory, bundle->files[n].name);
		exit = create_file(paths[n], &bundle->files[n].text);
	}
	if (exit == CLI_OK && shk_subprocess_run(&tar, archive, &err)) {
		cli_say("error: cannot pack the bundle: %s", err.text);
		exit = CLI_FAILURE;
	}
	while (n > 0)
		(void)unlink(paths[--n]);
	(void)rmdir(directory);
	return exit;
}

static enum cli_exit write_archive(struct bundle *bundle, const char *path)
{
	const char *temporary = getenv("TMPDIR"); /* NOLINT(concurrency-mt-unsafe): one thread */
	struct shk_buf archive = {0};
	enum cli_exit exit;
	const char *root;
	char id[37];

	shk_uuid(id);
	root = shk_arena_printf(&bundle->cli->arena, "%s/shikiri-%s",
				temporary && *temporary ? temporary : "/tmp", id);
	if (mkdir(root, 0700) != 0)
		return cannot_write(root, errno);
	exit = pack(bundle, root, &archive);
	(void)rmdir(root);
	if (exit == CLI_OK)
		exit = create_file(path, &archive);
	if (exit == CLI_OK && bundle->missing.len > 0)
		cli_say("warning: the bundle lacks:\n%.*s", (int)bundle->missing.len - 1,
			bundle->missing.data);
	if (exit == CLI_OK)
		shk_buf_printf(&bundle->cli->out, "%s: %zu files, %zu bytes\n", path,
			       bundle->n_files, archive.len);
	shk_buf_fini(&archive);
	return exit;
}

static enum cli_exit run(struct cli *cli)
{
	struct bundle bundle = {.cli = cli, .doctor = {.cli = cli}};
	const char *path = cli_value(cli, "to");
	enum cli_exit call = CLI_OK;
	enum cli_exit exit;

	if (cli->n_words > 0 || !path || shk_str_equals(path, "-"))
		return cli_usage("expected `%s support-bundle --to FILE`", CLI_NAME);
	if (access(path, F_OK) == 0)
		return cannot_write(path, EEXIST);
	exit = doctor_examine(&bundle.doctor, &call);
	if (exit == CLI_OK)
		exit = collect(&bundle) ? write_archive(&bundle, path) : call;
	for (size_t i = 0; i < bundle.n_files; i++)
		shk_buf_fini(&bundle.files[i].text);
	shk_buf_fini(&bundle.missing);
	return exit;
}

const struct cli_verb cli_verb_support_bundle = {
    .name = "support-bundle",
    .arguments = "--to FILE",
    .summary = "Write what a bug report needs to one .tar.gz file",
    .more = "The bundle has names and labels, but no credentials, environments, commands or "
	    "images. --snapshot opens it. It needs kubectl and tar, and works while shikirid is "
	    "down.",
    .examples = "support-bundle --to shikiri-bundle.tar.gz",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .runs_kubectl = true,
    .run = run,
};
