/* move.c - a namespace from one tenant to another, both in one apply: it is never nobody's. */
#include <string.h>

#include "shikiri/wire/json.h"

#include "objects.h"
#include "verbs.h"

static const struct cli_option options[] = {
    {"to", 0, "TENANT", "Move the namespace to this tenant", CLI_ALL, CLI_ONCE},
    CLI_REASON,
    CLI_DRY_RUN,
};

static bool names(const struct shk_value *tenant, const char *namespace_)
{
	const struct shk_value *list = shk_value_path(tenant, "spec.namespaces");

	for (size_t i = 0; i < shk_value_size(list); i++) {
		if (shk_str_equals(shk_value_string(shk_value_at(list, i)), namespace_))
			return true;
	}
	return false;
}

static void put_value(struct shk_json *json, const char *key, const struct shk_value *value)
{
	struct shk_buf text = {0};

	shk_value_print(value, &text);
	shk_json_raw(json, key, text.data, text.len);
	shk_buf_fini(&text);
}

/* Those of the tenant, but for the one that moves, and with it where it comes to. */
static void put_namespaces(struct shk_json *json, const struct shk_value *tenant,
			   const char *namespace_, bool is_target)
{
	const struct shk_value *list = shk_value_path(tenant, "spec.namespaces");

	shk_json_array(json, "namespaces");
	for (size_t i = 0; i < shk_value_size(list); i++) {
		const char *name = shk_value_string(shk_value_at(list, i));

		if (is_target || !shk_str_equals(name, namespace_))
			shk_json_string(json, NULL, name);
	}
	if (is_target && !names(tenant, namespace_))
		shk_json_string(json, NULL, namespace_);
	shk_json_array_end(json);
}

static void put_tenant(struct cli *cli, struct shk_json *json, const struct shk_value *tenant,
		       const char *namespace_, bool is_target)
{
	const struct shk_value *spec = shk_value_get(tenant, "spec");
	const char *const *keys;
	size_t n = shk_value_keys(spec, &cli->arena, &keys);

	shk_json_object(json, NULL);
	shk_json_string(json, "apiVersion", "shikiri.dev/v1");
	shk_json_string(json, "kind", "Tenant");
	put_value(json, "metadata", shk_value_get(tenant, "metadata"));
	shk_json_object(json, "spec");
	for (size_t i = 0; i < n; i++) {
		if (!shk_str_equals(keys[i], "namespaces"))
			put_value(json, keys[i], shk_value_get(spec, keys[i]));
	}
	put_namespaces(json, tenant, namespace_, is_target);
	shk_json_object_end(json);
	shk_json_object_end(json);
}

/* Every tenant that changes. false: there is no such tenant. */
static bool write_list(struct cli *cli, const struct shk_value *tenants, const char *namespace_,
		       struct shk_buf *out)
{
	const struct shk_value *items = shk_value_get(tenants, "items");
	bool has_target = false;
	struct shk_json json;

	shk_json_begin(&json, out);
	shk_json_object(&json, NULL);
	shk_json_string(&json, "apiVersion", "v1");
	shk_json_string(&json, "kind", "List");
	shk_json_array(&json, "items");
	for (size_t i = 0; i < shk_value_size(items); i++) {
		const struct shk_value *tenant = shk_value_at(items, i);
		bool is_target = shk_str_equals(shk_value_string_at(tenant, "metadata.name"),
						cli_value(cli, "to"));

		if (is_target || names(tenant, namespace_))
			put_tenant(cli, &json, tenant, namespace_, is_target);
		has_target = has_target || is_target;
	}
	shk_json_array_end(&json);
	shk_json_object_end(&json);
	return has_target;
}

static enum cli_exit move(struct cli *cli, const char *namespace_)
{
	const char *to = cli_value(cli, "to");
	const struct shk_value *tenants = NULL;
	struct shk_buf text = {0};
	enum cli_exit exit = cli_get_list(cli, CLI_API "/tenants", &tenants);

	if (exit != CLI_OK)
		return exit;
	if (write_list(cli, tenants, namespace_, &text)) {
		exit = cli_change(
		    cli, &(struct cli_change){
			     .method = "POST",
			     .path = "apply",
			     .content_type = "application/json",
			     .body = &text,
			     .object = shk_arena_printf(&cli->arena, "namespace/%s", namespace_),
			     .done = shk_arena_printf(
				 &cli->arena, "moved to tenant/%s; running pods move too", to),
			     .why_unchanged =
				 shk_arena_printf(&cli->arena, "tenant/%s has it already", to),
			     .based_on = tenants,
			 });
	} else {
		cli_say("error: there is no tenant \"%s\"", to);
		cli_say("next: `" CLI_NAME " get tenants` lists the tenants");
		exit = CLI_NOT_FOUND;
	}
	shk_buf_fini(&text);
	return exit;
}

static enum cli_exit run(struct cli *cli)
{
	if (cli->n_words != 2 || !shk_str_equals(cli->words[0], "namespace") || !cli_has(cli, "to"))
		return cli_usage("expected a command such as `" CLI_NAME
				 " move namespace vision-train --to language`");
	return move(cli, cli->words[1]);
}

const struct cli_verb cli_verb_move = {
    .name = "move",
    .arguments = "namespace NS --to TENANT [--reason TEXT] [--dry-run]",
    .summary = "Move a namespace to another tenant",
    .examples = "move namespace vision-lab --to language",
    .options = options,
    .n_options = sizeof options / sizeof options[0],
    .formats = CLI_TABLE | CLI_NAMES | CLI_STRUCTURED,
    .refuses_namespace = CLI_ALL,
    .why_no_namespace = "name one namespace, as in `move namespace NS --to TENANT`",
    .run = run,
};
