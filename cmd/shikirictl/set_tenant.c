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

static bool has_budget_option(const struct cli *cli)
{
	return cli_has(cli, "gpu-hours") || cli_has(cli, "cost") || cli_has(cli, "period");
}

/* An override without a budget keeps an empty one, or else the default's would apply. */
static void write_budget(struct cli *cli, const struct shk_value *now, const char *field,
			 struct shk_json *json)
{
	const char *hours = limit_of(cli, now, "gpu-hours", "gpuHours");
	const char *cost = limit_of(cli, now, "cost", "cost");
	const char *period = limit_of(cli, now, "period", "period");

	if (!hours && !cost && !cli_has(cli, "override")) {
		shk_json_null(json, field);
		return;
	}
	shk_json_object(json, field);
	shk_json_string(json, "gpuHours", hours);
	shk_json_string(json, "cost", cost);
	if (!period)
		period = "month";
	shk_json_string(json, "period", hours || cost ? period : NULL);
	shk_json_object_end(json);
}

enum cli_exit cli_set_budget(struct cli *cli)
{
	if (!has_budget_option(cli))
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

/* --- subtenants ------------------------------------------------------------------------------- */

/* The other units are repeated, because an override's quota replaces the default's. */
static void write_ceilings(struct cli *cli, const struct shk_value *now, struct shk_json *json)
{
	const char *unit = cli_value(cli, "unit");
	const char *const *units;
	size_t n = shk_value_keys(now, &cli->arena, &units);

	shk_json_object(json, "quota");
	for (size_t i = 0; i <= n; i++) {
		if (i < n && shk_str_equals(units[i], unit))
			continue;
		shk_json_object(json, i < n ? units[i] : unit);
		shk_json_string(json, "ceiling",
				i < n ? cli_scalar_at(cli, shk_value_get(now, units[i]), "ceiling")
				      : cli_value(cli, "ceiling"));
		shk_json_object_end(json);
	}
	shk_json_object_end(json);
}

static const struct shk_value *in_effect(struct cli *cli, const struct shk_value *now,
					 const char *field)
{
	const char *name = cli_value(cli, "override");
	const struct shk_value *own =
	    name ? shk_value_get(shk_value_get(shk_value_get(now, "overrides"), name), field)
		 : NULL;

	return own ? own : shk_value_get(shk_value_get(now, "default"), field);
}

static bool has_limit_option(const struct cli *cli)
{
	return cli_has(cli, "ceiling") || has_budget_option(cli) || cli_has(cli, "weight");
}

static void write_limits(struct cli *cli, const struct shk_value *now, const char *key,
			 struct shk_json *json)
{
	if (cli_has(cli, "remove"))
		shk_json_null(json, key);
	if (!has_limit_option(cli))
		return;
	shk_json_object(json, key);
	if (cli_has(cli, "ceiling"))
		write_ceilings(cli, in_effect(cli, now, "quota"), json);
	if (has_budget_option(cli))
		write_budget(cli, in_effect(cli, now, "budget"), "budget", json);
	if (cli_has(cli, "weight"))
		write_weight(cli, NULL, "weight", json);
	shk_json_object_end(json);
}

static void write_subtenants(struct cli *cli, const struct shk_value *now, const char *field,
			     struct shk_json *json)
{
	const char *name = cli_value(cli, "override");

	shk_json_object(json, field);
	if (cli_has(cli, "by") || cli_has(cli, "by-label")) {
		shk_json_string(json, "by", cli_value(cli, "by"));
		shk_json_string(json, "byLabel", cli_value(cli, "by-label"));
	}
	if (cli_has(cli, "isolate"))
		shk_json_bool(json, "isolate", shk_str_equals(cli_value(cli, "isolate"), "true"));
	if (name)
		shk_json_object(json, "overrides");
	write_limits(cli, now, name ? name : "default", json);
	if (name)
		shk_json_object_end(json);
	shk_json_object_end(json);
}

enum cli_exit cli_set_subtenants(struct cli *cli)
{
	const char *isolate = cli_value(cli, "isolate");
	bool divides = isolate || cli_has(cli, "by") || cli_has(cli, "by-label");

	if (cli_has(cli, "guaranteed") || cli_has(cli, "lendable"))
		return cli_usage("a subtenant has no guarantee: set a --ceiling, or make it a "
				 "tenant of its own");
	if (cli_has(cli, "for") || cli_has(cli, "until"))
		return cli_usage("--for and --until raise only a tenant's own quota");
	if (cli_has(cli, "unit") != cli_has(cli, "ceiling"))
		return cli_usage(
		    "--unit and --ceiling go together, as in --unit gpuEquivalents --ceiling 1");
	if (isolate && !shk_str_equals(isolate, "true") && !shk_str_equals(isolate, "false"))
		return cli_usage("--isolate takes true or false");
	if (cli_has(cli, "remove") && has_limit_option(cli))
		return cli_usage("--remove cannot be combined with a limit or a weight");
	if (!cli_has(cli, "remove") && !has_limit_option(cli) &&
	    (!divides || cli_has(cli, "override")))
		return cli_usage("set subtenants needs --by, --by-label, --isolate, --ceiling, "
				 "--gpu-hours, --cost, --weight or --remove");
	return change_field(cli, "subtenants", write_subtenants);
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
