#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "door.h"
#include "program.h"

#define KUBECTL_MS INT64_C(30000)

static const char *variable(const char *name)
{
	const char *value = getenv(name); /* NOLINT(concurrency-mt-unsafe): one thread */

	return value ? value : "";
}

const char *cli_kubectl(const char *const *argv, struct shk_buf *out)
{
	switch (cli_program_run(argv, NULL, KUBECTL_MS, out)) {
	case 0:
		return out->len > 0 ? NULL : "kubectl returned nothing";
	case CLI_PROGRAM_MISSING:
		return "kubectl isn't in PATH";
	case CLI_PROGRAM_CUT:
		return "kubectl timed out";
	default:
		return "kubectl failed";
	}
}

/* --- who we are ----------------------------------------------------------------------------- */

/* Has kubectl print the context alone, so that broken entries of other contexts don't matter.
 * Returns why it failed, or NULL. */
static const char *flatten(struct cli *cli, struct shk_kube_source *source)
{
	const char *const argv[] = {
	    "kubectl", "config", "view", "--raw", "--flatten", "--minify", cli_context_flag(cli),
	    NULL};
	struct shk_buf text = {0};
	const char *why = cli_kubectl(argv, &text);

	if (!why)
		source->text = shk_arena_strndup(&cli->arena, text.data, text.len);
	shk_buf_fini(&text);
	return why;
}

/* kubectl merges several files, and reads one that exceeds our YAML subset or size limit. */
static enum cli_exit load(struct cli *cli, struct shk_kube_source *source,
			  struct shk_kube_config *config)
{
	const char *why = strchr(source->kubeconfig, ':') ? flatten(cli, source) : NULL;
	struct shk_error err = {0};
	enum shk_status status;

	if (why) {
		cli_say("error: KUBECONFIG names several files, which kubectl merges: %s", why);
		return CLI_UNREACHABLE;
	}
	status = shk_kube_config_load(source, config, &err);
	if ((status == SHK_E_INPUT || status == SHK_E_LIMIT) && !source->text &&
	    !flatten(cli, source))
		status = shk_kube_config_load(source, config, &err);
	if (status == SHK_OK)
		return CLI_OK;
	(void)cli_fail(&err);
	return CLI_FORBIDDEN;
}

static const char *kubeconfig_of(struct cli *cli)
{
	const char *files = variable("KUBECONFIG");

	return files[0] ? files
			: shk_arena_printf(&cli->arena, "%s/.kube/config", variable("HOME"));
}

bool cli_context_is_there(struct cli *cli)
{
	const char *files = kubeconfig_of(cli);

	return strchr(files, ':') || access(files, F_OK) == 0;
}

static bool has_token(const struct shk_kube_config *config)
{
	return config->token || config->token_file;
}

/* We don't speak to the API server ourselves, so kubectl judges how that is done. Who has a token
 * is known by that: a certificate beside it could only be refused. */
enum cli_exit cli_context_read(struct cli *cli, bool without_user, struct shk_kube_config *config)
{
	struct shk_kube_source source = {
	    .kubeconfig = kubeconfig_of(cli),
	    .context = cli_value(cli, "context"),
	    .insecure_dev = true,
	    .runs_plugins = true,
	    .uses_kubectl = true,
	    .without_user = without_user,
	};
	enum cli_exit exit;

	if (!source.context && !cli_context_is_there(cli))
		return CLI_OK;
	exit = load(cli, &source, config);
	if (exit == CLI_OK && config->plugin.argv && !has_token(config))
		exit = cli_login(cli, config);
	if (has_token(config))
		config->cert_file = config->cert_data = config->key_file = config->key_data = NULL;
	return exit;
}

/* --- whom we trust -------------------------------------------------------------------------- */

const char *cli_context_flag(struct cli *cli)
{
	const char *context = cli_value(cli, "context");

	return shk_arena_printf(&cli->arena, "--context=%s", context ? context : "");
}

void cli_note_context(const struct cli *cli)
{
	if (cli_has(cli, "context") || cli_has(cli, "server"))
		cli_say("note: suggested commands use your current context, which may not be the "
			"cluster of --%s",
			cli_has(cli, "server") ? "server" : "context");
}

enum cli_exit cli_context_ca(struct cli *cli, const struct shk_kube_config *config,
			     const char **ret_pem)
{
	const char *const argv[] = {
	    "kubectl",   cli_context_flag(cli), "--namespace=shikiri-system",         "get",
	    "configmap", "shikiri-ca",          "--output=jsonpath={.data.ca\\.crt}", NULL,
	};
	struct shk_buf pem = {0};
	const char *why = "the API server that publishes it is not verified";

	if (!config->insecure && shk_str_starts(config->server, "https://"))
		why = cli_kubectl(argv, &pem);
	if (!why)
		*ret_pem = shk_arena_strndup(&cli->arena, pem.data, pem.len);
	shk_buf_fini(&pem);
	if (!why)
		return CLI_OK;
	cli_say("error: cannot find the CA of the daemon's certificate: %s", why);
	cli_say("next: ask an administrator for the role shikiri-connect in shikiri-system, or "
		"pass the CA with --ca FILE; it is in the ConfigMap shikiri-system/shikiri-ca");
	return CLI_UNREACHABLE;
}
