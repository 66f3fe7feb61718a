/* set_tenant.c - a tenant's budget, leads and members: what is there is looked at first, and what
 * isn't named stays. */
#include <string.h>

#include "shikiri/wire/json.h"

#include "objects.h"
#include "verbs.h"

/* Writes the field's new value into an object that is open already. */
typedef void (*field_writer)(struct cli *cli, const struct shk_value *now, const char *field,
			     struct shk_json *json);

static enum cli_exit change_field(struct cli *cli, const char *field, field_writer write)
{
	const char *path =
	    shk_arena_printf(&cli->arena, "tenants/%s", cli_escape(cli, cli->words[1]));
	const struct shk_value *tenant = NULL;
	struct shk_buf text = {0};
	struct shk_json json;
	enum cli_exit exit =
	    cli_get(cli, shk_arena_printf(&cli->arena, CLI_API "/%s", path), &tenant);

	if (exit != CLI_OK)
		return exit;
	shk_json_begin(&json, &text);
	shk_json_object(&json, NULL);
	shk_json_object(&json, "spec");
	write(cli, shk_value_get(shk_value_get(tenant, "spec"), field), field, &json);
	shk_json_object_end(&json);
	shk_json_object_end(&json);
	exit = cli_change(
	    cli,
	    &(struct cli_change){
		.method = "PATCH",
		.path = path,
		.if_match = shk_arena_printf(
		    &cli->arena, "\"%s\"", shk_value_string_at(tenant, "metadata.resourceVersion")),
		.content_type = "application/merge-patch+json",
		.body = &text,
		.object = shk_arena_printf(&cli->arena, "tenant/%s", cli->words[1]),
		.done = shk_arena_printf(&cli->arena, "%s updated", field),
	    });
	shk_buf_fini(&text);
	return exit;
}

/* --- budget ----------------------------------------------------------------------------------- */

/* What it will be; NULL: no limit. */
static const char *limit_of(struct cli *cli, const struct shk_value *now, const char *option,
			    const char *key)
{
	const char *given = cli_value(cli, option);

	if (!given)
		given = shk_value_string(shk_value_get(now, key));
	return given && !shk_str_equals(given, "none") ? given : NULL;
}

static void write_budget(struct cli *cli, const struct shk_value *now, const char *field,
			 struct shk_json *json)
{
	const char *hours = limit_of(cli, now, "gpu-hours", "gpuHours");
	const char *cost = limit_of(cli, now, "cost", "cost");
	const char *period = limit_of(cli, now, "period", "period");

	if (!hours && !cost) {
		shk_json_null(json, field);
		return;
	}
	shk_json_object(json, field);
	shk_json_string(json, "gpuHours", hours);
	shk_json_string(json, "cost", cost);
	shk_json_string(json, "period", period ? period : "month");
	shk_json_object_end(json);
}

enum cli_exit cli_set_budget(struct cli *cli)
{
	if (!cli_has(cli, "gpu-hours") && !cli_has(cli, "cost") && !cli_has(cli, "period"))
		return cli_usage("set budget needs --gpu-hours, --cost or --period");
	return change_field(cli, "budget", write_budget);
}

/* --- weight ----------------------------------------------------------------------------------- */

static void write_weight(struct cli *cli, const struct shk_value *now, const char *field,
			 struct shk_json *json)
{
	(void)now; /* the new value does not depend on it */
	shk_json_string(json, field, cli_value(cli, "weight"));
}

enum cli_exit cli_set_weight(struct cli *cli)
{
	if (!cli_has(cli, "weight"))
		return cli_usage("set tenant needs --weight, as in --weight 3");
	return change_field(cli, "weight", write_weight);
}

/* --- people ----------------------------------------------------------------------------------- */

static bool is_among(const char *name, const char *const *names, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (shk_str_equals(names[i], name))
			return true;
	}
	return false;
}

/* Those that are there and don't go, and those that come. */
static void put_names(struct cli *cli, const struct shk_value *now, const char *key,
		      const char *const options[2], struct shk_json *json)
{
	const struct shk_value *list = shk_value_get(now, key);
	size_t n_come;
	size_t n_go;
	const char **come = cli_values(cli, options[0], &n_come);
	const char **go = cli_values(cli, options[1], &n_go);

	shk_json_array(json, key);
	for (size_t i = 0; i < shk_value_size(list); i++) {
		const char *name = shk_value_string(shk_value_at(list, i));

		if (!is_among(name, go, n_go) && !is_among(name, come, n_come))
			shk_json_string(json, NULL, name);
	}
	for (size_t i = 0; i < n_come; i++) {
		if (!is_among(come[i], come, i))
			shk_json_string(json, NULL, come[i]);
	}
	shk_json_array_end(json);
}

static void write_people(struct cli *cli, const struct shk_value *now, const char *field,
			 struct shk_json *json)
{
	shk_json_object(json, field);
	put_names(cli, now, "groups", (const char *const[]){"add-group", "remove-group"}, json);
	put_names(cli, now, "users", (const char *const[]){"add-user", "remove-user"}, json);
	shk_json_object_end(json);
}

enum cli_exit cli_set_people(struct cli *cli)
{
	if (!cli_has(cli, "add-user") && !cli_has(cli, "add-group") &&
	    !cli_has(cli, "remove-user") && !cli_has(cli, "remove-group"))
		return cli_usage("set %s needs --add-user, --add-group, --remove-user or "
				 "--remove-group",
				 cli->words[0]);
	return change_field(cli, cli->words[0], write_people);
}
