/* release.c - `release` and `evict`: what an administrator does about the place of a pod. */
#include <string.h>

#include "client.h"
#include "show.h"
#include "verbs.h"

static const struct cli_option options[] = {
    {"reason", 0, "TEXT", "Record this reason in the audit log (required)", CLI_ALL, CLI_ONCE},
    {"dry-run", 0, NULL, "Check the request without carrying it out", CLI_ALL, CLI_ONCE},
};

/* action is the verb's name, too. */
static enum cli_exit act(struct cli *cli, const char *uid, const char *done)
{
	const char *action = cli->verb->name;
	const char *dry_run = cli_has(cli, "dry-run") ? "&dryRun=All" : "";
	const struct shk_value *record = NULL;
	const struct cli_call call = {
	    .method = "POST",
	    .path = shk_arena_printf(&cli->arena, CLI_API "/allocations/%s:%s?reason=%s%s",
				     cli_escape(cli, uid), action,
				     cli_escape(cli, cli_value(cli, "reason")), dry_run),
	};
	enum cli_exit exit = cli_request_value(cli, &call, &record);

	if (exit != CLI_OK)
		return exit;
	if (cli->format & CLI_STRUCTURED)
		cli_print_value(cli, record);
	else if (cli->format == CLI_NAMES)
		shk_buf_printf(&cli->out, "allocation/%s\n", uid);
	else
		shk_buf_printf(
		    &cli->out, "allocation/%s %s: %s of %s/%s on %s%s\n", uid, done,
		    cli_show_resources(cli, shk_value_get(record, "resources")),
		    cli_scalar_at(cli, record, "namespace"), cli_scalar_at(cli, record, "name"),
		    cli_scalar_at(cli, record, "node"), dry_run[0] != '\0' ? " (dry run)" : "");
	return CLI_OK;
}

static enum cli_exit demand_reason(const struct cli *cli)
{
	if (cli_has(cli, "reason"))
		return CLI_OK;
	return cli_usage("%s needs --reason TEXT for the audit log", cli->verb->name);
}

static enum cli_exit run_release(struct cli *cli)
{
	if (cli->n_words != 1)
		return cli_usage("release takes one uid; `" CLI_NAME
				 " get allocations -o wide` shows them");

	enum cli_exit exit = demand_reason(cli);

	return exit == CLI_OK ? act(cli, cli->words[0], "released") : exit;
}

/* The uid of the pod that is there by that name; one that vanished may still hold a place. */
static enum cli_exit find_uid(struct cli *cli, const char *namespace_, const char *name,
			      const char **ret_uid)
{
	const struct shk_value *list = NULL;
	const struct shk_value *items;
	const char *uid = NULL;
	enum cli_exit exit =
	    cli_get_list(cli,
			 shk_arena_printf(&cli->arena, CLI_API "/allocations?namespace=%s",
					  cli_escape(cli, namespace_)),
			 &list);

	if (exit != CLI_OK)
		return exit;
	items = shk_value_get(list, "items");
	for (size_t i = 0; i < shk_value_size(items); i++) {
		const struct shk_value *item = shk_value_at(items, i);

		if (strcmp(shk_value_string_at(item, "name"), name) == 0 &&
		    (!uid || !shk_value_get(item, "until")))
			uid = shk_value_string_at(item, "uid");
	}
	/* With -n shikiri-system, a word that names no pod there is a uid. */
	if (!uid && !strchr(cli->words[0], '/') && !cli_is_scope(namespace_))
		uid = name;
	if (!uid) {
		cli_say("error: %s/%s holds no GPU", namespace_, name);
		return CLI_NOT_FOUND;
	}
	*ret_uid = uid;
	return CLI_OK;
}

static enum cli_exit run_evict(struct cli *cli)
{
	const char *namespace_;
	const char *name;
	const char *uid;

	if (cli->n_words != 1)
		return cli_usage("evict takes one pod: NAMESPACE/NAME, or its uid");

	enum cli_exit exit = demand_reason(cli);

	uid = cli->words[0];
	if (exit == CLI_OK && cli_find_pod(cli, uid, &namespace_, &name)) {
		const char *scope = cli_value(cli, "namespace");

		if (cli_is_scope(scope) && !shk_str_equals(scope, namespace_))
			return cli_usage("--namespace (-n) is %s, but the pod is in %s", scope,
					 namespace_);
		exit = find_uid(cli, namespace_, name, &uid);
	}
	return exit == CLI_OK ? act(cli, uid, "evicted") : exit;
}

const struct cli_verb cli_verb_release = {
    .name = "release",
    .arguments = "UID --reason TEXT",
    .summary = "Release the GPUs held by a force-deleted pod",
    .more =
	"A force-deleted pod can still be running, so it keeps its allocation and closes its pool "
	"for a while. Check that its processes have stopped first: the next pod gets the same "
	"GPUs.",
    .examples = "release $POD_UID --reason 'node was rebooted'",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .run = run_release,
};

const struct cli_verb cli_verb_evict = {
    .name = "evict",
    .arguments = "NAMESPACE/NAME --reason TEXT",
    .summary = "Evict a GPU pod, respecting its PodDisruptionBudget",
    .more = "The pod gets its termination grace period. You can pass its UID instead of its name.",
    .examples = "evict vision-train/notebook --reason 'idle since Monday'",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .uses_namespace = CLI_ALL,
    .run = run_evict,
};
