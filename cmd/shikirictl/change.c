/* change.c - short ways to changes of one document: create, delete, suspend, resume. */
#include "shikiri/wire/json.h"

#include "objects.h"
#include "verbs.h"

static const struct cli_option options[] = {CLI_REASON, CLI_DRY_RUN};

#define N_OPTIONS (sizeof options / sizeof options[0])

/* Of "VERB tenant NAME" the name; NULL after a line about it on stderr. */
static const char *tenant_of(const struct cli *cli)
{
	if (cli->n_words == 2 && shk_str_equals(cli->words[0], "tenant"))
		return cli->words[1];
	(void)cli_usage("%s: expected a command such as `" CLI_NAME " %s tenant vision`",
			cli->verb->name, cli->verb->name);
	return NULL;
}

/* --- create --------------------------------------------------------------------------------- */

static const struct cli_option create_options[] = {
    {"trust-domain", 0, "DOMAIN", "Put the tenant in this trust domain. Default: its own", CLI_ALL,
     CLI_ONCE},
    CLI_REASON,
    CLI_DRY_RUN,
};

static const char **namespaces_of(struct cli *cli, size_t *ret_n)
{
	size_t n_given;
	const char **namespaces = cli_values(cli, "namespace", &n_given);
	size_t n = 0;

	for (size_t i = 0; i < n_given; i++) {
		if (cli_is_scope(namespaces[i]))
			namespaces[n++] = namespaces[i];
	}
	*ret_n = n;
	return namespaces;
}

static void write_tenant(struct cli *cli, const char *name, const char **namespaces, size_t n,
			 struct shk_buf *out)
{
	const char *domain = cli_value(cli, "trust-domain");
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_object(&json, "metadata");
	shk_json_string(&json, "name", name);
	shk_json_object_end(&json);
	shk_json_object(&json, "spec");
	shk_json_array(&json, "namespaces");
	for (size_t i = 0; i < n; i++)
		shk_json_string(&json, NULL, namespaces[i]);
	shk_json_array_end(&json);
	if (domain)
		shk_json_string(&json, "trustDomain", domain);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
}

static enum cli_exit run_create(struct cli *cli)
{
	const char *name = tenant_of(cli);
	size_t n;
	const char **namespaces = namespaces_of(cli, &n);
	struct shk_buf text = {0};
	enum cli_exit exit;

	if (!name)
		return CLI_USAGE;
	if (n == 0)
		return cli_usage("create tenant needs at least one --namespace NS%s",
				 cli_has(cli, "namespace") ? " other than shikiri-system" : "");
	write_tenant(cli, name, namespaces, n, &text);
	exit = cli_change(cli, &(struct cli_change){
				   .method = "POST",
				   .path = "tenants",
				   .content_type = "application/json",
				   .body = &text,
				   .object = shk_arena_printf(&cli->arena, "tenant/%s", name),
				   .done = "created",
			       });
	shk_buf_fini(&text);
	return exit;
}

const struct cli_verb cli_verb_create = {
    .name = "create",
    .arguments = "tenant NAME --namespace NS [--namespace NS]... [--trust-domain DOMAIN]",
    .summary = "Create a tenant from one or more namespaces",
    .more = "A new tenant is limited only by capacity and others' guarantees. Use `" CLI_NAME
	    " set quota` to give it a quota.",
    .examples = "create tenant vision --namespace vision-train",
    .options = create_options,
    .n_options = sizeof create_options / sizeof create_options[0],
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .uses_namespace = CLI_ALL,
    .run = run_create,
};

/* --- delete --------------------------------------------------------------------------------- */

static enum cli_exit run_delete(struct cli *cli)
{
	const struct cli_kind *kind;

	if (cli->n_words != 2)
		return cli_usage("delete takes a kind and a name, as in `" CLI_NAME
				 " delete tenant vision`");
	kind = cli_kind_find(cli->words[0]);
	if (!kind)
		return CLI_USAGE;
	return cli_change(
	    cli, &(struct cli_change){
		     .method = "DELETE",
		     .path = shk_arena_printf(&cli->arena, "%s/%s", kind->path,
					      cli_escape(cli, cli->words[1])),
		     .if_match = "*",
		     .object = shk_arena_printf(&cli->arena, "%s/%s", kind->name, cli->words[1]),
		     .done = "deleted",
		 });
}

const struct cli_verb cli_verb_delete = {
    .name = "delete",
    .arguments = "KIND NAME [--reason TEXT] [--dry-run]",
    .summary = "Delete a tenant or another document",
    .more = "A tenant with GPU pods is deleted only if other tenants take them over.",
    .examples = "delete grant demo-week --reason 'demo is over'",
    .options = options,
    .n_options = N_OPTIONS,
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .refuses_namespace = "tenant|tenants",
    .why_no_namespace = "this deletes the whole tenant; `edit tenant` removes a namespace from it",
    .run = run_delete,
};

/* --- suspend and resume ----------------------------------------------------------------------- */

/* The patch says all that is meant, whatever else was changed. */
static enum cli_exit patch_tenant(struct cli *cli, const char *patch, const char *done,
				  const char *why_unchanged)
{
	const char *name = tenant_of(cli);
	struct shk_buf text = {0};
	enum cli_exit exit;

	if (!name)
		return CLI_USAGE;
	shk_buf_puts(&text, patch);
	exit = cli_change(
	    cli, &(struct cli_change){
		     .method = "PATCH",
		     .path = shk_arena_printf(&cli->arena, "tenants/%s", cli_escape(cli, name)),
		     .if_match = "*",
		     .content_type = "application/merge-patch+json",
		     .body = &text,
		     .object = shk_arena_printf(&cli->arena, "tenant/%s", name),
		     .done = done,
		     .why_unchanged = why_unchanged,
		 });
	shk_buf_fini(&text);
	return exit;
}

static enum cli_exit run_suspend(struct cli *cli)
{
	return patch_tenant(cli, "{\"spec\":{\"suspended\":true}}",
			    "suspended: no new GPU pods; running pods are not affected",
			    "it is suspended already");
}

static enum cli_exit run_resume(struct cli *cli)
{
	return patch_tenant(cli, "{\"spec\":{\"suspended\":null}}", "resumed",
			    "it is not suspended");
}

const struct cli_verb cli_verb_suspend = {
    .name = "suspend",
    .arguments = "tenant NAME [--reason TEXT] [--dry-run]",
    .summary = "Stop scheduling a tenant's new GPU pods; running pods are not affected",
    .examples = "suspend tenant vision --reason 'budget review'",
    .options = options,
    .n_options = N_OPTIONS,
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .refuses_namespace = CLI_ALL,
    .why_no_namespace = "suspend stops the whole tenant",
    .run = run_suspend,
};

const struct cli_verb cli_verb_resume = {
    .name = "resume",
    .arguments = "tenant NAME [--reason TEXT] [--dry-run]",
    .summary = "Resume scheduling a suspended tenant's GPU pods",
    .examples = "resume tenant vision",
    .options = options,
    .n_options = N_OPTIONS,
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .refuses_namespace = CLI_ALL,
    .why_no_namespace = "resume concerns the whole tenant",
    .run = run_resume,
};
