/* empty.c - says which filter has emptied a list or a report. */
#include "client.h"
#include "door.h"
#include "shikiri/core/model.h"
#include "verbs.h"

/* shikirid answers 404 for another team's tenant too. Any other answer proves nothing. */
static void warn_if_unknown(struct cli *cli, const char *kind, const char *name)
{
	const struct cli_call call = {
	    .method = "GET",
	    .path = shk_arena_printf(&cli->arena, CLI_API "/%ss/%s", kind, cli_escape(cli, name))};
	struct cli_reply reply = {.status = 0};

	if (cli_exchange(cli, &call, &reply) == CLI_OK && reply.status == 404)
		cli_say("warning: there is no %s \"%s\" that you may see; `" CLI_NAME
			" get %ss` lists their names",
			kind, name, kind);
	shk_buf_fini(&reply.body);
}

/* Namespaces without a tenant are charged to these names, which have no document. */
static bool is_built_in(const char *tenant)
{
	return shk_str_equals(tenant, SHK_TENANT_DEFAULT) ||
	       shk_str_equals(tenant, "_" SHK_TENANT_DEFAULT);
}

void cli_warn_if_empty(struct cli *cli, const struct shk_value *answer, const char *tenant)
{
	const char *namespace_ =
	    cli_may_be(cli, cli->verb->uses_namespace) ? cli_namespace_filter(cli) : NULL;
	const char *node = cli_value(cli, "node");

	if (shk_value_size(shk_value_get(answer, "items")) > 0)
		return;
	if (namespace_ && !cli_is_scope(namespace_))
		cli_say("warning: -n %s limits the result to that namespace; add -A for all "
			"namespaces",
			namespace_);
	if (cli->door->has_warned)
		return; /* A caller without access gets 404 for everything. */
	if (tenant && !is_built_in(tenant))
		warn_if_unknown(cli, "tenant", tenant);
	if (node)
		warn_if_unknown(cli, "node", node);
}
