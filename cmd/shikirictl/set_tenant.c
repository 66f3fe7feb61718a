/* set_tenant.c - a tenant's budget, leads and members: what is there is looked at first, and what
 * isn't named stays. */
#include <string.h>

#include "shikiri/wire/json.h"

#include "objects.h"
#include "set.h"

/* One field of the tenant's spec that a command edits. */
struct edit {
	struct cli *cli;
	const char *field;
	const struct shk_value *now; /* It is the field's stored value. */
	struct shk_json json;        /* The field's new value goes into this open object. */
	const char *why_unchanged;
};

typedef enum cli_exit (*field_writer)(struct edit *edit);

static enum cli_exit change_field(struct cli *cli, const char *field, field_writer write)
{
	const char *path =
	    shk_arena_printf(&cli->arena, "tenants/%s", cli_escape(cli, cli->words[1]));
	struct edit edit = {.cli = cli, .field = field};
	const struct shk_value *tenant = NULL;
	struct shk_buf text = {0};
	enum cli_exit exit =
	    cli_get(cli, shk_arena_printf(&cli->arena, CLI_API "/%s", path), &tenant);

	if (exit != CLI_OK)
		return exit;
	edit.now = shk_value_get(shk_value_get(tenant, "spec"), field);
	shk_json_begin(&edit.json, &text);
	shk_json_object(&edit.json, NULL);
	shk_json_object(&edit.json, "spec");
	exit = write(&edit);
	shk_json_object_end(&edit.json);
	shk_json_object_end(&edit.json);
	if (exit == CLI_OK)
		exit = cli_change(
		    cli, &(struct cli_change){
			     .method = "PATCH",
			     .path = path,
			     .if_match = shk_arena_printf(
				 &cli->arena, "\"%s\"",
				 shk_value_string_at(tenant, "metadata.resourceVersion")),
			     .content_type = "application/merge-patch+json",
			     .body = &text,
			     .object = shk_arena_printf(&cli->arena, "tenant/%s", cli->words[1]),
			     .done = shk_arena_printf(&cli->arena, "%s updated", field),
			     .why_unchanged = edit.why_unchanged,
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

#define NO_BUDGET "there is no budget, so --period needs --gpu-hours or --cost"

static bool is_period_idle(const struct cli *cli, const struct shk_value *budget)
{
	return cli_has(cli, "period") && !cli_has(cli, "gpu-hours") && !cli_has(cli, "cost") &&
	       !shk_value_get(budget, "gpuHours") && !shk_value_get(budget, "cost");
}

/* An override without a budget keeps an empty one, or else the default's would apply. */
static void put_budget(struct cli *cli, const struct shk_value *now, struct shk_json *json)
{
	const char *hours = limit_of(cli, now, "gpu-hours", "gpuHours");
	const char *cost = limit_of(cli, now, "cost", "cost");
	const char *period = limit_of(cli, now, "period", "period");

	if (!hours && !cost && !is_period_idle(cli, now))
		cli_no_effect(cli, "period", "the budget has no limit");
	if (!hours && !cost && !cli_has(cli, "override")) {
		shk_json_null(json, "budget");
		return;
	}
	shk_json_object(json, "budget");
	shk_json_string(json, "gpuHours", hours);
	shk_json_string(json, "cost", cost);
	if (!period)
		period = "month";
	shk_json_string(json, "period", hours || cost ? period : NULL);
	shk_json_object_end(json);
}

static enum cli_exit write_budget(struct edit *edit)
{
	if (is_period_idle(edit->cli, edit->now))
		edit->why_unchanged = NO_BUDGET;
	put_budget(edit->cli, edit->now, &edit->json);
	return CLI_OK;
}

enum cli_exit cli_set_budget(struct cli *cli)
{
	if (!has_budget_option(cli))
		return cli_usage("set budget needs --gpu-hours, --cost or --period");
	return change_field(cli, "budget", write_budget);
}

/* --- weight ----------------------------------------------------------------------------------- */

static enum cli_exit write_weight(struct edit *edit)
{
	shk_json_string(&edit->json, "weight", cli_value(edit->cli, "weight"));
	return CLI_OK;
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
		put_budget(cli, in_effect(cli, now, "budget"), json);
	if (cli_has(cli, "weight"))
		shk_json_string(json, "weight", cli_value(cli, "weight"));
	shk_json_object_end(json);
}

static bool has_division_option(const struct cli *cli)
{
	return cli_has(cli, "isolate") || cli_has(cli, "by") || cli_has(cli, "by-label");
}

static void put_subtenants(struct cli *cli, const struct shk_value *now, struct shk_json *json)
{
	const char *name = cli_value(cli, "override");

	shk_json_object(json, "subtenants");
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

/* Returns why the flags about limits have nothing to act on, or NULL. */
static const char *why_idle(struct cli *cli, const struct shk_value *now)
{
	const char *name = cli_value(cli, "override");

	if (is_period_idle(cli, in_effect(cli, now, "budget")))
		return NO_BUDGET;
	if (!cli_has(cli, "remove"))
		return NULL;
	if (!name)
		return shk_value_get(now, "default") ? NULL : "its subtenants have no default";
	if (shk_value_get(shk_value_get(now, "overrides"), name))
		return NULL;
	return shk_arena_printf(&cli->arena, "it has no override \"%s\"", name);
}

static enum cli_exit write_subtenants(struct edit *edit)
{
	struct cli *cli = edit->cli;
	bool sets_more =
	    has_division_option(cli) || cli_has(cli, "ceiling") || cli_has(cli, "weight");

	edit->why_unchanged = why_idle(cli, edit->now);
	if (edit->why_unchanged && sets_more && cli_has(cli, "period"))
		return cli_usage(NO_BUDGET);
	if (edit->why_unchanged && sets_more)
		cli_say("warning: --remove had no effect, because %s", edit->why_unchanged);
	if (!edit->why_unchanged || sets_more)
		put_subtenants(cli, edit->now, &edit->json);
	return CLI_OK;
}

enum cli_exit cli_set_subtenants(struct cli *cli)
{
	const char *isolate = cli_value(cli, "isolate");
	bool sets_limits = cli_has(cli, "remove") || has_limit_option(cli);

	if (cli_has(cli, "unit") != cli_has(cli, "ceiling"))
		return cli_usage(
		    "--unit and --ceiling go together, as in --unit gpuEquivalents --ceiling 1");
	if (isolate && !shk_str_equals(isolate, "true") && !shk_str_equals(isolate, "false"))
		return cli_usage("--isolate takes true or false");
	if (cli_has(cli, "remove") && has_limit_option(cli))
		return cli_usage("--remove cannot be combined with a limit or a weight");
	if (!sets_limits && cli_has(cli, "override"))
		return cli_usage(
		    "--override needs --ceiling, --gpu-hours, --cost, --weight or --remove");
	if (!sets_limits && !has_division_option(cli))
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

struct names {
	const char **items;
	size_t n;
};

/* what is "user" or "group". */
static struct names named_by(struct cli *cli, const char *action, const char *what)
{
	struct names names = {0};

	names.items =
	    cli_values(cli, shk_arena_printf(&cli->arena, "%s-%s", action, what), &names.n);
	return names;
}

/* Those that are there and don't go, and those that come. */
static enum cli_exit put_names(struct edit *edit, const char *what)
{
	const char *key = shk_arena_printf(&edit->cli->arena, "%ss", what);
	const struct shk_value *list = shk_value_get(edit->now, key);
	const struct names come = named_by(edit->cli, "add", what);
	const struct names go = named_by(edit->cli, "remove", what);
	size_t n = shk_value_size(list);
	const char **all = SHK_NEW_ARRAY(&edit->cli->arena, n + come.n + 1, const char *);

	for (size_t i = 0; i < n; i++)
		all[i] = shk_value_string(shk_value_at(list, i));
	for (size_t i = 0; i < go.n; i++) {
		if (is_among(go.items[i], come.items, come.n))
			return cli_usage("both --add-%s and --remove-%s name \"%s\"", what, what,
					 go.items[i]);
		if (is_among(go.items[i], all, n))
			continue;
		cli_say("warning: the %s \"%s\" is not among the %s; `" CLI_NAME
			" get tenant %s -o yaml` lists them",
			what, go.items[i], edit->field, edit->cli->words[1]);
		edit->why_unchanged =
		    "no such user or group is listed, but RBAC can also give access";
	}
	for (size_t i = 0; i < come.n; i++) {
		if (!is_among(come.items[i], all, n))
			all[n++] = come.items[i];
	}
	shk_json_array(&edit->json, key);
	for (size_t i = 0; i < n; i++) {
		if (!is_among(all[i], go.items, go.n))
			shk_json_string(&edit->json, NULL, all[i]);
	}
	shk_json_array_end(&edit->json);
	return CLI_OK;
}

static enum cli_exit write_people(struct edit *edit)
{
	enum cli_exit exit;

	edit->why_unchanged = "they are listed already";
	shk_json_object(&edit->json, edit->field);
	exit = put_names(edit, "group");
	if (exit == CLI_OK)
		exit = put_names(edit, "user");
	shk_json_object_end(&edit->json);
	return exit;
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
